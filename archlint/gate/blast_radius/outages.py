"""Finds the flows that a single point of failure takes down, and decides whether that downtime is significant."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property

from msgspec.structs import replace

from archlint.analysis.availability.cuts import Hit, SinglePoint, is_followed_with_others, is_major
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.downtime import Budget
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.requests.objectives import BEYOND_ONE_PROVIDER
from archlint.analysis.requests.slo_scope import SloScope
from archlint.plugin import Trait
from archlint.system.elements import Component, External, Flow, Topic, stated
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.engine.findings.results import ReportedFinding


def flows_with_own_hits(analyses: Analyses) -> Iterator[Flow]:
    """Yield the flows that the availability analysis examines one by one.

    In a large workspace it groups the others, and one entry of `SinglePoint.hits` represents a whole group.
    """
    extents = analyses.single_failures.losses.extents
    for flow in analyses.promises.flows:
        extent = extents.of(flow)
        if not is_followed_with_others(extent.size, extent.entries):
            yield flow


class ReportedOutage:
    """The loss of an instance or a failure domain, as a finding reports it at `component`."""

    def __init__(self, finding: ReportedFinding, component: Component, analyses: Analyses) -> None:
        self._component = component
        self._analyses = analyses
        if Trait.FAILURE_DOMAIN in finding.traits:
            self.points = _domain_points(finding, component, analyses)
        else:
            self.points = _instance_points(component, analyses)
        self.lost = {component}.union(*((*point.components, *point.bystanders) for point in self.points))

    @property
    def hit_flows(self) -> list[Flow]:
        return [hit.flow for point in self.points for hit in point.hits if hit.flow is not None]

    @property
    def domain_kinds(self) -> set[str]:
        return {point.element.kind for point in self.points if isinstance(point.element, Domain)}

    def is_significant_for(self, flow: Flow) -> bool:
        """Return whether the outage uses a significant share of the flow's error budget.

        For a flow without an SLO, return whether anything else, such as a critical tier, makes it important.
        """
        objective = SloScope.objective(flow)
        if objective is None:
            return flow.entry is not None and self._analyses.promises.matters(flow.entry)
        budget = Budget.of(objective)
        if isinstance(self._component, External) and not self.points:
            # Most systems rely on some single provider, so only a very strict SLO rules that out.
            return budget is not None and not exceeds(BEYOND_ONE_PROVIDER, budget.availability)
        # A hit is an estimate of downtime. A flow without its own uses those of the flows with the same error budget.
        hits = self._hits_by_flow_or_budget.get(flow) or self._hits_by_flow_or_budget.get(budget)
        if hits is None:
            return True  # without a downtime estimate, nothing shows that the outage fits the budget
        return any(_is_significant(replace(point, hits=(hit,))) for point, hit in hits)

    def breaks_later_work_of(self, flow: Flow) -> bool:
        """Return whether work that the flow has queued is lost, or misses the flow's completion target."""
        objective = SloScope.objective(flow)
        if isinstance(self._component, Topic):
            # Losing a topic loses its messages, which matters to any flow with an SLO. Other outages only delay work.
            return objective is not None
        deadline = stated(objective, "completion")
        return isinstance(deadline, float) and self._longest_recovery_seconds > deadline

    @cached_property
    def _longest_recovery_seconds(self) -> float:
        failures = [point.failure for point in self.points if point.failure]
        failures = failures or [self._analyses.single_failures.failure_of(self._component)]
        return max(failure.recovery for failure in failures)

    @cached_property
    def _hits_by_flow_or_budget(self) -> dict[Flow | Budget | None, list[tuple[SinglePoint, Hit]]]:
        """Return the hits by flow. For the flows that have no hit of their own, they are also listed by budget."""
        hits: dict[Flow | Budget | None, list[tuple[SinglePoint, Hit]]] = {}
        for point in self.points:
            for hit in point.hits:
                for key in (hit.flow, hit.budget):
                    hits.setdefault(key, []).append((point, hit))
        return hits


def _is_significant(point: SinglePoint) -> bool:
    # Depending on one region, provider or image is normal, unless a fallback was meant to survive its loss.
    if is_major(point):
        return True
    loses_fallback_too = point.cause != "replicas"
    return loses_fallback_too and not point.is_minor


def _instance_points(component: Component, analyses: Analyses) -> list[SinglePoint]:
    """Return the outages that losing one instance causes, immediately or once a fallback runs out."""
    expiring_fallbacks = filter(
        None, (analyses.lapses.of_instance(component), analyses.lapses.of_full_answers(component))
    )
    points = (*analyses.single_failures.points_at(component), *(fallback.point for fallback in expiring_fallbacks))
    return [point for point in points if not isinstance(point.element, Domain)]


def _domain_points(finding: ReportedFinding, component: Component, analyses: Analyses) -> list[SinglePoint]:
    """Return the outages that losing the finding's zone, region or host causes, at once or after a fallback ends."""
    expiring_fallbacks = (
        *analyses.lapses.of_domains(component),
        *analyses.lapses.of_full_answers_in_domains(component),
    )
    points = (*analyses.single_failures.points_at(component), *(fallback.point for fallback in expiring_fallbacks))
    return [point for point in points if isinstance(point.element, Domain) and point.element.label in finding.lost]
