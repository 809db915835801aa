"""Derives the state of each flow, as its users see it, from the end of a cascade."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator
from functools import cache, cached_property, partial
from operator import attrgetter
from typing import Literal, get_args

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import Domain
from archlint.analysis.cascades.answers import FailureRates
from archlint.analysis.cascades.cascade import Cascade, OutOfSlots, answers_after, cascade
from archlint.analysis.cascades.ejection import EjectedComponent
from archlint.analysis.cascades.expiry import Expired, Timely
from archlint.analysis.cascades.minimal_sets import failing_between
from archlint.analysis.cascades.occupancy import FullPool
from archlint.analysis.cascades.paths import SLIGHT, FailingPaths, SlowPaths
from archlint.analysis.cascades.workers import Needed, start_of
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.operations.allowances import allowance_of
from archlint.analysis.operations.probes import deep_probes
from archlint.analysis.replication.failover import is_automatic
from archlint.analysis.requests.paths import Entry
from archlint.analysis.requests.started_work import is_background_work
from archlint.analysis.requests.units import Step, starts_of, units_of
from archlint.analysis.unhandled_messages import Unhandled, unhandled_after
from archlint.analysis.values import Known
from archlint.checks.findings.counts import show_all
from archlint.common.phrases import listed_names
from archlint.plugin import show
from archlint.queries.impact_notes import components_in_doubt
from archlint.queries.impact_overloads import overload_text
from archlint.queries.impact_shortages import shortages
from archlint.queries.ranking import entries
from archlint.system.elements import (
    Call,
    Component,
    Consume,
    DependsOn,
    Element,
    Flow,
    Publish,
    Service,
    Topic,
    given,
    stated,
)
from archlint.system.naming import name_targets

type State = Literal[
    "down", "partly down", "at risk", "interrupted", "degraded", "slower", "late", "not known", "untouched"
]
STATES: tuple[State, ...] = get_args(State.__value__)
"""The worst first."""

FAILING = ("down", "partly down")

QUIET = ("late", "not known", "untouched")
"""States in which users are not known to notice anything yet."""

type _CallTarget = tuple[Element | None, Component]
"""A call or other dependency, and one component that serves it."""
type _Effect = tuple[State, tuple[str, ...], str]
"""A state, the path to its cause, and the reason."""


class AffectedFlow(Struct, frozen=True):
    """A flow after the failure. Shares refer to its requests, `rate` is per second at peak, and times are in seconds.

    `path` lists the components from the entry point to the one that stops responding. `budget_used` is the error budget
    used per hour. `failing` treats calls with a `share` as independent, while `at_most` assumes that different requests
    make them. `risk` explains why the share may be higher than `failing`. `afterwards` is the state that lasts
    once the requests of an interrupted flow succeed again.
    """

    flow: str
    state: State
    failing: float
    reduced: float
    rate: float | None
    path: tuple[str, ...]
    reason: str
    budget_used: float | None
    budget_gone: float | None
    at_most: float
    risk: str = ""
    afterwards: State = "untouched"

    @property
    def failing_bound(self) -> float:
        """Return the failing share to report: the worst case, or the expected share if `risk` says why it may grow."""
        return self.failing if self.risk else self.at_most

    @property
    def budget_lasts(self) -> float | None:
        """Return the seconds until the error budget is used up at the reported failure rate, or None if unknown."""
        seconds_at_expected_rate = self.budget_gone
        if seconds_at_expected_rate is None:
            return None
        # This matches `failing_bound`: the expected share with a `risk`, and otherwise the worst case.
        if self.risk:
            return seconds_at_expected_rate
        worst_case_failing = self.at_most
        return seconds_at_expected_rate * self.failing / worst_case_failing


def flow_states(analyses: Analyses, end: Cascade, waiting: Cascade) -> dict[Entry, AffectedFlow]:
    """Return the state of each flow at the end of a cascade, by its entry."""
    view = FlowStates(analyses, end, waiting)
    return {entry: view.of(entry) for entry in entries(analyses)}


class FlowStates:
    """Computes each flow's state after a cascade. `waiting` is the cascade if all calls that may hang do hang."""

    def __init__(self, analyses: Analyses, cascade: Cascade, waiting: Cascade) -> None:
        self._analyses = analyses
        self._cascade = cascade
        self._if_hanging = waiting
        outages = analyses.outages
        losses = analyses.outages.losses
        answers = cascade.answers
        self._shortages = shortages(analyses, cascade)

        providers = losses.providers
        self._full_responses = answers
        # Non-degraded responses need their own failure rates only if a fallback or cache can hide a failure.
        edges = (edge for part in answers.touched for edge in part.incoming)
        if any(edge.kind == "backed_by" or providers(edge, fully=True) != providers(edge) for edge in edges):
            self._full_responses = answers_after(
                outages, cascade.loss, cascade.refused, fully=True, pools=cascade.full_pools
            )

        self._paths = FailingPaths(answers)
        self._paths_if_hanging = FailingPaths(waiting.answers)
        self._degraded_paths = FailingPaths(self._full_responses)

        self._units = units_of(next(iter(analyses.systems.values())))
        self._unhandled = cache(partial(unhandled_after, analyses, answers))
        self._needed = Needed(losses.graph)

        self._doubts = components_in_doubt(analyses, cascade)
        self._doubtful_needed = Needed(losses.graph, among=self._doubts)
        self._probed = _failing_probes(cascade)
        self._probed_needed = Needed(losses.graph, among=self._probed)

        self._pools = {call.caller: pool for call, pool in cascade.full_pools.items()}
        down: list[Component | Domain] = [part for part, share in cascade.refused.items() if share >= 1]
        self._failing_range = partial(failing_between, outages, elements=[*down, *cascade.loss.domains], shared={})
        self._label = cache(attrgetter("label"))

    @cached_property
    def _deadlines(self) -> Timely:
        """Return the analysis of which requests miss their deadlines at the end of the cascade."""
        return self._deadlines_after(self._cascade)

    @cached_property
    def _deadlines_if_hanging(self) -> Timely:
        """Return the analysis of missed deadlines for the case that more calls hang."""
        return self._deadlines_after(self._if_hanging)

    def _deadlines_after(self, end: Cascade) -> Timely:
        """Return the analysis of which requests time out, for the entry points that a cascade affects."""
        callers = (entry for entry in entries(self._analyses) if start_of(entry)[0] in end.answers.callers)
        return Timely(self._analyses.outages, end, callers)

    @cached_property
    def _slow_paths(self) -> SlowPaths:
        """Return the finder of the paths on which requests wait longest."""
        return SlowPaths(self._deadlines.delays)

    def of(self, entry: Flow | Component) -> AffectedFlow:
        """Return the effect of the loss on a flow or entry: state, failing share, cause and use of error budget."""
        any_responses = self._cascade.answers
        full_responses = self._full_responses
        missed_deadline = self._deadlines.first.get(entry) if self._cascade.loss.slow else None
        if missed_deadline is not None:  # requests that miss their deadline fail too
            any_responses = self._deadlines.answers()
            full_responses = self._deadlines.answers(fully=True)
        failing = any_responses.failing(entry)
        failing_or_degraded = full_responses.failing(entry) if failing < 1 else 1.0

        failing_if_hanging, risk = self._risk(entry, failing)
        state, path, reason = self._state(entry, failing, failing_or_degraded, risk)
        if missed_deadline is not None and failing > self._cascade.answers.failing(entry) + SLIGHT:
            # Missed deadlines add failures, so report them as the cause.
            _, slow_path = self._slowest(entry)
            path = self._labels(slow_path)
            reason = _timeout_text(missed_deadline)

        budget = allowance_of(entry) if isinstance(entry, Flow) else None
        rate = _peak_rate(self._analyses, entry)
        at_most = self._worst_case_failing(entry, state, failing, failing_if_hanging)
        risk_reason = ""
        if state in FAILING and risk is not None:
            _, _, risk_reason = risk
        return AffectedFlow(
            flow=entry.label,
            state=state,
            failing=failing,
            reduced=max(0.0, failing_or_degraded - failing),
            rate=rate,
            path=path,
            reason=reason,
            budget_used=None if budget is None else 3600 * failing,
            budget_gone=None if budget is None or failing <= SLIGHT else budget.allowed / failing,
            at_most=at_most,
            risk=risk_reason,
        )

    def _worst_case_failing(self, entry: Entry, state: State, failing: float, failing_if_hanging: float) -> float:
        """Return the highest failing share, if partial failures hit different requests and slow calls hang."""
        at_most = failing
        if SLIGHT < failing < 1 - SLIGHT:
            at_most = max(failing, self._failing_range(entry).high)
        if state in FAILING and self._cascade.loss.slow:
            at_most = max(at_most, failing_if_hanging)
        return at_most

    def _risk(self, entry: Entry, failing: float) -> tuple[float, _Effect | None]:
        """Return the share of requests that fail if every call that may hang does, and the "at risk" effect.

        Return (`failing`, None) if no more requests fail in that case.
        """
        if_hanging = self._if_hanging
        if if_hanging is self._cascade:
            return failing, None
        lacks_timeouts = if_hanging.unstated
        condition = "without a timeout" if lacks_timeouts else "if they hang"
        worst = if_hanging.answers.failing(entry)
        if worst > failing + SLIGHT:
            path = self._paths_if_hanging.of(entry)
            why = self._reason_if_hanging(path)
            return worst, ("at risk", self._labels(path), f"{condition}, {why}")

        # Even if nothing runs out, a call without a timeout can make requests miss a deadline upstream.
        missed_deadline = self._deadlines_if_hanging.first.get(entry) if lacks_timeouts else None
        if missed_deadline is not None:
            worst = self._deadlines_if_hanging.answers().failing(entry)
            if worst > failing + SLIGHT:
                _, path = self._slowest(entry)
                return worst, ("at risk", self._labels(path), f"{condition}, {_timeout_text(missed_deadline)}")
        return failing, None

    def _reason_if_hanging(self, path: list[Component]) -> str:
        """Return what runs out along a path if calls hang: workers, or else the connections of a pool."""
        cascade = self._if_hanging
        for component in path:
            if shortage := cascade.out_of_slots.get(component):
                return self._worker_shortage_reason(shortage, cascade)
        for call, pool in cascade.full_pools.items():
            if call.caller in path:
                return pool_text(pool)
        return "more requests fail"

    def _state(self, entry: Flow | Component, failing: float, degraded: float, risk: _Effect | None) -> _Effect:
        """Return the worst state that applies to an entry, with the path to its cause and the reason."""
        if failing > SLIGHT:
            path = self._path_to_cause(entry)
            state: State = "down" if failing > 1 - SLIGHT else "partly down"
            return state, self._labels(_extend_to_cause(path, self._cascade)), self._failure_reason(path)
        if risk is not None:
            return risk
        if probe_risk := self._health_check_risk(entry):
            return probe_risk
        shortage = self._shortage(entry) if self._shortages else None
        if shortage is not None:
            shortage_state, _, _ = shortage
            if shortage_state == "at risk":
                return shortage
        if degraded > SLIGHT:
            labels = self._labels(self._degraded_paths.of(entry))
            return "degraded", labels, f"failures in '{labels[-1]}' degrade responses"
        if slowdown := self._slowdown(entry):
            return slowdown
        messages = self._message_effects.get(entry) or self._background_effects.get(entry)
        return messages or shortage or self._without_messages(entry) or self._untouched_or_unknown(entry)

    def _path_to_cause(self, entry: Entry) -> list[Component]:
        """Return the path to what fails the entry. An overload isn't the cause if all requests fail without it."""
        path = self._paths.of(entry)
        for answers in self._with_fewer_overloads if path[-1] in self._cascade.overloaded else ():
            if answers.failing(entry) > 1 - SLIGHT:
                return FailingPaths(answers).of(entry)
        return path

    @cached_property
    def _with_fewer_overloads(self) -> tuple[FailureRates, FailureRates]:
        """Return the failure rates without any overload, and without those that retries contribute to."""
        end = self._cascade
        outages = self._analyses.outages
        retried = {part for part, overload in end.overloaded.items() if overload.includes_retries}
        others = {part: share for part, share in end.refused.items() if part not in retried}
        return cascade(outages, end.loss, follow=False).answers, answers_after(outages, end.loss, others)

    def _slowdown(self, entry: Entry) -> _Effect | None:
        """Return "slower" if the entry's requests wait for a hanging component or go to an alternative; else None."""
        if self._cascade.loss.slow:
            seconds, path = self._slowest(entry)
            if len(path) > 1 and self._cascade.answers.is_down(path[-1]):
                wait = f" up to {show(seconds, 's')}" if seconds else ""
                return "slower", self._labels(path), f"requests wait{wait} for '{path[-1].label}'"
        if entry in self._substitutes:
            lost, instead = self._substitutes[entry]
            return "slower", (lost.label, instead.label), f"requests go to '{instead.label}' instead"
        return None

    def _health_check_risk(self, entry: Entry) -> _Effect | None:
        """Return "at risk" if the entry needs a service whose deep health check may call a failing dependency."""
        probed_services = self._probed_needed.by([entry]) if self._probed else None
        if probed_services:
            service = min(probed_services, key=self._label)
            dependency = self._probed[service]
            why = f"if the deep health check of '{service.label}' calls '{dependency.label}', every instance fails it"
            return "at risk", self._labels([service, dependency]), why
        return None

    def _without_messages(self, entry: Entry) -> _Effect | None:
        """Return "late" for a service that is an entry itself, and consumes a topic which is down; else None."""
        if not isinstance(entry, Service):
            return None
        for consume in entry.consumes:
            if consume.topic is not None and self._cascade.answers.failing(consume.topic) >= 1:
                path = self._labels([consume.consumer, consume.topic])
                return "late", path, f"no messages arrive from '{consume.topic.label}'"
        return None

    def _untouched_or_unknown(self, entry: Entry) -> _Effect:
        """Return "untouched", or "not known" if the entry uses a component that may not cope with the loss."""
        in_doubt = self._doubtful_needed.by([entry]) if self._doubts else set()
        in_doubt.update([network for network in getattr(entry, "through", ()) if network in self._doubts])
        if in_doubt:
            first = min(in_doubt, key=self._label)
            return "not known", (first.label,), self._doubts[first].doubt
        if skipped := self._skipped_targets.get(entry):
            return "untouched", (), f"it runs without {listed_names(skipped, most=3)}"
        return "untouched", (), ""

    @cached_property
    def _skipped_targets(self) -> dict[Element | None, dict[str, None]]:
        """Return for each entry the labels of the failing components that it only calls optionally."""
        by_entry: dict[Element | None, dict[str, None]] = {}
        answers = self._cascade.answers
        for step, entry_mask in self._steps_with_entry_masks:
            is_optional = isinstance(step.item, Call | DependsOn) and not step.item.spec.required
            if not is_optional or step.end.component not in answers.touched:
                continue
            for entry in self._units.origins.named(entry_mask):
                if self._fails_for(step, entry if isinstance(entry, Flow) else None):
                    by_entry.setdefault(entry, {})[step.end.component.label] = None
        return by_entry

    def _shortage(self, entry: Entry) -> _Effect | None:
        """Return the effect of the nearest resource that the failure leaves too small (LAW027), or None.

        It is "at risk" if requests need that resource, which takes precedence, and otherwise "late".
        """
        start = start_of(entry)[0]
        needed = self._needed.by([entry])
        late: _Effect | None = None
        elements = self._short_elements.get(entry, [])
        if start in self._shortages:
            elements = [start, *elements]
        for element in elements:
            path = (given(element.component).label,)
            reason = self._shortages[element]
            if not isinstance(element, Consume) and element.component in needed:
                return "at risk", path, reason
            late = late or ("late", path, reason)
        return late

    @cached_property
    def _substitutes(self) -> dict[Element | None, tuple[Component, Component]]:
        """Return for each entry the nearest failing component that has an alternative, and that alternative."""
        followed_calls, replaced = self._calls_by_replacement()
        by_entry: dict[Element | None, tuple[Component, Component]] = {}
        followed_calls.update(replaced)
        # Walk from the entries, nearest step first, to find which of them reach a replaced call.
        starts = starts_of(entries(self._analyses)) if replaced else ()
        for step, origins in self._units.walk(starts, lambda step: step.is_among(followed_calls)):
            target = step.end.component
            if substitute := replaced.get((step.item, target)) or replaced.get((step.item, target.host)):
                for entry in self._units.origins.named(origins):
                    by_entry.setdefault(entry, substitute)
        return by_entry

    def _calls_by_replacement(self) -> tuple[set[_CallTarget], dict[_CallTarget, tuple[Component, Component]]]:
        """Return the affected calls that keep their target, and the others with (failing target, its replacement)."""
        losses = self._analyses.outages.losses
        answers = self._cascade.answers
        unchanged: set[_CallTarget] = set()
        replaced: dict[_CallTarget, tuple[Component, Component]] = {}
        for edge in (edge for component in answers.touched for edge in component.outgoing):
            providers = losses.provider_components(edge, fully=True)
            lost = next((part for part in edge.served_by if part in providers and answers.failing(part) > SLIGHT), None)
            alternatives = [provider for provider in providers if provider is not lost]
            if lost is None or not alternatives:
                unchanged.update((edge.item, provider) for provider in providers)
            else:
                replacement = next(
                    (other for other in alternatives if answers.failing(other) < 1 - SLIGHT), alternatives[0]
                )
                replaced[edge.item, edge.targets[0]] = lost, replacement
        return unchanged, replaced

    @cached_property
    def _steps_with_entry_masks(self) -> list[tuple[Step, int]]:
        """Return each step that any entry point triggers, nearest first, with a bitmask of those entry points."""
        return list(self._units.walk(starts_of(entries(self._analyses)), lambda step: step.kind != "fallback"))

    @cached_property
    def _short_elements(self) -> dict[Element | None, list[Element]]:
        """Return for each entry the calls, consumers and components with a resource shortage, nearest first."""
        by_entry: dict[Element | None, list[Element]] = {}
        for step, entry_mask in self._steps_with_entry_masks:
            elements = (step.item,) if isinstance(step.item, Consume) else (step.item, step.end.component)
            for element in elements:
                if element is not None and element in self._shortages:
                    for entry in self._units.origins.named(entry_mask):
                        by_entry.setdefault(entry, []).append(element)
        return by_entry

    @cached_property
    def _message_effects(self) -> dict[Element | None, _Effect]:
        """Return for each entry the nearest effect on its messages: they are dropped, or they wait."""
        answers = self._cascade.answers
        effects: dict[Element | None, _Effect] = {}
        # Sets of entries are bitmasks: `named` lists the entries in a mask, and `of` gives the bit of an entry.
        entry_bits = self._units.origins
        decided = 0
        for step, reaching in self._steps_with_entry_masks:
            if not reaching & ~decided:
                continue
            for (state, path, reason), consume in self._effects_on(step):
                for entry in entry_bits.named(reaching & ~decided):
                    flow = entry if isinstance(entry, Flow) else None
                    # The consumer may only call the lost component for other flows' messages.
                    if consume and flow and answers.failing_messages(consume, flow) <= SLIGHT:
                        continue
                    path_to_cause = self._paths.below(answers.message_root(consume, flow)) if consume else ()
                    effects[entry] = state, path + self._labels(path_to_cause), reason
                    decided |= entry_bits.of(entry)
        return effects

    @cached_property
    def _background_effects(self) -> dict[Element | None, _Effect]:
        """Return for each entry the nearest asynchronous call or saga step that fails."""
        effects: dict[Element | None, _Effect] = {}
        # `origins` is a bitmask of the entries that reach the step.
        for step, origins in self._steps_with_entry_masks:
            target = step.end.component
            if target not in self._cascade.answers.touched or not is_background_work(step):
                continue
            source = step.source.component
            for entry in self._units.origins.named(origins):
                flow = entry if isinstance(entry, Flow) else None
                if entry not in effects and self._fails_for(step, flow):
                    onward = self._paths.below(self._cascade.answers.root_in_flow(target, flow))
                    path = self._labels((source, *onward))
                    effects[entry] = "late", path, f"background work of '{source.label}' waits for '{path[-1]}'"
        return effects

    def _fails_for(self, step: Step, flow: Flow | None) -> bool:
        """Return whether the flow's work fails at the step's target and at each of its alternatives."""
        answers = self._cascade.answers
        options = [step.end.component]
        if isinstance(step.item, Call) and step.link is not None:
            options = [*step.link.targets, *filter(None, step.item.fallbacks)]
        return all(answers.failing_in_flow(option, flow) > SLIGHT for option in options)

    def _effects_on(self, step: Step) -> Iterator[tuple[_Effect, Consume | None]]:
        """Yield (effect, consumer) for the messages that a step sends. The consumer is None if sending fails."""
        item = step.item
        source = step.source.component
        target = step.end.component
        is_queued = isinstance(item, Call) and stated(item.spec, "fallback.use") == "queue"
        targets = (target,) if step.link is None else step.link.targets
        if (is_queued or isinstance(item, Publish)) and self._cascade.answers.none_of(targets) > SLIGHT:
            path = self._labels((source, target))
            if isinstance(item, Publish) and item.spec.on_failure == "drop":
                yield ("degraded", path, f"'{source.label}' drops its messages to '{target.label}'"), None
            else:
                yield ("late", path, f"messages for '{target.label}' queue up in '{source.label}'"), None
        elif isinstance(item, Consume):  # the path of a flow that enters at the topic has no sender
            yield from self._effects_of_consumers([item], (source,))
        elif isinstance(target, Topic):
            yield from self._effects_of_consumers(target.consumers, (source, target))

    def _effects_of_consumers(
        self, consumes: Iterable[Consume], before: tuple[Component, ...]
    ) -> Iterator[tuple[_Effect, Consume]]:
        """Yield (effect, consumer) for each consumer that can't process messages. `before` is the path to its topic."""
        for consume in consumes:
            if messages := self._unhandled(consume):
                yield _unhandled_effect(messages, self._labels(before)), consume

    def _slowest(self, entry: Entry) -> tuple[float, list[Component]]:
        """Return the longest wait of a request in seconds, and the path to the component that it waits for."""
        start, _ = start_of(entry)
        delays = self._deadlines.of_entry.get(entry)
        if delays is None:
            return 0.0, [start]
        return max(delays.wait(start)), self._slow_paths.of(entry, delays)

    def _failure_reason(self, path: list[Component]) -> str:
        """Return why the last component of a path fails: overload, no workers, ejection, a full pool or the loss."""
        overload = self._cascade.overloaded.get(path[-1])
        if overload is not None:
            return overload_text(overload, self._cascade.loss)
        shortage = self._cascade.out_of_slots.get(path[-1])
        if shortage is not None:
            return self._worker_shortage_reason(shortage, self._cascade)
        if path[-1] in self._cascade.ejected:
            return ejection_text(self._cascade.ejected[path[-1]])
        if path[-1] in self._pools:
            return pool_text(self._pools[path[-1]])
        loss = _loss_text(path[-1], self._cascade)
        calls = (call for call in path[-1].incoming_calls if call.caller in path)
        for substitute in (part for call in calls for part in (*call.targets, *filter(None, call.fallbacks))):
            if overload := self._cascade.overloaded.get(substitute):
                return f"{loss}, and {overload_text(overload, self._cascade.loss)}"
        return loss

    @staticmethod
    def _worker_shortage_reason(shortage: OutOfSlots, end: Cascade) -> str:
        """Return why a service has no free workers. Name the pooler if calls to a healthy store wait there."""
        for call in shortage.calls:
            is_target_healthy = not any(map(end.answers.is_down, call.targets))
            if is_target_healthy and call in end.full_servers:
                return pool_text(end.full_servers[call])
        return worker_shortage_text(shortage)

    def _labels(self, path: Iterable[Component]) -> tuple[str, ...]:
        return tuple(map(self._label, path))


def _unhandled_effect(messages: Unhandled, path: tuple[str, ...]) -> _Effect:
    """Return "degraded" if the messages are lost, and "late" if they wait in their topic or as dead letters."""
    if messages.waiting:
        return "late", path, f"messages for '{messages.consumer}' queue up"
    if messages.deadlines[0].fate == "dead letters":
        return "late", path, f"messages for '{messages.consumer}' go to the dead-letter queue and need a redrive"
    fate = "dropped" if messages.deadlines[0].fate == "dropped" else "no longer delivered"
    return "degraded", path, f"messages for '{messages.consumer}' are {fate}"


def _failing_probes(end: Cascade) -> dict[Component, Component]:
    """Return each service that has a deep health check and calls a failing dependency, with that dependency."""
    dependencies: dict[Component, Component] = {}
    for service in end.answers.callers:
        if not isinstance(service, Service) or not deep_probes(service):
            continue
        for call in service.calls:
            if call.spec.phase != "runtime" or not call.targets:
                continue
            if end.answers.none_of(call.targets) > 1 - SLIGHT:
                dependencies[call.caller] = call.targets[0]
    return dependencies


def _peak_rate(analyses: Analyses, entry: Flow | Component) -> float | None:
    """Return the requests a second of a flow or component at peak, or None if not known."""
    if isinstance(entry, Flow):
        return None if entry.spec.peak is None else float(entry.spec.peak)
    load = analyses.load.requests(entry)
    return load.value if isinstance(load, Known) else None


def _extend_to_cause(path: list[Component], end: Cascade) -> list[Component]:
    """Return the path, extended from a service without free workers to what that service waits for."""
    path = list(path)
    while path[-1] in end.out_of_slots:
        waiting_call = end.out_of_slots[path[-1]].calls[0]
        if not waiting_call.targets or waiting_call.targets[0] in path:
            break
        path.append(waiting_call.targets[0])
    return path


def _loss_text(component: Component, end: Cascade) -> str:
    """Return how the loss itself makes the component fail."""
    name = component.label
    if end.loss.slow:
        return f"requests to '{name}' hang"
    if end.answers.has_no_leader(component):
        is_manual = is_automatic(component) is False
        return f"'{name}' is down until {'someone fails it' if is_manual else 'it fails'} over"
    if end.answers.is_down(component):
        return f"'{name}' is down"
    return f"'{name}' has lost some of its instances"


def _timeout_text(expired: Expired) -> str:
    """Return how long a component takes to answer and how long its caller waits, in words."""
    if expired.limit is None or expired.takes == math.inf:
        return f"'{expired.component.label}' waits indefinitely"
    waiter = "clients time" if expired.call is None else f"'{expired.call.caller.label}' times"
    takes = show(expired.takes, "s")
    limit = show(expired.limit, "s")
    return f"'{expired.component.label}' takes {takes} to respond, but {waiter} out after {limit}"


def worker_shortage_text(shortage: OutOfSlots) -> str:
    """Return in words which calls wait, and how they exhaust a service's workers."""
    called = " and ".join(dict.fromkeys(map(name_targets, shortage.calls)))
    name = f"'{shortage.component.label}'"
    if shortage.pools:
        size = show(sum(pool.size for pool in shortage.pools), "connections")
        return f"calls to {called} queue for {size} and tie up {show_all(shortage.slots, 'workers')} of {name}"
    if shortage.waiting == math.inf:
        return f"calls to {called} hang and tie up {show_all(shortage.slots, 'workers')} of {name}"
    other = "" if exceeds(shortage.waiting, shortage.slots) else f" and other requests need {show(shortage.other)}"
    return f"calls to {called} need {show(shortage.waiting, 'workers')}{other}, but {name} has {show(shortage.slots)}"


def ejection_text(ejection: EjectedComponent) -> str:
    """Return in words why a load balancer ejects all instances of a service."""
    network = ejection.balancer.network.label
    limit = show(ejection.balancer.timeout, "s")
    return (
        f"'{network}' ejects every '{ejection.component.label}' instance, "
        f"because requests ({show(ejection.late, '/s')}) take longer than {limit}"
    )


def pool_text(pool: FullPool) -> str:
    """Return in words how many connections the calls need, and how many a full pool has."""
    caller = pool.call.caller.label
    called = name_targets(pool.call)
    if pool.server is not None:
        if pool.demand == math.inf:
            return f"hung calls hold {show_all(pool.size, 'connections')} of '{pool.server.label}'"
        return f"calls need {show(pool.demand, 'connections')}, but '{pool.server.label}' has {show(pool.size)}"
    if pool.demand == math.inf:
        return f"calls to {called} hold {show_all(pool.size, 'connections')} of '{caller}'"
    return f"'{caller}' needs {show(pool.demand, 'connections')} to {called}, but its pools have {show(pool.size)}"
