"""Selects the recovery steps for one outage, starting with those that restore a flow."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.cascade import Cascade, cascade
from archlint.analysis.operations.outage_timeline import Event, Timeline
from archlint.analysis.operations.platforms import offers
from archlint.analysis.replication.failover import is_automatic
from archlint.analysis.requests.standbys import failover_controllers, failover_targets
from archlint.phrases import listed
from archlint.queries.commands import Commands
from archlint.queries.impact_timeline import is_missed
from archlint.queries.recovery.component import (
    REMOVE_INSTANCES,
    Recovery,
    owner_of,
    provider_step,
    recovery_of,
    switch_steps,
)
from archlint.queries.recovery.data import relocation_step
from archlint.queries.recovery.failover import can_promote_any_node, declares_failover, manual_failover_steps, wait_step
from archlint.queries.recovery.step import LOGS, NO_COST, NOT_NEEDED, ON_CALL, RecoveryStep
from archlint.system.elements import Cache, Component, Job, Outside, Service


def outage_steps(
    analyses: Analyses, course: Timeline, causes: Iterable[Component]
) -> dict[Component, list[RecoveryStep]]:
    """Return the steps for each affected component, starting with the `causes` that keep flows down."""
    end = course.lasting
    repairs = [event for event in course.events if _needs_attention(event, end)]
    # If a component has several events, a manual one is kept only if it has no other kind.
    events = {event.component: event for event in sorted(repairs, key=lambda event: event.automatic is not False)}
    needed = [cause if cause in events else cause.host for cause in _direct_causes(analyses, end, causes)]
    stopped = () if end.loss.slow else end.loss.components
    with_recovery_action = [
        *(store for store in end.answers.down_with_domains if _has_lost_its_controller(store, end)),
        *events,
        *(store for store in stopped if declares_failover(store) and not isinstance(store, Service)),
    ]
    steps = {
        part: _steps_for(part, events.get(part), analyses, end)
        for part in dict.fromkeys((*needed, *with_recovery_action))
    }
    return {part: selected for part, selected in steps.items() if selected}


def has_runbook(component: Component) -> bool:
    return not isinstance(component, Outside) and not component.system.is_other


def _direct_causes(analyses: Analyses, end: Cascade, causes: Iterable[Component]) -> list[Component]:
    """Return the causes that fail requests directly, and not only by overloading or blocking other components."""
    if end.loss.slow:
        return []
    direct = list(causes)
    if direct and end.failed:
        before_overload = cascade(analyses.outages, end.loss, follow=False)
        direct = [cause for cause in direct if is_missed(before_overload, cause)]
    # An empty cache is of no use until its store is back.
    return sorted(direct, key=lambda cause: isinstance(cause, Cache) and cause.backed_by in direct)


def _needs_attention(event: Event, end: Cascade) -> bool:
    """Return whether someone has to perform or watch a failover, or to remove failed instances."""
    if event.kind == "removal":
        if event.automatic is None:  # unknown
            return not end.loss.domains
        return not event.automatic
    return event.kind == "failover" and not _has_lost_its_standbys(event.component, end)


def _has_lost_its_standbys(component: Component, end: Cascade) -> bool:
    standbys = failover_targets(component)
    return bool(standbys) and all(map(end.answers.is_down, (component, *standbys)))


def _has_lost_its_controller(component: Component, end: Cascade) -> bool:
    return any(map(end.answers.is_down, failover_controllers(component)))


def _steps_for(component: Component, event: Event | None, analyses: Analyses, end: Cascade) -> list[RecoveryStep]:
    """Return the steps of one component that fit the way in which it failed."""
    if not has_runbook(component):
        return [RecoveryStep("escalate to the team that runs it", "", NO_COST, NOT_NEEDED, ON_CALL)]
    commands = Commands(component, analyses.knowledge)
    if event is not None and event.automatic:
        return [wait_step(component, commands)]
    recovery = recovery_of(component, commands, analyses)
    if event is None:
        steps = _after_domain_loss(component, recovery, analyses, end) or _after_failure(component, recovery, end)
        steps = [*switch_steps(component), *steps]
    elif event.kind == "removal":
        steps = _after_instance_loss(component, recovery, end)
    else:
        steps = _takeover_steps(component, recovery, analyses, end)
    # Reading the logs is listed only if there is no other step.
    return [step for step in dict.fromkeys(steps) if step.kind != LOGS] or steps


def _after_instance_loss(component: Component, recovery: Recovery, end: Cascade) -> list[RecoveryStep]:
    """Return the steps for failed instances that still get requests."""
    if end.loss.domains:  # instances that are lost with a domain cannot be restarted
        return [REMOVE_INSTANCES]
    return [REMOVE_INSTANCES, *recovery.platform] if offers(component, "stop") else []


def _takeover_steps(component: Component, recovery: Recovery, analyses: Analyses, end: Cascade) -> list[RecoveryStep]:
    """Return the steps for a component that has a standby left, but isn't known to fail over automatically."""
    if recovery.without_controller and _has_lost_its_controller(component, end):
        return [*recovery.without_controller]
    commands = Commands(component, analyses.knowledge)
    manual = manual_failover_steps(component, commands, analyses, owner_of(component, analyses))
    return [*manual] if end.loss.domains else [*recovery.first, *manual]


def _after_failure(component: Component, recovery: Recovery, end: Cascade) -> list[RecoveryStep]:
    """Return the steps for a component that is down while its hosts are up, the least harmful first."""
    first = recovery.first
    if _has_lost_its_standbys(component, end):
        first = ()
    elif _has_lost_its_controller(component, end):
        first = recovery.without_controller or first
    elif component in dict(end.loss.instances) and is_automatic(component):
        first = ()  # too few nodes are left to fail over
    # If a repair in place comes first, a failover is the fallback.
    unplanned = recovery.failover if first == recovery.in_place else ()
    # A provider's outage is no reason to restore data.
    data = recovery.data if offers(component, "stop") else ()
    return [*first, *recovery.in_place, *unplanned, *recovery.full_restart, *data]


def _after_domain_loss(
    component: Component, recovery: Recovery, analyses: Analyses, end: Cascade
) -> list[RecoveryStep]:
    """Return the steps for a component that is down with a host, zone or region; none if it failed by itself."""
    shares = analyses.outages.losses.shares(component)
    lost = [domain for domain in shares if domain in end.loss.domains]
    if not lost:
        return []
    has_other_domain = any(domain.kind == lost[0].kind and domain not in lost for domain in shares)
    has_nodes_left = has_other_domain and not any(shares[domain].whole for domain in lost)
    is_manual = can_promote_any_node(component) and not is_automatic(component)
    if has_nodes_left and (is_manual or _has_lost_its_controller(component, end)):
        return _takeover_steps(component, recovery, analyses, end)
    place = listed([domain.quoted_label for domain in lost])
    relocation = relocation_step(component, place, owner_of(component, analyses), has_nodes_left=has_nodes_left)
    if isinstance(component, Service | Job) or offers(component, "shell"):
        return [relocation]
    # Only the provider can repair a cluster from its remaining nodes.
    if has_nodes_left or not offers(component, "stop"):
        return [provider_step(component)]
    return [provider_step(component), relocation]
