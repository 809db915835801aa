"""Builds Kubernetes and Compose files whose services call each other."""

from __future__ import annotations


def workload(name: str, image: str = "shop/app:1", container: str = "", count: str = "1", pod: str = "") -> str:
    return f"""\
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: {name}}}
spec:
  replicas: {count}
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      {pod}
      containers:
        - name: main
          image: {image}
          {container}
"""


def service(name: str, port: str) -> str:
    spec = f"spec: {{selector: {{app: {name}}}, ports: [{{port: {port}}}]}}"
    return f"---\napiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\n{spec}\n"


def cluster(*documents: str) -> dict[str, str]:
    return {"k8s/shop.yaml": "".join(documents)}


def project(**services: str) -> dict[str, str]:
    lines = (f"  {name}: {{restart: always, {settings}}}\n" for name, settings in services.items())
    return {"compose.prod.yaml": "services:\n" + "".join(lines)}
