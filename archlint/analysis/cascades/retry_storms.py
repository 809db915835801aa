"""Classifies a retry storm's effect on its target: harmless, a lot of extra work, or a lasting overload."""

from __future__ import annotations

import math
from typing import Literal

from msgspec import Struct

from archlint.analysis.formulas.thresholds import quotient
from archlint.analysis.formulas.utilisation import BUSY
from archlint.analysis.load.instances import greatest, rate_of_one
from archlint.analysis.load.overload.amplification import (
    Amplification,
    Overload,
    Storm,
    ends_given_up_work,
    longest_wait,
)
from archlint.analysis.load.overload.mitigations import adapts, overrun, sheds_load
from archlint.analysis.load.rate_limits import rate_limit
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.technology import with_capacity
from archlint.analysis.usage.capacities import peak_usages
from archlint.analysis.values import Derived, Known, Unknown, combine
from archlint.system.elements import NONE, Cache, Component, Datastore, Service, stated

MUCH = 4.0
"""The number of attempts per request above which a storm gets the verdict `many tries`."""

Verdict = Literal["trapped", "by chance", "many tries"]
"""The component does not recover, it recovers only by chance, or one request becomes very many."""


class Hit(Struct, frozen=True):
    """A retry storm at one of its targets.

    `verdict` is None if it is harmless. `missing` are the fields that could show harm.
    """

    target: Component
    storm: Storm
    verdict: Verdict | None
    overload: Overload | None = None
    missing: tuple[str, ...] = ()

    @property
    def exposure(self) -> float:
        """Return the storm's size as a multiple of what is tolerable.

        That is demand / capacity if the target doesn't recover, and otherwise attempts / the most acceptable (`MUCH`).
        """
        if self.overload is not None and not self.overload.recovers:
            return quotient(self.overload.demand, self.overload.capacity)
        return self.storm.tries / MUCH


def judge(target: Component, storm: Storm, amplification: Amplification) -> Hit:
    """Return how harmful a retry storm is to a target.

    It is harmless if abandoned work is cancelled, the queue is short, or the target can easily serve all attempts.
    """
    if ends_given_up_work(storm.call) and _has_deadline_or_cancellation(storm, amplification):
        return Hit(target, storm, verdict=None)
    verdict_by_count: Verdict | None = "many tries" if storm.tries > MUCH else None
    overload = combine(Overload, *_overload_inputs(target, amplification))
    has_adaptive_limit = adapts(storm.call)
    if has_adaptive_limit:
        admits_too_much = isinstance(overload, Known) and overrun([storm.call], overload.value.capacity)
        if not admits_too_much:
            return Hit(target, storm, verdict=None)
    if isinstance(overload, Unknown):
        could_show_harm = verdict_by_count is None and isinstance(target, Service | Datastore | Cache)
        return Hit(target, storm, verdict_by_count, missing=overload.fields if could_show_harm else ())
    return Hit(target, storm, _verdict_of_overload(overload.value, verdict_by_count), overload.value)


def _verdict_of_overload(overload: Overload, verdict_by_count: Verdict | None) -> Verdict | None:
    """Return whether retries keep the target overloaded ("trapped"), or it only recovers "by chance".

    Return None if they are harmless, and `verdict_by_count` if they add work but cause no lasting overload.
    """
    is_saturated_without_retries = overload.load >= overload.capacity
    if is_saturated_without_retries:
        return verdict_by_count
    if overload.longest_wait <= overload.timeout:
        return None  # even a full queue causes no timeouts
    if overload.demand <= BUSY * overload.capacity:
        return None
    if overload.recovers:
        return verdict_by_count
    return "trapped" if overload.is_trapped else "by chance"


def _has_deadline_or_cancellation(storm: Storm, amplification: Amplification) -> bool:
    """Return whether the retried call sets `cancellation`, or has a finite or unknown deadline."""
    deadline = amplification.retries.deadline_of(storm.call)
    no_deadline = Known(math.inf, "derived")
    return storm.call.spec.cancellation is True or deadline != no_deadline


def _overload_inputs(target: Component, amplification: Amplification) -> tuple[Derived[float], ...]:
    """Return the arguments of `Overload`: load, attempts per request, capacity, longest wait and timeout."""
    load = amplification.capacity.load.requests(target)
    attempts = amplification.tries_at(target)
    server = with_capacity(target)
    if server is not target:  # a logical store shares the capacity of its server
        store_load = load
        load = amplification.capacity.load.requests(server)
        attempts = combine(_mean_attempts_at_server, attempts, store_load, load)
    if isinstance(target, Service):
        capacity, wait = _capacity_and_wait_of_service(target)
    else:
        capacity, wait = _capacity_and_wait_of_store(server, amplification)
    return load, attempts, capacity, wait, amplification.shortest_timeout(target)


def _mean_attempts_at_server(store_attempts: float, store_rate: float, server_rate: float) -> float:
    """Return the attempts per request at a server, if only the requests to one of its stores are retried."""
    if not server_rate:
        return store_attempts
    return 1 + (store_attempts - 1) * store_rate / server_rate


def _capacity_and_wait_of_service(service: Service) -> tuple[Derived[float], Derived[float]]:
    """Return the capacity of a service at full scale, and the longest that a request waits and is served."""
    rate = rate_of_one(service)
    max_replicas = greatest(service)
    service_time = stated(service.spec, "capacity.service_time") or 0.0
    capacity = combine(lambda per_replica, replicas: per_replica * replicas, rate, max_replicas)
    return capacity, combine(lambda wait: wait + service_time, queue_wait(service, rate, capacity))


def queue_wait(service: Service, rate: Derived[float], capacity: Derived[float]) -> Derived[float]:
    """Return the longest that a request waits in the service's queue, in seconds.

    The wait is 0 if excess load is rejected at once, or if the newest request is served first.
    """
    limit = rate_limit(service)
    if sheds_load(service) or stated(service.spec, "queue.order") == "lifo":
        return Known(0.0)
    if limit is not None and isinstance(capacity, Known) and limit <= capacity.value:
        return Known(0.0)
    # The rate 1.0 is a placeholder: the result is discarded below if it depends on an unknown rate.
    wait = longest_wait(service, rate.value if isinstance(rate, Known) else 1.0)
    if wait is None:
        depth = stated(service.spec, "queue.depth")
        if depth is None:
            return Unknown("queue.depth", "queue.timeout")
        # The depth is the only declared bound, so the wait is the time to drain a full queue.
        return combine(lambda per_replica: depth / per_replica if per_replica else math.inf, rate)
    depends_on_rate = stated(service.spec, "queue.depth") not in (None, NONE)
    return rate if isinstance(rate, Unknown) and depends_on_rate else Known(wait)


def _capacity_and_wait_of_store(
    store: Component, amplification: Amplification
) -> tuple[Derived[float], Derived[float]]:
    """Return a store's capacity for the mix of reads and writes that arrives, and the longest wait there."""
    if not isinstance(store, Datastore | Cache):
        unknown = Unknown("externals.*.capacity.rate")
        return unknown, unknown
    load = amplification.capacity.load
    busy = _utilisation(store, load)
    capacity = combine(
        lambda total, used_share: total / used_share if used_share else math.inf, load.requests(store), busy
    )
    # The connections bound the wait, because each has one request.
    max_connections = stated(store.spec, "connections.max")
    connections = Unknown("connections.max") if max_connections is None else Known(float(max_connections))
    return capacity, combine(lambda number, rate: number / rate, connections, capacity)


def _utilisation(store: Component, load: Load) -> Derived[float]:
    """Return the share of the store that its peak uses, if each kind of load and its capacity are known."""
    missing: list[str] = []
    for field, rate in (("capacity.reads", load.reads(store)), ("capacity.writes", load.writes(store))):
        if isinstance(rate, Unknown):
            missing += rate.fields
        if (isinstance(rate, Unknown) or rate.value) and not stated(store.spec, field):
            missing.append(field)
    if missing:
        return Unknown(*missing)
    return Known(max((usage.used for usage in peak_usages(store, load)), default=0.0), "derived")
