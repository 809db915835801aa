"""Finds the changes of a value that weaken a safeguard (knowledge/safeguards.tsv) or cut a resource (cuts.tsv)."""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import cache, lru_cache

from msgspec import Struct

from archlint.common.name_words import words_of_name
from archlint.knowledge.parsing import rows_of
from archlint.production.certainty import is_certain, is_whole
from archlint.production.identity import KUBERNETES, Address
from archlint.production.parts import Part
from archlint.production.ratios import ratio
from archlint.production.values import Link

ON = "on"
OFF = "off"
SET = "set"
NONE = "none"
NOT_KNOWN = "unknown"
UNSET = "unset"
SCHEMA = "schema"
"""The name of the rows, in both tables, for settings that drop or rebuild tables."""

_EXEMPT = "-"
_LONGEST_PATH = 200
"""Characters that count, from the end of a path or the start of a value. It bounds the time of the patterns."""
_OPTIONAL_SWITCH_SUFFIX = "( (enabled?|create|status|state|mode))?"
_SEVERAL = r"([2-9]|[1-9]\d{1,3})"
_SOME = r"[1-9]\d{0,8}[%a-z]?"
_FACTOR = re.compile(r"(time|size|count|machine|schedule)([/*])(\d+)")
_FLAGS = {
    **dict.fromkeys(("true", "yes", "enabled"), ON),
    **dict.fromkeys(("false", "no", "disabled", "suspended"), OFF),
}


class _Row(Struct, frozen=True):
    """A row of a table: a name, a pattern of paths, and the patterns of the levels before and after."""

    name: str
    keys: re.Pattern[str]
    before: str
    after: str

    def fits(self, before: str | None, after: str | None) -> bool:
        """Return whether a change from one level to another matches this row. None matches any level."""
        if before is not None and not re.fullmatch(self.before, before):
            return False
        return after is None or self._matches_after(before or "", after)

    def _matches_after(self, old_value: str, new_value: str) -> bool:
        """Return whether a change of value meets the condition in this row's `after` column.

        - `time*10` or `size/4`: the value grows or shrinks by at least that factor.
        - `fewer`: the list gets shorter.
        - `other`: both values match the row's `before` pattern, but differ in its first group.
        - Anything else is a pattern for the new value.
        """
        if factor := _FACTOR.fullmatch(self.after):
            kind, sign, min_factor = factor.groups()
            growth = ratio(kind, old_value, new_value) if sign == "*" else ratio(kind, new_value, old_value)
            return growth is not None and growth >= int(min_factor)
        if self.after == "fewer":
            return has_fewer_items(old_value, new_value)
        if self.after == "other":
            old = re.fullmatch(self.before, old_value)
            new = re.fullmatch(self.before, new_value)
            return old is not None and new is not None and old[1] != new[1]
        return bool(re.fullmatch(self.after, new_value))


def has_fewer_items(before: str, after: str) -> bool:
    """Return whether a list or a repeated block gets shorter, given its levels."""
    old_count, new_count = map(_item_count, (before, after))
    return old_count is not None and new_count is not None and new_count < old_count


def _item_count(level: str) -> int | None:
    """Return the number of items that a level means: N for "N items", 1 for "set", 0 for "none", or None."""
    items = re.fullmatch(r"(\d+) items", level)
    # A single block of Terraform is a mapping, so its level is "set".
    return int(items[1]) if items else {SET: 1, NONE: 0}.get(level)


def weakened_safeguard(keys: Iterable[str], before: str | None, after: str | None) -> str | None:
    """Return the name of the safeguard that gets weaker when the value at `keys` changes level, or None.

    A level is a value as `level_of` gives it. A level of None matches any.
    """
    return _first_fitting(_rows_for("safeguards.tsv", path_of(keys)), before, after)


def cut_of(keys: Iterable[str], before: str, after: str) -> str | None:
    """Return the name of the drastic reduction, such as a far shorter timeout, that a change makes, or None.

    `keys` is the path of the changed value. cuts.tsv lists the reductions.
    """
    if before == after:
        return None
    return _first_fitting(_rows_for("cuts.tsv", path_of(keys)), before, after)


def is_schema_key(key: str) -> bool:
    """Return whether some value of a setting may drop or rebuild tables."""
    path = path_of([key])
    return any(row.keys.search(path) for row in _schema_rows())


@cache
def _schema_rows() -> list[_Row]:
    return [row for table in ("safeguards.tsv", "cuts.tsv") for row in _rows(table) if row.name == SCHEMA]


def _first_fitting(rows: Iterable[_Row], before: str | None, after: str | None) -> str | None:
    """Return the name of the first row that matches the change; None if there is none or it is an exemption."""
    name = next((row.name for row in rows if row.fits(before, after)), None)
    return None if name == _EXEMPT else name


def type_of(address: Address) -> str:
    """Return the type of an address as the first key of a path: a Kubernetes kind has no API group."""
    return address.type.partition(".")[0] if address.format == KUBERNETES else address.type


def given_safeguard(keys: Iterable[str], level: str) -> str | None:
    """Return the name of the safeguard that the value at `keys` provides at this level, or None."""
    # The table only lists weakening changes. A value provides a safeguard if any change away from it weakens one.
    any_level = None
    return weakened_safeguard(keys, before=level, after=any_level)


def level_of(part: Part) -> str | None:
    """Return a value in the normal form that the safeguard tables match, or None if it is absent or unknown.

    A mapping is "set", a list is "3 items", anything empty is "none", and a switch is "on" or "off".
    """
    if part.is_mapping:
        if part.value:
            return SET
        may_have_unseen_keys = part.value.is_open
        return None if may_have_unseen_keys else NONE
    if part.is_list:
        if not is_whole(part):
            return None
        return f"{len(part.value)} items" if part.value else NONE
    if part.value == "":
        return NONE
    text = part.value.text if isinstance(part.value, Link) else part.text()
    if text is not None and text.lstrip().startswith('{"'):  # a mapping as JSON
        return SET
    if text is None or "${" in text or not is_certain(part):
        return None
    return level_of_text(text)


def level_of_text(text: str) -> str:
    """Return a text as a level of the tables: "on" or "off" for a switch, otherwise the text in lower case."""
    word = text[:_LONGEST_PATH].lower().removesuffix(".0")
    return _FLAGS.get(word, word)


def path_of(keys: Iterable[str]) -> str:
    """Return keys as one dotted snake-case path: `spec.min_replicas` for `spec` and `minReplicas`."""
    snake_case_keys = ["_".join(words_of_name(key[-_LONGEST_PATH:], digits="attach")) for key in keys]
    return ".".join(snake_case_keys)[-_LONGEST_PATH:]


@lru_cache(maxsize=4096)
def _rows_for(table: str, path: str) -> list[_Row]:
    """Return the rows of a table whose key pattern matches the path."""
    return [row for row in _rows(table) if row.keys.search(path)]


@cache
def _rows(table: str) -> list[_Row]:
    """Return the rows of a knowledge table, with their patterns expanded and compiled."""
    rows = []
    for name, keys, before_cell, after_cell in rows_of(table):
        # Match whole words at the end of a path. A space in the table stands for either separator.
        word_start = "(?<![^._])"
        ending = f"{word_start}({keys}){_OPTIONAL_SWITCH_SUFFIX}$".replace(" ", "[._]")
        # The words `several` and `some` in a cell are shorthand for ranges of numbers.
        before = before_cell.replace("several", _SEVERAL).replace("some", _SOME)
        after = after_cell.replace("several", _SEVERAL).replace("some", _SOME)
        # A Terraform block that is set may be read as a list with one item.
        before = re.sub(rf"\b{SET}\b", f"{SET}|1 items", before)
        rows.append(_Row(name, re.compile(ending), before, after))
    return rows
