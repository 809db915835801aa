"""No question is about another environment, or about the title of an API document."""

import json

import pytest

from archlint.cli.main import main
from archlint.engine.questions.scope import QuestionScope
from archlint.testing import lint
from tests.support.analyses import system_of

pytestmark = pytest.mark.tier("ci")

TABLE = 'resource "aws_dynamodb_table" "{0}" {{\n  name = "{0}"\n  hash_key = "id"\n}}\n'


@pytest.mark.parametrize(
    ("folder", "table", "is_asked"),
    [("staging", "ballots", False), ("polls", "ballots-staging", False), ("polls", "ballots", True)],
)
def test_a_table_of_staging_gets_no_question(folder, table, is_asked, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    tables = {"app": "votes", folder: table}
    (tmp_path / "main.tf").write_text("".join(f'module "{name}" {{\n  source = "./{name}"\n}}\n' for name in tables))
    for module, name in tables.items():
        (tmp_path / module).mkdir()
        (tmp_path / module / "main.tf").write_text(TABLE.format(name))
    main(["check", "--from", "auto", ".", "--format", "json"])
    paths = " ".join(question["path"] for question in json.loads(capsys.readouterr().out)["questions"])
    assert "votes" in paths
    assert ("ballots" in paths) == is_asked


@pytest.mark.parametrize(("calls", "is_asked"), [("[]", False), ("[results]", True)])
def test_an_api_title_gets_questions_only_if_it_is_called(calls, is_asked):
    services = f"services: {{web: {{calls: {calls}}}, results: {{api: {{version: v1}}}}}}"
    questions = lint(f"archlint: 1\nsystem: {{name: lab}}\n{services}").questions
    assert questions[0].example == "{main: {entry: web, slo: 99.9%}}"
    assert any("results" in question.path for question in questions) == is_asked


@pytest.mark.parametrize(("calls", "is_asked"), [("[]", False), ("[polls]", True)])
def test_staging_components_get_questions_only_if_production_needs_them(calls, is_asked):
    services = f"services: {{web: {{calls: {calls}}}, polls: {{calls: [ballots]}}}}"
    system = system_of(f"{services}\ndatastores: {{ballots: {{}}}}")
    scope = QuestionScope(system, not_production={"polls", "ballots"})
    included = {name for name, component in system.components.items() if scope.includes(component)}
    assert included == ({"web", "polls", "ballots"} if is_asked else {"web"})


HEAD = "archlint: 1\nsystem: {name: shop}\nfrom: auto\nflows: {buy: {entry: web, peak: 5/s, slo: 99.9%}}\n"
WEB = 'resource "aws_lambda_function" "web" {}\n'
BUCKET = 'resource "aws_s3_bucket" "ballots" { bucket = "ballots" }\n'
BACKEND = 'terraform {{\n  backend "s3" {{\n    {} = "ballots"\n  }}\n}}\n'
USES_BUCKET = WEB.replace("{}", "{\n environment { variables = { BUCKET = aws_s3_bucket.ballots.bucket } }\n}")
TEMPLATE = """--- # template.yaml
AWSTemplateFormatVersion: "2010-09-09"
Resources:
  web: {Type: AWS::Lambda::Function, Properties: {Runtime: python3.12}}
  ballots: {Type: AWS::DynamoDB::Table, Properties: {KeySchema: [{AttributeName: KEY, KeyType: HASH}]}}
"""
TF = "--- # main.tf\n"
LOCKS = TABLE.format("ballots").replace('"id"', '"LockID"')
STATE_STORES = {
    "lock key": (TF + WEB + LOCKS, False),
    "other key": (TF + WEB + TABLE.format("ballots"), True),
    "lock key in CloudFormation": (TEMPLATE.replace("KEY", "LockID"), False),
    "other key in CloudFormation": (TEMPLATE.replace("KEY", "id"), True),
    "locks of an application": ("services: {web: {calls: [ballots]}}\n" + TF + WEB + LOCKS, True),
    "table of a backend": (TF + WEB + TABLE.format("ballots") + BACKEND.format("dynamodb_table"), False),
    "bucket of a backend": (TF + WEB + BUCKET + BACKEND.format("bucket"), False),
    "other bucket": (TF + WEB + BUCKET + BACKEND.format("key"), True),
    "bucket that an application shares": (TF + USES_BUCKET + BUCKET + BACKEND.format("bucket"), True),
}


@pytest.mark.parametrize("name", STATE_STORES)
def test_terraforms_state_and_locks_get_no_question(name):
    files, is_asked = STATE_STORES[name]
    questions = lint(HEAD + files, select=None).questions
    assert any("ballots" in f"{question.path} {question.example}" for question in questions) == is_asked


def test_a_lock_table_is_not_listed_as_unchecked():
    assert "ballots" not in {entry.name for entry in lint(HEAD + TF + WEB + LOCKS, select=None).missing_fields}
