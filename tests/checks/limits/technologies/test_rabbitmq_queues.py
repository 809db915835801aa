"""What fixtures cannot say of the checks of RabbitMQ."""

from __future__ import annotations

import pytest

from archlint.testing import lint, whole


@pytest.mark.parametrize(
    ("technology", "queue", "missing"),
    [
        ("rabbitmq@3.13", "replication_factor: 3", {"topics.*.settings.queue-type"}),
        ("rabbitmq", "replication_factor: 3", {"topics.*.settings.queue-type"}),
        ("rabbitmq@3.13", "max_length: 10k", set()),
        ("rabbitmq@4.0", "replication_factor: 3", set()),
        ("kafka@3.9", "settings: {ha-mode: all}", set()),
    ],
)
def test_copies_before_version_4_may_be_mirrors(technology: str, queue: str, missing: set[str]) -> None:
    text = "archlint: 1\nsystem: {name: shop}\n"
    report = lint(f"{text}brokers: {{tasks: {{technology: {technology}, topics: {{invoices: {{{queue}}}}}}}}}\n")
    assert [f for f in report.findings if f.code == "LIM150"] == []
    assert {field for group in report.not_evaluated if group.code == "LIM150" for field in group.needs} == missing


@pytest.mark.parametrize("quorum", ["replication: quorum", "mode: quorum", "settings: {default_queue_type: quorum}"])
@pytest.mark.parametrize(("zones", "is_lost"), [("{a: 2, b: 1}", True), ("[a, b, c]", False)])
def test_a_majority_in_one_zone_is_lost_with_it_however_the_quorum_is_stated(quorum, zones, is_lost):
    text = (
        "flows: {send: {entry: web, slo: 99.95%}}\n"
        "services: {web: {replicas: 3, zones: [a, b, c], publishes: [{to: bus/jobs, on_failure: fail}]}}\n"
        f"brokers:\n  bus: {{technology: rabbitmq, nodes: 3, zones: {zones}, {quorum},\n"
        "    topics: {jobs: {replication_factor: 3}}}"
    )
    findings = lint(whole(text), select=("LAW121", "LAW152")).findings
    assert any(finding.severity.label != "info" for finding in findings) == is_lost
