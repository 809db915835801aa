"""Writes the fix for a key with a value that holds too much: a bucket of time, a finer key, or a split."""

from __future__ import annotations

from archlint.analysis.formulas.thresholds import NEAR, round_down, round_up
from archlint.analysis.load.key_names import PERIODS
from archlint.analysis.load.partition_keys import Key, key_of
from archlint.analysis.load.partitions.key_data import (
    LONGEST_GROWTH,
    KeyData,
    inflow_of_hottest,
    largest_values,
    size_limits,
)
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.technology import behaves
from archlint.checks.fixes.split_keys import finer_key_than, quoted_name, replace_key
from archlint.plugin import Component, Remedy, edit, either, given, quoted_edit, show, stated

_MOST_SUFFIXES = 100
"""Every read of a split key queries all of its parts, so more than this many isn't practical."""


def repair_large_key(store: Component, load: Load, data: KeyData, excess: float) -> Remedy:
    """Return the fix for a key value that holds `excess` times as much data as it should."""
    if data.index_key is not None:
        largest = round_down(given(data.size) / excess, "B").text
        change = "Add a bucket (such as the day) to the index key, so no key value holds more than "
        return either(change + edit(f"{data.index_key.field}.largest", largest))

    key = key_of(store)
    max_bytes = _bytes_that_fit(store, key, data, excess)
    sizes = [other.size for other in largest_values(store, load) if other.size]
    if max_bytes:
        excess = max(excess, max(sizes, default=0.0) / max_bytes)

    # A split only postpones the limit of a value that keeps growing.
    is_growing = data.origin == "inflow" or bool(stated(store.spec, "growth"))
    split = "" if is_growing and not key.holds_one_period else _split(store, key, excess)

    # A wide-column store reads a partition by time. Elsewhere, each query would have to name the periods.
    takes_bucket = behaves(store, "writes-on-every-node") or key.grows == "each-period" or key.may_rise
    # A shorter period doesn't help a purely time-based key, because one value still gets all writes.
    if not takes_bucket or not _non_time_parts(key) or key.grows == "each-write":
        change = f"Use {finer_key_than(key)} (such as a hierarchical or composite key with an ID)"
        return either(_smaller_values(store, data, excess, max_bytes, change, name="NEW_KEY"), split)
    bucket = _bucket_of_time(store, load, key, max_bytes) if max_bytes else ""
    change = "Add a bucket (such as the day) to the key"
    return either(bucket or _smaller_values(store, data, excess, max_bytes, change, _with_period(key, "day")), split)


def _non_time_parts(key: Key) -> list[str]:
    """Return the names of the key's parts that aren't timestamps, or ["ID"] if its parts are unknown."""
    return [part.name for part in key.parts if not part.is_time] if key.parts else ["ID"]


def _with_period(key: Key, period: str) -> str:
    return " + ".join((*_non_time_parts(key), period))


def _bytes_that_fit(store: Component, key: Key, data: KeyData, excess: float) -> float | None:
    """Return the bytes that one value may hold today, under all limits and after a year of growth; or None."""
    if not data.size:
        return None
    limits = [NEAR * limit.size for limit in size_limits(store) if limit.shards is None]
    growth = stated(store.spec, "growth")
    size = stated(store.spec, "size")
    growth_factor = 1.0
    # A key that gets new values each period grows in their number, not in their size.
    if growth and size and not key.holds_one_period:
        growth_factor = 1 + growth * LONGEST_GROWTH / size
    within_exceeded_limit = data.size / excess
    within_limits_after_growth = [limit / growth_factor for limit in limits]
    return float(min([within_exceeded_limit, *within_limits_after_growth]))


def _smaller_values(
    store: Component, data: KeyData, excess: float, max_bytes: float | None, change: str, name: str
) -> Remedy:
    """Return the advice to make this `change` to the key, with the target that the new key must reach."""
    key = key_of(store)
    if data.origin == "mean" and key.count:
        values = round_up(key.count * excess)
        aim = f"there are at least {show(values.value, 'key values')}"
        key_fields = f"cardinality: {values.text}"
    elif max_bytes is None:
        share = round_down((data.share or 1.0) / excess, "fraction").text
        aim = f"no key value has more than {share} of the records"
        key_fields = f"hottest: {share}"
    else:
        largest = round_down(max_bytes, "B").text
        aim = f"no key value holds more than {largest}"
        key_fields = f"largest: {largest}"
    has_time_bucket = name != "NEW_KEY"  # the placeholder stands for a key that the user has to choose
    if has_time_bucket:
        key_fields = f"grows: each-period, {key_fields}"
    return f"{change}, so {aim}. " + replace_key(store, key_fields, name=name)


def _bucket_of_time(store: Component, load: Load, key: Key, most: float) -> Remedy:
    """Return advice to add the longest time bucket that keeps the hottest key value within `most` bytes, or ""."""
    inflow = inflow_of_hottest(store, load)
    if inflow is None or key.largest is not None:
        return ""
    rate = inflow.rate * inflow.share
    if key.may_rise and not key.holds_one_period and key.period_in_name and rate * key.period_in_name <= most:
        statement = quoted_edit("partition_key.grows: each-period", store)
        return (
            f"If '{key.name}' already gets new values each period, declare that ("
            + statement
            + "). Otherwise, add a time bucket to the key"
        )
    period = next((word for word, seconds in PERIODS.items() if rate * seconds <= most), None)
    if period is None:
        return ""
    name = quoted_name(_with_period(key, period))
    statement = quoted_edit(f"partition_key: {{name: {name}, grows: each-period}}", store)
    size = show(rate * PERIODS[period], "B")
    return (
        f"Add a one-{period} time bucket to the key, so each partition stops growing at {size} ("
        + statement
        + ", keeping its other fields)"
    )


def _split(store: Component, key: Key, excess: float) -> Remedy:
    parts = round_up(excess * key.split.value)
    if parts.value > _MOST_SUFFIXES:
        return ""
    statement = quoted_edit(f"partition_key.split: {parts.text}", store)
    return f"Split each key into {parts.text} sub-keys by adding a suffix (" + statement + "), and merge them on read"
