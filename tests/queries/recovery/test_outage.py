"""`impact` starts with what restores the flow, and gives advice that fits the component."""

import pytest

from archlint.cli.main import main
from archlint.knowledge.catalogue import Catalogue
from tests.support.manifests import shop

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
    steps = ask(CINEMA, f"impact --down {lost}", *values)["first"]
    assert any("backup" in step for step in steps) == has_backup


def test_a_late_flow_gets_a_first_step_too(ask):
    impact = ask(CINEMA, "impact --down seating", "services.web.calls=[{to: seating, async: true}]")
    assert impact["flows"][0]["state"] == "late"
    assert "seating" in impact["first"][0]


MANUAL = "datastores.db.failover={automatic: false, time: 20m}"


def runbook_steps(ask, manifest, name, *values):
    [page] = ask(manifest, f"runbook --of {name}", *values)["pages"]
    return page["steps"]


def printed(name, step):
    return f"'{name}': {step['do']}" + ("" if step["cost"] == "none" else f". Trade-off: {step['cost']}")


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("is_spread", [False, True], ids=["bare", "spread"])
@pytest.mark.parametrize("slug", Catalogue().slugs())
def test_impact_starts_with_the_first_steps_of_the_runbook_and_adds_none_of_its_own(ask, slug, is_spread):
    manifest = shop(Catalogue().technology(slug), is_spread=is_spread)
    steps = runbook_steps(ask, manifest, "part")
    first = [printed("part", step) for step in steps if step["is_first"]]
    selected = [step for step in ask(manifest, "impact --down part")["first"] if step.startswith("'part'")]
    assert first
    assert selected[: len(first)] == first
    assert set(selected) <= {printed("part", step) for step in steps}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("loss", ["--down db", "--down db:1", "--zone b"])
@pytest.mark.parametrize("failover", [MANUAL, "datastores.db.failover=none", "datastores.db.failover="])
@pytest.mark.parametrize(("technology", "fence"), [("postgresql", "stop the old primary"), ("rds", "stop all writers")])
def test_a_promotion_stops_the_old_primary_first_and_names_the_lost_writes(ask, loss, failover, technology, fence):
    values = (failover, f"datastores.db.technology={technology}", "datastores.db.replication=async")
    [step] = [step for step in ask(CINEMA, f"impact {loss}", *values)["first"] if "promote" in step]
    assert step.index(fence) < step.index("promote") < step.index("writes may be lost")
    assert step in [printed("db", step) for step in runbook_steps(ask, CINEMA, "db", *values)]


@pytest.mark.parametrize("loss", ["--down db", "--down db:1", "--zone b"])
def test_nobody_promotes_a_standby_during_an_automatic_failover(ask, loss):
    assert "promote" not in str(ask(CINEMA, f"impact {loss}")["first"])


@pytest.mark.parametrize(("technology", "action"), [("redis", "promote"), ("postgresql", "restart")])
def test_a_primary_that_serves_from_memory_is_not_restarted_under_its_replicas(ask, technology, action):
    values = (f"datastores.db.technology={technology}", "datastores.db.failover=", "datastores.db.replication=async")
    assert action in ask(CINEMA, "impact --down db:1", *values)["first"][0]


@pytest.mark.parametrize("persistent", [False, True])
def test_a_stopped_broker_keeps_its_disks(ask, persistent):
    values = ["brokers.bus.disk.persistent=true"] if persistent else []
    [step] = ask(CINEMA, "impact --down bus", "brokers.bus.technology=kafka", "brokers.bus.nodes=3", *values)["first"]
    assert "keeping its disk" in step


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("rpo", "is_forbidden"), [("0s", True), ("1h", False)])
def test_both_commands_warn_of_a_failover_that_breaks_a_promise(ask, rpo, is_forbidden):
    values = (MANUAL, "datastores.db.replication={mode: async, lag_p99: 5s}", f"datastores.db.rpo={{instance: {rpo}}}")
    assert ("Do not promote" in str(ask(CINEMA, "impact --down db:1", *values)["first"])) == is_forbidden
    assert ("Do not promote a standby" in str(ask(CINEMA, "runbook --of db", *values))) == is_forbidden


def test_only_the_text_has_the_contact_of_the_team_to_call(ask, tmp_path, capsys):
    teams = 'teams: {seats: {contact: "#seats"}, data: {contact: "#data"}}\n'
    manifest = CINEMA.replace("seating: {", "seating: {owner: seats, ").replace("db: {", "db: {owner: data, ") + teams
    assert ask(manifest, "impact --down seating")["call"] == ["seats"]
    main(["impact", str(tmp_path / "archlint.yaml"), "--down", "seating"])
    text = capsys.readouterr().out
    assert "#seats" in text
    assert "#data" not in text
