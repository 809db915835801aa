"""Generates small systems that autoscale, with pools, consumers and stores near their limits."""

from __future__ import annotations

import random
from typing import Any


def _scaling(rng: random.Random) -> dict[str, Any]:
    zones = rng.choice([["a"], ["a", "b"], ["a", "b", "c"], ["a", "b", "c"], ["a", "b", "c", "d"]])
    least = rng.choice([1, 2, 3, 3, 4, 6, 9])
    if rng.random() < 0.15:
        return {"replicas": least + 3, "zones": zones}
    autoscaling = {"target": f"{rng.choice([30, 40, 50, 55, 60, 65, 70, 80])}%", "reaction": "2m"}
    return {"replicas": {"min": least, "max": rng.choice([12, 20, 40])}, "autoscaling": autoscaling, "zones": zones}


def _consume(rng: random.Random, topic: str) -> dict[str, Any]:
    return {"from": f"bus/{topic}", "per_instance": f"{rng.choice([50, 100, 400])}/s", "dedupe": "natural"}


def scaling_system(seed: int) -> dict[str, Any]:
    """Return a manifest in which `buy` enters `web` at 400/s. One replica of a service serves 100/s."""
    rng = random.Random(seed)
    web = _scaling(rng) | {"capacity": {"per_replica": "100/s"}}
    services = {"web": web}
    store_call = {"to": "db", "access": "write", "timeout": "1s", "idempotency": "natural"}
    topics = {"orders": {"retention": "4d"}, "refunds": {"retention": "4d", "load": "60/s"}}
    if rng.random() < 0.5:
        web["calls"] = [store_call | {"pool": {"size": rng.choice([4, 5, 6, 8, 12]), "hold": "80ms"}}]
    elif rng.random() < 0.5:
        services["back"] = _scaling(rng) | {"capacity": {"per_replica": "100/s"}}
        web["calls"] = [{"to": "back", "access": "read", "timeout": "1s"}]
    web["publishes"] = [{"to": "bus/orders", "share": "50%", "via": "outbox"}]
    if rng.random() < 0.3:
        web["consumes"] = [_consume(rng, "orders")]
    else:
        consumes = [_consume(rng, topic) for topic in rng.choice([["orders"], ["orders", "refunds"]])]
        services["worker"] = _scaling(rng) | {"consumes": consumes, "calls": [store_call | {"pool": 5}]}
    failover = {"automatic": True, "time": "30s"}
    store = {"technology": "postgresql@17", "nodes": 2, "zones": ["a", "b"], "failover": failover}
    return {
        "archlint": 1,
        "system": {"name": "shop"},
        "flows": {"buy": {"entry": "web", "peak": "400/s", "slo": {"availability": "99.9%", "completion": "1h"}}},
        "services": services,
        "brokers": {"bus": {"technology": "sqs", "topics": topics}},
        "datastores": {"db": store | {"connections": rng.choice([100, 300, 2000, 2000])}},
    }
