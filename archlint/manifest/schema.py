"""Generates the JSON Schemas of the manifest from the models. `make schemas` writes them, and a test compares them."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from importlib import import_module
from pathlib import Path
from typing import Annotated, Any, Literal, Union, get_origin

lazy from pydantic import TypeAdapter

from archlint.manifest import fields, models
from archlint.manifest.fast_path.compiling import all_models
from archlint.manifest.models import SECTIONS, load
from archlint.manifest.text.short_forms import OR_SHORT

Schema = dict[str, Any]
Draft = Literal["2020-12", "7"]

FILES: dict[Draft, str] = {"2020-12": "manifest.schema.json", "7": "manifest.draft-07.schema.json"}
METASCHEMA: dict[Draft, str] = {
    "2020-12": "https://json-schema.org/draft/2020-12/schema",
    "7": "http://json-schema.org/draft-07/schema#",
}
_DEFINITIONS = "#/$defs/"
_EXTENSION = "^x-"
_SUBSCHEMAS = ("items", "additionalProperties", "propertyNames", "if", "then", "else")
_SUBSCHEMA_LISTS = ("anyOf", "allOf", "oneOf", "prefixItems")
_SUBSCHEMA_TABLES = ("properties", "patternProperties", "$defs")


def manifest_schema(draft: Draft = "2020-12") -> Schema:
    """Return the closed JSON Schema of a whole manifest, with each definition once and in a stable order."""
    types = {**{key: load(key) for key in SECTIONS}, **dict(_value_types())}
    generated, extra = TypeAdapter.json_schemas(
        [(name, "validation", TypeAdapter(type_)) for name, type_ in types.items()],
        ref_template=_DEFINITIONS + "{model}",
    )
    schemas = {name: _tidy(schema) for (name, _), schema in generated.items()}
    model_schemas = {name: _tidy(schema) for name, schema in extra.get("$defs", {}).items()}
    value_schemas = {name: schemas[name] for name in types if name not in SECTIONS}

    root = _root_schema({key: schemas[key] for key in SECTIONS})
    root = _with_shared_definitions(root, model_schemas, value_schemas)
    root = _with_short_forms(root)
    return as_draft_07(root) if draft == "7" else root


def write_schemas(folder: Path) -> None:
    for draft, name in FILES.items():
        (folder / name).write_text(as_text(manifest_schema(draft)), encoding="utf-8")


def as_text(schema: Schema) -> str:
    """Return the schema as JSON, with one line for each field of a definition."""
    return _indented_json(schema, 0) + "\n"


def _indented_json(value: object, depth: int) -> str:
    """Return JSON that is indented down to the fourth level, and on one line below that."""
    if not isinstance(value, dict) or not value or depth == 4:
        # Without spaces, the schema for editors stays below the 500 kB that pre-commit allows a file.
        return json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    margin = " " * depth
    rows = (f"{margin} {json.dumps(key)}: {_indented_json(inner, depth + 1)}" for key, inner in value.items())
    return "{\n" + ",\n".join(rows) + f"\n{margin}}}"


def _value_types() -> Iterator[tuple[str, Any]]:
    """Yield the name and type of each named value type: quantities, names, vocabularies.

    They come in the order of their definitions, so `Rate` is before `RateFloor`, which has the same schema.
    """
    modules = dict.fromkeys(f"{models.__name__}.{section.module}" for section in SECTIONS.values())
    model_modules = map(import_module, (f"{models.__name__}.common", *modules))
    for module in (fields, *model_modules):
        for name, type_ in vars(module).items():
            is_type = get_origin(type_) in (Annotated, Literal, Union, dict)
            # Only public type aliases count, and no generic ones.
            if is_type and name[0].isupper() and not getattr(type_, "__parameters__", ()):
                yield name, type_


def _root_schema(sections: dict[str, Schema]) -> Schema:
    described = {key: {**schema, "description": SECTIONS[key].description} for key, schema in sections.items()}
    return {
        "$schema": METASCHEMA["2020-12"],
        "$id": "urn:archlint:manifest:1",
        "title": "archlint manifest",
        "description": "The architecture of one system: its components, their SLOs and what has been tested.",
        "type": "object",
        "required": [key for key, section in SECTIONS.items() if section.required],
        "properties": described,
        "additionalProperties": False,
        "patternProperties": {_EXTENSION: {}},
    }


def _tidy(schema: Schema) -> Schema:
    """Return the schema without titles, null and defaults, and with closed objects and flat alternatives."""
    # Titles are names of classes, which a reader of the schema does not need.
    schema = each_subschema(schema, _tidy)
    for key in ("title", "default", "discriminator"):
        schema.pop(key, None)
    if "const" in schema or "enum" in schema:
        schema.pop("type", None)  # implied by the values
    if schema.get("type") == "object":
        return _closed_object(schema)
    return _flatten_alternatives(schema)


def _closed_object(schema: Schema) -> Schema:
    """Return an object's schema that rejects unknown keys, except keys that begin with `x-`."""
    schema.pop("propertyNames", None)
    patterns = schema.pop("patternProperties", {})
    schema.setdefault("additionalProperties", False)
    # For a mapping of names, restate the name pattern so that `x-` keys escape the schema of its values.
    for pattern, values in patterns.items():
        schema |= {"propertyNames": {"pattern": f"{_EXTENSION}|{pattern}"}, "additionalProperties": values}
    return {**schema, "patternProperties": {_EXTENSION: {}}}


def _flatten_alternatives(schema: Schema) -> Schema:
    """Return the schema with anyOf and oneOf as one flat anyOf without null. A single alternative is inlined."""
    arms = [*schema.pop("anyOf", []), *schema.pop("oneOf", [])]
    flat: list[Schema] = []
    for arm in arms:
        inner = arm["anyOf"] if arm.keys() == {"anyOf"} else [arm]
        flat.extend(alternative for alternative in inner if alternative != {"type": "null"})
    if len(flat) == 1:
        return {**flat[0], **schema}
    return {**schema, "anyOf": flat} if flat else schema


def _with_shared_definitions(root: Schema, objects: dict[str, Schema], values: dict[str, Schema]) -> Schema:
    """Return the root with its `$defs`, and a reference wherever the schema of a named value type is repeated."""
    name_by_json: dict[str, str] = {}
    definitions: dict[str, Schema] = {}

    def share(schema: Schema) -> Schema:
        """Replace the schema, and its subschemas, by a reference where an equal definition exists."""
        schema = each_subschema(schema, share)
        description = {"description": schema["description"]} if "description" in schema else {}
        bare = {key: value for key, value in schema.items() if key != "description"}
        name = name_by_json.get(_canonical_json(bare))
        return {"$ref": _DEFINITIONS + name, **description} if name else schema

    # Define the smallest types first, so that larger ones can refer to them. Skip any that is shorter than a `$ref`.
    for name, value in sorted(values.items(), key=lambda item: len(_canonical_json(item[1]))):
        schema = each_subschema(value, share)
        text = _canonical_json(schema)
        reference_text = f'{{"$ref": "{_DEFINITIONS}{name}"}}'
        if len(text) > len(reference_text):
            first_name = name_by_json.setdefault(text, name)  # equal types share one definition
            definitions[first_name] = schema
    definitions |= {name: each_subschema(schema, share) for name, schema in objects.items()}
    whole = each_subschema(root, share)
    return {**whole, "$defs": dict(sorted(_reachable_definitions(whole, definitions).items()))}


def _with_short_forms(root: Schema) -> Schema:
    """Return the schema extended to accept short forms, such as `pool: 5` for `pool: {size: 5}`.

    Enumerations get their shorthand words. Each model with a short form gets a second definition that accepts both
    forms, and references are redirected to it.
    """
    definitions = root["$defs"]
    for name, model in all_models().items():
        for key, words in model.SHORT_WORDS.items():
            field = definitions[name]["properties"][key]
            field["enum"] = [*field["enum"], *words]

    with_short_form = {name: _with_short_form(name, definitions) for name, model in all_models().items() if model.SHORT}

    def allow_short_forms(schema: Schema) -> Schema:
        if any(_is_single_value(arm, definitions) for arm in schema.get("anyOf", ())):
            return schema  # the value alone has a meaning of its own, as in `partition_key: user_id`
        if schema.get("$ref", "").removeprefix(_DEFINITIONS) in with_short_form:
            return {**schema, "$ref": schema["$ref"] + OR_SHORT}
        return each_subschema(schema, allow_short_forms)

    root = each_subschema(root, allow_short_forms)
    definitions = root.pop("$defs") | {name + OR_SHORT: schema for name, schema in with_short_form.items()}
    return {**root, "$defs": dict(sorted(_reachable_definitions(root, definitions).items()))}


def _is_single_value(arm: Schema, definitions: dict[str, Schema]) -> bool:
    """Return whether an alternative takes numbers or free text, and not only certain words or collections."""
    target = definitions.get(arm.get("$ref", "").removeprefix(_DEFINITIONS), arm)
    return not ("const" in target or "enum" in target or target.get("type") in ("object", "array"))


def _with_short_form(name: str, definitions: dict[str, Schema]) -> Schema:
    """Return a schema that accepts a model's mapping (`pool: {size: 5}`) or its short form (`pool: 5`)."""
    short = all_models()[name].SHORT
    assert short is not None
    field = definitions[name]["properties"][short.key]
    # `to` may also be a mapping, but the short form takes only the field's first alternative.
    alternatives = field.get("anyOf", [field])
    value = _without_description(alternatives[0])
    if short.added:  # a count with an offset: `retries: 0` means 1 attempt, so 0 is valid
        value = {"type": "integer", "minimum": 0}
    return {"anyOf": [value, {"$ref": _DEFINITIONS + name}], "description": definitions[name]["description"]}


def _without_description(schema: Schema) -> Schema:
    return {key: value for key, value in schema.items() if key != "description"}


def _reachable_definitions(root: Schema, definitions: dict[str, Schema]) -> dict[str, Schema]:
    reached: dict[str, Schema] = {}
    waiting = list(_references(root))
    while waiting:
        name = waiting.pop()
        if name not in reached:
            reached[name] = definitions[name]
            waiting.extend(_references(definitions[name]))
    return reached


def _references(schema: Schema) -> Iterator[str]:
    """Yield the name of each definition that the schema refers to, at any depth."""
    if "$ref" in schema:
        yield schema["$ref"].removeprefix(_DEFINITIONS)
    subschemas: list[Schema] = []

    def collect(subschema: Schema) -> Schema:
        subschemas.append(subschema)
        return subschema

    each_subschema(schema, collect)
    for subschema in subschemas:
        yield from _references(subschema)


def _canonical_json(schema: Schema) -> str:
    return json.dumps(schema, sort_keys=True)


def each_subschema(schema: Schema, change: Callable[[Schema], Schema]) -> Schema:
    """Return a copy of the schema with `change` applied to each direct subschema."""
    changed = dict(schema)
    for key in _SUBSCHEMAS:
        if isinstance(schema.get(key), dict):
            changed[key] = change(schema[key])
    for key in _SUBSCHEMA_LISTS:
        if key in schema:
            changed[key] = [change(arm) for arm in schema[key]]
    for key in _SUBSCHEMA_TABLES:
        if key in schema:
            changed[key] = {name: change(subschema) for name, subschema in schema[key].items()}
    return changed


def as_draft_07(schema: Schema) -> Schema:
    """Return the schema in the keywords of draft-07, which most editors still use."""
    converted = _with_draft_07_keywords(schema)
    return {**converted, "$schema": METASCHEMA["7"], "$id": "urn:archlint:manifest:1:draft-07"}


def _with_draft_07_keywords(schema: Schema) -> Schema:
    schema = each_subschema(schema, _with_draft_07_keywords)
    if "$defs" in schema:
        schema["definitions"] = schema.pop("$defs")
    if "prefixItems" in schema:
        schema["additionalItems"] = schema.pop("items", True)
        schema["items"] = schema.pop("prefixItems")
    if "$ref" not in schema:
        return schema
    reference = {"$ref": schema.pop("$ref").replace("#/$defs/", "#/definitions/")}
    # In draft-07 everything beside a $ref is ignored, a description too.
    return {**schema, "allOf": [reference]} if schema else reference
