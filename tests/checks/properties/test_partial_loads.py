"""What is known of a load counts, an assumption is named, and a missing figure gets the value at which it breaks."""

from __future__ import annotations

import pytest

from archlint.engine.loading import load_workspace
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.plugin import ERROR, WARNING
from archlint.queries.headroom import headroom
from archlint.report.analysis.headroom_text import headroom_text
from archlint.testing import TODAY, lint, whole
from tests.support.questions import first_questions

REGISTRY = load_registry()
FLOW = "flows: {buy: {entry: web, peak: 5000/s, slo: 99%}}\n"
SHARDS = (
    FLOW
    + """
services:
  web: {calls: [db], publishes: [{to: log/clicks}]}
  app: {publishes: [{to: log/clicks, rate: 500/s}]}
datastores: {db: {}}
brokers: {log: {technology: kinesis, topics: {clicks: {partitions: 2}}}}
"""
)


def report(text: str, code: str = "ALL"):
    found = lint(whole(text), select=(code,), registry=REGISTRY)
    assert not found.faults
    return found


def room(text: str):
    request = Request(today=TODAY, paths=("-",), stdin=whole(text).encode(), stdin_filename="shop.yaml")
    return headroom(load_workspace(request).analyses, request, 10.0)


def test_the_default_of_a_publish_warns_from_the_share_that_fills_the_rest() -> None:
    (finding,) = report(SHARDS, "LIM170").findings
    assert finding.severity == WARNING
    assert "each 'web' request publishes one message" in finding.full_message
    assert "safe if at most 30% of requests publish" in finding.full_message  # 1,500 / 5,000
    assert "over 30% of requests publish" in headroom_text(room(SHARDS))


@pytest.mark.parametrize(("share", "severities"), [("29%", []), ("31%", [ERROR])])
def test_that_share_is_where_the_check_begins(share: str, severities: list) -> None:
    stated = SHARDS.replace("log/clicks}", f"log/clicks, share: {share}}}")
    assert [finding.severity for finding in report(stated, "LIM170").findings] == severities


def test_the_default_proves_no_fit() -> None:
    small = SHARDS.replace("5000/s", "50/s")
    assert not report(small, "LIM170").findings
    assert report(small, "LIM170").not_evaluated
    assert not room(small).is_complete


def test_two_means_tell_the_share() -> None:
    means = SHARDS.replace("log/clicks}", "log/clicks, mean: 10/s}").replace("5000/s", "5000/s, mean: 1000/s")
    assert not report(means, "LIM170").findings


def test_a_warning_that_needs_the_whole_load_is_kept_by_its_known_part() -> None:
    text = FLOW + "services: {web: {replicas: 6, capacity: {per_replica: 1000/s}}, office: {calls: [web]}}"
    (finding,) = report(text, "LAW130").findings
    assert "83.3% utilisation" in finding.message
    assert "no load beyond what is declared" in finding.full_message


@pytest.mark.parametrize(
    ("publishes", "topic", "rate"),
    [("[]", "{load: {peak: 300/s}}", 5300), ("[{to: bus/jobs, share: 100%}]", "{}", 5000)],
)
def test_messages_add_to_requests_unless_these_caused_them(publishes: str, topic: str, rate: int) -> None:
    text = f"""{FLOW}
services: {{web: {{calls: [carrier], consumes: [bus/jobs], publishes: {publishes}}}}}
brokers: {{bus: {{topics: {{jobs: {topic}}}}}}}
externals: {{carrier: {{rate_limit: 1/s}}}}
"""
    assert [finding.exposure for finding in report(text, "LIM009").findings] == [rate]


def test_an_unknown_rest_may_have_started_more_replicas() -> None:
    web = "replicas: {min: 2, max: 20}, autoscaling: {target: 90%}, zones: [a, b], capacity: {per_replica: 1000/s}"
    assert report(FLOW + f"services: {{web: {{{web}}}}}", "LAW125").findings
    assert not report(FLOW + f"services: {{web: {{{web}}}, office: {{calls: [web]}}}}", "LAW125").findings


def test_an_estimated_pool_warns_of_the_connections_of_a_stated_machine() -> None:
    text = """
services: {web: {replicas: 10, calls: [{to: db, pool: {size: 20}}], origins: {"calls[db].pool": estimated}}}
datastores: {db: {technology: rds, mode: postgresql, settings: {instance_class: db.t3.micro}}}
"""
    assert [finding.severity for finding in report(text, "LIM002").findings] == [WARNING]


def _table(fields: str) -> str:
    return FLOW + f"services: {{web: {{calls: [{{to: db, access: write}}]}}}}\ndatastores: {{db: {{{fields}}}}}"


def _topic(technology: str, fields: str, consume: str = "") -> str:
    return f"""{FLOW}
services: {{web: {{publishes: [bus/jobs]}}, packer: {{replicas: 10, consumes: [{{from: bus/jobs, {consume}}}]}}}}
brokers: {{bus: {{technology: {technology}, topics: {{jobs: {{{fields}}}}}}}}}
"""


REPLICATED = "partitions: 5, replication_factor: 3"
THRESHOLDS = [
    (_table("technology: dynamodb"), "one key gets over 20%", "Above 20%"),  # 1,000 / 5,000
    (_table("technology: cosmos-db"), "one key gets over 40%", "Above 40%"),  # 10,000 / (5 x 5,000)
    (_table("technology: cassandra, size: 4GB"), "one key holds over 100MB", "Above 100MB"),
    (_table("technology: cosmos-db, size: 1TB"), "one key holds over 20GB", "Above 20GB"),
    (_table("technology: cassandra"), "one key holds over 100MB", "Above 100MB"),
    (
        _table("technology: mongodb, shards: 3, size: 12.8GB"),
        "one key holds over 128MB",
        "all new writes to 'db' go to one",
    ),
    (_table("technology: mongodb, shards: 3, partition_key: {grows: none}"), "holds over 128MB", "Above 128MB"),
    (_table("shards: 5, capacity: {writes: 10k/s}"), "one key gets over 25%", "Above 25%"),  # (0.4 - 0.2) / 0.8
    (
        _table("technology: dynamodb, partition_key: {hottest: 5%}"),
        "items are larger than 4KiB",
        "Above 4KiB",
    ),  # 1,000 / 250
    (_topic("kinesis", "partitions: 10"), "one key gets over 11.1%", "Above 11.1%"),  # (0.2 - 0.1) / 0.9
    (
        _topic("kafka", "partitions: 10", "per_instance: 950/s"),
        "one key gets over 10%",
        "Above 10%",
    ),  # (0.19 - 0.1) / 0.9
    (_topic("kafka", REPLICATED), "'packer' needs more than 1ms per message", "Above 1ms"),  # 5 / 5,000
    (_topic("kafka", REPLICATED), "one key exceeds 10MB/s in throughput", "Above 1ms"),
    (_topic("kafka", REPLICATED, "batch: 100"), "handles under 1,000/s", "Above 1ms"),
    (_topic("sqs", ""), "handles under 500/s", "Below 500/s"),
]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("text", "words", "asked"), THRESHOLDS, ids=[case[1] for case in THRESHOLDS])
def test_the_first_questions_and_headroom_say_where_it_breaks(text: str, words: str, asked: str) -> None:
    assert asked in " ".join(question.at_stake for question in first_questions(report(text)))
    assert words in " ".join(limit.condition for limit in room(text).open)


def test_headroom_names_no_room_beyond_an_estimate() -> None:
    text = headroom_text(room(_table("technology: rds, settings: {iops: 1000}")))
    assert "Not checked (these may saturate earlier)\n  - `iops` on 'db'" in text
    assert text.splitlines()[0] == "Headroom is unknown."
    assert "No declared resource is saturated" not in text


WORKLOAD = """
--- # deploy/packer.yaml
apiVersion: apps/v1
kind: Deployment
metadata: {name: packer}
spec: {template: {spec: {containers: [{name: packer, image: shop/packer:1, env: [{name: DB_HOST, value: gate}]}]}}}
"""


@pytest.mark.parametrize(("idle", "codes"), [("", []), ("allowIdleConsumers: 'true'", ["LIM105"])])
def test_keda_stops_at_the_partitions(idle: str, codes: list[str]) -> None:
    text = f"""from: auto
services: {{packer: {{consumes: [bus/jobs]}}}}
brokers: {{bus: {{deployed: elsewhere, technology: kafka, topics: {{jobs: {{partitions: 6}}}}}}}}{WORKLOAD}---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {{name: packer}}
spec: {{scaleTargetRef: {{name: packer}}, triggers: [{{type: kafka, metadata: {{topic: jobs, {idle}}}}}]}}
"""
    assert [finding.code for finding in report(text, "LIM105").findings] == codes


@pytest.mark.parametrize(
    ("store", "codes"),
    [
        ("deployed: tickets", ["LAW022"]),
        ("deployed: elsewhere, technology: postgresql", ["LAW022"]),
        ("deployed: elsewhere, technology: mongodb", []),
    ],
)
def test_a_pool_in_the_code_joins_the_stated_call(store: str, codes: list[str]) -> None:
    text = f"""from: auto
services: {{packer: {{replicas: 2, calls: [db]}}}}
datastores: {{db: {{{store}, connections: {{max: 100}}}}}}{WORKLOAD}--- # main.tf
resource "aws_db_instance" "tickets" {{ engine = "postgres" }}
resource "aws_db_instance" "reports" {{ engine = "postgres" }}
--- # Dockerfile
FROM node:24
COPY . .
CMD ["node", "server.js"]
--- # server.js
const db = require("knex")(require("./knexfile"));
--- # package.json
{{"name": "packer", "dependencies": {{"knex": "3.1.0", "pg": "8.16.0"}}}}
--- # knexfile.js
module.exports = {{client: "pg", connection: {{host: process.env.DB_HOST}}, pool: {{max: 200}}}};
"""
    assert [finding.code for finding in report(text, "LAW022").findings] == codes


@pytest.mark.parametrize(("stated", "is_asked"), [("", True), ("services: {web: {publishes: [jobs/jobs]}}\n", False)])
def test_a_topic_that_a_workload_only_names_is_asked_for(stated: str, is_asked: bool) -> None:
    text = f"""from: auto
{FLOW}{stated}--- # main.tf
resource "aws_kinesis_stream" "jobs" {{ name = "jobs" }}
resource "aws_lambda_function" "web" {{
  environment {{ variables = {{ STREAM = aws_kinesis_stream.jobs.name }} }}
}}
"""
    asked = [question.path for question in first_questions(report(text))]
    assert ("services.web.publishes" in asked) == is_asked


def test_a_hidden_load_is_found_next_to_a_consumer_that_states_its_load_of_an_unknown_topic() -> None:
    text = """
flows: {buy: {entry: web, peak: 5000/s, mean: 50/s}}
services:
  web: {rate_limit: 100/s, publishes: [{to: log/clicks, share: 100%}]}
  worker: {load: {peak: 50/s}, consumes: [{from: log/mails}]}
brokers: {log: {technology: kinesis, topics: {clicks: {partitions: 2, load: {mean: 50/s}}, mails: {}}}}
"""
    (finding,) = report(text, "LIM170").findings
    assert finding.exposure == pytest.approx(2.5)  # 5,000/s on two shards of 1,000/s
