"""A PostgreSQL server that can crash, restart and replicate."""

from __future__ import annotations

import signal

from lab.servers import Servers, free_port, program, program_version, wait_until

ROWS = 1000
COMMITS = 10
HUNG_AFTER = "10s"
_HUNG = f"select count(*) from pg_stat_activity where wait_event = 'SyncRep' and now() - query_start > '{HUNG_AFTER}'"


class Node:
    """A running server. Its data directory is `name`, and it only listens on a Unix socket."""

    launcher: tuple[str, ...] = ()
    is_named = True

    def __init__(self, servers: Servers, name: str) -> None:
        self.servers = servers
        self.name = name
        self.port = str(free_port())
        self.address = ("-h", str(servers.folder), "-p", self.port, "-U", "admin")
        self.start()

    def start(self, *options: str) -> None:
        command = [program("postgres"), "-D", self.name, "-h", "", "-k", str(self.servers.folder), "-p", self.port]
        command += ["-F", "-B", "16MB", "--wal_retrieve_retry_interval=200ms", *options]
        if self.is_named:
            command.append(f"--cluster_name={self.name}")  # a standby's default `application_name`
        self.server = self.servers.start([*self.launcher, *command], user=self.servers.user, stop=signal.SIGINT)
        self.servers.wait(self.server, lambda: self.sql("select 1", check=False) == "1")

    def stop(self) -> None:
        self.server.shut_down(signal.SIGINT)

    def crash(self) -> None:
        self.server.shut_down(signal.SIGQUIT)  # skips the checkpoint, and leaves no child running as SIGKILL would

    def restart(self, *options: str) -> None:
        self.stop()
        self.start(*options)

    def has_exited(self) -> bool:
        return self.server.process.poll() is not None

    def sql(self, query: str, *, check: bool = True) -> str:
        options = ("-XAtq", "-v", "ON_ERROR_STOP=1", *self.address, "postgres")
        return self.servers.run("psql", *options, stdin=query, check=check).stdout.strip()

    def add_standby(self, name: str) -> Node:
        self.servers.run("pg_basebackup", *self.address, "-D", name, "-RN", "-c", "fast", user=self.servers.user)
        standby = Node(self.servers, name)
        state = f"select state from pg_stat_replication where application_name = '{name}'"
        wait_until(lambda: self.sql(state) == "streaming", "the standby to attach")
        return standby

    def configure(self, key: str, value: str) -> None:
        self.sql(f"alter system set {key} = '{value}'; select pg_reload_conf()")

    def follow(self, primary: Node) -> None:
        self.configure("primary_conninfo", f"host={self.servers.folder} port={primary.port} user=admin")

    def disconnect(self) -> None:
        self.configure("primary_conninfo", "")
        wait_until(lambda: self.sql("select count(*) from pg_stat_wal_receiver") == "0", "the standby to disconnect")

    def position(self) -> int:
        """Return how many bytes of WAL this standby has."""
        return int(self.sql("select greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0'"))

    def write(self, ids: range) -> set[int]:
        """Commit one row at a time, until a commit hangs. Return the acknowledged IDs."""
        inserts = [option for number in ids for option in ("-c", f"insert into orders values ({number})")]
        client = self.servers.start([program("psql"), "-Xq", *self.address, *inserts, "postgres"]).process
        wait_until(lambda: client.poll() is not None or self.sql(_HUNG) != "0", "the commits to return or hang")
        return self.rows().intersection(ids)  # a row stays invisible while its commit waits

    def rows(self) -> set[int]:
        return set(map(int, self.sql("select id from orders").split()))

    def missing_rows(self) -> int:
        if not self.sql("select to_regclass('orders')"):
            return ROWS
        return ROWS - int(self.sql("select count(*) from orders where id > 0"))


class IsolatedNode(Node):
    """A server with its own PID and IPC namespaces, as in a container. To it, another's lock file looks stale."""

    launcher = ("unshare", "--user", "--map-current-user", "--pid", "--ipc", "--kill-child")

    def stop(self) -> None:
        self.server.send(signal.SIGINT)  # `unshare` doesn't forward signals
        wait_until(self.has_exited, "a clean shutdown")

    def crash(self) -> None:
        self.server.send(signal.SIGQUIT)
        wait_until(self.has_exited, "the crash")


class StockNode(Node):
    """A server without a `cluster_name`. As a standby it is named `walreceiver`, like every other."""

    is_named = False


def empty(servers: Servers, name: str, kind: type[Node] = Node) -> Node:
    servers.versions.add(f"PostgreSQL {program_version('postgres', '-V')}")
    servers.run("initdb", "--no-sync", "--auth=trust", "--wal-segsize=1", "-U", "admin", name, user=servers.user)
    return kind(servers, name)


def seeded(servers: Servers) -> Node:
    primary = empty(servers, "primary")
    primary.sql(f"create table orders as select generate_series(1, {ROWS}) as id")
    return primary


def hung_commits(primary: Node) -> int:
    insert = [program("psql"), "-X", *primary.address, "-c", "insert into orders values (0)", "postgres"]
    clients = [primary.servers.start(insert).process for _ in range(COMMITS)]

    def unconfirmed() -> int:
        return sum(client.poll() != 0 for client in clients)

    wait_until(lambda: int(primary.sql(_HUNG)) == unconfirmed(), "each commit to return or hang")
    return unconfirmed()


def any_of(nodes: list[Node]) -> str:
    """Return the `synchronous_standby_names` with which commits wait for any one of these nodes."""
    return f"ANY 1 ({', '.join(node.name for node in nodes)})"


def require_standbys(primary: Node, setting: str, attached: int) -> None:
    primary.configure("synchronous_standby_names", setting)
    synchronous = "select count(*) from pg_stat_replication where sync_state in ('sync', 'quorum')"
    wait_until(lambda: int(primary.sql(synchronous)) == attached, "synchronous replication")
    primary.sql("checkpoint")  # commits only wait once the checkpointer has read the setting
