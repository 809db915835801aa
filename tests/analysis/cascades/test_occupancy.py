"""Slots and pools against a simulation of single requests that knows nothing of archlint."""

from __future__ import annotations

import datetime
import heapq
import itertools
import json
import random
from collections import deque
from dataclasses import dataclass

import pytest

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.cascade import Loss, cascade
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.system.workspace import link

SECONDS, PATIENCE = 120.0, 5.0


@dataclass(frozen=True)
class Shop:
    """One replica. `browse` only works; `buy` works as long, then reads a cache, or the store through a pool."""

    slots: int
    browse: float
    buy: float
    work: float
    pool: int
    hold: float
    timeout: float
    acquire: float
    store_hangs: bool
    """Else the cache is down. Without either, it answers 90% of the reads."""


def random_shop(rng: random.Random) -> Shop:
    slots = rng.choice((16, 24, 40))
    buy = rng.choice((4, 8, 16))
    browse = rng.choice((10, 20))
    work = rng.uniform(0.1, 0.6) * slots / (buy + browse)
    pool = rng.choice((2, 4, 8, 64))
    hold = rng.choice((0.1, 0.4, 1.0))
    return Shop(
        slots, browse, buy, work, pool, hold, rng.choice((1, 2, 4)), rng.choice((0.1, 1, 30)), rng.random() < 0.5
    )


def simulated(shop: Shop, rng: random.Random) -> dict[str, float]:
    """The share of each flow that is not answered, of the requests in the second half. `browse` must be in time."""
    order = itertools.count()
    events = []
    free = {"slots": shop.slots, "pool": shop.pool}
    queues: dict[str, deque] = {"slots": deque(), "pool": deque()}
    asked = dict.fromkeys(("browse", "buy"), 0)
    answered = dict.fromkeys(("browse", "buy"), 0)

    def at(time, step, request):
        heapq.heappush(events, (time, next(order), step, request))

    def take(name, now, request):
        if free[name]:
            free[name] -= 1
            at(now, f"has {name}", request)
        else:
            queues[name].append(request)
            if name == "pool":
                at(now + shop.acquire, "gives up", request)

    def give(name, now):
        if queues[name]:
            at(now, f"has {name}", queues[name].popleft())
        else:
            free[name] += 1

    def end(now, request, *, ok):
        flow, start = request
        give("slots", now)
        answered[flow] += ok and start > SECONDS / 2 and (flow == "buy" or now - start < PATIENCE)

    for flow, rate in (("browse", shop.browse), ("buy", shop.buy)):
        time = 0.0
        while (time := time + rng.expovariate(rate)) < SECONDS:
            at(time, "arrives", (flow, time))
            asked[flow] += time > SECONDS / 2
    while events:
        now, _, step, request = heapq.heappop(events)
        if step == "arrives":
            take("slots", now, request)
        elif step == "has slots":
            at(now + shop.work, "worked", request)
        elif step == "worked" and request[0] == "browse":
            end(now, request, ok=True)
        elif step == "worked":
            take("pool", now, request)
        elif step == "has pool":
            at(now + (shop.timeout if shop.store_hangs else shop.hold), "called", request)
        elif step == "called":
            give("pool", now)
            end(now, request, ok=not shop.store_hangs)
        elif request in queues["pool"]:
            queues["pool"].remove(request)
            end(now, request, ok=False)
    return {flow: 1 - answered[flow] / asked[flow] for flow in asked}


def predicted(shop: Shop, times: float = 1.0) -> dict[str, float]:
    share = 1.0 if shop.store_hangs else 0.1
    pool = {"size": shop.pool, "hold": f"{shop.hold}s", "acquire_timeout": f"{shop.acquire}s"}
    read = {"access": "read", "in": ["buy"]}
    calls = [{"to": "db", **read, "share": f"{100 * share}%", "timeout": f"{shop.timeout}s", "pool": pool}]
    if not shop.store_hangs:
        calls.append({"to": "cache", **read, "fallback": {"use": "alternate", "to": "db"}})
    time = shop.work + share * shop.hold * shop.buy / (shop.buy + shop.browse)
    capacity = {"concurrency": shop.slots, "service_time": f"{time:.4f}s"}
    data = {
        "archlint": 1,
        "system": {"name": "shop"},
        "services": {"web": {"replicas": 1, "capacity": capacity, "calls": calls}},
        "caches": {"cache": {"backed_by": "db", "hit_ratio": "90%"}},
        "datastores": {"db": {}},
        "flows": {name: {"entry": "web", "peak": f"{getattr(shop, name) * times}/s"} for name in ("browse", "buy")},
    }
    loaded = load(json.dumps(data).encode(), "shop.archlint.yaml")
    assert loaded.problems == ()
    analyses = Analyses(link([loaded]).systems, Catalogue(), datetime.date(2026, 11, 15))
    system = analyses.systems["shop"]
    lost = system.components["db" if shop.store_hangs else "cache"]
    end = cascade(analyses.outages, Loss((lost,), slow=shop.store_hangs))
    return {name: end.answers.failing(flow) for name, flow in system.flows.items()}


@pytest.mark.tier("ci")
def test_flows_fail_as_in_the_simulation() -> None:
    """Within 20% of the load at which the slots fill, two minutes and random arrivals do not decide."""
    down = working = starved = 0
    for seed in range(70):
        rng = random.Random(seed)
        shop = random_shop(rng)
        if predicted(shop, 0.8)["browse"] != predicted(shop, 1.2)["browse"]:
            continue
        expected = predicted(shop)
        measured = simulated(shop, rng)
        assert abs(expected["browse"] - measured["browse"]) < 0.1, (seed, shop)
        if expected["browse"]:
            down += 1
        else:
            assert -0.05 < measured["buy"] - expected["buy"] < 0.2, (seed, shop)  # bursts find the pool full sooner
            working += 1
            starved += 0 < expected["buy"] < 1
    assert min(down, working) >= 10
    assert starved >= 3
