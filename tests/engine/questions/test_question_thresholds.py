"""A question keeps its word: an answer just beyond the threshold that it names gives the finding, and none before."""

import datetime
import random
import re
from pathlib import Path

import pytest

from archlint.engine.questions.example_values import unit_of
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.knowledge.questions import ordinary_answers
from archlint.plugin import INFO, quantity

pytestmark = pytest.mark.tier("ci")

SYSTEMS = Path(__file__).resolve().parents[3] / "fixtures" / "systems"
TODAY = datetime.date(2026, 11, 20)
THRESHOLD = re.compile(r"(Above|Below) (?:about )?([\d.,]*\d[^\s,:]*)")
MARGIN = 1.02
"""A threshold is printed with three digits."""
BROKERS = ("kafka, nodes: 3", "kinesis", "event-hubs", "sqs", "sqs-fifo", "rabbitmq, nodes: 3", "pubsub")
STORES = ("dynamodb", "cosmos-db", "cassandra, nodes: 6", "mongodb, shards: 4", "postgresql@16", "elasticsearch")


def some(rng, *fields):
    """Return about half of the fields, each after a comma."""
    return "".join(f", {field}" for field in fields if rng.random() < 0.5)


def generated(seed):
    rng = random.Random(seed)
    rate = rng.choice((40, 300, 900, 2500))
    publish = some(rng, f"mean: {rate // 5}/s", "size: 300B")
    topic = some(rng, "partition_key: {name: tenant}", "ordering: per-key")
    consume = some(rng, "lease: 30s", f"per_instance: {rate // 2}/s", "max_lag: 1m")
    store = some(rng, "partition_key: {name: tenant}", "size: 400GB", "capacity: {writes: 9000/s}")
    broker = BROKERS[seed % len(BROKERS)]
    return f"""\
archlint: 1
system: {{name: shop}}
flows: {{buy: {{entry: web, peak: {rate}/s, slo: 99.9%}}}}
services:
  web:
    replicas: {rng.choice((2, 6, 20))}
    calls: [{{to: db, access: write{some(rng, "pool: {size: 30}", "payload: 500B")}}}]
    publishes: [{{to: bus/orders, rate: {rate}/s{publish}}}]
  worker:
    replicas: {rng.choice((3, 12))}
    consumes: [{{from: bus/orders{consume}}}]
    {some(rng, "capacity: {concurrency: 4}").removeprefix(", ")}
jobs: {{sweep: {{every: {rng.choice(("5m", "1h"))}, calls: [{{to: db, access: write}}]}}}}
brokers:
  bus: {{technology: {broker}, topics: {{orders: {{partitions: {rng.choice((4, 10, 32))}{topic}}}}}}}
datastores: {{db: {{technology: {STORES[seed % len(STORES)]}{store}}}}}
"""


def report(manifest, *overrides):
    request = Request(today=TODAY, paths=("-",), stdin=manifest.encode(), stdin_filename="a.yaml", overrides=overrides)
    return run(request)


def answer_beyond(question, margin=MARGIN):
    """Return a value just beyond the threshold of the question, or None if it names none."""
    found = THRESHOLD.search(question.at_stake)
    if found is None:
        return None
    is_above = found[1] == "Above"
    unit = unit_of(question.example)
    figure = found[2].replace(",", "")
    if not unit:
        return str(int(figure) + (1 if is_above else -1))
    value = quantity(figure) * (margin if is_above else 1 / margin)
    if unit == "fraction":
        return f"{min(value, 1) * 100:.6f}%"
    return f"{value:.0f}B" if unit == "B" else f"{value:.6f}{unit}"


def risks(result):
    return {(finding.code, finding.path, finding.message) for finding in result.findings if finding.severity > INFO}


def broken_words(manifest):
    before = report(manifest)
    assert not [code for code, _, _ in risks(before) if code.startswith("MAN00")]
    for question in before.questions:
        if answer := answer_beyond(question):
            added = risks(report(manifest, f"{question.path}={answer}")) - risks(before)
            if all(code.startswith("MAN") for code, _, _ in added):
                yield f"{question.path}={answer}: {question.at_stake}"


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("seed", range(42))
def test_in_a_generated_system(seed):
    assert list(broken_words(generated(seed))) == []


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("seed", range(14))
def test_no_warning_begins_before_the_threshold(seed):
    manifest = generated(seed)
    before = report(manifest)
    known = {risk[:2] for risk in risks(before)}
    for question in before.questions:
        if unit_of(question.example) and (answer := answer_beyond(question, 1 / MARGIN)):
            assert {risk[:2] for risk in risks(report(manifest, f"{question.path}={answer}"))} <= known, question.path


def test_a_question_that_was_tried_with_a_second_answer_names_the_first_warning():
    questions = {question.path: question for question in report(generated(1)).questions}
    stake = questions["datastores.db.partition_key.hottest"].at_stake
    # Of 400GB, 4% is 80% of a Cosmos DB partition of 20GB, and 5% fills it.
    assert THRESHOLD.findall(stake) == [("Above", "4%"), ("Above", "5%")]


def test_in_a_large_system():
    assert list(broken_words((SYSTEMS / "parcels.archlint.yaml").read_text())) == []


def test_a_sentence_names_a_threshold_if_its_answer_has_a_risky_side():
    for answer in ordinary_answers():
        assert answer.risky_side in (("above", "below") if "{threshold}" in answer.stake else (None,)), answer


def test_each_sentence_with_a_threshold_has_the_form_that_is_tried_here():
    stakes = [answer.stake for answer in ordinary_answers() if "{threshold}" in answer.stake]
    assert stakes
    assert all(THRESHOLD.match(stake.replace("{threshold}", "5s")) for stake in stakes)
