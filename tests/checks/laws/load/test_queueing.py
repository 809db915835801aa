"""Utilisation: what the fixtures cannot say."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.support.checks.linting import found, missing


@pytest.mark.parametrize(
    ("text", "needs"),
    [
        ("services: {x: {replicas: 2, load: {peak: 9/s}}}", ("capacity.per_replica",)),
        ("services: {x: {load: {peak: 9/s}, capacity: {per_replica: 9/s}}}", ("replicas",)),
        ("services: {x: {replicas: 2, capacity: {per_replica: 9/s}}}", ("load.peak",)),
        ("datastores: {x: {load: {reads: 9/s, writes: 0/s}}}", ("capacity.reads",)),
        ("datastores: {x: {load: {reads: 9/s}, capacity: {reads: 90/s, writes: 9/s}}}", ("load.writes",)),
    ],
)
def test_utilisation_names_what_would_decide(text: str, needs: tuple[str, ...]) -> None:
    assert found("LAW130", text) == []
    assert missing("LAW130", text) == [needs]


def test_waits_of_a_scaled_service_need_its_target() -> None:
    text = (
        "services: {x: {replicas: {min: 2, max: 20}, load: {peak: 90/s}, slo: {latency_p99: 1s}, "
        "capacity: {per_replica: 10/s, concurrency: 1, service_time: 90ms}}}"
    )
    assert missing("LAW130", text) == [("autoscaling.target",)]


def test_consumers_wait_and_do_not_overload() -> None:
    text = (
        "services: {a: {publishes: [{to: e/t, rate: 900/s}]}, "
        "b: {replicas: 1, consumes: [{from: e/t}], capacity: {per_replica: 1/s}}}\nbrokers: {e: {topics: {t: {}}}}"
    )
    assert found("LAW130", text) == []


@pytest.mark.tier("ci")
@given(st.integers(1, 400), st.integers(0, 200), st.integers(1, 12))
@settings(max_examples=25, deadline=None)
def test_more_load_never_clears_utilisation(peak: int, more: int, replicas: int) -> None:
    text = "services: {{x: {{replicas: {}, load: {{peak: {}/s}}, capacity: {{per_replica: 30/s}}}}}}"
    light, heavy = (found("LAW130", text.format(replicas, load)) for load in (peak, peak + more))
    assert len(heavy) >= len(light)
    if light:
        assert heavy[0].severity >= light[0].severity


def test_a_store_that_carries_no_writes_is_written_to() -> None:
    text = "datastores: {x: {load: {reads: 5/s, writes: 5/s}, capacity: {reads: 90/s, writes: 0/s}}}"
    assert [(finding.path, finding.severity.label) for finding in found("LAW130", text)] == [
        ("datastores.x.capacity.writes", "error")
    ]
