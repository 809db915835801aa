"""Dependencies that hang or fail, with timeouts, retries and caches."""

from __future__ import annotations

import signal
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from statistics import mean

from lab.claims import availability, figure, survives, warns
from lab.experiment import Measured, experiment
from lab.load import fault, repair, send
from lab.servers import Pool, Servers, Step


def slow_psp(servers: Servers, call: Step, browse: float = 0.05) -> Measured:
    """`call` has the timeout, the attempts and the bulkhead."""
    [psp] = servers.service("psp", {"work": [("fault",), ("sleep", 0.1)]}, 200)
    web = servers.service("web", {"browse": [("sleep", browse)], "buy": [("call", psp.port, *call)]}, 8, 2)
    run = send(servers, servers.nginx(web), {"browse": 30, "buy": 10}, 30, at={4: fault(servers, "psp.slow")})
    return {"browse ok": run.ok("browse", since=20)}


def slow_store(servers: Servers, timeout: float, wait: float = 30) -> Measured:
    """Each query takes as long as its timeout allows."""
    pool = Pool(servers.postgres(), 2, wait=wait)
    web = servers.service("web", {"browse": [("sleep", 0.05)], "buy": [("read", timeout)]}, 8, 2, pool)
    return {"browse ok": send(servers, servers.nginx(web), {"browse": 30, "buy": 10}, 25).ok("browse", since=15)}


def shared_pooler(servers: Servers, size: str) -> Measured:
    """Two services share nothing but the pooler. Each query of one takes as long as its timeout allows."""
    port = servers.pgbouncer("pool_mode = transaction", "max_client_conn = 100", size)
    [reports] = servers.service("reports", {"report": [("read", 3)]}, 16, pool=Pool(port, 16, database="warehouse"))
    web = servers.service("web", {"browse": [("read", 0.05)]}, 8, pool=Pool(port, 8))
    with ThreadPoolExecutor() as beside:
        beside.submit(send, servers, reports.port, {"report": 4}, 25)
        return {"browse ok": send(servers, web[0].port, {"browse": 20}, 25, timeout=3).ok("browse", since=15)}


def tiers(servers: Servers, failure: str) -> Measured:
    [below] = servers.service("stock", {"work": [("fault",), ("sleep", 0.02)]}, 300)
    for name in ("orders", "api", "web"):
        [below] = servers.service(name, {"work": [("call", below.port, 0.5, 3)]}, 100)
    fault(servers, failure)()
    run = send(servers, below.port, {"work": 2}, 5.1, timeout=10, even=True)
    time.sleep(3)  # retries continue after the user has an answer
    return {"attempts": len(run.events("stock", "start")) / len(run.answers)}


def inversion(servers: Servers) -> Measured:
    [psp] = servers.service("psp", {"work": [("fault",), ("sleep", 0.1)]}, 100)
    [orders] = servers.service("orders", {"work": [("call", psp.port, 4)]}, 16)
    [web] = servers.service("web", {"work": [("call", orders.port, 1)]}, 64)
    fault(servers, "psp.slow")()
    run = send(servers, web.port, {"work": 3}, 10, even=True)
    time.sleep(4)
    inner = mean(event.seconds for event in run.events("orders", "failed"))
    return {"outer": mean(answer.took for answer in run.answers), "inner": inner}


def lost_cache(servers: Servers, restarts: bool) -> Measured:
    redis = servers.redis()
    servers.redis_command("mset", *(word for number in range(400) for word in (f"k{number}", "x")))
    web = servers.service("web", {"work": [("cached", 400, 0.1, 0.2)]}, 16, 2, Pool(servers.postgres(), 2))
    lose = partial(servers.redis_command, "flushall") if restarts else partial(redis.send, signal.SIGKILL)
    return {"ok": send(servers, servers.nginx(web), {"work": 50}, 25, timeout=3, at={5: lose}).ok(since=15)}


def stall(servers: Servers, attempts: int) -> Measured:
    [stock] = servers.service("stock", {"work": [("fault",), ("sleep", 0.2)]}, 4)
    [web] = servers.service("web", {"work": [("call", stock.port, 1, attempts)]}, 100)
    hang = {4.0: fault(servers, "stock.slow"), 8.0: repair(servers, "stock.slow")}
    return {"ok 22s later": send(servers, web.port, {"work": 12}, 35, at=hang).ok(since=30)}


def errors(servers: Servers, attempts: int) -> Measured:
    [stock] = servers.service("stock", {"work": [("fault", 0.1)]}, 16)
    [psp] = servers.service("psp", {"work": [("fault", 0.05)]}, 16)
    [web] = servers.service("web", {"work": [("call", stock.port, 1, attempts), ("call", psp.port, 1, attempts)]}, 16)
    return {"ok": send(servers, web.port, {"work": 40}, 20).ok()}


def short_timeout(servers: Servers) -> Measured:
    [psp] = servers.service("psp", {"work": [("sleep", 0.11)]}, 64)
    [web] = servers.service("web", {"work": [("call", psp.port, 0.1, 2)]}, 8)
    return {"ok": send(servers, web.port, {"work": 12}, 10).ok()}


_PSP = survives("--slow psp", "browse")
_DB = survives("--slow db", "browse")
_TRIES = figure("attempts", "", "PRM083", "tries of a request")
_STORM = warns("PRM083", "ok 22s later")

# fmt: off
EXPERIMENTS = (
    experiment("05", "2x8, browse 30/s; psp hangs, and buy (10/s) waits 3s", partial(slow_psp, call=(3,)), _PSP),
    experiment("05b", "buy waits 1s", partial(slow_psp, call=(1,)), _PSP),
    experiment("05c", "buy waits 3s in a bulkhead of 4", partial(slow_psp, call=(3, 1, 4)), _PSP),
    experiment("05d", "buy waits 3 x 1s", partial(slow_psp, call=(1, 3)), _PSP),
    experiment("05e", "the database takes 3s, behind pools of 2x2", partial(slow_store, timeout=3), _DB),
    experiment("05f", "the database takes 800ms", partial(slow_store, timeout=0.8), _DB),
    experiment("05g", "3s, with a 100ms pool timeout", partial(slow_store, timeout=3, wait=0.1), _DB),
    experiment("05h", "buy uses 14/16 workers, browse needs 7.5", partial(slow_psp, call=(1.4,), browse=0.25), _PSP),
    experiment("06", "3 tiers with 3 attempts each; errors", partial(tiers, failure="stock.down"), _TRIES),
    experiment("06b", "the same; timeouts", partial(tiers, failure="stock.slow"), _TRIES),
    experiment("08", "the caller waits 1s, the callee 4s", inversion,
               figure("outer", "s", "LAW064", "outer timeout"), figure("inner", "s", "LAW064", "longest inner wait")),
    experiment("10", "50/s, 90% hits, pools for 20/s; the cache is emptied", partial(lost_cache, restarts=True),
               warns("PRM112")),
    experiment("10b", "the cache is down", partial(lost_cache, restarts=False), survives("--down cache")),
    experiment("13", "60% busy, a 4s stall, 2 attempts", partial(stall, attempts=2), _STORM),
    experiment("13b", "the same, 1 attempt", partial(stall, attempts=1), _STORM),
    experiment("14", "two dependencies fail 10% and 5%", partial(errors, attempts=1), availability()),
    experiment("14b", "the same, 3 attempts", partial(errors, attempts=3), availability()),
    experiment("15", "a 100ms timeout for 110ms responses", short_timeout, warns("LAW065")),
    experiment("22", "PgBouncer pool of 6 for two databases; one takes 3s, and has a pool of 16",
               partial(shared_pooler, size="max_user_connections = 6"), survives("--slow warehouse", "browse")),
    experiment("22b", "the same, 6 for each database",
               partial(shared_pooler, size="default_pool_size = 6"), survives("--slow warehouse", "browse")),
)
# fmt: on
