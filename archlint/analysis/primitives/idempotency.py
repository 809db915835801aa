"""Checks a declared `idempotency` or `dedupe` against the rest of the manifest, whatever causes the duplicate."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.analysis.memo import first_system_of, once
from archlint.analysis.primitives.commits import (
    can_commit_together,
    commits_with,
    has_transactions,
    shortfall_of_commit,
)
from archlint.analysis.primitives.effects import (
    commits_with_write,
    effects_behind,
    effects_of,
    effects_of_message,
    ends_before,
    may_do_harm,
    publishes_behind,
    sent_for_message,
    servers_of,
    stays_in_a_store,
)
from archlint.analysis.primitives.key_stores import shortfall_of_key_store
from archlint.analysis.primitives.message_ids import is_deduplicated, is_given_by_broker, shortfall_of_id
from archlint.analysis.primitives.repeats import DownstreamSearch, Sent, consumes_behind
from archlint.analysis.protections.duplicates import (
    HAS_FAILED,
    KEY_NOT_SAVED,
    ONE_TRANSACTION,
    SEVERAL_LEADERS,
    TAKES_NO_KEY,
    UNSAFE_WRITE_BEHIND,
)
from archlint.analysis.protections.model import Protection, Shortfall
from archlint.analysis.replication.writes import agrees_on_each_write
from archlint.analysis.requests.kinds import calls_up_to, consumes_causing, follows_fan_out, most_items
from archlint.analysis.technology import behaves
from archlint.system.elements import NONE, Call, Caller, Consume, Job, Publish, Service, System, stated, works
from archlint.system.naming import name_targets
lazy from archlint.manifest.models.common import IdempotencySpec

REPEATABLE = ("natural", "compare-and-set")
"""The values of `idempotency` that need no key."""

_ID_OF_MESSAGE = r"(?i)((sqs|sns|kafka|pubsub|broker)[-_. ]?)?((message|msg|event|job|task).?id|offset)|jid"
_ID_OF_REQUEST = r"(?i)(x.)?request.?id"
_ID_OF_RUN = r"(?i)(run|job).?id"


def idempotency_of(call: Call) -> IdempotencySpec | str | None:
    """Return the call's `idempotency`. If unset, use that of an idempotent transaction step on its target."""
    if call.spec.idempotency is not None:
        return call.spec.idempotency
    steps = _idempotent_steps(call.system)
    if not steps:
        return None
    # A step applies if its transaction has no orchestrator (unset or `none`), or the caller orchestrates it.
    for orchestrator in (None, NONE, call.caller.name):
        if (orchestrator, call.name) in steps:
            return steps[orchestrator, call.name]
    return None


@once
def _idempotent_steps(system: System) -> dict[tuple[str | None, str | None], IdempotencySpec | str]:
    """Return the `idempotency` of each idempotent transaction step, by (orchestrator, target)."""
    return {
        (transaction.spec.orchestrator, step.on): step.idempotency
        for transaction in system.transactions.values()
        for step in transaction.steps
        if step.idempotency not in (None, NONE)
    }


def has_key(call: Call) -> bool:
    """Return whether the call declares an idempotency key, and not a protection that needs none."""
    return idempotency_of(call) not in (None, NONE, *REPEATABLE)


def takes_no_key(call: Call) -> bool:
    """Return whether a target of the call is known to have no way to recognise a request that is sent again."""
    if call.spec.protocol in ("smtp", "smtps"):
        return True
    return any(behaves(target, "takes-no-idempotency-key") for target in call.targets)


@once
def needs_item_keys(write: Call) -> bool:
    """Return whether several of these writes go back to one message, request or run, over any links."""
    # The writes of one request to a database can commit together, under one key.
    if most_items(write) > 1 and not (stays_in_a_store(write) and any(map(has_transactions, write.targets))):
        return True
    return _has_fan_outs(first_system_of(write.system)) and follows_fan_out(write)


def fan_out_sharing(write: Call, key: str) -> Call | None:
    """Return the call that makes several of these writes with the same value of `key`, or None."""
    if not _has_fan_outs(first_system_of(write.system)):
        return None
    if stays_in_a_store(write):
        return None  # the key may be stored once for all of them
    for call in calls_up_to(write):
        # Behind the call, a name may mean that service's own request or message.
        is_own_name = call is not write and (re.fullmatch(_ID_OF_REQUEST, key) or consumes_causing(write))
        if most_items(call) > 1 and not is_own_name and _identifies_cause(key, call):
            return call
    return None


def _identifies_cause(key: str, call: Call) -> bool:
    """Return whether the key is the ID of the whole message, request or run that causes the call."""
    is_for_requests = bool(call.caller.entered_by or call.caller.incoming_calls)
    if is_for_requests and re.fullmatch(_ID_OF_REQUEST, key):
        return True
    for outer in calls_up_to(call):
        if outer is not call and key == stated(outer.spec, "idempotency.key"):
            return True
        if isinstance(outer.caller, Job) and re.fullmatch(_ID_OF_RUN, key):
            return True
        for consume in consumes_causing(outer):
            if key == stated(consume.spec, "dedupe.by") or re.fullmatch(_ID_OF_MESSAGE, key):
                return True
    return False


@once
def _has_fan_outs(first_system: System) -> bool:
    """Return whether any system of the run has a write or publish that one request makes several times."""
    sends: list[Call | Publish] = []
    for system in first_system.workspace.values():
        sends += (call for call in system.calls if call.spec.access != "read")
        sends += system.publishes
    return any(most_items(send) > 1 for send in sends)


@once
def shortfall_of_idempotency(call: Call) -> Shortfall | None:
    """Return why the declared idempotency of the call does not hold, or None if it does, or if none is set."""
    idempotency = idempotency_of(call)
    if idempotency in (None, NONE):
        return None
    return next(filter(None, _idempotency_shortfalls(call, idempotency)), None)


def _idempotency_shortfalls(call: Call, idempotency: IdempotencySpec | str) -> Iterator[Shortfall | None]:
    """Yield each reason why the call's idempotency may not hold, or None for a test that it passes."""
    if idempotency == "natural":
        yield contradicting_write(call)
        return
    if takes_no_key(call):
        yield TAKES_NO_KEY.shortfall(target=name_targets(call))
    if not isinstance(idempotency, str):  # an idempotency key, rather than a word such as "compare-and-set"
        if not works(idempotency):
            yield HAS_FAILED.shortfall(protection=f"the idempotency check in {name_targets(call)}")
        yield shortfall_of_id(idempotency.key, _consumes_with_second_copies(call))
    yield _multi_leader_shortfall(call)
    if write := _WRITES_BEFORE_KEY_IS_SAVED.first_behind(call):
        yield _unsaved_key(write)


@once
def shortfall_of_dedupe(consume: Consume) -> Shortfall | None:
    """Return why the consumer's `dedupe` misses duplicates, or None if it works or isn't set."""
    dedupe = consume.spec.dedupe
    if dedupe in (None, NONE, "natural"):
        return None
    if not works(dedupe):
        return HAS_FAILED.shortfall(protection="its `dedupe`")
    if shortfall := shortfall_of_id(stated(dedupe, "by") or "", [consume]):
        return shortfall
    for call in effects_of_message(consume):
        if call.writes and call.spec.idempotency != "natural":
            shortfall = _multi_leader_shortfall(call)
            if shortfall:
                return shortfall
    return None


def verdict_of_transaction(write: Call) -> Protection | Shortfall | None:
    """Return `ONE_TRANSACTION` if the write rolls back when another write's key is rejected, or why it doesn't.

    Return None if it shares no transaction with a keyed or conditional write.
    """
    for transaction, other in commits_with(write):
        has_key_or_condition = idempotency_of(other) not in (None, NONE, "natural")
        if has_key_or_condition:
            return shortfall_of_commit(transaction) or shortfall_of_idempotency(other) or ONE_TRANSACTION
    return None


def keyed_write_nearby(write: Call) -> Call | None:
    """Return another write of the caller that has a key or a condition, and could commit together with this one."""
    keyed = (call for call in _keyed_effects(write.caller) if call is not write)
    return next((call for call in keyed if can_commit_together([*call.targets, *write.targets])), None)


@once
def _keyed_effects(caller: Caller) -> list[Call]:
    """Return the caller's possible writes that use an idempotency key or compare-and-set."""
    return [call for call in effects_of(caller) if call.spec.idempotency not in (None, NONE, "natural")]


def skips_resent_messages(consume: Consume) -> bool:
    """Return whether the consumer also recognises a message that its sender has published twice."""
    dedupe = consume.spec.dedupe
    if dedupe in (None, NONE) or shortfall_of_dedupe(consume):
        return False
    return not is_given_by_broker(stated(dedupe, "by") or "")


def _consumes_with_second_copies(call: Call) -> list[Consume]:
    """Return the `consumes` entries through which a republished message reaches the call despite deduplication."""
    consumes = consumes_causing(call)
    # `dedupe: natural` processes a duplicate again instead of skipping it.
    return [consume for consume in consumes if consume.spec.dedupe == "natural" or not skips_resent_messages(consume)]


def _multi_leader_shortfall(call: Call) -> Shortfall | None:
    """Return a shortfall if the key or condition is checked in a multi-leader store, where both attempts can win."""
    for store in servers_of(call):
        if idempotency_of(call) == "compare-and-set" and behaves(store, "agrees-on-conditions"):
            continue
        if stated(store.spec, "replication.mode") == "multi-leader" and not agrees_on_each_write(store):
            return SEVERAL_LEADERS.shortfall(store=name_targets(call))
    return None


def contradicting_write(call: Call) -> Shortfall | None:
    """Return a shortfall if a supposedly idempotent call causes a non-idempotent write downstream, or None."""
    if write := unsafe_write_behind(call):
        return UNSAFE_WRITE_BEHIND.shortfall(service=write.caller.label, target=name_targets(write))
    return None


def unsafe_write_behind(call: Call) -> Call | None:
    """Return the nearest write with `idempotency: none` that the call causes, and that no key or condition stops."""
    return UNSAFE_WRITES.first_behind(call)


def _unguarded_effects(sent: Sent) -> list[Sent]:
    """Return the effects of the services that get a call, without those that an earlier key or condition stops."""
    return [effect for effect in effects_behind(sent) if not _follows_a_guard(effect)] if isinstance(sent, Call) else []


def _unguarded_sends(sent: Sent) -> list[Sent]:
    """Return the effects and publishes that a repeat causes next, in a service or in the consumers of a topic."""
    sends: list[Sent] = [*effects_behind(sent), *publishes_behind(sent)] if isinstance(sent, Call) else []
    for consume in consumes_behind(sent):
        if not skips_resent_messages(consume):
            sends += sent_for_message(consume)
    return [send for send in sends if not _is_stopped(send)]


def _is_stopped(sent: Sent) -> bool:
    """Return whether a guard, a transaction or deduplication stops a duplicate of this call or publish."""
    if isinstance(sent, Call):
        return _follows_a_guard(sent)
    # A manifest does not say when a publish is made, so any guard may come first.
    return commits_with_write(sent) or is_deduplicated(sent) or any(map(is_guard, _keyed_effects(sent.publisher)))


def _lets_repeats_pass(sent: Sent) -> bool:
    """Return whether the search for unsafe writes continues downstream of this call or publish.

    It ends at a key or condition, which rejects the duplicate, and at `idempotency: none`, which is what it looks for.
    """
    return isinstance(sent, Publish) or idempotency_of(sent) in (None, "natural")


def is_unsafe(write: Call) -> bool:
    """Return whether the write has `idempotency: none`, duplicates may be harmful, and no transaction protects it."""
    return idempotency_of(write) == NONE and may_do_harm(write) and verdict_of_transaction(write) is not ONE_TRANSACTION


UNSAFE_WRITES = DownstreamSearch(_unguarded_sends, _lets_repeats_pass, is_unsafe)
# This search stops at queues, because by then the service that received the key has already responded.
_WRITES_BEFORE_KEY_IS_SAVED = DownstreamSearch(
    _unguarded_effects, _lets_repeats_pass, lambda write: is_unsafe(write) and _unsaved_key(write) is not None
)


def is_guard(call: Call) -> bool:
    """Return whether the call writes to a datastore that rejects duplicates, and doesn't set `guard: false`.

    A call to a service only counts with `guard: true`.
    """
    if call.spec.guard is False or call.spec.idempotency in (None, NONE, "natural"):
        return False
    return stays_in_a_store(call) or (bool(call.spec.guard) and isinstance(call.target, Service))


def _follows_a_guard(write: Call) -> bool:
    """Return whether an earlier write of the caller rejects duplicates, with a key that is stored reliably."""
    guards = (other for other in _keyed_effects(write.caller) if is_guard(other) and _is_done_before(other, write))
    return any(shortfall_of_key_store(guard, write) is None for guard in guards)


def _is_done_before(first: Call, write: Call) -> bool:
    """Return whether each request that makes the write has waited for the answer to the first call."""
    return first.is_hard and first.spec.share >= write.spec.share and ends_before(first, write)


def _unsaved_key(write: Call) -> Shortfall | None:
    """Return why the write's caller hasn't durably saved the idempotency key before the write, or None."""
    service = write.caller
    is_stateful = stated(service.spec, "stateful")
    if stays_in_a_store(write):
        return None  # the key can be saved with the write
    store_writes = [effect for effect in effects_of(service) if stays_in_a_store(effect)]
    if not store_writes and is_stateful is None:
        return None  # its datastore may be missing from the manifest
    earlier_writes = [record for record in store_writes if _is_done_before(record, write)]
    if is_stateful and not any(map(is_guard, earlier_writes)):
        return None  # it can keep the keys itself, and no call says that they go elsewhere
    if not earlier_writes:
        return KEY_NOT_SAVED.shortfall(service=service.label, target=name_targets(write))
    shortfalls = [shortfall_of_key_store(record, write) for record in earlier_writes]
    return shortfalls[0] if all(shortfalls) else None
