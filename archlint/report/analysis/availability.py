"""Formats availabilities with no more digits than the inputs support."""

from __future__ import annotations

import math
from enum import Enum

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import exceeds

DEFAULT_TARGET = 0.999
"""The availability that sets the precision for a flow without an SLO."""
_MAX_DECIMALS = 14


class Bound(Enum):
    """How an availability relates to the percentage that is shown for it."""

    OVER = "over"
    UNDER = "under"
    JUST_UNDER = "just under"
    AT_LEAST = "at least"
    AT_MOST = "at most"


class RoundedAvailability(Struct, frozen=True):
    """An availability as reports show it: a percentage, a bound, or a range from `percent` to `up_to`."""

    percent: float
    bound: Bound | None = None
    up_to: float | None = None

    @property
    def text(self) -> str:
        percentage = _format_percent(self.percent)
        if self.up_to is not None:
            return f"{percentage} to {_format_percent(self.up_to)}"
        return percentage if self.bound is None else f"{self.bound.value} {percentage}"

    def ignoring_near_miss(self) -> RoundedAvailability:
        """Return the same availability without the mark that it falls just short of its target."""
        return replace(self, bound=None) if self.bound is Bound.JUST_UNDER else self


def nines(value: float) -> str:
    """Format an availability with two digits of its distance from 100%: 99.95%, 99.9987%."""
    return _format_percent(_rounded_percent(value))


def chance_text(chance: float) -> str:
    return "over 99%" if chance > 0.995 else f"{100 * chance:.0f}%"


def round_interval(ends: tuple[float, float], target: float | None) -> RoundedAvailability:
    """Round an interval of availability to a range, or to a single value if the other end adds nothing."""
    lowest, highest = ends
    # A lower end of 0 says nothing, so show only the upper bound.
    if not lowest:
        return _round_upper_bound(highest, target)
    low = round_near_target(lowest, target)
    high = round_near_target(highest, target)
    # `Bound.OVER` marks a value that would round to 100%, so nothing above it is worth showing.
    if low == high or low.bound is Bound.OVER:
        return low
    start = _range_end(lowest, low)
    if high.bound is Bound.OVER or high == RoundedAvailability(100):
        return RoundedAvailability(start, Bound.AT_LEAST)
    return RoundedAvailability(start, up_to=_range_end(highest, high))


def round_near_target(value: float, target: float | None) -> RoundedAvailability:
    """Round an availability to one digit more than the target, or more if needed to tell them apart."""
    most_precise = _rounded_percent(value)
    target_percent = _rounded_percent(target or DEFAULT_TARGET)
    # Use as few digits as possible, because the failure rates behind them are only assumed.
    fewest_digits = max(2, _count_decimals(target_percent) + 1)
    for digits in range(fewest_digits, _count_decimals(most_precise)):
        percent = round(100 * value, digits)
        if percent == target_percent:
            continue
        if percent == 100:  # show "over 99.99%" instead of a false 100%
            return RoundedAvailability(round(100 - 10**-digits, digits), Bound.OVER)
        return RoundedAvailability(percent)
    return RoundedAvailability(most_precise, Bound.JUST_UNDER if _rounds_up_to(value, target) else None)


def _round_upper_bound(value: float, target: float | None) -> RoundedAvailability:
    """Return the availability as "at most X%", or "under X%" if rounding would hide that it misses the target."""
    if _rounds_up_to(value, target):
        return RoundedAvailability(_rounded_percent(value), Bound.UNDER)
    rounded = round_near_target(value, target)
    percent = _rounded_percent(value) if rounded.bound is Bound.OVER else rounded.percent
    return RoundedAvailability(percent, Bound.AT_MOST)


def _rounds_up_to(value: float, target: float | None) -> bool:
    """Return whether the value misses the target but is displayed as the same percentage."""
    if target is None:
        return False
    return _rounded_percent(value) == _rounded_percent(target) and exceeds(1 - value, 1 - target)


def _range_end(value: float, rounded: RoundedAvailability) -> float:
    """Return the percentage for one end of a range. A near miss gets more digits and is rounded down."""
    if rounded.bound is not Bound.JUST_UNDER:
        return rounded.percent
    scale = 10.0 ** (_count_decimals(rounded.percent) + 3)
    return math.floor(value * (100 * scale)) / scale


def _rounded_percent(value: float) -> float:
    """Return an availability in percent, rounded to two digits of its distance from 100%."""
    unavailability = 1 - value
    if unavailability <= 1e-12:
        return 100.0
    digits = max(0, -math.floor(math.log10(unavailability)) - 1)
    return round(100 * value, digits)


def _count_decimals(percent: float) -> int:
    return next((digits for digits in range(_MAX_DECIMALS) if round(percent, digits) == percent), _MAX_DECIMALS)


def _format_percent(percent: float) -> str:
    return f"{percent:.{_count_decimals(percent)}f}%"


def round_up_availability(value: float) -> float:
    """Round an availability up to the digits that `nines` shows, so that the displayed value is enough."""
    unavailability = 1 - value
    # `nines` shows two significant digits of the unavailability, so 0.00127 has steps of 0.0001.
    magnitude = math.floor(math.log10(max(unavailability, 1e-12)))
    step = 10.0 ** (magnitude - 1)
    whole_steps = math.floor(unavailability / step + 1e-6)  # 1e-6 absorbs floating-point error
    return 1 - whole_steps * step
