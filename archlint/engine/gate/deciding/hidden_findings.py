"""Adds findings on what a change hides from archlint. They need both reports, so they are made last."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.engine.findings.priority import by_urgency
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.gate.loading.sides import CheckedRevision, system_of
from archlint.engine.gate.matching.findings import Matching
from archlint.engine.reporting.building import add_outcomes, report_file_finding
from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.system_checks import empty_system, run_file_checks
from archlint.plugin import Severity
from archlint.production.blind_spots import LessStated, LostPart
from archlint.production.parts import Origin, Part, SourceFile

if TYPE_CHECKING:
    from archlint.engine.gate.deciding.new_findings import Comparison


class _UnparsedFile(SourceFile):
    @property
    def documents(self) -> tuple[Part, ...]:
        return ()


def add_hidden_risks(comparison: Comparison) -> set[str]:
    """Run the checks of lost parts and of removed manifest facts, and add their findings to the comparison.

    Return the manifests whose removed facts hide a finding.
    """
    removed_facts = list(_removed_facts(comparison))
    findings: list[ReportedFinding] = []
    for manifest, system, file, subject in (*_lost_parts(comparison), *removed_facts):
        findings += findings_on(comparison, (subject,), system, manifest, file)
    comparison.add_findings(findings)
    return {manifest for manifest, *_ in removed_facts}


def findings_on(
    comparison: Comparison, arguments: tuple[object, ...], system_name: str, manifest: str, key: str
) -> list[ReportedFinding]:
    """Call each selected check whose subject is the type of `arguments[0]`, and return the findings under `key`.

    The outcomes are also counted in the head report. The checks run on an empty placeholder system.
    """
    from archlint.engine.running.file_checks import FileSubject, FileSubjects

    (system,) = empty_system(system_name, manifest).systems.values()
    subject = FileSubject(system, ("files", key), None, None, arguments)
    settings = comparison.settings_of(manifest)
    type_name = type(arguments[0]).__name__
    # A check names its subject as text, which may be a union such as "A | B".
    subjects_by_type = {
        check.subject: [subject] for check in settings.checks if type_name in check.subject.split(" | ")
    }
    outcomes = run_file_checks(FileSubjects(system, subjects_by_type), settings, comparison.request, {})
    comparison.after.report = add_outcomes(comparison.after.report, outcomes, settings.checks)
    return [report_file_finding(raised, _known_names(comparison)) for raised in outcomes.raised]


def _known_names(comparison: Comparison) -> Iterator[str]:
    """Yield the names that either revision declares."""
    from archlint.manifest.text.public_names import declared_names

    for side in (comparison.before, comparison.after):
        for version in side.versions.values():
            yield from declared_names(version.data)


def _lost_parts(comparison: Comparison) -> Iterator[tuple[str, str, str, LostPart]]:
    """Yield the manifest, system, path and subject for each part of production that is no longer read."""
    for name, draft in comparison.after.drafts.items():
        parts = comparison.parts(system_of(draft))
        for entry in {entry.path: entry for entry in parts.lost}.values():
            origin = _first_edit(comparison, _changed_file_in(entry.path, comparison.changed))
            part = LostPart(origin, entry.path, entry.reason, entry.advice, entry.is_rejected, tuple(parts.vanished))
            yield name, system_of(draft), entry.path, part


def _changed_file_in(part: str, changed: Sequence[str]) -> str:
    """Return a changed file inside the part, or the part itself if there is none."""
    folder = os.path.join(os.path.realpath(part), "")
    inside = (name for name in changed if f"{os.path.realpath(name)}{os.sep}".startswith(folder))
    # A hidden file, such as `.terraform.lock.hcl`, is the last choice.
    return min(inside, key=lambda name: os.path.basename(name).startswith("."), default=part)


def _removed_facts(comparison: Comparison) -> Iterator[tuple[str, str, str, LessStated]]:
    """Yield the manifest, system, file and subject for each live manifest whose removed facts hide findings.

    The facts are loads, SLOs and limits, which `after_with_old_demands` puts back into the head.
    """
    if (with_old_demands := comparison.sides.after_with_old_demands) is None:
        return
    hidden = _hidden_findings(comparison, with_old_demands)
    report = comparison.after.report
    for name, draft in with_old_demands.drafts.items():
        system = system_of(draft)
        messages = tuple(finding.message for finding in hidden if finding.system == system)
        is_broken = name in report.sources and system not in report.scope.systems
        if messages and not is_broken:
            yield name, system, name, LessStated(_first_edit(comparison, name), messages)


def _hidden_findings(comparison: Comparison, with_old_demands: CheckedRevision) -> list[ReportedFinding]:
    """Return the warnings and errors that vanish, or become info, without the facts that the change removes."""
    # A rewritten manifest has lost its ignore comments, so take the suppressed findings from the base revision.
    accepted = {finding.fingerprint for finding in comparison.before.report.findings if finding.suppressed}
    matching = Matching(with_old_demands, comparison.after)
    info_fingerprints = (
        finding.fingerprint for finding in comparison.after.report.findings if finding.severity < Severity.WARNING
    )
    downgraded = filter(None, map(matching.old.get, info_fingerprints))
    hidden = distinct_findings(
        finding
        for finding in (*matching.gone, *downgraded)
        if finding.harm and finding.severity >= Severity.WARNING and finding.fingerprint not in accepted
    )
    # An orphan is a component that no file deploys. Deleting it from the manifest hides no risk.
    deleted_orphans = with_old_demands.orphans - comparison.after.orphans
    return sorted((finding for finding in hidden if finding.component not in deleted_orphans), key=by_urgency)


def _first_edit(comparison: Comparison, name: str) -> Origin:
    """Return the start of the first changed line of a file, or of line 1 if none has changed."""
    file = comparison.file(name)
    return line_origin(comparison, name, min((*file.replaced, *file.deleted.values()), default=1))


def unquoted_origin(name: str, line: int) -> Origin:
    """Return the start of a line in a file, without any of the file's text."""
    # In a text of only line breaks, line N starts at offset N - 1.
    return Origin(_UnparsedFile(name, "\n" * line), line - 1, line - 1)


def line_origin(comparison: Comparison, name: str, line: int) -> Origin:
    """Return the start of a line in the head version of a file."""
    file = comparison.file(name)
    start = sum(len(text) + 1 for text in file.new[: line - 1])
    return Origin(_UnparsedFile(name, "\n".join(file.new)), start, start)
