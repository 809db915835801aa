"""Finds the topics whose messages go on to a store or another topic, under the key that they had before."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.load.callers import calls_to
from archlint.analysis.load.key_names import name_of_key, without_spelling
from archlint.analysis.load.offered_load import Load, load_of, states_peak
from archlint.analysis.load.traffic import gets_requests
from archlint.analysis.memo import once
from archlint.analysis.values import Known
from archlint.system.elements import Call, Caller, Component, Publish, Service, System, Topic, stated

_HOPS = 4
"""Steps for which messages are followed: to a consumer, its topic, the next consumer and its store."""


def topics_with_key(component: Component, name: str) -> list[Topic]:
    """Return the other topics of the run that state how a key of this name is skewed."""
    topics = _skewed_topics(_first_system(component)).get(without_spelling(name), [])
    return [topic for topic in topics if topic is not component]


def share_from_topic(component: Component, topic: Topic) -> float:
    """Return the share of a store's writes, or of a topic's messages, that the messages of `topic` cause.

    Return 0 if that is not known.
    """
    return _shares_by_component(topic).get(component, 0.0)


@once
def _skewed_topics(first_system: System) -> dict[str, list[Topic]]:
    """Return the topics of the run with a share or a growth of their key, by the name of the key."""
    by_key: dict[str, list[Topic]] = {}
    for topic in (topic for system in first_system.workspace.values() for topic in system.topics.values()):
        key = topic.spec.partition_key
        name = name_of_key(key) or name_of_key(topic.spec.key)
        if name and any(stated(key, field) for field in ("hottest", "zipf", "grows")):
            by_key.setdefault(without_spelling(name), []).append(topic)
    return by_key


@once
def _shares_by_component(topic: Topic) -> dict[Component, float]:
    """Return each component that the messages get to, with the share of its load that they cause."""
    shares: dict[Component, float] = {topic: 1.0}
    nearest: list[Component] = [topic]
    for _ in range(_HOPS):
        nearest = list(dict.fromkeys(target for source in nearest for target in _targets(source) if target != topic))
        for component in nearest:
            shares[component] = _share_of_load(component, shares)
    return shares


def _targets(source: Component) -> Iterator[Component]:
    """Yield the consumers of a topic, or what a caller writes and publishes to for each message or request."""
    if isinstance(source, Topic):
        yield from (consume.consumer for consume in source.consumers)
    if isinstance(source, Caller):
        yield from (target for call in source.calls if call.writes for target in call.targets)
        yield from (publish.topic for publish in source.publishes if publish.topic is not None)


def _share_of_load(component: Component, shares: dict[Component, float]) -> float:
    """Return the share of the component's load that comes from the topic, given the `shares` of its sources."""
    sends = _sends_to(component)
    topics = [consume.topic for consume in component.consumes if consume.topic] if isinstance(component, Caller) else []
    by_send = {send: _share_of_send(send, shares) for send in sends}
    by_topic = {topic: shares.get(topic, 0.0) for topic in topics}
    is_entry = isinstance(component, Caller) and bool(component.entered_by)
    if {*by_send.values(), *by_topic.values()} == {1.0} and not is_entry:
        return 1.0  # whatever the rates are
    load = load_of(component.system.workspace)
    caused = sum(share * _rate(send, load) for send, share in by_send.items())
    caused += sum(share * load.at_least(topic) for topic, share in by_topic.items())
    total = _whole_load(component, topics, load)
    return min(1.0, caused / total) if total else 0.0


def _whole_load(component: Component, consumed: list[Topic], load: Load) -> float:
    """Return the known writes of a store, or the requests and messages of another component, each second."""
    if not isinstance(component, Caller | Topic):
        return load.access_at_least(component, "writes")
    # The derived load of a service that gets requests leaves its messages out.
    if isinstance(component, Service) and gets_requests(component) and not states_peak(component):
        return load.at_least(component) + sum(map(load.at_least, consumed))
    return load.at_least(component)


def _sends_to(component: Component) -> list[Call | Publish]:
    if isinstance(component, Topic):
        return list(component.publishers)
    return [call for call in calls_to(component) if call.writes or isinstance(component, Caller)]


def _share_of_send(send: Call | Publish, shares: dict[Component, float]) -> float:
    """Return the share of a write or publish that the messages cause: none if it is for a timer or for some flows."""
    if send.made_for or (isinstance(send, Call) and not (send.writes and send.trigger == "request")):
        return 0.0
    return shares.get(send.owner, 0.0)


def _rate(send: Call | Publish, load: Load) -> float:
    rate = load.of_call_at_least(send) if isinstance(send, Call) else load.of_publish(send)
    return rate.value if isinstance(rate, Known) else 0.0


def _first_system(component: Component) -> System:
    """Return the system under which the facts of the whole run are cached."""
    return next(iter(component.system.workspace.values()), component.system)
