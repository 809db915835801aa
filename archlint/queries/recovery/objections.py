"""Finds the findings that make a recovery step unsafe."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.engine.findings.results import ReportedFinding
from archlint.plugin import ERROR
from archlint.queries.recovery.step import RecoveryStep

FORBIDDEN = {
    "rollback": (("LAW139", "OPS092"), "Do not roll back while most requests still succeed"),
    "failover": (("LAW013", "PAT080"), "Do not promote a standby until the owner accepts the data loss"),
}
"""For each kind of step: the checks that report it as harmful, and the warning."""


def objection_to(step: RecoveryStep, findings: Iterable[ReportedFinding]) -> str | None:
    """Return the warning against a step if one of its component's findings forbids it, or None."""
    codes, warning = FORBIDDEN.get(step.procedure, ((), ""))
    for finding in findings:
        if finding.code not in codes:
            continue
        # Any such finding forbids a rollback. Only an error forbids a failover: the manifest then allows no data loss.
        if finding.severity == ERROR or step.kind == "rollback":
            return f"{warning}. {finding.message} ({finding.code})"
    return None
