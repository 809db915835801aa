"""Slots that a slow target fills: what the fixtures cannot say."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.support.checks.linting import found, missing

SLOW = "services: {{x: {{{caller}, calls: [{{to: y, access: write, {call}}}]}}, y: {{}}}}"
BIG = "replicas: 2, load: {peak: 900/s}, capacity: {concurrency: 8}"


@pytest.mark.parametrize(
    ("caller", "call", "needs"),
    [
        (BIG, "share: 50%", ("timeout",)),
        ("replicas: 2, load: {peak: 900/s}", "timeout: 1s", ("services.*.capacity.concurrency",)),
        ("load: {peak: 900/s}, capacity: {concurrency: 8}", "timeout: 1s", ("replicas",)),
        (BIG, "timeout: 8ms, retries: {attempts: 2}", ("retries.backoff", "retries.base")),
        (BIG, "timeout: 10ms, pool: {size: 2}", ("pool.acquire_timeout",)),
    ],
)
def test_slots_name_what_would_decide(caller: str, call: str, needs: tuple[str, ...]) -> None:
    text = SLOW.format(caller=caller, call=call)
    assert found("LAW024", text) == []
    assert missing("LAW024", text) == [needs]


def test_the_missing_breaker_is_not_told_beside_the_slots_that_it_would_save() -> None:
    text = (
        "services: {x: {tier: critical, " + BIG + ", calls: [{to: y, access: write, share: 50%, timeout: 1s, "
        "circuit_breaker: none}]}}\nexternals: {y: {}}"
    )
    assert [f.severity.label for f in found("LAW024", text)] == ["error"]
    assert found("PRM090", text) == []


def test_slots_that_do_not_suffice_anyway_are_told_once() -> None:
    caller = "replicas: 2, load: {peak: 900/s}, capacity: {concurrency: 8, service_time: 50ms}"
    text = SLOW.format(caller=caller, call="share: 50%, timeout: 1s")
    assert len(found("LAW020", text)) == 1
    assert found("LAW024", text) == []


def test_a_call_without_end_is_the_timeouts_finding() -> None:
    text = SLOW.format(caller=BIG, call="timeout: none")
    assert found("LAW024", text) == []
    assert len(found("PRM092", text)) == 1


@pytest.mark.tier("ci")
@given(st.integers(1, 2000), st.integers(0, 500), st.integers(1, 30))
@settings(max_examples=25, deadline=None)
def test_more_load_never_frees_slots(peak: int, more: int, replicas: int) -> None:
    light, heavy = (
        found(
            "LAW024",
            SLOW.format(
                caller=f"replicas: {replicas}, load: {{peak: {load}/s}}, capacity: {{concurrency: 16}}",
                call="share: 50%, timeout: 700ms",
            ),
        )
        for load in (peak, peak + more)
    )
    assert len(heavy) >= len(light)


def test_a_fallback_leaves_requests_that_need_the_slots() -> None:
    text = SLOW.format(caller=BIG, call="timeout: 1s, fallback: {use: default}")
    assert [f.severity.label for f in found("LAW024", text)] == ["error"]


def test_the_tries_alone_can_fill_the_slots_whatever_the_backoff() -> None:
    (finding,) = found("LAW024", SLOW.format(caller=BIG, call="timeout: 1s, retries: {attempts: 2}"))
    assert finding.exposure == 900 * 2 / 16
