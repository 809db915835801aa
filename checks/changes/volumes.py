"""Data in claims and volumes that a change deletes, or leaves behind."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.changes.differences import bytes_of, differs, edit_of, is_undecided, quoted_values
from archlint.checks.changes.losses import describe_dependants, store_summary
from archlint.checks.changes.value_pairs import changed_values
from archlint.plugin import Trait, Unknown, either
from archlint.production.certainty import is_certain
from archlint.production.changes import Revisions
from archlint.production.findings import FileFinding, key_in_file
from archlint.production.identity import PROJECT_NAME, Address
from archlint.production.inputs import HELM
from archlint.production.naming import name_list, name_object
from archlint.production.objects import Object
from archlint.production.parts import gaps_of
from archlint.production.resources import Resource
from archlint.production.stores import store_at
lazy from archlint.checks.changes.pruning import has_keep_annotation, is_deleted

_CLAIM = "PersistentVolumeClaim"


def object_findings(old: Object, new: Object | None, is_renamed: bool, revisions: Revisions) -> Iterator[FileFinding]:
    """Yield a finding if the change deletes, empties or shrinks the storage of a Kubernetes object."""
    if new is not None and not is_renamed:
        yield from _shrunk_volume_findings(old, new)
        yield from _swapped_claim_findings(old, new, revisions)
    elif old.kind == "Namespace" and new is None:
        yield from _namespace_findings(old, revisions)
    elif _has_claim_templates(old):
        yield from _stateful_set_findings(old, new, revisions)
    elif (store := store_at(old.address)) and not _is_on_manual_volume(old):
        is_kept = has_keep_annotation(old) if new else not _is_deleted(old, revisions)
        if is_kept:
            return
        event = "is removed from the configuration, so the next deploy deletes it"
        if new:
            event = (
                f"moves from namespace '{old.namespace}' to '{new.namespace}', where it starts empty. "
                "The next deploy deletes the old one"
            )
        is_deleted_claim = new is None and old.kind == _CLAIM
        yield FileFinding(
            at=new.part["metadata"]["namespace"].origin if new else old.origin,
            is_removed=new is None,
            traits=(Trait.LOST_VOLUME,) if is_deleted_claim else (),
            summary=store_summary(store, old.name, "will be deleted"),
            message=f"The {store.noun} '{old.name}' {event}. Its data is lost unless the volume is retained"
            f"{describe_dependants(_mounting_workload(old, revisions), revisions)}",
            quoted=(old.namespace, new.namespace) if new else (),
            remedy=either("Keep the original name and namespace", "Migrate the data first"),
        )


def _namespace_findings(namespace: Object, revisions: Revisions) -> Iterator[FileFinding]:
    """Yield a finding if a removed Namespace is pruned, and takes data along."""
    holders = _data_holders_in(namespace, revisions)
    if holders and _is_deleted(namespace, revisions):
        yield FileFinding(
            at=namespace.origin,
            is_removed=True,
            summary=f"namespace '{namespace.name}' will be deleted with its data",
            message=f"{name_object(namespace)} is no longer applied, so the next deploy deletes it and everything in "
            f"it. The data of {name_list([holder.name for holder in holders])} is lost unless the volumes are retained",
            remedy=either("Keep the Namespace", "Migrate the data first"),
        )


def _data_holders_in(namespace: Object, revisions: Revisions) -> list[Object]:
    """Return the base's objects that hold data in a Namespace, except those whose loss has its own finding."""
    holders = []
    for change in revisions.objects:
        old = change.before
        if old is None or old.namespace != namespace.name or old.target.is_apart_from(namespace.target):
            continue
        if not _holds_data(old, revisions):
            continue
        stays = change.after is not None and not change.is_renamed
        if stays or not any(object_findings(old, change.after, change.is_renamed, revisions)):
            holders.append(old)
    return holders


def _holds_data(item: Object, revisions: Revisions) -> bool:
    """Return whether an object of the base is a store, makes claims, or mounts a claim that no file declares."""
    if _has_claim_templates(item) or store_at(item.address):
        return not _is_on_manual_volume(item)
    workload = revisions.before.workload_at(item.address)
    volumes = workload.pod["volumes"].each() if workload else ()
    claims = filter(None, (volume["persistentVolumeClaim"]["claimName"].text() for volume in volumes))
    return any(revisions.before.objects.find(_CLAIM, item.namespace, claim) is None for claim in claims)


def _is_on_manual_volume(item: Object) -> bool:
    """Return whether the object is a claim on a manually made volume, which outlives it."""
    return bool(item.spec["volumeName"])


def _has_claim_templates(item: Object) -> bool:
    return item.kind == "StatefulSet" and item.spec["volumeClaimTemplates"][0].is_mapping


def _deletes_claims(stateful_set: Object) -> bool:
    return stateful_set.spec["persistentVolumeClaimRetentionPolicy"]["whenDeleted"].text() == "Delete"


def may_lose_data(old: Object, revisions: Revisions) -> bool:
    """Return whether a removed object holds data, and it isn't known whether the deploy deletes it."""
    if old.kind == "Namespace":
        return _namespace_may_lose_data(old, revisions)
    holds_data = _deletes_claims(old) if _has_claim_templates(old) else store_at(old.address) is not None
    return holds_data and not _is_on_manual_volume(old) and _is_deleted(old, revisions) is None


def _namespace_may_lose_data(namespace: Object, revisions: Revisions) -> bool:
    """Return whether a removed Namespace has data and may be pruned, or may be pruned with a chart that isn't read."""
    is_deleted = _is_deleted(namespace, revisions)
    if _data_holders_in(namespace, revisions):
        return is_deleted is None
    releases = (inputs for inputs in revisions.after.inputs if inputs.address.format == HELM)
    has_unread_chart = any(inputs.address.scope == namespace.name and not inputs.is_rendered for inputs in releases)
    return has_unread_chart and is_deleted is not False


def _is_deleted(old: Object, revisions: Revisions) -> bool | None:
    """Return whether the deploy deletes a removed object, or None if it isn't known whether it prunes."""
    # It may still be deployed from a file that isn't read.
    return not revisions.is_out_of_sight(old) and is_deleted(old, revisions)


def _stateful_set_findings(old: Object, new: Object | None, revisions: Revisions) -> Iterator[FileFinding]:
    """Yield a finding if a StatefulSet is renamed and starts with empty claims, or is removed with its claims."""
    # Its claims are named after it, and outlive it unless its retention policy deletes them.
    deletes_claims = _deletes_claims(old)
    impact_note = describe_dependants(old.address, revisions)
    if new is not None and new.kind == old.kind:
        event = f"is renamed to '{new.name}'" if new.name != old.name else f"moves to namespace '{new.namespace}'"
        yield FileFinding(
            at=new.origin,
            summary=f"'{new.name}' will start with empty volumes",
            message=f"{name_object(old)} {event}, so its pods get new, empty volume claims. The old claims "
            f"{'are deleted' if deletes_claims else 'are left behind'}{impact_note}",
            quoted=(old.name, new.name) if new.name != old.name else (old.namespace, new.namespace),
            remedy=either("Keep the original name and namespace", "Migrate the data first"),
        )
    elif deletes_claims and _is_deleted(old, revisions):
        yield FileFinding(
            at=old.origin,
            is_removed=True,
            summary=f"volume claims of '{old.name}' will be deleted",
            message=f"This change removes {name_object(old)}, which sets `whenDeleted: Delete`, "
            f"so its volume claims are deleted too{impact_note}",
            remedy=either("Migrate the data first", "Deploy `whenDeleted: Retain` before this change"),
        )


def _shrunk_volume_findings(old: Object, new: Object) -> Iterator[FileFinding]:
    store = store_at(new.address)
    if store is None:
        return
    sizes = [value for value in changed_values(old.spec, new.spec) if ".".join(value.keys) in store.sizes]
    for value in sizes:
        before = value.before
        after = value.after
        if 0 < (bytes_of(after) or 0) < (bytes_of(before) or 0):
            effect = "The deploy will fail" if store.kind == "claim" else "Its operator will reject the change"
            yield FileFinding(
                at=after.origin,
                key="size",
                summary=store_summary(store, new.name, "can't be shrunk"),
                message=f"{edit_of(value.keys[-1], before, after)}, but the {store.noun} '{new.name}' can't be shrunk. "
                f"{effect}",
                quoted=quoted_values(value.keys[-1], before, after),
                remedy=either(f"Keep the size at {before.text()}", f"Migrate the data to a new {store.noun}"),
            )
    if unknown := [value for value in sizes if is_undecided(value.before, value.after)]:
        raise Unknown(*(key_in_file(value.keys[-1], value.before.origin) for value in unknown))


def _swapped_claim_findings(old: Object, new: Object, revisions: Revisions) -> Iterator[FileFinding]:
    """Yield a finding if a datastore or broker switches to a new, empty claim. A deleted claim has its own finding."""
    for edit in changed_values(old.spec, new.spec):
        if edit.keys[-2:] != ("persistentVolumeClaim", "claimName"):
            continue
        before = edit.before.text() or ""
        after = edit.after.text() or ""
        claim = revisions.after.objects.find(_CLAIM, new.namespace, after)
        if not before or claim is None or claim.spec.first("dataSource", "dataSourceRef", "volumeName", "selector"):
            continue
        is_new = not revisions.reads_less and revisions.before.objects.find(_CLAIM, old.namespace, after) is None
        is_deleted = any(thing.address.type == _CLAIM and thing.address.name == before for thing in revisions.deleted)
        stores = (mount.user for mount in revisions.before.links.mounts) if revisions.before.links else ()
        if is_new and not is_deleted and old.address in stores:
            yield FileFinding(
                at=edit.after.origin,
                key=before,
                summary=f"'{new.name}' will start with an empty volume",
                message=f"{name_object(new)} switches from the volume claim '{before}' to the new, empty '{after}'. "
                f"The data stays in the old volume{describe_dependants(old.address, revisions)}",
                quoted=(before, after),
                remedy=either("Keep the old claim", "Create the new claim and copy the data in an earlier change"),
            )


def _mounting_workload(item: Object, revisions: Revisions) -> Address:
    """Return the address of the workload that still mounts the claim, or else the claim's address."""
    for workload in revisions.after.workloads:
        claims = (volume["persistentVolumeClaim"]["claimName"] for volume in workload.pod["volumes"].each())
        if workload.namespace == item.namespace and any(
            is_certain(claim_name) and claim_name.text() == item.name for claim_name in claims
        ):
            return workload.address
    return item.address


def compose_findings(old: Resource, new: Resource, revisions: Revisions) -> Iterator[FileFinding]:
    """Yield a finding if a Compose service gets another volume or folder for its data, and so starts empty."""
    # Docker doesn't delete a volume that the file no longer mentions.
    if not old.get("name") or not differs(old.get("name").part, new.get("name", "folder").part):
        return
    key = "source" if old.get("source") and new.get("source") else "name"
    before = old.get(key).part
    after = new.get(key).part
    if differs(before, after):  # an equal `source` in a Compose file that has moved may be deployed as before
        is_same_kind = bool(old.get("source")) == bool(new.get("source"))
        edit = f"the volume's {edit_of(key, before, after)}" if is_same_kind else "another type of mount replaces it"
        service = _service_of(old)
        yield FileFinding(
            at=new.origin,
            summary=f"'{new.label}' will start with an empty volume",
            message=f"'{new.label}' gets a new, empty volume at `{new.address.key}`, because {edit}. "
            f"The data stays in the old volume{describe_dependants(service, revisions)}",
            quoted=quoted_values(key, before, after) if is_same_kind else (),
            remedy=either(f"Restore the volume's old `{key}`", "Migrate the data first"),
        )


def unproven_mount_edit(old: Resource, new: Resource | None, revisions: Revisions) -> str | None:
    """Return what happens to a writable Compose mount whose service may lose its content, unless CHG001 reports it."""
    if old.address.type != "volume" or old.get("read_only"):
        return None
    if new is None:
        service = revisions.new_address(_service_of(old))
        remains = any(resource.address == service for resource in revisions.after.resources)
        return "is removed" if remains and not revisions.is_out_of_sight(old) else None
    if new.address.key != old.address.key:
        return f"moves from {old.address.key} to {new.address.key}"
    before = old.get("name", "folder").part
    after = new.get("name", "folder").part
    spells_out_project = gaps_of(before.value, after.value) == (PROJECT_NAME,)
    if differs(before, after) or (is_undecided(before, after) and not spells_out_project):
        return None if any(compose_findings(old, new, revisions)) else "gets another source"
    return "becomes read-only" if new.get("read_only") else None


def _service_of(mount: Resource) -> Address:
    return Address(mount.address.format, mount.address.scope, "service", mount.label)
