"""How bad it is when a write does happen twice: as declared (`duplicates`), or as usual for what receives it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from enum import IntEnum

from archlint.analysis.primitives.effects import effects_behind, publishes_of_message, stated_duplicates
from archlint.analysis.primitives.idempotency import UNSAFE_WRITES, is_unsafe, skips_resent_messages
from archlint.analysis.primitives.message_loss import SHORT_LIFE, is_guaranteed
from archlint.analysis.primitives.repeats import DownstreamSearch, Sent, consumes_behind, workers_behind
from archlint.analysis.primitives.unsafe_writes import exposed_effects, exposed_effects_of, is_exposed, is_sent_once
from archlint.analysis.replication.failover import coordinates
from archlint.analysis.requests.slo_scope import is_critical
from archlint.analysis.requests.units import may_be_for
from archlint.analysis.technology import behaves, is_notice, known_technology
from archlint.system.elements import Cache, Call, Caller, Component, Consume, External, Service, stated


class Harm(IntEnum):
    """What a duplicate does, from the mildest to the worst."""

    HARMLESS = 0
    """The manifest declares it."""
    DISPOSABLE_DATA = 1
    """An index entry, a metric, an entry that expires, or best-effort data is written twice."""
    NOTICE = 2
    """A mail, SMS or push message is sent twice."""
    CRITICAL_NOTICE = 3
    """A notification is sent twice by or to something that is critical or has a guarantee."""
    UNKNOWN = 4
    HARMFUL = 5
    """The manifest declares it, or money is moved."""

    @property
    def is_slight(self) -> bool:
        """Return whether a duplicate is known to cost at most disposable data or a repeated notification."""
        return self < Harm.UNKNOWN


_STATED = {"harmful": Harm.HARMFUL, "harmless": Harm.HARMLESS}


def harm_of_call(call: Call) -> Harm:
    """Return the harm of a duplicate of the call, including the writes that its targets make in turn."""
    harm = harm_at_targets(call)
    if harm is not Harm.HARMFUL and _HARMFUL_WRITES.first_behind(call):
        return Harm.HARMFUL
    return harm


def causes_harmful_unsafe_write(call: Call) -> bool:
    """Return whether the call causes a harmful write with `idempotency: none` that no key or condition stops."""
    return _HARMFUL_UNSAFE_WRITES.first_behind(call) is not None


def provider_write_behind(call: Call) -> Call | None:
    """Return the nearest unprotected write to a provider that the call causes, unless its harm is slight."""
    return _PROVIDER_WRITES.first_behind(call)


def _may_harm_at_provider(write: Call) -> bool:
    return any(isinstance(target, External) for target in write.targets) and not harm_at_targets(write).is_slight


def harm_at_targets(call: Call) -> Harm:
    """Return the harm of a duplicate of the call: as it declares, or else the worst at its targets and fallbacks."""
    # A call that is declared harmless isn't, if it causes a write that is declared harmful.
    if harmful_write_behind(call):
        return Harm.HARMFUL
    if call.spec.duplicates is not None:
        return _STATED[call.spec.duplicates]
    return _worst(_harm_at(target, call) for target in (*call.targets, *filter(None, call.fallbacks)))


def exposed_behind(sent: Sent) -> Iterator[Sent]:
    """Yield the unprotected calls and publishes that the receivers of a duplicate make again.

    The search stops at a call or service that sets `duplicates`, because that declares the harm of all behind it.
    """
    if isinstance(sent, Call) and sent.spec.duplicates is not None:
        return
    for send in _sends_of_receivers(sent):
        if stated(send.owner.spec, "duplicates") is not None:
            continue
        if isinstance(send, Call) or not is_sent_once(send):
            yield send


def _sends_of_receivers(sent: Sent) -> list[Sent]:
    """Return the unprotected writes and the publishes of the services and consumers that get a duplicate of `sent`."""
    workers: list[Caller] = [*workers_behind(sent)]
    if isinstance(sent, Call) and sent.fallbacks:
        workers += (fallback for fallback in sent.fallbacks if isinstance(fallback, Service))
    sends: list[Sent] = []
    for worker in workers:
        of_worker: list[Sent] = [*exposed_effects(worker), *worker.publishes]
        sends += (send for send in of_worker if may_be_for(send, None))
    for consume in consumes_behind(sent):
        if not skips_resent_messages(consume) and consume.spec.duplicates != "harmless":
            sends += (*exposed_effects_of(consume), *publishes_of_message(consume))
    return sends


_HARMFUL_WRITES = DownstreamSearch(exposed_behind, lambda _: True, lambda write: harm_at_targets(write) is Harm.HARMFUL)
_PROVIDER_WRITES = _HARMFUL_WRITES._replace(is_goal=_may_harm_at_provider)
_HARMFUL_UNSAFE_WRITES = UNSAFE_WRITES._replace(
    is_goal=lambda write: is_unsafe(write) and harm_of_call(write) is Harm.HARMFUL
)


def harm_of_message(consume: Consume) -> Harm:
    """Return the harm that the consumer declares, else the worst of the writes that a message causes."""
    declared = stated_harm(consume)
    return _STATED[declared] if declared else _harm_of_work(consume)


def harm_of_writes(consume: Consume, writes: Iterable[Call]) -> Harm:
    """Return the harm that the consumer declares, else the worst of these writes."""
    declared = stated_harm(consume)
    return _STATED[declared] if declared else _worst(map(harm_of_call, writes))


def harmful_write_behind(edge: Call | Consume) -> Call | None:
    """Return an unprotected write that is declared harmful although its cause is declared harmless, or None."""
    declared = stated_duplicates(edge) if isinstance(edge, Call) else _declared_by_consumer(edge)
    if declared != "harmless":
        return None
    writes = effects_behind(edge) if isinstance(edge, Call) else exposed_effects_of(edge)
    return next((write for write in writes if stated_duplicates(write) == "harmful" and is_exposed(write)), None)


def stated_harm(consume: Consume) -> str | None:
    """Return the consumer's declared `duplicates`, unless a write that is declared "harmful" overrides it."""
    return "harmful" if harmful_write_behind(consume) else _declared_by_consumer(consume)


def _declared_by_consumer(consume: Consume) -> str | None:
    return consume.spec.duplicates or stated(consume.consumer.spec, "duplicates")


def _harm_of_work(consume: Consume) -> Harm:
    """Return the worst harm of the writes that a message causes."""
    harms = [harm_of_call(call) for call in exposed_effects_of(consume)]
    # Published messages and the consumer's own state may be affected too, in unknown ways.
    if publishes_of_message(consume) or stated(consume.consumer.spec, "stateful"):
        harms.append(Harm.UNKNOWN)
    return _worst(harms)


def _harm_at(target: Component, call: Call) -> Harm:
    """Return the harm that a duplicate of the call does at one target: as declared, or as usual for its kind."""
    if declared := stated(target.spec, "duplicates"):
        return _STATED[declared]
    technology = known_technology(target)
    usual = None if technology is None else technology.duplicates
    if usual == "harmful":
        return Harm.HARMFUL
    if usual == "harmless" and behaves(target, "holds-derived-data"):
        return Harm.DISPOSABLE_DATA  # a provider of monitoring
    matters = is_guaranteed(call.caller) or is_critical(target)
    if is_notice(call, target):
        return Harm.CRITICAL_NOTICE if matters or is_critical(call.caller) else Harm.NOTICE
    # A service may have side effects that its manifest doesn't show, so its data never counts as disposable.
    if not matters and not isinstance(target, Service) and _is_disposable(target, call):
        return Harm.DISPOSABLE_DATA
    return Harm.UNKNOWN


def _is_disposable(target: Component, call: Call) -> bool:
    """Return whether declared facts show that the written data matters little."""
    # An explicit `idempotency: none` suggests a known risk, so it overrides what the kind of store implies.
    is_unstated = call.spec.idempotency is None
    if is_unstated and _is_short_lived_cache(target):
        return True
    if is_critical(call.caller):
        return False
    is_best_effort = stated(target.spec, "tier") == "best-effort"
    if isinstance(target, External):
        return bool(is_best_effort and is_unstated and not call.is_required)
    is_derived = behaves(target, "holds-derived-data") and not _keeps_records(target)
    return bool(is_best_effort or (is_unstated and is_derived))


def _is_short_lived_cache(target: Component) -> bool:
    """Return whether the target is a cache with no backing store or jobs, whose entries live at most an hour."""
    if not isinstance(target, Cache) or target.spec.holds_jobs or target.backed_by or _keeps_records(target):
        return False
    return isinstance(target.spec.ttl, float) and target.spec.ttl <= SHORT_LIFE


def _keeps_records(store: Component) -> bool:
    """Return whether the store's data must not be lost: it coordinates other components, or declares an RPO."""
    return coordinates(store) or stated(store.spec, "rpo") is not None


def _worst(harms: Iterable[Harm]) -> Harm:
    return max(harms, default=Harm.UNKNOWN)
