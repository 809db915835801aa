"""The exit codes of all commands. If several apply, the first of 130, 2, 3, 1, 0 wins."""

from __future__ import annotations

lazy from archlint.engine.findings.results import Report, ReportedFinding
lazy from archlint.plugin import Severity

CLEAN = 0
FINDINGS = 1
USAGE = 2
INTERNAL = 3
INTERRUPTED = 130


def exit_code(report: Report, fail_on: str = "error") -> int:
    """Return the exit code for a report.

    It is 2 for a failed plugin or no verdict, 3 for a failed check, 1 for a broken file or failing findings, else 0.
    """
    fault_kinds = {fault.kind for fault in report.faults}
    fails = any(fails_run(finding, fail_on) for finding in report.findings)
    has_only_objects = report.drafted and not (report.inventory and report.inventory.is_unread)
    # Objects without any component, such as Services alone, can't pass, but their findings can still fail the run.
    has_verdict = not report.gaps or (fails and has_only_objects)
    if "plug-in" in fault_kinds or not has_verdict:
        return USAGE
    if fault_kinds:
        return INTERNAL
    if fails or report.source_errors or fails_as_unchecked(report, fail_on):
        return FINDINGS
    return CLEAN


def fails_as_unchecked(report: Report, fail_on: str) -> bool:
    """Return whether the run must fail because changed deployment files were not compared with their old state."""
    return bool(report.since and report.since.fails_if_not_judged and report.not_judged) and fail_on != "never"


def fails_run(finding: ReportedFinding, fail_on: str) -> bool:
    """Return whether the finding is at or above the fail level, and neither suppressed nor advice."""
    if fail_on == "never" or finding.suppressed is not None or finding.fails_at_most is None:
        return False
    return min(finding.severity, finding.fails_at_most) >= Severity[fail_on.upper()]
