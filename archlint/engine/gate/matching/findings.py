"""Matches each finding in the head with the same finding in the base, across moves and renames."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from functools import cache, cached_property, partial
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import replace_names, route_steps
from archlint.engine.findings.priority import can_spread, has_known_harm
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.gate.matching.finding_keys import (
    FindingKey,
    has_less_exposure,
    is_same_outage,
    is_same_risk_of_host,
    is_worse_for_gate,
    key_of,
    may_be_of_host,
    without_name_of_domain,
)
from archlint.engine.gate.matching.pairing import ElementPairing
from archlint.engine.gate.matching.systems import SystemPair
from archlint.engine.gate.snapshots.revision_snapshot import RevisionSnapshot
from archlint.plugin import WARNING, Trait
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.analysis.analyses import Analyses
    from archlint.engine.gate.matching.spreads import Spreads
    from archlint.engine.gate.matching.successors import Place
    from archlint.engine.gate.spread.newly_affected import Affected

_Risks = list[tuple[FindingKey, ReportedFinding]]
_IDENTITIES: tuple[Callable[[FindingKey], Hashable], ...] = (
    lambda risk: risk,
    # The field is only where a finding stands: `replicas` becomes `replicas.min`.
    lambda risk: (risk.system, risk.rule, risk.subject, risk.key),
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


class FindingMatches:
    """The matches between the findings of two revisions. Suppressed and subsumed findings are matched too.

    `old` has the old finding by the fingerprint of the new one. `gone` are the old findings without a match.
    """

    def __init__(self, base: RevisionSnapshot, head: RevisionSnapshot, pairing: ElementPairing | None = None) -> None:
        self._before = base
        self._after = head
        self.pairing = pairing or ElementPairing(base, head)
        self._pair_between = cache(partial(SystemPair, self.pairing))
        self.base_finding_of: dict[str, ReportedFinding] = {}
        base_findings = base.report.with_subsumed
        base_risks = [(key_of(finding, self.pair_of(finding)), finding) for finding in base_findings]
        self._unmatched = {id(finding): (risk, finding) for risk, finding in base_risks}
        self._moved: set[int] = set()
        self._predecessors: dict[str, list[ReportedFinding]] = {}
        head_risks = [(key_of(finding), finding) for finding in head.report.with_subsumed]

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
            self._match_standbys(base_findings, head.report.with_subsumed)
        self.unmatched_base = [finding for finding in base.report.findings if self.is_gone(finding)]

    def _match(self, head_risks: _Risks, identity: Callable[[FindingKey], Hashable]) -> None:
        """Match the unmatched findings of both sides that have the same `identity`, one to one."""
        candidates: dict[Hashable, list[ReportedFinding]] = {}
        for risk, base in self._unmatched.values():
            candidates.setdefault(identity(risk), []).append(base)
        # The preferences go from strict to loose: unchanged findings pair first, and those that got worse last.
        for fits in _PREFERENCES:
            for risk, finding in head_risks:
                if finding.fingerprint in self.base_finding_of:
                    continue
                unmatched = (base for base in candidates.get(identity(risk), ()) if id(base) in self._unmatched)
                if match := next((base for base in unmatched if fits(finding, base)), None):
                    self.base_finding_of[finding.fingerprint] = match
                    del self._unmatched[id(match)]

    def _without_changed_names(self, risk: FindingKey) -> FindingKey:
        """Return the risk without its field and with renamed parts masked, so that it is equal across a rename."""
        return replace(risk, key=self.pairing.without_changed_names(risk.key), field=())

    def _match_hosts(self, head_findings: list[ReportedFinding]) -> None:
        """Match the remaining findings on a host or provider, even if another check or component now reports them."""
        for risk, base in list(self._unmatched.values()):
            if not may_be_of_host(base):
                continue
            unmatched = (
                finding
                for finding in head_findings
                if finding.system == risk.system and finding.fingerprint not in self.base_finding_of
            )
            pair = self.pair(risk.system)
            for finding in unmatched:
                if is_same_outage(finding, base, pair) or is_same_risk_of_host(finding, base, pair):
                    self.base_finding_of[finding.fingerprint] = base
                    del self._unmatched[id(base)]
                    break

    def _match_moved_work(self, base_risks: _Risks, head_risks: _Risks) -> None:
        """Match the findings on a moved link or replaced component with those on its successor, even many to one."""
        from archlint.engine.gate.matching.successors import Successors

        successors = Successors(self.pairing)
        # A finding's key may name the old or the new component, so keys are compared with those names masked.
        masks = dict.fromkeys(successors.names, "*")

        def identity(risk: FindingKey, place: Place) -> Hashable:
            return place, risk.rule, replace_names(self._without_changed_names(risk).key, masks)

        head_findings: dict[Hashable, list[ReportedFinding]] = {}
        for risk, finding in head_risks:
            head_findings.setdefault(identity(risk, (risk.system, risk.subject)), []).append(finding)

        def successors_of(risk: FindingKey, base_finding: ReportedFinding) -> list[ReportedFinding]:
            successor = successors.full_successor_of(risk.system, risk.subject)
            findings = head_findings.get(identity(risk, successor), []) if successor else []
            if findings or not self.is_gone(base_finding):
                return findings
            # If the work is split, the finding only carries over when exactly one of the new parts has it.
            places = successors.partial_successors_of(risk.system, risk.subject)
            findings = [finding for place in places for finding in head_findings.get(identity(risk, place), ())]
            return findings if len(findings) == 1 else []

        inherited: dict[str, tuple[ReportedFinding, list[ReportedFinding]]] = {}
        for risk, base in base_risks:
            for finding in successors_of(risk, base):
                _, predecessors = inherited.setdefault(finding.fingerprint, (finding, []))
                predecessors.append(base)
        for finding, predecessors in inherited.values():
            self._inherit(finding, predecessors)

    def _match_split_sends(self, base_risks: _Risks, head_risks: _Risks) -> None:
        """Match the findings on calls or publishes to one target that the change splits or merges."""
        unmatched = [risk for risk, finding in head_risks if finding.fingerprint not in self.base_finding_of]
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
        for base in base_findings:
            if is_on_standby(base, self.pairing):
                self._unmatched.pop(id(base), None)

    def _inherit(self, finding: ReportedFinding, predecessors: list[ReportedFinding]) -> None:
        """Match a head finding with one of the base findings whose risk it takes over, and mark those as moved.

        Prefer the first that was at least as bad. Failing that, keep the existing match, or take the last predecessor.
        """
        for base in predecessors:
            self._unmatched.pop(id(base), None)
            self._moved.add(id(base))
        direct_match = self.base_finding_of.get(finding.fingerprint)
        candidates = [*predecessors, direct_match] if direct_match else predecessors
        as_bad = [base for base in candidates if not is_worse_for_gate(finding, base)]
        self._predecessors[finding.fingerprint] = [base for base in candidates if base.severity >= finding.severity]
        self.base_finding_of[finding.fingerprint] = as_bad[0] if as_bad else candidates[-1]

    def existed_before(self, finding: ReportedFinding) -> bool:
        """Return whether the base revision has the finding, and it is no worse now."""
        base = self.base_finding_of.get(finding.fingerprint)
        return base is not None and not is_worse_for_gate(finding, base) and not self.has_blocking_new_harm(finding)

    def has_blocking_new_harm(self, finding: ReportedFinding) -> bool:
        """Return whether an existing finding does new harm that blocks, whatever its severity and exposure are."""
        return any(affected.blocks for affected in self.newly_affected(finding)) or self.has_newly_known_harm(finding)

    def has_newly_known_harm(self, finding: ReportedFinding) -> bool:
        """Return whether the harm is known for this component, but was only assumed for the one it replaces."""
        matches = self._matches_of(finding) if has_known_harm(finding) else ()
        is_successor = all(base.subject != finding.subject for base in matches)
        return bool(matches) and is_successor and all(Trait.ASSUMED_HARM in base.traits for base in matches)

    def newly_affected(self, finding: ReportedFinding) -> tuple[Affected, ...]:
        """Return the flows and the harmful writes that a matched finding affects only in the head revision."""
        if finding.fingerprint not in self.base_finding_of or finding.severity < WARNING or self._spreads is None:
            return ()
        return self._spreads.by_fingerprint.get(finding.fingerprint, ())

    def newly_affected_in(self, trial: Analyses, finding: ReportedFinding) -> set[Affected]:
        """Return the newly affected flows and writes that are still affected in a trial of the head revision."""
        affected = set(self.newly_affected(finding))
        return affected.intersection(self._spreads.in_trial(trial, finding)) if affected and self._spreads else set()

    def has_joined_other_outage(self, base: ReportedFinding) -> bool:
        """Return whether an old finding is gone only because its component moved into another single host or zone."""
        if Trait.FAILURE_DOMAIN not in base.traits or self._spreads is None:
            return False
        return base.fingerprint in self._spreads.merged_outages

    @cached_property
    def _spreads(self) -> Spreads | None:
        """Return the analysis of which flows and writes existing findings newly affect, or None if none can."""
        base = self._before
        head = self._after
        if base.has_systems_of(head) and not head.request.is_what_if:
            return None
        if not any(
            can_spread(finding) and finding.fingerprint in self.base_finding_of for finding in head.report.with_subsumed
        ):
            return None
        if not base.analyses.systems or not head.analyses.systems:
            return None
        from archlint.engine.gate.matching.spreads import Spreads

        return Spreads(self.pairing, self._matches_of, self.unmatched_base)

    def _matches_of(self, finding: ReportedFinding) -> Sequence[ReportedFinding]:
        """Return the base findings of the same risk. After a merge of components there are several."""
        base = self.base_finding_of.get(finding.fingerprint)
        return self._predecessors.get(finding.fingerprint) or ([base] if base else [])

    def is_gone(self, base: ReportedFinding) -> bool:
        """Return whether an old finding has no match in the head revision."""
        return id(base) in self._unmatched

    def has_moved(self, base: ReportedFinding) -> bool:
        """Return whether an old finding has gone over to a moved link, or to what replaces its component."""
        return id(base) in self._moved

    def has_eased(self, base: ReportedFinding) -> bool:
        """Return whether the head revision has the old finding with less exposure."""
        head_findings = self._after.report.with_subsumed
        return any(
            self.base_finding_of.get(finding.fingerprint) is base and has_less_exposure(finding, base)
            for finding in head_findings
        )

    def base_findings_of(self, system: str, component: str) -> list[ReportedFinding]:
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
        return self._pair_between(self.pairing.base_name(system), system)

    def pair_of(self, base: ReportedFinding) -> SystemPair:
        """Return the system of a base finding, paired with the system that has its subject now."""
        pairing = self.pairing
        system = pairing.moved(base.system, route_steps(base.path))[0] if pairing.has_renames else base.system
        return self._pair_between(base.system, system)
