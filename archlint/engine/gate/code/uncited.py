"""Reports the jobs, schedules, retries and provider writes that a change adds without citing them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.citations.citing import path_from_manifest
from archlint.citations.following import FollowedSpan
from archlint.citations.new_work import WorkInCode, WorkKind
from archlint.citations.touched import EditedCitation, UnlocatedCitation
from archlint.engine.findings.code_notes import CodeNote
from archlint.engine.gate.deciding.hidden_findings import findings_on
from archlint.production.cited_code import UncitedPayment

if TYPE_CHECKING:
    from archlint.citations.spans import CodeSpan
    from archlint.engine.findings.results import ReportedFinding
    from archlint.engine.gate.code.manifests import CitingManifest, CitingManifests


def report_new_work(
    head: CitingManifest, manifests: CitingManifests, reported: Sequence[EditedCitation | UnlocatedCitation]
) -> Iterator[ReportedFinding | CodeNote]:
    """Yield a finding for each unsafe payment, and a note for other work. `reported` is the cited code that changes."""
    comparison = manifests.comparison
    names = [source.name for source in comparison.after.written if not source.is_other]
    works = manifests.change.new_work(head.locator, names, comparison.request.exclude)
    if not works:
        return
    spans = list(_newly_cited_spans(manifests))
    cited = [work for work in works if any(map(work.is_cited_by, spans))]
    works = [
        work
        for work in works
        if work not in cited and not any(_is_already_reported(work, item, works) for item in reported)
    ]
    works = [work for work in works if not _is_imported_schedule(work, manifests)]
    unsafe = [
        work for work in works if work.kind is WorkKind.UNSAFE_PAYMENT and not _is_covered(work, cited, manifests)
    ]
    for work in unsafe:
        citation = f"{path_from_manifest(work.file.path, head.locator)}:{work.line + 1}"
        subject = UncitedPayment(manifests.origin_at(work.file.path, work.line + 1), citation)
        yield from findings_on(comparison, (subject,), head.version.name, head.version.document.name, citation)
    yield from _notes_on_work(works, unsafe, manifests)


def _notes_on_work(
    works: Sequence[WorkInCode], unsafe: Sequence[WorkInCode], manifests: CitingManifests
) -> Iterator[CodeNote]:
    """Yield a note for each line with new work, except those of `unsafe` payments, which have a finding."""
    # A payment is a write too, and each line is named once.
    named = {(work.file, work.line) for work in unsafe}
    for work in works:
        if (work.file, work.line) not in named:
            named.add((work.file, work.line))
            kind = WorkKind.PAYMENT if work.kind is WorkKind.UNSAFE_PAYMENT else work.kind
            yield CodeNote("new-work", manifests.shown(work.file.path), work.line + 1, detail=kind)


def _newly_cited_spans(manifests: CitingManifests) -> Iterator[CodeSpan]:
    """Yield the code of each added citation. An existing citation doesn't cover a new retry around its code."""
    for head in manifests.head.values():
        for located in map(head.locator.locate, filter(manifests.is_new, head.locator.values)):
            if isinstance(located, FollowedSpan) and located.new is not None:
                yield located.new


def _is_already_reported(
    work: WorkInCode, reported: EditedCitation | UnlocatedCitation, works: Sequence[WorkInCode]
) -> bool:
    """Return whether seemingly new work, such as a payment call, may be the cited code that is already `reported`."""
    is_unsafe_payment = work.kind is WorkKind.UNSAFE_PAYMENT
    if isinstance(reported, UnlocatedCitation):
        # If the file has no other new work, an existing payment lost its idempotency key. It may be the cited line.
        has_only_unsafe_payments = all(
            other.kind is WorkKind.UNSAFE_PAYMENT for other in works if other.file is work.file
        )
        return is_unsafe_payment and has_only_unsafe_payments and reported.file.path == work.file.path
    if reported.verdict and reported.verdict.target:
        path, line = reported.verdict.target
        if path == work.file.path and line in work.lines and work.kind not in (WorkKind.RETRY, WorkKind.JOB):
            return True
    if reported.still_holds:
        return False
    edit = reported.followed
    if edit.file.path != work.file.path:
        return False
    starts_in_edited_code = edit.new is not None and work.line in edit.new.lines
    # `edit.line` counts from 1, and the work's lines from 0.
    return starts_in_edited_code or (is_unsafe_payment and edit.line - 1 in work.lines)


def _is_imported_schedule(work: WorkInCode, manifests: CitingManifests) -> bool:
    """Return whether the work is in a deployment file that a live manifest reads, like a CronJob."""
    drafts = manifests.comparison.after.drafts.values()
    return not work.file.language.is_source and any(manifests.shown(work.file.path) in draft.files for draft in drafts)


def _is_covered(payment: WorkInCode, cited: Sequence[WorkInCode], manifests: CitingManifests) -> bool:
    """Return whether the manifest describes the payment's retry, or an importer has read the payment itself."""
    for work in cited:
        if work.kind is WorkKind.RETRY and work.file is payment.file and payment.line in work.lines:
            return True
    findings = manifests.comparison.after.report.with_subsumed
    payment_file = manifests.shown(payment.file.path)
    reported_lines = [(finding.file, finding.place.line) for finding in findings]
    reported_lines += ((related.file, related.place.line) for finding in findings for related in finding.related)
    # Findings count lines from 1, and `WorkInCode` from 0.
    return any(file == payment_file and line - 1 in payment.lines for file, line in reported_lines)
