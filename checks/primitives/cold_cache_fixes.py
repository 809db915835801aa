"""The fix for a store that an empty cache overloads."""

from __future__ import annotations

import math
from collections.abc import Sequence

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, at_least, round_up
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.overload.breakers import FEW
from archlint.analysis.load.overload.mitigations import calls_of_misses
from archlint.analysis.primitives.cold_caches import further_read_limit, left_for_reads
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.timing.usual_times import usual_time
from archlint.checks.fixes.alternatives import advise_higher_limit, as_manual_step, quoted_on_each, with_edits_of
from archlint.checks.fixes.bulkhead_sizes import places_for_bursts
from archlint.checks.fixes.replica_counts import edit_instances
from archlint.common.phrases import listed, listed_names
from archlint.fix import joined, manual_step, quoted_item
from archlint.plugin import Cache, Call, Component, External, Known, Remedy, Service, edit, either, show, stated
from archlint.system.naming import name_element

_USUAL_READ_TIME = 0.01
"""The seconds that a read is assumed to take, if the store declares no latency."""
_MAX_NAMED = 3


def cold_cache_remedy(
    cache: Cache, store: Component, field: str, capacity: float, cold_reads: float, analyses: Analyses
) -> Remedy:
    """Return the advice to limit the misses, or to give the store the capacity for an empty cache."""
    if field in ("capacity.reads", "capacity.rate", "rate_limit", "replicas"):
        enough = _edit_capacity(store, capacity, cold_reads / left_for_reads(store, analyses.load))
        more_capacity = f"Raise the capacity of '{store.label}' to " + enough
        further_limit = further_read_limit(store, analyses.capacity, capacity, cold_reads)
        if further_limit is None:
            more_capacity += ", enough to handle an empty cache"
        else:  # a hot key's shard or a quota may still be full
            reason = f"its reads have another limit of {show(further_limit, '/s')}, which `archlint headroom` shows"
            more_capacity = as_manual_step(more_capacity + f". Then check again, because {reason}")
            capacity = min(capacity, further_limit)
    else:
        more_capacity = advise_higher_limit(store, field, capacity, cold_reads)
    limit = (
        f"Allow each calling instance only a few concurrent reads from '{store.label}' and reject the rest, "
        f"so '{store.label}' stays up while '{cache.label}' warms up"
    )
    if calls := calls_of_misses(cache, store):
        names = listed([name_element(call) for call in calls], most=_MAX_NAMED)
        bulkhead = _bulkhead([call.caller for call in calls], store, capacity, analyses)
        return either(f"{limit} (" + quoted_on_each(bulkhead, calls) + f" on {names})", more_capacity)
    # No declared call carries the misses, so the bulkhead needs a new one.
    reads = [call for call in calls_to(cache) if call.may_read and isinstance(call.caller, Service)]
    if not reads or store is not cache.backed_by or cache.spec.hit_ratio is None:
        return either(more_capacity)
    addition = _advise_call_for_misses(reads, store, 1 - cache.spec.hit_ratio, capacity, analyses)
    return either(f"{limit}. To declare this, add " + addition, more_capacity)


def _advise_call_for_misses(
    reads: list[Call], store: Component, miss_ratio: float, capacity: float, analyses: Analyses
) -> Remedy:
    """Return "<call> to the calls of <readers>", where the call sends cache misses to the store through a bulkhead."""
    bulkhead = _bulkhead([read.caller for read in reads], store, capacity, analyses)
    readers_by_call: dict[str, dict[Component, None]] = {}
    for read in reads:
        # The call must be made by the same requests as the misses, or it would add to the store's load.
        causes = ", ".join(restriction_of(read))
        restriction = f"in: [{causes}], " if causes else ""
        share = show(miss_ratio * read.spec.share, "fraction")
        call = f"{{to: {store.name}, {restriction}access: read, share: {share}, {bulkhead}}}"
        readers_by_call.setdefault(call, {})[read.caller] = None
    additions = []
    for call, readers in readers_by_call.items():
        names = listed_names((reader.label for reader in readers), most=_MAX_NAMED)
        edits = (quoted_item("calls", call, reader) for reader in readers)
        additions.append(with_edits_of(f"`{call}`", edits) + f" to the calls of {names}")
    return joined(", and ", additions)


def _edit_capacity(store: Component, capacity: float, needed: float) -> Remedy:
    """Return the needed rate as a part of a sentence, with the edit of the field that gives today's `capacity`."""
    rate = round_up(needed / NEAR, "/s")
    if stated(store.spec, "capacity.reads"):
        return edit("capacity.reads", rate.text, store) + " (`capacity.reads`)"
    if isinstance(store, External) and isinstance(stated(store.spec, "rate_limit"), float):
        return edit("rate_limit", rate.text, store) + " (`rate_limit`)"
    replicas = stated(store.spec, "replicas")
    if isinstance(store, Service) and isinstance(replicas, int) and capacity:
        count = int(at_least(replicas * rate.value / capacity).value)
        return f"{rate.text} (" + edit_instances(store, "replicas", count, "replicas") + ")"
    return manual_step(rate.text)


def _bulkhead(readers: Sequence[Component], store: Component, capacity: float, analyses: Analyses) -> str:
    """Return a `bulkhead` field sized so that all reader instances together use about the store's capacity."""
    counts = (analyses.capacity.most_at_peak(reader) for reader in dict.fromkeys(readers))
    instances = sum(max(1, count.value) if isinstance(count, Known) else 1 for count in counts)
    mean_reads_in_flight = capacity / instances * (usual_time(store) or _USUAL_READ_TIME)
    workers = min(stated(reader.spec, "capacity.concurrency") or math.inf for reader in readers)
    # A bulkhead that is as large as the worker count limits nothing.
    tolerated_workers = FEW * workers
    size = max(1, min(places_for_bursts(mean_reads_in_flight), tolerated_workers))
    return f"bulkhead: {{max_concurrent: {int(size)}}}"
