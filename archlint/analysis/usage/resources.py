"""Lists the resources that a component's instances provide, and how full each is at peak, also after a loss."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.connections.callers import (
    connections_in_use,
    connections_of_one,
    is_pooler,
    opened_by,
    reuses_ports,
    sharing_pool,
    time_in_bulkhead,
)
from archlint.analysis.load.instances import greatest, possible_zones, rate_of_one, scale
from archlint.analysis.load.overload.waiting import places_of
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.timing.usual_times import slot_time_field, time_by_operations, usual_time
from archlint.analysis.usage.capacities import peak_usages
from archlint.analysis.usage.consumers import as_hot_partition, consumer_usage, first_in_group, worker_usage
from archlint.analysis.usage.model import Growth, Usage, fullest
from archlint.analysis.usage.survivors import Scenario, serving_instances
from archlint.analysis.values import Known, lower_bound_sum
from archlint.manifest.absent import present
from archlint.system.elements import Call, Component, Consume, Network, Service, given, stated
lazy from archlint.analysis.load.connections.poolers import server_pools
lazy from archlint.analysis.timing.latency import Latencies
lazy from archlint.analysis.usage.below_peak import at_fullest, at_highest_overload
lazy from archlint.analysis.usage.connections import client_usage
lazy from archlint.analysis.usage.shared_replicas import shared_usage


class Shortage(NamedTuple):
    """The usage of a resource before and after a loss that overloads it."""

    healthy: Usage
    after: Usage


def usages(component: Component, load: Load, latencies: Latencies, new_connections: float = math.inf) -> list[Usage]:
    """Return the healthy usage of each resource with a known demand, on the instances that run at peak.

    `new_connections` is how many connections one instance can open per second.
    """
    candidates: list[Usage | None] = [
        consumer_usage(consume, load)
        for consume in getattr(component, "consumes", ())
        if consume is first_in_group(consume)
    ]
    max_instances = greatest(component)
    if isinstance(max_instances, Known) and max_instances.value:
        growth = growth_of(component, load) if isinstance(component, Service) else None
        running = max_instances.value if growth is None else growth.count(1.0)
        if getattr(component.spec, "capacity", None) is not None:
            candidates = [*_throughput_usage(component, load, running, growth), *candidates]
        if isinstance(component, Service):
            # Each helper fills in its own resource, field, demand and limit.
            template = Usage(component, "", "", "", 0.0, 0.0, serving=running, running=running, growth=growth)
            candidates.append(shared_usage(component, load) if has_mixed_work(component, load) else None)
            candidates += _concurrency_usage(template, component, load, latencies)
            candidates += _memory_usage(template, component, load)
            candidates += (
                usage for call in component.calls for usage in _call_usages(template, call, load, new_connections)
            )
        elif isinstance(component, Network) and is_pooler(component):
            candidates += _pooler_usages(component, load, running)
    return [usage for usage in candidates if usage is not None and usage.demand]


def has_mixed_work(service: Service, load: Load) -> bool:
    """Return whether the service consumes several topics, or consumes one and also serves requests."""
    return len(service.consumes) > 1 or (bool(service.consumes) and not load.only_consumes(service))


def after_loss(usage: Usage, load: Load, loss: Scenario) -> Usage:
    """Return what a healthy usage becomes after the loss, before autoscaling adds instances."""
    if isinstance(usage.element, Consume):
        return given(consumer_usage(usage.element, load, loss))
    if usage.resource == "connections":
        return client_usage(given(usage.element.component), usage.running, load, loss)
    return replace(usage, serving=serving_instances(given(usage.element.component), usage.running, loss))


def shortages(healthy: Iterable[Usage], load: Load, loss: Scenario) -> list[Shortage]:
    pairs = (before_and_after(usage, load, loss) for usage in healthy)
    return [Shortage(*pair) for pair in pairs if is_short(*pair)]


def before_and_after(healthy: Usage, load: Load, loss: Scenario) -> tuple[Usage, Usage]:
    """Return the usage before and after a loss.

    Consumers are compared at their sustained demand. If that still fits, a hot key's consumer is compared at peak.
    An autoscaled service that fits at peak is compared at any lower load at which it doesn't.
    """
    if healthy.growth is not None:
        healthy = at_highest_overload(healthy, loss)
    after = after_loss(healthy, load, loss)
    is_consumer = after.sustained is not None
    if not is_consumer or after.is_overloaded:
        return healthy, after
    return as_hot_partition(healthy, load), as_hot_partition(after, load)


def up_to_peak(call: Call, demand: float, each: float, count: int, load: Load) -> Usage:
    """Return the usage of a call's resource at peak, or at a lower load if it is overloaded and fuller there.

    The caller's `count` instances provide `each` of it. An autoscaled caller's are fullest just before it adds one.
    """
    growth = growth_of(call.caller, load) if isinstance(call.caller, Service) else None
    at_peak = Usage(call, "", "", "", demand, each, serving=count, running=count, growth=growth)
    if growth is None:
        return at_peak
    worst = at_fullest(at_peak, None)
    return worst if worst.is_overloaded else at_peak


def is_short(healthy: Usage, after: Usage) -> bool:
    """Return whether the loss causes an overload. A resource with no instance left is down instead."""
    return bool(after.serving) and after.is_overloaded and not healthy.is_overloaded


def throughput_used(component: Component, load: Load) -> float | None:
    """Return the share of its capacity or consumers that the component uses at peak and full scale, or None."""
    candidates = peak_usages(component, load)
    groups = (consumer_usage(consume, load) for consume in getattr(component, "consumes", ()))
    # Skip groups whose throughput is only an upper bound or assumed, because they may be busier than they appear.
    candidates += (group for group in groups if group is not None and group.basis.proves_room)
    return max((usage.used_at_peak for usage in candidates if usage.peak and usage.limit), default=None)


def share_used(component: Component, load: Load, latencies: Latencies) -> float | None:
    """Return the share of a component's fullest resource (capacity, pools or consumers) that its peak uses, or None."""
    held = (usage.used for usage in held_by_requests(component, load, latencies) if usage.limit)
    return max(filter(None, (throughput_used(component, load), *held)), default=None)


def held_by_requests(component: Component, load: Load, latencies: Latencies) -> list[Usage]:
    """Return the usage of the component's workers, pools and bulkheads, and of replicas that messages use too."""
    held = ("bulkhead", "pool", "slots", "replicas")
    return [usage for usage in usages(component, load, latencies) if usage.resource in held and not usage.consumes]


def may_lack_spare_instance(component: Component) -> bool:
    """Return whether the loss of one instance needs its own overload check.

    With two or more zones, the loss of a zone is worse and already covers it, except for a connection pooler. Only
    consumers, and replicated components with a capacity or a pool, can be overloaded.
    """
    if getattr(component, "consumes", ()):
        return len(possible_zones(component)) < 2
    # A zone also takes some of a pooler's clients with it.
    is_pooling = isinstance(component, Network) and is_pooler(component)
    has_limit = is_pooling or getattr(component.spec, "capacity", None) is not None
    if not has_limit and all(call.spec.pool is None for call in getattr(component, "calls", ())):
        return False
    most = greatest(component)
    return isinstance(most, Known) and most.value > 1 and (is_pooling or len(possible_zones(component)) < 2)


def _throughput_usage(component: Component, load: Load, running: int, growth: Growth | None) -> list[Usage]:
    """Return the fullest declared capacity that shrinks with the component's instances, if it has one."""
    if isinstance(component, Service) and load.only_consumes(component):
        worker = worker_usage(component, load)
        return [] if worker is None else [worker]
    declared = peak_usages(component, load, running)
    # `running` is 0 for a capacity that doesn't depend on the number of instances.
    shrinking = [usage for usage in declared if usage.running and usage.peak and usage.field != "rate_limit"]
    return [replace(fullest(shrinking), growth=growth)] if shrinking else []


def _pooler_usages(pooler: Network, load: Load, nodes: int) -> Iterator[Usage]:
    """Yield the usage of a pooler's fullest pool of database connections, and of its client connections."""
    pools = [(_connections_in_use_by(calls, load), size) for calls, size in server_pools(pooler)]
    if pools and isinstance(opened_by(pooler), int):
        demand, size = max(pools, key=lambda pool: pool[0] / pool[1])
        field = "connections.max" if size == stated(pooler.spec, "connections.max") else "settings"
        yield Usage(pooler, "pool", field, "", demand, size, serving_instances(pooler, nodes), nodes)
    if present(stated(pooler.spec, "connections.clients")):
        yield client_usage(pooler, nodes, load, None)


def growth_of(service: Service, load: Load) -> Growth | None:
    """Return how autoscaling follows the service's requests, or None if it does not or a value is unknown."""
    size = scale(service)
    if not isinstance(size, Known) or size.value.is_fixed or size.value.target is None:
        return None
    requests = load.requests(service)
    rate = rate_of_one(service)
    if not isinstance(requests, Known) or not isinstance(rate, Known) or load.is_lower_bound:
        return None
    return Growth(service, size.value, requests.value, rate.value)


def _concurrency_usage(template: Usage, service: Service, load: Load, latencies: Latencies) -> Iterator[Usage]:
    """Yield the usage of the service's workers, unless a service time makes them part of a replica's rate."""
    concurrency = stated(service.spec, "capacity.concurrency")
    if concurrency and stated(service.spec, "capacity.service_time") is None and not load.only_consumes(service):
        time = stated(service.spec, slot_time_field(service))
        rate = load.at_least(service)
        if not time:
            time = max(latencies.path_of(service).mean, time_by_operations(service))
        demand = rate * time  # Little's law
        yield replace(template, resource="slots", field="capacity.concurrency", peak=demand, each=concurrency)


def _memory_usage(template: Usage, service: Service, load: Load) -> Iterator[Usage]:
    """Yield the memory that the working set leaves for requests in flight, if these can exhaust it."""
    if service.spec.memory is None:
        return
    field = "memory.limit" if stated(service.spec, "memory.limit") else "scheduling.limits.memory"
    limit, working_set, per_request = (
        stated(service.spec, name) for name in (field, "memory.working_set", "memory.per_request")
    )
    request_seconds = usual_time(service)
    if not per_request or not request_seconds:
        return
    if not isinstance(limit, float) or working_set is None or limit <= working_set:
        return
    free_memory = limit - working_set
    max_in_flight = places_of(service)
    if not isinstance(max_in_flight, Known) or exceeds(max_in_flight.value * per_request, free_memory):
        demand = load.at_least(service) * request_seconds * per_request  # Little's law
        yield replace(template, resource="memory", field=field, unit="B", peak=demand, each=free_memory)


def _call_usages(template: Usage, call: Call, load: Load, new_connections: float) -> Iterator[Usage]:
    """Yield the usage of the call's pool, bulkhead and ephemeral ports."""
    if call.spec.phase != "runtime":
        return
    size = stated(call.spec, "pool.size")
    pooled = sharing_pool(call) if isinstance(size, int) and size else []
    if pooled and pooled[0] is call:  # report a shared pool once, at its first call
        demand = _connections_in_use_by(pooled, load)
        per_instance = connections_of_one(call, size)
        yield replace(template, element=call, resource="pool", field="pool.size", peak=demand, each=per_instance)
    max_concurrent = present(stated(call.spec, "bulkhead.max_concurrent"))
    hold_seconds = time_in_bulkhead(call) if max_concurrent else None
    if hold_seconds and isinstance(rate := load.of_call(call), Known):
        bulkhead = replace(template, element=call, resource="bulkhead", field="bulkhead.max_concurrent")
        yield replace(bulkhead, peak=rate.value * hold_seconds, each=max_concurrent)
    takes_ports = stated(call.spec, "connections.reuse") is False and not reuses_ports(call.caller)
    if takes_ports and isinstance(rate := load.of_call(call), Known):
        ports = replace(template, element=call, resource="ports", field="connections.reuse", unit="/s")
        yield replace(ports, peak=rate.value / max(1, len(call.targets)), each=new_connections)


def _connections_in_use_by(calls: list[Call], load: Load) -> float:
    """Return a lower bound on the connections that the calls keep busy at runtime."""
    return lower_bound_sum(connections_in_use(call, load) for call in calls if call.spec.phase == "runtime")[0].value
