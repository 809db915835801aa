"""Advises timeouts that fit each other: long enough for the target's latency, short enough for the callers.

Each timeout gets one value, whichever finding asks: `timeout_for` gives a shorter or first one, and `raised` a longer.
"""

from __future__ import annotations

import math
from collections import defaultdict, deque
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least, at_most, exceeds, round_durations, round_up
from archlint.analysis.memo import once
from archlint.analysis.requests.kinds import calls_to_same_targets, first_with_same_causes, in_sequence, may_cause
from archlint.analysis.requests.units import request_makes, restriction_of
from archlint.analysis.technology import MODEL_TIMEOUT, asks_a_model, may_have_limits
from archlint.analysis.timing.proxies import default_wait
from archlint.analysis.timing.retry_policy import (
    has_deadline,
    longest_try,
    request_limit,
    request_limit_on,
    total_wait,
    try_limit,
)
from archlint.analysis.timing.slow_targets import Work, rounds, tries_of_slow
from archlint.checks.fixes.alternatives import listed_changes, with_edits_of
from archlint.common.phrases import listed, listed_names
from archlint.fix import joined
from archlint.plugin import Call, Caller, Component, Fix, Known, Remedy, edit, stated
from archlint.system.implied_calls import is_way_in, ways_in
from archlint.system.naming import name_targets
lazy from archlint.analysis.limits.stated_limits import Bound

EXECUTION = "execution_time"
UPSTREAM = "upstream_wait"
"""The measures of how long a function may run, and of how long a gateway waits."""
_ENFORCED_KINDS = ("hard", "quota", "default")
"""The kinds of limit that cut requests off. A recommended one doesn't."""

_USUAL_TIMEOUT = 0.25
"""The shortest timeout to advise for a target with no declared latency, in seconds."""
_AMPLE_TIMEOUT = 1.0
"""The timeout that such a target keeps where the callers must wait longer anyway."""
_P99_PER_MEAN = -math.log(0.01)
"""If only a mean is declared, the latency is assumed to be exponential."""
_MARGIN = 1.5
"""A timeout at the p99 cuts off 1% of healthy responses. With an exponential tail, the p99.9 is 1.5 times the p99."""
_FIRST_TIMEOUT = 5.0
"""The timeout to advise for a call that has none, if nothing says how long its target takes."""
_SHORTEST_OF_MODEL = 10.0
"""The shortest timeout to advise for a language model with no declared latency."""
_FIRST_PAUSE = 0.05
_LONGEST_PAUSE = 1.0
BACKOFF = "retries: {backoff: exponential, base: 50ms, max: 1s, jitter: full}"
"""The advised policy for a call that retries without backoff. Advised timeouts leave time for these pauses."""
_SHARE_FOR_CALLS = 0.9
"""The rest of a caller's timeout is for the service's own work and for its response."""
_MIN_ATTEMPTS = 2
_MAX_ATTEMPTS = 10
_MOST_NAMED = 6
_MOST_LAYERS = 6
"""How many layers of calls below a call count. It also ends cycles."""
_MOST_RAISED_WITH_CYCLE = 100
"""After this many longer timeouts, advice stops following callers that form a cycle."""


class _TimeoutChanges(Struct, frozen=True):
    """Distinct changes for one sentence: the `first`, which it may name, and the `later` ones joined as one fix.

    All findings of a service share them, so none of them has to walk through the changes of all its calls.
    """

    first: tuple[Fix, ...]
    later: Fix
    count: int

    @classmethod
    def of(cls, changes: Iterable[Fix]) -> _TimeoutChanges:
        """Deduplicate the changes, keep the first few to name in a sentence, and merge the edits of the rest."""
        distinct = tuple(dict.fromkeys(changes))
        # Keep an extra one, because a sentence names it instead of saying "1 more".
        first = distinct[: _MOST_NAMED + 1]
        return cls(first, with_edits_of("", distinct[len(first) :]), len(distinct))


class _TimeoutPlan(Struct, frozen=True):
    """The timeout of each call of a request in seconds, and the most attempts that a call keeps."""

    timeouts: Mapping[Call, float]
    max_attempts: int


class NewTimeouts(Struct, frozen=True):
    """An instruction to change timeouts. It has a `caveat` if it cuts one whose target has no known latency."""

    instruction: Remedy
    caveat: str

    def explained(self, reason: str, if_too_short: str = "") -> Remedy:
        """Return the instruction with its reason, its caveat, and what to do if healthy calls don't fit."""
        advice = self.instruction + reason + self.caveat
        if self.caveat and if_too_short:
            # Keep this in one alternative, because the target's latency decides which case applies.
            advice += f". If they need longer, {if_too_short}"
        return advice


class TimeoutAdvice:
    """Writes instructions to change timeouts, each with no final period."""

    def __init__(self, analyses: Analyses) -> None:
        self._analyses = analyses
        self._needed: dict[tuple[Call, int], float] = {}
        self._totals: dict[tuple[tuple[Call, ...], int], float] = {}
        self._times_left: dict[Hashable, float] = {}
        self._service_plans: dict[tuple[Caller, int], dict[Hashable, float]] = {}
        self._wanted: dict[tuple[Call, int], float] = {}
        self._ample: dict[tuple[Call, int], float] = {}

    def timeout_for(self, call: Call, otherwise: float) -> float:
        """Return the one timeout that fits all requests which make the call, or `otherwise` if none needs a change."""
        return self._service_plan(call.caller, _MOST_LAYERS).get(call.path, otherwise)

    @once
    def raised(self, waiter: Call | Component, at_least_seconds: float) -> float:
        """Return the one longer timeout that covers all the work behind a call, a service or a network."""
        if isinstance(waiter, Call):
            return max(at_least_seconds, self._ample_timeout(waiter, _MOST_LAYERS))
        if isinstance(waiter, Caller):
            return max(at_least_seconds, self._ample_for_work(self._analyses.slow_work.of(waiter), _MOST_LAYERS))
        return max([at_least_seconds, *(self._ample_timeout(call, _MOST_LAYERS) for call in _calls_through(waiter))])

    def shortest(self, call: Call, layers: int = _MOST_LAYERS) -> float:
        """Return the shortest timeout that covers the latency of the call's targets, and the calls that they make."""
        if (call, layers) not in self._needed:
            needed = max(self._latency(call) or _least_for_model(call), self._time_for_inner_calls(call, layers))
            # A request that can do without the response may cut it off on purpose.
            self._needed[call, layers] = needed if call.is_hard else min(needed, _timeout_of(call))
        return self._needed[call, layers]

    def safe_timeout(self, call: Call) -> float:
        """Return the shortest timeout unlikely to cut off healthy responses, even if the latency is unknown."""
        return max(self.shortest(call), _USUAL_TIMEOUT if self._latency(call) else _AMPLE_TIMEOUT)

    @once  # every caller of a service needs the same result
    def shorten(self, calls: tuple[Call, ...], limit: float) -> NewTimeouts | None:
        """Return the changes that fit all attempts of the calls into the limit, or None if the targets need more."""
        plan = self._shared_plan_within(calls, limit)
        if plan is None:
            return None
        changes, caveat = self._changes_down_the_chain([plan, *self._plans_of_other_missing(calls)])
        return NewTimeouts(_set_sentence(changes), caveat) if changes.count else None

    def need_more_than(self, calls: tuple[Call, ...], limit: float) -> bool:
        """Return whether healthy calls, with a second attempt where they are retried, may not end within the limit."""
        return self._plan_within(calls, limit) is None

    def caveat(self, shortened: Iterable[Call]) -> str:
        """Return the text to append to an instruction that cuts these timeouts, or "" if all latencies are known."""
        return healthy_calls_must_fit([name_targets(call) for call in shortened if not self._has_latency(call)])

    def raise_outer(self, outer_calls: Sequence[Call], callee: Caller, wait: float) -> str:
        """Return the alternative to shorter timeouts: all callers up the chain give the callee `wait` seconds."""
        if math.isinf(wait):
            return ""
        timeouts = _longer_timeouts(tuple(outer_calls), callee, _with_own_work(wait), self)
        for waiter, seconds in timeouts.items():
            if isinstance(waiter, Component) and (instead := self.beyond_hard_limit(waiter, seconds)):
                return instead
        # No values: the right ones depend on a latency that only the team can measure.
        names = list(dict.fromkeys(f"for {_short_name(waiter)}" for waiter in timeouts))
        return f"raise `timeout` {listed(names, most=_MOST_NAMED)} instead" if names else ""

    def beyond_hard_limit(self, component: Component, seconds: float) -> str:
        """Return what to do if no setting lets a gateway or function wait this long, or "" if one may."""
        if not may_have_limits(component):
            return ""
        for measure in (EXECUTION, UPSTREAM):
            for bound in self._analyses.measures.limits_on(component, measure):
                if bound.limit.kind == "hard" and exceeds(seconds, bound.amount):
                    return f"move the work to a queue, because the '{component.label}' timeout can't go that high"
        return ""

    def fit(self, call: Call, limit: float) -> NewTimeouts | None:
        """Return changes that make a request with this call, or else the call alone, finish within `limit`.

        Return None if the targets need more time.
        """
        return self.shorten(self._made_with(call), limit) or self.shorten((call,), limit)

    def first_timeout(self, call: Call) -> Remedy:
        """Return the advice for a call without a timeout, as whole sentences."""
        lowest = self.shortest(call) or _USUAL_TIMEOUT
        # Step down from the wanted timeout until all attempts fit into the time that the callers allow.
        durations = round_durations(self._wanted_timeout(call, _MOST_LAYERS), down_to=lowest)
        room = _SHARE_FOR_CALLS * self._time_left(call)
        fitting = (seconds for seconds in durations if not exceeds(_total_time({call: seconds}, _MAX_ATTEMPTS), room))
        seconds = self.timeout_for(call, next(fitting, lowest))

        advice = "Set `timeout` to " + edit("timeout", at_least(seconds, "s").text, call)
        if not self._latency(call):
            advice += f". Raise it if healthy calls to {name_targets(call)} take longer"
        if of_callers := self.lengthen_callers(call, seconds):
            advice += ". " + of_callers + ", so callers wait long enough"
        return advice

    def lengthen(self, outer_calls: Sequence[Call], calls: tuple[Call, ...]) -> NewTimeouts | None:
        """Return changes that cut the inner `calls` to their minimum, and raise the outer timeouts to cover them."""
        needed, inner_changes, caveat = self._tightest(calls)
        longer = self._longer_waits(tuple(outer_calls), calls[0].caller, needed)
        if not longer.count:
            return None
        return NewTimeouts(_set_sentence(longer, inner_changes), caveat)

    def lengthen_request(self, call: Call) -> NewTimeouts | None:
        """Return changes that give a request with this call the time it needs; None for a platform's time limit."""
        if may_have_limits(call.caller) and lowest_enforced_limit(call.caller, EXECUTION, self._analyses):
            return None
        return self.lengthen(waits_above(call), self._made_with(call))

    @once
    def slowest(self, calls: tuple[Call, ...]) -> Call:
        """Return the call that needs the most time, which is the one with the highest minimum timeout."""
        return max(calls, key=self.shortest)

    def lengthen_callers(self, call: Call, timeout: float) -> Remedy:
        """Return the changes that let callers wait for the call with this timeout, or "" if they already do."""
        if not call.follows_request:
            return ""
        return self._wait_for(first_with_same_causes(call), _total_time({call: timeout}, _MIN_ATTEMPTS))

    @once  # every call of a service needs the same result
    def _wait_for(self, call: Call, total: float) -> Remedy:
        """Return the changes that let callers wait `total` seconds for the call, or "" if they already do."""
        outer_calls = [outer for outer in calls_that_wait_for(call) if exceeds(total, _timeout_of(outer))]
        if not outer_calls and not exceeds(total, request_limit_on(call)):
            return ""
        return _set_sentence(self._longer_waits(tuple(outer_calls), call.caller, _with_own_work(total)))

    @once
    def _longer_waits(self, outer_calls: tuple[Call, ...], callee: Caller, seconds: float) -> _TimeoutChanges:
        """Return the changes with which the outer calls, and all that wait for them, give the callee this long."""
        timeouts = _longer_timeouts(outer_calls, callee, seconds, self)
        return _TimeoutChanges.of(
            _timeout_change(waiter, at_least(timeout, "s").text) for waiter, timeout in timeouts.items()
        )

    def _planned(self, call: Call, layers: int) -> float:
        """Return how long one attempt may take once the fixes for the layers above the call are applied."""
        stated_limit = try_limit(call)
        current_timeout = stated_limit.value if isinstance(stated_limit, Known) else math.inf
        if not layers or is_way_in(call):
            return current_timeout
        return min(current_timeout, self._service_plan(call.caller, layers).get(call.path, math.inf))

    def _service_plan(self, caller: Caller, layers: int) -> Mapping[Hashable, float]:
        """Return the timeouts to change in a service, by the path of each call: the lowest that any request needs."""
        if (caller, layers) in self._service_plans:
            return self._service_plans[caller, layers]
        timeouts: dict[Hashable, float] = {}
        for work, limits in self._limits_of_work(caller, layers):
            for plan in self._plans_for(work.all_calls, limits):
                for call, seconds in plan.timeouts.items():
                    if exceeds(timeouts.get(call.path, _timeout_of(call)), seconds):
                        timeouts[call.path] = seconds
        self._service_plans[caller, layers] = timeouts
        return timeouts

    def _plans_for(self, calls: tuple[Call, ...], limits: Iterable[float]) -> Iterator[_TimeoutPlan]:
        """Yield the timeouts that each reason for a change asks for: missing ones, and the limits that are exceeded."""
        missing = filter(_is_missing, calls)
        yield _TimeoutPlan({call: self._wanted_timeout(call, _MOST_LAYERS) for call in missing}, _MAX_ATTEMPTS)
        for limit in sorted(limits):
            plan = self._plan_within(calls, limit)
            yield plan or self._tightest_plan(calls)
            if plan is not None:  # it fits the longer limits too
                return

    def _limits_of_work(self, caller: Caller, layers: int) -> Iterator[tuple[Work, set[float]]]:
        """Yield each kind of request of a service, with the time limits that it can exceed."""
        slow_work = self._analyses.slow_work
        works = {id(work): work for work in slow_work.of(caller)}
        required: defaultdict[int, set[float]] = defaultdict(set)
        optional: defaultdict[int, set[float]] = defaultdict(set)
        for outer in (*caller.incoming_calls, *ways_in(caller).values()):
            if not outer.is_awaited:
                continue
            proxy_timeout, _ = default_wait(outer)
            outer_limits = {self._planned(outer, layers - 1), self._planned(outer, 0), proxy_timeout}
            for work in slow_work.of(caller, outer):
                works[id(work)] = work
                (required if outer.is_hard else optional)[id(work)].update(outer_limits)
        run_limit = lowest_enforced_limit(caller, EXECUTION, self._analyses) if may_have_limits(caller) else None
        run_seconds = math.inf if run_limit is None else run_limit.amount
        for key, work in works.items():
            own = {max(map(request_limit_on, work.all_calls), default=math.inf), run_seconds}
            # A caller that can do without the response doesn't decide for those that need it.
            of_callers = _exceeded(required[key], work) or _exceeded(optional[key], work)
            yield work, of_callers | _exceeded(own, work)

    def _shared_plan_within(self, calls: tuple[Call, ...], limit: float) -> _TimeoutPlan | None:
        """Return the timeouts that all findings advise for the calls, or None if they don't end within the limit."""
        own_plan = self._plan_within(calls, limit)
        if own_plan is None:
            return None
        timeouts = self._shared(own_plan).timeouts
        for max_attempts in (_MAX_ATTEMPTS, _MIN_ATTEMPTS):
            if not exceeds(_total_time(timeouts, max_attempts), _SHARE_FOR_CALLS * limit):
                return _TimeoutPlan(timeouts, max_attempts)
        return None

    def _shared(self, plan: _TimeoutPlan) -> _TimeoutPlan:
        """Return the plan with the timeouts that all findings advise."""
        timeouts = {call: self.timeout_for(call, seconds) for call, seconds in plan.timeouts.items()}
        return _TimeoutPlan(timeouts, plan.max_attempts)

    def _plans_of_other_missing(self, calls: tuple[Call, ...]) -> Iterator[_TimeoutPlan]:
        """Yield the other missing timeouts of a service, if one of these calls lacks its own. They are one mistake."""
        if not any(map(_is_missing, calls)):
            return
        for work in self._analyses.slow_work.of(calls[0].caller):
            missing = filter(_is_missing, work.calls)
            yield _TimeoutPlan({call: self.timeout_for(call, math.inf) for call in missing}, _MAX_ATTEMPTS)

    @once
    def _plan_within(self, calls: tuple[Call, ...], limit: float) -> _TimeoutPlan | None:
        """Return the longest timeouts with which the calls end within the limit, or None if the targets need more."""
        room = _SHARE_FOR_CALLS * limit
        shortest = {call: self.shortest(call) for call in calls}
        if exceeds(_total_time(shortest, _MIN_ATTEMPTS), room):
            return None
        longest = {call: self._current_or_wanted(call, _MOST_LAYERS) for call in calls}
        # Drop retries before a timeout gets so short that it may cut off healthy responses.
        with_all_retries = (_MAX_ATTEMPTS, _AMPLE_TIMEOUT)
        with_fewer_retries = (_MIN_ATTEMPTS, min(_USUAL_TIMEOUT, limit / 10))
        for max_attempts, lowest_cap in (with_all_retries, with_fewer_retries):
            for cap in round_durations(limit, down_to=lowest_cap):
                # Cap each current timeout, but never below what its target needs.
                timeouts = {call: max(shortest[call], min(longest[call], cap)) for call in calls}
                if not exceeds(_total_time(timeouts, max_attempts), room):
                    return _TimeoutPlan(timeouts, max_attempts)
        return None

    @once
    def _tightest_plan(self, calls: tuple[Call, ...]) -> _TimeoutPlan:
        """Return the timeouts that give the calls only the time that they need."""
        timeouts = {call: self.shortest(call) or min(_AMPLE_TIMEOUT, _timeout_of(call)) for call in calls}
        return _TimeoutPlan(timeouts, _MIN_ATTEMPTS)

    @once
    def _tightest(self, calls: tuple[Call, ...]) -> tuple[float, _TimeoutChanges, str]:
        """Return the least time that a caller must wait for the calls, the changes this takes, and their caveat."""
        plan = self._shared(self._tightest_plan(calls))
        changes, caveat = self._changes_down_the_chain([plan])
        return _with_own_work(_total_time(plan.timeouts, plan.max_attempts)), changes, caveat

    def _changes_down_the_chain(self, plans: Iterable[_TimeoutPlan]) -> tuple[_TimeoutChanges, str]:
        """Return the changes of the plans and of all timeouts below them that would no longer fit, and their caveat."""
        timeouts: dict[Call, float] = {}
        attempts: dict[Call, int] = {}
        pending = deque((plan, _MOST_LAYERS) for plan in plans)
        while pending:
            plan, layers_left = pending.popleft()
            for call, seconds in plan.timeouts.items():
                attempts[call] = min(plan.max_attempts, attempts.get(call, _MAX_ATTEMPTS))
                current_timeout = timeouts.get(call, _timeout_of(call))
                if exceeds(current_timeout, seconds):
                    timeouts[call] = seconds
                    if layers_left:
                        pending.extend((inner, layers_left - 1) for inner in self._inner_plans(call, seconds))
        return _TimeoutChanges.of([*_shorter_timeouts(timeouts), *_fewer_attempts(attempts)]), self.caveat(timeouts)

    def _inner_plans(self, call: Call, timeout: float) -> Iterator[_TimeoutPlan]:
        """Yield a plan for each kind of work of the call's targets that would outlast this timeout."""
        if call.spec.cancellation is True:  # the target stops working when the call times out
            return
        for work in self._inner_work(call):
            if work.over(timeout) and (plan := self._shared_plan_within(work.calls, timeout)):
                yield plan

    def _inner_work(self, call: Call) -> list[Work]:
        """Return the work that this call causes in its targets: one entry per kind of request, with its calls."""
        callees = [target for target in call.targets if isinstance(target, Caller)]
        return [work for callee in callees for work in self._analyses.slow_work.of(callee, call)]

    def _has_latency(self, call: Call) -> bool:
        latencies = [self._analyses.latencies.quantiles(target) for target in call.targets]
        return bool(latencies) and all(latency.mean or latency.points for latency in latencies)

    def _made_with(self, call: Call) -> tuple[Call, ...]:
        """Return the calls of a request that makes this call."""
        works = self._analyses.slow_work.of(call.caller)
        return next((work.calls for work in works if call in work.calls), (call,))

    def _time_left(self, call: Call, layers: int = _MOST_LAYERS) -> float:
        """Return the shortest planned timeout of the requests that need this call, or infinity."""
        if not layers or not call.follows_request:
            return math.inf
        cache_key = call.caller, restriction_of(call), layers
        if cache_key not in self._times_left:
            outer_calls = [outer for outer in waits_above(call) if outer.is_hard]
            limits = (self._planned(outer, layers - 1) for outer in outer_calls)
            self._times_left[cache_key] = min([request_limit_on(call), *limits])
        return self._times_left[cache_key]

    def _latency(self, call: Call) -> float:
        """Return the timeout needed for the declared latency of the call's targets, or 0 if they declare none."""
        times = [0.0]
        for target in call.targets:
            latency = self._analyses.latencies.quantiles(target)
            slowest = max([latency.mean, *(seconds for _, seconds in latency.points)])
            has_tail = latency.least(0.99) > latency.least(0.5)
            # Without a declared tail, estimate the p99 from the typical latency.
            ample = with_margin(slowest if has_tail else _P99_PER_MEAN * slowest)
            # A timeout that covers all declared latencies need not grow.
            times.append(ample if exceeds(slowest, _timeout_of(call)) else min(ample, _timeout_of(call)))
        return max(times)

    def _current_or_wanted(self, call: Call, layers: int) -> float:
        return self._wanted_timeout(call, layers) if _is_missing(call) else _timeout_of(call)

    def _wanted_timeout(self, call: Call, layers: int) -> float:
        """Return the first timeout of a call that has none, if its callers have the time."""
        if (call, layers) not in self._wanted:
            works = self._inner_work(call) if layers else []
            inner = max((self._time_with_first_timeouts(work, layers - 1) for work in works), default=0.0)
            wanted = max(self._latency(call), _with_own_work(inner))
            if not wanted:  # nothing is known about the targets
                wanted = MODEL_TIMEOUT if asks_a_model(call) else _FIRST_TIMEOUT
            lowest = self.shortest(call, layers) or _USUAL_TIMEOUT
            self._wanted[call, layers] = next(round_durations(wanted, down_to=lowest), lowest)
        return self._wanted[call, layers]

    def _time_with_first_timeouts(self, work: Work, layers: int) -> float:
        """Return how long a request can take once each of its calls has a timeout."""
        calls = work.all_calls
        if not any(map(_is_missing, calls)):
            return max((step.seconds for step in work.steps), default=0.0)
        total = _total_time({call: self._current_or_wanted(call, layers) for call in calls}, _MAX_ATTEMPTS)
        return min(total, max(map(request_limit_on, calls)))

    def _ample_timeout(self, call: Call, layers: int) -> float:
        """Return the timeout that covers the latency of the call's targets, and their calls once those are fixed."""
        if (call, layers) not in self._ample:
            inner = self._ample_for_work(self._inner_work(call), layers - 1) if layers else 0.0
            self._ample[call, layers] = max(self.shortest(call, layers), inner)
        return self._ample[call, layers]

    def _ample_for_work(self, works: Iterable[Work], layers: int) -> float:
        """Return the timeout that covers each of these kinds of request, with the timeouts that findings advise."""
        totals = (self._advised_total(work.all_calls, layers) for work in works)
        return _with_own_work(max(totals, default=0.0))

    @once  # each caller of a service asks for the same calls
    def _advised_total(self, calls: tuple[Call, ...], layers: int) -> float:
        """Return the time of the calls with the timeouts that findings advise."""
        timeouts: dict[Call, float] = {}
        longest_retries = 0.0
        for call in calls:
            timeouts[call] = self.timeout_for(call, self._current_or_wanted(call, layers))
            # Even an optional call is raised, if its target would go on working after it.
            needed = max(self.shortest(call, layers), self._time_for_inner_calls(call, layers))
            if exceeds(needed, _timeout_of(call)):
                timeouts[call] = self._ample_timeout(call, layers)
                if self._inner_work(call):  # a timeout that is raised for the work behind it keeps all attempts
                    longest_retries = max(longest_retries, _total_time({call: timeouts[call]}, _MAX_ATTEMPTS))
        return max(longest_retries, _total_time(timeouts, _MIN_ATTEMPTS))

    def _time_for_inner_calls(self, call: Call, layers: int) -> float:
        """Return the time that the call's targets need for their own calls, if those are as short as they can be."""
        if not layers:
            return 0.0
        works = [work for work in self._inner_work(call) if work.all_calls]
        totals = [self._shortest_total(work.all_calls, layers - 1) for work in works]
        return _with_own_work(max(totals)) if totals else 0.0

    def _shortest_total(self, calls: tuple[Call, ...], layers: int) -> float:
        """Return the time of all attempts of the calls, if each has its shortest timeout."""
        if (calls, layers) not in self._totals:
            timeouts = {call: self._shortest_or_usual(call, layers) for call in calls}
            self._totals[calls, layers] = _total_time(timeouts, _MIN_ATTEMPTS)
        return self._totals[calls, layers]

    def _shortest_or_usual(self, call: Call, layers: int) -> float:
        """Return the call's minimum timeout. If that is unknown, use a typical one, capped at the current timeout."""
        return self.shortest(call, layers) or min(_USUAL_TIMEOUT, _timeout_of(call))


@once
def timeout_advice(analyses: Analyses) -> TimeoutAdvice:
    """Return the advice that all findings of a run share, so that the time of each call is computed once."""
    return TimeoutAdvice(analyses)


def lowest_enforced_limit(component: Component, measure: str, analyses: Analyses) -> Bound | None:
    """Return the lowest of the technology's limits on this measure that cut requests off, or None."""
    bounds = (bound for bound in analyses.measures.limits_on(component, measure) if bound.limit.kind in _ENFORCED_KINDS)
    return min(bounds, key=lambda bound: bound.amount, default=None)


def with_margin(latency: float) -> float:
    """Return the round timeout that cuts off almost no response of a target with this p99."""
    return round_up(_MARGIN * latency, "s").value


def healthy_calls_must_fit(targets: Sequence[str]) -> str:
    """Return the text to append to an instruction that cuts timeouts to these quoted targets of unknown latency."""
    if not targets:
        return ""
    if len(set(targets)) > 1:
        return ". Healthy calls must fit in the new timeouts, so check their latency first"
    return f". Healthy calls to {targets[0]} must fit in the new timeout, so check their latency first"


def _with_own_work(seconds: float) -> float:
    """Return the round timeout for a service whose calls take this long."""
    return round_up(seconds / _SHARE_FOR_CALLS, "s").value


def waits_above(call: Call) -> list[Call]:
    """Return the calls that wait for this one, including those from a flow's users through its networks."""
    from_flows = [outer for flow, outer in ways_in(call.caller).items() if request_makes(call, flow) is not False]
    return [*calls_that_wait_for(call), *from_flows]


def calls_that_wait_for(call: Call) -> list[Call]:
    """Return the incoming calls of this call's caller that may cause it, and wait for the response."""
    # Calls with the same causes have the same result, so they share one cache entry.
    return _calls_that_wait_for(first_with_same_causes(call))


@once
def _calls_that_wait_for(call: Call) -> list[Call]:
    return [outer for outer in call.caller.incoming_calls if outer.is_awaited and may_cause(outer, call)]


def _timeout_of(call: Call) -> float:
    limit = longest_try(call)
    return limit.value if isinstance(limit, Known) else math.inf


def _is_missing(call: Call) -> bool:
    """Return whether the call is declared to have no timeout, and no proxy on its path has one."""
    limit = longest_try(call)
    return isinstance(limit, Known) and limit.value == math.inf


def _exceeded(limits: Iterable[float], work: Work) -> set[float]:
    """Return the limits that a request can exceed with its current timeouts, or one call if the request lasted."""
    single_calls = (_total_time({call: _timeout_of(call)}, _MAX_ATTEMPTS) / rounds(call) for call in work.all_calls)
    longest = max([0.0, *single_calls, *(step.seconds for step in work.steps)])
    return {limit for limit in limits if limit < math.inf and exceeds(longest, limit)}


def _calls_through(network: Component) -> Iterator[Call]:
    """Yield the calls that pass the network, including those from the users of flows."""
    calls = [edge.item for edge in network.incoming if isinstance(edge.item, Call)]
    entries = {flow.entry: None for flow in network.system.flows.values() if flow.entry and network in flow.through}
    calls += [call for entry in entries for call in ways_in(entry).values()]
    return (call for call in calls if call.is_awaited and network in call.through)


def _least_for_model(call: Call) -> float:
    """Return the shortest timeout to advise for a call to a language model, or 0 for other calls."""
    return min(_SHORTEST_OF_MODEL, _timeout_of(call)) if asks_a_model(call) else 0.0


def _attempts_of(call: Call) -> float:
    attempts = tries_of_slow(call)
    return attempts.value if isinstance(attempts, Known) else 1.0


def _total_time(timeouts: Mapping[Call, float], max_attempts: int) -> float:
    """Return how long a request waits if every attempt of every call times out."""
    times = {}
    for call, timeout in timeouts.items():
        attempts = int(min(_attempts_of(call), max_attempts))
        times[call] = rounds(call) * (attempts * timeout + _pauses(call, attempts))
    return in_sequence(times)


def _pauses(call: Call, attempts: int) -> float:
    """Return the total backoff between the attempts: the declared one, or else the advised one."""
    if attempts <= 1:
        return 0.0
    advised = (min(_LONGEST_PAUSE, _FIRST_PAUSE * 2**retry) for retry in range(attempts - 1))
    return total_wait(call.spec.retries, attempts) or sum(advised)


@once
def _longer_timeouts(
    outer_calls: tuple[Call, ...], callee: Caller, seconds: float, advice: TimeoutAdvice
) -> dict[Call | Component, float]:
    """Return the new timeout of each call, network and service up the chain that gives up on the callee too soon."""
    timeouts: dict[Call | Component, float] = {}
    # Each entry has the calls to examine, the services below them (nearest first), and the time that those need.
    pending: deque[tuple[Sequence[Call], tuple[Caller, ...], float]] = deque([(outer_calls, (callee,), seconds)])
    has_cycle = False
    while pending:
        # Where all services wait for each other, each finding would otherwise change every call of the system.
        if has_cycle and len(timeouts) >= _MOST_RAISED_WITH_CYCLE:
            break
        calls, chain, wait = pending.popleft()
        service = chain[0]
        # `seconds` already includes the callee's own work, but each service above it adds its own.
        timeout = seconds if len(chain) == 1 else _with_own_work(wait)
        for outer in calls:
            if outer.caller in chain:  # no timeouts nest in a cycle
                has_cycle = True
                continue
            too_short = [
                waiter for waiter, limit in _limits_on_path(outer) if exceeds(wait, timeouts.get(waiter, limit))
            ]
            timeouts.update({waiter: advice.raised(waiter, timeout) for waiter in too_short})
            if too_short and outer.follows_request and not has_deadline(outer) and len(chain) < _MOST_LAYERS:
                # This caller now waits longer, so its own callers must too.
                total = _total_time({outer: timeouts.get(outer, timeout)}, _MAX_ATTEMPTS)
                pending.append((waits_above(outer), (outer.caller, *chain), total))
        # The service's own request timeout may be too short as well.
        if exceeds(wait, timeouts.get(service, request_limit(service))):
            timeouts[service] = advice.raised(service, timeout)
    return timeouts


def _limits_on_path(call: Call) -> Iterator[tuple[Call | Component, float]]:
    """Yield the call and each network that it passes, with their declared timeouts in seconds."""
    if (own_timeout := call.timeout) is not None:
        yield call, own_timeout
    for network in call.through:
        timeout = stated(network.spec, "timeout")
        if isinstance(timeout, float | int):
            yield network, timeout


def _short_name(waiter: Call | Component) -> str:
    """Return `'web' -> 'db'` or `'web'`. One sentence may list several calls."""
    if not isinstance(waiter, Call):
        return f"'{waiter.label}'"
    name = f"'{waiter.caller.label}' -> {name_targets(waiter)}"
    twins = [call for call in calls_to_same_targets(waiter) if call is not waiter]
    if not twins or waiter not in waiter.caller.calls:
        return name
    if restriction_of(waiter):
        return f"{name} (in {listed_names(restriction_of(waiter), most=_MOST_NAMED)})"
    has_own_access = waiter.access and all(twin.access != waiter.access for twin in twins)
    return f"{name} ({waiter.access})" if has_own_access else name


def _timeout_change(waiter: Call | Component, value: str) -> Fix:
    field = waiter.timeout_field if isinstance(waiter, Call) else "timeout"
    return f"`{field}` to " + edit(field, value, waiter) + f" for {_short_name(waiter)}"


def _shorter_timeouts(timeouts: Mapping[Call, float]) -> list[Fix]:
    return [_timeout_change(call, at_most(seconds, "s").text) for call, seconds in timeouts.items()]


def _fewer_attempts(max_attempts: Mapping[Call, int]) -> list[Fix]:
    return [
        "`retries.attempts` to " + edit("retries.attempts", attempts, call) + f" for {_short_name(call)}"
        for call, attempts in max_attempts.items()
        if _attempts_of(call) > attempts
    ]


def _set_sentence(*groups: _TimeoutChanges, verb: str = "Set") -> Remedy:
    """Return one instruction for all changes of the disjoint groups. It names the first few and counts the rest."""
    count = sum(group.count for group in groups)
    if not count:
        return ""
    if count <= _MOST_NAMED + 1:
        return f"{verb} " + listed_changes([change for group in groups for change in group.first])
    changes = []
    for group in groups:
        # `later` merges all further edits of a group, and may have none.
        changes += [change for change in (*group.first, group.later) if change.alternatives[0].edits]
    more = with_edits_of(f"{count - _MOST_NAMED:,} more", changes[_MOST_NAMED:])
    return f"{verb} " + joined(", ", changes[:_MOST_NAMED]) + ", and change " + more + " in the same way"
