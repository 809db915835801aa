"""Validates plain data against a JSON Schema, and words each problem as for a manifest."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

lazy from jsonschema import Draft202012Validator
lazy from jsonschema.exceptions import best_match
lazy from jsonschema.protocols import Validator
lazy from jsonschema.validators import validator_for
lazy from referencing import Registry

from archlint.common.phrases import did_you_mean
from archlint.engine.findings.manifest_errors import SCHEMA_VIOLATION
from archlint.manifest.text.problems import On, Path, Problem


class JsonSchemaValidator:
    """A JSON Schema validator that fetches nothing: a `$ref` must lead to a place in the same schema.

    The constructor raises jsonschema's error for an invalid schema. So does `problems` for a `$ref` that leads nowhere.
    """

    def __init__(self, schema: Mapping[str, Any]) -> None:
        schema_dict = dict(schema)
        validator_class = validator_for(schema_dict, default=Draft202012Validator)
        validator_class.check_schema(schema_dict)
        self._validator: Validator = validator_class(schema_dict, registry=Registry())

    def problems(self, value: Any, path: Path = ()) -> Iterator[Problem]:
        """Yield each schema violation of the value, which is at `path`. The problems have no line and column yet."""
        for error in self._validator.iter_errors(value):
            for inner_path, key_or_value, message in _describe_error(_most_relevant_error(error)):
                yield Problem(SCHEMA_VIOLATION, message, (*path, *inner_path), key_or_value)


def _most_relevant_error(error: Any) -> Any:
    """Return the error of the schema alternative that the user most likely meant, or else the error itself."""
    return best_match([error])


def _describe_error(error: Any) -> Iterator[tuple[Path, On, str]]:
    """Yield the path, "key" or "value", and a readable message for each problem in a jsonschema error."""
    path = tuple(error.absolute_path)
    expected = error.validator_value
    actual = error.instance
    if error.validator == "additionalProperties" and expected is False:
        known_keys = list(error.schema.get("properties", {}))
        for key in _unexpected_keys(error):
            yield (*path, key), "key", f"unknown field `{key}`{did_you_mean(key, known_keys)}"
    elif error.validator == "required":
        missing = error.message.split("'")[1]
        yield path, "key", f"missing field `{missing}`"
    elif error.validator == "type":
        yield path, "value", f"expected {_describe_types(expected)}, got {_describe_value(actual)}"
    elif error.validator == "enum":
        hint = did_you_mean(actual, expected) or f"; expected one of {', '.join(map(str, expected))}"
        yield path, "value", f"{_describe_value(actual)} is not a valid value{hint}"
    elif error.validator in _BOUND_PHRASES:
        yield path, "value", f"expected {_BOUND_PHRASES[error.validator]} {expected}, got {_describe_value(actual)}"
    elif error.validator in ("anyOf", "oneOf"):
        yield path, "value", f"{_describe_value(actual)} doesn't match any form the schema allows"
    elif error.validator == "pattern":
        yield path, "value", f"{_describe_value(actual)} does not match the pattern {expected}"
    else:
        yield path, "value", error.message[:1].lower() + error.message[1:]


_BOUND_PHRASES = {
    "minimum": "at least",
    "maximum": "at most",
    "exclusiveMinimum": "more than",
    "exclusiveMaximum": "less than",
}
_TYPE_NAMES = {
    "object": "a mapping",
    "array": "a list",
    "string": "a string",
    "number": "a number",
    "integer": "a whole number",
    "boolean": "true or false",
    "null": "nothing",
}


def _unexpected_keys(error: Any) -> list[str]:
    """Return the keys of the invalid mapping that its schema does not allow."""
    properties = error.schema.get("properties", {})
    patterns = error.schema.get("patternProperties", {})
    return [
        key
        for key in error.instance
        if key not in properties and not any(re.search(pattern, key) for pattern in patterns)
    ]


def _describe_types(json_types: str | list[str]) -> str:
    """Return JSON Schema types in plain words, such as "a list or a mapping"."""
    return " or ".join(
        _TYPE_NAMES.get(kind, kind) for kind in ([json_types] if isinstance(json_types, str) else json_types)
    )


def _describe_value(value: Any) -> str:
    """Return a value for a message: "a mapping", "a list", "nothing", or the scalar in backticks."""
    if isinstance(value, dict):
        return "a mapping"
    if isinstance(value, list):
        return "a list"
    if value is None:
        return "nothing"
    return f"`{str(value).lower() if isinstance(value, bool) else value}`"
