"""Audits linked systems, and reports the findings in the team's own and those that it causes or suffers elsewhere."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from archlint.engine.configuration.settings import SettingsOf
from archlint.engine.findings.between_systems import link_towards, subject_of
from archlint.engine.findings.places import place_of_field
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.linting import check_linked
from archlint.engine.registry.registry import Registry
from archlint.engine.request import Request
from archlint.engine.running.worse import is_worse
from archlint.engine.suppression.admission import admit_all
from archlint.engine.suppression.marking import with_findings
from archlint.engine.teams.moving import is_their_own_matter, moved, with_other_teams
from archlint.engine.teams.own_suppressions import OwnAcceptances, ways_between
from archlint.engine.trials import LinkedManifests, link_files
from archlint.manifest.loading import Loaded, load
from archlint.plugin import WARNING
from archlint.system.elements import Element

_SAME_EXPOSURE = 1.001
"""Sums in another order differ in their last digits."""


def audit_own_systems(
    report: Report, linked: LinkedManifests, request: Request, settings_of: SettingsOf, registry: Registry
) -> Report:
    """Return the report with only the findings that concern the team's systems, each at a line in its own files."""
    workspace = linked.workspace
    own_files = {file.document.name for file in linked.files if not file.document.is_other}
    other_files = {copy.name for copy in request.others.copies}
    findings = [finding for finding in report.findings if finding.file not in other_files]
    findings = [with_other_teams(finding, workspace, own_files) if finding.harm else finding for finding in findings]

    acceptances = OwnAcceptances(linked, report.findings)
    their_risks = [
        finding for finding in report.unsuppressed if finding.file in other_files and _is_shared_risk(finding)
    ]
    reached = list(_reached_by_own(their_risks, linked))
    # A provider may accept a risk in its callers' systems, although none of its own requests lead there.
    unreached = (finding for finding in their_risks if all(finding is not other for other, _ in reached))
    for finding, element in _accepted_for_users(unreached, linked, acceptances):
        findings.append(_moved_to_link(finding, element, linked, own_files, acceptances))

    # Of the risks that our requests reach, report those that we cause, add to or suffer from.
    if reached:
        without_us = _findings_without_own_systems(linked, request, settings_of, registry)
        for finding, link in reached:
            if _concerns_own(finding, without_us.get(finding.fingerprint), own_files):
                findings.append(_moved_to_link(finding, link, linked, own_files, acceptances))
    return with_findings(report, findings)


def _findings_without_own_systems(
    linked: LinkedManifests, request: Request, settings_of: SettingsOf, registry: Registry
) -> dict[str, ReportedFinding]:
    """Check the other teams' systems without ours, and return their findings by fingerprint."""
    others = link_files(list(_without_own(linked)), request, linked.analyses.knowledge)
    report = check_linked(others, request, settings_of, registry, admit_all)[0]
    return {finding.fingerprint: finding for finding in (*report.subsumed, *report.findings)}


def _is_shared_risk(finding: ReportedFinding) -> bool:
    return finding.severity >= WARNING and not is_their_own_matter(finding)


def _reached_by_own(
    findings: Iterable[ReportedFinding], linked: LinkedManifests
) -> Iterator[tuple[ReportedFinding, Element]]:
    """Yield each finding that one of the team's calls, publishes or flows leads to, with that link."""
    own_systems = {name for name, system in linked.workspace.systems.items() if not system.is_other}
    for finding in findings:
        subject = subject_of(finding, linked.workspace)
        link = link_towards(subject, own_systems) if subject else None
        if link_or_flow := link or _stopped_flow(finding, linked):
            yield finding, link_or_flow


def _stopped_flow(finding: ReportedFinding, linked: LinkedManifests) -> Element | None:
    """Return one of the team's flows that an outage finding names. The finding may be at a third system's call."""
    is_outage = bool(finding.lost)
    # An outage finding names a flow by a related place: the flow's first line, or that of its SLO.
    lines = {(related.file, related.place.line) for related in finding.related} if is_outage else set()
    for system in linked.analyses.own_systems:
        for flow in system.flows.values():
            places = (place_of_field(flow, field) for field in ("", "slo.availability"))
            if any((system.document.name, place.line) in lines for place in places):
                return flow
    return None


def _without_own(linked: LinkedManifests) -> Iterator[Loaded]:
    """Yield the other teams' manifests, and an empty placeholder for ours.

    The placeholder keeps the names in findings the same, because they depend on whether a run has several systems.
    """
    yield from (file for file in linked.files if file.document.is_other)
    yield load(b"archlint: 1\nsystem: {name: 0.own}\n", linked.files[0].document.name)


def _concerns_own(finding: ReportedFinding, alone: ReportedFinding | None, own_files: set[str]) -> bool:
    """Return whether the team's systems cause, worsen or suffer from the finding.

    `alone` is the same finding in a run without those systems, if it has one.
    """
    # Nobody has accepted our share of another team's risk, so any increase counts.
    if alone is None or is_worse(finding, alone, tolerance=_SAME_EXPOSURE, even_if_milder=True, unknown_exposure=0):
        return True
    return any(related.file in own_files for related in finding.related)


def _moved_to_link(
    finding: ReportedFinding, link: Element, linked: LinkedManifests, own_files: set[str], acceptances: OwnAcceptances
) -> ReportedFinding:
    """Return the finding moved to the team's `link`, and suppressed if that system has an ignore or waiver for it."""
    suppression = acceptances.of(finding, link.system)
    finding = moved(finding, link.system.document.name, place_of_field(link, ""), linked.workspace, own_files)
    return replace(finding, suppressed=suppression)


def _accepted_for_users(
    findings: Iterable[ReportedFinding], linked: LinkedManifests, acceptances: OwnAcceptances
) -> Iterator[tuple[ReportedFinding, Element]]:
    """Yield each finding in another system that the team has accepted, with the team's element behind it."""
    for finding in findings:
        for system in linked.analyses.own_systems:
            if acceptances.of(finding, system):
                connections = ways_between(system, subject_of(finding, linked.workspace))
                yield finding, connections[0] if connections else system
