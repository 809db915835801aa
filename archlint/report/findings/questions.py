"""The questions of the text format: which are shown, with one line each, and their long form for `--show-unknown`."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Sequence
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

LINES = 52
"""The lines that a screen aims at."""
_MOST_LINES = 58
"""The usual questions on the three risks may make it so long."""
MOST_QUESTIONS = 10
_FEWEST_QUESTIONS = 3
"""So many are asked, however long the screen is."""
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
    """Return the section "Worth stating next". With `--show-unknown` it is long, and all other questions follow."""
    if not options.show_unknown:
        return list(asked.lines)
    shown = {(question.system, question.path) for question in asked.questions}
    first = [_with_places(question, shown) for question in asked.questions]
    others = [question for question in report.questions if (question.system, question.path) not in shown]
    others.sort(key=lambda question: not question.risk)
    rewritten: set[tuple[str, str]] = set()
    lines = _long_section(_heading(report, options), first, rewritten, options)
    return lines + _long_section("Other questions", others, rewritten, options)


def _heading(report: Report, options: RenderOptions) -> str:
    if not report.drafted:
        return "Worth stating next"
    objective = f" --objective {options.objective}" if options.objective else ""
    return f"Worth stating next, in a manifest (archlint init --live{objective})"


def _short_section(
    report: Report, shown: Sequence[Question], left: Sequence[Question], options: RenderOptions
) -> list[str]:
    """Return the heading, how to answer, a line for each question, and whether more will follow."""
    task = "" if report.drafted else ": add what is true, with your own figures (--show-unknown says why)"
    heading = wrapped(_heading(report, options) + task, options.columns)
    lines = [paint(line, "strong", options.color) for line in heading]
    rewritten: set[tuple[str, str]] = set()
    shown = [_without_overwriting(question, rewritten, 1) for question in shown]
    if example := how_to_write(shown):
        lines += [paint(line, "faint", options.color) for line in wrapped(example, options.columns)]
    lines += _answer_lines(map(_short_answer, shown), options)
    return [*lines, *wrapped(line_after_questions(len(left)), options.columns), ""]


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


def _short_answer(question: Question) -> AnswerLine:
    """Return the first answer line, followed by what is at stake in a few words."""
    answer = question.answer_lines[0]
    if not question.in_short:
        return answer
    # A plugin's text is a remedy, so it ends with a period.
    text = (answer.instruction or answer.explanation).removesuffix(".")
    if answer.instruction:
        return replace(answer, instruction=f"{text}; {question.in_short}")
    return replace(answer, explanation=f"{text}; {question.in_short}")


def _line_and_comment(answer: AnswerLine) -> tuple[str, str]:
    if answer.instruction:
        return f"{answer.route}: {answer.instruction}", ""
    return f"{answer.route}: `{answer.value}`", f"# {answer.explanation}"


def _answer_lines(answers: Iterable[AnswerLine], options: RenderOptions) -> Iterator[str]:
    """Yield each line to write. When it is true, or what its figure means, follows as a comment."""
    for line, comment in map(_line_and_comment, answers):
        *first, last = wrapped(line, options.columns, _INDENT, _INDENT * 2)
        yield from (paint(part, "help", options.color) for part in first)
        if len(f"{last}  {comment}") <= options.columns or not comment:
            yield f"{paint(last, 'help', options.color)}  {visible(comment)}".rstrip()
        else:
            yield paint(last, "help", options.color)
            yield from wrapped(comment, options.columns, _INDENT * 3, _INDENT * 4)


def _long_section(
    heading: str, questions: Iterable[Question], rewritten: set[tuple[str, str]], options: RenderOptions
) -> list[str]:
    """Return each question with what is at stake, then what to write at each place that it asks about."""
    lines: list[str] = []
    for first, *same in _same_questions(questions):
        lines += wrapped(first.in_full, options.columns, "-", _INDENT)
        lines += _answer_lines(_without_overwriting(first, rewritten).answer_lines, options)
        if same:
            lines.append("  The same question for:")
            others = [_without_overwriting(question, rewritten, 1) for question in same]
            lines += _answer_lines(map(_short_answer, others), options)
    return [paint(heading, "strong", options.color), *lines, ""] if lines else []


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
