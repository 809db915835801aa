"""Fills in the variables in Compose values: `$NAME`, `${NAME:-default}` and similar forms, also nested."""

from __future__ import annotations

import re
from collections.abc import Mapping

from msgspec import Struct

from archlint.importers.reading.tokens import TOKEN
from archlint.production.parts import UNKNOWN_TEXT, PartlyKnown

UNKNOWN = "\u01c0"
"""The marker in a text for a variable without a value. It is a letter that no host name has."""

MAX_LENGTH = 100_000
MAX_DEPTH = 30

_BEGIN = re.compile(r"\$(?:(\$)|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(:?[-?+]|\})?)")
_INNER = re.compile(r"\$\$|\$\{|\}")


class Text(Struct, frozen=True):
    """A text with its variables filled in. `missing` are the variables without a value, each marked by UNKNOWN."""

    value: str
    missing: tuple[str, ...] = ()

    @property
    def known(self) -> str | None:
        """Return the stripped text, or None if it is empty or a variable is missing."""
        return None if self.missing else self.value.strip() or None


def interpolate(text: str, variables: Mapping[str, str]) -> Text:
    """Return the text with its variables filled in. A pipeline token counts as a variable without a value."""
    return without_tokens(fill_variables(text, variables))


def without_tokens(text: Text) -> Text:
    """Return the text with each token that a pipeline replaces, such as `__NAME__`, marked as a missing variable."""
    tokens = TOKEN.findall(text.value)
    return Text(TOKEN.sub(UNKNOWN, text.value), (*text.missing, *tokens)) if tokens else text


def fill_variables(text: str, variables: Mapping[str, str]) -> Text:
    """Return the text with its variables filled in, and the names of those that have no value."""
    if "$" not in text:
        return Text(text)
    missing: dict[str, None] = {}
    value = _substitute(text, variables, missing, depth=0)
    if len(value) > MAX_LENGTH:
        # A text only counts as unknown if a variable is missing, so "$" stands in for a name.
        return Text(UNKNOWN, missing=("$",))
    return Text(value, tuple(missing))


def _substitute(text: str, variables: Mapping[str, str], missing: dict[str, None], depth: int) -> str:
    """Return the text with its variables filled in, and add the names without a value to `missing`."""
    pieces: list[str] = []
    position, length = 0, 0
    while length <= MAX_LENGTH and (match := _BEGIN.search(text, position)) is not None:
        pieces.append(text[position : match.start()])
        escaped, bare, braced, operator = match.groups()
        position = match.end()
        if escaped:  # `$$`
            piece = "$"
        elif bare or operator == "}":  # `$NAME` or `${NAME}`
            piece = _look_up(bare or braced, variables, missing)
        elif operator is not None:  # such as `${NAME:-default}`
            end = _end_of_braces(text, position)
            alternative = text[position : end - 1]
            position = end
            piece = _apply_operator(braced, operator, alternative, variables, missing, depth)
        else:
            piece = UNKNOWN  # invalid syntax
        pieces.append(piece)
        length += len(piece)
    return "".join([*pieces, text[position:]])


def _look_up(name: str, variables: Mapping[str, str], missing: dict[str, None]) -> str:
    """Return the value of a variable. If it has none, add its name to `missing` and return UNKNOWN."""
    if name in variables:
        return variables[name]
    missing[name] = None
    return UNKNOWN


def _apply_operator(
    name: str, operator: str, alternative: str, variables: Mapping[str, str], missing: dict[str, None], depth: int
) -> str:
    """Return the value of `${NAME<operator>alternative}`, as a shell does.

    `+` gives the alternative if the variable is set, and `-` gives it if not. With `?`, an unset variable is added to
    `missing`. With a colon, an empty value counts as not set.
    """
    value = variables.get(name)
    is_set = value is not None and (value != "" or ":" not in operator)
    if operator.endswith("+"):
        return _substitute(alternative, variables, missing, depth + 1) if is_set and depth < MAX_DEPTH else ""
    if is_set and value is not None:
        return value
    if operator.endswith("-") and depth < MAX_DEPTH:
        return _substitute(alternative, variables, missing, depth + 1)
    missing[name] = None
    return UNKNOWN


def _end_of_braces(text: str, start: int) -> int:
    """Return the index after the `}` that closes the brace opened before `start`; past the end if there is none."""
    depth = 1
    for match in _INNER.finditer(text, start):
        if match[0] == "${":
            depth += 1
        elif match[0] == "}":
            depth -= 1
        if depth == 0:
            return match.end()
    return len(text) + 1


def program_text(text: Text | None) -> str:
    """Convert a Compose text to a string in which `UNKNOWN_TEXT` marks the unknown parts. None is wholly unknown."""
    return UNKNOWN_TEXT if text is None else PartlyKnown(text.value.replace(UNKNOWN, UNKNOWN_TEXT), text.missing)
