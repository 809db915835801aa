"""Drafts the disruption budgets of operators that keep a single instance from being evicted.

Three operators make one with `minAvailable: 1` by default: CloudNativePG (`BuildPrimaryPodDisruptionBudget`), Zalando's
(`enable_pod_disruption_budget`) and Spotahome's (`ensurePodDisruptionBudget`). The others make none for a single
instance, or let one pod go, unless the resource declares a budget. Strimzi's `maxUnavailable: 0` is meant for its Drain
Cleaner, which moves the pods.

CockroachDB's copies the budget of the resource (`PdbBuilder`), and Oracle's always has `maxUnavailable: 1`. The
operators of RabbitMQ, MongoDB Community and Prometheus have no permission to make a budget.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from archlint.importers.drafting.draft import INSTANCES, Component
from archlint.importers.sources.kubernetes.operators.postgres import CLUSTER, ZALANDO
from archlint.importers.sources.kubernetes.operators.resource import DraftContext, Resource
from archlint.production.certainty import is_certain
from archlint.production.objects import Objects
from archlint.production.parts import Part

_BUDGET = "scheduling.disruption_budget"
_REMEDY_FOR_DEFAULT_BUDGET = {
    CLUSTER: "For CloudNativePG, raise `instances`, or set `enablePDB: false`.",
    ZALANDO: "Raise `numberOfInstances`, or set `enable_pod_disruption_budget: false` for the operator.",
    "RedisFailover.databases.spotahome.com": "This operator always creates the budget, so raise `redis.replicas`.",
}
"""The kinds whose operator makes a budget by default, each with the remedy in that operator's words."""
_BUDGET_PATHS: Mapping[str, tuple[str | int, ...]] = {
    "CrdbCluster.crdb.cockroachlabs.com": (),
    "Elasticsearch.elasticsearch.k8s.elastic.co": ("podDisruptionBudget", "spec"),
    "MariaDB.k8s.mariadb.com": ("podDisruptionBudget",),
    "OpenSearchCluster.opensearch.opster.io": ("nodePools", 0, "pdb"),
    "PerconaServerMongoDB.psmdb.percona.com": ("replsets", 0, "podDisruptionBudget"),
    "PerconaXtraDBCluster.pxc.percona.com": ("pxc", "podDisruptionBudget"),
    "PostgresCluster.postgres-operator.crunchydata.com": ("instances", 0),
    "RedisReplication.redis.redis.opstreelabs.in": ("pdb",),
}
_OFF_FOR_ZALANDO = re.compile(r"enable_pod_disruption_budget\W{1,9}false", re.IGNORECASE)


def state_blocking_budget(resource: Resource, component: Component, around: DraftContext) -> None:
    """Set the disruption budget of a single-instance component if it blocks that instance's eviction."""
    kind = resource.item.kind
    instances = component.leaf(INSTANCES)
    is_secondary_component = bool(resource.role)  # such as the pooler of a database
    if instances is None or instances.value != 1 or is_secondary_component:
        return
    if kind in _BUDGET_PATHS:
        _state_if_blocking(component, resource.spec.at(*_BUDGET_PATHS[kind]))
    elif kind in _REMEDY_FOR_DEFAULT_BUDGET and not _may_be_off(resource, around.objects):
        component.state(f"{_BUDGET}.min_available", 1, instances.origin.based_on("default of the operator"))
        around.draft.library_keys[f"{component.route}.{_BUDGET}.min_available"] = _REMEDY_FOR_DEFAULT_BUDGET[kind]


def _state_if_blocking(component: Component, budget: Part) -> None:
    """Set a budget that a resource configures, if it would keep a single instance from being evicted."""
    # Operators that call the setting `pdb` only create a budget if it is enabled.
    if budget.name == "pdb" and not budget.first("enable", "enabled").flag():
        return
    min_available = budget["minAvailable"]
    # Kubernetes rounds percentages up, so any percentage protects the only instance.
    if re.fullmatch(r"[1-9]\d*%?", min_available.text() or ""):
        component.state(
            f"{_BUDGET}.min_available", min_available.integer() or min_available.text(), min_available.origin
        )
    elif budget["maxUnavailable"].text() in ("0", "0%"):
        component.state(f"{_BUDGET}.max_unavailable", 0, budget["maxUnavailable"].origin)


def _may_be_off(resource: Resource, objects: Objects) -> bool:
    """Return whether the operator's default disruption budget may be switched off for this resource."""
    if resource.item.kind == ZALANDO:  # in a ConfigMap, an OperatorConfiguration, or the values of a release
        return any(_OFF_FOR_ZALANDO.search(str(item.part.value)) for item in objects)
    switch = resource.spec["enablePDB"]
    window = resource.spec["nodeMaintenanceWindow"]
    is_maintained = bool(window["inProgress"].flag()) and window["reusePVC"].flag() is not False
    return switch.flag() is False or is_maintained or not is_certain(switch) or not is_certain(window)
