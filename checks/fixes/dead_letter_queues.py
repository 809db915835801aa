"""Writes the advice to add a dead letter queue that fits the technology of its source."""

from __future__ import annotations

from itertools import count

from archlint.analysis.technology import dead_letters_at, runs
from archlint.fix import manual_step
from archlint.plugin import Consume, Fix, Remedy, Topic, implied_edit, quoted_edit, stated

DELIVERIES = 5
_SQS_FIELDS = "alert: true, retention: 14d"
"""The age of a message counts from when it was first sent, so dead letters need the longest retention of SQS."""
_COPY_FIELDS = ("replication_factor", "min_insync_replicas")


def for_consumer(consume: Consume, *, limits_deliveries: bool = True) -> Remedy:
    """Return advice to add a dead-letter queue, and to set `max_deliveries` too if `limits_deliveries`."""
    limit = quoted_edit(f"max_deliveries: {DELIVERIES}", consume)
    if consume.topic is not None and (advice := without_a_queue(consume.topic)):
        return "Limit delivery attempts (" + limit + f"). {advice}." if limits_deliveries else f"{advice}."
    if consume.topic is None or consume.topic.is_imported:  # a deployment file has other words for the queue
        field = manual_step("`dead_letter`", changes="dead_letter", at=consume)
        if not limits_deliveries:
            return "Set " + field + " to a queue, and alert on new messages there."
        return "Add a dead-letter queue with an alert, point " + field + " at it, and set " + limit + "."
    reference, addition = _new_queue(consume.topic)
    if not limits_deliveries:
        return (
            "Send failed messages to a dead-letter queue: set "
            + quoted_edit(f"dead_letter: {reference}")
            + ". To declare the queue and its alert, "
            + addition
            + "."
        )
    return (
        f"Add a dead-letter queue for '{consume.consumer.label}': set "
        + limit
        + " and "
        + quoted_edit(f"dead_letter: {reference}")
        + ". To declare the queue and its alert, "
        + addition
        + "."
    )


def for_topic(topic: Topic) -> Remedy:
    """Return advice to give the topic a dead-letter queue, or its broker's alternative to one."""
    if advice := without_a_queue(topic):
        return f"Limit delivery attempts. {advice}."
    if topic.is_imported:
        return manual_step(
            "Add a dead-letter queue with an alert, and set `dead_letter` with a delivery limit.",
            changes="dead_letter",
            at=topic,
        )
    reference, addition = _new_queue(topic)
    return (
        "Move a failing message to a dead-letter queue after a few attempts: set "
        + quoted_edit(f"dead_letter: {reference}")
        + ". To declare the queue and its alert, "
        + addition
        + "."
    )


def without_a_queue(topic: Topic | None) -> str:
    """Return what to do instead if the topic's broker can't have a dead-letter topic, or "" if it can.

    The advice comes from the technology's catalogue entry, and has no final period.
    """
    dead_letters = None if topic is None else dead_letters_at(topic)
    return (dead_letters and dead_letters.advice) or ""


def _new_queue(source: Topic) -> tuple[str, Fix]:
    """Return the reference to a new dead letter queue for the source, and the instruction that adds the queue."""
    name = _free_name(source)
    dead_letters = dead_letters_at(source)
    # This technology sends failed messages to SQS, so the queue needs a broker of its own.
    if dead_letters is not None and dead_letters.to == "sqs":
        broker = f"{{technology: sqs, topics: {{failed: {{{_SQS_FIELDS}}}}}}}"
        addition = implied_edit(f'brokers["{name}"]', broker, from_top=True)
        return f"{name}/failed", f"add `{name}: {broker}` under `brokers`" + addition
    fields = _SQS_FIELDS if runs(source, "sqs") else "alert: true"
    for field in _COPY_FIELDS:
        if (value := stated(source.spec, field)) is not None:
            fields += f", {field}: {value}"
    addition = implied_edit(f'topics["{name}"]', f"{{{fields}}}", source.broker)  # the name may have dots
    instruction = f"add `{name}: {{{fields}}}` under `topics` in '{source.broker.label}'"
    return f"{source.broker.name}/{name}", instruction + addition


def _free_name(source: Topic) -> str:
    """Return a name for the source's dead letter queue that no topic or broker of the system has."""
    system = source.system
    taken = {*system.components, *(name.rpartition("/")[2] for name in system.topics)}
    name = source.name.rpartition("/")[2]
    # In SQS, the dead letters of a FIFO queue go to a FIFO queue, whose name ends like this.
    ending = ".fifo" if name.endswith(".fifo") else ""
    stem = f"{name.removesuffix(ending)}-dead"
    candidate = stem + ending
    numbers = count(2)
    while candidate in taken:
        candidate = f"{stem}-{next(numbers)}{ending}"
    return candidate
