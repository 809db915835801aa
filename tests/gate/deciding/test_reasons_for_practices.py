"""An improvement or an answer isn't blocked for a practice that the workload already lacked."""

from __future__ import annotations

import pytest

from tests.support.gate.documented_risks import WORKLOADS
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

LIVE = "archlint: 1\nfrom: auto\nsystem: {name: shop}\nflows:\n  work: {entry: web, peak: 2/s, slo: 99%}\n"
CALL = "services:\n  web: {calls: [{to: worker, access: read, timeout: 1s}]}\n"
SINGLE = {"archlint.yaml": LIVE, "k8s/web.yaml": WORKLOADS["k8s/web.yaml"].replace("replicas: 3", "replicas: 1")}
BUDGET = """\
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}
"""
SCALER = """\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {minReplicas: 2, maxReplicas: 4, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}
"""


def listed(report: dict) -> list[str]:
    return codes([finding for finding in report["findings"] if finding["fingerprint"] in report["since"]["revealed"]])


def test_a_second_replica_passes(gate):
    commit(SINGLE)
    edit("k8s/web.yaml", "replicas: 1", "replicas: 2")
    assert gate() == []
    assert "LIM190" in listed(gate.report)


def test_an_autoscaler_with_a_second_replica_passes(gate):
    web = SINGLE["k8s/web.yaml"].replace("env:", "resources: {requests: {cpu: 1, memory: 1Gi}}\n          env:")
    commit(SINGLE | {"k8s/web.yaml": web})
    write({"k8s/scaler.yaml": SCALER, "k8s/web.yaml": web.replace("  replicas: 1\n", "")})
    assert gate() == []


def test_a_second_replica_does_not_excuse_dropping_the_practice(gate):
    commit(SINGLE | {"k8s/budget.yaml": BUDGET})
    edit("k8s/web.yaml", "replicas: 1", "replicas: 2")
    git("rm", "k8s/budget.yaml")
    assert "LIM190" in codes(gate())


@pytest.mark.parametrize(("replicas", "blocking"), [(3, []), (1, ["LAW120"])])
def test_a_declared_call_is_blocked_for_a_core_risk_but_not_for_a_practice(gate, replicas, blocking):
    manifest = LIVE.replace("99%", "99.9%")
    worker = WORKLOADS["k8s/worker.yaml"].replace("replicas: 3", f"replicas: {replicas}")
    commit(WORKLOADS | {"archlint.yaml": manifest, "k8s/worker.yaml": worker})
    write({"archlint.yaml": manifest + CALL})
    assert codes(gate()) == blocking
    assert "LIM190" in listed(gate.report)
