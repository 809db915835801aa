"""The four analysis commands share one layout, and follow the colour and width rules of `check`."""

from __future__ import annotations

import re
from pathlib import Path

import click
import pytest
import yaml
from click.testing import CliRunner

from archlint.cli.main import group

pytestmark = pytest.mark.tier("ci")

FIXTURES = Path(__file__).resolve().parents[3] / "fixtures"
RIDES = str(FIXTURES / "answers" / "rides.archlint.yaml")
each_command = pytest.mark.parametrize(
    "command",
    [
        ("impact", RIDES),
        ("impact", "--zone", "eu-a", RIDES),
        ("slo", RIDES),
        ("headroom", RIDES),
        ("cost", str(FIXTURES / "costs" / "shop.archlint.yaml")),
    ],
    ids=["ranking", "impact", "slo", "headroom", "cost"],
)


def run(*arguments: str, **environment: str) -> str:
    environment = {"NO_COLOR": "", "FORCE_COLOR": "", "COLUMNS": "200", **environment}
    return CliRunner().invoke(group, arguments, env=environment, catch_exceptions=False).stdout


def rows_of(text: str) -> list[list[str]]:
    return [re.split(r"  +", line.strip()) for line in text.splitlines()]


def manifest(folder: Path, **sections: object) -> str:
    file = folder / "archlint.yaml"
    file.write_text(yaml.safe_dump({"archlint": 1, "system": {"name": "shop"}, **sections}), encoding="utf-8")
    return str(file)


def many_services(folder: Path, count: int) -> str:
    names = [f"svc{index}" for index in range(count)]
    return manifest(
        folder,
        services={name: {"replicas": 1, "cost": "10 USD/month", "capacity": {"per_replica": "20/s"}} for name in names},
        flows={f"use-{name}": {"entry": name, "peak": "10/s", "slo": "99.9%"} for name in names},
    )


@each_command
def test_colour_follows_the_option_and_the_environment(command: tuple[str, ...], tmp_path: Path) -> None:
    plain = run(*command)
    coloured = run(*command, "--color", "always", NO_COLOR="1")
    assert coloured.startswith("\x1b[")
    assert click.unstyle(coloured) == plain
    assert run(*command, FORCE_COLOR="1") == coloured
    assert run(*command, FORCE_COLOR="1", NO_COLOR="1") == plain
    run(*command, "-o", str(tmp_path / "out.txt"), FORCE_COLOR="1")
    saved, _, _ = (tmp_path / "out.txt").read_text("utf-8").rpartition("\nWritten by archlint")
    assert saved == run(*command, COLUMNS="100")


@each_command
@pytest.mark.parametrize("width", [50, 80, 120])
def test_output_fits_the_terminal(command: tuple[str, ...], width: int) -> None:
    assert width // 2 < max(map(len, run(*command, COLUMNS=str(width)).splitlines())) <= width


@pytest.mark.parametrize("command", ["impact", "slo", "headroom", "cost"])
def test_25_components_all_get_a_row_and_a_large_system_says_what_is_omitted(command: str, tmp_path: Path) -> None:
    row = re.compile(r"^(?:use-)?(svc\d+)\b", re.MULTILINE)
    hint = "`--of " if command == "slo" else "`--format json`"
    small = run(command, many_services(tmp_path, 25))
    assert len(set(row.findall(small))) == 25
    assert hint not in small
    large = run(command, many_services(tmp_path, 80))
    assert len(set(row.findall(large))) <= 50
    assert hint in large


@pytest.mark.parametrize(
    ("availability", "window", "budget"),
    [
        # 30 days have 43,200 minutes, and 7 days have 10,080.
        ("99.95%", "30d", "22m of downtime expected per month, 43.2m allowed"),
        ("99%", "7d", "101m of downtime expected per 7d, 10.1m allowed"),
        ("99.8995%", "30d", "43.4m of downtime expected per month, 43.2m allowed"),
    ],
)
def test_slo_shows_downtime_in_minutes(availability: str, window: str, budget: str, tmp_path: Path) -> None:
    file = manifest(
        tmp_path,
        services={"web": {"own": {"availability": availability, "repair": "20m"}}},
        flows={"buy": {"entry": "web", "slo": {"availability": "99.9%", "window": window}}},
    )
    rows = {row[0]: row[-1] for row in rows_of(run("slo", file))}
    assert rows["Error budget"] == budget
    assert rows["Outages"].endswith("(average 20m)")


def test_a_flow_has_only_rows_with_a_value() -> None:
    text = run("slo", RIDES)
    book, quote = (rows_of(block)[1:] for block in text.split("\n\n") if block.startswith(("book\n", "quote\n")))
    assert {row[0] for row in quote} - {row[0] for row in book} == {"Full responses"}
    assert "No SLO" not in text
    assert "no estimate" not in text
    assert text.count("`latency.p99`") == 2


@pytest.mark.parametrize(("failover", "later"), [({"automatic": True}, "Interrupted"), ({}, "At risk")])
def test_a_flow_recovers_after_a_failover_only_if_that_is_automatic(failover: dict, later: str, tmp_path: Path) -> None:
    database = {"nodes": 2, "replication": {"mode": "sync"}, "failover": {"time": "90s", **failover}}
    file = manifest(
        tmp_path,
        services={"web": {"replicas": 2, "calls": [{"to": "db", "access": "write"}]}},
        datastores={"db": {"technology": "postgresql", **database}},
        flows={"buy": {"entry": "web", "peak": "80/s"}},
    )
    text = run("impact", "--down", "db:1", file)
    assert [row[:2] for row in rows_of(text)[2:4]] == [["Flow", "Status"], ["buy", later]]
    assert "'buy' (all, 80/s)" in text
    assert ("recovers after 90s" in text) == (later == "Interrupted")


def test_slo_prints_no_number_for_a_flow_without_any_data(tmp_path: Path) -> None:
    file = manifest(
        tmp_path,
        services={"web": {"calls": ["psp"]}},
        externals={"psp": {}},
        flows={"buy": {"entry": "web", "slo": "99.9%"}},
    )
    rows = {row[0]: row[1:] for row in rows_of(run("slo", file))}
    verdict, detail = rows["Availability"]
    assert verdict == "Uncertain"
    assert re.findall(r"[\d.]+%", detail) == ["99.9%"]
    assert "`externals.psp.measured.availability`" in detail
    assert rows["Error budget"] == ["43.2m allowed per month"]
