"""Decides which edits with a precaution block. One that a fix advised only needs a review."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from archlint.gate.cautions.listing import precautions_for
from archlint.gate.diff.fields import rollback_of
from archlint.plugin import Trait
lazy from archlint.engine.findings.results import Report, ReportedFinding
lazy from archlint.fix import Precaution
lazy from archlint.gate.cautions.fields import replaces_known_store
lazy from archlint.gate.change_checks.manifest_findings import ManifestFindings
lazy from archlint.gate.change_checks.runs import ChangeCheckRun
lazy from archlint.gate.deciding.new_findings import NewFindings
lazy from archlint.gate.diff.classified_edits import ClassifiedEdit
lazy from archlint.gate.revision_pair import RevisionPair


def replaced_stores(new_findings: NewFindings) -> Iterator[ChangeCheckRun]:
    """Yield a run for each manifest edit that replaces a store."""
    for edit, precaution in _replacing_edits(new_findings.change):
        yield ManifestFindings(new_findings).on_replaced_store(edit, precaution)


def _replacing_edits(change: RevisionPair) -> list[tuple[ClassifiedEdit, Precaution]]:
    """Return the manifest edits that replace a store, one for each precaution."""
    found: dict[tuple[str, str], tuple[ClassifiedEdit, Precaution]] = {}
    # A new partition key has an effect of its own.
    edits = [edit for edit in change.edits.declared if not edit.has_effect("replaced")]
    for precaution, field in precautions_for(edits):
        if replaces_known_store(precaution, field):
            edit = next(edit for edit in edits if field in edit.change.leaves())
            if not _is_advised(precaution, _findings_ended_by(edit, change)):
                found.setdefault((edit.pair.name, precaution.text), (edit, precaution))
    return list(found.values())


def without_advised_claims(report: Report, change: RevisionPair) -> Report:
    """Return the report without the rejected update of each StatefulSet that gets the volume which a fix advised.

    Its caution says how to recreate the StatefulSet.
    """
    findings = [finding for finding in report.findings if not _is_advised_claim(finding, change)]
    return replace(report, findings=tuple(findings))


def _is_advised_claim(finding: ReportedFinding, change: RevisionPair) -> bool:
    if Trait.REJECTED_UPDATE not in finding.traits or finding.key != "volumeClaimTemplates":
        return False
    edits = change.edits.of(change.matching.pair(finding.system))
    for precaution, field in precautions_for(edit for edit in edits if edit.component == finding.component):
        if field.route[-2:] == ("disk", "persistent") and _is_advised(precaution, change.matching.unmatched_base):
            return True
    return False


def _findings_ended_by(edit: ClassifiedEdit, change: RevisionPair) -> Iterator[ReportedFinding]:
    """Yield the findings that the change ends, and then those that it would add without this edit."""
    yield from change.matching.unmatched_base
    # A fix may ask for a second change, such as a partition for each new consumer.
    reverted = change.head_with([rollback_of(edit.change, edit.pair)])
    remaining = {finding.fingerprint for finding in change.head.report.findings}
    if reverted is not None:
        yield from (finding for finding in reverted.report.findings if finding.fingerprint not in remaining)


def _is_advised(precaution: Precaution, findings: Iterable[ReportedFinding]) -> bool:
    fixes = (fix for finding in findings for fix in finding.alternatives)
    return any(advised.text == precaution.text for fix in fixes for advised in fix.precautions)
