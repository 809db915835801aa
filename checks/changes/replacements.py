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
from archlint.production.values import Value, plain

_RESTORE_ATTRIBUTES = (
    "snapshot_identifier",
    "snapshot_id",
    "restore_to_point_in_time",
    "global_cluster_identifier",
    "clone",
)
"""Attributes that create a store from another store. It then has that store's attributes, not the defaults."""
_OTHER_DEFAULT_WHEN = {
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
        # A rule for these specific values comes first. None means that there is no such rule.
        replaces = None
        # If the resource is only guessed, as in an unread module, an absent value proves nothing.
        if old.guess is None or (before and after):
            replaces = _replaces_by_value(store, name, before, after)
        if replaces is None and name in store.replaced_by:
            comparison = store.replaced_by[name]
            replaces = _values_differ(before, after, comparison) or _refers_to_another_resource(*values, revisions)
        if replaces:
            yield name, *values


def undecided_attributes(old: Resource, new: Resource, store: Store, revisions: Revisions) -> Iterator[str]:
    """Yield the attributes that may replace or shrink the store, because an unknown piece of them is edited."""
    for name in (*store.replacing_attributes, *store.sizes):
        values = attribute_values(old, new, name)
        if values is None:
            continue
        before, after = _with_default(old, name, *values)
        # The provider chose the old value, such as a key or a zone, so only the state file shows whether it changes.
        is_first_stated = bool(after and not before) and store.replaced_by.get(name) == "stated"
        if is_first_stated or is_undecided(before.part, after.part, revisions.after.moves):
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
    # A default that applies only at creation doesn't come back when the attribute is removed.
    if before and not after and not default.is_initial:
        return before, filled
    return before, after


def _takes_default(resource: Resource, name: str) -> bool:
    """Return whether the resource gets the provider's default if it leaves this attribute out."""
    # A module that is not read has its own defaults. CloudFormation compares templates, not values.
    if resource.address.format != TERRAFORM or resource.guess or not resource.is_complete:
        return False
    # Some engines have another default. For example, serverless databases are encrypted.
    if name in _OTHER_DEFAULT_WHEN:
        key, word = _OTHER_DEFAULT_WHEN[name]
        if resource.get(key).text() == word:
            return False
    # A clone or restored snapshot inherits the value from its source.
    return not resource.get(*_RESTORE_ATTRIBUTES)


def _replaces_by_value(store: Store, name: str, before: Value, after: Value) -> bool | None:
    """Return whether a rule for this specific old and new value forces replacement, or None without such a rule."""
    is_removed = before and not after
    # A removed value may refer to another resource. It then has no plain text, only a template such as `${id}`.
    old = before.template() if is_removed else _lowercase_text(before)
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
        spelling = _normalised_spelling(before)
        if spelling and spelling == _normalised_spelling(after):
            return False
    # The literal "none" equals an absent or empty value, so only a reference or another text differs from it.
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
    if new is None:
        return False
    if before and (old is None or old.type != new.type):
        return False  # the old value may be another way to write the same ID
    if old is None:
        # The attribute wasn't set, so it certainly differs only if the change creates its target.
        return any(change.after is new and change.before is None for change in revisions.resources)
    return revisions.new_address(old.address) != new.address


def _normalised_spelling(value: Value) -> str:
    """Return the text after the last slash, in lower case and without spaces: `westeurope` for `West Europe`."""
    return str(plain(value.part) or "").rpartition("/")[2].replace(" ", "").lower()
