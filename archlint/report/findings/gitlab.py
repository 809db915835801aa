"""The `gitlab` format: a code quality report, which GitLab shows in a merge request."""

from __future__ import annotations

import json
from collections import Counter
from typing import Any

from archlint.engine.findings.fingerprint import fingerprint
from archlint.engine.reporting.causes import distinct_findings
from archlint.plugin import Severity
from archlint.report.findings.changed_files import unchecked_file_line
from archlint.report.findings.code_notes import change_note_line
from archlint.report.findings.folding import advice_mark
from archlint.report.style import visible
lazy from archlint.engine.findings.code_notes import CodeNote
lazy from archlint.engine.findings.results import FileVerdict, Report, ReportedFinding
lazy from archlint.report import RenderOptions

_SEVERITIES = {Severity.ERROR: "major", Severity.WARNING: "minor", Severity.INFO: "info"}


def render(report: Report, options: RenderOptions) -> str:
    """Return a JSON list of issues, one on each line."""
    seen: Counter[str] = Counter()
    rows = []
    for finding in distinct_findings(report.findings):
        seen[finding.fingerprint] += 1
        issue = _issue(finding, report, seen[finding.fingerprint])
        rows.append(f" {json.dumps(issue, ensure_ascii=False)}")
    rows += (
        f" {json.dumps(_unchecked_file_issue(verdict, report), ensure_ascii=False)}" for verdict in report.not_judged
    )
    notes = report.since.code_notes if report.since else ()
    rows += (f" {json.dumps(_code_issue(note, report), ensure_ascii=False)}" for note in notes if note.needs_review)
    return "[\n" + ",\n".join(rows) + "\n]\n" if rows else "[]\n"


def _unchecked_file_issue(verdict: FileVerdict, report: Report) -> dict[str, Any]:
    path = report.location_of(verdict.file).removeprefix("./")
    return {
        "description": visible(unchecked_file_line(verdict)),
        "check_name": "not-judged",
        "fingerprint": fingerprint("not-judged", "", "", path),
        "severity": "info",
        "location": {"path": path, "lines": {"begin": 1, "end": 1}},
    }


def _code_issue(note: CodeNote, report: Report) -> dict[str, Any]:
    file, line = note.annotated
    return {
        "description": visible(change_note_line(note)),
        "check_name": "needs-review",
        "fingerprint": fingerprint("needs-review", "", note.kind, f"{report.location_of(note.file)}:{note.line}"),
        "severity": "info",
        "location": {"path": report.location_of(file).removeprefix("./"), "lines": {"begin": line, "end": line}},
    }


def _issue(finding: ReportedFinding, report: Report, ordinal: int) -> dict[str, Any]:
    """Return a finding as a code quality issue. `ordinal` numbers the findings with one fingerprint."""
    file, place = finding.annotated
    text = ". ".join([finding.full_message, *(edit.text for edit in finding.edits)])
    text += f" ({finding.selector})" if finding.rule else ""
    # GitLab does not show `check_name`, so the code is in the text. It merges issues with equal fingerprints.
    return {
        "description": f"{finding.code}[{finding.name}] {visible(text)}{advice_mark(finding)}",
        "check_name": finding.code,
        "fingerprint": finding.fingerprint + (f":{ordinal}" if ordinal > 1 else ""),
        "severity": _SEVERITIES[finding.severity],
        "location": {
            "path": report.location_of(file).removeprefix("./"),
            "lines": {"begin": place.line, "end": place.end_line},
        },
    }
