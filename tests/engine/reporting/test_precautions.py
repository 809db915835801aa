"""A fix has the precautions for its edits."""

import json

import pytest

from archlint.testing import lint
from tests.support.deployments.kubernetes import SCALER, SIX, STATEFUL
from tests.support.manifests import LOCAL_BACKUP, OLD_MANAGED_DATABASES, WITH_STORE, WITHOUT_DEAD_LETTERS

HEAD = "archlint: 1\nsystem: {name: shop}\n"
WARNING = "data will be lost"
HOT_KEY = """
services: {web: {calls: [{to: db, access: write, rate: 40000/s}]}}
datastores: {db: {technology: %s, shards: 8, partition_key: {name: tenant, hottest: 60%%}}}
"""
ORDER = "brokers: {bus: {technology: %s, topics: {orders: {ordering: per-key, key: id}}}}"
PARTITIONS = """
services: {web: {publishes: [{to: bus/orders, rate: 8000/s, size: 1kB}]}}
brokers: {bus: {technology: %s, topics: {orders: {partitions: 2}}}}
"""
ONE_NODE = """
flows: {buy: {entry: web, slo: 99.9%%}}
services: {web: {calls: [{to: db}]}}
datastores: {db: {technology: %s, nodes: 1}}
"""


@pytest.mark.parametrize(
    ("body", "technology", "field", "warns"),
    [
        (HOT_KEY, "dynamodb", "partition_key", True),
        (HOT_KEY, "dynamodb", "partition_key.split", False),
        (HOT_KEY, "mongodb", "partition_key", False),
        (ORDER, "sqs, settings: {FifoQueue: false}", "FifoQueue", True),
        (ORDER, "pubsub, settings: {enable_message_ordering: false}", "enable_message_ordering", True),
        (ORDER, "service-bus, settings: {requiresSession: false}", "requiresSession", True),
        (PARTITIONS, "event-hubs, settings: {tier: standard}", "partitions", True),
        (PARTITIONS, "kinesis", "partitions", False),
        (ONE_NODE, "memorystore", "nodes", True),
        (ONE_NODE, "rds", "nodes", False),
    ],
)
def test_only_an_edit_that_replaces_the_resource_warns(body, technology, field, warns):
    ways = [way for finding in lint(HEAD + body % technology).findings for way in finding.alternatives]
    texts = [way.sentence for way in ways if any(edit.path.endswith(field) for edit in way.edits)]
    assert {WARNING in text for text in texts} == {warns}


def harms(body, field):
    ways = [way for finding in lint(HEAD + body).findings for way in finding.alternatives]
    (way, *_) = [way for way in ways if any(edit.path.endswith(field) for edit in way.edits)]
    return [precaution.harm for precaution in way.precautions]


POOLS = """
services: {web: {replicas: 3, calls: [{to: db, pool: 60}]}}
datastores: {db: {technology: %s, nodes: 2}}
"""
NO_BACKUP = "services: {web: {calls: [db]}}\ndatastores: {db: {technology: %s, backup: none}}"
NO_DEAD_LETTERS = WITHOUT_DEAD_LETTERS.replace("rabbitmq", "%s")


@pytest.mark.parametrize(
    ("body", "technology", "field", "expected"),
    [
        (POOLS, "postgresql", "db.connections.max", ["outage"]),
        (POOLS, "mysql", "db.connections.max", []),
        (NO_BACKUP, "rds", "retention", ["outage"]),
        (NO_BACKUP, "aurora", "retention", []),
        (ONE_NODE, "elasticsearch", "nodes", ["data-loss"]),
        (ONE_NODE, "elastic-cloud", "nodes", []),
        (WITH_STORE, f"azure-postgresql, {LOCAL_BACKUP}", "location", ["data-loss"]),
        (WITH_STORE, f"azure-mysql, {LOCAL_BACKUP}", "location", ["data-loss"]),
        (WITH_STORE, f"aurora, {LOCAL_BACKUP}", "location", []),
        (WITH_STORE, "etcd, nodes: 4", "nodes", ["outage"]),
        (NO_DEAD_LETTERS, "pubsub", "dead_letter", ["data-loss"]),
        (NO_DEAD_LETTERS, "kinesis", "dead_letter", ["data-loss"]),
        (NO_DEAD_LETTERS, "jetstream", "dead_letter", ["data-loss"]),
        (NO_DEAD_LETTERS, "sqs", "dead_letter", []),
    ],
)
def test_a_precaution_depends_on_the_technology_and_on_who_runs_it(body, technology, field, expected):
    assert harms(body % technology, field) == expected


@pytest.mark.parametrize(
    "store",
    ["nodes: 2, replication: async, failover: {automatic: true}, rpo: 0s", "nodes: 1"],
    ids=["LAW013", "LAW120"],
)
@pytest.mark.parametrize(
    ("technology", "steps"),
    [
        ("postgresql", ["application_name", "pg_stat_replication", "synchronous_standby_names"]),
        ("mysql", ["plugins", "IO thread", "Rpl_semi_sync_source_clients", "rpl_semi_sync_source_enabled"]),
        ("mariadb", ["IO thread", "Rpl_semi_sync_master_clients", "rpl_semi_sync_master_enabled"]),
    ],
)
def test_the_standbys_are_checked_before_the_primary_waits_for_them(technology, store, steps):
    findings = lint(HEAD + WITH_STORE % f"{technology}, {store}").findings
    ways = [way for finding in findings for way in finding.alternatives if "semi-sync" in way.text]
    [caution] = {precaution.sentence for way in ways for precaution in way.precautions}
    assert sorted(steps, key=caution.index) == steps


@pytest.mark.parametrize("database", OLD_MANAGED_DATABASES)
def test_a_major_upgrade_of_a_managed_database_warns_of_downtime(database):
    (finding,) = lint(HEAD + WITH_STORE % database, select=("OPS103",)).findings
    assert [precaution.harm for precaution in finding.alternatives[0].precautions] == ["outage"]


NATS = STATEFUL.replace("postgres:17", "nats:2.10").replace("}]}", ", args: [--jetstream]}]}")
CACHE = 'resource "aws_elasticache_cluster" "jobs" {\n  engine = "redis"\n  num_cache_nodes = 1\n}\n'
ONE_ZONE = 'resource "aws_efs_file_system" "files" {\n  availability_zone_name = "us-east-1a"\n}\n'
MODULE = """\
module "jobs" {
  source = "terraform-aws-modules/elasticache/aws"
  engine = "redis"
  create_cluster = true
  create_replication_group = false
}
"""
TABLE_STREAM = """\
resource "aws_dynamodb_table" "orders" { stream_enabled = true }
resource "aws_lambda_function" "sync" { timeout = 10 }
resource "aws_lambda_event_source_mapping" "sync" {
  event_source_arn = aws_dynamodb_table.orders.stream_arn
  function_name = aws_lambda_function.sync.arn
}
"""
CALLER = """\
from: auto
flows: {buy: {entry: shop, slo: 99.9%%}}
services: {shop: {deployed: elsewhere, calls: [%s]}}
"""


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("file", "text", "component", "code", "step"),
    [
        ("app.yaml", NATS, "web", "LAW120", "streams"),
        ("app.yaml", STATEFUL, "web", "LAW120", "two standbys"),
        ("app.yaml", STATEFUL, "web", "OPS015", "recreate the StatefulSet"),
        ("app.yaml", SIX + SCALER, "web", "OPS093", "set-last-applied"),
        ("main.tf", CACHE, "jobs", "LAW120", WARNING),
        ("main.tf", MODULE, "jobs", "LAW120", WARNING),
        ("main.tf", ONE_ZONE, "files", "LAW121", WARNING),
        ("main.tf", TABLE_STREAM, "orders", "OPS080", "metadata"),
    ],
    ids=["no edit", "unnamed field", "rejected", "removed key", "another type", "module", "zones", "stream"],
)
def test_a_fix_for_a_deployment_file_has_its_precaution(archlint, tmp_path, file, text, component, code, step):
    (tmp_path / file).write_text(text, "utf-8")
    (tmp_path / "archlint.yaml").write_text(HEAD + CALLER % component, "utf-8")
    report = json.loads(archlint("check", str(tmp_path), "--select", code, "--format", "json").out)
    (finding,) = report["findings"]
    (precaution,) = finding["fixes"][0]["precautions"]
    assert step in precaution["text"]
    assert precaution["text"] in finding["remedy"]


RETRIED = "services: {web: {replicas: 3, calls: [{to: bank, access: write, idempotency: none%s}]}}\n"
BANKS = "externals: {bank: {duplicates: harmful, sla: 99%}, other: {duplicates: harmful}}\n"
BUY = "flows: {buy: {entry: web, slo: 99.99%}}\n"
BEHIND_EDGE = "flows: {buy: {entry: web, through: [edge]}}\n"
EDGE = "networks: {edge: {kind: balancer, retries: {attempts: 2, on: [timeout], writes: true}}}\n"
PROXY = "services: {edge: {technology: envoy, calls: [{to: web, access: write, retries: 2}]}, web: {}}\n"
IN_CODE = "`requests.ConnectionError`"
IN_PROXY = "so 'edge' must not retry those"


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        (RETRIED % ", retries: 2", IN_CODE),
        (RETRIED % ", retries: {attempts: 2, on: [connect, timeout]}", IN_CODE),
        (RETRIED % ", fallback: {use: alternate, to: other}", IN_CODE),
        (RETRIED % ", fallback: {use: alternate, to: other, automatic: false}" + BUY, IN_CODE),
        (RETRIED % "" + BUY, IN_CODE),
        (RETRIED % "" + BEHIND_EDGE + EDGE, IN_PROXY),
        (PROXY, IN_PROXY),
    ],
)
def test_only_the_advice_to_retry_failed_connections_warns_of_lost_responses(body, expected):
    ways = [way for finding in lint(HEAD + BANKS + body).findings for way in finding.alternatives]
    assert any("[connect]" in way.text for way in ways)
    for way in ways:
        assert (expected in way.sentence) == ("[connect]" in way.text), way.sentence
