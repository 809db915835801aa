"""Computes how busy a component is at peak, and how long requests wait for it."""

from __future__ import annotations

import math

from msgspec import Struct

from archlint.analysis.formulas.queueing import MOST_SERVERS, MMc
from archlint.analysis.formulas.thresholds import exceeds, fewest

BUSY = 0.7
"""Above this utilisation waits grow fast: M/M/1 waits 2.3 service times. Used if no SLO limits waits."""

HEADROOM = 0.75
"""If more than this share of workers is in use, bursts find no free worker."""

TAIL = 0.99


def spread_wait(queue: MMc, instances: int, method: str | None, q: float) -> float:
    """Return the q-quantile of the wait behind a load balancer. `queue` is one instance with its share of load.

    With least connections, the instances come close to one shared queue. Round robin gives each instance every n-th
    request, so the squared variation of the time between its arrivals is 1/n, and waits shrink by (1 + 1/n) / 2 (the
    formula of Allen and Cunneen). Any other method counts as random.
    """
    if method == "least-connections" and queue.servers * instances <= MOST_SERVERS:
        return MMc(queue.arrival_rate * instances, queue.service_time, queue.servers * instances).wait_quantile(q)
    return queue.wait_quantile(q) * ((1 + 1 / instances) / 2 if method == "round-robin" else 1)


class Station(Struct, frozen=True):
    """Instances that share a load evenly, each with a queue of its own.

    `rate_of_one` is the highest rate of an instance. `servers` and `service_time` (seconds) describe the queue of one
    instance. `slack` is the longest wait in seconds that the p99 SLO allows. These three are None if unknown.
    """

    load: float
    rate_of_one: float
    servers: int | None = None
    service_time: float | None = None
    slack: float | None = None
    method: str | None = None

    def utilisation(self, instances: int) -> float:
        capacity = instances * self.rate_of_one
        return self.load / capacity if capacity else math.inf

    @property
    def knows_waits(self) -> bool:
        """Return whether enough is known to compare waits with an SLO."""
        return self.servers is not None and bool(self.service_time) and self.slack is not None

    def wait(self, instances: int) -> float | None:
        """Return the p99 wait at one instance in seconds (M/M/c), for the balancer's `method`; None if unknown."""
        if self.servers is None or not self.service_time:
            return None
        return spread_wait(MMc(self.load / instances, self.service_time, self.servers), instances, self.method, TAIL)

    def is_strained(self, instances: int) -> bool:
        """Return whether waits break the SLO or, if that cannot be known, whether utilisation is high."""
        if instances < 1 or self.utilisation(instances) >= 1:
            return True
        wait = None if self.slack is None else self.wait(instances)
        if wait is None or self.slack is None:
            return exceeds(self.utilisation(instances), BUSY)
        return exceeds(wait, self.slack)

    def instances_needed(self) -> int | None:
        """Return the fewest instances that are not strained, or None if no number is enough."""
        return fewest(lambda instances: not self.is_strained(instances), 1)
