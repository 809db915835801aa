"""Answers as json, and the schema of that: both follow from the records themselves."""

from __future__ import annotations

import json
import math
import types
from dataclasses import fields, is_dataclass
from typing import Any, Literal, Union, get_args, get_origin, get_type_hints

from archlint.version import VERSION

DIGITS = 12


def as_json(kind: str, answer: object) -> str:
    """One document: `kind` names the command, the rest is the answer."""
    data = {"version": 1, "kind": kind, "tool": {"name": "archlint", "version": VERSION}, **_plain(answer)}
    return json.dumps(data, ensure_ascii=False, indent=1, allow_nan=False) + "\n"


def _plain(value: object) -> Any:
    if isinstance(value, (str, int)) or value is None:
        return value
    if isinstance(value, (tuple, list)):
        return [item if type(item) is str else _plain(item) for item in value]
    if isinstance(value, float):
        return None if not math.isfinite(value) else float(f"{value:.{DIGITS}g}")
    if is_dataclass(value) and not isinstance(value, type):
        return {field.name: _plain(getattr(value, field.name)) for field in fields(value)}
    return value


def schema_of(kinds: dict[str, type]) -> dict[str, Any]:
    """A JSON Schema for the answers of several commands."""
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "Answers of archlint: impact, slo, headroom and others",
        "oneOf": [_document(kind, record) for kind, record in kinds.items()],
    }


def _document(kind: str, record: type) -> dict[str, Any]:
    found = _of_record(record)
    tool = {"type": "object", "required": ["name", "version"], "properties": {"name": {"const": "archlint"}}}
    found["properties"] = {"version": {"const": 1}, "kind": {"const": kind}, "tool": tool, **found["properties"]}
    found["required"] = ["version", "kind", "tool", *found["required"]]
    return found


def _of_record(record: type) -> dict[str, Any]:
    hints = get_type_hints(record)
    names = [field.name for field in fields(record)]
    return {
        "type": "object",
        "description": " ".join((record.__doc__ or "").split()),
        "properties": {name: _of_type(hints[name]) for name in names},
        "required": names,
        "additionalProperties": False,
    }


_SIMPLE = {str: "string", float: "number", int: "integer", bool: "boolean", type(None): "null"}


def _of_type(hint: Any) -> dict[str, Any]:
    origin, arguments = get_origin(hint), get_args(hint)
    if origin is Literal:
        return {"enum": list(arguments)}
    if origin in (Union, types.UnionType):
        return {"anyOf": [_of_type(argument) for argument in arguments]}
    if origin is tuple:
        if arguments[-1] is Ellipsis:
            return {"type": "array", "items": _of_type(arguments[0])}
        return {"type": "array", "prefixItems": [_of_type(one) for one in arguments], "items": False}
    return {"type": _SIMPLE[hint]} if hint in _SIMPLE else _of_record(hint)
