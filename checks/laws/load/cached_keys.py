"""Keys of caches: the hit ratio that a cache can reach, and the node that holds the hottest key."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.skew import (
    entries_for_hit_ratio,
    lru_hit_ratio,
    reads_for_ttl_hit_ratio,
    share_of_top,
    ttl_hit_ratio,
)
from archlint.analysis.formulas.thresholds import NEAR, Threshold, at_least, at_most, exceeds, round_up
from archlint.analysis.load.partition_keys import key_of
from archlint.analysis.load.partitions.hot_keys import NEAR_CACHE, SPLIT, follows, hottest_entry_reads
from archlint.analysis.load.plausibility import EffectiveValue, HottestShare, believe
from archlint.analysis.protections.ceilings import NEAR_CACHE_LEAVES_TOO_MUCH
from archlint.analysis.replication.counts import UNSHARDED_MODES, replication_of
from archlint.analysis.settings.configuration import size as size_in
from archlint.analysis.technology import behaves, mode_of, runs, with_capacity
from archlint.checks.fixes.split_keys import copies_of_entry
from archlint.common.phrases import upper_first
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Cache,
    Clear,
    Component,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Rise,
    Trait,
    Unknown,
    check,
    edit,
    either,
    given,
    need,
    show,
    stated,
)
from archlint.system.elements import AbsentOperand

_MODES_WITHOUT_SHARDS = (*UNSHARDED_MODES, "standalone", "single", "serverless")
_FEWEST_NODES_WITH_SHARDS = 4
"""Two shards with two replicas each."""
_EACH_NODE_IS_A_SHARD = "keys are sharded across all nodes. If not, set `shards`, or a `mode` such as `sentinel`"

ACCURACY = 0.01
"""Error of Che's approximation, as a hit ratio."""


@check("LAW081", "cache-cannot-reach-hit-ratio", severity=WARNING, needs=("zipf", "keys", "hit_ratio"), harm=2, when=4)
def cache_cannot_reach_hit_ratio(cache: Cache, analyses: Analyses) -> Iterator[Finding]:
    """A cache is too small for its hit ratio, so more reads reach the datastore.

    What it finds: A declared `hit_ratio` that the cache can't reach if reads follow the declared Zipf distribution over
    `keys`. A shortfall of more than one percentage point is a warning. Two things limit the hit ratio:

    - Memory: the cache holds `memory.size` / `entry_size` entries. It evicts the least recently used entry (Che's
      approximation), or the least frequently used if `settings` says so. `entry_size` defaults to `memory.working_set`
      / `keys`.
    - Expiry: an entry serves only the reads that arrive within its `ttl`.

    Nothing is reported if the cache has `measured` values, because the hit ratio is then treated as measured.

    Why it matters: The datastore behind a cache is sized for cache misses. A hit ratio of 90% instead of 97% more than
    triples them.

    At 3 AM: The cache is up, full and constantly evicting, and the datastore behind it is overloaded. Add memory to the
    cache, or shed reads.

    How to fix: Add memory, make entries smaller, or cache less data. Raise the TTL, and invalidate entries when their
    source changes. Or size the datastore for the hit ratio that the cache can reach.

    When it is wrong: Reads of the same key come in bursts, which gives a higher hit ratio than the independent reads
    that the check assumes.

    Sources: H. Che, Y. Tung and Z. Wang, "Hierarchical web caching systems: modeling, design and experimental results",
    IEEE Journal on Selected Areas in Communications 20(7), 2002; C. Fricker, P. Robert and J. Roberts, "A versatile and
    accurate approximation for LRU cache performance", ITC 24, 2012.

    Risky:
        archlint: 1
        system: {name: shop}
        caches:
          prices: {keys: 1M, zipf: 0.8, entry_size: 1kB, memory: {size: 100MB}, hit_ratio: 90%}

    Safe:
        archlint: 1
        system: {name: shop}
        caches:
          prices: {keys: 1M, zipf: 0.8, entry_size: 1kB, memory: {size: 800MB}, hit_ratio: 90%}
    """
    if stated(cache.spec, "measured") not in (None, NONE):
        return
    keys, exponent, claimed = need(cache, "keys", "zipf", "hit_ratio")
    if not keys:
        raise NotApplicable
    by_ttl = _hit_ratio_by_ttl(cache, analyses)
    ttl_finding = None
    ttl_ratio = 1.0
    if by_ttl is not None:
        ttl_ratio, reads, ttl = by_ttl
        if exceeds(claimed - ACCURACY, ttl_ratio):
            ttl_finding = _short_ttl_finding(cache, keys, exponent, claimed, ttl_ratio, reads, ttl)
    try:
        reached, memory_finding = _hit_ratio_by_memory(cache, keys, exponent, claimed, analyses)
    except AbsentOperand:
        raise  # a kind of `NotApplicable` that means a bug in this check, so it must not be swallowed below
    except Unknown, NotApplicable:
        if ttl_finding is None:
            raise
        reached, memory_finding = 1.0, None
    # Report the lower of the two hit ratios, because it determines the load on the backing datastore.
    is_ttl_tighter = ttl_finding is not None and ttl_ratio <= reached
    finding = ttl_finding if is_ttl_tighter else memory_finding
    if finding:
        yield finding


def _hit_ratio_by_memory(
    cache: Cache, keys: float, exponent: float, claimed: float, analyses: Analyses
) -> tuple[float, Finding | None]:
    """Return the hit ratio that the memory allows, and a finding if that is below the `claimed` one."""
    working_set = stated(cache.spec, "memory.working_set")
    entry_size = Known(working_set / keys) if working_set and cache.spec.entry_size is None else "entry_size"
    # `need` takes a derived value as it is, and reads a field that is given by name.
    size, memory = need(cache, entry_size, _configured_memory(cache, analyses) or "memory.size")
    if not size:
        raise NotApplicable
    entries = memory / size
    by_frequency = _uses_lfu_eviction(cache)
    hit_ratio_of = share_of_top if by_frequency else lru_hit_ratio  # LFU keeps the most popular keys
    reached = hit_ratio_of(entries, keys, exponent)
    if not exceeds(claimed - ACCURACY, reached):
        return reached, None
    needed_entries = entries_for_hit_ratio(claimed - ACCURACY, keys, exponent)
    ratio = at_most(reached + ACCURACY, "fraction")
    return reached, Finding(
        at=cache,
        field="memory.size",
        summary=f"memory caps the '{cache.label}' hit ratio at {show(reached, 'fraction')}",
        message=(
            f"'{cache.label}' has room for {show(entries)} of the {show(keys, 'keys')}, so its hit ratio can only "
            f"reach {show(reached, 'fraction')}, not the declared {show(claimed, 'fraction')}"
        ),
        exposure=(1 - reached) / (1 - claimed) if claimed < 1 else None,
        evidence=(
            Evidence("keys", keys),
            Evidence("Zipf exponent", exponent),
            Evidence("entries", entries),
            Evidence("hit ratio that it can reach", reached, "fraction"),
            Evidence("hit ratio stated", claimed, "fraction"),
        ),
        formula="sum(1 - exp(-p T)) = entries; hit ratio = sum(p (1 - exp(-p T))), p by Zipf",
        clears=(
            *(() if by_frequency else (_memory_size_clear(needed_entries * size),)),
            Clear("hit_ratio", ratio.value, ratio.text, WARNING),
        ),
        remedy=either(
            "Raise `memory.size` to " + edit("memory.size", round_up(needed_entries * size, "B").text),
            "Size the backing datastore for a hit ratio of "
            + edit("hit_ratio", show(reached, "fraction"))
            + " (`hit_ratio`)",
        ),
    )


def _configured_memory(cache: Cache, analyses: Analyses) -> Known[float] | None:
    """Return the cache's total memory from its `maxmemory` setting, or None if unknown or `memory.size` is set."""
    # `maxmemory` is per node. At best, each shard or node holds different entries.
    maxmemory = analyses.measures.setting(cache, "maxmemory")
    node_count = replication_of(cache).most_nodes_per_copy
    if mode_of(cache) != "cluster" and (node_count is None or mode_of(cache) == "sentinel"):
        # Sentinel has a single primary. Assume the same for any other non-cluster of unknown size.
        node_count = 1
    memory_per_node = None if maxmemory is None else size_in(maxmemory.value)
    if not memory_per_node or not node_count or stated(cache.spec, "memory.size") is not None:
        return None
    return Known(memory_per_node * node_count, "derived")


def _uses_lfu_eviction(cache: Cache) -> bool:
    """Return whether the cache evicts the least frequently used entry, as `allkeys-lfu` of Redis does."""
    return any("lfu" in str(value).lower() for value in (cache.spec.settings or {}).values())


def _hit_ratio_by_ttl(cache: Cache, analyses: Analyses) -> tuple[float, float, float] | None:
    """Return the hit ratio that the time to live allows, the reads per second and the time to live.

    Return None if they are not known, or if entries are refreshed or written through, and so live longer.
    """
    ttl = stated(cache.spec, "ttl")
    reads = _read_rate(cache, analyses)
    is_refreshed = stated(cache.spec, "stampede_protection") in ("early-refresh", "stale-while-revalidate")
    is_written = stated(cache.spec, "strategy") in ("write-through", "write-back")
    if not isinstance(ttl, float | int) or isinstance(reads, Unknown) or is_refreshed or is_written:
        return None
    keys = given(cache.spec.keys)
    exponent = given(cache.spec.zipf)
    return ttl_hit_ratio(reads.value * ttl, keys, exponent), reads.value, float(ttl)


def _short_ttl_finding(
    cache: Cache, keys: float, exponent: float, claimed: float, reached: float, reads: float, ttl: float
) -> Finding:
    """Return the finding that entries expire too early for the `claimed` hit ratio."""
    needed_reads = reads_for_ttl_hit_ratio(claimed - ACCURACY, keys, exponent)
    longer_ttl = at_least(needed_reads / reads, "s") if reads and needed_reads < math.inf else None
    ratio = at_most(reached + ACCURACY, "fraction")
    keep_longer = (
        "Raise `ttl` to " + edit("ttl", round_up(longer_ttl.value, "s").text)
        if longer_ttl
        else "Keep entries for longer"
    )
    return Finding(
        at=cache,
        field="ttl",
        summary=f"the TTL caps the '{cache.label}' hit ratio at {show(reached, 'fraction')}",
        message=(
            f"Entries in '{cache.label}' expire after {show(ttl, 's')}. With {show(reads * ttl, 'reads')} across "
            f"{show(keys, 'keys')} in that time, the hit ratio can only reach {show(reached, 'fraction')}, not the "
            f"declared {show(claimed, 'fraction')}"
        ),
        exposure=(1 - reached) / (1 - claimed) if claimed < 1 else None,
        evidence=(
            Evidence("keys", keys),
            Evidence("Zipf exponent", exponent),
            Evidence("reads in the time to live", reads * ttl),
            Evidence("hit ratio that it can reach", reached, "fraction"),
            Evidence("hit ratio stated", claimed, "fraction"),
        ),
        formula="hit ratio = sum(p x / (1 + x)), x = p x reads per TTL, p by Zipf",
        clears=(
            *((Clear("ttl", longer_ttl.value, longer_ttl.text, WARNING),) if longer_ttl is not None else ()),
            Clear("hit_ratio", ratio.value, ratio.text, WARNING),
        ),
        remedy=either(
            keep_longer + ". To keep entries fresh, invalidate them when the data changes (`invalidation`)",
            "Size the backing datastore for a hit ratio of "
            + edit("hit_ratio", show(reached, "fraction"))
            + " (`hit_ratio`)",
        ),
    )


def _memory_size_clear(size: float) -> Clear:
    threshold: Threshold = at_least(size, "B")
    return Clear("memory.size", threshold.value, threshold.text, WARNING)


@check(
    "LAW083",
    "hot-key-on-one-node",
    severity=WARNING,
    core=True,
    mentions=("hottest_key", "keys", "zipf", "is-a-cdn"),
    harm=3,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.PARTITION_LOAD, Trait.READ_LIMIT, Trait.FAILS_REQUESTS),
    rises=(Rise(4, INFO, WARNING),),
)
def hot_key_on_one_node(cache: Cache, analyses: Analyses) -> Iterator[Finding]:
    """One hot key overloads the cache node that holds it.

    What it finds: A key that gets more reads than one node can serve. The key's rate is `hottest_key`, or reads / H(n,
    s), where H is the generalised harmonic number, n is `keys` and s is `zipf`. A declared `surge` or `burst`
    multiplies it. Node capacity is `capacity.reads` divided by the number of shards or primary nodes.

    In a cluster of any size, each key lives on one node. `replication` alone doesn't mean that every node holds all
    keys, but `shards: 1` or a `mode` such as `sentinel` does. CDNs aren't reported, because each edge keeps its own
    copy.

    Why it matters: A cluster is sized by its total capacity, but all reads of one popular item, configuration key or
    feature flag go to a single node.

    At 3 AM: One cache node is saturated while the others are idle, and every key on that node is slow. Duplicate the
    hot key under several names, or cache it in the callers for a second.

    How to fix: Cache the hottest keys locally in the callers (a near cache). A one-second TTL is enough. Or store each
    hot key under several names and read one at random.

    When it is wrong: Replicas also serve reads for the key.

    Sources: Nishtala and others, "Scaling Memcache at Facebook", NSDI 2013, section 3 (hot keys and replicated pools);
    Breslau and others, "Web caching and Zipf-like distributions: evidence and implications", INFOCOM 1999.

    Risky:
        archlint: 1
        system: {name: shop}
        caches:
          sessions: {nodes: 6, hottest_key: 30k/s, capacity: {reads: 120k/s}}

    Safe:
        archlint: 1
        system: {name: shop}
        caches:
          sessions: {nodes: 6, hottest_key: 10k/s, capacity: {reads: 120k/s}}
    """
    if behaves(cache, "is-a-cdn"):
        return
    is_spread_by_pattern = follows(cache, NEAR_CACHE | SPLIT)
    server = with_capacity(cache)
    is_sharded = (stated(server.spec, "shards") or 1) > 1 or runs(server, "memcached")
    if not is_sharded and mode_of(server) in _MODES_WITHOUT_SHARDS:
        raise NotApplicable  # every node holds every key
    rate = _hottest_key_rate(cache, analyses)
    if isinstance(rate, Unknown) and not _states_key_distribution(cache):
        raise NotApplicable

    hottest, nodes, capacity = _hot_key_inputs(cache, server, rate, analyses)
    node_capacity = capacity / nodes
    plausible_rate = EffectiveValue(hottest) if is_spread_by_pattern else _possible_rate(cache, hottest, analyses)
    hottest = plausible_rate.value
    surge, surge_name = analyses.surges.highest(cache)
    if not exceeds(hottest * surge, node_capacity):
        return
    if is_spread_by_pattern and cache.spec.hottest_key is None:
        raise Unknown("hottest_key")  # the distribution is that of the readers, before the pattern spreads it

    needed_capacity = at_least(hottest * surge * nodes, "/s")
    excess = hottest * surge / (NEAR * node_capacity) if node_capacity else 2.0
    shortfall = NEAR_CACHE_LEAVES_TOO_MUCH.shortfall() if is_spread_by_pattern else plausible_rate.shortfall
    reason = "" if shortfall is None else f". {upper_first(shortfall.reason)}"
    surge_note = ""
    if not exceeds(hottest, node_capacity):
        hottest *= surge
        surge_note = f" in a {surge_name}"
    place = f"it lives on 1 of {show(nodes, 'nodes')}, and that node" if nodes > 1 else "the whole cache"
    yield Finding(
        at=cache,
        field="hottest_key",
        summary=f"a hot key overloads one '{cache.label}' node ({show(hottest, '/s')})",
        message=(
            f"The hottest key in '{cache.label}' is read at {show(hottest, '/s')}{surge_note}, but {place} can serve "
            f"only {show(node_capacity, '/s')}{reason}"
        ),
        exposure=hottest / node_capacity if node_capacity else None,
        evidence=(
            Evidence("reads of the hottest key", hottest, "/s"),
            Evidence("nodes", nodes),
            Evidence("reads that one node answers", node_capacity, "/s"),
        ),
        formula="hottest key read rate <= capacity.reads / nodes",
        assumes=_EACH_NODE_IS_A_SHARD if _nodes_that_may_be_shards(cache) else "",
        clears=(Clear("capacity.reads", needed_capacity.value, needed_capacity.text, WARNING),)
        if server is cache
        else (),
        remedy=copies_of_entry(cache, excess),
    )


def _hot_key_inputs(
    cache: Cache, server: Component, rate: Known[float] | Unknown, analyses: Analyses
) -> tuple[float, int, float]:
    """Return the hottest key's read rate, the number of primary nodes, and their total read capacity.

    Raise `Unknown` if one is missing, and `NotApplicable` for a single node unless the key alone overloads it.
    """
    read_capacity = stated(server.spec, "capacity.reads")
    node_count = _primary_node_count(cache)
    exceeds_whole_cache = False
    if read_capacity is not None and exceeds(cache.spec.hottest_key or 0.0, read_capacity):
        # If the known reads exceed that capacity too, LAW130 reports it.
        reads = analyses.load.access_at_least(cache, "reads") + analyses.load.use_without_access(cache) * read_capacity
        exceeds_whole_cache = not exceeds(reads, read_capacity)
    if exceeds_whole_cache and isinstance(node_count, Unknown):
        node_count = Known(1)  # the key is too much for any node count

    hottest, nodes, capacity = need(
        cache, rate, node_count, "capacity.reads" if read_capacity is None else Known(read_capacity)
    )
    if nodes <= 1 and not exceeds_whole_cache:
        raise NotApplicable
    return hottest, nodes, capacity


def _possible_rate(cache: Cache, hottest: float, analyses: Analyses) -> EffectiveValue:
    """Return the hottest key's read rate, raised if it is impossibly low for the total reads and the key count."""
    reads = _read_rate(cache, analyses)
    if isinstance(reads, Unknown) or not reads.value:
        return EffectiveValue(hottest)
    keys = cache.spec.keys and cache.spec.keys * key_of(cache).split.value
    share = hottest / reads.value
    plausible_share = believe(HottestShare(share, keys, None))
    if plausible_share.value == share:
        return EffectiveValue(hottest)
    return plausible_share._replace(value=plausible_share.value * reads.value)


def _states_key_distribution(cache: Cache) -> bool:
    """Return whether the cache sets `keys` or `zipf`."""
    return stated(cache.spec, "zipf") is not None or stated(cache.spec, "keys") is not None


def _hottest_key_rate(cache: Cache, analyses: Analyses) -> Known[float] | Unknown:
    reads = _read_rate(cache, analyses)
    rate = hottest_entry_reads(cache, reads.value if isinstance(reads, Known) else None)
    if rate is None:
        return Unknown("hottest_key")
    return Known(rate, "derived") if cache.spec.hottest_key is None else Known(rate)


def _primary_node_count(cache: Cache) -> Known[int] | Unknown:
    """Return how many nodes the keys are sharded across, not counting replicas."""
    nodes = replication_of(cache).most_nodes_per_copy
    if nodes is None:
        return Unknown("nodes")
    return Known(_nodes_that_may_be_shards(cache) or math.ceil(nodes))


def _nodes_that_may_be_shards(cache: Cache) -> int | None:
    """Return the node count if the manifest doesn't say whether the nodes are shards or replicas, otherwise None."""
    replication = replication_of(cache)
    if replication.shards or replication.copies_field != "nodes" or not isinstance(replication.nodes, Known):
        return None
    return replication.nodes.value if replication.nodes.value >= _FEWEST_NODES_WITH_SHARDS else None


def _read_rate(cache: Cache, analyses: Analyses) -> Known[float] | Unknown:
    """Return the cache's reads per second. A call without `access` counts as a read."""
    reads = analyses.load.reads(cache)
    requests = analyses.load.requests(cache)
    if isinstance(reads, Known) or isinstance(requests, Unknown):
        return reads
    return Known(requests.value - analyses.load.access_at_least(cache, "writes"), "derived")
