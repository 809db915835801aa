"""Finds the losses that stop each node of a requirement structure, alone or together with another loss."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from typing import Generic, TypeVar

from archlint.analysis.formulas.closures.numbered import Numbered
from archlint.analysis.formulas.graph import postorder
from archlint.analysis.formulas.requirements import Group, more_than

N = TypeVar("N", bound=Hashable)

_ALL_BITS = -1


class CutSets(Generic[N]):
    """The cut sets of order one and two of each node of a requirement structure (requirements.py).

    `bit` returns the bit of the loss that takes a node down, or 0. Several nodes may have the same bit.
    """

    def __init__(self, groups: Callable[[N], Sequence[Group[N]]], bit: Callable[[N], int]) -> None:
        self._groups_of = groups
        self._bit = bit
        self._groups: dict[N, Sequence[Group[N]]] = {}
        self._nodes = Numbered(self._alternatives)
        self._needed: list[list[int]] = []
        self._choices: list[list[tuple[int, list[int]]]] = []
        self._below: list[int] = []
        self._alone: list[int] = []
        self._spare: list[int] = []
        self._beside: dict[int, dict[int, int]] = {}

    def alone(self, node: N) -> int:
        """Return the bit mask of the losses that each stop the node."""
        return self._alone[self._number(node)]

    def spare(self, node: N) -> int:
        """Return the bit mask of the losses below a group with a spare alternative. Only these matter in pairs."""
        return self._spare[self._number(node)]

    def beside(self, node: N, first: int) -> int:
        """Return the bit mask of the losses that stop the node together with the loss whose bit is `first`.

        All bits are set if `first` alone stops the node.
        """
        start = self._number(node)
        masks = self._beside.setdefault(first, {})
        alone = self._alone
        below = self._below

        def mask_of(number: int) -> int:
            return masks.get(number) or (_ALL_BITS if alone[number] & first else alone[number])

        def needs_update(number: int) -> bool:
            return bool(below[number] & first) and number not in masks and not alone[number] & first

        def update(number: int) -> bool:
            """Recompute the node's mask, and return whether it changed."""
            before = mask_of(number)
            masks[number] = before | self._losses_stopping_groups(number, mask_of)
            return masks[number] != before

        if needs_update(start):
            self._nodes.settle(
                postorder([start], lambda number: filter(needs_update, self._nodes.following[number])), update
            )
        return mask_of(start)

    def _losses_stopping_groups(self, number: int, mask_of: Callable[[int], int]) -> int:
        """Return the bit mask of the losses that stop one of the node's groups, given the masks of other nodes."""
        mask = 0
        for alternative in self._needed[number]:
            mask |= mask_of(alternative)
        for spare, alternatives in self._choices[number]:
            mask |= more_than(spare, [mask_of(alternative) for alternative in alternatives])
        return mask

    def _alternatives(self, node: N) -> list[N]:
        """Return the alternatives of all groups of the node, and remember the groups."""
        self._groups[node] = self._groups_of(node)
        return [alternative for group in self._groups[node] for alternative in group.alternatives]

    def _number(self, node: N) -> int:
        """Return the node's number. A new node is added first."""
        if node not in self._nodes.numbers:
            self._add(node)
        return self._nodes.numbers[node]

    def _add(self, start: N) -> None:
        """Number the new nodes that `start` leads to, and compute their masks."""
        new_nodes, order = self._nodes.add(start)
        number = self._nodes.numbers.__getitem__
        for groups in map(self._groups.pop, new_nodes):
            self._needed.append(
                [number(alternative) for group in groups if not group.spare for alternative in group.alternatives]
            )
            self._choices.append(
                [(group.spare, list(map(number, group.alternatives))) for group in groups if group.spare]
            )
        bits = [self._bit(node) for node in new_nodes]
        self._below += bits
        self._nodes.gather(order, self._below)
        self._spare += [self._losses_below_choices(node_number) for node_number in order]
        self._nodes.gather(order, self._spare)
        self._alone += bits
        self._nodes.settle(order, self._update)

    def _losses_below_choices(self, number: int) -> int:
        """Return the bit mask of all losses below the node's groups that have a spare alternative."""
        mask = 0
        for _, alternatives in self._choices[number]:
            for alternative in alternatives:
                mask |= self._below[alternative]
        return mask

    def _update(self, number: int) -> bool:
        """Recompute the single losses that stop the node, and return whether they changed."""
        before = self._alone[number]
        self._alone[number] |= self._losses_stopping_groups(number, self._alone.__getitem__)
        return self._alone[number] != before
