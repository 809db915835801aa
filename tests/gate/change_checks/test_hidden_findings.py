"""Removing a fact from a live manifest blocks only if it hides a finding that nobody has accepted."""

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import codes
from tests.support.gate.shop import LIVE, replicas

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


FILE = "archlint.yaml"


@pytest.mark.parametrize(("comment", "blocking"), [("", ["CHG091"]), ("  # archlint: ignore[LAW130] a pilot\n", [])])
def test_the_load_behind_an_accepted_overload_may_be_removed(gate, comment, blocking):
    commit(replicas(3) | {FILE: LIVE.replace("  web:\n", f"{comment}  web:\n")})
    write({FILE: LIVE.replace("    load: {peak: 800/s}\n", "")})
    assert codes(gate("--select", "LAW130,CHG091")) == blocking
