"""Findings of deployment files that have no manifest."""

from __future__ import annotations

import datetime
from collections.abc import Sequence

from msgspec.structs import replace

from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.live.ignore_comments import comments_in
from archlint.engine.request import STAND_IN_MANIFEST, FromFiles, Imports, Request, with_files
from archlint.engine.session import run
from archlint.files.discovery import Source
from archlint.importers.importing import Imported, SourceRequest
from archlint.importers.selection.record import Choice


def check_from(
    sources: Sequence[SourceRequest],
    request: Request,
    stdin: bytes | None = None,
    objective: str | None = None,
    choice: Choice | None = None,
) -> tuple[Report, Imported]:
    """Check the system that deployment files describe, and return the report and the import.

    Each finding points at the place in the files that it is about.
    """
    files = FromFiles(tuple(sources), objective, choice or Choice())
    request = with_files(replace(request, stdin=stdin, imports=Imports()), files)
    report = run(request)
    return report, request.imports.by_question[files, request.tree]


def ignored_in_files(imported: Imported, today: datetime.date) -> list[ReportedFinding]:
    """Return the findings of a draft that ignore comments in its source files accept."""
    source_files = dict.fromkeys(origin.file for origin in imported.finished.origins.values())
    if not any(map(comments_in, source_files)):
        return []
    # Check a placeholder manifest that reuses the finished import, so that no file is read again.
    imports = Imports(last={"draft": imported}, may_read=False)
    request = Request(today, stand_in=Source("draft", STAND_IN_MANIFEST), imports=imports)
    return [finding for finding in run(request).findings if finding.suppressed is not None]
