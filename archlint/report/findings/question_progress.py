"""The line that tells the user whether more questions will follow."""

from __future__ import annotations

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.questions.ranking import is_partial
from archlint.knowledge.questions import checks_of_risks, checks_of_risks_alone
lazy from archlint.engine.findings.results import Question, Report

CLOSING_LINE = "No more questions. archlint checks only what is declared; `--show-unknown` lists the gaps."
ONLY_FINDINGS_LEFT = "No more questions for now. Fixing the findings above may raise new ones."
LESS_LIKELY_LEFT = (
    "Only less likely risks are left to ask about. An answer may still reveal a duplicate write, a single point of "
    "failure or an overloaded partition; `--show-unknown` asks those questions first."
)
AFTER_FINDINGS = "Questions may follow once these findings are fixed or suppressed."


def questions_to_follow(left: int) -> str:
    """Return what to expect after the questions on the screen. `left` counts those known not to fit on it."""
    if not left:
        return "your answers may raise more questions"
    noun = "question" if left == 1 else "questions"
    return f"at least {left:,} more {noun} will follow"


def line_without_questions(report: Report, *, waits_for_fix: bool) -> str:
    """Return the closing line, or the reason why a screen without questions may not be the last one."""
    if waits_for_fix or any(finding.code in MANIFEST_ERRORS for finding in report.unsuppressed):
        return AFTER_FINDINGS
    if not _has_read_everything(report):
        return "Questions may be missing, because some input wasn't read."
    if report.faults:
        return "Questions may be missing, because not all checks could run."
    if is_partial(report.questions):
        return (
            "Questions may be missing, because there are too many possible answers to evaluate (see `--show-unknown`)."
        )
    if not checks_of_risks() <= {rule.definition.code for rule in report.rules}:
        return "The selected checks raise no more questions, but disabled checks might."
    if deciding_questions(report):
        return LESS_LIKELY_LEFT
    return ONLY_FINDINGS_LEFT if report.summary.error or report.summary.warning else CLOSING_LINE


def deciding_questions(report: Report) -> list[Question]:
    """Return the questions whose answer may decide a duplicate write, a single point of failure or a hot partition."""
    unchecked = checks_of_risks_alone() & {group.code for group in report.not_evaluated}
    return [question for question in report.questions if question.risk or not unchecked.isdisjoint(question.codes)]


def _has_read_everything(report: Report) -> bool:
    inventory = report.inventory
    if inventory is not None and (inventory.missing or inventory.unread_productions or inventory.unread_copies):
        return False
    if report.gaps or report.source_errors or report.unread_systems:
        return False
    return report.summary.read_share == 1
