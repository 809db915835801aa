"""Selects the recovery steps for one outage, starting with those that restore a flow."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.cascade import Cascade, cascade
from archlint.analysis.operations.outage_timeline import Event, Timeline
from archlint.analysis.operations.platforms import offers
from archlint.analysis.replication.failover import is_automatic
from archlint.analysis.requests.standbys import failover_controllers, failover_targets
from archlint.common.phrases import listed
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
from archlint.queries.recovery.data import must_keep_data, relocation_step
from archlint.queries.recovery.failover import (
    can_promote_any_node,
    declares_failover,
    has_own_standby,
    manual_failover_steps,
    wait_step,
)
from archlint.queries.recovery.step import LOGS, NO_COST, NOT_NEEDED, ON_CALL, RecoveryStep
from archlint.system.elements import Cache, Component, External, Job, Outside, Service


def outage_steps(
    analyses: Analyses, course: Timeline, causes: Iterable[Component]
) -> dict[Component, list[RecoveryStep]]:
    """Return the steps for each affected component, starting with the `causes` that keep flows down."""
    outage = course.lasting
    events = _events_needing_attention(course)
    # A cause without its own failover or removal is repaired through its host.
    components = [cause if cause in events else cause.host for cause in _direct_causes(analyses, outage, causes)]
    if components:
        components += filter(_must_move_too, outage.answers.down_with_domains)
    components += [store for store in outage.answers.down_with_domains if _has_lost_its_controller(store, outage)]
    components += events.keys()
    stopped = () if outage.loss.slow else outage.loss.components
    components += [store for store in stopped if declares_failover(store) and not isinstance(store, Service)]

    steps_by_component = {}
    for component in dict.fromkeys(components):
        if steps := _steps_for(component, events.get(component), analyses, outage):
            steps_by_component[component] = steps
    return steps_by_component


def _must_move_too(component: Component) -> bool:
    """Return whether it is a consumer or a cache, which no request fails without but a recovered system needs."""
    is_consumer = isinstance(component, Service) and bool(component.consumes)
    return (is_consumer or isinstance(component, Cache)) and not must_keep_data(component)


def _events_needing_attention(timeline: Timeline) -> dict[Component, Event]:
    """Return one event per component that someone must perform or watch. A manual one is the last choice."""
    events = [event for event in timeline.events if _needs_attention(event, timeline.lasting)]
    manual_first = sorted(events, key=lambda event: event.automatic is not False)
    return {event.component: event for event in manual_first}  # later events overwrite earlier ones


def has_runbook(component: Component) -> bool:
    """Return whether the component belongs to one of our own systems, and not to another team's."""
    return not isinstance(component, Outside) and not component.system.is_other


def _direct_causes(analyses: Analyses, outage: Cascade, causes: Iterable[Component]) -> list[Component]:
    """Return the causes that fail requests directly, and not only by overloading or blocking other components."""
    if outage.loss.slow:  # restarts and failovers are for what is down, but a provider can be told either way
        return [cause for cause in causes if isinstance(cause, External)]
    direct = list(causes)
    if direct and outage.failed:
        # Other components failed as a result, so simulate the loss again without that cascade.
        before_overload = cascade(analyses.outages, outage.loss, follow=False)
        direct = [cause for cause in direct if is_missed(before_overload, cause)]
    # An empty cache is of no use until its store is back.
    return sorted(direct, key=lambda cause: isinstance(cause, Cache) and cause.backed_by in direct)


def _needs_attention(event: Event, outage: Cascade) -> bool:
    """Return whether someone has to perform or watch a failover, or to remove failed instances."""
    if event.kind == "removal":
        return not event.automatic
    return event.kind == "failover" and not _has_lost_its_standbys(event.component, outage)


def _has_lost_its_standbys(component: Component, outage: Cascade) -> bool:
    standbys = failover_targets(component)
    return bool(standbys) and all(map(outage.answers.is_down, (component, *standbys)))


def _has_lost_its_controller(component: Component, outage: Cascade) -> bool:
    return any(map(outage.answers.is_down, failover_controllers(component)))


def _steps_for(component: Component, event: Event | None, analyses: Analyses, outage: Cascade) -> list[RecoveryStep]:
    """Return the steps of one component that fit the way in which it failed."""
    if not has_runbook(component):
        return [
            RecoveryStep("escalate to the team that runs it", command="", cost=NO_COST, undo=NOT_NEEDED, by=ON_CALL)
        ]
    commands = Commands(component, analyses.knowledge)
    if event is not None and event.automatic:
        return [wait_step(component, analyses, commands)]
    recovery = recovery_of(component, commands, analyses)
    if event is None:
        steps = _after_domain_loss(component, recovery, analyses, outage) or _after_failure(component, recovery, outage)
        steps = [*switch_steps(component), *steps]
    elif event.kind == "removal":
        steps = _after_instance_loss(component, recovery, outage)
    else:
        steps = _takeover_steps(component, recovery, analyses, outage)
    # Reading the logs is listed only if there is no other step.
    return [step for step in dict.fromkeys(steps) if step.kind != LOGS] or steps


def _after_instance_loss(component: Component, recovery: Recovery, outage: Cascade) -> list[RecoveryStep]:
    """Return the steps for failed instances that still get requests."""
    if outage.loss.domains:  # instances that are lost with a domain cannot be restarted
        return [REMOVE_INSTANCES]
    return [REMOVE_INSTANCES, *recovery.platform] if offers(component, "stop") else []


def _takeover_steps(
    component: Component, recovery: Recovery, analyses: Analyses, outage: Cascade
) -> list[RecoveryStep]:
    """Return the steps for a component that has a standby left, but isn't known to fail over automatically."""
    if recovery.without_controller and _has_lost_its_controller(component, outage):
        return [*recovery.without_controller]
    commands = Commands(component, analyses.knowledge)
    manual = manual_failover_steps(component, commands, analyses, owner_of(component, analyses))
    if outage.loss.domains:  # nodes that are lost with their host, zone or region can't be restarted
        return [*manual]
    return [*recovery.first, *manual]


def _after_failure(component: Component, recovery: Recovery, outage: Cascade) -> list[RecoveryStep]:
    """Return the steps for a component that is down while its hosts are up, the least harmful first."""
    first = recovery.first
    failover = recovery.failover
    if _has_lost_its_standbys(component, outage):
        first = ()
    elif _has_lost_its_controller(component, outage):
        first = recovery.without_controller or first
    elif component in dict(outage.loss.instances) and is_automatic(component):
        first = ()  # too few nodes are left to fail over
    elif component in outage.loss.components and has_own_standby(component):
        # No node is left to promote until some are started.
        failover = () if is_automatic(component) else failover
        first = (*recovery.in_place, *recovery.full_restart, *failover)
    # If a repair in place comes first, a failover is the fallback.
    fallback = failover if first == recovery.in_place else ()
    # A provider's outage is no reason to restore data.
    restore_steps = recovery.data if offers(component, "stop") else ()
    return [*first, *recovery.in_place, *fallback, *recovery.full_restart, *restore_steps]


def _after_domain_loss(
    component: Component, recovery: Recovery, analyses: Analyses, outage: Cascade
) -> list[RecoveryStep]:
    """Return the steps for a component that is down with a host, zone or region; none if it failed by itself."""
    share_by_domain = analyses.outages.losses.shares(component)
    lost = [domain for domain in share_by_domain if domain in outage.loss.domains]
    if not lost:
        return []
    has_other_domain = any(domain.kind == lost[0].kind and domain not in lost for domain in share_by_domain)
    has_nodes_left = has_other_domain and not any(share_by_domain[domain].whole for domain in lost)
    is_manual = can_promote_any_node(component) and not is_automatic(component)
    if has_nodes_left and (is_manual or _has_lost_its_controller(component, outage)):
        return _takeover_steps(component, recovery, analyses, outage)
    return _relocation_steps(
        component, listed([domain.quoted_label for domain in lost]), analyses, has_nodes_left=has_nodes_left
    )


def _relocation_steps(
    component: Component, place: str, analyses: Analyses, *, has_nodes_left: bool
) -> list[RecoveryStep]:
    """Return the steps to run a component outside a lost `place`: move it, ask its provider, or both."""
    relocation = relocation_step(component, place, owner_of(component, analyses), has_nodes_left=has_nodes_left)
    is_run_by_team = isinstance(component, Service | Job) or offers(component, "shell")
    if is_run_by_team:
        return [relocation]
    # Only the provider can repair a cluster from its remaining nodes.
    if has_nodes_left or not offers(component, "stop"):
        return [provider_step(component)]
    return [provider_step(component), relocation]
