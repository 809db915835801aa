"""Orders the nodes in each column, so that few lines cross."""

from __future__ import annotations

from bisect import bisect_right, insort
from collections import defaultdict
from collections.abc import Mapping, Sequence

from archlint.report.diagram.columns import Edge, Node

SWEEPS = 24
MANY_LINKS = 600
"""Above this number of links, fewer sweeps are run: such a picture gains little from more."""


def order_columns(
    column: Mapping[Node, int], lanes: Mapping[Node, str], links: Sequence[Edge], order: Sequence[str]
) -> list[list[Node]]:
    """Return the nodes of each column from top to bottom, with few crossings and with lanes kept together."""
    return _Arrangement(column, lanes, links, order).best()


class _Arrangement:
    def __init__(
        self, column: Mapping[Node, int], lanes: Mapping[Node, str], links: Sequence[Edge], order: Sequence[str]
    ) -> None:
        self.column = column
        self.lanes = lanes
        self.links = links
        self.lane = {lane: number for number, lane in enumerate(order)}
        self.ranks: list[list[Node]] = [[] for _ in range(max(column.values()) + 1)]
        for node, number in column.items():
            self.ranks[number].append(node)
        # Each node's neighbours by side: 0 is left, and 1 is right.
        self.neighbours: dict[Node, tuple[list[Node], list[Node]]] = defaultdict(lambda: ([], []))
        for left, right in links:
            self.neighbours[right][0].append(left)
            self.neighbours[left][1].append(right)
        self.position = {node: number for rank in self.ranks for number, node in enumerate(rank)}

    def best(self) -> list[list[Node]]:
        """Sweep back and forth over the columns, and return the order that had the fewest crossings."""
        fewest = float("inf")
        best_ranks = self.ranks
        for sweep in range(SWEEPS if len(self.links) <= MANY_LINKS else 6):
            side = sweep % 2
            columns = self.ranks if side == 0 else self.ranks[::-1]
            for rank in columns:
                self._sort_column(rank, side)
            crossings = self._count_crossings()
            if crossings < fewest:
                fewest = crossings
                best_ranks = [list(rank) for rank in self.ranks]
        return best_ranks

    def _sort_column(self, rank: list[Node], side: int) -> None:
        """Sort a column by the mean position of each node's neighbours on one side, then swap pairs that cross less."""
        middle = {}
        for node in rank:
            neighbours = self.neighbours[node][side]
            middle[node] = (
                sum(self.position[other] for other in neighbours) / len(neighbours)
                if neighbours
                else self.position[node]
            )
        rank.sort(key=lambda node: (self.lane[self.lanes[node]], middle[node]))
        self.position.update({node: number for number, node in enumerate(rank)})
        for number in range(len(rank) - 1):
            upper, lower = rank[number : number + 2]
            if self.lanes[upper] != self.lanes[lower]:
                continue
            if self._crossings_between(upper, lower) > self._crossings_between(lower, upper):
                rank[number : number + 2] = lower, upper
                self.position[upper] = number + 1
                self.position[lower] = number

    def _crossings_between(self, upper: Node, lower: Node) -> int:
        """Return how often the lines of two nodes cross, if `upper` is above `lower`."""
        return sum(
            self.position[of_upper] > self.position[of_lower]
            for side in (0, 1)
            for of_upper in self.neighbours[upper][side]
            for of_lower in self.neighbours[lower][side]
        )

    def _count_crossings(self) -> int:
        count = 0
        ends = defaultdict[int, list[int]](list)
        # From top to bottom, a line crosses each earlier line that ends lower.
        for column, _, end in sorted(
            (self.column[left], self.position[left], self.position[right]) for left, right in self.links
        ):
            count += len(ends[column]) - bisect_right(ends[column], end)
            insort(ends[column], end)
        return count
