"""Divides a large system into groups, if it declares too few.

Components that are deployed together stay together: in a namespace, a chart or a module. Without deployment files,
components stay with their caller.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.analysis.formulas.graph import Graph as Calls
from archlint.analysis.formulas.graph import reachable
from archlint.queries.graph import GROUP_TITLES, Graph, GraphNode

OTHERS = "others"
MIN_MEMBERS, MAX_MEMBERS = 10, 30
"""Limits on the size of a new group. Fewer components stay with their caller."""
MIN_DEPLOYED_TOGETHER = 3
"""The number of members from which a folder or a module gets its own group."""


def with_even_groups(graph: Graph) -> Graph:
    """Return the graph with its largest group divided, if that group has more than half of all components."""
    group, size = Counter(part.group for part in graph.parts).most_common(1)[0]
    if size <= len(graph.parts) / 2:
        return graph
    parts = {part.name: part for part in graph.parts if part.group == group}
    if any(part.deployed_in for part in parts.values()):
        clusters = _groups_by_deployment(list(parts.values()))
    else:
        inner = ((line.source, line.target) for line in graph.lines if line.source in parts and line.target in parts)
        clusters = (
            (name, [parts[member] for member in names]) for name, names in _groups_by_calls(Calls(parts, inner))
        )
    prefix = "" if group in GROUP_TITLES.values() else f"{group}: "
    new_groups = {
        part.name: prefix + name
        for cluster in clusters
        for name, members in _split_large_group(*cluster)
        for part in members
    }
    return replace(
        graph, parts=tuple(replace(part, group=new_groups.get(part.name, part.group)) for part in graph.parts)
    )


def _groups_by_deployment(
    parts: Sequence[GraphNode], shared_path: tuple[str, ...] = ()
) -> Iterator[tuple[str, Sequence[GraphNode]]]:
    """Yield the name and members of groups of parts that are deployed together.

    `shared_path` is the deployment path that all the parts share. A group is named after its last two steps.
    """
    parts_by_subpath: dict[tuple[str, ...], list[GraphNode]] = {}
    for part in parts:
        parts_by_subpath.setdefault(part.deployed_in[: len(shared_path) + 1], []).append(part)
    subgroups: dict[tuple[str, ...], list[GraphNode]] = {}
    # The top level is always divided, and a deeper one only if it is too large.
    if not shared_path or len(parts) > MAX_MEMBERS:
        subgroups = {
            path: members
            for path, members in parts_by_subpath.items()
            if path != shared_path and len(members) >= MIN_DEPLOYED_TOGETHER
        }
    for path, members in subgroups.items():
        yield from _groups_by_deployment(members, path)
    if rest := [part for path, members in parts_by_subpath.items() if path not in subgroups for part in members]:
        yield "/".join(shared_path[-2:]) or OTHERS, rest


def _groups_by_calls(calls: Calls[str]) -> Iterator[tuple[str, Sequence[str]]]:
    """Cut the call graph into subtrees of at least `MIN_MEMBERS` components, and yield their names and members.

    A component's parent is the caller that is nearest to an entry point. What is left over forms the group `OTHERS`.
    """
    parent_of = reachable(calls, [name for name in calls if not calls.predecessors(name)])
    for name in calls:  # add the cycles that no entry reaches
        if name not in parent_of:
            parent_of |= {
                member: caller for member, caller in reachable(calls, [name]).items() if member not in parent_of
            }
    ungrouped_by_caller: dict[str | None, list[str]] = {}
    # Work from the leaves up. A subtree becomes a group once it is large enough, or else joins its caller.
    for name, caller in reversed(parent_of.items()):
        members = [name, *ungrouped_by_caller.pop(name, ())]
        if len(members) < MIN_MEMBERS:
            ungrouped_by_caller[caller] = [*members, *ungrouped_by_caller.get(caller, ())]
        else:
            yield f"{name} group", members
    yield OTHERS, ungrouped_by_caller.get(None, [])


def _split_large_group(name: str, parts: Sequence[GraphNode]) -> Iterator[tuple[str, Sequence[GraphNode]]]:
    """Yield a group unchanged if it is small enough. Otherwise split it by kind, and then into equal chunks."""
    kinds = [*dict.fromkeys(part.kind for part in parts)]
    if len(parts) > MAX_MEMBERS and len(kinds) > 1:
        for kind in kinds:
            title = f"other {kind}s" if name == OTHERS else f"{name}: {kind}s"
            yield from _split_large_group(title, [part for part in parts if part.kind == kind])
        return
    count = math.ceil(len(parts) / MAX_MEMBERS)
    for number in range(count):
        chunk = parts[len(parts) * number // count : len(parts) * (number + 1) // count]
        yield f"{name} ({number + 1} of {count})" if count > 1 else name, chunk
