"""The gate follows added load through ten declared loads, and says so if there are more."""

import json

import pytest

from tests.support.gate.repository import commit, edit
from tests.support.gate.running import not_judged

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


def chain(length):
    """Return a manifest in which 'web' calls a chain of services, each with a measured load."""
    services = {"web": {"calls": [{"to": "s1", "per_request": 1}]}}
    for number in range(1, length + 1):
        services[f"s{number}"] = {
            "load": {"peak": "100/s"},
            "origins": {"load.peak": "measured 2026-12-01 over 28d"},
            "calls": [{"to": f"s{number + 1}"}] if number < length else [],
        }
    flows = {"buy": {"entry": "web", "peak": "100/s"}}
    return json.dumps({"archlint": 1, "system": {"name": "shop"}, "flows": flows, "services": services}, indent=1)


@pytest.mark.parametrize(("length", "calls", "files"), [(11, 2, ["archlint.yaml"]), (10, 2, []), (11, 0.9, [])])
def test_load_that_is_not_followed_to_its_end_is_not_judged(gate, archlint, length, calls, files):
    commit({"archlint.yaml": chain(length)})
    edit("archlint.yaml", '"per_request": 1', f'"per_request": {calls}')
    gate()
    assert not_judged(gate.report) == files
    assert ("Incomplete" in archlint("check", "--new-since", "HEAD").out) == bool(files)


def test_declaring_the_expected_load_completes_the_comparison(gate):
    commit({"archlint.yaml": chain(11)})
    manifest = json.loads(chain(11))
    manifest["services"]["web"]["calls"][0]["per_request"] = 2
    manifest["services"]["s11"]["load"]["peak"] = "200/s"
    edit("archlint.yaml", chain(11), json.dumps(manifest, indent=1))
    gate()
    assert not_judged(gate.report) == []
