"""Finds the hottest key of a component among its own key, those of its indexes, and those of the topics before it."""

from __future__ import annotations

from typing import Any

from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.consumers import consumers, is_read_in_sequence, pace_of_key
from archlint.analysis.load.instances import replication_factor
from archlint.analysis.load.key_names import may_be_same_key
from archlint.analysis.load.partition_keys import OWN_KEY, HotKey, Key, key_of, keys_of, splits_by_range
from archlint.analysis.load.partitions.keyed_messages import share_from_topic, topics_with_key
from archlint.analysis.load.partitions.rising_keys import place_with_most_writes, value_with_most_writes
from archlint.analysis.load.plausibility import CacheInFront, KeyOfMessages, Split, believe, states_order
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.protections.ceilings import OTHER_KEY, SPLIT_TOO_SMALL
from archlint.analysis.protections.model import Shortfall
from archlint.analysis.requests.links import caches_in_front_of, passes_writes_on
from archlint.analysis.requests.links import is_cached as is_cached
from archlint.analysis.technology import behaves, does, mode_of, runs, served_at
from archlint.analysis.values import Known
from archlint.common.phrases import listed_names
from archlint.system.elements import NONE, Cache, Component, Datastore, Element, Topic, patterns_of, stated
lazy from archlint.analysis.formulas.skew import hottest_share

SPLIT = frozenset(
    {"hot-key-splitting", "key-salting", "key-splitting", "salt", "salting", "sharded-counter", "write-sharding"}
)
"""Patterns that spread a key over several partitions."""

_FEWEST_SHARDS = 3
"""A cluster of Redis needs this many primaries. Each usually has one replica."""

NEAR_CACHE = frozenset({"client-side-caching", "hot-key-replication", "near-cache", "request-coalescing"})
"""Patterns that keep most reads of a hot key from its node: they keep it in the callers, or copy it to other nodes."""


def hot_key(component: Component, *, of_writes: bool = True) -> HotKey | None:
    """Return the component's hottest key, for any technology; None if nothing declares how keys are spread.

    With `of_writes`, growing keys and secondary indexes count too. All writes of a period have the same date. If keys
    are kept in order, those that only grow end in one partition. Each write also goes to the secondary indexes, and
    their hottest partition slows it down.
    """
    keys = list(filter(None, _hot_keys(component, of_writes).values()))
    hottest = max(keys, key=lambda hot: hot.share, default=None)
    if hottest is None or not hottest.assumes:
        return hottest
    # Without the assumption, a different key may be the hottest.
    return hottest._replace(stated_share=max(hot.stated_share for hot in keys))


def cooler_write_keys(component: Component) -> list[HotKey]:
    """Return the known hot values of the table and its indexes, except the `hot_key`. Each has its own partition."""
    if len(keys_of(component)) == 1:
        return []
    keys = sorted(filter(None, _hot_keys(component, of_writes=True).values()), key=lambda hot: -hot.share)
    return keys[1:]


def with_hottest_share(component: Component, share: float, *, of_writes: bool) -> HotKey:
    """Return the hottest value of the component's own key if `hottest` were this share."""
    key = key_of(component)
    parts = key.split.value
    hot = HotKey(share / parts, parts=parts, stated_share=share / parts)
    inherited = _with_skew_of_topics(hot, key, component) if of_writes else None
    return inherited or hot


def hot_value_of_writes(store: Component) -> HotKey | None:
    """Return the value of the store's own partition key that gets the most writes, or None."""
    key = key_of(store)
    return _with_skew_of_topics(value_with_most_writes(key), key, store)


def rising_keys(store: Component) -> list[HotKey]:
    """Return the keys that send their writes to the end of one range, the hottest first."""
    rising = [key for key in keys_of(store).values() if key.rises and key.is_in_order]
    hot = (_hot_keys(store, of_writes=True)[key.field] for key in rising)
    return sorted(filter(None, hot), key=lambda key: -key.share)


def hottest_entry_reads(cache: Component, reads: float | None) -> float | None:
    """Return the reads per second on one copy of a cache's hottest entry, declared or from `zipf`, or None."""
    rate = stated(cache.spec, "hottest_key")
    keys = stated(cache.spec, "keys")
    exponent = stated(cache.spec, "zipf")
    if rate is None and keys and exponent is not None and reads is not None:
        rate = reads * hottest_share(keys, exponent)
    return None if rate is None else float(rate) / key_of(cache).split.value


def is_spread_by_key(element: Element) -> bool:
    """Return whether a key may decide where a request goes: not with `key: none`, nor with a total order."""
    return bool(stated(element.spec, "key") != NONE and stated(element.spec, "ordering") != "total")


def keys_of_unknown_spread(component: Component, *, of_writes: bool) -> list[str]:
    """Return the fields of the keys whose hottest share is unknown or only a lower bound."""
    return [field for field, hot in _hot_keys(component, of_writes).items() if hot is None or hot.is_least]


def lacks_name_of_key(component: Component) -> bool:
    """Return whether a key sets `grows` and `hottest`, but lacks the name needed to check that they are consistent."""
    key = key_of(component)
    is_growing = key.grows == "each-period" or (key.rises and key.is_in_order)
    return is_growing and key.states_hottest and key.name is None


def _hot_keys(component: Component, of_writes: bool) -> dict[str, HotKey | None]:
    """Return the hot share of the partition key and, for writes, of each index key, by field; None if unknown."""
    if not of_writes:
        return {OWN_KEY: key_of(component).of_accesses()}
    return {field: _hot_key_of_writes(key, component) for field, key in keys_of(component).items()}


def _hot_key_of_writes(key: Key, component: Component) -> HotKey | None:
    """Return the key's hottest value with its share of all writes. A sparse index gets only some of them."""
    hot = _with_skew_of_topics(place_with_most_writes(key), key, component)
    indexed_share = key.share_of_writes
    if hot is None or indexed_share is None:
        return hot
    # The only value of a sparse index has a known share, not a lower bound.
    stated_by = "share" if hot.stated_by == "cardinality" and not hot.is_least else hot.stated_by
    return hot._replace(
        share=hot.share * indexed_share, stated_share=hot.stated_share * indexed_share, stated_by=stated_by
    )


def _with_skew_of_topics(hot: HotKey | None, key: Key, component: Component) -> HotKey | None:
    """Return `hot`, or a hotter value inherited from an upstream topic that is partitioned by the same key."""
    name = key.name
    if name is None or not isinstance(component, Datastore | Topic):
        return hot
    stated_share = 0.0 if hot is None else hot.stated_share
    for topic in topics_with_key(component, name):
        share_of_writes = share_from_topic(component, topic)
        if not share_of_writes:
            continue  # many topics may have a key of this name, and few send their messages here
        in_topic = place_with_most_writes(key_of(topic))
        if in_topic is None or in_topic.is_least:
            continue
        # Compare unsplit shares, because salting the topic's key doesn't split this component's key.
        carried = KeyOfMessages(
            share=0.0 if hot is None else hot.share * hot.parts,
            name=name,
            topic=topic.label,
            in_topic=in_topic.share * in_topic.parts,
            of_writes=share_of_writes,
        )
        effective_share = believe(carried)
        is_hotter_in_topic = effective_share.shortfall is not None
        if is_hotter_in_topic:
            hot = key.after_split(effective_share, stated_by="name")
            hot = hot._replace(
                assumes=f"each message is written with its '{name}' as the key", stated_share=stated_share
            )
    return hot


def shortfalls_of_key(component: Component, key: HotKey | None) -> list[Shortfall]:
    """Return why a key saturates its partition despite its declared share, split and patterns."""
    shortfalls = [] if key is None else list(key.shortfalls)
    if key is not None and key.parts > 1:
        shortfalls.append(SPLIT_TOO_SMALL.shortfall(parts=f"{key.parts:,.0f}"))
    if _is_split_by_pattern(component):
        split = believe(Split(parts=None, keeps_order=states_order(component.spec)))
        if split.shortfall is not None:
            shortfalls.append(split.shortfall)
    return shortfalls


def shortfall_of_name(topic: Component) -> Shortfall | None:
    """Return a shortfall if a topic's `partition_key` describes a key that none of its publishers uses."""
    if not isinstance(topic, Topic) or hot_key(topic) is None:
        return None
    described = stated(topic.spec, "partition_key.name")
    published_keys = dict.fromkeys(publish.spec.key or topic.spec.key or NONE for publish in topic.publishers)
    if not described or not published_keys:
        return None
    if NONE in published_keys:
        return None
    for key in published_keys:
        if may_be_same_key(described, key):
            return None
    return OTHER_KEY.shortfall(described=described, used=listed_names(published_keys, "or"))


def shortfall_of_cache(store: Component, load: Load, *, of_reads: bool) -> Shortfall | None:
    """Return why the caches in front of a datastore don't absorb enough reads or writes, or None if none apply."""
    access = "reads" if of_reads else "writes"
    caches = caches_in_front_of(store)
    if not of_reads:
        caches = [cache for cache in caches if passes_writes_on(cache) and load.access_at_least(cache, access)]
    if not caches:
        return None
    cache = max(caches, key=lambda cache: load.access_at_least(cache, access))
    through_caches = sum(load.access_at_least(cache, access) for cache in caches)
    direct_rates = (load.of_call_at_least(call) for call in calls_to(store) if call.reads)
    direct = sum(rate.value for rate in direct_rates if isinstance(rate, Known))
    share_through_caches = through_caches / (through_caches + direct) if direct else 1.0
    return believe(CacheInFront(cache.label, of_reads, share_through_caches, cache.spec.hit_ratio or 0.0)).shortfall


def partitions_of(component: Component) -> int | None:
    """Return the number of partitions or shards, or None. A logical store without any has those of its server."""
    count = stated(component.spec, "partitions" if isinstance(component, Topic) else "shards")
    if count is None and (server := served_at(component)) is not component:
        component = server
        count = stated(server.spec, "shards")
    if count is None and isinstance(component, Topic) and behaves(component, "calls-partitions-shards"):
        count = stated(component.broker.spec, "shards")
    if count is None and does(component, "writes-on-every-node") and (nodes := stated(component.spec, "nodes")):
        count = nodes // (replication_factor(component) or 1)  # each key is stored on one node per replica
    return count if isinstance(count, int) else _shards_of_cluster(component)


def _shards_of_cluster(cache: Component) -> int | None:
    """Infer a partitioned cache's shard count from its nodes. Return None without a `partition_key` or a cluster."""
    nodes = stated(cache.spec, "nodes")
    if not isinstance(nodes, int) or stated(cache.spec, "partition_key") is None:
        return None
    if runs(cache, "memcached"):  # its clients hash each key to one node, which has no replica
        return nodes
    if mode_of(cache) != "cluster" or not (isinstance(cache, Cache) or behaves(cache, "commits-by-partition")):
        return None
    return shards_among(nodes, cache)


def shards_among(nodes: int, cluster: Component) -> int:
    """Return how many shards the nodes of a Redis Cluster form."""
    copies = replication_factor(cluster)
    # Without a replication factor, assume one replica per primary, but keep the primaries that a cluster needs.
    return max(1, nodes // copies) if copies else max(nodes // 2, min(nodes, _FEWEST_SHARDS))


def assumed_shards(component: Component) -> str:
    """Return the "Assumes" text for an inferred shard count, or "" if none was assumed."""
    is_stated = stated(component.spec, "shards") or stated(component.spec, "replication.factor")
    shards = None if is_stated else _shards_of_cluster(component)
    return f"the nodes form {shards:,} shards. If not, set `shards`" if shards else ""


def follows(component: Component, patterns: frozenset[str]) -> bool:
    """Return whether one of the patterns is declared by the component, or by all its senders, which choose the keys."""
    if isinstance(component, Topic):
        holder: Component = component.broker
        senders = [publish.publisher for publish in component.publishers]
    else:
        holder = component
        senders = [call.caller for call in calls_to(component)]
    holder_follows, *senders_follow = (
        not patterns.isdisjoint(patterns_of(candidate)) for candidate in (holder, *senders)
    )
    return holder_follows or (bool(senders_follow) and all(senders_follow))


def is_partitioned(component: Component) -> bool:
    """Return whether a key decides which of several partitions gets a request."""
    if not isinstance(component, Topic | Datastore | Cache) or _stated_key(component) is None:
        return False
    return (partitions_of(component) or 0) > 1


def can_have_hot_key(component: Component) -> bool:
    """Return whether one key can overload a part of the component: a partition, a consumer, or a node."""
    if _stated_key(component) is None:
        return False
    if is_partitioned(component):
        return True
    has_one_partition = partitions_of(component) is not None
    if has_one_partition:
        # A consumer may use many threads, but ordering limits each key to one of them.
        return isinstance(component, Topic) and any(map(pace_of_key, component.consumers))
    # Even without counted partitions, one consumer handles an ordered key, and one node serves a range.
    if isinstance(component, Topic):
        return is_read_in_sequence(component)
    return splits_by_range(component) and not behaves(component, "has-one-leader")


def most_consumers(topic: Topic) -> int:
    """Return the number of consumers in the topic's largest group, or 0 if unset."""
    counts = (consumers(consume) for consume in topic.consumers)
    return max((count.value for count in counts if isinstance(count, Known)), default=0)


def is_split_somehow(component: Component) -> bool:
    """Return whether a declared pattern may split hot keys, but the number of parts isn't set."""
    return _is_split_by_pattern(component) and not states_order(component.spec)


def _is_split_by_pattern(component: Component) -> bool:
    return follows(component, SPLIT) and stated(component.spec, "partition_key.split") is None


def _stated_key(component: Component) -> Any:
    """Return the declared key that chooses the partition, or None."""
    stated_keys = (stated(component.spec, field) for field in ("partition_key", "key", "indexes.keys"))
    return next((key for key in stated_keys if key not in (None, NONE)), None)
