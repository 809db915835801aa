"""Lays out the questions of the text format, and their long form for `--show-unknown`."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Iterator, Sequence

from msgspec.structs import replace

from archlint.common.phrases import counted
from archlint.engine.findings.results import LIVE_MANIFEST, Question, Report
from archlint.files.discovery import STANDARD_INPUT
from archlint.knowledge.questions import shared_questions
from archlint.report.findings.block import INDENT, paragraph
from archlint.report.findings.question_choice import ShownQuestions, grouped, joined_thresholds
from archlint.report.findings.question_progress import deciding_questions, line_without_questions, questions_to_follow
from archlint.report.style import paint, visible, wrapped
lazy from archlint.report import RenderOptions

_HEADING = "Missing information"
CHANGE_HEADING = "Questions about this change"
_ANSWER_INDENT = INDENT * 2


def question_lines(report: Report, asked: ShownQuestions, options: RenderOptions) -> list[str]:
    """Return the section "Missing information". With `--show-unknown` it is long, and all other questions follow."""
    if options.show_unknown:
        return _all_questions(report, asked, options)
    if asked.groups:
        return _first_questions(report, asked, options)
    if not report.summary.has_workload:  # the verdict says that there was nothing to ask about
        return []
    return [*wrapped(line_without_questions(report, waits_for_fix=asked.waits_for_fix), options.columns), ""]


def change_question_lines(report: Report, options: RenderOptions) -> list[str]:
    """Return the section with all questions that a change raises."""
    # Every open question keeps the change from passing, so one without a short note shows what is at stake.
    questions = [replace(asked, in_short=asked.in_short or asked.at_stake) for asked in report.open_questions]
    names_files = len(_manifests(report, questions)) > 1
    lines = [paint(CHANGE_HEADING, "strong", options.color)]
    for question in questions:
        lines += [*_entry([question], options, names_files=names_files), ""]
    return [*lines, *paragraph(how_to_answer(report, questions, options), options), ""]


def _first_questions(report: Report, asked: ShownQuestions, options: RenderOptions) -> list[str]:
    """Return the section with the questions that fit on the screen, and how to answer them."""
    names_files = len(_manifests(report, asked.questions)) > 1
    heading = f"{_HEADING} ({questions_to_follow(asked.left)})"
    lines = [paint(line, "strong", options.color) for line in wrapped(heading, options.columns, "", INDENT)]
    for group in asked.groups:
        lines += _entry(group[: asked.most_answers], options, names_files=names_files)
        if rest := group[asked.most_answers :]:
            comment = f"{_ANSWER_INDENT}# {counted(len(rest), 'more line')} (`--show-unknown` lists all)"
            lines.append(paint(comment, "faint", options.color))
    return [*lines, *paragraph(how_to_answer(report, asked.questions, options), options), ""]


def _all_questions(report: Report, asked: ShownQuestions, options: RenderOptions) -> list[str]:
    """Return the selected questions, then all others under their own heading, and how to answer them."""
    first = [question for group in asked.groups for question in group]
    shown = {(question.system, question.path) for question in first}
    others = [question for question in report.questions if (question.system, question.path) not in shown]
    deciding = {question.fact for question in deciding_questions(report)}
    others.sort(key=lambda question: (not question.risk, question.fact not in deciding))
    names_files = len(_manifests(report, first + others)) > 1
    lines = []
    for heading, groups in ((_HEADING, asked.groups), ("Other questions", grouped(others))):
        if groups:
            lines.append(paint(heading, "strong", options.color))
        for group in groups:
            lines += [*_entry(group, options, names_files=names_files), ""]
    return [*lines, *paragraph(how_to_answer(report, first + others, options), options), ""] if lines else []


def _entry(group: Sequence[Question], options: RenderOptions, *, names_files: bool) -> Iterator[str]:
    """Yield one question and its answer lines. A note that doesn't hold for all lines becomes a comment."""
    first = group[0]
    thresholds = "" if options.show_unknown else joined_thresholds(group)
    notes = [_notes(replace(question, in_short=thresholds or question.in_short), options) for question in group]
    common = [note for note in notes[0] if all(note in others for others in notes)]
    text = first.on_its_own if len(group) == 1 else shared_questions()[first.kind].text
    yield from _text_lines([text, *common], options)
    lines_by_file: dict[str, list[str]] = {}
    for question, own_notes in zip(group, notes, strict=True):
        comment = " ".join(note for note in own_notes if note not in common)
        lines_by_file.setdefault(question.file, []).extend(_answer_lines(question, comment, options))
    for file, lines in lines_by_file.items():
        if names_files:
            yield f"{INDENT}In the file {visible(file)}:"
        yield from lines


def _notes(question: Question, options: RenderOptions) -> list[str]:
    """Return the sentences that follow a question: its threshold or what is at stake, then what to write."""
    stake = (question.at_stake or question.matters_at) if options.show_unknown else question.in_short
    return [note for note in (stake, question.answer_lines[0].explanation) if note]


def _text_lines(sentences: Sequence[str], options: RenderOptions) -> list[str]:
    """Return the sentences on lines of their own, unless that takes more lines than one paragraph."""
    apart = [line for sentence in sentences for line in paragraph(sentence, options)]
    return min(apart, paragraph(" ".join(sentences), options), key=len)


def _answer_lines(question: Question, comment: str, options: RenderOptions) -> Iterator[str]:
    """Yield `path: value`, which is never wrapped, and the comment below it."""
    for answer in question.answer_lines:
        text = f"{answer.route}: {answer.value}" if answer.value else answer.route
        yield paint(_ANSWER_INDENT + visible(text), "help", options.color)
    if comment:
        indent = _ANSWER_INDENT + INDENT
        lines = wrapped(f"# {comment}", options.columns, indent, f"{indent}# ")
        yield from (paint(line, "faint", options.color) for line in lines)


def _manifests(report: Report, questions: Iterable[Question]) -> set[str]:
    """Return the manifest files that the answers belong in. A run without a manifest has none."""
    return set() if report.drafted else {question.file for question in questions if question.file}


def how_to_answer(report: Report, questions: Sequence[Question], options: RenderOptions) -> str:
    """Return where to paste the answer lines, and the command that moves them into place."""
    if not any(answer.value for question in questions for answer in question.answer_lines) and not report.drafted:
        return "Edit these fields in the manifest."
    arguments = options.fix_arguments
    place = questions[0].file
    if report.drafted:
        objective = f" --objective {options.objective}" if options.objective else ""
        place = f"the file created by `archlint init --live{objective}`"
        arguments = ()
    elif not all(question.file for question in questions):
        place = LIVE_MANIFEST
    elif STANDARD_INPUT in arguments:
        place = "the manifest"
        arguments = ("FILE",)
    elif len(_manifests(report, questions)) > 1:
        place = "their files"
    command = shlex.join(("archlint", "check", "--fix", *arguments))
    return f"Paste these lines at the end of {place}, edit the values, and run `{command}`."
