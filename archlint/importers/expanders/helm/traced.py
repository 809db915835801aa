"""The data of templates. Texts, numbers and collections remember the key in the file that they came from."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from archlint.importers.expanders.helm.values import SetInteger, as_helm_reads
from archlint.importers.reading.tokens import TOKEN
from archlint.production.parts import UNKNOWN_TEXT, Part, Unknown

_LARGEST_FLOAT = 1e308
_RENAMING = ("nameOverride", "fullnameOverride")
"""These keys are in the names of all objects of a chart, so they are the origin of none."""
_ALL_UNKNOWN = re.compile(rf"(?:{UNKNOWN_TEXT})+|\$\{{\w{{1,99}}\}}|\$[A-Z_]{{2,99}}|{TOKEN.pattern}")
"""Matches a text that is wholly unknown, or a variable that the pipeline fills in."""
_PLACEHOLDER = re.compile(rf"{UNKNOWN_TEXT}|\$[{{(A-Z_]|<path:|^(?:ref\+|ENC\[|__\w)|{TOKEN.pattern}")
"""Matches an unknown piece, a pipeline's variable, or a reference to a secret that a deployment tool resolves."""


class Text(str):
    """A text with its origin. `pieces` together have the same line breaks, except for the first `skipped` lines."""

    place: Part | None = None
    pieces: Sequence[str] = ()
    skipped = 0


class TemplateText(str):
    """Text between the actions of a template. `lines` has the origin of each line that is not blank."""

    lines: Sequence[tuple[int, Part]] = ()


class Missing(str):
    """A value that no file gives but that Helm would have. It is unknown, and is guessed to be empty."""

    __slots__ = ()

    def __bool__(self) -> bool:
        return False


class Undecided(str):
    """The result of a comparison with an unknown value. It prints as unknown; `guess` is how it counts."""

    guess = False

    def __bool__(self) -> bool:
        return self.guess


class Number(int):
    """An integer with its origin. `kind` is its type in Go."""

    place: Part | None = None
    kind = "int64"


class Fraction(float):
    place: Part | None = None


class Table(dict[str, Any]):
    place: Part | None = None
    is_open = False
    """Whether it was merged with something unknown, which may have more keys."""
    lacks_defaults = False
    """Whether it is for a dependency that is missing, whose defaults may have more keys."""
    zero: object = None
    """What a missing key gives: "" in a map of strings, and `MISSING` in an object that is only partly modelled."""
    methods: Mapping[str, Callable[..., object]] = frozendict()
    """All that a template can call on an object, such as `Get` of `.Files`."""


class Row(list[Any]):
    place: Part | None = None


MISSING = Missing(UNKNOWN_TEXT)
GAP = Text("<no value>")
"""What an action prints for a missing value. `include` returns it, but Helm removes it from the final output."""


def undecided(guess: object) -> Undecided:
    """Return an unknown value that counts as true or false like `guess`."""
    result = Undecided(UNKNOWN_TEXT)
    result.guess = bool(guess)
    return result


def place_of(value: object) -> Part | None:
    """Return the part of a file that a value came from, or None."""
    place: Part | None = getattr(value, "place", None)
    return place


def places_in(pieces: Sequence[str]) -> Iterator[Part]:
    """Yield the template lines and the values that printed these pieces."""
    waiting = list(pieces)
    seen: set[int] = set()
    while waiting:
        piece = waiting.pop()
        if isinstance(piece, TemplateText):
            yield from (place for _, place in piece.lines)
        elif isinstance(piece, Text) and id(piece) not in seen:
            seen.add(id(piece))
            waiting += piece.pieces
            if piece.place is not None:
                yield piece.place


def is_unknown(value: object) -> bool:
    """Return whether a value is a text that is unknown, wholly or in part."""
    # Only the start of a long text is searched, so that this costs no steps.
    return isinstance(value, str) and value.find(UNKNOWN_TEXT, 0, 4096) >= 0


def is_undecided(value: object) -> bool:
    """Return whether it is unknown if a value is true or empty. Its truth value in Python is only a guess."""
    return isinstance(value, str) and len(value) < 120 and _ALL_UNKNOWN.fullmatch(value) is not None


def is_placeholder(value: object) -> bool:
    """Return whether a value is a text that Helm won't get as it is, so that not even its type is certain."""
    return isinstance(value, str) and _PLACEHOLDER.search(value, 0, 4096) is not None


def text_at(text: str, place: Part | None) -> Text:
    """Return the text with `place` as its origin."""
    result = Text(text)
    result.place = place
    return result


def joined(pieces: Sequence[str]) -> Text:
    """Return the pieces as one text that remembers them, and so their origins."""
    text = Text("".join(pieces))
    text.pieces = pieces
    return text


def without_gaps(text: str) -> str:
    """Return a text without the marks of missing values, and with its origins."""
    if GAP not in text:
        return text
    result = Text(text.replace(GAP, ""))
    if isinstance(text, Text):
        vars(result).update(vars(text))
    return result


def with_methods(fields: Mapping[str, Any], **methods: Callable[..., object]) -> Table:
    """Return a map of the fields on which templates can call these methods."""
    table = Table(fields)
    table.methods = methods
    table.zero = MISSING
    return table


def with_zero(fields: Mapping[str, Any], zero: object) -> Table:
    """Return a map of the fields in which a missing key gives `zero`."""
    table = Table(fields)
    table.zero = zero
    return table


def traced(part: Part, *, has_integers: bool = False) -> Any:
    """Return a part as template data that remembers its origins. It is a new copy, because templates change values.

    Numbers are floats, as in Helm, unless they come from `--set` or the tool `has_integers`.
    """
    value = as_helm_reads(part)
    result: Text | Number | Fraction | Table | Row
    if isinstance(value, dict):
        result = Table({key: traced(part[key], has_integers=has_integers) for key in value})
    elif isinstance(value, list):
        result = Row([traced(item, has_integers=has_integers) for item in part.each()])
    elif isinstance(value, str):
        # A name override is part of every object's name, so it isn't a useful origin for any of them.
        if part.name in _RENAMING:
            return value
        result = Text(value)
    elif isinstance(value, Unknown):
        result = Text(UNKNOWN_TEXT)
    elif isinstance(value, bool) or not isinstance(value, int | float):
        return value
    elif isinstance(value, SetInteger) or (isinstance(value, int) and (has_integers or abs(value) > _LARGEST_FLOAT)):
        result = Number(value)
    else:
        result = Fraction(value)
    result.place = part
    return result
