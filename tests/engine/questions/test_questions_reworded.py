"""The wording of questions decides nothing: not which are asked, nor their order, routes or values."""

import datetime
import json
import re
from contextlib import contextmanager
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.editing.questions import first_questions
from archlint.engine.caching.encoding import from_json_data, to_json_data
from archlint.engine.findings.results import Question
from archlint.engine.questions import gaps, guesses, plans, technologies
from archlint.engine.questions.wording import question_at
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.knowledge import questions as tables
from archlint.knowledge.parsing import rows_of
from archlint.report import RenderOptions
from archlint.report.findings.question_choice import choose_questions
from archlint.report.findings.questions import question_lines

SCREENS = Path(__file__).parents[2] / "report" / "findings" / "screens"
TEXT_COLUMNS = {
    "questions.tsv": (1, 4, 8),
    "ordinary_answers.tsv": (9,),
    "joint_questions.tsv": (1,),
    "shared_questions.tsv": (0,),
}
MISLEADING = "Below a.b[c]: `d` or `e: [f]` (request: g), else `h`"
SHOP = """\
archlint: 1
system: {name: shop}
flows: {buy: {entry: web, peak: 6000/s, slo: 99.9%}}
services:
  web: {replicas: 12, calls: [pay, {to: db, access: write, pool: 20, retries: 3}], publishes: [bus/a]}
  work: {consumes: [bus/a], calls: [{to: log, pool: 5}]}
  unused: {}
jobs: {sync: {every: 10m, calls: [{to: db, access: write}]}}
datastores:
  db: {}
  log: {technology: dynamodb, partition_key: tenant, capacity: {writes: 100/s}}
brokers: {bus: {technology: kafka, topics: {a: {partitions: 4}}}}
externals: {pay: {}}
"""


def all_alike(_):
    return MISLEADING


def all_different(place):
    return f"{place[::-1]}: {MISLEADING}."


@contextmanager
def reworded(reword):
    """Replace each question, stake and explanation, in the tables and in the code, with `reword(its place)`."""

    def reworded_rows(name):
        rows = [list(row) for row in rows_of(name)]
        for number, row in enumerate(rows):
            for column in TEXT_COLUMNS[name]:
                if column == len(row):  # the explanation is optional
                    row.append("")
                if not row[column].startswith("="):
                    row[column] = reword(f"{column} {number}")
        return rows

    def reworded_question(system, path, words, *others, **named):
        text = reword(str(path))
        return question_at(system, path, replace(words, text=text, stake=text, explanation=text), *others, **named)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(tables, "rows_of", reworded_rows)
        for module in (gaps, guesses, plans, technologies):
            patch.setattr(module, "question_at", reworded_question)
        patch.setattr(gaps, "_CALLER", replace(gaps._CALLER, explanation=reword("caller")))
        forget_tables()
        try:
            yield
        finally:
            forget_tables()


def forget_tables():
    for table in (
        tables.questions_by_variant,
        tables.ordinary_answers,
        tables.joint_questions,
        tables.shared_questions,
    ):
        table.cache_clear()


def checked(manifest):
    return run(Request(today=datetime.date(2026, 11, 20), paths=("-",), stdin=manifest.encode()))


def without_wording(question):
    return replace(
        question,
        question="",
        single_question="",
        at_stake="",
        matters_at="",
        in_short=bool(question.in_short),
        answer_lines=[(line.route, line.value) for line in question.answer_lines],
    )


def printed_answers(lines):
    return re.findall(r"^    (\S+): (.+?)(?:  #.*)?$", "\n".join(lines), re.MULTILINE)


def decisions(report):
    options = RenderOptions()
    asked = choose_questions(report)
    return {
        "all": [without_wording(question) for question in report.questions],
        "screen": printed_answers(question_lines(report, asked, options)),
        "full list": printed_answers(question_lines(report, asked, replace(options, show_unknown=True))),
        "import": [line.split()[0] for line in first_questions(report)],
    }


def assert_wording_decides_nothing(manifest):
    expected = decisions(checked(manifest))
    assert expected["full list"]
    for reword in (all_alike, all_different):
        with reworded(reword):
            report = checked(manifest)
            assert decisions(report) == expected
            for question in report.questions:
                assert MISLEADING in question.question
                assert all(MISLEADING in line.explanation for line in question.answer_lines)


@pytest.mark.tier("ci")
def test_short_forms_thresholds_and_joint_questions():
    assert_wording_decides_nothing(SHOP)


@pytest.mark.tier("ci", one_in=5)
@pytest.mark.parametrize("name", ["chat", "invoices", "parcels", "recipes", "tickets"])
def test_whole_systems(name):
    assert_wording_decides_nothing((SCREENS / f"{name}.archlint.yaml").read_text("utf-8"))


def test_the_cache_keeps_answer_lines():
    questions = checked(SHOP).questions
    assert questions
    for question in questions:
        assert from_json_data(Question, json.loads(json.dumps(to_json_data(question)))) == question
