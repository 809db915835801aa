"""Latency budgets: what the fixtures cannot say."""

from __future__ import annotations

import pytest

from tests.support.checks.linting import found, missing


def test_a_slow_dependency_of_an_entry_is_told_once() -> None:
    text = (
        "services: {a: {calls: [{to: b, timeout: 1s}]}, b: {latency: {p99: 400ms}}}\n"
        "flows: {f: {entry: a, slo: {latency_p99: 200ms}}}"
    )
    assert [len(found(code, text)) for code in ("LAW061", "LAW063")] == [1, 0]


@pytest.mark.parametrize(
    ("slo", "latency", "needs"),
    [
        ("latency_p99: 500ms", "latency: {p50: 100ms}", ("externals.*.latency.p99",)),
        ("latency_p999: 900ms", "latency: {p99: 800ms}", ("externals.*.latency.p999",)),
        ("latency_p99: 900ms", "measured: {latency_p99: 800ms}", None),
        ("availability: 99%", "provider: x", None),
    ],
)
def test_objectives_name_the_quantile_that_would_decide(slo: str, latency: str, needs: tuple[str, ...] | None) -> None:
    text = f"services: {{a: {{slo: {{{slo}}}, calls: [{{to: b, timeout: 2s}}]}}}}\nexternals: {{b: {{{latency}}}}}"
    assert found("LAW061", text) == []
    assert missing("LAW061", text) == ([] if needs is None else [needs])


def test_a_call_of_one_flow_is_held_against_that_flow() -> None:
    text = (
        "services: {a: {calls: [{to: b, in: [slow], timeout: 2s}]}, b: {latency: {p99: 800ms}}}\n"
        "flows: {quick: {entry: a, slo: {latency_p99: 500ms}}, slow: {entry: a, slo: {latency_p99: 1s}}}"
    )
    assert found("LAW061", text) == []
    assert [f.path for f in found("LAW061", text.replace("in: [slow]", "in: [quick]"))] == [
        "flows.quick.slo.latency_p99"
    ]


def test_a_budget_without_a_latency_at_the_entry_is_not_judged_by_its_calls_alone() -> None:
    text = (
        "services: {a: {calls: [{to: b, timeout: 1s}]}, b: {latency: {p99: 100ms}}}\n"
        "flows: {f: {entry: a, slo: {latency_p99: 900ms}}}"
    )
    assert found("LAW063", text) == []
    assert missing("LAW063", text) == [("services.*.latency.p99",)]


@pytest.mark.parametrize(
    ("calls", "severities"),
    [
        ("[{to: b, timeout: 1s}, {to: c, timeout: 1s}]", ["warning"]),
        ("[{to: b, timeout: 1s, stage: 1}, {to: c, timeout: 1s, stage: 1}]", []),
        ("[{to: b, timeout: 1s}, {to: c, timeout: 1s, async: true}]", []),
        ("[{to: b, timeout: 80ms}, {to: c, timeout: 60ms}]", []),
    ],
)
def test_calls_of_a_flow_add_up_unless_they_run_in_parallel(calls, severities):
    text = (
        f"services: {{a: {{calls: {calls}}}, b: {{latency: {{p99: 130ms}}}}, c: {{latency: {{p99: 110ms}}}}}}\n"
        "flows: {f: {entry: a, slo: {latency_p99: 200ms}}}"
    )
    assert [f.severity.label for f in found("LAW063", text)] == severities
