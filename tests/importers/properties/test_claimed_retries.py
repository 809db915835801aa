"""A timeout per attempt is no retry."""

from __future__ import annotations

import json

import pytest

from tests.support.gate.repository import write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

ROUTE = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec: {template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "shop/web:1"}]}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec:
  rules:
    - backendRefs: [{name: web, port: 80}]
      timeouts: {request: 2m, backendRequest: 90s}
"""


@pytest.mark.parametrize(
    ("retry", "has_attempt_timeout"), [("", False), ("retry: {attempts: 0}", False), ("retry: {attempts: 2}", True)]
)
def test_a_route_without_retries_ends_with_its_backend_timeout(archlint, retry, has_attempt_timeout):
    write({"k8s/web.yaml": f"{ROUTE}      {retry}\n"})
    draft = archlint("import", "kubernetes", "k8s").out
    assert ("per_try_timeout: 90s" in draft, " timeout: 90s" in draft) == (has_attempt_timeout, not has_attempt_timeout)


@pytest.mark.parametrize(("more", "is_retried"), [("", False), (", attempts: 2", True), (", on: [timeout]", True)])
def test_a_timeout_per_attempt_leaves_retries_open(archlint, more, is_retried):
    call = f"{{to: cards, access: write, idempotency: none, timeout: 9s, retries: {{per_try_timeout: 2s{more}}}}}"
    text = f"archlint: 1\nsystem: {{name: shop}}\nservices: {{web: {{calls: [{call}]}}}}\nexternals: {{cards: {{}}}}\n"
    write({"archlint.yaml": text})
    report = json.loads(archlint("check", "--format", "json", "--show-unknown").out)
    assert ("PRM070" in {finding["code"] for finding in report["findings"]}) == is_retried
    assert ("PRM070" in {group["code"] for group in report["not_evaluated"]}) != is_retried
