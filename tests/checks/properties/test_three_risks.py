"""Single points of failure, writes done twice and full partitions: structure finds them, and figures grade them."""

from __future__ import annotations

import pytest

from archlint.engine.reporting.causes import distinct_findings
from archlint.testing import lint, whole
from tests.support.checks.linting import severities


@pytest.mark.parametrize(("automatic", "expected"), [("false", ["info"]), ("true", [])])
def test_the_manual_switch_of_a_cdn_takes_its_time(automatic: str, expected: list[str]) -> None:
    failover = f"{{automatic: {automatic}, to: spare, time: 30m, proven: 2026-10-01}}"
    text = (
        f"caches: {{cdn: {{technology: fastly, backed_by: web, failover: {failover}}}, spare: {{backed_by: web}}}}\n"
        "services: {web: {replicas: 2}}\nflows: {read: {entry: cdn, slo: {availability: 99.95%, window: 30d}}}"
    )
    assert severities("LAW123", text) == expected


RETRIED, FALLS_BACK = "retries: {attempts: 2}", "retries: none, fallback: {use: alternate, to: other}"
SAGA = "transactions: {t: {protocol: saga, orchestrator: %s, steps: [{do: pay, on: bank, idempotency: natural}]}}"


@pytest.mark.parametrize(
    ("call", "rest", "expected"),
    [
        (f"to: bank, {RETRIED}", "", ["warning"]),
        (f"to: bank, {RETRIED}", SAGA % "web", []),
        (f"to: bank, {RETRIED}", SAGA % "books", ["warning"]),
        (f"to: counts, {RETRIED}", "caches: {counts: {backed_by: none}}", ["warning"]),
        (f"to: counts, {RETRIED}", "caches: {counts: {backed_by: books}}", []),
        (f"to: bank, {FALLS_BACK}", "", ["warning"]),
        (f"to: bank, {FALLS_BACK}, idempotency: {{key: id}}", "", ["warning"]),  # the other never saw the key
        (f"to: bank, {FALLS_BACK}, cancellation: true", "", ["warning"]),  # it rolls back no write
        (f"to: bank, {FALLS_BACK}, idempotency: natural", "", []),
    ],
)
def test_a_write_that_may_be_done_twice_needs_no_objective(call: str, rest: str, expected: list[str]) -> None:
    text = f"services: {{web: {{calls: [{{access: write, {call}}}]}}, books: {{}}}}\n"
    assert severities("PRM070", f"{text}externals: {{bank: {{}}, other: {{}}}}\n{rest}") == expected


@pytest.mark.parametrize(
    ("reads", "hits", "surge", "expected"),
    [
        ("8k/s", "5%", "1x", ["error"]),  # the key gets 1,520/s of 1,000/s
        ("8k/s", "90%", "1x", []),
        ("3.6k/s", "0%", "1x", ["info"]),  # its shard gets a quarter: 900/s
        ("3k/s", "0%", "1x", []),
        ("3k/s", "0%", "2x", ["warning"]),
    ],
)
def test_a_hot_shard_counts_hits_and_surges(reads: str, hits: str, surge: str, expected: list[str]) -> None:
    text = (
        f"archlint: 1\nsystem: {{name: shop, surge: {surge}}}\n"
        f"caches: {{front: {{backed_by: db, hit_ratio: {hits}, load: {{reads: {reads}, writes: 0/s}}}}}}\n"
        "datastores: {db: {shards: 16, partition_key: {name: seller, hottest: 20%}, "
        "capacity: {reads: 16k/s, writes: 16k/s}}}"
    )
    assert severities("LAW080", text) == expected


@pytest.mark.parametrize("technology", ["", "technology: kafka, "])
@pytest.mark.parametrize(
    ("rate", "surge", "expected"), [("50k/s", "1x", ["error"]), ("20k/s", "1x", []), ("20k/s", "3x", ["warning"])]
)
def test_a_stated_partition_limit_binds_any_broker(technology: str, rate: str, surge: str, expected: list[str]) -> None:
    text = (
        f"archlint: 1\nsystem: {{name: shop, surge: {surge}}}\n"
        f"services: {{web: {{publishes: [{{to: bus/orders, rate: {rate}, size: 1kB}}]}}}}\n"
        f"brokers: {{bus: {{{technology}capacity: {{partition_throughput: 10MB/s}}, "
        "topics: {orders: {partitions: 4}}}}"
    )
    assert severities("LIM106", text) == expected


def test_retries_on_conflict_add_load() -> None:
    call = "{to: db, access: write, timeout: 1s, retries: {attempts: 10, on: [conflict]}}"
    text = f"services: {{web: {{calls: [{call}]}}}}\ndatastores: {{db: {{}}}}"
    assert (severities("PRM083", text), severities("PRM070", text)) == (["info"], [])


def test_a_note_on_the_pods_of_a_store_hides_none_of_its_limits() -> None:
    text = "services: {web: {replicas: 20, calls: [{to: db, pool: {size: 50}}]}}\n"
    text += "datastores: {db: {technology: postgresql@16, %s}}"
    assert severities("LIM002", text % "scheduling: {limits: none}") == severities("LIM002", text % "") == ["warning"]


@pytest.mark.parametrize("limit", ["1k/s", "none"])
def test_no_rate_limit_is_as_bad_as_one_that_is_too_high(limit: str) -> None:
    service = f"replicas: 4, capacity: {{per_replica: 100/s}}, rate_limit: {limit}, load_shedding: none"
    assert severities("PRM120", f"services: {{web: {{{service}}}}}") == ["warning"]


@pytest.mark.parametrize("timeout", ["5s", "none"])
def test_no_timeout_makes_no_herd_safe(timeout: str) -> None:
    text = (
        f"clients: {{app: {{concurrent: 100k, reconnect: {{within: 1s}}, calls: [{{to: web, timeout: {timeout}}}]}}}}\n"
        "services: {web: {replicas: 4, capacity: {per_replica: 100/s}}}"
    )
    assert severities("LAW136", text) == ["error"]


@pytest.mark.parametrize(("surge", "expected"), [("2x", []), ("3x", ["warning"])])
@pytest.mark.parametrize(
    ("code", "section"),
    [  # each is at 40% of its limit
        (
            "LIM170",
            "datastores: {db: {technology: dynamodb, load: {writes: 4k/s}, partition_key: {name: k, hottest: 10%}}}",
        ),
        ("LIM170", "brokers: {log: {technology: kinesis, topics: {t: {partitions: 5, load: {peak: 2k/s}}}}}"),
        ("LAW083", "caches: {flags: {nodes: 6, hottest_key: 8k/s, capacity: {reads: 120k/s}}}"),
        (
            "LAW082",
            "datastores: {db: {shards: 16, partition_key: {name: k, cardinality: 1}, "
            "load: {reads: 0/s, writes: 400/s}, capacity: {writes: 16k/s}}}",
        ),
    ],
)
def test_a_surge_counts_at_each_ceiling_of_a_key(code: str, section: str, surge: str, expected: list[str]) -> None:
    assert severities(code, f"archlint: 1\nsystem: {{name: shop, surge: {surge}}}\n{section}") == expected


@pytest.mark.parametrize(
    ("topic", "consume", "expected"),
    [("", "", ["warning"]), ("", "max_deliveries: 5", ["warning"]), ("delivery: at-least-once", "", ["warning"])],
)
def test_a_redelivery_of_a_write_needs_no_objective(topic: str, consume: str, expected: list[str]) -> None:
    text = (
        f"services: {{worker: {{consumes: [{{from: q/t, {consume}}}], calls: [{{to: db, access: write}}]}}}}\n"
        f"datastores: {{db: {{}}}}\nbrokers: {{q: {{technology: sqs, topics: {{t: {{{topic}}}}}}}}}"
    )
    assert severities("PRM072", text) == expected


CHARGE = "{to: bank, access: write, idempotency: none}"
ON_CONFLICT = "access: write, idempotency: none, retries: {attempts: 3, on: [conflict]}"
SAVE = f"{{to: db, {ON_CONFLICT}}}"
STEPS = "steps: [{do: charge, on: bank}, {do: save, on: db}]"
TARGETS = "externals: {bank: {}}\ndatastores: {db: {}}\n"


@pytest.mark.parametrize(
    ("restart", "call", "expected"),
    [
        ("on-failure", CHARGE, ["error"]),
        ("always", "{to: db, access: write, retries: none}", ["warning"]),
        ("none", CHARGE, ["info"]),  # it can still be started twice
        ("on-failure", "db", []),
        ("on-failure", "{to: bank, access: write, idempotency: {key: payout}}", []),
    ],
)
def test_a_job_that_starts_again_repeats_its_writes(restart: str, call: str, expected: list[str]) -> None:
    assert severities("PRM070", f"jobs: {{pay: {{restart: {restart}, calls: [{call}]}}}}\n{TARGETS}") == expected


@pytest.mark.parametrize(
    ("calls", "more", "expected"),
    [
        (SAVE, "", []),
        (f"{{to: bank, {ON_CONFLICT}}}", "", ["warning"]),
        (f"{CHARGE}, {SAVE}", "", ["info"]),
        (f"{SAVE}, {CHARGE}", "", []),
        (f"{CHARGE}, {SAVE}", "flows: {buy: {entry: web, transactional: true}}", ["warning"]),
        (f"{CHARGE}, {SAVE}", f"transactions: {{buy: {{{STEPS}}}}}", ["warning"]),
        (f"{CHARGE}, {SAVE}", f"transactions: {{buy: {{protocol: saga, {STEPS}}}}}", []),
    ],
)
def test_a_conflict_undoes_only_the_write_of_its_store(calls: str, more: str, expected: list[str]) -> None:
    assert severities("PRM070", f"services: {{web: {{calls: [{calls}]}}}}\n{TARGETS}{more}") == expected


def test_endless_retries_of_conflicts_are_load() -> None:
    text = f"services: {{web: {{calls: [{SAVE.replace('3', 'unlimited')}]}}}}\n{TARGETS}"
    assert severities("PRM082", text) == ["error"]


@pytest.mark.parametrize(("default", "own", "count"), [("retries: 2", "", 1), ("timeout: 1s", "retries: 2", 2)])
def test_default_retries_are_one_cause(default: str, own: str, count: int) -> None:
    calls = f"{{to: bank, access: write, {own}}}, {{to: db, access: write, {own}}}"
    text = f"defaults: {{call: {{{default}}}}}\nservices: {{web: {{calls: [{calls}]}}}}\n{TARGETS}"
    assert len(distinct_findings(lint(whole(text), select=("PRM070",)).findings)) == count


TABLE = "technology: dynamodb, partition_key: {hottest: 10%}"
LOGICAL = "runs_on: [aws], partition_key: {hottest: 10%}}, aws: {technology: dynamodb"
SHARDS = "shards: 8, capacity: {writes: 16k/s}, partition_key: {hottest: 15%}"


@pytest.mark.parametrize(
    ("code", "store", "web", "flow", "expected"),
    [
        ("LIM170", TABLE, "", "peak: 5k/s, burst: 11k/s", ["warning"]),  # 1,100 of 1,000
        ("LIM170", TABLE, "", "peak: 5k/s, burst: 9k/s", []),
        ("LIM170", TABLE, "load: {peak: 5k/s, burst: 11k/s}", "", ["warning"]),
        ("LIM170", TABLE, "rate_limit: 6k/s", "peak: 5k/s, burst: 11k/s", []),
        ("LAW080", SHARDS, "", "peak: 3k/s, burst: 8k/s", ["warning"]),  # 8k x (15% + 85% / 8) = 2,050 of 2,000
        ("LAW080", SHARDS, "", "peak: 3k/s, burst: 7k/s", []),
        ("LAW080", SHARDS, "", "peak: 3k/s, burst: 90k/s", ["warning"]),
        ("LIM170", LOGICAL, "", "peak: 11k/s", ["error"]),
        ("LIM170", LOGICAL, "", "peak: 7k/s", []),
    ],
)
def test_the_ceiling_of_a_key(code: str, store: str, web: str, flow: str, expected: list[str]) -> None:
    text = (
        f"services: {{web: {{calls: [{{to: db, access: write}}], {web}}}}}\n"
        f"datastores: {{db: {{{store}}}}}\nflows: {{buy: {{entry: web, {flow}}}}}"
    )
    assert severities(code, text) == expected


@pytest.mark.parametrize(("rate", "expected"), [(220, ["warning"]), (180, [])])  # x 10kB / 2, of 1MB/s
def test_a_partition_has_a_ceiling_in_the_standard_tier(rate: int, expected: list[str]) -> None:
    text = (
        f"services: {{web: {{publishes: [{{to: hub/t, rate: {rate}/s, size: 10kB}}]}}}}\n"
        "brokers: {hub: {technology: event-hubs, settings: {tier: standard, throughputUnits: 40}, "
        "topics: {t: {partitions: 2}}}}"
    )
    assert severities("LIM170", text) == expected
