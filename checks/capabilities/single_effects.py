"""The requirement that a request or message has its effect once, however often it arrives."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.guaranteed import answer_of, missing
from archlint.analysis.capabilities.journeys import Journey
from archlint.analysis.capabilities.requirements import Requirement
from archlint.analysis.duplicates.causes import Hedge, Restart, Retry
from archlint.analysis.duplicates.key_windows import key_window, repeat_window, ttl_field
from archlint.analysis.duplicates.redelivery import delivered_again
from archlint.analysis.duplicates.resending import resend_of
from archlint.analysis.formulas.thresholds import at_least
from archlint.analysis.primitives.idempotency import shortfall_of_dedupe, shortfall_of_idempotency
from archlint.analysis.primitives.messages import expiry_of
from archlint.analysis.primitives.unsafe_writes import is_harmless_target, tolerates_duplicates
from archlint.analysis.protections.model import assumed_by
from archlint.analysis.requests.kinds import calls_of_message
from archlint.analysis.technology import goes_to_buckets
from archlint.checks.capabilities.breaches import Breach, Hop, Satisfied, Undetermined, technology_breach
from archlint.checks.capabilities.safe_writes import multi_leader_breach
from archlint.checks.fixes.alternatives import ID_FROM_SENDER, key_edit, which_id
from archlint.plugin import (
    ERROR,
    Call,
    Consume,
    Datastore,
    NotApplicable,
    Related,
    Unknown,
    edit,
    quoted_edit,
    show,
)
from archlint.system.elements import AbsentOperand
from archlint.system.naming import name_targets

_REQUEST_LIFETIME = 86_400.0
"""Seconds after which a request is assumed to get no more retries."""
_RESENDS = {
    Retry: "retries failed writes",
    Hedge: "hedges slow writes",
    Restart: "restarts after a failure and repeats its writes",
}


def exactly_once_effect(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield the outcomes for ExactlyOnceEffect: a breach where nothing detects a repeated write or message."""
    for call in journey.calls:
        yield from _check_repeated_write(call, analyses)
        if call.writes and call.spec.idempotency not in (None, "none", "natural"):
            for target in call.targets:
                if isinstance(target, Datastore):
                    yield from _unreliable_idempotency_breach(call, target, analyses)
    for consume in journey.consumes:
        yield from _check_repeated_message(consume, analyses)


def _unreliable_idempotency_breach(call: Call, store: Datastore, analyses: Analyses) -> Iterator[Breach]:
    """Yield a breach if the datastore's technology or multi-leader setup makes idempotency keys unreliable."""
    # A key or a condition only stops a duplicate if the same node decides on both attempts.
    answer = answer_of(store, "ExactlyOnceEffect", "writes", analyses, call.caller)
    summary = f"writes to {name_targets(call)} may be duplicated"
    if answer.lost:
        yield technology_breach(answer.lost[0], store.label, summary, Related(call, "writes here"))
    elif (leader_conflict := multi_leader_breach(store, call, answer, analyses)) is not None:
        yield leader_conflict._replace(summary=summary)


def _is_surely_harmless(call: Call) -> bool:
    # A bucket only overwrites the first write if the second reuses the object's name.
    return is_harmless_target(call) and not goes_to_buckets(call)


def _check_repeated_write(call: Call, analyses: Analyses) -> Iterator[Hop]:
    """Yield whether resending the call can duplicate a write. Yield nothing for a read-only call."""
    spec = call.spec
    if not call.may_write:
        return
    shortfall = shortfall_of_idempotency(call)
    if spec.idempotency not in (None, "none") and shortfall is None:
        because = f"`idempotency: {spec.idempotency}`" if isinstance(spec.idempotency, str) else "`idempotency`"
        yield _expired_key_breach(call, analyses) or Satisfied(call, because)
        return
    if spec.idempotency is None and _is_surely_harmless(call):
        yield Satisfied(call, "a duplicate request has no effect")
        return
    resend = resend_of(call)
    if resend is None and spec.retries is not None:
        yield Satisfied(call, "requests that may have arrived are never retried")
        return
    if resend is None or not call.writes:
        yield Undetermined(call, ("retries" if resend is None else "access",))
        return
    if spec.idempotency is None and is_harmless_target(call):
        yield Undetermined(call, ("idempotency",))
        return
    lack = " with no idempotency key" if spec.idempotency else " and doesn't set `idempotency`"
    if shortfall is not None:
        lack = f", and {shortfall.reason}"
    resend_text = _RESENDS[type(resend)]
    yield Breach(
        at=call,
        field="idempotency",
        message=f"'{call.caller.label}' {resend_text} to {name_targets(call)}{lack}, so a write may be applied twice",
        summary=f"writes to {name_targets(call)} may be duplicated",
        also_assumes=assumed_by(shortfall),
        remedy=(
            f"Send the same idempotency key on every attempt, and skip repeated keys in {name_targets(call)} ("
            + key_edit(call, "request_id")
            + f"). {which_id(call)}."
        ),
        severity=ERROR,
        explains=(call,),
        unstated="" if spec.idempotency else "idempotency",
    )


def _expired_key_breach(edge: Call | Consume, analyses: Analyses) -> Breach | Unknown | None:
    """Return a breach if a duplicate can arrive after its idempotency key expires, or Unknown if that's unclear."""
    field = ttl_field(edge)
    window = key_window(edge)
    if window is None:
        return None
    ttl = window.seconds
    repeats = repeat_window(edge, analyses)
    latest_duplicate = repeats.seconds
    if latest_duplicate <= ttl:
        if repeats.missing and ttl < _repeat_horizon(edge, analyses):  # unset fields may allow a later duplicate
            return Unknown(*repeats.missing)
        return None
    endless = math.isinf(latest_duplicate)
    can_raise_ttl = not endless and window.limit is None
    when = "at any time" if endless else f"after {show(latest_duplicate, 's')}"
    # This only counts towards the verdict, because the check PRM071 reports the finding.
    return Breach(
        at=edge,
        field=field,
        message=f"Keys expire after {show(ttl, 's')} (`{field}`), but a duplicate can arrive {when}",
        summary="a late duplicate is processed as new",
        remedy="Keep keys for " + edit(field, at_least(latest_duplicate, "s").text) + "."
        if can_raise_ttl
        else "Limit the retries and deliveries.",
        reported=False,
    )


def _repeat_horizon(edge: Call | Consume, analyses: Analyses) -> float:
    """Return an upper bound, in seconds, on how late a duplicate can arrive if retries aren't fully declared."""
    if isinstance(edge, Call):
        # A call is also repeated when a message that its caller consumes is redelivered.
        return max((_REQUEST_LIFETIME, *(_repeat_horizon(consume, analyses) for consume in edge.caller.consumes)))
    # A message can return until it expires. With a redrive, its time in the dead-letter queue adds to that.
    topics = (edge.topic, edge.dead_letter) if edge.spec.redrive else (edge.topic,)
    expiries = [None if topic is None else expiry_of(topic, analyses.measures) for topic in topics]
    return sum(math.inf if expiry is None else float(expiry.value) for expiry in expiries)


def _check_repeated_message(consume: Consume, analyses: Analyses) -> Iterator[Hop]:
    """Yield whether the consumer can process a message twice."""
    if consume.topic is not None:
        gap = missing(consume.topic, "ExactlyOnceEffect", "messages", analyses, consume.consumer)
        if gap is not None:
            yield technology_breach(gap, consume.topic.label, f"'{consume.consumer.label}' may process a message twice")
    shortfall = shortfall_of_dedupe(consume)
    if consume.spec.dedupe not in (None, "none") and shortfall is None:
        yield _expired_key_breach(consume, analyses) or Satisfied(consume, "`dedupe` detects redeliveries")
        return
    try:
        # This is "" if the manifest declares the redelivery itself.
        redelivering_technology = delivered_again(consume.topic, analyses)
    except AbsentOperand:  # a subclass of NotApplicable that signals a bug
        raise
    except NotApplicable:
        yield from _check_writes_outside_broker(consume)
        yield Satisfied(consume, "the topic never redelivers messages")
        return
    except Unknown as unknown:
        if consume.spec.dedupe is None:
            yield unknown
            return
        redelivering_technology = ""  # `dedupe` is `none` or flawed, so assume that the topic redelivers
    if tolerates_duplicates(consume, analyses):
        yield Satisfied(consume, "a redelivery has no effect")
        return
    flaw = " and doesn't deduplicate them" if consume.spec.dedupe else " and doesn't set `dedupe`"
    if shortfall is not None:
        flaw = f", and {shortfall.reason}"
    reason = f" ({redelivering_technology} delivers at least once)" if redelivering_technology else ""
    yield Breach(
        at=consume,
        field="dedupe",
        message=(
            f"'{consume.consumer.label}' sometimes receives duplicate messages from '{consume.name}'{reason}{flaw}, "
            "so a message may be processed twice"
        ),
        summary=f"'{consume.consumer.label}' may process a message twice",
        also_assumes=assumed_by(shortfall),
        remedy=(
            "Store each message ID in the same transaction as the handler's writes, "
            "and skip IDs you have already seen (" + quoted_edit("dedupe: {by: event_id}") + f"). {ID_FROM_SENDER}."
        ),
        severity=ERROR,
        explains=(consume,),
        unstated="" if consume.spec.dedupe else "dedupe",
    )


def _check_writes_outside_broker(consume: Consume) -> Iterator[Hop]:
    """Yield a breach or `Undetermined` for each consumer write that `delivery: exactly-once` doesn't cover."""
    topic = consume.topic
    if topic is None or topic.spec.delivery != "exactly-once":
        return
    # Exactly-once delivery covers only what the broker commits.
    for call in calls_of_message(consume):
        duplicate_protections = (call.spec.idempotency, consume.spec.dedupe)
        if not call.writes or call.spec.idempotency not in (None, "none") or _is_surely_harmless(call):
            continue
        # Only an explicit `none` proves that the write is unprotected.
        if "none" not in duplicate_protections:
            yield Undetermined(call, ("idempotency",))
        else:
            yield Breach(
                at=call,
                field="idempotency",
                message=(
                    f"`delivery: exactly-once` on '{topic.label}' doesn't cover writes to {name_targets(call)}. If "
                    f"'{call.caller.label}' crashes after the write but before acknowledging the message, "
                    "it writes again"
                ),
                summary=f"writes to {name_targets(call)} may be duplicated",
                remedy=(
                    f"If {name_targets(call)} supports idempotency keys, send one with each write ("
                    + key_edit(call, "event_id")
                    + f"). {which_id(call)}."
                ),
                severity=ERROR,
                related=(Related(topic, "covers only the broker", "delivery"),),
                explains=(call, consume),
            )
