"""Flows and writes keep their identity when two revisions are compared."""

import pytest

from tests.engine.comparing import test_gate
from tests.engine.comparing.spread import cases
from tests.engine.comparing.spread.cases import manifest
from tests.engine.comparing.test_gate import codes, commit, write

pytestmark = pytest.mark.tier("ci")

gate, repository = test_gate.gate, test_gate.repository

FILE = "archlint.yaml"


@pytest.mark.parametrize(("change", "blocking"), [(cases.NEEDS_ROTA, ["LAW120"]), ({}, [])])
def test_removing_an_earlier_flow_does_not_hide_harm_to_a_later_one(gate, change, blocking):
    existing = cases.ONE_REPLICA | {"flows.search": "entry: web, slo: 99.9%"}
    commit({FILE: manifest(existing)})
    write({FILE: manifest(existing, {"flows.book": None}, change)})
    assert codes(gate()) == blocking
