"""Computes the load that the loss of cache entries sends to the store or service behind a cache."""

from __future__ import annotations

import math
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.cascades.occupancy import Demand, FullPool, occupancy
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.capacity import Capacity, ThroughputLimit
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.instances import placement, rate_of_one, scale
from archlint.analysis.load.overload.mitigations import is_bounded, refuses_excess, sheds_load
from archlint.analysis.load.overload.mitigations import readers_hold_back as readers_hold_back
from archlint.analysis.load.rate_limits import rate_limit
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.primitives.cache_entries import reads_of
from archlint.analysis.replication.counts import copies_of
from archlint.analysis.replication.failover import has_two_failovers
from archlint.analysis.replication.redundancy import redundancy
from archlint.analysis.settings.configuration import flag, named_setting
from archlint.analysis.technology import does, mode_of, runs, with_capacity
from archlint.analysis.usage.capacities import limit_shares, rate_of
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import NONE, Cache, Component, Datastore, External, Service, stated
lazy from archlint.analysis.primitives.forwarding import only_call

FLUSH = "a full flush"
ZONE_LOSS = "losing a zone"
RISKY_READ_MULTIPLE = 3.0
"""A multiple of the usual reads for which few databases have room."""

_FAILOVER_KEYS = ("AutomaticFailoverEnabled", "AutomaticFailover")
_MULTI_AZ_KEYS = ("MultiAZEnabled", "MultiAZ")


class EntryLoss(Struct, frozen=True):
    """An event, the share of the entries that it removes, and whether it certainly does."""

    event: str
    share: float
    certain: bool

    @property
    def is_usual(self) -> bool:
        """Return whether the event certainly removes the entries, and happens as often as a node fails."""
        return self.certain and self.event != ZONE_LOSS


def entry_losses(cache: Cache) -> Iterator[EntryLoss]:
    """Yield the events that remove cache entries: a flush and, if the node count is known, losing a node or zone."""
    yield EntryLoss(FLUSH, 1.0, certain=False)
    size = scale(cache)
    if isinstance(size, Unknown) or not size.value.least:
        return
    shares = {"losing a node": ("instance", 1 / size.value.least)}
    nodes = placement(cache, size.value.least)
    if len(nodes) > 1:
        shares[ZONE_LOSS] = ("zone", max(nodes.values()) / sum(nodes.values()))
    for event, (scope, share) in shares.items():
        survive = copies_survive(cache, scope, size.value.least)
        if survive is not True:
            yield EntryLoss(event, share, certain=survive is False)


def copies_survive(cache: Cache, loss: str, nodes: int) -> bool | None:
    """Return whether a copy of each entry survives the loss of an instance or a zone, or None if unset."""
    if nodes == 1 or runs(cache, "memcached"):
        return False
    replicated = _is_replicated(cache)
    automatic = _fails_over_automatically(cache)
    if replicated is False or automatic is False:
        return False
    if replicated is None or automatic is None:
        return None
    if loss != "zone":
        return True
    multi_az = named_setting(cache, *_MULTI_AZ_KEYS)
    spans_zones = multi_az is None or flag(multi_az.value) is not False
    return spans_zones and stated(cache.spec, "failover.scope") not in ("instance", "host")


def _is_replicated(cache: Cache) -> bool | None:
    """Return whether each entry has a second copy, or None if that isn't set."""
    if isinstance(copies := copies_of(cache), Known):
        return copies.value > 1
    size = redundancy(cache)
    if isinstance(size, Known) and size.value.leader:
        return True  # a failover needs a replica
    failover_setting = named_setting(cache, *_FAILOVER_KEYS, *_MULTI_AZ_KEYS)
    if stated(cache.spec, "replication.mode"):
        return True
    if failover_setting is not None and flag(failover_setting.value):
        return True
    return None


def _fails_over_automatically(cache: Cache) -> bool | None:
    """Return whether a copy takes over automatically, as declared or by its technology, or None if unknown."""
    # With both an in-region and a wider failover, the in-region one is automatic.
    if has_two_failovers(cache):
        return True
    automatic = stated(cache.spec, "failover.automatic")
    if automatic is not None:
        return automatic is True
    managed = named_setting(cache, *_FAILOVER_KEYS)
    if managed is not None:
        return flag(managed.value)
    if mode_of(cache) in ("sentinel", "cluster") and runs(cache, "redis", "valkey"):
        return True
    provided = does(cache, "replaces-its-leader") is True or does(cache, "promotes-a-replica") is True
    return True if provided else None


def serving_misses(cache: Cache, reads: Known[float] | Unknown, capacity: Capacity) -> Component | None:
    """Return the component that serves the cache's misses, or None if nothing backs the cache.

    If that is a service which passes each read on without a limit, return its datastore instead.
    """
    origin = cache.backed_by and _holder_of_read_capacity(cache.backed_by)
    if not isinstance(origin, Service):
        return origin
    if refuses_excess(origin) or readers_hold_back(cache, origin):
        return origin
    return _store_exposed_behind(origin, reads, capacity) or origin


def _store_exposed_behind(service: Service, reads: Known[float] | Unknown, capacity: Capacity) -> Datastore | None:
    """Return the datastore to which the service passes all `reads` unthrottled, if it has a known read capacity."""
    call = only_call(service, "read")
    service_limit = read_limit(service, capacity)
    store = call and call.target and _holder_of_read_capacity(call.target)
    if call is None or not isinstance(store, Datastore) or stated(store.spec, "capacity.reads") is None:
        return None
    is_service_saturated = False
    if isinstance(service_limit, Known) and isinstance(reads, Known):
        _, max_reads = service_limit.value
        is_service_saturated = max_reads < reads.value
    is_limited = is_service_saturated or is_bounded(call) or call.spec.pool not in (None, NONE)
    passes_each_read = call.spec.share == call.spec.per_request == 1 and call.spec.rate is None
    return store if passes_each_read and not is_limited else None


def _holder_of_read_capacity(store: Component) -> Component:
    """Return the store if it declares `capacity.reads`, and otherwise the server that it runs on, if any."""
    return with_capacity(store, "capacity.reads")


def read_limit(store: Component, capacity: Capacity, cold: float = 0.0) -> Known[tuple[str, float]] | Unknown | None:
    """Return (field, maximum reads per second) for a cache's origin, or None for a kind that has no such limit.

    Other than a provisioned size, a limit counts only if the `cold` reads exceed it but fit the declared capacity.
    Its basis is "default" if it rests on an assumption.
    """
    declared = _declared_read_limit(store, capacity)
    limits = [declared] if isinstance(declared, Known) else []
    fits_declared = not any(exceeds(cold, limit.value[1]) for limit in limits)
    for limit in capacity.limits_of(store):
        room = _reads_within(limit, store, capacity.load)
        if room < math.inf and (limit.is_provisioned or (fits_declared and exceeds(cold, room))):
            limits.append(Known((limit.setting, room), "derived" if limit.is_firm else "default"))
    return min(limits, key=lambda limit: limit.value[1]) if limits else declared


def further_read_limit(store: Component, capacity: Capacity, declared: float, cold: float) -> float | None:
    """Return the lowest limit on reads, besides the `declared` capacity, that the `cold` reads exceed; or None."""
    rooms = (_reads_within(limit, store, capacity.load) for limit in capacity.limits_of(store))
    # Evenly loaded shards only repeat the declared capacity.
    return min((room for room in rooms if exceeds(cold, room) and not math.isclose(room, declared)), default=None)


def _reads_within(limit: ThroughputLimit, store: Component, load: Load) -> float:
    """Return the reads per second that fit next to the other load on the limit; infinity if reads don't count."""
    cost = limit.costs.get((store, "reads")) or limit.costs.get((store, "total"))
    reads = rate_of(load.solution.handled[store], "reads" if isinstance(store, Datastore | Cache) else "total")
    used = sum(limit_shares(limit, load.solution.handled.__getitem__).values())
    return max(0.0, reads + (1 - used) / cost) if cost else math.inf


def _declared_read_limit(store: Component, capacity: Capacity) -> Known[tuple[str, float]] | Unknown | None:
    if isinstance(store, Service):
        count = capacity.most_at_peak(store)
        rate = rate_of_one(store)
        if isinstance(count, Known) and isinstance(rate, Known):
            return Known(("replicas", count.value * rate.value))
        return Unknown("services.*.capacity.per_replica", "services.*.replicas")
    if isinstance(store, External):
        rates = {"capacity.rate": stated(store.spec, "capacity.rate"), "rate_limit": rate_limit(store)}
        known = [(field, float(rate)) for field, rate in rates.items() if rate is not None]
        return Known(min(known, key=lambda limit: limit[1])) if known else Unknown("externals.*.capacity.rate")
    if isinstance(store, Datastore | Cache):
        reads = stated(store.spec, "capacity.reads")
        if reads is None:
            return Unknown("datastores.*.capacity.reads")
        return Known(("capacity.reads", float(reads) * left_for_reads(store, capacity.load)))
    return None


def left_for_reads(store: Component, load: Load) -> float:
    """Return the share of a store's `capacity.reads` that its writes leave at peak."""
    taken = load.taken_by_writes(store)
    # A store that its writes alone fill is overloaded with any cache, and LAW130 reports that.
    return 1.0 - taken if taken < 1 else 1.0


def reads_before(store: Component, misses: float, load: Load) -> tuple[float, tuple[str, ...]]:
    """Return the store's reads per second while the cache is warm; if unknown, `misses` and the missing field."""
    reads = load.reads(store) if isinstance(store, Datastore | Cache) else load.requests(store)
    return (reads.value, ()) if isinstance(reads, Known) else (misses, ("datastores.*.load.reads",))


class ColdReads(Struct, frozen=True):
    """The reads a second of a `store` while its cache is warm and while it is empty, and the most that it serves."""

    store: Component
    warm: float
    hits: float
    limit: float | None
    missing: tuple[str, ...] = ()
    """The field without which `warm` counts only the misses of this cache."""

    @property
    def cold(self) -> float:
        """Return the store's reads per second with an empty cache: its usual reads, plus all former cache hits."""
        return self.warm + self.hits

    @property
    def is_too_much(self) -> bool:
        """Return whether an empty cache overloads the store; without a limit, whether it triples its reads."""
        if self.limit is None:
            return bool(self.hits) and self.cold >= RISKY_READ_MULTIPLE * self.warm
        return exceeds(self.cold, self.limit)


def cold_reads(cache: Cache, capacity: Capacity) -> ColdReads | None:
    """Return the reads that an empty cache sends to its datastore, or None without a datastore or a load.

    If `hit_ratio` isn't set, all reads are assumed to hit while the cache is warm.
    """
    reads = reads_of(cache, capacity.load)
    store = serving_misses(cache, reads, capacity)
    if store is None or not isinstance(reads, Known):
        return None
    hits = reads.value * (1.0 if cache.spec.hit_ratio is None else cache.spec.hit_ratio)
    warm_reads, missing_fields = reads_before(store, reads.value - hits, capacity.load)
    limit = read_limit(store, capacity, warm_reads + hits)
    max_reads = None
    if isinstance(limit, Known):
        _, max_reads = limit.value
    return ColdReads(store, warm_reads, hits, max_reads, missing_fields)


def keeps_serving(cache: Cache, store: Component, capacity: float) -> bool:
    """Return whether limits or load shedding keep the origin's load within `capacity`, however many reads miss."""
    if isinstance(store, Service):
        admitted = rate_limit(store)
        if sheds_load(store) or (admitted is not None and admitted <= capacity):
            return True
    return readers_hold_back(cache, store, capacity)


def pools_of_misses(cache: Cache, lost: float, capacity: Capacity) -> Iterator[FullPool]:
    """Yield the connection pools that cache-aside readers exhaust once the share `lost` of the entries is gone."""
    store = cache.backed_by
    hit_ratio = cache.spec.hit_ratio
    load = capacity.load
    if store is None or not hit_ratio or cache.spec.strategy not in (None, "aside"):
        return
    for reader in dict.fromkeys(call.caller for call in calls_to(cache) if call.may_read):
        if all(call.spec.pool is None for call in reader.calls):
            continue
        instances = capacity.most_at_peak(reader)
        if not isinstance(reader, Service) or not isinstance(instances, Known) or not instances.value:
            continue
        warm_demand = Demand.healthy(reader, instances.value, load)
        cold_demand = warm_demand
        for read, rate in warm_demand.rates.items():
            if read.target is cache and read.may_read:
                extra_misses = rate * hit_ratio * lost
                cold_demand = cold_demand.adding((read, store), extra_misses)
        full_pools = occupancy(cold_demand).pools
        # Skip a reader whose pools are already too small with a warm cache.
        if full_pools and not occupancy(replace(warm_demand, strained=True)).pools:
            yield from full_pools
