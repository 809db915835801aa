"""The remark on new harm names each flow once."""

import pytest

from tests.support.gate import blast_radius as cases
from tests.support.gate.blast_radius import manifest
from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


FILE = "archlint.yaml"


def test_a_flow_that_is_affected_in_two_ways_is_named_once(gate):
    commit({FILE: manifest(cases.NO_BACKUP)})
    write({FILE: manifest(cases.NO_BACKUP, cases.web_calls("db", cases.WRITE))})
    (finding,) = gate()
    assert finding["message"].count("'book'") == 1
