"""A first manifest and an advised edit are excused, within limits."""

import pytest

from tests.support.gate import blast_radius as cases
from tests.support.gate.blast_radius import manifest
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


FILE = "archlint.yaml"


def test_a_first_manifest_passes_only_if_new_ignores_are_allowed(gate):
    commit({})
    write({FILE: manifest(cases.ONE_REPLICA)})
    assert codes(gate()) == ["LAW120"]
    assert gate("--allow-new-ignores") == []


@pytest.mark.parametrize(
    ("key", "blocking"),
    [
        ("name: device_id + timestamp, hottest: 5%", ["CHG001"]),
        ("name: timestamp + device_id, grows: each-write, split: 11", []),
    ],
)
def test_a_new_partition_key_replaces_the_table_even_if_a_fix_advised_it(gate, key, blocking):
    old_key = "name: timestamp + device_id, grows: each-write"
    hot_table = {
        "flows.plan": "entry: rota, peak: 30000/s",
        "datastores.db": f"technology: spanner, nodes: 30, partition_key: {{{old_key}}}",
    }
    commit({FILE: manifest(hot_table, cases.service("rota", cases.SAVE))})
    edit(FILE, old_key, key)
    assert codes(gate()) == blocking
