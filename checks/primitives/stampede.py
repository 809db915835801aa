"""Many requests that rebuild the same expired cache entry at once."""

from __future__ import annotations

import math
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_most, exceeds
from archlint.analysis.primitives.cache_entries import hottest_reads, is_kept_fresh, reads_of, ttl_of
from archlint.analysis.settings.configuration import flag, named_setting
from archlint.analysis.technology import does
from archlint.analysis.timing.usual_times import usual_time
from archlint.plugin import (
    WARNING,
    Cache,
    Clear,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Trait,
    Unknown,
    check,
    either,
    quoted_edit,
    show,
    stated,
)

_COALESCING_SETTINGS = ("ProxyCacheLock", "CollapsedForwarding")
"""Settings of nginx and Squid that let one request fetch an entry."""


def _rebuilds_entries(cache: Cache) -> bool:
    """Return whether the cache has a backing store, or names none and declares a `regeneration` time."""
    return cache.backed_by is not None or (cache.spec.backed_by is None and cache.spec.regeneration is not None)


@check(
    "PRM111",
    "stampede-unprotected",
    severity=WARNING,
    applies=_rebuilds_entries,
    harm=2,
    when=2,
    traits=(Trait.PRACTICE,),
)
def stampede_unprotected(cache: Cache, analyses: Analyses) -> Iterator[Finding]:
    """When a cache entry expires, many requests rebuild it at once (a cache stampede).

    What it finds: a cache without `stampede_protection` whose hottest entry is read more than once during a rebuild
    (`hottest_key` x `regeneration` above 1). Each of those reads misses and starts its own rebuild. The two values can
    also be derived from `zipf`, `keys` and the datastore's latency. If they are unknown, the check just reports the
    missing protection.

    Nothing is reported if entries never expire, a job refreshes them before they expire, or the technology coalesces
    requests by default, as most CDNs do.

    Why it matters: each expiry sends a burst of identical queries to the datastore. As it slows down, rebuilds take
    longer and more requests pile on, until no rebuild finishes.

    At 3 AM: the datastore runs the same query hundreds of times at once, every time the TTL expires. Write the entry
    manually with a long TTL, then limit rebuilds to one request at a time.

    How to fix: rebuild the entry in a single request while the others wait (`coalescing` or `lock`). Or refresh it
    before it expires (`early-refresh`), or serve the stale value during the rebuild (`stale-while-revalidate`).

    When it is wrong: a job writes the hottest entry, so requests never rebuild it. Add that job to the manifest.

    Sources: R. Nishtala et al., "Scaling Memcache at Facebook", NSDI 2013 (leases); A. Vattani, F. Chierichetti, K.
    Lowenstein, "Optimal Probabilistic Cache Stampede Prevention", VLDB 8(8), 2015.

    Risky:
        archlint: 1
        system: {name: shop}
        caches:
          prices: {backed_by: prices-db, ttl: 1m, hottest_key: 200/s, regeneration: 50ms, stampede_protection: none}
        datastores:
          prices-db: {}

    Safe:
        archlint: 1
        system: {name: shop}
        caches:
          prices: {backed_by: prices-db, ttl: 1m, hottest_key: 200/s, regeneration: 5ms, stampede_protection: none}
        datastores:
          prices-db: {}
    """
    protection = stated(cache.spec, "stampede_protection")
    if protection not in (None, "none") or (protection is None and _coalesces_requests(cache)):
        return
    if not _loses_entries(cache):
        raise NotApplicable

    rate: Any = hottest_reads(cache, analyses.load)
    time = stated(cache.spec, "regeneration")
    if time is None and rate is not None and cache.backed_by is not None:
        time = usual_time(cache.backed_by)
    if rate is None and time is not None and _is_seldom_read(cache, time, analyses):
        return

    is_quantified = rate is not None and time is not None
    if is_quantified:
        concurrent_rebuilds = rate * time
        if not exceeds(concurrent_rebuilds, 1.0):
            return
    elif rate == 0:
        return
    elif protection is None and (rate is not None or time is not None):
        # One of the two numbers is known, so ask for the other.
        raise Unknown(*(name for name, value in (("hottest_key", rate), ("regeneration", time)) if value is None))

    summary = f"cache stampede risk on '{cache.label}'"
    event = f"When the hottest entry in '{cache.label}' expires,"
    if is_quantified:
        count = show(rate * time, "requests")
        message = (
            f"{event} {count} rebuild it at once ({show(rate, '/s')} x {show(time, 's')}), causing a cache stampede"
        )
        summary = f"{summary} ({count})"
    else:
        message = f"{event} every request that misses can rebuild it at the same time, causing a cache stampede"
    yield Finding(
        at=cache,
        field="stampede_protection",
        message=message,
        summary=summary,
        unstated="" if protection or is_quantified else "stampede_protection",
        question=not protection and not is_quantified,
        exposure=rate * time if is_quantified else None,
        evidence=(
            (
                Evidence("reads of the hottest key", rate, "/s"),
                Evidence("time to rebuild an entry", time, "s"),
                Evidence("rebuilds at once", rate * time),
            )
            if is_quantified
            else ()
        ),
        formula="concurrent rebuilds = read rate of the hottest key x rebuild time" if is_quantified else "",
        clears=tuple(_clears(rate, time)) if is_quantified else (),
        remedy=either(
            "Coalesce requests so only one rebuilds the entry (" + quoted_edit("stampede_protection: coalescing") + ")",
            "Refresh the entry before it expires (" + quoted_edit("stampede_protection: early-refresh") + ")",
        ),
        related=(Related(cache.backed_by, "serves each rebuild"),) if cache.backed_by is not None else (),
    )


def _loses_entries(cache: Cache) -> bool:
    """Return whether entries of the cache expire or are removed, so that requests must rebuild them."""
    never_expires = ttl_of(cache) == math.inf
    never_invalidates = cache.spec.invalidation in (None, "none")
    updates_in_place = cache.spec.strategy in ("write-through", "write-back")
    if never_expires and (never_invalidates or updates_in_place):
        return False
    return cache.spec.invalidation == "explicit" or not is_kept_fresh(cache)


def _is_seldom_read(cache: Cache, time: float, analyses: Analyses) -> bool:
    """Return whether the whole cache gets at most one read during the `time` that a rebuild takes."""
    # No key is read more often than all keys together.
    reads = reads_of(cache, analyses.load)
    return isinstance(reads, Known) and not exceeds(reads.value * time, 1.0)


def _coalesces_requests(cache: Cache) -> bool:
    """Return whether the technology joins simultaneous requests for one entry, by default or by a setting."""
    lock = named_setting(cache, *_COALESCING_SETTINGS)
    return does(cache, "collapses-requests") is True or (lock is not None and flag(lock.value) is True)


def _clears(rate: float, time: float) -> Iterator[Clear]:
    """Yield the changes that each end a stampede: a faster rebuild, fewer reads of the hottest key, or coalescing."""
    rebuild_time = at_most(1 / rate, "s")
    read_rate = at_most(1 / time, "/s")
    yield Clear("regeneration", rebuild_time.value, rebuild_time.text, WARNING)
    yield Clear("hottest_key", read_rate.value, read_rate.text, WARNING)
    yield Clear("stampede_protection", "coalescing", "coalescing", WARNING)
