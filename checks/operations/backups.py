"""Datastores whose data cannot be restored."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.machines import is_managed
from archlint.analysis.operations.backups import backup_of, is_saved_otherwise
from archlint.analysis.operations.derived_data import fills_again, has_a_source
from archlint.analysis.primitives.message_loss import must_be_kept
from archlint.analysis.replication.counts import replication_of
from archlint.analysis.replication.failover import coordinates
from archlint.analysis.requests.slo_scope import is_critical
from archlint.analysis.technology import behaves, is_search_index, keeps_objects, runs, server_of
from archlint.checks.findings.assumed_harm import assume_data_matters, traits_for
from archlint.checks.fixes.settings import in_manifest
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Remedy,
    Rise,
    check,
    quoted_edit,
    stated,
)

_POINT_IN_TIME = "backup.point_in_time: 5m"


@check("OPS010", "no-backup", severity=ERROR, core=True, harm=5, when=2, rises=(Rise(2, WARNING, ERROR),))
def no_backup(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """A database has no backup, so deleted data can't be restored.

    What it finds: a datastore with `backup: none`, or with settings that disable backups (`BackupRetentionPeriod: 0`).
    If the manifest doesn't mention backups, archlint asks about them.

    This is normally an error. It is a warning for:

    - search indexes, metrics databases and coordination services
    - datastores with `delete.mode: soft`, unless the data is critical
    - cloud storage buckets, which often hold only copies, unless their `tier` is critical
    - Amazon RDS, Cloud SQL and DynamoDB with `backup.point_in_time: none` and neither `backup.every` nor `rpo`
      (DynamoDB only if an SLO is declared)
    - backups that are off by default because a deployment file omits the setting

    Replicas and failover are not backups. Any of these satisfies the check:

    - backups or point-in-time recovery in a managed service's settings
    - a backup taken from a replica
    - bucket `versioning`
    - data that can be rebuilt from another datastore

    Why it matters: replication copies a bad write, dropped table or corrupt page to every replica within seconds. You
    can only recover from a copy that was taken before the mistake and stored separately.

    At 3 AM: a migration or a colleague has deleted rows, the deletion has reached every replica, and there is nothing
    to restore from. Stop all writes and preserve the disks and log files. Then look for copies of the data in exports,
    caches, events and callers' logs.

    How to fix: take backups and archive the transaction log for point-in-time recovery (`backup.point_in_time`). Keep
    both in another region or account. Test a restore, and record the date in `backup.proven`.

    When it is wrong: if you can afford to lose the data, set `tier: best-effort`. If it comes from another datastore,
    declare the source (`replica_of`, or a projection with `rebuildable: true`).

    Sources: B. Beyer, C. Jones, J. Petoff, N. R. Murphy (eds.), Site Reliability Engineering, 2016, chapter 26,
    "Data Integrity: What You Read Is What You Wrote", https://sre.google/sre-book/data-integrity/; GitLab,
    "Postmortem of database outage of January 31", 2017,
    https://about.gitlab.com/blog/2017/02/10/postmortem-of-database-outage-of-january-31/.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders:
            nodes: 3
            replication: {mode: sync, factor: 3}
            backup: none

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders:
            nodes: 3
            backup: {every: 1d, point_in_time: 5m, retention: 35d, location: other-region}
    """
    if store.spec.replica_of is not None or (store.spec.backup is None and server_of(store) is not None):
        raise NotApplicable
    backup = backup_of(store)
    if has_a_source(store) or is_saved_otherwise(store):
        return
    if backup is not None and backup != NONE:
        yield from _no_point_in_time_findings(store, analyses)
        return
    if backup == NONE and store.spec.tier == "best-effort":  # the manifest says that it may be lost
        return
    has_replicas = (replication_of(store).most_copies or 1) > 1
    replica_note = ". Replicas don't help, because mistakes are replicated too" if has_replicas else ""
    problem = (
        "declares no backup. Without one, deleted or corrupted data can't be restored"
        if backup is None
        else "has no backup, so deleted or corrupted data can't be restored"
    )
    # Soft deletion recovers deleted records, though not corrupted ones.
    keeps_deleted = stated(store.spec, "delete.mode") == "soft" and not must_be_kept(store)
    is_ordinary_bucket = keeps_objects(store) and is_managed(store) and not is_critical(store)
    is_lower_risk = fills_again(store) or coordinates(store) or keeps_deleted or is_ordinary_bucket
    yield Finding(
        at=store,
        field="backup",
        severity=ERROR if backup == NONE and not is_lower_risk else WARNING,
        message=f"'{store.label}' {problem}{replica_note}",
        summary=f"'{store.label}' has no {'known ' if backup is None else ''}backup",
        evidence=_size_evidence(store),
        remedy=_backup_remedy(store),
        also_assumes=assume_data_matters(store),
        traits=traits_for(assume_data_matters(store)),
        unstated="backup" if backup is None else "",
        question=backup is None,
        cause="no backup",
        loses_store=True,
    )


def _backup_remedy(store: Datastore) -> Remedy:
    method = "Take daily backups with point-in-time recovery"
    schedule = "every: 1d, point_in_time: 5m"
    if keeps_objects(store):
        method = "Enable object versioning"
        schedule = "every: 1h"
    elif behaves(store, "restores-from-snapshots") or coordinates(store) or is_search_index(store):
        method = "Take hourly snapshots"
        schedule = "every: 1h"
    backup = f"backup: {{{schedule}, retention: 35d, location: other-region}}"
    return f"{method}, and keep a copy in another region (" + quoted_edit(backup) + ")."


def _no_point_in_time_findings(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if a DynamoDB, RDS or Cloud SQL store has no point-in-time recovery."""
    # A team that sets a backup interval or an `rpo` has decided how much data it can lose.
    accepts_data_loss = (
        stated(store.spec, "backup.every") or stated(store.spec, "rpo") or store.spec.tier == "best-effort"
    )
    if accepts_data_loss or stated(store.spec, "backup.point_in_time") != NONE:
        return
    if runs(store, "dynamodb") and not stated(store.spec, "backup.retention"):
        yield Finding(
            at=store,
            field="backup.point_in_time",
            severity=WARNING if analyses.promises.concern(store) or analyses.promises.matters(store) else INFO,
            message=(
                f"'{store.label}' has no point-in-time recovery and no known backup, so deleted data can't be restored"
            ),
            summary=f"'{store.label}' has no known backup",
            remedy="Enable point-in-time recovery" + in_manifest(store, _POINT_IN_TIME) + ".",
            also_assumes=assume_data_matters(store),
            traits=traits_for(assume_data_matters(store)),
            cause="no backup",
            loses_store=True,
        )
    elif runs(store, "rds", "cloud-sql"):
        yield Finding(
            at=store,
            field="backup.point_in_time",
            severity=WARNING,
            message=f"'{store.label}' has no point-in-time recovery, so a restore loses all writes since the last dump",
            summary=f"'{store.label}' has no point-in-time recovery",
            remedy=(
                "Enable automated backups with at least 7 days of retention" + in_manifest(store, _POINT_IN_TIME) + "."
            ),
            also_assumes=assume_data_matters(store),
            cause="no point-in-time recovery",
            harm=4,
        )


def _size_evidence(store: Datastore) -> tuple[Evidence, ...]:
    size = stated(store.spec, "size")
    return () if size is None else (Evidence("data at stake", float(size), "B"),)
