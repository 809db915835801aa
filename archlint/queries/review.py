"""Collects all answers about a run, for a team that reviews an architecture."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.losses import Instance, Undecided, domains_in_use
from archlint.analysis.cascades.cascade import Loss
from archlint.analysis.cascades.stopping import SharedFate
from archlint.checks.laws.failures.providers import is_sole_provider
from archlint.engine.findings.priority import is_single_point
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.request import Request
from archlint.queries.cost import Cost, cost, with_full_resources
from archlint.queries.graph import Graph, graph, part_of, with_finding_counts, with_usage_of_limits
from archlint.queries.headroom import MAX_MULTIPLE, Headroom, headroom
from archlint.queries.impact import Impact, impact_and_states
from archlint.queries.obligations.answer import ObligationRow, rows
from archlint.queries.obligations.claims import obligations
from archlint.queries.ranking import RankedSet, Ranking, entries, ranking
from archlint.queries.slo import Objectives, objectives
from archlint.queries.trials import OverrideTrials
from archlint.system.elements import Component, Topic, stated
lazy from archlint.manifest.models.waivers import WaiverSpec

WORST = 30

WORK = 62_500
"""The most component visits for the outages of related systems. In large ones, only the worst outages are computed."""


class Outage(Struct, frozen=True):
    """One failure, and what becomes of each component that it touches."""

    name: str
    kind: str
    impact: Impact
    states: Mapping[str, str]


class Review(Struct, frozen=True):
    """All analysis results for the HTML report. `owners` and `tiers` are by component label, where they are set."""

    report: Report
    graph: Graph
    owners: Mapping[str, str]
    tiers: Mapping[str, str]
    objectives: Objectives
    headroom: Headroom
    ranking: Ranking
    outages: tuple[Outage, ...]
    obligations: tuple[ObligationRow, ...]
    flow_owners: Mapping[str, str]
    cost: Cost
    waivers: tuple[WaiverSpec, ...]
    ranked_flows: frozenset[str]
    """The flows that the ranking covers. If flows are declared, this excludes services with their own SLO."""
    redundant: frozenset[str]
    """The components that no single failure is known to take down."""
    undecided: frozenset[str]
    """The components for which missing fields decide whether they survive the loss of an instance."""

    @property
    def single_points(self) -> list[RankedSet]:
        """Return the single points of failure, worst first: the ranked single failures without redundant components."""
        return [loss for loss in self.ranking.singles if loss.lost[0] not in self.redundant]

    @property
    def names(self) -> frozenset[str]:
        """Return the names of components and flows, whose case sentences must not change."""
        flows = (flow.flow for flow in self.objectives.flows)
        return frozenset((*(part.name for part in self.graph.parts), *flows))

    @property
    def worst_loss(self) -> tuple[RankedSet, Outage] | None:
        """Return the single failure that `impact` ranks first with its outage, or None if none stops a flow."""
        outages = {outage.name: outage for outage in self.outages}
        for loss in self.ranking.singles:
            (label,) = loss.lost
            if label in outages:
                return loss, outages[label]
        return None

    def part_of(self, finding: ReportedFinding) -> str:
        """Return the name of the graph part that a finding is about."""
        return part_of(finding, {part.name for part in self.graph.parts})

    def team_of(self, finding: ReportedFinding) -> str:
        """Return the team that acts on a finding: the owner, or for a provider's service its first caller, or ""."""
        return self.owners.get(self.part_of(finding), "")


def review(analyses: Analyses, report: Report, request: Request) -> Review:
    """Return all answers about a run for the HTML page. `report` must come from the same request."""
    ranked = ranking(analyses)
    components = [
        component
        for system in analyses.systems.values()
        for component in system.components.values()
        if not isinstance(component, Topic)
    ]
    teams = {part.label: analyses.ownership.on_call(part) for part in components}
    tiers = {part.label: stated(part.spec, "tier") for part in components}
    trials = OverrideTrials(request, analyses)
    limits = headroom(analyses, request, MAX_MULTIPLE)
    return Review(
        report=report,
        graph=with_usage_of_limits(with_finding_counts(graph(analyses), report), limits),
        owners={name: team for name, team in teams.items() if team is not None},
        tiers={name: str(tier) for name, tier in tiers.items() if tier is not None},
        objectives=objectives(analyses),
        headroom=limits,
        ranking=ranked,
        outages=tuple(_outages(analyses, components, ranked, trials)),
        obligations=tuple(rows(obligations(analyses), analyses.today)),
        flow_owners=dict(_flow_owners(analyses)),
        cost=with_full_resources(cost(analyses), analyses, limits),
        ranked_flows=frozenset(entry.label for entry in entries(analyses) if not entry.system.is_other),
        redundant=_redundant_components(analyses, report),
        undecided=_undecided_components(analyses),
        waivers=tuple(waiver for system in analyses.own_systems for waiver in system.manifest.waivers or ()),
    )


def _redundant_components(analyses: Analyses, report: Report) -> frozenset[str]:
    """Return the labels of the components that neither a finding nor their placement shows to be a single point."""
    findings = (named for finding in report.findings for named in (finding, *finding.repeats))
    single_points = {label for finding in findings if is_single_point(finding) for label in finding.lost}
    losses = analyses.single_failures.losses
    fates = SharedFate(analyses.outages)
    for component in losses.components:
        # A component needs one alternative from each group, so it can't survive losing a group's only one.
        fatal_losses = (group.alternatives[0] for group in losses.groups[component] if len(group.alternatives) == 1)
        if is_sole_provider(component) or any(_is_ranked_under(component, lost, fates) for lost in fatal_losses):
            single_points.update((component.label, component.host.label))
    return frozenset(component.label for component in losses.components) - single_points


def _is_ranked_under(component: Component, lost: object, fates: SharedFate) -> bool:
    """Return whether a loss counts as the component's own: an instance, or a domain that holds nothing else."""
    if isinstance(lost, Instance):
        return True
    return isinstance(lost, Domain) and fates.of(lost) is component.host


def _undecided_components(analyses: Analyses) -> frozenset[str]:
    """Return the labels of the components for which unset fields decide whether they survive losing an instance."""
    losses = (lost for of_component in analyses.single_failures.losses.own.values() for lost in of_component)
    return frozenset(lost.of.host.label for lost in losses if isinstance(lost, Undecided) and lost.scope == "instance")


def _flow_owners(analyses: Analyses) -> Iterator[tuple[str, str]]:
    """Yield the label of each flow with the team that owns it or its entry."""
    for system in analyses.systems.values():
        for flow in system.flows.values():
            if flow.entry is not None and (team := analyses.ownership.on_call_for_flow(flow)) is not None:
                yield flow.label, team


def _outages(
    analyses: Analyses, components: list[Component], ranked: Ranking, trials: OverrideTrials
) -> Iterator[Outage]:
    """Yield the simulated outage of each failure domain, of the worst single instances, and of the components."""
    for domain in _domains(analyses, ranked):
        yield Outage(domain.label, domain.kind, *impact_and_states(analyses, Loss(domains=frozenset({domain})), trials))
    by_label = {component.label: component for component in components}
    for loss in ranked.singles[:WORST]:
        if (owner := by_label.get(loss.instance_of)) is not None:
            yield Outage(loss.lost[0], "instance", *impact_and_states(analyses, Loss(instances=((owner, 1),)), trials))
    yield from _component_outages(analyses, components, ranked, trials)


def _component_outages(
    analyses: Analyses, components: list[Component], ranked: Ranking, trials: OverrideTrials
) -> Iterator[Outage]:
    """Yield the outage of each component, the worst first, until its group of related systems has used up `WORK`."""
    group_sizes = Counter(analyses.among_related(part.system) for part in components)
    visits = Counter[Analyses]()
    ranks = ranked.single_ranks
    can_fail = (component for component in components if component.kind != "client")
    for component in sorted(can_fail, key=lambda part: ranks.get(part.label, len(ranks))):
        related = analyses.among_related(component.system)
        # One simulation visits every component of the group.
        visits[related] += group_sizes[related]
        if visits[related] <= WORK:
            impact, states = impact_and_states(related, Loss((component,)), trials)
            yield Outage(component.label, component.kind, impact, states)


def _domains(analyses: Analyses, ranked: Ranking) -> list[Domain]:
    """Return the zones and regions in use, and the other domains that are among the worst failures."""
    domains = domains_in_use(analyses.single_failures.losses)
    worst_labels = {loss.lost[0] for loss in ranked.sets[:WORST] if len(loss.lost) == 1}
    zones = []
    other_domains = []
    for domain in domains:
        if domain.kind == "zone":
            zones.append(domain)
        elif domain.kind == "region" or domain.label in worst_labels:
            other_domains.append(domain)
    zones.sort(key=lambda zone: zone.name)
    other_domains.sort(key=lambda domain: domain.label)
    return zones + other_domains
