"""Finds the manifest edits that newly declare a value of something that exists. Any other edit is a change."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from archlint.engine.findings.fingerprint import Route, route_steps
from archlint.engine.findings.places import route_of
from archlint.gate.diff.classification import elements_near
from archlint.gate.diff.effects import is_never_documentation
from archlint.gate.diff.fields import ChangedField
from archlint.gate.diff.owners import owner_of
from archlint.gate.matching.elements import references_in
from archlint.gate.snapshots.rewriting import NEW_ITEM, FieldLocation, Rewrite
from archlint.gate.snapshots.system_snapshot import SystemSnapshot
from archlint.gate.snapshots.values import FieldValue, element_at, field_at
from archlint.manifest.field_paths import targets_of_link
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.origins import ValueOrigin
from archlint.manifest.text.tree import ABSENT, TreeCopy, value_at
from archlint.system.elements import Component, Element, Item, stated
lazy from archlint.gate.matching.pairing import ElementPairing
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.manifest.layering import is_guessed_call_field

_IDENTITY_KEYS = frozenset({"technology", "name", "to", "any_of", "from", "on", "entry"})
"""If one of these changes, the fields beside it describe something new."""
_NAMES_OF_PARTITION_KEY = (("partition_key",), ("partition_key", "name"), ("key",))


def newly_declared_values(changes: Sequence[ChangedField], pairing: ElementPairing) -> Iterator[ChangedField]:
    """Yield the newly declared values, which only describe what exists, given all edits of a system."""
    for change in of_unreplaced_elements(filter(_is_newly_set, changes), changes):
        if not (_names_new_element(change, pairing) or _replaces_a_number(change)):
            yield from _newly_declared_in(change)
    for link in changes:
        if not _confirms_link(link, pairing):
            continue
        yield link
        yield from _newly_declared_in(link)


def no_longer_declared_links(pair: SystemPair) -> set[Route]:
    """Return the routes of the links that the base manifest declared, and that only the files show now."""
    if pair.base is None or pair.head is None or pair.revisions is None:
        return set()
    declared = {pair.moved(route_steps(route_of(link))) for link in _links_of(pair.base) if not link.is_imported}
    return declared & {route_steps(route_of(link)) for link in _links_of(pair.head) if link.is_imported}


def newly_declared_links(pair: SystemPair) -> Iterator[ChangedField]:
    """Yield the target of each link that only the files showed, and that the manifest now declares too.

    No value differs, but a declared link is checked more strictly.
    """
    if pair.base is None or pair.head is None or pair.revisions is None:
        return
    imported = (link for link in _links_of(pair.base) if link.is_imported)
    base_links = {pair.moved(route_steps(route_of(link))): link for link in imported}
    for link in _links_of(pair.head):
        if link.is_imported:
            continue
        route = route_steps(route_of(link))
        if route in base_links:
            for key, base_field in field_at(pair.base, base_links[route].path).inner.items():
                if key in _IDENTITY_KEYS:
                    yield ChangedField(
                        (*route, key),
                        base_field,
                        None,
                        FieldLocation(pair.base, base_field.path),
                        None,
                        has_other_value=False,
                    )


def _links_of(snapshot: SystemSnapshot) -> list[Element]:
    items = (edge.item for edge in snapshot.system.dependencies) if snapshot.system else ()
    return [item for item in dict.fromkeys(items) if isinstance(item, Item)]


def as_base_rewrites(declared: Sequence[ChangedField]) -> Iterator[Rewrite]:
    """Yield the rewrites that copy these newly declared values and links into the base revision."""
    for value in declared:
        location = value.base_location
        if location is None:
            continue
        is_inside_new_link = NEW_ITEM in location.path[:-1]
        if is_inside_new_link:  # it is written together with that link
            continue
        is_link = location.path[-1] == NEW_ITEM
        yield Rewrite(location, _link_with(value.either, declared) if is_link else value.either.data)


def _link_with(link: FieldValue, declared: Sequence[ChangedField]) -> dict[str, object]:
    """Return the link's data, reduced to its identifying keys and the `declared` values inside it."""
    tree = TreeCopy({key: link.data[key] for key in link.data if key in _IDENTITY_KEYS})
    depth = len(link.path)
    for field in (value.either for value in declared):
        if field.snapshot is link.snapshot and field.path[:depth] == link.path and field.path[depth:]:
            tree.put(field.path[depth:], field.data)
    return tree.data


def _confirms_link(change: ChangedField, pairing: ElementPairing) -> bool:
    """Return whether a manifest adds a link to a component that the base files already showed as a dependency."""
    link = change.head
    location = change.base_location
    if link is None or location is None:
        return False
    is_added_by_manifest = location.path[-1] == NEW_ITEM and not link.snapshot.is_drafted(link.path)
    if not is_added_by_manifest:
        return False
    holder = element_at(location.snapshot, location.path[:2])
    if location.path[-2] not in EDGE_KEYS or not isinstance(holder, Component) or _names_new_element(change, pairing):
        return False
    imported: set[str] = set()
    for edge in holder.outgoing:
        if edge.kind == "depends_on" and location.snapshot.is_drafted(edge.item.path):
            imported |= {target.name for target in edge.targets}
    # A dependency on a broker also covers a link to `broker/topic`.
    return all(target in imported or target.partition("/")[0] in imported for target in targets_of_link(link.data))


def replaced_routes(changes: Sequence[ChangedField]) -> list[Route]:
    """Return the routes of the elements and partition keys that get a new technology, target or name.

    Fields below these routes describe something new, so setting them doesn't count as documentation.
    """
    routes = [change.route[:-1] for change in changes if _changes_identity(change)]
    rekeyed = filter(None, map(with_other_key, changes))
    return routes + [route_steps(route_of(component, "partition_key")) for component in rekeyed]


def with_other_key(change: ChangedField) -> Element | None:
    """Return the datastore, cache or topic whose partition key an edit replaces, or None."""
    if change.base is None or change.head is None or not change.has_other_value:
        return None
    snapshot = change.head.snapshot
    owner = owner_of(change.head.path)
    if owner.keys not in _NAMES_OF_PARTITION_KEY or snapshot.system is None:
        return None
    # A `key` on a publish is the partition key of its topic.
    topics = (publish.topic for publish in snapshot.system.publishes if publish.path == owner.path)
    component = element_at(snapshot, owner.path) or next(topics, None)
    return component if component and component.system is snapshot.system else None


def of_unreplaced_elements(values: Iterable[ChangedField], changes: Sequence[ChangedField]) -> Iterator[ChangedField]:
    """Yield the values whose element or link stays the same, given all edits of a system."""
    replaced = replaced_routes(changes)
    for value in values:
        subjects = (value.route, *elements_near(value))
        if not any(subject[: len(route)] == route for subject in subjects for route in replaced):
            yield value


def _is_newly_set(change: ChangedField) -> bool:
    """Return whether the edit sets a field of an existing element that was unset, or only assumed by an importer."""
    if change.head is None or change.base_location is None or change.base_location.path[-1] == NEW_ITEM:
        return False
    owner = owner_of(change.head.path)
    is_element = len(owner.path) > 1 and not owner.keys
    return not is_element and (change.base is None or _is_assumed_by_importer(change.base))


def _is_assumed_by_importer(field: FieldValue) -> bool:
    """Return whether a draft has the value although no deployment file sets it."""
    draft = field.snapshot.draft
    if draft is None or not field.snapshot.is_drafted(field.path):
        return False
    origins = (ValueOrigin(leaf.path, draft.layers.origins.get(leaf.path, "")) for _, leaf in field.leaves())
    return is_guessed_call_field(field.path) or all(origin.is_assumed for origin in origins)


def _changes_identity(change: ChangedField) -> bool:
    """Return whether the edit turns its element into something else, as a new technology or target does."""
    if change.route[-1] not in _IDENTITY_KEYS or change.base_location is None or not change.has_other_value:
        return False
    if change.base is None:
        # A first technology under a new name is a replacement, such as a payment provider for an unknown one.
        return change.route[-1] == "technology" and change.base_location.path[:2] != change.location.path[:2]
    if change.route[-1] != "technology" or change.head is None:
        return True
    # An alias or another version is the same technology.
    return _technology_of(change.base) != _technology_of(change.head)


def _technology_of(field: FieldValue) -> str:
    """Return the component's resolved technology, or else the field's text without its `@version`."""
    _, technology = field.snapshot.resolved_kind(str(field.path[1]))
    return technology or str(field.data).partition("@")[0]


def _names_new_element(change: ChangedField, pairing: ElementPairing) -> bool:
    """Return whether the edited value refers to a component, topic or flow that the change adds."""
    references = references_in(change.either.data, change.either.snapshot, change.route[-1])
    return any(element in pairing.head_elements and element not in pairing.base_elements for _, element in references)


def _replaces_a_number(change: ChangedField) -> bool:
    """Return whether a number takes the place of one under another key, as `rate` may replace `share`."""
    if change.base_location is None or not change.either.is_number:
        return False
    base_fields = _fields_beside(change.base_location)
    return any(base_fields[key].is_number for key in base_fields.keys() - _fields_beside(change.location).keys())


def _fields_beside(location: FieldLocation) -> dict[str, FieldValue]:
    parent = location.path[:-1]
    return {} if value_at(location.snapshot.merged, parent) is ABSENT else field_at(location.snapshot, parent).inner


def _newly_declared_in(change: ChangedField) -> Iterator[ChangedField]:
    """Yield the single values in a newly set field that only document production.

    Left out are values that add work or override a safe default, and those that files or `settings` already gave.
    """
    if is_never_documentation(change):
        return
    field = change.either
    for key, inner in field.inner.items():
        yield from _newly_declared_in(change.inside(key, None, inner))
    if not (field.inner or field.snapshot.is_drafted(field.path) or _was_set_by_settings(change)):
        yield change


def _was_set_by_settings(change: ChangedField) -> bool:
    """Return whether the element's `settings` already gave this newly set field a value in the base revision."""
    assert change.base_location is not None
    owner = owner_of(change.base_location.path)
    element = element_at(change.base_location.snapshot, owner.path)
    if change.base is not None or element is None or not stated(element.spec, "settings"):
        return False
    return stated(element.spec, ".".join(owner.keys)) is not None
