"""The JSON Schema of rule files; `make schemas` writes it, and files are validated with it.

Only keywords that mean the same in draft 7 and in 2020-12 are used: the two files differ in `$schema` alone.
"""

from __future__ import annotations

from typing import Any

from archlint.engine.registry.documentation import EXAMPLES, SECTIONS
from archlint.engine.registry.field_types import SELECTABLE
from archlint.manifest.schema import METASCHEMA, Draft

SECTION_KEYS = {heading.lower().replace(" ", "_"): heading for heading in (*SECTIONS, *EXAMPLES)}
"""The keys of a rule's documentation, and the headings that they become."""


def rules_schema(draft: Draft = "2020-12") -> dict[str, Any]:
    """Return the JSON Schema of rule files."""
    return {
        "$schema": METASCHEMA[draft],
        "$id": "urn:archlint:rules:1",
        "title": "archlint rules",
        "description": "Custom rules that need no Python. Run them with `archlint check --rules FILE`.",
        **_object_schema({"rules": {"type": "array", "items": _RULE}}, "rules"),
    }


def _object_schema(properties: dict[str, Any], *required: str) -> dict[str, Any]:
    """Return the schema of a mapping that allows only these properties, and keys that start with `x-`."""
    return {
        "type": "object",
        "additionalProperties": False,
        "patternProperties": {"^x-": {}},
        "required": list(required),
        "properties": properties,
    }


def _string_schema(description: str, pattern: str = "\\S") -> dict[str, Any]:
    return {"type": "string", "pattern": pattern, "description": description}


_RULE = _object_schema(
    {
        "code": _string_schema(
            "Your own three-letter prefix and three digits. Never reuse a code.", "^[A-Z]{3}[0-9]{3}$"
        ),
        "name": _string_schema("A readable name: lower-case words joined by hyphens.", "^[a-z][a-z0-9]*(-[a-z0-9]+)*$"),
        "severity": {
            "enum": ["error", "warning", "info"],
            "description": "Severity of the rule's findings. Defaults to warning.",
        },
        "select": {"enum": list(SELECTABLE), "description": "Kind of element that the rule checks."},
        "where": _string_schema("CEL expression that filters the selected elements. Defaults to all of them."),
        "condition": _string_schema("CEL expression that must be true for an element to pass."),
        "message": _string_schema("Finding message. Insert values with {{ expressions }}."),
        "field": _string_schema(
            "Field to fix, where findings are reported. Defaults to the first field in the condition."
        ),
        "remedy": _string_schema("How to fix the finding."),
        "summary": _string_schema("What the rule finds, in one sentence."),
        "default": {"type": "boolean", "description": "If false, the rule only runs when selected."},
        "core": {"type": "boolean", "description": "If true, the selector `CORE` includes the rule."},
        "documentation": {
            **_object_schema(
                {key: _string_schema(f"The page's `{heading}` section.") for key, heading in SECTION_KEYS.items()}
            ),
            "description": "What `archlint explain` shows.",
        },
        "options": {
            "type": "object",
            "description": "Configurable options and their defaults. Expressions read them as `options.<name>`.",
            "propertyNames": {"pattern": "^[a-z][a-z0-9_]*$"},
            "additionalProperties": {"type": ["string", "number", "boolean"]},
        },
    },
    "code",
    "name",
    "select",
    "condition",
    "message",
)
