"""Writes the advice to revert the edits that caused a finding."""

from __future__ import annotations

from archlint.engine.findings.results import DIFFERENT, THERE, Edit, ReportedFinding
from archlint.manifest.field_paths import field_of
from archlint.records import replace


def advise_rollback(edit: Edit) -> str:
    """Return the sentence that tells the user to revert an edit."""
    if not edit.before:
        return f"Remove the new `{edit.name}`."
    if edit.before in (THERE, DIFFERENT):
        return f"Restore `{edit.name}`."
    return f"Revert `{edit.name}` to {edit.before}."


def with_rollback(finding: ReportedFinding) -> ReportedFinding:
    """Return the finding with reverting its edits as a further way to fix it."""
    edits = finding.edits
    if not finding.fix_text or all(_only_declares_risk(edit, finding) or _is_advised(edit, finding) for edit in edits):
        return finding
    rollback = "revert the edit." if len(edits) == 1 else "revert the edits."
    return replace(finding, rollback=rollback)


def _only_declares_risk(edit: Edit, finding: ReportedFinding) -> bool:
    """Return whether the edit only declares the risk, as `backup: none` does. Reverting that would just hide it."""
    was_unset = not edit.before
    return was_unset and field_of(edit.name) == field_of(finding.path)


def _is_advised(edit: Edit, finding: ReportedFinding) -> bool:
    """Return whether the finding's first fix already advises the value from before the edit."""
    values = (value for alternative in finding.alternatives[:1] for value in alternative.values)
    return any(field_of(value.path) == field_of(edit.name) and value.value == edit.before for value in values)
