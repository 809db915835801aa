"""Waits and timeouts against the caller's deadline: what the fixtures cannot say."""

from __future__ import annotations

import pytest

from tests.support.checks.linting import found, missing

QUEUE = "services: {{w: {{calls: [{{to: x, {call}}}]}}, x: {{capacity: {{{capacity}}}, queue: {queue}}}}}"


@pytest.mark.parametrize(
    ("capacity", "queue", "wait"),
    [
        ("per_replica: 9/s, service_time: 1ms", "{timeout: 2s}", 2.0),
        ("per_replica: 9/s, service_time: 1ms", "{depth: 99}", 99 / 9),
        ("service_time: 1ms", "{depth: 99, timeout: 2s}", 2.0),
    ],
)
def test_one_known_bound_of_a_queue_is_enough(capacity: str, queue: str, wait: float) -> None:
    (finding,) = found("LAW023", QUEUE.format(call="timeout: 1s", capacity=capacity, queue=queue))
    assert finding.exposure == pytest.approx(wait + 0.001)


@pytest.mark.parametrize(
    ("call", "capacity", "queue", "needs"),
    [
        (
            "protocol: http",
            "per_replica: 9/s, service_time: 1ms",
            "{depth: 99, timeout: 2s}",
            ("services.*.calls.*.timeout",),
        ),
        ("timeout: 3s", "per_replica: 9/s", "{timeout: 2s}", ("capacity.service_time",)),
        ("timeout: 3s", "service_time: 1ms", "{timeout: 2s}", None),
        ("timeout: 1s", "service_time: 1ms", "none", None),
        ("timeout: 1s", "service_time: 1ms", "unbounded", None),
    ],
)
def test_queues_name_what_would_decide(call: str, capacity: str, queue: str, needs: tuple[str, ...] | None) -> None:
    text = QUEUE.format(call=call, capacity=capacity, queue=queue)
    assert found("LAW023", text) == []
    assert missing("LAW023", text) == ([] if needs is None else [needs])


def test_inverted_timeouts_of_retried_layers_are_told_once() -> None:
    """The inner retries outlast every caller, and the outer caller tries again: LAW064 says both."""
    text = (
        "services: {web: {calls: [{to: orders, timeout: 1s, retries: {attempts: 2, backoff: none}}]}, "
        "orders: {calls: [{to: stock, timeout: 600ms, retries: {attempts: 3, backoff: none}}]}, stock: {}}"
    )
    assert [f.severity.label for f in found("LAW064", text)] == ["error"]
    assert found("PRM082", text) == []


def test_inner_retries_that_outlast_everybody_are_the_retries_finding() -> None:
    text = (
        "services: {web: {calls: [{to: orders, timeout: 1s}]}, orders: {calls: [{to: "
        "stock, timeout: 600ms, retries: {attempts: 3, backoff: none}}]}, stock: {}}"
    )
    assert found("LAW064", text) == []
    assert [f.severity.label for f in found("PRM082", text)] == ["warning"]


def test_each_impatient_caller_is_told() -> None:
    text = (
        "services: {a: {calls: [{to: c, timeout: 1s}]}, b: {calls: [{to: c, timeout: 2s}]}, "
        "c: {calls: [{to: d, timeout: 3s}]}, d: {}}"
    )
    assert [f.exposure for f in found("LAW064", text)] == [3.0, 1.5]
