"""The questions of the text format: which are shown, their layout, and their long form for `--show-unknown`."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Sequence
from itertools import groupby
from typing import TYPE_CHECKING

from archlint.engine.asking.questions import only_fills_room, rounds_of
from archlint.plugin import WARNING
from archlint.records import dataclass, replace
from archlint.report.findings.how_to_write import how_to_write
from archlint.report.findings.progress import AFTER_FINDINGS, line_after_questions, line_without_questions
from archlint.report.style import paint, visible, wrapped

if TYPE_CHECKING:
    from archlint.engine.findings.answer_line import AnswerLine
    from archlint.engine.findings.results import Question, Report, ReportedFinding
    from archlint.report import RenderOptions

LINES = 59
"""The lines that a screen aims at."""
_MOST_LINES = 65
"""The usual questions on the three risks may make it so long."""
MOST_QUESTIONS = 10
_FEWEST_QUESTIONS = 3
"""So many are asked, however long the screen is."""
_HEADING = "Missing information (replace the example values with your own)"
_INDENT = "  "


@dataclass(frozen=True, slots=True)
class Asked:
    """The questions of the screen, and the lines of their section."""

    questions: Sequence[Question]
    lines: Sequence[str]


def postponed_questions(options: RenderOptions) -> Asked:
    """Return the section for a screen that findings fill."""
    return Asked((), [*wrapped(AFTER_FINDINGS, options.columns), ""])


def choose_questions(report: Report, options: RenderOptions, other_lines: int = 0) -> Asked:
    """Return the first questions that fit on a screen with so many other lines.

    A field is not asked for if the Fix of one of the findings says what to write there.
    """
    shown: list[Question] = []
    left: list[Question] = []
    waits_for_fix = False
    for of_round in rounds_of(report.questions):
        for question in of_round:
            if _is_answered(question, report.findings):
                waits_for_fix = True
                continue
            has_room = not left and _has_room([*shown, question], other_lines, report, options)
            (shown if has_room else left).append(question)
        if left:  # the next round would cost trials, only to be counted
            break
    if shown:
        return Asked(shown, _short_section(report, shown, left, options))
    if not report.summary.has_workload:  # the verdict says that there was nothing to ask about
        return Asked((), ())
    line = line_without_questions(report, waits_for_fix=waits_for_fix)
    return Asked((), [*wrapped(line, options.columns), ""])


def _has_room(questions: Sequence[Question], other_lines: int, report: Report, options: RenderOptions) -> bool:
    """Return whether the last of the questions still fits on the screen."""
    if not _FEWEST_QUESTIONS < len(questions) <= MOST_QUESTIONS:
        return len(questions) <= MOST_QUESTIONS
    lines = other_lines + len(_short_section(report, questions, (), options))
    return lines <= (LINES if only_fills_room(questions[-1]) else _MOST_LINES)


def question_lines(report: Report, asked: Asked, options: RenderOptions) -> list[str]:
    """Return the section "Missing information". With `--show-unknown` it is long, and all other questions follow."""
    if not options.show_unknown:
        return list(asked.lines)
    shown = {(question.system, question.path) for question in asked.questions}
    first = [_with_places(question, shown) for question in asked.questions]
    others = [question for question in report.questions if (question.system, question.path) not in shown]
    others.sort(key=lambda question: not question.risk)
    rewritten: set[tuple[str, str]] = set()
    lines = _long_section(_heading(report, options), first, rewritten, options)
    return lines + _long_section([paint("Other questions", "strong", options.color)], others, rewritten, options)


def _heading(report: Report, options: RenderOptions) -> list[str]:
    """Return the heading, and how to get a manifest if there is none to write the answers in."""
    lines = [paint(line, "strong", options.color) for line in wrapped(_HEADING, options.columns)]
    if report.drafted:
        objective = f" --objective {options.objective}" if options.objective else ""
        lines += _paragraph(f"Put your answers in the file created by `archlint init --live{objective}`.", options)
    return lines


def _short_section(
    report: Report, shown: Sequence[Question], left: Sequence[Question], options: RenderOptions
) -> list[str]:
    """Return the heading, each question with its line, how to write those lines, and whether more will follow."""
    rewritten: set[tuple[str, str]] = set()
    shown = [_without_overwriting(question, rewritten, 1) for question in shown]
    entries = [line for question in shown for line in _short_entry(question, options)]
    notes = [*_paragraph(how_to_write(shown), options), *_paragraph(line_after_questions(len(left)), options)]
    return [*_heading(report, options), *entries, *(paint(line, "faint", options.color) for line in notes), ""]


def _without_overwriting(question: Question, rewritten: set[tuple[str, str]], most: int | None = None) -> Question:
    """Return the question with its first `most` lines, none of which replaces what an earlier line has written.

    `rewritten` has the system and path of each earlier line. These lines are added to it.
    """
    lines = list(question.answer_lines[:most])
    for index, field_line in enumerate(question.field_lines[: len(lines)]):
        place = question.system, lines[index].route
        if place in rewritten:
            lines[index] = field_line
        rewritten.add(place)
    return replace(question, answer_lines=tuple(lines))


def _paragraph(text: str, options: RenderOptions) -> list[str]:
    return wrapped(text, options.columns, _INDENT, _INDENT) if text else []


def _short_entry(question: Question, options: RenderOptions) -> list[str]:
    """Return the question about its first place, then the line to write there."""
    answer = question.answer_lines[0]
    apart = _paragraph(question.on_screen, options) + _paragraph(answer.explanation, options)
    joined = _paragraph(f"{question.on_screen} {answer.explanation}", options)
    # The explanation starts its own line, unless that makes the entry longer.
    return [*min(apart, joined, key=len), *_line_to_write(answer, options)]


def _long_entry(question: Question, options: RenderOptions) -> Iterator[str]:
    """Yield the question with what is at stake, then the line to write at each place that it asks about."""
    yield from _paragraph(question.in_full, options)
    for explanation, answers in groupby(question.answer_lines, key=lambda answer: answer.explanation):
        yield from _paragraph(explanation, options)
        for answer in answers:
            yield from _line_to_write(answer, options)


def _line_to_write(answer: AnswerLine, options: RenderOptions) -> list[str]:
    """Return `path: value`. If that is too wide, the value moves to the next line whole, which is still valid YAML."""
    route, value = _INDENT * 2 + visible(answer.route), visible(answer.value)
    lines = [f"{route}: {value}" if value else route]
    if value and len(lines[0]) > options.columns:
        lines = [f"{route}:", _INDENT * 3 + value]
    return [paint(line, "help", options.color) for line in lines]


def _long_section(
    heading: Sequence[str], questions: Iterable[Question], rewritten: set[tuple[str, str]], options: RenderOptions
) -> list[str]:
    """Return the questions in a paragraph for each kind. Only the first of a kind says what is at stake."""
    lines: list[str] = []
    for first, *same in _same_questions(questions):
        lines += _long_entry(_without_overwriting(first, rewritten), options)
        for question in same:
            lines += _short_entry(_without_overwriting(question, rewritten, 1), options)
        lines.append("")
    return [*heading, *lines] if lines else []


def _same_questions(questions: Iterable[Question]) -> Iterable[list[Question]]:
    """Return the questions in groups of one kind, without those that an earlier joint question covers."""
    covered: set[tuple[str, str]] = set()
    groups: dict[Hashable, list[Question]] = {}
    for question in questions:
        if (question.system, question.path) in covered:
            continue
        key = question.system, question.kind if question.risk else question.path
        if key not in groups:
            covered.update((question.system, path) for path in question.other_paths)
        groups.setdefault(key, []).append(question)
    return groups.values()


def _with_places(question: Question, places: set[tuple[str, str]]) -> Question:
    """Return a joint question without the lines of its other places, which are left to the full list."""
    if not question.other_paths:
        return question
    # A plugin's question has a line only for its first place.
    rows = zip((question.path, *question.other_paths), question.answer_lines, question.field_lines, strict=False)
    kept = [row for row in rows if (question.system, row[0]) in places]
    paths, answer_lines, field_lines = zip(*kept, strict=True)
    return replace(question, other_paths=paths[1:], answer_lines=answer_lines, field_lines=field_lines)


def _is_answered(question: Question, findings: Iterable[ReportedFinding]) -> bool:
    return any(_is_answered_by(finding, question) for finding in findings)


def _is_answered_by(finding: ReportedFinding, question: Question) -> bool:
    """Return whether the finding is a warning or error on the same component, whose Fix gives the field a value."""
    if finding.suppressed or finding.severity < WARNING:
        return False
    if finding.system != question.system or _component_of(finding.path) != _component_of(question.path):
        return False
    if any(alternative.is_guessed for alternative in finding.alternatives):
        from archlint.compat.plain_remedies import quotes_field

        return quotes_field(finding.remedy, question.path.rpartition(".")[2])
    return any(f"{value.path}.".startswith(f"{question.path}.") for value in finding.advised)


def _component_of(route: str) -> tuple[str, ...]:
    return tuple(route.split(".")[:2])
