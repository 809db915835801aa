"""Compares the blast radius of a finding with the one it had in the base commit."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from functools import cached_property

from msgspec import Struct

from archlint.analysis.requests.slo_scope import is_best_effort
from archlint.plugin import Trait
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.blast_radius.added_writes import added_writes
lazy from archlint.gate.blast_radius.flow_impact import BlastRadius, FlowImpact
lazy from archlint.system.elements import Flow

FlowName = tuple[str, str]
"""The names of a system and of one of its flows."""


class Affected(Struct, frozen=True):
    """A flow that a finding newly reaches, or the target of a harmful write that it newly duplicates.

    `is_first` means that the finding reached none of its flows before. `is_delay` means that only queued work waits.
    """

    name: str
    is_write: bool
    blocks: bool
    is_first: bool = False
    is_delay: bool = False


class NewlyAffected:
    """Finds what findings affect only in the head. `head_name` returns the name that a base flow has there."""

    def __init__(self, base: BlastRadius, head: BlastRadius, head_name: Callable[[Flow], FlowName]) -> None:
        self._base = base
        self._head = head
        self._head_name = head_name

    def by(self, finding: ReportedFinding, base_findings: Sequence[ReportedFinding]) -> list[Affected]:
        """Return the flows and writes that the finding affects, but that the matching `base_findings` didn't."""
        base_findings = [
            base_finding for base_finding in base_findings if self._base.subject_of(base_finding) is not None
        ]
        return [*self._flows(finding, base_findings), *self._writes(finding, base_findings)] if base_findings else []

    def _flows(self, finding: ReportedFinding, base_findings: Sequence[ReportedFinding]) -> Iterator[Affected]:
        """Yield the flows that the finding harms now but didn't reach before. Sets of flows are bit masks."""
        base_impacts = [
            impacts for base_finding in base_findings if (impacts := self._base.impacts_of(base_finding, finding))
        ]
        # Both revisions list their kinds of impact in the same order, so they are compared by position.
        for position, impact in enumerate(self._head.impacts_of(finding, head_finding=finding)):
            unreached_in_base = self._existing_flows
            for impacts in base_impacts:
                # A base finding with other traits may have fewer kinds of impact.
                base_impact = impacts[min(position, len(impacts) - 1)]
                unreached_in_base &= ~self._renumbered(base_impact.reached)
            yield from self._harmed(unreached_in_base, impact, finding, blocks=impact.blocks)
            # A new flow loses nothing that it had, so even a critical one is only listed.
            yield from self._harmed(self._new_critical_flows, impact, finding, blocks=False)

    def _harmed(self, flows: int, impact: FlowImpact, finding: ReportedFinding, *, blocks: bool) -> Iterator[Affected]:
        """Yield each flow in the bit mask `flows` that the impact harms significantly, except best-effort ones."""
        for flow in self._head.units.flows_in(impact.harmed & flows):
            if not is_best_effort(flow) and impact.matters_to(flow):
                name = flow.name if flow.system.name == finding.system else flow.label
                is_first = not impact.harmed & ~flows
                yield Affected(name, is_write=False, blocks=blocks, is_first=is_first, is_delay=impact.is_delay)

    def _writes(self, finding: ReportedFinding, base_findings: Sequence[ReportedFinding]) -> list[Affected]:
        """Return the targets to which the finding's retry or redelivery now duplicates more harmful writes."""
        subject = self._head.subject_of(finding)
        if subject is None or {Trait.IRREVERSIBLE, Trait.DUPLICATE_WRITE}.isdisjoint(finding.traits):
            return []
        base_subjects = list(filter(None, map(self._base.subject_of, base_findings)))
        added = added_writes(self._base.writes, base_subjects, self._head.writes, subject)
        return [Affected(write.name or write.called, is_write=True, blocks=True) for write in added]

    @cached_property
    def _existing_flows(self) -> int:
        """Return a bit mask of the head's flows that the base has too."""
        return self._renumbered(self._base.units.origins.of(*self._base.flows))

    @cached_property
    def _new_critical_flows(self) -> int:
        """Return a bit mask of the critical flows that the change adds."""
        critical = (flow for flow in self._head.flows if flow.spec.tier == "critical")
        return self._head.units.origins.of(*critical) & ~self._existing_flows

    def _renumbered(self, base_flows: int) -> int:
        """Convert a bit mask of base flows into the mask of the same flows in the head."""
        flows = 0
        for shift, group in self._flows_by_shift.items():
            moved = base_flows & group
            flows |= moved << shift if shift >= 0 else moved >> -shift
        return flows

    @cached_property
    def _flows_by_shift(self) -> dict[int, int]:
        """Map each distance that a flow's bit moves from base to head to a bit mask of those base flows.

        Each flow has one bit, so inserting a flow shifts all later ones by 1. Grouping them by shift lets `_renumbered`
        convert a whole mask in a few operations.
        """
        head_bits = {(flow.system.name, flow.name): self._head.units.origins.of(flow) for flow in self._head.flows}
        groups: dict[int, int] = defaultdict(int)
        for flow in self._base.flows:
            if head_bit := head_bits.get(self._head_name(flow)):
                base_bit = self._base.units.origins.of(flow)
                groups[head_bit.bit_length() - base_bit.bit_length()] |= base_bit
        return groups
