"""Finds the declared settings that lose accepted messages. Defaults don't count; they become questions instead."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.primitives.message_loss import is_stated_disposable
from archlint.analysis.replication.counts import least_instances
from archlint.analysis.replication.recovery import MANUAL_REPAIR
from archlint.analysis.replication.redundancy import redundancy
from archlint.analysis.technology import known_technology
from archlint.analysis.values import Known
from archlint.system.elements import NONE, Broker, Component, Consume, Element, Publish, Topic, stated
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.analysis.primitives.joint_writes import is_reconciled
lazy from archlint.analysis.unhandled_messages import Deadline, end_of_deliveries, survived_outage, unhandled

ORDINARY_OUTAGE = MANUAL_REPAIR
"""Seconds of an outage that messages should outlast."""


def cause_that_needs(part: Publish | Consume | Topic, analyses: Analyses) -> Element | None:
    """Return the important flow or component that relies on these messages, or None if they may be lost."""
    reached = analyses.promises.important_work.get(part)
    if reached is None or "AtMostOnceDelivery" in (stated(reached.cause.spec, "requires") or ()):
        return None
    may_be_lost = (
        is_stated_disposable(part) if isinstance(part, Topic) else is_stated_disposable(part.topic, part.owner)
    )
    return None if may_be_lost else reached.cause


def dropping_field(publish: Publish) -> str | None:
    """Return the field that makes the publisher drop a message when the broker doesn't accept it, or None."""
    if is_reconciled(publish):
        return None
    if publish.spec.acks == NONE:
        return "acks"
    if publish.spec.on_failure == "drop" and not _is_inside_publisher(publish):
        return "on_failure"
    return None


def _is_inside_publisher(publish: Publish) -> bool:
    """Return whether the queue is in the process of its publisher, and so is never down while that runs."""
    edges = () if publish.topic is None else publish.topic.broker.outgoing
    return any(edge.kind == "runs_on" and publish.publisher in edge.targets for edge in edges)


def has_one_of_several_nodes(topic: Topic) -> bool:
    """Return whether the topic is unreplicated although its broker has, or may have, several nodes."""
    nodes = least_instances(topic)
    replicas = redundancy(topic)
    is_single_node = isinstance(nodes, Known) and nodes.value <= 1
    return (
        not is_single_node
        and not is_in_memory(topic.broker)
        and isinstance(replicas, Known)
        and replicas.value.copies == 1
    )


def is_in_memory(broker: Component) -> bool:
    """Return whether a broker with no known technology is declared to keep its messages only in memory."""
    in_memory = stated(broker.spec, "durability.acknowledged_after") == "memory"
    return isinstance(broker, Broker) and in_memory and known_technology(broker) is None


def early_ends(consume: Consume, analyses: Analyses) -> Iterator[Deadline]:
    """Yield the declared limits that drop messages during an ordinary outage of the consumer or its dependencies."""
    topic = consume.topic
    if topic is None:
        return
    has_age_limit = isinstance(topic.spec.retention, float) or isinstance(topic.spec.max_age, float)
    has_delivery_limit = isinstance(consume.spec.max_deliveries, int)
    if not has_age_limit and not has_delivery_limit:
        return
    waiting_deadlines = unhandled(analyses, consume, topic).deadlines if has_age_limit else ()
    deadlines = [deadline for deadline in waiting_deadlines if deadline.limit == "age"]
    if has_delivery_limit and (delivery_limit := end_of_deliveries(analyses, consume, topic)):
        after = None if delivery_limit.after is None else survived_outage(consume, delivery_limit)
        deadlines.append(replace(delivery_limit, after=after))
    for deadline in deadlines:
        seconds_until_reached = deadline.after or 0.0
        if deadline.fate == "dropped" and seconds_until_reached < ORDINARY_OUTAGE:
            yield deadline
