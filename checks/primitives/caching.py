"""Caches that serve outdated data, or whose loss overloads what they protect."""

from __future__ import annotations

import math

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.overload.mitigations import refuses_excess
from archlint.analysis.primitives.cache_entries import is_kept_fresh, reads_of, ttl_of, writes_to
from archlint.analysis.primitives.cold_caches import (
    FLUSH,
    ColdReads,
    EntryLoss,
    cold_reads,
    entry_losses,
    further_read_limit,
    keeps_serving,
    left_for_reads,
    read_limit,
    serving_misses,
)
from archlint.analysis.primitives.joint_writes import keeps_objects
from archlint.checks.primitives.cold_pools import full_pools
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Cache,
    Clear,
    Component,
    Datastore,
    Evidence,
    External,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Rise,
    Trait,
    Unknown,
    check,
    either,
    given,
    need,
    quoted_edit,
    show,
    stated,
)
lazy from archlint.checks.primitives.cold_cache_fixes import cold_cache_remedy

WRITES_GO_THROUGH = frozenset({"write-through", "write-back"})


def _may_have_a_source(cache: Cache) -> bool:
    """Return whether the cache does not set `backed_by: none`."""
    return bool(cache.spec.backed_by != "none")


@check(
    "PRM110",
    "cache-without-invalidation-or-ttl",
    severity=WARNING,
    applies=_may_have_a_source,
    harm=2,
    when=4,
    traits=(Trait.PRACTICE,),
)
def cache_without_invalidation_or_ttl(cache: Cache, analyses: Analyses) -> Iterator[Finding]:
    """A cache can serve stale data forever.

    What it finds: a cache with no `ttl` (or a TTL of 0 in Memcached) and no `invalidation`. Writing through the cache
    (`strategy: write-through` or `write-back`) counts as invalidation.

    Nothing is reported if the cache has no backing datastore (`backed_by: none`), the datastore is read-only
    (`load.writes: 0/s`), or a projection, job or event consumer writes the entries.

    Why it matters: a stale entry remains until memory runs out or someone restarts the cache. Even with invalidation,
    some invalidation messages get lost. A TTL limits how long stale data is served.

    At 3 AM: one customer sees last month's price, and nobody can reproduce it. Deleting that key helps only that
    customer. Delete entries in small batches, and watch the datastore's read load while the cache refills.

    How to fix: set `ttl` to the longest time you can tolerate stale data, and add `ttl_jitter`. If updates need to
    appear sooner, add invalidation.

    When it is wrong: entries never change, because the key contains a version or a hash of the content.

    Sources: R. Nishtala et al., "Scaling Memcache at Facebook", NSDI 2013. M. Brinkley and J. Chhabra, "Caching
    challenges and strategies", Amazon Builders' Library, 2019.

    Risky:
        archlint: 1
        system: {name: shop}
        caches:
          prices: {backed_by: prices-db, ttl: none, invalidation: none}
        datastores:
          prices-db: {}

    Safe:
        archlint: 1
        system: {name: shop}
        caches:
          prices: {backed_by: prices-db, ttl: 10m, invalidation: none}
        datastores:
          prices-db: {}
    """
    spec = cache.spec
    if ttl_of(cache) not in (None, math.inf) or spec.invalidation in ("explicit", "commit-log"):
        return
    if spec.strategy in WRITES_GO_THROUGH or (spec.ttl is None and spec.invalidation == "ttl"):
        return
    if cache.backed_by is not None and stated(cache.backed_by.spec, "load.writes") == 0:
        return
    if is_kept_fresh(cache):
        return

    source_changes = cache.backed_by is not None and bool(
        writes_to(cache.backed_by) or stated(cache.backed_by.spec, "load.writes")
    )
    unstated = ""
    if spec.ttl is None:
        unstated = "ttl"
    elif spec.invalidation is None:
        unstated = "invalidation"
    problem = (
        "declares no TTL or invalidation, so entries may stay cached after the source data changes"
        if unstated
        else "has no TTL or invalidation, so entries stay cached after the source data changes"
    )
    is_question = False
    if unstated:
        # Entries that are declared never to expire certainly go stale if their source changes and nobody updates them.
        is_certainly_stale = spec.ttl is not None and source_changes and not writes_to(cache)
        is_question = not is_certainly_stale
    yield Finding(
        at=cache,
        field="ttl",
        message=f"'{cache.label}' {problem}",
        summary=f"'{cache.label}' may serve stale data forever",
        unstated=unstated,
        question=is_question,
        remedy=either(
            "Set the TTL to the longest time users can tolerate stale data, such as " + quoted_edit("ttl: 5m"),
            "Invalidate entries when their data changes (" + quoted_edit("invalidation: explicit") + ")",
        ),
    )


def _has_backing_store(cache: Cache) -> bool:
    return cache.backed_by is not None


@check(
    "PRM112",
    "cold-cache-overloads-store",
    severity=ERROR,
    applies=_has_backing_store,
    harm=3,
    when=2,
    traits=(Trait.GROWS_WITH_LOAD, Trait.MASKED_BY_NEIGHBOURS, Trait.DELAYS_WORK),
    rises=(Rise(10, INFO, ERROR), Rise(10, WARNING, ERROR)),
)
def cold_cache_overloads_store(cache: Cache, analyses: Analyses) -> Iterator[Finding]:
    """A cold cache overloads the database or service behind it.

    What it finds: a datastore that can't handle its peak reads after the cache loses a node, loses a zone or is fully
    flushed. Every lost cache hit becomes a datastore read. Writes still use their share of the capacity, as in LAW130.

    - Error: losing one cache node pushes reads above the datastore's `capacity.reads` or provisioned read units, and no
      replica has the lost entries.
    - Warning: as above, but the manifest doesn't say whether the entries are replicated.
    - Warning: only a zone failure or a full flush overloads the datastore.
    - Warning: the reads exceed a default quota, or the limit of a hot key's shard.
    - Warning: the datastore rejects excess load. A full flush isn't reported in this case, because the datastore keeps
      serving while the cache refills.
    - Info: the cache warms up so quickly that excess reads wait at most one second (excess x `warmup` / 2 / capacity).
      Warmup takes at least as long as the datastore needs to read the lost `keys`.
    - Info: an important database doesn't declare its capacity, and an empty cache at least triples its reads.

    The same applies to the connection `pool` that a service uses for cache misses. Its capacity is connections / `hold`
    reads per second.

    Entries survive a node failure if they have at least two replicas and automatic failover, whether declared or built
    into the technology. They survive a zone failure if the failover works across zones. `coalescing` doesn't help,
    because it only merges misses for the same key.

    Nothing is reported if the service behind the cache rejects excess load, all readers call the datastore with a
    `bulkhead` or `adaptive_concurrency`, or their circuit breaker or load shedding is `proven`. An untested breaker or
    load shedding at the reader doesn't count, here or in `archlint impact`, because it acts once the datastore is slow.

    Why it matters: with a 95% hit ratio, losing the cache sends the datastore 20 times its normal reads, so it responds
    slowly or not at all. Failed reads don't refill the cache, so the overload outlasts the original fault.

    At 3 AM: a cache node was replaced, and minutes later the datastore is overloaded and isn't recovering. Throttle
    traffic to what the datastore can handle, then ramp it up as the hit ratio rises.

    How to fix: size the datastore to survive a cache node failure, replicate the cache across zones, warm new nodes
    before they take traffic, or limit reads to the datastore.

    When it is wrong: the lost entries are not read again, or something outside the manifest limits the reads.

    Sources: R. Nishtala et al., "Scaling Memcache at Facebook", NSDI 2013. N. Bronson et al., "Metastable Failures
    in Distributed Systems", HotOS 2021. L. Huang et al., "Metastable Failures in the Wild", OSDI 2022.

    Risky:
        archlint: 1
        system: {name: shop}
        caches:
          prices: {backed_by: prices-db, nodes: 3, replication: none, hit_ratio: 95%, load: {reads: 2000/s}}
        datastores:
          prices-db: {load: {reads: 100/s}, capacity: {reads: 500/s}}

    Safe:
        archlint: 1
        system: {name: shop}
        caches:
          prices: {backed_by: prices-db, nodes: 3, replication: none, hit_ratio: 95%, load: {reads: 2000/s}}
        datastores:
          prices-db: {load: {reads: 100/s}, capacity: {reads: 3000/s}}
    """
    cache_reads = reads_of(cache, analyses.load)
    store = serving_misses(cache, cache_reads, analyses.capacity)
    if store is None:
        raise NotApplicable
    pool_findings = list(full_pools(cache, analyses))
    yield from pool_findings

    # If known, the value is (the field that limits reads, reads per second).
    cold = cold_reads(cache, analyses.capacity)
    store_limit = read_limit(store, analyses.capacity, cold.cold if cold else 0.0)
    if pool_findings and not isinstance(store_limit, Known):
        return
    if store_limit is None:
        raise NotApplicable
    if isinstance(store_limit, Known):
        _, max_reads = store_limit.value
        if keeps_serving(cache, store, max_reads):
            return

    is_throttled = refuses_excess(store) and not isinstance(store, External)
    # With the hit ratio or the capacity missing, report what is known. `need` then asks for the missing value.
    if isinstance(cache_reads, Known) and not is_throttled:
        if isinstance(store_limit, Unknown):
            yield from _findings_without_capacity(cache, store, analyses)
        elif cache.spec.hit_ratio is None:
            yield from _findings_without_hit_ratio(cache, store, *store_limit.value, cache_reads.value, analyses)
    _, _, (field, capacity) = need(cache, cache_reads, "hit_ratio", store_limit)
    is_assumed = isinstance(store_limit, Known) and store_limit.basis == "default"
    for finding in _entry_loss_findings(cache, store, field, capacity, analyses, is_throttled=is_throttled):
        yield replace(finding, severity=WARNING) if is_assumed and finding.severity == ERROR else finding


def _entry_loss_findings(
    cache: Cache, store: Component, field: str, capacity: float, analyses: Analyses, *, is_throttled: bool
) -> Iterator[Finding]:
    """Yield a finding for the most certain loss of cache entries that takes the store's reads above `capacity`.

    `field` sets that capacity. If the misses are throttled, a full flush isn't considered.
    """
    reads = given(cold_reads(cache, analyses.capacity))
    warm_reads = reads.warm
    hits = reads.hits
    losses = [loss for loss in entry_losses(cache) if not (is_throttled and loss.event == FLUSH)]
    overloading = [loss for loss in losses if exceeds(warm_reads + hits * loss.share, capacity)]
    if overloading:
        worst = max(overloading, key=lambda loss: (loss.certain, loss.event != FLUSH, loss.share))
        finding = _overload_finding(cache, field, capacity, worst, reads, analyses, is_throttled=is_throttled)
        yield replace(finding, remedy=cold_cache_remedy(cache, store, field, capacity, warm_reads + hits, analyses))
    elif reads.missing:
        raise Unknown(*reads.missing)


def _findings_without_hit_ratio(
    cache: Cache, store: Component, field: str, capacity: float, reads: float, analyses: Analyses
) -> Iterator[Finding]:
    """Yield a finding if the reads of the cache exceed the store's capacity. An empty cache passes all reads on."""
    if reads > capacity:
        yield Finding(
            at=store,
            field=field,
            severity=WARNING,
            message=(
                f"'{store.label}' can serve reads at {show(capacity, '/s')}, "
                f"but {FLUSH} of '{cache.label}' raises reads to at least {show(reads, '/s')}"
            ),
            summary=_overload_summary(store, reads, capacity),
            exposure=reads / capacity if capacity else None,
            evidence=(Evidence("cache reads at peak", reads, "/s"), Evidence("capacity", capacity, "/s")),
            formula="datastore reads after >= cache reads at peak",
            remedy=cold_cache_remedy(cache, store, field, capacity, reads, analyses),
            related=(Related(cache, "this cache loses entries", field="nodes"),),
            key=cache.name,
        )


def _findings_without_capacity(cache: Cache, store: Component, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if an empty cache at least triples the reads of a database whose capacity is unknown."""
    if not isinstance(store, Datastore) or keeps_objects(store) or not analyses.promises.matters(store):
        return
    reads = given(cold_reads(cache, analyses.capacity))
    if cache.spec.hit_ratio is None or not reads.is_too_much:
        return
    base = reads.warm
    hits = reads.hits
    cold = show(reads.cold, "/s")
    yield Finding(
        at=store,
        field="capacity.reads",
        severity=INFO,
        message=(
            f"Reads on '{store.label}' rise from {show(base, '/s')} to {cold} when '{cache.label}' is empty, "
            f"and '{store.label}' doesn't declare its read capacity"
        ),
        summary=f"'{store.label}' reads reach {cold} if '{cache.label}' is empty",
        evidence=(Evidence("store reads before", base, "/s"), Evidence("hits at peak", hits, "/s")),
        formula="datastore reads after = reads before + cache hits at peak",
        remedy=f"Load-test '{store.label}' to find its read capacity, and record the result in `capacity.reads`.",
        related=(Related(cache, "this cache loses entries", field="hit_ratio"),),
        key=cache.name,
    )


def _overload_summary(store: Component, reads: float, capacity: float) -> str:
    return f"cold cache may overload '{store.label}' ({show(reads, '/s')} vs {show(capacity, '/s')})"


def _overload_finding(
    cache: Cache,
    field: str,
    capacity: float,
    loss: EntryLoss,
    cold: ColdReads,
    analyses: Analyses,
    *,
    is_throttled: bool,
) -> Finding:
    """Return the finding for a store that gets more reads than it can serve when the cache loses entries."""
    store = cold.store
    warm_reads = cold.warm
    hits = cold.hits
    read_share = left_for_reads(store, analyses.load)
    next_to_writes = " alongside its writes" if read_share < 1 else ""
    reads = warm_reads + hits * loss.share
    keys = cache.spec.keys
    entries = "all cache entries" if loss.share == 1 else f"{show(loss.share, 'fraction')} of cache entries"
    is_certain = loss.certain or loss.event == FLUSH

    time_to_reload_keys = keys * loss.share / capacity if keys and capacity else 0.0
    warming = max(time_to_reload_keys, cache.spec.warmup or 0.0)
    refill = f". Warming the cache takes at least {show(warming, 's')}" if warming else ""

    is_brief = cache.spec.warmup is not None and _is_brief_overload(reads, capacity, warming)
    if is_brief:
        severity = INFO
    elif loss.is_usual and not is_throttled:
        severity = ERROR
    else:
        severity = WARNING
    is_capacity_enough = further_read_limit(store, analyses.capacity, capacity, cold.cold) is None
    clears = tuple(_clears(field, loss, reads / read_share, cold.cold / read_share))
    return Finding(
        at=store,
        field=field,
        severity=severity,
        message=(
            f"'{store.label}' can serve reads at {show(capacity, '/s')}{next_to_writes}, but {loss.event} of "
            f"'{cache.label}' raises reads to {show(reads, '/s')} ({entries} lost){refill}"
        ),
        also_assumes=() if is_certain else (f"'{cache.label}' has no replicas, since none are declared",),
        summary=_overload_summary(store, reads, capacity),
        exposure=reads / capacity if capacity else None,
        evidence=(
            Evidence("store reads before", warm_reads, "/s"),
            Evidence("hits at peak", hits, "/s"),
            Evidence("entries lost", loss.share, "fraction"),
            Evidence("store reads after", reads, "/s"),
            Evidence("capacity", capacity, "/s"),
        ),
        formula="datastore reads after = reads before + cache hits at peak x share of entries lost",
        clears=clears if is_capacity_enough and not is_brief else (),
        related=(Related(cache, "this cache loses entries", field="nodes"),),
        key=cache.name,
    )


def _is_brief_overload(reads: float, capacity: float, warming_seconds: float) -> bool:
    """Return whether the store serves its backlog within a second. The excess falls evenly while the cache warms."""
    backlog = (reads - capacity) * warming_seconds / 2
    return backlog <= capacity


def _clears(field: str, loss: EntryLoss, reads_after_loss: float, reads_after_flush: float) -> Iterator[Clear]:
    """Yield the values of `capacity.reads` that clear the finding.

    Capacity for the loss clears the error. Capacity for a full flush also clears the warning.
    """
    if field != "capacity.reads":
        return
    amounts = {ERROR: reads_after_loss, WARNING: reads_after_flush} if loss.is_usual else {WARNING: reads_after_flush}
    for severity, amount in amounts.items():
        needed = math.ceil(amount - 1e-9)
        yield Clear(field, needed, f"{needed}/s", severity)
