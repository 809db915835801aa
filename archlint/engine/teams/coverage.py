"""Adds to a report which other systems were read, and which were not."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from archlint.engine.findings.other_systems import OtherSystems, UnreadSystem
from archlint.engine.findings.results import Report


def without_findings_in_copies(report: Report, others: OtherSystems) -> Report:
    copies = {copy.name for copy in others.copies}
    return replace(report, findings=tuple(finding for finding in report.findings if finding.file not in copies))


def with_others_named(report: Report, others: OtherSystems, needed: Sequence[UnreadSystem] = ()) -> Report:
    """Return the report with its other systems. The gate lists the unread ones that are `needed` as not checked."""
    # Other teams' manifests don't count as checked files.
    copies = {copy.name for copy in others.copies} | {system.stub.name for system in others.removed}
    own_sources = {name: text for name, text in report.sources.items() if name not in copies}
    summary = replace(report.summary, files=report.summary.files - len(report.sources) + len(own_sources))
    return replace(
        report,
        sources=own_sources,
        summary=summary,
        other_systems=others.read,
        unread_systems=tuple(unread for unread in others.unread if unread not in needed),
    )
