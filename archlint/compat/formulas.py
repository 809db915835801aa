"""Released formulas that archlint no longer uses."""

from __future__ import annotations

import math
import sys
from collections.abc import Callable, Iterable, Sequence

from archlint.analysis.formulas.graph import Graph, N
from archlint.analysis.formulas.queueing import MMc, _check_count, _check_share, _checked_quantity, erlang_b
from archlint.analysis.formulas.scalability import Fit, Usl, _checked_instances
from archlint.analysis.formulas.tail import LatencyTerm, share_quantile
from archlint.analysis.formulas.windows import Failing, chance_kept
from archlint.common.records import dataclass
from archlint.compat.queueing import _bisect, _mean_wait, wait_exceeds


def mg1_mean_wait(arrival_rate: float, service_time: float, squared_variation: float) -> float:
    """Return the mean wait in seconds at one server with any service time (Pollaczek 1930, Khinchine 1932).

    `squared_variation`: variance over squared mean of the service time; 0 constant, 1 exponential.
    """
    queue = MMc(arrival_rate, service_time)
    _checked_quantity("squared_variation", squared_variation)
    return _mean_wait(queue) * (1 + squared_variation) / 2


def servers_for_blocking(offered_load: float, blocking: float) -> int:
    """Return the fewest servers that reject at most the share `blocking` (above 0), without a queue."""
    _checked_quantity("offered_load", offered_load)
    _check_share("blocking", blocking, zero=False)
    return _smallest_sufficient_count(lambda servers: erlang_b(servers, offered_load) <= blocking, least=0)


def offered_load_for_blocking(servers: int, blocking: float) -> float:
    """Return the highest offered load, in erlangs, of which at most the share `blocking` (below 1) is rejected."""
    _check_count("servers", servers)
    _check_share("blocking", blocking, one=False)
    # Any load is rejected now and then.
    if blocking == 0:
        return 0.0
    high = 1.0
    while erlang_b(servers, high) <= blocking:
        high *= 2
    return _bisect(lambda load: erlang_b(servers, load) <= blocking, 0.0, high)


def servers_for_wait(arrival_rate: float, service_time: float, wait: float, q: float) -> int:
    """Return the fewest servers that keep up and let a share q of arrivals wait at most `wait` seconds.

    q lies above 0 and below 1.
    """
    _checked_quantity("wait", wait)
    _check_share("q", q, zero=False, one=False)
    least = math.floor(MMc(arrival_rate, service_time).offered_load) + 1
    return _smallest_sufficient_count(lambda c: wait_exceeds(MMc(arrival_rate, service_time, c), wait) <= 1 - q, least)


def arrival_rate_for_wait(servers: int, service_time: float, wait: float, q: float) -> float:
    """Return the highest arrival rate at which a share q of arrivals waits at most `wait` seconds.

    q lies above 0 and below 1. `math.inf` if service takes no time.
    """
    MMc(0.0, service_time, servers)  # validates the arguments
    _checked_quantity("wait", wait)
    _check_share("q", q, zero=False, one=False)
    if service_time == 0:
        return math.inf
    most = min(servers / service_time, sys.float_info.max)
    return _bisect(lambda rate: wait_exceeds(MMc(rate, service_time, servers), wait) <= 1 - q, 0.0, most)


def littles_rate(concurrency: float, time: float) -> float:
    """Return λ = L/W: the highest rate that `concurrency` workers allow if each is busy for `time` seconds."""
    return _divide(_checked_quantity("concurrency", concurrency), _checked_quantity("time", time))


def littles_time(concurrency: float, rate: float) -> float:
    """Return W = L/λ: the seconds that a request is inside, or that a queue of this length takes to drain."""
    return _divide(_checked_quantity("concurrency", concurrency), _checked_quantity("rate", rate))


def _divide(concurrency: float, divisor: float) -> float:
    """Divide, with infinity for a positive number over 0, and 0 for 0 over 0."""
    if divisor > 0:
        return concurrency / divisor
    return math.inf if concurrency > 0 else 0.0


def _smallest_sufficient_count(enough: Callable[[int], bool], least: int) -> int:
    """Return the smallest count from `least` on that is enough. A larger count must never be worse."""
    step = 1
    low = least - 1
    high = least
    while not enough(high):
        low = high
        high = high + step
        step = step * 2
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (low, middle) if enough(middle) else (middle, high)
    return high


def writes_overlap(copies: int, write: int) -> bool:
    """Return whether any two writes share a copy, which can order them: 2 W > N."""
    return 2 * write > copies


def downtime(availability: float, period: float) -> float:
    """Return the expected downtime in a period, in the unit of the period."""
    return (1.0 - availability) * period


def from_mean_times(between_failures: float, to_repair: float) -> float:
    """Return the steady-state availability MTBF / (MTBF + MTTR), where MTBF is the mean uptime until a failure.

    It is 1 if repair takes no time.
    """
    if to_repair == 0:
        return 1.0
    return 1.0 / (1.0 + to_repair / between_failures) if between_failures else 0.0


def reduction(before: float, after: float) -> float:
    """Return the share by which a latency fell, or 0 if it was 0 before."""
    return (before - after) / before if before else 0.0


def sum_bounds(stages: Sequence[Iterable[LatencyTerm]], q: float) -> Interval:
    """Return bounds on the q-quantile of stages in sequence, whose parts each run in parallel.

    Low: the largest part alone. High: with k leaves in total, each at the quantile 1 - (1 - q)/k (Boole).
    """
    listed = [list(stage) for stage in stages]
    parts = [part for stage in listed for part in stage]
    tail = (1 - q) / max(1, sum(part.count for part in parts))
    low = max((part.least(q) for part in parts), default=0.0)
    high = math.fsum(max((most_of_term(part, tail) for part in stage), default=0.0) for stage in listed)
    return Interval(low, high, tail)


def of_average(availability: float, repair: float, window: float, objective: float) -> float:
    """Return the chance that a part meets an objective over a window, from its availability and repair time."""
    if availability >= 1:
        return 1.0
    between = repair / (1 - availability)
    return chance_kept([Failing(1 / between, repair)], window, (1 - objective) * window)


def gain(self: Usl, instances: float) -> float:
    """Return dC/dN: the capacity that one more instance adds, relative to the first instance.

    Negative past the peak.
    """
    n = _checked_instances(instances)
    denominator = 1 + self.alpha * (n - 1) + self.beta * n * (n - 1)
    return (1 - self.alpha - self.beta * n * n) / denominator / denominator if denominator < math.inf else 0.0


def efficiency(self: Usl, instances: float) -> float:
    """Return C(N) / N: the share of its capacity that each instance keeps."""
    return self.capacity(instances) / _checked_instances(instances)


def fitted_rate(self: Fit, instances: float) -> float:
    """Return the total rate that the fit predicts for this many instances."""
    return self.rate_of_one * self.law.capacity(instances)


def reversed_graph(self: Graph[N]) -> Graph[N]:
    return Graph(self, ((target, source) for source, target in self.edges()))


def most_of_term(self: LatencyTerm, tail: float) -> float:
    """Return a time for this part that at most a share `tail` of requests exceeds for each leaf."""
    q = share_quantile(1 - tail, self.share)
    return self.rounds * self.latency.most(q) if q > 0 else 0.0


@dataclass(frozen=True, slots=True)
class Interval:
    """Bounds of a quantile of a sum. `tail` is the share of requests that exceed each part at the upper bound."""

    low: float
    high: float
    tail: float
