"""Circuit breakers that are missing, never open, or stay open too long."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least, at_most, exceeds
from archlint.analysis.load.overload.breakers import (
    breakers_of_one,
    calls_a_breaker,
    can_trip,
    holds_few_slots,
    largest_single_cause,
    most_calls,
)
from archlint.analysis.load.overload.mitigations import adapts, hides_failures, limits_calls
from archlint.analysis.requests.objectives import BEYOND_ONE_PROVIDER, Promise, flows_making
from archlint.analysis.requests.slo_scope import is_critical, window_of
from archlint.analysis.requests.units import causes_of, is_always_made, request_makes, restriction_of
from archlint.analysis.technology import served_at
from archlint.analysis.timing.retry_policy import try_limit
from archlint.analysis.timing.slow_targets import time_waited
from archlint.plugin import (
    INFO,
    WARNING,
    Call,
    Clear,
    Datastore,
    Evidence,
    External,
    Finding,
    Iterator,
    Known,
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
    given,
    is_stated,
    need,
    quoted_edit,
    show,
    stated,
)
from archlint.system.elements import works
from archlint.system.naming import name_element, name_targets

SHORT = 1.0
"""Seconds that a request may wait in vain without harm, if a bulkhead limits how many wait."""


def _could_use_a_breaker(call: Call) -> bool:
    """Return whether a service makes the call for its requests, and declares no circuit breaker for it."""
    return isinstance(call.caller, Service) and call.follows_request and not is_stated(call.spec.circuit_breaker)


@check(
    "PRM090",
    "no-circuit-breaker",
    severity=WARNING,
    applies=_could_use_a_breaker,
    harm=2,
    when=2,
    causes=("call.timeout", "target.breaker", "component.slots"),
    traits=(Trait.PRACTICE,),
)
def no_circuit_breaker(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A call has no circuit breaker, so requests keep waiting on a failing dependency.

    What it finds: a call without a circuit breaker.

    - Warning: the target is an external service that the request needs. With a `timeout`, this drops to info, unless
      waiting calls tie up all workers, the caller is critical, or a flow has an SLO of 99.99% or higher.
    - Warning: calls to a slow target tie up all of the caller's workers. LAW024 reports this instead if it runs.
    - Info: every request needs the datastore or service, so requests fail with or without a breaker.
    - Info: any other required call sets `circuit_breaker: none`.

    Nothing is reported if another safeguard limits the impact:

    - a bulkhead, or a pool with an `acquire_timeout`, that leaves half of the workers free
    - a bulkhead with a timeout of one second or less
    - outlier ejection or an adaptive concurrency limit
    - a queue that buffers the work

    Why it matters: without a circuit breaker, every request waits for its full timeout just to learn that the provider
    is down. The provider also keeps getting the full load, plus retries, while it tries to recover.

    At 3 AM: the provider has an outage, and now you have one too. Disable the call, or cut its timeout to a few
    milliseconds. Revert that once the provider has recovered.

    How to fix: add a `circuit_breaker` for each dependency. Configure it to trip at a 50% error rate and allow one
    trial call after a few seconds. Add a `fallback` where possible.

    When it is wrong: the provider's client library already has a circuit breaker. Declare it in the manifest.

    Sources: M. Nygard, "Release It!", 2nd edition, chapter 5, Pragmatic Bookshelf, 2018; M. Fowler, "CircuitBreaker",
    2014, https://martinfowler.com/bliki/CircuitBreaker.html

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            tier: critical
            calls: [{to: cards, access: write, timeout: 2s, circuit_breaker: none}]
        externals:
          cards: {provider: example}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            tier: critical
            calls:
              - {to: cards, access: write, timeout: 2s, circuit_breaker: {error_rate: 50%, window: 10s, min_calls: 20}}
        externals:
          cards: {provider: example}
    """
    spec = call.spec
    if isinstance(call.caller, Service) and analyses.load.only_consumes(call.caller):
        raise NotApplicable
    is_needed = _needs_a_breaker(call, analyses)
    # If no breaker is needed, only report an explicit lack of one on an otherwise unprotected hard dependency.
    if not is_needed and (spec.circuit_breaker is None or not call.is_hard or _is_limited_otherwise(call)):
        return
    caller = call.caller.label
    target = name_targets(call)
    # This check only sees calls without a breaker, so a value here means it is explicitly declared absent.
    if spec.circuit_breaker:
        message = (
            f"'{caller}' has no circuit breaker for {target}. While {target} is failing, "
            "every request still calls it and waits"
        )
    else:
        message = (
            f"'{caller}' declares no circuit breaker for {target}. While {target} is failing, "
            "every request may still call it and wait"
        )
    yield Finding(
        at=call,
        field="circuit_breaker",
        severity=None if is_needed and _shows_harm(call, analyses) else INFO,
        message=message,
        summary=f"no circuit breaker {'for' if spec.circuit_breaker else 'set for'} {target}",
        unstated="" if spec.circuit_breaker else "circuit_breaker",
        question=not spec.circuit_breaker and not _holds_all_workers(call, analyses),
        remedy=(
            f"Add a circuit breaker for {target} that trips at a 50% error rate ("
            + quoted_edit("circuit_breaker: {error_rate: 50%}")
            + ")."
        ),
    )


def _shows_harm(call: Call, analyses: Analyses) -> bool:
    """Return whether waiting ties up all workers, has no timeout, or affects a critical service or a strict SLO."""
    if _is_essential_own_call(call):
        return False  # every request needs this call, so a breaker only makes them fail sooner
    if _holds_all_workers(call, analyses) or not call.has_timeout or is_critical(call.caller):
        return True
    slo = _strictest_availability(call, analyses)
    four_nines = BEYOND_ONE_PROVIDER
    return slo is not None and not exceeds(four_nines, slo.value)


def _is_essential_own_call(call: Call) -> bool:
    """Return whether every request needs this call to a store or service. A breaker only lets them fail sooner."""
    return call.is_hard and is_always_made(call) and isinstance(call.target, Datastore | Service)


def _needs_a_breaker(call: Call, analyses: Analyses) -> bool:
    """Return whether an unprotected call is a hard dependency on a vendor, or can tie up all workers."""
    if _is_limited_otherwise(call) or (isinstance(call.caller, Service) and analyses.load.only_consumes(call.caller)):
        return False
    needs_vendor = call.is_hard and any(isinstance(target, External) for target in call.targets)
    return needs_vendor or _holds_all_workers(call, analyses)


def _is_limited_otherwise(call: Call) -> bool:
    """Return whether something other than a circuit breaker limits the harm of a failing target."""
    return works(call.spec.outlier_ejection) or adapts(call) or _is_cut_short(call) or holds_few_slots(call)


def _is_cut_short(call: Call) -> bool:
    """Return whether few calls can wait at once, and each attempt ends within a second."""
    if not limits_calls(call):
        return False
    limit = try_limit(call)
    return isinstance(limit, Known) and limit.value <= SHORT


def _holds_all_workers(call: Call, analyses: Analyses) -> bool:
    """Return whether calls waiting for a failing target tie up all of the caller's workers. False if unknown.

    This is the arithmetic of LAW024.
    """
    if limits_calls(call) or call.spec.deadline == "propagated":
        return False
    hold_time = time_waited(call, analyses.retries)
    rate = analyses.load.of_call(call)
    concurrency = stated(call.caller.spec, "capacity.concurrency")
    count = analyses.capacity.most_at_peak(call.caller)
    if isinstance(hold_time, Unknown) or isinstance(rate, Unknown) or isinstance(count, Unknown) or concurrency is None:
        return False
    if hold_time.value == math.inf or stated(call.spec, "pool.size") is not None:
        return False
    waiting = rate.value / max(1.0, call.spec.per_request) * hold_time.value
    return exceeds(waiting, concurrency * count.value)


def _has_a_breaker(call: Call) -> bool:
    return isinstance(call.caller, Service) and is_stated(call.spec.circuit_breaker)


@check(
    "PRM093",
    "breaker-cannot-trip",
    severity=WARNING,
    states=("circuit_breaker",),
    applies=_has_a_breaker,
    harm=2,
    when=2,
)
def breaker_cannot_trip(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A circuit breaker does not open when it should.

    What it finds: a circuit breaker that can't trip, for one of two reasons:

    - `min_calls` exceeds the calls that one instance makes per window at peak, including retries. Each caller instance,
      and each of its `processes`, keeps its own count. With `per: instance`, the count is also split by target
      instance.
    - One breaker covers a sharded datastore, and even the busiest shard's share of calls is below `error_rate`. If that
      shard fails, the breaker stays closed.

    It is a warning if PRM090 would warn about the same call without a breaker, and info otherwise.

    Why it matters: nobody notices the problem until an outage. It gets worse as you scale out, because each instance
    sees fewer calls and each shard accounts for a smaller share of them.

    At 3 AM: the dependency is failing and requests hang, but the dashboards show all breakers closed. Lower `min_calls`
    in the configuration, or disable the call.

    How to fix: lower `min_calls` or extend the `window`. Use one breaker per shard (`per: partition`). Trip the breaker
    in a test, and record the date in `proven`.

    When it is wrong: a service mesh or shared datastore counts calls across all instances.

    Sources: M. Brooker, "Will circuit breakers solve my problems?", 2022,
    https://brooker.co.za/blog/2022/02/16/circuit-breakers.html; resilience4j documentation, "CircuitBreaker"
    (minimumNumberOfCalls), https://resilience4j.readme.io/docs/circuitbreaker

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 24
            load: {peak: 60/s}
            calls:
              - {to: cards, access: write, timeout: 2s, circuit_breaker: {error_rate: 50%, window: 10s, min_calls: 50}}
        externals:
          cards: {provider: example}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 24
            load: {peak: 60/s}
            calls:
              - {to: cards, access: write, timeout: 2s, circuit_breaker: {error_rate: 50%, window: 10s, min_calls: 20}}
        externals:
          cards: {provider: example}
    """
    severity = WARNING if _needs_a_breaker(call, analyses) else INFO
    yield from _shard_loss_findings(call, severity)
    breaker = given(call.spec.circuit_breaker)
    min_calls = need(call, "circuit_breaker.min_calls")
    if not min_calls:
        return

    rate_per_breaker = calls_a_breaker(call, analyses.capacity)
    if isinstance(rate_per_breaker, Unknown) and can_trip(call, analyses.capacity) is False:
        rate_per_breaker = Known(most_calls(call, analyses.capacity))  # too few, also with the fewest instances
    unit = "process" if breakers_of_one(call) > 1 else "instance"
    rate, window = need(call, rate_per_breaker, "circuit_breaker.window")
    calls_in_window = rate * window
    if not exceeds(min_calls, calls_in_window):
        return

    lower_min_calls = at_most(calls_in_window)
    clears = [Clear("circuit_breaker.min_calls", lower_min_calls.value, lower_min_calls.text, severity)]
    lower_threshold = "Set `min_calls` to " + edit("circuit_breaker.min_calls", lower_min_calls.text) + " or less"
    widen_window: Remedy = ""
    if rate:
        longer_window = at_least(min_calls / rate, "s")
        clears.append(Clear("circuit_breaker.window", longer_window.value, longer_window.text, severity))
        widen_window = "Set `window` to " + edit("circuit_breaker.window", longer_window.text) + " or more"
    yield Finding(
        at=call,
        field="circuit_breaker.min_calls",
        severity=severity,
        message=(
            f"The circuit breaker on {name_element(call)} never trips. It needs {show(min_calls, 'calls')} in "
            f"{show(window, 's')}, but each {unit} makes only {show(calls_in_window)} at peak ({show(rate, '/s')})"
        ),
        summary=f"circuit breaker for {name_targets(call)} never trips",
        exposure=min_calls / calls_in_window if calls_in_window else None,
        evidence=(
            Evidence("calls of one instance", rate, "/s"),
            Evidence("window", window, "s"),
            Evidence("calls in the window", calls_in_window),
            Evidence("calls needed", min_calls),
        ),
        formula="calls in the window = call rate per instance (including retries) x window",
        clears=tuple(clears),
        remedy=either(lower_threshold, widen_window),
        key="calls" if breaker.per is None else str(breaker.per),
    )


def _shard_loss_findings(call: Call, severity: Severity) -> Iterator[Finding]:
    """Yield a finding if one breaker covers all shards, and the loss of one shard does not open it."""
    breaker = given(call.spec.circuit_breaker)
    target = call.target
    if target is None or breaker.error_rate is None or breaker.per not in (None, "dependency"):
        return
    share = largest_single_cause(served_at(target))
    if share == 1 or not exceeds(breaker.error_rate, share):
        return
    yield Finding(
        at=call,
        field="circuit_breaker.per",
        severity=severity,
        message=(
            f"The circuit breaker on {name_element(call)} trips at a {show(breaker.error_rate, 'fraction')} error "
            f"rate, but losing the busiest shard fails only {show(share, 'fraction')} of calls, "
            "so the breaker stays closed"
        ),
        summary=f"circuit breaker misses a failed {name_targets(call)} shard",
        exposure=breaker.error_rate / share,
        evidence=(
            Evidence("error rate that opens it", breaker.error_rate, "fraction"),
            Evidence("calls to the fullest shard", share, "fraction"),
        ),
        formula="error rate with one shard down = max(1 / shards, hottest)",
        clears=(Clear("circuit_breaker.per", "partition", "partition", severity),),
        remedy="Use a separate circuit breaker for each shard (" + quoted_edit("circuit_breaker.per: partition") + ").",
        key="shard",
    )


def _open_breaker_fails_all(call: Call) -> bool:
    """Return whether an open breaker of the call fails all requests that make the call."""
    spec = call.spec
    # With a breaker for each instance or partition, or with another target, some calls still succeed.
    if not is_stated(spec.circuit_breaker) or spec.circuit_breaker.per in ("instance", "partition"):
        return False
    return len(call.targets) < 2 and not hides_failures(call)


def _strictest_availability(call: Call, analyses: Analyses) -> Promise | None:
    """Return the strictest availability SLO of the flows that make the call, or None."""
    slo = analyses.objectives.availability(call.caller)
    if slo is None:
        return None
    # The caller's strictest flow counts if it makes the call, or if that is unknown and the call names no flows.
    is_made = request_makes(call, slo.flow)
    if is_made or (is_made is None and not causes_of(call).flows):
        return slo

    candidates = []
    for flow in causes_of(call).flows or flows_making(call):
        availability = stated(analyses.promises.objective(flow), "availability")
        if availability:
            candidates.append(Promise(availability, flow))
    return max(candidates, key=lambda candidate: candidate.value, default=None)


@check(
    "PRM091",
    "breaker-without-fallback",
    severity=WARNING,
    applies=_open_breaker_fails_all,
    mentions=("circuit_breaker",),
    harm=2,
    when=2,
    causes=("target.fallback",),
    traits=(Trait.PRACTICE, Trait.SPENDS_BUDGET),
)
def breaker_without_fallback(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """An open circuit breaker takes down a flow for longer than its SLO allows.

    What it finds: a circuit breaker whose open period (`half_open_after`) exceeds a flow's error budget, on a required
    call with no `fallback` or alternative target (`any_of`). Per-instance and per-partition breakers aren't reported.

    The downtime is weighted by the share of requests that make the call. The SLO window defaults to 30 days. If there
    is no SLO, the service's SLA is used.

    Why it matters: the dependency fails for ten seconds, but the open breaker fails requests for minutes.

    At 3 AM: the dependency is healthy, but requests still fail immediately. Close the breakers manually, or restart the
    instances one by one.

    How to fix: lower `half_open_after` so that the breaker allows a trial call after a few seconds. Or add a `fallback`
    that responds without the dependency.

    When it is wrong: the dependency needs that long to recover, and any call makes it worse.

    Sources: M. Nygard, "Release It!", 2nd edition, 2018, chapter 5 (circuit breaker); resilience4j documentation,
    "CircuitBreaker" (waitDurationInOpenState is 60 s by default), https://resilience4j.readme.io/docs/circuitbreaker.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            calls: [{to: tax, access: read, circuit_breaker: {error_rate: 50%, half_open_after: 5m}, fallback: none}]
        externals: {tax: {}}
        flows: {buy: {entry: checkout, slo: {availability: 99.99%, window: 30d}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            calls: [{to: tax, access: read, circuit_breaker: {error_rate: 50%, half_open_after: 10s}, fallback: none}]
        externals: {tax: {sla: 99.999%}}
        flows: {buy: {entry: checkout, slo: {availability: 99.99%, window: 30d}}}
    """
    objective = _strictest_availability(call, analyses)
    slo_or_sla = objective
    if not objective and not restriction_of(call):
        slo_or_sla = analyses.objectives.contract(call.caller)
    window = None if slo_or_sla is None else window_of(slo_or_sla.flow)
    if slo_or_sla is None or window is None:
        raise NotApplicable
    open_time = float(need(call, "circuit_breaker.half_open_after"))
    flow = slo_or_sla.flow
    allowed = (1 - slo_or_sla.value) * float(window)
    share = slo_or_sla.share * float(call.spec.share)
    downtime = open_time * share
    if not exceeds(downtime, allowed):
        return
    share_text = "" if share == 1 else f"{show(share, 'fraction')} of "
    lack = "sets `fallback: none`" if call.spec.fallback else "declares no `fallback`"
    shorter = at_most(allowed / share, "s")
    yield Finding(
        at=call,
        field="circuit_breaker.half_open_after",
        message=(
            f"'{call.caller.label}' {lack} for {name_targets(call)}. Once the circuit breaker trips, "
            f"{share_text}'{flow.name}' requests fail for {show(open_time, 's')}, "
            f"even if {name_targets(call)} recovers after a second. "
            f"The error budget allows only {show(allowed, 's')} of downtime per {show(window, 's')}"
        ),
        summary=f"one breaker trip uses up the '{flow.name}' error budget",
        unstated="" if call.spec.fallback else "fallback",
        exposure=downtime / allowed if allowed else None,
        evidence=(Evidence("breaker stays open", open_time, "s"), Evidence("downtime allowed", allowed, "s")),
        formula="half_open_after x share <= (1 - availability) x window",
        clears=(Clear("circuit_breaker.half_open_after", shorter.value, shorter.text, WARNING),) if allowed else (),
        remedy=either(
            "Send a trial call after a few seconds ("
            + quoted_edit("half_open_after: 10s", under="circuit_breaker")
            + ")",
            "Return a degraded response while the breaker is open (" + quoted_edit("fallback: {use: degrade}") + ")",
        ),
        related=(
            Related(call, "has no fallback" if call.spec.fallback else "declares no fallback", "fallback"),
            Related(flow, "sets the availability target", "slo.availability" if objective else "sla"),
        ),
    )
