"""A lost message is information where it starts only side work, and its Fix fits the store."""

import pytest

from archlint.plugin import ERROR, INFO, WARNING
from archlint.testing import lint
from tests.support.manifests import MAIL, forum


def findings(text, code="PRM190"):
    report = lint(text, select=(code,))
    assert {finding.code for finding in report.findings} <= {code}
    return [finding for finding in report.findings if finding.component == "site"]


@pytest.mark.parametrize(
    "calls",
    [
        MAIL,
        "{to: mail}",
        "{to: relay, protocol: smtp}",
        "{to: files, access: write}",
        "{to: search, access: write}",
        "{to: posts, access: write}",
        "{to: stock, access: read}, {to: files, access: write}, " + MAIL,
    ],
)
def test_a_message_that_starts_only_side_work_is_information(calls):
    (finding,) = findings(forum(calls))
    assert finding.severity == INFO
    assert "`tier: critical`" in finding.assumptions[0]


@pytest.mark.parametrize(
    "facts",
    [
        {"calls": ""},
        {"calls": "{to: posts, access: read}"},
        {"calls": "{to: posts}"},
        {"calls": "{to: stock, access: write}"},
        {"calls": "{to: stock}, " + MAIL},
        {"calls": "{to: crm, access: write}"},
        {"calls": "{to: metrics, access: write}"},
        {"calls": "{to: posts, access: write}", "store": "tier: critical"},
        {"system": ", domain: payments"},
        {"system": ", tier: critical"},
        {"flow": ", tier: critical"},
        {"flow": ", slo: {completion: 1m}"},
        {"worker": ", slo: {completion: 1m}"},
        {"worker": ", tier: critical"},
        {"worker": ", publishes: [tasks/next]"},
        {"more": "second: {consumes: [tasks/work]}"},
    ],
    ids=str,
)
def test_other_work_or_a_sign_of_harm_keeps_the_warning(facts):
    assert [finding.severity for finding in findings(forum(**facts))] == [WARNING]


def test_a_message_without_a_stated_consumer_keeps_the_warning():
    text = forum().replace("consumes: [tasks/work]", "consumes: [tasks/next]")
    assert [finding.severity for finding in findings(text)] == [WARNING]


def test_a_transactional_flow_keeps_the_error():
    assert [finding.severity for finding in findings(forum(flow=", transactional: true"))] == [ERROR]


WITHOUT_TRANSACTIONS = (
    "aerospike", "athena", "clickhouse", "couchdb", "databricks", "druid", "ebs", "efs", "elasticsearch", "graphite",
    "hdfs", "hive", "ldap", "loki", "milvus", "nfs", "questdb", "rethinkdb", "riak", "route53", "thanos", "typesense",
    "vault", "voldemort", "weaviate",
)  # fmt: skip


@pytest.mark.parametrize("store", [*(f"technology: {name}" for name in WITHOUT_TRANSACTIONS), "model: search"])
@pytest.mark.parametrize(("calls", "reconciles"), [("", True), (MAIL, False)])
def test_a_store_without_transactions_gets_no_outbox(store, calls, reconciles):
    (finding,) = findings(forum(calls, store=store))
    assert "via:" not in finding.remedy
    assert ("reconciliation" in finding.remedy) == reconciles


@pytest.mark.parametrize(
    ("store", "place"),
    [
        ("", "in an outbox table in 'posts'"),
        ("technology: postgresql", "in an outbox table in 'posts'"),
        ("technology: postgresql, model: document", "in an outbox table in 'posts'"),
        ("technology: keyspaces, model: wide-column", "in an outbox table in 'posts'"),
        ("technology: cassandra", "in the same partition of 'posts'"),
        ("technology: azure-table-storage", "in the same partition of 'posts'"),
        ("technology: redis", "in a list or stream in 'posts', in the same `MULTI`"),
        ("technology: dragonfly", "in a list or stream in 'posts', in the same `MULTI`"),
        ("technology: valkey, mode: cluster", "in a list or stream in 'posts' with the record's hash tag"),
        ("technology: elasticache, shards: 3", "in a list or stream in 'posts' with the record's hash tag"),
        ("technology: mongodb", "in 'posts', in the same transaction"),
        ("technology: neo4j", "in 'posts', in the same transaction"),
        ("model: relational", "in an outbox table in 'posts'"),
        ("model: wide-column", "in the same partition of 'posts'"),
        ("model: key-value", "inside the record in 'posts'"),
        ("model: document", "inside the record in 'posts'"),
        ("model: graph", "in 'posts', in the same transaction"),
    ],
)
def test_an_outbox_is_where_the_store_can_commit_it(store, place):
    (finding,) = findings(forum("", store=store))
    assert f"Store the message {place}" in finding.remedy


@pytest.mark.parametrize(
    ("technology", "is_advised", "is_doubted"),
    [("mysql", True, False), ("neon", True, False), ("sqlite", True, True), ("riak", False, False)],
)
def test_a_change_log_is_certain_only_where_it_is_known(technology, is_advised, is_doubted):
    write = "{to: posts, access: write}"
    text = forum("", store=f"technology: {technology}").replace(write, write + ", {to: stock, access: write}")
    of_write, of_publish = findings(text)
    for finding in (of_write, of_publish):
        assert ("the change log of 'posts'" in finding.remedy) == is_advised
        assert ("if it has one" in finding.remedy) == is_doubted


def test_redis_has_no_change_log_to_publish_from():
    (finding,) = findings(forum("", store="technology: redis"))
    assert "via: cdc" not in finding.remedy


def test_an_event_store_needs_no_outbox():
    (finding,) = findings(forum("", store="technology: eventstoredb"))
    assert finding.remedy == "Publish from a subscription to the events in 'posts' (`via: cdc`)."


@pytest.mark.parametrize(("technology", "has_outbox"), [("postgresql", True), ("clickhouse", False)])
@pytest.mark.parametrize(
    ("flow", "publish"),
    [
        (", slo: 99.9%", ", timeout: none"),
        (", slo: 99.9%", ", on_failure: drop"),
        (", requires: [Durability]", ", on_failure: drop"),
    ],
)
def test_no_check_advises_an_outbox_that_no_store_can_hold(technology, has_outbox, flow, publish):
    report = lint(forum("", store=f"technology: {technology}", flow=flow, publish=publish))
    assert any("via: outbox" in finding.remedy for finding in report.findings) == has_outbox
