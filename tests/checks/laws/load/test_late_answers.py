"""Answers that come after the timeout: what the fixtures cannot say."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.support.checks.linting import found, missing

LATE = (
    "services: {{a: {{slo: {{availability: {slo}}}, calls: [{{to: b, timeout: {timeout}, {call}}}]}}, "
    "b: {{latency: {{{latency}}}}}}}"
)


@pytest.mark.parametrize(
    ("slo", "timeout", "latency", "needs"),
    [
        ("99.9%", "300ms", "p99: 200ms", ("services.*.latency.p999",)),
        ("99%", "300ms", "p99: 200ms", None),
        ("99.9%", "300ms", "p50: 9ms", ("services.*.latency.p999",)),
    ],
)
def test_late_answers_name_the_quantile_that_would_decide(
    slo: str, timeout: str, latency: str, needs: tuple[str, ...] | None
) -> None:
    text = LATE.format(slo=slo, timeout=timeout, latency=latency, call="access: read")
    assert found("LAW065", text) == []
    assert missing("LAW065", text) == ([] if needs is None else [needs])


def test_retries_count_only_where_timeouts_are_retried() -> None:
    retried = "retries: {{attempts: 2, on: [{}]}}"
    texts = [
        LATE.format(slo="99.9%", timeout="150ms", latency="p99: 200ms, p50: 9ms", call=retried.format(kind))
        for kind in ("timeout", "connect")
    ]
    assert [len(found("LAW065", text)) for text in texts] == [0, 1]


@pytest.mark.tier("ci")
@given(st.integers(1, 400), st.integers(0, 400))
@settings(max_examples=25, deadline=None)
def test_a_longer_timeout_never_gives_up_more(timeout: int, more: int) -> None:
    latency = "p50: 20ms, p90: 80ms, p99: 200ms, p999: 350ms"
    short, long = (
        found("LAW065", LATE.format(slo="99.9%", timeout=f"{ms}ms", latency=latency, call="access: read"))
        for ms in (timeout, timeout + more)
    )
    assert len(long) <= len(short)
