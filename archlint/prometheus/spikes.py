"""Finds short spikes in a rate, and tells the jump of a counter from a real peak."""

from __future__ import annotations

import statistics
from itertools import takewhile

from msgspec import Struct

from archlint.prometheus.client import Points

_NEARBY_SECONDS = 900
_LEAST_RISE, _STEEP_RISE = 1.5, 10
_MIN_SHARE_OF_HEIGHT = 0.25
"""A spike lasts while the rate is above this share of its height."""
_UNEXPLAINED = 0.1
"""A false restart explains all of a spike but this share."""
_HUGE_COUNT, _HUGE_RISE = 1_000_000, 20


class Spike(Struct, frozen=True):
    """A rate that is raised from the Unix time `first` to `last`. Before and after that, it is `usual`."""

    first: int
    last: int
    peak: float
    usual: float

    def is_sudden(self, seconds: int) -> bool:
        """Return whether the spike is brief, lasting no longer than the rate's range of `seconds`, or very steep."""
        return self.last - self.first <= seconds or self.peak > _STEEP_RISE * self.usual

    def is_false_restart(self, seconds: int, counted: float, moved: float) -> bool:
        """Return whether the spike is only a counter that went down, and then continued as before.

        In `seconds` around the spike, the server has `counted` so many events, and the counter has `moved` so far.
        """
        # Prometheus takes each fall for a restart, and counts the whole counter again. A real peak moves the counter
        # further than usual, and a real restart leaves it far lower.
        expected = self.usual * seconds
        return abs(moved - expected) < _UNEXPLAINED * (counted - expected)

    def is_huge_step(self, points: Points, seconds: int) -> bool:
        """Return whether a single scrape added a huge count. One scrape affects the rate for `seconds`."""
        # A real batch of requests has the same shape, so treat smaller steps as real peaks.
        if self.last - self.first > seconds or self.peak * seconds < _HUGE_COUNT:
            return False
        others = (rate for timestamp, rate in points.items() if not self.first <= timestamp <= self.last)
        return self.peak > _HUGE_RISE * max(others)


def highest_spike(points: Points, seconds: int) -> Spike | None:
    """Return the spike at the peak of a rate over `seconds`, or None if that is not clearly above the usual rate."""
    peak_at = max(points, key=points.__getitem__)
    peak = points[peak_at]
    nearby = sorted(timestamp for timestamp in points if abs(timestamp - peak_at) <= _NEARBY_SECONDS)
    rates_outside_peak = [points[timestamp] for timestamp in nearby if abs(timestamp - peak_at) > seconds]
    usual = statistics.median(rates_outside_peak or [peak])
    if peak <= max(0, _LEAST_RISE * usual):
        return None

    def is_raised(timestamp: int) -> bool:
        return points[timestamp] >= usual + _MIN_SHARE_OF_HEIGHT * (peak - usual)

    position = nearby.index(peak_at)
    first = min(takewhile(is_raised, reversed(nearby[: position + 1])))
    last = max(takewhile(is_raised, nearby[position:]))
    return Spike(first, last, peak, usual)
