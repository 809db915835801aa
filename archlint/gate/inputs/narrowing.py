"""Removes the results on files that the gate's other comparison answers for, or that the base's `from` leaves out.

The comparison of the deployment files still reads them, because an overlay or a root elsewhere may refer to them. So a
manifest in one folder never changes how the other folders are read.
"""

from __future__ import annotations

from collections.abc import Iterable

from msgspec.structs import replace

from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.suppression.marking import with_findings
from archlint.files.discovery import shown_path
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.files.input_split import InputSplit
lazy from archlint.gate.result import GateResult


def narrowed(result: GateResult, split: InputSplit) -> GateResult:
    """Return the result without all that is only about files which the split leaves out."""
    if not split.live and not split.detached:
        return result

    def counts(finding: ReportedFinding) -> bool:
        return any(map(split.includes, (finding.file, *(edit.file for edit in finding.edits))))

    def kept(findings: Iterable[ReportedFinding]) -> tuple[ReportedFinding, ...]:
        return tuple(filter(counts, findings))

    summary = result.summary
    narrow_summary = summary._replace(
        fixed=kept(summary.fixed),
        revealed=kept(summary.revealed),
        documented=kept(summary.documented),
        no_longer_checked=tuple(unchecked for unchecked in summary.no_longer_checked if counts(unchecked.finding)),
        edits=LazyRows(lambda: (edit for edit in summary.edits if split.includes(edit.file))),
        named_edits=tuple(edit for edit in summary.named_edits if split.includes(edit.file)),
        cautions=tuple(caution for caution in summary.cautions if split.includes(caution.file)),
    )
    report = replace(
        result.report,
        note_records=tuple(note for note in result.report.note_records if not note.file or split.includes(note.file)),
        source_error_records=tuple(error for error in result.report.source_error_records if split.includes(error.file)),
    )
    return result._replace(
        report=with_findings(report, kept(report.findings)),
        summary=narrow_summary,
        files=tuple(verdict for verdict in result.files if split.includes(verdict.file)),
        unread_deletions=tuple(edit for edit in result.unread_deletions if split.includes(edit.file)),
    )


def without_moved_files(of_manifests: GateResult, of_files: GateResult, split: InputSplit) -> GateResult:
    """Return the result without its findings on moved files. A live manifest takes those for added or removed."""
    compared = (verdict.file for verdict in of_files.files if verdict.status == "compared")
    moved = set(map(shown_path, split.moved)).intersection(compared)
    if not moved:
        return of_manifests
    kept = (finding for finding in of_manifests.report.findings if finding.file not in moved)
    return of_manifests._replace(report=with_findings(of_manifests.report, kept))
