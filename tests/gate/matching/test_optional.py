"""An optional call doesn't succeed a required one, but a rename can make a call optional."""

from __future__ import annotations

import pytest

from tests.support.gate.running import codes
from tests.support.gate.successors import BACKUP, BOOKS, CASHIER, LIBRARY, SAVE, SUCCESSOR, change, named, pairs

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

CALL = "calls: [{to: tax, access: read, timeout: 300ms}]"
TAX = "tax: {replicas: 3, zones: [a, b, c]}"
SHOP = f"""\
archlint: 1
system: {{name: shop}}
flows:
  order: {{entry: web, peak: 40/s, slo: 99.9%}}
services:
  web: {{replicas: 3, {CALL}}}
  {TAX}
"""
EXPERIMENT = [("tax", "poems"), ("replicas: 3, zones: [a, b, c]", "replicas: 1, tier: best-effort")]
OPTIONAL = ("300ms", "300ms, required: false")
OPTIONAL_SAVE = ("in: [lend]", "in: [lend], required: false")
OPTIONAL_PAY = ("retries: 1", "retries: 1, required: false")
FORMS = {
    "call": (SHOP, OPTIONAL),
    "defaults": (SHOP, ("flows:", "defaults: {call: {required: false}}\nflows:")),
    "operation": (SHOP.replace(CALL, f"operations: {{buy: {{{CALL}}}}}"), OPTIONAL),
    "any_of": (SHOP.replace("to: tax", "any_of: [tax, vat]") + "  vat: {replicas: 3}\n", OPTIONAL),
    "nested any_of": (SHOP.replace("to: tax", "to: {any_of: [tax, vat]}") + "  vat: {replicas: 3}\n", OPTIONAL),
    "depends_on": (SHOP.replace(CALL, "depends_on: [tax]"), ("[poems]", "[{on: poems, required: false}]")),
    "shared dependency": (SHOP.replace("c]}", "c], calls: [rates]}") + "  rates: {replicas: 3}\n", OPTIONAL),
}


@pytest.mark.parametrize("form", FORMS)
def test_an_optional_experiment_does_not_succeed_a_required_service(gate, form):
    base, optional = FORMS[form]
    change(*EXPERIMENT, optional, base=base)
    assert gate() == []
    assert pairs(gate) == []
    assert [path for path in named(gate) if path.startswith("services.poems")] == ["services.poems.tier"]


@pytest.mark.parametrize(
    ("base", "code"), [(SHOP, "LAW120"), (SHOP.replace(*OPTIONAL), "CHG007")], ids=["required", "optional"]
)
def test_an_equally_required_service_is_a_successor(gate, base, code):
    change(*EXPERIMENT, base=base)
    assert code in codes(gate())
    assert pairs(gate) == [("replaced", "tax", "poems")]


def test_one_caller_that_still_requires_the_successor_is_enough(gate):
    change(*EXPERIMENT, OPTIONAL, base=SHOP + "  admin: {replicas: 3, calls: [tax]}\n")
    assert "CHG007" in codes(gate())


def test_an_optional_addition_does_not_hide_the_real_successor(gate):
    added = f"{SAVE}, {{to: stats, access: write, timeout: 1s, required: false}}"
    change((SAVE, added), (BOOKS, BOOKS + "  stats: {technology: dynamodb}\n"), *SUCCESSOR, (BACKUP, ""))
    assert [finding["component"] for finding in gate() if finding["code"] == "CHG007"] == ["shelf"]


def test_one_equal_field_is_not_a_rename(gate):
    change(("tax", "poems"), ("zones: [a, b, c]", "tier: best-effort"), OPTIONAL, base=SHOP)
    assert gate() == []
    assert pairs(gate) == []


def test_the_database_of_an_optional_service_is_not_a_successor(gate):
    base = SHOP.replace("c]}", "c], calls: [{to: books, access: read, timeout: 50ms}]}") + f"datastores:\n{BOOKS}"
    change(*EXPERIMENT, OPTIONAL, ("books", "verses"), (BACKUP, ""), base=base)
    assert gate() == []
    assert pairs(gate) == []


def test_a_rename_that_makes_the_call_optional_keeps_its_findings(gate):
    change(("fines", "bank"), OPTIONAL_PAY)
    assert gate() == []
    assert pairs(gate) == [("renamed", "fines", "bank")]


@pytest.mark.parametrize("name", ["shelf", "books-v2"])
def test_a_rename_that_makes_the_call_optional_hides_no_weakening(gate, name):
    change(("books", name), OPTIONAL_SAVE, (BACKUP, ""))
    assert codes(gate()) == ["CHG007"]
    assert pairs(gate) == [("renamed", "books", name)]


@pytest.mark.parametrize("move", [[("fines", "bank"), ("stripe", "adyen")], CASHIER], ids=["provider", "caller"])
def test_an_optional_call_inherits_no_finding(gate, move):
    change(*move, OPTIONAL_PAY)
    assert "PRM070" in codes(gate())


def test_a_backup_that_an_optional_database_lacks_is_listed(gate):
    change(*SUCCESSOR, OPTIONAL_SAVE, (BACKUP, ""))
    assert gate() == []
    assert named(gate) == ["datastores.shelf.backup"]


def test_an_idempotency_key_that_an_optional_write_lacks_is_listed(gate):
    base = LIBRARY.replace("idempotency: none", "idempotency: {key: loan}")
    change(("fines", "bank"), ("stripe", "adyen"), ("idempotency: {key: loan}", "required: false"), base=base)
    gate()
    assert named(gate) == ["services.desk.calls[bank].idempotency"]
