"""Computes the use of pools, slots, memory and consumers at any load multiple, with the replicas that run then."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial

from archlint.analysis.cascades.supplies import Growth, Supply, request_rate_supply, supplies
from archlint.analysis.formulas.onset import Use
from archlint.analysis.growing.drivers import replica_steps
from archlint.analysis.growing.growing_analyses import GrowingAnalyses
from archlint.analysis.load.instances import fullest_zone
from archlint.records import dataclass, replace
from archlint.system.elements import Component

LEAST = 0.001
"""The least multiple at which demand is compared with the requests."""


@dataclass(frozen=True, slots=True)
class SupplyCurve:
    """A supply as a function `at` of the load multiple.

    Its `use` falls at the multiples in `steps`. The use is 0 if the lost zone leaves no instance.
    """

    today: Supply
    without_a_zone: bool
    at: Callable[[float], Supply]
    use: Use
    steps: Sequence[float]


def supply_curves(
    component: Component, growing: GrowingAnalyses, new_connections: float, *, zone_loss: bool
) -> Iterator[SupplyCurve]:
    """Yield a curve for each of the component's supplies that changes in steps, or that a zone loss reduces.

    With `zone_loss`, the supplies that a lost zone reduces come first. Then come consumers, and supplies that grow with
    autoscaling.
    """

    @cache
    def supplies_at(multiple: float) -> list[Supply]:
        with growing.at(multiple) as analyses:
            rate = request_rate_supply(component, analyses.load) if zone_loss else ()
            return [*supplies(component, analyses.load, analyses.latencies, new_connections), *rate]

    def supply_at(today: Supply, multiple: float) -> Supply:
        """Return today's supply as it is at this multiple, or with no demand if it does not exist then."""
        matches = (
            supply
            for supply in supplies_at(multiple)
            if supply.element is today.element and supply.resource == today.resource
        )
        return next(matches, None) or replace(today, demand=0.0)

    cases = [(supply, True) for supply in supplies_at(1.0) if zone_loss and _is_reduced_by_zone_loss(supply)]
    cases += [(supply, False) for supply in supplies_at(1.0) if _has_steps(supply)]
    steps = replica_steps(component, growing) if cases else []
    for today, without_a_zone in cases:
        supply_at_multiple = partial(supply_at, today)
        if today.growth and all(
            _is_proportional_to_requests(today, supply_at_multiple(multiple)) for multiple in (LEAST, growing.top)
        ):
            use = _utilisation_by_requests(today, today.growth, growing, without_a_zone=without_a_zone)
        else:
            use = partial(_utilisation_at, supply_at_multiple, without_a_zone=without_a_zone)
        yield SupplyCurve(
            today, without_a_zone, supply_at_multiple, use, () if today.resource == "consumers" else steps
        )


def _is_reduced_by_zone_loss(supply: Supply) -> bool:
    """Return whether, at full scale, the loss of a zone takes some of the supply's instances but not all."""
    at_full_scale = supply.times(1e9)
    return 0 < at_full_scale.left < at_full_scale.count


def _has_steps(supply: Supply) -> bool:
    """Return whether the supply grows with autoscaling, or is made of consumers. LAW130 has the whole rate."""
    return (supply.growth is not None and supply.resource != "rate") or supply.resource == "consumers"


def _utilisation_at(supply_at: Callable[[float], Supply], multiple: float, *, without_a_zone: bool) -> float:
    """Return demand / supply at this multiple, or 0 if the lost zone leaves no instance."""
    supply = supply_at(multiple)
    return supply.used(without_a_zone=without_a_zone) if supply.left or not without_a_zone else 0.0


def _is_proportional_to_requests(today: Supply, later: Supply) -> bool:
    if today.growth is None or later.growth is None or not today.growth.requests:
        return False
    return math.isclose(later.demand * today.growth.requests, today.demand * later.growth.requests, rel_tol=1e-6)


def _utilisation_by_requests(today: Supply, growth: Growth, growing: GrowingAnalyses, *, without_a_zone: bool) -> Use:
    """Return a function from a multiple to demand / supply, for a demand that is proportional to requests.

    It equals `_utilisation_at` and is thirty times as fast, which matters because it is called at each step.
    """
    line, share = growing.at_peak.handled(growth.service).total.line, today.demand / growth.requests

    def use(multiple: float) -> float:
        requests = line.at(multiple)
        count = growth.size.at(requests, growth.rate) or growth.size.most
        count -= fullest_zone(growth.service, count) if without_a_zone else 0
        return 0.0 if not count else share * requests / count / today.each if today.each else math.inf

    return use
