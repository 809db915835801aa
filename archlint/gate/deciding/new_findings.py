"""Decides which findings of the head are new."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final

from msgspec.structs import replace

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.priority import by_urgency, is_data_loss, is_single_point
from archlint.engine.findings.results import EvidenceRow, Report, ReportedFinding, Suppressed
from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.running.worse import has_worsened
from archlint.engine.suppression.worsened_findings import AcceptedLevel
from archlint.gate.deciding.reasons import NotNewReason, documented_risks_of, why_not_new
from archlint.plugin import WARNING
lazy from archlint.gate.blast_radius.newly_affected import Affected
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot

SUPPRESSOR_NAME = "new-since"


class NewFindings:
    """A Suppressor of each finding that is not new for one of the `REASONS`.

    `decided` has the answers that are already known, by fingerprint. In a merge, `merged` has the fingerprints of the
    findings that are not new for another parent.
    """

    def __init__(
        self,
        change: RevisionPair,
        decided: Mapping[str, NotNewReason | None] | None = None,
        merged: frozenset[str] = frozenset(),
    ) -> None:
        self.change: Final = change
        self._reasons = dict(decided or {})
        self._merged = merged

    def including(self, findings: Iterable[ReportedFinding]) -> NewFindings:
        """Return the decision in which these findings are new, whatever the base revision has."""
        always_new = {finding.fingerprint: None for finding in findings}
        return NewFindings(self.change, self._reasons | always_new, self._merged)

    def without_merged(self, fingerprints: frozenset[str]) -> NewFindings:
        """Return the decision in which these findings come from another parent of a merge."""
        others = {key: reason for key, reason in self._reasons.items() if key not in fingerprints}
        return NewFindings(self.change, others, self._merged | fingerprints)

    def why_not_new(self, finding: ReportedFinding) -> NotNewReason | None:
        """Return why the finding is not new, or None if it is new. The answer is cached."""
        key = finding.fingerprint
        if key not in self._reasons:
            self._reasons[key] = why_not_new(finding, self.change, is_merged=key in self._merged)
        return self._reasons[key]

    def is_new(self, finding: ReportedFinding) -> bool:
        return self.why_not_new(finding) is None

    def is_documented(self, finding: ReportedFinding) -> bool:
        """Return whether the finding passes because the change only documents it."""
        reason = self.why_not_new(finding)
        return reason is not None and reason.is_documented

    def is_worsened_by_peaks(self, finding: ReportedFinding) -> bool:
        """Return whether the finding is worse, but passes because the change only updates peaks."""
        documented = documented_risks_of(self.change) if self.is_documented(finding) else None
        return documented is not None and documented.is_worsened_by_peaks(finding)

    def is_within_level(self, finding: ReportedFinding, suppression: Suppressed) -> bool:
        """Return whether a waiver's `at` covers the finding. It never covers a newly affected flow or write."""
        level = suppression.highest_at
        if level is None or finding.exposure is None or has_worsened(finding.exposure, level):
            return False
        matching = self.change.matching
        if finding.fingerprint in matching.base_finding_of:
            return not matching.has_blocking_new_harm(finding)
        # The exposure of an outage or a loss doesn't say whom it affects. A waiver that names no environment was
        # written for those that had the risk.
        return not (is_single_point(finding) or is_data_loss(finding) or suppression.shared_in)

    def among(self, report: Report) -> list[ReportedFinding]:
        """Return the report's unsuppressed findings that are new, without manifest errors."""
        findings = (finding for finding in report.unsuppressed if finding.code not in MANIFEST_ERRORS)
        return [finding for finding in findings if not self.why_not_new(finding)]

    def suppress(self, finding: ReportedFinding) -> Suppressed | None:
        """Return a suppression with the reason why the finding is not new, or None if it is new."""
        reason = self.why_not_new(finding)
        if reason is None:
            return None
        return Suppressed(SUPPRESSOR_NAME, reason.sentence.format(revision=self.change.context.revision.name))

    def remembered(self, finding: ReportedFinding) -> Iterator[EvidenceRow]:
        """Yield evidence rows with the finding's exposure and severity at the base revision, if they have risen."""
        if base_finding := self.change.matching.base_finding_of.get(finding.fingerprint):
            name = self.change.context.revision.revision
            yield from AcceptedLevel.of(base_finding).rows(finding, f"exposure at {name}", f"severity at {name}")

    def has_new_harm(self, finding: ReportedFinding) -> bool:
        """Return whether an existing finding harms a flow, write or successor that it spared before."""
        if finding.fingerprint in self._merged:
            return False
        return bool(self.newly_affected(finding)) or self.change.matching.has_newly_known_harm(finding)

    def newly_affected(self, finding: ReportedFinding) -> Sequence[Affected]:
        """Return the flows and writes that an existing finding affects only since the change."""
        # `matching` has new measurements in its base too. What only they reveal doesn't block, but is still reported.
        return self.change.matching.newly_affected(finding) or self.change.matching_as_written.newly_affected(finding)

    def only_in_trial(self, trial: RevisionSnapshot) -> list[ReportedFinding]:
        """Return a trial's new warnings and errors, except those that the real change reports or suppresses too."""
        trial_to_head = self.change.match(trial, self.change.head)
        known = set()
        for finding in self.change.head.report.findings:
            in_trial = trial_to_head.base_finding_of.get(finding.fingerprint)
            if not in_trial:
                continue
            is_accepted = finding.suppressed is not None and finding.suppressed.is_new
            if is_accepted or (finding.severity >= WARNING and self.is_new(finding)):
                known.add(in_trial.fingerprint)
        findings = [finding for finding in self._new_in(trial) if finding.harm and finding.severity >= WARNING]
        unreported = [finding for finding in findings if finding.fingerprint not in known]
        return sorted(distinct_findings(unreported), key=by_urgency)

    def _new_in(self, trial: RevisionSnapshot) -> Iterator[ReportedFinding]:
        """Yield the findings that would be new if the head revision were this trial."""
        change = self.change.with_other_head(trial)
        in_trial = NewFindings(change)
        for finding in trial.report.findings:
            if finding.code in MANIFEST_ERRORS or not in_trial.is_new(finding):
                continue
            # A trial applies even the waivers that the change may not add, so take the level from the base.
            base_finding = change.matching_as_written.base_finding_of.get(finding.fingerprint)
            suppression = base_finding.suppressed if base_finding else None
            if suppression is None or not in_trial.is_within_level(finding, suppression):
                yield replace(finding, suppressed=None)
