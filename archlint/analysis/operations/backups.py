"""Reads from a store's fields and settings how its data is backed up."""

from __future__ import annotations

from archlint.analysis.limits.disks import share_of_a_node
from archlint.analysis.operations.derived_data import rebuilds_of
from archlint.analysis.settings.meanings import seconds_in, setting_for, switch_for
from archlint.system.elements import NONE, Broker, Cache, Component, Datastore, stated

LINE_RATE = 1.25e9
"""Bytes a second of a network of 10 Gbit/s."""

ON_PURPOSE = 3600.0
"""From this lag in seconds, people have time to stop a replica before it repeats a mistake."""
LEAST_DELAY = 600.0
"""From this configured delay in seconds, people have time to stop a replica. Unlike lag, it is always there."""


def configured_backup(store: Datastore) -> str | None:
    """Return "automatic" or "none" as a managed service's settings say of backups, or None if they do not say."""
    retention = seconds_in(setting_for("backup-retention", store))
    has_backups = switch_for("backups", store) if retention is None else retention > 0
    if has_backups is not None:
        return "automatic" if has_backups else NONE
    return "automatic" if switch_for("point-in-time-recovery", store) else None  # without it there may be snapshots


def backup_of(store: Datastore) -> object:
    """Return the store's declared backup, or otherwise the configured one, or None if nothing is known.

    A backup with a retention of 0 counts as `none`.
    """
    if stated(store.spec, "backup.retention") == 0:
        return NONE
    return configured_backup(store) if store.spec.backup is None else store.spec.backup


def copy_time(store: Datastore | Cache | Broker) -> float | None:
    """Return the seconds to copy the data to all nodes in parallel at LINE_RATE, or None without a size.

    No restore from files is faster.
    """
    size = store.spec.size
    return None if size is None else float(size) * share_of_a_node(store) / LINE_RATE


def keeps_versions(store: Component) -> bool:
    """Return whether an object store keeps objects that are deleted or overwritten."""
    return bool(switch_for("versioning", store))


def is_saved_otherwise(store: Datastore) -> bool:
    """Return whether deleted data can be recovered from old versions, or from the backup of a replica."""
    backups = (replica.spec.backup or configured_backup(replica) for replica in _replicas(store))
    return keeps_versions(store) or any(backup not in (None, NONE) for backup in backups)


def returns_without_restore(store: Component, seconds: float) -> bool:
    """Return whether damaged data can come from a delayed copy, or be rebuilt from its source within `seconds`."""
    replicas = _replicas(store)
    for copy in (store, *replicas):
        configured_delay = seconds_in(setting_for("earlier-state", copy))
        if configured_delay is not None and configured_delay >= LEAST_DELAY:
            return True
    # A replica with a long lag can be stopped before it applies the damage.
    lags = [stated(replica.spec, "replication.lag_p99") for replica in replicas]
    members = stated(store.spec, "replication.members")
    if isinstance(members, list):
        lags += [member.lag_p99 for member in members]
    has_long_lag = any(isinstance(lag, float | int) and lag >= ON_PURPOSE for lag in lags)
    if has_long_lag:
        return True
    return any(rebuild.rebuild_time is not None and rebuild.rebuild_time <= seconds for rebuild in rebuilds_of(store))


def _replicas(store: Component) -> list[Datastore]:
    return [edge.source for edge in store.incoming if edge.kind == "replica_of" and isinstance(edge.source, Datastore)]
