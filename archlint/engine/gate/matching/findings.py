"""Matches each finding in the head with the same finding in the base, across moves and renames."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from functools import cache, cached_property, partial
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import replace_names, route_steps
from archlint.engine.findings.priority import can_spread, has_known_harm
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.gate.loading.sides import CheckedRevision
from archlint.engine.gate.matching.pairing import Pairing
from archlint.engine.gate.matching.risks import (
    Risk,
    has_less_exposure,
    is_same_outage,
    is_same_risk_of_host,
    is_worse_for_gate,
    may_be_of_host,
    risk_of,
    without_name_of_domain,
)
from archlint.engine.gate.matching.systems import SystemPair
from archlint.plugin import WARNING, Trait
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.analysis.analyses import Analyses
    from archlint.engine.gate.matching.spreads import Spreads
    from archlint.engine.gate.matching.takeovers import Place
    from archlint.engine.gate.spread.newly_affected import Affected

_Risks = list[tuple[Risk, ReportedFinding]]
_IDENTITIES: tuple[Callable[[Risk], Hashable], ...] = (
    lambda risk: risk,
    # The field is only where a finding stands: `replicas` becomes `replicas.min`.
    lambda risk: (risk.system, risk.rule, risk.thing, risk.key),
    # A zone or host gets another name, or a component moves from one to another.
    without_name_of_domain,
)
_PREFERENCES: tuple[Callable[[ReportedFinding, ReportedFinding], bool], ...] = (
    lambda finding, before: finding.message == before.message and not is_worse_for_gate(finding, before),
    lambda finding, before: finding.evidence == before.evidence and not is_worse_for_gate(finding, before),
    lambda finding, before: not is_worse_for_gate(finding, before),
    lambda finding, before: True,
)
"""Among several findings of one risk, match first those that are unchanged, and last those that got worse."""


class Matching:
    """The matches between the findings of two revisions. Suppressed and subsumed findings are matched too.

    `old` has the old finding by the fingerprint of the new one. `gone` are the old findings without a match.
    """

    def __init__(self, before: CheckedRevision, after: CheckedRevision, pairing: Pairing | None = None) -> None:
        self._before = before
        self._after = after
        self.pairing = pairing or Pairing(before, after)
        self._pair_between = cache(partial(SystemPair, self.pairing))
        self.old: dict[str, ReportedFinding] = {}
        base_findings = before.report.with_subsumed
        base_risks = [(risk_of(finding, self.pair_of(finding)), finding) for finding in base_findings]
        self._unmatched = {id(finding): (risk, finding) for risk, finding in base_risks}
        self._moved: set[int] = set()
        self._predecessors: dict[str, list[ReportedFinding]] = {}
        head_risks = [(risk_of(finding), finding) for finding in after.report.with_subsumed]

        # Start with exact matches. The later steps allow for renames, shared hosts, moved work and traffic switches.
        for identity in _IDENTITIES:
            self._match(head_risks, identity)
        if self.pairing.has_renames:
            self._match(head_risks, self._without_changed_names)
        self._match_hosts([finding for _, finding in head_risks])
        if base_risks and head_risks and self.pairing.may_move_work:
            self._match_moved_work(base_risks, head_risks)
        self._match_split_sends(base_risks, head_risks)
        if self.pairing.moves_traffic:
            self._match_standbys(base_findings, after.report.with_subsumed)
        self.gone = [finding for finding in before.report.findings if self.is_gone(finding)]

    def _match(self, head_risks: _Risks, identity: Callable[[Risk], Hashable]) -> None:
        """Match the unmatched findings of both sides that have the same `identity`, one to one."""
        candidates: dict[Hashable, list[ReportedFinding]] = {}
        for risk, before in self._unmatched.values():
            candidates.setdefault(identity(risk), []).append(before)
        # The preferences go from strict to loose: unchanged findings pair first, and those that got worse last.
        for fits in _PREFERENCES:
            for risk, finding in head_risks:
                if finding.fingerprint in self.old:
                    continue
                unmatched = (before for before in candidates.get(identity(risk), ()) if id(before) in self._unmatched)
                if match := next((before for before in unmatched if fits(finding, before)), None):
                    self.old[finding.fingerprint] = match
                    del self._unmatched[id(match)]

    def _without_changed_names(self, risk: Risk) -> Risk:
        """Return the risk without its field and with renamed parts masked, so that it is equal across a rename."""
        return replace(risk, key=self.pairing.without_changed_names(risk.key), field=())

    def _match_hosts(self, head_findings: list[ReportedFinding]) -> None:
        """Match the remaining findings on a host or provider, even if another check or component now reports them."""
        for risk, before in list(self._unmatched.values()):
            if not may_be_of_host(before):
                continue
            unmatched = (
                finding
                for finding in head_findings
                if finding.system == risk.system and finding.fingerprint not in self.old
            )
            pair = self.pair(risk.system)
            for finding in unmatched:
                if is_same_outage(finding, before, pair) or is_same_risk_of_host(finding, before, pair):
                    self.old[finding.fingerprint] = before
                    del self._unmatched[id(before)]
                    break

    def _match_moved_work(self, base_risks: _Risks, head_risks: _Risks) -> None:
        """Match the findings on a moved link or replaced component with those on its successor, even many to one."""
        from archlint.engine.gate.matching.takeovers import Takeovers

        takeovers = Takeovers(self.pairing)
        # A finding's key may name the old or the new component, so keys are compared with those names masked.
        masks = dict.fromkeys(takeovers.names, "*")

        def identity(risk: Risk, place: Place) -> Hashable:
            return place, risk.rule, replace_names(self._without_changed_names(risk).key, masks)

        head_findings: dict[Hashable, list[ReportedFinding]] = {}
        for risk, finding in head_risks:
            head_findings.setdefault(identity(risk, (risk.system, risk.thing)), []).append(finding)

        def successors_of(risk: Risk, base_finding: ReportedFinding) -> list[ReportedFinding]:
            successor = takeovers.successor_of(risk.system, risk.thing)
            findings = head_findings.get(identity(risk, successor), []) if successor else []
            if findings or not self.is_gone(base_finding):
                return findings
            # If the work is split, the finding only carries over when exactly one of the new parts has it.
            places = takeovers.heirs_of(risk.system, risk.thing)
            findings = [finding for place in places for finding in head_findings.get(identity(risk, place), ())]
            return findings if len(findings) == 1 else []

        inherited: dict[str, tuple[ReportedFinding, list[ReportedFinding]]] = {}
        for risk, before in base_risks:
            for finding in successors_of(risk, before):
                _, predecessors = inherited.setdefault(finding.fingerprint, (finding, []))
                predecessors.append(before)
        for finding, predecessors in inherited.values():
            self._inherit(finding, predecessors)

    def _match_split_sends(self, base_risks: _Risks, head_risks: _Risks) -> None:
        """Match the findings on calls or publishes to one target that the change splits or merges."""
        unmatched = [risk for risk, finding in head_risks if finding.fingerprint not in self.old]
        unmatched += (risk for risk, _ in self._unmatched.values())
        unmatched_rules = {risk.rule for risk in unmatched}
        # A split or merge needs a second send to one target, such as `calls[db#2]`, in either revision.
        if not any(risk.rule in unmatched_rules and risk.is_on_repeated_item for risk, _ in (*base_risks, *head_risks)):
            return
        from archlint.engine.gate.matching.split_sends import redistributed

        for finding, predecessors in redistributed(self.pairing, base_risks, head_risks):
            self._inherit(finding, predecessors)

    def _match_standbys(
        self, base_findings: Sequence[ReportedFinding], head_findings: Sequence[ReportedFinding]
    ) -> None:
        """Match each workload's findings with its own after a traffic switch, such as a blue-green deployment.

        Findings on a workload that is idle don't count as fixed.
        """
        from archlint.engine.gate.matching.standbys import is_on_standby, own_predecessors

        for finding in head_findings:
            if predecessors := own_predecessors(finding, base_findings, self.pairing):
                self._inherit(finding, predecessors)
        for before in base_findings:
            if is_on_standby(before, self.pairing):
                self._unmatched.pop(id(before), None)

    def _inherit(self, finding: ReportedFinding, predecessors: list[ReportedFinding]) -> None:
        """Match a head finding with one of the base findings whose risk it takes over, and mark those as moved.

        Prefer the first that was at least as bad. Failing that, keep the existing match, or take the last predecessor.
        """
        for before in predecessors:
            self._unmatched.pop(id(before), None)
            self._moved.add(id(before))
        direct_match = self.old.get(finding.fingerprint)
        candidates = [*predecessors, direct_match] if direct_match else predecessors
        as_bad = [before for before in candidates if not is_worse_for_gate(finding, before)]
        self._predecessors[finding.fingerprint] = [
            before for before in candidates if before.severity >= finding.severity
        ]
        self.old[finding.fingerprint] = as_bad[0] if as_bad else candidates[-1]

    def existed_before(self, finding: ReportedFinding) -> bool:
        """Return whether the base revision has the finding, and it is no worse now."""
        before = self.old.get(finding.fingerprint)
        return before is not None and not is_worse_for_gate(finding, before) and not self.has_blocking_new_harm(finding)

    def has_blocking_new_harm(self, finding: ReportedFinding) -> bool:
        """Return whether an existing finding does new harm that blocks, whatever its severity and exposure are."""
        return any(affected.blocks for affected in self.newly_affected(finding)) or self.has_newly_known_harm(finding)

    def has_newly_known_harm(self, finding: ReportedFinding) -> bool:
        """Return whether the harm is known for this component, but was only assumed for the one it replaces."""
        matches = self._matches_of(finding) if has_known_harm(finding) else ()
        is_successor = all(old.subject != finding.subject for old in matches)
        return bool(matches) and is_successor and all(Trait.ASSUMED_HARM in old.traits for old in matches)

    def newly_affected(self, finding: ReportedFinding) -> tuple[Affected, ...]:
        """Return the flows and the harmful writes that a matched finding affects only in the head revision."""
        if finding.fingerprint not in self.old or finding.severity < WARNING or self._spreads is None:
            return ()
        return self._spreads.by_fingerprint.get(finding.fingerprint, ())

    def newly_affected_in(self, trial: Analyses, finding: ReportedFinding) -> set[Affected]:
        """Return the newly affected flows and writes that are still affected in a trial of the head revision."""
        affected = set(self.newly_affected(finding))
        return affected.intersection(self._spreads.in_trial(trial, finding)) if affected and self._spreads else set()

    def has_joined_other_outage(self, old: ReportedFinding) -> bool:
        """Return whether an old finding is gone only because its component moved into another single host or zone."""
        if Trait.FAILURE_DOMAIN not in old.traits or self._spreads is None:
            return False
        return old.fingerprint in self._spreads.merged_outages

    @cached_property
    def _spreads(self) -> Spreads | None:
        """Return the analysis of which flows and writes existing findings newly affect, or None if none can."""
        before = self._before
        after = self._after
        if before.has_systems_of(after) and not after.request.is_what_if:
            return None
        if not any(can_spread(finding) and finding.fingerprint in self.old for finding in after.report.with_subsumed):
            return None
        if not before.analyses.systems or not after.analyses.systems:
            return None
        from archlint.engine.gate.matching.spreads import Spreads

        return Spreads(self.pairing, self._matches_of, self.gone)

    def _matches_of(self, finding: ReportedFinding) -> Sequence[ReportedFinding]:
        """Return the base findings of the same risk. After a merge of components there are several."""
        before = self.old.get(finding.fingerprint)
        return self._predecessors.get(finding.fingerprint) or ([before] if before else [])

    def is_gone(self, old: ReportedFinding) -> bool:
        """Return whether an old finding has no match in the head revision."""
        return id(old) in self._unmatched

    def has_moved(self, old: ReportedFinding) -> bool:
        """Return whether an old finding has gone over to a moved link, or to what replaces its component."""
        return id(old) in self._moved

    def has_eased(self, old: ReportedFinding) -> bool:
        """Return whether the head revision has the old finding with less exposure."""
        head_findings = self._after.report.with_subsumed
        return any(
            self.old.get(finding.fingerprint) is old and has_less_exposure(finding, old) for finding in head_findings
        )

    def old_findings_of(self, system: str, component: str) -> list[ReportedFinding]:
        """Return the old findings on a component, given the new names of its system and of itself."""
        return self._old_by_component.get((system, component), [])

    @cached_property
    def _old_by_component(self) -> dict[tuple[str, str], list[ReportedFinding]]:
        """Return the old findings by the new names of their system and component."""
        groups: dict[tuple[str, str], list[ReportedFinding]] = {}
        for finding in self._before.report.findings:
            pair = self.pair_of(finding)
            groups.setdefault((pair.name, pair.renamed(finding.component)), []).append(finding)
        return groups

    def pair(self, system: str) -> SystemPair:
        """Return both revisions of the system that has this name in the head."""
        return self._pair_between(self.pairing.old_name(system), system)

    def pair_of(self, old: ReportedFinding) -> SystemPair:
        """Return the system of a base finding, paired with the system that has its subject now."""
        pairing = self.pairing
        system = pairing.moved(old.system, route_steps(old.path))[0] if pairing.has_renames else old.system
        return self._pair_between(old.system, system)
