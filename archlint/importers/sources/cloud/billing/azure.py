"""Drafts what decides the prices of Azure resources. Defaults are from the provider's argument reference."""

from __future__ import annotations

import math
import re
from collections.abc import Callable

from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.azure import PLAN_TYPES, WEB
from archlint.importers.sources.cloud.billing.bill import (
    Bill,
    BillersByType,
    Item,
    MachinePool,
    number,
    parse_cpu_count,
    sold_as,
    text,
)
from archlint.importers.sources.cloud.billing.surcharges import state_image
from archlint.production.values import Value

LINUX_GB, WINDOWS_GB, NODE_GB = 30, 127, 128
_DISKS = {"Premium_LRS": "Premium SSD", "StandardSSD_LRS": "Standard SSD", "Standard_LRS": "Standard HDD"}
_POOL = "azurerm_kubernetes_cluster_node_pool"
_PAY_PER_USE_PLANS = ("Y1", "FC1")
"""Plans of functions that have no machines."""
_HUB_UNIT, _REQUEST_UNITS = "Event Hubs Standard throughput unit", "request units a second"


def _disk_item(kind: str, size: float | None) -> Item:
    """Return the price list's name of a disk, and its size rounded up to a power of two, as disks are sold."""
    name = _DISKS.get(kind, kind)
    if not size:
        return name, size
    smallest_disk_gb = 4
    return name, 2 ** math.ceil(math.log2(max(size, smallest_disk_gb)))


def _managed_disk_item(disk: Value, size: float | None) -> Item:
    """Return the billed item of a managed disk. `size` is the default in GB; an ephemeral disk has size 0."""
    kind = text(disk.get("storage_account_type", "managed_disk_type"), "Standard_LRS")
    return _disk_item(kind, 0 if disk.at("diff_disk_settings") else number(disk.get("disk_size_gb"), size))


def _bill_virtual_machine(resource: Resource, bill: Bill) -> None:
    is_windows = "windows" in resource.type or bool(resource.at("os_profile_windows_config"))
    bill.set_setting("os_type", "windows" if is_windows else None)
    bill.copy_setting("license_type", resource.get("license_type"), "none")
    bill.set_setting("capacity_type", "spot" if resource.get("priority").text() == "Spot" else None)
    state_image([resource.get("source_image_reference", "storage_image_reference").block().get("offer")], bill)
    os_disks = resource.get("os_disk", "storage_os_disk").blocks()
    bill.add_per_instance(_managed_disk_item(disk, WINDOWS_GB if is_windows else LINUX_GB) for disk in os_disks)
    bill.add_per_instance(
        _managed_disk_item(disk, size=None) for disk in resource.get("data_disk", "storage_data_disk").blocks()
    )


def _read_node_pool(pool: Value) -> MachinePool:
    """Return the machine type, sizes and disk of an AKS node pool."""
    machine = text(pool.get("vm_size"), "unknown")
    # An `s` in the size's name, as in `Standard_D2s_v3`, means that it supports premium storage.
    disk_type = "Premium_LRS" if re.search(r"_[a-z]{1,2}\d{1,3}[a-z]{0,3}s|_ds", machine.lower()) else "Standard_LRS"
    size = 0 if pool.get("os_disk_type").text() == "Ephemeral" else number(pool.get("os_disk_size_gb"), NODE_GB)
    if any(text(pool.get(name), "").startswith("Windows") for name in ("os_type", "os_sku")):
        machine += " windows"
    if pool.get("priority").text() == "Spot":
        machine += " spot"
    max_nodes = number(pool.get("max_count"))
    min_nodes = number(pool.get("min_count" if max_nodes else "node_count") or pool.get("min_count"), 1)
    return MachinePool(machine, min_nodes, max_nodes or min_nodes, (_disk_item(disk_type, size),))


def _bill_aks_cluster(resource: Resource, bill: Bill) -> None:
    pools = [resource.at("default_node_pool"), *(pool.body for pool in bill.cloud.attached(resource, _POOL))]
    bill.add_pools("vm_size", [_read_node_pool(pool) for pool in pools])


def _bill_lone_node_pool(resource: Resource, bill: Bill) -> None:
    """Bill an AKS node pool, unless it is billed with its cluster."""
    if bill.cloud.single(resource.get("kubernetes_cluster_id"), "azurerm_kubernetes_cluster") is None:
        bill.add_pools(key="", pools=[_read_node_pool(resource.body)])


def _service_plan_of(app: Resource, cloud: Cloud) -> Resource | None:
    return cloud.single(app.get("service_plan_id", "app_service_plan_id"), *PLAN_TYPES)


def _workers_of_plan(plan: Resource) -> MachinePool:
    """Return the machines of an App Service plan as a pool."""
    machine = text(plan.get("sku_name") or plan.at("sku").get("size"), "unknown")
    # The older resource type marks a Linux plan with `kind` or `reserved`.
    system = plan.get("os_type").text() or plan.get("kind").text() or ("Linux" if plan.get("reserved").flag() else "")
    count = number(plan.get("worker_count") or plan.at("sku").get("capacity"), 1)
    if system.lower() != "linux":
        machine += " windows"
    return MachinePool(machine, count, count)


def _apps_on_plan(plan: Resource, cloud: Cloud) -> list[Resource]:
    return [app for app in cloud.of(*WEB) if app.component is not None and _service_plan_of(app, cloud) is plan]


def _bill_app(resource: Resource, bill: Bill) -> None:
    """Bill the App Service plan of an app. A plan is billed once, with its first app."""
    plan = _service_plan_of(resource, bill.cloud)
    if plan is None:
        return
    workers = _workers_of_plan(plan)
    if workers.machine.partition(" ")[0] in _PAY_PER_USE_PLANS:
        return
    bill.state("billing.product", "app-service" if "function" in resource.type else None)
    if _apps_on_plan(plan, bill.cloud)[0] is not resource:
        bill.add_paid_elsewhere(workers.machine)
    elif bill.stated("instances") is None:
        bill.add(workers.machine, workers.least)
    else:
        # The app already has the plan's instance count, so only its size is missing, as in "P1v3 windows".
        machine, _, system = workers.machine.partition(" ")
        bill.set_setting("sku_name", machine)
        bill.set_setting("os_type", system)


def _bill_plan_without_apps(resource: Resource, bill: Bill) -> None:
    """Bill the workers of an App Service plan that no app is billed for, unless it is pay-per-use."""
    workers = _workers_of_plan(resource)
    if not _apps_on_plan(resource, bill.cloud) and workers.machine.partition(" ")[0] not in _PAY_PER_USE_PLANS:
        bill.add_pools(key="", pools=[workers])


def _bill_sql_database(resource: Resource, bill: Bill) -> None:
    bill.copy_setting("sku_name", resource.get("sku_name", "requested_service_objective_name"))
    bill.copy_setting("license_type", resource.get("license_type"), "licenseincluded")
    bill.add("read replicas", number(resource.get("read_replica_count")))


def _bill_redis(resource: Resource, bill: Bill) -> None:
    """Set the node type to a name such as `Standard_C1`, or to the SKU alone if its size is unknown."""
    parts = [resource.get(name).text() for name in ("sku_name", "family", "capacity")]
    bill.set_setting("node_type", "{}_{}{}".format(*parts) if all(parts) else parts[0])


def _bill_storage_account(resource: Resource, bill: Bill) -> None:
    bill.copy_setting("access_tier", resource.get("access_tier"), "hot")
    bill.copy_setting("account_tier", resource.get("account_tier"), "standard")


def _bill_cosmos_account(resource: Resource, bill: Bill) -> None:
    """Bill the throughput of the account's databases and containers, once for each region."""
    regions = max(1, len(list(resource.get("geo_location").blocks())))
    for part in bill.cloud:
        if part.type.startswith("azurerm_cosmosdb_") and bill.cloud.single(part.get("account_name")) is resource:
            provisioned = number(part.get("throughput"))
            autoscale_max = number(part.at("autoscale_settings").get("max_throughput"))
            # Autoscale costs 1.5 times as much, and bills at least a tenth of its maximum.
            autoscale_ceiling = 1.5 * (autoscale_max or 0) * regions
            if provisioned is None or autoscale_max is None:
                min_billed = None  # unknown
            else:
                autoscale_floor = 0.15 * autoscale_max
                min_billed = (autoscale_floor or provisioned) * regions
            bill.add(_REQUEST_UNITS, min_billed, most=autoscale_ceiling)


def _bill_event_hubs(resource: Resource, bill: Bill) -> None:
    """Bill the throughput units of a basic or standard namespace, unless its settings already have a fixed number."""
    if bill.stated("settings.throughputUnits") is None and bill.stated("settings.tier") in ("basic", "standard"):
        bill.add(_HUB_UNIT, number(resource.get("capacity"), 1), number(resource.get("maximum_throughput_units")))


def _bill_application_gateway(resource: Resource, bill: Bill) -> None:
    sku = resource.at("sku")
    scaling = resource.at("autoscale_configuration")
    bill.state("billing.product", "application-gateway")
    bill.copy_setting("sku", sku.get("name"))
    if not (sku.get("name").text() or "").endswith("_v2"):
        return
    min_instances = number(scaling.get("min_capacity") if scaling else sku.get("capacity"))
    # An instance counts as ten capacity units.
    min_units = None if min_instances is None else 10 * min_instances
    max_units = 10 * (number(scaling.get("max_capacity")) or 0)
    bill.add("capacity units", min_units, most=max_units)


def _bill_api_management(resource: Resource, bill: Bill) -> None:
    sku, _, units = (resource.get("sku_name").text() or "").partition("_")
    bill.state("billing.product", "api-management")
    bill.set_setting("sku", sku)
    bill.set_setting("units", int(units) if units.isdecimal() else None)


def _bill_search_service(resource: Resource, bill: Bill) -> None:
    bill.state("billing.product", "azure-search")
    bill.copy_setting("sku", resource.get("sku"))
    replicas, partitions = (number(resource.get(f"{name}_count"), 1) for name in ("replica", "partition"))
    bill.set_setting("units", int((replicas or 0) * (partitions or 0)))
    bill.set_setting("partition_count", int(partitions or 0))


def _bill_container_app(resource: Resource, bill: Bill) -> None:
    bill.state("billing.product", "container-apps")
    containers = list(resource.at("template").get("container").blocks())
    bill.state("scheduling.requests.cpu", parse_cpu_count(containers[0].get("cpu")) if containers else None)
    bill.add("further containers", len(containers[1:]))


def _bill_container_group(resource: Resource, bill: Bill) -> None:
    bill.state("billing.product", "container-instances")
    bill.copy_setting("os_type", resource.get("os_type"), "linux")
    for container in resource.get("container").blocks():
        bill.add("Container Instances vCPU", number(container.get("cpu"), None))
        bill.add("Container Instances memory", number(container.get("memory"), None))


def _bill_container_registry(resource: Resource, bill: Bill) -> None:
    regions = 1 + len(list(resource.get("georeplications").blocks()))
    bill.add(f"{resource.type} {text(resource.get('sku'), 'Basic')}", regions)


def _biller_by_sku(default: str) -> Callable[[Resource, Bill], None]:
    """Return a function that bills one item named after the resource's type and SKU."""
    return lambda resource, bill: bill.add(f"{resource.type} {text(resource.get('sku'), default)}", 1)


_SYSTEMS = ("linux_", "windows_")
COMPONENTS: BillersByType = {
    **{f"azurerm_{system}virtual_machine": _bill_virtual_machine for system in ("", *_SYSTEMS)},
    **{f"azurerm_{system}virtual_machine_scale_set": _bill_virtual_machine for system in ("orchestrated_", *_SYSTEMS)},
    "azurerm_kubernetes_cluster": _bill_aks_cluster,
    **dict.fromkeys(WEB, _bill_app),
    "azurerm_mssql_database": _bill_sql_database,
    "azurerm_sql_database": _bill_sql_database,
    "azurerm_mysql_flexible_server": lambda one, bill: bill.copy_setting("iops", one.at("storage").get("iops")),
    "azurerm_redis_cache": _bill_redis,
    "azurerm_storage_account": _bill_storage_account,
    "azurerm_cosmosdb_account": _bill_cosmos_account,
    "azurerm_eventhub_namespace": _bill_event_hubs,
    "azurerm_servicebus_namespace": lambda resource, bill: bill.copy_setting("capacity", resource.get("capacity")),
    "azurerm_application_gateway": _bill_application_gateway,
    "azurerm_api_management": _bill_api_management,
    "azurerm_search_service": _bill_search_service,
    "azurerm_container_app": _bill_container_app,
    "azurerm_container_group": _bill_container_group,
    "azurerm_lb": sold_as("azure-load-balancer", sku="sku"),
    "azurerm_firewall": sold_as("azure-firewall", sku_tier="sku_tier"),
    "azurerm_cdn_frontdoor_profile": sold_as("", sku="sku_name"),
    "azurerm_frontdoor": lambda _, bill: bill.set_setting("sku", "classic"),
}
OTHERS: BillersByType = {
    _POOL: _bill_lone_node_pool,
    **dict.fromkeys(PLAN_TYPES, _bill_plan_without_apps),
    "azurerm_managed_disk": lambda resource, bill: bill.add(*_managed_disk_item(resource.body, None)),
    "azurerm_container_registry": _bill_container_registry,
    "azurerm_bastion_host": _biller_by_sku("Basic"),
    "azurerm_virtual_network_gateway": _biller_by_sku("Basic"),
}
