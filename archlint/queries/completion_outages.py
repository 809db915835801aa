"""Finds the outages that keep a flow's background work waiting for longer than its `completion` target."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.cuts import is_wide
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.losses import Instance
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.consumers import sharing
from archlint.analysis.replication.recovery import node_failover_time, recovery_time, repair_of
from archlint.analysis.requests.flow_reach import FlowReach
from archlint.analysis.requests.slo_scope import window_of
from archlint.analysis.requests.started_work import background_steps
from archlint.analysis.requests.units import units_of
from archlint.analysis.unhandled_messages import end_of_deliveries
from archlint.analysis.usage.consumers import consumer_usage
from archlint.analysis.values import Known
from archlint.analysis.work_outages import arrival_rate, catch_up_after_outage, stopping_failure, tolerated_downtime
from archlint.engine.findings.places import route_of
from archlint.plugin import show
from archlint.system.elements import Call, Component, Consume, Element, External, Flow, Service, stated


class LongOutage(Struct, frozen=True):
    """An outage that outlasts the target. It is certain if a single failure has a declared recovery time.

    With `is_question`, its length is unknown.
    """

    reason: str
    is_certain: bool = False
    is_question: bool = False


def long_outages(flow: Flow, work: Collection[Element], target: float, analyses: Analyses) -> Iterator[LongOutage]:
    """Yield the outages that delay the flow's work by more than `target` seconds."""
    reach = FlowReach(units_of(flow.system), [flow])
    for component in filter(reach.needing, _needed_in_background(work, analyses)):
        yield from _long_recoveries(component, target, analyses)
        yield from _long_repair(component, flow, target, analyses)
    for part in work:
        if isinstance(part, Consume):
            yield from _long_backlog(part, flow, target, analyses)
            yield from _exhausted_deliveries(part, reach, flow, target, analyses)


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
    has_recovery_time = repair_of(component) is not None or recovery_time(component) is not None
    for lost in analyses.single_failures.losses.own.get(component, ()):
        if not isinstance(lost, Instance | Domain) or (isinstance(lost, Domain) and is_wide(lost)):
            continue
        failure = stopping_failure(component, lost, analyses)
        if failure is None:
            continue
        time = show(failure.recovery, "s")
        if not exceeds(failure.recovery, target):
            # A service's instance is simply restarted, but a store's may have to recover its data.
            if isinstance(lost, Instance) and not isinstance(component, Service) and not has_recovery_time:
                yield _repair_question(component, f"a single failure takes down {name}")
        elif isinstance(lost, Domain):
            yield LongOutage(f"losing {lost.quoted_label} takes down {name} for about {time}")
        elif failure.has_stated_recovery:
            yield LongOutage(f"a single failure takes down {name} for {time}", is_certain=not failure.shown)
        else:
            yield LongOutage(f"a single failure takes down {name} for about {time} (a default recovery time)")
    failover = node_failover_time(component)
    if failover is not None and exceeds(failover.seconds, target):
        yield LongOutage(f"a failover of {name} takes {show(failover.seconds, 's')}")
    elif failover is None and stated(component.spec, "failover.automatic") is False:
        yield _repair_question(component, f"a failover of {name} is manual", field="failover.time")


def _long_repair(component: Component, flow: Flow, target: float, analyses: Analyses) -> Iterator[LongOutage]:
    """Yield an outage if the component's recovery time may make work late beyond the error budget."""
    repair = repair_of(component)
    downtime = _downtime(component, flow, analyses)
    if repair is None:
        yield from _unknown_repair(component, downtime, flow, target)
    elif _outlasts(repair, target, downtime, flow):
        yield LongOutage(f"an outage of '{component.label}' lasts {show(repair, 's')} on average")


def _exhausted_deliveries(
    consume: Consume, reach: FlowReach, flow: Flow, target: float, analyses: Analyses
) -> Iterator[LongOutage]:
    """Yield the outages of the consumer's dependencies that use up the deliveries of a message within the target."""
    deadline = None if consume.topic is None else end_of_deliveries(analyses, consume, consume.topic)
    if deadline is None or deadline.after is None or not exceeds(target, deadline.after):
        return
    graph = analyses.promises.graph
    needed = graph.needed_by([consume.consumer])
    # A consumer that is down, or whose host is, takes no messages. Only its failing calls use up deliveries.
    called = (callee for call in consume.consumer.calls for callee in call.targets if callee in needed)
    for component in filter(reach.needing, graph.needed_by(called)):
        repair = repair_of(component)
        if repair is not None and _outlasts(repair, deadline.after, _downtime(component, flow, analyses), flow):
            yield LongOutage(
                f"an outage of '{component.label}' lasts {show(repair, 's')} on average, "
                f"but '{consume.consumer.label}' gives up on a message after {show(deadline.after, 's')}"
            )


def _downtime(component: Component, flow: Flow, analyses: Analyses) -> float | None:
    """Return the seconds per SLO window that the component's declared availability allows it to be down."""
    declared = analyses.availability.figures
    availability = declared.stated(component) or declared.alone(component)
    return None if availability is None else (1 - availability.usual) * window_of(flow)


def _outlasts(repair: float, wait: float, downtime: float | None, flow: Flow) -> bool:
    """Return whether outages of `repair` seconds exhaust the error budget, if work can wait for `wait` seconds."""
    if not exceeds(repair, wait):
        return False
    outages = max(1.0, (downtime or 0.0) / repair)  # per SLO window
    # Work that arrives in the last `wait` seconds of an outage is still on time.
    return exceeds(outages * (repair - wait), tolerated_downtime(flow))


def _unknown_repair(component: Component, downtime: float | None, flow: Flow, target: float) -> Iterator[LongOutage]:
    """Yield a question about the recovery time, unless all the downtime fits in the target or the error budget."""
    name = f"'{component.label}'"
    if downtime is None:
        if isinstance(component, External):  # other components recover as their instances do
            yield _repair_question(component, f"work stops while {name} is down")
    elif exceeds(downtime, target) and not exceeds(tolerated_downtime(flow), downtime):
        yield _repair_question(
            component, f"{name} may be down for {show(downtime, 's')} in {show(window_of(flow), 's')}"
        )


def _repair_question(component: Component, risk: str, field: str = "own.repair") -> LongOutage:
    reason = f"{risk}, and its recovery time is unknown. Set `{route_of(component, field)}`"
    return LongOutage(reason, is_question=True)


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
