"""In a trial too, the suppressions of the base commit only cover what they covered there."""

import pytest

from tests.support.gate import blast_radius as cases
from tests.support.gate.blast_radius import manifest
from tests.support.gate.repository import commit, edit
from tests.support.gate.running import codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


FILE = "archlint.yaml"


WAIVER = "\nwaivers: [{check: LAW130, path: services.rota, owner: ops, until: 2099-01-31, reason: a pilot%s}]"


@pytest.mark.parametrize(
    ("comment", "blocking"),
    [
        ("", ["CHG091"]),
        ("  # archlint: ignore[LAW130] a pilot", ["CHG091"]),
        (WAIVER % "", ["CHG091"]),
        (WAIVER % ", at: 5", []),
    ],
)
def test_a_lower_load_does_not_hide_the_growth_of_a_suppressed_overload(gate, comment, blocking):
    commit({FILE: f"{manifest(cases.OVERLOAD).rstrip()}{comment}\n"})
    edit(FILE, "per_replica: 10/s", "per_replica: 8/s")
    edit(FILE, "peak: 50/s", "peak: 5/s")
    assert codes(gate("--select", "LAW130,CHG091")) == blocking
