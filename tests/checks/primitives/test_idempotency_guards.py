"""A guard, a transaction and a deduplication ID can be stated. What only the order of calls suggests proves nothing."""

import datetime

import pytest

from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import ERROR, INFO, WARNING
from tests.support.questions import first_questions

PLACES = "datastores: {db: {technology: postgresql}}\nexternals: {carrier: {duplicates: harmful}}\n"
QUEUE = "brokers: {bus: {topics: {paid: {delivery: at-least-once}}}}\n"
REPEATS = {
    "request": "flows: {hook: {entry: app, retries: 3}}\nservices: {app: {calls: CALLS}}\n",
    "message": "services: {app: {consumes: [bus/paid], calls: CALLS}}\n" + QUEUE,
    "restart": "jobs: {app: {every: 1d, restart: on-failure, calls: CALLS}}\n",
    "timer": "jobs: {app: {every: 1d, replicas: 2, restart: none, calls: CALLS}}\n",
}


def report(text, *overrides):
    manifest = f"archlint: 1\nsystem: {{name: shop}}\n{text}".encode()
    today = datetime.date(2026, 11, 20)
    result = run(Request(today=today, paths=("-",), stdin=manifest, stdin_filename="a.yaml", overrides=overrides))
    assert not result.faults
    assert [one.message for one in result.findings if one.code.startswith("MAN") and one.severity > INFO] == []
    return result


def duplicates(text, *overrides):
    findings = report(text, *overrides).findings
    return [one for one in findings if one.code in ("PRM070", "PRM071", "PRM072") and one.severity > INFO]


def guarded(repeat, guard="", write="retries: none, idempotency: none"):
    first = f"{{to: db, access: write, idempotency: {{key: event_id}}{guard}}}"
    return REPEATS[repeat].replace("CALLS", f"[{first}, {{to: carrier, access: write, {write}}}]") + PLACES


@pytest.mark.parametrize("repeat", REPEATS)
def test_a_suggested_guard_is_a_warning_whose_fix_states_it(repeat):
    (finding,) = duplicates(guarded(repeat))
    (edit,) = finding.advised
    assert finding.severity == WARNING
    assert edit.path.endswith("calls[db].guard")
    assert duplicates(guarded(repeat), f"{edit.path}={edit.value}") == []


@pytest.mark.parametrize("repeat", REPEATS)
def test_a_caller_that_continues_after_a_known_key_writes_twice(repeat):
    assert [one.severity for one in duplicates(guarded(repeat, ", guard: false"))] == [ERROR]


@pytest.mark.parametrize("repeat", REPEATS)
@pytest.mark.parametrize("flaw", [", required: false", ", share: 50%", ", async: true", ", stage: 2"])
def test_a_guard_that_some_work_gets_past_protects_nothing(repeat, flaw):
    assert duplicates(guarded(repeat, f", guard: true{flaw}", "stage: 1, retries: none, idempotency: none"))


@pytest.mark.parametrize("repeat", REPEATS)
def test_a_guard_does_not_cover_the_retries_of_a_later_call(repeat):
    assert duplicates(guarded(repeat, ", guard: true", "retries: 2, idempotency: none"))


def test_the_question_is_for_the_guard_and_not_for_the_keys_of_the_carrier():
    result = report(guarded("request", write="retries: none"))
    asked = [question.path for question in first_questions(result)]
    assert "services.app.calls[db].guard" in asked
    assert "services.app.calls[carrier].idempotency" not in asked
    answered = report(guarded("request", ", guard: true", "retries: none"))
    assert not [one for one in first_questions(answered) if one.path.startswith("services.app.calls")]


@pytest.mark.parametrize(("guard", "is_safe"), [(", guard: true", True), ("", False)])
def test_a_stated_guard_protects_the_retries_of_a_caller(guard, is_safe):
    web = "services: {web: {calls: [{to: app, access: write, retries: 2}]}, "
    text = guarded("request", guard).replace("entry: app, retries: 3", "entry: web").replace("services: {", web)
    assert (duplicates(text) == []) == is_safe


TWO_WRITES = "[{to: ledger, access: write, idempotency: none}, {to: seen, access: write, idempotency: {key: id}}]"
STEPS = "steps: [{do: book, on: ledger}, {do: remember, on: seen}]"


def joined(repeat, protocol, stores="ledger: {technology: dynamodb}, seen: {technology: dynamodb}"):
    transaction = f"transactions: {{pay: {{protocol: {protocol}, {STEPS}}}}}\n" if protocol else ""
    return REPEATS[repeat].replace("CALLS", TWO_WRITES) + f"datastores: {{{stores}}}\n{transaction}"


@pytest.mark.parametrize("repeat", REPEATS)
def test_a_write_that_commits_with_a_keyed_one_is_not_repeated(repeat):
    (finding,) = duplicates(joined(repeat, None))
    assert any("`protocol: local`" in assumption for assumption in finding.assumptions)
    assert [one.message for one in report(joined(repeat, "local")).findings if one.severity > INFO] == []
    assert duplicates(joined(repeat, "saga"))


def test_a_local_transaction_does_not_join_two_servers():
    text = joined("request", "local", "ledger: {technology: postgresql}, seen: {technology: postgresql}")
    assert {one.code for one in report(text).findings if one.severity > INFO} == {"PRM070", "PRM190"}


def published(broker, sender, idempotency=", idempotency: {key: order_id}", dedupe="{by: message_id}"):
    worker = f"worker: {{consumes: [{{from: bus/paid, dedupe: {dedupe}}}], calls: [{{to: db, access: write}}]}}"
    senders = {
        "request": "flows: {buy: {entry: app, retries: {attempts: 2, base: 1m}}}\nservices: {app: {SENDS}, WORKER}\n",
        "late": "flows: {buy: {entry: app, retries: {attempts: 2, base: 1h}}}\nservices: {app: {SENDS}, WORKER}\n",
        "restart": "jobs: {app: {every: 1d, restart: on-failure, duration_max: 1m, SENDS}}\nservices: {WORKER}\n",
    }
    text = senders[sender].replace("SENDS", f"publishes: [{{to: bus/paid{idempotency}}}]").replace("WORKER", worker)
    return f"{text}brokers: {{bus: {{technology: {broker}, topics: {{paid: {{}}}}}}}}\ndatastores: {{db: {{}}}}\n"


@pytest.mark.tier("ci")
@pytest.mark.parametrize("sender", ["request", "restart"])
@pytest.mark.parametrize(
    ("broker", "drops"),
    [
        ("sqs-fifo", True),
        ("service-bus", True),
        ("nats, mode: jetstream", True),
        ("sqs, mode: standard", False),
        ("kafka", False),
    ],
)
def test_a_deduplication_id_counts_where_the_broker_takes_one(broker, drops, sender):
    assert duplicates(published(broker, sender, idempotency=""))
    assert (duplicates(published(broker, sender)) == []) == drops


@pytest.mark.parametrize(
    ("broker", "ttl", "expires"),
    [
        ("sqs-fifo", "", True),
        ("sqs-fifo", ", ttl: 1d", True),
        ("service-bus", "", True),
        ("service-bus", ", ttl: 1d", False),
    ],
)
def test_a_broker_forgets_a_deduplication_id(broker, ttl, expires):
    text = published(broker, "late", f", idempotency: {{key: order_id{ttl}}}")
    assert [one.code for one in duplicates(text)] == ["PRM071"] * expires


def test_a_deduplication_id_neither_replaces_dedupe_nor_adds_a_finding_to_it():
    assert [one.code for one in duplicates(published("sqs-fifo", "request", dedupe="none"))] == ["PRM072"]
    assert duplicates(published("sqs-fifo", "late", dedupe="{by: order_id}")) == []
