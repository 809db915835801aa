"""Collects the risks that teams have accepted: for an export, for their owners, and for the register."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from msgspec.structs import replace

from archlint.engine.findings.between_systems import owner_of, subject_of
from archlint.engine.findings.other_systems import ACCEPTED, AcceptedRisk
from archlint.engine.findings.results import FindingRemark, Report, ReportedFinding, Suppressed, with_remarks
from archlint.engine.reporting.building import system_name_in
from archlint.engine.teams.moving import is_their_own_matter
from archlint.engine.teams.own_suppressions import OwnAcceptances
from archlint.engine.texts import load_copy
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.decoding import decode
from archlint.plugin import WARNING
lazy from archlint.engine.trials import LinkedManifests
lazy from archlint.files.discovery import Source
lazy from archlint.system.elements import System

_SUPPRESSION_LABELS = {"inline": "ignore", "waiver": "waiver", "baseline": "baseline"}
_TEXT_KEYS = ("check", "system", "path", "risk", "by", "owner", "reason", "until")


def with_accepted_risks(report: Report, sources: Sequence[Source], linked: LinkedManifests | None) -> Report:
    """Return the report with all risks that are accepted in or by one of the team's systems.

    An open finding says who else has accepted it. That suppresses nothing. Without `linked`, only exports are read.
    """
    own_systems = report.scope.own_sites
    in_run = list(_accepted_in_run(report, linked)) if linked else []
    # An export's entry wins, because it records the exposure at which its team accepted the risk.
    risks = {risk.identity: risk for risk in (*in_run, *_accepted_in_exports(sources))}.values()
    findings = {(finding.code, finding.system, finding.path): finding for finding in report.findings}
    accepted = tuple(
        _with_state(risk, findings.get((risk.check, risk.system, risk.path)), linked)
        for risk in risks
        if risk.system in own_systems or risk.accepted_in in own_systems
    )
    return replace(report, accepted=accepted, findings=tuple(_with_remarks(report.findings, accepted)))


def as_export_entry(risk: AcceptedRisk) -> dict[str, object]:
    """Return the entry of an export for a risk that its system accepts."""
    entry: dict[str, object] = {key: getattr(risk, key) for key in _TEXT_KEYS if getattr(risk, key)}
    return entry if risk.at is None else entry | {"at": float(f"{risk.at:.3g}")}


def _accepted_in_exports(sources: Iterable[Source]) -> Iterator[AcceptedRisk]:
    """Yield the accepted risks listed in exports. Skip malformed entries, because they don't affect the verdict."""
    for source in sources:
        if ACCEPTED not in decode(source.content)[0]:
            continue
        document = load_copy(source).document
        entries = document.extensions.get((ACCEPTED,))
        if not isinstance(entries, list):
            continue
        for entry in entries:
            if isinstance(entry, dict) and "check" in entry and "system" in entry:
                texts = (without_credentials(str(entry.get(key, ""))) for key in _TEXT_KEYS)
                check, system, path, risk, by, owner, reason, until = texts
                at = entry.get("at") if isinstance(entry.get("at"), int | float) else None
                accepted_in = system_name_in(document.data) or source.name
                yield AcceptedRisk(check, system, path, risk, by, owner, reason, until, accepted_in, at)


def _accepted_in_run(report: Report, linked: LinkedManifests) -> Iterator[AcceptedRisk]:
    """Yield a risk for each finding that a linked system's ignore, waiver or baseline accepts."""
    systems = linked.workspace.systems
    acceptances = OwnAcceptances(linked, report.findings)
    accepting = [system for system in systems.values() if _may_accept(system, linked)]
    for finding in report.findings:
        if finding.severity < WARNING or finding.system not in systems:
            continue
        deciding = systems[report.deciding_system(finding)]
        if finding.suppressed and finding.suppressed.by in _SUPPRESSION_LABELS:
            yield _risk(finding, finding.suppressed, deciding)
        # Other systems may accept it too, unless it can't affect them, or was already moved to our own file.
        if is_their_own_matter(finding) or finding.elsewhere:
            continue
        for system in accepting:
            if system is not deciding and (suppression := acceptances.of(finding, system)):
                yield _risk(finding, suppression, system)


def _may_accept(system: System, linked: LinkedManifests) -> bool:
    return bool(system.ignores or system.manifest.waivers or linked.drafts.ignores.get(system.name))


def _risk(finding: ReportedFinding, suppression: Suppressed, system: System) -> AcceptedRisk:
    """Return the record that `system` accepts a finding. `at` is the accepted exposure: the waiver's, or today's."""
    return AcceptedRisk(
        check=finding.code,
        system=finding.system,
        path=finding.path,
        risk=finding.message,
        by=_SUPPRESSION_LABELS[suppression.by],
        owner=without_credentials(suppression.owner or system.spec.owner or ""),
        # The reason for a finding in another system starts with its subject, such as `billing/ledger: `.
        reason=without_credentials((suppression.reason or "").removeprefix(f"{finding.elsewhere}: ")),
        until=suppression.until or "",
        accepted_in=system.name,
        at=finding.exposure if suppression.at is None else suppression.at,
    )


def _with_state(risk: AcceptedRisk, finding: ReportedFinding | None, linked: LinkedManifests | None) -> AcceptedRisk:
    """Return the risk with what this run knows of it: its finding, and the team at risk."""
    system = linked.workspace.systems.get(risk.system) if linked else None
    subject = subject_of(finding, linked.workspace) if finding and linked else None
    return replace(
        risk,
        team=owner_of(system, subject) if system else "",
        is_found=finding is not None and finding.severity >= WARNING,
        exposure=finding.exposure if finding else None,
    )


def _with_remarks(findings: Iterable[ReportedFinding], risks: Iterable[AcceptedRisk]) -> Iterator[ReportedFinding]:
    """Yield the findings. An unsuppressed one gets a remark for each system that has accepted its risk."""
    remarks: dict[tuple[str, str, str], list[str]] = {}
    for risk in risks:
        remarks.setdefault((risk.check, risk.system, risk.path), []).append(risk.text.removesuffix("."))
    for finding in findings:
        added = () if finding.suppressed else remarks.get((finding.code, finding.system, finding.path), ())
        yield with_remarks(finding, *(FindingRemark(text, is_detail=True) for text in added))
