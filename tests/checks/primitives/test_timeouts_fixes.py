"""Following the Fixes of timeouts and retries ends without findings, and never cuts off a target's good answers."""

from __future__ import annotations

import datetime
import itertools

import pytest

from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.fixes.stage import alternative_to_try
from archlint.engine.linting import check_sources
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.files.discovery import Source
from archlint.plugin import Severity, quantity
from archlint.testing import lint, whole

REGISTRY = load_registry()
CHECKS = [check for check in REGISTRY.checks if check.code in ("LAW064", "LAW065", "PRM082")]
LAYERS = """
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 100/s, slo: 99.9%}
services:
  web:
    calls: [{to: cart, access: read, timeout: OUTER}]
  cart:
    calls:
      - {to: stock, access: read, timeout: 500ms}
      - {to: prices, access: read, timeout: MIDDLE}
  stock: {}
  prices:
    calls:
      - to: supplier
        access: read
        timeout: INNER
        retries: {attempts: TRIES, on: [timeout], backoff: fixed, base: 50ms}
externals:
  supplier: {latency: {p50: 300ms, p99: 2s}}
"""
MOST_ROUNDS = 6
CLEAN_TIMEOUTS = ("30s", "8s", "2s")
"""The only timeouts that need no advice."""


@pytest.mark.parametrize(
    ("outer", "middle", "inner", "tries"),
    list(itertools.product(("1s", "30s"), ("650ms", "8s"), ("100ms", "2s", "20s"), ("1", "4"))),
)
def test_following_each_first_advice_ends_clean(outer: str, middle: str, inner: str, tries: str) -> None:
    text = LAYERS.replace("OUTER", outer).replace("MIDDLE", middle).replace("INNER", inner).replace("TRIES", tries)
    edits: dict[str, str] = {}
    for _ in range(MOST_ROUNDS):
        overrides = tuple(f"{path}={value}" for path, value in edits.items())
        request = Request(today=datetime.date(2026, 10, 1), overrides=overrides)
        report = check_sources(
            [Source("shop.yaml", text.encode())], request, uniform_settings(CHECKS, "default"), REGISTRY
        )
        findings = [finding for finding in report.findings if finding.severity > Severity.INFO]
        if not findings:
            assert bool(edits) == ((outer, middle, inner) != CLEAN_TIMEOUTS)
            return
        assert findings[0].advised, findings[0].remedy
        edits |= {advised.path: advised.value for advised in alternative_to_try(findings[0]).values}
        assert quantity(edits.get("services.prices.calls[supplier].timeout", "2s")) >= 2
        assert edits.get("services.prices.calls[supplier].retries.attempts") != "1"
    pytest.fail(f"after {edits}: {findings[0].remedy}")


THREE_LAYERS = """
archlint: 1
system: {name: shop}
services:
  web:
    calls: [{to: cart, access: read, timeout: OUTER, retries: {attempts: 2, on: [timeout]}}]
  cart:
    calls: [{to: prices, access: read, timeout: 5s, retries: {attempts: 3, on: [timeout], backoff: none}}]
  prices:
    calls: [{to: db, access: read, timeout: 4s, retries: {attempts: 4, on: [timeout], backoff: none}}]
datastores:
  db: {}
"""


@pytest.mark.parametrize("outer", ["1s", "3s", "10s"])
def test_the_fixes_of_one_screen_fit_together(outer: str) -> None:
    source = Source("shop.yaml", THREE_LAYERS.replace("OUTER", outer).encode())

    def risks(overrides: tuple[str, ...]):
        request = Request(today=datetime.date(2026, 10, 1), overrides=overrides)
        report = check_sources([source], request, uniform_settings(CHECKS, "default"), REGISTRY)
        return [finding for finding in report.findings if finding.severity > Severity.INFO]

    advised = [alternative_to_try(finding).values for finding in risks(()) if finding.code == "LAW064"]
    assert len(advised) == 2
    edits = [f"{value.path}={value.value}" for values in advised for value in values]
    calls = ("services.cart.calls[prices]", "services.prices.calls[db]")
    backoff = [f"{call}.retries.{field}" for call in calls for field in ("backoff=exponential", "base=50ms", "max=1s")]
    assert risks((*edits, *backoff)) == []


def most_edits_of_a_fix(targets: dict[str, list[str]]) -> int:
    lines = ["externals: {supplier: {latency: {p50: 300ms, p99: 2s}}}", "services:"]
    for caller, names in targets.items():
        calls = ", ".join(f"{{to: {name}, access: read, timeout: 3s}}" for name in names)
        lines.append(f"  {caller}: {{calls: [{calls}]}}")
    report = lint(whole("\n".join(lines)), select=("LAW064",))
    return max(len(finding.alternatives[0].edits) for finding in report.findings[:3])


@pytest.mark.tier("ci")
def test_a_fix_does_not_raise_every_timeout_of_a_large_cycle() -> None:
    names = [f"s{number}" for number in range(13)]
    targets = {name: [other for other in names if other != name] for name in names}
    assert 100 <= most_edits_of_a_fix(targets) < 100 + len(names)


def test_a_fix_raises_the_timeouts_of_all_callers_outside_a_cycle() -> None:
    callers = {f"s{number}": ["cart"] for number in range(110)}
    targets = {"prices": ["supplier", "stock"], "stock": [], "cart": ["prices"], **callers, "web": ["s109"]}
    assert most_edits_of_a_fix(targets) == len(callers) + 3  # and one call each of prices, cart and web
