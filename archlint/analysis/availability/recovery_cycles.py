"""Finds components that need each other to recover: at start-up, for recovery or control, as host or domain.

There are two questions. What never starts after a full stop (`bootstrap`)? A component then needs what it starts with,
what recovers it, what it runs on, and what it needs to serve. And what is repaired only through something that is lost
with it? That can be a control plane, or the controller or target of a failover, if it needs the component itself.
`cycles` has the cycles of requests alone.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import islice, pairwise
from typing import Any, Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.availability.bootstrap import Need, NeedCycle, unmet_cycles
from archlint.analysis.availability.losses import Losses
from archlint.analysis.formulas.graph import Graph, cyclic_components, path_in
from archlint.analysis.formulas.requirements import Group, Requirements
from archlint.analysis.requests.paths import alternatives
from archlint.analysis.requests.units import restriction_of
from archlint.manifest.absent import present
from archlint.manifest.field_paths import key_route
from archlint.system.build import listed
from archlint.system.elements import (
    Cache,
    Call,
    Component,
    Dependency,
    DependsOn,
    Element,
    Send,
    Service,
    System,
    stated,
)

type Kind = Literal[
    "request", "host", "domain", "startup", "scaling", "recovery", "control", "controller", "takeover", "placed"
]
type Certainty = Literal["certain", "together", "partly"]

_NEEDED_TO_START = frozenset({"host", "domain", "startup", "scaling"})
_NEEDED_TO_SERVE = frozenset({"request", "host", "domain"})
_NEEDED_TO_REPAIR = frozenset({"control", "controller", "takeover"})
_EASIEST_FIRST: tuple[Kind, ...] = (
    "startup", "scaling", "recovery", "control", "controller", "takeover", "domain", "host", "placed", "request",
)  # fmt: skip
"""Kinds of need, the ones that are removed most easily first."""
_MOST_CYCLES_PER_GROUP = 6
"""Each further cycle costs a search of the whole graph."""

LOOKED_AT = 8
"""Among the components that one component repairs, the number for which the shortest cycle is searched."""
MOST_TARGETS = 256
"""The most repairing components that are followed in one group of components that reach each other."""
_RTO_DOMAIN_KINDS = ("host", "rack", "zone", "region", "provider", "account")
"""Kinds of domain for whose loss a store may declare an RTO."""


class Why(Struct, frozen=True):
    """The reason why a component needs another: the kind of need, and the item and field that declare it.

    `partly` means that only some of its requests have the need.
    """

    kind: Kind
    item: Element
    field: str = ""
    partly: bool = False


type ComponentNeed = Need[Component, Why]


class RecoveryCycle(Struct, frozen=True):
    """A cycle of components that need each other to recover.

    `needs[i]` leads from `members[i]` to the next member. The last need closes the cycle.
    `certainty` is "certain" if no member recovers after a full stop, or one loss also takes what repairs it; "together"
    if several must be lost at once; "partly" if only some requests are affected.
    `others` belong to the same group, or are repaired through the same component. `place` is the domain that closes the
    cycle, if one does.
    """

    members: tuple[Component, ...]
    needs: tuple[ComponentNeed, ...]
    others: tuple[Component, ...]
    certainty: Certainty
    place: str = ""

    @property
    def closing(self) -> ComponentNeed:
        """Return the need that leads from the last member back to the first."""
        return self.needs[-1]


class RecoveryCycles:
    """All recovery cycles of a run, one for each cause."""

    def __init__(self, losses: Losses) -> None:
        self.losses = losses
        components = sorted(losses.components, key=lambda component: (component.system.name, component.name))
        self._rank = {component: position for position, component in enumerate(components)}
        # Requests alone close no cycle here: without any other need there is nothing to search.
        searched = components if any(map(self._needs_more_than_requests, components)) else ()
        self._needs_by_component = {component: tuple(self._needs_of(component)) for component in searched}
        self.needs = tuple(need for needs in self._needs_by_component.values() for need in needs)

    def is_stated(self, system: System) -> bool:
        """Return whether any of the system's components declares a dependency other than a request."""
        for component in system.components.values():
            for field in ("depends_on", "runs_on"):
                if getattr(component.spec, field, None) is not None:
                    return True
            if any(need.why.kind != "request" for need in self._needs_by_component.get(component, ())):
                return True
        return False

    @cached_property
    def found(self) -> tuple[RecoveryCycle, ...]:
        """Return the recovery cycles, sorted by the names of their members."""
        full_needs = [need for need in self.needs if not need.why.partly]
        cycles = list(self._cold_start_cycles(full_needs))
        reported_groups = [frozenset((*cycle.members, *cycle.others)) for cycle in cycles]
        for cycle in self._other_cycles(full_needs):
            members = frozenset(cycle.members)
            if not any(members <= group for group in reported_groups):
                reported_groups.append(frozenset((*cycle.members, *cycle.others)))
                cycles.append(cycle)
        return tuple(sorted(cycles, key=lambda cycle: [self._rank[member] for member in cycle.members]))

    def _cold_start_cycles(self, full_needs: Sequence[ComponentNeed]) -> Iterator[RecoveryCycle]:
        """Yield the cycles that block a restart. No two share a step, so each needs its own fix."""
        needs = [
            need for need in full_needs if need.why.kind in ("request", "recovery") or need.why.kind in _NEEDED_TO_START
        ]
        for _ in range(_MOST_CYCLES_PER_GROUP):
            cycles = unmet_cycles(needs, lambda why: why.kind != "request", self._rank)
            if not cycles:
                return
            for cycle in cycles:
                # Components that only need each other for recovery are stuck only if they fail together.
                mutual = all(need.why.kind == "recovery" for need in cycle.needs) and len(cycle.members) > 1
                yield _rotate_to_easiest_need(cycle, "together" if mutual else "certain")
            steps = {(need.source, need.alternatives) for cycle in cycles for need in cycle.needs}
            needs = [need for need in needs if (need.source, need.alternatives) not in steps]

    def _other_cycles(self, full_needs: Sequence[ComponentNeed]) -> Iterator[RecoveryCycle]:
        """Yield the cycles other than those that always block a cold start, the certain ones first.

        The same components may be in several. `full_needs` are the needs that apply to all requests.
        """
        yield from self._cycles_through_repairer(full_needs)
        yield from self._cycles_through_shared_domain(full_needs)
        # Cycles through a control plane or failover controller, which matter if their members fail together.
        without_takeover = [need for need in full_needs if need.why.kind != "takeover"]
        for cycle in unmet_cycles(without_takeover, lambda why: why.kind in ("control", "controller"), self._rank):
            if any(need.why.kind in _NEEDED_TO_START or need.why.kind == "recovery" for need in cycle.needs):
                yield RecoveryCycle(cycle.members, cycle.needs, cycle.others, "together")
        # Cold-start cycles that include a need which only some requests have.
        start_needs = [need for need in self.needs if need.why.kind not in ("control", "controller", "takeover")]
        for cycle in unmet_cycles(start_needs, lambda why: why.kind != "request", self._rank):
            yield _rotate_to_easiest_need(cycle, "partly")

    def _cycles_through_repairer(self, full_needs: Sequence[ComponentNeed]) -> Iterator[RecoveryCycle]:
        """Yield a cycle for each component that repairs others, but stops when one of them is lost."""
        serving = _requirements_to_serve(full_needs)
        repairing = [
            need for need in full_needs if need.why.kind in _NEEDED_TO_REPAIR or need.why.kind in _NEEDED_TO_SERVE
        ]
        for group in _needs_by_cyclic_group(repairing):
            needs_by_repairer = _needs_by_only_target(group, _NEEDED_TO_REPAIR)
            for repairer, needs in islice(needs_by_repairer.items(), MOST_TARGETS):
                critical = {repairer}
                if repairer in serving:
                    critical.update(serving.critical_elements(repairer, [need.source for need in needs]))
                circular = [need for need in needs if need.source in critical]
                if circular:
                    circular.sort(key=lambda need: self._rank[need.source])
                    yield self._shortest_repair_cycle(circular, repairer, serving)

    def _shortest_repair_cycle(
        self, repair_needs: Sequence[ComponentNeed], repairer: Component, serving: Requirements[Component]
    ) -> RecoveryCycle:
        """Return the shortest cycle from `repairer` to a component that it repairs but also needs.

        On a tie the first component by name wins. The rest of `repair_needs` become the `others` of the cycle.
        """
        candidates = repair_needs[:LOOKED_AT]  # each one costs a search
        paths = [_dependency_path(serving, repairer, need.source) for need in candidates]
        path = min(paths, key=len)
        closing = candidates[paths.index(path)]
        steps = [self._serving_need_between(source, successor) for source, successor in pairwise(path)]
        in_cycle = set(path)
        others = dict.fromkeys(need.source for need in repair_needs if need.source not in in_cycle)
        return RecoveryCycle(tuple(path), (*steps, closing), tuple(others), "certain")

    def _serving_need_between(self, source: Component, target: Component) -> ComponentNeed:
        """Return the dependency that keeps `source` from serving requests without `target`."""
        return next(
            need
            for need in self._needs_by_component[source]
            if target in need.alternatives and need.why.kind in _NEEDED_TO_SERVE and not need.why.partly
        )

    def _cycles_through_shared_domain(self, full_needs: Sequence[ComponentNeed]) -> Iterator[RecoveryCycle]:
        """Yield a cycle wherever a component has an RTO for a domain that also holds its recovery tooling."""
        for need in full_needs:
            if need.why.kind != "recovery":
                continue
            target = need.alternatives[0]
            target_shares = self.losses.shares(target)
            for domain, share in self.losses.shares(need.source).items():
                has_rto = domain.kind in _RTO_DOMAIN_KINDS and _has_rto(need.source, domain.kind)
                holds_both = domain in target_shares and target_shares[domain].whole and share.whole
                if has_rto and holds_both and len(need.alternatives) == 1:
                    back = Need(target, (need.source,), Why("placed", target, "zones"))
                    yield RecoveryCycle((target, need.source), (back, need), (), "certain", domain.quoted_label)
                    break

    def _needs_more_than_requests(self, component: Component) -> bool:
        """Return whether the component has any other kind of dependency, such as for start-up or recovery."""
        return (
            any(_kind_of_need(edge) not in ("request", None) for edge in component.outgoing)
            or any(self._autoscaling_needs(component))
            or any(self._domain_needs(component))
        )

    def _needs_of(self, component: Component) -> Iterator[ComponentNeed]:
        """Yield the component's dependencies.

        If its host calls it while serving requests, that is no real cycle, so the host's start-up needs replace the
        host.
        """
        for need in self._stated_needs(component):
            host = need.alternatives[0]
            if (
                need.why.kind in ("host", "domain")
                and need.alternatives == (host,)
                and _calls_guest_for_own_work(host, component)
            ):
                # The host starts without serving, so its guest needs only what that start needs.
                start_needs = (
                    host_need for host_need in self._stated_needs(host) if host_need.why.kind in _NEEDED_TO_START
                )
                yield from (Need(component, host_need.alternatives, host_need.why) for host_need in start_needs)
            else:
                yield need

    def _stated_needs(self, component: Component) -> Iterator[ComponentNeed]:
        for edge in component.outgoing:
            yield from _needs_from_edge(edge)
        yield from self._autoscaling_needs(component)
        yield from self._domain_needs(component)

    @staticmethod
    def _autoscaling_needs(component: Component) -> Iterator[ComponentNeed]:
        for reference in listed(present(stated(component.spec, "autoscaling.needs"))):
            target = component.system.components.get(reference)
            if target is not None:
                yield Need(component, (target,), Why("scaling", component, "autoscaling.needs"))

    def _domain_needs(self, component: Component) -> Iterator[ComponentNeed]:
        """Yield a need for each domain that holds the whole component and has the name of another component."""
        if stated(component.spec, "domains") is None and stated(component.spec, "zones") is None:
            return
        for domain, share in self.losses.shares(component).items():
            namesake = component.system.components.get(domain.name)
            if (
                namesake is not None
                and namesake is not component
                and share.whole
                and domain.kind not in ("zone", "region")
            ):
                is_stated_here = stated(component.spec, key_route("domains", domain.kind)) is not None
                yield Need(
                    component,
                    (namesake,),
                    Why("domain", component, key_route("domains", domain.kind) if is_stated_here else "zones"),
                )


def _calls_guest_for_own_work(host: Component, guest: Component) -> bool:
    """Return whether a host calls `guest`, which runs on it, to serve its own users or to publish messages.

    Calling something that runs on the guest counts too. A host doesn't need such calls in order to run its guests.
    """
    has_other_callers = any(call.caller is not guest for call in host.incoming_calls)
    is_consumer = isinstance(host, Service) and host.consumes
    has_users = host.entered_by or has_other_callers or is_consumer
    called = []
    for edge in host.outgoing:
        is_request = edge.kind != "depends_on" and _kind_of_need(edge) == "request"
        if is_request and (has_users or edge.kind == "publish"):
            called += [target.host for target in edge.targets]
    if guest in called:
        return True
    hosts_of_called = (edge.targets[0] for target in called for edge in target.outgoing if edge.kind == "runs_on")
    return guest in hosts_of_called


def _has_rto(component: Component, kind: str) -> bool:
    """Return whether the component declares an RTO for this kind of domain; a bare value covers host and zone."""
    rto = stated(component.spec, "rto")
    if isinstance(rto, float | int):
        return kind in ("host", "zone")
    return stated(component.spec, f"rto.{kind}") is not None


def _rotate_to_easiest_need(cycle: NeedCycle[Component, Why], certainty: Certainty) -> RecoveryCycle:
    """Return the cycle, rotated so that the need that is easiest to remove comes last."""
    indexes = range(len(cycle.needs))
    last = min(indexes, key=lambda index: (_EASIEST_FIRST.index(cycle.needs[index].why.kind), -index))
    start = (last + 1) % len(cycle.needs)
    members = (*cycle.members[start:], *cycle.members[:start])
    return RecoveryCycle(members, (*cycle.needs[start:], *cycle.needs[:start]), cycle.others, certainty)


def _dependency_path(serving: Requirements[Component], target: Component, lost: Component) -> list[Component]:
    """Return the path from `target` to the `lost` component that stops it; each component needs the next."""
    return [target] if lost is target else path_in(serving.failed_after([lost]), target)[::-1]


def _needs_from_edge(edge: Dependency) -> Iterator[ComponentNeed]:
    """Yield the needs that an edge gives its source; none if the edge is optional."""
    kind = _kind_of_need(edge)
    item = edge.item
    if kind == "request" and len(edge.targets) == 1 and _is_in_process_cache(edge.targets[0], edge.source):
        yield from _needs_through_in_process_cache(edge)
    elif kind in ("request", "host"):
        providers = alternatives(edge)
        if providers:
            field = "runs_on" if kind == "host" else ""
            yield Need(edge.source, providers, Why(kind, item, field, partly=_is_partial(item)))
    elif kind in ("controller", "takeover"):
        field = "failover.to" if kind == "takeover" else "failover.controller"
        yield Need(edge.source, edge.targets, Why(kind, item, field))
    elif kind is not None and edge.kind in ("call", "depends_on", "through"):
        providers = () if _is_call_to_manage_target(edge) else _alternatives_without_requests(edge)
        if providers:
            yield Need(edge.source, providers, Why(kind, item, "fallback"))


def _needs_through_in_process_cache(edge: Dependency) -> Iterator[ComponentNeed]:
    """Yield the needs of an in-process cache as needs of the service that calls it, because both start together."""
    cache = edge.targets[0]
    for cache_edge in cache.outgoing:
        for need in _needs_from_edge(cache_edge):
            if need.why.kind == "host":
                continue  # that is the service itself
            is_cache_required = bool(alternatives(edge))
            if is_cache_required:
                why = replace(need.why, partly=need.why.partly or _is_partial(edge.item))
                yield Need(edge.source, need.alternatives, why)


def _is_in_process_cache(cache: Component, service: Component) -> bool:
    """Return whether the cache runs on the service and is no server: it has no nodes and no technology."""
    if not isinstance(cache, Cache) or not isinstance(service, Service) or cache.spec.nodes or cache.spec.technology:
        return False
    return any(edge.kind == "runs_on" and service in edge.targets for edge in cache.outgoing)


def _kind_of_need(edge: Dependency) -> Kind | None:
    """Return the kind of need that an edge represents, or None if its phase implies none."""
    if edge.kind == "runs_on":
        return "host"
    if edge.kind == "failover_to":
        return "takeover"
    if edge.kind == "failover_controller":
        return "controller"
    if edge.phase == "runtime":
        return "request"
    return edge.phase if edge.phase in ("startup", "recovery", "control") else None  # type: ignore[return-value]


def _is_partial(item: Element) -> bool:
    """Return whether only some requests of the source make this call or publish."""
    return isinstance(item, Send) and (bool(restriction_of(item)) or item.share() < 1)


def needed_to_start(edge: Dependency) -> tuple[Component, ...]:
    """Return the components of which the edge's source needs one to start; empty if it starts without them."""
    return _alternatives_without_requests(edge) if edge.phase == "startup" else ()


def _alternatives_without_requests(edge: Dependency) -> tuple[Component, ...]:
    """Return the components of which a start-up, recovery or control edge needs one.

    The result is empty if the edge is optional, or if its fallback needs no other component.
    """
    item = edge.item
    if not isinstance(item, Call | DependsOn) or not item.is_required:
        return ()
    if not item.has_fallback:
        return edge.targets
    return (*edge.targets, item.fallback) if item.fallback is not None else ()


def _is_call_to_manage_target(edge: Dependency) -> bool:
    """Return whether the source makes this call to recover or control its target, and so doesn't depend on it."""
    if not isinstance(edge.item, Call) or edge.phase == "startup":
        return False
    # A control plane does not need the components that it sends changes to. Only a call for control to a control plane
    # makes the caller depend on its target.
    if edge.phase == "control":
        is_to_control_plane = all(_plane(target) == "control" for target in edge.targets)
        return not is_to_control_plane or _plane(edge.source) == "control"
    # Otherwise, the source manages the target if the target relies on it for recovery or control.
    return any(
        _kind_of_need(return_edge) in ("recovery", "control", "controller") and edge.source in return_edge.targets
        for target in edge.targets
        for return_edge in target.outgoing
    )


def _plane(component: Component) -> Any:
    return getattr(component.spec, "plane", None)


def _requirements_to_serve(needs: Iterable[ComponentNeed]) -> Requirements[Component]:
    """Return the requirements without which each component cannot serve, in any state."""
    groups: dict[Component, list[Group[Component]]] = {}
    for need in needs:
        if need.why.kind in _NEEDED_TO_SERVE:
            groups.setdefault(need.source, []).append(Group(need.alternatives))
    return Requirements(groups)


def _needs_by_cyclic_group(needs: Sequence[ComponentNeed]) -> Iterable[list[ComponentNeed]]:
    """Return the needs inside each group of components that reach each other."""
    # A need that leads out of such a group never leads back.
    graph = Graph(edges=((need.source, target) for need in needs for target in need.alternatives))
    group_of = {member: index for index, members in enumerate(cyclic_components(graph)) for member in members}
    by_group: dict[int, list[ComponentNeed]] = {}
    for need in needs:
        source_group = group_of.get(need.source)
        if source_group is not None and any(group_of.get(target) == source_group for target in need.alternatives):
            by_group.setdefault(source_group, []).append(need)
    return by_group.values()


def _needs_by_only_target(
    needs: Iterable[ComponentNeed], kinds: Collection[str]
) -> Mapping[Component, list[ComponentNeed]]:
    """Return the needs of these kinds that have a single alternative, grouped by that component."""
    by_target: dict[Component, list[ComponentNeed]] = {}
    for need in needs:
        if need.why.kind in kinds and len(need.alternatives) == 1:
            by_target.setdefault(need.alternatives[0], []).append(need)
    return by_target
