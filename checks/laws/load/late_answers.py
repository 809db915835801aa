"""Responses that arrive after the timeout, so requests fail although the caller and its target are healthy."""

from __future__ import annotations

import math
from collections.abc import Iterator

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.tail import Quantiles, field_of, one_of, slow_share
from archlint.analysis.formulas.thresholds import at_least, exceeds
from archlint.analysis.load.overload.mitigations import fails_on_timeout, hides_slow_answers
from archlint.analysis.requests.objectives import flows_making
from archlint.analysis.requests.slo_scope import SloScope
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.timing.retry_policy import first_to_give_up, retries_timeouts, try_limit
from archlint.analysis.timing.slow_targets import tries_of_slow
from archlint.analysis.values import Known
from archlint.checks.fixes.timeouts import timeout_advice, with_margin
from archlint.plugin import (
    WARNING,
    Call,
    Clear,
    Evidence,
    Finding,
    NotApplicable,
    Related,
    Remedy,
    Unknown,
    check,
    edit,
    either,
    need,
    quantity,
    show,
    stated,
)
from archlint.system.elements import Flow
from archlint.system.implied_calls import way_in
from archlint.system.naming import name_element, name_targets


def _can_time_out(call: Call | Flow) -> bool:
    """Return whether a timeout can make the call or flow fail."""
    if isinstance(call, Flow):  # LIM180 checks the networks that name their technology
        return any(
            stated(network.spec, "timeout") and not stated(network.spec, "technology") for network in call.through
        )
    return call.is_awaited and not hides_slow_answers(call) and call.timeout != math.inf


@check(
    "LAW065",
    "timeout-cuts-into-slo",
    severity=WARNING,
    applies=_can_time_out,
    harm=2,
    when=4,
    causes=("target.latency",),
)
def timeout_cuts_into_slo(waiter: Call | Flow, analyses: Analyses) -> Iterator[Finding]:
    """A timeout is so short that it fails more healthy calls than the SLO allows.

    What it finds: Calls that time out more often than the availability SLO allows (0.1% for 99.9%). The SLO is the
    caller's own, or that of the strictest flow that needs the caller. The timeout rate is (share of responses slower
    than the timeout)^attempts x the share of requests that make the call. Attempts count only if timeouts are retried,
    and are assumed to be independent.

    - Without an SLO, a timeout below the target's p99 is reported. The same applies to clients, and to networks in
      front of an entry point.
    - If the call has a fallback, is optional, or is retried and has no SLO, only a timeout below the median is
      reported.
    - If only a mean latency is declared, a timeout below the mean is reported.
    - Nothing is reported with hedged requests or partial results.

    The check uses the target's `latency` and `measured`, not its SLO or SLA.

    Why it matters: The caller and its dependency are both healthy, but users see errors all day, because a response
    that is even a millisecond late counts as a failure.

    At 3 AM: The error rate is steady, and all errors are timeouts on the same call. If the dependency slows down a
    little, most calls fail. Raise the timeout if your callers' timeouts allow it.

    How to fix: Set the timeout above the latency percentile that the SLO requires (p99.9 for 99.9%). Reduce the
    dependency's tail latency. Or retry once, with a retry budget.

    When it is wrong: The latency was measured under a different load.

    Sources: J. Dean and L. A. Barroso, "The Tail at Scale", Communications of the ACM 56(2), 2013; M. Brooker,
    "Timeouts, retries, and backoff with jitter", Amazon Builders' Library, 2019.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            slo: {availability: 99.9%}
            calls: [{to: stock, access: read, timeout: 150ms}]
          stock: {latency: {p50: 20ms, p99: 200ms}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            slo: {availability: 99.9%}
            calls: [{to: stock, access: read, timeout: 150ms}]
          stock: {latency: {p50: 20ms, p99: 90ms, p999: 140ms}}
    """
    call = way_in(waiter) if isinstance(waiter, Flow) else waiter
    if call is None:
        raise NotApplicable
    slo = _objective_for_call(call, analyses) if fails_on_timeout(call) else None
    if not call.targets or (slo is not None and slo.share <= 0):
        raise NotApplicable
    if slo is None:
        yield from _short_timeout_findings(call, analyses)
        return

    # The declared percentiles only bound the share of failed requests from below and above.
    latency = one_of([analyses.latencies.quantiles(target) for target in call.targets])
    limit, attempts = need(call, try_limit(call), tries_of_slow(call))
    losses = _TimeoutLosses(slo.share, max(1, round(call.spec.per_request)), attempts)
    late_share = analyses.latencies.timed_out(call)
    failed_share = slo.share * (late_share or 0.0)
    max_failed_share = losses.of(1 - latency.within(limit))
    if not exceeds(failed_share, slo.budget):
        if late_share is None:
            yield from _short_timeout_findings(call, analyses)
        elif exceeds(max_failed_share, slo.budget):
            # The budget lies between the bounds, so ask for the percentile that would decide.
            raise Unknown(f"{_target_section(call)}.*.{field_of(losses.quantile(slo.budget))}")
        return
    longer = _longer_timeout_clear(call, latency, losses, slo.budget)
    yield Finding(
        at=call,
        field=call.timeout_field,
        summary=f"{show(failed_share, 'fraction')} of '{call.caller.label}' requests time out",
        message=(
            f"The {show(limit, 's')} timeout on {name_element(call)} cuts off at least "
            f"{show(latency.exceeding(limit), 'fraction')} of responses. As a result, {show(failed_share, 'fraction')} "
            f"of requests fail, but the SLO for {slo.by} allows only {show(slo.budget, 'fraction')}"
        ),
        exposure=failed_share / slo.budget if slo.budget else None,
        evidence=(
            Evidence("timeout", limit, "s"),
            Evidence("answers that come later", latency.exceeding(limit), "fraction"),
            Evidence("tries", attempts),
            Evidence("requests that make the call", slo.share, "fraction"),
            Evidence("requests that fail", failed_share, "fraction"),
            Evidence("allowed by the objective", slo.budget, "fraction"),
        ),
        formula="failed share >= late response share ^ attempts x share of requests making the call",
        clears=(longer,),
        remedy=either(
            _advise_longer_timeout(call, quantity(longer.text), analyses),
            f"Reduce the tail latency of {name_targets(call)}",
        ),
        related=tuple(Related(target, "declares this latency", "latency") for target in call.targets),
    )


def _advise_longer_timeout(call: Call, seconds: float, analyses: Analyses) -> Remedy:
    """Return the advice to raise the timeout, and those of the callers that would then give up first."""
    if call.is_hard:  # cover the p99, or retries would hide that healthy responses time out
        seconds = max(seconds, *(analyses.latencies.quantiles(target).least(0.99) for target in call.targets))
    advice = timeout_advice(analyses)
    seconds = advice.raised(call, with_margin(seconds))
    longer = f"Set `{call.timeout_field}` to " + edit(call.timeout_field, at_least(seconds, "s").text, call)
    caller_changes = advice.lengthen_callers(call, seconds)
    return longer + ". " + caller_changes + ", so callers wait long enough" if caller_changes else longer


def _short_timeout_findings(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if the timeout is below the target's p99, or below its p50 if requests survive a timeout.

    This is the check for a call that no SLO covers.
    """
    latency = one_of([analyses.latencies.quantiles(target) for target in call.targets])
    if not (latency.points or latency.mean) or not call.spec.share:
        raise NotApplicable
    limit = try_limit(call)
    if not isinstance(limit, Known):
        raise NotApplicable
    fails_request = fails_on_timeout(call) and not retries_timeouts(call)
    # If requests survive a timeout, cutting off the tail may be deliberate, so compare with the median instead.
    quantile, slow_latency = ("p99", latency.least(0.99)) if fails_request else ("p50", latency.least(0.5))
    if not latency.points:
        quantile = "mean latency"
        slow_latency = latency.mean
    if not exceeds(slow_latency, limit.value):
        raise NotApplicable
    late_share = latency.exceeding(limit.value)
    field = call.timeout_field
    waiter = first_to_give_up(call)
    loss_note = f", so at least {show(late_share, 'fraction')} of calls time out" if late_share else ""
    yield Finding(
        at=call if waiter is call.caller else waiter,
        field=field if waiter is call.caller else "timeout",
        key="" if waiter is call.caller else call.label,
        concerns=(call,),
        summary=f"timeout is below the {quantile} of {name_targets(call)}",
        message=(
            f"'{waiter.label}' waits only {show(limit.value, 's')} for {name_targets(call)}, whose {quantile} is at "
            f"least {show(slow_latency, 's')}{loss_note}"
        ),
        exposure=slow_latency / limit.value if limit.value else None,
        evidence=(Evidence("timeout", limit.value, "s"), Evidence(quantile, slow_latency, "s")),
        formula=f"timeout >= {quantile} of the target",
        remedy=either(_advise_longer_timeout(call, slow_latency, analyses), f"Speed up {name_targets(call)}"),
        related=tuple(Related(target, "declares this latency", "latency") for target in call.targets),
    )


class _CallSlo(Struct, frozen=True):
    """An availability SLO that covers a call.

    `budget` is the share of requests that may fail, `by` names the SLO's owner, and `share` is the share of those
    requests that make the call.
    """

    budget: float
    by: str
    share: float


def _objective_for_call(call: Call, analyses: Analyses) -> _CallSlo | None:
    """Return the availability SLO that covers the call, or None."""
    caller_objective = stated(call.caller.spec, "slo.availability")
    # A call that only some requests make counts only for the flows that make it.
    if restriction_of(call):
        return _strictest_flow_objective(call)
    if isinstance(caller_objective, float):
        return _CallSlo(1 - caller_objective, f"'{call.caller.label}'", min(1.0, call.spec.share))
    objective = analyses.objectives.availability(call.caller)
    if objective is None:
        return None
    return _CallSlo(
        1 - objective.value, f"the '{objective.flow.name}' flow", objective.share * min(1.0, call.spec.share)
    )


def _strictest_flow_objective(call: Call) -> _CallSlo | None:
    """Return the strictest availability SLO among the flows that make the call, or None."""
    strictest: _CallSlo | None = None
    for flow in flows_making(call):
        objective = getattr(SloScope.objective(flow), "availability", None)
        if objective is None:
            continue
        if strictest is None or 1 - objective < strictest.budget:
            strictest = _CallSlo(1 - objective, f"the '{flow.name}' flow", min(1.0, call.spec.share))
    return strictest


class _TimeoutLosses(Struct, frozen=True):
    """Computes the share of requests that fail because of late responses. `leaves` is the calls per request."""

    share: float
    leaves: int
    attempts: float

    def of(self, late: float) -> float:
        """Return the share of requests that fail if the share `late` of the responses comes after the timeout."""
        all_attempts_late = math.pow(late, self.attempts)
        calls_per_request = self.leaves
        any_call_fails = slow_share(all_attempts_late, calls_per_request)
        return self.share * any_call_fails

    def quantile(self, budget: float) -> float:
        """Return the quantile of the target's latency that must be within the timeout to meet the budget."""
        calls_per_request = self.leaves
        allowed_per_call = min(1.0, budget / self.share / calls_per_request)
        # A call fails only if all its attempts are late, so each attempt may be late more often.
        return 1 - math.pow(allowed_per_call, 1 / self.attempts) if self.attempts else 1.0


def _longer_timeout_clear(call: Call, latency: Quantiles, losses: _TimeoutLosses, budget: float) -> Clear:
    """Return a timeout that covers every declared percentile that the error budget can't afford to cut off."""
    # A timeout just below the p99, for example, makes at least 1 - 0.99 of the responses late.
    needed = max(seconds for quantile, seconds in latency.points if exceeds(losses.of(1 - quantile), budget))
    limit = at_least(needed, "s")
    field = call.timeout_field
    return Clear(field, limit.value, limit.text, WARNING)


def _target_section(call: Call) -> str:
    """Return the section of the manifest that holds the call's first target, such as "services"."""
    return str(call.targets[0].path[0])
