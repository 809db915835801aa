"""Computes how long a request or a batch of messages can wait for its calls if their targets are slow.

Calls run in sequence unless `stage` says otherwise, and `per_request` repeats them: their time limits add up.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import combinations, islice
from typing import NamedTuple

from msgspec import Struct

from archlint.analysis.formulas.graph import Graph, postorder, strongly_connected_components
from archlint.analysis.formulas.thresholds import TOLERANCE, exceeds
from archlint.analysis.memo import once
from archlint.analysis.requests.kinds import calls_of_message, in_sequence, made_together, may_cause, stages
from archlint.analysis.requests.units import causes_of, restriction_of
from archlint.analysis.timing.retries import Retries
from archlint.analysis.timing.retry_policy import (
    attempts,
    has_deadline,
    limit_on_call,
    longest_try,
    request_limit_on,
    retries_timeouts,
    try_limit,
    waits,
)
from archlint.analysis.timing.usual_times import Batch, usual_time
from archlint.analysis.values import Derived, Known, Unknown, combine
from archlint.system.elements import Call, Caller, Component, Consume, Service, stated
from archlint.system.implied_calls import to_broker, to_fallbacks
lazy from archlint.analysis.formulas.tail import NAMES, LatencyTerm, leaves, quantiles_of

ONE_TRY: Known[float] = Known(1.0, "derived")
"""The attempts of a call that is not retried after a timeout."""


CANDIDATES = 12
"""The slowest pair of targets is searched among this many targets with the longest waits."""


@once
def tries_of_slow(call: Call) -> Derived[float]:
    """Return the attempts of a call whose target answers too late: 1 if timeouts are not retried."""
    return attempts(call) if retries_timeouts(call) else ONE_TRY


@once
def time_held(call: Call, retries: Retries) -> Derived[float]:
    """Return the seconds for which a slow target holds one call: attempts x time limit + waits, within its caps.

    The time is infinite if nothing ends the call.
    """
    attempt_count = tries_of_slow(call)
    if attempt_count is ONE_TRY:
        uncapped = longest_try(call)
    else:
        uncapped = combine(
            lambda count, per_attempt, pauses: count * per_attempt + pauses,
            attempt_count,
            longest_try(call),
            waits(call),
        )
    cap = retries.cap(call)
    if isinstance(uncapped, Unknown) or isinstance(cap, Unknown):
        return uncapped
    return Known(min(uncapped.value, cap.value), "derived")


def _least_time_held(call: Call, retries: Retries) -> Derived[float]:
    """Return `time_held` or, if the waits between the attempts aren't set, the time of the attempts alone."""
    full_time = time_held(call, retries)
    if isinstance(full_time, Known):
        return full_time
    attempt_count = tries_of_slow(call)
    per_attempt = longest_try(call)
    cap = retries.cap(call)
    if isinstance(attempt_count, Unknown) or isinstance(per_attempt, Unknown):
        return full_time
    return Known(
        min(attempt_count.value * per_attempt.value, cap.value if isinstance(cap, Known) else math.inf), "derived"
    )


def rounds(call: Call) -> int:
    """Return how many times in sequence a request makes the call: `per_request` / `parallel`, rounded up."""
    return max(1, math.ceil(float(call.spec.per_request) / max(1, int(call.spec.parallel)) - 1e-9))


@once
def time_waited(call: Call, retries: Retries) -> Derived[float]:
    """Return the seconds that a request which makes the call waits for a slow target, with all repeats.

    The wait ends with the request. It is infinite if nothing ends the call itself.
    """
    total = _time_of_rounds(call, retries)
    if isinstance(total, Unknown) or total.value == math.inf or not call.follows_request:
        return total
    return Known(min(total.value, request_limit_on(call)), "derived")


@once
def _time_of_rounds(call: Call, retries: Retries) -> Derived[float]:
    """Return the seconds that all repeats of a call to a slow target would take, if the request lasted that long."""
    per_round = _least_time_held(call, retries)
    repeated = rounds(call)
    if repeated == 1 or isinstance(per_round, Unknown):
        return per_round
    total = per_round.value * repeated
    deadline = retries.deadline_of(call) if has_deadline(call) else None
    return Known(min(total, deadline.value) if isinstance(deadline, Known) else total, "derived")


class SlowTargets(Struct, frozen=True):
    """The longest that a request waits if some targets are slow together, and the longest call to each target."""

    seconds: float
    calls: tuple[Call, ...]


def if_slow(waited: Sequence[tuple[Call, float]]) -> Iterator[SlowTargets]:
    """Yield a request's longest wait if one, two, and all of its targets are slow.

    `waited` has the calls that one request makes, with the seconds that it waits for each.
    """
    ranked = _waits_by_target(waited)
    slowest_few = ranked[:CANDIDATES]
    for slow_count in (1, 2):
        if slow_count > len(ranked):
            return
        cases = []
        for slow_targets in combinations(slowest_few, slow_count):
            waits_of_case = [wait for target_waits in slow_targets for wait in target_waits]
            cases.append(waits_of_case)
        yield _slow_targets_of(max(cases, key=_total_wait))
    if len(ranked) > 2:
        all_waits = [wait for target_waits in ranked for wait in target_waits]
        yield _slow_targets_of(all_waits)


def _waits_by_target(waited: Iterable[tuple[Call, float]]) -> list[list[tuple[Call, float]]]:
    """Return the calls and waits of each target, the longest total first."""
    by_target: dict[object, list[tuple[Call, float]]] = {}
    for call, seconds in waited:
        by_target.setdefault(call.targets or call.name, []).append((call, seconds))
    return sorted(by_target.values(), key=_total_wait, reverse=True)


@once  # each caller of a service asks for the same calls
def _if_each_is_slow(calls: tuple[Call, ...], waits: tuple[float, ...]) -> list[SlowTargets]:
    """Return a request's wait for each target if only that target is slow, the longest first."""
    return list(map(_slow_targets_of, _waits_by_target(zip(calls, waits, strict=True))))


def _total_wait(waited: Iterable[tuple[Call, float]]) -> float:
    return in_sequence(dict(waited))


def _slow_targets_of(waited: list[tuple[Call, float]]) -> SlowTargets:
    """Return the total wait for these calls, with the longest call to each target."""
    longest: dict[object, Call] = {}
    for call, _ in sorted(waited, key=lambda pair: -pair[1]):
        longest.setdefault(call.targets or call.name, call)
    return SlowTargets(_total_wait(waited), tuple(longest.values()))


def waited_for(calls: Iterable[Call], retries: Retries) -> tuple[list[tuple[Call, float]], list[str]]:
    """Return the calls that a request waits for with the longest time of each, and the fields that are missing."""
    timed_calls = list[tuple[Call, float]]()
    missing = list[str]()
    for call in calls:
        if not call.follows_request:
            continue
        seconds = _time_of_rounds(call, retries)
        if isinstance(seconds, Unknown):
            missing.extend(seconds.fields)
        else:
            timed_calls.append((call, seconds.value))
            # Without the backoff between attempts, that time is only a lower bound.
            if retries_timeouts(call) and isinstance(pauses := waits(call), Unknown):
                missing.extend(pauses.fields)
    return timed_calls, missing


def longest_batch(consume: Consume, batch: Batch, retries: Retries) -> SlowTargets:
    """Return the longest that a batch of messages waits for its calls, if all their targets are slow."""
    waited, _ = waited_for(filter(_is_awaited, calls_of_message(consume)), retries)
    slow = _wait_of_batch(dict(waited), batch)
    # The consumer's own timeout ends each message, however many calls that makes.
    limit_per_message = _limit_on_work(call for call, _ in waited)
    return SlowTargets(min(slow.seconds, batch.rounds * limit_per_message), slow.calls)


def usual_batch(calls: Iterable[Call], batch: Batch) -> SlowTargets:
    """Return how long a batch waits for the calls that its messages make, at their targets' declared latency."""
    waited = {}
    for call in filter(_is_awaited, calls):
        latency = None if call.target is None else usual_time(call.target)
        if latency:
            waited[call] = rounds(call) * min(latency, call.timeout or math.inf)
    return _wait_of_batch(waited, batch)


def _is_awaited(call: Call) -> bool:
    return call.follows_request and bool(call.spec.share and call.spec.per_request)


def _wait_of_batch(per_message: Mapping[Call, float], batch: Batch) -> SlowTargets:
    """Return the wait of a batch, from the seconds for which each call holds a message that makes it."""
    totals = {call: seconds * _rounds_with_call(call, batch) for call, seconds in per_message.items()}
    cases = (_slow_targets_of([(call, totals[call]) for call in calls]) for calls in made_together(totals))
    return max(cases, key=lambda case: case.seconds, default=SlowTargets(0.0, ()))


def _rounds_with_call(call: Call, batch: Batch) -> int:
    """Return how many of a batch's messages make the call one after another."""
    share_of_messages = float(call.spec.share) * min(1.0, float(call.spec.per_request))
    return max(1, math.ceil(batch.size * share_of_messages / batch.at_once - TOLERANCE))


class TooLong(Struct, frozen=True):
    """Slow targets that together take longer than a limit. `steps` and `calls` are as in `Work`."""

    slow: SlowTargets
    steps: tuple[SlowTargets, ...]
    calls: tuple[Call, ...] = ()

    @property
    def seconds(self) -> float:
        return self.slow.seconds


class Work(Struct, frozen=True):
    """How long one kind of request keeps a service at work.

    `steps` are for one, two and all targets slow. `calls` are all that the request waits for, and `waits` has the
    longest wait for each. `endless` are the further calls that nothing ends, which no step counts.
    """

    steps: tuple[SlowTargets, ...]
    missing: tuple[str, ...]
    calls: tuple[Call, ...] = ()
    waits: tuple[float, ...] = ()
    endless: tuple[Call, ...] = ()

    @property
    def all_calls(self) -> tuple[Call, ...]:
        return self.calls + self.endless

    def over(self, limit: float) -> TooLong | None:
        """Return the fewest slow targets that take longer than the limit, or None if even all of them do not."""
        for slow_targets in self.steps:  # one, two, then all targets slow
            if exceeds(slow_targets.seconds, limit):
                return TooLong(slow_targets, self.steps, self.calls)
        return None

    def each_over(self, limit: float) -> Iterator[TooLong]:
        """Yield the fewest slow targets that exceed the limit, then each other target that exceeds it alone."""
        worst = self.over(limit)
        if worst is None:
            return
        yield worst
        # These are sorted by wait. The first is skipped, because `worst` already covers the slowest target.
        for slow in islice(_if_each_is_slow(self.calls, self.waits), 1, None):
            if not exceeds(slow.seconds, limit):
                return
            # The caller's own timeout has already capped the worst case.
            yield TooLong(SlowTargets(min(slow.seconds, worst.seconds), slow.calls), self.steps, self.calls)


class SlowWork:
    """How long services can stay at work after their callers have given up. Computed once for all callers."""

    def __init__(self, retries: Retries) -> None:
        self._retries = retries
        self._calls_without_deadline: dict[Caller, tuple[Call, ...]] = {}
        self._flow_specific_callers: set[Caller] = set()
        self._work_by_calls: dict[tuple[Call, ...], tuple[Work, ...]] = {}

    def of(self, caller: Caller, outer: Call | None = None) -> tuple[Work, ...]:
        """Return how long each kind of request can keep `caller` busy after its client has given up.

        `outer` is an incoming call. If it is given, only the calls that it may cause count. Results are cached.
        """
        if caller not in self._calls_without_deadline:
            # A call with a propagated deadline ends when the client gives up.
            lasting = [call for call in caller.calls if call.follows_request and call.spec.deadline != "propagated"]
            broker_calls = filter(None, map(to_broker, caller.publishes))
            self._calls_without_deadline[caller] = (*lasting, *broker_calls)
            if any(restriction_of(call) for call in self._calls_without_deadline[caller]):
                self._flow_specific_callers.add(caller)
        possible_calls = self._calls_without_deadline[caller]
        if outer is not None and caller in self._flow_specific_callers:
            possible_calls = tuple(call for call in possible_calls if may_cause(outer, call))
        if possible_calls not in self._work_by_calls:
            self._work_by_calls[possible_calls] = tuple(
                self.with_calls(calls, _limit_on_work(calls)) for calls in made_together(possible_calls)
            )
        return self._work_by_calls[possible_calls]

    def with_calls(self, calls: list[Call], limit: float) -> Work:
        """Return how long a request with these calls lasts if targets are slow, capped at `limit` seconds."""
        timed_calls, missing = waited_for(calls, self._retries)
        finite = [(call, seconds) for call, seconds in timed_calls if seconds < math.inf]
        waited = [*finite, *_fallback_waits(finite, self._retries)]
        steps = tuple(SlowTargets(min(step.seconds, limit), step.calls) for step in if_slow(waited))
        endless = tuple(call for call, seconds in timed_calls if seconds == math.inf)
        return Work(
            steps, tuple(missing), tuple(call for call, _ in waited), tuple(wait for _, wait in waited), endless
        )


def _limit_on_work(calls: Iterable[Call]) -> float:
    """Return the time limit of the request or job that makes all of these calls."""
    return max(map(limit_on_call, calls), default=math.inf)


def _fallback_waits(waited: list[tuple[Call, float]], retries: Retries) -> Iterator[tuple[Call, float]]:
    """Yield the calls to fallbacks that follow these calls, with the seconds that each adds."""
    seconds = dict(waited)
    # Within a stage, only the fallbacks of the longest call are certain to add to the time.
    for stage in stages(seconds):
        longest_call = max(stage, key=seconds.__getitem__)
        if longest_call.fallbacks:
            fallback_waits, _ = waited_for(to_fallbacks(longest_call), retries)
            yield from fallback_waits


class Wait(NamedTuple):
    """The mean seconds that a request waits for calls, and the seconds if the call `slowest` is slow.

    `in_others` is the part of `slow` that the other calls take.
    """

    usual: float = 0.0
    slow: float = 0.0
    slowest: Call | None = None
    in_others: float = 0.0


def wait_of_message(consume: Consume) -> Wait:
    """Return how long a message waits for its calls, and for those of targets that declare no latency.

    Means add up, but percentiles don't. So a slow message has one slow call, and the others take their usual time.
    """
    calls = [call for call in calls_of_message(consume) if _is_awaited(call) and not call.operation]
    solved = _known_waits()

    def unsolved_calls_behind(call: Call) -> list[Call]:
        return [inner for target in call.targets for inner in _calls_behind(call, target) if inner not in solved]

    unsolved = postorder([call for call in calls if call not in solved], unsolved_calls_behind)
    edges = ((call, inner) for call in unsolved for inner in unsolved_calls_behind(call))
    for members in strongly_connected_components(Graph(unsolved, edges)):
        # Calls that cause each other don't count each other's time.
        solved.update({call: _wait_of_call(call, solved) for call in members})
    return _wait_of_calls(calls, solved)


@once
def _known_waits() -> dict[Call, Wait]:
    """Return the cache that `wait_of_message` fills."""
    return {}


def _calls_behind(call: Call, target: Component) -> list[Call]:
    """Return the calls that the target waits for before it responds, unless its latency accounts for them."""
    if not isinstance(target, Service) or (usual_time(target) is not None and _declares_p99(target)):
        return []
    return [inner for inner in target.calls if _is_awaited(inner) and _is_for_same_work(call, inner)]


def _declares_p99(target: Component) -> bool:
    return any(stated(target.spec, field) for field in ("latency.p99", "latency.p999", "measured.latency_p99"))


def _is_for_same_work(outer: Call, inner: Call) -> bool:
    """Return whether the `in` of the target's call `inner` includes the work that makes the call `outer`."""
    if not restriction_of(inner):
        return True
    origins_of_requests = causes_of(inner).possible.get(None, 0)
    return bool(origins_of_requests & causes_of(outer).origins) and may_cause(outer, inner)


def _wait_of_calls(calls: Iterable[Call], solved: Mapping[Call, Wait]) -> Wait:
    """Return the longest waits among the kinds of request that make these calls."""
    longest = Wait()
    for together in made_together(call for call in calls if call in solved):
        usual_times = {call: solved[call].usual for call in together}
        usual = in_sequence(usual_times)
        longest = longest._replace(usual=max(longest.usual, usual))
        for stage in stages(together):
            slowest = max(stage, key=lambda call: solved[call].slow)
            other_stages = usual - max(usual_times[call] for call in stage)
            if solved[slowest].slow and solved[slowest].slow + other_stages > longest.slow:
                longest = Wait(longest.usual, solved[slowest].slow + other_stages, slowest, other_stages)
    return longest


def _wait_of_call(call: Call, solved: Mapping[Call, Wait]) -> Wait:
    """Return the wait for a call with its `per_request` repeats. Of several targets, the fastest counts."""
    by_target = (_wait_for_target(call, target, solved) for target in call.targets)
    return min(by_target, key=lambda wait: wait.slow, default=Wait())


def _wait_for_target(call: Call, target: Component, solved: Mapping[Call, Wait]) -> Wait:
    limit = try_limit(call)
    timeout = limit.value if isinstance(limit, Known) else math.inf
    latency = quantiles_of(target).no_longer_than(timeout)
    behind = _wait_of_calls(_calls_behind(call, target), solved)
    usual = min(usual_time(target) or behind.usual, timeout)
    slow_behind = 0.0 if _declares_p99(target) else behind.slow
    slow = min(max(usual, latency.least(1.0), slow_behind), timeout)

    one_slow_round = slow + (rounds(call) - 1) * usual
    # Among many repeats, several are slow.
    repeats = LatencyTerm(latency, count=leaves(call), parallel=max(1, call.spec.parallel))
    mean_rounds = call.spec.share * call.spec.per_request / repeats.parallel
    return Wait(mean_rounds * usual, max(one_slow_round, repeats.least(NAMES["p999"])), call)
