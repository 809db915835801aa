"""Finds risks that may make a flow miss its SLO, but that its computed availability leaves out.

A check reports each of these risks by the same function: LAW130, LAW020, LAW021, PRM102, LAW065, LAW028, OPS026, LIM001
and LIM002.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import Domain, LabelParts, label_parts
from archlint.analysis.availability.losses import Instance
from archlint.analysis.cascades.limits import Use, offered_at_peak
from archlint.analysis.cascades.lost_time import LostTimes
from archlint.analysis.cascades.minimal_sets import WORK_BESIDE, overloading
from archlint.analysis.cascades.stopping import Element, SharedFate
from archlint.analysis.cascades.workers import start_of
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.instance_overloads import instance_overloads, needs_every_instance, without_spare_instance
from archlint.analysis.load.instances import fewest, greatest
from archlint.analysis.load.overload.mitigations import fails_on_timeout
from archlint.analysis.replication.rotation import has_no_probe, stays_in_rotation
from archlint.analysis.requests.covers import covers_of, expiry_field
from archlint.analysis.requests.graph import reach
from archlint.analysis.requests.units import request_makes, restriction_of
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.resources import held_by_requests, may_lack_spare_instance
from archlint.analysis.values import Known
from archlint.manifest.field_paths import key_route
from archlint.system.elements import Cache, Call, Component, Flow, Network, Service, Topic, given
from archlint.system.implied_calls import ways_in

Needs = Mapping[Element, float]
"""The share of a flow's requests that fail with each element alone."""


class Saturated(Struct, frozen=True):
    """A component whose peak load reaches or exceeds its capacity. Both are per second."""

    component: str
    load: float
    capacity: float
    _has_other_load: bool = False
    _is_assumed: bool = False

    @property
    def is_assumed(self) -> bool:
        """Return whether the declared load fits, so that only default rates saturate the component."""
        return self._is_assumed

    @property
    def has_other_load(self) -> bool:
        """Return whether `capacity` is only what other kinds of access leave."""
        return self._has_other_load


class Overloading(Struct, frozen=True):
    """A failure that the flow would survive if the shifted load didn't overload `component`."""

    lost: str
    component: str
    _lost_label: LabelParts = ("", "")

    @property
    def lost_label(self) -> LabelParts:
        return self._lost_label


class UncountedRisks:
    """The risks of the flows of related systems."""

    def __init__(self, analyses: Analyses, flows: Sequence[Flow], fates: SharedFate) -> None:
        """Collect, once for all flows, the risks that the availability estimate leaves out."""
        components = analyses.outages.losses.components
        components_and_topics = (
            component for system in analyses.systems.values() for component in system.components.values()
        )
        self._analyses = analyses
        self._times = LostTimes(analyses.outages, fates)
        self._saturated = _saturated_components(analyses)
        self._timeout_shares = _late_calls(analyses)
        self._without_spare = _components_without_spare(analyses)
        self._hanging = list(filter(_may_hang_unnoticed, components))
        self._throttled = list(filter(analyses.measures.is_throttled, components_and_topics))
        request_resources = (
            usage for part in components for usage in held_by_requests(part, analyses.load, analyses.latencies)
        )
        self._exhausted = [usage for usage in request_resources if usage.is_overloaded]
        caches = (cache for system in analyses.systems.values() for cache in system.caches.values())
        self._caches_without_expiry = list(filter(_has_open_expiry, caches))
        # For each flow: (lost element, share of requests that then fail, label of the overloaded component).
        self._overloads: dict[object, list[tuple[Element, float, str]]] = {}
        for lost, stop in overloading(analyses.outages, flows, fates):
            if stop.by is not None:
                self._overloads.setdefault(stop.entry, []).append((lost, stop.share, stop.by.label))

    def saturated(self, needed: Needs) -> tuple[Saturated, ...]:
        """Return the needed components that are full at peak, the fullest first."""
        return tuple(full for component, full in self._saturated.items() if component in needed)

    def hanging(self, needed: Needs) -> tuple[str, ...]:
        """Return the labels of the needed services of which a hung instance stays in rotation."""
        return tuple(service.label for service in self._hanging if service in needed)

    def throttled(self, flow: Flow, needed: Needs) -> tuple[str, ...]:
        """Return the labels of the needed components whose peak exceeds a quota, hard limit, pool or concurrency."""
        components = [component for component in self._throttled if _is_needed(component, needed)]
        exhausted = (usage for usage in self._exhausted if _needs_resource(usage, flow, needed))
        components += (given(usage.element.component) for usage in exhausted)
        return tuple(dict.fromkeys(component.label for component in components))

    def timing_out(self, flow: Flow, needed: Needs, allowed: float) -> tuple[str, ...]:
        """Return the labels of the calls whose timeouts fail more of the flow's requests than `allowed`."""
        failing = ((call, late * _share_making(call, flow, needed)) for call, late in self._timeout_shares.items())
        return tuple(call.label for call, share in failing if exceeds(share, allowed))

    def worst_cost_of_overloads(self, flow: Flow, needed: Needs) -> float:
        """Return the flow's unavailability if every failure that overloads a component takes the flow down."""
        costs = [self._worst_downtime(lost) for lost, _ in self._losses_that_overload(flow, needed)]
        costs += (self._worst_time_with_one_lost(component) for component in self._without_spare if component in needed)
        return min(1.0, sum(costs))

    def _worst_time_with_one_lost(self, component: Component) -> float:
        """Return the largest share of time in which one of the instances may be down; 1 if that is not known."""
        max_instances = greatest(component)
        instance_availability = self._analyses.outages.parts.figure_of_whole(Instance(component))
        if isinstance(max_instances, Known) and instance_availability is not None:
            return max_instances.value * (1 - instance_availability.low)
        return 1.0

    def _worst_downtime(self, lost: Element) -> float:
        """Return the largest share of time in which the element may be down; 1 if that is not known."""
        if isinstance(lost, Domain):
            availability = self._analyses.outages.parts.figure_of_domain(lost)
            return 1.0 if availability is None else 1 - availability.low
        downtime = self._times.together((lost,))
        return 1.0 if downtime is None else downtime.high

    def _losses_that_overload(self, flow: Flow, needed: Needs) -> list[tuple[Element, str]]:
        """Return each loss that harms the flow only by the load that it moves, with what it overloads."""
        losses = []
        for lost, failing_with_overload, overloaded in self._overloads.get(flow, ()):
            failing_without_overload = needed.get(lost, 0.0)
            if exceeds(failing_with_overload, failing_without_overload):
                losses.append((lost, overloaded))
        return losses

    def cost_if_caches_expire(self, flow: Flow, needed: Needs) -> dict[str, float]:
        """Return each unset `ttl` or `max_stale` field, with the added unavailability if entries expired at once."""
        graph = self._analyses.outages.losses.graph
        reached = reach([start_of(flow)], graph) if self._caches_without_expiry else {}
        costs: dict[str, float] = {}
        for cache in filter(reached.__contains__, self._caches_without_expiry):
            cost = 0.0
            for component in graph.needed_by([given(cache.backed_by)]):
                downtime = self._times.together((component,))
                # Requests that already fail with this component are in the estimate, so only the rest are added.
                share_served_by_cache = reached[cache].share - needed.get(component, 0.0)
                cost += 0.0 if downtime is None else downtime.low * max(0.0, share_served_by_cache)
            costs[f"{key_route(*cache.path)}.{expiry_field(cache)}"] = cost
        return costs

    def overloading(self, flow: Flow, needed: Needs) -> tuple[Overloading, ...]:
        """Return the failures that only affect the flow because their redirected load overloads a component."""
        redirected = [
            Overloading(lost.label, overloaded, label_parts(lost))
            for lost, overloaded in self._losses_that_overload(flow, needed)
        ]
        without_spare = (component.label for component in self._without_spare if component in needed)
        return (
            *redirected,
            *(Overloading(f"one instance of {name}", name, ("one instance of ", name)) for name in without_spare),
        )


def _has_open_expiry(cache: Cache) -> bool:
    """Return whether the cache answers while its store is down, and doesn't declare for how long."""
    covers_store = any(covers_of(edge) for edge in cache.outgoing if edge.kind == "backed_by")
    return covers_store and getattr(cache.spec, expiry_field(cache)) is None


def _saturated_components(analyses: Analyses) -> dict[Element, Saturated]:
    """Return the components whose load at peak reaches their capacity, the fullest first."""
    uses: dict[Component, Use] = {}
    for component in analyses.outages.losses.components:
        if component.kind != "topic" and (use := _saturated_use(component, analyses)):
            uses[component] = use
    fullest_first = sorted(uses.items(), key=lambda item: -item[1].share)
    return {
        component: Saturated(
            component.label,
            use.load,
            use.capacity,
            _has_other_load=bool(use.taken),
            _is_assumed=_saturated_use(component, analyses.without_default_load) is None,
        )
        for component, use in fullest_first
    }


def _saturated_use(component: Component, analyses: Analyses) -> Use | None:
    """Return the component's peak load and capacity if it is saturated, or else None."""
    use = offered_at_peak(component, analyses.load)
    if use is None or use.share < 1:
        return None
    # A rate limit admits exactly its rate, and builds no queue.
    is_own_rate_limit = isinstance(component, Service | Network) and use.field == "rate_limit"
    return None if is_own_rate_limit and not exceeds(use.share, 1.0) else use


def _needs_resource(usage: Usage, flow: Flow, needed: Needs) -> bool:
    """Return whether some of the flow's requests fail when this pool, bulkhead or concurrency limit is exhausted."""
    owner = usage.element
    if isinstance(owner, Call):
        return owner.follows_request and fails_on_timeout(owner) and _share_making(owner, flow, needed) > 0
    return owner.component in needed


def _late_calls(analyses: Analyses) -> dict[Call, float]:
    """Return the required calls that time out, with the share of requests that do; 1 if only a mean is known."""
    calls = [call for system in analyses.systems.values() for call in system.calls]
    for entry in analyses.outages.losses.components:
        calls += ways_in(entry).values()
    shares = {}
    for call in calls:
        if not call.follows_request or not fails_on_timeout(call):
            continue
        share = analyses.latencies.timed_out(call)
        if share != 0:
            shares[call] = 1.0 if share is None else share
    return shares


def _share_making(call: Call, flow: Flow, needed: Needs) -> float:
    """Return the share of the flow's requests that make a call."""
    # All requests pass the networks in front of the flow's entry, although `needed` doesn't list their caller.
    is_on_way_to_entry = call.through and flow.name in restriction_of(call)
    share_at_caller = 1.0 if is_on_way_to_entry else needed.get(call.caller, 0.0)
    if request_makes(call, flow) is False:  # None means that it may
        return 0.0
    return share_at_caller * call.share(flow)


def _components_without_spare(analyses: Analyses) -> list[Component]:
    """Return the components that run short if they lose one instance, in one zone or across several."""
    components = analyses.outages.losses.components
    single_zone = [part for part in filter(may_lack_spare_instance, components) if needs_every_instance(analyses, part)]
    multi_zone = [component for component in without_spare_instance(analyses) if not may_lack_spare_instance(component)]
    # The others need a simulation of the whole system each, so check only as many as the work budget allows.
    max_simulations = WORK_BESIDE // max(1, len(components))
    overloads = instance_overloads(analyses, multi_zone[:max_simulations])
    return [*single_zone, *(component for component, _ in overloads)]


def _may_hang_unnoticed(component: Component) -> bool:
    """Return whether a service has no probe, so that a hung instance stays in rotation."""
    if not isinstance(component, Service) or not has_no_probe(component):
        return False
    return isinstance(count := fewest(component), Known) and stays_in_rotation(component, count.value)


def _is_needed(component: Component, needed: Needs) -> bool:
    """Return whether a flow needs a component. It needs a topic if it needs its broker and one of its publishers."""
    if not isinstance(component, Topic):
        return component in needed
    return component.broker in needed and any(publish.publisher in needed for publish in component.publishers)
