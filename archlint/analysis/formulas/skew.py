"""Skewed access: Zipf shares, what a cache of the hottest keys can answer, and how keys fill partitions.

Sources: L. Breslau, P. Cao, L. Fan, G. Phillips and S. Shenker, "Web caching and Zipf-like distributions: evidence
and implications", INFOCOM 1999; H. Che, Y. Tung and Z. Wang, "Hierarchical web caching systems: modeling, design
and experimental results", IEEE JSAC 20(7), 2002, and C. Fricker, P. Robert and J. Roberts, "A versatile and
accurate approximation for LRU cache performance", ITC 2012; M. Raab and A. Steger, "Balls into bins: a simple and
tight analysis", RANDOM 1998.

Every function raises ValueError for negative or infinite arguments and gives a finite answer for all others: an
exponent of 0 is a uniform distribution, of 1 the harmonic one, and a thousand million keys cost no more than a few
thousand.
"""

from __future__ import annotations

import math
from bisect import bisect_left
from collections.abc import Callable
from functools import lru_cache

from archlint.analysis.formulas.reliability import at_least_of

HEAD = 256
"""This many ranks are summed one by one. Later sums are integrals with two corrections (Euler-Maclaurin)."""

STEEP = 100.0
"""Above this exponent, the ranks after the head add nothing that a float could show."""

_GROWTH = 1.05
"""The factor by which groups of ranks grow. In Che's approximation a group counts with its mean popularity."""

_STEPS = 200

_MAX_POWER = 997
"""The first power of 2 above 1e300."""


@lru_cache(maxsize=4096)
def harmonic(keys: float, exponent: float) -> float:
    """Return H(n, s), the sum of k^-s over the ranks 1 to n, or 0 for no key. Relative error below 1e-12."""
    n = math.floor(_checked_quantity(keys))
    s = _checked_quantity(exponent)
    head = math.fsum(math.pow(k, -s) for k in range(1, min(n, HEAD) + 1))
    if n <= HEAD or s > STEEP:
        return head
    first = float(HEAD)
    last = float(n)
    # The Euler-Maclaurin formula approximates the remaining ranks.
    third_derivative_term = s * (s + 1) * (s + 2) / 720 * (math.pow(first, -s - 3) - math.pow(last, -s - 3))
    return head + _partial_harmonic_sum(first, last, s) - third_derivative_term


def _integral(low: float, high: float, s: float) -> float:
    """Return the integral of x^-s from `low` to `high`, in a form that is accurate near s = 1 too."""
    power = 1 - s
    span = math.log(high / low)
    whole = span if abs(power * span) < 1e-12 else math.expm1(power * span) / power
    return math.pow(low, power) * whole


def share_of_top(ranks: float, keys: float, exponent: float) -> float:
    """Return the share of accesses that go to the `ranks` hottest of `keys`: the hit ratio of a cache of these."""
    total = harmonic(keys, exponent)
    return min(1.0, harmonic(min(ranks, keys), exponent) / total) if total else 0.0


def hottest_share(keys: float, exponent: float) -> float:
    """Return the share of accesses that go to the hottest key, 1 / H(n, s), or 0 if there is no key."""
    total = harmonic(keys, exponent)
    return 1 / total if total else 0.0


@lru_cache(maxsize=4096)
def lru_hit_ratio(entries: float, keys: float, exponent: float) -> float:
    """Return the share of reads that an LRU cache with this many entries answers (Che's approximation).

    The characteristic time T, in reads, solves sum(1 - exp(-p T)) = entries; a key of popularity p is then found
    with probability 1 - exp(-p T). An upper bound for a cache that also expires entries. 1 where all keys fit.
    """
    if _checked_quantity(entries) >= math.floor(_checked_quantity(keys)):
        return 1.0 if keys >= 1 else 0.0
    if not entries:
        return 0.0
    groups = _popularity_groups(math.floor(keys), _checked_quantity(exponent))
    time = _characteristic_time(groups, entries)
    return min(1.0, math.fsum(-count * p * math.expm1(-p * time) for count, p in groups))


def entries_for_hit_ratio(wanted: float, keys: float, exponent: float) -> float:
    """Return the entries that an LRU cache needs for the hit ratio `wanted` (the inverse of lru_hit_ratio)."""
    if wanted >= 1:
        return float(math.floor(_checked_quantity(keys)))
    groups = _popularity_groups(math.floor(_checked_quantity(keys)), _checked_quantity(exponent))

    # Che's approximation: if entries stay for t reads, a key of popularity p is cached with probability 1 - exp(-p t).
    def hit_ratio(lifetime: float) -> float:
        return math.fsum(-count * p * math.expm1(-p * lifetime) for count, p in groups)

    needed_lifetime = _solve_rising(hit_ratio, _checked_quantity(wanted))
    return math.fsum(-count * math.expm1(-p * needed_lifetime) for count, p in groups)


def _characteristic_time(groups: tuple[tuple[float, float], ...], entries: float) -> float:
    """Return the number of reads for which an unused entry stays in an LRU cache (Che's approximation).

    After t reads, a key of popularity p is cached with probability 1 - exp(-p t). The result is the t at which the
    expected number of cached keys equals `entries`.
    """
    return _solve_rising(lambda t: math.fsum(-count * math.expm1(-p * t) for count, p in groups), entries)


def _solve_rising(rising: Callable[[float], float], target: float) -> float:
    """Return the x at which a function that rises from 0 reaches `target`, by bisection of its power, then of x."""
    power = bisect_left(range(_MAX_POWER), target, key=lambda power: rising(2.0**power))
    high = 2.0**power
    low = high / 2 if power else 0.0
    for _ in range(_STEPS):
        middle = (low + high) / 2
        if middle in (low, high) or high - low <= 1e-12 * high:
            break
        if rising(middle) < target:
            low = middle
        else:
            high = middle
    return high


@lru_cache(maxsize=256)
def _popularity_groups(keys: int, exponent: float) -> tuple[tuple[float, float], ...]:
    """Return groups of ranks as (number of keys, mean popularity): single keys first, then growing groups.

    Under Zipf's law, the key of rank k has the weight k^-exponent. Its popularity is its share of all weight.
    """
    total = harmonic(keys, exponent)
    groups = [(1.0, math.pow(k, -exponent) / total) for k in range(1, min(keys, HEAD) + 1)]
    first = HEAD
    while first < keys:
        last = min(keys, math.ceil(first * _GROWTH))
        size = last - first
        mean_weight = _partial_harmonic_sum(float(first), float(last), exponent) / size
        groups.append((float(size), mean_weight / total))
        first = last
    return tuple(groups)


def _partial_harmonic_sum(first: float, last: float, s: float) -> float:
    """Return the sum of k^-s over the ranks first + 1 to last.

    This is the Euler-Maclaurin formula: the integral, corrected by the values and slopes at both ends.
    """
    # A difference of two harmonic sums would lose digits.
    ends = (math.pow(last, -s) - math.pow(first, -s)) / 2
    slopes = s / 12 * (math.pow(first, -s - 1) - math.pow(last, -s - 1))
    return _integral(first, last, s) + ends + slopes


def keys_for_even_partitions(partitions: int, factor: float = 4.0) -> int:
    """Return how many keys hashing needs to fill partitions evenly, within a constant: factor x P ln P.

    With m >= P ln P equal keys the fullest partition holds at most a constant times m / P (Raab and Steger).
    """
    return 0 if partitions <= 1 else math.ceil(factor * partitions * math.log(partitions) - 1e-9)


def fullest_share(keys: float, partitions: int) -> float:
    """Return the median share of keys in the fullest partition, when equal keys are hashed.

    A partition holds a binomial number of keys. The fullest holds more than m where any does, which is at most as
    likely as the sum over all partitions (Boole).
    """
    count = math.floor(_checked_quantity(keys))
    if count <= 0 or partitions <= 1:
        return 1.0 if count else 0.0
    low = math.ceil(count / partitions)
    high = count
    while low < high:
        middle = (low + high) // 2
        fullest_likely_holds_more = partitions * at_least_of(middle + 1, count, 1 / partitions) > 0.5
        if fullest_likely_holds_more:
            low = middle + 1
        else:
            high = middle
    return low / count


def ttl_hit_ratio(reads: float, keys: float, exponent: float) -> float:
    """Return the hit ratio of a cache whose entries expire, if `reads` arrive in one time to live.

    A key of popularity p is read p x reads times while its entry lives, after the one miss that filled it. With random
    arrivals that is the share x / (1 + x) of its reads. An upper bound for a cache that also evicts entries.
    """
    if not _checked_quantity(reads) or keys < 1:
        return 0.0
    expected = ((count, p, p * reads) for count, p in _popularity_groups(math.floor(keys), _checked_quantity(exponent)))
    return min(1.0, math.fsum(count * p * x / (1 + x) for count, p, x in expected))


def reads_for_ttl_hit_ratio(wanted: float, keys: float, exponent: float) -> float:
    """Return the reads in one time to live that give the hit ratio `wanted`, or infinity for a ratio of 1.

    This is the inverse of ttl_hit_ratio.
    """
    if wanted >= 1:
        return math.inf
    return _solve_rising(lambda reads: ttl_hit_ratio(reads, keys, exponent), _checked_quantity(wanted))


def _checked_quantity(value: float) -> float:
    """Return the value, or raise ValueError if it is negative or not finite."""
    if not 0 <= value < math.inf:
        raise ValueError(f"a quantity must be finite and not negative, not {value}")
    return value
