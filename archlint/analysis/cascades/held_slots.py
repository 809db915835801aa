"""Finds the controls that keep a slow dependency from holding the workers of its caller."""

from __future__ import annotations

import math

from archlint.analysis.load.capacity import Capacity
from archlint.analysis.load.overload.breakers import can_trip
from archlint.analysis.load.overload.mitigations import limit_in_flight, limits_calls
from archlint.analysis.timing.retries import Retries
from archlint.system.elements import Call, Publish, Service


def holds_a_slot(call: Call) -> bool:
    """Return whether a request of a service waits for the call."""
    return isinstance(call.caller, Service) and call.follows_request


def is_held_apart(call: Call, capacity: Capacity, retries: Retries) -> bool:
    """Return whether a control limits the calls in flight, or a propagated deadline ends them."""
    if is_bounded(call, capacity):
        return True
    # Propagating a deadline only helps if the caller's requests have one.
    return call.spec.deadline == "propagated" and not retries.is_endless(call.caller)


def is_bounded(call: Call, capacity: Capacity) -> bool:
    """Return whether a bulkhead, an adaptive limit or a breaker rejects most calls to a slow target at once."""
    return limits_calls(call) or can_trip(call, capacity) is not False


def fills_its_bulkhead(call: Call, capacity: Capacity) -> bool:
    """Return whether calls to a slow target pile up until they reach the limit of their bulkhead."""
    has_declared_size = limit_in_flight(call) < math.inf
    if not has_declared_size:
        return False
    is_smaller_than_worker_pool = limits_calls(call)
    if not is_smaller_than_worker_pool:
        return False
    # A circuit breaker that may open (True, or None if unknown) would end the waiting first.
    return can_trip(call, capacity) is False


def requests_publishing(publish: Publish, messages: float) -> float:
    """Return the requests per second that wait for the broker, if they publish so many messages per second."""
    return messages / max(1.0, publish.spec.per_request or 1.0, publish.spec.batch or 1)
