"""A stated fact meets the figure next to it, in any section and also where a further figure is missing."""

from __future__ import annotations

import pytest

from archlint.engine.registration import load_registry
from archlint.testing import lint, whole

REGISTRY = load_registry()

WEB = "services: {web: {replicas: 2, capacity: {per_replica: 100/s}}}\n"
BURST = "flows: {buy: {entry: web, peak: 10/s, burst: X}}\n"
RETRIED = "flows: {buy: {entry: web, retries: X}}\nservices: {web: {}}\n"
GEO = """\
flows: {book: {entry: api, slo: 99.9%}}
services: {api: {replicas: 6, calls: [{to: router, share: X}]}, router: {slo: 99% COPIES}}
"""
LOG = """\
flows: {buy: {entry: web, slo: 99.9%}}
services: {web: {publishes: [{to: log/a, acks: none}]}}
"""

CASES = {
    # The check, the manifest, and the severities for each value of X.
    # Two replicas serve 200/s: 400/s are two seconds of work, and 2,000/s ten.
    "a burst at a service": ("LAW135", BURST + WEB, {"400/s": "", "420/s": "info", "2100/s": "warning"}),
    "a burst that is shed": (
        "LAW135", BURST + "services: {web: {replicas: 2, capacity: {per_replica: 100/s}, queue: none}}", {"9k/s": ""},
    ),
    # A quota for a minute admits its 1,200 requests at once.
    "a burst at a vendor": (
        "LAW135", BURST + "services: {web: {calls: [tax]}}\nexternals: {tax: {rate_limit: 1200/min}}",
        {"2400/s": "", "2500/s": "warning"},
    ),
    "the tries of a sender": (
        "PRM084", RETRIED,
        {"{attempts: 30}": "", "{attempts: 31}": "info", "{attempts: 6, backoff: none}": "",
         "{attempts: 7, backoff: none}": "warning", "{attempts: 900, backoff: exponential}": "",
         "{attempts: 900, base: 1m}": ""},
    ),
    # Six months of 200GB fill 1TB, and of 160GB do not.
    "growth without a size": (
        "OPS041", "datastores: {db: {nodes: 1, disk: 1TB, growth: X}}", {"160GB/month": "", "200GB/month": "warning"},
    ),
    # 2^31 values last two years at 34 a second.
    "a counter without its value": (
        "LIM008", "datastores: {db: {counters: [{name: id, bits: 31, rate: X}]}}", {"33/s": "", "35/s": "warning"},
    ),
    "a key above the whole cache": (
        "LAW083", "caches: {pages: {hottest_key: X, capacity: {reads: 1000/s}}}", {"1000/s": "", "1100/s": "warning"},
    ),
    # 1% of 9% of the requests is 0.09%, and of 11% it is 0.11%. The budget is 0.1%.
    "a promise for some requests": ("LAW102", GEO.replace("COPIES", ", replicas: 3"), {"9%": "", "11%": "warning"}),
    "a promise without replicas": ("LAW102", GEO.replace("COPIES", ""), {"9%": "", "11%": "warning"}),
    "the deploy of a broker": (
        "OPS092", LOG + "brokers: {log: {nodes: X, deploy: recreate, topics: {a: {}}}}", {"1": "", "3": "warning"},
    ),
    "the RPO of a broker": (
        "MAN031", LOG + "brokers: {log: {rpo: X, topics: {a: {}}}}",
        {"1m": "", "0s": "warning", "{rack: 0s}": "warning"},
    ),
    "the RPO of a cache": (
        "PRM020", "caches: {carts: {backed_by: none, rpo: {corruption: 1d}, backup: X}}", {"1d": "", "2d": "warning"},
    ),
    "the backup of a cache": (
        "OPS012", "caches: {carts: {backed_by: X, nodes: 1, zones: [a], backup: {location: same-zone}}}\n"
        "datastores: {db: {}}", {"db": "", "none": "error"},
    ),
    "staleness and quorums": (
        "CAP010", "flows: {look: {entry: web, requires: [BoundedStaleness(2s)]}}\n"
        "services: {web: {calls: [{to: db, access: read}]}}\ndatastores: {db: {technology: scylladb, nodes: 3, "
        "replication: {mode: quorum, factor: 3, write_quorum: 2, read_quorum: X, lag_p99: 45s}}}",
        {"2": "", "1": "warning"},
    ),
    "the retention of a change stream": (
        "LIM001", "brokers: {log: {technology: dynamodb, topics: {a: {retention: X}}}}", {"24h": "", "25h": "error"},
    ),
    "an age as retention": (
        "LIM001", "brokers: {log: {technology: sqs, topics: {a: {max_age: X}}}}", {"14d": "", "15d": "error"},
    ),
    "the size of a message": (
        "MAN031", "services: {web: {publishes: [{to: log/a, size: X}]}}\n"
        "brokers: {log: {topics: {a: {message_size: 1MB}}}}", {"1MiB": "", "2MB": "warning"},
    ),
    "records on a disk": (
        "MAN034", "datastores: {db: {nodes: 1, records: X, entry_size: 1kB, disk: 1TB}}", {"1G": "", "2G": "warning"},
    ),
    "a buffer in memory": (
        "MAN034", "services: {web: {memory: 1GB, publishes: [{to: log/a, buffer: X}]}}\n"
        "brokers: {log: {topics: {a: {}}}}",
        {"1GB": "", "2GB": "info", "{size: 2GB, durable: false}": "warning", "{size: 2GB, durable: true}": ""},
    ),
    "a heartbeat": (
        "MAN031", "datastores: {db: {consensus: {heartbeat: X, election_timeout: 1s}}}", {"900ms": "", "1s": "warning"},
    ),
    "the copies of a topic": (
        "MAN031", "brokers: {log: {nodes: 3, topics: {a: {replication_factor: X}}}}", {"3": "", "4": "warning"},
    ),
    "the shares of operations": (
        "MAN031", "services: {web: {operations: {a: {share: 60%}, b: {share: X}}}}", {"45%": "", "60%": "warning"},
    ),
    "a reconciliation that repairs nothing": (
        "PRM190", "services: {web: {calls: [{to: db, access: write}], publishes: [{to: log/a, via: direct}]}}\n"
        "datastores: {db: {reconciliation: {repairs: X}}}\nbrokers: {log: {topics: {a: {}}}}",
        {"true": "info", "false": "warning"},
    ),
}  # fmt: skip


def findings(code: str, text: str) -> list:
    report = lint(whole(text), select=(code,), registry=REGISTRY)
    assert not report.faults
    assert {finding.code for finding in report.findings} <= {code}
    return list(report.findings)


@pytest.mark.parametrize("name", CASES)
def test_a_fact_is_compared_and_its_near_miss_passes(name):
    code, text, expected = CASES[name]
    found = {value: findings(code, text.replace("X", value)) for value in expected}
    assert {value: " ".join(finding.severity.label for finding in found[value]) for value in found} == expected


@pytest.mark.parametrize(("memory", "field"), [("1GB", "memory.size"), ("900GB", "ttl")])
def test_the_tighter_bound_on_a_hit_ratio_is_reported(memory, field):
    cache = "keys: 10M, zipf: 0.8, entry_size: 100kB, hit_ratio: 99%, ttl: 1h, load: {reads: 900/s}"
    (finding,) = findings("LAW081", f"caches: {{pages: {{{cache}, memory: {memory}}}}}")
    assert finding.path == f"caches.pages.{field}"
