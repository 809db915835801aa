"""Computes how fan-out, shares and sums change the quantiles of a latency. Means add, percentiles do not.

Sources: J. Dean and L. A. Barroso, "The Tail at Scale", Communications of the ACM 56(2), 2013, for the fan-out. The
bound of a sum is Boole's inequality: a sum exceeds the sum of some limits only where a part exceeds its own. It needs
no independence, as convolution would; a manifest declares points of a distribution, never the distribution.

Quantiles are fractions, times are in seconds. A "leaf" is one of several answers that a request waits for.
"""

from __future__ import annotations

import math
from collections.abc import Sequence

from msgspec import Struct

from archlint.analysis.formulas.reliability import at_least_of
from archlint.analysis.memo import once
from archlint.system.elements import NONE, Call, Element, stated

NAMES = {"p50": 0.5, "p90": 0.9, "p95": 0.95, "p99": 0.99, "p999": 0.999}
"""The quantiles that a manifest can declare, by the names of their fields."""

ROUNDING = 1e-12
"""Quantiles that differ by less are the same: 1 - (1 - 0.99) is not 0.99 in binary fractions."""


def slow_share(slow: float, leaves: float) -> float:
    """Return the share of requests that wait for a slow leaf, 1 - (1 - p)^n, if each is slow with p = `slow`."""
    if slow >= 1:
        return 1.0 if leaves else 0.0
    return -math.expm1(leaves * math.log1p(-slow))


def leaf_quantile(q: float, leaves: float) -> float:
    """Return the leaf's quantile that decides the q-quantile of a request that waits for n leaves: q^(1/n)."""
    return q if leaves <= 1 else math.pow(q, 1 / leaves)


def share_quantile(q: float, share: float) -> float:
    """Return the call's quantile that decides the q-quantile of all requests, if only a share makes the call.

    This is 1 - (1 - q) / share. It is 0 if so few requests make the call that their latency is beyond the quantile.
    """
    return max(0.0, 1 - (1 - q) / share) if share > 0 else 0.0


def quantile_from_mean(mean: float, longest: float, q: float) -> float:
    """Return a lower bound of the q-quantile of a time with this mean and maximum, or 0 if there is none.

    At most a share 1 - q of all times lies above the quantile, and none above `longest`, so the mean is no more
    than q x quantile + (1 - q) x longest.
    """
    if longest == math.inf or q <= 0:
        return 0.0
    return max(0.0, (mean - (1 - q) * longest) / q)


class Quantiles(Struct, frozen=True):
    """What is known of a latency: `points` as pairs of q and seconds, its `mean`, and the `longest` time.

    If any one of several targets answers, `points` are those of the fastest, and `slowest` those of the slowest.
    """

    points: tuple[tuple[float, float], ...] = ()
    longest: float = math.inf
    mean: float = 0.0
    slowest: tuple[tuple[float, float], ...] | None = None

    def least(self, q: float) -> float:
        """Return a lower bound of the q-quantile: the highest declared value at or below q, or else 0."""
        known = [value for p, value in self.points if p <= q + ROUNDING]
        return min(max(known, default=0.0), self.longest)

    def most(self, q: float) -> float:
        """Return an upper bound of the q-quantile: the lowest declared value at or above q, or else `longest`."""
        return min(self.stated_most(q), self.longest)

    def stated_most(self, q: float) -> float:
        """Return the lowest declared value at or above the quantile q, or infinity. `longest` is ignored."""
        points = self.points if self.slowest is None else self.slowest
        return min((value for p, value in points if p >= q - ROUNDING), default=math.inf)

    def exceeding(self, time: float) -> float:
        """Return the share of answers that certainly take longer than `time`."""
        if time >= self.longest:
            return 0.0
        return max((1 - p for p, value in self.points if value > time), default=0.0)

    def within(self, time: float) -> float:
        """Return the share of answers that certainly take no longer than `time`."""
        if time >= self.longest:
            return 1.0
        points = self.points if self.slowest is None else self.slowest
        return max((p for p, value in points if value <= time), default=0.0)

    def hedged(self, after: float) -> Quantiles:
        """Return the latency if a second request is sent after `after` seconds.

        An answer is late only if both requests are. They count as independent.
        """
        # One request exceeds its p-quantile with probability 1 - p, so both do with (1 - p)^2.
        lower_bounds = []
        for p, seconds in self.points:
            is_done_before_hedge = seconds <= after
            lower_bounds.append((p if is_done_before_hedge else 1 - (1 - p) ** 2, seconds))

        upper_by_first = self.points if self.slowest is None else self.slowest
        upper_by_both = [(1 - (1 - p) ** 2, after + seconds) for p, seconds in upper_by_first]
        return Quantiles(tuple(lower_bounds), self.longest, self.mean, slowest=(*upper_by_first, *upper_by_both))

    def no_longer_than(self, limit: float) -> Quantiles:
        """Return this latency with a timeout of `limit` seconds."""
        return Quantiles(self.points, min(self.longest, limit), min(self.mean, limit), self.slowest)


def one_of(latencies: Sequence[Quantiles]) -> Quantiles:
    """Return the latency if any one of several targets answers: between the fastest and the slowest."""
    if len(latencies) == 1:
        return latencies[0]
    stated = sorted({q for latency in latencies for q, _ in latency.points})
    fastest = [(q, min(latency.least(q) for latency in latencies)) for q in stated]
    slowest = [(q, max(latency.stated_most(q) for latency in latencies)) for q in stated]
    return Quantiles(
        tuple((q, seconds) for q, seconds in fastest if seconds),
        max((latency.longest for latency in latencies), default=math.inf),
        min((latency.mean for latency in latencies), default=0.0),
        tuple((q, seconds) for q, seconds in slowest if seconds < math.inf),
    )


class LatencyTerm(Struct, frozen=True):
    """A latency that a `share` of requests waits for `count` times, `parallel` at a time."""

    latency: Quantiles
    share: float = 1.0
    count: int = 1
    parallel: int = 1

    @property
    def rounds(self) -> int:
        """Return how many times in sequence a request waits for this part."""
        return -(-self.count // (self.parallel or 1))  # ceiling division

    def least(self, q: float) -> float:
        """Return a lower bound on the q-quantile of the time that requests spend on these `count` calls.

        It is the larger of two bounds: the slowest single call, and the sum of the slow rounds if calls run in
        sequence. Calls count as independent, as Dean and Barroso assume.
        """
        q_of_callers = share_quantile(q, self.share)
        if q_of_callers <= 0:
            return 0.0
        slowest = self.latency.least(leaf_quantile(q_of_callers, self.count))
        full_rounds = self.count // max(1, min(self.parallel, self.count))
        if full_rounds < 2:
            return slowest
        calls_per_round = max(1, self.parallel)
        bounds = [slowest]
        for quantile, seconds in self.latency.points:
            chance_of_slow_round = slow_share(1 - quantile, calls_per_round)
            slow_rounds = _slow_rounds(full_rounds, chance_of_slow_round, q_of_callers)
            bounds.append(min(seconds, self.latency.longest) * slow_rounds)
        return max(bounds)

    def stated_most(self, tail: float) -> float:
        """Return the time that at most the share `tail` of requests exceeds, or infinity without a declared quantile.

        A timeout can only shorten the bound.
        """
        q = share_quantile(1 - tail, self.share)
        if q <= 0:
            return 0.0
        stated = self.latency.stated_most(q)
        return math.inf if stated == math.inf else self.rounds * min(stated, self.latency.longest)

    @property
    def mean(self) -> float:
        """Return the mean time that a request spends on this part, over all requests, as far as it is known."""
        return self.share * self.rounds * self.latency.mean


def _slow_rounds(rounds: int, slow: float, q: float) -> int:
    """Return the q-quantile of the number of slow rounds, if each round is slow with the probability `slow`."""
    low, high = 0, rounds
    while low < high:
        middle = (low + high + 1) // 2
        if at_least_of(middle, rounds, slow) >= 1 - q - ROUNDING:
            low = middle
        else:
            high = middle - 1
    return low


@once
def quantiles_of(element: Element, field: str = "latency") -> Quantiles:
    """Return the quantiles and the mean of the latency that an element declares.

    A measured p99 counts if no other p99 is set.
    """
    latency = stated(element.spec, field)
    known = dict[float, float]()
    mean = 0.0
    if latency is not None and latency != NONE:
        points = [(q, getattr(latency, name, None)) for name, q in NAMES.items()]
        known = {q: float(value) for q, value in points if isinstance(value, (float, int))}
        mean = float(getattr(latency, "mean", None) or 0.0)
    measured = stated(element.spec, "measured.latency_p99")
    if isinstance(measured, float | int):
        known.setdefault(NAMES["p99"], float(measured))
    # The mean latency is at least the service time.
    if field == "latency":
        mean = max(mean, stated(element.spec, "capacity.service_time") or 0.0)
    return Quantiles(tuple(sorted(known.items())), mean=mean)


def slowest_statistic(times: object) -> tuple[str, float] | None:
    """Return the name and seconds of the longest percentile or mean in a latency spec, or None if it has none."""
    values = ((name, stated(times, name)) for name in (*reversed(NAMES), "mean"))
    declared = ((name, float(value)) for name, value in values if value is not None)
    return max(declared, key=lambda statistic: statistic[1], default=None)


def covers_p99(field: str) -> bool:
    """Return whether a field, such as "latency.p999", is the p99 or a higher percentile."""
    return field.endswith(("p99", "p999"))


def field_of(q: float) -> str:
    """Return the field for the lowest quantile of at least q, such as "latency.p99", or else the highest field."""
    return next((f"latency.{name}" for name, p in NAMES.items() if p >= q - ROUNDING), "latency.p999")


def leaves(call: Call) -> int:
    """Return the number of answers that one request waits for, if the request makes the call."""
    return max(1, round(float(call.spec.per_request)))


def section_of(element: Element | None) -> str:
    """Return the section of the manifest that has the element, or "services" for None."""
    return "services" if element is None else str(element.path[0])


CUT = 0.001
"""The share of healthy calls that a recommended timeout may cut off."""


def slowest_healthy(latency: Quantiles) -> float:
    """Return the seconds within which 99.9% (1 - CUT) of the responses arrive.

    The tail beyond the declared values is assumed to be exponential.
    """
    if not latency.points:
        return latency.mean * -math.log(CUT)
    highest_quantile, seconds = latency.points[-1]
    # In an exponential tail, the time is proportional to the logarithm of the share that takes longer.
    extrapolation = max(1.0, math.log(CUT) / math.log(1 - highest_quantile) - 1e-9)
    return max(latency.mean, seconds * extrapolation)
