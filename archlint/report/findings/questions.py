"""The questions of the text format: which are shown, with one line each, and their long form for `--show-unknown`."""

from __future__ import annotations

import re
from collections.abc import Hashable, Iterable, Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.engine.asking.questions import only_fills_room, rounds_of
from archlint.plugin import WARNING
from archlint.records import dataclass, replace
from archlint.report.findings.how_to_write import how_to_write
from archlint.report.style import paint, visible, wrapped

if TYPE_CHECKING:
    from archlint.engine.findings.results import Question, Report, ReportedFinding
    from archlint.report import RenderOptions

LINES = 45
"""The lines that a screen aims at."""
_MOST_LINES = 52
"""The usual questions on the three risks may make it so long."""
MOST_QUESTIONS = 10
_FEWEST_QUESTIONS = 3
"""So many are asked, however long the screen is."""
_INDENT = "  "
_ROUTE_AND_VALUE = re.compile(r"(\S+: `[^`]*`) (.+)")


@dataclass(frozen=True, slots=True)
class Asked:
    """The questions of the screen, and the lines of their section."""

    questions: Sequence[Question]
    lines: Sequence[str]


NO_QUESTIONS = Asked((), ())


def choose_questions(report: Report, options: RenderOptions, other_lines: int = 0) -> Asked:
    """Return the first questions that fit on a screen with so many other lines.

    A field is not asked for if the Fix of one of the findings says what to write there.
    """
    shown: list[Question] = []
    left: list[Question] = []
    for of_round in rounds_of(report.questions):
        for question in (question for question in of_round if not _is_answered(question, report.findings)):
            has_room = not left and _has_room([*shown, question], other_lines, report, options)
            (shown if has_room else left).append(question)
        if left:  # the next round would cost trials, only to be counted
            break
    return Asked(shown, _short_section(report, shown, left, options) if shown else ())


def _has_room(questions: Sequence[Question], other_lines: int, report: Report, options: RenderOptions) -> bool:
    """Return whether the last of the questions still fits on the screen."""
    if not _FEWEST_QUESTIONS < len(questions) <= MOST_QUESTIONS:
        return len(questions) <= MOST_QUESTIONS
    lines = other_lines + len(_short_section(report, questions, (), options))
    # One more line may count the questions that are left.
    return lines < (LINES if only_fills_room(questions[-1]) else _MOST_LINES)


def question_lines(report: Report, asked: Asked, options: RenderOptions) -> list[str]:
    """Return the section "Worth stating next". With `--show-unknown` it is long, and all other questions follow."""
    if not options.show_unknown:
        return list(asked.lines)
    shown = {(question.system, question.path) for question in asked.questions}
    first = [_with_places(question, shown) for question in asked.questions]
    others = [question for question in report.questions if (question.system, question.path) not in shown]
    others.sort(key=lambda question: not question.risk)
    lines = _long_section(_heading(report, options), first, options)
    return lines + _long_section("Other questions", others, options)


def _heading(report: Report, options: RenderOptions) -> str:
    if not report.drafted:
        return "Worth stating next"
    objective = f" --objective {options.objective}" if options.objective else ""
    return f"Worth stating next, in a manifest (archlint init --live{objective})"


def _short_section(
    report: Report, shown: Sequence[Question], left: Sequence[Question], options: RenderOptions
) -> list[str]:
    """Return the heading, how to answer, a line for each question, and the count of those that are left."""
    task = "" if report.drafted else ": add what is true, with your own figures (--show-unknown says why)"
    heading = wrapped(_heading(report, options) + task, options.columns)
    lines = [paint(line, "strong", options.color) for line in heading]
    if example := how_to_write(shown):
        lines += [paint(line, "faint", options.color) for line in wrapped(example, options.columns)]
    lines += _answer_lines(map(_short_answer, shown), options)
    if count := sum(1 for question in left if question.risk):
        text = f"At least {count:,} more on duplicate writes, single points and partitions (--show-unknown)."
        lines += wrapped(text, options.columns)
    return [*lines, ""]


def _short_answer(question: Question) -> str:
    line = question.answer_lines[0]
    return f"{line.removesuffix('.')}; {question.in_short}" if question.in_short else line


def _answer_lines(answers: Iterable[str], options: RenderOptions) -> Iterator[str]:
    """Yield each line to write. When it is true, or what its figure means, follows as a comment."""
    for answer in answers:
        match = _ROUTE_AND_VALUE.fullmatch(answer)
        line, comment = (match[1], f"# {match[2]}") if match else (answer, "")
        *first, last = wrapped(line, options.columns, _INDENT, _INDENT * 2)
        yield from (paint(part, "help", options.color) for part in first)
        if len(f"{last}  {comment}") <= options.columns or not comment:
            yield f"{paint(last, 'help', options.color)}  {visible(comment)}".rstrip()
        else:
            yield paint(last, "help", options.color)
            yield from wrapped(comment, options.columns, _INDENT * 3, _INDENT * 4)


def _long_section(heading: str, questions: Iterable[Question], options: RenderOptions) -> list[str]:
    """Return each question with what is at stake, then what to write at each place that it asks about."""
    lines: list[str] = []
    for first, *same in _same_questions(questions):
        lines += wrapped(first.in_full, options.columns, "-", _INDENT)
        lines += _answer_lines(first.answer_lines, options)
        if same:
            lines.append("  The same question for:")
            lines += _answer_lines(map(_short_answer, same), options)
    return [paint(heading, "strong", options.color), *lines, ""] if lines else []


def _same_questions(questions: Iterable[Question]) -> Iterable[list[Question]]:
    """Return the questions in groups with the same words, without those that an earlier joint question covers."""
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
    lines = zip((question.path, *question.other_paths), question.answer_lines, strict=False)
    kept = {path: line for path, line in lines if (question.system, path) in places}
    return replace(question, other_paths=tuple(kept)[1:], answer_lines=tuple(kept.values()))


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
