"""The tail of a fan-out: what the fixtures cannot say."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.support.checks.linting import found, missing

FAN = "services: {{a: {{slo: {{latency_p99: 200ms}}, calls: [{{to: b, {call}}}]}}, b: {{latency: {{{latency}}}}}}}"


@pytest.mark.parametrize(
    ("call", "latency", "needs"),
    [
        ("per_request: 8, parallel: 8, timeout: 1s", "p99: 90ms", ("services.*.latency.p999",)),
        ("per_request: 8, parallel: 8, timeout: 1s", "p50: 9ms", ("services.*.latency.p999",)),
        ("per_request: 50, parallel: 50, timeout: 1s", "p99: 90ms, p999: 150ms", ("partial_results",)),
        ("per_request: 8, parallel: 8, timeout: 150ms", "p99: 90ms", None),
    ],
)
def test_fan_outs_name_what_would_decide(call: str, latency: str, needs: tuple[str, ...] | None) -> None:
    text = FAN.format(call=call, latency=latency)
    assert found("LAW060", text) == []
    assert missing("LAW060", text) == ([] if needs is None else [needs])


def test_a_slow_leaf_is_told_once() -> None:
    """The fan-out, the objective and the flow have one cause."""
    text = (
        "services: {a: {calls: [{to: b, per_request: 9, parallel: 9, timeout: 1s}]}, b: {latency: {p99: 400ms}}}\n"
        "flows: {f: {entry: a, slo: {latency_p99: 200ms}}}"
    )
    assert [len(found(code, text)) for code in ("LAW060", "LAW061", "LAW063")] == [1, 0, 0]


@pytest.mark.tier("ci")
@given(st.integers(2, 200), st.integers(0, 200))
@settings(max_examples=25, deadline=None)
def test_more_leaves_never_clear_a_fan_out(leaves: int, more: int) -> None:
    few, many = (
        found(
            "LAW060", FAN.format(call=f"per_request: {n}, parallel: {n}, timeout: 1s", latency="p99: 90ms, p999: 400ms")
        )
        for n in (leaves, leaves + more)
    )
    assert len(many) >= len(few)
