"""One more true fact hides no finding, and a default proves no promise."""

import pytest

from archlint.testing import lint, whole


def verdicts(code, text):
    return [finding.severity.label for finding in lint(whole(text), select=(code,)).findings]


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ("nodes: 6, replication: async", ["warning"]),  # 120k/s / 6 is below 90k/s
        ("nodes: 6, replication: async, mode: cluster", ["warning"]),
        ("nodes: 6, replication: async, mode: sentinel", []),
        ("nodes: 6, replication: async, shards: 1", []),
        ("nodes: 2, replication: async", []),
    ],
)
def test_a_cache_that_replicates_may_still_have_shards(fields, expected):
    text = f"caches: {{hot: {{technology: redis, hottest_key: 90k/s, capacity: {{reads: 120k/s}}, {fields}}}}}"
    assert verdicts("LAW083", text) == expected


@pytest.mark.parametrize(
    ("call", "store", "expected"),
    [
        (", idempotency: compare-and-set", "", ["warning"]),  # 100/s x 2kB x 20% are 1.26TB in a year
        ("", ", records: 200k", ["warning"]),
        ("", ", records: 200k, growth: 1MB/month", []),
    ],
)
def test_a_write_may_add_a_row(call, store, expected):
    text = f"""
services: {{api: {{load: {{peak: 100/s}}, calls: [{{to: log, access: write, payload: 2kB{call}}}]}}}}
datastores: {{log: {{technology: cassandra, partition_key: {{name: tenant, hottest: 20%}}{store}}}}}
"""
    assert verdicts("LIM160", text) == expected


@pytest.mark.parametrize(("largest", "expected"), [("6GB", ["warning"]), ("60MB", [])])
def test_the_largest_value_of_an_index_is_a_partition_too(largest, expected):
    text = f"datastores: {{log: {{technology: scylladb, indexes: {{keys: [{{name: wallet, largest: {largest}}}]}}}}}}"
    assert verdicts("LIM160", text) == expected


STORE = "datastores: {{db: {{technology: postgresql, nodes: 2, replication: sync, failover: none, {0}}}}}"


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ("rto: {instance: 15m}", ["warning"]),
        ("rto: {instance: 15m}, own: {repair: 10m}", []),
        ("rto: {instance: 15m}, own: {repair: 20m}", ["warning"]),
    ],
)
def test_no_failover_meets_an_rto_only_by_a_stated_repair(fields, expected):
    assert verdicts("OPS060", STORE.format(fields)) == expected


def test_a_long_rto_without_a_failover_is_a_question():
    report = lint(whole(STORE.format("rto: {instance: 4h}")), select=("OPS060",))
    assert not report.findings
    assert "datastores.db.own.repair" in [question.path for question in report.questions]


@pytest.mark.parametrize(("broker", "expected"), [("", ["warning"]), (", own: {repair: 5m}", [])])
def test_a_buffer_outlasts_a_broker_without_failover_only_by_a_stated_repair(broker, expected):
    text = f"""
services: {{web: {{publishes: [{{to: bus/orders, on_failure: buffer, buffer: {{time: 10m}}}}]}}}}
brokers: {{bus: {{failover: none, topics: {{orders: {{}}}}{broker}}}}}
"""
    assert verdicts("OPS043", text) == expected


@pytest.mark.parametrize(
    ("stores", "expected"),
    [
        ("db: {connections: 100, nodes: 2}", ["error"]),  # 30 x 20 = 600
        ("db: {connections: 100, nodes: 1}", ["error"]),
        ("db: {connections: 100}", ["warning"]),
        ("db: {connections: 100, nodes: 7}", []),
        ("db: {connections: 100}, copy: {replica_of: db, connections: 100, nodes: 3}", ["error"]),
        ("db: {connections: 100}, copy: {replica_of: db, connections: 200, nodes: 3}", []),
    ],
)
def test_the_connections_that_leave_a_primary_arrive_at_its_replicas(stores, expected):
    text = f"""
services: {{api: {{replicas: 30, calls: [{{to: db, access: read, pool: 20, reads_from: replicas}}]}}}}
datastores: {{{stores}}}
"""
    assert verdicts("LAW022", text) == expected


@pytest.mark.parametrize(("other_calls", "full"), [("[]", "copy"), ("[copy]", "db")])
def test_a_copy_gets_the_reads_of_a_store_with_a_standby_unless_it_has_another_use(other_calls, full):
    text = f"""
services:
  api: {{load: {{peak: 900/s}}, calls: [{{to: db, access: read, reads_from: replicas}}]}}
  reports: {{calls: {other_calls}}}
datastores:
  db: {{nodes: 2, capacity: {{reads: 500/s}}}}
  copy: {{replica_of: db, capacity: {{reads: 500/s}}}}
"""
    assert [finding.component for finding in lint(whole(text), select=("LAW130",)).findings] == [full]


@pytest.mark.parametrize(
    ("flow", "broker", "topic", "expected"),
    [
        (", slo: 99.9%", "", "", ["warning"]),
        ("", "", "", ["info"]),
        (", slo: 99.9%", "", "settings: {x-queue-type: quorum}", []),
        (", slo: 99.9%", "", "replication_factor: 3", []),
        (", slo: 99.9%", ", settings: {default_queue_type: quorum}", "", []),
        (", slo: 99.9%", ", replication: quorum", "", []),
    ],
)
def test_a_queue_of_rabbitmq_has_one_copy_unless_more_are_stated(flow, broker, topic, expected):
    text = f"""
flows: {{buy: {{entry: web{flow}}}}}
services: {{web: {{replicas: 2, publishes: [bus/orders]}}}}
brokers: {{bus: {{technology: rabbitmq, nodes: 3, topics: {{orders: {{{topic}}}}}{broker}}}}}
"""
    findings = lint(whole(text), select=("LAW120",)).findings
    assert [finding.severity.label for finding in findings] == expected
    assert all("default queue type" in finding.assumes for finding in findings)


@pytest.mark.parametrize(("regions", "expected"), [("[east, west]", []), ("east", ["warning"])])
def test_zones_may_have_the_same_names_in_two_regions(regions, expected):
    text = f"""
topology: {{regions: {{east: {{zones: [1, 2]}}, west: {{zones: [1, 2]}}}}}}
flows: {{browse: {{entry: api, slo: 99.999%}}}}
services: {{api: {{replicas: 4, zones: [1, 2], domains: {{region: {regions}}}}}}}
"""
    assert verdicts("LAW122", text) == expected
