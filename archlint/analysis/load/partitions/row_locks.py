"""Computes the write rate that one relational row supports, given that each write locks it until commit."""

from __future__ import annotations

from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.partition_keys import key_of, splits_by_range
from archlint.analysis.load.partitions.hot_keys import partitions_of
from archlint.analysis.load.partitions.lanes import Lane
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.technology import is_relational, served_at
from archlint.manifest.units import format_duration
from archlint.system.elements import Component, Datastore, stated

COMMIT = 0.001
"""The seconds for which a write holds its row if nothing states that. It is an estimate: one flush to a disk."""
_WAITS_FOR_A_COPY = ("sync", "semi-sync", "quorum")


def locks_rows(store: Component) -> bool:
    """Return whether the store is relational, and its key does not place ranges on nodes."""
    if not isinstance(store, Datastore) or splits_by_range(store):
        return False
    return is_relational(store)


def may_have_many_rows(store: Component) -> bool:
    """Return whether the store has at least twice as many records as its key has values."""
    records = stated(store.spec, "records")
    values = key_of(store).values
    return bool(records and values and records >= 2 * values)


def _chooses_a_shard(store: Component) -> bool:
    """Return whether the key is a shard key, and the record count doesn't show that each value is one row."""
    has_counts = stated(store.spec, "records") and key_of(store).values
    return (partitions_of(store) or 1) > 1 and (not has_counts or may_have_many_rows(store))


def row_lane(store: Component, load: Load) -> Lane | None:
    """Return a relational database's write rate, with the limit for a single row.

    Return None if the key doesn't identify a row, or if a lock declares its own `rate`.
    """
    return None if stated(store.spec, "partition_key") is None else lane_of_any_row(store, load)


def lane_of_any_row(store: Component, load: Load) -> Lane | None:
    """Return the write rate with the limit for a single row, like `row_lane`, but without requiring a key.

    Return None unless the store locks rows and a key value is one row, or if a row lock declares its own `rate`.
    """
    if not locks_rows(store) or _chooses_a_shard(store):
        return None
    locks = [lock for lock in store.system.manifest.locks.values() if lock.store == store.name]
    locks = [lock for lock in locks if lock.scope in ("row", "key") and lock.hold]
    if any(lock.rate is not None for lock in locks):
        return None
    hold, origin = _row_lock_time(store, [lock.hold for lock in locks if lock.hold])
    name = key_of(store).name
    key = f"'{name}'" if name else "key"
    assumes = f"each {key} value is one row, and a write locks it for {format_duration(hold)} ({origin})"
    writes = load.access_at_least(store, "writes")
    return Lane(
        "writes", load=writes, limit=1 / hold, unit="/s", field="", assumes=assumes, is_of_key=True, access="writes"
    )


def _row_lock_time(store: Component, lock_holds: list[float]) -> tuple[float, str]:
    """Return how many seconds a write locks its row, and a description of that value's source."""
    if lock_holds:
        return max(lock_holds), "the lock's `hold`"
    holds = [stated(call.spec, "pool.hold") for call in calls_to(store) if call.writes]
    if known := [hold for hold in holds if isinstance(hold, int | float) and hold]:
        return min(known), "from `pool.hold`; override it under `locks`"
    waits_for_copy = stated(served_at(store).spec, "replication.mode") in _WAITS_FOR_A_COPY
    return (2 * COMMIT if waits_for_copy else COMMIT), "estimated; set the real value under `locks`"
