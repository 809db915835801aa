"""Builds the JSON Schema of configurations from the table of their keys. `make schemas` writes the files.

Only keywords that mean the same in draft 7 and in 2020-12 are used: the two files differ in `$schema` alone.
"""

from __future__ import annotations

from collections.abc import Iterable
from types import NoneType, UnionType
from typing import Any, Literal, Union, get_args, get_origin

from archlint.engine.configuration.keys import KEYS, Key, Schema
from archlint.engine.configuration.options import SCALARS, default_of, option_name, option_types
from archlint.manifest.schema import METASCHEMA, Draft
from archlint.plugin import Check

_JSON_TYPES = {bool: "boolean", int: "integer", float: "number", str: "string"}


def config_schema(checks: Iterable[Check], draft: Draft = "2020-12") -> Schema:
    """Return the JSON Schema of archlint.toml, which is also that of `[tool.archlint]` in pyproject.toml.

    It describes the options of `checks` only. Plugins describe the options of their checks.
    """
    return {
        "$schema": METASCHEMA[draft],
        "$id": "urn:archlint:config:1",
        "title": "archlint configuration",
        "type": "object",
        "additionalProperties": False,
        "properties": {key.name: _key_schema(key, checks) for key in KEYS},
    }


def _key_schema(key: Key, checks: Iterable[Check]) -> Schema:
    schema = {"description": f"{key.description}. Default: {key.default}.", **key.kind.schema()}
    if key.name == "checks":
        schema["properties"] = {
            name: _options_schema(check) for check in checks if option_types(check) for name in (check.code, check.name)
        }
    return schema


def _options_schema(check: Check) -> Schema:
    return {
        "description": f"Options for {check.code} {check.name}",
        "type": "object",
        "additionalProperties": False,
        "properties": {
            option_name(name): {**_type_schema(hint), "default": default_of(check, name)}
            for name, hint in option_types(check).items()
        },
    }


def _type_schema(hint: Any) -> Schema:
    """Return the JSON Schema of an option's type hint, or {} for a type that has none."""
    origin = get_origin(hint)
    arguments = get_args(hint)
    if origin is Literal:
        return {"enum": list(arguments)}
    if origin in (Union, UnionType):
        return {"anyOf": [_type_schema(member) for member in arguments if member is not NoneType]}
    if origin is tuple:
        return {"type": "array", "items": _type_schema(arguments[0])}
    return {"type": _JSON_TYPES[hint]} if hint in SCALARS else {}
