"""Formats quantities as text, for messages."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from functools import lru_cache

from archlint.common.time_units import DAY, HOUR, MINUTE, YEAR
from archlint.manifest.grammar import BYTES, DURATIONS, SCALES, Dimension, decimal

_SCALED_RATES = tuple((f"{scale}/s", factor) for scale, factor in SCALES.items())
_DISPLAY_UNITS: Mapping[Dimension, tuple[tuple[str, float], ...]] = frozendict(
    {
        "duration": tuple((unit, seconds) for unit, seconds in DURATIONS.items() if unit != "w"),
        "rate": (("/year", 1 / YEAR), ("/d", 1 / DAY), ("/h", 1 / HOUR), ("/m", 1 / MINUTE), *_SCALED_RATES),
        "bytes": tuple(BYTES.items()),
        "throughput": (("B/d", 1 / DAY), *((f"{unit}/s", size) for unit, size in BYTES.items())),
        "multiple": (("x", 1.0),),
        "money": tuple((f"{scale} USD/month", factor) for scale, factor in SCALES.items()),
        "transfer_price": ((" USD/GB", 1.0),),
        "count": tuple(SCALES.items()),
        "amount": tuple(SCALES.items()),
        "growth": (("%/month", 0.01),),
    }
)


LONGEST_IN_MINUTES = 120
"""From this many minutes on, hours are easier to read: 8.77h, not 526m."""


@lru_cache(maxsize=4096)  # thousands of findings repeat the same values
def format_quantity(value: float, dimension: Dimension) -> str:
    """Return the shortest readable text within 0.5% of the value: `1.2k/s`, `90s`, `4KiB`, `99.95%`."""
    if not math.isfinite(value):
        return "unknown" if math.isnan(value) else "infinite"
    if value < 0:
        return f"-{format_quantity(-value, dimension)}"
    if dimension in ("fraction", "percentage"):
        return f"{_percent(value)}%"
    if value == 0:
        base_units = {"duration": "s", "rate": "/s", "bytes": "B", "throughput": "B/s"}
        first_unit, _ = _DISPLAY_UNITS[dimension][0]
        return "0" + base_units.get(dimension, first_unit)
    if dimension in ("count", "amount") and value < 10_000 and value == int(value):
        return str(int(value))
    return min(_ranked_spellings(value, dimension))[-1]


def format_duration(seconds: float) -> str:
    return format_quantity(seconds, "duration")


def _ranked_spellings(value: float, dimension: Dimension) -> Iterator[tuple[bool, int, float, float, str]]:
    """Yield the value in each unit, as a sort key that ends with the text. The smallest key is the best.

    The order of preference: a number from 1 to 1000, a short text, an exact value, a large unit.
    """
    for unit, factor in _DISPLAY_UNITS[dimension]:
        shown = decimal(value / factor, 3)
        number = float(shown)
        upper_end = LONGEST_IN_MINUTES if unit == "m" else 1000
        is_out_of_range = not 1 <= number < upper_end
        rounding_error = round(abs(number * factor - value) / value, 6)
        if is_out_of_range:
            length = math.ceil(abs(math.log10(number)))  # orders of magnitude away from 1
        else:
            length = len(shown) + len(unit)
            # Prefer 256KiB to 262kB, because users look for a size in the units that they configured it in.
            if rounding_error and dimension in ("bytes", "throughput"):
                length += 2
        yield is_out_of_range, length, rounding_error, -factor, shown + unit


def _percent(fraction: float) -> str:
    """Return a fraction in percent, with enough digits that it and its complement are right within 0.5%."""
    smaller_part = min(fraction, 1 - fraction) if 0 < fraction < 1 else fraction
    for places in range(9):
        shown = round(fraction * 100, places)
        if abs(shown / 100 - fraction) <= 0.005 * smaller_part:
            return decimal(shown)
    return decimal(fraction * 100)


def rounded_down(limit: float, digits: int = 3) -> float:
    """Return an upper limit rounded down to `digits` significant digits, so that printing never rounds it up."""
    digit = 10.0 ** (math.floor(math.log10(limit)) - digits + 1)
    return round(math.floor(limit / digit + 1e-9) * digit, 12)
