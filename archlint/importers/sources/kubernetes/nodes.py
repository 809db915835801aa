"""Drafts what ties pods to nodes: claims that only one node can mount, host ports, and rules for spot machines."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.importers.sources.kubernetes.pods import HOST_KEYS
from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.production.certainty import is_certain
from archlint.production.objects import Object, Objects
from archlint.production.parts import Origin, Part

_NETWORK_STORAGE = re.compile(r"nfs|efs|cephfs|azurefile|azure-file|filestore|smb|gluster|netapp-file", re.IGNORECASE)
"""Storage that every node can mount, whatever the access mode says."""
_LOCAL_STORAGE = re.compile(r"local|host-?path|manual|topolvm|lvm|zfs", re.IGNORECASE)
"""Storage on one node. The scheduler places the pods on that node."""
_SPOT = re.compile(r"(?<!non-)(?<!no-)(?<![a-z])(?:spot|preemptible)(?![a-z])", re.IGNORECASE)
_REQUIRED, _PREFERRED = (f"{word}DuringSchedulingIgnoredDuringExecution" for word in ("required", "preferred"))


def state_claims(workload: Workload, objects: Objects) -> None:
    """Set the volume claims of a workload that only one node can mount, and whether its pods share a node."""
    claims = list(_exclusive_claims(workload, objects))
    if workload.section == "services" and workload.stops_at_once:
        # A volume that only one node can mount justifies stopping the old pod before the new one starts.
        reasons = [*(claim.spec["accessModes"][0].origin for claim in claims), *_claims_elsewhere(workload, objects)]
        if reasons:
            workload.at.state("scheduling.exclusive_volume", True, reasons[0])
    _state_node_bound_claims(workload, claims, objects)


def _state_node_bound_claims(workload: Workload, claims: list[Object], objects: Objects) -> None:
    """Set the single-node claims that aren't on network storage, and whether the pods are pinned to one node."""
    storage = {claim.name: _storage_of(claim, objects) for claim in claims}
    claims = [claim for claim in claims if not _NETWORK_STORAGE.search(storage[claim.name])]
    pod = workload.pod
    is_placement_known = all(is_certain(pod[key]) for key in ("affinity", "nodeSelector", "nodeName"))
    if not claims or not is_placement_known or workload.kind in ("Job", "Pod", "DaemonSet"):
        return
    origin = claims[0].spec["accessModes"][0].origin
    workload.at.state("scheduling.claims", list(dict.fromkeys(_claim_name(claim, objects) for claim in claims)), origin)
    if rule := _rule_for_one_node(pod):
        workload.at.state("scheduling.same_node", True, rule.origin)
    elif any(_LOCAL_STORAGE.search(storage[claim.name]) for claim in claims):
        workload.at.state("scheduling.same_node", True, origin.noted("the volume is on one node"))


def state_host_port(workload: Workload) -> None:
    """Set `scheduling.host_port` for a service that stops all pods at once, because the port is a reason for that."""
    ports = [port for container in workload.containers for port in container["ports"].each()]
    host_ports = [port["hostPort"] for port in ports if port["hostPort"].integer()]
    if host_ports:
        setting = host_ports[0]
    elif ports and workload.pod["hostNetwork"].flag():
        setting = workload.pod["hostNetwork"]
    else:
        return
    if workload.section == "services" and workload.stops_at_once:
        workload.at.state("scheduling.host_port", True, setting.origin)


def _exclusive_claims(workload: Workload, objects: Objects) -> Iterator[Object]:
    """Yield the workload's volume claims whose access modes allow only one node or pod."""
    for volume in workload.pod["volumes"].each():
        name = volume["persistentVolumeClaim"]["claimName"].text()
        claim = objects.find("PersistentVolumeClaim", workload.namespace, name) if name else None
        if claim is None:
            continue
        modes = {mode.text() for mode in claim.spec["accessModes"].each()}
        if modes and modes <= {"ReadWriteOnce", "ReadWriteOncePod"}:
            yield claim


def _claims_elsewhere(workload: Workload, objects: Objects) -> Iterator[Origin]:
    """Yield the origin of each claim that the workload names and no file describes."""
    # Most volumes are for one node, so such a claim probably is too.
    for volume in workload.pod["volumes"].each():
        name = volume["persistentVolumeClaim"]["claimName"]
        if name and objects.find("PersistentVolumeClaim", workload.namespace, name.text() or "") is None:
            yield name.origin.based_on("estimated from a claim that no file describes")


def _claim_name(claim: Object, objects: Objects) -> str:
    """Return the name of a claim, with its namespace if another claim has the same name."""
    is_repeated = sum(other.name == claim.name for other in objects.of("PersistentVolumeClaim")) > 1
    return f"{claim.namespace}/{claim.name}" if is_repeated else claim.name


def _storage_of(claim: Object, objects: Objects) -> str:
    """Return words that show a claim's kind of storage: its class, the class's provisioner, and its volume's type."""
    class_name = claim.spec["storageClassName"].text()
    volume_name = claim.spec["volumeName"].text()
    words = [class_name]
    for item in objects.of("StorageClass"):
        is_default = item.annotation("storageclass.kubernetes.io/is-default-class").flag()
        if item.name == class_name or (class_name is None and is_default):
            words.append(item.part["provisioner"].text())
    for item in objects.of("PersistentVolume"):
        if item.name == volume_name or (volume_name is None and item.spec["storageClassName"].text() == class_name):
            words += [*(key for key, _ in item.spec.items()), item.spec.at("csi", "driver").text()]
    return " ".join(filter(None, words))


def _rule_for_one_node(pod: Part) -> Part | None:
    """Return the first rule that pins a pod to a node or to other pods, or None."""
    terms = pod.at("affinity", "nodeAffinity", _REQUIRED, "nodeSelectorTerms").each()
    rules = [pod["nodeName"], *(pod["nodeSelector"][key] for key in sorted(HOST_KEYS))]
    rules += [
        expression
        for term in terms
        for expression in term["matchExpressions"].each()
        if expression["key"].text() in HOST_KEYS
    ]
    rules += [part[0] for part in pod.at("affinity", "podAffinity").values()]
    return next(filter(None, rules), None)


def state_spot(workload: Workload) -> None:
    """Record whether a workload's node selector or affinity requires or prefers spot nodes."""
    selector = workload.pod["nodeSelector"]
    affinity = workload.pod.at("affinity", "nodeAffinity")
    terms = list(affinity.at(_REQUIRED, "nodeSelectorTerms").each())
    preferences = sorted(affinity[_PREFERRED].each(), key=lambda preference: -(preference["weight"].integer() or 0))
    if selected := next((value for key, value in selector.items() if _is_spot(key, value)), None):
        workload.at.state("spot", "only", selected.origin)
    elif terms and is_certain(affinity) and all(map(_asks_for_spot, terms)):
        workload.at.state("spot", "only", terms[0].origin)
    elif preferences and is_certain(affinity) and _asks_for_spot(preferences[0]["preference"]):
        workload.at.state("spot", "preferred", preferences[0]["preference"].origin)


def _asks_for_spot(term: Part) -> bool:
    """Return whether a node selector term has an `In` rule whose values all mean spot nodes."""
    for rule in term["matchExpressions"].each():
        has_values = bool(rule["values"][0])
        if has_values and rule["operator"].text() == "In":
            label = rule["key"].text() or ""
            if all(_is_spot(label, value) for value in rule["values"].each()):
                return True
    return False


def _is_spot(label: str, value: Part) -> bool:
    """Return whether a node label means spot nodes, as `capacity-type: spot` and `gke-spot: "true"` do."""
    return bool(_SPOT.search(label if value.flag() else value.text() or ""))
