"""Released views of `analysis/usage`."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from functools import partial

from archlint.analysis.cascades.cascade import Cascade, OutageModel
from archlint.analysis.cascades.transitions import shortages_in
from archlint.analysis.formulas.onset import Use
from archlint.analysis.formulas.thresholds import nearest_start
from archlint.analysis.growing.growing_analyses import GrowingAnalyses
from archlint.analysis.growing.usage_curves import LEAST as LEAST
from archlint.analysis.growing.usage_curves import UsageCurve, usage_curves
from archlint.analysis.load.consumers import Group, active_consumers, pace_in_group, rate_in_group
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.timing.latency import Latencies
from archlint.analysis.usage.consumers import consumer_usage, surviving_consumers, surviving_group
from archlint.analysis.usage.model import Growth, Usage
from archlint.analysis.usage.resources import after_loss, at_multiple, is_short, usages
from archlint.analysis.usage.survivors import LARGEST_ZONE, ZonesDown, survivors
from archlint.analysis.values import Derived, combine
from archlint.common.records import dataclass, replace
from archlint.system.elements import Component, Consume, Element


@dataclass(frozen=True, slots=True)
class Supply:
    """A resource on `count` instances, of which `left` are outside the largest zone."""

    element: Element
    resource: str
    field: str
    unit: str
    demand: float
    each: float
    count: float
    left: float
    taken: float = 0.0
    growth: Growth | None = None
    _imbalances: tuple[float, float] = (1.0, 1.0)

    def _usage(self, *, without_a_zone: bool) -> Usage:
        serving = self.left if without_a_zone else self.count
        usage = Usage(self.element, self.resource, self.field, self.unit, self.demand, self.each, serving)
        return replace(usage, taken=self.taken, growth=self.growth, imbalance=self._imbalances[without_a_zone])

    def used(self, *, without_a_zone: bool) -> float:
        return self._usage(without_a_zone=without_a_zone).used

    @property
    def is_short_without_a_zone(self) -> bool:
        return is_short(self._usage(without_a_zone=False), self._usage(without_a_zone=True))

    def times(self, multiple: float) -> Supply:
        grown = at_multiple(self._usage(without_a_zone=False), multiple)
        left = self.left if self.growth is None else survivors(self.growth.service, grown.running, LARGEST_ZONE)
        return replace(self, demand=grown.demand, taken=grown.taken, count=grown.serving, left=left)

    def gives_at(self, *, without_a_zone: bool) -> float:
        """Return the multiple of the load from which the supply is too small."""

        def is_exhausted(multiple: float) -> bool:
            usage = self.times(multiple)._usage(without_a_zone=without_a_zone)
            return usage.is_overloaded and bool(usage.serving or not without_a_zone)

        return nearest_start(is_exhausted) if self.growth else 1 / self.used(without_a_zone=without_a_zone)

    def enough(self, *, without_a_zone: bool) -> str:
        return self._usage(without_a_zone=without_a_zone).enough()


def _supply(healthy: Usage, after: Usage) -> Supply:
    # A group's services may differ in speed, so what is left counts in instances of the mean speed.
    left = after.serving if after.each == healthy.each else after.serving * after.each / healthy.each
    identity = (healthy.element, healthy.resource, healthy.field, healthy.unit)
    imbalances = (healthy.imbalance, after.imbalance)
    return Supply(
        *identity, after.demand, healthy.each, healthy.serving, left, healthy.taken, healthy.growth, imbalances
    )


def supplies(component: Component, load: Load, latencies: Latencies, new_connections: float = math.inf) -> list[Supply]:
    healthy = usages(component, load, latencies, new_connections)
    in_old_api = (usage for usage in healthy if usage.resource not in ("rate", "connections"))
    return [_supply(usage, after_loss(usage, load, LARGEST_ZONE)) for usage in in_old_api]


def running_short(figures: OutageModel, end: Cascade, latencies: Latencies) -> Iterator[Supply]:
    shortages = shortages_in(figures, end, latencies)
    return (_supply(*shortage) for shortage in shortages if is_short(*shortage))


@dataclass(frozen=True, slots=True)
class SupplyCurve:
    today: Supply
    without_a_zone: bool
    at: Callable[[float], Supply]
    use: Use
    steps: Sequence[float]


def supply_curves(
    component: Component, growing: GrowingAnalyses, new_connections: float, *, zone_loss: bool
) -> Iterator[SupplyCurve]:
    def supply_at(curve: UsageCurve, multiple: float) -> Supply:
        return _supply(curve.at(multiple, None), curve.at(multiple, LARGEST_ZONE))

    for curve in usage_curves(component, growing, new_connections, zone_loss=zone_loss):
        yield SupplyCurve(supply_at(curve, 1.0), bool(curve.loss), partial(supply_at, curve), curve.use, curve.steps)


def group_of(consume: Consume) -> Derived[Group]:
    return combine(Group, active_consumers(consume), rate_in_group(consume))


def group_without(consume: Consume, *lost: str) -> Group | None:
    pace = pace_in_group(consume)
    if pace is None or (lost and not pace.proves_room):
        return None
    return surviving_group(consume, ZonesDown(lost) if lost else None)


def in_zone(consume: Consume, count: int, zone: str) -> int:
    return count - surviving_consumers(consume, count, ZonesDown((zone,)))


def falls_behind_at(consume: Consume, load: Load) -> float | None:
    usage = consumer_usage(consume, load)
    return 1 / usage.used if usage and usage.limit and usage.demand else None
