"""Queues with Poisson arrivals and exponential service, and Little's law.

Sources: A. K. Erlang, "Solution of some problems in the theory of probabilities of significance in automatic
telephone exchanges" (1917), for Erlang B and C; J. D. C. Little, "A proof for the queuing formula L = λW"
(1961); L. Kleinrock, "Queueing Systems", volume 1 (1975), chapter 3; D. Gross and C. M. Harris, "Fundamentals
of Queueing Theory", for the distribution of waiting time.

Rates are per second and times in seconds, though any consistent pair of units works. Offered load is in
erlangs: arrival rate times service time, the mean number of servers busy if there were always one free.
Every function raises ValueError for arguments that are negative, NaN or infinite and for more than
MOST_SERVERS, and answers all others: where the offered load reaches the servers, waits are `math.inf`.
"""

from __future__ import annotations

import math
from functools import lru_cache

from msgspec import Struct

MOST_SERVERS = 10**15
"""Above this number, a float cannot tell n servers from n + 1."""

FLUID = 1e9
"""From this offered load on, arrivals are treated as a fluid: the share above what the servers can do is
rejected or waits, and else nothing. Off by less than one over its square root, in utilisation."""


@lru_cache(maxsize=4096)
def erlang_b(servers: int, offered_load: float) -> float:
    """Return the probability that all servers are busy if nobody may wait (M/M/c/c): the rejected share.

    Sums and steps the inverse, 1/B(k) = 1 + k/a x 1/B(k-1), whose terms are all positive. The steps that
    matter number about the square root of the offered load.
    """
    _check_count("servers", servers, least=0)
    _checked_quantity("offered_load", offered_load)
    if offered_load == 0:
        return 1.0 if servers == 0 else 0.0
    if offered_load > FLUID:
        return max(0.0, 1 - servers / offered_load)
    start = min(servers, math.floor(offered_load))
    inverse = _inverse_blocking(start, offered_load)
    for k in range(start + 1, servers + 1):
        inverse = 1 + k / offered_load * inverse
        if inverse == math.inf:
            return 0.0
    return 1 / inverse


def _inverse_blocking(servers: int, offered_load: float) -> float:
    """Return 1 / Erlang B as the series Σ c!/(c-j)!/a^j. Its terms fall, since servers <= offered_load."""
    total = term = 1.0
    for k in range(servers, 0, -1):
        term *= k / offered_load
        total += term
        if term < total * 1e-18:
            break
    return total


def erlang_c(servers: int, offered_load: float) -> float:
    """Return the probability that an arrival has to wait (M/M/c), or 1 if the offered load reaches the servers."""
    _check_count("servers", servers)
    if _checked_quantity("offered_load", offered_load) >= servers:
        return 1.0
    blocking = erlang_b(servers, offered_load)
    return blocking / (1 - offered_load / servers * (1 - blocking))


class MMc(Struct, frozen=True):
    """The M/M/c queue: Poisson arrivals, exponential service, c equal servers, and one unbounded FIFO queue.

    One server makes it M/M/1. `arrival_rate` is per second, and `service_time` is the mean in seconds.
    """

    arrival_rate: float
    service_time: float
    servers: int = 1

    def __post_init__(self) -> None:
        _checked_quantity("arrival_rate", self.arrival_rate)
        _checked_quantity("service_time", self.service_time)
        _check_count("servers", self.servers)

    @property
    def offered_load(self) -> float:
        """Return a = λ/μ, in erlangs."""
        return self.arrival_rate * self.service_time

    @property
    def utilisation(self) -> float:
        """Return ρ = a/c. At 1 and above, the servers cannot keep up."""
        return self.offered_load / self.servers

    @property
    def stable(self) -> bool:
        """Return whether the servers keep up with the offered load."""
        return self.offered_load < self.servers

    @property
    def wait_probability(self) -> float:
        """Return the probability that an arrival has to wait (Erlang C), or 1 if the queue is not stable."""
        return erlang_c(self.servers, self.offered_load) if self.stable else 1.0

    def wait_quantile(self, q: float) -> float:
        """Return the wait in seconds that a share q of arrivals does not exceed; 0 if so many do not wait."""
        if not 0 <= q <= 1:
            raise ValueError(f"q must lie from 0 to 1, not {q}")
        share = 1 - q
        if share >= self.wait_probability:
            return 0.0
        if share == 0 or not self.stable:
            return math.inf
        # Solve P(wait > t) = wait_probability x exp(-t (servers - offered_load) / service_time) for t.
        excess = math.log(self.wait_probability / share)
        return excess * self.service_time / (self.servers - self.offered_load)


def littles_concurrency(rate: float, time: float) -> float:
    """Return the mean number of requests in the system, L = λW, for any distributions (Little 1961)."""
    return _checked_quantity("rate", rate) * _checked_quantity("time", time)


def _checked_quantity(name: str, value: float) -> float:
    """Return the value, or raise ValueError if it is negative or not finite."""
    if not 0 <= value < math.inf:
        raise ValueError(f"{name} must be at least 0 and finite, not {value}")
    return value


def _check_count(name: str, value: int, least: int = 1) -> None:
    """Raise ValueError unless the value is a whole number from `least` to MOST_SERVERS."""
    if not isinstance(value, int) or not least <= value <= MOST_SERVERS:
        raise ValueError(f"{name} must be a whole number from {least} to {MOST_SERVERS}, not {value}")
