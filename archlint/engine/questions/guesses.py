"""Asks about a guessed call or value that, if confirmed, would turn an info finding into a risk."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec.structs import replace

from archlint.engine.findings.answer_line import AnswerLine
from archlint.engine.questions.wording import question_at, route_pattern, target_at
from archlint.knowledge.questions import FieldQuestion, field_questions
from archlint.manifest.field_paths import format_route
from archlint.plugin import Finding, given
from archlint.system.elements import Path, System
lazy from archlint.engine.findings.results import Question
lazy from archlint.engine.running.outcomes import Raised

_NEED = FieldQuestion("need", "does {name} really depend on {target}?", "code or traces", "", "", 3, 3, "code")


def question_on_guess(system: System, findings: Iterable[Raised]) -> Question | None:
    """Return the question for the guess that decides the most important finding of the system, or None."""
    doubtful = [raised for raised in findings if raised.deciding_guess and raised.finding.at.system is system]
    for raised in sorted(doubtful, key=lambda raised: (-raised.reach, -raised.check.harm, -raised.dependants)):
        path = given(raised.deciding_guess)
        is_guessed_link = isinstance(path[-1], int)  # a whole list item, such as a call
        if is_guessed_link:
            return _question_on_edge(system, path, raised)
        if words := field_questions().get(route_pattern(path)):
            question = question_at(system, path, words, raised.reach, [raised.check.code])
            at_stake = f"The estimated value suggests a risk: {_risk_of(raised.finding)}."
            return replace(question, at_stake=at_stake, in_short=at_stake)
    return None


def _question_on_edge(system: System, path: Path, raised: Raised) -> Question:
    """Return the question whether the guessed dependency at `path` is real, with how to confirm it."""
    target = target_at(system, path)
    words = replace(_NEED, example=f"[{target}]", stake=f"If so, this is a real risk: {_risk_of(raised.finding)}.")
    question = question_at(system, path, words, raised.reach, [raised.check.code])
    route = format_route(path[:-1], system.document.data, system.ordinals)
    if system.is_only_drafted(path):
        line = AnswerLine(route, words.example, "To confirm the dependency, write:")
    else:
        line = AnswerLine(route, explanation="To confirm the dependency, remove its `origins` entry.")
    return replace(question, answer_lines=(line,), in_short=words.stake)


def _risk_of(finding: Finding) -> str:
    return finding.summary or finding.message
