"""Finds the attributes of resources that a change replaces with a value that archlint can't resolve."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from archlint.engine.findings.fingerprint import Route
    from archlint.engine.gate.edits.fields import ChangedField
    from archlint.engine.gate.matching.systems import SystemPair
    from archlint.production.parts import Origin
    from archlint.production.values import Value


def newly_hidden_fields(pair: SystemPair, fields: Mapping[Route, ChangedField]) -> list[Route]:
    """Return the routes of the changed fields that were drafted from an attribute that is now hidden."""
    if pair.revisions is None or pair.old_draft is None:
        return []
    lines: set[str] = set()
    for change in pair.revisions.resources:
        if change.before and change.after:
            lines.update(map(str, _newly_hidden(change.before.body, change.after.body)))
    paths = {path for path, origin in pair.old_draft.finished.origins.items() if str(origin) in lines}
    return [route for route, field in fields.items() if field.old and field.old.path in paths]


def _newly_hidden(old: Value, new: Value) -> Iterator[Origin]:
    """Yield the base location of each nested value that was known, and that can no longer be resolved."""
    if not new or old.part.value == new.part.value:
        return
    # JSON text with a reference is hidden as a whole, but its other values are known.
    old = old.embedded() or old
    new = new.embedded() or new
    if new.is_hidden and not old.is_hidden:
        yield old.origin
    for key, value in old.items():
        yield from _newly_hidden(value, new if new.is_hidden else new.get(key))
    if not old.part.is_list:
        return
    for old_item in old.blocks():
        for new_item in _counterparts(old_item, new):
            yield from _newly_hidden(old_item, new_item)


def _counterparts(old_item: Value, new_list: Value) -> list[Value]:
    """Return the new items with the old item's name, or without a name if it has none. Their order may have changed."""
    if new_list.is_hidden:
        return [new_list]
    name = old_item.get("name").text()
    return [item for item in new_list.blocks() if item.get("name").text() == name]
