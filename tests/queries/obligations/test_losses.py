"""A claim that a flow survives a loss allows the recovery time that `impact` computes."""

import pytest

from archlint.queries.obligations.claims import obligations
from archlint.queries.obligations.fingerprints import with_fingerprints
from archlint.queries.obligations.losses import loss_claims
from tests.support.analyses import analyses_of

SYSTEM = """\
flows:
  view: {entry: site, through: [front], peak: 200/s, slo: 99.9%}
  edit: {entry: admin, peak: 1/s, slo: 99.9%}
networks: {front: {kind: balancer, technology: alb, zones: [a, b, c], PROBE}}
services:
  site: {replicas: 6, zones: [a, b, c]}
  admin: {replicas: 3, zones: [a, b, c]}
"""


@pytest.mark.parametrize("work", [0, 1000], ids=["large system", "small system"])
@pytest.mark.parametrize("trial", ["instance-loss", "zone-loss"])
@pytest.mark.parametrize(
    ("probe", "seconds"),
    [
        ("", 65),
        ("health_check: {interval: 10s, failures: 2, timeout: 3s}", 23),
        ("health_check: {interval: 1s, failures: 2, timeout: 1s}", 5),
    ],
)
def test_only_an_interrupted_flow_gets_more_time_and_fingerprints_stay(monkeypatch, work, trial, probe, seconds):
    monkeypatch.setattr("archlint.queries.obligations.failing.WORK", work)
    analyses = analyses_of(SYSTEM.replace("PROBE", probe))
    claims = [claim for claim in obligations(analyses) if claim.trial.name == trial]
    assert {(claim.at.name, claim.limits.after) for claim in claims} == {("view", seconds), ("edit", 5)}
    declared = with_fingerprints(loss_claims(claims[0].at.system, analyses))
    assert {claim.fingerprint for claim in claims} <= {claim.fingerprint for claim in declared}
