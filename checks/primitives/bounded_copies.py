"""Checks for caches and filters that are too small, or whose data is too old."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.staleness import fallback_age
from archlint.analysis.formulas.thresholds import NEAR, at_least, round_up
from archlint.analysis.primitives.cache_entries import memory_of, working_set_of
from archlint.analysis.primitives.forwarding import readers_of, reads_for
from archlint.plugin import (
    INFO,
    WARNING,
    Cache,
    Call,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    System,
    check,
    edit,
    either,
    given,
    need,
    show,
    stated,
)
from archlint.system.naming import name_targets
from archlint.system.sections import Filter


@check("PRM113", "cache-memory-below-working-set", severity=INFO, states=("zipf",), mentions=("zipf",), harm=2, when=4)
def cache_memory_below_working_set(cache: Cache, analyses: Analyses) -> Iterator[Finding]:
    """A cache is too small for its working set, so it can't reach its declared hit ratio.

    What it finds: a cache with uniform key access (`zipf: 0`) where `memory.size` / working set is below the declared
    `hit_ratio`. The working set is `memory.working_set`, or `keys` x `entry_size`. LAW081 covers skewed access.

    Why it matters: the backing datastore gets more cache misses than it was sized for.

    At 3 AM: evictions and datastore load rise together. Add memory or make the entries smaller.

    How to fix: add enough memory to hold the working set, or size the datastore for the real miss rate.

    When it is wrong: some keys are read much more often than others. Set `zipf` to match.

    Sources: arithmetic. With uniform access, the hit ratio equals the share of keys that fit in memory.

    Risky:
        archlint: 1
        system: {name: shop}
        caches: {prices: {hit_ratio: 95%, zipf: 0, memory: {size: 4GB, working_set: 8GB}}}

    Safe:
        archlint: 1
        system: {name: shop}
        caches: {prices: {hit_ratio: 95%, zipf: 0, memory: {size: 8GB, working_set: 8GB}}}
    """
    # The bound below only holds if all keys are equally popular. LAW081 handles skewed access.
    if stated(cache.spec, "zipf") != 0:
        raise NotApplicable
    memory = memory_of(cache, analyses.measures)
    working_set = working_set_of(cache)
    size, used, hit_ratio = need(
        cache,
        "memory.size" if memory is None else Known(memory),
        "memory.working_set" if working_set is None else Known(working_set),
        "hit_ratio",
    )
    if not used or size / used >= hit_ratio:
        return
    yield Finding(
        at=cache,
        field="memory.size",
        message=(
            f"'{cache.label}' holds only {show(size, 'B')} of its {show(used, 'B')} working set, so its hit ratio is "
            f"at most {show(size / used, 'fraction')}, not the declared {show(hit_ratio, 'fraction')}"
        ),
        summary=f"'{cache.label}' can't reach its {show(hit_ratio, 'fraction')} hit ratio",
        exposure=hit_ratio * used / size if size else None,
        evidence=(
            Evidence("memory", size, "B"),
            Evidence("working set", used, "B"),
            Evidence("hit ratio", hit_ratio, "fraction"),
        ),
        formula="memory / working set >= hit ratio",
        remedy=(
            "Raise `memory.size` to "
            + edit("memory.size", round_up(used / NEAR, "B").text)
            + ", so the whole working set fits."
        ),
    )


def _serves_stale(subject: Cache | Call) -> bool:
    """Return whether a cache serves stale data on errors, or a call with `max_staleness` reads through a fallback."""
    if isinstance(subject, Call):
        return subject.spec.max_staleness is not None and any(call.has_fallback for call in reads_for(subject))
    return bool(subject.spec.on_error == "serve-stale")


@check(
    "PRM117",
    "stale-without-bound",
    severity=WARNING,
    applies=_serves_stale,
    mentions=("max_staleness",),
    harm=2,
    when=2,
)
def stale_without_bound(cache: Cache | Call, analyses: Analyses) -> Iterator[Finding]:
    """During a datastore outage, a cache serves older data than its reader can tolerate.

    What it finds: a cache with `on_error: serve-stale` whose `max_stale` is `none` or exceeds a reader's
    `max_staleness`. It also reports a cached `fallback` whose `max_age` exceeds the `max_staleness` of its call, or of
    an upstream caller that receives the data. CAP010 checks both against a flow's BoundedStaleness requirement.

    Why it matters: serving stale data works well for a short outage. After a day, though, you are selling at
    yesterday's prices.

    At 3 AM: the datastore has been down for hours, and nobody noticed because pages still load. Decide whether stale
    prices are worse than no prices.

    How to fix: set `max_stale` no higher than the strictest reader's `max_staleness`.

    When it is wrong: the reader checks the data's age itself.

    Sources: M. Nottingham, RFC 5861, "HTTP Cache-Control Extensions for Stale Content", 2010.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {checkout: {calls: [{to: prices, access: read, max_staleness: 10m}]}}
        caches: {prices: {on_error: serve-stale, max_stale: none}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {checkout: {calls: [{to: prices, access: read, max_staleness: 10m}]}}
        caches: {prices: {on_error: serve-stale, max_stale: 10m}}
    """
    if isinstance(cache, Call):
        for read in reads_for(cache):
            yield from _stale_fallback_findings(read, cache)
        return
    bound = cache.spec.max_stale
    calls = readers_of(cache)
    limited = [(float(call.spec.max_staleness), call) for call in calls if call.spec.max_staleness is not None]
    if not limited:
        raise NotApplicable
    limit, call = min(limited, key=lambda pair: pair[0])
    max_stale = need(cache, "max_stale")
    if max_stale != "none" and max_stale <= limit:
        return
    age_text = "of any age" if bound == "none" else f"up to {show(max_stale, 's')} old"
    yield Finding(
        at=cache,
        field="max_stale",
        message=(
            f"While its datastore is down, '{cache.label}' serves data {age_text}, "
            f"but '{call.caller.label}' tolerates only {show(limit, 's')} (`max_staleness`)"
        ),
        summary=f"'{cache.label}' can serve data older than {show(limit, 's')}",
        remedy="Set `max_stale` to " + edit("max_stale", show(limit, "s")) + ".",
        exposure=None if bound == "none" or not limit else max_stale / limit,
        evidence=(Evidence("accepted", limit, "s"),),
        related=(Related(call, "needs fresher data", "max_staleness"),),
    )


def _stale_fallback_findings(call: Call, reader: Call) -> Iterator[Finding]:
    """Yield a finding if the call's fallback uses cached data that is older than the reader's `max_staleness`."""
    limit = given(reader.spec.max_staleness)
    max_age, field = fallback_age(call)
    if max_age <= limit:
        return
    yield Finding(
        at=call,
        field=field,
        key="" if call is reader else reader.label,
        message=(
            f"While {name_targets(call)} is down, '{call.caller.label}' uses cached data up to "
            f"{show(max_age, 's')} old, but '{reader.caller.label}' tolerates only {show(limit, 's')} (`max_staleness`)"
        ),
        summary=f"'{call.caller.label}' can use data older than {show(limit, 's')}",
        remedy=either(
            "Set `max_age` to " + edit(field, show(limit, "s")),
            "Raise `max_staleness` if stale data is better than none",
        ),
        exposure=max_age / limit if limit else None,
        evidence=(Evidence("accepted", limit, "s"),),
        related=(Related(reader, "needs fresher data", "max_staleness"),),
    )


_ROUNDING = 1.02
"""The usual sizing formula assumes a fractional number of hashes: a real filter misses its target slightly."""


def _has_filters(system: System) -> bool:
    return bool(system.manifest.filters)


@check(
    "PRM150", "bloom-filter-undersized", severity=WARNING, applies=_has_filters, mentions=("filters",), harm=2, when=4
)
def bloom_filter_undersized(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A Bloom filter has too few bits for its keys.

    What it finds: a Bloom filter whose false positive rate, (1 - e^(-k n / m))^k, exceeds `false_positives`. Here n is
    `keys`, m is `bits` (or 8 x `memory`), and k is `hashes` (the optimal number if not set). If `keys` is not set, the
    check uses `records` from the filter's datastore (`on`). It allows up to 1.02 times the target for rounding.

    Why it matters: the filter protects a slow datastore from unnecessary lookups. A saturated filter matches almost
    every key, so those lookups reach the datastore anyway.

    At 3 AM: reads for keys that don't exist are hitting the disk. Build a larger filter, because a standard Bloom
    filter can't be resized.

    How to fix: allocate m = -n ln p / (ln 2)^2 bits, where n is the expected key count and p is the target false
    positive rate.

    When it is wrong: it isn't a Bloom filter. Set its `kind`.

    Sources: B. H. Bloom, "Space/Time Trade-offs in Hash Coding with Allowable Errors", Communications of the ACM 13(7),
    1970; A. Broder and M. Mitzenmacher, "Network Applications of Bloom Filters: A Survey", 2004.

    Risky:
        archlint: 1
        system: {name: shop}
        filters: {known-users: {kind: bloom, keys: 100M, bits: 500M, false_positives: 1%}}

    Safe:
        archlint: 1
        system: {name: shop}
        filters: {known-users: {kind: bloom, keys: 100M, bits: 1G, false_positives: 1%}}
    """
    for bloom in Filter.all_in(system):
        spec = bloom.spec
        holder = system.components.get(str(bloom.spec.on))
        keys = spec.keys or (holder and (stated(holder.spec, "records") or stated(holder.spec, "keys")))
        bits = spec.bits
        if bits is None and spec.memory is not None:
            bits = 8 * spec.memory
        if spec.kind not in (None, "bloom") or not keys or not bits or spec.false_positives is None:
            continue

        # These are the standard Bloom filter formulas. The best number of hash functions is ln 2 x bits per key.
        hashes = spec.hashes or max(1, round(bits / keys * math.log(2)))
        false_positives = (1 - math.exp(-hashes * keys / bits)) ** hashes
        if false_positives <= spec.false_positives * _ROUNDING:
            continue

        needed_bits = (
            math.ceil(-keys * math.log(spec.false_positives) / math.log(2) ** 2) if spec.false_positives else 0
        )
        best_hashes = max(1, round(needed_bits / keys * math.log(2)))
        size = "`bits` to " + edit("bits", needed_bits)
        if spec.memory is not None:
            size = "`memory` to " + edit("memory", at_least(needed_bits / 8, "B").text)
        yield Finding(
            at=bloom,
            field="bits" if spec.memory is None else "memory",
            message=(
                f"Bloom filter '{bloom.name}' has {show(bits / keys)} bits per key, so its false positive rate is "
                f"{show(false_positives, 'fraction')}, above the {show(spec.false_positives, 'fraction')} target"
            ),
            summary=f"'{bloom.name}' has {show(false_positives, 'fraction')} false positives",
            exposure=false_positives / spec.false_positives if spec.false_positives else None,
            evidence=(
                Evidence("keys", keys),
                Evidence("bits", bits),
                Evidence("hash functions", hashes),
                Evidence("false positives", false_positives, "fraction"),
            ),
            formula="(1 - e^(-k n / m))^k <= false positives",
            remedy="Set " + size + " and `hashes` to " + edit("hashes", best_hashes) + ".",
        )
