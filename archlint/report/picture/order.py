"""The order of the nodes in each column, so that few lines cross."""

from __future__ import annotations

from bisect import bisect_right, insort
from collections import defaultdict
from collections.abc import Mapping, Sequence

from archlint.report.picture.columns import Edge, Node

SWEEPS = 24
MANY = 600
"""Lines from which on fewer sweeps are made: such a picture gains little from more."""


def arranged(
    column: Mapping[Node, int], lanes: Mapping[Node, str], links: Sequence[Edge], order: Sequence[str]
) -> list[list[Node]]:
    """Columns top to bottom: medians back and forth, then swaps of neighbours; lanes stay together."""
    return _Arrangement(column, lanes, links, order).best()


class _Arrangement:
    def __init__(
        self, column: Mapping[Node, int], lanes: Mapping[Node, str], links: Sequence[Edge], order: Sequence[str]
    ) -> None:
        self.column, self.lanes, self.links = column, lanes, links
        self.lane = {lane: number for number, lane in enumerate(order)}
        self.ranks: list[list[Node]] = [[] for _ in range(max(column.values()) + 1)]
        for node, number in column.items():
            self.ranks[number].append(node)
        self.near: dict[Node, tuple[list[Node], list[Node]]] = defaultdict(lambda: ([], []))
        for a, b in links:
            self.near[b][0].append(a)
            self.near[a][1].append(b)
        self.at = {node: number for rank in self.ranks for number, node in enumerate(rank)}

    def best(self) -> list[list[Node]]:
        least, found = float("inf"), self.ranks
        for sweep in range(SWEEPS if len(self.links) <= MANY else 6):
            side = sweep % 2
            for rank in self.ranks if side == 0 else reversed(self.ranks):
                self._sort(rank, side)
            now = self._crossings()
            if now < least:
                least, found = now, [list(rank) for rank in self.ranks]
        return found

    def _sort(self, rank: list[Node], side: int) -> None:
        middle = {}
        for node in rank:
            near = self.near[node][side]
            middle[node] = sum(self.at[other] for other in near) / len(near) if near else self.at[node]
        rank.sort(key=lambda node: (self.lane[self.lanes[node]], middle[node]))
        self.at.update({node: number for number, node in enumerate(rank)})
        for number in range(len(rank) - 1):
            p, q = rank[number : number + 2]
            if self.lanes[p] == self.lanes[q] and self._between(p, q) > self._between(q, p):
                rank[number : number + 2] = q, p
                self.at[p], self.at[q] = number + 1, number

    def _between(self, p: Node, q: Node) -> int:
        """Crossings of the lines of p and q, if p stands above q."""
        return sum(self.at[i] > self.at[j] for side in (0, 1) for i in self.near[p][side] for j in self.near[q][side])

    def _crossings(self) -> int:
        """From top to bottom, a line crosses those before it that end lower."""
        count, ends = 0, defaultdict[int, list[int]](list)
        for column, _, end in sorted((self.column[a], self.at[a], self.at[b]) for a, b in self.links):
            count += len(ends[column]) - bisect_right(ends[column], end)
            insort(ends[column], end)
        return count
