"""Finds the single failures that a protection hides only for a while, or only if an unset field is favourable.

Cached responses expire and buffers fill up. So the single points of failure are computed again, without the protections
that run out before recovery.
"""

from __future__ import annotations

import heapq
import math
from collections.abc import Callable, Container, Iterable, Iterator, Mapping
from functools import cached_property
from itertools import count

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.availability.cuts import SingleFailures, SinglePoint, is_wide
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.downtime import Budget, unmeasured_recovery, with_stated_recovery
from archlint.analysis.availability.losses import Instance
from archlint.analysis.availability.survival import reach_of
from archlint.analysis.protections.model import Shortfall
from archlint.analysis.protections.single_points import NO_FULL_ANSWER, RUNS_NOTHING, UNMEASURED_RECOVERY, ZONES_ARE_OFF
from archlint.analysis.replication.leaders import StoreLeader
from archlint.analysis.replication.redundancy import shortfall_of_nodes
from archlint.analysis.requests.covers import (
    Cover,
    MissingCoverField,
    Outage,
    cover_of_bypass,
    cover_of_takeover,
    covers_of,
    runs_nothing,
    shortfall_of,
)
from archlint.analysis.requests.paths import Reliance, answers_fully, providers, reliance_on, with_callers
from archlint.analysis.settings.switches import disabled_zone_redundancy
from archlint.manifest.units import format_duration, format_quantity
from archlint.system.elements import Component, Dependency, Element, Outside, Publish, Send, Topic, given


class ExpiredProtection(Struct, frozen=True):
    """A loss that stops flows `after` so many seconds. The recovery of its `point` is the rest of the outage."""

    point: SinglePoint
    after: float
    shortfall: Shortfall | None


class ExpiringProtections:
    """Compares how long each protection lasts with how long each single failure lasts."""

    def __init__(self, failures: SingleFailures, time_to_fill: Callable[[Send, Topic], float | None]) -> None:
        """Prepare the analysis.

        `time_to_fill` gives the seconds in which a publish fills its buffer, or a call the queue of its fallback.
        """
        self._failures = failures
        self._time_to_fill = time_to_fill
        self._by_outage: dict[tuple[float, bool], SingleFailures] = {}

    def of_instance(self, component: Component) -> ExpiredProtection | None:
        """Return what the loss of one instance stops because a protection ends before the recovery, or None."""
        point = self._late_instance(component)
        return None if point is None else self._lapse(point)

    def _late_instance(self, component: Component) -> SinglePoint | None:
        """Return the instance as a single point of failure at the end of its outage, or None if it isn't one."""
        if component not in self._earliest_expiry or Instance(component) not in self._failures.losses.own[component]:
            return None
        recovery = self._failures.failure_of(component).recovery
        if self._earliest_expiry[component] >= recovery:
            return None
        point = self._at_end_of_outage(recovery, of_domain=False).instance(component)
        return point if isinstance(point, SinglePoint) else None

    def of_failover(self, store: Component, seconds: float) -> ExpiredProtection | None:
        """Return the outage that results if a protection expires during a failover lasting `seconds`, or None."""
        if self._earliest_expiry.get(store, math.inf) >= seconds:
            return None
        later = self._at_end_of_outage(seconds, of_domain=False)
        hits = later.hits(store)
        if not hits or not later.needs_leader(store):
            return None
        failure = replace(self._failures.failures.of_instance_with_successor(store), recovery=seconds)
        return self._lapse(SinglePoint(Instance(store), store, (store,), "replicas", hits, failure))

    def of_domains(self, component: Component) -> Iterator[ExpiredProtection]:
        """Yield the zone, host and rack failures that take down flows by outlasting a protection.

        The component is the one to change first. A domain that has a finding at another component is left out.
        """
        if component not in self._earliest_expiry:
            return
        for domain in self._failures.losses.own[component]:
            if not isinstance(domain, Domain) or is_wide(domain):
                continue
            failure = self._failures.failures.of_domain(domain)
            if failure is None:
                continue
            reported_at = self._reported_at.get((domain, component.system), component)
            if reported_at is not component:
                continue
            recovery = with_stated_recovery(failure, [component], domain.kind).recovery
            if self._earliest_expiry[component] < recovery:
                points = self._at_end_of_outage(recovery, of_domain=True).points_at(component)
                yield from (self._lapse(point) for point in points if point.element == domain)

    def of_full_answers(self, component: Component) -> ExpiredProtection | None:
        """Return the flows with a `full_answers` target that are degraded when one instance is lost, or None."""
        failures = self._without_reduced_answers
        point = None if failures is None or not failures.hits(component) else failures.instance(component)
        return self._of_reduced_answers(point) if isinstance(point, SinglePoint) else None

    def of_full_answers_in_domains(self, component: Component) -> Iterator[ExpiredProtection]:
        """Yield the zone, host and rack failures that degrade flows with a `full_answers` target.

        A domain that has a finding at another component is left out.
        """
        failures = self._without_reduced_answers
        if failures is None:
            return
        for point in failures.points_at(component):
            domain = point.element
            if not isinstance(domain, Domain) or is_wide(domain):
                continue
            place = self._reported_at.get((domain, component.system), component)
            if place is component and (lapse := self._of_reduced_answers(point)):
                yield lapse

    def _of_reduced_answers(self, point: SinglePoint) -> ExpiredProtection | None:
        """Narrow the loss to the flows with a `full_answers` target that it degrades but doesn't take down."""
        stopped = {hit.flow for lost in point.components for hit in self._failures.hits(lost)}
        degraded_hits = []
        for hit in point.hits:
            if hit.flow is None or hit.flow in stopped:
                continue
            if budget := Budget.of_full_answers(hit.flow):
                degraded_hits.append(replace(hit, budget=budget))
        if not degraded_hits:
            return None
        point = replace(point, hits=tuple(degraded_hits))
        target = format_quantity(given(point.worst.budget).availability, "fraction")
        shortfall = NO_FULL_ANSWER.shortfall(flow=given(point.worst.flow).name, share=target)
        return ExpiredProtection(point, after=0.0, shortfall=shortfall)

    @cached_property
    def _without_reduced_answers(self) -> SingleFailures | None:
        """Return the analysis in which a degraded response is a failure, or None if no flow sets `full_answers`."""
        flows = (flow for system in self._failures.systems.values() for flow in system.flows.values())
        if not any(map(Budget.of_full_answers, flows)):
            return None
        exposed: dict[Dependency, Reliance] = {}
        for edge, covers in self._covers.items():
            full = [cover for cover in covers if cover.step is None or answers_fully(cover.step)]
            if len(full) < len(covers):
                exposed[edge] = reliance_on(edge, full, Outage())
        return self._failures.with_exposed(exposed)

    def in_doubt(self, component: Component) -> tuple[list[SinglePoint], list[MissingCoverField]]:
        """Return the single points of failure that only incompletely declared protections hide, and what to set."""
        if not self._missing_fields:
            return [], []
        losses = self._failures.losses.own[component]
        has_local_loss = any(
            isinstance(lost, Instance) or (isinstance(lost, Domain) and not is_wide(lost)) for lost in losses
        )
        if not has_local_loss:
            return [], []
        missing = [field for edge in _edges_above(component) for field in self._missing_fields.get(edge, ())]
        if not missing:
            return [], []
        certain = {point.element for point in self._failures.points_at(component)}
        doubtful = [point for point in self._undecided.points_at(component) if point.element not in certain]
        return doubtful, missing

    def shortfall_at(self, point: SinglePoint) -> Shortfall | None:
        """Return why a measurement, spare node, failover or fallback doesn't remove this single point of failure.

        Only the start of the outage is checked. Returns None if no such protection is declared.
        """
        failure = point.failure
        is_measured = failure is not None and failure.summed and isinstance(point.element, Instance)
        if failure and is_measured:
            # A declared recovery that exceeds a year's measured downtime can't be part of the measurement.
            recovery = unmeasured_recovery(point.place, failure.recovery)
            if recovery:
                return UNMEASURED_RECOVERY.shortfall(recovery=format_duration(recovery))
        if point.scope == "zone" and (switch := disabled_zone_redundancy(point.place)):
            return ZONES_ARE_OFF.shortfall(setting=switch.statement)
        return shortfall_of_nodes(point.place) or self._shortfall(point, self._failures, seconds=0.0)

    def _lapse(self, point: SinglePoint) -> ExpiredProtection:
        """Split the point's outage into the time that protections cover and the rest."""
        failure = given(point.failure)
        later = self._at_end_of_outage(failure.recovery, of_domain=isinstance(point.element, Domain))
        covered_seconds = self._protected_seconds(point, later, failure.recovery)
        uncovered = replace(failure, recovery=failure.recovery - covered_seconds)
        return ExpiredProtection(
            replace(point, failure=uncovered), covered_seconds, self._shortfall(point, later, failure.recovery)
        )

    def _protected_seconds(self, point: SinglePoint, later: SingleFailures, recovery: float) -> float:
        """Return the seconds until no protection is left on some path from the worst hit's entry to the loss."""
        # Dijkstra's algorithm towards the callers. A path is protected for as long as its longest-lasting protection.
        order = count()
        queue = [(0.0, next(order), component) for component in point.components]
        seen: set[Component] = set()
        while queue:
            seconds, _, component = heapq.heappop(queue)
            if component is point.worst.entry:
                return seconds
            if component not in seen:
                for edge in component.incoming:
                    if later.losses.providers(edge):
                        ends = (end for end in self._expiry_times.get(edge, ()) if end < recovery)
                        heapq.heappush(queue, (max([seconds, *ends]), next(order), edge.source))
            seen.add(component)
        return 0.0  # the lost component is upstream of the entry

    def _shortfall(self, point: SinglePoint, failures: SingleFailures, seconds: float) -> Shortfall | None:
        """Return the first reason why a failover or an upstream protection fails in an outage of `seconds`, or None."""

        def stops(component: Component) -> bool:
            requirements = failures.losses.requirements
            nodes = (node for node in (component, StoreLeader(component)) if node in requirements)
            return any(requirements.critical_elements(node, [point.element]) for node in nodes)

        size_of_loss = reach_of(point.element) if isinstance(point.element, Domain) else 0  # 0 is a single instance
        outage = Outage(seconds, size_of_loss, point.quoted_label, stops)
        shortfall = shortfall_of(cover_of_takeover(point.place), outage)
        if isinstance(shortfall, Shortfall):
            return shortfall
        return self._shortfall_of_callers(point, failures, outage, stops)

    def _shortfall_of_callers(
        self, point: SinglePoint, failures: SingleFailures, outage: Outage, is_stopped: Callable[[Component], bool]
    ) -> Shortfall | None:
        """Return why the nearest protected edge upstream of the loss fails despite its protections, or None."""
        protected = [lost for lost in point.components if lost in self._protected]
        for edge in _edges_above(*protected):
            if edge not in self._covers:
                continue
            if not failures.hits(edge.source):
                continue  # no flow stops with this caller
            verdicts = [shortfall_of(cover, outage) for cover in self._covers[edge]]
            shortfalls = [verdict for verdict in verdicts if isinstance(verdict, Shortfall)]
            all_fall_short = len(shortfalls) == len(verdicts)
            if all_fall_short and is_stopped(edge.targets[0]):
                return shortfalls[0]
        return None

    @cached_property
    def _covers(self) -> dict[Dependency, tuple[Cover, ...]]:
        """Return the declared protections of each request edge that has any."""
        edges = (edge for component in self._failures.losses.components for edge in component.outgoing)
        return {edge: covers for edge in edges if not edge.is_timer and (covers := self._covers_of(edge))}

    def _covers_of(self, edge: Dependency) -> tuple[Cover, ...]:
        """Return the edge's protections: a publisher's buffer, or its alternative targets and fallbacks."""
        item = edge.item
        if isinstance(item, Publish):
            if not item.is_buffered or edge.hard or item.is_relayed:
                return ()
            return (self._cover_of_buffer(item),)
        # A required edge without a fallback or cached entries can only switch to another target.
        if edge.hard and edge.kind != "backed_by" and not getattr(item, "fallbacks", None):
            return _other_targets(edge)
        covers = [self._until_full(cover, item) for cover in covers_of(edge)]
        # The edge is simply optional, so there is nothing that could run out.
        if not covers and not edge.hard:
            return ()
        return (*_other_targets(edge), *covers)

    def _until_full(self, cover: Cover, user: Element) -> Cover:
        """Return the cover, shortened to the time that the call takes to fill its fallback queue, if it has one."""
        queue = next((needed for needed in cover.needs if isinstance(needed, Topic)), None)
        if queue is None or not isinstance(user, Send):
            return cover
        seconds = self._time_to_fill(user, queue)
        return cover if seconds is None else replace(cover, lasts=min(cover.lasts, seconds))

    def _cover_of_buffer(self, publish: Publish) -> Cover:
        name = f"the buffer in '{publish.publisher.label}'"
        seconds = None if publish.topic is None else self._time_to_fill(publish, publish.topic)
        return (
            Cover(name, missing=MissingCoverField(publish, "buffer")) if seconds is None else Cover(name, lasts=seconds)
        )

    @cached_property
    def _expiry_times(self) -> dict[Dependency, list[float]]:
        """Return, for each edge that has some, the seconds after which its protections end."""
        times = ((edge, [cover.lasts for cover in covers]) for edge, covers in self._covers.items())
        return {edge: seconds for edge, seconds in times if min(seconds) < math.inf}

    @cached_property
    def _missing_fields(self) -> dict[Dependency, list[MissingCoverField]]:
        """Return the unset fields of each edge's protections, for the edges that have any."""
        fields = ((edge, [cover.missing for cover in covers if cover.missing]) for edge, covers in self._covers.items())
        return {edge: missing for edge, missing in fields if missing}

    @cached_property
    def _reported_at(self) -> Mapping[object, Component]:
        """Return where each loss that stops flows at once is reported, by what is lost and by system."""
        points = self._failures.points
        return {(lost, point.place.system): point.place for point in points for lost in (point.element, *point.others)}

    @cached_property
    def _earliest_expiry(self) -> dict[Component, float]:
        """Map each component behind a time-limited protection to the seconds until the first one expires."""
        ends = {edge: min(times) for edge, times in self._expiry_times.items()}
        below = _first_edge_above(sorted(ends, key=ends.__getitem__))
        return {component: ends[edge] for component, edge in below.items()}

    @cached_property
    def _protected(self) -> Container[Component]:
        """Return the components downstream of a protected edge, to skip searching for the protections of others."""
        return _first_edge_above(self._covers)

    def _at_end_of_outage(self, recovery: float, *, of_domain: bool) -> SingleFailures:
        """Return the single-failure analysis without the protections that expire within `recovery` seconds."""
        if (recovery, of_domain) not in self._by_outage:
            ended = (edge for edge, times in self._expiry_times.items() if min(times) < recovery)
            exposed = {edge: reliance_on(edge, self._covers[edge], Outage(recovery)) for edge in ended}
            # A lost instance only hides the finding for its domain if it outlasts the protections too.
            has_instance_loss = self._outlasts_its_protections if of_domain else None
            later = self._failures.with_exposed(exposed, has_instance_loss)
            self._by_outage[recovery, of_domain] = later
        return self._by_outage[recovery, of_domain]

    def _outlasts_its_protections(self, component: Component) -> bool:
        """Return whether the loss of one instance stops flows before it has recovered, and is not minor."""
        lapse = self.of_instance(component)
        at_once = self._failures.instance(component)
        after_expiry = None if lapse is None else lapse.point
        return any(isinstance(point, SinglePoint) and not point.is_minor for point in (at_once, after_expiry))

    @cached_property
    def _undecided(self) -> SingleFailures:
        """Return the single-failure analysis, assuming that incompletely declared protections don't help."""
        exposed: dict[Dependency, Reliance] = {}
        for edge in self._missing_fields:
            decided = [cover for cover in self._covers[edge] if cover.missing is None]
            exposed[edge] = reliance_on(edge, decided, Outage())
        return self._failures.with_exposed(exposed)


def _other_targets(edge: Dependency) -> tuple[Cover, ...]:
    """Return the protections against losing the edge's first target: each further `any_of` target.

    If that target is a cache with a declared bypass that can't work, add the bypass so that a finding can say why.
    """
    bypass = cover_of_bypass(edge, edge.targets[0])
    others = [_cover_of_alternative(target) for target in edge.targets[1:]]
    return (*others, bypass) if bypass is not None and bypass.flaw else tuple(others)


def _cover_of_alternative(target: Component) -> Cover:
    name = f"the alternative '{target.label}'"
    return Cover(name, (target,), flaw=RUNS_NOTHING.shortfall(name=name) if runs_nothing(target) else None)


def _first_edge_above(edges: Iterable[Dependency]) -> dict[Component, Dependency]:
    """Map each component downstream of the edges to the first edge that reaches it."""
    first: dict[Component, Dependency] = {}
    for edge in edges:
        below = list(providers(edge, edge.fallbacks))
        for component in below:
            if component not in first and not isinstance(component, Outside):
                first[component] = edge
                below += (needed for onward in component.outgoing for needed in providers(onward, onward.fallbacks))
    return first


def _edges_above(*components: Component) -> Iterable[Dependency]:
    """Return the edges that lead to the components, directly or indirectly, nearest first."""
    return (edge for caller in with_callers(components) for edge in caller.incoming)
