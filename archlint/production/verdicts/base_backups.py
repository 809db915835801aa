"""Finds databases of operators that have a destination for backups, but no schedule that takes any.

Sources: "Backup" of CloudNativePG, and "Point-in-time recovery" of Percona's and MariaDB's operators.
Crunchy takes one backup itself (`reconcileReplicaCreateBackup`), Zalando's image one each night
(`BACKUP_SCHEDULE` of Spilo). A schedule of Oracle's is enabled by default (its CRD).
The other operators archive no log.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping

from archlint.production.certainty import is_certain
from archlint.production.objects import Object, Objects
from archlint.production.parts import Part
from archlint.production.verdicts import NoEffect

_TAKES_A_BACKUP = re.compile(r"cnpg\W{1,9}backup|kind: \w{0,40}Backup|pgbackrest-backup")


def missing_base_backup(database: Object, objects: Objects) -> NoEffect | None:
    """Return why the backup settings of an operator's database take no regular base backup, or None.

    It is also None if a CronJob may take backups.
    """
    check = _BY_KIND.get(database.kind)
    verdict = check(database, objects) if check else None
    if verdict is None or any(_TAKES_A_BACKUP.search(str(job.spec.value)) for job in objects.of("CronJob")):
        return None
    return verdict


def _check_cloudnative_pg(database: Object, objects: Objects) -> NoEffect | None:
    """Return why a CloudNativePG cluster with backup settings gets no base backup, or None."""
    spec = database.spec
    if _is_replica(database):
        return None  # the backups of its source restore it
    schedules = [
        scheduled
        for scheduled in objects.of("ScheduledBackup.postgresql.cnpg.io")
        if not scheduled.spec["suspend"].flag()
    ]
    destination = spec["backup"].first("barmanObjectStore", "volumeSnapshot")
    if any(map(_is_backup_plugin, spec["plugins"].each())):
        destination = spec["plugins"]
    its_schedules = [schedule for schedule in schedules if _may_name(schedule, "cluster", database)]
    if its_schedules and all(_has_no_destination(schedule, database) for schedule in its_schedules):
        origin = its_schedules[0].spec.first("method", "cluster").origin
        return NoEffect(its_schedules[0].plain_kind, "no-destination", origin, meant_for="backup")
    return _check_schedule_objects(database, destination, schedules, "cluster", objects)


def _is_replica(database: Object) -> bool:
    """Return whether a CloudNativePG cluster is a replica of another cluster."""
    replica = database.spec["replica"]
    if not replica or replica["enabled"].flag() is False:
        return False
    # In a distributed topology each cluster has `replica`, which names the primary among them.
    return replica["primary"].text() != (replica["self"].text() or database.name)


def _has_no_destination(schedule: Object, database: Object) -> bool:
    """Return whether a schedule uses a method that the cluster does not configure, so that each backup fails."""
    if not is_certain(schedule.spec["method"]) or not is_certain(schedule.spec["cluster"]):
        return False
    method = schedule.spec["method"].text() or "barmanObjectStore"
    destination = database.spec["plugins"] if method == "plugin" else database.spec["backup"][method]
    return not destination


def _is_backup_plugin(plugin: Part) -> bool:
    """Return whether a plugin of CloudNativePG is enabled and archives the log or is Barman."""
    is_for_backups = plugin["isWALArchiver"].flag() or "barman" in (plugin["name"].text() or "")
    return is_for_backups and plugin["enabled"].flag() is not False


def _check_mariadb(database: Object, objects: Objects) -> NoEffect | None:
    """Return why a MariaDB with backup settings gets no scheduled backup, or None."""
    backups = objects.of("Backup.k8s.mariadb.com", "PhysicalBackup.k8s.mariadb.com")
    schedules = [
        backup for backup in backups if backup.spec["schedule"] and not backup.spec["schedule"]["suspend"].flag()
    ]
    return _check_schedule_objects(database, database.spec["pointInTimeRecoveryRef"], schedules, "mariaDbRef", objects)


def _check_schedule_objects(
    database: Object, destination: Part, schedules: list[Object], key: str, objects: Objects
) -> NoEffect | None:
    """Return a verdict if none of the `schedules` names the database under `key`, or None.

    The verdict is on a schedule that names no existing database, or else on the unused `destination`.
    """
    if any(_may_name(schedule, key, database) for schedule in schedules):
        return None
    for schedule in schedules:
        names_a_database = any(_may_name(schedule, key, other) for other in objects.of(database.kind))
        if names_a_database or schedule.namespace != database.namespace:
            continue
        reference = schedule.spec[key]
        may_mean_other_kind = bool(reference["kind"])
        if not may_mean_other_kind:
            return NoEffect(schedule.plain_kind, "other-database", reference["name"].origin, meant_for="backup")
    return _unscheduled_verdict(destination)


def _may_name(schedule: Object, key: str, database: Object) -> bool:
    """Return whether the reference under `key` of a schedule may mean this database."""
    reference = schedule.spec[key]
    if not is_certain(reference) or not is_certain(database.part["metadata"]["name"]):
        return True
    namespace = reference["namespace"].text() or schedule.namespace
    is_elsewhere = schedule.states_namespace and database.states_namespace and namespace != database.namespace
    return reference["name"].text() == database.name and not is_elsewhere


def _check_percona(database: Object, objects: Objects) -> NoEffect | None:
    """Return why a Percona database with backup settings gets no base backup, or None."""
    backup = database.spec["backup"]
    # The operator for MySQL has `schedule`, and that for MongoDB has `tasks`.
    schedules = backup.first("schedule", "tasks")
    if backup["enabled"].flag() is not False and _may_run(schedules):
        return _check_storage_names(schedules, backup["storages"])
    return _unscheduled_verdict(backup["pitr"] if backup["pitr"]["enabled"].flag() else backup["storages"])


def _check_storage_names(schedules: Part, storages: Part) -> NoEffect | None:
    """Return a verdict if each schedule names a storage that does not exist, which Percona skips, or None."""
    names = [schedule["storageName"] for schedule in schedules.each()]
    if names and all(name and is_certain(name) and not storages[name.text() or ""] for name in names):
        return NoEffect(str(schedules.name), "no-destination", names[0].origin, meant_for="backup")
    return None


def _check_innodb(database: Object, objects: Objects) -> NoEffect | None:
    """Return a verdict if an InnoDB cluster has backup schedules and all of them are disabled, or None."""
    schedules = database.spec["backupSchedules"]
    return None if _may_run(schedules) else _unscheduled_verdict(schedules)


def _check_crunchy(database: Object, objects: Objects) -> NoEffect | None:
    """Return a verdict if a Crunchy cluster has backup repositories but no schedule, or None."""
    repositories = database.spec.at("backups", "pgbackrest", "repos")
    if database.spec["standby"]["enabled"].flag() or any(repo["schedules"].value for repo in repositories.each()):
        return None
    # The operator takes only one backup, when it creates the cluster.
    return _unscheduled_verdict(repositories, "one-base-backup")


def _may_run(schedules: Part) -> bool:
    """Return whether a list of schedules is unknown, or has one that is not disabled."""
    return schedules.is_unknown or any(schedule["enabled"].flag() is not False for schedule in schedules.each())


def _unscheduled_verdict(setting: Part, because: str = "no-base-backup") -> NoEffect | None:
    """Return a verdict that this backup setting has no schedule; None if the setting is empty or unknown."""
    if setting.is_unknown or not setting.value:
        return None
    return NoEffect(str(setting.name), because, setting.origin, meant_for="backup")


_BY_KIND: Mapping[str, Callable[[Object, Objects], NoEffect | None]] = {
    "Cluster.postgresql.cnpg.io": _check_cloudnative_pg,
    "MariaDB.k8s.mariadb.com": _check_mariadb,
    "PerconaXtraDBCluster.pxc.percona.com": _check_percona,
    "PerconaServerMongoDB.psmdb.percona.com": _check_percona,
    "InnoDBCluster.mysql.oracle.com": _check_innodb,
    "PostgresCluster.postgres-operator.crunchydata.com": _check_crunchy,
}
