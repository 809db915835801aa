"""Drafts the stores and the cache of a design."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.design.assumed import Assumed
from archlint.design.clouds import MEMORYDB
from archlint.design.drafting.buckets import buckets
from archlint.design.drafting.fields import (
    DATA_TEAM,
    MEASURE,
    Fields,
    growth_field,
    mark_if_assumed,
    mean_value,
    owner,
    partition_key_fields,
    product_fields,
    raised_limits,
)
from archlint.design.drafting.indexes import index
from archlint.design.drafting.services import store_connections
from archlint.design.plan import LAG, LOG_ARCHIVE_LAG, Plan, records_per_write
from archlint.design.quantities import amount, exact, written, written_share
from archlint.design.sizing import MAX_BUSY
from archlint.design.storage import (
    HIT_RATIO,
    TTL,
    USABLE_MEMORY,
    has_disks,
    ordered_nodes,
    provisioned_units,
    stored_bytes,
    working_set,
)

_ON_DEMAND = "on-demand capacity scales to twice the previous peak, so pre-warm it"
_MODES = dict.fromkeys(("rds", "aurora", "cloud-sql"), "postgresql") | {
    "memorydb": "cluster", "firestore": "regional", "bigtable": "ssd", "cosmos-db": "nosql",
}  # fmt: skip
_CAPACITY = "typical values from `archlint catalog capacities`; measure yours"


def datastores(plan: Plan) -> Iterator[tuple[str, Fields]]:
    """Yield the name and manifest fields of each datastore: the main store, the search index and the buckets."""
    yield "store", _store(plan)
    if plan.index is not None:
        yield "search-index", index(plan, plan.index)
    yield from buckets(plan)


def _store(plan: Plan) -> Fields:
    """Return the manifest fields of the main store."""
    store = plan.choice.store
    size = plan.store
    load = plan.load
    latency = plan.offers.latency(store.technology)
    times = {"mean": latency.mean, "p99": latency.p99, "p999": latency.at(0.001)}
    capacity = {
        "reads": written(size.reads, "rate"),
        "writes": written(size.writes / records_per_write(plan.choice), "rate"),
    }
    reads = load.store_reads if plan.cache is None else load.store_reads * (1 - HIT_RATIO)
    fields = {
        "description": store.name + ("; each record has a home region" if plan.choice.has_home_regions else ""),
        "owner": owner(plan, DATA_TEAM),
        "tier": "critical",
        "technology": store.technology,
        "mode": _mode(plan),
        "model": store.model,
        "nodes": ordered_nodes(plan.choice, size),
        "billing": {"total": {"node": size.nodes}} if ordered_nodes(plan.choice, size) < size.nodes else None,
        "shards": size.shards if size.shards > 1 else None,
        "zones": plan.layout.zones_for_nodes(size.copies if store.has_leader else plan.choice.store_zones),
        "settings": dict(_settings(plan)),
        "disk": {"size": written(size.disk, "bytes"), "alert_at": "80%"} if has_disks(store) else None,
        "capacity": Assumed(capacity, _ON_DEMAND if store.sold_by == "requests" else _CAPACITY),
        "connections": _connections(plan),
        **_limits(plan),
        **_replication_fields(plan),
        **_recovery(plan),
        "size": _size(plan),
        "records": Assumed(amount(max(1.0, load.data / load.record_size)), "data / record"),
        **growth_field(plan, stored_bytes(store, load)),
        "latency": Assumed({name: written(time, "duration") for name, time in times.items()}, latency.source),
        "backup": _backup(plan),
        "load": {
            "reads_mean": mean_value(plan, reads),
            "writes_mean": mean_value(plan, load.store_writes / records_per_write(plan.choice)),
        },
        "partition_key": partition_key_fields(plan, _largest_key_share(plan), plan.choice.split),
    }
    return {name: value for name, value in fields.items() if value}


def _largest_key_share(plan: Plan) -> float:
    """Return the largest share of the data that fits under one partition key, or 1 if there is no limit."""
    technology = plan.choice.store.technology
    limit = plan.offers.limit(technology, "partition_size", "logical_partition_size")
    if limit is None or not plan.load.data:
        return 1.0
    if records := plan.offers.limit(technology, "values_per_partition"):
        limit = min(limit, records * plan.load.record_size)
    # Halved, because it is later rounded up to one digit.
    return MAX_BUSY * limit / (plan.load.data * plan.load.yearly_growth_factor) / 2


def _mode(plan: Plan) -> str | None:
    """Return the `mode` field of the store's technology, or None if it has no modes."""
    technology = plan.choice.store.technology
    if technology == "spanner":
        return "multi-region" if plan.layout.is_multi_region else "regional"
    return _MODES.get(technology)


def _size(plan: Plan) -> object:
    """Return the store's `size` as a manifest value, marked if it is assumed."""
    load = plan.load
    size = stored_bytes(plan.choice.store, plan.load)
    if size < load.data:
        return Assumed(written(size, "bytes"), "with columnar compression; measure it")
    if load.file_size and plan.asked.files is None:
        return Assumed(written(size, "bytes"), "one 1kB row per file")
    return mark_if_assumed(plan, exact(size, "bytes"), "data")


def _settings(plan: Plan) -> Iterator[tuple[str, object]]:
    """Yield the store's settings, including those that the technology needs to meet the requirements."""
    store = plan.choice.store
    load = plan.load
    if store.machines and plan.store.machine is not None:
        yield "instance_type", plan.store.machine.item
        if ".t4g." in plan.store.machine.item:
            yield "cpu_credits", "none"  # it is sized to stay below its baseline
    if store.is_postgresql:
        yield "idle_in_transaction_session_timeout", "60s"
    if "SerializableTransaction" in load.needs:
        yield "default_transaction_isolation", "serializable"
    if store.is_postgresql and not store.is_aurora and plan.store.copies > 6:
        yield "max_wal_senders", 2 * plan.store.copies
    if store.variant is not None:
        yield store.variant
    if store.technology == "dynamodb" and plan.layout.is_multi_region:
        yield "tier", "global"
    if store.technology == "cosmos-db" and plan.layout.zones > 1 and not plan.layout.is_multi_region:
        yield "zone_redundant", True
    if store.sold_by == "units":
        yield "throughput", provisioned_units(plan.choice, load)
        if plan.layout.is_multi_region:
            yield "multiple_write_locations_enabled", True
            yield "tier", "multi-write"
    if store.strong_read_setting is not None and load.needs_fresh_reads:
        key, strong_value = store.strong_read_setting
        has_several_write_regions = store.sold_by == "units" and plan.layout.is_multi_region
        yield key, "Session" if has_several_write_regions else strong_value
    if store.model == "key-value" and not store.managed:
        yield "consistency", "LOCAL_QUORUM"


def max_connections(plan: Plan) -> int:
    """Return how many connections the store accepts."""
    machine = plan.store.machine
    # PostgreSQL needs 9.5 MB of a node's memory for each connection.
    if machine is not None and plan.choice.store.is_postgresql:
        return max(100, min(5000, int((machine.memory or 8e9) / 9_531_392)))
    return 65_000 if plan.choice.store is MEMORYDB else 4096 * plan.store.nodes


def needs_pooler(plan: Plan) -> bool:
    """Return whether the instances open so many connections that the store needs a pooler."""
    return bool(plan.choice.store.machines) and store_connections(plan) > 0.7 * max_connections(plan)


def _connections(plan: Plan) -> Fields | None:
    """Return the store's `connections` field, or None for a store without machines."""
    if needs_pooler(plan):
        return {"max": Assumed(2 * store_connections(plan), "the limit of a connection pooler, such as PgBouncer")}
    limit = max_connections(plan) if plan.choice.store.has_leader else Assumed(max_connections(plan), "4,096 per node")
    return {"max": limit} if plan.choice.store.machines else None


def _limits(plan: Plan) -> Fields:
    """Return a `limits` field that raises the quotas which the store comes near, or nothing."""
    size = plan.store
    # A request takes one capacity unit per KiB. `_size_table` sizes on-demand tables at 4x the demand.
    units = 1 + plan.load.record_size // 1024
    return raised_limits(
        plan,
        plan.choice.store.technology,
        instances=(size.nodes, ""),
        total_storage=(size.nodes * size.disk, "B"),
        table_write_capacity=(units * size.writes / 4, "/s"),
        table_eventual_read_rate=(units * size.reads / 4, "/s"),
    )


def _has_nodes(plan: Plan) -> bool:
    """Return whether the store has nodes that its owners can see."""
    technology = plan.offers.knowledge.technology(plan.choice.store.technology)
    return technology is None or technology.machines_in(_mode(plan)) != "none"


def _replication_fields(plan: Plan) -> Fields:
    """Return the store's fields for replication, consistency and durability."""
    choice = plan.choice
    copies = plan.store.copies
    layout = plan.layout
    store = choice.store
    lag = Assumed(written(LAG, "duration"), MEASURE)
    is_strong = not choice.from_replicas and (
        store.writes != "anywhere" or (choice.is_strong and plan.load.needs_fresh_reads)
    )
    if is_strong:
        level = "serializable" if "SerializableTransaction" in plan.load.needs else "linearizable"
    else:
        level = "session" if plan.load.needs_fresh_reads else "eventual"
    consistency: Fields = {
        "consistency": level,
        "on_partition": "serve" if store.writes == "anywhere" and layout.is_multi_region else "reject",
    }
    factor = {"factor": copies} if _has_nodes(plan) else {}
    if store.writes == "anywhere" and layout.is_multi_region:
        replication = {"mode": "multi-leader", **factor, "lag_p99": lag}
        return consistency | {"replication": replication, "conflict_resolution": "application"}
    if not _has_nodes(plan):
        return consistency
    if store.sold_by == "nodes" and store.writes == "anywhere":  # Bigtable
        replication = {"mode": "multi-leader", "factor": copies, "lag_p99": lag}
        return consistency | ({"replication": replication, "conflict_resolution": "application"} if copies > 1 else {})
    if not store.machines:  # the provider manages the quorum
        return consistency | {"replication": {"mode": "quorum", "factor": copies}}
    if not store.has_leader:
        quorum = {"mode": "quorum", "factor": copies, "write_quorum": copies // 2 + 1, "read_quorum": copies // 2 + 1}
        return consistency | {"replication": quorum, "durability": {"acknowledged_after": "quorum"}}
    return consistency | _leader_replication_fields(plan, lag, is_strong=is_strong)


def _leader_replication_fields(plan: Plan, lag: Assumed, *, is_strong: bool) -> Fields:
    """Return the replication fields of a store with a leader. `is_strong` means that reads see the latest write."""
    choice = plan.choice
    copies = plan.store.copies
    replication: Fields = {"mode": "sync", "factor": copies}
    if choice.has_cross_region_lag or not is_strong:
        replication["lag_p99"] = lag
    if choice.has_home_regions:  # each shard leads in its own region, and waits for the copy next to it
        replication["mode"] = "semi-sync"
    elif choice.has_cross_region_lag:
        replication["members"] = _members(plan)
    return {
        **({} if choice.has_home_regions else {"primary": plan.layout.zones_for_nodes(1)[0]}),
        "reads_from": "primary" if is_strong else "any",
        "replication": replication if copies > 1 else "none",
        "durability": {"acknowledged_after": "fsync"},
    }


def _members(plan: Plan) -> list[Fields]:
    """Return the copies of the store in each region: synchronous in the first, asynchronous in the others."""
    regions = plan.layout.regions
    per_region = plan.store.copies // len(regions)
    return [
        {"region": region, "count": per_region, "mode": "sync" if region == regions[0] else "async"}
        for region in regions
    ]


def _recovery(plan: Plan) -> Fields:
    """Return the store's fields for recovery: `rto`, `rpo` and failover."""
    store = plan.choice.store
    requirements = plan.asked
    layout = plan.layout
    # Without required targets, allow twice the expected recovery time, and the expected data loss.
    rto = round(2 * plan.rto) if requirements.rto is None else requirements.rto
    rpo = plan.rpo if requirements.rpo is None else requirements.rpo
    fields: Fields = {
        "rto": {layout.outage_scope: exact(rto, "duration")},
        "rpo": {layout.outage_scope: exact(rpo, "duration")},
    }
    if plan.store.copies > 1 and _has_nodes(plan):
        is_single_zone = len(layout.all_zones) == 1
        source = "cross-region failover; test it" if layout.is_multi_region else store.source
        time = Assumed(written(store.failover if is_single_zone else plan.rto, "duration"), source)
        scope = "instance" if is_single_zone else layout.outage_scope
        fields["failover"] = {"automatic": True, "scope": scope, "fencing": True, "time": time}
        if layout.is_multi_region and store.managed and plan.store.copies > len(layout.regions):
            fields["failover"]["within_region"] = Assumed(written(store.failover, "duration"), store.source)
    return fields


def _backup(plan: Plan) -> Fields:
    """Return the store's `backup` fields."""
    # A backup is never in the account that it protects. It is in another region, unless the requirements name regions.
    return {
        "every": "1d",
        **({} if plan.choice.store is MEMORYDB else {"point_in_time": written(LOG_ARCHIVE_LAG, "duration")}),
        "retention": "30d" if plan.choice.store.technology == "cosmos-db" else "35d",  # the longest that is sold
        "location": "other-account" if plan.asked.regions else "other-region",
        "restore_time": Assumed(
            written(plan.restore_time, "duration"),
            "200MB/s per node or 1GB/s per managed table, and at least 30m; test it",
        ),
    }


def caches(plan: Plan) -> Fields:
    """Return the manifest's `caches` section: the one cache, or nothing."""
    size = plan.cache
    load = plan.load
    if size is None:
        return {}
    capacity = written(size.count * size.each, "rate")
    cache = {
        "description": plan.cloud.cache.name,
        "owner": owner(plan, DATA_TEAM),
        "tier": "important",
        **product_fields(plan.cloud.cache, instance_type=size.machine.item),
        "mode": "cluster",
        "nodes": size.count,
        "shards": size.count // 2,
        "zones": plan.layout.zones_for_nodes(size.count),
        **raised_limits(plan, plan.cloud.cache.technology, nodes=(size.count, "")),
        "replication": Assumed({"mode": "async", "factor": 2, "lag_p99": "1s"}, MEASURE),
        "failover": Assumed({"automatic": True, "scope": "zone", "time": "30s"}, MEASURE),
        "backed_by": "store",
        "hit_ratio": Assumed(written_share(HIT_RATIO), "Facebook's general-purpose pool (Atikoglu et al., 2012)"),
        "ttl": written(TTL, "duration"),
        "ttl_jitter": "5m",
        "strategy": "aside",
        "invalidation": "explicit",
        "stampede_protection": "coalescing",
        "on_error": "pass-through",
        "on_partition": "serve",
        "memory": {
            "size": written(USABLE_MEMORY * size.count / 2 * (size.machine.memory or 0), "bytes"),
            "working_set": Assumed(written(working_set(load), "bytes"), "cache misses during one TTL"),
        },
        "capacity": Assumed({"reads": capacity, "writes": capacity}, _CAPACITY),
        "connections": {"max": 65000 * plan.cells},
        "keys": Assumed(amount(max(1.0, working_set(load) / load.record_size)), "working set / record"),
        "partition_key": partition_key_fields(plan, split=plan.choice.split),
        "entry_size": mark_if_assumed(plan, exact(load.record_size, "bytes"), "record"),
        "zipf": Assumed(0.7, "Breslau et al., 1999: 0.64 to 0.83"),
    }
    return {"cache": cache}
