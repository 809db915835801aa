"""Two manual failovers in a row, on clusters under continuous writes, with the commands as the page prints them.

In the first, a standby is stalled. In the second, the best standby restarts before it has applied what it received.
Each node has its own loopback address. The tests only do by themselves what the page says in words.
"""

import itertools
import json
import os
import re
import signal
import socket
import subprocess
from pathlib import Path

import pytest

from tests.support.processes import free_port, until

pytestmark = pytest.mark.tier("ci")

MANUAL = "failover: {automatic: false}"
PASSWORD = "s3cret"
ROWS_PER_WAIT = 30
STEP = re.compile(r"^\d+\. (.*?)(?=^\d+\. |\Z)", re.DOTALL | re.MULTILINE)


class Cluster:
    """Nodes are named by their addresses. `primary` is the one that clients write to."""

    def __init__(self, processes, page, count):
        self.processes = processes
        self.port = free_port()
        self.nodes = [f"127.0.1.{number}" for number in range(1, count + 1)]
        self.primary = self.nodes[0]
        self.servers = {}
        self.steps = STEP.findall(page.partition("First steps:")[2].partition("\nOverview")[0])
        self._batches = itertools.count(1)
        self._fresh_paths = (f"saved{number}" for number in itertools.count())
        with socket.socket() as probe:
            try:
                probe.bind((self.primary, self.port))
            except OSError:
                pytest.skip("only 127.0.0.1 is a loopback address")

    @property
    def standbys(self):
        return [node for node in self.nodes if node != self.primary]

    def data(self, node):
        return self.processes.folder / node

    def shell(self, command, check=True):
        return self.processes.run("sh", "-c", command, check=check)

    def run(self, step, check=True, **placeholders):
        """Runs a step's command as it is copied from the page."""
        command = re.search(r"```sh\n(.*?)```", step, re.DOTALL)[1].replace(" --user=mysql", "")
        values = {"NEW_PORT": self.port, "REPL_USER": "repl", "REPL_PASSWORD": PASSWORD, **placeholders}
        return self.shell(re.sub(r"\b[A-Z_]+\b", lambda word: str(values.get(word[0], word[0])), command), check)

    def start_clients(self):
        """Starts two clients. Each logs the IDs of its acknowledged rows, and exits at its first error."""
        for batch in itertools.islice(self._batches, 2):
            statements = f"seq {batch}00000 {batch}99999 | sed 's/.*/{self.INSERT}/'"
            self.processes.start("sh", "-c", f"{statements} | {self.WRITER} -h {self.primary} > {batch}.acknowledged")

    def acknowledged(self):
        logs = [log.read_text() for log in self.processes.folder.glob("*.acknowledged")]
        return {row for log in logs for row in re.findall(r"^(\d{6})\n", log, re.MULTILINE)}

    def await_writes(self):
        goal = len(self.acknowledged()) + ROWS_PER_WAIT
        until(lambda: len(self.acknowledged()) >= goal)

    def missing_rows(self, node, rows):
        return rows - set(self.ask(node, "SELECT id FROM orders").split())

    def stop_primary(self):
        self.run(self.steps[0], check=False, **self.placeholders(self.primary), OLD_PRIMARY=self.primary)
        self.servers[self.primary].wait(30)

    def positions(self):
        return {node: self.position(node) for node in self.standbys}

    def final_positions(self):
        positions = self.positions()
        return all(is_final for _, is_final in positions.values()) and positions

    def best_standby(self):
        positions = until(self.final_positions)
        return max(positions, key=positions.get)

    def finish_failover(self, best):
        """Follows the steps after the comparison in their printed order, and checks the result."""
        old = self.primary
        others = [node for node in self.standbys if node != best]
        of_old = {**self.placeholders(old), "NEW_PRIMARY": best, "SAVED_DIR": next(self._fresh_paths)}
        for step in self.steps[3:]:
            title = " ".join(step.partition("- ")[0].split())
            if "apply the writes" in title or "promote" in title:
                self.run(step, STANDBY=best, **of_old)
            elif "Repoint the other" in title:
                for node in others:
                    self.run(step, STANDBY=node, NEW_PRIMARY=best)
            elif "replicate" in title:
                expected = len(self.nodes) - 1 if "every standby" in title else len(others)
                until(lambda step=step, count=expected: self.counted(self.run(step, NEW_PRIMARY=best)) == count)
            elif "Repoint clients" in title:
                assert re.search(r"\b[t1]\b", self.run(step, DB_HOST=best).partition("(")[0])
                self.primary = best
                self.start_clients()
                self.await_writes()
            elif "Rebuild" in title:
                self.run(step, **of_old)
                self.start(old)
            else:
                assert "Load" in title
                self.run(step, **of_old)
        rows = self.acknowledged()
        assert self.primary == best
        assert not self.missing_rows(best, rows)
        running = [node for node in self.standbys if self.servers[node].poll() is None]
        until(lambda: not any(self.missing_rows(node, rows) for node in running))


class Postgres(Cluster):
    """As on Debian, the configuration is outside the data directory. Standbys need a password."""

    INSERT = "INSERT INTO orders SELECT & FROM pg_sleep(0.005) RETURNING id;"
    WRITER = "psql -XAtq -v ON_ERROR_STOP=1"

    def __init__(self, program, processes, page, count, setting):
        super().__init__(processes, page, count)
        self._programs = Path(program("initdb")).resolve().parent
        environment = processes.options["env"]
        environment |= {"PATH": f"{self._programs}:{environment['PATH']}", "PGPORT": str(self.port)}
        environment["PGUSER"] = "postgres"
        self._names = dict(zip(self.nodes, re.findall(r"\w+", setting.partition("(")[2]), strict=False))
        (processes.folder / "pg_hba.conf").write_text(
            "host all all 127.0.0.0/8 trust\nhost replication all 127.0.0.0/8 md5"
        )
        (processes.folder / "postgresql.conf").write_text(
            f"hba_file = '{processes.folder}/pg_hba.conf'\nunix_socket_directories = ''\nfsync = off\n"
            f"wal_keep_size = 64MB\nwal_retrieve_retry_interval = 200ms\nsynchronous_standby_names = '{setting}'\n"
        )
        self.shell(f"initdb --no-sync --wal-segsize=1 -U postgres {self.primary}")
        self.start(self.primary)
        role = f"CREATE ROLE repl REPLICATION LOGIN PASSWORD '{PASSWORD}'"
        self.ask(self.primary, f"SET synchronous_commit = local; {role}; CREATE TABLE orders (id int PRIMARY KEY)")
        for node in self.standbys:
            source = f"host={self.primary} user=repl password={PASSWORD} application_name={self._names[node]}"
            self.shell(f"pg_basebackup -d '{source}' -D {node} -RN -c fast")
            self.start(node)

    def start(self, node):
        options = ["-D", self.data(node), "-h", node, f"--config_file={self.processes.folder}/postgresql.conf"]
        self.servers[node] = self.processes.start(self._programs / "postgres", *options)
        until(lambda: self.ask(node, "SELECT 1", check=False))

    def shell(self, command, check=True):
        # Servers don't get the password, so a repointed standby must have kept its own.
        return super().shell(f"export PGPASSWORD={PASSWORD}; {command}", check)

    def ask(self, node, sql, check=True):
        return self.processes.run(self._programs / "psql", "-XAtq", "-h", node, "-c", sql, check=check)

    def placeholders(self, node):
        return {"DATA_DIR": self.data(node), "NODE_NAME": self._names[node]}

    def position(self, node):
        position, final = re.search(r"(\d+) \| ([tf])", self.run(self.steps[1], STANDBY=node)).groups()
        return int(position), final == "t"

    def counted(self, output):
        return len(re.findall(r"streaming +\| quorum", output))

    def configure(self, node, setting):
        self.ask(node, f"ALTER SYSTEM SET {setting}")
        self.ask(node, "SELECT pg_reload_conf()")

    def disconnect(self, node):
        conninfo = self.ask(node, "SHOW primary_conninfo").replace("'", "''")
        self.configure(node, f"primary_conninfo = '{conninfo} port={free_port()}'")
        until(lambda: not self.ask(node, "SELECT pid FROM pg_stat_wal_receiver"))

    def restart(self, node):
        self.servers[node].send_signal(signal.SIGQUIT)
        self.servers[node].wait()
        self.start(node)


class MySQL(Cluster):
    INSERT = "INSERT INTO orders VALUES (&); SELECT & + SLEEP(0.005);"
    WRITER = "mysql -N --unbuffered -u web -D shop"
    SERVER = "mysqld"
    CLIENTS = ("mysql", "mysqldump", "mysqladmin", "mysqlbinlog")
    INSTALL = "mysqld --no-defaults --initialize-insecure"
    SOURCE = "source"
    SETTINGS = (
        "--mysqlx=OFF --gtid-mode=ON --enforce-gtid-consistency --innodb-redo-log-capacity=8M --relay-log-recovery "
        "--plugin-load=semisync_source.so;semisync_replica.so --rpl-semi-sync-replica-enabled --performance-schema=OFF"
    )
    FOLLOW = (
        "CHANGE REPLICATION SOURCE TO SOURCE_HOST='{}', SOURCE_PORT={}, SOURCE_USER='repl', SOURCE_PASSWORD='{}', "
        "SOURCE_AUTO_POSITION=1, SOURCE_SSL=1; START REPLICA"
    )

    def __init__(self, program, processes, page, count):
        super().__init__(processes, page, count)
        self._server = program(self.SERVER)
        self._wrap_programs(program)
        self.shell(f"{self.INSTALL} --datadir={self.data('empty')} && rm -f empty/auto.cnf")
        for node in self.nodes:
            self.shell(f"cp -r empty {node}")
            self.start(node)
        users = [f"CREATE USER repl IDENTIFIED BY '{PASSWORD}'", "GRANT REPLICATION SLAVE ON *.* TO repl"]
        users += ["CREATE USER admin", "GRANT ALL ON *.* TO admin WITH GRANT OPTION", "CREATE USER web"]
        schema = ["CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)", "GRANT ALL ON shop.* TO web"]
        self._ask_locally(self.primary, "; ".join((*users, *schema, "SET GLOBAL read_only = OFF")))
        for node in self.standbys:
            self._ask_locally(node, self.FOLLOW.format(self.primary, self.port, PASSWORD))
            until(lambda node=node: self.ask(node, "SHOW GRANTS FOR web", check=False).count("GRANT ") == 2)
        self.ask(self.primary, f"SET GLOBAL rpl_semi_sync_{self.SOURCE}_enabled = ON")

    def _wrap_programs(self, program):
        """Keeps the programs from reading this machine's option files, which may name another server."""
        folder = self.processes.folder / "bin"
        folder.mkdir()
        options = self.processes.folder / "client.cnf"
        options.write_text(f"[client]\nport = {self.port}\nuser = admin\n")
        for name in self.CLIENTS:
            (folder / name).write_text(f'#!/bin/sh\nexec {self.find(program, name)} --defaults-file={options} "$@"\n')
            (folder / name).chmod(0o755)
        self.processes.options["env"]["PATH"] = f"{folder}:{Path(self._server).parent}:{os.environ['PATH']}"

    def find(self, _program, name):
        return Path(self._server).with_name(name)  # the first one on the PATH may be MariaDB's

    def start(self, node):
        data = self.data(node)
        places = [f"--datadir={data}", f"--socket={data}.socket", f"--pid-file={data}.pid", f"--bind-address={node}"]
        options = [
            f"--port={self.port}",
            f"--server-id={node[-1]}",
            "--log-bin=log",
            "--relay-log=relay",
            "--read-only",
        ]
        options += ["--skip-name-resolve", f"--rpl-semi-sync-{self.SOURCE}-timeout=4294967295", *self.SETTINGS.split()]
        self.servers[node] = self.processes.start(self._server, "--no-defaults", *places, *options)
        until(lambda: self._ask_locally(node, "SELECT 1", check=False))

    def _ask_locally(self, node, sql, check=True):
        return self.shell(f'{self.CLIENTS[0]} -S {self.data(node)}.socket -u root -Ne "{sql}"', check)

    def ask(self, node, sql, check=True):
        return self.shell(f'{self.CLIENTS[0]} -h {node} -D shop -Ne "{sql}"', check)

    def placeholders(self, node):
        data = self.data(node)
        files = {"PID_FILE": f"{data}.pid", "SOCKET_FILE": f"{data}.socket", "BINLOG_FILES": f"{data}/log.[0-9]*"}
        return {"DATA_DIR": data, **files}

    def _status(self, node):
        output = self.run(self.steps[1], STANDBY=node).replace("Master", "Source").replace("Slave", "Replica")
        return dict(re.findall(r"(\w+): (.*)", output))

    def position(self, node):
        before = self._status(node)
        after = self._status(node)
        position = after["Relay_Source_Log_File"], int(after["Exec_Source_Log_Pos"])
        has_stopped = before["Exec_Source_Log_Pos"] == after["Exec_Source_Log_Pos"]
        return position, has_stopped and "has read all relay log" in after["Replica_SQL_Running_State"]

    def counted(self, output):
        assert re.search(r"_status\s+ON", output)
        return int(re.search(r"_clients\s+(\d+)", output)[1])

    def restart(self, node):
        self.servers[node].kill()
        self.servers[node].wait()
        self.start(node)


class MySQL5(MySQL):
    SOURCE = "master"
    SETTINGS = (
        "--gtid-mode=ON --enforce-gtid-consistency --log-slave-updates --innodb-log-file-size=4M "
        "--plugin-load=semisync_master.so;semisync_slave.so --rpl-semi-sync-slave-enabled"
    )
    FOLLOW = (
        "CHANGE MASTER TO MASTER_HOST='{}', MASTER_PORT={}, MASTER_USER='repl', MASTER_PASSWORD='{}', "
        "MASTER_AUTO_POSITION=1; START SLAVE"
    )


class MariaDB(MySQL):
    WRITER = "mariadb -N --unbuffered -u web -D shop"
    SERVER = "mariadbd"
    CLIENTS = ("mariadb", "mariadb-dump", "mariadb-admin", "mariadb-binlog", "mariadb-install-db")
    INSTALL = "mariadb-install-db --skip-test-db"
    SOURCE = "master"
    SETTINGS = (
        "--innodb-log-file-size=4M --log-slave-updates --rpl-semi-sync-slave-enabled "
        "--rpl-semi-sync-master-wait-point=AFTER_SYNC"
    )
    FOLLOW = (
        "CHANGE MASTER TO MASTER_HOST='{}', MASTER_PORT={}, MASTER_USER='repl', MASTER_PASSWORD='{}', "
        "MASTER_USE_GTID=slave_pos; START SLAVE"
    )

    def _wrap_programs(self, program):
        super()._wrap_programs(program)
        with (self.processes.folder / "client.cnf").open("a") as options:
            options.write("[mysqld]\ninnodb-log-file-size = 4M\n")
            options.write("[mariadb-install-db]\nauth-root-authentication-method = normal\n")

    def find(self, program, name):
        return program(name)

    def position(self, node):
        position, final = re.search(r"-(\d+)\t([01])", self.run(self.steps[1], STANDBY=node)).groups()
        return int(position), final == "1"


@pytest.fixture
def page(archlint):
    def of(store):
        return archlint(f"datastores: {{db: {{{store}, replication: semi-sync, {MANUAL}}}}}", "runbook", "--of", "db")

    return of


@pytest.fixture
def advised_setting(archlint):
    """The `synchronous_standby_names` that the fix for `rpo: 0s` prints."""

    def of(name):
        store = {"technology": "postgresql", "nodes": 3, "rpo": "0s", "replication": "async"}
        manifest = {"datastores": {name: store | {"failover": {"automatic": False}}}}
        report = archlint(manifest, "check", "--select", "LAW013", "--fail-on", "never", "--format", "json")
        return re.search(r"`(ANY 1 \(.*?\))`", json.loads(report)["findings"][0]["remedy"])[1]

    return of


def test_postgresql_fails_over_twice(program, processes, page, advised_setting):
    cluster = Postgres(program, processes, page("technology: postgresql, nodes: 3"), 3, advised_setting("2nd-Shop.DB1"))
    cluster.start_clients()
    cluster.await_writes()

    stalled, _ = cluster.standbys
    receiver = int(until(lambda: cluster.ask(stalled, "SELECT pid FROM pg_stat_wal_receiver")))
    os.kill(receiver, signal.SIGSTOP)
    try:
        cluster.await_writes()
        cluster.steps[0] = cluster.steps[0].replace("-t 10", "-t 1")  # a stalled standby holds up the shutdown
        cluster.stop_primary()
        assert not cluster.position(stalled)[1]
    finally:
        os.kill(receiver, signal.SIGCONT)
    cluster.finish_failover(cluster.best_standby())

    best, behind = cluster.standbys  # the rebuilt node acknowledges alone
    cluster.configure(best, "recovery_min_apply_delay = '1h'")
    cluster.await_writes()
    cluster.disconnect(behind)
    cluster.await_writes()
    cluster.stop_primary()
    cluster.restart(best)
    positions = cluster.positions()
    assert positions[best] < positions[behind]
    assert not positions[best][1]
    cluster.run(cluster.steps[2], STANDBY=best)
    assert cluster.best_standby() == best
    cluster.finish_failover(best)


def test_a_postgresql_pair_ends_with_clients_writing(program, processes, page, advised_setting):
    cluster = Postgres(program, processes, page("technology: postgresql, nodes: 2"), 2, advised_setting("db"))
    cluster.start_clients()
    cluster.await_writes()
    cluster.stop_primary()
    cluster.finish_failover(cluster.best_standby())


def fail_over_twice(cluster):
    cluster.start_clients()
    cluster.await_writes()

    stalled, _ = cluster.standbys
    cluster.servers[stalled].send_signal(signal.SIGSTOP)
    cluster.await_writes()
    cluster.stop_primary()
    cluster.servers[stalled].send_signal(signal.SIGCONT)
    cluster.run(cluster.steps[2], STANDBY=stalled)
    cluster.finish_failover(cluster.best_standby())

    restarted, behind = cluster.standbys  # the rebuilt node acknowledges alone
    cluster.ask(restarted, "STOP REPLICA SQL_THREAD")
    cluster.ask(behind, "STOP REPLICA IO_THREAD")
    cluster.await_writes()
    cluster.stop_primary()
    cluster.restart(restarted)
    best = cluster.best_standby()
    assert all(cluster.missing_rows(node, cluster.acknowledged()) for node in cluster.standbys)
    cluster.finish_failover(best)


def test_mariadb_fails_over_twice(program, processes, page):
    fail_over_twice(MariaDB(program, processes, page("technology: mariadb, nodes: 3"), 3))


def require_mysql(program, versions):
    output = subprocess.check_output([program("mysqld"), "--version"], text=True)
    if "MariaDB" in output or not re.search(f"Ver ({versions})", output):
        pytest.skip("this version of MySQL is not installed")


@pytest.mark.tier("all")
def test_mysql_fails_over_twice(program, processes, page):
    require_mysql(program, "[^5]")
    fail_over_twice(MySQL(program, processes, page("technology: mysql, nodes: 3"), 3))


@pytest.mark.tier("all")
def test_mysql_5_repoints_a_standby(program, processes, page):
    require_mysql(program, r"5\.7")
    cluster = MySQL5(program, processes, page("technology: mysql@5.7, nodes: 3"), 3)
    cluster.start_clients()
    stuck, _ = cluster.standbys
    cluster.ask(stuck, "STOP SLAVE SQL_THREAD")
    cluster.await_writes()
    cluster.stop_primary()
    assert not cluster.position(stuck)[1]
    cluster.run(cluster.steps[2], STANDBY=stuck)
    cluster.steps = [step for step in cluster.steps[:-1] if "```" in step]  # the old primary is rebuilt in words
    best = cluster.best_standby()
    cluster.finish_failover(best)
