"""Finds how much data the largest value of a store's partition key holds.

`largest` takes precedence if it is set. Otherwise a value's share of the data is assumed to equal its share of the
writes; reads say nothing about size. The mean is a lower bound. A key with a time period holds one period's data.
"""

from __future__ import annotations

from typing import Literal, NamedTuple

from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.partition_keys import HotKey, Key, key_of, keys_of
from archlint.analysis.load.partitions.busiest_units import BusiestUnit, key_share_at
from archlint.analysis.load.partitions.hot_keys import hot_value_of_writes, partitions_of
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.settings.meanings import seconds_in, setting_for
from archlint.analysis.technology import known_technology, served_at
from archlint.analysis.values import Known
from archlint.common.time_units import DAY
from archlint.system.elements import Component, stated

LONGEST_GROWTH = 365 * DAY
"""The seconds for which a partition is followed, if neither its key nor a retention ends its growth sooner."""

_FEW_WRITES = 0.05
"""With a smaller part of writes among all accesses, `hottest` is a share of reads."""
_AS_THE_LOAD = "the key's share of the data equals its share of the load. If not, set `largest`"


class Inflow(NamedTuple):
    """A datastore's growth in bytes per second, one key value's `share` of it, and the assumption behind that."""

    rate: float
    share: float
    assumes: str


class KeyData(NamedTuple):
    """The bytes and records under one value of a key, each None if it is not known.

    `origin` says how they follow: from `largest`, from the `load` of the hottest value, as the `mean`, or from the
    `inflow` of so many `seconds`. `share` is their part of all stored data.
    `index_key` is the key, if it is that of an index.
    """

    origin: Literal["largest", "load", "mean", "inflow"]
    size: float | None
    records: float | None
    share: float | None
    assumes: str = ""
    inflow: Inflow | None = None
    seconds: float = 0.0
    index_key: Key | None = None


class SizeLimit(NamedTuple):
    """The most bytes under one key; or in the shard of that key, if there are so many `shards`."""

    size: float
    shards: int | None = None


def size_limits(store: Component) -> list[SizeLimit]:
    """Return each limit of the store's technology on the data of its largest key."""
    technology = known_technology(served_at(store))
    shards = stated(store.spec, "shards") or 1
    applies = {"partition_size": True, "shard_key_size": shards > 1, "item_collection_size": has_local_index(store)}
    size = stated(store.spec, "size")
    records = stated(store.spec, "records")
    is_routed = stated(store.spec, "partition_key") is not None
    limits = []
    for limit in technology.limits if technology else ():
        if applies.get(limit.measure or ""):
            limits.append(SizeLimit(limit.amount))
        elif limit.measure == "records_per_partition" and size and records:
            limits.append(SizeLimit(limit.amount * size / records))
        elif limit.id == "shard_size" and shards > 1 and is_routed:
            limits.append(SizeLimit(limit.amount, shards))
    return limits


def most_under_one_key(store: Component) -> float | None:
    """Return the size in bytes at which one key exceeds a limit, allowing for other keys in its shard, or None."""
    total = stated(store.spec, "size")
    max_sizes = []
    for limit in size_limits(store):
        if limit.shards is None:
            max_sizes.append(limit.size)
        elif total:
            max_sizes.append(total * key_share_at(limit.size / total, limit.shards))
    return min(max_sizes, default=None)


def has_local_index(store: Component) -> bool:
    """Return whether the store declares more indexes than global ones."""
    indexes = stated(store.spec, "indexes.count")
    global_indexes = stated(store.spec, "indexes.global_secondary")
    return indexes is not None and global_indexes is not None and indexes > global_indexes


def largest_values(store: Component, load: Load) -> list[KeyData]:
    """Return every available estimate of the data under the largest key value. The highest one applies."""
    key = key_of(store)
    estimates: list[KeyData | None]
    if key.largest is not None:
        estimates = [_stated_largest(store, key, key.largest)]
        if not key.holds_one_period:
            estimates += [_mean_data_per_value(store, key), _largest_after_growth(store, key, key.largest, load)]
    elif _is_only_a_named_period(key):
        estimates = [_mean_data_per_value(store, key), _accumulated_data(store, key, load)]
    elif key.holds_one_period:
        estimates = [_accumulated_data(store, key, load) or _mean_data_per_value(store, key)]
    else:
        estimates = [
            _by_share_of_load(store, key, load),
            _mean_data_per_value(store, key),
            _accumulated_data(store, key, load),
        ]
    return [estimate for estimate in estimates if estimate is not None]


def largest_values_of_indexes(store: Component) -> list[KeyData]:
    """Return the largest value of each index key that declares it. Such an index is a table of its own."""
    keys = (key for key in keys_of(store).values() if key.is_of_index)
    return [
        KeyData("largest", size=key.largest / key.split.value, records=None, share=None, index_key=key)
        for key in keys
        if key.largest
    ]


def data_shared_by_load(store: Component, load: Load) -> float | None:
    """Return the total bytes that are assumed to be distributed over key values like the load, or None."""
    key = key_of(store)
    if key.largest is not None or _is_mostly_read(store, load):
        return None
    seconds = _time_of_growth(store, key)
    inflow = _inflow(store, load) if seconds else None
    added = inflow.rate * seconds if inflow and seconds else 0.0
    stored = 0.0 if key.holds_one_period else stated(store.spec, "size") or 0.0
    return max(added, stored) or None


def lacks_largest_value(store: Component, load: Load) -> bool:
    """Return whether the largest key value may hold more data than can be derived from the manifest."""
    key = key_of(store)
    if key.largest is not None:
        return False
    if key.values == 1:
        return False  # the only value holds all the data
    if key.grows == "each-write" or _most_records_of_value(store) == 1:
        return False  # each value holds one record
    hot = hot_value_of_writes(store)
    if hot is None or hot.is_least:
        return True  # the skew is unknown, or only a lower bound
    if hot.share <= 0:
        return False  # with `hottest: 0%`, no value repeats
    if key.holds_one_period:
        return _accumulated_data(store, key, load) is None  # one period's writes bound the size
    return True


def largest_shard(store: Component, load: Load) -> BusiestUnit:
    """Return the shard that holds the most, with its share of the store's data."""
    known = [data for data in largest_values(store, load) if data.origin != "inflow" and data.share is not None]
    largest = max(known, key=lambda data: data.share or 0.0, default=None)
    count = partitions_of(store) or 1
    if largest is None:
        return BusiestUnit("shard", None, count)
    source_field = {"largest": "largest", "mean": "cardinality"}.get(largest.origin, "hottest")
    key = HotKey(largest.share or 0.0, stated_by=source_field, parts=key_of(store).split.value, assumes=largest.assumes)
    return BusiestUnit("shard", key, count)


def record_size(store: Component) -> float | None:
    """Return the mean bytes of a record: as declared, or `size` / `records`. None if it is not known."""
    entry_size: float | None = stated(store.spec, "entry_size")
    size = stated(store.spec, "size")
    records = stated(store.spec, "records")
    if entry_size is None and size is not None and records:
        return float(size / records)
    return entry_size


def inflow_of_hottest(store: Component, load: Load) -> Inflow | None:
    """Return the datastore's growth rate with its hottest key value's share, or None if either is unknown."""
    key = key_of(store)
    hot = hot_value_of_writes(store)
    # In a read-heavy datastore, `hottest` describes the reads, so assume that writes are evenly distributed.
    if hot is not None and hot.stated_by == "hottest" and _is_mostly_read(store, load):
        hot = HotKey(1 / key.count) if key.count else None
    # A key that is only a period gets all of that period's data, whatever its share over all time is.
    if _is_only_a_named_period(key):
        hot = HotKey(1 / key.split.value, assumes=f"'{key.name}' is the period of each write. If not, set `grows`")
    inflow = _inflow(store, load)
    if hot is None or inflow is None:
        return None
    return Inflow(inflow.rate, share=hot.share, assumes=inflow.assumes or hot.assumes or _AS_THE_LOAD)


def _is_only_a_named_period(key: Key) -> bool:
    """Return whether the key is just a period, such as `day`, and doesn't set `grows`. Its values are the periods."""
    return key.grows is None and key.holds_one_period and all(part.kind == "period" for part in key.parts)


def _inflow(store: Component, load: Load) -> Inflow | None:
    """Return the whole datastore's growth rate, from `growth` or otherwise from its writes, or None."""
    if (growth := stated(store.spec, "growth")) is not None:
        return Inflow(float(growth), share=1.0, assumes="")
    writes = load.access_at_least(store, "writes")
    at_peak = sum(_bytes_added(store, load))
    assumes = "each write adds its `payload` to the stored data"
    if not at_peak and not any(call.writes and call.spec.payload for call in calls_to(store)):
        at_peak = writes * (stated(store.spec, "entry_size") or 0.0)
        assumes = "each write adds a record"
    if not at_peak or not writes:
        return None
    mean = load.mean_part(store, "writes")
    if isinstance(mean, Known):
        return Inflow(at_peak * mean.value / writes, share=1.0, assumes=f"{assumes}. If not, set `growth`")
    return Inflow(at_peak, share=1.0, assumes=f"{assumes}, and writes stay at the peak rate. If not, set `growth`")


def retention_of(store: Component) -> float:
    """Return the datastore's retention in seconds, capped at a year. A setting of 0 or -1 means unlimited."""
    seconds = seconds_in(setting_for("data-retention", store)) or 0.0
    return seconds if 0 < seconds < LONGEST_GROWTH else LONGEST_GROWTH


def _stated_largest(store: Component, key: Key, largest: float) -> KeyData:
    total = stated(store.spec, "size")
    size = (largest if total is None else min(largest, total)) / key.split.value
    share = size / total if total else None
    records = stated(store.spec, "records")
    return KeyData("largest", size=size, records=share * records if share and records else None, share=share)


def _largest_after_growth(store: Component, key: Key, largest: float, load: Load) -> KeyData | None:
    """Return the largest key value after a year of average growth, unless its growth is bounded or forecast."""
    inflow = _inflow(store, load)
    if inflow is None or not key.count or _time_of_growth(store, key) != LONGEST_GROWTH:
        return None
    even = Inflow(inflow.rate, share=1 / key.count, assumes=inflow.assumes)
    size = largest / key.split.value + even.rate * even.share * LONGEST_GROWTH
    return KeyData(
        "inflow",
        size=size,
        records=None,
        share=None,
        assumes=_with_period_assumption(key, even.assumes),
        inflow=even,
        seconds=LONGEST_GROWTH,
    )


def _by_share_of_load(store: Component, key: Key, load: Load) -> KeyData | None:
    """Return the data of the hottest value if it has the same share of the data as of the load, or None."""
    if key.hottest is None or _is_mostly_read(store, load):
        return None
    share = key.hottest.value
    if (most := _most_records_of_value(store)) is not None:
        share = min(share, most / stated(store.spec, "records"))
    # The estimate from the mean already covers an even share.
    if share <= (1 / key.values if key.values else 0.0):
        return None
    return _share_of_all(store, "load", share / key.split.value, _with_period_assumption(key, _AS_THE_LOAD))


def _mean_data_per_value(store: Component, key: Key) -> KeyData | None:
    if not key.count:
        return None
    assumes = "`cardinality` counts keys across all time periods. If not, set `growth`"
    may_count_one_period = key.holds_one_period and not _is_only_a_named_period(key)
    return _share_of_all(store, "mean", 1 / key.count, assumes if may_count_one_period else "")


def _share_of_all(store: Component, origin: Literal["load", "mean"], share: float, assumes: str) -> KeyData:
    """Return this share of the datastore's bytes and records. A total that isn't set stays None."""
    size = stated(store.spec, "size")
    records = stated(store.spec, "records")
    return KeyData(
        origin, size=size and size * share, records=records and records * share, share=share, assumes=assumes
    )


def _accumulated_data(store: Component, key: Key, load: Load) -> KeyData | None:
    """Return the data that the hottest key value accumulates while its partition grows, or None if unknown."""
    seconds = _time_of_growth(store, key)
    inflow = None if seconds is None else inflow_of_hottest(store, load)
    if seconds is None or inflow is None:
        return None
    size = inflow.rate * inflow.share * seconds
    return KeyData(
        "inflow",
        size=size,
        records=None,
        share=None,
        assumes=_with_period_assumption(key, inflow.assumes),
        inflow=inflow,
        seconds=seconds,
    )


def _time_of_growth(store: Component, key: Key) -> float | None:
    """Return how many seconds one partition keeps growing, or None if that is unknown or forecast elsewhere."""
    if key.grows == "each-write":
        return None
    if key.holds_one_period:
        return key.period and min(key.period, retention_of(store))
    if stated(store.spec, "growth") is None:
        # Where each value of the key has one record, the writes replace these.
        return None if _most_records_of_value(store) == 1 else retention_of(store)
    # If both `size` and `growth` are set, the limit checks forecast when the partition fills up.
    return None if stated(store.spec, "size") is not None else retention_of(store)


def _with_period_assumption(key: Key, assumes: str) -> str:
    """Extend `assumes` to say that the key gets no new values each period, if its name suggests that it might."""
    if not key.may_rise or key.holds_one_period:
        return assumes
    unbounded = f"'{key.name}' doesn't get new values each period. If it does, set `grows`"
    return f"{assumes}. Also assumes {unbounded}" if assumes else unbounded


def _most_records_of_value(store: Component) -> float | None:
    """Return the maximum records under one key value, given that every other value has at least one, or None."""
    records = stated(store.spec, "records")
    values = key_of(store).values
    # Fewer records than values cannot be true, and so bound nothing.
    return float(records - values + 1) if records and values and records >= values else None


def _is_mostly_read(store: Component, load: Load) -> bool:
    writes = load.writes(store)
    reads = load.access_at_least(store, "reads")
    return isinstance(writes, Known) and writes.value < _FEW_WRITES * (reads + writes.value)


def _bytes_added(store: Component, load: Load) -> list[float]:
    """Return the bytes per second at peak of each write. A conditional write may insert too."""
    added = []
    for call in calls_to(store):
        if call.writes and call.spec.payload:
            rate = load.of_call_at_least(call)
            added.append(rate.value * call.spec.payload if isinstance(rate, Known) else 0.0)
    return added
