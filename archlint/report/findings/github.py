"""The `github` format: workflow commands that GitHub Actions shows as annotations of the changed files.

GitHub keeps ten annotations of each level a step, so the worst come first.
"""

from __future__ import annotations

from collections.abc import Iterator

from archlint.engine.reporting.causes import distinct_findings
from archlint.plugin import Severity
from archlint.report.findings.changed_files import unchecked_file_line
from archlint.report.findings.code_notes import change_note_line
from archlint.report.findings.folding import advice_mark
from archlint.report.findings.gate_summary import documented_findings, documented_line, noted_waivers
from archlint.report.footer import all_notes, fault_line
from archlint.report.style import visible
lazy from archlint.engine.findings.results import FileVerdict, Report, ReportedFinding
lazy from archlint.report import RenderOptions

_LEVELS = {Severity.ERROR: "error", Severity.WARNING: "warning", Severity.INFO: "notice"}
_DATA_ESCAPES = str.maketrans({"%": "%25", "\r": "%0D", "\n": "%0A"})
_PROPERTY_ESCAPES = str.maketrans({"%": "%25", "\r": "%0D", "\n": "%0A", ":": "%3A", ",": "%2C"})


def render(report: Report, options: RenderOptions) -> str:
    """Return a workflow command for each fault, note, finding and unchecked file, or "" if there is none."""
    faults = (_workflow_command("error", {"title": "archlint"}, fault_line(fault)) for fault in report.faults)
    notes = (_workflow_command("notice", {"title": "archlint"}, visible(note)) for note in all_notes(report))
    worst_first = sorted(distinct_findings(report.findings), key=lambda finding: (-finding.severity, finding.is_advice))
    findings = (_annotation(finding, report) for finding in worst_first)
    unchecked = (_unchecked_file_warning(verdict, report) for verdict in report.not_judged)
    return "".join([*faults, *notes, *findings, *unchecked, *_review_notices(report)])


def _review_notices(report: Report) -> Iterator[str]:
    """Yield a notice for each extended or expired waiver, and each caution of a change.

    A documented risk, and code that needs a review, get a warning.
    """
    if report.since is None:
        return
    for note in report.since.code_notes:
        file, line = note.annotated
        yield _notice(
            change_note_line(note), report.location_of(file), line, "warning" if note.needs_review else "notice"
        )
    for finding in documented_findings(report.since):
        file, place = finding.annotated
        yield _notice(documented_line(finding), report.location_of(file), place.line, "warning")
    for waiver, text in noted_waivers(report, report.since):
        yield _notice(text, report.location_of(waiver.file), waiver.line)
    for caution in report.since.cautions:
        yield _notice(caution.precaution.sentence, report.location_of(caution.file), caution.line)


def _notice(text: str, file: str, line: int, level: str = "notice") -> str:
    return _workflow_command(level, {"file": visible(file), "line": str(line), "title": "archlint"}, visible(text))


def _unchecked_file_warning(verdict: FileVerdict, report: Report) -> str:
    properties = {"file": visible(report.location_of(verdict.file)), "title": "archlint"}
    return _workflow_command("warning", properties, visible(unchecked_file_line(verdict)))


def _annotation(finding: ReportedFinding, report: Report) -> str:
    """Return the workflow command that shows a finding at its line."""
    file, place = finding.annotated
    properties = {"file": visible(report.location_of(file)), "line": str(place.line), "endLine": str(place.end_line)}
    if place.line == place.end_line:  # GitHub rejects columns on a multi-line annotation
        properties |= {"col": str(place.column), "endColumn": str(place.end_column)}
    properties["title"] = f"{finding.code} {finding.name}{advice_mark(finding)}"
    remedy = f"\nhelp: {visible(finding.remedy)}" if finding.remedy else ""
    edits = "".join(f"\nedit: {visible(edit.text)}" for edit in finding.edits)
    origin = "" if place is finding.place else f"\nat: {visible(report.location_of(finding.file))}:{finding.place.line}"
    rule = f"\nrule: {visible(finding.selector)}" if finding.rule else ""
    return _workflow_command(
        _LEVELS[finding.severity], properties, visible(finding.full_message) + edits + origin + rule + remedy
    )


def _workflow_command(level: str, properties: dict[str, str], data: str) -> str:
    pairs = ",".join(f"{name}={value.translate(_PROPERTY_ESCAPES)}" for name, value in properties.items())
    return f"::{level} {pairs}::{data.translate(_DATA_ESCAPES)}\n"
