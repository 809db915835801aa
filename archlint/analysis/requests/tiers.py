"""Passes the critical tier on from the components that declare it to the components that they need."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property

from archlint.analysis.requests.graph import shared_graph
from archlint.analysis.requests.kinds import routes_among
from archlint.analysis.requests.paths import only_provider
from archlint.system.elements import (
    Call,
    Caller,
    Client,
    Component,
    Dependency,
    DependsOn,
    Flow,
    Job,
    System,
    Topic,
    given,
    stated,
)


class Tiers:
    """The tiers of a workspace."""

    def __init__(self, systems: Mapping[str, System]) -> None:
        self.systems = systems
        self._known_routes: dict[Component, frozenset[object]] = {}

    def critical(self, component: Component) -> Component | None:
        """Return the critical component that fails with this one (itself, or one that needs it), or None."""
        return self._critical_dependants.get(component)

    def needs(self, edge: Dependency) -> bool:
        """Return whether requests to the edge's source fail without its target.

        They don't if an alternative is enough, or the call is one of several routes. Clients, jobs and topics don't
        count as sources.
        """
        has_one_provider = not isinstance(edge.source, (Client, Job, Topic)) and only_provider(edge) is not None
        return has_one_provider and edge.item not in self._routes(edge.source)

    def _routes(self, source: Component) -> frozenset[object]:
        """Return the source's calls that are alternative routes. Only that route's requests fail with its target."""
        if source not in self._known_routes:
            calls = source.calls if isinstance(source, Caller) else ()
            self._known_routes[source] = frozenset(routes_among(calls))
        return self._known_routes[source]

    @cached_property
    def _critical_dependants(self) -> dict[Component, Component]:
        """Map each critical component to itself, and each untiered dependency to a critical component that needs it."""
        components = [component for system in self.systems.values() for component in system.components.values()]
        critical = {component: component for component in components if _is_critical(component)}

        def inherits(edge: Dependency) -> bool:
            """Return whether the edge's target inherits the tier: it is needed, and declares no tier of its own."""
            return self.needs(edge) and stated(given(only_provider(edge)).spec, "tier") is None

        needed = shared_graph().needed_by(critical, follows=inherits)
        return {
            component: dependant for component, dependant in needed.items() if isinstance(dependant, Component)
        } | critical


def _is_critical(component: Component) -> bool:
    """Return whether the component is declared to be critical, or declares no tier and a critical flow enters it."""
    tier = stated(component.spec, "tier")
    return tier == "critical" or (tier is None and any(_tier_of(flow) == "critical" for flow in component.entered_by))


def _tier_of(flow: Flow) -> str | None:
    """Return the flow's tier, or else its system's."""
    tier: str | None = flow.spec.tier or flow.system.spec.tier
    return tier


def blocks_start(edge: Dependency) -> bool:
    """Return whether no new instance of the edge's source can start without the target."""
    item = edge.item
    if edge.phase != "startup" or edge.kind == "through" or not isinstance(item, Call | DependsOn):
        return False
    return item.is_required and len(edge.targets) == 1 and not item.has_fallback
