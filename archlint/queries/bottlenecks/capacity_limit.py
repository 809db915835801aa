"""The record of a capacity limit, and what all limits have: a component, flows and a month."""

from __future__ import annotations

import datetime
import math

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.flow_sets import FlowSets
from archlint.analysis.formulas.onset import WIDTH
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.limits.forecasts import Forecast
from archlint.analysis.limits.growth import Growth, figures_date
from archlint.analysis.usage.model import resource_title
from archlint.engine.findings.places import route_of
from archlint.engine.running.subsumption import Place
from archlint.manifest.field_paths import parse_route
from archlint.queries.bottlenecks.probes import Multiple
from archlint.system.elements import Call, Consume, Element

MAX_MONTHS = 1200

BENCHMARK_CHECK = "LIM010"
"""The check that compares load with a capacity estimated from published benchmarks."""

type Resource = tuple[Place, str, str]
"""A place, the resource that is full there, and the key of the finding."""


class CapacityLimit(Struct, frozen=True):
    """A limit that is reached `at` this multiple of the declared load. Below 1, it is already exceeded.

    `used` is the share in use today, or None if the limit is 0. `limit` is the available amount, with its unit. `field`
    is the setting that changes it. If the limit is exceeded, `enough` is a value that covers today's load. `month` is
    when the declared growth reaches it (YYYY-MM), or None without a growth rate or date.

    `flows` generate its load, and those in `stops` fail when it is exceeded. `by_replicas` means it is used up by the
    replicas needed for the load, as `note` explains. `by_load` is false if it is exceeded at any load, and `at` is then
    the share of today's demand that fits. `estimated` means some of its load is assumed. `quota` is the field for
    declaring a higher quota.
    """

    at: float
    component: str
    resource: str
    used: float | None
    field: str
    code: str
    flows: tuple[str, ...]
    month: str | None
    limit: str = ""
    enough: str = ""
    stops: tuple[str, ...] = ()
    by_replicas: bool = False
    note: str = ""
    by_load: bool = True
    estimated: bool = False
    quota: str = ""
    _target: str = ""
    """What a call goes to, or which of its service's topics a consumer reads."""
    _resource_name: str = ""
    """The resource in words, if `resource` contains the ID of a documented limit."""
    _forecast: Forecast | None = None
    _peak_share: float | None = None
    """The usage of consumers at peak, if a queue lets them handle less than the peak."""
    _is_of_busiest: bool = False
    _amount: str = ""
    """The available amount alone, if `limit` also explains how it is used."""
    _system: str = ""
    _limited_flows: tuple[str, ...] = ()

    @property
    def override(self) -> str:
        """Return the `--set` value that applies `enough`."""
        return f"{self._system}:{self.field}={self.enough}"

    def fails_at(self, multiple: float) -> bool:
        """Return whether it is saturated at some load up to today's peak, or below this multiple of it."""
        return self.is_saturated or self.at < multiple * (1 - 1e-6)

    def is_bottleneck_of(self, flow: str) -> bool:
        """Return whether the flow loads the resource, other than through an optional call."""
        return flow in self._limited_flows

    @property
    def amount(self) -> str:
        """Return `limit` without its explanation: "197" for "197 (web 7 x 20 + 50)"."""
        return self._amount or self.limit

    def with_note(self, note: str) -> CapacityLimit:
        return replace(self, note=". ".join(filter(None, (self.note, note))))

    @property
    def is_of_throughput(self) -> bool:
        """Return whether it limits requests or messages per second, which count an autoscaler's maximum replicas."""
        return self.resource in ("capacity", "consumers")

    @property
    def is_of_busiest(self) -> bool:
        """Return whether the usage is that of the busiest consumer, which is above the group's."""
        return self._is_of_busiest

    @property
    def forecast(self) -> Forecast | None:
        return self._forecast

    @property
    def used_at_peak(self) -> float | None:
        """Return the usage at peak. It is above `used` for consumers that can catch up after the peak."""
        return self._peak_share or self.used

    @property
    def is_saturated(self) -> bool:
        """Return whether a load up to today's peak reaches the limit."""
        # Connections that only one more replica would exceed aren't saturated.
        has_free_connections = self.by_replicas and self.used is not None and self.used < 1
        admits_the_peak = self.resource == "rate limit" and not exceeds(1.0, self.at)  # it allows exactly its rate
        return self.at <= 1 and not has_free_connections and not admits_the_peak

    @property
    def fits_at_peak_only(self) -> bool:
        """Return whether a lower load saturates it, although the peak doesn't, because more replicas run then."""
        return self.is_saturated and self.at < 1 and self.used is not None and not exceeds(self.used, 1.0)

    @property
    def is_from_benchmarks(self) -> bool:
        return self.code == BENCHMARK_CHECK

    @property
    def resource_name(self) -> str:
        """Return the resource in words: "dynamodb/table_rate quota" is "table rate quota".

        A bulkhead or pool has the target of its call.
        """
        if self.resource in ("bulkhead", "pool") and self._target:
            return f"{self.resource} for {self._target}"
        return self._resource_name or self.resource

    @property
    def resource_title(self) -> str:
        title = "busiest consumer" if self._is_of_busiest else resource_title(self.resource_name)
        return f"{title} of {self._target}" if self.resource == "consumers" and self._target else title


class LimitBuilder:
    def __init__(self, today: Analyses) -> None:
        self._today = today
        self.flows = FlowSets(today.systems, today.single_failures.losses.graph)

    def build(self, element: Element, field: str, resource: str, start: Multiple, code: str) -> CapacityLimit:
        """Return a capacity limit with its component, flows and month. The caller adds the usage and amount."""
        system = element.system
        component = element.component
        date = self._today.today
        since = (system.manifest.as_of or date) if component is None else figures_date(component, date)
        # If several systems' flows load it, the fastest-growing system sets the month.
        rates = (source.spec.growth for source in self.flows.systems(element))
        growth = max(filter(None, rates), default=system.spec.growth)
        forecast = _forecast(start.at, growth, since, date)
        name = getattr(element, "name", system.name) if component is None else component.label
        return CapacityLimit(
            at=start.at,
            component=name,
            resource=resource,
            used=None,
            field=route_of(element, field),
            code=code,
            flows=self.flows.loading(element),
            month=forecast.month if forecast else None,
            stops=self.flows.needing(element),
            note=_overdue_note(name, forecast),
            by_load=start.by_load,
            _forecast=forecast,
            _target=_target_in_words(element),
            _system=system.name,
            _limited_flows=self.flows.limited_by(element),
        )


def _target_in_words(element: Element) -> str:
    """Return "db", "db#2" for the second call to db in one list, or "a or b" for alternatives."""
    if isinstance(element, Consume) and len(element.consumer.consumes) > 1:
        return element.name  # the topic tells a service's consumers apart
    if not isinstance(element, Call):
        return ""
    if not element.name:
        return " or ".join(element.spec.any_of or ())
    number = parse_route(route_of(element))[-1].twin
    return element.name if number == 1 else f"{element.name}#{number}"


def keep_first(limits: dict[Resource, CapacityLimit], key: Resource, limit: CapacityLimit) -> None:
    """Store a limit unless its resource has a lower one. A limit that is exceeded at any load counts as lowest."""
    if key not in limits or (limit.by_load, limit.at) < (limits[key].by_load, limits[key].at):
        limits[key] = limit


def format_multiple(value: float) -> str:
    """Return a maximum load, rounded down so that the printed load fits."""
    if not value:
        return "0x"
    digits = 3 if 0.99 < value < 1.1 else 2  # two digits would hide on which side of today it is
    scale = 10 ** max(0, digits - 1 - math.floor(math.log10(value)))
    # The search is only this exact, and may stop just below a round limit.
    return f"{math.floor(value * (1 + WIDTH) * scale) / scale:.12g}x"


def finite(share: float) -> float | None:
    """Return the share, or None if it is infinite."""
    return share if share < math.inf else None


def _forecast(multiple: float, growth: float | None, since: datetime.date, today: datetime.date) -> Forecast | None:
    """Return when monthly growth reaches a multiple, or None if the declared load is above it or never gets there."""
    if not growth or multiple <= 1:
        return None
    months = Growth(float(growth), True, "system.growth").months_to(multiple)
    return Forecast(since, months, today) if months <= MAX_MONTHS else None


def _overdue_note(name: str, forecast: Forecast | None) -> str:
    if forecast is None or not forecast.is_past:
        return ""
    return f"Based on its load{forecast.as_of}, '{name}' is projected to be saturated already"
