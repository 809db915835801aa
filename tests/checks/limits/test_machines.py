"""LIM010 against published sizings: what is known to work gets no warning, and a twentieth of it does."""

from __future__ import annotations

import json

import pytest

pytestmark = pytest.mark.tier("ci")

SIZINGS = {
    "Netflix, a million writes": ("cassandra", "m5.xlarge", 285, "writes", 1e6),
    "PostgresBench on RDS": ("postgresql", "db.m6g.xlarge", 2, "writes", 4700),
    "pg_doorman, prepared reads": ("postgresql", "m5.8xlarge", 1, "reads", 230e3),
    "RDS for MySQL, 32 vCPU": ("mysql", "db.r6g.8xlarge", 2, "writes", 17_500),
    "Valkey with I/O threads": ("valkey", "c7g.4xlarge", 1, "writes", 1.19e6),
    "Elasticsearch, log lines": ("elasticsearch", "m5.2xlarge", 3, "writes", 370e3),
    "ScyllaDB, its own guide": ("scylladb", "i4i.4xlarge", 3, "writes", 100e3),
}
"""Each is the source of its row in capacities.yaml, on machines of AWS with as many processors."""


def severities(archlint, tmp_path, technology: str, machine: str, nodes: int, kind: str, rate: float, more: str = ""):
    store = f"technology: {technology}, nodes: {nodes}, settings: {{instance_type: {machine}}}{more}"
    file = tmp_path / "archlint.yaml"
    file.write_text(
        f"archlint: 1\nsystem: {{name: a}}\ndatastores:\n  b: {{{store}, load: {{{kind}: {rate:.0f}/s}}}}\n"
    )
    report = json.loads(archlint("check", file, "--select", "LIM010", "--format", "json").out)
    return [finding["severity"] for finding in report["findings"]]


@pytest.mark.parametrize("name", SIZINGS)
def test_a_published_sizing(name: str, archlint, tmp_path) -> None:
    *store, rate = SIZINGS[name]
    assert severities(archlint, tmp_path, *store, rate) in ([], ["info"])
    assert severities(archlint, tmp_path, *store, rate / 4) == []
    assert severities(archlint, tmp_path, *store, rate * 20) == ["warning"]


def test_a_stated_capacity_wins_over_the_estimate(archlint, tmp_path) -> None:
    assert severities(archlint, tmp_path, "cassandra", "m5.large", 3, "writes", 1e6, ", capacity: {writes: 2M/s}") == []


def test_headroom_and_the_catalogue_show_the_same_figure(archlint, tmp_path) -> None:
    severities(archlint, tmp_path, "cassandra", "m5.xlarge", 6, "writes", 9600)
    items = json.loads(archlint("catalog", "capacities", "--format", "json").out)["items"]
    (usual,) = (item["usual"] for item in items if item["id"] == "cassandra operations")
    (wall,) = json.loads(archlint("headroom", tmp_path / "archlint.yaml", "--format", "json").out)["walls"]
    assert (wall["resource"], wall["at"]) == ("estimated capacity", pytest.approx(24 * usual / 9600, rel=0.01))
