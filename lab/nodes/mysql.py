"""A MySQL or MariaDB server that can crash, restart and replicate."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from lab.servers import HOST, STARTUP, LabError, Servers, free_port, program, wait_until

HUNG_AFTER = 20
"""Seconds that a client waits for a commit: twice the default semi-synchronous timeout."""

SEMI_SYNC_PLUGINS = "semisync_source.so;semisync_replica.so"
READ_ONLY = 1290
NO_RESPONSE = 2013

Settings = Mapping[str, str]


class Flavour(NamedTuple):
    """What differs between MySQL and MariaDB. `follow` is the statement that sets the primary's `{port}`."""

    name: str
    server: str
    install: tuple[str, ...]
    settings: Settings
    semi_sync_primary: Settings
    semi_sync_standby: Settings
    follow: str


MYSQL = Flavour(
    "MySQL",
    server="mysqld",
    install=("mysqld", "--no-defaults", "--initialize-insecure"),
    settings={"mysqlx": "OFF", "gtid_mode": "ON", "enforce_gtid_consistency": "ON"},
    semi_sync_primary={"plugin_load": SEMI_SYNC_PLUGINS, "rpl_semi_sync_source_enabled": "ON"},
    semi_sync_standby={"plugin_load": SEMI_SYNC_PLUGINS, "rpl_semi_sync_replica_enabled": "ON"},
    follow="CHANGE REPLICATION SOURCE TO SOURCE_HOST='{host}', SOURCE_PORT={port}, SOURCE_USER='root', "
    "SOURCE_AUTO_POSITION=1, SOURCE_CONNECT_RETRY=1",
)
MARIADB = Flavour(
    "MariaDB",
    server="mariadbd",
    install=("mariadb-install-db", "--no-defaults", "--skip-test-db", "--auth-root-authentication-method=normal"),
    settings={"log_slave_updates": "ON"},
    semi_sync_primary={"rpl_semi_sync_master_enabled": "ON"},
    semi_sync_standby={"rpl_semi_sync_slave_enabled": "ON"},
    follow="CHANGE MASTER TO MASTER_HOST='{host}', MASTER_PORT={port}, MASTER_USER='root', "
    "MASTER_USE_GTID=slave_pos, MASTER_CONNECT_RETRY=1",
)


class Node:
    """A running server with an empty table `shop.orders`. Each start writes `settings` to its configuration file."""

    def __init__(self, servers: Servers, flavour: Flavour, settings: Settings) -> None:
        self._servers = servers
        self._flavour = flavour
        self.port = free_port()
        self._data = servers.folder / str(self.port)
        self.settings = {
            "datadir": str(self._data),
            "socket": str(self._data / "socket"),
            "bind_address": HOST,
            "port": str(self.port),
            "server_id": str(self.port),
            "log_bin": "log",
            **flavour.settings,
            **settings,
        }
        servers.run(*flavour.install, f"--datadir={self._data}", user=servers.user)
        self.start()
        [(version,)] = self.sql("SELECT version()")
        servers.versions.add(f"{flavour.name} {version.partition('-')[0]}")
        self.sql(
            "SET sql_log_bin = 0",
            "CREATE DATABASE shop",
            "CREATE TABLE shop.orders (id INT PRIMARY KEY, note TEXT)",
            "CREATE USER shop@localhost",
            "GRANT ALL ON shop.* TO shop@localhost",
        )

    def start(self) -> None:
        file = self._data.with_suffix(".cnf")
        file.write_text("[mysqld]\n" + "".join(f'{name} = "{value}"\n' for name, value in self.settings.items()))
        command = [program(self._flavour.server), f"--defaults-file={file}"]
        self.server = self._servers.start(command, self.port, user=self._servers.user)

    def restart(self) -> None:
        self.server.shut_down()
        self.start()

    def connect(self, user: str = "root", timeout: float = STARTUP) -> Any:
        import pymysql  # replaying recorded results doesn't need the lab's libraries

        return pymysql.connect(host=HOST, port=self.port, user=user, autocommit=True, read_timeout=timeout)

    def sql(self, *statements: str) -> list[Any]:
        """Run the statements as the administrator, and return the rows of the last one."""
        with self.connect() as connection, connection.cursor() as cursor:
            for statement in statements:
                cursor.execute(statement)
            return list(cursor.fetchall())

    @property
    def address(self) -> tuple[str, ...]:
        """Return the options with which a client program connects as the administrator."""
        return "--no-defaults", "-S", self.settings["socket"], "-uroot"

    def run(self, command: str) -> str:
        return self._servers.run_on_standby(command, *self.address)

    def follow(self, primary: Node, *, wait: bool = True) -> None:
        before = len(primary.standbys())
        self.sql("STOP REPLICA", self._flavour.follow.format(host=HOST, port=primary.port), "START REPLICA")
        if wait:
            wait_until(lambda: len(primary.standbys()) > before, "the standby to attach")

    def _status(self) -> dict[str, Any]:
        """Return the status of a standby, with MySQL's names for the columns."""
        with self.connect() as connection, connection.cursor() as cursor:
            cursor.execute("SHOW REPLICA STATUS")
            names = [column[0].replace("Master", "Source") for column in cursor.description]
            return dict(zip(names, cursor.fetchone(), strict=True))

    def received(self) -> tuple[str, int]:
        """Return the file and position up to which this standby has its primary's log."""
        status = self._status()
        return status["Source_Log_File"], status["Read_Source_Log_Pos"]

    def has_applied_all(self) -> bool:
        status = self._status()
        return (status["Relay_Source_Log_File"], status["Exec_Source_Log_Pos"]) == self.received()

    def standbys(self) -> list[Any]:
        return self.sql("SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'")

    def write(self, ids: range) -> set[int]:
        """Insert rows as the application, until one is rejected or hangs. Return the acknowledged IDs."""
        import pymysql

        with self.connect("shop", HUNG_AFTER) as connection:
            for number in ids:
                try:
                    connection.query(f"INSERT INTO shop.orders (id) VALUES ({number})")
                except pymysql.OperationalError as error:
                    if error.args[0] not in (READ_ONLY, NO_RESPONSE):
                        raise LabError(f"an insert failed: {error}") from error
                    return set(range(ids.start, number))
        return set(ids)

    def rows(self) -> set[int]:
        return {number for (number,) in self.sql("SELECT id FROM shop.orders")}
