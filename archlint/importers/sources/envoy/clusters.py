"""Drafts the upstream clusters of Envoy as components."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from msgspec import Struct, field

from archlint.importers.drafting.draft import INSTANCES, Component, Draft, Section
from archlint.importers.drafting.names import as_name
from archlint.importers.sources.envoy.fields import duration_of, field_at
from archlint.production.parts import Part

_OWN_HOSTS = frozenset({"127.0.0.1", "localhost", "0.0.0.0", "::1"})
_ADDRESS = re.compile(r"[\d.]+|[0-9a-fA-F]*:[0-9a-fA-F:]*")
_PUBLIC = re.compile(r"(?:[\w-]+\.)+(?:com|net|org|io|dev|app|ai|cloud|co|eu|de|uk|gov|edu)\.?")


class Cluster(Struct):
    """An upstream cluster. `targets` are the names of the components behind its endpoints."""

    part: Part
    name: str
    hosts: list[tuple[str, Part]]
    targets: list[str] = field(default_factory=list)


def hosts_of(cluster: Part) -> Iterator[tuple[str, Part]]:
    """Yield the host of each healthy endpoint of a cluster, with the part that declares its locality."""
    for group in field_at(cluster, "load_assignment")["endpoints"].each():
        for endpoint in field_at(group, "lb_endpoints").each():
            address = field_at(endpoint["endpoint"], "address", "socket_address", "address")
            if field_at(endpoint, "health_status").text() not in ("UNHEALTHY", "DRAINING", "TIMEOUT"):
                yield (address.text() or "").lower(), group
    for host in cluster["hosts"].each():
        yield (field_at(host, "socket_address", "address").text() or "").lower(), host


def points_at_proxy(cluster: Cluster, document: Part, listeners: Sequence[Part]) -> bool:
    """Return whether a cluster leads back to the proxy: to its admin port or one of its listeners."""
    proxy_ports = {_port(listener["address"]) for listener in (*listeners, document["admin"])}
    ports = [
        _port(field_at(endpoint["endpoint"], "address"))
        for group in field_at(cluster.part, "load_assignment")["endpoints"].each()
        for endpoint in field_at(group, "lb_endpoints").each()
    ]
    is_local = bool(cluster.hosts) and all(host in _OWN_HOSTS for host, _ in cluster.hosts)
    return is_local and bool(ports) and all(port in proxy_ports and port is not None for port in ports)


def _port(address: Part) -> int | None:
    return field_at(address, "socket_address", "port_value").integer()


def draft_cluster(cluster: Cluster, technology: tuple[Section, str] | None, proxy: Component, draft: Draft) -> None:
    """Match the hosts of a cluster to existing components, or else add a component for it. Set its `targets`.

    `technology` is the section and technology that a filter shows, if any.
    """
    origin = cluster.part["name"].value_origin
    existing = {host: component for host, _ in cluster.hosts if (component := draft.reached_by(host)) is not None}
    are_all_hosts_known = len(existing) == len({host for host, _ in cluster.hosts})
    if existing and are_all_hosts_known:
        cluster.targets = list(dict.fromkeys(component.name for component in existing.values()))
        targets = [component for component in existing.values() if component.name != proxy.name]
    else:
        target = draft.component(*_section_and_name(cluster, technology), origin)
        targets = [target]
        cluster.targets = [target.name]
        if technology is not None:
            _, slug = technology
            target.state("technology", slug, origin)
        _state_instances_and_zones(cluster, target)
    for target in dict.fromkeys(targets):
        _state_health_check(cluster.part, target)


def _section_and_name(cluster: Cluster, technology: tuple[Section, str] | None) -> tuple[Section, str]:
    """Return the section and name for a cluster's new component. A single public host is an external."""
    hosts = list(dict.fromkeys(host for host, _ in cluster.hosts))
    host = hosts[0] if len(hosts) == 1 else ""
    if host and _PUBLIC.fullmatch(host) and technology is None:
        return "externals", as_name(host)
    section: Section = technology[0] if technology else "services"
    is_dns_name = host not in _OWN_HOSTS and not _ADDRESS.fullmatch(host)
    if is_dns_name and (name := as_name(host.partition(".")[0])):
        return section, name
    return section, as_name(cluster.name) or "upstream"


def _state_instances_and_zones(cluster: Cluster, target: Component) -> None:
    """Set the number of a cluster's endpoints if there are several, and their zones if each has one."""
    if len(cluster.hosts) < 2 or target.section == "externals":
        return
    origin = field_at(cluster.part, "load_assignment").origin
    target.state(INSTANCES, len(cluster.hosts), origin.noted("its endpoints"))
    localities = [field_at(group, "locality") for _, group in cluster.hosts]
    regions = {locality["region"].text() for locality in localities}
    zones: dict[str, int] = {}
    for locality in localities:
        zone = locality["zone"].text()
        region = locality["region"].text()
        if not zone:
            return
        name = as_name(f"{region}-{zone}" if region and len(regions) > 1 else zone)
        zones[name] = zones.get(name, 0) + 1
    for name, count in zones.items():
        target.entry("zones", name, count, origin.noted("the localities of its endpoints"))


def _state_health_check(cluster: Part, target: Component) -> None:
    """Set the target's load balancer health check from the cluster's first one."""
    for check in field_at(cluster, "health_checks").each():
        probe = target.item("health_check", "balancer", field_at(cluster, "health_checks").origin)
        for name, key in (("interval", "interval"), ("timeout", "timeout")):
            probe.state(name, duration_of(check[key]), check[key].origin)
        failures = field_at(check, "unhealthy_threshold")
        probe.state("failures", failures.integer(), failures.origin)
        return
