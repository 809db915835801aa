"""Divides the mean load of each component among the flows that cause the load."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.load.rates.known_load import AssumedLoad, AssumedTraffic, with_defaults
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.pace import periodic_rate
from archlint.analysis.load.rates.propagation import SETTLED, WRITE, Amount, Inflow, Traffic, solve
from archlint.analysis.requests.units import access_at, causes_of, request_makes, restriction_of
from archlint.analysis.technology import server_of
from archlint.system.elements import (
    Broker,
    Call,
    Client,
    Component,
    Consume,
    Element,
    Flow,
    Publish,
    Send,
    System,
    stated,
)

FOLLOWED = 20
"""The most senders that are asked for their flows. More would take quadratic time in a system without flows."""


class _SingleFlowTraffic(AssumedTraffic):
    """The traffic when only `flow` has requests, or no flow if that is None."""

    def __init__(self, load: AssumedLoad) -> None:
        super().__init__(load, on_average=True)
        self.flow: Flow | None = None

    def _of_flow(self, flow: Flow) -> float | None:
        return rate_of(flow) if flow is self.flow else 0.0

    def added_by(self, flow: Flow, usual: Mapping[Component, Traffic]) -> dict[Component, Traffic]:
        """Return the constant rates that the flow adds to each component. `usual` is the traffic with no flow."""
        assert flow.entry is not None
        self.flow = flow
        added = defaultdict[Component, Traffic](Traffic)
        if not self._has_flow_with_rate(flow.entry):  # the entry's load comes from its clients' calls, not its flows
            for call in flow.entry.incoming_calls:
                if isinstance(call.caller, Client):
                    self._add_call(call, added)
            added = defaultdict(Traffic, {flow.entry: added[flow.entry]})
        # The flow's own requests arrive at its entry, and at the networks that no other component sends load to.
        for component in (flow.entry, *(network for network in flow.through if not usual[network].inflows)):
            added[component].constant.append((self._of_flow(flow), access_at(component)))
        for item in self._sends_by_flow.get(flow, ()):
            if isinstance(item, Call):
                self._add_call(item, added)
            elif item.topic is not None:
                self._add(item, added[item.topic], 1, WRITE)
        _pass_load_to_servers(added)
        return added

    @cached_property
    def _sends_by_flow(self) -> dict[Flow, list[Call | Publish]]:
        """Return each flow's calls and publishes whose rate follows from the flow's rate, not their owner's load."""
        sends_by_flow: dict[Flow, list[Call | Publish]] = {}
        for system in self.systems.values():
            items: list[Call | Publish] = [*system.calls, *system.publishes]
            for item in items:
                has_mean = isinstance(item, Publish) and item.spec.mean is not None
                if has_mean or periodic_rate(item) is not None:
                    continue
                for flow in self._flows_of(item) or ():
                    sends_by_flow.setdefault(flow, []).append(item)
        return sends_by_flow

    def _flows_of(self, item: Call | Publish) -> Sequence[Flow] | None:
        """Return the flows whose rates decide the rate of the call or publish."""
        is_limited_to_operations = restriction_of(item) and causes_of(item).operations
        if is_limited_to_operations and self._only_flows_enter(item.owner):
            # An operation's declared `share` would spread the cost over all flows, so use those that request it.
            return causes_of(item).entering_flows
        return super()._flows_of(item)


def _pass_load_to_servers(traffic: defaultdict[Component, Traffic]) -> None:
    """Add the constant rates of each logical store to the server that hosts it, unless the store declares its load."""
    for store in list(traffic):
        server = server_of(store)
        if server is not None and stated(store.spec, "load") is None:
            traffic[server].constant.extend(traffic[store].constant)


class _LoadByFlow:
    """The load that each flow adds to the components that it reaches. Other components are not computed.

    Declared loads do not count here, because they do not say which flow causes them.
    """

    def __init__(self, load: AssumedLoad) -> None:
        """Solve the baseline load, which exists without any flow, and index where each component sends load."""
        self._map = _SingleFlowTraffic(load)
        self._traffic = self._map.collect()
        self._baseline = solve(self._traffic, _handle_all, cut=lambda _: False).arriving
        self._outflows: dict[Component, list[tuple[Component, Inflow]]] = defaultdict(list)
        self._without_flows: dict[Component, Traffic] = {}
        for target, traffic in self._traffic.items():
            for inflow in traffic.inflows:
                self._outflows[inflow.source].append((target, inflow))
            nonzero_inflows = [inflow for inflow in traffic.inflows if self._baseline[inflow.source].total.value]
            self._without_flows[target] = Traffic(
                [(rate, access) for rate, access in traffic.constant if rate], nonzero_inflows
            )

    def by(self, flow: Flow) -> Iterator[tuple[Component, str, float]]:
        """Yield the requests per second that the flow adds, by component and part: total, reads or writes."""
        # Solve only the components that the flow reaches, and subtract the load that they have without any flow.
        traffic = self._traffic_with(flow)
        solved = solve(
            traffic,
            handled=lambda component, arriving: arriving if component in traffic else self._baseline[component],
            cut=lambda _: False,
        )
        for component, amount in solved.arriving.items():
            for part in ("total", "reads", "writes"):
                with_flow = amount.part(part).value
                usual = self._baseline[component].part(part).value
                if not math.isclose(with_flow, usual, rel_tol=SETTLED):
                    yield component, part, with_flow - usual

    def _traffic_with(self, flow: Flow) -> dict[Component, Traffic]:
        """Return the baseline traffic plus that of the flow, for the components that the flow reaches."""
        added = self._map.added_by(flow, self._traffic)
        reached = postorder(added, lambda source: (target for target, _ in self._outflows.get(source, ())))
        traffic = {
            component: Traffic([*self._without_flows[component].constant, *added[component].constant])
            for component in reached
        }
        for component, component_traffic in traffic.items():
            # Senders that the flow doesn't reach add only their baseline. Those that it reaches pass on everything.
            baseline_inflows = self._without_flows[component].inflows
            component_traffic.inflows += [inflow for inflow in baseline_inflows if inflow.source not in traffic]
            for target, inflow in self._outflows.get(component, ()):
                traffic[target].inflows.append(inflow)
        return traffic


def rate_of(flow: Flow) -> float | None:
    """Return the flow's requests per second for dividing costs: the mean, or else the peak."""
    rate = flow.spec.mean if flow.spec.mean is not None else flow.spec.peak
    return None if rate is None else float(rate)


class FlowShares:
    """The share of each component's load that each flow causes."""

    def __init__(self, systems: Mapping[str, System]) -> None:
        self.systems = systems
        self._flows = [flow for system in systems.values() for flow in system.flows.values() if flow.entry is not None]
        self._known: dict[Component, Mapping[Flow, float]] = {}

    def of(self, component: Component, part: str = "total") -> Mapping[Flow, float]:
        """Return each flow's share of the component's load. `part` is "total", "reads" or "writes".

        The result is empty if no flow reaches the component, or no flow has a rate.
        """
        if part != "total":
            return self._shares_by_load(component, part) or self.of(component)
        if component not in self._known:
            self._known[component] = self._shares_by_load(component, part) or self._shares_from_senders(component)
        return self._known[component]

    def of_item(self, item: Element) -> Mapping[Flow, float]:
        """Return each flow's share of a call or message: the sender's shares, among the flows that use the item."""
        sender = _sender(item)
        return {} if sender is None else _normalise(_shares_of_flows_using(self.of(sender), item))

    def _shares_by_load(self, component: Component, part: str) -> Mapping[Flow, float]:
        """Return each flow's share of the load that flows cause at the component."""
        loads: dict[Flow, float] = defaultdict(float)
        for receiver in _topics_or_self(component):
            for flow, load in self._flow_loads.get((receiver, part), ()):
                loads[flow] += load
        return _normalise(loads)

    def _shares_from_senders(self, component: Component) -> Mapping[Flow, float]:
        """Return the flows' shares at the nearest senders that have any, for a component with no load from flows."""
        # A declared rate of messages names no flow, so the messages belong to the flows of their sender.
        weights: dict[Flow, float] = {}
        to_visit = [component]
        seen = {component}
        for receiver in to_visit:
            for item in _items_bringing_work(receiver):
                sender = _sender(item)
                shares = {} if sender is None else self._shares_by_load(sender, "total")
                for flow, share in _shares_of_flows_using(shares, item).items():
                    weights[flow] = weights.get(flow, 0.0) + share
                if sender is not None and not shares and sender not in seen and len(seen) < FOLLOWED:
                    seen.add(sender)
                    to_visit.append(sender)
        return _normalise(weights)

    @cached_property
    def _flow_loads(self) -> dict[tuple[Component, str], list[tuple[Flow, float]]]:
        """Return the load that each flow adds, by component and part of the load."""
        loads: dict[tuple[Component, str], list[tuple[Flow, float]]] = {}
        load_by_flow = _LoadByFlow(with_defaults(Load(self.systems)))
        for flow in self._flows:
            for component, part, load in load_by_flow.by(flow):
                loads.setdefault((component, part), []).append((flow, load))
        return loads


def _handle_all(component: Component, arriving: Amount) -> Amount:
    """Return the arriving load unchanged: the component rejects nothing."""
    return arriving


def _topics_or_self(component: Component) -> Sequence[Component]:
    """Return a broker's topics, or any other component alone in a list."""
    return list(component.topics.values()) if isinstance(component, Broker) else [component]


def _items_bringing_work(component: Component) -> Iterator[Element]:
    """Yield the calls, publishes and consumes that bring load to the component or its topics."""
    for receiver in _topics_or_self(component):
        yield from (edge.item for edge in receiver.incoming if edge.kind in ("call", "publish"))
        yield from (edge.item for edge in receiver.outgoing if edge.kind == "consume")


def _sender(item: Element) -> Component | None:
    """Return the caller of a call, the publisher of a publish, or the topic of a consume."""
    if isinstance(item, Call):
        return item.caller
    if isinstance(item, Publish):
        return item.owner
    return item.topic if isinstance(item, Consume) else None


def _shares_of_flows_using(shares: Mapping[Flow, float], item: Element) -> Mapping[Flow, float]:
    """Return the shares without the flows that are known not to use the call or publish."""
    return {
        flow: share
        for flow, share in shares.items()
        if not isinstance(item, Send) or request_makes(item, flow) is not False
    }


def _normalise(loads: Mapping[Flow, float]) -> Mapping[Flow, float]:
    """Return each flow's load as a share of the total, without flows that have no load."""
    total = sum(loads.values())
    return {flow: load / total for flow, load in loads.items() if load} if total else {}
