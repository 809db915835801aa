"""A local subchart is a copy only if the base commit already depended on it."""

import pytest

from tests.engine.comparing import test_gate
from tests.engine.comparing.deciding.test_new_findings import UMBRELLA, subchart
from tests.engine.comparing.test_gate import FILES, commit, edit, write

pytestmark = pytest.mark.tier("ci")

gate, repository = test_gate.gate, test_gate.repository


def test_declaring_a_new_subchart_does_not_make_it_a_copy(gate):
    commit(UMBRELLA)
    write(subchart("mail") | subchart("wiki"))
    edit("shop/Chart.yaml", "dependencies:\n", "dependencies:\n- {name: wiki, version: 1.0.0}\n")
    assert [finding["component"] for finding in gate(*FILES, "--select", "LAW120")] == ["wiki"]
