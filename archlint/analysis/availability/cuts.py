"""Finds single losses that stop a flow with an SLO: its cut sets of order one.

What can be lost is an instance of a component, or a failure domain. A component needs its instances (if losing one
stops it), the domains whose loss alone stops it, and one alternative of each hard edge. A failover target is an
alternative too.
In a draft, where no flow of a system has an SLO, every service that nothing calls is an entry. These are entries
too, if no other entry needs them: a critical component, the entry of a flow without an SLO, and a store that may
be needed.
A domain is reported for each system in which it stops something, so systems that only run in the same zone do not
change each other's findings.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Set
from functools import cached_property
from operator import attrgetter
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.availability.domains import HOST, SOFTWARE, WIDE, Domain
from archlint.analysis.availability.downtime import Budget, Failure, Failures, share_of_one_node, with_stated_recovery
from archlint.analysis.availability.losses import Instance, Losses, Node, Together, Undecided
from archlint.analysis.availability.measurements import has_too_few_requests
from archlint.analysis.availability.survival import holds_too_many_voters, is_own
from archlint.analysis.formulas.requirements import Requirements
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.replication.elections import assumed_voters
from archlint.analysis.replication.leaders import StoreLeader
from archlint.analysis.replication.recovery import recovery_time
from archlint.analysis.requests.graph import Reached, RequestGraph, reach
from archlint.analysis.requests.paths import Entry, Reliance, alternatives, entries_of_draft, passed_by
from archlint.analysis.requests.slo_scope import SloScope, fronts_of, has_default_slo_throughout, is_best_effort
from archlint.analysis.technology import behaves
from archlint.analysis.values import Known, Unknown
from archlint.common.phrases import listed_names
from archlint.common.records import compare_without
from archlint.manifest.field_paths import key_route
from archlint.system.elements import Cache, Component, Datastore, Dependency, External, Flow, System, given, stated
lazy from archlint.analysis.availability.cycles import Cycle, dependency_cycles
lazy from archlint.knowledge.catalogue import Catalogue

type Cause = Literal["replicas", "alternatives", "rescuer"]

NEGLIGIBLE = 0.01
"""The share of an error budget below which a loss is only information."""

FEW = 0.1
"""The share of requests below which a loss weighs less than one that stops them all."""

ONE_BY_ONE = 50_000
SMALL = 100
"""An entry is followed alone if its extent has size <= SMALL, or size x entries <= ONE_BY_ONE.

Other entries with the same SLO are followed together, and only the one with the widest path is named. So large
workspaces take linear time.
"""


class Hit(Struct, frozen=True):
    """A flow that a loss stops, and the share of its requests that need what is lost. `flow` is None in a draft."""

    entry: Component
    flow: Flow | None
    share: float
    budget: Budget | None


@compare_without("_worst")
class SinglePoint(Struct, frozen=True):
    """An instance or a domain whose loss alone stops flows.

    `components` are those that this loss stops and no smaller loss does, in the order of the manifest.
    `cause` is "replicas" if too many of their instances are in the domain; "alternatives" if they are fallbacks for
    each other and are lost together; "rescuer" if their failover target is lost too.
    `place` is the component to change first. `failure` is None if no failure rate is known.
    `others` are domains of the same kind. Only the one with the leader matters, and it is unknown which that is.
    `bystanders` are lost with a host too, but no flow is known to need them.
    `critical`: something other than the SLO of a flow shows that the loss matters.
    `planned`: a lost component declares an `rto` for this kind of domain.
    `best_effort`: only requests of that tier need what is lost.
    """

    element: Instance | Domain
    place: Component
    components: tuple[Component, ...]
    cause: Cause
    hits: tuple[Hit, ...]
    failure: Failure | None
    others: tuple[Domain, ...] = ()
    bystanders: tuple[Component, ...] = ()
    critical: bool = False
    planned: bool = False
    best_effort: bool = False
    _worst: Hit | None = None

    def __post_init__(self) -> None:
        # Checks ask for it many times, and a loss may stop a thousand flows.
        object.__setattr__(self, "_worst", max(self.hits, key=self.spent_of, default=None))

    @property
    def label(self) -> str:
        """Return the name of what is lost."""
        if isinstance(self.element, Instance):
            return self.element.of.label
        names = [domain.name for domain in (self.element, *self.others)]
        if len(names) == 1:
            return self.element.label
        return f"the {self.element.kind} of the leader ({' or '.join(names)})"

    @property
    def quoted_label(self) -> str:
        """Return the name of what is lost, for a sentence."""
        if isinstance(self.element, Instance):
            return f"'{self.element.of.label}'"
        if not self.others:
            return self.element.quoted_label
        names = listed_names([domain.name for domain in (self.element, *self.others)], "or")
        return f"the leader's {self.element.noun} ({names})"

    @property
    def draft(self) -> bool:
        """Return whether none of the entries that the loss takes down is a flow with an SLO."""
        return all(hit.flow is None for hit in self.hits)

    @property
    def scope(self) -> str:
        """Return the kind of loss: "instance", "zone", "region", or "domain".

        "domain" is for all other domains, and for any domain that also takes down a failover target.
        """
        if isinstance(self.element, Instance):
            return "instance"
        takes_down_failover_target = self.cause == "rescuer"
        if self.element.kind in ("zone", "region") and not takes_down_failover_target:
            return self.element.kind
        return "domain"

    @property
    def worst(self) -> Hit:
        """Return the hit that uses the largest share of its flow's error budget."""
        return given(self._worst)

    @property
    def exposure(self) -> float | None:
        """Return the share of the error budget that the worst hit uses; None without a budget or a failure rate."""
        worst = self.worst
        return None if worst.budget is None or self.failure is None else self.spent_of(worst)

    @property
    def is_over_budget(self) -> bool:
        """Return whether the worst hit exceeds its error budget. Using exactly all of it still meets the SLO."""
        return exceeds(self.exposure or 0.0, 1.0)

    @property
    def is_minor(self) -> bool:
        """Return whether the declared recovery is quick, or the loss costs little error budget and no data."""
        if self.failure is None or self.exposure is None:
            return False
        declares_quick_recovery = self.failure.shown
        return declares_quick_recovery or (self._costs_little and not self._loses_needed_records)

    @property
    def matters_only_for_data(self) -> bool:
        """Return whether the loss would be minor, except that it destroys the only copy of some data."""
        return self.exposure is not None and self._loses_needed_records and self._costs_little

    @property
    def _is_of_store(self) -> bool:
        return isinstance(self.element, Instance) and isinstance(self.place, Datastore)

    @property
    def _costs_little(self) -> bool:
        """Return whether no flow loses much of its error budget."""
        # A lax SLO does not excuse the only node of a store that many requests need.
        if self._is_of_store and any(hit.share >= FEW for hit in self.hits):
            return False
        for hit in self.hits:
            # If many requests fail, the limit shrinks with their share, so the loss counts like a full outage.
            budget_share_limit = NEGLIGIBLE if hit.share < FEW else NEGLIGIBLE * hit.share
            is_negligible = self.spent_of(hit) < budget_share_limit
            if not is_negligible:
                return False
        return True

    @property
    def _loses_needed_records(self) -> bool:
        """Return whether the lost instance holds primary data that any request of a flow with an SLO needs."""
        has_objective = any(hit.budget is not None for hit in self.hits)
        return self._is_of_store and has_objective and not behaves(self.place, "holds-derived-data")

    def spent_of(self, hit: Hit) -> float:
        """Return the share of the hit flow's error budget that this loss uses; -1 without a budget or a rate."""
        if hit.budget is not None and self.failure:
            return hit.budget.spent(self.failure, hit.share)
        return -1.0


type _DomainInSystem = tuple[Domain, System]


class _DomainLoss(Struct, frozen=True):
    """What a domain stops through one system. `elsewhere`: alternatives in other systems that are lost with it."""

    hits: list[Hit]
    elsewhere: set[Component]


class _Solution(Struct, frozen=True):
    """The hits of each node and domain whose loss stops an entry, and all components that any entry uses."""

    hits: dict[Node, list[Hit]]
    domains: dict[_DomainInSystem, _DomainLoss]
    used: dict[Component, None]


class SingleFailures:
    """The single losses that stop each flow with an SLO: its cut sets of order one."""

    def __init__(self, systems: Mapping[str, System], promises: SloScope, knowledge: Catalogue) -> None:
        self._knowledge = knowledge
        self._has_instance_loss: Callable[[Component], bool] | None = None
        self.systems = systems
        self.promises = promises
        self.losses = Losses(systems, _entries(systems, promises))
        self._budgets: dict[Flow, Budget | None] = {}
        self.failures = Failures(knowledge, self.losses.topologies)

    def is_used(self, component: Component) -> bool:
        """Return whether any flow (in a draft: any entry) uses the component, also as an alternative."""
        return component in self._used_components

    def needs_leader(self, component: Component) -> bool:
        """Return whether requests need the store's leader: it serves all of them, or losing it stops a flow."""
        serves_reads_without_leader = component in self.losses.read_groups
        if not serves_reads_without_leader:
            return True
        return StoreLeader(component) in self._hits

    def instance(self, component: Component) -> SinglePoint | Unknown | None:
        """Return what the loss of one instance stops; None if nothing, Unknown if a missing field decides."""
        point = self._points[Instance(component)] if component in self._single_instance_components else None
        return point or self._missing_fields(component, "instance")

    def failure_of(self, component: Component) -> Failure:
        """Return how often the loss of one instance stops the component, and for how long."""
        return with_stated_recovery(self.failures.of_instance(component), [component], "instance")

    def points_at(self, component: Component) -> tuple[SinglePoint, ...]:
        """Return the single points for which the component is the one to change first: an instance, then domains."""
        instance = self._points.get(Instance(component))
        return (*([instance] if instance else []), *self._domain_points.get(component, ()))

    def with_exposed(
        self, exposed: Mapping[Dependency, Reliance], has_instance_loss: Callable[[Component], bool] | None = None
    ) -> SingleFailures:
        """Return this analysis for later in an outage, when the caches or buffers on the `exposed` edges have run out.

        `has_instance_loss` tells for which components a lost instance still matters by then. By default it does for
        all.
        """
        later = SingleFailures(self.systems, self.promises, self._knowledge)
        later.losses = self.losses.with_exposed(exposed)
        later._has_instance_loss = has_instance_loss
        return later

    def zones(self, component: Component) -> tuple[SinglePoint, ...] | Unknown:
        """Return the zones whose loss stops flows, and for which this component is the one to change first."""
        return self._domain_points_in_scope(component, "zone")

    def regions(self, component: Component) -> tuple[SinglePoint, ...] | Unknown:
        """Return the regions whose loss stops flows, and for which this component is the one to change first."""
        return self._domain_points_in_scope(component, "region")

    def domains(self, component: Component) -> tuple[SinglePoint, ...] | Unknown:
        """Return the other domains whose loss stops flows, and for which this component is the one to change first.

        This includes zones and regions that also take down a failover target.
        """
        return self._domain_points_in_scope(component, "domain")

    @cached_property
    def cycles(self) -> tuple[Cycle, ...]:
        """Return the cycles of run-time dependencies, one for each group of components that reach each other."""
        return tuple(dependency_cycles(self.systems))

    @property
    def elements(self) -> tuple[Instance | Domain, ...]:
        """Return every instance and domain whose loss stops something, even if a smaller loss does the same."""
        return tuple(node for node in self._hits if isinstance(node, Instance | Domain))

    @property
    def points(self) -> tuple[SinglePoint, ...]:
        """Return the single points of failure that no smaller, equally bad loss explains: instances, then domains."""
        return tuple(self._points.values())

    def hits(self, component: Component) -> tuple[Hit, ...]:
        """Return the flows that stop when the component stops."""
        return tuple(self._hits.get(component, ()))

    @cached_property
    def regions_with_data(self) -> Mapping[Flow | None, tuple[Domain, ...]]:
        """Return, for each flow, the regions of the datastores without which the flow stops."""
        by_flow: dict[Flow | None, dict[Domain, None]] = {}
        for component in self._used_components:
            if isinstance(component, Datastore):
                regions = [domain for domain in self.losses.shares(component) if domain.kind == "region"]
                for hit in self._hits.get(component, ()):
                    by_flow.setdefault(hit.flow, {}).update(dict.fromkeys(regions))
        return {flow: tuple(regions) for flow, regions in by_flow.items()}

    def has_domains(self, component: Component) -> bool:
        """Return whether a domain's loss is reported at the component, or it is in a domain such as a host or rack."""
        kinds = (domain.kind for domain in self.losses.shares(component))
        return component in self._domain_points or any(kind not in ("zone", "region") for kind in kinds)

    def leaves_too_few(self, point: SinglePoint) -> bool:
        """Return whether each component that the domain takes down keeps some members, but loses its quorum."""
        domain = point.element
        if not isinstance(domain, Domain) or point.cause != "replicas":
            return False
        for component in point.components:
            redundancy = self.losses.redundancy(component)
            share = self.losses.shares(component).get(domain)
            if not isinstance(redundancy, Known) or share is None or share.whole:
                return False
            if redundancy.value.needs_promotion and not holds_too_many_voters(redundancy.value, share):
                return False  # it is down for lack of a failover, not of a quorum
        return True

    def _domain_points_in_scope(self, component: Component, scope: str) -> tuple[SinglePoint, ...] | Unknown:
        """Return the component's single points of failure of this scope, or Unknown if a missing field decides."""
        points = tuple(point for point in self._domain_points.get(component, ()) if point.scope == scope)
        return points or self._missing_fields(component, scope) or ()

    def _missing_fields(self, component: Component, scope: str) -> Unknown | None:
        """Return the missing fields that decide whether a loss of this scope stops a flow, or None."""
        fields: list[str] = []
        for node in self.losses.own[component]:
            if isinstance(node, Undecided) and node.scope == scope and node in self._hits:
                fields += node.fields
        return Unknown(*fields) if fields else None

    @cached_property
    def _solution(self) -> _Solution:
        """Return which failures take down which entries, by following each entry's dependencies."""
        solution = _Solution({}, {}, {})
        followed_together = list[tuple[Entry, Component]]()
        losses = self.losses
        for entry, component in losses.entries:
            extent = losses.extents.of(entry)
            if is_followed_with_others(extent.size, extent.entries):
                followed_together.append((entry, component))
                continue
            flow = entry if isinstance(entry, Flow) else None
            has_flow_specific_calls = extent.restricted
            requirements = losses.requirements_of(flow) if flow and has_flow_specific_calls else losses.requirements
            self._add_hits(requirements, entry, reach(_entrances(component, flow), losses.graph), solution)
        for batch in _group_by_error_budget(followed_together, self.promises):
            self._add_hits_of_batch(batch, solution)
        return solution

    def _add_hits_of_batch(self, batch: list[tuple[Entry, Component]], solution: _Solution) -> None:
        """Record the failures that take down any entry of the batch. One search for all keeps large workspaces fast."""
        sources: list[tuple[Component, Flow | None]] = []
        for entry, component in batch:
            flow = entry if isinstance(entry, Flow) else None
            sources += _entrances(component, flow)
        requirements = self.losses.followed_as_one([entry for entry, _ in batch])
        whole_batch = Together(0)  # a virtual entry that needs all the others
        self._add_hits(requirements, whole_batch, reach(sources, self.losses.graph), solution)

    def _add_hits(
        self, requirements: Requirements[Node], entry: Node, reach: Mapping[Component, Reached], solution: _Solution
    ) -> None:
        """Record in `solution` each component, instance or domain whose failure alone takes down the entry."""
        stopped_by_loss = self._stopped_by_loss(reach)
        # The component at which requests enter is always critical.
        critical: dict[Node, None] = {
            component: None for component, reached in reach.items() if reached.entry is component
        }
        critical.update(dict.fromkeys(requirements.critical_elements(entry, [*reach, *stopped_by_loss])))
        hits = {
            component: Hit(reached.entry, reached.flow, reached.share, self._error_budget(reached.flow))
            for component, reached in reach.items()
        }
        for node in critical:
            hit = hits[node] if isinstance(node, Component) else _widest_hit(stopped_by_loss[node], hits)
            solution.hits.setdefault(node, []).append(hit)
            if not isinstance(node, Domain):
                continue
            # A domain is reported once for each system in which it stops something.
            all_stopped = stopped_by_loss[node]
            for system, stopped_in_system in self._stopped_by_system(node, all_stopped, critical).items():
                loss = solution.domains.setdefault((node, system), _DomainLoss(hits=[], elsewhere=set()))
                loss.hits.append(hit if stopped_in_system is all_stopped else _widest_hit(stopped_in_system, hits))
                loss.elsewhere.update(stopped for stopped in stopped_in_system if stopped.system is not system)
        solution.used.update(dict.fromkeys(reach))

    def _stopped_by_loss(self, components: Iterable[Component]) -> dict[Node, list[Component]]:
        """Map each possible failure to the given components that it takes down, in manifest order."""
        by_loss: dict[Node, list[Component]] = {}
        positions = self._manifest_position
        known_components = positions.keys() & components
        for component in sorted(known_components, key=positions.__getitem__):
            # If replicas keep serving reads, losing the leader is a separate failure.
            leader_nodes = (StoreLeader(component),) if component in self.losses.read_groups else ()
            for node in (*leader_nodes, *self.losses.own[component]):
                by_loss.setdefault(node, []).append(component)
        return by_loss

    def _stopped_by_system(
        self, domain: Domain, components: list[Component], critical: Container[Node]
    ) -> dict[System, list[Component]]:
        """Return, by system, the needed components that the domain stops.

        Alternatives that are lost together stay together.
        """
        # The components are in manifest order, so this means that all are in one system.
        if components[0].system is components[-1].system:
            return {components[0].system: components}
        by_system: dict[System, list[Component]] = {}
        for component in components:
            if component in critical and self.losses.is_stopped(component, domain):
                by_system.setdefault(component.system, []).append(component)
        if by_system:
            return by_system
        # None is critical alone, so they are alternatives for each other.
        return {_alternative_to_move(components).system: components}

    def _error_budget(self, flow: Flow | None) -> Budget | None:
        if flow is not None and flow not in self._budgets:
            self._budgets[flow] = Budget.of(self.promises.objective(flow))
        return None if flow is None else self._budgets[flow]

    @cached_property
    def _stopped_by_domain(self) -> dict[_DomainInSystem, list[Component]]:
        """Return the components that each domain stops in each system, in the order of the manifests."""
        by_domain: dict[_DomainInSystem, list[Component]] = {}
        for component, nodes in self.losses.own.items():
            for node in nodes:
                if isinstance(node, Domain):
                    by_domain.setdefault((node, component.system), []).append(component)
        return by_domain

    @property
    def _places(self) -> list[_DomainInSystem]:
        """Return the pairs of domain and system whose loss stops an entry."""
        return [place for place in self._stopped_by_domain if place in self._solution.domains]

    @cached_property
    def _manifest_position(self) -> dict[Component, int]:
        """Return the position of each component in the order of the manifests."""
        return {component: position for position, component in enumerate(self.losses.components)}

    @property
    def _hits(self) -> dict[Node, list[Hit]]:
        """Return, for each node, the flows that its loss stops."""
        return self._solution.hits

    @property
    def _used_components(self) -> dict[Component, None]:
        return self._solution.used

    @cached_property
    def _single_instance_components(self) -> set[Component]:
        """Return the components for which the loss of one instance stops an entry."""
        singles = {node.of for node in self._hits if isinstance(node, Instance)}
        if self._has_instance_loss is not None:
            singles = set(filter(self._has_instance_loss, singles))
        by_host: dict[_DomainInSystem, list[Component]] = {}
        for component in singles:
            for domain, share in self.losses.shares(component).items():
                if domain.kind == HOST and share.whole and (domain, component.system) in self._solution.domains:
                    by_host.setdefault((domain, component.system), []).append(component)
        # Components that share one host are lost together. The host is one loss, and explains theirs.
        on_shared_hosts = [guests for host, guests in by_host.items() if len(self._stopped_by_domain[host]) > 1]
        return singles.difference(*on_shared_hosts)

    @cached_property
    def _points(self) -> dict[Instance | _DomainInSystem, SinglePoint]:
        """Return the single points of failure to report, by instance or by pair of domain and system."""
        points: dict[Instance | _DomainInSystem, SinglePoint] = {}
        for component in self.losses.components:
            if component in self._single_instance_components:
                points[Instance(component)] = self._instance_point(component)
        # Domains that only matter because they may hold the same leader are merged into the first one's point.
        first_leader_domain: dict[tuple[str, tuple[Component, ...]], _DomainInSystem] = {}
        for place in self._places:
            domain, _system = place
            first = place
            point = self._domain_point(place)
            if point is None:
                continue
            if all(self._may_hold_leader(component, domain) for component in point.components):
                first = first_leader_domain.setdefault((domain.kind, point.components), place)
            if first is place:
                points[place] = point
            else:
                points[first] = replace(points[first], others=(*points[first].others, domain))
        return points | dict(self._costlier_than_explained(points))

    def _instance_point(self, component: Component) -> SinglePoint:
        """Return the single point of failure for the loss of one of the component's instances."""
        instance = Instance(component)
        failure = self.failure_of(component)
        # One node of a sharded store serves only some requests, but an overall availability is about all of them.
        is_overall_availability = failure.summed
        share = 1.0 if is_overall_availability else share_of_one_node(component)
        hits = tuple(self._hits[instance])
        if share < 1:
            hits = tuple(replace(hit, share=hit.share * share) for hit in hits)
        return SinglePoint(
            instance,
            place=component,
            components=(component,),
            cause="replicas",
            hits=hits,
            failure=failure,
            critical=self.promises.matters(component),
            best_effort=self.promises.is_best_effort(component),
        )

    def _may_hold_leader(self, component: Component, domain: Domain) -> bool:
        """Return whether the domain matters only because the leader may be in it, as no `primary` is set."""
        redundancy = self.losses.redundancy(component)
        share = self.losses.shares(component).get(domain)
        if not isinstance(redundancy, Known) or not redundancy.value.needs_promotion or share is None or share.whole:
            return False
        return stated(component.spec, "primary") is None

    def _costlier_than_explained(
        self, points: Mapping[Instance | _DomainInSystem, SinglePoint]
    ) -> Iterator[tuple[_DomainInSystem, SinglePoint]]:
        """Yield the domain failures that `points` omits, although they are more severe than what it reports.

        For example, a zone is omitted if losing one instance already stops its components. It is added here if its loss
        is severe and that of the instance isn't.
        """
        handled = set(points)
        for listed in points.values():
            handled.update((domain, listed.place.system) for domain in listed.others)
        all_points = list(points.values())
        # One pass for each meaning of "severe", the stricter one first.
        for is_severe in (_exceeds_as_stated, is_major):
            reported = {component for point in all_points if is_severe(point) for component in point.components}
            for place in self._places:
                if place in handled:
                    continue
                point = self._domain_point(place, already_reported=reported)
                if point is not None and is_severe(point) and point.exposure is not None:
                    handled.add(place)
                    reported.update(point.components)
                    all_points.append(point)
                    yield place, point

    def _domain_point(
        self, domain_in_system: _DomainInSystem, already_reported: Set[Component] | None = None
    ) -> SinglePoint | None:
        """Return the single point of failure of a domain in one system, or None if smaller losses explain all it stops.

        With `already_reported`, return None if the domain stops only those components.
        """
        losses = self.losses
        domain, _system = domain_in_system
        loss = self._solution.domains[domain_in_system]
        members = sorted(
            (*self._stopped_by_domain[domain_in_system], *loss.elsewhere), key=self._manifest_position.__getitem__
        )
        down = [member for member in members if member in self._used_components and losses.is_stopped(member, domain)]
        required, affected = self._required_and_unexplained(down, domain, already_reported)
        affected = self._without_assumed_quorums(affected, domain)
        # Leave out a hosted component, such as a topic, if its host is listed.
        listed = set(affected)
        affected = [member for member in affected if member.host is member or member.host not in listed]
        if not affected:
            return None
        cause: Cause = "replicas" if required else "alternatives"
        if any(losses.failover_targets(member, domain) for member in affected):
            # The domain also takes down a failover target. List the components that have one first.
            cause = "rescuer"
            affected.sort(key=lambda member: not losses.failover_targets(member, domain))

        place = _alternative_to_move(affected) if cause == "alternatives" else affected[0]
        bystanders: tuple[Component, ...] = ()
        if domain.kind == HOST and cause == "replicas":  # everything on the host fails alike, so prefer an entry
            place = min(affected, key=lambda member: (not member.entered_by, member.label))
            on_host = (member for member in members if member not in listed and member.host is member)
            bystanders = tuple(member for member in on_host if losses.is_stopped(member, domain))

        hits = tuple(loss.hits)
        failure = self.failures.of_domain(domain)
        if cause == "replicas" and required == down:
            hits = self._limit_hits_to_stopped(required, hits)
        failure = failure and with_stated_recovery(failure, affected, domain.kind)
        planned = is_wide(domain) and any(recovery_time(member, domain.kind) for member in down)
        return SinglePoint(
            domain,
            place,
            tuple(affected),
            cause,
            hits,
            failure,
            bystanders=bystanders,
            critical=any(map(self.promises.matters, affected)),
            planned=planned,
            best_effort=all(map(self.promises.is_best_effort, affected)),
        )

    def _required_and_unexplained(
        self, down: list[Component], domain: Domain, already_reported: Set[Component] | None
    ) -> tuple[list[Component], list[Component]]:
        """Return which components that go `down` with the domain stop a flow on their own, and which to report.

        The first list is empty if those to report are alternatives for each other, which only matter together.
        """
        required = [member for member in down if member in self._hits]
        if already_reported is not None:
            unreported = [
                member
                for member in required
                if is_own(member) and member not in already_reported and member.host not in already_reported
            ]
            return required, unreported
        if not required or self._are_needed_only_by_own_objectives(required, down):
            return [], down
        unexplained = [member for member in required if not self._is_stopped_by_smaller_loss(member, domain)]
        if unexplained:
            return required, unexplained
        # Smaller failures explain all required components, but the domain may still take down a set of alternatives.
        return [], self._needed_together([member for member in down if member not in required])

    def _without_assumed_quorums(self, lost: list[Component], domain: Domain) -> list[Component]:
        """Return `lost` without each broker whose voters are only assumed, if one of its topics is listed anyway.

        A broker that is wholly in the domain stays, because it fails whichever nodes vote.
        """
        brokers = {topic.host for topic in lost if topic.host is not topic and assumed_voters(topic.host)}
        return [
            component for component in lost if component not in brokers or self.losses.shares(component)[domain].whole
        ]

    def _are_needed_only_by_own_objectives(self, stopped: list[Component], lost: list[Component]) -> bool:
        """Return whether each `stopped` component is critical only for the requests that enter at it.

        Each must also be one of a caller's alternatives, all of which are `lost`.
        """
        stops_only_itself = all(hit.entry is component for component in stopped for hit in self._hits[component])
        return stops_only_itself and set(stopped) <= set(self._needed_together(lost))

    def _needed_together(self, lost: list[Component]) -> list[Component]:
        """Return the lost components that leave a required dependency with no working alternative."""
        lost_set = set(lost)
        needed: set[Component] = set()
        for component in lost:
            for edge in component.incoming:
                if edge.source not in self._hits:
                    continue
                providers = alternatives(edge)
                if lost_set.issuperset(providers):
                    needed.update(providers)
        return [component for component in lost if component in needed]

    def first_to_move(self, point: SinglePoint) -> Component:
        """Return the component that the advice should move out of the failure domain first.

        If the loss exceeds an error budget, that is a component which the worst-hit flow needs. Otherwise it is
        `point.place`. The finding always stays there, because baselines and waivers identify it by that component.
        """
        if point.cause != "replicas" or not point.hits:
            return point.place
        worst_budget_share = point.spent_of(point.worst)
        if worst_budget_share <= 1:
            return point.place
        worst_flows = {hit.flow for hit in point.hits if point.spent_of(hit) == worst_budget_share}
        for component in point.components:
            if any(hit.flow in worst_flows for hit in self._hits.get(component, ())):
                return component
        return point.place

    def _limit_hits_to_stopped(self, stopped: list[Component], hits: tuple[Hit, ...]) -> tuple[Hit, ...]:
        """Return the hits with their shares limited to the requests that need a stopped component."""
        # A component that fails over out of the domain stops no requests.
        shares: dict[Component | Flow, float] = {}
        for component in stopped:
            for hit in self._hits[component]:
                entry = hit.flow or hit.entry
                shares[entry] = max(hit.share, shares.get(entry, 0.0))
        return tuple(replace(hit, share=min(hit.share, shares.get(hit.flow or hit.entry, 1.0))) for hit in hits)

    def _is_stopped_by_smaller_loss(self, component: Component, domain: Domain) -> bool:
        """Return whether the loss of an instance, or of a zone inside the domain, already stops the component."""
        if isinstance(component, External):
            # Losing a provider that has only this external is the same as losing the external.
            is_own_provider = domain.kind == "provider" and len(self._stopped_by_domain[domain, component.system]) == 1
            # A measured availability already includes the outages of its domains.
            is_measured = stated(component.spec, "measured.availability") is not None
            return is_own_provider or (is_measured and not has_too_few_requests(component))
        if (
            not is_own(component)
            or component in self._single_instance_components
            or component.host in self._single_instance_components
        ):
            return True
        if domain.kind == "zone" or self.losses.failover_targets(component, domain):
            return False
        if not is_wide(domain) and stated(component.spec, key_route("domains", domain.kind)) is not None:
            return False  # a host or rack is a separate risk, even if the team accepts running in one zone
        zones = (node for node in self.losses.own[component] if isinstance(node, Domain) and node.kind == "zone")
        return any((zone, component.system) in self._solution.domains for zone in zones)

    @cached_property
    def _domain_points(self) -> dict[Component, tuple[SinglePoint, ...]]:
        """Return the domains that are single points of failure, by the component to change first."""
        by_component: dict[Component, list[SinglePoint]] = {}
        for point in self._points.values():
            if isinstance(point.element, Domain):
                by_component.setdefault(point.place, []).append(point)
        return {place: tuple(points) for place, points in by_component.items()}


def _widest_hit(components: list[Component], hits: Mapping[Component, Hit]) -> Hit:
    """Return the hit of the flow that reaches one of the components with the largest share; the first on a tie."""
    if len(components) == 1:
        return hits[components[0]]
    return max(map(hits.__getitem__, components), key=attrgetter("share"))


def is_followed_with_others(size: int, entries: int) -> bool:
    """Return whether it is too slow to analyse each entry point separately.

    `size` is the number of components that an entry point reaches, and `entries` is how many share them.
    """
    return size > SMALL and size * entries > ONE_BY_ONE


def _entries(systems: Mapping[str, System], slo_scope: SloScope) -> tuple[tuple[Entry, Component], ...]:
    """Return each entry with its first component: flows with an SLO, or in a draft all that nothing calls."""
    entries: dict[Entry, Component] = {flow: flow.entry for flow in slo_scope.of_availability if flow.entry is not None}
    systems_with_objective = {flow.system for flow in slo_scope.of_availability}
    for system in systems.values():
        if system not in systems_with_objective:
            entries.update({component: component for component in entries_of_draft(system)})
    # These only become entries if no earlier entry depends on them.
    candidates = _further_entry_candidates(systems, slo_scope, systems_with_objective)
    needed = set(entries.values())
    if not needed.issuperset(candidates):
        needed.update(_used_by(list(entries), slo_scope.graph))
    for component in candidates:
        if component not in needed:
            entries[component] = component
            needed.update(slo_scope.graph.needed_by([component], with_alternatives=True, besides=needed))
    return tuple(entries.items())


def _further_entry_candidates(
    systems: Mapping[str, System], slo_scope: SloScope, systems_with_objective: Container[System]
) -> list[Component]:
    """Return the components whose failure matters even if no flow with an SLO needs them.

    In order: critical components, entries of other flows, stores that may be needed, and unavoidable proxies.
    """
    candidates = [*slo_scope.critical]
    for system in systems.values():
        if system in systems_with_objective:
            candidates += _entries_without_objective(system, slo_scope)
    for system in systems.values():
        candidates += filter(slo_scope.may_be_needed, system.components.values())
    for system in systems.values():
        candidates += fronts_of(system)
    return candidates


def _used_by(entries: list[Entry], graph: RequestGraph) -> set[Component]:
    """Return what the entries need and its alternatives, except stores that a cache fully stands in for."""
    used = set(graph.needed_by(entries, with_alternatives=True))
    covered_by_cache = set()
    for component in used:
        if not isinstance(component, Cache):
            continue
        for edge in component.outgoing:
            if edge.kind == "backed_by" and not alternatives(edge):
                covered_by_cache.add(edge.targets[0])
    if not covered_by_cache:
        return used
    not_otherwise_needed = covered_by_cache.difference(graph.needed_by(entries))
    return used - not_otherwise_needed


def _entries_without_objective(system: System, slo_scope: SloScope) -> Iterator[Component]:
    """Yield the components that would be entries if the system declared no SLO."""
    only_services_have_slo = not any(map(slo_scope.objective, system.flows.values()))
    if only_services_have_slo or has_default_slo_throughout(system):
        yield from entries_of_draft(system)
    for flow in system.flows.values():
        if flow.entry is not None and flow.spec.slo is None and not (slo_scope.objective(flow) or is_best_effort(flow)):
            yield flow.entry


def _entrances(component: Component, flow: Flow | None) -> list[tuple[Component, Flow | None]]:
    """Return the entry and the networks before it, each with the flow. Requests need all of them."""
    return [(component, flow), *((network, flow) for network in (passed_by(flow) if flow is not None else ()))]


def _exceeds_as_stated(point: SinglePoint) -> bool:
    """Return whether the loss exceeds an error budget by declared values, and not by defaults."""
    if point.failure is None:
        return False
    has_stated_availability = point.failure.summed
    return (has_stated_availability or point.failure.has_stated_recovery) and point.is_over_budget


def is_major(point: SinglePoint) -> bool:
    """Return whether a failure exceeds an error budget, or is neither minor nor in a commonly shared domain."""
    is_commonly_shared = isinstance(point.element, Domain) and (
        is_wide(point.element) or point.element.kind in SOFTWARE
    )
    return point.is_over_budget or not (point.is_minor or is_commonly_shared)


def is_wide(domain: Domain) -> bool:
    """Return whether a domain of this kind usually holds whole systems."""
    return domain.kind in WIDE


def _group_by_error_budget(
    entries: Iterable[tuple[Entry, Component]], slo_scope: SloScope
) -> Iterator[list[tuple[Entry, Component]]]:
    """Yield the entries in groups with the same error budget, because a loss costs these the same."""
    groups: dict[Budget | None, list[tuple[Entry, Component]]] = {}
    for entry, component in entries:
        budget = Budget.of(slo_scope.objective(entry)) if isinstance(entry, Flow) else None
        groups.setdefault(budget, []).append((entry, component))
    yield from groups.values()


def _alternative_to_move(components: list[Component]) -> Component:
    """Return the component that is a fallback or failover target, or else the last one."""
    for component in components:
        for edge in component.incoming:
            if edge.fallback is component or edge.kind in ("failover_to", "failover_controller"):
                return component
    return components[-1]
