"""A topic that loses its consumer is followed through a rename."""

import pytest

from tests.support.gate.consumers import LOADED, WORKER
from tests.support.gate.repository import commit, write
from tests.support.gate.running import codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


FILE = "archlint.yaml"


@pytest.mark.parametrize(("worker", "blocking"), [("", ["CHG009"]), (WORKER, [])], ids=["removed", "kept"])
def test_renaming_a_broker_does_not_hide_the_loss_of_a_consumer(gate, worker, blocking):
    commit({FILE: LOADED})
    write({FILE: LOADED.replace(WORKER, worker).replace("queues", "bus")})
    assert codes(gate()) == blocking
