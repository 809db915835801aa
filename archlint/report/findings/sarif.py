"""The `sarif` format (SARIF 2.1.0, OASIS), in the form that GitHub's code scanning takes."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import quote

from archlint.engine.reporting.causes import merge_repeats
from archlint.manifest.text.reader import Document, read
from archlint.report.findings.changed_files import unchecked_file_lines
from archlint.report.findings.code_notes import change_note_lines
from archlint.report.findings.gate_summary import caution_line, documented_findings, documented_line
from archlint.report.findings.json_report import json_number
from archlint.report.findings.notes import advice, reasons
from archlint.report.findings.sarif_rules import LEVELS, ToolComponents, components_of
from archlint.report.footer import all_notes, fault_line
lazy from archlint.editing.advice import quick_fixes
lazy from archlint.engine.findings.results import Fault, RelatedPlace, Report, ReportedFinding, Suppressed
lazy from archlint.manifest.text.problems import Place
lazy from archlint.report import RenderOptions

Object = dict[str, Any]

SCHEMA = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"
FINGERPRINT = "archlint/v1"
"""The key of archlint's fingerprint. GitHub reads another key, which its upload computes from the text of the line."""

_ROOT = "%SRCROOT%"
_EXPANDED_DEPTH = 6
_IN_SOURCE = ("inline", "waiver")
_LINK = re.compile(r"\[(?=[^\[\]]*\]\()")
_LINK_SIGNS = re.compile(r"[\[\]\\]")


def render(report: Report, options: RenderOptions) -> str:
    findings = list(filter(_is_listed, merge_repeats(report.findings)))
    components = components_of(report, findings)
    manifests = _manifests_with_edits(findings, report)
    run = {
        "tool": components.tool,
        "invocations": [_invocation(report, components)],
        "columnKind": "unicodeCodePoints",
        "results": [_result(finding, report, components, manifests) for finding in findings],
        "properties": {"today": report.today.isoformat(), "assumptions": list(report.assumptions)},
    }
    return _to_json({"$schema": SCHEMA, "version": "2.1.0", "runs": [run]}, _EXPANDED_DEPTH) + "\n"


def _invocation(report: Report, components: ToolComponents) -> Object:
    """Return the SARIF invocation: whether the run succeeded, with its faults and notes."""
    cautions = report.since.cautions if report.since else ()
    documented = map(documented_line, documented_findings(report.since) if report.since else ())
    return {
        "executionSuccessful": not report.faults,
        "toolExecutionNotifications": [
            *(_fault_notification(fault, components) for fault in report.faults),
            *({"level": "warning", "message": {"text": _escape_links(line)}} for line in unchecked_file_lines(report)),
            *({"level": "warning", "message": {"text": _escape_links(line)}} for line in documented),
            *({"level": "note", "message": {"text": _escape_links(line)}} for line in change_note_lines(report)),
            *({"level": "note", "message": {"text": note}} for note in all_notes(report)),
            *({"level": "note", "message": {"text": _escape_links(caution_line(caution))}} for caution in cautions),
        ],
    }


def _fault_notification(fault: Fault, components: ToolComponents) -> Object:
    rule = {"associatedRule": components.reference(fault.name)} if fault.kind == "check" else {}
    return {"level": "error", "message": {"text": fault_line(fault)}, **rule}


def _result(
    finding: ReportedFinding, report: Report, components: ToolComponents, manifests: Mapping[str, Document]
) -> Object:
    """Return a finding as a SARIF result. It has one location, because GitHub uses only the first."""
    related = {"relatedLocations": list(_related_locations(finding, report))} if finding.related else {}
    fixes = list(_fixes(finding, manifests[finding.file], report)) if finding.file in manifests else []
    return {
        **components.rule_of(finding.code),
        "level": LEVELS[finding.severity],
        "message": {"text": "\n".join(_message_lines(finding))},
        "locations": [_location(finding, report)],
        **related,
        **({"fixes": fixes} if fixes else {}),
        "partialFingerprints": {FINGERPRINT: finding.fingerprint},
        "suppressions": [_suppression(finding.suppressed)] if finding.suppressed else [],
        "properties": _result_properties(finding),
    }


def _manifests_with_edits(findings: Iterable[ReportedFinding], report: Report) -> dict[str, Document]:
    """Return the parsed manifests that have a finding whose Fix edits them, by name."""
    files = {finding.file for finding in findings if any(value.file == finding.file for value in finding.advised)}
    return {
        file: read(report.sources[file].encode(errors="replace"), file) for file in files if report.sources.get(file)
    }


def _fixes(finding: ReportedFinding, manifest: Document, report: Report) -> Iterator[Object]:
    """Yield a SARIF fix for each alternative whose values can be written into the manifest."""
    location = _artifact_location(report.location_of(manifest.name))
    for fix in quick_fixes(finding, manifest):
        replacements = []
        for edit in fix.edits:
            place = manifest.spans.lines.place(edit.start, edit.end)
            replacements.append({"deletedRegion": _region(place), "insertedContent": {"text": edit.text}})
        change = {
            "artifactLocation": location,
            "replacements": replacements,
        }
        yield {"description": {"text": _escape_links(fix.title)}, "artifactChanges": [change]}


def _message_lines(finding: ReportedFinding) -> Iterator[str]:
    """Yield the lines of a result's message. GitHub takes the first as the title of the alert."""
    yield f"{_escape_links(finding.full_message)}."
    yield from (f"{label}: {_escape_links(text)}" for label, text in reasons(finding))
    # GitHub shows a related place only if the text links to it.
    for index, other in enumerate(finding.related, 1):
        yield f"related: [{_LINK_SIGNS.sub(_add_backslash, other.message)}]({index})"
    yield from (f"{label}: {_escape_links(text)}" for label, text in advice(finding))


def _escape_links(text: str) -> str:
    """Escape brackets that would start a markdown link, and leave other brackets alone."""
    return _LINK.sub(_add_backslash, text)


def _add_backslash(sign: re.Match[str]) -> str:
    return "\\" + sign.group()


def _location(finding: ReportedFinding, report: Report) -> Object:
    """Return the SARIF location of a finding: its place in the file, and its field path if it has one."""
    physical = _physical_location(report.location_of(finding.file), finding.place)
    if not finding.path:
        return {"physicalLocation": physical}
    logical = {"fullyQualifiedName": finding.path, "kind": "property"}
    return {"physicalLocation": physical, "logicalLocations": [logical]}


def _related_locations(finding: ReportedFinding, report: Report) -> Iterator[Object]:
    for index, other in enumerate(finding.related, 1):
        yield _related_location(index, other, report.location_of(other.file))


def _related_location(index: int, other: RelatedPlace, file: str) -> Object:
    return {"id": index, "physicalLocation": _physical_location(file, other.place), "message": {"text": other.message}}


def _physical_location(file: str, place: Place) -> Object:
    return {"artifactLocation": _artifact_location(file), "region": _region(place)}


def _region(place: Place) -> Object:
    return {
        "startLine": place.line,
        "startColumn": place.column,
        "endLine": place.end_line,
        "endColumn": place.end_column,
    }


def _artifact_location(file: str) -> Object:
    """Return a file's URI: relative to the repository root, or absolute if the path is absolute."""
    if os.path.isabs(file):
        return {"uri": Path(file).as_uri()}
    return {"uri": quote(file.removeprefix("./"), errors="surrogateescape"), "uriBaseId": _ROOT}


def _is_listed(finding: ReportedFinding) -> bool:
    """Return whether a finding is unsuppressed, or suppressed by a comment or a waiver."""
    # Code scanning opens an alert for each result, so leave out what a baseline or an older revision accepts.
    return finding.suppressed is None or finding.suppressed.by in _IN_SOURCE


def _suppression(suppressed: Suppressed) -> Object:
    until = f"until {suppressed.until}" if suppressed.until else ""
    justification = ", ".join(filter(None, (suppressed.reason, until)))
    return {
        "kind": "inSource",
        "status": "accepted",
        **({"justification": justification} if justification else {}),
        "properties": {"by": suppressed.by},
    }


def _result_properties(finding: ReportedFinding) -> Object:
    exposure = None if finding.exposure is None else json_number(finding.exposure)
    return {
        "component": finding.component,
        **({"rule": finding.rule} if finding.rule else {}),
        **({} if exposure is None else {"exposure": exposure}),
        **({"unproven": True} if finding.unproven else {}),
        **({"advice": True} if finding.is_advice else {}),
    }


def _to_json(value: Any, depth: int, margin: str = "") -> str:
    """Return JSON that is indented down to `depth`. Deeper values are on one line."""
    inner = margin + " "
    if not depth or not value or not isinstance(value, dict | list):
        return json.dumps(value, ensure_ascii=False, allow_nan=False)
    if isinstance(value, dict):
        members = (f"{json.dumps(name)}: {_to_json(member, depth - 1, inner)}" for name, member in value.items())
        return f"{{\n{inner}" + f",\n{inner}".join(members) + f"\n{margin}}}"
    return f"[\n{inner}" + f",\n{inner}".join(_to_json(item, depth - 1, inner) for item in value) + f"\n{margin}]"
