"""Advises timeouts that fit each other: long enough for the target's latency, short enough for the callers."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least, at_most, exceeds, round_durations, round_up
from archlint.analysis.memo import once
from archlint.analysis.requests.kinds import in_sequence, may_cause
from archlint.analysis.timing.retry_policy import first_to_give_up, longest_try, request_limit, total_wait, try_limit
from archlint.analysis.timing.slow_targets import rounds, tries_of_slow
from archlint.plugin import Call, Caller, Known

_USUAL_TIMEOUT = 0.1
"""The shortest timeout to advise for a target whose latency is not stated, in seconds."""
_AMPLE_TIMEOUT = 1.0
"""The timeout that such a target keeps where the callers must wait longer anyway."""
_P99_PER_MEAN = -math.log(0.01)
"""Where only a mean is stated, the latency is assumed to be exponential."""
_SHARE_FOR_CALLS = 0.9
"""The rest of a caller's timeout is for the service's own work and for its answer."""
_FEWEST_TRIES = 2
_MOST_TRIES = 10
_MOST_NAMED = 6
_MOST_LAYERS = 6
"""How many layers of calls below a call count. It also ends cycles."""


class TimeoutAdvice:
    """Writes instructions to change timeouts, each with no final period."""

    def __init__(self, analyses: Analyses) -> None:
        self._analyses = analyses
        self._needed: dict[tuple[Call, int], float] = {}
        self._totals: dict[tuple[tuple[Call, ...], int], float] = {}

    def shortest(self, call: Call, layers: int = _MOST_LAYERS) -> float:
        """Return the shortest timeout that covers the latency of the call's targets, and the calls that they make."""
        if (call, layers) not in self._needed:
            needed = max(self._latency(call), self._time_for_inner_calls(call, layers))
            # A request that can do without the answer may cut it off on purpose.
            self._needed[call, layers] = needed if call.is_hard else min(needed, _timeout_of(call))
        return self._needed[call, layers]

    @once  # all callers of one service ask the same
    def shorten(self, calls: tuple[Call, ...], limit: float) -> str:
        """Return the changes with which all tries of the calls end within the limit, or "" if the targets need more."""
        for most_tries in (_MOST_TRIES, _FEWEST_TRIES):
            for longest in round_durations(limit, down_to=min(_USUAL_TIMEOUT, limit / 10)):
                timeouts = {call: max(self.shortest(call), min(_timeout_of(call), longest)) for call in calls}
                if not exceeds(_total_time(timeouts, most_tries), _SHARE_FOR_CALLS * limit):
                    return _set_sentence([*_shorter_timeouts(timeouts), *_fewer_tries(calls, most_tries)])
        return ""

    def lengthen(self, outer_calls: Sequence[Call], calls: tuple[Call, ...]) -> str:
        """Return the changes with which the outer calls wait for the calls, which get only the time that they need."""
        needed, inner_changes = self._tightest(calls)
        longer = _longer_waits(outer_calls, calls[0].caller, needed)
        if not longer:
            return ""
        return _set_sentence([*longer, *inner_changes])

    @once
    def slowest(self, calls: tuple[Call, ...]) -> Call:
        return max(calls, key=self.shortest)

    def lengthen_callers(self, call: Call, timeout: float) -> str:
        """Return the changes that let callers wait for the call with this timeout, or "" if they already do."""
        if not call.follows_request:
            return ""
        total = _total_time({call: timeout}, _FEWEST_TRIES)
        outer_calls = [outer for outer in calls_that_wait_for(call) if exceeds(total, _timeout_of(outer))]
        if not outer_calls and not exceeds(total, request_limit(call.caller)):
            return ""
        needed = max([round_up(total / _SHARE_FOR_CALLS, "s").value, *map(self.shortest, outer_calls)])
        return _set_sentence(_longer_waits(outer_calls, call.caller, needed))

    @once
    def _tightest(self, calls: tuple[Call, ...]) -> tuple[float, tuple[str, ...]]:
        """Return the least time that a caller must wait for the calls, and the changes of them that this takes."""
        timeouts = {call: self.shortest(call) or min(_AMPLE_TIMEOUT, _timeout_of(call)) for call in calls}
        needed = round_up(_total_time(timeouts, _FEWEST_TRIES) / _SHARE_FOR_CALLS, "s").value
        return needed, (*_shorter_timeouts(timeouts), *_fewer_tries(calls, _FEWEST_TRIES))

    def _latency(self, call: Call) -> float:
        """Return the slowest latency that the call's targets state, or 0."""
        times = [0.0]
        for target in call.targets:
            latency = self._analyses.latencies.quantiles(target)
            times += [seconds for _, seconds in latency.points]
            if latency.mean and not latency.least(0.99) > latency.least(0.5):
                estimate = round_up(_P99_PER_MEAN * latency.mean, "s").value
                times.append(max(latency.mean, min(estimate, _timeout_of(call))))
        return max(times)

    def _time_for_inner_calls(self, call: Call, layers: int) -> float:
        """Return the time that the call's targets need for their own calls, if those are as short as they can be."""
        if not layers:
            return 0.0
        callees = [target for target in call.targets if isinstance(target, Caller)]
        works = [work for callee in callees for work in self._analyses.slow_work.of(callee, call) if work.calls]
        totals = [self._shortest_total(tuple(work.calls), layers - 1) for work in works]
        return round_up(max(totals) / _SHARE_FOR_CALLS, "s").value if totals else 0.0

    def _shortest_total(self, calls: tuple[Call, ...], layers: int) -> float:
        """Return the time of all tries of the calls, if each has its shortest timeout."""
        if (calls, layers) not in self._totals:
            timeouts = {call: self._shortest_or_usual(call, layers) for call in calls}
            self._totals[calls, layers] = _total_time(timeouts, _FEWEST_TRIES)
        return self._totals[calls, layers]

    def _shortest_or_usual(self, call: Call, layers: int) -> float:
        return self.shortest(call, layers) or min(_USUAL_TIMEOUT, _timeout_of(call))


@once
def timeout_advice(analyses: Analyses) -> TimeoutAdvice:
    """Return the advice that all findings of a run share, so that the time of each call is computed once."""
    return TimeoutAdvice(analyses)


def calls_that_wait_for(call: Call) -> list[Call]:
    return [outer for outer in call.caller.incoming_calls if outer.is_awaited and may_cause(outer, call)]


def _timeout_of(call: Call) -> float:
    limit = longest_try(call)
    return limit.value if isinstance(limit, Known) else math.inf


def _tries_of(call: Call) -> float:
    tries = tries_of_slow(call)
    return tries.value if isinstance(tries, Known) else 1.0


def _total_time(timeouts: Mapping[Call, float], most_tries: int) -> float:
    """Return how long a request waits if every try of every call times out."""
    times = {}
    for call, timeout in timeouts.items():
        tries = int(min(_tries_of(call), most_tries))
        pauses = total_wait(call.spec.retries, tries) if tries > 1 else 0.0
        times[call] = rounds(call) * (tries * timeout + pauses)
    return in_sequence(times)


def _longer_waits(outer_calls: Sequence[Call], callee: Caller, seconds: float) -> list[str]:
    """Return a change for each caller or network that gives up on the callee sooner, and for its own `timeout`."""
    text = at_least(seconds, "s").text
    changes = []
    for outer in outer_calls:
        limit = try_limit(outer)
        if not isinstance(limit, Known) or not exceeds(seconds, limit.value):
            continue
        waiter = first_to_give_up(outer)
        owner = f"`{outer.timeout_field}` of {outer.label}"
        if waiter is not outer.caller:
            owner = f"`timeout` of {waiter.label}"
        changes.append(f"{owner} to {text}")
    if exceeds(seconds, request_limit(callee)):
        changes.append(f"`timeout` of {callee.label} to {text}")
    return changes


def _shorter_timeouts(timeouts: Mapping[Call, float]) -> Iterator[str]:
    for call, seconds in timeouts.items():
        if exceeds(_timeout_of(call), seconds):
            yield f"`{call.timeout_field}` of {call.label} to {at_most(seconds, 's').text}"


def _fewer_tries(calls: Sequence[Call], most_tries: int) -> list[str]:
    return [f"`retries.attempts` of {call.label} to {most_tries}" for call in calls if _tries_of(call) > most_tries]


def _set_sentence(changes: Sequence[str]) -> str:
    if not changes:
        return ""
    *others, last = dict.fromkeys(changes)
    if len(others) > _MOST_NAMED:
        return f"Set {', '.join(others[:_MOST_NAMED])}, and change {len(others) + 1 - _MOST_NAMED:,} more likewise"
    return f"Set {', '.join(others)} and {last}" if others else f"Set {last}"
