"""Computes load above the peak: the surges of flows, and herds of callers that start or reconnect together."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterator, Mapping
from functools import cached_property
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.load.instances import estimated_rate, greatest, scale
from archlint.analysis.load.overload.mitigations import sheds_load
from archlint.analysis.load.overload.surge_paths import SurgePaths, request_edges
from archlint.analysis.load.rate_limits import admitted_in_a_second, rate_limit
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.propagation import NOTHING, Amount, Solution
from archlint.analysis.load.rates.traffic import TrafficMap
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.technology import logical_stores, server_of
from archlint.analysis.values import Derived, Known, Unknown
from archlint.system.elements import (
    Broker,
    Cache,
    Call,
    Caller,
    Client,
    Component,
    Datastore,
    Dependency,
    External,
    Flow,
    Network,
    Outside,
    Service,
    System,
    Topic,
    stated,
)
from archlint.system.implied_calls import at_start

STARTING = frozenset({"startup", "recovery"})
"""Phases in which every instance of a caller makes its calls at the same time, after an outage of its target."""

TOGETHER = 1.0
"""The seconds over which a herd spreads if no delay or jitter is set."""


class Rise(NamedTuple):
    """A factor on the peak load, and the name of its cause: "surge" or "burst"."""

    factor: float
    name: str


class Surges:
    """The factors by which surges multiply the peak load of flows and components."""

    def __init__(self, load: Load, paths: SurgePaths | None = None) -> None:
        self.load = load
        self._paths = paths or SurgePaths(load.systems)
        self._ceilings: dict[Component, float] = {}
        self._flows: dict[Flow, float] = {}
        self._least_by_system: dict[System, float] = {}

    def at(self, component: Component) -> float:
        """Return the minimum factor by which a surge multiplies the component's peak load, or 1 without a surge.

        At an entry, this is the mean of the flows' surges, weighted by their peaks. Elsewhere it is weighted by what
        each flow sends there, or is the least surge of all flows if that is unknown. A rate limit at the entry of a
        flow caps its surge. Queues absorb the surge for components that only their workers call.
        """
        if isinstance(component, Broker):
            # A broker surges at least as much as its calmest publisher.
            senders = [publish.publisher for topic in component.topics.values() for publish in topic.publishers]
            return min(map(self.at, senders), default=self._least_surge_of_system(component.system))
        entering = component.entered_by
        peaks = {flow: flow.spec.peak for flow in entering if flow.spec.peak is not None}
        if len(peaks) == len(entering) and any(peaks.values()):
            return sum(self.of(flow) * peak for flow, peak in peaks.items()) / sum(peaks.values())
        if component not in self._reached_by_requests:
            return 1.0
        surge = max(self._least_surge_of_system(component.system), self._surge_from_flows(component))
        return surge if surge <= 1 else min(surge, self._ceiling(component))

    def highest(self, component: Component) -> Rise:
        """Return the higher of the component's surge and its busiest second, as a factor on its peak.

        The limit of a partition applies to each second.
        """
        surge = self._incoming_factor(component)
        burst = self._bursts._incoming_factor(component)
        return Rise(burst, "burst") if burst > surge else Rise(surge, "surge")

    def burst_at(self, component: Component) -> float:
        """Return the ratio of the component's busiest second to its peak load, or 1 if no `burst` is set."""
        return max(self._bursts._incoming_factor(component), self._bursts._stated_burst_factor(component) or 1.0)

    def _incoming_factor(self, component: Component) -> float:
        """Return the surge factor of a component; for a topic, from the flows that publish to that topic."""
        if not isinstance(component, Topic):
            return self.at(component)
        # A topic rises with its publishers, whatever the other topics of its broker do.
        least = min((self.at(publish.publisher) for publish in component.publishers), default=1.0)
        return max(least, self.at(component.broker), self._surge_from_flows(component))

    @cached_property
    def _bursts(self) -> _Bursts:
        return _Bursts(self.load, self._paths)

    def _ceiling(self, component: Component) -> float:
        """Return the highest surge factor that upstream rate limits and load shedding let through.

        No limit counts inside a cycle, or for a component outside the run.
        """
        if isinstance(component, Outside):
            return math.inf
        if component not in self._ceilings:
            for target in postorder([component], self._senders_without_ceiling):
                edges = () if target.entered_by else request_edges(target)
                self._ceilings[target] = max((self._ceiling_of_edge(edge, target) for edge in edges), default=math.inf)
        return self._ceilings[component]

    def _senders_without_ceiling(self, target: Component) -> list[Component]:
        """Return the senders whose maximum surge factor isn't cached yet, skipping edges that close a cycle."""
        senders = (edge.source for edge in request_edges(target) if edge.source not in self._ceilings)
        return [sender for sender in senders if self._paths.is_before(sender, target)]

    def _ceiling_of_edge(self, edge: Dependency, target: Component) -> float:
        """Return the highest surge factor that passes the edge's source, its networks and everything upstream."""
        before = self._ceilings[edge.source] if self._paths.is_before(edge.source, target) else math.inf
        networks = () if edge.call is None else edge.call.through
        return min(before, *map(self._max_factor_passed_on, (edge.source, *networks)))

    def _max_factor_passed_on(self, caller: Component) -> float:
        """Return the highest multiple of its peak load that gets past a caller's rate limit or load shedding."""
        limit = self._admitted(caller)
        peak = self.load.requests(caller)
        if sheds_load(caller) and (capacity := _capacity_now_and_at_most(caller, usual_load=0.0)):
            _, at_full_scale = capacity
            limit = min(limit, at_full_scale)
        return max(1.0, limit / peak.value) if isinstance(peak, Known) and peak.value else math.inf

    def _admitted(self, *components: Component) -> float:
        """Return the requests per second that pass all these components while the load is high."""
        return _lowest_rate_limit(*components)

    def _surge_from_flows(self, component: Component) -> float:
        """Return the factor by which the surges of all flows together raise the component's load."""
        if self._solutions is None:
            return 1.0
        usual, surged = (
            _weighted_load(component, solved.arriving.get(component, NOTHING)) for solved in self._solutions
        )
        # A declared load may exceed what the flows send. That extra part doesn't surge.
        total = max(usual, _weighted_load(component, self.load.solution.handled.get(component, NOTHING)))
        return round(1.0 + (surged - usual) / total, 12) if total else 1.0

    @cached_property
    def _solutions(self) -> tuple[Solution, Solution] | None:
        """Return the derived load at peak and in a surge, ignoring declared loads, or None without surges."""
        systems = self.load.systems
        if all(self.of(flow) <= 1 for system in systems.values() for flow in system.flows.values()):
            return None
        return self._paths.solve(TrafficMap(systems)), self._paths.solve(TrafficMap(systems, times=self.of))

    @cached_property
    def _reached_by_requests(self) -> frozenset[Component]:
        return self._paths.reached_by_requests(self.load)

    def _least_surge_of_system(self, system: System) -> float:
        """Return the lowest surge factor of the system's flows; without flows, the system's own."""
        if system not in self._least_by_system:
            self._least_by_system[system] = min(
                map(self.of, system.flows.values()), default=self._stated(system, flow=None)
            )
        return self._least_by_system[system]

    def _stated(self, system: System, flow: Flow | None) -> float:
        """Return the surge factor that the flow declares, else that of the system, else 1."""
        return float((flow and flow.spec.surge) or system.spec.surge or 1.0)

    def of(self, flow: Flow) -> float:
        """Return the factor by which a surge multiplies the flow's peak, as far as rate limits admit it."""
        if flow not in self._flows:
            self._flows[flow] = self._compute_flow_surge(flow)
        return self._flows[flow]

    def peak_of(self, flow: Flow) -> float:
        """Return the flow's declared peak rate, or its mean as a lower bound, or 0 if neither is known.

        If the entry has no other flow, the load of the entry counts too.
        """
        if flow.spec.peak is not None:
            return float(flow.spec.peak)
        entry = flow.entry
        entry_load = self.load.at_least(entry) if entry is not None and len(entry.entered_by) <= 1 else 0.0
        return max(entry_load, float(flow.spec.mean or 0))

    def rate_of(self, flow: Flow) -> float:
        """Return the requests per second that the flow must hold: its peak times its surge factor."""
        return self.peak_of(flow) * self.of(flow)

    def _compute_flow_surge(self, flow: Flow) -> float:
        surge = self._stated(flow.system, flow)
        if flow.entry is None or surge == 1:
            return surge
        limit = self._admitted(*flow.through, flow.entry)
        peak = self.load.requests(flow.entry)
        if not isinstance(peak, Known) or not peak.value:
            return surge
        return max(1.0, min(surge, limit / peak.value))


class _Bursts(Surges):
    """The ratios of the busiest second to the peak load, from a flow's `burst` or a service's `load.burst`."""

    def _stated(self, system: System, flow: Flow | None) -> float:
        """Return the flow's `burst` divided by its peak, or 1 if one of them isn't set."""
        return flow.spec.burst / flow.spec.peak if flow and flow.spec.burst and flow.spec.peak else 1.0

    def _admitted(self, *components: Component) -> float:
        """Return the requests that pass all these components in one second: their rate, and their `burst`."""
        return min(map(admitted_in_a_second, components))

    def _incoming_factor(self, component: Component) -> float:
        """Return the component's burst factor from its flows or its upstream services, whichever is higher."""
        return max(
            self._mean_factor_of_senders(component, self._bursts_of_services), super()._incoming_factor(component)
        )

    @cached_property
    def _bursts_of_services(self) -> dict[Component, float]:
        """Return the burst factor of each component that declares `load.burst`, and of all that it calls."""
        called = postorder(
            self._paths.with_stated_burst,
            lambda component: (target for call in getattr(component, "calls", ()) for target in call.targets),
        )
        factors: dict[Component, float] = {}
        for component in reversed(list(called)):
            passed_on = min(self._mean_factor_of_senders(component, factors), self._max_factor_passed_on(component))
            factors[component] = self._stated_burst_factor(component) or max(passed_on, self.at(component))
        return factors

    def _mean_factor_of_senders(self, component: Component, factors: Mapping[Component, float]) -> float:
        """Return the mean factor of the component's callers or publishers, weighted by their shares of its load."""
        if isinstance(component, Topic):
            sender_rates = [(publish.publisher, self.load.of_publish(publish)) for publish in component.publishers]
        else:
            sender_rates = [(call.caller, self.load.of_call(call)) for call in component.incoming_calls]
        rates = [(sender, rate.value) for sender, rate in sender_rates if isinstance(rate, Known)]
        total = max(self.load.at_least(component), sum(rate for _, rate in rates))
        extra = sum(((factors.get(sender) or self.at(sender)) - 1) * rate for sender, rate in rates)
        return 1 + extra / total if total else 1.0

    def _stated_burst_factor(self, component: Component) -> float | None:
        """Return the component's `load.burst` as a factor on its peak, capped by its rate limit, or None."""
        burst = stated(component.spec, "load.burst")
        peak = self.load.at_least(component) if burst else 0.0
        return max(1.0, min(float(burst), self._admitted(component)) / peak) if peak else None


def _weighted_load(component: Component, amount: Amount) -> float:
    """Return a load as one number: its share of a datastore's read and write capacity, or its total rate."""
    capacities = {part: stated(component.spec, f"capacity.{part}") for part in ("reads", "writes")}
    shares = [amount.part(part).value / float(capacity) for part, capacity in capacities.items() if capacity]
    return sum(shares) if shares else amount.total.value


def _lowest_rate_limit(*components: Component) -> float:
    """Return the requests per second that pass the rate limits of all these components; infinity if none."""
    return min((limit for component in components if (limit := rate_limit(component)) is not None), default=math.inf)


class Herd(Struct, frozen=True):
    """Callers that all start or reconnect after an outage: `members` make `requests` each within `spread` seconds."""

    call: Call
    members: float
    requests: float
    spread: float

    @property
    def rate(self) -> float:
        """Return the requests per second that the herd sends."""
        return self.members * self.requests / self.spread


class Reached(Struct, frozen=True):
    """A component that a herd reaches: the requests per second that arrive, its mean load included.

    `now` is its capacity before autoscaling adds instances, and `most` that with all instances. `admitted` is what the
    rate limits before it let through.
    """

    component: Component
    rate: float
    now: float
    most: float
    admitted: float = math.inf
    mean: float = 0.0
    """The part of `rate` that comes without the herd."""


def herds_of(caller: Component) -> Iterator[Derived[Herd]]:
    """Yield the herds that a client population, or the instances of a service, form when all start at once."""
    if isinstance(caller, Client):
        yield from _herds_of_clients(caller)
    elif isinstance(caller, Service):
        for call in (*caller.calls, *at_start(caller)):
            if call.spec.phase not in STARTING:
                continue
            members = greatest(caller)
            if isinstance(members, Unknown):
                yield members
                continue
            spread = max(TOGETHER, _seconds_or_zero(call.spec.jitter))
            yield Known(Herd(call, members.value, _calls_per_request(call), spread))


def _herds_of_clients(client: Client) -> Iterator[Derived[Herd]]:
    """Yield a herd for each call that reconnecting clients make first, and Unknown if fields are missing."""
    spec = client.spec
    missing = [f"clients.*.{name}" for name in ("concurrent", "requests_per_start") if getattr(spec, name) is None]
    if spec.reconnect is None:
        missing.append("clients.*.reconnect.within")
    if missing:
        yield Unknown(*missing)
    if spec.concurrent is None or spec.reconnect is None:
        return
    requests_per_start = 1.0 if spec.requests_per_start is None else float(spec.requests_per_start)  # one at least
    spread = max(TOGETHER, _seconds_or_zero(spec.reconnect.within), _seconds_or_zero(spec.reconnect.jitter))
    # Their first requests are their start-up calls. Without any, they are the usual calls, in the same proportions.
    start_calls = [call for call in client.calls if call.spec.phase in STARTING]
    runtime_calls = [call for call in client.calls if call.spec.phase == "runtime"]
    rates = {call: float(call.spec.rate or 0.0) for call in start_calls or runtime_calls}
    total = sum(rates.values())
    for call, rate in rates.items():
        share = rate / total if total else 1 / len(rates)
        jitter = _seconds_or_zero(call.spec.jitter) if start_calls else 0.0
        yield Known(Herd(call, float(spec.concurrent), requests_per_start * share, max(spread, jitter)))


def _calls_per_request(call: Call) -> float:
    return float(call.spec.share) * float(call.spec.per_request)


def _seconds_or_zero(value: object) -> float:
    return float(value) if isinstance(value, float | int) else 0.0


def reached_by(herds: Mapping[Call, Herd], load: Load) -> Iterator[Reached]:
    """Yield each component with a known capacity that the herds reach, directly or through further calls."""
    # Track each component's requests per second twice: without upstream rate limits, and with them.
    arriving = defaultdict[Component, float](float)
    admitted = defaultdict[Component, float](float)
    for call, herd in herds.items():
        for network in call.through:
            arriving[network] += herd.rate
            admitted[network] += herd.rate
        for target in call.targets:
            arriving[target] += herd.rate / len(call.targets)
            admitted[target] += min(herd.rate, _lowest_rate_limit(*call.through)) / len(call.targets)
    callees_first = postorder(
        list(arriving), lambda caller: (target for target, _ in _requests_caused_by_one(caller, load))
    )
    for component in reversed(list(callees_first)):
        rate = arriving[component]
        admitted_rate = admitted[component]
        mean = load.mean_of(component)
        mean_rate = mean.value if isinstance(mean, Known) else 0.0
        capacity = _capacity_now_and_at_most(component, mean_rate)
        if capacity is not None:
            now, most = capacity
            limit = admitted_rate if admitted_rate < rate else math.inf
            yield Reached(component, rate + mean_rate, now, most, admitted=limit, mean=mean_rate)
        for target, per_request in _requests_caused_by_one(component, load):
            arriving[target] += rate * per_request
            admitted[target] += min(admitted_rate, _lowest_rate_limit(component)) * per_request


def needed_by(herds: Mapping[Call, Herd]) -> set[Component]:
    """Return the components that the herds' requests reach through required calls only."""
    first_targets = [component for call in herds if call.spec.required for component in (*call.through, *call.targets)]
    return set(postorder(first_targets, _required_targets))


def _required_targets(component: Component) -> Iterator[Component]:
    """Yield the targets of the component's edges, except those of optional calls."""
    for edge in component.outgoing:
        if not isinstance(edge.item, Call) or edge.item.spec.required:
            yield from edge.targets


def _requests_caused_by_one(component: Component, load: Load) -> Iterator[tuple[Component, float]]:
    """Yield each component that one request to this one reaches next, with the requests that it gets."""
    if isinstance(component, Cache) and component.backed_by is not None and component.spec.hit_ratio is not None:
        yield component.backed_by, 1.0 - component.spec.hit_ratio
    if (server := server_of(component)) is not None:
        yield server, 1.0
    for call in component.calls if isinstance(component, Caller) else ():
        if call.trigger != "request" or call.is_periodic or call.is_inferred:
            continue
        rate = load.of_call(call)
        requests = load.requests(component)
        if isinstance(rate, Known) and isinstance(requests, Known) and requests.value:
            per_request = rate.value / requests.value
        else:
            per_request = 0.0 if restriction_of(call) else _calls_per_request(call)
        yield from ((target, per_request / len(call.targets)) for target in call.targets)


def _capacity_now_and_at_most(component: Component, usual_load: float) -> tuple[float, float] | None:
    """Return a component's capacity in requests per second at its typical size and at full scale, or None.

    For a store this is its read capacity, unless it is only written.
    """
    if isinstance(component, Service):
        rate = estimated_rate(component)
        size = scale(component)
        if isinstance(rate, Unknown) or isinstance(size, Unknown):
            return None
        # Without an autoscaling target, assume that replicas run fully utilised.
        scaling = replace(size.value, target=size.value.target or 1.0)
        running = scaling.at(usual_load, rate.value) or 0
        return rate.value * running, rate.value * size.value.most
    stores = (component, *logical_stores(component))
    is_only_written = {call.access for store in stores for call in store.incoming_calls} == {"write"}
    # A cache in front reads the store on a miss.
    access = "writes" if is_only_written and all(edge.kind != "backed_by" for edge in component.incoming) else "reads"
    capacity = None
    if isinstance(component, Datastore | Cache):
        capacity = stated(component.spec, f"capacity.{access}")
    elif isinstance(component, Network | External):
        capacity = stated(component.spec, "capacity.rate")
    if not capacity and isinstance(component, External):
        capacity = rate_limit(component)
    return (float(capacity), float(capacity)) if capacity else None
