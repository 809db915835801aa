"""Slots, pools, poolers and queues of a system in which nothing fails."""

from __future__ import annotations

import shutil
import time
from collections.abc import Sequence
from functools import partial
from pathlib import Path

from lab.claims import figure, imported_wall, p99, wall, warns, within
from lab.experiment import Measured, experiment
from lab.load import fault, repair, send
from lab.servers import HOST, ROOT, Pool, Server, Servers


def _served(servers: Servers, web: Sequence[Server]) -> Measured:
    """Sends more than fits, and counts what is finished."""
    run = send(servers, servers.nginx(web), {"work": 55}, 12, timeout=6, even=True)
    return {"served": len(run.events("web", "done", 2, 12)) / 10}


def slots(servers: Servers) -> Measured:
    return _served(servers, servers.service("web", {"work": [("sleep", 0.2)]}, 4, 2))


def slots_held_by_a_call(servers: Servers) -> Measured:
    [stock] = servers.service("stock", {"work": [("sleep", 0.18)]}, 64)
    return _served(servers, servers.service("web", {"work": [("sleep", 0.02), ("call", stock.port, 1)]}, 4, 2))


def pools(servers: Servers) -> Measured:
    return _served(servers, servers.service("web", {"work": [("read", 0.1)]}, 16, 2, Pool(servers.postgres(), 2)))


def imported(servers: Servers) -> Measured:
    """Monitoring sees light load only. Then a load test finds the wall."""
    web = servers.service("web", {"work": [("sleep", 0.05), ("read", 0.1)]}, 8, 2, Pool(servers.postgres(), 2))
    jobs = {"web": [f"{replica.port}/metrics" for replica in web]}
    url = f"http://{HOST}:{servers.prometheus(jobs)}"
    manifest = Path(shutil.copy(ROOT / "lab" / "manifests" / "02b.yaml", servers.folder))
    port = servers.nginx(web)
    send(servers, port, {"work": 12}, 70)
    predicted = imported_wall(manifest, url)
    served = len(send(servers, port, {"work": 55}, 12, timeout=6, even=True).events("web", "done", 2, 12)) / 10
    return {"wall": predicted, "served": served, "predicted / served": predicted / served}


def connections(servers: Servers, slots: int, at_start: int) -> Measured:
    pool = Pool(servers.postgres(max_connections=30), 5, at_start, wait=2)
    web = []
    for _ in range(7):
        web += servers.service("web", {"work": [("read", 0.05)]}, slots, pool=pool)
        time.sleep(1)  # its pool opens before the next replica starts
    run = send(servers, servers.nginx(web), {"work": 35}, 6)
    return {"ok": run.ok(), "open": int(servers.sql("select count(*) from pg_stat_activity where usename = 'shop'"))}


def transactions(servers: Servers) -> Measured:
    pool = Pool(servers.pgbouncer("pool_mode = transaction", "default_pool_size = 4"), 8)
    return _served(servers, servers.service("web", {"work": [("read", 0.1)]}, 8, 2, pool))


def sessions(servers: Servers, slots: int = 8, at_start: int = 8, first_alone: bool = False) -> Measured:
    pool = Pool(servers.pgbouncer("pool_mode = session", "default_pool_size = 4"), 8, at_start)
    web = servers.service("web", {"work": [("read", 0.1)]}, slots, 2, pool)
    if first_alone:
        send(servers, web[0].port, {"work": 30}, 1, timeout=1)
    return {"ok": send(servers, servers.nginx(web), {"work": 20}, 12).ok()}


def default_pooler(servers: Servers) -> Measured:
    web = servers.service("web", {"work": [("read", 0.1)]}, 10, 3, Pool(servers.pgbouncer("max_client_conn = 200"), 10))
    return {"ok": send(servers, servers.nginx(web), {"work": 20}, 12).ok()}


def drain(servers: Servers) -> Measured:
    servers.redis()
    servers.workers(["mail"] * 3, 0.1)
    [web] = servers.service("web", {"work": [("publish",)]}, 8)
    pause = {3.0: fault(servers, "worker.down"), 13.0: repair(servers, "worker.down")}
    done = send(servers, web.port, {"work": 20}, 45, even=True, at=pause).events("worker", "done", 13)
    caught_up = next((event.at for event in done if event.seconds < 0.2), done[-1].at)
    return {"lag": max(event.seconds for event in done), "drain": caught_up - 13}


def broadcast(servers: Servers) -> Measured:
    servers.redis()
    servers.workers(["first", "second", "third"], 0.1)
    [web] = servers.service("web", {"work": [("publish",)]}, 8)
    done = send(servers, web.port, {"work": 15}, 20, even=True).events("worker", "done")
    return {"within 2s": sum(event.seconds < 2 for event in done) / len(done)}


def tail(servers: Servers, replicas: int, slots: int, shape: str = "exponential", upstream: str = "") -> Measured:
    web = servers.service("web", {"work": [("sleep", 0.1, shape)]}, slots, replicas)
    return {"p99": send(servers, servers.nginx(web, upstream), {"work": 64}, 75, timeout=20).p99(since=5)}


_TOO_MANY = warns("LAW022"), figure("open", "", "LAW022", "connections accepted")
_PROMISE = "--set flows.work.slo.completion=2s --set flows.work.slo.availability=99.9999%"

# fmt: off
EXPERIMENTS = (
    experiment("01", "2x4, 200ms", slots, wall(20)),
    experiment("01b", "2x4, 20ms plus a 180ms call", slots_held_by_a_call, wall(20)),
    experiment("02", "pools of 2x2, held for 100ms", pools, wall(20)),
    experiment("02b", "the same; load, times, replicas from Prometheus", imported, within("predicted / served", 0.15)),
    experiment("03", "7x8, full pools of 5, `max_connections` 30",
               partial(connections, slots=8, at_start=5), *_TOO_MANY),
    experiment("03b", "the same, 7x2", partial(connections, slots=2, at_start=5), *_TOO_MANY),
    experiment("03c", "the same, 7x2, pools on demand", partial(connections, slots=2, at_start=1), warns("LAW022")),
    experiment("04", "PgBouncer pool of 4, transaction mode, 100ms", transactions, wall(20)),
    experiment("04b", "session mode, pools of 2x8", sessions, warns("LAW029")),
    experiment("04c", "the same, one replica connects first", partial(sessions, first_alone=True), warns("LAW029")),
    experiment("11", "20/s in, 3 x 10/s out, a pause of 10s", drain,
               figure("lag", "s", "LAW134", "outage", _PROMISE),
               figure("drain", "s", "LAW134", "time to catch up", _PROMISE)),
    experiment("12", "1x8, 80% busy, exponential 100ms", partial(tail, replicas=1, slots=8), p99(0.1)),
    experiment("12b", "8x1, round robin", partial(tail, replicas=8, slots=1), p99(0.1)),
    experiment("12c", "8x1, `least_conn`", partial(tail, replicas=8, slots=1, upstream="least_conn;"), p99(0.1)),
    experiment("12d", "1x8, fixed 100ms", partial(tail, replicas=1, slots=8, shape="fixed"), p99(0.1)),
    experiment("12e", "11x1, round robin", partial(tail, replicas=11, slots=1), p99(0.1)),
    experiment("20", "PgBouncer pool of 4, session mode, 2x2, pools of 8 on demand",
               partial(sessions, slots=2, at_start=1), warns("LAW029")),
    experiment("20b", "PgBouncer with its defaults, pools of 3x10", default_pooler, warns("LAW029")),
    experiment("21", "15/s in, 3 x 10/s out, each consumer gets all", broadcast, warns("LAW133", "within 2s")),
)
# fmt: on
