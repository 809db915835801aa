"""Finds cycles of run-time dependencies, and whether a request in a cycle ever ends."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from math import prod

from msgspec import Struct

from archlint.analysis.availability.bootstrap import Need, unmet
from archlint.analysis.formulas.graph import Graph, cyclic_components, shortest_cycle
from archlint.analysis.requests.units import restriction_of
from archlint.system.elements import Call, Component, Dependency, Element, Service, System, stated

IN_CYCLES = frozenset({"call", "publish", "consume", "depends_on", "backed_by"})
"""Kinds of edges that make a cycle. LAW127 follows what a component runs on and what recovers it."""


class Cycle(Struct, frozen=True):
    """The shortest cycle among components that reach each other.

    `edges[i]` leads from `members[i]` to the next member, and the last edge back to the first. The last edge is the one
    that the fewest requests take. On a tie it is the edge to the first member by name, so that the order of the
    manifest does not matter.
    `endless`: each request in the cycle causes at least one more. `synchronous`: every step waits for the next, and no
    alternative leads out of the cycle. `others` are the members of the group that are not in the cycle.
    """

    members: tuple[Component, ...]
    edges: tuple[Dependency, ...]
    others: tuple[Component, ...]
    endless: bool
    synchronous: bool = True

    @property
    def closing(self) -> Element:
        """Return the call or other item that leads from the last member back to the first."""
        return self.edges[-1].item


def dependency_cycles(systems: Mapping[str, System]) -> list[Cycle]:
    """Return one cycle for each group of components that reach each other, sorted by name.

    Groups that wait for each other are found first. A larger group that contains one of them makes no second cycle.
    """
    components = [
        system.components[name] for _, system in sorted(systems.items()) for name in sorted(system.components)
    ]
    rank = {component: position for position, component in enumerate(components)}
    cycles = []
    in_a_cycle: set[Component] = set()
    blocking_edges = _outgoing_edges_where(components, _is_blocking)
    inevitable = _edges_without_way_out(blocking_edges)
    # Search ever more edges: blocking calls, then also hard `depends_on`, then all run-time dependencies.
    # Each round is an edge filter, and whether the cycles that it finds are synchronous.
    rounds: list[tuple[Callable[[Dependency], bool], bool]] = [(inevitable.__contains__, True)]
    if hard_dependencies := _outgoing_edges_where(components, lambda edge: edge.kind == "depends_on" and edge.hard):
        rounds.append((inevitable.union(hard_dependencies).__contains__, True))
    rounds.append((_may_be_in_cycle, False))

    for keep, synchronous in rounds:
        graph = _graph_of_work(_outgoing_edges_where(components, keep))
        for members in cyclic_components(graph):
            if in_a_cycle.isdisjoint(members):
                in_a_cycle.update(members)
                edges = _outgoing_edges_where(members, keep)
                cycles.append(_build_cycle(members, edges, rank, synchronous=synchronous))
    return sorted(cycles, key=lambda cycle: rank.get(cycle.members[0], len(rank)))


def cycle_through(cycle: Cycle, wanted: Callable[[Call], bool]) -> Cycle:
    """Return a cycle in the same group that has a call which `wanted` accepts.

    Returns the given cycle if it has such a call, or if no other cycle has one.
    """

    def is_wanted(edge: Dependency) -> bool:
        return isinstance(edge.item, Call) and wanted(edge.item)

    group = {*cycle.members, *cycle.others}
    group_edges = _outgoing_edges_where(
        sorted(group, key=lambda member: member.label), lambda edge: _is_blocking(edge) and group >= set(edge.targets)
    )
    closing = next(filter(is_wanted, group_edges), None)
    if closing is None or any(map(is_wanted, cycle.edges)):
        return cycle
    usable = set(group_edges)
    paths: dict[Component, tuple[Dependency, ...]] = {closing.targets[0]: ()}
    # Search breadth-first from the closing call's target back to its caller.
    reached = list(paths)
    for component in reached:
        if component is closing.source:
            steps = (*paths[component], closing)
            members = tuple(step.source for step in steps)
            others = tuple(member for member in (*cycle.members, *cycle.others) if member not in members)
            return Cycle(members, steps, others, endless=_is_endless(steps))
        for edge in component.outgoing:
            if edge in usable and edge.targets[0] not in paths:
                paths[edge.targets[0]] = (*paths[component], edge)
                reached.append(edge.targets[0])
    return cycle


def further_cycles(cycle: Cycle) -> Iterator[Cycle]:
    """Yield the group's remaining cycles, removing each cycle's closing edge before searching for the next."""
    group = sorted((*cycle.members, *cycle.others), key=lambda member: member.label)
    rank = {member: position for position, member in enumerate(group)}
    inevitable = _edges_without_way_out(_outgoing_edges_where(group, _is_blocking))
    edges = _outgoing_edges_where(group, inevitable.__contains__)
    while True:
        edges = [edge for edge in edges if edge.item is not cycle.closing]
        members = next(iter(cyclic_components(_graph_of_work(edges))), None)
        if members is None:
            return
        cycle = _build_cycle(members, edges, rank, synchronous=True)
        yield cycle


def _outgoing_edges_where(components: Iterable[Component], keep: Callable[[Dependency], bool]) -> list[Dependency]:
    return [edge for component in components for edge in component.outgoing if keep(edge)]


def _edges_without_way_out(blocking_edges: Sequence[Dependency]) -> set[Dependency]:
    """Return the edges, except those with an alternative target that leads to no cycle."""
    if all(len(edge.targets) == 1 for edge in blocking_edges):
        return set(blocking_edges)
    single_target_edges = {edge for edge in blocking_edges if len(edge.targets) == 1}
    # Simulate a cold start: an edge's need stays unmet only if all of its targets wait for a cycle.
    unmet_needs = unmet(Need(edge.source, edge.targets, why=edge) for edge in blocking_edges)
    return single_target_edges | {need.why for need in unmet_needs}


def _may_be_in_cycle(edge: Dependency) -> bool:
    return edge.kind in IN_CYCLES and edge.phase == "runtime"


def _is_blocking(edge: Dependency) -> bool:
    """Return whether a request at the source waits for the target: a hard call, or the miss of a cache."""
    if edge.kind == "backed_by":
        return edge.hard and not _fills_cache_itself(edge.targets[0], edge.source)
    return edge.call is not None and edge.call.is_hard


def _fills_cache_itself(origin: Component, cache: Component) -> bool:
    """Return whether the origin uses the cache for its own results, so that a miss is no request back to it."""
    return any(cache in edge.targets for edge in origin.outgoing)


def _graph_of_work(edges: Iterable[Dependency]) -> Graph[Component]:
    graph: Graph[Component] = Graph()
    for edge in edges:
        for start, end in _steps_of_work(edge):
            graph.add_edge(start, end)
    return graph


def _steps_of_work(edge: Dependency) -> Iterable[tuple[Component, Component]]:
    """Yield the start and end of an edge in the direction of the work: a message goes from topic to consumer."""
    for target in edge.targets:
        yield (target, edge.source) if edge.kind == "consume" else (edge.source, target)


def _build_cycle(
    members: Sequence[Component], edges: Sequence[Dependency], rank: Mapping[Component, int], *, synchronous: bool
) -> Cycle:
    """Return the shortest cycle among the members, rotated so that its least used edge comes last."""
    ring = shortest_cycle(_graph_of_work(edges), members) or list(members)
    edges_by_step = _edges_by_ends(edges)
    successors = (*ring[1:], ring[0])
    steps = [_most_used_edge(edges_by_step[step]) for step in zip(ring, successors, strict=True)]
    # Break ties by the rank of the edge's target, at which the rotated cycle starts.
    sort_keys = [(_usage(edge), rank.get(target, len(rank))) for edge, target in zip(steps, successors, strict=True)]
    least_used = sort_keys.index(min(sort_keys))
    start = (least_used + 1) % len(ring)
    path = (*ring[start:], *ring[:start])
    steps = [*steps[start:], *steps[:start]]
    in_cycle = set(path)
    others = tuple(member for member in members if member not in in_cycle)
    return Cycle(path, tuple(steps), others, endless=synchronous and _is_endless(steps), synchronous=synchronous)


def _edges_by_ends(edges: Iterable[Dependency]) -> dict[tuple[Component, Component], list[Dependency]]:
    """Return the edges by their start and end component, in the given order."""
    by_ends: dict[tuple[Component, Component], list[Dependency]] = {}
    for edge in edges:
        for step in _steps_of_work(edge):
            by_ends.setdefault(step, []).append(edge)
    return by_ends


def _most_used_edge(edges: Sequence[Dependency]) -> Dependency:
    """Return the edge that most requests take; a blocking edge wins over others."""
    return max(edges, key=lambda edge: (_is_blocking(edge), *_usage(edge)))


def _usage(edge: Dependency) -> tuple[bool, float]:
    """Return a sort key for how much an edge is used: whether all operations take it, and how often."""
    return not _operations(edge), _calls_per_request(edge)


def _calls_per_request(edge: Dependency) -> float:
    """Return how many calls one request at the source makes along the edge."""
    if edge.kind == "backed_by":
        hit_ratio: float | None = stated(edge.source.spec, "hit_ratio")
        return 0.0 if hit_ratio is None else 1.0 - hit_ratio
    return edge.item.spec.share * edge.item.spec.per_request if isinstance(edge.item, Call) else 1.0


def _operations(edge: Dependency) -> tuple[str, ...]:
    """Return the operations or flows that make the call; empty if every request does."""
    return restriction_of(edge.item) if isinstance(edge.item, Call) else ()


def _is_endless(steps: Sequence[Dependency]) -> bool:
    """Return whether every request makes each call of the cycle, and one round causes at least one more."""
    if not all(map(_is_blocking, steps)):
        return False
    accesses = {edge.call.access for edge in steps if edge.call is not None}
    if "read" in accesses and "write" in accesses:
        return False  # the read is a different request from the one that makes the write
    for edge in steps:
        if _operations(edge) and not _is_made_by_all_operations(edge):
            return False
    return prod(map(_calls_per_request, steps)) >= 1


def _is_made_by_all_operations(edge: Dependency) -> bool:
    source = edge.source
    if not isinstance(source, Service):
        return False
    operations = getattr(source.spec, "operations", None) or {}
    return bool(operations) and set(operations) <= set(_operations(edge))
