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
