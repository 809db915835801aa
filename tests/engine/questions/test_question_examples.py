"""A question can be answered by typing what its line shows, and quotes nothing that the reader did not write."""

import datetime
import re
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.knowledge.questions import EXAMPLE, ordinary_answers, questions_by_variant
from archlint.manifest.corrections.examples import _slot_at, parse_value
from archlint.plugin import INFO
from tests.support.questions import first_questions, is_asked, quoted_values

WORDINGS = [pair for questions in questions_by_variant().values() for pair in questions.items()]
SCREENS = Path(__file__).parents[2] / "report" / "findings" / "screens"
TODAY = datetime.date(2026, 11, 20)
FLOW = "flows: {buy: {entry: web, peak: 6000/s, slo: 99.9%}}\n"
DB = "datastores: {db: {technology: postgresql@16, nodes: 2}}\n"


def report(text, *overrides):
    manifest = f"archlint: 1\nsystem: {{name: shop}}\n{text}".encode()
    return run(Request(today=TODAY, paths=("-",), stdin=manifest, stdin_filename="a.yaml", overrides=overrides))


def asked(text, field):
    return next((question for question in report(text).questions if question.path.endswith(field)), None)


def mistakes(result):
    return [
        finding.message for finding in result.findings if finding.code.startswith("MAN") and finding.severity > INFO
    ]


def choices(line):
    return [line.value, *quoted_values(line.explanation)]


def web(call="{to: db, access: write}", more="replicas: 12", rest=DB):
    return f"{FLOW}services: {{web: {{{more}, calls: [{call}]}}}}\n{rest}"


def store(fields, call=""):
    return web(f"{{to: db, access: write{call}}}", rest=f"datastores: {{db: {{{fields}}}}}\n")


def stream(topic="", consume="", worker="", broker="kafka", rest=""):
    return (
        f"{FLOW}services:\n  web: {{replicas: 3, publishes: [{{to: bus/a, rate: 3000/s, size: 100B}}]}}\n"
        f"  work: {{replicas: 4{worker}, consumes: [{{from: bus/a{consume}}}]}}\n"
        f"brokers: {{bus: {{technology: {broker}, topics: {{a: {{{topic}}}}}}}}}\n{rest}"
    )


def test_each_choice_is_a_value_of_its_field():
    for route, words in WORDINGS:
        values = [words.example if value == EXAMPLE else value for value in words.values]
        assert words.example in values, route
        if ".settings." not in route:
            slot = _slot_at(re.sub(r"(?<=\*\.limits\.)\w+$", "*", route))  # a limit is named by its id
            assert all(slot.accepts(parse_value(value)) for value in values), route


def test_each_explanation_names_its_other_values_by_placeholder():
    # A literal value would not be fitted to a short form.
    for route, words in WORDINGS:
        placeholders = [f"{{{number}}}" for number in range(1, len(words.values))]
        assert sorted(quoted_values(words.explanation)) == placeholders, route
        explanation = words.explanation.format(*words.values)
        assert all(f"`{value}`" in explanation for value in words.values[1:]), route


def asks_yes_or_no(text):
    return re.match("(does|do|can|could|is|are|must|may|if) ", text)


def test_a_question_for_yes_or_no_says_what_to_type_for_both():
    questions = {route: words for route, words in WORDINGS if asks_yes_or_no(words.text)}
    assert questions
    for route, words in questions.items():
        assert len(set(words.values)) > 1, route
        assert re.fullmatch(r"If not, write `.+\. (If so|If it does|For a).*:", words.explanation), route


def test_an_explanation_is_a_sentence_and_speaks_of_yes_only_where_that_is_an_answer():
    for route, words in WORDINGS:
        assert re.fullmatch(r"([A-Z`].+[.:])?", words.explanation), route
        assert asks_yes_or_no(words.text) or "If so" not in words.explanation, route
        assert "for example" not in words.explanation.lower(), route


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize("name", ["chat", "invoices", "parcels", "recipes", "tickets"])
def test_each_value_on_the_screen_is_valid_and_ends_its_question(name):
    text = (SCREENS / f"{name}.archlint.yaml").read_text("utf-8")

    def checked(*overrides):
        return run(Request(today=TODAY, paths=("-",), stdin=text.encode(), overrides=overrides))

    for question in first_questions(checked()):
        route = question.answer_lines[0].route
        for value in choices(question.answer_lines[0]):
            answered = checked(f"{route}={value}")
            assert not [finding.message for finding in answered.findings if finding.code in MANIFEST_ERRORS], route
            assert question.path not in [other.path for other in first_questions(answered)], value


def test_no_sentence_quotes_the_answer_of_a_trial():
    for answer in ordinary_answers():
        assert not re.search(r"\d", answer.stake), answer


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "route"),
    [
        (web("{to: db, access: write, pool: 5}"), "services.web.calls[db].pool.hold"),
        (web("db"), "services.web.calls[db].timeout"),
        (web("{to: db, access: read, retries: 3}"), "services.web.calls[db].retries.backoff"),
        (store("technology: dynamodb, partition_key: tenant"), "datastores.db.partition_key.hottest"),
        (stream("partitions: 8, key: tenant"), ".partition_key.hottest"),
        ("flows: {buy: web}\nservices: {web: {}}\n", "flows.buy.slo.availability"),
    ],
    ids=["pool", "call", "retries", "key", "topic-key", "flow"],
)
def test_a_field_inside_a_short_form_is_asked_by_its_own_path(text, route):
    question = asked(text, route)
    (answer,) = question.answer_lines
    assert answer.route == question.path
    for choice in choices(answer):
        answered = report(text, f"{answer.route}={choice}")
        assert not mistakes(answered)
        assert question.path not in [question.path for question in answered.questions]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "field", "sentence", "example"),
    [
        (web(), "web.capacity.per_replica", "Below 500/s", "1.5k/s"),  # 6,000 / 12; a warning at 70% of it
        (web(), "db.capacity.writes", "Below 6,000/s", "20k/s"),
        (web(more="replicas: 12, latency: {mean: 100ms}"), "web.capacity.concurrency", "Below 50,", "100"),
        (stream("partitions: 4", worker=", timeout: 500ms"), "per_instance", "Below 750/s", "1.5k/s"),  # 3,000 / 4
        (
            web(rest=DB + "jobs: {sync: {every: 10m, calls: [{to: db, access: write}]}}"),
            "duration_max",
            "Above 10m",
            "5m",
        ),
        (
            store("technology: cassandra, size: 900GB, partition_key: {name: day}"),
            "largest",
            "'db' stores for a single 'day' value? Above 100MB",
            "20MB",
        ),
    ],
    ids=["replica", "store", "threads", "consumer", "job", "data"],
)
def test_the_example_is_on_the_safe_side_of_the_threshold(text, field, sentence, example):
    question = asked(text, field)
    assert sentence in question.in_full
    assert question.example == example


@pytest.mark.parametrize(
    ("text", "field", "example"),
    [
        (store("nodes: 2, zones: [fsn1, nbg1]"), "web.zones", "[fsn1, nbg1]"),
        (stream(broker="rabbitmq"), "dead_letter", "bus/a-dead"),
    ],
)
def test_the_example_has_the_names_of_the_manifest(text, field, example):
    assert asked(text, field).example == example


def behind(balancer):
    return web(rest=f"{DB}networks: {{edge: {{{balancer}}}}}\n").replace("entry: web", "entry: web, through: [edge]")


def controlled(calls):
    db = "db: {nodes: 2, failover: {automatic: true, controller: dcs}}"
    return web(calls, rest=f"datastores: {{{db}, dcs: {{technology: etcd, nodes: 3}}}}\n")


def paying(call):
    return web(f"{{to: pay, access: write{call}}}, {{to: db, access: write}}", rest=f"{DB}externals: {{pay: {{}}}}\n")


SCALED = "replicas: {min: 2, max: 900}, capacity: {service_time: 50ms, concurrency: 1}"
CANNOT_APPLY = [
    ("edge.nodes", behind("kind: balancer"), behind("kind: balancer, sla: 99.99%")),
    ("edge.nodes", behind("kind: nat"), behind("kind: nat, technology: aws-nat-gateway")),
    ("dcs.size", controlled("{to: db}, {to: dcs}"), controlled("{to: db}")),
    ("edge.zones", behind("technology: haproxy, sla: 99.99%"), behind("kind: balancer, sla: 99.99%")),
    ("hottest", store("technology: elasticsearch, partition_key: tenant"), store("technology: elasticsearch")),
    ("hottest", stream("key: id", ", dedupe: {by: event_id}"), stream("key: id", ", dedupe: {by: id}")),
    (
        "hottest",
        store("technology: dynamodb, partition_key: id"),
        store("technology: dynamodb, partition_key: id", ", idempotency: {key: id}"),
    ),
    ("capacity.writes", store("nodes: 2"), store("technology: azure-blob-storage")),
    ("capacity.writes", web(), web("{to: db, access: read}")),
    ("replication_factor", stream(broker="kafka"), stream(broker="azure-service-bus")),
    ("hottest", stream(broker="kinesis"), stream(broker="google-pubsub")),
    ("idempotency", paying(""), paying(", duplicates: harmless")),
    (
        "autoscaling.target",
        web(more=SCALED),
        web(more=f"technology: aws-lambda, {SCALED}"),
    ),
]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("field", "applies", "does_not"), CANNOT_APPLY, ids=[case[0] for case in CANNOT_APPLY])
def test_what_cannot_apply_is_not_asked(field, applies, does_not):
    assert asked(applies, field) is not None
    assert asked(does_not, field) is None


def test_a_stated_field_is_not_asked_for_because_a_neighbour_lacks_it():
    read = "{to: db, access: read, pool: {name: orm, size: 8, hold: 5ms}}"
    text = web(read + ", {to: db, access: write, pool: {name: orm, size: 8}}")
    assert asked(text.replace(", hold: 5ms", ""), "calls[db].pool.hold") is not None
    assert asked(text, "calls[db].pool.hold") is None


def test_a_question_for_a_consumer_keeps_a_name_with_request_in_it():
    log = "datastores: {request-log: {capacity: {writes: 100/s, reads: 9000/s}}}"
    question = asked(stream(worker=", calls: [request-log]", rest=log), "calls[request-log].access")
    assert "request-log" in question.matters_at


def test_a_service_that_only_consumes_is_asked_about_messages():
    text = stream(worker=", calls: [{to: db, access: write, pool: 5}]", rest=DB)
    sentences = [question.in_full for question in report(text).questions if question.path.startswith("services.work")]
    assert sentences
    assert not [sentence for sentence in sentences if "request" in sentence]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("path", "is_shown"),
    [
        ("services.work.calls[bank].idempotency", False),
        ("services.work.calls[bank].timeout", True),
        ("services.web.calls[bank].idempotency", True),
    ],
)
def test_the_screen_does_not_ask_for_what_a_fix_tells_to_write(path, is_shown):
    bank = "externals: {bank: {duplicates: harmful}}"
    result = report(stream("", ", dedupe: none", ", calls: [{to: bank, access: write}]", "sqs", bank))
    question = replace(result.questions[0], path=path)
    assert is_asked(question, result) == is_shown
