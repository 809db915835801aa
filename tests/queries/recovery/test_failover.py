"""A manual failover stops the old primary, compares the standbys and promotes one. It promises only what it keeps."""

import json
import re

import pytest

from archlint.cli.main import main
from archlint.knowledge.catalogue import Catalogue

MANUAL = "failover: {automatic: false}"
NO_LOSS = "no acknowledged write is lost"
SECTIONS = {"datastore": "datastores", "cache": "caches", "broker": "brokers"}
VERSIONS = {"postgresql": "@16", "mysql": "@8.4"}


@pytest.fixture
def ask(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def run(stores, *command, section="datastores"):
        head = "archlint: 1\nsystem: {name: shop}\nflows: {buy: {entry: web, slo: 99.9%}}\n"
        web = "{}" if section == "brokers" else "{replicas: 3, calls: [{to: db, access: write}]}"
        (tmp_path / "archlint.yaml").write_text(f"{head}services: {{web: {web}}}\n{section}: {{{stores}}}\n")
        assert main([*command, "--format", "json"]) == 0
        return json.loads(capsys.readouterr().out)

    return run


@pytest.fixture
def page(ask):
    def of(store, others="", section="datastores"):
        [found] = ask(f"db: {{{store}}}, {others}", "runbook", "--of", "db", section=section)["pages"]
        return found

    return of


def promotion(page):
    [step] = [step for step in page["steps"] if step["kind"] == "failover"]
    return step


def setups_with_a_failover_command():
    catalogue = Catalogue()
    for technology in map(catalogue.technology, catalogue.slugs()):
        modes = {command.fit.condition.mode for command in technology.commands if command.step == "failover"}
        for mode in sorted(modes, key=str):
            store = f"technology: {technology.slug}{VERSIONS.get(technology.slug, '')}"
            yield pytest.param(
                SECTIONS[technology.kinds[0]],
                f"{store}, mode: {mode}" if mode else store,
                id=f"{technology.slug}-{mode}",
            )


@pytest.mark.tier("ci")
@pytest.mark.parametrize("failover", [MANUAL, "failover: {automatic: false, scope: region}"])
@pytest.mark.parametrize(("section", "store"), list(setups_with_a_failover_command()))
def test_every_technology_stops_writes_before_it_compares_or_promotes(page, section, store, failover):
    steps = page(f"{store}, nodes: 3, replication: async, {failover}", section=section)["steps"]
    text = " ".join(step["do"].partition(", ")[2] for step in steps if step["is_first"])  # without the conditions
    actions = re.findall(r"stop (?:the old primary|all writers)|find|promote the|switch to|for the provider", text)
    order = [action.split()[0] for action in actions]
    assert order in (["stop", "find", "promote"], ["stop", "switch"], ["for"])


@pytest.mark.parametrize(
    ("store", "position"),
    [
        ("postgresql@16", "pg_last_wal_receive_lsn"),
        ("patroni", "pg_last_wal_receive_lsn"),  # `patronictl list` rounds the lag to MB
        ("mysql@8.4", "SHOW REPLICA STATUS"),
        ("mariadb", "gtid_slave_pos"),
    ],
)
def test_the_command_that_compares_the_standbys_follows_a_step_that_stops_the_primary(page, store, position):
    steps = page(f"technology: {store}, nodes: 3, replication: semi-sync, {MANUAL}")["steps"]
    stop, compare, *later = (step for step in steps if step["is_first"])
    [promote] = (step for step in later if step["kind"] == "failover")
    assert "stop the old primary" in stop["do"]
    assert position in compare["command"]
    assert promote["command"]


@pytest.mark.parametrize(
    ("store", "is_killed"),
    [
        ("mysql@8.4, replication: semi-sync", True),
        ("mysql@8.4", True),
        ("mysql@8.4, replication: async", False),
        ("mysql@8.4, mode: group-replication", False),
        ("rds-mysql, replication: semi-sync", False),
        ("mariadb, replication: semi-sync", False),
        ("postgresql@16, replication: semi-sync", False),
    ],
)
def test_a_primary_is_killed_only_if_a_clean_shutdown_would_acknowledge_commits(page, store, is_killed):
    first = next(step for step in page(f"technology: {store}, nodes: 3, {MANUAL}")["steps"] if step["is_first"])
    assert ("SIGKILL" in first["do"]) is is_killed


@pytest.mark.parametrize(
    ("store", "needed"),
    [
        ("nodes: 2, replication: sync", None),
        ("nodes: 3, replication: semi-sync", "every standby"),
        ("nodes: 3, replication: sync", "every standby"),
        ("replication: semi-sync", "every standby"),
        ("nodes: 3, settings: {synchronous_standby_names: 'FIRST 1 (a, b)'}", "every standby"),
        ("nodes: 3, settings: {synchronous_standby_names: 'ANY 2 (a, b)'}", None),
        ("nodes: 4, settings: {synchronous_standby_names: 'ANY 2 (a, b, c)'}", "at least 2 of its 3 standbys"),
        ("nodes: 5, replication: {mode: semi-sync, write_quorum: 3}", "at least 3 of its 4 standbys"),
        ("nodes: 6, shards: 3, replication: sync", None),
    ],
)
def test_no_loss_is_promised_only_with_enough_standbys(page, store, needed):
    cost = promotion(page(f"technology: postgresql@16, {store}, {MANUAL}"))["cost"]
    assert cost.startswith(NO_LOSS)
    assert re.findall("only if you can reach (.*) and", cost) == ([needed] if needed else [])


@pytest.mark.parametrize(("mode", "needed"), [("sync", []), ("semi-sync", ["every standby"])])
def test_a_named_standby_has_every_write_only_if_each_commit_waits_for_it(page, mode, needed):
    store = "technology: postgresql@16, nodes: 2, failover: {automatic: false, to: spare}"
    cost = promotion(page(store, f"spare: {{technology: postgresql@16, replica_of: db, replication: {mode}}}"))["cost"]
    assert cost.startswith(NO_LOSS)
    assert re.findall("only if you can reach (.*) and", cost) == needed


def test_an_asynchronous_replica_need_not_answer(page):
    store = f"technology: postgresql@16, nodes: 3, replication: semi-sync, {MANUAL}"
    cost = promotion(page(store, "reports: {replica_of: db, replication: async}"))["cost"]
    assert "every synchronous standby" in cost


@pytest.mark.parametrize(
    ("technology", "promises"), [("aurora", True), ("rds", False), ("cloud-sql", False), ("redis", False)]
)
def test_promoting_a_replica_that_commits_never_wait_for_promises_nothing(page, technology, promises):
    cost = promotion(page(f"technology: {technology}, nodes: 2, replication: sync, {MANUAL}"))["cost"]
    assert (NO_LOSS in cost) is promises


def test_nobody_stops_the_primary_for_a_failover_that_a_finding_forbids(page):
    found = page(f"technology: postgresql@16, nodes: 3, replication: async, rpo: 0s, {MANUAL}")
    forbidden = [step for step in found["steps"] if step["is_forbidden"]]
    assert forbidden == found["steps"][-len(forbidden) :]
    assert "stop the old primary" in forbidden[0]["do"]
    assert promotion(found) in forbidden
    assert "fail over again" in forbidden[-1]["do"]
    assert sum("LAW013" in line["text"] for line in found["avoid"]) == 1


def test_a_primary_that_fails_over_within_its_region_is_only_stopped_if_the_region_is_lost(page):
    store = "technology: patroni, nodes: 3, replication: async, failover: {automatic: false, scope: region}"
    [stop] = [step for step in page(store)["steps"] if ", stop the old primary" in step["do"]]
    assert stop["do"].startswith("if all its nodes in the region are lost")


def test_impact_lists_the_same_steps_in_the_same_order(ask, page):
    store = f"technology: mysql@8.4, nodes: 3, replication: semi-sync, {MANUAL}"
    expected = [step["do"] for step in page(store)["steps"] if step["is_first"]]
    listed = ask(f"db: {{{store}}}", "impact", "--down", "db:1")["first"]
    # The steps of one stage share one line.
    parts = [part for step in listed for part in step.removeprefix("'db': ").partition(". ")[0].split("; ")]
    assert parts[: len(expected)] == expected


def steps_from_promotion(page):
    steps = [step for step in page["steps"] if step["is_first"]]
    return steps[steps.index(promotion(page)) :]


@pytest.mark.parametrize("technology", ["postgresql", "mariadb", "mysql"])
@pytest.mark.parametrize(
    ("store", "order"),
    [
        ("nodes: 5, replication: semi-sync", ["other standbys", "replicate", "clients", "rebuild", "replicate"]),
        ("nodes: 2, replication: semi-sync", ["rebuild", "replicate", "clients"]),
        ("nodes: 2, replication: async", ["clients", "rebuild", "replicate"]),
    ],
)
def test_clients_return_once_commits_can_succeed_and_the_old_primary_is_rebuilt(page, technology, store, order):
    steps = steps_from_promotion(page(f"technology: {technology}, {store}, {MANUAL}"))
    assert re.findall("other standbys|replicate|clients|rebuild", " ".join(step["do"] for step in steps)) == order
    assert all(step["command"] and step["target"] for step in steps)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "store",
    [
        "rds-postgresql",
        "aurora-mysql",
        "cloud-sql-mysql",
        "rds-mariadb",
        "azure-postgresql",
        "patroni",
        "cnpg",
        "postgresql, mode: patroni",
        "postgresql, settings: {synchronous_mode: 'true'}",
        "mysql, mode: group-replication",
        "galera",
    ],
)
def test_nobody_repoints_or_rebuilds_nodes_that_something_else_manages(page, store):
    steps = page(f"technology: {store}, nodes: 3, replication: semi-sync, {MANUAL}")["steps"]
    commands = " ".join(step["command"] for step in steps)
    assert not re.search("DATA_DIR|PID_FILE|OLD_PRIMARY|NEW_PRIMARY|BINLOG_FILES|ALTER SYSTEM|pg_promote", commands)


@pytest.mark.parametrize("technology", ["postgresql", "mariadb", "mysql"])
def test_a_server_in_a_container_is_stopped_and_rebuilt_in_words(page, technology):
    found = page(f"technology: {technology}, nodes: 3, replication: semi-sync, scheduling: {{spread: zone}}, {MANUAL}")
    on_its_host = [step for step in found["steps"] if re.search("(, stop|rebuild) the old primary", step["do"])]
    assert [step["command"] for step in on_its_host] == ["", ""]


@pytest.mark.parametrize(
    ("technology", "exception"),
    [("postgresql", "was cancelled"), ("mariadb", "has restarted"), ("mysql", "has restarted")],
)
def test_the_promise_to_lose_nothing_names_its_exceptions(page, technology, exception):
    settings = {"mariadb": "rpl_semi_sync_master_timeout", "mysql": "rpl_semi_sync_source_timeout"}
    timeout = f"settings: {{{settings[technology]}: 4294967295}}, " if technology in settings else ""
    cost = promotion(page(f"technology: {technology}, nodes: 3, replication: semi-sync, {timeout}{MANUAL}"))["cost"]
    assert cost.startswith(NO_LOSS)
    assert exception in cost


@pytest.mark.parametrize(
    ("name", "nodes", "names"),
    [
        ("db", 2, "db1, db2, db3"),
        ("Orders-DB", 4, "orders_db1, orders_db2, orders_db3, orders_db4"),
        ("2pg15", 3, "node2pg15_1, node2pg15_2, node2pg15_3"),
    ],
)
def test_the_fix_lists_a_valid_name_for_each_node(ask, name, nodes, names):
    store = f"{{technology: postgresql, nodes: {nodes}, replication: async, rpo: 0s, {MANUAL}}}"
    stores = f"{name}: {store}" if name == "db" else f"db: {{}}, {name}: {store}"
    [finding] = ask(stores, "check", "--select", "LAW013", "--fail-on", "never")["findings"]
    assert f"`ANY 1 ({names})`" in finding["remedy"]


def test_a_separate_replica_shows_that_mysql_replicates(page):
    store = "technology: mysql@8.4, failover: {automatic: false, to: spare}"
    assert "STOP REPLICA" in promotion(page(store, "spare: {technology: mysql@8.4, replica_of: db}"))["command"]


@pytest.mark.parametrize(
    ("store", "can_reconnect"),
    [
        ("postgresql, nodes: 3, replication: semi-sync", True),
        ("patroni, nodes: 3", True),
        ("postgresql, nodes: 3, replication: async", False),
        ("postgresql, nodes: 1", False),
        ("rds-postgresql, nodes: 2, replication: sync", False),
    ],
)
def test_no_step_ends_a_commit_that_waits_for_a_standby(page, store, can_reconnect):
    commands = [step["command"] for step in page(f"technology: {store}")["steps"]]
    ending = [command for command in commands if re.search("pg_(cancel|terminate)_backend", command)]
    assert len(ending) == 2
    assert all("wait_event IS DISTINCT FROM 'SyncRep'" in command for command in ending)
    assert any("pg_stat_replication" in command for command in commands) is can_reconnect
