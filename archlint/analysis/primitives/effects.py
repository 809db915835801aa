"""Finds the writes that a request or a message causes, where they stay, and in which order they come."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.memo import once
from archlint.analysis.primitives.repeats import workers_behind
from archlint.analysis.requests.kinds import may_cause, may_follow_a_message
from archlint.analysis.requests.units import causes_of, is_always_made, may_be_for, restriction_of
from archlint.analysis.technology import known_technology, reached_by, served_at
from archlint.system.elements import Cache, Call, Caller, Component, Consume, Datastore, Publish, stated

IN_THE_SAME_TRANSACTION = frozenset({"outbox", "cdc", "transaction"})
"""The values of `via` for a message that commits with a write."""


@once
def effects_of(caller: Caller) -> list[Call]:
    """Return the calls that a request or a message causes, and that may change something."""
    return [call for call in caller.calls if call.may_write and call.trigger == "request"]


def effects_of_messages(caller: Caller) -> list[Call]:
    """Return the caller's possible writes that a consumed message may cause."""
    return [call for call in effects_of(caller) if may_follow_a_message(call)]


def effects_of_message(consume: Consume) -> list[Call]:
    """Return the possible writes that a message from this `consumes` entry may cause."""
    return [call for call in effects_of_messages(consume.consumer) if may_be_for(call, consume)]


def publishes_of_message(consume: Consume) -> list[Publish]:
    """Return the publishes that a message of this consume may cause."""
    return [publish for publish in consume.consumer.publishes if may_be_for(publish, consume)]


def effects_behind(call: Call) -> Iterator[Call]:
    """Yield the possible writes that the call's targets are known to make while handling it."""
    for worker in workers_behind(call):
        yield from (effect for effect in effects_of(worker) if _is_caused_by(effect, call))


def publishes_behind(call: Call) -> Iterator[Publish]:
    """Yield the publishes of the call's targets that this call is known to cause."""
    for worker in workers_behind(call):
        yield from (publish for publish in worker.publishes if _is_caused_by(publish, call))


def sent_for_message(consume: Consume) -> list[Call | Publish]:
    """Return the effects and publishes that each message of the consume is known to cause."""
    consumer = consume.consumer
    sends: list[Call | Publish] = [*effects_of(consumer), *consumer.publishes]
    has_other_work = consumer.entered_by or consumer.incoming_calls or len(consumer.consumes) > 1
    possible = [send for send in sends if may_be_for(send, consume)]
    if not has_other_work:
        return possible
    return [send for send in possible if is_always_made(send) or _is_named_for(send, consume)]


def _is_named_for(send: Call | Publish, consume: Consume) -> bool:
    """Return whether the call or publish is restricted to flows or topics that definitely include these messages."""
    return bool(restriction_of(send) and causes_of(send).sure.get(consume))


def _is_caused_by(effect: Call | Publish, call: Call) -> bool:
    """Return whether the incoming `call` is known to cause `effect` in its target."""
    if is_always_made(effect):
        return True
    if restriction_of(effect):
        causes = causes_of(effect)
        names_only_operations = causes.operations and not causes.flows
        if not names_only_operations:
            return may_cause(call, effect)
    # It is unknown which requests make the effect, so it is only certain if they all come from this call.
    service = effect.caller if isinstance(effect, Call) else effect.publisher
    return is_only_way_in(call, service)


def is_only_way_in(call: Call, service: Caller) -> bool:
    """Return whether all the work of the service comes by this call."""
    return _only_way_in(service) is call


@once
def _only_way_in(service: Caller) -> Call | None:
    calls = service.incoming_calls
    return calls[0] if len(calls) == 1 and not service.entered_by and not service.consumes else None


def commits_with_write(publish: Publish) -> bool:
    """Return whether the message is committed together with a write: by an outbox, CDC or a transaction."""
    return publish.spec.via in IN_THE_SAME_TRANSACTION


def stays_in_a_store(call: Call) -> bool:
    """Return whether the call goes to stores or caches, whose writes can commit together with an ID."""
    targets = reached_by(call)
    return bool(targets) and all(isinstance(target, Datastore | Cache) for target in targets)


def servers_of(call: Call) -> set[Component]:
    """Return the servers that do the work of a call, behind poolers and logical stores."""
    return {served_at(target) for target in reached_by(call)}


def ends_before(first: Call, second: Call) -> bool:
    """Return whether the first call of a caller ends before the second starts: by `stage`, else by their order."""
    if first.spec.stage is not None and second.spec.stage is not None:
        return bool(first.spec.stage < second.spec.stage)
    calls = first.caller.calls
    return calls.index(first) < calls.index(second)


def stated_duplicates(call: Call) -> str | None:
    """Return the call's `duplicates`, or otherwise its targets' worst: harmful, then unset, then harmless."""
    if call.spec.duplicates:
        return call.spec.duplicates
    declared: set[str | None] = {stated(target.spec, "duplicates") for target in call.targets}
    if "harmful" in declared:
        return "harmful"
    if None in declared:
        return None
    return next(iter(declared), None)


def may_do_harm(call: Call) -> bool:
    """Return whether a duplicate write may be harmful, according to `duplicates` or the target's technology."""
    if word := stated_duplicates(call):
        return word == "harmful"
    technologies = map(known_technology, call.targets)
    return not all(technology and technology.duplicates == "harmless" for technology in technologies)


def saves_expiring_key(call: Call) -> bool:
    """Return whether the call declares a finite `idempotency.ttl`."""
    ttl = stated(call.spec, "idempotency.ttl")
    return isinstance(ttl, float) and math.isfinite(ttl)
