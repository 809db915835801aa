"""A risk is found in each shape that a manifest can give it. Each case has a near miss that differs in one fact."""

from __future__ import annotations

import pytest

from archlint.testing import lint, whole

KEYED = "access: write, timeout: 1s, idempotency: {key: id, ttl: 2d}"
BUY = "flows: {buy: {entry: web, peak: 2000/s, slo: 99.9%}}"

CASES = {
    "a job publishes again": (
        "warning PRM072",
        """jobs: {pay: {every: 1d, restart: FACT, publishes: [q/pay]}}
services: {worker: {consumes: [q/pay], calls: [{to: bank, access: write, retries: none}]}}
brokers: {q: {topics: {pay: {delivery: at-most-once}}}}
externals: {bank: {}}""",
        "on-failure",
        "none",
    ),
    "a backoff limit that is not known": (
        "warning PRM070",
        """jobs: {pay: {technology: kubernetes, settings: {backoffLimit: FACT}, calls: [{to: bank, access: write}]}}
externals: {bank: {}}""",
        "2",
        "unknown",
    ),
    "two gateways to two vendors": (
        "warning PRM070",
        f"""services:
  web: {{calls: [{{to: first, {KEYED}, fallback: {{use: alternate, to: second}}}}]}}
  first: {{calls: [{{to: bank, {KEYED}}}]}}
  second: {{calls: [{{to: FACT, {KEYED}}}]}}
externals: {{bank: {{}}, other: {{}}}}""",
        "other",
        "bank",
    ),
    "retries two hops up": (  # 19 waits of 1h
        "warning PRM071",
        f"""services:
  slow: {{calls: [{{to: mid, {KEYED}, retries: {{attempts: 20, backoff: fixed, base: 1h}}}}]}}
  web: {{calls: [{{to: mid, {KEYED}, retries: none}}]}}
  mid: {{calls: [{{to: pay, {KEYED}, retries: none}}]}}
  pay: {{calls: [{{to: bank, in: [FACT], {KEYED.replace("2d", "1h")}, retries: none}}]}}
externals: {{bank: {{}}}}
flows: {{sync: {{entry: slow}}, buy: {{entry: web}}}}""",
        "sync",
        "buy",
    ),
    "delays between deliveries": (  # 9 x 7m > 1h > 9 x 6m + 10 x 30s
        "warning PRM071",
        """services:
  worker: {consumes: [{from: q/a, retry_delay: FACT, max_deliveries: 10, dead_letter: q/b, dedupe: {by: id, ttl: 1h}}]}
brokers: {q: {technology: sqs, topics: {a: {}, b: {}}}}""",
        "7m",
        "6m",
    ),
    "a burst over all shards": (
        "warning LAW080",
        """services: {web: {calls: [{to: db, access: write}]}}
datastores: {db: {shards: 4, partition_key: {name: id}, capacity: {writes: 4000/s}}}
flows: {buy: {entry: web, peak: 2000/s, burst: FACT}}""",
        "4100/s",
        "3900/s",
    ),
    "a surge fills the pools": (  # 5 connections at peak, of 10
        "warning LAW135",
        """services: {web: {replicas: 2, calls: [{to: db, pool: {size: 5, hold: 50ms}}]}}
datastores: {db: {}}
flows: {buy: {entry: web, peak: 100/s, surge: FACT}}""",
        "2.1x",
        "1.9x",
    ),
    "a cold cache before a logical store": (
        "error PRM112",
        """services: {web: {calls: [{to: pages, access: read}]}}
caches: {pages: {nodes: 1, backed_by: orders, hit_ratio: 95%}}
datastores: {orders: {runs_on: [db]}, db: {capacity: {reads: FACT}}}
"""
        + BUY,
        "1900/s",
        "2100/s",
    ),
    "the restore of a logical store": (
        "error LAW120",
        """services: {web: {replicas: 3, calls: [orders]}}
datastores: {orders: {runs_on: [db], backup: {every: 1d, restore_time: FACT}}, db: {nodes: 1}}
"""
        + BUY,
        "12h",
        "5m",
    ),
    "the restore of a broker": (
        "error LAW120",
        """services: {web: {replicas: 3, publishes: [q/a]}}
brokers: {q: {nodes: 1, backup: {every: 1d, restore_time: FACT}, topics: {a: {}}}}
"""
        + BUY,
        "12h",
        "5m",
    ),
    "a consumer waits for a manual failover": (
        "warning LAW134",
        """services: {worker: {consumes: [{from: q/a, max_lag: 2m}], calls: [db]}}
datastores: {db: {nodes: 2, failover: {automatic: false, time: FACT}}}
brokers: {q: {topics: {a: {}}}}""",
        "3m",
        "2m",
    ),
    "a vendor two hops behind a queue": (
        "error LIM009",
        """services:
  web: {publishes: [{to: q/a, rate: 300/s, mean: 40/s}]}
  worker: {consumes: [q/a], calls: [mailer]}
  mailer: {calls: [mail]}
clients: {app: {calls: [{to: FACT, rate: 1/s}]}}
brokers: {q: {topics: {a: {}}}}
externals: {mail: {rate_limit: 100/s}}""",
        "mailer",
        "web",
    ),
    "the p99 of a caller": (
        "warning LAW131",
        """services: {web: {calls: [api]}, api: {replicas: 8, capacity: {concurrency: 1, service_time: 100ms}}}
flows: {buy: {entry: web, peak: FACT, slo: {latency_p99: 800ms}}}""",
        "56/s",
        "8/s",
    ),
    "the pools of standbys": (  # 3 x 40 > 100 > 2 x 40
        "error LAW022",
        """services:
  web: {replicas: 1, failover: {standbys: FACT}, deploy: {strategy: recreate}, calls: [{to: db, pool: {size: 40}}]}
datastores: {db: {connections: {max: 100}}}""",
        "2",
        "1",
    ),
    "a herd at a logical store": (  # 10k in 5s
        "error LAW136",
        """clients: {app: {concurrent: 10k, requests_per_start: 1, reconnect: {within: 5s}, calls: [web]}}
services: {web: {calls: [{to: orders, access: read, timeout: 1s}]}}
datastores: {orders: {runs_on: [db]}, db: {capacity: {reads: FACT}}}""",
        "100/s",
        "2100/s",
    ),
    "retries at a logical store": (  # 4 x 400/s
        "error PRM083",
        """services: {web: {load: {peak: 400/s}, calls: [{to: orders, access: read, timeout: 200ms, retries: 3}]}}
datastores: {orders: {runs_on: [db]}, db: {connections: {max: 1000}, capacity: {reads: FACT}}}""",
        "1000/s",
        "2100/s",
    ),
    "reads of a logical store without a zone": (
        "warning LAW027",
        """services: {web: {calls: [{to: orders, access: read, reads_from: any}]}}
datastores: {orders: {runs_on: [db]}, db: {nodes: 2, zones: [a, b], capacity: {reads: FACT}}}
"""
        + BUY,
        "3900/s",
        "4100/s",
    ),
    "a hot key of a logical cache": (
        "warning LAW083",
        """caches:
  flags: {runs_on: [cluster], hottest_key: FACT}
  cluster: {technology: redis, mode: cluster, nodes: 10, shards: 10, capacity: {reads: 500k/s}}""",
        "51k/s",
        "49k/s",
    ),
    "a hot key beside the others in its shard": (  # 3000/s x (26% + 74% / 4) > 1000/s > 2000/s x the same
        "warning LAW080",
        """services: {web: {publishes: [{to: k/a, rate: FACT, size: 100B}]}}
brokers: {k: {technology: kinesis, topics: {a: {partitions: 4, partition_key: {name: id, hottest: 26%}}}}}""",
        "3000/s",
        "2000/s",
    ),
    "a slip at a logical store": (
        "warning MAN018",
        "datastores: {orders: {runs_on: [db], settings: {FACT: 5s}}, db: {technology: postgresql}}",
        "statment_timeout",
        "statement_timeout",
    ),
    "a slip at a client of a broker": (
        "warning MAN018",
        """services: {worker: {technology: jvm, settings: {FACT: 1000}, consumes: [q/a]}}
brokers: {q: {technology: kafka, topics: {a: {}}}}""",
        "max.poll.intervall.ms",
        "max.poll.interval.ms",
    ),
}


def verdicts(text: str) -> list[str]:
    findings = lint(whole(text + "\n")).findings
    assert [finding.message for finding in findings if finding.code in ("MAN001", "MAN002", "MAN003", "MAN005")] == []
    return [f"{finding.severity.label} {finding.code}" for finding in findings]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("verdict", "text", "risky", "safe"), CASES.values(), ids=CASES)
def test_one_fact_decides(verdict: str, text: str, risky: str, safe: str) -> None:
    assert verdict in verdicts(text.replace("FACT", risky))
    assert verdict not in verdicts(text.replace("FACT", safe))
