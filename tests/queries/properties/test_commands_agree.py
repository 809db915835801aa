"""`check`, `headroom` and `slo` say the same of one system."""

from __future__ import annotations

import itertools

import pytest

from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.queries.headroom import headroom
from archlint.queries.slo import objectives
from archlint.testing import TODAY, lint, whole


def request_for(text: str) -> Request:
    return Request(today=TODAY, paths=("-",), stdin=whole(text).encode(), stdin_filename="shop.yaml")


@pytest.mark.parametrize(
    ("most", "peak", "has_rate"), list(itertools.product((6, 12), (100, 800, 1500), (True, False)))
)
def test_headroom_counts_the_connections_that_check_does(most: int, peak: int, has_rate: bool) -> None:
    text = f"""
services:
  web:
    replicas: {{min: 3, max: {most}}}
    calls: [{{to: db, pool: {{size: 100}}}}]
    {"capacity: {per_replica: 100/s}" * has_rate}
datastores: {{db: {{connections: {{max: 901}}}}}}
flows: {{buy: {{entry: web, peak: {peak}/s}}}}
"""
    request = request_for(text)
    room = headroom(load_workspace(request).analyses, request, 20.0)
    walls = [wall for wall in room.limits if wall.resource == "connections"]
    if lint(whole(text), select=("LAW022",)).findings:
        assert walls or room.other_limits
    else:
        running = min(most, max(3, peak // 100))
        assert [(wall.at > 1, wall.used) for wall in walls] == [(True, running * 100 / 901)] * has_rate


STANDBY = "nodes: 2, replication: {mode: sync, factor: 2}, failover: {automatic: true, scope: zone}"
MANAGED = (
    "cloud-sql", "cloud-sql, settings: {tier: enterprise}", "alloydb", "rds", "aurora", "azure-postgresql",
    "azure-mysql", "azure-sql", "documentdb", "elasticache", "memorystore",
)  # fmt: skip


@pytest.mark.tier("ci")
@pytest.mark.parametrize("zones", [("", ""), ("zones: [a, b]", "zones: [a]"), ("zones: [a, b]", "")], ids=str)
@pytest.mark.parametrize("technology", MANAGED)
def test_slo_never_improves_when_a_standby_goes(technology: str, zones: tuple[str, str]) -> None:
    def expected(fields: str) -> float:
        text = f"""
services: {{web: {{replicas: 3, zones: [a, b, c], calls: [{{to: db, access: write}}]}}}}
datastores: {{db: {{technology: {technology}, {fields}}}}}
flows: {{buy: {{entry: web, slo: 99.9%}}}}
"""
        return objectives(load_workspace(request_for(text)).analyses).flows[0].expected[0]

    assert expected(f"nodes: 1, {zones[1]}") <= expected(f"{STANDBY}, {zones[0]}") + 1e-9
