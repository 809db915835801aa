"""nginx and HAProxy before replicas that are slow, hang or die."""

from __future__ import annotations

import signal
import time
from collections.abc import Callable, Sequence
from functools import partial

from lab.claims import figure, survives, warns
from lab.experiment import Measured, experiment
from lab.load import fault, send
from lab.servers import Pool, Server, Servers

Balancer = Callable[[Servers, Sequence[Server]], int]
"""Starts one before these replicas, and returns its port."""


def nginx(upstream: str = "", server: str = "", location: str = "") -> Balancer:
    return lambda servers, web: servers.nginx(web, upstream, server, location)


def haproxy(*directives: str, server: str = "") -> Balancer:
    return lambda servers, web: servers.haproxy(web, *directives, server=server)


def slow_write(servers: Servers, balancer: Balancer, method: str) -> Measured:
    web = servers.service("web", {"work": [("write", 1.5)]}, 8, 3, Pool(servers.postgres(), 4))
    run = send(servers, balancer(servers, web), {"work": 2}, 5.1, timeout=10, method=method, even=True)
    time.sleep(2)
    return {"ok": run.ok(), "rows per request": int(servers.sql("select count(*) from orders")) / len(run.answers)}


def slow_route(servers: Servers, balancer: Balancer, replicas: int = 2, seconds: float = 30) -> Measured:
    [psp] = servers.service("psp", {"work": [("fault",), ("sleep", 0.1)]}, 100)
    web = servers.service("web", {"browse": [("sleep", 0.05)], "quote": [("call", psp.port, 3)]}, 32, replicas)
    run = send(servers, balancer(servers, web), {"browse": 30, "quote": 1}, seconds, at={4: fault(servers, "psp.slow")})
    return {"browse ok": run.ok("browse", since=6)}


def one_of_three(servers: Servers, balancer: Balancer, loss: signal.Signals, rate: float = 24) -> Measured:
    web = servers.service("web", {"work": [("sleep", 0.2)]}, 4, 3)
    run = send(servers, balancer(servers, web), {"work": rate}, 35, timeout=3, at={5: partial(web[0].send, loss)})
    return {"ok": run.ok(since=25)}


def two_layers(servers: Servers) -> Measured:
    stock = servers.service("stock", {"work": [("fault",)]}, 100, 3)
    edge = servers.nginx(stock, server="max_fails=0", location="proxy_read_timeout 500ms;")
    [web] = servers.service("web", {"work": [("call", edge, 2, 3)]}, 100)
    fault(servers, "stock.slow")()
    run = send(servers, web.port, {"work": 2}, 5.1, timeout=10, even=True)
    return {"attempts": len(run.events("stock", "start")) / len(run.answers)}


_ONE_SECOND = "proxy_read_timeout 1s;"
_IMPATIENT = nginx(location=_ONE_SECOND)
_KEEPS_ALL = nginx(server="max_fails=0", location=_ONE_SECOND)
_DIES = partial(one_of_three, loss=signal.SIGKILL)
_HANGS = partial(one_of_three, loss=signal.SIGSTOP)
_DOWN = survives("--down web:1")
_HUNG = survives("--slow web:1")
_EJECTS = survives("--slow psp", "browse"), warns("LAW161", "browse ok")
_POSTS = figure("rows per request", "", "LAW160", "tries of a POST")

# fmt: off
EXPERIMENTS = (
    experiment("07", "nginx waits 1s, a PUT takes 1.5s, 3 replicas",
               partial(slow_write, balancer=_KEEPS_ALL, method="PUT"),
               warns("LIM180"), figure("rows per request", "", "LAW160", "tries")),
    experiment("07b", "the same, a POST", partial(slow_write, balancer=_KEEPS_ALL, method="POST"),
               warns("LIM180"), _POSTS),
    experiment("07c", "nginx waits 1s, 2 replicas; a 1/s route hangs", partial(slow_route, balancer=_IMPATIENT),
               *_EJECTS),
    experiment("09", "3x4, 200ms, 50/s, nginx; one replica dies", partial(_DIES, balancer=nginx(), rate=50), _DOWN),
    experiment("09b", "24/s; one replica hangs", partial(_HANGS, balancer=nginx()), _HUNG),
    experiment("16", "3x4, 24/s, HAProxy without checks; one replica dies", partial(_DIES, balancer=haproxy()), _DOWN),
    experiment("16b", "the same, `option redispatch`", partial(_DIES, balancer=haproxy("option redispatch")), _DOWN),
    experiment("16c", "HAProxy with HTTP checks; one replica hangs",
               partial(_HANGS, balancer=haproxy("option httpchk GET /work", server="check inter 2s fall 3")), _HUNG),
    experiment("16d", "HAProxy waits 1s and retries timeouts twice; a POST takes 1.5s",
               partial(slow_write, balancer=haproxy("timeout server 1s", "retries 2", "retry-on response-timeout"),
                       method="POST"), _POSTS),
    experiment("17", "3x4, 24/s, nginx waits 1s; one replica hangs", partial(_HANGS, balancer=_IMPATIENT), _HUNG),
    experiment("17b", "nginx with `least_conn`; one replica hangs", partial(_HANGS, balancer=nginx("least_conn;")),
               _HUNG),
    experiment("18", "as 07c, with `max_fails=0`", partial(slow_route, balancer=_KEEPS_ALL), *_EJECTS),
    experiment("18b", "as 07c, with 4 replicas and `max_fails=3`",
               partial(slow_route, balancer=nginx(server="max_fails=3", location=_ONE_SECOND), replicas=4, seconds=70),
               *_EJECTS),
    experiment("19", "a caller makes 3 attempts through nginx; all 3 replicas hang", two_layers,
               figure("attempts", "", "PRM083", "tries of a request")),
)
# fmt: on
