"""A safeguard that one edit takes from several workloads is one decision."""

from __future__ import annotations

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES
from tests.support.gate.suppressions import ALLOW, hints, paste

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

PROBE = "          readinessProbe: {httpGet: {path: /ready, port: 80}}\n"
WORKLOAD = """\
apiVersion: v1
kind: Service
metadata: {name: NAME}
spec: {selector: {app: NAME}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec:
  replicas: 3
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      containers:
        - name: main
          image: shop/web:1
          ports: [{containerPort: 80}]
"""
HELPER = "chart/templates/_probe.tpl"


def chart(probe: str) -> dict[str, str]:
    templates = {f"chart/templates/{name}.yaml": WORKLOAD.replace("NAME", name) + probe for name in ("a", "b", "c")}
    return templates | {
        "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}\n",
        "chart/values.yaml": "probes: true\n",
        HELPER: '{{- define "probe" }}\n' + PROBE + "{{- end }}\n",
    }


@pytest.mark.parametrize(
    ("probe", "change", "decisions"),
    [
        ('{{- include "probe" . }}\n', {HELPER: '{{- define "probe" }}\n{{- end }}\n'}, 1),
        ("{{- if .Values.probes }}\n" + PROBE + "{{- end }}\n", {"chart/values.yaml": "probes: false\n"}, 1),
        (PROBE, chart(""), 3),
    ],
    ids=["helper", "switch", "an edit for each"],
)
def test_each_edit_needs_one_ignore(gate, probe, change, decisions):
    commit(chart(probe))
    write(change)
    stop = gate(*FILES, ALLOW)
    assert len(stop) == len(hints(stop)) == decisions
    paste(stop)
    assert gate(*FILES, ALLOW) == []
