"""Counts the connections that callers hold at a pooler or datastore."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping

from archlint.analysis.load.capacity import Capacity
from archlint.analysis.load.connections.callers import (
    calls_at,
    connections_in_use,
    connections_of_one,
    connects_each_time,
    pool_of,
)
from archlint.analysis.load.instances import greatest, possible_zones
from archlint.analysis.load.overload.mitigations import limit_in_flight
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.survivors import (
    LARGEST_ZONE,
    ONE_INSTANCE,
    InstanceDown,
    Scenario,
    ZonesDown,
    serving_instances,
    survivors,
)
from archlint.analysis.values import Known, lower_bound_sum
from archlint.system.elements import Call, Component, Job, present, stated


def client_usage(pooler: Component, nodes: int, load: Load, loss: Scenario) -> Usage:
    """Return the usage of a pooler's `connections.clients`. Callers that are lost too close their connections."""
    if loss is ONE_INSTANCE:
        loss = InstanceDown(pooler)
    elif loss is LARGEST_ZONE:
        cases: list[Scenario] = [ZonesDown((zone,)) for zone in possible_zones(pooler)]
        return max((client_usage(pooler, nodes, load, case) for case in cases or [None]), key=lambda usage: usage.used)

    def instances(caller: Component) -> int | None:
        """Return how many of the caller's instances connect after the loss, or None if that is unknown."""
        if isinstance(caller, Job):
            return caller.spec.replicas or 1
        running = Capacity(load).most_at_peak(caller)
        if isinstance(running, Known) and survivors(caller, running.value, loss) < running.value:
            running = greatest(caller)  # autoscaling then adds replicas, each with a pool
        return survivors(caller, running.value, loss) if isinstance(running, Known) else None

    busy = {}
    for call in calls_at(pooler):
        if call.spec.phase == "runtime" and instances(call.caller) != 0:
            known_connections, _ = lower_bound_sum([connections_in_use(call, load)])
            busy[call] = known_connections.value
    opened = connections_held(busy, instances, counts_idle=True)
    field = "connections.clients"
    serving = serving_instances(pooler, nodes, loss)
    return Usage(pooler, "connections", field, "", opened, stated(pooler.spec, field), serving, nodes)


def connects_on_demand(call: Call) -> bool:
    return stated(call.spec, "pool.opens") == "on-demand" or connects_each_time(call)


def connections_held(
    in_flight: Mapping[Call, float], instances: Callable[[Component], int | None], *, counts_idle: bool
) -> float:
    """Return the connections that the calls hold at a server, within each caller's pools, bulkheads and workers."""
    total = 0.0
    pools = _group_by(in_flight, pool_of)  # each pool is a list of calls
    for pools_of_caller in _group_by(pools, lambda calls: calls[0].caller):
        caller = pools_of_caller[0][0].caller
        instance_count = instances(caller) or math.inf
        concurrency = (stated(caller.spec, "capacity.concurrency") or math.inf) * instance_count
        busy = 0.0
        idle = 0.0
        for calls in pools_of_caller:
            first = calls[0]  # the calls of a pool share its settings
            size = present(stated(first.spec, "pool.size"))
            pool_limit = connections_of_one(first, size) * instance_count if size else math.inf
            wanted = math.fsum(min(in_flight[call], limit_in_flight(call) * instance_count) for call in calls)
            used = min(pool_limit, wanted)
            if counts_idle and not connects_on_demand(first) and pool_limit < math.inf:
                # A pool that doesn't connect on demand keeps all its connections open.
                idle += pool_limit
            else:
                busy += used
        total += idle + min(busy, concurrency)
    return total


def _group_by[T](items: Iterable[T], key: Callable[[T], object]) -> list[list[T]]:
    groups: dict[object, list[T]] = {}
    for item in items:
        groups.setdefault(key(item), []).append(item)
    return list(groups.values())
