"""Computes what the loss of one host takes from the components that run on it.

Instances are spread evenly, the fullest host is the one that fails, and nothing is moved, as in `impact`.
"""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.replication.redundancy import redundancy
from archlint.analysis.timing.proxies import standbys
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.node_pools import nodes_at_peak
from archlint.analysis.usage.resources import Shortage, shortages
from archlint.analysis.usage.survivors import (
    Outage,
    has_host_per_zone,
    hosts_instances,
    instances_in_zones,
    on_fullest_hosts,
)
from archlint.analysis.values import Known
from archlint.system.elements import Component, Job


class HostLoss(Struct, frozen=True):
    """The loss of one of the `nodes` of `host`, under a `guest` with `count` instances at peak.

    `between` has the instance counts of the hosts in between, such as virtual machines, the outermost first.
    """

    guest: Component
    count: int
    host: Component
    nodes: int
    between: tuple[int, ...] = ()

    @property
    def lost(self) -> int:
        """Return how many of the guest's instances fail."""
        lost = 1
        hosts = self.nodes
        for guests in (*self.between, self.count):
            lost = on_fullest_hosts(guests, hosts, lost)
            hosts = guests
        if has_host_per_zone(self.guest, self.nodes):
            return min(lost, instances_in_zones(self.guest, self.count, 1))
        return lost

    @property
    def left(self) -> int:
        return self.count - self.lost

    @property
    def nodes_to_separate(self) -> int:
        """Return the node count at which no two instances share a node of this host."""
        return (*self.between, self.count)[0]

    def shortages(self, healthy: list[Usage], analyses: Analyses) -> list[Shortage]:
        """Return those of the guest's resources that the loss overloads."""
        outage = Outage(frozenset(), analyses.single_failures.losses.topologies, ((self.guest, self.lost),))
        return shortages(healthy, analyses.load, outage)


def host_losses(guest: Component, analyses: Analyses) -> Iterator[HostLoss]:
    """Yield the loss of one node of each host that the guest runs on, directly or indirectly.

    A host with a single node is left out, because it is a single point of failure whatever runs on it.
    """
    count = analyses.capacity.most_at_peak(guest)
    if not isinstance(count, Known) or not count.value or isinstance(guest, Job):  # a lost job starts again
        return
    to_visit: list[tuple[Component, tuple[int, ...]]] = [(guest, ())]
    seen = {guest}
    for inner, between in to_visit:
        hosts = (host for edge in inner.outgoing if edge.kind == "runs_on" for host in edge.targets)
        for host in filter(hosts_instances, hosts):
            nodes = nodes_at_peak(host, analyses.capacity)
            if nodes > 1 and host not in seen:
                seen.add(host)
                to_visit.append((host, (nodes, *between)))
                yield HostLoss(guest, count.value, host, nodes, between)


def shared_host_losses(guest: Component, analyses: Analyses) -> list[HostLoss]:
    """Return the host losses that take more instances than the loss of one instance, or of one inner host, does."""
    losses = host_losses(guest, analyses)
    return [loss for loss in losses if loss.lost > replace(loss, nodes=loss.nodes_to_separate).lost]


def is_stopped_by(loss: HostLoss) -> bool:
    """Return whether the guest keeps fewer instances than it needs to serve at all."""
    members = redundancy(loss.guest)
    needed = members.value.needed if isinstance(members, Known) else 1
    return loss.left + standbys(loss.guest) < needed
