"""By default the gate blocks every new warning and error, and asks for a review of what `block` or a guess spares."""

from __future__ import annotations

import json

import pytest

from tests.support.gate.repository import commit, edit, write

pytestmark = pytest.mark.usefixtures("repository")

SHOP = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 200/s, slo: 99.9%}
services:
  web:
    replicas: 8
    capacity: {per_replica: 50/s}
    calls: [{to: legacy, access: read, timeout: 1s}]
  legacy: {replicas: 1}  # an existing risk
"""
APP = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "shop/web:1", ports: [{containerPort: 8080}, {containerPort: 9090}]}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}
"""
OVERLOAD = ("replicas: 8", "replicas: 3")  # 200/s for 3 x 50/s
NO_TIMEOUT = ("timeout: 1s", "timeout: none")
CORE = ("--block", "CORE")


def outcome(archlint, *options: str) -> tuple[int, str]:
    result = archlint("gate", "HEAD", *options)
    return result.code, result.out.splitlines()[-1].partition(":")[0].lower()


@pytest.mark.parametrize(
    ("change", "options", "expected"),
    [
        (OVERLOAD, (), (1, "failed")),
        (OVERLOAD, CORE, (0, "needs review")),
        (OVERLOAD, ("--exit-zero",), (0, "needs review")),
        (NO_TIMEOUT, (), (1, "failed")),
        (NO_TIMEOUT, CORE, (0, "passed")),
        (("replicas: 8", "replicas: 9"), (), (0, "passed")),
    ],
)
def test_the_verdict_follows_the_severity(archlint, change, options, expected):
    commit({"archlint.yaml": SHOP})
    edit("archlint.yaml", *change)
    assert outcome(archlint, *options) == expected


@pytest.mark.parametrize(
    ("options", "expected"),
    [((), (0, "needs review")), (CORE, (0, "needs review")), (("--block", "CHG003"), (1, "failed"))],
)
def test_a_guess_needs_a_review_unless_its_check_is_named(archlint, options, expected):
    commit({"web.yaml": APP})
    edit("web.yaml", "{containerPort: 8080}, ", "")  # it may still listen there
    assert outcome(archlint, *options) == expected


def test_an_ignored_check_gets_no_note(archlint):
    commit({"archlint.yaml": SHOP, "archlint.toml": 'ignore = ["PRM092"]\n'})
    edit("archlint.yaml", *NO_TIMEOUT)
    result = archlint("gate", "HEAD")
    assert result.code == 0
    assert "PRM092" not in result.err


@pytest.mark.tier("ci")
def test_hundreds_of_weakened_values_get_a_verdict(archlint):
    services = "".join(f"  s{number}: {{replicas: 3}}\n" for number in range(500))
    manifest = f"archlint: 1\nsystem: {{name: shop}}\nservices:\n{services}"
    commit({"archlint.yaml": manifest})
    write({"archlint.yaml": manifest.replace("replicas: 3", "replicas: 1")})
    result = archlint("check", "--new-since", "HEAD", "--fail-on", "warning", "--format", "json")
    assert result.code == 1
    assert sum(finding["code"] == "CHG007" for finding in json.loads(result.out)["findings"]) == 500
