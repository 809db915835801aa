"""Finds the precautions for changed fields and settings of existing components."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from archlint.analysis.precautions.state import comparable, current_value, edited_component, table_field, target_of
from archlint.analysis.precautions.table import UNSET, find_precaution, risky_fields
from archlint.gate.diff.fields import SETTINGS, ChangedField, overlap
from archlint.gate.diff.owners import owner_of
from archlint.gate.snapshots.system_snapshot import canonical_technology
from archlint.gate.snapshots.values import element_at
from archlint.manifest.field_paths import format_route
from archlint.system.elements import NONE, Cache, Component, Element
lazy from archlint.fix import Precaution
lazy from archlint.gate.snapshots.rewriting import FieldLocation


class _CautionOwner(NamedTuple):
    """The element that holds a field, and the component or topic that the field configures."""

    element: Element
    component: Component


def field_precautions(changes: Sequence[ChangedField]) -> Iterator[tuple[Precaution, ChangedField]]:
    """Yield each precaution for these changed values, with the value behind it."""
    by_owner: dict[tuple[_CautionOwner, _CautionOwner], list[ChangedField]] = {}
    for change in changes:
        base = _owner_at(change.base_location)
        head = _owner_at(change.head_location)
        if base and head and canonical_technology(base.component) == canonical_technology(head.component):
            by_owner.setdefault((base, head), []).append(change)
    for (base, head), owner_changes in by_owner.items():
        yield from _precautions_of_owner(base, head, owner_changes)


def replaces_known_store(precaution: Precaution, change: ChangedField) -> bool:
    """Return whether an edit replaces a datastore, broker or topic that is known to hold data, and keeps its name."""
    base = _owner_at(change.base_location)
    head = _owner_at(change.head_location)
    # A renamed store is already a new one, next to which the old one may remain.
    if not precaution.replaces_store or base is None or head is None or base.component.name != head.component.name:
        return False
    store = base.component
    return not isinstance(store, Cache) or store.spec.backed_by == NONE or bool(store.spec.holds_jobs)


def _owner_at(location: FieldLocation | None) -> _CautionOwner | None:
    """Return the element that a location is in, with the component or topic that it configures, or None."""
    if location is None or location.snapshot.system is None:
        return None
    path = owner_of(location.path).path
    consumers = (consume for consume in location.snapshot.system.consumes if consume.path == path)
    element = element_at(location.snapshot, path) or next(consumers, None)
    component = edited_component(element) if element else None
    return _CautionOwner(element, component) if element and component else None


def _precautions_of_owner(
    base: _CautionOwner, head: _CautionOwner, changes: Sequence[ChangedField]
) -> Iterator[tuple[Precaution, ChangedField]]:
    """Yield a precaution for each change of one element's risky fields, unless the field was unset in the base."""
    # A precaution depends on how the component runs before the change.
    target = target_of(base.component)._replace(name=head.component.short_label)
    for field in risky_fields(target):
        for change in _changes_behind(field, changes, head):
            base_value, head_value = _values(field, change, base, head)
            route = format_route(change.location.path, change.location.snapshot.merged)
            if base_value != UNSET and (precaution := find_precaution(target, field, base_value, head_value, route)):
                yield precaution, change


def _changes_behind(field: str, changes: Sequence[ChangedField], owner: _CautionOwner) -> list[ChangedField]:
    """Return the changes of the field itself, or else those of settings, which may set it under another name."""
    direct = []
    settings = []
    for change in changes:
        name = table_field(change.location.path[len(owner.element.path) :], owner.component)
        if overlap(tuple(name.split(".")), tuple(field.split("."))):
            direct.append(change)
        elif name.startswith(SETTINGS):
            settings.append(change)
    # A written line is a better place to report than a deleted one.
    return sorted(direct or settings, key=lambda change: change.head is None)


def _values(field: str, change: ChangedField, base: _CautionOwner, head: _CautionOwner) -> tuple[str, str]:
    """Return the field's comparable value in the base and in the head."""
    # A field's name doesn't say which list item is meant, so the values of an item come from the edit itself.
    is_in_list = any(isinstance(step, int) for step in change.location.path[len(head.element.path) :])
    if is_in_list and change.base and change.head:
        return comparable(field, change.base.value), comparable(field, change.head.value)
    return current_value(base.element, base.component, field), current_value(head.element, head.component, field)
