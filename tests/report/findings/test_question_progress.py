"""The closing line appears only if nothing can hide a question."""

import pytest
from msgspec.structs import replace

from archlint.cli.overwrite_guard.old_reports import is_report
from archlint.common.notes import Note
from archlint.report import RenderOptions, render
from archlint.report.findings.question_progress import (
    CLOSING_LINE,
    LESS_LIKELY_LEFT,
    ONLY_FINDINGS_LEFT,
    deciding_questions,
)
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


UNCHECKED = {
    "three facts at once": ("calls: [ids]}, ids: {replicas: 3, zones: [a, b, c], singleton: false", "", "PRM070"),
    "failover to another zone": (
        "calls: [{to: db, access: read, timeout: 1s}]",
        "datastores: {db: {technology: postgresql, nodes: 2, failover: {automatic: true, time: 10s}}}",
        "LAW121",
    ),
    "concurrency of a consumer": (
        "publishes: [{to: bus/a, rate: 50/s}]}, work: {replicas: 2, consumes: [{from: bus/a, processing: {mean: 1s}}]",
        "brokers: {bus: {technology: sqs, topics: {a: {}}}}",
        "LAW133",
    ),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", UNCHECKED)
def test_it_needs_each_core_check_that_an_answer_would_let_run(name):
    fields, more, code = UNCHECKED[name]
    report = lint(ANSWERED.replace("singleton: false", f"singleton: false, {fields}") + more, select=None)
    assert code in {group.code for group in report.not_evaluated}
    assert any(code in question.codes for question in deciding_questions(report))
    off_screen = tuple(replace(question, turn=()) for question in report.questions)
    assert LESS_LIKELY_LEFT in " ".join(screen(replace(report, questions=off_screen)).split())
