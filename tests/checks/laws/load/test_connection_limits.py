"""Connection pools: what the fixtures cannot say."""

from __future__ import annotations

import pytest

from tests.support.checks.linting import found, missing

POOLS = """
services:
  a: {{replicas: 10, calls: [{{to: d{pool}}}]}}
datastores: {{d: {{{store}}}}}
"""


@pytest.mark.parametrize(
    ("pool", "store", "needs"),
    [
        (", pool: {size: 5}", "", [("connections.max",)]),
        ("", "connections: {max: 100}", [("services.*.calls[*].pool.size",)]),
        ("", "", []),
        (", pool: none", "connections: {max: 100}", [("services.*.capacity.concurrency",)]),
    ],
)
def test_pools_name_what_would_decide(pool: str, store: str, needs: list[tuple[str, ...]]) -> None:
    text = POOLS.format(pool=pool, store=store)
    assert found("LAW022", text) == []
    assert missing("LAW022", text) == needs


def test_pools_of_unnumbered_callers_are_unknown() -> None:
    text = "services: {a: {calls: [{to: d, pool: {size: 5}}]}}\ndatastores: {d: {connections: {max: 100}}}"
    assert missing("LAW022", text) == [("services.*.replicas",)]


def test_pools_are_shown_with_the_finding() -> None:
    (finding,) = found("LAW022", POOLS.format(pool=", pool: {size: 5}", store="connections: {max: 40}"))
    assert [place.message for place in finding.related] == [
        "'a' opens up to 5 connections per process and runs 10 processes"
    ]


def test_a_job_holds_a_pool_too() -> None:
    text = (
        "jobs: {nightly: {every: 1d, replicas: 3, calls: [{to: d, pool: {size: 5}}]}}\n"
        "datastores: {d: {connections: {max: 14}}}"
    )
    assert [finding.exposure for finding in found("LAW022", text)] == [pytest.approx(15 / 14)]
