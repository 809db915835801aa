"""Runs the checks of changes on one subject, and adds such runs to the head's report."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from msgspec.structs import replace

from archlint.engine.reporting.building import add_outcomes, report_file_finding
from archlint.engine.running.outcomes import Outcomes
from archlint.engine.system_checks import empty_system, run_file_checks
from archlint.plugin import ERROR, Check
from archlint.production.parts import Origin, Part, SourceFile
lazy from archlint.engine.findings.results import Report, ReportedFinding
lazy from archlint.engine.running.file_checks import FileSubject, FileSubjects
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.manifest.text.public_names import declared_names


class ChangeCheckRun(NamedTuple):
    """The findings of the checks of changes on one subject, and the outcomes that the report counts."""

    findings: tuple[ReportedFinding, ...]
    outcomes: Outcomes
    checks: Sequence[Check]

    def with_findings(self, findings: Iterable[ReportedFinding]) -> ChangeCheckRun:
        return ChangeCheckRun(tuple(findings), self.outcomes, self.checks)


def run_change_checks(
    change: RevisionPair, arguments: tuple[object, ...], system_name: str, manifest: str, key: str
) -> ChangeCheckRun:
    """Call each selected check whose subject is the type of `arguments[0]`, and return the findings under `key`.

    The checks run on an empty placeholder system.
    """
    (system,) = empty_system(system_name, manifest).systems.values()
    subject = FileSubject(system, ("files", key), None, None, arguments)
    settings = change.context.settings_of(manifest)
    type_name = type(arguments[0]).__name__
    # A check names its subject as text, which may be a union such as "A | B".
    subjects_by_type = {
        check.subject: [subject] for check in settings.checks if type_name in check.subject.split(" | ")
    }
    outcomes = run_file_checks(FileSubjects(system, subjects_by_type), settings, change.context.request, {})
    findings = tuple(report_file_finding(raised, _known_names(change)) for raised in outcomes.raised)
    return ChangeCheckRun(findings, outcomes, settings.checks)


def with_runs(report: Report, runs: Iterable[ChangeCheckRun]) -> Report:
    """Return the report with the findings and counts of these runs."""
    added: list[ReportedFinding] = []
    outcomes = Outcomes()
    checks: dict[str, Check] = {}
    for run in runs:
        added += run.findings
        outcomes.add(run.outcomes)
        checks |= {check.code: check for check in run.checks}
    if checks:
        # Only once, because each call wraps the report's lazy rows in another layer.
        report = add_outcomes(report, outcomes, checks.values())
    if not added:
        return report
    findings = tuple(sorted((*report.findings, *added), key=lambda finding: finding.order))
    # Gaps mean that unread files prevent a verdict. An error fails the run anyway.
    has_error = any(finding.severity == ERROR for finding in added)
    return replace(report, findings=findings, gaps=() if has_error else report.gaps)


def _known_names(change: RevisionPair) -> Iterator[str]:
    """Yield the names that either revision declares."""
    for snapshot in (change.base, change.head):
        for system_snapshot in snapshot.system_snapshots.values():
            yield from declared_names(system_snapshot.data)


class _UnparsedFile(SourceFile):
    @property
    def documents(self) -> tuple[Part, ...]:
        return ()


def unquoted_origin(name: str, line: int) -> Origin:
    """Return the start of a line in a file, without any of the file's text."""
    # In a text of only line breaks, line N starts at offset N - 1.
    return Origin(_UnparsedFile(name, "\n" * line), line - 1, line - 1)


def line_origin(change: RevisionPair, name: str, line: int) -> Origin:
    """Return the start of a line in the head version of a file."""
    file = change.context.file(name)
    start = sum(len(text) + 1 for text in file.head[: line - 1])
    return Origin(_UnparsedFile(name, "\n".join(file.head)), start, start)
