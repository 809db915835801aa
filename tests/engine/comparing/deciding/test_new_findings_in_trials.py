"""The ignores of the base commit also apply to trials, which have no comments."""

import pytest

from tests.engine.comparing import test_gate
from tests.engine.comparing.spread import cases
from tests.engine.comparing.spread.cases import manifest
from tests.engine.comparing.test_gate import codes, commit, edit

pytestmark = pytest.mark.tier("ci")

gate, repository = test_gate.gate, test_gate.repository

FILE = "archlint.yaml"


@pytest.mark.parametrize(("comment", "blocking"), [("", ["CHG091"]), ("  # archlint: ignore[LAW130] a pilot", [])])
def test_a_lower_load_may_hide_the_growth_of_an_ignored_overload(gate, comment, blocking):
    commit({FILE: f"{manifest(cases.OVERLOAD).rstrip()}{comment}\n"})
    edit(FILE, "per_replica: 10/s", "per_replica: 8/s")
    edit(FILE, "peak: 50/s", "peak: 5/s")
    assert codes(gate("--select", "LAW130,CHG091")) == blocking
