"""Two members of a majority cluster can't elect a leader, so teams declare a manual failover for them."""

import pytest

from archlint.testing import reports

MANIFEST = """
flows: {buy: {entry: web, slo: 99.99%%}}
services: {web: {replicas: 3, calls: [{to: db, access: write}]}}
datastores: {db: {technology: mongodb, nodes: 2, failover: {time: 2h, %s}}}
"""


@pytest.mark.parametrize(
    ("failover", "expected"),
    [
        ("automatic: false", {"nodes": "3", "failover.automatic": "true", "failover.time": ""}),
        ("automatic: false, scope: region", {"nodes": "3"}),
        ("automatic: true", {"nodes": "3"}),
    ],
)
def test_a_third_member_replaces_only_a_manual_failover_within_the_cluster(failover, expected):
    (finding,) = reports("LAW120", MANIFEST % failover)
    assert {value.path.removeprefix("datastores.db."): value.value for value in finding.advised} == expected


@pytest.mark.parametrize("proof", ["", "proven: 2026-01-10"])
def test_a_failover_is_called_tested_only_with_proof(proof):
    (finding,) = reports("LAW123", MANIFEST % f"automatic: false, {proof}")
    assert ("has been tested" in finding.message) == bool(proof)
