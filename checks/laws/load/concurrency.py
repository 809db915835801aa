"""Workers that requests tie up while they wait for a slow dependency."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.background import may_be_late
from archlint.analysis.cascades.held_slots import fills_its_bulkhead, holds_a_slot, is_held_apart, requests_publishing
from archlint.analysis.cascades.retry_storms import queue_wait
from archlint.analysis.formulas.tail import slowest_healthy
from archlint.analysis.formulas.thresholds import at_most, exceeds, quotient, round_down
from archlint.analysis.load.instances import greatest, rate_of_one
from archlint.analysis.load.overload.breakers import FEW, largest_single_cause
from archlint.analysis.load.overload.waiting import requests_making, requests_waiting
from archlint.analysis.requests.kinds import calls_to_same_targets
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.timing.retry_policy import request_limit_on, try_limit, waits
from archlint.analysis.timing.slow_targets import rounds, time_held, time_waited, tries_of_slow
from archlint.analysis.values import stated as value_of
from archlint.checks.findings.counts import show_all
from archlint.checks.fixes.outboxes import advise_outbox
from archlint.checks.fixes.timeouts import healthy_calls_must_fit, timeout_advice
from archlint.fix import joined
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Call,
    Clear,
    Component,
    Evidence,
    Finding,
    Known,
    NotApplicable,
    Publish,
    Related,
    Remedy,
    Rise,
    Service,
    Trait,
    Unknown,
    check,
    edit,
    either,
    given,
    is_stated,
    need,
    present,
    quoted_edit,
    show,
    stated,
)
from archlint.system.implied_calls import to_broker
from archlint.system.naming import name_targets
lazy from archlint.analysis.cascades.occupancy import Demand, Occupancy, occupancy_if_hanging
lazy from archlint.checks.fixes.bulkhead_sizes import fewest_at_peak, limit_waiting

_SHORTEST_POOL_WAIT = 0.01
_LONGEST_POOL_WAIT = 1.0
"""The bounds, in seconds, of the `acquire_timeout` that a fix advises."""


def _holds_a_worker(call_or_publish: Call | Publish) -> bool:
    if isinstance(call_or_publish, Call):
        return holds_a_slot(call_or_publish)
    return isinstance(call_or_publish.publisher, Service) and to_broker(call_or_publish) is not None


@check(
    "LAW024",
    "slow-dependency-holds-all-slots",
    severity=ERROR,
    applies=_holds_a_worker,
    subsumes=("PRM090",),
    harm=3,
    when=2,
    causes=("target.slowness", "component.slots", "call.timeout"),
    traits=(Trait.GROWS_WITH_LOAD,),
    purpose="To keep a slow dependency from tying up all workers",
    rises=(Rise(2, INFO, WARNING),),
)
def slow_dependency_holds_all_slots(item: Call | Publish, analyses: Analyses) -> Iterator[Finding]:
    """One slow dependency ties up all of its caller's workers.

    What it finds: A call that can exhaust its caller's workers (instances x `capacity.concurrency`) when the target is
    slow. Waiting requests = requests per second that make the call x the longest wait.

    - The longest wait is attempts x timeout + backoff, for each sequential call. Attempts count only if timeouts are
      retried. The wait is capped by the declared or default timeout of any proxy on the path, and all waits of a
      request end at its service's own `timeout`.
    - If the calls exhaust their pool, each also waits up to `acquire_timeout` for a connection.
    - Normal processing for all flows needs workers too (request rate x `capacity.service_time`).
    - A direct publish with a `timeout` is treated like a call.

    The severity depends on what else is affected:

    - It is an error if the same workers serve requests that don't make the call or can succeed without it. This drops
      to a warning if the call has a small pool that doesn't set `acquire_timeout`.
    - It is info if every request needs the call, even with a second provider. Those requests fail anyway, but the
      service takes longer to recover. It is a warning if one slow shard of the target is enough to exhaust the workers.
    - It is always info for a background worker whose jobs wait in a queue with no `max_lag` or `completion`.

    Nothing is reported if a safeguard leaves enough workers for other requests. That can be a bulkhead, an adaptive
    limit, a pool with a short `acquire_timeout`, a circuit breaker that sees enough calls to trip, or a propagated
    deadline. A slow dependency with several callers gets one finding. PRM092 reports calls with no timeout.

    Why it matters: A dependency that fails fast affects only the requests that need it. A slow one blocks every request
    that shares the same thread pool, so one slow provider can take down a whole site.

    At 3 AM: All threads are waiting for one dependency, and pages that never use it fail too. Disable the call with a
    feature flag or circuit breaker, or cut its timeout to a few milliseconds. A restart helps only until all threads
    are blocked again.

    How to fix: Add a bulkhead that keeps concurrent calls below the worker count (`bulkhead.max_concurrent`). Shorten
    the timeout to less than workers / call rate. Or add a circuit breaker, and check that it sees enough calls to trip.

    When it is wrong: The caller is asynchronous, and its `concurrency` does not limit waiting requests.

    Sources: J. D. C. Little, "A Proof for the Queuing Formula L = lambda W", Operations Research 9(3), 1961; M.
    Nygard, "Release It!", 2nd edition, chapters 4 and 5, Pragmatic Bookshelf, 2018; B. Christensen, "Fault Tolerance
    in a High Volume, Distributed System", Netflix Technology Blog, 2012.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 4
            load: {peak: 200/s}
            capacity: {concurrency: 32}
            calls: [{to: cards, access: write, share: 50%, timeout: 2s}]
        externals:
          cards: {provider: example}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 4
            load: {peak: 200/s}
            capacity: {concurrency: 32}
            calls: [{to: cards, access: write, share: 50%, timeout: 2s, bulkhead: {max_concurrent: 16}}]
        externals:
          cards: {provider: example}
    """
    yield from _slow_call_findings(item, analyses) if isinstance(item, Call) else _slow_publish_findings(item, analyses)


def _summarise(dependency: str, caller: Component) -> str:
    """Return the summary of a finding. The name in `dependency` is already quoted."""
    return f"a slow {dependency} ties up all '{caller.label}' workers"


def _slow_publish_findings(publish: Publish, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if requests waiting for a slow broker would tie up all of the publisher's workers."""
    service = publish.publisher
    timeout = present(publish.spec.timeout)
    if not timeout:
        raise NotApplicable  # no-timeout reports the cause
    timeout = min(timeout, request_limit_on(publish))
    concurrency = value_of(stated(service.spec, "capacity.concurrency"), "services.*.capacity.concurrency")
    messages, workers_each, count = need(
        publish, analyses.load.of_publish(publish), concurrency, analyses.capacity.most_at_peak(service)
    )
    rate = requests_publishing(publish, messages)
    available = workers_each * count
    if not available or not exceeds(rate * timeout, available):
        return
    has_other_requests = exceeds(analyses.load.at_least(service), rate)
    limit = at_most(available / rate, "s")
    # The advice leaves workers for other requests, even with the fewest instances.
    workers_that_may_wait = FEW * workers_each * fewest_at_peak(service, analyses)
    shorter = round_down(workers_that_may_wait / rate, "s")
    yield Finding(
        at=publish,
        field="timeout",
        severity=ERROR if has_other_requests and not may_be_late(service, analyses) else INFO,
        summary=_summarise(f"'{publish.name}'", service),
        traits=(Trait.MARGIN,),
        message=(
            f"If '{publish.name}' is slow, {show(rate * timeout, 'requests')} wait for it ({show(rate, '/s')} x "
            f"{show(timeout, 's')}) and tie up {show_all(available, 'workers')} in '{service.label}'"
        ),
        exposure=rate * timeout / available,
        evidence=(
            Evidence("requests that publish", rate, "/s"),
            Evidence("longest wait", timeout, "s"),
            Evidence("slots", available),
        ),
        formula=FORMULA,
        clears=(Clear("timeout", limit.value, limit.text, WARNING if has_other_requests else INFO),),
        remedy=either(_advise_publish_timeout(publish, shorter.value, analyses), advise_outbox(publish)),
    )


def _advise_publish_timeout(publish: Publish, short_enough: float, analyses: Analyses) -> Remedy:
    """Return advice to shorten the timeout, or "" if other findings advise one that is too long for this."""
    seconds = timeout_advice(analyses).timeout_for(given(to_broker(publish)), short_enough)
    if seconds > short_enough:
        return ""
    value = edit("timeout", at_most(seconds, "s").text)
    return "Set `timeout` to " + value + healthy_calls_must_fit([f"'{publish.name}'"])


def _slow_call_findings(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if requests waiting for the call's slow target would tie up all of the caller's workers."""
    if is_held_apart(call, analyses.capacity, analyses.retries):
        # A bulkhead or a deadline already limits the waiting requests, but a bulkhead may be too large.
        yield from _wide_bulkhead_findings(call, analyses)
        return
    longest_wait = need(call, time_waited(call, analyses.retries))
    if longest_wait == math.inf:
        raise NotApplicable  # no-timeout or unbounded-retry reports the cause
    concurrency = value_of(stated(call.caller.spec, "capacity.concurrency"), "services.*.capacity.concurrency")
    rate, workers_each, count = need(
        call, analyses.load.of_call_at_least(call), concurrency, analyses.capacity.most_at_peak(call.caller)
    )

    # A slow target holds up all calls to it, so they are added up.
    same_target_calls = _calls_to_same_target(call, analyses)
    if same_target_calls[0] is not call:
        raise NotApplicable  # reported at the call for which most requests wait
    rate = requests_making(call, rate)
    waiting = need(call, requests_waiting(same_target_calls, analyses.load, analyses.retries, at_least=True))
    available = workers_each * count
    usage = _occupancy_if_slow(same_target_calls, count, analyses)
    if not usage.is_full:
        # That result used bounds, so the check only passes if the exact values are known.
        need(call, analyses.load.of_call(call))
        need(call, analyses.capacity.instances_at_peak(call.caller), time_held(call, analyses.retries))
        return
    if _lacks_workers_anyway(call, available, analyses):
        return
    is_pool_wait_assumed = any(pool.is_assumed for pool in usage.pools)
    if is_pool_wait_assumed and not exceeds(waiting + usage.other, available):
        raise Unknown("pool.acquire_timeout")

    # The workers run out. How bad that is depends on what else needs them.
    hurts_others = _other_requests_share_workers(call, same_target_calls, analyses)
    is_only_call = len(same_target_calls) == 1
    if not hurts_others and isinstance(call.caller, Service) and analyses.load.only_consumes(call.caller):
        raise NotApplicable  # messages wait in their queue, and every one of them needs the target
    calculation = (
        f"{show(rate, '/s')} x {show(longest_wait, 's')}"
        if is_only_call
        else f"across {len(same_target_calls)} `calls` entries"
    )
    clears = tuple(_bulkhead_and_timeout_clears(call, rate, count, usage, analyses)) if is_only_call else ()
    shard_note = "" if hurts_others else _slow_shard_note(call, waiting, available - usage.other)
    if hurts_others and not is_pool_wait_assumed:
        severity = ERROR
    elif hurts_others or shard_note:
        severity = WARNING
    else:
        severity = INFO
    effect = ". With no workers free, other requests are blocked too" if hurts_others else shard_note
    can_wait = may_be_late(call.caller, analyses)
    if can_wait:
        severity, effect = INFO, ". Meanwhile, other work waits in the queue"

    # Requests that wait for a pooled connection count only if the workers would suffice without them.
    needed_workers = waiting + usage.other if exceeds(waiting + usage.other, available) else usage.needed
    yield Finding(
        at=call,
        field="bulkhead.max_concurrent",
        severity=severity,
        harm=0 if can_wait else None,  # a bulkhead would reject work that can wait
        summary=_summarise(name_targets(call), call.caller),
        traits=(Trait.MARGIN,),
        message=(
            f"If {name_targets(call)} is slow, {_describe_waiting(call, usage, waiting, calculation)}"
            f"{_autoscaling_note(call.caller, count)}"
            f"{', unless the connection pool has a short `acquire_timeout`' if is_pool_wait_assumed else ''}{effect}"
        ),
        exposure=needed_workers / available,
        evidence=(
            Evidence("requests that make the call", rate, "/s"),
            Evidence("longest wait", longest_wait, "s"),
            Evidence("requests waiting", waiting),
            *((Evidence("slots of other work", usage.other),) if usage.other else ()),
            Evidence("instances", count),
            Evidence("slots", available),
        ),
        formula=FORMULA,
        clears=tuple(replace(clear, severity=min(severity, WARNING) if hurts_others else INFO) for clear in clears),
        remedy=_slow_call_remedy(same_target_calls, clears, analyses, hurts_others=hurts_others),
        related=tuple(Related(other, "waits for the same dependency", "timeout") for other in same_target_calls[1:]),
    )


FORMULA = "requests waiting = requests per second x longest wait; workers = instances x concurrency"


def _autoscaling_note(service: Component, count: int) -> str:
    """Return a note with the instance count if autoscaling runs fewer than its maximum, otherwise ""."""
    most = greatest(service)
    return f" ({show(count, 'instances')} at peak)" if isinstance(most, Known) and count < most.value else ""


def _slow_shard_note(call: Call, waiting: float, free: float) -> str:
    """Return a note that one slow shard is enough to tie up the `free` workers, or "" if it isn't."""
    if call.target is None:
        return ""
    busiest_shard_share = largest_single_cause(call.target)  # 1 if the target has no shards
    affected_share = busiest_shard_share * max(1.0, call.spec.per_request)
    if affected_share >= 1 or not exceeds(waiting * affected_share, free):
        return ""
    return (
        f". Even one slow shard ({show(round(waiting * affected_share), 'requests')} waiting) blocks requests to "
        "all other shards"
    )


def _occupancy_if_slow(calls: list[Call], count: int, analyses: Analyses) -> Occupancy:
    """Return how the caller's workers are used if these calls hang, as `archlint impact --slow` computes it."""
    times = ((call, time_waited(call, analyses.retries)) for call in calls)
    waiting = {call: time.value for call, time in times if isinstance(time, Known)}
    service = calls[0].caller
    assert isinstance(service, Service)
    return occupancy_if_hanging(Demand.healthy(service, count, analyses.load), waiting)


def _describe_waiting(call: Call, usage: Occupancy, waiting: float, calculation: str) -> str:
    """Return a clause that says how many requests wait, and how they tie up the caller's workers."""
    available = usage.slots or 0.0
    workers = f"{show_all(available, 'workers')} in '{call.caller.label}'"
    text = f"{show(waiting, 'requests')} wait for it"
    if exceeds(waiting, available):
        return f"{text} ({calculation}) and tie up {workers}"
    if exceeds(waiting + usage.other, available):
        return (
            f"{text} ({calculation}). Other work needs {show(usage.other, 'workers')}, so together they "
            f"tie up {workers}"
        )
    pool = usage.pools[0]
    return (
        f"calls to it need {show(pool.demand, 'connections')} ({calculation}), but the pools have only "
        f"{show(pool.size)}. Requests waiting for a connection then tie up {workers}"
    )


def _slow_call_remedy(calls: list[Call], clears: Iterable[Clear], analyses: Analyses, *, hurts_others: bool) -> Remedy:
    """Return the advice for the first of the calls to one target: a bulkhead, a shorter wait or a circuit breaker."""
    call = calls[0]
    # The finding assumes the most instances at peak, but the advice must also work with the fewest.
    count = fewest_at_peak(call.caller, analyses)
    usage = _occupancy_if_slow(calls, count, analyses)
    breaker = (
        f"Add a circuit breaker for {name_targets(call)} that trips when half the calls time out ("
        + quoted_edit("circuit_breaker: {error_rate: 50%}", call)
        + ")"
    )
    # A bulkhead helps only if other requests can use the workers that it leaves free.
    bulkhead = limit_waiting(call, _max_bulkhead_size(usage, count), analyses) if hurts_others else ""
    timeout = _advise_timeout(call, clears, analyses)
    if call.spec.timeout == NONE:
        # A breaker counts calls that have ended, so it does not help calls that hang.
        timeout = timeout or timeout_advice(analyses).first_timeout(call)
        return either(joined(". ", filter(None, (timeout, bulkhead))))
    options = [_advise_short_wait(usage), bulkhead, timeout, breaker]
    return either(*[option for option in options if option][:2])


def _advise_short_wait(usage: Occupancy) -> Remedy:
    """Return advice to set an `acquire_timeout` on a full pool, or "" if no timeout frees enough workers."""
    if not usage.pools or not usage.pools[0].rate:
        return ""
    pool = usage.pools[0]
    free = (usage.slots or 0.0) - usage.other - pool.size
    workers_that_may_wait = FEW * free
    wait = min(_LONGEST_POOL_WAIT, workers_that_may_wait / pool.rate)
    if wait < _SHORTEST_POOL_WAIT:
        return ""
    size = stated(pool.call.spec, "pool.size")
    text = round_down(wait, "s").text
    return (
        "Set a short timeout for acquiring a connection ("
        + quoted_edit(f"pool: {{size: {size}, acquire_timeout: {text}}}", pool.call)
        + ")"
    )


def _advise_timeout(call: Call, clears: Iterable[Clear], analyses: Analyses) -> Remedy:
    """Return advice to shorten the timeout, or "" if a short enough one may cut off healthy responses."""
    longest = next((clear.value for clear in clears if clear.field.endswith("timeout")), None)
    if not isinstance(longest, float):
        return ""
    short_enough = round_down(longest, "s").value
    advice = timeout_advice(analyses)
    seconds = advice.timeout_for(call, short_enough)
    if seconds > short_enough or seconds < advice.safe_timeout(call):
        return ""
    value = edit(call.timeout_field, at_most(seconds, "s").text, call)
    return f"Set `{call.timeout_field}` to " + value + advice.caveat([call])


def _wide_bulkhead_findings(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if the call's bulkhead is below the worker count, but leaves too few for other work."""
    count = analyses.capacity.most_at_peak(call.caller)
    if not isinstance(count, Known) or not fills_its_bulkhead(call, analyses.capacity):
        return
    usage = _occupancy_if_slow([call], count.value, analyses)
    workers = usage.slots or 0.0
    if (
        not usage.is_full
        or _lacks_workers_anyway(call, workers, analyses)
        or not _other_requests_share_workers(call, [call], analyses)
    ):
        return
    yield Finding(
        at=call,
        field="bulkhead.max_concurrent",
        severity=INFO if may_be_late(call.caller, analyses) else WARNING,
        summary=_summarise(name_targets(call), call.caller),
        traits=(Trait.MARGIN,),
        message=(
            f"If {name_targets(call)} is slow, its bulkhead still lets {show(usage.waiting, 'requests')} wait for it. "
            f"Other work needs another {show(usage.other, 'workers')}, but '{call.caller.label}' has only "
            f"{show(workers)} in total"
        ),
        exposure=quotient(usage.needed, workers),
        evidence=(
            Evidence("requests waiting", usage.waiting),
            Evidence("slots of other work", usage.other),
            Evidence("slots", workers),
        ),
        formula=FORMULA,
        remedy=_slow_call_remedy([call], (), analyses, hurts_others=True),
    )


def _max_bulkhead_size(usage: Occupancy, count: int) -> int:
    """Return the most workers per instance that the call may hold while leaving enough for other work."""
    workers = usage.slots or 0.0
    all_but_one = math.ceil(workers / count) - 1
    spare = math.floor((workers - usage.other) / count + 1e-9)
    return max(0, min(all_but_one, spare))


def _calls_to_same_target(call: Call, analyses: Analyses) -> list[Call]:
    """Return the caller's calls that wait for the same target, sorted by waiting requests, the most first.

    Calls are left out if that number is unknown or infinite, or if a bulkhead or deadline already limits it.
    """
    waiting_by_call: list[tuple[float, Call]] = []
    for other in calls_to_same_targets(call):
        if other is not call and not (other.targets and holds_a_slot(other)):
            continue
        waiting = requests_waiting([other], analyses.load, analyses.retries, at_least=True)
        if not isinstance(waiting, Known):
            continue
        if waiting.value < math.inf and not is_held_apart(other, analyses.capacity, analyses.retries):
            waiting_by_call.append((waiting.value, other))
    return [other for _, other in sorted(waiting_by_call, key=lambda pair: -pair[0])]


def _lacks_workers_anyway(call: Call, available: float, analyses: Analyses) -> bool:
    """Return whether the caller has too few workers even if nothing is slow. LAW020 reports that."""
    load = analyses.load.requests(call.caller)
    time = stated(call.caller.spec, "capacity.service_time")
    return isinstance(load, Known) and time is not None and exceeds(load.value * time, available)


def _other_requests_share_workers(call: Call, same_target_calls: list[Call], analyses: Analyses) -> bool:
    """Return whether requests that could succeed without the target use the same workers."""
    requests = analyses.load.requests(call.caller)
    has_alternate = call.is_required and {step.use for step in call.fallback_steps} == {"alternate"}
    if not (call.is_hard or has_alternate):
        return True  # even the requests that make the call can do without it
    if not isinstance(requests, Known):
        # Without rates, assume so if each call is made by only a share or some kinds of the requests.
        return all(other.share() < 1 or restriction_of(other) for other in same_target_calls)
    # Estimate the rate of requests that need the target. Calls for the same kind of request count only once.
    rate_by_request_kind: dict[object, float] = {}
    for other in same_target_calls:
        rate = analyses.load.of_call(other)
        kind = restriction_of(other)
        if isinstance(rate, Known):
            rate_by_request_kind[kind] = max(requests_making(other, rate.value), rate_by_request_kind.get(kind, 0.0))
    return exceeds(requests.value, sum(rate_by_request_kind.values()))


def _bulkhead_and_timeout_clears(
    call: Call, rate: float, count: int, usage: Occupancy, analyses: Analyses
) -> Iterator[Clear]:
    """Yield a bulkhead and a timeout that each leave enough workers free and cut off no healthy call."""
    max_waiting = (stated(call.spec, "bulkhead.max_waiting") or 0) if is_stated(call.spec.bulkhead) else 0
    times = (slowest_healthy(analyses.latencies.as_promised.quantiles(target)) for target in call.targets)
    bulkhead_size = _max_bulkhead_size(usage, count) - int(max_waiting)
    healthy_latency = max(times, default=0.0)
    if bulkhead_size * count > rate * healthy_latency and call.spec.bulkhead != "none":
        yield Clear("bulkhead.max_concurrent", bulkhead_size, str(bulkhead_size), WARNING)

    attempts = tries_of_slow(call)
    pauses = waits(call)
    has_plain_timeout = call.has_timeout and try_limit(call) == Known(call.timeout)
    if not has_plain_timeout or not isinstance(attempts, Known):
        return
    backoff = pauses.value if attempts.value > 1 and isinstance(pauses, Known) else 0.0
    available = min([(usage.slots or 0.0) - usage.other, *(pool.size for pool in usage.pools)])
    # By Little's law, a request may wait `available / rate` in total. Its calls and their attempts share that time.
    time_per_call = available / rate / rounds(call)
    longest_timeout = (time_per_call - backoff) / attempts.value
    if longest_timeout > healthy_latency and all(
        _ends_within(target, longest_timeout, analyses) for target in call.targets
    ):
        limit = at_most(longest_timeout, "s")
        yield Clear(call.timeout_field, limit.value, limit.text, WARNING)


def _ends_within(target: Component, seconds: float, analyses: Analyses) -> bool:
    """Return whether the target has no queued or waiting work left when a caller gives up after `seconds`."""
    if not isinstance(target, Service):
        return True
    wait_in_queue = queue_wait(target, rate_of_one(target), Unknown("capacity"))
    # A queue wait that is unknown counts as short enough.
    leaves_queue_in_time = isinstance(wait_in_queue, Unknown) or wait_in_queue.value <= seconds
    return leaves_queue_in_time and not any(work.over(seconds) for work in analyses.slow_work.of(target))
