"""How a message names a changed value."""

from __future__ import annotations

import re

from msgspec import Struct

from archlint.production.charts import KNOWN_CHART
from archlint.production.defaults import default_of
from archlint.production.identity import Address
from archlint.production.parts import Part
from archlint.production.safeguards import NONE, OFF, ON, SET, level_of
from archlint.production.value_edits import ValueEdit

_KEYS_SHOWN = 3
_SECRET_PATTERN = re.compile(r"(?i)secret|sensitive|ssm(_|::)parameter")
_QUOTABLE = re.compile(r"[\w./:% -]{1,60}")


class EditInWords(Struct, frozen=True):
    """A phrase about a changed value, and the values that it prints."""

    text: str
    quoted: tuple[str, ...] = ()


def key_in_words(value: ValueEdit) -> str:
    """Return a short dotted name of the value: its last three keys, without `spec` and `template`."""
    if value.keys == ("spec", "replicas"):
        return str(value.after.name)  # it may be the minimum of an autoscaler
    if value.keys[0] == KNOWN_CHART:  # archlint's record of a chart's values, in which one key has the whole path
        return value.keys[-1]
    return ".".join([key for key in value.keys if key not in ("spec", "template")][-_KEYS_SHOWN:])


def edit_in_words(address: Address, value: ValueEdit) -> EditInWords:
    """Return the edit in words, such as "changes from 3 to 1 (the default)".

    It quotes the values, so use it only for keys that a table such as safeguards.tsv lists.
    """
    if _may_be_secret(address, value):
        return EditInWords("changes")
    default = default_of(address.type, ".".join(value.keys))
    absent = f"{default.text} (the default)" if default and default.text != NONE else NONE
    before = _value_in_words(value.before) if value.before else absent
    after = _value_in_words(value.after) if value.after else absent
    if after == NONE:
        return EditInWords("is removed")
    # Something that wasn't a plain switch, such as a health check, has been turned off.
    if after == OFF and value.after.value == OFF and level_of(value.before) != ON:
        return EditInWords("is now disabled")
    if after is None:  # it is unknown or can't be quoted
        return EditInWords("changes")
    if before is None or before == NONE:
        return EditInWords(f"is now {after}", (after,))
    return EditInWords(f"changes from {before} to {after}", (before, after))


def _may_be_secret(address: Address, value: ValueEdit) -> bool:
    """Return whether the value's type, keys or surrounding objects suggest a secret."""
    # The values of a chart can hold a whole Secret.
    kinds = (section["kind"].text() or "" for section in value.sections)
    return any(map(_SECRET_PATTERN.search, (address.type, *value.keys, *kinds)))


def _value_in_words(part: Part) -> str | None:
    """Return the value as short text for a message, or None if it is unknown or cannot be quoted."""
    level = level_of(part)
    if level is None:
        return None
    # A single block has the level `SET`, and a list has a level such as "3 items".
    if level in (SET, "1 items"):
        return "1 item"
    text = part.text() or level
    return text if _QUOTABLE.fullmatch(text) else None
