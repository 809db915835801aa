"""Drafts custom resources that ask an operator to run a datastore, a broker or a client of either.

Each entry says what base backups need (OPS115), and when a single instance blocks a node drain (LIM190). A PDB is a
PodDisruptionBudget.

- CloudNativePG: a `ScheduledBackup` that names the cluster and one of its configured methods in `method`. Blocked
  unless `enablePDB: false`.
- Zalando: nothing, because its image takes a nightly backup. Blocked unless `enable_pod_disruption_budget: false`.
- Crunchy: `schedules`, or the operator only takes the initial backup. Blocked by a declared `minAvailable`.
- Percona: `backup.schedule` or `backup.tasks`, with one of its `storages`. Blocked by a declared PDB.
- MariaDB: a scheduled `Backup` or `PhysicalBackup` that names it. Blocked by a declared PDB.
- Oracle MySQL: an enabled `backupSchedules` entry. Never blocked.
- Other operators' backups aren't checked. Spotahome Redis is always blocked. Elastic, OpenSearch, CockroachDB and
  Opstree Redis are blocked by a declared PDB. RabbitMQ, MongoDB Community and Prometheus create no PDB.
"""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from archlint.importers.drafting.verdicts import state_verdicts
from archlint.importers.sources.kubernetes.directory import Directory, Target
from archlint.importers.sources.kubernetes.grouped_notes import note_objects
from archlint.importers.sources.kubernetes.operators import others, postgres, strimzi
from archlint.importers.sources.kubernetes.operators.budgets import state_blocking_budget
from archlint.importers.sources.kubernetes.operators.resource import DraftContext, Resource
from archlint.production.objects import Objects
from archlint.production.verdicts.base_backups import missing_base_backup

KNOWN = strimzi.KNOWN | postgres.KNOWN
"""Kinds that only add to other resources, or say nothing about components."""


def resources_of(objects: Objects) -> list[Resource]:
    """Return the components that the custom resources of all known operators ask for."""
    return [*strimzi.resources_of(objects), *postgres.resources_of(objects), *others.resources_of(objects)]


def register_services(resources: Sequence[Resource], directory: Directory) -> None:
    """Register the Service names that operators create. A pooler's names lead through it to its database."""
    for resource in resources:
        if resource.section != "networks":
            for service, reads_only in resource.services.items():
                directory.add(resource.namespace, service, Target(resource.name, reads_only))
    for resource in resources:
        if resource.section == "networks":
            database = directory.named(resource.namespace, postgres.service_behind(resource))
            for service in resource.services:
                target = Target(database.name, through=resource.name) if database is not None else Target(resource.name)
                directory.add(resource.namespace, service, target)


def draft_components(resources: Sequence[Resource], around: DraftContext) -> None:
    """Add the component of each operator resource with its fields, and the Kafka topics."""
    for resource in resources:
        # One object may give several components, which a role such as "-pooler" tells apart.
        address = replace(resource.item.address, key=resource.role.lstrip("-") or None)
        component = around.draft.component(resource.section, resource.name, resource.origin, address)
        resource.state(resource, component, around)
        state_blocking_budget(resource, component, around)
        if (verdict := missing_base_backup(resource.item, around.objects)) is not None:
            state_verdicts(component, [verdict])
            if component.stated("backup.retention") or component.stated("backup.every"):  # no backup actually runs
                component.retract("backup")
    _draft_kafka_topics(resources, around)


def _draft_kafka_topics(resources: Sequence[Resource], around: DraftContext) -> None:
    """Add each Strimzi topic to its Kafka cluster, and add a note on those without one."""
    clusters = {
        (resource.namespace, resource.item.name): resource.name
        for resource in resources
        if resource.item.kind == strimzi.KAFKA and resource.section == "brokers"
    }
    orphans = strimzi.state_topics(around.objects, clusters, around)
    note_objects(
        around.draft,
        orphans,
        "doesn't belong to any Kafka cluster in these files",
        "don't belong to any Kafka cluster in these files",
    )
