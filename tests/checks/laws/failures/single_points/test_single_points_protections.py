"""What the table of protections cannot show: questions, other checks, and the same shortfall in other spellings."""

from __future__ import annotations

import pytest

from archlint.plugin import WARNING
from archlint.testing import lint, whole

BUY = "flows: {buy: {entry: web, peak: 100/s, slo: {availability: 99.9%, completion: 1h}}}\n"
ONE_NODE = "datastores: {db: {technology: postgresql, nodes: 1}}\n"
TWO_NODES = "datastores: {db: {technology: postgresql, nodes: 2, zones: [a, b], failover: {automatic: true, VALUE}}}\n"
ONE_BROKER = "brokers: {log: {technology: rabbitmq, nodes: 1, topics: {orders: {}}}}\n"
SQS = "brokers: {log: {technology: sqs, topics: {orders: {}}}}\n"


def web(fields, others=""):
    return f"services: {{web: {{replicas: 3, zones: [a, b, c], {fields}}}, {others}}}\n"


def warnings(code, text):
    report = lint(whole(text), select=(code,))
    assert not report.faults
    assert {finding.code for finding in report.findings} <= {code}
    return [finding.message for finding in report.findings if finding.severity >= WARNING]


OPEN = {
    "services.web.calls[db].fallback.to": (
        web("calls: [{to: db, fallback: {use: queue VALUE}}]") + ONE_NODE,
        ", to: none",
    ),
    "services.web.publishes[log/orders].buffer": (
        web("publishes: [{to: log/orders, on_failure: buffer VALUE}]") + ONE_BROKER,
        ", buffer: {time: 10s}",
    ),
    "caches.recent.hit_ratio": (
        web("calls: [recent]")
        + "caches: {recent: {technology: dynamodb, backed_by: db, on_error: serve-stale VALUE}}\n"
        + ONE_NODE,
        ", hit_ratio: 50%",
    ),
}


@pytest.mark.parametrize("path", OPEN)
def test_a_missing_field_of_a_protection_is_asked_for_and_a_bad_answer_gives_the_finding(path):
    manifest, answer = OPEN[path]
    report = lint(whole(BUY + manifest.replace(" VALUE", "")), select=("LAW120",))
    assert not report.findings
    assert path in [question.path for question in report.questions]
    assert warnings("LAW120", BUY + manifest.replace(" VALUE", answer))


def test_nothing_is_asked_of_a_fallback_whose_target_is_no_single_point():
    manifest = BUY + web("calls: [{to: db, fallback: alternate}]") + "datastores: {db: {technology: dynamodb}}"
    assert not lint(whole(manifest), select=("LAW120",)).not_evaluated


# The check, a manifest, a value that is reported, one that is not, and words of the finding.
PAIRS = {
    "a second vendor behind the same NAT": (
        "LAW120",
        BUY
        + web("calls: [{to: first, through: [out], fallback: VALUE}]")
        + "externals: {first: {}, second: {}}\nnetworks: {out: {kind: nat, nodes: 1}}",
        ("{use: alternate, to: second}", "default", "The fallback to 'second' also depends on 'out'"),
    ),
    "a replica behind the same pooler": (
        "LAW120",
        BUY
        + web("calls: [{to: db, through: [pooler], fallback: {use: alternate, to: copy}}, VALUE]")
        + "datastores: {db: {technology: dynamodb}, copy: {technology: dynamodb}}\nnetworks: {pooler: {nodes: 1}}",
        (
            "{to: copy, required: false, through: [pooler]}",
            "{to: copy, required: false}",
            "'copy' also depends on 'pooler'",
        ),
    ),
    "`none` as the last fallback": (
        "LAW120",
        BUY
        + web(
            "calls: [{to: api, fallback: {use: alternate, to: old, then: [VALUE]}}]",
            "api: {replicas: 1}, old: {replicas: 2, calls: [api]}",
        ),
        ("none", "default", "The fallback to 'old' also depends on 'api'"),
    ),
    # 100 writes a second fill 30,000 places in the 5m of a recovery.
    "a queue that fills": (
        "LAW120",
        BUY
        + web("calls: [{to: db, access: write, fallback: {use: queue, to: log/orders}}]")
        + ONE_NODE
        + "brokers: {log: {technology: sqs, topics: {orders: {max_length: VALUE}}}}",
        ("6000", "30000", "covers only 1m of an outage that lasts 5m"),
    ),
    "two cached answers in a row": (
        "LAW120",
        BUY
        + web(
            "calls: [{to: api, fallback: {use: cached, max_age: VALUE}}]",
            "api: {replicas: 2, calls: [{to: db, fallback: {use: cached, max_age: 1m}}]}",
        )
        + ONE_NODE,
        ("2m", "5m", "After a delay of 2m, each failure takes down the 'buy' flow"),
    ),
    "scaling from zero to one": (
        "LAW120",
        BUY + "services: {web: {replicas: {min: 0, max: VALUE}}}",
        ("1", "2", "'web' has only 1 replica"),
    ),
    "a write that needs each replica": (
        "LAW120",
        BUY
        + web("calls: [jobs]")
        + "caches: {jobs: {technology: elasticache, nodes: VALUE, settings: {min-replicas-to-write: 1}}}",
        ("2", "3", "has 2 members and needs 2"),
    ),
    "a cached answer for a lost host": (
        "LAW124",
        BUY
        + web("calls: [{to: api, fallback: {use: cached, max_age: VALUE}}]", "api: {replicas: 2, domains: {host: h}}"),
        ("1h", "5h", "covers only 1h of an outage that lasts 5h"),
    ),
    "workers in one zone": (
        "LAW121",
        BUY + web("publishes: [log/orders]", "packer: {replicas: 2, zones: VALUE, consumes: [log/orders]}") + SQS,
        ("[a]", "[a, b]", "Messages wait for 4h (assumed), but `slo.completion` allows only 1h"),
    ),
    # 99.9% of 30 days leave 43.2m.
    "a failover that takes the budget of a month": (
        "LAW123",
        BUY + web("calls: [db]") + TWO_NODES.replace("VALUE", "scope: zone, proven: 2026-09-01, time: VALUE"),
        ("44m", "43m", "costs 44m of downtime, and the 99.9% target allows 43.2m"),
    ),
    "a failed failover of a critical service": (
        "LAW123",
        "system: {name: shop, tier: critical}\n" + web("calls: [db]") + TWO_NODES.replace("VALUE", "VALUE: 2026-09-01"),
        ("failed", "proven", "That failover failed on 2026-09-01"),
    ),
    **{
        f"a publish with {risky}": (
            "MAN031",
            web("publishes: [{to: log/orders, VALUE}]")
            + "brokers: {log: {topics: {orders: {delivery: at-least-once}}}}",
            (risky, f"{risky}, reconciliation: 1h", "but the topic declares `delivery: at-least-once`"),
        )
        for risky in ("acks: none", "on_failure: drop")
    },
    "quorums that do not overlap": (
        "PRM022",
        web("calls: [{to: db, access: read, max_staleness: 1s}]")
        + "datastores: {db: {replication: {factor: 3, write_quorum: 2, read_quorum: VALUE, lag_p99: 20s}}}",
        ("1", "2", "lag by up to 20s"),
    ),
}


@pytest.mark.parametrize("name", PAIRS)
def test_the_risk_is_reported_and_its_near_miss_is_not(name):
    code, manifest, (risky, safe, words) = PAIRS[name]
    if manifest.startswith("system:"):
        manifest = f"archlint: 1\n{manifest}"
    (message,) = warnings(code, manifest.replace("VALUE", risky))
    assert words in message
    assert warnings(code, manifest.replace("VALUE", safe)) == []
