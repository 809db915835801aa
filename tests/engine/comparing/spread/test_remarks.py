"""The remark on new harm names each flow once."""

import pytest

from tests.engine.comparing import test_gate
from tests.engine.comparing.spread import cases
from tests.engine.comparing.spread.cases import manifest
from tests.engine.comparing.test_gate import commit, write

pytestmark = pytest.mark.tier("ci")

gate, repository = test_gate.gate, test_gate.repository

FILE = "archlint.yaml"


def test_a_flow_that_is_affected_in_two_ways_is_named_once(gate):
    commit({FILE: manifest(cases.NO_BACKUP)})
    write({FILE: manifest(cases.NO_BACKUP, cases.web_calls("db", cases.WRITE))})
    (finding,) = gate()
    assert finding["message"].count("'book'") == 1
