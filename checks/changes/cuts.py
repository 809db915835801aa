"""Finds cuts: edits and deletions that are only safe under a condition, as listed in knowledge/cuts.tsv."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct

from archlint.checks.changes import guarded
from archlint.checks.changes.value_pairs import changed_values, object_values, resource_values
from archlint.production.changes import (
    Revisions,
    base_backup_jobs,
    compared_inputs,
    compared_objects,
    compared_resources,
    server_changes,
)
from archlint.production.defaults import default_of
from archlint.production.identity import KUBERNETES, Address
from archlint.production.objects import Object
from archlint.production.parts import Part
from archlint.production.ratios import ratio
from archlint.production.resources import Resource
from archlint.production.safeguards import (
    NONE,
    NOT_KNOWN,
    SET,
    cut_of,
    has_fewer_items,
    level_of,
    level_of_text,
    path_of,
    type_of,
)
from archlint.production.schedulers import may_be_scheduler
from archlint.production.stores import store_at
from archlint.production.value_edits import ValueEdit
from archlint.production.workloads import SCALED
lazy from archlint.checks.changes.stranded_data import edited_sub_paths
lazy from archlint.production.store_versions import doubt_about

_LIFECYCLES = ("_lifecycle_configuration", "_management_policy")
_TARGETS = ("_service", "_autoscaling_group", "_attachment")
_FILTERS = ("prefix", "tag", "newer_versions", "noncurrent_time")


class Cut(Struct, frozen=True):
    """A changed value that matches a row of knowledge/cuts.tsv. `name` is that row's, or a doubt about a version."""

    name: str
    address: Address
    value: ValueEdit


def cut_values(revisions: Revisions) -> Iterator[Cut]:
    """Yield each changed value that matches a row of the table of cuts.

    The inputs of unread charts and modules are left out, because edits to them never count as checked anyway.
    """
    edits = [(address, value) for address, values in _changed_values_by_address(revisions) for value in values]
    values = [value for _, value in edits]
    yield from _schedulers_with_new_autoscaler(revisions)
    yield from _cuts_of_backup_jobs(revisions)
    yield from _cuts_of_servers(revisions)
    for address, value in edits:
        default = default_of(address.type, ".".join(value.keys))
        default_level = level_of_text(default.text) if default else NONE
        before = _level_or_default(value.before, default_level)
        after = _level_or_default(value.after, default_level)
        name = cut_of((type_of(address), *value.keys), before, after) or _cut_of_inline_block(address, value, revisions)
        if name == "second scheduler" and not may_be_scheduler(address, value.sections[0]):
            continue
        if name is not None and _meets_row_condition(name, value, values):
            yield Cut(name, address, value)


def _cut_of_inline_block(address: Address, value: ValueEdit, revisions: Revisions) -> str | None:
    """Return the cut that deleting a resource's inline block makes: that of the resource which is its other form.

    A `route` of an `aws_route_table` is an `aws_route`. Moving the block to such a resource cuts nothing.
    """
    is_block = any(part.is_mapping for part in (value.before, *value.before.each()))
    if address.format == KUBERNETES or not is_block or not has_fewer_items(*_levels(value)):
        return None
    block = path_of(value.keys[-1:])
    singular = re.sub("s$", "", re.sub("ies$", "y", block))
    owner = path_of([address.type])
    provider = owner.partition("_")[0]
    for resource_type in (f"{provider}_{singular}", f"{owner}_{singular.removeprefix('inline_')}"):
        if name := cut_of([resource_type], SET, NONE):
            added = (path_of([change.address.type]) for change in revisions.resources if change.before is None)
            has_moved = any(
                cut_of([other], SET, NONE) == name and other.endswith(singular.rpartition("_")[2]) for other in added
            )
            return None if has_moved else name
    return None


def _schedulers_with_new_autoscaler(revisions: Revisions) -> Iterator[Cut]:
    """Yield a cut for each possible scheduler that had one replica, and gets an autoscaler."""
    for old, new in revisions.kept_objects:
        if new.kind in SCALED and may_be_scheduler(new.address, new.part):
            before = guarded.least_replicas(old, revisions.before)
            after = guarded.least_replicas(new, revisions.after)
            # With an autoscaler, the minimum comes from another field, such as `minReplicas`.
            gains_autoscaler = before.name == "replicas" and after.name != "replicas"
            if gains_autoscaler and guarded.has_one_replica(old, revisions.before):
                replicas = ValueEdit(before, after, ("spec", "replicas"), parent=ValueEdit(old.part, new.part))
                yield Cut("second scheduler", new.address, replicas)


def _cuts_of_backup_jobs(revisions: Revisions) -> Iterator[Cut]:
    """Yield a cut for each backup CronJob that runs much less often."""
    for old, new in revisions.kept_objects:
        for value in object_values(old, new) if old.kind == "CronJob" else ():
            is_rarer = value.keys == ("spec", "schedule") and cut_of(("backup", *value.keys), *_levels(value))
            if is_rarer and any(job.thing.address == old.address for job in base_backup_jobs(revisions)):
                yield Cut("backups", new.address, value)


def _cuts_of_servers(revisions: Revisions) -> Iterator[Cut]:
    """Yield a cut for each new image, version or `subPath` of a store that isn't known to be safe."""
    for change in server_changes(revisions):
        old = change.old
        new = change.new
        if doubt := doubt_about(old.version, new.version):
            yield Cut(doubt, change.address, ValueEdit(old.written, new.written, new.keys))
        for _, before, after in edited_sub_paths(change):
            yield Cut("data path", change.address, ValueEdit(before, after, ("volumeMounts", "subPath")))


def _levels(value: ValueEdit) -> tuple[str, str]:
    """Return the old and new value in the normalised form that cuts.tsv matches. An absent value is `NONE`."""
    return _level_or_default(value.before, NONE), _level_or_default(value.after, NONE)


def _level_or_default(part: Part, default_level: str) -> str:
    """Return the level of the value, `default_level` if it is absent or empty, or `NOT_KNOWN`."""
    if part.value in (None, ""):
        return default_level
    return level_of(part) or NOT_KNOWN


def _changed_values_by_address(revisions: Revisions) -> Iterator[tuple[Address, Iterable[ValueEdit]]]:
    """Yield the address and changed values of each object, resource and set of service inputs that remains."""
    for old, new in compared_objects(revisions):
        if old.spec["replicas"].integer() != 0:
            yield new.address, object_values(old, new)
    for old_resource, new_resource in compared_resources(revisions):
        yield new_resource.address, resource_values(old_resource, new_resource)
    for change in revisions.resources:
        if change.before is None and change.after is not None:
            yield change.address, _added_values(change.after, revisions)
    for old_inputs, new_inputs in compared_inputs(revisions):
        if new_inputs.is_of_service:
            yield new_inputs.address, changed_values(old_inputs.values, new_inputs.values)


def _added_values(new: Resource, revisions: Revisions) -> list[ValueEdit]:
    """Return the values of a new resource if it sets the lifecycle of an existing store."""
    body = new.body.part
    if new.type.endswith(_LIFECYCLES) and _is_for_existing_store(new, revisions):
        return list(changed_values(body.with_value(None), body))
    return []


def _is_for_existing_store(setting: Resource, revisions: Revisions) -> bool:
    """Return whether the resource refers to a store that exists both before and after the change."""
    target_ids = setting.body.targets()
    remaining = (change.after for change in revisions.resources if change.before and change.after)
    return any(resource.id in target_ids and store_at(resource.address) for resource in remaining)


def _meets_row_condition(name: str, value: ValueEdit, all_values: Sequence[ValueEdit]) -> bool:
    """Return whether the edit meets the extra condition for the row `name` of cuts.tsv. Most rows have none."""
    match name:
        case "maximum":
            return _equals_minimum(value)
        case "heap":
            return _exceeds_memory(value)
        case "liveness":
            return value.nearest("readinessProbe", "httpGet", "path").text() == value.after.text()
        case "mount":
            return value.section["name"].text() in _persistent_volume_names(value)
        case "unmounted":
            return bool((_item_names(value.before) - _item_names(value.after)) & _persistent_volume_names(value))
        case "node name":
            return "rabbitmq" in (value.keys[-1] + str(value.section["image"].text())).lower()
        case "disk place":
            return _has_disks(value)
        case "expiry":
            return not _is_filtered(value)
        case "port":
            return not any(_follows_port(other, value) for other in all_values)
    return True


def _equals_minimum(value: ValueEdit) -> bool:
    """Return whether a maximum was lowered so that it now equals the minimum next to it."""
    # Leave the first letter alone to keep its case: `maxReplicas` becomes `minReplicas`, and `MaxSize` `MinSize`.
    minimum_key = value.keys[-1].replace("aximum", "inimum").replace("ax", "in")
    minimum = value.section[minimum_key].integer()
    return minimum is not None and minimum == value.after.integer() and minimum < (value.before.integer() or 0)


def _exceeds_memory(value: ValueEdit) -> bool:
    """Return whether the size now reaches the container's memory limit, and did not before."""
    limit = level_of(value.nearest("resources", "limits", "memory") or value.nearest("mem_limit")) or ""
    old_share = ratio("size", limit, level_of(value.before) or "") or 0
    new_share = ratio("size", limit, level_of(value.after) or "") or 0
    return old_share < 1 <= new_share


def _item_names(items: Part) -> set[str | None]:
    return {item["name"].text() for item in items.each()}


def _persistent_volume_names(value: ValueEdit) -> set[str | None]:
    """Return the names of the persistent volumes of the pod that contains the value."""
    claims = [volume["name"] for volume in value.nearest("volumes").each() if volume["persistentVolumeClaim"]]
    claims += [template["metadata"]["name"] for template in value.nearest("volumeClaimTemplates").each()]
    return {claim.text() for claim in claims}


def _has_disks(value: ValueEdit) -> bool:
    """Return whether the pod that contains the value has persistent volume claims or `hostPath` volumes."""
    return bool(_persistent_volume_names(value)) or any(
        volume["hostPath"] for volume in value.nearest("volumes").each()
    )


def _is_filtered(value: ValueEdit) -> bool:
    """Return whether the expiry rule applies only to a prefix, a tag or older versions."""
    # Such a filter shows that the author has chosen what may expire.
    # `sections` starts with the root, so the section under each key is one position later.
    for key, section in zip(value.keys, value.sections[1:], strict=False):
        if "rule" not in key.lower():
            continue
        # Comparing a rule with an absent value lists all of its settings.
        for setting in changed_values(section.with_value(None), section):
            if setting.after.value and any(word in path_of(setting.keys) for word in _FILTERS):
                return True
    return False


def _follows_port(other: ValueEdit, port: ValueEdit) -> bool:
    """Return whether `other` changes to the same new port, which suggests that both ends were updated."""
    if other is port:
        return False
    numbers = re.findall(r"\d+", other.after.text() or "")
    # `to_port` is the end of a firewall rule's port range, not the other end of the connection.
    return port.after.text() in numbers and other.keys[-1] not in ("to_port", "ToPort")


def _cut_name_if_deleted(thing: Object | Resource) -> str | None:
    """Return the name of the cut that deleting this object or resource would be, or None."""
    store = store_at(thing.address)
    if isinstance(thing, Resource) and store is not None and any(map(thing.get, store.copy_of)):
        return "redundancy"  # it sets an attribute that makes it a replica of another store
    # cuts.tsv lists a deletion as its type changing from "set" to "none".
    return cut_of([type_of(thing.address)], SET, NONE)


def _cut_by_lost_workload(workload: Resource, revisions: Revisions) -> str | None:
    """Return the name of the cut made by deleting a service or function, or None if it's cleanly retired."""
    target_ids = workload.body.targets()
    for change in revisions.resources:
        if not change.before or change.before.id not in target_ids:
            continue
        target = change.after
        if target and target.type.endswith("_target_group") and _is_left_empty(target, revisions):
            return "no targets"
    return "switched off" if revisions.is_switched_off(workload.address) else None


def _is_left_empty(group: Resource, revisions: Revisions) -> bool:
    """Return whether a listener still forwards to a target group that no longer has any targets."""
    users = guarded.attached_to(group, revisions.after)
    is_routed = any("listener" in user.type for user in users)
    return is_routed and not any(user.type.endswith(_TARGETS) for user in users)


def cut_by_deletion(thing: Object | Resource, revisions: Revisions) -> str | None:
    """Return the name of the cut that this deletion makes, or None.

    It isn't a cut if the thing may remain deployed, is replaced, or is deleted together with what it served.
    """
    name = _cut_name_if_deleted(thing)
    if name is None or guarded.may_remain(thing, revisions) or guarded.is_replaced(thing, revisions):
        return None
    if isinstance(thing, Resource) and name == "switched off":  # the resource is a service or function
        return _cut_by_lost_workload(thing, revisions)
    if isinstance(thing, Resource):
        remaining = guarded.remaining_resources(thing, revisions)
        if remaining is None:  # something that it referred to is deleted too
            return None
        # Standalone DNS records and permissions are routinely deleted as people and outside services leave.
        if not remaining and name in ("network", "access"):
            return None
        return name
    loses_workload = _is_deleted_with_a_workload(thing, revisions)
    return None if loses_workload else name


def _is_deleted_with_a_workload(thing: Object, revisions: Revisions) -> bool:
    """Return whether the change also deletes a workload in the object's namespace."""
    other_deleted = (deleted for deleted in revisions.deleted if isinstance(deleted, Object) and deleted is not thing)
    return any(
        revisions.before.workload_at(deleted.address)
        for deleted in other_deleted
        if deleted.namespace == thing.namespace
    )
