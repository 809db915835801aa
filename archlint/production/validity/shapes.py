"""Compares a document with its published schema. An unknown value, or a placeholder, fits everything."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator
from enum import StrEnum

from msgspec import Struct

from archlint.common.yaml_scalars import OLD_BOOLEANS
from archlint.knowledge.deployment_schemas import CLOSED, Shape, shape_named
from archlint.production.parts import UNKNOWN_TEXT, Part

# Text that a script may replace with a value of any type: `${PORT}`, `{{ port }}`, `<port>`, `%port%` or `PORT`.
_PLACEHOLDER = re.compile(rf"\A[\w.-]{{0,80}}[$%@<{{]|\A[A-Z][A-Z0-9_-]{{2,80}}\Z|\A_|{UNKNOWN_TEXT}")
_GROUPED_DIGITS = re.compile(r"\d[\d_]{0,30}_\d{1,30}")


class Problem(StrEnum):
    WRONG_TYPE = "type"
    MISSING = "required"
    UNKNOWN_FIELD = "field"
    REPEATED = "repeated"
    WRONG_KIND = "kind"
    RESOURCES = "resources"


class Node(Struct, frozen=True):
    """A value in a document, with the shape that it must have. `shape` is None if anything fits."""

    part: Part
    shape: Shape | None
    parent: Node | None = None

    @property
    def steps(self) -> tuple[str, ...]:
        """Return the keys that lead to the value. A list item is `[NAME]`, or `[]` if it has no name."""
        if self.parent is None:
            return ()
        is_item = isinstance(self.part.name, int)
        name = (self.part["name"].text() or "") if is_item else ""
        return (*self.parent.steps, f"[{name}]" if is_item else str(self.part.name))

    @property
    def is_unknown_field(self) -> bool:
        holder = self.parent.shape if self.parent else None
        key = self.part.name
        if holder is None or not isinstance(key, str) or holder.other_keys not in ("", CLOSED):
            return False
        # Compose allows extensions under `x-`, and archlint marks objects that way.
        return key not in holder.fields and not key.startswith("x-") and not _PLACEHOLDER.search(key)


class Fault(Struct, frozen=True):
    """A problem of one value. `detail` depends on the problem: for MISSING, it is the field."""

    problem: Problem
    node: Node
    detail: str = ""


def nodes_in(node: Node) -> Iterator[Node]:
    """Yield a value and all values in it that its shape describes, including unknown fields but not their content."""
    yield node
    shape = node.shape
    part = node.part
    if shape is None or is_placeholder(part):
        return
    if shape.items:
        for item in part.each():
            yield from nodes_in(Node(item, shape_named(shape.items), node))
    if shape.takes_mapping:
        for key, value in part.items():
            is_extension = bool(shape.fields) and key.startswith("x-")
            name = "" if is_extension else shape.fields.get(key, shape.other_keys)
            yield from nodes_in(Node(value, shape_named(name), node))


def faults_of(node: Node) -> Iterator[Fault]:
    """Yield what is wrong with one value, without the values in it."""
    if node.is_unknown_field:
        yield Fault(Problem.UNKNOWN_FIELD, node)
    shape = node.shape
    if shape is None or is_placeholder(node.part):
        return
    if not _fits(node.part, shape):
        yield Fault(Problem.WRONG_TYPE, node)
    elif node.part.is_mapping:
        for choices in shape.required:
            if all(node.part[key].value in (None, "") for key in choices.split("|")):
                yield Fault(Problem.MISSING, node, choices)


def is_placeholder(part: Part) -> bool:
    """Return whether a value is unknown, or may be replaced by one of any type before the deploy."""
    value = part.value
    if isinstance(value, str):
        return _PLACEHOLDER.search(value) is not None and not is_old_boolean(part)
    # A tag such as `!reset`, and an unquoted `{{ name }}`, are both parsed as a mapping with one key.
    return part.is_unknown or (part.is_mapping and any(key.startswith(("!", "{")) for key in value))


def is_old_boolean(part: Part) -> bool:
    return isinstance(part.value, str) and part.value in OLD_BOOLEANS


def type_of(part: Part) -> str:
    """Return the type of a value by its name in JSON Schema."""
    match part.value:
        case dict():
            return "object"
        case list():
            return "array"
        case bool():
            return "boolean"
        case int():
            return "integer"
        case float(number) if math.isfinite(number):  # Go keeps `1234e5678` as text
            return "integer" if number.is_integer() else "number"
        case None:
            return "null"
    return "string"


def _fits(part: Part, shape: Shape) -> bool:
    if part.is_mapping:
        return shape.takes_mapping
    if part.is_list:
        return bool(shape.items)
    return not _possible_types(part).isdisjoint(shape.scalars)


def _possible_types(scalar: Part) -> set[str]:
    """Return the types that a scalar has for some YAML parser."""
    types = {type_of(scalar)}
    if is_old_boolean(scalar):
        types.add("boolean")
    if "integer" in types or _GROUPED_DIGITS.fullmatch(scalar.text() or ""):
        types |= {"integer", "number"}
    return types
