"""Finds the manifests that have errors in the base, and none in the head."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cache, partial

from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.linting import load_catalogue
lazy from archlint.engine.request import Request
lazy from archlint.files.discovery import Source
lazy from archlint.files.revision import Revision
lazy from archlint.gate.snapshots.corrections import corrected, is_valid_alone
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot

BaseChecker = Callable[[Sequence["Source"]], "RevisionSnapshot"]
"""Checks these manifests with the other files of the base revision."""


def repaired_manifests(base: RevisionSnapshot, head: RevisionSnapshot) -> dict[str, set[int]]:
    """Map each manifest whose errors the change fixes to the lines of those errors in the base."""
    errors = _error_lines(base)
    if not errors:
        return {}
    still_broken = _error_lines(head)
    edited = {source.name for source in head.sources if source not in base.sources}
    return {name: lines for name, lines in errors.items() if name in edited and name not in still_broken}


def repaired_without_system(base: RevisionSnapshot, head: RevisionSnapshot) -> list[str]:
    """Return the repaired manifests whose errors left the base revision without a system to compare."""
    scope = base.report.scope
    valid = {site.manifest for system, site in scope.sites.items() if system in scope.systems}
    return [name for name in repaired_manifests(base, head) if name not in valid]


def with_base_errors_corrected(
    base: RevisionSnapshot, head: RevisionSnapshot, revision: Revision, request: Request, check_base: BaseChecker
) -> tuple[Revision, list[Note]] | None:
    """Return the base revision with its manifests corrected, and notes; None if none can be."""
    repaired = repaired_manifests(base, head)
    if not repaired:
        return None
    base_sources = {source.name: source for source in base.sources}
    head_sources = {source.name: source for source in head.sources}
    catalogue = load_catalogue(request)
    corrected_contents = {}
    for name, error_lines in repaired.items():
        is_valid_by_itself = partial(is_valid_alone, head_sources[name], catalogue, request.today)
        content = corrected(base_sources[name], head_sources[name], error_lines, is_valid_by_itself)
        found_no_correction = content in (None, base_sources[name].content)
        if found_no_correction and name in repaired_without_system(base, head):
            # An error in `from`, or a reference to nothing, only shows together with the deployment files.
            is_valid_with_files = cache(partial(_is_valid_in_base, name, base, check_base))
            content = corrected(base_sources[name], head_sources[name], error_lines, is_valid_with_files)
        if content is not None and content != base_sources[name].content:
            corrected_contents[name] = content
    if not corrected_contents:
        return None
    since = revision.revision
    notes = [
        Note(f"{name} had errors at {since}, so the comparison uses a corrected copy of that version")
        for name in corrected_contents
    ]
    return revision.with_contents(corrected_contents), notes


def _is_valid_in_base(name: str, base: RevisionSnapshot, check_base: BaseChecker, text: str) -> bool:
    """Return whether a manifest with this text has no errors, given the base revision's other files."""
    sources = [replace(source, content=text.encode()) if source.name == name else source for source in base.sources]
    return name not in _error_lines(check_base(sources))


def _error_lines(snapshot: RevisionSnapshot) -> dict[str, set[int]]:
    """Return the lines with errors, for each manifest of the team that has any."""
    own_manifests = {source.name for source in snapshot.sources if not source.is_other}
    lines: dict[str, set[int]] = {}
    for finding in snapshot.report.findings:
        if finding.code in MANIFEST_ERRORS and finding.file in own_manifests:
            lines.setdefault(finding.file, set()).add(finding.place.line)
    return lines
