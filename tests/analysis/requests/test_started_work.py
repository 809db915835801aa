"""Locks, sagas and asynchronous calls affect the flows that use them, and no others."""

import pytest

from tests.support.answers import states, worst_severity

SHOP = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 5/s, slo: {availability: 99.9%, completion: 10m}}
  look: {entry: web, peak: 50/s}
services:
  web: {replicas: 3}
  stock: {replicas: 2, calls: [{to: shelves, in: [buy]}]}
  spare: {replicas: 2}
datastores: {db: {}, shelves: {}}
externals: {mail: {}}
locks: {one: {}}
transactions: {order: {}}
"""
SAGA = "transactions.order={protocol: saga, orchestrator: web, state: db, steps: [{do: reserve, on: stock}]}"
LOCK = "locks.one={scope: leader, store: db, holders: [web]}"
TIMER = "services.web.calls=[{to: mail, every: 1h}]"


def calls(*items):
    return f"services.web.calls=[{', '.join(items)}]"


@pytest.mark.parametrize(
    ("values", "lost", "buy", "look"),
    [
        ((LOCK, TIMER), "db", "untouched", "untouched"),
        ((LOCK, "services.web.singleton=true"), "db", "untouched", "untouched"),
        ((LOCK,), "db", "down", "down"),
        ((LOCK, TIMER, "locks.one.scope=global"), "db", "down", "down"),
        ((LOCK, "locks.one.scope=row", calls("{to: db, in: [buy]}")), "db", "down", "untouched"),
        ((SAGA,), "db", "down", "down"),
        ((SAGA, calls("{to: db, in: [buy], access: write}")), "db", "down", "untouched"),
        ((SAGA, calls("{to: db, in: [look], access: read}")), "db", "down", "down"),
        ((SAGA, calls("{to: db, required: false}")), "db", "down", "down"),
        ((SAGA,), "stock", "late", "late"),
        ((SAGA,), "shelves", "late", "untouched"),
        ((SAGA, "services.spare.calls=[stock]"), "stock", "late", "late"),
        ((SAGA, "transactions.order.synchronous=true"), "stock", "down", "down"),
        ((SAGA, "transactions.order.protocol=2pc", calls("{to: stock, in: [buy]}")), "stock", "down", "untouched"),
        ((SAGA, calls("{to: stock, in: [buy], async: true}")), "stock", "late", "untouched"),
        ((calls("{to: stock, async: true}"),), "shelves", "late", "untouched"),
        ((calls("{to: stock, async: true, required: false}"),), "stock", "untouched", "untouched"),
        ((calls("{any_of: [stock, spare], async: true}"),), "stock", "untouched", "untouched"),
        ((calls("{any_of: [stock, spare], async: true}"),), "stock,spare", "late", "late"),
    ],
)
def test_state_of_each_flow(ask, values, lost, buy, look):
    assert states(ask(SHOP, f"impact --down {lost}", *values)) == {"buy": buy, "look": look}


@pytest.mark.parametrize(("repair", "is_missed"), [("4h", True), ("8m", False)])
def test_single_replica_of_a_saga_step_is_compared_with_the_completion_target(ask, repair, is_missed):
    values = SAGA, "services.stock.replicas=1", f"services.stock.own.repair={repair}"
    assert worst_severity(ask(SHOP, "check --select LAW120", *values), "services.stock") == (3 if is_missed else 1)
    assert (ask(SHOP, "slo --of buy", *values)["flows"][0]["completion"]["met"] is False) == is_missed
