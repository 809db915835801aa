"""Drafts PostgreSQL as the operators of Zalando and CloudNativePG run it."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.quantities import duration
from archlint.importers.sources.kubernetes.cron import state_backup_interval
from archlint.importers.sources.kubernetes.operators.resource import (
    DraftContext,
    Resource,
    count,
    primary_and_copies,
    state_no_backup,
    state_resources,
    state_settings,
    state_size,
    technology,
)
from archlint.production.certainty import is_certain
from archlint.production.objects import Object, Objects
from archlint.production.parts import Part

ZALANDO = "postgresql.acid.zalan.do"
CLUSTER, SCHEDULED, POOLER = (f"{kind}.postgresql.cnpg.io" for kind in ("Cluster", "ScheduledBackup", "Pooler"))
KNOWN = frozenset(
    {SCHEDULED, "OperatorConfiguration.acid.zalan.do"}
    | {f"{kind}.postgresql.cnpg.io" for kind in ("Backup", "Database", "ImageCatalog", "ClusterImageCatalog")}
)
ZALANDO_POOLERS = 2
"""The default of `connection_pooler_number_of_instances`."""
_SYNCHRONOUS = {"any": "quorum", "first": "sync"}


def resources_of(objects: Objects) -> Iterator[Resource]:
    """Yield a component for each PostgreSQL cluster and each pooler of Zalando or CloudNativePG."""
    for item in objects.of(ZALANDO):
        services = primary_and_copies(item.name, f"{item.name}-repl")
        yield Resource(item, "datastores", item.name, services, _state_zalando)
        has_pooler = item.spec["enableConnectionPooler"].flag()
        if has_pooler or (has_pooler is None and item.spec["connectionPooler"].is_mapping):
            services = primary_and_copies(f"{item.name}-pooler")
            yield Resource(item, "networks", f"{item.name}-pooler", services, _state_zalando_pooler, "-pooler")
    backups: dict[tuple[str, str], list[Object]] = {}
    for item in objects.of(SCHEDULED):
        backups.setdefault((item.namespace, item.spec["cluster"]["name"].text() or ""), []).append(item)
    for item in objects.of(CLUSTER):
        services = primary_and_copies(f"{item.name}-rw", f"{item.name}-ro", f"{item.name}-r")
        yield Resource(
            item,
            "datastores",
            item.name,
            services,
            _state_cloudnativepg,
            parts=backups.get((item.namespace, item.name), []),
        )
    for item in objects.of(POOLER):
        yield Resource(item, "networks", item.name, primary_and_copies(item.name), _state_pooler)


def _state_zalando(resource: Resource, component: Component, around: DraftContext) -> None:
    """Set the version, nodes, disk, settings, replication mode and logical backup of a Zalando cluster."""
    spec = resource.spec
    version = spec["postgresql"]["version"]
    component.state("technology", technology("postgresql", version.text()), version.origin)
    _state_nodes(component, spec["numberOfInstances"], "Patroni")
    state_size(component, spec["volume"]["size"])
    state_settings(component, spec["postgresql"]["parameters"])
    synchronous = spec["patroni"]["synchronous_mode"]
    if synchronous.flag() is not None and (count(spec["numberOfInstances"]) or 0) > 1:
        component.state("replication.mode", "sync" if synchronous.flag() else "async", synchronous.origin)
        strict = spec["patroni"]["synchronous_mode_strict"]
        if synchronous.flag() and is_certain(strict):
            component.entry("settings", "synchronous_mode_strict", bool(strict.flag()), (strict or synchronous).origin)
    if spec["standby"].is_mapping:
        message = f"'{component.name}' is a standby. Declare its primary with `replica_of` in a manifest"
        around.draft.note(message, spec["standby"].origin, kind="standby", subjects=[component.name])
    schedule = spec["logicalBackupSchedule"]
    if spec["enableLogicalBackup"].flag() and is_certain(schedule):
        state_backup_interval(component, schedule.text() or "30 00 * * *", schedule.origin)


def _state_zalando_pooler(resource: Resource, component: Component, around: DraftContext) -> None:
    """Set the PgBouncer of a Zalando cluster, with its instances and its dependency on the database."""
    pooler = resource.spec["connectionPooler"]
    switch = resource.spec["enableConnectionPooler"]
    switch = switch if switch else pooler
    component.state("kind", "pooler", switch.origin)
    component.state("technology", "pgbouncer", switch.origin)
    component.state(
        "instances", count(pooler["numberOfInstances"], ZALANDO_POOLERS), pooler["numberOfInstances"].origin
    )
    _depend_on_database(resource, component, switch, around)


def _state_cloudnativepg(resource: Resource, component: Component, around: DraftContext) -> None:
    """Set the version, nodes, disk, settings, replication, backups and placement of a CloudNativePG cluster."""
    spec = resource.spec
    image = spec["imageName"] if spec["imageName"] else spec["imageCatalogRef"]["major"]
    version = (image.text() or "").rpartition(":")[2]
    component.state("technology", technology("postgresql", version), image.origin if image else resource.origin)
    _state_nodes(component, spec["instances"], "CloudNativePG")
    if not spec["instances"]:
        component.state("instances", 1, resource.origin.noted("CloudNativePG's default"))
    state_size(component, spec["storage"]["size"])
    state_settings(component, spec["postgresql"]["parameters"])
    state_resources(component, spec["resources"])
    _state_synchronous(component, spec)
    _state_backup(resource, component)
    scheduled_backups = resource.parts
    if not scheduled_backups and not spec["replica"]:
        state_no_backup(resource, component, around, spec["backup"], spec["plugins"])
    _state_placement(resource, component)
    source = spec["replica"]["source"]
    if spec["replica"]["enabled"].flag() and around.draft.find(source.text() or "") is not None:
        component.state("replica_of", source.text(), source.origin)


def _state_nodes(component: Component, instances: Part, operator: str) -> None:
    """Set the number of instances, and automatic failover if there are several."""
    nodes = count(instances)
    component.state("instances", nodes, instances.origin)
    # The operators promote a replica themselves, and keep the old primary from writing.
    if nodes is not None and nodes > 1:
        component.state(
            "failover.automatic", True, instances.origin.noted(f"{operator} promotes a replica automatically")
        )


def _state_synchronous(component: Component, spec: Part) -> None:
    """Set the replication mode of a CloudNativePG cluster if it has synchronous replicas."""
    synchronous = spec["postgresql"]["synchronous"]
    min_sync_replicas = spec["minSyncReplicas"]
    method = synchronous["method"].text()
    durability = synchronous["dataDurability"]
    if durability.text() == "preferred":  # the operator stops waiting for lost standbys
        component.state("replication.mode", "semi-sync", durability.origin)
        component.entry("settings", "synchronous_mode_strict", False, durability.origin)
    elif method:
        component.state("replication.mode", _SYNCHRONOUS.get(method), synchronous["method"].origin)
        has_other_standbys = synchronous["standbyNamesPre"] or synchronous["standbyNamesPost"]
        if method in _SYNCHRONOUS and is_certain(synchronous) and not has_other_standbys:
            names = f"{method.upper()} {count(synchronous['number'], 1)} (*)"
            component.entry("settings", "synchronous_standby_names", names, synchronous["method"].origin)
    elif (count(min_sync_replicas) or 0) > 0:
        component.state("replication.mode", "quorum", min_sync_replicas.origin)


def _state_backup(resource: Resource, component: Component) -> None:
    """Set the backup retention of a CloudNativePG cluster, and the interval of its scheduled backup."""
    backup = resource.spec["backup"]
    retention = backup["retentionPolicy"]
    text = retention.text() or ""
    days = {"d": 1, "w": 7, "m": 30}.get(text[-1:], 0)
    if days and text[:-1].isdigit():
        component.state("backup.retention", duration(int(text[:-1]) * days * 86_400), retention.origin)
    for scheduled in resource.parts:
        if not scheduled.spec["suspend"].flag():
            schedule = scheduled.spec["schedule"]
            state_backup_interval(component, schedule.text() or "", schedule.origin)


def _state_placement(resource: Resource, component: Component) -> None:
    """Set the spread or anti-affinity of a CloudNativePG cluster.

    If any `scheduling` field is set, also set the operator's default anti-affinity, budget and probes.
    """
    affinity = resource.spec["affinity"]
    budget = resource.spec["enablePDB"]
    key = affinity["topologyKey"]
    kind = affinity["podAntiAffinityType"]
    has_anti_affinity = affinity["enablePodAntiAffinity"].flag() is not False  # it is on by default
    if has_anti_affinity and "zone" in (key.text() or ""):
        component.state("scheduling.spread", "zone", key.origin)
    elif has_anti_affinity and kind.text() in ("required", "preferred"):
        component.state("scheduling.anti_affinity", kind.text(), kind.origin)
    if component.stated("scheduling") is None:
        return
    default = resource.origin.noted("CloudNativePG's default")
    placed = component.stated("scheduling.spread") or component.stated("scheduling.anti_affinity")
    if not placed and is_certain(affinity) and has_anti_affinity:
        component.state("scheduling.anti_affinity", "preferred", default)
    if budget.flag() is not False and is_certain(budget) and (count(resource.spec["instances"]) or 0) > 1:
        component.state("scheduling.disruption_budget.max_unavailable", 1, default)
    for probe in ("liveness", "readiness", "startup"):
        component.item("health_check", probe, resource.origin.noted("CloudNativePG probes instances"))


def _state_pooler(resource: Resource, component: Component, around: DraftContext) -> None:
    """Set the instances and settings of a CloudNativePG pooler, and its dependency on the database."""
    spec = resource.spec
    component.state("kind", "pooler", resource.origin)
    component.state("technology", "pgbouncer", spec["pgbouncer"].origin)
    component.state("instances", count(spec["instances"], 1), spec["instances"].origin)
    state_settings(component, spec["pgbouncer"]["parameters"])
    _depend_on_database(resource, component, spec["cluster"]["name"], around)


def service_behind(pooler: Resource) -> str:
    """Return the name of the Service to which a pooler passes connections."""
    if pooler.item.kind == ZALANDO:
        return pooler.item.name
    suffix = "ro" if pooler.spec["type"].text() == "ro" else "rw"
    return f"{pooler.spec['cluster']['name'].text()}-{suffix}"


def _depend_on_database(resource: Resource, component: Component, reference: Part, around: DraftContext) -> None:
    """Let a pooler depend on the database behind it, if that is in the files."""
    target = around.directory.named(resource.namespace, service_behind(resource))
    if target is not None:
        component.depend(target.name, reference.origin)
