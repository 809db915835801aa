"""Compares how long an idempotency key is kept with how long its write or message can come again."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator
from itertools import filterfalse

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.duplicates.causes import Timer
from archlint.analysis.duplicates.resending import restart_of
from archlint.analysis.duplicates.resent_requests import repeated_runs, resent_requests
from archlint.analysis.duplicates.timers import start_spread, timer_in_each_instance
from archlint.analysis.formulas.graph import postorder
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.instances import scheduler_locks
from archlint.analysis.load.topics.lag import seconds_of_allowed_lag
from archlint.analysis.primitives.deliveries import deliveries_of, lease_of, usual
from archlint.analysis.primitives.effects import effects_of_message, stays_in_a_store
from archlint.analysis.primitives.guards import is_guarded
from archlint.analysis.primitives.idempotency import has_key, idempotency_of, skips_resent_messages
from archlint.analysis.primitives.message_ids import is_deduplicated
from archlint.analysis.primitives.messages import least_redelivery, time_until_redrive
from archlint.analysis.primitives.unsafe_writes import consumes_of
from archlint.analysis.requests.kinds import consumes_causing, may_cause, may_follow_a_message
from archlint.analysis.technology import behaves, known_technology
from archlint.analysis.timing.library_defaults import retry_schedule
from archlint.analysis.timing.retries import key_of, redelivery
from archlint.analysis.timing.retry_policy import longest_waits
from archlint.analysis.values import Unknown
from archlint.manifest.units import format_duration
from archlint.system.elements import NONE, Call, Caller, Consume, External, Flow, Publish, given, present, stated
lazy from archlint.analysis.timing.backoff import RetrySchedule
lazy from archlint.knowledge.technology import Limit, Technology

_KEY_LIFETIME = "idempotency_key_lifetime"
"""The id of the limit by which the file of a provider says how long it keeps a key."""
_DUPLICATE_WINDOW = "duplicate_window"
"""The same for a broker and a deduplication ID."""

Keyed = Call | Consume | Publish


class KeyWindow(Struct, frozen=True):
    """A key is kept for so many `seconds`: by the `limit` of a provider, or as the manifest declares.

    `default` names the default that the time is, if it is neither.
    """

    seconds: float
    limit: Limit | None = None
    default: str = ""


class RepeatWindow(Struct, frozen=True):
    """The `seconds` from the first arrival to the last. They are a lower bound where fields are `missing`.

    `flow` is the flow whose sender repeats for that long, if nothing repeats for longer.
    `default` names the default retries that do, and `queue` the consumer of a fallback that waits so long.
    """

    seconds: float
    missing: tuple[str, ...] = ()
    flow: Flow | None = None
    default: str = ""
    queue: Consume | None = None


def ttl_field(item: Keyed) -> str:
    return "dedupe.ttl" if isinstance(item, Consume) else "idempotency.ttl"


def key_window(item: Keyed) -> KeyWindow | None:
    """Return the shorter of the `ttl` and the provider's key lifetime, or None if neither is known."""
    if isinstance(item, Publish):
        return _window_of_broker(item)
    ttl = stated(idempotency_of(item) if isinstance(item, Call) else item.spec.dedupe, "ttl")
    windows = [KeyWindow(float(ttl))] if isinstance(ttl, int | float) else []
    if isinstance(item, Call) and has_key(item) and (limit := window_of_provider(item)):
        windows.insert(0, KeyWindow(limit.amount, limit))  # it wins a tie, since no `ttl` can raise it
    return min(windows, key=lambda window: window.seconds, default=None)


def _window_of_broker(publish: Publish) -> KeyWindow | None:
    """Return how long the broker keeps a deduplication ID: as declared, within a hard limit; else by its default."""
    if publish.topic is None or not is_deduplicated(publish):
        return None
    technology = known_technology(publish.topic.broker)
    limit = None if technology is None else next(iter(technology.limits_named(_DUPLICATE_WINDOW)), None)
    ttl = present(stated(publish.spec, "idempotency.ttl"))
    if limit is not None and limit.kind == "hard" and (ttl is None or ttl >= limit.amount):
        return KeyWindow(limit.amount, limit)
    if ttl is None and limit is not None:
        return KeyWindow(
            limit.amount, default=f"the broker's default deduplication window ({format_duration(limit.amount)})"
        )
    return None if ttl is None else KeyWindow(float(ttl))


def window_of_provider(call: Call) -> Limit | None:
    """Return the shortest documented time for which a provider that the call goes to keeps a key."""
    return key_lifetime(known_technology(target) for target in call.targets if isinstance(target, External))


def key_lifetime(providers: Iterable[Technology | None]) -> Limit | None:
    """Return the shortest documented time for which one of these providers keeps a key, or None."""
    limits = (limit for provider in filter(None, providers) for limit in provider.limits_named(_KEY_LIFETIME))
    return min(limits, key=lambda limit: limit.amount, default=None)


def repeat_window(item: Keyed, analyses: Analyses) -> RepeatWindow:
    """Return the time over which a write can be sent again, or a message published or delivered again."""
    if isinstance(item, Publish):
        windows = [RepeatWindow(0.0), *_windows_of_publish(item, analyses)]
    else:
        windows = [_own_window(item, analyses), *_outside_windows(item)]
    windows += _windows_of_runs(item)
    for schedule in retry_schedules(item, analyses):
        redrive = 0.0 if schedule.consume is None else time_until_redrive(schedule.consume, analyses.measures)
        # It wins a tie, so that its default is named.
        windows.insert(0, RepeatWindow(schedule.seconds + redrive, default=schedule.assumes))
    missing = tuple(dict.fromkeys(field for window in windows for field in window.missing))
    return replace(max(windows, key=lambda window: window.seconds), missing=missing)


def retry_schedules(item: Keyed, analyses: Analyses) -> Iterator[RetrySchedule]:
    """Yield the retries of job libraries and brokers that bring the item's key or ID again."""
    if isinstance(item, Consume):
        yield from _timed_schedules(item.consumer, [item], 0.0, analyses)
    elif isinstance(item, Publish):
        if not is_guarded(item):
            yield from _timed_schedules(item.publisher, consumes_causing(item), 0.0, analyses)
    else:
        for call in postorder([item], _calls_with_same_key):
            worker = call.caller
            # The technology of a workflow engine also names its server, which doesn't retry writes to its own store.
            is_server = not worker.consumes and behaves(worker, "is-a-workflow-engine") and stays_in_a_store(call)
            if not is_server:
                seconds = analyses.retries.least_horizon(call)
                yield from _timed_schedules(worker, consumes_causing(call), seconds, analyses)


def _timed_schedules(
    worker: Caller, consumes: list[Consume], call_seconds: float, analyses: Analyses
) -> Iterator[RetrySchedule]:
    """Yield the worker's schedules for these messages, in which each attempt uses up the call's time and the lease."""
    if not worker.consumes and (schedule := retry_schedule(worker, consume=None, deliveries=None)):
        yield schedule._replace(attempt_seconds=call_seconds)
    for consume in consumes:
        if schedule := retry_schedule(worker, consume, deliveries_of(consume)):
            lease = lease_of(consume) or usual(consume, "lease", analyses.measures) or 0.0
            yield schedule._replace(attempt_seconds=call_seconds + lease)


def _windows_of_publish(publish: Publish, analyses: Analyses) -> Iterator[RepeatWindow]:
    """Yield the times over which the request, run or message that causes the publish comes again."""
    if is_guarded(publish):
        return
    publisher = publish.publisher
    yield from (_window_of_resends(request.flow) for request in resent_requests(publish))
    yield from _windows_of_restarts([publisher])
    yield from (RepeatWindow(analyses.retries.least_key_horizon(call)) for call in publisher.incoming_calls)
    if not may_follow_a_message(publish):
        return
    for consume in consumes_causing(publish):
        yield _own_window(consume, analyses)


def _outside_windows(item: Call | Consume) -> Iterator[RepeatWindow]:
    """Yield the times over which a flow's sender, a restarted job or timers repeat."""
    if isinstance(item, Consume):
        yield from (_window_of_resends(request.flow) for request in resent_requests(item))
        yield from _windows_of_restarts(_publishers(item))
        return
    for call in postorder([item], _calls_with_same_key):
        yield from (_window_of_resends(request.flow) for request in resent_requests(call))
    yield from _windows_of_restarts([item.caller])
    yield from _windows_of_fallback_queues(item)
    # With saved IDs, a message that is published again does not get to the call.
    for consume in filterfalse(skips_resent_messages, consumes_causing(item)):
        yield from _windows_of_restarts(_publishers(consume))
    if timer_in_each_instance(item):
        yield RepeatWindow(start_spread(item))


def _windows_of_runs(item: Keyed) -> Iterator[RepeatWindow]:
    """Yield how far apart the runs of a job or timer, however far upstream, can be that bring the same key."""
    for run in repeated_runs(item):
        if not isinstance(run, Timer):
            yield from _windows_of_restarts([run.job])
        elif not scheduler_locks(given(run.handover).send.owner):
            yield RepeatWindow(start_spread(given(run.handover).send))


def _windows_of_fallback_queues(call: Call) -> Iterator[RepeatWindow]:
    """Yield how long a write that may have been done waits in the queue of a fallback, until it is sent again."""
    for queue in call.fallbacks:
        for consume in consumes_of(queue):
            lag = consume.spec.peak_lag or seconds_of_allowed_lag(consume)
            if lag and any(write.targets == call.targets for write in effects_of_message(consume)):
                yield RepeatWindow(float(lag), queue=consume)


def _publishers(consume: Consume) -> list[Caller]:
    return [publish.publisher for publish in consume.topic.publishers] if consume.topic else []


def _windows_of_restarts(callers: list[Caller]) -> Iterator[RepeatWindow]:
    """Yield the longest run of each job that starts again: its first write is that old when it is repeated."""
    for job in filter(restart_of, callers):
        yield RepeatWindow(stated(job.spec, "duration_max") or 0.0)


def _calls_with_same_key(call: Call) -> list[Call]:
    """Return the calls that bring this call's key to its caller."""
    key = key_of(call)
    outer_calls = (outer for outer in call.caller.incoming_calls if key is not None and key_of(outer) == key)
    return [outer for outer in outer_calls if may_cause(outer, call)]


def _window_of_resends(flow: Flow) -> RepeatWindow:
    """Return the declared time between the first and last attempt of the flow's sender."""
    policy = given(present(flow.spec.retries))
    if policy.base is None:
        retries_at_once = policy.backoff == NONE
        return RepeatWindow(0.0, missing=() if retries_at_once else ("flows.*.retries.base",))
    # A policy that doesn't set `attempts` retries at least once.
    attempts = math.inf if policy.attempts == "unlimited" else float(policy.attempts or 2)
    seconds = longest_waits(attempts, policy.backoff or "fixed", policy.base, policy.max, policy.jitter)
    return RepeatWindow(seconds, flow=flow)


def _own_window(item: Call | Consume, analyses: Analyses) -> RepeatWindow:
    """Return for how long retries can repeat a call, or redeliveries a message.

    If fields are missing, return the lower bound that the declared ones give, with the names of the missing ones.
    """
    if isinstance(item, Consume):
        full_window = redelivery(item)
        lower_bound = least_redelivery(item, analyses.measures)
    else:
        full_window = analyses.retries.key_horizon(item)
        # The message that causes the call may be redelivered, and the last delivery then retries the call too.
        redeliveries = (least_redelivery(consume, analyses.measures) for consume in consumes_causing(item))
        retry_time = analyses.retries.least_horizon(item) + max(redeliveries, default=0.0)
        lower_bound = max(analyses.retries.least_key_horizon(item), retry_time)
    if isinstance(full_window, Unknown):
        return RepeatWindow(lower_bound, full_window.fields)
    return RepeatWindow(lower_bound if exceeds(lower_bound, full_window.value) else full_window.value)
