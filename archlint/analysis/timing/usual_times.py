"""Finds how long a request usually takes, from whichever value a component declares."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import NamedTuple

from archlint.analysis.formulas.graph import Graph, postorder, strongly_connected_components
from archlint.analysis.memo import once
from archlint.analysis.requests.kinds import in_sequence
from archlint.analysis.requests.units import restriction_of
from archlint.system.elements import Call, Caller, Component, Service, given, stated


class Batch(NamedTuple):
    """The `size` messages that a consumer holds together, of which it works on `at_once` in parallel."""

    size: int
    at_once: int = 1

    @property
    def rounds(self) -> int:
        """Return how many messages are processed in sequence."""
        return math.ceil(self.size / self.at_once)


@once
def usual_time(component: Component) -> float | None:
    """Return a lower bound of a request's mean seconds: the largest of the declared service time, mean and p50.

    The mean is usually above the median, and never below the service time. Return None if none of them is set.
    """
    latency = getattr(component.spec, "latency", None)
    times = [stated(component.spec, "capacity.service_time"), *((latency.mean, latency.p50) if latency else ())]
    return max([time for time in times if time is not None], default=None)


def time_in_calls(caller: Caller) -> float:
    """Return a lower bound of the mean seconds that a request waits for its calls.

    A target that declares no latency counts with the time of its own calls.
    """
    times = _times_in_calls()
    if caller not in times:
        # Compute the uncached downstream services first, because their times add to those of their callers.
        unsolved = postorder(
            [caller], lambda source: [target for target in _targets_without_latency(source) if target not in times]
        )
        edges = (
            (source, target)
            for source in unsolved
            for target in _targets_without_latency(source)
            if target not in times
        )
        for members in strongly_connected_components(Graph(unsolved, edges)):
            # Services that call each other do not count each other's time.
            times.update({member: _time_of_calls(member, times) for member in members})
    return times[caller]


@once
def _times_in_calls() -> dict[Component, float]:
    """Return the cache that `time_in_calls` fills. The decorator hands the same dict to later calls."""
    return {}


def _awaited_calls(caller: Caller) -> list[Call]:
    """Return the calls with a known target that requests wait for, except those that only some work makes."""
    return [
        call for call in caller.calls if call.follows_request and call.target is not None and not restriction_of(call)
    ]


def _targets_without_latency(caller: Caller) -> list[Caller]:
    """Return the services that the caller waits for, and whose time follows only from their own calls."""
    services = (call.target for call in _awaited_calls(caller) if isinstance(call.target, Service))
    return [service for service in services if usual_time(service) is None and not service.consumes]


def _time_of_calls(caller: Caller, known: Mapping[Component, float]) -> float:
    """Return the mean seconds of the caller's calls. `known` has the times of services that declare no latency."""
    times = {}
    for call in _awaited_calls(caller):
        target = given(call.target)
        time = usual_time(target)
        if time is None and isinstance(target, Service) and not target.consumes:
            time = known.get(target)
        sequential_calls = call.spec.share * call.spec.per_request / max(1, call.spec.parallel)
        times[call] = sequential_calls * (time or 0.0)
    return in_sequence(times)


def slot_time_field(service: Component) -> str:
    """Return the field that declares how long a request holds a worker, or the preferred field if none does."""
    # The median comes last, because slow requests put the mean above it.
    fields = ("capacity.service_time", "latency.mean", "latency.p50")
    return next((field for field in fields if stated(service.spec, field) is not None), fields[0])


def time_by_operations(service: Component) -> float:
    """Return the mean seconds of a request, from the operations that declare their share and their latency."""
    operations = service.operations.values()
    times = (
        (operation.share, stated(operation, "latency.mean") or stated(operation, "latency.p50"))
        for operation in operations
    )
    return float(sum(share * time for share, time in times if share and time))
