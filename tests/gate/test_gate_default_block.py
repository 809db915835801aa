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


def test_the_fix_of_an_overload_passes_although_a_slow_dependency_can_still_fill_the_workers(archlint):
    # 200/s x 100ms need 20 workers. A slow 'legacy' holds 200/s x 10% x 2s = 40.
    shop = SHOP.replace("per_replica: 50/s", "concurrency: 4, service_time: 100ms")
    commit(
        {"archlint.yaml": shop.replace("replicas: 8", "replicas: 4").replace("timeout: 1s", "share: 10%, timeout: 2s")}
    )
    edit("archlint.yaml", "replicas: 4", "replicas: 9")
    assert outcome(archlint) == (0, "passed")
    assert "LAW024" in archlint("check", "--format", "concise").out


MYSQL = "services:\n  db:\n    image: mysql:8.4\n    restart: always\n"


@pytest.mark.parametrize(("flag", "code"), [("--skip-innodb-doublewrite", 1), ("--skip-name-resolve", 0)])
def test_a_skip_flag_overrides_a_safe_default(archlint, flag, code):
    commit({"compose.yaml": MYSQL})
    write({"compose.yaml": f"{MYSQL}    command: {flag}\n"})
    assert outcome(archlint)[0] == code


@pytest.mark.parametrize(("options", "fixed"), [("", ["OPS015"]), (":ro", [])])
def test_a_read_only_volume_keeps_no_data(archlint, options, fixed):
    commit({"compose.yaml": MYSQL})
    write({"compose.yaml": f"{MYSQL}    volumes: ['./data:/var/lib/mysql{options}']\n"})
    report = json.loads(archlint("gate", "HEAD", "--format", "json").out)
    assert [finding["code"] for finding in report["since"]["fixed"]] == fixed
