"""Moving traffic to an unchanged application doesn't make its missing practices new."""

from pathlib import Path

import pytest

from tests.support.gate.blast_radius import WORKLOAD
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES, codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

INGRESS = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: www}\nspec:\n  rules:\n"
RULE = "    - http: {paths: [{path: /%s, pathType: Prefix, backend: {service: {name: %s, port: {number: 80}}}}]}\n"
LIVE = "archlint: 1\nfrom: auto\nsystem: {name: clinic, slo: 99.9%}\n"
PLAIN = """\
archlint: 1
system: {name: clinic}
networks: {edge: {kind: balancer, health_check: none}}
flows: {visit: {entry: sorry, through: [edge], slo: 99.9%}}
services:
  sorry: {replicas: 2}
  portal: {replicas: 3, deploy: {strategy: recreate}, calls: [{to: rota, timeout: none}]}
  rota: {replicas: 3, deploy: {strategy: recreate}}
"""


def ingress(*backends):
    return {"ingress.yaml": INGRESS + "".join(RULE % rule for rule in enumerate(backends))}


def workload(name, replicas):
    return {f"{name}.yaml": WORKLOAD.format(name=name, replicas=replicas).replace("type: LoadBalancer, ", "")}


def start_maintenance(portal=2, rota=2):
    write(ingress("sorry") | workload("sorry", 1) | workload("portal", portal) | workload("rota", rota))
    edit("portal.yaml", "LOG_LEVEL, value: info", "ROTA_URL, value: 'http://rota'")
    commit({})


@pytest.mark.parametrize("deletes_page", [False, True])
def test_traffic_moves_back(gate, deletes_page):
    start_maintenance()
    write(ingress("portal"))
    if deletes_page:
        Path("sorry.yaml").unlink()
    assert gate(*FILES) == []
    listed = (found for found in gate.report["findings"] if found["fingerprint"] in gate.report["since"]["revealed"])
    assert {found["component"] for found in listed} == {"portal", "rota"}


@pytest.mark.parametrize("flows", ["", "flows: {visit: {entry: portal}}\n"])
def test_traffic_moves_back_in_a_live_manifest(gate, flows):
    write({"archlint.yaml": LIVE + flows})
    start_maintenance()
    write(ingress("portal"))
    assert gate() == []


def test_traffic_moves_back_in_a_hand_written_manifest(gate):
    commit({"archlint.yaml": PLAIN})
    edit("archlint.yaml", "entry: sorry", "entry: portal")
    assert gate() == []
    assert gate.report["since"]["revealed"]


@pytest.mark.parametrize("single", ["portal", "rota"])
def test_moving_traffic_to_a_single_point_of_failure_blocks(gate, single):
    start_maintenance(**{single: 1})
    write(ingress("portal"))
    assert [(found["code"], found["component"]) for found in gate(*FILES)] == [("LAW120", single)]


def test_an_application_that_is_weakened_too_blocks(gate):
    start_maintenance()
    write(ingress("portal"))
    edit("portal.yaml", "replicas: 2", "replicas: 2\n  strategy: {type: Recreate}")
    assert {found["component"] for found in gate(*FILES)} == {"portal"}


def test_an_additional_entry_point_blocks(gate):
    start_maintenance()
    write(ingress("sorry", "portal"))
    assert "LIM190" in codes(gate(*FILES))
