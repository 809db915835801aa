"""Resolves the spellings that have one meaning, so that analyses see one form.

| written | means |
|---|---|
| a broker with one topic, where a topic is expected | that topic |
| a call that writes to a topic, or to such a broker | a call that also publishes |
| a flow or call to a network with one backend | one to that backend, `through` the network |
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from archlint.manifest.fast_path.specs import section_reader
from archlint.system.elements import (
    Broker,
    Cache,
    Call,
    Component,
    Datastore,
    External,
    Network,
    Publish,
    System,
    Topic,
    stated,
)

_KINDS_WITHOUT_BACKENDS = frozenset({"backbone", "dns", "link", "nat", "resolver"})
"""Networks that a request may use or pass, but that route it to no component of their own."""


def only_topic(broker: Component) -> Topic | None:
    """Return the one topic of a broker, not counting those for dead letters; None if it has several or is no broker."""
    if not isinstance(broker, Broker):
        return None
    topics = list(broker.topics.values())
    if len(topics) > 1:
        topics = [topic for topic in topics if topic.name not in broker.system.dead_letter_names]
    return topics[0] if len(topics) == 1 else None


def backends_among(network: Network, needed: Iterable[Component]) -> tuple[Component, ...]:
    """Return the components to which a network sends the requests that it gets, among those that it needs."""
    if network.spec.kind in _KINDS_WITHOUT_BACKENDS:
        return ()
    candidates = [only_topic(target) or target for target in dict.fromkeys(needed) if _may_be_backend(target)]
    # If a gateway also depends on a service, its datastores hold configuration and its providers check tokens.
    working = [target for target in candidates if not isinstance(target, Datastore | Cache | External)]
    return tuple(working or candidates)


def _may_be_backend(target: Component) -> bool:
    if isinstance(target, Network) and target.spec.kind in _KINDS_WITHOUT_BACKENDS:
        return False
    return bool(stated(target.spec, "plane") != "control")


def route_to(target: Component) -> tuple[tuple[Component, ...], Component]:
    """Follow single-backend networks from `target`, and return (networks passed, final component).

    If they form a cycle, `target` is returned with no networks.
    """
    passed: dict[Component, None] = {}
    end = target
    while isinstance(end, Network) and end.only_backend is not None:
        if end in passed:
            return (), target
        passed[end] = None
        end = end.only_backend
    return tuple(passed), end


def add_publishes_of_calls(system: System) -> None:
    """Add each call that sends messages to the `publishers` of its topic. Call this after all systems are linked."""
    for call in system.calls:
        for target in call.targets:
            if isinstance(target, Broker | Topic) and (topic := _topic_written(call, target)):
                publish = _as_publish(call, topic)
                call.publishes += (publish,)
                topic.publishers.append(publish)


def _topic_written(call: Call, target: Broker | Topic) -> Topic | None:
    """Return the topic to which the call sends messages; None if it reads, or may only describe a connection."""
    topic = target if isinstance(target, Topic) else only_topic(target)
    if topic is None or call.reads or call.trigger in ("startup", "control"):
        return None
    caller = call.caller
    # Next to `publishes`, a call to the broker only sets the pool or the timeout of these same messages.
    if target is not topic and any(publish.topic is topic for publish in caller.publishes):
        return None
    if call.writes:
        return topic
    # A draft knows only that the caller has the address of the broker.
    may_poll = call.system.is_only_drafted(call.path) or any(consume.topic is topic for consume in caller.consumes)
    return None if may_poll else topic


def _as_publish(call: Call, topic: Topic) -> Publish:
    """Return the messages of the call to one topic. Their rate is not copied, because it follows that of the call."""
    spec: Any = section_reader("PublishSpec")({"to": "broker/topic"})
    spec.__dict__.update(
        to=topic.name,
        share=call.spec.share / len(call.targets),
        per_request=call.spec.per_request,
        only_in=call.spec.only_in,
        size=call.spec.payload,
    )
    publish = Publish(call.caller, call.path, spec, call.operation)
    publish.topic = topic
    publish.call = call
    return publish
