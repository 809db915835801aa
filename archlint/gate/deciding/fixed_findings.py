"""Decides which findings a change has fixed: the subject still works, its check ran again, and the risk is gone."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import cache, cached_property

from archlint.engine.findings.fingerprint import COMPONENT
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.reporting.causes import is_mismatch
from archlint.engine.running.runner import EVALUATION
from archlint.gate.matching.finding_keys import key_of
from archlint.plugin import Trait
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.deciding.advised import advised_lines
lazy from archlint.gate.deciding.missing_values import MissingValues
lazy from archlint.gate.deciding.retired_work import Retirement
lazy from archlint.gate.revision_pair import RevisionPair


class FixedFindings:
    """Tells the findings that are fixed from those that are only gone, or no longer checked."""

    def __init__(self, change: RevisionPair) -> None:
        self._change = change
        self._matching = change.matching
        self._causes = change.causes
        self._retirement = cache(self._retirement_in)

    def _retirement_in(self, system: str) -> Retirement:
        return Retirement(self._matching.pair(system), self._causes(system).fields)

    @cached_property
    def _weakened(self) -> set[tuple[str, str]]:
        """Return the system and name of each component or topic whose safeguards the change weakens."""
        weakened = set(_weakened_components(self._change.head.report.findings))
        for edit in self._change.edits.declared:
            if edit.has_effect("weakened"):
                location = edit.change.location
                weakened.add((edit.pair.name, edit.component, location.snapshot.line_of(location.path)))
        if not weakened:
            return set()
        advised = self._change.analysis(advised_lines)
        return {(system, component) for system, component, line in weakened if line not in advised}

    def is_fixed(self, gone: ReportedFinding) -> bool:
        """Return whether a base finding is cleared, and not only because its work was deleted or switched off."""
        if not self.is_cleared(gone) or self._matching.has_joined_other_outage(gone):
            return False
        # The base files with the head manifest may have errors and mismatches that no commit had.
        if gone.code in MANIFEST_ERRORS:
            return self._was_committed(gone)
        if is_mismatch(gone) and not self._was_committed(gone):
            return False
        return not (self._is_gone_with_retired_work(gone) or self._rests_on_base_guess(gone))

    def _was_committed(self, gone: ReportedFinding) -> bool:
        return any(gone.fingerprint == real.fingerprint for real in self._change.base.report.findings)

    def _rests_on_base_guess(self, gone: ReportedFinding) -> bool:
        """Return whether the base finding disappears when the base uses the entry points guessed for the head."""
        snapshot = self._change.copies.base_with_head_entries
        return snapshot is not None and all(gone.fingerprint != other.fingerprint for other in snapshot.report.findings)

    def is_cleared(self, gone: ReportedFinding) -> bool:
        """Return whether a base finding is gone, its check ran again, and no weaker safeguard may be the reason."""
        # A finding on the manifest's completeness disappears when any further value is set, even a bad one.
        if not self._matching.is_gone(gone) or gone.code in self._change.base.report.codes_visiting(EVALUATION):
            return False
        if gone.code in MANIFEST_ERRORS:  # these have no check, so it's enough that the file was read again
            return gone.file in self._change.head.report.sources
        pair = self._matching.pair_of(gone)
        if not self._was_checked_again(gone, pair.name):
            return False
        return not self._may_follow_from_weakening(gone)

    def _was_checked_again(self, gone: ReportedFinding, system: str) -> bool:
        """Return whether the finding's check could evaluate as much in the head as in the base."""
        report = self._change.head.report
        if system not in report.scope.systems or gone.fingerprint in self._gone_with_removed_loads_and_slos:
            return False
        if any(fault.name == gone.code for fault in report.faults):
            return False
        if gone.fingerprint in self.gone_with_deleted_or_relaxed or self._missing_values.may_be_undecided(gone):
            return False
        if any((other.system, other.component) == (gone.system, gone.component) for other in self.no_longer_checked):
            return False
        # A sum over all components, such as the cost, falls when one component's value is removed.
        if gone.path.startswith("system.") and any(
            name == system for _, name, _ in report.scope.undecided([gone.code])
        ):
            return False
        has_new_errors = len(report.source_errors) > len(self._change.base.report.source_errors)
        return not (has_new_errors or self._change.coverage_diff(system).sees_less)

    def _may_follow_from_weakening(self, gone: ReportedFinding) -> bool:
        """Return whether a base finding may be gone only because the change weakens a safeguard."""
        pair = self._matching.pair_of(gone)
        weakened = {name for system, name in self._weakened if system == pair.name}
        if not weakened:
            return False
        component = pair.renamed(gone.component)
        # An empty name stands for the values of a chart or module, which may apply to any component.
        if component in weakened or "" in weakened:
            return True
        # A finding also goes when its check compares the component with a neighbour that is now as weak.
        is_edited = any(route[1:2] == (component,) for route in self._causes(pair.name).fields)
        return not (is_edited or self._is_fixed_by_edits_outside(weakened, gone))

    def _is_fixed_by_edits_outside(self, components: set[str], gone: ReportedFinding) -> bool:
        """Return whether the finding comes back if all edits are rolled back, except those of these components."""
        pair = self._matching.pair_of(gone)
        edits = self._causes(pair.name)
        kept_routes = {(COMPONENT, name.partition("/")[0]) for name in components}
        fields_to_revert = [field for route, field in edits.fields.items() if route[:2] not in kept_routes]
        return bool(
            fields_to_revert and edits.reverting.has_finding_without(fields_to_revert, gone.code, key_of(gone, pair))
        )

    def _is_gone_with_retired_work(self, gone: ReportedFinding) -> bool:
        """Return whether a base finding is gone only because the change deletes work or switches it off."""
        pair = self._matching.pair_of(gone)
        retirement = self._retirement(pair.name)
        if retirement.takes_subject_of(gone) or retirement.disconnects(gone):
            return True
        if not retirement.components:
            return False
        # The findings of neighbours go too: a store has enough connections once its client is deleted.
        component = pair.renamed(gone.component).partition("/")[0]
        edits = self._causes(pair.name)
        if not edits.writes_field_of(component, apart_from=retirement.components):
            return True
        # The component is edited too, but that may be no repair.
        return bool(
            retirement.edits and edits.reverting.has_finding_without(retirement.edits, gone.code, key_of(gone, pair))
        )

    @cached_property
    def _gone_with_removed_loads_and_slos(self) -> set[str]:
        """Return the fingerprints of base findings that would remain if the manifest kept the removed facts."""
        if self._change.copies.head_with_base_loads_and_slos is None:
            return set()
        matching = self._change.match(self._change.documented_base, self._change.copies.head_with_base_loads_and_slos)
        return {finding.fingerprint for finding in matching.base_finding_of.values()}

    @cached_property
    def gone_with_deleted_or_relaxed(self) -> dict[str, ReportedFinding]:
        """Return the base findings that are only gone because a value was deleted or relaxed.

        The keys are base fingerprints. Each value is that finding in a copy of the head with the base values restored.
        """
        with_base_values = self._change.copies.head_with_base_values
        if with_base_values is None or not self._matching.unmatched_base:
            return {}
        matching = self._change.match(self._change.documented_base, with_base_values)
        trial_findings = with_base_values.report.with_subsumed
        restored = {
            gone.fingerprint: finding
            for finding in trial_findings
            if (gone := matching.base_finding_of.get(finding.fingerprint))
        }
        # If the base values do not fit the head's manifest, nothing shows that a finding is gone without them.
        invalid_systems = self._change.head.report.scope.systems - with_base_values.report.scope.systems
        return {
            gone.fingerprint: restored.get(gone.fingerprint, gone)
            for gone in self._matching.unmatched_base
            if gone.fingerprint in restored or self._matching.pair_of(gone).name in invalid_systems
        }

    @cached_property
    def no_longer_checked(self) -> list[ReportedFinding]:
        """Return the base findings that are gone only because the change takes away a value that they need."""
        return [gone for gone in self._matching.unmatched_base if self._missing_values.has_lost_a_value(gone)]

    @cached_property
    def _missing_values(self) -> MissingValues:
        return MissingValues(self._change)


def _weakened_components(findings: Iterable[ReportedFinding]) -> Iterator[tuple[str, str, tuple[str, int] | None]]:
    """Yield the system and name of each component whose safeguards the change weakens, and the line that does so.

    No finding on them counts as fixed: one replica needs no spread, but that is no repair. The name is empty for the
    values of a chart or module, which may be for any component.
    """
    for finding in findings:
        if Trait.WEAKENING in finding.traits and Trait.LOWERED_LIMIT not in finding.traits:
            yield finding.system, finding.component, (finding.file, finding.place.line)
