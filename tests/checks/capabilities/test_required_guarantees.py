"""A capability, a technology and a setting: the verdict is that of the vendor's documentation or a published analysis.

Each row names the page that decides. `gives`: nothing is found. Otherwise the finding stands where the setting is
stated, or would be, and its remedy names the value that gives the capability, if there is one.
"""

from __future__ import annotations

import pytest

from archlint.engine.findings.results import ReportedFinding
from archlint.testing import lint

pytestmark = pytest.mark.tier("ci")

STORES = """
archlint: 1
system: {{name: shop}}
services:
  web: {{calls: [{{to: data, access: write}}, {{to: data, access: read}}]}}
datastores:
  data: {{technology: {technology}{more}}}
flows:
  use: {{entry: web, requires: [{capability}]}}
"""
BROKERS = """
archlint: 1
system: {{name: shop}}
services:
  web: {{publishes: [{{to: bus/work}}]}}
  worker: {{replicas: 3, consumes: [{{from: bus/work, dedupe: natural}}]}}
brokers:
  bus: {{technology: {technology}{more}, topics: {{work: {{}}}}}}
flows:
  use: {{entry: web, requires: [{capability}]}}
"""
REPLICAS = "reads_from: replicas, nodes: 3, replication: {mode: sync, factor: 3}"

ISOLATION = "default_transaction_isolation"

IN_STORES = [
    # https://www.postgresql.org/docs/16/transaction-iso.html
    ("SerializableTransaction", "postgresql@16", "", "serializable"),
    (
        "SerializableTransaction",
        "postgresql@16",
        f"settings: {{{ISOLATION}: repeatable read}}",
        "serializable",
    ),
    ("SerializableTransaction", "postgresql@16", f"settings: {{{ISOLATION}: serializable}}", None),
    ("SerializableTransaction", "postgresql@16", "consistency: serializable", None),
    ("SerializableTransaction", "rds-postgresql", "", "serializable"),
    # https://www.postgresql.org/docs/16/runtime-config-wal.html
    ("DurableWrite", "postgresql@16", "", None),
    ("DurableWrite", "postgresql@16", "settings: {synchronous_commit: off}", "on"),
    ("DurableWrite", "postgresql@16", "settings: {fsync: off}", "on"),
    ("ReadYourWrites", "postgresql@16", REPLICAS, ""),
    ("ReadYourWrites", "postgresql@16", f"{REPLICAS}, settings: {{synchronous_commit: remote_apply}}", None),
    # https://jepsen.io/analyses/mysql-8.0.34
    ("SerializableTransaction", "mysql@8.0", "", "SERIALIZABLE"),
    ("SerializableTransaction", "mysql@8.0", "settings: {transaction-isolation: SERIALIZABLE}", None),
    # https://dev.mysql.com/doc/refman/8.4/en/innodb-parameters.html
    ("DurableWrite", "mysql@8.0", "settings: {innodb_flush_log_at_trx_commit: 2}", "1"),
    ("DurableWrite", "mysql@8.0", "settings: {innodb_flush_log_at_trx_commit: 1}", None),
    # https://learn.microsoft.com/en-us/sql/t-sql/statements/set-transaction-isolation-level-transact-sql
    ("SerializableTransaction", "sql-server", "", "SERIALIZABLE"),
    # https://learn.microsoft.com/en-us/sql/relational-databases/logs/control-transaction-durability
    ("DurableWrite", "sql-server", "settings: {DELAYED_DURABILITY: FORCED}", "DISABLED"),
    ("DurableWrite", "sql-server", "", None),
    # https://github.com/ept/hermitage: the level called serializable is snapshot isolation
    ("SerializableTransaction", "oracle", "", ""),
    # https://docs.cloud.google.com/php/docs/reference/cloud-spanner/latest/V1.TransactionOptions.IsolationLevel
    ("SerializableTransaction", "spanner", "", None),
    ("LinearizableWrite", "spanner", "", None),
    # https://cloud.google.com/spanner/docs/reads
    ("ReadYourWrites", "spanner", "settings: {timestamp_bound: exact_staleness}", "strong"),
    # https://www.cockroachlabs.com/docs/v26.2/read-committed
    ("SerializableTransaction", "cockroachdb", "", None),
    (
        "SerializableTransaction",
        "cockroachdb",
        f"settings: {{{ISOLATION}: read committed}}",
        "serializable",
    ),
    # https://www.cockroachlabs.com/docs/v26.2/follower-reads
    ("ReadYourWrites", "cockroachdb", "settings: {default_transaction_use_follower_reads: on}", "off"),
    # https://www.mongodb.com/docs/manual/reference/write-concern/
    ("DurableWrite", "mongodb@7.0", "", None),
    ("DurableWrite", "mongodb@4.4", "", "majority"),
    ("DurableWrite", "mongodb@7.0", "settings: {w: 1}", "majority"),
    # https://www.mongodb.com/docs/manual/core/read-isolation-consistency-recency/
    ("LinearizableWrite", "mongodb@7.0", "", "linearizable"),
    ("LinearizableWrite", "mongodb@7.0", "settings: {readConcern: linearizable}", None),
    # https://cassandra.apache.org/doc/latest/cassandra/architecture/dynamo.html
    ("ReadYourWrites", "cassandra@4.1", "", "QUORUM"),
    ("ReadYourWrites", "cassandra@4.1", "settings: {consistency: LOCAL_QUORUM}", None),
    ("LinearizableWrite", "cassandra@4.1", "", "SERIAL"),
    # https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/HowItWorks.ReadConsistency.html
    ("LinearizableWrite", "dynamodb", "", "true"),
    ("ReadYourWrites", "dynamodb", "", "true"),
    ("ReadYourWrites", "dynamodb", "settings: {ConsistentRead: true}", None),
    # https://learn.microsoft.com/en-us/azure/cosmos-db/consistency-levels
    ("ReadYourWrites", "cosmos-db", "", None),
    ("ReadYourWrites", "cosmos-db", "settings: {defaultConsistencyLevel: Eventual}", "Session"),
    ("LinearizableWrite", "cosmos-db", "", "Strong"),
    # https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/
    ("DurableWrite", "redis@7", "", "yes"),
    ("DurableWrite", "redis@7", "settings: {appendonly: yes}", "always"),
    ("DurableWrite", "redis@7", "settings: {appendonly: yes, appendfsync: always}", None),
    # https://www.elastic.co/guide/en/elasticsearch/reference/current/docs-refresh.html
    ("ReadYourWrites", "elasticsearch@8", "", "wait_for"),
    ("ReadYourWrites", "elasticsearch@8", "settings: {refresh: wait_for}", None),
    # https://etcd.io/docs/v3.6/learning/api_guarantees/
    ("LinearizableWrite", "etcd@3.6", "", None),
    ("LinearizableWrite", "etcd@3.6", "settings: {serializable: true}", "false"),
    # https://docs.aws.amazon.com/AmazonS3/latest/userguide/Welcome.html#ConsistencyModel
    ("ReadYourWrites", "s3", "", None),
    ("SerializableTransaction", "s3", "", ""),
    # https://docs.pingcap.com/tidb/stable/transaction-isolation-levels/
    ("SerializableTransaction", "tidb", "", "no setting"),
    # https://docs.yugabyte.com/stable/explore/transactions/isolation-levels/
    ("SerializableTransaction", "yugabytedb", "", "serializable"),
    ("SerializableTransaction", "yugabytedb", f"settings: {{{ISOLATION}: serializable}}", None),
    # https://docs.aws.amazon.com/memorydb/latest/devguide/consistency.html
    ("DurableWrite", "memorydb", "", None),
    ("ReadYourWrites", "memorydb", REPLICAS, "primary"),
    # https://valkey.io/topics/persistence
    ("DurableWrite", "valkey@8", "", "yes"),
    ("DurableWrite", "valkey@8", "settings: {appendonly: yes, appendfsync: always}", None),
    # https://docs.couchbase.com/server/current/learn/data/durability.html
    ("DurableWrite", "couchbase", "", "persistToMajority"),
    ("DurableWrite", "couchbase", "settings: {durability: persistToMajority}", None),
    # https://neo4j.com/docs/operations-manual/current/performance/locks-deadlocks
    ("SerializableTransaction", "neo4j", "", "no setting"),
    # https://docs.singlestore.com/db/v9.1/introduction/faqs/durability/
    ("SerializableTransaction", "singlestore", "", "no setting"),
    # https://apple.github.io/foundationdb/features.html
    ("SerializableTransaction", "foundationdb", "", None),
    ("DurableWrite", "foundationdb", "", None),
    # https://firebase.google.com/docs/firestore/transaction-data-contention
    ("SerializableTransaction", "firestore", "", None),
    # https://docs.aws.amazon.com/documentdb/latest/developerguide/how-it-works.html
    ("DurableWrite", "documentdb", "", None),
    ("ReadYourWrites", "documentdb", REPLICAS, "primary"),
    # https://docs.cloud.google.com/bigtable/docs/routing
    ("ReadYourWrites", "bigtable", "settings: {routing: multi-cluster}", "single-cluster"),
    ("ReadYourWrites", "bigtable", "", None),
    # https://www.postgresql.org/docs/16/hot-standby.html: a standby cannot run serializable transactions
    (
        "SerializableTransaction",
        "postgresql@16",
        f"reads_from: replicas, nodes: 3, replication: {{mode: async}}, settings: {{{ISOLATION}: serializable}}",
        "primary",
    ),
    # https://learn.microsoft.com/en-us/sql/database-engine/availability-groups/windows/availability-modes-always-on-availability-groups
    ("DurableWrite", "sql-server", "settings: {AVAILABILITY_MODE: ASYNCHRONOUS_COMMIT}", "SYNCHRONOUS_COMMIT"),
]
IN_BROKERS = [
    # https://kafka.apache.org/documentation/#design: "all" are those that are in sync, which can be one
    ("DurableWrite", "kafka@3.9", "nodes: 3, settings: {default.replication.factor: 3}", "min_insync_replicas"),
    ("DurableWrite", "kafka@3.9", "nodes: 3, settings: {default.replication.factor: 3, min.insync.replicas: 2}", None),
    ("PerKeyOrder", "kafka@3.9", "", None),
    # https://jepsen.io/analyses/nats-2.12.1
    ("DurableWrite", "nats, mode: jetstream", "", "always"),
    ("DurableWrite", "nats", "settings: {jetstream: true, sync_interval: 2m}", "always"),
    ("DurableWrite", "nats, mode: jetstream", "settings: {sync_interval: always}", None),
    # https://docs.nats.io/nats-concepts/what-is-nats
    ("AtLeastOnceDelivery", "nats, mode: core", "", ""),
    # https://www.rabbitmq.com/docs/confirms and https://www.rabbitmq.com/docs/classic-queues
    ("DurableWrite", "rabbitmq@4", "", "true"),
    ("DurableWrite", "rabbitmq@4", "settings: {publisher_confirms: true}", "quorum"),
    ("DurableWrite", "rabbitmq@4", "settings: {publisher_confirms: true, x-queue-type: quorum}", None),
    # https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/standard-queues.html
    ("PerKeyOrder", "sqs", "", "true"),
    ("PerKeyOrder", "sqs, mode: fifo", "", None),
    ("PerKeyOrder", "sqs", "settings: {FifoQueue: true}", None),
    ("AtMostOnceDelivery", "sqs", "", "at-most-once"),
    # https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/FIFO-queues-understanding-logic.html
    ("TotalOrder", "sqs, mode: fifo", "", ""),
    # https://docs.cloud.google.com/pubsub/docs/ordering
    ("PerKeyOrder", "pubsub", "", "true"),
    ("PerKeyOrder", "pubsub", "settings: {enable_message_ordering: true}", None),
    # https://learn.microsoft.com/en-us/azure/service-bus-messaging/message-sessions
    ("PerKeyOrder", "service-bus", "", "true"),
    ("PerKeyOrder", "service-bus", "settings: {requiresSession: true}", None),
    # https://pulsar.apache.org/api/client/3.2.x/org/apache/pulsar/client/api/SubscriptionType.html
    ("PerKeyOrder", "pulsar", "settings: {subscriptionType: Shared}", "Key_Shared"),
    ("PerKeyOrder", "pulsar", "settings: {subscriptionType: Key_Shared}", None),
    # https://docs.redpanda.com/streaming/26.1/develop/produce-data/configure-producers/
    ("DurableWrite", "redpanda", "settings: {write_caching_default: true}", "false"),
    ("DurableWrite", "redpanda", "", None),
    # https://github.com/apache/rocketmq/blob/151344617e2be6a9fd1218e22820b61934aaa5ca/docs/en/Operations_Broker.md
    ("DurableWrite", "rocketmq", "", "SYNC_MASTER"),
    ("DurableWrite", "rocketmq", "settings: {brokerRole: SYNC_MASTER}", None),
    # https://learn.microsoft.com/en-us/azure/event-hubs/event-hubs-availability-and-consistency
    ("TotalOrder", "event-hubs", "", "no setting"),
    # https://docs.nats.io/nats-concepts/what-is-nats
    ("AtLeastOnceDelivery", "nats", "settings: {jetstream: false}", "no setting"),
]


def found(text: str, capability: str, technology: str, setting: str) -> list[ReportedFinding]:
    manifest = text.format(capability=capability, technology=technology, more=f", {setting}" if setting else "")
    report = lint(manifest)
    assert [
        finding.message for finding in report.findings if finding.code[:4] == "MAN0" and finding.code < "MAN010"
    ] == []
    return [finding for finding in report.findings if finding.code == "CAP010"]


def holds(findings: list[ReportedFinding], fix: str | None) -> None:
    assert len(findings) == (0 if fix is None else 1), [finding.message for finding in findings]
    for finding in findings:
        assert str(fix) in finding.remedy
        assert "requires" in finding.related[0].message


@pytest.mark.parametrize(("capability", "technology", "setting", "fix"), IN_STORES)
def test_a_store_gives_what_its_documentation_says(
    capability: str, technology: str, setting: str, fix: str | None
) -> None:
    holds(found(STORES, capability, technology, setting), fix)


@pytest.mark.parametrize(("capability", "technology", "setting", "fix"), IN_BROKERS)
def test_a_broker_gives_what_its_documentation_says(
    capability: str, technology: str, setting: str, fix: str | None
) -> None:
    holds(found(BROKERS, capability, technology, setting), fix)


def test_there_are_at_least_eighty_pairs() -> None:
    assert len({row[:3] for row in (*IN_STORES, *IN_BROKERS)}) >= 80
