"""What the fixtures of retries and timeouts cannot say: what is not evaluated, and profiles."""

from __future__ import annotations

import pytest

from archlint.testing import lint
from tests.support.checks.linting import HEAD, codes_of, needs_of
from tests.support.manifests import web_calls


def test_a_policy_without_a_number_of_attempts_retries() -> None:
    report = lint(web_calls("access: write, idempotency: none, retries: {backoff: none}"))
    assert {"PRM070", "PRM080"} <= set(codes_of(report))
    assert needs_of(report, "PRM082") == [("retries.attempts",)]


def test_the_deadline_of_callers_that_state_no_timeout_is_not_known() -> None:
    call = "timeout: 1s, retries: {attempts: 3, backoff: none}"
    assert needs_of(lint(web_calls(call)), "PRM082") == [("services.*.calls.*.timeout",)]


def test_retries_of_work_that_nobody_awaits_may_take_long() -> None:
    job = "jobs:\n  nightly: {every: 1d, calls: [{to: web, access: read, timeout: none}]}\n"
    report = lint(web_calls("timeout: 1h, retries: {attempts: 9, backoff: none}", "  stock: {}\n" + job))
    assert needs_of(report, "PRM082") == []
    assert "PRM082" not in codes_of(report)


@pytest.mark.parametrize(("attempts", "fires"), [(2, False), (3, True)])
def test_the_attempts_that_clear_are_the_most_that_fit(attempts: int, fires: bool) -> None:
    call = f"timeout: 300ms, retries: {{attempts: {attempts}, backoff: exponential, base: 200ms, jitter: full}}"
    client = "clients:\n  app: {calls: [{to: web, rate: 1/s, timeout: 1s}]}\n"
    found = [f for f in lint(web_calls(call, "  stock: {}\n" + client)).findings if f.code == "PRM082"]
    assert bool(found) is fires
    assert [row.value for f in found for row in f.clears_when] == ["2"] * fires


def test_a_deadline_that_nobody_sets_ends_no_call_for_certain() -> None:
    report = lint(web_calls("timeout: none, deadline: propagated"))
    assert needs_of(report, "PRM092") == [("services.*.calls.*.timeout",)]


def test_jitter_is_not_asked_for_where_backoff_is_missing() -> None:
    report = lint(web_calls("retries: {attempts: 2, backoff: none}"))
    assert "PRM080" in codes_of(report)
    assert "PRM081" not in codes_of(report)


def test_what_clients_do_to_a_critical_service_comes_first() -> None:
    text = (
        HEAD
        + """clients:
  app: {calls: [{to: api, access: read, rate: 9/s, timeout: 1s, retries: {attempts: 4, backoff: none}}]}
services:
  api: {tier: TIER}
"""
    )
    priorities = [
        finding.priority
        for tier in ("critical", "best-effort")
        for finding in lint(text.replace("TIER", tier)).findings
        if finding.code == "PRM080"
    ]
    assert priorities[0] == priorities[1] + 2
