"""Checks whether a saved idempotency key or lock still exists, and is consulted, when a duplicate arrives."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import combinations

from archlint.analysis.load.instances import replication_factor
from archlint.analysis.modes import word_in
from archlint.analysis.primitives.effects import (
    commits_with_write,
    effects_of,
    saves_expiring_key,
    servers_of,
    stays_in_a_store,
)
from archlint.analysis.protections.duplicates import (
    GUARD_IN_SEVERAL_STORES,
    KEYS_ARE_EVICTED,
    KEYS_IN_MEMORY,
    KEYS_LOST_IN_FAILOVER,
    QUORUMS_MISS,
)
from archlint.analysis.protections.model import Shortfall
from archlint.analysis.replication.members import keeps_writes_apart
from archlint.analysis.settings.configuration import flag
from archlint.analysis.technology import behaves, behind_pooler, reached_by, runs, served_at
from archlint.analysis.values import Unknown
from archlint.system.elements import Cache, Call, Component, Datastore, External, Lock, Publish, Service, stated
from archlint.system.naming import name_targets
lazy from archlint.analysis.availability.lost_writes import has_failover, losses_without_a_current_copy
lazy from archlint.analysis.geography.gravity import Geography
lazy from archlint.analysis.replication.consistency_levels import level_of, stated_levels

_USUAL_LOSSES = frozenset({"instance", "host", "zone"})
"""A failover to another region is a disaster, for which a team has accepted the loss of its last writes."""


def shortfall_of_key_store(record: Call, write: Call | Publish) -> Shortfall | None:
    """Return why the key that `record` saves can be lost or missed while the later `write` persists, or None."""
    stores = _stores_of(record)
    if share_no_keys(record.targets) or any(map(_has_keys_on_each_node, stores)):
        return GUARD_IN_SEVERAL_STORES.shortfall(store=name_targets(record))
    if _is_evicted(record):
        return KEYS_ARE_EVICTED.shortfall(store=name_targets(record))
    for store in stores:
        if _is_lost_with_key(write, store):
            continue  # repeating a lost write is correct
        if record.spec.idempotency != "compare-and-set" and _quorums_miss(store):
            return QUORUMS_MISS.shortfall(store=name_targets(record))
        if _keeps_only_in_memory(store):
            return KEYS_IN_MEMORY.shortfall(store=name_targets(record))
        if _usual_failover_loses_writes(store):
            return KEYS_LOST_IN_FAILOVER.shortfall(store=name_targets(record))
    return None


def shortfall_of_lock_store(lock: Lock, write: Call | Publish | None) -> Shortfall | None:
    """Return why the store of a lock can forget it while its holder makes the `write`.

    A lock is needed only for a short time, so a cache that declares nothing is believed to keep it.
    Without a known write, only eviction counts: a failure of the store may lose the work along with the lock.
    """
    named = lock.system.components.get(lock.spec.store or "")
    store = None if named is None else served_at(behind_pooler(named) or named)
    if not isinstance(store, Datastore | Cache):
        return None
    if _is_known_to_evict(store, expires=isinstance(lock.spec.ttl, float)):
        return KEYS_ARE_EVICTED.shortfall(store=f"'{store.label}'")
    if write is None or _is_lost_with_key(write, store):
        return None
    if _is_stated_in_memory(store):
        return KEYS_IN_MEMORY.shortfall(store=f"'{store.label}'")
    return KEYS_LOST_IN_FAILOVER.shortfall(store=f"'{store.label}'") if _usual_failover_loses_writes(store) else None


def _stores_of(call: Call) -> list[Datastore | Cache]:
    """Return the servers that have a write when it is acknowledged."""
    stores = {_behind_write_through(server) for server in servers_of(call)}
    return sorted((store for store in stores if isinstance(store, Datastore | Cache)), key=lambda store: store.name)


def _behind_write_through(server: Component) -> Component:
    if isinstance(server, Cache) and server.spec.strategy == "write-through" and server.backed_by is not None:
        return server.backed_by
    return server


def _has_keys_on_each_node(store: Datastore | Cache) -> bool:
    """Return whether each of several nodes has its own embedded database, and so sees only its own keys."""
    return keeps_writes_apart(store) and (store.spec.nodes or 1) > 1


def _is_lost_with_key(write: Call | Publish, store: Component) -> bool:
    """Return whether the write is in the same store as its key, so that a failure loses both together."""
    if isinstance(write, Publish):
        # An outbox is in this store only if its publisher writes to no other.
        records = filter(stays_in_a_store, effects_of(write.publisher))
        return commits_with_write(write) and all(_stores_of(record) == [store] for record in records)
    return stays_in_a_store(write) and _stores_of(write) == [store]


def _is_evicted(record: Call) -> bool:
    """Return whether the key can be evicted: by the store that the call names, or by the server that this runs on."""
    expires = saves_expiring_key(record)
    named = (_behind_write_through(target) for target in reached_by(record))
    if any(_is_known_to_evict(store, expires=expires) for store in named if isinstance(store, Datastore | Cache)):
        return True
    return any(_may_evict(store, expires=expires) for store in _stores_of(record))


def _may_evict(store: Datastore | Cache, *, expires: bool) -> bool:
    """Return whether the key may be evicted. Without a known eviction policy, only a cache is assumed to evict."""
    evicts = _is_known_to_evict(store, expires=expires)
    return isinstance(store, Cache) if evicts is None else evicts


def _is_known_to_evict(store: Datastore | Cache, *, expires: bool) -> bool | None:
    """Return whether the eviction policy can remove a key, or None if unknown. `expires` means it has a TTL."""
    policy = word_in(store.spec.settings or {}, "maxmemory-policy")
    if not policy:
        return True if runs(store, "memcached") else None
    if policy.startswith("volatile"):  # it evicts only the keys that expire
        return expires
    return policy.startswith("allkeys")


def _quorums_miss(store: Datastore | Cache) -> bool:
    """Return whether a leaderless datastore's read and write quorums don't overlap (R + W <= N)."""
    copies = replication_factor(store)
    if not isinstance(store, Datastore) or not copies or not behaves(store, "writes-on-every-node"):
        return False
    try:
        levels = stated_levels(store, analyses=None)
    except Unknown:
        return False
    write, read = (level_of(store, access, levels, copies) for access in ("write", "read"))
    return write is not None and read is not None and write.copies + read.copies <= copies


def _keeps_only_in_memory(store: Datastore | Cache) -> bool:
    in_memory = _is_stated_in_memory(store)
    if in_memory is not None:
        return in_memory
    return isinstance(store, Cache) or behaves(store, "keeps-in-memory")


def _is_stated_in_memory(store: Datastore | Cache) -> bool | None:
    """Return whether the store acknowledges a write that is only in memory, or None if that isn't set."""
    if durability := stated(store.spec, "durability.acknowledged_after"):
        return bool(durability == "memory")
    has_log = flag(word_in(store.spec.settings or {}, "appendonly", "aof_enabled"))
    return None if has_log is None else not has_log


def _usual_failover_loses_writes(store: Datastore | Cache) -> bool:
    """Return whether a failover after losing an instance, host or zone is known to lose acknowledged writes."""
    if not has_failover(store):
        return False
    losses = losses_without_a_current_copy(store, Geography(store.system.workspace))
    return isinstance(losses, list) and not _USUAL_LOSSES.isdisjoint(losses)


def share_no_keys(targets: Sequence[Component]) -> bool:
    """Return whether the targets can't see each other's idempotency keys.

    That is so if one is a vendor, two are separate datastores, or two write to different vendors.
    """
    if any(isinstance(target, External) for target in targets) or len(_separate_stores(targets)) > 1:
        return True
    vendors_by_target = filter(None, map(_vendors_behind, targets))
    return any(first.isdisjoint(second) for first, second in combinations(vendors_by_target, 2))


def _separate_stores(targets: Sequence[Component]) -> set[Datastore]:
    """Return the servers of the datastores among the targets, without the replicas of another one."""
    reached = (served_at(behind_pooler(target) or target) for target in targets)
    stores = {store for store in reached if isinstance(store, Datastore)}
    return stores - {replica for store in stores for replica in store.replicas}


def _vendors_behind(target: Component) -> set[External]:
    if not isinstance(target, Service):
        return set()
    writes = (call for call in effects_of(target) if call.writes)
    return {vendor for write in writes for vendor in write.targets if isinstance(vendor, External)}
