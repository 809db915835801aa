"""Kubernetes workloads, with their autoscalers and ingresses."""

from __future__ import annotations

import yaml


def exposed(name, replicas, host, path="/", annotations=()):
    labels = {"app": name}
    pod = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": name, "image": f"ferry/{name}:1"}]}}
    rule = {"host": host, "http": {"paths": [{"path": path, "backend": {"service": {"name": name}}}]}}
    specs = [
        ("apps/v1", "Deployment", {"replicas": replicas, "selector": {"matchLabels": labels}, "template": pod}),
        ("v1", "Service", {"selector": labels, "ports": [{"port": 80}]}),
        ("networking.k8s.io/v1", "Ingress", {"rules": [rule]}),
    ]
    metadata = {"name": name, "annotations": dict(annotations)}
    objects = [{"apiVersion": api, "kind": kind, "metadata": metadata, "spec": spec} for api, kind, spec in specs]
    return {f"{name}.yaml": yaml.safe_dump_all(objects)}


WORKLOAD = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "shop/web:1"}]}
"""
SCALER = """\
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: 6, maxReplicas: 30}
"""
SIX = WORKLOAD + "  replicas: 6\n"
STATEFUL = WORKLOAD.replace("Deployment", "StatefulSet").replace("shop/web:1", "postgres:17")


def pods(container="", pod="", spec="replicas: 2", name="web", image="shop/web:1.2", kind="Deployment"):
    return f"""\
---
apiVersion: apps/v1
kind: {kind}
metadata: {{name: {name}}}
spec:
  {spec}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      {pod}
      containers:
        - name: {name}
          image: {image}
          {container}
"""
