"""Systems for testing the gate's reasons to call a finding new or fixed."""

from __future__ import annotations

from tests.support.gate.running import codes
from tests.support.gate.shop import SOUND

SERVER = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec:
  replicas: COUNT
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      containers:
        - name: main
          image: IMAGE
          resources: {requests: {cpu: 1, memory: 1Gi}}
---
apiVersion: v1
kind: Service
metadata: {name: NAME}
spec: {type: LoadBalancer, selector: {app: NAME}, ports: [{port: 80}]}
"""
SCALER = """\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: %d
"""
POOLS = """\
archlint: 1
from: auto
system: {name: shop}
services:
  web:
    calls: [{to: orders, access: write, pool: {size: %d}}]
"""


def server(name: str, count: int = 1, image: str = "") -> str:
    return SERVER.replace("NAME", name).replace("COUNT", str(count)).replace("IMAGE", image or f"shop/{name}:1")


def pools(size: int) -> dict[str, str]:
    """Ten replicas, and a database that takes 901 connections."""
    return {"web.yaml": server("web", 10), "main.tf": SOUND, "archlint.yaml": POOLS % size}


def fixed(gate) -> list[str]:
    return codes(gate.report["since"]["fixed"])


COMPOSE = "services:\n  web: {image: web, ports: ['80']}\n  orders:\n    image: postgres:17\n    command: postgres %s\n"

CALLER = """\
resource "aws_lambda_function" "web" {
  function_name = "web"
  timeout       = 10
  environment {
    variables = { DATABASE_HOST = aws_db_instance.orders.address }
  }
}
resource "aws_lambda_function_url" "web" {
  function_name = aws_lambda_function.web.function_name
  authorization_type = "NONE"
}
"""
