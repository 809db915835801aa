"""Gives each changed deployment file its verdict, from the results of all environments."""

from __future__ import annotations

import os
from collections.abc import Iterable

from archlint.common.notes import Note
from archlint.engine.findings.results import FileVerdict, ReportedFinding
from archlint.files.revision import Revision
from archlint.gate.context import GateContext
from archlint.gate.file_coverage.changed_files import ChangedFileVerdicts
from archlint.gate.file_coverage.deleted_values import unread_deletions
from archlint.gate.file_coverage.missing_history import (
    mark_unchecked_findings,
    notes_on_private_inputs,
    verdicts_without_history,
    without_excluded_files,
)
from archlint.gate.file_coverage.partial_clones import account_for_partial_clone
from archlint.gate.result import ComparedEnvironments, GateResult


def with_deployment_files(
    result: GateResult, environments: ComparedEnvironments, context: GateContext[Revision]
) -> GateResult:
    """Return the merged result with a verdict on each changed file, and with the deletions that no check evaluated."""
    revision = context.revision
    base_snapshots = [compared.base for compared in environments.results]
    by_path = ChangedFileVerdicts(context, environments.default, environments.results).verdicts()
    by_path |= dict(verdicts_without_history(revision, base_snapshots, by_path))
    verdicts = tuple(by_path[path] for path in sorted(by_path))
    deletions = unread_deletions(environments.results, result.report, verdicts, context)
    report = result.report.with_notes(map(Note, notes_on_private_inputs(revision, base_snapshots)))
    # `exclude` drops the verdict on a file without a base version, but can't make its findings old or fixed.
    report, summary = mark_unchecked_findings(report, result.summary, verdicts)
    summary = summary._replace(fixed=_fixed_by_checked_edits(summary.fixed, verdicts, revision))
    verdicts = without_excluded_files(verdicts, context.request.exclude)
    report, verdicts = account_for_partial_clone(report, verdicts, environments.default.base, revision)
    return result._replace(report=report, summary=summary, files=verdicts, unread_deletions=deletions)


def _fixed_by_checked_edits(
    fixed: tuple[ReportedFinding, ...], verdicts: Iterable[FileVerdict], revision: Revision
) -> tuple[ReportedFinding, ...]:
    """Return the fixed findings, except those that an edit which wasn't checked may have removed.

    That edit is in the finding's file, or anywhere if the finding's file is unchanged.
    """
    unchecked = [verdict for verdict in verdicts if verdict.status == "not-judged"]
    unchecked_files = {verdict.file for verdict in unchecked}
    has_unchecked_edit = any(verdict.has_old_state for verdict in unchecked)
    return tuple(
        finding
        for finding in fixed
        if finding.file not in unchecked_files
        and (not has_unchecked_edit or os.path.realpath(finding.file) in revision.changed)
    )
