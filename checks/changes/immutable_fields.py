"""A change of a field that Kubernetes does not let change."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.checks.changes.differences import bytes_of, differs, edit_of, is_undecided, quoted_values
from archlint.plugin import WARNING, Trait, Unknown, check, either
from archlint.production.certainty import is_certain
from archlint.production.changes import Change, Revisions
from archlint.production.defaults import default_of
from archlint.production.findings import CautionedFinding, FileFinding, key_in_file
from archlint.production.naming import name_object
from archlint.production.objects import Object
from archlint.production.parts import Part

_VOLUME_SOURCES = (
    "csi.driver", "csi.volumeHandle", "csi.volumeAttributes", "csi.fsType", "nfs", "hostPath", "local", "iscsi", "fc",
    "cephfs", "rbd", "awsElasticBlockStore", "gcePersistentDisk", "azureDisk", "azureFile",
)  # fmt: skip
_FIELDS = {
    "Deployment": ("spec.selector",),
    "DaemonSet": ("spec.selector",),
    "ReplicaSet": ("spec.selector",),
    "StatefulSet": ("spec.selector", "spec.serviceName", "spec.podManagementPolicy", "spec.volumeClaimTemplates"),
    "PersistentVolumeClaim": (
        "spec.storageClassName",
        "spec.accessModes",
        "spec.selector",
        "spec.volumeName",
        "spec.volumeMode",
    ),
    "PersistentVolume": ("spec.volumeMode", *(f"spec.{source}" for source in _VOLUME_SOURCES)),
    "Service": ("spec.clusterIP",),
    "Secret": ("type",),
    "PriorityClass": ("value", "preemptionPolicy"),
    "StorageClass": ("provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"),
    "RoleBinding": ("roleRef.kind", "roleRef.name"),
    "ClusterRoleBinding": ("roleRef.name",),
    "Job": ("spec.template",),
}
_DATA = ("data", "stringData")
_DEFAULTED_BY_CLUSTER = ("storageClassName", "volumeName", "reclaimPolicy", "volumeBindingMode")
"""Fields that the cluster fills in if they aren't set."""
_RECREATE_ANNOTATION = re.compile(r"/hook=|Replace=true|Force=true|/force=enabled|update-strategy=")
"""Matches the annotations that make Helm, Argo CD, Flux and kapp delete an object before they apply it."""


@check("CHG004", "immutable-field-changed", severity=WARNING, harm=3, when=3, traits=(Trait.REJECTED_UPDATE,))
def immutable_field_changed(change: Change[Object], revisions: Revisions) -> Iterator[FileFinding]:
    """A change edits an immutable Kubernetes field.

    What it finds: with `--new-since`, a change to any of these:

    - a workload's `selector`
    - a StatefulSet's `volumeClaimTemplates`, `serviceName` or `podManagementPolicy`
    - a PersistentVolumeClaim's storage class or access mode
    - a Service's `clusterIP`, including to or from `None`
    - a Secret's `type`, a PriorityClass's `value` or a PersistentVolume's source
    - data marked `immutable: true`
    - a `roleRef`
    - StorageClass parameters
    - the pod template of a Job that a chart installs under a fixed name

    Deployment hooks, such as Helm's, are not reported.

    Why it matters: the files are valid, so a fresh cluster accepts them. But a cluster that already has the object
    rejects the update, and the release fails partway through. Deleting the object to get past the error terminates its
    pods.

    At 3 AM: the deploy fails with "field is immutable". The old pods are still running, so revert the change.

    How to fix: leave the field unchanged, or rename the object so that both versions run until the old one is removed.
    For a StatefulSet, `kubectl delete --cascade=orphan` keeps the pods running while you recreate it.

    When it is wrong: the object was never deployed, or your deploy process deletes it first.

    Sources: Kubernetes, the update rules of each kind in pkg/apis/*/validation.

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/data.yaml, before
        {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {storageClassName: gp2}}
        --- # deploy/data.yaml
        {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {storageClassName: gp3}}

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/data.yaml, before
        {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {storageClassName: gp2}}
        --- # deploy/data.yaml
        {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {storageClassName: gp2}}
    """
    old = change.before
    new = change.after
    if old is None or new is None or change.is_renamed or _may_be_recreated(new):
        return
    if revisions.reads_less and old.file.name != new.file.name:
        return  # it may be a patch whose base is no longer read
    unknown = []
    for field in _immutable_fields(old, new):
        before, after = (_value_or_default(item, field) for item in (old, new))
        name = field.removeprefix("spec.")
        if _has_changed(name, before, after):
            edit = edit_of(name, before, after) if name not in _DATA else f"`{name}` changes"
            values = quoted_values(name, before, after) if name not in _DATA else ()
            yield CautionedFinding(
                at=after.origin if after else new.origin,
                key=name,
                summary=f"immutable `{name}` changed on '{new.name}'",
                message=f"{edit}. That field is immutable, so Kubernetes will reject the update to {name_object(new)}",
                quoted=(name, *values),
                is_fixed_by_revert=True,
                remedy=either(f"Revert `{name}`", f"Recreate the {new.plain_kind} in a separate step"),
            )
        elif is_undecided(before, after):
            unknown.append(key_in_file(name, before.origin))
    if unknown:
        raise Unknown(*unknown)


def _value_or_default(item: Object, field: str) -> Part:
    value = item.part.at(*field.split("."))
    default = default_of(item.kind, field)
    return value if value or default is None else value.with_value(default.text)


def _may_be_recreated(item: Object) -> bool:
    """Return whether a deploy may recreate the object instead of updating it in place."""
    annotations = item.part["metadata"]["annotations"]
    if not is_certain(item.part["metadata"]["name"]) or annotations.is_unknown:
        return True
    if item.kind == "Job":
        is_in_chart = "/templates/" in f"/{item.file.name}"
        # A pipeline deletes a plain Job before it applies it, and a Job with a TTL deletes itself.
        if not is_in_chart or item.spec["ttlSecondsAfterFinished"]:
            return True
    is_marked = any(_RECREATE_ANNOTATION.search(f"{key}={value.text()}") for key, value in annotations.items())
    # A Job in a chart may get a new number in its name with each deploy.
    return is_marked or (item.kind == "Job" and any(map(str.isdigit, item.name)))


def _immutable_fields(old: Object, new: Object) -> tuple[str, ...]:
    if new.kind == "Service" and "ExternalName" in (item.spec["type"].text() for item in (old, new)):
        return ()
    if new.kind in ("ConfigMap", "Secret") and old.part["immutable"].flag():
        return (*_DATA, *_FIELDS.get(new.kind, ()))
    return _FIELDS.get(new.kind, ())


def _has_changed(name: str, before: Part, after: Part) -> bool:
    """Return whether the immutable field `name` certainly changes in a way that Kubernetes rejects."""
    if name == "volumeClaimTemplates":
        return _claim_templates_differ(before, after)
    if name == "podManagementPolicy":
        if not (is_certain(before) and is_certain(after)):
            return False
        return (before.text() == "Parallel") != (after.text() == "Parallel")
    # Unless the Service is headless (`None`), the cluster assigns an IP if none is set.
    if name == "clusterIP" and "None" not in (before.text(), after.text()):
        return bool(before.text() and after.text()) and differs(before, after)
    # A workload without a selector is a patch, or takes the selector from its labels.
    if name in _DEFAULTED_BY_CLUSTER or name == "selector":
        return bool(before and after) and differs(before, after)
    return differs(before, after)


def _claim_templates_differ(before: Part, after: Part) -> bool:
    if is_certain(before) and is_certain(after) and len(before.value or ()) != len(after.value or ()):
        return True
    return any(_claims_differ(old, new) for old, new in zip(before.each(), after.each(), strict=False))


def _claims_differ(old: Part, new: Part) -> bool:
    sizes = {bytes_of(claim["spec"].at("resources", "requests", "storage")) for claim in (old, new)}
    paths = ("metadata.name", "metadata.labels", "metadata.annotations", "spec.storageClassName", "spec.accessModes")
    is_resized = len(sizes) > 1 and None not in sizes
    return is_resized or any(differs(old.at(*path.split(".")), new.at(*path.split("."))) for path in paths)
