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

BRIEF = 0.01
"""An overload, or a pause in one, does not count if it ends before the load has grown by this share."""

_STEP_MARGIN = 1e-7
"""The relative offset that keeps a sample off a step, where the use jumps."""


def is_over(use: float) -> bool:
    """Return whether demand / limit is at least 1, within rounding."""
    return use >= 1 - TOLERANCE


def onset(use: Use, low: float, high: float, steps: Sequence[float] = ()) -> float | None:
    """Return the multiple of the load at which today's overload starts, or else the next overload.

    Return 0 if the overload starts below `low`, and None if there is none up to `high`. The use may fall only at
    `steps`, the sorted multiples at which the limit rises.
    """
    # Exactly at the limit, it only counts as overloaded if a slightly lower load is at the limit too.
    is_overloaded_today = exceeds(use(1.0), 1.0) or (is_over(use(1.0)) and is_over(use(1 - WIDTH)))
    if is_overloaded_today:
        steps_below = [step for step in reversed(steps) if low < step < 1 - _STEP_MARGIN]
        return _start_of_current_overload(use, [1.0, *steps_below, low])
    steps_above = [step for step in steps if 1 < step < high]
    return _start_of_next_overload(use, [1.0, *steps_above, high])


def _start_of_current_overload(use: Use, ends: Sequence[float]) -> float:
    """Return the load multiple at which today's overload starts, or 0 if it is overloaded throughout.

    `ends` descend from 1 (today's load), and split the load where capacity is added. Between two of them, the use never
    falls as the load grows.
    """
    for top, bottom in pairwise(ends):
        below_top = top if top == 1 else top * (1 - _STEP_MARGIN)
        above_bottom = bottom * (1 + _STEP_MARGIN)
        if is_over(use(below_top)) and is_over(use(above_bottom)):
            continue
        start = crossing(use, above_bottom, below_top) if is_over(use(below_top)) else top
        # A brief pause doesn't end the overload.
        shortly_before = start * (1 - BRIEF) * (1 - WIDTH)
        if shortly_before > above_bottom or not is_over(use(shortly_before)):
            return start
    return 0.0


def _start_of_next_overload(use: Use, ends: Sequence[float]) -> float | None:
    """Return the load multiple at which the next lasting overload starts, or None.

    `ends` ascend from 1, and split the load where capacity is added. Between two of them, the use never falls.
    """
    for bottom, top in pairwise(ends):
        above_bottom = bottom * (1 + _STEP_MARGIN)
        below_top = top * (1 - _STEP_MARGIN)
        if above_bottom < below_top and is_over(use(below_top)):
            start = bottom if is_over(use(above_bottom)) else crossing(use, above_bottom, below_top)
            # Ignore an overload that the next step ends almost at once.
            shortly_after = start * (1 + BRIEF) * (1 + WIDTH)
            if shortly_after < below_top or is_over(use(shortly_after)):
                return start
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
