"""Drafts what decides the prices of Google Cloud resources. Defaults are from the provider's argument reference."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.drafting.resources import Resource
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
from archlint.importers.sources.cloud.google import REGIONAL_ZONES, nodes_of, pools_of, zones_of
from archlint.production.values import Value

BOOT_GB, NODE_GB, LOCAL_GB, DATABASE_GB = 10, 100, 375, 10
_TEMPLATES = ("google_compute_instance_template", "google_compute_region_instance_template")


def _disk_items(disk: Value, size: float, kind: str = "pd-standard") -> Iterator[Item]:
    """Yield the billed items of a disk: its size in GB and provisioned IOPS. `size` and `kind` are defaults."""
    kind = text(disk.get("disk_type") or disk.get("type"), kind).rpartition("/")[2]
    kind = {"PERSISTENT": "pd-standard", "SCRATCH": "local-ssd"}.get(kind, kind)
    yield kind, number(disk.get("disk_size_gb", "size"), LOCAL_GB if kind == "local-ssd" else size)
    if kind.endswith("extreme"):
        yield f"{kind} IOPS", number(disk.get("provisioned_iops"), None)


def _attached_items(machine: Value) -> Iterator[Item]:
    """Yield the local SSDs, ephemeral public addresses and GPUs of a machine as billed items."""
    local = number(machine.get("local_ssd_count"), len(list(machine.get("scratch_disk").blocks())))
    yield "local-ssd", local and local * LOCAL_GB
    addresses = (
        config for card in machine.get("network_interface").blocks() for config in card.get("access_config").blocks()
    )
    yield "google_compute_address", sum(not config.get("nat_ip") for config in addresses)
    for card in machine.get("guest_accelerator").blocks():
        yield text(card.get("type"), "unknown").rpartition("/")[2], number(card.get("count"), 1)


def _is_spot(machine: Value) -> bool:
    is_set = machine.get("preemptible").flag() or machine.get("spot").flag()
    return bool(is_set) or machine.get("provisioning_model").text() == "SPOT"


def _bill_machine(body: Value, bill: Bill) -> None:
    """Record the type, disks, attachments and image of a Compute Engine instance or instance template."""
    bill.copy_setting("machine_type", body.get("machine_type"))
    bill.set_setting("provisioning_model", "spot" if _is_spot(body.at("scheduling")) else None)
    # An instance has `boot_disk`, and a template has `disk` blocks. A disk with a `source` is a separate resource.
    boot = body.at("boot_disk")
    disks = [boot.at("initialize_params")] if boot and not boot.get("source") else list(body.get("disk").blocks())
    bill.add_per_instance(item for disk in disks if not disk.get("source") for item in _disk_items(disk, BOOT_GB))
    bill.add_per_instance(_attached_items(body))
    state_image([disk.get("image", "source_image") for disk in disks], bill)


def _bill_instance_group(resource: Resource, bill: Bill) -> None:
    for template in bill.cloud.reached(resource.get("version", "instance_template"), *_TEMPLATES)[:1]:
        _bill_machine(template.body, bill)


def _read_node_pool(pool: Value, zones: int, is_default: bool = False) -> MachinePool:
    """Return the machine type, sizes and disks of a GKE node pool that runs in this many zones."""
    config = pool.at("node_config")
    machine = text(config.get("machine_type"), "e2-medium")
    if _is_spot(config):
        machine += " spot"
    if text(config.get("image_type"), "").upper().startswith("WINDOWS"):
        machine += " windows"
    least, most = nodes_of(pool, zones, is_default) or (None, None)
    return MachinePool(machine, least, most, (*_disk_items(config, NODE_GB, "pd-balanced"), *_attached_items(config)))


def _bill_gke_cluster(resource: Resource, bill: Bill) -> None:
    """Bill the node pools of a GKE cluster without Autopilot. A default pool without a size is an unknown amount."""
    zones = len(zones_of(resource)) or REGIONAL_ZONES
    pools = [_read_node_pool(pool, zones, is_default=pool is resource.body) for pool in pools_of(resource, bill.cloud)]
    if resource.get("enable_autopilot").flag():
        return
    bill.add_pools("machine_type", pools)
    has_default = not resource.get("remove_default_node_pool").flag() and not resource.at("node_pool")
    if pools and has_default and resource.get("initial_node_count").integer() is None:
        bill.add("nodes of the default pool", count=None)


def _bill_lone_node_pool(resource: Resource, bill: Bill) -> None:
    """Bill a GKE node pool, unless it is billed with its cluster."""
    clusters = bill.cloud.of("google_container_cluster")
    if not any(pool is resource for cluster in clusters for pool in bill.cloud.attached(cluster, resource.type)):
        bill.add_pools(key="", pools=[_read_node_pool(resource.body, len(zones_of(resource)) or REGIONAL_ZONES)])


def _bill_sql_instance(resource: Resource, bill: Bill) -> None:
    settings = resource.at("settings")
    bill.copy_setting("disk_type", settings.get("disk_type"), "pd_ssd")
    if bill.stated("disk.size") is None:
        bill.add_per_instance([("SSD storage, one zone", number(settings.get("disk_size"), DATABASE_GB))])


def _bill_redis(resource: Resource, bill: Bill) -> None:
    bill.state("billing.product", "memorystore")
    if resource.type == "google_redis_cluster":
        bill.set_setting("node_type", text(resource.get("node_type"), "REDIS_HIGHMEM_MEDIUM"))
        return
    bill.copy_setting("sku", resource.get("tier"), "basic")
    bill.add("read replicas", 1 if resource.get("read_replicas_mode").text() == "READ_REPLICAS_ENABLED" else 0)


def _bill_valkey(resource: Resource, bill: Bill) -> None:
    bill.state("billing.product", "memorystore")
    bill.set_setting("node_type", resource.get("node_type").text())


def _bill_spanner(resource: Resource, bill: Bill) -> None:
    units = number(resource.get("processing_units")) or 0
    # From 1,000 processing units up, the nodes are already counted as the component's instances.
    bill.add("node", units / 1000 if units < 1000 else 0)
    bill.copy_setting("edition", resource.get("edition"), "standard")


def _bill_cloud_run(resource: Resource, bill: Bill) -> None:
    template = resource.at("template")
    resources = (template.at("spec") or template).at("containers", "resources")
    bill.state("scheduling.requests.cpu", parse_cpu_count(resources.at("limits").get("cpu")))
    throttled = template.at("metadata", "annotations").get("run.googleapis.com/cpu-throttling")
    is_always_allocated = resources.get("cpu_idle").flag() is False or throttled.flag() is False
    bill.set_setting("cpu_allocation", "always" if is_always_allocated else None)


COMPONENTS: BillersByType = {
    "google_compute_instance": lambda resource, bill: _bill_machine(resource.body, bill),
    "google_compute_instance_group_manager": _bill_instance_group,
    "google_compute_region_instance_group_manager": _bill_instance_group,
    "google_container_cluster": _bill_gke_cluster,
    "google_sql_database_instance": _bill_sql_instance,
    "google_redis_instance": _bill_redis,
    "google_redis_cluster": _bill_redis,
    "google_memorystore_instance": _bill_valkey,
    "google_spanner_instance": _bill_spanner,
    "google_cloud_run_service": _bill_cloud_run,
    "google_cloud_run_v2_service": _bill_cloud_run,
    "google_storage_bucket": lambda one, bill: bill.copy_setting("storage_class", one.get("storage_class"), "standard"),
    "google_compute_global_forwarding_rule": sold_as("cloud-load-balancing"),
    "google_compute_forwarding_rule": sold_as("cloud-load-balancing"),
}
OTHERS: BillersByType = {
    "google_container_node_pool": _bill_lone_node_pool,
    "google_compute_disk": lambda resource, bill: bill.add_all(_disk_items(resource.body, BOOT_GB)),
    **dict.fromkeys(
        ("google_compute_address", "google_compute_global_address"),
        lambda resource, bill: bill.add(resource.type, resource.get("address_type").text() != "INTERNAL"),
    ),
}
