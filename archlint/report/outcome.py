"""Whether a run passed, and why."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.engine import exit_codes
from archlint.phrases import as_sentence
from archlint.records import dataclass
from archlint.report.comment_heading import PASSED

if TYPE_CHECKING:
    from archlint.engine.findings.results import Report

_FAIL_LEVELS = {"error": "", "warning": "Warnings also fail this run.", "info": "Any finding fails this run."}


@dataclass(frozen=True, slots=True)
class Outcome:
    """The verdict of a run. `cause` is why it failed, if not because of its findings. `remark` is a sentence."""

    status: str
    cause: str = ""
    remark: str = ""

    def sentences(self, counts: str = "") -> list[str]:
        """Return the verdict, such as "Failed: 2 errors.", and the sentences that qualify it."""
        verdict = as_sentence(": ".join(filter(None, (self.status, self.cause or counts))))
        qualifier = as_sentence(counts) if self.cause else self.remark
        return [verdict, qualifier] if qualifier else [verdict]


def outcome_of(report: Report, fail_on: str) -> Outcome:
    summary = report.summary
    if report.faults:
        return Outcome("failed", cause="some checks couldn't run")
    if summary.no_verdict:
        return Outcome("no verdict")
    if report.gaps:
        return Outcome("failed", cause="a system couldn't be checked")
    if report.source_errors:
        return Outcome("failed", cause="a file is invalid and couldn't be read")
    if exit_codes.fails_as_not_judged(report, fail_on):
        return Outcome("failed", cause="a changed file wasn't checked (`--fail-on-not-judged`)")
    if exit_codes.exit_code(report, fail_on) != exit_codes.CLEAN:
        return Outcome("failed", remark=_FAIL_LEVELS[fail_on])
    if report.not_judged:
        return Outcome("incomplete")
    if report.since is None and not summary.has_workload:
        return Outcome(PASSED, remark="No service or job was found to check.")
    if fail_on == "never" and (summary.error or summary.warning):
        return Outcome(PASSED, remark="Findings don't fail this run (`--fail-on never`).")
    if summary.warning:
        return Outcome(PASSED, remark="Use `--fail-on warning` to fail on warnings.")
    return Outcome(PASSED)
