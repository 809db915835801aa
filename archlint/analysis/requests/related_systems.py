"""Groups the systems that references join. Requests, load and failures never pass between groups."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from archlint.analysis.formulas.graph import Graph, strongly_connected_components
from archlint.system.elements import Component, System
from archlint.system.mentions import mentions


def related_systems(systems: Mapping[str, System]) -> Iterator[dict[str, System]]:
    """Yield each group of systems that refer to each other, directly or indirectly, keyed by name."""
    pairs = [
        (name, referenced)
        for name, system in systems.items()
        for referenced in _systems_referenced_by(system)
        if referenced in systems
    ]
    reversed_pairs = [(referenced, name) for name, referenced in pairs]
    for names in strongly_connected_components(Graph(systems, pairs + reversed_pairs)):
        yield {name: systems[name] for name in names}


def _systems_referenced_by(system: System) -> set[str]:
    """Return the names of the other systems that this system refers to."""
    named: list[Component | None] = [entry for flow in system.flows.values() for entry in (flow.entry, *flow.through)]
    for edge in system.dependencies:
        named += (*edge.targets, *getattr(edge.item, "fallbacks", ()))
    mentioned = (mention.reference.partition("/")[0] for mention in mentions(system) if "/" in mention.reference)
    return {*(component.system.name for component in named if component is not None), *mentioned} - {system.name}
