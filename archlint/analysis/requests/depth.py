"""Finds how many calls a request makes in a row before it is answered."""

from __future__ import annotations

from archlint.analysis.formulas.graph import Graph, strongly_connected_components
from archlint.analysis.requests.graph import RequestGraph
from archlint.system.elements import Component, Dependency, Flow


def longest_chain(flow: Flow, graph: RequestGraph) -> tuple[Component, ...]:
    """Return the components on the flow's longest chain of required calls, beginning with its entry.

    Among alternatives the shortest chain counts, so every request makes at least this many calls. Components that call
    each other in a cycle count as one.
    """
    calls = _required_calls(flow, graph)
    edges = ((source, target) for source, choices in calls.items() for targets in choices for target in targets)
    length: dict[Component, int] = {}
    successor: dict[Component, Component | None] = {}
    # Callees come before their callers, so the targets' chain lengths are already known.
    for members in strongly_connected_components(Graph(calls, edges)):
        cycle = frozenset(members)
        next_hops = []
        for member in members:
            for targets in calls[member]:
                outside = [target for target in targets if target not in cycle]
                if outside:
                    next_hops.append(min(outside, key=length.__getitem__))
        longest = max(next_hops, key=length.__getitem__, default=None)
        for member in members:
            length[member] = 1 if longest is None else 1 + length[longest]
            successor[member] = longest
    chain: list[Component] = []
    step = flow.entry
    while step is not None:
        chain.append(step)
        step = successor[step]
    return tuple(chain)


def _required_calls(flow: Flow, graph: RequestGraph) -> dict[Component, list[tuple[Component, ...]]]:
    """Return for each component that the flow reaches the alternative targets of each required call."""
    reached = dict.fromkeys(graph.needed_by([flow], with_alternatives=True, follows=_is_required))
    return {
        component: [
            tuple(target for target in edge.targets if target in reached)
            for edge in graph.out_of(component, flow, entered=component is flow.entry)
            if _is_required(edge)
        ]
        for component in reached
    }


def _is_required(edge: Dependency) -> bool:
    """Return whether the edge is a call that some requests make and fail without."""
    return edge.call is not None and edge.fails_requests and edge.call.share() > 0
