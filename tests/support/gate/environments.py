"""Files and options for a repository with several environments."""

from __future__ import annotations

from tests.support.gate.running import FILES
from tests.support.gate.shop import CHART

SERVICE = CHART["chart/templates/service.yaml"]
WEB = (
    CHART["chart/templates/web.yaml"].replace("{{ .Values.replicaCount }}", "6").replace("{{ .Values.image }}", "web:1")
)
WEB += f"---\n{SERVICE}"
BASE = {"base/kustomization.yaml": "resources: [web.yaml]\n", "base/web.yaml": WEB}
APPLICATION = """\
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop-NAME}
spec:
  destination: {name: NAME, namespace: shop}
  source: {repoURL: "https://example.org/shop.git", path: chart, helm: {valueFiles: [NAME.yaml]}}
"""
STACK = {
    "template.yaml": """\
Parameters: {Days: {Type: Number}}
Resources:
  Orders:
    Type: AWS::RDS::DBInstance
    Properties: {Engine: postgres, MultiAZ: true, BackupRetentionPeriod: !Ref Days}
"""
}

DISRUPTION_BUDGET = """\
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {minAvailable: COUNT, selector: {matchLabels: {app: web}}}
"""

HOOK = ("check", *FILES, "--new-since", "HEAD", "--fail-on", "warning", "--no-cache")
