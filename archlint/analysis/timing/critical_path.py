"""Builds the critical path of a request: the calls that it waits for, and those that their targets make.

Stages run in sequence, and calls of equal `stage` in parallel. A component's declared latency includes all that it
waits for, so the path is followed only through components that declare none. What is below a component is computed once
for all its callers, so the work grows with the calls, not with the paths.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from functools import cache, cached_property, partial
from itertools import chain
from operator import itemgetter

from msgspec import Struct

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.formulas.tail import LatencyTerm, Quantiles, leaves, quantile_from_mean, share_quantile
from archlint.analysis.requests.graph import shared_graph
from archlint.analysis.requests.kinds import made_together, stages
from archlint.analysis.timing.steps import DIRECT, DownstreamCalls, Step, Transit, Way
from archlint.system.elements import Call, Caller, Component, Flow

MOST_PARTS = 1000
"""The most answers below a component that are followed. A call to a component with more is an open end."""


type _MeasureCache = dict[Hashable, dict[int, tuple[object, object]]]
"""By measure and by `id` of the ways: the ways (kept alive so that the id stays theirs) and their value."""


class UnknownTail(Struct, frozen=True):
    """A step that doesn't declare the quantile that a bound needs. The call `limited_by` ends it after `seconds`."""

    step: Step
    limited_by: Call
    seconds: float = math.inf


class Interval(Struct, frozen=True):
    """Bounds on a latency quantile, in seconds. At `high`, each response is slower for a share `tail` of requests."""

    low: float
    high: float
    tail: float


class Path(Struct, frozen=True):
    """The critical path from an entry. It has one way, a sequence of stages, for each kind of request."""

    entry: Component
    ways: tuple[Way, ...]
    _known: _MeasureCache

    def least(self, q: float) -> float:
        """Return a lower bound of the path's latency at the quantile q: the time of the slowest step alone."""
        return self._total_time(
            cache_key=("least", q),
            call_time=lambda part: part.least(q),
            in_sequence=max,
            across_requests=min,
            view=lambda calls: calls.at_least(rare=1 - q),
        )

    def bounds(self, q: float) -> Interval:
        """Return lower and upper bounds on the path's latency at the quantile q. Part of the plugin API.

        The lower bound is the slowest single step. The upper bound uses Boole's inequality, taking each of the k
        responses at its quantile `1 - (1 - q)/k`.
        """
        tail = (1 - q) / max(1, self.leaves)

        def part_time(part: LatencyTerm) -> float:
            quantile = share_quantile(1 - tail, part.share)
            return part.rounds * part.latency.most(quantile) if quantile > 0 else 0.0

        high = self._total_time(
            cache_key=("most", tail),
            call_time=part_time,
            in_sequence=math.fsum,
            across_requests=max,
            view=lambda calls: calls.at_most(tail),
        )
        return Interval(self.least(q), high, tail)

    def if_slow_together(self, q: float, *, with_transit: bool = True) -> float:
        """Return the path's time if every call is at its own declared q-quantile; infinite if one isn't set."""

        def part_time(part: LatencyTerm) -> float:
            # Any one of a call's responses can make the request slow, so they share the tail beyond q.
            return part.stated_most(tail=(1 - q) / part.count)

        def transit_time(step: Step) -> float:
            if with_transit and share_quantile(q, step.part.share):
                return step.transit.at(q)
            return 0.0

        negligible_share = (1 - q) / self._largest_fan_out
        cache_key = "stated", q, with_transit, negligible_share
        return self._total_time(
            cache_key,
            call_time=part_time,
            in_sequence=math.fsum,
            across_requests=max,
            view=lambda calls: calls.at_most(rare=negligible_share),
            transit_time=transit_time,
        )

    def unknown_tail(self, q: float) -> UnknownTail | None:
        """Return the step with an undeclared q-quantile that has the longest upstream timeout, or None.

        `if_slow_together` counts that timeout in place of the step's latency.
        """

        def step_tails(step: Step, inner: list[UnknownTail] | None) -> list[UnknownTail]:
            """Return the step if its quantile is unknown, or such steps below it, capped by this call's timeout."""
            if inner is None:
                is_unknown = step.part.stated_most((1 - q) / step.part.count) == math.inf
                return [UnknownTail(step, step.call)] if is_unknown else []
            timeout = step.part.latency.longest
            return [UnknownTail(tail.step, step.call, timeout) if timeout < tail.seconds else tail for tail in inner]

        def longest_tail(tails: _StepValues[list[UnknownTail]]) -> list[UnknownTail]:
            return sorted(chain.from_iterable(_all_values(tails)), key=lambda tail: -tail.seconds)[:1]

        negligible_share = (1 - q) / self._largest_fan_out
        tails = self._fold(
            ("unknown tail", q, negligible_share), step_tails, longest_tail, lambda ways: ways.at_most(negligible_share)
        )
        return next((tail for tail in tails if tail.seconds < math.inf), None)

    @property
    def _largest_fan_out(self) -> int:
        """Return the largest number of responses that one call on the path waits for."""

        def step_fan_out(step: Step, inner: int | None) -> int:
            return max(step.part.count, inner or 1)

        def largest(fan_outs: _StepValues[int]) -> int:
            return max(_all_values(fan_outs), default=1)

        return self._fold("widest", step_fan_out, largest, DownstreamCalls.whole)

    def if_known_are_slow(self, q: float) -> float:
        """Return a lower bound on the path's time if every call with a declared latency is at its q-quantile."""
        return self._total_time(
            cache_key=("known", q),
            call_time=lambda part: part.least(q),
            in_sequence=math.fsum,
            across_requests=min,
            view=lambda calls: calls.at_least(rare=1 - q),
        )

    @property
    def mean(self) -> float:
        """Return the mean time that a request waits for all its calls, as far as it is known."""

        def step_mean(step: Step, inner: float | None) -> float:
            part = step.part
            timeout = part.latency.longest
            mean_of_nested_calls = part.share * part.rounds * min(inner or 0.0, timeout)
            return max(part.mean, mean_of_nested_calls)

        sum_for_fastest_request_kind = partial(_combine_times, math.fsum, min)
        return self._fold("mean", step_mean, sum_for_fastest_request_kind, view=DownstreamCalls.whole)

    def least_by_mean(self, q: float) -> float:
        """Return the lowest q-quantile that the calls' mean and time limits allow, or 0 if they allow any."""
        longest = self._total_time(
            cache_key="longest",
            call_time=lambda part: part.rounds * part.latency.longest,
            in_sequence=math.fsum,
            across_requests=max,
            view=DownstreamCalls.whole,
        )
        return quantile_from_mean(self.mean, longest, q)

    def added_by_step(self, name: Hashable, by_step: Callable[[Step], float]) -> float:
        """Return the longest total of `by_step` along the path. `by_step` gives the seconds of one round of a step."""

        def step_total(step: Step, inner: float | None) -> float:
            return step.part.rounds * (by_step(step) + (inner or 0.0))

        def longest_way(totals: _StepValues[float]) -> float:
            return max((math.fsum(max(stage) for stage in way) for way in totals), default=0.0)

        return self._fold(("added", name), step_total, longest_way, DownstreamCalls.at_least)

    @property
    def leaves(self) -> int:
        """Return the number of responses that a request waits for."""

        def step_answers(step: Step, inner: int | None) -> int:
            return step.part.count if inner is None else inner

        def total_answers(counts: _StepValues[int]) -> int:
            return sum(_all_values(counts))

        return self._fold("leaves", step_answers, total_answers, DownstreamCalls.whole)

    def slowest(self, q: float) -> Step | None:
        """Return the step that alone takes longest at the quantile q, or None without steps."""

        def innermost_step(step: Step, inner: Step | None) -> Step | None:
            return inner or step

        def slowest_step(candidates: _StepValues[Step | None]) -> Step | None:
            return max(filter(None, _all_values(candidates)), key=lambda step: step.part.least(q), default=None)

        return self._fold(("slowest", q), innermost_step, slowest_step, lambda ways: ways.at_least(1 - q))

    def longest(self, name: Hashable, seconds: Callable[[Step], float], most: int) -> list[Step]:
        """Return the `most` innermost steps that take the most `seconds`, each call once. `name` is the cache key.

        Steps are ranked as (negated time, depth, step), so the nearest comes first in a tie.
        """

        def timed_steps(step: Step, inner: list[_Timed] | None) -> list[_Timed]:
            """Return the timed steps below this step, one level deeper, or the step itself if it takes any time."""
            if inner is not None:
                return [(negated_time, depth + 1, inner_step) for negated_time, depth, inner_step in inner]
            time = seconds(step)
            return [(-time, 0, step)] if time else []

        def top_steps(timed_lists: _StepValues[list[_Timed]]) -> list[_Timed]:
            first: dict[Call, _Timed] = {}
            for timed in sorted(chain.from_iterable(_all_values(timed_lists)), key=itemgetter(0, 1)):
                _, _, step = timed
                first.setdefault(step.call, timed)
            return list(first.values())[:most]

        ranked = self._fold(("longest steps", name, most), timed_steps, top_steps, view=DownstreamCalls.at_least)
        return [step for _, _, step in ranked]

    @property
    def steps(self) -> Iterator[Step]:
        """Yield the innermost steps, which have no nested calls on the path. A shared step comes once."""
        seen = set[DownstreamCalls]()
        to_visit: list[Iterable[Way]] = [self.ways]
        for ways in to_visit:
            for step in _all_steps(ways):
                if not step.ways:
                    yield step
                elif (below := step.ways.at_least()) not in seen:
                    seen.add(below)
                    to_visit.append(below)

    @property
    def has_open_ends(self) -> bool:
        """Return whether the latency of some target on the path is unknown."""

        def is_open_end(step: Step, inner: bool | None) -> bool:
            if inner is not None:
                return inner
            declared_quantiles = step.part.latency.points
            return bool(step.call.targets and not declared_quantiles)

        return self._fold("open", is_open_end, lambda flags: any(_all_values(flags)), DownstreamCalls.whole)

    def _total_time(
        self,
        cache_key: Hashable,
        call_time: Callable[[LatencyTerm], float],
        in_sequence: _Fold,
        across_requests: _Fold,
        view: _View,
        transit_time: Callable[[Step], float] = lambda _: 0.0,
    ) -> float:
        """Return the path's time in seconds, computed from the innermost calls outwards and cached.

        `call_time` gives one call's time, and `transit_time` its network time. `in_sequence` combines calls that follow
        each other. `across_requests` combines the kinds of request: `min` for a lower bound, or `max` for an upper one.
        `view` rounds the share of requests that reach nested calls.
        """

        def step_time(step: Step, inner: float | None) -> float:
            transit = step.part.rounds * transit_time(step)
            if inner is None:
                return call_time(step.part) + transit
            timeout = step.part.latency.longest
            inner_time = step.part.rounds * min(inner, timeout) + transit
            # A lower bound also uses the call's own latency. For an upper bound, that is only its timeout.
            return max(call_time(step.part), inner_time) if across_requests is min else inner_time

        return self._fold(cache_key, step_time, partial(_combine_times, in_sequence, across_requests), view)

    def _fold[T](
        self,
        name: Hashable,
        of_step: Callable[[Step, T | None], T],
        combine: Callable[[_StepValues[T]], T],
        view: _View,
    ) -> T:
        """Return a measure of the path, computed from the innermost steps outwards and cached for all paths.

        `of_step` gives a step's value from the value below it, and `combine` joins the values of all steps. `view`
        chooses the share for which the ways below a step are measured: few different shares keep the work small.

        A way is the list of sequential stages of one kind of request, and a stage is a list of parallel steps.
        """
        cached: dict[int, tuple[object, T]] = self._known.setdefault(name, {})  # type: ignore[assignment]
        # Iterative post-order traversal. The cache also stores the ways, so that their `id` isn't reused.
        stack: list[Iterable[Way]] = [self.ways]
        while stack:
            ways = stack[-1]
            if id(ways) in cached:
                stack.pop()
                continue
            below = {id(step): view(step.ways) for step in _all_steps(ways) if step.ways}
            if unsolved := [inner for inner in below.values() if id(inner) not in cached]:
                stack.extend(unsolved)
                continue
            values: dict[int, T] = {}
            for step_id, inner in below.items():
                _, values[step_id] = cached[id(inner)]
            step_values = [[[of_step(step, values.get(id(step))) for step in stage] for stage in way] for way in ways]
            cached[id(ways)] = ways, combine(step_values)
        _, result = cached[id(self.ways)]
        return result


type _View = Callable[[DownstreamCalls], DownstreamCalls]

type _Timed = tuple[float, int, Step]
"""The negated seconds of a step, the number of calls that lead to it, and the step."""

type _Fold = Callable[[Iterable[float]], float]
type _StepValues[T] = Sequence[Sequence[Sequence[T]]]
"""A value for each step, by way and stage."""


def _combine_times(combine_stages: _Fold, combine_ways: _Fold, times: _StepValues[float]) -> float:
    """Return a path's time from its steps' times, which are nested by kind of request (way) and parallel stage."""
    if not times:
        return 0.0
    time_per_way = [combine_stages([max(stage) for stage in way]) for way in times]
    return combine_ways(time_per_way)


def _all_steps(ways: Iterable[Way]) -> Iterator[Step]:
    return (step for way in ways for stage in way for step in stage)


def _all_values[T](values: _StepValues[T]) -> Iterator[T]:
    return (value for way in values for stage in way for value in stage)


type _Key = tuple[Component, Flow | None, bool]
"""A component, and the flow and whether it enters there, if that matters."""

type _Calls = list[list[list[Call]]]


class Paths:
    """Builds the critical paths of a workspace. A cycle is cut at its call back to one of the `entries`."""

    def __init__(
        self,
        entries: Iterable[Component],
        components: Iterable[Component],
        seen_by_caller: Callable[[Call], Quantiles],
        transit: Callable[[Call], Transit] = lambda _: DIRECT,
    ) -> None:
        self._starts = [*entries, *components]
        self._latency_of = seen_by_caller
        self._transit = transit
        self._graph = shared_graph()
        self._ways_by_key: dict[_Key, tuple[Way, ...]] = {}
        self._calls_of_targets: dict[tuple[_Key, ...], DownstreamCalls] = {}
        self._measure_cache: _MeasureCache = {}
        self._is_followed = cache(self._can_follow)
        self._has_nested_calls = cache(self._has_more_below)

    def of(self, entry: Component, flow: Flow | None) -> Path:
        """Return the critical path of the flow's requests from the entry. A flow of None means any flow."""
        entry_key = self._key(entry, flow, entered=True)
        stack = [entry_key]
        calls = dict[_Key, _Calls]()
        # Iterative post-order traversal: the first visit pushes a key's targets, and the second builds its ways.
        while stack:
            key = stack[-1]
            if key not in calls:
                calls[key] = [] if key in self._ways_by_key else self._calls_by_way(key)
                stage_calls = [call for way in calls[key] for stage in way for call in stage]
                for call in stage_calls:
                    stack += [target for target in self._target_keys(key, call) if target not in self._ways_by_key]
                continue
            stack.pop()
            if key not in self._ways_by_key:
                self._ways_by_key[key] = self._build_ways(key, calls[key])
        return Path(entry, self._ways_by_key[entry_key], self._measure_cache)

    def _calls_by_way(self, key: _Key) -> _Calls:
        """Return the calls that the key's component waits for, by kind of request and by stage."""
        component, flow, entered = key
        awaited = self._graph.calls_of(component, flow, entered=entered)
        kinds = made_together(awaited, _known_request_names(flow, entered=entered))
        return [[list(stage) for stage in stages(request_calls)] for request_calls in kinds]

    def _build_ways(self, key: _Key, calls: _Calls) -> tuple[Way, ...]:
        """Return the steps for these calls, nested by kind of request (way) and then by parallel stage."""
        return tuple(
            tuple(tuple(self._build_step(key, call) for call in stage) for stage in way) for way in calls if way
        )

    def _build_step(self, key: _Key, call: Call) -> Step:
        """Return the step for a call: its own latency, its targets' nested calls (cached), and its network time."""
        part = LatencyTerm(
            self._latency_of(call),
            share=min(1.0, call.spec.share),
            count=leaves(call),
            parallel=max(1, call.spec.parallel),
        )
        target_keys = self._target_keys(key, call)
        if target_keys not in self._calls_of_targets:
            ways = tuple(way for inner in target_keys for way in self._ways_by_key[inner])
            answers = 0
            for target, _, _ in target_keys:
                _, target_answers = self._ranks_and_fan_outs[target]
                answers += target_answers
            self._calls_of_targets[target_keys] = DownstreamCalls(ways, answers)
        below = self._calls_of_targets[target_keys]
        return Step(call, part, below.at(part.share) if below else (), self._transit(call))

    def _target_keys(self, key: _Key, call: Call) -> tuple[_Key, ...]:
        """Return the keys of the call's targets, or nothing if the path is not followed through them."""
        caller, flow, _ = key
        if not self._is_followed(caller, call):
            return ()
        return tuple(self._key(target, flow, entered=False) for target in call.targets)

    def _key(self, component: Component, flow: Flow | None, *, entered: bool) -> _Key:
        """Return the cache key of the component's ways. It has the flow only if flows differ at or below there."""
        return (component, flow, entered) if component in self._flow_specific else (component, None, False)

    # What holds for all requests

    def _has_more_below(self, call: Call) -> bool:
        """Return whether all targets of the call make calls, and declare no latency that includes those calls."""
        if not call.targets or not all(isinstance(target, Caller) and target.calls for target in call.targets):
            return False
        declared_quantiles = self._latency_of(call).points
        return not declared_quantiles

    def _can_follow(self, caller: Component, call: Call) -> bool:
        """Return whether to follow the path into the call's targets: not into a cycle, or too large a fan-out."""
        if not self._has_nested_calls(call):
            return False
        caller_rank, _ = self._ranks_and_fan_outs.get(caller, (0, 0))
        below = [self._ranks_and_fan_outs[target] for target in call.targets]
        # Ranks are topological, so a target ranks below its caller unless the call closes a cycle.
        if any(target_rank >= caller_rank for target_rank, _ in below):
            return False
        fan_out = sum(responses for _, responses in below)
        return fan_out <= MOST_PARTS

    @cached_property
    def _ranks_and_fan_outs(self) -> dict[Component, tuple[int, int]]:
        """Return each component's topological rank, and the number of responses that it waits for.

        A component ranks after the components that it calls, except in a cycle.
        """
        request_calls: dict[Component, list[Call]] = {
            component: [call for call in component.calls if call.follows_request]
            for component in dict.fromkeys(self._starts)
            if isinstance(component, Caller)
        }

        def followed_targets(component: Component) -> Iterator[Component]:
            return (
                target
                for call in request_calls.get(component, ())
                if self._has_nested_calls(call)
                for target in call.targets
            )

        by_component: dict[Component, tuple[int, int]] = {}
        for rank, component in enumerate(postorder(self._starts, followed_targets)):
            count = 0
            for call in request_calls.get(component, ()):
                below = [by_component.get(target) for target in call.targets] if self._has_nested_calls(call) else []
                answers_below = sum(answers for _, answers in filter(None, below))
                # A target that has no rank yet closes a cycle.
                is_followed = below and None not in below and answers_below <= MOST_PARTS
                count += answers_below if is_followed else leaves(call)
            by_component[component] = rank, count
        return by_component

    @cached_property
    def _flow_specific(self) -> set[Component]:
        """Return the components at or below which the requests of different flows wait for different calls."""
        components = set[Component]()
        # Targets come before their callers in this order.
        for component in self._ranks_and_fan_outs:
            calls = component.calls if isinstance(component, Caller) else ()
            has_flow_specific_call = not self._graph.are_for_all(component)
            targets = (target for call in calls if self._is_followed(component, call) for target in call.targets)
            if has_flow_specific_call or not components.isdisjoint(targets):
                components.add(component)
        return components


def _known_request_names(flow: Flow | None, *, entered: bool) -> tuple[str, ...]:
    """Return the names that are known of a request: its flow and, at the entry, its operation."""
    if flow is None:
        return ()
    if entered and flow.spec.operation is not None:
        return (flow.name, flow.spec.operation)
    return (flow.name,)
