"""Finds the changed files that were compared, but on which a check still has no verdict."""

from __future__ import annotations

import os
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence

from msgspec.structs import replace

from archlint.engine.findings.needed_ignores import NeededIgnore
from archlint.engine.findings.results import FileVerdict, Report, ReportedFinding, UncheckedFinding
from archlint.engine.running.subjects import CHANGE_SUBJECTS
from archlint.engine.suppression.admission import subject_name
from archlint.files.gitignore import Rules
from archlint.files.inventory import is_excluded_part, part_id
from archlint.gate.result import EnvironmentResult
from archlint.plugin import INFO, Trait
from archlint.production.findings import key_and_file
lazy from archlint.gate.file_coverage.guessed_roles import verdicts_on_doubted_findings


def partly_checked_files(
    comparisons: Iterable[EnvironmentResult],
    verdicts: Mapping[str, FileVerdict],
    changed: Container[str],
    exclude: Sequence[Rules],
) -> dict[str, FileVerdict]:
    """Return "not checked", by path, for each compared file on which a check has no verdict.

    If the file that sets the value is unchanged, any compared file may have the edit, so all get that verdict.
    """
    partly_checked: dict[str, FileVerdict] = {}
    for comparison in comparisons:
        for unchecked in unchecked_in(comparison):
            if any(is_excluded_part(part, exclude) for part in unchecked.parts):
                continue
            source_path = os.path.realpath(unchecked.file)
            if unchecked.ignores and source_path not in verdicts and source_path in changed:  # such as `.env`
                verdicts = {**verdicts, source_path: FileVerdict(unchecked.file, "compared")}
            affected_paths = [source_path] if source_path in verdicts else list(verdicts)
            for path in affected_paths:
                current = partly_checked.get(path, verdicts[path])
                if verdicts[path].status == "compared":
                    partly_checked[path] = _merge_parts_and_ignores(
                        other=current, verdict=replace(unchecked, file=current.file)
                    )
                elif current.status == "not-judged":
                    partly_checked[path] = _merge_parts_and_ignores(other=unchecked, verdict=current)
    return partly_checked


def _merge_parts_and_ignores(other: FileVerdict, verdict: FileVerdict) -> FileVerdict:
    """Add the unread parts and needed ignores of `other` to `verdict`, because a file only shows one verdict."""
    return replace(verdict, parts=(*other.parts, *verdict.parts), ignores=(*other.ignores, *verdict.ignores))


def _ignores_for(finding: ReportedFinding) -> tuple[NeededIgnore]:
    return (NeededIgnore((finding.selector,), subject=subject_name(finding)),)


def unchecked_in(comparison: EnvironmentResult) -> Iterator[FileVerdict]:
    """Yield "not checked" for each value on which a check has no verdict, with the file that sets it."""
    yield from _lost_verdicts(comparison.summary.no_longer_checked)
    yield from _unknown_values(comparison.head_report)
    yield from _unevaluated_cuts(comparison.report)
    if any(finding.doubt for finding in comparison.report.unsuppressed):
        yield from verdicts_on_doubted_findings(comparison)


def _lost_verdicts(unchecked: Iterable[UncheckedFinding]) -> Iterator[FileVerdict]:
    """Yield "not checked" for each base finding whose check now misses a value."""
    for finding in (entry.finding for entry in unchecked if entry.misses_value):
        reason = f"{finding.code} reported a finding before, but a value it needs is now unknown"
        advice = "set that value in the files, or review the change manually"
        part = part_id(os.path.realpath(finding.file), f"{finding.component} {finding.code}")
        yield FileVerdict(finding.file, "not-judged", reason, advice, parts=(part,))


def _unknown_values(report: Report) -> Iterator[FileVerdict]:
    """Yield "not checked" for each value that a check of changes needs and one snapshot does not know."""
    codes = report.codes_visiting(*CHANGE_SUBJECTS)
    for group in report.not_evaluated:
        if group.code in codes:
            for key, file in map(key_and_file, group.needs):
                reason = f"`{key}` is unknown before or after the change, so {group.code} can't compare it"
                advice = "set it in the files, or review the change manually"
                yield FileVerdict(file, "not-judged", reason, advice, parts=(part_id(os.path.realpath(file), key),))


def _unevaluated_cuts(report: Report) -> Iterator[FileVerdict]:
    """Yield "not checked" for each weakening that is only an info finding because its impact is unknown.

    This doesn't apply if the team raises such findings to warnings, or if the edit is in a manifest.
    """
    codes = {rule.definition.code for rule in report.rules if rule.definition.severity == INFO}
    for finding in report.unsuppressed:
        is_info = finding.code in codes and finding.severity == INFO
        is_in_deployment_file = bool(finding.address)
        if Trait.WEAKENING in finding.traits and is_info and is_in_deployment_file:
            file = finding.edits[0].file if finding.edits else finding.file
            reason = f"{finding.message}, which archlint can't verify"
            advice = f"review it manually (see `archlint explain {finding.code}`)"
            yield FileVerdict(
                file, "not-judged", reason, advice, ignores=_ignores_for(finding), finding=finding.fingerprint
            )
