"""The one list of what differs in a system between two revisions: resolved values, across renames and moves."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator

from msgspec import Struct

from archlint.engine.findings.fingerprint import Route
from archlint.gate.matching.elements import NAMESPACES, TOPICS, ElementId
from archlint.gate.snapshots.rewriting import NEW_ITEM, FieldLocation, Rewrite
from archlint.gate.snapshots.values import FieldValue, as_text, element_at, field_at
from archlint.manifest.field_paths import item_name
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.text.tree import ABSENT, value_at
lazy from archlint.analysis.limits.configured_fields import states_equal_fields
lazy from archlint.gate.diff.lines import ChangedFile
lazy from archlint.gate.matching.successors import Successor
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot
lazy from archlint.manifest.text.problems import Path

SETTINGS = "settings"
LINKING_KEYS = frozenset({*EDGE_KEYS, "operations", "to", "from", "on", "any_of"})
"""The keys that hold links, or name their ends."""
_UNNAMED_SECTIONS = ("system", "as_of", "topology", "operations", "verification", "guards")
_COLLECTIONS = frozenset({*EDGE_KEYS, SETTINGS, "operations", "guards"})
"""If one of these comes or goes, each item in it is an edit of its own."""


class ChangedField(Struct, frozen=True):
    """The base and head value at a route, which uses the head's names. A value that isn't set is None.

    The locations say where the value is or would be. They are None in a revision that lacks its system or broker.
    """

    route: Route
    base: FieldValue | None
    head: FieldValue | None
    base_location: FieldLocation | None
    head_location: FieldLocation | None
    has_other_value: bool = True
    """False if only the origin of the value has changed."""

    @property
    def either(self) -> FieldValue:
        """Return the head value, or else the base value."""
        field = self.head or self.base
        assert field is not None
        return field

    @property
    def location(self) -> FieldLocation:
        """Return the value's location in the head, or in the base if its system is gone."""
        location = self.head_location or self.base_location
        assert location is not None
        return location

    def inside(self, key: str, base: FieldValue | None, head: FieldValue | None) -> ChangedField:
        """Return the pair of values under a key of this one."""
        base_location = _location_below(self.base_location, base, key)
        return ChangedField(
            (*self.route, key), base, head, base_location, _location_below(self.head_location, head, key)
        )

    def leaves(self) -> Iterator[ChangedField]:
        """Yield a change for each single value of an added or removed mapping. A whole element stays one change."""
        base = self.base.inner if self.base else {}
        head = self.head.inner if self.head else {}
        if self.either.is_whole or not (base or head):
            yield self
            return
        if self.base and self.head:  # one of them is a single value, such as `none`
            base_single = None if base else self.base
            head_single = None if head else self.head
            yield ChangedField(self.route, base_single, head_single, self.base_location, self.head_location)
        for key in base | head:
            yield from self.inside(key, base.get(key), head.get(key)).leaves()


def _location_below(outer: FieldLocation | None, field: FieldValue | None, key: str | int) -> FieldLocation | None:
    """Return the location of `key` inside `outer`. `field` is the value there, if it is set."""
    if outer is None:
        return None
    # In a short form such as `replicas: 3`, the fields `min` and `max` only have the path of their parent.
    has_own_path = field is not None and len(field.path) > len(outer.path)
    return FieldLocation(outer.snapshot, field.path if field and has_own_path else (*outer.path, key))


def _location_of_item(items: FieldLocation | None, item: FieldValue | None) -> FieldLocation | None:
    """Return an item's location in the list `items`, or where it would be added if the list lacks it."""
    if items is None:
        return None
    return FieldLocation(items.snapshot, item.path if item else (*items.path, NEW_ITEM))


def differences(pair: SystemPair) -> list[ChangedField]:
    """Return a system's edits, each at the outermost path that differs. An added or removed element is one edit."""
    walk = _SystemDiffer(pair)
    return [*walk.sections(), *walk.elements(), *walk.removed_elements()]


def differences_from(successor: Successor, pair: SystemPair) -> list[ChangedField]:
    """Return the fields, apart from links, in which a component or link differs from the one whose work it takes."""
    base = successor.base
    head = successor.head
    whole = ChangedField(
        successor.route, base, head, FieldLocation(base.snapshot, base.path), FieldLocation(head.snapshot, head.path)
    )
    keys = (successor.only_keys or frozenset(base.inner | head.inner)) - LINKING_KEYS
    changes = _SystemDiffer(pair).compare_mappings(whole, base, head)
    return [change for change in changes if change.route[len(successor.route)] in keys]


def single_values(pair: SystemPair, changes: Iterable[ChangedField]) -> dict[Route, ChangedField]:
    """Split the changes into single values, and return those by route."""
    leaves: list[ChangedField] = []
    for change in changes:
        if change.has_other_value:
            leaves += change.leaves()
    if pair.base is None or pair.head is None:
        # In an added or removed system, only elements that move between systems have two values to compare.
        leaves = [leaf for leaf in leaves if leaf.base_location and leaf.head_location]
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
    base = change.base
    head = change.head
    location = change.head_location
    assert location is not None
    if base is None:
        return Rewrite(location, ABSENT)
    data = pair.pairing.translated(base.data, change.route[-1], base.snapshot, pair.name)
    has_other_origin = head is not None and head.origin is not None and _origin_text(head) != _origin_text(base)
    # An empty origin would leave the new one in place, so an old value without any gets the neutral origin "read".
    origin = (_origin_text(base) or "read") if has_other_origin else ""
    return Rewrite(location, data, origin)


def line_of_deletion(change: ChangedField, file: Callable[[str], ChangedFile]) -> tuple[str, int] | None:
    """Return the file and line at which the old value's line is deleted or replaced, or None if it stays."""
    if change.base is None:
        return None
    base_place = change.base.snapshot.line_of(change.base.path)
    if base_place is None:
        return None
    base_file, base_line = file(base_place[0]).place_of_base_line(base_place[1])
    deleted_at = file(base_file).deleted.get(base_line)
    if deleted_at is None:
        return None
    # A hunk may replace many lines, so the line of the field's owner is more exact if that was moved or rewritten.
    location = change.head_location
    is_manifest_field = not change.base.is_whole and not change.base.snapshot.is_drafted(change.base.path)
    owner_place = location.snapshot.line_of(location.path) if location and is_manifest_field else None
    if owner_place is not None:
        owner_file, owner_line = owner_place
        if owner_file != base_file or owner_line in file(owner_file).replaced:
            return owner_place
    return base_file, deleted_at


def overlap(route: Route, other: Route) -> bool:
    """Return whether the two routes are equal, or one is inside the other."""
    return route[: len(other)] == other[: len(route)]


class _SystemDiffer:
    """Walks both snapshots of a system in parallel."""

    def __init__(self, pair: SystemPair) -> None:
        self._pair = pair
        self._pairing = pair.pairing
        self._base = self._pairing.base_systems.get(pair.base_name)
        self._head = self._pairing.head_systems.get(pair.name)

    def sections(self) -> Iterator[ChangedField]:
        """Yield the edits in the sections that have no named elements, such as `system` and `topology`."""
        if self._base is None or self._head is None:
            return
        for section in _UNNAMED_SECTIONS:
            snapshots = (self._base, self._head)
            # An empty list counts as a missing section.
            base, head = (
                field_at(snapshot, (section,)) if snapshot.merged.get(section, []) != [] else None
                for snapshot in snapshots
            )
            if base or head:
                locations = FieldLocation(self._base, (section,)), FieldLocation(self._head, (section,))
                changes = self._compare(ChangedField((section,), base, head, *locations))
                # A renamed system is listed separately.
                yield from (change for change in changes if change.route != ("system", "name"))

    def elements(self) -> Iterator[ChangedField]:
        """Yield each added element, and the edits inside the elements that both revisions have."""
        pairing = self._pairing
        for element, (snapshot, path) in pairing.head_elements.items():
            if snapshot is not self._head:
                continue
            former = pairing.base_element_of.get(element)
            if former is None:
                base_location = FieldLocation(self._base, path) if self._base else None
                yield ChangedField(
                    element.route, None, pairing.head_field(element), base_location, FieldLocation(snapshot, path)
                )
            elif not pairing.is_unchanged(former, element):
                base = pairing.base_field(former)
                head = pairing.head_field(element)
                locations = FieldLocation(base.snapshot, base.path), FieldLocation(snapshot, path)
                yield from self.compare_mappings(ChangedField(element.route, base, head, *locations), base, head)

    def removed_elements(self) -> Iterator[ChangedField]:
        pairing = self._pairing
        for element, (snapshot, path) in pairing.base_elements.items():
            if snapshot is self._base and (head_element := pairing.head_element(element)) not in pairing.head_elements:
                yield ChangedField(
                    head_element.route,
                    pairing.base_field(element),
                    None,
                    FieldLocation(snapshot, path),
                    self._location_of_removed(head_element, path),
                )

    def _location_of_removed(self, removed: ElementId, base_path: Path) -> FieldLocation | None:
        """Return where a removed element would be in the head."""
        if not self._head:
            return None
        section = base_path[0]  # a route doesn't say which section a component is in
        return FieldLocation(self._head, (section, *removed.route[1:]))

    def _compare(self, change: ChangedField) -> Iterator[ChangedField]:
        """Yield the differences between a base and a head value, descending into mappings and lists."""
        base = change.base
        head = change.head
        key = change.route[-1]
        if base and head and base.is_mapping != head.is_mapping:
            # Expand a short form such as `replicas: 3`, so that it can be compared with the long form.
            base = base.as_mapping(key)
            head = head.as_mapping(key)
        fields = [field for field in (base, head) if field]
        # A collection such as `calls` is compared item by item, even if only one revision has it.
        compares_contents = len(fields) == 2 or key in _COLLECTIONS
        if compares_contents and all(field.is_mapping for field in fields):
            yield from self.compare_mappings(change, base, head)
        elif compares_contents and all(field.items for field in fields):
            yield from self._compare_items(change)
        elif base is None or head is None or not self._is_same(key, base, head):
            yield change
        elif _origin_text(base) != _origin_text(head) and head.origin is not None:
            yield ChangedField(
                change.route, base, head, change.base_location, change.head_location, has_other_value=False
            )

    def compare_mappings(
        self, change: ChangedField, base: FieldValue | None, head: FieldValue | None
    ) -> Iterator[ChangedField]:
        """Yield the edits between two mappings, ignoring keys that only spell out a default or change notation."""
        base_fields = base.inner if base else {}
        head_fields = head.inner if head else {}
        base_fields = base_fields | _dropped_empty_lists(base, head)
        for key in head_fields | base_fields:
            is_component = len(change.route) == 2
            if key == TOPICS and is_component:  # a broker's topics are compared separately
                continue
            base_value = base_fields.get(key)
            head_value = head_fields.get(key)
            is_added_or_removed = (key in base_fields) != (key in head_fields)
            if is_added_or_removed:
                mapping_with_key = base if key in base_fields else head
                if _is_set_to_default(mapping_with_key, key) or _only_changes_notation(change, key):
                    continue
                if _has_other_settings(change):  # the revision without the key may have the value under `settings`
                    base_value = base_value or (base and base.from_settings(key))
                    head_value = head_value or (head and head.from_settings(key))
            yield from self._compare(change.inside(key, base_value, head_value))

    def _compare_items(self, change: ChangedField) -> Iterator[ChangedField]:
        for item in self._pairing.paired_items(change.base, change.head, self._pair.name):
            locations = (
                _location_of_item(change.base_location, item.base),
                _location_of_item(change.head_location, item.head),
            )
            inner = ChangedField((*change.route, item.step), item.base, item.head, *locations)
            if item.base and item.head:
                yield from self.compare_mappings(inner, item.base, item.head)
            else:
                yield inner

    def _is_same(self, key: str, base: FieldValue, head: FieldValue) -> bool:
        """Return whether two single values are equal, allowing for references to renamed elements."""
        if base.is_mapping or head.is_mapping or base.is_list or head.is_list:
            return False
        if base.value == head.value:
            # In Python, 1 equals True.
            return isinstance(base.value, bool) == isinstance(head.value, bool)
        is_reference = key in NAMESPACES
        if not is_reference:
            return False
        with_head_names = self._pairing.translated(base.data, key, base.snapshot, self._pair.name)
        renamed_base = FieldValue(base.snapshot, base.path, with_head_names, None, None)
        return renamed_base.value == head.value


def _dropped_empty_lists(base: FieldValue | None, head: FieldValue | None) -> dict[str, FieldValue]:
    """Return a mapping's `[]` values that the change fills or deletes. Like `none`, each declared an absence.

    Collections such as `calls` are left out, because each of their items is an edit of its own.
    """
    if base is None or head is None:
        return {}
    lists = base.empty_lists.items()
    return {key: field for key, field in lists if key not in _COLLECTIONS and key not in head.empty_lists}


def _origin_text(field: FieldValue) -> str:
    return field.origin.text if field.origin else ""


def _is_set_to_default(mapping: FieldValue | None, key: str) -> bool:
    """Return whether a key is set to its default, such as `required: true`."""
    default = mapping.default_of_language(key) if mapping else None
    return mapping is not None and default is not None and mapping.inner[key].value == default


def _has_other_settings(change: ChangedField) -> bool:
    """Return whether the settings of the component or topic around a change differ."""
    # A component's path has 2 steps, and a topic's has 4.
    settings = [
        [value_at(location.snapshot.merged, (*location.path[:depth], SETTINGS)) for depth in (2, 4)]
        for location in (change.base_location, change.head_location)
        if location
    ]
    return settings[0] != settings[-1]


def _only_changes_notation(settings: ChangedField, key: str) -> bool:
    """Return whether an added or removed setting is equivalent to fields that the other revision sets directly."""
    if settings.route[-1] != SETTINGS or settings.base_location is None or settings.head_location is None:
        return False
    base = element_at(settings.base_location.snapshot, settings.base_location.path[:-1])
    head = element_at(settings.head_location.snapshot, settings.head_location.path[:-1])
    if base is None or head is None:
        return False
    return states_equal_fields(key, base, head) or states_equal_fields(key, head, base)


def texts_in(snapshot: SystemSnapshot) -> set[str]:
    """Return the text of each single value in a snapshot."""
    texts: set[str] = set()
    pending: list[object] = [snapshot.data]
    for value in pending:
        if isinstance(value, dict):
            pending += (inner for key, inner in value.items() if key not in ("origins", "description", "waivers"))
        elif isinstance(value, list) and any(map(item_name, value)):
            pending += value
        else:
            texts.add(as_text(value))
    return texts
