"""Finds the flows that reach a component, in the names of the newer revision."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING

from archlint.analysis.requests.units import starts_of, units_of
from archlint.engine.comparing.loading.versions import targets_of_link
from archlint.engine.comparing.matching.parts import Part
from archlint.manifest.text.tree import value_at
from archlint.system.elements import Broker, Component

if TYPE_CHECKING:
    from archlint.engine.comparing.loading.versions import Version
    from archlint.engine.comparing.matching.pairing import Pairing
    from archlint.system.elements import System


def has_further_flow(successor: Part, predecessors: Iterable[Part], pairing: Pairing) -> bool:
    """Return whether a flow of a changed system reaches the successor, and reached none of its predecessors."""
    old_flows = (flow for old in predecessors for flow in _flows_at(old, pairing.old.values()))
    return not set(_flows_at(successor, pairing.new.values())) <= set(map(pairing.new_part, old_flows))


def _flows_at(part: Part, versions: Iterable[Version]) -> Iterator[Part]:
    for version in versions:
        if (system := version.system) is None:
            continue
        ends = _ends(part, system, version)
        units = units_of(system)
        starts = starts_of(system.flows.values())
        flows = [flow for flow in system.flows.values() if not ends.isdisjoint((flow.entry, *flow.through))]
        for step, origins in units.walk(starts) if ends else ():
            if step.end.component in ends:
                flows += units.flows_in(origins)
        yield from (Part(version.name, "flows", flow.name) for flow in flows)


def _ends(part: Part, system: System, version: Version) -> set[Component]:
    """Return the component with its topics. For that of another system, return the own components that link to it."""
    if part.system != version.name:
        reference = f"{part.system}/{part.name}"
        items = (edge.item for edge in system.dependencies if edge.item is not None)
        links = (item for item in items if reference in targets_of_link(value_at(version.merged, item.path)))
        return {link.component for link in links if link.component is not None}
    component = system.components.get(part.name)
    if isinstance(component, Broker):
        return {component, *component.topics.values()}
    return {component} if component else set()
