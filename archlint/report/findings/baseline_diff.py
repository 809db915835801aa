"""Writes how a run differs from its baseline: findings that it does not accept, and stale entries."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from archlint.common.phrases import counted
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.suppression.baseline import Baseline, Entry
from archlint.engine.suppression.baseline_file import row_of
from archlint.engine.suppression.baseline_update import BaselineComparison, Update
from archlint.engine.suppression.stale_entries import UncheckedPart
from archlint.files.shell import shell_words
from archlint.report.findings.folding import place_of
from archlint.report.findings.json_report import json_number
from archlint.report.style import visible

_MOST_NAMED = 3
_KEPT_BECAUSE: dict[UncheckedPart, str] = {
    "project": "from a project that wasn't checked",
    "production": "from a production environment that wasn't checked",
    "file": "whose files were not all read",
    "check": "whose check did not run there",
}


def as_json(compared: BaselineComparison) -> str:
    """Return as JSON how the run differs from the baseline, as that was before any update."""
    baseline = compared.baseline
    document = {
        "version": 1,
        "baseline": baseline.name,
        "entries": len(baseline.entries),
        "missing": [_finding_json(finding) for finding in compared.missing],
        "outgrown": [
            _finding_json(finding) | {"baselined": row_of(entry)}
            for finding in compared.outgrown
            if (entry := compared.match.entry_of(finding))
        ],
        "stale": [row_of(entry) for entry in compared.stale],
        "unjudged": [row_of(entry) for entry in compared.unchecked],
        "errors": [_finding_json(finding) for finding in compared.errors],
    }
    return json.dumps(document, ensure_ascii=False, allow_nan=False, indent=1) + "\n"


def _finding_json(finding: ReportedFinding) -> dict[str, Any]:
    return {
        "fingerprint": finding.fingerprint,
        "code": finding.code,
        "system": finding.system,
        "route": finding.path,
        "exposure": None if finding.exposure is None else json_number(finding.exposure),
        "severity": finding.severity.label,
        "message": finding.full_message,
        "file": finding.file,
        "line": finding.place.line,
        "column": finding.place.column,
    }


def as_text(compared: BaselineComparison) -> str:
    """Return the comparison as text: a line for each difference, then the counts."""
    return "".join(f"{line}\n" for line in (*_difference_lines(compared), _summary_line(compared)))


def _difference_lines(compared: BaselineComparison) -> Iterator[str]:
    for finding in compared.errors:
        yield f"can't be baselined: {_finding_line(finding)}"
    for finding in compared.missing:
        yield f"missing: {_finding_line(finding)}"
    for finding in compared.outgrown:
        before = ", ".join(f"{row.name} {row.text}" for row in compared.match.remembered(finding))
        yield f"worse: {_finding_line(finding)} ({before})"
    for entry in compared.stale:
        yield f"stale: {_entry_line(entry)}"


def _finding_line(finding: ReportedFinding) -> str:
    return (
        f"{place_of(finding)}: {finding.severity.label} {finding.code}[{finding.name}] {visible(finding.full_message)}"
    )


def _entry_line(entry: Entry) -> str:
    return visible(f"{entry.code} {entry.system} {entry.route} ({entry.fingerprint})")


def _summary_line(compared: BaselineComparison) -> str:
    """Return the baseline's name, with the number of differences of each kind or with "up to date"."""
    baseline = compared.baseline
    counts = (
        (len(compared.errors), "can't be baselined"),
        (len(compared.missing), "missing"),
        (len(compared.outgrown), "worse"),
        (len(compared.stale), "stale"),
    )
    counts_text = ", ".join(f"{count:,} {name}" for count, name in counts if count) or "up to date"
    return f"{visible(baseline.name)}: {counts_text}; {entry_count_text(baseline)}{unchecked_suffix(compared)}"


def entry_count_text(baseline: Baseline) -> str:
    count = len(baseline.entries)
    return "1 entry" if count == 1 else f"{count:,} entries"


def unchecked_suffix(compared: BaselineComparison) -> str:
    """Return ", N of them not checked in this run", or "" if all entries were checked."""
    count = len(compared.unchecked)
    return f", {count:,} of them not checked in this run" if count else ""


def as_change(action: str, update: Update, compared: BaselineComparison, sources: str = "") -> str:
    """Return how many entries a write or a prune added, removed, changed and kept, and the next step.

    `sources` holds the arguments with which `check` reads the same files of other tools.
    """
    after = update.baseline
    counts = ((update.added, "added"), (update.removed, "removed"), (update.changed, "changed"))
    counts_text = ", ".join(f"{count:,} {name}" for count, name in counts if count) or "nothing changed"
    lines = [f"{visible(after.name)} {action}: {counts_text}; {entry_count_text(after)}{unchecked_suffix(compared)}"]
    lines += _kept_lines(compared)
    if action == "written" and update.added:
        lines.append(f"next: archlint check {visible(sources)}--baseline {visible(shell_words(after.name))}")
    if compared.errors:
        errors = counted(len(compared.errors), "manifest error")
        lines.append(f"{errors} can't be baselined, so the entries of the affected systems were kept")
    return "".join(f"{line}\n" for line in lines)


def _kept_lines(compared: BaselineComparison) -> Iterator[str]:
    """Yield a line for each reason why unmatched entries were kept, such as a project that wasn't checked."""
    groups: dict[UncheckedPart, list[str]] = {}
    for entry, part in compared.unchecked.items():
        names = {"project": entry.project, "production": entry.production, "file": entry.file, "check": entry.code}
        groups.setdefault(part, []).append(names[part])
    for part, group in sorted(groups.items()):
        named = sorted(set(filter(None, group)))
        shown = ", ".join(named[:_MOST_NAMED]) + (", ..." if named[_MOST_NAMED:] else "")
        yield visible(f"kept {len(group):,} {_KEPT_BECAUSE[part]}" + (f": {shown}" if shown else ""))
