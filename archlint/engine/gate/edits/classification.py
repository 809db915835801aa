"""Decides the effect of each edit of a system. It may depend on the edit's origin, and on the other edits."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property

from archlint.analysis.technology import does, known_technology
from archlint.engine.findings.fingerprint import COMPONENT, Route
from archlint.engine.gate.edits.effects import MEASURABLE, Effect, effect_of, safeguards_in
from archlint.engine.gate.edits.fields import ChangedField
from archlint.engine.gate.edits.owners import owner_of
from archlint.engine.gate.loading.rewriting import FieldLocation
from archlint.engine.gate.loading.values import element_at
from archlint.engine.gate.loading.versions import canonical_technology
from archlint.engine.gate.matching.parts import SystemPart, references_in
from archlint.manifest.field_paths import key_route
from archlint.manifest.text.tree import value_at
from archlint.system.elements import Component, stated


def is_measurement(change: ChangedField) -> bool:
    """Return whether the new value is a measurable number with a new `measured` origin."""
    old = change.old
    new = change.new
    if new is None or new.origin is None or not new.origin.is_measured:
        return False
    if old is not None and old.origin is not None and old.origin.text == new.origin.text:
        return False
    return is_measurable(change)


def is_measurable(change: ChangedField) -> bool:
    """Return whether the new value is a number that can be measured. An SLO can't."""
    if change.new is None or not change.new.is_number:
        return False
    effect = effect_of(change) if change.has_other_value else None
    if effect is not None and effect.kind == "eased":
        # The name says what the edit relaxes, such as a load, a capacity or an SLO.
        return effect.name in MEASURABLE
    return True


def is_brought_by_technology(change: ChangedField) -> bool:
    """Return whether a deleted field is a safeguard that the component's new technology brings."""
    if change.new is not None or (component := _with_other_technology(change)) is None:
        return False
    # Imported here: few changes replace a technology, and the hook must start fast.
    from archlint.engine.gate.edits.brought_safeguards import safeguards_brought_by

    effect = effect_of(change)
    return effect is not None and effect.name in safeguards_brought_by(component)


def _is_newly_doubted(change: ChangedField) -> bool:
    """Return whether the value's origin becomes less certain: an estimate, a default or a commonly kept default."""
    if change.old is None or change.new is None:
        return False
    new_origin = change.new.origin
    if new_origin is None:
        return False
    old_origin = change.old.origin
    was_common = old_origin is not None and old_origin.is_common
    if new_origin.is_common and not was_common:
        return True
    was_assumed = old_origin is not None and (old_origin.is_default or old_origin.is_estimate)
    is_assumed = new_origin.is_default or new_origin.is_estimate
    return is_assumed and not was_assumed


class EditClassifier:
    def __init__(self, changes: Sequence[ChangedField]) -> None:
        self._changes = {change.route: change for change in changes}

    def effect_of(self, change: ChangedField) -> Effect | None:
        """Return the effect of an edit, given its origin and the system's other edits, or None if it has none."""
        # A whole element is added or removed. Removing a component, link or team doesn't count as deleting a fact.
        if change.either.is_whole and not owner_of(change.either.path).keys:
            is_fact = change.new is None and change.route[0] not in (COMPONENT, "teams")
            return Effect("deleted") if is_fact else None
        if any(map(is_measurement, change.leaves())):
            return Effect("measured")
        effect = effect_of(change) if change.has_other_value else None
        if effect is None:
            # A less certain origin relaxes the checks too, even if the value stays.
            return Effect("eased", "origin") if _is_newly_doubted(change) else None
        return self._effect_in_context(change, effect)

    def _effect_in_context(self, change: ChangedField, effect: Effect) -> Effect | None:
        """Return the field's usual effect, or a milder one or None if the rest of the change explains the edit."""
        if effect.kind == "replaced":  # a new partition key
            return effect if _needs_new_table(change) and not _with_other_technology(change) else None
        if effect.kind == "eased" and (self._describes_new_partition_key(change) or _only_moves_traffic(change)):
            return None
        if effect.kind == "weakened" and self._is_provided_another_way(change, effect):
            # Without the safeguard's name, the edit is still listed, but gives no warning of its own.
            return Effect("deleted") if change.new is None else Effect("weakened")
        return effect

    def _describes_new_partition_key(self, change: ChangedField) -> bool:
        """Return whether the edited value describes a partition key that replaces another key."""
        is_in_partition_key = change.route[-2:-1] == ("partition_key",)
        key_name_route = (*change.route[:-1], "name")
        return is_in_partition_key and key_name_route in self._changes

    def _is_provided_another_way(self, change: ChangedField, effect: Effect) -> bool:
        """Return whether a new technology, a setting or another field now provides the removed safeguard."""
        if is_brought_by_technology(change):
            return True
        if change.new is None and _is_set_by_settings(change):
            return True
        is_removed = change.new is None or change.new.data == "none"
        safeguard = effect.name
        if not is_removed or not safeguard:
            return False
        return any((safeguard, part) in self._added_safeguards for part in parts_near(change))

    @cached_property
    def _added_safeguards(self) -> set[tuple[str, Route]]:
        """Return the name of each safeguard that a new field gives, with the part that it is for."""
        added = (change for change in self._changes.values() if change.old is None)
        return {(name, part) for change in added for name in safeguards_in(change) for part in parts_near(change)}


def _only_moves_traffic(change: ChangedField) -> bool:
    """Return whether a lowered `share` or `rate` only moves traffic to the component's other calls or publishes."""
    if owner_of(change.location.path).keys not in (("share",), ("rate",)):
        return False
    from archlint.engine.gate.edits.moved_shares import is_moved_share

    return is_moved_share(change)


def parts_near(change: ChangedField) -> list[Route]:
    """Return the route of the edited component, or for an edited link, the routes of its targets."""
    if not owner_of(change.location.path).is_link:
        return [change.route[:2]]
    # A whole link that is added or removed exists in only one revision, so read its targets there.
    location = FieldLocation(change.either.version, change.either.path) if change.either.is_whole else change.location
    return [target.route[:2] for target in _targets_at(location)]


def _targets_at(location: FieldLocation) -> list[SystemPart]:
    """Return the targets of the link that a location is in."""
    references = references_in(value_at(location.version.merged, owner_of(location.path).path), location.version)
    return [target for key, target in references if key in ("to", "from")]


def _with_other_technology(change: ChangedField) -> Component | None:
    """Return the component behind an edited field if it switches to another known technology, and otherwise None.

    An alias or another version is the same technology.
    """
    if change.old_location is None or change.new_location is None:
        return None
    old = _component_behind(change.old_location)
    new = _component_behind(change.new_location)
    if old is None or new is None or known_technology(new) is None:
        return None
    return new if canonical_technology(old) != canonical_technology(new) else None


def _component_behind(location: FieldLocation) -> Component | None:
    """Return the component that a location is in. For a topic or a link to one, that is the broker."""
    name = str(location.path[1]) if location.path[1:] else ""
    if owner_of(location.path).is_link:
        local_targets = (target for target in _targets_at(location) if target.system == location.version.name)
        name = next((target.route[1] for target in local_targets), "")
    return location.version.system.components.get(name) if location.version.system else None


def _is_set_by_settings(deleted: ChangedField) -> bool:
    """Return whether a setting still implies a deleted field's value, as a datastore's plan may imply a standby."""
    if deleted.old is None or deleted.new_location is None:
        return False
    owner = owner_of(deleted.new_location.path)
    element = element_at(deleted.new_location.version, owner.path)
    leaves = deleted.old.leaves()
    return element is not None and all(
        stated(element.spec, key_route(*owner.keys, *keys)) == leaf.value for keys, leaf in leaves
    )


def _needs_new_table(change: ChangedField) -> bool:
    """Return whether the edited datastore keeps its name, and its technology can't change a partition key in place."""
    # A renamed datastore is already a new table.
    if change.old_location is not None and change.old_location.path[1] != change.location.path[1]:
        return False
    store = element_at(change.either.version, change.either.path[:2])
    return isinstance(store, Component) and bool(does(store, "keeps-its-partition-key"))
