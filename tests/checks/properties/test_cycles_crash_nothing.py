"""A cycle in a manifest never crashes a check: over each kind of edge, between all kinds of components."""

from __future__ import annotations

import json
import random

import pytest

from archlint.testing import lint

pytestmark = pytest.mark.tier("ci")

FIGURES = {
    "clients": {"concurrent": 100},
    "services": {"replicas": 2, "capacity": {"concurrency": 10, "service_time": "10ms"}, "slo": "99.9%"},
    "jobs": {"every": "1m", "duration_max": "2m", "restart": "on-failure"},
    "datastores": {"technology": "postgresql", "nodes": 1, "size": "1TB", "rto": "1h"},
    "caches": {"technology": "redis", "nodes": 1, "hit_ratio": "90%", "ttl": "5m"},
    "brokers": {"technology": "kafka", "nodes": 3},
    "networks": {"technology": "pgbouncer", "nodes": 1},
}
"""By section: facts that let the checks follow the edges of a component."""
CALLERS = ("clients", "services", "jobs")
STORES = ("datastores", "caches", "brokers")
OWN = ("services", "jobs", *STORES, "networks")
RETRIED = {"access": "write", "timeout": "1s", "retries": 2, "pool": {"size": 5}}


def edges_to(target):
    """Return each way to refer to a component, with the sections that have the field."""
    return {
        "call": (CALLERS, {"calls": [target]}),
        "retried write": (CALLERS, {"calls": [{"to": target, **RETRIED}]}),
        "keyed write": (CALLERS, {"calls": [{"to": target, **RETRIED, "idempotency": {"key": "id", "ttl": "1s"}}]}),
        "call at the start": (CALLERS, {"calls": [{"to": target, "phase": "startup"}]}),
        "timer": (CALLERS, {"calls": [{"to": target, "every": "1s"}]}),
        "any_of": (CALLERS, {"calls": [{"any_of": [target, "end"]}]}),
        "fallback": (CALLERS, {"calls": [{"to": "end", "fallback": {"use": "alternate", "to": target}}]}),
        "through": (CALLERS, {"calls": [{"to": "end", "through": [target]}]}),
        "depends_on": (OWN, {"depends_on": [target]}),
        "needed at the start": (OWN, {"depends_on": [{"on": target, "phase": "startup"}]}),
        "runs_on": (OWN, {"runs_on": [target]}),
        "failover": ((*STORES, "networks"), {"failover": {"to": target, "automatic": True, "time": "1m"}}),
        "controller": ((*STORES, "networks"), {"failover": {"controller": target, "automatic": True}}),
        "backed_by": (("caches",), {"backed_by": target, "strategy": "read-through"}),
        "replica_of": (("datastores",), {"replica_of": target}),
        "autoscaling": (("services",), {"replicas": {"min": 1, "max": 5}, "autoscaling": {"needs": [target]}}),
    }


LINKS = [(section, edge) for edge, (sections, _) in edges_to("").items() for section in sections]


def cycle(links):
    """Return a manifest in which each link leads to the next, and the last to the first."""
    manifest = {"archlint": 1, "system": {"name": "shop"}, "services": {"end": {}}}
    for number, (section, edge) in enumerate(links):
        _, fields = edges_to(f"part{(number + 1) % len(links)}")[edge]
        manifest.setdefault(section, {})[f"part{number}"] = FIGURES[section] | fields
    manifest["services"]["web"] = {"replicas": 2, "calls": [{"to": "part0", **RETRIED}]}
    manifest["flows"] = {"buy": {"entry": "web", "peak": "100/s", "slo": "99.9%", "retries": 2}}
    return manifest


def crashes(manifest):
    report = lint(json.dumps(manifest))
    # A manifest that the schema refuses would not get to the checks.
    assert [finding.message for finding in report.findings if finding.code == "MAN002"] == []
    list(report.questions)
    return list(report.faults)


@pytest.mark.tier("ci", one_in=6)
@pytest.mark.parametrize("length", [1, 2])
@pytest.mark.parametrize("link", LINKS, ids="-".join)
def test_components_that_refer_to_themselves_or_to_each_other(link, length):
    assert not crashes(cycle([link] * length))


@pytest.mark.parametrize("seed", range(40))
def test_cycles_of_mixed_kinds(seed):
    chance = random.Random(seed)
    assert crashes(cycle(chance.choices(LINKS, k=chance.randint(2, 4)))) == []


def worker(source, target):
    consume = {"from": source, "dead_letter": target, "redrive": True, "max_deliveries": 3, "per_instance": "10/s"}
    return {"replicas": 2, "consumes": [consume | {"dedupe": {"by": "id", "ttl": "1h"}}], "publishes": [target]}


@pytest.mark.parametrize(
    "sections",
    [
        {"services": {"one": worker("bus/a", "bus/a")}},
        {"services": {"one": worker("bus/a", "bus/b"), "two": worker("bus/b", "bus/a")}},
        {"brokers": {"bus": {"technology": "sqs", "topics": {"a": {"dead_letter": "bus/a"}}}}},
        {"brokers": {"bus": {"topics": {"a": {"dead_letter": "bus/b"}, "b": {"dead_letter": "bus/a"}}}}},
        {"projections": {"copy": {"from": "db", "to": "db", "fallback": "db", "rebuildable": True}}},
        {"projections": {"there": {"from": "db", "to": "other"}, "back": {"from": "other", "to": "db"}}},
        {"locks": {"leader": {"store": "db", "holders": ["db", "web"]}}},
        {"transactions": {"buy": {"orchestrator": "web", "state": "web", "steps": [{"do": "pay", "on": "web"}]}}},
    ],
)
def test_cycles_of_messages_and_patterns(sections):
    manifest = {
        "archlint": 1,
        "system": {"name": "shop"},
        "datastores": {"db": {"backup": "none"}, "other": {"backup": "none"}},
        "brokers": {"bus": {"technology": "kafka", "topics": {"a": {}, "b": {}}}},
        "flows": {"buy": {"entry": "web", "peak": "100/s", "retries": 2, "requires": ["ExactlyOnceEffect"]}},
    }
    services = {"web": {"calls": ["db"], "publishes": ["bus/a"]}} | sections.get("services", {})
    assert crashes(manifest | sections | {"services": services}) == []
