"""What the checks say of whole systems."""

from __future__ import annotations

import datetime
from functools import cache
from pathlib import Path

import pytest
import yaml

from archlint.engine.findings.results import Report
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import INFO, WARNING
from archlint.report import RenderOptions, render
from archlint.testing import lint

SYSTEMS = Path(__file__).parents[3] / "fixtures" / "systems"


@cache
def report_of(name: str) -> Report:
    path = SYSTEMS / name
    return lint(path.read_bytes(), name=path.name, today=datetime.date(2026, 11, 20))


def test_the_storefront_lints_clean() -> None:
    """A healthy system gets no finding above info: for every check that was or will be added."""
    report = report_of("storefront.archlint.yaml")
    assert [f"{f.place.line} {f.code} {f.message}" for f in report.findings if f.severity > INFO] == []
    assert report.faults == ()


@pytest.mark.tier("ci")
@pytest.mark.parametrize("path", sorted(SYSTEMS.glob("*.archlint.yaml")), ids=lambda path: path.name)
def test_every_system_is_a_valid_manifest(path: Path) -> None:
    report = report_of(path.name)
    assert [f.message for f in report.findings if f.code in {f"MAN00{n}" for n in range(1, 7)}] == []
    assert report.faults == ()


@pytest.mark.parametrize("name", ["payments-repaired.archlint.yaml", "parcels.archlint.yaml"])
def test_a_healthy_system_has_no_finding_above_info(name: str) -> None:
    report = report_of(name)
    assert [f"{f.place.line} {f.code} {f.message}" for f in report.findings if f.severity >= WARNING] == []


def test_every_seeded_risk_is_found_at_its_route_and_line() -> None:
    report = report_of("payments-risky.archlint.yaml")
    found = {(f.code, f.path, f.place.line) for f in report.findings}
    text = (SYSTEMS / "payments-risky.expected.yaml").read_text(encoding="utf-8")
    seeded = {(risk["code"], risk["route"], risk["line"]) for risk in yaml.safe_load(text)["expected"]}
    assert seeded - found == set()


def screen_of(report: Report) -> str:
    return render(report, "text", RenderOptions(columns=200))


def test_the_first_screen_shows_or_counts_every_seeded_risk() -> None:
    """There are more than fit, so the screen shows errors and counts the rest."""
    report = report_of("payments-risky.archlint.yaml")
    text = (SYSTEMS / "payments-risky.expected.yaml").read_text(encoding="utf-8")
    severities = {(finding.code, finding.path): finding.severity for finding in report.findings}
    seeded = [(risk["code"], risk["route"]) for risk in yaml.safe_load(text)["expected"]]
    assert {code for code, route in seeded if severities[code, route] == INFO} == {
        "LAW126",
        "MAN010",
        "PRM080",
        "PRM082",
    }
    assert f"{report.summary.error} errors, {report.summary.warning} warnings" in screen_of(report)


PLANTED = {
    "services.settlement.calls[ledger].idempotency": "none",
    "services.notifications.consumes[events/payments].dedupe": "none",
    "services.hsm-proxy.replicas": "1",
    "services.payments.zones": "[eu-central-1a]",
    "datastores.ledger.failover": "none",
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("is_stated", [True, False], ids=["stated", "left out"])
@pytest.mark.parametrize("route", PLANTED)
def test_a_risk_that_is_planted_alone_is_found_or_asked_for_on_the_first_screen(route: str, is_stated: bool) -> None:
    text = (SYSTEMS / "payments-repaired.archlint.yaml").read_bytes()
    override = f"{route}={PLANTED[route] if is_stated else ''}"
    today = datetime.date(2026, 11, 20)
    report = run(Request(today=today, paths=("-",), stdin=text, stdin_filename="a.yaml", overrides=(override,)))
    screen = screen_of(report)
    found = [finding for finding in report.findings if finding.path == route and finding.severity >= WARNING]
    assert any(f" {finding.code} " in screen for finding in found) or f"  {route}: " in screen, screen
