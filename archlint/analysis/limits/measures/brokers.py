"""Computes the measures of whole brokers. archlint/knowledge/measures.py defines them."""

from __future__ import annotations

import math

from archlint.analysis.limits.figures import Figure, Found, MeasureTable, Relation, Subject, Term, missing_if, of_field
from archlint.analysis.limits.measures.topics import Inflow, count_groups, topic_size
from archlint.analysis.load.instances import greatest
from archlint.analysis.values import Unknown
from archlint.system.elements import Broker, Topic, given


def topics_of(subject: Subject) -> list[Topic]:
    """Return the topics of the subject if it is a broker, and otherwise none."""
    return list(subject.component.topics.values()) if isinstance(subject.component, Broker) else []


def topics_per_cluster(subject: Subject) -> Found:
    topics = topics_of(subject)
    if topics:
        yield Figure(len(topics), subject.component, "topics", "count")


def partitions_per_cluster(subject: Subject) -> Found:
    topics = topics_of(subject)
    partitions_by_topic = {topic: topic.spec.partitions for topic in topics if topic.spec.partitions is not None}
    if not partitions_by_topic:
        yield Unknown("topics.*.partitions")
        return
    total = sum(partitions_by_topic.values())
    largest = max(partitions_by_topic, key=partitions_by_topic.__getitem__)
    yield Figure(
        total, largest, "partitions", "count", of=(subject.component,),
        terms=(Term(f"of {largest.label}", partitions_by_topic[largest]),),
        formula="sum of partitions over topics",
        missing=missing_if(len(partitions_by_topic) < len(topics), "topics.*.partitions"),
        relation=Relation(rest=total - partitions_by_topic[largest]),
    )  # fmt: skip


def partition_replicas_per_broker(subject: Subject) -> Found:
    topics = topics_of(subject)
    nodes = greatest(subject.component)
    with_partitions = [topic for topic in topics if topic.spec.partitions is not None]
    missing = [*missing_if(len(with_partitions) < len(topics) or not topics, "topics.*.partitions")]
    missing += missing_if(
        any(topic.spec.replication_factor is None for topic in with_partitions), "topics.*.replication_factor"
    )
    if isinstance(nodes, Unknown) or not with_partitions or not nodes.value:
        yield Unknown(*missing, *(nodes.fields if isinstance(nodes, Unknown) else ("nodes",)))
        return
    total = sum(given(topic.spec.partitions) * (topic.spec.replication_factor or 1) for topic in with_partitions)
    yield Figure(
        math.ceil(total / nodes.value), subject.component, "nodes",
        "stored_per_node",
        terms=(Term("replicas of partitions", total), Term("nodes", nodes.value)),
        formula="sum of partitions x replication factor / nodes",
        missing=tuple(missing), relation=Relation(factor=total, inverse=True),
    )  # fmt: skip


def broker_message_rate(subject: Subject) -> Found:
    return _total_inflow(subject, of_bytes=False, each_node=False)


def broker_write_throughput(subject: Subject) -> Found:
    return _total_inflow(subject, of_bytes=True, each_node=False)


def broker_write_throughput_per_node(subject: Subject) -> Found:
    return _total_inflow(subject, of_bytes=True, each_node=True, with_copies=True)


def broker_client_throughput_per_node(subject: Subject) -> Found:
    return _total_inflow(subject, of_bytes=True, each_node=True)


def broker_read_throughput(subject: Subject) -> Found:
    """Yield the bytes per second that consumers read from the broker. Each group reads all of its topic."""
    inflows = [(Inflow(subject, topic), count_groups(topic)) for topic in topics_of(subject) if topic.consumers]
    total = sum(inflow.bytes * groups for inflow, groups in inflows)
    missing = tuple(sorted({name for inflow, _ in inflows for name in inflow.lacks_bytes}))
    if total:
        yield Figure(
            total, subject.component, "topics", "broker_read_bytes", formula="sum of rate x size x consumer groups",
            missing=missing, certain=all(inflow.certain for inflow, _ in inflows),
        )  # fmt: skip
    elif missing:
        yield Unknown(*missing)


def broker_read_throughput_per_node(subject: Subject) -> Found:
    nodes = greatest(subject.component)
    no_nodes = nodes.fields if isinstance(nodes, Unknown) else ()
    for read in broker_read_throughput(subject):
        if isinstance(read, Unknown):
            yield Unknown(*read.fields, *no_nodes)
        elif isinstance(nodes, Unknown):
            yield Unknown(*read.missing, *no_nodes)
        elif nodes.value:
            yield read._replace(
                value=read.value / nodes.value, field="nodes", means="node_read_bytes",
                terms=(Term("read in total", read.value, "B/s"), Term("nodes", nodes.value)),
                formula=f"{read.formula} / nodes", relation=Relation(factor=read.value, inverse=True),
            )  # fmt: skip


def broker_operation_rate(subject: Subject) -> Found:
    """Yield the messages per second that are sent to the broker, plus those that each consumer group receives."""
    sent, received, missing = _messages_in_and_out(subject)
    if sent:
        yield Figure(
            sent + received, subject.component, "topics", "broker_operations",
            terms=(Term("messages sent", sent, "/s"), Term("messages received", received, "/s")),
            formula="sum of rate x (1 + consumer groups)", missing=missing,
        )  # fmt: skip
    elif missing:
        yield Unknown(*missing)


def broker_fan_out_rate(subject: Subject) -> Found:
    """Yield the messages per second that all consumer groups receive, if these are more than the broker takes in."""
    sent, received, missing = _messages_in_and_out(subject)
    if received > sent:
        formula = "sum of rate x consumer groups"
        yield Figure(received, subject.component, "topics", "broker_deliveries", formula=formula, missing=missing)
    elif missing:
        yield Unknown(*missing)


def _messages_in_and_out(subject: Subject) -> tuple[float, float, tuple[str, ...]]:
    """Return the messages per second that publishers send, those that consumers receive, and the missing fields."""
    inflows = [(Inflow(subject, topic), count_groups(topic)) for topic in topics_of(subject)]
    sent = sum(inflow.messages for inflow, _ in inflows)
    received = sum(inflow.messages * groups for inflow, groups in inflows)
    missing = tuple(sorted({name for inflow, _ in inflows for name in inflow.lacks_messages}))
    return sent, received, missing


def _total_inflow(subject: Subject, *, of_bytes: bool, each_node: bool, with_copies: bool = False) -> Found:
    """Yield the messages or bytes per second that all topics of a broker take in, in total or for each node.

    The load is assumed to spread evenly over the nodes. `with_copies` adds what followers take in.
    """
    broker = subject.component
    topics = topics_of(subject)
    inflows = [(topic, Inflow(subject, topic)) for topic in topics]
    missing = sorted(
        {name for _, inflow in inflows for name in (inflow.lacks_bytes if of_bytes else inflow.lacks_messages)}
    )
    rates = []
    for topic, inflow in inflows:
        rate = inflow.bytes if of_bytes else inflow.messages
        copies = (topic.spec.replication_factor or 1) if with_copies else 1
        rates.append(rate * copies)
    total = sum(rates)
    nodes = greatest(broker) if each_node else None
    if not total or isinstance(nodes, Unknown):
        unknown = (*missing, *(nodes.fields if isinstance(nodes, Unknown) else ()))
        if unknown:
            yield Unknown(*unknown)
        return
    node_count = nodes.value if nodes is not None else 1
    if not node_count:
        return
    certain = not of_bytes or all(inflow.certain for _, inflow in inflows)
    if not each_node:
        message_key = "topic_bytes" if of_bytes else "topic_messages"
        yield Figure(
            total / node_count,
            broker,
            "topics",
            message_key,
            formula="sum over topics",
            missing=tuple(missing),
            certain=certain,
        )
        return
    unit = "B/s" if of_bytes else "/s"
    in_total = "in total, copies included" if with_copies else "in total"
    times_replicas = " x replicas" if with_copies else ""
    yield Figure(
        total / node_count, broker, "nodes", "node_bytes" if with_copies else "node_client_bytes",
        terms=(Term(in_total, total, unit), Term("nodes", node_count)),
        formula=f"sum of rate x size{times_replicas} / nodes",
        missing=tuple(missing), certain=certain, relation=Relation(factor=total, inverse=True),
    )  # fmt: skip


def broker_data_per_node(subject: Subject) -> Found:
    broker = subject.component
    nodes = greatest(subject.component)
    sizes = [measured for topic in topics_of(subject) for measured in topic_size(subject._replace(component=topic))]
    total = sum(measured.value for measured in sizes if isinstance(measured, Figure))
    missing = sorted(
        {
            name
            for measured in sizes
            for name in (measured.fields if isinstance(measured, Unknown) else measured.missing)
        }
    )
    if isinstance(nodes, Unknown) or not total or not nodes.value:
        unknown = (*missing, *(nodes.fields if isinstance(nodes, Unknown) else ()))
        if unknown and sizes:
            yield Unknown(*unknown)
        return
    yield Figure(
        total / nodes.value, broker, "nodes", "broker_data_per_node",
        terms=(Term("kept in total", total, "B"), Term("nodes", nodes.value)),
        formula="sum of rate x size x retention x replicas / nodes", missing=tuple(missing), certain=False,
        relation=Relation(factor=total, inverse=True),
    )  # fmt: skip


BROKER_MEASURES: MeasureTable = {
    "broker_data_per_node": ((Broker,), broker_data_per_node),
    "broker_fan_out_rate": ((Broker,), broker_fan_out_rate),
    "broker_message_rate": ((Broker,), broker_message_rate),
    "broker_operation_rate": ((Broker,), broker_operation_rate),
    "broker_read_throughput": ((Broker,), broker_read_throughput),
    "broker_read_throughput_per_node": ((Broker,), broker_read_throughput_per_node),
    "broker_write_throughput": ((Broker,), broker_write_throughput),
    "broker_client_throughput_per_node": ((Broker,), broker_client_throughput_per_node),
    "broker_write_throughput_per_node": ((Broker,), broker_write_throughput_per_node),
    "brokers": ((Broker,), of_field("nodes", "count", needed=True)),
    "partition_replicas_per_broker": ((Broker,), partition_replicas_per_broker),
    "partitions_per_cluster": ((Broker,), partitions_per_cluster),
    "topics_per_cluster": ((Broker,), topics_per_cluster),
}
"""For each measure: the kinds of component that have it, and the function that computes it."""
