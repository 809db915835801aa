"""Describes the entries of a cache: their memory, how often they are read, and who writes them."""

from __future__ import annotations

import math

from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.partitions.hot_keys import hottest_entry_reads
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.replication.counts import replication_of
from archlint.analysis.settings.configuration import size
from archlint.analysis.settings.protocols import HasSettings
from archlint.analysis.technology import runs
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import NONE, Cache, Call, Component, Job, stated
from archlint.system.schedules import longest_gap


def memory_of(cache: Cache, settings: HasSettings) -> float | None:
    """Return the bytes of memory that the whole cache has for entries, or None if unknown."""
    if (total := stated(cache.spec, "memory.size")) is not None:
        return float(total)
    # `maxmemory` is for one node. At best, each shard or node holds different entries.
    maxmemory = settings.setting(cache, "maxmemory")
    parts = replication_of(cache).most_nodes_per_copy
    per_node = None if maxmemory is None else size(maxmemory.value)
    return per_node * parts if per_node and parts else None


def working_set_of(cache: Cache) -> float | None:
    """Return the cache's working set in bytes: declared, or keys x entry size, or its size, or None."""
    spec = cache.spec
    used = stated(cache.spec, "memory.working_set")
    if used is None:
        used = spec.size if spec.keys is None or spec.entry_size is None else spec.keys * spec.entry_size
    return None if used is None else float(used)


def reads_of(cache: Cache, load: Load) -> Known[float] | Unknown:
    """Return the cache's peak reads per second. Load with unknown access, such as a flow's, counts as reads."""
    reads = load.reads(cache)
    requests = load.requests(cache)
    if isinstance(reads, Known) or isinstance(requests, Unknown):
        return reads
    return Known(requests.value - load.access_at_least(cache, "writes"), "derived")


def hottest_reads(cache: Cache, load: Load) -> float | None:
    """Return the reads per second of the hottest entry: as declared, or from the Zipf distribution, or None."""
    reads = reads_of(cache, load)
    return hottest_entry_reads(cache, reads.value if isinstance(reads, Known) else None)


def ttl_of(cache: Cache) -> float | None:
    """Return the seconds that an entry lives, or infinity if entries never expire, None if unset."""
    ttl = cache.spec.ttl
    # For Memcached, a TTL of 0 means that entries never expire.
    if ttl == NONE or (ttl == 0 and runs(cache, "memcached")):
        return math.inf
    return None if ttl is None else float(ttl)


def writes_to(store: Component) -> list[Call]:
    return [call for call in calls_to(store) if call.writes]


def is_kept_fresh(cache: Cache) -> bool:
    """Return whether a projection, a job or a consumer of events rewrites the entries before they expire.

    Projections and consumers only write after a change, so they only count if entries never expire.
    """
    ttl = ttl_of(cache)
    if ttl is None:
        ttl = math.inf
    if ttl == math.inf and any(edge.kind == "projection" for edge in cache.outgoing):
        return True
    readers = {call.caller for call in calls_to(cache) if call.may_read}
    for call in writes_to(cache):
        period = longest_gap(call.caller) if isinstance(call.caller, Job) else call.spec.every
        follows_events = ttl == math.inf and call.caller.consumes and call.caller not in readers
        if follows_events or (period is not None and period < ttl):
            return True
    return False
