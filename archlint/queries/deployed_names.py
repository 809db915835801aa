"""Chooses the names by which commands and metric selectors refer to a component."""

from __future__ import annotations

import re

from archlint.analysis.operations.platforms import platform_of
from archlint.analysis.orchestration import EVERY_HOST
from archlint.manifest.layers import DeployedNames, Deployment
from archlint.system.elements import Component, stated

UNKNOWN_NAME = "NAME"
UNKNOWN_AUTOSCALER = "AUTOSCALER"
_DNS_NAME = re.compile(r"[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?")
_KINDS_WITH_ROLLBACK = ("Deployment", "StatefulSet", "DaemonSet")


def imported_names(component: Component) -> DeployedNames:
    """Return the names that deployment files give the component. All are empty for a hand-written one."""
    layers = component.system.document.layers
    return (layers and layers.deployed_names.get(component.name)) or DeployedNames()


def names_in_commands(component: Component) -> dict[str, str]:
    """Return the text for each `$` name in a command: the deployed name, or else an upper-case placeholder."""
    names = imported_names(component) if component.is_imported else _written_names(component)
    is_one_server = platform_of(component) != "provider" and stated(component.spec, "nodes") in (None, 1)
    name = names.name or UNKNOWN_NAME
    return {
        "name": name if component.is_imported else component.name,
        "object": name,
        "workload": f"{_workload_kind(component)}/{name}",
        "host": names.host if names.host and is_one_server else re.sub(r"\W", "_", component.name).upper() + "_HOST",
        "namespace": names.namespace or "NAMESPACE",
        "autoscaler": names.autoscaler or UNKNOWN_AUTOSCALER,
    }


def workload_traits(component: Component) -> set[str]:
    """Return the traits of a workload's controller and autoscaler, which a command's `not_for` list can exclude."""
    deployment = _kubernetes_deployment(component)
    if deployment is None:
        return set()
    traits = {
        "other-controller": deployment.type not in _KINDS_WITH_ROLLBACK,
        "operated": deployment.is_operated,
        "keda": imported_names(component).is_scaled_by_keda,
    }
    return {trait for trait, applies in traits.items() if applies}


def _written_names(component: Component) -> DeployedNames:
    """Return the deployed names to assume for a hand-written component: its own, if that is a valid DNS name."""
    # An invalid name is not corrected, because a similar name could belong to another target.
    name = component.name if _DNS_NAME.fullmatch(component.name) else ""
    return DeployedNames(name, host=name, autoscaler=name)


def _kubernetes_deployment(component: Component) -> Deployment | None:
    layers = component.system.document.layers
    deployment = layers.deployed_as.get(component.name) if layers else None
    return deployment if deployment and deployment.format in ("kubernetes", "helm") else None


def _workload_kind(component: Component) -> str:
    if deployment := _kubernetes_deployment(component):
        return deployment.type.lower()
    if stated(component.spec, "scheduling.spread") == EVERY_HOST:
        return "daemonset"
    return "statefulset" if stated(component.spec, "stateful") else "deployment"
