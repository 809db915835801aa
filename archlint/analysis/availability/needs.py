"""Builds what a flow needs as groups of alternatives: components, and their parts that fail independently."""

from __future__ import annotations

import math
from collections.abc import Hashable, Iterator, Sequence
from functools import cached_property
from itertools import pairwise

from msgspec import Struct

from archlint.analysis.availability.changes import Change, change, classes_of, reaches
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.element_availability import ElementAvailabilities
from archlint.analysis.availability.extents import may_need
from archlint.analysis.availability.losses import Instance, Losses, Undecided, bridge_of
from archlint.analysis.availability.parts import (
    Brief,
    CompletedFailover,
    Failing,
    FalliblePart,
    Leader,
    Own,
    Parts,
    RetrySuccess,
    skipping,
)
from archlint.analysis.formulas.requirements import Group, all_of
from archlint.analysis.load.overload.mitigations import repaired_share
from archlint.analysis.replication.leaders import StoreLeader
from archlint.analysis.replication.recovery import failover_time, repair_of
from archlint.analysis.requests.paths import Reliance, needing_share, passed_by, share_of
from archlint.analysis.requests.standbys import failover_targets
from archlint.analysis.values import Known
from archlint.system.elements import Component, Dependency, External, Flow, Outside, Topic
lazy from archlint.analysis.availability.cache_ages import CacheAges
lazy from archlint.manifest.models.changes import ChangeSpec


class Core(Struct, frozen=True):
    """A component without its failover targets."""

    of: Component


class CachedWithin(Struct, frozen=True):
    """The event that something worked within the last `max_age` seconds, so that a cached response exists."""

    of: Component | StoreLeader | Core
    max_age: float


type Node = Component | StoreLeader | Flow | Core | CachedWithin | FalliblePart

COMPOSED = (Component, StoreLeader, Flow, Core, CachedWithin)
"""The nodes that fail only if something that they need fails."""

SPANS = 3
"""The budget of outage spans between different `max_age`s, for each component that a flow may follow."""


class Needs:
    """The requirements below one flow, built as they are visited. With `fully`: those of its full responses."""

    def __init__(
        self,
        losses: Losses,
        figures: ElementAvailabilities,
        parts: Parts,
        flow: Flow,
        known: dict[Component, Sequence[Group[Node]]] | None = None,
        most: float = math.inf,
        *,
        fully: bool = False,
        size: float = math.inf,
    ) -> None:
        """Prepare the requirements of a flow.

        `known` caches the groups of components for other flows. `most` is the number of components whose calls are
        followed. `size` is at least the number of components that the flow reaches.
        """
        self._fully = fully
        self._losses = losses
        self._estimates = figures
        self._parts = parts
        self._flow = flow
        self._shared_groups = known
        self._most_followed = most
        self._size = size
        self._groups: dict[Node, Sequence[Group[Node]]] = {}
        self._briefs: dict[Failing, Sequence[Brief]] = {}
        self._first_of_service: dict[Hashable, Component] = {}
        """The first queue or bucket of each regional service stands for all of them."""
        assert flow.entry is not None
        self._entry: Component = flow.entry

    @cached_property
    def changes(self) -> tuple[Change, ...]:
        """Return the quantified classes of changes, or none if the entry's measured availability includes them."""
        return () if self._estimates.stated(self._entry) is not None else self.felt

    @cached_property
    def felt(self) -> tuple[Change, ...]:
        """Return the quantified classes of changes that affect the flow, even if the entry is measured."""
        system = self._flow.system
        outcomes = [
            change(system, name, self._entry) for name, spec in classes_of(system).items() if self._is_reached_by(spec)
        ]
        return tuple(outcome.value for outcome in outcomes if isinstance(outcome, Known))

    def _is_reached_by(self, spec: ChangeSpec) -> bool:
        """Return whether this class of changes reaches a component of the flow."""
        return spec.consumers is None or reaches(spec, self._reachable_names)

    @cached_property
    def _reachable_names(self) -> set[str]:
        """Return the names of the components that requests of the flow may reach."""
        return {component.name for component in self._losses.graph.needed_by([self._flow], with_alternatives=True)}

    def groups(self, node: Node) -> Sequence[Group[Node]]:
        """Return the groups of alternatives that a node needs to work, with each `max_age` rounded."""
        if isinstance(node, CachedWithin):
            return [self._group_within_max_age(group.alternatives, node.max_age) for group in self.as_stated(node.of)]
        if not isinstance(node, COMPOSED):
            return ()
        if self._cache_ages is None or not self._cache_ages.is_rounded:
            return self.as_stated(node)
        return [Group(tuple(map(self._with_rounded_age, group.alternatives))) for group in self.as_stated(node)]

    def as_stated(self, node: Node) -> Sequence[Group[Node]]:
        """Return the groups of alternatives that a node needs to work, with each `max_age` as declared."""
        if node not in self._groups:
            self._groups[node] = self._build_groups(node)
        return self._groups[node]

    def _build_groups(self, node: Node) -> Sequence[Group[Node]]:
        """Return the node's requirements. It works if at least one alternative in each group does."""
        if isinstance(node, Flow):
            changes: list[Group[Node]] = [Group((change,)) for change in self.changes]
            networks: list[Group[Node]] = [Group((network,)) for network in passed_by(node)]
            return [*changes, *networks, *self._build_component_groups(self._entry, entered=True)]
        if isinstance(node, StoreLeader):
            return [Group((node.of,)), *self._leader_groups(node.of)]
        if isinstance(node, Core):
            return self._groups_of_copies_and_domains(node.of, frozenset(failover_targets(node.of)))
        return self._groups_of_dependency(node) if isinstance(node, Component) else ()

    def _group_within_max_age(self, alternatives: Sequence[Node], max_age: float) -> Group[Node]:
        """Return a group that holds if an alternative works, or has been down for less than `max_age` seconds."""
        assert self._cache_ages is not None
        nodes: list[Node] = []
        for node in alternatives:
            if isinstance(node, CachedWithin):
                # Of two caches in a row, the one that lasts longer counts.
                nodes.append(CachedWithin(node.of, max(max_age, self._cache_ages.rounded(node.max_age))))
            elif isinstance(node, Component | StoreLeader | Core):
                # It consists of other nodes, which get the same allowance when it is expanded.
                nodes.append(CachedWithin(node, max_age))
            elif isinstance(node, Failing) and self._parts.of(node) is not None:
                # The part works, or its outage is still in one of the time spans that the cache covers.
                nodes += (node, *(span for span in self._outage_spans(node) if span.until <= max_age))
            else:
                nodes.append(node)
        return Group(tuple(nodes))

    def _outage_spans(self, part: Failing) -> Sequence[Brief]:
        """Split an outage of the part at each time when a cache in front of it expires.

        For example, caches with a `max_age` of 10s and 60s give the spans 0s to 10s and 10s to 60s.
        """
        assert self._cache_ages is not None
        if part not in self._briefs:
            self._briefs[part] = [
                Brief(part, since, until) for since, until in pairwise((0.0, *self._cache_ages.of(part)))
            ]
        return self._briefs[part]

    def _with_rounded_age(self, node: Node) -> Node:
        assert self._cache_ages is not None
        return CachedWithin(node.of, self._cache_ages.rounded(node.max_age)) if isinstance(node, CachedWithin) else node

    @cached_property
    def _cache_ages(self) -> CacheAges[Node] | None:
        """Return the `max_age`s of the caches above each node, or None if the flow uses no cached response."""
        if not any(isinstance(node, CachedWithin) for node in self._below_the_flow):
            return None
        return CacheAges[Node](self._flow, self._needs_with_ages, SPANS * self._most_followed)

    def _needs_with_ages(self, node: Node) -> Iterator[tuple[Node, float]]:
        """Yield each node that this node needs, with the `max_age` of the cached response between them, or 0."""
        if not isinstance(node, COMPOSED):
            return
        for group in self.as_stated(node):
            for needed in group.alternatives:
                yield (needed.of, needed.max_age) if isinstance(needed, CachedWithin) else (needed, 0.0)

    @cached_property
    def _below_the_flow(self) -> set[Node]:
        """Return the composed nodes that the flow needs, except those behind cached responses."""
        queue: list[Node] = [self._flow]
        seen = set(queue)
        for node in queue:
            for group in self.as_stated(node):
                for needed in group.alternatives:
                    if isinstance(needed, COMPOSED) and needed not in seen:
                        seen.add(needed)
                        queue.append(needed)
        return seen

    @property
    def cut(self) -> bool:
        """Return whether the flow may be worse than computed: components were not followed, or ages were rounded."""
        return self._followed_components is not None or (self._cache_ages is not None and self._cache_ages.is_rounded)

    @cached_property
    def _followed_components(self) -> set[Component] | None:
        """Return the components nearest the entry that fit the work budget, or None if all of them fit."""
        if self._size <= self._most_followed:
            return None
        nearest = list(dict.fromkeys((self._entry, *passed_by(self._flow))))
        seen = set(nearest)
        # Search breadth-first: the list grows during the loop.
        for count, component in enumerate(nearest):
            if self._estimates.stated(component) is not None:
                continue  # its measurement or SLA already includes its dependencies
            needed = may_need(self._losses.graph, component, self._flow, entered=count == 0)
            if count > self._most_followed and needed:
                return set(nearest[:count])
            nearest += (other for other in dict.fromkeys(needed) if other not in seen)
            seen.update(needed)
        return None

    @cached_property
    def _measured_domains(self) -> frozenset[Domain]:
        """Return the domains of the measured components that every request needs.

        The measurement includes the outages of these domains, so they do not count again.
        """
        domains_by_component = self._parts.measured_places
        if not domains_by_component:
            return frozenset()
        needed = self._needed_by_every_request()
        return frozenset(domain for component in needed for domain in domains_by_component.get(component, ()))

    def _needed_by_every_request(self) -> list[Component]:
        """Return the components that all requests need and that have no alternative, within the work budget."""
        needed = list(dict.fromkeys((self._entry, *passed_by(self._flow))))
        seen = set(needed)
        for component in needed:
            estimate_includes_dependencies = self._estimates.stated(component) is not None
            if estimate_includes_dependencies or len(needed) > self._most_followed:
                continue
            is_entry = component is self._entry
            for edge in self._losses.graph.out_of(component, self._flow, entered=is_entry):
                providers = self._losses.provider_components(edge, fully=self._fully)
                is_always_taken = share_of(edge, self._flow if is_entry else None) >= 1
                if len(providers) == 1 and is_always_taken and providers[0] not in seen:
                    seen.add(providers[0])
                    needed.append(providers[0])
        return needed

    def _groups_of_dependency(self, component: Component) -> Sequence[Group[Node]]:
        """Return the groups of a component below the entry, from the cache of all flows where that is possible."""
        if self._followed_components is not None and component not in self._followed_components:
            return self._build_component_groups(component, entered=False, followed=False)
        differs_by_flow = self._measured_domains or self._parts.regional_service(component) is not None
        if self._shared_groups is None or differs_by_flow or not self._losses.graph.are_for_all(component):
            return self._build_component_groups(component, entered=False)
        if component not in self._shared_groups:
            self._shared_groups[component] = self._build_component_groups(component, entered=False)
        return self._shared_groups[component]

    def _build_component_groups(
        self, component: Component, *, entered: bool, followed: bool = True
    ) -> list[Group[Node]]:
        """Return what a component needs: itself, its domains, and one alternative of each edge of a request.

        `entered` means that it is the flow's entry. Without `followed`, its edges are left out to save work.
        """
        # A measurement or SLA already includes the component's dependencies.
        if self._estimates.stated(component) is not None:
            return self._groups_of_overall_estimate(component)
        if isinstance(component, External | Outside):
            return [*self._groups_of_overall_estimate(component), *self._domain_groups_of_external(component)]
        groups: list[Group[Node]] = []
        targets = failover_targets(component)
        if targets:
            # Either the component itself (`Core`) or a failover target must work.
            groups += (Group((Core(component), *targets)), *self._groups_until_failover(component))
        else:
            groups.extend(self._groups_of_copies_and_domains(component, without=frozenset()))
        return [*groups, *self._edge_groups(component, entered=entered)] if followed else groups

    def _groups_until_failover(self, component: Component) -> Iterator[Group[Node]]:
        """Yield the groups that count the component as down from each failure until its standby takes over."""
        time = failover_time(component)
        if time is None or not time.seconds:
            return
        for group in self.as_stated(Core(component)):
            part = group.alternatives[0]
            if isinstance(part, Own | Instance | Domain) and self._parts.of(part) is not None:
                # Requests succeed if the part works, or has been down for so long that the failover is done.
                yield Group((*group.alternatives, CompletedFailover(part, since=0.0, until=time.seconds)))

    def _groups_of_overall_estimate(self, component: Component) -> list[Group[Node]]:
        """Return the groups of a component with an overall availability: itself, and each domain that it includes."""
        service = self._parts.regional_service(component)
        # Queues or buckets of one regional service fail together, so the first stands for all of them.
        first = component if service is None else self._first_of_service.setdefault(service, component)
        # The domains are separate parts, because other components may share them.
        further = filter(self._domain_counts, self._parts.beyond_contract(component))
        return all_of((Own(first), *self._parts.whole_domains(component), *further))

    def _domain_groups_of_external(self, component: Component) -> list[Group[Node]]:
        """Return a group for each domain that an external's `own` value leaves out, such as its region."""
        shares = self._losses.shares(component)
        return all_of(domain for domain in self._parts.apart_from_own(component) if shares[domain].whole)

    def _groups_of_copies_and_domains(self, component: Component, without: frozenset[Component]) -> list[Group[Node]]:
        """Return the groups for the component's copies and domains, leaving out the alternatives in `without`."""
        own_excludes_domains = bool(self._parts.apart_from_own(component))
        if self._estimates.promised(component) is not None and not own_excludes_domains:
            return self._groups_of_overall_estimate(component)
        if isinstance(component, Topic) and self._estimates.in_promise(component):
            return []  # the broker's overall availability includes its topics

        redundancy = self._losses.redundancy(component)
        read_groups = self._losses.read_groups.get(component)
        has_leader = isinstance(redundancy, Known) and redundancy.value.leader and read_groups is None
        groups: list[Group[Node]] = [Group((Own(component),)), *_any_of(self._parts.movable_over(component))]
        loss_groups = self._losses.groups.get(component, ()) if read_groups is None else read_groups

        for group in loss_groups:
            loss, *rescuers = group.alternatives
            if isinstance(loss, Instance) and not has_leader:
                continue  # `Own` already models the loss of any replica but the leader
            if own_excludes_domains and loss not in self._parts.domains_beside(component):
                continue  # the declared `own` availability includes this loss
            if isinstance(loss, Domain) and not self._domain_counts(loss):
                continue
            if isinstance(loss, Undecided) and loss.scope == "instance" and not has_leader:
                # It is unknown whether one lost instance stops the component, so a range replaces the replica model.
                groups.remove(Group((Own(component),)))
            others = tuple(node for node in rescuers if node not in without)
            groups.append(Group((loss, *others)))  # type: ignore[arg-type]
        return groups

    def _leader_groups(self, store: Component) -> Iterator[Group[Node]]:
        """Yield the groups that the writes of a store need, and its reads do not."""
        yield Group((Leader(store),))
        for group in self._losses.groups[store]:
            element = group.alternatives[0]  # what may be lost; any other alternatives take over for it
            is_needed_by_reads = group in self._losses.read_groups[store]
            if is_needed_by_reads:
                continue
            if not isinstance(element, Domain) or self._domain_counts(element):
                yield group  # type: ignore[misc]

    def _domain_counts(self, domain: Domain) -> bool:
        """Return whether the domain has a known availability that no measurement already includes."""
        return domain not in self._measured_domains and self._parts.figure_of_domain(domain) is not None

    def _edge_groups(self, component: Component, *, entered: bool) -> Iterator[Group[Node]]:
        """Yield a group of alternatives for each outgoing edge that a request to the component may need."""
        for edge in self._losses.graph.out_of(component, self._flow, entered=entered):
            providers: tuple[Node, ...] = self._losses.providers(edge, fully=self._fully)
            flow = self._flow if entered else None
            share = self._losses.needing_share(edge, flow, fully=self._fully)
            # A provider works, or the request skips the edge, or a retry succeeds.
            if providers and share:
                yield Group((*providers, *skipping(edge, share), *self._successful_retry(edge)))
            # A cached response only helps if a provider was up within its maximum age.
            cached_fallback = bridge_of(edge, fully=self._fully)
            if cached_fallback is not None and (
                expired_share := needing_share(edge, flow, Reliance(cached_fallback.others))
            ):
                origins = self._losses.with_leaders(edge, cached_fallback.others)
                cached = (CachedWithin(origin, cached_fallback.max_age) for origin in origins)
                yield Group((*cached, *skipping(edge, expired_share)))

    def _successful_retry(self, edge: Dependency) -> tuple[RetrySuccess, ...]:
        """Return the event that a retry repairs a failed call to a measured target, as a tuple of 0 or 1 items."""
        call = edge.call
        if call is None or (target := call.target) is None:
            return ()
        estimate = self._estimates.stated(target)
        # A measured share of failed requests may be outages or single failures, unless a time to repair is set.
        if estimate is None or estimate.basis != "measured" or estimate.usual == 1 or repair_of(target) is not None:
            return ()
        chance = repaired_share(call, 1 - estimate.usual)
        return (RetrySuccess(call, target, chance),) if chance else ()


def _any_of(domains: Sequence[Domain]) -> Iterator[Group[Node]]:
    """Yield one group with the domains as alternatives, or nothing if there are none."""
    if domains:
        yield Group(tuple(domains))
