"""The memory of waiting requests: what the fixtures cannot say."""

from __future__ import annotations

import pytest

from tests.support.checks.linting import found, missing

MEMORY = (
    "services: {{x: {{replicas: 1, load: {{peak: 100/s}}, capacity: {{{capacity}}}, {more}"
    "memory: {{working_set: 1GB, per_request: 10MB, limit: 2GB}}, calls: [{{to: y, timeout: {timeout}}}]}}}}\n"
    "datastores: {{y: {{}}}}"
)


@pytest.mark.parametrize(
    ("capacity", "more", "timeout", "needs"),
    [
        ("concurrency: 90, service_time: 10ms", "", "9s", ("queue.depth",)),
        ("service_time: 10ms", "queue: none, ", "9s", ("capacity.concurrency",)),
        ("concurrency: 90", "queue: {depth: 90}, ", "900ms", ("capacity.service_time",)),
        ("concurrency: 90", "queue: {depth: 9}, ", "9s", None),
        ("service_time: 10ms", "", "500ms", None),
    ],
)
def test_memory_names_what_would_decide(capacity: str, more: str, timeout: str, needs: tuple[str, ...] | None) -> None:
    """One bound that fits is enough; one that does not fit leaves the other to decide."""
    text = MEMORY.format(capacity=capacity, more=more, timeout=timeout)
    assert found("LAW025", text) == []
    assert missing("LAW025", text) == ([] if needs is None else [needs])


def test_requests_that_wait_fill_the_memory_whatever_the_normal_ones_take() -> None:
    """900 wait for 9s, and 180 of them fit: 1GB + 180 x 10MB."""
    (finding,) = found("LAW025", MEMORY.format(capacity="concurrency: 90", more="queue: {depth: 90}, ", timeout="9s"))
    assert finding.exposure == pytest.approx(2.8 / 2)
