"""Finds the value at which a finding goes away, rounded to the safe side and written as in a manifest."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from functools import lru_cache

from msgspec import Struct

TOLERANCE = 1e-9
"""A value that is over a limit by less than this share is at the limit: the excess is rounding error."""

NEAR = 0.8
"""The share of a limit from which a value is near it. A remedy aims at this share."""

TAIL_MARGIN = 3
"""The multiple of a mean or a percentile that is advised as a lease. The slowest ones take longer than either."""

DIGITS = 3

_UNITS = {
    "s": (("us", 1e-6), ("ms", 1e-3), ("s", 1.0)),
    "/s": (("/s", 1.0), ("k/s", 1e3), ("M/s", 1e6)),
    "B": (("B", 1.0), ("kB", 1e3), ("MB", 1e6), ("GB", 1e9), ("TB", 1e12)),
    "B/s": (("B/s", 1.0), ("kB/s", 1e3), ("MB/s", 1e6), ("GB/s", 1e9)),
    "fraction": (("%", 0.01),),
    "": (("", 1.0),),
}
_LONG_UNITS = {"s": (("d", 86_400.0), ("h", 3_600.0), ("m", 60.0))}
"""People write 30m, not 1800s."""
_MIN_COUNT_TO_ROUND = 14
"""From this many of a long unit on, rounding to a whole number is off by less than 8%."""
_ROUND_DURATIONS = (
    *(step * scale / 1000 for scale in (1, 10, 100, 1000) for step in (1, 1.5, 2, 2.5, 3, 4, 5, 6, 8)),
    *(10, 12, 15, 20, 25, 30, 40, 45, 50, 60, 90),
    *(60 * minutes for minutes in (2, 3, 4, 5, 6, 7, 8, 10, 12, 15, 20, 25, 30, 40, 45)),
    *(3_600 * hours for hours in (1, 1.5, 2, 3, 4, 5, 6, 8, 10, 12, 15, 18, 24)),
)
"""The seconds that people write for a timeout."""
_ROUND_STEPS = (1, 1.2, 1.5, 2, 2.5, 3, 4, 5, 6, 7, 8, 9, 10)
"""The leading digits that people write for a size, a rate or a count."""


class Threshold(Struct, frozen=True):
    """A value in its canonical unit, and the text that means exactly this value."""

    value: float
    text: str


def exceeds(value: float, limit: float) -> bool:
    """Return whether the value is above the limit by more than rounding error."""
    return value > limit * (1 + TOLERANCE)


def quotient(demand: float, supply: float) -> float:
    """Return demand divided by supply. Without any supply, that is infinity, or 0 if there is no demand either."""
    if not supply:
        return math.inf if demand > 0 else 0.0
    return demand / supply


def at_least(value: float, unit: str = "") -> Threshold:
    """Return the smallest round value that is not below `value`. `unit` is canonical, or "" for a count."""
    return _round_to_threshold(value, unit, math.ceil)


def at_most(value: float, unit: str = "") -> Threshold:
    """Return the largest round value that is not above `value`. `unit` is canonical, or "" for a count."""
    return _round_to_threshold(value, unit, math.floor)


@lru_cache(maxsize=1024)
def round_up(value: float, unit: str = "") -> Threshold:
    """Return the smallest round number that isn't below `value`: 7m for 375s, 700GB for 669GB."""
    candidates = (number for number in _round_numbers(value, unit) if not exceeds(value, number))
    return at_least(next(candidates, value), unit)


def round_down(value: float, unit: str = "") -> Threshold:
    """Return the largest round number that isn't above `value`: 150ms for 191ms."""
    candidates = (number for number in _round_numbers(value, unit) if not exceeds(number, value))
    return at_most(max(candidates, default=value), unit)


def _round_numbers(value: float, unit: str) -> Sequence[float]:
    """Return round numbers in ascending order, including those on both sides of the value, or none if out of range."""
    if unit == "s":
        return _ROUND_DURATIONS if _ROUND_DURATIONS[0] <= value <= _ROUND_DURATIONS[-1] else ()
    if value <= 0:
        return ()
    scale = 10.0 ** math.floor(math.log10(value))
    return [step * scale for step in _ROUND_STEPS]


def round_durations(longest: float, down_to: float) -> Iterator[float]:
    """Yield the durations that people write between these seconds, the longest first."""
    return (step for step in reversed(_ROUND_DURATIONS) if down_to <= step <= longest)


@lru_cache(maxsize=1024)  # a system has few different timeouts and rates
def _round_to_threshold(value: float, unit: str, towards: Callable[[float], int]) -> Threshold:
    """Round up or down to a readable quantity, such as `30m`, `1.25GB` or `12`.

    A duration becomes whole days, hours or minutes if that is exact or nearly so. A count (unit "") becomes a whole
    number. Other values keep three significant digits, or all digits before the decimal point.
    """
    for name, factor in _LONG_UNITS.get(unit, ()):
        if value < factor / 2:  # far from even one of this unit
            continue
        whole = _round_to_threshold(value / factor, "", towards)
        is_exact = math.isclose(whole.value * factor, value)
        if whole.value >= (1 if is_exact else _MIN_COUNT_TO_ROUND):
            return Threshold(whole.value * factor, whole.text + name)

    name, factor = _UNITS[unit][0]
    for larger_name, larger_factor in _UNITS[unit]:
        if value >= larger_factor:
            name = larger_name
            factor = larger_factor
    number = value / factor

    places = 0
    if unit and number > 0:
        digits_before_point = math.floor(math.log10(number)) + 1
        places = max(0, DIGITS - digits_before_point)
    scaled = number * 10**places
    # Keep floating-point noise from rounding an exact value to the next step.
    nudge = min(0.5, TOLERANCE * max(1.0, scaled))  # more would change a large whole number
    steps = towards(scaled - nudge if towards is math.ceil else scaled + nudge)
    rounded = steps / 10**places

    text = f"{rounded:.{places}f}"
    if "." in text:
        text = text.rstrip("0").rstrip(".")
    return Threshold(float(text) * factor, text + name)


def fewest(enough: Callable[[int], bool], start: int, most: int = 10**6) -> int | None:
    """Return the smallest count from `start` on that is enough, or None if none up to `most` is.

    A larger count must never be worse.
    """
    low = max(start, 0)
    step = 1
    if enough(low):
        return low
    high = low + step
    # Double the step until a count is enough, then bisect.
    while not enough(high):
        low = high
        step = step * 2
        high = low + step
        if high > most:
            return None
    while high - low > 1:
        middle = (low + high) // 2
        if enough(middle):
            high = middle
        else:
            low = middle
    return high


def nearest_start(holds: Callable[[float], bool], step: float = 1.02) -> float:
    """Return the multiple from which the condition holds: the next above 1, or the last below if it holds at 1.

    Return 0 if the condition always holds, and infinity if it never does.
    """
    holds_today = holds(1.0)
    multiple = 1.0
    # With autoscaling a condition changes back and forth, replica by replica, so take small steps first.
    step = 1 / step if holds_today else step
    while holds(multiple * step) == holds_today:
        multiple *= step
        if not 1e-4 < multiple < 1e4:
            return 0.0 if holds_today else math.inf
    low, high = sorted((multiple, multiple * step))
    while high - low > 1e-8 * high:
        middle = (low + high) / 2
        if holds(middle):
            high = middle
        else:
            low = middle
    return float(f"{high:.7g}")
