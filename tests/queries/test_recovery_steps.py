"""`impact` starts with what restores the flow, and gives advice that fits the component."""

import pytest

CINEMA = """\
archlint: 1
system: {name: cinema}
flows: {buy: {entry: web, peak: 20/s, slo: 99.9%}}
services:
  web: {replicas: 4, zones: [a, b], calls: [seating, db, prices, cards], publishes: [{to: bus/sold}]}
  seating: {replicas: 1, zones: [a], domains: {host: box}}
datastores:
  db: {technology: postgresql, nodes: 2, zones: [a, b], failover: {automatic: true, time: 1m}}
caches:
  prices: {technology: redis, nodes: 3, zones: [a, b, c], failover: {automatic: true, time: 20s}, backed_by: db}
brokers:
  bus: {technology: rabbitmq, nodes: 1, zones: [d], topics: {sold: {}}}
externals: {cards: {}}
"""


@pytest.mark.parametrize(
    ("loss", "first"),
    [
        ("--zone a", "seating"),
        ("--zone d", "bus"),
        ("--down box", "seating"),
        ("--down seating:1", "seating"),
        ("--down seating,db:1", "seating"),
        ("--down prices,db", "db"),
        ("--down cards", "cards"),
    ],
)
def test_first_step_names_what_keeps_the_flow_down(ask, loss, first):
    impact = ask(CINEMA, f"impact {loss}")
    assert first in impact["first"][0]
    assert all(flow["reason"] for stage in (impact, *impact["timeline"]) for flow in stage["flows"])


@pytest.mark.parametrize(
    ("lost", "values", "has_backup"),
    [
        ("db", ("datastores.db.backup={every: 1d}",), True),
        ("db", ("datastores.db.backup=none",), False),
        ("prices", (), False),
        ("bus", (), False),
    ],
)
def test_only_a_store_that_may_have_a_backup_is_told_to_restore_it(ask, lost, values, has_backup):
    [step] = ask(CINEMA, f"impact --down {lost}", *values)["first"]
    assert ("backup" in step) == has_backup


def test_a_late_flow_gets_a_first_step_too(ask):
    impact = ask(CINEMA, "impact --down seating", "services.web.calls=[{to: seating, async: true}]")
    assert impact["flows"][0]["state"] == "late"
    assert "seating" in impact["first"][0]
