"""The schema of manifests with help for editors: plain messages, pages on hover, and values to offer.

It accepts the same manifests as the plain schema. `errorMessage` and `markdownDescription` are extensions of
yaml-language-server and VS Code; other validators ignore them.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from archlint.knowledge.questions import field_questions
from archlint.manifest.schema import as_draft_07, as_text, each_subschema
from archlint.report.pages.fields import (
    DocumentedField,
    Schema,
    alternatives,
    example_of,
    installed_schema,
    manifest_fields,
    route_without_names,
    values_of,
)

_REFERENCE = "#/$defs/"
_HINTS = {
    "Name": "Use only letters, digits, `.`, `_` and `-`.",
    "Label": "Use text. Put numbers and dates in quotes.",
    "Slug": "Use a lower-case technology name, such as postgresql or postgresql@16.",
    "Reference": "Use a component name: name, broker/topic or system/name.",
    "OriginText": "Start with read, default, measured or estimated.",
}
_REJECT_ALL = {"type": "string", "pattern": "$."}
"""No value matches it. `false` says the same, but cannot have a message."""


def editor_schema(technologies: Iterable[str]) -> str:
    """Return the manifest schema with help for editors, as JSON in draft 7, which editors support."""
    schema = installed_schema()
    plain = schema.pop("$defs")
    # An editor would show the description of a definition in place of the page of the field.
    definitions = {name: _without_keys(_with_messages(plain[name], plain, name), "description") for name in plain}
    definitions["Slug"]["examples"] = sorted(technologies)
    root = _with_messages(schema, plain)
    for name, fields in _fields_by_definition().items():
        holder = definitions[name] if name else root
        holder["properties"] = {key: _with_page(child, fields[key]) for key, child in holder["properties"].items()}
    return _compact(as_text(as_draft_07({**root, "$defs": definitions})))


def _compact(json_text: str) -> str:
    """Shrink indented JSON, so that the schema stays below the 500 kB that pre-commit allows."""
    indent_and_key = r'(?m)^ +(?:("[\w$-]+":) )?'
    newline_before_closing_bracket = r"\n(?=[\]}])"
    unindented = re.sub(indent_and_key, r"\1", json_text)
    return re.sub(newline_before_closing_bracket, "", unindented)


def _fields_by_definition() -> dict[str, dict[str, DocumentedField]]:
    """Return, for each schema definition, the field whose page is shown for each of its keys.

    A definition serves many routes. Prefer a field that has a question, then the most usual one.
    """
    fields: dict[str, dict[str, DocumentedField]] = {}
    questions = field_questions()
    for field in sorted(manifest_fields().values(), key=lambda field: _sort_key(field, field.route in questions)):
        if field.key != "*":
            fields.setdefault(field.holder, {}).setdefault(field.key, field)
    return fields


def _sort_key(field: DocumentedField, has_question: bool) -> tuple[bool, bool, bool, int]:
    """Return a key that puts fields with a question first, then services, then short routes; defaults come late."""
    section = field.route.partition(".")[0]
    return not has_question, section == "defaults", section != "services", field.route.count(".")


def _with_page(schema: Schema, field: DocumentedField) -> Schema:
    """Return the schema with the field's page as hover text, and with its example if that starts with a digit."""
    question = field_questions().get(field.route)
    page = [field.description, f"Takes {field.values}."]
    if question:
        page += [f"Where to look: {question.found}.", question.in_full("it")]
    page.append(f"`archlint explain {route_without_names(field.route)}`")
    offered = {"examples": [_number_or_text(question.example)]} if question and question.example[0].isdigit() else {}
    # The example goes inside `anyOf`, or editors would insert it with the key as if it were the real value. They also
    # only complete a key with its colon if the field has `type` or `anyOf`.
    return {**schema, "markdownDescription": "\n\n".join(page), "anyOf": [offered]}


def _number_or_text(text: str) -> str | int | float:
    if text.isdigit():
        return int(text)
    return float(text) if text.replace(".", "", 1).isdigit() else text


def _with_messages(schema: Schema, definitions: Schema, name: str = "") -> Schema:
    """Return the schema with an error message for each pattern and choice. `name` names its definition.

    A type's example moves into the message, or editors would suggest it for every field of that type.
    """
    reference = {"$ref": _REFERENCE + name} if name else schema
    if "anyOf" in schema and "properties" not in schema:
        choice = _choice_schema(schema, definitions, _error_message(reference, definitions))
        return _without_keys(schema, "anyOf", "examples") | choice
    if "pattern" in schema:
        message = _HINTS.get(name) or _error_message(reference, definitions)
        return _without_keys(schema, "examples") | {"errorMessage": message}
    rewritten = each_subschema(schema, lambda child: _with_messages(child, definitions))
    if "propertyNames" in schema:
        rewritten["propertyNames"] = schema["propertyNames"] | {"errorMessage": _HINTS["Name"]}
    return rewritten


def _choice_schema(schema: Schema, definitions: Schema, message: str) -> Schema:
    """Return `anyOf` rewritten as if-then branches, with `message` for a value that fits no branch."""
    # With `anyOf`, a mistake inside a mapping would be reported as "expected a number".
    allowed = list[Schema]()
    branches = list[Schema]()
    suggested_values = list[object]()
    for name, alternative in alternatives(schema, definitions):
        option = {"$ref": _REFERENCE + name} if name else alternative
        if alternative.get("type") in ("object", "array"):
            allowed.append({"type": alternative["type"]})
            branches.append({"if": allowed[-1], "then": _with_messages(option, definitions)})
        else:
            allowed.append(option)
            suggested_values += [word for word in alternative.get("enum", [alternative.get("const")]) if word]
    if suggested_values:
        branches.append({"examples": suggested_values})
    choice: Schema = {"if": {"anyOf": allowed}, "else": _REJECT_ALL | {"errorMessage": message}}
    return choice | {"allOf": branches} if branches else choice


def _error_message(schema: Schema, definitions: Schema) -> str:
    """Return a message that says which values the schema takes, with an example."""
    example = example_of(schema, definitions)
    return f"Use {values_of(schema, definitions)}" + (f". Example: {example}." if example else ".")


def _without_keys(schema: Schema, *keys: str) -> Schema:
    return {key: value for key, value in schema.items() if key not in keys}
