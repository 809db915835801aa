"""Computes the measures of topics, queues and streams. archlint/knowledge/measures.py defines them."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.analysis.limits.figures import (
    Figure,
    Found,
    HasLoad,
    MeasureTable,
    Relation,
    Subject,
    Term,
    missing_if,
    of_field,
)
from archlint.analysis.limits.partitioned_logs import is_compacted
from archlint.analysis.limits.retention import retention_of
from archlint.analysis.load.instances import copies_read, greatest
from archlint.analysis.load.partitions.busiest_units import BusiestUnit, busiest_unit
from archlint.analysis.load.topics.inflow import TopicInflow
from archlint.analysis.requests.links import is_dead_letter
from archlint.analysis.settings.configuration import flag, named_setting
from archlint.analysis.settings.meanings import switch_for
from archlint.analysis.technology import mode_of
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import NONE, Consume, Element, Service, Topic, given, stated


def topic_name_length(subject: Subject) -> Found:
    name = str(subject.component.path[-1])
    yield Figure(len(name), subject.component, "", "topic_name_length", of=(subject.component.label[:40],))


def message_size(subject: Subject) -> Found:
    """Yield the bytes of the topic's largest message, and then those of each other publisher's messages."""
    topic = as_topic(subject)
    sizes = [
        (float(publish.spec.size), publish, publish.size_field)
        for publish in topic.publishers
        if publish.spec.size is not None
    ]
    stated_size = topic.spec.message_size
    candidates: list[tuple[float, Element, str]] = list(sizes)
    if stated_size is not None:
        candidates.append((float(stated_size), topic, "message_size"))
    incomplete = stated_size is None and (len(sizes) < len(topic.publishers) or not topic.publishers)
    if not candidates:
        if not is_dead_letter(topic):
            yield Unknown("services.*.publishes.size" if topic.publishers else "message_size")
        return
    largest = max(candidates, key=lambda candidate: candidate[0])
    owners = tuple(publish.owner for publish in topic.publishers)
    for size, element, field in dict.fromkeys((largest, *sizes)):
        yield Figure(
            size, element, field, "message_size", of=(topic,),
            missing=missing_if(incomplete, "services.*.publishes.size"), relation=Relation(unit="B"), owners=owners,
        )  # fmt: skip


def publish_batch_size(subject: Subject) -> Found:
    for publish in as_topic(subject).publishers:
        if publish.spec.batch is not None:
            yield Figure(publish.spec.batch, publish, "batch", "publish_batch", relation=Relation())


def publish_batch_bytes(subject: Subject) -> Found:
    """Yield the bytes of one call of each publish that sends several messages at once."""
    topic = as_topic(subject)
    for publish in topic.publishers:
        batch = publish.spec.batch or 1
        size = publish.spec.size or topic.spec.message_size
        if batch > 1 and size:
            yield Figure(
                batch * size, publish, "batch", "publish_batch",
                terms=(Term("largest message", size, "B"), Term("messages in a batch", batch)),
                formula="message size x batch", certain=False, relation=Relation(factor=size),
            )  # fmt: skip


class Inflow(TopicInflow):
    """The messages and bytes a second that go into a topic under the load of a subject."""

    __slots__ = ()

    def __init__(self, subject: HasLoad, topic: Topic) -> None:
        super().__init__(subject.load, topic)


def topic_message_rate(subject: Subject) -> Found:
    return _inflow_share(subject, of_bytes=False, scope="topic")


def topic_write_throughput(subject: Subject) -> Found:
    return _inflow_share(subject, of_bytes=True, scope="topic")


def partition_write_throughput(subject: Subject) -> Found:
    return _inflow_share(subject, of_bytes=True, scope="partition")


def partition_message_rate(subject: Subject) -> Found:
    if not aggregates_records(as_topic(subject)):
        yield from _inflow_share(subject, of_bytes=False, scope="partition")


def aggregates_records(topic: Topic) -> bool:
    """Return whether all producers put many messages into one record, as the library of Kinesis does."""
    settings = [named_setting(publish.publisher, "AggregationEnabled") for publish in topic.publishers]
    return bool(settings) and all(setting is not None and flag(setting.value) for setting in settings)


def key_write_throughput(subject: Subject) -> Found:
    if as_topic(subject).spec.ordering != NONE:  # without ordering, a key isn't pinned to one server
        yield from _inflow_share(subject, of_bytes=True, scope="key")


def key_message_rate(subject: Subject) -> Found:
    return _inflow_share(subject, of_bytes=False, scope="key")


def partition_read_throughput(subject: Subject) -> Found:
    """Yield the bytes per second that all consumer groups read from the busiest partition."""
    groups = count_polling_groups(as_topic(subject))
    if not groups:
        return
    for written in _inflow_share(subject, of_bytes=True, scope="partition"):
        if isinstance(written, Unknown):
            yield written
            continue
        relation = written.relation and written.relation._replace(factor=written.relation.factor * groups)
        yield written._replace(
            value=written.value * groups, means=written.means.replace("bytes", "reads"), relation=relation,
            terms=(*written.terms, Term("consumer groups", groups)), formula=f"{written.formula} x consumer groups",
        )  # fmt: skip


def partition_read_calls(subject: Subject) -> Found:
    """Yield the calls per second that read one partition: one of each consumer group that polls."""
    topic = as_topic(subject)
    polling = polling_consumes(topic)
    if polling:
        yield Figure(
            count_polling_groups(topic), max(polling, key=copies_read), "group", "partition_polls", of=(topic,),
            certain=False, assumes="each consumer polls once per second, without enhanced fan-out",
        )  # fmt: skip


def dedicated_readers(subject: Subject) -> Found:
    """Yield the consumer groups to which the topic pushes its messages."""
    topic = as_topic(subject)
    if pushed := count_groups(topic) - count_polling_groups(topic):
        yield Figure(pushed, topic.consumers[0], "group", "topic_readers", of=(topic,))


def polling_consumes(topic: Topic) -> list[Consume]:
    """Return one `consumes` entry per group that polls, excluding groups with dedicated (enhanced fan-out) reads."""
    firsts = [members[0] for members in groups_of(topic).values()]
    if any(switch_for("dedicated-reads", owner) for owner in (topic, topic.broker)):
        return []
    return [consume for consume in firsts if not switch_for("dedicated-reads", consume.consumer)]


def count_polling_groups(topic: Topic) -> int:
    return sum(map(copies_read, polling_consumes(topic)))


def _inflow_share(subject: Subject, *, of_bytes: bool, scope: str) -> Found:
    """Yield the messages or bytes per second of a topic, of its busiest partition, or of its hottest key.

    `scope` is "topic", "partition" or "key".
    """
    topic = as_topic(subject)
    if not topic.publishers and is_dead_letter(topic):
        return
    inflow = Inflow(subject, topic)
    rate = inflow.bytes if of_bytes else inflow.messages
    missing = inflow.lacks_bytes if of_bytes else inflow.lacks_messages
    busiest = _unit_of_scope(topic, scope)
    if busiest is None:
        return
    is_even = scope == "partition" and not busiest.is_by_key
    key_share_is_lower_bound = busiest.is_by_key and given(busiest.key).is_least
    lacks_partitions = scope == "partition" and not busiest.count and mode_of(topic) != "on-demand"
    missing += missing_if(key_share_is_lower_bound, "partition_key.hottest")
    missing += missing_if(lacks_partitions, "partitions")
    if (is_even and not busiest.count) or (missing and not rate):
        yield Unknown(*missing)
        return

    unit, counted = ("B/s", "bytes") if of_bytes else ("/s", "messages")
    share = busiest.least
    terms: tuple[Term, ...] = ()
    if scope == "topic":
        at, field = _rate_field(topic)
    else:
        # More partitions relieve an even load, but only another key relieves a hot one.
        at = topic
        field = "partitions" if is_even else "partition_key"
        share_label = "share of the key" if scope == "key" else "share of one partition"
        terms = (Term("bytes in" if of_bytes else "messages in", rate, unit), Term(share_label, share, "fraction"))

    has_hot_key = busiest.is_by_key
    prefix = "hottest_" if has_hot_key else ""
    measured = Figure(
        rate * share, at, field, f"{prefix}{scope}_{counted}", of=(topic,), terms=terms,
        formula=_formula(of_bytes, scope), missing=missing, certain=inflow.certain or not of_bytes,
        relation=Relation(factor=rate, inverse=True) if is_even else None,
    )  # fmt: skip
    yield measured.of_unit(busiest) if has_hot_key else measured._replace(key_share=busiest.of_key)


def _unit_of_scope(topic: Topic, scope: str) -> BusiestUnit | None:
    """Return the busiest unit for "topic", "partition" or "key", or None if it depends on an unknown hot key."""
    if scope == "topic":
        return BusiestUnit("shard", key=None, count=1)  # a single unit that gets all the load
    busiest = busiest_unit(topic, "key" if scope == "key" else "shard")
    # An on-demand stream splits its shards, so only a hot key can overload one.
    if scope == "key" or mode_of(topic) == "on-demand":
        return None if busiest.key is None else busiest
    # A broker's only topic has all of its shards.
    if busiest.count is None and len(topic.broker.topics) == 1:
        return BusiestUnit("shard", busiest.key, topic.broker.spec.shards)
    return busiest


def _formula(of_bytes: bool, scope: str) -> str:
    flow = "sum of rate x size" if of_bytes else "sum of rates"
    return flow + {"topic": "", "key": " x hottest key share"}.get(scope, " x busiest partition share")


def _rate_field(topic: Topic) -> tuple[Element, str]:
    """Return the element and field that set the topic's rate: its busiest publisher's, or otherwise its own."""
    with_rate = [publish for publish in topic.publishers if publish.spec.rate is not None]
    if not with_rate:
        return (topic.publishers[0], "rate") if topic.publishers else (topic, "load.peak")
    return max(with_rate, key=lambda publish: given(publish.spec.rate)), "rate"


def topic_size(subject: Subject) -> Found:
    """Yield the bytes that a topic keeps for its retention time, with copies.

    A queue yields nothing, because its messages go once they are consumed.
    """
    topic = as_topic(subject)
    setting = retention_of(topic, subject.others)
    copies = topic.spec.replication_factor or 1
    retention = None if setting is None else setting.value
    if not isinstance(retention, int | float) or is_compacted(topic, subject.others):
        return
    inflow = Inflow(subject, topic)
    if not inflow.bytes:
        yield Unknown(*(inflow.lacks_bytes or ("services.*.publishes.rate",)))
        return
    yield Figure(
        inflow.bytes * retention * copies, topic, "retention", "topic_size",
        terms=(Term("bytes in", inflow.bytes, "B/s"), Term("retention", retention, "s"), Term("copies", copies)),
        formula="bytes in x retention x replicas", missing=inflow.lacks_bytes, certain=False,
        relation=Relation(factor=inflow.bytes * copies, unit="s"),
    )  # fmt: skip


def messages_in_flight(subject: Subject) -> Found:
    """Yield for each consumer group the messages that it works on at once: rate x mean processing time."""
    topic = as_topic(subject)
    inflow = Inflow(subject, topic)
    for name, members in groups_of(topic).items():
        means = (stated(member.spec, "processing.mean") for member in members)
        mean = next((seconds for seconds in means if seconds is not None), None)
        if mean is None or (inflow.lacks_messages and not inflow.messages):
            yield Unknown(*inflow.lacks_messages, *missing_if(mean is None, "services.*.consumes.processing.mean"))
            continue
        yield Figure(
            inflow.messages * mean, members[0], "processing.mean",
            "messages_in_flight", of=(name, topic),
            terms=(Term("messages in", inflow.messages, "/s"), Term("time of one message", mean, "s")),
            formula="messages in x processing.mean", missing=inflow.lacks_messages,
            relation=Relation(factor=inflow.messages, unit="s") if inflow.messages else None,
            owners=tuple(consume.owner for consume in members),
        )  # fmt: skip


def consumer_groups(subject: Subject) -> Found:
    topic = as_topic(subject)
    groups = groups_of(topic)
    if groups:
        first = next(iter(groups.values()))[0]
        yield Figure(count_groups(topic), first, "group", "topic_readers", of=(topic,))


def topic_consumers(subject: Subject) -> Found:
    topic = as_topic(subject)
    counts = [(consume, consumers(consume)) for consume in topic.consumers]
    known = [(consume, count) for consume, count in counts if count is not None]
    if not known:
        if counts:
            yield Unknown("services.*.consumes.instances")
        return
    largest, _ = max(known, key=lambda consume_and_count: consume_and_count[1])
    yield Figure(
        sum(count for _, count in known), largest, "instances", "topic_readers", of=(topic,),
        formula="sum of consumers over groups",
        missing=missing_if(len(known) < len(counts), "services.*.consumes.instances"),
    )  # fmt: skip


def consumers_per_group(subject: Subject) -> Found:
    return _consumers_of_each_group(subject, each_partition=False)


def consumers_per_partition(subject: Subject) -> Found:
    return _consumers_of_each_group(subject, each_partition=True)


def _consumers_of_each_group(subject: Subject, *, each_partition: bool) -> Found:
    """Yield the number of consumers of each consumer group, in total or for one partition."""
    topic = as_topic(subject)
    partitions = topic.spec.partitions if each_partition else 1
    for name, members in groups_of(topic).items():
        # More consumers than partitions are no waste if the idle ones have other work.
        if each_partition and any(has_other_work(consume, subject.others) for consume in members):
            continue
        counts = [consumers_in_group(consume) for consume in members]
        total = sum(count for count in counts if count is not None)
        missing = missing_if(None in counts, "services.*.consumes.instances")
        if not partitions or not total:
            yield Unknown(*missing, *missing_if(not partitions, "partitions"), *missing_if(not total, "instances"))
            continue
        yield Figure(
            total / partitions, members[0], "instances",
            "consumers_per_partition" if each_partition else "consumers_per_group", of=(name, topic, total, partitions),
            terms=(Term("consumers", total), Term("partitions", partitions)) if each_partition else (),
            formula="consumers in the group / partitions" if each_partition else "", missing=missing,
            relation=Relation(factor=1 / partitions) if len(members) == 1 else None,
            owners=tuple(consume.owner for consume in members),
        )  # fmt: skip


def as_topic(subject: Subject) -> Topic:
    """Return the subject's component as a topic, or raise TypeError."""
    if not isinstance(subject.component, Topic):
        raise TypeError(f"{subject.component!r} is no topic")
    return subject.component


def groups_of(topic: Topic) -> Mapping[str, list[Consume]]:
    """Return the topic's consumers by the name of their consumer group."""
    groups: dict[str, list[Consume]] = {}
    for consume in topic.consumers:
        name = None if consume.spec.broadcast else consume.spec.group
        groups.setdefault(name or consume.consumer.name, []).append(consume)
    return groups


def count_groups(topic: Topic) -> int:
    """Return how often each message is read: once by each group, and by each instance in a broadcast."""
    return sum(copies_read(members[0]) for members in groups_of(topic).values())


def consumers_in_group(consume: Consume) -> int | None:
    """Return the maximum consumers in one group, or None if unknown. In a broadcast, each instance is a group."""
    count = consumers(consume)
    return max(1, (count or 1) // copies_read(consume)) if consume.spec.broadcast else count


def consumers(consume: Consume) -> int | None:
    """Return the maximum consumers: as declared, or the listener threads of all instances, or None if unknown."""
    stated_count = consume.spec.instances
    if stated_count is not None:
        return int(stated_count)
    most = greatest(consume.consumer)
    threads = named_setting(consume.consumer, "spring.kafka.listener.concurrency")
    per_instance = int(threads.value) if threads is not None and str(threads.value).isdecimal() else 1
    return most.value * per_instance if isinstance(most, Known) else None


def has_other_work(consume: Consume, analyses: HasLoad) -> bool:
    """Return whether instances that get no partition are still useful: for requests, another topic, or as reserve."""
    # A total order needs a single partition. The other consumers are a reserve that takes it over.
    if consume.topic is not None and consume.topic.spec.ordering == "total":
        return True
    if consume.spec.instances is not None:
        return False
    consumer = consume.consumer
    return len(consumer.consumes) > 1 or not (isinstance(consumer, Service) and analyses.load.only_consumes(consumer))


def topic_retention(subject: Subject) -> Found:
    """Yield the seconds for which the topic keeps a message: its `retention`, or else its `max_age`."""
    field = "max_age" if as_topic(subject).spec.retention is None else "retention"
    yield from of_field(field, "topic_retention", "s")(subject)


TOPIC_MEASURES: MeasureTable = {
    "consumer_groups": ((Topic,), consumer_groups),
    "consumers_per_group": ((Topic,), consumers_per_group),
    "consumers_per_partition": ((Topic,), consumers_per_partition),
    "dedicated_readers": ((Topic,), dedicated_readers),
    "in_sync_replicas": ((Topic,), of_field("min_insync_replicas", "in_sync_replicas")),
    "key_message_rate": ((Topic,), key_message_rate),
    "key_write_throughput": ((Topic,), key_write_throughput),
    "message_size": ((Topic,), message_size),
    "messages_in_flight": ((Topic,), messages_in_flight),
    "partition_message_rate": ((Topic,), partition_message_rate),
    "partition_read_calls": ((Topic,), partition_read_calls),
    "partition_read_throughput": ((Topic,), partition_read_throughput),
    "partition_write_throughput": ((Topic,), partition_write_throughput),
    "partitions_per_topic": ((Topic,), of_field("partitions", "count", needed=True)),
    "publish_batch_bytes": ((Topic,), publish_batch_bytes),
    "publish_batch_size": ((Topic,), publish_batch_size),
    "queue_age": ((Topic,), of_field("max_age", "queue_age", "s")),
    "queue_length": ((Topic,), of_field("max_length", "queue_length")),
    "topic_consumers": ((Topic,), topic_consumers),
    "topic_message_rate": ((Topic,), topic_message_rate),
    "topic_name_length": ((Topic,), topic_name_length),
    "topic_retention": ((Topic,), topic_retention),
    "topic_size": ((Topic,), topic_size),
    "topic_write_throughput": ((Topic,), topic_write_throughput),
}
"""For each measure: the kinds of component that have it, and the function that computes it."""
