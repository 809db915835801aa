"""Counts the instances of a component that keep working after a loss."""

from __future__ import annotations

from collections.abc import Iterator, Set

from msgspec import Struct

from archlint.analysis.availability.domains import Domain, Topologies
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.instances import fullest_zone, greatest, placement, possible_zones, serving_nodes, zones
from archlint.analysis.replication.counts import replication_of
from archlint.analysis.technology import does, logical_stores, runs
from archlint.analysis.timing.proxies import standbys
from archlint.analysis.values import Known
from archlint.system.elements import Broker, Cache, Call, Component, Datastore, Network, stated


class ZonesDown(Struct, frozen=True):
    """The loss of these zones. Without `names`, each resource loses the zone that costs it most."""

    names: tuple[str, ...] = ()


class InstanceDown(Struct, frozen=True):
    """The loss of one instance `of` a component. Without one, each resource loses the instance that costs it most."""

    of: Component | None = None


class Outage(Struct, frozen=True):
    """The failure domains that are lost, and the further instances of each component that get no requests."""

    domains: Set[Domain]
    topologies: Topologies
    gone: tuple[tuple[Component, int], ...] = ()


type Scenario = ZonesDown | InstanceDown | Outage | None
"""What is lost. None is the healthy system."""

LARGEST_ZONE = ZonesDown()
ONE_INSTANCE = InstanceDown()


def survivors(component: Component, running: int, loss: Scenario) -> int:
    """Return how many of the component's `running` instances are left."""
    if loss is None:
        return running
    if isinstance(loss, Outage):
        return _left_in_outage(component, running, loss)
    if isinstance(loss, InstanceDown):
        return max(0, running - 1) if loss.of in (None, component) else running
    # A zone outage that names no zone means the worst one.
    if not loss.names:
        return running - fullest_zone(component, running)
    placed = placement(component, running)
    return max(0, running - sum(placed.get(zone, 0) for zone in loss.names))


def _left_in_outage(component: Component, running: int, loss: Outage) -> int:
    """Return how many instances still serve, without those in lost domains and those that get no requests."""
    gone = dict(loss.gone).get(component, 0)
    left = running - lost_instances(component, running, loss.domains, loss.topologies) - gone
    if left <= 0 and (spare := standbys(component)):  # standbys serve only if no other instance does
        total = running + spare
        left = min(running, total - lost_instances(component, total, loss.domains, loss.topologies) - gone)
    return max(0, left)


def serving_instances(component: Component, running: int, loss: Scenario = None) -> int:
    """Return the survivors that share the load, which excludes a proxy's standby and nodes that serve no reads."""
    left = survivors(component, running, loss)
    if isinstance(component, Network):
        return serving_nodes(component, left)
    return readers(component, left) if isinstance(component, Datastore | Cache) else left


def lost_instances(component: Component, count: int, lost: Set[Domain], topologies: Topologies) -> int:
    """Return how many of the component's `count` instances are in lost domains."""
    if not lost:
        return 0
    placed = placement(component, count)
    lost_count = sum(
        number for zone, number in placed.items() if not lost.isdisjoint(topologies.around(component.system, zone))
    )
    if lost_count or zones(component):
        return min(count, lost_count)
    # The component lists no zones, so count its instances in each lost domain instead.
    shares = topologies.shares(component, count)
    return min(count, sum(shares[domain].instances or 0 for domain in lost if domain in shares))


def hosts_instances(host: Component) -> bool:
    """Return whether what runs on the component runs on its instances. A control plane, store or broker hosts none."""
    return stated(host.spec, "plane") != "control" and not isinstance(host, Datastore | Cache | Broker)


def guests_of(host: Component) -> list[Component]:
    """Return the components whose instances run on the host's."""
    if not hosts_instances(host):
        return []
    return [edge.source for edge in host.incoming if edge.kind == "runs_on" and edge.source is not host]


def on_fullest_hosts(guests: int, hosts: int, lost_hosts: int) -> int:
    """Return how many of `guests` instances, spread evenly over `hosts`, run on the `lost_hosts` fullest ones."""
    per_host, rest = divmod(guests, hosts)
    return min(guests, per_host * lost_hosts + min(rest, lost_hosts))


def has_host_per_zone(guest: Component, hosts: int) -> bool:
    """Return whether the guest spans zones, and there are enough `hosts` for each of them to be in only one."""
    return 1 < len(possible_zones(guest)) <= hosts


def instances_in_zones(guest: Component, count: int, zone_count: int) -> int:
    """Return an upper bound on how many of the guest's `count` instances run in `zone_count` of its zones."""
    return zone_count * fullest_zone(guest, count)


def copies_in_zones(guest: Component, copies: int, zone_count: int) -> int:
    """Return the most of a record's `copies` that `zone_count` of the guest's zones hold."""
    return on_fullest_hosts(copies, len(possible_zones(guest)), zone_count)


def lost_shards(store: Component, lost: Set[Domain], topologies: Topologies) -> float:
    """Return the share of keys that an unreplicated store loses with some, but not all, of its nodes; else 0."""
    if not isinstance(store, Datastore | Cache) or replication_of(store).most_copies != 1 or is_asked_whole(store):
        return 0.0
    nodes = greatest(store)
    if not isinstance(nodes, Known) or not nodes.value:
        return 0.0
    # Losing a domain that holds the whole datastore is a full outage, not a partial one.
    if any(share.whole for domain, share in topologies.shares(store, nodes.value).items() if domain in lost):
        return 0.0
    lost_count = lost_instances(store, nodes.value, lost, topologies)
    return lost_count / nodes.value if lost_count < nodes.value else 0.0


def is_asked_whole(store: Component) -> bool:
    """Return whether any call to the datastore fans out to several shards and needs all their responses."""
    gathers = (call.spec.parallel > 1 and not call.spec.partial_results for call in _calls_served_by(store))
    return isinstance(store, Datastore) and any(gathers)


def readers(store: Component, nodes: int) -> int:
    """Return how many nodes serve reads when the datastore has `nodes` left.

    A replica replaces a lost primary, and the last node serves all reads.
    """
    source = _source_of_reads(store)
    primaries = int(stated(store.spec, "shards") or 1)
    if source == "any" or runs(store, "memcached"):
        return nodes
    if source == "replicas":
        replicas = nodes - primaries
        one_per_shard = min(nodes, primaries)
        return max(one_per_shard, replicas)
    return min(nodes, 1)


def _source_of_reads(store: Component) -> str | None:
    """Return which nodes answer the store's reads, such as "replicas" or "any", or None if that is unknown.

    The datastore's `reads_from` takes precedence, then a value that all reading calls share, then the technology.
    """
    if (stated_source := stated(store.spec, "reads_from")) is not None:
        return str(stated_source)
    chosen = {call.spec.reads_from for call in _calls_served_by(store) if call.may_read}
    if len(chosen) == 1 and None not in chosen:
        return str(chosen.pop())
    leaderless = does(store, "writes-on-every-node") or stated(store.spec, "replication.mode") == "multi-leader"
    return "any" if leaderless or does(store, "reads-from-every-copy") else None


def _calls_served_by(store: Component) -> Iterator[Call]:
    """Yield the calls to the store and to the logical stores on it."""
    return (call for served in (store, *logical_stores(store)) for call in calls_to(served))
