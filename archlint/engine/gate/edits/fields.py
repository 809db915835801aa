"""The one list of what differs in a system between two revisions: resolved values, across renames and moves."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import Route
from archlint.engine.gate.loading.rewriting import NEW_ITEM, Rewrite, Spot
from archlint.engine.gate.loading.values import Field, as_text, element_at, field_at
from archlint.engine.gate.matching.parts import NAMESPACES, TOPICS, Part
from archlint.manifest.field_paths import item_name
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.records import dataclass

if TYPE_CHECKING:
    from archlint.engine.gate.edits.lines import ChangedFile
    from archlint.engine.gate.loading.versions import Version
    from archlint.engine.gate.matching.systems import Pair
    from archlint.engine.gate.matching.takeovers import Takeover
    from archlint.manifest.text.problems import Path

SETTINGS = "settings"
LINKING_KEYS = frozenset({*EDGE_KEYS, "operations", "to", "from", "on", "any_of"})
"""The keys that hold links, or name their ends."""
_UNNAMED_SECTIONS = ("system", "as_of", "topology", "operations", "verification", "guards")
_COLLECTIONS = frozenset({*EDGE_KEYS, SETTINGS, "operations", "guards"})
"""If one of these comes or goes, each thing in it is an edit of its own."""


@dataclass(frozen=True, slots=True)
class ChangedField:
    """The old and the new value at a route, which has the newer names. A side that does not state it has None.

    The spots say where the value is or would be. A side without its system, or without its broker, has none.
    """

    route: Route
    old: Field | None
    new: Field | None
    old_spot: Spot | None
    new_spot: Spot | None
    has_other_value: bool = True
    """False if only the origin of the value has changed."""

    @property
    def either(self) -> Field:
        """Return the new value, or else the old."""
        field = self.new or self.old
        assert field is not None
        return field

    @property
    def spot(self) -> Spot:
        """Return where the value is in the newer revision, or in the older if its system is gone."""
        spot = self.new_spot or self.old_spot
        assert spot is not None
        return spot

    def inside(self, key: str, old: Field | None, new: Field | None) -> ChangedField:
        """Return the pair of values under a key of this one."""
        old_spot = _spot_below(self.old_spot, old, key)
        return ChangedField((*self.route, key), old, new, old_spot, _spot_below(self.new_spot, new, key))

    def leaves(self) -> Iterator[ChangedField]:
        """Yield a change for each single value of a mapping that comes or goes. A whole thing stays one change."""
        old, new = (field.inner if field else {} for field in (self.old, self.new))
        if self.either.is_whole or not (old or new):
            yield self
            return
        if self.old and self.new:  # one of them is a single value, such as `none`
            old_single = None if old else self.old
            new_single = None if new else self.new
            yield ChangedField(self.route, old_single, new_single, self.old_spot, self.new_spot)
        for key in old | new:
            yield from self.inside(key, old.get(key), new.get(key)).leaves()


def _spot_below(outer: Spot | None, field: Field | None, key: str | int) -> Spot | None:
    if outer is None:
        return None
    # The single value of `replicas: 3` stands for each key of its long form.
    has_own_path = field is not None and len(field.path) > len(outer.path)
    return Spot(outer.version, field.path if field and has_own_path else (*outer.path, key))


def _spot_of_item(items: Spot | None, item: Field | None) -> Spot | None:
    if items is None:
        return None
    return Spot(items.version, item.path if item else (*items.path, NEW_ITEM))


def differences(pair: Pair) -> list[ChangedField]:
    """Return what differs in a system, each at the outermost place. A part that comes or goes is one change."""
    walk = _Walk(pair)
    return [*walk.sections(), *walk.parts(), *walk.removed_parts()]


def differences_from(takeover: Takeover, pair: Pair) -> list[ChangedField]:
    """Return what a component or link states otherwise than the older one whose work it does, apart from links."""
    old = takeover.old
    new = takeover.new
    whole = ChangedField(takeover.route, old, new, Spot(old.version, old.path), Spot(new.version, new.path))
    keys = (takeover.only_keys or frozenset(old.inner | new.inner)) - LINKING_KEYS
    changes = _Walk(pair).compare_mappings(whole, old, new)
    return [change for change in changes if change.route[len(takeover.route)] in keys]


def single_values(pair: Pair, changes: Iterable[ChangedField]) -> dict[Route, ChangedField]:
    """Return the differences as single values, by route. Of a new system, only those of the parts that move into it."""
    leaves = [leaf for change in changes if change.has_other_value for leaf in change.leaves()]
    if pair.old is None or pair.new is None:
        leaves = [leaf for leaf in leaves if leaf.old_spot and leaf.new_spot]
    whole = {leaf.route for leaf in leaves if leaf.either.is_whole}
    outermost = (leaf for leaf in leaves if leaf.route[2:3] != (TOPICS,) or leaf.route[:2] not in whole)
    # A field says more than the setting that states it, so it comes first.
    return {leaf.route: leaf for leaf in sorted(outermost, key=lambda leaf: SETTINGS in leaf.route)}


def rollback_of(change: ChangedField, pair: Pair) -> Rewrite:
    """Return what gives the newer revision its old value again, with the names that it has now."""
    old = change.old
    new = change.new
    spot = change.new_spot
    assert spot is not None
    if old is None:
        return Rewrite(spot, ABSENT)
    data = pair.pairing.translated(old.data, change.route[-1], old.version, pair.name)
    has_other_origin = new is not None and new.origin is not None and _origin_text(new) != _origin_text(old)
    return Rewrite(spot, data, (_origin_text(old) or "read") if has_other_origin else "")


def line_of_deletion(change: ChangedField, file: Callable[[str], ChangedFile]) -> tuple[str, int] | None:
    """Return the file and line at which the old value's line is deleted or replaced, or None if it stays.

    Many lines may be replaced at once. So if a manifest writes the line of the field's owner anew, that line counts.
    """
    old = change.old.version.line_of(change.old.path) if change.old else None
    if change.old is None or old is None or (line := file(old[0]).deleted.get(old[1])) is None:
        return None
    spot = change.new_spot
    is_stated_field = not change.old.is_whole and not change.old.version.is_drafted(change.old.path)
    owner = spot.version.line_of(spot.path) if spot and is_stated_field else None
    if owner is not None and (owner[0] != old[0] or owner[1] in file(owner[0]).replaced):
        return owner
    return old[0], line


def overlap(route: Route, other: Route) -> bool:
    """Return whether the two routes are equal, or one is inside the other."""
    return route[: len(other)] == other[: len(route)]


class _Walk:
    """Walks both versions of a system in parallel."""

    def __init__(self, pair: Pair) -> None:
        self._pair = pair
        self._pairing = pair.pairing
        self._old = self._pairing.old.get(pair.old_name)
        self._new = self._pairing.new.get(pair.name)

    def sections(self) -> Iterator[ChangedField]:
        if self._old is None or self._new is None:
            return
        for section in _UNNAMED_SECTIONS:
            sides = (self._old, self._new)
            old, new = (field_at(side, (section,)) if side.merged.get(section, []) != [] else None for side in sides)
            if old or new:
                spots = Spot(self._old, (section,)), Spot(self._new, (section,))
                changes = self._compare(ChangedField((section,), old, new, *spots))
                yield from (change for change in changes if change.route != ("system", "name"))

    def parts(self) -> Iterator[ChangedField]:
        pairing = self._pairing
        for part, (version, path) in pairing.new_parts.items():
            if version is not self._new:
                continue
            former = pairing.former.get(part)
            if former is None:
                old_spot = Spot(self._old, path) if self._old else None
                yield ChangedField(part.route, None, pairing.new_field(part), old_spot, Spot(version, path))
            elif not pairing.is_unchanged(former, part):
                old = pairing.old_field(former)
                new = pairing.new_field(part)
                spots = Spot(old.version, old.path), Spot(version, path)
                yield from self.compare_mappings(ChangedField(part.route, old, new, *spots), old, new)

    def removed_parts(self) -> Iterator[ChangedField]:
        pairing = self._pairing
        for part, (version, path) in pairing.old_parts.items():
            if version is self._old and (now := pairing.new_part(part)) not in pairing.new_parts:
                yield ChangedField(now.route, pairing.old_field(part), None, Spot(version, path), self._spot(now, path))

    def _spot(self, removed: Part, old_path: Path) -> Spot | None:
        """Return where a removed part would be now."""
        return Spot(self._new, (old_path[0], *removed.route[1:])) if self._new else None

    def _compare(self, change: ChangedField) -> Iterator[ChangedField]:
        old = change.old
        new = change.new
        key = change.route[-1]
        if old and new:
            old, new = (old.as_mapping(key), new.as_mapping(key)) if old.is_mapping != new.is_mapping else (old, new)
        sides = [field for field in (old, new) if field]
        is_open = len(sides) == 2 or key in _COLLECTIONS
        if is_open and all(field.is_mapping for field in sides):
            yield from self.compare_mappings(change, old, new)
        elif is_open and all(field.items for field in sides):
            yield from self._compare_items(change)
        elif old is None or new is None or not self._is_same(key, old, new):
            yield change
        elif _origin_text(old) != _origin_text(new) and new.origin is not None:
            yield ChangedField(change.route, old, new, change.old_spot, change.new_spot, has_other_value=False)

    def compare_mappings(self, change: ChangedField, old: Field | None, new: Field | None) -> Iterator[ChangedField]:
        before, after = (field.inner if field else {} for field in (old, new))
        before = before | _dropped_empty_lists(old, new)
        for key in after | before:
            if key == TOPICS and len(change.route) == 2:  # they are parts of their own
                continue
            is_on_one_side = (key in before) != (key in after)
            if is_on_one_side and (_states_default(old if key in before else new, key) or _is_respelt(change, key)):
                continue
            old_value = before.get(key)
            new_value = after.get(key)
            if is_on_one_side and _has_other_settings(change):  # the value may move between a field and a setting
                old_value = old_value or (old and old.from_settings(key))
                new_value = new_value or (new and new.from_settings(key))
            yield from self._compare(change.inside(key, old_value, new_value))

    def _compare_items(self, change: ChangedField) -> Iterator[ChangedField]:
        for item in self._pairing.paired_items(change.old, change.new, self._pair.name):
            spots = _spot_of_item(change.old_spot, item.old), _spot_of_item(change.new_spot, item.new)
            inner = ChangedField((*change.route, item.step), item.old, item.new, *spots)
            yield from self.compare_mappings(inner, item.old, item.new) if item.old and item.new else (inner,)

    def _is_same(self, key: str, old: Field, new: Field) -> bool:
        if old.is_mapping or new.is_mapping or old.is_list or new.is_list:
            return False
        if old.value == new.value:
            return isinstance(old.value, bool) == isinstance(new.value, bool)
        if key not in NAMESPACES:
            return False
        names = self._pairing.translated(old.data, key, old.version, self._pair.name)
        return Field(old.version, old.path, names, None, None).value == new.value


def _dropped_empty_lists(old: Field | None, new: Field | None) -> dict[str, Field]:
    """Return the empty lists of a mapping that the change fills or deletes. Like `none`, each declared an absence."""
    if old is None or new is None:
        return {}
    lists = old.empty_lists.items()
    return {key: field for key, field in lists if key not in _COLLECTIONS and key not in new.empty_lists}


def _origin_text(field: Field) -> str:
    return field.origin.text if field.origin else ""


def _states_default(mapping: Field | None, key: str) -> bool:
    """Return whether a key states what holds anyway, such as `required: true`."""
    default = mapping.default_of_language(key) if mapping else None
    return mapping is not None and default is not None and mapping.inner[key].value == default


def _has_other_settings(change: ChangedField) -> bool:
    """Return whether the settings of the component or topic around a change differ."""
    settings = [
        [value_at(spot.version.merged, (*spot.path[:depth], SETTINGS)) for depth in (2, 4)]
        for spot in (change.old_spot, change.new_spot)
        if spot
    ]
    return settings[0] != settings[-1]


def _is_respelt(settings: ChangedField, key: str) -> bool:
    """Return whether a setting that only one side has states fields which are equal on both."""
    if settings.route[-1] != SETTINGS or settings.old_spot is None or settings.new_spot is None:
        return False
    old, new = (element_at(spot.version, spot.path[:-1]) for spot in (settings.old_spot, settings.new_spot))
    if old is None or new is None:
        return False
    from archlint.analysis.limits.configured_fields import states_equal_fields

    return states_equal_fields(key, old, new) or states_equal_fields(key, new, old)


def texts_in(version: Version) -> set[str]:
    """Return the text of each single value that a version states."""
    texts: set[str] = set()
    pending: list[object] = [version.data]
    for value in pending:
        if isinstance(value, dict):
            pending += (inner for key, inner in value.items() if key not in ("origins", "description", "waivers"))
        elif isinstance(value, list) and any(map(item_name, value)):
            pending += value
        else:
            texts.add(as_text(value))
    return texts
