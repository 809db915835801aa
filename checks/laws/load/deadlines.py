"""Time limits that do not match: between a queue and its callers, and between a caller and its callees."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator
from itertools import islice

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least, at_most, exceeds, round_down
from archlint.analysis.load.instances import estimated_rate, fewest, greatest
from archlint.analysis.load.overload.amplification import calls_to, ends_given_up_work
from archlint.analysis.load.overload.mitigations import adapts, limit_in_flight, sheds_load
from archlint.analysis.memo import once
from archlint.analysis.requests.kinds import calls_to_same_targets
from archlint.analysis.timing.retry_policy import (
    first_to_give_up,
    given_up_after,
    is_retried,
    limit_on_call,
    path_limit,
    request_limit,
    retries_timeouts,
    try_limit,
)
from archlint.analysis.timing.slow_targets import TooLong, Work, rounds, time_held
from archlint.checks.findings.harms import NARROW
from archlint.checks.fixes.alternatives import passed_deadline
from archlint.checks.fixes.timeouts import timeout_advice
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Call,
    Caller,
    Clear,
    Evidence,
    Finding,
    Flow,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Service,
    Severity,
    Unknown,
    check,
    either,
    need,
    quoted_edit,
    show,
    stated,
)
from archlint.system.implied_calls import way_in, ways_in
from archlint.system.naming import name_targets

RARE_SHARE = 0.01
"""The share of requests up to which the wasted work of an optional call is info."""
_MOST_PAIRS = 100
_FEWEST_OVERRUNS = 5
"""Each pair of an outer and an inner call can have a finding. These bounds keep a hub's findings linear."""

MAX_NAMED = 5
"""How many calls a finding lists."""


def _has_waiting_callers(service: Service) -> bool:
    return any(call.is_awaited for call in calls_to(service)) or bool(ways_in(service))


@check(
    "LAW023",
    "queue-outlives-deadline",
    severity=WARNING,
    needs=("queue",),
    applies=_has_waiting_callers,
    harm=2,
    when=2,
)
def queue_outlives_deadline(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Requests are still queued after their caller has timed out.

    What it finds: A queue whose longest wait plus the service time exceeds the shortest caller timeout. Timeouts on
    load balancers and proxies along the path count too, whether set or default. The longest wait is the smaller of
    `queue.timeout` and `queue.depth` / per-instance throughput, if the throughput is known.

    Callers that propagate their deadline or cancel their requests are ignored. Nothing is reported with `order: lifo`
    or `load_shedding`, or if all callers keep the queue short with a `bulkhead` or `adaptive_concurrency`. LAW132
    reports unbounded queues.

    Why it matters: When the queue is full, every request has timed out by the time it is served. The service runs at
    full speed but does no useful work, and retries keep the queue full.

    At 3 AM: Throughput is normal, the CPU is busy, and every caller sees timeouts. Empty the queue (a restart does
    that) and admit fewer requests. A short queue recovers immediately.

    How to fix: Limit `queue.depth` to (timeout - service time) x per-instance throughput. Alternatively, set
    `queue.timeout` below the callers' timeout, or propagate deadlines.

    When it is wrong: The caller with the short timeout rarely calls while the queue is long.

    Sources: D. Yanacek, "Avoiding insurmountable queue backlogs", Amazon Builders' Library, 2019; B. Beyer et al.
    (ed.), "Site Reliability Engineering", chapter 22, O'Reilly, 2016; B. Maurer, "Fail at Scale", ACM Queue 13(8),
    2015.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls: [{to: stock, access: read, timeout: 500ms}]
          stock:
            capacity: {per_replica: 100/s, service_time: 40ms}
            queue: {depth: 200, timeout: 5s}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls: [{to: stock, access: read, timeout: 500ms}]
          stock:
            capacity: {per_replica: 100/s, service_time: 40ms}
            queue: {depth: 40, timeout: 5s}
    """
    queue = need(service, "queue")
    callers = [call for call in calls_to(service) if call.is_awaited and not ends_given_up_work(call)]
    callers += ways_in(service).values()
    if isinstance(queue, str) or queue.order == "lifo" or not callers:
        raise NotApplicable
    # Each entry is (seconds until it times out, component that times out, call).
    caller_timeouts = [(*give_up, call) for call in callers if (give_up := given_up_after(call)) is not None]
    deadline, first_to_stop, impatient_call = min(
        caller_timeouts, key=lambda entry: entry[0], default=(math.inf, service, callers[0])
    )
    service_time = stated(service.spec, "capacity.service_time") or 0.0
    rate = estimated_rate(service)
    if _queue_stays_short(service, deadline * rate.value if isinstance(rate, Known) else 0.0):
        return

    # A request waits until a full queue is served, or until the queue's own timeout.
    depth = queue.depth
    queue_timeout = queue.timeout
    drain_time = depth / rate.value if depth is not None and isinstance(rate, Known) and rate.value else None
    bounds = [bound for bound in (drain_time, queue_timeout) if bound is not None]
    longest = min(bounds, default=math.inf)
    if not exceeds(longest + service_time, deadline):
        if len(caller_timeouts) < len(callers):
            raise Unknown("services.*.calls.*.timeout")
        need(service, "capacity.service_time")
        return
    if not bounds:
        need(service, "queue.timeout", "queue.depth", rate)
    if longest == math.inf:
        raise NotApplicable  # LAW132 reports a queue without a limit
    if deadline <= service_time:
        raise NotApplicable  # no queue is short enough: the timeout is the cause

    total = longest + service_time
    waiter = first_to_stop.label
    service_note = f" and then takes {show(service_time, 's')} to serve" if service_time else ""
    on_calls = passed_deadline(tuple(callers))
    times = {
        "time to serve a full queue": drain_time,
        "time limit of the queue": queue_timeout,
        "longest wait": longest,
        "service time": service_time or None,
        "callers' timeout": deadline,
    }
    yield Finding(
        at=service,
        field="queue.timeout" if longest == queue_timeout else "queue.depth",
        summary=f"requests can time out in the '{service.label}' queue",
        message=(
            f"A request to '{service.label}' can wait up to {show(longest, 's')} in the queue{service_note}, but "
            f"'{waiter}' times out after {show(deadline, 's')}"
        ),
        exposure=total / deadline,
        evidence=tuple(Evidence(name, seconds, "s") for name, seconds in times.items() if seconds is not None),
        formula="min(queue timeout, depth / rate per replica) + service time > caller timeout",
        clears=tuple(_clears_of_queue(deadline - service_time, rate.value if isinstance(rate, Known) else 0.0)),
        remedy=either(
            "Reject requests that have waited too long ("
            + quoted_edit(f"queue.timeout: {round_down((deadline - service_time) / 2, 's').text}")
            + ")",
            "Propagate the caller's deadline (" + on_calls + " on the call)" if on_calls else "",
        ),
        related=(Related(impatient_call, f"times out after {show(deadline, 's')}", "timeout"),),
    )


def _queue_stays_short(service: Service, served_in_time: float) -> bool:
    """Return whether the queue cannot fill, because the service sheds load or all callers limit their calls.

    `served_in_time` is how many requests one replica serves before its callers give up.
    """
    if sheds_load(service):
        return True
    calls = list(calls_to(service))
    replicas = fewest(service)
    if service.entered_by or not calls:
        return False  # nothing is known to limit the requests of users or undeclared callers
    in_flight = 0.0
    for call in calls:
        if adapts(call):
            continue  # an adaptive concurrency limit backs off as the queue grows
        max_callers = greatest(call.caller)
        in_flight += limit_in_flight(call) * max_callers.value if isinstance(max_callers, Known) else math.inf
    fewest_replicas = replicas.value if isinstance(replicas, Known) else 1
    return in_flight < math.inf and in_flight <= served_in_time * fewest_replicas


def _clears_of_queue(max_wait: float, rate: float) -> Iterator[Clear]:
    """Yield the queue timeout and the queue depth that would each limit the wait to `max_wait` seconds."""
    limit = at_most(max_wait, "s")
    yield Clear("queue.timeout", limit.value, limit.text, WARNING)
    depth = math.floor(max_wait * rate + 1e-9)
    yield Clear("queue.depth", depth, str(depth), WARNING)


def _has_nested_timeouts(waiter: Call | Flow) -> bool:
    """Return whether the call awaits a target that itself waits for others, or the flow passes a network timeout."""
    if isinstance(waiter, Flow):
        return any(stated(network.spec, "timeout") is not None for network in waiter.through)
    return waiter.is_awaited and any(
        isinstance(target, Caller) and _waits_for_others(target) for target in waiter.targets
    )


def _waits_for_others(caller: Caller) -> bool:
    """Return whether the component makes calls, or publishes with a timeout."""
    return bool(caller.calls) or any(publish.spec.timeout is not None for publish in caller.publishes)


@check(
    "LAW064",
    "timeout-inversion",
    severity=ERROR,
    applies=_has_nested_timeouts,
    hides=("PRM082",),
    harm=2,
    when=2,
    causes=("call.timeout", "component.deadline"),
)
def timeout_inversion(waiter: Call | Flow, analyses: Analyses) -> Iterator[Finding]:
    """A service keeps working after its caller has timed out.

    What it finds: A service whose downstream calls (the inner timeouts) can take longer than its caller waits (the
    outer timeout). Each dependency that is enough for a warning by itself gets its own finding, up to 100 per service
    or five per caller, whichever is more.

    - One call can take attempts x timeout, plus the backoff between attempts.
    - Calls are sequential unless they share a `stage`, and `per_request` repeats them. Their times are added up, along
      with the `timeout` of each fallback and direct publish.
    - Only calls in the same flow (`in`) are added together.
    - A load balancer or gateway in front of a flow's entry point counts as a caller if it sets `timeout`. LIM180 checks
      its default timeout.

    The severity depends on how easily the outer timeout is exceeded:

    - If one slow dependency is enough, it is a warning. It is an error if the caller also retries on timeout, because
      the next attempt starts while the first is still running. Both drop one level if the overrun is 25% or less.
    - If two dependencies have to be slow, it is info. It is a warning if the caller retries on timeout and the overrun
      is above 25%.
    - Several required calls to one dependency that each fit are treated like two dependencies. The first timeout ends
      the request, so all of the calls would have to be slow.

    It is reported as info in any of these cases:

    - at most 1% of requests make the downstream call, and the caller doesn't retry on timeout
    - the caller's request is an optional read, and the service finishes it within twice the caller's timeout
    - the downstream call's target enforces a short enough `timeout` of its own

    Nothing is reported if the service propagates the deadline downstream (`deadline: propagated`), or if its caller
    cancels the request (`cancellation: true`). PRM082 reports overruns caused only by long retries, and PRM092 reports
    inner calls with no timeout.

    Why it matters: During an incident, the downstream service spends most of its time on abandoned requests, and every
    retry adds more.

    At 3 AM: The downstream service shows slow calls but few errors, while its caller sees only timeouts. Downstream
    load is several times the caller's load. Shorten the downstream timeout and disable the caller's retries.

    How to fix: Shorten the downstream timeouts so that their total, including retries and backoff, is below the
    caller's timeout. Or propagate the deadline. If healthy calls need more time than that, raise the caller's timeout
    instead. The suggested fix lists every timeout in the call chain that has to change.

    When it is wrong: The service responds early and continues with useful work in the background. Mark that call
    `async`.

    Sources: M. Brooker, "Timeouts, retries, and backoff with jitter", Amazon Builders' Library, 2019; B. Beyer et al.
    (ed.), "Site Reliability Engineering", chapter 22 ("Latency and Deadlines"), O'Reilly, 2016.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls: [{to: orders, access: read, timeout: 1s, retries: {attempts: 3, on: [timeout]}}]
          orders:
            calls: [{to: stock, access: read, timeout: 2s}]
          stock: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls: [{to: orders, access: read, timeout: 1s, retries: {attempts: 3, on: [timeout]}}]
          orders:
            calls: [{to: stock, access: read, timeout: 800ms}]
          stock: {}
    """
    call = way_in(waiter) if isinstance(waiter, Flow) else waiter
    if call is None:
        raise NotApplicable
    callees = [target for target in call.targets if isinstance(target, Caller)]
    if call.spec.cancellation is True or not callees:
        raise NotApplicable
    outer_timeout = try_limit(call)
    missing = list[str]()
    for callee in callees:
        works = analyses.slow_work.of(callee, call)
        overruns = [] if isinstance(outer_timeout, Unknown) else _overruns_of(callee, works, outer_timeout.value)
        if not overruns or isinstance(outer_timeout, Unknown):
            missing += [f"services.*.calls.*.{field}" for work in works for field in work.missing]
        else:
            yield from _callee_findings(call, outer_timeout.value, overruns, analyses)
    if missing:
        need(call, outer_timeout, Unknown(*missing))
    else:
        need(call, outer_timeout)


def _overruns_of(callee: Caller, works: Iterable[Work], outer_timeout: float) -> list[TooLong]:
    """Return the ways in which the callee's own calls can outlast `outer_timeout`.

    Those that need the fewest slow targets come first, and among them the longest. The list is capped, so that a
    service with many callers doesn't get a quadratic number of findings.
    """
    most = max(_FEWEST_OVERRUNS, _MOST_PAIRS // max(1, len(callee.incoming_calls)))
    overruns = (overrun for work in works for overrun in islice(work.each_over(outer_timeout), most))
    return sorted(overruns, key=lambda overrun: (len(overrun.slow.calls), -overrun.seconds))[:most]


def _callee_findings(
    call: Call, outer_timeout: float, overruns: list[TooLong], analyses: Analyses
) -> Iterator[Finding]:
    """Yield a finding for the worst overrun, and for each other inner call that deserves a warning or an error."""
    reported: set[Call] = set()
    worst = _without_long_retries(call, outer_timeout, overruns[0], analyses)
    others = (overrun for overrun in overruns[1:] if not _is_from_long_retries(call, overrun, analyses))
    for overrun in (worst, *others):
        if overrun is None or overrun.slow.calls[0] in reported:
            continue
        if not reported or _severity_of_inversion(call, outer_timeout, overrun, analyses) >= WARNING:
            reported.add(overrun.slow.calls[0])
            yield from _inversion_findings(call, outer_timeout, overrun, analyses)


def _is_from_long_retries(call: Call, overrun: TooLong, analyses: Analyses) -> bool:
    """Return whether the overrun comes only from one inner call's retries, which PRM082 reports."""
    if len(overrun.slow.calls) > 1 or retries_timeouts(call):
        return False
    return _retries_outlast_deadline(overrun.slow.calls[0], overrun.seconds, analyses)


def _without_long_retries(call: Call, outer_timeout: float, overrun: TooLong, analyses: Analyses) -> TooLong | None:
    """Return the overrun without the calls that are slow only through retries, or None if the rest ends in time.

    PRM082 already reports those calls.
    """
    while _is_from_long_retries(call, overrun, analyses):
        slowest = overrun.slow.calls[0]
        others = [other for other in overrun.calls if other is not slowest and other in slowest.caller.calls]
        remaining = analyses.slow_work.with_calls(others, limit_on_call(slowest)).over(outer_timeout)
        if remaining is None:
            return None
        overrun = replace(remaining, steps=overrun.steps)  # the retries still add to the time
    return overrun


def _severity_of_inversion(call: Call, outer_timeout: float, overrun: TooLong, analyses: Analyses) -> Severity:
    """Return the severity of inner calls that outlast the outer call's timeout.

    It is highest if one slow target is enough, the overrun is long and the outer caller retries.
    """
    slowest = overrun.slow.calls[0]
    slow_call_count = len(overrun.slow.calls)
    caller_retries = retries_timeouts(call)
    # At most two attempts of such an optional read overlap.
    is_harmless_read = not call.is_hard and not call.may_write and overrun.seconds <= 2 * outer_timeout
    is_rare = not caller_retries and slowest.share() <= RARE_SHARE
    if is_harmless_read or is_rare:
        return INFO
    if slow_call_count == 1 and _is_ended_by_target(slowest, outer_timeout):
        return INFO

    is_long = exceeds(overrun.seconds, NARROW * outer_timeout)
    if slow_call_count > 1 or _overruns_only_with_late_answers(slowest, outer_timeout, analyses):
        # Several responses must be slow at once, which is less likely.
        return WARNING if slow_call_count <= 2 and caller_retries and is_long else INFO
    if caller_retries and is_long:
        return ERROR
    return WARNING if caller_retries or is_long else INFO


def _inversion_findings(call: Call, outer_timeout: float, overrun: TooLong, analyses: Analyses) -> Iterator[Finding]:
    """Yield the finding that the callee's calls can take longer than its caller waits, unless it does not matter."""
    longest = overrun.seconds
    slowest = overrun.slow.calls[0]
    count = len(overrun.slow.calls)
    if show(longest, "s") == show(outer_timeout, "s"):
        return  # the overrun disappears in rounding, like 1s over 10 minutes
    retries = retries_timeouts(call)
    worker = slowest.caller.label
    waiter = first_to_give_up(call).label
    if count == 1:
        wait = f"'{worker}' can wait up to {show(longest, 's')} for {name_targets(slowest)}{_repetition_note(slowest)}"
    else:
        targets = " and ".join(map(name_targets, overrun.slow.calls)) if count < 3 else f"all {count} dependencies"
        wait = f"If {targets} are slow, '{worker}' can take up to {show(longest, 's')}"
    effect = " and retries while the first attempt is still running" if retries else ". Any work after that is wasted"
    severity = _severity_of_inversion(call, outer_timeout, overrun, analyses)
    yield Finding(
        at=slowest,
        field=slowest.timeout_field,
        severity=severity,
        summary=f"'{waiter}' times out at {show(outer_timeout, 's')}, but '{worker}' can take {show(longest, 's')}",
        message=f"{wait}, but its caller '{waiter}' times out after {show(outer_timeout, 's')}{effect}",
        exposure=longest / outer_timeout if outer_timeout else None,
        evidence=(
            Evidence("longest inner wait", longest, "s"),
            Evidence("outer timeout", outer_timeout, "s"),
            *((Evidence("targets that are slow", count),) if count > 1 else ()),
        ),
        formula="longest inner wait = sum over sequential calls of (attempts x timeout + backoff)",
        clears=tuple(_clears_of_inversion(overrun, outer_timeout, call, min(severity, WARNING))),
        remedy=_remedy_for_inversion(call, overrun, outer_timeout, analyses),
        related=(
            Related(call, f"times out after {show(outer_timeout, 's')}", "timeout"),
            *(Related(other, "adds to the total wait", "timeout") for other in overrun.slow.calls[1:MAX_NAMED]),
        ),
        concerns=(slowest,),
        key=call.caller.name,
    )


def _remedy_for_inversion(call: Call, overrun: TooLong, outer_timeout: float, analyses: Analyses) -> Remedy:
    """Return shorter inner timeouts or, if their targets need more time, a longer outer timeout."""
    advice = timeout_advice(analyses)
    propagate = "Propagate the caller's deadline (" + passed_deadline(overrun.calls) + ")"
    if shorter := advice.shorten(overrun.calls, outer_timeout):
        note = ", so all attempts finish in time" if _any_retries_timeouts(overrun.calls) else ""
        raise_outer = advice.raise_outer([call], overrun.calls[0].caller, overrun.steps[-1].seconds)
        return either(shorter.explained(note, raise_outer), propagate)
    if advice.need_more_than(overrun.calls, outer_timeout) and (longer := advice.lengthen([call], overrun.calls)):
        slowest = advice.slowest(overrun.calls)
        return either(longer.explained(f". A shorter timeout would cut off healthy calls to {name_targets(slowest)}"))
    return either(propagate)


@once  # each caller of a service asks for the same calls
def _any_retries_timeouts(calls: tuple[Call, ...]) -> bool:
    return any(map(retries_timeouts, calls))


def _overruns_only_with_late_answers(call: Call, outer_timeout: float, analyses: Analyses) -> bool:
    """Return whether the outer timeout is exceeded only if several responses arrive just before their timeouts.

    If the target simply hangs, the first call times out and fails the request in time.
    """
    calls_to_target = [other for other in calls_to_same_targets(call) if other.follows_request]
    for other in calls_to_target:
        held = time_held(other, analyses.retries)
        if not isinstance(held, Known) or exceeds(held.value, outer_timeout):
            return False
    return call in calls_to_target and all(other.is_hard for other in calls_to_target)


def _is_ended_by_target(call: Call, outer_timeout: float) -> bool:
    """Return whether the target itself ends each request within the outer timeout."""
    # The caller's longer timeout then counts only if an instance hangs.
    limit = max(map(request_limit, call.targets), default=math.inf)
    return not is_retried(call) and not exceeds(limit * rounds(call), outer_timeout)


def _repetition_note(call: Call) -> str:
    """Return " (3 calls in sequence)" for a call that a request repeats, or ""."""
    return f" ({show(rounds(call), 'calls')} in sequence)" if rounds(call) > 1 else ""


def _retries_outlast_deadline(call: Call, longest_wait: float, analyses: Analyses) -> bool:
    """Return whether the call is retried and then takes longer than any caller waits."""
    # PRM082 reports the same cause: without retries the call fits, and with them every caller gives up.
    deadline = analyses.retries.deadline_of(call)
    return is_retried(call) and isinstance(deadline, Known) and longest_wait > deadline.value


def _clears_of_inversion(overrun: TooLong, outer_timeout: float, call: Call, severity: Severity) -> Iterator[Clear]:
    """Yield the timeouts that would fix the finding.

    These are a shorter inner timeout if there is only one call, and an outer timeout that covers two slow targets.
    """
    inner = overrun.slow.calls[0]
    if len(overrun.steps) == 1 and rounds(inner) == 1 and not is_retried(inner) and inner.has_timeout:
        limit = at_most(outer_timeout, "s")
        yield Clear(inner.timeout_field, limit.value, limit.text, INFO)
    if call.total_timeout == path_limit(call) == math.inf:
        # No other limit ends the outer call first. Each step is the total wait with one more slow target.
        most_slow_targets = max(2, len(overrun.slow.calls))
        step_times = [step.seconds for step in overrun.steps if len(step.calls) <= most_slow_targets]
        covers_every_case = len(step_times) == len(overrun.steps)
        limit = at_least(max(step_times), "s")
        yield Clear(
            call.timeout_field,
            limit.value,
            limit.text,
            INFO if covers_every_case else severity,
            at=call,
        )
