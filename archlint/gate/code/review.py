"""The steps that compare a change's code with the manifests that cite it, and report its retried writes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec import Struct

from archlint.engine.findings.code_notes import CodeNote, merged_notes
from archlint.engine.findings.results import FileVerdict, Report, ReportedFinding
from archlint.gate.change_checks.runs import ChangeCheckRun
from archlint.gate.code.cited import report_edits
from archlint.gate.code.edited import EditedCitedValue, edited_values
from archlint.gate.code.manifests import CitingManifests
from archlint.gate.code.origins import dropped_origins, missing_code, report_unchecked_citations, wrong_new_origins
from archlint.gate.code.retried import RetriedWriteReview
from archlint.gate.code.uncited import report_new_work
from archlint.production.cited_code import ChangedCode, UncitedPayment
from archlint.source_code.citations.touched import EditedCitation, UnlocatedCitation
lazy from archlint.gate.deciding.new_findings import NewFindings

_Result = ChangeCheckRun | CodeNote | FileVerdict


class CodeReview(Struct, frozen=True):
    """The findings, notes and unchecked files of a change's code."""

    runs: tuple[ChangeCheckRun, ...]
    notes: tuple[CodeNote, ...]
    unchecked_files: tuple[FileVerdict, ...]


def review_code(new_findings: NewFindings, report: Report) -> CodeReview:
    """Compare the change's code with the manifests. `report` has all other findings on the head and on the change."""
    results = list(_results(CitingManifests(new_findings, report)))
    return CodeReview(
        runs=_without_repeats([result for result in results if isinstance(result, ChangeCheckRun)]),
        notes=merged_notes(result for result in results if isinstance(result, CodeNote)),
        unchecked_files=tuple(result for result in results if isinstance(result, FileVerdict)),
    )


def _without_repeats(runs: Sequence[ChangeCheckRun]) -> tuple[ChangeCheckRun, ...]:
    """Return the runs with only the last finding of each fingerprint."""
    last = {finding.fingerprint: finding for finding in _findings_in(runs)}
    return tuple(
        run.with_findings(finding for finding in run.findings if last[finding.fingerprint] is finding) for run in runs
    )


def _findings_in(results: Sequence[_Result]) -> list[ReportedFinding]:
    return [finding for result in results if isinstance(result, ChangeCheckRun) for finding in result.findings]


def _results(manifests: CitingManifests) -> Iterator[_Result]:
    # 1. Follow the citations of the base revision, so that deleting an origin hides nothing.
    affected = {base: manifests.code.touched(base.locator) for base in manifests.base}
    edited: list[EditedCitedValue] = []
    for base, touched in affected.items():
        items = [item for item in touched if not item.still_holds]
        is_checked = manifests.is_checked(ChangedCode, base.snapshot)
        if is_checked or manifests.is_omitted(ChangedCode, base.snapshot):
            edited += edited_values([item for item in items if isinstance(item, EditedCitation)], base, manifests)
        if is_checked:
            yield from report_unchecked_citations(
                [item for item in items if isinstance(item, UnlocatedCitation)], base, manifests
            )
            yield from dropped_origins(base, manifests, {item.value for item in items})
    # 2. Try what each edit implies, unless the author has confirmed the code.
    on_edits = list(report_edits(edited, manifests))
    yield from on_edits
    # 3. Report the new retried writes, which need no citation.
    retried = RetriedWriteReview(manifests, _settled_edits(edited, on_edits, manifests))
    yield from retried.results()
    # 4. Check the new citations, and look for new work that has none.
    confirming = {value.confirmation for value in edited if value.confirmation}
    for head in manifests.head.values():
        if manifests.is_checked(ChangedCode, head.snapshot):
            yield from wrong_new_origins(head, manifests, confirming)
        if manifests.is_checked(UncitedPayment, head.snapshot):
            touched = [item for items in affected.values() for item in items]
            yield from report_new_work(head, manifests, touched, retried.lines)
    # 5. Name the citations that protect nothing, unless a step above has dealt with them.
    yield from missing_code(manifests, {item.value.citation.place for items in affected.values() for item in items})


def _settled_edits(
    edited: Sequence[EditedCitedValue], results: Sequence[_Result], manifests: CitingManifests
) -> list[EditedCitedValue]:
    """Return the edits that have a finding, or whose value the author has confirmed or updated."""
    blocked = {(finding.file, finding.place.line) for finding in _findings_in(results)}

    def is_blocked(value: EditedCitedValue) -> bool:
        followed = value.touched.followed
        return (manifests.shown(followed.file.path), followed.line) in blocked

    return [value for value in edited if value.confirmation or value.is_updated or is_blocked(value)]
