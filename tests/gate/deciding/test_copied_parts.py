"""A local subchart is a copy only if the base commit already depended on it."""

import pytest

from tests.support.deployments.helm_charts import UMBRELLA, subchart
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


def test_declaring_a_new_subchart_does_not_make_it_a_copy(gate):
    commit(UMBRELLA)
    write(subchart("mail") | subchart("wiki"))
    edit("shop/Chart.yaml", "dependencies:\n", "dependencies:\n- {name: wiki, version: 1.0.0}\n")
    assert [finding["component"] for finding in gate(*FILES, "--select", "LAW120")] == ["wiki"]
