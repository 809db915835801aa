"""Finds what never starts after a full stop, because it waits for itself.

A node starts once an alternative of each of its needs is up: the least model of a set of Horn
clauses, found by chaining forward in linear time (W. F. Dowling and J. H. Gallier, "Linear-time algorithms for
testing the satisfiability of propositional Horn formulae", Journal of Logic Programming 1(3), 1984). What is left
waits for a cycle, or is part of one.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence

from msgspec import Struct

from archlint.analysis.formulas.graph import CYCLE_STARTS, Graph, cyclic_components, path_in, reachable


class Need[N: Hashable, W](Struct, frozen=True):
    """A start-up dependency: `source` waits until one of the alternatives is up. `why` is for the caller's use."""

    source: N
    alternatives: tuple[N, ...]
    why: W


class NeedCycle[N: Hashable, W](Struct, frozen=True):
    """A cycle of needs that are never met.

    `needs[i]` leads from `members[i]` to the next, the last one back to the first. `others` also wait for the members,
    and the members for them, but they are not in the cycle.
    """

    members: tuple[N, ...]
    needs: tuple[Need[N, W], ...]
    others: tuple[N, ...]


def unmet[N: Hashable, W](needs: Iterable[Need[N, W]]) -> list[Need[N, W]]:
    """Return the needs that are never met after all nodes have stopped at once, in the given order."""
    needs = list(needs)
    open_needs: dict[N, int] = {}
    needs_by_alternative: dict[N, list[Need[N, W]]] = {}
    for need in needs:
        open_needs[need.source] = open_needs.get(need.source, 0) + 1
        for node in dict.fromkeys(need.alternatives):
            needs_by_alternative.setdefault(node, []).append(need)
    # Simulate a cold start: nodes with no needs start first, and the others once all their needs are met.
    started = deque(node for node in needs_by_alternative if node not in open_needs)
    met_ids: set[int] = set()
    while started:
        for need in needs_by_alternative.get(started.popleft(), ()):
            if id(need) in met_ids:
                continue
            met_ids.add(id(need))
            open_needs[need.source] -= 1
            if not open_needs[need.source]:
                started.append(need.source)
    return [need for need in needs if id(need) not in met_ids]


def unmet_cycles[N: Hashable, W](
    needs: Iterable[Need[N, W]], closes: Callable[[W], bool], rank: Mapping[N, int]
) -> list[NeedCycle[N, W]]:
    """Return, for each group of nodes that wait for each other, the shortest cycle with a need that `closes` accepts.

    That need comes last. Groups without such a need are left out. Among cycles of equal length, the one whose first
    node has the lowest `rank` wins, so that the order of the needs does not matter.
    """
    steps: dict[tuple[N, N], Need[N, W]] = {}
    graph: Graph[N] = Graph()
    for need in unmet(needs):
        for target in need.alternatives:
            step = (need.source, target)
            # Keep one need for each pair of nodes, preferably one that may close a cycle.
            if step not in steps or (closes(need.why) and not closes(steps[step].why)):
                steps[step] = need
    for source, target in sorted(steps, key=lambda step: (rank[step[0]], rank[step[1]])):
        graph.add_edge(source, target)
    cycles = (_shortest_cycle(members, graph, steps, closes, rank) for members in cyclic_components(graph))
    return sorted((cycle for cycle in cycles if cycle is not None), key=lambda cycle: rank[cycle.members[0]])


def _shortest_cycle[N: Hashable, W](
    members: Sequence[N],
    graph: Graph[N],
    steps: Mapping[tuple[N, N], Need[N, W]],
    closes: Callable[[W], bool],
    rank: Mapping[N, int],
) -> NeedCycle[N, W] | None:
    """Return the shortest cycle among the members that ends with a need that `closes` accepts, or None.

    Only the first CYCLE_STARTS possible start nodes are tried, so with more of them a shorter cycle may exist.
    """
    subgraph = graph.subgraph(set(members).__contains__)
    best: list[N] = []
    closing_sources_by_start: dict[N, list[N]] = {}
    for source, target in subgraph.edges():
        if closes(steps[source, target].why):
            closing_sources_by_start.setdefault(target, []).append(source)
    for start in sorted(closing_sources_by_start, key=rank.__getitem__)[:CYCLE_STARTS]:
        tree = reachable(subgraph, [start])
        paths = [path_in(tree, end) for end in sorted(closing_sources_by_start[start], key=rank.__getitem__)]
        shortest = min(paths, key=len)
        if not best or len(shortest) < len(best):
            best = shortest
    if not best:
        return None
    cycle_steps = zip(best, (*best[1:], best[0]), strict=True)
    in_cycle = set(best)
    others = sorted((node for node in members if node not in in_cycle), key=rank.__getitem__)
    return NeedCycle(tuple(best), tuple(steps[step] for step in cycle_steps), tuple(others))
