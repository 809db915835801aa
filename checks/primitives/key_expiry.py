"""Idempotency keys and message IDs that expire before the last duplicate arrives."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.duplicates.key_windows import (
    KeyWindow,
    RepeatWindow,
    key_window,
    repeat_window,
    retry_schedules,
    ttl_field,
)
from archlint.analysis.formulas.thresholds import at_least, round_up
from archlint.analysis.primitives.deliveries import deliveries_of, lease_of
from archlint.analysis.primitives.idempotency import skips_resent_messages
from archlint.analysis.primitives.message_ids import is_given_by_broker
from archlint.analysis.primitives.messages import least_redelivery, time_until_redrive
from archlint.analysis.primitives.repeats import consumes_behind
from archlint.analysis.primitives.unsafe_writes import has_only_safe_effects
from archlint.analysis.requests.kinds import calls_of_message, consumes_causing
from archlint.analysis.timing.retries import time_of_deliveries
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.findings.citations import cite_limit
from archlint.checks.fixes.alternatives import ID_FROM_SENDER
from archlint.common.time_units import DAY
from archlint.fix import joined, manual_step
from archlint.plugin import (
    WARNING,
    Call,
    Clear,
    Consume,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Publish,
    Remedy,
    Unknown,
    check,
    edit,
    either,
    implied_edit,
    show,
    stated,
)
from archlint.system.naming import name_targets
lazy from archlint.checks.fixes.delivery_limits import limit_deliveries

_MARGIN = 0.8
"""The share of a key's lifetime that the advised deliveries may take."""
_USUAL_DELIVERIES = 10
"""More deliveries than these seldom help a message that fails."""


@check(
    "PRM071",
    "idempotency-window-too-short",
    severity=WARNING,
    core=True,
    applies=lambda item: key_window(item) is not None,
    mentions=("ttl", "idempotency"),
    harm=5,
    when=2,
    causes=("target.keys",),
)
def idempotency_window_too_short(edge: Call | Consume | Publish, analyses: Analyses) -> Iterator[Finding]:
    """An idempotency key expires while its request can still be retried.

    What it finds: an idempotency key that expires while a duplicate write or message can still arrive. A key lasts for
    the `ttl` under `idempotency` or `dedupe`, capped by the provider's own retention (Stripe 24h, Adyen 7d).

    The key must outlast:

    - all attempts by the outermost caller that uses it
    - the flow's `retries` (for a call with `in`, only the listed flows count)
    - the run time of a job that restarts
    - all deliveries of the message that triggered the call. Without a `retry_delay`, the backoff of the job library or
      broker is added up, with its longest jitter. Sidekiq's 26 deliveries take 20 days, and 14 fit into one
    - the retention of dead-lettered messages that are replayed (`redrive`)
    - the consumer's `peak_lag` or `max_lag`, if the write falls back to a queue

    A broker keeps a published message's deduplication ID for its `ttl`, or 5m for an SQS FIFO queue. That window is
    checked too, unless every consumer deduplicates on its own.

    Why it matters: after an outage, a retry can arrive once its key has expired, so it is processed as a new request.

    At 3 AM: the dead-letter queue was replayed after the weekend, and customers were charged a second time.

    How to fix: keep keys for longer than the longest retry window. If a provider controls the expiry, stop retrying
    sooner, or look up the original result with the provider before a late retry.

    When it is wrong: the callers use a different key. Give the two keys different names.

    Sources: M. Featonby, "Making retries safe with idempotent APIs", Amazon Builders' Library,
    https://aws.amazon.com/builders-library/making-retries-safe-with-idempotent-APIs/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            calls:
              - to: bank
                access: write
                timeout: 30s
                retries: {attempts: 4, backoff: none}
                idempotency: {key: payment-id, ttl: 60s}
        externals: {bank: {}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            calls:
              - to: bank
                access: write
                timeout: 30s
                retries: {attempts: 4, backoff: exponential, base: 50ms, jitter: full}
                idempotency: {key: payment-id, ttl: 1d}
        externals: {bank: {}}
    """
    window = key_window(edge)
    # Consumers that skip a second copy themselves need no help from the broker.
    if window is None or (isinstance(edge, Publish) and not _is_relied_on(edge)):
        raise NotApplicable
    repeats = repeat_window(edge, analyses)
    if repeats.seconds > window.seconds:
        yield _expired_key_finding(edge, window, repeats, analyses)
    elif repeats.missing and _may_outlast(edge, window):
        raise Unknown(*repeats.missing)


def _is_relied_on(publish: Publish) -> bool:
    """Return whether a consumer relies on the broker's deduplication, as it would process a duplicate again."""
    return not all(
        skips_resent_messages(consume) or _writes_by_own_keys(consume) for consume in consumes_behind(publish)
    )


def _writes_by_own_keys(consume: Consume) -> bool:
    """Return whether the consumer's effects are safe to repeat, without relying on IDs that the broker assigns."""
    keys = (stated(call.spec, "idempotency.key") or "" for call in calls_of_message(consume))
    return has_only_safe_effects(consume) and not any(map(is_given_by_broker, keys))


def _may_outlast(edge: Call | Consume | Publish, window: KeyWindow) -> bool:
    """Return whether repeats of unknown duration may outlast the key."""
    if math.isinf(window.seconds):
        return False
    is_kept_by_provider = window.limit is not None
    if is_kept_by_provider and isinstance(edge, Call):
        # Only a redelivered message can come late enough to outlast a provider's key.
        return bool(consumes_causing(edge))
    return True


def _expired_key_finding(
    edge: Call | Consume | Publish, window: KeyWindow, repeats: RepeatWindow, analyses: Analyses
) -> Finding:
    field = ttl_field(edge)
    is_endless = math.isinf(repeats.seconds)
    evidence = [Evidence("key kept", window.seconds, "s")]
    if not is_endless:
        evidence.append(Evidence("repeated for", repeats.seconds, "s"))
    provider_limit = window.limit
    clears: tuple[Clear, ...] = ()
    # No TTL covers endless repeats, and a provider's TTL can't be raised.
    if is_endless or provider_limit is not None:
        remedy = _end_repeats_sooner(edge, window, repeats, analyses)
    else:
        enough = at_least(repeats.seconds, "s")
        clears = (Clear(field, enough.value, enough.text, WARNING),)
        remedy = (
            f"Set `{field}` to "
            + edit(field, round_up(2 * repeats.seconds, "s").text)
            + ", well beyond the last possible duplicate."
        )
    return Finding(
        at=edge,
        field=field,
        message=_expired_key_message(edge, show(window.seconds, "s"), _duration(edge, window, repeats)),
        summary=_expired_key_summary(edge),
        exposure=None if is_endless or not window.seconds else repeats.seconds / window.seconds,
        evidence=tuple(evidence),
        formula="key TTL >= retry or redelivery window",
        clears=clears,
        remedy=remedy,
        assumes=repeats.default or window.default,
        source=None if provider_limit is None else cite_limit(provider_limit, is_verified=provider_limit.is_verified),
        traits=default_trait_if(bool(repeats.default or window.default)),
    )


def _expired_key_summary(edge: Call | Consume | Publish) -> str:
    if isinstance(edge, Call):
        return f"idempotency keys in {name_targets(edge)} expire too early"
    if isinstance(edge, Publish):
        return f"dedupe window of '{edge.name}' is too short"
    return f"dedupe window of '{edge.consumer.label}' is too short"


def _expired_key_message(edge: Call | Consume | Publish, key_lifetime: str, duration: str) -> str:
    if isinstance(edge, Call):
        return (
            f"{name_targets(edge)} expires idempotency keys after {key_lifetime}, "
            f"but the write can be retried {duration}, so a late retry is treated as a new write"
        )
    if isinstance(edge, Publish):
        return (
            f"'{edge.name}' expires deduplication IDs after {key_lifetime}, but '{edge.publisher.label}' can "
            f"republish a message {duration}, so a late duplicate is delivered as a new message"
        )
    return (
        f"'{edge.consumer.label}' remembers message IDs for {key_lifetime}, "
        f"but '{edge.name}' can redeliver a message {duration}, so a late duplicate is processed again"
    )


def _duration(edge: Call | Consume | Publish, window: KeyWindow, repeats: RepeatWindow) -> str:
    """Return how long repeats can come, as "forever" or a phrase such as "for at least 2h"."""
    if math.isinf(repeats.seconds):
        return "forever"
    seconds = repeats.seconds
    if repeats.default and seconds > max(10 * DAY, window.seconds + DAY):
        seconds -= seconds % DAY  # "20d" is easier to read than "491h"
    time = f"for {'at least ' if repeats.missing or seconds < repeats.seconds else ''}{show(seconds, 's')}"
    if repeats.queue is not None:
        return f"{time} through the fallback to '{repeats.queue.name}'"
    if repeats.flow is None:
        return time
    flow = f"the '{repeats.flow.label}' flow"
    return f"{time} by {flow}" if isinstance(edge, Call) else f"{time} when {flow} retries"


def _end_repeats_sooner(
    edge: Call | Consume | Publish, window: KeyWindow, repeats: RepeatWindow, analyses: Analyses
) -> Remedy:
    """Return advice to stop retries or redeliveries before the key expires, when a longer TTL can't help."""
    key_lifetime = show(window.seconds, "s")
    if isinstance(edge, Publish):
        return (
            f"Include the deduplication ID in the message, and deduplicate in every consumer of '{edge.name}' "
            f"(`dedupe` with `by`). {ID_FROM_SENDER}."
        )
    if repeats.flow is not None:
        return either(
            manual_step(f"Stop retries in the '{repeats.flow.label}' flow within {key_lifetime}"),
            "Store the idempotency key in your own datastore first, and keep it for longer than the retries last",
        )
    if repeats.queue is not None:  # the write falls back to a queue, and is resent from there
        consumer = repeats.queue.consumer.label
        return f"In '{consumer}', check whether a write already succeeded before resending it with an expired key."
    if steps := list(_steps_to_end_deliveries(edge, window.seconds, analyses)):
        return joined(" ", steps)
    return manual_step(
        f"Lower `retries.attempts` in every caller that sends this key, so all attempts finish within {key_lifetime}."
    )


def _steps_to_end_deliveries(edge: Call | Consume, seconds: float, analyses: Analyses) -> Iterator[Remedy]:
    """Yield a step for each job or message that brings the key again after more than `seconds`."""
    handled = []
    for schedule in retry_schedules(edge, analyses):
        consume = schedule.consume
        # A single delivery would lose each job that fails once.
        if schedule.seconds_of(2) > seconds:
            continue
        handled.append(consume)
        if schedule.seconds > seconds:
            yield limit_deliveries(schedule, seconds)
        redrive = 0.0 if consume is None else time_until_redrive(consume, analyses.measures)
        if consume is not None and redrive and schedule.seconds + redrive > seconds:
            yield _disable_redrive(consume)
    for consume in consumes_causing(edge) if isinstance(edge, Call) else [edge]:
        if consume not in handled and least_redelivery(consume, analyses.measures) > seconds:
            yield _end_deliveries_sooner(consume, seconds)


def _end_deliveries_sooner(consume: Consume, seconds: float) -> Remedy:
    """Return the fix that stops redelivering a message within `seconds`, before its key expires."""
    queue = consume.topic.short_label if consume.topic else consume.name
    steps: list[Remedy] = []
    if not consume.spec.redrive or deliveries_of(consume) == math.inf:
        count = _deliveries_within(consume, seconds)
        goal = f", so redeliveries from '{queue}' stop within {show(seconds, 's')}."
        lower = "Lower `max_deliveries`"
        if count:
            steps.append(f"{lower} to " + edit("max_deliveries", count, consume) + goal)
        else:
            steps.append(manual_step(lower + goal))
    if consume.spec.redrive:
        steps.append(_disable_redrive(consume))
    return joined(" ", steps)


def _disable_redrive(consume: Consume) -> Remedy:
    queue = consume.topic.short_label if consume.topic else consume.name
    turn_off = f"Disable `redrive` for '{queue}'" + implied_edit("redrive", "false", consume)
    return turn_off + ", and check whether a dead-lettered message already took effect before resending it."


def _deliveries_within(consume: Consume, seconds: float) -> int:
    """Return how many deliveries end well within this time; 0 if not even two do, or if that is not known."""
    lease = lease_of(consume) or 0.0
    counts = range(2, _USUAL_DELIVERIES + 1)
    fitting = (count for count in counts if 0 < time_of_deliveries(consume, count, lease) <= _MARGIN * seconds)
    return max(fitting, default=0)
