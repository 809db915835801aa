"""The checks of partitions and their questions take one load: of stated figures, growth and the runs of jobs."""

import re

import pytest

from archlint.plugin import WARNING
from archlint.testing import lint

CODES = ("LAW080", "LAW082", "LAW133", "LIM001", "LIM003", "LIM004", "LIM005", "LIM009", "LIM106", "LIM160", "LIM170")


def report_of(body, system="", codes=CODES):
    report = lint(f"archlint: 1\nsystem: {{name: s{system}}}\n{body}", select=codes)
    assert not report.faults
    assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
    return report


def risks(body, system="", codes=CODES):
    return [finding for finding in report_of(body, system, codes).findings if finding.severity >= WARNING]


def topic(broker, fields, consume="", worker="", publish="rate: 900/s, size: 1kB"):
    reader = f"  reader: {{{worker}consumes: [{{from: bus/a, {consume}}}]}}\n" if consume else ""
    return (
        f"services:\n  source: {{publishes: [{{to: bus/a, {publish}}}]}}\n{reader}"
        f"brokers: {{bus: {{{broker}, topics: {{a: {{{fields}}}}}}}}}"
    )


def store(fields, load="reads: 0/s, writes: 4000/s"):
    return f"datastores: {{db: {{load: {{{load}}}, {fields}}}}}"


KEY = "partition_key: {name: site KEY}"
THREADS = "replicas: 1, capacity: {concurrency: 200}, "
WITH_OPEN_KEY = {
    "a consumer for each partition": topic(
        "technology: kafka", f"partitions: 10, {KEY}", "instances: 10, per_instance: 100/s"
    ),
    "fewer consumers": topic("technology: kafka", f"partitions: 40, {KEY}", "instances: 10, per_instance: 100/s"),
    "a split key": topic(
        "technology: kafka", "partitions: 10, partition_key: {split: 4 KEY}", "instances: 10, per_instance: 100/s"
    ),
    "recommended bytes": topic("technology: kafka", f"partitions: 10, {KEY}", publish="rate: 9000/s, size: 5kB"),
    "measured bytes": topic("technology: kafka, capacity: {partition_throughput: 200kB/s}", f"partitions: 8, {KEY}"),
    "shards of a stream": topic("technology: kinesis", f"partitions: 8, {KEY}", publish="rate: 5000/s, size: 100B"),
    "a stream on demand": topic("technology: kinesis, mode: on-demand", KEY, publish="rate: 5000/s, size: 100B"),
    "threads in order": topic("technology: sqs, mode: fifo", KEY, "processing: {mean: 100ms}", THREADS, "rate: 200/s"),
    "threads on one partition": topic(
        "technology: kafka", f"partitions: 1, ordering: per-key, {KEY}", "processing: {mean: 100ms}", THREADS
    ),
    "an ordering key": topic("technology: pubsub", f"ordering: per-key, {KEY}", publish="rate: 9000/s, size: 1kB"),
    "stated capacity": store(f"shards: 8, capacity: {{reads: 5000/s, writes: 5000/s}}, {KEY}"),
    "write units": store(f"technology: dynamodb, {KEY}"),
    "request units": store(f"technology: cosmos-db, {KEY}"),
    "a node of a range": store(f"technology: spanner, nodes: 3, {KEY}"),
    "prefixes": store(f"technology: s3, shards: 4, {KEY}", "reads: 0/s, writes: 9000/s"),
    "a large partition": store(f"technology: cassandra, size: 10GB, {KEY}", "reads: 0/s, writes: 1/s"),
    "a core of a partition": store(f"technology: scylladb, {KEY}", "reads: 0/s, writes: 90000/s"),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", WITH_OPEN_KEY)
def test_the_question_for_the_hottest_key_keeps_its_word(name):
    body = WITH_OPEN_KEY[name]
    report = report_of(body.replace(" KEY", ""))
    (question,) = (question for question in report.questions if question.path.endswith("partition_key.hottest"))
    percent = float(re.search(r"Above (?:about )?([\d.]+)%", question.in_full)[1])
    assert risks(body.replace(" KEY", f", hottest: {percent * 1.02:.6f}%"))
    assert not risks(body.replace(" KEY", f", hottest: {percent * 0.5:.6f}%"))


@pytest.mark.parametrize(
    ("job", "exposure"),
    [
        ("every: 1d, duration_max: 10m", 10),  # 600,000 / 600s against 100/s
        ("at: '02:00', timeout: 20m", 5),
        ("every: 1d, duration_max: 10m, replicas: 2, jitter: 30m", 5),  # 1,200,000 / 2,400s
        ("every: 1d, duration_max: 10m, jitter: 30m", 10),
        ("every: 1h, duration_max: 5h", 600 / 360),  # the runs overlap
        ("every: 1d, duration_max: 3h", None),
        ("every: 1d", None),
    ],
)
def test_a_job_sends_its_calls_during_its_run(job, exposure):
    body = f"jobs: {{renew: {{{job}, calls: [{{to: psp, per_request: 600000}}]}}}}\n"
    found = risks(body + "externals: {psp: {rate_limit: 100/s}}")
    assert [finding.exposure for finding in found] == ([pytest.approx(exposure)] if exposure else [])


@pytest.mark.parametrize(("lag", "is_late"), [("85m", True), ("95m", False)])  # 6,000s of work, less the run of 600s
def test_the_messages_of_a_job_wait_only_as_long_as_its_backlog_lasts(lag, is_late):
    body = (
        "jobs: {export: {every: 1d, duration_max: 10m, publishes: [{to: bus/a, per_request: 600000}]}}\n"
        f"services: {{reader: {{consumes: [{{from: bus/a, instances: 1, per_instance: 100/s, max_lag: {lag}}}]}}}}\n"
        "brokers: {bus: {topics: {a: {partitions: 4, partition_key: {hottest: 20%}}}}}"
    )
    assert [finding.code for finding in risks(body)] == (["LAW133"] if is_late else [])


@pytest.mark.parametrize(("published", "stated"), [("100/s", "5000/s"), ("5000/s", "100/s")])
def test_all_checks_take_the_higher_of_a_topics_load_and_its_publishers(published, stated):
    fields = f"partitions: 2, load: {stated}"
    body = topic("technology: kinesis", fields, "instances: 2, per_instance: 500/s", "", f"rate: {published}")
    assert {finding.code: finding.exposure for finding in risks(body)} == {"LAW133": 5, "LIM170": 2.5}


@pytest.mark.parametrize(
    "body",
    [
        store("technology: dynamodb, partition_key: {hottest: 15%}"),
        store("shards: 8, capacity: {reads: 8000/s, writes: 8000/s}, partition_key: {hottest: 3%}"),
        topic("technology: kafka", "partitions: 15", "instances: 15, per_instance: 100/s"),
    ],
    ids=["a documented limit", "a stated capacity", "consumers"],
)
def test_growth_of_the_load_fills_a_partition(body):
    # Each is about 60% full, and a year gives 1.8x or 1.4x.
    assert [finding.code for finding in risks(body, ", growth: 5%/month")] == ["LIM005"]
    assert not risks(body, ", growth: 3%/month")


@pytest.mark.parametrize(
    "fields", ["technology: cosmos-db, partition_key: {cardinality: 10}", "technology: elasticsearch, shards: 4"]
)
def test_growth_of_the_data_fills_a_partition(fields):
    body = f"datastores: {{db: {{size: 100GB, growth: GROWTH/month, {fields}}}}}"  # 200GB fit
    assert [finding.code for finding in risks(body.replace("GROWTH", "9GB"))] == ["LIM005"]
    assert not risks(body.replace("GROWTH", "8GB"))


@pytest.mark.parametrize(("burst", "exposure"), [(200, None), (3000, 2)])  # (1,000 + 3,000) x 50% against 1,000
def test_a_rate_limit_lets_its_own_burst_through(burst, exposure):
    body = (
        "flows: {buy: {entry: web, peak: 800/s, burst: 6000/s}}\n"
        f"services: {{web: {{rate_limit: {{rate: 1000/s, burst: {burst}}}, calls: [{{to: db, access: write}}]}}}}\n"
        "datastores: {db: {technology: dynamodb, partition_key: {hottest: 50%}}}"
    )
    assert [finding.exposure for finding in risks(body)] == ([pytest.approx(exposure)] if exposure else [])


@pytest.mark.parametrize(("limit", "is_warning"), [("490/s", True), ("510/s", False)])
def test_a_rate_limit_that_refuses_most_of_a_flow_is_a_warning(limit, is_warning):
    body = f"flows: {{buy: {{entry: web, peak: 1000/s}}}}\nservices: {{web: {{rate_limit: {limit}}}}}"
    assert bool(risks(body, codes=("PRM121",))) == is_warning


@pytest.mark.parametrize(("timeout", "is_too_long"), [("50m", False), ("3h", True), ("none", True)])
def test_the_time_limit_of_a_task_is_compared_with_its_lease(timeout, is_too_long):
    worker = f"technology: celery, timeout: {timeout}, "
    body = topic("technology: redis", "", "commit: after-work", worker)
    assert bool(risks(body, codes=("PRM074",))) == is_too_long


@pytest.mark.parametrize(("values", "exposure"), [(2, 20000 / 3500), (20, None)])
def test_one_of_few_values_overloads_the_node_of_its_range(values, exposure):
    fields = f"technology: spanner, nodes: 30, partition_key: {{cardinality: {values}}}"
    found = risks(store(fields, "reads: 0/s, writes: 40000/s"))
    assert [finding.exposure for finding in found] == ([pytest.approx(exposure)] if exposure else [])
