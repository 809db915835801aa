"""Computes how long a request takes: its own work, its queue (M/M/c), and the responses that it waits for.

Percentiles do not add. Each part is a fixed time and, with some probability, an exponential one on top. The tail of
their sum has a closed form, by partial fractions of its Laplace transform.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from functools import lru_cache
from typing import NamedTuple

from archlint.analysis.formulas.queueing import MMc
from archlint.knowledge.planning.latency import Latency

MAX_QUERIES = 500
"""The most calls in sequence whose latency can be computed: above it, the terms are too small for a float."""


class Delay(NamedTuple):
    """A delay that occurs with the probability `chance`, and then takes an exponential time of this `mean`."""

    chance: float
    mean: float


@lru_cache(maxsize=4096)
def request_time(rate: float, processor: float, vcpu: int, answers: tuple[Latency, ...], tail: float) -> float:
    """Return the seconds that the share `tail` of the requests exceeds, at an instance that gets `rate` a second.

    `processor` is the CPU seconds of a request. `answers` are the latencies of the calls that it waits for.
    """
    queue = MMc(rate, processor, vcpu)
    spare_rate = vcpu / processor - rate
    cpu_work = Delay(chance=1.0, mean=processor)
    wait_for_cpu = Delay(chance=queue.wait_probability, mean=1 / spare_rate)
    local_delays = [cpu_work, wait_for_cpu]
    remote_delays = [_delay_above_median(answer) for answer in answers]
    return math.fsum(answer.p50 for answer in answers) + tail_time(local_delays + remote_delays, tail)


def _delay_above_median(answer: Latency) -> Delay:
    """Return the exponential delay that, added to the median for half of the calls, reproduces their p99."""
    # The slowest 1% of all calls are 1 in 50 of the delayed half, so p99 - p50 = mean x ln(50).
    return Delay(chance=0.5, mean=(answer.p99 - answer.p50) / math.log(50))


@lru_cache(maxsize=256)
def in_sequence(answer: Latency, calls: int) -> Latency:
    """Return the latency of so many calls in sequence, each with the latency `answer`."""
    if calls == 1:
        return answer
    fixed = calls * answer.p50
    mean = _delay_above_median(answer).mean
    p50, p99 = (fixed + mean * _quantile_of_equal_delays(calls, tail) for tail in (0.5, 0.01))
    return Latency(p50, p99, answer.source)


def _quantile_of_equal_delays(calls: int, tail: float) -> float:
    """Return the total delay that so many calls exceed with the probability `tail`.

    Each call has a 50% chance of an exponential delay with mean 1, so the number of delayed calls is binomial.
    """
    # The closed form of `tail_time` fails for equal means. The sum of k equal delays has an Erlang distribution.
    chances = [math.comb(calls, delayed) / 2**calls for delayed in range(1, calls + 1)]
    low = 0.0
    high = calls + 10.0
    for _ in range(24):  # bisection
        time = (low + high) / 2
        term = math.exp(-time)
        erlang_tail = 0.0
        total = 0.0
        for delayed, chance in enumerate(chances, 1):
            erlang_tail += term
            total += chance * erlang_tail
            term *= time / delayed
        low, high = (time, high) if total > tail else (low, time)
    return high


def tail_time(delays: Sequence[Delay], tail: float) -> float:
    """Return the time that the sum of independent delays exceeds with the probability `tail`."""
    parts: list[Delay] = []
    for delay in sorted((delay for delay in delays if delay.mean > 0), key=lambda delay: delay.mean):
        # The closed form needs means that differ.
        parts.append(Delay(delay.chance, max(delay.mean, 1.001 * parts[-1].mean)) if parts else delay)
    # The probability that the sum exceeds t is the sum of weight x exp(-t / mean) over these terms.
    terms = []
    for delay in parts:
        factors = (1 + chance * mean / (delay.mean - mean) for chance, mean in parts if mean != delay.mean)
        weight = delay.chance * math.prod(factors)
        terms.append((weight, delay.mean))
    low = 0.0
    high = math.log(len(parts) / tail) * sum(delay.mean for delay in parts)
    for _ in range(24):  # bisection
        time = (low + high) / 2
        is_too_short = sum(weight * math.exp(-time / mean) for weight, mean in terms) > tail
        low, high = (time, high) if is_too_short else (low, time)
    return high
