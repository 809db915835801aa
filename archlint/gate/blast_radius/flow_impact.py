"""Finds whom the findings of one revision affect: the flows they reach, and the writes they duplicate."""

from __future__ import annotations

from collections.abc import Callable
from functools import cache, cached_property

from msgspec import Struct

from archlint.analysis.requests.flow_reach import FlowReach, WriteReach
from archlint.analysis.requests.units import units_of
from archlint.analysis.technology import behaves
from archlint.engine.findings.places import route_of
from archlint.engine.findings.priority import exceeds_a_limit, is_single_point, loses_data
from archlint.engine.trials import analyses_without_values
from archlint.plugin import Trait
from archlint.system.elements import Cache, Component, Datastore, Element, Flow, Send, System
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.analysis.duplicates.repeated_writes import RepeatedWrites
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.engine.running.origins import Origins
lazy from archlint.gate.blast_radius.outages import ReportedOutage, flows_with_own_hits


class FlowImpact(Struct, frozen=True):
    """One way in which a finding affects flows. `harmed` and `reached` are bit masks over `Units.origins`.

    A flow is newly affected if it is `harmed` now, and was not `reached` in the base commit. Of these, only the flows
    that `matters_to` accepts are reported.
    """

    harmed: int
    reached: int
    blocks: bool
    matters_to: Callable[[Flow], bool] = lambda _: True
    is_delay: bool = False


class BlastRadius:
    """The flows and writes that findings affect in one linked workspace, which has at least one system."""

    def __init__(self, analyses: Analyses) -> None:
        self._analyses = analyses
        systems = analyses.systems.values()
        self.units = units_of(next(iter(systems)))
        self.flows = [flow for system in systems for flow in system.flows.values()]
        self._reach = FlowReach(self.units, self.flows)
        self._write_reach = WriteReach(self.units, self.flows)
        self._elements_of = cache(_elements_by_route)

    @cached_property
    def without_guesses(self) -> BlastRadius:
        """Return the blast radius without the calls that an importer only guessed."""
        guessed = Origins(self._analyses.systems.values()).guessed
        certain = analyses_without_values(self._analyses, guessed) if guessed else None
        return BlastRadius(certain) if certain else self

    @cached_property
    def writes(self) -> RepeatedWrites:
        return RepeatedWrites(self._analyses)

    def subject_of(self, finding: ReportedFinding) -> Element | None:
        """Return the component, call, publish or consumer that a finding is about, or None if it is not linked."""
        name, route = finding.subject
        system = self._analyses.systems.get(name)
        return None if system is None else self._elements_of(system).get(route)

    def outage_of(self, finding: ReportedFinding) -> ReportedOutage | None:
        subject = self.subject_of(finding)
        if not is_single_point(finding) or not isinstance(subject, Component):
            return None
        return ReportedOutage(finding, subject, self._analyses)

    def impacts_of(self, finding: ReportedFinding, head_finding: ReportedFinding) -> list[FlowImpact]:
        """Return how the finding affects flows. Findings with one key list the same kinds, in the same order.

        `finding` may be from either revision. Its match `head_finding` decides whether a limit applies to reads or
        writes, so that both revisions count the same flows. Sets of flows are bit masks.
        """
        subject = self.subject_of(finding)
        if subject is None or not self.flows:
            return []
        if outage := self.outage_of(finding):
            return self._impacts_of_outage(outage)
        if loses_data(finding):
            return self._impacts_of_data_loss(subject)
        if Trait.IRREVERSIBLE in finding.traits:
            return self._impacts_of_writes(subject)
        needing = self._reach.needing(subject)
        counted = self._counted_by_limit(head_finding, subject)
        impacts = [FlowImpact(harmed=counted, reached=counted, blocks=exceeds_a_limit(finding))]
        # Reads and writes usually share machines, so a flow that the limit doesn't count may still be slowed down.
        if isinstance(subject, Component) and not behaves(subject, "limits-reads-and-writes-apart"):
            impacts.append(FlowImpact(harmed=needing & ~counted, reached=needing, blocks=False))
        return impacts

    def _counted_by_limit(self, finding: ReportedFinding, subject: Element) -> int:
        """Return a bit mask of the flows that need the subject with an access that the finding's limit counts."""
        if Trait.WRITE_LIMIT in finding.traits:
            return self._write_reach.needing(subject)
        if Trait.READ_LIMIT in finding.traits and isinstance(subject, Component):
            return self._reach.needing_reads(subject)
        return self._reach.needing(subject)

    def _impacts_of_outage(self, outage: ReportedOutage) -> list[FlowImpact]:
        """Return the flows that the outage takes down, then those whose queued work it holds up.

        Sets of flows are bit masks.
        """
        waiting = self._reach.waiting_for(outage.lost)
        stopped = waiting
        if outage.points:
            # The outage analysis also covers read replicas, expiring fallbacks and alternatives that fail together,
            # so its result replaces the estimate for each flow that it has analysed individually.
            analysed = self._individually_analysed_flows
            down_in_analysis = self.units.origins.of(*outage.hit_flows)
            stopped = (down_in_analysis & analysed) | (waiting & ~analysed)
        needing = 0
        for component in outage.lost:
            needing |= self._reach.needing(component)
        delayed = needing & ~waiting
        return [
            FlowImpact(harmed=stopped, reached=stopped, blocks=True, matters_to=outage.is_significant_for),
            FlowImpact(delayed, needing | stopped, blocks=True, matters_to=outage.breaks_later_work_of, is_delay=True),
        ]

    def _impacts_of_data_loss(self, subject: Element) -> list[FlowImpact]:
        """Return the flows that write the data at risk, then those that may write it, as bit masks.

        A writer only blocks a change if it didn't use the store before: a reader was already exposed to the loss.
        """
        if not isinstance(subject, Datastore | Cache):
            return self._impacts_of_writes(subject)
        using = self._reach.using(subject)
        writing = self._write_reach.accessing(subject, "write")
        with_unset_access = self._write_reach.accessing(subject, access=None)
        may_write = writing | with_unset_access
        return [
            FlowImpact(harmed=writing, reached=using, blocks=True),
            FlowImpact(harmed=may_write, reached=may_write, blocks=False),
        ]

    def _impacts_of_writes(self, subject: Element) -> list[FlowImpact]:
        """Return the flows whose writes or messages are lost or duplicated, then those that get there by a read.

        Only the first kind blocks a change. Sets of flows are bit masks.
        """
        sending_work = self._working_with(subject)
        writing = self._write_reach.using(subject)
        return [
            FlowImpact(harmed=sending_work & writing, reached=writing, blocks=True),
            FlowImpact(harmed=sending_work & ~writing, reached=self._reach.using(subject), blocks=False),
        ]

    def _working_with(self, subject: Element) -> int:
        """Return a bit mask of the flows that make this call or publish, or send work to this element."""
        return self._reach.making(subject) if isinstance(subject, Send) else self._reach.sending_work_to(subject)

    @cached_property
    def _individually_analysed_flows(self) -> int:
        """Return a bit mask of the flows that `SinglePoint.hits` lists individually."""
        return self.units.origins.of(*flows_with_own_hits(self._analyses))


def _elements_by_route(system: System) -> dict[str, Element]:
    elements = (*system.components.values(), *system.sends, *system.consumes)
    return {route_of(element): element for element in elements}
