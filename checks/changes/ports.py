"""Port numbers that led to a container before a change, and lead nowhere after it."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.production.certainty import is_certain
from archlint.production.changes import Revisions
from archlint.production.containers import target_of
from archlint.production.identity import Address
from archlint.production.model import Production
from archlint.production.objects import Object
from archlint.production.parts import Part
from archlint.production.workloads import Workload

_PROBES = ("livenessProbe", "readinessProbe", "startupProbe")


class PortUse(Struct, frozen=True):
    """A use of a port: `user` sends requests to `port` of `target`, which declares the ports `offered`.

    `role` tells the uses of one user apart. `may_still_work` means that a container only stopped declaring the port.
    """

    user: Address
    role: str
    port: Part
    target: Address
    offered: tuple[Part, ...]
    may_still_work: bool = False

    @property
    def is_found(self) -> bool:
        """Return whether the target declares the port."""
        return any(port.text() == self.port.text() for port in self.offered)


def broken_ports(revisions: Revisions) -> Iterator[PortUse]:
    """Yield each use of a port number that its target declared before the change, and no longer declares."""
    # A container can listen on a port without declaring it, so only report ports that used to match.
    missing = [use for use in _port_uses(revisions.after) if _is_missing(use)]
    if not missing:
        return
    old_uses = list(_port_uses(revisions.before))
    for use in missing:
        same_uses = [old for old in old_uses if (revisions.new_address(old.user), old.role) == (use.user, use.role)]
        if same_uses and all(old.is_found for old in same_uses):
            yield replace(use, may_still_work=all(_is_only_undeclared(old, use) for old in same_uses))


def _is_only_undeclared(old: PortUse, new: PortUse) -> bool:
    """Return whether neither end moved to another port, so the container may still listen on it."""
    has_new_port = not {port.integer() for port in new.offered} <= {None, *(port.integer() for port in old.offered)}
    return new.port.text() == old.port.text() and not has_new_port


def _is_missing(use: PortUse) -> bool:
    """Return whether the use has a port number that its target certainly does not declare."""
    # KUB001 checks the ports that are given by name.
    is_known = use.port.integer() is not None and bool(use.offered) and all(map(is_certain, use.offered))
    return is_known and not use.is_found


def _port_uses(production: Production) -> Iterator[PortUse]:
    for workload in production.workloads:
        yield from _port_uses_of_probes(workload)
    for service in production.objects.of("Service"):
        yield from _port_uses_of_service(service, production)


def _port_uses_of_probes(workload: Workload) -> Iterator[PortUse]:
    if not workload.shows_all_containers:
        return
    for container in workload.containers:
        for probe in _PROBES:
            if port := container[probe].first("httpGet", "tcpSocket", "grpc")["port"]:
                role = f"{probe} of container '{container['name'].text()}'"
                yield PortUse(workload.address, role, port, workload.address, _declared_ports(workload))


def _port_uses_of_service(service: Object, production: Production) -> Iterator[PortUse]:
    workloads = production.workloads_behind(service)
    if not workloads or not all(workload.shows_all_containers for workload in workloads):
        return
    offered = tuple(port for workload in workloads for port in _declared_ports(workload))
    for port in service.spec["ports"].each():
        yield PortUse(service.address, port["name"].text() or "", target_of(port), workloads[0].address, offered)


def _declared_ports(workload: Workload) -> tuple[Part, ...]:
    """Return the numbers and names of the workload's container ports, plus any `ports` list that is unknown."""
    lists = [container["ports"] for container in workload.containers]
    known = (port[key] for ports in lists for port in ports.each() for key in ("containerPort", "name"))
    return (*known, *(ports for ports in lists if ports.is_unknown))
