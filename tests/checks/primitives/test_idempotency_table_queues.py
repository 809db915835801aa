"""A queue in a database table delivers at least once by default."""

import pytest

from archlint.plugin import ERROR, WARNING
from tests.support.checks.linting import found


def duplicates(broker="runs_on: [db]", topic="", consume="", store="postgresql"):
    text = f"""
services: {{worker: {{consumes: [{{from: table/jobs, {consume}}}], calls: [{{to: cards, access: write}}]}}}}
brokers: {{table: {{topics: {{jobs: {{{topic}}}}}, {broker}}}}}
datastores: {{db: {{technology: {store}}}}}
externals: {{cards: {{technology: stripe}}}}
"""
    return found("PRM072", text)


@pytest.mark.parametrize("technology", ["", "technology: oban", "technology: postgresql"])
def test_the_default_raises_a_warning_that_names_it(technology):
    (finding,) = duplicates(f"runs_on: [db], {technology}")
    assert finding.severity == WARNING
    assert "at-least-once delivery" in finding.assumes


@pytest.mark.parametrize("change", [{"broker": ""}, {"store": "redis"}, {"topic": "delivery: at-most-once"}])
def test_the_default_applies_only_to_a_table_without_a_declared_delivery(change):
    assert not duplicates(**change)


def test_declared_retries_keep_the_full_severity():
    (finding,) = duplicates(consume="max_deliveries: 5, dedupe: none, duplicates: harmful")
    assert finding.severity == ERROR
