"""The quorum of a storage layer is no quorum of the nodes that share it."""

import pytest

from archlint.testing import lint, whole

SHARING = ["aurora", "aurora-mysql", "documentdb", "neptune", "alloydb", "memorydb", "neon"]
QUORUMS = ["quorum", "{mode: quorum, factor: 6, write_quorum: 4, read_quorum: 3}", "{factor: 6, write_quorum: 4}"]


def codes(technology, nodes, replication):
    body = (
        "flows: {hire: {entry: web, peak: 20/s, slo: 99.5%}}\n"
        "services: {web: {replicas: 3, calls: [{to: db, access: write}]}}\n"
        f"datastores: {{db: {{technology: {technology}, nodes: {nodes}, replication: {replication}, "
        "failover: {automatic: true, time: 1m}}}"
    )
    return {finding.code for finding in lint(whole(body), select=("LAW120", "LAW151", "MAN031")).findings}


@pytest.mark.parametrize("technology", SHARING)
@pytest.mark.parametrize("replication", QUORUMS)
def test_two_nodes_on_shared_storage_need_no_majority(technology, replication):
    assert not codes(technology, 2, replication)


@pytest.mark.parametrize("replication", QUORUMS)
def test_copies_in_the_storage_do_not_replace_a_node(replication):
    assert codes("aurora", 1, replication) == {"LAW120"}


def test_two_nodes_that_vote_are_a_single_point():
    assert "LAW120" in codes("mongodb", 2, "quorum")
