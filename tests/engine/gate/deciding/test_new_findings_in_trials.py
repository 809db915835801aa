"""The ignores of the base commit also apply to trials, which have no comments."""

import pytest

from tests.support.gate import spread as cases
from tests.support.gate.repository import commit, edit
from tests.support.gate.running import codes
from tests.support.gate.spread import manifest

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


FILE = "archlint.yaml"


@pytest.mark.parametrize(("comment", "blocking"), [("", ["CHG091"]), ("  # archlint: ignore[LAW130] a pilot", [])])
def test_a_lower_load_may_hide_the_growth_of_an_ignored_overload(gate, comment, blocking):
    commit({FILE: f"{manifest(cases.OVERLOAD).rstrip()}{comment}\n"})
    edit(FILE, "per_replica: 10/s", "per_replica: 8/s")
    edit(FILE, "peak: 50/s", "peak: 5/s")
    assert codes(gate("--select", "LAW130,CHG091")) == blocking
