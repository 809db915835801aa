"""A protection that only holds under a condition is asked about, and each answer ends the question."""

import datetime

import pytest

from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import WARNING
from tests.support.questions import first_questions

HEAD = "archlint: 1\nsystem: {name: shop}\nflows:\n  buy: {entry: web, peak: 100/s, slo: 99.9%, retries: none}\n"


def checked(text):
    return run(Request(today=datetime.date(2026, 11, 20), paths=("-",), stdin=text.encode()))


def on_screen(text):
    return {question.path for question in first_questions(checked(text))}


def asked(text):
    return {question.path for question in checked(text).questions}


def warnings(text):
    return {finding.code for finding in checked(text).findings if finding.severity >= WARNING}


def redis(section="datastores", technology="redis", nodes=2, more=""):
    return (
        f"{HEAD}services:\n  web: {{replicas: 3, calls: [{{to: kv, access: write}}]}}\n"
        f"{section}:\n  kv: {{technology: {technology}, nodes: {nodes}, failover: {{automatic: true}}{more}}}\n"
    )


@pytest.mark.parametrize("technology", ["redis", "valkey", "redis@7.2"])
@pytest.mark.parametrize("section", ["datastores", "caches", "brokers"])
def test_two_nodes_with_automatic_failover_are_asked_for_their_mode(section, technology):
    assert f"{section}.kv.mode" in on_screen(redis(section, technology))
    assert "LAW120" in warnings(redis(section, technology, more=", mode: sentinel"))


@pytest.mark.parametrize(
    "text",
    [redis(nodes=3), redis(technology="elasticache"), redis(more=", replication: {voters: 3}")],
    ids=["three nodes", "managed", "third Sentinel"],
)
def test_a_redis_that_keeps_a_majority_is_not_asked(text):
    assert "datastores.kv.mode" not in asked(text)
    assert "LAW120" not in warnings(text)


def test_two_sentinels_are_one_finding():
    report = checked(redis(more=", mode: sentinel, replication: {voters: 2}"))
    assert report.summary.warning == 1


def shipper(store="technology: s3", call="", consumes="consumes: [{from: bus/logs}], "):
    return (
        f"archlint: 1\nsystem: {{name: shop}}\nservices:\n"
        f"  ship: {{replicas: 2, {consumes}calls: [{{to: sink, access: write{call}}}]}}\n"
        f"brokers:\n  bus: {{technology: sqs, topics: {{logs: {{}}}}}}\ndatastores:\n  sink: {{{store}}}\n"
    )


@pytest.mark.parametrize("store", ["technology: s3", "technology: gcs", "technology: minio", "model: object"])
def test_a_repeated_write_to_a_bucket_is_asked_for_its_object_name(store):
    path = "services.ship.calls[sink].idempotency"
    assert path in on_screen(shipper(store))
    assert path in on_screen(shipper(store, ", retries: {attempts: 3}", consumes=""))
    assert path not in asked(shipper(store, ", retries: none", consumes=""))
    assert "PRM072" in warnings(shipper(store, ", idempotency: none"))
    assert "PRM072" not in warnings(shipper(store, ", idempotency: natural"))


def uploads(store, access="write"):
    return f"{HEAD}services:\n  web: {{calls: [{{to: files, access: {access}}}]}}\ndatastores:\n  files: {{{store}}}\n"


@pytest.mark.parametrize("technology", ["gcs", "r2"])
def test_a_bucket_with_a_limit_on_each_object_is_asked_for_its_busiest(technology):
    path = "datastores.files.partition_key.hottest"
    assert path in on_screen(uploads(f"technology: {technology}"))
    assert path not in asked(uploads(f"technology: {technology}", access="read"))
    # 100/s x 2% is twice the limit of 1/s.
    assert "LIM170" in warnings(uploads(f"technology: {technology}, partition_key: {{hottest: 2%}}"))
    assert not warnings(uploads(f"technology: {technology}, partition_key: {{hottest: 0%}}"))


def test_s3_has_no_limit_on_one_object():
    assert "datastores.files.partition_key.hottest" not in asked(uploads("technology: s3"))


def payments(broker, topic="{}", name="pay"):
    return (
        f"{HEAD.replace('retries: none', 'retries: {attempts: 3}')}services:\n"
        f"  web: {{publishes: [{{to: bus/{name}, idempotency: {{key: order_id}}}}]}}\n"
        f"  payer:\n    consumes: [{{from: bus/{name}}}]\n"
        "    calls: [{to: cards, access: write, idempotency: {key: message_id}}]\n"
        f"brokers:\n  bus: {{technology: {broker}, topics: {{{name}: {topic}}}}}\n"
        "externals:\n  cards: {technology: stripe}\n"
    )


@pytest.mark.parametrize(("broker", "setting"), [("sqs", "FifoQueue"), ("sns", "FifoTopic")])
def test_a_deduplication_id_needs_a_fifo_queue(broker, setting):
    path = f"brokers.bus.topics.pay.settings.{setting}"
    assert path in on_screen(payments(broker))
    assert "PRM070" in warnings(payments(broker, f"{{settings: {{{setting}: false}}}}"))
    for fifo in (payments(broker, f"{{settings: {{{setting}: true}}}}"), payments(f"{broker}, mode: fifo")):
        assert path not in asked(fifo)
        assert "PRM070" not in warnings(fifo)


def renderer(technology, consume=""):
    return (
        f"{HEAD}services:\n  web: {{publishes: [bus/render]}}\n"
        f"  render: {{technology: {technology}, consumes: [{{from: bus/render{consume}}}]}}\n"
        "brokers:\n  bus: {technology: pubsub, topics: {render: {}}}\n"
    )


def test_a_push_consumer_has_the_default_deadline():
    slow = ", processing: {p99: 90s}"
    assert "services.render.consumes[bus/render].processing.p99" in on_screen(renderer("cloud-run"))
    [finding] = [found for found in checked(renderer("cloud-run", slow)).findings if found.code == "PRM074"]
    assert (finding.severity, finding.exposure) == (WARNING, 9)  # 90s against 10s
    assert "PRM074" not in warnings(renderer("cloud-run", f"{slow}, lease: 10m"))
    assert "PRM074" not in warnings(renderer("python", slow))  # its client library extends the deadline


def database(store, access="write"):
    return (
        f"{HEAD}services:\n  web: {{calls: [{{to: db, access: {access}}}]}}\n"
        f"datastores:\n  db: {{technology: postgresql, {store}}}\n"
    )


@pytest.mark.parametrize(
    ("store", "access", "warns"),
    [
        ("nodes: 1, backup: {every: 8d}", "write", True),
        ("nodes: 1, backup: {every: 30d, point_in_time: none}", "write", True),
        ("nodes: 1, backup: {every: 7d}", "write", False),
        ("nodes: 1, backup: {every: 30d}", "read", False),
        ("nodes: 1, backup: {every: 30d, point_in_time: 5m}", "write", False),
        ("nodes: 1, backup: {every: 30d}, rpo: 30d", "write", False),
        ("nodes: 1, backup: {every: 30d}, tier: best-effort", "write", False),
        ("nodes: 3, replication: sync, backup: {every: 30d}", "write", False),
    ],
)
def test_a_rare_backup_of_the_only_copy_is_a_warning(store, access, warns):
    assert ("PRM020" in warnings(database(store, access))) is warns


@pytest.mark.parametrize(("every", "is_asked"), [("1d", False), ("7d", True), ("30d", True)])
def test_a_backup_that_is_rarer_than_daily_is_asked_for_its_rpo(every, is_asked):
    text = database(f"nodes: 3, replication: sync, backup: {{every: {every}}}")
    assert ("datastores.db.rpo.corruption" in asked(text)) is is_asked
