"""Reads single values of a manifest. Both the models and the fast path use these functions.

Every function raises ValueError with a message for an invalid value; a `UnitError` has more detail.
A `WrongFormError` has none but the form to write.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from datetime import date
from functools import lru_cache

from archlint.manifest.units import Dimension, Ranged, UnitError, Worst, parse_quantity


class WrongFormError(ValueError):
    """A value is not written as its field asks. The message says only what to write, and nothing of the value."""


class Share(float):
    """A percentage of instances, in a field that also takes a count of them; 100% is 1.0."""


class WithDimension(float):
    """A quantity in a field that takes several dimensions, and the one that it was written in."""

    dimension: Dimension


def quantity(value: object, dimensions: tuple[Dimension, ...], worst: Worst, least: float) -> float:
    """Return a quantity in its canonical unit, read in the first of the dimensions that fits."""
    if len(dimensions) == 1:
        number = parse_quantity(value, dimensions[0], worst)
    elif isinstance(value, str):
        number = _parse_in_any_dimension(value, dimensions, worst)
    else:
        number = parse_quantity(value, "amount", worst)
    if number < least:
        raise ValueError(f"expected at least {least:g}, got {value}")
    return number


def bound(value: object, dimensions: tuple[Dimension, ...], worst: Worst, word: str) -> float:
    """Return a quantity, or infinity for the word that means "no limit"."""
    return math.inf if value == word else parse_quantity(value, dimensions[0], worst)


def whole(value: object, least: float) -> int:
    """Return a count as an int. Raises ValueError if it is below `least`."""
    return int(quantity(value, dimensions=("count",), worst="high", least=least))


def count_or_share(value: object, worst: Worst, dimension: Dimension = "fraction") -> int | Share:
    """Return a percentage as a Share, and any other value as a count."""
    if isinstance(value, str) and value.rstrip().endswith("%"):
        return Share(parse_quantity(value, dimension, worst))
    return int(parse_quantity(value, "count"))


def day(value: object) -> date:
    """Return the date that a text in the form YYYY-MM-DD names."""
    # The language writes YYYY-MM-DD; fromisoformat takes other forms of ISO 8601 as well.
    if not isinstance(value, str) or not _has_date_form(value.removesuffix("\n")):
        raise WrongFormError("expected a date (YYYY-MM-DD)")
    try:
        return date.fromisoformat(value.strip())
    except ValueError:
        raise ValueError(f"`{value}` is not a valid date") from None


def setting(value: object) -> str | int | float | bool:
    """Return the value of a technology's setting unchanged, if it is text, a finite number or a boolean."""
    if isinstance(value, float) and not math.isfinite(value):
        raise WrongFormError("expected a finite number")
    if isinstance(value, str | int | float | bool):
        return value
    raise ValueError("expected a string, a number, true or false")


def chooser(tags: frozenset[str], words: frozenset[str], text: bool) -> Callable[[object], str | None]:
    """Return a function that picks which alternative of a union reads a value, or None if none does.

    `tags` are the alternatives that exist: "@word", "@scalar", "@mapping" or "@list". `words` are the fixed choices,
    such as `none`. `text` says whether the scalar alternative takes any text, and not only numbers.
    """
    # If only one word is valid, "write a mapping or `none`" helps more than "did you mean `none`".
    tag_of_unknown_word = "@word" if len(words) > 1 else None

    def choose_tag(value: object) -> str | None:
        if isinstance(value, str):
            if value in words:
                return "@word"
            may_be_scalar = text or not words or value[:1].isdigit() or value[:1] == "-"
            return "@scalar" if "@scalar" in tags and may_be_scalar else tag_of_unknown_word
        if isinstance(value, dict):
            return "@mapping" if "@mapping" in tags else None
        if isinstance(value, list):
            return "@list" if "@list" in tags else None
        return "@scalar" if "@scalar" in tags else None

    return choose_tag


def _has_date_form(text: str) -> bool:
    """Return whether the text has the form YYYY-MM-DD."""
    digits = text[:4] + text[5:7] + text[8:]
    return len(text) == 10 and text[4] == text[7] == "-" and digits.isascii() and digits.isdigit()


@lru_cache(maxsize=4096)
def _parse_in_any_dimension(text: str, dimensions: tuple[Dimension, ...], worst: Worst) -> float:
    """Return the quantity in the first dimension that reads it. If none does, raise the first UnitError."""
    first_error: UnitError | None = None
    for dimension in dimensions:
        try:
            number = parse_quantity(text, dimension, worst)
        except UnitError as error:
            first_error = first_error or error
            continue
        if not isinstance(number, Ranged):
            number = WithDimension(number)
            number.dimension = dimension
        return number
    assert first_error is not None
    raise first_error


def digits_of_number(value: object) -> object:
    """Return a whole number as text, and any other value as it is."""
    return str(value) if type(value) is int else value
