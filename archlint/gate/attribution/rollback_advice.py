"""Writes the advice to revert the edits that caused a finding."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.engine.findings.results import DIFFERENT, THERE, Edit, ReportedAlternative, ReportedFinding
from archlint.manifest.field_paths import field_of


def rollback_of_edit(edit: Edit) -> ReportedAlternative | None:
    """Return the fix that reverts an edit, or None if that would only hide the risk."""
    written = edit.written_on_line[0]
    if written.is_fact:
        return None
    name = f"`{written.full_key}`" if written.full_key else written.owner
    if written.kind == "added":
        text = f"Remove {name}."
    elif written.kind == "changed" and written.before:
        text = f"Revert {name} to {written.before}."
    else:
        text = f"Restore {name}." if name else "Revert the edit."
    return ReportedAlternative(text, is_revert=True)


def with_rollback(finding: ReportedFinding) -> ReportedFinding:
    """Return the finding with reverting its edits as a further way to fix it, and its fixes that do so marked."""
    edits = finding.edits
    finding = finding.with_alternatives(
        [replace(way, is_revert=any(_restores(way, edit) for edit in edits)) for way in finding.alternatives]
    )
    if not finding.fix_text or any(edit.written_on_line[0].is_fact for edit in edits):
        return finding
    first_fix = finding.alternatives[:1]
    if all(_only_declares_risk(edit, finding) or any(_restores(way, edit) for way in first_fix) for edit in edits):
        return finding
    rollback = "revert the edit." if len(edits) == 1 else "revert the edits."
    return replace(finding, rollback=rollback)


def with_rollback_of_edited_key(finding: ReportedFinding) -> ReportedFinding:
    """Return a finding on a change whose fix reverts the key that its author edited, in place of the rendered one."""
    is_at_its_edit = finding.annotated == (finding.file, finding.place)
    if is_at_its_edit or len(finding.edits) > 1 or not finding.alternatives or not finding.alternatives[0].is_revert:
        return finding
    return finding.with_alternatives(
        [rollback_of_edit(finding.edits[0]) or finding.alternatives[0], *finding.alternatives[1:]]
    )


def _only_declares_risk(edit: Edit, finding: ReportedFinding) -> bool:
    """Return whether the edit only declares the risk, as `backup: none` does. Reverting that would just hide it."""
    was_unset = not edit.before
    return was_unset and field_of(edit.name) == field_of(finding.path)


def _restores(fix: ReportedAlternative, edit: Edit) -> bool:
    """Return whether the fix advises the value from before the edit, for its field or its key in a deployment file."""
    if edit.before in ("", THERE, DIFFERENT):
        return False
    advised = [(field_of(value.path), value.value) for value in fix.values]
    advised += [(step.key, step.value) for step in fix.steps]
    return (field_of(edit.name), edit.before) in advised
