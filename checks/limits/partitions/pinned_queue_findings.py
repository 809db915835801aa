"""Writes the finding and the fix for a queue that overloads its node. It needs more queues, not more nodes."""

from __future__ import annotations

import math

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.skew import keys_for_even_partitions
from archlint.analysis.formulas.thresholds import exceeds, round_down, round_up
from archlint.analysis.load.partition_keys import key_of
from archlint.analysis.load.partitions.hot_keys import hot_key, most_consumers
from archlint.analysis.load.partitions.pinned_queues import Spread, has_queue_per_key
from archlint.analysis.load.plausibility import states_order
from archlint.analysis.technology import behaves
from archlint.checks.findings.citations import cite_limit
from archlint.checks.fixes.partition_counts import enough_partitions
from archlint.checks.fixes.split_keys import finer_key_than, replace_key
from archlint.checks.limits.partitions.overloads import NEAR, PinnedQueue
from archlint.checks.limits.sentences import rate_with_noun
from archlint.common.phrases import upper_first
from archlint.plugin import Evidence, Finding, Remedy, Topic, edit, either, given, quoted_edit, show, stated

_MOST_PARTS = 1024
"""The search for a split ends here. More queues than this are no practical advice."""


def pinned_queue_finding(overload: PinnedQueue, topic: Topic, analyses: Analyses) -> Finding:
    lane = overload.lane
    noun = overload.cluster.noun
    benchmark = overload.benchmark
    demand = show(overload.demand, lane.unit)
    limit = show(overload.limit, lane.unit)
    part = f"'{topic.label}'" if overload.spread.queues == 1 else f"the busiest part of '{topic.label}'"
    rate = show(overload.queue_load, lane.unit)
    if lane.access == "messages":
        rate = rate_with_noun(rate, "messages")
    if lane.surge:
        rate += f" during a {lane.surge}"
    load = f"{upper_first(part)} receives {rate}, all on one {noun}"
    if exceeds(overload.demand, overload.queue_load):
        load += f". Including other keys, that is {demand}"
    return Finding(
        at=topic,
        field="partition_key" if topic.spec.partitions is None and has_queue_per_key(topic) else "partitions",
        summary=f"'{topic.label}' puts {demand} on one {noun} (limit {limit})",
        message=f"{load}. {_describe_node_limit(overload)}, and adding {noun}s doesn't help a single queue",
        exposure=overload.exposure if overload.limit else None,
        evidence=(
            Evidence("load of the busiest node", overload.demand, lane.unit),
            Evidence("limit of a node", overload.limit, lane.unit),
        ),
        formula="load x share of the busiest node" + ("" if lane.is_of_key else f", compared with capacity / {noun}s"),
        source=None if benchmark is None else cite_limit(benchmark, is_verified=benchmark.is_verified),
        also_assumes=overload.assumptions,
        remedy=_remedy(overload, topic, analyses),
        key="node",
        explains=("node",),
    )


def _describe_node_limit(overload: PinnedQueue) -> str:
    """Return the clause that says what one node or queue can handle, and where that number comes from."""
    lane = overload.lane
    cluster = overload.cluster
    limit = show(overload.limit, lane.unit)
    if overload.benchmark is not None:
        return f"One key handles about {limit} in the vendor's benchmark"
    if lane.is_of_key:
        return f"One queue can handle {limit}"
    total = show(overload.limit * given(cluster.count), lane.unit)
    return f"Each {cluster.noun} of '{cluster.server.label}' can handle {limit} ({total} / {cluster.count:,})"


def _remedy(overload: PinnedQueue, topic: Topic, analyses: Analyses) -> Remedy:
    if not overload.limit:
        return "Declare the throughput that one queue can handle. At zero, no number of queues is enough."
    lane = overload.lane
    surged = lane if lane.surge else lane.in_surge(*analyses.surges.highest(topic))
    room = NEAR * surged.limit / surged.load
    if topic.spec.ordering == "total":
        return either(_order_by_key(overload, topic, room, analyses), _faster_nodes(overload, room))
    if has_queue_per_key(topic) and not states_order(topic.spec):
        return either(_split_queue(overload, topic, room))
    return _add_partitions(overload, topic, room, analyses)


def _fits(spread: Spread, overload: PinnedQueue, room: float) -> bool:
    """Return whether the busiest queue or node gets at most the share `room`, or all nodes are about equally full."""
    if overload.lane.is_of_key:
        return not exceeds(spread.busiest_queue, room)
    nodes = overload.cluster.count or 1
    return not spread.is_uneven(nodes) or not exceeds(spread.busiest_node(nodes), room)


def _fewest_parts(spread: Spread, overload: PinnedQueue, room: float, current: int) -> int:
    """Return into how many parts each key must be split, instead of the `current` number."""
    for parts in range(current + 1, _MOST_PARTS):
        split = replace(spread, hottest=spread.hottest * current / parts, keys=spread.keys * parts / current)
        if _fits(split, overload, room):
            return parts
    return max(_MOST_PARTS, 2 * current)


def _placement(overload: PinnedQueue) -> str:
    """Return the sentence, with its leading period, on where the parts of a queue must be."""
    server = overload.cluster.server
    if behaves(server, "pins-partitions") or overload.cluster.count == 1:
        return ""
    if not behaves(server, "connects-to-every-shard"):
        return ". Spread their leaders evenly over the nodes"
    return ". Choose key names that spread evenly over the shards, without a shared hash tag"


def _split_queue(overload: PinnedQueue, topic: Topic, room: float) -> Remedy:
    parts = _fewest_parts(overload.spread, overload, room, int(key_of(topic).split.value))
    what = f"'{topic.short_label}'" if overload.spread.queues == 1 else "each busy queue"
    statement = quoted_edit(f"partition_key.split: {parts}", topic)
    advice = f"Split {what} into {parts} queues, and consume from all of them (" + statement + ")"
    return advice + _placement(overload) + ". Messages are then only ordered within each queue"


def _partitions_needed(overload: PinnedQueue, topic: Topic, room: float, analyses: Analyses, least: int = 1) -> int:
    """Return a partition count, no lower than today's or `least`, with which an even load fits."""
    nodes = overload.cluster.count or 1
    needed = math.ceil(1 / room) if overload.lane.is_of_key else min(nodes, math.ceil(1 / room))
    count = enough_partitions(topic, max(needed, least, topic.spec.partitions or 1), analyses)
    if overload.lane.is_of_key or (count <= nodes and not overload.spread.hottest):
        return count
    return math.ceil(count / nodes) * nodes  # each node then serves equally many


def _raise_partitions(overload: PinnedQueue, topic: Topic, count: int) -> Remedy:
    if behaves(topic, "pins-partitions") and topic.spec.partitions:
        return "Raise `partitions` to " + edit("partitions", count, topic)
    statement = quoted_edit(f"partitions: {count}", topic)
    if behaves(topic, "pins-partitions"):
        return f"Move the messages to a topic with {count} partitions (" + statement + ")"
    advice = f"Spread the messages over {count} queues by a hash of their key (" + statement + ")"
    return advice + _placement(overload)


def _add_partitions(overload: PinnedQueue, topic: Topic, room: float, analyses: Analyses) -> Remedy:
    """Return advice to add partitions, and to change a key that would still overload a node."""
    count = _partitions_needed(overload, topic, room, analyses)
    key = key_of(topic)
    hot = hot_key(topic)
    spread = Spread(0.0 if hot is None or hot.is_least else hot.share, key.count or math.inf, count)
    more = _raise_partitions(overload, topic, count)
    if _fits(spread, overload, room):
        return either(more)
    also_more = "" if count == topic.spec.partitions else ". " + more
    finer_key = _finer_key(topic, count, room) + also_more
    if states_order(topic.spec):
        return either(finer_key + ". Messages are then only ordered within each new key value")
    parts = _fewest_parts(spread, overload, room, int(key.split.value))
    # Each sub-key must also stay within an even share of the partitions.
    parts = max(parts, math.ceil(spread.hottest * key.split.value * count))
    if key.values:  # a key with few values needs more parts to fill all partitions evenly
        parts = max(parts, math.ceil(keys_for_even_partitions(count) / key.values))
    statement = quoted_edit(f"partition_key.split: {parts}", topic)
    split = f"If message order doesn't matter, split the hottest key into {parts} sub-keys (" + statement + ")"
    return either(finer_key, split + also_more)


def _finer_key(topic: Topic, partitions: int, room: float) -> Remedy:
    key = key_of(topic)
    # A quarter of an even share leaves the key's node about as full as the others.
    share = round_down(min(room, 1 / partitions) / 4, "fraction").text
    advice = f"Use {finer_key_than(key)}, so no value gets more than {share} of the load. "
    return advice + replace_key(topic, f"hottest: {share}", name="NEW_KEY", key=key)


def _order_by_key(overload: PinnedQueue, topic: Topic, room: float, analyses: Analyses) -> Remedy:
    count = _partitions_needed(overload, topic, room, analyses, least=most_consumers(topic))
    ordering = quoted_edit("ordering: per-key", topic)
    advice = "If order only matters within a key, declare that (" + ordering + "). "
    if count == topic.spec.partitions:
        return advice + "Publish to all partitions"
    return advice + _raise_partitions(overload, topic, count)


def _faster_nodes(overload: PinnedQueue, room: float) -> Remedy:
    """Return advice to raise the capacity without adding nodes, or "" if no field declares it."""
    field = overload.lane.field
    server = overload.cluster.server
    capacity = stated(server.spec, field) if field else None
    if not capacity:
        return ""
    enough = round_up(capacity / room, overload.lane.unit).text
    return f"Move to faster nodes, not more of them, and raise `{field}` to " + edit(field, enough, server)
