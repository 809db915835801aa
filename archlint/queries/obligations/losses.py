"""Claims that a flow survives the loss of a zone, a region or an instance, and that single components recover."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.loss import Loss
from archlint.analysis.cascades.zone_capacity import growth_time
from archlint.analysis.evidence import latest, of_rehearsals
from archlint.analysis.machines import is_managed
from archlint.analysis.operations.allowances import allowance_of
from archlint.analysis.operations.outage_timeline import removal_time, timeline
from archlint.analysis.operations.platforms import offers, platform_has
from archlint.analysis.operations.survived_zones import survived_zones
from archlint.analysis.replication.counts import keeps_data, least_instances
from archlint.analysis.replication.failover import provider_fails_over
from archlint.analysis.replication.rotation import balancers_of
from archlint.analysis.usage.survivors import guests_of
from archlint.analysis.values import Known
from archlint.common.phrases import listed_names
from archlint.plugin import show
from archlint.queries.obligations.criteria import flow_condition, recovery
from archlint.queries.obligations.failing import can_follow_cascades, losses_of
from archlint.queries.obligations.limits import PassCriteria
from archlint.queries.obligations.methods import stop_instance
from archlint.queries.obligations.model import TRIALS, Obligation, with_experiment_dates
from archlint.system.elements import NONE, Component, Flow, Service, System, Topic, stated

MAX_NAMES = 3
MIN_GRACE_SECONDS = 5.0
"""The fewest seconds for which requests may fail when an instance is killed, to allow for those in flight."""


def loss_claims(system: System, analyses: Analyses) -> Iterator[Obligation]:
    """Yield obligations that flows survive a lost zone, region or instance, and that single components restart."""
    failures = analyses.single_failures
    components_by_flow: dict[Flow | None, list[Component]] = {}
    for component in system.components.values():
        for hit in failures.hits(component):
            components_by_flow.setdefault(hit.flow, []).append(component)
    single_points = {point.place for point in failures.points if point.scope == "instance"}
    for flow in analyses.promises.of_availability:
        if flow.system is not system:
            continue
        needed = list(dict.fromkeys(components_by_flow.get(flow, ())))
        for kind in ("zone", "region"):
            yield from _place_claims(flow, kind, survived_zones(flow, failures, kind), needed)
        # The loss of a primary is an experiment of its own.
        redundant = [part for part in needed if part not in single_points and _is_redundant(part)]
        yield from _instance_claims(flow, redundant)
    for component in system.components.values():
        if component in single_points and stated(component.spec, "failover") in (None, NONE):
            yield from _restart_claims(component, analyses)


def _place_claims(flow: Flow, kind: str, places: list[str], needed: list[Component]) -> Iterator[Obligation]:
    """Yield an obligation for each zone or region whose loss the flow should survive."""
    # A primary in the lost place stops the flow until another has taken over.
    after = max([MIN_GRACE_SECONDS, *(_takeover_seconds(part, kind) for part in needed)])
    for place in places:
        if not (action := _lose_place(kind, place, needed)):
            continue
        method = f"{action} for 15m"
        yield _survival_claim(
            flow, f"{kind}-loss", f"{kind} '{place}'", method, [place], after, experiment_suffix=place
        )


def _lose_place(kind: str, place: str, needed: list[Component]) -> str:
    """Return how to take a zone or region away; "" if only the provider can."""
    stoppable = [part for part in needed if not isinstance(part, Topic) and offers(part, "stop")]
    self_managed = [part for part in stoppable if platform_has(part, "stops-zones")]
    managed_stores = [part.label for part in stoppable if keeps_data(part) and part not in self_managed]
    if self_managed and not managed_stores:
        return f"stop all instances in {kind} '{place}'"
    if kind == "region":
        return f"block all traffic to region '{place}'"
    if not managed_stores:
        return ""
    failover = (
        f"force a failover of {listed_names(managed_stores, 'or', MAX_NAMES)} if its primary is in zone '{place}'"
    )
    return f"{failover}, and stop your instances there" if self_managed else f"{failover}, and monitor requests"


def _takeover_seconds(component: Component, kind: str) -> float:
    """Return the RTO for this kind of place, else the general RTO, else the time of the failover, else 0."""
    times = (recovery(component, kind), stated(component.spec, "rto"), stated(component.spec, "failover.time"))
    return next((float(time) for time in times if time and isinstance(time, float | int)), 0.0)


def _instance_claims(flow: Flow, redundant: list[Component]) -> Iterator[Obligation]:
    """Yield obligations that a flow survives the loss of one instance of each redundant component."""
    pods = [component.name for component in redundant if offers(component, "kubernetes")]
    others = [component.name for component in redundant if component.name not in pods]
    # What kubectl cannot stop gets a separate claim, so that the experiment on pods does not prove it.
    for names, suffix in ((pods, ""), (others, "others")):
        if not names:
            continue
        subject = f"'{names[0]}'" if len(names) == 1 else "each in turn"
        verbs = dict.fromkeys(stop_instance(component) for component in redundant if component.name in names)
        method = f"{' or '.join(verbs)} one instance of {subject} at peak load"
        lost = f"an instance of {listed_names(names, 'or', MAX_NAMES)}"
        yield _survival_claim(
            flow,
            "instance-loss",
            lost,
            method,
            disrupted=names,
            grace_seconds=MIN_GRACE_SECONDS,
            experiment_suffix=suffix,
        )


def _survival_claim(
    flow: Flow,
    scenario: str,
    lost: str,
    method: str,
    disrupted: list[str],
    grace_seconds: float,
    experiment_suffix: str,
) -> Obligation:
    """Return the obligation that a flow meets its SLO again within `grace_seconds` of a loss.

    `experiment_suffix`, such as a zone's name, tells several experiments of one scenario apart.
    """
    system = flow.system
    # A system-wide test counts for these experiments too, unless its fingerprint ties it to another claim.
    system_tests = [
        test for test in of_rehearsals(system, scenario, None) if not (experiment_suffix and test.fingerprint)
    ]
    return with_experiment_dates(
        Obligation(
            claim=f"the '{flow.name}' flow survives losing {lost}",
            method=method,
            passes=_pass_condition(flow, grace_seconds),
            trial=TRIALS[scenario],
            target=f"{system.name}-{experiment_suffix}" if experiment_suffix else system.name,
            at=flow,
            field="slo",
            reach=2,
            evidence=latest(*system_tests),
            hits=tuple(disrupted),
            limits=replace(PassCriteria.of_flow(flow), after=grace_seconds),
        )
    )


def _pass_condition(flow: Flow, after: float) -> str:
    return f"after {show(after, 's')}, {flow_condition(flow)}"


def with_recovery_times(claims: list[Obligation], analyses: Analyses) -> Iterator[Obligation]:
    """Yield the claims, extending each flow's grace period to at least the recovery time that `impact` computes."""
    can_simulate = can_follow_cascades(claims, analyses)
    timeline_of = cache(lambda related, loss: timeline(related.outages, loss))

    def recovery_seconds(flow: Flow, loss: Loss) -> float:
        related = analyses.among_related(flow.system).with_default_load
        if can_simulate or loss.domains:
            return timeline_of(related, loss).interruption(flow)
        # The system is too large to simulate each outage, so count only the time to remove the lost instance.
        component, lost_count = loss.instances[0]
        return removal_time(related.outages, component, lost_count)

    for claim in claims:
        flow = claim.at
        if not isinstance(flow, Flow) or claim.limits is None:
            yield claim
            continue
        recovery_time = max(
            (recovery_seconds(flow, loss) for loss in losses_of(claim) if _may_take_time(loss)), default=0.0
        )
        grace_period = claim.limits.after
        if recovery_time > grace_period:
            limits = replace(claim.limits, after=recovery_time)
            yield replace(claim, passes=_pass_condition(flow, recovery_time), limits=limits)
        else:
            yield claim


def _may_take_time(loss: Loss) -> bool:
    """Return whether recovery may be slow enough to be worth simulating. For a plain service instance it isn't."""
    if loss.domains:
        return True
    for component, _ in loss.instances:
        if not isinstance(component, Service):  # it may have to fail over
            return True
        # A service may wait for a load balancer's health check, for the workloads that it hosts, or for autoscaling.
        if balancers_of(component) or guests_of(component) or growth_time(component):
            return True
    return False


def _restart_claims(component: Component, analyses: Analyses) -> Iterator[Obligation]:
    """Yield the obligation that a component without a standby recovers within its RTO or the error budget."""
    slo = analyses.objectives.availability(component)
    budget = None if slo is None else allowance_of(slo.flow)
    if budget is None or isinstance(component, Topic) or not offers(component, "stop"):
        return
    rto = recovery(component, "instance")
    time = budget.allowed if rto is None else rto
    why = f"the '{budget.flow.name}' error budget" if rto is None else "its RTO"
    yield with_experiment_dates(
        Obligation(
            claim=f"'{component.label}' recovers from a crash without a standby",
            method=f"{stop_instance(component)} '{component.label}' in staging and measure the downtime",
            passes=f"it responds again within {show(time, 's')} ({why})",
            trial=TRIALS["restart"],
            target=component.name,
            at=component,
            field="restart",
            reach=2,
            evidence=latest(*of_rehearsals(component.system, "instance-loss", component)),
            missing=("rto.instance",) if rto is None and not isinstance(component, Service) else (),
            hits=(component.name,),
            limits=PassCriteria(outage=time),
        )
    )


def _is_redundant(component: Component) -> bool:
    """Return whether a component has several instances that the team can stop, and declares no failover."""
    if is_managed(component) and provider_fails_over(component):
        return False  # a team cannot stop its standby, and the failover has a claim of its own
    count = least_instances(component)
    can_be_stopped = not isinstance(component, Topic) and offers(component, "stop")
    return (
        can_be_stopped and isinstance(count, Known) and count.value > 1 and stated(component.spec, "failover") is None
    )
