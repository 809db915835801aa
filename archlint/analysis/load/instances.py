"""Computes how many instances a component has, where they run, and what one of them can serve."""

from __future__ import annotations

import math
from collections.abc import Mapping
from functools import lru_cache
from typing import Any

from msgspec import Struct

from archlint.analysis.memo import once
from archlint.analysis.settings.meanings import counts_for
from archlint.analysis.technology import behaves
from archlint.analysis.timing.proxies import has_standby
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import (
    NONE,
    Broker,
    Cache,
    Component,
    Consume,
    Datastore,
    Lock,
    Network,
    Service,
    present,
    stated,
)

_KINDS_WITH_NODES = (Datastore, Cache, Broker, Network)


class Scale(Struct, frozen=True):
    """How many instances a component has, at least and at most.

    `target` is the share of an instance's rate at which autoscaling holds it; None where it isn't set.
    """

    least: int
    most: int
    target: float | None = None

    @property
    def is_fixed(self) -> bool:
        return self.least == self.most

    def at(self, load: float, rate_of_one: float) -> int | None:
        """Return the number of instances at a load; None if that depends on an autoscaling target that is missing.

        `rate_of_one` is what one instance can serve.
        """
        if self.is_fixed:
            return self.least
        at_full_use = self.instances_for(load, rate_of_one)
        # If even fully utilised instances reach the maximum, so does any lower target.
        if self.target is None:
            return at_full_use if at_full_use == self.most else None
        return self.instances_for(load, rate_of_one * self.target)

    def instances_for(self, load: float, rate: float) -> int:
        """Return how many instances serve the load at this rate each, kept between `least` and `most`."""
        if rate <= 0:
            return self.most
        return min(max(math.ceil(load / rate - 1e-9), self.least), self.most)


def serving_nodes(component: Component, left: int | None = None) -> int:
    """Return how many nodes get requests, at most `left`. A standby gets none; an unknown number counts as 1."""
    most = greatest(component)
    count = most.value if isinstance(most, Known) else 1
    serving = count - 1 if count > 1 and isinstance(component, Network) and has_standby(component) else count
    return serving if left is None else min(serving, left)


def replication_factor(component: Component) -> int | None:
    """Return the declared number of replicas of each key. It is 1 with `replication: none`."""
    factor = stated(component.spec, "replication.factor")
    if factor is None:
        return None
    return 1 if factor == NONE else int(factor)


def instances_field(component: Component) -> str:
    """Return the name of the field that declares the number of instances: `nodes` or `replicas`."""
    return "nodes" if isinstance(component, _KINDS_WITH_NODES) else "replicas"


@once
def scale(component: Component) -> Known[Scale] | Unknown:
    """Return the least and the most instances, from `replicas` or `nodes`, else from zones with counts."""
    count = getattr(component.spec, instances_field(component), None)
    if isinstance(count, int):
        return _fixed_scale(count)
    least = fewest(component)
    most = greatest(component)
    if isinstance(least, Unknown):
        return least
    if isinstance(most, Unknown):
        return most
    return Known(Scale(least.value, most.value, _autoscaling_target(component)), least.basis)


@lru_cache
def _fixed_scale(count: int) -> Known[Scale]:
    return Known(Scale(count, count))


@once
def fewest(component: Component) -> Known[int] | Unknown:
    """Return the component's minimum instance count, which redundancy checks use."""
    return _instance_bound(component, "min")


@once
def greatest(component: Component) -> Known[int] | Unknown:
    """Return the component's maximum instance count, which connection and limit checks use."""
    return _instance_bound(component, "max")


def _instance_bound(component: Component, end: str) -> Known[int] | Unknown:
    """Return the "min" or "max" number of instances, from `replicas` or `nodes`, else from zones with counts."""
    name = instances_field(component)
    count = stated(component.spec, name)
    if isinstance(count, int):
        return Known(count)
    if count is not None and count != NONE:
        bound = getattr(count, end)
        return Unknown(f"{name}.{end}") if bound is None else Known(bound)
    zones = stated(component.spec, "zones")
    if isinstance(zones, dict) and zones:
        standbys = present(stated(component.spec, "failover.standbys")) or 0  # excluded even if failover failed
        return Known(max(0, sum(zones.values()) - standbys), "derived")
    return Unknown(name)


def _autoscaling_target(component: Component) -> float | None:
    """Return the share of an instance's capacity at which autoscaling holds it, at most 1, or None if unset."""
    target = stated(component.spec, "autoscaling.target")
    if not isinstance(target, float | int) or not target:
        return None
    # Convert a target above 100% of the pod's request to a share of its limit. Without a limit, it becomes 100%.
    if target > 1:
        resource = "memory" if stated(component.spec, "autoscaling.metric") == "memory" else "cpu"
        request, limit = (stated(component.spec, f"scheduling.{name}.{resource}") for name in ("requests", "limits"))
        if isinstance(request, float) and isinstance(limit, float) and request and limit:
            target *= request / limit
    return min(1.0, float(target))


def zones(component: Component) -> tuple[str, ...]:
    """Return the zones that a component declares, in their order; empty if it declares none."""
    stated_zones = stated(component.spec, "zones")
    return () if stated_zones is None or stated_zones == NONE else tuple(stated_zones)


def possible_zones(component: Component) -> tuple[str, ...]:
    """Return the component's zones, or else those of the cluster that it runs on.

    An even spread over the cluster's zones is the best case.
    """
    stated_zones = zones(component)
    if stated_zones or not getattr(component.spec, "runs_on", None):
        return stated_zones
    hosts = [host for edge in component.outgoing if edge.kind == "runs_on" for host in edge.targets]
    return zones(hosts[0]) if len(hosts) == 1 else ()


def placement(component: Component, instances: int) -> Mapping[str, int]:
    """Return how many of `instances` run in each zone, using the declared proportions or an even spread."""
    stated_zones = stated(component.spec, "zones")
    if isinstance(stated_zones, dict):
        stated_total = sum(stated_zones.values())
        if not stated_total:
            return {}
        return {zone: math.ceil(instances * count / stated_total - 1e-9) for zone, count in stated_zones.items()}
    names = possible_zones(component)
    if not names:
        return {}
    per_zone, remainder = divmod(instances, len(names))
    return {zone: per_zone + (index < remainder) for index, zone in enumerate(names)}


def _replica_capacity(component: Component) -> tuple[Any, Any, Any]:
    """Return one replica's rate, concurrency and service time. Each is None if it isn't set."""
    capacity = getattr(component.spec, "capacity", None)
    return (
        getattr(capacity, "per_replica", None),
        replica_concurrency(component),
        getattr(capacity, "service_time", None),
    )


def is_function(component: Component) -> bool:
    """Return whether the component is a serverless function: each instance takes one request at a time."""
    return isinstance(component, Service) and behaves(component, "runs-requests-apart")


def most_runs(service: Component) -> int | None:
    """Return the highest number of instances: by `replicas`, and by the reserved concurrency of a function."""
    limits = counts_for("reserved-runs", service) if is_function(service) else []
    replicas = greatest(service)
    if isinstance(replicas, Known):
        limits.append(replicas.value)
    return min(limits, default=None)


def replica_concurrency(component: Component) -> int | None:
    """Return one replica's concurrency, or None if it isn't set. For a function, the default is 1."""
    concurrency: int | None = stated(component.spec, "capacity.concurrency")
    return 1 if concurrency is None and is_function(component) else concurrency


def rate_of_one(component: Component) -> Known[float] | Unknown:
    """Return the requests per second that one replica can serve: min(per_replica, concurrency / service_time)."""
    per_replica, concurrency, service_time = _replica_capacity(component)
    rates = [float(per_replica)] if per_replica is not None else []
    if concurrency is not None and service_time:
        rates.append(concurrency / service_time)
    return Known(min(rates), "derived") if rates else Unknown("capacity.per_replica")


def measured_rate(component: Component) -> Known[float] | Unknown:
    """Return one replica's declared requests per second, or otherwise its best load test result."""
    exact = rate_of_one(component)
    if not isinstance(exact, Unknown):
        return exact
    load_tests = stated(component.spec, "capacity.measured")
    if not load_tests:
        return exact
    return Known(max(float(test.rate / test.replicas) for test in load_tests), "derived")


def estimated_rate(component: Component) -> Known[float] | Unknown:
    """Return one replica's requests per second: declared, measured, or estimated as concurrency / latency.

    The estimate is too low if the latency includes time spent waiting for a worker.
    """
    exact = measured_rate(component)
    if isinstance(exact, Known):
        return exact
    concurrency = replica_concurrency(component)
    if not concurrency:
        return exact
    time = stated(component.spec, "latency.mean") or stated(component.spec, "latency.p50")
    return Known(concurrency / time, "derived") if time else exact


def is_estimated(component: Component) -> bool:
    """Return whether a replica's rate is only estimated from latency, which is too uncertain to report an error."""
    return isinstance(measured_rate(component), Unknown) and isinstance(estimated_rate(component), Known)


def servers(component: Component) -> Known[int] | Unknown:
    """Return the queueing servers of one replica: min(concurrency, ceil(per_replica x service_time))."""
    per_replica, concurrency, service_time = _replica_capacity(component)
    if concurrency is None or service_time is None:
        missing = {"capacity.concurrency": concurrency, "capacity.service_time": service_time}
        return Unknown(*(name for name, value in missing.items() if value is None))
    if per_replica is None:
        return Known(int(concurrency) or math.ceil(concurrency))  # a fractional concurrency is still one server
    return Known(max(1, min(int(concurrency), math.ceil(per_replica * service_time - 1e-9))))


def longest_in_queue(service: Component) -> float:
    """Return the maximum seconds that a request waits in a replica's queue, or infinity if no bound is set."""
    if stated(service.spec, "queue") == NONE:
        return 0.0
    depth = stated(service.spec, "queue.depth")
    timeout = stated(service.spec, "queue.timeout")
    rate = rate_of_one(service)
    drain = depth / rate.value if depth is not None and isinstance(rate, Known) and rate.value else math.inf
    return float(min(drain, math.inf if timeout is None else timeout))


def copies_read(consume: Consume) -> int:
    """Return the minimum deliveries of each message to the service: one per instance in a broadcast, otherwise 1."""
    if not consume.spec.broadcast:
        return 1
    replicas = greatest(consume.consumer)
    return max(1, replicas.value if isinstance(replicas, Known) else consume.spec.instances or 1)


def memory_limit(component: Component) -> tuple[str, float | None]:
    """Return the field of an instance's memory limit, and its bytes or None."""
    for field in ("memory.limit", "scheduling.limits.memory"):
        limit = stated(component.spec, field)
        if isinstance(limit, float | int):
            return field, float(limit)
    return "memory.limit", None


def surge(component: Component, instances: int) -> int:
    """Return how many temporary instances a deploy adds, or 0 if unset. An absolute count is capped at `instances`."""
    extra = stated(component.spec, "deploy.max_surge")
    if extra is None and stated(component.spec, "deploy.strategy") == "blue-green":
        return instances  # a whole second set
    if extra is None or extra == NONE:
        return 0
    return min(instances, extra) if isinstance(extra, int) else math.ceil(instances * float(extra) - 1e-9)


def fullest_zone(component: Component, instances: int) -> int:
    """Return how many of `instances` run in the zone that holds most of them, or 0 if no zone is set."""
    names = getattr(component.spec, "zones", None)
    if names and type(names) is list:  # fast path for searches: an even spread, rounded up
        return -(-instances // len(names))
    return max(placement(component, instances).values(), default=0)


def states_only_machines(component: Component) -> bool:
    """Return whether a store, cache or broker declares its technology and machine size, but no capacity."""
    if not isinstance(component, Datastore | Cache | Broker) or component.spec.technology is None:
        return False
    has_size = component.spec.settings or stated(component.spec, "scheduling.limits.cpu")
    capacities = ("capacity.reads", "capacity.writes", "capacity.rate", "capacity.throughput")
    return bool(has_size) and all(stated(component.spec, field) is None for field in capacities)


def shared_capacities(store: Component) -> tuple[tuple[str, ...], ...]:
    """Return a datastore's capacity fields, grouped by shared resource. Reads and writes usually share one."""
    if behaves(store, "limits-reads-and-writes-apart"):
        return ("capacity.reads",), ("capacity.writes",)
    return (("capacity.reads", "capacity.writes"),)


def capacities_shared_with(store: Component, field: str) -> tuple[str, ...]:
    """Return the datastore's capacity fields that share a resource with `field`, including `field` itself."""
    return next(fields for fields in shared_capacities(store) if field in fields)


def scheduler_locks(component: Component) -> list[Lock]:
    """Return the component's locks that may guard its periodic tasks."""
    held = (lock for lock in component.system.locks.values() if component.name in (lock.spec.holders or ()))
    return [lock for lock in held if not _guards_data(lock)]


def _guards_data(lock: Lock) -> bool:
    """Return whether the lock protects data, as opposed to electing the instance that runs periodic tasks."""
    if lock.spec.scope == "leader":
        return False
    is_taken_by_requests = (lock.spec.rate or 0.0) > 1  # no scheduler starts a task more than once a second
    return is_taken_by_requests or lock.spec.scope in ("tenant", "table", "key", "row")


def must_run_alone(component: Component) -> bool:
    """Return whether the component is a `singleton` that declares no lock for its periodic tasks."""
    return bool(stated(component.spec, "singleton")) and not scheduler_locks(component)
