"""Matches each finding in the head with the same finding in the base, across moves and renames."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from functools import cache, cached_property, partial

from msgspec.structs import replace

from archlint.engine.findings.fingerprint import replace_names, route_steps
from archlint.engine.findings.priority import can_spread, has_known_harm
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.suppression.worsened_findings import has_less_exposure, is_worse_for_gate
from archlint.gate.matching.finding_keys import (
    FindingKey,
    is_same_outage,
    is_same_risk_of_host,
    key_of,
    may_be_of_host,
    without_name_of_domain,
    without_name_of_operation,
)
from archlint.gate.matching.pairing import ElementPairing
from archlint.gate.matching.systems import SystemPair
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
from archlint.plugin import WARNING, Trait
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.gate.blast_radius.newly_affected import Affected
lazy from archlint.gate.matching.blast_radius_diff import BlastRadiusDiff
lazy from archlint.gate.matching.split_sends import redistributed
lazy from archlint.gate.matching.standbys import is_on_standby, own_predecessors
lazy from archlint.gate.matching.successors import Place, Successors

_KeyedFindings = list[tuple[FindingKey, ReportedFinding]]
_IDENTITIES: tuple[Callable[[FindingKey], Hashable], ...] = (
    lambda key: key,
    # The field is only where a finding stands: `replicas` becomes `replicas.min`.
    lambda key: (key.system, key.rule, key.subject, key.key),
    # A zone or host gets another name, or a component moves from one to another.
    without_name_of_domain,
)
_PREFERENCES: tuple[Callable[[ReportedFinding, ReportedFinding], bool], ...] = (
    lambda finding, base: finding.message == base.message and not is_worse_for_gate(finding, base),
    lambda finding, base: finding.evidence == base.evidence and not is_worse_for_gate(finding, base),
    lambda finding, base: not is_worse_for_gate(finding, base),
    lambda finding, base: True,
)
"""Among several findings with one key, match first those that are unchanged, and last those that got worse."""


class FindingMatches:
    """The matches between the findings of two revisions. Suppressed and subsumed findings are matched too.

    `base_finding_of` has the base finding by the fingerprint of the head finding. `unmatched_base` are the base
    findings without a match.
    """

    def __init__(self, base: RevisionSnapshot, head: RevisionSnapshot, pairing: ElementPairing | None = None) -> None:
        self._base = base
        self._head = head
        self.pairing = pairing or ElementPairing(base, head)
        self._pair_between = cache(partial(SystemPair, self.pairing))
        self.base_finding_of: dict[str, ReportedFinding] = {}
        base_findings = base.report.with_subsumed
        keyed_base = [(key_of(finding, self.pair_of(finding)), finding) for finding in base_findings]
        self._unmatched = {id(finding): (key, finding) for key, finding in keyed_base}
        self._moved: set[int] = set()
        self._predecessors: dict[str, list[ReportedFinding]] = {}
        keyed_head = [(key_of(finding), finding) for finding in head.report.with_subsumed]

        # Start with exact matches. The later steps allow for renames, shared hosts, moved work and traffic switches.
        for identity in _IDENTITIES:
            self._match(keyed_head, identity)
        if self.pairing.has_renames:
            self._match(keyed_head, self._without_changed_names)
        self._match_renamed_jobs(keyed_head)
        self._match_hosts([finding for _, finding in keyed_head])
        if keyed_base and keyed_head and self.pairing.may_move_work:
            self._match_moved_work(keyed_base, keyed_head)
        self._match_split_sends(keyed_base, keyed_head)
        if self.pairing.moves_traffic:
            self._match_standbys(base_findings, head.report.with_subsumed)
        self.unmatched_base = [finding for finding in base.report.findings if self.is_gone(finding)]

    def _match(self, keyed_head: _KeyedFindings, identity: Callable[[FindingKey], Hashable]) -> None:
        """Match the unmatched findings of both revisions that have the same `identity`, one to one."""
        candidates: dict[Hashable, list[ReportedFinding]] = {}
        for key, base in self._unmatched.values():
            candidates.setdefault(identity(key), []).append(base)
        # The preferences go from strict to loose: unchanged findings pair first, and those that got worse last.
        for fits in _PREFERENCES:
            for key, finding in keyed_head:
                if finding.fingerprint in self.base_finding_of:
                    continue
                unmatched = (base for base in candidates.get(identity(key), ()) if id(base) in self._unmatched)
                if match := next((base for base in unmatched if fits(finding, base)), None):
                    self.base_finding_of[finding.fingerprint] = match
                    del self._unmatched[id(match)]

    def _without_changed_names(self, finding_key: FindingKey) -> FindingKey:
        """Return the key without its field and with renamed elements masked, so that it is equal across a rename."""
        return replace(finding_key, key=self.pairing.without_changed_names(finding_key.key), field=())

    def _match_renamed_jobs(self, keyed_head: _KeyedFindings) -> None:
        """Match the remaining findings on drafted operations, whose names follow those of functions in the code.

        If this pairs a new write with a repaired one, the review of the code still reports it.
        """
        in_operations = ((key, finding) for key, finding in keyed_head if key.is_in_operation)
        if drafted := [(key, finding) for key, finding in in_operations if finding.excerpt is not None]:
            self._match(drafted, without_name_of_operation)

    def _match_hosts(self, head_findings: list[ReportedFinding]) -> None:
        """Match the remaining findings on a host or provider, even if another check or component now reports them."""
        for key, base_finding in list(self._unmatched.values()):
            if not may_be_of_host(base_finding):
                continue
            unmatched = (
                finding
                for finding in head_findings
                if finding.system == key.system and finding.fingerprint not in self.base_finding_of
            )
            pair = self.pair(key.system)
            for finding in unmatched:
                if is_same_outage(finding, base_finding, pair) or is_same_risk_of_host(finding, base_finding, pair):
                    self.base_finding_of[finding.fingerprint] = base_finding
                    del self._unmatched[id(base_finding)]
                    break

    def _match_moved_work(self, keyed_base: _KeyedFindings, keyed_head: _KeyedFindings) -> None:
        """Match the findings on a moved link or replaced component with those on its successor, even many to one."""
        successors = Successors(self.pairing)
        # A finding's key may name the base or the head component, so keys are compared with those names masked.
        masks = dict.fromkeys(successors.names, "*")

        def identity(key: FindingKey, place: Place) -> Hashable:
            return place, key.rule, replace_names(self._without_changed_names(key).key, masks)

        head_findings: dict[Hashable, list[ReportedFinding]] = {}
        for key, finding in keyed_head:
            head_findings.setdefault(identity(key, (key.system, key.subject)), []).append(finding)

        def successors_of(key: FindingKey, base_finding: ReportedFinding) -> list[ReportedFinding]:
            successor = successors.full_successor_of(key.system, key.subject)
            findings = head_findings.get(identity(key, successor), []) if successor else []
            if findings or not self.is_gone(base_finding):
                return findings
            # If the work is split, the finding only carries over when exactly one of the partial successors has it.
            places = successors.partial_successors_of(key.system, key.subject)
            findings = [finding for place in places for finding in head_findings.get(identity(key, place), ())]
            return findings if len(findings) == 1 else []

        inherited: dict[str, tuple[ReportedFinding, list[ReportedFinding]]] = {}
        for key, predecessor in keyed_base:
            for finding in successors_of(key, predecessor):
                _, predecessors = inherited.setdefault(finding.fingerprint, (finding, []))
                predecessors.append(predecessor)
        for finding, predecessors in inherited.values():
            self._inherit(finding, predecessors)

    def _match_split_sends(self, keyed_base: _KeyedFindings, keyed_head: _KeyedFindings) -> None:
        """Match the findings on calls or publishes to one target that the change splits or merges."""
        unmatched = [key for key, finding in keyed_head if finding.fingerprint not in self.base_finding_of]
        unmatched += (key for key, _ in self._unmatched.values())
        unmatched_rules = {key.rule for key in unmatched}
        # A split or merge needs a second send to one target, such as `calls[db#2]`, in either revision.
        if not any(key.rule in unmatched_rules and key.is_on_repeated_item for key, _ in (*keyed_base, *keyed_head)):
            return
        for finding, predecessors in redistributed(self.pairing, keyed_base, keyed_head):
            self._inherit(finding, predecessors)

    def _match_standbys(
        self, base_findings: Sequence[ReportedFinding], head_findings: Sequence[ReportedFinding]
    ) -> None:
        """Match each workload's findings with its own after a traffic switch, such as a blue-green deployment.

        Findings on a workload that is idle don't count as fixed.
        """
        for finding in head_findings:
            if predecessors := own_predecessors(finding, base_findings, self.pairing):
                self._inherit(finding, predecessors)
        for base_finding in base_findings:
            if is_on_standby(base_finding, self.pairing):
                self._unmatched.pop(id(base_finding), None)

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
        if finding.fingerprint not in self.base_finding_of or finding.severity < WARNING or self._radius_diff is None:
            return ()
        return self._radius_diff.by_fingerprint.get(finding.fingerprint, ())

    def newly_affected_in(self, trial: Analyses, finding: ReportedFinding) -> set[Affected]:
        """Return the newly affected flows and writes that are still affected in a trial of the head revision."""
        affected = set(self.newly_affected(finding))
        return (
            affected.intersection(self._radius_diff.in_trial(trial, finding))
            if affected and self._radius_diff
            else set()
        )

    def has_joined_other_outage(self, base_finding: ReportedFinding) -> bool:
        """Return whether a base finding is gone only because its component moved into another single host or zone."""
        if Trait.FAILURE_DOMAIN not in base_finding.traits or self._radius_diff is None:
            return False
        return base_finding.fingerprint in self._radius_diff.merged_outages

    @cached_property
    def _radius_diff(self) -> BlastRadiusDiff | None:
        """Return the analysis of which flows and writes existing findings newly affect, or None if none can."""
        base = self._base
        head = self._head
        if base.has_systems_of(head) and not head.request.is_what_if:
            return None
        if not any(
            can_spread(finding) and finding.fingerprint in self.base_finding_of for finding in head.report.with_subsumed
        ):
            return None
        if not base.analyses.systems or not head.analyses.systems:
            return None
        return BlastRadiusDiff(self.pairing, self._matches_of, self.unmatched_base)

    def _matches_of(self, finding: ReportedFinding) -> Sequence[ReportedFinding]:
        """Return the base findings with the same key. After a merge of components there are several."""
        base_finding = self.base_finding_of.get(finding.fingerprint)
        return self._predecessors.get(finding.fingerprint) or ([base_finding] if base_finding else [])

    def is_gone(self, base_finding: ReportedFinding) -> bool:
        """Return whether a base finding has no match in the head revision."""
        return id(base_finding) in self._unmatched

    def has_moved(self, base_finding: ReportedFinding) -> bool:
        """Return whether a base finding has gone over to a moved link, or to what replaces its component."""
        return id(base_finding) in self._moved

    def has_become_milder(self, base_finding: ReportedFinding) -> bool:
        """Return whether the head revision has the base finding with less exposure."""
        head_findings = self._head.report.with_subsumed
        return any(
            self.base_finding_of.get(finding.fingerprint) is base_finding and has_less_exposure(finding, base_finding)
            for finding in head_findings
        )

    def base_findings_of(self, system: str, component: str) -> list[ReportedFinding]:
        """Return the base findings on a component, given the head names of its system and of itself."""
        return self._base_by_component.get((system, component), [])

    @cached_property
    def _base_by_component(self) -> dict[tuple[str, str], list[ReportedFinding]]:
        """Return the base findings by the head names of their system and component."""
        groups: dict[tuple[str, str], list[ReportedFinding]] = {}
        for finding in self._base.report.findings:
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
