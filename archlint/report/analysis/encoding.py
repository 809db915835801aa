"""Writes analysis results as JSON, and their JSON Schema. Both are derived from the record classes.

JSON keys never change. A record with a renamed field maps its name to the released key in `JSON_KEYS`.
"""

from __future__ import annotations

import json
import math
import types
from collections.abc import Iterable, Sequence
from functools import cache, cached_property
from itertools import chain, repeat
from json.encoder import encode_basestring
from typing import Any, Literal, TypeAliasType, Union, get_args, get_origin, get_type_hints

from archlint.version import VERSION

DIGITS = 12

MAX_JOINED_LENGTH = 2_000
"""A piece with more characters stays separate, so that it is not copied again at each depth."""


def as_json(kind: str, answer: object) -> str:
    """Return an answer as a JSON document. `kind` names the command."""
    head = {"version": 1, "kind": kind, "tool": {"name": "archlint", "version": VERSION}}
    return "".join((*_JsonWriter("\n").pieces(head | values_by_key(answer)), "\n"))


class _JsonWriter:
    """A writer for the values at one depth. It writes as `json.dumps(indent=1)` does, but each value only once.

    A thousand rows may name the same thousand flows: `json.dumps` writes each of them again, in pure Python.
    """

    def __init__(self, indent: str) -> None:
        self._indent = indent
        self._pieces_by_id: dict[int, Sequence[str]] = {}  # by identity: the answer keeps its values alive

    @cached_property
    def _inner(self) -> _JsonWriter:
        """Return the writer for the next depth."""
        return _JsonWriter(self._indent + " ")

    def pieces(self, value: Any) -> Sequence[str]:
        """Return the JSON text of a value as pieces to join, and cache them."""
        if value is None or isinstance(value, (str, float, int)):
            pieces: Sequence[str] = (_encode_scalar(value),)
        elif isinstance(value, (tuple, list)):
            item_prefix = (f",{self._inner._indent}",)
            pieces = self._container_pieces("[", repeat(item_prefix), value, "]")
        else:
            members = value if isinstance(value, dict) else values_by_key(value)
            pieces = self._container_pieces("{", _key_prefixes(self._inner._indent, *members), members.values(), "}")
        self._pieces_by_id[id(value)] = pieces
        return pieces

    def _container_pieces(
        self, opening: str, prefixes: Iterable[tuple[str]], values: Iterable[Any], closing: str
    ) -> list[str]:
        """Return the pieces of a JSON array or object. Each value has a prefix that begins with a comma."""
        cached = self._inner._pieces_by_id.get
        encode = self._inner.pieces
        encoded_values = [cached(id(value)) or encode(value) for value in values]
        # Prefixes and values are both sequences of strings. Interleave them, then flatten the result.
        interleaved = chain.from_iterable(zip(prefixes, encoded_values, strict=False))
        pieces = list(chain.from_iterable(interleaved))
        if not pieces:
            return [opening + closing]
        pieces[0] = opening + pieces[0].removeprefix(",")
        pieces.append(self._indent + closing)
        # Long pieces stay separate, so that they aren't copied again at each depth.
        return pieces if max(map(len, pieces)) > MAX_JOINED_LENGTH else ["".join(pieces)]


@cache
def _key_prefixes(indent: str, *names: str) -> list[tuple[str]]:
    """Return the text before each value of a JSON object: comma, indent and key."""
    return [(f",{indent}{_encode_scalar(name)}: ",) for name in names]


def _encode_scalar(value: str | float | None) -> str:
    """Return a scalar as JSON. Floats are rounded to `DIGITS` digits; infinity and NaN become null."""
    if isinstance(value, float):
        # Adding 0.0 turns -0.0 into 0.0.
        return repr(float(f"{value:.{DIGITS}g}") + 0.0) if math.isfinite(value) else "null"
    return encode_basestring(value) if isinstance(value, str) else json.dumps(value)


def values_by_key(record: Any) -> dict[str, Any]:
    """Return the public fields of a record by their JSON keys."""
    kind: type = type(record)
    return {key: getattr(record, name) for key, name in _field_names(kind).items()}


@cache
def _field_names(record: Any) -> dict[str, str]:
    """Return the name of each public field, by its JSON key."""
    names = [name for name in record.__struct_fields__ if not name.startswith("_")]
    released_keys = getattr(record, "JSON_KEYS", {})
    return {released_keys.get(name, name): name for name in names}


def schema_of(kinds: dict[str, type]) -> dict[str, Any]:
    """Return a JSON Schema for the answers of several commands."""
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "Output of the archlint analysis commands: impact, slo, headroom and others",
        "oneOf": [_document_schema(kind, record) for kind, record in kinds.items()],
    }


def _document_schema(kind: str, record: type) -> dict[str, Any]:
    """Return the schema of one command's answer: the record's fields, with version, kind and tool."""
    schema = _record_schema(record)
    tool = {"type": "object", "required": ["name", "version"], "properties": {"name": {"const": "archlint"}}}
    schema["properties"] = {"version": {"const": 1}, "kind": {"const": kind}, "tool": tool, **schema["properties"]}
    schema["properties"]["x-archlint"] = {"type": "string", "description": "The checksum of a file that `-o` wrote."}
    schema["required"] = ["version", "kind", "tool", *schema["required"]]
    return schema


def _record_schema(record: type) -> dict[str, Any]:
    hints = get_type_hints(record)
    names = _field_names(record)
    description = " ".join((record.__doc__ or "").split())
    for key, name in names.items():
        description = description.replace(f"`{name}`", f"`{key}`")
    return {
        "type": "object",
        "description": description,
        "properties": {key: _type_schema(hints[name]) for key, name in names.items()},
        "required": list(names),
        "additionalProperties": False,
    }


_JSON_TYPES = {str: "string", float: "number", int: "integer", bool: "boolean", type(None): "null"}


def _type_schema(hint: Any) -> dict[str, Any]:
    if isinstance(hint, TypeAliasType):
        return _type_schema(hint.__value__)
    origin = get_origin(hint)
    arguments = get_args(hint)
    if origin is Literal:
        return {"enum": list(arguments)}
    if origin in (Union, types.UnionType):
        return {"anyOf": [_type_schema(argument) for argument in arguments]}
    if origin is tuple:
        if arguments[-1] is Ellipsis:
            return {"type": "array", "items": _type_schema(arguments[0])}
        return {"type": "array", "prefixItems": [_type_schema(argument) for argument in arguments], "items": False}
    return {"type": _JSON_TYPES[hint]} if hint in _JSON_TYPES else _record_schema(hint)
