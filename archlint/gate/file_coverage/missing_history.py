"""Handles deployment files whose base version git cannot give. Their findings are neither old nor new."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from msgspec.structs import replace

from archlint.engine.findings.results import FileVerdict, Report, ReportedFinding, Suppressed
from archlint.files.discovery import shown_path
from archlint.files.gitignore import Rules
from archlint.files.inventory import is_excluded_part, part_id
from archlint.files.revision import Revision
from archlint.gate.file_coverage.unchecked_files import moved_submodule_verdict
from archlint.gate.file_coverage.unused_files import holds_secrets
from archlint.gate.result import ChangeSummary
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
from archlint.importers.selection.purposes import purpose_of
from archlint.knowledge.words import word_list

_AUDIT_ADVICE = "check it with `archlint check` without `--new-since`"
_FILTER_ADVICE = f"move what isn't secret to a file without a filter, or {_AUDIT_ADVICE}"


def verdicts_without_history(
    revision: Revision, base_snapshots: Sequence[RevisionSnapshot], verdicts: Mapping[str, FileVerdict]
) -> Iterator[tuple[str, FileVerdict]]:
    """Yield the path and "not checked" for each deployment file that has no base version in git.

    Such a file is filtered, ignored, or in a missing submodule. These verdicts replace the
    `verdicts` from the inventories.
    """
    for path, name in revision.filtered.items():
        if path in verdicts and verdicts[path].status in ("compared", "not-judged"):
            yield _unchecked_verdict(
                path, f"git stores it through the '{name}' filter, so it can't be compared", _FILTER_ADVICE
            )
    for path in revision.moved_submodules:
        if _may_deploy(path, revision, base_snapshots):
            yield path, moved_submodule_verdict(path)
    # An ignored file may be generated from any changed file, unless the change only edits documentation.
    if not revision.changed or not all(path.endswith(word_list("ending of a document")) for path in revision.changed):
        for path in _ignored_files(revision, base_snapshots):
            if not _is_private_input(path):
                yield _unchecked_verdict(
                    path, "git ignores it, so it can't be compared", f"commit it, or {_AUDIT_ADVICE}"
                )


def notes_on_private_inputs(revision: Revision, base_snapshots: Iterable[RevisionSnapshot]) -> Iterator[str]:
    """Yield a note for each variable or secret file that is read, but that git ignores."""
    for path in filter(_is_private_input, _ignored_files(revision, base_snapshots)):
        yield f"git ignores {shown_path(path)}, so changes to it aren't detected"


def _ignored_files(revision: Revision, base_snapshots: Iterable[RevisionSnapshot]) -> list[str]:
    """Return the files that the base revision had to read from today's disk, because git does not have them."""
    drawn = {
        os.path.realpath(path)
        for snapshot in base_snapshots
        for draft in snapshot.drafts.values()
        for path in draft.drawn_from
    }
    # Leave out installed Terraform modules: their version identifies them.
    return sorted(path for path in drawn if revision.lacks(path) and ".terraform" not in Path(path).parts)


def _is_private_input(path: str) -> bool:
    """Return whether the file holds variables or secrets. People keep such files out of git on purpose."""
    return path.endswith(".tfvars") or holds_secrets(path)


def mark_unchecked_findings(
    report: Report, summary: ChangeSummary, verdicts: Iterable[FileVerdict]
) -> tuple[Report, ChangeSummary]:
    """Return the report and summary in which no finding in a file without a base version is old or revealed."""
    reasons = {verdict.file: verdict.reason for verdict in verdicts if not verdict.has_old_state}

    def mark_unchecked(finding: ReportedFinding) -> ReportedFinding:
        if finding.file not in reasons or finding.suppressed is None or finding.suppressed.by != "new-since":
            return finding
        return replace(finding, suppressed=Suppressed("new-since", f"not checked: {reasons[finding.file]}"))

    revealed = tuple(finding for finding in summary.revealed if finding.file not in reasons)
    findings = tuple(map(mark_unchecked, report.findings))
    return replace(report, findings=findings), summary._replace(revealed=revealed)


def without_excluded_files(verdicts: Iterable[FileVerdict], exclude: Sequence[Rules]) -> tuple[FileVerdict, ...]:
    """Return the verdicts, except those on files whose missing base version `exclude` accepts."""

    def is_excluded(verdict: FileVerdict) -> bool:
        return bool(verdict.parts) and all(is_excluded_part(part, exclude) for part in verdict.parts)

    return tuple(verdict for verdict in verdicts if verdict.has_old_state or not is_excluded(verdict))


def _may_deploy(path: str, revision: Revision, base_snapshots: Iterable[RevisionSnapshot]) -> bool:
    """Return whether a missing path may hold deployment files: it is in a searched folder, or a part is unread."""
    if purpose_of(revision.from_root(path)) in ("examples", "tests", "development"):
        return False
    inventories = [snapshot.report.inventory for snapshot in base_snapshots if snapshot.report.inventory]
    is_searched = any(Path(path).is_relative_to(folder) for inventory in inventories for folder in inventory.searched)
    return is_searched or any(inventory.of("unread") for inventory in inventories)


def _unchecked_verdict(path: str, reason: str, advice: str) -> tuple[str, FileVerdict]:
    """Return the path, and the verdict "not checked" for a file that has no base version."""
    return path, FileVerdict(
        shown_path(path), "not-judged", reason, advice, has_old_state=False, parts=(part_id(path, "no-base-version"),)
    )
