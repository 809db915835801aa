"""Detects partitions that are full because of their keys: one key is hot, or there are too few keys."""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Sequence
from typing import Literal

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.limits.key_ceilings import DocumentedLane, documented_lanes
from archlint.analysis.load.consumers import pace_in_group
from archlint.analysis.load.overload.surges import Rise
from archlint.analysis.load.partition_keys import HotKey, key_of
from archlint.analysis.load.partitions.hot_keys import (
    can_have_hot_key,
    cooler_write_keys,
    hot_key,
    is_partitioned,
    is_split_somehow,
    lacks_name_of_key,
    most_consumers,
    partitions_of,
)
from archlint.analysis.load.partitions.lanes import Lane, lanes_of, share_of_fullest
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.usage.consumers import (
    busiest_share,
    consumer_usage,
    has_hot_key,
    share_of_other_keys,
    usage_with_even_keys,
)
from archlint.analysis.values import unless_undecided
from archlint.checks.limits.partitions.overloads import (
    NEAR,
    HotPartition,
    Overload,
    SkewedKey,
    TooFewPartitions,
    TooFewValues,
)
from archlint.checks.limits.partitions.serial_keys import hot_row, sticky_partition
from archlint.plugin import Component, Topic, Unknown, need
lazy from archlint.analysis.formulas.skew import keys_for_even_partitions

FAIR = 2.0
"""How many times the fair share of a partition its hottest key may get before the partition counts as hot."""

FEW = 4
"""With fewer partitions, a share above 2 / P is normal."""

MAX_KEY_SHARE = 0.75
"""If one key gets more than this share, further partitions take almost no load off its partition.

This holds however few partitions there are.
"""

_INTO_A_PARTITION = ("partition_message_rate", "partition_write_throughput")
_OF_A_PARTITION = (
    "hottest_key_read_units",
    "hottest_key_write_units",
    "key_read_rate",
    "key_write_rate",
    *_INTO_A_PARTITION,
)
"""Measures of the catalogue that limit the load of one partition."""


def overloads_by_hot_keys(component: Component, analyses: Analyses) -> Iterator[Overload]:
    """Yield the overloads of the busiest partition or consumer, or else that of the hottest row."""
    if sticky := sticky_partition(component, analyses):
        yield sticky
    is_overloaded = False
    missing: tuple[str, ...] = ()
    try:
        if can_have_hot_key(component):
            for overload in _overloads_of_partitions(component, analyses):
                is_overloaded = True
                yield _hot_row_or(overload, analyses)
    except Unknown as unknown:
        missing = unknown.fields
    if not is_overloaded and (row := hot_row(component, analyses)):
        yield row
    if missing:
        raise Unknown(*missing)


def _hot_row_or(overload: Overload, analyses: Analyses) -> Overload:
    """Return the hot row in place of a skewed key, because only the row has a known limit to size the fix by."""
    if isinstance(overload, SkewedKey):
        with unless_undecided():
            row = hot_row(overload.component, analyses)
            if row and row.key == overload.key and not row.may_have_many_rows:
                return row
    return overload


def _overloads_of_partitions(component: Component, analyses: Analyses) -> Iterator[Overload]:
    """Yield the overloads that hot keys cause: in the table, in each index, and for each consumer."""
    write_key = hot_key(component)
    read_key = hot_key(component, of_writes=False)
    keys = dict.fromkeys((write_key, read_key or write_key))
    # `is_least` marks a share that is only a lower bound, from the number of key values.
    known_keys = [key for key in keys if key is not None and not key.is_least]

    # Keys other than the hottest, such as those of indexes, are checked for writes only.
    for key in cooler_write_keys(component):
        if key in keys or key.is_least:
            continue
        with unless_undecided():  # the hottest key asks for the same limits
            if overload := overload_by_key(key, component, analyses, has_reads=False):
                yield overload

    write_share_is_assumed = write_key is not None and bool(write_key.assumes)
    for key in known_keys:
        is_read_key = key == read_key
        overload = overload_by_key(key, component, analyses, has_reads=is_read_key)
        # The assumed write share has already been checked for everything but reads.
        only_reads_count = write_share_is_assumed and key != write_key
        if overload and (not only_reads_count or _is_of_reads(overload)):
            yield overload
            yield from _other_overloads(overload, analyses, has_reads=is_read_key)

    if len(known_keys) < len(keys):
        # The hottest key's share is unknown, so only look for overloads that occur with any distribution.
        overload = _flooded_shards(component, analyses) or _overload_by_few_keys(component, analyses)
        if overload is None:
            raise Unknown("partition_key.hottest")
        yield overload
    if lacks_name_of_key(component):
        raise Unknown("partition_key.name")


def _other_overloads(worst: Overload, analyses: Analyses, *, has_reads: bool) -> Iterator[HotPartition]:
    """Yield the overloads by the same key as `worst` that need a finding of their own.

    There is at most one for each other consumer of a topic, or for a datastore's reads if `worst` is about writes (and
    vice versa). Reads count only with `has_reads`.
    """
    if not isinstance(worst, HotPartition):
        return
    component = worst.component
    groups: dict[Hashable, list[Lane]] = {}
    declared_lanes, _ = _stated_lanes(component, analyses)
    for lane in declared_lanes:
        if _is_separate(lane, worst.lane) and (has_reads or lane.access != "reads"):
            consumer_or_access = lane.consume or lane.access
            groups.setdefault(consumer_or_access, []).append(lane)
    rise = analyses.surges.highest(component)
    for lanes in groups.values():
        overload = _full_partition(worst.key, component, lanes, rise, analyses.load)
        if overload and not overload.fits:
            yield replace(overload, fullest=_fullest_unit(overload, lanes, rise))


def _is_separate(lane: Lane, other: Lane) -> bool:
    """Return whether two loads need separate findings: they have different consumers, or are reads and writes."""
    return lane.consume is not other.consume or {lane.access, other.access} == {"reads", "writes"}


def _stated_lanes(component: Component, analyses: Analyses) -> tuple[Sequence[Lane], Sequence[str]]:
    """Return the declared limits that a hot key can exceed, and the missing fields."""
    lanes, missing = lanes_of(component, analyses.load)
    if partitions_of(component) == 1:  # LAW133 reports the limits that all keys share
        return [lane for lane in lanes if lane.is_of_key], missing
    return lanes, missing


def _is_of_reads(overload: Overload) -> bool:
    return isinstance(overload, HotPartition) and overload.lane.access in ("reads", "requests")


def _overload_by_few_keys(component: Component, analyses: Analyses) -> HotPartition | None:
    """Return the overload if the key has so few values that even an equal share exceeds a limit, or None."""
    key = hot_key(component, of_writes=False)
    if key is None or not key.is_least or is_partitioned(component):  # LAW082 reports those with partitions
        return None
    stated_lanes, _ = lanes_of(component, analyses.load)
    lanes = [*stated_lanes, *_lanes_left_to_this_check(key, component, analyses)]
    # LAW133 reports the consumers whose processing rate is known.
    lanes = [lane for lane in lanes if lane.consume is None or pace_in_group(lane.consume) is None]
    overloads = (_hot_partition(key, component, lane, with_other_keys=False) for lane in lanes)
    worst = max((overload for overload in overloads if not overload.fits), key=lambda full: full.exposure, default=None)
    return None if worst is None else _with_full_lanes(worst, lanes)


def _with_full_lanes(worst: HotPartition, lanes: list[Lane]) -> HotPartition:
    """Return the overload with `full_lanes` set to every kind of load that exceeds the hot partition's limit."""
    loaded = (lane.in_surge(*worst.rise) if worst.rise else lane for lane in lanes)
    full = (lane for lane in loaded if not _hot_partition(worst.key, worst.component, lane).fits)
    return replace(worst, full_lanes=tuple(full))


def overload_by_key(key: HotKey, component: Component, analyses: Analyses, *, has_reads: bool) -> Overload | None:
    """Return the overload that the hot key causes, or None. Raise `Unknown` if missing fields would decide."""
    stated_lanes, missing = _stated_lanes(component, analyses)
    lanes = [*stated_lanes, *_lanes_left_to_this_check(key, component, analyses)]
    lanes = [lane for lane in lanes if has_reads or lane.access != "reads"]
    rise = analyses.surges.highest(component)
    if overload := _full_partition(key, component, lanes, rise, analyses.load):
        # Rate the overload against all documented partition limits, even those that another check reports.
        # Otherwise its exposure would fall once the load grows past one of them.
        partition_lanes = (lane for lane in documented_lanes(component, analyses.measures) if not lane.is_of_key)
        limits = [*lanes, *(lane for lane in partition_lanes if has_reads or lane.access != "reads")]
        return replace(_with_full_lanes(overload, lanes), fullest=_fullest_unit(overload, limits, rise))
    if not missing:
        return None

    # If no known limit proves that there is headroom, a very uneven key is reported for its share alone.
    has_proven_headroom = any(lane.load for lane in lanes if _shows_room(lane))
    if not has_proven_headroom and (skew := _key_skew(key, component, analyses)):
        return skew
    raise Unknown(*missing)


def _lanes_left_to_this_check(key: HotKey, component: Component, analyses: Analyses) -> Iterator[Lane]:
    """Yield the documented limits on the hot key's partition or node that no other check reports."""
    partitions = partitions_of(component) or 1
    for lane in documented_lanes(component, analyses.measures):
        # The LIM checks report a key that exceeds a limit on its own, and LIM003 a key that is near a firm limit.
        partition_is_full = exceeds(lane.of_partition(key.share, partitions), lane.limit)
        reported_from = 1.0 if partition_is_full or lane.bound.limit.kind == "recommended" else NEAR
        key_load = key.share * lane.load
        key_alone_is_unreported = 0 < key_load <= reported_from * lane.limit
        depends_on_other_keys = partitions > 1 and key_alone_is_unreported and not lane.is_of_key
        if lane.load and (lane.is_of_node or depends_on_other_keys):
            yield lane


def _shows_room(lane: Lane) -> bool:
    """Return whether staying within this limit proves that a partition has headroom.

    That holds for a declared limit, a node's limit, and a hard limit on what goes into a partition. Other documented
    limits are so high that the partition's consumer saturates first.
    """
    if not isinstance(lane, DocumentedLane) or lane.is_of_node:
        return True
    return lane.measure in _INTO_A_PARTITION and lane.bound.limit.kind == "hard"


def _full_partition(
    key: HotKey, component: Component, lanes: list[Lane], rise: Rise, load: Load
) -> HotPartition | None:
    """Return the worst overload of the hot key's partition, or None.

    Each of the `lanes` is one kind of load with its limit, and `rise` is the highest surge.
    """
    # First choice: the key exceeds a limit on its own.
    by_key_alone = [_hot_partition(key, component, lane, with_other_keys=False) for lane in lanes]
    if overloaded := [overload for overload in by_key_alone if not overload.fits]:
        return max(overloaded, key=lambda overload: (overload.is_proven, overload.exposure))

    # Second: its whole partition does, at peak or in a surge.
    partition_lanes = [lane for lane in lanes if not lane.is_of_key]
    at_peak = [_hot_partition(key, component, lane) for lane in partition_lanes]
    surged_lanes = [lane.in_surge(rise.factor, rise.name) for lane in partition_lanes if lane.rises_by(rise.factor)]
    in_surge = [_hot_partition(key, component, lane, rise) for lane in surged_lanes]
    full = [overload for overload in (*at_peak, *in_surge) if _is_overloaded_by_key(overload, load)]
    for overload in in_surge:
        # No other check compares a surge with the documented rate of a node.
        is_only_checked_here = _is_burst_into_store(component, rise) or _is_of_node(overload.lane)
        if is_only_checked_here and not overload.fits:
            full.append(overload)

    # Third: its consumer does, which may read several partitions.
    if not full:
        per_consumer = map(_as_shared_by_consumers, at_peak)
        full = [overload for overload in per_consumer if _is_overloaded_by_key(overload, load)]

    # Last: its partition is above 80%.
    nearly_full = [overload for overload in at_peak if _is_nearly_filled_by_key(overload)]
    return max(full or nearly_full, key=lambda overload: overload.exposure, default=None)


def _is_of_node(lane: Lane) -> bool:
    return isinstance(lane, DocumentedLane) and lane.is_of_node


def _fullest_unit(overload: HotPartition, lanes: list[Lane], rise: Rise) -> HotPartition | None:
    """Return the hot key's partition or consumer that saturates first, or None if that is the overload itself."""
    fuller: list[HotPartition] = []
    for lane in lanes:
        # A limit that rests on a further assumption must not inflate a finding that doesn't.
        if lane.assumes not in ("", overload.lane.assumes):
            continue
        for unit in _units_with_key(overload.key, overload.component, lane, rise):
            is_on_same_side_of_limit = unit.fits == overload.fits
            if is_on_same_side_of_limit and exceeds(unit.exposure, overload.exposure):
                fuller.append(unit)
    return max(fuller, key=lambda unit: unit.exposure, default=None)


def _units_with_key(key: HotKey, component: Component, lane: Lane, rise: Rise) -> Iterator[HotPartition]:
    """Yield the load of the key alone, and of the partition and the consumer that it shares with other keys."""
    yield _hot_partition(key, component, lane, with_other_keys=False)
    if not lane.is_of_key:
        partition = _hot_partition(key, component, lane.in_surge(*rise))
        # The only partition or consumer gets the whole load, whatever the keys are.
        yield from (unit for unit in (partition, _as_shared_by_consumers(partition)) if unit.partitions > 1)


def _hot_partition(
    key: HotKey, component: Component, lane: Lane, rise: Rise | None = None, *, with_other_keys: bool = True
) -> HotPartition:
    """Compare the load on the hot key's partition with its limit. The result may be within the limit (`fits`).

    A `lane` is one kind of load, such as writes, with its per-partition limit. `rise` is the surge that it includes.
    """
    partitions = partitions_of(component) or 1
    busiest = lane.busiest(key, partitions)
    # An assumption about the key doesn't matter if its declared share already exceeds the limit.
    is_certain = not lane.assumes and (not key.assumes or exceeds(key.stated_share * lane.load, lane.limit))
    return HotPartition(
        component=component,
        demand=lane.load * (busiest.share if with_other_keys else busiest.of_key),
        limit=lane.limit,
        is_firm=not isinstance(lane, DocumentedLane) or lane.bound.is_firm,
        is_certain=is_certain,
        rise=rise,
        may_be_split=is_split_somehow(component),
        key=key,
        lane=lane,
        partitions=partitions,
        with_other_keys=with_other_keys,
    )


def _as_shared_by_consumers(overload: HotPartition) -> HotPartition:
    """Return the overload of the hot key's consumer, which reads several partitions if there are fewer consumers."""
    lane = overload.lane
    effective_count = lane.parts(overload.partitions)
    has_consumer_per_partition = effective_count.shortfall is None
    if lane.consume is None or has_consumer_per_partition:
        return overload
    consumers = int(effective_count.value)
    demand = lane.load * busiest_share(lane.consume, consumers, overload.key.share)
    return replace(overload, demand=demand, partitions=consumers, few_consumers=effective_count.shortfall)


def _is_overloaded_by_key(overload: HotPartition, load: Load) -> bool:
    """Return whether the hot key, and not the total load, is to blame for an overloaded partition or consumer."""
    consume = overload.lane.consume
    if consume is None or overload.fits or overload.partitions == 1:
        return _is_filled_by_key(overload, share_of_limit=1.0)
    group = consumer_usage(consume, load)
    if not has_hot_key(consume) and not (group and group.is_overloaded):
        return False  # the queue absorbs the peak, as it does with even keys
    even = usage_with_even_keys(consume, load)
    if _is_filled_by_key(overload, share_of_limit=1.0):
        return True
    # If the consumers would fall behind with even keys too, LAW133 reports that.
    return even is None or not even.is_overloaded


def _is_filled_by_key(overload: HotPartition, share_of_limit: float) -> bool:
    """Return whether the partition of the hottest key is above a share of its limit, and an average one is not."""
    threshold = overload.limit * share_of_limit
    average = overload.lane.load / overload.partitions
    if overload.few_consumers:
        average = overload.lane.load * share_of_other_keys(overload.lane, overload.partitions)
    # If the average is at the limit, any key is too much. Only one above an even share is then the cause.
    has_room = not exceeds(average, threshold) if _is_uneven(overload) else exceeds(threshold, average)
    return has_room and exceeds(overload.demand, threshold)


def _is_uneven(overload: HotPartition) -> bool:
    return overload.key.share > 1 / overload.partitions


def _is_nearly_filled_by_key(overload: HotPartition) -> bool:
    # A small key only tips a partition that is nearly as full without it.
    return _is_uneven(overload) and _shows_room(overload.lane) and _is_filled_by_key(overload, NEAR)


def _is_burst_into_store(component: Component, rise: Rise) -> bool:
    # No other check reports a burst that is too much for all shards of a store.
    return rise.name == "burst" and not isinstance(component, Topic)


def _flooded_shards(store: Component, analyses: Analyses) -> TooFewPartitions | None:
    """Return the worst overload that a burst causes in all shards of a store, whatever the keys are, or None."""
    rise = analyses.surges.highest(store)
    if not _is_burst_into_store(store, rise):
        return None
    shards = partitions_of(store) or 1
    peak_lanes, _ = lanes_of(store, analyses.load)
    lanes = [lane.in_surge(rise.factor, rise.name) for lane in peak_lanes]
    lane = max(lanes, key=lambda lane: lane.load / lane.limit, default=None)
    if lane is None or not exceeds(lane.load / shards, lane.limit):
        return None
    return TooFewPartitions(
        component=store,
        demand=lane.load / shards,
        limit=lane.limit,
        rise=rise,
        lane=lane,
        partitions=shards,
        full_lanes=tuple(other for other in lanes if exceeds(other.load / shards, other.limit)),
    )


def _key_skew(key: HotKey, component: Component, analyses: Analyses) -> SkewedKey | None:
    """Return the overload of a key that gets far more than its fair share, where no limit is known, or None."""
    partitions = partitions_of(component) or 1
    if _fits_documented_limits(component, max(key.share, 1 / partitions), analyses):
        return None
    if _is_beyond_advice(key, component, analyses):
        return None
    count, parts = _units_sharing_keys(component)
    max_share = skew_threshold(component)
    if parts == "consumers" and count <= 1:
        return None  # a single consumer gets the whole load, whatever the keys are
    if not exceeds(key.share, max_share):
        return None
    return SkewedKey(
        component=component,
        demand=key.share,
        limit=max_share,
        may_be_split=is_split_somehow(component),
        key=key,
        count=count,
        parts=parts,
    )


def skew_threshold(component: Component) -> float:
    """Return the share above which a key counts as hot if no limit is known.

    That is twice an even share, or a fixed share if there are so few partitions that twice is normal.
    """
    count, _ = _units_sharing_keys(component)
    return FAIR / count if count >= FEW else MAX_KEY_SHARE


def _units_sharing_keys(component: Component) -> tuple[int, Literal["partitions", "consumers"]]:
    count = partitions_of(component) or 1
    if count == 1 and isinstance(component, Topic):  # its keys spread over its consumers
        return most_consumers(component), "consumers"
    return count, "partitions"


def _is_beyond_advice(key: HotKey, component: Component, analyses: Analyses) -> bool:
    """Return whether the key exceeds a recommended rate, which another finding reports with the numbers."""
    comparison = analyses.measures.compare(component)
    breaches = [breach for breach in comparison.breaches if breach.level == "beyond"] if comparison else []
    units = [breach.measured.busiest for breach in breaches if breach.measured.busiest is not None]
    return any(unit.key == key for unit in units)


def _fits_documented_limits(component: Component, share: float, analyses: Analyses) -> bool:
    """Return whether a share of the load is known to be within what the technology documents for one partition."""
    lanes = [lane for lane in documented_lanes(component, analyses.measures) if lane.measure in _OF_A_PARTITION]
    has_consumers = isinstance(component, Topic) and bool(component.consumers)
    if has_consumers and all(lane.measure != "partition_message_rate" for lane in lanes):
        return False  # a consumer saturates long before the byte limit is reached
    if not any(lane.load for lane in lanes):
        return False  # the load is unknown
    return all(share * lane.load <= lane.limit for lane in lanes)


def too_few_values(component: Component, analyses: Analyses) -> TooFewValues | None:
    """Return the overload if the key has too few values to fill the partitions evenly.

    Return None if it has enough, or if the fullest partition is known to have room.
    """
    values = need(component, "partition_key.cardinality") * key_of(component).split.value
    partitions = partitions_of(component) or 1
    needed_values = keys_for_even_partitions(partitions)
    if values >= needed_values:
        return None

    # An uneven spread is harmless if the fullest partition stays within its declared limits, even in a surge.
    lanes, missing = lanes_of(component, analyses.load)
    lanes = [lane for lane in lanes if not lane.is_of_key]
    surge = analyses.surges.highest(component).factor
    fullest_share = share_of_fullest(component, values, partitions)
    has_room = not any(exceeds(fullest_share * lane.in_surge(surge).load, lane.limit) for lane in lanes)
    if has_room and missing and any(lane.load for lane in lanes):
        raise Unknown(*missing)
    if has_room and lanes and not missing:
        return None

    # Without declared limits, the documented ones decide for a topic that has a value for each partition.
    can_fill_all = isinstance(component, Topic) and values >= partitions
    if not lanes and can_fill_all and _fits_documented_limits(component, fullest_share * surge, analyses):
        return None
    return TooFewValues(
        component=component,
        demand=needed_values,
        limit=values,
        may_be_split=is_split_somehow(component),
        partitions=partitions,
        has_known_limit=bool(lanes),
    )
