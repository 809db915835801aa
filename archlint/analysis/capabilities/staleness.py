"""Finds reads that can return stale data, and how stale the data can be."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Literal, NamedTuple

from archlint.analysis.capabilities.guaranteed import Capability, answer_of, missing
from archlint.analysis.capabilities.places import unknown_at
from archlint.analysis.geography.gravity import Geography
from archlint.analysis.replication.consistency_levels import MAJORITIES, level_of, stated_levels
from archlint.analysis.replication.counts import copies_of, replication_of
from archlint.analysis.settings.protocols import HasMeasures
from archlint.analysis.technology import does, served_at
from archlint.analysis.values import Unknown
from archlint.system.elements import NONE, Cache, Call, Component, Datastore, Element, stated
lazy from archlint.analysis.primitives.cache_entries import ttl_of

type Kind = Literal["replicas", "copy", "cache", "projection"]

_SESSION_CONSISTENCIES = frozenset({"linearizable", "causal", "session"})
"""Levels of consistency at which a session sees its own writes, whichever node answers."""
_STRATEGIES_UPDATED_ON_WRITE = frozenset({"write-through", "write-back"})
_LATE_INVALIDATIONS = frozenset({"ttl", NONE})


class OldRead(NamedTuple):
    """A read that can return stale data: the component `answers` can be `age` seconds behind `source`.

    `age` is None if it isn't set, and infinite if nothing bounds it. The cause is `field` of the element `at`.
    `inherited` is the age that an entry already has when it is cached.
    """

    kind: Kind
    call: Call
    answers: Component
    source: Component
    at: Element
    field: str
    age: float | None
    inherited: float = 0.0


def old_reads(
    call: Call, analyses: HasMeasures, *, capability: Capability = "ReadYourWrites"
) -> Iterator[OldRead | Unknown]:
    """Yield each way in which the call can read stale data, or Unknown where a missing field decides.

    Replicas do not count if their technology gives `capability` to their readers.
    """
    for stated_target in call.targets:
        # A logical store is as fresh as the server that it runs on, unless it is filled from another store.
        is_derived = _stale_projection_read(call, stated_target) or stated(stated_target.spec, "backed_by")
        target = stated_target if is_derived else served_at(stated_target)
        if isinstance(target, Cache):
            projected = _stale_projection_read(call, target)
            if projected is None:
                yield from _stale_cache_reads(call, target)
            else:
                yield projected
            if call.spec.reads_from in ("replicas", "any") and (lag := _lag(target)):
                yield OldRead("replicas", call, answers=target, source=target, at=call, field="reads_from", age=lag)
        elif isinstance(target, Datastore):
            old_read = (
                _stale_copy_read(call, target)
                or _stale_projection_read(call, target)
                or _stale_replica_read(call, target, capability, analyses)
            )
            if old_read is not None:
                yield old_read


def reads_replicas(call: Call, store: Component) -> bool:
    """Return whether the call, or else the store, declares that replicas answer the call's reads."""
    has_one_copy = 1 in (stated(store.spec, "nodes"), replication_of(store).most_copies)
    return (call.spec.reads_from or stated(store.spec, "reads_from")) in ("replicas", "any") and not has_one_copy


def _stale_cache_reads(call: Call, cache: Cache) -> Iterator[OldRead | Unknown]:
    """Yield the stale read from a cache that writes do not invalidate, or Unknown for a missing field."""
    source = cache.backed_by
    if source is None or cache.spec.strategy in _STRATEGIES_UPDATED_ON_WRITE:
        return
    ttl = ttl_of(cache)
    invalidation = cache.spec.invalidation
    if invalidation is None:
        yield unknown_at(cache, "invalidation")
        return
    if invalidation not in _LATE_INVALIDATIONS:
        return
    if ttl is None:
        yield unknown_at(cache, "ttl")
        return
    # An entry is already stale when it is cached if it comes from a replica or a projection.
    stale_source = None
    if isinstance(source, Datastore):
        stale_source = _stale_copy_read(call, source) or _stale_projection_read(call, source)
    origin = source if stale_source is None else stale_source.source
    lag = 0.0 if stale_source is None else stale_source.age or 0.0
    yield OldRead("cache", call, cache, origin, at=cache, field="ttl", age=ttl + lag, inherited=lag)


def _stale_copy_read(call: Call, store: Datastore) -> OldRead | None:
    """Return the stale read from a store that is a `replica_of` another, or None if it is no lagging copy."""
    edge = next((edge for edge in store.outgoing if edge.kind == "replica_of"), None)
    if edge is None:
        return None
    source = edge.targets[0]
    lag = _lag(store)
    age = _lag(source) if lag is None else lag
    if lag is not None and stated(source.spec, "replica_of") is not None:  # a copy of a copy
        age = lag + (_lag(source) or 0.0)
    return None if age == 0 else OldRead("copy", call, store, source, call, "to", age)


def _stale_projection_read(call: Call, store: Component) -> OldRead | None:
    """Return the stale read from a store that a projection fills, or None for any other store."""
    edge = next((edge for edge in store.outgoing if edge.kind == "projection"), None)
    if edge is None:
        return None
    projections = store.system.manifest.projections.values()
    spec = next((projection for projection in projections if projection.to == store.name), None)
    lag = None
    if spec is not None:
        lag = spec.max_lag if spec.lag_p99 is None else spec.lag_p99
    age = None if lag is None else float(lag)
    return OldRead("projection", call, store, source=edge.targets[0], at=call, field="to", age=age)


def _stale_replica_read(call: Call, store: Datastore, capability: Capability, analyses: HasMeasures) -> OldRead | None:
    """Return the stale read from the store's replicas, or None if the call is not known to read stale ones."""
    reads_from = call.spec.reads_from or store.spec.reads_from
    has_bound = call.spec.max_staleness is not None or capability == "BoundedStaleness"
    if reads_from is None and has_bound:
        return _implied_replica_read(call, store, analyses)
    if reads_from not in ("replicas", "any"):
        return None
    cause: Element = store if call.spec.reads_from is None else call
    if call.may_read and _lag(store) is None:
        # A single node's replicas may be declared as separate stores.
        lags = [lag for edge in store.incoming if edge.kind == "replica_of" and (lag := _lag(edge.source))]
        if lags and (store.spec.nodes or 1) == 1 and store.spec.consistency not in _SESSION_CONSISTENCIES:
            return OldRead("replicas", call, store, store, cause, "reads_from", max(lags))
    if 1 in (store.spec.nodes, replication_of(store).most_copies):
        return None
    if store.spec.consistency in _SESSION_CONSISTENCIES or call.writes:
        return None
    lag = _lag_of_reachable_copies(call, store)
    if _are_replica_reads_assumed_fresh(call, store, lag, capability, analyses):
        return None
    return OldRead("replicas", call, store, store, at=cause, field="reads_from", age=lag)


def _implied_replica_read(call: Call, store: Datastore, analyses: HasMeasures) -> OldRead | None:
    """Return the stale read that a routing setting or a small read quorum causes without `reads_from`, or None."""
    routing = missing(store, "ReadYourWrites", "reads", analyses, call.caller)
    quorums_overlap = quorums_meet(store, analyses)  # None if unknown
    if routing is not None:
        is_declared = routing.said is not None
        if is_declared and not quorums_overlap:
            return OldRead("replicas", call, store, store, at=routing.at, field=routing.field, age=_lag(store))
    if quorums_overlap is False and not call.writes and store.spec.consistency not in _SESSION_CONSISTENCIES:
        return OldRead("replicas", call, store, store, at=store, field="replication.read_quorum", age=_lag(store))
    return None


def _are_replica_reads_assumed_fresh(
    call: Call, store: Datastore, lag: float | None, capability: Capability, analyses: HasMeasures
) -> bool:
    """Return whether the lag, the quorums, the technology or synchronous commits speak against stale replica reads."""
    mode = stated(store.spec, "replication.mode")
    commit_waits = mode in ("sync", "quorum")
    if mode is None:
        sync_setting = analyses.measures.setting(store, "synchronous_commit", "wsrep_sync_wait")
        commit_waits = sync_setting is not None or store.spec.consistency == "serializable"

    if lag == 0 or quorums_meet(store, analyses):
        return True
    guarantee = answer_of(store, capability, "replica-reads", analyses, call.caller)
    if guarantee.given or (guarantee.undecided and not guarantee.lost):
        return True
    if not commit_waits or lag is not None:
        return False
    # Commits wait for the replicas, which is enough unless the catalogue knows otherwise.
    return missing(store, "ReadYourWrites", "replica-reads", analyses, call.caller) is None


def _lag(store: Component) -> float | None:
    """Return the p99 replication lag in seconds: the store's, or else the largest that a member declares."""
    lag = stated(store.spec, "replication.lag_p99")
    if isinstance(lag, int | float):
        return float(lag)
    members = stated(store.spec, "replication.members")
    lags = (
        [float(member.lag_p99) for member in members if member.lag_p99 is not None] if isinstance(members, list) else []
    )
    return max(lags, default=None)


def _lag_of_reachable_copies(call: Call, store: Component) -> float | None:
    """Return the p99 lag in seconds of the copies that the call can reach.

    With `locality: region`, these are the copies in the regions of the caller.
    """
    members = stated(store.spec, "replication.members")
    if call.spec.locality != "region" or not isinstance(members, list):
        return _lag(store)
    geography = Geography({store.system.name: store.system})
    local_members = [
        member
        for member in members
        if (member.region or geography.region(member.zone)) in geography.regions(call.caller)
    ]
    return max((float(member.lag_p99) for member in local_members if member.lag_p99 is not None), default=_lag(store))


def quorums_meet(store: Datastore, analyses: HasMeasures) -> bool | None:
    """Return whether the read and write quorums overlap, so that every read reaches an up-to-date replica.

    None means that the size of a quorum isn't set, or that the store elects a leader.
    """
    copies = copies_of(store)
    if does(store, "elects-by-majority"):  # there the leader answers
        return None
    try:
        levels = stated_levels(store, analyses) if does(store, "writes-on-every-node") else {}
    except Unknown:
        return None
    if isinstance(copies, Unknown):
        # With any number of replicas, they overlap if one level is ALL, or both reads and writes ask a majority.
        names = [name for name, _ in levels.values()]
        if "ALL" in names or (len(names) == 2 and MAJORITIES.issuperset(names)):
            return True
        return None
    read, write = (level_of(store, access, levels, copies.value) for access in ("read", "write"))
    if read is None or write is None:
        return None
    return read.copies + write.copies > copies.value


def fallback_age(call: Call) -> tuple[float, str]:
    """Return the largest `max_age` of the call's cached fallbacks in seconds, or 0, and the field for it."""
    steps = call.fallback_steps
    max_age = max((step.max_age for step in steps if step.use == "cached" and step.max_age), default=0.0)
    is_first_step = steps and steps[0].max_age == max_age
    field = "fallback.max_age" if is_first_step else "fallback.then"
    return max_age, field
