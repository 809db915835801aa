"""Finds the edits of attributes that replace a store."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.changes.differences import attribute, differs, is_ignored, is_undecided
from archlint.production.changes import Revisions
from archlint.production.defaults import default_of
from archlint.production.findings import key_in_file
from archlint.production.identity import TERRAFORM
from archlint.production.resources import Resource
from archlint.production.safeguards import NONE
from archlint.production.stores import Store
from archlint.production.values import Value

_COPIED_FROM = ("snapshot_identifier", "snapshot_id", "restore_to_point_in_time", "global_cluster_identifier", "clone")
"""Attributes that create a store from another store. It then has that store's attributes, not the defaults."""
_ENCRYPTED_WITH = {
    "storage_encrypted": ("engine_mode", "serverless"),
    "at_rest_encryption_enabled": ("engine", "valkey"),
}
"""Aurora Serverless v1 and Valkey are encrypted by default."""


def replacing_edits(
    old: Resource, new: Resource, store: Store, revisions: Revisions
) -> Iterator[tuple[str, Value, Value]]:
    """Yield the name, old value and new value of each attribute whose edit replaces the store."""
    for name in store.replacing_attributes:
        values = attribute_values(old, new, name)
        if values is None:
            continue
        before, after = _with_default(old, name, *values)
        replaces = None
        if old.guess is None or (before and after):
            replaces = _replaces_by_value(store, name, before, after)
        if replaces is None and name in store.replaced_by:
            replaces = _values_differ(before, after, store.replaced_by[name]) or _refers_to_another_resource(
                *values, revisions
            )
        if replaces:
            yield name, *values


def undecided_attributes(old: Resource, new: Resource, store: Store) -> Iterator[str]:
    """Yield the attributes that may replace or shrink the store, and are known in only one revision."""
    for name in (*store.replacing_attributes, *store.sizes):
        values = attribute_values(old, new, name)
        if values is None:
            continue
        before, after = _with_default(old, name, *values)
        # The provider chose the old value, such as a key or a zone, so only the state file shows whether it changes.
        is_first_stated = bool(after and not before) and store.replaced_by.get(name) == "stated"
        if is_first_stated or is_undecided(before.part, after.part):
            yield key_in_file(name, before.origin)


def attribute_values(old: Resource, new: Resource, name: str) -> tuple[Value, Value] | None:
    """Return the attribute's old and new value.

    Return None if a deploy ignores the attribute, or if it is in one of several blocks.
    """
    before = attribute(old, name)
    after = attribute(new, name)
    if before is None or after is None or is_ignored(new, name):
        return None
    return before, after


def _with_default(old: Resource, name: str, before: Value, after: Value) -> tuple[Value, Value]:
    """Return the old and new value, with the default on the side that leaves the attribute out."""
    default = default_of(old.address.type, name)
    if default is None or not _takes_default(old, name):
        return before, after
    filled = Value(before.part.with_value(default.text), before.known)
    if after and not before:
        return filled, after
    if before and not after and not default.is_initial:
        return before, filled
    return before, after


def _takes_default(resource: Resource, name: str) -> bool:
    """Return whether the resource gets the provider's default if it leaves this attribute out."""
    # A module that is not read has its own defaults. CloudFormation compares templates, not values.
    if resource.address.format != TERRAFORM or resource.guess or not resource.is_complete:
        return False
    if name in _ENCRYPTED_WITH:
        key, word = _ENCRYPTED_WITH[name]
        if resource.get(key).text() == word:
            return False
    return not resource.get(*_COPIED_FROM)


def _replaces_by_value(store: Store, name: str, before: Value, after: Value) -> bool | None:
    """Return whether a rule for this specific old and new value forces replacement, or None without such a rule."""
    old = before.template() if before and not after else _lowercase_text(before)
    new = _lowercase_text(after)
    if old is None or new is None or old == new:
        return None
    return store.replaces_between(name, old.lower(), new)


def _lowercase_text(value: Value) -> str | None:
    """Return the value's text in lower case, `NONE` if it is absent, or None if it has no known text."""
    if not value:
        return NONE
    text = value.text()
    return None if text is None else text.lower()


def _values_differ(before: Value, after: Value, comparison: str) -> bool:
    """Return whether the two values differ under the rule `comparison`.

    Only "exact" counts an added or removed value, and "loose" ignores differences of spelling.
    """
    if comparison != "exact" and not (before and after):
        return False
    if comparison == "loose":
        spelling = _normalised_spelling(before.text())
        if spelling and spelling == _normalised_spelling(after.text()):
            return False
    if before.text() == NONE:
        return bool(after.targets() or after.texts()) and after.text() != NONE
    adds_or_removes_reference = bool(before) != bool(after) and bool((before or after).targets())
    return adds_or_removes_reference or differs(before.part, after.part)


def _refers_to_another_resource(before: Value, after: Value, revisions: Revisions) -> bool:
    """Return whether the attribute now holds the ID of a different resource than before."""
    # An ID is not known before the deploy. But two resources of one type have different IDs, and a new resource has a
    # new ID.
    old = revisions.before.identified_by(before)
    new = revisions.after.identified_by(after)
    if new is None or (before and (old is None or old.type != new.type)):
        return False
    is_created = any(change.after is new and change.before is None for change in revisions.resources)
    return is_created if old is None else revisions.new_address(old.address) != new.address


def _normalised_spelling(text: str | None) -> str:
    """Return the text after the last slash, in lower case and without spaces: `westeurope` for `West Europe`."""
    return (text or "").rpartition("/")[2].replace(" ", "").lower()
