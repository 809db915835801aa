"""Adds the stale citations of a run's manifests to its report. They never fail the run."""

from __future__ import annotations

from collections.abc import Sequence
from typing import get_args

from msgspec.structs import replace

from archlint.engine.findings.code_notes import CitingValue, CodeNote, CodeNoteKind, OriginAudit, WatchedValue
from archlint.files.discovery import Source, shown_path
from archlint.manifest.field_paths import format_route
from archlint.manifest.pasted.origin_lines import origin_line, value_line
from archlint.manifest.text.reader import read
from archlint.production.blind_spots import OriginsLine
from archlint.production.cited_code import Protection
from archlint.source_code.citations.audit import Audit, AuditedCitation, audited_citations
from archlint.source_code.citations.citing import citation_for
from archlint.source_code.citations.following import FollowedSpan
from archlint.source_code.citations.locating import Locator, LostReason
from archlint.source_code.citations.source_files import Unreadable
lazy from archlint.engine.findings.results import Report
lazy from archlint.files.tree import Tree
lazy from archlint.manifest.citations import CitedValue
lazy from archlint.source_code.citations.touched import CodeVerdict

_KINDS: dict[LostReason, CodeNoteKind] = {
    LostReason.UNREADABLE: "unreadable",
    LostReason.NO_CODE: "no-code",
    LostReason.NO_HISTORY: "no-history",
    LostReason.NOT_IN_HISTORY: "no-history",
    LostReason.NO_MATCH: "changed",
}


def with_origin_audit(report: Report, manifests: Sequence[Source], tree: Tree) -> Report:
    """Return the report with the number of manifest values that cite code, and those that are stale or only watched."""
    audit = Audit(tree)
    total = 0
    notes = []
    worst_of_origins: list[tuple[AuditedCitation, Locator]] = []
    levels = get_args(Protection)
    for source in manifests:
        locator = audit.locator(read(source.content, source.name))
        total += len(locator.values)
        by_origin: dict[object, list[AuditedCitation]] = {}
        for audited in audited_citations(locator):
            by_origin.setdefault(audited.value.origin_path, []).append(audited)
            if not audited.is_current:
                notes.append(_note(audited, locator, audit.root_of(locator.document)))
        # An origin with several places is as good as its worst.
        worst = (max(places, key=lambda place: levels.index(place.protection)) for places in by_origin.values())
        worst_of_origins += ((audited, locator) for audited in worst)
    protections = [audited.protection for audited, _ in worst_of_origins]
    counts = tuple((level, protections.count(level)) for level in levels)
    watched = tuple(
        _watched_value(audited, locator, audit.root_of(locator.document))
        for audited, locator in worst_of_origins
        if audited.protection == "watched"
    )
    return replace(report, origin_audit=OriginAudit(total, tuple(notes), counts, watched))


def _citing_value(value: CitedValue, locator: Locator) -> CitingValue:
    document = locator.document
    path = format_route(value.paths[0], locator.data)
    line = value.comment_line or document.spans.nearest(value.origin_path)[1].line
    return CitingValue(path, f"`{path}`", document.name, line)


def _watched_value(audited: AuditedCitation, locator: Locator, root: str) -> WatchedValue:
    value = audited.value
    result = audited.result
    file = result.file if isinstance(result, FollowedSpan) else locator.file_of(value)
    line = result.line if isinstance(result, FollowedSpan) else value.citation.first
    return WatchedValue(_citing_value(value, locator), shown_path(f"{root}/{file.path}"), line, audited.why_watched)


def _note(audited: AuditedCitation, locator: Locator, root: str) -> CodeNote:
    """Return the note on a stale citation, with the line that would confirm it if its code still exists."""
    value = audited.value
    document = locator.document
    values = (_citing_value(value, locator),)
    result = audited.result
    if audited.verification and audited.verification.fault:
        return _contradiction(audited, audited.verification.fault, locator, root, values)
    file = locator.file_of(value) if isinstance(result, LostReason) else result.file
    code_file = value.citation.file if file.problem is Unreadable.OUTSIDE else shown_path(f"{root}/{file.path}")

    if audited.verification and audited.verification.is_ambiguous:
        return CodeNote(
            "changed", code_file, value.citation.first, values, happening="the citation fits several places"
        )
    if isinstance(result, LostReason):  # the code that was originally cited can't be found
        return CodeNote(_KINDS[result], code_file, value.citation.first, values, file.problem or "")
    current_code = result.new
    if current_code is None:
        return CodeNote("unreadable" if file.problem else "removed", code_file, result.line, values, file.problem or "")

    updated_citation = str(citation_for(current_code, value, locator))
    confirming = origin_line(value.holder, value.route, value.citing(updated_citation))
    return CodeNote("changed", code_file, result.line, values, origin_lines=(OriginsLine(confirming, document.name),))


def _contradiction(
    audited: AuditedCitation, fault: CodeVerdict, locator: Locator, root: str, values: tuple[CitingValue, ...]
) -> CodeNote:
    """Return the note on a value that its code contradicts, with the line that updates or confirms it."""
    value = audited.value
    span = fault.evidence
    assert span is not None
    if fault.numbers:
        lines = [] if fault.may_be_secret else [value_line(fault.path, fault.numbers[-1], locator.data)]
    else:
        lines = [origin_line(value.holder, value.route, value.citing(str(citation_for(span, value, locator))))]
    is_removed = isinstance(audited.result, FollowedSpan) and audited.result.new is None
    return CodeNote(
        "removed" if is_removed else "changed",
        shown_path(f"{root}/{span.file.path}"),
        span.lines.start + 1,
        values,
        origin_lines=tuple(OriginsLine(line, locator.document.name) for line in lines),
        happening=fault.happening,
        updates_value=bool(fault.numbers),
    )
