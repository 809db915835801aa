"""The load after the loss of a zone: what the fixtures cannot say."""

from __future__ import annotations

import pytest

from tests.support.checks.linting import found, missing

ZONES = "services: {{x: {{tier: critical, zones: [a, b], load: {{peak: 100/s}}, {fields}}}}}"


@pytest.mark.parametrize(
    ("fields", "needs"),
    [
        ("replicas: 4", ("capacity.per_replica",)),
        ("capacity: {per_replica: 60/s}", ("replicas",)),
        ("replicas: {min: 2, max: 9}, capacity: {per_replica: 60/s}", ("autoscaling.target",)),
    ],
)
def test_a_lost_zone_names_what_would_decide(fields: str, needs: tuple[str, ...]) -> None:
    text = ZONES.format(fields=fields)
    assert found("LAW125", text) == []
    assert missing("LAW125", text) == [needs]


def test_one_zone_is_no_business_of_a_lost_zone() -> None:
    text = "services: {x: {replicas: 2, zones: [a], load: {peak: 100/s}, capacity: {per_replica: 60/s}}}"
    assert found("LAW125", text) == []
    assert missing("LAW125", text) == []


def test_even_all_replicas_that_there_can_be_decide_without_a_target() -> None:
    text = ZONES.format(fields="replicas: {min: 1, max: 3}, capacity: {per_replica: 60/s}")
    assert [(finding.path, finding.severity.label) for finding in found("LAW125", text)] == [
        ("services.x.replicas.max", "warning")
    ]


def test_the_gap_is_printed_where_it_is_known() -> None:
    scaled = "replicas: {{min: 1, max: 9}}, capacity: {{per_replica: 60/s}}, autoscaling: {{target: 90%{more}}}"
    known = ZONES.format(fields=scaled.format(more=", reaction: 60s, startup: 30s"))
    (finding,) = found("LAW125", known)
    assert finding.message.endswith(
        "Peak load is 100/s, but the remaining one can serve only 60/s until autoscaling adds replicas 90s later"
    )
    assert finding.severity.label == "warning"
    (finding,) = found("LAW125", ZONES.format(fields=scaled.format(more="")))
    assert finding.message.endswith("until autoscaling adds replicas")


@pytest.mark.parametrize("fields", ["replicas: 1", "replicas: 0"])
def test_what_stands_in_one_zone_is_no_business_of_a_lost_zone(fields: str) -> None:
    text = ZONES.format(fields=f"{fields}, capacity: {{per_replica: 120/s}}")
    assert found("LAW125", text) == []
    assert missing("LAW125", text) == []
