"""Solves the workers and pools of one service together, by Little's law for all that its requests do.

A request holds a worker for its own work, while a call waits, and while it waits for a connection. A pool passes
connections / time held calls per second. If more come, they queue until each waits for its `acquire_timeout`. `impact`
and the checks of slow dependencies and cold caches all use this module.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.connections.callers import connections_of_one, pool_of
from archlint.analysis.load.overload.mitigations import limit_in_flight, limits_calls
from archlint.analysis.load.overload.waiting import requests_making, within_request_timeout
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.memo import once
from archlint.analysis.requests.kinds import in_sequence
from archlint.analysis.requests.standbys import failover_targets
from archlint.analysis.requests.units import are_apart
from archlint.analysis.timing.retry_policy import request_limit_on
from archlint.analysis.timing.usual_times import slot_time_field, time_by_operations, usual_time
from archlint.analysis.values import Known
from archlint.system.elements import Call, Component, Service, is_stated, present, stated

type Route = tuple[Call, Component]
"""A call and the component that gets it: a target, a fallback, or the store behind a cache."""


class Demand(Struct, frozen=True):
    """The work that `count` instances of a service get. Rates are per second, for all instances together.

    `rates` has the first attempts of each call. `answered` has the attempts that are answered in the usual time.
    `waits` has the mean seconds that a request which makes the call waits beyond that time. `strained` means that each
    instance gets more requests than usual. `only` limits it to some of the service's calls, if the others change
    nothing.
    """

    service: Service
    count: int
    requests: float
    rates: Mapping[Call, float]
    answered: Mapping[Route, float]
    waits: Mapping[Call, float] = field(default_factory=dict)
    strained: bool = False
    only: tuple[Call, ...] | None = None

    @property
    def calls(self) -> tuple[Call, ...]:
        return tuple(self.service.calls) if self.only is None else self.only

    @classmethod
    @once
    def healthy(cls, service: Service, count: int, load: Load) -> Demand:
        """Return the demand on the service at a healthy peak, as far as the load is known."""
        call_rates = ((call, load.of_call_at_least(call)) for call in service.calls if call.spec.phase == "runtime")
        rates = {call: rate.value for call, rate in call_rates if isinstance(rate, Known)}
        return cls(service, count, load.at_least(service), rates, _rates_by_route(rates))

    def adding(self, route: Route, rate: float) -> Demand:
        """Return this demand with `rate` more calls per second on the route."""
        return replace(self, answered={**self.answered, route: self.answered.get(route, 0.0) + rate})


class FullPool(Struct, frozen=True):
    """The exhausted pool of `call`: `rate` calls per second need `demand` connections, and all instances have `size`.

    `wait` is the seconds that each call waits for a connection, and infinite if no limit is set. `refused` is the
    share that gets no connection, or none in time. With a `server` (a pooler or a store), the values are for its
    connections and all its clients.
    """

    call: Call
    routes: tuple[Route, ...]
    rate: float
    demand: float
    size: float
    wait: float
    refused: float
    server: Component | None = None

    @property
    def is_assumed(self) -> bool:
        """Return whether the endless wait for a connection is only assumed, because no timeout is set."""
        return self.server is None and stated(self.call.spec, "pool.acquire_timeout") is None


class Occupancy(Struct, frozen=True):
    """The workers of all instances: `held` by calls that take longer than usual, and used by the `other` work.

    `slots` is None if the number of workers isn't set.
    """

    slots: float | None
    held: Mapping[Call, float]
    other: float
    pools: tuple[FullPool, ...]

    @property
    def waiting(self) -> float:
        """Return the number of workers that requests hold while they wait for slow calls."""
        return in_sequence(self.held)

    @property
    def needed(self) -> float:
        """Return the number of workers that slow calls and the other work need together."""
        return self.waiting + self.other

    @property
    def is_full(self) -> bool:
        """Return whether slow calls hold workers, and more workers are needed than exist."""
        return bool(self.slots and self.held) and exceeds(self.needed, self.slots or 0.0)


def occupancy(demand: Demand) -> Occupancy:
    """Return the workers that the demand needs, and the pools that are too small for the demand."""
    healthy_in_flight = _attempts_in_flight(_rates_by_route(demand.rates))
    in_flight = _attempts_in_flight(demand.answered)
    waiting = {call: _waiting_requests(call, seconds, demand) for call, seconds in demand.waits.items()}
    waiting = within_request_timeout(waiting, demand.rates, demand.requests)
    slow_calls = [
        call
        for call in dict.fromkeys((*demand.calls, *waiting))
        if waiting.get(call) or exceeds(in_flight.get(call, 0.0), healthy_in_flight.get(call, 0.0))
    ]
    held_workers = {
        call: waiting.get(call, 0.0) + in_flight.get(call, 0.0) / max(1, call.spec.parallel) for call in slow_calls
    }
    pools = []
    for calls, pool in _full_pools(demand, waiting, slow_calls):
        pools.append(pool)
        # A full pool holds one worker per connection, plus those queued for one. Count them once, at its busiest call.
        held_workers.update(dict.fromkeys(calls, 0.0))
        held_workers[pool.call] = min(pool.size + pool.rate * pool.wait, _bulkhead_places(calls, demand.count))

    held_workers = {call: workers for call, workers in held_workers.items() if call.follows_request}
    held_workers = within_request_timeout(held_workers, _carried_rates(demand), demand.requests)
    workers_per_instance = stated(demand.service.spec, "capacity.concurrency")
    return Occupancy(
        slots=None if workers_per_instance is None else float(workers_per_instance) * demand.count,
        held={call: workers for call, workers in held_workers.items() if workers},
        other=_workers_for_other_work(demand, held_workers, healthy_in_flight),
        pools=tuple(pools),
    )


def _carried_rates(demand: Demand) -> dict[Call, float]:
    """Return the rate of each call, or of all attempts on its connections if those are more, as after cache misses."""
    carried: defaultdict[Call, float] = defaultdict(float)
    for route, rate in demand.answered.items():
        carried[carrier(route) or route[0]] += rate
    return {call: max(demand.rates.get(call, 0.0), carried[call]) for call in (*demand.rates, *carried)}


def _workers_for_other_work(
    demand: Demand, slow_calls: Collection[Call], healthy_in_flight: Mapping[Call, float]
) -> float:
    """Return the mean number of workers that are busy with anything but the slow calls, by Little's law."""
    # The healthy duration of these calls is part of the service time, so don't count it twice.
    workers_by_call = {call: healthy_in_flight.get(call, 0.0) / max(1, call.spec.parallel) for call in slow_calls}
    counted_twice = in_sequence(workers_by_call)
    return max(0.0, demand.requests * slot_time(demand.service) - counted_twice)


def occupancy_if_hanging(healthy: Demand, waits: Mapping[Call, float]) -> Occupancy:
    """Return the occupancy if the calls in `waits` get no response, and all other calls are as in a healthy demand.

    Only the calls that these can hold up are solved, so a service with many calls can ask this for each of them.
    """
    calls = _pools_of(healthy.service).held_up_by(waits)
    rates = {call: healthy.rates[call] for call in calls if call in healthy.rates}
    answered = _rates_by_route({call: rate for call, rate in rates.items() if call not in waits})
    return occupancy(replace(healthy, rates=rates, answered=answered, waits=waits, only=calls))


class _Pools(Struct, frozen=True):
    """Which calls of a service share a pool with a size. `kept` are those whose pool has `per_thread` connections."""

    position: Mapping[Call, int]
    sharing: Mapping[Call, list[Call]]
    kept: list[Call]

    def held_up_by(self, hanging: Collection[Call]) -> tuple[Call, ...]:
        """Return the hanging calls and those that may wait for a connection because of them, in the service's order."""
        calls = set(self.kept)  # per-thread connections stay in use while any other call hangs
        for call in hanging:
            calls_in_same_pool = self.sharing.get(call, [call])
            calls.update(calls_in_same_pool)
        return tuple(sorted(calls & self.position.keys(), key=self.position.__getitem__))


@once
def _pools_of(service: Service) -> _Pools:
    """Index the service's calls by position and shared pool, and list those with per-thread connections."""
    pools = _pools_with_a_size(tuple(service.calls))
    per_thread = [pool for pool in pools if any(stated(call.spec, "pool.per_thread") is True for call in pool)]
    return _Pools(
        position={call: index for index, call in enumerate(service.calls)},
        sharing={call: pool for pool in pools for call in pool},
        kept=[call for pool in per_thread for call in pool],
    )


@once
def slot_time(service: Service) -> float:
    """Return the mean seconds for which a healthy request holds a worker, or 0 if that is unknown."""
    stated_time = stated(service.spec, slot_time_field(service))
    return float(stated_time or time_by_operations(service) or _time_by_flows(service))


def _time_by_flows(service: Service) -> float:
    """Return the mean latency of the operations that the service's flows name, weighted by their peaks."""
    rates = [(flow.spec.peak or 0.0, service.operations.get(flow.spec.operation or "")) for flow in service.entered_by]
    in_flight: float = sum(
        rate * (stated(operation, "latency.mean") or stated(operation, "latency.p50") or 0.0)
        for rate, operation in rates
        if operation
    )
    if not in_flight:
        return 0.0
    return in_flight / sum(rate for rate, _ in rates)


def carrier(route: Route) -> Call | None:
    """Return the call whose connections a (call, target) pair uses, or None.

    A fallback uses the connections that the caller has for the same component.
    """
    call, target = route
    if target in call.targets or any(target in failover_targets(primary) for primary in call.targets):
        return call
    siblings = [
        sibling for sibling in call.caller.calls if target in sibling.targets and sibling.spec.phase == "runtime"
    ]
    # Prefer a call with the same kind of access, then one that declares a pool.
    return min(siblings, key=lambda sibling: (sibling.access != call.access, sibling.spec.pool is None), default=None)


def made_while_kept(call: Call) -> list[Call]:
    """Return the other calls that a request makes while it keeps this call's `per_thread` connection."""
    if stated(call.spec, "pool.per_thread") is not True:
        return []
    siblings = (
        sibling for sibling in call.caller.calls if sibling.follows_request and pool_of(sibling) != pool_of(call)
    )
    return [sibling for sibling in siblings if not are_apart(call, sibling)]


def hold_time(route: Route) -> float:
    """Return the mean seconds for which a healthy attempt holds a connection, or 0 if that is unknown."""
    call = carrier(route)
    hold = None if call is None else present(stated(call.spec, "pool.hold"))
    if hold is not None:
        return float(hold)
    _, target = route
    return float(usual_time(target) or 0.0)


def _rates_by_route(rates: Mapping[Call, float]) -> dict[Route, float]:
    """Return the rate of each route, if each call is spread evenly over its targets."""
    return {(call, target): rate / len(call.targets) for call, rate in rates.items() for target in call.targets}


def _attempts_in_flight(rates: Mapping[Route, float]) -> dict[Call, float]:
    """Return the mean number of attempts in flight, by the call whose connections they use."""
    in_flight: defaultdict[Call, float] = defaultdict(float)
    for route, rate in rates.items():
        call, _target = route
        connection_owner = carrier(route) or call
        in_flight[connection_owner] += rate * hold_time(route)
    return in_flight


def _waiting_requests(call: Call, seconds: float, demand: Demand) -> float:
    """Return how many requests wait for the call at the same time, if each waits for `seconds`."""
    rate = requests_making(call, demand.rates.get(call, 0.0))
    if not rate:
        return 0.0
    waiting = rate * min(seconds, request_limit_on(call))  # Little's law
    return min(waiting, _bulkhead_places([call], demand.count))


def _bulkhead_places(calls: Collection[Call], count: int) -> float:
    """Return how many requests the bulkheads of these calls admit on `count` instances, or infinity.

    A bulkhead that admits as many requests as there are workers limits nothing.
    """
    sizes = []
    for call in calls:
        has_effective_bulkhead = limits_calls(call)
        sizes.append(limit_in_flight(call) if has_effective_bulkhead else math.inf)
    return math.fsum(sizes) * count


def _full_pools(
    demand: Demand, waiting: Mapping[Call, float], slower: Collection[Call]
) -> Iterator[tuple[list[Call], FullPool]]:
    """Yield each pool that the demand overfills, with the calls that share the pool.

    A pool that is too small even without a failure isn't reported here.
    """
    workers = stated(demand.service.spec, "capacity.concurrency") or math.inf
    for calls in _pools_with_a_size(demand.calls):
        per_instance = connections_of_one(calls[0], stated(calls[0].spec, "pool.size"))
        # A per-thread connection stays in use while its request waits for other calls.
        siblings = dict.fromkeys(sibling for call in calls for sibling in made_while_kept(call))
        held_for_others = math.fsum(waiting.get(sibling, 0.0) for sibling in siblings)
        if per_instance >= workers:
            continue  # every worker can have its own connection
        is_affected = demand.strained or held_for_others or any(call in slower for call in calls)
        if not is_affected:
            continue
        routes = {route: rate for route, rate in demand.answered.items() if rate and carrier(route) in calls}
        hanging = _rates_by_route({call: demand.rates[call] for call in calls if waiting.get(call)})
        busy = _attempts_in_flight(routes)
        used = {call: waiting.get(call, 0.0) + busy.get(call, 0.0) for call in calls}
        needed = math.fsum(used.values()) + held_for_others
        size = per_instance * demand.count
        if exceeds(needed, size):
            busiest = max(calls, key=used.__getitem__)
            routes = routes | hanging
            wait = _longest_wait_for_connection(busiest)
            queue_limit = _bulkhead_places(calls, demand.count)
            is_queue_unbounded = wait == math.inf and queue_limit == math.inf
            rejected = 1.0 if is_queue_unbounded else 1.0 - size / needed
            yield calls, FullPool(busiest, tuple(routes), math.fsum(routes.values()), needed, size, wait, rejected)


def _longest_wait_for_connection(call: Call) -> float:
    """Return the seconds until the pool's `acquire_timeout` or the request's time limit ends the wait, or infinity."""
    acquire_timeout = stated(call.spec, "pool.acquire_timeout")
    pool_limit = acquire_timeout if isinstance(acquire_timeout, float | int) else math.inf
    return min(pool_limit, request_limit_on(call))


@once
def _pools_with_a_size(calls_of_service: tuple[Call, ...]) -> list[list[Call]]:
    """Return the calls grouped by shared pool, for pools with a size. The call that sets the size comes first."""
    by_pool: dict[object, list[Call]] = {}
    for call in calls_of_service:
        if call.spec.phase == "runtime" and is_stated(call.spec.pool):
            by_pool.setdefault(pool_of(call), []).append(call)
    sized = (sorted(calls, key=lambda call: not stated(call.spec, "pool.size")) for calls in by_pool.values())
    return [calls for calls in sized if stated(calls[0].spec, "pool.size")]
