"""How much gets through one partition: the same facts give a finding in each technology."""

import pytest

from archlint.testing import lint

CODES = ("LAW080", "LAW133", "LIM001", "LIM004", "LIM170")


def found(body):
    report = lint(f"archlint: 1\nsystem: {{name: s}}\n{body}")
    assert not report.faults
    assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
    return [finding for finding in report.findings if finding.code in CODES and finding.severity.label != "info"]


def store(technology, key, writes="8000/s", reads="0/s"):
    return f"datastores: {{db: {{technology: {technology}, load: {{reads: {reads}, writes: {writes}}}, {key}}}}}"


def topic(technology, more, consume="instances: 20, per_instance: 900/s"):
    return (
        f"services: {{w: {{consumes: [{{from: bus/a, {consume}}}]}}}}\n"
        f"brokers: {{bus: {{technology: {technology}, topics: {{a: {{load: {{peak: 3000/s}}, {more}}}}}}}}}"
    )


SYSTEMS = {
    "dynamodb": lambda key: store("dynamodb", f"partition_key: {key}"),
    "an index": lambda key: store("dynamodb", f"partition_key: {{hottest: 0.1%}}, indexes: {{keys: [{key}]}}"),
    "s3": lambda key: store("s3", f"shards: 16, partition_key: {key}"),
    "mongodb": lambda key: store("mongodb", f"shards: 3, partition_key: {key}"),
    "spanner": lambda key: store("spanner", f"partition_key: {key}"),
    "kinesis": lambda key: topic("kinesis", f"partitions: 20, partition_key: {key}"),
    "kafka": lambda key: topic("kafka", f"partitions: 20, partition_key: {key}"),
    "redis": lambda key: store("redis", f"shards: 8, partition_key: {key}").replace("datastores", "caches"),
    "consumers of unknown speed": lambda key: topic("kafka", f"partition_key: {key}", "instances: 20"),
    "an ordered queue": lambda key: topic("service-bus", f"ordering: per-key, partition_key: {key}"),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("system", SYSTEMS)
def test_all_ways_to_say_that_one_key_gets_everything(system):
    for key in ("{hottest: 100%}", "{cardinality: 1}", "{grows: each-period}"):
        assert found(SYSTEMS[system](key)), key
    for key in ("{hottest: 1%}", "{cardinality: 1M}"):
        assert not found(SYSTEMS[system](key)), key


@pytest.mark.parametrize("system", SYSTEMS)
def test_a_split_helps_unless_it_breaks_a_stated_order(system):
    assert bool(found(SYSTEMS[system]("{grows: each-period, split: 100}"))) == (system == "an ordered queue")


@pytest.mark.parametrize("system", SYSTEMS)
def test_a_counter_is_hot_only_where_keys_are_kept_in_order(system):
    assert bool(found(SYSTEMS[system]("{grows: each-write}"))) == (system in ("s3", "mongodb", "spanner"))


def test_two_keys_leave_half_of_the_load_to_one_shard():
    (finding,) = found(topic("kinesis", "partitions: 20, partition_key: {cardinality: 2}", "per_instance: 9000/s"))
    assert (finding.code, finding.exposure) == ("LIM170", 1.5)  # 3,000/s / 2 against 1,000/s


def test_a_date_and_an_index_concentrate_no_reads():
    key = "partition_key: {grows: each-period}, indexes: {keys: [{cardinality: 1}]}"
    assert not found(store("dynamodb", key, writes="10/s", reads="90000/s"))


def test_a_timestamp_in_an_index_of_firestore():
    key = "indexes: {keys: [{grows: each-write}]}"
    assert [finding.exposure for finding in found(store("firestore", key, "600/s"))] == [1.2]
    assert not found(store("firestore", key, "300/s"))


@pytest.mark.parametrize(
    ("technology", "more", "active"),
    [
        ("rabbitmq", "settings: {x-single-active-consumer: true}", 1),
        ("rabbitmq", "settings: {x-single-active-consumer: false}", None),
        ("service-bus", "ordering: per-key, partition_key: {cardinality: 3}", 3),
        ("service-bus", "ordering: per-key, partition_key: {cardinality: 4}", None),
    ],
)
def test_consumers_that_cannot_work_at_once_add_nothing(technology, more, active):
    slow = [finding for finding in found(topic(technology, more)) if finding.code == "LAW133"]
    assert [finding.exposure for finding in slow] == ([pytest.approx(3000 / (900 * active))] if active else [])


@pytest.mark.parametrize(("groups", "exposure"), [(3, None), (5, 4 / 3)])  # 100 MB/s x groups / 3 against 125 MB/s
def test_each_group_reads_all_from_the_brokers(groups, exposure):
    body = "services:\n  source: {publishes: [{to: bus/a, rate: 100000/s, size: 1kB}]}\n"
    body += "".join(f"  reader{number}: {{consumes: [bus/a]}}\n" for number in range(groups))
    body += "brokers: {bus: {technology: msk, nodes: 3, settings: {tier: express.m7g.2xlarge}, topics: {a: {}}}}"
    assert [finding.exposure for finding in found(body)] == ([pytest.approx(exposure)] if exposure else [])
