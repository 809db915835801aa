"""PRM070 to PRM074: each row of the table of severities, each Fix, and the delivery of each broker."""

from __future__ import annotations

import pytest

from archlint.checks.primitives.duplicate_severities import SEVERITIES
from archlint.engine.registration import load_registry
from archlint.engine.registry.documentation import page_of
from archlint.knowledge.catalogue import Catalogue
from archlint.testing import lint

TARGETS = """
externals: {bank: {}, other: {}, stripe: {technology: stripe}, mail: {technology: ses}, metrics: {technology: datadog}}
datastores: {db: {}, audit: {}, index: {technology: opensearch}}
"""
NO_KEY = "access: write, idempotency: none"
KEY = "idempotency: {key: event_id}"
SAVED_IDS = "dedupe: {by: event_id}"
STATED = "delivery: at-least-once"
CONFLICT = "{to: db, access: write, retries: {attempts: 3, on: [conflict]}}"


def manifest(body, system=""):
    return f"archlint: 1\nsystem: {{name: shop, {system}}}\n{body}{TARGETS}"


def caller(call, more="", system=""):
    return manifest(f"services:\n  ledger: {{}}\n  web: {{replicas: 2, calls: [{call}]}}\n{more}", system)


def consumer(calls, consume="", topic="", broker="technology: kafka", service="tier: important", system=""):
    return manifest(
        "services:\n  ledger: {}\n"
        f"  worker: {{{service}, consumes: [{{from: bus/orders, {consume}}}], calls: [{calls}]}}\n"
        f"brokers: {{bus: {{{broker}, topics: {{dead: {{retention: 14d}}, orders: {{{topic}}}}}}}}}",
        system,
    )


def job_that_pays():
    operation = "{Bill: {calls: [{to: stripe, access: write}]}}"
    return consumer("", topic=STATED, broker="mode: job-queues", service=f"operations: {operation}")


JOB_THAT_POSTS = """archlint: 1
system: {name: shop}
from: auto
--- # compose.yaml
services: {worker: {build: ., restart: always, command: celery -A tasks worker}}
--- # requirements.txt
celery
requests
--- # tasks.py
import uuid
import requests
@app.task(autoretry_for=(Exception,))
def ship(order):
    requests.post("https://api.parcels.example/labels", headers={"Idempotency-Key": str(uuid.uuid4())})
"""


def findings(text, code):
    report = lint(text, select=(code,))
    assert not report.faults
    assert [finding.message for finding in report.findings if finding.code.startswith("MAN")] == []
    return report.findings


def severities(text, code):
    return [finding.severity.label for finding in findings(text, code)]


AFTER_A_KEY = f"{{to: db, access: write, {KEY}}}, {{to: stripe, {NO_KEY}}}"
ROWS = {
    "PRM070": [
        ("info", caller(f"{{to: stripe, {NO_KEY}, every: 1h, duplicates: harmless}}")),
        ("info", caller("{to: metrics, access: write, every: 1h}")),
        (
            "info",
            caller(
                "{to: bus, access: write, retries: 2}",
                f"  worker: {{consumes: [{{from: bus/a, {SAVED_IDS}}}]}}\nbrokers: {{bus: {{topics: {{a: {{}}}}}}}}",
            ),
        ),
        ("info", caller(f"{{to: bank, {NO_KEY}}}, {CONFLICT}")),
        ("info", manifest(f"jobs: {{pay: {{restart: none, calls: [{{to: stripe, {NO_KEY}, retries: none}}]}}}}")),
        ("warning", caller("{to: mail, access: write, every: 1d, retries: 2}")),
        ("warning", caller(f"{{to: mail, {NO_KEY}, retries: 2}}", system="domain: payments")),
        ("info", caller(f"{{to: mail, {NO_KEY}, retries: 2}}")),
        ("warning", manifest(f"services: {{web: {{replicas: 1, calls: [{{to: stripe, {NO_KEY}, every: 1d}}]}}}}")),
        ("warning", manifest(f"jobs: {{pay: {{technology: kubernetes, calls: [{{to: stripe, {NO_KEY}}}]}}}}")),
        ("warning", caller(f"{{to: stripe, {NO_KEY}, fallback: {{use: alternate, to: other}}}}")),
        ("warning", caller(f"{{to: bank, {NO_KEY}}}", "flows: {buy: {entry: web, retries: 2}}")),
        ("warning", caller(AFTER_A_KEY, "flows: {buy: {entry: web, retries: 2}}")),
        ("warning", caller(f"{{to: bank, access: write, protocol: smtp, duplicates: harmful, {KEY}, retries: 2}}")),
        ("warning", caller("{to: stripe, access: write, retries: 2}")),
        ("error", caller(f"{{to: bank, {NO_KEY}, retries: 2}}")),
    ],
    "PRM072": [
        ("info", consumer(f"{{to: stripe, {NO_KEY}}}", "dedupe: none, duplicates: harmless", STATED)),
        ("info", consumer("{to: index, access: write}", "dedupe: none", STATED)),
        ("info", consumer("{to: db, access: write}", "commit: before-work")),
        ("info", JOB_THAT_POSTS),
        ("warning", consumer("{to: mail, access: write}", system="domain: payments")),
        ("info", consumer("{to: mail, access: write}", "dedupe: none", STATED)),
        ("info", consumer("", topic=STATED, service="publishes: [bus/dead]")),
        ("warning", consumer("{to: db, access: read}", "dedupe: none", STATED)),
        ("warning", consumer(f"{{to: stripe, {NO_KEY}}}", "dedupe: none")),
        ("warning", job_that_pays()),
        ("warning", consumer(AFTER_A_KEY, topic=STATED)),
        ("warning", consumer(f"{{to: bank, {NO_KEY}}}", SAVED_IDS, STATED)),
        ("warning", consumer("{to: stripe, access: write}", SAVED_IDS, STATED)),
        ("error", consumer(f"{{to: stripe, {NO_KEY}}}", SAVED_IDS, STATED)),
    ],
}
"""For each row on the page of a check, in their order: its severity, and a manifest that it decides."""


def rows_on_page(code):
    lines = page_of(load_registry().find(code)).sections["What it finds"].splitlines()
    return [tuple(cell.strip() for cell in line.strip("|").split("|")) for line in lines if line.startswith("|")][2:]


def test_the_two_pages_show_the_whole_table_in_its_order():
    table = [(row.severity.label, row.condition, row.reason) for row in SEVERITIES]
    pages = [rows_on_page(code) for code in ROWS]
    assert {row for page in pages for row in page} == set(table)
    assert [[row for row in table if row in page] for page in pages] == pages


@pytest.mark.parametrize("code", ROWS)
def test_each_row_of_a_page_gives_its_severity(code):
    assert [severity for severity, _, _ in rows_on_page(code)] == [severity for severity, _ in ROWS[code]]
    assert [severities(text, code) for _, text in ROWS[code]] == [[severity] for severity, _ in ROWS[code]]


@pytest.mark.parametrize(
    ("calls", "dedupe", "named"),
    [
        (f"{{to: db, {NO_KEY}}}", SAVED_IDS, None),
        (f"{{to: db, {NO_KEY}}}, {{to: mail, {NO_KEY}}}, {{to: index, access: write}}", SAVED_IDS, None),
        (f"{{to: db, {NO_KEY}}}, {{to: stripe, access: write, {KEY}}}", SAVED_IDS, None),
        ("{to: db, access: write}, {to: stripe, access: write}", SAVED_IDS, "stripe"),
        ("{to: db, access: write}, {to: ledger, access: write}", SAVED_IDS, "ledger"),
        ("{to: db, access: write}, {to: audit, access: write}", SAVED_IDS, "audit"),
        ("{to: mail, access: write, duplicates: harmful}", "dedupe: compare-and-set", "mail"),
        ("{to: stripe, access: write}", "dedupe: natural", None),
        (f"{{to: stripe, {NO_KEY}}}", "dedupe: natural", "stripe"),
        (f"{{to: stripe, {NO_KEY}}}", f"{SAVED_IDS}, max_deliveries: 1", None),
    ],
)
def test_saved_ids_protect_only_what_commits_with_them(calls, dedupe, named):
    found = findings(consumer(calls, dedupe), "PRM072")
    assert [f"may write to '{named}' twice" in finding.message for finding in found] == ([True] if named else [])


@pytest.mark.parametrize(
    ("targets", "keyed", "saves_ids"),
    [
        (["stripe"], ["stripe"], False),
        (["ledger", "bank"], ["ledger", "bank"], False),
        (["db"], [], True),
        (["mail"], [], True),
        (["db", "audit"], ["audit"], True),
        (["db", "stripe", "mail"], ["stripe"], True),
    ],
)
def test_the_fix_fits_the_targets_and_ends_the_finding(targets, keyed, saves_ids):
    def system(keyed, consume):
        calls = (f"{{to: {target}, access: write, {KEY if target in keyed else ''}}}" for target in targets)
        return consumer(", ".join(calls), consume)

    (finding,) = findings(system([], ""), "PRM072")
    names = " and ".join(f"'{target}'" for target in keyed)
    assert (f"{names} as an idempotency key" in finding.remedy) == bool(keyed)
    assert (SAVED_IDS in finding.remedy) == saves_ids
    assert severities(system(keyed, SAVED_IDS if saves_ids else ""), "PRM072") == []


@pytest.mark.parametrize(
    ("risky", "advice", "repaired"),
    [
        ("to: db, retries: 2", "Reject repeats in 'db'", "to: db, retries: 2, idempotency: {key: request_id}"),
        ("to: bank, retries: 2", "`retries: {on: [connect]}`", "to: bank, retries: {on: [connect]}"),
        ("to: bank, hedge: {after: 1s}", "`hedge: none`", "to: bank, hedge: none"),
        (
            f"to: bank, {KEY}, fallback: {{use: alternate, to: other}}",
            "`any_of: [bank, other]` and `retries: {on: [connect]}`",
            f"any_of: [bank, other], {KEY}, retries: {{on: [connect]}}",
        ),
        (
            "to: db, fallback: {use: alternate, to: ledger}",
            "the same idempotency key",
            f"to: db, {KEY}, fallback: {{use: alternate, to: ledger}}",
        ),
    ],
)
def test_the_fix_of_a_call_ends_the_finding(risky, advice, repaired):
    (finding,) = findings(caller(f"{{access: write, {risky}}}"), "PRM070")
    assert advice in finding.remedy
    assert severities(caller(f"{{access: write, {repaired}}}"), "PRM070") == []


def test_the_lock_of_the_fix_ends_the_finding_of_a_timer():
    report = "{to: mail, access: write, every: 1d, retries: none}"
    (finding,) = findings(caller(report), "PRM070")
    assert severities(caller(report, finding.remedy.split("`")[1]), "PRM070") == []


def test_a_frequent_job_is_no_heartbeat():
    job = "jobs: {sweep: {every: 1m, replicas: 2, calls: [{to: db, access: write}]}}"
    assert severities(manifest(job), "PRM070") == ["warning"]


BROKERS = [slug for slug in Catalogue().slugs() if "broker" in Catalogue().technology(slug).kinds]
DECIDED_BY = {
    "redis": ("", "commit: after-work"),
    "valkey": ("", "commit: after-work"),
    "heroku-key-value-store": ("", "commit: after-work"),
    "nats": (", mode: jetstream", ""),
    "mosquitto": (", settings: {qos: 1}", ""),
}
"""Brokers that deliver again only with these fields of the broker and the consumer."""


@pytest.mark.parametrize("slug", BROKERS)
def test_each_broker_of_the_catalogue_is_known_to_deliver_again(slug):
    write = "{to: db, access: write}"
    of_broker, of_consumer = DECIDED_BY.get(slug, ("", ""))
    assert severities(consumer(write, of_consumer, broker=f"technology: {slug}{of_broker}"), "PRM072") == ["warning"]
    if slug in DECIDED_BY:
        assert lint(consumer(write, broker=f"technology: {slug}"), select=("PRM072",)).not_evaluated


@pytest.mark.parametrize(
    ("broker", "delivery", "is_believed"),
    [
        *((slug, "exactly-once", False) for slug in ("sqs", "sns", "rabbitmq", "kinesis", "dynamodb", "event-grid")),
        *((slug, "exactly-once", True) for slug in ("sqs-fifo", "sqs, mode: fifo", "msk", "pubsub", "home-made")),
        *((slug, "at-most-once", False) for slug in ("sqs", "eventbridge", "cloud-tasks")),
        *((slug, "at-most-once", True) for slug in ("sqs-fifo", "kafka", "rabbitmq")),
    ],
)
def test_a_broker_gives_only_the_delivery_that_it_has(broker, delivery, is_believed):
    text = consumer("", "dedupe: none", f"delivery: {delivery}", f"technology: {broker}")
    refuted = [f"can't provide `delivery: {delivery}`" in finding.message for finding in findings(text, "PRM072")]
    assert refuted == ([] if is_believed else [True])


def test_sidekiq_retries_by_default():
    text = consumer("{to: stripe, access: write}", broker="technology: redis", service="technology: sidekiq")
    assert severities(text, "PRM072") == ["warning"]


@pytest.mark.parametrize(
    ("target", "ttl", "consume", "exposure"),
    [
        ("stripe", "", "dead_letter: bus/dead, redrive: true", 14),  # 14d of dead letters / 24h
        ("stripe", ", ttl: 30d", "dead_letter: bus/dead, redrive: true", 14),  # no `ttl` makes Stripe keep it longer
        ("stripe", ", ttl: 12h", "dead_letter: bus/dead, redrive: true", 28),
        ("stripe", "", "dead_letter: bus/dead, redrive: false", None),
        ("stripe", "", "max_deliveries: 5, retry_delay: 12h", 2),  # 4 waits
        ("stripe", "", "max_deliveries: 5, retry_delay: 5h", None),
        ("bank", "", "dead_letter: bus/dead, redrive: true", None),
    ],
)
def test_a_provider_keeps_a_key_only_for_its_own_window(target, ttl, consume, exposure):
    text = consumer(f"{{to: {target}, access: write, idempotency: {{key: order_id{ttl}}}}}", consume)
    exposures = [finding.exposure for finding in findings(text, "PRM071")]
    assert exposures == ([pytest.approx(exposure)] if exposure else [])


@pytest.mark.parametrize(
    ("service", "consume", "expected"),
    [
        ("", "commit: after-work", ["warning"]),
        ("settings: {acks_late: true}", "", ["warning"]),
        ("", "commit: after-work, lease: 1h", ["error"]),
        ("", "commit: after-work, lease: 4h", []),
        ("", "commit: before-work, lease: 1h", []),
        ("settings: {acks_late: false}", "lease: 1h", []),
    ],
)
def test_celery_has_a_lease_only_while_it_has_not_acknowledged(service, consume, expected):
    worker = f"technology: celery, {service}".removesuffix(", ")
    text = consumer("", f"processing: {{mean: 1m, p99: 3h}}, {consume}", broker="technology: redis", service=worker)
    assert severities(text, "PRM074") == expected


def test_the_fix_of_a_lease_names_the_visibility_timeout_and_is_tried():
    consume = "commit: after-work, lease: 5m, processing: {mean: 1m, p99: 24m}"  # 3 x 24m is 72m
    (finding,) = findings(consumer("", consume, broker="technology: redis", service="technology: celery"), "PRM074")
    assert finding.remedy.startswith("Set `lease` (the visibility timeout) to 90m to allow")
    assert [(advised.path, advised.value) for advised in finding.advised] == [(finding.path, "90m")]


def test_cancelling_a_request_undoes_no_charge():
    call = f"{{to: stripe, {NO_KEY}, cancellation: true, fallback: {{use: alternate, to: other}}}}"
    assert severities(caller(call), "PRM070") == ["warning"]


def test_stages_decide_whether_a_guard_comes_first_and_not_the_order_of_the_lines():
    flow = "flows: {buy: {entry: web, retries: 2}}"
    for stage, expected in ((1, []), (2, ["warning"]), (3, ["warning"])):
        calls = ["{to: stripe, access: write, stage: 2}", f"{{to: db, access: write, stage: {stage}, {KEY}}}"]
        assert severities(caller(", ".join(calls), flow), "PRM070") == expected
        assert severities(caller(", ".join(reversed(calls)), flow), "PRM070") == expected


def test_a_lock_for_each_zone_needs_the_zones():
    text = caller("{to: bank, access: write, every: 1h}", "locks: {run: {scope: zone, holders: [web]}}")
    assert [group.needs for group in lint(text, select=("PRM070",)).not_evaluated] == [("services.*.zones",)]


@pytest.mark.parametrize(("hold", "expected"), [("2s", ["warning"]), ("11m", [])])
def test_a_lock_must_be_held_until_all_timers_have_started(hold, expected):
    lock = f"locks: {{run: {{scope: global, holders: [web], ttl: 30m, hold: {hold}}}}}"
    assert severities(caller("{to: bank, access: write, every: 1d, jitter: 10m}", lock), "PRM070") == expected


@pytest.mark.parametrize(("key", "expected"), [("event-id", []), ("job_id", ["warning"])])
def test_a_queued_write_must_keep_its_key(key, expected):
    worker = f"  worker: {{consumes: [bus/a], calls: [{{to: bank, access: write, idempotency: {{key: {key}}}}}]}}"
    call = f"{{to: bank, access: write, {KEY}, fallback: {{use: queue, to: bus/a}}}}"
    assert severities(caller(call, f"{worker}\nbrokers: {{bus: {{topics: {{a: {{}}}}}}}}"), "PRM070") == expected


@pytest.mark.parametrize(("reader", "expected"), [("worker", ["warning"]), ("review", [])])
def test_a_consumer_that_reads_its_own_dead_letters_gets_a_message_twice(reader, expected):
    text = consumer("{to: bank, access: write}", "max_deliveries: 1, dead_letter: bus/dead")
    letters = "{from: bus/dead, max_deliveries: 1}"
    if reader == "worker":
        text = text.replace("consumes: [", f"consumes: [{letters}, ")
    else:
        text = text.replace("ledger: {}", f"review: {{consumes: [{letters}]}}")
    assert severities(text, "PRM072") == expected


@pytest.mark.parametrize(("ttl", "exposure"), [("10m", [18]), ("4h", [])])  # 3h / 10m
def test_saved_ids_must_outlast_the_run_of_a_job_that_publishes_again(ttl, exposure):
    job = "jobs: {bill: {every: 1d, duration_max: 3h, restart: on-failure, publishes: [bus/orders]}}\n"
    text = consumer("{to: db, access: write}", f"dedupe: {{by: fee_id, ttl: {ttl}}}") + job
    assert [finding.exposure for finding in findings(text, "PRM071")] == exposure


def test_a_transaction_of_kafka_does_not_recognise_a_message_that_is_published_again():
    service = "settings: {processing.guarantee: exactly_once_v2}, publishes: [{to: bus/dead, via: transaction}]"
    text = consumer("", "duplicates: harmful", service=service)
    assert severities(text, "PRM072") == []
    sender = "ledger: {publishes: [{to: bus/orders, idempotent: false}]}"
    assert severities(text.replace("ledger: {}", sender), "PRM072") == ["warning"]
