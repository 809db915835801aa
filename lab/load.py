"""Sends requests that never wait for earlier answers, and keeps what users and services saw."""

from __future__ import annotations

import asyncio
import math
import random
import statistics
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import NamedTuple

from lab.servers import HOST, BusyError, Servers

Action = Callable[[], object]

MOST_LATE = 0.002
"""Seconds. Timers alone are up to 1ms late."""


class Answer(NamedTuple):
    """Times are seconds; `sent` counts from the start of the load. `late`: its wait for a processor before that."""

    route: str
    sent: float
    took: float
    is_ok: bool
    late: float


class Event(NamedTuple):
    """`seconds` is the time that the request took in the service, or the lag of the message."""

    at: float
    seconds: float


class Run(NamedTuple):
    answers: list[Answer]
    began: float
    log: Path

    def ok(self, route: str = "work", since: float = 0, until: float = math.inf) -> float:
        """Share of the requests that got 200 in time."""
        sent = [answer for answer in self.answers if answer.route == route and since <= answer.sent < until]
        return sum(answer.is_ok for answer in sent) / len(sent)

    def p99(self, since: float) -> float:
        """Raises `BusyError` where processes wait for a processor: near its limit, a queue multiplies that wait."""
        if (late := statistics.mean(answer.late for answer in self.answers)) > MOST_LATE:
            raise BusyError(f"the machine is busy: requests started {1000 * late:.1f}ms late on average")
        times = sorted(answer.took for answer in self.answers if answer.sent >= since)
        return times[int(0.99 * len(times))]

    def events(self, who: str, what: str, since: float = 0, until: float = math.inf) -> list[Event]:
        rows = (line.split() for line in self.log.read_text().splitlines())
        found = (Event(float(row[0]) - self.began, float(row[3])) for row in rows if row[1:3] == [who, what])
        return [event for event in found if since <= event.at < until]


def fault(servers: Servers, name: str) -> Action:
    """Starts `SERVICE.slow` or `SERVICE.down`."""
    return (servers.folder / name).touch


def repair(servers: Servers, name: str) -> Action:
    return (servers.folder / name).unlink


def send(
    servers: Servers,
    port: int,
    rates: Mapping[str, float],
    seconds: float,
    *,
    timeout: float = 5,
    method: str = "GET",
    even: bool = False,
    at: Mapping[float, Action] | None = None,
) -> Run:
    """`rates` are requests a second by route. They arrive at random (Poisson), the same in each run, or evenly."""
    arrivals = sorted(_arrivals(rates, seconds, even))
    began = time.time()

    async def user(sent: float, route: str) -> Answer:
        late = time.time() - began - sent
        try:
            is_ok = await asyncio.wait_for(_request(port, method, route), timeout)
        except OSError:  # timeouts too
            is_ok = False
        return Answer(route, sent, time.time() - began - sent, is_ok, late)

    async def users() -> list[Answer]:
        for second, action in (at or {}).items():
            asyncio.get_running_loop().call_later(second, action)
        waiting = []
        for sent, route in arrivals:
            await asyncio.sleep(began + sent - time.time())
            waiting.append(asyncio.create_task(user(sent, route)))
        return await asyncio.gather(*waiting)

    return Run(asyncio.run(users()), began, servers.folder / "events.log")


def _arrivals(rates: Mapping[str, float], seconds: float, even: bool) -> Iterator[tuple[float, str]]:
    dice = random.Random(1)
    for route, rate in rates.items():
        now = 0.0
        while (now := now + (1 / rate if even else dice.expovariate(rate))) < seconds:
            yield now, route


async def _request(port: int, method: str, route: str) -> bool:
    reader, writer = await asyncio.open_connection(HOST, port)
    try:
        writer.write(f"{method} /{route} HTTP/1.0\r\nHost: shop\r\nContent-Length: 0\r\n\r\n".encode())
        return (await reader.readline()).split()[1:2] == [b"200"]
    finally:
        writer.close()
