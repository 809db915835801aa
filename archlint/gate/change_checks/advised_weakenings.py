"""Turns the finding on a weakened safeguard into a caution, if archlint's own fix asked for that edit."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.common.phrases import with_full_stop
from archlint.engine.findings.priority import LOSS_OF_DATA
from archlint.engine.findings.results import Caution, Report, ReportedFinding
from archlint.fix import Harm, Precaution
from archlint.gate.deciding.advised import advised_lines
from archlint.plugin import WARNING, Trait
lazy from archlint.gate.revision_pair import RevisionPair


def without_advised_weakenings(report: Report, change: RevisionPair) -> tuple[Report, tuple[Caution, ...]]:
    """Return the report without the weakenings and cuts that a fix asked for, and a caution for each weakening."""
    advised = [finding for finding in report.findings if _is_advised(finding, change)]
    fingerprints = {finding.fingerprint for finding in advised}
    remaining = tuple(finding for finding in report.findings if finding.fingerprint not in fingerprints)
    cautions = tuple(_as_caution(finding) for finding in advised if Trait.LOWERED_LIMIT not in finding.traits)
    return replace(report, findings=remaining), cautions


def _is_advised(finding: ReportedFinding, change: RevisionPair) -> bool:
    if Trait.WEAKENING not in finding.traits or finding.is_removed:
        return False
    # A cut in a deployment file asks about something that no fix knows, such as whether a workload is a scheduler.
    if finding.severity < WARNING and finding.address is not None:
        return False
    return (finding.file, finding.place.line) in change.analysis(advised_lines)


def _as_caution(finding: ReportedFinding) -> Caution:
    harm: Harm = "data-loss" if finding.harm >= LOSS_OF_DATA else "outage"
    precaution = Precaution(finding.path, harm, with_full_stop(finding.message), source="")
    return Caution(precaution, finding.file, finding.place.line)
