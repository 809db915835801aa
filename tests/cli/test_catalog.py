"""`archlint catalog`."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

import pytest

from archlint.engine import exit_codes
from archlint.plugin import Check

if TYPE_CHECKING:
    from tests.support.command_line import Run

pytestmark = pytest.mark.tier("ci")


def test_the_catalog_of_checks_is_a_table(archlint: Run, known: Check) -> None:
    lines = archlint("catalog", "checks").out.splitlines()
    assert lines[0] == "ABC001  no-owner               warning  Service   A service states no owner."
    assert [line.split()[0] for line in lines[1:]] == [f"MAN00{n}" for n in range(1, 7)]


def test_the_catalog_of_checks_as_json(archlint: Run, known: Check) -> None:
    document = json.loads(archlint("catalog", "checks", "--format", "json").out)
    assert list(document) == ["version", "kind", "items"]
    assert (document["version"], document["kind"]) == (1, "checks")
    assert document["items"][0] == {
        "id": "ABC001",
        "name": "no-owner",
        "core": [],
        "severity": "warning",
        "subject": "Service",
        "summary": "A service states no owner.",
        "needs": ["owner"],
        "subsumes": ["ABC002"],
        "laws": [],
        "status": "stable",
        "since": "0.2",
        "default": True,
    }
    assert all(list(item) == list(document["items"][0]) for item in document["items"])


def test_the_catalog_of_limits_states_values_and_sources(archlint: Run) -> None:
    document = json.loads(archlint("catalog", "limits", "--format", "json").out)
    limits = document["items"]
    assert {limit["technology"] for limit in limits} >= {"etcd", "kafka", "postgresql"}
    for limit in limits:
        assert {"id", "technology", "kind", "value", "unit", "source"} <= set(limit)
        assert set(limit["source"]) == {"title", "url", "year"}
    assert [limit["id"].split("/")[0] for limit in limits] == [limit["technology"] for limit in limits]


KINDS = [
    "checks",
    "laws",
    "limits",
    "capacities",
    "technologies",
    "capabilities",
    "primitives",
    "patterns",
    "system-patterns",
    "incidents",
    "problems",
]


@pytest.mark.parametrize("kind", KINDS)
def test_every_kind_has_a_table_and_a_json_form(archlint: Run, kind: str) -> None:
    document = json.loads(archlint("catalog", kind, "--format", "json").out)
    lines = archlint("catalog", kind).out.splitlines()
    assert document["kind"] == kind
    items = [*document["items"], *document.get("items_without_value", ())]
    assert [line.split("  ")[0] for line in lines] == [item["id"] for item in items]


def test_the_catalog_without_a_kind_counts(archlint: Run) -> None:
    document = json.loads(archlint("catalog", "--format", "json").out)
    assert [item["id"] for item in document["items"]] == KINDS
    assert all(item["count"] > 0 for item in document["items"])


def test_an_unknown_kind_is_wrong_usage(archlint: Run) -> None:
    assert archlint("catalog", "limit").code == exit_codes.USAGE
