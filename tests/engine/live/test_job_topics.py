"""The placeholder topic of a job worker gives way to the job topics of a live manifest."""

import json
from pathlib import Path

import pytest

from archlint.engine.live.joining import JoinedManifest
from archlint.importers.importing import SourceRequest, import_sources
from archlint.manifest.loading import load

pytestmark = pytest.mark.tier("ci")

HEAD = "archlint: 1\nfrom: auto\nsystem: {name: kennel}\n"
SIDEKIQ = {"Procfile": "web: puma\nworker: sidekiq\n", "Gemfile": 'gem "puma"\ngem "sidekiq"\n'}
LIBRARIES = {
    "sidekiq-queues": SIDEKIQ,
    "active-job-queues": {"Procfile": "web: puma\nworker: good_job start\n", "Gemfile": 'gem "good_job"\n'},
    "celery-queues": {"Procfile": "web: gunicorn app\nworker: celery worker\n", "requirements.txt": "celery\n"},
    "rq-queues": {"Procfile": "web: gunicorn app\nworker: rq worker\n", "requirements.txt": "rq\n"},
    "dramatiq-queues": {"Procfile": "web: gunicorn app\nworker: dramatiq app\n", "requirements.txt": "dramatiq\n"},
    "bullmq-queues": {
        "Procfile": "web: node web.js\nworker: node worker.js\n",
        "package.json": '{"dependencies": {"bullmq": "5.1.0"}}',
        "worker.js": "new Worker('mail', send)",
    },
}
TASKS = """import stripe
from celery import shared_task

@shared_task(autoretry_for=(Exception,))
def collect(customer):
    stripe.Charge.create(customer=customer)
"""


@pytest.fixture
def joined(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def join(manifest, files=SIDEKIQ):
        for name, text in files.items():
            Path(name).parent.mkdir(exist_ok=True)
            Path(name).write_text(text)
        document = load((HEAD + manifest).encode(), "archlint.yaml").document
        return JoinedManifest(document, import_sources([SourceRequest("auto", (".",))])).finished.data

    return join


def declaring(broker, fields="", consume="", topic=""):
    consumes = f"services:\n  worker: {{consumes: [{{from: {broker}/confirm, {consume}}}]}}\n"
    return consumes + f"brokers:\n  {broker}: {{topics: {{confirm: {{{topic}}}}}, {fields}}}\n"


def topics(data):
    return {f"{name}/{topic}" for name, broker in data["brokers"].items() for topic in broker.get("topics", ())}


def consumed(data, worker="worker"):
    return {consume["from"] for consume in data["services"][worker]["consumes"]}


@pytest.mark.parametrize(("technology", "inherits"), [("redis", True), ("kafka", False)])
def test_a_job_queue_on_a_declared_broker_inherits_the_retries(joined, technology, inherits):
    data = joined(declaring("queues", f"technology: {technology}"), SIDEKIQ | {"config/sidekiq.yml": ":max_retries: 3"})
    assert ("max_deliveries" in data["services"]["worker"]["consumes"][0]) is inherits


@pytest.mark.parametrize("broker", LIBRARIES)
def test_declared_topics_replace_the_placeholder(joined, broker):
    assert consumed(joined("", LIBRARIES[broker])) == {f"{broker}/worker"}
    data = joined(declaring(broker), LIBRARIES[broker])
    assert topics(data) == consumed(data) == {f"{broker}/confirm"}


@pytest.mark.parametrize("fields", ["", "technology: redis", "technology: elasticache", "technology: valkey"])
def test_a_declared_broker_replaces_that_of_the_library(joined, fields):
    data = joined(declaring("queues", fields))
    assert list(data["brokers"]) == ["queues"]
    assert consumed(data) == {"queues/confirm"}


def test_renamed_components_lose_the_placeholder_too(joined):
    manifest = declaring("jobs", "deployed: sidekiq-queues").replace("worker: {", "mailer: {deployed: worker, ")
    data = joined(manifest)
    assert topics(data) == consumed(data, "mailer") == {"jobs/confirm"}


@pytest.mark.parametrize(
    "manifest",
    [
        "services: {worker: {tier: critical}}\n",
        declaring("events", "technology: kafka"),
        declaring("sidekiq-queues").replace("worker: {consumes: [{from", "web: {publishes: [{to"),
        declaring("sidekiq-queues").replace("services:", "services:\n  web: {publishes: [sidekiq-queues/worker]}"),
        declaring("sidekiq-queues").replace("topics: {", "topics: {worker: {}, "),
    ],
    ids=["no consumes", "no job topic", "only a publisher", "published to", "declared"],
)
def test_the_placeholder_stays(joined, manifest):
    data = joined(manifest)
    assert "sidekiq-queues/worker" in topics(data) & consumed(data)


def test_another_worker_keeps_its_placeholder(joined):
    files = SIDEKIQ | {"Procfile": "web: puma\nworker: sidekiq\nurgent: sidekiq -q urgent\n"}
    assert topics(joined(declaring("sidekiq-queues"), files)) == {"sidekiq-queues/confirm", "sidekiq-queues/urgent"}


def test_a_topic_that_the_code_names_stays(joined):
    files = LIBRARIES["bullmq-queues"] | {
        "Procfile": "",
        "compose.yaml": """services:
  worker: {build: ., command: node worker.js, restart: always, depends_on: [kafka]}
  kafka: {image: "apache/kafka:3.9.0", restart: always}
""",
        "package.json": '{"dependencies": {"bullmq": "5.1.0", "kafkajs": "2.2.4"}}',
        "worker.js": "new Worker('mail', send)\nkafka.consumer({groupId: 'a'}).subscribe({topic: 'worker'})",
    }
    before = consumed(joined("", files)) - {"bullmq-queues/worker"}
    assert before == {"kafka/worker"}
    assert consumed(joined(declaring("bullmq-queues"), files)) == before | {"bullmq-queues/confirm"}


@pytest.mark.parametrize(
    ("consume", "topic", "deliveries", "delivery"),
    [
        ("", "", 4, "at-least-once"),
        ("max_deliveries: 9", "", 9, "at-least-once"),
        ("max_deliveries: 1", "", 1, None),
        ("", "delivery: at-most-once", 4, "at-most-once"),
    ],
)
def test_declared_topics_inherit_the_retries_that_they_do_not_set(joined, consume, topic, deliveries, delivery):
    files = SIDEKIQ | {"Procfile": "worker: sidekiq -C sidekiq.yml\n", "sidekiq.yml": ":max_retries: 3\n"}
    data = joined(declaring("sidekiq-queues", consume=consume, topic=topic), files)
    assert [consume["max_deliveries"] for consume in data["services"]["worker"]["consumes"]] == [deliveries]
    assert data["brokers"]["sidekiq-queues"]["topics"]["confirm"].get("delivery") == delivery


@pytest.mark.parametrize(
    "manifest",
    [
        declaring("celery-queues"),
        declaring("celery-queues", consume="dedupe: natural"),
        declaring("celery-queues").replace("[{", "[celery-queues/b, {").replace("topics: {", "topics: {b: {}, "),
        declaring("queues", "technology: redis"),
    ],
)
def test_a_payment_in_the_code_is_still_reported_once(archlint, joined, manifest):
    files = {"requirements.txt": "celery\nstripe\n", "tasks.py": TASKS, "archlint.yaml": HEAD + manifest}
    joined(manifest, LIBRARIES["celery-queues"] | files)
    findings = json.loads(archlint("check", "--select", "PRM072", "--format", "json").out)["findings"]
    assert [finding["file"] for finding in findings].count("tasks.py") == 1
