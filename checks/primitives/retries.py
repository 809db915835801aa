"""Retries that follow too quickly, all at the same moment, or for too long."""

from __future__ import annotations

import math
from bisect import bisect_right

from archlint.analysis.analyses import Analyses
from archlint.analysis.background import is_worker
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.consumers import consumers
from archlint.analysis.load.instances import scale
from archlint.analysis.load.overload.mitigations import confines_retries, is_shed
from archlint.analysis.memo import once
from archlint.analysis.requests.kinds import first_with_same_causes, may_cause
from archlint.analysis.requests.units import request_makes
from archlint.analysis.technology import does
from archlint.analysis.timing.proxies import longest_wait
from archlint.analysis.timing.retry_policy import (
    AMBIGUOUS,
    LONG_WAIT,
    attempts,
    backs_off,
    gets_rare,
    has_deadline,
    is_retried,
    longest_duration,
    retried_on,
    total_wait,
    try_limit,
    waits,
)
from archlint.analysis.timing.slow_targets import rounds
from archlint.checks.findings.harms import NARROW
from archlint.checks.fixes.timeouts import BACKOFF, calls_that_wait_for, timeout_advice
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Call,
    Clear,
    Client,
    Evidence,
    External,
    Finding,
    Iterator,
    Job,
    Known,
    NotApplicable,
    Remedy,
    Service,
    Severity,
    Trait,
    Unknown,
    check,
    edit,
    either,
    given,
    need,
    quoted_edit,
    show,
    stated,
)
from archlint.system.naming import name_targets

PAUSE = 1.0
"""Seconds between attempts at which a consumer adds no load, because it takes no new message meanwhile."""

HERD = 10
"""This many callers at once are no problem for any server."""

HERD_BUDGET = 0.2
"""With a retry budget up to this share, a burst of retries adds little to the typical load."""

TAKES_A_WHOLE_TRY = frozenset({"any", "timeout", "connect"})
"""Failures that the caller sees only when an attempt times out."""


@check(
    "PRM080",
    "retry-without-backoff",
    severity=WARNING,
    states=("retries",),
    applies=is_retried,
    harm=3,
    when=2,
    causes=("call.retries", "target.retries"),
    traits=(Trait.PRACTICE,),
)
def retry_without_backoff(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """Retries without backoff add load to a failing service.

    What it finds: a call that retries with `backoff: none` or an initial delay (`base`) of 0. A fixed delay counts as
    backoff. A circuit breaker or retry budget doesn't, because both let the first retries through immediately.

    It is safe to retry a refused connection (`on: [connect]`) once, or once for each other target in `any_of`. With a
    retry budget of 20% or less, the finding is reported as info, because the retries add little load.

    Why it matters: an overloaded service gets its failed requests straight back. Three attempts with no delay triple
    the load within milliseconds, leaving no time to restart, fail over or drain a queue.

    At 3 AM: the target gets several times its normal traffic, although user activity hasn't changed. Disable retries in
    its callers. The target recovers once it receives only first attempts.

    How to fix: set `backoff: exponential`, a `base` such as 50ms, a `max`, and `jitter: full`.

    When it is wrong: the client retries only refused connections, and always on another instance.

    Sources: B. Beyer et al. (ed.), "Site Reliability Engineering", chapter 22, O'Reilly, 2016. M. Brooker,
    "Timeouts, retries, and backoff with jitter", Amazon Builders' Library, 2019.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls: [{to: stock, access: read, retries: {attempts: 3, backoff: none}}]
          stock: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls: [{to: stock, access: read, retries: {attempts: 3, backoff: exponential, base: 50ms, jitter: full}}]
          stock: {}
    """
    policy = given(call.spec.retries)
    caller = call.caller.label
    if _only_fails_over(call):
        return
    if policy.backoff is None and policy.base is None:
        target = name_targets(call)
        problem = f"'{caller}' retries calls to {target} and doesn't set `backoff`, so it may retry immediately"
        yield _no_backoff_finding(call, "retries.backoff", problem, unstated="retries.backoff")
    elif policy.backoff == "none":
        yield _no_backoff_finding(
            call, "retries.backoff", f"'{caller}' {_attempts_phrase(call)} with no backoff between attempts"
        )
    elif policy.base == 0:
        yield _no_backoff_finding(
            call, "retries.base", f"'{caller}' {_attempts_phrase(call)} with an initial backoff of 0"
        )


def _only_fails_over(call: Call) -> bool:
    """Return whether only a refused connection is retried, once or once for each other target, which adds no load."""
    count = attempts(call)
    if set(retried_on(call)) != {"connect"} or not isinstance(count, Known):
        return False
    return count.value <= max(2, len(call.targets))


def _attempts_phrase(call: Call) -> str:
    """Return a phrase such as "tries 'db' 3 times" or "retries 'db' forever"."""
    count = attempts(call)
    if isinstance(count, Unknown):
        return f"retries {name_targets(call)}"
    if count.value == math.inf:
        return f"retries {name_targets(call)} forever"
    return f"tries {name_targets(call)} {show(count.value, 'times')}"


def _no_backoff_finding(call: Call, field: str, message: str, unstated: str = "") -> Finding:
    verb = "may retry" if unstated else "retries"
    return Finding(
        at=call,
        field=field,
        message=message,
        severity=INFO if _has_a_small_budget(call) else None,
        summary=f"'{call.caller.label}' {verb} {name_targets(call)} without backoff",
        unstated=unstated,
        question=bool(unstated),
        remedy="Add exponential backoff with jitter (" + quoted_edit(BACKOFF) + ").",
    )


@check(
    "PRM081",
    "retry-without-jitter",
    severity=WARNING,
    states=("retries",),
    applies=is_retried,
    harm=2,
    when=2,
    causes=("call.retries", "target.retries"),
    traits=(Trait.PRACTICE,),
    purpose="To keep replicas from retrying at the same time",
)
def retry_without_jitter(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """Callers that fail together retry at the same moment.

    What it finds: a call with backoff and `jitter: none`. PRM080 reports calls without backoff.

    It is reported as info if at most ten of a service's calls can fail together. That number is requests per second x
    timeout, using 1s if the timeout is shorter or not set.

    Nothing is reported where retries can't pile up:

    - a retry budget of 20% or less
    - at most ten instances that each make one call at a time (jobs, timers and startup calls)
    - consumers with a total concurrency of at most ten
    - a call with its own `jitter`

    Why it matters: one failure hits many requests at once. If they all wait the same time, they all retry at once too
    (a thundering herd). Backoff then delays the spike but doesn't flatten it.

    At 3 AM: after a brief failure, traffic to the target spikes at regular intervals. Each spike is as high as the
    first and takes the target down again. Shed some load at the target, or restart the callers in small groups.

    How to fix: set `jitter: full`, which picks a random delay between zero and the backoff limit. `equal` and
    `decorrelated` work too.

    When it is wrong: the callers cannot fail at the same time, or the target can serve all of them at once.

    Sources: M. Brooker, "Exponential Backoff and Jitter", AWS Architecture Blog, 2015.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls: [{to: stock, access: read, retries: {attempts: 3, backoff: exponential, base: 50ms, jitter: none}}]
          stock: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls: [{to: stock, access: read, retries: {attempts: 3, backoff: exponential, base: 50ms, jitter: full}}]
          stock: {}
    """
    policy = given(call.spec.retries)
    waits_not_known = policy.backoff is None and policy.jitter is None
    if policy.backoff == "none" or waits_not_known or _retries_stay_few(call) or _are_few_workers(call, analyses):
        raise NotApplicable
    if policy.jitter not in (None, "none"):
        return
    caller = call.caller.label
    target = name_targets(call)
    if policy.jitter:
        message = (
            f"'{caller}' retries calls to {target} without jitter, so callers that fail together all retry at once"
        )
    else:
        message = (
            f"'{caller}' retries calls to {target} and doesn't set `jitter`, "
            "so callers that fail together may all retry at once"
        )
    yield Finding(
        at=call,
        field="retries.jitter",
        severity=INFO if _few_fail_together(call, analyses) else None,
        message=message,
        summary=f"retries from '{caller}' may hit {target} all at once",
        unstated="" if policy.jitter else "retries.jitter",
        question=not policy.jitter,
        remedy="Add jitter to the retry delay (" + quoted_edit("retries.jitter: full") + ").",
    )


def _has_a_small_budget(call: Call) -> bool:
    budget = given(call.spec.retries).budget
    return budget is not None and budget != "none" and budget <= HERD_BUDGET


def _retries_stay_few(call: Call) -> bool:
    """Return whether the retries of all callers together stay few, by a budget, by jitter or by few instances."""
    if _has_a_small_budget(call):
        return True
    if call.spec.jitter not in (None, "none", 0):  # the first attempts are spread, and so are those that follow
        return True
    one_at_a_time = isinstance(call.caller, Job) or call.spec.phase == "startup" or call.spec.every is not None
    callers = _caller_instances(call)
    return one_at_a_time and callers is not None and callers * call.spec.parallel <= HERD


def _are_few_workers(call: Call, analyses: Analyses) -> bool:
    """Return whether the caller only consumes messages, and works on few of them at once."""
    caller = call.caller
    if not isinstance(caller, Service) or not analyses.load.only_consumes(caller):
        return False
    # A consumer that retries takes no new message meanwhile.
    counts = [count.value if isinstance(count, Known) else math.inf for count in map(consumers, caller.consumes)]
    concurrency = stated(caller.spec, "capacity.concurrency")
    # Several consumers count as few only if their concurrency is set.
    in_flight = sum(counts) * (concurrency or 1) * call.spec.parallel
    threshold = 1 if concurrency is None else HERD
    return bool(in_flight <= threshold)


def _few_fail_together(call: Call, analyses: Analyses) -> bool:
    """Return whether at most ten requests wait for the call at one time, so that few can retry together."""
    # Requests arrive at random, so only those that wait at the same moment retry at the same moment.
    rate = analyses.load.of_call(call)
    limit = try_limit(call)
    if not isinstance(call.caller, Service) or call.trigger != "request" or isinstance(rate, Unknown):
        return False
    timeout = limit.value if isinstance(limit, Known) else 0.0
    calls_in_sequence = rounds(call)
    seconds_waited = max(1.0, timeout)
    waiting = rate.value / calls_in_sequence * seconds_waited  # Little's law
    return waiting <= HERD


def _caller_instances(call: Call) -> float | None:
    """Return the largest number of instances or concurrent clients that make the call, or None if unknown."""
    if isinstance(call.caller, Service):
        size = scale(call.caller)
        return size.value.most if isinstance(size, Known) else None
    if isinstance(call.caller, Client):
        return call.caller.spec.concurrent
    return stated(call.caller.spec, "replicas") or 1


def is_retried_at_run_time(call: Call) -> bool:
    return is_retried(call) and call.spec.phase == "runtime"


@check(
    "PRM082",
    "unbounded-retry",
    severity=ERROR,
    states=("retries",),
    applies=is_retried_at_run_time,
    harm=4,
    when=2,
    causes=("call.retries", "call.timeout", "target.retries"),
)
def unbounded_retry(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """Retries continue forever, or longer than any caller waits.

    What it finds: a call with `attempts: unlimited` and no deadline to end the retries. A propagated deadline ends
    them, and so does an overall `timeout` combined with `per_try_timeout`.

    - Error: a service request is blocked on the call, or there is no delay between attempts (`backoff: none`).
    - Warning: as above, but with a retry budget, or with exponential backoff to a target that sheds load or has a rate
      limit.
    - Warning: no service request is blocked, as with clients, jobs, consumers, timers and `async` calls.
    - Info: the call uses exponential backoff and has a `bulkhead`.
    - Info: the call uses exponential backoff, no service request is blocked, and either the target sheds load or the
      delay grows to 30s or more.
    - Info: a consumer waits at least 1s between attempts.

    Bounded retries get a warning if they outlast the timeout of every caller or upstream gateway. Their total time is
    attempts x per-attempt timeout, plus the longest backoff delays. This drops to info if any of these is true:

    - All attempts start in time and overrun the timeout by at most 25%.
    - The call uses exponential backoff and has a `bulkhead`.
    - Only failed connections are retried, and the delays fit within the timeout.

    Not reported:

    - calls whose callers cancel abandoned requests
    - startup calls, because a component may wait for its dependencies
    - exponential backoff to one of your own components from a job, a consumer, a timer, a client with `jitter`, or an
      `async` call that falls back to a queue

    Why it matters: abandoned requests use up capacity that live requests need. During an outage, old retries pile on
    top of new requests, and this retry storm keeps the target from recovering. A message that is retried forever also
    blocks every message behind it.

    At 3 AM: the target is responding at full rate, but its callers see only timeouts because it is serving requests
    they have abandoned. Disable the callers' retries, wait for the queue to drain, then restore traffic gradually.

    How to fix: limit `attempts` so that they all fit within the caller's timeout, and propagate the deadline. Send
    anything that still fails to a dead-letter queue or a table that someone monitors.

    When it is wrong: attempts fail much faster than their timeout.

    Sources: B. Beyer et al. (ed.), "Site Reliability Engineering", chapter 22, O'Reilly, 2016. N. Bronson et al.,
    "Metastable Failures in Distributed Systems", HotOS 2021.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls: [{to: stock, access: read, timeout: 1s, retries: {attempts: unlimited, backoff: fixed, base: 1s}}]
          stock: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            calls: [{to: stock, access: read, timeout: 1s, retries: {attempts: 3, backoff: fixed, base: 100ms}}]
          stock: {}
        clients:
          browser: {calls: [{to: web, rate: 10/s, timeout: 10s}]}
    """
    attempt_count = need(call, attempts(call))
    if attempt_count < math.inf:
        yield from _outlasting_retry_findings(call, attempt_count, analyses)
    elif not may_retry_forever(call, analyses) and need(call, analyses.retries.cap(call)) == math.inf:
        yield _unlimited_retries_finding(call, analyses)


def may_retry_forever(call: Call, analyses: Analyses) -> bool:
    """Return whether unlimited retries are acceptable, because callers cancel them or nobody waits for them."""
    return (call.follows_request and _is_cancelled(call)) or _can_wait(call, analyses)


def _can_wait(call: Call, analyses: Analyses) -> bool:
    """Return whether the call is background work that backs off, and so may be retried until an outage ends.

    That is a service's timer, message handling or queued send, any call of a job, or a client's call with jitter. The
    target must not be external.
    """
    caller = call.caller
    policy = given(call.spec.retries)
    is_external = any(isinstance(target, External) for target in call.targets)  # it may never come back
    if is_external or not backs_off(call):
        return False
    if isinstance(caller, Service):
        return call.spec.every is not None or analyses.load.only_consumes(caller) or stores_and_forwards(call)
    return isinstance(caller, Job) or policy.jitter not in (None, "none")


def _holds_a_request(call: Call, analyses: Analyses) -> bool:
    """Return whether a service keeps a request open during the call, unlike a client or a background worker."""
    if not isinstance(call.caller, Service):
        return False
    responds_before_work = does(call.caller, "answers-before-its-work")  # None if that depends on an unset mode
    if responds_before_work:
        return False
    if responds_before_work is None and gets_rare(call):
        return False  # its backoff grows so long that no request can be waiting
    return call.follows_request and not is_worker(call.caller, analyses)


def is_patient(call: Call, analyses: Analyses) -> bool:
    """Return whether the call is background work whose retries become rare, or back off and are buffered or shed."""
    is_bounded = backs_off(call) and (stores_and_forwards(call) or is_shed(call))
    return not _holds_a_request(call, analyses) and (gets_rare(call) or is_bounded)


def severity_of_unlimited(call: Call, analyses: Analyses) -> Severity:
    """Return the severity of a call whose retries never end.

    It is info if they add little load, and an error if nothing limits that load and they block a request or never
    pause.
    """
    policy = given(call.spec.retries)
    is_pausing_worker = is_worker(call.caller, analyses) and (policy.base or 0) >= PAUSE
    if is_patient(call, analyses) or confines_retries(call) or is_pausing_worker:
        return INFO
    has_budget = policy.budget not in (None, "none")
    if has_budget or (backs_off(call) and is_shed(call)):
        return WARNING
    retries_immediately = policy.backoff == "none" or policy.base == 0
    if _holds_a_request(call, analyses) or retries_immediately:
        return ERROR
    return WARNING


def stores_and_forwards(call: Call) -> bool:
    """Return whether no request waits for the call, and a queue keeps what cannot be sent."""
    return not call.is_awaited and stated(call.spec, "fallback.use") == "queue"


def _deadline(call: Call, analyses: Analyses) -> Known[float] | Unknown:
    """Return the seconds after which the users of the caller give up waiting, or Unknown.

    Where only flows bring requests, the timeouts of the networks in front count too.
    """
    caller = call.caller
    deadline = analyses.retries.deadline_of(call)
    flows = [flow for flow in caller.entered_by if request_makes(call, flow) is not False]
    if not flows:
        return deadline
    only_clients_call = all(isinstance(outer.caller, Client) for outer in calls_to(caller) if may_cause(outer, call))
    if not only_clients_call:
        return deadline

    # Each flow ends at the shortest timeout on its way, and the work is useful while any flow still waits.
    flow_limits = [min(map(longest_wait, flow.through), default=math.inf) for flow in flows]
    network_limit = max(flow_limits)
    caller_limit = deadline.value if isinstance(deadline, Known) else math.inf
    if network_limit < caller_limit and not getattr(caller, "consumes", ()):
        return Known(float(network_limit))
    return deadline


def _unlimited_retries_finding(call: Call, analyses: Analyses) -> Finding:
    bounded_load = given(call.spec.retries).budget not in (None, "none") or confines_retries(call)
    caller = call.caller.label
    target = name_targets(call)
    rate = analyses.load.of_call(call)
    new_requests = rate.value if isinstance(rate, Known) and not bounded_load else 0.0
    load_text = f". While {target} is failing, requests pile up at {show(new_requests, '/s')}" if new_requests else ""
    return Finding(
        at=call,
        field="retries.attempts",
        severity=severity_of_unlimited(call, analyses),
        message=(
            f"'{caller}' retries calls to {target} forever, "
            f"because `attempts` is unlimited and no deadline applies{load_text}"
        ),
        summary=f"'{caller}' retries {target} forever",
        remedy=_remedy_for_unlimited(call, analyses),
    )


def _remedy_for_unlimited(call: Call, analyses: Analyses) -> Remedy:
    """Return the advice that limits the retries of the call, or spreads them out."""
    if _holds_a_request(call, analyses):
        return (
            "Set `retries.attempts` to "
            + edit("retries.attempts", 3)
            + ", and fail the request after the last attempt."
        )
    if gets_rare(call):
        return "Set `retries.attempts` to " + edit("retries.attempts", 10) + " if dropping the request is acceptable."
    longest = show(LONG_WAIT, "s")
    return either(
        "Use exponential backoff ("
        + quoted_edit(f"retries: {{backoff: exponential, base: 1s, max: {longest}, jitter: full}}")
        + ")",
        "Set `retries.attempts` to " + edit("retries.attempts", 10) + " if dropping the request is acceptable",
    )


def _outlasting_retry_findings(call: Call, attempt_count: float, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if all attempts of the call together take longer than its callers wait."""
    if not call.follows_request or _is_cancelled(first_with_same_causes(call)):
        raise NotApplicable
    deadline = need(call, _deadline(call, analyses))
    if deadline == math.inf:
        raise NotApplicable
    attempt_timeout = need(call, try_limit(call))
    total_time = analyses.retries.horizon(call)
    waiting = waits(call)
    pauses = waiting.value if isinstance(waiting, Known) else 0.0
    if attempt_timeout == math.inf or has_deadline(call):
        return
    can_take_long = _fails_slowly(call) or pauses > deadline
    if not can_take_long:
        return
    # If the backoff is unknown, the attempts alone give a lower bound.
    duration = total_time.value if isinstance(total_time, Known) else attempt_count * attempt_timeout
    if duration <= deadline:
        need(call, total_time)  # a lower bound can't prove that the attempts fit
        return
    yield _outlasting_retry_finding(call, attempt_count, attempt_timeout, pauses, duration, deadline, analyses)


def _outlasting_retry_finding(
    call: Call,
    attempt_count: float,
    attempt_timeout: float,
    pauses: float,
    duration: float,
    deadline: float,
    analyses: Analyses,
) -> Finding:
    """Return the finding for retries that go on after the callers have given up. All times are in seconds."""
    pause_text = f" + {show(pauses, 's')} backoff" if pauses else ""
    calculation = f"{show(attempt_count, 'attempts')} x {show(attempt_timeout, 's')}{pause_text}"
    duration_text = f"up to {show(duration, 's')} ({calculation})"
    fewer_attempts = _attempts_that_fit(call, attempt_count, attempt_timeout, deadline)
    caller = call.caller.label
    target = name_targets(call)

    last_attempt_starts_in_time = duration - attempt_timeout < deadline
    overruns_slightly = last_attempt_starts_in_time and duration <= NARROW * deadline
    retries_only_rejections = AMBIGUOUS.isdisjoint(retried_on(call))  # such as a refused connection, which is instant
    mostly_fails_fast = retries_only_rejections and pauses <= deadline
    is_mild = overruns_slightly or mostly_fails_fast or confines_retries(call)
    return Finding(
        at=call,
        field="retries.attempts",
        severity=INFO if is_mild else WARNING,
        message=(
            f"'{caller}' keeps retrying {target} for {duration_text}, "
            f"but its own callers time out after {show(deadline, 's')}"
        ),
        summary=f"'{caller}' retries {target} after callers time out",
        exposure=duration / deadline if deadline else None,
        evidence=(
            Evidence("attempts", attempt_count),
            Evidence("time limit of a try", attempt_timeout, "s"),
            Evidence("longest waits", pauses, "s"),
            Evidence("all tries", duration, "s"),
            Evidence("callers give up after", deadline, "s"),
        ),
        formula="total time = attempts x timeout per attempt + maximum backoff",
        clears=(fewer_attempts,) if attempt_timeout <= deadline else (),
        remedy=_remedy_for_outlasting(call, fewer_attempts, attempt_timeout, deadline, analyses),
    )


def _remedy_for_outlasting(
    call: Call, fewer_attempts: Clear, attempt_timeout: float, limit: float, analyses: Analyses
) -> Remedy:
    """Return advice that fits all attempts into `limit` seconds.

    It prefers fewer attempts, unless that leaves no retry at any layer. Next come a shorter timeout for this call and
    longer ones for its callers. Propagating the deadline is always an alternative.
    """
    propagate = (
        "Propagate the caller's deadline and stop retrying when it expires ("
        + quoted_edit("deadline: propagated")
        + ")"
    )
    reason = f"so all attempts fit within {show(limit, 's')}"
    outer_calls = calls_that_wait_for(call)

    keeps_a_retry = fewer_attempts.text != "1" or _is_retried_above(first_with_same_causes(call))
    if attempt_timeout <= limit and keeps_a_retry:
        return either(
            "Set `retries.attempts` to " + edit("retries.attempts", fewer_attempts.text) + f", {reason}", propagate
        )

    advice = timeout_advice(analyses)
    if shorter := advice.shorten((call,), limit):
        return either(shorter.explained(f", {reason}", "raise the callers' timeouts instead"), propagate)

    # Where a gateway in front gives up first, it does not help that the callers wait longer.
    caller_deadline = analyses.retries.deadline_of(call)
    is_limit_of_callers = isinstance(caller_deadline, Known) and caller_deadline.value == limit
    if is_limit_of_callers and (longer := advice.lengthen(outer_calls, (call,))):
        return either(longer.explained(", so callers wait long enough for a second attempt"), propagate)
    return either(propagate)


@once
def _is_retried_above(call: Call) -> bool:
    return any(map(is_retried, calls_that_wait_for(call)))


def _attempts_that_fit(call: Call, attempt_count: float, attempt_timeout: float, limit: float) -> Clear:
    """Return the change to the most attempts that fit into `limit` seconds."""
    policy = call.spec.retries

    def duration_of(count: int) -> float:
        return longest_duration(count, attempt_timeout, total_wait(policy, count))

    # The total time grows with the attempts, so a binary search finds how many fit.
    fitting_count = bisect_right(range(1, int(attempt_count)), limit, key=duration_of)
    count = max(1, fitting_count)  # the first attempt stays, even if it doesn't fit
    return Clear("retries.attempts", count, str(count), INFO)


def _fails_slowly(call: Call) -> bool:
    """Return whether the call retries a failure that takes a whole attempt to show, such as a timeout."""
    return not TAKES_A_WHOLE_TRY.isdisjoint(retried_on(call))


@once
def _is_cancelled(call: Call) -> bool:
    """Return whether the work stops when callers give up, because every call that leads to it cancels it."""
    incoming = [outer for outer in call.caller.incoming_calls if may_cause(outer, call)]
    return bool(incoming) and all(earlier.spec.cancellation for earlier in incoming)
