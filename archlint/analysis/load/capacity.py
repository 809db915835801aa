"""Computes how many instances run at peak load, and what they can serve."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from functools import cached_property

from msgspec import Struct, field

from archlint.analysis.load.instances import greatest, rate_of_one, scale
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.requests.slo_scope import SloScope
from archlint.analysis.technology import behaves, platforms_of, running
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Call, Component, Consume, Topic, stated
lazy from archlint.knowledge.catalogue import Catalogue


class ThroughputLimit(Struct, frozen=True):
    """A limit besides a component's `capacity`, such as provisioned read units or a lock. `setting` raises it.

    `costs` has the share of the limit that one request per second uses, by component and access: "reads", "writes",
    "other" or "total". `extra_costs` adds to that for a call with large items, or a consumer that reads a message.

    An overload `affects` this share of the requests, which is 0 if it only slows consumers. They all fail, unless the
    limit `throttles` the excess. A firm limit rests on no assumption. A provisioned one stands in for `capacity`.
    """

    setting: str
    costs: Mapping[tuple[Component, str], float]
    extra_costs: Mapping[Call | Consume, float] = field(default_factory=dict)
    affects: float = 1.0
    throttles: bool = False
    is_firm: bool = False
    is_provisioned: bool = False


LimitFinder = Callable[[Component], Iterable[ThroughputLimit]]

HOT_KEY = "partition_key.hottest"

CONTENTION_FIELDS = ("capacity.serial_fraction", "capacity.usl", "capacity.measured")
_LIMITING = ("partition_key", "hottest_key", "ceilings", *CONTENTION_FIELDS)


def may_have_throughput_limits(component: Component, knowledge: Catalogue) -> bool:
    """Return whether the component is a topic, may use a lock, declares a limit or runs on an enforced rate limit."""
    if isinstance(component, Topic) or component.system.locks or any(stated(component.spec, key) for key in _LIMITING):
        return True
    software = filter(None, map(running, (component, *platforms_of(component))))
    limits = (limit for technology in filter(None, map(knowledge.as_run, software)) for limit in technology.limits)
    enforced = (limit.bounds for limit in limits if limit.kind not in ("recommended", "tested"))
    return any(measure.dimension.endswith("per_second") for measure in filter(None, enforced))


class Capacity:
    """The number of instances at peak, exact or as bounds, and their latency objectives."""

    def __init__(self, load: Load, find_limits: LimitFinder = lambda _: ()) -> None:
        self.load = load
        self._find_limits = find_limits
        self._limits: dict[Component, list[ThroughputLimit]] = {}
        self._at_peak: dict[Component, Known[int] | Unknown] = {}

    def under(self, load: Load, find_limits: LimitFinder = lambda _: ()) -> Capacity:
        """Return the capacity of the same systems at another load."""
        capacity = Capacity(load, find_limits)
        capacity._strictest_p99_by_entry = self._strictest_p99_by_entry
        return capacity

    def limits_of(self, component: Component) -> list[ThroughputLimit]:
        """Return the limits on the component's throughput besides its declared `capacity` and `rate_limit`."""
        if component not in self._limits:
            self._limits[component] = list(self._find_limits(component))
        return self._limits[component]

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

    def least_at_peak(self, component: Component) -> Known[int] | Unknown:
        """Return a lower bound on the instances at peak: the exact number if known, else what the load needs."""
        size = scale(component)
        if isinstance(size, Unknown) or isinstance(self.instances_at_peak(component), Known):
            return self.most_at_peak(component)
        if behaves(component, "spreads-over-zones"):  # its provider starts instances as requests arrive
            return self.most_at_peak(component)
        rate = rate_of_one(component)
        needed = size.value.instances_for(self.load.at_least(component), rate.value) if isinstance(rate, Known) else 0
        return Known(max(1, size.value.least, needed), "derived")  # at peak, it hasn't scaled to zero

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
