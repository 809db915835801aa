"""Finds the nodes that start nodes lead to, and the value of the best path to each."""

from __future__ import annotations

import heapq
from collections.abc import Callable, Hashable, Iterable, Iterator
from operator import mul
from typing import Generic, TypeAlias, TypeVar

from archlint.analysis.formulas.closures.bits import Bits
from archlint.analysis.formulas.closures.numbered import Numbered

N = TypeVar("N", bound=Hashable)

Edges: TypeAlias = Iterable[tuple[float, N]]
"""Pairs of an edge's weight and its target."""

_FreeReach: TypeAlias = tuple[int, int]
"""Two bit masks of what free edges lead to: the marks, and the forks (nodes that also have other edges)."""


class Closures(Generic[N]):
    """A search for the marks of reachable nodes by best path: Dijkstra's method, but free edges take no step.

    An edge with the weight `free` leaves the value of a path unchanged. `along` returns the lower value after any other
    edge. `edges` returns None for a node whose edges differ from one start to another.
    """

    def __init__(
        self,
        edges: Callable[[N], Edges[N] | None],
        marks: Callable[[N], int],
        free: float = 1.0,
        along: Callable[[float, float], float] = mul,
    ) -> None:
        self._edges = edges
        self._marks_of = marks
        self._free = free
        self._along = along
        self._nodes = Numbered(self._free_successors)
        self._forks = Bits[N]()
        self._weighted: dict[N, Edges[N] | None] = {}
        self._steps: dict[N, list[tuple[float, _FreeReach]]] = {}
        self._marks: list[int] = []
        self._forks_below: list[int] = []

    def levels(self, starts: Iterable[N], own: Callable[[N], Edges[N]]) -> Iterator[tuple[float, int]]:
        """Yield the value of each path, the best first, with the marks that no better path reaches.

        `own` returns the edges of the nodes for which `edges` returns None.
        """
        # A best-first search over bit masks. A fork is a node whose edges may lower the path's value.
        waiting = {self._free: self._free_reach(starts)}
        negated_values = [-self._free]
        seen_marks = expanded_forks = 0
        while negated_values:
            value = -heapq.heappop(negated_values)
            before = seen_marks
            while value in waiting:
                marks, forks = waiting.pop(value)
                for fork in self._forks.named(forks & ~expanded_forks):
                    for weight, (next_marks, next_forks) in self._steps.get(fork) or self._steps_from(fork, own):
                        next_value = self._along(value, weight)
                        if next_value in waiting:
                            queued_marks, queued_forks = waiting[next_value]
                            waiting[next_value] = queued_marks | next_marks, queued_forks | next_forks
                        else:
                            waiting[next_value] = next_marks, next_forks
                            heapq.heappush(negated_values, -next_value)
                seen_marks = seen_marks | marks
                expanded_forks = expanded_forks | forks
            if seen_marks != before:
                yield value, seen_marks & ~before

    def of(self, starts: Iterable[N], own: Callable[[N], Edges[N]] = lambda _: ()) -> int:
        """Return the marks of all nodes that the starts lead to, as one bit mask."""
        starts = tuple(starts)
        marks, forks = self._free_reach(starts)
        if not forks:
            return marks
        # The levels share no bits, so their sum is their union.
        return sum(level_marks for _, level_marks in self.levels(starts, own))

    def _steps_from(self, fork: N, edges_for_start: Callable[[N], Edges[N]]) -> list[tuple[float, _FreeReach]]:
        """Return what the fork's edges that are not free lead to, grouped by weight."""
        edges = self._weighted[fork]
        targets = dict[float, list[N]]()
        for weight, target in edges_for_start(fork) if edges is None else edges:
            targets.setdefault(weight, []).append(target)
        steps = [(weight, self._free_reach(nodes)) for weight, nodes in targets.items()]
        if edges is not None:
            self._steps[fork] = steps
        return steps

    def _free_reach(self, nodes: Iterable[N]) -> _FreeReach:
        """Return the bit masks of the marks and of the forks that the nodes reach by free edges."""
        numbers = self._nodes.numbers
        marks = 0
        forks = 0
        for node in nodes:
            if node not in numbers:
                self._add(node)
            marks |= self._marks[numbers[node]]
            forks |= self._forks_below[numbers[node]]
        return marks, forks

    def _add(self, start: N) -> None:
        """Number the new nodes that `start` reaches by free edges, and compute their marks and forks."""
        new_nodes, order = self._nodes.add(start)
        self._marks += [self._marks_of(node) for node in reversed(new_nodes)][::-1]  # callers get the lower bits
        self._forks_below += [self._forks.of(node) if node in self._weighted else 0 for node in new_nodes]
        self._nodes.gather(order, self._marks)
        if self._weighted:
            self._nodes.gather(order, self._forks_below)

    def _free_successors(self, node: N) -> list[N]:
        """Return the targets of the node's free edges, and remember its other edges."""
        edges = self._edges(node)
        if edges is None:
            self._weighted[node] = None
            return []
        edges = list(edges)
        if weighted := [(weight, target) for weight, target in edges if weight < self._free]:
            self._weighted[node] = weighted
        return [target for weight, target in edges if weight >= self._free]
