"""One grammar for quantities: text with a unit becomes a float in a canonical unit, and back.

Canonical units: seconds, requests per second, bytes, bytes per second, a fraction of one, a multiple, USD per
month, USD per GB, a plain count, and growth as a fraction per month. A month is 30.4375 days.
"""

from __future__ import annotations

import math
import re
from functools import lru_cache
from typing import Literal

from archlint.common.time_units import MONTH
from archlint.manifest.formatting import format_duration, format_quantity
from archlint.manifest.grammar import (
    ALIASES,
    GRAMMARS,
    NOT_THINGS,
    SCALES,
    Dimension,
    Grammar,
    Unit,
    decimal,
    example,
    noun,
    pattern,
)
lazy from archlint.manifest.text.typos import on_comma

__all__ = [
    "MONTH",
    "Dimension",
    "Ranged",
    "UnitError",
    "Worst",
    "example",
    "format_duration",
    "format_quantity",
    "meant_unit",
    "noun",
    "parse_bytes",
    "parse_count",
    "parse_duration",
    "parse_fraction",
    "parse_growth",
    "parse_quantity",
    "parse_rate",
    "parse_throughput",
    "pattern",
]

Worst = Literal["low", "high"]
ErrorKind = Literal["unit", "range"]


class UnitError(ValueError):
    """A quantity that cannot be read: a `unit` missing or wrong, or a value out of `range`.

    The message is the `fault`, and then the `advice` on what to write. A general `example` can replace the advice.
    `values` are the complete values that the advice offers.
    """

    def __init__(
        self, fault: str, kind: ErrorKind, *, advice: str = "", example: str = "", values: tuple[str, ...] = ()
    ) -> None:
        to_write = f"something like {example}" if example else advice
        super().__init__(f"{fault}; write {to_write}" if to_write else fault)
        self.kind: ErrorKind = kind
        self.fault = fault
        self.values = values
        self.example = example


class Ranged(float):
    """A range such as `800..1500/s`. As a number, it is whichever end is the worst case for its field."""

    low: float
    high: float

    def __new__(cls, low: float, high: float, worst: Worst = "high") -> Ranged:
        ranged = super().__new__(cls, high if worst == "high" else low)
        ranged.low = low
        ranged.high = high
        return ranged

    def __getnewargs__(self) -> tuple[float, float, Worst]:  # type: ignore[override]
        return self.low, self.high, "high" if float(self) == self.high else "low"


_NUMBER_AND_UNIT = re.compile(r"(-?[0-9]+(?:\.[0-9]+)?) ?(.*)")
_COUNTED_NOUN = re.compile(r"([kMGT]?) ([A-Za-z][A-Za-z-]+)")


def parse_quantity(value: object, dimension: Dimension, worst: Worst = "high") -> float:
    """Return the quantity in its canonical unit; a range is a `Ranged` whose value is its worst end.

    Raises UnitError.
    """
    if isinstance(value, str):
        return _parse_text(value, dimension, worst)
    if type(value) is int and dimension == "count" and 0 <= value < 2**53:  # most numbers of a manifest
        return float(value)
    grammar = GRAMMARS[dimension]
    if isinstance(value, bool) or not isinstance(value, int | float):
        raise UnitError(f"expected {grammar.noun}, got {_value_in_words(value)}", "range", example=grammar.example)
    number = _checked_number(value, f"{value}")
    if number and dimension not in ("count", "amount"):
        raise _missing_unit_error(f"{value}", number, dimension)
    if dimension == "count" and not number.is_integer():
        raise UnitError(f"{value} is not a whole number", "range")
    return number


def parse_duration(value: object, worst: Worst = "high") -> float:
    """Return a duration in seconds."""
    return parse_quantity(value, "duration", worst)


def parse_rate(value: object, worst: Worst = "high") -> float:
    """Return a rate per second."""
    return parse_quantity(value, "rate", worst)


def parse_bytes(value: object, worst: Worst = "high") -> float:
    """Return a size in bytes."""
    return parse_quantity(value, "bytes", worst)


def parse_throughput(value: object, worst: Worst = "high") -> float:
    """Return a throughput in bytes per second."""
    return parse_quantity(value, "throughput", worst)


def parse_fraction(value: object, worst: Worst = "high") -> float:
    """Return a percentage as a fraction from 0 to 1."""
    return parse_quantity(value, "fraction", worst)


def parse_count(value: object) -> int:
    return int(parse_quantity(value, "count"))


def parse_growth(value: object, worst: Worst = "high") -> float:
    """Return a growth as a fraction per month, compounded from other periods."""
    return parse_quantity(value, "growth", worst)


@lru_cache(maxsize=65536)
def _parse_text(text: str, dimension: Dimension, worst: Worst) -> float:
    """Return a quantity or range that is written as text, in its canonical unit."""
    low, dots, high = text.strip().partition("..")
    text = _truncate(text)
    if not dots:
        return _canonical_value(*_split_number_and_unit(low, text, dimension), text, dimension)
    if dimension == "count":
        raise UnitError(f"`{text}` is a range", "range", advice="a single count such as 12")
    return _parse_range(low, high, text, dimension, worst)


def _parse_range(low: str, high: str, text: str, dimension: Dimension, worst: Worst) -> float:
    """Return the range with these two ends. Raises UnitError if it is empty or runs backwards."""
    low_number, low_unit = _split_number_and_unit(low, text, dimension)
    high_number, high_unit = _split_number_and_unit(high, text, dimension)
    if low_unit != high_unit:
        unit_of_high = _look_up_unit(high_number, high_unit, text, dimension)
        low_unit = _unit_of_lower_bound(low_number, low_unit, unit_of_high, text, dimension)
    highest = _canonical_value(high_number, high_unit, text, dimension)
    lowest = _canonical_value(low_number, low_unit, text, dimension)
    if lowest >= highest:
        problem = "is empty" if lowest == highest else "is reversed"
        raise UnitError(f"the range `{text}` {problem}", "range", advice="the lower bound first, then the upper")
    return Ranged(lowest, highest, worst)


def _unit_of_lower_bound(number: str, unit: str, upper: Unit, text: str, dimension: Dimension) -> str:
    """Return the full unit of a range's lower bound, such as `/s` in `800..1500/s`."""
    if unit == "":
        # `1..2k/s` may start at 1 or at 1k. Only 0 is the same at any scale.
        if upper.scale and float(number):
            raise UnitError(
                f"`{text}` could start at either {number} or {number}{upper.scale}",
                "unit",
                advice=f"{number}{upper.scale}..{text.partition('..')[2]}, or both bounds without {upper.scale}",
            )
        return upper.base
    # In `1k..2k/s`, the lower bound has its scale and only lacks the base unit.
    if unit in SCALES and upper.base and GRAMMARS[dimension].scaled:
        return unit + upper.base
    if _look_up_unit(number, unit, text, dimension).base != upper.base:
        raise UnitError(f"the range `{text}` mixes units", "unit", advice=f"both bounds in {upper.base}")
    return unit


def _split_number_and_unit(part: str, text: str, dimension: Dimension) -> tuple[str, str]:
    """Split a quantity into its number as written and its unit, dropping spaces and any counted noun."""
    match = _NUMBER_AND_UNIT.fullmatch(part.strip())
    if match is None:
        raise _unreadable_error(text, GRAMMARS[dimension])
    number = match[1]
    unit = match[2].rstrip()
    if dimension == "amount":
        noun_match = _COUNTED_NOUN.fullmatch(part.strip().removeprefix(number))
        if noun_match:
            scale, counted_noun = noun_match.groups()  # "k" and "users" in `50k users`
            is_unit_or_number_word = counted_noun in NOT_THINGS
            if not is_unit_or_number_word:
                return number, scale
    return number, unit.replace(" ", "")


def _canonical_value(number: str, unit: str, text: str, dimension: Dimension) -> float:
    """Return a number with its unit in the canonical unit. Raises UnitError if it is out of range."""
    value = _checked_number(float(number), text)
    factor = 1.0 if value == 0 and unit == "" else _look_up_unit(number, unit, text, dimension).factor
    converted = _checked_number(_convert(value, factor, dimension), text)
    if converted > GRAMMARS[dimension].ceiling:
        raise UnitError(f"expected at most 100%, got `{text}`", "range")
    if dimension == "count":
        # 8.19 * 1e9 is 8189999999.999999.
        whole = float(round(converted))
        if abs(converted - whole) > 1e-9 * whole:
            raise UnitError(f"`{text}` is not a whole number", "range")
        return whole
    return converted


def _convert(value: float, factor: float, dimension: Dimension) -> float:
    """Return the value in its canonical unit, given its unit's factor. Growth is compounded."""
    if dimension in ("fraction", "percentage"):
        # 99.9 / 100 is the float nearest to 0.999, 99.9 * 0.01 is not.
        return value / 100
    if dimension == "growth" and factor != 1.0:
        try:
            return math.expm1(math.log1p(value / 100) * factor)
        except OverflowError:
            return math.inf
    return value / 100 if dimension == "growth" else value * factor


def _look_up_unit(number: str, unit: str, text: str, dimension: Dimension) -> Unit:
    """Return the unit of this spelling. Raises UnitError, with the likely spelling, if it is missing or unknown."""
    grammar = GRAMMARS[dimension]
    known_unit = grammar.units.get(unit)
    if known_unit is not None:
        return known_unit
    if unit == "":
        raise _missing_unit_error(f"`{text}`", float(number), dimension)
    fault = f"unknown unit in `{text}`"
    if unit == "m" and dimension == "amount":  # Kubernetes counts processors in thousandths
        millions = f"{number}{grammar.separator}M"
        thousandths = decimal(float(number) / 1000)
        advice = f"{millions} for millions, or {thousandths} for thousandths"
        raise UnitError(fault, "unit", advice=advice, values=(millions, thousandths))
    if (suggestion := meant_unit(unit, grammar)) is not None:
        corrected = f"{number}{grammar.separator}{suggestion}"
        raise UnitError(fault, "unit", advice=corrected, values=(corrected,))
    raise _unreadable_error(text, grammar)


def _unreadable_error(text: str, grammar: Grammar) -> UnitError:
    if re.match(r"[0-9][0-9.]*,[0-9]", text):
        return UnitError(on_comma(text), "unit")
    return UnitError(f"`{text}` is not {grammar.noun}", "unit", example=grammar.example)


def meant_unit(unit: str, grammar: Grammar) -> str | None:
    """Return the spelling that a unit most likely means, if there is one."""
    # `B` for billion is written `G`.
    if grammar.scaled and unit[:1] == "B" and "G" + unit[1:] in grammar.units:
        return "G" + unit[1:]
    # The first letter may be a scale such as `k`, followed by an alias. "?" matches no unit.
    scaled_alias = unit[:1] + ALIASES.get(unit[1:], "?")
    for spelling in (unit, unit.lower(), scaled_alias):
        alias = ALIASES.get(spelling, spelling)
        if alias in grammar.units:
            return alias

    if unit.endswith("b/s") and (bits := unit.replace("b/s", "bit/s")) in grammar.units:
        return f"{bits} for bits, or {unit.replace('b/s', 'B/s')} for bytes"
    for with_bytes in (unit + "B", unit.upper() + "B"):
        if with_bytes in grammar.units:
            return with_bytes
    return _unit_ignoring_case(unit, grammar)


def _unit_ignoring_case(unit: str, grammar: Grammar) -> str | None:
    """Return the known unit that differs only in case. Among several, the first counts only if it is in bytes."""
    same_letters = [known for known in grammar.units if known.lower() == unit.lower()]
    if not same_letters:
        return None
    return same_letters[0] if len(same_letters) == 1 or same_letters[0].endswith("B") else None


def _suggest_units(number: float, dimension: Dimension) -> tuple[str, ...]:
    """Return a bare number with the units that its author most likely meant, such as "30s" and "30ms"."""
    digits = decimal(number)
    match dimension:
        case "duration":
            return f"{digits}s", f"{digits}ms"
        case "fraction" | "percentage":
            return (f"{decimal(number * 100 if number <= 1 else number)}%",)
        case "bytes":
            return f"{digits}B", f"{digits}MB"
        case "throughput":
            return f"{digits}B/s", f"{digits}MB/s"
        case _:
            example = GRAMMARS[dimension].example
            return (digits + example.lstrip("0123456789."),)


def _missing_unit_error(shown: str, number: float, dimension: Dimension) -> UnitError:
    values = _suggest_units(number, dimension)
    advice = f"{GRAMMARS[dimension].noun} such as {' or '.join(values)}"
    return UnitError(f"{shown} has no unit", "unit", advice=advice, values=values)


def _checked_number(value: float, shown: str) -> float:
    """Return the value as a float. Raises UnitError if it is negative or not finite."""
    if value < 0:
        raise UnitError(f"expected zero or more, got {shown}", "range")
    try:
        number = float(value)
    except OverflowError:
        number = math.inf
    if not math.isfinite(number):
        raise UnitError(f"expected a finite number, got {_truncate(shown)}", "range")
    return number


def _truncate(shown: str) -> str:
    return shown if len(shown) <= 40 else f"{shown[:37]}..."


def _value_in_words(value: object) -> str:
    match value:
        case bool():
            return "true" if value else "false"
        case dict():
            return "a mapping"
        case list():
            return "a list"
        case _:
            return "nothing" if value is None else f"{value}"
