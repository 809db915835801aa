"""A change that takes the protection off a store."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.changes.differences import attribute
from archlint.checks.changes.losses import DELETION, REPLACEMENT, is_on, policy_of, spelled, store_summary
from archlint.plugin import WARNING, Trait, Unknown, check
from archlint.production.certainty import Guess
from archlint.production.changes import Change, Revisions
from archlint.production.findings import FileFinding, key_in_file
from archlint.production.parts import Origin
from archlint.production.resources import Resource
from archlint.production.stores import Store, store_at


@check("CHG006", "safeguard-removed", severity=WARNING, core=True, harm=5, when=1, traits=(Trait.WEAKENING,))
def safeguard_removed(change: Change[Resource], revisions: Revisions) -> Iterator[FileFinding]:
    """A change removes deletion protection from a datastore.

    What it finds: with `--new-since`, a datastore that loses its deletion protection, `prevent_destroy`,
    `DeletionPolicy: Retain` or `UpdateReplacePolicy: Retain`.

    Why it matters: deletion protection is often removed to unblock a failing deploy, but that deploy failed because it
    was about to delete the datastore. Without the protection, one bad edit deletes the data.

    At 3 AM: nothing is failing yet. If a deploy has just failed to delete a datastore, find out why it tried to.

    How to fix: keep the protection enabled. If this is the first step of a planned deletion, suppress the finding.

    When it is wrong: you are about to delete the datastore on purpose.

    Sources: each resource type's provider arguments, listed in archlint/knowledge/stores.tsv.

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # main.tf, before
        resource "aws_dynamodb_table" "carts" { deletion_protection_enabled = true }
        --- # main.tf
        resource "aws_dynamodb_table" "carts" { deletion_protection_enabled = false }

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # main.tf, before
        resource "aws_dynamodb_table" "carts" { deletion_protection_enabled = false }
        --- # main.tf
        resource "aws_dynamodb_table" "carts" { deletion_protection_enabled = true }
    """
    old = change.before
    new = change.after
    if old is None or new is None or change.is_renamed:
        return
    store = store_at(new.address)
    if store is None or Guess.UNREAD in (old.guess, new.guess):
        return
    if removed := dict(_removed_safeguards(old, new, store)):
        if Guess.UNDECIDED in (old.guess, new.guess):  # an unknown value decides whether it is deployed
            raise Unknown(*(key_in_file(name, origin) for name, origin in removed.items()))
        names = " and ".join(f"`{name}`" for name in removed)
        yield FileFinding(
            at=next(iter(removed.values())),
            summary=store_summary(store, new.physical or new.label, "loses deletion protection"),
            message=f"The {store.noun} '{new.address}' is no longer protected by {names}, "
            "so a deploy can now delete it",
            quoted=tuple(removed),
            remedy=f"Restore {names}.",
        )
    if unknown := list(_now_unknown_safeguards(old, new, store)):
        raise Unknown(*(key_in_file(name, new.origin) for name in unknown))


def _now_unknown_safeguards(old: Resource, new: Resource, store: Store) -> Iterator[str]:
    """Yield the names of the safeguards that were on, and whose state is now unknown."""
    for name, default in store.safeguards.items():
        if is_on(old, name, default) and is_on(new, name, default) is None:
            yield spelled(old, name)
    for name in (DELETION, REPLACEMENT):
        if (policy_of(old, name) or "").startswith("Retain") and policy_of(new, name) is None:
            yield name


def _removed_safeguards(old: Resource, new: Resource, store: Store) -> Iterator[tuple[str, Origin]]:
    """Yield the name and position of each protection against deletion that the change switches off."""
    for name, default in store.safeguards.items():
        if is_on(old, name, default) and is_on(new, name, default) is False:
            value = attribute(new, name)
            yield spelled(old, name), value.origin if value else new.origin
    if old.prevents_destroy and new.prevents_destroy is False:
        yield "prevent_destroy", new.origin
    for name in (DELETION, REPLACEMENT):
        if (policy_of(old, name) or "").startswith("Retain") and policy_of(new, name) in ("Delete", "Snapshot"):
            yield f"{name}: Retain", new.origin
