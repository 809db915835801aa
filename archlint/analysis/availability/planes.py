"""Finds where the data path, which user requests need, calls a control plane, which only changes the system.

A system is statically stable if its data path continues with what it last knew while the control plane is down
(B. Weiss and M. Furr, "Static stability using Availability Zones", Amazon Builders' Library, 2020).
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import cache, cached_property
from typing import Literal

from msgspec import Struct

from archlint.analysis.replication.failover import coordinates
from archlint.analysis.replication.recovery import response_time
from archlint.analysis.requests.graph import shared_graph
from archlint.analysis.requests.paths import entries_of_draft, is_on_path, with_callers
from archlint.analysis.requests.slo_scope import SloScope, is_critical
from archlint.analysis.requests.units import restriction_of
from archlint.system.elements import (
    NONE,
    Cache,
    Call,
    Component,
    Dependency,
    DependsOn,
    Element,
    Flow,
    Lock,
    Publish,
    System,
    given,
    stated,
)

type Bridge = Literal["nothing", "copy", "unknown"]

_REQUEST_EDGE_KINDS = frozenset({"call", "depends_on", "publish", "backed_by", "through"})
"""The kinds of edges that requests take. `runs_on` is absent: a host does not stop with its control plane."""

_REMEDY_FIELDS = {"publish": "on_failure", "through": "through", "lock": "store"}
"""By kind of edge, the field that takes it off the path of requests, where that field is not `fallback`."""


class Crossing(Struct, frozen=True):
    """A request of the data path that calls a component of the control plane.

    `bridge` is what answers instead: "nothing"; a "copy", for `max_age` seconds; or "unknown", because `field` is not
    declared. `flow` is a flow whose requests make the call, or None. `promised`: an SLO needs the call.
    `restricted`: only some operations make the call, and they call nothing else.
    """

    edge: Dependency
    bridge: Bridge
    flow: Flow | None
    promised: bool
    restricted: bool = False
    max_age: float | None = None
    field: str = ""

    @property
    def target(self) -> Component:
        return self.edge.targets[0]


type _FlowsByName = Callable[[System], Mapping[str, Flow]]


class DataPath:
    """The places where the data path of a run calls its control plane."""

    def __init__(self, systems: Mapping[str, System], promises: SloScope) -> None:
        self.systems = systems
        self.promises = promises
        self._flows_by_name = cache(self._find_flows_by_name)
        self._needed_by_flow = cache(lambda flow: shared_graph().needed_by([flow]))

    def into(self, component: Component) -> tuple[Crossing, ...]:
        """Return the calls of the data path to this control plane component, sorted by the name of the caller."""
        return self._crossings.get(component, ())

    @cached_property
    def _crossings(self) -> dict[Component, tuple[Crossing, ...]]:
        """Return the calls of the data path to the control plane, by their target."""
        by_target: dict[Component, list[Crossing]] = {}
        for component, flow in self._data_path_components.items():
            for edge in component.outgoing:
                crossing = self._crossing(edge, flow)
                if crossing is not None:
                    by_target.setdefault(crossing.target, []).append(crossing)
        return {target: tuple(sorted(crossings, key=_caller_label)) for target, crossings in by_target.items()}

    @cached_property
    def _data_path_components(self) -> dict[Component, Flow | None]:
        """Return the components outside the control plane that requests need, each with a flow that needs it.

        Flows with an SLO are preferred.
        """
        reached = _needed_by_requests(self._entries, self._flows_by_name)
        return {component: flow for component, flow in reached if not is_control(component)}

    @cached_property
    def _entries(self) -> dict[Component, Flow | None]:
        """Return where requests enter, each with its flow: entries of flows, critical components, roots of drafts."""
        flows = [flow for system in self.systems.values() for flow in system.flows.values()]
        entries: dict[Component, Flow | None] = {}
        for flow in (*self.promises.of_availability, *flows):
            if flow.entry is not None:
                networks = () if is_control(flow.entry) else flow.through
                for component in (flow.entry, *networks):
                    entries.setdefault(component, flow)
        for system in self.systems.values():
            for component in system.components.values():
                if is_critical(component):
                    entries.setdefault(component, None)
            if system.flows:
                continue
            for component in entries_of_draft(system):
                entries.setdefault(component, None)
        return entries

    def _find_flows_by_name(self, system: System) -> dict[str, Flow]:
        """Return the flows that may reach the system, by their name and by the name of their operation.

        If names collide, a flow with an SLO is preferred, then one of the system's own.
        """
        flows_by_name: dict[str, Flow] = {}
        entering = (flow for caller in with_callers(system.components.values()) for flow in caller.entered_by)
        flows = (*system.flows.values(), *entering)
        for flow in sorted(flows, key=lambda flow: flow.entry is None or SloScope.objective(flow) is None):
            for name in (flow.name, flow.spec.operation):
                if name is not None:
                    flows_by_name.setdefault(name, flow)
        return flows_by_name

    def _crossing(self, edge: Dependency, flow: Flow | None) -> Crossing | None:
        """Return the edge as a request's dependency on a control plane, or None if it isn't one or is protected."""
        if len(edge.targets) != 1:
            return None
        if edge.kind not in _REQUEST_EDGE_KINDS and not _is_locked_by_requests(edge):
            return None
        age = _age_of_polled_copy(edge)
        if age is not None:
            return Crossing(
                edge, "copy", flow, self.promises.concern(edge.source), max_age=age, field="fallback.max_age"
            )
        if not _is_made_for_requests(edge, self._flows_by_name):
            return None
        calls_control_plane = edge.phase == "runtime" and is_control(edge.targets[0])
        if not calls_control_plane and not _is_control_at_request(edge):
            return None
        if not _is_waited_for(edge):
            return None
        return self._crossing_during_request(edge, flow)

    def _crossing_during_request(self, edge: Dependency, flow: Flow | None) -> Crossing | None:
        """Describe a control plane call that requests wait for, or return None if its fallback never expires."""
        substitute, max_age, field = _substitute_for_target(edge, has_slo=self.promises.concern(edge.source))
        if substitute is None:
            return None
        # If only some flows or operations make the call, report one of those instead of `flow`.
        names = _restricting_names(edge.item)
        flows_by_name = self._flows_by_name(edge.source.system)
        named_flow = next((flows_by_name[name] for name in names if name in flows_by_name), flow)
        flow = self._flow_that_takes(edge, named_flow)
        has_slo = self.promises.concern(edge.source) and (not names or flow in self.promises.flows)
        return Crossing(edge, substitute, flow, has_slo, _is_for_control_operations(edge), max_age, field)

    def _flow_that_takes(self, edge: Dependency, likely: Flow | None) -> Flow | None:
        """Return a flow whose own requests take the edge, or else `likely`."""
        if likely is None:
            return None
        # Flows with the same entry may request different operations.
        for flow in (likely, *self.promises.of_availability, *likely.system.flows.values()):
            if is_on_path(edge, flow, entered=flow.entry is edge.source) and edge.source in self._needed_by_flow(flow):
                return flow
        return likely


def _caller_label(crossing: Crossing) -> str:
    return crossing.edge.source.label


def is_control(component: Component) -> bool:
    """Return whether the component is a control plane: by its `plane`, or else as a coordination store.

    A topic counts as its broker.
    """
    host = getattr(component, "broker", component)
    plane = getattr(host.spec, "plane", None)
    return plane == "control" or (plane is None and coordinates(host))


def _needed_by_requests(
    entries: Mapping[Component, Flow | None], flows_by_name: _FlowsByName
) -> Iterator[tuple[Component, Flow | None]]:
    """Yield the entries and all that their requests need, each with a flow, but not what a control plane needs."""
    needed = shared_graph().needed_by(
        entries, follows=lambda edge: not is_control(edge.source) and _is_made_for_requests(edge, flows_by_name)
    )
    for component, entry in needed.items():
        # A component without a flow of its own gets that of the entry from which it was reached.
        yield component, entries.get(component) or entries[given(entry.component)]


def _is_made_for_requests(edge: Dependency, flows_by_name: _FlowsByName) -> bool:
    """Return whether requests of a known flow take the edge. Periodic calls do not count."""
    item = edge.item
    if not isinstance(item, Call | Publish):
        return True
    if isinstance(item, Call) and item.is_periodic:
        return False
    names = _restricting_names(item)
    return not names or any(name in flows_by_name(edge.source.system) for name in names)


def _restricting_names(item: Element) -> tuple[str, ...]:
    """Return the operations or flows that make a call, in their order; empty if all may make it."""
    if not isinstance(item, Call | Publish):
        return ()
    if item.operation and _is_made_by_most_requests(item):
        return ()
    return restriction_of(item)


def _is_made_by_most_requests(item: Call | Publish) -> bool:
    """Return whether all operations call the item's target, or its own operation gets over half of the requests.

    Always false for a `control` call, and for a service whose flows say which operation they use.
    """
    owner = item.owner
    operations = item.owner.operations
    if getattr(item.spec, "phase", None) == "control":
        return False
    if any(flow.spec.operation for flow in owner.entered_by):
        return False
    if isinstance(item, Call):
        calling_operations = {call.operation for call in item.caller.calls if call.targets == item.targets}
        if calling_operations.issuperset(operations):
            return True
    share = operations[item.operation].share
    if share is None:
        return len(operations) == 1
    return bool(share > 0.5)


def _is_control_at_request(edge: Dependency) -> bool:
    """Return whether requests make this `control` call, as implied by its operations, `share` or `per_request`."""
    item = edge.item
    if not isinstance(item, Call) or edge.kind != "call" or edge.phase != "control":
        return False
    return bool(_restricting_names(item)) or item.spec.share < 1 or item.spec.per_request != 1


def _age_of_polled_copy(edge: Dependency) -> float | None:
    """Return the seconds after which data polled from a control plane expires; None for any other edge.

    From then on, requests miss the data too.
    """
    if edge.kind == "through" or not isinstance(edge.item, Call | DependsOn):
        return None
    spec = edge.item.spec
    steps = edge.item.fallback_steps
    if [step.use for step in steps] != ["cached"]:
        return None
    polled = edge.phase == "control" or (edge.phase == "runtime" and getattr(spec, "every", None) is not None)
    needed = polled and spec.required and is_control(edge.targets[0]) and not _is_control_at_request(edge)
    return steps[0].max_age if needed else None


def _is_locked_by_requests(edge: Dependency) -> bool:
    """Return whether the edge is a lock on a key, a row or a tenant."""
    # Requests take these locks. Wider locks belong to leaders and background work.
    return isinstance(edge.item, Lock) and edge.item.spec.scope in ("key", "row", "tenant")


def _is_waited_for(edge: Dependency) -> bool:
    """Return whether the edge's source waits for the target's response."""
    item = edge.item
    if isinstance(item, Call | DependsOn):
        return item.is_required
    return edge.hard or edge.kind == "backed_by"


def _substitute_for_target(edge: Dependency, *, has_slo: bool) -> tuple[Bridge | None, float | None, str]:
    """Return what answers when the edge's target is down, for how many seconds, and the field that decides it.

    The first item is None for a fallback without a time limit.
    """
    if edge.kind == "backed_by":
        return _substitute_in_cache(edge.source)
    fallback = getattr(edge.item.spec, "fallback", None)
    if fallback is None or fallback == NONE or fallback.use == NONE:
        field = _REMEDY_FIELDS.get(edge.kind, "fallback")
        if fallback is None and _client_may_cache(edge, has_slo=has_slo):
            return "unknown", None, field
        return "nothing", None, field
    if any(step.use not in ("cached", NONE) for step in (fallback, *(fallback.then or ()))):
        return None, None, ""
    if fallback.max_age is None:
        return "unknown", None, "fallback.max_age"
    return "copy", float(fallback.max_age), "fallback.max_age"


def _client_may_cache(edge: Dependency, *, has_slo: bool) -> bool:
    """Return whether the caller of a control plane may keep an undeclared copy of its data.

    Clients of a coordination store typically do. Such a store counts as a control plane without setting `plane`.
    """
    if edge.kind != "call" or edge.phase != "runtime":
        return False
    if has_slo:
        # These fields show that each request really makes the call.
        if edge.call is not None and edge.call.spec.per_request > 1:
            return False
        if any(stated(edge.item.spec, name) is not None for name in ("access", "timeout")):
            return False
    return stated(edge.targets[0].spec, "plane") is None


def _substitute_in_cache(cache: Component) -> tuple[Bridge | None, float | None, str]:
    """Return what a cache answers when its store is down, for how many seconds, and the field that decides it.

    The first item is None if the cache serves stale entries without a time limit.
    """
    on_error = stated(cache.spec, "on_error")
    max_stale = stated(cache.spec, "max_stale")
    if not isinstance(cache, Cache) or on_error is None:
        return "unknown", None, "on_error"
    if on_error != "serve-stale":
        return "nothing", None, "on_error"
    return (None, None, "") if max_stale in (None, NONE) else ("copy", float(max_stale), "max_stale")


def _is_for_control_operations(edge: Dependency) -> bool:
    """Return whether only some operations take the edge, and they call nothing but the control plane.

    Such operations may exist to change the system.
    """
    names = set(_restricting_names(edge.item))
    sibling_edges = (
        sibling for sibling in edge.source.outgoing if not names.isdisjoint(_restricting_names(sibling.item))
    )
    return bool(names) and all(_leads_to_control(sibling) for sibling in sibling_edges)


def _leads_to_control(edge: Dependency) -> bool:
    return edge.phase == "control" or all(is_control(target) for target in edge.targets)


def recovery_of(component: Component) -> tuple[float, str] | None:
    """Return the seconds until a control plane has recovered and the source of that value, or None.

    It uses the first of these that is set: time to repair, automatic failover, RTO, and manual recovery.
    """
    repair = stated(component.spec, "own.repair")
    if repair is not None:
        return float(repair), "its time to repair"
    time = stated(component.spec, "failover.time")
    if stated(component.spec, "failover.automatic") is True and time is not None:
        return float(time), "its failover"
    rto = stated(component.spec, "rto")
    if rto is not None and not isinstance(rto, float | int | str):
        rto = rto.instance
    if isinstance(rto, float | int):
        return float(rto), "its RTO"
    manual_time = response_time(component.system)
    return None if not manual_time else (manual_time, "detection, acknowledgement and mitigation")
