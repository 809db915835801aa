"""What the Fixes of limits and operations quote is typed as it stands: the finding goes, and no other comes."""

from __future__ import annotations

import datetime
import re

import pytest
import yaml

from archlint.engine.findings.results import ReportedFinding
from archlint.engine.registration import load_registry
from archlint.plugin import Severity
from archlint.testing import lint

REGISTRY = load_registry()
TODAY = datetime.date(2026, 11, 15)


def findings_of(system: dict, *codes: str) -> list[ReportedFinding]:
    text = yaml.safe_dump({"archlint": 1, "system": {"name": "shop"}, **system})
    findings = lint(text, select=codes, today=TODAY, registry=REGISTRY).findings
    return [finding for finding in findings if finding.severity >= Severity.WARNING]


def remedy_of(system: dict, *codes: str) -> str:
    (finding,) = findings_of(system, *codes)
    return finding.remedy


def quoted(text: str) -> dict:
    """Return all fields that a text quotes with a value."""
    fields = {}
    for statement in re.findall(r"`([\w.-]+: [^`]+)`", text):
        fields |= yaml.safe_load(statement)
    return fields


def consumer_of(technology: str, topic: str = "{}") -> dict:
    return yaml.safe_load(f"""
        services: {{worker: {{consumes: [{{from: bus/orders, dead_letter: none, max_deliveries: unlimited}}]}}}}
        brokers: {{bus: {{technology: {technology}, topics: {{orders: {topic}}}}}}}
    """)


@pytest.mark.parametrize(
    ("technology", "topic", "place", "queue"),
    [
        ("sqs", "{retention: 7d}", "topics", {"alert": True, "retention": "14d"}),
        ("rabbitmq", "{}", "topics", {"alert": True}),
        ("kafka", "{replication_factor: 3}", "topics", {"alert": True, "replication_factor": 3}),
        (
            "kinesis",
            "{}",
            "brokers",
            {"technology": "sqs", "topics": {"failed": {"alert": True, "retention": "14d"}}},
        ),
    ],
)
def test_a_dead_letter_queue_fits_its_technology_and_has_an_alert(technology, topic, place, queue) -> None:
    system = consumer_of(technology, topic)
    remedy = remedy_of(system, "OPS080")
    fields = quoted(remedy)
    assert f"under `{place}`" in remedy
    assert fields.pop("orders-dead") == queue
    parent = system["brokers"] if place == "brokers" else system["brokers"]["bus"]["topics"]
    parent["orders-dead"] = queue
    system["services"]["worker"]["consumes"][0] |= fields
    assert findings_of(system, "OPS080") == []


KEY_CHECKS = ("LAW080", "LIM001", "LIM003", "LIM004", "LIM160", "LIM170")
TABLE = """
services: {{web: {{load: 4000/s, calls: [{{to: it, access: write, payload: 1kB}}]}}}}
datastores: {{it: {{technology: dynamodb, partition_key: {}}}}}
"""
STREAM = """
services: {{web: {{load: {rate}/s, publishes: [{{to: bus/it, size: 100B}}]}}}}
brokers:
  bus: {{technology: kinesis, topics: {{it: {{partitions: 6, partition_key: {{name: depot, hottest: 40%}}}}}}}}
"""
HOT_KEYS = {
    "a hot tenant": (TABLE.format("{name: tenant, hottest: 40%}"), 2),
    "a date": (TABLE.format("{name: day, grows: each-period}"), 2),
    "a date with a measured share": (TABLE.format("{name: day, grows: each-period, hottest: 40%}"), 2),
    "a shard of a stream": (STREAM.format(rate=3000), 2),
    "a stream with little room for the other keys": (STREAM.format(rate=4700), 2),
    "a date, with much data under it": (
        "datastores: {it: {technology: cassandra, size: 6TB, shards: 8, partition_key: {grows: each-period}}}",
        2,
    ),
    "a wide row": (
        "datastores: {it: {technology: cassandra, size: 1TB, records: 1000000, partition_key: {cardinality: 100}}}",
        1,
    ),
}


@pytest.mark.parametrize(("text", "alternatives"), HOT_KEYS.values(), ids=HOT_KEYS)
def test_each_way_to_cool_a_key_leaves_headroom(text, alternatives) -> None:
    ways = [way.text for way in findings_of(yaml.safe_load(text), *KEY_CHECKS)[0].alternatives]
    assert len(ways) == alternatives
    for way in ways:
        system = yaml.safe_load(text)
        component = system["datastores"]["it"] if "datastores" in system else system["brokers"]["bus"]["topics"]["it"]
        fields = quoted(way)
        if split := fields.pop("partition_key.split", None):
            component["partition_key"]["split"] = split
        if partitions := re.search(r"`partitions` to (\d+)", way):
            component["partitions"] = int(partitions[1])
        component |= fields
        assert findings_of(system, *KEY_CHECKS) == [], way


SETTINGS = [
    ("LIM130", "caches: {it: {technology: redis, settings: {maxmemory-policy: noeviction}}}"),
    ("LIM130", "datastores: {it: {technology: redis, settings: {maxmemory-policy: allkeys-lru}}}"),
    ("LIM131", "datastores: {it: {technology: redis, nodes: 1, rpo: 0s, settings: {appendonly: 'no'}}}"),
    ("LIM131", "brokers: {it: {technology: redis, nodes: 1, durability: memory, settings: {save: none}}}"),
    ("LIM122", "datastores: {it: {technology: postgresql, settings: {idle_in_transaction_session_timeout: 0}}}"),
    ("LIM104", "brokers: {it: {technology: kafka, settings: {unclean.leader.election.enable: true}}}"),
    (
        "LIM161",
        "datastores: {it: {technology: cassandra, consistency: linearizable, replication: {factor: 3},"
        " settings: {read_consistency: ONE, write_consistency: ONE}}}",
    ),
]


@pytest.mark.parametrize(("code", "text"), SETTINGS)
def test_a_setting_is_quoted_with_its_value_and_its_place(code, text) -> None:
    system = yaml.safe_load(text)
    remedy = remedy_of(system, code)
    component = next(section["it"] for section in system.values() if "it" in section)
    assert "}` on 'it'" in remedy
    assert ("remove `durability`" in remedy) == ("durability" in component)
    component["settings"] = component.get("settings", {}) | quoted(remedy)["settings"]
    assert findings_of(system, code) == []


def test_a_limit_in_milliseconds_is_also_said_in_minutes() -> None:
    system = yaml.safe_load("""
        services: {worker: {consumes: [{from: bus/videos, processing: {p99: 50m}}]}}
        brokers: {bus: {technology: rabbitmq@3.13, settings: {consumer_timeout: 1800000}, topics: {videos: {}}}}
    """)
    remedy = remedy_of(system, "LIM002", "LIM003")
    # 50m are 80% of 62.5m, and the next round duration is 90m.
    assert remedy.startswith(
        "Raise `consumer_timeout` on 'bus' to 90m (`settings: {consumer_timeout: 5400000}` in the manifest)."
    )
    system["brokers"]["bus"] |= quoted(remedy)
    assert findings_of(system, "LIM002", "LIM003") == []


@pytest.mark.parametrize(
    ("technology", "advice"),
    [
        ("postgresql@12", "Upgrade to `16` (supported until 2028-11-09) or later. Test the upgrade on a copy first."),
        ("mysql@5.7", "don't skip any release series"),
        ("kafka@3.6", "Upgrade to the latest release (newer than `3.8`)."),  # 3.8 ends in 17 days
    ],
)
def test_an_upgrade_lasts_and_fits_its_product(technology, advice) -> None:
    section = "brokers" if technology.startswith("kafka") else "datastores"
    assert advice in remedy_of({section: {"it": {"technology": technology}}}, "OPS103")
