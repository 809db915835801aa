"""Finds the fields that a citation covers in the base revision, and their counterparts in the head."""

from __future__ import annotations

from archlint.engine.findings.code_notes import CitingValue
from archlint.engine.findings.fingerprint import route_steps
from archlint.gate.diff.owners import label_of, owner_of
from archlint.gate.matching.elements import element_at
from archlint.gate.snapshots.values import FieldValue, field_at
from archlint.manifest.field_paths import format_route
from archlint.manifest.origins import values_named
from archlint.manifest.text.tree import ABSENT, value_at
lazy from archlint.gate.matching.pairing import ElementPairing
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot
lazy from archlint.manifest.citations import CitedValue


def fields_citing(value: CitedValue, snapshot: SystemSnapshot) -> list[FieldValue]:
    """Return the fields that a citation covers, except single values that come from deployment files."""
    paths = values_named(value.route, value.holder, snapshot.merged)
    fields = (field_at(snapshot, path) for path in paths)
    return [field for field in fields if field.is_whole or not snapshot.is_drafted(field.path)]


def field_in_head(base: FieldValue, pairing: ElementPairing) -> FieldValue | None:
    """Return what a base field is in the head revision, across renames and moves. None means that it is gone."""
    system = base.snapshot.name
    element = element_at(system, route_steps(format_route(base.path, base.snapshot.merged)))
    if element is None or element not in pairing.base_elements:
        # The field is in a section such as `system`, or in an unchanged manifest.
        snapshot = pairing.head.system_snapshots.get(pairing.head_name(system))
        if snapshot is None or snapshot.system is None or value_at(snapshot.merged, base.path) is ABSENT:
            return None
        return field_at(snapshot, base.path)
    head_element = pairing.head_element(element)
    if head_element not in pairing.head_elements:
        return None
    head_snapshot, _ = pairing.head_elements[head_element]
    if head_snapshot.system is None:
        return None
    return _counterpart(
        base, pairing.base_field(element), pairing.head_field(head_element), head_element.system, pairing
    )


def _counterpart(
    base_field: FieldValue, base_owner: FieldValue, head_owner: FieldValue, system: str, pairing: ElementPairing
) -> FieldValue | None:
    """Return the field inside `head_owner` that corresponds to `base_field` inside `base_owner`, or None."""
    base = base_owner
    head: FieldValue | None = head_owner
    # Walk down both revisions in parallel, because list items may have been reordered.
    for step in base_field.path[len(base.path) :]:
        if head is None:
            break
        inner = field_at(base_field.snapshot, (*base.path, step))
        if isinstance(step, int):
            items = pairing.paired_items(base, head, system)
            head = next((item.head for item in items if item.base and item.base.path == inner.path), None)
        else:
            head = head.inner.get(step)
        base = inner
    return head


def has_same_value(base: FieldValue, head: FieldValue) -> bool:
    return _values_of(base) == _values_of(head)


def _values_of(field: FieldValue) -> dict[tuple[str, ...], object]:
    return {keys: leaf.value for keys, leaf in field.leaves()}


def citing_value(field: FieldValue) -> CitingValue:
    snapshot = field.snapshot
    owner = owner_of(field.path)
    label = label_of(owner, snapshot, is_quoted=True)
    if owner.keys:
        label = f"`{'.'.join(owner.keys)}` on {label}"
    file, line = snapshot.line_of(field.path) or (snapshot.document.name, 1)
    return CitingValue(format_route(field.path, snapshot.merged), label, file, line)
