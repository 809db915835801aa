"""Finds the outages that keep a flow's background work waiting for longer than its `completion` target."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from itertools import product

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
from archlint.analysis.requests.started_work import background_steps, work_started_by
from archlint.analysis.requests.units import units_of
from archlint.analysis.unhandled_messages import Deadline, survived_outage, time_until_redelivery, unhandled
from archlint.analysis.usage.consumers import consumer_usage
from archlint.analysis.values import Known
from archlint.analysis.work_outages import arrival_rate, catch_up_after_outage, stopping_failure, tolerated_downtime
from archlint.engine.findings.places import route_of
from archlint.plugin import show
from archlint.system.elements import (
    Call,
    Component,
    Consume,
    Element,
    External,
    Flow,
    Publish,
    Service,
    Topic,
    Transaction,
    given,
    stated,
)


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
            yield from _abandoned_messages(part, reach, flow, analyses)
            yield from _late_redelivery(part, target, analyses)


def background_elements(flow: Flow, analyses: Analyses) -> set[Element]:
    """Return the elements that the flow's background work needs, from its publishes to the last call."""
    work = work_started_by([(flow, given(flow.entry))])
    reach = FlowReach(units_of(flow.system), [flow])
    components = {*_needed_in_background(work, analyses), *(part for part in work if work[part].is_later)}
    messaging = (part for part in work if isinstance(part, Publish | Topic | Consume))
    brokers = (part.broker for part in work if isinstance(part, Topic))
    calls = (part for part in work if isinstance(part, Call) and part.caller in components)
    edges = (edge for part in work if isinstance(part, Component) for edge in part.outgoing)
    sagas = (edge.item for edge in edges if isinstance(edge.item, Transaction) and not edge.fails_requests)
    return {*filter(reach.needing, components), *calls, *messaging, *brokers, *sagas}


def _needed_in_background(work: Collection[Element], analyses: Analyses) -> list[Component]:
    """Return the components that the flow's background work needs: topics, workers and their hard dependencies."""
    graph = analyses.promises.graph
    needed: list[Component] = []
    for part in work:
        if isinstance(part, Consume) and part.topic is not None:
            needed += graph.needed_by([part.topic])
            needed += _needed_by_group(part, analyses)
        elif isinstance(part, Call) and part.spec.asynchronous:
            needed += graph.needed_by(part.targets)
        elif isinstance(part, Component):
            needed += graph.needed_by(background_steps(part))
    return list(dict.fromkeys(needed))


def _needed_by_group(consume: Consume, analyses: Analyses) -> list[Component]:
    """Return the components that all services of a consumer group need. The services take over from each other."""
    first, *others = (analyses.promises.graph.needed_by([member.consumer]) for member in sharing(consume))
    return [component for component in first if all(component in other for other in others)]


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
        yield LongOutage(_repair_text(component, repair))


def _abandoned_messages(consume: Consume, reach: FlowReach, flow: Flow, analyses: Analyses) -> Iterator[LongOutage]:
    """Yield the outages in which messages are dead-lettered or dropped. They never finish, so no error budget helps."""
    if consume.topic is None:
        return
    graph = analyses.promises.graph
    needed = graph.needed_by([consume.consumer])
    called = graph.needed_by(callee for call in consume.consumer.calls for callee in call.targets if callee in needed)
    # A consumer that is down, or whose host is, takes no messages. Only its failing calls use up deliveries.
    for components, is_running in ((called, True), (_needed_by_group(consume, analyses), False)):
        deadlines = unhandled(analyses, consume, consume.topic, is_running=is_running).deadlines
        for deadline, component in product(deadlines, filter(reach.needing, components)):
            yield from _outages_beyond(deadline, component, consume, flow, analyses)


def _late_redelivery(consume: Consume, target: float, analyses: Analyses) -> Iterator[LongOutage]:
    """Yield that even the shortest outage of a dependency is too long, because a failed message returns too late."""
    if consume.topic is None or not any(call.is_hard for call in consume.consumer.calls):
        return
    wait = time_until_redelivery(analyses, consume, consume.topic)
    if wait is not None and exceeds(wait, target):
        yield LongOutage(f"a message that fails in '{consume.consumer.label}' only returns after {show(wait, 's')}")


def _outages_beyond(
    deadline: Deadline, component: Component, consume: Consume, flow: Flow, analyses: Analyses
) -> Iterator[LongOutage]:
    """Yield the outages of a component that last until the consumer's messages reach the deadline."""
    if deadline.fate == "refused":  # the messages in the topic stay
        return
    if deadline.after is None:
        if deadline.limit == "deliveries" and (outage := _declared_outage(component, 0.0, flow, analyses)):
            field = route_of(consume, "retry_delay" if deadline.amount else "max_deliveries")
            yield LongOutage(f"{outage}, and messages may run out of deliveries. Set `{field}`", is_question=True)
        return
    wait = survived_outage(consume, deadline)
    outages = [outage.reason for outage in _long_recoveries(component, wait, analyses) if not outage.is_question]
    for outage in filter(None, (_declared_outage(component, wait, flow, analyses), *outages)):
        yield LongOutage(f"{outage}, but {_deadline_text(consume, deadline, wait)}")


def _declared_outage(component: Component, wait: float, flow: Flow, analyses: Analyses) -> str:
    """Describe the component's recovery time, or else its declared downtime, if it exceeds `wait` seconds; or ""."""
    repair = repair_of(component)
    if repair is not None:
        return _repair_text(component, repair) if exceeds(repair, wait) else ""
    downtime = _downtime(component, flow, analyses) or 0.0
    return _downtime_text(component, downtime, flow) if exceeds(downtime, wait) else ""


def _repair_text(component: Component, repair: float) -> str:
    return f"an outage of '{component.label}' lasts {show(repair, 's')} on average"


def _downtime_text(component: Component, downtime: float, flow: Flow) -> str:
    return f"'{component.label}' may be down for {show(downtime, 's')} in {show(window_of(flow), 's')}"


def _deadline_text(consume: Consume, deadline: Deadline, wait: float) -> str:
    """Return when messages are given up, and what becomes of them."""
    if deadline.limit != "deliveries":
        limit = f"'{given(consume.topic).label}' holds only {show(wait, 's')} of messages"
    elif wait:
        limit = f"'{consume.consumer.label}' tries a message for the last time after {show(wait, 's')}"
    else:
        limit = f"'{consume.consumer.label}' tries a message only once"
    fate = "wait for a redrive" if deadline.fate == "dead letters" else "may be lost"
    return f"{limit}, so messages {fate}"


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
    if downtime is None:
        if isinstance(component, External):  # other components recover as their instances do
            yield _repair_question(component, f"work stops while '{component.label}' is down")
    elif exceeds(downtime, target) and not exceeds(tolerated_downtime(flow), downtime):
        yield _repair_question(component, _downtime_text(component, downtime, flow))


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
