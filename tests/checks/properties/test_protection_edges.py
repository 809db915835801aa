"""Both sides of the line between a protection that falls short and one that suffices.

`test_protections.py` has one case for each gap. These are its near misses, and its other spellings.
"""

from __future__ import annotations

import pytest

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.plugin import WARNING
from archlint.testing import lint, whole

HEAD = "archlint: 1\nsystem: {name: shop}\nflows: {buy: {entry: web, peak: 100/s, slo: 99.9%}}\n"


def warnings(body, *codes):
    report = lint(HEAD + body)
    assert not report.faults
    assert [finding.message for finding in report.findings if finding.code in MANIFEST_ERRORS] == []
    return [finding.message for finding in report.findings if finding.code in codes and finding.severity >= WARNING]


def assert_says(messages, words):
    """Assert that the only message has the words, or that there is none if they are None."""
    assert [words in message for message in messages] == [True] if words else messages == [], messages


@pytest.mark.parametrize(
    ("store", "access", "words"),
    [
        (
            "postgresql, nodes: 2, settings: {synchronous_standby_names: 'FIRST 1 (a)'}",
            "write",
            "without its only synchronous standby",
        ),
        (
            "postgresql, nodes: 3, settings: {synchronous_standby_names: 'FIRST 1 (a)'}",
            "write",
            "without its only synchronous standby",
        ),
        (
            "postgresql, nodes: 3, settings: {synchronous_standby_names: 'ANY 2 (*)'}",
            "write",
            "has 3 members and needs 3",
        ),
        ("postgresql, nodes: 3, settings: {synchronous_standby_names: 'ANY 1 (a, b)'}", "write", None),
        ("postgresql, nodes: 3, settings: {synchronous_standby_names: '*'}", "write", None),
        ("postgresql, nodes: 2, settings: {synchronous_standby_names: a}", "read", None),
        ("postgresql, nodes: 2, settings: {synchronous_standby_names: a, synchronous_commit: local}", "write", None),
        ("patroni, nodes: 2, settings: {synchronous_standby_names: a, synchronous_mode: true}", "write", None),
        ("patroni, nodes: 2, settings: {synchronous_mode: true, synchronous_mode_strict: true}", "write", "strict"),
        ("patroni, nodes: 3, settings: {synchronous_mode: true, synchronous_mode_strict: true}", "write", None),
        ("redis, mode: sentinel, nodes: 3", "write", None),
        ("redis, mode: sentinel, nodes: 2, replication: {voters: 3}", "write", None),
        ("redis, mode: cluster, nodes: 4, shards: 2", "write", "with only 2 shards there is no majority"),
        ("redis, mode: cluster, nodes: 6, shards: 3", "write", None),
        ("sqlite, nodes: 3", "read", None),
        ("sqlite, nodes: 3, replication: async", "write", "no automatic failover"),
    ],
)
def test_the_other_nodes_of_a_store(store, access, words):
    body = f"""
services: {{web: {{replicas: 2, calls: [{{to: db, access: {access}}}]}}}}
datastores: {{db: {{technology: {store}, failover: {{automatic: true}}}}}}
"""
    assert_says(warnings(body, "LAW120"), words)


# 100 messages a second fill 30,000 places in the 5m of a restart, and 1,440,000 in the 4h of a zone.
@pytest.mark.parametrize(
    ("worker", "length", "overflow", "words"),
    [
        ("replicas: 1", 500, "reject-publish", "After a delay of 5s, each failure takes down the 'buy' flow"),
        ("replicas: 1", 30_000, "reject-publish", None),
        ("replicas: 1", 500, "drop-head", "fills up after 5s and then drops messages"),
        ("replicas: 1", 30_000, "drop-head", None),
        ("replicas: 2, zones: [a]", 30_000, "reject-publish", "'worker' runs entirely in zone 'a'"),
        ("replicas: 2, zones: [a]", 1_440_000, "reject-publish", None),
        ("replicas: 2, zones: [a, b]", 500, "reject-publish", None),
    ],
)
def test_a_queue_before_a_lost_worker(worker, length, overflow, words):
    body = f"""
services:
  web: {{replicas: 2, publishes: [{{to: queue/work}}]}}
  worker: {{{worker}, consumes: [{{from: queue/work}}]}}
brokers:
  queue:
    technology: rabbitmq
    nodes: 3
    topics: {{work: {{replication_factor: 3, max_length: {length}, settings: {{x-overflow: {overflow}}}}}}}
"""
    assert_says(warnings(body, "LAW120", "LAW121"), words)


@pytest.mark.parametrize(
    ("call", "words"),
    [
        ("any_of: [db, spare]", "'spare' has no running instance"),
        ("to: db, fallback: {use: alternate, to: spare}", "'spare' has no running instance"),
        ("to: db, fallback: {use: cached, to: web}", None),
    ],
)
def test_where_a_call_turns(call, words):
    body = f"""
services:
  web: {{replicas: 2, calls: [{{{call}, access: read}}]}}
datastores:
  db: {{technology: postgresql, nodes: 1}}
  spare: {{technology: postgresql, nodes: 0}}
"""
    assert_says(warnings(body, "LAW120"), words)


@pytest.mark.parametrize(("scope", "words"), [("host", "covers only the loss of one host"), ("zone", None)])
def test_the_standby_of_a_balancer(scope, words):
    body = f"""
services:
  web: {{replicas: 2, zones: [a, b], calls: [{{to: stock, through: [edge]}}]}}
  stock: {{replicas: 2, zones: [a, b]}}
networks: {{edge: {{technology: haproxy, nodes: 2, zones: [a, b], failover: {{automatic: true, scope: {scope}}}}}}}
"""
    assert_says(warnings(body, "LAW120", "LAW121"), words)


@pytest.mark.parametrize(("copies", "words"), [(2, "rejects writes unless all its replicas are up"), (3, None)])
def test_a_stream_that_commits_by_majority(copies, words):
    body = f"""
services: {{web: {{replicas: 2, publishes: [{{to: bus/orders}}]}}}}
brokers: {{bus: {{technology: nats, mode: jetstream, nodes: 3, topics: {{orders: {{replication_factor: {copies}}}}}}}}}
"""
    assert_says(warnings(body, "LAW120"), words)


@pytest.mark.parametrize(("key", "words"), [("country", "by 'country'"), ("orderId", None), ("shop + order", None)])
def test_the_name_of_a_key(key, words):
    body = f"""
services: {{web: {{replicas: 2, publishes: [{{to: log/orders, key: {key}}}]}}}}
brokers:
  log: {{technology: kafka, topics: {{orders: {{partitions: 8, partition_key: {{name: order_id, hottest: 1%}}}}}}}}
"""
    assert_says(warnings(body, "LAW080"), words)


# Two consumers with one thread each wait 100ms for a message: 20/s of the 100/s.
@pytest.mark.parametrize(("threads", "call", "words"), [(1, "", "20/s"), (20, "", None), (1, ", async: true", None)])
def test_the_calls_of_a_consumer(threads, call, words):
    body = f"""
services:
  web: {{replicas: 2, publishes: [{{to: log/orders}}]}}
  worker:
    replicas: 2
    capacity: {{concurrency: {threads}}}
    consumes: [{{from: log/orders, per_instance: 200/s}}]
    calls: [{{to: maps, access: read{call}}}]
externals: {{maps: {{latency: {{mean: 100ms}}}}}}
brokers: {{log: {{technology: kafka, topics: {{orders: {{partitions: 2}}}}}}}}
"""
    assert_says(warnings(body, "LAW133"), words)


@pytest.mark.parametrize(("transactional", "expected"), [("true", True), ("false", False)])
def test_a_reduced_answer_drops_a_write_behind_a_service(transactional, expected):
    text = (
        f"flows: {{pay: {{entry: web, slo: 99.9%, transactional: {transactional}}}}}\n"
        "services:\n  web: {replicas: 3, calls: [{to: ledger, access: write, timeout: 1s, fallback: degrade}]}\n"
        "  ledger: {replicas: 1, calls: [{to: db, access: write}]}\ndatastores: {db: {technology: dynamodb}}"
    )
    messages = [finding.message for finding in lint(whole(text), select=("LAW120",)).findings]
    assert any("drops a write" in message for message in messages) == expected


@pytest.mark.parametrize(
    ("publish", "worker", "queue", "words"),
    [
        ("", "replicas: 1", "max_age: 1m", "expire after 1m"),
        ("", "replicas: 1", "settings: {x-message-ttl: 60000}", "expire after 1m"),
        (", via: outbox", "replicas: 1", "max_age: 1m", "expire after 1m"),
        ("", "replicas: 2, zones: [a]", "retention: 1h", "'worker' runs entirely in zone 'a'"),
        ("", "replicas: 1", "max_age: 290s", "expire after 290s"),
        ("", "replicas: 1", "max_age: 5m", None),
        ("", "replicas: 2", "max_age: 1m", None),
        ("", "replicas: 1, tier: best-effort", "max_age: 1m", None),
        ("", "replicas: 1", "max_age: 1m, delivery: at-most-once", None),
        ("", "replicas: 1", "max_age: 1m, dead_letter: mq/dead", None),
    ],
)
def test_messages_that_expire_before_a_lost_worker_is_back(publish, worker, queue, words):
    body = f"""
services:
  web: {{replicas: 2, publishes: [{{to: mq/orders{publish}}}]}}
  worker: {{{worker}, consumes: [mq/orders]}}
brokers: {{mq: {{technology: rabbitmq, nodes: 3, topics: {{dead: {{}}, orders: {{replication_factor: 3, {queue}}}}}}}}}
"""
    assert_says(warnings(body, "LAW120", "LAW121"), words)


@pytest.mark.parametrize(
    ("broker", "words"),
    [
        ("kafka, mode: kraft, nodes: 2", "a majority of 2 needs both"),
        ("kafka@4.0, nodes: 2", "a majority of 2 needs both"),
        ("kafka, mode: kraft, nodes: 2, voters: 3", None),
        ("kafka, mode: kraft, nodes: 3", None),
        ("kafka, mode: zookeeper, nodes: 2", None),
        ("msk, mode: kraft, nodes: 2", None),
    ],
)
def test_the_controllers_of_kafka(broker, words):
    body = f"""
services: {{web: {{replicas: 2, publishes: [log/orders]}}}}
brokers: {{log: {{technology: {broker}, topics: {{orders: {{replication_factor: 2}}}}}}}}
"""
    assert_says(warnings(body, "LAW120"), words)


@pytest.mark.parametrize(("strategy", "words"), [("write-back", "newest writes"), ("write-through", None)])
def test_a_bypassed_cache_that_takes_writes(strategy, words):
    body = f"""
services: {{web: {{replicas: 2, calls: [{{to: front, access: write}}]}}}}
caches: {{front: {{technology: redis, nodes: 1, backed_by: db, strategy: {strategy}, on_error: pass-through}}}}
datastores: {{db: {{technology: dynamodb}}}}
"""
    assert_says(warnings(body, "LAW120"), words)


STANDBY = "postgresql, nodes: 2, failover: {automatic: true}, replication: "


@pytest.mark.parametrize(
    ("store", "later", "words"),
    [
        (STANDBY + "async", "bank", "'keys' replicates asynchronously and loses the newest keys in a failover"),
        (STANDBY + "async", "keys", None),
        (STANDBY + "semi-sync", "bank", None),
        ("postgresql, nodes: 2, replication: async, failover: none", "bank", None),
        ("sqlite, nodes: 3", "bank", "doesn't keep all keys in one place"),
        ("sqlite, nodes: 1", "bank", None),
        ("cassandra, replication: {factor: 3}, settings: {consistency: ONE}", "bank", "doesn't have the key"),
        ("cassandra, replication: {factor: 3}, settings: {consistency: QUORUM}", "bank", None),
        ("redis, nodes: 1, settings: {appendonly: 'no'}", "bank", "loses its in-memory keys"),
        ("redis, nodes: 1, settings: {appendonly: 'yes', maxmemory-policy: allkeys-lru}", "bank", "may evict"),
        ("redis, nodes: 1, settings: {appendonly: 'yes', maxmemory-policy: noeviction}", "bank", None),
    ],
)
def test_the_store_of_a_guard(store, later, words):
    text = f"""
flows: {{pay: {{entry: web, retries: 2}}}}
services:
  web:
    calls:
      - {{to: keys, access: write, retries: none, idempotency: {{key: request_id, ttl: 1d}}}}
      - {{to: {later}, access: write, retries: none, duplicates: harmful}}
externals: {{bank: {{}}}}
datastores: {{keys: {{technology: {store}}}}}
"""
    assert_says([finding.message for finding in lint(whole(text), select=("PRM070",)).findings], words)


def findings_on(body, *codes):
    """Return the severity and the exposure of each finding of these checks."""
    report = lint(whole(body), select=codes)
    assert not report.faults
    return [(finding.severity.name.lower(), pytest.approx(finding.exposure, rel=0.01)) for finding in report.findings]


# One key of DynamoDB takes 1,000 of the 3,000 writes a second.
@pytest.mark.parametrize(
    ("key", "expected"),
    [
        ("name: day, hottest: 1%", [("warning", 3)]),
        ("name: orderDate, hottest: 1%, cardinality: 365", [("warning", 3)]),
        ("name: day, hottest: 40%", [("error", 3)]),  # the stated share alone is too much
        ("name: day, hottest: 1%, split: 10", []),
        ("name: order + day, hottest: 1%", []),
        ("name: tenant_day, hottest: 1%", []),
        ("name: car_model_hour, hottest: 1%", []),
    ],
)
def test_a_small_share_of_a_key_that_grows(key, expected):
    body = f"""
services: {{web: {{load: 3000/s, calls: [{{to: db, access: write, payload: 500B}}]}}}}
datastores: {{db: {{technology: dynamodb, partition_key: {{grows: each-period, {key}}}}}}}
"""
    assert findings_on(body, "LIM170") == expected


# 40% of 5,000 messages a second are 2,000 writes, and one key of DynamoDB takes 1,000.
@pytest.mark.parametrize(
    ("key", "other_writes", "expected"),
    [
        ("partition_key: tenantId", 0, [("warning", 2)]),
        ("partition_key: {name: tenant, hottest: 1%}", 5000, [("warning", 2)]),
        ("partition_key: {name: tenant, hottest: 30%}", 0, [("error", 2)]),
        ("partition_key: {name: order, hottest: 1%}, indexes: {keys: [tenant]}", 0, [("warning", 2)]),
        ("partition_key: {name: tenant, split: 4}", 0, []),
        ("partition_key: tenant + order", 0, []),
    ],
)
def test_a_store_that_is_written_by_the_key_of_a_topic(key, other_writes, expected):
    write = "calls: [{to: db, access: write, payload: 500B}]"
    other = f"admin: {{load: {other_writes}/s, {write}}}" if other_writes else ""
    body = f"""
services:
  web: {{publishes: [{{to: log/events, rate: 5000/s}}]}}
  sink: {{consumes: [log/events], {write}}}
  {other}
brokers: {{log: {{topics: {{events: {{partition_key: {{name: tenant_id, hottest: 40%}}}}}}}}}}
datastores: {{db: {{technology: dynamodb, {key}}}}}
"""
    assert findings_on(body, "LIM170") == expected


# 5% of 100kB/s are 18MB an hour, 432MB a day and 158GB a year. Cassandra recommends 100MB.
@pytest.mark.parametrize(
    ("name", "fields", "expected"),
    [
        ("tenant", "", [("warning", 1577)]),
        ("tenant + day", "", [("warning", 4.32)]),
        ("tenant + due_day", "", [("warning", 1577)]),  # it may not be the day of the write
        ("tenant + day, grows: each-period", "", [("warning", 4.32)]),
        ("tenant + day, grows: each-period", "size: 1GB, growth: 20GB/day", [("warning", 10)]),
        ("tenant", "settings: {default_time_to_live: 86400}", [("warning", 4.32)]),
        ("tenant", "settings: {default_time_to_live: 3600}", []),
        ("tenant + hour, grows: each-period", "", []),
        ("tenant", "growth: 1GB/year", []),
        ("tenant", "size: 1GB", [("warning", 1577)]),
        ("tenant", "size: 1GB, growth: 1GB/year", []),
    ],
)
def test_the_size_to_which_writes_grow_a_partition(name, fields, expected):
    body = f"""
services: {{web: {{load: {{peak: 300/s, mean: 100/s}}, calls: [{{to: db, access: write, payload: 1kB}}]}}}}
datastores: {{db: {{technology: cassandra, partition_key: {{name: {name}, hottest: 5%}}, {fields}}}}}
"""
    assert findings_on(body, "LIM160") == expected


# 2MB/s are 2.42TB in 14 days. All twelve disks have room for three copies of that.
@pytest.mark.parametrize(
    ("topic", "expected"),
    [
        ("partitions: 48, partition_key: {hottest: 60%}", [("warning", 1.45)]),
        ("partitions: 2", [("error", 1.21)]),
        ("partitions: 48, partition_key: {hottest: 30%}", []),
        ("partitions: 48, partition_key: {hottest: 60%}, max_size: 400GB", []),
    ],
)
def test_a_partition_that_is_larger_than_a_disk(topic, expected):
    body = f"""
services: {{web: {{publishes: [{{to: log/events, rate: 1000/s, mean: 1000/s, size: 2kB}}]}}}}
brokers:
  log:
    technology: kafka
    nodes: 12
    disk: 1TB
    topics: {{events: {{replication_factor: 3, retention: 14d, {topic}}}}}
"""
    assert findings_on(body, "LIM107") == expected


# 40% of 5,000 messages a second are 2,000. A consumer handles 600, and one key of DynamoDB 1,000.
# That consumer also gets 3,000 / 24 messages with other keys.
@pytest.mark.parametrize(("key", "expected"), [("tenant", [("warning", 3.54), ("warning", 2)]), ("order", [])])
def test_the_skew_of_a_topic_behind_another_topic(key, expected):
    body = f"""
services:
  web: {{publishes: [{{to: log/raw, rate: 5000/s}}]}}
  enrich: {{consumes: [{{from: log/raw, per_instance: 9000/s}}], publishes: [log/rich]}}
  sink: {{consumes: [{{from: log/rich, per_instance: 600/s}}], calls: [{{to: db, access: write, payload: 500B}}]}}
brokers:
  log:
    topics:
      raw: {{partitions: 12, partition_key: {{name: tenant, hottest: 40%}}}}
      rich: {{partitions: 24, partition_key: {{name: {key}, hottest: 1%}}}}
datastores: {{db: {{technology: dynamodb, partition_key: {{name: {key}, hottest: 1%}}}}}}
"""
    assert findings_on(body, "LAW080", "LIM170") == expected


# With an exponent of 3, the first value has 1 / 1.202 of 3,000 writes, however many there are.
@pytest.mark.parametrize(("zipf", "expected"), [(3, [("error", 2.5)]), (1, [])])
def test_a_distribution_without_a_number_of_values(zipf, expected):
    body = f"""
services: {{web: {{load: 3000/s, calls: [{{to: db, access: write, payload: 500B}}]}}}}
datastores: {{db: {{technology: dynamodb, partition_key: {{name: tenant, zipf: {zipf}}}}}}}
"""
    assert findings_on(body, "LIM170") == expected


@pytest.mark.parametrize(
    ("queue", "words"), [("sqs", "can redeliver a message regardless of `max_deliveries`"), ("sqs-fifo", None)]
)
def test_one_delivery_of_a_queue(queue, words):
    body = f"""
services:
  web: {{publishes: [queue/pay]}}
  worker: {{consumes: [{{from: queue/pay, max_deliveries: 1}}], calls: [{{to: bank, access: write, retries: none}}]}}
brokers: {{queue: {{technology: {queue}, topics: {{pay: {{}}}}}}}}
externals: {{bank: {{duplicates: harmful}}}}
"""
    assert_says(warnings(body, "PRM072"), words)


@pytest.mark.parametrize(("retries", "words"), [(1, "neither can see the other's writes"), ("none", None)])
def test_a_resent_request_and_two_providers(retries, words):
    text = f"""
flows: {{pay: {{entry: web, retries: {retries}}}}}
services:
  web: {{calls: [{{any_of: [first, second], access: write, retries: {{on: [connect]}}, idempotency: {{key: id}}}}]}}
externals: {{first: {{}}, second: {{}}}}
"""
    assert_says([finding.message for finding in lint(whole(text), select=("PRM070",)).findings], words)


@pytest.mark.parametrize(
    ("proxy", "writes", "words"),
    [
        ("nginx", "true", "can't limit its retries to refused connections"),
        ("nginx", "false", None),
        ("envoy", "true", None),
    ],
)
def test_a_proxy_that_retries_connections(proxy, writes, words):
    text = f"""
flows: {{pay: {{entry: web, through: [edge]}}}}
networks: {{edge: {{kind: gateway, technology: {proxy}, retries: {{attempts: 2, on: [connect], writes: {writes}}}}}}}
services: {{web: {{replicas: 2, calls: [{{to: db, access: write, idempotency: none}}]}}}}
datastores: {{db: {{}}}}
"""
    assert_says([finding.message for finding in lint(whole(text), select=("LAW160",)).findings], words)


@pytest.mark.parametrize(
    ("lag", "words"), [("peak_lag: 3d", "for 3d"), ("max_lag: 2d", "for 2d"), ("max_lag: 1h", None)]
)
def test_a_key_and_the_queue_of_a_fallback(lag, words):
    write = "to: bank, access: write, timeout: 2s, retries: none, idempotency: {key: order_id, ttl: 1d}"
    body = f"""
services:
  web: {{calls: [{{{write}, fallback: {{use: queue, to: queue/later}}}}]}}
  worker: {{consumes: [{{from: queue/later, max_deliveries: 2, lease: 1m, {lag}}}], calls: [{{{write}}}]}}
brokers: {{queue: {{topics: {{later: {{}}}}}}}}
externals: {{bank: {{}}}}
"""
    assert_says(warnings(body, "PRM071"), words)


# 100 writes of 10kB a second fill three partitions of 10MB in 30s, and of 100MB in the 5m of a restart.
@pytest.mark.parametrize(("size", "words"), [("10MB", "covers only 30s"), ("100MB", None)])
def test_a_log_as_the_queue_of_a_fallback(size, words):
    body = f"""
services: {{web: {{replicas: 2, calls: [{{to: db, access: write, fallback: {{use: queue, to: log/later}}}}]}}}}
datastores: {{db: {{nodes: 1}}}}
brokers: {{log: {{technology: kafka, topics: {{later: {{partitions: 3, max_size: {size}, message_size: 10kB}}}}}}}}
"""
    assert_says(warnings(body, "LAW120"), words)


@pytest.mark.parametrize(
    ("promise", "fallback", "words"),
    [
        ("99.9%", "degrade", "99.9% full responses"),
        ("99.9%", "{use: default, answer: full}", None),
        ("90%", "degrade", None),
    ],
)
def test_a_promise_of_full_answers(promise, fallback, words):
    text = f"""
flows: {{buy: {{entry: web, slo: {{availability: 99.99%, full_answers: {promise}}}}}}}
services: {{web: {{replicas: 2, calls: [{{to: prices, access: read, fallback: {fallback}}}]}}, prices: {{replicas: 1}}}}
"""
    findings = lint(whole(text), select=("LAW120",)).findings
    assert_says([finding.message for finding in findings if finding.severity >= WARNING], words)


def test_a_cached_answer_of_no_age_covers_nothing():
    body = """
services: {web: {replicas: 2, calls: [{to: db, access: read, fallback: {use: cached, max_age: 0s}}]}}
datastores: {db: {nodes: 1}}
"""
    assert_says(warnings(body, "LAW120"), "covers only 0s")


# Two consumers with one thread each wait for a service that waits 100ms: 20/s of the 100/s.
@pytest.mark.parametrize(("middle", "words"), [("", "20/s"), ("latency: {mean: 10ms}, ", None)])
def test_the_calls_behind_the_calls_of_a_consumer(middle, words):
    body = f"""
services:
  web: {{replicas: 2, publishes: [{{to: log/orders}}]}}
  worker:
    replicas: 2
    capacity: {{concurrency: 1}}
    consumes: [{{from: log/orders, per_instance: 100/s}}]
    calls: [{{to: routes, access: read}}]
  routes: {{{middle}calls: [{{to: maps, access: read}}]}}
externals: {{maps: {{latency: {{mean: 100ms}}}}}}
brokers: {{log: {{technology: kafka, topics: {{orders: {{partitions: 2}}}}}}}}
"""
    assert_says(warnings(body, "LAW133"), words)


@pytest.mark.parametrize(("orders", "words"), [("orders", "loses its in-memory keys"), ("keys", None)])
def test_a_guard_before_an_outbox(orders, words):
    text = f"""
flows: {{pay: {{entry: web, retries: 2}}}}
services:
  web:
    calls:
      - {{to: keys, access: write, retries: none, idempotency: {{key: request_id}}}}
      - {{to: {orders}, access: write, retries: none, idempotency: natural}}
    publishes: [{{to: bus/paid, via: outbox}}]
  worker: {{consumes: [bus/paid], calls: [{{to: bank, access: write, retries: none}}]}}
brokers: {{bus: {{topics: {{paid: {{}}}}}}}}
externals: {{bank: {{duplicates: harmful}}}}
datastores: {{keys: {{durability: memory}}, orders: {{}}}}
"""
    assert_says([finding.message for finding in lint(whole(text), select=("PRM070",)).findings], words)


def serious(text, *codes):
    report = lint(whole(text), select=(*codes, *MANIFEST_ERRORS))
    assert not report.faults
    return [finding for finding in report.findings if finding.severity >= WARNING]


@pytest.mark.parametrize(
    ("store", "lock", "words"),
    [
        ("technology: redis", "ttl: 1h", None),
        ("technology: memcached", "ttl: 1h", "may evict"),
        ("technology: redis, settings: {maxmemory-policy: volatile-lru}", "ttl: 1h", "may evict"),
        ("technology: redis, settings: {maxmemory-policy: volatile-lru}", "ttl: none", None),
        ("technology: redis, settings: {maxmemory-policy: noeviction}", "ttl: 1h", None),
        ("technology: redis, settings: {maxmemory-policy: allkeys-lru}", "ttl: 1h, fencing: true", None),
        ("technology: redis, settings: {appendonly: 'no'}", "ttl: 1h", "loses its in-memory keys"),
        (
            "nodes: 2, replication: async, failover: {automatic: true}",
            "ttl: 1h",
            "'keys' replicates asynchronously and loses the newest keys in a failover",
        ),
        ("nodes: 2, replication: sync, failover: {automatic: true}", "ttl: 1h", None),
        ("technology: etcd, nodes: 3", "ttl: 1h", None),
    ],
)
def test_the_store_of_a_lock(store, lock, words):
    text = f"""
jobs: {{payouts: {{every: 1d, replicas: 2, calls: [{{to: bank, access: write, idempotency: none}}]}}}}
locks: {{run: {{scope: global, store: keys, holders: [payouts], {lock}}}}}
externals: {{bank: {{duplicates: harmful}}}}
datastores: {{keys: {{{store}}}}}
"""
    findings = serious(text, "PRM070")
    assert_says([finding.message for finding in findings], words)
    assert all(finding.severity == WARNING for finding in findings)


@pytest.mark.parametrize(
    ("topic", "consume", "publish", "key", "words"),
    [
        ("", "", "", "message_id", "when 'relay' republishes it"),
        ("delivery: at-least-once", "", ", idempotent: true", "offset", "when 'relay' republishes it"),
        ("", "", "", "order_id", None),
        ("", "", ", via: transaction", "message_id", None),
        ("", "", ", via: outbox", "message_id", None),
        ("", "", ", in: [buy]", "message_id", None),
        ("", ", commit: before-work", "", "message_id", None),
        ("delivery: at-most-once", "", "", "message_id", None),
    ],
)
def test_the_id_of_a_message_that_a_consumer_publishes(topic, consume, publish, key, words):
    text = f"""
flows: {{buy: {{entry: relay}}}}
services:
  relay:
    consumes: [{{from: bus/orders, dedupe: {{by: order_id}}{consume}}}]
    publishes: [{{to: bus/paid{publish}}}]
  worker: {{consumes: [{{from: bus/paid, dedupe: {{by: {key}}}}}], calls: [{{to: db, access: write}}]}}
brokers: {{bus: {{technology: kafka, topics: {{orders: {{{topic}}}, paid: {{}}}}}}}}
datastores: {{db: {{}}}}
"""
    assert_says([finding.message for finding in serious(text, "PRM072")], words)


@pytest.mark.parametrize(("dedupe", "words"), [("{by: order_id}", None), ("{by: message_id}", "a new 'message_id'")])
def test_the_id_of_such_a_message_as_a_key(dedupe, words):
    text = f"""
services:
  relay: {{consumes: [{{from: bus/orders, dedupe: {{by: order_id}}}}], publishes: [bus/paid]}}
  worker:
    consumes: [{{from: bus/paid, dedupe: {dedupe}}}]
    calls: [{{to: bank, access: write, idempotency: {{key: message_id}}}}]
brokers: {{bus: {{technology: kafka, topics: {{orders: {{}}, paid: {{}}}}}}}}
externals: {{bank: {{}}}}
"""
    assert_says([finding.message for finding in serious(text, "PRM070", "PRM072")], words)


@pytest.mark.parametrize(
    ("delivery", "consume", "call", "words"),
    [
        ("at-least-once", "", "any_of: [bank, other]", "'bus/orders' redelivers a message"),
        ("at-least-once", ", dedupe: {by: order_id}", "any_of: [bank, other]", "'bus/orders' redelivers a message"),
        ("at-least-once", "", "any_of: [bank, other], retries: 2", "retries writes"),
        ("at-least-once", "", "any_of: [bank, other], duplicates: harmless", None),
        ("at-least-once", "", "to: bank", None),
        ("at-least-once", ", max_deliveries: 1", "any_of: [bank, other]", None),
        ("at-most-once", "", "any_of: [bank, other]", None),
    ],
)
def test_a_redelivered_message_that_may_reach_another_provider(delivery, consume, call, words):
    text = f"""
services:
  worker:
    consumes: [{{from: bus/orders{consume}}}]
    calls: [{{{call}, access: write, idempotency: {{key: order_id}}}}]
brokers: {{bus: {{topics: {{orders: {{delivery: {delivery}}}}}}}}}
externals: {{bank: {{}}, other: {{}}}}
"""
    assert_says([finding.message for finding in serious(text, "PRM070", "PRM072")], words)


@pytest.mark.parametrize(
    ("promise", "fallback", "prices", "words"),
    [
        (", full_answers: 99.9%", "degrade", "replicas: 2, zones: [a]", "99.9% full responses"),
        (", full_answers: 99.9%", "degrade", "replicas: 1, zones: [a]", "99.9% full responses"),
        (", full_answers: 99.9%", "degrade", "replicas: 2, zones: [a, b]", None),
        (", full_answers: 99.9%", "{use: default, answer: full}", "replicas: 2, zones: [a]", None),
        ("", "degrade", "replicas: 2, zones: [a]", None),
    ],
)
def test_a_promise_of_full_answers_and_the_loss_of_a_zone(promise, fallback, prices, words):
    text = f"""
flows: {{buy: {{entry: web, slo: {{availability: 99.9%{promise}}}}}}}
services:
  web: {{replicas: 2, zones: [a, b], calls: [{{to: prices, access: read, fallback: {fallback}}}]}}
  prices: {{{prices}}}
"""
    assert_says([finding.message for finding in serious(text, "LAW120", "LAW121")], words)


@pytest.mark.parametrize(
    ("gateway", "fields"), [("", "(`zones: [a, b, c]`)"), (", nodes: 2", "(`nodes: 3`, `zones: [a, b, c]`)")]
)
def test_a_nat_gateway_goes_into_the_zones_of_its_users(gateway, fields):
    text = f"""
flows: {{buy: {{entry: web, slo: 99.9%}}}}
services: {{web: {{replicas: 3, zones: [a, b, c], calls: [{{to: bank, through: [egress]}}]}}}}
networks: {{egress: {{kind: nat, zones: [a]{gateway}}}}}
externals: {{bank: {{}}}}
"""
    assert_says([finding.remedy for finding in serious(text, "LAW121")], fields)


@pytest.mark.parametrize(("policy", "words"), [("allkeys-lru", "the 'run' lock can be lost"), ("noeviction", None)])
def test_a_lock_keeps_runs_apart_only_if_its_store_keeps_it(policy, words):
    body = f"""
services: {{web: {{}}}}
jobs: {{payouts: {{every: 15m, duration_max: 35m, overlap: true, calls: [{{to: bank, access: write}}]}}}}
locks: {{run: {{scope: global, store: keys, holders: [payouts], ttl: 1h}}}}
caches: {{keys: {{technology: redis, settings: {{maxmemory-policy: {policy}}}}}}}
externals: {{bank: {{}}}}
"""
    assert_says(warnings(body, "PRM074"), words)
