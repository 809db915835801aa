"""One node or shard serves a queue, so the capacity of the whole cluster doesn't apply to it."""

import pytest

from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.plugin import ERROR, INFO, WARNING
from archlint.queries.headroom import headroom
from archlint.testing import TODAY, whole
from tests.support.checks.linting import found, missing

REDIS = "technology: redis, mode: cluster, nodes: 8, shards: 4, capacity: 60k/s"
KAFKA = "technology: kafka, nodes: 4, capacity: 60k/s"
ONE_KEY = "partition_key: {cardinality: 1}"


def system(broker=REDIS, topic="", rate="40k/s"):
    return f"""
services: {{api: {{publishes: [{{to: bus/work, rate: {rate}, size: 100B}}]}}}}
brokers: {{bus: {{{broker}, topics: {{work: {{{topic}}}}}}}}}
"""


@pytest.mark.parametrize(
    ("topic", "severity", "load"),
    [
        ("", WARNING, 40_000),
        ("partition_key: tenant", WARNING, 40_000),
        (ONE_KEY, ERROR, 40_000),
        ("partition_key: {hottest: 100%}", ERROR, 40_000),
        ("ordering: total", ERROR, 40_000),
        ("partitions: 1", ERROR, 40_000),
        ("partitions: 2", ERROR, 20_000),
        ("partitions: 8, partition_key: {cardinality: 2}", ERROR, 20_000),
        ("partition_key: {cardinality: 1, split: 2}", ERROR, 20_000),
        ("partition_key: {hottest: 50%}", ERROR, 20_000 + 20_000 / 4),
        ("partition_key: {hottest: 20%}", WARNING, 8_000 + 32_000 / 4),
        ("partitions: 5", WARNING, 2 * 8_000),
        ("partitions: 3", INFO, 40_000 / 3),
    ],
)
def test_the_busiest_shard_is_compared_with_its_share_of_the_capacity(topic, severity, load):
    (finding,) = found("LIM170", system(topic=topic))
    assert finding.severity == severity
    assert finding.exposure == pytest.approx(load / 15_000)


@pytest.mark.parametrize(
    "topic",
    ["partitions: 4", "partition_key: {split: 4}", "partition_key: {cardinality: 4, hottest: 25%}",
     "partition_key: {cardinality: 1000}", "partition_key: {hottest: 1%}"],
)  # fmt: skip
@pytest.mark.parametrize("rate", ["40k/s", "90k/s"])
def test_an_even_load_is_left_to_the_check_of_the_whole_cluster(topic, rate):
    assert not found("LIM170", system(topic=topic, rate=rate))


@pytest.mark.parametrize(
    "broker",
    [
        *(f"technology: {name}, shards: 4, capacity: 60k/s" for name in ("valkey", "elasticache", "memorydb", "keydb")),
        *(f"technology: {name}, nodes: 4, capacity: 60k/s" for name in ("rabbitmq", "jetstream", "pulsar")),
        "technology: valkey, mode: cluster, nodes: 8, capacity: 60k/s",
        "technology: redis-cluster, nodes: 12, replication: {factor: 3}, capacity: 60k/s",
        "technology: redis, shards: 4, capacity: {throughput: 6MB/s}",
        "technology: redis, shards: 4, capacity: {partition_throughput: 1.5MB/s}",
    ],
)
def test_each_way_to_declare_the_cluster_gives_the_same_limit(broker):
    (finding,) = found("LIM170", system(broker))
    assert finding.exposure == pytest.approx(40 / 15)
    assert not found("LIM170", system(broker, rate="12k/s"))


@pytest.mark.parametrize(
    "broker",
    ["redis, mode: sentinel, nodes: 4", "rabbitmq, nodes: 1", "nats, mode: core, nodes: 4", "artemis, nodes: 4"],
)
def test_other_brokers_have_no_limit_below_their_capacity(broker):
    assert not found("LIM170", system(f"technology: {broker}, capacity: 60k/s"))


@pytest.mark.parametrize(("copies", "severity"), [(2, ERROR), (3, WARNING)])
def test_a_partition_is_an_error_only_beyond_the_nodes_that_hold_it(copies, severity):
    (finding,) = found("LIM170", system(KAFKA, f"partitions: 1, replication_factor: {copies}"))
    assert finding.severity == severity


@pytest.mark.parametrize(
    ("broker", "field"), [(KAFKA, "partitions"), ("technology: redis-cluster, capacity: 60k/s", "shards")]
)
def test_a_missing_count_is_named(broker, field):
    assert not found("LIM170", system(broker))
    ((needed,),) = missing("LIM170", system(broker))
    assert needed.endswith(field)


def test_a_job_queue_has_the_limit_of_the_store_that_it_runs_on():
    store = "caches: {jobs: {technology: redis, shards: 4, capacity: {writes: 60k/s}}}"
    (finding,) = found("LIM170", system("runs_on: [jobs]") + store)
    assert finding.exposure == pytest.approx(40 / 15)


def test_the_benchmark_for_one_key_applies_until_a_capacity_is_declared():
    cluster = "technology: redis, shards: 4"
    (finding,) = found("LIM170", system(cluster, ONE_KEY, "360k/s"))
    assert (finding.severity, finding.exposure) == (WARNING, 2)
    assert not found("LIM170", system(f"{cluster}, capacity: 2M/s", ONE_KEY, "360k/s"))


def test_a_surge_of_a_flow_is_a_warning():
    text = f"""
flows: {{submit: {{entry: api, peak: 10k/s, surge: 3x}}}}
services: {{api: {{publishes: [bus/work]}}}}
brokers: {{bus: {{{REDIS}, topics: {{work: {{{ONE_KEY}}}}}}}}}
"""
    (finding,) = found("LIM170", text)
    assert (finding.severity, finding.exposure) == (WARNING, 2)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("rate", "usage"), [("40k/s", 40 / 15), ("13.5k/s", 0.9), ("5k/s", 1 / 3)])
def test_headroom_has_the_same_limit(rate, usage, tmp_path):
    file = tmp_path / "archlint.yaml"
    file.write_text(whole(system(rate=rate)))
    request = Request(today=TODAY, paths=(str(file),))
    first = headroom(load_workspace(request).analyses, request, 10).limits[0]
    assert first.code == "LIM170"
    assert [first.used, 1 / first.at] == pytest.approx([usage] * 2, rel=1e-2)
