"""The Fixes of duplicates, leases and single points: each fits the manifest, and typing it ends the finding."""

from __future__ import annotations

import re

import pytest
import yaml

from archlint.engine.registration import load_registry
from archlint.testing import lint

REGISTRY = load_registry()
FLOWS = {"buy": {"entry": "api", "slo": "99.9%"}}


def findings(manifest, *codes):
    text = yaml.safe_dump({"archlint": 1, "system": {"name": "shop"}, **manifest}, sort_keys=False)
    report = lint(text.encode(), select=codes, registry=REGISTRY)
    assert [finding.message for finding in report.findings if finding.code not in codes] == []
    return report.findings


def quoted_fields(text):
    return yaml.safe_load("\n".join(re.findall(r"`([\w]+: [^`]+)`", text)))


def calling(vendor, **call):
    api = {"replicas": 3, "calls": [{"to": "vendor", **call}]}
    return {"flows": FLOWS, "services": {"api": api}, "externals": {"vendor": vendor}}


@pytest.mark.parametrize(
    ("vendor", "start"),
    [
        ({"technology": "stripe"}, "Send 'vendor' the same idempotency key"),
        ({}, "If 'vendor' supports idempotency keys"),
        ({"technology": "twilio"}, "If a duplicate notification is worse than a lost one, retry only"),
    ],
)
def test_a_key_is_advised_outright_only_for_a_provider_that_is_known_to_honour_one(vendor, start):
    (finding,) = findings(calling(vendor, access="write", retries=2), "PRM070")
    assert finding.remedy.startswith(start)


@pytest.mark.parametrize(("dedupe", "key"), [({"by": "order_id"}, "order_id"), ("none", "event_id")])
@pytest.mark.parametrize("way", [0, 1])
def test_both_ways_to_write_once_at_a_provider_end_the_finding(dedupe, key, way):
    manifest = calling({}, access="write")
    manifest["brokers"] = {"bus": {"technology": "kafka", "topics": {"orders": {}}}}
    manifest["services"]["api"]["consumes"] = [{"from": "bus/orders", "dedupe": dedupe}]
    del manifest["flows"]
    (finding,) = findings(manifest, "PRM072")
    ways = [quoted_fields(text) for text in finding.remedy.split("If 'vendor' doesn't support idempotency keys")]
    assert ways[0] == {"idempotency": {"key": key}}
    manifest["services"]["api"]["calls"][0] |= ways[way]
    assert findings(manifest, "PRM072") == ()


@pytest.mark.parametrize(("call", "is_assumed"), [({}, True), ({"in": ["buy"]}, False)])
def test_a_flow_that_is_only_assumed_to_write_is_named_as_an_assumption(call, is_assumed):
    manifest = calling({"technology": "stripe"}, access="read-write", **call)
    manifest["flows"] = {"buy": {"entry": "api", "retries": {"attempts": 2}}, "browse": {"entry": "api"}}
    (finding,) = findings(manifest, "PRM070")
    assert any("the 'buy' flow makes this write" in assumption for assumption in finding.also_assumes) == is_assumed


@pytest.mark.parametrize(
    ("technology", "p99", "words"),
    [
        ("sqs", "4m", "to 12m to allow for"),
        ("sqs", "4h", "to 5h."),  # 3 x 4h is the most that SQS allows
        ("sqs", "11h", "Split the work"),
    ],
)
def test_a_lease_has_room_for_the_slowest_messages_within_what_the_broker_allows(technology, p99, words):
    consume = {"from": "bus/orders", "lease": "1m", "processing": {"p99": p99}}
    brokers = {"bus": {"technology": technology, "topics": {"orders": {}}}}
    (finding,) = findings({"services": {"api": {"consumes": [consume]}}, "brokers": brokers}, "PRM074")
    assert words in finding.remedy


@pytest.mark.parametrize(
    ("technology", "service", "consume"),
    [
        ("azure-service-bus", {"technology": "azure-functions"}, {"lease": "1m", "processing": {"p99": "4m"}}),
        ("azure-service-bus", {}, {"processing": {"p99": "20m"}}),
        ("pubsub", {}, {"processing": {"p99": "2h"}}),
        ("rabbitmq@3.13", {}, {"processing": {"p99": "50m"}}),
    ],
)
def test_a_setting_that_holds_a_message_for_longer_ends_the_finding(technology, service, consume):
    consume = {"from": "bus/orders", **consume}
    components = {
        "api": {**service, "consumes": [consume]},
        "bus": {"technology": technology, "topics": {"orders": {}}},
    }
    manifest = {"services": {"api": components["api"]}, "brokers": {"bus": components["bus"]}}
    (finding,) = findings(manifest, "PRM074")
    components[re.search(r"` on '(\w+)'", finding.remedy)[1]] |= quoted_fields(finding.remedy)
    assert findings(manifest, "PRM074", "LIM001", "LIM002", "LIM003") == ()


@pytest.mark.parametrize(
    ("vendor", "call", "condition"),
    [
        ({}, {"access": "read"}, "If 'buy' can tolerate stale data, serve cached responses while 'vendor' is down"),
        ({}, {"access": "write"}, "If 'buy' doesn't need to wait for 'vendor'"),
        ({}, {}, "If 'buy' can work without 'vendor'"),
        (
            {"technology": "stripe"},
            {"access": "write"},
            "If 'buy' must work while 'vendor' is down, add a second provider",
        ),
    ],
)
def test_a_way_around_a_provider_has_its_condition_and_the_way_to_accept_the_risk(vendor, call, condition):
    (finding,) = findings(calling(vendor, **call), "LAW120")
    assert finding.remedy.startswith(condition)
    assert "`# archlint: ignore[LAW120] REASON`" in finding.remedy


@pytest.mark.parametrize(("sla", "objective"), [("99.5%", "99%"), ("99.85%", "99.5%"), ("99%", "98%")])
def test_the_lower_objective_is_a_usual_one_that_leaves_half_of_the_budget(sla, objective):
    manifest = calling({"sla": sla})
    (finding,) = findings(manifest, "LAW102")
    assert f"lower the 'buy' SLO to {objective} " in finding.remedy
    assert findings(manifest | {"flows": {"buy": {"entry": "api", "slo": objective}}}, "LAW102", "LAW103") == ()


@pytest.mark.parametrize(
    ("zone", "topology", "zones"),
    [
        ("eu-west-1b", {}, ["eu-west-1b", "eu-west-1a"]),
        ("north", {}, ["north", "NEW_ZONE_1"]),
        ("north", {"regions": {"us": {"zones": ["far"]}, "eu": {"zones": ["north", "south"]}}}, ["north", "south"]),
    ],
)
def test_a_second_zone_is_named_in_the_same_region(zone, topology, zones):
    api = {"replicas": 4, "zones": [zone]}
    manifest = {"topology": topology, "flows": FLOWS, "services": {"api": api}}
    (finding,) = findings(manifest, "LAW121")
    assert quoted_fields(finding.remedy) == {"zones": zones}
    api["zones"] = zones
    assert findings(manifest, "LAW121") == ()


def test_a_lost_zone_names_only_the_flows_that_need_what_it_takes_down():
    services = {"api": {"replicas": 4, "zones": ["a"]}, "admin": {"replicas": 1, "zones": ["a"]}}
    flows = FLOWS | {"edit": {"entry": "admin", "slo": "99.9%"}}
    (finding,) = findings({"flows": flows, "services": services}, "LAW121")
    assert "'api' runs entirely in zone 'a'. Losing that zone takes down the 'buy' flow for" in finding.message


def test_a_second_region_is_advised_for_all_that_a_flow_needs():
    zones = ["eu-west-1a", "eu-west-1b"]
    api = {"replicas": 4, "zones": zones, "calls": [{"to": "db"}]}
    store = {"technology": "postgresql", "nodes": 1, "zones": zones[:1]}
    (finding,) = findings({"flows": FLOWS, "services": {"api": api}, "datastores": {"db": store}}, "LAW122")
    assert "set the rebuild time on 'db'" in finding.remedy
    assert "run 'api' and 'db' in a second region" in finding.remedy


def test_three_copies_of_a_topic_bring_no_finding_on_its_in_sync_replicas():
    topic = {"replication_factor": 1}
    api = {"replicas": 3, "publishes": [{"to": "bus/orders", "acks": "all"}]}
    brokers = {"bus": {"technology": "kafka", "nodes": 3, "topics": {"orders": topic}}}
    manifest = {"flows": FLOWS, "services": {"api": api}, "brokers": brokers}
    (finding,) = findings(manifest, "LAW120")
    topic |= quoted_fields(finding.remedy)
    assert findings(manifest, "LAW120", "LIM103") == ()


def test_a_job_keeps_its_restart_and_records_what_it_has_sent():
    call = {"to": "bank", "access": "write", "idempotency": "none"}
    manifest = {"jobs": {"debits": {"restart": "on-failure", "calls": [call]}}, "externals": {"bank": {}}}
    (finding,) = findings(manifest, "PRM070")
    assert "restart: none" not in finding.remedy
    call |= quoted_fields(finding.remedy.partition("If keys aren't supported,")[2])
    assert not findings(manifest, "PRM070")


def test_queued_writes_get_a_consumer():
    manifest = calling({"sla": "99%"}, access="write")
    manifest["brokers"] = {"bus": {"topics": {"orders": {}}}}
    (finding,) = findings(manifest, "LAW102")
    assert "a consumer that replays the writes when 'vendor' recovers" in finding.remedy


def test_a_record_moves_above_the_call_that_it_guards():
    manifest = calling({"duplicates": "harmful"}, access="write", idempotency="none")
    manifest["datastores"] = {"db": {}}
    calls = manifest["services"]["api"]["calls"]
    calls.append({"to": "db", "access": "write"})
    (finding,) = findings(manifest, "PRM073")
    assert "move that call above this one" in finding.remedy
    calls.reverse()
    assert not findings(manifest, "PRM073")
