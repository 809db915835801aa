"""Answers as json, and the schema of that: both follow from the records themselves."""

from __future__ import annotations

import json
import math
import types
from collections.abc import Iterable, Sequence
from dataclasses import fields
from functools import cache, cached_property
from itertools import chain, repeat
from json.encoder import encode_basestring
from typing import Any, Literal, Union, get_args, get_origin, get_type_hints

from archlint.version import VERSION

DIGITS = 12

LONG = 2_000
"""Characters of a piece that is not copied again at each depth."""


def as_json(kind: str, answer: object) -> str:
    """One document: `kind` names the command, the rest is the answer."""
    head = {"version": 1, "kind": kind, "tool": {"name": "archlint", "version": VERSION}}
    return "".join((*_Level("\n").pieces(head | _members(answer)), "\n"))


class _Level:
    """Writes values at one depth as `json.dumps(indent=1)` does, but each only once.

    A thousand rows may name the same thousand flows: `json.dumps` writes each of them again, in pure Python.
    """

    def __init__(self, indent: str) -> None:
        self._indent = indent
        self._known: dict[int, Sequence[str]] = {}  # by identity: the answer keeps its values alive

    @cached_property
    def _inner(self) -> _Level:
        return _Level(self._indent + " ")

    def pieces(self, value: Any) -> Sequence[str]:
        if value is None or isinstance(value, (str, float, int)):
            found: Sequence[str] = (_simple(value),)
        elif isinstance(value, (tuple, list)):
            found = self._between("[", repeat((f",{self._inner._indent}",)), value, "]")
        else:
            members = value if isinstance(value, dict) else _members(value)
            found = self._between("{", _keys(self._inner._indent, *members), members.values(), "}")
        self._known[id(value)] = found
        return found

    def _between(self, opening: str, before: Iterable[tuple[str]], values: Iterable[Any], closing: str) -> list[str]:
        """`before` begins with a comma for each value."""
        known, pieces = self._inner._known.get, self._inner.pieces
        each = zip(before, [known(id(one)) or pieces(one) for one in values], strict=False)
        found = list(chain.from_iterable(chain.from_iterable(each)))
        if not found:
            return [opening + closing]
        found[0] = opening + found[0][1:]
        found.append(self._indent + closing)
        return found if max(map(len, found)) > LONG else ["".join(found)]


@cache
def _keys(indent: str, *names: str) -> list[tuple[str]]:
    return [(f",{indent}{_simple(name)}: ",) for name in names]


def _simple(value: str | float | None) -> str:
    if isinstance(value, float):
        return repr(float(f"{value:.{DIGITS}g}") + 0.0) if math.isfinite(value) else "null"
    return encode_basestring(value) if isinstance(value, str) else json.dumps(value)


def _members(record: Any) -> dict[str, Any]:
    kind: type = type(record)
    return {name: getattr(record, name) for name in _names(kind)}


@cache
def _names(record: type) -> tuple[str, ...]:
    return tuple(field.name for field in fields(record))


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
