"""Fan-out: a request that needs many responses waits for the slowest one."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.tail import (
    NAMES,
    LatencyTerm,
    field_of,
    leaf_quantile,
    leaves,
    section_of,
    share_quantile,
    slow_share,
)
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.overload.mitigations import hides_failures, hides_slow_answers
from archlint.analysis.requests.objectives import LatencyLimit
from archlint.analysis.requests.units import restriction_of
from archlint.checks.laws.load.latency_budgets import looser_objective_clears
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Call,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    Service,
    Trait,
    Unknown,
    check,
    either,
    quoted_edit,
    show,
)
from archlint.system.elements import Component, Flow
from archlint.system.naming import name_targets


def _fans_out(call: Call) -> bool:
    """Return whether a service makes this call several times per request, and waits for more than one response."""
    return call.spec.per_request > 1 and isinstance(call.caller, Service) and call.follows_request and leaves(call) > 1


@check(
    "LAW060",
    "fan-out-tail",
    severity=ERROR,
    applies=_fans_out,
    subsumes=("LAW061", "LAW063"),
    mentions=("per_request",),
    harm=2,
    when=4,
    causes=("target.latency",),
    traits=(Trait.SLOWS_REQUESTS,),
)
def fan_out_tail(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A request fans out to many calls, and the slowest one breaks its latency SLO.

    What it finds: Tail latency amplification in calls made several times per request (`per_request`). With n parallel
    calls, the request's quantile q depends on the quantile q^(1/n) of a single call. With 100 calls, for example, the
    request's p99 is a single call's p99.99.

    - Calls beyond `parallel` run sequentially, and their times add up.
    - If only a share of requests makes the calls, their quantile is 1 - (1-q)/share.
    - A call's duration is capped at how long its caller waits.
    - Only declared quantiles are used. Without them, the target's `slo` or `sla` is used, and the finding is a warning.
    - The SLO is the caller's own, or that of a flow or service that waits for the caller on every request.

    It is an error if these calls alone exceed the SLO, and a warning if they exceed it once the other calls' mean
    latencies are added. Hedged requests or partial results clear the finding, except for sequential calls whose mean
    latencies are too long.

    Why it matters: Only 1% of calls are slower than the p99, but a request that makes 100 calls has a 63% chance of
    waiting for at least one of them.

    At 3 AM: Every shard meets its own p99, but the page that queries all of them is slow for most users. Find the
    slowest shards by p99.9, and return results without them.

    How to fix: Send a second, hedged request when a response is late (`hedge`). Return the results that arrive in time
    (`partial_results`). Batch the calls or run them in parallel. Or reduce the target's tail latency.

    When it is wrong: The targets slow down together rather than independently, so the request is only as slow as a
    single call.

    Sources: J. Dean and L. A. Barroso, "The Tail at Scale", Communications of the ACM 56(2), 2013,
    https://cacm.acm.org/research/the-tail-at-scale/

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          search:
            slo: {latency_p99: 200ms}
            calls: [{to: shard, access: read, per_request: 100, parallel: 100, timeout: 1s}]
          shard: {latency: {p50: 5ms, p99: 40ms, p999: 300ms}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          search:
            slo: {latency_p99: 200ms}
            calls: [{to: shard, access: read, per_request: 10, parallel: 10, timeout: 1s}]
          shard: {latency: {p50: 5ms, p99: 40ms, p999: 150ms}}
    """
    limits = list(analyses.objectives.latency_limits(call)) or list(_broken_upstream_limits(call, analyses))
    if not limits:
        raise NotApplicable
    latency = analyses.latencies.seen_by_caller(call)
    missing = []
    other_calls_time = analyses.latencies.mean_of_others(call)
    ends_early = hides_slow_answers(call)
    for limit in limits:
        part = LatencyTerm(latency, limit.share, leaves(call), max(1, call.spec.parallel))
        call_quantile = share_quantile(limit.q, limit.share)
        time_left = max(0.0, limit.seconds - other_calls_time)
        if part.rounds > 1 and call_quantile > 0:
            total = _time_in_sequence(part, call_quantile, ends_early=ends_early)
            if exceeds(total, time_left):
                yield _sequential_calls_finding(call, limit, part, total, time_left)
                return
        if ends_early:
            continue
        # The slowest of many calls decides, so each must be fast at a higher quantile: about p99.9 for p99 of 10 calls.
        per_call_quantile = leaf_quantile(call_quantile, part.count)
        slowest = part.least(limit.q)
        if exceeds(slowest, time_left):
            yield _slowest_answer_finding(call, limit, part, per_call_quantile, slowest, time_left)
            return

        # Without known percentiles, use the latency that the target's SLO or SLA allows.
        part_at_slo = replace(part, latency=analyses.latencies.as_promised.seen_by_caller(call))
        if not latency.points and exceeds(slowest := part_at_slo.least(limit.q), limit.seconds):
            finding = _slowest_answer_finding(call, limit, part_at_slo, per_call_quantile, slowest, time_left)
            basis = f"This is based on the `slo` or `sla` of {name_targets(call)}, which doesn't set `latency`"
            clears = looser_objective_clears(limit, slowest, WARNING)
            yield replace(finding, severity=WARNING, message=f"{finding.message}. {basis}", clears=clears)
            return

        # If a miss is still possible, ask for the deciding percentile, unless no field holds one that high.
        if part.rounds * latency.most(per_call_quantile) > time_left:
            is_beyond_stated = per_call_quantile > max(NAMES.values())
            missing.append(
                "partial_results" if is_beyond_stated else f"{section_of(call.target)}.*.{field_of(per_call_quantile)}"
            )
    if missing:
        raise Unknown(*missing)


def _broken_upstream_limits(call: Call, analyses: Analyses) -> Iterator[LatencyLimit]:
    """Yield the latency SLOs upstream of the caller that their paths are known to exceed."""
    latencies = analyses.latencies
    if restriction_of(call):
        return
    for limit in analyses.objectives.latency_on(call.caller):
        owner = limit.at
        assert isinstance(owner, Flow | Component)
        path = latencies.path(owner) if isinstance(owner, Flow) else latencies.path_of(owner)
        if path is not None and exceeds(max(path.least(limit.q), path.mean), limit.seconds):
            yield replace(limit, share=min(1.0, call.spec.share))


def _time_in_sequence(part: LatencyTerm, q: float, *, ends_early: bool) -> float:
    """Return the time that calls in sequence take: by their mean or median, or at quantile `q` if that is longer.

    The quantile does not count if the caller gives up on late responses (`ends_early`).
    """
    typical_latency = part.latency.mean or part.latency.least(0.5)
    typical_total = part.rounds * typical_latency
    if ends_early:
        return typical_total
    in_every_request = LatencyTerm(part.latency, share=1.0, count=part.count, parallel=part.parallel)
    return max(typical_total, in_every_request.least(q))


def _summarise(call: Call, part: LatencyTerm, seconds: float, allowed: float) -> str:
    return f"{part.count} calls to {name_targets(call)} take {show(seconds, 's')} (budget {show(allowed, 's')})"


def _describe_budget(allowed: float, *, is_whole_slo: bool) -> str:
    time = show(allowed, "s")
    return f"the latency SLO is {time}" if is_whole_slo else f"other calls leave only {time} of the latency budget"


def _sequential_calls_finding(
    call: Call, limit: LatencyLimit, part: LatencyTerm, total: float, time_left: float
) -> Finding:
    exceeds_alone = exceeds(total, limit.seconds)
    allowed = limit.seconds if exceeds_alone else time_left
    return Finding(
        at=call,
        field="parallel",
        severity=ERROR if exceeds_alone else WARNING,
        summary=_summarise(call, part, total, allowed),
        message=(
            f"'{call.caller.label}' makes {show(part.count, 'calls')} to {name_targets(call)} per request, "
            f"{part.parallel} at a time. Together they take at least {show(total, 's')}, but "
            f"{_describe_budget(allowed, is_whole_slo=exceeds_alone)}"
        ),
        exposure=total / allowed if allowed > 0 else None,
        evidence=(
            Evidence("objective", limit.seconds, "s"),
            Evidence("time left for these calls", allowed, "s"),
            Evidence("calls", part.count),
            Evidence("calls in sequence", part.rounds),
            Evidence("time of all, at least", total, "s"),
        ),
        formula="total time = sequential calls x mean latency, or more at the SLO quantile",
        remedy=either(
            f"Batch the calls to {name_targets(call)} into one (" + quoted_edit("per_request: 1") + ")",
            "Run them all in parallel (" + quoted_edit(f"parallel: {part.count:.0f}") + ")",
        ),
        related=(Related(limit.at, "sets the SLO", limit.field),),
        concerns=(call, limit.at),
    )


def _slowest_answer_finding(
    call: Call, limit: LatencyLimit, part: LatencyTerm, leaf: float, slowest: float, time_left: float
) -> Finding:
    """Return the finding that the slowest of many responses breaks the SLO. `leaf` is one response's quantile."""
    exceeds_alone = exceeds(slowest, limit.seconds)
    allowed = limit.seconds if exceeds_alone else time_left
    affected_share = limit.share * slow_share(part.latency.exceeding(allowed), part.count)
    return Finding(
        at=call,
        field="hedge",
        severity=ERROR if exceeds_alone else WARNING,
        summary=_summarise(call, part, slowest, allowed),
        message=(
            f"'{call.caller.label}' fans out {show(part.count, 'calls')} to {name_targets(call)} and waits for the "
            f"slowest. That puts its {limit.name} at {show(slowest, 's')} or more (the p{100 * leaf:.6g} of a single "
            f"call), but {_describe_budget(allowed, is_whole_slo=exceeds_alone)}"
        ),
        exposure=slowest / allowed if allowed > 0 else None,
        evidence=(
            Evidence("objective", limit.seconds, "s"),
            Evidence("time left for these answers", allowed, "s"),
            Evidence("answers", part.count),
            Evidence("quantile of one answer", leaf),
            Evidence("latency of one answer there, at least", slowest, "s"),
            Evidence("requests with an answer over it", affected_share, "fraction"),
        ),
        formula="per-call quantile = q ^ (1 / calls); share of requests with a slow call = 1 - (1 - p) ^ calls",
        clears=looser_objective_clears(limit, slowest + limit.seconds - allowed, ERROR if exceeds_alone else WARNING),
        remedy=either(
            "Hedge slow calls with a second request (`hedge`)",
            "Return the results that arrive in time (" + quoted_edit("partial_results: true") + ")",
        ),
        related=(Related(limit.at, "sets the SLO", limit.field),),
        concerns=(call, limit.at),
    )


@check(
    "LAW062",
    "fan-out-without-partial-results",
    severity=INFO,
    applies=_fans_out,
    default=False,
    mentions=("per_request",),
    harm=3,
    when=2,
)
def fan_out_without_partial_results(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A request fans out to many calls and fails if any one of them fails.

    What it finds: Several parallel calls per request (`per_request` and `parallel` of 2 or more) without
    `partial_results: true`. Writes, optional calls, hedged calls and calls with a fallback aren't reported. If
    `partial_results` is not set, archlint asks for it.

    Why it matters: A request that needs all of n calls to succeed fails up to n times as often as a single call.

    At 3 AM: One shard is down and every search fails, even though results from the other shards would be good enough.

    How to fix: Return the results that arrive in time, and indicate what is missing. Then set `partial_results: true`.

    When it is wrong: A partial result would be incorrect, as with an account balance.

    Sources: J. Dean and L. A. Barroso, "The Tail at Scale", Communications of the ACM 56(2), 2013 ("good enough").

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          search:
            calls: [{to: shard, access: read, per_request: 20, parallel: 20, partial_results: false}]
          shard: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          search:
            calls: [{to: shard, access: read, per_request: 20, parallel: 20, partial_results: true}]
          shard: {}
    """
    spec = call.spec
    if spec.parallel < 2 or call.writes:
        raise NotApplicable
    if hides_slow_answers(call) or hides_failures(call):
        return
    yield Finding(
        at=call,
        field="partial_results",
        summary=f"'{call.caller.label}' fails if 1 of {show(leaves(call), 'calls')} fails",
        message=(
            f"'{call.caller.label}' fans out {show(leaves(call), 'calls')} to {name_targets(call)} and needs every "
            "response, so one failed call fails the whole request"
        ),
        unstated="partial_results" if spec.partial_results is None else "",
        question=spec.partial_results is None,
        remedy=(
            "Return the results that arrive in time, and flag what is missing ("
            + quoted_edit("partial_results: true")
            + ")."
        ),
    )
