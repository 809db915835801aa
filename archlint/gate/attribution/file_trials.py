"""Tests which edits of deployment files a finding follows from: the head is checked again with them reverted."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence

from msgspec.structs import replace

from archlint.engine.running.trial_budget import FOR_FILE_ROLLBACKS, TrialBudget
from archlint.engine.running.worse import is_worse
from archlint.engine.session import check_revision
from archlint.engine.suppression.admission import admit_all
from archlint.files.overlay import File, Node, Overlay
from archlint.gate.matching.finding_keys import key_of
lazy from archlint.engine.findings.results import Report, ReportedFinding
lazy from archlint.files.revision import Difference
lazy from archlint.gate.context import GateContext
lazy from archlint.gate.diff.lines import ChangedFile, FileHunk
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot

Texts = Mapping[str, str]
"""The text of files by their names. An empty one deletes its file."""
_MIN_TRIAL_COST = 100


class FileTrials:
    """Checks the head with other texts in some files. Each trial reads the files again, so few fit the budget."""

    def __init__(self, context: GateContext[Difference], head: RevisionSnapshot) -> None:
        self._context = context
        self._head = head
        self._budget = TrialBudget(FOR_FILE_ROLLBACKS, least_cost=_MIN_TRIAL_COST)
        self._reports: dict[tuple[tuple[str, str], ...], Report | None] = {}

    def needed_reverts[Revert](
        self, finding: ReportedFinding, reverts: Sequence[Revert], texts_with: Callable[[Sequence[Revert]], Texts]
    ) -> list[Revert] | None:
        """Return the fewest reverts that end or ease a finding as much as all do, preferring the first.

        Return [] if they have no effect on it, and None if that can't be tested.
        """
        now = _like(finding, self._head.report)
        best = self._remaining(finding, texts_with(reverts)) if now else None
        if best is None:
            return None
        if not _are_worse(now, best):
            return []

        def is_enough(chosen: Sequence[Revert]) -> bool:
            remaining = self._remaining(finding, texts_with(chosen))
            return remaining is not None and not _are_worse(remaining, best)

        return _fewest([], list(reverts), is_enough)

    def _remaining(self, finding: ReportedFinding, texts: Texts) -> list[ReportedFinding] | None:
        """Return what is left of a finding with these texts, or None if they can't be checked."""
        key = tuple(sorted(texts.items()))
        if key not in self._reports:
            self._reports[key] = self._check(texts)
        report = self._reports[key]
        return None if report is None else _like(finding, report)

    def _check(self, texts: Texts) -> Report | None:
        head = self._head
        if not self._budget.spend(sum(len(draft.files) for draft in head.drafts.values())):
            return None
        tree = head.request.tree
        nodes: dict[str, Node] = dict(tree.nodes) if isinstance(tree, Overlay) else {}
        for name, text in texts.items():
            nodes[tree.real(name)] = File.with_content(text.encode(errors="replace")) if text else None
        request = replace(head.request, tree=Overlay(nodes), allow_empty=True, tries_fixes=False)
        context = self._context
        report = check_revision(head.sources, request, admit_all, context.settings_of, context.registry).report
        # A file that no longer parses has no findings either.
        has_new_error = len(report.source_error_records) > len(head.report.source_error_records)
        return None if has_new_error or len(report.faults) > len(head.report.faults) else report


def texts_without(hunks: Sequence[FileHunk], file: Callable[[str], ChangedFile]) -> Texts:
    """Return the head's text of each file that has one of these hunks, with them reverted."""
    lines = {hunk.file: list(file(hunk.file).head) for hunk in hunks}
    for name, base, head in sorted(hunks, key=lambda hunk: (hunk.head.start, hunk.base.start), reverse=True):
        lines[name][head.start - 1 : head.stop - 1] = file(name).base[base.start - 1 : base.stop - 1]
    return {name: "".join(f"{line}\n" for line in lines[name]) for name in lines}


def _fewest[Revert](
    kept: list[Revert], candidates: list[Revert], is_enough: Callable[[Sequence[Revert]], bool]
) -> list[Revert]:
    """Return a minimal part of the candidates that is enough with `kept`, which alone isn't. This is QuickXplain."""
    if len(candidates) == 1:
        return candidates
    first = candidates[: len(candidates) // 2]
    second = candidates[len(first) :]
    if is_enough([*kept, *first]):
        return _fewest(kept, first, is_enough)
    of_second = _fewest([*kept, *first], second, is_enough)
    if is_enough([*kept, *of_second]):
        return of_second
    return [*_fewest([*kept, *of_second], first, is_enough), *of_second]


def _like(finding: ReportedFinding, report: Report) -> list[ReportedFinding]:
    key = key_of(finding)
    return [other for other in report.with_subsumed if other.code == finding.code and key_of(other) == key]


def _are_worse(findings: Sequence[ReportedFinding], others: Sequence[ReportedFinding]) -> bool:
    if len(findings) != len(others):
        return len(findings) > len(others)
    # No tolerance: each of several small edits is a cause.
    return any(is_worse(finding, other, tolerance=1) for finding, other in zip(findings, others, strict=True))
