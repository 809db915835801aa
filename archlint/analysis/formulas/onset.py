"""The multiple of a load from which on demand is over a limit."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from itertools import pairwise
from typing import TypeAlias

from archlint.analysis.formulas.thresholds import TOLERANCE, exceeds

Use: TypeAlias = Callable[[float], float]
"""Demand over limit at a multiple of the load. It may be 0 wherever it is below 1."""

WIDTH = 1e-4
"""Relative error of a multiple that a search finds where the use jumps. On a straight piece there is none."""

BRIEF = 0.01
"""An overload, or a pause in one, does not count if it ends before the load has grown by this share."""

_INSIDE = 1e-7


def is_over(use: float) -> bool:
    return use >= 1 - TOLERANCE


def onset(use: Use, low: float, high: float, steps: Sequence[float] = ()) -> float | None:
    """The start of the overload at 1, if there is one, or else of the next; 0 if it starts below `low`.

    None if there is none up to `high`. The use may fall only at `steps`, sorted multiples at which the limit rises.
    """
    if exceeds(use(1.0), 1.0) or (is_over(use(1.0)) and is_over(use(1 - WIDTH))):
        return _start_of_todays(use, [1.0, *(at for at in reversed(steps) if low < at < 1 - _INSIDE), low])
    return _start_of_next(use, [1.0, *(at for at in steps if 1 < at < high), high])


def _start_of_todays(use: Use, ends: Sequence[float]) -> float:
    for top, bottom in pairwise(ends):
        last = top if top == 1 else top * (1 - _INSIDE)
        first = bottom * (1 + _INSIDE)
        if is_over(use(last)) and is_over(use(first)):
            continue
        start = crossing(use, first, last) if is_over(use(last)) else top
        earlier = start * (1 - BRIEF) * (1 - WIDTH)
        if earlier > first or not is_over(use(earlier)):
            return start
    return 0.0


def _start_of_next(use: Use, ends: Sequence[float]) -> float | None:
    for bottom, top in pairwise(ends):
        first, last = bottom * (1 + _INSIDE), top * (1 - _INSIDE)
        if first < last and is_over(use(last)):
            start = bottom if is_over(use(first)) else crossing(use, first, last)
            later = start * (1 + BRIEF) * (1 + WIDTH)
            if later < last or is_over(use(later)):
                return start
    return None


def crossing(use: Use, low: float, high: float) -> float:
    """The first multiple at which a use is 1 or more, if it never falls, is below 1 at `low` and not at `high`.

    Secants find it on a straight piece in one step. Where two steps do not halve the range, the next one does.
    """
    known = [(at, use(at)) for at in (low, high)]
    ranges = [math.inf, math.inf]
    while (width := math.log(high / low)) > WIDTH:
        guess = _secant(known)
        if not low < guess <= high or width > ranges[-2] / 2:
            guess = math.sqrt(low * high)
        ranges.append(width)
        value = use(guess)
        if abs(value - 1) <= TOLERANCE:  # the answer, unless a rate limit holds the use at 1
            if not is_over(value := use(below := guess * (1 - WIDTH))):
                return guess
            guess = below
        low, high = (low, guess) if is_over(value) else (guess, high)
        known.append((guess, value))
    guess = _secant(known)
    return guess if low < guess < high and abs(use(guess) - 1) <= TOLERANCE else high


def _secant(known: Sequence[tuple[float, float]]) -> float:
    """Where the line through the two uses nearest to 1 is 1; nan without such a line."""
    usable = sorted((point for point in known if 0 < point[1] < math.inf), key=lambda point: abs(point[1] - 1))
    if len(usable) < 2 or usable[0][1] == usable[1][1]:
        return math.nan
    (x1, y1), (x2, y2) = usable[:2]
    return x1 + (1 - y1) * (x2 - x1) / (y2 - y1)
