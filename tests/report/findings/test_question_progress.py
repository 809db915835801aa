"""The closing line appears only if nothing can hide a question."""

import pytest

from archlint.cli.overwrite_guard.old_reports import is_report
from archlint.notes import Note
from archlint.records import replace
from archlint.report import RenderOptions, render
from archlint.report.findings.question_progress import CLOSING_LINE, ONLY_FINDINGS_LEFT
from archlint.testing import lint

ANSWERED = """\
archlint: 1
system: {name: wiki}
flows: {read: {entry: web, peak: 5/s, slo: 99.9%}}
services: {web: {replicas: 3, zones: [a, b, c], singleton: false}}
"""
OPEN = ANSWERED.replace(", singleton: false", "")


def screen(report):
    text = render(report, "text", RenderOptions())
    assert is_report(text, "text")
    return text


def test_it_follows_the_last_answer():
    assert CLOSING_LINE in screen(lint(ANSWERED, select=None))
    assert CLOSING_LINE not in screen(lint(OPEN, select=None))


def test_it_is_provisional_while_a_warning_is_open():
    single = ANSWERED.replace("replicas: 3, zones: [a, b, c]", "replicas: 1")
    assert ONLY_FINDINGS_LEFT in screen(lint(single, select=None))


def test_it_needs_all_files():
    report = lint(ANSWERED, select=None)
    assert CLOSING_LINE not in screen(replace(report, summary=replace(report.summary, read_share=0.5)))
    assert CLOSING_LINE not in screen(replace(report, source_error_records=(Note("error", "compose.yaml"),)))


def test_it_needs_the_checks_of_the_three_risks():
    assert CLOSING_LINE not in screen(lint(OPEN, select=("LAW120",)))


@pytest.mark.parametrize("is_cached", [False, True])
def test_it_needs_every_answer_to_be_tried(is_cached, monkeypatch):
    monkeypatch.setattr("archlint.engine.questions.ranking.FOR_QUESTIONS", 0)
    report = lint(OPEN, select=None)
    assert CLOSING_LINE not in screen(replace(report, questions=tuple(report.questions)) if is_cached else report)
