"""Each of these fields changes what a check says: none is only accepted."""

from textwrap import dedent

import pytest

from archlint import testing
from archlint.manifest.units import UnitError, parse_throughput


def passes(code, text):
    testing.passes(code, dedent(text))


def reports(code, text):
    return testing.reports(code, dedent(text))


@pytest.mark.parametrize(
    ("text", "bytes_a_second"),
    [("10Gbit/s", 1.25e9), ("100 Mbps", 12.5e6), ("64kbit/s", 8000), ("8bps", 1), ("1..2Gbps", 0.25e9)],
)
def test_bits_are_read_as_bytes(text, bytes_a_second):
    assert parse_throughput(text) == pytest.approx(bytes_a_second)


def test_a_small_b_alone_may_mean_either():
    with pytest.raises(UnitError, match="10Gbit/s for bits, or GB/s for bytes"):
        parse_throughput("10Gb/s")


def test_a_services_own_limit_ends_the_wait_for_a_call():
    text = "services: {{web: {{timeout: {}, calls: [{{to: stock, timeout: none}}]}}, stock: {{}}}}"
    passes("PRM092", text.format("15s"))
    assert reports("PRM092", text.format("none"))


def test_a_services_own_limit_ends_work_that_nobody_waits_for():
    text = """
        services:
          web: {{calls: [{{to: api, timeout: 2s}}]}}
          api: {{timeout: {}, calls: [{{to: db, timeout: 9s}}, {{to: stock, timeout: 9s}}]}}
          stock: {{}}
        datastores: {{db: {{}}}}
    """
    passes("LAW064", text.format("2s"))
    assert "can wait up to 5s" in reports("LAW064", text.format("5s"))[0].message


def test_a_services_own_limit_cuts_off_its_slow_requests():
    text = "services: {{web: {{timeout: {}, latency: {{p99: 4s}}}}}}"
    assert "'web' times out after 3s" in reports("LIM180", text.format("3s"))[0].message
    passes("LIM180", text.format("5s"))


def test_no_connection_is_idle_for_longer_than_it_lives():
    text = """
        services:
          web: {{calls: [{{to: api, connections: {{idle_timeout: 10m, lifetime: {}}}}}]}}
          api: {{idle_timeout: 1m}}
    """
    passes("LAW026", text.format("50s"))
    assert "keeps them open for 5m" in reports("LAW026", text.format("5m"))[0].message
    assert "keeps them open for 10m" in reports("LAW026", text.format("none"))[0].message


def test_reads_stay_on_the_primary_for_as_long_as_replicas_lag():
    text = """
        services:
          web: {{calls: [{{to: db, access: write}}, {{to: db, reads_from: replicas, primary_after_write: {}}}]}}
        datastores: {{db: {{nodes: 3, replication: {{mode: async, lag_p99: 3s}}}}}}
        flows: {{save: {{entry: web, requires: [ReadYourWrites]}}}}
    """
    passes("CAP010", text.format("3s"))
    assert "from the primary of 'db' for 2s after a write" in reports("CAP010", text.format("2s"))[0].message


BROADCAST = """
    services:
      web: {{publishes: [{{to: events/purges, rate: 100/s}}]}}
      edge:
        replicas: 10
        capacity: {{per_replica: {rate}}}
        consumes: [{{from: events/purges, broadcast: {broadcast}}}]
        calls: [{{to: geo, access: read}}]
    externals: {{geo: {{rate_limit: 500/s}}}}
    brokers: {{events: {{technology: kafka, topics: {{purges: {{partitions: {partitions}}}}}}}}}
"""


def test_no_instance_of_a_broadcast_is_idle():
    passes("LIM105", BROADCAST.format(rate="200/s", broadcast="true", partitions=1))
    assert "broadcast" in reports("LIM105", BROADCAST.format(rate="200/s", broadcast="false", partitions=1))[0].remedy


def test_each_instance_of_a_broadcast_must_keep_up_alone():
    assert reports("LAW133", BROADCAST.format(rate="50/s", broadcast="true", partitions=10))
    passes("LAW133", BROADCAST.format(rate="50/s", broadcast="false", partitions=10))


def test_each_instance_of_a_broadcast_makes_the_calls():
    assert (
        "1k requests/s" in reports("LIM009", BROADCAST.format(rate="200/s", broadcast="true", partitions=10))[0].message
    )
    passes("LIM009", BROADCAST.format(rate="200/s", broadcast="false", partitions=10))


DELIVERIES = """
    services:
      mailer:
        consumes:
          - {{from: events/orders, dead_letter: events/failed, redrive: false, max_deliveries: 5, max_lag: 10m,
             retry_delay: {}, dedupe: {{by: id, ttl: 15m}}}}
    brokers: {{events: {{topics: {{orders: {{ordering: per-key}}, failed: {{}}}}}}}}
"""


@pytest.mark.parametrize("code", ["OPS081", "PRM071"])
def test_delays_add_to_the_time_of_all_deliveries(code):
    assert "20m" in reports(code, DELIVERIES.format("5m"))[0].message
    passes(code, DELIVERIES.format("1m"))


POOLS = """
    services:
      web: {{replicas: 7, processes: 2, capacity: {{concurrency: 4}}, calls: [{{to: db, {}}}]}}
    datastores: {{db: {{connections: {{max: 50}}}}}}
"""


def test_a_pool_on_demand_holds_no_more_than_the_threads_of_its_process():
    passes("LAW022", POOLS.format("pool: {size: 10, opens: on-demand}"))
    assert "140" in reports("LAW022", POOLS.format("pool: {size: 10, opens: at-once}"))[0].message
    assert "56" in reports("LAW022", POOLS.format("parallel: 2, pool: {size: 10, opens: on-demand}"))[0].message
    assert "140" in reports("LAW022", POOLS.format("async: true, pool: {size: 10, opens: on-demand}"))[0].message


def test_a_surge_may_be_above_100_percent():
    text = """
        services: {web: {replicas: 4, deploy: {max_surge: 200%}, calls: [{to: db, pool: {size: 10}}]}}
        datastores: {db: {connections: {max: 100}}}
    """
    assert "120" in reports("LAW022", text)[0].message


def test_a_target_above_100_percent_is_a_share_of_the_request():
    text = """
        services:
          web:
            replicas: {{min: 1, max: 50}}
            load: {{peak: 1000/s}}
            capacity: {{per_replica: 100/s, concurrency: 50, service_time: 100ms}}
            slo: {{latency_p99: 200ms}}
            autoscaling: {{metric: cpu, target: 150%}}
            scheduling: {{requests: {{cpu: 1}}, limits: {{cpu: {}}}}}
    """
    passes("LAW130", text.format(3))
    assert reports("LAW130", text.format(1.6))


def test_a_short_lifetime_stays_below_the_idle_limit_of_a_technology():
    text = """
        networks: {{edge: {{technology: nlb}}}}
        services:
          web: {{calls: [{{to: api, through: [edge], connections: {{idle_timeout: 10m, lifetime: {}}}}}]}}
          api: {{}}
    """
    assert reports("LIM002", text.format("8m"))
    findings = testing.lint(testing.whole(dedent(text.format("4m")))).findings
    assert not [finding for finding in findings if "idle" in finding.message]


THROUGH_NGINX = """
    networks: {{edge: {{technology: nginx, timeout: 1s, settings: {{proxy_next_upstream: {}}}}}}}
    services:
      front: {{calls: [{{to: web, timeout: 2s}}]}}
      web: {{calls: [{{to: stock, through: [edge], access: {}, timeout: 10s}}]}}
      stock: {{replicas: 3}}
"""


def test_a_caller_waits_for_all_tries_of_a_balancer():
    assert "can wait up to 3s" in reports("LAW064", THROUGH_NGINX.format("timeout", "read"))[0].message
    passes("LAW064", THROUGH_NGINX.format("error", "read"))
    passes("LAW064", THROUGH_NGINX.format("timeout", "write"))
