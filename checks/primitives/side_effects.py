"""Effects outside the system that happen before the system has recorded them."""

from __future__ import annotations

from typing import NamedTuple

from archlint.analysis.analyses import Analyses
from archlint.analysis.duplicates.harm import Harm, harm_of_call
from archlint.analysis.memo import once
from archlint.analysis.primitives.effects import ends_before
from archlint.analysis.primitives.idempotency import shortfall_of_idempotency
from archlint.analysis.protections.model import Protection, Shortfall, assumed_by
from archlint.analysis.requests.kinds import made_together
from archlint.analysis.technology import behind_pooler
from archlint.checks.findings.assumed_harm import assume_duplicate_matters
from archlint.checks.fixes.alternatives import key_edit, which_id
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Cache,
    Call,
    Caller,
    Datastore,
    External,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    Rise,
    Service,
    Severity,
    Trait,
    Unknown,
    check,
)
from archlint.system.naming import name_targets
lazy from archlint.analysis.primitives.records import verdict_of_earlier_writes


class LateRecord(NamedTuple):
    """A datastore `write` that follows a side effect. `shortfall` says why an earlier write doesn't record it."""

    write: Call
    shortfall: Shortfall | None


def _has_external_effect(call: Call) -> bool:
    """Return whether the call writes to an external system, directly or through a service that keeps no record."""
    if not call.writes:
        return False
    if not isinstance(call.target, Service):
        return _goes_to_external(call)
    onward = call.target.calls
    makes_unsafe_external_write = any(
        _goes_to_external(next_call) and next_call.writes and next_call.spec.idempotency == NONE for next_call in onward
    )
    return makes_unsafe_external_write and not any(map(_keeps_a_record, onward))


def _goes_to_external(call: Call) -> bool:
    return any(isinstance(target, External) for target in call.targets)


@check(
    "PRM073",
    "side-effect-before-durable-write",
    severity=ERROR,
    core=True,
    applies=_has_external_effect,
    mentions=("externals",),
    harm=5,
    when=2,
    causes=("component.side-effects",),
    rises=(Rise(2, WARNING, ERROR),),
)
def side_effect_before_durable_write(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A payment or email goes out before it is recorded, so a failure can cause a duplicate.

    What it finds: a request that causes an external side effect, such as a payment, before writing to its own
    datastore, with no way to detect a repeat (`idempotency: none`). Writes and payments made through another service
    count too. Nothing is reported if an earlier record shows that the operation has started, such as the `state` a saga
    saves after a previous step.

    - Warning: there is an earlier write, but it may not be such a record.
    - Warning: the side effect is a notification, such as an email, in a critical part of the system.
    - Info: it is any other notification, or `duplicates` are harmless.

    Why it matters: the write can fail after the payment has succeeded. The system then has no record of the payment, so
    the next request, job or person repeats it. This continues for as long as the datastore is down.

    At 3 AM: customers are charged many times, but your own data shows no payment. First stop whatever triggers the
    payments. Then issue refunds from the provider's records, because only those are complete.

    How to fix: record the intended operation with an ID before making the call. Send that ID as the idempotency key,
    then record the result.

    When it is wrong: the receiver ignores duplicates. Declare that with `idempotency: {key: ...}` or
    `idempotency: natural`.

    Sources: Twilio, "Billing Incident Post-Mortem: Breakdown, Analysis and Root Cause", 2013,
    https://www.twilio.com/blog/2013/07/billing-incident-post-mortem-breakdown-analysis-and-root-cause.html; Stripe,
    "Designing robust and predictable APIs with idempotency", 2017, https://stripe.com/blog/idempotency.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          billing:
            calls:
              - {to: cards, access: write, idempotency: none}
              - {to: balances, access: write}
        datastores: {balances: {}}
        externals: {cards: {}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          billing:
            calls:
              - {to: cards, access: write, idempotency: {key: charge-id, ttl: 1d}}
              - {to: balances, access: write}
        datastores: {balances: {}}
        externals: {cards: {}}
    """
    late = _late_record(call)
    if late is None or _is_a_recorded_step(call):
        raise NotApplicable
    record = late.write
    reason = "" if late.shortfall is None else f" ({late.shortfall.reason})"
    if call.spec.idempotency is None and _goes_to_external(call):
        raise Unknown("idempotency")
    shortfall = shortfall_of_idempotency(call)
    if call.spec.idempotency not in (None, NONE) and not shortfall:
        return
    service = call.caller.label
    other = name_targets(call)
    store = name_targets(record)
    harm = harm_of_call(call)
    yield Finding(
        at=call,
        field="idempotency",
        severity=_severity(harm),
        message=(
            f"'{service}' triggers a side effect in {other} before writing to {store}. If that write fails, "
            f"there is no record of the side effect{reason}, so the next attempt repeats it"
        ),
        summary=f"'{service}' may repeat a side effect in {other}",
        remedy=(
            f'Write a "pending" record with an ID to {store} first ({_reorder(call, record)}). '
            f"If {other} supports idempotency keys, also send that ID as the key ("
            + key_edit(call, "request_id")
            + f"). {which_id(call)}."
        ),
        related=(Related(record, "records the side effect too late", "to"),),
        assumes="; ".join(assumed_by(shortfall, late.shortfall)),
        also_assumes=assume_duplicate_matters(other) if harm in (Harm.CRITICAL_NOTICE, Harm.UNKNOWN) else (),
        traits=(Trait.DUPLICATE_WRITE,) if harm > Harm.NOTICE else (),
    )


def _severity(harm: Harm) -> Severity:
    """Return the severity, matching what PRM070 gives a duplicate of the same call."""
    if harm is Harm.CRITICAL_NOTICE:
        return WARNING
    return INFO if harm.is_slight else ERROR


def _reorder(call: Call, record: Call) -> str:
    """Return the edit that makes the `record` come before the call."""
    if call.spec.stage is not None and record.spec.stage is not None:
        return "give that call a lower `stage` than this one"
    return "move that call above this one in `calls`"


def _is_a_recorded_step(call: Call) -> bool:
    """Return whether a transaction of the caller has saved its progress before it comes to this target."""
    for transaction in call.system.transactions.values():
        spec = transaction.spec
        if spec.orchestrator != call.caller.name or spec.state in (None, NONE):
            continue
        later_steps = (spec.steps or ())[1:]
        if any(step.on == call.name for step in later_steps):
            return True
    return False


def _late_record(call: Call) -> LateRecord | None:
    """Return the first datastore write that follows the call in the same request.

    Return None if there is none, or if an earlier write already records the side effect.
    """
    for calls, writes in _requests_with_records(call.caller):
        if call not in calls:
            continue
        later = [write for write in writes if ends_before(call, write)]
        if not later:
            continue
        earlier = [write for write in writes if write not in later]
        verdict = verdict_of_earlier_writes(earlier, call, later)
        if not isinstance(verdict, Protection):
            return LateRecord(later[0], verdict)
    return None


@once
def _requests_with_records(caller: Caller) -> list[tuple[set[Call], list[Call]]]:
    """Return the calls of each kind of request that writes a store, and those writes."""
    requests = []
    for calls in made_together(caller.calls):
        writes = list(filter(_keeps_a_record, calls))
        if writes:
            requests.append((set(calls), writes))
    return requests


def _keeps_a_record(call: Call) -> bool:
    """Return whether the call writes a store, directly or through a service. A cached copy does not count."""
    target = behind_pooler(call.target)
    if not call.writes:
        return False
    if isinstance(target, Service):
        return _writes_a_store(target)
    if isinstance(target, Cache):
        return target.backed_by is None or target.spec.strategy in ("write-through", "write-back")
    return isinstance(target, Datastore)


@once
def _writes_a_store(service: Service) -> bool:
    return any(isinstance(call.target, Datastore) and call.writes for call in service.calls)
