"""Computes the probability that an SLO is met over its window.

A flow whose average availability equals its SLO still misses it in many windows.
Failures come at random (Poisson), and each lasts a random time (exponential). With one mean repair time, the time lost
in a window is a sum of n exponential times with the probability of n failures, which has a closed form. With several
kinds of failures the sum has a simple Laplace transform, which is inverted by a series. Source: J. Abate, W. Whitt,
"Numerical inversion of Laplace transforms of probability distributions", ORSA Journal on Computing 7(1), 1995: the
method EULER.
"""

from __future__ import annotations

import cmath
import math
from collections.abc import Sequence
from functools import lru_cache
from operator import mul

from msgspec import Struct

STEPS = 300
"""The most terms of the series. It then resolves times that differ by about 1/STEPS of the budget."""

DAMPING = 18.4
"""The series is off by e^-18.4 = 1e-8 at most."""

DIGITS = 6
"""The digits of a probability from the series. Further digits are rounding error."""

_EULER_WEIGHTS = [math.comb(11, place) / 2**11 for place in range(12)]
"""Weights of the last partial sums."""

MANY = 500.0
"""From this many failures in a window, their total time is normally distributed. e^-746 is 0 in a float."""


class Failing(Struct, frozen=True):
    """One kind of failure: how often it comes in a second, and the mean seconds of budget that each uses."""

    rate: float
    cost: float


def chance_kept(kinds: Sequence[Failing], window: float, budget: float) -> float:
    """Return the probability that failures use no more than the error budget in a window. All in seconds."""
    rates: dict[float, float] = {}
    for kind in kinds:
        rates[kind.cost] = rates.get(kind.cost, 0.0) + kind.rate
    kinds = [Failing(rate, cost) for cost, rate in rates.items() if rate > 0 and cost > 0]
    expected_failures = window * math.fsum(kind.rate for kind in kinds)
    if not kinds:
        return 1.0
    if budget <= 0:
        # With no budget, this is the Poisson probability of no failure at all.
        return math.exp(-expected_failures)
    if expected_failures > MANY and (len(kinds) == 1 or max(kind.cost for kind in kinds) < budget / STEPS):
        # With this many failures, their total time is about normally distributed.
        mean = window * math.fsum(kind.rate * kind.cost for kind in kinds)
        spread = math.sqrt(2 * window * math.fsum(kind.rate * kind.cost**2 for kind in kinds))
        return math.erfc((mean - budget) / spread / math.sqrt(2)) / 2
    if len(kinds) == 1:
        return _chance_with_one_kind(expected_failures, budget / kinds[0].cost)
    return _chance_with_many_kinds(tuple(kinds), window, budget)


def _chance_with_one_kind(count: float, room: float) -> float:
    """Return the probability that failures fit into the budget, if `count` failures are expected.

    `room` is the budget in mean failure times. The result is the sum over n of the Poisson probability of n, times the
    probability that n exponential times of mean 1 fit into `room`.
    """
    chance_of_n = math.exp(-count)
    total = chance_of_n
    # The probability that n failures fit is 1 - e^-room x the sum of room^k / k! below n.
    term = math.exp(-room)
    chance_that_n_fit = 1.0
    n = 0
    # Terms more than 12 standard deviations above the mean are negligible.
    while n < count + 12 * math.sqrt(count) + 60:
        n += 1
        chance_of_n *= count / n
        chance_that_n_fit = max(0.0, chance_that_n_fit - term)
        term *= room / n
        total += chance_of_n * chance_that_n_fit
    return min(1.0, total)


@lru_cache(maxsize=256)  # flows with the same dependencies repeat the same arguments
def _chance_with_many_kinds(kinds: tuple[Failing, ...], window: float, budget: float) -> float:
    """Return the probability that failures of several kinds fit into the budget, by Laplace inversion.

    This is Abate and Whitt's EULER method: sum an alternating series of the transform's values, and average the last
    partial sums until that estimate stops changing.
    """
    # For each kind: how many failures are expected, and how many average ones the budget affords.
    scaled_kinds = [(window * kind.rate, budget / kind.cost) for kind in kinds]

    def term(number: int) -> float:
        """Return the term with this number of the alternating series."""
        point = complex(DAMPING / 2, number * math.pi)
        sum_over_kinds = sum([expected / (point + affordable) for expected, affordable in scaled_kinds])
        transform = cmath.exp(DAMPING / 2 - point * sum_over_kinds) / point
        return -transform.real if number % 2 else transform.real

    partial_sums = [term(0) / 2]
    estimate = -1.0
    previous = math.inf
    while len(partial_sums) < STEPS and abs(estimate - previous) > 10 ** -(DIGITS + 1):
        for _ in _EULER_WEIGHTS:
            partial_sums.append(partial_sums[-1] + term(len(partial_sums)))
        previous = estimate
        estimate = math.fsum(map(mul, _EULER_WEIGHTS, partial_sums[-len(_EULER_WEIGHTS) :], strict=False))
    return min(1.0, max(0.0, round(estimate, DIGITS)))
