"""Released members of `MMc` that archlint does not use."""

from __future__ import annotations

import math
import sys
from collections.abc import Callable

from archlint.analysis.formulas.queueing import MMc, _check_share, _checked_quantity, erlang_b


def _empty_probability(queue: MMc) -> float:
    """Return P0, the probability that the system is empty, or 0 if the queue is not stable."""
    if not queue.stable:
        return 0.0
    load = queue.offered_load
    blocking = erlang_b(queue.servers, queue.offered_load)
    if blocking < 1e-17:  # as good as an endless number of servers, where P0 = exp(-a)
        return math.exp(-load)
    full = queue.servers * math.log(load) - math.lgamma(queue.servers + 1)  # log of a^c/c!
    return math.exp(-full - math.log(1 / blocking + load / (queue.servers - load)))


empty_probability = property(_empty_probability)


def _mean_response(queue: MMc) -> float:
    """Return W, the mean time of waiting and service, in seconds."""
    return _mean_wait(queue) + queue.service_time


mean_response = property(_mean_response)


def _mean_queue(queue: MMc) -> float:
    """Return Lq, the mean number of waiting requests."""
    if not queue.stable:
        return math.inf
    return queue.wait_probability * queue.offered_load / (queue.servers - queue.offered_load)


mean_queue = property(_mean_queue)


def _mean_in_system(queue: MMc) -> float:
    """Return L, the mean number of requests that wait or are served."""
    return _mean_queue(queue) + queue.offered_load


mean_in_system = property(_mean_in_system)


def wait_exceeds(queue: MMc, time: float) -> float:
    """Return P(wait > time) = C exp(-(cμ - λ) time)."""
    _checked_quantity("time", time)
    if not queue.stable:
        return 1.0
    if queue.service_time == 0:
        return 0.0
    return queue.wait_probability * math.exp(-(queue.servers - queue.offered_load) * (time / queue.service_time))


def response_exceeds(queue: MMc, time: float) -> float:
    """Return P(wait + service > time), for an exponential service after a wait that is 0 or exponential."""
    _checked_quantity("time", time)
    if not queue.stable:
        return 1.0
    if queue.service_time == 0:
        return 0.0
    service_times = min(time / queue.service_time, sys.float_info.max)
    drain = queue.servers - queue.offered_load  # cμ - λ, in units of μ
    rate_gap = abs(drain - 1)
    convolution = -math.expm1(-rate_gap * service_times) / rate_gap if rate_gap > 0 else service_times
    return min(
        1.0,
        math.exp(-service_times) + queue.wait_probability * math.exp(-min(1.0, drain) * service_times) * convolution,
    )


def response_quantile(queue: MMc, q: float) -> float:
    """Return the response time, in seconds, that a share q of all arrivals does not exceed."""
    _check_share("q", q)
    if q == 0 or (queue.service_time == 0 and queue.stable):
        return 0.0
    if q == 1 or not queue.stable:
        return math.inf
    if queue.servers == 1:
        return -math.log1p(-q) * queue.service_time / (1 - queue.offered_load)
    tail = (1 - q) / 2  # a response longer than both together is one tail or the other
    highest = queue._wait_of_tail(tail) - math.log(tail) * queue.service_time
    return _bisect(lambda time: response_exceeds(queue, time) > 1 - q, 0.0, highest)


def _bisect(is_below: Callable[[float], bool], low: float, high: float) -> float:
    """Return the largest float before `high` for which `is_below` holds. It must hold only up to some point."""
    while low < (middle := (low + high) / 2) < high:
        low, high = (middle, high) if is_below(middle) else (low, middle)
    return low


def _mean_wait(queue: MMc) -> float:
    """Return the mean wait Wq in seconds, over all arrivals, also those that do not wait."""
    if not queue.stable:
        return math.inf
    return queue.wait_probability * queue.service_time / (queue.servers - queue.offered_load)


mean_wait = property(_mean_wait)
