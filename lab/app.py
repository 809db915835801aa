"""A service of the lab, for gunicorn. The variable LAB has its name, and the steps of each route. All work is sleep."""

from __future__ import annotations

import json
import os
import random
import threading
import time
import urllib.request
from collections.abc import Callable, Iterable
from pathlib import Path
from wsgiref.types import StartResponse, WSGIEnvironment

SETTINGS = json.loads(os.environ["LAB"])
NAME: str = SETTINGS["name"]
EVENTS = os.open("events.log", os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
LONGEST_HANG = 20.0
"""Seconds."""

_bulkheads: dict[int, threading.Semaphore] = {}
_times: dict[str, list[float]] = {"http_server_request_duration": [], "db_client_connection_use_time": []}

if pool := SETTINGS["pool"]:
    from psycopg_pool import ConnectionPool

    DATABASE = ConnectionPool(
        f"host=127.0.0.1 port={pool['port']} user=shop dbname={pool['database']} password={SETTINGS['password']}",
        min_size=pool["size"] if pool["at_start"] is None else pool["at_start"],
        max_size=pool["size"],
        timeout=pool["wait"],
        open=True,
        kwargs={"autocommit": True, "prepare_threshold": None},
    )
if Path("redis.sock").exists():
    import redis
    from redis.backoff import NoBackoff
    from redis.retry import Retry

    REDIS = redis.Redis(unix_socket_path="redis.sock", socket_timeout=0.2, retry=Retry(NoBackoff(), 0), protocol=2)


def _note(what: str, seconds: float = 0.0) -> None:
    os.write(EVENTS, f"{time.time():.3f} {NAME} {what} {seconds:.4f}\n".encode())


def sleep(mean: float, shape: str = "fixed") -> None:
    time.sleep(random.expovariate(1 / mean) if shape == "exponential" else mean)


def fault(share: float = 0.0) -> None:
    """Hangs or fails while a file says so, and fails a share of the requests at random."""
    end = time.monotonic() + LONGEST_HANG
    while Path(f"{NAME}.slow").exists() and time.monotonic() < end:
        time.sleep(0.1)
    if Path(f"{NAME}.down").exists() or random.random() < share:
        raise RuntimeError("fault")


def call(port: int, timeout: float, attempts: int = 1, bulkhead: int = 10**6) -> None:
    places = _bulkheads.setdefault(port, threading.Semaphore(bulkhead))
    if not places.acquire(blocking=False):
        raise RuntimeError("the bulkhead is full")
    try:
        for attempt in range(1, attempts + 1):
            try:
                with DIRECT.open(f"http://127.0.0.1:{port}/work", timeout=timeout):
                    return
            except OSError:
                if attempt == attempts:
                    raise
    finally:
        places.release()


def read(hold: float) -> None:
    with DATABASE.connection() as connection:
        began = time.monotonic()
        connection.execute("select pg_sleep(%s)", (hold,))
        _times["db_client_connection_use_time"].append(time.monotonic() - began)


def write(hold: float) -> None:
    with DATABASE.connection() as connection:
        connection.execute("insert into orders select from pg_sleep(%s)", (hold,))


def cached(keys: int, misses: float, hold: float) -> None:
    """Reads one of the keys from the cache, else from the store. A share of the requests always misses."""
    key = f"k{random.randrange(keys)}"
    try:
        is_cacheable = random.random() >= misses
        if is_cacheable and REDIS.get(key):
            return
    except redis.RedisError:
        is_cacheable = False
    read(hold)
    if is_cacheable:
        REDIS.set(key, "x")


def publish() -> None:
    REDIS.xadd("jobs", {"job": 1})


STEPS: dict[str, Callable[..., None]] = {
    step.__name__: step for step in (sleep, fault, call, read, write, cached, publish)
}


def app(request: WSGIEnvironment, respond: StartResponse) -> Iterable[bytes]:
    if request["PATH_INFO"] == "/metrics":
        respond("200 OK", [("Content-Type", "text/plain; version=0.0.4")])
        return [f"{name}_seconds_count {len(t)}\n{name}_seconds_sum {sum(t)}\n".encode() for name, t in _times.items()]
    began = time.monotonic()
    status = "200 OK"
    _note("start")
    try:
        for step, *arguments in SETTINGS["routes"][request["PATH_INFO"][1:]]:
            STEPS[step](*arguments)
    except Exception:  # as a web framework does
        status = "500 Internal Server Error"
    _note("done" if status == "200 OK" else "failed", time.monotonic() - began)
    _times["http_server_request_duration"].append(time.monotonic() - began)
    respond(status, [("Content-Length", "2")])
    return [b"ok"]


Path(f"{os.environ['LAB_PORT']}.ready").touch()
