"""Released functions of timing that archlint does not use."""

from __future__ import annotations

import math
from collections.abc import Callable, Hashable, Sequence

from archlint.analysis.requests.kinds import in_sequence
from archlint.analysis.timing.critical_path import Path
from archlint.analysis.timing.latency import Latencies
from archlint.analysis.timing.slow_targets import rounds, waited_for
from archlint.analysis.timing.steps import Step, Way
from archlint.analysis.timing.usual_times import usual_time
from archlint.analysis.values import Derived, Known, Unknown
from archlint.compat.formulas import Interval, most_of_term
from archlint.system.elements import Call, Caller, Component, given, stated

LATENCY = "services.*.latency.p99"


def _stages(self: Path) -> tuple[tuple[Step, ...], ...]:
    """Return the calls of a path as a flat sequence of stages, each a tuple of parallel steps."""
    flat = list[tuple[Step, ...]]()
    seen = {id(self.ways)}
    waiting = _stages_in_reverse(self.ways)
    while waiting:
        stage = waiting.pop()
        inner = stage[0].ways if len(stage) == 1 else ()
        if not inner:
            flat.append(stage)
        elif id(inner) not in seen:
            seen.add(id(inner))
            waiting += _stages_in_reverse(inner)
    return tuple(flat)


def _stages_in_reverse(ways: Sequence[Way]) -> list[tuple[Step, ...]]:
    return [stage for way in reversed(ways) for stage in reversed(way)]


def worst_of(self: Latencies, caller: Caller) -> Derived[float]:
    """Return the longest time for which one slow target holds a request, or 0 without calls.

    It is unknown only if an unknown call could be the longest.
    """
    known, missing = waited_for(caller.calls, self.retries)
    longest = max((seconds for _, seconds in known), default=0.0)
    if longest == math.inf or not missing:
        return Known(longest, "derived")
    return Unknown(*(f"calls.*.{name}" for name in missing))


def mean_of(self: Latencies, caller: Caller) -> Derived[float]:
    """Return the mean time of a request's calls, stage after stage, weighted by their shares and counts."""
    means = {
        call: stated(call.target and call.target.spec, "latency.mean") for call in caller.calls if call.follows_request
    }
    if None in means.values():
        return Unknown("services.*.latency.mean")
    return Known(
        in_sequence({call: call.spec.share * rounds(call) * given(mean) for call, mean in means.items()}), "derived"
    )


stages = property(_stages)


def time_in_memory(service: Component) -> float | None:
    """Return the usual time that a request spends in a service, or None."""
    return usual_time(service)


def _open_ends(self: Path) -> tuple[Component, ...]:
    """Return the components on a path whose latency is unknown."""
    unknown = (step.call.targets for step in self.steps if not step.part.latency.points)
    return tuple(dict.fromkeys(target for targets in unknown for target in targets))


open_ends = property(_open_ends)


def bounds(self: Path, q: float) -> Interval:
    """Return lower and upper bounds on the path's latency at quantile q, in seconds.

    The lower bound is the slowest single step. The upper bound uses Boole's inequality, taking each of the k responses
    at its quantile `1 - (1 - q)/k`.
    """
    tail = (1 - q) / max(1, self.leaves)
    most = self._total_time(
        ("most", tail), lambda part: most_of_term(part, tail), math.fsum, max, lambda ways: ways.at_most(tail)
    )
    return Interval(self.least(q), most, tail)


def added(self: Path, name: Hashable, by_call: Callable[[Call], float]) -> float:
    """Return the longest total of `by_call` along the path, such as the seconds spent in proxies.

    `name` is the key under which the measure is cached.
    """
    return self.added_by_step(name, lambda step: by_call(step.call))
