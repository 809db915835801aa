"""Adds to a finding what the change has to do with it: the edits behind it, how to revert them, and its new harm."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.engine.findings.results import FindingRemark, ReportedFinding, with_first_remarks
from archlint.gate.deciding.reasons import documented_risks_of
from archlint.plugin import WARNING
lazy from archlint.gate.attribution.rollback_advice import with_rollback, with_rollback_of_edited_key
lazy from archlint.gate.blast_radius.remarks import remarks_on
lazy from archlint.gate.deciding.new_findings import NewFindings
lazy from archlint.gate.revision_pair import RevisionPair


def explained(finding: ReportedFinding, new_findings: NewFindings) -> ReportedFinding:
    """Return the finding as reports show it. One that is not new must already be suppressed."""
    change = new_findings.change
    finding = _with_revert_advice(change.with_edits(finding), change)
    if new_findings.has_new_harm(finding):
        finding = _with_new_harm(finding, new_findings)
    is_blocking = finding.suppressed is None and finding.severity >= WARNING
    is_explained = is_blocking or new_findings.is_worsened_by_peaks(finding)
    if is_explained and (documented := documented_risks_of(change)) is not None:
        finding = documented.explained(finding) if is_blocking else documented.with_peaks(finding)
    return finding


def _with_revert_advice(finding: ReportedFinding, change: RevisionPair) -> ReportedFinding:
    """Return the finding with the advice to revert its edits, unless its component is new."""
    # The Fix for another team's system already begins with that advice.
    if not finding.edits or finding.elsewhere:
        return finding
    if finding.code in change.codes_of_changes:
        return with_rollback_of_edited_key(finding)
    is_added = change.matching.pair(finding.system).is_added(finding.component)
    return finding if is_added else with_rollback(finding)


def _with_new_harm(finding: ReportedFinding, new_findings: NewFindings) -> ReportedFinding:
    """Return an existing finding with its new harm and the edits behind that, even if it is suppressed."""
    remarks = remarks_on(
        finding, new_findings.newly_affected(finding), is_documented=new_findings.is_documented(finding)
    )
    edits = new_findings.change.with_edits(replace(finding, suppressed=None)).edits
    return with_first_remarks(replace(finding, edits=edits), *map(FindingRemark, remarks))
