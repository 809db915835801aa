"""Finds database servers that open the same data directory."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise

from archlint.common.phrases import listed_names
from archlint.plugin import WARNING, NotApplicable, Trait, Unknown, check
from archlint.production.data_directories import DataDirectory
from archlint.production.findings import FileFinding
from archlint.production.model import Production, data_directories_of

_EFFECT = "The second server fails to start, or both write the same files and lose acknowledged data"


@check("OPS116", "shared-data-directory", severity=WARNING, core=True, harm=5, when=3, traits=(Trait.LOSES_DATA,))
def shared_data_directory(production: Production) -> Iterator[FileFinding]:
    """Several database servers open one data directory.

    What it finds: a database container in Kubernetes or Compose whose data directory is also opened by

    - its other replicas, through one claim, NFS share, named volume or host folder
    - another database workload
    - the next pod of its rolling Deployment, which starts before the old one stops

    OPS097 reports the replicas and deploys of a single workload on a `ReadWriteOnce` claim.

    Why it matters: a shared volume isn't replication. Each server assumes that only it writes the files. PostgreSQL
    looks for another server by process ID and shared memory, which containers don't share, so both servers start.

    At 3 AM: committed rows are missing, or a pod crashes on a lock file. Stop all but one server, and copy the volume
    before you repair or restore it.

    How to fix: run one server per data directory, and deploy it with `Recreate` or as a StatefulSet. For a standby, use
    a separate volume and configure replication.

    When it is wrong: a configuration file moves each server's data to its own folder, or the workloads never run at the
    same time.

    Sources: PostgreSQL documentation, "Comparison of different solutions" (shared disk failover),
    https://www.postgresql.org/docs/current/different-replication-solutions.html; MySQL manual, "Running multiple MySQL
    instances on one machine", https://dev.mysql.com/doc/refman/8.4/en/multiple-servers.html.

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # compose.prod.yaml
        services:
          orders: {image: "postgres:17.2", deploy: {replicas: 2}, volumes: ["data:/var/lib/postgresql/data"]}
        volumes: {data: {}}

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # compose.prod.yaml
        services:
          orders: {image: "postgres:17.2", volumes: ["data:/var/lib/postgresql/data"]}
        volumes: {data: {}}
    """
    users: dict[tuple[str, str, str], list[DataDirectory]] = {}
    for directory in data_directories_of(production):
        if directory.servers != 0:
            users.setdefault((directory.scope, directory.volume, directory.folder), []).append(directory)
    if not users:
        raise NotApplicable
    for first, *others in users.values():
        yield from _directory_findings(first, others)
    if any(directory.servers is None for directory in data_directories_of(production)):
        raise Unknown("replicas")


def _directory_findings(first: DataDirectory, others: list[DataDirectory]) -> Iterator[FileFinding]:
    """Yield findings if one directory is opened by several workloads, by several replicas, or twice during a deploy."""
    if others:
        yield _several_servers_finding(first, others)
    # Each workload beyond the second needs its own edit, so it adds a finding.
    for user, next_user in pairwise(others):
        yield _several_servers_finding(user, others=[next_user])

    replicated = [user for user in (first, *others) if (user.servers or 1) > 1]
    for user in replicated:
        yield _several_servers_finding(user, others=[])

    if not others and not replicated and first.overlapping_deploy is not None:
        yield _overlapping_deploy_finding(first)


def _several_servers_finding(first: DataDirectory, others: list[DataDirectory]) -> FileFinding:
    """Return the finding for workloads that share a data directory, or without `others`, for replicas that do."""
    users = [first, *others]
    names = listed_names([user.workload.name for user in users])
    servers = names if others else f"{first.servers} replicas of {names}"
    rolls = any(user.overlapping_deploy is not None for user in users)
    strategy = ", and set `strategy: {type: Recreate}`" if rolls else ""
    return FileFinding(
        at=first.origin,
        about=first.workload,
        summary=f"{servers} share a data directory",
        message=f"{servers} open the same data directory on the volume '{first.volume}'. {_EFFECT}",
        remedy=(
            f"Back up the data, then run only one server on this volume{strategy}. "
            "For a standby, use a separate volume and configure replication."
        ),
        related=tuple((other.origin, "opens the same directory") for other in others),
        key="servers",
    )


def _overlapping_deploy_finding(directory: DataDirectory) -> FileFinding:
    name = directory.workload.name
    return FileFinding(
        at=directory.overlapping_deploy or directory.origin,
        about=directory.workload,
        summary=f"a deploy runs two '{name}' servers on one volume",
        message=(
            f"A deploy starts a new '{name}' pod while the old one still uses the data directory on the volume "
            f"'{directory.volume}'. {_EFFECT}"
        ),
        remedy=(
            "Set `strategy: {type: Recreate}`, without `rollingUpdate`, so the old pod stops first. "
            "Each deploy then has a short outage."
        ),
        related=((directory.origin, "mounts the volume"),),
        key="deploy",
    )
