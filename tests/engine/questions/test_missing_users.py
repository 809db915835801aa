"""The questions don't end while a topic or datastore has an unknown user, and each truthful answer ends its own."""

import re
from pathlib import Path

import pytest

from archlint.engine.questions.missing_users import ROLES
from archlint.report import RenderOptions, render
from archlint.testing import lint
from tests.support.questions import first_questions

HEAD = "archlint: 1\nsystem: {name: shop}\nflows: {buy: {entry: web, peak: 5/s, slo: 99.9%}}\n"
LIVE = HEAD + "from: auto\n"
WEB = 'resource "aws_lambda_function" "web" {}\n'
STREAM = 'resource "aws_kinesis_stream" "clicks" { name = "clicks" }\n'
TABLE = 'resource "aws_dynamodb_table" "orders" { name = "orders" }\n'
KINDS = [role.name for role in ROLES]


def live(resources, manifest=""):
    return lint(f"{LIVE}{manifest}\n--- # main.tf\n{resources}")


def asked(report):
    return [question.kind for question in first_questions(report) if question.kind in KINDS]


def test_missing_users_are_asked_for_first():
    questions = first_questions(live(WEB + STREAM + TABLE, "services: {web: {calls: []}}"))
    assert [question.kind for question in questions[:3]] == ["publisher", "consumer", "writer"]


def test_the_example_does_not_make_the_publisher_its_own_consumer():
    report = live(WEB + WEB.replace("web", "worker") + STREAM, "services: {web: {publishes: [clicks/clicks]}}")
    (question,) = [question for question in first_questions(report) if question.kind == "consumer"]
    assert [line.route for line in question.answer_lines] == ["services.worker.consumes"]


def test_several_datastores_share_one_question():
    screen = render(live(WEB + TABLE + TABLE.replace("orders", "carts")), "text", RenderOptions())
    assert screen.count("Which service writes") == 1
    assert len(re.findall(r"services\.web\.calls: .*access: write", screen)) == 2


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "pattern",
    [r"services\.web\.(?:calls: \[\{|publishes|consumes).+", r"`((?:brokers|datastores)\.[^`]+)`"],
    ids=["web", "none"],
)
def test_the_printed_answers_end_the_questions(pattern, archlint, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("main.tf").write_text(WEB + STREAM + TABLE, "utf-8")
    Path("archlint.yaml").write_text(LIVE, "utf-8")
    lines = re.findall(pattern, archlint("check").out)
    assert len(lines) == len(ROLES)
    Path("archlint.yaml").write_text(LIVE + "\n".join(lines) + "\n", "utf-8")
    archlint("check", "--fix")
    screen = archlint("check").out
    assert "Which service" not in screen
    assert "MAN0" not in screen


@pytest.mark.parametrize(
    "resource",
    [
        'resource "aws_sqs_queue" "OrdersDLQ" { name = "OrdersDLQ" }',
        'resource "aws_sns_topic" "alarms" { name = "alarms" }',
        'resource "aws_s3_bucket" "access" { bucket = "access" }',
        TABLE.replace("orders", "terraform-locks"),
    ],
)
def test_operational_resources_get_no_question(resource):
    assert asked(live(WEB + resource)) == []


def test_a_change_stream_needs_no_publisher():
    mapping = """resource "aws_lambda_event_source_mapping" "changes" {
      function_name = aws_lambda_function.web.arn
      event_source_arn = aws_dynamodb_table.orders.stream_arn
      starting_position = "LATEST"
    }"""
    assert asked(live(WEB + TABLE + mapping)) == ["writer"]


def test_a_service_that_only_has_the_address_can_be_ruled_out():
    web = WEB.replace("{}", "{\n environment { variables = { STREAM = aws_kinesis_stream.clicks.name } }\n}")
    assert asked(live(web + STREAM)) == ["consumer"]  # 'web' is asked whether it is the publisher
    report = live(web + STREAM, "brokers: {clicks: {topics: {clicks: {load: 0/s, consumers: none}}}}")
    assert not [question for question in report.questions if question.path.endswith(("publishes", "consumes"))]


@pytest.mark.parametrize(
    ("description", "kinds"), [("Order events", ["consumer"]), ("Order events, consumed elsewhere", [])]
)
def test_a_hand_written_manifest_is_asked_too(description, kinds):
    broker = f"brokers: {{bus: {{technology: sqs, topics: {{a: {{description: '{description}'}}}}}}}}"
    assert asked(lint(f"{HEAD}services: {{web: {{replicas: 3, publishes: [bus/a]}}}}\n{broker}")) == kinds


@pytest.mark.parametrize("value", ["none", "elsewhere"])
def test_the_consumers_field_ends_the_question(value):
    broker = f"brokers: {{bus: {{technology: sqs, topics: {{a: {{consumers: {value}}}}}}}}}"
    assert asked(lint(f"{HEAD}services: {{web: {{replicas: 3, publishes: [bus/a]}}}}\n{broker}")) == []


@pytest.mark.parametrize(("value", "added"), [("none", {"MAN031"}), ("elsewhere", set())])
def test_the_consumers_field_hides_nothing_about_a_declared_consumer(value, added):
    text = HEAD + (
        "services: {web: {publishes: [bus/a]}, pay: {consumes: [bus/a], calls: [{to: bank, access: write}]}}\n"
        "externals: {bank: {technology: stripe}}\nbrokers: {bus: {technology: sqs, topics: {a: {FIELD}}}}"
    )
    before = {finding.code for finding in lint(text.replace("FIELD", ""), select=None).findings}
    after = {finding.code for finding in lint(text.replace("FIELD", f"consumers: {value}"), select=None).findings}
    assert "PRM072" in before
    assert after == before | added
