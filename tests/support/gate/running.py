"""Runs the gate and reads its JSON report."""

from __future__ import annotations

import json

import pytest

from archlint.engine.questions.ranking import Questions
from tests.support.gate.repository import commit, git, write

GATE = ("check", "--new-since", "HEAD", "--fail-on", "warning", "--format", "json")
FILES = ("--from", "auto", ".", "--objective", "99.9%")


@pytest.fixture
def gate(archlint):
    """Return a function that gives the blocking findings, and keeps the report as `gate.report`.

    Questions take a quarter of the time, so they are left out. Tests of secrets, caches or identical output must pass
    `questions=True`.
    """

    def run(*options: str, questions: bool = False) -> list[dict]:
        with pytest.MonkeyPatch.context() as patch:
            if not questions:
                patch.setattr(Questions, "_all", lambda self: ())
            result = archlint(*GATE, *options)
        assert result.out, result.err
        run.report = json.loads(result.out)
        if not questions:
            del run.report["questions"]
        found = [own for own in run.report["findings"] if own["severity"] != "info" and not own["suppressed"]]
        assert result.code == (1 if found else 0), result.err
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
