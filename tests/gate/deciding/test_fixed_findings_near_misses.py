"""A finding is not fixed if its risk only moves, or if another edit may be why it is gone."""

import pytest

from tests.support.gate import blast_radius as cases
from tests.support.gate.blast_radius import manifest
from tests.support.gate.reasons import fixed, server
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES
from tests.support.gate.shop import application

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


FILE = "archlint.yaml"


@pytest.mark.parametrize(
    ("neighbour", "base", "head", "repaired"),
    [
        ("domains: {host: big}", "domains: {host: small}", "domains: {host: big}", []),
        ("zones: [a]", "zones: [b]", "zones: [a]", []),
        ("zones: [a]", "zones: [b]", "zones: [a, b, c]", ["LAW121"]),
        ("zones: [a]", "zones: [a], domains: {host: small}", "zones: [a], domains: {host: [x, y, z]}", ["LAW124"]),
    ],
)
def test_joining_another_single_host_or_zone_is_no_repair(gate, neighbour, base, head, repaired):
    web = {"services.web": f"replicas: 3, {neighbour}"}
    commit({FILE: manifest(web, {"services.rota": f"replicas: 3, {base}"})})
    write({FILE: manifest(web, {"services.rota": f"replicas: 3, {head}"})})
    assert gate() == []
    assert fixed(gate) == repaired


@pytest.mark.parametrize(
    ("docs", "repaired"), [(server("docs", 3), ["LAW120"]), (application("docs"), [])], ids=["read", "remote"]
)
def test_nothing_is_fixed_by_a_change_that_hides_part_of_production(gate, docs, repaired):
    commit({"k8s/web.yaml": server("web", 1), "k8s/docs.yaml": server("docs", 3)})
    write({"k8s/web.yaml": server("web", 3), "k8s/docs.yaml": docs})
    gate(*FILES, "--select", "LAW120")
    assert fixed(gate) == repaired


@pytest.mark.parametrize(("old", "new", "repaired"), [("blue-green", "recreate", []), ("30}", "10}", ["LAW022"])])
def test_a_weaker_client_does_not_repair_its_database(gate, old, new, repaired):
    # 3 replicas x 30 connections fit, but a blue-green deploy doubles them.
    store = {"datastores.db": f"{cases.STORE}, connections: {{max: 100}}"}
    web = cases.service("web", "{to: db, pool: {size: 30}}", fields="replicas: 3, deploy: {strategy: blue-green}")
    commit({FILE: manifest(store, web)})
    edit(FILE, old, new)
    assert gate("--select", "LAW022") == []
    assert fixed(gate) == repaired
