"""Functions and gateways that end a request after a fixed time, and work that takes longer."""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import NamedTuple

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_most, exceeds, round_down
from archlint.analysis.limits.slow_answers import asked_through, flows_through, routes_of, slow_answers, slowest_answer
from archlint.analysis.load.connections.callers import calls_at
from archlint.analysis.requests.kinds import may_cause
from archlint.analysis.requests.units import is_always_made
from archlint.analysis.technology import does, is_proxy, may_have_limits
from archlint.analysis.timing.proxies import annotated_wait
from archlint.analysis.timing.retry_policy import (
    attempts,
    has_deadline,
    is_retried,
    longest_try,
    own_limit,
    request_limit_on,
    retries_timeouts,
)
from archlint.analysis.timing.slow_targets import SlowTargets, time_held
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.fixes.alternatives import quoted_on_each, with_alternative
from archlint.checks.fixes.timeouts import (
    EXECUTION,
    UPSTREAM,
    NewTimeouts,
    healthy_calls_must_fit,
    lowest_enforced_limit,
    timeout_advice,
)
from archlint.fix import capitalised, manual_step
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Call,
    Caller,
    Citation,
    Clear,
    Component,
    Element,
    Evidence,
    Finding,
    Job,
    Known,
    Network,
    NotApplicable,
    Related,
    Remedy,
    Rise,
    Service,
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
lazy from archlint.analysis.limits.stated_limits import Bound
lazy from archlint.checks.fixes.async_calls import answer_is_needed
lazy from archlint.checks.limits.limit_findings import (
    can_be_raised,
    field_of,
    finding_of,
    how_to_raise,
    note_on_plan,
    source_of,
    target_of,
)

_WaitTimes = list[tuple[Known[float] | Unknown, Call]]


def may_end_requests(component: Component) -> bool:
    """Return whether the component may be a function, job or gateway that ends work which takes too long."""
    if isinstance(component, Network | Service):
        return may_have_limits(component) or stated(component.spec, "timeout") not in (None, NONE)
    return (isinstance(component, Job) or is_proxy(component)) and may_have_limits(component)


def _is_gateway(component: Component) -> bool:
    return isinstance(component, Network) or is_proxy(component)


class _Cutoff(NamedTuple):
    """The time in seconds `after` which the `owner` ends unfinished work, and the `field` that sets it, if any."""

    owner: Component
    after: float
    field: str
    basis: str = "stated"
    source: Citation | None = None
    url: str = ""


@check(
    "LIM180",
    "function-timeout-below-its-work",
    severity=ERROR,
    states=("technology", "timeout", "calls"),
    applies=may_end_requests,
    subsumes=("LAW065", "LIM001", "LIM002"),
    harm=2,
    when=4,
    causes=("call.timeout", "component.deadline"),
    purpose="To stop processing once the caller has timed out",
    rises=(Rise(7, WARNING, ERROR),),
    traits=(Trait.DELAYS_WORK,),
)
def function_timeout_below_its_work(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A function or gateway times out before a request can finish.

    What it finds: requests that take longer than a function's timeout (Lambda, Cloud Run, Azure Functions, Step
    Functions) or a gateway's timeout (API Gateway, ALB, nginx, or any network or service with a `timeout`). For
    example, Lambda allows 3 seconds by default (`settings.Timeout`). Its API allows at most 30 minutes, although its
    developer guide says 15.

    - Error: `latency.p99`, `duration_max` or the time to process a batch exceeds a hard or declared timeout.
    - Warning: one of those exceeds a default timeout.
    - Warning: one or two slow calls can keep a function waiting until it is killed.
    - Warning: a service may still be waiting for a call after its gateway has timed out.
    - Warning: a call's timeout is longer than the calling service's own request timeout. This is reported as info if
      every request needs the call and it isn't retried, because the request fails either way.
    - Info: a function's timeout is longer than its gateway's. This becomes a warning if the latency is above half the
      gateway's timeout.

    Each slow call and operation gets its own finding. A server's request timeout doesn't apply to the calls that only
    its background jobs make (`in`), which PRM092 checks.

    `async` calls and calls with a propagated deadline are not reported. An ingress annotation in a service's `settings`
    sets the gateway timeout for that service. If every caller times out earlier, LAW064 reports it.

    Why it matters: a function that is killed can't run its error handling, so there is no fallback, compensation or
    error log. When a gateway times out, the service keeps processing the request, and the client's retry starts it a
    second time.

    At 3 AM: clients get a 504 or a timeout while the service reports success, or logs end in the middle of a request.
    The failures all happen after the same round number of seconds.

    How to fix: set call timeouts well below the function's timeout, and the function's below the gateway's. If that
    would cut off healthy calls, raise the outer timeout instead. Move long-running tasks to a queue or job, respond
    immediately, and have the client poll for the result.

    When it is wrong: the response is streamed, and each chunk resets the idle timeout.

    Sources: Amazon Web Services, "AWS Lambda developer guide: Quotas", 2026,
    https://docs.aws.amazon.com/lambda/latest/dg/gettingstarted-limits.html; "Amazon API Gateway developer guide: Quotas
    for REST APIs", 2026; M. Brooker, "Timeouts, retries, and backoff with jitter", Amazon Builders' Library, 2019; and
    the documents that `archlint explain TECHNOLOGY` cites for each limit.

    Risky:
        archlint: 1
        system: {name: shop}
        clients:
          browsers: {calls: [{to: reports, through: [edge], rate: 5/s, timeout: 60s}]}
        networks:
          edge: {kind: gateway, technology: api-gateway, settings: {tier: rest}}
        services:
          reports: {technology: lambda, latency: {p99: 40s}, settings: {Timeout: 60}}

    Safe:
        archlint: 1
        system: {name: shop}
        clients:
          browsers: {calls: [{to: reports, through: [edge], rate: 5/s, timeout: 60s}]}
        networks:
          edge: {kind: gateway, technology: api-gateway, settings: {tier: rest}}
        services:
          reports: {technology: lambda, latency: {p99: 4s}, settings: {Timeout: 20}}
    """
    # A gateway limits how long it waits for a response, and a function how long it runs.
    measure = UPSTREAM if _is_gateway(component) else EXECUTION
    comparison = analyses.measures.compare(component)
    cutoff = _earliest_cutoff(component, measure, analyses)
    missing = set(comparison.missing.get(measure, ())) if comparison is not None else set()
    limit_findings = list(_documented_limit_findings(component, measure, analyses))
    if cutoff is None and not missing and not limit_findings:
        raise NotApplicable
    yield from limit_findings

    if cutoff is not None:
        for outcome in _cutoff_findings(component, cutoff, {finding.at for finding in limit_findings}, analyses):
            if isinstance(outcome, Unknown):
                missing.update(outcome.fields)
            else:
                yield outcome
    if missing:
        raise Unknown(*sorted(missing))


NEAR = 0.5
"""A share of a gateway's limit. With a p99 above it, a day that is twice as slow takes requests past the limit."""


def _earliest_cutoff(component: Component, measure: str, analyses: Analyses) -> _Cutoff | None:
    """Return the component's earliest cutoff, from its `timeout` or an enforced limit, or None."""
    lowest = lowest_enforced_limit(component, measure, analyses)
    timeout = stated(component.spec, "timeout") if isinstance(component, Network | Service) else None
    if isinstance(timeout, int | float) and timeout and (lowest is None or timeout < lowest.amount):
        return _Cutoff(component, float(timeout), "timeout")
    if lowest is None or math.isinf(lowest.amount):
        return None
    return _cutoff_from_limit(component, lowest)


def _cutoff_from_limit(component: Component, bound: Bound) -> _Cutoff:
    declaring_field = bound.said
    basis = "stated" if declaring_field else bound.limit.kind
    return _Cutoff(component, bound.amount, declaring_field, basis, source_of(bound), bound.limit.source.url or "")


def _documented_limit_findings(component: Component, measure: str, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each piece of work that usually takes longer than a documented limit allows."""
    comparison = analyses.measures.compare(component)
    if comparison is None:
        return
    for breach in comparison.breaches:
        if breach.bound.limit.measure == measure and breach.level in ("hard", "quota"):
            time = show(breach.measured.value, "s")
            limit = show(breach.bound.amount, "s")
            name = getattr(breach.measured.at, "label", component.label)
            field = field_of(breach)
            be_faster = (
                "Cut the processing time to "
                + edit(field, target_of(breach.tightest))
                + f" or less, and update `{field}`"
            )
            if can_be_raised(breach):
                remedy = either(capitalised(how_to_raise(breach)), be_faster)
            else:
                remedy = either(be_faster, "Respond immediately and queue the work for a background worker")
            yield replace(
                finding_of(breach, analyses.today),
                summary=_timeout_summary(name, time, component.label, limit),
                remedy=remedy + note_on_plan(breach),
                explains=(breach.bound.limit.name,),
            )


def _timeout_summary(name: str, time: str, owner: str, limit: str) -> str:
    """Return the summary that `name` can take longer than the timeout of `owner`."""
    if owner == name:
        return f"'{name}' can take {time}, over its {limit} timeout"
    return f"'{name}' can take {time}, but '{owner}' waits only {limit}"


def _cutoff_findings(
    component: Component, cutoff: _Cutoff, reported: set[Element], analyses: Analyses
) -> Iterator[Finding | Unknown]:
    """Yield findings, or `Unknown`, for work that can outlast the cutoff.

    `reported` holds the elements whose latency already has a finding.
    """
    if _is_gateway(component):
        yield from _gateway_findings(component, cutoff, reported, analyses)
    if not isinstance(component, Caller):
        return
    # A request timeout only ends the response, whereas a function platform kills the run itself.
    is_request_timeout = cutoff.field == "timeout" and not does(component, "cuts-off-runs")
    if is_request_timeout:
        yield from _slow_answer_findings(component, component, slow_answers(component), cutoff)
        yield from _late_timeout_findings(component, cutoff, analyses)
    elif not _is_gateway(component):
        yield from _killed_function_findings(component, cutoff, analyses, is_reported=bool(reported))


def _gateway_findings(
    gateway: Component, cutoff: _Cutoff, reported: set[Element], analyses: Analyses
) -> Iterator[Finding | Unknown]:
    """Yield findings, or `Unknown`, for the work behind a gateway that can take longer than the gateway waits."""
    calls_by_target = _targets_with_longer_wait(gateway, cutoff)
    entries = {flow.entry for flow in flows_through(gateway)} - _async_only_targets(gateway)
    entries.update(target for route in routes_of(gateway) for target in route.targets)
    for target, operations in asked_through(gateway).items():
        if target not in calls_by_target and target not in entries:
            continue
        # An ingress annotation on the target overrides the gateway's timeout.
        annotated = annotated_wait(gateway, (target,))
        target_cutoff = _Cutoff(gateway, annotated, "settings") if annotated else cutoff
        outer_calls = calls_by_target.get(target, [])
        yield from _gateway_target_findings(
            gateway, target, operations, outer_calls, target_cutoff, analyses, is_reported=target in reported
        )

    # Drafts give a private gateway no callers, only the functions that it needs.
    needed = dict.fromkeys(edge.targets[0] for edge in gateway.outgoing if edge.kind == "depends_on" and edge.targets)
    for target in needed:
        if target not in (*reported, *calls_by_target, *entries) and may_end_requests(target):
            yield from _abandoned_function_findings(gateway, target, [], cutoff, analyses)


def _gateway_target_findings(
    gateway: Component,
    target: Component,
    operations: set[str | None],
    outer_calls: list[Call],
    cutoff: _Cutoff,
    analyses: Analyses,
    *,
    is_reported: bool,
) -> Iterator[Finding | Unknown]:
    """Yield findings for one target whose responses, own calls or function runs outlast the gateway's cutoff.

    `outer_calls` reach the target through the gateway. `is_reported` means that its latency already has a finding.
    """
    answers = [] if is_reported else slow_answers(target, operations)
    wait_times = _waits_behind_gateway(target, outer_calls, analyses)
    findings = _slow_answer_findings(gateway, target, answers, cutoff)
    for wait, call in _waits_over(wait_times, cutoff):
        outer_call = next(outer for outer in outer_calls if may_cause(outer, call))
        findings.append(_abandoned_call_finding(gateway, outer_call, call, wait, cutoff, analyses))
    yield from findings
    if not findings and not is_reported:
        yield from _abandoned_function_findings(gateway, target, wait_times, cutoff, analyses)


def _slow_answer_findings(
    network: Component, target: Component, answers: list[tuple[float, str]], cutoff: _Cutoff
) -> list[Finding]:
    late = ((time, field) for time, field in answers if exceeds(time, cutoff.after))
    return [_slow_answer_finding(network, target, time, field, cutoff) for time, field in late]


def _slow_answer_finding(network: Component, target: Component, time: float, field: str, cutoff: _Cutoff) -> Finding:
    """Return the error that the target's declared latency or service time is longer than the cutoff."""
    limit = show(cutoff.after, "s")
    metric = "service time" if field.endswith("service_time") else f"{field.replace('_', '.').split('.')[-1]} latency"
    finding = _cutoff_finding(
        target, time, cutoff, target,
        f"The {metric} of '{target.label}' is {show(time, 's')}, but '{network.label}' times out after "
        f"{limit}",
        f"Move the slow processing in '{target.label}' to a queue and respond immediately. Then update `{field}`.",
    )  # fmt: skip
    flows = (flow for flow in target.entered_by if network in flow.through)
    calls = (call for call in target.incoming_calls if network in call.through)
    return replace(finding, field=field, severity=ERROR, concerns=(target, *flows, *calls))


def _late_timeout_findings(service: Caller, cutoff: _Cutoff, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each call whose timeout can never fire, because the service ends the request first."""
    for call in service.calls:
        limit = longest_try(call)
        if not call.follows_request or has_deadline(call) or isinstance(limit, Unknown):
            continue
        longest = min(limit.value, call.total_timeout)
        if exceeds(longest, request_limit_on(call)):
            yield _late_timeout_finding(call, longest, cutoff, analyses)


def _late_timeout_finding(call: Call, longest: float, cutoff: _Cutoff, analyses: Analyses) -> Finding:
    service = call.caller
    limit = show(cutoff.after, "s")
    wait_text = f"up to {show(longest, 's')}" if longest < math.inf else "with no timeout"
    optional_note = "" if call.is_hard else ", even though the call is optional"
    finding = _cutoff_finding(
        call, longest, cutoff, service,
        f"'{service.label}' waits {wait_text} for {name_targets(call)}, "
        f"but its own request timeout is {limit}. When {name_targets(call)} "
        f"is slow, each request occupies a worker for {limit} and then fails{optional_note}",
        _advise_either_timeout(call, longest, cutoff, analyses),
    )  # fmt: skip
    return replace(
        finding,
        severity=INFO if _fails_either_way(call) else WARNING,
        summary=f"'{service.label}' times out before its call to {name_targets(call)} does",
        exposure=finding.exposure if longest < math.inf else None,
        # The first row is the wait, which is left out if it is infinite.
        evidence=finding.evidence if longest < math.inf else finding.evidence[1:],
        formula="",
        mistake=longest < math.inf,
    )


def _advise_either_timeout(call: Call, wait: float, cutoff: _Cutoff, analyses: Analyses) -> Remedy:
    """Return the advice to shorten the call's wait, or to give the request more time: the call may need that wait."""
    if math.isinf(wait):
        return _advise_shorter_wait(call, cutoff, f"raise the timeout of '{call.caller.label}' too", analyses)
    shorter = _advise_shorter_wait(call, cutoff, "", analyses)
    longer = f"If callers can wait longer, raise `timeout` on '{call.caller.label}' to cover all of its calls"
    return with_alternative(shorter, manual_step(longer))


_SHARE_FOR_A_CALL = 0.8
"""The rest of a function's time is for its own work and its response."""


def _advise_later_cutoff(component: Component, wait: float, analyses: Analyses) -> str:
    """Return the alternative to a shorter timeout: the function or gateway and its callers allow `wait` seconds."""
    if instead := timeout_advice(analyses).beyond_hard_limit(component, wait):
        return instead
    return f"raise the timeouts of '{component.label}' and its callers above {show(wait, 's')} instead"


def _advise_shorter_wait(call: Call, cutoff: _Cutoff, if_too_short: str, analyses: Analyses) -> Remedy:
    """Return advice to end the call before the cutoff, or to speed it up or defer it if its target needs longer.

    `if_too_short` says what to do if the shorter timeout turns out not to be enough.
    """
    advice = timeout_advice(analyses)
    if shorter := advice.fit(call, cutoff.after):
        return either(shorter.explained(f", so '{call.caller.label}' still has time to respond", if_too_short))

    known_answers = filter(None, map(slowest_answer, call.targets))
    slowest = max((seconds for seconds, _field in known_answers), default=0.0)
    if slowest < _SHARE_FOR_A_CALL * cutoff.after:
        return either(_advise_deadline_or_more_time(call, cutoff, if_too_short, analyses))

    reason = f"it takes up to {show(slowest, 's')} to respond"
    if answer_is_needed(call) or not call.writes:
        return either(
            manual_step(f"Speed up {name_targets(call)}, because {reason}"),
            "Return a job ID immediately, so the client can fetch the result later",
        )
    return (
        f"Respond immediately and call {name_targets(call)} later from a queue ("
        + quoted_edit("async: true", call)
        + f"), because {reason}."
    )


def _advise_deadline_or_more_time(call: Call, cutoff: _Cutoff, if_too_short: str, analyses: Analyses) -> Remedy:
    """Return advice to end all attempts of the call before the cutoff, unless other findings give it longer."""
    advice = timeout_advice(analyses)
    max_attempts = attempts(call)
    count = max_attempts.value if isinstance(max_attempts, Known) and max_attempts.value < math.inf else 1
    fitting = round_down(_SHARE_FOR_A_CALL * cutoff.after / count, "s").value
    shared = advice.timeout_for(call, max(fitting, advice.shortest(call)))
    is_own_timeout = cutoff.after == request_limit_on(call)
    if shared > fitting and is_own_timeout and (longer := advice.lengthen_request(call)):
        return longer.explained(f". A shorter timeout would cut off healthy calls to {name_targets(call)}")
    deadline = NewTimeouts(_advise_deadline(call, min(shared, fitting)), advice.caveat([call]))
    return deadline.explained("", if_too_short)


def _advise_deadline(call: Call, seconds: float) -> Remedy:
    """Return advice to end each attempt of the call after `seconds`, and to pass that deadline on to its target."""
    timeout = edit(call.timeout_field, at_most(seconds, "s").text, call)
    advice = (
        f"Set `{call.timeout_field}` to "
        + timeout
        + f" on {name_element(call)}, so '{call.caller.label}' still has time to respond"
    )
    inner_calls = [inner for target in call.targets if isinstance(target, Caller) for inner in target.calls]
    waiting = [inner for inner in inner_calls if inner.follows_request and not has_deadline(inner)]
    if not waiting:
        return advice
    return (
        advice
        + f". Propagate the deadline so {name_targets(call)} stops too ("
        + quoted_on_each("deadline: propagated", waiting)
        + " on its calls)"
    )


def _fails_either_way(call: Call) -> bool:
    """Return whether every request fails while the call's target is slow, whatever the timeout is."""
    return call.is_hard and is_always_made(call) and not retries_timeouts(call)


def _killed_function_findings(
    function: Caller, cutoff: _Cutoff, analyses: Analyses, *, is_reported: bool
) -> Iterator[Finding | Unknown]:
    """Yield a finding for each call that the function can wait for until it is killed, or else the missing times."""
    wait_times = [(time_held(call, analyses.retries), call) for call in function.calls if call.follows_request]
    findings = {
        call: _killed_function_finding(call, wait, name_targets(call), cutoff, analyses)
        for wait, call in _waits_over(wait_times, cutoff)
    }
    for slow in _slow_targets_past_cutoff(function, cutoff, analyses):
        if findings.keys().isdisjoint(slow.calls):
            targets = "sequential calls to " + " and ".join(map(name_targets, slow.calls))
            finding = _killed_function_finding(slow.calls[0], slow.seconds, targets, cutoff, analyses)
            findings[slow.calls[0]] = replace(finding, clears=())
    yield from findings.values()
    if not findings and not is_reported:
        yield from _unknown_waits(wait_times)


def _killed_function_finding(call: Call, wait: float, targets: str, cutoff: _Cutoff, analyses: Analyses) -> Finding:
    function = call.caller
    return _cutoff_finding(
        call, wait, cutoff, function,
        f"'{function.label}' waits up to {show(wait, 's')} for {targets}, but is killed after "
        f"{show(cutoff.after, 's')}{' by default' if cutoff.basis == 'default' else ''}",
        _advise_shorter_wait(call, cutoff, _advise_later_cutoff(function, wait, analyses), analyses),
    )  # fmt: skip


def _slow_targets_past_cutoff(function: Caller, cutoff: _Cutoff, analyses: Analyses) -> Iterator[SlowTargets]:
    """Yield each case of one or two slow targets whose calls together take longer than the function may run."""
    for work in analyses.slow_work.of(function):
        yield from (overrun.slow for overrun in work.each_over(cutoff.after) if len(overrun.slow.calls) <= 2)


def _waits_behind_gateway(target: Component, outer_calls: list[Call], analyses: Analyses) -> _WaitTimes:
    """Return how long the target can wait for each call that the outer calls cause. LAW064 checks those of flows."""
    if not isinstance(target, Caller):
        return []
    wait_times: _WaitTimes = []
    for call in target.calls:
        if not call.follows_request or call.spec.deadline == "propagated":
            continue
        if any(may_cause(outer, call) for outer in outer_calls):
            wait_times.append((time_held(call, analyses.retries), call))
    return wait_times


def _abandoned_call_finding(
    network: Component, outer_call: Call, call: Call, wait: float, cutoff: _Cutoff, analyses: Analyses
) -> Finding:
    """Return the finding that a service still waits for the call after its gateway has timed out."""
    propagate = "Propagate the deadline (" + quoted_edit("deadline: propagated") + ")"
    longer = _advise_later_cutoff(network, wait, analyses)
    finding = _cutoff_finding(
        call, wait, cutoff, call.caller,
        f"'{call.caller.label}' waits up to {show(wait, 's')} for {name_targets(call)}, but '{network.label}' times "
        f"out after {show(cutoff.after, 's')}. Any processing after that is wasted, and clients retry",
        with_alternative(_advise_shorter_wait(call, cutoff, longer, analyses), propagate),
    )  # fmt: skip
    return replace(finding, related=(Related(outer_call, f"goes through '{network.label}'"),), key=network.name)


def _abandoned_function_findings(
    network: Component, target: Component, wait_times: _WaitTimes, cutoff: _Cutoff, analyses: Analyses
) -> Iterator[Finding | Unknown]:
    """Yield a finding if the target may run for longer than its gateway waits, or else its missing wait times."""
    limit = show(cutoff.after, "s")
    gives_up = f"but '{network.label}' times out after {limit}"
    function_cutoff = _earliest_cutoff(target, EXECUTION, analyses)
    if function_cutoff is None or not exceeds(function_cutoff.after, cutoff.after):
        yield from _unknown_waits(wait_times)
        return
    if not function_cutoff.field and stated(target.spec, "timeout") != NONE:
        return  # the function's own timeout isn't declared
    answer = slowest_answer(target)
    is_near = answer is not None and exceeds(answer[0], NEAR * cutoff.after)
    # Edit a hand-written setting in place, because adding `timeout` would declare the value twice.
    is_setting = function_cutoff.field.startswith("settings.") and not target.has_imported(function_cutoff.field)
    field = function_cutoff.field if is_setting else "timeout"
    shorter = NewTimeouts(
        f"Set `{field}` on '{target.label}' to " + edit(field, limit),
        "" if answer else healthy_calls_must_fit([name_element(target)]),
    )
    longer = _advise_later_cutoff(network, function_cutoff.after, analyses)
    message = (
        f"'{target.label}' can run for {show(function_cutoff.after, 's')}, {gives_up}. The caller "
        "then gets an error while the function keeps running"
    )
    remedy = either(shorter.explained(", and move longer jobs to a queue", longer))
    yield replace(
        _cutoff_finding(target, function_cutoff.after, cutoff, target, message, remedy),
        field="settings",
        key=network.name,
        cause="runs longer than its gateway waits",
        summary=f"'{target.label}' can run past the {limit} gateway timeout",
        severity=WARNING if is_near else INFO,
        mistake=True,
        assumes=f"'{network.label}' uses its default timeout" if cutoff.basis == "default" else "",
        traits=default_trait_if(cutoff.basis == "default"),
    )


def _async_only_targets(network: Component) -> set[Component]:
    """Return the targets that only `async` calls reach through the gateway, which then answers at once."""
    async_targets: set[Component] = set()
    sync_targets: set[Component] = set()
    for call in calls_at(network):
        if call.spec.asynchronous:
            async_targets.update(call.targets)
        else:
            sync_targets.update(call.targets)
    return async_targets - sync_targets


def _targets_with_longer_wait(network: Component, cutoff: _Cutoff) -> dict[Component, list[Call]]:
    """Return each target behind the gateway, with the calls to it that wait longer than the gateway."""
    calls_by_target: dict[Component, list[Call]] = {}
    for edge in network.incoming:
        call = edge.item
        if not isinstance(call, Call) or call.spec.asynchronous or call.spec.cancellation is True:
            continue
        if network not in call.through:  # it is an alternative or a fallback of the call
            continue
        limit = own_limit(call)
        if isinstance(limit, Known) and not exceeds(limit.value, cutoff.after):
            continue
        for target in call.targets:
            if target is not network:
                calls_by_target.setdefault(target, []).append(call)
    return calls_by_target


def _waits_over(wait_times: _WaitTimes, cutoff: _Cutoff) -> list[tuple[float, Call]]:
    """Return the finite wait times that exceed the cutoff, each with its call."""
    # PRM092 reports the calls that can wait forever.
    finite = ((wait.value, call) for wait, call in wait_times if isinstance(wait, Known) and wait.value < math.inf)
    return [(wait, call) for wait, call in finite if exceeds(wait, cutoff.after)]


def _unknown_waits(wait_times: _WaitTimes) -> Iterator[Unknown]:
    """Yield an `Unknown` with the missing fields for each call whose wait time is not known."""
    for wait, _ in wait_times:
        if isinstance(wait, Unknown):
            yield wait.within("services.*.calls.*")


def _cutoff_finding(
    place: Component | Call, longest: float, cutoff: _Cutoff, stopped: Component, message: str, remedy: Remedy
) -> Finding:
    """Return the warning that work of `longest` seconds is ended by the cutoff."""
    clears = []
    if isinstance(place, Call) and not is_retried(place) and place.has_timeout:
        limit = at_most(cutoff.after, "s")
        clears.append(Clear(place.timeout_field, limit.value, limit.text, WARNING))
    return Finding(
        at=place,
        field=place.timeout_field if isinstance(place, Call) else "timeout",
        severity=WARNING,
        message=message,
        source=cutoff.source,
        summary=_timeout_summary(stopped.label, show(longest, "s"), cutoff.owner.label, show(cutoff.after, "s")),
        exposure=longest / cutoff.after if cutoff.after else None,
        evidence=(
            Evidence("longest", longest, "s"),
            Evidence(f"ends after ({cutoff.basis})", cutoff.after, "s"),
            *((Evidence("source", cutoff.url),) if cutoff.url else ()),
        ),
        formula="attempts x timeout per attempt + backoff" if isinstance(place, Call) else "",
        clears=tuple(clears),
        remedy=remedy,
    )
