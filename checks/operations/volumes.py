"""Data that is lost together with the instance that holds it."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.operations.derived_data import fills_again, has_a_source
from archlint.analysis.replication.counts import has_one_copy
from archlint.checks.findings.assumed_harm import assume_data_matters, traits_for
from archlint.plugin import (
    INFO,
    WARNING,
    Broker,
    Datastore,
    Finding,
    Iterator,
    NotApplicable,
    Trait,
    check,
    quoted_edit,
    stated,
)


@check(
    "OPS015",
    "data-lost-with-its-instance",
    severity=WARNING,
    core=True,
    mentions=("disk.persistent",),
    harm=5,
    when=3,
    traits=(Trait.LOST_VOLUME, Trait.DELAYS_WORK),
)
def data_lost_with_its_instance(store: Datastore | Broker, analyses: Analyses) -> Iterator[Finding]:
    """A datastore or broker loses its data when its instance is replaced.

    What it finds: a single-node datastore with an ephemeral disk (`disk.persistent: false`). In Kubernetes files,
    archlint infers this if a pod's volumes are all ephemeral, like `emptyDir`, or don't cover its data directory. Pods
    that use `/tmp` as their data directory are excluded. In Compose files, it infers this for a database with no
    volume.

    This is info for search indexes, metrics databases and service registries, because they are repopulated. A broker
    loses its queued messages, which is a warning if a flow with an SLO depends on it.

    Several nodes count as one if the data isn't replicated (`replication_factor: 1`, `replication: none`). Nothing is
    reported if the log is archived continuously (`backup.point_in_time`), or for a rebuildable projection.

    Why it matters: Kubernetes replaces a pod on every release and node drain, and `docker compose down` removes
    containers. The replacement starts with an empty database.

    At 3 AM: the database responds, but all tables are gone. Stop its clients before they write to it. On Docker, the
    data may still exist in an anonymous volume (`docker volume ls -f dangling=true`).

    How to fix: mount a persistent volume: a named volume in Compose, or a `PersistentVolumeClaim` in Kubernetes. Take
    backups too, because a volume can be deleted.

    When it is wrong: if you can afford to lose the data, set `tier: best-effort`. If it is reloaded on every start,
    declare the source (`replica_of`).

    Sources: Kubernetes documentation, "Volumes", emptyDir, https://kubernetes.io/docs/concepts/storage/volumes/; Docker
    documentation, "Volumes", https://docs.docker.com/engine/storage/volumes/.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores: {orders: {technology: postgresql, nodes: 1, disk: {persistent: false}}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores: {orders: {technology: postgresql, nodes: 1, disk: {persistent: true}}}
    """
    persistent = stated(store.spec, "disk.persistent")
    if persistent is None or has_a_source(store):
        raise NotApplicable
    is_streamed = isinstance(stated(store.spec, "backup.point_in_time"), float | int)
    if persistent or store.spec.tier == "best-effort" or is_streamed or not has_one_copy(store):
        return
    is_broker = isinstance(store, Broker)
    is_important = analyses.promises.concern(store) if isinstance(store, Broker) else not fills_again(store)
    lost_text = "queued messages are" if is_broker else "its data is"
    yield Finding(
        at=store,
        field="disk.persistent",
        severity=WARNING if is_important else INFO,
        message=f"'{store.label}' has no persistent volume, so {lost_text} lost when the container is removed",
        summary=f"'{store.label}' has no persistent volume",
        remedy=(
            "Mount a named, persistent volume at the exact path of the data directory ("
            + quoted_edit("disk.persistent: true")
            + ")."
        ),
        also_assumes=assume_data_matters(store) if is_important else (),
        traits=traits_for(assume_data_matters(store)),
        cause="no volume for messages" if is_broker else "no persistent volume",
        when=1 if is_broker else None,  # messages must be waiting at that moment
        loses_store=True,
    )
