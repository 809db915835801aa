"""Finds writes that one request makes in several places, and what completes them if it fails in between."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.primitives.commits import shortfall_of_commit
from archlint.analysis.primitives.effects import saves_expiring_key
from archlint.analysis.requests.units import are_apart, is_made_with
from archlint.analysis.technology import behaves, does, reached_by
from archlint.analysis.technology import keeps_objects as keeps_objects
from archlint.analysis.timing.retry_policy import is_retried
from archlint.knowledge.behaviours import BehaviourName
from archlint.system.elements import (
    NONE,
    Call,
    Caller,
    Component,
    Datastore,
    Job,
    Publish,
    Service,
    Transaction,
    patterns_of,
    present,
    stated,
    works,
)

LOG_BASED = frozenset({"outbox", "transactional-outbox", "cdc", "change-data-capture"})
"""Patterns of a service whose messages come from its store."""

RELAYS = frozenset({"outbox-relay", "message-relay", "polling-publisher", "relay"})
"""Patterns of a service that publishes the outbox of others. It marks a message only after publishing it."""

POLL = 60.0
"""The longest interval, in seconds, at which a loop over a store is a poll and not a batch."""

APART = frozenset({"object", "time-series", "coordination"})
"""Models of stores that hold files, metrics or locks next to the records. An extra entry there is harmless."""
_AUXILIARY_BEHAVIOURS: tuple[BehaviourName, ...] = (
    "is-an-object-store",
    "is-a-file-system",
    "keeps-in-memory",
    "must-fit-in-memory",
    "coordinates",
)


def writes_with(publish: Publish) -> list[tuple[Call, bool]]:
    """Return the writes to stores that the publishing request may also make, each with whether it definitely does."""
    pairs = (
        (call, _same_request_makes(call, publish)) for call in _datastore_writes(publish.publisher) if _must_last(call)
    )
    return [(call, certain) for call, certain in pairs if certain is not None]


def write_of_another(publish: Publish) -> Call | None:
    """Return the publishing request's write to another service that stores data but doesn't publish, or None."""
    for call in publish.publisher.calls:
        target = call.target
        stores_it = (
            isinstance(target, Service) and not target.publishes and any(map(_writes_store_of_record, target.calls))
        )
        if stores_it and call.writes and call.is_hard and _same_request_makes(call, publish):
            return call
    return None


def _must_last(call: Call) -> bool:
    """Return whether the write must be durable: it is required, and isn't a file, lock or best-effort data."""
    store = reached_by(call)[0]
    # A file or a lock does no harm without its message.
    is_auxiliary = keeps_objects(store) or stated(store.spec, "model") in APART or does(store, "coordinates")
    return bool(call.spec.required) and not is_auxiliary and stated(store.spec, "tier") != "best-effort"


def is_relay(publish: Publish) -> bool:
    """Return whether the publisher only polls a store and sends what others wrote there.

    Such a relay repeats what it has not marked as sent.
    """
    caller = publish.publisher
    stores = [call for call in _datastore_writes(caller) if _is_written_by_others(call)]
    return bool(stores) and not _gets_requests(caller) and all(_polls(call) for call in stores)


def is_called_relay(publish: Publish) -> bool:
    """Return whether the publisher declares a relay pattern, and gets no requests."""
    return not RELAYS.isdisjoint(patterns_of(publish.publisher)) and not _gets_requests(publish.publisher)


def is_redone(call: Call) -> bool:
    """Return whether the next delivery of the message safely repeats this write, and all that follows it."""
    idempotent = call.spec.idempotency not in (None, NONE)
    # A consumer that stores the IDs of messages skips a second delivery.
    stores_ids = any(hasattr(consume.spec.dedupe, "by") for consume in call.caller.consumes)
    return idempotent and not stores_ids and is_caused_by_messages(call)


def is_caused_by_messages(call: Call) -> bool:
    """Return whether the caller works only on messages, which are delivered again until acknowledged."""
    caller: Caller = call.caller
    is_redelivered = all(
        consume.topic is None or consume.topic.spec.delivery != "at-most-once" for consume in caller.consumes
    )
    return bool(caller.consumes) and is_redelivered and call.follows_request and not _gets_requests(caller)


def is_reconciled(*items: Publish | Component) -> bool:
    """Return whether any item has a working reconciliation job that repairs inconsistencies."""
    jobs = (present(getattr(item.spec, "reconciliation", None)) for item in items)
    return any(job is not None and job.repairs is not False and works(job) for job in jobs)


def separate_writes(call: Call) -> list[Call]:
    """Return the last write to each store of record in the call's request. The request's final write comes last.

    The result is empty if something completes them: a transaction, a reconciliation, an outbox, a projection that can
    be rebuilt, the next delivery of the message that caused them, or callers that repeat the whole request.
    """
    records = filter(_writes_store_of_record, call.caller.calls)
    writes = [write for write in records if write is call or in_one_request(write, call)]
    if len(writes) < 2 or call not in writes:
        return []
    if _are_completed_after_failure(writes):
        return []
    final_write = writes[-1]
    last_write_by_store = {reached_by(write)[0]: write for write in writes}
    earlier = [write for write in last_write_by_store.values() if write is not final_write]
    return [*earlier, final_write]


def writes_before(call: Call, writes: list[Call]) -> list[Call]:
    """Return the earlier writes that stay committed if this call fails, among one request's ordered `writes`.

    The final write gets all the others. Any other write only gets its predecessor, unless something such as a
    transaction ties it to that one or to the final write.
    """
    if call not in writes[1:]:
        return []
    if call is writes[-1]:
        return writes[:-1]
    previous = writes[writes.index(call) - 1]
    is_joined = _are_completed_after_failure([previous, call]) or _are_completed_after_failure([call, writes[-1]])
    return [] if is_joined else [previous]


def may_keep_only_keys(call: Call) -> bool:
    """Return whether the call's datastore appears to hold nothing but expiring idempotency keys."""
    store = reached_by(call)[0]
    is_backed_up = any(stated(store.spec, field) not in (None, NONE) for field in ("backup", "rpo"))
    if is_backed_up:
        return False
    has_uses_besides_calls = any(edge.call is None for edge in store.incoming)
    if has_uses_besides_calls:
        return False
    calls = (call, *store.incoming_calls)
    return all(map(saves_expiring_key, calls))


def _writes_store_of_record(call: Call) -> bool:
    """Return whether the call is a required write of a request to a store of record."""
    spec = call.spec
    # Jobs and timers are excluded, because their next run makes up for a missed write.
    if not call.writes or not spec.required or not call.follows_request or isinstance(call.caller, Job):
        return False
    if len(call.targets) != 1 or not isinstance(reached_by(call)[0], Datastore):
        return False
    store = reached_by(call)[0]
    # Auxiliary stores hold data such as files, metrics or locks, where an extra entry is harmless.
    is_auxiliary = stated(store.spec, "model") in APART or any(
        behaves(store, behaviour) for behaviour in _AUXILIARY_BEHAVIOURS
    )
    return not is_auxiliary and stated(store.spec, "tier") != "best-effort"


def in_one_request(one: Call, other: Call) -> bool:
    """Return whether one of the two calls is definitely made by every request that makes the other."""
    return bool(_same_request_makes(one, other)) or bool(_same_request_makes(other, one))


def _are_completed_after_failure(writes: list[Call]) -> bool:
    """Return whether something completes these writes if the request fails between them."""
    caller = writes[0].caller
    stores = [reached_by(call)[0] for call in writes]
    if is_reconciled(*stores):
        return True
    if is_caused_by_messages(writes[0]) or _is_retried_safely(caller, writes):
        return True
    direct_targets = [call.targets[0] for call in writes]
    has_transaction = bool(transactions_over(caller, stores) or transactions_over(caller, direct_targets))
    return has_transaction or any(_is_derived_from_another(store, stores) for store in stores)


def _is_retried_safely(caller: Caller, writes: list[Call]) -> bool:
    """Return whether all callers retry a failed request, and every write can be repeated."""
    incoming = caller.incoming_calls
    are_idempotent = all(call.spec.idempotency not in (None, NONE) for call in (*writes, *incoming))
    return bool(incoming) and are_idempotent and all(map(is_retried, incoming))


def transactions_over(caller: Caller, targets: list[Component]) -> list[Transaction]:
    """Return the transactions of the caller's system that have a step on each of the targets, and can work."""
    names = {target.name for target in targets}
    covering = []
    for transaction in caller.system.transactions.values():
        # A step may name its component as `system/name`.
        step_targets = {(step.on or "").rpartition("/")[2] for step in transaction.spec.steps or ()}
        if names <= step_targets and shortfall_of_commit(transaction) is None:
            covering.append(transaction)
    return covering


def _is_derived_from_another(store: Component, stores: list[Component]) -> bool:
    """Return whether the store is a replica or a projection of another of the stores, which can repair it."""
    other_names = {other.name for other in stores if other is not store}
    projections = store.system.manifest.projections.values()
    is_projection = any(projection.to == store.name and projection.source in other_names for projection in projections)
    return is_projection or stated(store.spec, "replica_of") in other_names


def _datastore_writes(caller: Caller) -> Iterator[Call]:
    """Yield the caller's run-time calls that may write to a datastore."""
    for call in caller.calls:
        is_to_datastore = call.targets and isinstance(reached_by(call)[0], Datastore)
        if is_to_datastore and call.may_write and call.spec.phase == "runtime":
            yield call


def _same_request_makes(call: Call, other: Call | Publish) -> bool | None:
    """Return whether the request that makes `other` also makes the call: True definitely, False maybe, None never."""
    cause = other.spec.cause if isinstance(other, Publish) else None
    operations = other.owner.operations
    # A publish's `cause` names either an operation, or the target of the write that triggers it.
    if cause is not None and cause not in operations:
        return True if cause in (call.name, reached_by(call)[0].name) else None
    if are_apart(call, other):
        return None
    return call.spec.share == 1 and is_made_with(call, other)


def _gets_requests(caller: Caller) -> bool:
    return bool(caller.incoming_calls) or any(flow.system is caller.system for flow in caller.entered_by)


def _polls(call: Call) -> bool:
    """Return whether the call polls its datastore: it has a short timer, or nothing else triggers its caller."""
    caller = call.caller
    system = call.system
    interval = caller.spec.every if isinstance(caller, Job) else call.spec.every
    if interval is not None:
        return bool(interval <= POLL)
    if isinstance(caller, Job) or caller.consumes or stated(caller.spec, "load.peak") is not None:
        return False
    if call.spec.rate is not None:
        return True
    # A caller's lack of requests only shows polling if the manifest describes where requests come from.
    return bool(system.flows or system.clients)


def _is_written_by_others(call: Call) -> bool:
    """Return whether another caller may write to the store that this call reaches."""
    return any(
        other.caller not in (call.caller, *call.targets) and other.may_write
        for store in (*call.targets, *reached_by(call))
        for other in store.incoming_calls
    )
