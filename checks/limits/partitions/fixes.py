"""Writes the advice for a full partition. `checks/limits/hot_key_fixes.py` has the fixes for a hot key."""

from __future__ import annotations

import math
from functools import partial

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import Threshold, at_least, round_down
from archlint.analysis.limits.comparison import Breach
from archlint.analysis.limits.growth import Growth, growth_of
from archlint.analysis.load.partition_keys import key_of, splits_by_range
from archlint.analysis.load.partitions.busiest_units import BusiestUnit
from archlint.analysis.load.partitions.hot_keys import hot_key, partitions_of
from archlint.analysis.load.partitions.key_data import largest_values, most_under_one_key
from archlint.analysis.load.partitions.lanes import Lane
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.technology import runs
from archlint.checks.fixes.alternatives import quoted_on_each
from archlint.checks.fixes.partition_counts import MAX_KEY_FILL, enough_partitions, most_partitions, share_that_fits
from archlint.checks.fixes.replica_counts import add_consumers
from archlint.checks.fixes.settings import set_settings
from archlint.checks.fixes.shard_counts import possible_shard_count, round_shard_count, with_shard_layout
from archlint.checks.fixes.split_keys import advise_more_values
from archlint.checks.limits.hot_key_fixes import Hotspot, finer_key, raise_count, repair_hot_key, spread_routing
from archlint.checks.limits.limit_findings import key_of_setting
from archlint.checks.limits.partitions.overloads import (
    NEAR,
    ExceededLimit,
    HotPartition,
    HotRow,
    LargePartitions,
    Overload,
    SkewedKey,
    StickyPartition,
    TooFewPartitions,
    TooFewValues,
)
from archlint.checks.limits.partitions.rates import BOUGHT, OF_ONE_QUEUE
from archlint.common.time_units import MONTH, YEAR
from archlint.fix import as_fix, in_lower_case, manual_step
from archlint.plugin import NONE, Cache, Component, Fix, Remedy, Topic, edit, either, given, quoted_edit, stated
lazy from archlint.analysis.limits.setting_maxima import maximum_of
lazy from archlint.checks.limits.partition_size_fixes import repair_large_key
lazy from archlint.checks.limits.unit_limit_fixes import hotspot_of, repair_of_unit

_BUSY_LOCK = 0.7


def for_hot_partition(overload: HotPartition, analyses: Analyses) -> Remedy:
    """Return the advice for a partition that its hottest key fills."""
    component = overload.component
    lane = overload.lane
    count = partitions_of(component)
    if overload.few_consumers and lane.consume is not None:
        return add_consumers(lane.consume, given(count), analyses) + ", so each partition has its own consumer."
    # Without a partition count, the technology is assumed to place each sub-key separately.
    sharing_units = int(lane.parts(overload.partitions).value) if count else None
    busiest = lane.busiest(overload.key, sharing_units)

    surged = lane if lane.surge else lane.in_surge(*analyses.surges.highest(component))
    max_share = NEAR * surged.limit / surged.load
    advise_more = partial(_advise_more_partitions, component, lane, analyses)
    hotspot = Hotspot(
        component, analyses.load, busiest, room=max_share, of_reads=lane.access == "reads", more_units=advise_more
    )
    return repair_hot_key(_within_all_limits(hotspot, analyses))


def _within_all_limits(hotspot: Hotspot, analyses: Analyses) -> Hotspot:
    """Lower a topic hotspot's `room` to fit its tightest limit: records, bytes, reads or a consumer."""
    if not isinstance(hotspot.component, Topic):
        return hotspot
    return replace(hotspot, room=min(hotspot.room, share_that_fits(hotspot.component, analyses)))


def _advise_more_partitions(component: Component, lane: Lane, analyses: Analyses, partitions: int) -> Remedy:
    """Return the sentence that raises the partitions or shards to this number, with their consumers or capacity."""
    if lane.consume is not None and lane.consumers is not None:
        return ". Also " + in_lower_case(add_consumers(lane.consume, partitions, analyses))
    if isinstance(component, Topic):
        return raise_count(component, partitions)
    return ". Also raise " + _shards_and_capacity(component, lane, partitions)


def for_hot_row(overload: HotRow, load: Load) -> Remedy:
    # Aim for 70% lock utilisation, because wait times rise sharply well before 100%.
    room = _BUSY_LOCK * overload.limit / overload.lane.load
    return repair_hot_key(Hotspot(overload.component, load, BusiestUnit("row", overload.key), room))


def for_sticky_partition(overload: StickyPartition) -> Remedy:
    publish = overload.run.publish
    keyless = [owner for owner in (publish, overload.component) if stated(owner.spec, "key") == NONE]
    by_key = "Set a unique key on each message, such as its ID (" + quoted_on_each("key: message_id", keyless) + ")"
    partitioner = {"partitioner.class": "org.apache.kafka.clients.producer.RoundRobinPartitioner"}
    return either(by_key, "Use round-robin partitioning: " + set_settings(publish.publisher, partitioner))


def _shards_and_capacity(store: Component, lane: Lane, needed: int) -> Remedy:
    """Return the words "`shards` to N" with its nodes, and the capacity that follows from N if a field sets it."""
    shards = possible_shard_count(store, needed)
    advice = "`shards` to " + edit("shards", shards) + with_shard_layout(store, shards)
    if not lane.field:
        return advice
    return advice + f", and update `{lane.field}` to " + edit(lane.field, at_least(lane.limit * shards, lane.unit).text)


def for_skewed_key(overload: SkewedKey, load: Load) -> Remedy:
    """Return advice to bring the hottest key down to an even share of the load, when no limit is known."""
    component = overload.component
    # A store that splits ranges by itself spreads over its nodes, even without declared shards.
    nodes = stated(component.spec, "nodes") if splits_by_range(component) and overload.count == 1 else None
    fair_share = 1 / max(2, overload.count, nodes or 0)
    is_read_only = load.access_at_least(component, "reads") > 0 and load.access_at_least(component, "writes") == 0
    is_read_only_cache = is_read_only and isinstance(component, Cache)
    hotspot = Hotspot(component, load, BusiestUnit("key", overload.key), room=fair_share, of_reads=is_read_only_cache)
    return repair_hot_key(hotspot)


def values_needed(overload: TooFewValues) -> int:
    """Return how many values the key needs before its split, to fill the partitions evenly."""
    return math.ceil(overload.demand / key_of(overload.component).split.value)


def for_too_few_values(overload: TooFewValues, load: Load) -> Remedy:
    """Return the advice for a key with enough values to fill the partitions evenly, and to keep each value small."""
    store = overload.component
    sizes = [data.size for data in largest_values(store, load) if data.size]
    max_bytes = most_under_one_key(store) or 0.0
    current_values = overload.limit
    values_for_even_load = overload.demand
    values_for_size = current_values * max(sizes) / (NEAR * max_bytes) if sizes and max_bytes > 0 else 0.0
    return advise_more_values(store, max(values_for_even_load, values_for_size)) + "."


_NO_THROUGHPUT = "Declare the throughput that one partition can handle. At zero, no number of partitions is enough."


def partitions_needed(lane: Lane) -> Threshold:
    return at_least(lane.load / (lane.limit * NEAR))


def for_too_few_partitions(overload: TooFewPartitions, analyses: Analyses) -> Remedy:
    if not overload.lane.limit:
        return _NO_THROUGHPUT
    return _raise_partitions(overload.component, partitions_needed(overload.lane).value, analyses)


def _raise_partitions(topic: Component, needed: float, analyses: Analyses) -> Remedy:
    """Return advice to add partitions, unless the topic can't have enough or a hot key would still overload one."""
    enough = enough_partitions(topic, needed, analyses)
    most = most_partitions(topic, analyses)
    if enough > most:
        spread = f"Spread the load over several `topics`. It needs {enough} partitions, but each allows {most:.0f}"
        return either(manual_step(spread))
    key = hot_key(topic)
    max_share_per_partition = share_that_fits(topic, analyses)
    # A share that is only a lower bound (`is_least`) doesn't identify a hot key.
    if key is not None and not key.is_least and key.share > MAX_KEY_FILL * max_share_per_partition:
        hot_partition = BusiestUnit("shard", key, count=partitions_of(topic) or 1)
        return repair_hot_key(Hotspot(topic, analyses.load, hot_partition, max_share_per_partition))
    return "Raise `partitions` to " + edit("partitions", enough) + "."


def for_flooded_shards(overload: TooFewPartitions) -> Remedy:
    """Return the advice for a store whose shards are all overloaded by a burst."""
    if not overload.lane.limit:
        return _NO_THROUGHPUT
    shards = int(partitions_needed(overload.lane).value)
    return "Raise " + _shards_and_capacity(overload.component, overload.lane, shards) + "."


def for_exceeded_rate(overload: ExceededLimit, analyses: Analyses) -> Remedy:
    """Return the advice for an exceeded rate limit of a key, partition, queue or broker."""
    breach = overload.breach
    limit = breach.bound.limit
    worst = _worst_breach(overload, analyses)
    is_of_throughput_units = limit.id in BOUGHT
    if is_of_throughput_units:
        return _advise_more_units(worst)
    if limit.measure in OF_ONE_QUEUE:
        return _advise_for_full_queue(breach)
    if breach.measured.field == "partitions":
        # Solve for the partition count at which each partition has headroom.
        needed = given(breach.measured.relation).at(NEAR * breach.bound.amount) if breach.bound.amount else 0.0
        return _raise_partitions(overload.component, needed, analyses)
    if limit.measure == "key_call_rate":
        return either(_send_in_batches(overload.component), finer_key(hotspot_of(worst)))
    if worst.measured.busiest is not None and math.isfinite(worst.exposure):
        return repair_hot_key(_within_all_limits(hotspot_of(worst), analyses))
    return repair_of_unit(worst) or "Spread the load over more keys (`partition_key`)."


def _worst_breach(overload: ExceededLimit, analyses: Analyses) -> Breach:
    """Return the breach of the overload's cause that needs the largest change, at the load of a surge."""
    worst = max(overload.same_cause, key=lambda breach: breach.exposure)
    if overload.rise is not None:
        return worst
    return worst._replace(measured=worst.measured.scaled(analyses.surges.highest(overload.component).factor))


def _advise_more_units(breach: Breach) -> Remedy:
    """Return advice to buy enough throughput units for a broker, or to change its tier if that sells too few."""
    limit = breach.bound.limit
    per_unit = limit.per_key or limit.amount
    units = math.ceil(breach.measured.value / per_unit / breach.aim)
    if units * per_unit > maximum_of(breach.subject, limit).amount:
        return either(
            "Move to a higher tier (`settings.tier`), because this one doesn't offer enough units",
            "Use several namespaces",
        )
    key = key_of_setting(breach)
    advice = "Add capacity units: " + set_settings(breach.subject.component.host, {key: units})
    if key == limit.key and (step := limit.step_to_raise(units * per_unit)):
        advice += f". {step}"
    return advice + "."


def _advise_for_full_queue(breach: Breach) -> Remedy:
    limit = breach.bound.limit
    if limit.measure == "broker_operation_rate":
        return (
            "Move to the premium tier ("
            + quoted_edit("settings: {tier: premium}", breach.subject.component.host)
            + ")."
        )
    broker = breach.subject.component.host
    more_throughput: Remedy = "Spread the messages over several queues (`topics`)"
    if limit.lifted_by:
        more_throughput = "Use many message groups, and " + set_settings(broker, {given(limit.key): limit.lifted_by})
    elif limit.condition.mode == "fifo" and runs(breach.subject.component, "sqs"):
        more_throughput = (
            f"Set `mode` on '{broker.label}' to "
            + edit("mode", "fifo-high-throughput", broker)
            + ", and use many message groups"
        )
    in_batches = _send_in_batches(breach.subject.component)
    return either(in_batches, more_throughput) if limit.measure == "topic_call_rate" else either(more_throughput)


def _send_in_batches(queue: Component) -> Fix:
    publishes = queue.publishers if isinstance(queue, Topic) else ()
    if any(publish.call for publish in publishes):
        return as_fix("Batch up to ten messages per call, and declare that with `batch` under `publishes`")
    return "Batch up to ten messages per call (" + quoted_on_each("batch: 10", publishes) + " on each publish)"


def for_large_shards(overload: LargePartitions) -> Remedy:
    if overload.shard is not None:
        relief = overload.shard.relief(NEAR * overload.limit / overload.total)
        return either(spread_routing(overload.component, relief), "Move the largest tenant to its own index")
    growth = growth_of(overload.component, "database_size")
    factor = growth.factor_after(YEAR / MONTH) if isinstance(growth, Growth) else 1.0
    shards = round_shard_count(overload.component, max(1.0, factor) * overload.total / (NEAR * overload.limit))
    ending = ", enough for a year of growth." if factor > 1 else "."
    return "Split large indexes and roll them over by size. Raise `shards` to " + edit("shards", shards) + ending


def for_too_many_shards(overload: Overload) -> Remedy:
    """Return the advice for nodes that hold more shards than they should."""
    shards = stated(overload.component.spec, "shards")
    return (
        "Merge small indexes and roll over by size instead of daily. Lower `shards` to "
        + edit("shards", round_down(max(1, NEAR * shards / overload.exposure)).text)
        + "."
    )


def for_large_partitions(overload: Overload, load: Load) -> Remedy:
    """Return the advice for a wide-column store whose partitions hold too much."""
    data = overload.breach.measured.data if isinstance(overload, ExceededLimit) else None
    if isinstance(overload, LargePartitions):
        data = overload.data
    return repair_large_key(overload.component, load, given(data), overload.exposure / NEAR)
