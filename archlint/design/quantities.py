"""Formats and rounds quantities as a manifest writes them."""

from __future__ import annotations

import math
from functools import lru_cache

from archlint.manifest.units import Dimension, format_quantity, parse_quantity

_BASE_UNITS = {"rate": "/s", "bytes": "B", "duration": "s", "money": " USD/month", "multiple": "x"}


@lru_cache(maxsize=4096)
def written(value: float, dimension: Dimension) -> str:
    """Return a quantity as text with its unit, rounded to three digits."""
    if dimension == "rate" and 0.1 <= value < 1000:
        return f"{float(f'{value:.3g}'):g}/s"
    return format_quantity(float(f"{value:.3g}"), dimension)


def exact(value: float, dimension: Dimension) -> str:
    """Return a quantity as text with its unit, without rounding. A required value must never be rounded."""
    for text in (written(value, dimension), format_quantity(value, dimension)):
        if dimension not in _BASE_UNITS or math.isclose(parse_quantity(text, dimension), value):
            return text
    return f"{value:.9f}".rstrip("0").rstrip(".") + _BASE_UNITS[dimension]


def written_share(value: float) -> str:
    """Return a share from 0 to 1 as a percentage, such as `99.9%`."""
    return format_quantity(float(f"{value:.9g}"), "fraction")


def exact_share(value: float) -> str:
    """Return a share as a percentage without rounding. `written_share` gives `70%` for 0.703."""
    return f"{100 * value:.12f}".rstrip("0").rstrip(".") + "%"


def rounded_up(value: float, digits: int) -> float:
    """Return the value rounded up to this many significant digits, or 0 if it is not positive."""
    if value <= 0:
        return 0.0
    step = 10.0 ** (math.floor(math.log10(value)) + 1 - digits)
    return math.ceil(value / step - 1e-9) * step


def amount(value: float) -> int | str:
    """Return a count for a manifest: a whole number below 10,000, else a text rounded to three digits."""
    return round(value) if value < 10_000 else written(value, "amount")


def money(usd: float) -> str:
    return f"{money_digits(usd)} USD"


def money_digits(usd: float) -> str:
    """Format an amount without its currency, rounded to three digits, and at least 1."""
    # The assumptions support only two of the digits, and nothing is free.
    return f"{max(1.0, float(f'{usd:.3g}')):,.0f}"


def format_availability(availability: float) -> str:
    """Return an availability as a percentage, rounded down so that the unavailability has two digits."""
    return written_share(1 - rounded_up(1 - availability, 2))


def rounded_duration(seconds: float) -> str:
    """Return seconds as a duration text, rounded up to two digits."""
    return written(rounded_up(seconds, 2), "duration")


def two_digits(value: float) -> float:
    """Return the value rounded down to two significant digits, so that it never overstates."""
    step = 10.0 ** (math.floor(math.log10(value)) - 1)
    return float(f"{math.floor(value / step + 1e-9) * step:.2g}")
