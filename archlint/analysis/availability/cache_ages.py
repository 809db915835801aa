"""Computes how long cached responses cover the outage of each part below one flow."""

from __future__ import annotations

import math
from bisect import bisect_left
from collections.abc import Callable, Hashable, Iterable, Sequence


class CacheAges[N: Hashable]:
    """The `max_age` values of the caches above each node, rounded up if there are too many.

    Each different `max_age` above a part divides its outages once more, and the work grows with the square of their
    number. If the work would exceed `most`, neighbouring ages count as the longest of them. The flow is then no better
    than computed.
    """

    def __init__(self, start: N, below: Callable[[N], Iterable[tuple[N, float]]], most: float) -> None:
        """Collect the ages below `start`, and round them until the work is at most `most`.

        `below` gives the nodes that a node needs, each with the `max_age` of the cached response between them, or 0.
        """
        self._ages = _longest_age_per_path(start, below)
        ages = sorted(set[float]().union(*self._ages.values()) - {0.0})
        self._bucket_limits = ages
        while len(self._bucket_limits) > 1 and self._work() > most:
            count = len(self._bucket_limits) * 2 // 3
            # Split the ages into `count` groups of equal size, and keep the longest of each.
            self._bucket_limits = [ages[math.ceil(len(ages) * (number + 1) / count) - 1] for number in range(count)]
        self.is_rounded = self._bucket_limits is not ages
        self._rounded: dict[N, Sequence[float]] = {}

    def rounded(self, age: float) -> float:
        """Return the age rounded up to the next age that is kept; 0 stays 0."""
        return self._bucket_limits[bisect_left(self._bucket_limits, age)] if age else age

    def of(self, node: N) -> Sequence[float]:
        """Return the rounded ages of the caches above a node, the shortest first."""
        if node not in self._rounded:
            self._rounded[node] = sorted({self.rounded(age) for age in self._ages[node] if age})
        return self._rounded[node]

    def _work(self) -> int:
        """Return the number of pairs of different rounded ages, summed over all nodes."""
        rounded_ages = {age: self.rounded(age) for age in set[float]().union(*self._ages.values())}
        counts = (len({rounded_ages[age] for age in ages if age}) for ages in self._ages.values())
        return sum(count * (count - 1) // 2 for count in counts)


def _longest_age_per_path[N: Hashable](
    start: N, below: Callable[[N], Iterable[tuple[N, float]]]
) -> dict[N, set[float]]:
    """Return, for each node, the longest `max_age` on each path from `start` to it; 0 for a path without a cache."""
    ages_by_node = {start: {0.0}}
    next_frontier = {start: {0.0}}
    while next_frontier:
        frontier, next_frontier = next_frontier, {}
        for node, ages in frontier.items():
            for child, cache_age in below(node):
                known_ages = ages_by_node.setdefault(child, set())
                child_ages = {max(age, cache_age) for age in ages} if cache_age else ages
                added_ages = child_ages - known_ages
                if added_ages:
                    known_ages.update(added_ages)
                    next_frontier.setdefault(child, set()).update(added_ages)
    return ages_by_node
