"""Whether a run passed, and why."""

from __future__ import annotations

from msgspec import Struct

from archlint.common.phrases import as_sentence, listed, listed_names
from archlint.engine import exit_codes
from archlint.engine.running.subjects import CHANGE_SUBJECTS, CODE_SUBJECTS
from archlint.files.hook import PASS_RANGE
from archlint.plugin import ERROR, WARNING, Trait
from archlint.report.comment_heading import NEEDS_REVIEW, PASSED
from archlint.report.style import visible
lazy from archlint.engine.findings.results import Report, ReportedFinding

_FAIL_LEVELS = {"error": "", "warning": "Warnings also fail this run.", "info": "Any finding fails this run."}
_UNREAD_PATHS_NAMED = 2
_ENVIRONMENTS_NAMED = 4


class Verdict(Struct, frozen=True):
    """The verdict of a run. `cause` is why it failed, if not because of its findings. `remark` qualifies it."""

    status: str
    cause: str = ""
    remark: str = ""

    def sentences(self, counts: str = "") -> list[str]:
        """Return the verdict, such as "Failed: 2 errors.", and the sentences that qualify it."""
        detail = self.cause or counts
        verdict = as_sentence(": ".join(filter(None, (self.status, detail))))
        # A cause takes the place of the counts, which then get a sentence of their own.
        qualifier = as_sentence(counts) if self.cause else self.remark
        return [verdict, qualifier] if qualifier else [verdict]


def verdict_of(report: Report, fail_on: str) -> Verdict:
    summary = report.summary
    if report.faults:
        return Verdict("failed", cause="some checks couldn't run")
    if summary.no_verdict:
        return Verdict("no verdict")
    if report.gaps:
        return Verdict("failed", cause="a system couldn't be checked")
    if report.source_errors:
        return Verdict("failed", cause="a file is invalid and couldn't be read")
    if exit_codes.fails_as_unchecked(report, fail_on):
        cause = "a changed file wasn't checked" if report.unchecked_files else "a question isn't answered"
        return Verdict("failed", cause=f"{cause} (`--fail-on-not-judged`)")
    if exit_codes.exit_code(report, fail_on) != exit_codes.CLEAN:
        return Verdict("failed", remark=_FAIL_LEVELS[fail_on])
    if report.not_judged:
        return Verdict("incomplete")
    if report.since and report.since.is_empty_hook:
        return Verdict("incomplete", remark=f"Nothing is staged, so nothing was checked. For a branch, {PASS_RANGE}.")
    remark = _remark_without_failure(report, fail_on)
    # An unread part only concerns a change that edits it, and is then in `not_judged`.
    unread = {path for site in report.scope.own_sites.values() for path in site.unread_parts}
    if report.since is None and unread:
        paths = visible(listed(sorted(unread), most=_UNREAD_PATHS_NAMED))
        return Verdict("incomplete", remark=f"Not fully read: {paths}. {remark}".rstrip())
    if leaves_out_production(report):
        return Verdict("incomplete", remark=remark)
    if _needs_review(report):
        return Verdict(NEEDS_REVIEW, remark=f"The change can be merged. {remark}".rstrip())
    return Verdict(PASSED, remark=f"{_environment_remark(report)} {remark}".strip())


def leaves_out_production(report: Report) -> bool:
    """Return whether an audit left out a production environment. The gate reports those that a change touches."""
    if report.since is not None or report.inventory is None:
        return False
    return bool(report.inventory.unread_productions or report.inventory.unread_copies)


def _environment_remark(report: Report) -> str:
    """Return the sentence that limits an audit's pass to the environments that were chosen, or "" if none was."""
    names = {site.chosen_environment for site in report.scope.own_sites.values()} - {""}
    if report.since is not None or not names:
        return ""
    noun = "environment" if len(names) == 1 else "environments"
    return visible(f"Checked {noun} {listed_names(sorted(names), most=_ENVIRONMENTS_NAMED)}.")


def _needs_review(report: Report) -> bool:
    """Return whether a change documents a risk or a measurement, may add harm, or has unconfirmed edits of code."""
    if report.since is None:
        return False
    if any(finding.severity >= WARNING for finding in report.since.documented):
        return True
    if any(edit.effect == "measured" for edit in report.since.named_edits):
        return True
    if any(map(_is_worth_a_review, report.unsuppressed)) or _says_data_is_lost(report):
        return True
    # A finding on code is worse than a note, so it needs a review even if it doesn't fail the run.
    has_finding = any(finding.code in report.codes_visiting(*CODE_SUBJECTS) for finding in report.unsuppressed)
    return has_finding or any(note.needs_review for note in report.since.code_notes)


def _is_worth_a_review(finding: ReportedFinding) -> bool:
    """Return whether a finding that doesn't block is an error, or a warning that rests on a guess."""
    return finding.severity >= (WARNING if Trait.GUESS in finding.traits else ERROR)


def _remark_without_failure(report: Report, fail_on: str) -> str:
    """Return the sentence that qualifies a run with exit code 0, or "" if it needs none."""
    summary = report.summary
    if report.since is None and not summary.has_workload:
        return "No service or job was found to check."
    if fail_on == "never" and (summary.error or summary.warning):
        return "Findings don't fail this run (`--fail-on never`)."
    would_fail = summary.warning and any(exit_codes.fails_run(finding, "warning") for finding in report.findings)
    return "Use `--fail-on warning` to fail on warnings." if would_fail else ""


def _says_data_is_lost(report: Report) -> bool:
    """Return whether a caution, or a finding on the change of any severity, says that deploying it loses data."""
    if report.since and any(caution.precaution.harm == "data-loss" for caution in report.since.cautions):
        return True
    on_change = report.codes_visiting(*CHANGE_SUBJECTS)
    return any(finding.code in on_change and Trait.LOSES_DATA in finding.traits for finding in report.unsuppressed)
