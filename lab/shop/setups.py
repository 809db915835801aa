"""Two shops of the programs that teams run, each with its usual instrumentation, and their true figures."""

from __future__ import annotations

import json
import statistics
import sys
from collections.abc import Callable, Mapping
from typing import NamedTuple

from lab.servers import HOST, NODE_MODULES, ROOT, Server, Servers, free_port, program

WINDOW = 180
"""Seconds of the measurement."""
_DELAY, _CLIENTS = 3, 50
"""Seconds by which the replica of MariaDB is behind, and the clients that PgBouncer takes."""
_FAMILIES = ("coarse_metrics", "consumer_count", "delivery_metrics", "exchange_metrics")

Times = Callable[[str, str], list[float]]
"""The durations of the events in the window, by who logged them and what."""


class Shop(NamedTuple):
    """`parts` are in the order in which they are stopped. `jobs` are named after the programs, as teams do.

    `truth` has figures by their routes. The load is even, so its peak is its mean; an availability is given as the
    share that fails. `programs` are libraries, or commands that print a version.
    """

    parts: dict[str, Server]
    jobs: dict[str, list[str]]
    probes: dict[int, str]
    entry: int
    rates: dict[str, float]
    truth: Callable[[Times, Servers], dict[str, float]]
    programs: tuple[str, ...]


def _express(servers: Servers, name: str, library: str) -> int:
    port = free_port()
    command = [program("node"), str(ROOT / "lab/shop/express.js"), name, library, str(port)]
    return servers.start(command, port, environment={"NODE_PATH": str(NODE_MODULES)}).port


def _python(servers: Servers, environment: Mapping[str, object], *command: str, port: int = 0) -> Server:
    variables = {name: str(value) for name, value in {"PYTHONPATH": ROOT, **environment}.items()}
    return servers.start([sys.executable, "-m", *command], port, environment=variables)


def _gunicorn(servers: Servers, name: str, **environment: object) -> int:
    port = free_port()
    options = ["--bind", f"{HOST}:{port}", "--threads", "8", "--no-control-socket"]
    return _python(servers, environment, "gunicorn", *options, f"lab.shop.{name}:app", port=port).port


def _as_admin(servers: Servers, port: int) -> str:
    return f"host={servers.folder} port={port} user=admin dbname=shop sslmode=disable"


def _redis_exporter(servers: Servers, *options: str) -> int:
    return servers.exporter("redis", f"--redis.addr=unix://{servers.folder}/redis.sock", *options)


def _load(prefix: str, events: list[float], fields: tuple[str, str] = ("peak", "mean")) -> dict[str, float]:
    return {f"{prefix}.load.{field}": len(events) / WINDOW for field in fields}


def _of_services(times: Times, *names: str) -> dict[str, float]:
    """With the consumer that both shops have."""
    truth = {
        "services.mailer.consumes.0.instances": 1,
        "services.mailer.consumes.0.peak_lag": max(times("mailer", "done")),
    }
    for name in names:
        done = times(name, "done")
        truth |= _load(f"services.{name}", done) | {
            f"services.{name}.replicas": 1,
            f"services.{name}.capacity.service_time": statistics.mean(done),
            f"services.{name}.measured.availability": len(times(name, "failed")) / len(done),
        }
    return truth


def _of_store(times: Times, route: str, what: str) -> dict[str, float]:
    return _load(route, times(route.partition(".")[2], what), (f"{what}s", f"{what}s_mean"))


def with_proxies(servers: Servers) -> Shop:
    bus_metrics, balancer_metrics, front = (free_port() for _ in range(3))
    db = servers.postgres()
    cache = servers.redis()
    bus = servers.rabbitmq(bus_metrics)
    price = _express(servers, "price", "express-prom-bundle")
    stock = _gunicorn(servers, "stock", DATABASE=_as_admin(servers, db))
    exporting = (
        f"\nfrontend stats\nmode http\nbind {HOST}:{balancer_metrics}\nhttp-request use-service prometheus-exporter"
    )
    balancer = servers.haproxy(
        [servers.on(stock)], "option httpchk GET /health", server="check" + exporting, name="stock"
    )
    uvicorn = ["uvicorn", "--host", HOST, "--port", str(front), "--no-access-log", "lab.shop.front:app"]
    edge = servers.nginx([_python(servers, {"BUS": bus, "STOCK": balancer, "PRICE": price}, *uvicorn, port=front)])
    mailer = _python(servers, {"BUS": bus}, "lab.shop.mailer")
    scraped = {
        "front": front, "stock": stock, "price": price, "haproxy": balancer_metrics, "rabbitmq": bus_metrics,
        "postgres": servers.exporter("postgres", DATA_SOURCE_NAME=_as_admin(servers, db)),
        "redis": _redis_exporter(servers),
        "nginx": servers.exporter("nginx", f"--nginx.scrape-uri=http://{HOST}:{edge}/stub_status"),
    }  # fmt: skip
    ports = {"db": db, "price": price, "stock": stock, "balancer": balancer, "front": front, "edge": edge, "bus": bus}
    jobs = {job: [f"{port}/metrics"] for job, port in scraped.items()}
    return Shop(
        {"mailer": mailer, "cache": cache} | {name: servers.on(port) for name, port in ports.items()},
        jobs | {"rabbitmq-queues": [f"{bus_metrics}/metrics/per-object"]},
        {front: "healthz", stock: "health", price: "health"},
        edge,
        {"browse": 5, "buy": 2},
        _truth_with_proxies,
        ("prometheus-fastapi-instrumentator", "django-prometheus", "express-prom-bundle", "nginx -v", "haproxy -v",
         "postgres -V", "redis-server -v", *(f"prometheus-{job}-exporter --version" for job in list(scraped)[-3:])),
    )  # fmt: skip


def _truth_with_proxies(times: Times, servers: Servers) -> dict[str, float]:
    size = servers.sql("select sum(pg_database_size(datname)) from pg_database where not datistemplate")
    return {
        **_of_services(times, "front", "stock", "price"),
        **_load("networks.edge", times("front", "done")),
        **_load("networks.balancer", times("stock", "done")),
        **_load("brokers.bus.topics.mails", times("mails", "done")),
        **{f"flows.{flow}.peak": len(times(flow, "done")) / WINDOW for flow in ("browse", "buy")},
        **_of_store(times, "datastores.db", "write"),
        **_of_store(times, "caches.cache", "read"),
        **_of_store(times, "caches.cache", "write"),
        "datastores.db.size": float(size),
        "datastores.db.connections.max": float(servers.sql("show max_connections")),
        "caches.cache.connections.max": float(servers.redis_command("config", "get", "maxclients").split()[1]),
        "caches.cache.hit_ratio": 1 - len(times("cache", "write")) / len(times("cache", "read")),
    }


def _pgbouncer_exporter(servers: Servers, pooler: int) -> int:
    """The one of Spreaker. That of prometheus-community is in no registry of packages."""
    port = free_port()
    settings = {"exporter_host": HOST, "exporter_port": port, "pgbouncers": [{"dsn": servers.dsn(pooler, "pgbouncer")}]}
    (servers.folder / "config.yml").write_text(json.dumps(settings))
    return _python(servers, {}, "prometheus_pgbouncer_exporter.cli", port=port).port


def with_a_pooler(servers: Servers) -> Shop:
    """Its two routes are asked at the same time, so that one request waits at the pooler for the other."""
    bus_metrics = free_port()
    limits = ("pool_mode = transaction", "default_pool_size = 1", f"max_client_conn = {_CLIENTS}")
    pooler = servers.pgbouncer(*limits, "stats_users = shop")
    queue = servers.redis()
    bus = servers.rabbitmq(bus_metrics)
    maria = servers.mariadb("maria")
    servers.mariadb("replica")
    source = f"master_host='{HOST}', master_port={maria}, master_user='root', master_delay={_DELAY}"
    servers.mariadb_sql("replica", f"change master to {source}; start slave")
    servers.mariadb_sql("maria", "create database shop; create table shop.carts (id serial)")
    tax = _express(servers, "tax", "express-prometheus-middleware")
    orders = _gunicorn(servers, "orders", POOLER=servers.dsn(pooler), TAX=tax)
    cart = _gunicorn(servers, "cart", BUS=bus, ORDERS=orders)
    servers.workers(["worker"], 0.05)
    mailer = _python(servers, {"BUS": bus}, "lab.shop.mailer")
    scraped = {
        "cart": [cart], "orders": [orders], "tax": [tax], "rabbitmq": [bus_metrics],
        "pgbouncer": [_pgbouncer_exporter(servers, pooler)],
        "postgres": [servers.exporter("postgres", DATA_SOURCE_NAME=_as_admin(servers, servers.database))],
        "redis": [_redis_exporter(servers, "--check-streams=jobs")],
        "mysql": [
            servers.exporter("mysqld", "--collect.info_schema.tables", DATA_SOURCE_NAME=f"root@unix({name}/socket)/")
            for name in ("maria", "replica")
        ],
    }  # fmt: skip
    detailed = f"{bus_metrics}/metrics/detailed?" + "&".join(f"family=queue_{family}" for family in _FAMILIES)
    ports = {"maria": maria, "db": servers.database, "pooler": pooler, "tax": tax, "orders": orders, "cart": cart}
    return Shop(
        {"mailer": mailer, "queue": queue} | {name: servers.on(port) for name, port in (ports | {"bus": bus}).items()},
        {job: [f"{port}/metrics" for port in own] for job, own in scraped.items()} | {"rabbitmq-detailed": [detailed]},
        {cart: "healthz", orders: "healthz", tax: "health"},
        cart,
        {"order": 2, "gift": 2},
        _truth_with_a_pooler,
        ("prometheus-flask-exporter", "opentelemetry-instrumentation-flask", "express-prometheus-middleware",
         "prometheus-pgbouncer-exporter", "pgbouncer -V", "postgres -V", "mariadbd -V", "redis-server -v",
         *(f"prometheus-{name}-exporter --version" for name in ("postgres", "redis", "mysqld"))),
    )  # fmt: skip


def _truth_with_a_pooler(times: Times, servers: Servers) -> dict[str, float]:
    return {
        **_of_services(times, "cart", "orders", "tax"),
        **_load("brokers.bus.topics.mails", times("cart", "done")),
        **_load("brokers.queue.topics.jobs", times("cart", "done")),
        **_of_store(times, "datastores.maria", "read"),
        **_of_store(times, "datastores.maria", "write"),
        "flows.buy.peak": len(times("cart", "done")) / WINDOW,
        "services.worker.consumes.0.peak_lag": max(times("worker", "done")),
        "services.orders.calls.0.pool.size": 4,  # the default of psycopg
        "services.orders.calls.0.pool.hold": statistics.mean(times("db", "held")),
        "networks.pooler.connections.max": 2,  # one for each name of the database
        "networks.pooler.connections.clients": _CLIENTS,
        "datastores.maria.connections.max": float(servers.mariadb_sql("maria", "select @@max_connections")),
        "datastores.maria.replication.lag_p99": _DELAY,
    }
