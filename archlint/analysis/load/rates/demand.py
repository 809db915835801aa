"""Computes the load on partitions, ignoring implausible rate limits and declared loads.

A rate limit that rejects part of the peak hides load from downstream components, as does a declared load below what
callers are known to send. Neither makes a partition large enough.
"""

from __future__ import annotations

import copy
from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from typing import NamedTuple

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.load.plausibility import RateLimit, StatedLoad, believe
from archlint.analysis.load.provenance import was_measured
from archlint.analysis.load.rate_limits import admitted
from archlint.analysis.load.rates.known_load import KnownLoad, as_whole_solution
from archlint.analysis.load.rates.offered_load import STORES, Load, load_fields, states_mean, states_peak
from archlint.analysis.load.rates.propagation import MISSING, Amount, RunningSum, Solution
from archlint.analysis.memo import LazyMapping
from archlint.analysis.protections.model import Shortfall
from archlint.system.elements import Component, Service, Topic, stated
lazy from archlint.analysis.load.rates.coinciding_peaks import CoincidingPeaks

RATE_LIMIT = "rate_limit"
_PART_OF_FIELD = {"load.peak": "total", "load.reads": "reads", "load.writes": "writes"}
_FIELDS_OF_PARTITIONS = ("partition_key", "indexes.keys", "shards", "zipf")


class HiddenLoad(NamedTuple):
    """The `rate` that is really sent to a component, whose `field` declares or admits less."""

    component: Component
    field: str
    rate: float
    shortfall: Shortfall


class DemandedLoad(KnownLoad):
    """The load with rate limits ignored, and with the `hidden` rates replacing the declared ones.

    It solves only the components that are asked for.
    """

    def __init__(self, assumed: KnownLoad, hidden: Mapping[Component, list[HiddenLoad]]) -> None:
        super().__init__(assumed.systems, assumed.shares, assumed.forwards)
        self._assumed = assumed
        self._hidden = hidden
        self._map = assumed._map
        self._states_means = assumed._states_means

    def behind_hidden(self) -> Iterable[Component]:
        """Return the components whose rate limit or declared load hides load, and everything downstream."""
        hiding = (component for component, loads in self._hidden.items() if loads)
        return postorder(hiding, lambda source: self._assumed.downstream.get(source, ()))

    def hidden_before(self, components: Iterable[Component]) -> HiddenLoad | None:
        """Return the nearest rate limit or declared load upstream that understates the real demand, or None."""
        for source in reversed(self._assumed.peak_equations.upstream_of(components)):
            if loads := self._hidden.get(source):
                return loads[-1]
        return None

    @cached_property
    def _solved(self) -> Solution:
        return as_whole_solution(self._assumed.peak_equations.solve(self._handle))

    @cached_property
    def _on_average(self) -> Solution:
        return self._assumed.mean_equations.solve(self._handle_on_average)

    def _hidden_rate(self, component: Component, field: str) -> float | None:
        """Return the higher rate that overrides a declared field, or None if it is unset or plausible."""
        if stated(component.spec, field) is None:
            return None
        return next((load.rate for load in self._hidden.get(component, ()) if load.field == field), None)

    def _stated(self, component: Component, field: str) -> float | None:
        rate = self._hidden_rate(component, field)
        return super()._stated(component, field) if rate is None else rate

    def _stated_peak(self, component: Component) -> float | None:
        """Return the declared peak, raised to what callers really send if that is more, or None if none is declared."""
        peak = super()._stated_peak(component)
        if peak is None:
            return None
        return max(peak, sum(self._stated(component, field) or 0.0 for field in load_fields(component)))

    def _handle(self, component: Component, arriving: Amount) -> Amount:
        """Return the peak load that the component handles, ignoring its rate limit unless it only consumes."""
        if isinstance(component, STORES):
            return self._handled_by_store(component, arriving)
        if (peak := self._stated_peak(component)) is not None:
            return Amount(RunningSum(peak), MISSING, MISSING, sources=1)
        return super()._handle(component, arriving) if _lets_messages_wait(component, self) else arriving

    def _handled_by_store(self, store: Component, arriving: Amount) -> Amount:
        """Return the store's load, replacing declared reads or writes with the higher rate that callers really send."""
        usual = super()._handle(store, arriving)
        if all(self._hidden_rate(store, field) is None for field in load_fields(store)):
            return usual
        amount = Amount()
        for access, part in (("read", usual.reads), ("write", usual.writes)):
            rate = self._hidden_rate(store, f"load.{access}s")
            amount.add(part if rate is None else RunningSum(rate), access)
        return amount

    def _handle_on_average(self, component: Component, arriving: Amount) -> Amount:
        """Return the declared mean load, or else what arrives. Only a pure consumer's rate limit applies."""
        if (mean := self._stated(component, "load.mean")) is not None:
            return Amount(RunningSum(mean), MISSING, MISSING, sources=1)
        if _lets_messages_wait(component, self._without_means):
            return super()._handle_on_average(component, arriving)
        return arriving

    @cached_property
    def _without_means(self) -> DemandedLoad:
        """Return a copy that doesn't use means for unknown peaks, so it can be queried while the means are solved."""
        load = copy.copy(self)
        load._states_means = False
        return load


def has_partitions(component: Component) -> bool:
    """Return whether the component is a topic, or a store or cache that declares how its load spreads."""
    if isinstance(component, STORES):
        return any(stated(component.spec, field) is not None for field in _FIELDS_OF_PARTITIONS)
    return isinstance(component, Topic)


class LoadProtections:
    """The rate limits and declared loads of a run. `assumed` has the defaults of publishes and forwards."""

    def __init__(self, assumed: KnownLoad, peaks: CoincidingPeaks) -> None:
        self._assumed = assumed
        self._peaks = peaks
        self._components = [part for system in assumed.systems.values() for part in system.components.values()]
        self._protected = list(filter(_may_lower_load, self._components))

    def demanded_load(self, load: Load) -> DemandedLoad | None:
        """Return the load without implausible limits and declared loads, or None if no partition is behind one."""
        if not any(_counts_less_than_arrives(component, load) for component in self._protected):
            return None
        unlimited = DemandedLoad(self._assumed, hidden={})
        peaks = self._peaks.reread()
        hidden = LazyMapping(
            self._limiters_before_partitions, lambda suspect: list(_hidden_loads(suspect, unlimited, peaks))
        )
        return DemandedLoad(self._assumed, hidden) if any(hidden.values()) else None

    @cached_property
    def _limiters_before_partitions(self) -> dict[Component, None]:
        """Return the components with a `load` or `rate_limit` that are partitioned or upstream of one that is."""
        upstream = self._assumed.peak_equations.upstream_of(filter(has_partitions, self._components))
        return dict.fromkeys(filter(_may_lower_load, upstream))


def _counts_less_than_arrives(component: Component, load: Load) -> bool:
    """Return whether a declared load or a rate limit is below what is sent to the component. This is quick."""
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
    """Return whether the component only consumes messages, so its rate limit delays work instead of rejecting it."""
    return isinstance(component, Service) and load.only_consumes(component)


def _hidden_loads(component: Component, load: Load, peaks: CoincidingPeaks) -> Iterator[HiddenLoad]:
    """Yield the real load behind each implausible rate limit or declared load, unless that field was measured."""
    for field, protection in _protections(component, load, peaks):
        believed = believe(protection)
        if believed.shortfall is not None and not was_measured(component, field):
            yield HiddenLoad(component, field, believed.value, believed.shortfall)


def _protections(
    component: Component, load: Load, peaks: CoincidingPeaks
) -> Iterator[tuple[str, RateLimit | StatedLoad]]:
    """Yield the component's rate limit and declared loads by field, each with the load known to be sent to it."""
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
