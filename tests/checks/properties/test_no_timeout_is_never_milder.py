"""`timeout: none` is never milder than a long timeout, in each place that takes one."""

import pytest

from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import ERROR, INFO, WARNING
from archlint.testing import TODAY

PUBLISH = """
services:
  api:
    replicas: 3
    load: {peak: 200/s}
    capacity: {concurrency: 20, service_time: 30ms}
    publishes: [{to: bus/views, per_request: 0.2, timeout: LIMIT}]
brokers: {bus: {nodes: 3, topics: {views: {partitions: 6}}}}
"""
IMPATIENT = """
services:
  web: {calls: [{to: api, access: read, timeout: 1s, retries: {attempts: 3, on: [timeout]}}]}
"""
RETRIED_PUBLISH = """\
  api: {publishes: [{to: bus/views, timeout: LIMIT}]}
brokers: {bus: {topics: {views: {}}}}
"""
FALLBACK = """\
  api: {calls: [{to: prices, access: read, timeout: 100ms, fallback: {use: alternate, to: spare, timeout: LIMIT}}]}
  prices: {}
  spare: {}
"""
TWO_PHASES = """
datastores:
  stock: {technology: postgresql@16, settings: {max_prepared_transactions: 200}}
  ledger: {}
transactions:
  order:
    protocol: 2pc
    rate: 40/s
    steps: [{do: reserve, on: stock, timeout: LIMIT}, {do: charge, on: ledger, timeout: 1s}]
"""
SAGA = """
services: {web: {calls: [{to: trips, access: write, timeout: 10s}]}, trips: {}, hotel: {}}
transactions:
  book: {protocol: saga, synchronous: true, orchestrator: trips, steps: [{do: reserve, on: hotel, timeout: LIMIT}]}
"""
FUNCTION = """
networks: {edge: {kind: gateway, technology: api-gateway, timeout: 29s}}
services: {ingest: {technology: lambda, timeout: LIMIT}}
flows: {send: {entry: ingest, through: [edge]}}
"""
CASES = {
    "function behind a gateway": (FUNCTION, "LIM180", "LIM180", INFO),
    "publish that ties up workers": (PUBLISH, "LAW024", "PRM092", ERROR),
    "publish behind a retry": (IMPATIENT + RETRIED_PUBLISH, "LAW064", "PRM092", ERROR),
    "fallback behind a retry": (IMPATIENT + FALLBACK, "LAW064", "PRM092", ERROR),
    "step of a two-phase commit": (TWO_PHASES, "LIM002", "LIM002", ERROR),
    "step of a saga": (SAGA, "PAT201", "PAT201", WARNING),
}


def severities(manifest, timeout, code):
    text = "archlint: 1\nsystem: {name: shop}" + manifest.replace("LIMIT", timeout)
    report = run(Request(today=TODAY, paths=("-",), stdin=text.encode(), stdin_filename="a.yaml", select=(code,)))
    assert not report.faults
    return [(finding.code, finding.severity) for finding in report.findings]


@pytest.mark.parametrize(("manifest", "if_long", "if_none", "severity"), CASES.values(), ids=CASES)
def test_no_timeout_is_as_severe_as_a_long_one(manifest, if_long, if_none, severity):
    assert severities(manifest, "10m", if_long) == [(if_long, severity)]
    assert severities(manifest, "none", if_none) == [(if_none, severity)]
    assert severities(manifest, "100ms", if_none) == []


@pytest.mark.parametrize("manifest", [PUBLISH.replace("0.2", "1"), "\nservices:\n" + FALLBACK])
def test_a_wait_that_harms_no_other_request_is_a_warning(manifest):
    assert severities(manifest, "none", "PRM092") == [("PRM092", WARNING)]
