"""Computes the measures of the data under one partition key. archlint/knowledge/measures.py defines them."""

from __future__ import annotations

from archlint.analysis.limits.figures import Figure, Found, Subject, Term, missing_if
from archlint.analysis.load.partition_keys import key_of
from archlint.analysis.load.partitions.key_data import (
    KeyData,
    has_local_index,
    largest_values,
    largest_values_of_indexes,
)
from archlint.analysis.values import Unknown
from archlint.manifest.units import format_duration
from archlint.system.elements import Component, given, stated


def partition_size(subject: Subject) -> Found:
    """Yield each size estimate in bytes for the largest value of the partition key and of each index key."""
    yield from _of_largest_value(subject, field="size", unit="B")
    store = subject.component
    for data in largest_values_of_indexes(store):
        key = given(data.index_key)
        yield Figure(given(data.size), store, key.field, "held_by_index", of=(key.name or key.field,), data=data)


def records_per_partition(subject: Subject) -> Found:
    return _of_largest_value(subject, field="records", unit="")


def shard_key_size(subject: Subject) -> Found:
    """Yield the bytes under one partition key, if the store has several shards."""
    if (stated(subject.component.spec, "shards") or 1) > 1:
        yield from _of_largest_value(subject, field="size", unit="B")


def item_collection_size(subject: Subject) -> Found:
    if has_local_index(subject.component):
        yield from _of_largest_value(subject, field="size", unit="B")


def _of_largest_value(subject: Subject, field: str, unit: str) -> Found:
    """Yield the part of the store's `size` or `records` that one value has, and the fields that are missing."""
    store = subject.component
    total = stated(store.spec, field)
    is_known = False
    for data in largest_values(store, subject.load):
        value = data.size if field == "size" else data.records
        if value is not None:
            # New data alone isn't the whole size, unless the key starts afresh each period.
            is_known = is_known or data.origin != "inflow" or key_of(store).period is not None
            yield _with_derivation(store, data, value, Term("in total", total or 0.0, unit))
    if not is_known:
        has_values = bool(key_of(store).values)
        missing = (*missing_if(total is None, field), *missing_if(not has_values, "partition_key.cardinality"))
        yield Unknown(*(missing or ("partition_key.largest",)))


def _with_derivation(store: Component, data: KeyData, value: float, total: Term) -> Figure:
    """Return one key value's size as a `Figure`, with the terms and formula that derive it."""
    measured = Figure(value, store, "partition_key", "held_by_largest", assumes=data.assumes, data=data)
    if data.inflow is not None:
        terms = (
            Term("data added", data.inflow.rate, "B/s"),
            Term("share of the hottest key", data.inflow.share, "fraction"),
            Term("time in which it grows", data.seconds, "s"),
        )
        formula = "data added x hottest key share x time"
        if key_of(store).largest is not None:
            formula = f"largest + {formula}"
        return measured._replace(
            means="added_to_hottest", of=(format_duration(data.seconds),), terms=terms, formula=formula, certain=False
        )
    if data.origin == "mean":
        keys = Term("partition keys", key_of(store).count or 0.0)
        formula = "total / partition keys"
        return measured._replace(
            means="held_per_partition", terms=(total, keys), formula=formula, certain=not data.assumes
        )
    if data.origin == "load":
        share = Term("share of the hottest key", data.share or 0.0, "fraction")
        formula = "total x hottest key share"
        return measured._replace(means="held_by_hottest", terms=(total, share), formula=formula, certain=False)
    return measured
