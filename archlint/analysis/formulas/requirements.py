"""Finds what stops when something is lost, among nodes that need all of some things and enough of others.

A node works if it is up and each of its groups has enough working alternatives. A loss stops the smallest set of nodes
that follows from it: nodes that only need each other in a cycle keep working.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Hashable, Iterable, Mapping, Sequence
from functools import cached_property, reduce
from operator import and_

from msgspec import Struct

from archlint.analysis.formulas.graph import Graph, postorder, strongly_connected_components

CHUNK = 4096
"""How many losses are followed at once, with one bit each. This limits memory to half a kilobyte a node."""


class Group[N: Hashable](Struct, frozen=True):
    """Alternatives of which at least `needed` must work. Raises ValueError if that is impossible."""

    alternatives: tuple[N, ...]
    needed: int = 1

    def __post_init__(self) -> None:
        if len(self.alternatives) > 1:
            object.__setattr__(self, "alternatives", tuple(dict.fromkeys(self.alternatives)))
        if not 1 <= self.needed <= len(self.alternatives):
            raise ValueError(f"{self.needed} of {len(self.alternatives)} alternatives can never be met")

    @property
    def spare(self) -> int:
        """Return how many alternatives may fail."""
        return len(self.alternatives) - self.needed


def all_of[N: Hashable](nodes: Iterable[N]) -> list[Group[N]]:
    """Return one group for each node, so that all the nodes must work."""
    return [Group((node,)) for node in nodes]


class Requirements[N: Hashable]:
    """A requirement structure: the groups that each node needs. Every alternative is a node too."""

    def __init__(self, groups: Mapping[N, Sequence[Group[N]]]) -> None:
        self._groups: dict[N, Sequence[Group[N]]] = dict(groups)
        for node_groups in groups.values():
            for group in node_groups:
                for node in group.alternatives:
                    self._groups.setdefault(node, ())

    @cached_property
    def _groups_using(self) -> dict[N, list[tuple[N, int]]]:
        """Return, for each alternative, the groups that contain it, each as its owner and position."""
        used: dict[N, list[tuple[N, int]]] = {}
        for owner, owner_groups in self._groups.items():
            for position, group in enumerate(owner_groups):
                for node in group.alternatives:
                    used.setdefault(node, []).append((owner, position))
        return used

    @cached_property
    def _position_by_node(self) -> dict[N, int]:
        return {node: position for position, node in enumerate(self._groups)}

    def __contains__(self, node: object) -> bool:
        return node in self._groups

    @property
    def nodes(self) -> Iterable[N]:
        return self._groups.keys()

    def groups(self, node: N) -> Sequence[Group[N]]:
        """Return the groups that the node needs, or none if the node is not in the structure."""
        return self._groups.get(node, ())

    def failed_after(self, lost: Iterable[N]) -> dict[N, N | None]:
        """Return each node that fails after the losses, nearest first, with the failed node that caused it.

        The lost nodes are included, with None. Nodes outside the structure have no effect and are left out. The time is
        proportional to what fails.
        """
        seeds = sorted((node for node in set(lost) if node in self), key=self._position_by_node.__getitem__)
        failed: dict[N, N | None] = dict.fromkeys(seeds)
        spares_left: dict[tuple[N, int], int] = {}
        queue = deque(failed)
        while queue:
            node = queue.popleft()
            for group_id in self._groups_using.get(node, ()):
                owner, position = group_id
                spares_left[group_id] = spares_left.get(group_id, self._groups[owner][position].spare) - 1
                if spares_left[group_id] < 0 and owner not in failed:
                    failed[owner] = node
                    queue.append(owner)
        return failed

    def users_of(self, nodes: Iterable[N]) -> set[N]:
        """Return the nodes, and all nodes that may use one of them, however indirectly."""
        return set(postorder(nodes, lambda node: (owner for owner, _ in self._groups_using.get(node, ()))))

    def critical_elements(self, entry: N, candidates: Iterable[N]) -> list[N]:
        """Return the candidates whose loss alone stops `entry`, in the given order: its cut sets of order one.

        Linear without alternatives. With them, many losses are followed at once through what `entry` uses.
        """
        if entry not in self:
            raise KeyError(entry)
        critical = self._closure(entry, needed=True)
        distinct = list(dict.fromkeys(candidates))
        undecided = [node for node in distinct if node not in critical]
        if not undecided:
            return distinct
        used = self._closure(entry)
        undecided = [node for node in undecided if node in used]
        # A node behind a choice is still critical if too many alternatives depend on it, so simulate its loss.
        if undecided:
            components = self._dependencies_first(entry)
            for start in range(0, len(undecided), CHUNK):
                fatal = self._losses_that_stop(entry, undecided[start : start + CHUNK], components)
                critical.update(dict.fromkeys(fatal))
        return [node for node in distinct if node in critical]

    def critical_pairs(self, entry: N, candidates: Iterable[N]) -> list[tuple[N, N]]:
        """Return the pairs of candidates whose loss together stops `entry`, in the given order.

        If no candidate stops the entry alone, these are the cut sets of order two. The time is quadratic in the number
        of candidates.
        """
        used = self._closure(entry)
        used_candidates = [node for node in dict.fromkeys(candidates) if node in used]
        components = self._dependencies_first(entry)
        return [
            (first, second)
            for position, first in enumerate(used_candidates)
            for second in self._losses_that_stop(entry, used_candidates[position + 1 :], components, also_lost=first)
        ]

    def _closure(self, entry: N, *, needed: bool = False) -> dict[N, None]:
        """Return `entry` and all nodes that it may use. With `needed`, follow only groups without a spare."""
        reached: dict[N, None] = {entry: None}
        to_visit = [entry]
        for node in to_visit:
            for group in self._groups[node]:
                if needed and group.spare:
                    continue
                for alternative in group.alternatives:
                    if alternative not in reached:
                        reached[alternative] = None
                        to_visit.append(alternative)
        return reached

    def _dependencies_first(self, entry: N) -> list[list[N]]:
        """Return the strongly connected components of the nodes that `entry` uses, dependencies first.

        The nodes of a component are ordered so that few sweeps settle it. Nodes that need nothing are left out, because
        they fail only by their own loss.
        """
        groups = self._groups
        below = dict[N, list[N]]()

        def inner_dependencies(node: N) -> list[N]:
            below[node] = [other for group in groups[node] for other in group.alternatives if groups[other]]
            return below[node]

        rank = {node: position for position, node in enumerate(postorder([entry], inner_dependencies))}
        if all(rank[dependency] <= position for node, position in rank.items() for dependency in below[node]):
            return [[node] for node in rank]  # no cycles, so the postorder is enough
        used = Graph(below, ((node, dependency) for node, dependencies in below.items() for dependency in dependencies))
        return [sorted(nodes, key=rank.__getitem__) for nodes in strongly_connected_components(used)]

    def _losses_that_stop(
        self, entry: N, lost: Sequence[N], components: Sequence[Sequence[N]], also_lost: N | None = None
    ) -> list[N]:
        """Return the nodes of `lost` whose loss stops `entry`, while `also_lost` is lost in any case."""
        # Bit i of a node's mask says that the node fails when the i-th node is lost.
        masks = {node: 1 << position for position, node in enumerate(lost)}
        if also_lost is not None:
            masks[also_lost] = (1 << len(lost)) - 1
        for component in components:
            is_cycle = len(component) > 1
            needs_sweep = True
            while needs_sweep:
                changed = [self._update_mask(node, masks) for node in component]
                needs_sweep = is_cycle and any(changed)
        return [node for position, node in enumerate(lost) if masks[entry] >> position & 1]

    def _update_mask(self, node: N, masks: dict[N, int]) -> bool:
        """Add to the node's mask the losses that stop one of its groups, and return whether the mask changed."""
        before = masks.get(node, 0)
        mask = before
        for group in self._groups[node]:
            if len(group.alternatives) == 1:
                mask |= masks.get(group.alternatives[0], 0)
            else:
                mask |= more_than(group.spare, [masks.get(alternative, 0) for alternative in group.alternatives])
        masks[node] = mask
        return mask != before


def more_than(count: int, masks: Sequence[int]) -> int:
    """Return the bits that are set in more than `count` of the masks."""
    if count == len(masks) - 1:
        return reduce(and_, masks)
    # Entry k has the bits that are set in more than k of the masks so far.
    at_least = [0] * (count + 1)
    for mask in masks:
        for level in range(count, 0, -1):
            at_least[level] |= at_least[level - 1] & mask
        at_least[0] |= mask
    return at_least[count]
