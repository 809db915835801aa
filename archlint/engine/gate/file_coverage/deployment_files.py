"""Gives each changed deployment file its verdict, from the results of all environments."""

from __future__ import annotations

from archlint.engine.gate.context import GateContext
from archlint.engine.gate.file_coverage.changed_files import ChangedFileVerdicts
from archlint.engine.gate.file_coverage.deleted_values import unread_deletions
from archlint.engine.gate.file_coverage.missing_history import (
    mark_unchecked_findings,
    notes_on_private_inputs,
    verdicts_without_history,
    without_excluded_files,
)
from archlint.engine.gate.file_coverage.partial_clones import account_for_partial_clone
from archlint.engine.gate.result import ComparedEnvironments, GateResult
from archlint.files.revision import Revision
from archlint.notes import Note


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
    verdicts = without_excluded_files(verdicts, context.request.exclude)
    report, verdicts = account_for_partial_clone(report, verdicts, environments.default.base, revision)
    return result._replace(report=report, summary=summary, files=verdicts, unread_deletions=deletions)
