"""Finds overloads by fallbacks that no single call shows: behind a fallback, or from several calls at once.

They come from the first round of `cascade`, without retries. That is costly, so a loss is tried only if something would
be overloaded with all fallbacks in use together.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache

from msgspec.structs import replace

from archlint.analysis.cascades.fallback_load import TakenOver, taken_over, taking
from archlint.analysis.formulas.graph import postorder
from archlint.analysis.load.rates.known_load import AssumedTraffic, defaults_of
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.pace import is_off_peak
from archlint.analysis.load.rates.propagation import Amount, Solution, solve
from archlint.analysis.requests.paths import alternatives, with_callers
from archlint.analysis.requests.standbys import failover_targets
from archlint.system.elements import Cache, Call, Component, Service, System
lazy from archlint.analysis.cascades.answers import FailureRates
lazy from archlint.analysis.cascades.cascade import Loss, OutageModel, cascade
lazy from archlint.analysis.cascades.shifted_load import offered, shifted
lazy from archlint.analysis.formulas.chances import Effort

WORK = 5_000
"""The budget for one system, in losses x affected components. At least `FEWEST` losses are tried."""
FEWEST = 3

NEAREST = 30
"""The most components that are tried as losses for one call, among those that its targets need."""


def further_overloads(load: Load, figures: Callable[[], OutageModel]) -> dict[Component, TakenOver]:
    """Return each component's worst overload that arises downstream of a fallback, or from several fallbacks at once.

    Components that `taken_over` already finds overloaded are left out. `figures` builds the outage model on demand.
    """
    calls = (call for system in load.systems.values() for call in system.calls if not is_off_peak(call))
    substitutes = {call: others for call in calls if (others := _substitutes_of(call))}
    at_risk = _components_at_risk(load, substitutes) if substitutes else set()
    if not at_risk:
        return {}
    worst: dict[Component, TakenOver] = {}
    state_after = cache(lambda lost: _state_after_loss(figures(), lost))
    for system, calls_by_loss in _candidate_losses(substitutes, at_risk, load).items():
        for lost in _losses_to_try(system, calls_by_loss):
            failure_rates, loads_after = state_after(lost)
            for component, overload in _first_overloads(load, failure_rates, loads_after, lost, calls_by_loss[lost]):
                is_worst = component not in worst or overload.use.share > worst[component].use.share
                if component in at_risk and component.system is system and is_worst:
                    worst[component] = overload
    return worst


def _losses_to_try(system: System, losses: Mapping[Component, Sequence[Call]]) -> list[Component]:
    """Return the losses that fail the most calls, as many as the system's budget allows."""
    most = max(FEWEST, WORK // max(1, len(with_callers(system.components.values()))))
    return sorted(losses, key=lambda lost: -len(losses[lost]))[:most]


def _substitutes_of(call: Call) -> list[Component]:
    """Return the components that may get more of the call after a loss."""
    # PRM112 reports the load of a lost cache on its store.
    backing_stores = {target.backed_by for target in call.targets if isinstance(target, Cache)}
    substitutes = [fallback for fallback in call.fallbacks if fallback is not None and fallback not in backing_stores]
    for target in call.targets:
        substitutes += failover_targets(target)
    if len(call.targets) > 1:  # `any_of` targets stand in for each other
        substitutes += call.targets
    return substitutes


class _AllAtOnce(AssumedTraffic):
    """The traffic if each call reaches its targets and all their substitutes at once."""

    def __init__(self, load: Load, covered: Mapping[Call, Sequence[Component]]) -> None:
        super().__init__(defaults_of(load), on_average=False)
        self._substitutes = covered

    def reached(self, call: Call) -> list[tuple[Component, float]]:
        """Return (component, n) for each receiver of 1/n of the call's rate. Every substitute gets the full rate."""
        return [*super().reached(call), *((substitute, 1.0) for substitute in self._substitutes.get(call, ()))]


def _components_at_risk(load: Load, substitutes: Mapping[Call, Sequence[Component]]) -> set[Component]:
    """Return the components that all fallbacks together would overload, but no direct fallback or failover does."""

    def handled(component: Component, arriving: Amount) -> Amount:
        return offered(load.solution, component, arriving)

    worst_case = solve(_AllAtOnce(load, substitutes).collect(), handled, cut=lambda _: False)
    downstream = _with_downstream((component for others in substitutes.values() for component in others), load)
    at_risk = set()
    for component in downstream:
        # Only the load matters here, so `lost` and `calls` are placeholders.
        if _overload(component, lost=component, calls=(), load=load, now=worst_case) is None:
            continue
        has_direct_overload = any(case.overloads for case in taken_over(component, load))
        if not has_direct_overload:
            at_risk.add(component)
    return at_risk


def _with_downstream(starts: Iterable[Component], load: Load) -> list[Component]:
    """Return these components and all to which they send load."""
    return postorder(starts, lambda component: load.downstream.get(component, ()))


def _candidate_losses(
    substitutes: Mapping[Call, Sequence[Component]], at_risk: set[Component], load: Load
) -> dict[System, dict[Component, list[Call]]]:
    """Return by system the losses that can send fallback load to its components at risk, each with the calls."""
    by_system: dict[System, list[Component]] = {}
    for component in at_risk:
        by_system.setdefault(component.system, []).append(component)
    at_risk_systems_by_sender = _systems_reached_by_sender(by_system, load)
    losses: dict[System, dict[Component, list[Call]]] = {system: {} for system in by_system}
    for call, call_substitutes in substitutes.items():
        systems = {
            system for substitute in call_substitutes for system in at_risk_systems_by_sender.get(substitute, ())
        }
        if not systems:
            continue
        for lost in _needed_by(call):
            if isinstance(lost, Cache) and lost.backed_by:
                continue  # PRM112 reports the load of a lost cache on its store
            for system in systems:
                losses[system].setdefault(lost, []).append(call)
    return losses


def _systems_reached_by_sender(
    targets_by_system: Mapping[System, list[Component]], load: Load
) -> dict[Component, set[System]]:
    """Map each of these targets, and each component upstream of one, to the systems of the targets that it reaches."""
    senders_by_target: dict[Component, list[Component]] = {}
    for source, receivers in load.downstream.items():
        for receiver in receivers:
            senders_by_target.setdefault(receiver, []).append(source)
    systems_by_sender: dict[Component, set[System]] = {}
    for system, targets in targets_by_system.items():
        for sender in postorder(targets, lambda node: senders_by_target.get(node, ())):
            systems_by_sender.setdefault(sender, set()).add(system)
    return systems_by_sender


def _needed_by(call: Call) -> list[Component]:
    """Return the call's targets and what they always need, the nearest first, up to about NEAREST."""
    components = list(call.targets)
    for component in components:
        if len(components) >= NEAREST:
            break
        needed = (providers[0] for edge in component.outgoing if len(providers := alternatives(edge)) == 1)
        components += (provider for provider in needed if provider not in components)
    return components


def _state_after_loss(model: OutageModel, lost: Component) -> tuple[FailureRates, Solution]:
    """Return the failure rates and the loads right after the loss, before any retries or overloads."""
    # Each loss has its own budget, so that the order of the losses changes nothing.
    end = cascade(replace(model, effort=Effort()), Loss((lost,)), follow=False)
    return end.answers, shifted(model.capacity.load, end.answers, tries=lambda _: 1.0, refused=end.refused)


def _first_overloads(
    load: Load, answers: FailureRates, now: Solution, lost: Component, calls: Sequence[Call]
) -> Iterator[tuple[Component, TakenOver]]:
    """Yield the first component on each path that the loss overloads. Those behind it get less load.

    A component that fails with the loss anyway does not count.
    """
    substitutes = (component for call in calls for component in _substitutes_of(call) if answers.failing(component) < 1)
    overloads = {
        component: overload
        for component in _with_downstream(substitutes, load)
        if (overload := _overload(component, lost, calls, load, now))
    }
    next_hops = [target for component in overloads for target in load.downstream.get(component, ())]
    behind_overload = set(_with_downstream(next_hops, load))
    for component, overload in overloads.items():
        if component not in behind_overload and answers.failing(component) < 1:
            yield component, overload


def _overload(
    component: Component, lost: Component, calls: Sequence[Call], load: Load, now: Solution
) -> TakenOver | None:
    """Return the overload that the loads in `now` cause at the component, or None if they cause none."""
    if component not in load.solution.handled or (isinstance(component, Service) and load.only_consumes(component)):
        return None
    case = taking(component, lost, tuple(calls), load.solution.handled[component], now.handled[component], load)
    return case if case is not None and case.overloads else None
