"""A declaration that the technology can't meet is reported, and protects nothing."""

import pytest

from archlint.testing import lint
from tests.support.checks.fix_trials import Fixture, Sample
from tests.support.gate.running import not_judged
from tests.support.gate.safeguards import change

STORE = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 50/s, slo: 99.9%%}
services:
  web: {replicas: 3, calls: [{to: orders, access: write, timeout: 1s}]}
datastores:
  orders: {nodes: 3, zones: [a, b, c], rpo: 0s, %s}
"""
QUEUE = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 50/s, slo: 99.9%%}
services:
  web: {replicas: 3, publishes: [bus/orders]}
  worker: {replicas: 2, consumes: [{from: bus/orders, dedupe: natural}]}
brokers:
  bus: {nodes: 3, %s}
"""
FAILOVER = "failover: {automatic: true, time: 30s}"
REDIS_LIKE = ["redis", "valkey", "keydb", "dragonfly", "kvrocks", "garnet", "elasticache", "memorystore", "azure-cache"]


def store(technology, fields):
    return STORE % f"technology: {technology}, {fields}"


def queue(technology, fields):
    return QUEUE % f"technology: {technology}, topics: {{orders: {{{fields}}}}}"


# A manifest in which %s is the declaration, an untrue value, and the true one.
UNMET = [
    *((store(name, f"{FAILOVER}, replication: %s"), "sync", "async") for name in REDIS_LIKE),
    (store("redis", f"{FAILOVER}, replication: %s"), "semi-sync", "async"),
    (store("redis", f"{FAILOVER}, replication: %s"), "quorum", "async"),
    (store("redis", f"{FAILOVER}, replication: {{factor: 3, write_quorum: %s}}"), "2", "1"),
    (store("redis", f"{FAILOVER}, primary: a, replication: {{members: [a, {{zone: b, mode: %s}}]}}"), "sync", "async"),
    (store("memcached", f"{FAILOVER}, replication: %s"), "async", "none"),
    (store("memcached", "replication: %s"), "{factor: 3}", "none"),
    (store("sqlite", "replication: %s"), "sync", "none"),
    (store("sqlite", "replication: async, failover: %s"), "{automatic: true}", "none"),
    (store("redis", "mode: standalone, failover: %s"), "{automatic: true}", "none"),
    (store("mongodb", "mode: standalone, failover: %s"), "{automatic: true}", "none"),
    (queue("nats, mode: core", "replication_factor: %s"), "3", "1"),
    (queue("nsq", "replication_factor: %s"), "3", "1"),
]


def findings(text):
    report = lint(text)
    assert not report.faults
    return {(finding.code, finding.component, finding.severity) for finding in report.findings}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("manifest", "untrue", "true"), UNMET)
class TestUnmet:
    def test_it_only_adds_a_contradiction(self, manifest, untrue, true):
        honest = findings(manifest.replace("%s", true))
        declared = findings(manifest.replace("%s", untrue))
        assert [code for code, *_ in honest ^ declared] == ["MAN031"]

    def test_its_fix_works(self, manifest, untrue, true):
        trial = Fixture(Sample("archlint.yaml", manifest.replace("%s", untrue)))
        (finding,) = (finding for finding in trial.report.findings if finding.code == "MAN031")
        assert list(trial.faults_of(finding, finding.alternatives[0])) == []

    @pytest.mark.usefixtures("repository")
    def test_declaring_it_fixes_nothing(self, gate, manifest, untrue, true):
        change({"archlint.yaml": manifest.replace("%s", f"<{true}|{untrue}>")})
        assert "MAN031" in [finding["code"] for finding in gate()]
        assert not gate.report["since"]["fixed"]

    @pytest.mark.usefixtures("repository")
    def test_correcting_it_passes(self, gate, manifest, untrue, true):
        change({"archlint.yaml": manifest.replace("%s", f"<{untrue}|{true}>")})
        assert not gate()


@pytest.mark.parametrize(
    "manifest",
    [
        store("memorydb", "replication: sync"),
        store("elasticache-valkey", "replication: sync, settings: {durability: sync}"),
        store("postgresql", "replication: sync"),
        store("our-own-store", "replication: sync"),
        store("sqlite", "replication: async"),
        store("rocksdb", f"replication: quorum, {FAILOVER}"),
        store("prometheus", "replication: {factor: 2}"),
        store("redis", FAILOVER),
        store("redis", f"mode: sentinel, {FAILOVER}"),
        store("redis", "mode: standalone, failover: {automatic: true, controller: web}"),
        store("memorystore", f"mode: standalone, {FAILOVER}"),
        queue("rabbitmq", "replication_factor: 3"),
        queue("rabbitmq", "replication_factor: 3, settings: {x-queue-type: stream}"),
        queue("rabbitmq@3.13", "replication_factor: 3, settings: {x-queue-type: classic, ha-mode: all}"),
        queue("nats", "replication_factor: 3"),
    ],
)
def test_what_may_be_true_is_trusted(manifest):
    assert not lint(manifest, select=("MAN031",)).findings


@pytest.mark.parametrize(
    "manifest",
    [queue("nats", "replication_factor: 3"), store("cassandra", "replication: {factor: 3, write_quorum: 2}")],
)
def test_replicas_beyond_the_nodes_are_no_spare(manifest):
    assert not lint(manifest, select=("LAW120",)).findings
    assert lint(manifest.replace("nodes: 3", "nodes: 2"), select=("LAW120",)).findings


@pytest.mark.parametrize(
    ("broker", "fields", "is_replicated"),
    [
        ("rabbitmq", "replication_factor: 3, settings: {x-queue-type: classic}", False),
        ("rabbitmq, replication: {factor: 3}", "settings: {x-queue-type: classic}", False),
        ("rabbitmq@4.1", "replication_factor: 3, settings: {x-queue-type: classic, ha-mode: all}", False),
        ("rabbitmq@3.13", "replication_factor: 3, settings: {x-queue-type: classic}", True),
        ("rabbitmq", "replication_factor: 3, settings: {x-queue-type: classic, ha-mode: all}", True),
    ],
)
def test_only_mirrors_replicate_a_classic_queue(broker, fields, is_replicated):
    assert bool(lint(queue(broker, fields), select=("LAW120",)).findings) is not is_replicated


@pytest.mark.tier("ci")
@pytest.mark.usefixtures("repository")
@pytest.mark.parametrize(("settings", "is_known"), [("", False), (", settings: {x-queue-type: quorum}", True)])
def test_a_replication_factor_fixes_a_queue_only_if_its_type_is_known(gate, settings, is_known):
    change({"archlint.yaml": queue("rabbitmq", f"replication_factor: <1|3{settings}>")})
    assert not gate()
    assert bool(gate.report["since"]["fixed"]) is is_known
    assert not_judged(gate.report) == ([] if is_known else ["archlint.yaml"])
