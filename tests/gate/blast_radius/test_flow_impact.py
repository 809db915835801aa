"""A finding spreads only to flows that need its subject and weren't exposed to it before."""

import pytest

from tests.support.gate import blast_radius as cases
from tests.support.gate.blast_radius import manifest
from tests.support.gate.repository import commit, write
from tests.support.gate.running import codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


FILE = "archlint.yaml"


@pytest.mark.parametrize(("required", "blocking"), [("true", ["PRM070"]), ("false", [])])
def test_a_duplicate_charge_spreads_only_through_required_calls(gate, required, blocking):
    caller = cases.service("web", f"{{to: rota, timeout: 9s, required: {required}}}")
    commit({FILE: manifest(cases.RETRIED_CHARGE)})
    write({FILE: manifest(cases.RETRIED_CHARGE, caller)})
    assert codes(gate("--select", "PRM070")) == blocking


@pytest.mark.parametrize(("base_call", "blocking"), [(cases.NEEDS_ROTA, []), ({}, ["LAW120"])])
def test_moving_a_dependency_behind_a_queue_is_no_new_harm(gate, base_call, blocking):
    existing = cases.ONE_REPLICA | cases.book("slo: {availability: 99.9%, completion: 1m}")
    commit({FILE: manifest(existing, base_call)})
    write({FILE: manifest(existing, cases.QUEUED, cases.WORKER_NEEDS_ROTA)})
    assert codes(gate("--select", "LAW120")) == blocking
