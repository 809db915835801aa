"""Says which accepted messages an outage loses, and which consumers get none while their broker is down."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from archlint.analysis.cascades.answers import FailureRates
from archlint.analysis.lost_messages import dropping_field, has_one_of_several_nodes, is_in_memory
from archlint.common.phrases import listed_names
from archlint.system.elements import Broker, Component, Service
lazy from archlint.analysis.duplicates.redelivery import acknowledges_late


class LostMessages(Struct, frozen=True):
    """Messages in a topic that are lost in the outage. `how` is a sentence with no final full stop."""

    topic: str
    how: str


def lost_messages(stopped: list[Component]) -> Iterator[LostMessages]:
    """Yield the messages that are lost if some or all instances of these components stop."""
    for component in stopped:
        if isinstance(component, Service):
            yield from _lost_in_flight(component)
        guests = (edge.source for edge in component.incoming if edge.kind == "runs_on")
        for broker in (component, *guests):
            if isinstance(broker, Broker):
                yield from _lost_at_broker(broker)


def _lost_in_flight(service: Service) -> Iterator[LostMessages]:
    """Yield the messages that a stopped service loses because it acknowledges them before processing."""
    for consume in service.consumes:
        if consume.topic is not None and acknowledges_late(consume) is False:
            topic = consume.topic.label
            yield LostMessages(topic, f"'{service.label}' loses its in-flight messages from '{topic}'")


def _lost_at_broker(broker: Broker) -> Iterator[LostMessages]:
    for topic in broker.topics.values():
        if is_in_memory(broker):
            yield LostMessages(topic.label, f"'{topic.label}' loses the messages queued in memory")
        elif has_one_of_several_nodes(topic):
            yield LostMessages(
                topic.label, f"'{topic.label}' has only 1 replica, so losing that disk loses its messages"
            )
        for publish in topic.publishers:
            if field := dropping_field(publish):
                sender = publish.publisher.label
                yield LostMessages(
                    topic.label, f"'{sender}' drops messages that don't reach '{topic.label}' (`{field}`)"
                )


def idle_consumers(stopped: list[Component], answers: FailureRates) -> Iterator[str]:
    """Yield for each broker that is down a sentence, without its period, on the consumers that get no messages."""
    for broker in stopped:
        if not isinstance(broker, Broker):
            continue
        labels = []
        for topic in broker.topics.values():
            if answers.failing(topic) >= 1:
                labels += [
                    consume.consumer.label for consume in topic.consumers if not answers.is_down(consume.consumer)
                ]
        names = list(dict.fromkeys(labels))
        if names:
            verb = "receives" if len(names) == 1 else "receive"
            yield f"{listed_names(names, most=5)} {verb} no messages from '{broker.label}'"
