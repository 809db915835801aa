"""How each dimension of the manifest's quantities is written: units, scale letters, misspellings, patterns."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Literal, NamedTuple

from msgspec import Struct

from archlint.common.time_units import DAY, HOUR, MINUTE, MONTH, WEEK, YEAR

Dimension = Literal[
    "duration",
    "rate",
    "bytes",
    "throughput",
    "fraction",
    "percentage",
    "multiple",
    "money",
    "transfer_price",
    "count",
    "amount",
    "growth",
]


SCALES: Mapping[str, float] = frozendict({"": 1.0, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12})
DURATIONS = {"us": 1e-6, "ms": 1e-3, "s": 1.0, "m": MINUTE, "h": HOUR, "d": DAY, "w": WEEK}
PERIODS = {
    "/s": 1.0,
    "/m": MINUTE,
    "/min": MINUTE,
    "/h": HOUR,
    "/hour": HOUR,
    "/d": DAY,
    "/day": DAY,
    "/w": WEEK,
    "/week": WEEK,
    "/month": MONTH,
    "/year": YEAR,
}
BYTES = {"B": 1.0, "kB": 1e3, "MB": 1e6, "GB": 1e9, "TB": 1e12, "PB": 1e15} | {
    f"{prefix}iB": 1024.0**power for power, prefix in enumerate("KMGTP", start=1)
}
BITS = {f"{prefix}{unit}": times / 8 for prefix, times in {**SCALES, "K": 1e3}.items() for unit in ("bit/s", "bps")}
"""Bit rates in bytes per second. `Mb/s` is left out, because people write it for bytes too."""

READ_AS = {"KB": "kB"}
"""Unambiguous spellings that archlint reads but never writes."""


class Unit(NamedTuple):
    """One spelling of a unit: its scale letter, the base unit after it, and its value in canonical units."""

    scale: str
    base: str
    factor: float


class Grammar(Struct, frozen=True):
    """How one dimension is written."""

    noun: str
    example: str
    scaled: bool
    bases: Mapping[str, float]
    units: Mapping[str, Unit]
    separator: str = ""
    ceiling: float = math.inf


def _grammar(
    noun: str,
    example: str,
    bases: Mapping[str, float],
    *,
    scaled: bool = False,
    separator: str = "",
    ceiling: float = math.inf,
) -> Grammar:
    """Return the grammar of a dimension. If `scaled`, each base unit also takes the letters k, M, G and T."""
    scales = SCALES if scaled else {"": 1.0}
    units = {
        scale + base: Unit(scale, base, times * factor)
        for scale, times in scales.items()
        for base, factor in bases.items()
    }
    return Grammar(noun, example, scaled, bases, units, separator, ceiling)


def _units_per_period(periods: Mapping[str, float], unit: str = "", factor: float = 1.0) -> dict[str, float]:
    """Return the factor of `unit` per each period, by its spelling, such as `MB/s` and `MB/day`."""
    return {unit + period: factor / seconds for period, seconds in periods.items()}


_SIZES = BYTES | {other: BYTES[unit] for other, unit in READ_AS.items()}
GRAMMARS: Mapping[Dimension, Grammar] = frozendict(
    {
        "duration": _grammar("a duration", "200ms", DURATIONS),
        "rate": _grammar("a rate", "1200/s", _units_per_period(PERIODS), scaled=True),
        "bytes": _grammar("a size", "4KiB", _SIZES),
        "throughput": _grammar(
            "a data rate",
            "30MB/s",
            {text: f for unit, size in _SIZES.items() for text, f in _units_per_period(PERIODS, unit, size).items()}
            | BITS,
        ),
        "fraction": _grammar("a percentage", "99.9%", {"%": 0.01}, ceiling=1.0),
        "percentage": _grammar("a percentage", "150%", {"%": 0.01}),
        "multiple": _grammar("a multiplier", "1.5x", {"x": 1.0}),
        "money": _grammar(
            "a cost per period",
            "20000 USD/month",
            _units_per_period(PERIODS, "USD", MONTH),
            scaled=True,
            separator=" ",
        ),
        "transfer_price": _grammar("a price per GB", "0.02 USD/GB", {"USD/GB": 1.0}, scaled=True, separator=" "),
        "count": _grammar("a count", "12", {"": 1.0}, scaled=True),
        "amount": _grammar("a number", "50k", {"": 1.0}, scaled=True),
        "growth": _grammar("a growth rate", "5%/month", {f"%{p}": MONTH / seconds for p, seconds in PERIODS.items()}),
    }
)

NOT_THINGS = frozenset(
    [*DURATIONS, *BYTES, "USD", "sec", "min", "thousand", "million", "billion", "trillion", "mn", "bn"]
)
MISSPELT: Mapping[str, str] = frozendict(
    {
        "us": "µs usec",
        "ms": "msec millis milliseconds",
        "s": "sec secs second seconds",
        "m": "min mins minute minutes",
        "h": "hr hrs hour hours",
        "d": "day days",
        "w": "week weeks",
        "/s": "rps qps tps req/s requests/s /sec /second",
        "/min": "/minute",
        "%": "percent",
        "x": "times",
        "B": "bytes",
        "KiB": "Ki",
        "MiB": "Mi",
        "GiB": "Gi",
        "TiB": "Ti",
        "M": "million",
        "G": "billion bn",
        "USD/month": "USD",
    }
)
ALIASES = frozendict({word: unit for unit, words in MISSPELT.items() for word in words.split()})


def decimal(number: float, digits: int = 12) -> str:
    """Return the number in decimal notation, with at most `digits` significant digits and no trailing zeros."""
    if number == 0:
        return "0"
    exponent = math.floor(math.log10(abs(number)))
    places = digits - 1 - exponent  # negative where tens or hundreds are rounded away
    text = f"{round(number, places):.{max(0, places)}f}"
    return text.rstrip("0").rstrip(".") if "." in text else text


_NUMBER = r"[0-9]+(\.[0-9]+)?"


@lru_cache(maxsize=32)
def pattern(dimension: Dimension) -> str:
    """Return a regular expression for a quantity of this dimension, for JSON Schema (ECMA 262) and Python.

    It cannot check the order of the ends of a range.
    """
    grammar = GRAMMARS[dimension]
    scale = " ?[kMGT]?" if grammar.scaled else ""
    if dimension == "amount":
        return rf"^({_NUMBER}{scale}\.\.)?{_NUMBER}{scale}( [A-Za-z][A-Za-z-]+)?$"
    if dimension == "count":
        return rf"^{_NUMBER}{scale}$"
    base = "(" + "|".join(re.escape(base).replace(r"\-", "-") for base in grammar.bases) + ")"
    return rf"^({_NUMBER}{scale} ?{base}?\.\.)?{_NUMBER}{scale} ?{base}$"


def example(dimension: Dimension) -> str:
    """Return an example of a quantity of this dimension, such as `200ms`."""
    return GRAMMARS[dimension].example


def noun(dimension: Dimension) -> str:
    """Return the dimension in words, with its article, such as "a duration"."""
    return GRAMMARS[dimension].noun
