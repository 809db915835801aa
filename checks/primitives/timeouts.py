"""Calls without a timeout."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.background import may_be_late
from archlint.analysis.cascades.held_slots import holds_a_slot, is_held_apart, requests_publishing
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.overload.breakers import FEW
from archlint.analysis.memo import once
from archlint.analysis.requests.kinds import first_with_same_causes, may_cause
from archlint.analysis.requests.units import is_always_made
from archlint.analysis.technology import stays_open, technology_of
from archlint.analysis.timing.library_defaults import client_retries
from archlint.analysis.timing.proxies import longest_wait
from archlint.analysis.timing.retry_policy import escapes_request_limit, request_limit, retries_timeouts
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.findings.citations import cite_limit
from archlint.checks.fixes.outboxes import advise_outbox
from archlint.checks.fixes.timeouts import timeout_advice
from archlint.fix import joined
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Call,
    Client,
    Component,
    External,
    Finding,
    Iterator,
    Job,
    Known,
    NotApplicable,
    Publish,
    Remedy,
    Rise,
    Severity,
    Trait,
    check,
    either,
    given,
    need,
    show,
    stated,
)
from archlint.system.implied_calls import to_broker
from archlint.system.naming import name_targets
lazy from archlint.analysis.limits.run_limits import run_limit
lazy from archlint.analysis.limits.stated_limits import Bound
lazy from archlint.checks.fixes.bulkhead_sizes import limit_waiting

_LONGEST_REQUEST = 300.0
"""Seconds. Whoever sent a request has given up by then."""


def _needs_a_timeout(call: Call | Publish) -> bool:
    """Return whether to check the call or publish for a missing timeout.

    A call must be synchronous, made at run time and not a stream. A publish must be awaited, with its timeout disabled.
    """
    if isinstance(call, Publish):  # producers have timeouts by default, so only a disabled one counts
        return call.is_awaited and call.spec.timeout in (NONE, 0)
    return not call.spec.asynchronous and call.spec.phase == "runtime" and not stays_open(call)


@check(
    "PRM092",
    "no-timeout",
    severity=WARNING,
    applies=_needs_a_timeout,
    harm=4,
    when=2,
    causes=("call.timeout", "target.timeout"),
    traits=(Trait.PRACTICE,),
    rises=(Rise(8, WARNING, ERROR),),
)
def no_timeout(call: Call | Publish, analyses: Analyses) -> Iterator[Finding]:
    """A call has no timeout and can wait forever.

    What it finds: a call that blocks a request and has no timeout. A direct publish, or a fallback to another
    component, is reported if it sets `timeout: none`.

    - A client or job without a timeout is reported as info, because it ties up only its own resources.
    - A datastore's `statement_timeout` doesn't count, because a hung datastore can't enforce it.
    - A function waits until its platform kills it, so its error handling never runs. The finding shows that time limit.

    A service's own `timeout` ends its requests, which LIM180 checks. If it serves requests and also `consumes`, that
    timeout doesn't end its background jobs.

    Nothing is reported if the wait is limited by `retries.per_try_timeout`, a propagated deadline, or the timeout of a
    network on the call's path. The check also skips asynchronous calls, calls that aren't made at run time, and streams
    (`protocol: wss`, `sse`, `grpc-stream`), which stay open as long as both sides are running.

    A call that relies on the default timeout of a provider's SDK gets a warning if its attempts together exceed the
    caller's time limit, or block a request for more than 5 minutes.

    `timeout: none` is an error in the same cases as an overly long timeout: callers retry while the first attempt is
    still waiting (LAW064), or the wait ties up workers that other requests need (LAW024).

    Why it matters: after a lost packet, a hung process or a full queue, the response never arrives. Each waiting
    request holds a thread, a connection and memory. At 100 requests per second, a pool of 1,000 threads is exhausted in
    ten seconds, which blocks everything that shares the pool.

    At 3 AM: all of a service's threads are stuck in the same call. Its other endpoints are down too, and the error log
    is empty because nothing has failed yet. Restart the service and disable the call.

    How to fix: set `timeout` above the target's p99.9 latency and below the caller's remaining time. Use
    `defaults: {call: {timeout: ...}}` to cover all calls. Set the timeout in the client library too.

    When it is wrong: the client library or a service mesh already enforces a timeout. Declare it in the manifest.

    Sources: M. Nygard, "Release It!", 2nd edition, chapters 4 and 5, Pragmatic Bookshelf, 2018. M. Brooker,
    "Timeouts, retries, and backoff with jitter", Amazon Builders' Library, 2019.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {tier: critical, calls: [{to: stock, access: read, timeout: none}]}
          stock: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {tier: critical, calls: [{to: stock, access: read, timeout: 300ms}]}
          stock: {}
    """
    if isinstance(call, Publish):
        yield _publish_timeout_finding(call, analyses)
        return
    timeout = call.spec.timeout
    by_client = isinstance(call.caller, Client)
    by_job = isinstance(call.caller, Job)
    yield from _fallback_timeout_findings(call, analyses)
    if call.has_timeout:
        return
    if by_client and timeout is None:
        raise NotApplicable

    # The timeout is unset (None) or disabled, but a network, the caller's own time limit or an SDK may end the wait.
    in_background_job = call.follows_request and escapes_request_limit(call)
    if _ends_by_a_network(call, analyses):
        return
    longest_wait = call.total_timeout if in_background_job else need(call, analyses.retries.cap(call))
    if longest_wait < math.inf:
        return
    if timeout is None and (client := _client_timeout(call, analyses)) is not None:
        yield _client_timeout_finding(call, client, analyses)
        return

    wait_text, short_wait_text = _wait_limit_phrases(call, analyses)
    spreads = timeout is not None and _hang_spreads(call, analyses)
    yield Finding(
        at=call,
        field="timeout",
        severity=INFO if by_client or by_job else _severity(call.caller, analyses, spreads=spreads),
        message=_no_timeout_message(call, wait_text, in_background_job=in_background_job),
        summary=_wait_summary(call.caller.label, short_wait_text, name_targets(call)),
        unstated="" if timeout is not None else "timeout",
        question=timeout is None,
        remedy=_remedy(call, analyses),
    )


def _no_timeout_message(call: Call, wait_text: str, *, in_background_job: bool) -> str:
    """Return the message for a call whose timeout is unset or disabled. `wait_text` is a phrase such as "forever"."""
    caller = call.caller.label
    target = name_targets(call)
    waiter = "a background job" if in_background_job else "each request"
    if call.spec.timeout is None:
        return f"'{caller}' doesn't set a timeout for {target}. If {target} hangs, {waiter} may wait {wait_text}"
    if isinstance(call.caller, Client):
        waiter = "the client"
    elif isinstance(call.caller, Job):
        waiter = "the job"
    zero = " (0 disables it)" if call.spec.timeout == 0 else ""
    return f"'{caller}' calls {target} with no timeout{zero}. If {target} hangs, {waiter} waits {wait_text}"


def _client_timeout(call: Call, analyses: Analyses) -> Bound | None:
    """Return the time after which the SDK of the call's provider ends an attempt, or None if unknown."""
    if not isinstance(call.target, External) or technology_of(call.target) is None:
        return None
    return next(analyses.measures.limits_on(call.target, "answer_time", call.caller), None)


def _wait_summary(caller: str, wait: str, target: str) -> str:
    """Return the summary of a missing timeout. `target` is already quoted."""
    return f"'{caller}' may wait {wait} for {target}"


def _client_timeout_finding(call: Call, sdk_limit: Bound, analyses: Analyses) -> Finding:
    """Return the finding for a call with only its SDK's timeout. It is a question if the caller can wait that long."""
    retries = client_retries(call)
    attempts = retries.default.value if retries is not None and retries.setting is None else 1.0
    total_wait = sdk_limit.amount * float(attempts)
    limit = run_limit(call.caller, analyses.measures)
    caller_limit = math.inf if limit is None else limit.seconds

    caller = call.caller.label
    target = name_targets(call)
    per_attempt = f" on each of {show(float(attempts))} attempts" if attempts != 1 else ""
    sdk_timeout = show(sdk_limit.amount, "s")
    message = f"'{caller}' doesn't set a timeout for {target}, so the SDK waits {sdk_timeout}{per_attempt}"
    if total_wait > caller_limit:
        message += f". '{caller}' hits its own {show(caller_limit, 's')} time limit first"
    else:
        message += f". If {target} hangs, each request waits {show(total_wait, 's')}"

    serves_users = bool(call.caller.entered_by or call.caller.incoming_calls) and call.follows_request
    is_too_long = total_wait > caller_limit or (serves_users and total_wait > _LONGEST_REQUEST)
    is_default = not sdk_limit.said
    return Finding(
        at=call,
        field="timeout",
        severity=INFO if isinstance(call.caller, Job) else WARNING,
        message=message,
        summary=_wait_summary(caller, show(total_wait, "s"), target),
        unstated="timeout",
        question=not is_too_long,
        remedy=_remedy(call, analyses),
        assumes=f"the SDK's default `{sdk_limit.limit.key}`" if is_default else "",
        source=cite_limit(sdk_limit.limit, is_verified=sdk_limit.is_verified),
        traits=default_trait_if(is_default),
    )


def _wait_limit_phrases(send: Call | Publish, analyses: Analyses) -> tuple[str, str]:
    """Return how long a call without a timeout can wait, as phrases for the message and for the summary.

    A wait ends with the time limit of the function, or of the request that it is part of.
    """
    caller = send.owner
    function_limit = run_limit(caller, analyses.measures)
    in_request = (isinstance(send, Publish) or send.follows_request) and not escapes_request_limit(send)
    seconds = request_limit(caller) if in_request else math.inf
    if function_limit is not None:
        seconds = function_limit.seconds
    if seconds == math.inf:
        return "forever", "forever"
    time = show(seconds, "s")
    default = "default " if function_limit is not None and not function_limit.is_stated else ""
    return f"until '{caller.label}' reaches its {default}time limit of {time}", time


def _severity(caller: Component, analyses: Analyses, *, spreads: bool) -> Severity:
    """Return ERROR if a hang `spreads` through retries or starved workers and the work can't wait, else WARNING."""
    return ERROR if spreads and not may_be_late(caller, analyses) else WARNING


def _hang_spreads(call: Call, analyses: Analyses) -> bool:
    """Return whether callers retry while the first attempt still hangs, or the wait starves other requests."""
    return _can_starve_others(call, analyses) or _is_retried_while_it_waits(first_with_same_causes(call))


@once
def _is_retried_while_it_waits(call: Call) -> bool:
    for outer in calls_to(call.caller):
        if not may_cause(outer, call):
            continue
        abandons_request = outer.has_timeout and not outer.spec.cancellation
        if abandons_request and retries_timeouts(outer):
            return True
    return False


def _can_starve_others(call: Call, analyses: Analyses) -> bool:
    """Return whether requests waiting for the call can tie up workers that unrelated requests need."""
    holds_a_worker = stated(call.caller.spec, "capacity.concurrency") is not None and holds_a_slot(call)
    if not holds_a_worker:
        return False
    if call.is_hard and is_always_made(call):
        return False  # every request needs this call, so there are no unrelated ones
    waiting_is_limited = is_held_apart(call, analyses.capacity, analyses.retries)
    return not waiting_is_limited


def _publish_can_starve_others(publish: Publish, analyses: Analyses) -> bool:
    """Return whether requests waiting for the broker can tie up workers needed by requests that don't publish."""
    message_rate = analyses.load.of_publish(publish)
    if stated(publish.publisher.spec, "capacity.concurrency") is None or not isinstance(message_rate, Known):
        return False
    publishing_request_rate = requests_publishing(publish, message_rate.value)
    return publishing_request_rate > 0 and exceeds(analyses.load.at_least(publish.publisher), publishing_request_rate)


def _remedy(call: Call, analyses: Analyses) -> Remedy:
    """Return the timeout to set, plus a bulkhead if even that wait may starve other requests of workers."""
    timeout = timeout_advice(analyses).first_timeout(call)
    if not _can_starve_others(call, analyses):
        return either(timeout)
    concurrency = stated(call.caller.spec, "capacity.concurrency")
    tolerated_share_of_workers = FEW
    bulkhead = limit_waiting(call, int(tolerated_share_of_workers * concurrency), analyses)
    steps = [step for step in (timeout, bulkhead) if step]
    return either(joined(". ", steps))


def _fallback_timeout_findings(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each fallback of the call that has no timeout."""
    if not call.fallbacks or call.spec.deadline == "propagated":
        return
    caller = call.caller.label
    wait_text, short_wait_text = _wait_limit_phrases(call, analyses)
    for fallback, target in zip(call.fallback_steps, call.fallbacks, strict=True):
        if target is not None and fallback.timeout in (NONE, 0):
            spreads = _is_retried_while_it_waits(first_with_same_causes(call))
            yield Finding(
                at=call,
                field="fallback.timeout" if fallback is call.spec.fallback else "fallback.then",
                severity=INFO
                if isinstance(call.caller, Client | Job)
                else _severity(call.caller, analyses, spreads=spreads),
                message=(
                    f"When {name_targets(call)} fails, '{caller}' falls back to '{target.label}' with no timeout. "
                    f"If '{target.label}' hangs, the call waits {wait_text}"
                ),
                summary=_wait_summary(caller, short_wait_text, f"'{target.label}'"),
                remedy="Set a `timeout` on the fallback that is shorter than the caller's remaining time.",
                key=target.label,
            )


def _publish_timeout_finding(publish: Publish, analyses: Analyses) -> Finding:
    """Return the finding for a publish without a timeout."""
    name = publish.publisher.label
    wait_text, short_wait_text = _wait_limit_phrases(publish, analyses)
    is_retried = _is_retried_while_it_waits(given(to_broker(publish))) if publish.topic else False
    spreads = is_retried or _publish_can_starve_others(publish, analyses)
    return Finding(
        at=publish,
        field="timeout",
        severity=INFO
        if isinstance(publish.publisher, Job)
        else _severity(publish.publisher, analyses, spreads=spreads),
        message=(
            f"'{name}' publishes to '{publish.name}' with no timeout. If the broker blocks, "
            f"the publisher waits {wait_text}"
        ),
        summary=_wait_summary(name, short_wait_text, f"'{publish.name}'"),
        remedy=either(
            "Set a `timeout` shorter than the caller's timeout",
            advise_outbox(publish),
        ),
    )


def _ends_by_a_network(call: Call, analyses: Analyses) -> bool:
    """Return whether a network on the way ends the call, by a declared timeout or its technology's default."""
    for network in call.through:
        limit = getattr(network.spec, "timeout", None)
        if limit is None and (subject := analyses.measures.subject(network)) is not None:
            limit = subject.defaults.get("timeout")
        if limit not in (None, "none", 0) or longest_wait(network) < math.inf:
            return True
    return False
