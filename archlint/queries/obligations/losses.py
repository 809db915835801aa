"""Claims that a flow survives the loss of a zone, a region or an instance, and that single components recover."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.loss import Loss, guests_of
from archlint.analysis.cascades.zone_capacity import growth_time
from archlint.analysis.evidence import latest, of_rehearsals
from archlint.analysis.machines import is_managed
from archlint.analysis.operations.allowances import allowance_of
from archlint.analysis.operations.outage_timeline import removal_time, timeline
from archlint.analysis.operations.platforms import offers, platform_of
from archlint.analysis.operations.survived_zones import survived_zones
from archlint.analysis.replication.counts import keeps_data, least_instances
from archlint.analysis.replication.failover import provider_fails_over
from archlint.analysis.replication.rotation import balancers_of
from archlint.analysis.values import Known
from archlint.phrases import listed_names
from archlint.plugin import show
from archlint.queries.obligations.criteria import flow_condition, recovery
from archlint.queries.obligations.failing import can_follow_cascades, losses_of
from archlint.queries.obligations.limits import PassCriteria
from archlint.queries.obligations.methods import stop_instance
from archlint.queries.obligations.model import TRIALS, Obligation, with_experiment_dates
from archlint.records import replace
from archlint.system.elements import NONE, Component, Flow, Service, System, Topic, stated

NAMED = 3
BLIP = 5.0
"""The fewest seconds for which requests may fail when an instance is killed, to allow for those in flight."""


def loss_claims(system: System, analyses: Analyses) -> Iterator[Obligation]:
    """Yield obligations that flows survive a lost zone, region or instance, and that single components restart."""
    failures = analyses.single_failures
    used: dict[Flow | None, list[Component]] = {}
    for component in system.components.values():
        for hit in failures.hits(component):
            used.setdefault(hit.flow, []).append(component)
    single_points = {point.place for point in failures.points if point.scope == "instance"}
    for flow in analyses.promises.of_availability:
        if flow.system is not system:
            continue
        needed = list(dict.fromkeys(used.get(flow, ())))
        for kind in ("zone", "region"):
            yield from _place_claims(flow, kind, survived_zones(flow, failures, kind), needed)
        # The loss of a primary is an experiment of its own.
        yield from _instance_claims(
            flow, [part for part in needed if part not in single_points and _is_redundant(part)]
        )
    for component in system.components.values():
        if component in single_points and stated(component.spec, "failover") in (None, NONE):
            yield from _restart_claims(component, analyses)


def _place_claims(flow: Flow, kind: str, places: list[str], needed: list[Component]) -> Iterator[Obligation]:
    """Yield an obligation for each zone or region whose loss the flow should survive."""
    # A primary in the lost place stops the flow until another has taken over.
    after = max([BLIP, *(_takeover_seconds(part, kind) for part in needed)])
    for place in places:
        if not (action := _lose_place(kind, place, needed)):
            continue
        method = f"{action} for 15m"
        yield _survival_claim(flow, f"{kind}-loss", f"{kind} '{place}'", method, [place], after, part=place)


def _lose_place(kind: str, place: str, needed: list[Component]) -> str:
    """Return how to take a zone or region away; "" if only the provider can."""
    stoppable = [part for part in needed if not isinstance(part, Topic) and offers(part, "stop")]
    self_managed = [part for part in stoppable if platform_of(part) not in ("provider", "hosted")]
    stores = [part.label for part in stoppable if keeps_data(part) and part not in self_managed]
    if self_managed and not stores:
        return f"stop all instances in {kind} '{place}'"
    if kind == "region":
        return f"block all traffic to region '{place}'"
    if not stores:
        return ""
    failover = f"force a failover of {listed_names(stores, 'or', NAMED)} if its primary is in zone '{place}'"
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
    for names, part in ((pods, ""), (others, "others")):
        if names:
            subject = f"'{names[0]}'" if len(names) == 1 else "each in turn"
            verbs = dict.fromkeys(stop_instance(component) for component in redundant if component.name in names)
            method = f"{' or '.join(verbs)} one instance of {subject} at peak load"
            yield _survival_claim(
                flow, "instance-loss", f"an instance of {listed_names(names, 'or', NAMED)}", method, names, BLIP, part
            )


def _survival_claim(
    flow: Flow, scenario: str, lost: str, method: str, hits: list[str], after: float, part: str
) -> Obligation:
    """Return the obligation that a flow survives a loss, and meets its objective after `after` seconds."""
    system = flow.system
    # A test date for the whole system counts for each `part`, unless it was recorded for another claim.
    system_tests = [test for test in of_rehearsals(system, scenario, None) if not (part and test.fingerprint)]
    return with_experiment_dates(
        Obligation(
            claim=f"the '{flow.name}' flow survives losing {lost}",
            method=method,
            passes=_pass_condition(flow, after),
            trial=TRIALS[scenario],
            target=f"{system.name}-{part}" if part else system.name,
            at=flow,
            field="slo",
            reach=2,
            evidence=latest(*system_tests),
            hits=tuple(hits),
            limits=replace(PassCriteria.of_flow(flow), after=after),
        )
    )


def _pass_condition(flow: Flow, after: float) -> str:
    return f"after {show(after, 's')}, {flow_condition(flow)}"


def with_recovery_times(claims: list[Obligation], analyses: Analyses) -> Iterator[Obligation]:
    """Yield the claims, extending each flow's grace period to at least the recovery time that `impact` computes."""
    follows = can_follow_cascades(claims, analyses)
    timeline_of = cache(lambda related, loss: timeline(related.outages, loss))

    def seconds(flow: Flow, loss: Loss) -> float:
        related = analyses.among_related(flow.system)
        if follows or loss.domains:
            return timeline_of(related, loss).interruption(flow)
        return removal_time(related.outages, *loss.instances[0])

    for claim in claims:
        flow = claim.at
        if isinstance(flow, Flow) and claim.limits is not None:
            after = max((seconds(flow, loss) for loss in losses_of(claim) if _may_take_time(loss)), default=0.0)
            if after > claim.limits.after:
                yield replace(claim, passes=_pass_condition(flow, after), limits=replace(claim.limits, after=after))
                continue
        yield claim


def _may_take_time(loss: Loss) -> bool:
    """Return whether recovery may wait for a failover, a health check or autoscaling. This avoids most cascades."""
    return bool(loss.domains) or any(
        not isinstance(part, Service) or balancers_of(part) or guests_of(part) or growth_time(part)
        for part, _ in loss.instances
    )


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
