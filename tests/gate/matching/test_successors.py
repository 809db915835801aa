"""A successor is compared with what it replaces: it keeps the safeguards, and inherits the findings."""

from __future__ import annotations

import pytest

from archlint.knowledge.behaviours import BEHAVIOURS
from archlint.knowledge.parsing import rows_of
from tests.support.gate.repository import write
from tests.support.gate.running import codes
from tests.support.gate.successors import (
    BACKUP,
    BOOKS,
    CASHIER,
    LIBRARY,
    PAY,
    SAME_RISKS,
    SAVE,
    SUCCESSOR,
    change,
    named,
)

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


@pytest.mark.parametrize("name", SAME_RISKS)
def test_an_old_risk_is_neither_new_nor_fixed(gate, name):
    change(*SAME_RISKS[name])
    assert gate() == []
    assert gate.report["since"]["fixed"] == []
    assert {"LAW120", "PRM070"} <= set(codes(gate.report["findings"]))


def test_the_loss_of_a_provider_is_one_risk_at_any_of_its_callers(gate):
    job = "  cashier: {replicas: 3, calls: [{to: fines, access: read, timeout: 1s}]}\ndatastores:"
    change((f"{PAY}, ", ""), base=LIBRARY.replace(PAY, f"{PAY}, cashier").replace("datastores:", job))
    gate()
    assert [finding for finding in gate.report["findings"] if not finding["suppressed"]] == []


def test_two_equal_calls_that_become_one_keep_their_risk(gate):
    second = PAY.replace("fines", "cards")
    stores = BOOKS + BOOKS.replace("books", "cards")
    base = LIBRARY.replace(SAVE, f"{PAY.replace('fines', 'books')}, {second}").replace(BOOKS, stores)
    change((f", {second}", ""), (stores, BOOKS), *SUCCESSOR, base=base)
    assert gate() == []
    assert codes(gate.report["since"]["fixed"]) == ["PRM190"]  # it no longer writes to two stores


def test_a_copied_call_is_a_new_risk(gate):
    change((PAY, f"{PAY}, {{to: cashier, timeout: 9s}}"), CASHIER[1])
    assert [(finding["code"], finding["component"]) for finding in gate()] == [("PRM070", "cashier")]


def test_a_moved_call_that_gets_its_key_is_a_repair(gate):
    change(*CASHIER, ("idempotency: none", "idempotency: {key: loan}"))
    assert gate() == []
    assert codes(gate.report["since"]["fixed"]) == ["PRM070"]


def test_the_waiver_of_a_moved_call_stops_nothing(gate):
    waiver = "waivers: [{check: PRM070, path: services.desk, reason: refunds, owner: finance, until: 2099-01-01}]\n"
    change(*CASHIER, base=LIBRARY + waiver)
    assert gate() == []


@pytest.mark.parametrize("technology", ["mysql", "postgresql"])
def test_a_successor_inherits_nothing_for_a_further_flow(gate, technology):
    change(("books", "shelf"), ("postgresql", technology), (", in: [lend]", ""))
    assert [(finding["code"], finding["component"]) for finding in gate()] == [("LAW120", "shelf")]


def test_a_successor_may_have_another_partition_key(gate):
    base = LIBRARY.replace("postgresql, nodes: 1", "dynamodb, partition_key: isbn")
    change(("books", "shelf"), ("isbn", "copy_id"), base=base)
    assert gate() == []


def test_a_store_in_another_section_is_no_successor(gate):
    change(("to: books", "to: shelf"), (f"datastores:\n{BOOKS}", "caches:\n  shelf: {technology: redis, nodes: 3}\n"))
    assert "CHG007" not in codes(gate())


def test_of_two_that_could_be_the_successor_neither_is(gate):
    stores = BOOKS.replace("books", "east") + BOOKS.replace("books", "west").replace(BACKUP, "")
    change((SAVE, f"{SAVE.replace('books', 'east')}, {SAVE.replace('books', 'west')}"), (BOOKS, stores), SUCCESSOR[1])
    assert [finding["component"] for finding in gate() if finding["code"] == "LAW120"] == ["east", "west"]
    assert named(gate) == ["datastores.west.backup"]
    assert gate.report["since"]["fixed"] == []


def test_a_store_that_joins_one_of_its_caller_is_compared_with_it(gate, archlint):
    base = LIBRARY.replace(BOOKS, BOOKS + BOOKS.replace("books", "cards").replace(BACKUP, ""))
    change((f"{SAVE}, ", ""), (BOOKS, ""), base=base.replace(SAVE, f"{SAVE}, {SAVE.replace('books', 'cards')}"))
    assert gate() == []
    screen = " ".join(archlint("check", "--new-since", "HEAD").out.split())
    assert "`backup` on 'cards' is not set ('books' had {every: 1d, retention: 14d}) (archlint.yaml:11)." in screen


@pytest.mark.parametrize(
    ("technology", "lost"),
    [
        ("spanner", []),
        ("aurora", ["nodes"]),
        ("mongodb", ["nodes", "zones"]),
        ("mysql", ["failover", "nodes", "replication", "zones"]),
    ],
)
def test_a_successor_may_leave_out_only_what_its_technology_brings(gate, technology, lost):
    cluster = ", nodes: 2, zones: [a, b], replication: sync, failover: {automatic: true}"
    change(("books", "shelf"), ("postgresql", technology), (cluster, ""), base=LIBRARY.replace(", nodes: 1", cluster))
    assert bool(gate()) == bool(lost)
    weakened = (edit["field"] for edit in gate.report["since"]["edits"] if edit["effect"] == "weakened")
    assert sorted(weakened) == lost


def test_the_table_of_technologies_has_known_names():
    facts = {*BEHAVIOURS, "machines:none", "backed_by"}
    safeguards = {row[1] for row in rows_of("manifest_edits.tsv") if row[0] == "weakened"}
    for conditions, names in rows_of("brought_safeguards.tsv"):
        assert set(conditions.split()) <= facts
        assert set(names.split()) <= safeguards


@pytest.mark.parametrize("call", ["{any_of: []}", "{}", "{to: [1], access: [2]}", "{to: {any_of: 3}}"])
def test_an_invalid_call_moves_nothing(gate, call):
    change((SAVE, call))
    assert {code[:5] for code in codes(gate())} == {"MAN00"}


ROOMS = """\
archlint: 1
system: {name: rooms, owner: hotel}
services:
  old: {replicas: 1, calls: [{to: db, access: write, timeout: 200ms}], publishes: [events/booked]}
  new: {replicas: 1, calls: [{to: db, access: write, timeout: 200ms}], publishes: [events/booked]}
datastores:
  db: {technology: dynamodb, backup: {every: 1h}}
brokers:
  events: {technology: sqs, topics: {booked: {}}}
"""


@pytest.mark.parametrize(("old_replicas", "found"), [(1, []), (3, ["LAW120"])])
def test_a_call_follows_a_service_of_another_team_with_the_risks_that_it_had(gate, old_replicas, found):
    rooms = ROOMS.replace("old: {replicas: 1", f"old: {{replicas: {old_replicas}")
    write({"company/rooms.archlint.yaml": rooms, "archlint.toml": 'others = ["company"]\nexclude = ["company/"]\n'})
    change(("rooms/old", "rooms/new"), base=LIBRARY.replace(PAY, "{to: rooms/old, access: write, timeout: 1s}"))
    assert codes(gate()) == found


CACHED = LIBRARY.replace(PAY, f"{PAY}, {{to: hot, access: read, timeout: 50ms, required: false}}")
CACHED += "caches:\n  hot: {technology: redis, nodes: 1, backed_by: books}\n"
RETRY = ", retries: {attempts: 2, backoff: exponential, jitter: full}"
BUSY = LIBRARY.replace(PAY, f"{{to: index, access: read, timeout: 9s{RETRY}}}").replace("externals:\n", "")
BUSY = BUSY.replace("  fines: {technology: stripe}\n", "").replace("datastores:", "  index: {replicas: 2}\ndatastores:")
BUSY = BUSY.replace("replicas: 3", "replicas: 3\n    capacity: {concurrency: 8}")
ORDINARY_STEPS = {
    "a table before its first use": (LIBRARY, (BOOKS, f"{BOOKS}  cards: {{technology: dynamodb{BACKUP}}}\n")),
    "the last call to a provider": (LIBRARY, (f", {PAY}", "")),
    "the last call to a service": (BUSY, (f", {{to: index, access: read, timeout: 9s{RETRY}}}", "")),
    "the last call to a cache": (CACHED, (", {to: hot, access: read, timeout: 50ms, required: false}", "")),
    "a retry": (BUSY, (RETRY, "")),
    "a retry becomes none": (BUSY, (RETRY, ", retries: none")),
}


@pytest.mark.parametrize("name", ORDINARY_STEPS)
def test_an_ordinary_step_passes(gate, name):
    base, step = ORDINARY_STEPS[name]
    change(step, base=base)
    assert gate() == []


def test_the_risks_of_an_unused_table_are_new(gate):
    change((BOOKS, f"{BOOKS}  cards: {{technology: dynamodb, backup: none}}\n"))
    assert codes(gate()) == ["OPS010"]
