"""Finds the risks that a change only documents, by checking the base commit with its new values and peaks."""

from __future__ import annotations

from functools import cache, cached_property

from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import exceeds
from archlint.common.phrases import listed
from archlint.engine.findings.results import FindingRemark, ReportedFinding, with_first_remarks, with_remarks
from archlint.engine.running.worse import has_worsened
from archlint.gate.diff.declared_values import as_base_rewrites, newly_declared_links, newly_declared_values
from archlint.gate.diff.fields import ChangedField, rollback_of
from archlint.gate.matching.findings import FindingMatches
from archlint.plugin import WARNING
lazy from archlint.gate.diff.accompanying import AccompanyingEdits
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot

_MAX_PEAK_GROWTH = 2


class DocumentedRisks:
    """The findings that follow from new values or updated peaks. Its diffs start from the documented base."""

    def __init__(self, change: RevisionPair) -> None:
        self._change = change
        self._revision = change.context.revision
        self._options = change.context.options
        names = (pair.name for pair in change.edits.pairs_with_edited_manifest)
        self._changes = {pair: change.edits.diff(pair) for pair in map(change.matching.pair, names)}
        self._matching_with = cache(self._match_with)

    def __contains__(self, finding: ReportedFinding) -> bool:
        """Return whether the base has the finding too, once it gets the values that the change only documents."""
        return self._existed_with(self._documenting_values, finding) or self.is_worsened_by_peaks(finding)

    def is_worsened_by_peaks(self, finding: ReportedFinding) -> bool:
        """Return whether the base has the finding at this severity, and only updated peaks make it worse."""
        if not self._updated_peaks or finding.severity < WARNING:
            return False
        with_old_peaks = self._matching_with(self._documenting_values) or self._change.matching
        base = with_old_peaks.base_finding_of.get(finding.fingerprint)
        if base is None or base.severity < finding.severity or with_old_peaks.existed_before(finding):
            return False
        # A waiver's `at` is a limit that a team has chosen, so it holds whatever the cause is.
        if base.suppressed and has_worsened(finding.exposure, base.suppressed.highest_at):
            return False
        if not self._existed_with((*self._documenting_values, *self._updated_peaks), finding):
            return False
        # The tolerance grows with the peaks, so the other edits must also pass on their own.
        trial = self._head_with_old_peaks
        in_trial = self._change.match(trial, self._change.head).base_finding_of.get(finding.fingerprint)
        return in_trial is None or self._change.match(with_old_peaks.pairing.base, trial).existed_before(in_trial)

    def with_peaks(self, finding: ReportedFinding) -> ReportedFinding:
        """Return a finding that updated peaks make worse, with a remark that names their old and new values."""
        lines = {(edit.file, edit.line) for edit in self._change.with_edits(replace(finding, suppressed=None)).edits}
        causes = [peak for peak in self._updated_peaks if peak.either.snapshot.line_of(peak.either.path) in lines]
        peaks = causes or self._updated_peaks
        rises = [f"'{peak.route[1]}' rises from {peak.base.text} to {peak.either.text}" for peak in peaks if peak.base]
        return with_first_remarks(finding, FindingRemark(f"It is worse because the peak of {listed(rises)}"))

    def newly_declared_in(self, pair: SystemPair) -> list[ChangedField]:
        """Return a system's newly set values whose code and deployment settings are unchanged.

        They only document the system, even if this run blocks their findings.
        """
        return [value for value, co_edited_file in self._co_edited_files.get(pair, {}).items() if not co_edited_file]

    def explained(self, finding: ReportedFinding) -> ReportedFinding:
        """Return a blocking finding with a remark if only related edits keep it from being documentation."""
        pairs = filter(self._may_document, self._changes)
        files = {value: file for pair in pairs for value, file in self._co_edited_files[pair].items() if file}
        if not files or not self._existed_with((*self._documenting_values, *files), finding):
            return finding
        names = listed(sorted(set(files.values())))
        remark = f"This doesn't count as documentation, because the change also edits what decides it, in {names}"
        return with_remarks(finding, FindingRemark(remark))

    @cached_property
    def _documenting_values(self) -> tuple[ChangedField, ...]:
        """Return the newly set values and newly declared links that may pass as documentation, for all systems."""
        pairs = filter(self._may_document, self._changes)
        return tuple(value for pair in pairs for value in (*self.newly_declared_in(pair), *newly_declared_links(pair)))

    @cached_property
    def _updated_peaks(self) -> dict[ChangedField, SystemPair]:
        """Map each flow's peak that at most doubles to its system, if the author could suppress findings anyway."""
        pairs = self._changes if self._options.allow_new_ignores else ()
        return {field: pair for pair in pairs for field in self._changes[pair] if _is_updated_peak(field)}

    @cached_property
    def _head_with_old_peaks(self) -> RevisionSnapshot:
        rewrites = [rollback_of(peak, pair) for peak, pair in self._updated_peaks.items()]
        return self._change.head_with(rewrites) or self._change.head

    @cached_property
    def _co_edited_files(self) -> dict[SystemPair, dict[ChangedField, str]]:
        """Map each system's newly set values to the file whose code or setting changes with them, or to ""."""
        return {pair: self._find_co_edited_files(pair) for pair in self._changes}

    def _find_co_edited_files(self, pair: SystemPair) -> dict[ChangedField, str]:
        """Map each newly set value to the file in which its code or setting changes too, or to ""."""
        values = list(newly_declared_values(self._changes[pair], pair.pairing))
        if not values or len(self._revision.changed) < 2:  # the manifest is one of them
            return dict.fromkeys(values, "")
        edits = AccompanyingEdits(pair, self._revision)
        return {value: edits.file_changed_with(value.either) for value in values}

    def _may_document(self, pair: SystemPair) -> bool:
        """Return whether newly set fields may pass as documentation of what production already had.

        They may in a live manifest, or if the author could suppress the finding anyway.
        """
        return pair.head_draft is not None or self._options.allow_new_ignores

    def _existed_with(self, values: tuple[ChangedField, ...], finding: ReportedFinding) -> bool:
        """Return whether the base revision has the finding once these values are written into it."""
        # A finding without harm is a mistake in the manifest, which production can't have had.
        matching = self._matching_with(values) if finding.harm else None
        return matching is not None and matching.existed_before(finding)

    def _match_with(self, values: tuple[ChangedField, ...]) -> FindingMatches | None:
        """Check the base with these values written into it, and match its findings with the head's."""
        base = self._change.base_with(list(as_base_rewrites(values)))
        return self._change.match(base, self._change.head) if base else None


def _is_updated_peak(field: ChangedField) -> bool:
    """Return whether the edit raises the peak of an existing flow to at most double."""
    base = field.base.value if field.base else None
    head = field.head.value if field.head else None
    is_peak = field.route[0] == "flows" and field.route[2:] == ("peak",)
    if not is_peak or not isinstance(base, int | float) or not isinstance(head, int | float):
        return False
    # Rates per second are rounded, so `400/min` is slightly more than twice `200/min`.
    return 0 < base < head and not exceeds(head, _MAX_PEAK_GROWTH * base)
