"""Finds what keeps a repeated write from counting twice, and which writes have no such protection."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.analysis.memo import once
from archlint.analysis.primitives.commits import commits_with, shortfall_of_commit
from archlint.analysis.primitives.effects import (
    commits_with_write,
    effects_of,
    effects_of_message,
    effects_of_messages,
    publishes_of_message,
    servers_of,
    stays_in_a_store,
)
from archlint.analysis.primitives.guards import is_guarded
from archlint.analysis.primitives.idempotency import (
    REPEATABLE,
    idempotency_of,
    is_guard,
    shortfall_of_idempotency,
    skips_resent_messages,
    verdict_of_transaction,
)
from archlint.analysis.primitives.message_ids import is_deduplicated
from archlint.analysis.primitives.repeats import DownstreamSearch, Sent
from archlint.analysis.protections.duplicates import (
    COMPARE_AND_SET,
    KEY,
    LOG_COUNTS_NOTHING,
    NATURAL,
    ONE_DELIVERY,
    REPEATABLE_SERVICE,
    REPLACING_TARGET,
    SENT_BACK,
    STATED_HARMFUL,
    STORED_COPY,
)
from archlint.analysis.protections.model import Protection, Shortfall
from archlint.analysis.requests.kinds import calls_of_message
from archlint.analysis.requests.units import is_always_made, may_be_for
from archlint.analysis.settings.protocols import HasMeasures
from archlint.analysis.technology import does, is_log, keeps_objects, runs
from archlint.system.elements import (
    NONE,
    Broker,
    Cache,
    Call,
    Caller,
    Component,
    Consume,
    External,
    Publish,
    Service,
    Topic,
    present,
    stated,
)
from archlint.system.naming import name_targets


@once
def exposed_effects(caller: Caller) -> list[Call]:
    """Return the caller's possible writes that a redelivered message may duplicate."""
    return [call for call in effects_of_messages(caller) if is_exposed(call) and not is_guarded(call)]


def exposed_effects_of(consume: Consume) -> list[Call]:
    """Return the possible writes that a redelivery to this `consumes` entry may duplicate."""
    return [call for call in exposed_effects(consume.consumer) if may_be_for(call, consume)]


def is_sent_once(publish: Publish) -> bool:
    """Return whether repeating the publisher's work can't send consumers a duplicate message."""
    return commits_with_write(publish) or is_deduplicated(publish) or is_guarded(publish)


def is_exposed(call: Call) -> bool:
    """Return whether the call has no working protection against duplicates."""
    return not isinstance(verdict_of_write(call), Protection)


def verdict_of_write(call: Call) -> Protection | Shortfall | None:
    """Return the protection against a duplicate of this call, why it falls short, or None if there is none."""
    idempotency = idempotency_of(call)
    if idempotency is None:
        return verdict_of_transaction(call) or _verdict_of_targets(call)
    if idempotency == NONE:
        return verdict_of_transaction(call)
    if shortfall := shortfall_of_idempotency(call):
        return shortfall
    if idempotency == "natural":
        return NATURAL
    return COMPARE_AND_SET if idempotency == "compare-and-set" else KEY


def is_harmless_target(call: Call) -> bool:
    """Return whether the target tolerates duplicates: a cache, a bucket, or an idempotent service or saga step."""
    # Without `idempotency` on the call, any protection comes from its target or its transaction.
    if call.spec.idempotency is None:
        return not is_exposed(call)
    return isinstance(_verdict_of_targets(call), Protection)


def _verdict_of_targets(call: Call) -> Protection | Shortfall | None:
    """Return why the targets tolerate duplicates, a shortfall if that doesn't hold, or None.

    Caches and object stores overwrite the same entry, and some services only make idempotent writes. A declared
    `duplicates: harmful` overrides both.
    """
    targets = call.targets
    if targets and all(_is_plain_cache(target) or keeps_objects(target) for target in targets):
        return _stated_harm(call) or REPLACING_TARGET
    if targets and all(_repeats_safely(target) for target in targets):
        shortfalls = filter(None, map(_shortfall_of_effects, targets))
        return _stated_harm(call) or next(shortfalls, REPEATABLE_SERVICE)
    return None


@once
def _shortfall_of_effects(target: Component) -> Shortfall | None:
    """Return why the first of a service's idempotent writes does not hold; None if all do."""
    effects = effects_of(target) if isinstance(target, Service) else ()
    return next(filter(None, map(shortfall_of_idempotency, effects)), None)


def _stated_harm(call: Call) -> Shortfall | None:
    words = (call.spec.duplicates, *(stated(target.spec, "duplicates") for target in call.targets))
    return STATED_HARMFUL.shortfall(target=name_targets(call)) if "harmful" in words else None


def _is_plain_cache(target: Component) -> bool:
    """Return whether the target is a plain cache: it holds no jobs, and doesn't forward writes to its store."""
    if not isinstance(target, Cache) or target.spec.backed_by == NONE or target.spec.holds_jobs:
        return False
    return target.spec.strategy not in ("write-through", "write-back")


@once
def _repeats_safely(target: Component) -> bool:
    """Return whether the target is a service that makes only idempotent writes."""
    if not isinstance(target, Service) or target.spec.stateful:
        return False
    if not all(map(is_sent_once, target.publishes)):
        return False
    effects = effects_of(target)
    return bool(effects) and all(map(_is_safe_for_any_caller, effects))


def _is_safe_for_any_caller(call: Call) -> bool:
    """Return whether a write is repeatable, is a declared guard, or is behind one. A key alone may be new each time."""
    return call.spec.idempotency in REPEATABLE or bool(call.spec.guard and is_guard(call)) or is_guarded(call)


def causes_only_unsafe_writes(call: Call) -> bool:
    """Return whether the call's target writes for each request, and all these writes have `idempotency: none`.

    `unsafe_write_behind` also finds one such write among safe ones, but leaves out those that do no harm.
    """
    return writes_unsafely(call.target)


@once
def writes_unsafely(target: Component | None) -> bool:
    """Return whether each request to the target makes a write with `idempotency: none`, and none with a protection.

    Calls that state no idempotency are followed through services, such as gateways.
    """
    effects = _effects_of_each_request(target)
    return bool(effects) and all(map(_ends_in_unsafe_writes, effects))


def _ends_in_unsafe_writes(call: Call) -> bool:
    """Return whether the call leads to a write with `idempotency: none`, and to none that may be protected."""
    if _may_be_safe(call):
        return False
    if call.spec.idempotency == NONE:
        return True
    return _STATED_UNSAFE.first_behind(call) is not None and _POSSIBLY_SAFE.first_behind(call) is None


def _may_be_safe(call: Call) -> bool:
    """Return whether the call declares a protection, or declares nothing and leads to no further write."""
    if call.spec.idempotency is None:
        return not _effects_of_each_request(call.target)
    return bool(call.spec.idempotency != NONE)


@once
def _effects_of_each_request(target: Component | None) -> list[Call]:
    if not isinstance(target, Service):
        return []
    return [call for call in effects_of(target) if is_always_made(call)]


def _effects_of_target(sent: Sent) -> list[Call]:
    return _effects_of_each_request(sent.target) if isinstance(sent, Call) else []


def _states_no_idempotency(sent: Sent) -> bool:
    return isinstance(sent, Call) and sent.spec.idempotency is None


def causes_write_at_vendor(call: Call) -> bool:
    """Return whether every request to the target leads to an external write, with no idempotency along the way."""
    return _WRITES_AT_VENDORS.first_behind(call) is not None


def _effects_of_unprotected_target(sent: Sent) -> list[Call]:
    """Return the writes that the called service always makes, unless any of its writes declares idempotency."""
    target = sent.target if isinstance(sent, Call) else None
    if isinstance(target, Service) and all(effect.spec.idempotency in (None, NONE) for effect in effects_of(target)):
        return _effects_of_each_request(target)
    return []


def _writes_to_vendor(call: Call) -> bool:
    return call.writes and isinstance(call.target, External) and not is_harmless_target(call)


_STATED_UNSAFE = DownstreamSearch(
    _effects_of_target, _states_no_idempotency, lambda call: call.spec.idempotency == NONE
)
_POSSIBLY_SAFE = DownstreamSearch(_effects_of_target, _states_no_idempotency, _may_be_safe)
_WRITES_AT_VENDORS = DownstreamSearch(_effects_of_unprotected_target, _states_no_idempotency, _writes_to_vendor)


def beyond_saved_ids(writes: Sequence[Call]) -> list[Call]:
    """Return the writes that can't commit atomically with the message ID, which is saved by the first store write."""
    stored = [write for write in writes if stays_in_a_store(write) and not write.spec.asynchronous]
    if not stored:
        return list(writes)
    id_write = stored[0]
    in_transaction = []
    for transaction, other in commits_with(id_write):
        if shortfall_of_commit(transaction) is None:
            in_transaction.append(other)
    id_servers = servers_of(id_write)
    atomic = [write for write in stored if servers_of(write) == id_servers or write in in_transaction]
    return [write for write in writes if write not in atomic]


def keys_of_consumers(queue: Component | None) -> list[str]:
    """Return the sender-assigned keys that a topic's or broker's consumers deduplicate by, if all of them do."""
    consumes = consumes_of(queue)
    keys = [str(present(stated(consume.spec, "dedupe.by")) or "") for consume in consumes]
    if all(keys) and all(map(skips_resent_messages, consumes)):
        return list(dict.fromkeys(keys))
    return []


def keys_downstream(call: Call) -> list[str]:
    """Return the keys that the consumers of the call's target deduplicate by, if all of them do."""
    if call.spec.idempotency is not None:
        return []
    # A fallback to files, or to another queue of the same consumers, changes nothing.
    fallbacks = [target for target in call.fallbacks if target is not None and not keeps_objects(target)]
    queues = [*call.targets, *fallbacks]
    consumer_sets = {frozenset(consume.consumer for consume in consumes_of(queue)) for queue in queues}
    keys_per_queue = [keys_of_consumers(queue) for queue in queues]
    have_same_consumers = len(consumer_sets) == 1
    return keys_per_queue[0] if have_same_consumers and all(keys_per_queue) else []


def consumes_of(queue: Component | None) -> list[Consume]:
    """Return the consumes of a topic, or of all topics of a broker."""
    if isinstance(queue, Broker):
        return [consume for topic in queue.topics.values() for consume in topic.consumers]
    return list(queue.consumers) if isinstance(queue, Topic) else []


def states_an_effect(consume: Consume) -> bool:
    """Return whether the manifest shows anything that a second delivery would do again."""
    consumer = consume.consumer
    for call in effects_of_message(consume):
        if call.writes or any(isinstance(target, External) for target in call.targets):
            return True
    return is_stated_harmful(consume) or bool(publishes_of_message(consume) or stated(consumer.spec, "stateful"))


def is_stated_harmful(consume: Consume) -> bool:
    return "harmful" in (consume.spec.duplicates, stated(consume.consumer.spec, "duplicates"))


def only_reads(consume: Consume) -> bool:
    """Return whether the consumer declares calls, and none of them changes anything."""
    calls = calls_of_message(consume)
    return bool(calls) and not any(call.may_write for call in calls) and not states_an_effect(consume)


def tolerates_duplicates(consume: Consume, analyses: HasMeasures) -> bool:
    """Return whether all the consumer's declared effects are safe to repeat, or commit with its offset."""
    if verdict_of_deliveries(consume) is ONE_DELIVERY:
        return True
    return has_only_safe_effects(consume) or _is_one_transaction(consume, analyses)


def verdict_of_deliveries(consume: Consume) -> Protection | Shortfall | None:
    """Return `ONE_DELIVERY` if `max_deliveries: 1` prevents redelivery, or why not. None if it isn't set to 1."""
    spec = consume.spec
    if spec.max_deliveries != 1:
        return None
    if spec.redrive or _reads_own_dead_letters(consume):
        return SENT_BACK.shortfall()
    if spec.commit == "after-work" and consume.topic is not None and is_log(consume.topic):
        return LOG_COUNTS_NOTHING.shortfall()
    if consume.topic is not None and does(consume.topic, "delivers-stored-copies"):
        return STORED_COPY.shortfall(broker=consume.topic.broker.label)
    return ONE_DELIVERY


def _reads_own_dead_letters(consume: Consume) -> bool:
    letters = consume.dead_letter
    return letters is not None and any(reader.consumer is consume.consumer for reader in letters.consumers)


def has_only_safe_effects(consume: Consume) -> bool:
    """Return whether all the consumer's declared effects are safe to repeat."""
    publishes = publishes_of_message(consume)
    if not effects_of_message(consume):
        only_forwards = bool(publishes) and all(map(is_deduplicated, publishes))
        return only_reads(consume) or (only_forwards and not stated(consume.consumer.spec, "stateful"))
    return not exposed_effects_of(consume) and all(map(is_sent_once, publishes))


def _is_one_transaction(consume: Consume, analyses: HasMeasures) -> bool:
    """Return whether a stream processor commits its position, its state and all its results together."""
    writes = (call for call in calls_of_message(consume) if call.may_write)
    if any(call.spec.idempotency is None or is_exposed(call) for call in writes):
        return False
    return uses_transaction(consume, analyses)


def uses_transaction(consume: Consume, analyses: HasMeasures) -> bool:
    """Return whether the consumer commits its offset and all its publishes in one broker transaction."""
    consumer = consume.consumer
    topic = consume.topic
    publishes = publishes_of_message(consume)
    if topic is None:
        return False
    if not all(publish.topic is not None and publish.topic.broker is topic.broker for publish in publishes):
        return False
    if publishes and runs(topic, "kafka") and all(publish.spec.via == "transaction" for publish in publishes):
        return True
    guarantee = analyses.measures.setting(consumer, "processing.guarantee", of=topic)
    return guarantee is not None and str(guarantee.value).lower().startswith("exactly_once")
