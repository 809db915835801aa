"""Type constraints of variables: conversions, and the defaults of optional attributes."""

from __future__ import annotations

from collections.abc import Callable

from archlint.importers.expanders.hcl.language.syntax import Call, Expression, ListOf, Literal, Name, ObjectOf
from archlint.importers.expanders.hcl.language.values import (
    NOT_KNOWN,
    NULL,
    Lazy,
    OpenMap,
    Unknown,
    Value,
    as_flag,
    as_list,
    as_map,
    as_number,
    as_text,
    links_of,
    set_of,
)

Evaluate = Callable[[Expression], Value]


def concealed(value: Value) -> Value:
    """Return an unknown value in place of a sensitive one, so that nothing can print it. Null stays null."""
    if value.data is None:
        return value
    return Value(Unknown(), value.origin, links_of([value])).derived("", candidates=[value])


def primitive(type: str, value: Value) -> Value:
    """Return a value converted to `string`, `number` or `bool`. Null, unknown values and other types stay."""
    if value.data is None or value.is_unknown or value.encodes or type not in ("string", "number", "bool"):
        return value
    if type == "string":
        return value.holding(as_text(value))
    if type == "number":
        return value.holding(as_number(value))
    return value.holding(as_flag(value))


def converted(type: Expression, value: Value, evaluate: Evaluate) -> Value:
    """Return a value converted to a type constraint. Raises EvaluationError if it does not fit."""
    if isinstance(type, Name):
        return primitive(type.name, value)
    if not isinstance(type, Call) or not type.arguments or value.data is None or value.is_unknown:
        return value
    item_type = type.arguments[0]
    if type.name in ("list", "set"):
        items = [converted(item_type, item, evaluate) for item in as_list(value)]
        return Value(set_of(items) if type.name == "set" else items, value.origin)
    if type.name == "tuple" and isinstance(item_type, ListOf):
        pairs = zip(item_type.items, as_list(value), strict=False)
        return Value([converted(member_type, item, evaluate) for member_type, item in pairs], value.origin)
    if type.name == "map":
        entries = as_map(value)
        entries.update({key: converted(item_type, item, evaluate) for key, item in entries.items()})
        return Value(entries, value.origin)
    if type.name == "object" and isinstance(item_type, ObjectOf) and not isinstance(value.data, Lazy):
        return _convert_object(item_type, value, evaluate)
    return value


def _convert_object(type: ObjectOf, value: Value, evaluate: Evaluate) -> Value:
    """Return a value converted to an `object` type, with the defaults of its optional attributes."""
    attributes = as_map(value)
    entries = {}
    for key, attribute_type, origin in type.entries:
        name = str(key.data) if isinstance(key, Literal) else ""
        item = attributes.get(name, NULL)
        if name not in attributes and isinstance(attributes, OpenMap):
            # The unknown part of the map may set this attribute.
            item = NOT_KNOWN.derived("index", candidates=attributes.sources or [NOT_KNOWN], key=Value(name))
        if isinstance(attribute_type, Call) and attribute_type.name == "optional" and attribute_type.arguments:
            attribute_type, *defaults = attribute_type.arguments  # `optional(TYPE, DEFAULT)`
            if item.data is None and defaults:
                item = evaluate(defaults[0]).at(origin)
        entries[name] = converted(attribute_type, item, evaluate)
    return Value(entries, value.origin)
