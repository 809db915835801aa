"""Latency budgets: compares latency SLOs with the time that the calls on the path take."""

from __future__ import annotations

import math

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.tail import (
    NAMES,
    LatencyTerm,
    field_of,
    leaves,
    quantile_from_mean,
    section_of,
    share_quantile,
)
from archlint.analysis.formulas.thresholds import at_least, exceeds, round_up
from archlint.analysis.load.overload.mitigations import is_hedged
from archlint.analysis.requests.objectives import LATENCY_GOALS, LatencyLimit, limits_of
from archlint.analysis.requests.slo_scope import SloScope
from archlint.analysis.timing.critical_path import Path
from archlint.analysis.timing.proxies import sidecars
from archlint.checks.findings.default_round_trips import with_default_round_trips
from archlint.checks.fixes.async_calls import answer_is_needed
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    WARNING,
    Cache,
    Call,
    Clear,
    Component,
    Evidence,
    Finding,
    Flow,
    Iterator,
    NotApplicable,
    Related,
    Remedy,
    Service,
    Severity,
    Trait,
    Unknown,
    check,
    edit,
    either,
    quoted_edit,
    show,
    stated,
)
from archlint.system.naming import name_element, name_targets

_MOST_SLOW_CALLS = 10
"""Each flow is searched for this many, so that the work stays linear in a large system."""

IN_PARALLEL = "Run independent calls in parallel (give them the same `stage` number)"


def _is_single_request_call(call: Call) -> bool:
    """Return whether a service makes the call while it handles a request, and waits for only one response."""
    return isinstance(call.caller, Service) and call.follows_request and leaves(call) == 1


@check(
    "LAW061",
    "slo-tighter-than-dependency",
    severity=ERROR,
    applies=_is_single_request_call,
    subsumes=("LAW063",),
    mentions=LATENCY_GOALS,
    harm=2,
    when=4,
    causes=("target.latency",),
    traits=(Trait.SLOWS_REQUESTS,),
)
def slo_tighter_than_dependency(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A single dependency is slower than its caller's latency SLO.

    What it finds: A synchronous call, required or optional, whose target is slower than the caller's SLO. If the caller
    sets no SLO, the SLO of the flows that enter it is used. LAW063 checks calls deeper in a flow.

    - If only a share of requests makes the call, an SLO at quantile q is compared with the target's quantile 1 -
      (1-q)/share.
    - An undeclared quantile is at least as slow as the declared ones below it.
    - A call's duration is capped at how long its caller waits.
    - Cache misses include the latency of whatever is behind the cache.
    - If the target declares no latency, its `slo` or `sla` is used, and the finding is a warning.

    Hedged calls aren't reported.

    Why it matters: If one dependency is slower than the SLO, you miss the SLO however fast everything else is. That
    includes optional calls, if the request waits for them.

    At 3 AM: The service misses its latency SLO, but its own processing takes milliseconds. Trace a slow request to find
    the one call that takes all the time. If that call has a fallback, shorten its timeout.

    How to fix: Make the call `async`, cache its response, or add a fallback and a timeout below the SLO. Or relax the
    SLO.

    When it is wrong: The target's latency was measured on different requests.

    Sources: J. Dean and L. A. Barroso, "The Tail at Scale", Communications of the ACM 56(2), 2013; B. Treynor et al.,
    "The Calculus of Service Availability", ACM Queue 15(2), 2017.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            slo: {latency_p99: 500ms}
            calls: [{to: cards, access: write, timeout: 2s}]
        externals:
          cards: {latency: {p99: 800ms}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            slo: {latency_p99: 1s}
            calls: [{to: cards, access: write, timeout: 2s}]
        externals:
          cards: {latency: {p99: 800ms}}
    """
    limits = list(analyses.objectives.latency_limits(call))
    if not limits:
        raise NotApplicable
    if is_hedged(call):
        return
    latency = analyses.latencies.seen_by_caller(call)
    missing = []
    for limit in limits:
        part = LatencyTerm(latency, limit.share)
        call_quantile = share_quantile(limit.q, limit.share)
        slowest = part.least(limit.q)
        if not latency.points:
            slowest = quantile_from_mean(latency.mean, latency.longest, call_quantile)
        if exceeds(slowest, limit.seconds):
            yield _slow_call_finding(call, limit, call_quantile, slowest)
            return
        finding = _cache_miss_finding(call, limit, analyses) or _target_slo_finding(call, limit, analyses)
        if finding is not None:
            yield finding
            return
        if call_quantile > 0 and latency.most(call_quantile) > limit.seconds:
            missing.append(f"{section_of(call.target)}.*.{field_of(call_quantile)}")
    if missing:
        raise Unknown(*missing)


def _summarise(name: str, latency: str, limit: LatencyLimit) -> str:
    slo = show(limit.seconds, "s")
    return f"'{name}' {latency}, over its {slo} SLO"


def _describe_slo(name: str, limit: LatencyLimit) -> str:
    return f"'{name}' has a {limit.name} SLO of {show(limit.seconds, 's')}"


def _target_slo_finding(call: Call, limit: LatencyLimit, analyses: Analyses) -> Finding | None:
    """Return a warning if the target has no measured latency, and its SLA or SLO allows more than the limit."""
    target = call.target
    if target is None:
        return None
    known_percentiles = analyses.latencies.seen_by_caller(call).points
    if known_percentiles:
        return None
    latency_at_slo = analyses.latencies.as_promised.seen_by_caller(call)
    slowest = LatencyTerm(latency_at_slo, limit.share).least(limit.q)
    if not exceeds(slowest, limit.seconds):
        return None
    return replace(
        _slow_call_finding(call, limit, share_quantile(limit.q, limit.share), slowest),
        severity=WARNING,
        message=(
            f"{_describe_slo(limit.at.name, limit)}, but {name_element(call)} can take {show(slowest, 's')} even when "
            f"'{target.label}' meets its own latency target"
        ),
        clears=looser_objective_clears(limit, slowest, WARNING),
    )


def _cache_miss_finding(call: Call, limit: LatencyLimit, analyses: Analyses) -> Finding | None:
    """Return a finding if the call's cache misses are frequent and slow enough to exceed the limit, otherwise None."""
    # A miss waits for the component behind the cache.
    cache = call.target
    if not isinstance(cache, Cache) or cache.backed_by is None or cache.spec.hit_ratio is None:
        return None
    limit = replace(limit, share=limit.share * (1.0 - cache.spec.hit_ratio))
    if call.writes:
        return None
    if not exceeds(limit.share, 1 - limit.q):
        return None  # misses are too rare to affect this percentile
    store_latency = analyses.latencies.quantiles(cache.backed_by)
    longest_wait = analyses.latencies.seen_by_caller(call).longest
    latency = store_latency.no_longer_than(longest_wait)
    slowest = LatencyTerm(latency, limit.share).least(limit.q)
    if not exceeds(slowest, limit.seconds):
        return None
    return _slow_call_finding(
        call,
        limit,
        share_quantile(limit.q, limit.share),
        slowest,
        f", counting cache misses that go to '{cache.backed_by.label}'",
    )


def _advise_on_slow_call(call: Call) -> Remedy:
    """Return the instruction that takes the call's time out of a request, without a period."""
    if call.writes and not answer_is_needed(call):
        return (
            "Respond first, and do this write asynchronously through a queue (" + quoted_edit("async: true", call) + ")"
        )
    if call.writes:
        return f"Speed up {name_targets(call)}, then update its `latency`"
    return f"Speed up {name_targets(call)} or cache its responses, then update its `latency`"


def _slow_call_finding(
    call: Call, limit: LatencyLimit, call_quantile: float, slowest: float, condition: str = ""
) -> Finding:
    """Return the finding that one call alone takes longer than the latency limit."""
    return Finding(
        at=limit.at,
        field=limit.field,
        summary=f"{name_targets(call)} is too slow for the '{limit.at.name}' latency SLO",
        message=(
            f"{_describe_slo(limit.at.name, limit)}, but {name_element(call)} alone takes at least "
            f"{show(slowest, 's')} at p{100 * call_quantile:.4g}{condition}"
        ),
        exposure=slowest / limit.seconds if limit.seconds else None,
        evidence=(
            Evidence("objective", limit.seconds, "s"),
            Evidence("requests that make the call", limit.share, "fraction"),
            Evidence("quantile of the call", call_quantile),
            Evidence("latency of the call there, at least", slowest, "s"),
        ),
        formula="quantile of the call = 1 - (1 - q) / share",
        clears=looser_objective_clears(limit, slowest, ERROR),
        remedy=either(
            _advise_on_slow_call(call),
            "Relax the SLO to " + edit(limit.field, round_up(slowest, "s").text, limit.at) + f" (`{limit.field}`)",
        ),
        related=(Related(call, "takes longer than the SLO", "timeout"),),
        concerns=(call, limit.at),
        key=call.name,
    )


def looser_objective_clears(limit: LatencyLimit, seconds: float, severity: Severity) -> tuple[Clear, ...]:
    """Return a latency SLO of at least `seconds` as a fix, or nothing if the element doesn't set that field."""
    if stated(limit.at.spec, limit.field) is None:
        return ()
    objective = at_least(seconds, "s")
    return (Clear(limit.field, objective.value, objective.text, severity, at=limit.at),)


def _has_latency_slo(component: Component) -> bool:
    return any(_latency_slos(component))


def _latency_slos(component: Component) -> Iterator[tuple[Flow | Component, LatencyLimit]]:
    """Yield each latency SLO with its owner: first the flows that enter the component, then the component itself."""
    for flow in component.entered_by:
        yield from ((flow, limit) for limit in limits_of(flow, SloScope.objective(flow)))
    yield from ((component, limit) for limit in limits_of(component, stated(component.spec, "slo")))


@check(
    "LAW063",
    "flow-latency-over-budget",
    severity=ERROR,
    applies=_has_latency_slo,
    mentions=LATENCY_GOALS,
    harm=2,
    when=4,
    traits=(Trait.SLOWS_REQUESTS,),
)
@with_default_round_trips
def flow_latency_over_budget(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A flow's calls add up to more than its latency SLO.

    What it finds: A flow, or a service with its own SLO, whose calls take too long in total. Calls are sequential
    unless they share a `stage`, and `per_request` repeats them. A call's duration is capped at how long its caller
    waits. Each latency SLO is checked in three ways:

    - It is an error if the entry point, a network in front of it or the slowest call exceeds the SLO on its own.
    - It is an error if the mean latencies of all calls add up to more than the SLO, or a warning if rare, very slow
      calls could explain that. It is also a warning if the entry point's mean latency or service time exceeds the SLO.
    - It is a warning if the calls' latencies at the SLO's percentile add up to more than the SLO. This isn't an error,
      because calls are rarely all slow at once. For a target with no declared latency, this sum uses its `slo` or
      `sla`.

    If the entry point declares a latency within the SLO, that value is used, because it includes the calls. A hedged
    call is slow only if both of its requests are.

    Why it matters: Each sequential call uses part of the latency budget, so the flow can miss its SLO even though every
    team meets its own.

    At 3 AM: The page is slow and every service on its path looks healthy. Trace one request to see how the calls add
    up.

    How to fix: Run calls in parallel (the same `stage`), take one off the request path, or speed up the slowest. Or
    relax the SLO.

    When it is wrong: The warning is a false positive if the calls are never slow at the same time. Declare the latency
    that you measured at the entry point.

    Sources: J. Dean and L. A. Barroso, "The Tail at Scale", Communications of the ACM 56(2), 2013; G. Boole's
    inequality, in W. Feller, "An Introduction to Probability Theory and Its Applications", volume 1, chapter IV,
    1968.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls:
              - {to: stock, access: read, timeout: 1s}
              - {to: prices, access: read, timeout: 1s}
          stock: {latency: {p99: 90ms, p999: 180ms}}
          prices: {latency: {p99: 70ms, p999: 150ms}}
        flows:
          browse: {entry: web, slo: {latency_p99: 150ms}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            latency: {p99: 140ms}
            calls:
              - {to: stock, access: read, timeout: 1s}
              - {to: prices, access: read, timeout: 1s}
          stock: {latency: {p99: 90ms, p999: 180ms}}
          prices: {latency: {p99: 70ms, p999: 150ms}}
        flows:
          browse: {entry: web, slo: {latency_p99: 150ms}}
    """
    missing = []
    reported = set[Flow | Component]()
    for owner, limit in _latency_slos(component):
        # Report one SLO per owner, and skip the component's own SLO if one of its flows was reported.
        if owner in reported or (owner is component and reported):
            continue
        verdict = _check_latency_slo(owner, limit, analyses)
        if isinstance(verdict, Finding):
            reported.add(owner)
            yield verdict
            yield from _other_slow_call_findings(owner, limit, analyses)
        elif verdict is not None:
            missing.append(verdict)
    if missing:
        raise Unknown(*missing)


def _other_slow_call_findings(owner: Flow | Component, limit: LatencyLimit, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each call besides the slowest that exceeds the limit on its own."""
    bounds = analyses.latencies.bounds(owner, limit.q, limit.seconds)
    slowest = bounds.slowest_call
    if slowest is None or not exceeds(bounds.largest_part, limit.seconds):
        return
    for step in bounds.path.longest(("alone", limit.q), lambda step: step.part.least(limit.q), _MOST_SLOW_CALLS):
        seconds = step.part.least(limit.q)
        # A call that takes longer than `largest_part` is made too rarely to affect this percentile.
        if step.call is not slowest and exceeds(seconds, limit.seconds) and seconds <= bounds.largest_part:
            yield _over_budget_finding(owner, limit, seconds, bounds.most_at_entry, step.call)


def _check_latency_slo(owner: Flow | Component, limit: LatencyLimit, analyses: Analyses) -> Finding | str | None:
    """Return a finding if the latency SLO is at risk, None if it is met, or the missing field that would decide."""
    bounds = analyses.latencies.bounds(owner, limit.q, limit.seconds)
    path = bounds.path
    slowest_part = bounds.largest_part
    # A single call or network exceeds the limit on its own.
    if exceeds(slowest_part, limit.seconds):
        return _over_budget_finding(owner, limit, slowest_part, bounds.most_at_entry, bounds.slowest_call)
    for network, seconds in bounds.least_by_network.items():
        if exceeds(seconds, limit.seconds):
            return _over_budget_finding(owner, limit, low=seconds, high=math.inf, slowest=None, network=network)
    if bounds.is_kept_at_entry:
        return None  # the entry's own latency shows that the SLO is met

    # Next, compare means. The entry's own mean only counts if the SLO covers all of its requests.
    least_by_mean = bounds.least_by_mean
    covers_all_requests = not isinstance(owner, Flow) or owner.spec.operation is None
    entry_mean = bounds.mean_at_entry if covers_all_requests and len(path.entry.entered_by) <= 1 else 0.0
    if exceeds(path.mean, limit.seconds) and (path.mean >= entry_mean or exceeds(least_by_mean, limit.seconds)):
        return _mean_over_budget_finding(owner, limit, path, certain=exceeds(least_by_mean, limit.seconds))
    if exceeds(entry_mean, limit.seconds):
        return _slow_entry_finding(owner, limit, path.entry, entry_mean)

    # Finally, compare the upper bound, which can only show a possible miss.
    upper_bound = bounds.most_of_calls
    is_upper_bound_over = upper_bound < math.inf and exceeds(upper_bound, limit.seconds)
    if is_upper_bound_over and _is_transit_reported_elsewhere(owner, limit, path, analyses):
        upper_bound = path.if_slow_together(limit.q, with_transit=False)
    if exceeds(upper_bound, limit.seconds) and upper_bound < math.inf:
        note = describe_timeout_in_bound(path, limit.q)
        return _possibly_over_budget_finding(
            owner, limit, max(slowest_part, least_by_mean), upper_bound, path.leaves, note
        )
    partial_finding = _known_calls_finding(owner, limit, analyses) if upper_bound == math.inf else None
    return partial_finding or f"services.*.{field_of(limit.q)}"  # the work of the entry itself comes on top


def _slow_entry_finding(owner: Flow | Component, limit: LatencyLimit, entry: Component, mean: float) -> Finding:
    """Return the warning that the entry's mean latency is above the limit."""
    # It is only a warning, because a few very slow requests could explain the mean.
    return replace(
        _over_budget_finding(owner, limit, low=mean, high=math.inf, slowest=None),
        severity=WARNING,
        message=f"{_describe_slo(owner.name, limit)}, but '{entry.label}' takes {show(mean, 's')} on average",
        clears=(),
    )


def _is_transit_reported_elsewhere(
    owner: Flow | Component, limit: LatencyLimit, path: Path, analyses: Analyses
) -> bool:
    """Return whether another check reports the time on the network: LAW071 between regions, or PAT070 in sidecars."""
    is_far = exceeds(analyses.time_between_regions(owner, limit.name), limit.seconds)
    return is_far or (bool(owner.system.networks) and any(sidecars(step.call) for step in path.steps))


def _known_calls_finding(owner: Flow | Component, limit: LatencyLimit, analyses: Analyses) -> Finding | None:
    """Return a warning if the calls with a declared latency, SLO or SLA already exceed the limit, otherwise None.

    This is for paths on which not every call declares the quantile.
    """
    for latencies, condition in (
        (analyses.latencies, f"each one hits its {limit.name}"),
        (analyses.latencies.as_promised, "the dependencies are as slow as their `slo` or `sla` allows"),
    ):
        path = latencies.path(owner) if isinstance(owner, Flow) else latencies.path_of(owner)
        if path is None:
            continue
        total = path.if_known_are_slow(limit.q)
        if exceeds(total, limit.seconds):
            return replace(
                _possibly_over_budget_finding(owner, limit, 0.0, total, path.leaves),
                message=(
                    f"{_describe_slo(owner.name, limit)}, but its calls add up to at least {show(total, 's')} if "
                    f"{condition}"
                ),
                evidence=(Evidence("budget", limit.seconds, "s"), Evidence("sum of the calls", total, "s")),
                formula="sum over stages of the calls with a declared latency, SLO or SLA",
                clears=(),
            )
    return None


def _over_budget_finding(
    owner: Flow | Component,
    limit: LatencyLimit,
    low: float,
    high: float,
    slowest: Call | None,
    network: Component | None = None,
) -> Finding:
    """Return the finding that one part of the path alone exceeds the limit. `low` and `high` bound its latency."""
    entry = network or (owner.entry if isinstance(owner, Flow) else owner)
    element = slowest or entry
    part = f"'{owner.name}'" if element is None else name_element(element)
    return Finding(
        at=owner,
        field=limit.field,
        summary=_summarise(owner.name, f"can take {show(low, 's')}", limit),
        message=f"{_describe_slo(owner.name, limit)}, but {part} alone takes at least {show(low, 's')}",
        exposure=low / limit.seconds if limit.seconds else None,
        evidence=(
            Evidence("budget", limit.seconds, "s"),
            Evidence("largest part, at least", low, "s"),
            Evidence("at most", high if high < math.inf else "not known", "s"),
        ),
        formula="flow latency >= latency of its slowest step",
        clears=looser_objective_clears(limit, low, ERROR),
        remedy=either(
            f"Speed up {part}, then update its `latency`",
            "Relax the SLO to " + edit(limit.field, round_up(low, "s").text, limit.at) + f" (`{limit.field}`)",
        ),
        related=(Related(slowest, "the slowest step", "timeout"),) if slowest is not None else (),
    )


def _mean_over_budget_finding(owner: Flow | Component, limit: LatencyLimit, path: Path, *, certain: bool) -> Finding:
    """Return the finding that the mean time of all calls exceeds the limit."""
    # Means add up, whether or not the calls are independent.
    mean = path.mean
    return Finding(
        at=owner,
        field=limit.field,
        severity=ERROR if certain else WARNING,
        summary=_summarise(owner.name, f"averages {show(mean, 's')}", limit),
        message=(
            f"{_describe_slo(owner.name, limit)}, but it spends an average of {show(mean, 's')} on "
            f"{show(path.leaves, 'calls')}"
        ),
        exposure=mean / limit.seconds if limit.seconds else None,
        evidence=(
            Evidence("budget", limit.seconds, "s"),
            Evidence("calls", path.leaves),
            Evidence("mean time of all calls", mean, "s"),
        ),
        formula="mean time = sum over stages of share x calls in sequence x mean latency",
        remedy=either(
            IN_PARALLEL, manual_step("Move writes to a queue if users don't need their result (`async: true`)")
        ),
    )


def describe_timeout_in_bound(path: Path, q: float) -> str:
    """Return a sentence on the timeout that the path's upper bound counts instead of a latency, or "" if none."""
    tail = path.unknown_tail(q)
    if tail is None:
        return ""
    part = tail.step.part
    # Repeated calls share the slow requests that the SLO allows: a p99 over 10 calls needs the p99.9 of one.
    slow_share_per_call = (1 - q) / part.count
    needed_quantile = share_quantile(1 - slow_share_per_call, part.share)
    sufficient_fields = (
        f"`latency.{name}`" for name, quantile in NAMES.items() if not exceeds(needed_quantile, quantile)
    )
    repeats = f"is called {part.count:,} times and " if part.count > 1 else ""
    return (
        f"{name_targets(tail.step.call)} {repeats}declares no {next(sufficient_fields, 'high enough percentile')}, "
        "so the upper bound counts the "
        f"{show(tail.seconds, 's')} until the call to {name_targets(tail.limited_by)} times out"
    )


def _possibly_over_budget_finding(
    owner: Flow | Component, limit: LatencyLimit, low: float, high: float, call_count: int, timeout_note: str = ""
) -> Finding:
    """Return the warning that the latency, between `low` and `high` seconds, may exceed the limit."""
    basis = f". {timeout_note}" if timeout_note else f" if every step hits its {limit.name}"
    return Finding(
        at=owner,
        field=limit.field,
        severity=WARNING,
        summary=_summarise(owner.name, f"can take {show(high, 's')}", limit),
        message=(
            f"{_describe_slo(owner.name, limit)}, but with {show(call_count, 'calls')} it can take "
            f"{show(high, 's')}{basis}. The known lower bound is "
            f"{show(low, 's')} (the slowest step alone)"
        ),
        exposure=high / limit.seconds if limit.seconds else None,
        evidence=(
            Evidence("budget", limit.seconds, "s"),
            Evidence("calls", call_count),
            Evidence("at least", low, "s"),
            Evidence("at most", high, "s"),
        ),
        formula="at least: the slowest call at the quantile; at most: the sum of all calls at their own quantile",
        clears=looser_objective_clears(limit, high, WARNING),
        remedy=either(IN_PARALLEL, "Measure the end-to-end latency and set `latency`"),
    )
