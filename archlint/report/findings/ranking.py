"""Orders findings for output that has no room to show all of them whole."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.priority import by_urgency
from archlint.plugin import INFO
lazy from archlint.engine.findings.results import ReportedFinding

UNKNOWN_TECHNOLOGY = "MAN015"
"""An `info` finding that reports always list."""


def rank_findings(findings: Iterable[ReportedFinding]) -> list[ReportedFinding]:
    """Return the findings by severity, then by urgency. Advice follows the other warnings and errors."""

    def rank(finding: ReportedFinding) -> tuple[object, ...]:
        # Severity wins even for findings about the manifest itself.
        can_block = finding.fails_at_most is not None and finding.severity > INFO
        return not can_block, -finding.severity, by_urgency(finding)

    return sorted(findings, key=rank)


def split_manifest_errors(findings: Sequence[ReportedFinding]) -> tuple[list[ReportedFinding], list[ReportedFinding]]:
    """Return the manifest errors in the order of their files' lines, and the other findings."""
    errors = [finding for finding in findings if finding.code in MANIFEST_ERRORS]
    errors.sort(key=lambda error: (error.file, error.place))
    return errors, [finding for finding in findings if finding.code not in MANIFEST_ERRORS]


def worst_of_each_check(findings: Iterable[ReportedFinding]) -> list[ReportedFinding]:
    """Return the worst finding of each check, the worst first."""
    worst: dict[str, ReportedFinding] = {}
    for finding in rank_findings(findings):
        worst.setdefault(finding.code, finding)
    return list(worst.values())
