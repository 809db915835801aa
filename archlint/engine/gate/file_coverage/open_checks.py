"""Finds the changed files that were compared, but on which a check still has no verdict."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Mapping

from archlint.engine.findings.results import FileVerdict, Report
from archlint.engine.gate.deciding.change import Compared
from archlint.engine.running.subjects import CHANGE_SUBJECTS
from archlint.plugin import INFO, Trait
from archlint.production.certainty import Guess
from archlint.production.findings import key_and_file
from archlint.records import replace


def undecided_files(comparisons: Iterable[Compared], verdicts: Mapping[str, FileVerdict]) -> dict[str, FileVerdict]:
    """Return "not judged", by path, for each compared file on which a check has no verdict.

    If the file that states the value is unchanged, any compared file may have the edit, so all get that verdict.
    """
    undecided = {}
    for comparison in comparisons:
        for doubt in doubts_of(comparison):
            stating_path = os.path.realpath(doubt.file)
            for path in [stating_path] if stating_path in verdicts else verdicts:
                if verdicts[path].status == "compared":
                    undecided[path] = replace(doubt, file=verdicts[path].file)
    return undecided


def doubts_of(comparison: Compared) -> Iterator[FileVerdict]:
    """Yield "not judged" for each value on which a check has no verdict, with the file that states it."""
    yield from _lost_verdicts(comparison.report)
    yield from _unknown_values(comparison.after.report)
    yield from _unevaluated_cuts(comparison.report)
    yield from _changes_of_undecided_resources(comparison)


def _lost_verdicts(report: Report) -> Iterator[FileVerdict]:
    """Yield "not judged" for each old finding whose check now misses a value."""
    unjudged = report.since.no_longer_judged if report.since else ()
    for finding in (entry.finding for entry in unjudged if entry.misses_value):
        reason = f"{finding.code} reported a finding before, but a value it needs is now missing"
        yield FileVerdict(finding.file, "not-judged", reason, "run `archlint check --show-unknown`")


def _unknown_values(report: Report) -> Iterator[FileVerdict]:
    """Yield "not judged" for each value that a check of changes needs and one side does not know."""
    codes = report.codes_visiting(*CHANGE_SUBJECTS)
    for group in report.not_evaluated:
        if group.code in codes:
            for key, file in map(key_and_file, group.needs):
                reason = f"`{key}` is unknown before or after the change, so {group.code} can't compare it"
                yield FileVerdict(file, "not-judged", reason, "set it in the files, or review the change manually")


def _unevaluated_cuts(report: Report) -> Iterator[FileVerdict]:
    """Yield "not judged" for each weakening whose check gives only information: it cannot tell the effect.

    A team that raises these findings to warnings gets a verdict. A manifest is no deployment file, and gets none.
    """
    codes = {rule.definition.code for rule in report.rules if rule.definition.severity == INFO}
    for finding in report.unsuppressed:
        if Trait.WEAKENING in finding.traits and finding.code in codes and finding.severity == INFO and finding.address:
            file = finding.edits[0].file if finding.edits else finding.file
            reason = f"{finding.summary}, and archlint can't predict the impact"
            yield FileVerdict(file, "not-judged", reason, f"review it manually (see `archlint explain {finding.code}`)")


def _changes_of_undecided_resources(comparison: Compared) -> Iterator[FileVerdict]:
    """Yield "not judged" for each risky change that is only information because its resource may not be deployed."""
    report = comparison.report
    codes = report.codes_visiting(*CHANGE_SUBJECTS)
    doubted = [finding for finding in report.unsuppressed if finding.is_doubted and finding.code in codes]
    for draft in comparison.after.drafts.values() if doubted else ():
        guesses = draft.production.guesses()
        for finding in doubted:
            if finding.address and guesses.get(finding.address) is Guess.UNDECIDED:
                file = finding.edits[0].file if finding.edits else finding.file
                reason = f"{finding.summary}, but {Guess.UNDECIDED}"
                yield FileVerdict(file, "not-judged", reason, "set that value, or review the change manually")
