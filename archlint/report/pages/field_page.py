"""The page of a field: its values, the fields below it, and where to find its value."""

from __future__ import annotations

import inspect
import linecache
import re
from collections.abc import Iterable
from typing import Any

from archlint.knowledge.questions import field_questions
from archlint.report.pages.explanation import Explanation
from archlint.report.pages.field_order import group_fields
from archlint.report.pages.fields import DocumentedField, manifest_fields, parts_of
lazy from archlint.plugin import Check

_RETRIES = "a single number is the retry count, so 3 means `attempts: 4`"
_LABELS = {"known by": "source", "found in": "where to look", "worst answer": "why it matters"}
"""The labels that differ from their JSON keys."""


def explanation_of_field(
    field: DocumentedField, checks: Iterable[Check], others: Iterable[DocumentedField] = ()
) -> Explanation:
    """Return the page of a field. `others` are the fields that the topic can also mean."""
    properties = _field_properties(field)
    text_properties = {_LABELS.get(key, key): value for key, value in properties.items() if value}
    # Kept for JSON compatibility only: the list misses checks that read the field through a helper or an analysis.
    properties["read by"] = readers(field, checks)
    subfields = parts_of(field)
    namesakes = _with_other_meanings(field, others)
    sections = {
        **{heading: _field_list(group) for heading, group in group_fields(field, subfields).items()},
        "Other fields with this name": "\n".join(_field_bullet(other.route, other) for other in namesakes),
    }
    description = field.description or manifest_fields()[field.route.rstrip(".*")].description
    json_item = {
        "route": field.route,
        "description": description,
        **properties,
        "parts": [part.key for part in subfields],
    }
    json_item["others"] = [other.route for other in namesakes]
    sections = {heading: text for heading, text in sections.items() if text}
    return Explanation(
        "field", field.route, description, properties=text_properties, sections=sections, examples={}, item=json_item
    )


def _field_properties(field: DocumentedField) -> dict[str, Any]:
    """Return short facts on a field by JSON key: its values, its short form, and the question that asks for it."""
    question = field_questions().get(field.route)
    properties: dict[str, Any] = {"values": field.values, "example": question.example if question else field.example}
    if field.main:
        properties["short form"] = _RETRIES if field.main == "attempts" else f"a single value sets `{field.main}`"
    if question:
        properties |= {
            "question": question.about("it"),
            "known by": question.who,
            "found in": question.found,
            "worst answer": question.at_stake(),
        }
    return properties


def readers(field: DocumentedField, checks: Iterable[Check]) -> list[str]:
    """Return the codes of the checks that name the field in their declaration, page or code."""
    quoted_name = re.compile(rf"""(["'`]){re.escape(field.own)}\1""")
    return [check.code for check in checks if field.own in check.needs or quoted_name.search(_source_code(check))]


def _source_code(check: Check) -> str:
    """Return the source code of a check's function."""
    # `inspect.getsource` would take a second for all checks, because it tokenizes them.
    code = inspect.unwrap(check.function).__code__
    last = max(end or 0 for _, end, _, _ in code.co_positions())
    return "".join(linecache.getlines(code.co_filename)[code.co_firstlineno - 1 : last])


def _with_other_meanings(field: DocumentedField, others: Iterable[DocumentedField]) -> list[DocumentedField]:
    """Return one field of `others` for each description that differs from that of `field`."""
    # The `timeout` of a job's call means the same as that of a service's call, and is listed once.
    by_description = {field.description: field}
    for other in others:
        by_description.setdefault(other.description, other)
    return list(by_description.values())[1:]


def _field_list(fields: Iterable[DocumentedField]) -> str:
    return "\n".join(_field_bullet(field.key, field) for field in fields)


def _field_bullet(label: str, field: DocumentedField) -> str:
    """Return a bullet with a field's description, its values and its subfields."""
    keys = ", ".join(part.key for part in parts_of(field))
    return f"- `{label}`: {field.description} Takes {field.values}." + (f" Fields: {keys}." if keys else "")
