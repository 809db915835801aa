"""What a reader does for each instruction that archlint prints for MySQL and MariaDB."""

from __future__ import annotations

import re
import time
from abc import abstractmethod
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path
from typing import Any, ClassVar

from lab.claims import COMPARE, Values
from lab.drills.cluster import PROMOTE, REBUILD, REPOINT_CLIENTS, REPOINT_STANDBYS, STOP, Cluster
from lab.drills.writers import HUNG_AFTER, Writers
from lab.nodes.mysql import MARIADB, MYSQL, Node
from lab.servers import HOST, Servers, happens_within, program, wait_until

KILL = "stop the old primary with SIGKILL"
RESTART_IO_THREADS = "restart each replica's IO thread"
RESTART_WITH_LOG = "restart each replica with log_bin and log_slave_updates"
CHECK_CLIENTS = "_clients counts every replica"

Instructions = Mapping[str, Callable[[Any], None]]


class SemiSyncCluster(Cluster[Node]):
    """What MySQL and MariaDB share. `SOURCE` and `REPLICA` are the words in the names of their variables."""

    FLAVOUR = MYSQL
    SOURCE = "source"
    REPLICA = "replica"
    CLIENT = "mysql"

    def __init__(self, servers: Servers, printed: Values) -> None:
        import pymysql  # replaying recorded results doesn't need the lab's libraries

        super().__init__(servers, printed, Node(servers, self.FLAVOUR, {}), Writers("shop.orders", pymysql.Error))
        self._applied_to_every_node: list[Callable[[Node], object]] = []

    def new_node(self) -> Node:
        return Node(self.servers, self.FLAVOUR, {"read_only": "ON"})

    def add_stock_standby(self) -> None:
        self.follow_primary(self.new_node())

    def connector(self) -> Callable[[], Any]:
        return partial(self.primary.connect, "shop")

    def address_of_primary(self) -> tuple[str, int]:
        return HOST, self.primary.port

    def _status(self, standby: Node) -> dict[str, str]:
        output = standby.run(self.printed["compare"]).replace("Master", "Source").replace("Slave", "Replica")
        return dict(re.findall(r"(\w+): (.*)", output))

    def _final_position(self, standby: Node) -> tuple[Any, ...] | None:
        """Return how much a standby has applied, or None while that may still rise."""
        applied = self._status(standby)["Exec_Source_Log_Pos"]
        time.sleep(1)
        status = self._status(standby)
        if (
            status["Exec_Source_Log_Pos"] != applied
            or "has read all relay log" not in status["Replica_SQL_Running_State"]
        ):
            return None
        return status["Relay_Source_Log_File"], int(applied)

    def position(self, standby: Node) -> tuple[Any, ...]:
        if self.old_primary.server.process.poll() is None:  # no position is final while the old primary runs
            return standby.received()
        self._await_relay_log(standby)
        return self._final_position(standby) or ()

    def _await_relay_log(self, standby: Node) -> None:
        wait_until(lambda: self._final_position(standby) is not None, "the standby to apply its relay log")

    def run_promotion(self) -> None:
        self._await_relay_log(self.successor)
        self.successor.run(self.printed["promote"])

    def save(self, node: Node, settings: Mapping[str, str]) -> None:
        """Set variables now, and for the next start."""
        node.sql(*(f"SET PERSIST {key} = {value}" for key, value in settings.items()))

    def on_every_node(self, change: Callable[[Node], object]) -> None:
        self._applied_to_every_node.append(change)
        for node in self.nodes:
            change(node)

    def _point_at_primary(self, standby: Node) -> None:
        standby.sql("STOP REPLICA", self.FLAVOUR.follow.format(host=HOST, port=self.link(standby)))

    def follow_primary(self, standby: Node) -> None:
        self._point_at_primary(standby)
        standby.sql("START REPLICA")

    def rebuild(self, old: Node) -> None:
        """Replace a node with a new standby that has a dump of the primary, and the same plugins and settings."""
        self.unlink(old)
        old.server.crash()
        standby = self.new_node()
        for change in self._applied_to_every_node:
            change(standby)
        self._point_at_primary(standby)
        dumper, *options = self.dump_command()
        dump = self.servers.run(dumper, *self.primary.address, *options, "--single-transaction", "shop").stdout
        self.servers.run(self.CLIENT, *standby.address, "shop", stdin=f"SET sql_log_bin = 0; {dump} START REPLICA;")

    @abstractmethod
    def dump_command(self) -> tuple[str, ...]:
        """Return the program and options for a dump that also says where replication continues."""

    def save_settings(self, **others: str) -> None:
        timeout = f"rpl_semi_sync_{self.SOURCE}_timeout"
        settings = {timeout: self.printed[f"settings.{timeout}"], f"rpl_semi_sync_{self.REPLICA}_enabled": "ON"}
        self.on_every_node(partial(self.save, settings=settings | others))

    def _counted_replicas(self) -> int:
        [(_, count)] = self.primary.sql(f"SHOW STATUS LIKE 'Rpl_semi_sync_{self.SOURCE}_clients'")
        return int(count)

    def check_clients(self) -> None:
        wait_until(lambda: self._counted_replicas() == len(self.standbys), "every replica to count")

    def await_a_replica(self) -> None:
        happens_within(HUNG_AFTER, self._counted_replicas)  # otherwise the clients hang, which is the damage

    def enable_on_primary(self) -> None:
        self.save(self.primary, {f"rpl_semi_sync_{self.SOURCE}_enabled": "ON"})

    def stop_old_primary(self) -> None:
        self.old_primary.server.shut_down()

    def kill_old_primary(self) -> None:
        self.old_primary.server.crash()

    def rebuild_old_primary(self) -> None:
        self.rebuild(self.old_primary)

    INSTRUCTIONS: ClassVar[Instructions] = {
        CHECK_CLIENTS: check_clients,
        "only on the current primary": enable_on_primary,
        STOP: stop_old_primary,
        KILL: kill_old_primary,
        COMPARE: Cluster.compare,
        PROMOTE: Cluster.promote,
        REPOINT_STANDBYS: Cluster.repoint_standbys,
        "check that the standbys replicate": await_a_replica,
        REPOINT_CLIENTS: Cluster.repoint_clients,
        REBUILD: rebuild_old_primary,
    }


class MySQLCluster(SemiSyncCluster):
    POSITION_OPTION = "--source-data=2"  # only a comment, but it takes the lock that keeps GTIDs and rows consistent

    def dump_command(self) -> tuple[str, ...]:
        # The first `mysqldump` on the PATH may be MariaDB's.
        return str(Path(program("mysqld")).with_name("mysqldump")), self.POSITION_OPTION

    def install_plugins(self) -> None:
        sides = (self.SOURCE, self.REPLICA)
        statements = [f"INSTALL PLUGIN rpl_semi_sync_{side} SONAME 'semisync_{side}.so'" for side in sides]
        self.on_every_node(lambda node: node.sql(*statements))

    def restart_io_threads(self) -> None:
        for standby in self.standbys:
            standby.sql("STOP REPLICA IO_THREAD", "START REPLICA IO_THREAD")

    INSTRUCTIONS: ClassVar[Instructions] = {
        **SemiSyncCluster.INSTRUCTIONS,
        "install both semi-synchronous plugins": install_plugins,
        "persist the timeout and rpl_semi_sync_replica_enabled": SemiSyncCluster.save_settings,
        RESTART_IO_THREADS: restart_io_threads,
    }


class MySQLClusterWithoutGTIDs(MySQLCluster):
    FLAVOUR = MYSQL._replace(settings={"mysqlx": "OFF"}, follow=MYSQL.follow.replace("POSITION=1", "POSITION=0"))
    POSITION_OPTION = "--source-data=1"

    def rebuild_standbys(self) -> None:
        for standby in self.standbys:
            self.rebuild(standby)

    INSTRUCTIONS: ClassVar[Instructions] = {
        **{phrase: act for phrase, act in MySQLCluster.INSTRUCTIONS.items() if phrase != REPOINT_STANDBYS},
        "Rebuild them instead if GTIDs are off": rebuild_standbys,
    }


class MariaDBCluster(SemiSyncCluster):
    FLAVOUR = MARIADB._replace(settings={})
    SOURCE = "master"
    REPLICA = "slave"
    CLIENT = "mariadb"

    def dump_command(self) -> tuple[str, ...]:
        return "mariadb-dump", "--master-data", "--gtid"

    def _final_position(self, standby: Node) -> tuple[Any, ...] | None:
        [(sequence, final)] = re.findall(r"(\d*)\t([01])", standby.run(self.printed["compare"]))
        return (int(sequence or 0),) if final == "1" else None

    def new_node(self) -> Node:
        node = super().new_node()
        del node.settings["log_bin"]  # MariaDB has no binary log by default
        node.restart()
        return node

    def save(self, node: Node, settings: Mapping[str, str]) -> None:
        node.sql(*(f"SET GLOBAL {key} = {value}" for key, value in settings.items()))
        node.settings |= settings

    def save_all_settings(self) -> None:
        self.save_settings(rpl_semi_sync_master_wait_point="AFTER_SYNC")

    def restart_with_log(self) -> None:
        self.on_every_node(self._restart_standby_with_log)

    def _restart_standby_with_log(self, node: Node) -> None:
        if node is not self.primary:
            node.settings |= {"log_bin": "log", "log_slave_updates": "ON"}
            node.restart()

    INSTRUCTIONS: ClassVar[Instructions] = {
        **SemiSyncCluster.INSTRUCTIONS,
        "save the timeout, rpl_semi_sync_slave_enabled and rpl_semi_sync_master_wait_point": save_all_settings,
        RESTART_WITH_LOG: restart_with_log,
    }
