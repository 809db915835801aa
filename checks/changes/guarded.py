"""Finds the workloads and resources that autoscalers, disruption budgets and similar things apply to."""

from __future__ import annotations

import posixpath
import re

from archlint.checks.changes.value_pairs import is_disabled
from archlint.production.changes import Revisions
from archlint.production.model import Production
from archlint.production.objects import Object, texts_of
from archlint.production.parts import Part
from archlint.production.resources import Resource
from archlint.production.safeguards import given_safeguard
from archlint.production.selectors import selector_of
from archlint.production.stores import store_at
from archlint.production.workloads import SCALED, SCALED_OBJECT

BUDGET = "PodDisruptionBudget"
_MINIMUM_FIELD_BY_AUTOSCALER = {"HorizontalPodAutoscaler": "minReplicas", SCALED_OBJECT: "minReplicaCount"}
_AUTOSCALING = re.compile(r"(?i)auto_?scal|hpa|keda")


def least_replicas(workload: Object, production: Production) -> Part:
    """Return the field that sets the workload's minimum replicas: its autoscaler's, or else `spec.replicas`.

    An absent field means 1.
    """
    scalers = [
        item
        for item in (*production.objects.of(*_MINIMUM_FIELD_BY_AUTOSCALER), *production.twins)
        if _is_autoscaler_of(item, workload)
    ]
    if not scalers:
        return workload.spec["replicas"]
    folder = posixpath.dirname(workload.file.name)
    # Prefer an autoscaler with the same deploy target, then one in the workload's folder.
    nearest = max(scalers, key=lambda item: (item.target == workload.target, item.file.name.startswith(f"{folder}/")))
    minimum = nearest.spec[_MINIMUM_FIELD_BY_AUTOSCALER[nearest.kind]]
    if nearest.kind == SCALED_OBJECT and not minimum:
        # KEDA's `minReplicaCount` defaults to 0.
        return minimum.with_value(0)
    return minimum


def _is_autoscaler_of(scaler: Object, workload: Object) -> bool:
    if scaler.kind not in _MINIMUM_FIELD_BY_AUTOSCALER or not _may_share_namespace(scaler, workload):
        return False
    target = scaler.spec["scaleTargetRef"]
    return (target["kind"].text() or "Deployment", target["name"].text()) == (workload.plain_kind, workload.name)


def _may_share_namespace(item: Object, other: Object) -> bool:
    """Return whether the two objects have the same namespace, and may be in the same cluster."""
    return item.namespace == other.namespace and not item.target.is_apart_from(other.target)


def has_autoscaling(section: Part) -> bool:
    """Return whether a section of values has autoscaling, whose minimum overrules its count of replicas."""
    scalers = [part for key, part in section.items() if _AUTOSCALING.search(key)]
    if any(is_disabled(part) or part.flag() is False for part in scalers):
        return False
    if any(part["enabled"].flag() for part in scalers):
        return True
    # Without an explicit switch, a key for the minimum replica count implies autoscaling.
    keys = (key for mapping in (section, *scalers) for key, _ in mapping.items())
    minimum_keys = (key for key in keys if key.lower().startswith("min"))
    # The table of safeguards recognises such keys. It needs a value to match, so pass a sample count.
    return any(given_safeguard([key], level="2") == "minimum" for key in minimum_keys)


def attached_to(resource: Resource, production: Production) -> list[Resource]:
    """Return the resources that refer to this resource."""
    return [other for other in production.resources if resource.id in other.body.targets()]


def guarded_objects(guard: Object, production: Production) -> list[Object]:
    """Return the workloads that a disruption budget selects, or the cluster that an operator's object names."""
    neighbours = [
        item for item in production.in_all_clusters() if item is not guard and _may_share_namespace(guard, item)
    ]
    if guard.kind != BUDGET:
        return _clusters_named_by(guard, neighbours)
    selector = selector_of(guard.spec["selector"])
    if selector is None:
        return []
    workloads = (item for item in neighbours if item.kind in SCALED)
    return [item for item in workloads if selector.selects(texts_of(item.spec.at("template", "metadata", "labels")))]


def _clusters_named_by(guard: Object, candidates: list[Object]) -> list[Object]:
    """Return the operator-managed clusters that the object refers to, as in `clusterName` or `cluster.name`."""
    names = {(part["name"] or part).text() for key, part in guard.spec.items() if "cluster" in key.lower()}
    return [item for item in candidates if item.plain_kind.endswith("Cluster") and item.name in names]


def guarded_resources(guard: Resource, production: Production) -> list[Resource]:
    """Return the resources that `guard` refers to."""
    target_ids = guard.body.targets()
    return [resource for resource in production.resources if resource.id in target_ids]


def has_one_replica(workload: Object, production: Production) -> bool:
    """Return whether a scalable workload's minimum replica count is 0 or 1. An unset count defaults to 1."""
    minimum = least_replicas(workload, production)
    return workload.kind in SCALED and (not minimum or minimum.integer() in (0, 1))


def may_remain(deleted: Object | Resource, revisions: Revisions) -> bool:
    """Return whether an object or resource that left the files may still be deployed."""
    return revisions.is_out_of_sight(deleted) or revisions.is_forgotten(deleted.address)


def is_replaced(deleted: Object | Resource, revisions: Revisions) -> bool:
    """Return whether the change adds something of the deleted type, for the same stores. Autoscalers are one type."""
    types = (
        _MINIMUM_FIELD_BY_AUTOSCALER.keys()
        if deleted.address.type in _MINIMUM_FIELD_BY_AUTOSCALER
        else {deleted.address.type}
    )
    added = [change.after for change in revisions.changes if change.before is None and change.address.type in types]
    served = remaining_resources(deleted, revisions) if isinstance(deleted, Resource) else None
    stores = {resource.id for resource in served or () if store_at(resource.address)}
    # A successor that refers to nothing may name its store by a text.
    targets = [set(new.body.targets()) if isinstance(new, Resource) else set() for new in added]
    return bool(added) and (not all(targets) or stores <= set().union(*targets))


def remaining_resources(deleted: Resource, revisions: Revisions) -> list[Resource] | None:
    """Return the resources that the deleted resource referred to, or None if any of them is deleted too."""
    target_ids = deleted.body.targets()
    successors = [change.after for change in revisions.resources if change.before and change.before.id in target_ids]
    remaining = [resource for resource in successors if resource is not None]
    return remaining if len(remaining) == len(successors) else None
