"""The same fact counts wherever it stands, and whatever a tool calls it."""

from __future__ import annotations

import pytest

from archlint.analysis.technology import runs
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.system.workspace import link
from archlint.testing import lint

HEAD = "archlint: 1\nsystem: {name: shop}\n"


def codes(text: str, *selected: str) -> list[str]:
    return [finding.code for finding in lint(HEAD + text, select=selected).findings]


ETCD = "datastores: {flags: {technology: etcd@3.5, nodes: 3, size: 5GiB, settings: {%s}}}\n"
MAILS = (
    "services: {mailer: {replicas: 2, %s, consumes: [{from: bus/mails, processing: {mean: 200s}}]}}\n"
    "brokers: {bus: {technology: sqs, mode: standard, topics: {mails: {settings: {%s}}}}}\n"
)
ORDERS = (
    "services: {shop: {publishes: [{to: bus/orders, size: 3MiB%s}], settings: {%s}}}\n"
    "brokers: {bus: {technology: kafka@3.9, nodes: 3, settings: {%s}, topics: {orders: {partitions: 6}}}}\n"
)
UPLOAD = (
    "clients: {office: {calls: [{to: files, access: write, payload: 20MiB, through: [edge]}]}}\n"
    "services: {files: {replicas: 2}}\n"
    "networks: {edge: {technology: nginx, settings: {%s}}}\n"
)
HELD = (
    "services:\n"
    "  shop:\n"
    "    settings: {%s}\n"
    "    calls: [{to: orders, access: write, pool: {size: 10, hold: 1s}}, {to: cards, access: write}]\n"
    "datastores: {orders: {technology: postgresql@16, settings: {%s}, latency: {mean: 5ms}}}\n"
    "externals: {cards: {measured: {latency_p99: 400ms}}}\n"
)
FUNCTION = "services: {report: {technology: lambda, latency: {p99: 40s}, settings: {%s}}}\n"


@pytest.mark.parametrize(
    ("text", "code"),
    [
        (ETCD % "quota-backend-bytes: 8GiB", "LIM111"),
        (ETCD % "ETCD_QUOTA_BACKEND_BYTES: 8589934592", "LIM111"),
        (ETCD % "--quota-backend-bytes: 8589934592", "LIM111"),
        (ETCD % "quotaBackendBytes: 8589934592", "LIM111"),
        (MAILS % ("tier: important", "VisibilityTimeout: 600"), "LIM002"),
        (MAILS % ("tier: important", "visibility_timeout_seconds: 600"), "LIM002"),
        (ORDERS % ("", "max.request.size: 4MiB", "message.max.bytes: 4MiB"), "LIM195"),
        (ORDERS % ("", "KAFKA_MAX_REQUEST_SIZE: 4194304", "KAFKA_CFG_MESSAGE_MAX_BYTES: 4194304"), "LIM195"),
        (
            ORDERS % ("", "spring.kafka.producer.properties.max.request.size: 4194304", "message.max.bytes: 4MiB"),
            "LIM195",
        ),
        (UPLOAD % "client_max_body_size: 50m", "LIM195"),
        (UPLOAD % "nginx.ingress.kubernetes.io/proxy-body-size: 50m", "LIM195"),
        (HELD % ("tier: gold", "idle_in_transaction_session_timeout: 10s"), "LIM122"),
        (HELD % ("PGOPTIONS: -c idle_in_transaction_session_timeout=10s", "work_mem: 8MB"), "LIM122"),
        (FUNCTION % "Timeout: 60", "LIM180"),
        (FUNCTION % "timeout: 60", "LIM180"),
    ],
)
def test_a_setting_counts_under_any_of_its_names(text: str, code: str) -> None:
    assert codes(text, code) == []


@pytest.mark.parametrize(
    ("text", "code"),
    [
        (ETCD % "ETCD_QUOTA_BACKEND_BYTES: 4294967296", "LIM111"),
        (MAILS % ("tier: important", "visibility_timeout_seconds: 60"), "LIM002"),
        (ORDERS % ("", "KAFKA_MAX_REQUEST_SIZE: 4194304", "KAFKA_MESSAGE_MAX_BYTES: 2097152"), "LIM195"),
        (UPLOAD % "nginx.ingress.kubernetes.io/proxy-body-size: 10m", "LIM195"),
        (HELD % ("PGOPTIONS: -c idle_in_transaction_session_timeout=0", "work_mem: 8MB"), "LIM122"),
        (FUNCTION % "timeout: 20", "LIM180"),
    ],
)
def test_a_value_that_is_too_low_is_found_under_another_name(text: str, code: str) -> None:
    assert codes(text, code) == [code]


XID = "datastores: {orders: {%s, counters: [{name: xid, now: %s, rate: 10M/day}]}}\n"
FULL = (
    "caches: {prices: {%s, nodes: 2, ttl: none, memory: {size: 6GB, working_set: 9GB}}}\n"
    "datastores: {db: {technology: postgresql@16}}\n"
)
LOST = "datastores: {carts: {%s, nodes: 1, rpo: 1m%s}}\n"


@pytest.mark.parametrize(
    ("text", "selected", "found"),
    [
        # vacuum frees transaction IDs, in a managed PostgreSQL too
        (XID % ("technology: rds, mode: postgresql", "150M"), ("LIM008", "LIM120"), []),
        (XID % ("technology: rds, mode: postgresql", "1.2G"), ("LIM008", "LIM120"), ["LIM120"]),
        (XID % ("technology: aurora-postgresql", "1.2G"), ("LIM008", "LIM120"), ["LIM120"]),
        (XID % ("technology: cloud-sql, mode: postgres", "1.2G"), ("LIM008", "LIM120"), ["LIM120"]),
        (XID % ("technology: rds, settings: {engine: postgres}", "1.2G"), ("LIM008", "LIM120"), ["LIM120"]),
        (XID % ("technology: pg@16", "1.2G"), ("LIM008", "LIM120"), ["LIM120"]),
        # ElastiCache evicts what expires, unless it is told otherwise
        (FULL % "technology: elasticache, settings: {maxmemory-policy: allkeys-lru}", ("LIM130",), []),
        (FULL % "technology: elasticache, settings: {maxmemory_policy: noeviction}", ("LIM130",), ["LIM130"]),
        (FULL % "technology: elasticache, mode: memcached", ("LIM130",), []),
        # and writes nothing to disk
        (LOST % ("technology: redis@7", ", settings: {appendonly: 'yes'}"), ("LIM131",), []),
        (LOST % ("technology: redis@7", ", settings: {REDIS_AOF_ENABLED: 'yes'}"), ("LIM131",), []),
        (
            LOST % ("technology: redis@7", ", settings: {command: redis-server --save 60 1 --appendonly yes}"),
            ("LIM131",),
            [],
        ),
        (
            LOST % ("technology: redis@7", ", settings: {command: redis-server --appendonly no}"),
            ("LIM131",),
            ["LIM131"],
        ),
        (LOST % ("technology: elasticache", ", settings: {appendonly: 'yes'}"), ("LIM131",), ["LIM131"]),
    ],
)
def test_a_managed_service_is_judged_by_what_it_runs(text: str, selected: tuple[str, ...], found: list[str]) -> None:
    assert codes(text, *selected) == found


@pytest.mark.parametrize("slug", ["cassandra", "elasticsearch", "etcd", "postgresql", "rabbitmq", "redis", "scylladb"])
def test_every_name_of_a_technology_leads_to_its_checks(slug: str) -> None:
    technology = Catalogue().technology(slug)
    assert technology is not None
    section = "brokers" if slug == "rabbitmq" else "datastores"
    for name in (slug, *technology.aliases):
        system = link([load(f"{HEAD}{section}: {{it: {{technology: {name}}}}}\n".encode(), "it.yaml")]).systems["shop"]
        assert runs(system.components["it"], slug), name


ADDRESSES = (
    "services: {shipping: {load: {peak: 2/s, mean: %s}, calls: [{to: check, access: read}]}}\n"
    "externals: {check: {rate_limit: %s}}\n"
)


@pytest.mark.parametrize(
    ("mean", "limit", "found"),
    [
        ("0.3/s", "50k/day", []),  # 25,920 a day
        ("0.7/s", "50k/day", ["LIM009"]),  # 60,480
        ("0.3/s", "1M/month", []),  # 788,940 of 1,000,000
        ("0.4/s", "1M/month", ["LIM009"]),
        ("0.3/s", "100/m", ["LIM009"]),  # 120 in the busiest minute
    ],
)
def test_a_quota_is_compared_over_its_own_time(mean: str, limit: str, found: list[str]) -> None:
    assert codes(ADDRESSES % (mean, limit), "LIM009") == found


QUEUE = (
    "services:\n"
    "  api: {publishes: [{to: bus/mails, rate: 200/s}]}\n"
    "  mailer: {replicas: 2, consumes: [{from: bus/mails%s}], calls: [{to: provider, access: write}]}\n"
    "brokers: {bus: {technology: rabbitmq@4.0, topics: {mails: {}}}}\n"
    "externals: {provider: {rate_limit: 50/s}}\n"
)


@pytest.mark.parametrize(
    ("consumers", "found"),
    [
        (", instances: 2, per_instance: 20/s", []),
        (", per_instance: 20/s", []),
        (", instances: 3, per_instance: 20/s", ["LIM009"]),
        ("", ["LIM009"]),
    ],
)
def test_consumers_send_no_more_than_they_can(consumers: str, found: list[str]) -> None:
    assert codes(QUEUE % consumers, "LIM009") == found


@pytest.mark.parametrize(
    ("publish", "settings", "found"),
    [
        (", idempotent: true", "linger.ms: 5", ["LIM103"]),
        ("", "enable.idempotence: true", ["LIM103"]),
        ("", "transactional.id: shop", ["LIM103"]),
        ("", "acks: 1", []),
    ],
)
def test_an_idempotent_producer_waits_for_all_copies(publish: str, settings: str, found: list[str]) -> None:
    text = ORDERS.replace("size: 3MiB", "size: 3kB").replace("partitions: 6", "replication_factor: 3")
    assert codes(text % (publish, settings, "min.insync.replicas: 1"), "LIM103") == found
