"""Finds the warnings and errors of `check` that keep a flow's target from being met.

A check declares by its traits which targets it is about, and only runs once such a target would otherwise be met.
Ignores, waivers and the configured selection don't apply, because the facts hold anyway.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import cache
from typing import Literal

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.requests.flow_reach import FlowReach, WriteReach
from archlint.analysis.requests.objectives import LatencyLimit
from archlint.analysis.requests.units import units_of
from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.registration import load_registry
from archlint.engine.running.time_limit import CHECK_TIMEOUT
from archlint.plugin import WARNING, Finding, Trait
from archlint.system.elements import Broker, Component, Consume, Element, Flow, Publish, Send, Topic, stated
lazy from archlint.engine.findings.results import Fault
lazy from archlint.engine.running.outcomes import Outcomes, Raised
lazy from archlint.engine.system_checks import SystemChecker
lazy from archlint.engine.trials import analyses_without_values

Target = Literal["availability", "error budget", "full answers", "latency", "completion"]

_FAILING = (Trait.OVERLOAD, Trait.FAILS_REQUESTS)


class TargetFinding(Struct, frozen=True):
    """A warning or error of `check`, suppressed or not, that puts one of a flow's targets at risk.

    A finding on the "error budget" is about one event that exceeds it. The target may still be met on average.
    """

    target: Target
    code: str
    message: str

    @property
    def reason(self) -> str:
        return f"{self.code}: {self.message}"


class SloFindings:
    """Looks up the worst finding on each target of these flows, which belong to related systems."""

    def __init__(self, analyses: Analyses, flows: Sequence[Flow]) -> None:
        self._units = units_of(flows[0].system)
        self._reach = FlowReach(self._units, flows)
        self._write_reach = WriteReach(self._units, flows)
        self._analyses = analyses.without_default_load
        self._raised = cache(self._run)
        self._faults: list[Fault] = []
        self._has_completion = any(stated(analyses.promises.objective(flow), "completion") for flow in flows)

    def on_availability(self, flow: Flow) -> TargetFinding | None:
        failing = self._harming(flow, self._raised(_FAILING), self._waiting_for)
        return self._worst("availability", failing)

    def on_error_budget(self, flow: Flow) -> TargetFinding | None:
        with_downtime = (raised for raised in self._raised((Trait.SPENDS_BUDGET,)) if raised.finding.exposure)
        return self._worst("error budget", self._harming(flow, with_downtime, self._waiting_for))

    def on_full_answers(self, flow: Flow) -> TargetFinding | None:
        return self._worst("full answers", self._harming(flow, self._raised(_FAILING), self._reach.calling))

    def on_latency(self, flow: Flow, limit: LatencyLimit) -> TargetFinding | None:
        slow = (raised for raised in self._raised((Trait.SLOWS_REQUESTS,)) if _is_about(raised, flow, limit))
        on_its_path = [raised for raised in slow if self._is_on_path(flow, raised.subject)]
        overloaded = self._harming(flow, self._raised(_FAILING), self._waiting_for)
        return self._worst("latency", (*on_its_path, *overloaded))

    def on_completion(self, flow: Flow, background: Collection[Element], target: float) -> TargetFinding | None:
        """Return the worst finding on the elements of the flow's `background` work, or on what its requests need."""
        lost_data = self._raised((Trait.LOSES_DATA,))
        candidates = (*self._raised(_FAILING), *self._raised((Trait.DELAYS_WORK,)), *lost_data)
        delaying = (
            raised
            for raised in candidates
            if any(element in background and self._is_counted(flow, raised, element) for element in _affected(raised))
            and _is_late(raised, target)
        )
        # A request that fails never starts its work.
        return self._worst("completion", (*delaying, *self._harming(flow, self._raised(_FAILING), self._waiting_for)))

    def _worst(self, target: Target, all_raised: Iterable[Raised]) -> TargetFinding | None:
        """Return the worst finding, or else a check that failed, because it may have had one."""
        worst = max(all_raised, key=lambda raised: (raised.severity, raised.check.when), default=None)
        if worst is None:
            reason = "The check failed, so a risk may be missing"
            return next((TargetFinding(target, fault.name, reason) for fault in self._faults), None)
        assumption = worst.finding.assumes and f". Assumes {worst.finding.assumes}"
        return TargetFinding(target, worst.check.code, worst.finding.message + assumption)

    def _run(self, traits: tuple[Trait, ...]) -> list[Raised]:
        """Return the warnings and errors of the checks with one of these traits, on what the flows use."""
        # Lost data in a datastore is a matter of its RPO.
        outcomes = _run_checks(self._analyses, traits, _holds_messages if Trait.LOSES_DATA in traits else self._is_used)
        self._faults += outcomes.faults
        return [raised for raised in (*outcomes.raised, *outcomes.subsumed) if raised.severity >= WARNING]

    def _is_used(self, subject: Element) -> bool:
        flows_at = self._reach.using if self._has_completion else self._reach.calling
        return subject.component is None or bool(flows_at(subject.component))

    def _harming(
        self, flow: Flow, all_raised: Iterable[Raised], flows_at: Callable[[Element], int]
    ) -> Iterator[Raised]:
        """Yield the findings that name the flow, or that name no flow and affect its requests."""
        for raised in filter(_is_beyond_limit, all_raised):
            if named := _flows_named(raised.finding):
                # Each analysis creates its own flow for a service's SLO.
                is_harmed = any((other.system, other.path) == (flow.system, flow.path) for other in named)
            else:
                reached = (element for element in _affected(raised) if self._has(flows_at(element), flow))
                is_harmed = any(self._is_counted(flow, raised, element) for element in reached)
            if is_harmed:
                yield raised

    def _waiting_for(self, element: Element) -> int:
        topics = element.topics.values() if isinstance(element, Broker) else ()
        return self._reach.waiting_for((element, *topics))

    def _is_on_path(self, flow: Flow, subject: Element) -> bool:
        return subject.component is None or self._has(self._reach.calling(subject), flow)

    def _is_counted(self, flow: Flow, raised: Raised, element: Element) -> bool:
        """Return whether the flow has the kind of access to the element that the finding's limit counts."""
        traits = (*raised.check.traits, *raised.finding.traits)
        if Trait.WRITE_LIMIT in traits:
            return self._has(self._write_reach.using(element), flow)
        if Trait.READ_LIMIT in traits and isinstance(element, Component):
            return self._has(self._reach.needing_reads(element), flow)
        return True

    def _has(self, flows: int, flow: Flow) -> bool:
        return bool(flows & self._units.origins.of(flow))


def _run_checks(analyses: Analyses, traits: tuple[Trait, ...], is_subject: Callable[[Element], bool]) -> Outcomes:
    """Run the checks that have one of these traits."""
    registry = load_registry(deferred=True)
    checks = [check for check in registry.checks if check.default and not set(traits).isdisjoint(check.traits)]
    checker = SystemChecker(
        analyses.systems.values(),
        uniform_settings(checks),
        analyses,
        CHECK_TIMEOUT,
        registry.distributions,
        lambda paths: analyses_without_values(analyses, paths),
        is_trial=True,
        is_reached=is_subject,
    )
    return checker.run(checks)


def _is_beyond_limit(raised: Raised) -> bool:
    """Return whether the finding is more than a warning that a limit is near."""
    return raised.finding.exposure is None or exceeds(raised.finding.exposure, 1.0)


def _is_late(raised: Raised, target: float) -> bool:
    return _is_beyond_limit(raised) if raised.finding.delay is None else exceeds(raised.finding.delay, target)


def _holds_messages(element: Element) -> bool:
    return isinstance(element, Broker | Topic | Publish | Consume)


def _affected(raised: Raised) -> Sequence[Element]:
    """Return the elements whose requests or messages the finding harms."""
    if raised.finding.affects is not None:
        return raised.finding.affects
    return (raised.subject if isinstance(raised.subject, Send | Consume) else raised.finding.at,)


def _fields_named(finding: Finding) -> list[tuple[Element, str]]:
    return [(finding.at, finding.field), *((related.at, related.field) for related in finding.related)]


def _flows_named(finding: Finding) -> list[Flow]:
    """Return the flows that the finding points at as a whole, or by their availability target."""
    named = (element for element, field in _fields_named(finding) if field in ("", "slo", "slo.availability"))
    return [element for element in named if isinstance(element, Flow)]


def _is_about(raised: Raised, flow: Flow, limit: LatencyLimit) -> bool:
    """Return whether the finding points at this target, or at one of the flow's entry point that is no stricter."""
    for element, field in _fields_named(raised.finding):
        is_as_lax = element is flow.entry and (stated(element.spec, limit.field) or 0.0) >= limit.seconds
        if field == limit.field and (element is flow or is_as_lax):
            return True
    return False
