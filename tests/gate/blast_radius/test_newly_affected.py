"""Flows and writes keep their identity when two revisions are compared."""

import pytest

from tests.support.gate import blast_radius as cases
from tests.support.gate.blast_radius import manifest
from tests.support.gate.repository import commit, write
from tests.support.gate.running import codes

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


FILE = "archlint.yaml"


@pytest.mark.parametrize(("change", "blocking"), [(cases.NEEDS_ROTA, ["LAW120"]), ({}, [])])
def test_removing_an_earlier_flow_does_not_hide_harm_to_a_later_one(gate, change, blocking):
    existing = cases.ONE_REPLICA | {"flows.search": "entry: web, slo: 99.9%"}
    commit({FILE: manifest(existing)})
    write({FILE: manifest(existing, {"flows.book": None}, change)})
    assert codes(gate()) == blocking


@pytest.mark.parametrize(("base_calls", "blocking"), [([], []), ([cases.CHARGE], ["PRM072"])])
def test_replacing_a_provider_adds_no_write_even_if_another_declares_its_harm(gate, base_calls, blocking):
    crm = cases.call("crm", cases.WRITE)
    existing = cases.PAYING | {"externals.crm": "sla: 99.99%"} | cases.worker(crm, cases.CHARGE)
    providers = {"externals.crm": "sla: 99.99%, duplicates: harmful", "externals.bank": "duplicates: harmful"}
    commit({FILE: manifest(existing)})
    write({FILE: manifest(existing, providers, cases.worker(crm, cases.call("bank", cases.WRITE), *base_calls))})
    assert codes(gate("--select", "PRM072")) == blocking


@pytest.mark.parametrize(("provider", "blocking"), [("sla: 99.99%", []), ("technology: sendgrid", ["PRM072"])])
def test_naming_the_technology_of_a_target_adds_no_write_but_changing_it_does(gate, provider, blocking):
    existing = cases.PAYING | cases.worker(cases.CHARGE, cases.call("invoices", cases.WRITE))
    commit({FILE: manifest(existing, {"externals.invoices": provider})})
    write({FILE: manifest(existing, {"externals.invoices": "sla: 99.99%, technology: stripe"})})
    assert codes(gate("--select", "PRM072")) == blocking
