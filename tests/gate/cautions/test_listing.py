"""The gate prints the precaution for an edit of an existing component, and doesn't block on it."""

import json

import jsonschema
import pytest

from archlint.report.findings.schema import report_schema
from tests.support.deployments.kubernetes import SCALER, SIX, STATEFUL, WORKLOAD
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES
from tests.support.gate.shop import CHART, DATABASE, SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

GATE = ("check", "--new-since", "HEAD", "--fail-on", "warning")
HEAD = "archlint: 1\nsystem: {name: shop}\n"
AOF = "settings: {appendonly: yes}"
STANDBY = "postgresql, nodes: 2, replication: async"


def store(fields):
    section = "brokers" if "topics" in fields else "datastores"
    return {"archlint.yaml": f"{HEAD}{section}:\n  db: {{technology: {fields}}}\n"}


def topic(technology, fields):
    return f"{technology}, topics: {{orders: {{{fields}}}}}"


@pytest.fixture
def cautions(archlint):
    def run(*options):
        report = json.loads(archlint(*GATE, *options, "--format", "json").out)
        jsonschema.validate(report, report_schema())
        assert not [finding for finding in report["findings"] if finding["code"] in ("MAN001", "MAN002")]
        return report["since"]["cautions"]

    return run


WAITING = "postgresql, nodes: 3, settings: {synchronous_standby_names: '%s'}"
COMMITTING = "postgresql, nodes: %d, settings: {synchronous_commit: '%s'}"
MANIFEST_EDITS = {
    "a known default": ("redis", f"redis, {AOF}", "CONFIG SET"),
    "another spelling": ("valkey, settings: {appendonly: 'no'}", "valkey, settings: {AppendOnly: true}", "CONFIG SET"),
    "only the spelling": (f"redis, {AOF}", "redis, settings: {aof_enabled: true}", None),
    "the other direction": (f"redis, {AOF}", "redis, settings: {appendonly: no}", None),
    "a provider runs it": ("azure-cache", f"azure-cache, {AOF}", None),
    "another technology": ("memcached", f"redis, {AOF}", None),
    "back to a default": ("redis, settings: {maxmemory-policy: allkeys-lru}", "redis", "Add memory"),
    "a default is spelt out": ("redis", "redis, settings: {maxmemory-policy: noeviction}", None),
    "a first memory limit": ("redis", "redis, settings: {maxmemory: 1gb}", "used_memory"),
    "more memory": ("redis, settings: {maxmemory: 900mb}", "redis, settings: {maxmemory: 1gb}", None),
    "a first cluster": (topic("nats, nodes: 1", ""), topic("nats, nodes: 3", ""), "streams"),
    "a larger cluster": (topic("nats, nodes: 3", ""), topic("nats, nodes: 5", ""), None),
    "no streams": (topic("nats, mode: core, nodes: 1", ""), topic("nats, mode: core, nodes: 3", ""), None),
    "new members": ("etcd, nodes: 1", "etcd, nodes: 3", "--learner"),
    "an answer": ("etcd", "etcd, nodes: 3", None),
    "a deleted value": ("etcd, nodes: 1", "etcd", None),
    "more connections": (f"{STANDBY}, connections: 200", f"{STANDBY}, connections: 300", "standbys first"),
    "more than the default": (STANDBY, f"{STANDBY}, settings: {{max_connections: 300}}", "standbys first"),
    "a field becomes a setting": (
        f"{STANDBY}, connections: 300",
        f"{STANDBY}, settings: {{max_connections: 300}}",
        None,
    ),
    "synchronous commits": (STANDBY, STANDBY.replace("async", "semi-sync"), "ANY 1"),
    "any standby instead of one": (STANDBY.replace("async", "sync"), STANDBY.replace("async", "semi-sync"), "ANY 1"),
    "other standby names": (WAITING % "a", WAITING % "ANY 1 (a, b)", "pg_stat_replication"),
    "any client may acknowledge": (WAITING % "a", WAITING % "ANY 1 (*)", "logical replication"),
    "commits start to wait": (COMMITTING % (3, "local"), COMMITTING % (3, "on"), "sync_state"),
    "commits on one node": (COMMITTING % (1, "off"), COMMITTING % (1, "on"), None),
    "a first standby": ("postgresql, nodes: 1", "postgresql, nodes: 3, replication: semi-sync", "ANY 1"),
    "a major version": ("postgresql@16", "postgresql@17", "pg_upgrade"),
    "a minor version": ("postgresql@16.1", "postgresql@16.4", None),
    "a wider counter": ("mysql, counters: [{name: id, bits: 32}]", "mysql, counters: [{name: id, bits: 64}]", "online"),
    "first backups": ("rds, backup: none", "rds, backup: {retention: 7d}", "outage"),
    "longer backups": ("rds, backup: {retention: 7d}", "rds, backup: {retention: 14d}", None),
    "more replicas": ("cassandra, replication: {factor: 1}", "cassandra, replication: {factor: 3}", "repair"),
    "a split key": ("dynamodb, partition_key: id", "dynamodb, partition_key: {name: id, split: 5}", "old keys"),
    "a mode is spelt out": (
        topic("sns, mode: fifo", ""),
        topic("sns, mode: fifo", "settings: {FifoTopic: true}"),
        None,
    ),
    "more partitions": (topic("msk", "partitions: 4"), topic("msk", "partitions: 12"), "moves keys"),
    "twice the shards": (topic("kinesis", "partitions: 2"), topic("kinesis", "partitions: 4"), None),
    "over twice the shards": (topic("kinesis", "partitions: 2"), topic("kinesis", "partitions: 5"), "steps"),
    "longer retention": (topic("kafka", "retention: 36h"), topic("kafka", "retention: 2d"), None),
    "a new topic": (topic("rabbitmq", ""), topic("rabbitmq", "}, mail: {settings: {x-queue-type: quorum}"), None),
    "a queue type": (topic("rabbitmq", ""), topic("rabbitmq", "settings: {x-queue-type: quorum}"), "new queue"),
    "CHG001 explains it": ("dynamodb, partition_key: tenant", "dynamodb, partition_key: user", None),
    "a finding on another edit": ("etcd, nodes: 1, backup: {every: 1d}", "etcd, nodes: 3, backup: none", "--learner"),
}


@pytest.mark.parametrize("case", MANIFEST_EDITS)
def test_an_edit_of_a_manifest(cautions, case):
    base, head, step = MANIFEST_EDITS[case]
    commit(store(base))
    write(store(head))
    found = cautions()
    assert [(caution["file"], caution["line"]) for caution in found] == ([("archlint.yaml", 4)] if step else [])
    assert all(step in caution["text"] for caution in found)


def test_a_new_component_gets_no_caution(cautions):
    commit(store("redis"))
    edit("archlint.yaml", "  db:", f"  jobs: {{technology: redis, {AOF}}}\n  db:")
    assert cautions() == []


def test_an_edit_of_a_consumer_gets_the_precaution_of_its_broker(cautions):
    worker = "services: {worker: {consumes: [{from: db/orders, max_deliveries: unlimited}]}}\n"
    commit({name: text + worker for name, text in store(topic("rabbitmq", "")).items()})
    edit("archlint.yaml", "unlimited", "5")
    assert [(caution["harm"], caution["line"]) for caution in cautions()] == [("rejected", 5)]


COMPOSE = """\
services:
  web: {image: "shop/web:1", environment: {REDIS_URL: "redis://jobs:6379", DATABASE_URL: "postgres://db/shop"}}
  jobs:
    image: redis:7.4
    command: redis-server
  db:
    image: postgres:17
"""
ONE = WORKLOAD + "  replicas: 1\n"
WITH_AOF = COMPOSE.replace("redis-server", "redis-server --appendonly yes")
EVICTING = COMPOSE.replace("redis-server", "redis-server --maxmemory-policy allkeys-lru")
SYNCHRONOUS = "    command: postgres -c synchronous_standby_names='ANY 1 (*)'\n"
MOUNT = ", volumeMounts: [{name: data, mountPath: /var/lib/postgresql/data}]}]}"
CLAIM = "  volumeClaimTemplates: [{metadata: {name: data}, spec: {resources: {requests: {storage: 9Gi}}}}]\n"
QUEUE = 'resource "aws_sqs_queue" "jobs" {\n  name = "jobs"\n  fifo_queue = false\n}\n'
OPERATED = """\
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: {name: db}
spec: {instances: 3, storage: {size: 9Gi}, postgresql: {parameters: {max_connections: "200"}}}
"""
GROUP = """\
resource "google_compute_region_instance_group_manager" "web" {
  target_size = 4
  distribution_policy_zones = ["europe-west1-b"]
}
"""
FILE_EDITS = {
    "AOF": ("compose.yaml", COMPOSE, WITH_AOF, ["data-loss"]),
    "AOF from a variable": ("compose.yaml", WITH_AOF.replace("yes", "${AOF}"), WITH_AOF, []),
    "a first volume": (
        "compose.yaml",
        COMPOSE,
        COMPOSE + "    volumes: [./db:/var/lib/postgresql/data]\n",
        ["data-loss"],
    ),
    "a policy goes": ("compose.yaml", EVICTING, COMPOSE, ["outage"]),
    "a policy moves to a variable": ("compose.yaml", EVICTING, EVICTING.replace("allkeys-lru", "${POLICY}"), []),
    "synchronous commits": ("compose.yaml", COMPOSE, COMPOSE + SYNCHRONOUS, ["outage"]),
    "a new image": ("compose.yaml", COMPOSE, COMPOSE.replace("web:1", "web:2"), []),
    "the count goes": ("app.yaml", SIX + SCALER, WORKLOAD + SCALER, ["outage"]),
    "a count of one goes": ("app.yaml", ONE + SCALER, WORKLOAD + SCALER, ["outage"]),
    "an autoscaler replaces the count": ("app.yaml", SIX, WORKLOAD + SCALER, ["outage"]),
    "the autoscaler goes": ("app.yaml", SIX + SCALER, SIX, []),
    "the default count goes": ("app.yaml", ONE, WORKLOAD, []),
    "a first claim": ("app.yaml", STATEFUL, STATEFUL.replace("}]}", MOUNT) + CLAIM, ["data-loss"]),
    "an operator rolls it out": ("app.yaml", OPERATED, OPERATED.replace("200", "300"), []),
    "first backups": ("main.tf", DATABASE, DATABASE.replace("= 0", "= 7"), ["outage"]),
    "unknown backups": ("main.tf", DATABASE.replace("= 0", "= data.a.b.c"), DATABASE.replace("= 0", "= 7"), []),
    "CHG001 explains it": ("main.tf", QUEUE, QUEUE.replace("false", "true"), []),
    "a key without a field": ("main.tf", GROUP, GROUP.replace('"]', '", "europe-west1-c"]'), ["outage"]),
}


@pytest.mark.parametrize("is_live", [False, pytest.param(True, marks=pytest.mark.tier("ci", one_in=8))])
@pytest.mark.parametrize("case", FILE_EDITS)
def test_an_edit_of_a_deployment_file(cautions, case, is_live):
    file, base, head, harms = FILE_EDITS[case]
    commit({file: base} | ({"archlint.yaml": HEAD + "from: auto\n"} if is_live else {}))
    write({file: head})
    found = cautions(*() if is_live else FILES)
    assert [(caution["file"], caution["harm"]) for caution in found] == [(file, harm) for harm in harms]


def test_helm_users_are_not_told_to_run_kubectl(cautions):
    commit(CHART | {"chart/templates/scaler.yaml": SCALER})
    edit("chart/templates/web.yaml", "  replicas: {{ .Values.replicaCount }}\n", "")
    (caution,) = cautions(*FILES)
    assert caution["file"] == "chart/templates/web.yaml"
    assert "helm upgrade" in caution["text"]


@pytest.mark.parametrize("name", ["text", "full", "concise", "grouped", "markdown", "github", "sarif"])
def test_a_caution_is_visible_and_does_not_block(archlint, name):
    commit({"compose.yaml": COMPOSE})
    write({"compose.yaml": WITH_AOF})
    for _ in ("cold", "cached"):
        result = archlint(*GATE, *FILES, "--format", name)
        assert result.code == 0
        assert "Caution: run `CONFIG SET" in result.out.partition("<details>")[0]


def test_a_blocked_change_shows_its_cautions_too(archlint):
    commit({"compose.yaml": COMPOSE, "main.tf": SOUND})
    write({"compose.yaml": WITH_AOF, "main.tf": DATABASE.replace("m6g.large", "m6g.xlarge")})
    result = archlint(*GATE, *FILES)
    assert result.code == 1
    assert "Caution: changing the instance class" in result.out
