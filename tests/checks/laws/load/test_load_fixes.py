"""The Fixes for load and time: what a reader types ends the finding, has a margin, and fits the manifest."""

from __future__ import annotations

import re

import pytest

from archlint.engine.registration import load_registry
from archlint.plugin import Severity
from archlint.testing import lint, reports

REGISTRY = load_registry()
HEAD = "archlint: 1\nsystem: {name: shop}\n"


def risks(body: str, *codes: str):
    findings = lint((HEAD + body).encode(), select=codes, registry=REGISTRY).findings
    return [finding for finding in findings if finding.severity > Severity.INFO]


def remedy(body: str, *codes: str) -> str:
    return risks(body, *codes)[0].remedy


def first_quote(text: str) -> str:
    return re.search(r"`([^`]+)`", text)[1]


SLOW_PROVIDER = """
services:
  web:
    replicas: 4
    load: {peak: 200/s}
    capacity: {concurrency: SLOTS, service_time: 50ms}
    calls: [{to: cards, access: write, share: 50%, timeout: 8s, MORE}]
externals:
  cards: {}
"""


@pytest.mark.parametrize("slots", [8, 20, 64])
def test_a_bulkhead_leaves_half_of_the_slots_free(slots: int) -> None:
    body = SLOW_PROVIDER.replace("SLOTS", str(slots))
    bulkhead = first_quote(remedy(body.replace(", MORE", ""), "LAW024"))
    assert bulkhead == f"bulkhead: {{max_concurrent: {slots // 2}}}"
    assert risks(body.replace("MORE", bulkhead), "LAW024", "PRM102") == []


def test_no_timeout_is_advised_that_may_cut_off_good_answers() -> None:
    # 32 slots less 10 for other work hold 220ms of 100 calls a second.
    assert "timeout" not in remedy(SLOW_PROVIDER.replace("SLOTS", "8").replace(", MORE", ""), "LAW024")


def test_messages_wait_in_their_queue_and_not_in_the_worker() -> None:
    body = """
services:
  api: {publishes: [{to: jobs/scans, rate: 300/s}]}
  worker:
    replicas: 2
    capacity: {concurrency: 8}
    consumes: [{from: jobs/scans}]
    calls: [{to: db, access: write, timeout: 5s}]
datastores: {db: {}}
brokers: {jobs: {topics: {scans: {}}}}
"""
    assert not lint((HEAD + body).encode(), select=("LAW024",), registry=REGISTRY).findings


SLOW_CONSUMERS = """
services:
  api: {publishes: [{to: bus/scans, rate: 400/s, mean: 260/s}]}
  worker: {replicas: REPLICAS, consumes: [{from: bus/scans, per_instance: 50/s}]}
brokers:
  bus: {technology: TECHNOLOGY, topics: {scans: TOPIC}}
"""


@pytest.mark.parametrize(
    ("replicas", "technology", "topic", "advice"),
    [
        # 400/s at 80% of 50/s each
        ("4", "rabbitmq", "{}", "Run 10 replicas of 'worker'."),
        ("{min: 2, max: 4}", "sqs", "{}", "Raise `replicas.max` on 'worker' to 10."),
        ("4", "kafka", "{}", "Run 10 replicas of 'worker', with one partition per consumer."),
        ("4", "kafka", "{partitions: 4}", "Run 10 replicas of 'worker', and raise `partitions` on 'bus/scans' to 10."),
        (
            "18",
            "kafka",
            "{partitions: 4}",
            "Raise `partitions` on 'bus/scans' to 18, so each consumer gets a partition.",
        ),
    ],
)
def test_consumers_are_sized_for_the_peak_and_never_cut(replicas, technology, topic, advice) -> None:
    body = SLOW_CONSUMERS.replace("REPLICAS", replicas).replace("TECHNOLOGY", technology).replace("TOPIC", topic)
    assert remedy(body, "LAW133").startswith(advice)


COLD_CACHE = """
services:
  web:
    replicas: 10
    load: {peak: 6000/s}
    calls: [{to: pages, access: read}, MISSES]
caches:
  pages: {technology: memcached, nodes: 2, backed_by: db, hit_ratio: 97%}
datastores:
  db: {capacity: {reads: 900/s}}
"""


def test_the_misses_of_a_cold_cache_are_limited_before_the_store_grows() -> None:
    call = "{to: db, access: read, share: 3%, MORE}"
    bulkhead = first_quote(remedy(COLD_CACHE.replace("MISSES", call.replace(", MORE", "")), "PRM112"))
    assert risks(COLD_CACHE.replace("MISSES", call.replace("MORE", bulkhead)), "PRM112", "PRM102") == []


def test_a_reader_without_a_call_to_the_store_is_shown_one() -> None:
    call = first_quote(remedy(COLD_CACHE.replace(", MISSES", ""), "PRM112"))
    assert call.startswith("{to: db, access: read, share: 3%, bulkhead:")
    assert risks(COLD_CACHE.replace("MISSES", call), "PRM112", "PRM102") == []


@pytest.mark.parametrize(
    "reads",
    [
        "{to: pages, access: read, in: [find]}",
        "{to: pages, access: read, in: [find], share: 50%}",
        "{to: pages, access: read, in: [find]}, {to: pages, access: read, in: [list]}",
    ],
)
def test_the_call_for_misses_adds_no_load(reads) -> None:
    """The misses are at most 2 x 1,000/s x 3%. With 3% of all 9,000 requests, the store would be overloaded."""
    body = f"""
flows: {{find: {{entry: web, peak: 1000/s}}, list: {{entry: web, peak: 1000/s}}, save: {{entry: web, peak: 7000/s}}}}
services: {{web: {{replicas: 10, calls: [{reads}, MISSES]}}}}
caches: {{pages: {{technology: memcached, nodes: 2, backed_by: db, hit_ratio: 97%}}}}
datastores: {{db: {{capacity: {{reads: 200/s}}}}}}
"""
    calls = re.findall(r"`(\{to: db[^`]+)`", remedy(body.replace(", MISSES", ""), "PRM112"))
    assert len(calls) == reads.count("pages")
    assert risks(body.replace("MISSES", ", ".join(calls)), "PRM112", "LAW130", "MAN") == []


WAITING_FUNCTION = """
services:
  pay: {technology: aws-lambda, timeout: 10s, calls: [{to: bank, access: read, timeout: TIMEOUT}]}
externals:
  bank: {LATENCY}
"""


@pytest.mark.parametrize(
    ("code", "timeout", "latency", "advice"),
    [
        ("PRM092", "none", "", "Set `timeout` to 5s. Raise it if"),
        ("PRM092", "none", "latency: {p50: 300ms, p99: 2s}", "Set `timeout` to 3s."),
        ("LAW065", "500ms", "latency: {p50: 300ms, p99: 2s}", "Set `timeout` to 3s."),
        ("LIM180", "30s", "latency: {p50: 1s, p99: 5s}", "Set `timeout` to 8s for 'pay' -> 'bank'"),
        ("LIM180", "30s", "latency: {p50: 1s, p99: 8s}", "Speed up 'bank', because it takes up to 8s"),
    ],
)
def test_a_timeout_is_well_above_the_p99_of_its_target(code, timeout, latency, advice) -> None:
    assert remedy(WAITING_FUNCTION.replace("TIMEOUT", timeout).replace("LATENCY", latency), code).startswith(advice)


def test_a_first_timeout_comes_with_a_bulkhead_where_slots_are_shared() -> None:
    body = SLOW_PROVIDER.replace("SLOTS", "8").replace("timeout: 8s, MORE", "MORE")
    advice = remedy(body.replace("MORE", "timeout: none"), "PRM092")
    assert "to 5s" in advice
    assert "`bulkhead: {max_concurrent: 4}`" in advice
    assert risks(body.replace("MORE", "timeout: 5s, bulkhead: {max_concurrent: 4}"), "PRM092", "LAW024") == []


@pytest.mark.parametrize(
    ("processes", "how"),
    [
        (1, "calls to 'cards' at 4 of each instance's 8 workers and rejects"),
        (2, "allows 2 concurrent calls to 'cards' per process"),
        (8, "counted across all its processes"),
    ],
)
def test_a_bulkhead_counts_over_all_processes(processes: int, how: str) -> None:
    body = SLOW_PROVIDER.replace("SLOTS", "8").replace(", MORE", "")
    advice = remedy(body.replace("replicas: 4", f"replicas: 4\n    processes: {processes}"), "LAW024")
    assert how in advice
    assert first_quote(advice) == "bulkhead: {max_concurrent: 4}"


@pytest.mark.parametrize("target", ["50%", "75%"])
def test_a_bulkhead_holds_whatever_the_autoscaling_target_is(target: str) -> None:
    body = SLOW_PROVIDER.replace("SLOTS", "10").replace("replicas: 4", "replicas: {min: 2, max: 60}AUTOSCALING")
    body = body.replace("50ms", "300ms")
    bulkhead = first_quote(remedy(body.replace("AUTOSCALING", "").replace(", MORE", ""), "LAW024"))
    answered = body.replace("AUTOSCALING", f"\n    autoscaling: {{target: {target}}}")
    assert risks(answered.replace("MORE", bulkhead), "LAW024", "PRM102") == []


def test_calls_from_a_queue_are_slowed_down_to_the_quota() -> None:
    body = """
services:
  api: {publishes: [{to: jobs/filings, rate: 40/s}]}
  filer: {consumes: [{from: jobs/filings}], calls: [{to: office, access: write, MORE}]}
brokers: {jobs: {topics: {filings: {}}}}
externals: {office: {rate_limit: 10/s}}
"""
    limiter, through = re.findall(r"`(\w+: [^`]+)`", remedy(body.replace(", MORE", ""), "LIM009"))
    assert risks(f"{body.replace('MORE', through)}networks: {{{limiter}}}\n", "LIM009", "LAW120") == []


def test_a_call_without_a_timeout_gets_one_and_no_circuit_breaker() -> None:
    text = """
flows: {visit: {entry: web, slo: 99.9%, peak: 100/s}}
networks: {inner: {technology: alb}}
services:
  web:
    replicas: 2
    capacity: {concurrency: 20, service_time: 50ms}
    calls: [{to: tips, access: read, through: [inner], share: 50%, timeout: none}]
  tips: {replicas: 2, latency: {p99: 100ms}}
"""
    (finding,) = reports("LAW024", text)
    assert finding.remedy.startswith("Set `timeout` to ")
    assert "circuit_breaker" not in finding.remedy


@pytest.mark.parametrize(("technology", "words"), [("rabbitmq", "overflow: reject-publish"), ("activemq", "are lost")])
def test_a_limit_on_a_queue_says_what_happens_to_further_messages(technology: str, words: str) -> None:
    text = f"brokers: {{bus: {{technology: {technology}, topics: {{jobs: {{max_length: unlimited}}}}}}}}"
    assert words in reports("LAW132", text)[0].remedy
