"""Computes how long the callers of each component wait for it, along the deadlines that calls propagate."""

from __future__ import annotations

import heapq
import itertools
import math
from collections.abc import Mapping

from archlint.analysis.timing.retry_policy import NO_TIMEOUT, has_deadline, request_limit, try_limit
from archlint.analysis.values import Derived, Known
from archlint.system.elements import Call, Caller, Client, Component, Job, System


def caller_deadlines(systems: Mapping[str, System]) -> dict[Component, Derived[float]]:
    """Return for every component the longest time in seconds that a caller waits for its answer.

    The time is computed twice, with every unset timeout as endless and as zero. It is known if both results agree.
    """
    paths = _WidestPaths(systems)
    high = paths.solve(math.inf)
    low = paths.solve(0.0)
    return {
        component: Known(longest, "derived") if longest == low[component] else NO_TIMEOUT
        for component, longest in high.items()
    }


class _WidestPaths:
    """Solves deadlines: a component's is the largest, over its callers, of the smallest limit on the path."""

    def __init__(self, systems: Mapping[str, System]) -> None:
        """Collect each call's timeout and each component's own limit, and index the calls that propagate a deadline."""
        self._components = [component for system in systems.values() for component in system.components.values()]
        calls = [call for system in systems.values() for call in system.calls]
        self._limits = {call: (_attempt_timeout(call), has_deadline(call)) for call in calls}
        self._request_limits = {component: request_limit(component) for component in self._components}
        self._base_deadlines = {component: self._base_deadline(component) for component in self._components}
        self._propagating_calls: dict[Component, list[tuple[float | None, tuple[Component, ...]]]] = {}
        for call, (limit, propagates) in self._limits.items():
            if propagates:
                self._propagating_calls.setdefault(call.caller, []).append((limit, call.targets))

    def solve(self, unstated: float) -> dict[Component, float]:
        """Return each component's deadline in seconds, if every unset timeout is `unstated` seconds."""
        deadlines: dict[Component, float] = {}
        for component, (longest, is_stated) in self._base_deadlines.items():
            longest_wait = longest if is_stated else max(longest, unstated)
            deadlines[component] = min(longest_wait, self._request_limits[component])
        self._propagate(deadlines, unstated)
        return deadlines

    def _propagate(self, deadlines: dict[Component, float], unstated: float) -> None:
        """Extend each deadline to the longest one that a caller passes on. Unset timeouts count as `unstated`."""
        # Dijkstra's algorithm, longest deadline first. Deadlines are negated because `heapq` is a min-heap.
        order = itertools.count()
        heap = [
            (-deadlines[component], next(order), component)
            for component in self._components
            if component in self._propagating_calls
        ]
        heapq.heapify(heap)
        while heap:
            negated_deadline, _, component = heapq.heappop(heap)
            if -negated_deadline < deadlines[component]:
                continue
            for timeout, targets in self._propagating_calls[component]:
                for target in targets:
                    limit = min(
                        unstated if timeout is None else timeout,
                        -negated_deadline,
                        self._request_limits.get(target, math.inf),
                    )
                    if limit > deadlines.get(target, math.inf):
                        deadlines[target] = limit
                        if target in self._propagating_calls:
                            heapq.heappush(heap, (-limit, next(order), target))

    def _base_deadline(self, component: Component) -> tuple[float, bool]:
        """Return the longest timeout of the callers that propagate no deadline, and whether all of them set one."""
        is_consumer = isinstance(component, Caller) and component.consumes
        if isinstance(component, Client | Job) or is_consumer:
            return math.inf, True  # no caller waits for this work
        longest = 0.0
        is_fully_declared = bool(component.incoming_calls)
        for call in component.incoming_calls:
            limit, propagates = self._limits[call]
            if propagates:
                continue
            if limit is None:
                is_fully_declared = False
            else:
                longest = max(limit, longest)
        return longest, is_fully_declared


def _attempt_timeout(call: Call) -> float | None:
    """Return how long one attempt can keep its target busy, in seconds, or None if no timeout is set."""
    if call.spec.asynchronous:
        return math.inf
    limit = try_limit(call)
    return limit.value if isinstance(limit, Known) else None
