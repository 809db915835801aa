"""Reports the jobs, schedules, retries and provider writes that a change adds without citing them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from archlint.engine.findings.code_notes import CodeNote
from archlint.source_code.citations.new_work import WorkInCode, WorkKind
from archlint.source_code.citations.touched import EditedCitation, UnlocatedCitation
lazy from archlint.gate.code.manifests import CitingManifest, CitingManifests


def report_new_work(
    head: CitingManifest,
    manifests: CitingManifests,
    reported: Sequence[EditedCitation | UnlocatedCitation],
    lines: Iterable[tuple[str, int]],
) -> Iterator[CodeNote]:
    """Yield a note for each line with new work, except these `lines`. `reported` is the cited code that changes."""
    works = manifests.code.new_work(head.locator, manifests.own_names, manifests.change.context.request.exclude)
    # An existing citation doesn't cover a new retry around its code.
    spans = [span for span, _ in manifests.new_citations()] if works else []
    # A payment is a write too, and each line is named once.
    named = set(lines)
    for work in works:
        place = manifests.shown(work.file.path), work.line + 1
        is_known = any(map(work.is_cited_by, spans)) or any(_is_already_reported(work, item) for item in reported)
        if place not in named and not is_known and not _is_imported_schedule(work, manifests):
            named.add(place)
            yield CodeNote("new-work", *place, detail=work.kind)


def _is_already_reported(work: WorkInCode, reported: EditedCitation | UnlocatedCitation) -> bool:
    """Return whether seemingly new work, such as a payment call, may be the cited code that is already `reported`."""
    if isinstance(reported, UnlocatedCitation):
        return False
    if reported.verdict and reported.verdict.target:
        path, line = reported.verdict.target
        if path == work.file.path and line in work.lines and work.kind not in (WorkKind.RETRY, WorkKind.JOB):
            return True
    if reported.still_holds:
        return False
    edit = reported.followed
    return edit.file.path == work.file.path and edit.new is not None and work.line in edit.new.lines


def _is_imported_schedule(work: WorkInCode, manifests: CitingManifests) -> bool:
    """Return whether the work is in a deployment file that a live manifest reads, like a CronJob."""
    drafts = manifests.change.head.drafts.values()
    return not work.file.language.is_source and any(manifests.shown(work.file.path) in draft.files for draft in drafts)
