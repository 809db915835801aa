"""Computes the load of each component: what the manifest states, and what follows from that along the edges.

The derived load of a component is the sum over flows, clients, jobs and periodic calls of
rate x share x per_request along the edges, with cache misses as (1 - hit ratio) to what backs the cache.
First attempts only: retries enter in failure states. A declared load wins over a derived one, there and
downstream. Peaks add, which makes the sum an upper bound. A client counts only where no flow enters its
target. The requests of a component that nothing calls are the messages that it consumes. One that gets both
makes its calls for both. An unknown term, such as a call that was only inferred from an address, leaves the others as
a lower bound: `known_load.py` builds on that.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from functools import cached_property

from archlint.analysis.load.instances import capacities_shared_with, copies_read
from archlint.analysis.load.rate_limits import admitted
from archlint.analysis.load.rates.pace import part_for_one_target, periodic_rate
from archlint.analysis.load.rates.propagation import MISSING, NOTHING, Amount, RunningSum, Solution, Traffic, solve
from archlint.analysis.load.rates.traffic import TrafficMap
from archlint.analysis.memo import once
from archlint.analysis.requests.links import Link, is_cached
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.values import Known, Unknown, lower_bound_sum
from archlint.system.elements import (
    Cache,
    Call,
    Component,
    Consume,
    Datastore,
    Flow,
    Publish,
    Service,
    System,
    Topic,
    given,
    stated,
)


class Load:
    """The offered load of every component of a workspace, in requests per second at peak."""

    is_lower_bound = False
    """Whether more load may arrive than these values say. Then autoscaling may have started all replicas."""

    def __init__(self, systems: Mapping[str, System]) -> None:
        self.systems = systems

    def requests(self, component: Component) -> Known[float] | Unknown:
        """Return the component's peak requests per second: the declared value, or the sum over its callers."""
        stated_peak = self._stated_peak(component)
        if stated_peak is not None:
            return Known(stated_peak)
        return self._handled(component).part("total").derived or Unknown(*load_fields(component))

    def derived(self, component: Component) -> Known[float] | Unknown:
        """Return the requests per second that callers, flows and clients send, whatever the component declares."""
        return self._arriving(component).part("total").derived or Unknown(*load_fields(component))

    def derived_part(self, store: Component, part: str) -> Known[float] | Unknown:
        """Return the "reads" or "writes" per second that callers send to a store or cache, whatever it declares."""
        return self._arriving(store).part(part).derived or Unknown(f"load.{part}")

    def at_least(self, component: Component) -> float:
        """Return a lower bound on the peak requests per second: declared, or the known part of the peak or mean."""
        stated_peak = self._stated_peak(component)
        if stated_peak is not None:
            return stated_peak
        return self._lower_bound_of_part(component, self._handled(component), "total")

    def _lower_bound_of_part(self, component: Component, at_peak: Amount, part: str) -> float:
        """Return a lower bound on one part of the peak load: its known share, or the mean if that is higher."""
        peak = at_peak.part(part)
        if peak.complete:
            return peak.value
        mean = stated(component.spec, "load.mean" if part == "total" else f"load.{part}_mean")
        if mean is None and self._states_means:
            mean = self._on_average.handled.get(component, NOTHING).part(part).value
        return max(peak.value, float(mean or 0.0))

    @cached_property
    def _states_means(self) -> bool:
        """Return whether any flow, publish or component declares a mean load, so that solving for means is useful."""
        return any(
            any(flow.spec.mean for flow in system.flows.values())
            or any(publish.spec.mean for publish in system.publishes)
            or any(stated(component.spec, "load.mean") for component in system.components.values())
            for system in self.systems.values()
        )

    def to_keep_up_with(self, service: Service) -> tuple[float, Known[float] | Unknown]:
        """Return the rate that a service must serve, as a lower bound and as an exact value.

        This is its peak. For a service that only consumes, it is the mean, because messages can wait.
        """
        if not self.only_consumes(service):
            return self.at_least(service), self.requests(service)
        means = (
            _messages_received(consume, self.mean_of_topic(consume.topic))
            for consume in service.consumes
            if consume.topic is not None
        )
        known_sum, unknown_rest = lower_bound_sum(means)
        exact_rate = unknown_rest or known_sum
        return known_sum.value, exact_rate

    def reads(self, store: Component) -> Known[float] | Unknown:
        """Return a datastore's or cache's peak reads per second: declared, or derived from calls with known access."""
        return self._access(store, "reads")

    def writes(self, store: Component) -> Known[float] | Unknown:
        """Return a datastore's or cache's peak writes per second: declared, or derived from calls with known access."""
        return self._access(store, "writes")

    def _access(self, store: Component, part: str) -> Known[float] | Unknown:
        """Return the "reads" or "writes" per second of a store or cache, declared or otherwise derived."""
        stated_rate = self._stated(store, f"load.{part}")
        return Known(stated_rate) if stated_rate is not None else self.derived_part(store, part)

    def access_at_least(self, store: Component, part: str) -> float:
        """Return a lower bound on the "reads" or "writes" per second of a store or cache."""
        stated_rate = self._stated(store, f"load.{part}")
        if stated_rate is not None:
            return float(stated_rate)
        return self._lower_bound_of_part(store, self._arriving(store), part)

    def taken_by_writes(self, store: Component) -> float:
        """Return a lower bound on the share of a datastore's `capacity.reads` that its writes use up."""
        writes = stated(store.spec, "capacity.writes")
        if not writes or "capacity.writes" not in capacities_shared_with(store, "capacity.reads"):
            return 0.0
        return self.access_at_least(store, "writes") / float(writes)

    def use_without_access(self, store: Component) -> float:
        """Return the least share of a store's capacity that calls without `access` use.

        They count as reads or as writes, whichever is cheaper.
        """
        reads = stated(store.spec, "capacity.reads")
        if not reads:
            return 0.0
        return self.without_access(store) / float(max(reads, stated(store.spec, "capacity.writes") or 0.0))

    def without_access(self, store: Component) -> float:
        """Return the known requests per second with no `access`, or 0 if the datastore declares its own `load`."""
        if stated(store.spec, "load") is not None:
            return 0.0
        with_access = sum(self.access_at_least(store, part) for part in ("reads", "writes"))
        return max(0.0, round(self._arriving(store).total.value - with_access, 6))

    def only_consumes(self, service: Service) -> bool:
        """Return whether the service's only load is the messages that it consumes. Unlike requests, these can wait."""
        return (
            bool(service.consumes)
            and all(call.is_inferred for call in service.incoming_calls)
            and not is_cached(service)
            and not self._map.is_entry(service)
            and not self._serves_requests(service)
        )

    def _serves_requests(self, service: Service) -> bool:
        """Return whether the service's declared load is clearly more than the messages that it gets."""
        stated_peak = stated_requests(service)
        if stated_peak is None:
            return False
        consumed = ((consume, consume.topic) for consume in service.consumes if consume.topic is not None)
        message_rate = sum(self._messages_of(topic) * copies_read(consume) for consume, topic in consumed)
        message_rate_with_margin = MORE * message_rate
        return stated_peak > message_rate_with_margin

    def _messages_of(self, topic: Topic) -> float:
        """Return a topic's known message rate, assuming one message per request for publishers without a rate."""
        if states_peak(topic):
            return self.at_least(topic)
        unstated = (publish for publish in topic.publishers if self.states_no_frequency(publish))
        return self.at_least(topic) + sum(self.at_least(publish.publisher) for publish in unstated)

    def states_no_frequency(self, publish: Publish) -> bool:
        return periodic_rate(publish) is None and self.traffic.per_request(publish) is None

    def of_call(self, call: Call) -> Known[float] | Unknown:
        """Return the call's peak rate per second across all its caller's replicas, excluding retries."""
        return self._of_item(call)

    def of_call_at_least(self, call: Call) -> Known[float] | Unknown:
        """Return the first attempts per second of a call; if unknown, a lower bound from its caller's known load."""
        return self._of_item_at_least(call)

    def _of_item_at_least(self, item: Call | Publish) -> Known[float] | Unknown:
        """Return the rate of a call or publish; if unknown, a lower bound from the known load, if there is any."""
        exact = self._of_item(item)
        if isinstance(exact, Known):
            return exact
        least = self._map.known_flows_rate(item) + self._rate_for_messages(item).value
        follows_owner_load = self._map.constant_rate(item) is None
        if follows_owner_load:
            requests = self.at_least(item.owner)
            sends_per_request = self._map.factor(item) or 0.0
            least += requests * sends_per_request
        return Known(least, "derived") if least else exact

    def of_publish(self, publish: Publish) -> Known[float] | Unknown:
        """Return the peak messages per second of a `publishes` entry."""
        if publish.call is not None:
            return part_for_one_target(self.of_call(publish.call), publish.call)
        return self._of_item(publish)

    @once
    def _of_item(self, item: Call | Publish) -> Known[float] | Unknown:
        """Return the rate per second of a call or publish at peak: constant, or from its owner's load."""
        constant = self._map.constant_rate(item)
        # For an item restricted to certain flows and topics, the constant only covers the flows.
        if isinstance(constant, Known) and restriction_of(item):
            rate_for_topics = self._rate_for_messages(item)
            rate = Known(constant.value + rate_for_topics.value, "derived")
            return rate if rate_for_topics.complete else Unknown("services.*.publishes.rate")
        if constant is not None:
            return constant
        sends_per_request = self._map.factor(item)
        requests = self._handled(item.owner).part("total").derived
        if sends_per_request is None:
            return Unknown("share" if isinstance(item, Call) else "rate")
        if requests is None:
            return Unknown("services.*.load.peak")
        messages = self._rate_for_messages(item)
        if not messages.complete:
            return Unknown("services.*.publishes.rate")
        rate_for_requests = requests.value * sends_per_request
        extra_rate_of_flows = self._map.known_flows_rate(item)
        return Known(rate_for_requests + messages.value + extra_rate_of_flows, "derived")

    def _rate_for_messages(self, item: Call | Publish) -> RunningSum:
        """Return how often per second the owner makes this call or publish for the messages that it consumes."""
        rate = RunningSum()
        for inflow in self._map.for_messages(item):
            if inflow.factor is None:
                rate.add(MISSING)
            else:
                rate.add(self._handled(inflow.source).part("total").capped(inflow.most), inflow.factor)
        return rate

    def of_topic(self, topic: Topic) -> Known[float] | Unknown:
        """Return the messages per second that a topic gets at peak: as declared, or the sum over its publishers."""
        stated_peak = self._stated_peak(topic)
        if stated_peak is not None:
            return Known(stated_peak)
        return self._handled(topic).part("total").derived or Unknown("publishes.rate")

    def mean_of(self, component: Component) -> Known[float] | Unknown:
        """Return the 30-day mean of requests or messages per second: declared, or the sum over all senders."""
        stated_mean = self._stated(component, "load.mean")
        if stated_mean is not None:
            return Known(float(stated_mean))
        arriving = self._on_average.arriving.get(component, NOTHING)
        return arriving.part("total").derived or Unknown("load.mean")

    def mean_part(self, store: Component, part: str) -> Known[float] | Unknown:
        """Return the mean "reads" or "writes" per second of a store or cache over 30 days."""
        stated_mean = stated(store.spec, f"load.{part}_mean")
        if stated_mean is not None:
            return Known(float(stated_mean))
        return self._on_average.arriving.get(store, NOTHING).part(part).derived or Unknown(f"load.{part}_mean")

    def mean_of_topic(self, topic: Topic) -> Known[float] | Unknown:
        """Return the mean messages per second of a topic over 30 days."""
        mean = self.mean_of(topic)
        return mean if isinstance(mean, Known) else Unknown("publishes.mean")

    def mean_of_topic_at_least(self, topic: Topic) -> float:
        return self.mean_at_least(topic)

    def mean_at_least(self, component: Component) -> float:
        """Return a lower bound on the mean requests per second over 30 days."""
        stated_mean = self._stated(component, "load.mean")
        return self.mean_sent_to(component) if stated_mean is None else float(stated_mean)

    def mean_part_at_least(self, store: Component, part: str) -> float:
        """Return a lower bound on the mean "reads" or "writes" per second of a store or cache."""
        mean = self.mean_part(store, part)
        return mean.value if isinstance(mean, Known) else self._on_average.arriving.get(store, NOTHING).part(part).value

    def mean_sent_to(self, component: Component) -> float:
        """Return the known part of the mean that senders send to a component, whatever it declares."""
        return self._on_average.arriving.get(component, NOTHING).total.value

    def sources(self, component: Component, part: str = "total") -> dict[Component | Flow, float]:
        """Return the known peak rate that each flow and sender adds to the "total", "reads" or "writes" of a load."""
        traffic = self.terms.get(component) or Traffic()
        rates: dict[Component | Flow, float] = defaultdict(float)
        for (rate, access), sender in zip(traffic.constant, traffic.senders, strict=True):
            if rate and sender is not None and part in ("total", f"{access}s"):
                source = sender.element if isinstance(sender.element, Flow) else sender.element.component
                if source is not None:
                    rates[source] += rate
        for inflow in traffic.inflows:
            if inflow.factor and part in ("total", f"{inflow.access}s"):
                sent = self._handled(inflow.source).part(inflow.part).capped(inflow.most)
                rates[inflow.source] += sent.value * inflow.factor
        return {source: rate for source, rate in rates.items() if rate}

    @property
    def traffic(self) -> TrafficMap:
        """Return the map of what each component sends to others at peak."""
        return self._map

    @property
    def solution(self) -> Solution:
        """Return the peak load that arrives at each component, and the load that it handles."""
        return self._solved

    @cached_property
    def terms(self) -> Mapping[Component, Traffic]:
        """Return the terms of each component's peak load."""
        return self._map.collect()

    @property
    def open_links(self) -> Mapping[Call | Publish, Iterable[Link]]:
        """Return, for each flow-specific call or publish, the upstream links where the flow's share is assumed."""
        # Accessing `terms` collects the traffic, which fills `open_links` as a side effect.
        return self._map.open_links if self.terms else {}

    @property
    def stated_terms(self) -> Mapping[Component, Traffic] | None:
        """Return the peak load terms, or None if this load includes assumed defaults."""
        # Subclasses of `TrafficMap` add assumptions, so compare the exact type.
        return self.terms if type(self._map) is TrafficMap else None

    @cached_property
    def downstream(self) -> Mapping[Component, list[Component]]:
        """Return, for each component, the components whose load follows directly from its load."""
        targets: dict[Component, list[Component]] = {}
        for target, traffic in self.terms.items():
            for inflow in traffic.inflows:
                targets.setdefault(inflow.source, []).append(target)
        return targets

    def new_traffic(self, *, on_average: bool) -> TrafficMap:
        """Return what each component sends to others, at peak or on average."""
        return TrafficMap(self.systems, on_average=on_average)

    def _stated(self, component: Component, field: str) -> float | None:
        """Return the rate that a field of the component's `load` declares, or None."""
        rate: float | None = stated(component.spec, field)
        return rate

    def _stated_peak(self, component: Component) -> float | None:
        return stated_requests(component)

    def _handle(self, component: Component, arriving: Amount) -> Amount:
        """Return the peak load that the component handles, given what arrives. Subclasses may override this."""
        return handled(component, arriving)

    def _handle_on_average(self, component: Component, arriving: Amount) -> Amount:
        return handled_on_average(component, arriving)

    def _arriving(self, component: Component) -> Amount:
        """Return the peak load that callers send to the component."""
        return self._solved.arriving.get(component, NOTHING)

    def _handled(self, component: Component) -> Amount:
        """Return the peak load that the component handles: as declared, or what arrives and is admitted."""
        return self._solved.handled.get(component, NOTHING)

    @cached_property
    def _map(self) -> TrafficMap:
        """Return the map of what each component sends to others at peak."""
        return self.new_traffic(on_average=False)

    @cached_property
    def _solved(self) -> Solution:
        """Return the peak load of every component."""
        return solve(self.terms, self._handle, states_peak)

    @cached_property
    def _on_average(self) -> Solution:
        """Return the mean load of every component."""
        return solve(self.new_traffic(on_average=True).collect(), self._handle_on_average, states_mean)


def load_of(systems: Mapping[str, System]) -> Load:
    """Return the systems' load. For a whole workspace, it is cached and shared between checks."""
    first_system = next(iter(systems.values()), None)
    if first_system is None or first_system.workspace is not systems:
        return Load(systems)
    return _load_of_workspace(first_system)


@once
def _load_of_workspace(first_system: System) -> Load:
    return Load(first_system.workspace)


STORES = (Datastore, Cache)

MORE = 1.2
"""A service whose declared load exceeds its messages by this factor must also serve requests."""


def load_fields(component: Component) -> tuple[str, ...]:
    """Return the names of the fields in which a component declares its load."""
    return ("load.reads", "load.writes") if isinstance(component, STORES) else ("load.peak",)


def stated_requests(component: Component) -> float | None:
    """Return the peak load that a component declares, or None if it declares none or only a part of it."""
    load = getattr(component.spec, "load", None)
    if load is None:
        return None
    if isinstance(component, Topic) and load.peak is not None:
        # A topic's `load` covers publishers without a `rate`, and never lowers the rates that are declared.
        return float(max(load.peak, sum(publish.spec.rate or 0.0 for publish in component.publishers)))
    if not isinstance(component, STORES):
        return load.peak  # type: ignore[no-any-return]
    return None if load.reads is None or load.writes is None else load.reads + load.writes


def states_peak(component: Component) -> bool:
    return stated_requests(component) is not None


def states_mean(component: Component) -> bool:
    return stated(component.spec, "load.mean") is not None


def handled(component: Component, arriving: Amount) -> Amount:
    """Return the peak load that a component handles: as declared, or otherwise what arrives and is admitted."""
    load = getattr(component.spec, "load", None)
    if not isinstance(component, STORES):
        if load is not None and load.peak is not None:
            declared_peak = given(stated_requests(component))
            return Amount(total=RunningSum(declared_peak), reads=MISSING, writes=MISSING, sources=1)
        limit = admitted(component)
        if arriving.total.value <= limit:
            return arriving
        return Amount(total=RunningSum(limit), reads=MISSING, writes=MISSING, sources=1)
    # A datastore or cache declares reads and writes separately, and each overrides only its own part.
    if load is None or (load.reads is None and load.writes is None):
        return arriving
    amount = Amount(
        reads=arriving.part("reads") if load.reads is None else RunningSum(load.reads),
        writes=arriving.part("writes") if load.writes is None else RunningSum(load.writes),
        sources=1,
    )
    amount.total.add(amount.reads)
    amount.total.add(amount.writes)
    return amount


def handled_on_average(component: Component, arriving: Amount) -> Amount:
    """Return the mean load that a component handles over 30 days: as declared, or what arrives and is admitted."""
    mean = stated(component.spec, "load.mean")
    if mean is None and arriving.total.value > admitted(component):
        mean = admitted(component)
    if mean is None:
        return arriving
    return Amount(total=RunningSum(float(mean)), reads=MISSING, writes=MISSING, sources=1)


def _messages_received(consume: Consume, messages: Known[float] | Unknown) -> Known[float] | Unknown:
    """Return the messages per second that all instances of a consumer get; in a broadcast, each gets all."""
    if isinstance(messages, Unknown) or not consume.spec.broadcast:
        return messages
    return Known(messages.value * copies_read(consume), "derived")
