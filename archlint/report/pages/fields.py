"""The fields of a manifest for a reader: what each means, and which values it takes."""

from __future__ import annotations

import json
from collections.abc import Iterator
from functools import cache
from importlib.resources import files
from typing import Any

from msgspec import Struct

from archlint.common.phrases import listed
from archlint.manifest.fast_path.compiled import SHORT_FORMS
from archlint.manifest.text.short_forms import OR_SHORT

Schema = dict[str, Any]
_REFERENCE = "#/$defs/"
_NOUNS = {
    "AddressRange": ["a CIDR block"],
    "Amount": ["a number"],
    "Bound": ["a number", "`unbounded`"],
    "Bytes": ["a size"],
    "Count": ["an integer"],
    "Date": ["a date"],
    "Duration": ["a duration"],
    "Figure": ["a number", "a quantity"],
    "Fraction": ["a percentage"],
    "Growth": ["a growth rate"],
    "InstancesOrShare": ["an instance count", "a percentage"],
    "Lifetime": ["a duration", "`unlimited`"],
    "Money": ["a cost per period"],
    "Multiple": ["a multiplier"],
    "Name": ["a name"],
    "OriginText": ["text starting with `read`, `default`, `measured` or `estimated`"],
    "Percentage": ["a percentage"],
    "PositiveCount": ["a positive integer"],
    "Rate": ["a rate"],
    "Reference": ["a component name"],
    "Setting": ["text", "a number"],
    "Slug": ["a technology name"],
    "Throughput": ["a data rate"],
    "TransferPrice": ["a data transfer price"],
}
_FREE_TEXT = ("Label", "Name", "Reference")
"""The example of one of these types fits few of its fields."""
_KEYS_LISTED_LAST = ("proven", "failed", "fingerprint")
"""Every control has these, so they are listed after its own fields."""
_KINDS = {
    "object": ["a mapping"],
    "array": ["a list"],
    "boolean": ["true", "false"],
    "integer": ["an integer"],
    "string": ["text"],
}


class DocumentedField(Struct, frozen=True):
    """A field of a manifest. `route` has `*` for names and list items; `parts` are the fields below it.

    `holder` is the definition in the schema that has the field, and empty for a section.
    `main` is the field whose value may stand alone in place of the mapping.
    """

    route: str
    description: str
    values: str
    example: str
    parts: tuple[str, ...] = ()
    holder: str = ""
    main: str = ""

    @property
    def own(self) -> str:
        """Return the route after its last `*`, as checks name it: `pool.size` for `services.*.calls.*.pool.size`."""
        return self.route.rpartition("*.")[2]

    @property
    def key(self) -> str:
        """Return the last step of the route."""
        return self.route.rpartition(".")[2]


def route_without_names(route: str) -> str:
    return route.replace(".*", "")


def installed_schema() -> Schema:
    schema: Schema = json.loads(files("archlint.schemas").joinpath("manifest.schema.json").read_text("utf-8"))
    return schema


@cache
def manifest_fields() -> dict[str, DocumentedField]:
    """Return all manifest fields by route, in the order of the schema."""
    schema = installed_schema()
    sections = (_walk_fields(route, value, schema["$defs"], ()) for route, value in schema["properties"].items())
    return {field.route: field for fields in sections for field in fields}


def _walk_fields(route: str, schema: Schema, definitions: Schema, within: tuple[str, ...]) -> Iterator[DocumentedField]:
    """Yield the field at `route` and all fields below it. `within` names the enclosing definitions, to stop cycles."""
    arms = list(alternatives(schema, definitions))
    children: list[tuple[str, Schema, str]] = []
    for definition_name, arm in arms:
        is_cycle = definition_name and definition_name in within
        if not is_cycle:
            children += [(f"{route}{step}", child, definition_name) for step, child in _child_schemas(arm)]
    # `*` stands for the items of a list or mapping, which aren't named subfields.
    subfields = tuple(path for path, _, _ in children if not path.endswith("*"))
    example = example_of(schema, definitions)
    description = schema.get("description") or next((arm["description"] for _, arm in arms if "description" in arm), "")
    holder = within[-1] if within else ""
    yield DocumentedField(
        route, description, values_of(schema, definitions), example, subfields, holder, _main_field(schema)
    )
    for path, child, definition_name in children:
        yield from _walk_fields(path, child, definitions, (*within, definition_name))


def _main_field(schema: Schema) -> str:
    """Return the key that a single value sets, such as `attempts` for `retries: 3`, or "" without a short form."""
    for arm in schema.get("anyOf", [schema]):
        name = arm.get("$ref", "").removeprefix(_REFERENCE)
        if name.endswith(OR_SHORT):
            main_field, _, _ = SHORT_FORMS[name.removesuffix(OR_SHORT)]
            key: str = main_field[0]
            return key
    return ""


def alternatives(schema: Schema, definitions: Schema) -> Iterator[tuple[str, Schema]]:
    """Yield the alternative schemas of a value, each with the name of its definition or ""."""
    if "$ref" in schema:
        name = schema["$ref"].removeprefix(_REFERENCE)
        inner = definitions[name]
        # Expand a plain union. A mapping, or a type with its own wording such as "a duration", stays whole.
        if "anyOf" in inner and "properties" not in inner and name not in _NOUNS:
            yield from alternatives(inner, definitions)
        else:
            yield name, inner
    elif "anyOf" in schema:
        for arm in schema["anyOf"]:
            yield from alternatives(arm, definitions)
    else:
        yield "", schema


def _child_schemas(schema: Schema) -> Iterator[tuple[str, Schema]]:
    """Yield the route step and schema of each property, and `.*` for the items of a list or mapping."""
    for key, value in sorted(schema.get("properties", {}).items(), key=lambda field: field[0] in _KEYS_LISTED_LAST):
        yield f".{key}", value
    item_schema = schema.get("additionalProperties") or schema.get("items")
    if isinstance(item_schema, dict) and item_schema:
        yield ".*", item_schema


def example_of(schema: Schema, definitions: Schema) -> str:
    """Return the example of the schema's type, or "" if it has no useful one."""
    arms = (arm for name, arm in alternatives(schema, definitions) if name not in _FREE_TEXT)
    return next((str(arm["examples"][0]) for arm in arms if "examples" in arm), "")


def values_of(schema: Schema, definitions: Schema) -> str:
    """Return the values that a schema allows, in words."""
    arms = alternatives(schema, definitions)
    values = dict.fromkeys(value for name, arm in arms for value in _describe_values(name, arm, definitions))
    return listed(list(values), "or") if values else ""


def _describe_values(name: str, schema: Schema, definitions: Schema) -> list[str]:
    """Return what one alternative of a schema allows, such as "a duration" and "`unlimited`"."""
    if name in _NOUNS:
        return _NOUNS[name]
    if "const" in schema:
        return [f"`{schema['const']}`"] if schema["const"] != 0 else []
    if "enum" in schema:
        return [f"`{choice}`" for choice in schema["enum"]]
    if schema.get("items"):
        return [f"a list (each item is {values_of(schema['items'], definitions)})"]
    if schema.get("additionalProperties"):
        return [f"named entries (each is {values_of(schema['additionalProperties'], definitions)})"]
    return _KINDS.get(str(schema.get("type")), [])


def parts_of(field: DocumentedField) -> list[DocumentedField]:
    """Return the fields below a field. For a list or a mapping of names, return the fields of its items."""
    fields = manifest_fields()
    whole = field if field.parts else fields.get(f"{field.route}.*", field)
    return [fields[part] for part in whole.parts]
