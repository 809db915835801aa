"""Follows the existing ignores and waivers through a change that widens them, moves them, or leaves them unused."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.findings.results import EvidenceRow
from archlint.engine.gate.matching.finding_keys import is_worse_for_gate
from archlint.engine.gate.suppression.diff import SuppressionDiff
from archlint.engine.suppression.admission import is_filled_in
from archlint.manifest.text.credentials import without_credentials
from archlint.plugin import INFO, Trait
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.findings.results import Report, ReportedFinding
    from archlint.engine.gate.deciding.new_findings import NewFindings
    from archlint.engine.gate.matching.findings import FindingMatches
    from archlint.engine.gate.revision_pair import RevisionPair


def with_existing_suppressions(report: Report, new_findings: NewFindings) -> Report:
    """Return the report in which each existing ignore and waiver covers what it was written for, and no more."""
    return _with_followed_suppressions(_with_narrowed_suppressions(report, new_findings), new_findings.change)


def _with_narrowed_suppressions(report: Report, new_findings: NewFindings) -> Report:
    """Return the report without the ignores and waivers of new findings that were written for another place."""

    def narrowed(finding: ReportedFinding) -> ReportedFinding:
        if finding.suppressed is None:
            return finding
        change = new_findings.change
        shown = _without_shared_suppression(_without_existing_ignore(finding, change), change)
        return shown if shown is not finding and new_findings.is_new(shown) else finding

    findings = tuple(map(narrowed, report.findings))
    return replace(report, findings=findings, subsumed=tuple(map(narrowed, report.subsumed)))


def _without_existing_ignore(finding: ReportedFinding, change: RevisionPair) -> ReportedFinding:
    """Return the finding unsuppressed if it is only covered by an existing ignore that was meant for another risk."""
    suppression = finding.suppressed
    if suppression is None or suppression.by != "inline" or suppression.is_new:
        return finding
    base_finding = change.matching_as_written.base_finding_of.get(finding.fingerprint)
    was_suppressed = base_finding is not None and base_finding.suppressed is not None
    duplicates_new_write = _duplicates_another_write(finding, change)
    if was_suppressed and not duplicates_new_write:
        return finding

    is_ignored_from_other_place = suppression.is_extended
    if is_ignored_from_other_place:
        return _unsuppressed(finding, "ignored", change)
    was_meant_for_other_risk = duplicates_new_write or _shares_line_with_base_finding(finding, change)
    if not was_meant_for_other_risk:
        return finding

    # A second ignore on that line has the identity of the first, so only its text shows that it is new.
    if reason := _new_reasons(finding, finding.file, change).get(finding.place.line):
        return replace(finding, suppressed=replace(suppression, reason=reason, is_new=True))
    return _unsuppressed(finding, "ignored", change)


def _duplicates_another_write(finding: ReportedFinding, change: RevisionPair) -> bool:
    if Trait.DUPLICATE_WRITE not in finding.traits:
        return False
    return any(affected.is_write for affected in change.matching_as_written.newly_affected(finding))


def _shares_line_with_base_finding(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding's line in a manifest already had another finding of this check.

    That may be for another item of a list in brackets, or for another fault that is reported at the same field.
    """
    is_in_deployment_file = finding.excerpt is not None
    if is_in_deployment_file:
        return False
    risk = finding.selector, finding.file, finding.place.line
    return any(
        (other.selector, other.file, other.place.line) == risk
        and other.fingerprint != finding.fingerprint
        and other.fingerprint in change.matching_as_written.base_finding_of
        for other in change.head.report.findings
    )


def _new_reasons(finding: ReportedFinding, name: str, change: RevisionPair) -> dict[int, str]:
    """Return the reason of each new ignore in a file that may suppress the finding's check, by the line it acts on."""
    if not change.context.request.allow_new_ignores:
        return {}
    ignores = (ignore for ignore in change.analysis(SuppressionDiff).new_ignores(name) if ignore.is_for(finding))
    return {ignore.acts_on: without_credentials(ignore.reason) for ignore in ignores if is_filled_in(ignore.reason)}


def _unsuppressed(finding: ReportedFinding, label: str, change: RevisionPair, advice: str = "") -> ReportedFinding:
    """Return the finding unsuppressed, with an evidence row on how far its ignore or waiver reaches."""
    base = change.context.revision.revision
    row = EvidenceRow(label, f"only for what had this risk at {base}", "", f"only where the risk existed at {base}")
    evidence = (*finding.evidence, row)
    return replace(finding, suppressed=None, evidence=evidence, hint=f"{finding.hint} {advice}".strip())


def _without_shared_suppression(finding: ReportedFinding, change: RevisionPair) -> ReportedFinding:
    """Unsuppress a new finding whose existing ignore or waiver is shared with other environments or projects."""
    suppression = finding.suppressed
    if (
        suppression is None
        or not suppression.shared_in
        or finding.fingerprint in change.matching_as_written.base_finding_of
    ):
        return finding
    environment = change.head.report.scope.sites[finding.system].production
    if suppression.by == "waiver":
        if suppression.is_new:
            return finding
        label = "waived"
        advice = f"To suppress it here too, add '{environment or 'production'}' to the waiver's `productions`."
    else:
        if suppression.reason in _new_reasons(finding, suppression.shared_in, change).values():
            return replace(finding, suppressed=replace(suppression, is_new=True))
        label = "ignored"
        advice = f"The ignore in {suppression.shared_in} doesn't extend to new findings."
    return _unsuppressed(finding, label, change, advice)


def _with_followed_suppressions(report: Report, change: RevisionPair) -> Report:
    """Return the report in which moved ignores aren't new, and findings on newly unused suppressions are info."""
    matching = change.matching_as_written
    findings = report.findings
    if report.newly_accepted:
        findings = tuple(_with_base_suppression(finding, matching) for finding in findings)
    if unused := _newly_unused(findings, matching):
        findings = _with_displaced_suppressions(findings, unused, matching)
        findings = _with_unused_as_info(findings, change.base.report, matching)
    return replace(report, findings=findings)


def _with_displaced_suppressions(
    findings: Sequence[ReportedFinding], unused: Sequence[ReportedFinding], matching: FindingMatches
) -> tuple[ReportedFinding, ...]:
    """Keep the finding on a zone or host outage suppressed if it is now reported at another component.

    Its ignore or waiver then shows up as `unused`, which proves that the change hasn't deleted it.
    """
    unused_names = {(finding.system, suppressed_name(finding)) for finding in unused}

    def with_displaced_suppression(finding: ReportedFinding) -> ReportedFinding:
        base_finding = _suppressed_at_other_component(finding, matching)
        if base_finding is None or finding.suppressed or is_worse_for_gate(finding, base_finding):
            return finding
        is_still_written = any((finding.system, name) in unused_names for name in base_finding.names)
        return replace(finding, suppressed=base_finding.suppressed) if is_still_written else finding

    return tuple(map(with_displaced_suppression, findings))


def _suppressed_at_other_component(finding: ReportedFinding, matching: FindingMatches) -> ReportedFinding | None:
    """Return the suppressed base finding on the same failure domain, if it was reported at another component."""
    base_finding = matching.base_finding_of.get(finding.fingerprint) if Trait.FAILURE_DOMAIN in finding.traits else None
    return (
        base_finding
        if base_finding is not None
        and base_finding.suppressed is not None
        and base_finding.component != finding.component
        else None
    )


def _newly_unused(findings: Iterable[ReportedFinding], matching: FindingMatches) -> list[ReportedFinding]:
    """Return the findings on ignores and waivers that the change leaves unused."""
    unused = (finding for finding in findings if Trait.UNUSED_ACCEPTANCE in finding.traits)
    return [finding for finding in unused if finding.fingerprint not in matching.base_finding_of]


def _with_base_suppression(finding: ReportedFinding, matching: FindingMatches) -> ReportedFinding:
    """Give the finding back its base suppression if its ignore comment only seems new.

    That is so if the comment has moved, or was added at another place with the same cause.
    """
    base_finding = matching.base_finding_of.get(finding.fingerprint)
    if finding.suppressed is None or base_finding is None or is_worse_for_gate(finding, base_finding):
        return finding
    # A new ignore for a further place decides nothing on the places that were suppressed before.
    is_for_other_place = finding.suppressed.is_extended and base_finding.suppressed is not None
    is_same_ignore = is_for_other_place or replace(finding.suppressed, is_new=False) == base_finding.suppressed
    if is_same_ignore and finding.suppressed.by == "inline":
        return replace(finding, suppressed=base_finding.suppressed)
    return finding


def _with_unused_as_info(
    findings: Sequence[ReportedFinding], base_report: Report, matching: FindingMatches
) -> tuple[ReportedFinding, ...]:
    """Downgrade the findings on newly unused ignores and waivers to info, if their risk is gone or has moved."""
    unused = _newly_unused(findings, matching)
    displaced = filter(None, (_suppressed_at_other_component(finding, matching) for finding in findings))
    gone_or_moved = (*_no_longer_suppressed(base_report, matching), *displaced)
    # An ignore or waiver may name a check, or a finding's key such as a limit.
    obsolete_names = {name for base_finding in gone_or_moved for name in (*base_finding.names, base_finding.key)}
    lowered = {id(finding) for finding in unused if suppressed_name(finding) in obsolete_names}
    return tuple(replace(finding, severity=INFO) if id(finding) in lowered else finding for finding in findings)


def _no_longer_suppressed(base_report: Report, matching: FindingMatches) -> Iterator[ReportedFinding]:
    """Yield the suppressed findings that are gone, or whose subject has another name or manifest now."""
    suppressed = (
        base_finding
        for base_finding in base_report.findings
        if base_finding.suppressed and base_finding.suppressed.by in ("inline", "waiver")
    )
    for base_finding in (*suppressed, *base_report.subsumed):
        place = base_finding.system, route_steps(base_finding.path)
        if (
            matching.is_gone(base_finding)
            or matching.has_moved(base_finding)
            or matching.pairing.moved(*place) != place
        ):
            yield base_finding


def suppressed_name(unused: ReportedFinding) -> str:
    """Return the check or limit that an unused ignore or waiver names, given the finding that reports it."""
    # A waiver's route ends with its check, followed by `#2` for a second waiver of that check.
    return unused.key or route_steps(unused.path)[-1].partition("#")[0]
