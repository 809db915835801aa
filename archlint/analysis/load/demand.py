"""Computes the load that partitions would get without the rate limits and stated loads that cannot be believed.

A rate limit that refuses the stated peak, and a stated load below what is surely sent, lower the load behind them.
Neither makes a partition large enough.
"""

from __future__ import annotations

import copy
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.load.coinciding_peaks import CoincidingPeaks
from archlint.analysis.load.known_load import KnownLoad
from archlint.analysis.load.offered_load import STORES, Load, load_fields, states_mean, states_peak
from archlint.analysis.load.propagation import MISSING, Amount, RunningSum
from archlint.analysis.load.protections import RateLimit, StatedLoad, believe
from archlint.analysis.load.provenance import was_measured
from archlint.analysis.load.rate_limits import admitted
from archlint.analysis.protections.model import Shortfall
from archlint.records import NamedTuple
from archlint.system.elements import Component, Service, Topic, stated

RATE_LIMIT = "rate_limit"
_PART_OF_FIELD = {"load.peak": "total", "load.reads": "reads", "load.writes": "writes"}
_FIELDS_OF_PARTITIONS = ("partition_key", "indexes.keys", "shards", "zipf")


class HiddenLoad(NamedTuple):
    """The `rate` that is sent to a component, whose `field` lets less of it count."""

    component: Component
    field: str
    rate: float
    shortfall: Shortfall


class DemandedLoad(KnownLoad):
    """The load if no rate limit refuses requests, and the `hidden` rates count in place of the stated ones."""

    def __init__(self, assumed: KnownLoad, hidden: Sequence[HiddenLoad] = ()) -> None:
        super().__init__(assumed.systems, assumed.shares, assumed.forwards)
        self.hidden = hidden
        self._rates = {(load.component, load.field): load.rate for load in hidden}

    def behind_hidden(self) -> Iterable[Component]:
        """Return the components that a hidden load reaches."""
        return postorder((load.component for load in self.hidden), lambda source: self.downstream.get(source, ()))

    def hidden_before(self, components: Iterable[Component]) -> HiddenLoad | None:
        """Return the nearest hidden load that reaches one of the components, or None."""
        by_component = {load.component: load for load in self.hidden}
        nearest_first = reversed(self.upstream_of(components))
        return next((by_component[source] for source in nearest_first if source in by_component), None)

    def _stated(self, component: Component, field: str) -> float | None:
        return self._rates.get((component, field), super()._stated(component, field))

    def _stated_peak(self, component: Component) -> float | None:
        peak = super()._stated_peak(component)
        if peak is None:
            return None
        return max(peak, sum(self._stated(component, field) or 0.0 for field in load_fields(component)))

    def _handle(self, component: Component, arriving: Amount) -> Amount:
        if isinstance(component, STORES):
            return self._handled_by_store(component, arriving)
        if (peak := self._stated_peak(component)) is not None:
            return Amount(RunningSum(peak), MISSING, MISSING, sources=1)
        return super()._handle(component, arriving) if _lets_messages_wait(component, self) else arriving

    def _handled_by_store(self, store: Component, arriving: Amount) -> Amount:
        usual = super()._handle(store, arriving)
        if all((store, field) not in self._rates for field in load_fields(store)):
            return usual
        amount = Amount()
        for access, part in (("read", usual.reads), ("write", usual.writes)):
            rate = self._rates.get((store, f"load.{access}s"))
            amount.add(part if rate is None else RunningSum(rate), access)
        return amount

    def _handle_on_average(self, component: Component, arriving: Amount) -> Amount:
        if (mean := self._stated(component, "load.mean")) is not None:
            return Amount(RunningSum(mean), MISSING, MISSING, sources=1)
        if _lets_messages_wait(component, self._without_means):
            return super()._handle_on_average(component, arriving)
        return arriving

    @cached_property
    def _without_means(self) -> DemandedLoad:
        """Return this load without a mean in place of an unknown peak, for questions while the means are solved."""
        load = copy.copy(self)
        load._states_means = False
        return load


def has_partitions(component: Component) -> bool:
    """Return whether the component is a topic, or a store or cache that states how its load spreads."""
    if isinstance(component, STORES):
        return any(stated(component.spec, field) is not None for field in _FIELDS_OF_PARTITIONS)
    return isinstance(component, Topic)


def demanded_load(load: Load, assumed: KnownLoad, peaks: CoincidingPeaks) -> DemandedLoad | None:
    """Return the load without the protections that fall short; None if all that stand before a partition hold."""
    components = [component for system in assumed.systems.values() for component in system.components.values()]
    if not any(_counts_less_than_arrives(component, load) for component in components):
        return None
    unlimited = DemandedLoad(assumed)
    suspects = filter(_may_lower_load, unlimited.upstream_of(filter(has_partitions, components)))
    hidden = [found for component in suspects for found in _hidden_loads(component, unlimited, peaks)]
    return DemandedLoad(assumed, hidden) if hidden else None


def _counts_less_than_arrives(component: Component, load: Load) -> bool:
    """Return whether a stated load or a rate limit is below what is sent to the component. This is quick."""
    if not _may_lower_load(component):
        return False
    has_mean = isinstance(component, Topic) and states_mean(component)
    if has_mean and load.mean_sent_to(component) > load.mean_at_least(component):
        return True
    arriving = load.solution.arriving[component]
    handled = load.solution.handled[component]
    parts = (_PART_OF_FIELD[field] for field in load_fields(component))
    return any(arriving.part(part).value > handled.part(part).value for part in parts)


def _may_lower_load(component: Component) -> bool:
    return any(getattr(component.spec, field, None) is not None for field in ("load", RATE_LIMIT))


def _lets_messages_wait(component: Component, load: Load) -> bool:
    """Return whether the component only consumes messages, so that its rate limit refuses nobody."""
    return isinstance(component, Service) and load.only_consumes(component)


def _hidden_loads(component: Component, load: Load, peaks: CoincidingPeaks) -> Iterator[HiddenLoad]:
    """Yield the load behind each protection of the component that falls short."""
    for field, protection in _protections(component, load, peaks):
        believed = believe(protection)
        if believed.shortfall is not None and not was_measured(component, field):
            yield HiddenLoad(component, field, believed.figure, believed.shortfall)


def _protections(
    component: Component, load: Load, peaks: CoincidingPeaks
) -> Iterator[tuple[str, RateLimit | StatedLoad]]:
    """Yield the fields by which the component lowers its load, each with what is surely sent to it."""
    if _lets_messages_wait(component, load):
        return
    arriving = load.solution.arriving[component]

    def surely_sent(part: str, counted: float) -> float:
        # Peaks at different times never arrive together.
        sent = arriving.part(part).value
        return min(sent, peaks.certain(component, part)) if sent > counted else sent

    if isinstance(component, Service) and not states_peak(component):
        yield RATE_LIMIT, RateLimit(component.label, admitted(component), surely_sent("total", admitted(component)))
    for field in load_fields(component):
        if (rate := stated(component.spec, field)) is not None:
            yield field, StatedLoad(component.label, field, rate, surely_sent(_PART_OF_FIELD[field], rate))
    if isinstance(component, Topic) and states_mean(component):
        mean = load.mean_at_least(component)
        yield "load.mean", StatedLoad(component.label, "load.mean", mean, load.mean_sent_to(component))
