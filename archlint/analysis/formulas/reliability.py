"""Computes the availability of copies: k of n, with common-cause failures, and across failure domains.

C. Loader, "Fast and accurate computation of binomial probabilities", 2000, for the terms of many copies.
"""

from __future__ import annotations

import math
from collections.abc import Set
from functools import lru_cache

EXACT_BINOMIALS = 1000
"""Up to this many copies, binomial coefficients fit a float. Above, each term comes from the last (Loader 2000)."""

MOST_COPIES = 10**9
"""Above this many copies, the number of working copies is assumed to be normally distributed."""

NEGLIGIBLE = 1e-18


@lru_cache(maxsize=4096)
def at_least_of(needed: int, copies: int, availability: float) -> float:
    """Return the probability that at least `needed` of `copies` independent copies work."""
    if needed <= 0:
        return 1.0
    if needed > copies:
        return 0.0
    if availability >= 1.0 or availability <= 0.0:
        return 1.0 if availability >= 1.0 else 0.0
    # Sum the shorter tail, so that no digits are lost.
    if copies * (1.0 - availability) < copies - needed + 1:  # few fail
        return 1.0 - _binomial_tail(0, needed, copies, availability)
    return _binomial_tail(needed, copies + 1, copies, availability)


def _binomial_tail(first: int, end: int, copies: int, availability: float) -> float:
    """Return the probability that at least `first` and fewer than `end` copies work.

    The range must be a tail: the lower one if `first` is 0, else the upper one.
    """
    failed = 1.0 - availability
    if copies <= EXACT_BINOMIALS:
        return math.fsum(math.comb(copies, k) * availability**k * failed ** (copies - k) for k in range(first, end))
    is_lower_tail = first == 0
    if copies > MOST_COPIES:
        # Normal approximation, with a continuity correction.
        mean = copies * availability
        spread = math.sqrt(2.0 * copies * availability * failed)
        past_mean = end - 0.5 - mean if is_lower_tail else mean - first + 0.5
        return math.erfc(-past_mean / spread) / 2.0 if spread > 0 else float(past_mean > 0)
    nearest_to_mean = end - 1 if is_lower_tail else first
    return _sum_terms_away_from_mean(nearest_to_mean, copies, availability, down=is_lower_tail)


def _sum_terms_away_from_mean(start: int, copies: int, availability: float, *, down: bool) -> float:
    """Return the sum of the binomial terms from `start` away from the mean, until they are negligible."""
    odds = availability / (1.0 - availability)
    k, total = start, 0.0
    term = _binomial_term(k, copies, availability)
    while term > total * NEGLIGIBLE:
        total += term
        # Each term follows from its neighbour, which avoids huge binomial coefficients.
        if down:
            term *= k / (copies - k + 1) / odds
            k -= 1
        else:
            term *= (copies - k) / (k + 1) * odds
            k += 1
    return total


def _binomial_term(k: int, copies: int, availability: float) -> float:
    """Return the probability that exactly k of many copies work."""
    failed = 1.0 - availability
    if k in (0, copies):
        return math.exp(copies * math.log(availability) if k else copies * math.log1p(-availability))
    # Stirling's series avoids large numbers that cancel.
    exponent = _deviance(k, copies * availability) + _deviance(copies - k, copies * failed)
    correction = _stirling_error(copies) - _stirling_error(k) - _stirling_error(copies - k)
    return math.exp(correction - exponent) * math.sqrt(copies / (2.0 * math.pi * k * (copies - k)))


def _deviance(count: float, mean: float) -> float:
    """Return count log(count / mean) + mean - count. A series is used if count is near the mean."""
    if mean <= 0.0:
        return math.inf
    relative_gap = (count - mean) / mean
    if abs(relative_gap) > 0.01:
        return count * math.log(count / mean) + mean - count
    return mean * math.fsum((-1) ** n * relative_gap**n / (n * (n - 1)) for n in range(2, 12))


def _stirling_error(n: int) -> float:
    """Return log n! minus Stirling's approximation of it."""
    if n < 16:
        return math.lgamma(n + 1) - (n + 0.5) * math.log(n) + n - 0.5 * math.log(2.0 * math.pi)
    return (1 / 12 - (1 / 360 - 1 / 1260 / n / n) / n / n) / n


@lru_cache(maxsize=4096)
def redundant(needed: int, copies: int, availability: float, common_cause: float = 0.0) -> float:
    """Return the probability that enough copies work, if a share of each one's downtime hits all at once.

    The beta-factor model: K. N. Fleming, "A reliability model for common mode failures in redundant safety
    systems", General Atomic GA-A13284, 1974; IEC 61508-6:2010, annex D. One part works for all copies with 1 - bq,
    each copy by itself with 1 - (1 - b)q, so that a single copy is about as available as before.
    """
    if needed <= 0:
        return 1.0
    failed = 1.0 - availability
    all_fail = common_cause * failed
    return (1.0 - all_fail) * at_least_of(needed, copies, 1.0 - (1.0 - common_cause) * failed)


class Placement:
    """How the copies of a component are spread over failure domains, and how many are `needed`.

    Each of the `cells` is a set of domains and the number of copies there. A copy is lost with any domain of its cell.
    A component that needs no copy always works.
    """

    __slots__ = ("_domains_by_copies", "cells", "copies", "domains", "needed")

    def __init__(self, needed: int, cells: tuple[tuple[frozenset[object], int], ...]) -> None:
        self.needed = needed
        self.cells = cells
        self.copies = sum(count for _, count in cells)
        self.domains: frozenset[object] = frozenset().union(*(domains for domains, _ in cells))
        self._domains_by_copies = _domains_by_copy_count(cells)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Placement) and (self.needed, self.cells) == (other.needed, other.cells)

    def __hash__(self) -> int:
        return hash((self.needed, self.cells))

    def left_after(self, lost: Set[object]) -> int:
        """Return the number of copies that are in none of the lost domains."""
        if self._domains_by_copies is None:
            # Some copies are in several domains, so subtracting per domain would count them twice.
            return sum(count for domains, count in self.cells if domains.isdisjoint(lost))
        # Fast path: no copy is in two domains, so each lost domain takes its own copies.
        left = self.copies
        for count, domains in self._domains_by_copies:
            left -= count * len(domains.intersection(lost))
        return left


def _domains_by_copy_count(
    cells: tuple[tuple[frozenset[object], int], ...],
) -> list[tuple[int, frozenset[object]]] | None:
    """Return each number of copies with the domains that hold so many; None if a copy stands in two domains."""
    if any(len(domains) > 1 for domains, _ in cells):
        return None
    copies: dict[object, int] = {}
    for domains, count in cells:
        for domain in domains:
            copies[domain] = copies.get(domain, 0) + count
    counts = sorted(set(copies.values()))
    return [(count, frozenset(domain for domain in copies if copies[domain] == count)) for count in counts]
