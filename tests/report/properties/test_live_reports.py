"""The reports on a live manifest name what they assume, point at the line to edit, and say each thing once."""

from __future__ import annotations

import json

import pytest

from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

WORKLOAD = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  replicas: {replicas}
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      containers:
        - name: {name}
          image: "{image}"
          ports: [{{containerPort: 80}}]
          env:
            - {{name: PEER_URL, value: "{url}"}}
---
apiVersion: v1
kind: Service
metadata: {{name: {name}}}
spec: {{selector: {{app: {name}}}, ports: [{{port: 80}}]}}
---
"""
LONELY_SERVICE = "apiVersion: v1\nkind: Service\nmetadata: {name: old}\nspec: {selector: {app: old}}\n"
FLOWS = "flows: {sync: {entry: api, slo: 99.99%}, browse: {entry: web, slo: 99.99%}}\n"
RETRIED = "flows: {sync: {entry: api, slo: 99.9%, retries: {attempts: 2}}}\n"


def workload(name, replicas, url="", image="shop/app:1"):
    return WORKLOAD.format(name=name, replicas=replicas, url=url, image=image)


def cluster(web=1):
    return {"k8s/app.yaml": workload("api", 3, "http://web") + workload("web", web) + LONELY_SERVICE}


def manifest(body, source="from: auto\n"):
    return {"archlint.yaml": f"archlint: 1\n{source}system: {{name: shop}}\n{body}"}


def findings(archlint, code, *options):
    report = json.loads(archlint("check", "--format", "json", *options).out)
    return [finding for finding in report["findings"] if finding["code"] == code and not finding.get("suppressed")]


def one_line(result):
    return " ".join((result.out + result.err).split())


@pytest.mark.parametrize(
    ("api", "is_assumed", "is_affected"),
    [
        ("{}", True, True),
        ("{calls: [web]}", False, True),
        ("{misread: ['calls[web]']}", False, False),
        ("{calls: [{to: web, required: false}]}", False, False),
    ],
)
def test_a_warning_names_the_inferred_call_until_it_is_declared_or_denied(archlint, api, is_assumed, is_affected):
    write(cluster() | manifest(f"{FLOWS}services: {{api: {api}}}\n"))
    (finding,) = findings(archlint, "LAW120")
    assert finding["severity"] == "warning"
    assert ("misread: ['calls[web]']" in finding["message"]) is is_assumed
    assert ("possibly 'sync'" in finding["message"]) is is_assumed
    assert ("'sync'" in finding["message"]) is is_affected


def test_a_block_names_the_inferred_call(archlint):
    commit(cluster(web=3) | manifest(FLOWS))
    write(cluster(web=1))
    result = archlint("gate", "HEAD")
    assert result.code == 1
    assert one_line(result).count("misread: ['calls[web]']") == 1


def test_going_live_fixes_nothing_and_repeats_nothing(archlint, monkeypatch):
    monkeypatch.setenv("CI", "true")
    body = FLOWS + "services: {api: {}, web: {}}\njobs:\n  cleanup:\n    every: 7d\n"
    commit(cluster() | manifest(body, source=""))
    write(manifest(body + "    deployed: elsewhere\n"))
    result = archlint("gate", "HEAD")
    text = one_line(result)
    assert result.code == 0
    assert [words for words in ("fixed", "also affects", "note:") if words in text] == []
    assert text.count("has no readiness probe") == 1
    full = one_line(archlint("gate", "HEAD", "--format", "full"))
    assert [words for words in ("suppressed", "no findings") if words in full] == []


def test_a_finding_on_a_declared_call_is_at_that_call_and_an_ignore_at_its_address_counts(archlint):
    files = workload("api", 3, "postgres://db/shop") + workload("db", 1, image="postgres:17")
    write({"k8s/app.yaml": files} | manifest(RETRIED + "services: {api: {calls: [{to: db, access: write}]}}\n"))
    (finding,) = findings(archlint, "PRM070")
    assert finding["file"] == "archlint.yaml"
    write({"k8s/app.yaml": files.replace('/shop"}', '/shop"}  # archlint: ignore[PRM070] all writes are upserts')})
    assert findings(archlint, "PRM070") == []


def test_missing_practices_take_one_entry_for_any_number_of_replicas(archlint):
    write(cluster(web=4) | manifest(FLOWS))
    _, _, listed = one_line(archlint("check")).partition("Other findings")
    assert listed.count("LIM190/spread") <= 1
    assert listed.count("LIM190/disruption-budget") <= 1
    assert "has no liveness probe" not in listed


@pytest.mark.parametrize(("mounts", "is_lost"), [("", True), (", volumes: ['data:/data']", False)])
def test_a_job_queue_without_a_volume_loses_all_jobs(archlint, mounts, is_lost):
    compose = f"services:\n  queue: {{image: 'redis:7'{mounts}}}\nvolumes: {{data: {{}}}}\n"
    write({"compose.yaml": compose} | manifest("caches: {queue: {holds_jobs: true}}\n"))
    (finding,) = findings(archlint, "LIM131")
    assert ("all queued jobs" in finding["message"]) is is_lost


def test_a_summary_names_whose_timeout_ends_the_work(archlint):
    body = """\
clients: {users: {calls: [{to: api, through: [edge], timeout: 10m}]}}
networks: {edge: {kind: gateway, timeout: 60s}}
services: {api: {calls: [{to: export, timeout: 5m}]}, export: {}}
"""
    write(manifest(body, source=""))
    (finding,) = findings(archlint, "LIM180")
    assert "'edge'" in finding["summary"]
