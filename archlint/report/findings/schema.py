"""The JSON Schema of the json report, written as a table of its keys; `make schemas` writes the files.

Only keywords that mean the same in draft 7 and in 2020-12 are used: the two files differ in `$schema` alone.
"""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any, get_args

from archlint.engine.findings.code_notes import CodeNoteKind
from archlint.engine.findings.listed_edits import EditKind, EffectKind
from archlint.files.inventory import Role
from archlint.fix import Harm
from archlint.knowledge.questions import KNOWERS
from archlint.manifest.schema import METASCHEMA, Draft

Schema = dict[str, Any]

FILES: dict[Draft, str] = {"2020-12": "report.schema.json", "7": "report.draft-07.schema.json"}


def report_schema(draft: Draft = "2020-12") -> Schema:
    """Return the JSON Schema of the report. Unknown keys are errors; all keys except the optional ones are required."""
    return {
        "$schema": METASCHEMA[draft],
        "$id": "urn:archlint:report:1",
        "title": "archlint report",
        **_with_optional(
            _closed_object(
                "Output of `archlint check --format json`",
                version={"const": 1, "description": "Version of this format"},
                tool=_closed_object(
                    "Tool that wrote the report", name={"const": "archlint"}, version=_text("Its version")
                ),
                today=_date_schema("Date used to calculate ages and forecasts"),
                summary=_SUMMARY,
                findings=_list(
                    "One finding per cause, sorted by file, line, column and code",
                    _with_optional(_FINDING, repeats=_list("Findings with the same cause that are no worse", _FINDING)),
                ),
                questions=_list("Unset fields that would affect the results most, in order of importance", _QUESTION),
                assumptions=_list("What --set and --scale-load changed", {"type": "string"}),
                not_evaluated=_list("Checks that couldn't be evaluated, grouped by missing fields", _NOT_EVALUATED),
            ),
            uncompared_ceilings=_list("Limits that were read but not compared with their load", {"type": "string"}),
            without_limits=_list("Components whose technology or plan has no known limits", {"type": "string"}),
            notes=_list("What was skipped, or checked differently from what the files specify", {"type": "string"}),
            others=_list("Other teams' systems. Unread systems that a change needs are listed in `since`", _OTHER),
            cited_values=_CITED_VALUES,
            watched_values=_list("The values that `cited_values` counts as `watched`", _WATCHED_VALUE),
            stale_origins=_list("Citations that are stale or can't be verified, without --new-since", _CODE_NOTE),
            inventory=_with_optional(
                _INVENTORY,
                unread_productions=_list("Production environments that an audit leaves out", {"type": "string"}),
            ),
            since=_SINCE,
        ),
    }


def write_schemas(folder: Path) -> None:
    for draft, name in FILES.items():
        (folder / name).write_text(as_text(report_schema(draft)), encoding="utf-8")


def as_text(schema: Schema) -> str:
    return json.dumps(schema, indent=1, ensure_ascii=False) + "\n"


def _closed_object(description: str, **members: Schema) -> Schema:
    """Return the schema of an object that has all of these members and no others."""
    return {
        "description": description,
        "type": "object",
        "additionalProperties": False,
        "required": list(members),
        "properties": members,
    }


def _with_optional(closed: Schema, **members: Schema) -> Schema:
    """Return an object's schema with more members that are not required."""
    return {**closed, "properties": {**closed["properties"], **members}}


def _list(description: str, items: Schema) -> Schema:
    """Return the schema of an array."""
    return {"description": description, "type": "array", "items": items}


def _text(description: str, pattern: str = "") -> Schema:
    """Return the schema of a string."""
    return {"description": description, "type": "string", **({"pattern": pattern} if pattern else {})}


def _optional_text(description: str) -> Schema:
    """Return the schema of a string or null."""
    return {"description": description, "type": ["string", "null"]}


def _date_schema(description: str) -> Schema:
    return _text(description, "^[0-9]{4}-[0-9]{2}-[0-9]{2}$")


def _count(description: str, least: int = 0) -> Schema:
    """Return the schema of an integer that is at least `least`."""
    return {"description": description, "type": "integer", "minimum": least}


def _code() -> Schema:
    """Return the schema of a check's code, such as LAW001."""
    return _text("Check code", "^[A-Z]{3}[0-9]{3}$")


def _severity_schema(description: str) -> Schema:
    return {"description": description, "enum": ["error", "warning", "info"]}


_SUMMARY = _closed_object(
    "Totals. Severity counts exclude repeats and suppressed findings",
    files=_count("Manifests read"),
    components=_count("Components in those manifests"),
    checks=_count("Checks selected"),
    error=_count("Errors"),
    warning=_count("Warnings"),
    info=_count("Info findings"),
    suppressed=_count("Findings suppressed"),
    not_evaluated=_count("Check and component pairs that couldn't be evaluated"),
    evaluated_share={
        "description": "Share of pairs that were evaluated, multiplied by the share of the system that was read",
        "type": "number",
        "minimum": 0,
        "maximum": 1,
    },
)
_SUMMARY = _with_optional(
    _SUMMARY, advice=_count("Errors and warnings that can't fail the run, because `--block` leaves them out")
)

_INVENTORY = _closed_object(
    "Files found by scanning the repository",
    environments=_list("Environments that were read, as named in the repository", {"type": "string"}),
    other_environments=_list("Environments found but not read. Select one with --env", {"type": "string"}),
    entries=_list(
        "Entries sorted by path",
        _with_optional(
            _closed_object(
                "A file, or a folder treated as one unit, such as a chart",
                path=_text("Path as found, with forward slashes"),
                role={"description": "Its role in the system", "enum": list(get_args(Role))},
                form=_text("File type, such as Helm chart; may be empty"),
                environment=_text("Its environment, if that is why it wasn't read; otherwise empty"),
                reason=_text("Why it wasn't read, or may not be deployed to production; may be empty"),
                advice=_text("How to make archlint read it; may be empty"),
                rule=_text("Selection rule that decided its role; may be empty for a part that wasn't read"),
            ),
            needed={"description": "False if an unread part doesn't affect the verdict", "type": "boolean"},
        ),
    ),
)

_EVIDENCE = _closed_object(
    "A named value used in the calculation",
    name=_text("Name of the value"),
    value={
        "description": "Value in the canonical unit, or null if infinite (see `text`)",
        "type": ["number", "string", "null"],
    },
    unit=_text("Canonical unit, or a noun for what is counted"),
    text=_text("Human-readable value"),
)

_CLEARS = _closed_object(
    "A value that clears the finding if nothing else changes",
    path=_text("Field path"),
    value=_text("Value in manifest syntax"),
    severity=_severity_schema("The finding falls below this severity"),
)

_RELATED = _closed_object(
    "Another location related to the finding",
    file=_text("File"),
    line=_count("Line number, starting at 1", 1),
    column=_count("Column in code points, starting at 1", 1),
    message=_text("How the location relates to the finding"),
)

_SUPPRESSED: Schema = {
    **_closed_object(
        "What suppresses the finding, or null if it isn't suppressed",
        by={"enum": ["inline", "waiver", "baseline", "new-since"]},
        reason=_optional_text("Reason, if one was given"),
        until=_optional_text("Waiver expiry date"),
    ),
    "type": ["object", "null"],
}

_FINDING = _closed_object(
    "One risk at one location",
    code=_code(),
    name=_text("Check name"),
    severity=_severity_schema("Severity. An error means the system will fail at the declared load, SLO or limit"),
    summary=_text("The message as a short phrase; may be empty"),
    message=_text("One-line message, including the numbers"),
    priority={
        "description": "Urgency of this check at this location (harm + when + 2 x reach). 13 is the most urgent",
        "type": "integer",
        "minimum": 0,
        "maximum": 13,
    },
    file=_text("File path as given or found, with forward slashes"),
    line=_count("Line number, starting at 1", 1),
    column=_count("Column in code points, starting at 1", 1),
    end_line=_count("End line, starting at 1", 1),
    end_column=_count("End column, exclusive", 1),
    path=_text("Field path, such as services.checkout.calls[ledger].retries"),
    component=_text("The component that the finding is about; empty for a whole manifest"),
    exposure={
        "description": "Demand divided by limit, so higher is worse. Null if not applicable or infinite",
        "type": ["number", "null"],
    },
    evidence=_list("Values the finding is based on", _EVIDENCE),
    formula=_text("Formula that relates those values; may be empty"),
    clears_when=_list("Values that would each clear the finding", _CLEARS),
    unproven={"description": "True if a value is missing and the profile is strict", "type": "boolean"},
    remedy=_text("How to fix the finding"),
    fingerprint=_text("Identifier that stays the same when line numbers and values change"),
    related=_list("Related locations", _RELATED),
    url=_text("URL of the check's documentation; may be empty"),
    suppressed=_SUPPRESSED,
)
_ORIGIN = _closed_object(
    "Where a value came from",
    path=_text("Field path"),
    origin=_text("Begins with read, default, measured or estimated"),
)
_FIX_EDIT = _closed_object(
    "A field and its new value",
    path=_text("Field path in the manifest, or in the model inferred from the deployment files"),
    value=_optional_text("Single-line YAML, as accepted by --set. Null removes the field"),
)
_FIX = _closed_object(
    "One way to fix the finding",
    text=_text("How to fix the finding"),
    edits=_list("Edits to apply together after making the fix; empty if no field can express it", _FIX_EDIT),
)
_PRECAUTION = {
    "path": _text("Path of the edited field"),
    "harm": {"description": "What the edit may cause without the precaution", "enum": list(get_args(Harm))},
    "text": _text("What goes wrong, and what to do first"),
    "source": _text("URL of the documentation it is based on"),
}
_FIX = _with_optional(
    _FIX,
    precautions=_list(
        "What to do before applying it to a running system", _closed_object("A precaution", **_PRECAUTION)
    ),
)
_FINDING = _with_optional(
    _FINDING,
    fixes=_list("Alternative fixes, with the typical one first", _FIX),
    rule=_text("Rule that matched, if the check has several. Select or ignore it with CODE/rule"),
    advice={"description": "Present if `--block` leaves out this warning or error", "const": True},
    origins=_list("Origins of the finding's values, if the manifest declares any", _ORIGIN),
)
_EDIT = _closed_object(
    "A changed value",
    file=_text("The file"),
    line=_count("Line number, or where the deleted line was", 1),
    name=_text("The key or the field"),
    before=_optional_text("Previous value, or null if it wasn't set"),
)
_FINDING = _with_optional(_FINDING, edits=_list("Edits behind a new finding, with --new-since", _EDIT))
_SINCE = _closed_object(
    "How findings changed since the base commit, with --new-since",
    revision=_text("Base commit that the files are compared with"),
    differs={"description": "Whether any file differs from the base commit", "type": "boolean"},
    worse=_list("Fingerprints of existing findings that got worse", {"type": "string"}),
    accepted=_list("Fingerprints of findings that the change itself suppresses", {"type": "string"}),
    revealed=_list("Fingerprints of newly visible findings with a pre-existing cause", {"type": "string"}),
    fixed=_list(
        "Findings that are no longer reported",
        _closed_object(
            "A finding in the base commit",
            code=_code(),
            message=_text("Its message in the base commit"),
            fingerprint=_text("Its fingerprint in the base commit"),
        ),
    ),
)
_SINCE = _with_optional(
    _SINCE,
    accepted_worse=_list("Always empty. A suppressed finding that gets worse is listed in `worse`", {"type": "string"}),
    deleted_values=_list("Values that the change deletes, if no check covered the deletion", _EDIT),
)
_WAIVER: dict[str, Schema] = {
    "file": _text("The manifest"),
    "line": _count("Line number of `until`, starting at 1", 1),
    "check": _text("The check, as written in the waiver"),
    "path": _text("Path the waiver covers; may be empty"),
    "productions": _list("Production environments the waiver lists", {"type": "string"}),
    "owner": _text("Who accepts the risk; may be empty"),
    "reason": _text("Why the risk is accepted; may be empty"),
    "until": _text("Last day the waiver applies"),
}
_SINCE = _with_optional(
    _SINCE,
    prolonged_waivers=_list(
        "Waivers that the change extends",
        _closed_object("A waiver", **_WAIVER, until_before=_text("Its expiry date in the base commit")),
    ),
    expired_waivers=_list("Waivers that have expired", _closed_object("A waiver", **_WAIVER)),
    switched_off=_list("How changes to the configuration and rules weaken checking", _text("A sentence")),
    cautions=_list(
        "Precautions for the edits that the change makes",
        _closed_object("A precaution", **_PRECAUTION, file=_text("The edited file"), line=_count("Line number", 1)),
    ),
)
_CHANGED_FILE = _closed_object(
    "How the gate handled a changed file",
    file=_text("A file, or a submodule"),
    status={"enum": ["compared", "other-environment", "unused", "not-judged"]},
    reason=_text("Why the file wasn't compared; empty if it was"),
    advice=_text("How to get the file checked; may be empty"),
)
_SINCE = _with_optional(_SINCE, files=_list("The deployment files that the change touches", _CHANGED_FILE))

_LISTED_EDIT = _closed_object(
    "A changed value, after resolving defaults, short forms, units and settings",
    kind={
        "description": "A move to another manifest is `renamed`. With `replaced`, component `after` replaces `before`",
        "enum": list(get_args(EditKind)),
    },
    system=_text("System name after the change"),
    path=_text("Path of the field or element. Removed ones use their path in the base commit"),
    owner=_text("The component, call, topic or flow, as labelled in reports"),
    other_owners=_list("Other owners that inherit the same edit from `defaults`", {"type": "string"}),
    field=_text("The field below the owner; empty if the whole owner is added, removed, renamed or replaced"),
    before=_optional_text("Old value or name, or null if there was none"),
    after=_optional_text("New value or name, or null if there is none"),
    file=_text("The file"),
    line=_count("Line number, or where the deleted line was", 1),
    effect={
        "description": "Effect of the edit, or null for a plain value change",
        "enum": [*get_args(EffectKind), None],
    },
    origin=_text("Origin of the new value, if the origin is new too; otherwise empty"),
    unchanged_source=_text("File cited as a new safeguard's origin, if that file didn't change; otherwise empty"),
)
_UNCHECKED_FINDING = _closed_object(
    "A finding in the base commit",
    code=_code(),
    message=_text("Its message in the base commit"),
    fingerprint=_text("Its fingerprint in the base commit"),
    edits=_list("The `path` of each edit that removes a value the finding was based on", {"type": "string"}),
)
_SINCE = _with_optional(
    _SINCE,
    edits=_list("Edits that the change makes to the systems", _LISTED_EDIT),
    no_longer_judged=_list(
        "Warnings and errors that disappeared because a value was deleted or relaxed", _UNCHECKED_FINDING
    ),
)
_CITED_VALUES = _closed_object(
    "How many values that cite code are protected, without --new-since",
    verified=_count("The code has the value"),
    watched=_count("The value isn't verified, but edits of its code are reported"),
    contradicted=_count("The code has another value, or has lost the safeguard"),
    lost=_count("The cited code is missing"),
)
_WATCHED_VALUE = _closed_object(
    "A value whose cited code isn't verified",
    path=_text("Field path"),
    file=_text("The cited file"),
    line=_count("Line number in that file"),
    reason=_text("Why it isn't verified"),
)
_CODE_NOTE = _closed_object(
    "A place in application code",
    kind={"description": "What happened to it", "enum": list(get_args(CodeNoteKind))},
    file=_text("The file"),
    line=_count("Line number, or where the deleted code was"),
    paths=_list("Paths of the values that cite it; empty for new work", {"type": "string"}),
    needs_review={"description": "False if it is confirmed, no longer cited, or was missing before", "type": "boolean"},
    origin_lines=_list(
        "Lines to paste into the manifest, which confirm the code or update its number", {"type": "string"}
    ),
    message=_text("The line of the text report"),
)
_SINCE = _with_optional(_SINCE, code=_list("Edits of cited code that are no findings, and uncited work", _CODE_NOTE))

_OTHER = _closed_object(
    "A system, or a path listed in `others`",
    name=_text("Its name"),
    status={"description": "Whether it is included in the calculations", "enum": ["read", "not-read"]},
    note=_text("The date of an outdated copy and any unknown technologies, or why it wasn't read"),
)

_QUESTION = _closed_object(
    "A question about an unset field, for the component where it matters most",
    file=_text("The manifest"),
    line=_count("Line of the component", 1),
    system=_text("The system"),
    path=_text("Field path"),
    question=_text("The question"),
    example=_text("Example value in manifest syntax"),
    codes=_list("Checks that need the field", _code()),
    count=_count("Number of components that don't set the field", 1),
    who={"description": "Who knows the answer", "enum": list(KNOWERS)},
    found_in=_text("Where the answer is usually found"),
    at_stake=_text("What could break with a typical value, in one sentence; may be empty"),
    matters_at=_text("Which value would trigger a finding, in one sentence"),
)

_NOT_EVALUATED = _closed_object(
    "A check and the fields that it needs",
    code=_code(),
    name=_text("Check name"),
    needs=_list("Fields needed to evaluate the check", {"type": "string"}),
    count=_count("Number of components that couldn't be checked", 1),
    components=_list("The first 20 of those components, or all with --show-unknown", {"type": "string"}),
)
