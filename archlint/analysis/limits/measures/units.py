"""Computes the load of a table, key or queue in the capacity units that managed stores and queues count.

archlint/knowledge/measures.py defines the measures. A larger item takes several units. If no size is set, each
request counts as one unit, which is the least that it can be.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator
from itertools import pairwise
from typing import NamedTuple

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.limits.figures import Figure, Found, MeasureTable, Relation, Subject, Term, missing_if
from archlint.analysis.limits.measures.stores import Access, at_peak
from archlint.analysis.limits.measures.topics import as_topic
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.instances import replication_factor, zones
from archlint.analysis.load.partition_keys import HotKey, Key, keys_of
from archlint.analysis.load.partitions.busiest_units import BusiestUnit, busiest_unit
from archlint.analysis.load.partitions.hot_keys import cooler_write_keys, keys_of_unknown_spread
from archlint.analysis.load.partitions.key_data import record_size
from archlint.analysis.requests.links import is_dead_letter
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Call, Component, Datastore, Publish, Topic, stated

KIB = 1024.0

WRITE = 5.0
"""Request units of Cosmos DB for the smallest write."""

_REQUEST_UNITS = {
    1: (1.0, WRITE), 2: (1.04, 6.29), 4: (1.14, 6.67), 8: (1.33, 7.04), 16: (1.67, 9.52), 32: (2.19, 11.23),
    64: (4.76, 22.67), 128: (9.95, 48.19), 256: (20.28, 98.29), 512: (40.95, 184.57), 1024: (145.9, 625.0),
    2048: (291.8, 1250.0),
}  # fmt: skip
"""By the KiB of an item, the units of a point read and of a write without indexes.

Azure Cosmos DB documentation, "Understand request units consumption", 2026,
https://learn.microsoft.com/azure/cosmos-db/understand-request-unit-consumption.
"""

_PROJECTION = "ProjectionType"
"""The setting for what all indexes copy from an item. With a dot and the name of a key, it is for that index."""

_STRONG_CONSISTENCY = frozenset({"linearizable", "serializable", "snapshot", "bounded"})
"""Levels of consistency whose reads cost twice as much. If none is set, the cheaper reads are the default."""
_SIZE_OF: dict[Access, str] = {"reads": "response", "writes": "payload"}


class _AccessLoad(NamedTuple):
    """The reads or the writes of a store: their rate, the mean units of one request, and the missing fields.

    `by_calls` are the units that the sizes of the calls give, if whole items of the mean size give more.
    """

    what: Access
    rate: float
    units: float
    missing: tuple[str, ...]
    by_calls: float | None = None

    def times(self, factor: float) -> _AccessLoad:
        """Return the load with this many times the units for each request."""
        return self._replace(units=self.units * factor, by_calls=self.by_calls and self.by_calls * factor)

    @property
    def terms(self) -> tuple[Term, ...]:
        """Return the rate and the units of one request as terms for a finding's arithmetic."""
        return (Term(f"{self.what} at peak", self.rate, "/s"), Term(f"units of one of the {self.what}", self.units))


class _Tariff(NamedTuple):
    """Functions that give the units of one request: from the size of its item, and from the mean size of many."""

    of_item: Callable[[float], float]
    of_mean: Callable[[float], float]


def _block_tariff(block: float) -> _Tariff:
    """Return a tariff that charges one unit per `block` bytes, rounded up."""
    return _Tariff(lambda size: max(1, math.ceil(size / block)), lambda mean: max(1.0, mean / block))


def _cosmos_tariff(access: Access) -> _Tariff:
    """Return the tariff of Cosmos DB for reads or writes, in request units."""
    points = [(kib * KIB, read if access == "reads" else write) for kib, (read, write) in _REQUEST_UNITS.items()]

    def units(size: float) -> float:
        """Return the request units for an item of this size, interpolated between the documented sizes."""
        for (small, small_units), (large, large_units) in pairwise(points):
            if size <= large:
                return small_units + (large_units - small_units) * max(0.0, size - small) / (large - small)
        return points[-1][1]

    return _Tariff(units, units)


_WRITE_UNITS = _block_tariff(KIB)
_READ_UNITS = _block_tariff(4 * KIB)


def _access_load(subject: Subject, access: Access, tariff: _Tariff) -> _AccessLoad:
    """Return the rate and mean units of the reads or writes, from the sizes of calls or the mean item size."""
    rate, missing = at_peak(subject, access)
    if access == "reads" and missing:  # calls without `access` take at least what reads do
        writes, _ = at_peak(subject, "writes")
        rate = max(rate, subject.load.at_least(subject.component) - writes)
    missing_with_size = (*missing, f"services.*.calls.{_SIZE_OF[access]}")
    min_units = float(tariff.of_item(0))
    calls = [call for call in calls_to(subject.component) if call.access == access.removesuffix("s")]
    sizes = [(subject.load.of_call_at_least(call), getattr(call.spec, _SIZE_OF[access])) for call in calls]
    sized = [(load.value, size) for load, size in sizes if size is not None and isinstance(load, Known)]
    item_size = record_size(subject.component)
    sized_rate = sum(call_rate for call_rate, _ in sized)
    if not sized_rate:
        if item_size is None:
            return _AccessLoad(access, rate, min_units, missing_with_size)
        return _AccessLoad(access, rate, tariff.of_mean(item_size), missing)

    # Weight each call's units by its rate. Requests of unknown size cost the minimum.
    has_all_sizes = all(size is not None for _, size in sizes)
    unsized_rate = 0.0 if has_all_sizes else max(0.0, rate - sized_rate)
    total_units = sum(call_rate * tariff.of_item(size) for call_rate, size in sized) + unsized_rate * min_units
    mean_units = total_units / (sized_rate + unsized_rate)

    # A request is charged for its whole item, even if it only transfers a part.
    if item_size is not None and exceeds(tariff.of_mean(item_size), mean_units):
        return _AccessLoad(access, rate, tariff.of_mean(item_size), missing, by_calls=mean_units)
    return _AccessLoad(access, rate, mean_units, missing if has_all_sizes else missing_with_size)


def _with_whole_items(measured: Figure, loads: list[_AccessLoad]) -> Figure:
    """If the mean item size raised the value, return it marked with that assumption, and otherwise unchanged."""
    units_for_whole_items = sum(load.rate * load.units for load in loads)
    units_for_call_sizes = sum(load.rate * (load.by_calls or load.units) for load in loads)
    if not exceeds(units_for_whole_items, units_for_call_sizes):
        return measured
    return measured.assuming(
        "each request is charged for a whole item of average size", units_for_call_sizes / units_for_whole_items
    )


def hottest_key_write_units(subject: Subject) -> Found:
    yield from _hottest_key_units(subject, [_access_load(subject, "writes", _WRITE_UNITS)], "hottest_key_write_units")


def hottest_key_read_units(subject: Subject) -> Found:
    yield from _hottest_key_units(subject, [_read_unit_load(subject)], "hottest_key_read_units")


def hottest_key_request_units(subject: Subject) -> Found:
    yield from _hottest_key_units(subject, _request_unit_loads(subject), "hottest_key_request_units")


def _read_unit_load(subject: Subject) -> _AccessLoad:
    """Return the store's reads in read units: one for each 4 KiB, and half of that if reads may be stale."""
    reads = _access_load(subject, "reads", _READ_UNITS)
    return reads if _has_strong_consistency(subject.component) else reads.times(0.5)


def _request_unit_loads(subject: Subject) -> list[_AccessLoad]:
    """Return the store's reads and writes in request units, as lower bounds: queries and indexes take more."""
    reads = _access_load(subject, "reads", _cosmos_tariff("reads"))
    if _has_strong_consistency(subject.component):
        reads = reads.times(2)
    return [reads, _access_load(subject, "writes", _cosmos_tariff("writes"))]


def write_units(subject: Subject) -> Found:
    return _table_units(subject, [_access_load(subject, "writes", _WRITE_UNITS)], "write_units")


def index_write_units(subject: Subject) -> Found:
    """Yield a lower bound on an index's write units per second: one per write, because it may only hold keys."""
    writes = _access_load(subject, "writes", _WRITE_UNITS)
    shares = [key.share_of_writes for key in keys_of(subject.component).values() if key.share_of_writes is not None]
    writes = writes._replace(rate=writes.rate * min(shares, default=1.0), units=1.0, by_calls=None)
    return _table_units(subject, [writes], "index_write_units", "" if shares else "every write updates the index")


def read_units(subject: Subject) -> Found:
    """Yield a lower bound on the table's read units per second.

    It excludes the reads that indexes could serve, and the calls without `access` that could be writes.
    """
    reads = _read_unit_load(subject)
    known_reads, _ = at_peak(subject, "reads")
    without_access = reads.rate - known_reads
    write_capacity = _capacity_setting(subject, "MaxWriteRequestUnits", "MaxWriteCapacityUnits", "WriteCapacityUnits")
    as_writes = without_access if write_capacity is None else min(without_access, write_capacity)
    index_units = _capacity_setting(subject, "IndexReadCapacityUnits")
    rate = max(0.0, reads.rate - as_writes - (index_units or 0.0) / reads.units)
    has_unknown_index_reads = index_units is None and stated(subject.component.spec, "indexes") is not None
    assumes = "no reads use an index" if has_unknown_index_reads else ""
    return _table_units(subject, [reads._replace(rate=rate)], "read_units", assumes)


def _capacity_setting(subject: Subject, *keys: str) -> float | None:
    """Return the number in the first of these settings that is set, or None."""
    setting = subject.others.setting(subject.component, *keys)
    return float(setting.value) if setting is not None and str(setting.value).isdecimal() else None


def request_units(subject: Subject) -> Found:
    """Yield the request units per second in one region: for every write, and at best an even part of the reads."""
    reads, writes = _request_unit_loads(subject)
    reads = reads._replace(rate=reads.rate / _region_count(subject.component))
    return _table_units(subject, [reads, writes], "request_units")


def _region_count(store: Component) -> int:
    """Return the number of regions of the store: from its zones, else its replication factor, else 1."""
    regions = stated(store.system.manifest, "topology.regions") or {}
    by_zones = sum(not set(zones(store)).isdisjoint(region.zones or ()) for region in regions.values())
    return by_zones or replication_factor(store) or 1


def _table_units(subject: Subject, loads: list[_AccessLoad], means: str, assumes: str = "") -> Found:
    """Yield the units per second of the whole table, summed over these reads and writes."""
    missing = tuple(sorted({name for load in loads for name in load.missing}))
    total = sum(load.rate * load.units for load in loads)
    if total:
        measured = Figure(
            total, subject.component, None, means, terms=tuple(term for load in loads for term in load.terms),
            formula=" + ".join(f"{load.what} x units per request" for load in loads), missing=missing, assumes=assumes,
        )  # fmt: skip
        yield _with_whole_items(measured, loads)
    elif "load.reads" in missing or "load.writes" in missing:
        yield Unknown(*missing)


def delivery_rate(subject: Subject) -> Found:
    """Yield the mean messages per second that a queue must deliver, or its peak if no mean is set."""
    topic = as_topic(subject)
    load = subject.load
    # Messages can wait, so the mean decides. Without one, nothing shows that the queue drains after a peak.
    mean = load.mean_of_topic(topic)
    if isinstance(mean, Known):
        yield Figure(mean.value, topic, None, "delivery_rate")
    elif peak := load.at_least(topic):
        missing = () if isinstance(load.of_topic(topic), Known) else ("services.*.publishes.rate",)
        yield Figure(peak, topic, None, "delivery_rate", missing=missing, assumes="the peak rate, as no mean is set")
    else:
        yield Unknown("services.*.publishes.rate")


def units_of_all_keys(subject: Subject, measure: str) -> float:
    """Return the capacity units per second of all keys together, for one of the `hottest_key_*_units` measures."""
    if measure == "hottest_key_request_units":
        loads = _request_unit_loads(subject)
    elif measure == "hottest_key_read_units":
        loads = [_read_unit_load(subject)]
    else:
        loads = [_access_load(subject, "writes", _WRITE_UNITS)]
    return sum(load.rate * load.units for load in loads)


def units_by_access(subject: Subject, measure: str) -> dict[str, float]:
    """Return the relative units of the requests that a measure of read or request units counts; otherwise nothing."""
    if measure.endswith("read_units"):
        return {"reads": 1.0, "other": 1.0}
    if not measure.endswith("request_units"):
        return {}
    reads, writes = _request_unit_loads(subject)
    read_units = reads.units / (_region_count(subject.component) if measure == "request_units" else 1)
    return {"reads": read_units, "other": read_units, "writes": writes.units}


def relative_units(subject: Subject, measure: str, call: Call) -> float:
    """Return a call's capacity units as a multiple of the mean for its access; 1 if the measure doesn't count them."""
    access: Access = "reads" if call.reads else "writes"
    unit_name = measure.removeprefix("hottest_key_")
    if call.access is None or unit_name not in ("request_units", f"{call.access}_units"):
        return 1.0
    tariff = {"read_units": _READ_UNITS, "write_units": _WRITE_UNITS}.get(unit_name) or _cosmos_tariff(access)
    mean = _access_load(subject, access, tariff)
    size = getattr(call.spec, _SIZE_OF[access])
    is_charged_for_whole_items = bool(mean.by_calls)
    return 1.0 if size is None or is_charged_for_whole_items else tariff.of_item(size) / mean.units


def _has_strong_consistency(store: Component) -> bool:
    return stated(store.spec, "consistency") in _STRONG_CONSISTENCY


def _hottest_key_units(subject: Subject, loads: list[_AccessLoad], means: str) -> Found:
    """Yield the capacity units per second of each key's hottest value.

    If its share is unknown, the result is a lower bound, and the table's total is the upper bound.
    """
    store = subject.component
    missing = {name for load in loads for name in load.missing}
    total = sum(load.rate * load.units for load in loads)
    if not total:
        if missing & {"load.reads", "load.writes"}:
            yield Unknown(*sorted(missing))
        return
    of_writes = any(load.what == "writes" and load.rate for load in loads)
    # An unknown share counts as 0, and "cardinality" marks it as a lower bound.
    key = busiest_unit(store, "key", of_writes=of_writes).key or HotKey(0.0, stated_by="cardinality")
    upper_bound = None
    if unknown_keys := keys_of_unknown_spread(store, of_writes=of_writes):
        upper_bound = None if missing else total
        missing.update(f"{field}.hottest" for field in unknown_keys)
    for hot in (key, *(cooler_write_keys(store) if of_writes else ())):
        for measured in _units_by_projection(subject, hot, loads, means):
            yield measured._replace(missing=tuple(sorted(missing)), most=upper_bound)


def _units_by_projection(subject: Subject, hot: HotKey, loads: list[_AccessLoad], means: str) -> Iterator[Figure]:
    """Yield the units of the hot key. For an index that may not hold whole items, yield those of both readings."""
    store = subject.component
    key = keys_of(store)[hot.field]
    whole_items = _units_of_key(store, hot, loads, means)
    projection = _projection_of(subject, key) if key.is_of_index else "ALL"
    if projection == "ALL":
        yield whole_items
        return
    least_units = WRITE if means == "hottest_key_request_units" else 1.0
    small = [load._replace(units=least_units, by_calls=None) if load.what == "writes" else load for load in loads]
    small_entries = _units_of_key(store, hot, small, means)
    yield small_entries
    if projection != "KEYS_ONLY" and exceeds(whole_items.value, small_entries.value):
        name = _PROJECTION if key.name is None else f"{_PROJECTION}.{key.name}"
        assumes = f"the index holds whole items. If its entries are under 1KiB, add `{name}: KEYS_ONLY` to `settings`"
        yield whole_items.assuming(assumes, sure=0.0)


def _projection_of(subject: Subject, key: Key) -> str:
    """Return what the index copies from each item, as set for its key or for all indexes; "" if it isn't set."""
    setting = subject.others.setting(subject.component, f"{_PROJECTION}.{key.name}", _PROJECTION)
    return "" if setting is None else str(setting.value).upper()


def _units_of_key(store: Component, key: HotKey, loads: list[_AccessLoad], means: str) -> Figure:
    """Return the capacity units per second that go to the hot key."""
    total = sum(load.rate * load.units for load in loads)
    share = key.share
    is_inherited_from_topic = key.stated_by == "name"
    if is_inherited_from_topic:  # that skew only applies to writes
        written = sum(load.rate * load.units for load in loads if load.what == "writes")
        share = max(share * written / total, key.stated_share)
    terms = [term for load in loads for term in load.terms]
    total_formula = " + ".join(f"{load.what} x units per request" for load in loads)
    measured = Figure(
        total * share, store, key.field, means,
        terms=(*terms, Term("share of the hottest key", share, "fraction")),
        formula=f"({total_formula}) x hottest key share",
    )  # fmt: skip
    return _with_whole_items(measured, loads).of_unit(BusiestUnit("key", key._replace(share=share)))


def topic_call_rate(subject: Subject) -> Found:
    """Yield the calls per second that send to a topic: one for each message, or for each declared batch."""
    topic = as_topic(subject)
    if not topic.publishers and is_dead_letter(topic):
        return
    rates = [(publish, subject.load.of_publish(publish)) for publish in topic.publishers]
    known = [(publish, rate.value) for publish, rate in rates if isinstance(rate, Known)]
    if not known and (peak := subject.load.at_least(topic)):
        batch = max((publish.spec.batch or 1 for publish in topic.publishers), default=1)
        terms = (Term("messages in", peak, "/s"), Term("messages in a call", batch))
        yield Figure(peak / batch, topic, "load.peak", "topic_call_rate", of=(topic,), terms=terms, certain=False)
        return
    if not known:
        yield Unknown("services.*.publishes.rate")
        return
    yield _calls_of_publishes(topic, known, is_complete=len(known) == len(rates))


def _calls_of_publishes(topic: Topic, known: list[tuple[Publish, float]], *, is_complete: bool) -> Figure:
    """Return the sum of message rate / batch size over the publishes, with the fix pointing at the busiest."""
    calls = [(publish, rate / (publish.spec.batch or 1)) for publish, rate in known]
    largest, _ = max(calls, key=lambda publish_and_rate: publish_and_rate[1])
    total = sum(count for _, count in calls)
    certain = all(publish.spec.batch for publish, _ in known)
    messages = sum(rate for _, rate in known)
    noun = "messages in a call" if certain else "messages in a call (default)"
    return Figure(
        total, largest, "" if largest.call else "batch", "topic_call_rate", of=(topic,),
        terms=(Term("messages in", messages, "/s"), Term(noun, messages / total if total else 1.0)),
        formula="sum of rate / batch", certain=certain,
        missing=() if is_complete else ("services.*.publishes.rate",),
        relation=Relation(factor=messages, inverse=True) if len(known) == 1 else None,
    )  # fmt: skip


def key_call_rate(subject: Subject) -> Found:
    """Yield the calls that send the messages of the hottest key."""
    topic = as_topic(subject)
    busiest = busiest_unit(topic, "key")
    key = busiest.key
    if key is None:
        return
    for calls in topic_call_rate(subject):
        if isinstance(calls, Unknown):
            yield calls
            continue
        yield calls._replace(
            value=calls.value * key.share,
            at=topic,
            field="partition_key",
            means="hottest_key_calls",
            terms=(*calls.terms, Term("share of the key", key.share, "fraction")),
            formula="sum of rate / batch x hottest key share",
            missing=(*calls.missing, *missing_if(key.is_least, "partition_key.hottest")),
            relation=None,
        ).of_unit(busiest)


UNIT_MEASURES: MeasureTable = {
    "hottest_key_read_units": ((Datastore,), hottest_key_read_units),
    "hottest_key_request_units": ((Datastore,), hottest_key_request_units),
    "hottest_key_write_units": ((Datastore,), hottest_key_write_units),
    "delivery_rate": ((Topic,), delivery_rate),
    "index_write_units": ((Datastore,), index_write_units),
    "key_call_rate": ((Topic,), key_call_rate),
    "read_units": ((Datastore,), read_units),
    "request_units": ((Datastore,), request_units),
    "write_units": ((Datastore,), write_units),
    "topic_call_rate": ((Topic,), topic_call_rate),
}
"""For each measure: the kinds of component that have it, and the function that computes it."""
