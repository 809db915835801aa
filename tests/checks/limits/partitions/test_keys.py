"""A bad key for each kind of store: its finding, the vendor's repair, and the load from which it is reported."""

from __future__ import annotations

import json
import re

import pytest
from msgspec.structs import replace

from archlint.engine.fixes.trials import with_values
from archlint.engine.linting import load_and_link
from archlint.engine.loading import load_workspace
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.files.discovery import Source
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.measures import MEASURES
from archlint.plugin import WARNING
from archlint.queries.headroom import headroom
from archlint.testing import TODAY, lint, whole

CODES = (
    "LAW080", "LAW082", "LAW083", "LAW133", "LIM001", "LIM002", "LIM003", "LIM004", "LIM005", "LIM106", "LIM140",
    "LIM160", "LIM170",
)  # fmt: skip
REGISTRY = load_registry(deferred=True)


def store(fields, writes="0/s", reads="0/s", call="", section="datastores"):
    rates = {"write": writes, "read": reads}
    calls = [f"{{to: db, access: {access}, rate: {rate}, {call}}}" for access, rate in rates.items() if rate != "0/s"]
    return f"services: {{web: {{calls: [{', '.join(calls)}]}}}}\n{section}: {{db: {{technology: {fields}}}}}"


def cache(fields, reads):
    return store(fields, reads=reads, section="caches")


def topic(broker, fields, publish, consume="", worker=""):
    reader = f"  reader: {{{worker}consumes: [{{from: bus/a, dedupe: natural, {consume}}}]}}\n" if consume else ""
    return (
        f"services:\n  web: {{publishes: [{{to: bus/a, {publish}}}]}}\n{reader}"
        f"brokers: {{bus: {{technology: {broker}, topics: {{a: {{{fields}}}}}}}}}"
    )


def key(fields):
    return f"partition_key: {{{fields}}}"


def index(fields):
    return f"{key('name: id, hottest: 0%')}, indexes: {{keys: [{{{fields}}}]}}"


TENANT = key("name: tenant, hottest: 40%")
DATE = key("name: date, grows: each-period")
TIME = key("name: timestamp, grows: each-write")
HUBS = "event-hubs, settings: {tier: standard, throughputUnits: 40}"
RING = "nodes: 6, replication: {mode: quorum, factor: 3}"

# For each: the manifest, the code of its finding, the exposure worked out by hand, and words of the vendor's repair.
BAD_KEYS = {
    "DynamoDB, a date": (store(f"dynamodb, {DATE}", "5000/s"), "LIM170", 5, "suffix"),
    "DynamoDB, a tenant": (store(f"dynamodb, {TENANT}", "5000/s"), "LIM170", 2, "suffix"),
    "DynamoDB, reads": (store(f"dynamodb, {TENANT}", reads="30000/s"), "LIM170", 2, "read from any one"),
    "DynamoDB, large items": (  # 40% of 150/s, and 80 units each
        store(f"dynamodb, entry_size: 80KiB, {TENANT}", "150/s", call="payload: 200B"),
        "LIM170",
        4.8,
        "suffix",
    ),
    "DynamoDB, a status index": (
        store(f"dynamodb, {index('name: status, cardinality: 2')}", "6000/s"),
        "LIM170",
        3,
        "sparse index",
    ),
    "DynamoDB, a date index": (
        store(f"dynamodb, {index('name: day, grows: each-period, share: 50%')}", "6000/s"),
        "LIM170",
        3,
        "suffix",
    ),
    "DynamoDB, an index that may be sparse": (
        store(f"dynamodb, {index('name: open, cardinality: 1, hottest: 1%')}", "4000/s"),
        "LIM170",
        4,
        "sparse index",
    ),
    "Cosmos DB, a large tenant": (
        store(f"cosmos-db, size: 900GB, {key('name: tenant, largest: 60GB')}"),
        "LIM001",
        3,
        "more granular key",
    ),
    "Cosmos DB, a busy tenant": (store(f"cosmos-db, {TENANT}", "10000/s"), "LIM170", 2, "suffix"),
    "Cassandra, for ever": (  # 1% of 100kB/s for a year
        store(f"cassandra, {RING}, {key('name: sensor, hottest: 1%')}", "100/s", call="payload: 1kB"),
        "LIM160",
        315.36,
        "a one-hour time bucket",
    ),
    "Cassandra, a period that is too long": (  # 2% of 1GB a day for 30 days
        store(f"cassandra, {RING}, growth: 1GB/d, {key('name: site + month, hottest: 2%, grows: each-period')}", "9/s"),
        "LIM160",
        6,
        "a one-day time bucket",
    ),
    "Cassandra, a date that may not be today": (  # 2% of 2TB
        store(f"cassandra, {RING}, size: 2TB, growth: 1GB/d, {key('name: site + due_day, hottest: 2%')}", "9/s"),
        "LIM160",
        400,
        "grows: each-period",
    ),
    "Cassandra, few values": (
        store(f"cassandra, size: 2TB, records: 4G, {key('name: sensor, cardinality: 2000')}"),
        "LIM160",
        20,
        "bucket",
    ),
    "ScyllaDB, a large room": (
        store(f"scylladb, {RING}, {key('name: room, largest: 5000MiB')}"),
        "LIM160",
        5,
        "bucket",
    ),
    "ScyllaDB, a value that keeps growing": (  # 700MB, and a thousandth of 20kB/s for a year
        store(f"scylladb, entry_size: 100B, {key('name: pet, cardinality: 1000, largest: 700MB')}", "200/s"),
        "LIM160",
        (700e6 + 630.72e6) / (1000 * 2**20),
        "name: pet + day, grows: each-period",
    ),
    "Cosmos DB, a tenant that grows": (  # 20% of 500kB/s for a year
        store(f"cosmos-db, entry_size: 1kB, {key('name: tenant, hottest: 20%')}", "500/s"),
        "LIM001",
        157.68,
        "hierarchical",
    ),
    "ScyllaDB, one core": (
        store(f"scylladb, nodes: 3, capacity: {{reads: 900k/s}}, {TENANT}", reads="125k/s"),
        "LIM170",
        4,
        "read from any one",
    ),
    "Spanner, a time": (store(f"spanner, nodes: 9, {TIME}", "7000/s"), "LAW080", 2, "salt the key"),
    "Spanner, a time first": (
        store(f"spanner, nodes: 9, {key('name: timestamp + user, grows: each-write, hottest: 0.01%')}", "7000/s"),
        "LAW080",
        2,
        "name: user + timestamp",
    ),
    "Bigtable, a salt after the time": (
        store(f"bigtable, mode: ssd, nodes: 9, {key('name: time + salt, grows: each-write, split: 9')}", "28k/s"),
        "LAW080",
        2,
        "name: salt + time",
    ),
    "HBase, a time": (store(f"hbase, nodes: 9, {TIME}", "7000/s"), "LAW080", 4 / 3, "salt the key"),
    "CockroachDB, a sequence": (store(f"cockroachdb, nodes: 9, {TIME}", "7000/s"), "LAW080", 4 / 3, "hashed: true"),
    "MongoDB, a time": (store(f"mongodb, shards: 4, nodes: 12, {TIME}", "7000/s"), "LAW080", 2, "hashed: true"),
    "MongoDB, a large value": (
        store(f"mongodb, shards: 4, nodes: 12, {key('name: tenant, largest: 640MB')}"),
        "LIM002",
        5,
        "more granular key",
    ),
    "Firestore, a time in an index": (
        store("firestore, indexes: {keys: [{name: timestamp, grows: each-write}]}", "1500/s"),
        "LIM004",
        3,
        "Salt the key",
    ),
    "Firestore, a counter": (
        store(f"firestore, {key('name: likes, cardinality: 1')}", "20/s"),
        "LIM170",
        20,
        "Split the hot row",
    ),
    "Realtime Database, a tenant": (
        store(f"firebase-realtime-database, shards: 8, {TENANT}", "5000/s"),
        "LIM004",
        2,
        "suffix",
    ),
    "S3, no key": (store("s3", "7000/s"), "LIM004", 2, "prefixes"),
    "S3, a date": (store(f"s3, {DATE}", "7000/s"), "LIM004", 2, "prefixes"),
    "S3, counted prefixes": (store(f"s3, shards: 8, {TENANT}", "17500/s"), "LIM004", 2, "prefixes"),
    "Cloud Storage, a time": (store(f"gcs, {TIME}", "3000/s"), "LIM004", 3, "prefixes"),
    "Cloud Storage, one object": (store(f"gcs, {key('name: state, cardinality: 1')}", "5/s"), "LIM170", 5, "objects"),
    "Elasticsearch, a large tenant": (  # 81GB + 369GB / 10
        store(f"elasticsearch, nodes: 6, shards: 10, size: 450GB, {key('name: tenant, largest: 81GB')}"),
        "LIM140",
        2.358,
        "routing_partition_size",
    ),
    "OpenSearch, a busy tenant": (  # 40% against 2 / 10
        store(f"opensearch, nodes: 6, shards: 10, {TENANT}", "500/s"),
        "LAW080",
        2,
        "routing_partition_size",
    ),
    "PostgreSQL, a counter": (
        store(f"postgresql, {key('name: total, cardinality: 1')}", "3000/s"),
        "LAW080",
        3,
        "Split the hot row",
    ),
    "Vitess, a large tenant": (  # 600GB + 400GB / 8
        store(f"vitess, shards: 8, size: 1TB, {key('name: tenant, largest: 600GB')}"),
        "LIM004",
        2.6,
        "more granular key",
    ),
    "MySQL, a held row": (  # 40% of 250/s, for 20ms each
        store(f"mysql, {TENANT}", "250/s", call="pool: {size: 50, hold: 20ms}"),
        "LAW080",
        2,
        "Split the hot row",
    ),
    "Redis, a hot key": (
        cache("redis, mode: cluster, shards: 9, hottest_key: 360k/s", "1M/s"),
        "LIM004",
        2,
        "copy each hot entry",
    ),
    "Redis, a cluster without shards": (  # 40% against 2 / 6
        cache(f"redis, mode: cluster, nodes: 12, {TENANT}", "90k/s"),
        "LAW080",
        1.2,
        "read from any one",
    ),
    "ElastiCache, a hot key": (cache("elasticache, hottest_key: 360k/s", "1M/s"), "LIM004", 2, "copy each hot entry"),
    "Memcached, a hot key": (cache(f"memcached, nodes: 8, {TENANT}", "90k/s"), "LAW080", 1.6, "read from any one"),
    "Redis, big entries": (cache("redis, entry_size: 80MB", "1/s"), "LIM004", 1.6, "several keys"),
    "Redis, entries beyond a setting": (cache("redis, entry_size: 1GiB", "1/s"), "LIM002", 2, "several keys"),
    "Valkey, one big key": (cache(f"valkey, {key('largest: 200MB')}", "1/s"), "LIM004", 4, "Split the entry"),
    "Kinesis, a tenant": (
        topic("kinesis", f"partitions: 8, {TENANT}", "rate: 5000/s, size: 100B"),
        "LIM170",
        2,
        "more granular key",
    ),
    "Kinesis, many readers": (
        topic("kinesis", "partitions: 4", "rate: 9/s", "broadcast: true", "replicas: 10, "),
        "LIM001",
        2,
        "fan-out",
    ),
    "Event Hubs, a tenant": (
        topic(HUBS, f"partitions: 16, {TENANT}", "rate: 5000/s, size: 1kB"),
        "LIM170",
        2,
        "more granular key",
    ),
    "Pub/Sub, an ordering key": (
        topic("pubsub", f"ordering: per-key, {TENANT}", "rate: 5000/s, size: 1kB, key: tenant"),
        "LIM170",
        2,
        "more granular key",
    ),
    "SQS, a message group": (
        topic("sqs, mode: fifo-high-throughput", TENANT, "rate: 1500/s, batch: 1"),
        "LIM170",
        2,
        "batch: 10",
    ),
    "Kafka, a tenant": (  # 400/s, and a twelfth of the other 600/s, for one consumer
        topic("kafka", f"partitions: 12, key: tenant, {TENANT}", "rate: 1000/s", "instances: 12, per_instance: 200/s"),
        "LAW080",
        2.25,
        "more granular key",
    ),
    "Kafka, a tenant's bytes": (
        topic("kafka", f"partitions: 12, {TENANT}", "rate: 50k/s, size: 1kB"),
        "LIM004",
        2,
        "more granular key",
    ),
    "Kafka, no key": (  # 1,024 messages, each 40s later than the one before, against 5m
        topic("kafka", "partitions: 8, key: none", "rate: 3/min, size: 16B", "instances: 8, per_instance: 1/min"),
        "LAW080",
        1024 * 40 / 300,
        "unique key on each message",
    ),
}


def report_of(body):
    report = lint(body if body.startswith("{") else whole(body), select=CODES)
    assert not report.faults
    assert not [finding.message for finding in report.findings if finding.code.startswith("MAN")]
    return report


def risks(body):
    return [finding for finding in report_of(body).findings if finding.severity >= WARNING]


def repaired(body, alternative):
    """Return the manifest with the edits of one alternative of a Fix."""
    (file,) = load_and_link(
        [Source("manifest.archlint.yaml", whole(body).encode())], Request(today=TODAY), REGISTRY
    ).files
    return json.dumps(with_values(file, alternative.edits).document.data)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("body", "code", "exposure", "repair"), BAD_KEYS.values(), ids=BAD_KEYS)
def test_a_bad_key_gets_one_finding_and_each_printed_repair_passes(body, code, exposure, repair):
    (finding,) = risks(body)
    assert (finding.code, finding.exposure) == (code, pytest.approx(exposure, rel=0.001))
    assert repair in finding.remedy
    stated = [alternative for alternative in finding.alternatives if alternative.edits]
    assert stated
    assert not re.search(r"`(load|rate|chunksize|proto-max-bulk-len)\b", finding.remedy)
    for alternative in stated:
        assert not [risk.message for risk in risks(repaired(body, alternative))], alternative.text


def test_a_repair_stays_within_the_partitions_that_a_tier_allows():
    body = topic(HUBS, f"partitions: 24, {TENANT}", "rate: 19k/s, size: 1kB")
    (finding,) = risks(body)
    assert re.findall(r"`partitions` to (\d+)", finding.remedy) == ["32", "32"]


def test_each_repair_of_a_key_with_few_values_also_keeps_them_small():
    body = store(f"mongodb, shards: 12, size: 6TB, {key('name: continent, cardinality: 7')}", "5000/s")
    findings = risks(body)
    assert sorted(finding.code for finding in findings) == ["LAW082", "LIM002"]
    for finding in findings:
        assert not risks(repaired(body, finding.alternatives[0]))


SOUND_KEYS = {
    "a tenant and a day, with many values": store(
        f"cassandra, {RING}, {key('name: device + day, cardinality: 300k, grows: each-period')}",
        "30k/s",
        call="payload: 200B",
    ),
    "a tenant and a day, without figures": store(
        f"dynamodb, {key('name: tenant + day, grows: each-period')}", "9000/s"
    ),
    "ten days": store(  # 1% of 900MB a day are 90MB
        f"cassandra, size: 9TB, growth: 900MB/d, {key('name: room + 10 days, hottest: 1%, grows: each-period')}", "9/s"
    ),
    "a bucket of many small rows": store(
        f"cassandra, entry_size: 300B, size: 13TB, {key('name: room + 10 days, grows: each-period, largest: 72MB')}",
        "9/s",
    ),
    "a small row that is often read": store(f"cassandra, size: 400GB, {key('hottest: 5%')}", "10/s", "4000/s"),
    "one record for each key": store(
        f"cassandra, size: 400GB, records: 200M, {key('cardinality: 200M, hottest: 5%')}", "4000/s"
    ),
    "a busy tenant that is small": store(f"cosmos-db, size: 9TB, {key('hottest: 5%, largest: 2GB')}", "90/s"),
    "the time last": store(f"spanner, {key('name: user + timestamp, grows: each-write, cardinality: 1M')}", "9000/s"),
    "a salt first": store(f"spanner, {key('name: shard + timestamp, grows: each-write, split: 16')}", "9000/s"),
    "a date with a suffix, hashed": store(
        f"dynamodb, {key('name: date + suffix, grows: each-period, split: 20')}", "9000/s"
    ),
    "a shard field in Firestore": store(
        "firestore, indexes: {keys: [{name: shard + timestamp, cardinality: 3, grows: each-write}]}", "1400/s"
    ),
    "random names of objects": store(f"gcs, {key('name: uuid, hashed: true')}", "9000/s"),
    "prefixes with many objects each": store(
        f"gcs, {key('name: hash_prefix, cardinality: 16, hottest: 7%')}", "9000/s"
    ),
    "a row below its limit": store(f"postgresql, {TENANT}", "2400/s"),
    "a row that is only read": store(f"postgresql, {TENANT}", reads="90k/s"),
    "a tenant with many rows": store(f"mysql, records: 9M, {key('cardinality: 900, hottest: 40%')}", "9000/s"),
    "a measured cache": cache("redis, hottest_key: 360k/s, capacity: {reads: 900k/s}", "500k/s"),
    "five readers of a shard": topic("kinesis", "partitions: 4", "rate: 9/s", "broadcast: true", "replicas: 5, "),
    "no key, and quick messages": topic(
        "kafka", "partitions: 8, key: none", "rate: 300/s, size: 16B", "instances: 8, per_instance: 100/s"
    ),
}


@pytest.mark.parametrize("body", SOUND_KEYS.values(), ids=SOUND_KEYS)
def test_a_sound_key_passes(body):
    assert not [finding.message for finding in risks(body)]


GUESSES = {
    "a hash": store(f"mongodb, shards: 4, {key('name: hashed _id, grows: each-write')}", "9000/s"),
    "a salt": store(f"dynamodb, {key('name: date + salt, grows: each-period')}", "9000/s"),
    "two fields in one word": store(f"dynamodb, {key('name: user_signup_date, grows: each-period')}", "9000/s"),
    "the part that rises": store(f"spanner, {key('name: user + timestamp, grows: each-write')}", "9000/s"),
    "a date": store(f"cassandra, growth: 1GB/d, {key('name: site + due_day, hottest: 2%')}", "9/s"),
}


@pytest.mark.parametrize("body", GUESSES.values(), ids=GUESSES)
def test_a_guess_from_a_name_clears_no_finding(body):
    (finding,) = risks(body)
    assert finding.severity == WARNING
    # Once the guess is stated, it counts.
    assert not risks(repaired(body, finding.alternatives[0]))


@pytest.mark.parametrize("word", ["salt: 16", "salted: true", "buckets: 16", "hash: true", "grows: hashed"])
def test_the_usual_words_of_a_repair_lead_to_its_field(word):
    (finding,) = lint(whole(store(f"mongodb, {key(word)}")), select=CODES).findings
    assert ("`hashed: true`" if "hash" in word else "`split: ") in finding.remedy


QUESTIONS = {
    "Spanner": (store(f"spanner, {key('name: id, hottest: 0%')}", "9000/s"), "partition_key.grows", "each-write"),
    "S3": (store(f"s3, {key('name: id, hottest: 0%')}", "9000/s"), "partition_key.grows", "each-write"),
    "a date by its name": (
        store(f"dynamodb, {key('name: day, hottest: 0%')}", "9000/s"),
        "partition_key.grows",
        "each-period",
    ),
    "an index of Firestore": (
        store("firestore, indexes: {keys: [{name: at}]}", "900/s"),
        "indexes.keys[at].grows",
        "each-write",
    ),
    "the other part": (
        store(f"dynamodb, {key('name: tenant + day, grows: each-period')}", "9000/s"),
        "partition_key.hottest",
        None,
    ),
    "a partition that grows": (
        store(f"cassandra, {key('name: room')}", "90/s", call="payload: 1kB"),
        "partition_key.hottest",
        None,
    ),
    "a row": (store(f"postgresql, {key('name: product')}", "9000/s"), "partition_key.hottest", None),
    "an item": (store(f"dynamodb, {TENANT}", "150/s", call="payload: 200B"), "entry_size", None),
    "Cosmos DB": (store(f"cosmos-db, size: 900GB, {key('name: tenant')}", "9/s"), "partition_key.largest", None),
    "ScyllaDB": (store(f"scylladb, size: 900GB, {TENANT}", reads="9/s"), "partition_key.largest", None),
    "MongoDB": (store(f"mongodb, shards: 4, size: 900GB, {key('name: tenant')}", "9/s"), "partition_key.largest", None),
    "Elasticsearch": (
        store(f"elasticsearch, shards: 10, size: 450GB, {key('name: tenant, hottest: 18%')}", reads="9/s"),
        "partition_key.largest",
        None,
    ),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("body", "field", "answer"), QUESTIONS.values(), ids=QUESTIONS)
def test_what_decides_is_asked_and_the_question_keeps_its_word(body, field, answer):
    assert not risks(body)
    (question,) = (question for question in report_of(body).questions if question.path == f"datastores.db.{field}")
    if answer is None:
        figure, unit = re.search(r"Above ([\d.]+)(%|\w*B)", question.in_full).groups()
        assert not answered(body, question.path, f"{float(figure) * 0.7}{unit}")
        answer = f"{float(figure) * 1.1}{unit}"
    assert answered(body, question.path, answer)


def request_for(body):
    return Request(today=TODAY, paths=("-",), stdin=whole(body).encode())


def answered(body, path, answer):
    report = run(replace(request_for(body), select=CODES, overrides=(f"{path}={answer}",)))
    return [finding for finding in report.findings if finding.severity >= WARNING]


def test_a_period_that_is_only_named_raises_the_question():
    assert "datastores.db.partition_key.grows" in [question.path for question in report_of(GUESSES["a date"]).questions]


@pytest.mark.parametrize(("technology", "name"), [("dynamodb", "order_id"), ("spanner", "UserId + LastAccess")])
def test_a_key_is_not_asked_whether_it_rises_where_that_does_not_decide(technology, name):
    report = report_of(store(f"{technology}, {key(f'name: {name}')}", "9000/s"))
    assert not [question for question in report.questions if question.path.endswith("grows")]


@pytest.mark.parametrize(("sent", "is_asked"), [("order_id", False), ("tenant", True)])
def test_a_key_that_publishers_send_as_the_id_of_a_message_has_no_hottest_value(sent, is_asked):
    body = topic("kinesis", "partitions: 8", f"rate: 5000/s, key: {sent}", "batch: 1")
    questions = report_of(body.replace("dedupe: natural", "dedupe: {by: order_id}")).questions
    assert any(question.path.endswith("hottest") for question in questions) == is_asked


SMALL = key("name: site, hottest: 3%")
LOGS = {
    name: topic(name, f"partitions: 16, {SMALL}", "rate: 9000/s", "instances: 16, per_instance: 900/s")
    for name in ("kafka", "redpanda")
}
# Each has room today. With a small key, its partition is full before the key alone or the mean is.
WITH_ROOM = {
    **LOGS,
    "kafka, bytes": topic("kafka", f"partitions: 16, {SMALL}", "rate: 50k/s, size: 1kB"),
    "kafka, few consumers": topic(
        "kafka", f"partitions: 64, {SMALL}", "rate: 4000/s", "instances: 8, per_instance: 900/s"
    ),
    "confluent": topic("confluent", f"partitions: 16, {TENANT}", "rate: 9000/s, size: 1kB"),
    "msk": topic("msk, mode: serverless", f"partitions: 16, {SMALL}", "rate: 20k/s, size: 1kB"),
    "kinesis": topic("kinesis", f"partitions: 16, {SMALL}", "rate: 5000/s, size: 100B"),
    "kinesis, on demand": topic("kinesis, mode: on-demand", TENANT, "rate: 1000/s, size: 100B"),
    "event-hubs": topic(HUBS, f"partitions: 16, {SMALL}", "rate: 5000/s, size: 1kB"),
    "pubsub": topic("pubsub", f"ordering: per-key, {TENANT}", "rate: 1000/s, size: 1kB"),
    "sqs": topic("sqs, mode: fifo-high-throughput", TENANT, "rate: 300/s, batch: 1"),
    "sns": topic("sns, mode: fifo", TENANT, "rate: 300/s"),
    "dynamodb": store(f"dynamodb, {TENANT}", "1000/s"),
    "dynamodb, an index": store(f"dynamodb, {index('name: day, grows: each-period, share: 50%')}", "900/s"),
    "cosmos-db": store(f"cosmos-db, {TENANT}", "2000/s"),
    "scylladb": store(f"scylladb, {RING}, {TENANT}", reads="9000/s"),
    "spanner": store(f"spanner, nodes: 30, {TIME}", "2000/s"),
    "bigtable": store(f"bigtable, mode: ssd, nodes: 30, {TIME}", "9000/s"),
    "cockroachdb": store(f"cockroachdb, nodes: 9, capacity: {{writes: 30k/s}}, {TENANT}", "9000/s"),
    "mongodb": store(f"mongodb, shards: 8, capacity: {{writes: 80k/s}}, {SMALL}", "30k/s"),
    "firestore": store(f"firestore, {SMALL}", "20/s"),
    "firestore, an index": store("firestore, indexes: {keys: [{grows: each-write}]}", "300/s"),
    "s3": store(f"s3, {DATE}", "2000/s"),
    "s3, no key": store("s3", "2000/s"),
    "s3, counted prefixes": store(f"s3, shards: 16, {SMALL}", "20k/s"),
    "gcs": store(f"gcs, {TIME}", "600/s"),
    "azure-blob": store(f"azure-blob, {TENANT}", reads="600/s"),
    "cloudflare-r2": store(f"cloudflare-r2, {SMALL}", "20/s"),
    "cloudflare-kv": store(f"cloudflare-kv, {SMALL}", "20/s"),
    "durable-objects": store(f"durable-objects, {TENANT}", "1000/s"),
    "azure-table-storage": store(f"azure-table-storage, {TENANT}", "2000/s"),
    "keyspaces": store(f"keyspaces, {TENANT}", "1000/s"),
    "firebase-realtime-database": store(f"firebase-realtime-database, shards: 8, {TENANT}", "1000/s"),
    "pinecone": store(f"pinecone, shards: 16, {TENANT}", "100/s"),
    "postgresql": store(f"postgresql, {TENANT}", "1000/s"),
    "mysql": store(f"mysql, {TENANT}", "1000/s"),
    "vitess": store(f"vitess, shards: 16, {SMALL}", "90k/s"),
    "redis": cache("redis, mode: cluster, shards: 9, hottest_key: 90k/s", "900k/s"),
    "valkey": cache(f"valkey, mode: cluster, shards: 16, {SMALL}", "4M/s"),
    "elasticache": cache(f"elasticache, mode: serverless, {TENANT}", "90k/s"),
}


def test_each_technology_with_a_limit_on_the_load_of_a_partition_has_a_case():
    of_a_unit = re.compile(r"key_|partition_(message|read|write)_(rate|through)|rate_per_shard|sequential")
    catalogue = Catalogue()
    limits = [limit for slug in catalogue.slugs() for limit in catalogue.technology(slug).limits]
    limited = {limit.technology for limit in limits if limit.measure in MEASURES and of_a_unit.search(limit.measure)}
    assert limited <= set(WITH_ROOM)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("body", WITH_ROOM.values(), ids=WITH_ROOM)
def test_headroom_calls_a_partition_full_where_check_begins_to_report(body):
    request = request_for(body)
    wall = headroom(load_workspace(request).analyses, request, 10, None).limits[0]

    def overloads(multiple):
        report = run(replace(request, select=CODES, scale_load=f"{multiple:.9f}x"))
        # Where no limit is passed, a key far above its fair share is reported at any load.
        return [risk for risk in report.findings if (risk.exposure or 0) > 1 and "of the load," not in risk.message]

    assert wall.at > 1
    assert not overloads(1)
    assert not overloads(wall.at * 0.997)
    assert wall.code in [finding.code for finding in overloads(wall.at * 1.003)]
    assert wall.used == pytest.approx(1 / wall.at, rel=0.01)


@pytest.mark.parametrize(("surge", "exposures"), [("5x", [1.85]), ("2x", [])])
def test_reads_in_a_surge_count_although_the_key_of_writes_is_assumed(surge, exposures):
    # The hot shard gets 30% + 70% / 10 = 37% of the reads, and takes 1,000/s: 1,850/s at 5x, 740/s at 2x.
    text = f"""
services: {{web: {{calls: [{{to: db, access: read}}, {{to: db, access: write, share: 1%}}]}}}}
datastores:
  db:
    shards: 10
    capacity: {{reads: 10000/s, writes: 10000/s}}
    partition_key: {{name: date, grows: each-period, hottest: 30%}}
flows: {{buy: {{entry: web, peak: 1000/s, surge: {surge}}}}}
"""
    findings = lint(whole(text), select=("LAW080",)).findings
    assert [finding.exposure for finding in findings] == pytest.approx(exposures)
