"""Finds the strictest SLO that flows put on each component, and the share of requests that it covers."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.formulas.tail import NAMES
from archlint.analysis.requests.graph import Reached, reach
from archlint.analysis.requests.slo_scope import SloScope, own_flow
from archlint.analysis.requests.started_work import work_started_by
from archlint.analysis.requests.units import causes_of, restriction_of
from archlint.system.elements import NONE, Call, Caller, Component, Consume, Element, Flow, given, stated

BEYOND_ONE_PROVIDER = 0.9999
"""An SLO that leaves 53 minutes a year, which one incident at a provider can use."""
LATENCY_GOALS = tuple(f"latency_{name}" for name in NAMES)
"""The latency fields of an SLO."""


class Promise(Struct, frozen=True):
    """An SLO `value` that applies to a component, the `flow` that sets it, and the `share` of its requests there."""

    value: float
    flow: Flow
    share: float = 1.0


class LatencyLimit(Struct, frozen=True):
    """A latency target in seconds at the quantile `q`, set by `field` of the element `at`.

    `share` is the share of those requests that make the call in question.
    """

    at: Element
    field: str
    q: float
    seconds: float
    share: float

    @property
    def name(self) -> str:
        """Return the name of the quantile, such as "p99"."""
        return f"p{str(self.q)[2:].ljust(2, '0')}"


def limits_of(element: Element, objective: object, share: float = 1.0) -> Iterator[LatencyLimit]:
    """Yield each of the SLO's latency targets, as a limit at the element that declares the SLO."""
    if objective is None or objective == NONE:
        return
    for name, q in NAMES.items():
        seconds = getattr(objective, f"latency_{name}", None)
        if isinstance(seconds, float | int):
            yield LatencyLimit(element, f"slo.latency_{name}", q, float(seconds), share)


class Objectives:
    """The SLOs of flows, passed on to the components that they use. Each distinct value takes one walk."""

    def __init__(self, promises: SloScope) -> None:
        self.promises = promises
        self._strictest: dict[Component, tuple[LatencyLimit, ...]] = {}

    def latency_limits(self, call: Call) -> Iterator[LatencyLimit]:
        """Yield the latency SLOs of the requests that make the call: the caller's, or else its flows'.

        If only some operations or flows make the call, only the flows that are known to make it count. Without such a
        flow, the caller's own SLO counts, with the declared share of the operation.
        """
        share = min(1.0, float(call.spec.share))
        if not restriction_of(call):
            for limit in self.latency_at(call.caller):
                yield LatencyLimit(limit.at, limit.field, limit.q, limit.seconds, share)
            return
        flow_limits = [limit for flow in flows_making(call) for limit in limits_of(flow, SloScope.objective(flow))]
        for limit in flow_limits:
            yield replace(limit, share=share)
        if call.operation and not flow_limits:
            operation_share = call.caller.operations[call.operation].share
            if operation_share:
                yield from limits_of(call.caller, stated(call.caller.spec, "slo"), share * operation_share)

    def latency_at(self, component: Component) -> tuple[LatencyLimit, ...]:
        """Return the component's own latency SLOs, or else the strictest of the flows that enter it.

        The strictest flow is chosen separately for each quantile.
        """
        limits = self._strictest.get(component)
        if limits is None:
            own_limits = tuple(limits_of(component, stated(component.spec, "slo")))
            limits = own_limits or _strictest_limits(component.entered_by)
            self._strictest[component] = limits
        return limits

    def latency_on(self, component: Component) -> tuple[LatencyLimit, ...]:
        """Return the component's latency targets or, if it has none, those of the callers that always wait for it."""
        return self.latency_at(component) or tuple(self._inherited_limits.get(component, {}).values())

    @cached_property
    def _inherited_limits(self) -> dict[Component, dict[float, LatencyLimit]]:
        """Return, by component and quantile, the strictest latency SLO among the callers that always wait for it."""
        starts = self._direct_limits()
        limits: dict[Component, dict[float, LatencyLimit]] = {}
        # Take the strictest limit first, so that each component is visited once for each quantile.
        for limit, first in sorted(starts, key=lambda pair: (pair[0].seconds, pair[0].at.name)):
            to_visit: list[Component] = [first]
            for component in to_visit:
                if limit.q not in limits.setdefault(component, {}):
                    limits[component][limit.q] = limit
                    to_visit.extend(_always_awaited(component))
        return limits

    def _direct_limits(self) -> list[tuple[LatencyLimit, Component]]:
        """Return each latency SLO with its service, and with the targets of calls that only its flow always makes."""
        services = (service for system in self.promises.systems.values() for service in system.services.values())
        limits: list[tuple[LatencyLimit, Component]] = []
        for service in services:
            limits += [(limit, service) for limit in self.latency_at(service)]
            if not service.entered_by:
                continue
            for call in service.calls:
                if restriction_of(call) and call.target and call.is_hard and _is_always_made(call):
                    limits += [(limit, call.target) for limit in self.latency_limits(call) if limit.share == 1]
        return limits

    def availability(self, component: Component) -> Promise | None:
        """Return the highest availability SLO among the flows that need the component, or None."""
        return self._availability.get(component)

    def contract(self, component: Component) -> Promise | None:
        """Return the highest availability in the SLA of a service whose requests need the component, or None."""
        return self._contracts.get(component)

    @cached_property
    def _contracts(self) -> dict[Component, Promise]:
        """Return for each component the highest SLA availability that depends on it."""
        by_value: dict[float, list[tuple[Component, Flow]]] = {}
        for system in self.promises.systems.values():
            for service in system.services.values():
                availability = stated(service.spec, "sla.availability")
                if isinstance(availability, float):
                    by_value.setdefault(availability, []).append((service, own_flow(service)))
        targets: dict[Component, Promise] = {}
        for value in sorted(by_value, reverse=True):
            for component, reached in reach(by_value[value], self.promises.graph).items():
                if component not in targets and reached.flow is not None:
                    targets[component] = _target_with_share(value, reached, reached.flow)
        return targets

    def completion(self, component: Component) -> Promise | None:
        """Return the shortest `completion` time of a flow whose work, messages included, reaches the component."""
        return self._completion.get(component)

    def completion_of_messages(self, consume: Consume) -> Promise | None:
        """Return the shortest `completion` SLO of the consumed topic, or otherwise of its consumer, or None.

        The consumer's SLO doesn't count if it may come from another topic that the consumer reads.
        """
        if consume.topic in self._completion:
            return self._completion[given(consume.topic)]
        other_topic_has_slo = any(other.topic in self._completion for other in consume.consumer.consumes)
        return None if other_topic_has_slo else self.completion(consume.consumer)

    @cached_property
    def _availability(self) -> dict[Component, Promise]:
        """Return for each component the highest availability SLO that depends on it."""
        targets: dict[Component, Promise] = {}
        for value, flows in _flows_by_objective(self.promises, "availability", strictest=max):
            sources = [(flow.entry, flow) for flow in flows if flow.entry is not None]
            for component, reached in reach(sources, self.promises.graph).items():
                if component not in targets and reached.flow is not None:
                    targets[component] = _target_with_share(value, reached, reached.flow)
        return targets

    @cached_property
    def _completion(self) -> dict[Component, Promise]:
        """Return for each component the shortest `completion` SLO, along calls, messages and consumers."""
        targets: dict[Component, Promise] = {}
        for value, flows in _flows_by_objective(self.promises, "completion", strictest=min):
            work = work_started_by((flow, flow.entry) for flow in flows if flow.entry is not None)
            for part, reached in work.items():
                if isinstance(part, Component) and isinstance(reached.cause, Flow):
                    targets.setdefault(part, Promise(value, reached.cause))
        return targets


def _always_awaited(component: Component) -> Iterator[Component]:
    """Yield the targets that every request to the component waits for and cannot do without."""
    calls = component.calls if isinstance(component, Caller) else ()
    return (
        call.target
        for call in calls
        if call.target and call.is_hard and not restriction_of(call) and _is_always_made(call)
    )


def _is_always_made(call: Call) -> bool:
    """Return whether each request of the call's operation waits for the response to the first attempt."""
    spec = call.spec
    return spec.share == 1 and spec.per_request >= 1 and call.follows_request and spec.hedge in (None, NONE)


def _strictest_limits(flows: Iterable[Flow]) -> tuple[LatencyLimit, ...]:
    """Return the lowest latency limit of the flows at each quantile, ordered by quantile."""
    by_quantile: dict[float, LatencyLimit] = {}
    for flow in flows:
        for limit in limits_of(flow, SloScope.objective(flow)):
            previous = by_quantile.get(limit.q)
            if previous is None or limit.seconds < previous.seconds:
                by_quantile[limit.q] = limit
    return tuple(by_quantile[q] for q in sorted(by_quantile))


def flows_making(call: Call) -> Iterator[Flow]:
    """Yield the flows that enter at the caller and are known to make the call, or none if every request makes it.

    They are in manifest order if the call is restricted to operations, and otherwise sorted by name.
    """
    causes = causes_of(call)
    is_restricted = bool(causes.names)
    flows = causes.entering_flows if is_restricted else ()
    return iter(flows if causes.operations else sorted(flows, key=lambda flow: flow.name))


def _target_with_share(value: float, reached: Reached, flow: Flow) -> Promise:
    return Promise(value, flow, reached.share)


def _flows_by_objective(
    slo_scope: SloScope, field: str, strictest: Callable[..., float]
) -> Iterator[tuple[float, list[Flow]]]:
    """Yield each distinct value of an SLO field, strictest first, with the flows that have that target."""
    by_value: dict[float, list[Flow]] = {}
    for flow in slo_scope.of_availability if field == "availability" else slo_scope.flows:
        value = getattr(slo_scope.objective(flow), field, None)
        if value is not None:
            by_value.setdefault(float(value), []).append(flow)
    for value in sorted(by_value, reverse=strictest is max):
        yield value, by_value[value]
