"""Deployment files show how many Sentinels vote, and the longest gap between two backups."""

import datetime

import pytest

from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import WARNING
from tests.support.questions import first_questions

LIVE = "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"
OPERATOR = """\
apiVersion: databases.spotahome.com/v1
kind: RedisFailover
metadata: {name: kv}
spec: {sentinel: {replicas: COUNT}, redis: {replicas: 2}}
"""
CHART = """\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: kv}
spec:
  chart: {spec: {chart: redis, version: 20.1.0, sourceRef: {kind: HelmRepository, name: bitnami}}}
  values: {sentinel: {enabled: true}, replica: {replicaCount: COUNT}}
"""
SIDECAR = """\
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kv}
spec:
  replicas: COUNT
  template:
    spec:
      containers:
        - {name: redis, image: "redis:7"}
        - {name: watch, image: "redis:7", command: [redis-sentinel, /etc/sentinel.conf]}
"""
DATABASE = """\
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 1
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: db, image: "postgres:16"}]}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec: {selector: {app: db}, ports: [{port: 5432}]}
"""
DUMP = """\
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: dump-NUMBER}
spec:
  schedule: "SCHEDULE"
  jobTemplate:
    spec:
      template:
        spec:
          containers: [{name: dump, image: "postgres:16", command: [pg_dump], env: [{name: PGHOST, value: db}]}]
"""


def audit():
    return run(Request(today=datetime.date(2026, 11, 20), paths=("archlint.yaml",)))


@pytest.fixture
def warnings(tmp_path, monkeypatch):
    def codes(objects):
        (tmp_path / "app.yaml").write_text(objects)
        (tmp_path / "archlint.yaml").write_text(LIVE)
        monkeypatch.chdir(tmp_path)
        return {finding.code for finding in audit().findings if finding.severity >= WARNING}

    return codes


@pytest.mark.parametrize("objects", [OPERATOR, CHART, SIDECAR], ids=["operator", "chart", "sidecar"])
def test_two_sentinels_have_no_majority_after_a_failure(warnings, objects):
    assert "LAW120" in warnings(objects.replace("COUNT", "2"))
    assert warnings(objects.replace("COUNT", "3")).isdisjoint({"LAW120", "LAW151"})


@pytest.mark.parametrize(
    ("schedules", "warns"),
    [
        (["0 3 1 */3 *"], True),
        (["@monthly"], True),
        (["0 3 * * 1-5"], False),
        (["@monthly", "@daily"], False),
        (["@daily", "@monthly"], False),
    ],
)
def test_the_most_frequent_dump_decides_how_much_is_lost(warnings, schedules, warns):
    dumps = (DUMP.replace("NUMBER", str(number)).replace("SCHEDULE", text) for number, text in enumerate(schedules))
    assert ("PRM020" in warnings(DATABASE + "".join(dumps))) is warns


@pytest.mark.parametrize(("declared", "field"), [("", "mode"), (", mode: sentinel", "replication.voters")])
def test_sentinels_that_no_file_shows_are_asked_for(tmp_path, monkeypatch, declared, field):
    (tmp_path / "app.yaml").write_text(SIDECAR.replace("COUNT", "2").replace("redis-sentinel", "sh"))
    manifest = f"caches:\n  kv: {{failover: {{automatic: true}}{declared}}}\n"
    (tmp_path / "archlint.yaml").write_text(LIVE + manifest)
    monkeypatch.chdir(tmp_path)
    assert f"caches.kv.{field}" in {question.path for question in first_questions(audit())}
