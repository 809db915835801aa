"""Quorums and failure domains: a loss that takes so many members that the others cannot agree."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.cuts import SinglePoint
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.survival import election_of, is_own
from archlint.analysis.replication.counts import DATA_SECTIONS, keeps_data
from archlint.analysis.replication.members import is_quorum_queue, replicas_vote
from archlint.analysis.replication.redundancy import redundancy
from archlint.checks.laws.failures.single_points.causes import with_own_hits
from archlint.checks.laws.failures.single_points.messages import assumptions_of
from archlint.checks.laws.failures.single_points.phrases import (
    effect_of,
    evidence_of,
    stopped_flows,
    traits_of_reach,
    words_of_spending,
)
from archlint.checks.laws.failures.single_points.placement_fixes import placement_field, spread_members
from archlint.checks.laws.failures.single_points.severities import severity_of
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Component,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Rise,
    Severity,
    Topic,
    Trait,
    Unknown,
    check,
    need,
    show,
)
lazy from archlint.checks.laws.failures.host_loss import quorum_findings


def _may_need_a_quorum(component: Component) -> bool:
    if isinstance(component, Topic):
        return component.spec.min_insync_replicas is not None or is_quorum_queue(component) or replicas_vote(component)
    return keeps_data(component)


@check(
    "LAW152",
    "quorum-lost-with-a-domain",
    severity=ERROR,
    core=True,
    applies=_may_need_a_quorum,
    subsumes=("LAW121", "LAW122"),
    hides=("LAW124",),
    mentions=DATA_SECTIONS,
    harm=3,
    when=1,
    purpose="To keep quorum when one failure domain goes down",
    rises=(Rise(2, INFO, WARNING),),
    traits=(Trait.MASKED_BY_NEIGHBOURS, Trait.SPENDS_BUDGET),
)
def quorum_lost_with_a_domain(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """Losing one zone or rack breaks a cluster's quorum and takes down a flow.

    What it finds: a zone, region, rack or other failure domain whose loss leaves a datastore or broker with too few
    members for a quorum, taking down a flow that has an SLO. For a topic, the quorum is `min_insync_replicas`. For a
    RabbitMQ quorum queue or a JetStream stream, it is a majority of the replicas. An erasure-coded datastore needs over
    half of its nodes.

    A node of the pool that a cluster `runs_on` is such a domain too: three members on two nodes put two on one. That
    is a warning, or info if nothing marks the cluster as important.

    If no voters are declared, self-hosted clusters such as Kafka, JetStream and Redis Sentinel are assumed to vote on
    their own nodes: 3 of them, or 5 in a cluster of five or more. `voters`, `replication.voters` or
    `failover.controller` overrides this. It isn't assumed for managed services, or for Kafka with ZooKeeper.

    The severity rules are the same as for LAW120. This check replaces LAW121, LAW122 and LAW124, which report
    components that lose all their members.

    Why it matters: three members in two zones look redundant on a diagram. They survive a node failure, but lose quorum
    if the zone with two members fails.

    At 3 AM: a zone outage took down two of three members. The survivor is up but rejects requests. Start one of the
    lost members in another zone. If you force the survivor to continue alone, you lose every write it hadn't received.

    How to fix: spread the members across three or more failure domains, so that each holds fewer than half. If you have
    only two, add a witness in a third.

    When it is wrong: there is a witness in a third zone, but the manifest doesn't declare it.

    Sources: D. K. Gifford, "Weighted voting for replicated data", SOSP 1979; etcd, "FAQ: failure tolerance",
    https://etcd.io/docs/v3.6/faq/; Ford and others, "Availability in globally distributed storage systems", OSDI 2010.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 4, zones: [eu-1a, eu-1b], calls: [{to: ledger}]}
        datastores:
          ledger: {nodes: 3, zones: {eu-1a: 2, eu-1b: 1}, replication: {mode: quorum, factor: 3}}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 4, zones: [eu-1a, eu-1b], calls: [{to: ledger}]}
        datastores:
          ledger: {nodes: 3, zones: [eu-1a, eu-1b, eu-1c], replication: {mode: quorum, factor: 3}}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
    """
    failures = analyses.single_failures
    replicas = redundancy(component)
    if not is_own(component) or not failures.is_used(component) or not isinstance(replicas, Known):
        raise NotApplicable
    if getattr(component.host.spec, "runs_on", None):
        yield from quorum_findings(component, analyses)
    quorum = election_of(replicas.value)
    # Check only real quorums, which need several members but not all of them.
    if quorum.needs_promotion or quorum.needed < 2 or quorum.needed == quorum.copies:
        raise NotApplicable
    missing_fields: list[str] = []
    points: list[SinglePoint] = []
    other_losses: list[SinglePoint] = []
    for domain_points in (failures.zones(component), failures.regions(component), failures.domains(component)):
        if isinstance(domain_points, Unknown):
            missing_fields.extend(domain_points.fields)
            continue
        quorum_losses = [point for point in domain_points if failures.leaves_too_few(point)]
        if isinstance(component, Topic):
            points.extend(quorum_losses[:1])  # every domain holds some of its partitions, so report only one
        else:
            points.extend(quorum_losses)
        other_losses += (point for point in domain_points if point not in quorum_losses)
    for point in points:
        severity = severity_of(point)
        if severity is not None:
            # Losing a rack is a separate risk, so it mustn't cause the loss of a zone to be reported twice.
            overlapping_scopes = (point.scope, "zone", "region")
            is_alone = not any(other.scope in overlapping_scopes for other in other_losses)
            yield _quorum_finding(component, point, severity, analyses, alone=is_alone)
    if missing_fields:
        raise Unknown(*missing_fields)


def _quorum_finding(
    component: Component, point: SinglePoint, severity: Severity, analyses: Analyses, *, alone: bool
) -> Finding:
    """Return the finding that the loss of a failure domain leaves too few members for a quorum.

    With `alone`, the lost quorum explains all such outages, so this replaces other checks' findings on them.
    """
    domain = point.element
    assert isinstance(domain, Domain)
    quorum = election_of(need(component, redundancy(component)))
    name = component.label
    place = domain.quoted_label
    host = component.host  # a topic's broker, or otherwise the component itself
    members = "members" if host is component else "in-sync replicas"
    own_impact = with_own_hits(point, analyses)
    return Finding(
        at=host,
        field=placement_field(host, domain),
        severity=severity,
        key=f"{domain.kind} {domain.name}" + ("" if host is component else f" {name}"),
        message=(
            f"'{name}' needs {show(quorum.needed)} of its {show(quorum.copies)} {members} for quorum, "
            f"and losing {place} leaves too few. This {effect_of(own_impact)}{words_of_spending(own_impact)}"
        ),
        summary=f"'{name}' loses quorum if {place} fails",
        exposure=point.exposure,
        evidence=(Evidence("members", quorum.copies), Evidence("needed", quorum.needed), *evidence_of(point)),
        formula="members left < members needed; expected downtime = failures per year x recovery time",
        remedy=spread_members(host, domain),
        traits=traits_of_reach(point),
        related=(
            *(Related(other, "also loses quorum", "zones") for other in point.components if other is not component),
            *stopped_flows(own_impact),
        ),
        assumes=assumptions_of(point),
        concerns=() if alone else (component.system,),
    )
