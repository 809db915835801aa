"""The screen asks only what matters, once, and in lines that can be written as printed."""

import re

import pytest

from archlint.report import RenderOptions, render
from archlint.testing import lint
from tests.screen import first_questions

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


@pytest.mark.parametrize(("field", "no"), [("singleton", "false"), ("domains", "{host: [m1, m2]}")])
def test_one_line_lists_all_candidates_and_one_answer_closes_it(field, no):
    (question,) = on_screen(services(), field)
    assert {question.path.split(".")[1], *re.findall(r"'(\w+)'", question.in_short)} == {"web", "cart", "tax"}
    assert not on_screen(services(f"{field}: {no}"), field)
    assert listed(services(f"{field}: {no}"), f"tax.{field}")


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
    assert question.in_short == "Below 100/s, it may be overloaded."  # 70/s is 70% of it


def test_only_the_first_line_for_a_list_item_replaces_it():
    text = render(report(stream()), "text", RenderOptions(show_unknown=True))
    first, *later = re.findall(r"(?m)^    services\.web\.calls\[maps\](\S*):\s", text)
    assert first == ""
    assert later
    assert all(later)
