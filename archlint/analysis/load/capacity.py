"""Computes how many instances run at peak load, and what they can serve."""

from __future__ import annotations

from functools import cached_property

from archlint.analysis.load.instances import greatest, rate_of_one, scale
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.requests.slo_scope import SloScope
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Component, stated


class Capacity:
    """The number of instances at peak, exact or as an upper bound, and their latency objectives."""

    def __init__(self, load: Load) -> None:
        self.load = load
        self._at_peak: dict[Component, Known[int] | Unknown] = {}

    def under(self, load: Load) -> Capacity:
        """Return the capacity of the same systems at another load."""
        capacity = Capacity(load)
        capacity._strictest_p99_by_entry = self._strictest_p99_by_entry
        return capacity

    def instances_at_peak(self, component: Component) -> Known[int] | Unknown:
        """Return the number of instances at peak load; Unknown only if a missing field would change it."""
        count = self._at_peak.get(component)
        if count is None:
            count = self._at_peak[component] = self._compute_instances_at_peak(component)
        return count

    def _compute_instances_at_peak(self, component: Component) -> Known[int] | Unknown:
        size = scale(component)
        if isinstance(size, Unknown):
            return size
        if size.value.is_fixed or self.load.is_lower_bound:
            return Known(size.value.most)
        load = self.load.requests(component)
        rate = rate_of_one(component)
        known_load = load.value if isinstance(load, Known) else self.load.at_least(component)
        missing = [name for value in (load, rate) if isinstance(value, Unknown) for name in value.fields]
        if isinstance(rate, Known):
            count = size.value.at(known_load, rate.value)
            # If the known load already needs the maximum, the unknown load can't change the count.
            if count is not None and (not missing or count == size.value.most):
                return Known(count, "derived")
        if size.value.target is None:
            missing.append("autoscaling.target")
        return Unknown(*missing)

    def most_at_peak(self, component: Component) -> Known[int] | Unknown:
        """Return an upper bound on the instances at peak: the exact number if known, else the maximum."""
        exact = self.instances_at_peak(component)
        return exact if isinstance(exact, Known) else greatest(component)

    def latency_objective(self, component: Component) -> float | None:
        """Return the component's p99 objective in seconds, else that of the strictest flow that enters it."""
        objective = stated(component.spec, "slo.latency_p99")
        return float(objective) if isinstance(objective, float | int) else self._strictest_p99_by_entry.get(component)

    @cached_property
    def _strictest_p99_by_entry(self) -> dict[Component, float]:
        strictest: dict[Component, float] = {}
        for flow in SloScope(self.load.systems).flows:
            latency = getattr(SloScope.objective(flow), "latency_p99", None)
            if flow.entry is not None and latency is not None:
                strictest[flow.entry] = min(latency, strictest.get(flow.entry, latency))
        return strictest
