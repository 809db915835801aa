"""A change that raises a value beyond the limit of some plans asks for the plan. No other change does."""

from __future__ import annotations

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import run_gate

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

MANIFEST = """\
archlint: 1
system: {{name: shop}}
flows: {{buy: {{entry: web, peak: {peak}, slo: 99.9%}}}}
services:
  web:
    replicas: {replicas}
    publishes: [{{to: {broker}/receipts, size: {size}}}]
brokers:
  {broker}:
    technology: {technology}
    topics: {{receipts: {{partitions: 1}}}}
    {settings}
"""
SMALL = {"peak": "200/s", "replicas": 3, "broker": "events", "size": "1kB", "technology": "event-hubs", "settings": ""}
LARGE = {"size": "100kB"}


def asks_for_plan(archlint, base, head):
    commit({"archlint.yaml": MANIFEST.format(**SMALL | base)})
    write({"archlint.yaml": MANIFEST.format(**SMALL | base | head)})
    _, report = run_gate(archlint, questions=True)
    return any(".settings." in verdict.get("advice", "") for verdict in report["since"]["files"])


@pytest.mark.parametrize(
    ("base", "head"),
    [
        ({}, LARGE),
        ({}, {"peak": "5000/s"}),
        ({"size": "20kB"}, LARGE),
        ({"technology": "service-bus", "peak": "1/s"}, {"size": "500kB"}),
    ],
)
def test_a_value_that_outgrows_a_plan_asks_for_it(archlint, base, head):
    assert asks_for_plan(archlint, base, head)


@pytest.mark.parametrize(
    ("base", "head"),
    [
        ({}, {"size": "2kB"}),
        (LARGE, {"replicas": 4}),
        (LARGE, {"size": "20kB"}),
        ({"size": "400kB"}, {"size": "20kB"}),
        (LARGE, {"broker": "hub", "replicas": 4}),
        ({"settings": "settings: {tier: dedicated}"}, LARGE),
    ],
)
def test_other_changes_do_not_ask(archlint, base, head):
    assert not asks_for_plan(archlint, base, head)
