"""Finds the topics whose messages go on to a store or another topic, under the key that they had before."""

from __future__ import annotations

from collections.abc import Container, Iterator
from typing import NamedTuple

from archlint.analysis.load.key_names import name_of_key, without_spelling
from archlint.analysis.load.rates.offered_load import Load, load_of
from archlint.analysis.load.rates.propagation import Terms, solve_sums
from archlint.analysis.memo import first_system_of, once
from archlint.analysis.requests.units import ANY_ORIGIN, Step, Unit, causes_of, starts_of, units_of
from archlint.analysis.values import Known
from archlint.system.elements import Cache, Call, Component, Consume, Datastore, System, Topic, given, stated


class _Work(NamedTuple):
    """A unit of work, restricted to the origins in the `origins` bitmask."""

    unit: Unit
    origins: int


def topics_with_key(component: Component, name: str) -> list[Topic]:
    """Return the workspace's other topics that declare a skewed or increasing key with this name."""
    topics = _skewed_topics(first_system_of(component.system)).get(without_spelling(name), [])
    return [topic for topic in topics if topic is not component]


def share_from_topic(component: Component, topic: Topic) -> float:
    """Return the share of a store's writes, or of a topic's messages, that the messages of `topic` cause.

    Return 0 if that is not known.
    """
    return _shares_by_component(topic).get(component, 0.0)


@once
def _skewed_topics(first_system: System) -> dict[str, list[Topic]]:
    """Return the workspace's topics whose key sets `hottest`, `zipf` or `grows`, by normalised key name."""
    by_key: dict[str, list[Topic]] = {}
    for topic in (topic for system in first_system.workspace.values() for topic in system.topics.values()):
        key = topic.spec.partition_key
        name = name_of_key(key) or name_of_key(topic.spec.key)
        if name and any(stated(key, field) for field in ("hottest", "zipf", "grows")):
            by_key.setdefault(without_spelling(name), []).append(topic)
    return by_key


@once
def _shares_by_component(topic: Topic) -> dict[Component, float]:
    """Return each store and topic that the messages get to, with the share of its load that they cause."""
    load = load_of(topic.system.workspace)
    steps = units_of(topic.system).walk(starts_of([topic]), _passes_key_on)
    reached = dict.fromkeys([Unit(topic), *(step.end for step, _ in steps)])
    destinations = [_Work(unit, ANY_ORIGIN) for unit in reached if isinstance(unit.component, Datastore | Topic)]
    weighted_sources: Terms[_Work] = {}
    # Each share is the weighted sum of its sources' shares. Collect these equations upstream, and solve them.
    to_visit = list(destinations)
    for work in to_visit:
        if work in weighted_sources:
            continue
        if work.unit.component is topic:
            weighted_sources[work] = [(None, 1.0)]  # a constant term: the topic causes all of its own load
        else:
            weighted_sources[work] = list(_keyed_sources(work, reached, load))
        to_visit += (source for source, _ in weighted_sources[work] if source is not None)
    shares = solve_sums(weighted_sources)
    return {end.unit.component: min(1.0, round(shares[end].value, 9)) for end in destinations}


def _passes_key_on(step: Step) -> bool:
    """Return whether the step carries the current message's key downstream. Reads and cache misses don't."""
    if step.link is None or step.kind != "link" or step.link.kind == "miss":
        return False
    return not isinstance(step.end.component, Datastore | Cache) or step.end.via == "write"


def _keyed_sources(work: _Work, reached: Container[Unit], load: Load) -> Iterator[tuple[_Work, float]]:
    """Yield each upstream step's work that passes its message key on to `work`, with its share of `work`'s load.

    Only sources in `reached` count. Work is a component's activity for some origins, such as flows, as a bit mask.
    """
    unit, origins = work
    units = units_of(unit.component.system)
    incoming_steps = [
        step for step, arriving in units.steps_into(unit).items() if arriving & origins and step.kind == "link"
    ]
    keyed_steps = [step for step in incoming_steps if step.source in reached and _passes_key_on(step)]
    entering_flows = []
    if unit.consume is None:
        entering_flows = [flow for flow in unit.component.entered_by if units.origins.of(flow) & origins]
    has_unkeyed_work = bool(entering_flows) or len(keyed_steps) < len(incoming_steps)
    rates = {}
    if has_unkeyed_work or len(incoming_steps) > 1:
        rates = {step: _rate(step, load) for step in incoming_steps}
    # If all work carries the key, the shares add up to 100% even when no rate is known.
    if not has_unkeyed_work and not any(rates.values()):
        rates = dict.fromkeys(incoming_steps, 1.0)
    total = sum(rates.values()) + sum(flow.spec.peak or 0.0 for flow in entering_flows)
    # The unit's overall load only applies if `origins` covers all of its work.
    if has_unkeyed_work and not units.work_at(unit) & ~origins:
        total = max(total, _load_of(unit, load))
    for step in keyed_steps:
        if rates.get(step):
            yield _Work(step.source, origins & step.origins), rates[step] / total


def _load_of(unit: Unit, load: Load) -> float:
    """Return the known writes of a store, or the requests or messages of another unit, each second."""
    if isinstance(unit.component, Datastore | Cache):
        return load.access_at_least(unit.component, "writes")
    if unit.consume is not None:
        return 0.0 if unit.consume.topic is None else load.at_least(unit.consume.topic)
    return load.at_least(unit.component)


@once
def _rate(step: Step, load: Load) -> float:
    """Return the known part of the requests per second on a step."""
    link = given(step.link)
    send = link.item
    if send is None or isinstance(send, Consume):
        source_rate = (
            load.at_least(link.source) if link.part == "total" else load.access_at_least(link.source, link.part)
        )
        return source_rate * (link.share or 0.0) / len(link.targets)
    rate = load.of_call_at_least(send) if isinstance(send, Call) else load.of_publish(send)
    # Several of the sender's units may cause this call or publish, so divide its rate in proportion to their loads.
    load_by_trigger = {trigger: _load_of(Unit(send.owner, trigger), load) for trigger in causes_of(send).possible}
    is_shared = step.source.via != "timer" and any(load_by_trigger.values())
    share_of_this_trigger = (
        load_by_trigger.get(step.source.consume, 0.0) / sum(load_by_trigger.values()) if is_shared else 1.0
    )
    return rate.value * share_of_this_trigger / len(link.targets) if isinstance(rate, Known) else 0.0
