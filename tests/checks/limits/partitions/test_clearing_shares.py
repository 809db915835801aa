"""LAW080's clearing value, its question, its fix and `headroom` all describe the same limit."""

from __future__ import annotations

import re

import pytest

from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.plugin import WARNING
from archlint.queries.headroom import headroom
from archlint.testing import TODAY, lint

TOPIC = """
archlint: 1
system: {name: auction}
flows: {bid: {entry: api, peak: 200/s, slo: 99.9%%}}
services:
  api: {replicas: 3, calls: [lots], publishes: [{to: log/bids%s}]}
  ranker: {replicas: %d, consumes: [{from: log/bids, per_instance: 90/s}]}
datastores: {lots: {}}
brokers: {log: {technology: kafka, topics: {bids: {partitions: 12, partition_key: {name: lot_idHOTTEST}}}}}
"""
STORE = """
archlint: 1
system: {name: auction}
flows: {bid: {entry: api, peak: 2000/s, slo: 99.9%%%s}}
services: {api: {replicas: 3, calls: [{to: lots, access: write}]}}
datastores: {lots: {shards: 10, capacity: {writes: 10k/s}, partition_key: {name: lot_idHOTTEST}}}
"""

SYSTEMS = {
    "3 consumers": (TOPIC % (", share: 100%", 3), 17.5, (120 + 80 / 3) / 90),  # 35 + 165 / 3 = 90
    "12 consumers": (TOPIC % (", share: 100%", 12), 40, (120 + 80 / 12) / 90),  # 80 + 120 / 12 = 90
    "assumed load": (TOPIC % ("", 3), 16.6, (120 + 80 / 3) / 90),  # twice an even share is lower than 17.5%
    "shards": (STORE % "", 44.4, (1200 + 800 / 10) / 1000),  # 889 + 1111 / 10 = 1000
    "surge": (STORE % ", surge: 2x", 16.6, 2 * (1200 + 800 / 10) / 1000),  # 667 + 3333 / 10 = 1000
}
"""Each system, the largest percentage of one key that gets no warning, and the usage if that key gets 60%."""


def with_hottest(system, percent):
    return system.replace("HOTTEST", f", hottest: {percent:g}%")


def warnings(system, percent):
    findings = lint(with_hottest(system, percent), select=("LAW080",)).findings
    return [finding for finding in findings if finding.severity >= WARNING]


@pytest.mark.parametrize("name", SYSTEMS)
def test_the_value_is_the_largest_share_without_a_warning(name):
    system, largest, _ = SYSTEMS[name]
    assert not warnings(system, largest)
    for percent in (largest + 0.1, 60):
        (finding,) = warnings(system, percent)
        assert [clear.value for clear in finding.clears_when] == [f"{largest}%"]


@pytest.mark.parametrize("name", SYSTEMS)
def test_the_fix_stays_below_that_share(name):
    system, largest, _ = SYSTEMS[name]
    (finding,) = warnings(system, 60)
    assert float(re.search(r"hottest: ([\d.]+)%", finding.remedy)[1]) <= largest


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", SYSTEMS)
def test_check_and_headroom_give_the_same_usage(name, tmp_path):
    system, _, usage = SYSTEMS[name]
    file = tmp_path / "archlint.yaml"
    file.write_text(with_hottest(system, 60))
    request = Request(today=TODAY, paths=(str(file),))
    (wall,) = (wall for wall in headroom(load_workspace(request).analyses, request, 10).limits if wall.code == "LAW080")
    (finding,) = warnings(system, 60)
    assert [finding.exposure, wall.used, 1 / wall.at] == pytest.approx([usage] * 3, rel=1e-3)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", SYSTEMS)
def test_the_question_names_the_same_share(name):
    system, largest, _ = SYSTEMS[name]
    questions = lint(system.replace("HOTTEST", "")).questions
    (question,) = (question for question in questions if question.path.endswith("partition_key.hottest"))
    assert f"{largest}%" in question.in_short


@pytest.mark.parametrize(("name", "keys"), [("3 consumers", 3), ("assumed load", 3), ("assumed load", 6)])
def test_no_share_is_given_that_so_few_keys_cannot_have(name, keys):
    system, _, _ = SYSTEMS[name]
    (finding,) = warnings(system.replace("lot_id", f"lot_id, cardinality: {keys}"), 60)
    assert not finding.clears_when
