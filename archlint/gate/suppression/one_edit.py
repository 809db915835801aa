"""Groups the findings from one edit that removes a safeguard in several places, such as a shared template's probe."""

from __future__ import annotations

from collections import Counter

from msgspec.structs import replace

from archlint.engine.findings.priority import LOSS_OF_DATA, is_practice, loses_stored_data
from archlint.engine.findings.results import Cause, Report, ReportedFinding
from archlint.engine.suppression.one_cause import AcceptedCauses
from archlint.gate.diff.changed_values import values_by_line
from archlint.plugin import Trait
lazy from archlint.gate.deciding.new_findings import NewFindings
lazy from archlint.gate.revision_pair import RevisionPair


def with_joined_findings(report: Report, new_findings: NewFindings) -> Report:
    """Give the safeguards lost through one edit a common cause, so they are shown and suppressed together."""
    findings = report.findings
    lost = [finding for finding in findings if _is_lost_safeguard(finding) and new_findings.is_new(finding)]
    counts = Counter(map(_safeguard, lost))
    joined = {}
    for finding in lost:
        is_lost_in_several_places = counts[_safeguard(finding)] > 1
        if is_lost_in_several_places and (cause := _edit_as_cause(finding, new_findings.change)):
            joined[finding.fingerprint] = replace(finding, causes=(*finding.causes, cause))

    # A new ignore on one of these findings also suppresses the others with its cause.
    causes = AcceptedCauses(finding for finding in joined.values() if finding.suppressed and finding.suppressed.is_new)
    extended = {fingerprint: causes.extend_to(finding) for fingerprint, finding in joined.items()}
    return replace(report, findings=tuple(extended.get(finding.fingerprint, finding) for finding in findings))


def _is_lost_safeguard(finding: ReportedFinding) -> bool:
    """Return whether a finding in a deployment file reports a weakened safeguard or a missing practice."""
    # Data loss is left out, because it needs a separate decision for each datastore.
    if finding.excerpt is None or finding.harm >= LOSS_OF_DATA or loses_stored_data(finding):
        return False
    return Trait.WEAKENING in finding.traits or is_practice(finding)


def _safeguard(finding: ReportedFinding) -> tuple[str, str, str]:
    """Return a key that is equal for findings about the same safeguard on different components of a system."""
    return finding.system, finding.selector, finding.key


def _edit_as_cause(finding: ReportedFinding, change: RevisionPair) -> Cause | None:
    """Return the key of the one edit that the finding follows from, or None if that is not known."""
    edits = change.with_edits(replace(finding, suppressed=None)).edits
    lines = {(edit.file, edit.line) for edit in edits if edit.file in change.context.changed}
    lines = {(file, line) for file, line in lines if values_by_line(change.context.file(file))}
    if not lines:
        # A chart value that switches a block off can't be traced, so consider every edited value of the system.
        system_files = change.head.report.scope.sites[finding.system].files
        lines = {
            (file, line)
            for file in change.context.changed
            if file in system_files
            for line in values_by_line(change.context.file(file))
        }
    if len(lines) != 1:
        return None
    ((file, line),) = lines
    return *_safeguard(finding), f"edit of {file}:{line}"
