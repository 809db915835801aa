"""Matches each finding of the newer revision with the same finding of the older one, across moves and renames."""

from __future__ import annotations

from collections.abc import Callable, Hashable
from functools import cache, cached_property, partial
from typing import TYPE_CHECKING

from archlint.engine.comparing.loading.sides import Side
from archlint.engine.comparing.matching.pairing import Pairing
from archlint.engine.comparing.matching.parts import Part, part_at
from archlint.engine.comparing.matching.risks import (
    Risk,
    has_less_exposure,
    is_same_outage,
    is_same_risk_of_host,
    is_worse_for_gate,
    may_be_of_host,
    risk_of,
    without_name_of_domain,
)
from archlint.engine.comparing.matching.systems import Pair
from archlint.engine.findings.fingerprint import replace_names, route_steps
from archlint.engine.findings.results import ReportedFinding
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.comparing.matching.takeovers import Place

_Risks = list[tuple[Risk, ReportedFinding]]
_IDENTITIES: tuple[Callable[[Risk], Hashable], ...] = (
    lambda risk: risk,
    # The field is only where a finding stands: `replicas` becomes `replicas.min`.
    lambda risk: (risk.system, risk.rule, risk.thing, risk.key),
    # A zone or host gets another name, or a component moves from one to another.
    without_name_of_domain,
)
_PREFERENCES: tuple[Callable[[ReportedFinding, ReportedFinding], bool], ...] = (
    lambda finding, before: finding.evidence == before.evidence and not is_worse_for_gate(finding, before),
    lambda finding, before: not is_worse_for_gate(finding, before),
    lambda finding, before: True,
)
"""Among several findings of one risk, match first those with the same figures, and last those that got worse."""


class Matching:
    """The matches between the findings of two revisions. Suppressed and subsumed findings are matched too.

    `old` has the old finding by the fingerprint of the new one. `gone` are the old findings without a match.
    """

    def __init__(self, before: Side, after: Side, pairing: Pairing | None = None) -> None:
        self._before = before
        self._after = after
        self.pairing = pairing or Pairing(before, after)
        self._pair_between = cache(partial(Pair, self.pairing))
        self.old: dict[str, ReportedFinding] = {}
        older = before.report.with_subsumed
        old_risks = [(risk_of(finding, self.pair_of(finding)), finding) for finding in older]
        self._unmatched = {id(finding): (risk, finding) for risk, finding in old_risks}
        self._moved: set[int] = set()
        self._predecessors: dict[str, list[ReportedFinding]] = {}
        newer = [(risk_of(finding), finding) for finding in after.report.with_subsumed]
        for identity in _IDENTITIES:
            self._match(newer, identity)
        if self.pairing.has_renames:
            self._match(newer, self._without_changed_names)
        self._match_hosts([finding for _, finding in newer])
        if old_risks and newer and self.pairing.may_move_work:
            self._match_moved_work(old_risks, newer)
        self.gone = [finding for finding in before.report.findings if self.is_gone(finding)]

    def _match(self, newer: _Risks, identity: Callable[[Risk], Hashable]) -> None:
        """Match the unmatched findings of both sides that have the same `identity`, one to one."""
        candidates: dict[Hashable, list[ReportedFinding]] = {}
        for risk, before in self._unmatched.values():
            candidates.setdefault(identity(risk), []).append(before)
        for fits in _PREFERENCES:
            for risk, finding in newer:
                if finding.fingerprint in self.old:
                    continue
                free = (before for before in candidates.get(identity(risk), ()) if id(before) in self._unmatched)
                if match := next((before for before in free if fits(finding, before)), None):
                    self.old[finding.fingerprint] = match
                    del self._unmatched[id(match)]

    def _without_changed_names(self, risk: Risk) -> Risk:
        return replace(risk, key=self.pairing.without_changed_names(risk.key), field=())

    def _match_hosts(self, newer: list[ReportedFinding]) -> None:
        """Match the unmatched findings on a host or provider that are one risk under another code or component."""
        for risk, before in list(self._unmatched.values()):
            if not may_be_of_host(before):
                continue
            free = (
                finding for finding in newer if finding.system == risk.system and finding.fingerprint not in self.old
            )
            pair = self.pair(risk.system)
            for finding in free:
                if is_same_outage(finding, before, pair) or is_same_risk_of_host(finding, before, pair):
                    self.old[finding.fingerprint] = before
                    del self._unmatched[id(before)]
                    break

    def _match_moved_work(self, older: _Risks, newer: _Risks) -> None:
        """Give the findings of a moved link or a replaced component to what takes its place. A merge gets several."""
        from archlint.engine.comparing.matching.takeovers import Takeovers

        takeovers = Takeovers(self.pairing)
        masks = dict.fromkeys(takeovers.names, "*")

        def identity(risk: Risk, place: Place) -> Hashable:
            return place, risk.rule, replace_names(self._without_changed_names(risk).key, masks)

        by_identity: dict[Hashable, list[ReportedFinding]] = {}
        for risk, finding in newer:
            by_identity.setdefault(identity(risk, (risk.system, risk.thing)), []).append(finding)
        inherited: dict[str, tuple[ReportedFinding, list[ReportedFinding]]] = {}
        for risk, before in older:
            place = takeovers.successor_of(risk.system, risk.thing)
            findings = by_identity.get(identity(risk, place), []) if place else []
            if not findings and self.is_gone(before):
                # A risk goes with a part of the work only if it stays one risk.
                places = takeovers.heirs_of(risk.system, risk.thing)
                findings = [finding for place in places for finding in by_identity.get(identity(risk, place), ())]
                findings = findings if len(findings) == 1 else []
            for finding in findings:
                inherited.setdefault(finding.fingerprint, (finding, []))[1].append(before)
        for finding, predecessors in inherited.values():
            self._inherit(finding, predecessors)

    def _inherit(self, finding: ReportedFinding, predecessors: list[ReportedFinding]) -> None:
        """Match a finding with an old one of what it replaces. Its own match stays if only that was as bad."""
        for before in predecessors:
            self._unmatched.pop(id(before), None)
            self._moved.add(id(before))
        own = self.old.get(finding.fingerprint)
        older = [*predecessors, own] if own else predecessors
        as_bad = [before for before in older if not is_worse_for_gate(finding, before)]
        self._predecessors[finding.fingerprint] = as_bad
        self.old[finding.fingerprint] = as_bad[0] if as_bad else older[-1]

    def existed_before(self, finding: ReportedFinding) -> bool:
        """Return whether the older revision has the finding, and it is no worse now."""
        before = self.old.get(finding.fingerprint)
        if before is None or is_worse_for_gate(finding, before):
            return False
        return not self._is_for_further_flow(finding, before)

    def _is_for_further_flow(self, finding: ReportedFinding, before: ReportedFinding) -> bool:
        """Return whether a successor has a finding of what it replaces, and a flow that did not reach that."""
        older = self._predecessors.get(finding.fingerprint, [before])
        if not finding.harm or all(old.component == finding.component for old in older):
            return False
        # The risk of a link or a zone is the same for each component that has it.
        thing = risk_of(finding).thing
        part = part_at(finding.system, thing)
        if part is None or part.route != thing:
            return False
        old_parts = [Part(old.system, part.namespace, old.component) for old in older]
        is_renamed = self.pairing.is_stated(part) and self.pairing.former.get(part) in old_parts
        if not is_renamed and finding.fingerprint not in self._predecessors:
            return False
        from archlint.engine.comparing.matching.reach import has_further_flow

        return has_further_flow(part, old_parts, self.pairing)

    def is_gone(self, old: ReportedFinding) -> bool:
        """Return whether an old finding has no match in the newer revision."""
        return id(old) in self._unmatched

    def has_moved(self, old: ReportedFinding) -> bool:
        """Return whether an old finding has gone over to a moved link, or to what replaces its component."""
        return id(old) in self._moved

    def has_eased(self, old: ReportedFinding) -> bool:
        """Return whether the newer revision has the old finding with less exposure."""
        newer = self._after.report.with_subsumed
        return any(self.old.get(finding.fingerprint) is old and has_less_exposure(finding, old) for finding in newer)

    def old_findings_of(self, system: str, component: str) -> list[ReportedFinding]:
        """Return the old findings on a component, given the newer names of its system and of itself."""
        return self._old_by_component.get((system, component), [])

    @cached_property
    def _old_by_component(self) -> dict[tuple[str, str], list[ReportedFinding]]:
        """Return the old findings by the newer names of their system and component."""
        groups: dict[tuple[str, str], list[ReportedFinding]] = {}
        for finding in self._before.report.findings:
            pair = self.pair_of(finding)
            groups.setdefault((pair.name, pair.renamed(finding.component)), []).append(finding)
        return groups

    def pair(self, system: str) -> Pair:
        """Return both revisions of the system that has this name in the newer one."""
        return self._pair_between(self.pairing.old_name(system), system)

    def pair_of(self, old: ReportedFinding) -> Pair:
        """Return the system of an older finding, paired with the system that has its subject now."""
        pairing = self.pairing
        system = pairing.moved(old.system, route_steps(old.path))[0] if pairing.has_renames else old.system
        return self._pair_between(old.system, system)
