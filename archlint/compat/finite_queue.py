"""The M/M/c/K queue: c servers and room for K requests in all; one more is rejected.

Source: D. Gross and C. M. Harris, "Fundamentals of Queueing Theory", chapter 2 (truncated queues). Rates are per second
and times in seconds. Raises ValueError for arguments that are negative, NaN or infinite, and for K below c.
"""

from __future__ import annotations

import math
from functools import cached_property

from archlint.analysis.formulas.queueing import MMc, erlang_b

NEAR = 0.05
"""Below this value, differences are computed from a series, because they would cancel."""

OVERFLOW = 700.0
"""e to the power of more does not fit a float."""


class MMcK:
    """A queue with Poisson arrivals, `servers` equal exponential servers, and `room` for requests in total.

    The computation takes no longer for a large room.
    """

    def __init__(self, arrival_rate: float, service_time: float, servers: int, room: int) -> None:
        MMc(arrival_rate, service_time, servers)  # validates the arguments
        if not isinstance(room, int) or room < servers:
            raise ValueError(f"room must be a whole number of at least {servers}, got {room}")
        self.arrival_rate = arrival_rate
        self.service_time = service_time
        self.servers = servers
        self.places = room - servers

    @property
    def utilisation(self) -> float:
        """Return the offered load per server. It may be 1 or more: the excess is rejected."""
        return self.arrival_rate * self.service_time / self.servers

    @property
    def refused(self) -> float:
        """Return P(K), the share of arrivals that find no place. Poisson arrivals see time averages."""
        return self._rejected_and_queue_length[0]

    @property
    def mean_queue(self) -> float:
        """Return Lq, the mean number of waiting requests."""
        return self._rejected_and_queue_length[1]

    @property
    def throughput(self) -> float:
        """Return the requests per second that are served."""
        return self.arrival_rate * (1 - self.refused)

    @property
    def mean_wait(self) -> float:
        """Return Wq, the mean wait in seconds of the requests that are not rejected (Little's law)."""
        return self.mean_queue / self.throughput if self.throughput else 0.0

    @cached_property
    def _rejected_and_queue_length(self) -> tuple[float, float]:
        """Return P(K) and Lq.

        The state with j waiting has the weight rho^j, and all others together 1/B, where B is Erlang B. The sum starts
        where the weights are largest: at the empty queue if the utilisation is below 1.
        """
        blocking = erlang_b(self.servers, self.arrival_rate * self.service_time)
        if blocking == 0:
            return 0.0, 0.0
        rho = self.utilisation
        places = self.places
        if rho <= 1:
            total, queue = _geometric_sums(rho, places)
            total += 1 / blocking - 1
            return math.pow(rho, places) / total, queue / total
        total, free = _geometric_sums(1 / rho, places)
        below = math.pow(1 / rho, places) * (1 / blocking - 1)
        return 1 / (total + below), (places * total - free) / (total + below)


def _geometric_sums(ratio: float, last: int) -> tuple[float, float]:
    """Return the sums of ratio^j and of j x ratio^j, for j from 0 to `last`. The ratio is at most 1."""
    if ratio == 0 or last == 0:
        return 1.0, 0.0
    decay_rate = -math.log(ratio)
    terms = float(last + 1)
    total = math.expm1(-terms * decay_rate) / math.expm1(-decay_rate) if decay_rate else terms
    if decay_rate > NEAR:
        return total, total * max(0.0, 1 / math.expm1(decay_rate) - terms * _inverse_expm1(terms * decay_rate))
    return total, total * max(
        0.0, _inverse_expm1_without_pole(decay_rate) - terms * _inverse_expm1_without_pole(terms * decay_rate)
    )


def _inverse_expm1(x: float) -> float:
    """Return 1 / (e^x - 1)."""
    return 1 / math.expm1(x) if x < OVERFLOW else 0.0


def _inverse_expm1_without_pole(x: float) -> float:
    """Return 1 / (e^x - 1) - 1 / x, which is finite at 0."""
    if x > NEAR:
        return _inverse_expm1(x) - 1 / x
    square = x * x  # near 0 the two terms would cancel, so use the Taylor series
    return -0.5 + x / 12 * (1 - square / 60 * (1 - square / 42 * (1 - square / 40)))
