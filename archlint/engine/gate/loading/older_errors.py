"""Finds the manifests that had errors before a change, and have none now."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.gate.loading.sides import Side
    from archlint.engine.request import Request


def repaired_manifests(before: Side, after: Side) -> dict[str, set[int]]:
    """Return the manifests whose errors the change ends by editing them, each with the older lines of the errors."""
    errors = _error_lines(before)
    if not errors:
        return {}
    still_broken = _error_lines(after)
    edited = {source.name for source in after.sources if source not in before.sources}
    return {name: lines for name, lines in errors.items() if name in edited and name not in still_broken}


def with_older_errors_corrected(before: Side, after: Side, request: Request) -> tuple[Request, list[str]] | None:
    """Return the request with an older revision whose manifests are corrected, and notes; None if none can be."""
    repaired = repaired_manifests(before, after)
    if not repaired or request.revision is None:
        return None
    from archlint.engine.gate.loading.corrections import corrected

    old, new = ({source.name: source for source in side.sources} for side in (before, after))
    contents = {}
    for name, lines in repaired.items():
        content = corrected(old[name], new[name], lines, request)
        if content is not None and content != old[name].content:
            contents[name] = content
    if not contents:
        return None
    since = request.revision.revision
    notes = [
        f"{name} had errors at {since}, so the comparison uses a corrected copy of that version" for name in contents
    ]
    return replace(request, revision=request.revision.with_contents(contents)), notes


def _error_lines(side: Side) -> dict[str, set[int]]:
    """Return the lines with errors, for each manifest of the team that has any."""
    own = {source.name for source in side.sources if not source.is_other}
    lines: dict[str, set[int]] = {}
    for finding in side.report.findings:
        if finding.code in MANIFEST_ERRORS and finding.file in own:
            lines.setdefault(finding.file, set()).add(finding.place.line)
    return lines
