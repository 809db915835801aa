"""Each question is asked once, in lines that can be pasted, whatever the width and the names."""

import re
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.engine.findings.answer_line import AnswerLine
from archlint.engine.findings.results import AnswerThreshold, Question
from archlint.engine.questions.missing_users import ROLES
from archlint.engine.questions.technologies import TECHNOLOGY
from archlint.knowledge.questions import questions_by_variant, shared_questions
from archlint.report import RenderOptions, render
from archlint.report.findings.question_choice import choose_questions
from archlint.testing import lint

SCREENS = Path(__file__).parent / "screens"


def question(name, field="backup", **given):
    path = f"datastores.{name}.{field}"
    plain = Question("a.yaml", 3, "shop", path, f"what about {name}?", "3", (), 1, 9, f"datastores.*.{field}")
    return replace(plain, answer_lines=(AnswerLine(path, "3"),), turn=(1, 0), **given)


def screen(report, **options):
    return render(report, "text", RenderOptions(**options))


def answers(text):
    return re.findall(r"(?m)^    (\S.*)", text.partition("Missing information")[2])


def test_each_shared_wording_is_for_existing_kinds():
    kinds = {words.kind for questions in questions_by_variant().values() for words in questions.values()}
    assert set(shared_questions()) - kinds == {TECHNOLOGY, *(role.name for role in ROLES)}


@pytest.mark.parametrize(
    ("second", "comments"), [("Above 1.", ["", ""]), ("Above 2.", ["\n      # Above 1.", "\n      # Above 2."])]
)
def test_one_question_keeps_each_threshold_and_wraps_no_answer(make_report, second, comments):
    report = make_report(questions=[question("a", in_short="Above 1."), question("b", in_short=second)])
    text = screen(report, columns=30)
    assert text.count("?") == text.count("Above 1.") == 1
    assert f"    datastores.a.backup: 3{comments[0]}\n    datastores.b.backup: 3{comments[1]}\n" in text


@pytest.mark.parametrize(
    ("second", "is_joined"),
    [
        (AnswerThreshold("Above", "2GB", "it fills up"), True),
        (AnswerThreshold("Below", "2GB", "it fills up"), False),
        (AnswerThreshold("Above", "2GB", "it slows down"), False),
    ],
)
def test_thresholds_with_one_effect_share_a_sentence(make_report, second, is_joined):
    thresholds = {"a": AnswerThreshold("Above", "1GB", "it fills up"), "b": second}
    questions = [question(name, in_short=limit.sentence, threshold=limit) for name, limit in thresholds.items()]
    text = screen(make_report(questions=questions))
    assert re.findall(r"\dGB", text) == ["1GB", "2GB"]
    assert ("# " not in text) == is_joined


def test_a_long_question_is_cut_and_displaces_no_other(make_report):
    questions = [*(question(f"db{number}") for number in range(100)), question("a", "size")]
    assert answers(screen(make_report(questions=questions)))[15:] == [
        "# 85 more lines (`--show-unknown` lists all)",
        "datastores.a.size: 3",
    ]


def test_a_question_about_several_components_counts_once(make_report):
    fields = ("backup", "size", "shards", "records", "nodes", "zones", "rto")
    asked = choose_questions(make_report(questions=[question(name, field) for name in "abc" for field in fields]), 0)
    assert (len(asked.groups), len(asked.questions), asked.left) == (5, 15, 2)


def test_no_line_sets_a_part_of_another(make_report):
    questions = [question("a", "backup.location"), question("b", "backup.location"), question("a")]
    assert answers(screen(make_report(questions=questions))) == [
        "datastores.b.backup.location: 3",
        "datastores.a.backup: 3",
    ]


def test_lines_are_listed_under_their_files(make_report):
    text = screen(make_report(questions=[question("a"), question("b", file="b.yaml", system="other"), question("c")]))
    assert re.findall(r"\w\.yaml|\w(?=\.backup)", text) == ["a.yaml", "a", "c", "b.yaml", "b"]


@pytest.mark.parametrize(
    ("drafted", "arguments", "place", "ending"),
    [
        (False, (), "a.yaml", ""),
        (False, ("my shop",), "a.yaml", " 'my shop'"),
        (False, ("-",), "the manifest", " FILE"),
        (True, ("compose.yaml",), "`archlint init --live`", ""),
    ],
)
def test_the_instruction_names_the_manifest_and_its_command(make_report, drafted, arguments, place, ending):
    report = replace(make_report(questions=[question("a")]), drafted=drafted)
    text = screen(report, fix_arguments=arguments, columns=200)
    assert f"{place}, " in text
    assert f"`archlint check --fix{ending}`" in text


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize("name", ["chat", "invoices", "recipes", "tickets"])
def test_the_content_depends_on_neither_width_nor_names(name):
    padding = "q" * 35
    manifest = (SCREENS / f"{name}.archlint.yaml").read_text("utf-8")
    short = lint(manifest, select=None, name="a.yaml")
    services = next(iter(short.scope.unevaluated.values()))[0].system.services
    renamed = re.sub(rf"(?<![\w-])({'|'.join(services)})(?![\w-])", rf"\1-{padding}", manifest)
    long = lint(renamed, select=None, name=f"a-{padding}.yaml")
    contents = []
    for report in (short, long):
        for columns in (80, 100, 120):
            text = screen(report, columns=columns).replace(f"-{padding}", "")
            contents.append((re.findall(r"(?m)^a\.yaml:(\d+):\d+: (.+)", text), answers(text)))
    assert all(contents[0])
    assert contents == [contents[0]] * 6
