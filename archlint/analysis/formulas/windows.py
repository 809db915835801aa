"""The chance to keep an objective over its window: an average that equals the objective breaks it in many windows.

Failures come at random (Poisson), and each lasts a random time (exponential). With one mean repair time, the time lost
in a window is a sum of n exponential times with the probability of n failures, which has a closed form. With several
kinds of failures the same sum is computed step by step.

H. H. Panjer, "Recursive evaluation of a family of compound distributions", ASTIN Bulletin 12(1), 1981.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from functools import lru_cache

from archlint.records import dataclass

STEPS = 300
"""Parts of the budget that the recursion goes through."""

MANY = 500.0
"""Failures in a window from which on the total of one kind is normally distributed; e^-746 is 0 in a float."""


@dataclass(frozen=True, slots=True)
class Failing:
    """One kind of failure: how often it comes in a second, and the mean seconds of budget that each uses."""

    rate: float
    cost: float


def chance_kept(kinds: Sequence[Failing], window: float, budget: float) -> float:
    """That failures use no more than the budget in a window; all in seconds."""
    rates: dict[float, float] = {}
    for kind in kinds:
        rates[kind.cost] = rates.get(kind.cost, 0.0) + kind.rate
    kinds = [Failing(rate, cost) for cost, rate in rates.items() if rate > 0 and cost > 0]
    count = window * math.fsum(kind.rate for kind in kinds)
    if not kinds:
        return 1.0
    if budget <= 0:
        return math.exp(-count)
    if count > MANY and (len(kinds) == 1 or max(kind.cost for kind in kinds) < budget / STEPS):
        mean = window * math.fsum(kind.rate * kind.cost for kind in kinds)
        spread = math.sqrt(2 * window * math.fsum(kind.rate * kind.cost**2 for kind in kinds))
        return math.erfc((mean - budget) / spread / math.sqrt(2)) / 2
    if len(kinds) == 1:
        return _of_one_kind(count, budget / kinds[0].cost)
    return _of_many_kinds(tuple(kinds), window, budget)


def of_average(availability: float, repair: float, window: float, objective: float) -> float:
    """The same for a part that is up so long on average and down for `repair`."""
    if availability >= 1:
        return 1.0
    between = repair / (1 - availability)
    return chance_kept([Failing(1 / between, repair)], window, (1 - objective) * window)


def _of_one_kind(count: float, room: float) -> float:
    """P = sum over n of the Poisson probability of n x that n exponential times of mean 1 fit into `room`."""
    failures = math.exp(-count)
    total = failures
    # That n times fit: 1 - e^-room x the sum of room^k / k! below n.
    term, fits = math.exp(-room), 1.0
    n = 0
    while n < count + 12 * math.sqrt(count) + 60:
        n += 1
        failures *= count / n
        fits = max(0.0, fits - term)
        term *= room / n
        total += failures * fits
    return min(1.0, total)


@lru_cache(maxsize=256)  # flows that need the same ask the same
def _of_many_kinds(kinds: tuple[Failing, ...], window: float, budget: float) -> float:
    """Panjer's recursion over the time lost, in steps of a small part of the budget."""
    step = budget / STEPS
    count = window * math.fsum(kind.rate for kind in kinds)
    weights = [(window * kind.rate / count, step / kind.cost) for kind in kinds]
    # Each time is divided between the two steps around it, so that failures shorter than a step keep their mean.
    lasts = [math.fsum(weight * (1 + math.expm1(-part) / part) for weight, part in weights)]
    lasts.extend(
        math.fsum(weight * math.exp(-(place - 1) * part) * math.expm1(-part) ** 2 / part for weight, part in weights)
        for place in range(1, STEPS + 1)
    )
    scaled = [place * chance for place, chance in enumerate(lasts)]
    lost = [math.exp(-count * (1 - lasts[0]))]
    for place in range(1, STEPS + 1):
        lost.append(count / place * sum(map(float.__mul__, scaled[1 : place + 1], reversed(lost))))
    return min(1.0, math.fsum(lost) - lost[-1] / 2)
