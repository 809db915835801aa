"""Adds to a report which other systems were read, and which were not."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.engine.findings.other_systems import OtherSystems, UnreadSystem
from archlint.engine.findings.results import FileVerdict, Report
from archlint.notes import Note
from archlint.phrases import listed_names
from archlint.records import replace


def without_findings_in_copies(report: Report, others: OtherSystems) -> Report:
    copies = {copy.name for copy in others.copies}
    return replace(report, findings=tuple(finding for finding in report.findings if finding.file not in copies))


def with_others_named(report: Report, others: OtherSystems, needed: Sequence[UnreadSystem] = ()) -> Report:
    """Return the report with its other systems. Each unread one that is `needed` is listed as not checked."""
    # Other teams' manifests don't count as checked files.
    copies = {copy.name for copy in others.copies} | {system.stub.name for system in others.removed}
    own_sources = {name: text for name, text in report.sources.items() if name not in copies}
    summary = replace(report.summary, files=report.summary.files - len(report.sources) + len(own_sources))

    comparison = report.since
    if comparison is not None and needed:
        verdicts = (FileVerdict(unread.name, "not-judged", unread.reason, unread.advice) for unread in needed)
        comparison = replace(comparison, files=(*comparison.files, *verdicts))

    notes = report.note_records
    if comparison is not None and comparison.other_productions and others.read:
        names = listed_names(pair.name for pair in comparison.other_productions)
        notes = (*notes, Note(f"checked {names} without other systems, which link only to the first environment"))
    return replace(
        report,
        note_records=notes,
        sources=own_sources,
        summary=summary,
        since=comparison,
        other_systems=others.read,
        unread_systems=tuple(unread for unread in others.unread if unread not in needed),
    )
