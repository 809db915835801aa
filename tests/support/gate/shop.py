"""The deployment files and the live manifest that most gate tests change."""

from __future__ import annotations

CHART = {
    "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}\n",
    "chart/values.yaml": "image: shop/web:1\nreplicaCount: 6\n",
    "chart/templates/web.yaml": """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: {{ .Values.replicaCount }}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "{{ .Values.image }}", ports: [{containerPort: 80}]}]}
""",
    "chart/templates/service.yaml": """\
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}
""",
}
LIVE = """\
archlint: 1
from: auto
system: {name: shop, slo: 99.9%}
services:
  web:
    load: {peak: 800/s}
    capacity: {per_replica: 200/s}
"""
DATABASE = """\
resource "aws_db_instance" "orders" {
  engine                  = "postgres"
  instance_class          = "db.m6g.large"
  multi_az                = true
  deletion_protection     = true
  backup_retention_period = 0
}
"""
SOUND = DATABASE.replace("= 0", "= 14")


def replicas(count: int) -> dict[str, str]:
    return CHART | {"chart/values.yaml": f"image: shop/web:1\nreplicaCount: {count}\n"}


def workload(name: str) -> str:
    pod = f"{{containers: [{{name: {name}, image: 'shop/{name}:1'}}]}}"
    return f"apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec: {{template: {{spec: {pod}}}}}\n"


def application(name: str, values: str = "") -> str:
    source = f"repoURL: 'https://charts.example', chart: {name}, helm: {{valuesObject: {{{values}}}}}"
    head = f"apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}}}\n"
    return head + f"spec: {{destination: {{namespace: tools}}, source: {{{source}}}}}\n"


POD = "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {%s containers: [{name: web, image: 'web:1', %s}]}}\n"
READS_KEY = POD % ("", "env: [{name: U, valueFrom: {secretKeyRef: {name: login, key: user}}}]")
