"""Finds the attributes of resources that a change replaces with a value that archlint can't resolve."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from archlint.engine.findings.fingerprint import Route
    from archlint.engine.gate.diff.fields import ChangedField
    from archlint.engine.gate.matching.systems import SystemPair
    from archlint.production.parts import Origin
    from archlint.production.values import Value


def newly_hidden_fields(pair: SystemPair, fields: Mapping[Route, ChangedField]) -> list[Route]:
    """Return the routes of the changed fields that were drafted from an attribute that is now hidden."""
    if pair.revisions is None or pair.base_draft is None:
        return []
    lines: set[str] = set()
    for change in pair.revisions.resources:
        if change.before and change.after:
            lines.update(map(str, _newly_hidden(change.before.body, change.after.body)))
    paths = {path for path, origin in pair.base_draft.finished.origins.items() if str(origin) in lines}
    return [route for route, field in fields.items() if field.base and field.base.path in paths]


def _newly_hidden(base: Value, head: Value) -> Iterator[Origin]:
    """Yield the base location of each nested value that was known, and that can no longer be resolved."""
    if not head or base.part.value == head.part.value:
        return
    # JSON text with a reference is hidden as a whole, but its other values are known.
    base = base.embedded() or base
    head = head.embedded() or head
    if head.is_hidden and not base.is_hidden:
        yield base.origin
    for key, value in base.items():
        yield from _newly_hidden(value, head if head.is_hidden else head.get(key))
    if not base.part.is_list:
        return
    for base_item in base.blocks():
        for head_item in _counterparts(base_item, head):
            yield from _newly_hidden(base_item, head_item)


def _counterparts(base_item: Value, new_list: Value) -> list[Value]:
    """Return the new items with the old item's name, or without a name if it has none. Their order may have changed."""
    if new_list.is_hidden:
        return [new_list]
    name = base_item.get("name").text()
    return [item for item in new_list.blocks() if item.get("name").text() == name]
