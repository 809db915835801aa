"""Runs the gate and reads its JSON report."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext

import pytest

from archlint.engine.questions.ranking import Questions
from tests.support.gate.repository import commit, git, write

GATE = ("check", "--new-since", "HEAD", "--fail-on", "warning", "--format", "json")
FILES = ("--from", "auto", ".", "--objective", "99.9%")


@contextmanager
def without_questions() -> Iterator[None]:
    """Leave the questions out of JSON reports. They take a quarter of the gate's time."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Questions, "_all", lambda self: ())
        yield


def run_gate(archlint, *options: str, questions: bool = False) -> tuple[int, dict]:
    """Return the gate's exit code and report. Tests of secrets, caches or identical output must ask for questions."""
    with nullcontext() if questions else without_questions():
        result = archlint(*GATE, *options)
    assert result.out, result.err
    report = json.loads(result.out)
    if not questions:
        del report["questions"]
    return result.code, report


def report_of(archlint, *options: str) -> dict:
    """Return the gate's report without questions, whatever its verdict."""
    return run_gate(archlint, *options)[1]


def blocking_findings(report: dict) -> list[dict]:
    return [finding for finding in report["findings"] if finding["severity"] != "info" and not finding["suppressed"]]


@pytest.fixture
def gate(archlint):
    """Return a function that gives the blocking findings, and keeps the report as `gate.report`."""

    def run(*options: str, questions: bool = False) -> list[dict]:
        exit_code, run.report = run_gate(archlint, *options, questions=questions)
        found = blocking_findings(run.report)
        assert exit_code == (1 if found else 0)
        return found

    return run


def codes(findings: list[dict]) -> list[str]:
    return sorted({finding["code"] for finding in findings})


def not_judged(report: dict) -> list[str]:
    return [verdict["file"] for verdict in report["since"]["files"] if verdict["status"] == "not-judged"]


def change(base: dict[str, str], head: dict[str, str]) -> None:
    commit(base)
    git("rm", "-r", "--", *base)
    write(head)


def edits_of(findings: list[dict]) -> list[tuple]:
    return [tuple(own.values()) for finding in findings for own in finding.get("edits", ())]
