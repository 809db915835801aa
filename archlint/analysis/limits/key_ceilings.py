"""Finds the load limits for one key of a topic or datastore, from capacities, consumers and documented limits."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import partial

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.limits.comparison import Measures, is_measured
from archlint.analysis.limits.figures import Figure, Subject
from archlint.analysis.limits.measures.stores import at_peak
from archlint.analysis.limits.measures.topics import Inflow, aggregates_records, as_topic, count_polling_groups
from archlint.analysis.limits.measures.units import topic_call_rate, units_of_all_keys
from archlint.analysis.limits.stated_limits import Bound
from archlint.analysis.limits.technology_limits import has_measure
from archlint.analysis.load.consumers import is_read_in_sequence
from archlint.analysis.load.overload.surges import Rise
from archlint.analysis.load.partition_keys import splits_by_range
from archlint.analysis.load.partitions.busiest_units import is_keyed_by_prefix, key_share_at, with_other_keys
from archlint.analysis.load.partitions.hot_keys import hot_key, partitions_of
from archlint.analysis.load.partitions.key_data import data_shared_by_load, size_limits
from archlint.analysis.load.partitions.lanes import Lane, LaneAccess, lanes_of
from archlint.analysis.load.partitions.row_locks import may_have_many_rows, row_lane
from archlint.analysis.technology import keeps_objects, mode_of
from archlint.analysis.usage.consumers import share_of_other_keys
from archlint.system.elements import NONE, Component, Datastore, Topic, stated

OF_A_NODE = ("read_rate_per_node", "write_rate_per_node")
_PER_SHARD_MEASURES = ("write_rate_per_shard", "read_rate_per_shard")
"""Measures that no key changes in a store without shards. A bucket has a prefix for each value of its key."""
_PER_ROW_MEASURES = ("hottest_key_rate", "hottest_key_read_rate", "hottest_key_write_rate")


class DocumentedLane(Lane, frozen=True, kw_only=True):
    """A lane whose limit is from the catalogue."""

    measure: str
    bound: Bound

    @property
    def is_of_node(self) -> bool:
        """Return whether the limit is that of the node which serves the range of a key."""
        return self.measure in OF_A_NODE


class KeyCeiling(Struct, frozen=True):
    """The `load` of all keys and the `limit` of one partition. Both count `what`, in `unit`.

    `partitions` is None if a hot key gets a partition of its own. With `of_indexes`, it limits their keys too.
    """

    what: str
    unit: str
    load: float
    limit: float
    partitions: float | None = None
    of_indexes: bool = False
    part: str = "partition"

    @property
    def share(self) -> float:
        """Return the share of the load above which one key, with an even part of the rest, fills its partition."""
        return key_share_at(self.limit / self.load, self.partitions)


def key_ceilings(component: Component, measures: Measures, rise: Rise) -> Iterator[KeyCeiling]:
    """Yield each limit on one key of the component, with the load of all keys at peak and in a surge."""
    count = partitions_of(component) or None
    for lane in lanes_of_keys(component, measures):
        sharing_partitions = None  # a hot key has the limit to itself
        if count is not None and not lane.is_of_key:
            sharing_partitions = 1 / share_of_other_keys(lane, count)
        if sharing_partitions == 1:
            continue  # all keys share a single partition or consumer, so no key is special

        is_of_record = _limits_one_record(component, lane)
        # Every write reaches an index, but its reads are unknown. Per-record limits don't apply to it.
        limits_indexes = lane.is_of_writes and not is_of_record
        record = "object" if keeps_objects(component) else "record"
        part = record if is_of_record else "partition"
        at_peak = KeyCeiling(lane.what, lane.unit, lane.load, lane.limit, sharing_partitions, limits_indexes, part)
        yield at_peak

        in_surge = replace(at_peak, what=f"{lane.what} in a {rise.name}", load=lane.load * rise.factor)
        # If the surge overloads evenly distributed keys too, there is no hot-key threshold.
        if lane.load and lane.rises_by(rise.factor) and in_surge.share > 0:
            yield in_surge
    if isinstance(component, Datastore) and (size := data_shared_by_load(component, measures.load)):
        yield from (KeyCeiling("data", "B", size, limit.size, limit.shards) for limit in size_limits(component))


def lanes_of_keys(component: Component, measures: Measures) -> Iterator[Lane]:
    """Yield the declared and the documented limits that one key of the component can reach."""
    partitions = partitions_of(component)
    # All keys share a single partition, so only per-key limits are relevant there.
    is_single_partition = partitions == 1
    if partitions or (isinstance(component, Topic) and is_read_in_sequence(component)):
        declared_lanes, _ = lanes_of(component, measures.load)
        for lane in declared_lanes:
            if lane.is_of_key or not is_single_partition:
                yield lane
    row_limit = row_lane(component, measures.load)
    if row_limit and not may_have_many_rows(component):
        # That all writes fit one row doesn't show that a key fits its range.
        is_exceeded = row_limit.load > row_limit.limit
        if is_exceeded or not splits_by_range(component):
            yield row_limit
    for documented in documented_lanes(component, measures):
        lacks_shards = not partitions and documented.measure in _PER_SHARD_MEASURES
        if documented.is_of_key or not (is_single_partition or lacks_shards):
            yield documented


def unit_uses(component: Component, measures: Measures, surge: float) -> list[float]:
    """Return how much of each limit the hottest key uses, at peak and in a surge.

    Each limit gives values for the key's whole partition, for the key alone, and for its consumer if it has one.
    """
    count = partitions_of(component)
    uses = []
    lanes = [*lanes_of_keys(component, measures), *_lanes_without_count(component, measures)]
    for lane in lanes:
        # Consumers read what was written, so a topic's reads have the same skew as its writes.
        key = hot_key(component, of_writes=lane.access != "reads" or isinstance(component, Topic))
        if key is None or not lane.limit:
            continue
        shares = [lane.busiest(key, count).share, key.share]
        if count and lane.consume and not lane.is_of_key:
            # The hot key's consumer may read other partitions too.
            effective_consumers = 1 / share_of_other_keys(lane, count)
            shares.append(with_other_keys(key.share, effective_consumers))
        factors = (1.0, surge) if lane.rises_by(surge) else (1.0,)
        uses += [share * factor * lane.load / lane.limit for share in shares for factor in factors]
    return uses + _uses_of_advice(component, measures)


def _lanes_without_count(component: Component, measures: Measures) -> list[Lane]:
    """Return the declared capacity limits of a range-partitioned datastore that has no fixed shard count."""
    is_uncounted = splits_by_range(component) and not partitions_of(component)
    return lanes_of(component, measures.load)[0] if is_uncounted else []


def _uses_of_advice(component: Component, measures: Measures) -> list[float]:
    """Return the utilisation of each recommended rate limit on a row, range or prefix."""
    comparison = measures.compare(component)
    compared = () if comparison is None else (*comparison.compared, *comparison.mildest)
    of_units = [breach for breach in compared if breach.measured.busiest or breach.measured.field == "hottest_key"]
    # "beyond" is the level of limits that are recommended or benchmarked, but not enforced.
    return [breach.exposure for breach in of_units if breach.level == "beyond"]


def _limits_one_record(component: Component, lane: Lane) -> bool:
    """Return whether the limit applies to a single row or item, as opposed to a whole partition."""
    if isinstance(lane, DocumentedLane):
        return lane.measure in _PER_ROW_MEASURES and lane.bound.limit.scope != "partition"
    return lane.is_of_key and not isinstance(component, Topic)


def documented_lanes(component: Component, measures: Measures) -> Iterator[DocumentedLane]:
    """Yield the load of all keys, with the lowest limit that the catalogue has for one key or partition."""
    subject = measures.subject(component)
    if subject is None:
        return
    for measure, (access, unit, load_of) in _TOTALS_BY_MEASURE.items():
        if not has_measure(subject, measure) or not _limits_one_key(measure, component):
            continue
        # A tested limit is somebody's benchmark, and a measured capacity is better than advice.
        ignored = ("tested", "recommended") if _is_measured(component, measure) else ("tested",)
        bounds = [bound for bound in measures.limits_on(component, measure) if bound.limit.kind not in ignored]
        if bounds:
            lowest = min(bounds, key=lambda bound: bound.usable)
            yield DocumentedLane(
                what=access,
                access=access,
                load=load_of(subject),
                limit=lowest.usable,
                unit=unit,
                field="",
                is_of_key=_has_unit_for_each_key(component, measure),
                measure=measure,
                bound=lowest,
            )


def _has_unit_for_each_key(component: Component, measure: str) -> bool:
    """Return whether the limit on this measure applies to each key separately, instead of to a shared partition."""
    if measure in _PER_SHARD_MEASURES:
        # In an object store without declared shards, each key value is a prefix with its own limit.
        return keeps_objects(component) and (partitions_of(component) or 1) == 1
    # In on-demand mode, partitions split until a hot key has its own.
    return "key" in measure or mode_of(component) == "on-demand"


def _is_measured(component: Component, measure: str) -> bool:
    """Return whether the manifest declares the capacity that the measure is compared with."""
    if measure in OF_A_NODE:
        return stated(component.spec, "capacity.reads" if measure.startswith("read") else "capacity.writes") is not None
    return is_measured(component, measure)


def _limits_one_key(measure: str, component: Component) -> bool:
    """Return whether a limit on this measure limits a single key of the component."""
    if measure in OF_A_NODE:  # one node serves the range of a key; with one node, the limit is that of the store
        return splits_by_range(component) and stated(component.spec, "nodes") != 1
    if measure in _PER_ROW_MEASURES:
        # A prefix covers many objects, so a limit on one object doesn't cap it.
        return not is_keyed_by_prefix(component)
    # The limit on one key's throughput only applies with message ordering.
    return measure != "key_write_throughput" or stated(component.spec, "ordering") != NONE


def _call_rate(subject: Subject) -> float:
    return sum(measured.value for measured in topic_call_rate(subject) if isinstance(measured, Figure))


def _record_rate(subject: Subject) -> float:
    """Return the topic's messages per second, or 0 if its producers aggregate records."""
    return 0.0 if aggregates_records(as_topic(subject)) else _request_rate(subject)


def _request_rate(subject: Subject) -> float:
    return subject.load.at_least(subject.component)


def _peak_read_rate(subject: Subject) -> float:
    rate, _ = at_peak(subject, "reads")
    return rate


def _peak_write_rate(subject: Subject) -> float:
    rate, _ = at_peak(subject, "writes")
    return rate


def _bytes_written_per_second(subject: Subject) -> float:
    return Inflow(subject, as_topic(subject)).bytes


def _bytes_read_per_second(subject: Subject) -> float:
    return _bytes_written_per_second(subject) * count_polling_groups(as_topic(subject))


_TOTALS_BY_MEASURE: Mapping[str, tuple[LaneAccess, str, Callable[[Subject], float]]] = {
    "partition_message_rate": ("messages", "/s", _record_rate),
    "key_message_rate": ("messages", "/s", _request_rate),
    "partition_write_throughput": ("throughput", "B/s", _bytes_written_per_second),
    "key_call_rate": ("calls", "/s", _call_rate),
    "key_write_throughput": ("throughput", "B/s", _bytes_written_per_second),
    "partition_read_throughput": ("reads", "B/s", _bytes_read_per_second),
    "hottest_key_write_units": ("write units", "/s", partial(units_of_all_keys, measure="hottest_key_write_units")),
    "hottest_key_read_units": ("read units", "/s", partial(units_of_all_keys, measure="hottest_key_read_units")),
    "hottest_key_request_units": (
        "request units",
        "/s",
        partial(units_of_all_keys, measure="hottest_key_request_units"),
    ),
    "hottest_key_write_rate": ("writes", "/s", _peak_write_rate),
    "hottest_key_read_rate": ("reads", "/s", _peak_read_rate),
    "hottest_key_rate": ("requests", "/s", _request_rate),
    "write_rate_per_shard": ("writes", "/s", _peak_write_rate),
    "read_rate_per_shard": ("reads", "/s", _peak_read_rate),
    "write_rate_per_node": ("writes", "/s", _peak_write_rate),
    "read_rate_per_node": ("reads", "/s", _peak_read_rate),
    "key_write_rate": ("writes", "/s", _peak_write_rate),
    "key_read_rate": ("reads", "/s", _peak_read_rate),
}
"""For each measure of one key or partition: what it counts, its unit, and the function for all keys together."""
