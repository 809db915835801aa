"""Circuit breakers: what the fixtures cannot say."""

from __future__ import annotations

import pytest

from tests.support.checks.linting import HEAD, found, lint, missing


@pytest.mark.parametrize(("profile", "severity"), [("starter", []), ("standard", []), ("strict", ["warning"])])
def test_a_breaker_that_is_not_stated_is_weighed_by_the_profile(profile: str, severity: list[str]) -> None:
    text = "services: {a: {tier: critical, calls: [{to: b, access: read, timeout: 2s}]}}\nexternals: {b: {}}"
    assert [f.severity.label for f in found("PRM090", text, profile)] == severity


@pytest.mark.parametrize(("slo", "severity"), [("99.9%", "info"), ("99.99%", "warning")])
def test_a_timeout_is_enough_without_a_breaker_unless_the_objective_is_strict(slo: str, severity: str) -> None:
    text = (
        "services: {a: {calls: [{to: b, access: read, timeout: 2s, circuit_breaker: none}]}}\n"
        f"externals: {{b: {{}}}}\nflows: {{buy: {{entry: a, slo: {slo}}}}}"
    )
    assert [f.severity.label for f in found("PRM090", text)] == [severity]


@pytest.mark.parametrize("retries", ["", ", retries: {attempts: 2, backoff: exponential}"])
@pytest.mark.parametrize(
    ("target", "share", "severity"),
    [("}\nexternals: {b: {}", "100%", "warning"), (", b: {}", "50%", "warning"), (", b: {}", "100%", "info")],
)
def test_held_slots_are_judged_equally_with_and_without_a_retry(target, share, severity, retries) -> None:
    call = f"{{to: b, access: read, timeout: 2s, share: {share}, circuit_breaker: none{retries}}}"
    caller = f"{{replicas: 2, load: {{peak: 90/s}}, capacity: {{concurrency: 8}}, calls: [{call}]}}"
    findings = lint(f"{HEAD}services: {{a: {caller}{target}}}").with_subsumed  # LAW024 replaces most of them
    assert [f.severity.label for f in findings if f.code == "PRM090"] == [severity]


def test_work_that_waits_in_a_queue_needs_no_breaker() -> None:
    text = (
        "services: {a: {consumes: [{from: e/t}], calls: [{to: b, access: write, timeout: 2s}]}}\n"
        "brokers: {e: {topics: {t: {}}}}\nexternals: {b: {}}"
    )
    assert found("PRM090", text, "strict") == []


@pytest.mark.parametrize(
    ("breaker", "caller", "needs"),
    [
        ("{window: 10s}", "replicas: 2, load: {peak: 9/s}", ("circuit_breaker.min_calls",)),
        ("{min_calls: 20}", "replicas: 2, load: {peak: 9/s}", ("circuit_breaker.window",)),
        ("{min_calls: 20, window: 10s}", "replicas: 2", ("services.*.load.peak",)),
        ("{min_calls: 20, window: 10s}", "load: {peak: 9/s}", ("replicas",)),
    ],
)
def test_breakers_name_what_would_decide(breaker: str, caller: str, needs: tuple[str, ...]) -> None:
    text = f"services: {{a: {{{caller}, calls: [{{to: b, timeout: 1s, circuit_breaker: {breaker}}}]}}, b: {{}}}}"
    assert found("PRM093", text) == []
    assert missing("PRM093", text) == [needs]
