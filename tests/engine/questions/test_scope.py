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
