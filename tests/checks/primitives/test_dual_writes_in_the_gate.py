"""An outbox is a safeguard, also where its absence is only information."""

import pytest

from tests.support.gate.repository import commit, edit
from tests.support.manifests import forum

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


@pytest.mark.parametrize("instead", ["", ", via: direct"])
def test_deleting_the_outbox_of_a_mail_stops_the_gate(gate, instead):
    commit({"archlint.yaml": forum().replace("via: direct", "via: outbox")})
    edit("archlint.yaml", ", via: outbox", instead)
    [finding] = gate()
    assert "outbox" in finding["message"]
