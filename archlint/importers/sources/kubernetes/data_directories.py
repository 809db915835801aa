"""Finds the data directory of a database pod on a volume that isn't the pod's own."""

from __future__ import annotations

from pathlib import PurePosixPath

from archlint.importers.drafting.data_paths import data_path_of, mount_that_holds
from archlint.importers.drafting.draft import INSTANCES, Component
from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.production.certainty import is_certain
from archlint.production.data_directories import DataDirectory
from archlint.production.objects import Objects
from archlint.production.parts import Origin, Part
from archlint.production.programs import Program


def data_directory_of(store: Component, workload: Workload, program: Program, objects: Objects) -> DataDirectory | None:
    """Return the workload's data directory if it is on a named claim or an NFS share, or None."""
    path = data_path_of(store, program)
    mounts = {mount["mountPath"].text() or "": mount for mount in workload.main["volumeMounts"].each()}
    if path is None or (target := mount_that_holds(path, mounts)) is None:
        return None
    mount = mounts[target]
    volume = _shared_volume(workload, mount)
    if volume is None or mount["readOnly"].flag() or mount["subPathExpr"] or not is_certain(mount):
        return None

    source = volume["persistentVolumeClaim"]["claimName"] or volume["nfs"]["path"]
    name = source.text()
    if not name or not is_certain(source):
        return None
    claim = objects.find("PersistentVolumeClaim", workload.namespace, name)
    modes = [] if claim is None else [mode.text() for mode in claim.spec["accessModes"].each()]
    if "ReadWriteOncePod" in modes:  # no second pod can mount it
        return None

    # OPS097 reports the replicas and deploys of one workload on a volume that only one node can mount,
    # so count such a workload as one server without overlap.
    single_node_claims = store.stated("scheduling.claims") or ()
    is_exclusive = name in single_node_claims or f"{workload.namespace}/{name}" in single_node_claims
    is_shareable = not is_exclusive and bool(modes or volume["nfs"])
    servers = _most_pods(store, workload)
    return DataDirectory(
        workload.address,
        scope=volume["nfs"]["server"].text() or f"{workload.item.target.cluster}/{workload.namespace}",
        volume=name,
        folder=str(PurePosixPath(mount["subPath"].text() or "") / path.relative_to(target)),
        origin=source.origin,
        servers=1 if is_exclusive and servers != 0 else servers,
        overlapping_deploy=_overlapping_deploy(workload) if is_shareable else None,
    )


def _shared_volume(workload: Workload, mount: Part) -> Part | None:
    """Return the pod volume behind a mount, unless a claim template gives each pod its own."""
    name = mount["name"].text()
    if any(claim["metadata"]["name"].text() == name for claim in workload.item.spec["volumeClaimTemplates"].each()):
        return None
    return next((volume for volume in workload.pod["volumes"].each() if volume["name"].text() == name), None)


def _most_pods(store: Component, workload: Workload) -> int | None:
    maximum = store.stated(f"{INSTANCES}.max")
    if isinstance(maximum, int):
        return maximum
    replicas = workload.item.spec["replicas"]
    return replicas.integer() if replicas else 1


def _overlapping_deploy(workload: Workload) -> Origin | None:
    """Return the origin of a rollout strategy that starts a new pod before the old one stops, or None."""
    strategy = workload.item.spec["strategy"]
    if workload.kind != "Deployment" or workload.is_partial or not is_certain(strategy):
        return None
    if strategy["type"].text() == "Recreate" or strategy["rollingUpdate"]["maxSurge"].text() in ("0", "0%"):
        return None
    return strategy.origin if strategy else workload.origin
