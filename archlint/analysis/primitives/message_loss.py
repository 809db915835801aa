"""Tells from the manifest whether a message may be lost, or must be kept."""

from __future__ import annotations

from archlint.analysis.memo import once
from archlint.analysis.requests.slo_scope import has_counted_data, is_best_effort, is_critical
from archlint.analysis.requests.units import NO_FLOW, causes_of, units_of
from archlint.system.elements import NONE, Component, Publish, System, Topic, stated

SHORT_LIFE = 3600.0
"""With a `max_age` up to so many seconds, an ordinary outage of consumers drops messages: their owner accepts that."""


def is_disposable(topic: Topic | None, *ends: Component) -> bool:
    """Return whether the topic's messages may be lost. `ends` are the publisher or the consumer in question."""
    if is_stated_disposable(topic, *ends):
        return True
    if topic is None:
        return False
    # A short `max_age` shows that loss is accepted, unless a guarantee or a dead letter queue says otherwise.
    age = topic.spec.max_age
    if not isinstance(age, float) or age > SHORT_LIFE or is_guaranteed(topic):
        return False
    systems = {topic.system, *(end.system for end in ends)}  # the dead letters of a third system help only that one
    return systems.isdisjoint(_systems_with_dead_letters(topic))


@once
def _systems_with_dead_letters(topic: Topic) -> set[System]:
    return {consume.system for consume in topic.consumers if consume.spec.dead_letter not in (None, NONE)}


def is_stated_disposable(topic: Topic | None, *ends: Component) -> bool:
    """Return whether a `tier` or the `delivery` says that the topic's messages may be lost."""
    if any(map(_is_best_effort, ends)):
        return True
    if topic is None:
        return False
    if _is_best_effort(topic.broker) or topic.spec.delivery == "at-most-once":
        return True
    if topic.consumers and all(_is_best_effort(consume.consumer) for consume in topic.consumers):
        return True
    return bool(topic.publishers) and all(map(is_of_best_effort_flows, topic.publishers))


def holds_only_disposable(queue: Component) -> bool:
    """Return whether all messages of a broker, or all jobs in a cache, may be lost."""
    topics = [
        component
        for component in queue.system.components.values()
        if isinstance(component, Topic) and component.broker is queue
    ]
    return all(map(is_disposable, topics)) if topics else _is_best_effort(queue)


def is_of_best_effort_flows(publish: Publish) -> bool:
    """Return whether only best-effort flows make this publish."""
    if not _has_best_effort_flow(publish.system):
        return False
    causes = causes_of(publish)
    flows = (*units_of(publish.system).flows_in(causes.origins), *causes.flows)
    # `origins` is a bitmask, whose `NO_FLOW` bit marks work that belongs to no flow.
    has_work_without_flow = causes.origins & NO_FLOW
    is_restricted_to_flows = causes.flows and not causes.consumes
    if has_work_without_flow and not is_restricted_to_flows:
        return False
    if causes.operations:
        return False  # any request may ask for an operation
    return bool(flows) and all(map(is_best_effort, flows))


def must_be_kept(*holders: Component | None) -> bool:
    """Return whether a critical tier, a required guarantee or the domain shows that a lost message is harmful."""
    return any(
        is_critical(holder) or holder.system.spec.tier == "critical" or is_guaranteed(holder)
        for holder in filter(None, holders)
    )


def is_guaranteed(component: Component) -> bool:
    """Return whether the component's system or its flows require a guarantee, or it deals in money, stock or seats."""
    return _has_guarantees(component.system)


@once
def _has_guarantees(system: System) -> bool:
    requires = system.spec.requires or any(flow.spec.requires for flow in system.flows.values())
    return bool(requires) or has_counted_data(system)


@once
def _has_best_effort_flow(system: System) -> bool:
    return any(map(is_best_effort, system.flows.values()))


def _is_best_effort(component: Component) -> bool:
    return bool(stated(component.spec, "tier") == "best-effort")
