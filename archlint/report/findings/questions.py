"""The questions of the text format: which are shown, and their lines."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.engine.asking.questions import Questions
from archlint.plugin import WARNING
from archlint.report.style import paint, wrapped

if TYPE_CHECKING:
    from archlint.engine.findings.results import Question, Report, ReportedFinding
    from archlint.report import RenderOptions

QUESTIONS = 3
_MAX_PER_COMPONENT = 2


def question_lines(report: Report, options: RenderOptions) -> list[str]:
    """Return the section "Worth stating next", or no lines for a change or a run without verdict."""
    # Who commits a change has no time for questions.
    if report.summary.no_verdict or report.since is not None:
        return []
    questions = first_questions(report.questions, report.findings)
    left = [] if options.show_unknown else list(_count_of_risks_left(report, questions, options))
    if not questions:
        return [*left, ""] if left else []
    command = "archlint init --live" + (f" --objective {options.objective}" if options.objective else "")
    heading = "Worth stating next" + (f", in a manifest ({command})" if report.drafted else "")
    lines = (line for question in questions for line in _one_question_lines(question, options))
    return [paint(heading, "strong", options.color), *lines, *left, ""]


def other_question_lines(report: Report, options: RenderOptions, *, after_first: bool) -> list[str]:
    """Return the section of `--show-unknown` with all questions; `after_first` leaves out those that are shown."""
    if not options.show_unknown or report.summary.no_verdict or report.since is not None:
        return []
    shown = first_questions(report.questions, report.findings) if after_first else []
    lines: list[str] = []
    for first, *same in _questions_left(report.questions, shown):
        lines += _one_question_lines(first, options)
        if same:
            lines.append("  The same question for:")
            lines += _answer_lines([line for question in same for line in question.answer_lines], options)
    return [paint("Other questions", "strong", options.color), *lines, ""] if lines else []


def _questions_left(questions: Iterable[Question], shown: Iterable[Question]) -> list[list[Question]]:
    """Return the questions that are not shown, those on the three risks first. Each has a list of its places."""
    asked = {(question.system, path) for question in shown for path in (question.path, *question.other_paths)}
    groups: dict[Hashable, list[Question]] = {}
    for question in sorted(questions, key=lambda question: not question.risk):
        if (question.system, question.path) in asked:
            continue
        asked.update((question.system, path) for path in question.other_paths)
        key = (question.system, question.kind) if question.risk else (question.system, question.path)
        groups.setdefault(key, []).append(question)
    return list(groups.values())


def _count_of_risks_left(report: Report, shown: Iterable[Question], options: RenderOptions) -> Iterator[str]:
    """Yield the line that says how many questions on the three risks only the full list has."""
    questions = report.questions.on_risks() if isinstance(report.questions, Questions) else report.questions
    count = sum(1 for first, *_ in _questions_left(questions, shown) if first.risk)
    if count:
        left = "1 question is" if count == 1 else f"{count:,} questions are"
        text = f"{left} left on duplicate writes, single points and partitions (--show-unknown)."
        yield from wrapped(text, options.columns, "", "")


def first_questions(questions: Iterable[Question], findings: Sequence[ReportedFinding] = ()) -> list[Question]:
    """Return the first questions that the system raises: one of a kind, and two about one component if there are more.

    A field is not asked for if the Fix of one of the findings says what to write there.
    """
    kinds: set[str] = set()
    per_component = Counter[tuple[str, ...]]()
    first: list[Question] = []
    deferred: list[Question] = []
    for question in questions.leading() if isinstance(questions, Questions) else questions:
        if question.is_general or question.kind in kinds:
            continue
        if any(_is_answered_by(finding, question) for finding in findings):
            continue
        kinds.add(question.kind)
        component = _component_of(question.path)
        per_component[component] += 1
        (first if per_component[component] <= _MAX_PER_COMPONENT else deferred).append(question)
        if len(first) == QUESTIONS:
            break
    return [*first, *deferred][:QUESTIONS]


def _component_of(route: str) -> tuple[str, ...]:
    return tuple(route.split(".")[:2])


def _is_answered_by(finding: ReportedFinding, question: Question) -> bool:
    """Return whether the finding is a warning or error on the same component, whose Fix gives the field a value."""
    if finding.system != question.system or _component_of(finding.path) != _component_of(question.path):
        return False
    if finding.suppressed or finding.severity < WARNING:
        return False
    if any(alternative.is_guessed for alternative in finding.alternatives):
        from archlint.compat.plain_remedies import quotes_field

        return quotes_field(finding.remedy, question.path.rpartition(".")[2])
    return any(f"{value.path}.".startswith(f"{question.path}.") for value in finding.advised)


def _one_question_lines(question: Question, options: RenderOptions) -> Iterator[str]:
    """Yield the question, then what to write at each place that it asks about."""
    yield from wrapped(question.in_full, options.columns, "-", "  ")
    yield from _answer_lines(question.answer_lines, options)


def _answer_lines(answer_lines: Iterable[str], options: RenderOptions) -> Iterator[str]:
    for answer_line in answer_lines:
        lines = wrapped(answer_line, options.columns, "  ", "    ")
        yield from (paint(line, "help", options.color) for line in lines)
