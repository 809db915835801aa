"""Computes how many requests wait at the same time if the targets of their calls are slow."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping

from archlint.analysis.load.connections.callers import connections_of_one
from archlint.analysis.load.overload.mitigations import limit_in_flight
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.requests.kinds import in_sequence
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.timing.retries import Retries
from archlint.analysis.timing.retry_policy import request_limit_on
from archlint.analysis.timing.slow_targets import time_waited
from archlint.analysis.values import Derived, Known, Unknown, combine
from archlint.system.elements import NONE, Call, Caller, Component, stated


def requests_waiting(calls: Iterable[Call], load: Load, retries: Retries, *, at_least: bool = False) -> Derived[float]:
    """Return the requests of all instances that wait at once at peak, if the targets of these calls are slow.

    Little's law for each stage: requests per second that make the call x the time that each waits.
    """
    waiting: dict[Call, float] = {}
    rates: dict[Call, float] = {}
    missing = list[str]()
    for call in calls:
        rate = load.of_call_at_least(call) if at_least else load.of_call(call)
        seconds = time_waited(call, retries)
        missing += [name for term in (rate, seconds) if isinstance(term, Unknown) for name in term.fields]
        if isinstance(rate, Known) and isinstance(seconds, Known):
            waiting[call] = requests_making(call, rate.value) * seconds.value if rate.value else 0.0
            rates[call] = rate.value
    if missing:
        return Unknown(*missing)
    if len(waiting) > 1:  # `time_waited` already ends one call with its request
        waiting = within_request_timeout(waiting, rates, load.at_least(next(iter(waiting)).caller))
    return Known(in_sequence(waiting), "derived")


def within_request_timeout(
    waiting: Mapping[Call, float], rates: Mapping[Call, float], requests: float
) -> dict[Call, float]:
    """Return the requests that wait for each call of a service, reduced so that none waits beyond its timeout.

    By Little's law, at most request rate x request timeout wait at once, however many calls each makes.
    `rates` are the calls per second, and `requests` the known requests per second of the service.
    """
    bounded = dict(waiting)
    in_requests = [call for call in waiting if call.follows_request and request_limit_on(call) < math.inf]
    if not in_requests:
        return bounded
    by_kind: dict[object, list[Call]] = {}
    for call in in_requests:
        by_kind.setdefault(restriction_of(call), []).append(call)
    for calls in (*by_kind.values(), in_requests):
        making = {call: requests_making(call, rates.get(call, 0.0)) for call in calls}
        # A call that a share of the requests make shows how many there are of its kind.
        of_kind = max(rate / (call.spec.share or 1.0) for call, rate in making.items())
        is_one_kind = calls is not in_requests
        request_rate = min(math.fsum(making.values()), of_kind if is_one_kind else max(of_kind, requests))
        most = request_rate * request_limit_on(calls[0])
        total = in_sequence({call: bounded[call] for call in calls})
        if 0 < most < total < math.inf:
            bounded.update({call: bounded[call] * most / total for call in calls})
    return bounded


def most_waiting(caller: Caller, instances: Derived[int], load: Load, retries: Retries) -> Derived[float]:
    """Return the maximum requests in one instance that wait at once for any single slow target."""
    by_target: dict[object, list[Call]] = {}
    for call in caller.calls:
        if call.follows_request:
            by_target.setdefault(call.targets or call.name, []).append(call)
    waiting = [_waiting_in_one_instance(calls, instances, load, retries) for calls in by_target.values()]
    known = [count.value for count in waiting if isinstance(count, Known)]
    missing = [f"calls.*.{name}" for count in waiting if isinstance(count, Unknown) for name in count.fields]
    if math.inf in known or not missing:
        return Known(max(known, default=0.0), "derived")
    return Unknown(*missing)


def _waiting_in_one_instance(
    calls: list[Call], instances: Derived[int], load: Load, retries: Retries
) -> Derived[float]:
    """Return the requests in one instance that wait for these calls' slow target, within the calls' limits."""
    waiting = requests_waiting(calls, load, retries)
    per_instance = combine(lambda total, count: total / max(1, count), waiting, instances)
    limit = math.fsum(min(limit_in_flight(call), limit_at_pool(call, instances, load)) for call in calls)
    if limit < math.inf:
        uncapped = per_instance.value if isinstance(per_instance, Known) else math.inf
        return Known(min(limit, uncapped))
    return per_instance


def limit_at_pool(call: Call, instances: Derived[int], load: Load) -> float:
    """Return the maximum requests of one instance that hold a connection or wait for one; infinity if unbounded.

    They wait until `acquire_timeout`.
    """
    size = stated(call.spec, "pool.size")
    wait = stated(call.spec, "pool.acquire_timeout")
    rate = load.of_call(call)
    if size is None or wait in (None, NONE) or isinstance(rate, Unknown) or isinstance(instances, Unknown):
        return math.inf
    return connections_of_one(call, size) + rate.value / max(1, instances.value) * float(wait)


def places_of(service: Component) -> Derived[float]:
    """Return how many requests one instance can hold: its workers plus the depth of its queue."""
    workers = stated(service.spec, "capacity.concurrency")
    queue = stated(service.spec, "queue")
    if queue == "unbounded":
        return Known(math.inf)
    depth = 0.0 if queue == NONE else stated(service.spec, "queue.depth")
    if depth == math.inf:
        return Known(math.inf)
    inputs = {"capacity.concurrency": workers, "queue.depth": depth}
    missing = [name for name, value in inputs.items() if value is None]
    if missing:
        return Unknown(*missing)
    return Known(float(workers) + float(depth))


def requests_making(call: Call, rate: float) -> float:
    """Return the requests per second that cause `rate` calls per second, as one may make the call several times."""
    return rate / max(1.0, float(call.spec.per_request))
