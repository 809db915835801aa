"""Finds the multiple of today's load at which demand exceeds a limit."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from itertools import pairwise

from archlint.analysis.formulas.thresholds import TOLERANCE, exceeds

type Use = Callable[[float], float]
"""A function from a multiple of the load to demand / limit. It may return 0 in place of any value below 1."""

WIDTH = 1e-4
"""The relative error of a search where the use jumps. On a straight piece the search is exact."""

_STEP_MARGIN = 1e-7
"""The relative offset that keeps a sample off a step, where the use jumps."""


def is_over(use: float) -> bool:
    """Return whether demand / limit is at least 1, within rounding."""
    return use >= 1 - TOLERANCE


def onset(use: Use, low: float, high: float, steps: Sequence[float] = ()) -> float | None:
    """Return the lowest load multiple at which the resource is overloaded, even if it fits again at a higher one.

    Return 0 if it is overloaded at `low`, and None if it isn't up to `high`. The use may fall only at `steps`, the
    multiples at which the limit rises.
    """
    # Today's load is an end too, so that the search never contradicts what is known about today.
    ends = sorted({low, 1.0, high, *(step for step in steps if low < step < high)})
    for bottom, top in pairwise(ends):
        above_bottom = bottom * (1 + _STEP_MARGIN)
        below_top = top * (1 - _STEP_MARGIN)
        if top == 1 and exceeds(use(1.0), 1.0):
            below_top = top
        if above_bottom >= below_top or not is_over(use(below_top)):
            continue
        if not is_over(use(above_bottom)):
            return crossing(use, above_bottom, below_top)
        return 0.0 if bottom == low else bottom
    return None


def crossing(use: Use, low: float, high: float) -> float:
    """Return the first multiple between `low` and `high` at which the use reaches 1.

    The use must never fall, be below 1 at `low`, and be at least 1 at `high`. Secants find the multiple on a straight
    piece in one step. If two steps do not halve the range, the next step bisects.
    """
    points = [(multiple, use(multiple)) for multiple in (low, high)]
    earlier_widths = [math.inf, math.inf]
    while (width := math.log(high / low)) > WIDTH:
        guess = _secant(points)
        is_converging_slowly = width > earlier_widths[-2] / 2
        if is_converging_slowly or not low < guess <= high:
            guess = math.sqrt(low * high)
        earlier_widths.append(width)
        value = use(guess)
        if abs(value - 1) <= TOLERANCE:
            # A rate limit can hold the use at 1 over a whole range, so check that this is where it starts.
            just_below = guess * (1 - WIDTH)
            value = use(just_below)
            if not is_over(value):
                return guess
            guess = just_below
        if is_over(value):
            high = guess
        else:
            low = guess
        points.append((guess, value))
    guess = _secant(points)
    return guess if low < guess < high and abs(use(guess) - 1) <= TOLERANCE else high


def _secant(points: Sequence[tuple[float, float]]) -> float:
    """Return the multiple at which the line through the two points nearest to a use of 1 reaches 1, or nan."""
    usable = [(multiple, use) for multiple, use in points if 0 < use < math.inf]
    if len(usable) < 2:
        return math.nan
    usable.sort(key=lambda point: abs(point[1] - 1))
    (x1, y1), (x2, y2) = usable[:2]
    if y1 == y2:
        return math.nan
    return x1 + (1 - y1) * (x2 - x1) / (y2 - y1)
