"""More load is never milder: a check may leave a case to another check only if that one reports it.

Each system has one resource that saturates, so all findings that load causes are about it. A topic and its consumers
are one resource. A seed picks one option from each `<a|b>`.
"""

import itertools
import random
import re

import pytest

from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.linting import check_sources
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.files.discovery import Source
from archlint.testing import TODAY

pytestmark = pytest.mark.tier("ci", one_in=12)

REGISTRY = load_registry()
SETTINGS = uniform_settings([check for check in REGISTRY.checks if check.default], "standard")
IDLE = 2
PEAKS = (60, 150, 280, 450, 600, 690, 780, 880, 970, 1000, 1100, 1500, 2200, 3300, 4500, 9000, 50_000)
"""Requests per second. Most of the resources saturate at 1,000/s."""

HEAD = """
archlint: 1
system: {name: shopGROWTH}
topology: {regions: {us-east-1: {provider: aws, zones: [a, b, c]}}}
flows:
  buy: {entry: api, peak: PEAK FIELDS}
"""
VARIANTS = list(
    itertools.product(
        ("", ", surge: <1.5x|4x>", "<|, burst: BURST>"),
        ("", ", growth: <5%|15%>/month"),
        ("", ", mean: 2/s", ", mean: MEAN"),
    )
)
"""Seeds take turns at each rise, growth and mean. A mean stays low, or grows with the peak."""
SLO = "<|, slo: 99.5%|, slo: {availability: 99.5%, latency_p99: 200ms}|, slo: {availability: 99.5%, completion: 10m}>"
ZONES = "<|, zones: [a, b, c]>"
KEY = "partition_key: {name: user, <hottest: 1%|hottest: 10%|hottest: 30%|hottest: 90%|cardinality: 6|cardinality: 1M>}"
SHEDDING = "<||, queue: {depth: 50}|, queue: unbounded|, rate_limit: 900/s>"
CAPACITIES = (
    "capacity: {per_replica: 250/s}",
    "capacity: {concurrency: 5, service_time: 20ms}",
    "capacity: {per_replica: 250/s, concurrency: 50, service_time: 20ms}",
    "capacity: {concurrency: 5}, latency: {p50: 20ms, p99: 100ms}",
    "capacity: {per_replica: 250/s}, latency: {p50: 20ms, p99: 100ms}",
)
CAPACITY = f"<{'|'.join(CAPACITIES)}>"
CONSUME = "from: bus/events, dedupe: natural<|, max_lag: 5m>"
WORKER = f"{{replicas: <2|3|4>{ZONES}, consumes: [{{{CONSUME}, per_instance: 250/s}}]}}"
FUNCTION = f"{{technology: lambda, capacity: {{service_time: <4ms|50ms>}}, consumes: [{{{CONSUME}<|, batch: 10>}}]}}"
KAFKA = "technology: kafka, nodes: 3"
PARTITIONS = f"partitions: <1|4|4|6><|, {KEY}>"


def service(fields):
    return f"services: {{api: {{{fields}{ZONES}{SHEDDING}}}}}"


def called(section, fields, call_fields="<|, required: false>"):
    """Return a system whose entry calls the resource, directly or from behind a queue."""
    calls = f"calls: [{{to: target, access: <read|write>, idempotency: natural, timeout: 1s{call_fields}}}]"
    direct = f"services: {{api: {{replicas: 4{ZONES}, {calls}}}}}"
    queued = topic("technology: sqs", "", f"{{replicas: 4{ZONES}, consumes: [{{{CONSUME}}}], {calls}}}")
    return f"<{direct}|{direct}|{queued}>\n{section}: {{target: {{{fields}}}}}\n"


def topic(broker, fields, worker=WORKER, size="200B"):
    return f"""
services:
  api: {{replicas: 4, publishes: [{{to: bus/events, size: {size}<|, per_request: 1>}}]}}
  worker: {worker}
brokers: {{bus: {{{broker}, topics: {{events: {{{fields}}}}}}}}}
"""


def behind_network(fields, call_fields=""):
    store = called("datastores", "latency: {mean: 20ms}", f", through: [proxy]{call_fields}")
    return f"{store}networks: {{proxy: {{nodes: 3{ZONES}, {fields}}}}}"


def fallback(section, fields):
    """Return a system whose resource has its own load, and takes over that of another component."""
    return f"""
services:
  api:
    calls:
      - {{to: first, access: write, idempotency: natural, timeout: 1s, fallback: {{use: alternate, to: spare}}}}
      - {{to: first, access: read, timeout: 1s, fallback: {{use: alternate, to: spare}}}}
      - {{to: spare, access: write, idempotency: natural, timeout: 1s<|, required: false>}}
      - {{to: spare, access: read, timeout: 1s<|, required: false>}}
{section}: {{first: {{}}, spare: {{{fields}}}}}
"""


STORE = f"capacity: {{reads: 1000/s, writes: 1000/s}}{ZONES}"
READER = f"{{replicas: 4, consumes: [{{{CONSUME}}}]}}"
SYSTEMS = {
    "service": service(f"replicas: 4, {CAPACITY}<|, deploy: {{max_surge: 0, max_unavailable: 2}}>"),
    "autoscaling": service(
        f"replicas: {{min: 3, max: 4}}, autoscaling: {{target: 60%, reaction: 2m}}, startup: 1m, {CAPACITY}"
    ),
    "serial work": service("replicas: 8, capacity: {per_replica: 250/s, serial_fraction: <2%|10%>}"),
    "contention": service("replicas: 8, capacity: {per_replica: 250/s, usl: {alpha: <0.02|0.1>, beta: <0|0.002>}}"),
    "function": "services: {api: {technology: lambda<|, replicas: {min: 0, max: 100}>, "
    "capacity: {service_time: 100ms}}}",
    "ceiling": service("replicas: 4, ceilings: [{name: files, max: 1000, use: 100, at: 100/s, grows_with: load}]"),
    "pool": called("datastores", "latency: {mean: 20ms}", ", pool: {size: 5<|, hold: 20ms>}"),
    "pooler": behind_network(
        "kind: pooler, technology: pgbouncer, pool_mode: transaction, connections: {max: 7}",
        "<|, pool: {size: 5000, hold: 20ms}>",
    ),
    "proxy": behind_network(
        "kind: proxy, <rate_limit: 1000/s|capacity: {<rate: 1000/s|concurrency: 20|throughput: 1MB/s>}>",
        ", payload: 1kB, response: 1kB",
    ),
    "store": called("datastores", f"technology: <postgresql|mongodb|cassandra>, nodes: 3, {STORE}<|, {KEY}>"),
    "sharded store": called("datastores", f"shards: <2|8>, {STORE}, {KEY}<||, patterns: [key-salting]>"),
    "documented store": called(
        "datastores",
        f"technology: <bigtable|spanner|postgresql>, nodes: 3, entry_size: 1kB<|, {KEY}>",
        ", per_request: 10",
    ),
    "hot node": called(
        "datastores",
        "technology: <bigtable|spanner>, nodes: 3, shards: 3, partition_key: {name: user, hottest: <10%|20%>}",
        ", per_request: 10",
    ),
    "dynamodb": called(
        "datastores",
        f"technology: dynamodb, entry_size: <1KiB|4KiB><|, {KEY}>"
        "<|, settings: {ReadCapacityUnits: 1000, WriteCapacityUnits: 1000}>",
    ),
    "cache": called("caches", f"technology: <redis|memcached>, nodes: 3, shards: 3, {STORE}<|, {KEY}>"),
    "store behind a cache": called(
        "caches", f"nodes: 3, shards: 3{ZONES}, backed_by: db, hit_ratio: <50%|90%>, ttl: 5m"
    )
    + f"datastores: {{db: {{nodes: 3, {STORE}}}}}",
    "provider": called(
        "externals",
        "<rate_limit: 1000/s|rate_limit: 60000/min|rate_limit: 80M/day|capacity: {rate: 1000/s}|technology: stripe>",
        "<|, required: false|, fallback: {use: default}>",
    ),
    "provider of optional calls": called("externals", "capacity: {rate: 1000/s}", ", required: false"),
    "provider with two limits": called("externals", "rate_limit: 50M/day, capacity: {rate: 1000/s}"),
    "provider behind a limiter": called("externals", "rate_limit: 1000/s", ", through: [limiter]")
    + "networks: {limiter: {kind: proxy, nodes: 2, rate_limit: <700/s|1000/s>}}",
    "reads and writes": "services: {api: {calls: [{to: db, access: read}, {to: db, access: write}]}}\n"
    f"datastores: {{db: {{technology: <dynamodb|dynamodb|postgresql>, {STORE}}}}}",
    "fallback provider": fallback("externals", "<rate_limit: 1000/s|capacity: {rate: 1000/s}>"),
    "fallback store": fallback("datastores", "capacity: {reads: <1000/s|10k/s>, writes: 1000/s}"),
    "growing data": "services: {api: {}}\ndatastores: {db: {technology: <vitess|meilisearch|elasticsearch>, "
    "nodes: 3, shards: 1, size: SIZE<|, growth: 2GB/month|, growth: 15GB/month>}}",
    "broker": topic(f"{KAFKA}{ZONES}, capacity: {{<rate: 1000/s|throughput: 200kB/s>}}", "partitions: 4", READER),
    "kafka partitions": topic(f"{KAFKA}<|, capacity: {{partition_throughput: 10MB/s}}>", PARTITIONS, READER, "40kB"),
    "kafka consumers": topic(KAFKA, "partitions: <1|4|6>"),
    "kafka consumers with a key": topic(KAFKA, f"partitions: <4|6>, {KEY}"),
    "kinesis shards": topic("technology: kinesis", PARTITIONS, READER, "<200B|4kB>"),
    "kinesis consumers": topic("technology: kinesis", PARTITIONS),
    "kinesis with lambda": topic("technology: kinesis", PARTITIONS, FUNCTION),
    "sqs": topic("technology: sqs", "", f"<{WORKER}|{FUNCTION}>"),
    "sqs fifo": topic("technology: sqs, mode: <fifo|fifo-high-throughput>", f"<|{KEY}>", f"<{WORKER}|{FUNCTION}>"),
}


def drawn(kind, seed):
    """Return a manifest with one option of each choice, and placeholders for the load."""
    draw = random.Random(f"{kind} {seed}")
    rise, growth, mean = VARIANTS[seed % len(VARIANTS)]
    text = HEAD.replace("GROWTH", growth).replace("FIELDS", rise + mean + SLO) + SYSTEMS[kind]
    while "<" in text:
        text = re.sub(r"<([^<>]*)>", lambda choice: draw.choice(choice[1].split("|")), text)
    return text


def findings_at(manifest, peak):
    """Return the severity, code and path of each finding."""
    for name, rate in {"PEAK": peak, "MEAN": peak * 0.6, "BURST": peak * 4}.items():
        manifest = manifest.replace(name, f"{rate:g}/s")
    manifest = manifest.replace("SIZE", f"{peak}GB")
    request = Request(today=TODAY, check_timeout=0)
    report = check_sources([Source("shop.yaml", manifest.encode())], request, SETTINGS, REGISTRY)
    assert not report.faults
    assert not [finding.message for finding in report.findings if finding.code in MANIFEST_ERRORS]
    return {(int(finding.severity), finding.code, finding.path) for finding in report.findings}


def worst(findings):
    return max((severity for severity, _, _ in findings), default=0)


def falls(manifest):
    """Yield each peak whose worst finding is milder than that of the peak before it, with the findings of both."""
    without_load = findings_at(manifest, IDLE)
    before = set()
    for peak in PEAKS:
        after = findings_at(manifest, peak) - without_load
        if worst(after) < worst(before):
            yield peak, sorted(before), sorted(after)
        before = after


@pytest.mark.tier("ci", one_in=36)
@pytest.mark.parametrize("seed", range(len(VARIANTS)))
@pytest.mark.parametrize("kind", SYSTEMS)
def test_more_load_is_never_milder(kind, seed):
    manifest = drawn(kind, seed)
    assert list(falls(manifest)) == [], manifest
