"""Adds the stale citations of a run's manifests to its report. They never fail the run."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from archlint.citations.audit import Audit, AuditedCitation, audited_citations
from archlint.citations.citing import citation_for
from archlint.citations.locating import Locator, LostReason
from archlint.citations.source_files import Unreadable
from archlint.engine.findings.code_notes import CitingValue, CodeNote, CodeNoteKind, OriginAudit
from archlint.files.discovery import shown_path
from archlint.manifest.field_paths import format_route
from archlint.manifest.pasted.origin_lines import origin_line
from archlint.manifest.text.reader import read
from archlint.production.blind_spots import OriginsLine
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.findings.results import Report
    from archlint.files.discovery import Source
    from archlint.files.tree import Tree

_KINDS: dict[LostReason, CodeNoteKind] = {
    LostReason.UNREADABLE: "unreadable",
    LostReason.NO_CODE: "no-code",
    LostReason.NO_HISTORY: "no-history",
    LostReason.NOT_IN_HISTORY: "no-history",
    LostReason.NO_MATCH: "changed",
}


def with_origin_audit(report: Report, manifests: Sequence[Source], tree: Tree) -> Report:
    """Return the report with the number of manifest values that cite code, and a note on each stale citation."""
    audit = Audit(tree)
    total = 0
    notes = []
    for source in manifests:
        locator = audit.locator(read(source.content, source.name))
        total += len(locator.values)
        stale = (audited for audited in audited_citations(locator) if not audited.is_current)
        notes += [_note(audited, locator, audit.root_of(locator.document)) for audited in stale]
    return replace(report, origin_audit=OriginAudit(total, tuple(notes)))


def _note(audited: AuditedCitation, locator: Locator, root: str) -> CodeNote:
    """Return the note on a stale citation, with the line that would confirm it if its code still exists."""
    value = audited.value
    document = locator.document
    path = format_route(value.paths[0], locator.data)
    manifest_line = value.comment_line or document.spans.nearest(value.origin_path)[1].line
    values = (CitingValue(path, f"`{path}`", document.name, manifest_line),)
    result = audited.result
    file = locator.file_of(value) if isinstance(result, LostReason) else result.file
    code_file = value.citation.file if file.problem is Unreadable.OUTSIDE else shown_path(f"{root}/{file.path}")

    if isinstance(result, LostReason):  # the code that was originally cited can't be found
        return CodeNote(_KINDS[result], code_file, value.citation.first, values, file.problem or "")
    current_code = result.new
    if current_code is None:
        return CodeNote("unreadable" if file.problem else "removed", code_file, result.line, values, file.problem or "")

    updated_citation = str(citation_for(current_code, value, locator))
    confirming = origin_line(value.holder, value.route, value.citing(updated_citation))
    return CodeNote("changed", code_file, result.line, values, origin_lines=(OriginsLine(confirming, document.name),))
