"""One service as a manifest or as Kubernetes objects, and the result of `archlint gate` on it."""

from __future__ import annotations

import json

from tests.support.gate.running import blocking_findings

IGNORE = "  # archlint: ignore[LAW120] it is only a demo"
LIVE = "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"
_OBJECTS = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec:
  replicas: COUNT
  template:
    metadata: {labels: {app: NAME}}
    spec: {containers: [{name: NAME, image: "shop/NAME:1"}]}
---
apiVersion: v1
kind: Service
metadata: {name: NAME}
spec: {type: LoadBalancer, selector: {app: NAME}, ports: [{port: 80}]}
"""


def manifest(replicas: int | str, system: str = "shop") -> str:
    flows = "flows:\n  buy: {entry: web, slo: 99.9%}\n"
    return f"archlint: 1\nsystem: {{name: {system}}}\n{flows}services:\n  web:\n    replicas: {replicas}\n"


def objects(replicas: int | str, name: str = "web") -> str:
    return _OBJECTS.replace("NAME", name).replace("COUNT", str(replicas))


def gate_report(archlint, *arguments: str) -> tuple[int, dict]:
    result = archlint("gate", *arguments, "--format", "json")
    assert result.out, result.err
    return result.code, json.loads(result.out)


def blocked(archlint, *arguments: str) -> list[tuple[str, str]]:
    """Return the code and file of each finding that fails the gate. The exit code must agree."""
    code, report = gate_report(archlint, *arguments)
    found = [(item["code"], item["file"]) for item in blocking_findings(report) if not item.get("advice")]
    assert code == (1 if found else 0)
    return found
