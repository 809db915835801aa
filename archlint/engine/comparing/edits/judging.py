"""Decides the effect of each edit of a system. It may depend on the edit's origin, and on the other edits."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property

from archlint.analysis.technology import does
from archlint.engine.comparing.edits.effects import MEASURABLE, Effect, effect_of, is_known_technology, safeguards_in
from archlint.engine.comparing.edits.fields import ChangedField
from archlint.engine.comparing.edits.owners import owner_of
from archlint.engine.comparing.loading.values import element_at
from archlint.engine.comparing.matching.parts import references_in
from archlint.engine.findings.fingerprint import COMPONENT, Route
from archlint.manifest.text.tree import value_at
from archlint.system.elements import Component, stated


def is_measurement(change: ChangedField) -> bool:
    """Return whether the new value is a figure with a new `measured` origin. A promise cannot be measured."""
    old, new = change.old, change.new
    if new is None or new.origin is None or not new.origin.is_measured or type(new.value) not in (int, float):
        return False
    if old is not None and old.origin is not None and old.origin.text == new.origin.text:
        return False
    effect = effect_of(change) if change.has_other_value else None
    return effect is None or effect.kind != "eased" or effect.name in MEASURABLE


def _is_newly_doubted(change: ChangedField) -> bool:
    """Return whether a value that was a fact becomes an estimate or a default, or one that nearly all keep."""
    if change.old is None or change.new is None or (new := change.new.origin) is None:
        return False
    old = change.old.origin
    was_assumed = old is not None and (old.is_default or old.is_estimate)
    was_common = old is not None and old.is_common
    return (new.is_common and not was_common) or ((new.is_default or new.is_estimate) and not was_assumed)


class ChangeJudge:
    def __init__(self, changes: Sequence[ChangedField]) -> None:
        self._changes = {change.route: change for change in changes}

    def effect_of(self, change: ChangedField) -> Effect | None:
        if change.either.is_whole and not owner_of(change.either.path).keys:
            is_fact = change.new is None and change.route[0] not in (COMPONENT, "teams")
            return Effect("deleted") if is_fact else None
        if any(map(is_measurement, change.leaves())):
            return Effect("measured")
        effect = effect_of(change) if change.has_other_value else None
        if effect is None:
            return Effect("eased", "origin") if _is_newly_doubted(change) else None
        if effect.kind == "replaced":
            return effect if _needs_new_table(change) and not self._has_other_technology(change) else None
        if effect.kind == "eased" and self._is_of_other_key(change):
            return None
        if effect.kind == "weakened" and self._is_given_otherwise(change, effect):
            return Effect("deleted") if change.new is None else Effect("weakened")
        return effect

    def _is_of_other_key(self, change: ChangedField) -> bool:
        """Return whether the figure is of a partition key that takes the place of another."""
        return change.route[-2:-1] == ("partition_key",) and (*change.route[:-1], "name") in self._changes

    def _has_other_technology(self, change: ChangedField) -> bool:
        """Return whether the component gets another technology that archlint knows, and not only another version."""
        edit = self._changes.get((*change.route[:2], "technology"))
        if edit is None or edit.new is None or not is_known_technology(edit.new):
            return False
        return edit.old is None or edit.old.text.partition("@")[0] != edit.new.text.partition("@")[0]

    def _moves_to_provider(self, change: ChangedField) -> bool:
        spot = change.new_spot
        component = element_at(spot.version, spot.path[:2]) if spot else None
        if not isinstance(component, Component) or not self._has_other_technology(change):
            return False
        # Imported here: few changes replace a technology, and the hook must start fast.
        from archlint.analysis.replication.failover import spreads_itself

        return spreads_itself(component)

    def _is_given_otherwise(self, change: ChangedField, effect: Effect) -> bool:
        """Return whether another field now gives a safeguard that goes, or a provider that now runs the component."""
        is_backup = effect.name == "backups"
        if change.new is None and effect.name and not is_backup and self._moves_to_provider(change):
            return True
        if change.new is None and _is_stated_by_settings(change):
            return True
        if change.new is not None and change.new.data != "none":
            return False
        return bool(effect.name) and any((effect.name, part) in self._added_safeguards for part in _parts_near(change))

    @cached_property
    def _added_safeguards(self) -> set[tuple[str, Route]]:
        """Return the name of each safeguard that a new field gives, with the part that it is for."""
        added = (change for change in self._changes.values() if change.old is None)
        return {(name, part) for change in added for name in safeguards_in(change) for part in _parts_near(change)}


def _parts_near(change: ChangedField) -> list[Route]:
    """Return the route of the change's component; for a link, that of its target in its place."""
    field = change.either
    owner = owner_of(field.path)
    if not owner.is_link:
        return [change.route[:2]]
    references = references_in(value_at(field.version.merged, owner.path), field.version)
    return [target.route[:2] for key, target in references if key in ("to", "from")]


def _is_stated_by_settings(deleted: ChangedField) -> bool:
    """Return whether a setting still gives a deleted field its old value, as a plan gives a store its standby."""
    if deleted.old is None or deleted.new_spot is None:
        return False
    owner = owner_of(deleted.new_spot.path)
    element = element_at(deleted.new_spot.version, owner.path)
    leaves = deleted.old.leaves()
    return element is not None and all(
        stated(element.spec, ".".join((*owner.keys, *keys))) == leaf.value for keys, leaf in leaves
    )


def _needs_new_table(change: ChangedField) -> bool:
    store = element_at(change.either.version, change.either.path[:2])
    return isinstance(store, Component) and bool(does(store, "keeps-its-partition-key"))
