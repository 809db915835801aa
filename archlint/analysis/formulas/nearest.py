"""Finds the nearest goal behind a node of a graph, over any number of steps and through cycles."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Hashable, Iterable

from archlint.analysis.formulas.graph import postorder


class NearestGoalSearch[N: Hashable]:
    """Searches the nodes `following` a node for one that `is_goal`, and continues behind those that it `passes`.

    Each node is examined once for all searches. Of goals that are equally near, the one on the first way counts, so
    the order of the searches changes no result. Nodes with the same `kind` have the same nodes following them, so only
    the first of them is searched behind.
    """

    def __init__(
        self,
        following: Callable[[N], Iterable[N]],
        passes: Callable[[N], bool],
        is_goal: Callable[[N], bool],
        kind: Callable[[N], Hashable] = lambda node: node,
    ) -> None:
        self._following = following
        self._passes = passes
        self._is_goal = is_goal
        self._kind = kind
        self._first_by_kind: dict[Hashable, N] = {}
        self._nearest_goals: dict[N, tuple[int, N] | None] = {}

    def behind(self, start: N) -> N | None:
        """Return the nearest goal after `start`, or None."""
        start = self._representative(start)
        if start not in self._nearest_goals:
            self._search(start)
        nearest = self._nearest_goals[start]
        if nearest is None:
            return None
        _, goal = nearest
        return goal

    def _representative(self, node: N) -> N:
        """Return the first node seen of the same kind. Such nodes have the same successors, so share one search."""
        return self._first_by_kind.setdefault(self._kind(node), node)

    def _search(self, start: N) -> None:
        """Store the steps to the nearest goal, and that goal, for the start and all new nodes behind it."""
        successors: dict[N, list[N]] = {}
        adjacent_goals: dict[N, tuple[int, N] | None] = {}

        def new_nodes_behind(node: N) -> list[N]:
            following = list(self._following(node))
            goal = next(filter(self._is_goal, following), None)
            if goal is not None:
                adjacent_goals[node] = (1, goal)
                successors[node] = []  # no goal can be nearer than one step
                return []
            adjacent_goals[node] = None
            passable = filter(self._passes, following)
            successors[node] = list(dict.fromkeys(map(self._representative, passable)))
            return [successor for successor in successors[node] if successor not in self._nearest_goals]

        queue = deque(postorder([start], new_nodes_behind))
        self._nearest_goals.update(adjacent_goals)

        # Pass distances back towards the start. In a cycle, a node may have to be revisited.
        predecessors: dict[N, list[N]] = {}
        for node in queue:
            for successor in successors[node]:
                predecessors.setdefault(successor, []).append(node)
        while queue:
            node = queue.popleft()
            distances_and_goals = list(filter(None, map(self._nearest_goals.get, successors[node])))
            if not distances_and_goals:
                continue
            distance, goal = min(distances_and_goals, key=lambda distance_and_goal: distance_and_goal[0])
            if self._nearest_goals[node] != (distance + 1, goal):
                self._nearest_goals[node] = (distance + 1, goal)
                queue.extend(predecessors.get(node, ()))
