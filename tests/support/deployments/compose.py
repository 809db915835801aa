"""Compose files for development and production, and a Deployment to choose instead."""

from __future__ import annotations

WHOLE = "services:\n  app: {image: acme/app, restart: always, scale: 3}\n"
FOR_DEVELOPERS = "services:\n  app: {image: acme/app}\n  tool: {image: acme/tool}\n"
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec: {replicas: 3, template: {spec: {containers: [{name: app, image: acme/app}]}}}
"""


def replicas(imported):
    return {name: spec.get("replicas") for name, spec in imported.finished.data.get("services", {}).items()}
