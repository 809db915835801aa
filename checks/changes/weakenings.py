"""Finds the values of objects, resources and inputs by which a change weakens a safeguard."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.checks.changes import guarded
from archlint.checks.changes.leftovers import is_retired_dead_letter_queue
from archlint.checks.changes.value_pairs import changed_values, object_values, resource_values
from archlint.production.certainty import GUESS, Guess
from archlint.production.changes import Revisions, compared_inputs, compared_objects, compared_resources
from archlint.production.defaults import default_of, setting_defaults
from archlint.production.identity import Address
from archlint.production.inputs import Inputs
from archlint.production.objects import Object
from archlint.production.parts import Part
from archlint.production.resources import Resource
from archlint.production.safeguards import (
    NONE,
    UNSET,
    given_safeguard,
    level_of,
    level_of_text,
    path_of,
    type_of,
    weakened_safeguard,
)
from archlint.production.stores import store_at
from archlint.production.value_edits import ValueEdit
from archlint.production.values import Value
from archlint.production.workloads import SCALED

_REPLICAS = ("spec", "replicas")
_SAFEGUARDS_OF_SEVERAL_REPLICAS = ("budget", "spread", "rollout")
"""These do not protect a single replica. Its budget only blocks the drain of a node, so removing it is a fix."""
_HIDDEN_BY_RENDERING = ("backups", "persistence")
"""A chart turns these into jobs and volumes, whose keys do not show what they are for."""


class Weakening(Struct, frozen=True):
    """A changed value that weakens a safeguard.

    `is_certain` means that the old and new values are both known. `is_by_name` means that the weakening is inferred
    from the key alone, because the chart or module that reads it is unknown.
    """

    safeguard: str
    address: Address
    value: ValueEdit
    is_certain: bool
    is_by_name: bool = False


def weakenings(revisions: Revisions) -> Iterator[Weakening]:
    """Yield every weakening that the change makes, in objects, resources and inputs."""
    # Objects and resources come first, because they name a component.
    objects = sorted(compared_objects(revisions), key=lambda pair: pair[1].kind not in SCALED)
    for old, new in objects:
        yield from _object_weakenings(old, new, revisions)
    for old_resource, new_resource in compared_resources(revisions):
        yield from _resource_weakenings(old_resource, new_resource, revisions)
    for old_inputs, new_inputs in compared_inputs(revisions):
        yield from _input_weakenings(old_inputs, new_inputs, revisions)


def _object_weakenings(old: Object, new: Object, revisions: Revisions) -> Iterator[Weakening]:
    """Yield the safeguards that an edit of a Kubernetes object weakens, unless the object is scaled to 0."""
    if new.spec["replicas"].integer() == 0:
        return
    values = object_values(old, new)
    if new.kind in SCALED:
        # Compare the effective minimum, which may be an autoscaler's, instead of `spec.replicas`.
        other_values = [value for value in values if value.keys != _REPLICAS]
        values = [*_changed_replica_count(old, new, revisions), *other_values]
    # If the object's chart wasn't read, its defaults are unknown, and only key names suggest a weakening.
    is_unread = Guess.UNREAD in (old.part[GUESS].text(), new.part[GUESS].text())
    yield from _all_unavailable_weakenings(new, values, revisions)
    for weakening in _weakenings_among(new.address, values, knows_defaults=not is_unread):
        if weakening.safeguard in _SAFEGUARDS_OF_SEVERAL_REPLICAS and _guards_one_replica(new, revisions):
            continue
        yield replace(weakening, is_by_name=is_unread)


def _all_unavailable_weakenings(item: Object, values: Iterable[ValueEdit], revisions: Revisions) -> Iterator[Weakening]:
    """Yield a weakening if `maxUnavailable` now reaches the number of replicas, which is as weak as 100%."""
    for value in values:
        # Find which safeguard this key would weaken at 100%, if any.
        safeguard = weakened_safeguard((type_of(item.address), *value.keys), before="1", after="100%")
        if safeguard is None:
            continue
        workloads = guarded.guarded_objects(item, revisions.after) or [item]
        counts = [guarded.least_replicas(workload, revisions.after) for workload in workloads]
        # An unknown replica count is treated as infinite, so it's never reached.
        replicas = sum((count or value.nearest("replicas")).integer() or math.inf for count in counts)
        old_max_unavailable = value.before.integer() or 1
        new_max_unavailable = value.after.integer() or 0
        if old_max_unavailable < replicas <= new_max_unavailable:
            yield Weakening(safeguard, item.address, value, is_certain=True)


def _changed_replica_count(old: Object, new: Object, revisions: Revisions) -> Iterator[ValueEdit]:
    """Yield a workload's old and new minimum replica count if they differ, taking autoscalers into account."""
    before = guarded.least_replicas(old, revisions.before)
    after = guarded.least_replicas(new, revisions.after)
    # If fewer files are read after the change, an autoscaler may be in one of the unread files.
    had_autoscaler = before.name != "replicas"
    has_autoscaler = after.name != "replicas"
    may_hide_autoscaler = revisions.reads_less and not has_autoscaler and (had_autoscaler or not after)
    if before.value != after.value and not may_hide_autoscaler:
        yield ValueEdit(before, after, _REPLICAS, parent=ValueEdit(old.spec, new.spec))


def _guards_one_replica(item: Object, revisions: Revisions) -> bool:
    """Return whether every workload that the object protects, or else the object itself, has at most one replica."""
    workloads = guarded.guarded_objects(item, revisions.after) or [item]
    return all(guarded.has_one_replica(workload, revisions.after) for workload in workloads)


def _resource_weakenings(old: Resource, new: Resource, revisions: Revisions) -> Iterator[Weakening]:
    """Yield the safeguards that an edit of an infrastructure resource weakens."""
    values = (value for value in resource_values(old, new) if _is_checked_here(value, new))
    # If the resource's module wasn't fully read, an absent value may not mean the provider's default.
    is_unread = any(resource.guess in (Guess.UNREAD, Guess.STAND_IN) for resource in (old, new))
    for weakening in _weakenings_among(new.address, values, knows_defaults=new.is_complete and not is_unread):
        if _is_overruled(weakening, new, revisions) or _names_retired_dead_letter_queue(weakening, old, revisions):
            continue
        yield replace(weakening, is_by_name=new.guess is Guess.UNREAD)


def _is_checked_here(value: ValueEdit, resource: Resource) -> bool:
    """Return whether the value is in scope for this check."""
    path = path_of(value.keys)
    store = store_at(resource.address)
    # CHG006 checks the protection of stores.
    if store is not None and path in store.safeguards:
        return False
    # The capacity of a table or a function is not a number of copies.
    return resource.get("service_namespace").text() not in ("dynamodb", "cassandra", "lambda")


def _is_overruled(weakening: Weakening, resource: Resource, revisions: Revisions) -> bool:
    """Return whether an autoscaler, or a resource such as `aws_s3_bucket_versioning`, provides the safeguard."""
    attached = guarded.attached_to(resource, revisions.after)
    if weakening.safeguard == "copies":
        return any(other.type == "aws_appautoscaling_target" for other in attached)
    if weakening.value.after:  # only a removed value can have moved to a separate resource
        return False
    settings = (other for other in attached if other.type.startswith(f"{resource.type}_"))
    return any(provides_safeguard(other.body.part, weakening.safeguard) for other in settings)


def _names_retired_dead_letter_queue(weakening: Weakening, old: Resource, revisions: Revisions) -> bool:
    """Return whether the old value refers to a dead-letter queue whose sources are all deleted or renamed."""
    target_ids = Value(weakening.value.before, old.body.known).targets()
    return any(
        is_retired_dead_letter_queue(queue, revisions) for queue in revisions.before.resources if queue.id in target_ids
    )


def provides_safeguard(tree: Part, safeguard: str) -> bool:
    """Return whether any value in the tree provides the safeguard."""
    # Comparing the tree with an absent value makes all of its values count as added.
    return safeguard in _added_safeguards(changed_values(tree.with_value(None), tree))


def _added_safeguards(values: Iterable[ValueEdit]) -> set[str | None]:
    """Return the safeguards provided by values that were absent or "none" before. Other new values add None."""
    added = (value for value in values if not value.before or level_of(value.before) == NONE)
    return {given_safeguard(value.keys, level_of(value.after) or "") for value in added}


def _input_weakenings(old: Inputs, new: Inputs, revisions: Revisions) -> Iterator[Weakening]:
    """Yield the weakenings in a service's settings, a chart's values or a module's inputs."""
    if new.is_of_service:
        yield from _weakenings_among(new.address, changed_values(old.values, new.values), knows_defaults=True)
        return
    # Helm merges mappings with the chart's defaults, so an empty mapping doesn't remove them.
    values = (value for value in changed_values(old.values, new.values) if not value.after.is_mapping)
    for weakening in _weakenings_among(new.address, values, knows_defaults=False):
        if not new.is_rendered:
            yield replace(weakening, is_by_name=True)
        elif weakening.is_certain and weakening.safeguard in _HIDDEN_BY_RENDERING and _changes_objects(revisions):
            # A rendered chart is checked through its objects, except for the safeguards that those don't show.
            yield weakening


def _changes_objects(revisions: Revisions) -> bool:
    """Return whether the change deletes or edits any Kubernetes object."""
    has_deletion = any(change.after is None for change in revisions.objects)
    return has_deletion or any(object_values(old, new) for old, new in revisions.kept_objects)


def _weakenings_among(address: Address, changed: Iterable[ValueEdit], *, knows_defaults: bool) -> Iterator[Weakening]:
    """Yield a weakening for each changed value that lowers a safeguard.

    With `knows_defaults`, an absent value counts as its platform's default. Otherwise it is unknown.
    """
    values = list(changed)
    added = _added_safeguards(values)
    for value in values:
        default = default_of(address.type, ".".join(value.keys)) if knows_defaults else None
        default_level = level_of_text(default.text) if default else None
        before = level_of(value.before) if value.before else default_level or UNSET
        after = level_of(value.after) if value.after else default_level
        is_deleted = not value.after and after is not None
        if before is None and not is_deleted:  # setting a previously unknown value weakens nothing
            continue
        safeguard = weakened_safeguard((type_of(address), *value.keys), before, after)
        if safeguard is None or (before, after) == (UNSET, None):
            continue
        if before == UNSET and _spells_out_default(value, after):
            continue
        if after in (NONE, None) and safeguard in added:  # another key provides it now
            continue
        if safeguard == "copies" and guarded.has_autoscaling(value.section):  # the autoscaler overrules the count
            continue
        yield Weakening(safeguard, address, value, is_certain=None not in (before, after))


def _spells_out_default(setting: ValueEdit, level: str | None) -> bool:
    """Return whether a first setting has the default of the technology that the nearest image or family names."""
    software = (setting.nearest("image") or setting.nearest("family")).text() or ""
    return any(level == level_of_text(default) for default in setting_defaults(software, setting.keys))
