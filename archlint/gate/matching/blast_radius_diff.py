"""Finds, for the matched findings of two revisions, the flows and writes that each has spread to."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from functools import cache, cached_property

from archlint.analysis.memo import remembering
from archlint.engine.findings.fingerprint import COMPONENT
from archlint.engine.findings.priority import can_spread, is_single_point
from archlint.gate.blast_radius.flow_impact import BlastRadius
from archlint.gate.blast_radius.newly_affected import Affected, FlowName, NewlyAffected
from archlint.gate.matching.elements import ElementId
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.matching.pairing import ElementPairing
lazy from archlint.system.elements import Flow

_Findings = Sequence["ReportedFinding"]


class BlastRadiusDiff:
    """The flows and writes that existing findings newly affect.

    `matches_of` returns the base findings that match a head finding, and `unmatched_base` are those without a match.
    """

    def __init__(
        self, pairing: ElementPairing, matches_of: Callable[[ReportedFinding], _Findings], unmatched_base: _Findings
    ) -> None:
        self._pairing = pairing
        self._matches_of = matches_of
        self._unmatched_base = unmatched_base
        self._base = BlastRadius(pairing.base.analyses)
        self._head = BlastRadius(pairing.head.analyses)
        self._radius_in = cache(BlastRadius)
        self._compared_with = cache(lambda head: NewlyAffected(self._base, head, self._head_name))

    @cached_property
    def by_fingerprint(self) -> dict[str, tuple[Affected, ...]]:
        """Return what each finding newly affects. That includes the findings it subsumes."""
        with remembering():
            findings = self._pairing.head.report.with_subsumed
            return {finding.fingerprint: self._newly_affected_by(finding, self._head) for finding in findings}

    def in_trial(self, trial: Analyses, finding: ReportedFinding) -> tuple[Affected, ...]:
        """Return what the finding would newly affect if the head revision were this trial."""
        with remembering():
            return self._newly_affected_by(finding, self._radius_in(trial))

    @cached_property
    def merged_outages(self) -> set[str]:
        """Return the fingerprints of base outages whose component now fails with another domain of the same kind."""
        with remembering():
            return {
                base_finding.fingerprint
                for finding in self._pairing.head.report.with_subsumed
                for base_finding in self._ended_outages_in(finding)
                if finding.severity >= base_finding.severity and self._has_same_domain_kind(finding, base_finding)
            }

    def _has_same_domain_kind(self, finding: ReportedFinding, base_finding: ReportedFinding) -> bool:
        outage = self._head.outage_of(finding)
        base_outage = self._base.outage_of(base_finding)
        return bool(outage and base_outage and outage.domain_kinds & base_outage.domain_kinds)

    def _newly_affected_by(self, finding: ReportedFinding, head: BlastRadius) -> tuple[Affected, ...]:
        """Return the flows and writes that an existing finding, or one that it subsumes, newly affects."""
        affected: list[Affected] = []
        subsumed = self._subsumed_by.get((finding.code, finding.system, finding.path), ())
        for candidate in (finding, *subsumed):
            if not can_spread(candidate) or not self._matches_of(candidate):
                continue
            base_findings = [*self._matches_of(candidate), *self._ended_outages_in(candidate)]
            newly_affected = self._compared_with(head).by(candidate, base_findings)
            # Relinking without guessed calls is expensive, so do it only to confirm a result.
            if newly_affected and head.without_guesses is not head:
                newly_affected = self._compared_with(head.without_guesses).by(candidate, base_findings)
            affected += newly_affected
        return tuple(dict.fromkeys(affected))

    def _ended_outages_in(self, finding: ReportedFinding) -> Iterator[ReportedFinding]:
        """Yield the former single points of failure among the components that this outage takes down.

        Their flows were already at risk, so a partial fix passes, such as a second replica in the same zone.
        """
        outage = self._head.outage_of(finding) if self._ended_outages else None
        if not outage:
            return
        for lost in outage.lost:
            yield from self._ended_outages.get(ElementId(lost.system.name, COMPONENT, lost.name), ())

    @cached_property
    def _ended_outages(self) -> dict[ElementId, list[ReportedFinding]]:
        """Return the base's single points of failure that the head no longer reports, by their component."""
        by_component = defaultdict(list)
        for base_finding in filter(is_single_point, filter(can_spread, self._unmatched_base)):
            by_component[
                self._pairing.head_element(ElementId(base_finding.system, COMPONENT, base_finding.component))
            ].append(base_finding)
        return by_component

    @cached_property
    def _subsumed_by(self) -> dict[tuple[str, str, str], list[ReportedFinding]]:
        """Return the subsumed findings by the code, system and path of each finding that replaces them."""
        replaced = defaultdict(list)
        for finding in self._pairing.head.report.subsumed:
            for shown in finding.replaced_by:
                replaced[shown].append(finding)
        return replaced

    def _head_name(self, flow: Flow) -> FlowName:
        element = self._pairing.head_element(ElementId(flow.system.name, "flows", flow.name))
        return element.system, element.name
