"""Finds the names that imported components have in their cluster or cloud, which may differ from those in the draft."""

from __future__ import annotations

import re
from collections.abc import Mapping

from archlint.manifest.layers import DeployedNames
from archlint.production.certainty import GUESS, Guess
from archlint.production.charts import KNOWN_CHART
from archlint.production.identity import COMPOSE, KUBERNETES, Address
from archlint.production.model import Production, assumed_names_of
from archlint.production.objects import Object
from archlint.production.resources import Resource

_SAFE_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]{0,254}")
"""Has no unknown part, and needs no quotes in a shell."""
_KEDA = "ScaledObject.keda.sh"
_NAME_ATTRIBUTES = {
    "aws_db_instance": ("identifier", "DBInstanceIdentifier"),
    "aws_elasticache_cluster": ("replication_group_id",),
    "aws_elasticache_replication_group": ("replication_group_id",),
    "aws_ecs_task_definition": (),
}
"""The types that commands don't address by `Resource.physical`. For example, `name` may be a database on a server."""


def find_deployed_names(addresses: Mapping[str, Address], production: Production) -> dict[str, DeployedNames]:
    """Return the names of the components at these addresses."""
    resources = {resource.address: resource for resource in production.resources if resource.address.type}
    autoscalers = {_target_of(item): item for item in production.objects.of("HorizontalPodAutoscaler", _KEDA)}
    names = dict.fromkeys(addresses, DeployedNames())
    for component, address in addresses.items():
        if address.format == COMPOSE:
            names[component] = DeployedNames(_if_safe(address.name), host=_if_safe(address.name))
        elif address.format == KUBERNETES:
            if item := production.objects.find(address.type, address.scope, address.name):
                autoscaler = autoscalers.get((item.plain_kind, item.namespace, item.name))
                names[component] = _names_in_cluster(item, autoscaler, production)
        elif resource := resources.get(address):
            names[component] = DeployedNames(_name_in_cloud(resource))
    return names


def _target_of(autoscaler: Object) -> tuple[str, str, str | None]:
    target = autoscaler.spec["scaleTargetRef"]
    return target["kind"].text() or "Deployment", autoscaler.namespace, target["name"].text()


def _names_in_cluster(item: Object, autoscaler: Object | None, production: Production) -> DeployedNames:
    name = _name_of_object(item, production)
    namespace = _if_safe(item.namespace) if item.states_namespace else ""
    has_service = production.objects.find("Service", item.namespace, name) is not None
    return DeployedNames(
        name=name,
        host=".".join(filter(None, (name, namespace))) if has_service else "",
        namespace=namespace,
        autoscaler=_name_of_object(autoscaler, production) if autoscaler and name else "",
        is_scaled_by_keda=autoscaler is not None and autoscaler.kind == _KEDA,
    )


def _name_of_object(item: Object, production: Production) -> str:
    """Return a Kubernetes object's name, or "" if archlint only assumed it or it isn't safe in a shell."""
    is_invented = KNOWN_CHART in item.part.value or item.part.value.get(GUESS) == Guess.UNREAD.value
    if is_invented or item.name in assumed_names_of(production):
        return ""
    return _if_safe(item.part["metadata"]["name"].text())


def _name_in_cloud(resource: Resource) -> str:
    """Return the name by which the provider's commands address a resource, or "" if it isn't known."""
    # A draft merges the equal instances of a block, which each have their own name.
    if resource.guess is Guess.UNREAD or getattr(resource, "count", 1) > 1:
        return ""
    # Most types go by their physical name. The table lists the others, with no attributes if they have no name.
    attributes = _NAME_ATTRIBUTES.get(resource.type)
    if attributes is None:
        return _if_safe(resource.physical)
    return _if_safe(resource.get(*attributes).text()) if attributes else ""


def _if_safe(name: str | None) -> str:
    return name if name and _SAFE_NAME.fullmatch(name) else ""
