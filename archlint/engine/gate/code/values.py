"""Finds the fields that a citation covers in the base revision, and their counterparts in the head."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.engine.findings.code_notes import CitingValue
from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.gate.diff.owners import label_of, owner_of
from archlint.engine.gate.matching.elements import element_at
from archlint.engine.gate.snapshots.values import FieldValue, field_at
from archlint.manifest.field_paths import format_route
from archlint.manifest.origins import values_named
from archlint.manifest.text.tree import ABSENT, value_at

if TYPE_CHECKING:
    from archlint.engine.gate.matching.pairing import ElementPairing
    from archlint.engine.gate.snapshots.system_snapshot import SystemSnapshot
    from archlint.manifest.citations import CitedValue


def fields_citing(value: CitedValue, snapshot: SystemSnapshot) -> list[FieldValue]:
    """Return the fields that a citation covers, except single values that come from deployment files."""
    paths = values_named(value.route, value.holder, snapshot.merged)
    fields = (field_at(snapshot, path) for path in paths)
    return [field for field in fields if field.is_whole or not snapshot.is_drafted(field.path)]


def field_in_head(base: FieldValue, pairing: ElementPairing) -> FieldValue | None:
    """Return what a base field is in the head revision, across renames and moves. None means that it is gone."""
    system = base.snapshot.name
    part = element_at(system, route_steps(format_route(base.path, base.snapshot.merged)))
    if part is None or part not in pairing.base_elements:  # in a section such as `system`, or in an unchanged manifest
        snapshot = pairing.head.system_snapshots.get(pairing.head_name(system))
        if snapshot is None or snapshot.system is None or value_at(snapshot.merged, base.path) is ABSENT:
            return None
        return field_at(snapshot, base.path)
    new_part = pairing.head_element(part)
    if new_part not in pairing.head_elements:
        return None
    new_version, _ = pairing.head_elements[new_part]
    if new_version.system is None:
        return None
    return _counterpart(base, pairing.base_field(part), pairing.head_field(new_part), new_part.system, pairing)


def _counterpart(
    old: FieldValue, base_owner: FieldValue, head_owner: FieldValue, system: str, pairing: ElementPairing
) -> FieldValue | None:
    """Return the field inside `head_owner` that corresponds to `old` inside `base_owner`, or None."""
    before = base_owner
    after: FieldValue | None = head_owner
    # Walk down both revisions in parallel, because list items may have been reordered.
    for step in old.path[len(before.path) :]:
        if after is None:
            break
        inner = field_at(old.snapshot, (*before.path, step))
        if isinstance(step, int):
            items = pairing.paired_items(before, after, system)
            after = next((item.head for item in items if item.base and item.base.path == inner.path), None)
        else:
            after = after.inner.get(step)
        before = inner
    return after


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
