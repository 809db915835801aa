"""Collects the questions of a change, and marks the files that raise them as not fully checked."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from msgspec.structs import replace

from archlint.common.phrases import counted
from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.findings.results import LIVE_MANIFEST, FileVerdict, Question, Report, ReportedFinding
from archlint.gate.asking.touched import production_edits
from archlint.gate.matching.elements import element_at
lazy from archlint.gate.asking.plans import questions_on_outgrown_plans
lazy from archlint.gate.asking.replaced_keys import questions_on_keys
lazy from archlint.gate.asking.typical_answers import TypicalAnswers
lazy from archlint.gate.head_findings import HeadFindings


def open_questions(head: HeadFindings, other_parents: Iterable[HeadFindings]) -> tuple[FileVerdict, ...]:
    """Return a verdict for each file whose edits raise questions. In a merge, all parents must raise them."""
    asked = _ask(head)
    if not asked:
        return ()
    for parent in other_parents:
        of_parent = _ask(parent)
        asked = {field: entry for field, entry in asked.items() if field in of_parent}
    split = head.new_findings.change.context.options.split
    # The manifests that exist don't read these files, so an answer there would have no effect.
    needs_live_manifest = head.report.drafted and split is not None and split.has_manifests
    by_file: dict[str, list[Question]] = {}
    for file, question in asked.values():
        by_file.setdefault(file, []).append(replace(question, file="") if needs_live_manifest else question)
    return tuple(_verdict(file, questions, head.report) for file, questions in by_file.items())


def certain_fixes(fixed: Sequence[ReportedFinding], verdicts: Sequence[FileVerdict]) -> tuple[ReportedFinding, ...]:
    """Return the fixed findings that no answer to one of the questions can bring back."""
    questions = [question for verdict in verdicts for question in verdict.questions]
    return tuple(finding for finding in fixed if not any(_may_bring_back(question, finding) for question in questions))


def _may_bring_back(question: Question, finding: ReportedFinding) -> bool:
    """Return whether the question is for the fixed finding's check, and about the same component or flow."""
    question_element = element_at(question.system, route_steps(question.path))
    return finding.code in question.codes and question_element == element_at(finding.system, route_steps(finding.path))


def _ask(head: HeadFindings) -> dict[tuple[str, str], tuple[str, Question]]:
    """Return the questions that the change raises, each with its edited file, keyed by the fact it asks for."""
    change = head.new_findings.change
    asked: dict[tuple[str, str], tuple[str, Question]] = {}
    may_need_a_plan = _may_need_a_plan(head.report)
    for written in change.edits.pairs:
        # Unlike `written`, this pair's base already has the facts that the change only documents.
        pair = change.matching.pair(written.name)
        if pair.base is None or pair.head is None:
            continue
        edits = production_edits(pair, change, may_need_a_plan=may_need_a_plan)
        if not edits:
            continue
        as_written = [edit.change for edit in change.edits.of(written)]
        answers = TypicalAnswers(pair, edits, change)
        for question, edit in (
            *questions_on_keys(as_written, change.context.request.today),
            *answers.questions(head.report),
            *(questions_on_outgrown_plans(pair, edits, change) if may_need_a_plan else ()),
        ):
            edited_file, _ = change.edit_list.line_of(edit)
            asked.setdefault(question.fact, (edited_file, question))
    return asked


def _may_need_a_plan(report: Report) -> bool:
    """Return whether a check missed a setting, which a plan is."""
    return any(need.startswith("settings.") for group in report.not_evaluated for need in group.needs)


def _verdict(file: str, questions: Sequence[Question], report: Report) -> FileVerdict:
    """Return the verdict on a file. The advice repeats the questions, because some formats print only the advice."""
    reason = f"its edits raise {counted(len(questions), 'question')}"
    manifest = questions[0].file or LIVE_MANIFEST
    if report.drafted and questions[0].file:
        manifest = "the file created by `archlint init --live`"
    how = f"Paste each line at the end of {manifest}, put in your own value, and run `archlint check --fix`"
    advice = " ".join([*(question.with_answer for question in questions), how])
    return FileVerdict(file, "not-judged", reason, advice, questions=tuple(questions))
