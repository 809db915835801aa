"""The structure of a system decides that there is a single point of failure."""

from __future__ import annotations

import pytest

from archlint.engine.findings.priority import by_urgency
from archlint.testing import lint, whole
from tests.support.checks.linting import severities


def one_database(call: str = "", store: str = "", flow: str = "slo: 99.9%", system: str = "", web: str = "") -> str:
    return (
        f"archlint: 1\nsystem: {{name: shop, {system}}}\n"
        f"services: {{web: {{replicas: 3, calls: [{{to: db, access: write, {call}}}], {web}}}}}\n"
        f"datastores: {{db: {{nodes: 1, {store}}}}}\nflows: {{buy: {{entry: web, {flow}}}}}\n"
    )


@pytest.mark.parametrize(
    ("facts", "severity"),
    [
        ({"call": "share: 20%"}, "warning"),
        ({"call": "share: 1%"}, "warning"),  # a store of record counts at any share
        ({"flow": "slo: 95%"}, "warning"),
        ({"store": "measured: {availability: 99.95%}"}, "warning"),  # half of the budget
        ({"store": "measured: {availability: 99.999%}"}, "info"),
        ({"store": "rto: 4h"}, "error"),  # 2.8 x 4h of 8.8h
        ({"store": "rto: {host: 4h}"}, "error"),
        ({"store": "rto: 1s"}, "warning"),
        ({"store": "rto: 4h", "call": "fallback: {use: cached, max_age: 10m}"}, "error"),  # 2.8 x 3h50m
        ({"store": "rto: 4h", "call": "fallback: {use: cached, max_age: 3h}"}, "warning"),  # 2.8 x 1h
        ({"store": "rto: {corruption: 4h}"}, "warning"),
        ({"store": "backup: {every: 1d, restore_time: 6h}"}, "error"),
        ({"store": "rto: {instance: 10m}, backup: {every: 1d, restore_time: 6h}"}, "warning"),
        ({"flow": ""}, "info"),
        ({"flow": "tier: best-effort"}, "info"),
        ({"flow": "tier: best-effort", "system": "slo: 99.99%"}, "info"),
        ({"flow": "", "web": "tier: best-effort", "system": "domain: payments"}, "info"),
        ({"flow": "", "store": "slo: 99.9%"}, "warning"),
        ({"flow": "tier: critical"}, "warning"),
        ({"flow": "requires: [ReadYourWrites]"}, "warning"),
        ({"flow": "", "system": "tier: critical"}, "warning"),
        ({"flow": "", "web": "tier: critical"}, "warning"),
        ({"flow": "", "store": "tier: critical"}, "warning"),
    ],
)
def test_a_database_of_one_node_is_always_reported(facts: dict[str, str], severity: str) -> None:
    assert severities("LAW120", one_database(**facts)) == [severity]


def test_cached_answers_that_outlast_the_recovery_remove_the_risk() -> None:
    assert severities("LAW120", one_database("fallback: {use: cached, max_age: 5h}", "rto: 4h")) == []


def test_a_consumer_does_not_hide_answers_that_expire() -> None:
    text = one_database("fallback: {use: cached, max_age: 10m}", "rto: 4h").replace(
        "services: {", "brokers: {q: {topics: {t: {}}}}\nservices: {worker: {consumes: [q/t], calls: [db]}, "
    )
    assert severities("LAW120", text) == ["error"]


@pytest.mark.parametrize(
    ("user", "flow", "rest", "expected"),
    [
        ("calls: [db]", ", other: {entry: user}", "", ["warning"]),
        ("calls: [db]", ", other: {entry: user, tier: best-effort}", "", []),
        ("calls: [db], consumes: [q/orders]", "", "brokers: {q: {topics: {orders: {}}}}", ["warning"]),
        ("", "", "jobs: {payout: {tier: critical, every: 1d, calls: [db]}}", ["warning"]),
    ],
)
def test_the_objective_of_one_flow_hides_no_other_database(
    user: str, flow: str, rest: str, expected: list[str]
) -> None:
    text = (
        f"services: {{web: {{replicas: 2}}, user: {{replicas: 2, {user}}}}}\ndatastores: {{db: {{nodes: 1}}}}\n"
        f"flows: {{buy: {{entry: web, slo: 99.9%}}{flow}}}\n{rest}"
    )
    assert severities("LAW120", text) == expected


def test_a_critical_node_is_reported_without_its_users() -> None:
    assert severities("LAW120", "datastores: {db: {nodes: 1, tier: critical}}") == ["warning"]


def test_of_equal_risks_that_which_most_depends_on_comes_first() -> None:
    text = "services: {blog: {replicas: 1}, web: {calls: [db]}, bot: {calls: [db]}}\ndatastores: {db: {nodes: 1}}"
    findings = sorted(lint(whole(text)).findings, key=by_urgency)
    assert [finding.component for finding in findings if finding.code == "LAW120"] == ["db", "blog"]


@pytest.mark.parametrize(("tier", "expected"), [("critical", ["warning"]), ("best-effort", [])])
def test_a_critical_worker_counts_although_no_flow_waits_for_it(tier: str, expected: list[str]) -> None:
    text = (
        f"services: {{web: {{replicas: 2}}, worker: {{replicas: 2, tier: {tier}, calls: [db]}}}}\n"
        "datastores: {db: {nodes: 1}}\nflows: {buy: {entry: web, slo: 99.9%}}"
    )
    assert severities("LAW120", text) == expected


@pytest.mark.parametrize(
    ("call", "stores", "expected"),
    [
        ("", "db: {nodes: 1}", ["info"]),
        ("", "db: {runs_on: [server]}, server: {nodes: 1}", ["info"]),
        ("", "db: {technology: etcd, nodes: 3}", []),
        ("required: false", "db: {nodes: 1}", ["info"]),  # judged alone: what else it is for is not known
    ],
)
def test_a_single_store_that_is_needed_to_start(call: str, stores: str, expected: list[str]) -> None:
    text = f"services: {{web: {{replicas: 3, calls: [{{to: db, phase: startup, {call}}}]}}}}\ndatastores: {{{stores}}}"
    assert severities("LAW120", text) == expected


@pytest.mark.parametrize(
    ("store", "completion", "severity"),
    [("", "4m", "warning"), ("rto: 2h", "1h", "error"), ("rto: 2h", "3h", "warning")],  # usually 5m
)
def test_the_store_of_a_consumer_recovers_within_the_completion(store: str, completion: str, severity: str) -> None:
    text = (
        "services: {web: {replicas: 3, publishes: [q/t]}, worker: {replicas: 2, consumes: [q/t], calls: [db]}}\n"
        f"brokers: {{q: {{technology: sqs, topics: {{t: {{}}}}}}}}\ndatastores: {{db: {{nodes: 1, {store}}}}}\n"
        f"flows: {{buy: {{entry: web, slo: {{completion: {completion}}}}}}}"
    )
    assert severities("LAW120", text) == [severity]
