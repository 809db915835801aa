"""A topic that loses its consumer is followed through a rename."""

import pytest

from tests.engine.comparing import test_gate
from tests.engine.comparing.deciding.test_lost_consumers import LOADED, WORKER
from tests.engine.comparing.test_gate import codes, commit, write

pytestmark = pytest.mark.tier("ci")

gate, repository = test_gate.gate, test_gate.repository

FILE = "archlint.yaml"


@pytest.mark.parametrize(("worker", "blocking"), [("", ["CHG009"]), (WORKER, [])], ids=["removed", "kept"])
def test_renaming_a_broker_does_not_hide_the_loss_of_a_consumer(gate, worker, blocking):
    commit({FILE: LOADED})
    write({FILE: LOADED.replace(WORKER, worker).replace("queues", "bus")})
    assert codes(gate()) == blocking
