"""Numbers the nodes of a graph on demand, and propagates bit masks from nodes to their predecessors."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from itertools import count
from typing import Generic, TypeVar

from archlint.analysis.formulas.graph import postorder

N = TypeVar("N", bound=Hashable)


class Numbered(Generic[N]):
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
        first = len(numbers)
        numbers.update(zip(new_nodes, count(first)))
        self.following += [[numbers[successor] for successor in successors[node]] for node in new_nodes]
        # In postorder, an edge to a higher number closes a cycle.
        added = enumerate(self.following[first:], first)
        self._has_cycle = self._has_cycle or any(
            successor > number for number, targets in added for successor in targets
        )
        return new_nodes, range(first, len(numbers))

    def settle(self, order: Sequence[int], update: Callable[[int], bool]) -> None:
        """Call `update` for each node in `order`, and in a graph with cycles repeat until nothing changes."""
        # Alternating directions needs few sweeps if edges run both ways. Unlike `any`, `sum` updates every node.
        while sum(map(update, order)) and self._has_cycle:
            order = order[::-1]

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
