"""Asks about a job's new options, and only loads a parser if the text shows a job for which they matter."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from archlint.manifest.citations import CitedValue
from archlint.source_code.citations.following import FollowedSpan, Follower
from archlint.source_code.citations.locating import Locator
from archlint.source_code.citations.new_work import WorkInCode, WorkKind, added_work, work_in
from archlint.source_code.citations.snapshots import Snapshot
from archlint.source_code.citations.spans import definition_around, extent_of
from archlint.source_code.citations.touched import CodeVerdict, EditedCitation, edit_with
from archlint.source_code.retries.signs import has_sign
lazy from archlint.source_code.citations.job_options import JobOptionChange
lazy from archlint.source_code.readers.outcomes import Happening

_JOB_LIMIT = "max_deliveries"
_LIMITS = frozenset({_JOB_LIMIT, "retries", "attempts"})


def overridden_limits(
    value: CitedValue, base: Locator, related: Collection[str], head_files: Snapshot, follower: Follower
) -> list[EditedCitation]:
    """Return a doubt if a cited retry limit gains a sibling in the `related` files, such as `retryUntil`."""
    path = value.paths[0]
    located = base.locate(value) if related and path[-1] in _LIMITS else None
    span = located.new if isinstance(located, FollowedSpan) else None
    if span is None:
        return []
    change = JobOptionChange(span.file.path, related, base.timeline.files, head_files)
    place = change.overriding(span.lines, is_job_limit=path[-1] == _JOB_LIMIT)
    if place is None:
        return []
    file, line = place
    works = added_work([(base.timeline.files(file), head_files(file))])
    if any(work.kind is WorkKind.RETRY and work.line == line for work in works):
        return []  # it is named as a new retry
    evidence = extent_of(head_files(file), range(line, line + 1))
    verdict = CodeVerdict(path, Happening.JOB_OPTION, span=follower.follow(span).new, evidence=evidence)
    return [edit_with(verdict, value, span, follower)]


def unknown_options(paths: Collection[str], base_files: Snapshot, head_files: Snapshot) -> Iterator[WorkInCode]:
    """Yield the new, unknown options of the jobs in these files that write to another service without a key."""
    for file in map(head_files, paths):
        is_edited_job = (
            file.language.is_source and not base_files(file.path).problem and has_sign("retry or job", file.text)
        )
        works = work_in(file) if is_edited_job else []
        if not any(work.kind is WorkKind.JOB for work in works):
            continue
        for write in (work for work in works if work.kind is WorkKind.WRITE):
            head = definition_around(file, write.line)
            function = write.lines if head is None else file.block(head)
            if has_sign("certain key", "\n".join(file.lines[function.start : function.stop])):
                continue
            if place := JobOptionChange(file.path, paths, base_files, head_files).unknown(write.lines):
                path, line = place
                yield WorkInCode(WorkKind.OPTION, head_files(path), line, range(line, line + 1))
