"""A control counts by its figures, and in the same way for each check."""

from __future__ import annotations

import pytest

from archlint.analysis.load.overload.mitigations import limits_calls, refuses_excess
from archlint.manifest.loading import load
from archlint.system.elements import Service
from archlint.system.workspace import link
from archlint.testing import lint, whole


def service(fields: str) -> Service:
    text = whole(f"services: {{api: {{capacity: {{concurrency: 40}}, {fields}}}, stock: {{}}}}")
    return link([load(text.encode(), "shop.yaml")]).systems["shop"].services["api"]


CALL_LIMITS = [
    ("bulkhead: {max_concurrent: 10}", True),
    ("bulkhead: {}", True),
    ("adaptive_concurrency: {max: 10}", True),
    ("bulkhead: {max_concurrent: 10, failed: 2026-03-01, proven: 2026-04-01}", True),
    ("bulkhead: {max_concurrent: 10, failed: 2026-04-01, proven: 2026-03-01}", False),
    ("bulkhead: {max_concurrent: 40}", False),
    ("bulkhead: {max_concurrent: 10, max_waiting: 30}", False),
    ("adaptive_concurrency: {max: 500}", False),
    ("bulkhead: none", False),
]


@pytest.mark.parametrize(("control", "limits"), CALL_LIMITS)
def test_a_limit_of_calls_must_leave_slots_free(control: str, limits: bool) -> None:
    assert limits_calls(service(f"calls: [{{to: stock, {control}}}]").calls[0]) is limits


@pytest.mark.parametrize(("control", "limits"), CALL_LIMITS)
def test_checks_of_caller_and_target_agree_on_a_limit(control: str, limits: bool) -> None:
    text = f"""
services:
  api:
    replicas: 2
    load: {{peak: 200/s}}
    capacity: {{concurrency: 40}}
    calls: [{{to: stock, share: 50%, timeout: 5s, retries: none, circuit_breaker: none, {control}}}]
  stock: {{replicas: 1, capacity: {{per_replica: 150/s}}, rate_limit: 900/s, load_shedding: none}}
"""
    report = lint(whole(text), select=("LAW024", "no-load-shedding"))
    assert {finding.component for finding in report.findings} == (set() if limits else {"api", "stock"})


@pytest.mark.parametrize(
    ("fields", "refuses"),
    [
        ("load_shedding: {}", True),
        ("load_shedding: {failed: 2026-04-01}", False),
        ("rate_limit: 50/s", True),
        ("rate_limit: {rate: 50/s, per: client}", False),
        ("queue: none", True),
        ("queue: {depth: 20}", True),
        ("queue: {on_full: reject}", True),
        ("queue: {depth: 20, on_full: block}", False),
        ("queue: {depth: unbounded, on_full: reject}", False),
        ("queue: unbounded", False),
    ],
)
def test_what_refuses_excess_load(fields: str, refuses: bool) -> None:
    assert refuses_excess(service(fields)) is refuses
