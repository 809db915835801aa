"""One fact decides on each of the three risks. A row gives the verdict of one check for each value of that fact.

The tables are in `near_misses/`, with one file for each risk. A row has:

    name       what the fact shows
    check      the code of the check
    manifest   a manifest in which the word FACT stands for the fact
    verdicts   a list of [value of the fact, verdict, words...]

The verdict is the severity of the finding (of two: `warning and info`). Without a finding, it is `asks` if a field is
missing, and else `nothing`. The words are in the text of the finding, or in the missing fields. Words after `NOT ` must
be absent.
"""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.linting import check_sources
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.files.discovery import Source
from archlint.testing import TODAY, lint, whole

TABLES = sorted((Path(__file__).parent / "near_misses").glob("*.yaml"))
ROWS = [row for table in TABLES for row in yaml.load(table.read_bytes(), yaml.CBaseLoader)]
BUY = "flows: {buy: {entry: web, slo: 99.9%}}\n"
CASES = [
    pytest.param(row["check"], row["manifest"].replace("FACT", fact), verdict, words, id=f"{row['name']}: {fact}")
    for row in ROWS
    for fact, verdict, *words in row["verdicts"]
]


def text_of(finding):
    return "\n".join((finding.full_message, finding.remedy, *finding.assumptions))


def judge(code, manifest):
    """Return the verdict of the check, and the text that comes with it."""
    report = lint(whole(manifest), select=(code,))
    assert not report.faults
    assert [finding.message for finding in report.findings if finding.code in MANIFEST_ERRORS] == []
    findings = [finding for finding in report.findings if finding.code == code]
    if findings:
        return " and ".join(finding.severity.label for finding in findings), "\n".join(map(text_of, findings))
    missing = [field for group in report.not_evaluated if group.code == code for field in group.needs]
    return "asks" if missing else "nothing", "\n".join(missing)


@pytest.mark.parametrize(("code", "manifest", "expected", "words"), CASES)
def test_one_fact_decides(code, manifest, expected, words):
    verdict, text = judge(code, manifest)
    assert verdict == expected, text
    for phrase in words:
        if phrase.startswith("NOT "):
            assert phrase.removeprefix("NOT ") not in text
        else:
            assert phrase in text


def test_each_row_has_a_near_miss():
    for row in ROWS:
        outcomes = {tuple(outcome) for _, *outcome in row["verdicts"]}
        assert len(outcomes) > 1, row["name"]


@pytest.mark.parametrize(("hosts", "expected"), [(1, {"web": True, "box": False}), (2, {"web": False})])
def test_a_single_replica_is_a_consequence_of_its_single_host(hosts, expected):
    manifest = BUY + f"services: {{web: {{replicas: 1, runs_on: [box]}}, box: {{replicas: {hosts}}}}}"
    findings = lint(whole(manifest), select=("LAW120",)).findings
    assert {finding.component: finding.is_consequence for finding in findings} == expected


@pytest.mark.parametrize(("zones", "expected"), [("[a]", ["billing.yaml", "shop.yaml"]), ("[a, b]", ["shop.yaml"])])
def test_a_zone_is_reported_in_each_system_that_it_stops(zones, expected):
    shop = whole(f"""{BUY}
services:
  web: {{replicas: 2, zones: [a], calls: [billing/api, {{any_of: [near, far]}}]}}
  near: {{replicas: 2, zones: [a]}}
  far: {{replicas: 2, zones: [b]}}
""")
    billing = f"archlint: 1\nsystem: {{name: billing}}\nservices: {{api: {{replicas: 2, zones: {zones}}}}}"
    sources = [Source("shop.yaml", shop.encode()), Source("billing.yaml", billing.encode())]
    registry = load_registry()
    settings = uniform_settings((registry.find("LAW121"),), "standard")
    findings = check_sources(sources, Request(today=TODAY), settings, registry).findings
    assert sorted(finding.file for finding in findings) == expected
    for finding in findings:
        assert "runs entirely in zone 'a'. Losing that zone" in finding.message
        assert "near" not in finding.message  # far replaces it


def questions_for(field, manifest):
    return [question for question in lint(whole(manifest)).questions if question.path.endswith(field)]


@pytest.mark.parametrize(
    ("consumers", "start"),
    [
        (8, "Above 14.2%, one partition is saturated"),  # (100 / 400 - 1 / 8) / (1 - 1 / 8)
        # The key alone fills the consumer at 25%. With the other keys of its partition it does so sooner.
        (1, "Above 14.2%, 'log/sales' has a hot partition"),
    ],
)
def test_the_pace_of_consumers_bounds_the_hottest_key_only_if_they_divide_the_keys(consumers, start):
    manifest = f"""
services: {{books: {{consumes: [{{from: log/sales, instances: {consumers}, per_instance: 100/s}}]}}}}
brokers: {{log: {{topics: {{sales: {{load: 400/s, partitions: 8, partition_key: shop}}}}}}}}
"""
    (question,) = questions_for("partition_key.hottest", manifest)
    assert question.at_stake.startswith(start)


@pytest.mark.parametrize(
    ("key", "is_asked"), [("name: shop", True), ("name: shop, largest: 1GB", False), ("grows: each-write", False)]
)
def test_the_largest_value_of_a_key_is_asked_unless_it_is_stated_or_one_record(key, is_asked):
    manifest = f"datastores: {{orders: {{technology: cosmos-db, size: 100GB, partition_key: {{{key}}}}}}}"
    assert bool(questions_for("partition_key.largest", manifest)) == is_asked
