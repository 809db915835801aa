"""Reduces the requirement structure below an entry to its choices, by removing what is always needed."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator, Sequence

from msgspec import Struct

from archlint.analysis.formulas.requirements import Group, Requirements


class Reduced[N: Hashable](Struct, frozen=True):
    """A requirement structure, split into required nodes and blocks of choices.

    `nodes` are all nodes below the entry, depth first. `required` are those without which the entry cannot work.
    `blocks` are the remaining choices; choices that share a node are in one block. In a block, a node also represents
    its `members`, which nothing else uses, and its `groups` name no required node.
    """

    nodes: tuple[N, ...]
    required: tuple[N, ...]
    blocks: tuple[tuple[Group[N], ...], ...]
    members: dict[N, tuple[N, ...]]
    groups: dict[N, tuple[Group[N], ...]]


def reduce_choices[N: Hashable](entry: N, groups_of: Callable[[N], Sequence[Group[N]]]) -> Reduced[N]:
    """Split the structure below the entry into the required nodes and independent blocks of choices."""
    groups = _groups_by_node(entry, groups_of)
    # Without any alternatives, every node is required.
    if all(len(group.alternatives) == 1 for node_groups in groups.values() for group in node_groups):
        return Reduced(nodes=tuple(groups), required=tuple(groups), blocks=(), members={}, groups={})
    required = _required_nodes(entry, groups)
    choices = [choice for node in required for group in groups[node] for choice in _without_required(group, required)]
    optional = {
        node: [choice for group in node_groups for choice in _without_required(group, required)]
        for node, node_groups in groups.items()
        if node not in required
    }
    members: dict[N, list[N]] = {node: [node] for node in optional}
    _merge_private_dependencies(optional, members, choices)
    return Reduced(
        nodes=tuple(groups),
        required=tuple(required),
        blocks=tuple(_connected_choices(choices, optional)),
        members={node: tuple(merged) for node, merged in members.items()},
        groups={node: tuple(node_groups) for node, node_groups in optional.items()},
    )


def _groups_by_node[N: Hashable](entry: N, groups_of: Callable[[N], Sequence[Group[N]]]) -> dict[N, Sequence[Group[N]]]:
    """Return the groups of the entry and of every node below it, depth first."""
    groups: dict[N, Sequence[Group[N]]] = {}
    stack = [entry]
    while stack:
        node = stack.pop()
        if node not in groups:
            groups[node] = groups_of(node)
            for group in reversed(groups[node]):
                stack.extend(reversed(group.alternatives))
    return groups


def _required_nodes[N: Hashable](entry: N, groups: dict[N, Sequence[Group[N]]]) -> dict[N, None]:
    """Return the nodes whose loss stops the entry, also those that all alternatives of a choice share."""
    return dict.fromkeys((entry, *Requirements(groups).critical_elements(entry, groups)))


def _without_required[N: Hashable](group: Group[N], required: dict[N, None]) -> Iterator[Group[N]]:
    """Yield the groups that remain of a group if the required nodes are assumed to work."""
    remaining = tuple(node for node in group.alternatives if node not in required)
    needed = group.needed - (len(group.alternatives) - len(remaining))
    if needed > 0 and needed == len(remaining):
        yield from (Group((node,)) for node in remaining)
    elif needed > 0:
        yield Group(remaining, needed)


def _merge_private_dependencies[N: Hashable](
    groups: dict[N, list[Group[N]]], members: dict[N, list[N]], choices: list[Group[N]]
) -> None:
    """Merge into each node the nodes that it always needs and that nothing else uses.

    `groups` and `members` change in place: a merged node becomes a member of its user, which inherits its groups.
    """
    uses: dict[N, int] = {}
    for group in (*choices, *(group for node_groups in groups.values() for group in node_groups)):
        for node in group.alternatives:
            uses[node] = uses.get(node, 0) + 1
    for node in list(groups):
        if node not in groups:
            continue  # already merged into another node
        pending = groups[node]
        remaining = list[Group[N]]()
        while pending:
            group = pending.pop()
            dependency = group.alternatives[0]
            is_choice = group.spare or len(group.alternatives) > 1
            is_shared = uses[dependency] > 1
            if is_choice or is_shared:
                remaining.append(group)
            elif dependency != node:  # a node that needs itself needs nothing
                members[node].extend(members.pop(dependency))
                pending.extend(groups.pop(dependency))
        groups[node] = remaining[::-1]


def _connected_choices[N: Hashable](
    choices: Sequence[Group[N]], groups: dict[N, list[Group[N]]]
) -> Iterator[tuple[Group[N], ...]]:
    """Yield the choices in blocks. Choices that share a node, however indirectly, are in the same block."""
    leader: dict[N, N] = {}

    def leader_of(node: N) -> N:
        """Return the node that represents this node's set (union-find)."""
        while leader.setdefault(node, node) != node:
            grandparent = leader[leader[node]]
            leader[node] = grandparent
            node = grandparent
        return node

    def join(nodes: Sequence[N]) -> None:
        """Merge the sets of the nodes (union-find)."""
        for node in nodes[1:]:
            leader[leader_of(node)] = leader_of(nodes[0])

    for node, node_groups in groups.items():
        for group in node_groups:
            join((node, *group.alternatives))
    for choice in choices:
        join(choice.alternatives)
    blocks: dict[N, list[Group[N]]] = {}
    for choice in choices:
        blocks.setdefault(leader_of(choice.alternatives[0]), []).append(choice)
    yield from (tuple(block) for block in blocks.values())
