"""Fixes that have one right answer: certain corrections of errors, unused ignores, and copied values."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence

from archlint.editing.copies import without_copies
from archlint.editing.edits import Edit, span_of, with_edits
from archlint.editing.pasting import record_answers
from archlint.editing.typo_fixes import proofread, without_typos
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.live.drafts import Drafts
from archlint.engine.request import Request
from archlint.engine.suppression.ignores import manifest_line
from archlint.engine.texts import load_sources
from archlint.files.discovery import Source
from archlint.files.live_manifests import is_live
from archlint.manifest.layers import FROM
from archlint.manifest.text.decoding import decode
from archlint.manifest.text.problems import Correction, Place
from archlint.manifest.text.reader import read
from archlint.manifest.text.spans import Lines
from archlint.phrases import counted
from archlint.records import dataclass

UNUSED_IGNORE = "MAN014"
_MAX_ROUNDS = 12
"""A removed ignore may set a copy free, and a removed copy may leave an ignore unused."""
_NAMES = re.compile(r"\[([^\[\]]*)\]")


@dataclass(frozen=True, slots=True)
class Fix:
    """An automatic fix. `place` is the place of the finding that it removes."""

    title: str
    place: Place
    edit: Edit


def fixed(sources: Sequence[Source], request: Request, check: Callable[[Sequence[Source]], Report]) -> list[Source]:
    """Return the sources with all fixes applied, so that a second call changes nothing."""
    current = without_typos(sources, request)
    for _ in range(_MAX_ROUNDS):
        report = check(current)
        fixes = [*fixes_of_copies(current, request, report)] or [*fixes_of_ignores(report)]
        if not fixes:
            break
        current = [with_edits(source, [fix.edit for fix in fixes]) for source in current]
    return current


def fixes_of_answers(sources: Iterable[Source], request: Request) -> Iterator[Fix]:
    """Yield a fix at each pasted answer that can be recorded. It records all those of its manifest."""
    for recording in record_answers(sources, request).values():
        document = recording.document
        edit = Edit(document.name, 0, len(document.text), decode(recording.answered.content)[0])
        title = f"Move {counted(len(recording.recorded), 'pasted answer')} into place"
        for line in recording.recorded:
            yield Fix(title, document.spans.lines.place(line.start, line.end), edit)


def fixes_of_typos(sources: Iterable[Source], request: Request) -> Iterator[Fix]:
    """Yield a fix for each error in the manifests whose correction is certain, and loses nothing."""
    for manifest in proofread(sources, request):
        for typo in (typo for typo in manifest.typos if manifest.can_fix([typo])):
            old_text = manifest.document.text[typo.edit.start : typo.edit.end]
            title = _title(typo.corrections[0], old_text, typo.edit.text)
            yield from (Fix(title, place, typo.edit) for place in typo.places)


def _title(correction: Correction, old: str, new: str) -> str:
    """Return the title of a fix in an editor, such as "Replace `a` with `b`"."""
    if correction.removed or "\n" in old:
        return f"Write `{correction.text}`"
    return f"Replace `{old}` with `{new}`"


def fixes_of_copies(sources: Iterable[Source], request: Request, report: Report) -> Iterator[Fix]:
    """Yield one fix for each live manifest that has copied values. It removes them all."""
    live, drafts = list(filter(is_live, sources)), Drafts()
    load_sources(live, request, drafts)
    for source in (source for source in live if source.name in drafts.of):
        written, joined = read(source.content, source.name), drafts.of[source.name].document
        assert joined.layers is not None
        ignored = [finding for finding in report.with_subsumed if finding.suppressed]
        in_use = {manifest_line(joined, depth, finding) or 0 for finding in ignored for depth in (2, None)}
        text = without_copies(written, joined.layers, in_use if _is_complete_run(report) else None)
        if text != written.text:
            place = written.spans.place_of((FROM,), "key")
            yield Fix(
                "Remove values copied from the deployment files", place, Edit(source.name, 0, len(written.text), text)
            )


def _is_complete_run(report: Report) -> bool:
    """Return whether the run read all files, without faults or errors in a manifest."""
    # Otherwise an ignore may be for a finding that needs a file which was not read.
    is_unread = report.gaps or report.source_errors or (report.inventory and report.inventory.of("unread"))
    return not (is_unread or report.faults or any(finding.code in MANIFEST_ERRORS for finding in report.findings))


def fixes_of_ignores(report: Report) -> Iterator[Fix]:
    """Yield a fix for each comment with unused ignores in a manifest. Other tools' files are never changed."""
    if not _is_complete_run(report):
        return
    unused: dict[tuple[str, Place], list[ReportedFinding]] = {}
    for finding in report.unsuppressed:
        if finding.code == UNUSED_IGNORE and report.sources.get(finding.file):
            unused.setdefault((finding.file, finding.place), []).append(finding)
    for (file, place), findings in unused.items():
        names = [finding.key for finding in findings]
        start, end, text = _ignore_removal(names, place, report.sources[file])
        yield Fix(f"Remove the unused ignore for {', '.join(names)}", place, Edit(file, start, end, text))


def _ignore_removal(unused: list[str], place: Place, text: str) -> tuple[int, int, str]:
    """Return the span and the new text that remove names from an ignore, or the whole comment if none is left."""
    lines = Lines(text)
    start, end = span_of(place, lines)
    name_list = _NAMES.search(text, start, end)
    if name_list and (
        remaining := [name.strip() for name in name_list[1].split(",") if name.strip() not in ("", *unused)]
    ):
        return *name_list.span(1), ", ".join(remaining)
    line_start = lines.begin(place.line)
    if code := text[line_start:start].rstrip(" \t"):
        return line_start + len(code), end, ""
    line_end = re.match(r"[ \t]*(?:\r\n|\r|\n)?", text[end : end + 200])
    return line_start, end + len(line_end[0] if line_end else ""), ""
