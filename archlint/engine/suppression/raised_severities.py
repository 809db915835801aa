"""Lets an older baseline accept the findings whose severity a release has raised. Each check lists its `rises`."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec.structs import replace

from archlint.engine.findings.results import ReportedFinding
from archlint.plugin import INFO, NOMINAL_EXPOSURE, WARNING, Rise, Severity

SEVERITIES = 10
"""Counts the releases that raised a severity. A baseline stores this number if it matters for an entry."""
FIRST_WITH_ADDRESSES = 2
FIRST_WITH_PROJECTS = 5
FIRST_WITH_BUSIEST_CONSUMER = 9


def may_have_risen(rises: Iterable[Rise], severity: Severity) -> bool:
    """Return whether any release of archlint has raised a check's findings from this severity to a higher one.

    A baseline entry with that severity must then record which release wrote it.
    """
    return any(severity == rise.before for rise in rises)


def is_raised_by_release(finding: ReportedFinding, severity: Severity, exposure: float | None, release: int) -> bool:
    """Return whether a later release of archlint explains why the finding is more severe than its baseline entry.

    `severity`, `exposure` and `release` are those of the entry.
    """
    has_gained_or_lost_exposure = (exposure is None) != (finding.exposure is None)
    if has_gained_or_lost_exposure:
        return False  # the system has changed, and not only archlint
    # Imports find more entry points than in release 1, which can turn any check's info into a warning.
    if release == 1 and (severity, finding.severity) == (INFO, WARNING):
        return True
    later_rises = (rise for rise in finding.rises if rise.release > release)
    return any(severity == rise.before and finding.severity <= rise.most for rise in later_rises)


def as_measured_by(release: int, finding: ReportedFinding) -> ReportedFinding:
    """Return the finding with the exposure that this release would have recorded."""
    if release >= FIRST_WITH_BUSIEST_CONSUMER:
        return finding
    # Earlier releases measured the exposure against nominal capacity. The finding keeps that value as evidence.
    for row in finding.evidence:
        if row.name == NOMINAL_EXPOSURE:
            return replace(finding, exposure=float(row.value))
    return finding
