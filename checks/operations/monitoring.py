"""Monitoring that fails together with the system."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.instances import zones
from archlint.analysis.requests.graph import shared_graph
from archlint.analysis.technology import behaves_or_is_listed, runs
from archlint.common.phrases import listed_names
from archlint.plugin import (
    WARNING,
    Call,
    Component,
    Datastore,
    Element,
    External,
    Finding,
    Iterator,
    Network,
    NotApplicable,
    Service,
    System,
    Unknown,
    check,
    quoted_edit,
    stated,
)
from archlint.system.elements import Dependency
lazy from archlint.analysis.operations.tools import lost_with, needed_by_users

RUNS_ON = "operations.monitoring.runs_on"


@check("OPS020", "monitoring-depends-on-what-it-watches", severity=WARNING, mentions=("operations",), harm=2, when=2)
def monitoring_depends_on_what_it_watches(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Monitoring goes down together with the system it monitors.

    What it finds: monitoring that shares a dependency with the system. This can be a component in
    `operations.monitoring.runs_on`, one of that component's dependencies, or a single zone or failure domain
    (`monitoring.domains`). `out_of_band: false` is also reported.

    Components used only for monitoring aren't reported, nor are scrapes and probes of the system. `out_of_band: true`
    makes a shared component acceptable only if the list also includes an independent external service, such as a dead
    man's switch.

    Why it matters: an outage also takes down alerting, so you hear about it from users and have to troubleshoot without
    dashboards.

    At 3 AM: no alert fired, the dashboards don't load, and a customer is calling. Use sources outside your monitoring:
    a probe from another network, the provider's metrics, or logs on the hosts.

    How to fix: run metrics and alerting in a separate account or provider, with their own storage, queue and login. Add
    a dead man's switch that alerts when the monitoring itself goes silent.

    When it is wrong: if the listed component is only used for monitoring, remove it from the list. If the calls to it
    are asynchronous, mark them as such.

    Sources: B. Beyer, C. Jones, J. Petoff, N. R. Murphy (eds.), Site Reliability Engineering, 2016, chapter 6,
    "Monitoring Distributed Systems", https://sre.google/sre-book/monitoring-distributed-systems/; Amazon Web
    Services, "Summary of the AWS Service Event in the Northern Virginia (US-EAST-1) Region", 2021,
    https://aws.amazon.com/message/12721/ (monitoring was impaired by the congestion that it should have shown).

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3, depends_on: [events]}}
        brokers: {events: {nodes: 3}}
        operations: {monitoring: {runs_on: [events]}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3, depends_on: [events]}}
        brokers: {events: {nodes: 3}}
        operations: {monitoring: {runs_on: [], out_of_band: true}}
    """
    operations = system.manifest.operations
    monitoring = operations.monitoring if operations is not None else None
    if monitoring is None or isinstance(monitoring, str):  # unset, or declared absent
        raise NotApplicable
    place = Element(system, "monitoring", ("operations", "monitoring"), monitoring)
    hosts, has_unknown_host = _resolve_references(system, monitoring.runs_on or ())
    shared_by_host = {host: _watched_dependencies(system, host, hosts) for host in hosts}
    is_watched_from_outside = any(isinstance(host, External) and not shared_by_host[host] for host in hosts)
    if monitoring.out_of_band and is_watched_from_outside:
        return

    hosts_lost_with: dict[Component, list[Component]] = {}
    for host, components in shared_by_host.items():
        for component in components:
            hosts_lost_with.setdefault(component, []).append(host)
    if hosts_lost_with:
        hosts_first = sorted(hosts_lost_with, key=lambda component: component not in shared_by_host)
        for component in hosts_first:
            yield _shared_component_finding(place, component, hosts_lost_with[component], monitoring)
        return

    # No component is shared, but a zone or another failure domain may be.
    shared_domain = _shared_zone(system, monitoring.runs_on or (), hosts, has_unknown_host)
    if not shared_domain:
        shared_domain = _shared_domain(system, monitoring, hosts, analyses)
    if shared_domain:
        yield _shared_zone_finding(place, *shared_domain)
    elif monitoring.out_of_band is False:
        yield _in_band_finding(place)
    elif has_unknown_host or (monitoring.runs_on is None and monitoring.out_of_band is None):
        raise Unknown(RUNS_ON)


def _resolve_references(system: System, references: Iterable[str]) -> tuple[list[Component], bool]:
    """Return the components that the references name, and whether any names a system outside this run.

    References to zones, regions and domains are skipped.
    """
    components: list[Component] = []
    has_foreign = False
    for reference in references:
        head, _, rest = reference.partition("/")
        other_system = system.workspace.get(head)
        component = system.components.get(reference)
        if component is None and rest and other_system is not None:
            component = other_system.components.get(rest)
        if component is not None:
            components.append(component)
        elif rest:
            has_foreign = True
    return components, has_foreign


def _shared_zone(
    system: System, references: Iterable[str], hosts: list[Component], has_unknown_host: bool
) -> tuple[str, Component] | None:
    """Return (zone label, component) if monitoring and a monitored component are confined to one zone, or None."""
    known_zones = {zone for component in system.components.values() for zone in zones(component)}
    monitoring_zones = {reference for reference in references if reference in known_zones}
    monitoring_zones.update(zone for component in hosts for zone in zones(component))
    if len(monitoring_zones) != 1 or has_unknown_host or any(not zones(component) for component in hosts):
        return None
    (zone,) = monitoring_zones
    confined = (
        component
        for component in system.components.values()
        if isinstance(component, Service | Datastore) and component not in hosts
        if zones(component) == (zone,) and not _is_monitoring_tool(component, hosts)
    )
    first = next(confined, None)
    return None if first is None else (f"zone '{zone}'", first)


def _shared_domain(
    system: System, monitoring: Any, hosts: list[Component], analyses: Analyses
) -> tuple[str, Component] | None:
    """Return (domain label, component) if one failure domain holds monitoring and a component that users need."""
    if monitoring.out_of_band or not (monitoring.domains or monitoring.runs_on):
        return None
    for domain, component in lost_with(needed_by_users(system), analyses.single_failures).items():
        # Each placement maps a kind of domain to a name or a list of names, such as {"rack": "r1"}.
        places = [monitoring.domains] if monitoring.domains else [stated(host.spec, "domains") or {} for host in hosts]
        only_this_domain = (domain.name, [domain.name])
        is_inside = bool(places) and all(place.get(domain.kind) in only_this_domain for place in places)
        if is_inside or monitoring.runs_on == [domain.name]:
            return domain.quoted_label, component
    return None


def _watched_dependencies(system: System, start: Component, hosts: list[Component]) -> list[Component]:
    """Return the first monitored component on each dependency path from `start`, which may be `start` itself.

    `hosts` are the components that the monitoring runs on.
    """
    is_watched = cache(lambda component: _is_watched(system, component, hosts))
    needed = shared_graph().needed_by(
        [start], with_timers=True, follows=lambda edge: not _scrapes(edge) and not is_watched(edge.source)
    )
    return list(filter(is_watched, needed))


def _runs_monitoring(component: Component) -> bool:
    return behaves_or_is_listed(component, "is-a-monitoring-tool")


def _scrapes(edge: Dependency) -> bool:
    """Return whether the edge is a metrics scrape or a periodic probe of a monitored component.

    Monitoring doesn't depend on such a target, because a failed scrape is what raises the alert.
    """
    target = edge.targets[0]
    if edge.call is None or _runs_monitoring(target):
        return False
    is_timed = edge.call.spec.every is not None
    is_scraper = runs(edge.source, "prometheus")
    if isinstance(target, Service):
        return is_timed or is_scraper
    return is_timed and is_scraper


def _is_watched(system: System, component: Component, hosts: list[Component]) -> bool:
    """Return whether the component does work for the system itself, and not only for its monitoring."""
    if component.system is not system:
        return False
    if isinstance(component, External | Network):  # one that the system does not use belongs to its operators
        is_on_a_flow = any(component in flow.through for flow in system.flows.values())
        return is_on_a_flow or any(edge.fails_requests and edge.source not in hosts for edge in component.incoming)
    return not _is_monitoring_tool(component, hosts) and not _serves_only_monitoring(component, hosts)


def _serves_only_monitoring(component: Component, hosts: list[Component]) -> bool:
    """Return whether nothing but the monitoring uses the component, directly or through others.

    If the system has no flows, any component without callers may be an entry point, unless it's a monitoring tool.
    """
    monitoring_needs = shared_graph().needed_by(hosts, with_timers=True)
    users = [component]
    # Walk up through the dependants. The list grows during the loop.
    for user in users:
        has_other_work = user.entered_by or user not in monitoring_needs or getattr(user, "consumes", None)
        if has_other_work:
            return False
        if not component.system.flows:
            if _runs_monitoring(user):
                continue
            if not user.incoming:
                return False  # it may be an entry point
        users += [edge.source for edge in user.incoming if edge.source not in users]
    return True


def _is_monitoring_tool(component: Component, hosts: list[Component]) -> bool:
    """Return whether the component runs monitoring software, or only gets optional calls from outside `hosts`."""
    if _runs_monitoring(component):
        return True
    users = [edge for edge in component.incoming if edge.source not in hosts]
    return bool(users) and all(isinstance(edge.item, Call) and not edge.item.is_required for edge in users)


def _shared_component_finding(place: Element, shared: Component, hosts: list[Component], monitoring: Any) -> Finding:
    """Return the finding for monitoring that runs on, or needs, a component of the system that it watches."""
    is_direct = shared in hosts
    lost = shared.label
    host = lost if is_direct else hosts[0].label
    if not is_direct and isinstance(shared, External):
        relation = f"depends on '{lost}'. The monitored system depends on '{lost}' too"
    elif not is_direct:
        relation = f"depends on '{lost}', one of the monitored components"
    elif isinstance(shared, External):
        relation = "the monitored system also depends on"
    else:
        relation = "it also monitors"
    although = ", even though `out_of_band` is true" if monitoring.out_of_band else ""
    return Finding(
        at=place,
        field="runs_on",
        message=f"Monitoring runs on '{host}', which {relation}. If '{lost}' fails, nobody is alerted{although}",
        summary=f"monitoring goes down with '{lost}'",
        remedy=(
            "Move monitoring and alerting to independent infrastructure, such as a hosted service. "
            f"Then remove {listed_names(component.label for component in hosts)} from `runs_on`."
        ),
    )


def _shared_zone_finding(place: Element, zone: str, component: Component) -> Finding:
    return Finding(
        at=place,
        field="runs_on",
        message=(
            f"Monitoring and '{component.label}' are both confined to {zone}. An outage there takes both down, so "
            "nobody is alerted"
        ),
        summary=f"monitoring goes down with {zone}",
        remedy=f"Run monitoring outside {zone}, and set `runs_on` to the new location.",
    )


def _in_band_finding(place: Element) -> Finding:
    """Return the finding for monitoring that sets `out_of_band: false`."""
    return Finding(
        at=place,
        field="out_of_band",
        message=(
            "Monitoring goes down whenever the system, its network or its authentication fails (`out_of_band: false`)"
        ),
        summary="monitoring depends on the system it monitors",
        remedy=(
            "Run metrics and alerting independently of the system's account, network and authentication ("
            + quoted_edit("out_of_band: true")
            + ")."
        ),
    )
