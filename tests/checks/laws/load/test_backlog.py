"""Backlogs: what the fixtures cannot say."""

from __future__ import annotations

import pytest

from tests.support.checks.linting import found, missing

BACKLOG = (
    "services: {{a: {{publishes: [{{to: e/t, rate: 800/s}}]}}, b: {{consumes: [{{from: e/t, {consume}}}]}}}}\n"
    "brokers: {{e: {{topics: {{t: {{partitions: 24, {topic}}}}}}}}}\nflows: {{f: {{entry: a, slo: {{{slo}}}}}}}\n{more}"
)
TEAM = "operations: {monitoring: {detection: 5m}, response: {acknowledge: 5m, mitigate: 20m}}"


@pytest.mark.parametrize(
    ("consume", "more", "needs"),
    [
        (
            "instances: 9, per_instance: 100/s",
            "",
            ("operations.monitoring.detection", "operations.response.acknowledge", "operations.response.mitigate"),
        ),
        ("per_instance: 100/s", TEAM, ("instances",)),
        ("instances: 9", TEAM, ("per_instance",)),
    ],
)
def test_backlogs_name_what_would_decide(consume: str, more: str, needs: tuple[str, ...]) -> None:
    text = BACKLOG.format(consume=consume, topic="retention: 7d", slo="completion: 1h", more=more)
    assert found("LAW134", text) == []
    assert missing("LAW134", text) == [needs]


def test_consumers_that_never_keep_up_are_told_as_that() -> None:
    text = BACKLOG.format(
        consume="instances: 7, per_instance: 100/s", topic="retention: 7d", slo="completion: 1h", more=TEAM
    )
    assert found("LAW134", text) == []
    assert len(found("LAW133", text)) == 1


def test_nothing_promised_and_nothing_lost_is_no_backlog() -> None:
    text = BACKLOG.format(
        consume="instances: 9, per_instance: 100/s", topic="retention: unlimited", slo="availability: 99%", more=TEAM
    )
    assert (found("LAW134", text), missing("LAW134", text)) == ([], [])
