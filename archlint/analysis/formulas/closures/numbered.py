"""Numbers the nodes of a graph on demand, and propagates bit masks from nodes to their predecessors."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from itertools import count

from archlint.analysis.formulas.graph import postorder


class Numbered[N: Hashable]:
    """A graph with numbered nodes. A node has a higher number than its successors, except in a cycle."""

    def __init__(self, following: Callable[[N], Sequence[N]]) -> None:
        self.numbers: dict[N, int] = {}
        self.following: list[list[int]] = []
        self._following = following
        self._has_cycle = False

    def add(self, start: N) -> tuple[list[N], range]:
        """Number `start` and the new nodes that it leads to. Return these nodes and their numbers."""
        numbers = self.numbers
        successors: dict[N, Sequence[N]] = {}

        def unnumbered_successors(node: N) -> list[N]:
            successors[node] = self._following(node)
            return [other for other in successors[node] if other not in numbers]

        new_nodes = postorder([start], unnumbered_successors)
        first_new_number = len(numbers)
        numbers.update(zip(new_nodes, count(first_new_number)))
        self.following += [[numbers[successor] for successor in successors[node]] for node in new_nodes]
        # In postorder, an edge to a higher number closes a cycle.
        new_edges_by_number = enumerate(self.following[first_new_number:], first_new_number)
        self._has_cycle = self._has_cycle or any(
            successor > number for number, targets in new_edges_by_number for successor in targets
        )
        return new_nodes, range(first_new_number, len(numbers))

    def settle(self, order: Sequence[int], update: Callable[[int], bool]) -> None:
        """Call `update` for each node in `order`, and in a graph with cycles repeat until nothing changes."""
        while True:
            changed_count = sum(map(update, order))
            if not changed_count or not self._has_cycle:
                return
            order = order[::-1]  # alternating directions needs few sweeps if edges run both ways

    def gather(self, order: Sequence[int], masks: list[int]) -> None:
        """Add to the mask of each node the masks of all nodes that it leads to."""

        def update(number: int) -> bool:
            """Add the successors' masks to the node's mask, and return whether it changed."""
            before = masks[number]
            mask = before
            for successor in self.following[number]:
                mask |= masks[successor]
            masks[number] = mask
            return mask != before

        self.settle(order, update)
