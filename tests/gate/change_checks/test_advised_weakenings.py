"""A weakening that is archlint's own fix gets a caution. Any other weakening still blocks."""

from __future__ import annotations

import pytest

from tests.support.gate.repository import commit, edit
from tests.support.gate.running import FILES, codes

pytestmark = pytest.mark.usefixtures("repository")

SCHEDULER = """\
archlint: 1
system: {name: shop}
services:
  scheduler:
    replicas: 1
    deploy: {strategy: rolling}
    calls: [{to: compute, access: write, every: 1s, idempotency: none}]
  worker:
    replicas: 2
    deploy: {strategy: "rolling"}
externals:
  compute: {duplicates: harmful}
"""
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec:
  replicas: {{ .Values.replicas }}
  strategy: {type: Recreate}
  template:
    spec: {containers: [{name: main, CONTAINER}]}
"""
BEAT = DEPLOYMENT.replace("NAME", "beat").replace("CONTAINER", 'image: "shop/web:1", command: [celery, -A, shop, beat]')
WORKER = DEPLOYMENT.replace("NAME", "worker").replace("CONTAINER", 'image: "shop/worker:1"')
DATABASE = DEPLOYMENT.replace("NAME", "db").replace("CONTAINER", 'image: "postgres:17"')
CHART = {"chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}\n", "chart/values.yaml": "replicas: 2\n"}


def cautions(gate) -> list[tuple[str, int]]:
    return [(caution["file"], caution["line"]) for caution in gate.report["since"]["cautions"]]


def test_the_fix_for_a_duplicate_write_gets_a_caution(gate):
    commit({"archlint.yaml": SCHEDULER})
    edit("archlint.yaml", "{strategy: rolling}", "{strategy: recreate}")
    assert gate() == []
    assert cautions(gate) == [("archlint.yaml", 6)]


def test_the_same_edit_blocks_if_it_ends_no_finding(gate):
    commit({"archlint.yaml": SCHEDULER.replace("idempotency: none", "idempotency: {key: run}")})
    edit("archlint.yaml", "{strategy: rolling}", "{strategy: recreate}")
    assert codes(gate()) == ["CHG007"]


def test_a_fix_does_not_cover_another_component(gate):
    commit({"archlint.yaml": SCHEDULER})
    edit("archlint.yaml", "{strategy: rolling}", "{strategy: recreate}")
    edit("archlint.yaml", '{strategy: "rolling"}', "{strategy: recreate}")
    assert [(finding["code"], finding["component"]) for finding in gate()] == [("CHG007", "worker")]


@pytest.mark.parametrize("template", [BEAT, DATABASE], ids=["an edit", "a manual step"])
def test_a_fix_in_a_deployment_file_gets_a_caution(gate, template):
    commit(CHART | {"chart/templates/app.yaml": template})
    edit("chart/values.yaml", "2", "1")
    assert gate(*FILES) == []
    assert cautions(gate) == [("chart/values.yaml", 1)]
    assert gate.report["since"]["fixed"]


def test_a_line_that_also_weakens_another_workload_blocks(gate):
    commit(CHART | {"chart/templates/beat.yaml": BEAT, "chart/templates/worker.yaml": WORKER})
    edit("chart/values.yaml", "2", "1")
    assert gate(*FILES)
    assert cautions(gate) == []


SHARDED = """\
archlint: 1
system: {name: shop}
flows: {buy: {entry: web, slo: 99.9%}}
services: {web: {replicas: 3, calls: [{to: orders, access: read, timeout: 1s}]}}
datastores:
  orders: {nodes: 1, replication: none}
"""
REPLICATED = ("nodes: 1, replication: none", "nodes: 2, failover: {automatic: true}")


def test_a_value_that_the_fix_removes_hides_nothing(gate):
    commit({"archlint.yaml": SHARDED})
    edit("archlint.yaml", *REPLICATED)
    assert gate() == []


def test_the_same_removal_hides_a_risk_beside_another_edit(gate):
    commit({"archlint.yaml": SHARDED})
    edit("archlint.yaml", REPLICATED[0], "nodes: 6")
    assert codes(gate()) == ["CHG091"]


def test_half_of_a_fix_gets_a_caution_if_it_ends_its_part_of_the_finding(gate):
    commit(CHART | {"chart/templates/beat.yaml": BEAT.replace("  strategy: {type: Recreate}\n", "")})
    edit("chart/values.yaml", "2", "1")
    assert gate("--from", "auto", ".") == []
    assert cautions(gate) == [("chart/values.yaml", 1)]
