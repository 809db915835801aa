"""A new component may lack a practice only if older ones of the same kind lack it too."""

import pytest

from tests.support.gate.reasons import server
from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES, codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


@pytest.mark.parametrize(("image", "blocking"), [("shop/app:1", []), ("memcached:1", ["LIM190"])])
def test_caches_are_not_siblings_of_a_new_service(gate, image, blocking):
    commit({"pages.yaml": server("pages", 3, image), "sessions.yaml": server("sessions", 3, image)})
    write({"search.yaml": server("search", 3)})
    assert codes(gate(*FILES, "--select", "LIM190/memory-limit")) == blocking
