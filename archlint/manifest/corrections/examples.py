"""A valid example value for each place of the language, used where a written value cannot be corrected."""

from __future__ import annotations

from functools import cache
from typing import Any

from archlint.knowledge.questions import field_questions
from archlint.manifest import units
from archlint.manifest.corrections.slots import ANY_NAME, MANIFEST, SchemaNode
from archlint.manifest.fields import Text
from archlint.manifest.text.reader import read

_FALLBACK_EXAMPLES = (True, 1, "2026-11-15")


@cache
def example(slot: SchemaNode) -> object:
    """Return a valid example for a field: the hand-written one from its question, or a generic one for its type."""
    example_topic = "failed" if slot.kind == "dead_letter" else None
    written = _written_examples().get(_field_identity(slot), example_topic)
    return next(value for value in (written, *_examples_of_type(slot), *_FALLBACK_EXAMPLES) if slot.accepts(value))


def parse_value(text: str) -> Any:
    """Return the value of one line of YAML."""
    return (read(f"value: {text}".encode(), "example").data or {})["value"]


def needed_keys(slot: SchemaNode) -> list[str]:
    """Return the keys without which the mapping is not valid."""
    # A call needs either `to` or `any_of`, so its model marks neither as required.
    if "any_of" in slot.fields and "to" in slot.fields:
        return ["to"]
    return [key for key, field in slot.fields.items() if field.is_needed]


def _examples_of_type(slot: SchemaNode) -> list[object]:
    """Return candidate examples for a field's type, the best first. The caller takes the first valid one."""
    if slot.dimensions:
        return [parse_value(units.example(slot.dimensions[0]))]
    if text := slot.note(Text):
        return [text.example]
    if slot.fields:
        return [{key: example(slot.fields[key]) for key in needed_keys(slot) or _usual_keys(slot)}]
    if slot.list_item:
        item = example(slot.list_item)
        # The second candidate is for lists that need two items.
        return [[item], [item, "other"]]
    if slot.named_item:
        return [{"main": example(slot.named_item)}]
    return sorted(slot.choices, key=lambda word: word == "none")


def _usual_keys(slot: SchemaNode) -> list[str]:
    """Return the keys to show in a mapping's example: its main field, or its first non-inherited field."""
    assert slot.model is not None
    if slot.model.SHORT:
        return [slot.model.SHORT.key]
    is_component = "description" in slot.fields
    if is_component:  # it is valid without any keys
        return []
    return [key for key in slot.fields if key in slot.model.__annotations__][:1]


def _field_identity(slot: SchemaNode) -> tuple[object, str]:
    """Return a key that is equal for the same field in several places, such as calls of services and of jobs."""
    parent = slot.parent
    declared_in = (parent.model or parent.route) if parent else None
    field_name = slot.route[-1]
    return declared_in, field_name


@cache
def _written_examples() -> dict[tuple[object, str], object]:
    """Return the example of each field's question. The example of a mapping also gives one for its fields."""
    examples: dict[tuple[object, str], object] = {}
    for route, question in field_questions().items():
        slot = _slot_at(route)
        if slot is None:
            continue
        value = parse_value(question.example)
        examples[_field_identity(slot)] = value
        if isinstance(value, dict):
            for key in slot.fields.keys() & value.keys():
                examples.setdefault(_field_identity(slot.fields[key]), value[key])
    return examples


def _slot_at(route: str) -> SchemaNode | None:
    slot: SchemaNode | None = MANIFEST
    for step in route.split("."):
        if slot is None:
            return None
        slot = (slot.list_item or slot.named_item) if step == ANY_NAME else slot.fields.get(step)
    return slot
