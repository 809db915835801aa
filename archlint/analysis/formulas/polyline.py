"""Piecewise linear functions of x >= 0 that never fall. Their sums and caps are such functions too."""

from __future__ import annotations

import math
from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from itertools import pairwise

FLAT = 1e-12
"""A piece is flat if its slope is below this share of the steepest slope. The rest is rounding error."""


class Polyline:
    """A piecewise linear function with the value `start` and `slope` at 0. `bends` maps x to a change of slope."""

    def __init__(self, start: float = 0.0, slope: float = 0.0, bends: Mapping[float, float] | None = None) -> None:
        self.start = start
        self.slope = slope
        self.bends = bends or {}

    @classmethod
    def through(cls, points: Sequence[tuple[float, float]]) -> Polyline:
        """Return the line through two or more points, given from left to right. The outer pieces are extended."""
        slopes = [(y2 - y1) / (x2 - x1) for (x1, y1), (x2, y2) in pairwise(points)]
        corners = zip(points[1:-1], pairwise(slopes), strict=True)
        bends = {x: after - before for (x, _), (before, after) in corners if after != before}
        first_x, first_y = points[0]
        return cls(first_y - slopes[0] * first_x, slopes[0], bends)

    @classmethod
    def sum(cls, terms: Iterable[tuple[Polyline, float]]) -> Polyline:
        """Return the sum of the lines, each times its factor. No factor may be negative."""
        start = 0.0
        slope = 0.0
        bends = dict[float, float]()
        for line, factor in terms:
            start = start + line.start * factor
            slope = slope + line.slope * factor
            for x, change in line.bends.items():
                bends[x] = bends.get(x, 0.0) + change * factor
        return cls(start, slope, bends)

    def at(self, x: float) -> float:
        """Return the value of the function at x."""
        if not self.bends:
            return self.start + self.slope * x
        xs, values, slopes = self._pieces
        piece = bisect_right(xs, x) - 1
        return values[piece] + slopes[piece] * (x - xs[piece])

    def passes(self, level: float) -> float:
        """Return the x after which the line is above the level: -inf if it is above at 0, inf if it never is."""
        if self.start > level:
            return -math.inf
        if level == math.inf:
            return math.inf
        xs, values, slopes = self._pieces
        piece = bisect_right(values, level) - 1
        return xs[piece] + (level - values[piece]) / slopes[piece] if slopes[piece] else math.inf

    def capped(self, level: float) -> Polyline:
        """Return the line that is the minimum of this line and the level."""
        end = self.passes(level)
        if end == math.inf:
            return self
        if end <= 0:
            return Polyline(level)
        xs, _, slopes = self._pieces
        before = {x: change for x, change in self.bends.items() if x < end}
        last_slope = slopes[bisect_left(xs, end) - 1]
        # A bend is a change of slope, so this last one makes the line flat from `end` on.
        return Polyline(self.start, self.slope, {**before, end: -last_slope})

    @cached_property
    def _pieces(self) -> tuple[list[float], list[float], list[float]]:
        """Return three lists: the x at which each piece starts, the value there, and the slope."""
        xs = [0.0]
        values = [self.start]
        slopes = [self.slope]
        slope = self.slope
        steepest = slope
        for x in sorted(self.bends):
            values.append(values[-1] + slopes[-1] * (x - xs[-1]))
            xs.append(x)
            slope += self.bends[x]
            steepest = max(steepest, slope)
            slopes.append(slope if slope > FLAT * steepest else 0.0)
        return xs, values, slopes
