"""Data that is lost together with the instance that holds it."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.operations.derived_data import fills_again, has_a_source
from archlint.analysis.replication.counts import has_one_copy
from archlint.checks.assumed_harm import assume_data_matters, traits_for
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
    mentions=("disk.persistent",),
    harm=5,
    when=3,
    traits=(Trait.LOST_VOLUME,),
)
def data_lost_with_its_instance(store: Datastore | Broker, analyses: Analyses) -> Iterator[Finding]:
    """A datastore or broker loses its data when its instance is replaced.

    What it finds: a datastore with one node and an ephemeral disk: `disk.persistent: false`. Drafts of Kubernetes
    files state that for a pod whose volumes are all of kinds such as `emptyDir` or miss its data folder, drafts of
    Compose files for a database without a volume. A pod with `/tmp` as its data folder is left out. It is
    information for search indexes, metrics and directories of services, which fill again.
    A broker loses the messages that wait: a warning where a flow with an objective needs it.

    Several nodes count as one where a record has one copy (`replication_factor: 1`, `replication: none`). It reports
    nothing if the log is saved continuously (`backup.point_in_time`), or for a projection that can be rebuilt.

    Why it matters: Kubernetes removes a pod at each new version and when its node is drained, Compose removes
    containers with `docker compose down`. The new one starts with an empty database.

    At 3 AM: the database answers, and all tables are gone. Stop the callers before they write. On Docker the old volume
    may still exist without a name (`docker volume ls -f dangling=true`).

    How to fix: mount a volume that outlives the container: a named volume in Compose, a `PersistentVolumeClaim` in
    Kubernetes. Take backups too, since a volume can be deleted.

    When it is wrong: the data may be lost, or is loaded again at each start. State `tier: best-effort`, or its source
    (`replica_of`).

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
