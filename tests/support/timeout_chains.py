"""Generates chains of services with two flows, whose timeouts are missing, too long or too short."""

from __future__ import annotations

import random
from typing import Any

_TIMEOUTS = ("none", "none", "500ms", "3s", "20s", "2m")
_LATENCIES = ({}, {}, {}, {"latency": {"p50": "50ms", "p99": "400ms"}}, {"latency": {"p50": "1s", "p99": "4s"}})


def _call(rng: random.Random, target: str, flow: str = "") -> dict[str, Any]:
    call: dict[str, Any] = {"to": target, "access": "read", "timeout": rng.choice(_TIMEOUTS)}
    if flow:
        call["in"] = [flow]
    retries = {"retries": {"attempts": 3, "on": ["timeout"], "backoff": "fixed", "base": "100ms"}}
    return call | rng.choice([{}, {}, {}, {"per_request": 4}, {"share": "20%"}, {"required": False}, retries])


def _service(rng: random.Random, calls: list[dict[str, Any]]) -> dict[str, Any]:
    limit = rng.choice([{}, {"timeout": "10s"}, {"timeout": "7m"}])
    workers = rng.choice([{}, {"capacity": {"concurrency": 16}}])
    return {"replicas": 3, "calls": calls} | limit | workers


def timeout_chain(seed: int) -> dict[str, Any]:
    """Return a manifest in which the flows share some calls of 'front', 'web' and 'api', and not others."""
    rng = random.Random(seed)
    through = rng.choice([{}, {"through": ["edge"]}])
    return {
        "archlint": 1,
        "system": {"name": "library"},
        "flows": {
            "read": {"entry": "front", "peak": "40/s", "slo": "99.9%"} | through,
            "save": {"entry": "front", "peak": "4/s", "slo": "99.9%"} | through,
        },
        "networks": {"edge": {"kind": "load-balancer", "timeout": rng.choice(["5s", "60s"])}},
        "services": {
            "front": {"replicas": 2, "calls": [_call(rng, "web", "read"), _call(rng, "web", "save")]},
            "web": _service(rng, [_call(rng, "texts", "read"), _call(rng, "texts", "save"), _call(rng, "api")]),
            "api": _service(rng, [_call(rng, "users"), _call(rng, "search", "read")]),
        },
        "datastores": {name: {"nodes": 3} | rng.choice(_LATENCIES) for name in ("texts", "users", "search")},
    }
