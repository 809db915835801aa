"""Computes the probability that a block of a structure function works: exactly, or as bounds.

See structure.py. `works` is always the probability that each variable works, by its position.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from itertools import accumulate
from operator import mul
from typing import TYPE_CHECKING

from archlint.records import dataclass

if TYPE_CHECKING:
    from archlint.analysis.formulas.diagram import Compiled


@dataclass(frozen=True, slots=True)
class Interval:
    """The lower and upper bound of a probability. It is exact if both are equal."""

    low: float
    high: float

    @property
    def exact(self) -> bool:
        return self.low == self.high


def products_of_others(values: Sequence[float]) -> list[float]:
    """Return, for each value, the product of all the other values. Zeros are allowed."""
    # Entry i is the product of the values after i. The slice drops the total and restores the order.
    suffix_products = list(accumulate(reversed(values), mul, initial=1.0))[-2::-1] if values else []
    prefix_products = accumulate(values, mul, initial=1.0)
    return list(map(mul, prefix_products, suffix_products))


class Exact:
    """A block that a compiled decision diagram solves exactly.

    Each level of the diagram represents variables that only matter together.
    """

    __slots__ = ("compiled", "levels")

    def __init__(self, compiled: Compiled, levels: Sequence[tuple[int, ...]]) -> None:
        self.compiled = compiled
        self.levels = levels

    def interval(self, works: Sequence[float]) -> Interval:
        """Return the probability that the block works, as an interval with equal ends."""
        probability = self.compiled.probability(self._level_probabilities(works))
        return Interval(probability, probability)

    def derivatives(self, works: Sequence[float]) -> Iterator[tuple[int, float]]:
        """Yield each variable's position, and the derivative of the block's probability by that variable."""
        slopes = self.compiled.derivatives(self._level_probabilities(works))
        for level, slope in slopes.items():
            members = self.levels[level]
            for position, others in zip(members, products_of_others([works[p] for p in members]), strict=True):
                yield position, slope * others

    def _level_probabilities(self, works: Sequence[float]) -> list[float]:
        return [math.prod([works[position] for position in members]) for members in self.levels]


class Alternatives:
    """A group of alternatives that is too large for a diagram, so it is only bounded.

    For each alternative, `least` has the variables that are necessary, and `enough` those that are sufficient.
    """

    __slots__ = ("enough", "least")

    def __init__(self, least: list[tuple[int, ...]], enough: list[tuple[int, ...]]) -> None:
        self.least = least
        self.enough = enough

    def interval(self, works: Sequence[float]) -> Interval:
        """Return bounds on the probability that at least one alternative works."""
        low = max(math.prod([works[position] for position in members]) for members in self.enough)
        all_fail = math.prod(1.0 - math.prod([works[position] for position in members]) for members in self.least)
        return Interval(low, max(low, 1.0 - all_fail))


class Bounded:
    """A block of groups that share variables. Each group is solved separately, which gives only bounds.

    `supports` has a bit mask of each group's variables, and `levels` has all the variables. No single loss stops the
    entry: such a variable is not in a block. `pairs` are the pairs of levels that stop the entry, or None if they are
    not known. So the effect of up to two losses is known.
    """

    __slots__ = ("groups", "levels", "pairs", "supports")

    def __init__(
        self,
        groups: list[Exact | Alternatives],
        supports: list[int],
        levels: Sequence[tuple[int, ...]],
        pairs: Sequence[tuple[int, int]] | None,
    ) -> None:
        self.groups = groups
        self.supports = supports
        self.levels = levels
        self.pairs = pairs

    def interval(self, works: Sequence[float]) -> Interval:
        """Return bounds on the probability that all groups work."""
        parts = [group.interval(works) for group in self.groups]
        bounds = self._bounds_by_two_failures(works)
        low = max(math.prod([part.low for part in parts]), bounds.low)
        # Groups that share no variable are independent, so their product is an upper bound. Take the weakest first.
        high, used = 1.0, 0
        for part, support in sorted(zip(parts, self.supports, strict=True), key=lambda pair: pair[0].high):
            if not used & support:
                high = high * part.high
                used = used | support
        return Interval(low, max(low, min(high, bounds.high)))

    def _bounds_by_two_failures(self, works: Sequence[float]) -> Interval:
        """Return bounds on the probability that the block works, from the states with at most two failed levels.

        All other states count as failed for the lower bound, and as working for the upper bound.
        """
        none_down = 1.0
        one_down = 0.0
        two_down = 0.0
        odds = list[float]()
        for members in self.levels:
            up = math.prod([works[position] for position in members])
            down = 1.0 - up
            # In this order, each line still reads the previous level's probabilities.
            two_down = two_down * up + one_down * down
            one_down = one_down * up + none_down * down
            none_down = none_down * up
            odds.append(down / up if up > 0.0 else math.inf)
        if self.pairs is None or math.inf in odds:
            return Interval(none_down + one_down, 1.0)
        lost = none_down * math.fsum(odds[first] * odds[second] for first, second in self.pairs)
        low = max(none_down + one_down, none_down + one_down + two_down - lost)
        return Interval(low, low + max(0.0, 1.0 - none_down - one_down - two_down))
