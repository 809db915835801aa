"""Decides which of the references that a change leaves dangling are certainly broken."""

from __future__ import annotations

import posixpath

from msgspec import Struct, field

from archlint.production.changes import Revisions
from archlint.production.identity import KUBERNETES
from archlint.production.model import NameSet, Reference
from archlint.production.objects import Object
from archlint.production.references import (
    broken_references,
    new_dangling_references,
    references_of,
    replaced_references,
)


class DanglingReferences(Struct, frozen=True):
    """References whose target the change removes, other ones that can't work, and those that need a review."""

    removed: list[Reference] = field(default_factory=list)
    undefined: list[Reference] = field(default_factory=list)
    undecided: list[Reference] = field(default_factory=list)


def dangling_references(revisions: Revisions) -> DanglingReferences:
    dangling = DanglingReferences()
    broken = list(broken_references(revisions))
    for use in broken:
        if _may_be_unread(use, revisions) or _may_be_managed_elsewhere(use, revisions):
            dangling.undecided.append(use)
        elif not _may_still_exist(use, revisions):
            dangling.removed.append(use)
    for use in new_dangling_references(revisions):
        # CHG009 follows the address of a host.
        if use.kind == "host" or use in broken or _may_still_exist(use, revisions):
            continue
        replaced = replaced_references(use, revisions)
        if _is_certainly_undefined(use, replaced, revisions):
            dangling.undefined.append(use)
        elif replaced or use.names is not NameSet.OPEN:
            dangling.undecided.append(use)
    return dangling


def target_kind_and_name(use: Reference) -> tuple[str, str]:
    """Return the Kubernetes object that a reference needs."""
    if use.holder is not None:
        return use.holder.type, use.holder.name
    return ("Service", use.name.partition(".")[0]) if use.kind == "host" else (use.kind, use.name)


def _is_certainly_undefined(use: Reference, replaced: list[Reference], revisions: Revisions) -> bool:
    """Return whether nothing can define the name of a new dangling reference."""
    if _may_be_unread(use, revisions):
        return False
    if use.names is NameSet.CLOSED:
        return not _may_be_partly_read(use, revisions)
    in_same_place = [old for old in replaced if old.place == use.place]
    if use.kind == "Service":
        return any(_is_misdirected_route(old, use, revisions) for old in in_same_place)
    # A route that had a declared port of this Service shouldn't start to rely on a leniency of its controller.
    return use.kind == "port" and any(old.holder == use.holder for old in replaced)


def _is_misdirected_route(old: Reference, new: Reference, revisions: Revisions) -> bool:
    """Return whether a route that led to a Service of these files now names one that nothing else provides."""
    objects = revisions.after.objects
    if revisions.after.unread or new.scope != old.scope:
        return False
    # An operator names its Services after the custom resource.
    if any("." in item.kind and item.address != new.user and item.name in new.name for item in objects):
        return False
    # Whatever already used the name shows that it exists elsewhere.
    wanted = (new.scope, target_kind_and_name(new))
    if any((use.scope, target_kind_and_name(use)) == wanted for use in references_of(revisions.before)):
        return False
    # If the old Service goes without a successor, its replacement may be defined outside these files.
    return objects.find("Service", old.scope, old.name) is not None or _adds_object_like(new, revisions)


def _may_be_managed_elsewhere(use: Reference, revisions: Revisions) -> bool:
    """Return whether a reference that the change breaks may be harmless, for a reason that the files don't show."""
    if use.kind == "ServiceAccount":  # tools that grant cloud roles often take over the account
        return not _adds_object_like(use, revisions)
    return use.names is NameSet.UNCERTAIN and use.user.format != KUBERNETES


def _adds_object_like(use: Reference, revisions: Revisions) -> bool:
    return any((item.kind, item.namespace) == (use.kind, use.scope) for item in _added_objects(revisions))


def _added_objects(revisions: Revisions) -> list[Object]:
    return [change.after for change in revisions.objects if change.after and not change.before]


def _may_be_unread(use: Reference, revisions: Revisions) -> bool:
    """Return whether the target may be in a file that is no longer read."""
    is_across_objects = use.holder is None or (use.user.format == KUBERNETES and use.kind == "key")
    return is_across_objects and revisions.reads_less


def _may_be_partly_read(use: Reference, revisions: Revisions) -> bool:
    """Return whether something that archlint doesn't see may add names to the holder of a reference."""
    holder = use.holder
    if holder is None or holder == use.user:
        return False
    # One missing name would stop a whole project or template, so a deploy tool may declare them. A Secret may be
    # completed outside the repository. The base shows that either happens if it lacked such a name too.
    if holder.type in ("", "Secret"):
        old_uses = (old for old in references_of(revisions.before) if not old.is_found and old.kind == use.kind)
        if any(old.holder and revisions.new_address(old.holder) == holder for old in old_uses):
            return True
    item = revisions.after.objects.find(holder.type, holder.scope, holder.name)
    return item is not None and _may_have_unread_patch(item, revisions)


def _may_have_unread_patch(item: Object, revisions: Revisions) -> bool:
    """Return whether an object is built by a kustomization that has an unread component or plugin."""
    folders = {*item.target.roots, posixpath.dirname(item.file.name) or "."}
    unread = map(posixpath.split, revisions.after.unread)
    return any(name.lower().startswith("kustomization") and (folder or ".") in folders for folder, name in unread)


def _may_still_exist(use: Reference, revisions: Revisions) -> bool:
    """Return whether the Kubernetes object that the reference names may still exist."""
    if use.user.format != KUBERNETES or use.holder is not None:
        return False
    kind, name = target_kind_and_name(use)
    user = revisions.after.objects.find(use.user.type, use.user.scope, use.user.name)
    user_sets_namespace = user is not None and user.states_namespace
    # Its file may no longer be read.
    if any(item.name == name and revisions.is_out_of_sight(item) for item in revisions.before.objects.of(kind)):
        return True
    # An operator may create it for a new custom resource of the same name.
    added = (item for item in _added_objects(revisions) if item.address != use.user)
    custom_resources = (item for item in added if "." in item.kind and item.namespace == use.scope)
    if any(f"{name}-".startswith(f"{item.name}-") for item in custom_resources):
        return True
    # Its namespace may only seem to differ, because one of the two objects doesn't set one.
    namesakes = (item for item in revisions.after.objects.of(kind) if item.name == name)
    elsewhere = (item for item in namesakes if item.namespace != use.scope)
    # A host name such as `db.shop` includes its namespace.
    is_use_namespace_known = user_sets_namespace or "." in use.name or bool(use.namespace)
    return any(not item.states_namespace or not is_use_namespace_known for item in elsewhere)
