"""Redundancy fixes fit each technology, and `impact` confirms them."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml

from archlint.analysis.replication.topology import Topology, topology_of
from archlint.engine.fixes.trials import with_values
from archlint.engine.linting import load_and_link
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.files.discovery import Source
from archlint.knowledge.parsing import rows_of
from archlint.testing import TODAY, lint

TECHNOLOGIES = Path(__file__).parents[3] / "archlint" / "knowledge" / "technologies"
CODES = ("LAW120", "LAW121", "LAW152")

UNVERIFIED = """
    amazon-mq antidote arangodb automq azure-search dgraph druid garnet graphite h2 hbase hdfs hive influxdb janusgraph
    kvrocks ldap loki meilisearch memphis milvus mosquitto nats nfs pinot pulsar questdb rocketmq singlestore surrealdb
    tarantool temporal thanos tibco varnish vault vertica victoriametrics vitess voldemort
"""
"""Technologies with an unknown topology. That of Amazon MQ, NATS and Vault is known once `mode` is set."""

EXCEPTIONS = {
    **dict.fromkeys(("badger", "duckdb", "rocksdb", "sqlite"), "an embedded database must be replaced"),
    "spanner": "it can't run in one zone",
    "supabase": "users can't add a standby themselves",
}
MODES = [
    ("amazon-mq", "activemq"),
    ("amazon-mq", "rabbitmq"),
    ("elasticache", "cluster"),
    ("elasticache", "memcached"),
    ("kafka", "zookeeper"),
    ("mariadb", "galera"),
    ("mongodb", "standalone"),
    ("mysql", "group-replication"),
    ("nats", "core"),
    ("nats", "jetstream"),
    ("redis", "cluster"),
    ("valkey", "cluster"),
    ("vault", "raft"),
]


def sections_of_stores_with_nodes():
    for path in sorted(TECHNOLOGIES.glob("*.yaml")):
        lines = [line for line in path.read_text("utf-8").splitlines() if line.startswith(("kinds:", "machines:"))]
        head = yaml.safe_load("\n".join(lines))
        kinds = [kind for kind in head["kinds"] if kind in ("datastore", "cache", "broker")]
        if kinds and head["machines"] != "none":
            yield path.stem, f"{kinds[0]}s"


SECTIONS = dict(sections_of_stores_with_nodes())
KNOWN = [(slug, None) for slug in SECTIONS if slug not in UNVERIFIED.split() and slug not in EXCEPTIONS]


def shop(technology, fields, topic="{}"):
    section = SECTIONS.get(technology.partition("@")[0], "datastores")
    use = "publishes: [store/orders]" if section == "brokers" else "calls: [{to: store, access: write}]"
    topics = f", topics: {{orders: {topic}}}" if section == "brokers" else ""
    return f"""
archlint: 1
system: {{name: shop}}
flows: {{buy: {{entry: api, slo: 99.9%}}}}
services: {{api: {{replicas: 6, zones: [a, b, c], {use}}}}}
{section}: {{store: {{technology: {technology}, {fields}{topics}}}}}
"""


def linked(text, name="archlint.yaml"):
    return load_and_link([Source(name, text.encode())], Request(today=TODAY), load_registry())


def findings_of(text, codes=CODES):
    report = lint(text, select=codes)
    assert not report.faults
    return report.findings


def with_fix(text, alternative):
    return with_values(linked(text, alternative.edits[0].file).files[0], alternative.edits).document.data


def flow_after(archlint, folder, text, *loss):
    (folder / "archlint.yaml").write_text(text)
    (flow,) = json.loads(archlint("impact", folder, *loss, "--format", "json").out)["flows"]
    return flow


@pytest.mark.tier("ci")
def test_the_unverified_topologies_are_listed():
    stores = {slug: linked(shop(slug, "nodes: 1")).analyses.systems["shop"].components["store"] for slug in SECTIONS}
    assert {slug for slug, store in stores.items() if topology_of(store) is Topology.UNKNOWN} == set(UNVERIFIED.split())


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("technology", "mode"), [*KNOWN, *MODES])
def test_the_fix_of_one_node_survives_a_node_and_each_zone(technology, mode, archlint, tmp_path):
    text = shop(technology, "nodes: 1, zones: [a]" + (f", mode: {mode}" if mode else ""))
    assert flow_after(archlint, tmp_path, text, "--zone", "a")["failing"] == 1
    (finding,) = findings_of(text)
    for alternative in finding.alternatives:
        fixed = yaml.safe_dump(with_fix(text, alternative)).replace("'", "")
        assert findings_of(fixed) == ()
        for loss in (("--down", "store:1"), *(("--zone", zone) for zone in "abc")):
            flow = flow_after(archlint, tmp_path, fixed, *loss)
            assert (flow["failing"], flow["at_most"]) == (0, 0), (loss, flow)


@pytest.mark.parametrize("technology", [*EXCEPTIONS, "influxdb", "pulsar", "our-own-store"])
def test_no_edit_is_advised_where_none_is_known_to_work(technology):
    (finding,) = findings_of(shop(technology, "nodes: 1, zones: [a]"))
    assert [alternative.edits for alternative in finding.alternatives] == [()]


def test_each_setup_names_known_technologies_and_its_count():
    for technologies, _, hosting, nodes, _, instruction, _ in rows_of("redundant_setups.tsv"):
        assert set(technologies.split()) <= set(SECTIONS)
        assert hosting in ("own", "any")
        assert instruction.count("{count}") == (nodes != "0")


@pytest.mark.parametrize("technology", ["postgresql", "patroni"])
@pytest.mark.parametrize(
    ("code", "fields"),
    [
        ("LAW120", "nodes: 1, zones: [a]"),
        ("LAW120", "nodes: 2, zones: [a, b], replication: none"),
        ("LAW013", "nodes: 2, zones: [a, b], replication: async, failover: {automatic: true}, rpo: 0s"),
        ("PRM020", "nodes: 1, zones: [a], rpo: 0s, backup: {every: 1d, point_in_time: none}"),
    ],
)
def test_postgresql_never_gets_a_lone_synchronous_standby(technology, code, fields):
    text = shop(technology, fields)
    (finding,) = findings_of(text, (code,))
    for alternative in finding.alternatives:
        store = with_fix(text, alternative)["datastores"]["store"]
        layout = int(store["nodes"]), len(store["zones"]), store["replication"]["mode"]
        assert layout in ((3, 3, "semi-sync"), (2, 2, "async"))


SENTINEL = "mode: sentinel, failover: {automatic: true, scope: zone}"


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("technology", "fields", "is_lost"),
    [
        ("kafka", "nodes: 3, zones: [a, b]", True),
        ("kafka", "nodes: 4, zones: [a, b, c]", False),
        ("kafka", "nodes: 3, zones: [a, b], mode: zookeeper", False),
        ("kafka@2.7", "nodes: 3, zones: [a, b]", False),
        ("msk", "nodes: 4, zones: [a, b]", False),
        ("redpanda", "nodes: 3, zones: [a, b]", True),
        ("nats", "mode: jetstream, nodes: 3, zones: [a, b]", True),
        ("nats", "mode: core, nodes: 3, zones: [a, b]", False),
        ("redis", f"{SENTINEL}, nodes: 3, zones: [a, b]", True),
        ("redis", f"{SENTINEL}, nodes: 3, zones: [a, b, c]", False),
        ("redis", f"{SENTINEL}, nodes: 3, zones: [a, b], replication: {{voters: 5}}", False),
        ("redis", "mode: cluster, nodes: 6, shards: 3, zones: [a, b]", True),
        ("elasticache", "mode: cluster, nodes: 6, shards: 3, zones: [a, b]", False),
        ("minio", "nodes: 4, zones: [a, b, c]", True),  # zone a has 2, and a write needs 3
        ("minio", "nodes: 6, zones: [a, b, c]", False),
    ],
)
def test_check_and_impact_agree_on_a_lost_majority(technology, fields, is_lost, archlint, tmp_path):
    text = shop(technology, fields)
    assert {finding.code for finding in findings_of(text)} == ({"LAW152"} if is_lost else set())
    assert flow_after(archlint, tmp_path, text, "--zone", "a")["failing"] == is_lost


@pytest.mark.parametrize(
    ("fields", "topic", "is_assumed"),
    [("", "{}", True), (", voters: 3", "{}", False), ("", "{replication_factor: 3, min_insync_replicas: 2}", False)],
)
def test_declared_facts_replace_the_assumed_voters(fields, topic, is_assumed):
    (finding,) = findings_of(shop("kafka", f"nodes: 3, zones: [a, b]{fields}", topic))
    assert ("`voters`" in finding.assumes) == is_assumed


@pytest.mark.parametrize(
    ("nodes", "non_voters", "is_reported"),
    [(2, 1, True), (4, 2, True), (5, 2, False), (2, 2, False)],  # 1, 2 and 3 voters, and all voters elsewhere
)
def test_nodes_not_listed_as_non_voters_are_assumed_to_vote(nodes, non_voters, is_reported):
    fields = f"nodes: {nodes}, replication: {{members: [{{count: {non_voters}, votes: false}}]}}"
    findings = findings_of(shop("kafka", fields, "{replication_factor: 2}"))
    assert [finding.code for finding in findings] == (["LAW120"] if is_reported else [])


@pytest.mark.parametrize(("technology", "is_asked"), [("sqlite", False), ("postgresql", True)])
def test_an_embedded_database_is_not_asked_about_nodes(technology, is_asked, archlint, tmp_path):
    (tmp_path / "archlint.yaml").write_text(shop(technology, "size: 1GB"))
    questions = json.loads(archlint("check", tmp_path, "--format", "json").out)["questions"]
    paths = [question["path"] for question in questions]
    assert any(path.endswith(("store.nodes", "store.zones", "store.failover")) for path in paths) == is_asked


@pytest.mark.parametrize("technology", ["elasticsearch", "opensearch"])
@pytest.mark.parametrize(("discovery", "is_kept"), [("single-node", False), ("multi-node", True)])
def test_the_fix_removes_a_setting_that_prevents_a_cluster(technology, discovery, is_kept):
    text = shop(technology, f"nodes: 1, settings: {{discovery.type: {discovery}}}")
    (finding,) = findings_of(text)
    fixed = yaml.safe_dump(with_fix(text, finding.alternatives[0])).replace("'", "")
    assert ("discovery.type" in fixed) == is_kept
    assert findings_of(fixed) == ()
