"""Rewording a noun or phrase that checks and analyses print changes no decision."""

import pytest

from archlint.analysis.availability.domains import Domain
from archlint.analysis.costs import usage
from archlint.analysis.load.partitions.lanes import Lane
from archlint.analysis.operations import buffers
from archlint.checks.laws.failures import planes
from archlint.testing import lint, whole
from tests.support.analyses import analyses_of

# One of 4 shards takes 1,000/s, and the hot key has half of the load.
HOT_KEY = """
datastores:
  db:
    shards: 4
    partition_key: {{name: tenant, hottest: 50%}}
    load: {{{access}: 3000/s}}
    capacity: {{{access}: 4000/s}}
"""


def decisions(text, code):
    report = lint(whole(text), select=(code,))
    assert {finding.code for finding in report.findings} == {code}
    return [
        (finding.fingerprint, finding.severity, finding.advised, [row.name for row in finding.evidence])
        for finding in report.findings
    ]


@pytest.mark.parametrize("access", ["reads", "writes"])
def test_the_noun_of_a_lane(monkeypatch, access):
    text = HOT_KEY.format(access=access)
    expected = decisions(text, "LAW080")
    monkeypatch.setattr(Lane, "what", property(lambda _: "queries", lambda *_: None))
    assert decisions(text, "LAW080") == expected


def test_the_role_of_a_coordination_store(monkeypatch):
    text = "services: {web: {depends_on: [registry]}}\ndatastores: {registry: {technology: etcd, model: coordination}}"
    monkeypatch.setattr(planes, "_describe_role", lambda _: "consensus service")
    (finding,) = lint(whole(text), select=("LAW128",)).findings
    assert finding.unstated


def test_the_label_of_a_failure_domain(monkeypatch):
    text = """
services: {web: {domains: {host: vm}}, monitor: {domains: {host: vm}}}
flows: {buy: {entry: web, slo: 99.9%}}
operations: {independence: {status_page: [monitor]}}
"""
    expected = decisions(text, "OPS024")
    monkeypatch.setattr(Domain, "label", property(lambda domain: f"{domain.kind} '{domain.name}'"))
    assert decisions(text, "OPS024") == expected


def test_the_words_for_equally_long_outages(monkeypatch):
    words = iter("za")
    outage = buffers.Outage
    monkeypatch.setattr(buffers, "Outage", lambda seconds, _, **flags: outage(seconds, next(words), **flags))
    text = "brokers: {bus: {nodes: 3, failover: {automatic: true, time: 1m}, rto: {zone: 1m}}}"
    (system,) = analyses_of(text).systems.values()
    assert [found.usual for found in buffers.outages_of(system.components["bus"])] == [True, False]


def test_the_label_of_a_charge(monkeypatch):
    text = """
services:
  reader: {calls: [{to: db, access: read, response: 1kB}]}
  writer: {calls: [{to: db, access: write, payload: 1kB}]}
datastores: {db: {technology: dynamodb, settings: {BillingMode: PAY_PER_REQUEST}}}
flows: {browse: {entry: reader, peak: 100/s, mean: 50/s}, buy: {entry: writer, peak: 100/s, mean: 50/s}}
"""
    for pays in ("reads", "writes"):
        monkeypatch.setitem(usage._METERS, pays, ("request units", *usage._METERS[pays][1:]))
    analyses = analyses_of(text)
    costs = analyses.costs.of_flows(analyses.costs.of(*analyses.systems.values()))
    monthly = {cost.flow.name: cost.month for cost in costs}
    assert monthly["buy"] > 4 * monthly["browse"] > 0  # a write unit costs five read units
