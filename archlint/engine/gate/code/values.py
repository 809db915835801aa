"""Finds the fields that a citation covers in the base revision, and their counterparts in the head."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.engine.findings.code_notes import CitingValue
from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.gate.edits.owners import label_of, owner_of
from archlint.engine.gate.loading.values import Field, field_at
from archlint.engine.gate.matching.parts import part_at
from archlint.manifest.field_paths import format_route
from archlint.manifest.origins import values_named
from archlint.manifest.text.tree import ABSENT, value_at

if TYPE_CHECKING:
    from archlint.engine.gate.loading.versions import Version
    from archlint.engine.gate.matching.pairing import Pairing
    from archlint.manifest.citations import CitedValue


def fields_citing(value: CitedValue, version: Version) -> list[Field]:
    """Return the fields that a citation covers, except single values that come from deployment files."""
    paths = values_named(value.route, value.holder, version.merged)
    fields = (field_at(version, path) for path in paths)
    return [field for field in fields if field.is_whole or not version.is_drafted(field.path)]


def field_in_head(old: Field, pairing: Pairing) -> Field | None:
    """Return what a base field is in the head revision, across renames and moves. None means that it is gone."""
    system = old.version.name
    part = part_at(system, route_steps(format_route(old.path, old.version.merged)))
    if part is None or part not in pairing.old_parts:  # in a section such as `system`, or in an unchanged manifest
        version = pairing.after.versions.get(pairing.new_name(system))
        if version is None or version.system is None or value_at(version.merged, old.path) is ABSENT:
            return None
        return field_at(version, old.path)
    new_part = pairing.new_part(part)
    if new_part not in pairing.new_parts:
        return None
    new_version, _ = pairing.new_parts[new_part]
    if new_version.system is None:
        return None
    return _counterpart(old, pairing.old_field(part), pairing.new_field(new_part), new_part.system, pairing)


def _counterpart(old: Field, old_owner: Field, new_owner: Field, system: str, pairing: Pairing) -> Field | None:
    """Return the field inside `new_owner` that corresponds to `old` inside `old_owner`, or None."""
    before = old_owner
    after: Field | None = new_owner
    # Walk down both revisions in parallel, because list items may have been reordered.
    for step in old.path[len(before.path) :]:
        if after is None:
            break
        inner = field_at(old.version, (*before.path, step))
        if isinstance(step, int):
            items = pairing.paired_items(before, after, system)
            after = next((item.new for item in items if item.old and item.old.path == inner.path), None)
        else:
            after = after.inner.get(step)
        before = inner
    return after


def has_same_value(old: Field, new: Field) -> bool:
    return _values_of(old) == _values_of(new)


def _values_of(field: Field) -> dict[tuple[str, ...], object]:
    return {keys: leaf.value for keys, leaf in field.leaves()}


def citing_value(field: Field) -> CitingValue:
    version = field.version
    owner = owner_of(field.path)
    label = label_of(owner, version, is_quoted=True)
    if owner.keys:
        label = f"`{'.'.join(owner.keys)}` on {label}"
    file, line = version.line_of(field.path) or (version.document.name, 1)
    return CitingValue(format_route(field.path, version.merged), label, file, line)
