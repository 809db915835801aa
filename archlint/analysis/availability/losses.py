"""Finds the losses that stop each component, and the requirements that follow from them and from the calls."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.availability.domains import Domain, Share, Topologies, places_known
from archlint.analysis.availability.extents import Extents
from archlint.analysis.availability.survival import (
    SURVIVES,
    Fate,
    fate_in,
    fate_of_instance,
    fate_of_total_loss,
    is_own,
    reach_of,
)
from archlint.analysis.formulas.requirements import Group, Requirements, all_of
from archlint.analysis.load.instances import greatest
from archlint.analysis.machines import is_managed
from archlint.analysis.replication.counts import least_instances
from archlint.analysis.replication.failover import provider_fails_over, spreads_itself
from archlint.analysis.replication.leaders import StoreLeader, needs_leader, replicas_serve_reads
from archlint.analysis.replication.redundancy import Redundancy, redundancy
from archlint.analysis.requests.covers import Cover, Outage, covers_of
from archlint.analysis.requests.graph import RequestGraph, shared_graph
from archlint.analysis.requests.paths import (
    Entry,
    Reliance,
    alternatives,
    answers_fully,
    full_alternatives,
    needing_share,
    passed_by,
    reliance_on,
    share_of,
)
from archlint.analysis.requests.standbys import failover_targets
from archlint.analysis.technology import behaves
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import (
    Cache,
    Component,
    Dependency,
    External,
    Flow,
    Outside,
    Service,
    System,
    Topic,
    stated,
)


class Instance(Struct, frozen=True):
    """Any one instance of a component."""

    of: Component


class Undecided(Struct, frozen=True):
    """Losses of one scope ("instance", "zone", "region", "domain") whose effect depends on fields that are missing."""

    of: Component
    scope: str
    fields: tuple[str, ...]


class Together(Struct, frozen=True):
    """A node that needs several entries: the entry at `position` in a list, and all after it."""

    position: int


type Node = Component | StoreLeader | Flow | Instance | Domain | Undecided | Together


class StaleCacheFallback(Struct, frozen=True):
    """A cached response that covers the first `max_age` seconds of an outage; after that one of `others` must work."""

    max_age: float
    others: tuple[Component, ...]


def bridge_of(edge: Dependency, *, fully: bool = False) -> StaleCacheFallback | None:
    """Return how long a cache or cached fallback replaces the edge's target, and what is needed after that.

    Returns None if nothing expires, or another fallback always answers. With `fully`, only full responses count.
    """
    if edge.hard and edge.kind != "backed_by":
        return None
    if edge.kind == "through" or edge.is_timer:
        return None
    covers = list(covers_of(edge))
    if fully:
        covers = [cover for cover in covers if cover.step is None or answers_fully(cover.step)]
    ages = [cover.lasts for cover in covers if _expires(cover)]
    if not ages:
        return None
    max_age = max(ages)
    just_after = math.nextafter(max_age, math.inf) if max_age else 1e-3  # the next number after 0 cannot be printed
    needed_after_expiry = reliance_on(edge, covers, Outage(just_after)).providers
    return StaleCacheFallback(max_age, needed_after_expiry) if needed_after_expiry else None


def _expires(cover: Cover) -> bool:
    """Return whether the cover serves cached data for a limited time. A queue's retention doesn't count."""
    return cover.lasts < math.inf and not cover.flaw and not any(isinstance(needed, Topic) for needed in cover.needs)


class _ExposedGraph(RequestGraph):
    """A request graph in which requests also need the providers of edges whose protections have ended."""

    def __init__(self, exposed: Mapping[Dependency, Reliance]) -> None:
        super().__init__()
        self._exposed = exposed

    def _next(self, component: Component, flow: Flow | None, *, entered: bool) -> list[tuple[float, Component]]:
        """Return (share of requests, component) for each component that a request needs next.

        This adds the providers of the exposed edges, whose caches or buffers have run out.
        """
        behind_exposed = [
            (needing_share(edge, flow if entered else None, self._exposed[edge]), provider)
            for edge in self.out_of(component, flow, entered=entered)
            if edge in self._exposed
            for provider in self._exposed[edge].providers
            if not isinstance(provider, Outside)
        ]
        return [*super()._next(component, flow, entered=entered), *behind_exposed]


class Losses:
    """The losses that stop each component of a run, and what the entries need, at the start of an outage."""

    def __init__(self, systems: Mapping[str, System], entries: tuple[tuple[Entry, Component], ...]) -> None:
        self.systems = systems
        self.entries = entries
        self.topologies = Topologies(systems)
        self.graph = shared_graph()
        self._shares: dict[Component, Mapping[Domain, Share]] = {}
        self._groups_by_placement: dict[tuple[int, int, int], tuple[Group[Node], ...]] = {}
        self._redundancies: dict[Component, Known[Redundancy] | Unknown] = {}
        self._groups_for_all_flows: dict[Component, list[Group[Node]]] = {}
        self._exposed: Mapping[Dependency, Reliance] = {}
        self._by_outage_length: dict[float, Losses] = {}

    @cached_property
    def bridges(self) -> dict[Dependency, StaleCacheFallback]:
        """Return the edges whose target a cached response replaces for a limited time, each with that fallback."""
        edges = (edge for component in self.components for edge in component.outgoing)
        return {edge: bridge for edge in edges if (bridge := bridge_of(edge)) is not None}

    @cached_property
    def extents(self) -> Extents:
        return Extents(self.graph, (component for _, component in self.entries))

    def after(self, seconds: float = math.inf) -> Losses:
        """Return the losses once an outage has lasted `seconds`, so that caches with that `max_age` have expired."""
        if seconds not in self._by_outage_length:
            bridges = self.bridges.items()
            expired = {edge: Reliance(bridge.others) for edge, bridge in bridges if bridge.max_age <= seconds}
            self._by_outage_length[seconds] = self.with_exposed(expired)
        return self._by_outage_length[seconds]

    def with_exposed(self, exposed: Mapping[Dependency, Reliance]) -> Losses:
        """Return a copy in which the `exposed` edges have lost their protections, and need the given providers."""
        later = Losses(self.systems, self.entries)
        later.topologies = self.topologies
        later._shares = self._shares
        later.groups = self.groups
        later.read_groups = self.read_groups
        later._exposed = exposed
        later.graph = _ExposedGraph(exposed)
        return later

    @cached_property
    def components(self) -> tuple[Component, ...]:
        return tuple(component for system in self.systems.values() for component in system.components.values())

    def shares(self, component: Component) -> Mapping[Domain, Share]:
        """Return every declared domain of the component, with the share of the component that is in it."""
        host = component.host
        if host not in self._shares:
            count = least_instances(host)
            if isinstance(host, Service) and isinstance(count, Known) and not count.value:
                count = greatest(host)  # scaled to 0 while idle: requests start instances in its places
            self._shares[host] = self.topologies.shares(host, count.value if isinstance(count, Known) else None)
        return self._shares[host]

    def redundancy(self, component: Component) -> Known[Redundancy] | Unknown:
        """Return how many replicas the component has and needs. The result is cached."""
        if component not in self._redundancies:
            self._redundancies[component] = redundancy(component)
        return self._redundancies[component]

    @cached_property
    def own(self) -> dict[Component, tuple[Node, ...]]:
        """Return, for each component, the instances, domains and undecided losses that may stop it directly."""
        return {
            component: tuple(
                node
                for group in groups
                for node in group.alternatives
                if isinstance(node, (Instance, Domain, Undecided))
            )
            for component, groups in self.groups.items()
        }

    @cached_property
    def groups(self) -> dict[Component, tuple[Group[Node], ...]]:
        """Return, for each component, one group of alternatives for each loss that stops it or may stop it."""
        return {
            component: tuple(self._losses_of(component, self.redundancy(component))) for component in self.components
        }

    @cached_property
    def read_groups(self) -> dict[Component, tuple[Group[Node], ...]]:
        """Return, for each store that serves reads without a leader, the groups of losses that stop its reads."""
        groups = {}
        for component in self.components:
            size = self.redundancy(component)
            if replicas_serve_reads(component, size) and isinstance(size, Known):
                leaderless = Known(replace(size.value, leader=False))
                groups[component] = tuple(self._losses_of(component, leaderless))
        return groups

    def _losses_of(self, component: Component, copies: Known[Redundancy] | Unknown) -> Iterator[Group[Node]]:
        """Yield one group of alternatives for each loss of an instance or domain that may stop the component."""
        # Someone else runs an external, so only its domains count, which it may share with its fallback.
        if not is_own(component):
            if isinstance(component, External):
                for domain in self.shares(component):
                    yield Group((domain,))
            return
        if spreads_itself(component):
            yield from self._losses_of_regional_service(component, copies)
            return
        fate = fate_of_instance(component, copies)
        yield from _groups_for_fate(component, Instance(component), fate, "instance")
        yield from self._domain_losses(component, copies)
        if self._has_unstated_zones(component):
            yield Group((Undecided(component, "zone", ("zones",)),))

    def _losses_of_regional_service(
        self, component: Component, copies: Known[Redundancy] | Unknown
    ) -> Iterator[Group[Node]]:
        """Yield the groups for the zones and regions that may stop a service which its provider spreads over zones."""
        is_hosted = component.host is not component  # such as a topic on its broker
        if is_hosted:
            if isinstance(copies, Known) and behaves(component, "keeps-partitions"):
                yield from self._zones_that_break_quorum(component, copies)
            return
        for domain, share in self.shares(component).items():
            if domain.kind in ("zone", "region") and share.whole:
                fate = fate_of_total_loss(component, reach_of(domain))
                yield from _groups_for_fate(component, domain, fate, domain.kind)

    def _zones_that_break_quorum(self, topic: Component, copies: Known[Redundancy]) -> Iterator[Group[Node]]:
        """Yield a group for each zone whose loss leaves too few copies of a managed topic."""
        # A provider spreads the copies of a topic only over the zones that its customer chose.
        if 1 < copies.value.needed < copies.value.copies:
            for domain, share in self.shares(topic).items():
                if (
                    domain.kind == "zone"
                    and not share.whole
                    and fate_in(topic, copies, domain, share, self.topologies).lost
                ):
                    yield Group((domain,))

    def _domain_losses(self, component: Component, size: Known[Redundancy] | Unknown) -> Sequence[Group[Node]]:
        """Return the groups for the domains whose loss may stop the component, shared between equal components."""
        if (
            isinstance(size, Unknown)
            or size.value.leader
            or isinstance(component, Cache)
            or failover_targets(component)
        ):
            return tuple(self._compute_domain_losses(component, size))
        # If nothing takes over, only the number of copies and their places matter.
        key = id(self.shares(component)), size.value.copies, size.value.needed
        if key not in self._groups_by_placement:
            self._groups_by_placement[key] = tuple(self._compute_domain_losses(component, size))
        return self._groups_by_placement[key]

    def _compute_domain_losses(self, component: Component, size: Known[Redundancy] | Unknown) -> Iterator[Group[Node]]:
        """Yield the groups for the domains whose loss may stop the component."""
        for domain, share in self.shares(component).items():
            fate = fate_in(component, size, domain, share, self.topologies)
            if fate is not SURVIVES:
                scope = domain.kind if domain.kind in ("zone", "region") else "domain"
                yield from _groups_for_fate(component, domain, fate, scope)

    @staticmethod
    def _has_unstated_zones(component: Component) -> bool:
        """Return whether the component's zones matter but aren't declared. Even a single instance runs in a zone."""
        if component.host is not component:
            return False  # a hosted component, such as a topic, is in the zones of its host
        if places_known(component):
            return False
        count = least_instances(component)
        if not isinstance(count, Known):
            return True
        return count.value == 1 or (count.value > 1 and not _has_standby_elsewhere(component))

    @cached_property
    def requirements(self) -> Requirements[Node]:
        """Return the requirements of all components and entries, for requests of any flow."""
        leaders = (StoreLeader(store) for store in self.read_groups)
        nodes: tuple[Node, ...] = (*self.components, *leaders, *(entry for entry, _ in self.entries))
        return Requirements({node: self.groups_of(node, flow=None) for node in nodes})

    def requirements_of(self, flow: Flow) -> Requirements[Node]:
        """Return the requirements of everything that one flow may use, for the requests of that flow."""
        return Requirements(self._groups_reached_from([flow], flow))

    def leaders_used_by(self, entry: Entry) -> frozenset[Component]:
        """Return the stores whose leader the entry may need, among those whose replicas serve reads without one."""
        flow = entry if isinstance(entry, Flow) else None
        reached = self._groups_reached_from([entry], flow) if self.read_groups else ()
        return frozenset(node.of for node in reached if isinstance(node, StoreLeader))

    def lacks_successor(self, store: Component) -> bool:
        """Return whether the store has a leader that none of its other nodes replaces."""
        size = self.redundancy(store)
        if not isinstance(size, Known) or not size.value.leader:
            return False
        instance_without_alternative = Group((Instance(store),))
        return instance_without_alternative in self.groups[store]

    def followed_as_one(self, entries: list[Entry]) -> Requirements[Node]:
        """Return one requirements graph for all the entries. Its root, `Together(0)`, fails if any entry does."""
        return Requirements(self._groups_reached_from(entries, flow=None) | _chain_of_entries(entries))

    def _groups_reached_from(self, entries: Iterable[Node], flow: Flow | None) -> dict[Node, list[Group[Node]]]:
        """Return the groups of each node that can be reached from the entries."""
        groups: dict[Node, list[Group[Node]]] = {}
        queue = list(entries)
        for node in queue:
            if node not in groups:
                groups[node] = self.groups_of(node, flow)
                queue.extend(other for group in groups[node] for other in group.alternatives)
        return groups

    def groups_of(self, node: Node, flow: Flow | None) -> list[Group[Node]]:
        """Return the groups of alternatives that a component or flow needs; an instance or domain needs none."""
        if isinstance(node, Flow) and node.entry is not None:
            networks: list[Group[Node]] = all_of(passed_by(node))
            return [*networks, *self.groups.get(node.entry, ()), *self._edge_groups(node.entry, node, entered=True)]
        if isinstance(node, Component):
            return self._groups_for_all_flows.get(node) or self._groups_of_component(node, flow)
        if isinstance(node, StoreLeader):
            store = node.of
            return [Group((store,)), *self.groups[store]]
        return []

    def _groups_of_component(self, component: Component, flow: Flow | None) -> list[Group[Node]]:
        """Return what the component needs to work, and cache it if it is the same for every flow."""
        # If replicas serve reads, only what stops reads counts here. Writes need the separate `StoreLeader` node.
        loss_groups = self.read_groups.get(component, self.groups.get(component, ()))
        groups = [*loss_groups, *self._edge_groups(component, flow, entered=False)]
        if self.graph.are_for_all(component):
            self._groups_for_all_flows[component] = groups
        return groups

    def _edge_groups(self, component: Component, flow: Flow | None, *, entered: bool) -> Iterator[Group[Node]]:
        """Yield a group of possible providers for each outgoing edge that the component needs."""
        for edge in self.graph.out_of(component, flow, entered=entered):
            providers = self.providers(edge)
            if providers:
                yield Group(providers)

    def providers(self, edge: Dependency, *, fully: bool = False) -> tuple[Component | StoreLeader, ...]:
        """Return the components that can serve the edge. With `fully`, only those that give a full response.

        For a store whose replicas serve reads, a write gets the leader instead of the store.
        """
        # An edge is exposed once its cache or buffer has run out, which changes what can serve it.
        if edge in self._exposed and not fully:
            return self.with_leaders(edge, self._exposed[edge].providers)
        return self.with_leaders(edge, full_alternatives(edge) if fully else alternatives(edge))

    def needing_share(self, edge: Dependency, flow: Flow | None, *, fully: bool = False) -> float:
        """Return the share of the source's requests that need a provider. It rises once cached entries expire."""
        reliance_after_expiry = self._exposed.get(edge)
        if fully and reliance_after_expiry is None:
            # `fully` counts only undegraded responses, so every request that takes the edge needs a provider.
            return share_of(edge, flow)
        return needing_share(edge, flow, reliance_after_expiry)

    def provider_components(self, edge: Dependency, *, fully: bool = False) -> tuple[Component, ...]:
        """Return the components that can serve the edge, with the store itself instead of its leader."""
        return tuple(
            provider.of if isinstance(provider, StoreLeader) else provider
            for provider in self.providers(edge, fully=fully)
        )

    def with_leaders(self, edge: Dependency, found: tuple[Component, ...]) -> tuple[Component | StoreLeader, ...]:
        """Return the providers, with a datastore's leader in its place if the edge can't use its read replicas."""
        stores_with_read_replicas = self.read_groups
        if not stores_with_read_replicas or not needs_leader(edge):
            return found
        return tuple(StoreLeader(provider) if provider in stores_with_read_replicas else provider for provider in found)

    @cached_property
    def users(self) -> dict[Domain, list[Component]]:
        """Return, for each domain, the components that its loss stops, in the order of the manifests."""
        users: dict[Domain, list[Component]] = {}
        for component, nodes in self.own.items():
            for node in nodes:
                if isinstance(node, Domain):
                    users.setdefault(node, []).append(component)
        return users

    def failover_targets(self, component: Component, domain: Domain) -> tuple[Component, ...]:
        """Return the components that take over for this component if the domain is lost."""
        groups = (group.alternatives for group in self.groups[component] if domain in group.alternatives)
        return tuple(node for nodes in groups for node in nodes if isinstance(node, Component))

    def is_stopped(self, component: Component, domain: Domain) -> bool:
        """Return whether the loss of the domain stops the component, because nothing takes over."""
        groups = [group.alternatives for group in self.groups[component] if domain in group.alternatives]
        if (domain,) in groups:
            return True
        # It has failover targets, so it only goes down if the domain takes those down too.
        for nodes in groups:
            if all(node == domain or self.requirements.critical_elements(node, [domain]) for node in nodes):
                return True
        return False


def domains_in_use(losses: Losses) -> list[Domain]:
    """Return each domain that holds a share of a component, in the order of the components."""
    return list(dict.fromkeys(domain for component in losses.components for domain in losses.shares(component)))


def _has_standby_elsewhere(store: Component) -> bool:
    """Return whether the store's provider keeps a synchronous standby in another zone, whichever that is."""
    scope = stated(store.spec, "failover.scope")
    if stated(store.spec, "replication.mode") != "sync" or scope in ("instance", "host"):
        return False
    return provider_fails_over(store) or (scope is not None and is_managed(store))


def _groups_for_fate(component: Component, element: Node, fate: Fate, scope: str) -> Iterator[Group[Node]]:
    """Yield what the component needs given its fate after the loss of `element`; nothing if it survives."""
    if fate.unknown:
        yield Group((Undecided(component, scope, fate.unknown),))
    elif fate.lost and fate.rescuers:
        # A rescuer is a failover target or controller. Each must work while the element is down.
        yield from (Group((element, rescuer)) for rescuer in fate.rescuers)
    elif fate.lost:
        yield Group((element,))


def _chain_of_entries(entries: list[Entry]) -> dict[Node, list[Group[Node]]]:
    """Return the groups that make `Together(0)` need all the entries."""
    # A chain of pairs is used, because the time grows with the number of groups of one node.
    groups: dict[Node, list[Group[Node]]] = {}
    for position, entry in enumerate(entries):
        rest = [Together(position + 1)] if position + 1 < len(entries) else []
        groups[Together(position)] = all_of([entry, *rest])
    return groups
