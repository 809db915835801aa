"""The one list of what differs in a system between two revisions: resolved values, across renames and moves."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import Route
from archlint.engine.gate.loading.rewriting import NEW_ITEM, FieldLocation, Rewrite
from archlint.engine.gate.loading.values import Field, as_text, element_at, field_at
from archlint.engine.gate.matching.parts import NAMESPACES, TOPICS, SystemPart
from archlint.manifest.field_paths import item_name
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.records import dataclass

if TYPE_CHECKING:
    from archlint.engine.gate.edits.lines import ChangedFile
    from archlint.engine.gate.loading.versions import Version
    from archlint.engine.gate.matching.systems import SystemPair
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
    """The old and new value at a route, which uses the head's names. A value that isn't set is None.

    The locations say where the value is or would be. They are None in a revision that lacks its system or broker.
    """

    route: Route
    old: Field | None
    new: Field | None
    old_location: FieldLocation | None
    new_location: FieldLocation | None
    has_other_value: bool = True
    """False if only the origin of the value has changed."""

    @property
    def either(self) -> Field:
        """Return the new value, or else the old."""
        field = self.new or self.old
        assert field is not None
        return field

    @property
    def location(self) -> FieldLocation:
        """Return the value's location in the head, or in the base if its system is gone."""
        location = self.new_location or self.old_location
        assert location is not None
        return location

    def inside(self, key: str, old: Field | None, new: Field | None) -> ChangedField:
        """Return the pair of values under a key of this one."""
        old_location = _location_below(self.old_location, old, key)
        return ChangedField((*self.route, key), old, new, old_location, _location_below(self.new_location, new, key))

    def leaves(self) -> Iterator[ChangedField]:
        """Yield a change for each single value of an added or removed mapping. A whole element stays one change."""
        old = self.old.inner if self.old else {}
        new = self.new.inner if self.new else {}
        if self.either.is_whole or not (old or new):
            yield self
            return
        if self.old and self.new:  # one of them is a single value, such as `none`
            old_single = None if old else self.old
            new_single = None if new else self.new
            yield ChangedField(self.route, old_single, new_single, self.old_location, self.new_location)
        for key in old | new:
            yield from self.inside(key, old.get(key), new.get(key)).leaves()


def _location_below(outer: FieldLocation | None, field: Field | None, key: str | int) -> FieldLocation | None:
    """Return the location of `key` inside `outer`. `field` is the value there, if it is set."""
    if outer is None:
        return None
    # In a short form such as `replicas: 3`, the fields `min` and `max` only have the path of their parent.
    has_own_path = field is not None and len(field.path) > len(outer.path)
    return FieldLocation(outer.version, field.path if field and has_own_path else (*outer.path, key))


def _location_of_item(items: FieldLocation | None, item: Field | None) -> FieldLocation | None:
    """Return an item's location in the list `items`, or where it would be added if the list lacks it."""
    if items is None:
        return None
    return FieldLocation(items.version, item.path if item else (*items.path, NEW_ITEM))


def differences(pair: SystemPair) -> list[ChangedField]:
    """Return a system's edits, each at the outermost path that differs. An added or removed part is one edit."""
    walk = _SystemDiffer(pair)
    return [*walk.sections(), *walk.parts(), *walk.removed_parts()]


def differences_from(takeover: Takeover, pair: SystemPair) -> list[ChangedField]:
    """Return the fields, apart from links, in which a component or link differs from the one whose work it takes."""
    old = takeover.old
    new = takeover.new
    whole = ChangedField(
        takeover.route, old, new, FieldLocation(old.version, old.path), FieldLocation(new.version, new.path)
    )
    keys = (takeover.only_keys or frozenset(old.inner | new.inner)) - LINKING_KEYS
    changes = _SystemDiffer(pair).compare_mappings(whole, old, new)
    return [change for change in changes if change.route[len(takeover.route)] in keys]


def single_values(pair: SystemPair, changes: Iterable[ChangedField]) -> dict[Route, ChangedField]:
    """Split the changes into single values, and return those by route."""
    leaves: list[ChangedField] = []
    for change in changes:
        if change.has_other_value:
            leaves += change.leaves()
    if pair.old is None or pair.new is None:
        # In an added or removed system, only parts that move between systems have two values to compare.
        leaves = [leaf for leaf in leaves if leaf.old_location and leaf.new_location]
    whole_elements = {leaf.route for leaf in leaves if leaf.either.is_whole}
    outermost = []
    for leaf in leaves:
        # The change that adds or removes a whole broker already covers its topics.
        is_covered_topic = leaf.route[2:3] == (TOPICS,) and leaf.route[:2] in whole_elements
        if not is_covered_topic:
            outermost.append(leaf)
    # A field is more informative than the setting behind it, so settings come last.
    outermost.sort(key=lambda leaf: SETTINGS in leaf.route)
    return {leaf.route: leaf for leaf in outermost}


def rollback_of(change: ChangedField, pair: SystemPair) -> Rewrite:
    """Return the rewrite that restores the base value in the head, with its references updated for renames."""
    old = change.old
    new = change.new
    location = change.new_location
    assert location is not None
    if old is None:
        return Rewrite(location, ABSENT)
    data = pair.pairing.translated(old.data, change.route[-1], old.version, pair.name)
    has_other_origin = new is not None and new.origin is not None and _origin_text(new) != _origin_text(old)
    # An empty origin would leave the new one in place, so an old value without any gets the neutral origin "read".
    origin = (_origin_text(old) or "read") if has_other_origin else ""
    return Rewrite(location, data, origin)


def line_of_deletion(change: ChangedField, file: Callable[[str], ChangedFile]) -> tuple[str, int] | None:
    """Return the file and line at which the old value's line is deleted or replaced, or None if it stays."""
    if change.old is None:
        return None
    old_place = change.old.version.line_of(change.old.path)
    if old_place is None:
        return None
    old_file, old_line = old_place
    deleted_at = file(old_file).deleted.get(old_line)
    if deleted_at is None:
        return None
    # A hunk may replace many lines, so the line of the field's owner is more exact if that was moved or rewritten.
    location = change.new_location
    is_manifest_field = not change.old.is_whole and not change.old.version.is_drafted(change.old.path)
    owner_place = location.version.line_of(location.path) if location and is_manifest_field else None
    if owner_place is not None:
        owner_file, owner_line = owner_place
        if owner_file != old_file or owner_line in file(owner_file).replaced:
            return owner_place
    return old_file, deleted_at


def overlap(route: Route, other: Route) -> bool:
    """Return whether the two routes are equal, or one is inside the other."""
    return route[: len(other)] == other[: len(route)]


class _SystemDiffer:
    """Walks both versions of a system in parallel."""

    def __init__(self, pair: SystemPair) -> None:
        self._pair = pair
        self._pairing = pair.pairing
        self._old = self._pairing.old.get(pair.old_name)
        self._new = self._pairing.new.get(pair.name)

    def sections(self) -> Iterator[ChangedField]:
        """Yield the edits in the sections that have no named parts, such as `system` and `topology`."""
        if self._old is None or self._new is None:
            return
        for section in _UNNAMED_SECTIONS:
            sides = (self._old, self._new)
            # An empty list counts as a missing section.
            old, new = (field_at(side, (section,)) if side.merged.get(section, []) != [] else None for side in sides)
            if old or new:
                locations = FieldLocation(self._old, (section,)), FieldLocation(self._new, (section,))
                changes = self._compare(ChangedField((section,), old, new, *locations))
                # A renamed system is listed separately.
                yield from (change for change in changes if change.route != ("system", "name"))

    def parts(self) -> Iterator[ChangedField]:
        """Yield each added part, and the edits inside the parts that both revisions have."""
        pairing = self._pairing
        for part, (version, path) in pairing.new_parts.items():
            if version is not self._new:
                continue
            former = pairing.former.get(part)
            if former is None:
                old_location = FieldLocation(self._old, path) if self._old else None
                yield ChangedField(
                    part.route, None, pairing.new_field(part), old_location, FieldLocation(version, path)
                )
            elif not pairing.is_unchanged(former, part):
                old = pairing.old_field(former)
                new = pairing.new_field(part)
                locations = FieldLocation(old.version, old.path), FieldLocation(version, path)
                yield from self.compare_mappings(ChangedField(part.route, old, new, *locations), old, new)

    def removed_parts(self) -> Iterator[ChangedField]:
        pairing = self._pairing
        for part, (version, path) in pairing.old_parts.items():
            if version is self._old and (now := pairing.new_part(part)) not in pairing.new_parts:
                yield ChangedField(
                    now.route,
                    pairing.old_field(part),
                    None,
                    FieldLocation(version, path),
                    self._location_of_removed(now, path),
                )

    def _location_of_removed(self, removed: SystemPart, old_path: Path) -> FieldLocation | None:
        """Return where a removed part would be now."""
        if not self._new:
            return None
        section = old_path[0]  # a route doesn't say which section a component is in
        return FieldLocation(self._new, (section, *removed.route[1:]))

    def _compare(self, change: ChangedField) -> Iterator[ChangedField]:
        """Yield the differences between an old and a new value, descending into mappings and lists."""
        old = change.old
        new = change.new
        key = change.route[-1]
        if old and new and old.is_mapping != new.is_mapping:
            # Expand a short form such as `replicas: 3`, so that it can be compared with the long form.
            old = old.as_mapping(key)
            new = new.as_mapping(key)
        sides = [field for field in (old, new) if field]
        # A collection such as `calls` is compared item by item, even if only one revision has it.
        compares_contents = len(sides) == 2 or key in _COLLECTIONS
        if compares_contents and all(field.is_mapping for field in sides):
            yield from self.compare_mappings(change, old, new)
        elif compares_contents and all(field.items for field in sides):
            yield from self._compare_items(change)
        elif old is None or new is None or not self._is_same(key, old, new):
            yield change
        elif _origin_text(old) != _origin_text(new) and new.origin is not None:
            yield ChangedField(change.route, old, new, change.old_location, change.new_location, has_other_value=False)

    def compare_mappings(self, change: ChangedField, old: Field | None, new: Field | None) -> Iterator[ChangedField]:
        """Yield the edits between two mappings, ignoring keys that only spell out a default or change notation."""
        before = old.inner if old else {}
        after = new.inner if new else {}
        before = before | _dropped_empty_lists(old, new)
        for key in after | before:
            is_component = len(change.route) == 2
            if key == TOPICS and is_component:  # a broker's topics are compared separately
                continue
            old_value = before.get(key)
            new_value = after.get(key)
            is_added_or_removed = (key in before) != (key in after)
            if is_added_or_removed:
                mapping_with_key = old if key in before else new
                if _is_set_to_default(mapping_with_key, key) or _only_changes_notation(change, key):
                    continue
                if _has_other_settings(change):  # the revision without the key may have the value under `settings`
                    old_value = old_value or (old and old.from_settings(key))
                    new_value = new_value or (new and new.from_settings(key))
            yield from self._compare(change.inside(key, old_value, new_value))

    def _compare_items(self, change: ChangedField) -> Iterator[ChangedField]:
        for item in self._pairing.paired_items(change.old, change.new, self._pair.name):
            locations = (
                _location_of_item(change.old_location, item.old),
                _location_of_item(change.new_location, item.new),
            )
            inner = ChangedField((*change.route, item.step), item.old, item.new, *locations)
            if item.old and item.new:
                yield from self.compare_mappings(inner, item.old, item.new)
            else:
                yield inner

    def _is_same(self, key: str, old: Field, new: Field) -> bool:
        """Return whether two single values are equal, allowing for references to renamed parts."""
        if old.is_mapping or new.is_mapping or old.is_list or new.is_list:
            return False
        if old.value == new.value:
            # In Python, 1 equals True.
            return isinstance(old.value, bool) == isinstance(new.value, bool)
        is_reference = key in NAMESPACES
        if not is_reference:
            return False
        with_new_names = self._pairing.translated(old.data, key, old.version, self._pair.name)
        renamed_old = Field(old.version, old.path, with_new_names, None, None)
        return renamed_old.value == new.value


def _dropped_empty_lists(old: Field | None, new: Field | None) -> dict[str, Field]:
    """Return a mapping's `[]` values that the change fills or deletes. Like `none`, each declared an absence.

    Collections such as `calls` are left out, because each of their items is an edit of its own.
    """
    if old is None or new is None:
        return {}
    lists = old.empty_lists.items()
    return {key: field for key, field in lists if key not in _COLLECTIONS and key not in new.empty_lists}


def _origin_text(field: Field) -> str:
    return field.origin.text if field.origin else ""


def _is_set_to_default(mapping: Field | None, key: str) -> bool:
    """Return whether a key is set to its default, such as `required: true`."""
    default = mapping.default_of_language(key) if mapping else None
    return mapping is not None and default is not None and mapping.inner[key].value == default


def _has_other_settings(change: ChangedField) -> bool:
    """Return whether the settings of the component or topic around a change differ."""
    # A component's path has 2 steps, and a topic's has 4.
    settings = [
        [value_at(location.version.merged, (*location.path[:depth], SETTINGS)) for depth in (2, 4)]
        for location in (change.old_location, change.new_location)
        if location
    ]
    return settings[0] != settings[-1]


def _only_changes_notation(settings: ChangedField, key: str) -> bool:
    """Return whether an added or removed setting is equivalent to fields that the other revision sets directly."""
    if settings.route[-1] != SETTINGS or settings.old_location is None or settings.new_location is None:
        return False
    old = element_at(settings.old_location.version, settings.old_location.path[:-1])
    new = element_at(settings.new_location.version, settings.new_location.path[:-1])
    if old is None or new is None:
        return False
    from archlint.analysis.limits.configured_fields import states_equal_fields

    return states_equal_fields(key, old, new) or states_equal_fields(key, new, old)


def texts_in(version: Version) -> set[str]:
    """Return the text of each single value in a version."""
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
