"""Pools, slots, memory and consumers at any multiple of the load, with the replicas that run then."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial

from archlint.analysis.formulas.onset import Use
from archlint.analysis.growing.drivers import replica_steps
from archlint.analysis.growing.growing_analyses import GrowingAnalyses
from archlint.analysis.load.instances import fullest_zone
from archlint.analysis.outages.supplies import Growth, Supply, supplies
from archlint.records import dataclass, replace
from archlint.system.elements import Component

LEAST = 0.001
"""The least multiple at which demand is compared with the requests."""


@dataclass(frozen=True, slots=True)
class SupplyCurve:
    """A supply `at` each multiple. Its `use` falls at `steps`; it is 0 where the lost zone leaves no instance."""

    today: Supply
    without_a_zone: bool
    at: Callable[[float], Supply]
    use: Use
    steps: Sequence[float]


def supply_curves(
    component: Component, growing: GrowingAnalyses, new_connections: float, *, zone_loss: bool
) -> Iterator[SupplyCurve]:
    """With `zone_loss` first all that a zone takes a part of. Then consumers, and what grows with autoscaling."""

    @cache
    def all_at(multiple: float) -> list[Supply]:
        with growing.at(multiple) as analyses:
            return supplies(component, analyses.load, analyses.latencies, new_connections)

    def one_at(today: Supply, multiple: float) -> Supply:
        same = (one for one in all_at(multiple) if one.element is today.element and one.resource == today.resource)
        return next(same, None) or replace(today, demand=0.0)

    found = [(one, True) for one in all_at(1.0) if zone_loss and _is_spread(one)]
    found += [(one, False) for one in all_at(1.0) if _has_steps(one)]
    steps = replica_steps(component, growing) if found else []
    for today, without_a_zone in found:
        at = partial(one_at, today)
        if today.growth and all(_follows_requests(today, at(multiple)) for multiple in (LEAST, growing.top)):
            use = _by_requests(today, today.growth, growing, without_a_zone=without_a_zone)
        else:
            use = partial(_use, at, without_a_zone=without_a_zone)
        yield SupplyCurve(today, without_a_zone, at, use, () if today.resource == "consumers" else steps)


def _is_spread(supply: Supply) -> bool:
    most = supply.times(1e9)
    return 0 < most.left < most.count


def _has_steps(supply: Supply) -> bool:
    return supply.growth is not None or supply.resource == "consumers"


def _use(at: Callable[[float], Supply], multiple: float, *, without_a_zone: bool) -> float:
    supply = at(multiple)
    return supply.used(without_a_zone=without_a_zone) if supply.left or not without_a_zone else 0.0


def _follows_requests(today: Supply, then: Supply) -> bool:
    if today.growth is None or then.growth is None or not today.growth.requests:
        return False
    return math.isclose(then.demand * today.growth.requests, today.demand * then.growth.requests, rel_tol=1e-6)


def _by_requests(today: Supply, growth: Growth, growing: GrowingAnalyses, *, without_a_zone: bool) -> Use:
    """The same as `_use`, but thirty times as fast: it is asked at each step."""
    line, share = growing.at_peak.handled(growth.service).total.line, today.demand / growth.requests

    def use(multiple: float) -> float:
        requests = line.at(multiple)
        count = growth.size.at(requests, growth.rate) or growth.size.most
        count -= fullest_zone(growth.service, count) if without_a_zone else 0
        return 0.0 if not count else share * requests / count / today.each if today.each else math.inf

    return use
