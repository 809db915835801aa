"""Joins the two views of settings that wipe a schema: the edited values, and the effective settings of workloads.

Only the first sees what no known workload reads, such as the values of a remote chart. Where both see a value, the
second knows whether it takes effect.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache

from msgspec import Struct

from archlint.checks.changes.weakenings import weakenings
from archlint.common.name_words import normalise_key
from archlint.production.changes import Revisions
from archlint.production.identity import Address
from archlint.production.model import Production, settings_owners_of
from archlint.production.parts import Origin
from archlint.production.safeguards import SCHEMA
from archlint.production.schema_wipes import NewWipe, changed_owners, new_wipes
from archlint.production.value_edits import ValueEdit

_Written = tuple[str, Origin]


class SchemaChanges(Struct, frozen=True):
    """The names and places that workloads read, and those of them that belong to a new wipe.

    `unreported` are the new wipes that no edited value reports as a weakening.
    """

    read: Sequence[_Written]
    wiping: Sequence[_Written]
    unreported: Sequence[NewWipe]

    def is_harmless(self, edit: ValueEdit) -> bool:
        """Return whether workloads read an edited value, and it makes none of them wipe its schema."""
        return _is_among(edit, self.read) and not _is_among(edit, self.wiping)

    def replaces_cut(self, edit: ValueEdit) -> bool:
        """Return whether the effective settings show what an edited value does, so that its name needn't."""
        return _is_among(edit, self.read)


@lru_cache(maxsize=1)
def schema_changes(revisions: Revisions) -> SchemaChanges:
    """Return what a change does to the effective schema settings of all workloads."""
    before = settings_owners_of(revisions.before)
    after = settings_owners_of(revisions.after)
    addresses = {owner.address for owner in after}
    read: list[_Written] = []
    wipes: list[tuple[NewWipe, list[_Written]]] = []
    for old, new in changed_owners(before, after, revisions.new_address):
        if _is_stopped(new.address, revisions.after):
            continue
        written = new.read().written
        read += written
        # A new workload may be a renamed one, or run the same application as another.
        relatives = (
            owner
            for owner in before
            if revisions.new_address(owner.address) not in addresses or set(owner.files).intersection(new.files)
        )
        for wipe in new_wipes(old, new, [] if old else list(relatives)):
            wipes.append((wipe, [(name, origin) for name, origin in written if name == wipe.setting.name]))
    wiping = [place for _, places in wipes for place in places]
    return SchemaChanges(read, wiping, _unreported(wipes, revisions) if wipes else [])


def _unreported(wipes: Sequence[tuple[NewWipe, Sequence[_Written]]], revisions: Revisions) -> list[NewWipe]:
    """Return one wipe for each line that no weakening reports. Each wipe comes with the places of its key."""
    edits = [each.value for each in weakenings(revisions) if each.safeguard == SCHEMA and each.is_certain]
    by_line: dict[tuple[str, int], NewWipe] = {}
    for wipe, places in sorted(wipes, key=lambda pair: not pair[0].is_certain):
        if not any(_is_among(edit, places) for edit in edits):
            by_line.setdefault(_line_of(wipe.setting.value.origin), wipe)
    return list(by_line.values())


def _is_among(edit: ValueEdit, written: Sequence[_Written]) -> bool:
    """Return whether an edit sets one of these names at its place. A line of embedded YAML has only the last key."""
    ending = normalise_key(edit.keys[-1])
    line = _line_of(edit.after.origin)
    return any(name.endswith(ending) and _line_of(origin) == line for name, origin in written)


def _line_of(origin: Origin) -> tuple[str, int]:
    return origin.file.name, origin.place.line


def _is_stopped(address: Address, production: Production) -> bool:
    workload = production.workload_at(address)
    return workload is not None and workload.item.spec["replicas"].integer() == 0
