"""Decides the effect of each edit of a system. It may depend on the edit's origin, and on the other edits."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cached_property

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.technology import does, known_technology
from archlint.engine.findings.fingerprint import COMPONENT, Route
from archlint.gate.diff.effects import EditEffect, effect_of, is_observed, safeguards_in
from archlint.gate.diff.fields import ChangedField
from archlint.gate.diff.owners import owner_of
from archlint.gate.matching.elements import ElementId, references_in
from archlint.gate.snapshots.rewriting import FieldLocation
from archlint.gate.snapshots.system_snapshot import canonical_technology
from archlint.gate.snapshots.values import FieldValue, element_at
from archlint.manifest.field_paths import key_route
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.manifest.units import parse_quantity
from archlint.system.elements import Component, stated
lazy from archlint.gate.diff.brought_safeguards import safeguards_brought_by
lazy from archlint.gate.diff.moved_shares import is_moved_share


def is_measurement(change: ChangedField) -> bool:
    """Return whether a new `measured` origin updates an observed value, or confirms a number that stays the same."""
    base = change.base
    head = change.head
    if head is None or head.origin is None or not head.origin.is_measured:
        return False
    if base is not None and base.origin is not None and base.origin.text == head.origin.text:
        return False
    return is_observed(change) or (head.is_number and not change.has_other_value)


def is_brought_by_technology(change: ChangedField) -> bool:
    """Return whether a deleted field is a safeguard that the component's new technology brings."""
    if change.head is not None or (component := _with_other_technology(change)) is None:
        return False
    effect = effect_of(change)
    return effect is not None and effect.name in safeguards_brought_by(component)


def goes_with_old_key(change: ChangedField, changes: Mapping[Route, ChangedField]) -> bool:
    """Return whether a deleted value described the spread of a partition key, whose successor has its own `hottest`."""
    if change.head is not None or change.route[-1] not in ("cardinality", "zipf", "grows"):
        return False
    key_route = change.route[:-1]
    hottest = changes.get((*key_route, "hottest"))
    return (*key_route, "name") in changes and hottest is not None and hottest.head is not None


def _is_newly_doubted(change: ChangedField) -> bool:
    """Return whether the value's origin becomes less certain: an estimate, a default or a commonly kept default."""
    if change.base is None or change.head is None:
        return False
    head_origin = change.head.origin
    if head_origin is None:
        return False
    base_origin = change.base.origin
    was_common = base_origin is not None and base_origin.is_common
    if head_origin.is_common and not was_common:
        return True
    was_assumed = base_origin is not None and (base_origin.is_default or base_origin.is_estimate)
    is_assumed = head_origin.is_default or head_origin.is_estimate
    return is_assumed and not was_assumed


def _undercuts_inherited_slo(change: ChangedField) -> bool:
    """Return whether a first `slo` is lower than the one that applied without it: the system's or the gate's."""
    if change.base is not None or change.head is None or change.base_location is None:
        return False
    if owner_of(change.head.path).keys != ("slo",) or change.head.path[0] not in ("system", "flows", "services"):
        return False
    base = change.base_location.snapshot
    inherited = value_at(base.merged, ("system", "slo", "availability"))
    if inherited is ABSENT:
        inherited = base.document.default_slo
    availability = change.head.inner.get("availability")
    if inherited is None or availability is None or not isinstance(availability.value, int | float):
        return False
    return exceeds(parse_quantity(inherited, "fraction"), availability.value)


class EditClassifier:
    def __init__(self, changes: Sequence[ChangedField], added_technologies: Sequence[str]) -> None:
        self._added_technologies = added_technologies
        self._changes = {change.route: change for change in changes}

    def effect_of(self, change: ChangedField) -> EditEffect | None:
        """Return the effect of an edit, given its origin and the system's other edits, or None if it has none."""
        # A whole element is added or removed. Removing a component, link or team doesn't count as deleting a fact.
        if change.either.is_whole and not owner_of(change.either.path).keys:
            is_fact = change.head is None and change.route[0] not in (COMPONENT, "teams")
            return EditEffect("deleted") if is_fact else None
        if any(map(is_measurement, change.leaves())):
            return EditEffect("measured")
        if self._loses_known_technology(change):
            return EditEffect("eased", "technology")
        if _undercuts_inherited_slo(change):
            return EditEffect("eased", "objective")
        effect = effect_of(change) if change.has_other_value else None
        if effect is None:
            # A less certain origin relaxes the checks of later changes, even if the value stays.
            return EditEffect("eased", "origin") if _is_newly_doubted(change) else None
        return self._effect_in_context(change, effect)

    def _loses_known_technology(self, change: ChangedField) -> bool:
        """Return whether a known technology gives way to an unknown one, or to one that only the change defines."""
        if change.route[2:] != ("technology",) or change.base is None or change.head is None:
            return False
        return self._is_known_to_base(change.base) and not self._is_known_to_base(change.head)

    def _is_known_to_base(self, field: FieldValue) -> bool:
        component = element_at(field.snapshot, field.path[:2])
        technology = known_technology(component) if isinstance(component, Component) else None
        return technology is not None and technology.slug not in self._added_technologies

    def _effect_in_context(self, change: ChangedField, effect: EditEffect) -> EditEffect | None:
        """Return the field's usual effect, or a milder one or None if the rest of the change explains the edit."""
        if effect.kind == "replaced":  # a new partition key
            return effect if _needs_new_table(change) and not _with_other_technology(change) else None
        if effect.kind == "eased" and (self._describes_new_partition_key(change) or _only_moves_traffic(change)):
            return None
        if goes_with_old_key(change, self._changes):
            return None
        if effect.kind == "weakened" and self._is_provided_another_way(change, effect):
            # Without the safeguard's name, the edit is still listed, but gives no warning of its own.
            return EditEffect("deleted") if change.head is None else EditEffect("weakened")
        return effect

    def _describes_new_partition_key(self, change: ChangedField) -> bool:
        """Return whether the edited value describes a partition key that replaces another key."""
        is_in_partition_key = change.route[-2:-1] == ("partition_key",)
        key_name_route = (*change.route[:-1], "name")
        return is_in_partition_key and key_name_route in self._changes

    def _is_provided_another_way(self, change: ChangedField, effect: EditEffect) -> bool:
        """Return whether a new technology, a setting or another field now provides the removed safeguard."""
        if is_brought_by_technology(change):
            return True
        if change.head is None and _is_set_by_settings(change):
            return True
        is_removed = change.head is None or change.head.data == "none"
        safeguard = effect.name
        if not is_removed or not safeguard:
            return False
        return any((safeguard, element) in self._added_safeguards for element in elements_near(change))

    @cached_property
    def _added_safeguards(self) -> set[tuple[str, Route]]:
        """Return the name of each safeguard that a new field gives, with the element that it is for."""
        added = (change for change in self._changes.values() if change.base is None)
        return {
            (name, element) for change in added for name in safeguards_in(change) for element in elements_near(change)
        }


def _only_moves_traffic(change: ChangedField) -> bool:
    """Return whether a lowered `share` or `rate` only moves traffic to the component's other calls or publishes."""
    if owner_of(change.location.path).keys not in (("share",), ("rate",)):
        return False
    return is_moved_share(change)


def elements_near(change: ChangedField) -> list[Route]:
    """Return the route of the edited component, or for an edited link, the routes of its targets."""
    if not owner_of(change.location.path).is_link:
        return [change.route[:2]]
    # A whole link that is added or removed exists in only one revision, so read its targets there.
    location = FieldLocation(change.either.snapshot, change.either.path) if change.either.is_whole else change.location
    return [target.route[:2] for target in _targets_at(location)]


def _targets_at(location: FieldLocation) -> list[ElementId]:
    """Return the targets of the link that a location is in."""
    references = references_in(value_at(location.snapshot.merged, owner_of(location.path).path), location.snapshot)
    return [target for key, target in references if key in ("to", "from")]


def _with_other_technology(change: ChangedField) -> Component | None:
    """Return the component behind an edited field if it switches to another known technology, and otherwise None.

    An alias or another version is the same technology.
    """
    if change.base_location is None or change.head_location is None:
        return None
    base = _component_behind(change.base_location)
    head = _component_behind(change.head_location)
    if base is None or head is None or known_technology(head) is None:
        return None
    return head if canonical_technology(base) != canonical_technology(head) else None


def _component_behind(location: FieldLocation) -> Component | None:
    """Return the component that a location is in. For a topic or a link to one, that is the broker."""
    name = str(location.path[1]) if location.path[1:] else ""
    if owner_of(location.path).is_link:
        local_targets = (target for target in _targets_at(location) if target.system == location.snapshot.name)
        name = next((target.route[1] for target in local_targets), "")
    return location.snapshot.system.components.get(name) if location.snapshot.system else None


def _is_set_by_settings(deleted: ChangedField) -> bool:
    """Return whether a setting still implies a deleted field's value, as a datastore's plan may imply a standby."""
    if deleted.base is None or deleted.head_location is None:
        return False
    owner = owner_of(deleted.head_location.path)
    element = element_at(deleted.head_location.snapshot, owner.path)
    leaves = deleted.base.leaves()
    return element is not None and all(
        stated(element.spec, key_route(*owner.keys, *keys)) == leaf.value for keys, leaf in leaves
    )


def _needs_new_table(change: ChangedField) -> bool:
    """Return whether the edited datastore keeps its name, and its technology can't change a partition key in place."""
    # A renamed datastore is already a new table.
    if change.base_location is not None and change.base_location.path[1] != change.location.path[1]:
        return False
    store = element_at(change.either.snapshot, change.either.path[:2])
    return isinstance(store, Component) and bool(does(store, "keeps-its-partition-key"))
