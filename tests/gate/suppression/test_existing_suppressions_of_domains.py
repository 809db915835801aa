"""A zone's ignored finding may move to another component, unless it gets worse."""

import pytest

from tests.support.gate import blast_radius as cases
from tests.support.gate.blast_radius import manifest
from tests.support.gate.repository import commit, edit
from tests.support.gate.running import codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


FILE = "archlint.yaml"
IGNORE = "  # archlint: ignore[LAW121] only staff use it\n"


@pytest.mark.parametrize(("slo", "blocking"), [("99%", []), ("99.9%", ["LAW121"]), ("99.999%", ["LAW121"])])
def test_a_displaced_ignore_does_not_cover_a_worse_finding(gate, slo, blocking):
    existing = cases.ONE_ZONE | cases.book(f"slo: {slo}") | {"services.web": "replicas: 3, zones: [a, b, c]"}
    commit({FILE: manifest(existing).rstrip() + IGNORE})
    edit(FILE, "[a, b, c]", "[a]")
    assert codes(gate("--select", "LAW121,MAN")) == blocking
