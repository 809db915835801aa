"""The commands of runbooks on real servers, each in the situation that it is for.

A command is taken from the page of `db`, filled in as its reader would, and run by a shell.
tests/queries/runbook/runbook_commands.tsv names the test of each command.
"""

import contextlib
import csv
import json
import re
from pathlib import Path

import pytest

from tests.support.processes import LOOPBACK, Processes, free_port, until

pytestmark = pytest.mark.tier("ci")

TABLE = Path(__file__).parents[1] / "queries" / "runbook" / "runbook_commands.tsv"
MANUAL = "failover: {automatic: false}"
AUTOMATIC = "failover: {automatic: true}"


@pytest.fixture
def step(archlint, processes, request):
    """Runs the command of the step that has `words`, against `port`. Afterwards, all that the table expects has run."""
    printed = []

    def run(store, words, port, *, client, check=True, environment="", **filled):
        (page,) = json.loads(archlint(f"datastores: {{db: {{{store}}}}}", "runbook", "--format", "json"))["pages"]
        (command,) = {one["command"] for one in page["steps"] if words in one["do"]}
        printed.append(command)
        command, count = re.subn(r"\S+ -h \w+(?: -p 26379)?", " ".join(map(str, client(port))), command)
        assert count == 1 + command.count(" && ")
        for word, value in filled.items():
            command = command.replace(word, str(value))
        return processes.run("sh", "-c", f"{environment} {command} 2>&1", check=check)

    yield run
    with TABLE.open(encoding="utf-8") as file:
        rows = csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE)
        expected = {row["command"] for row in rows if row["checked against"].endswith(request.node.originalname)}
    ran = {re.sub(r"-h (db|DB_HOST) ", "-h $host ", command) for command in printed}
    assert expected <= ran or not ran  # a test that is skipped runs none


class Postgres:
    def __init__(self, program, processes):
        self._processes = processes
        self._folder = Path(program("initdb")).resolve().parent
        processes.run(self._folder / "initdb", "--no-sync", "--auth=trust", "--username=postgres", "primary")
        self.server, self.port = self._start("primary")
        self.ask("CREATE DATABASE shop")

    def _start(self, data):
        port = free_port()
        options = ["-p", port, "-h", LOOPBACK, "-k", "", "-c", "fsync=off"]
        server = self._processes.start(self._folder / "postgres", "-D", data, *options)
        until(lambda: self.ask("SELECT 1", port=port, check=False))
        return server, port

    def standby(self, name):
        self._processes.run(self._folder / "pg_basebackup", *self.client(self.port)[1:7], "-D", name, "-RN", "-cfast")
        return self._start(name)[1]

    def client(self, port):
        return [self._folder / "psql", "-h", LOOPBACK, "-p", port, "-U", "postgres", "-XAtq"]

    def ask(self, sql, database="postgres", port=None, check=True):
        return self._processes.run(*self.client(port or self.port), "-d", database, "-c", sql, check=check)

    def session(self, name, sql, state, database="shop"):
        """Returns once the session is in that state, or waits for that kind of event."""
        client = self._processes.session(*self.client(self.port), f"dbname={database} application_name={name}", sql=sql)
        where = f"application_name = '{name}' AND '{state}' IN (state, wait_event_type)"
        client.backend = until(lambda: self.ask(f"SELECT pid FROM pg_stat_activity WHERE {where}"))
        return client

    def names(self, where="true"):
        sessions = (
            f"SELECT application_name FROM pg_stat_activity WHERE application_name NOT IN ('', 'psql') AND {where}"
        )
        return set(self.ask(sessions).split())


@pytest.fixture
def postgres(program, processes):
    return Postgres(program, processes)


def test_postgresql_ends_only_what_has_long_been_idle(postgres, step):
    store, idle = "technology: postgresql", "idle in transaction"
    migration = postgres.session("migration", "BEGIN; SELECT 1;", idle)
    for name, database in (("leaked", "shop"), ("pg_dump", "shop"), ("neighbour", "postgres")):
        postgres.session(name, "BEGIN; SELECT 1;", idle, database)
    postgres.session("pooled", "SELECT 1;", "idle")
    # For the command it is five minutes after this moment. The migration began before it, and works after it.
    moment = postgres.ask("SELECT now() + interval '5 minutes'")
    postgres.ask(
        f"CREATE FUNCTION now() RETURNS timestamptz LANGUAGE sql AS $$SELECT '{moment}'::timestamptz$$", "shop"
    )
    migration.stdin.write("SELECT 2;\n")
    migration.stdin.flush()
    until(lambda: postgres.names(f"query = 'SELECT 2;' AND state = '{idle}'"))

    listed = step(store, "list the sessions", postgres.port, client=postgres.client)
    assert [line.split("|")[2] for line in listed.splitlines()] == ["leaked", "pg_dump", "neighbour", "migration"]
    assert step(store, "terminate them", postgres.port, client=postgres.client, DATABASE="shop") == ""
    later = "PGOPTIONS='-c search_path=public,pg_catalog'"
    ended = step(store, "terminate them", postgres.port, client=postgres.client, environment=later, DATABASE="shop")
    assert len(ended.splitlines()) == 1
    until(lambda: postgres.names() == {"migration", "pg_dump", "neighbour", "pooled"})


def test_postgresql_cancels_the_blocker_and_no_waiter(postgres, step):
    def cancel(**filled):
        return step("technology: postgresql", "cancel it", postgres.port, client=postgres.client, **filled)

    postgres.ask("CREATE TABLE orders AS SELECT 1 AS id", "shop")
    report = postgres.session("report", "SELECT pg_sleep(600) FROM orders;", "Timeout")
    migration = postgres.session("migration", "ALTER TABLE orders ADD note text;", "Lock")
    reader = postgres.session("reader", "SELECT id FROM orders;", "Lock")
    bystander = postgres.session("bystander", "SELECT pg_sleep(600);", "Timeout")

    assert "ERROR" in cancel(check=False)  # a command that is not filled in hits nobody
    assert [cancel(BLOCKER_PID=one.backend) for one in (migration, reader, bystander)] == ["", "", ""]
    assert cancel(BLOCKER_PID=report.backend) == f"{report.backend}|t"
    until(lambda: postgres.names("state = 'active'") == {"bystander"})
    assert [one.communicate()[0].strip() for one in (migration, reader)] == ["", "1"]
    assert postgres.ask("SELECT count(note) FROM orders", "shop") == "0"


def test_postgresql_leaves_a_commit_waiting_until_a_standby_has_it(postgres, step):
    def run(words, **filled):
        store = "technology: postgresql, nodes: 3, replication: semi-sync"
        return step(store, words, postgres.port, client=postgres.client, **filled)

    def configure(setting, port=None):
        postgres.ask(f"ALTER SYSTEM {setting}", port=port)
        postgres.ask("SELECT pg_reload_conf()", port=port)

    postgres.ask("CREATE TABLE orders AS SELECT 1 AS id", "shop")
    standby = postgres.standby("standby")
    configure("SET synchronous_standby_names = 'ANY 1 (a, b)'")  # a stock standby is named walreceiver
    until(lambda: postgres.ask("SHOW synchronous_standby_names"))
    postgres.ask("CHECKPOINT")  # commits only wait once the checkpointer has read the setting
    committer = postgres.session("committer", "UPDATE orders SET id = 2;", "IPC")
    postgres.session("waiter", "SELECT id FROM orders FOR UPDATE;", "Lock")

    assert run("wait for a standby") == "1|0"
    assert "committer" in run("list the sessions")
    assert run("terminate them", DATABASE="shop") == ""
    assert run("cancel it", BLOCKER_PID=committer.backend) == ""
    assert postgres.ask("SELECT id FROM orders", "shop") == "1"

    address = f"host={LOOPBACK} port={postgres.port} user=postgres application_name=a"
    configure(f"SET primary_conninfo = '{address}'", standby)
    assert committer.communicate()[0] == ""  # a cancelled wait prints a warning
    until(lambda: run("wait for a standby") == "0|1")
    until(lambda: postgres.ask("SELECT id FROM orders", "shop", standby) == "2")


def test_postgresql_promotes_the_newest_standby(postgres, step):
    def run(failover, words, port):
        return step(f"technology: postgresql@15, nodes: 3, {failover}", words, port, client=postgres.client)

    old = postgres.standby("old")
    new = postgres.standby("new")
    postgres.ask("ALTER SYSTEM SET primary_conninfo = ''", port=old)
    postgres.ask("SELECT pg_reload_conf()", port=old)
    until(lambda: not postgres.ask("SELECT pid FROM pg_stat_wal_receiver", port=old))
    postgres.ask("CREATE TABLE orders AS SELECT 1 AS id")
    until(lambda: postgres.ask("SELECT id FROM orders", port=new, check=False))
    postgres.server.send_signal(3)
    postgres.server.wait()

    positions = [int(run(MANUAL, "find the most up-to-date", port).partition("|")[0]) for port in (old, new)]
    assert positions[0] < positions[1]
    assert run(AUTOMATIC, "confirm that it worked", new) == "f"
    assert run(MANUAL, "promote", new) == "t"
    assert run(AUTOMATIC, "confirm that it worked", new) == "t"
    assert postgres.ask("INSERT INTO orders VALUES (2); SELECT count(*) FROM orders", port=new) == "2"
    postgres.ask(f"ALTER SYSTEM SET primary_conninfo = 'host={LOOPBACK} port={new} user=postgres'", port=old)
    postgres.ask("SELECT pg_reload_conf()", port=old)
    until(lambda: run(f"replication: async, {MANUAL}", "standbys replicate", new) == "walreceiver|streaming")


class MariaDB:
    """Also for the commands of MySQL, which it understands."""

    def __init__(self, program, processes, empty):
        self._program = program
        self._processes = processes
        self._empty = empty
        self.servers = {}

    def start(self, *options):
        port = free_port()
        data = self._processes.folder / str(port)
        self._processes.run("cp", "-r", self._empty, data)
        places = [f"--datadir={data}", f"--socket={data}/socket", f"--port={port}", f"--bind-address={LOOPBACK}"]
        small = ["--innodb-log-file-size=4M", f"--server-id={port}", "--log-bin=log"]
        self.servers[port] = self._processes.start(
            self._program("mariadbd"), "--no-defaults", *places, *small, *options
        )
        until(lambda: self.ask(port, "SELECT 1", check=False))
        return port

    def client(self, port, user="root"):
        return [self._program("mariadb"), "--no-defaults", "-h", LOOPBACK, "-P", port, "-u", user, "--unbuffered"]

    def ask(self, port, sql, check=True, user="root"):
        return self._processes.run(*self.client(port, user), "-Ne", sql, check=check)

    def session(self, port, sql):
        client = self._processes.session(*self.client(port), "-N", "--force", sql=f"{sql};")
        client.backend = until(
            lambda: self.ask(port, f"SELECT id FROM information_schema.processlist WHERE info = '{sql}'")
        )
        return client


@pytest.fixture(scope="module")
def empty_mariadb(program):
    options = ["--skip-test-db", "--auth-root-authentication-method=normal", "--innodb-log-file-size=4M"]
    with contextlib.closing(Processes()) as processes:
        processes.run(program("mariadb-install-db"), "--no-defaults", f"--datadir={processes.folder}/data", *options)
        yield processes.folder / "data"


@pytest.fixture
def mariadb(program, processes, empty_mariadb):
    return MariaDB(program, processes, empty_mariadb)


def test_mariadb_ends_one_query(mariadb, step):
    def run(technology, words, **filled):
        return step(f"technology: {technology}", words, port, client=mariadb.client, **filled)

    def listed(technology):
        return {line.split("\t")[0] for line in run(technology, "list the longest").splitlines()[1:]}

    port = mariadb.start()
    mariadb.ask(port, "CREATE DATABASE shop; CREATE TABLE shop.orders AS SELECT 1 AS id")
    bystander = mariadb.session(port, "SELECT SLEEP(601)")
    for technology in ("mariadb", "mysql"):
        report = mariadb.session(port, "SELECT SLEEP(600) FROM shop.orders")
        migration = mariadb.session(port, f"ALTER TABLE shop.orders ADD {technology} TEXT")

        assert "ERROR" in run(technology, "kill that query", check=False)
        assert listed(technology) == {report.backend, bystander.backend, migration.backend}
        run(technology, "kill that query", SESSION_ID=report.backend)
        assert migration.communicate()[0] == ""
        assert listed(technology) == {bystander.backend}
        assert report.communicate("SELECT 7;\n")[0].endswith("7\n")  # its connection stays


def test_mariadb_shows_commits_that_wait_for_a_standby(mariadb, step):
    def counts(technology):
        store = f"technology: {technology}, nodes: 3, replication: semi-sync"
        output = step(store, "wait for a semi-synchronous", primary, client=mariadb.client)
        return re.findall(r"master_(\w+)\t(\d+)", output)

    primary = mariadb.start("--rpl-semi-sync-master-timeout=4294967295")
    standby = mariadb.start("--rpl-semi-sync-slave-enabled")
    mariadb.ask(primary, "CREATE DATABASE shop; CREATE TABLE shop.orders (id INT)")
    mariadb.ask(primary, "SET GLOBAL rpl_semi_sync_master_enabled = ON")
    committer = mariadb.session(primary, "INSERT INTO shop.orders VALUES (1)")
    until(lambda: counts("mariadb") == counts("mysql") == [("clients", "0"), ("wait_sessions", "1")])

    source = f"MASTER_HOST='{LOOPBACK}', MASTER_PORT={primary}, MASTER_USER='root'"
    mariadb.ask(standby, f"CHANGE MASTER TO {source}; START SLAVE")
    assert committer.communicate()[0] == ""
    assert counts("mariadb") == [("clients", "1"), ("wait_sessions", "0")]


def test_mariadb_promotes_a_standby(mariadb, step, program):
    def run(technology, failover, words):
        store = f"technology: {technology}, mode: replication, nodes: 2, {failover}"
        # MariaDB has neither SET PERSIST nor super_read_only.
        dialect = {"PERSIST": "GLOBAL", "super_read_only": "read_only", "semi_sync_source": "semi_sync_master"}
        return step(store, words, standbys[technology], client=mariadb.client, **dialect)

    def has_applied_all(technology):
        output = run(technology, MANUAL, "find the most up-to-date")
        if technology == "mariadb":
            return output.split()[2:] == [mariadb.ask(primary, "SELECT @@gtid_binlog_pos"), "1"]
        status = dict(re.findall(r"(\w+): (.*)", output))
        return status["Read_Master_Log_Pos"] == status["Exec_Master_Log_Pos"] == position

    primary = mariadb.start()
    standbys = {technology: mariadb.start("--read-only") for technology in ("mariadb", "mysql@5.7", "mysql@8.4")}
    for port in standbys.values():
        source = f"MASTER_HOST='{LOOPBACK}', MASTER_PORT={primary}, MASTER_USER='root'"
        mariadb.ask(port, f"CHANGE MASTER TO {source}; START SLAVE")
    mariadb.ask(primary, "CREATE DATABASE shop; CREATE TABLE shop.orders AS SELECT 1 AS id")
    mariadb.ask(primary, "CREATE USER web@localhost; GRANT SELECT, INSERT ON shop.* TO web@localhost")
    position = mariadb.ask(primary, "SHOW MASTER STATUS").split()[1]
    until(lambda: all(map(has_applied_all, standbys)))
    for technology in ("mariadb", "mysql"):
        store = f"technology: {technology}, nodes: 3, replication: async, {MANUAL}"
        listed = step(store, "standbys replicate", primary, client=mariadb.client)
        assert len(listed.splitlines()[1:]) == len(standbys)
    step(store, ", stop the old", primary, client=lambda port: [program("mariadb-admin"), *mariadb.client(port)[1:-1]])
    mariadb.servers[primary].wait(30)

    write = "INSERT INTO shop.orders VALUES (2); SELECT count(*) FROM shop.orders"
    for technology, port in standbys.items():
        assert run(technology, AUTOMATIC, "confirm that it worked").split() == ["accepts_writes", "0"]
        assert mariadb.ask(port, write, check=False, user="web") == ""
        run(technology, MANUAL, "promote")
        assert run(technology, AUTOMATIC, "confirm that it worked").split() == ["accepts_writes", "1"]
        assert mariadb.ask(port, write, user="web") == "2"
        assert mariadb.ask(port, "SHOW SLAVE STATUS") == ""  # no source to reconnect to
        run(technology, f"replication: semi-sync, {MANUAL}", "promote")
        assert mariadb.ask(port, "SELECT @@rpl_semi_sync_master_enabled") == "1"


class Redis:
    def __init__(self, program, processes):
        self._program = program
        self._processes = processes
        self.servers = {}

    def start(self, *lines, options=()):
        port = free_port()
        own = [] if options else ['save ""', f"dbfilename {port}.rdb", "repl-diskless-sync-delay 0"]
        file = self._processes.folder / f"{port}.conf"
        file.write_text("\n".join([f"port {port}", f"bind {LOOPBACK}", *own, *lines, ""]))
        file.chmod(0o666)  # a sentinel writes to it
        self.servers[port] = self._processes.start(self._program("redis-server"), file, *options)
        until(lambda: self.ask(port, "PING", check=False) == "PONG")
        return port

    def restart(self, port):
        self.ask(port, "SHUTDOWN SAVE")
        self.servers[port].wait()
        self.servers[port] = self._processes.start(*self.servers[port].args)
        until(lambda: self.ask(port, "PING", check=False) == "PONG")

    def client(self, port):
        return [self._program("redis-cli"), "-h", LOOPBACK, "-p", port]

    def ask(self, port, command, check=True):
        return self._processes.run(*self.client(port), *command.split(), check=check)

    def replica_of(self, primary):
        """With a key that has reached it."""
        replica = self.start(f"replicaof {LOOPBACK} {primary}")
        self.ask(primary, "SET a 1")
        until(lambda: self.ask(replica, "GET a") == "1")
        return replica


@pytest.fixture
def redis(program, processes):
    return Redis(program, processes)


def test_redis_shows_what_blocks_it(redis, step):
    port = redis.start("slowlog-log-slower-than 0")
    redis.ask(port, "KEYS order:*")
    assert "KEYS\norder:*" in step("technology: redis", "find the commands", port, client=redis.client)


def test_redis_promotes_a_replica(redis, step):
    def run(failover, words):
        # A standalone Redis never fails over by itself.
        mode = "mode: standalone, " if failover == MANUAL else ""
        return step(f"technology: redis@7, {mode}nodes: 2, {failover}", words, replica, client=redis.client)

    primary = redis.start()
    replica = redis.replica_of(primary)
    redis.servers[primary].kill()
    assert re.search(r"slave_repl_offset:\d+", run(MANUAL, "find the most up-to-date"))
    assert run(AUTOMATIC, "confirm that it worked").startswith("slave")
    assert run(MANUAL, "promote").split() == ["OK", "OK"]
    redis.restart(replica)
    assert run(AUTOMATIC, "confirm that it worked").startswith("master")
    assert redis.ask(replica, "INCR a") == "2"


def test_redis_sentinel_promotes_a_replica(redis, step):
    primary = redis.start()
    replica = redis.replica_of(primary)
    # One sentinel of a quorum of two never fails over automatically.
    sentinel = redis.start(f"sentinel monitor shop {LOOPBACK} {primary} 2", options=["--sentinel"])
    until(lambda: "master-link-status\nok" in redis.ask(sentinel, "SENTINEL REPLICAS shop"))
    redis.servers[primary].kill()
    store = f"technology: redis-sentinel, nodes: 2, {MANUAL}"
    assert step(store, "promote", sentinel, client=redis.client, MASTER_NAME="shop") == "OK"
    # The sentinel disconnects all clients of the replica as it promotes it, also one that is just asking.
    until(lambda: redis.ask(replica, "ROLE", check=False).startswith("master"))
    assert redis.ask(replica, "INCR a") == "2"


def test_redis_cluster_promotes_a_replica(redis, step):
    def run(failover, words, port):
        return step(f"technology: redis@7, mode: cluster, nodes: 4, {failover}", words, port, client=redis.client)

    buses = [free_port() for _ in range(4)]
    settings = ["cluster-enabled yes", "cluster-replica-no-failover yes"]
    ports = [redis.start(*settings, f"cluster-port {bus}", f"cluster-config-file {bus}.nodes") for bus in buses]
    first, second, lost, replica = ports
    for epoch, (port, slots) in enumerate(((first, "0 99"), (second, "100 199"), (lost, "200 16383")), 1):
        redis.ask(port, f"CLUSTER ADDSLOTSRANGE {slots}")
        redis.ask(port, f"CLUSTER SET-CONFIG-EPOCH {epoch}")
    for number, (port, bus) in enumerate(zip(ports, buses, strict=True)):
        for other in ports[:number]:
            redis.ask(other, f"CLUSTER MEET {LOOPBACK} {port} {bus}")
    name = redis.ask(lost, "CLUSTER MYID")
    until(lambda: redis.ask(replica, f"CLUSTER REPLICATE {name}") == "OK")
    until(lambda: all(f"slave,nofailover {name}" in redis.ask(port, "CLUSTER NODES") for port in ports))
    until(lambda: all("cluster_state:ok" in redis.ask(port, "CLUSTER INFO") for port in ports))
    redis.ask(lost, "SET a 1")
    until(lambda: redis.ask(replica, "DBSIZE") == "1")
    redis.servers[lost].kill()

    assert run(MANUAL, "promote", replica) == "OK"
    until(lambda: re.search(rf":{replica}@\d+\S* master,.* 200-16383", run(AUTOMATIC, "confirm that it worked", first)))
    until(lambda: redis.ask(replica, "INCR a") == "2")
