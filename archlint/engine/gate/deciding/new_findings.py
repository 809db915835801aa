"""Compares the reports of two revisions, to find what a change adds, makes worse and fixes."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from typing import TYPE_CHECKING

from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.priority import by_urgency
from archlint.engine.findings.results import (
    Caution,
    EvidenceRow,
    FileVerdict,
    Report,
    ReportedFinding,
    Since,
    Suppressed,
    UncheckedFinding,
)
from archlint.engine.gate.deciding.change import CheckedChange
from archlint.engine.gate.deciding.reasons import Reason, why_not_new
from archlint.engine.gate.deciding.waiver_dates import WaiverDates
from archlint.engine.gate.edits.edited_sides import BaseAndHead
from archlint.engine.gate.loading.sides import CheckedRevision
from archlint.engine.gate.matching.findings import Matching
from archlint.engine.gate.matching.risks import is_worse_for_gate
from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.running.subjects import CODE_SUBJECTS
from archlint.engine.suppression.worsened_findings import AcceptedLevel
from archlint.notes import Note
from archlint.plugin import ERROR, WARNING
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.configuration.settings import SettingsOf
    from archlint.engine.findings.code_notes import CodeNote
    from archlint.engine.gate.spread.newly_affected import Affected
    from archlint.engine.request import Request
    from archlint.files.revision import Difference

SUPPRESSOR_NAME = "new-since"
_MAX_HIDING_EDITS = 2


class Comparison(CheckedChange):
    """Suppresses each finding that is not new for one of the `REASONS`."""

    def __init__(self, revision: Difference, sides: BaseAndHead, request: Request, settings_of: SettingsOf) -> None:
        super().__init__(revision, sides, request, settings_of)
        self._reasons: dict[str, Reason | None] = {}
        self.code_notes: tuple[CodeNote, ...] = ()
        self.unfollowed_code: tuple[FileVerdict, ...] = ()

    @property
    def new(self) -> list[ReportedFinding]:
        """Return the unsuppressed findings that are new, without manifest errors."""
        findings = self.after.report.unsuppressed
        return [
            finding for finding in findings if finding.code not in MANIFEST_ERRORS and not self._why_not_new(finding)
        ]

    def add_parent(self, other: Comparison) -> None:
        """Mark as not new the findings and the edits of code that are not new for another parent of a merge."""
        new_for_parent = {finding.fingerprint for finding in other.new}
        self.in_other_parents |= {finding.fingerprint for finding in self.new} - new_for_parent
        for fingerprint in self.in_other_parents:
            self._reasons.pop(fingerprint, None)
        noted = {(note.kind, note.file, note.line) for note in other.code_notes}
        self.code_notes = tuple(note for note in self.code_notes if (note.kind, note.file, note.line) in noted)

    def count_as_new(self, finding: ReportedFinding) -> None:
        """Let a finding count as new, whatever the base revision has."""
        self._reasons[finding.fingerprint] = None

    def add_findings(self, findings: Sequence[ReportedFinding]) -> None:
        """Add findings to the head report.

        The report's `gaps` mean that unread files prevent a verdict. An error fails the run anyway, so it clears them.
        """
        if findings:
            self.set_findings(sorted((*self.after.report.findings, *findings), key=lambda finding: finding.order))
        if any(finding.severity == ERROR for finding in findings):
            self.after.report = replace(self.after.report, gaps=())

    def set_findings(self, findings: Iterable[ReportedFinding]) -> None:
        """Replace the findings of the head report."""
        self.after.report = replace(self.after.report, findings=tuple(findings))

    def with_former_fingerprints(self, report: Report) -> Report:
        """Add each finding's base fingerprint, so that a baseline entry still matches after a rename."""
        matching = self.matching_as_written
        if not matching.pairing.has_renames:
            return report
        findings = []
        for finding in report.findings:
            old = matching.old.get(finding.fingerprint)
            findings.append(replace(finding, earlier=(*finding.earlier, old.fingerprint)) if old else finding)
        return replace(report, findings=tuple(findings))

    def with_other_after(self, trial: CheckedRevision) -> Comparison:
        """Return a comparison of the same base with `trial`, an edited copy of the head."""
        return Comparison(self.revision, self.sides.with_other_after(trial), self.request, self.settings_of)

    def new_only_in(self, trial: CheckedRevision) -> list[ReportedFinding]:
        """Return a trial's new warnings and errors, except those that the real change reports or suppresses too."""
        trial_to_head = Matching(trial, self.after)
        known = set()
        for finding in self.after.report.findings:
            in_trial = trial_to_head.old.get(finding.fingerprint)
            if not in_trial:
                continue
            if finding.suppressed or (finding.severity >= WARNING and self.is_new(finding)):
                known.add(in_trial.fingerprint)
        risks = [finding for finding in self.new_in(trial) if finding.harm and finding.severity >= WARNING]
        only_in_trial = [finding for finding in risks if finding.fingerprint not in known]
        return sorted(distinct_findings(only_in_trial), key=by_urgency)

    def new_in(self, trial: CheckedRevision) -> list[ReportedFinding]:
        """Return the findings that would be new if the head revision were this trial."""
        comparison = self.with_other_after(trial)
        # A trial's rewritten manifests have no ignore comments, so skip the findings that the base suppresses.
        in_base = comparison.matching_as_written.old
        return [
            new for new in comparison.new if not (new.fingerprint in in_base and in_base[new.fingerprint].suppressed)
        ]

    def is_new(self, finding: ReportedFinding) -> bool:
        return self._why_not_new(finding) is None

    def is_documented(self, finding: ReportedFinding) -> bool:
        """Return whether the finding passes because the change only documents it."""
        reason = self._why_not_new(finding)
        return reason is not None and reason.is_documented

    def suppress(self, finding: ReportedFinding) -> Suppressed | None:
        """Return a suppression with the reason why the finding is not new, or None if it is new."""
        reason = self._why_not_new(finding)
        if reason is None:
            return None
        return Suppressed(SUPPRESSOR_NAME, reason.sentence.format(revision=self.revision.name))

    def _why_not_new(self, finding: ReportedFinding) -> Reason | None:
        """Return why the finding is not new, or None if it is new. The answer is cached."""
        if finding.fingerprint not in self._reasons:
            self._reasons[finding.fingerprint] = why_not_new(finding, self)
        return self._reasons[finding.fingerprint]

    def remembered(self, finding: ReportedFinding) -> Iterator[EvidenceRow]:
        """Yield evidence rows with the finding's exposure and severity at the base revision, if they have risen."""
        if before := self.matching.old.get(finding.fingerprint):
            name = self.revision.revision
            yield from AcceptedLevel.of(before).rows(finding, f"exposure at {name}", f"severity at {name}")

    def add_edits_and_summary(self, report: Report, cautions: tuple[Caution, ...]) -> Report:
        """Return the report with the edits of each new finding, and with `since`: what is worse, fixed or revealed.

        The findings that are not new must already be suppressed.
        """
        findings = tuple(self._with_revert_advice(self.with_edits(finding)) for finding in report.findings)
        findings = tuple(self._with_why_undocumented(self._with_new_harm(finding)) for finding in findings)
        not_new = (finding for finding in findings if finding.suppressed and finding.suppressed.by == SUPPRESSOR_NAME)
        revealed = tuple(finding for finding in not_new if (reason := self._why_not_new(finding)) and reason.is_listed)
        waivers = WaiverDates(self)
        fixed = (finding for finding in self._fixed_findings(revealed) if not waivers.is_about_prolonged(finding))
        since = Since(
            self.revision.revision,
            worse=frozenset(self.matching.old.keys() & {finding.fingerprint for finding in report.unsuppressed}),
            fixed=distinct_findings(fixed),
            revealed=revealed,
            documented=tuple(map(self._as_documented, filter(self.is_documented, revealed))),
            accepted_worse=tuple(filter(self._is_accepted_and_worse, findings)),
            no_longer_judged=tuple(self._unchecked_findings()),
            edits=LazyRows(self.edit_list.all),
            named_edits=tuple(self.edit_list.named()),
            is_same=bool(self.revision.commit) and not self.revision.changed and not report.assumptions,
            has_same_systems=self.before.has_systems_of(self.after),
            cut_off=frozenset(self._callers_of_lost_hosts()),
            prolonged_waivers=tuple(waivers.prolonged),
            expired_waivers=tuple(waivers.expired),
            cautions=cautions,
            code_notes=self.code_notes,
            fails_if_not_judged=self.request.fail_on_not_judged,
        )
        return self._with_comparison(report, findings, since)

    def _with_comparison(self, report: Report, findings: tuple[ReportedFinding, ...], since: Since) -> Report:
        """Return the report with these findings and `since`, and with notes on old errors and unchecked findings."""
        # A file that was already broken doesn't block the change, so its error becomes a note.
        broken = {error.file for error in self.before.report.source_error_records}
        old_errors = [error for error in report.source_error_records if error.file in broken]
        errors = tuple(error for error in report.source_error_records if error not in old_errors)
        # Unchecked findings that have edits need no note, because reports show them next to those edits.
        unexplained = (Note(unchecked.text) for unchecked in since.no_longer_judged if not unchecked.edits)
        notes = (*report.note_records, *old_errors, *unexplained)
        return replace(report, findings=findings, since=since, source_error_records=errors, note_records=notes)

    def _as_documented(self, finding: ReportedFinding) -> ReportedFinding:
        """Return a documented finding as reports show it: unsuppressed, and with the edits that reveal it."""
        shown = replace(finding, suppressed=None)
        # `matching` copies a first manifest and measurements into the base, so their findings have no edit to show.
        has_edits = finding.severity >= WARNING and not self.matching.existed_before(finding)
        return self.with_edits(shown) if has_edits else shown

    def has_new_harm(self, finding: ReportedFinding) -> bool:
        """Return whether an existing finding harms a flow, write or successor that it spared before."""
        if finding.fingerprint in self.in_other_parents:
            return False
        return bool(self._newly_affected(finding)) or self.matching.has_newly_known_harm(finding)

    def _newly_affected(self, finding: ReportedFinding) -> Sequence[Affected]:
        """Return the flows and writes that an existing finding affects only since the change."""
        # `matching` has new measurements in its base too. What only they reveal doesn't block, but is still reported.
        return self.matching.newly_affected(finding) or self.matching_as_written.newly_affected(finding)

    def _with_new_harm(self, finding: ReportedFinding) -> ReportedFinding:
        """Return an existing finding with its new harm and the edits behind that, even if it is suppressed."""
        if not self.has_new_harm(finding):
            return finding
        from archlint.engine.gate.spread.remarks import remarks_on

        remarks = remarks_on(self._newly_affected(finding))
        edits = self.with_edits(replace(finding, suppressed=None)).edits
        return replace(finding, remarks=(*remarks, *finding.remarks), edits=edits)

    def _unchecked_findings(self) -> Iterator[UncheckedFinding]:
        """Yield the base warnings and errors that are only gone because a value was removed or relaxed."""
        hidden = self.repairs.gone_with_deleted_or_eased
        missing_a_value = {old.fingerprint for old in self.repairs.no_longer_checked}
        unchecked = missing_a_value.union(hidden)
        gone = [old for old in self.matching.gone if old.fingerprint in unchecked and old.severity >= WARNING]
        for old in distinct_findings(gone):
            edits = self.edits_that_remove_finding(hidden[old.fingerprint]) if old.fingerprint in hidden else ()
            # A finding without harm is a mistake in the manifest, which deleting its line really fixes.
            if edits and not old.harm:
                continue
            listed = tuple(edit for edit, _ in self.edit_list.grouped(edits))
            yield UncheckedFinding(old, listed[:_MAX_HIDING_EDITS], old.fingerprint in missing_a_value)

    def _callers_of_lost_hosts(self) -> Iterator[tuple[str, str]]:
        """Yield the system and name of each component that calls a host which the change removes."""
        findings = self.after.report.findings
        systems = {finding.system for finding in findings if finding.address and finding.address.type == "host"}
        for pair in map(self.matching.pair, systems):
            yield from ((pair.name, component) for component in pair.callers_of_lost_hosts())

    def with_edits(self, finding: ReportedFinding) -> ReportedFinding:
        """Return an unsuppressed finding with the edits that it follows from."""
        if finding.suppressed is not None or finding.code in MANIFEST_ERRORS or finding.edits or finding.elsewhere:
            return finding
        is_of_change = finding.code in self.codes_of_changes
        is_about_source_code = is_of_change and finding.code in self.after.report.codes_visiting(*CODE_SUBJECTS)
        if is_about_source_code:
            return finding  # an edit would quote the source code, which may hold a secret
        edits = self.edits(finding.system).to_show(finding, is_of_change=is_of_change)
        return replace(finding, edits=edits)

    def _with_revert_advice(self, finding: ReportedFinding) -> ReportedFinding:
        """Return the finding with the advice to revert its edits, unless its component is new."""
        # The Fix of a check of changes, or for another team's system, already begins with that advice.
        if not finding.edits or finding.elsewhere or finding.code in self.codes_of_changes:
            return finding
        from archlint.engine.gate.edits.rollback_advice import with_rollback

        is_added = self.matching.pair(finding.system).is_added(finding.component)
        return finding if is_added else with_rollback(finding)

    def _with_why_undocumented(self, finding: ReportedFinding) -> ReportedFinding:
        """Add to a blocking finding why the newly set values behind it don't count as documenting an old risk."""
        if finding.suppressed or finding.severity < WARNING or self.documented_risks is None:
            return finding
        return self.documented_risks.explained(finding)

    def _is_accepted_and_worse(self, finding: ReportedFinding) -> bool:
        """Return whether the finding got worse, but an existing ignore or waiver still suppresses it.

        The change then passes, so the reviewer must be told.
        """
        accepted = finding.suppressed
        if accepted is None or accepted.by not in ("inline", "waiver") or accepted.is_new:
            return False
        if self.has_new_harm(finding):
            return True
        # A waiver with `at` sets its own limit on how far the exposure may grow.
        if accepted.at is not None:
            return False
        before = self.matching.old.get(finding.fingerprint)
        return before is not None and is_worse_for_gate(finding, before) and self.is_new(finding)

    def _fixed_findings(self, revealed: Sequence[ReportedFinding]) -> Iterator[ReportedFinding]:
        """Yield the repaired old findings whose risk hasn't only taken another form.

        It has if the component gets an equally severe finding, or if less capacity or more load silences the check.
        """
        repaired = self._repaired_findings()
        if not repaired:
            return
        from archlint.engine.gate.deciding.strain import Strain

        new_findings = self._possible_replacements(revealed)
        new_by_component = self._by_component(new_findings)
        # Findings on the change itself are left out, because `repairs` has already considered their weakenings.
        risks = [finding for finding in new_findings if finding.code not in self.codes_of_changes]
        strain_in = cache(lambda system: Strain(self.edits(system), risks))
        for old in repaired:
            pair = self.matching.pair_of(old)
            strain = strain_in(pair.name)
            nearby = (
                *new_by_component[pair.name, old.component],
                *new_by_component[pair.name, pair.renamed(old.component)],
            )
            is_replaced = any(new.severity >= old.severity and not strain.separates(new, old) for new in nearby)
            if not is_replaced and not strain.hides(old, pair):
                yield old

    def _repaired_findings(self) -> list[ReportedFinding]:
        """Return the base findings that are gone because of a repair, and not because of a rename or reordering."""
        # The findings in a renamed system's old export only move to its new one, so they aren't fixed.
        renamed = {name for names in self.request.others.renamed for name in names}
        gone = (old for old in self.matching.gone if old.system not in renamed and not self.differs_only_by_form(old))
        return list(filter(self.repairs.is_fixed, gone))

    def _possible_replacements(self, revealed: Sequence[ReportedFinding]) -> list[ReportedFinding]:
        """Return the new findings, suppressed or not, and the `revealed` ones that don't remain from a partial fix."""
        # Suppressing a new finding doesn't repair the old one that it replaces.
        accepted = (finding for finding in self.after.report.findings if finding.suppressed and self.is_new(finding))
        listed = (
            finding for finding in revealed if (reason := self._why_not_new(finding)) and not reason.is_rest_of_fixed
        )
        return [*self.new, *accepted, *listed]

    def _by_component(self, findings: Iterable[ReportedFinding]) -> defaultdict[tuple[str, str], list[ReportedFinding]]:
        """Group the findings by system and component.

        If the base only had a placeholder for a component, as for an unresolved `count`, list them under that too.
        """
        groups = defaultdict(list)
        for finding in findings:
            groups[finding.system, finding.component].append(finding)
            if placeholder := self.matching.pair(finding.system).decided.get(finding.component):
                groups[finding.system, placeholder].append(finding)
        return groups
