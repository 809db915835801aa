"""A finding about a load names its main sources, and what it assumes of a consumer."""

from __future__ import annotations

import json
import re

import pytest

from tests.support.gate.repository import write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

WEB = "web: {replicas: 4, capacity: {concurrency: 16, service_time: 300ms}}"


def finding_of(archlint, text, code):
    write({"archlint.yaml": "archlint: 1\nsystem: {name: shop}\n" + text})
    report = json.loads(archlint("check", "--format", "json").out)
    return next(finding for finding in report["findings"] if finding["code"] == code)


def sources(finding):
    return re.findall(r"([\d.]+\w*/s) from (?:the )?'?(\w+)", finding["message"])


def callers(*rates, to="web"):
    return ", ".join(f"s{index}: {{calls: [{{to: {to}, rate: {rate}/s}}]}}" for index, rate in enumerate(rates))


@pytest.mark.parametrize(
    ("text", "code", "expected"),
    [
        (f"flows: {{buy: {{entry: web, peak: 400/s}}}}\nservices: {{{WEB}}}", "LAW020", []),
        (f"flows: {{buy: {{entry: a, peak: 400/s}}}}\nservices: {{a: {{calls: [web]}}, {WEB}}}", "LAW020", []),
        (
            "flows: {buy: {entry: a, peak: 100/s}}\n"
            f"services: {{a: {{calls: [{{to: web, per_request: 4}}]}}, {WEB}}}",
            "LAW020",
            [("400/s", "a")],
        ),
        (
            f"flows: {{buy: {{entry: web, peak: 60/s}}}}\nservices: {{{callers(160)}, {WEB}}}",
            "LAW020",
            [("160/s", "s0"), ("60/s", "buy")],
        ),
        (
            f"services: {{{callers(10, 200, 20, 90)}, {WEB}}}",
            "LAW020",
            [("200/s", "s1"), ("90/s", "s3"), ("30/s", "2")],
        ),
        (f"services: {{{callers(160, 60)}, {WEB.replace('replicas', 'load: 300/s, replicas')}}}", "LAW020", []),
        (
            f"services: {{{callers(70, 40, to='cards')}}}\nexternals: {{cards: {{rate_limit: 100/s}}}}",
            "LIM009",
            [("70/s", "s0"), ("40/s", "s1")],
        ),
        (
            "services:\n  a: {publishes: [{to: log/t, rate: 100/s, size: 1kB}]}\n"
            "  b: {publishes: [{to: log/t, rate: 20/s, size: 150kB}]}\n"
            "brokers: {log: {technology: kinesis, topics: {t: {partitions: 2}}}}",
            "LIM170",
            [("3MB/s", "b"), ("100kB/s", "a")],
        ),
    ],
    ids=["flow", "passed on", "multiplied", "flow and caller", "many", "declared", "rate limit", "bytes"],
)
def test_the_sources_are_named_unless_the_load_is_one_peak(archlint, text, code, expected):
    assert sources(finding_of(archlint, text, code)) == expected


@pytest.mark.parametrize(
    ("consume", "call", "is_assumed"), [("", "", True), ("", ", per_request: 1", False), (", batch: 1", "", False)]
)
def test_one_write_per_message_is_named_as_an_assumption(archlint, consume, call, is_assumed):
    text = f"""\
services:
  shipper: {{consumes: [{{from: log/events{consume}}}], calls: [{{to: sink, access: write{call}}}]}}
brokers: {{log: {{technology: kafka, topics: {{events: {{load: 5000/s}}}}}}}}
datastores: {{sink: {{technology: s3}}}}
"""
    assert ("`per_request`" in json.dumps(finding_of(archlint, text, "LIM004"))) == is_assumed
