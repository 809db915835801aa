"""Chooses the questions of the text format. It counts items, so neither the width nor a name changes the choice."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Sequence

from msgspec import Struct

from archlint.common.phrases import listed
from archlint.engine.questions.ranking import rounds_of
from archlint.knowledge.questions import shared_questions
from archlint.manifest.field_paths import component_of, field_of, parent_of
from archlint.plugin import WARNING
lazy from archlint.engine.findings.results import Question, Report, ReportedFinding

ROOM = 52
"""The room for findings and questions, in typical lines at 100 columns. Headings and the verdict fill it up to 60."""
MOST_QUESTIONS = 12
FEWEST_QUESTIONS = 5
"""So many are asked, however much room the findings take."""
_QUESTION_SIZE = 2
"""The room for a question's text and the note that may follow it."""
_FEWEST_ANSWERS = 4
_MOST_ANSWERS = 15
"""The range of the limit on one question's answer lines."""
_LEAST_ROOM = FEWEST_QUESTIONS * (_QUESTION_SIZE + _FEWEST_ANSWERS)


class ShownQuestions(Struct, frozen=True):
    """The questions of a screen. Each of the `groups` is asked as one question, with up to `most_answers` lines.

    `left` counts the groups that are known not to fit. `waits_for_fix` means that findings hold back a question.
    """

    groups: Sequence[Sequence[Question]] = ()
    most_answers: int = _MOST_ANSWERS
    left: int = 0
    waits_for_fix: bool = False

    @property
    def questions(self) -> list[Question]:
        """Return the questions whose answer line is shown."""
        return [question for group in self.groups for question in group[: self.most_answers]]

    @property
    def size(self) -> int:
        return _size(self.groups, self.most_answers)


def choose_questions(report: Report, room: int = ROOM) -> ShownQuestions:
    """Return the most important questions that fit in `room` lines.

    Questions are computed lazily in rounds, each of which reruns checks. A field isn't asked for if a finding's fix
    already says what to write there.
    """
    questions: list[Question] = []
    groups: list[list[Question]] = []
    fitting_count = 0
    waits_for_fix = False
    for of_round in rounds_of(report.questions):
        unanswered = [question for question in of_round if not _is_answered(question, report.findings)]
        waits_for_fix |= len(unanswered) < len(of_round)
        questions += unanswered
        groups = grouped(_without_overlaps(questions))
        fitting_count = _fitting_count(groups, room)
        if fitting_count < len(groups):  # the screen is full, so don't spend trials on another round
            break
    shown = groups[:fitting_count]
    return ShownQuestions(shown, _answer_limit(shown, room), len(groups) - fitting_count, waits_for_fix)


def grouped(questions: Iterable[Question]) -> list[list[Question]]:
    """Return the questions in groups that can be asked as one, in the order of their first members."""
    groups: dict[Hashable, list[Question]] = {}
    for question in questions:
        shared = shared_questions().get(question.kind)
        key = shared.kinds if shared else (question.system, question.path)
        groups.setdefault(key, []).append(question)
    return list(groups.values())


def joined_thresholds(group: Sequence[Question]) -> str:
    """Return one sentence for a few questions that differ only in their threshold's value, or "" for any others."""
    thresholds = [question.threshold for question in group if question.threshold is not None]
    if len(thresholds) < len(group) or len(group) > _FEWEST_ANSWERS or len(set(thresholds)) < 2:
        return ""
    first = thresholds[0]
    if any((threshold.side, threshold.effect) != (first.side, first.effect) for threshold in thresholds):
        return ""
    return f"{first.side} {listed([threshold.value for threshold in thresholds])} respectively, {first.effect}."


def _fitting_count(groups: Sequence[Sequence[Question]], room: int) -> int:
    """Return how many question groups fit in `room` lines if each shows only the minimum of answer lines."""
    count = min(len(groups), MOST_QUESTIONS)
    while count > FEWEST_QUESTIONS and _size(groups[:count], _FEWEST_ANSWERS) > room:
        count -= 1
    return count


def _answer_limit(groups: Sequence[Sequence[Question]], room: int) -> int:
    """Return the maximum number of answer lines to show per question.

    Hidden lines cost the user another run, so the total may exceed `room` by the extra lines of one long question.
    """
    extra_lines = _MOST_ANSWERS - _FEWEST_ANSWERS
    allowed = max(room + extra_lines, _LEAST_ROOM)
    limits = range(_FEWEST_ANSWERS, _MOST_ANSWERS + 1)
    return max((limit for limit in limits if _size(groups, limit) <= allowed), default=_FEWEST_ANSWERS)


def _size(groups: Sequence[Sequence[Question]], most_answers: int) -> int:
    return sum(_QUESTION_SIZE + _answers_size(group[:most_answers]) for group in groups)


def _answers_size(group: Sequence[Question]) -> int:
    """Return the lines that a group's answers take, including a comment for each threshold if those differ."""
    thresholds = [question.in_short for question in group]
    thresholds_differ = len(set(thresholds)) > 1
    comments = sum(map(bool, thresholds)) if thresholds_differ else 0
    return len(group) + comments


def _without_overlaps(questions: Sequence[Question]) -> Iterator[Question]:
    """Yield the questions whose field isn't part of another's: `backup.location` conflicts with `backup: none`."""
    fields = {(question.system, question.path) for question in questions}
    for question in questions:
        if (question.system, parent_of(question.path)) not in fields:
            yield question


def _is_answered(question: Question, findings: Iterable[ReportedFinding]) -> bool:
    return any(_is_answered_by(finding, question) for finding in findings)


def _is_answered_by(finding: ReportedFinding, question: Question) -> bool:
    """Return whether the finding is a warning or error on the same component, whose Fix gives the field a value."""
    if finding.suppressed or finding.severity < WARNING:
        return False
    if finding.system != question.system or component_of(finding.path) != component_of(question.path):
        return False
    if any(alternative.is_guessed for alternative in finding.alternatives):
        return any(field_of(question.path) in alternative.quoted_fields for alternative in finding.alternatives)
    # The advised value may be for the field itself or for one inside it.
    return any(f"{value.path}.".startswith(f"{question.path}.") for value in finding.advised)
