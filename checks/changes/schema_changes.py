"""Joins the two views of settings that wipe a schema: the edited values, and the effective settings of workloads.

Only the first sees what no known workload reads, such as the values of a remote chart. Where both see a value, the
second knows whether it takes effect.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct

from archlint.common.name_words import normalise_key
from archlint.production.changes import Revisions
from archlint.production.identity import Address
from archlint.production.model import Production, settings_owners_of
from archlint.production.parts import Origin, Part
from archlint.production.safeguards import level_of
from archlint.production.schema_wipes import NewWipe, SettingsOwner, changed_owners, new_wipes
from archlint.production.value_edits import ValueEdit

_Written = tuple[str, Origin]
"""The name of a setting, and a place that sets it."""


class _Wipe(Struct, frozen=True):
    """A new wipe, with all places that set its key for its owner."""

    wipe: NewWipe
    places: Sequence[_Written]


class SchemaChanges(Struct, frozen=True):
    """What a change does to the effective settings. `read` are the places that changed workloads read.

    `followed` are the places that they read in the base, if it is known what takes effect without them.
    """

    read: Sequence[_Written]
    followed: Sequence[_Written]
    wipes: Sequence[_Wipe]

    def keeps_weakening(self, edit: ValueEdit) -> bool:
        """Return whether an edited value is part of a new wipe, or its effect is not known."""
        if level_of(edit.after) is None and _sets_any(edit.before, edit, self.followed):
            return False
        return self._keeps(edit, self.wipes)

    def keeps_cut(self, edit: ValueEdit) -> bool:
        """Return whether an edited value is part of a possible wipe, or its effect is not known."""
        return self._keeps(edit, [new for new in self.wipes if not new.wipe.is_certain])

    def _keeps(self, edit: ValueEdit, wipes: Sequence[_Wipe]) -> bool:
        is_read = _sets_any(edit.after, edit, self.read)
        return not is_read or any(_sets_any(edit.after, edit, new.places) for new in wipes)

    def unreported(self, edits: Iterable[ValueEdit], *, is_certain: bool) -> list[NewWipe]:
        """Return the certain or the possible wipes that none of the reported edits is part of, one for each line."""
        wipes = [new for new in self.wipes if new.wipe.is_certain == is_certain]
        reported = list(edits) if wipes else []
        by_line: dict[tuple[str, int], NewWipe] = {}
        for new in wipes:
            if not any(_sets_any(edit.after, edit, new.places) for edit in reported):
                by_line.setdefault(_line_of(new.wipe.setting.value.origin), new.wipe)
        return list(by_line.values())


def schema_changes(revisions: Revisions) -> SchemaChanges:
    """Return what a change does to the effective schema settings of all workloads."""
    read: list[_Written] = []
    followed: list[_Written] = []
    wipes: list[_Wipe] = []
    before = settings_owners_of(revisions.before)
    for old, new in changed_owners(before, settings_owners_of(revisions.after), revisions.new_address):
        if _is_stopped(new.address, revisions.after):
            continue
        settings = new.read()
        read += settings.written
        names = {setting.name for setting in settings.effective}
        # Without the source, a file in the image may take the place of a deleted variable.
        followed += (place for place in (old.read().written if old else ()) if new.has_source or place[0] in names)
        for wipe in new_wipes(old, new, () if old else _relatives_of(new, revisions)):
            places = [(name, origin) for name, origin in settings.written if name == wipe.setting.name]
            wipes.append(_Wipe(wipe, places))
    return SchemaChanges(read, followed, wipes)


def _relatives_of(new: SettingsOwner, revisions: Revisions) -> Iterator[SettingsOwner]:
    """Yield the base's owners that a new one may replace, or with which it shares a properties file."""
    remaining = {owner.address for owner in settings_owners_of(revisions.after)}
    for old in settings_owners_of(revisions.before):
        if revisions.new_address(old.address) not in remaining or set(old.files).intersection(new.files):
            yield old


def _sets_any(side: Part, edit: ValueEdit, written: Sequence[_Written]) -> bool:
    """Return whether one side of an edit sets one of these names at its place."""
    ending = normalise_key(edit.keys[-1])  # a line of embedded YAML only has the last key
    line = _line_of(side.origin)
    return any(name.endswith(ending) and _line_of(origin) == line for name, origin in written)


def _line_of(origin: Origin) -> tuple[str, int]:
    return origin.file.name, origin.place.line


def _is_stopped(address: Address, production: Production) -> bool:
    workload = production.workload_at(address)
    return workload is not None and workload.item.spec["replicas"].integer() == 0
