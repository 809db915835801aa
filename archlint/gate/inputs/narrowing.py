"""Removes the results on files that the gate's other comparison answers for, or that the base's `from` leaves out.

The comparison of the deployment files still reads them, because an overlay or a root elsewhere may refer to them. So a
manifest in one folder never changes how the other folders are read.
"""

from __future__ import annotations

from collections.abc import Iterable

from archlint.common.records import replace
from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.suppression.marking import with_findings
from archlint.files.discovery import shown_path
lazy from archlint.engine.findings.results import Report, ReportedFinding
lazy from archlint.files.input_split import InputSplit


def narrowed(report: Report, split: InputSplit) -> Report:
    """Return the report without the results that are only about files which the split leaves out."""
    since = report.since
    assert since is not None
    if not split.live and not split.detached:
        return report

    def counts(finding: ReportedFinding) -> bool:
        return any(map(split.includes, (finding.file, *(edit.file for edit in finding.edits))))

    def kept(findings: Iterable[ReportedFinding]) -> tuple[ReportedFinding, ...]:
        return tuple(filter(counts, findings))

    narrow_since = replace(
        since,
        fixed=kept(since.fixed),
        revealed=kept(since.revealed),
        documented=kept(since.documented),
        no_longer_judged=tuple(unchecked for unchecked in since.no_longer_judged if counts(unchecked.finding)),
        edits=LazyRows(lambda: (edit for edit in since.edits if split.includes(edit.file))),
        named_edits=tuple(edit for edit in since.named_edits if split.includes(edit.file)),
        files=tuple(verdict for verdict in since.files if split.includes(verdict.file)),
        unread_deletions=tuple(edit for edit in since.unread_deletions if split.includes(edit.file)),
        cautions=tuple(caution for caution in since.cautions if split.includes(caution.file)),
    )
    report = replace(
        report,
        since=narrow_since,
        note_records=tuple(note for note in report.note_records if not note.file or split.includes(note.file)),
        source_error_records=tuple(error for error in report.source_error_records if split.includes(error.file)),
    )
    return with_findings(report, kept(report.findings))


def without_moved_files(of_manifests: Report, of_files: Report, split: InputSplit) -> Report:
    """Return the report without its findings on moved files. A live manifest takes those for added or removed."""
    assert of_files.since is not None
    compared = (verdict.file for verdict in of_files.since.files if verdict.status == "compared")
    moved = set(map(shown_path, split.moved)).intersection(compared)
    if not moved:
        return of_manifests
    return with_findings(of_manifests, (finding for finding in of_manifests.findings if finding.file not in moved))
