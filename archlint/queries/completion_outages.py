"""Finds the outages that keep a flow's background work waiting for longer than its `completion` target."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.cuts import is_wide
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.losses import Instance
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.consumers import sharing
from archlint.analysis.replication.recovery import node_failover_time, repair_of
from archlint.analysis.requests.flow_reach import FlowReach
from archlint.analysis.requests.slo_scope import window_of
from archlint.analysis.requests.started_work import background_steps
from archlint.analysis.requests.units import units_of
from archlint.analysis.usage.consumers import consumer_usage
from archlint.analysis.values import Known
from archlint.analysis.work_outages import (
    arrival_rate,
    catch_up_after_outage,
    stopping_failure,
    tolerated_downtime,
)
from archlint.plugin import show
from archlint.records import dataclass
from archlint.system.elements import Call, Component, Consume, Element, Flow, stated


@dataclass(frozen=True, slots=True)
class LongOutage:
    """An outage that outlasts the target. It is certain if a single failure has a declared recovery time."""

    reason: str
    is_certain: bool = False


def long_outages(flow: Flow, work: Collection[Element], target: float, analyses: Analyses) -> Iterator[LongOutage]:
    """Yield the outages that delay the flow's work by more than `target` seconds."""
    reach = FlowReach(units_of(flow.system), [flow])
    for component in filter(reach.needing, _needed_in_background(work, analyses)):
        yield from _long_recoveries(component, target, analyses)
        yield from _long_repair(component, flow, target)
    for part in work:
        if isinstance(part, Consume):
            yield from _long_backlog(part, flow, target, analyses)


def _needed_in_background(work: Collection[Element], analyses: Analyses) -> list[Component]:
    """Return the components that the flow's background work needs: topics, workers and their hard dependencies."""
    graph = analyses.promises.graph
    needed: list[Component] = []
    for part in work:
        if isinstance(part, Consume) and part.topic is not None:
            needed += graph.needed_by([part.topic])
            # The services of one consumer group take over from each other.
            first, *others = (graph.needed_by([member.consumer]) for member in sharing(part))
            needed += (component for component in first if all(component in other for other in others))
        elif isinstance(part, Call) and part.spec.asynchronous:
            needed += graph.needed_by(part.targets)
        elif isinstance(part, Component):
            needed += graph.needed_by(background_steps(part))
    return list(dict.fromkeys(needed))


def _long_recoveries(component: Component, target: float, analyses: Analyses) -> Iterator[LongOutage]:
    """Yield the instance failures, domain failures and failovers that stop a component for over `target` seconds."""
    name = f"'{component.label}'"
    for lost in analyses.single_failures.losses.own.get(component, ()):
        if not isinstance(lost, Instance | Domain) or (isinstance(lost, Domain) and is_wide(lost)):
            continue
        failure = stopping_failure(component, lost, analyses)
        if failure is None or not exceeds(failure.recovery, target):
            continue
        time = show(failure.recovery, "s")
        if isinstance(lost, Domain):
            yield LongOutage(f"losing {lost.quoted_label} takes down {name} for about {time}")
        elif failure.has_stated_recovery:
            yield LongOutage(f"a single failure takes down {name} for {time}", is_certain=not failure.shown)
        else:
            yield LongOutage(f"a single failure takes down {name} for about {time} (a default recovery time)")
    failover = node_failover_time(component)
    if failover is not None and exceeds(failover.seconds, target):
        yield LongOutage(f"a failover of {name} takes {show(failover.seconds, 's')}")


def _long_repair(component: Component, flow: Flow, target: float) -> Iterator[LongOutage]:
    """Yield an outage if the component's declared recovery time makes work late beyond the error budget."""
    repair = repair_of(component)
    if repair is None or not exceeds(repair, target):
        return
    availability = stated(component.spec, "own.availability")
    outages = 1.0  # per SLO window
    if availability is not None:
        downtime = (1 - availability) * window_of(flow)
        outages = max(1.0, downtime / repair)
    # Work that arrives in the last `target` seconds of an outage is still on time.
    if exceeds(outages * (repair - target), tolerated_downtime(flow)):
        yield LongOutage(f"an outage of '{component.label}' lasts {show(repair, 's')} on average")


def _long_backlog(consume: Consume, flow: Flow, target: float, analyses: Analyses) -> Iterator[LongOutage]:
    """Yield an outage of all consumers that leaves messages late for longer than the error budget allows."""
    if consume.topic is None:
        return
    group = consumer_usage(consume, analyses.load)
    arriving = arrival_rate(consume.topic, analyses)
    if group is None or not group.basis.proves_room or not isinstance(arriving, Known):
        return
    if group.limit <= arriving.value:  # it never catches up, so there is no catch-up time
        return
    catch_up, _ = catch_up_after_outage(consume, group, analyses)
    if exceeds(catch_up.later_than(target), tolerated_downtime(flow)):
        yield LongOutage(f"an outage of '{consume.consumer.label}' delays messages by {show(catch_up.outage, 's')}")
