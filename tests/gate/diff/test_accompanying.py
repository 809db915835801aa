"""A newly declared value is a change if a deployment setting or cited code changes with it."""

from __future__ import annotations

import pytest

from tests.support.gate.documented_risks import HOOK, WORKLOADS
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

MANIFEST = """\
archlint: 1
from: auto
system: {name: shop}
flows:
  buy: {entry: web, peak: 5/s, slo: 99.9%}
datastores:
  orders: {technology: postgresql, deployed: elsewhere}
externals:
  bank: {}
  rates: {}
services:
  web:
    calls: [{to: bank, access: read}, {to: rates, access: read, timeout: 1s}, {to: orders, timeout: 1s}]
"""
SETTINGS = """\
            - {name: BANK_TIMEOUT, value: "11"}
            - {name: RATES_TIMEOUT, value: "12"}
          args: [--http-timeout=13]
          envFrom: [{configMapRef: {name: tuning}}]
          readinessProbe: {httpGet: {path: /, port: 80}, timeoutSeconds: 14}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: tuning}, data: {READ_TIMEOUT: "15"}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: other}, data: {READ_TIMEOUT: "16"}}
---
"""
BACKUP = """\
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly-backup}
spec:
  schedule: "0 3 * * *"
  jobTemplate: {spec: {template: {spec: {containers: [{name: job, image: "tools:1", args: [save, orders]}]}}}}
"""
CODE = "LIMIT = 5\n\n\ndef balance():\n    return session.get(BANK, timeout=LIMIT)\n\n\ndef other():\n    return 1\n"
NO_TIMEOUT = "to: bank,", "to: bank, timeout: none,"
NO_BACKUP = "technology: postgresql,", "technology: postgresql, backup: none,"


@pytest.fixture(autouse=True)
def _system(repository):
    web = WORKLOADS["k8s/web.yaml"].replace("---\n", SETTINGS)
    commit(WORKLOADS | {"archlint.yaml": MANIFEST, "k8s/web.yaml": web, "k8s/backup.yaml": BACKUP, "pay.py": CODE})


@pytest.mark.parametrize(
    ("file", "old", "new", "blocks"),
    [
        ("web", '"11"', '"0"', True),
        ("web", '            - {name: BANK_TIMEOUT, value: "11"}\n', "", True),
        ("web", "timeout=13", "timeout=0", True),
        ("web", '"15"', '"0"', True),
        ("web", '"12"', '"10"', False),
        ("web", "Seconds: 14", "Seconds: 10", False),
        ("web", '"16"', '"10"', False),
        ("web", "web:1", "web:2", False),
        ("web", "replicas: 3", "replicas: 4", False),
        ("worker", "MODE", "BANK_TIMEOUT", False),
    ],
)
def test_only_a_setting_that_bears_on_the_field_makes_a_change(gate, file, old, new, blocks):
    edit("archlint.yaml", *NO_TIMEOUT)
    edit(f"k8s/{file}.yaml", old, new)
    assert codes(gate(HOOK)) == ["PRM092"] * blocks
    assert "PRM092" in codes(gate.report["findings"])


def test_deleting_a_backup_job_makes_a_change_and_the_report_names_its_file(gate):
    edit("archlint.yaml", *NO_BACKUP)
    git("rm", "k8s/backup.yaml")
    (finding,) = (finding for finding in gate(HOOK) if finding["code"] == "OPS010")
    assert "backup.yaml" in finding["message"]


def test_a_release_of_that_job_does_not(gate):
    edit("archlint.yaml", *NO_BACKUP)
    edit("k8s/backup.yaml", "tools:1", "tools:2")
    assert gate(HOOK) == []


@pytest.mark.parametrize(("origin", "blocking"), [("", ["LAW130"]), ("measured on 2026-01-05", [])])
def test_a_measured_value_stays_documentation(gate, origin, blocking):
    origins = f"    origins: {{capacity.per_replica: {origin}}}\n" if origin else ""
    write({"archlint.yaml": MANIFEST + "    capacity: {per_replica: 1/s}\n" + origins})
    edit("k8s/web.yaml", "name: MODE, value: live", 'name: THREADS, value: "1"')
    assert codes(gate(HOOK)) == blocking


@pytest.mark.parametrize("source", ["from: auto\n", "from: none\n"])
@pytest.mark.parametrize(
    ("old", "new", "line", "blocks"),
    [
        (", timeout=LIMIT", "", 5, True),
        ("LIMIT = 5", "LIMIT = None", 1, True),
        ("return 1", "return 2", 5, False),
        ("LIMIT = 5", "import os\nLIMIT = 5", 6, False),
    ],
)
def test_only_an_edit_of_the_cited_code_makes_a_change(gate, source, old, new, line, blocks):
    manifest = MANIFEST.replace("from: auto\n", source)
    manifest = manifest if "auto" in source else manifest.replace(", deployed: elsewhere", "")
    commit({"archlint.yaml": manifest + "# base\n"})
    origins = f"    origins:\n      calls[bank].timeout: read pay.py:{line}\n"
    write({"archlint.yaml": manifest.replace(*NO_TIMEOUT) + origins})
    edit("pay.py", old, new)
    assert codes(gate(HOOK)) == ["PRM092"] * blocks
