"""One fact is asked for once, however many fields can declare it."""

import pytest

from archlint.testing import lint
from tests.support.questions import first_questions

pytestmark = pytest.mark.tier("ci")

MANIFEST = """\
archlint: 1
system: {name: rides}
flows: {book: {entry: api, peak: 3000/s, slo: 99.95%}}
services:
  api: {replicas: 6, capacity: {concurrency: 8}, publishes: [events/booked], calls: [seats]}
  billing: {consumes: [events/booked], calls: [{to: stripe, access: write, timeout: 10s}]}
caches: {seats: {technology: redis, shards: 3}}
brokers: {events: {technology: kinesis, topics: {booked: {partitions: 6}}}}
externals: {stripe: {technology: stripe}}
"""
SPELLINGS = [
    (
        "booked].processing.mean",
        "booked].per_instance",
        "billing.capacity.per_replica",
        "billing.capacity.service_time",
    ),
    ("api.capacity.per_replica", "api.capacity.service_time"),
    ("booked.message_size", "booked].size"),
    ("seats.nodes", "seats.replication.factor"),
    ("seats.hottest_key", "seats.partition_key.hottest"),
]


@pytest.mark.parametrize("fields", SPELLINGS, ids=[fields[0] for fields in SPELLINGS])
def test_one_spelling_is_asked_for(fields):
    report = lint(MANIFEST, select=None)
    assert len([question for question in report.questions if question.path.endswith(fields)]) == 1
    assert len([question for question in first_questions(report) if question.path.endswith(fields)]) <= 1


def test_the_speed_of_each_consumer_is_a_fact_of_its_own():
    text = MANIFEST.replace("[events/booked]", "[events/booked, events/paid]")
    text = text.replace("topics: {", "topics: {paid: {partitions: 2}, ").replace("{consumes", "{replicas: 2, consumes")
    speeds = [one.path for one in lint(text, select=None).questions if one.path.endswith((".mean", ".per_instance"))]
    assert {path.partition("]")[0].partition("/")[2] for path in speeds if "consumes" in path} == {"booked", "paid"}


@pytest.mark.parametrize(("broker", "field"), [("kafka", "processing.mean"), ("sqs", "per_instance")])
def test_the_one_question_on_speed_decides_the_backlog(broker, field):
    text = f"""\
archlint: 1
system: {{name: shop}}
services: {{packer: {{replicas: 4, consumes: [{{from: bus/jobs}}]}}}}
brokers: {{bus: {{technology: {broker}, topics: {{jobs: {{load: 5000/s, partitions: 4}}}}}}}}
"""
    speeds = (".processing.mean", ".per_instance")
    (asked,) = (question for question in first_questions(lint(text, select=None)) if question.path.endswith(speeds))
    assert asked.path.endswith(field)
    slow = {"kafka": "processing: {mean: 10ms}", "sqs": "per_instance: 100/s"}[broker]  # 4 x 100/s is below 5,000/s
    answered = lint(text.replace("bus/jobs", f"bus/jobs, {slow}"), select=("LAW133",))
    assert [finding.code for finding in answered.findings] == ["LAW133"]
