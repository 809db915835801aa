"""Generates small systems whose capacities are near their limits, with the facts that commands once read differently.

These are replica ranges with and without a target, undeclared rates, manual failovers, retries and optional calls.
"""

from __future__ import annotations

import math
import random
from typing import Any

ZONES = ("a", "b", "c")
OPTIONAL = frozenset({"hints", "hot"})
"""The components that every flow works without."""


def _sized(rng: random.Random, load: float, *, scales: bool) -> dict[str, Any]:
    count = rng.choice([3, 4, 6])
    service: dict[str, Any] = {
        "replicas": {"min": count, "max": 3 * count} if scales else count,
        "zones": list(ZONES),
        "capacity": {"per_replica": f"{math.ceil(load / count / rng.uniform(0.3, 0.8))}/s"},
    }
    if scales and rng.random() < 0.4:
        service["autoscaling"] = {"metric": "cpu", "target": "70%", "reaction": "60s", "startup": "60s"}
    return service


def _retries(rng: random.Random) -> dict[str, Any]:
    return {"retries": {"attempts": rng.choice([2, 3]), "on": ["5xx"]}} if rng.random() < 0.6 else {}


def _services(rng: random.Random, browse: int, buy: int) -> dict[str, Any]:
    front_calls = [
        {"to": "items", "in": ["browse"], "access": "read", "timeout": "1s", **_retries(rng)},
        {"to": "cart", "in": ["buy"], "access": "write", "timeout": "2s"},
    ]
    item_calls = [
        {"to": "hot", "access": "read", "timeout": "50ms", "required": False},
        {"to": "hints", "share": "30%", "timeout": "200ms", "fallback": {"use": "default"}},
    ]
    consume = {"from": "q/orders", "per_instance": f"{math.ceil(buy / 6 / rng.uniform(0.3, 0.8))}/s"}
    return {
        "front": _sized(rng, browse + buy, scales=rng.random() < 0.6) | {"calls": front_calls},
        "items": _sized(rng, browse, scales=rng.random() < 0.6) | {"calls": item_calls},
        "cart": _sized(rng, buy, scales=False) | {"publishes": [{"to": "q/orders", "via": "direct"}]},
        "hints": _sized(rng, 0.3 * browse, scales=False),
        "worker": {
            "replicas": 6,
            "zones": list(ZONES),
            "consumes": [consume | rng.choice([{}, {"batch": 10}])],
            "calls": [{"to": "db", "access": "write", "timeout": "1s"}],
        },
    }


def tight_system(seed: int) -> dict[str, Any]:
    """Return a manifest in which `browse` reads `db` through a cache, and `buy` writes to it through a queue."""
    rng = random.Random(seed)
    browse = rng.choice([200, 600, 1500])
    buy = rng.choice([20, 80, 300])
    one_node = {"nodes": 1, "zones": ["a"]}
    replicated = {"nodes": 2, "zones": ["a", "c"], "failover": {"automatic": True, "time": "30s"}}
    cache = {"technology": "redis", "backed_by": "db", "hit_ratio": "90%", "ttl": "2m"}
    automatic = {"automatic": True, "time": "60s"}
    store = {
        "technology": "postgresql",
        "nodes": 2,
        "zones": ["b", "c"],
        "primary": "b",
        "failover": rng.choice([automatic, automatic, {"automatic": False, "time": "20m"}]),
        "capacity": {
            "reads": f"{math.ceil(browse * rng.uniform(0.7, 3))}/s",
            "writes": f"{math.ceil(buy / rng.uniform(0.15, 0.7))}/s",
        },
    }
    peaks = {"browse": browse, "buy": buy}
    return {
        "archlint": 1,
        "system": {"name": "shop"},
        "networks": {"lb": {"technology": "alb"}},
        "services": _services(rng, browse, buy),
        "caches": {"hot": cache | rng.choice([one_node, replicated])},
        "datastores": {"db": store},
        "brokers": {"q": {"technology": "sqs", "topics": {"orders": {}}}},
        "flows": {
            name: {"entry": "front", "through": ["lb"], "peak": f"{peak}/s", "slo": "99.9%"}
            for name, peak in peaks.items()
        },
    }
