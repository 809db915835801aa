"""Finds what the tools for an incident share with the system that they should repair."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.analysis.availability.domains import Domain
from archlint.analysis.memo import once
from archlint.analysis.requests.graph import shared_graph
from archlint.analysis.requests.paths import Entry
from archlint.system.elements import NONE, Client, Component, System, is_stated, stated
lazy from archlint.analysis.availability.cuts import SingleFailures


@once
def needed_by_users(system: System) -> dict[Component, None]:
    """Return all components that users' requests cannot work without, including the networks before the entries."""
    graph = shared_graph()
    entries = _user_entries(system)
    needed = dict.fromkeys(graph.needed_by(entries))
    edges = (edge for component in needed for edge in component.outgoing if edge.fails_requests)
    choices = dict.fromkeys(edge.targets for edge in edges if len(edge.targets) > 1)
    # A dependency that all of a call's alternative targets share is needed too.
    for alternatives in choices:
        first_needs, *other_needs = [graph.needed_by([target], besides=needed) for target in alternatives]
        for dependency in first_needs:
            if all(dependency in needs for needs in other_needs):
                needed[dependency] = None
    return needed


def _user_entries(system: System) -> list[Entry]:
    """Return the system's flows, and the networks through which clients must reach them.

    Without flows, the services that have an SLO and the components that clients need take their place.
    """
    entries = list[Entry](flow for flow in system.flows.values() if flow.entry is not None)
    if not entries:
        entries += [service for service in system.services.values() if is_stated(service.spec.slo)]
        needed_by_clients = shared_graph().needed_by(system.clients.values())
        entries += [used for used in needed_by_clients if not isinstance(used, Client)]
    entered = {entry.component for entry in entries}
    for client in system.clients.values():
        for call in client.calls:
            if call.spec.required and entered.intersection(call.targets):
                entries += call.through
    return entries


def lost_with(components: Iterable[Component], failures: SingleFailures) -> dict[Domain, Component]:
    """Return the failure domains that contain the whole of some component, each with the first such component.

    Providers are left out, because nearly everybody has only one.
    """
    domains: dict[Domain, Component] = {}
    for component in components:
        for domain, share in failures.losses.shares(component).items():
            if share.whole and domain.kind != "provider":
                domains.setdefault(domain, component)
    return domains


def primaries(components: Iterable[Component]) -> dict[Domain, Component]:
    """Return the zones whose loss starts a failover, each with a store whose primary is there."""
    with_failover = (component for component in components if stated(component.spec, "failover") not in (None, NONE))
    return {Domain("zone", zone): store for store in with_failover if (zone := stated(store.spec, "primary"))}
