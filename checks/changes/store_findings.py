"""Builds the findings on stores that a change to deployment files deletes, replaces, moves or shrinks."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.checks.changes import volumes
from archlint.checks.changes.differences import edit_of, quoted_values
from archlint.checks.changes.leftovers import severity_of_loss
from archlint.checks.changes.losses import (
    DELETION,
    REPLACEMENT,
    consequences,
    describe_dependants,
    loses_data,
    policy_of,
    store_summary,
)
from archlint.checks.changes.replacements import attribute_values, replacing_edits, undecided_attributes
from archlint.plugin import Remedy, Unknown, either
from archlint.production.certainty import Guess
from archlint.production.changes import Change, Revisions, server_changes
from archlint.production.findings import CautionedFinding, FileFinding, key_in_file
from archlint.production.identity import COMPOSE, TERRAFORM, Address
from archlint.production.objects import Object
from archlint.production.resources import Resource
from archlint.production.stores import Store, store_at
from archlint.production.values import plain
lazy from archlint.checks.changes.stranded_data import stranded_data_findings


def findings_in_files(change: Change[Object | Resource], revisions: Revisions) -> Iterator[FileFinding]:
    """Yield the data loss findings for one changed Kubernetes object or infrastructure resource."""
    old = change.before
    new = change.after
    for server in server_changes(revisions):
        if new is not None and (server.address, server.origin) == (new.address, new.origin):
            yield from stranded_data_findings(server, revisions)
    if isinstance(old, Object) and not isinstance(new, Resource):
        yield from volumes.object_findings(old, new, change.is_renamed, revisions)
        return
    if not isinstance(old, Resource) or isinstance(new, Object):
        return
    if not old.is_certain:  # it may never have been deployed
        if old.guess is Guess.UNDECIDED and _would_lose_data(old, new, change.is_renamed, revisions):
            raise _unknown_condition(old)
        return
    store = store_at(old.address)
    if old.address.format == COMPOSE:
        if new is not None:
            yield from volumes.compose_findings(old, new, revisions)
        return
    if store is None:
        return
    if new is None or change.is_renamed:
        yield from _deleted_store_findings(old, new, store, revisions)
    elif new.is_certain:
        yield from _edited_store_findings(old, new, store, revisions)
    else:
        raise _unknown_condition(old)


def _unknown_condition(resource: Resource) -> Unknown:
    """Return an Unknown that points at the condition which decides whether the resource is deployed."""
    return Unknown(key_in_file("count" if resource.address.format == TERRAFORM else "Condition", resource.origin))


def _would_lose_data(old: Resource, new: Resource | None, is_renamed: bool, revisions: Revisions) -> bool:
    """Return whether the change deletes or replaces a store, assuming that it is deployed."""
    store = store_at(old.address)
    if store is None:
        return False
    if new is None or is_renamed:
        return any(_deleted_store_findings(old, new, store, revisions))
    return any(_replaced_store_findings(old, new, store, revisions))


def _edited_store_findings(old: Resource, new: Resource, store: Store, revisions: Revisions) -> Iterator[FileFinding]:
    """Yield findings for edits that replace, relocate or shrink the store. Raise `Unknown` if an edit is unclear."""
    replaced = list(_replaced_store_findings(old, new, store, revisions))
    yield from replaced
    yield from _relocated_store_findings(old, new, store, revisions)
    yield from _shrunk_store_findings(old, new, store)
    if not replaced and (unknown := list(undecided_attributes(old, new, store, revisions))):
        raise Unknown(*unknown)


def _deleted_store_findings(
    old: Resource, new: Resource | None, store: Store, revisions: Revisions
) -> Iterator[FileFinding]:
    """Yield a finding if removing or renaming the resource deletes the store's data."""
    policy = policy_of(old, DELETION)
    if not loses_data(old, store, policy) or revisions.is_forgotten(old.address) or revisions.is_out_of_sight(old):
        return
    address = revisions.moved(old.address)

    # The renamed resource, or else another instance of the same `count` or `for_each` block.
    sibling = new or next(
        (resource for resource in revisions.after.resources if resource.address.block == address.block), None
    )
    event, remedy = _describe_deletion(old, new, address, revisions, block_remains=sibling is not None)
    yield CautionedFinding(
        snippet=_moved_block(address, new.address) if new else (),
        at=(sibling or old).origin,
        about=old.address if new is None else None,
        is_removed=sibling is None,
        severity=severity_of_loss(old, store, revisions),
        summary=store_summary(store, old.physical or old.label, "will be deleted"),
        message=f"The {store.noun} '{old.address}' {event}{consequences(old, store, policy, revisions.before)}"
        f"{describe_dependants(old.address, revisions)}",
        quoted=(new.address.scope, new.address.name) if new else (),
        remedy=remedy,
    )


def _moved_block(old: Address, new: Address) -> tuple[str, ...]:
    """Return the lines of the block that renames a resource in its root module, or () if none can."""
    if old.format != TERRAFORM or old.scope != new.scope:
        return ()
    return "moved {", f"  from = {old}", f"  to   = {new}", "}"


def _describe_deletion(
    old: Resource, new: Resource | None, address: Address, revisions: Revisions, *, block_remains: bool
) -> tuple[str, Remedy]:
    """Return what happens to the store, and how to keep its data.

    `new` is the renamed resource, if any. `address` is the old address after applying `moved` blocks.
    """
    is_terraform = old.address.format == TERRAFORM
    retain = "add a `removed` block with `destroy = false`" if is_terraform else "deploy `DeletionPolicy: Retain` first"
    keep_data = f"To keep the data, {retain}."
    if new is not None and new.address.scope != address.scope:
        event = (
            f"moves from {address.scope or '.'} to {new.address.scope or '.'}, "
            "so the next deploy from the old location deletes it"
        )
        return event, keep_data
    if new is not None:
        event = (
            f"{_describe_new_identity(old, new, address.type)}, so the next deploy deletes it and recreates it empty"
        )
        if is_terraform:
            # Addresses with a module are relative to the root.
            where = ", in the root module" if address.modules else ""
            return event, f"Add a `moved` block from `{address}` to `{new.address}`{where}."
        return event, "Restore the old logical ID."
    if block_remains:
        event = "is no longer generated by its resource block, so the next deploy deletes it"
        return event, either(
            "Restore its `for_each` key or `count` index", "Add a `moved` block that points to the new key"
        )
    if is_terraform and (target := _describe_possible_move(old, revisions)):
        event = f"is removed from its module, so the next deploy deletes it. It may have moved to {target}"
        return event, f"If it has moved, add a `moved` block from `{address}` to {target}."
    if address.scope not in revisions.after.scopes:
        event = (
            f"is removed along with everything else in {address.scope or 'its root module or stack'}, "
            "so it will be deleted or left unmanaged"
        )
        if is_terraform:  # no root is left for a `removed` block
            return (
                event,
                "To keep the data, import the resource into another root module and don't destroy the old one.",
            )
        return event, keep_data
    return "is removed from the configuration, so the next deploy deletes it", keep_data


def _describe_new_identity(old: Resource, new: Resource, moved_type: str) -> str:
    if str(new.address) != str(old.address):
        return f"is renamed to '{new.address}'"
    return "moves to another stack" if new.address.type == moved_type else f"changes type to {new.address.type}"


def _describe_possible_move(old: Resource, revisions: Revisions) -> str | None:
    """Return where the store may have moved, in words, or None.

    That is the most similar new store in another module, or else a new module that is not read.
    """
    address = revisions.moved(old.address)
    candidates = []
    for change in revisions.resources:
        new = change.after
        if change.before is not None or new is None or new.guess is not None:
            continue
        if new.type != old.type or new.address.scope != address.scope or new.address.modules == address.modules:
            continue
        # If both have a physical name, the names differ, because equal ones are already paired.
        if not (old.physical and new.physical):
            candidates.append(new)
    if candidates:
        most_similar = max(candidates, key=lambda new: _shared_word_count(old, new))
        return f"`{most_similar.address}`"
    return _describe_new_unread_modules(address, revisions)


def _describe_new_unread_modules(address: Address, revisions: Revisions) -> str | None:
    """Return a phrase that names up to three new, unread modules in the address's root module, or None."""
    # `hidden` lists the addresses that weren't read. One without a resource type is a whole module.
    unread = (hidden for hidden in revisions.after.hidden if hidden.modules and hidden not in revisions.before.hidden)
    modules = [f"`{hidden}`" for hidden in unread if hidden.scope == address.scope and not hidden.type]
    return f"an address in {' or '.join(modules[:3])}" if modules else None


def _shared_word_count(old: Resource, new: Resource) -> int:
    """Return how many words the addresses and bodies of the two resources have in common."""
    before, after = (re.findall(r"[a-z0-9]+", f"{side.address} {plain(side.body.part)}") for side in (old, new))
    return len(set(before).intersection(after))


def _replaced_store_findings(old: Resource, new: Resource, store: Store, revisions: Revisions) -> Iterator[FileFinding]:
    """Yield a finding if an edited attribute makes the deploy replace the store by an empty one."""
    policy = policy_of(new, REPLACEMENT)
    # A certificate that is created before the old one is deleted is only renewed.
    if not loses_data(old, store, policy) or (store.kind == "certificate" and new.creates_first):
        return
    if edits := list(replacing_edits(old, new, store, revisions)):
        name, before, after = edits[0]
        caveat = ". While `prevent_destroy` is set, the plan fails instead" if new.prevents_destroy else ""
        yield CautionedFinding(
            at=after.origin if after else new.origin,
            key="replaced",
            severity=severity_of_loss(old, store, revisions),
            summary=store_summary(store, old.physical or old.label, "will be recreated empty"),
            message=f"The next deploy deletes the {store.noun} '{new.address}' and recreates it empty, because "
            f"{edit_of(name, before.part, after.part)}{caveat}{consequences(old, store, policy, revisions.before)}"
            f"{describe_dependants(old.address, revisions)}",
            quoted=(name, *quoted_values(name, before.part, after.part)),
            is_fixed_by_revert=True,
            remedy=either(f"Revert `{name}`", f"Create a second {store.noun} and migrate the data"),
            related=tuple((part.origin, f"`{other}` also forces replacement") for other, _, part in edits[1:]),
        )


def _relocated_store_findings(
    old: Resource, new: Resource, store: Store, revisions: Revisions
) -> Iterator[FileFinding]:
    """Yield a finding if the store moves to another region or stack, where it starts empty."""
    # Its attributes are unchanged, but the deployment tool now looks for it elsewhere.
    for name, before, after in (("region", _aws_region(old), _aws_region(new)), ("stack", old.stack, new.stack)):
        if before and after and before != after and store.kind != "certificate":
            yield FileFinding(
                at=new.origin,
                key=name,
                severity=severity_of_loss(old, store, revisions),
                summary=store_summary(store, old.physical or old.label, "moves without its data"),
                message=f"The {store.noun} '{new.address}' moves from {name} '{before}' to '{after}', where it "
                f"starts empty{describe_dependants(old.address, revisions)}",
                quoted=(before, after),
                remedy=either(f"Keep the old {name}", f"Create a second {store.noun} and migrate the data"),
            )


def _aws_region(resource: Resource) -> str | None:
    """Return the region set on an AWS resource or its provider, or None for other clouds."""
    # Only in AWS does a resource without a region follow each change of its provider's region.
    if not resource.address.type.startswith("aws_"):
        return None
    region = resource.get("region")
    return region.text() if region else resource.region


def _shrunk_store_findings(old: Resource, new: Resource, store: Store) -> Iterator[FileFinding]:
    """Yield a finding for each size of the store that the change lowers."""
    # Storage that grows automatically ignores a smaller size.
    if new.get("max_allocated_storage"):
        return
    for name in store.sizes:
        values = attribute_values(old, new, name)
        if values is None:
            continue
        old_size, new_size = values
        if 0 < (new_size.number() or 0) < (old_size.number() or 0):
            before = old_size.part
            after = new_size.part
            yield FileFinding(
                at=after.origin,
                key="size",
                summary=store_summary(store, old.physical or old.label, "can't be shrunk"),
                message=f"{edit_of(name, before, after)}, but the {store.noun} '{new.address}' can't be shrunk. "
                "The next deploy will either fail or recreate it empty",
                quoted=(name, *quoted_values(name, before, after)),
                remedy=either(f"Keep `{name}` at {before.text()}", f"Migrate the data to a smaller {store.noun}"),
            )
