"""Adds definition names and fingerprints to the citations of a manifest. It never confirms a change of the code."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.editing.edits import Edit, with_edits
from archlint.files.discovery import UNNAMED_INPUT, Source
from archlint.files.tree import Tree
from archlint.manifest.citations import CitedValue, CodeCitation
from archlint.manifest.defaults import supplied_by
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import value_at
from archlint.source_code.citations.audit import Audit, AuditedCitation, audited_citations
from archlint.source_code.citations.citing import citation_for, path_from_manifest
from archlint.source_code.citations.following import FollowedSpan
from archlint.source_code.citations.locating import Locator
from archlint.source_code.citations.numbers import shows
from archlint.source_code.citations.spans import CodeSpan, cited_span, span_of
lazy from archlint.source_code.citations.verification import name_for


def with_fingerprints(manifests: Sequence[Source], tree: Tree) -> list[Source]:
    """Return the manifests with a name on each verified citation, and a fingerprint on each other unchanged one."""
    audit = Audit(tree)
    return [_with_fingerprints(source, audit) for source in manifests]


def _with_fingerprints(source: Source, audit: Audit) -> Source:
    document = read(source.content, source.name)
    if document.problems or source.name == UNNAMED_INPUT:
        return source
    locator = audit.locator(document)
    # Aliases and `defaults` give several values the same text.
    edits = {edit.start: edit for edit in _edits(locator)}
    edited = with_edits(source, list(edits.values()))
    # A new file name may have characters that need quotes in YAML.
    return source if read(edited.content, edited.name).problems else edited


def _edits(locator: Locator) -> Iterator[Edit]:
    """Yield an edit for each citation whose code is accepted, but whose name or fingerprint is missing or stale."""
    for audited in audited_citations(locator):
        citation = _completed(audited, locator)
        if citation != audited.value.citation and (edit := _citation_edit(audited.value, citation, locator.document)):
            yield edit


def _completed(audited: AuditedCitation, locator: Locator) -> CodeCitation:
    """Return the citation with what finds its code without a git history."""
    value = audited.value
    verification = audited.verification
    if verification and (verification.fault or verification.has_changed):
        return value.citation
    if verification is None or verification.span is None or not verification.holds:
        is_newly_unverifiable = verification and verification.is_unverifiable and value.citation.definition
        return value.citation if is_newly_unverifiable else _with_fingerprint(audited, locator)
    name, is_enough = name_for(value, locator)
    # An existing fingerprint stays, because it may confirm a change that the gate hasn't seen yet.
    citation = value.citation if is_enough else _with_fingerprint(audited, locator)
    if locator.file_of(value).problem or (is_enough and name.path != locator.file_of(value).path):
        if not locator.has_history(value):  # a new place would confirm whatever changed along with the move
            return value.citation
        file = path_from_manifest(name.path, locator)
        line = verification.span.lines.start + 1
        citation = replace(citation, file=file, first=line, last=line)
    return replace(citation, definition=name.text)


def _with_fingerprint(audited: AuditedCitation, locator: Locator) -> CodeCitation:
    value = audited.value
    span = _accepted_code(audited, locator)
    if span is None or (value.citation.fingerprint and _leads_to(value.citation, span, value, locator)):
        return value.citation
    citation = replace(value.citation, fingerprint=span_of(span.file, span.lines).fingerprint)
    # Lines shift too often to renumber them. Only a citation that would lead elsewhere gets a new place.
    if _leads_to(citation, span, value, locator):
        return citation
    return replace(citation_for(span, value, locator), definition=citation.definition)


def _citation_edit(value: CitedValue, citation: CodeCitation, document: Document) -> Edit | None:
    """Return the edit that replaces the value's citation, or None if its text isn't found in the manifest."""
    old_text = value.text[value.start : value.end]
    start, end = _extent_of_origin(value, document)
    # An origin may contain the same citation several times, so skip to this occurrence.
    earlier_copies = value.text.count(old_text, 0, value.start)
    index = start - 1
    for _ in range(earlier_copies + 1):
        index = document.text.find(old_text, index + 1, end)
    return Edit(document.name, index, index + len(old_text), str(citation)) if index >= 0 else None


def _accepted_code(audited: AuditedCitation, locator: Locator) -> CodeSpan | None:
    """Return the cited code if it is unchanged, or if the value was updated to the code's number or to `none`."""
    result = audited.result
    if not isinstance(result, FollowedSpan) or result.new is None:
        return None
    if result.is_same:
        return result.new
    span = result.new
    has_number = any(shows(span, number) for number in locator.numbers_of(audited.value))
    is_none = all(value_at(locator.data, path) == "none" for path in audited.value.paths)
    return span if audited.is_updated and (has_number or is_none) else None


def _leads_to(citation: CodeCitation, span: CodeSpan, value: CitedValue, locator: Locator) -> bool:
    """Return whether the citation resolves to the span without consulting the git history."""
    found = cited_span(locator.file_of(value), citation)
    return found is not None and found.file.path == span.file.path and found.lines.start == span.lines.start


def _extent_of_origin(value: CitedValue, document: Document) -> tuple[int, int]:
    """Return the indexes at which the origin's text starts and ends in the manifest."""
    spans = document.spans
    if value.comment_line:
        start = document.text.index("# from ", spans.lines.begin(value.comment_line))
        return start, start + len("# from") + len(value.text)
    node = spans.node(supplied_by(document.data or {}, value.origin_path) or value.origin_path)
    if node is None:
        return 0, 0
    written_node = spans.nodes.targets.get(node, node)  # an alias's text is at its anchor
    return spans.extent(written_node)
