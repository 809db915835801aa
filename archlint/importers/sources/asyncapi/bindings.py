"""Reads AsyncAPI bindings: the protocol-specific settings of topics, publishers and consumers."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from decimal import Decimal
from typing import Any

from archlint.importers.drafting.quantities import duration, size
from archlint.production.parts import Origin, Part

Fact = tuple[str, Any, Origin]
"""A field of the manifest, its value, and the origin of that value."""

_QOS = ("at-most-once", "at-least-once", "exactly-once")
_CLEANUP: Mapping[frozenset[str], str] = frozendict(
    {
        frozenset({"delete"}): "delete",
        frozenset({"compact"}): "compact",
        frozenset({"compact", "delete"}): "compact-delete",
    }
)


def topic_name(family: str, binding: Part) -> str | None:
    """Return the name that a binding gives its topic or queue, or None. It may differ from the channel's address."""
    if family == "kafka":
        return binding["topic"].text()
    if family == "amqp" and binding["is"].text() == "queue":
        return binding["queue"]["name"].text()
    if family == "sqs":
        return binding["queue"]["name"].text()
    return binding["name"].text() if family == "sns" else None


def topic_facts(family: str, binding: Part) -> Iterator[Fact]:
    """Yield the fields of a topic that the binding of its channel sets."""
    reader = _TOPIC_READERS.get(family)
    if reader is not None:
        yield from (fact for fact in reader(binding) if fact[1] is not None)


def _kafka_topic_facts(binding: Part) -> Iterator[Fact]:
    yield "partitions", *_value_and_origin(binding.first("partitions", "x-partitions"), _positive_integer)
    yield "replication_factor", *_value_and_origin(binding.first("replicas", "x-replicas"), _positive_integer)
    configuration = binding.first("topicConfiguration", "x-configs")
    yield "min_insync_replicas", *_value_and_origin(configuration["min.insync.replicas"], _positive_integer)
    cleanup = configuration["cleanup.policy"]
    policies = frozenset(text for entry in cleanup.each() if (text := entry.text()))
    policy = _CLEANUP.get(policies or frozenset((cleanup.text() or "").replace(" ", "").split(",")))
    if policy != "compact":  # compaction alone deletes nothing by age or size
        yield (
            "retention",
            *_value_and_origin(configuration["retention.ms"], lambda part: _duration_text(part, Decimal("0.001"))),
        )
        yield "max_size", *_value_and_origin(configuration["retention.bytes"], _size_or_unlimited)
    yield "message_size", *_value_and_origin(configuration["max.message.bytes"], _size_text)
    yield "cleanup", policy, cleanup.origin


def _sqs_topic_facts(binding: Part) -> Iterator[Fact]:
    queue = binding["queue"]
    yield "retention", *_value_and_origin(queue["messageRetentionPeriod"], _duration_text)
    yield "ordering", "per-key" if queue["fifoQueue"].flag() else None, queue["fifoQueue"].origin


def _sns_topic_facts(binding: Part) -> Iterator[Fact]:
    kind = binding["ordering"]["type"]
    yield "ordering", "per-key" if (kind.text() or "").lower() == "fifo" else None, kind.origin


def _pubsub_topic_facts(binding: Part) -> Iterator[Fact]:
    part = binding["messageRetentionDuration"]
    text = part.text() or ""
    seconds = text.removesuffix("s")
    is_valid = text.endswith("s") and seconds.isdecimal()  # such as `86400s`
    yield "retention", duration(int(seconds)) if is_valid else None, part.origin


def _pulsar_topic_facts(binding: Part) -> Iterator[Fact]:
    if binding["persistence"].text() == "non-persistent":
        return
    retention = binding["retention"]
    if 0 not in (retention["time"].integer(), retention["size"].integer()):  # either one switches it off
        yield "retention", *_value_and_origin(retention["time"], lambda part: _duration_text(part, Decimal(60)))
    yield "max_age", *_value_and_origin(binding["ttl"], _duration_text)


def _ibmmq_topic_facts(binding: Part) -> Iterator[Fact]:
    yield "message_size", *_value_and_origin(binding["maxMsgLength"], _size_text)


def _amqp_topic_facts(binding: Part) -> Iterator[Fact]:
    is_queue = binding["is"].text() == "queue" or not (binding["is"] or binding["exchange"])
    durable = binding["queue" if is_queue else "exchange"]["durable"]
    yield "settings.durable", durable.flag(), durable.origin


_TOPIC_READERS: Mapping[str, Callable[[Part], Iterator[Fact]]] = frozendict(
    {
        "kafka": _kafka_topic_facts,
        "sqs": _sqs_topic_facts,
        "sns": _sns_topic_facts,
        "googlepubsub": _pubsub_topic_facts,
        "pulsar": _pulsar_topic_facts,
        "ibmmq": _ibmmq_topic_facts,
        "amqp": _amqp_topic_facts,
    }
)


def consume_facts(family: str, operation: Part, channel: Part) -> Iterator[Fact]:
    """Yield the fields of a consumer that the bindings of its operation and channel set."""
    if family == "kafka":
        yield "group", _constant(operation["groupId"]), operation["groupId"].origin
    elif family == "nats":
        yield "group", operation["queue"].text(), operation["queue"].origin
    elif family == "sqs":
        queue = channel["queue"]
        yield "lease", *_value_and_origin(queue["visibilityTimeout"], _duration_text)
        yield "max_deliveries", *_value_and_origin(queue["redrivePolicy"]["maxReceiveCount"], _positive_integer)


def dead_letter(family: str, channel: Part) -> tuple[str | None, Origin]:
    """Return the name of an SQS channel's dead-letter queue (None if there is none) and its origin."""
    # Only SQS has one. For other families, an absent key provides the channel's origin.
    queue = channel["queue"]["redrivePolicy"]["deadLetterQueue"] if family == "sqs" else channel["nothing"]
    # The queue may be given by its ARN.
    identifier = queue.first("name", "arn")
    name = (identifier.text() or "").rpartition(":")[2]
    return name or None, identifier.origin


def delivery(family: str, operation: Part) -> Fact | None:
    """Return the delivery guarantee that the QoS of an MQTT operation means, or None."""
    qos = operation["qos"].integer() if family == "mqtt" else None
    return ("delivery", _QOS[qos], operation["qos"].origin) if qos is not None and 0 <= qos <= 2 else None


def weakest_delivery(facts: Iterable[Fact]) -> Fact | None:
    """Return the weakest of the delivery guarantees on a message's way, which is the one that holds."""
    return min(facts, key=lambda fact: _QOS.index(fact[1]), default=None)


def key_name(schema: Part, reference: str | None) -> str | None:
    """Return the name of the message key as its schema gives it, or else `key`. Return None without a schema."""
    if not schema.is_mapping:
        return None
    properties = [name for name, _ in schema["properties"].items()]
    if len(properties) == 1 and properties[0]:
        return properties[0]
    if title := schema["title"].text():
        return title
    schema_name = reference.rpartition("/")[2] if reference else None
    return schema_name or _constant(schema) or "key"


def _constant(schema: Part) -> str | None:
    """Return the only value that a schema allows, or else its default. A plain value is returned as it is."""
    values = list(schema["enum"].each())
    if schema["const"]:
        return schema["const"].text() or None
    if len(values) == 1:
        return values[0].text()
    return schema["default"].text() if schema.is_mapping else schema.text()


def _value_and_origin(part: Part, read: Callable[[Part], Any]) -> tuple[Any, Origin]:
    return read(part), part.origin


def _positive_integer(part: Part) -> int | None:
    """Return the integer if it is above 0 and below a million, or else None."""
    number = part.integer()
    return number if number is not None and 0 < number < 1_000_000 else None


def _duration_text(part: Part, unit: Decimal = Decimal(1)) -> str | None:
    """Return an integer as a duration of the manifest, `unlimited` if negative. `unit` is in seconds."""
    number = part.integer()
    if number is None or abs(number) > 10**15:
        return None
    return "unlimited" if number < 0 else duration(number * unit)


def _size_text(part: Part) -> str | None:
    """Return a positive number of bytes as a size of the manifest, or else None."""
    number = part.integer()
    return size(number) if number is not None and 0 < number < 10**15 else None


def _size_or_unlimited(part: Part) -> str | None:
    return "unlimited" if part.integer() == -1 else _size_text(part)
