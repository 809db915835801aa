"""What a reader does for each instruction that archlint prints for PostgreSQL."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any, ClassVar

from lab.claims import COMPARE, Values
from lab.drills.cluster import PROMOTE, REBUILD, REPOINT_CLIENTS, REPOINT_STANDBYS, STOP, Cluster
from lab.drills.writers import Writers
from lab.nodes.postgres import Node, StockNode, any_of, empty
from lab.servers import HOST, Servers, wait_until

NAME_STANDBYS = "unique application_name"
CHECK_NAMES = "both names as streaming"


class PostgresCluster(Cluster[Node]):
    def __init__(self, servers: Servers, printed: Values) -> None:
        import psycopg  # replaying recorded results doesn't need the lab's libraries

        super().__init__(servers, printed, empty(servers, "node0", StockNode), Writers("orders", psycopg.Error))
        self._connect = partial(psycopg.connect, host=str(servers.folder), user="admin", dbname="postgres")
        self._has_names = False
        self.primary.sql("create table orders (id int primary key)")

    def add_stock_standby(self) -> None:
        self._clone(f"node{len(self.nodes)}")

    def connector(self) -> Callable[[], Any]:
        return partial(self._connect, port=self.primary.port, autocommit=True)

    def address_of_primary(self) -> str:
        return f"{self.servers.folder}/.s.PGSQL.{self.primary.port}"

    def position(self, standby: Node) -> tuple[int, ...]:
        output = self.servers.run_on_standby(self.printed["compare"], *standby.address)
        [position] = re.findall(r"(\d+) \| [tf]", output)
        return (int(position),)

    def run_promotion(self) -> None:
        self.servers.run_on_standby(self.printed["promote"], *self.successor.address)

    def _clone(self, name: str) -> None:
        options = ("-D", name, "-c", "fast", "--no-sync")
        self.servers.run("pg_basebackup", *self.primary.address, *options, user=self.servers.user)
        self.servers.run("touch", f"{name}/standby.signal", user=self.servers.user)
        self.follow_primary(StockNode(self.servers, name))
        streaming = "select count(*) from pg_stat_replication where state = 'streaming'"
        wait_until(lambda: int(self.primary.sql(streaming)) >= len(self.standbys), "the standbys to attach")

    def follow_primary(self, standby: Node) -> None:
        name = f" application_name={standby.name}" if self._has_names else ""
        standby.configure("primary_conninfo", f"host={HOST} port={self.link(standby)} user=admin{name}")

    def name_standbys(self) -> None:
        self._has_names = True
        self.repoint_standbys()

    def check_names(self) -> None:
        names = {standby.name for standby in self.standbys}
        streaming = "select application_name from pg_stat_replication where state = 'streaming'"
        wait_until(lambda: names <= set(self.primary.sql(streaming).split()), "both names")

    def require_any_standby(self) -> None:
        for node in self.nodes:
            node.configure("synchronous_standby_names", any_of(self.nodes))

    def keep_wal(self) -> None:
        for node in self.nodes:
            node.configure("wal_keep_size", "1GB")

    def stop_old_primary(self) -> None:
        self.old_primary.stop()

    def rebuild_old_primary(self) -> None:
        self.servers.run("rm", "-r", self.old_primary.name)
        self._clone(self.old_primary.name)

    INSTRUCTIONS: ClassVar[Mapping[str, Callable[[Any], None]]] = {
        NAME_STANDBYS: name_standbys,
        CHECK_NAMES: check_names,
        "on every node, set synchronous_standby_names": require_any_standby,
        "wal_keep_size": keep_wal,
        STOP: stop_old_primary,
        COMPARE: Cluster.compare,
        PROMOTE: Cluster.promote,
        REPOINT_STANDBYS: Cluster.repoint_standbys,
        REPOINT_CLIENTS: Cluster.repoint_clients,
        REBUILD: rebuild_old_primary,
    }
