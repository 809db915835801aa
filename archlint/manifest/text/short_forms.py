"""Short forms, such as `calls: [ledger]`, `pool: 5` and `slo: 99.9%`, spelled out on the tree.

The models declare them (`SHORT`, `SHORT_WORDS`). Routes, defaults, checks and plugins know the long form only.
"""

from __future__ import annotations

from typing import Any

from archlint.manifest.fast_path.compiled import MODELS, SHORT_FORMS
from archlint.manifest.fast_path.specs import Plan, can_read
from archlint.manifest.models import SECTIONS
from archlint.manifest.text.problems import Path

OR_SHORT = "OrShort"
"""In the JSON Schema, what ends the name of a definition that takes a mapping or its short form."""
COMPONENTS = ("services", "clients", "jobs", "datastores", "caches", "brokers", "externals", "networks")


def spelled_out(data: dict[str, Any]) -> dict[str, Any]:
    """Return the tree with all short forms expanded. An invalid short form stays, for validation to report."""
    return {key: long_form_at((key,), value) for key, value in data.items()}


def long_form_at(path: Path, value: Any) -> Any:
    """Return the long form of the value at `path`."""
    if path[0] not in SECTIONS:
        return value
    section = SECTIONS[str(path[0])]
    plan: Plan = ("model", section.model)
    if section.shape == "list":
        plan = ("list", plan)
    elif section.shape == "named":
        plan = ("named", None, plan)
    return _long_form_below(plan, path[1:], value)


def extendable(path: Path, value: Any) -> Any:
    """Expand a bare `partition_key` to `{name: ...}` so that fields can be added. Other values are unchanged."""
    is_name = path[-1:] == ("partition_key",) and isinstance(value, str) and value != "none"
    return {"name": value} if is_name else value


def _long_form_below(plan: Plan, path: Path, value: Any) -> Any:
    """Return the long form of a nested value. `plan` is that of an ancestor, and `path` leads down from there.

    A plan is a tagged tuple that describes a type: a union ("by kind"), a "list", a mapping of "named" items, or a
    "model" with fields. Each call descends one level.
    """
    if not path:
        return long_form(plan, value)
    match plan:
        case ("by kind", arms, _):
            tag = "@list" if isinstance(path[0], int) else "@mapping"
            return _long_form_below(dict(arms).get(tag, ()), path, value)
        case ("list", item, *_) | ("named", _, item):
            return _long_form_below(item, path[1:], value)
        case ("model", name) if name in MODELS and len(path) == 1:
            # Expand the field inside its model, because the model defines the aliases of its keywords.
            field = path[0]
            return long_form(plan, {field: value})[field]
        case ("model", name) if name in SHORT_FORMS:
            _, _, field_plans = SHORT_FORMS[name]
            return _long_form_below(field_plans.get(path[0], ()), path[1:], value)
    return value


def long_form(plan: Plan, value: Any) -> Any:
    """Return a value with its short forms expanded, such as `{size: 5}` for a pool of `5`. The input is unchanged.

    `plan` is a tagged tuple that describes the value's type: a "model" with fields, a union ("by kind"), a "list", or a
    mapping of "named" items.
    """
    match plan:
        case ("model", name) if name in SHORT_FORMS:
            return _with_long_fields(name, value) if type(value) is dict else _as_mapping(name, value)
        case ("by kind", arms, _):
            return long_form(_arm_for(dict(arms), value), value)
        case ("list", item_plan, *_) if type(value) is list:
            return [long_form(item_plan, item) for item in value]
        case ("named", _, item_plan) if type(value) is dict:
            return {name: long_form(item_plan, item) for name, item in value.items()}
    return value


def _arm_for(arms: dict[str, Plan], value: object) -> Plan:
    """Return the plan of the union alternative that expands the value, or () if the value isn't a short form.

    `arms` has the plan for each shape that the union accepts: "@list", "@mapping", "@scalar" or "@word" (a keyword).
    """
    if type(value) is list:
        return arms.get("@list", ())
    is_keyword = False
    if "@word" in arms:
        _, keywords, *_ = arms["@word"]
        is_keyword = value in keywords
    # A scalar is only short for a mapping if the union doesn't accept it as it is.
    if type(value) is not dict and (is_keyword or "@scalar" in arms):
        return ()
    return arms.get("@mapping", ())


def _with_long_fields(model: str, fields: dict[str, Any]) -> dict[str, Any]:
    """Return a model's fields with their short forms expanded, and other spellings of words replaced."""
    _, aliases_by_field, field_plans = SHORT_FORMS[model]
    expanded = dict(fields)
    for key in field_plans.keys() & fields.keys():
        expanded[key] = long_form(field_plans[key], fields[key])
    for key, aliases in aliases_by_field.items():
        if type(fields.get(key)) is str:
            expanded[key] = aliases.get(fields[key], fields[key])
    return expanded


def _as_mapping(model: str, value: Any) -> Any:
    """Return the mapping that a model's short form means; the value itself if it is not a valid short form."""
    main_field, _, _ = SHORT_FORMS[model]
    if main_field is None:
        return value
    key, plan, offset = main_field
    if offset:  # `retries: 3` means `attempts: 4`
        return {key: value + offset} if type(value) is int and value >= 0 else value
    return {key: value} if can_read(plan, value) else value
