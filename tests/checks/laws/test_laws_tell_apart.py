"""Pairs of systems as people write them: one does the right thing in another common way, the other has the risk."""

from __future__ import annotations

import pytest

from archlint.testing import passes, reports

WIDE = (
    "topology: {regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}, ap: {zones: [ap-a]}}, links: "
    "[{between: [eu, us], rtt: 90ms}, {between: [eu, ap], rtt: 160ms}, {between: [us, ap], rtt: 170ms}]}\n"
)
PAY = "services: {api: {replicas: 3, zones: [eu-a], calls: [{to: ledger, access: write, timeout: 1s}]}}\n"
STORE = "datastores: {db: {technology: postgresql, connections: {max: 200}}}\n"

PAIRS = {
    "quorum over regions": (
        "LAW012",
        WIDE + PAY + "datastores: {ledger: {technology: cockroachdb, nodes: 3, zones: [eu-a, us-a, ap-a]}}\n"
        "flows: {pay: {entry: api, slo: {latency_p99: 500ms}}}",
        WIDE + PAY + "datastores: {ledger: {technology: cockroachdb, nodes: 3, zones: [eu-a, us-a, ap-a], "
        "consistency: linearizable}}\nflows: {pay: {entry: api, slo: {latency_p99: 50ms}}}",
    ),
    "pooler by its technology": (
        "LAW022",
        STORE + "services: {api: {replicas: 100, calls: [{to: db, through: [bouncer], pool: {size: 10}}]}}\n"
        "networks: {bouncer: {technology: pgbouncer, nodes: 2, connections: {max: 50}}}",
        STORE + "services: {api: {replicas: 100, calls: [{to: db, pool: {size: 10}}]}}",
    ),
    "queue that waits longer than callers": (
        "LAW023",
        "services: {web: {calls: [{to: api, timeout: 2s}]}, "
        "api: {capacity: {service_time: 20ms}, queue: {depth: 100, timeout: 500ms}}}",
        "services: {web: {calls: [{to: api, timeout: 2s}]}, api: {queue: {depth: 100, timeout: 30s}}}",
    ),
    "call back that does not wait": (
        "LAW126",
        "services: {a: {calls: [b]}, b: {calls: [{to: a, async: true}]}}\nflows: {x: {entry: a, slo: 99.9%}}",
        "services: {a: {calls: [b]}, b: {calls: [a]}}\nflows: {x: {entry: a, slo: 99.9%}}",
    ),
    "best-effort behind a service without a tier": (
        "LAW129",
        "services: {web: {tier: critical, calls: [bff]}, bff: {tier: critical, calls: [{to: tips, required: false}]}, "
        "tips: {tier: best-effort}}",
        "services: {web: {tier: critical, calls: [bff]}, bff: {calls: [tips]}, tips: {tier: best-effort}}",
    ),
    "owners as a file CODEOWNERS lists them": (
        "LAW141",
        'services: {web: {owner: "@example/shop"}}',
        'services: {web: {owner: "@example/shop @example/pay"}}',
    ),
    "nodes that vote": (
        "LAW151",
        "datastores: {registry: {technology: consul, nodes: 5}}",
        "datastores: {registry: {technology: consul, nodes: 4}}",
    ),
}


@pytest.mark.parametrize(("code", "silent", "speaks"), PAIRS.values(), ids=PAIRS)
def test_a_law_is_silent_here_and_speaks_there(code: str, silent: str, speaks: str) -> None:
    passes(code, silent)
    reports(code, speaks)
