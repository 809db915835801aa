"""Little's law: what the fixtures cannot say."""

from __future__ import annotations

import pytest

from archlint.testing import lint
from tests.support.checks.linting import HEAD, found, missing


def codes(text: str, *wanted: str) -> list[str]:
    return [finding.code for finding in lint(HEAD + text).findings if finding.code in wanted]


SERVICE = "services: {{x: {{{fields}}}}}"


@pytest.mark.parametrize(
    ("fields", "needs"),
    [
        ("replicas: 2, load: {peak: 9/s}, capacity: {service_time: 1s}", "capacity.concurrency"),
        ("replicas: 2, load: {peak: 9/s}, capacity: {concurrency: 9}", "capacity.service_time"),
        ("load: {peak: 9/s}, capacity: {concurrency: 99, service_time: 1s}", "replicas"),
        ("replicas: 2, capacity: {concurrency: 9, service_time: 1s}", "load.peak"),
        (
            "replicas: {min: 2, max: 9}, load: {peak: 9/s}, capacity: {concurrency: 9, service_time: 1s}",
            "autoscaling.target",
        ),
    ],
)
def test_little_names_what_would_decide(fields: str, needs: str) -> None:
    text = SERVICE.format(fields=fields)
    assert found("LAW020", text) == []
    assert missing("LAW020", text) == [(needs,)]


def test_little_leaves_consumers_alone() -> None:
    text = (
        "services: {a: {publishes: [{to: e/t, rate: 900/s}]}, b: {replicas: 1, consumes: [{from: e/t}], "
        "capacity: {concurrency: 1, service_time: 1s}}}\nbrokers: {e: {topics: {t: {}}}}"
    )
    assert found("LAW020", text) == []
    assert "LAW020" not in [group.code for group in lint(HEAD + text).not_evaluated if "services.b" in group.components]


OVERLOADED = "services: {{x: {{replicas: 10, load: {{peak: {peak}/s}}, capacity: {{{capacity}}}}}}}"


@pytest.mark.parametrize(
    ("peak", "capacity", "code"),
    [
        (1100, "concurrency: 10, service_time: 100ms", ["LAW020"]),
        (1100, "per_replica: 110/s, concurrency: 10, service_time: 100ms", ["LAW020"]),
        (900, "per_replica: 105/s, concurrency: 10, service_time: 100ms", ["LAW020"]),
        (900, "per_replica: 80/s, concurrency: 10, service_time: 100ms", ["LAW130"]),
        (1100, "per_replica: 80/s, concurrency: 10, service_time: 100ms", ["LAW130"]),
        (1100, "per_replica: 80/s", ["LAW130"]),
        (700, "per_replica: 200/s, concurrency: 10, service_time: 100ms", []),
    ],
)
def test_one_overload_is_one_finding(peak: int, capacity: str, code: list[str]) -> None:
    """Slots that bind are Little's; a rate that binds is the utilisation's."""
    assert codes(OVERLOADED.format(peak=peak, capacity=capacity), "LAW020", "LAW130") == code
