"""Tries the manifest values that edited code implies, to see what is at stake."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.running.trial_budget import FOR_CITED_CODE, TrialBudget
from archlint.gate.change_checks.manifest_findings import ManifestFindings
from archlint.gate.deciding.new_findings import NewFindings
from archlint.plugin import WARNING
lazy from archlint.engine.findings.results import Report, ReportedFinding
lazy from archlint.gate.snapshots.rewriting import Rewrite


class CodeTrials:
    def __init__(self, new_findings: NewFindings, report: Report) -> None:
        self._new_findings = new_findings
        self._report = report
        self._budget = TrialBudget(FOR_CITED_CODE)

    def new_findings(self, rewrites: Sequence[Rewrite], given: Sequence[Rewrite] = ()) -> list[ReportedFinding] | None:
        """Return the warnings and errors that these edits of the manifest would add, worst first.

        The edits in `given` are made too, but what they add alone doesn't count.
        Return None if the trial can't finish.
        """
        change = self._new_findings.change
        report = self._report
        if not self._budget.spend(report.summary.components):
            return None
        trial = change.head_with([*given, *rewrites])
        if (
            trial is None
            or trial.report.faults
            or _manifest_errors(trial.report.findings) > _manifest_errors(report.findings)
        ):
            return None
        if given:
            control = self.new_findings(given)
            expected = {finding.fingerprint for finding in control or ()}
            added = [
                finding for finding in self._new_findings.only_in_trial(trial) if finding.fingerprint not in expected
            ]
            return None if control is None else added
        if findings := self._new_findings.only_in_trial(trial):
            return findings
        # Some safeguards, such as an outbox, block only when an edit weakens them.
        known = {finding.fingerprint for finding in report.findings}
        runs = ManifestFindings(NewFindings(change.with_other_head(trial))).on_edited_fields()
        weakenings = (finding for run in runs for finding in run.findings)
        return [finding for finding in weakenings if finding.severity >= WARNING and finding.fingerprint not in known]


def _manifest_errors(findings: Sequence[ReportedFinding]) -> int:
    return sum(finding.code in MANIFEST_ERRORS for finding in findings)
