"""Computes how retries multiply the load of a failing component, and whether it recovers once the cause is gone.

The amplification is the product of min(attempts, 1 + budget) over all layers above the component, including clients,
because each layer retries what the layer below gave up on. A layer only counts if the failure reaches it (through a
required, synchronous call without a fallback, in the same flow) and it retries such failures. Message consumers, jobs,
and clients that reconnect with backoff and jitter don't count.

Sources: B. Beyer et al. (ed.), "Site Reliability Engineering", chapter 22, O'Reilly, 2016; N. Bronson et al.,
"Metastable Failures in Distributed Systems", HotOS 2021; L. Huang et al., "Metastable Failures in the Wild", OSDI 2022.
"""

from __future__ import annotations

import math
import sys
from bisect import bisect_left
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import NamedTuple

from msgspec import Struct

from archlint.analysis.formulas.graph import Graph, strongly_connected_components
from archlint.analysis.load.capacity import Capacity
from archlint.analysis.load.overload.breakers import can_trip
from archlint.analysis.load.overload.mitigations import rate_while_slow
from archlint.analysis.memo import once
from archlint.analysis.requests.kinds import flows_allowed, flows_arriving, flows_brought, may_ask_for
from archlint.analysis.requests.links import is_cached
from archlint.analysis.requests.units import causes_of, restriction_of
from archlint.analysis.technology import stays_open
from archlint.analysis.timing.balancers import ENDLESS as ENDLESS
from archlint.analysis.timing.balancers import attempts_through_balancers
from archlint.analysis.timing.proxies import passes_on
from archlint.analysis.timing.retries import Retries
from archlint.analysis.timing.retry_policy import (
    AFTER_A_WHOLE_TRY,
    attempts,
    backs_off,
    is_retried,
    layers_below,
    total_wait,
    try_limit,
)
from archlint.analysis.values import Derived, Known, Unknown, combine, gather
from archlint.system.elements import (
    NONE,
    Call,
    Caller,
    Client,
    Component,
    Flow,
    Job,
    Service,
    System,
    given,
    present,
    stated,
)
from archlint.system.implied_calls import is_way_in, ways_in
lazy from archlint.manifest.models.calls import RetriesSpec, RetryLayerSpec

REPORTED = AFTER_A_WHOLE_TRY | {"5xx", "reset"}
"""The failures that a layer reports to its caller when something below it fails."""

WHILE_SLOW = AFTER_A_WHOLE_TRY | {"conflict"}

ERRORS = frozenset({"5xx", "reset", "any"})

CHANCE = 2.0
"""In simulations, full queues of up to so many timeouts emptied by chance.

While the first retries still wait for their timeouts, less arrives than is served.
"""

MOST_TRIES = 1e9
"""The cap on multiplied attempts. It is effectively infinite, but keeps the arithmetic finite."""

LONGEST_OUTAGE = 365 * 86_400.0
"""Attempts that would start after this many seconds don't contribute to an overload."""
MOST_LAYERS = 32
"""The most layers of a storm that are named. Further layers still count."""


def tries_under_failure(attempts: float, budget: float | None = None) -> float:
    """Return the attempts that one request causes while all fail: min(attempts, 1 + budget).

    `budget` is the retry budget, as a share of first requests.
    """
    return attempts if budget is None else min(attempts, 1 + budget)


def _attempts_of_layer(layer: RetriesSpec | RetryLayerSpec, attempts: float, failures: frozenset[str]) -> float:
    """Return one retry layer's attempts per request, or 1 if it retries none of these failures."""
    if layer.on is not None and failures.isdisjoint(layer.on):
        return 1.0
    return tries_under_failure(float(attempts), present(layer.budget))


def tries_within(attempts: float, one_try: float, pause: float, deadline: float) -> float:
    """Return how many attempts begin before the deadline, if each takes `one_try` and a `pause` follows it."""
    if deadline == math.inf or one_try + pause <= 0:
        return attempts
    begun = deadline / (one_try + pause)
    return attempts if begun >= attempts else max(1.0, float(math.ceil(begun)))


class Overload(Struct, frozen=True):
    """A component under all retries of its callers, to decide whether it recovers once a fault is gone.

    `load` is the first attempts per second, `tries` what retries make of each, and `capacity` what the component serves
    per second. `longest_wait` is the longest that a request waits and is still served, and `timeout` is when its caller
    gives up, both in seconds.
    While every request times out, `load` x `tries` arrive. If that reaches the capacity, the queue that the fault left
    never drains. If the wait is longer than the timeout, all that is served has been given up, so every request keeps
    timing out. Both must hold: a shorter queue serves what is still needed, and a lower load drains the queue.
    """

    load: float
    tries: float
    capacity: float
    longest_wait: float
    timeout: float

    @property
    def demand(self) -> float:
        """Return the requests per second, retries included, while every request times out."""
        return self.load * self.tries

    @property
    def recovers(self) -> bool:
        """Return whether the overload ends automatically: the demand fits, or queued requests are served in time."""
        return self.demand < self.capacity or self.longest_wait <= self.timeout

    @property
    def is_trapped(self) -> bool:
        """Return whether the component stays overloaded after the fault is gone.

        A full queue that is only a little longer than the timeout may empty by chance. Then neither this nor `recovers`
        is true.
        """
        return not self.recovers and self.longest_wait > CHANCE * self.timeout


class Storm(Struct, frozen=True):
    """The retries that reach a component through one call: how many `tries` one request causes.

    `layers` are the calls whose retries multiply, from the component outwards.
    """

    call: Call
    tries: float
    layers: tuple[Call, ...]


class _Chain(NamedTuple):
    """A chain of calls that ends in `call`, with its attempts per request. `flows` is a bitmask of its flows."""

    attempts: float
    flows: int
    call: Call
    outer: _Chain | None


class Amplification:
    """The retry amplification of every component of a workspace."""

    def __init__(self, systems: Mapping[str, System], capacity: Capacity, retries: Retries) -> None:
        self.systems = systems
        self.capacity = capacity
        self.retries = retries
        self._attempts_by_call: dict[tuple[Call, frozenset[str]], float] = {}
        self._storms: dict[Call, Storm] = {}
        self._attempts_by_component: dict[Component, Derived[float]] = {}
        self._shortest_timeouts: dict[Component, Derived[float]] = {}

    def own(self, call: Call) -> float:
        """Return this call's attempts per request while its target is too slow.

        Conflicts count too, because slow transactions cause them.
        """
        return self._attempts_for_failures(call, WHILE_SLOW)

    def relayed(self, call: Call) -> float:
        """Return this call's attempts per request while its target passes on failures from its own dependencies."""
        return self._attempts_for_failures(call, REPORTED)

    def of_errors(self, call: Call) -> float:
        """Return this call's attempts per request while its target fails immediately."""
        return self._attempts_for_failures(call, ERRORS)

    def _attempts_for_failures(self, call: Call, failures: frozenset[str]) -> float:
        """Return the attempts per request for these failures, multiplied over the caller, lower layers and proxies."""
        policy = present(call.spec.retries)
        if policy is None and not call.through and not passes_on(call):
            return 1.0
        cached = self._attempts_by_call.get((call, failures))
        if cached is not None:
            return cached
        caller_attempts, *lower_attempts = self._attempts_per_layer(call, failures)
        if caller_attempts == math.inf:
            caller_attempts = ENDLESS  # a finite stand-in for unlimited retries
        total = caller_attempts * math.prod(lower_attempts) * attempts_through_balancers(call, failures)
        if layers_below(call):
            total = min(total, MOST_TRIES)
        self._attempts_by_call[call, failures] = total
        return total

    @once  # called again for each layer of the storm
    def factors(self, storm: Storm) -> Sequence[float]:
        """Return the attempts of each layer in a storm, outermost first. Unlimited attempts are infinity."""
        factors: list[float] = []
        for call in reversed(storm.layers):
            factors += self._factors_of_call(call, WHILE_SLOW if call is storm.call else REPORTED)
        return factors

    @once  # a call is a layer of all storms below it
    def _factors_of_call(self, call: Call, failures: frozenset[str]) -> Sequence[float]:
        """Return the attempt counts above 1 of the caller, its load balancer and the lower retry layers."""
        caller_attempts, *lower_attempts = self._attempts_per_layer(call, failures)
        balancer_attempts: float = attempts_through_balancers(call, failures)
        if balancer_attempts == ENDLESS:
            balancer_attempts = math.inf
        return [
            attempt_count
            for attempt_count in (caller_attempts, balancer_attempts, *lower_attempts)
            if attempt_count > 1
        ]

    def _attempts_per_layer(self, call: Call, failures: frozenset[str]) -> list[float]:
        """Return the attempts of the caller's retry policy, then those of each layer below it.

        The result is [1] without retries, or if a circuit breaker stops them.
        """
        policy = present(call.spec.retries)
        count = attempts(call)
        # A caller that takes work at its own pace takes nothing new while it retries.
        if policy is None or self._sets_its_own_pace(call.caller) or reconnects_calmly(call):
            return [1.0]
        if not isinstance(count, Known) or can_trip(call, self.capacity) is True:
            return [1.0]
        caller_attempts = _attempts_of_layer(policy, count.value, failures)
        caller_attempts = (
            self._attempts_before_deadline(call, caller_attempts) if caller_attempts > 1 else caller_attempts
        )
        lower_attempts = (_attempts_of_layer(layer, layer.attempts, failures) for layer in layers_below(call))
        return [caller_attempts, *lower_attempts]

    def _sets_its_own_pace(self, caller: Component) -> bool:
        """Return whether the caller is a job or only consumes messages, so that no requests pile up behind it."""
        return isinstance(caller, Job) or (isinstance(caller, Service) and self.capacity.load.only_consumes(caller))

    def _attempts_before_deadline(self, call: Call, attempt_count: float) -> float:
        """Return how many of the attempts start before the call's deadline. An unset duration counts as 0."""
        cap = self.retries.cap(call)
        limit = try_limit(call)
        deadline = cap.value if isinstance(cap, Known) else math.inf
        one_try = limit.value if isinstance(limit, Known) else 0.0
        policy = call.spec.retries
        # Get an upper bound first, assuming that every backoff is as short as the one before the second attempt.
        attempt_count = tries_within(attempt_count, one_try, total_wait(policy, 2), deadline)
        if attempt_count in (1, math.inf):
            return attempt_count
        if deadline == math.inf:
            # Even without a deadline, backoff can delay attempts until after any realistic outage.
            deadline, one_try = LONGEST_OUTAGE, 0.0
        # Binary search on each attempt's start time, because the backoff may grow between attempts.
        counts = range(1, math.ceil(min(attempt_count, sys.maxsize - 1)) + 1)
        begun = bisect_left(counts, deadline, key=lambda count: (count - 1) * one_try + total_wait(policy, count))
        return min(attempt_count, max(1.0, float(begun)))

    def storm(self, call: Call) -> Storm:
        """Return the retry storm that hits the call's targets while they are slow, using the worst caller chain."""
        storm = self._storms.get(call)
        if storm is None:
            storm = self._storms[call] = self._compute_storm(call)
        return storm

    def _compute_storm(self, call: Call) -> Storm:
        """Multiply the call's attempts by those of its worst caller chain, and list the calls that retry."""
        call_attempts = self.own(call)
        chain = next(self._chains_above(call, self._worst_caller_chains), None)
        layers = [call] if call_attempts > 1 else []
        attempt_count = min(call_attempts * (1.0 if chain is None else chain.attempts), MOST_TRIES)
        while chain is not None and len(layers) <= MOST_LAYERS:
            if self.relayed(chain.call) > 1:
                layers.append(chain.call)
            chain = chain.outer
        return Storm(call, attempt_count, tuple(layers))

    def _chains_above(self, call: Call, chains_by_component: Mapping[Component, list[_Chain]]) -> Iterator[_Chain]:
        """Yield the chains of callers whose requests make the call and fail with it, the worst first."""
        chains = chains_by_component.get(call.caller, ()) if call.is_hard else ()
        # A chain leads to the call if they have a flow in common (as bit masks), and it may request its operation.
        return (chain for chain in chains if chain.flows & flows_allowed(call) and may_ask_for(chain.call, call))

    @cached_property
    def _worst_caller_chains(self) -> dict[Component, list[_Chain]]:
        """Return each component's caller chains with the highest amplification, one per flow, worst first.

        Calls within a cycle multiply what comes from outside it only once.
        """
        graph: Graph[Component] = Graph()
        calls = list(self._calls_with_or_below_retries())
        for call in calls:
            for target in call.targets:
                graph.add_edge(target, call.caller)
        # If no call is restricted to certain flows or operations, the worst chain applies to every flow.
        chains_to_keep = None if any(map(restriction_of, calls)) else 1
        chains: dict[Component, list[_Chain]] = {}
        for members in strongly_connected_components(graph):
            group_chains = {member: self._chains_into(member, chains)[:chains_to_keep] for member in members}
            chains.update(group_chains)
        return chains

    def _calls_with_or_below_retries(self) -> Iterator[Call]:
        """Yield the calls whose retries multiply, and all run-time calls downstream of them."""
        queue = [call for call in self._runtime_calls() if self.relayed(call) > 1]
        seen = dict.fromkeys(queue)
        for call in queue:
            yield call
            for target in call.targets:
                for next_call in target.calls if isinstance(target, Caller) else ():
                    if next_call not in seen and next_call.spec.phase == "runtime":
                        seen[next_call] = None
                        queue.append(next_call)

    def _chains_into(self, component: Component, chains_by_component: Mapping[Component, list[_Chain]]) -> list[_Chain]:
        """Return the most amplifying caller chain into the component for each flow, worst first."""
        chains: list[_Chain] = []
        for call in self._calls_to(component):
            call_attempts = self.relayed(call)
            for outer in self._chains_above(call, chains_by_component):
                arriving = flows_arriving(outer.flows & flows_allowed(call), call, component)
                chains.append(_Chain(min(call_attempts * outer.attempts, MOST_TRIES), arriving, call, outer))
            if call_attempts > 1:
                chains.append(_Chain(call_attempts, flows_brought(call, component), call, None))
        return self._worst_for_each_flow(chains, component)

    @staticmethod
    def _worst_for_each_flow(chains: list[_Chain], component: Component) -> list[_Chain]:
        """Return the chains, most attempts first, without those whose flows all have a worse chain."""
        worst = list[_Chain]()
        covered_flows = dict[Call | None, int]()
        for chain in sorted(chains, key=lambda chain: -chain.attempts):
            # Different calls may request different operations, so track the flow bitmask per call.
            incoming_call = chain.call if stated(component.spec, "operations") else None
            if chain.flows & ~covered_flows.get(incoming_call, 0):
                worst.append(chain)
                covered_flows[incoming_call] = covered_flows.get(incoming_call, 0) | chain.flows
        return worst

    def _runtime_calls(self) -> Iterator[Call]:
        """Yield all run-time calls of all systems, and the calls by which flows enter through balancers."""
        for system in self.systems.values():
            for call in system.calls:
                if call.spec.phase == "runtime":
                    yield call
        yield from self.ways_in.values()

    @cached_property
    def ways_in(self) -> dict[Flow, Call]:
        """Return, for each flow whose requests a balancer may retry, a call that represents these requests."""
        entries: dict[Component, None] = {}
        for system in self.systems.values():
            for flow in system.flows.values():
                if flow.through and flow.entry is not None:
                    entries[flow.entry] = None
        retried: dict[Flow, Call] = {}
        for entry in entries:
            calls_by_flow = ways_in(entry)
            retried |= {flow: call for flow, call in calls_by_flow.items() if self.relayed(call) > 1}
        return retried

    def _calls_to(self, component: Component) -> list[Call]:
        """Return the run-time calls to the component, and those by which flows enter it through balancers."""
        return [*calls_to(component), *filter(None, map(self.ways_in.get, component.entered_by))]

    def _first_attempt_rate(self, call: Call) -> Derived[float]:
        """Return the first attempts per second of a call; for the entry of flows, the sum of their peaks."""
        if not is_way_in(call):
            return self.capacity.load.of_call(call)
        peaks = [flow.spec.peak for flow in causes_of(call).flows]
        return Unknown("flows.*.peak") if None in peaks else Known(math.fsum(map(given, peaks)))

    def tries_at(self, component: Component) -> Derived[float]:
        """Return the requests that arrive for each first attempt while the component answers too late.

        This is the mean over all callers, weighted by their rates. Load that no call brings (cache misses, flows)
        counts once.
        """
        attempt_count = self._attempts_by_component.get(component)
        if attempt_count is None:
            attempt_count = self._attempts_by_component[component] = self._compute_attempts_at(component)
        return attempt_count

    def _compute_attempts_at(self, component: Component) -> Derived[float]:
        """Return the mean attempts per request over all sources of the component's load, weighted by their rates."""
        storms = [self.storm(call) for call in self._calls_to(component)]
        distinct_attempts = {self._attempts_let_through(storm) for storm in storms}
        retried_flows = sum(
            len(causes_of(self.ways_in[flow]).flows) for flow in component.entered_by if flow in self.ways_in
        )
        only_some_flows_retry = 0 < retried_flows < len(component.entered_by)
        if not storms or only_some_flows_retry or is_cached(component):
            # Some load arrives without retries.
            distinct_attempts.add(1.0)
        # If all sources have the same factor, the mean doesn't depend on their rates.
        if len(distinct_attempts) == 1:
            return Known(distinct_attempts.pop(), "derived")
        return combine(
            _mean_attempts, self.capacity.load.requests(component), gather(self._rates_and_attempts(component, storms))
        )

    def _attempts_let_through(self, storm: Storm) -> float:
        """Return the storm's attempts per request that get past the call's bulkhead or pool, at least 1."""
        max_rate = rate_while_slow(storm.call)
        rate = self._first_attempt_rate(storm.call)
        if max_rate is None or not isinstance(rate, Known) or not rate.value:
            return storm.tries
        return min(storm.tries, max(1.0, max_rate / rate.value))

    def shortest_timeout(self, component: Component) -> Derived[float]:
        """Return the shortest time limit, in seconds, among the retried calls to the component."""
        timeout = self._shortest_timeouts.get(component)
        if timeout is None:
            storms = [self.storm(call) for call in self._calls_to(component)]
            limits = [try_limit(storm.call) for storm in storms if storm.tries > 1]
            is_unknown = any(isinstance(limit, Unknown) for limit in limits)
            timeout = Unknown("services.*.calls.*.timeout") if is_unknown else combine(min, gather(limits))
            self._shortest_timeouts[component] = timeout
        return timeout

    def _rates_and_attempts(self, component: Component, storms: list[Storm]) -> Iterator[Derived[tuple[float, float]]]:
        """Yield each storm's rate of first attempts at the component, with its attempts per request."""
        for storm in storms:
            rate = self._first_attempt_rate(storm.call)
            target_count = len(storm.call.targets)
            attempt_count = self._attempts_let_through(storm)
            if isinstance(rate, Unknown):
                yield Unknown("services.*.calls.*.rate")
            else:
                yield Known((rate.value / max(1, target_count), attempt_count), "derived")

    @cached_property
    def storms(self) -> Mapping[Call, tuple[tuple[Component, Storm], ...]]:
        """Return the storms with the components they reach, by the call at which each storm is reported."""
        return self._group_storms(lambda storm: (told_at(storm),))

    @cached_property
    def storms_within(self) -> Mapping[Call, tuple[tuple[Component, Storm], ...]]:
        """Return, for each retrying call, the storms that it adds to but that are reported at another call.

        Each storm comes with a component that it reaches.
        """
        return self._group_storms(_unreported_layers)

    def _group_storms(
        self, layers: Callable[[Storm], Iterable[Call]]
    ) -> dict[Call, tuple[tuple[Component, Storm], ...]]:
        """Return each storm with each of its targets, grouped by the calls that `layers` gives for the storm."""
        by_layer: dict[Call, list[tuple[Component, Storm]]] = {}
        for storm in self._all_storms:
            for layer in layers(storm):
                by_layer.setdefault(layer, []).extend((target, storm) for target in storm.call.targets)
        return {layer: tuple(reached) for layer, reached in by_layer.items()}

    @cached_property
    def _all_storms(self) -> tuple[Storm, ...]:
        """Return a retry storm for each call that retries, or whose upstream callers do."""
        multiplied = (
            call
            for call in self._runtime_calls()
            if self.own(call) > 1 or any(self._chains_above(call, self._worst_caller_chains))
        )
        return tuple(storm for storm in map(self.storm, multiplied) if storm.layers)

    def through(self, call: Call) -> list[Storm]:
        """Return the storms in which the call is a layer."""
        return [storm for _, storm in (*self.storms.get(call, ()), *self.storms_within.get(call, ()))]

    def most_through(self, call: Call) -> float:
        """Return the maximum attempts per request of any storm in which the call is a layer, or 1 if there is none."""
        return max((storm.tries for storm in self.through(call)), default=1.0)


def reconnects_calmly(call: Call) -> bool:
    """Return whether the call is a client's persistent connection, and reconnects with backoff and jitter.

    Its attempts then replace its requests, and are spread over time.
    """
    client = call.caller
    if not isinstance(client, Client) or not backs_off(call) or stated(call.spec, "retries.jitter") in (None, NONE):
        return False
    is_its_connection = len(client.calls) == 1 and not call.is_periodic
    return stays_open(call) or (is_its_connection and stated(client.spec, "reconnect") is not None)


def told_at(storm: Storm) -> Call:
    """Return the call where a storm is reported: the innermost retried layer without a retry budget.

    A fix is most effective there.
    """
    retried = [call for call in storm.layers if is_retried(call)] or storm.layers
    return next((call for call in retried if not _has_retry_budget(call)), retried[0])


def _unreported_layers(storm: Storm) -> list[Call]:
    reported = told_at(storm)
    return [layer for layer in storm.layers if layer is not reported]


def _has_retry_budget(call: Call) -> bool:
    return stated(call.spec, "retries.budget") not in (None, NONE)


def _mean_attempts(total: float, storms: list[tuple[float, float]]) -> float:
    """Return the mean attempts per request, from (rate, attempts) pairs. The rest of `total` isn't retried."""
    by_calls = math.fsum(rate for rate, _ in storms)
    all_requests = max(by_calls, total)
    all_attempts = math.fsum(rate * attempt_count for rate, attempt_count in storms)
    return (all_attempts + all_requests - by_calls) / all_requests if all_requests else 1.0


def calls_to(component: Component) -> Iterator[Call]:
    """Yield the run-time calls that reach a component."""
    return (call for call in component.incoming_calls if call.spec.phase == "runtime" and component in call.targets)


def ends_given_up_work(call: Call) -> bool:
    """Return whether the target stops abandoned work, through deadline propagation or cancellation."""
    return call.spec.deadline == "propagated" or call.spec.cancellation is True


def longest_wait(component: Component, rate_of_one: float) -> float | None:
    """Return the maximum seconds in one instance's queue, or None unless both its depth and timeout are set.

    This is the shorter of the queue's timeout and the time to serve a full queue.
    """
    queue = stated(component.spec, "queue")
    if queue == NONE:
        return 0.0
    if queue == "unbounded":
        return math.inf
    depth = stated(component.spec, "queue.depth")
    limit = stated(component.spec, "queue.timeout")
    bounds = [float(limit)] if limit is not None else []
    if depth is not None:
        bounds.append(depth / rate_of_one if rate_of_one else math.inf)
    return min(bounds) if len(bounds) == 2 else None
