"""A repository with a chart, for tests that apply a fix as printed."""

from __future__ import annotations

import subprocess

GATE = ("--new-since", "HEAD", "--fail-on", "warning", "--allow-new-ignores")
WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  template:
    spec: {containers: [{name: web, image: "shop/web:1", ports: [{containerPort: 80}]}]}
"""
SCALER = """\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: scaler}
spec:
  scaleTargetRef: {kind: Deployment, name: web}
  minReplicas: {{ .Values.least }}
  maxReplicas: {{ .Values.most }}
"""
CHART = {
    "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}\n",
    "chart/values.yaml": "least: 3\nmost: 4\n",
    "chart/templates/web.yaml": WEB,
    "chart/templates/scaler.yaml": SCALER,
}


def commit() -> None:
    for arguments in (("init",), ("add", "--all"), ("commit", "--message", "change")):
        command = ["git", "-c", "user.name=test", "-c", "user.email=test@example.org", *arguments]
        subprocess.run(command, check=True, capture_output=True)
