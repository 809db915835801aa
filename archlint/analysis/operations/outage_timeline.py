"""Follows an outage over time: at once, after automatic recovery, when caches expire, and after people act."""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.cascades.answers import FailureRates
from archlint.analysis.cascades.cascade import Cascade, Loss, OutageModel, answers_after, cascade
from archlint.analysis.cascades.loss import count_before_loss, partly_lost, with_guests
from archlint.analysis.cascades.transitions import cached_for, failing_over, scaling_up
from archlint.analysis.cascades.zone_capacity import growth_time
from archlint.analysis.replication.failover import fails_over_within_region, has_two_failovers, is_automatic
from archlint.analysis.replication.recovery import failover_time, node_failover_time, response_time
from archlint.analysis.replication.rotation import dead_share, is_unprobed, removal_of
from archlint.analysis.requests.standbys import failover_controllers, failover_targets
from archlint.system.elements import Component, Flow, stated


class Event(Struct, frozen=True):
    """What happens to a component `seconds` after the loss. `seconds` and `automatic` are None if unset."""

    kind: Literal["failover", "autoscaling", "removal", "expiry"]
    component: Component
    seconds: float | None
    automatic: bool | None = True


class Moment(Struct, frozen=True):
    """The state of the system after some events."""

    by: Literal["now", "automatic", "expiry", "person"]
    events: tuple[Event, ...]
    end: Cascade

    @property
    def after(self) -> float | None:
        """Return the seconds from the loss to the last of the events, or None if an event declares no time."""
        times = [event.seconds for event in self.events]
        return None if None in times else max(filter(None, times), default=0.0)


class Timeline(Struct, frozen=True):
    """The moments of an outage. `lasting` is the state of the moment at which all automatic recovery is done."""

    moments: tuple[Moment, ...]
    lasting: Cascade

    @property
    def events(self) -> list[Event]:
        return [event for moment in self.moments for event in moment.events]

    def interruption(self, flow: Flow) -> float:
        """Return how many seconds the flow fails until automatic recovery is done, or 0 if unknown or unaffected."""
        recovery_seconds = 0.0
        for moment in self.moments:
            if moment.by == "automatic":
                for event in moment.events:
                    recovery_seconds = max(recovery_seconds, event.seconds or 0.0)
        if not recovery_seconds:
            return 0.0
        for moment in self.moments:
            is_recovery_done = moment.end is self.lasting
            if is_recovery_done:
                break
            if moment.end.answers.failing(flow):
                return recovery_seconds
        return 0.0


def timeline(model: OutageModel, loss: Loss) -> Timeline:
    """Return the states of the system after a loss, in time order. The first moment is right after the loss.

    Each later moment is solved from the loss alone, so a component that was overloaded in between recovers.
    """
    loss = with_guests(model, loss)
    repairs = _repairs(model, loss)
    manual = tuple(event for event in repairs if event.automatic is False)
    recovered = cascade(model, _loss_before_events(loss, repairs, pending=manual))
    automatic = (
        *(event for event in repairs if event.automatic is not False),
        *(Event("autoscaling", service, growth_time(service)) for service, _ in scaling_up(model, recovered)),
    )
    at_first = replace(_loss_before_events(loss, repairs, pending=(*manual, *automatic)), unscaled=True)
    now = cascade(model, at_first) if automatic else recovered
    awaited = tuple(event for event in automatic if _is_awaited(model, event, now))
    automatic = awaited or automatic

    later = _recovery_and_expiries(model, automatic, now, recovered)
    if overload := _overload_before_scaling(model, loss, repairs, automatic, now):
        later = _with_earlier_events(later, overload)
    if manual:
        later.append(Moment("person", manual, cascade(model, _loss_before_events(loss, repairs, pending=()))))
    return Timeline((Moment("now", (), now), *later), recovered)


def _recovery_and_expiries(
    model: OutageModel, automatic: tuple[Event, ...], initial: Cascade, recovered: Cascade
) -> list[Moment]:
    """Return the moment of the `automatic` recovery, and those at which cached responses expire, in time order."""
    moments = [Moment("automatic", automatic, recovered)] if automatic else []
    recovered_at = (moments[0].after or 0.0) if moments else 0.0
    for age, events in _expiries(model, initial, recovered):
        is_before_recovery = age < recovered_at
        state = initial if is_before_recovery else recovered
        expiry = Moment("expiry", events, cascade(model, replace(state.loss, age=age)))
        if is_before_recovery:
            moments.insert(-1, expiry)  # the automatic recovery is still the last moment
            if any(cached_for(model, recovered)):  # the cache can't refill, so its entries stay expired
                moments[-1] = replace(moments[-1], end=cascade(model, replace(recovered.loss, age=age)))
        else:
            moments.append(expiry)
    return moments


def _overload_before_scaling(
    model: OutageModel, loss: Loss, repairs: list[Event], automatic: tuple[Event, ...], now: Cascade
) -> Moment | None:
    """Return the moment at which the survivors get all requests, if that overloads them until autoscaling reacts."""
    scaling = []
    other_events = []
    for event in automatic:
        if event.kind != "autoscaling":
            other_events.append(event)
        elif event.component not in now.overloaded:
            scaling.append(event)
    # If their times are unknown, autoscaling counts as happening last and other events as immediate.
    scaled_at = max((math.inf if event.seconds is None else event.seconds for event in scaling), default=0.0)
    before_scaling = tuple(event for event in other_events if (event.seconds or 0.0) < scaled_at)
    if not before_scaling:
        return None
    pending_repairs = [event for event in repairs if event not in before_scaling]
    state = cascade(model, _loss_before_events(loss, repairs, (*scaling, *pending_repairs)))
    if any(event.component in state.overloaded for event in scaling):
        return Moment("automatic", before_scaling, state)
    return None


def _with_earlier_events(moments: list[Moment], earlier: Moment) -> list[Moment]:
    """Insert the `earlier` moment after any cache expiries that precede it, and remove its events from the rest."""
    rest = [
        replace(moment, events=tuple(event for event in moment.events if event not in earlier.events))
        for moment in moments
    ]
    position = 0
    for moment in rest:
        is_preceding_expiry = moment.by == "expiry" and (moment.after or 0) < (earlier.after or 0)
        if not is_preceding_expiry:
            break
        position += 1
    rest.insert(position, earlier)
    return rest


def if_unrepaired(model: OutageModel, lasting: Cascade, event: Event) -> FailureRates:
    """Return the lasting failure rates if a failover or a removal doesn't happen, without further overloads."""
    if event.kind == "failover":
        return cascade(model, replace(lasting.loss, pending=(event.component,)), follow=False).answers
    return answers_after(model, lasting.loss, {event.component: 1.0})  # only shows which flows reach it


def outage_after(model: OutageModel, loss: Loss) -> Cascade:
    """Return the system's state after all automatic recovery, which is the timeline's `lasting`."""
    loss = with_guests(model, loss)
    repairs = _repairs(model, loss)
    manual = tuple(event for event in repairs if event.automatic is False)
    return cascade(model, _loss_before_events(loss, repairs, manual))


def _repairs(model: OutageModel, loss: Loss) -> list[Event]:
    """Return the failovers and the removals of instances that follow a loss."""
    first = cascade(model, loss, follow=False)
    return [*_failovers(model, first), *_removals(model, first)]


def _loss_before_events(loss: Loss, repairs: list[Event], pending: tuple[Event, ...]) -> Loss:
    """Return the loss as it is while the events in `pending` have not happened yet."""
    awaits_removal = any(event.kind == "removal" for event in pending)
    return replace(
        loss,
        # Hanging instances stop slowing requests down once they are out of rotation.
        slow=loss.slow and (awaits_removal or all(event.kind != "removal" for event in repairs)),
        in_rotation=awaits_removal,
        pending=tuple(event.component for event in pending if event.kind == "failover"),
        unscaled=any(event.kind == "autoscaling" for event in pending),
    )


def _failovers(model: OutageModel, initial: Cascade) -> Iterator[Event]:
    """Yield an event for each failover after the loss: to another component, or to another node of a store."""
    replaced = (
        candidate
        for candidate in initial.answers.touched
        if initial.answers.is_down(candidate) and failover_targets(candidate)
    )
    for component in dict.fromkeys((*replaced, *failing_over(model, initial))):
        time = failover_time(component)
        automatic = is_automatic(component)
        if _stays_within_region(model, component, initial):
            time = node_failover_time(component)
            automatic = True
        if any(map(initial.answers.is_down, failover_controllers(component))):
            automatic = False
        if automatic is False and stated(component.spec, "failover.automatic") is not False:
            time = None  # the declared time is not that of a manual failover
        yield Event("failover", component, None if time is None else time.seconds, automatic)


def _stays_within_region(model: OutageModel, component: Component, initial: Cascade) -> bool:
    """Return whether a component that can fail over within and across regions only needs the former for this loss."""
    lost = (domain for domain in model.losses.shares(component) if domain in initial.loss.domains)
    if initial.answers.is_down(component) or not has_two_failovers(component):
        return False
    return all(fails_over_within_region(component, domain.kind) for domain in lost)


def _is_awaited(model: OutageModel, event: Event, now: Cascade) -> bool:
    """Return whether anything waits for the event.

    Nothing waits for the failover of a store if all its callers work without it and nothing is overloaded.
    """
    store = event.component
    if event.kind != "failover":
        return True
    if now.failed or store.entered_by or not now.answers.is_down(store):
        return True
    for edge in store.incoming:
        alternatives = model.losses.provider_components(edge)
        unanswered_share = now.answers.none_of(alternatives) if alternatives else 0.0
        if unanswered_share:
            return True
    return False


def _removals(model: OutageModel, initial: Cascade) -> Iterator[Event]:
    """Yield an event for each component whose failed instances get requests until they are out of rotation.

    Such instances hang, or their balancer does not try another instance.
    """
    loss = initial.loss
    hangs = loss.slow
    if hangs and (loss.components or initial.answers.down_with_domains):
        return  # whole components hang, rather than some of their instances
    with_failover = set(failing_over(model, initial))
    named = ((component, lost, count_before_loss(model, component, lost)) for component, lost in loss.instances)
    for component, lost, count in (*named, *partly_lost(model, loss)):
        if component in with_failover or not count or initial.answers.is_down(component):
            continue
        if hangs or dead_share(component, lost, count):
            yield _removal_event(component, count, lost, hangs=hangs)


def _removal_event(component: Component, instances: int, lost: int, *, hangs: bool) -> Event:
    """Return how the lost instances leave the rotation: automatically, by hand, or in an unknown way."""
    removal = removal_of(component, instances, lost, hangs=hangs)
    if removal is not None:
        return Event("removal", component, removal.seconds)
    if hangs or is_unprobed(component):
        return Event("removal", component, response_time(component.system), automatic=False)
    return Event("removal", component, seconds=None, automatic=None)


def removal_time(model: OutageModel, component: Component, lost: int) -> float:
    """Return the seconds for which dead instances fail requests, or 0 if unknown. This solves no cascade."""
    count = count_before_loss(model, component, lost)
    if not count or not dead_share(component, lost, count):
        return 0.0
    removal = removal_of(component, count, lost, hangs=False)
    return 0.0 if removal is None else removal.seconds or 0.0


def _expiries(model: OutageModel, now: Cascade, recovered: Cascade) -> Iterator[tuple[float, tuple[Event, ...]]]:
    """Yield the times at which the first and the last cached responses expire, each with the expiries up to then."""
    # A cache that is down at first still hides a lost store once it has failed over.
    cached = (*cached_for(model, now), *(() if recovered is now else cached_for(model, recovered)))
    events = [Event("expiry", edge.source, age) for edge, age in cached]
    ages = {event.seconds for event in events if event.seconds and event.seconds < math.inf}
    if not ages:
        return
    previous_age = 0.0
    for age in sorted({min(ages), max(ages)}):
        expired = [event for event in events if previous_age < (event.seconds or 0.0) <= age]
        yield age, tuple(dict.fromkeys(expired))
        previous_age = age
