"""Drafts the settings that cap the throughput of a table, gateway or queue. Several resources may add up to one."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping

from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.resources import Cloud, Resource, topic_name
from archlint.importers.sources.cloud.amounts import is_set, state_ceiling
from archlint.importers.sources.cloud.aws_throttles import state_throttles
from archlint.production.values import Value


def state_ceilings(cloud: Cloud) -> None:
    """Set the throughput limits of all DynamoDB tables, Cosmos DB accounts, API gateways and task queues."""
    for resource in cloud.of(*_READERS):
        if resource.component is not None:
            _READERS[resource.type](resource, resource.component, cloud)


def _state_table_ceilings(table: Resource, component: Component, cloud: Cloud) -> None:
    """Set the highest read and write capacity of a DynamoDB table and of its global indexes."""
    is_on_demand = component.stated("mode") == "on-demand" and bool(table.get("billing_mode"))
    indexes = list(table.get("global_secondary_index", "global_secondary_indexes").blocks())
    for kind in ("Read", "Write"):
        state_ceiling(component, f"Max{kind}RequestUnits", [_on_demand_maximum(table.body, kind)])
        if not is_on_demand:
            _state_autoscaling(table, component, kind, cloud)
        units = [
            _on_demand_maximum(index, kind) if is_on_demand else _units_of_index(table, index, kind, cloud)
            for index in indexes
        ]
        if _is_changed_elsewhere(table, "global_secondary_index"):
            continue
        # A write may update every index, so the smallest one limits writes. Read capacities add up.
        if kind == "Write":
            state_ceiling(component, "IndexWriteCapacityUnits", units, min)
        elif all(map(is_set, units)):
            state_ceiling(component, "IndexReadCapacityUnits", units)


def _state_autoscaling(table: Resource, component: Component, kind: str, cloud: Cloud) -> None:
    """Set the most capacity units of `kind` ("Read" or "Write") that autoscaling gives a table.

    They are unknown if Terraform ignores changes to the capacity.
    """
    key = f"Max{kind}CapacityUnits"
    provisioned = f"{kind.lower()}_capacity"
    maxima = [target.get("max_capacity") for target in _scaling_targets(table, f"table:{kind}", cloud)]
    maxima.append(_inline_scaling_maximum(table.body, kind))
    maxima = list(filter(is_set, maxima))
    if maxima:
        state_ceiling(component, key, maxima, combine=max)
    elif _is_changed_elsewhere(table, provisioned):
        component.entry("settings", key, "unknown", table.get(provisioned).origin.noted("its changes are ignored"))


def _is_changed_elsewhere(table: Resource, attribute: str) -> bool:
    """Return whether Terraform ignores changes to this attribute of the table."""
    return not {attribute, "all"}.isdisjoint(table.ignored or ())


def _on_demand_maximum(holder: Value, kind: str) -> Value:
    """Return the on-demand limit for `kind` ("Read" or "Write") of a table or index."""
    settings = holder.get("on_demand_throughput", f"{kind}OnDemandThroughputSettings").block()
    return settings.get(f"max_{kind.lower()}_request_units")


def _inline_scaling_maximum(holder: Value, kind: str) -> Value:
    """Return the autoscaling maximum of a CloudFormation global table or index, which needs no scalable target."""
    return holder.at(f"{kind}ProvisionedThroughputSettings", f"{kind}CapacityAutoScalingSettings").get("MaxCapacity")


def _units_of_index(table: Resource, index: Value, kind: str, cloud: Cloud) -> Value:
    """Return the most capacity units of `kind` of a global index: its autoscaling maximum, or what is provisioned."""
    name = index.get("name", "index_name").text()
    targets = list(_scaling_targets(table, f"index:{kind}", cloud))
    for target in targets:
        scaled = (target.get("resource_id").template() or "").partition("/index/")[2]
        # A target whose index name is unknown may be for this index.
        if scaled == name or not scaled or "$" in scaled:
            return target.get("max_capacity")
    provisioned = index.at("provisioned_throughput").get(f"{kind}CapacityUnits")
    return _inline_scaling_maximum(index, kind) or provisioned or index.get(f"{kind.lower()}_capacity")


def _scaling_targets(table: Resource, dimension: str, cloud: Cloud) -> Iterator[Value]:
    """Yield the table's scalable targets for a `dimension` such as "table:Read", and those of unknown resources."""
    for resource in cloud.of("aws_appautoscaling_target"):
        for target in (resource.body, *resource.others):
            if target.get("scalable_dimension").text() not in (None, f"dynamodb:{dimension}CapacityUnits"):
                continue
            scaled = target.get("resource_id")
            is_named = (scaled.text() or "").split("/")[:2] == ["table", table.physical]
            if is_named or table.id in scaled.targets() or (scaled.is_hidden and not scaled.targets()):
                yield target


def _state_cosmos_ceilings(account: Resource, component: Component, cloud: Cloud) -> None:
    """Set the sum and the lowest of the request units of a Cosmos DB account's databases and containers."""
    # The account is one component, and no file says which container a call uses.
    parts = [
        part
        for part in cloud
        if part.type.startswith("azurerm_cosmosdb_") and _belongs_to_account(part, account, cloud)
    ]
    bodies = (body for part in parts for body in (part.body, *part.others))
    units = [body.at("autoscale_settings").get("max_throughput") or body.get("throughput") for body in bodies]
    # The sum needs the number of each part. The lowest is only set if it may differ from the sum.
    are_all_counted = all(part.is_counted for part in parts)
    if are_all_counted:
        state_ceiling(component, "requestUnits", units)
    if not are_all_counted or sum(map(is_set, units)) > 1:
        state_ceiling(component, "lowestRequestUnits", units, min)


def _belongs_to_account(part: Resource, account: Resource, cloud: Cloud) -> bool:
    name = part.get("account_name")
    return any(candidate is account for candidate in cloud.reached(name) or cloud.called(name, account.type))


def _state_task_queue_ceilings(queue: Resource, component: Component, cloud: Cloud) -> None:
    """Set the dispatch rate and concurrency limits of a Cloud Tasks queue."""
    topic = component.topic(topic_name(queue), queue.origin)
    for key in ("max_dispatches_per_second", "max_concurrent_dispatches"):
        state_ceiling(topic, key, [queue.at("rate_limits").get(key)])


_READERS: Mapping[str, Callable[[Resource, Component, Cloud], None]] = {
    "aws_dynamodb_table": _state_table_ceilings,
    "azurerm_cosmosdb_account": _state_cosmos_ceilings,
    "aws_api_gateway_rest_api": state_throttles,
    "aws_apigatewayv2_api": state_throttles,
    "google_cloud_tasks_queue": _state_task_queue_ceilings,
}
