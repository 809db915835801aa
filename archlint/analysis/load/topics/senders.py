"""Finds the components that still send messages to a topic."""

from __future__ import annotations

from archlint.analysis.load.consumers import is_stopped
from archlint.analysis.requests.links import links_from
from archlint.system.elements import Component, Topic, stated

OUTSIDE_PRODUCERS = "producers outside the manifest"
"""The words for the sender None."""


def senders_of(topic: Topic) -> list[Component | None]:
    """Return the topic's running publishers and the sources that it subscribes to.

    Return `[None]` if it has neither, but a `load` or a flow brings messages from outside the manifest.
    """
    publishers = (publish.publisher for publish in topic.publishers if stated(publish.spec, "rate") != 0)
    senders: list[Component | None] = [publisher for publisher in publishers if not is_stopped(publisher)]
    possible_sources: list[Component] = []
    for edge in (*topic.outgoing, *topic.broker.outgoing):
        for target in edge.targets:
            possible_sources.append(target)
            possible_sources += getattr(target, "topics", {}).values()
    for source in possible_sources:
        feeds_topic = any(topic in link.targets for link in links_from(source))
        if feeds_topic:
            senders.append(source)
    if not senders and _gets_outside_messages(topic):
        return [None]
    return list(dict.fromkeys(senders))


def _gets_outside_messages(topic: Topic) -> bool:
    if topic.spec.load is not None and stated(topic.spec, "load.peak") != 0:
        return True
    flows = list(topic.entered_by)
    if len(topic.broker.topics) == 1:
        flows += topic.broker.entered_by
    return any(stated(flow.spec, "peak") != 0 for flow in flows)
