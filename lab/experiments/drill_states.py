"""The fix for `rpo: 0s` and three failovers, on stock clusters under continuous writes."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from lab.claims import COMPARE, THEN, Advice, FixThenFailover, Values
from lab.drills.cluster import STOP
from lab.drills.mysql import (
    CHECK_CLIENTS,
    KILL,
    RESTART_IO_THREADS,
    RESTART_WITH_LOG,
    MariaDBCluster,
    MySQLCluster,
    MySQLClusterWithoutGTIDs,
)
from lab.drills.postgres import CHECK_NAMES, NAME_STANDBYS, PostgresCluster
from lab.drills.writers import CLIENTS, HUNG_AFTER
from lab.experiment import manifest_of
from lab.servers import Servers
from lab.state import EndState

ClusterType = type[PostgresCluster | MySQLCluster | MariaDBCluster]
Drill = Callable[[Servers, Values], int]


def _as_printed(cluster: ClusterType, servers: Servers, printed: Values) -> int:
    return cluster(servers, printed).drill()


def _comparing_first(cluster: ClusterType, servers: Servers, printed: Values) -> int:
    phrases = sorted(printed["failover"].split(THEN), key=lambda phrase: phrase != COMPARE)
    return _as_printed(cluster, servers, {**printed, "failover": THEN.join(phrases)})


def _skipping(cluster: ClusterType, skipped: tuple[str, ...], servers: Servers, printed: Values) -> int:
    phrases = [phrase for phrase in printed["fix"].split(THEN) if phrase not in skipped]
    return _as_printed(cluster, servers, {**printed, "fix": THEN.join(phrases)})


def _shutting_down(cluster: ClusterType, servers: Servers, printed: Values) -> int:
    return _as_printed(cluster, servers, {**printed, "failover": printed["failover"].replace(KILL, STOP)})


def _drill(name: str, cluster: ClusterType, setup: str, *variants: tuple[str, Drill]) -> EndState:
    advice = FixThenFailover(Advice("LAW013", "datastores.db.replication.mode"), tuple(cluster.INSTRUCTIONS))
    return EndState(
        name,
        setup=f"{setup}; the standbys are compared before the old primary stops",
        damage=f"acknowledged rows lost, plus clients that hang for {HUNG_AFTER}s (of {CLIENTS})",
        advice=advice,
        finding=None,
        unsafe=lambda servers: _comparing_first(cluster, servers, advice.read(manifest_of(name)).values),
        advised=partial(_as_printed, cluster),
        variants=variants,
    )


STATES = (
    _drill(
        "56",
        PostgresCluster,
        "stock settings",
        ("without naming the standbys", partial(_skipping, PostgresCluster, (NAME_STANDBYS, CHECK_NAMES))),
    ),
    _drill(
        "57",
        MySQLCluster,
        "stock settings with GTIDs",
        ("without restarting the IO threads", partial(_skipping, MySQLCluster, (RESTART_IO_THREADS, CHECK_CLIENTS))),
        ("a clean shutdown instead of SIGKILL", partial(_shutting_down, MySQLCluster)),
    ),
    _drill("57b", MySQLClusterWithoutGTIDs, "stock settings"),
    _drill(
        "58",
        MariaDBCluster,
        "stock settings",
        ("without restarting the replicas", partial(_skipping, MariaDBCluster, (RESTART_WITH_LOG, CHECK_CLIENTS))),
    ),
)
