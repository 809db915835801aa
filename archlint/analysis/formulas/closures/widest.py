"""Finds the nodes that start nodes lead to, and the value of the best path to each."""

from __future__ import annotations

import heapq
from collections.abc import Callable, Hashable, Iterable, Iterator
from operator import mul

from archlint.analysis.formulas.closures.bits import Bits
from archlint.analysis.formulas.closures.numbered import Numbered

type Edges[N: Hashable] = Iterable[tuple[float, N]]
"""Pairs of an edge's weight and its target."""

type _FreeReach = tuple[int, int]
"""Two bit masks of what free edges lead to: the marks, and the forks (nodes that also have other edges)."""


class Closures[N: Hashable]:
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
        self._edges_by_fork: dict[N, Edges[N] | None] = {}
        self._steps: dict[N, list[tuple[float, _FreeReach]]] = {}
        self._marks: list[int] = []
        self._forks_below: list[int] = []

    def levels(self, starts: Iterable[N], own: Callable[[N], Edges[N]]) -> Iterator[tuple[float, int]]:
        """Yield each path value, highest first, with the marks of the nodes that no better path reaches.

        Marks are a bit mask of labels on nodes, such as their regions. A free edge keeps a path's value, and a fork is
        a node with other edges, which may lower it. `own` returns the edges of nodes whose edges depend on the start.
        """
        # Dijkstra's algorithm, but all nodes with the same path value share one queue entry.
        queued_by_value = {self._free: self._free_reach(starts)}
        negated_values = [-self._free]
        seen_marks = 0
        expanded_forks = 0
        while negated_values:
            value = -heapq.heappop(negated_values)
            marks_of_better_paths = seen_marks
            while value in queued_by_value:
                marks, forks = queued_by_value.pop(value)
                for fork in self._forks.named(forks & ~expanded_forks):
                    for weight, (next_marks, next_forks) in self._steps.get(fork) or self._steps_from(fork, own):
                        next_value = self._along(value, weight)
                        if next_value in queued_by_value:
                            queued_marks, queued_forks = queued_by_value[next_value]
                            queued_by_value[next_value] = queued_marks | next_marks, queued_forks | next_forks
                        else:
                            queued_by_value[next_value] = next_marks, next_forks
                            heapq.heappush(negated_values, -next_value)
                seen_marks = seen_marks | marks
                expanded_forks = expanded_forks | forks
            if seen_marks != marks_of_better_paths:
                yield value, seen_marks & ~marks_of_better_paths

    def of(self, starts: Iterable[N], own: Callable[[N], Edges[N]] = lambda _: ()) -> int:
        """Return the marks of all nodes that the starts lead to, as one bit mask."""
        starts = tuple(starts)
        marks, forks = self._free_reach(starts)
        if not forks:
            return marks
        # The levels share no bits, so their sum is their union.
        return sum(level_marks for _, level_marks in self.levels(starts, own))

    def _steps_from(self, fork: N, edges_for_start: Callable[[N], Edges[N]]) -> list[tuple[float, _FreeReach]]:
        """Return each weight of the fork's edges, with all that their targets reach at no further cost.

        A fork without stored edges has different ones in each search. They come from `edges_for_start`, and the result
        isn't cached.
        """
        edges = self._edges_by_fork[fork]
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
        """Number the new nodes that `start` reaches by free edges, and compute their marks and forks.

        A free edge keeps a path's value, and a fork is a node with other edges. Each node gets two bit masks: the
        labels (marks) and the forks that it reaches by free edges.
        """
        new_nodes, order = self._nodes.add(start)
        # Bits are assigned on first use, so asking in reverse postorder gives callers the lower bits.
        marks_callers_first = [self._marks_of(node) for node in reversed(new_nodes)]
        self._marks += reversed(marks_callers_first)
        self._forks_below += [self._forks.of(node) if node in self._edges_by_fork else 0 for node in new_nodes]
        self._nodes.gather(order, self._marks)
        if self._edges_by_fork:
            self._nodes.gather(order, self._forks_below)

    def _free_successors(self, node: N) -> list[N]:
        """Return the targets of the edges that keep a path's value, and store the node's other edges for later."""
        edges = self._edges(node)
        if edges is None:
            # This node's edges depend on where the search starts, so each search supplies them.
            self._edges_by_fork[node] = None
            return []
        edges = list(edges)
        if weighted := [(weight, target) for weight, target in edges if weight < self._free]:
            self._edges_by_fork[node] = weighted
        return [target for weight, target in edges if weight >= self._free]
