"""Computes the probability that a block of a structure function works: exactly, or as bounds.

See structure.py. `works` is always the probability that each variable works, by its position.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from itertools import accumulate
from operator import mul

from msgspec import Struct

lazy from archlint.analysis.formulas.diagram import Compiled


class Interval(Struct, frozen=True):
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
    return list(map(mul, prefix_products, suffix_products, strict=False))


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
            # Chain rule: a level's probability is the product of its members' probabilities.
            other_members_work = products_of_others([works[member] for member in members])
            for position, others_work in zip(members, other_members_work, strict=True):
                yield position, slope * others_work

    def _level_probabilities(self, works: Sequence[float]) -> list[float]:
        """Return, for each level of the diagram, the probability that all of its variables work."""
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
        # Each alternative has a set of variables that is sufficient for it to work, and a set that is necessary.
        surely_works = [math.prod([works[position] for position in sufficient]) for sufficient in self.enough]
        may_work = [math.prod([works[position] for position in necessary]) for necessary in self.least]
        low = max(surely_works)
        all_fail = math.prod(1.0 - probability for probability in may_work)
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
        by_two_failures = self._bounds_by_two_failures(works)
        # Shared variables make groups fail together, so treating them as independent gives a lower bound.
        low = max(math.prod([part.low for part in parts]), by_two_failures.low)
        # Groups that share no variable are independent, so their product is an upper bound. Take the weakest first.
        high = 1.0
        used_variables_mask = 0
        for part, variables_mask in sorted(zip(parts, self.supports, strict=True), key=lambda pair: pair[0].high):
            if not used_variables_mask & variables_mask:
                high = high * part.high
                used_variables_mask = used_variables_mask | variables_mask
        return Interval(low, max(low, min(high, by_two_failures.high)))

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
        # No single failure stops a block, so only the states with two failures need a closer look.
        fatal_pairs = self.pairs
        if fatal_pairs is None or math.inf in odds:
            return Interval(none_down + one_down, 1.0)
        fatal_pair_down = none_down * math.fsum(odds[first] * odds[second] for first, second in fatal_pairs)
        low = max(none_down + one_down, none_down + one_down + two_down - fatal_pair_down)
        three_or_more_down = max(0.0, 1.0 - none_down - one_down - two_down)
        return Interval(low, low + three_or_more_down)
