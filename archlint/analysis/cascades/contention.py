"""Computes the demand on each service in one round of a cascade, and the workers and connections that it needs."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property, partial

from msgspec.structs import replace

from archlint.analysis.cascades.answers import FailureRates
from archlint.analysis.cascades.delays import Delays, DelaySources, mean
from archlint.analysis.cascades.held_slots import fills_its_bulkhead, holds_a_slot
from archlint.analysis.cascades.loss import Loss, OutageModel, instances_left, loses_instances
from archlint.analysis.cascades.occupancy import (
    Demand,
    FullPool,
    Occupancy,
    Route,
    carrier,
    hold_time,
    made_while_kept,
    occupancy,
)
from archlint.analysis.cascades.poolers import ConnectionUse, calls_sharing, servers_used, short_of_connections
from archlint.analysis.cascades.shifted_load import ShiftedTraffic, offered, shifted
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.connections.callers import calls_at, is_pooler
from archlint.analysis.load.instances import serving_nodes
from archlint.analysis.load.overload.breakers import can_trip
from archlint.analysis.load.overload.waiting import requests_making
from archlint.analysis.load.rates.known_load import defaults_of
from archlint.analysis.load.rates.pace import periodic_rate
from archlint.analysis.load.rates.propagation import Amount, Solution
from archlint.analysis.load.rates.traffic import beyond_misses
from archlint.analysis.requests.units import causes_of, restriction_of
from archlint.analysis.timing.balancers import PATIENCE
from archlint.analysis.timing.proxies import longest_wait
from archlint.analysis.timing.retry_policy import request_limit_on
from archlint.analysis.timing.usual_times import usual_time
from archlint.analysis.values import Known
from archlint.system.elements import Cache, Call, Caller, Component, Job, Network, Publish, Service, present, stated
from archlint.system.implied_calls import ways_in

POOLS_IN_A_ROW = 8
"""The most pools along one path whose waits are passed on within one round."""


class Contention:
    """The load after a loss, and its use of workers and pools, given the requests that fail or are rejected."""

    def __init__(
        self, model: OutageModel, loss: Loss, answers: FailureRates, refused: Mapping[Component, float]
    ) -> None:
        self._model = model
        self._loss = loss
        self._answers = answers
        self._load = model.capacity.load
        # Callers see timeouts after a hang and immediate errors after a crash, and may retry these differently.
        attempts = model.amplification.relayed if loss.slow else model.amplification.of_errors
        self._traffic = ShiftedTraffic(self._load.systems, answers, attempts, refused, defaults=defaults_of(self._load))
        self._call_rates_cache: dict[Caller, tuple[dict[Call, float], dict[Route, float]]] = {}
        self.now = shifted(self._load, answers, attempts, refused)
        self._refused = refused

    def offered(self, component: Component) -> Amount:
        """Return the load that the component gets after the loss."""
        return offered(self._load.solution, component, self.now.arriving[component])

    @cached_property
    def substitutes(self) -> set[Component]:
        """Return the components that get calls which usually go elsewhere, such as a fallback or a cache's store."""
        calls = (call for component in self._answers.touched for call in component.incoming_calls)
        receivers: set[Component] = set()
        for call in calls:
            may_be_redirected = call.fallbacks or isinstance(call.target, Cache)
            if may_be_redirected and not self._answers.is_stopped(call.caller):
                usual = dict(self._load.traffic.reached(call))
                receivers.update(receiver for receiver, _ in self._traffic.reached(call) if receiver not in usual)
        return receivers

    def first_attempts(self, component: Component) -> Amount:
        """Return the load that the component gets after the loss, without retries."""
        return offered(self._load.solution, component, self._without_retries.arriving[component])

    def gets_retries(self, component: Component) -> bool:
        """Return whether retries of failed requests add to the component's load."""
        if self.added.get(component, 0.0) <= 0:
            return False
        first_attempts = self._without_retries.arriving[component]
        return exceeds(self.now.arriving[component].total.value, first_attempts.total.value)

    @cached_property
    def _without_retries(self) -> Solution:
        return shifted(self._load, self._answers, lambda _: 1.0, self._refused)

    @cached_property
    def added(self) -> dict[Component, float]:
        """Return the requests per second that each component gets on top of its usual load; negative for fewer."""
        healthy = self._load.solution
        changes = {}
        for component, arriving in self.now.arriving.items():
            if arriving is not healthy.arriving.get(component) and component in healthy.handled:
                usual = healthy.handled[component].total.value
                now = offered(healthy, component, arriving).total.value
                if exceeds(now, usual) or exceeds(usual, now):
                    changes[component] = now - usual
        return changes

    def occupancies(self, hanging: DelaySources) -> dict[Service, Occupancy]:
        """Return the use of workers and pools of each service that the loss may affect."""
        by_service: dict[Service, Occupancy] = {}
        # Repeat, because a full pool changes how long the callers above it wait.
        for _ in range(POOLS_IN_A_ROW if self._demands else 0):
            waits = self._mean_waits(hanging) if hanging.down or hanging.pools or hanging.servers else {}
            for service, demand in self._demands.items():
                own_waits = {call: waits[call] for call in demand.rates if call in waits}
                by_service[service] = occupancy(replace(demand, waits=own_waits))
            pools = by_call(pool for service_use in by_service.values() for pool in service_use.pools)
            if pools == hanging.pools:
                break
            hanging = replace(hanging, pools=pools)
        return by_service

    def connections(self, hanging: DelaySources) -> Iterator[FullPool]:
        """Yield the calls for which a pooler or a store has too few connections after the loss, as full pools."""
        concerned = (*self._answers.callers, *self.added)
        servers = [server for server in servers_used(concerned) if not self._answers.is_stopped(server)]
        if not servers:
            return
        delays = self._delays(replace(hanging, pools={}, servers={}))  # a queued request holds no connection
        for server in servers:
            calls = (call for call in calls_sharing(server) if not self._answers.is_stopped(call.caller))
            uses = {call: self._connection_use(call, delays) for call in calls}
            if isinstance(server, Network):
                healthy_nodes = serving_nodes(server)
                nodes = serving_nodes(server, self._instances_left(server))
            else:
                healthy_nodes = stated(server.spec, "shards") or 1
                nodes = healthy_nodes
            callers = partial(self._instances_left, at_most=True)  # more instances open more connections
            yield from short_of_connections(server, nodes, uses, callers, strained=nodes < healthy_nodes)

    def _connection_use(self, call: Call, delays: Delays) -> ConnectionUse:
        """Return the call's rate, and the connections that it keeps busy now and before the loss."""
        healthy_rate = self._load.of_call_at_least(call)
        rates, attempt_rates = self._call_rates(call.caller)
        # Little's law: connections in use = rate x hold time.
        busy = math.fsum(rate * hold_time(route) for route, rate in attempt_rates.items() if carrier(route) is call)
        before = healthy_rate.value * hold_time((call, call.targets[0])) if isinstance(healthy_rate, Known) else 0.0
        # A per-thread connection also stays in use while its request waits for other calls.
        held_for_others = math.fsum(
            self._waiting_requests(other_call, rates.get(other_call, 0.0), delays)
            for other_call in made_while_kept(call)
        )
        waiting = self._waiting_requests(call, rates[call], delays)
        return ConnectionUse(rate=rates[call], now=busy + waiting, usual=before, kept=held_for_others)

    def _waiting_requests(self, call: Call, rate: float, delays: Delays) -> float:
        """Return how many requests wait for the call at the same time; 0 if a circuit breaker ends the wait."""
        if not rate:
            return 0.0
        breaker_may_open = can_trip(call, self._model.capacity) is not False
        if breaker_may_open:
            return 0.0
        request_rate = requests_making(call, rate)
        mean_wait = min(mean(delays.of_admitted(call)), request_limit_on(call))
        return request_rate * mean_wait  # Little's law

    def networks(self, hanging: DelaySources, *, limited: bool = True) -> dict[Component, Occupancy]:
        """Return the waiting requests in each network that declares how many it can hold.

        With `limited=False`, return those of the networks that declare no limit.
        """
        passed = (
            candidate for candidate in networks_before(self._answers.callers) if not self._answers.is_stopped(candidate)
        )
        networks = [candidate for candidate in passed if bool(_concurrency_limit(candidate)) == limited]
        if not networks:
            return {}
        delays = self._delays(hanging)
        return {network: self._network_occupancy(network, delays, hanging) for network in networks}

    def _network_occupancy(self, network: Network, delays: Delays, hanging: DelaySources) -> Occupancy:
        """Return the requests in flight in a network, from the calls and flows that pass through it."""
        waiting_by_call = dict[Call, float]()
        healthy_in_flight = 0.0
        for call in calls_at(network):
            if call.spec.phase != "runtime":
                continue
            rate = 0.0
            if not self._answers.is_stopped(call.caller):
                rates, _ = self._call_rates(call.caller)
                rate = rates[call]
            waiting_by_call[call] = self._waiting_requests(call, rate, delays)
            healthy_in_flight += rate * hold_time((call, call.targets[0]))
        for entry_call, waiting_requests, healthy_requests in self._flow_requests_in(network, delays, hanging):
            waiting_by_call[entry_call] = waiting_by_call.get(entry_call, 0.0) + waiting_requests
            healthy_in_flight += healthy_requests
        waiting = {call: count for call, count in waiting_by_call.items() if count}
        return Occupancy(_concurrency_limit(network), held=waiting, other=healthy_in_flight, pools=())

    def _flow_requests_in(
        self, network: Network, delays: Delays, hanging: DelaySources
    ) -> Iterator[tuple[Call, float, float]]:
        """Yield (entry call, requests waiting, requests normally in flight) for each flow through the network."""
        entries = dict.fromkeys(flow.entry for flow in network.system.flows.values() if flow.entry is not None)
        for entry in entries:
            hangs = hanging.down and self._answers.is_down(entry)
            for entry_call in ways_in(entry).values():
                if network not in entry_call.through:
                    continue
                timeout = min(PATIENCE, *map(longest_wait, entry_call.through))  # of users, or of a proxy
                for flow in causes_of(entry_call).flows:
                    peak = flow.spec.peak
                    if not peak:
                        continue
                    share_by_wait = {timeout: 1.0} if hangs else delays.for_flow(flow).wait(entry)
                    mean_wait = math.fsum(min(time, timeout) * share for time, share in share_by_wait.items())
                    yield entry_call, peak * mean_wait, peak * (usual_time(entry) or 0.0)

    def _instances_left(self, caller: Component, *, at_most: bool = False) -> int | None:
        """Return the caller's number of instances after the loss, or None if that is unknown."""
        if isinstance(caller, Job):
            return caller.spec.replicas or 1
        return instances_left(self._model, self._loss, caller, strained=self._is_strained(caller), at_most=at_most)

    @cached_property
    def _demands(self) -> dict[Service, Demand]:
        """Return the demand on each working service with workers or pools that the loss may affect."""
        concerned = dict.fromkeys((*self._answers.callers, *self.added))
        demands = {}
        for component in concerned:
            if isinstance(component, Service) and has_workers_or_pools(component):
                demand = self._demand(component)
                if demand is not None:
                    demands[component] = demand
        return demands

    def _demand(self, service: Service) -> Demand | None:
        """Return the service's requests and call rates after the loss, or None if it has no working instance."""
        count = self._instances_left(service)
        requests = self._request_rate(service)
        if not count or self._answers.is_stopped(service):
            return None
        rates, answered = self._call_rates(service)
        rates = rates | dict(self._awaited_publish_rates(service, requests))
        return Demand(service, count, requests, rates, answered, strained=self._is_strained(service))

    def _is_strained(self, caller: Component) -> bool:
        """Return whether the caller gets more load, or has fewer instances, after the loss."""
        return self.added.get(caller, 0.0) > 0 or loses_instances(self._model, self._loss, caller)

    def _request_rate(self, caller: Component) -> float:
        """Return the caller's requests per second after the loss."""
        return max(0.0, self._load.at_least(caller) + self.added.get(caller, 0.0))

    def _call_rates(self, caller: Caller) -> tuple[dict[Call, float], dict[Route, float]]:
        """Return two mappings of rates per second: first attempts by call, and all attempts by (call, target)."""
        if caller in self._call_rates_cache:
            return self._call_rates_cache[caller]
        requests = self._request_rate(caller)
        rates = {call: self._send_rate(call, requests) for call in caller.calls if call.spec.phase == "runtime"}
        attempt_rates: dict[Route, float] = {}
        for call, rate in rates.items():
            for target, attempts_per_call in self._traffic.asked(call):
                uncounted_share = self._share_not_counted_by_cache(call) if target in call.targets else 1.0
                attempts = rate * attempts_per_call * uncounted_share
                attempt_rates[call, target] = attempt_rates.get((call, target), 0.0) + attempts
        self._call_rates_cache[caller] = rates, attempt_rates
        return rates, attempt_rates

    def _awaited_publish_rates(self, service: Service, requests: float) -> Iterator[tuple[Call, float]]:
        """Yield each publish that requests wait for, as a call, with the requests per second that make it."""
        for edge in service.outgoing:
            publish = edge.item
            if not isinstance(publish, Publish):
                continue
            if call := self._model.losses.graph.awaited_on(edge):
                messages_per_request = max(1.0, publish.spec.per_request or 1.0, publish.spec.batch or 1)
                yield call, self._send_rate(publish, requests) / messages_per_request

    def _send_rate(self, call: Call | Publish, requests: float) -> float:
        """Return the rate of a call or publish before its owner rejects any requests, or 0 if it is unknown."""
        rate = self._traffic.constant_rate(call)
        if rate is None:
            sends_per_request = self._traffic.factor(call) or 0.0
            return requests * sends_per_request
        if not isinstance(rate, Known):
            return 0.0
        if periodic_rate(call) is not None:
            return rate.value
        # Unlike a timer's rate, this one counts only the requests that the owner accepts, so scale it back up.
        accepted_share = self._traffic.serving(call.owner)
        return rate.value / accepted_share

    def _share_not_counted_by_cache(self, call: Call) -> float:
        """Return the share of a call to a store that isn't already counted as bypassing a failed cache.

        While a cache is down, all its reads go to the store, and they include the misses that this call stands for.
        """
        share_besides_misses = beyond_misses(call)
        if share_besides_misses < 1 and any(map(self._answers.is_down, _caches_before(call))):
            return share_besides_misses
        return 1.0

    def _mean_waits(self, hanging: DelaySources) -> dict[Call, float]:
        """Return the mean wait in seconds of each call that waits. If flows differ, they are weighted by rate."""
        delays = self._delays(hanging)
        waits = {call: mean(wait) for call, wait in delays.of_call.items()}
        differs_by_flow = any(seconds and restriction_of(call) for call, seconds in waits.items())
        if differs_by_flow:
            waits.update(self._waits_weighted_by_flow(delays))
        # These calls delay few or no requests, so `of_call` omits them. They still hold workers or connections.
        for call in (*self._calls_filling_bulkheads(), *self._pooled_background_calls()):
            waits[call] = mean(delays.of_admitted(call))
        return {call: seconds for call, seconds in waits.items() if seconds}

    def _waits_weighted_by_flow(self, delays: Delays) -> dict[Call, float]:
        """Return each call's mean wait in seconds over the affected flows, weighted by their peak rates."""
        rates_and_waits: dict[Call, list[tuple[float, float]]] = {}
        for system in self._model.losses.systems.values():
            for flow in system.flows.values():
                if flow.entry not in self._answers.callers:
                    continue
                for call, wait in delays.for_flow(flow).of_call.items():
                    rates_and_waits.setdefault(call, []).append((float(flow.spec.peak or 1.0), mean(wait)))
        return {
            call: sum(rate * seconds for rate, seconds in pairs) / sum(rate for rate, _ in pairs)
            for call, pairs in rates_and_waits.items()
        }

    def _delays(self, hanging: DelaySources) -> Delays:
        model = self._model
        return Delays(self._answers, model.losses.graph, model.capacity, model.retries, flow=None, hanging=hanging)

    def _pooled_background_calls(self) -> Iterator[Call]:
        """Yield the calls that hold no worker of their caller, but do hold connections of their pool.

        Calls whose circuit breaker may open are left out, because they stop waiting.
        """
        calls = (call for demand in self._demands.values() for call in demand.rates if call.spec.pool is not None)
        return (call for call in calls if not holds_a_slot(call) and can_trip(call, self._model.capacity) is False)

    def _calls_filling_bulkheads(self) -> Iterator[Call]:
        """Yield the calls that fill their bulkhead. It rejects most requests, but the rest hold workers."""
        calls = (call for service in self._demands for call in service.calls if holds_a_slot(call))
        return (call for call in calls if fills_its_bulkhead(call, self._model.capacity))


def has_workers_or_pools(service: Service) -> bool:
    """Return whether the service declares a concurrency limit or a pool that waiting calls can exhaust."""
    concurrency = getattr(service.spec.capacity, "concurrency", None)
    has_dependencies = bool(service.calls or service.publishes)
    return (has_dependencies and concurrency is not None) or any(call.spec.pool is not None for call in service.calls)


def _concurrency_limit(network: Network) -> float | None:
    """Return how many requests the network can hold at once, or None. Each request takes one connection."""
    # A pooler's connections are checked separately, as pools.
    per_node = None if is_pooler(network) else present(stated(network.spec, "connections.max"))
    limits = []
    if concurrency := stated(network.spec, "capacity.concurrency"):
        limits.append(float(concurrency))
    if per_node and (connections := per_node * serving_nodes(network)):
        limits.append(float(connections))
    return min(limits, default=None)


def networks_before(components: Iterable[Component]) -> list[Network]:
    """Return the networks that flows and calls pass on their way to these components."""
    arrivals = (edge for component in components for edge in (*component.entered_by, *component.incoming_calls))
    passed = (network for arrival in arrivals for network in getattr(arrival, "through", ()))
    return [network for network in dict.fromkeys(passed) if isinstance(network, Network)]


def can_fill(components: Collection[Component]) -> bool:
    """Return whether these components' waiting calls can exhaust any declared workers, pool, server or network."""
    has_own = any(isinstance(component, Service) and has_workers_or_pools(component) for component in components)
    return has_own or bool(servers_used(components)) or any(map(_concurrency_limit, networks_before(components)))


def by_call(pools: Iterable[FullPool]) -> dict[Call, FullPool]:
    """Return the full pools by each call that waits for one."""
    return {call: pool for pool in pools for call, _ in pool.routes}


def _caches_before(call: Call) -> Iterator[Cache]:
    """Yield the caches of the same caller that are backed by the call's target."""
    targets = (sibling.target for sibling in call.caller.calls)
    return (cache for cache in targets if isinstance(cache, Cache) and cache.backed_by is call.target)
