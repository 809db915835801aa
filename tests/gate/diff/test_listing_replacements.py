"""Reports say which component replaced which, and don't call a change of technology a rename."""

from __future__ import annotations

import pytest

from tests.support.gate.repository import commit
from tests.support.gate.running import codes
from tests.support.gate.successors import BOOKS, LIBRARY, SAME_RISKS, SAVE, SUCCESSOR, change, pairs

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


@pytest.mark.parametrize(
    ("section", "old", "new", "kind"),
    [
        ("datastores", "technology: postgresql", "technology: dynamodb", "replaced"),
        ("datastores", "technology: aurora-mysql", "technology: aurora-postgresql", "replaced"),
        ("datastores", "technology: postgres", "technology: postgresql@16", "renamed"),
        ("caches", "technology: redis", "technology: memcached", "replaced"),
        ("brokers", "technology: kafka", "technology: rabbitmq", "replaced"),
        ("externals", "technology: stripe", "technology: adyen", "replaced"),
        ("externals", "technology: ses", "technology: aws-ses", "renamed"),
        ("externals", "sla: 99.9%", "sla: 99.9%, technology: stripe", "replaced"),
        ("externals", "sla: 99.9%, provider: acme", "sla: 99.9%, provider: globex", "replaced"),
        ("externals", "", "duplicates: harmful", "replaced"),
    ],
)
def test_a_new_name_is_a_rename_only_for_the_same_component(gate, section, old, new, kind):
    start = "archlint: 1\nsystem: {name: shop}\nservices:\n  web: {depends_on: [first]}\n"
    change(("first", "second"), (f"{{{old}}}", f"{{{new}}}"), base=f"{start}{section}:\n  first: {{{old}}}\n")
    gate()
    assert pairs(gate) == [(kind, "first", "second")]


@pytest.mark.parametrize("options", [(), ("--format", "concise"), ("--format", "markdown")])
@pytest.mark.parametrize("name", ["a provider", "a provider next to the old", "a caller and a provider"])
def test_a_passing_gate_names_the_replacement(archlint, name, options):
    change(*SAME_RISKS[name])
    result = archlint("check", "--new-since", "HEAD", "--fail-on", "warning", *options)
    assert result.code == 0
    assert result.out.partition("<details")[0].count("'bank' replaces external 'fines'") == 1
    assert "renamed" not in result.out.lower()


def test_a_merge_names_both_predecessors(gate):
    call = ", " + SAVE.replace("books", "cards")
    store = BOOKS.replace("books", "cards")
    change((call, ""), (store, ""), *SUCCESSOR, base=LIBRARY.replace(SAVE, SAVE + call).replace(BOOKS, BOOKS + store))
    assert gate() == []
    assert pairs(gate) == [("replaced", "books", "shelf"), ("replaced", "cards", "shelf")]


def test_a_replacement_in_an_unchanged_manifest_is_named(gate):
    commit({"bank/archlint.yaml": "archlint: 1\nsystem: {name: bank}\nservices:\n  api: {replicas: 3}\n"})
    change(("to: fines", "to: bank/api"), ("externals:\n  fines: {technology: stripe}\n", ""))
    gate()
    assert pairs(gate) == [("replaced", "fines", "bank/api")]


def test_an_alias_does_not_excuse_a_deleted_safeguard(gate):
    base = LIBRARY.replace("postgresql, nodes: 1", "aurora, nodes: 2, replication: sync")
    change(("aurora", "aws-aurora"), (", replication: sync", ""), base=base)
    assert codes(gate()) == ["CHG007"]
