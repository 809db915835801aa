"""An outage spreads only to the flows that it takes down, or delays beyond their deadline."""

import pytest

from tests.support.gate import blast_radius as cases
from tests.support.gate.blast_radius import manifest
from tests.support.gate.repository import commit, write
from tests.support.gate.running import codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


FILE = "archlint.yaml"


@pytest.mark.parametrize(("deadline", "blocking"), [("1m", ["LAW120"]), ("1d", [])])
def test_queued_work_is_harmed_only_if_recovery_takes_longer_than_its_deadline(gate, deadline, blocking):
    existing = cases.ONE_REPLICA | cases.QUEUED | cases.book(f"slo: {{availability: 99.9%, completion: {deadline}}}")
    commit({FILE: manifest(existing)})
    write({FILE: manifest(existing, cases.WORKER_NEEDS_ROTA)})
    assert codes(gate()) == blocking


@pytest.mark.parametrize(("calls", "blocking"), [([cases.call("rota")], ["LAW124"]), ([], [])])
def test_a_flow_that_fails_with_a_zone_is_newly_harmed_by_a_host_in_it(gate, calls, blocking):
    existing = {
        "services.web": None,
        "flows.book": "entry: site, slo: 99.9%",
        "services.rota": "replicas: 3, zones: [a], domains: {host: box}",
    }
    commit({FILE: manifest(existing, cases.service("site", fields="replicas: 3, zones: [a]"))})
    write({FILE: manifest(existing, cases.service("site", *calls, fields="replicas: 4, zones: [a]"))})
    assert codes(gate()) == blocking
