"""The JSON Schema of the json report, written as a table of its keys; `make schemas` writes the files.

Only keywords that mean the same in draft 7 and in 2020-12 are used: the two files differ in `$schema` alone.
"""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any, get_args

from archlint.engine.findings.listed_edits import EditKind, EffectKind
from archlint.files.inventory import Role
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
                "What `archlint check --format json` writes",
                version={"const": 1, "description": "Version of this format"},
                tool=_closed_object("What wrote the report", name={"const": "archlint"}, version=_text("Its version")),
                today=_date_schema("The date used for ages and horizons"),
                summary=_SUMMARY,
                findings=_list(
                    "One for each cause, ordered by file, line, column and code",
                    _with_optional(_FINDING, repeats=_list("Findings of the same cause, none of them worse", _FINDING)),
                ),
                questions=_list(
                    "Fields that are not stated and would decide most, the most important first", _QUESTION
                ),
                assumptions=_list("What --set and --scale-load changed", {"type": "string"}),
                not_evaluated=_list("Checks that could not judge, grouped by what is not stated", _NOT_EVALUATED),
            ),
            uncompared_ceilings=_list("Ceilings that were read, and not compared with their load", {"type": "string"}),
            without_limits=_list("Components for whose technology or plan no limit is known", {"type": "string"}),
            notes=_list("What was left out, or judged otherwise than the files ask for", {"type": "string"}),
            others=_list("Other teams' systems. Those that a change needs and has not read are in `since`", _OTHER),
            inventory=_INVENTORY,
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
    return _text("Code of the check", "^[A-Z]{3}[0-9]{3}$")


def _severity_schema(description: str) -> Schema:
    return {"description": description, "enum": ["error", "warning", "info"]}


_SUMMARY = _closed_object(
    "Counts; those of severities leave out repeats and suppressed findings",
    files=_count("Manifests read"),
    components=_count("Components in them"),
    checks=_count("Checks selected"),
    error=_count("Errors"),
    warning=_count("Warnings"),
    info=_count("Infos"),
    suppressed=_count("Findings suppressed"),
    not_evaluated=_count("Pairs of a check and a component that could not be judged"),
    evaluated_share={
        "description": "Share of the pairs that could be judged, times the share of the system that was read",
        "type": "number",
        "minimum": 0,
        "maximum": 1,
    },
)

_INVENTORY = _closed_object(
    "What the search of a repository saw",
    environments=_list("The environments that were read, as the repository spells them", {"type": "string"}),
    other_environments=_list("Those that were seen and not read; --env chooses one", {"type": "string"}),
    entries=_list(
        "Ordered by path",
        _closed_object(
            "A file, or a folder that is a unit, such as a chart",
            path=_text("As found, with forward slashes"),
            role={"description": "What it is to the system", "enum": list(get_args(Role))},
            form=_text("What it is called, such as Helm chart; may be empty"),
            environment=_text("Its environment, where that is why it was not read; else empty"),
            reason=_text("Why it was not read, or why production may not get it; may be empty"),
            advice=_text("How to have it read; may be empty"),
            rule=_text("The rule of selection that decided its role; may be empty for a part that was not read"),
        ),
    ),
)

_EVIDENCE = _closed_object(
    "A named figure of the arithmetic",
    name=_text("What the figure is"),
    value={
        "description": "In the canonical unit; null where it is infinite (see `text`)",
        "type": ["number", "string", "null"],
    },
    unit=_text("Canonical unit, or the noun of what is counted"),
    text=_text("As written for a reader"),
)

_CLEARS = _closed_object(
    "A value that takes the finding away, all else equal",
    path=_text("Route of the field"),
    value=_text("As written in a manifest"),
    severity=_severity_schema("The finding falls below this severity"),
)

_RELATED = _closed_object(
    "Another place that belongs to the finding",
    file=_text("File"),
    line=_count("Line, from 1", 1),
    column=_count("Column in code points, from 1", 1),
    message=_text("What it has to do with the finding"),
)

_SUPPRESSED: Schema = {
    **_closed_object(
        "What suppresses the finding; null where nothing does",
        by={"enum": ["inline", "waiver", "baseline", "new-since"]},
        reason=_optional_text("Why, where stated"),
        until=_optional_text("End of a waiver"),
    ),
    "type": ["object", "null"],
}

_FINDING = _closed_object(
    "One risk at one place",
    code=_code(),
    name=_text("Slug of the check"),
    severity=_severity_schema("error: will fail at the declared load, promise or limit"),
    summary=_text("The message in at most 50 characters; may be empty"),
    message=_text("One line, with the numbers"),
    priority={
        "description": "harm + when + 2 x reach of the check and the place: 13 is the most urgent",
        "type": "integer",
        "minimum": 0,
        "maximum": 13,
    },
    file=_text("As given or found, with forward slashes"),
    line=_count("Line, from 1", 1),
    column=_count("Column in code points, from 1", 1),
    end_line=_count("Line of the end, from 1", 1),
    end_column=_count("Column of the end, exclusive", 1),
    path=_text("Route of the field, such as services.checkout.calls[ledger].retries"),
    component=_text("The component that the finding is about; empty for a whole manifest"),
    exposure={
        "description": "Demand over limit, larger is worse; null where there is none or it is infinite",
        "type": ["number", "null"],
    },
    evidence=_list("The figures", _EVIDENCE),
    formula=_text("How the figures follow from each other; may be empty"),
    clears_when=_list("What would clear it, each on its own", _CLEARS),
    unproven={"description": "True where a figure is missing and the profile is strict", "type": "boolean"},
    remedy=_text("What to do"),
    fingerprint=_text("Stays the same when lines and figures change"),
    related=_list("Other places", _RELATED),
    url=_text("Page of the check; may be empty"),
    suppressed=_SUPPRESSED,
)
_ORIGIN = _closed_object(
    "Where a figure is from",
    path=_text("Route of the figure"),
    origin=_text("Begins with read, default, measured or estimated"),
)
_FIX_EDIT = _closed_object(
    "A field and its new value",
    path=_text("Route of the field in the manifest, or in the draft of the deployment files"),
    value=_optional_text("YAML on one line, as --set takes it; null removes the field"),
)
_FIX = _closed_object(
    "One way to remove the finding",
    text=_text("What to do"),
    edits=_list("What to state once that is done, all together; empty where no field can state it", _FIX_EDIT),
)
_FINDING = _with_optional(
    _FINDING,
    fixes=_list("The alternatives of the remedy, the usual one first", _FIX),
    rule=_text("Which rule of its check found it, where that has several: CODE/rule selects or ignores it"),
    origins=_list("Of its figures, where the manifest states any", _ORIGIN),
)
_EDIT = _closed_object(
    "A changed value",
    file=_text("The file"),
    line=_count("The line, or where it was deleted", 1),
    name=_text("The key or the field"),
    before=_optional_text("What it was; null where it was not stated"),
)
_FINDING = _with_optional(_FINDING, edits=_list("Of a finding that is new with --new-since", _EDIT))
_SINCE = _closed_object(
    "With --new-since: what became of the findings",
    revision=_text("What the files are compared with"),
    differs={"description": "Whether any file differs from it", "type": "boolean"},
    worse=_list("Fingerprints of findings that were there, and are worse", {"type": "string"}),
    accepted=_list("Fingerprints of findings that the change ignores or waives itself", {"type": "string"}),
    revealed=_list("Fingerprints of findings that show only now, but have an older cause", {"type": "string"}),
    fixed=_list(
        "Findings that are gone",
        _closed_object(
            "A finding of the revision", code=_code(), message=_text("As it was"), fingerprint=_text("As it was")
        ),
    ),
)
_SINCE = _with_optional(
    _SINCE,
    accepted_worse=_list(
        "Fingerprints of findings that an older ignore or waiver accepts, and that are worse", {"type": "string"}
    ),
    deleted_values=_list("Values that the change deletes, where no check has judged that", _EDIT),
)
_WAIVER: dict[str, Schema] = {
    "file": _text("The manifest"),
    "line": _count("Line of its `until`, from 1", 1),
    "check": _text("As the waiver names it"),
    "path": _text("Its route; may be empty"),
    "productions": _list("Those that it names", {"type": "string"}),
    "owner": _text("May be empty"),
    "reason": _text("May be empty"),
    "until": _text("Its last day"),
}
_SINCE = _with_optional(
    _SINCE,
    prolonged_waivers=_list(
        "Waivers to which the change gives a later end",
        _closed_object("A waiver", **_WAIVER, until_before=_text("Its last day at the revision")),
    ),
    expired_waivers=_list("Waivers whose last day is past", _closed_object("A waiver", **_WAIVER)),
    switched_off=_list("What the changed configuration and rules check less", _text("A sentence")),
)
_CHANGED_FILE = _closed_object(
    "What the gate did with it",
    file=_text("A file, or a submodule"),
    status={"enum": ["compared", "other-environment", "unused", "not-judged"]},
    reason=_text("Why it was not compared; else empty"),
    advice=_text("How to have it judged; may be empty"),
)
_SINCE = _with_optional(_SINCE, files=_list("The deployment files that the change touches", _CHANGED_FILE))

_LISTED_EDIT = _closed_object(
    "An edit of resolved values: after defaults, short forms, units and settings",
    kind={
        "description": "A move to another manifest is `renamed`. With `replaced`, component `after` replaces `before`",
        "enum": list(get_args(EditKind)),
    },
    system=_text("Its name in the newer revision"),
    path=_text("Route of the field or thing; in the older revision for what is gone"),
    owner=_text("The component, call, topic or flow, as reports name it"),
    other_owners=_list("Those that get the same edit from one line of `defaults`", {"type": "string"}),
    field=_text("The field below the owner; empty if the whole owner is added, removed, renamed or replaced"),
    before=_optional_text("The old value or name; null where there was none"),
    after=_optional_text("The new value or name; null where there is none"),
    file=_text("The file"),
    line=_count("The line, or where it was deleted", 1),
    effect={"description": "What it means; null if it only says something else", "enum": [*get_args(EffectKind), None]},
    origin=_text("The origin of the new value, if that is new too; else empty"),
    unchanged_source=_text("The file that a new safeguard names as its origin, if that has not changed; else empty"),
)
_UNJUDGED = _closed_object(
    "A finding of the revision",
    code=_code(),
    message=_text("As it was"),
    fingerprint=_text("As it was"),
    edits=_list("The `path` of the edits that take away what it rested on", {"type": "string"}),
)
_SINCE = _with_optional(
    _SINCE,
    edits=_list("What the change does to the systems", _LISTED_EDIT),
    no_longer_judged=_list("Warnings and errors that are gone with a deleted or eased value", _UNJUDGED),
)

_OTHER = _closed_object(
    "A system, or a path of `others`",
    name=_text("Its name"),
    status={"description": "Whether it takes part in the figures", "enum": ["read", "not-read"]},
    note=_text("The date of an old copy and its unknown technologies, or why it was not read"),
)

_QUESTION = _closed_object(
    "A field that is not stated, asked of the component where it matters most",
    file=_text("The manifest"),
    line=_count("Line of the component", 1),
    system=_text("The system"),
    path=_text("Route of the field"),
    question=_text("The question"),
    example=_text("An answer as a manifest has it"),
    codes=_list("Checks that need it", _code()),
    count=_count("Components that do not state it", 1),
    who={"description": "Who knows the answer", "enum": list(KNOWERS)},
    found_in=_text("Where the answer is usually found"),
    at_stake=_text("A sentence on what an ordinary answer would break; may be empty"),
    matters_at=_text("A sentence on the answer that would be a finding"),
)

_NOT_EVALUATED = _closed_object(
    "A check and the fields that it needs",
    code=_code(),
    name=_text("Slug of the check"),
    needs=_list("Fields that would decide it", {"type": "string"}),
    count=_count("Components that it could not judge", 1),
    components=_list("The first twenty of them, all with --show-unknown", {"type": "string"}),
)
