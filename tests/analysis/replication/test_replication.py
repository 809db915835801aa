"""Copies are counted in one way, however a manifest states them, and all commands use that count."""

import json

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from archlint.analysis.costs.usage import kept
from archlint.analysis.values import Known
from archlint.cli.main import main
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.queries.slo import objectives
from archlint.testing import TODAY, lint, whole


def analyses_of(text):
    request = Request(today=TODAY, paths=("-",), stdin=whole(text).encode(), stdin_filename="archlint.yaml")
    return load_workspace(request).analyses


def shop(store):
    return (
        "services: {web: {replicas: 3, calls: [{to: db, access: write}]}}\n"
        f"datastores: {{db: {{{store}}}}}\n"
        "flows: {buy: {entry: web, peak: 100/s, slo: 99.99%}}\n"
    )


def replication(store):
    analyses = analyses_of(shop(store))
    (system,) = analyses.systems.values()
    return analyses.replication(system.datastores["db"])


def value_of(figure):
    return figure.value if isinstance(figure, Known) else None


@pytest.mark.parametrize(
    ("store", "copies", "field", "nodes_per_copy"),
    [
        ("nodes: 1", 1, "nodes", 1),
        ("nodes: 3", None, "replication.factor", None),
        ("nodes: 3, replication: {mode: async}", 3, "nodes", 1),
        ("nodes: 3, replication: {mode: none}", 1, "replication.mode", 3),
        ("nodes: 3, replication: none", 1, "replication.mode", 3),
        ("nodes: 3, shards: 3, replication: {mode: async}", 1, "nodes", 3),
        ("nodes: 5, shards: 3", 1, "nodes", 3),
        ("nodes: 2, shards: 8", 1, "nodes", 2),
        ("nodes: 6, shards: 3", 2, "nodes", 3),
        ("zones: {a: 3, b: 3}, shards: 2", 3, "nodes", 2),
        ("nodes: 6, shards: 4, replication: {factor: 3}", 3, "replication.factor", 2),
        ("replication: {members: [{count: 2}, {mode: async}]}", 3, "replication.members", 1),
        ("technology: etcd, nodes: 5", 5, "nodes", 1),
        ("technology: mongodb, nodes: 9, shards: 3", 3, "nodes", 3),
        ("technology: redis, mode: sentinel, nodes: 3", 3, "nodes", 1),
        ("technology: redis, mode: cluster, nodes: 6, replication: {mode: async}", None, "replication.factor", None),
        ("technology: cassandra, nodes: 12, replication: {mode: quorum}", None, "replication.factor", None),
        ("technology: cassandra, nodes: 12, settings: {replication_factor: 3}", 3, "replication.factor", 4),
        ("technology: cockroachdb, nodes: 3, shards: 100", 3, "nodes", 1),
        ("technology: elasticsearch, nodes: 6, shards: 12", None, "replication.factor", 6),
        ("technology: opensearch, nodes: 6, shards: 12, settings: {number_of_replicas: 1}", 2, "replication.factor", 3),
        ("technology: opensearch, nodes: 1, settings: {number_of_replicas: 1}", 1, "replication.factor", 1),
        ("technology: elasticache, nodes: 6, settings: {replicas_per_node_group: 2}", 3, "replication.factor", 2),
    ],
)
def test_copies_of_a_record(store, copies, field, nodes_per_copy):
    found = replication(store)
    assert (value_of(found.copies), found.copies_field, found.nodes_per_copy) == (copies, field, nodes_per_copy)


@pytest.mark.parametrize(
    ("store", "voters", "write_quorum"),
    [
        ("technology: etcd, nodes: 5", 5, 3),
        ("technology: mongodb, nodes: 3", 3, 2),
        ("technology: mongodb, nodes: 9, shards: 3", None, 2),
        ("nodes: 6, shards: 2, replication: {mode: sync}", None, 3),
        ("nodes: 6, shards: 2, replication: {mode: async}", None, 1),
        ("nodes: 6", None, None),
    ],
)
def test_voters_and_the_copies_that_a_write_waits_for(store, voters, write_quorum):
    found = replication(store)
    assert (found.voters and found.voters.count, value_of(found.write_quorum)) == (voters, write_quorum)


def answers(store):
    text = shop(store)
    findings = {(finding.code, finding.severity) for finding in lint(whole(text)).findings}
    analyses = analyses_of(text)
    (system,) = analyses.systems.values()

    return findings - {("MAN020", 1)}, objectives(analyses).flows, kept(system.datastores["db"]).value


@pytest.mark.tier("ci")
@settings(max_examples=40, deadline=None)
@given(
    st.sampled_from(["", "technology: postgresql, ", "technology: mongodb, ", "technology: redis, "]),
    st.integers(1, 4),
    st.integers(1, 4),
    st.sampled_from(["async", "sync"]),
    st.sampled_from(["", "failover: none, ", "failover: {automatic: true, time: 10s, scope: zone}, "]),
    st.sampled_from(["", "zones: [a, b, c], ", "rpo: 0s, backup: none, ", "disk: {size: 400GB}, "]),
)
def test_a_factor_that_follows_from_nodes_and_shards_changes_no_answer(
    technology, shards, copies, mode, failover, more
):
    store = f"{technology}{failover}{more}size: 1TB, nodes: {shards * copies}, shards: {shards}"
    by_nodes = answers(f"{store}, replication: {{mode: {mode}}}")
    assert by_nodes == answers(f"{store}, replication: {{mode: {mode}, factor: {copies}}}")


@pytest.mark.parametrize(
    "store",
    [
        "nodes: 3, shards: 3, replication: {mode: async}, failover: {automatic: true}",
        "nodes: 3, replication: {mode: none}",
        "nodes: 3, replication: {factor: 1}",
        "technology: opensearch, nodes: 3, shards: 9, settings: {number_of_replicas: 0}",
    ],
)
def test_one_copy_is_one_copy_for_check_and_cost(store):
    store += ", size: 1TB, backup: none"
    messages = {finding.code: finding.message for finding in lint(whole(shop(store))).findings}
    assert "over 3 nodes without replication" in messages["LAW120"]
    assert "replicas" not in messages["OPS010"].lower()
    assert answers(store)[2] == 1e12


def test_the_advised_number_of_nodes_removes_the_single_point_of_failure():
    store = "shards: 3, replication: {mode: async}, failover: {automatic: true}"
    (finding,) = lint(whole(shop(f"nodes: 3, {store}")), select=("LAW120",)).findings
    assert (finding.path, finding.remedy[:21]) == ("datastores.db.nodes", "Run at least 6 nodes ")
    assert not lint(whole(shop(f"nodes: 6, {store}")), select=("LAW120",)).findings


@pytest.mark.parametrize(("behaviour", "codes"), [("has-one-leader", ["LAW120"]), ("holds-many-shards", [])])
def test_a_technology_of_your_own_says_how_its_shards_lie(tmp_path, monkeypatch, capsys, behaviour, codes):
    (tmp_path / "own").mkdir()
    (tmp_path / "own" / "tidepool.yaml").write_text(
        "slug: tidepool\nname: Tidepool\nkinds: [datastore]\nbehaviours:\n"
        f"  - {{does: {behaviour}, source: {{title: Manual, url: 'https://tidepool.example', year: 2026}}}}\n"
    )
    (tmp_path / "archlint.toml").write_text('technologies = ["own"]\n')
    (tmp_path / "archlint.yaml").write_text(whole(shop("technology: tidepool, nodes: 3, shards: 3")))
    monkeypatch.chdir(tmp_path)
    main(["check", "--select", "LAW120", "--format", "json"])
    assert [finding["code"] for finding in json.loads(capsys.readouterr().out)["findings"]] == codes
