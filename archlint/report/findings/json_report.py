"""The `json` format, described by schemas/report.schema.json: keys in a fixed order, one finding a line."""

from __future__ import annotations

import json
import math
from collections.abc import Iterable, Iterator
from typing import Any

from archlint.engine.reporting.causes import merge_repeats
from archlint.version import VERSION
lazy from archlint.engine.findings.code_notes import WatchedValue
lazy from archlint.engine.findings.listed_edits import ListedEdit
lazy from archlint.engine.findings.results import (
    DatedWaiver,
    Edit,
    FileVerdict,
    NotEvaluated,
    Question,
    RelatedPlace,
    Report,
    ReportedAlternative,
    ReportedFinding,
    Since,
    Summary,
    UncheckedFinding,
)
lazy from archlint.files.inventory import Contents
lazy from archlint.fix import Precaution
lazy from archlint.report import RenderOptions
lazy from archlint.report.findings.code_notes import change_note_line, stale_origin_line
lazy from archlint.report.inventory import as_data

COMPONENTS_LISTED = 20
SIGNIFICANT_DIGITS = 12


def render(report: Report, options: RenderOptions) -> str:
    """Return the report as JSON, one finding a line."""
    unknown = (_not_evaluated_json(group, options.show_unknown) for group in report.not_evaluated)
    # One finding a line is easy to compare, and quick to write: the encoder's C code does the work.
    members = {
        "version": _encode(1),
        "tool": _encode({"name": "archlint", "version": VERSION}),
        "today": _encode(report.today.isoformat()),
        "summary": _encode(_summary_json(report.summary)),
        "findings": _rows(map(_finding_json, merge_repeats(report.findings))),
        "questions": _rows(map(_question_json, report.questions)),
        "assumptions": _rows(report.assumptions),
        "not_evaluated": _rows(unknown),
    }
    members.update(_optional_members(report))
    return "{\n" + ",\n".join(f' "{name}": {value}' for name, value in members.items()) + "\n}\n"


def _optional_members(report: Report) -> Iterator[tuple[str, str]]:
    """Yield the key and JSON text of each top-level member that is omitted when empty."""
    if report.notes:
        yield "notes", _rows(report.notes)
    if report.uncompared_ceilings:
        yield "uncompared_ceilings", _rows(report.uncompared_ceilings)
    if report.unknown_limits:
        yield "without_limits", _rows(report.without_limits)
    if report.origin_audit:
        yield "cited_values", _encode(dict(report.origin_audit.counts))
        yield "watched_values", _rows(map(_watched_value_json, report.origin_audit.watched))
        yield "stale_origins", _rows(_code_notes_json(report))
    if report.other_systems or report.unread_systems:
        yield "others", _rows(_others_json(report))
    if report.since:
        yield "since", _since_json(report, report.since)
    if report.inventory:
        yield "inventory", _inventory_json(report.inventory)


def _since_json(report: Report, since: Since) -> str:
    """Return the JSON text of `since`: what changed since the base commit."""
    fixed = ({"code": old.code, "message": old.full_message, "fingerprint": old.fingerprint} for old in since.fixed)
    return _encode(
        {
            "revision": since.revision,
            "differs": not since.is_same,
            "worse": sorted(since.worse),
            "accepted": [finding.fingerprint for finding in report.newly_accepted],
            "accepted_worse": [],
            "revealed": [finding.fingerprint for finding in since.revealed],
            "fixed": list(fixed),
            "no_longer_judged": [_unchecked_finding_json(unchecked) for unchecked in since.no_longer_judged],
            "edits": [_listed_edit_json(edit) for edit in since.edits],
            "files": [_changed_file_json(verdict) for verdict in since.files],
            "deleted_values": [_edit_json(edit) for edit in since.unread_deletions],
            "prolonged_waivers": [
                _waiver_json(waiver) | {"until_before": waiver.until_before} for waiver in since.prolonged_waivers
            ],
            "expired_waivers": [_waiver_json(waiver) for waiver in since.expired_waivers],
            "switched_off": list(since.switched_off),
            "cautions": [
                _precaution_json(caution.precaution) | {"file": caution.file, "line": caution.line}
                for caution in since.cautions
            ],
            "code": list(_code_notes_json(report)),
        }
    )


def _code_notes_json(report: Report) -> Iterator[dict[str, object]]:
    for note in report.code_notes:
        yield {
            "kind": note.kind,
            "file": note.file,
            "line": note.line,
            "paths": [value.path for value in note.values],
            "needs_review": note.needs_review,
            "origin_lines": [line.text for line in note.origin_lines],
            "message": change_note_line(note) if report.since else stale_origin_line(note),
        }


def _watched_value_json(watched: WatchedValue) -> dict[str, object]:
    return {"path": watched.value.path, "file": watched.file, "line": watched.line, "reason": watched.reason}


def _unchecked_finding_json(unchecked: UncheckedFinding) -> dict[str, object]:
    old = unchecked.finding
    paths = [edit.path for edit in unchecked.edits]
    return {"code": old.code, "message": old.full_message, "fingerprint": old.fingerprint, "edits": paths}


def _listed_edit_json(edit: ListedEdit) -> dict[str, object]:
    keys = ("kind", "system", "path", "owner", "other_owners", "field", "before", "after", "file", "line", "effect")
    return {key: getattr(edit, key) for key in (*keys, "origin", "unchanged_source")}


def _waiver_json(waiver: DatedWaiver) -> dict[str, object]:
    keys = ("file", "line", "check", "path", "productions", "owner", "reason", "until")
    return {key: getattr(waiver, key) for key in keys}


def _others_json(report: Report) -> Iterator[dict[str, str]]:
    for system in report.other_systems:
        yield {"name": system.name, "status": "read", "note": system.note}
    for unread in report.unread_systems:
        yield {"name": unread.name, "status": "not-read", "note": f"{unread.reason}; {unread.advice}"}


def _changed_file_json(verdict: FileVerdict) -> dict[str, str]:
    return {"file": verdict.file, "status": verdict.status, "reason": verdict.reason, "advice": verdict.full_advice}


def _edit_json(edit: Edit) -> dict[str, Any]:
    return {"file": edit.file, "line": edit.line, "name": edit.name, "before": edit.before or None}


def _inventory_json(contents: Contents) -> str:
    return _encode(as_data(contents))


def _encode(value: object) -> str:
    """Return a value as JSON on one line."""
    return json.dumps(value, ensure_ascii=False, allow_nan=False)


def _rows(values: Iterable[object]) -> str:
    """Return a JSON array with one value on each line."""
    rows = ",\n".join(f"  {_encode(value)}" for value in values)
    return f"[\n{rows}\n ]" if rows else "[]"


def _summary_json(summary: Summary) -> dict[str, Any]:
    return {
        "files": summary.files,
        "components": summary.components,
        "checks": summary.checks,
        "error": summary.error,
        "warning": summary.warning,
        "info": summary.info,
        "suppressed": summary.suppressed,
        "not_evaluated": summary.not_evaluated,
        "evaluated_share": json_number(summary.evaluated_share),
        **({"advice": summary.advice} if summary.advice else {}),
    }


def _finding_json(finding: ReportedFinding) -> dict[str, Any]:
    place = finding.place
    return {
        "code": finding.code,
        "name": finding.name,
        "severity": finding.severity.label,
        "summary": finding.summary,
        "message": finding.full_message,
        "priority": finding.priority,
        "file": finding.file,
        "line": place.line,
        "column": place.column,
        "end_line": place.end_line,
        "end_column": place.end_column,
        "path": finding.path,
        "component": finding.component,
        "exposure": None if finding.exposure is None else json_number(finding.exposure),
        "evidence": [
            {"name": row.name, "value": json_number(row.value), "unit": row.unit, "text": row.text}
            for row in finding.evidence
        ],
        "formula": finding.formula,
        "clears_when": [
            {"path": row.path, "value": row.value, "severity": row.severity} for row in finding.clears_when
        ],
        "unproven": finding.unproven,
        "remedy": finding.remedy,
        "fingerprint": finding.fingerprint,
        "related": [_related_json(other) for other in finding.related],
        "url": finding.url,
        "suppressed": _suppression_json(finding),
        **({"advice": True} if finding.is_advice else {}),
        **({"fixes": list(map(_fix_json, finding.alternatives))} if finding.alternatives else {}),
        **({"rule": finding.rule} if finding.rule else {}),
        **({"origins": [{"path": path, "origin": text} for path, text in finding.origins]} if finding.origins else {}),
        **({"edits": list(map(_edit_json, finding.edits))} if finding.edits else {}),
        **({"repeats": [_finding_json(repeat) for repeat in finding.repeats]} if finding.repeats else {}),
    }


def _fix_json(alternative: ReportedAlternative) -> dict[str, Any]:
    edits = [{"path": edit.path, "value": edit.value or None} for edit in alternative.edits]
    precautions = list(map(_precaution_json, alternative.precautions))
    return {"text": alternative.sentence, "edits": edits, "precautions": precautions}


def _precaution_json(precaution: Precaution) -> dict[str, Any]:
    return {"path": precaution.path, "harm": precaution.harm, "text": precaution.text, "source": precaution.source}


def _question_json(question: Question) -> dict[str, Any]:
    return {
        "file": question.file,
        "line": question.line,
        "system": question.system,
        "path": question.path,
        "question": question.question,
        "example": question.example,
        "codes": list(question.codes),
        "count": question.count,
        "who": question.who,
        "found_in": question.found_in,
        "at_stake": question.at_stake,
        "matters_at": question.matters_at,
    }


def _related_json(other: RelatedPlace) -> dict[str, Any]:
    place = other.place
    return {"file": other.file, "line": place.line, "column": place.column, "message": other.message}


def _suppression_json(finding: ReportedFinding) -> dict[str, str | None] | None:
    if finding.suppressed is None:
        return None
    return {
        "by": finding.suppressed.by,
        "reason": finding.suppressed.reason,
        "until": finding.suppressed.until,
    }


def _not_evaluated_json(group: NotEvaluated, list_all: bool) -> dict[str, Any]:
    """Return the JSON object for a check that could not evaluate some components."""
    components = group.components if list_all else group.components[:COMPONENTS_LISTED]
    return {
        "code": group.code,
        "name": group.name,
        "needs": list(group.needs),
        "count": group.count,
        "components": list(components),
    }


def json_number(value: float | str) -> float | str | None:
    """Round a number to 12 digits, to hide binary rounding errors. Infinity and NaN become None; text stays."""
    if isinstance(value, str):
        return value
    if not math.isfinite(value):
        return None
    rounded = float(f"{value:.{SIGNIFICANT_DIGITS}g}")
    return int(rounded) if rounded.is_integer() and abs(rounded) < 1e15 else rounded
