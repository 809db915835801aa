"""Computes what a component can serve while failure domains are lost, and whether overload makes it fail."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Set

from archlint.analysis.availability.domains import Domain, Topologies
from archlint.analysis.formulas.thresholds import TOLERANCE
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.instances import greatest, placement, rate_of_one, serving_nodes, shared_capacities, zones
from archlint.analysis.load.overload.mitigations import refuses_excess
from archlint.analysis.load.rate_limits import is_per_instance, rate_limit
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.propagation import Amount
from archlint.analysis.replication.counts import replication_of
from archlint.analysis.technology import does, logical_stores, runs
from archlint.analysis.timing.proxies import standbys
from archlint.analysis.values import Known
from archlint.records import dataclass
from archlint.system.elements import Cache, Call, Component, Datastore, External, Network, Service, Topic, stated


@dataclass(frozen=True, slots=True)
class Use:
    """The load and the capacity of a component, per second. `left` is its working instances, if known.

    `taken` is the share of a store that other kinds of access use. `capacity` is what they leave.
    """

    load: float
    capacity: float
    left: int | None = None
    taken: float = 0.0

    @property
    def total_share(self) -> float:
        """Return the share of the whole component that all kinds of access use."""
        return self.taken + self.share * (1 - self.taken) if self.capacity else self.share

    @property
    def share(self) -> float:
        """Return the utilisation, load / capacity. It is infinite for a load without capacity."""
        return self.load / self.capacity if self.capacity else float("inf") if self.load else 0.0


def use_of(
    component: Component, load: Amount, lost: Set[Domain], topologies: Topologies | None, left: int | None = None
) -> Use | None:
    """Return the component's load and capacity while the domains are lost, or None if the capacity is unknown.

    `topologies` are needed only if domains are lost. `left` gives the number of working instances, if that is not
    simply all outside the lost domains.
    """
    if isinstance(component, Service):
        rate, most = rate_of_one(component), greatest(component)
        if not isinstance(rate, Known) or not isinstance(most, Known):
            return _use_by_rate_limit(component, load)
        if left is None:
            left = most.value if topologies is None else replicas_left(component, most.value, lost, topologies)
        return Use(load.total.value, left * rate.value, left)
    if isinstance(component, Topic):
        broker_rate = stated(component.broker.spec, "capacity.rate")  # even if its other topics are idle
        return Use(load.total.value, float(broker_rate)) if broker_rate else None
    share = 1.0 if topologies is None else _share_left(component, lost, topologies, left)
    if isinstance(component, Datastore | Cache):
        return _store_use(component, load, share)
    return _use_by_rate_limit(component, load, share) if isinstance(component, External | Network) else None


def _share_left(component: Component, lost: Set[Domain], topologies: Topologies, left: int | None) -> float:
    """Return the share that is left of a network's nodes, or of the nodes that answer a store's reads.

    If no node is left the result is 1, because the component then counts as down instead.
    """
    nodes = greatest(component) if lost or left is not None else None
    if not isinstance(nodes, Known) or not nodes.value:
        return 1.0
    count = nodes.value
    left = count - lost_instances(component, count, lost, topologies) if left is None else left
    if isinstance(component, Network):
        return serving_nodes(component, left) / serving_nodes(component) or 1.0
    return readers(component, left) / readers(component, count) or 1.0


def readers(store: Component, nodes: int) -> int:
    """Return how many of this many nodes of the store answer reads.

    A replica replaces a lost primary, and the last node answers alone.
    """
    source, primaries = _source_of_reads(store), int(stated(store.spec, "shards") or 1)
    if source == "any" or runs(store, "memcached"):
        return nodes
    return max(min(nodes, primaries), nodes - primaries) if source == "replicas" else min(nodes, 1)


def _source_of_reads(store: Component) -> str | None:
    """Return which nodes answer the store's reads, such as "replicas" or "any", or None if that is unknown.

    The store's `reads_from` counts, or else what all reading calls state, or else the technology.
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


def use_at_peak(component: Component, load: Load) -> Use | None:
    """Return the component's peak load and capacity while all is well, or None if either is unknown.

    Also return None for a pure consumer, because its messages can wait.
    """
    usual = load.solution.handled.get(component)
    if usual is None or not usual.total.value or (isinstance(component, Service) and load.only_consumes(component)):
        return None
    return use_of(component, usual, frozenset(), None)


def _use_by_rate_limit(component: Component, load: Amount, share_left: float = 1.0) -> Use | None:
    """Return the load against the smaller of the component's rate limit and `capacity.rate`, or None."""
    admitted = (rate_limit(component) or 0.0) * (share_left if is_per_instance(component) else 1.0)
    limits = (admitted, (stated(component.spec, "capacity.rate") or 0.0) * share_left)
    return Use(load.total.value, min(filter(None, limits))) if any(limits) else None


def _store_use(store: Component, load: Amount, share_left: float) -> Use | None:
    """Return the use of the store's fullest capacity, or None if unknown."""
    uses = (use_of_capacities(store, load, fields, share_left) for fields in shared_capacities(store))
    return max(filter(None, uses), key=lambda use: use.total_share, default=None)


def use_of_capacities(store: Component, load: Amount, fields: Collection[str], share_left: float = 1.0) -> Use | None:
    """Return the load and capacity for the kind of access that uses most of these shared fields, or None if unknown.

    The other kinds take their share of that capacity. Calls that state no `access` count as the cheaper kind.
    """
    reads = (stated(store.spec, "capacity.reads") or 0.0) * share_left
    writes = stated(store.spec, "capacity.writes") or 0.0
    kinds = (
        ("capacity.reads", load.reads.value, reads),
        ("capacity.writes", load.writes.value, writes),
        ("capacity.writes" if writes > reads else "capacity.reads", without_access(load), reads and max(reads, writes)),
    )
    parts = [(value, float(capacity)) for field, value, capacity in kinds if field in fields and value and capacity]
    if not parts:
        return None
    busy = sum(value / capacity for value, capacity in parts)
    value, capacity = max(parts, key=lambda pair: pair[0] / pair[1])
    rest = busy - value / capacity
    return Use(value, max(0.0, capacity * (1.0 - rest)), taken=rest)


def without_access(load: Amount) -> float:
    """Return the requests a second that are known neither as reads nor as writes."""
    rest = load.total.value - load.reads.value - load.writes.value
    return rest if rest > TOLERANCE * load.total.value else 0.0


def replicas_left(service: Component, count: int, lost: Set[Domain], topologies: Topologies, gone: int = 0) -> int:
    """Return how many of `count` replicas serve, without those in lost domains and `gone` further ones.

    Standbys serve only if no other replica does.
    """
    left = count - lost_instances(service, count, lost, topologies) - gone
    if left <= 0 and (standby_count := standbys(service)):
        left = min(
            count, count + standby_count - lost_instances(service, count + standby_count, lost, topologies) - gone
        )
    return max(0, left)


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
    shares = topologies.shares(component, count)
    return min(count, sum(shares[domain].instances or 0 for domain in lost if domain in shares))


def lost_shards(store: Component, lost: Set[Domain], topologies: Topologies) -> float:
    """Return the share of keys that an unreplicated store loses with some, but not all, of its nodes; else 0."""
    if not isinstance(store, Datastore | Cache) or replication_of(store).most_copies != 1 or is_asked_whole(store):
        return 0.0
    nodes = greatest(store)
    if not isinstance(nodes, Known) or not nodes.value:
        return 0.0
    if any(share.whole for domain, share in topologies.shares(store, nodes.value).items() if domain in lost):
        return 0.0
    lost_count = lost_instances(store, nodes.value, lost, topologies)
    return lost_count / nodes.value if lost_count < nodes.value else 0.0


def is_asked_whole(store: Component) -> bool:
    """Return whether a request to the store needs the answers of several shards at once."""
    gathers = (call.spec.parallel > 1 and not call.spec.partial_results for call in _calls_served_by(store))
    return isinstance(store, Datastore) and any(gathers)


def serves_under_overload(component: Component) -> bool:
    """Return whether the overloaded component answers what it can and refuses the rest, instead of failing."""
    return isinstance(component, External | Network) or refuses_excess(component)
