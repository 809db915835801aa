"""Whoever follows the Fix of a single point loses the risk."""

from __future__ import annotations

import re

import pytest
import yaml

from archlint.testing import passes, reports
from tests.support.checks.single_failures import FLOW, report_of_text


def fields_in(remedy):
    """Return the fields that a Fix tells to write, with the count of its nodes."""
    remedy = re.split(r" Or | Caution: ", remedy)[0]
    fields = {"nodes": int(re.search(r"Run at least (\d)", remedy)[1])}
    for quoted in re.findall(r"`([^`]+: [^`]+)`", remedy):
        fields |= yaml.safe_load(f"{{{quoted}}}")
    return fields


def with_store(section, store):
    services = {"api": {"replicas": 3, "calls": [{"to": "db", "access": "write"}]}}
    return FLOW + yaml.safe_dump({"services": services, section: {"db": store}})


def with_broker(broker, topic):
    services = {"api": {"replicas": 3, "publishes": [{"to": "bus/orders", "on_failure": "fail"}]}}
    return FLOW + yaml.safe_dump({"services": services, "brokers": {"bus": {**broker, "topics": {"orders": topic}}}})


def assert_survives(text):
    report = report_of_text(text)
    assert [finding.message for finding in report.findings] == []
    assert report.not_evaluated == ()


@pytest.mark.parametrize(
    ("section", "technology", "words"),
    [
        ("datastores", "postgresql", "standby"),
        ("datastores", "mysql", "standby"),
        ("datastores", "rds", "provider can fail over"),
        ("datastores", "aurora", "provider can fail over"),
        ("datastores", "mongodb", "one cluster"),
        ("datastores", "etcd", "one cluster"),
        ("datastores", "cassandra", "one cluster"),
        ("datastores", "elasticsearch", "one cluster"),
        ("datastores", "cockroachdb", "one cluster"),
        ("datastores", "redis", "Sentinel"),
        ("caches", "valkey", "Sentinel"),
        ("caches", "elasticache", "provider can fail over"),
        ("caches", "memorystore", "standby"),
    ],
)
def test_the_fix_of_a_single_store_gives_copies_that_replace_each_other(section, technology, words):
    store = {"technology": technology, "nodes": 1}
    (finding,) = report_of_text(with_store(section, store)).findings
    assert words in finding.remedy
    assert_survives(with_store(section, store | fields_in(finding.remedy)))


@pytest.mark.parametrize("technology", ["kafka", "redpanda", "rabbitmq", "nats", "redis"])
def test_the_fix_of_a_single_broker_replicates_its_queues(technology):
    broker = {"technology": technology, "nodes": 1}
    (finding,) = report_of_text(with_broker(broker, {})).findings
    fields = fields_in(finding.remedy)
    topic = {name: fields.pop(name) for name in ("replication_factor", "min_insync_replicas") if name in fields}
    report = report_of_text(with_broker(broker | fields, topic))
    assert report.findings == ()
    assert [group.needs for group in report.not_evaluated if technology != "redis"] == []


@pytest.mark.parametrize(
    "text",
    [
        with_store("datastores", {"technology": "sqlite", "nodes": 1}),
        with_store("caches", {"technology": "memcached", "nodes": 1}),
        FLOW + "services: {api: {replicas: 1, stateful: true}}",
    ],
)
def test_what_cannot_replicate_is_not_told_to_start_with_more_instances(text):
    (finding,) = report_of_text(text).findings
    assert not finding.remedy.startswith("Run")


ZONE = """
services:
  api: {replicas: 3, zones: %(two)s, calls: [s1, s2, s3, s4, db, locks]}
  s1: {replicas: 2, zones: %(two)s}
  s2: {replicas: 2, zones: %(two)s}
  s3: {replicas: 2, zones: %(two)s}
  s4: {replicas: 2, zones: %(two)s}
datastores:
  db: {technology: postgresql, nodes: 2, zones: %(two)s, failover: {automatic: true%(scope)s}}
  locks: {technology: etcd, nodes: 3, zones: %(three)s}
"""


def test_the_fix_of_a_zone_changes_all_that_it_takes_down_in_one_round():
    (finding,) = report_of_text(FLOW + ZONE % {"two": "[a]", "three": "[a]", "scope": ""}, "LAW121").findings
    (way,) = finding.alternatives
    assert [precaution.harm for precaution in way.precautions] == ["data-loss"]
    assert way.text == (
        "Spread 'api', 's1', 's2', 's3', 's4' and 'db' across at least 2 zones (`zones: [a, b]`). "
        "Enable cross-zone failover for 'db' (`failover.scope: zone`), and test it (`failover.proven`). "
        "Spread 'locks' evenly across 3 zones (`zones: [a, b, c]`), so no zone holds half of the members."
    )
    followed = ZONE % {"two": "[a, b]", "three": "[a, b, c]", "scope": ", scope: zone"}
    report = report_of_text(FLOW + followed, "LAW120", "LAW121", "LAW152")
    assert report.findings == ()
    assert report.not_evaluated == ()


JOBS = "brokers: {jobs: {technology: redis, nodes: %d, settings: {%s}, topics: {mail: {%s}}}}"


@pytest.mark.parametrize(
    ("nodes", "settings"), [(1, ""), (1, 'appendonly: "no", save: ""'), (1, 'appendonly: "yes"'), (3, "")]
)
def test_jobs_in_a_redis_broker_are_at_risk_as_in_a_cache(nodes, settings):
    cache = f"caches: {{jobs: {{technology: redis, nodes: {nodes}, settings: {{{settings}}}, holds_jobs: true}}}}"
    in_cache = [(finding.severity, finding.message) for finding in report_of_text(cache, "LIM131").findings]
    in_broker = [
        (finding.severity, finding.message)
        for finding in report_of_text(JOBS % (nodes, settings, ""), "LIM131").findings
    ]
    assert in_broker == in_cache
    assert bool(in_broker) == (nodes == 1 and "yes" not in settings)


def test_a_redis_broker_that_keeps_no_messages_loses_no_jobs():
    assert report_of_text(JOBS % (1, "", "delivery: at-most-once"), "LIM131").findings == ()


@pytest.mark.parametrize("technology", ["qdrant", "solr", "typesense", "weaviate"])
def test_a_store_that_forms_a_cluster_gets_three_nodes_and_no_standby(technology: str) -> None:
    text = f"""
flows: {{find: {{entry: web, slo: 99.9%}}}}
services: {{web: {{replicas: 2, calls: [index]}}}}
datastores: {{index: {{technology: {technology}, FIELDS}}}}
"""
    (finding,) = reports("LAW120", text.replace("FIELDS", "nodes: 1"))
    assert "standby" not in finding.remedy
    replication = "{mode: quorum, factor: 3}" if technology == "typesense" else "{factor: 3}"
    assert f"`nodes: 3`, `replication: {replication}`" in finding.remedy
    passes("LAW120", text.replace("FIELDS", f"nodes: 3, replication: {replication}"))
