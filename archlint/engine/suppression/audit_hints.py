"""Prints an ignore outside the gate too, where a plain one would cover only one of a finding's many places."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.engine.findings.needed_ignores import NeededIgnore
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.reporting.causes import repeats_by_main_finding
from archlint.engine.suppression.shared_values import reason_for_all, takes_no_comment
from archlint.plugin import WARNING


def with_ignores_for_all(report: Report) -> Report:
    """Return the report with one ignore for each warning or error on a value that several components set."""
    repeats = repeats_by_main_finding(report.findings)

    def with_ignore(finding: ReportedFinding) -> ReportedFinding:
        ignore = _ignore_for_all(finding, repeats.get(id(finding), []))
        return replace(finding, needed_ignores=(ignore,)) if ignore else finding

    return replace(report, findings=tuple(map(with_ignore, report.findings)))


def _ignore_for_all(shown: ReportedFinding, repeats: list[ReportedFinding]) -> NeededIgnore | None:
    """Return the ignore for a finding and its repeats, at the first of their places that takes a comment."""
    if not repeats or shown.severity < WARNING:
        return None
    findings = (shown, *repeats)
    for finding in findings:
        # An ignore covers nothing more severe than its own finding.
        can_hold_ignore = finding.severity == shown.severity and not takes_no_comment(finding)
        if can_hold_ignore and (reason := reason_for_all(finding, findings)):
            return NeededIgnore((finding.selector,), finding.file, finding.place.line, reason=reason)
    return None
