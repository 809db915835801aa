"""The screen asks only what matters, once, and in lines that can be written as printed."""

import re

import pytest

from archlint.testing import lint
from tests.support.questions import first_questions

pytestmark = pytest.mark.tier("ci")

HEAD = "archlint: 1\nsystem: {name: shop}\nflows: {buy: {entry: web, peak: 70/s, slo: 99.9%, retries: none}}\n"


def report(text):
    return lint(HEAD + text, select=None)


def on_screen(text, field):
    return [question for question in first_questions(report(text)) if question.path.endswith(field)]


def listed(text, field):
    return [question for question in report(text).questions if question.path.endswith(field)]


def services(web=""):
    placed = "replicas: 3, zones: [a]"
    return f"services: {{web: {{{placed}, calls: [cart, tax], {web}}}, cart: {{{placed}}}, tax: {{{placed}}}}}"


def store(fields, call="access: write"):
    return f"services: {{web: {{replicas: 3, calls: [{{to: db, {call}}}]}}}}\ndatastores: {{db: {{{fields}}}}}\n"


def stream(broker="nodes: 3", topic="", consume=""):
    return f"""services:
  web: {{replicas: 3, calls: [maps], publishes: [bus/a]}}
  work: {{replicas: 2, consumes: [{{from: bus/a, {consume}}}], calls: [cards]}}
brokers: {{bus: {{technology: kafka, {broker}, topics: {{a: {{partitions: 6, {topic}}}}}}}}}
externals: {{cards: {{technology: stripe}}, maps: {{}}}}
"""


def test_each_candidate_has_a_line_and_one_answer_closes_it():
    assert {question.path.split(".")[1] for question in on_screen(services(), "domains")} == {"web", "cart", "tax"}
    answered = services("domains: {host: [m1, m2]}")
    assert not on_screen(answered, "domains")
    assert listed(answered, "tax.domains")


@pytest.mark.parametrize("field", ["zones", "capacity.per_replica"])
def test_all_components_are_asked_in_the_same_round(field):
    text = services().replace(", zones: [a]", "")
    questions = first_questions(lint(HEAD.replace("70/s", "900/s") + text, select=None))
    assert {f"services.{name}.{field}" for name in ("web", "cart", "tax")} <= {question.path for question in questions}


KEY = "partition_key: {name: tenant, hottest: %s}"
PAIR = "technology: %s, nodes: 2, zones: %s, failover: {automatic: true}"
RETRYING = stream().replace("[cards]", "[{to: cards, access: write, timeout: 10s, retries: 2}]")
CANNOT_APPLY = [
    ("bus.failover", stream(), stream("nodes: 1")),
    ("cardinality", stream(topic=KEY % "10%"), stream(topic=KEY % "100%")),
    ("db.domains", store(PAIR % ("postgresql", "[a]")), store(PAIR % ("rds-postgres", "[a]"))),
    ("db.domains", store(PAIR % ("postgresql", "[a]")), store(PAIR % ("postgresql", "[a, b]"))),
    ("web.singleton", services(), services("technology: nginx")),
    ("cards.load.peak", RETRYING + "jobs: {sync: {calls: [cards]}}", RETRYING),
    ("[bus/a].share", RETRYING, RETRYING.replace("[bus/a]", "[{to: bus/a, rate: 5/s}]")),
]


@pytest.mark.parametrize(("field", "applies", "does_not"), CANNOT_APPLY, ids=[case[0] for case in CANNOT_APPLY])
def test_what_is_answered_or_cannot_apply_is_not_asked(field, applies, does_not):
    assert listed(applies, field)
    assert not listed(does_not, field)


@pytest.mark.parametrize(("wait", "is_shown"), [("2h", True), ("2s", False)])
def test_only_a_typical_answer_puts_a_question_on_the_screen(wait, is_shown):
    retries = f"{{attempts: 3, backoff: fixed, base: {wait}}}"
    text = store("", f"access: write, timeout: 1s, idempotency: {{key: id}}, retries: {retries}")
    assert listed(text, "idempotency.ttl")
    assert bool(on_screen(text, "idempotency.ttl")) == is_shown


EXAMPLES = [
    ("replication_factor", stream("nodes: 2"), "2"),
    ("processing.p99", stream(consume="batch: 1, processing: {mean: 2s}"), "2s"),
    ("web.zones", store("nodes: 3, zones: [x, y, z]").replace("replicas: 3", "replicas: 2"), "[x, y]"),
    ("memory.working_set", services("memory: {limit: 500MB}"), "500MB"),
]


@pytest.mark.parametrize(("field", "text", "example"), EXAMPLES, ids=[case[0] for case in EXAMPLES])
def test_an_example_fits_the_declared_values(field, text, example):
    assert listed(text, field)[0].example == example


def test_a_threshold_in_the_full_list_is_where_the_warning_starts():
    (question,) = listed(store("technology: postgresql"), "capacity.writes")
    assert question.in_short == "Below 100/s, it has too little headroom."  # 70/s is 70% of it


def test_each_threshold_has_its_own_consequence():
    (question,) = listed(stream().replace("[bus/a]", "[{to: bus/a, rate: 70/s}]"), "processing.mean")
    # 2 consumers at 70/s have 28.6ms per message. A batch of 500 within 5m allows 600ms.
    assert re.fullmatch(r"Above 2\d(\.\d)?ms, a backlog may build up\.", question.in_short)
    assert "Above 600ms, the broker redelivers" in question.at_stake


def provider(technology):
    call = "{to: out, access: write, share: 0.1%}"
    return f"services: {{web: {{calls: [{call}]}}}}\nexternals: {{out: {{technology: {technology}}}}}"


SEARCH = "technology: opensearch, nodes: 3"
COSMOS = "technology: cosmos-db, partition_key: tenant"
TYPICAL_FAILURES = [
    ("db.shards", store(f"{SEARCH}, records: 2.5G"), store(f"{SEARCH}, records: 1M")),
    ("db.replication.factor", store(SEARCH), store(SEARCH, "required: false")),
    ("[db].timeout", store(SEARCH, "required: false"), store(SEARCH)),
    (
        "db.partition_key.hottest",
        store(COSMOS, "access: write, rate: 400/s"),
        store(COSMOS, "access: write, rate: 1/h"),
    ),
    ("out.duplicates", provider("slack"), provider("stripe")),
    ("[out].retries.attempts", provider("slack"), provider("slack, duplicates: harmless")),
]


@pytest.mark.parametrize(("field", "risky", "safe"), TYPICAL_FAILURES, ids=[case[0] for case in TYPICAL_FAILURES])
def test_the_screen_asks_about_typical_failures(field, risky, safe):
    assert on_screen(risky, field)
    assert not on_screen(safe, field)


def test_a_provider_is_not_asked_about_partitions():
    text = store("technology: dynamodb, partition_key: tenant", "access: write, rate: 5k/s, payload: 1kB}, {to: pay")
    questions = report(text + "externals: {pay: {technology: stripe}}").questions
    paths = [question.path for question in questions if question.risk == "partition"]
    assert paths
    assert not [path for path in paths if "[pay]" in path]


def test_routine_questions_follow_those_that_decide_a_risk():
    text = store(SEARCH).replace("replicas: 3", "replicas: 3, description: sends the nightly digest")
    fields = [question.path.split(".")[-1] for question in first_questions(report(text))]
    assert fields.index("factor") < fields.index("backup") < fields.index("zones") < fields.index("singleton")
