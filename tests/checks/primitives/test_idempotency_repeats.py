"""Duplicates that start outside a call, and how bad they are."""

import pytest

from archlint.testing import lint


def found(body, code="PRM070", system=""):
    report = lint(f"archlint: 1\nsystem: {{name: s{system}}}\n{body}")
    assert not report.faults
    assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
    return {finding.path: finding.severity.label for finding in report.findings if finding.code == code}


def shop(calls, retries="{attempts: 2}", more="", cards="{}"):
    return (
        f"flows: {{pay: {{entry: api, retries: {retries}}}, look: {{entry: api}}}}\n"
        f"services: {{api: {{calls: [{calls}]}}{more}}}\nexternals: {{cards: {cards}}}\ndatastores: {{db: {{}}}}\n"
    )


CHARGE = "{to: cards, access: write}"
AT_CARDS = "services.api.calls[cards].idempotency"


@pytest.mark.parametrize(
    ("retries", "is_found"),
    [
        ("{attempts: 2}", True),
        ("3", True),
        ("{attempts: unlimited, on: [timeout]}", True),
        ("{on: [5xx]}", True),
        ("none", False),
        ("{attempts: 1}", False),
        ("{attempts: 5, on: [connect, 429]}", False),
    ],
)
def test_a_request_that_is_sent_again_repeats_its_write(retries, is_found):
    assert found(shop(CHARGE, retries)) == ({AT_CARDS: "warning"} if is_found else {})


@pytest.mark.parametrize(
    ("call", "cards", "severity"),
    [
        (", idempotency: none", "{}", "warning"),
        (", idempotency: none, retries: none", "{}", "warning"),
        (", idempotency: none", "{technology: stripe}", "error"),
        ("", "{technology: stripe}", "warning"),
        (", idempotency: none, duplicates: harmful", "{technology: ses}", "error"),
        (", idempotency: none", "{technology: ses, duplicates: harmful}", "error"),
        (", idempotency: none", "{technology: ses}", "info"),
        (", idempotency: none, duplicates: harmless", "{duplicates: harmful}", "info"),
        (", idempotency: {key: form_id}", "{duplicates: harmful}", None),
        (", in: [look]", "{duplicates: harmful}", None),
    ],
)
def test_its_severity_follows_the_harm(call, cards, severity):
    assert found(shop(f"{{to: cards, access: write{call}}}", cards=cards)).get(AT_CARDS) == severity


def test_a_store_that_knows_the_request_protects_only_the_later_writes():
    record = "{to: db, access: write, idempotency: {key: event_id}}"
    assert found(shop(f"{record}, {CHARGE}")) == {}
    assert found(shop(f"{CHARGE}, {record}")) == {AT_CARDS: "warning"}
    assert found(shop(f"{{to: db, access: write, idempotency: natural}}, {CHARGE}")) == {AT_CARDS: "warning"}


def test_it_is_reported_where_the_write_stays():
    behind = f", billing: {{calls: [{CHARGE}]}}"
    assert found(shop("billing", more=behind)) == {"services.billing.calls[cards].idempotency": "warning"}
    assert found(shop("{to: billing, idempotency: {key: id}}", more=behind)) == {}
    assert found(shop("{to: billing, access: read}", more=behind)) == {}


@pytest.mark.parametrize(("by", "count"), [("message_id", 1), ("order_id", 0)])
def test_a_message_that_is_published_again_has_a_new_id(by, count):
    body = "flows: {pay: {entry: api, retries: 1}}\nbrokers: {bus: {topics: {a: {}}}}\nexternals: {cards: {}}\n"
    body += "services:\n  api: {publishes: [bus/a]}\n"
    body += f"  worker: {{consumes: [{{from: bus/a, dedupe: {{by: {by}}}}}], calls: [{CHARGE}]}}\n"
    assert len(found(body)) == count


@pytest.mark.parametrize(
    ("service", "call", "locks", "severity"),
    [
        ("replicas: 2", "every: 1h", "", "warning"),
        ("replicas: {min: 1, max: 4}", "every: 1h", "", "warning"),
        ("replicas: 2", "every: 10s, idempotency: none, duplicates: harmful", "", "error"),
        ("replicas: 2", "every: 1h", "locks: {rows: {scope: row, holders: [api]}}", "warning"),
        ("replicas: 2", "every: 1h", "locks: {run: {scope: leader, holders: [api]}}", None),
        ("replicas: 1", "every: 1h", "", None),
        ("replicas: 2", "every: 10s", "", None),
        ("replicas: 2", "rate: 1/h", "", None),
        ("replicas: 2", "every: 1h, idempotency: natural", "", None),
    ],
)
def test_a_timer_writes_in_each_replica(service, call, locks, severity):
    body = f"services: {{api: {{{service}, calls: [{{to: cards, access: write, {call}}}]}}}}\n"
    assert found(f"{body}externals: {{cards: {{}}}}\n{locks}").get(AT_CARDS) == severity


@pytest.mark.parametrize(("replicas", "count"), [(2, 1), (1, 0)])
def test_a_cron_entry_on_each_server(replicas, count):
    body = f"jobs: {{bill: {{at: '0 3 * * *', replicas: {replicas}, calls: [{CHARGE}]}}}}\nexternals: {{cards: {{}}}}\n"
    assert len(found(body)) == count


@pytest.mark.parametrize(
    ("worker", "broker", "consume", "severity"),
    [
        ("celery", "redis", "lease: 1h, retry_delay: 61m", "warning"),
        ("celery", "redis", "retry_delay: 2h", "warning"),  # one hour by default
        ("celery", "sqs", "lease: 30m, retry_delay: 1h, duplicates: harmful", "error"),
        ("celery", "redis", "lease: 1h, retry_delay: 1h", None),
        ("sidekiq", "redis", "lease: 1h, retry_delay: 20d", None),  # it waits in Redis, not in a worker
        ("lambda", "sqs", "lease: 1m, retry_delay: 15m", None),
    ],
)
def test_a_worker_holds_a_delayed_message_beyond_its_lease(worker, broker, consume, severity):
    body = f"services: {{w: {{technology: {worker}, consumes: [{{from: q/a, {consume}}}]}}}}\n"
    body += f"brokers: {{q: {{technology: {broker}, topics: {{a: {{}}}}}}}}\n"
    assert found(body, "PRM074").get("services.w.consumes[q/a].lease") == severity


@pytest.mark.parametrize(
    ("consume", "mail", "severity"),
    [
        ("dedupe: none", "{}", "error"),
        ("dedupe: none, duplicates: harmless", "{}", "info"),
        ("dedupe: none", "{duplicates: harmless}", "info"),
        ("dedupe: none", "{technology: sendgrid}", "warning"),
        ("dedupe: none, duplicates: harmful", "{technology: sendgrid}", "error"),
    ],
)
def test_a_second_delivery_where_money_is_counted(consume, mail, severity):
    body = f"services: {{w: {{consumes: [{{from: q/a, {consume}}}], calls: [{{to: mail, access: write}}]}}}}\n"
    body += f"brokers: {{q: {{topics: {{a: {{delivery: at-least-once}}}}}}}}\nexternals: {{mail: {mail}}}\n"
    assert list(found(body, "PRM072", ", domain: billing").values()) == [severity]
