"""Computes the measures of the data and the load of stores and caches. archlint/knowledge/measures.py defines them."""

from __future__ import annotations

from typing import Literal

from archlint.analysis.limits.figures import (
    Figure,
    Found,
    MeasureTable,
    Relation,
    Subject,
    Term,
    missing_if,
    of_field,
    ratio,
)
from archlint.analysis.limits.measures.key_sizes import (
    item_collection_size,
    partition_size,
    records_per_partition,
    shard_key_size,
)
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.partition_keys import key_of
from archlint.analysis.load.partitions.busiest_units import BusiestUnit, Unit, busiest_unit
from archlint.analysis.load.partitions.hot_keys import (
    NEAR_CACHE,
    SPLIT,
    cooler_write_keys,
    follows,
    hottest_entry_reads,
    rising_keys,
)
from archlint.analysis.load.partitions.key_data import largest_shard
from archlint.analysis.replication.counts import copies_of
from archlint.analysis.technology import keeps_objects
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Cache, Component, Datastore, External, stated

Access = Literal["reads", "writes"]


def total_size(subject: Subject) -> Found:
    return _size_per_shard(subject, shards=1)


def database_size(subject: Subject) -> Found:
    """Yield the bytes in the datastore's largest shard: the mean shard size, or more if one key exceeds that."""
    store = subject.component
    shard = largest_shard(store, subject.load)
    size = stated(store.spec, "size")
    if size is None or shards_of(subject) == 1 or shard.key is None or not shard.is_by_key:
        yield from _with_key_share(_size_per_shard(subject, shards=shards_of(subject)), shard)
        return
    terms = (Term("data", size, "B"), Term("share of the largest shard", shard.share, "fraction"))
    yield Figure(
        size * shard.share, store, "size", "held_by_largest_shard", terms=terms, certain=False,
        formula="size x (largest key share + remaining share / shards)", assumes=shard.key.assumes, busiest=shard,
    )  # fmt: skip


def data_size(subject: Subject) -> Found:
    """Yield the bytes of data in a datastore, or those that a cache is to hold."""
    store = subject.component
    if not isinstance(store, Cache):
        return total_size(subject)
    field = "memory.size" if stated(store.spec, "memory.working_set") is None else "memory.working_set"
    return of_field(field, "held", "B", needed=True)(subject)


def _size_per_shard(subject: Subject, shards: int) -> Found:
    store = subject.component
    size = stated(subject.component.spec, "size")
    if size is None:
        yield Unknown("size")
        return
    terms = (Term("data", size, "B"), Term("shards", shards)) if shards > 1 else ()
    yield Figure(
        size / shards, store, "size", "held_per_shard" if shards > 1 else "held",
        terms=terms, formula="size / shards" if shards > 1 else "", relation=Relation(factor=1 / shards, unit="B"),
    )  # fmt: skip


def stored_per_node(subject: Subject) -> Found:
    """Yield the bytes on one node, copies included: size x copies / nodes."""
    copies = copies_of(subject.component)
    for per_node in ratio(total_size, "", "nodes", "held_per_node")(subject):
        if isinstance(per_node, Unknown):
            yield per_node
            continue
        factor = copies.value if isinstance(copies, Known) else 1
        yield per_node._replace(
            value=per_node.value * factor, means="stored_per_node",
            terms=(*per_node.terms, Term("copies", factor)), formula="size x replicas / nodes",
            missing=missing_if(isinstance(copies, Unknown), "replication.factor"),
            relation=per_node.relation and per_node.relation._replace(factor=per_node.relation.factor * factor),
        )  # fmt: skip


def records(subject: Subject) -> Found:
    """Yield the declared number of records of a datastore, or of keys of a cache."""
    field = "keys" if isinstance(subject.component, Cache) else "records"
    return of_field(field, "held", needed=True)(subject)


def item_size(subject: Subject) -> Found:
    """Yield item sizes in bytes: the declared entry size or the mean record size, and each write's payload."""
    store = subject.component
    entry_size, size, count = (stated(store.spec, name) for name in ("entry_size", "size", "records"))
    if entry_size is not None:
        yield Figure(entry_size, store, "entry_size", "entry_size", relation=Relation(unit="B"))
    elif size is not None and count:
        yield Figure(
            size / count, store, "size", "record_size",
            terms=(Term("data", size, "B"), Term("records", count)), formula="size / records",
        )  # fmt: skip
    yield from _largest_entry(subject)
    for call in calls_to(store):
        if call.reads:
            continue
        if call.spec.payload is not None:
            yield Figure(call.spec.payload, call, "payload", "write_size",
                         relation=Relation(unit="B"), owners=(call.caller,))  # fmt: skip
        elif entry_size is None:
            yield Unknown("services.*.calls.payload")


def _largest_entry(subject: Subject) -> Found:
    """Yield the declared size of the largest key of a cache, where each key is one entry."""
    store = subject.component
    key = key_of(store)
    if key.largest is not None and (isinstance(store, Cache) or subject.technology.kinds[0] == "cache"):
        size = key.largest / key.split.value
        yield Figure(size, store, "partition_key.largest", "largest_entry", relation=Relation(unit="B"))


def write_rate(subject: Subject) -> Found:
    return _rate_per_shard(subject, "writes", shards=1)


def write_rate_per_shard(subject: Subject) -> Found:
    return _rate_of_busiest_shard(subject, "writes")


def read_rate(subject: Subject) -> Found:
    return _rate_per_shard(subject, "reads", shards=1)


def read_rate_per_shard(subject: Subject) -> Found:
    return _rate_of_busiest_shard(subject, "reads")


def _rate_per_shard(subject: Subject, access: Access, shards: int) -> Found:
    """Yield the store's reads or writes per second at peak, divided evenly by `shards`."""
    store = subject.component
    rate, missing = at_peak(subject, access)
    if missing and not rate:
        yield Unknown(*missing)
        return
    yield Figure(
        rate / shards, store, f"load.{access}" if shards == 1 else "shards",
        f"{access}_per_shard" if shards > 1 else access,
        terms=(Term(f"{access} at peak", rate, "/s"), Term("shards", shards)) if shards > 1 else (),
        formula=f"{access} at peak / shards" if shards > 1 else "", missing=missing,
        relation=_relation_of_rate(store, access, rate, shards),
    )  # fmt: skip


def at_peak(subject: Subject, part: Access) -> tuple[float, tuple[str, ...]]:
    """Return a lower bound on the store's reads or writes per second at peak, and the fields missing for the rest."""
    store = subject.component
    load = subject.load
    rate = load.writes(store) if part == "writes" else load.reads(store)
    if isinstance(rate, Known):
        return rate.value, ()
    return load.access_at_least(store, part), rate.fields


def _relation_of_rate(store: Component, access: str, rate: float, shards: int) -> Relation | None:
    """Return how the rate per shard follows from the field that a remedy changes, or None if that isn't set."""
    if shards > 1:
        return Relation(factor=rate, inverse=True)
    return Relation(unit="/s") if stated(store.spec, f"load.{access}") is not None else None


def store_request_rate(subject: Subject) -> Found:
    """Yield the store's reads and writes per second together, including calls without a declared `access`."""
    store = subject.component
    load = subject.load
    requests = load.requests(store)
    least = load.at_least(store)
    if isinstance(requests, Unknown) and not least:
        yield requests
        return
    rate = requests.value if isinstance(requests, Known) else least
    yield Figure(
        rate, store, "load", "request_rate",
        missing=requests.fields if isinstance(requests, Unknown) else (),
    )  # fmt: skip


def hottest_key_rate(subject: Subject) -> Found:
    """Yield the hottest record's requests per second, from a cache's `hottest_key` or `zipf`, or the key's share."""
    store = subject.component
    is_stated = stated(store.spec, "hottest_key") is not None
    # A near cache or key splitting changes the distribution, so the readers' one no longer applies.
    reads = None
    if not follows(store, NEAR_CACHE | SPLIT):
        reads, _ = at_peak(subject, "reads")
    hottest_entry_rate = hottest_entry_reads(store, reads or None)
    # A declared `hottest_key` comes first, then the partition key's share, and last the estimate from `zipf`.
    if hottest_entry_rate is not None and (is_stated or key_of(store).of_accesses() is None):
        yield Figure(hottest_entry_rate, store, "hottest_key", "hottest_requests", relation=Relation(unit="/s"))
        return
    yield from _rates_of_key(store_request_rate(subject), busiest_unit(store, "row"), "requests")


def hottest_key_write_rate(subject: Subject) -> Found:
    return _rates_of_unit(subject, "row", "writes")


def hottest_key_read_rate(subject: Subject) -> Found:
    return _rates_of_unit(subject, "row", "reads")


def key_write_rate(subject: Subject) -> Found:
    """Yield the writes per second on the hottest value of the table's key and of each index key, hottest first."""
    yield from _rates_of_unit(subject, "key", "writes")
    for key in cooler_write_keys(subject.component):
        all_writes = _rate_per_shard(subject, "writes", shards=1)
        yield from _rates_of_key(all_writes, BusiestUnit("key", key), "writes")


def key_read_rate(subject: Subject) -> Found:
    return _rates_of_unit(subject, "key", "reads")


def sequential_write_rate(subject: Subject) -> Found:
    """Yield the writes per second that hit the last range because a table or index key keeps increasing."""
    for key in rising_keys(subject.component):
        for rate in _rates_of_key(write_rate(subject), BusiestUnit("range", key), "writes"):
            yield rate if isinstance(rate, Unknown) else rate._replace(field="load.writes", means="writes_to_range")


def _rates_of_unit(subject: Subject, unit: Unit, access: Access) -> Found:
    """Yield the part of the whole store's reads or writes that its busiest row or key gets."""
    busiest = busiest_unit(subject.component, unit, of_writes=access == "writes")
    return _rates_of_key(_rate_per_shard(subject, access, shards=1), busiest, access)


def _rates_of_key(rates: Found, busiest: BusiestUnit, noun: str) -> Found:
    """Yield the part of each rate that the key of the busiest unit gets; nothing if no hot key is known."""
    key = busiest.key
    if key is None:
        return
    for rate in rates:
        if isinstance(rate, Unknown):
            yield rate
            continue
        yield rate._replace(
            value=rate.value * key.share, field=key.field, relation=None,
            means=f"{noun}_of_prefix" if busiest.unit == "prefix" else f"hottest_{noun}",
            of=(), certain=rate.certain and not key.is_least,
            terms=(Term(f"{noun} at peak", rate.value, "/s"), Term("share of the hottest key", key.share, "fraction")),
            formula=f"{noun} at peak x hottest key share",
        ).of_unit(busiest)  # fmt: skip


def _rate_of_busiest_shard(subject: Subject, access: Access) -> Found:
    """Yield the reads or writes per second of the busiest shard or prefix: an even share, or more from a hot key."""
    store = subject.component
    shards = shards_of(subject)
    busiest = busiest_unit(store, "prefix" if keeps_objects(store) else "shard", of_writes=access == "writes")
    if busiest.unit == "prefix" and shards == 1:
        # Without declared shards, the number of prefixes is unknown, so no even share applies.
        return _rate_of_uncounted_prefix(subject, access, BusiestUnit("prefix", busiest.key, count=None))
    if shards > 1 and busiest.is_by_key:
        whole_store_rate = _rate_per_shard(subject, access, shards=1)
        return _rates_of_key(whole_store_rate, busiest, access)
    return _with_key_share(_rate_per_shard(subject, access, shards=shards), busiest)


def _with_key_share(even_shares: Found, busiest: BusiestUnit) -> Found:
    """Yield the per-shard values annotated with the hot key's share, which more shards wouldn't reduce."""
    for measured in even_shares:
        yield measured if isinstance(measured, Unknown) else measured._replace(key_share=busiest.of_key)


def _rate_of_uncounted_prefix(subject: Subject, access: Access, busiest: BusiestUnit) -> Found:
    """Yield the rate of a bucket's busiest prefix. Without a key distribution, assume that there is one prefix."""
    rates = _rate_per_shard(subject, access, shards=1)
    if busiest.key is not None:
        yield from _rates_of_key(rates, busiest, access)
    elif not key_of(subject.component).is_in_order:
        yield Unknown("partition_key.hottest")
    else:
        assumes = "all objects share one prefix. If not, set `partition_key.hottest`"
        for rate in rates:
            yield rate if isinstance(rate, Unknown) else rate._replace(assumes=assumes, busiest=busiest)


def write_throughput(subject: Subject) -> Found:
    store = subject.component
    load = subject.load
    calls = [call for call in calls_to(store) if call.may_write]
    total = 0.0
    missing = set[str]()
    for call in calls:
        rate = load.of_call(call)
        size = call.spec.payload
        missing.update(rate.fields if isinstance(rate, Unknown) else ())
        missing.update(missing_if(size is None, "services.*.calls.payload"))
        total += rate.value * size if isinstance(rate, Known) and size is not None else 0.0
    if total:
        yield Figure(
            total, store, "load.writes", "write_throughput", formula="sum of rate x payload",
            missing=tuple(sorted(missing)),
        )  # fmt: skip
    elif missing:
        yield Unknown(*missing)


def write_throughput_per_shard(subject: Subject) -> Found:
    """Yield the bytes written per second, divided evenly by the store's shards."""
    if shards_of(subject) == 1:
        return write_throughput(subject)
    return ratio(write_throughput, "shards", "shards", "written_per_shard", unit="B/s")(subject)


def memory_size(subject: Subject) -> Found:
    """Yield the declared bytes of memory of a cache, divided by its nodes."""
    per_node = ratio(of_field("memory.size", "held", needed=True), "", "nodes", "held_per_node", unit="B")
    return per_node(subject)


def shards_per_node(subject: Subject) -> Found:
    """Yield shards x copies / nodes, rounded up. An unknown number of copies counts as 1."""
    store = subject.component
    shards = stated(subject.component.spec, "shards")
    if shards is None:
        yield Unknown("shards")
        return
    copies = copies_of(store)
    factor = copies.value if isinstance(copies, Known) else 1

    def in_total(_: Subject) -> Found:
        """Yield the number of shards of the store, times their copies."""
        yield Figure(shards * factor, store, "shards", "count")

    for per_node in ratio(in_total, "", "nodes", "stored_per_node", whole=True)(subject):
        missing = missing_if(isinstance(copies, Unknown), "replication.factor")
        yield per_node if isinstance(per_node, Unknown) else per_node._replace(missing=missing)


def shard_count(subject: Subject) -> Found:
    """Yield the declared shards. If they are sold in fixed numbers, being near the limit causes no warning."""
    # Where shards are bought for their capacity, the limit on that capacity says how much room is left.
    is_bought = any(limit.shard_counts for limit in subject.technology.limits)
    for count in of_field("shards", "count")(subject):
        yield count if isinstance(count, Unknown) else count._replace(is_chosen=is_bought)


def shards_of(subject: Subject) -> int:
    """Return the declared number of shards, at least 1."""
    return max(1, stated(subject.component.spec, "shards") or 1)


def keys_per_node(subject: Subject) -> Found:
    """Yield the store's records divided by its nodes, rounded up."""
    return ratio(records, "", "nodes", "held_per_node", whole=True)(subject)


STORES = (Datastore, Cache)

_HOSTED_STORES = (*STORES, External)
"""People list a store that a provider runs under `externals` too."""

STORE_MEASURES: MeasureTable = {
    "data_size": (STORES, data_size),
    "database_size": ((Datastore,), database_size),
    "entry_ttl": ((Cache,), of_field("ttl", "entry_ttl", "s")),
    "global_indexes": ((Datastore,), of_field("indexes.global_secondary", "count")),
    "hottest_key_rate": (STORES, hottest_key_rate),
    "hottest_key_read_rate": (STORES, hottest_key_read_rate),
    "hottest_key_write_rate": (STORES, hottest_key_write_rate),
    "indexes": ((Datastore,), of_field("indexes.count", "count")),
    "item_collection_size": ((Datastore,), item_collection_size),
    "item_size": (_HOSTED_STORES, item_size),
    "key_read_rate": (STORES, key_read_rate),
    "key_write_rate": (STORES, key_write_rate),
    "keys_per_node": (STORES, keys_per_node),
    "memory_size": ((Cache,), memory_size),
    "partition_size": ((Datastore,), partition_size),
    "read_rate": (STORES, read_rate),
    "read_rate_per_node": (STORES, ratio(read_rate, "", "nodes", "reads_per_node",
                                         unit="/s")),
    "read_rate_per_shard": (_HOSTED_STORES, read_rate_per_shard),
    "records": (STORES, records),
    "records_per_partition": ((Datastore,), records_per_partition),
    "records_per_shard": ((Datastore,), ratio(records, "shards", "shards", "held_per_shard")),
    "sequential_write_rate": ((Datastore,), sequential_write_rate),
    "shard_key_size": ((Datastore,), shard_key_size),
    "shards": (STORES, shard_count),
    "shards_per_node": (STORES, shards_per_node),
    "size_per_node": ((Datastore,), ratio(total_size, "", "nodes", "held_per_node", unit="B")),
    "stored_per_node": ((Datastore,), stored_per_node),
    "total_size": ((Datastore,), total_size),
    "write_rate": (_HOSTED_STORES, write_rate),
    "write_rate_per_node": (STORES, ratio(write_rate, "", "nodes", "writes_per_node",
                                          unit="/s")),
    "write_rate_per_shard": (_HOSTED_STORES, write_rate_per_shard),
    "write_throughput": (STORES, write_throughput),
    "write_throughput_per_shard": (_HOSTED_STORES, write_throughput_per_shard),
}  # fmt: skip
"""For each measure: the kinds of component that have it, and the function that computes it."""
