"""Buffers that are full before the outage ends."""

from __future__ import annotations

import math

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least, exceeds, round_up
from archlint.analysis.operations.buffers import (
    Backlog,
    Lasting,
    Outage,
    backlog_of,
    buffer_of,
    length_of,
    manual_recovery,
    outages_of,
    queue_of,
)
from archlint.analysis.primitives.message_loss import is_disposable
from archlint.analysis.settings.meanings import unit_factor
from archlint.checks.findings.assumed_harm import assume_outage_matters
from archlint.checks.fixes.outboxes import advise_outbox
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Consume,
    Evidence,
    Finding,
    Item,
    Iterator,
    NotApplicable,
    Publish,
    Related,
    Remedy,
    Topic,
    Trait,
    Unknown,
    check,
    edit,
    either,
    given,
    need,
    show,
    stated,
)

MARGIN = 1.25
"""How many times the expected outage an advised buffer lasts."""


def _has_bounded_buffer(edge: Item) -> bool:
    """Return whether a publish is buffered outside a transaction, or a consumed topic has a length limit."""
    if isinstance(edge, Publish):
        return edge.is_buffered and edge.spec.via != "transaction"
    return isinstance(edge, Consume) and edge.topic is not None and length_of(edge.topic) is not None


@check(
    "OPS043",
    "buffer-shorter-than-outage",
    severity=ERROR,
    core=True,
    applies=_has_bounded_buffer,
    mentions=("via", "on_failure", "buffer", "max_length", "max_size", "settings"),
    harm=5,
    when=2,
    causes=("broker.outage",),
    traits=(Trait.GROWS_WITH_LOAD, Trait.LOSES_DATA),
)
def buffer_shorter_than_outage(edge: Publish | Consume, analyses: Analyses) -> Iterator[Finding]:
    """A message buffer fills up before an outage ends.

    What it finds: producer buffers and queues that are too small at peak load.

    A producer with `on_failure: buffer` holds messages while the broker is down. Its buffer lasts for `buffer.time`, or
    size / (message rate per instance x message size). This is an error if it fills up during a broker failover, which
    happens whenever a node is lost. It is a warning if it lasts less than any of these:

    - the broker's `rto`
    - a manual recovery (detection + acknowledge + mitigate)
    - the recovery time of a broker with `failover: none` (one hour if not set)

    If losing messages is acceptable (`best-effort`, `at-most-once`), it is a warning at most.

    A queue holds up to `max_length` messages or `max_size` bytes while its consumers are down. This is a warning if it
    fills up before a manual recovery finishes.

    An outbox or change data capture keeps messages in the datastore. This is a warning if such an outage fills its disk
    or replication slot (`max_slot_wal_keep_size`), or outlasts its log retention (`binlog_expire_logs_seconds`).

    The `buffer.memory` and `x-max-length` settings are treated like the equivalent fields. LAW134 reports messages that
    expire before consumers recover.

    Why it matters: a buffer hides an outage until it fills up. Then messages are lost, or requests block on the buffer
    and fail. This happens minutes into the outage, on all instances at once.

    At 3 AM: the broker is down, and even requests that don't need it are failing. Don't restart the producers, or you
    will lose the messages they hold in memory. Stop sending optional messages first, to leave room for the rest.

    How to fix: write messages to an outbox, in the same transaction as the data (`via: outbox`). Or use a larger buffer
    on disk (`buffer: {size: ..., durable: true}`).

    When it is wrong: if you can afford to lose the messages, set `on_failure: drop`.

    Sources: Apache Kafka documentation, producer configurations `buffer.memory` and `max.block.ms`,
    https://kafka.apache.org/documentation/#producerconfigs_buffer.memory; RabbitMQ documentation, "Queue Length Limit",
    https://www.rabbitmq.com/docs/maxlength.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 4
            publishes: [{to: events/orders, rate: 400/s, size: 2kB, on_failure: buffer, buffer: 4MB}]
        brokers:
          events: {failover: {time: 60s}, topics: {orders: {}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 4
            publishes: [{to: events/orders, rate: 400/s, size: 2kB, on_failure: buffer, buffer: 40MB}]
        brokers:
          events: {failover: {time: 60s}, topics: {orders: {}}}
    """
    topic = edge.topic
    if topic is None or stated(edge.owner.spec, "tier") == "best-effort":
        raise NotApplicable
    if isinstance(edge, Publish) and edge.is_relayed:
        yield from _relay_backlog_findings(edge, topic, analyses)
        return
    if isinstance(edge, Publish):
        outages = outages_of(topic.broker)
        time_to_fill = need(edge, buffer_of(edge, analyses.load))
    else:
        queue = queue_of(topic, analyses.load)
        if queue is None:
            raise NotApplicable
        time_to_fill = need(edge, queue)
        outages = manual_recovery(edge.system)
    if not outages:
        raise Unknown("operations.response.mitigate")

    longer_outages = [outage for outage in outages if exceeds(outage.seconds, time_to_fill.seconds)]
    if longer_outages:
        # Prefer an outage that every node failure causes. Otherwise take the longest, which is listed last.
        routine_outages = [candidate for candidate in longer_outages if candidate.usual]
        outage = routine_outages[0] if routine_outages else longer_outages[-1]
        finding = (
            _producer_buffer_finding(edge, topic, time_to_fill, outage)
            if isinstance(edge, Publish)
            else _full_queue_finding(edge, topic, time_to_fill, outage)
        )
        yield replace(finding, also_assumes=assume_outage_matters(edge.owner, analyses))
    elif any(outage.is_assumed for outage in outages):
        raise Unknown("operations.response.mitigate")  # a default never proves that the buffer lasts


def _producer_buffer_finding(publish: Publish, topic: Topic, endurance: Lasting, outage: Outage) -> Finding:
    """Return the finding for a publisher's buffer that is full before the outage of the broker ends."""
    severity = ERROR if outage.usual and not is_disposable(topic) else WARNING
    if endurance.size is None or endurance.rate is None:
        minimum = at_least(outage.seconds, "s")
        advised = round_up(MARGIN * outage.seconds, "s")
        size_text, field = "", "buffer.time"
    else:
        minimum = at_least(outage.seconds * endurance.rate, "B")
        advised = round_up(MARGIN * minimum.value, "B")
        size_text = f" ({show(endurance.size, 'B')} at {show(endurance.rate, 'B/s')})"
        field = "buffer" if isinstance(publish.spec.buffer, float | int) else "buffer.size"
    return Finding(
        at=publish,
        field=field,
        severity=severity,
        message=(
            f"If '{topic.broker.label}' goes down, '{publish.publisher.label}' can buffer messages for "
            f"{show(endurance.seconds, 's')}{size_text}, but {outage.words} {show(outage.seconds, 's')}. After the "
            "buffer runs out, messages are lost or requests fail"
        ),
        summary=f"message buffer covers {show(endurance.seconds, 's')} of a {show(outage.seconds, 's')} outage",
        exposure=outage.seconds / endurance.seconds if endurance.seconds else None,
        evidence=_buffer_evidence(endurance, outage, "B", "B/s"),
        formula="buffer / (message rate per instance x size) >= outage",
        assumes=(
            f"'{topic.broker.label}' is recovered manually. If not, set its `own.repair`" if outage.is_assumed else ""
        ),
        clears=(Clear(field, minimum.value, minimum.text, severity),),
        remedy=either(
            advise_outbox(publish),
            f"Buffer on disk, and raise `{field}` to " + edit(field, advised.text),
        ),
        related=(Related(topic.broker, f"{outage.words} {show(outage.seconds, 's')}"),),
    )


def _relay_backlog_findings(publish: Publish, topic: Topic, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if a datastore's outbox or change log can't hold its messages through a broker outage."""
    backlog = backlog_of(publish, analyses.load)
    outages = outages_of(topic.broker)
    if backlog is None or not outages:
        raise NotApplicable
    store = backlog.store
    endurance = backlog.lasting
    outage = outages[-1]  # the longest
    if not exceeds(outage.seconds, endurance.seconds):
        return
    is_disk = backlog.field == "disk.size"
    effect = (
        "its disk is full and all writes fail"
        if is_disk
        else "it drops its change log, so those messages are never published"
    )
    size_text = (
        f" ({show(endurance.size, 'B')} at {show(endurance.rate, 'B/s')})" if endurance.size and endurance.rate else ""
    )
    yield Finding(
        at=store,
        field=backlog.field,
        severity=WARNING,
        message=(
            f"If '{topic.broker.label}' goes down, '{store.label}' can hold messages from '{publish.publisher.label}' "
            f"for at most {show(endurance.seconds, 's')}{size_text}, but {outage.words} {show(outage.seconds, 's')}. "
            f"Once '{store.label}' reaches that limit, {effect}"
        ),
        summary=f"'{store.label}' can only hold {show(endurance.seconds, 's')} of backlog",
        exposure=outage.seconds / endurance.seconds,
        evidence=_buffer_evidence(endurance, outage, "B", "B/s"),
        formula="space / (messages x size) >= outage" if size_text else "retention >= outage",
        remedy=_advise_longer_backlog(backlog, outage),
        related=(Related(publish, "writes these messages"),),
        key=f"{publish.publisher.name} {topic.name}",
    )


def _advise_longer_backlog(backlog: Backlog, outage: Outage) -> Remedy:
    """Return the advice to hold messages through the outage. A retention gets a value in its setting's unit."""
    rate = backlog.lasting.rate
    enough = at_least(outage.seconds * rate, "B") if rate else at_least(outage.seconds, "s")
    goal = f"to hold at least {enough.text} of unsent messages."
    retention = backlog.retention
    # The required size depends on the store's other writes too. In a string of options, an edit would replace them all.
    if retention is None or stated(backlog.store.spec, "settings")[retention.key] != retention.value:
        return manual_step(f"Raise `{backlog.field}` {goal}")
    advised = math.ceil(outage.seconds / unit_factor(retention))
    return f"Raise `{backlog.field}` to " + edit(backlog.field, advised) + f", {goal}"


def _full_queue_finding(consume: Consume, topic: Topic, endurance: Lasting, outage: Outage) -> Finding:
    """Return the finding for a topic that is full before the outage of its consumer ends."""
    messages = outage.seconds * (endurance.rate or 0.0)
    size = topic.spec.max_size
    message_size = topic.spec.message_size
    is_limited_by_bytes = topic.spec.max_length is None and isinstance(size, float | int) and message_size
    field = "max_size" if is_limited_by_bytes else "max_length"
    minimum = at_least(math.ceil(messages) * given(message_size), "B") if is_limited_by_bytes else at_least(messages)
    advised = round_up(MARGIN * minimum.value, "B" if is_limited_by_bytes else "")
    return Finding(
        at=topic,
        field=field,
        severity=WARNING,
        message=(
            f"If '{consume.consumer.label}' goes down, '{topic.label}' fills up in {show(endurance.seconds, 's')} "
            f"({show(endurance.size or 0.0, 'messages')} at {show(endurance.rate or 0.0, '/s')}), but {outage.words} "
            f"{show(outage.seconds, 's')}. Once the queue is full, messages are rejected or lost"
        ),
        summary=f"'{topic.label}' fills up {show(endurance.seconds, 's')} into a consumer outage",
        exposure=outage.seconds / endurance.seconds if endurance.seconds else None,
        evidence=_buffer_evidence(endurance, outage, "messages", "/s"),
        formula="length / messages per second >= outage",
        clears=(Clear(field, minimum.value, minimum.text, WARNING, topic),),
        remedy=(
            f"Raise `{field}` on '{topic.short_label}' to "
            + edit(field, advised.text)
            + ", and check that there is enough disk space."
        ),
        related=(Related(consume, "consumes these messages"),),
        key=consume.consumer.name,
    )


def _buffer_evidence(endurance: Lasting, outage: Outage, size_unit: str, rate_unit: str) -> tuple[Evidence, ...]:
    return (
        *([] if endurance.size is None else [Evidence("buffer", endurance.size, size_unit)]),
        *([] if endurance.rate is None else [Evidence("rate", endurance.rate, rate_unit)]),
        Evidence("buffer lasts", endurance.seconds, "s"),
        Evidence("outage", outage.seconds, "s"),
    )
