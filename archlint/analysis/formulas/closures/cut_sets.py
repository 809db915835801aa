"""Finds the losses that stop each node of a requirement structure, alone or together with another loss."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence

from archlint.analysis.formulas.closures.numbered import Numbered
from archlint.analysis.formulas.graph import postorder
from archlint.analysis.formulas.requirements import Group, more_than

_ALL_BITS = -1


class CutSets[N: Hashable]:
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
        self._losses_below: list[int] = []
        self._fatal_losses: list[int] = []
        self._losses_behind_spares: list[int] = []
        self._fatal_losses_by_first_loss: dict[int, dict[int, int]] = {}

    def alone(self, node: N) -> int:
        """Return the bit mask of the losses that each stop the node."""
        return self._fatal_losses[self._number(node)]

    def spare(self, node: N) -> int:
        """Return the bit mask of the losses that hit a redundant dependency of the node.

        Only these can be harmless alone, and yet stop the node together with a second loss.
        """
        return self._losses_behind_spares[self._number(node)]

    def beside(self, node: N, first: int) -> int:
        """Return the bit mask of the losses that stop the node together with the loss whose bit is `first`.

        All bits are set if `first` alone stops the node.
        """
        start = self._number(node)
        fatal_with_first = self._fatal_losses_by_first_loss.setdefault(first, {})
        fatal_alone = self._fatal_losses
        losses_below = self._losses_below

        def mask_of(number: int) -> int:
            is_stopped_by_first = fatal_alone[number] & first
            return fatal_with_first.get(number) or (_ALL_BITS if is_stopped_by_first else fatal_alone[number])

        def needs_update(number: int) -> bool:
            depends_on_first = bool(losses_below[number] & first)
            is_stopped_by_first = fatal_alone[number] & first
            return depends_on_first and not is_stopped_by_first and number not in fatal_with_first

        def update(number: int) -> bool:
            """Recompute the node's mask, and return whether it changed."""
            before = mask_of(number)
            fatal_with_first[number] = before | self._losses_stopping_groups(number, mask_of)
            return fatal_with_first[number] != before

        if needs_update(start):
            affected = postorder([start], lambda number: filter(needs_update, self._nodes.following[number]))
            self._nodes.settle(affected, update)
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
        new_nodes, new_numbers = self._nodes.add(start)
        number_of = self._nodes.numbers.__getitem__
        for node in new_nodes:
            needed: list[int] = []
            choices: list[tuple[int, list[int]]] = []
            for group in self._groups.pop(node):
                alternatives = list(map(number_of, group.alternatives))
                if group.spare:
                    choices.append((group.spare, alternatives))
                else:
                    needed += alternatives
            self._needed.append(needed)
            self._choices.append(choices)

        # Each list has one bit mask per node. It starts with the node's own part, and takes in its dependencies'.
        own_losses = [self._bit(node) for node in new_nodes]
        self._losses_below += own_losses
        self._nodes.gather(new_numbers, self._losses_below)

        self._losses_behind_spares += [self._losses_below_choices(number) for number in new_numbers]
        self._nodes.gather(new_numbers, self._losses_behind_spares)

        self._fatal_losses += own_losses
        self._nodes.settle(new_numbers, self._update)

    def _losses_below_choices(self, number: int) -> int:
        """Return the bit mask of all losses below the node's groups that have a spare alternative."""
        mask = 0
        for _, alternatives in self._choices[number]:
            for alternative in alternatives:
                mask |= self._losses_below[alternative]
        return mask

    def _update(self, number: int) -> bool:
        """Recompute the single losses that stop the node, and return whether they changed."""
        before = self._fatal_losses[number]
        self._fatal_losses[number] |= self._losses_stopping_groups(number, self._fatal_losses.__getitem__)
        return self._fatal_losses[number] != before
