"""Starts and stops the real servers of one experiment, on loopback and in a temporary folder."""

from __future__ import annotations

import contextlib
import json
import os
import re
import secrets
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from glob import glob
from importlib import metadata
from pathlib import Path
from typing import NamedTuple
from urllib.parse import parse_qs

ROOT = Path(__file__).resolve().parent.parent
NODE_MODULES = Path(os.environ.get("NODE_PATH", ROOT / "build" / "lab" / "node_modules"))
HOST = "127.0.0.1"
STANDBY = "-h STANDBY"
STARTUP = 180.0
"""Seconds that a server may take to start."""

Step = tuple[str | float, ...]
"""A function of `lab.app`, and its arguments."""


class LabError(Exception):
    """A program is missing, a server does not start, or a step of an experiment fails."""


class BusyError(LabError):
    """Other work on the machine has changed the measurement."""


class Server(NamedTuple):
    """`port` is 0 if it listens on none. `stop` is the signal that ends it with its children."""

    process: subprocess.Popen[bytes]
    port: int
    stop: signal.Signals

    def send(self, number: signal.Signals) -> None:
        if self.process.poll() is None:
            os.killpg(self.process.pid, number)

    def shut_down(self, number: signal.Signals = signal.SIGTERM) -> None:
        """Stop the server cleanly, as a service manager would, and wait until it has exited."""
        self.process.send_signal(number)
        wait_until(lambda: self.process.poll() is not None, "a clean shutdown")

    def crash(self) -> None:
        self.send(signal.SIGKILL)
        self.process.wait(STARTUP)

    def peak_memory(self) -> int:
        """Return the peak resident bytes without mapped files, which the kernel could drop to stay within a limit."""
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        kib = {name: int(size) for name, size in re.findall(r"(\w+):\s+(\d+) kB", status)}
        return (kib["VmHWM"] - kib["RssFile"]) * 1024


class Pool(NamedTuple):
    """Of each replica. It opens `at_start` connections at once, all unless stated; requests `wait` seconds for one."""

    port: int
    size: int
    at_start: int | None = None
    wait: float = 30
    database: str = "shop"


def program(name: str) -> str:
    """Debian keeps servers outside the PATH of users."""
    # Its `rabbitmq-server` in sbin would start the broker of the machine.
    folders = [*(folder for folder in os.get_exec_path() if "sbin" not in folder), "/usr/lib/rabbitmq/bin"]
    folders += [*os.get_exec_path(), "/usr/sbin"]
    folders += sorted(glob("/usr/lib/postgresql/*/bin"), reverse=True)
    found = shutil.which(name, path=os.pathsep.join(folders))
    if found is None:
        raise LabError(f"{name} is not installed; lab/README.md lists the packages")
    return found


def program_version(name: str, *options: str) -> str:
    output = subprocess.run([program(name), *options], capture_output=True, text=True)
    return str(re.findall(r"\d+(?:\.\d+)+", output.stdout + output.stderr)[0])


def python_package_version(name: str) -> str:
    try:
        return metadata.version(name)
    except metadata.PackageNotFoundError:
        raise LabError(f"the Python package {name} is not installed; `make lab` installs it") from None


def node_package_version(name: str) -> str:
    package = NODE_MODULES / name / "package.json"
    if not package.exists():
        raise LabError(f"the npm package {name} is not installed; `make lab` installs it")
    return str(json.loads(package.read_text("utf-8"))["version"])


def happens_within(seconds: float, condition: Callable[[], object]) -> bool:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.2)
    return True


def wait_until(condition: Callable[[], object], description: str) -> None:
    if not happens_within(STARTUP, condition):
        raise LabError(f"timed out waiting for {description}")


@contextlib.contextmanager
def running() -> Iterator[Servers]:
    """Whatever ends the block, all servers are stopped and their folder is removed."""
    with tempfile.TemporaryDirectory(prefix="archlint-lab-") as folder:
        servers = Servers(Path(folder))
        try:
            yield servers
        finally:
            with _uninterrupted():
                servers.stop()


@contextlib.contextmanager
def _uninterrupted() -> Iterator[None]:
    """Ctrl-C takes effect after the block."""
    received: list[int] = []
    numbers = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
    handlers = {number: signal.signal(number, lambda got, _: received.append(got)) for number in numbers}
    try:
        yield
    finally:
        for number, handler in handlers.items():
            signal.signal(number, handler)
        if received:
            signal.raise_signal(received[0])


def free_port() -> int:
    with socket.create_server((HOST, 0)) as listener:
        return int(listener.getsockname()[1])


def _accepts(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((HOST, port)) == 0


class Servers:
    """Those of one experiment."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._started: list[Server] = []
        self._password = secrets.token_hex(16)
        self.database = 0
        self.versions: set[str] = set()  # recorded with the measurement
        self.user = "nobody" if os.getuid() == 0 else None  # PostgreSQL and PgBouncer refuse to run as root
        if self.user:
            shutil.chown(folder, self.user)

    def stop(self) -> None:
        for server in reversed(self._started):
            server.send(server.stop)
            try:
                server.process.wait(STARTUP)
            except subprocess.TimeoutExpired:
                server.send(signal.SIGKILL)

    def on(self, port: int) -> Server:
        return next(server for server in self._started if server.port == port)

    def service(
        self, name: str, routes: Mapping[str, Sequence[Step]], slots: int, replicas: int = 1, pool: Pool | None = None
    ) -> list[Server]:
        """Replicas of gunicorn, each with one process of `slots` threads."""
        settings = {"name": name, "routes": routes, "pool": pool and pool._asdict(), "password": self._password}
        return [self._replica(json.dumps(settings), slots) for _ in range(replicas)]

    def _replica(self, settings: str, slots: int) -> Server:
        port = free_port()
        command = [sys.executable, "-m", "gunicorn", "--bind", f"{HOST}:{port}", "--worker-class", "gthread"]
        command += ["--threads", str(slots), "--timeout", "120", "--no-control-socket", "--pythonpath", str(ROOT)]
        server = self.start([*command, "lab.app:app"], port, environment={"LAB": settings, "LAB_PORT": str(port)})
        self.wait(server, (self.folder / f"{port}.ready").exists)
        return server

    def nginx(self, targets: Sequence[Server], upstream: str = "", server: str = "", location: str = "") -> int:
        """The texts are directives of these places in its configuration. Returns its port."""
        port = free_port()
        temporary = "".join(f"{kind}_temp_path tmp;" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        servers = "".join(f"server {HOST}:{target.port} {server};" for target in targets)
        (self.folder / "nginx.conf").write_text(
            "daemon off; pid nginx.pid; error_log nginx.log; events { worker_connections 4096; }"
            f"http {{ access_log off; {temporary} upstream web {{ {upstream} {servers} }}"
            f"server {{ listen {HOST}:{port}; location = /stub_status {{ stub_status; }}"
            f"location / {{ proxy_pass http://web; {location} }} }} }}"
        )
        return self.start([program("nginx"), "-p", str(self.folder), "-e", "nginx.log", "-c", "nginx.conf"], port).port

    def haproxy(self, targets: Sequence[Server], *directives: str, server: str = "", name: str = "web") -> int:
        port = free_port()
        lines = ["global", "maxconn 1000", f"listen {name}", f"bind {HOST}:{port}", "mode http", "balance roundrobin"]
        lines += ["timeout connect 1s", "timeout client 60s", "timeout server 60s", *directives]
        lines += [f"server web{target.port} {HOST}:{target.port} {server}" for target in targets]
        (self.folder / "haproxy.cfg").write_text("\n".join(lines) + "\n")
        return self.start([program("haproxy"), "-db", "-f", "haproxy.cfg"], port).port

    def postgres(self, max_connections: int = 100) -> int:
        """With the database and user `shop`, and a table `orders`. The administrator comes by the socket."""
        create = [
            program("initdb"),
            "--no-sync",
            "--auth-local=trust",
            "--auth-host=scram-sha-256",
            "-U",
            "admin",
            "pg",
        ]
        if self.start(create, user=self.user).process.wait():
            raise self.failure("initdb did not start")
        self.database = port = free_port()
        command = [program("postgres"), "-D", "pg", "-h", HOST, "-p", str(port), "-k", str(self.folder), "-F"]
        command += ["-N", str(max_connections), "-B", "16MB"]
        server = self.start(command, port, user=self.user, stop=signal.SIGINT)
        self.wait(server, lambda: self.sql("select 1", "postgres") == "1")
        self.sql(f"create user shop password '{self._password}'", "postgres")
        self.sql("create database shop owner shop", "postgres")
        self.sql("create table orders (id serial); alter table orders owner to shop")
        return port

    def sql(self, query: str, database: str = "shop") -> str:
        command = [program("psql"), "-XAtq", "-h", str(self.folder), "-p", str(self.database), "-U", "admin", database]
        return subprocess.run(command, input=query, capture_output=True, text=True, timeout=STARTUP).stdout.strip()

    def dsn(self, port: int, database: str = "shop") -> str:
        return f"host={HOST} port={port} user=shop dbname={database} password={self._password}"

    def mariadb(self, name: str) -> int:
        """With a binary log. Its data and its socket are in the folder `name`."""
        port = free_port()
        data = self.folder / name
        options = ["--no-defaults", f"--datadir={data}", "--innodb-log-file-size=4M"]
        create = [program("mariadb-install-db"), *options, "--skip-test-db", "--auth-root-authentication-method=normal"]
        if self.start(create, user=self.user).process.wait():
            raise self.failure("mariadb-install-db did not start")
        options += [f"--socket={data}/socket", f"--port={port}", f"--bind-address={HOST}", f"--server-id={port}"]
        server = self.start([program("mariadbd"), *options, "--log-bin=log"], port, user=self.user)
        self.wait(server, lambda: self.mariadb_sql(name, "select 1") == "1")
        return port

    def mariadb_sql(self, name: str, query: str) -> str:
        command = [
            program("mariadb"),
            "--no-defaults",
            "-S",
            str(self.folder / name / "socket"),
            "-uroot",
            "-Ne",
            query,
        ]
        return subprocess.run(command, capture_output=True, text=True, timeout=STARTUP).stdout.strip()

    def pgbouncer(self, *settings: str, executable: str = "pgbouncer") -> int:
        """Before a new PostgreSQL. `warehouse` is a second name of the database, and so has a pool of its own."""
        database = self.postgres()
        port = free_port()
        (self.folder / "users.txt").write_text(f'"shop" "{self._password}"\n')
        names = [f"{name} = host={HOST} port={database} dbname=shop" for name in ("shop", "warehouse")]
        lines = ["[databases]", *names, "[pgbouncer]", f"listen_addr = {HOST}"]
        lines += [f"listen_port = {port}", "unix_socket_dir =", "auth_type = plain", "auth_file = users.txt"]
        (self.folder / "pgbouncer.ini").write_text("\n".join([*lines, *settings]) + "\n")
        return self.start([program(executable), "pgbouncer.ini"], port, user=self.user).port

    def rabbitmq(self, http_port: int, plugin: str = "prometheus") -> int:
        """Start RabbitMQ with a plugin on `http_port`, and return its AMQP port. Erlang's ports are on loopback too."""
        port = free_port()
        names = free_port()
        self.start([program("epmd"), "-address", HOST, "-port", str(names)], names)
        lines = [f"listeners.tcp.1 = {HOST}:{port}", f"{plugin}.tcp.ip = {HOST}", f"{plugin}.tcp.port = {http_port}"]
        lines += ["cluster_name = lab", "collect_statistics_interval = 1000"]
        (self.folder / "rabbitmq.conf").write_text("\n".join(lines) + "\n")
        (self.folder / "plugins").write_text(f"[rabbitmq_{plugin}].")
        files = {
            "CONFIG_FILE": "rabbitmq.conf",
            "ENABLED_PLUGINS_FILE": "plugins",
            "MNESIA_BASE": "mq",
            "LOG_BASE": "mq",
        }
        environment = {f"RABBITMQ_{name}": str(self.folder / file) for name, file in files.items()} | {
            "HOME": str(self.folder),
            "RABBITMQ_NODENAME": "lab@localhost",
            "RABBITMQ_DIST_PORT": str(free_port()),
            "ERL_EPMD_ADDRESS": HOST,
            "ERL_EPMD_PORT": str(names),
            "ERL_AFLAGS": "-kernel inet_dist_use_interface {127,0,0,1} +S 1 +sbwt none +sbwtdcpu none +sbwtdio none",
        }
        return self.start([program("rabbitmq-server")], port, environment=environment).port

    def exporter(self, name: str, *options: str, **environment: str) -> int:
        port = free_port()
        command = [program(f"prometheus-{name}-exporter"), f"--web.listen-address={HOST}:{port}", *options]
        return self.start(command, port, environment=environment).port

    def prometheus(self, jobs: Mapping[str, Sequence[str]], interval: int = 1, rules: Sequence[Path] = ()) -> int:
        """Each job has targets, as `PORT/PATH?PARAMETERS`; its path is that of the first."""
        port = free_port()
        scraped = [
            {
                "job_name": job,
                "metrics_path": "/" + targets[0].partition("/")[2].partition("?")[0],
                "params": parse_qs(targets[0].partition("?")[2]),
                "static_configs": [{"targets": [f"{HOST}:{target.partition('/')[0]}" for target in targets]}],
            }
            for job, targets in jobs.items()
        ]
        times = dict.fromkeys(("scrape_interval", "evaluation_interval"), f"{interval}s")
        settings = {"global": times, "scrape_configs": scraped, "rule_files": list(map(str, rules))}
        (self.folder / "prometheus.yml").write_text(json.dumps(settings))
        options = ["--config.file=prometheus.yml", "--storage.tsdb.path=tsdb", f"--web.listen-address={HOST}:{port}"]
        return self.start([program("prometheus"), *options], port).port

    def redis(self, *options: str, save: str = "") -> Server:
        command = [program("redis-server"), "--port", "0", "--unixsocket", "redis.sock", "--save", save]
        server = self.start([*command, *options])
        self.wait(server, lambda: self.redis_command("ping") == "PONG")
        return server

    def redis_command(self, *words: str) -> str:
        command = [program("redis-cli"), "-s", str(self.folder / "redis.sock"), *words]
        return subprocess.run(command, capture_output=True, text=True, timeout=STARTUP).stdout.strip()

    def workers(self, groups: Sequence[str], seconds: float) -> None:
        """One consumer of the stream `jobs` for each group that is named; a message takes so many seconds."""
        for number, group in enumerate(groups):
            self.redis_command("xgroup", "create", "jobs", group, "$", "mkstream")
            server = self.start([sys.executable, str(ROOT / "lab" / "worker.py"), group, f"w{number}", str(seconds)])
            self.wait(server, (self.folder / f"w{number}.ready").exists)

    def run(
        self, name: str, *arguments: str, stdin: str = "", user: str | None = None, check: bool = True
    ) -> subprocess.CompletedProcess[str]:
        """Run a client program in the servers' folder. With `check`, its failure ends the experiment."""
        command = [program(name), *arguments]
        result = subprocess.run(
            command, cwd=self.folder, user=user, input=stdin, capture_output=True, text=True, timeout=STARTUP
        )
        if check and result.returncode:
            raise LabError(f"{name} failed: {result.stderr.strip()}")
        return result

    def run_on_standby(self, command: str, *address: str) -> str:
        """Run a runbook command, with these client options in place of `-h STANDBY`. Return its output."""
        if STANDBY not in command:
            raise LabError(f"`{command}` has no `{STANDBY}`, so it might reach a server outside the lab")
        return self.run("sh", "-ec", command.replace(STANDBY, shlex.join(address))).stdout

    def start(
        self,
        command: Sequence[str],
        port: int = 0,
        *,
        environment: Mapping[str, str] | None = None,
        user: str | None = None,
        stop: signal.Signals = signal.SIGKILL,
    ) -> Server:
        with (self.folder / "servers.log").open("ab") as log, _uninterrupted():
            process = subprocess.Popen(
                command,
                cwd=self.folder,
                env={**os.environ, **(environment or {})},
                user=user,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
            self._started.append(server := Server(process, port, stop))
        if port:
            self.wait(server, lambda: _accepts(port))
        return server

    def start_again(self, server: Server, *, user: str | None = None) -> Server:
        """Rerun the command of a stopped server, in the default environment."""
        assert isinstance(server.process.args, list)
        return self.start(server.process.args, server.port, user=user, stop=server.stop)

    def wait(self, server: Server, is_ready: Callable[[], bool]) -> None:
        end = time.monotonic() + STARTUP
        while not is_ready():
            if server.process.poll() is not None or time.monotonic() > end:
                raise self.failure("a server did not start")
            time.sleep(0.1)

    def failure(self, problem: str) -> LabError:
        """Return an error that ends with the last lines of the log."""
        last = (self.folder / "servers.log").read_text(errors="replace").splitlines()[-10:]
        return LabError("\n  ".join([f"{problem}:", *last]))
