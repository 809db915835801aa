"""Finds how long a broker keeps a message, for how long it delivers it again, and where it puts it then."""

from __future__ import annotations

import math

from archlint.analysis.limits.figures import Others
from archlint.analysis.limits.partitioned_logs import SettingValue, is_compacted, setting
from archlint.analysis.limits.retention import retention_of
from archlint.analysis.settings.configuration import flag, named_setting
from archlint.analysis.technology import behaves, mode_of, runs
from archlint.system.elements import NONE, Consume, Topic
lazy from archlint.analysis.primitives.deliveries import deliveries_of, lease_of
lazy from archlint.analysis.timing.retries import time_of_deliveries


def forgets_consumed_messages(topic: Topic) -> bool:
    """Return whether the topic deletes the messages that were consumed."""
    if topic.spec.retention == "none":
        return True
    if not runs(topic, "rabbitmq"):
        return behaves(topic, "deletes-handled-messages")
    # RabbitMQ also has streams, and a declared retention may mean one.
    kind = named_setting(topic, "x-queue-type")
    return topic.spec.retention is None and "stream" not in str(kind.value if kind else mode_of(topic))


def expiry_of(topic: Topic, measures: Others) -> SettingValue | None:
    """Return the seconds after which a message is deleted, by a field, setting or default; None if not known to be."""
    if topic.spec.cleanup == NONE or _only_compacts(topic, measures):
        return None
    retention = retention_of(topic, measures)
    if retention is None and topic.spec.retention is not None:
        retention = SettingValue(topic.spec.retention, topic, "retention")
    if retention is None and topic.spec.max_age is None:
        default = _technology_default(topic, "retention", measures)
        if default:
            retention = SettingValue(default, topic, "retention", by_default=True)
    limits = (retention, SettingValue(topic.spec.max_age, topic, "max_age"))
    finite_limits = [limit for limit in limits if limit and isinstance(limit.value, int | float)]
    return min(finite_limits, key=lambda limit: limit.value, default=None)


def _only_compacts(topic: Topic, measures: Others) -> bool:
    """Return whether the topic is compacted and deletes nothing by age, unlike with `compact,delete`."""
    configured = setting(topic, "cleanup.policy", "log.cleanup.policy", settings=measures)
    policy = topic.spec.cleanup or (configured and configured.value)
    return is_compacted(topic, measures) and "delete" not in str(policy).lower()


def _technology_default(topic: Topic, field: str, measures: Others) -> float | None:
    """Return the number that the topic's technology uses for a field by default, or None."""
    subject = measures.subject(topic)
    value = None if subject is None else subject.defaults.get(field)
    return float(value) if isinstance(value, int | float) else None


def least_redelivery(consume: Consume, measures: Others) -> float:
    """Return a lower bound on the seconds over which a message can be delivered again, redrives included."""
    topic = consume.topic
    if topic is None or topic.spec.delivery == "at-most-once":
        return 0.0
    count = deliveries_of(consume)
    lease = lease_of(consume) or _technology_default(topic, "lease", measures) or 0.0
    if count == math.inf:
        seconds = _retention_seconds(topic, measures)
    else:
        seconds = 0.0 if count == 1 else time_of_deliveries(consume, int(count or 1), lease)
    return seconds + time_until_redrive(consume, measures)


def time_until_redrive(consume: Consume, measures: Others) -> float:
    """Return the seconds that a message can wait as a dead letter before it is sent back, or 0 without `redrive`."""
    topic = consume.topic
    if topic is None or not consume.spec.redrive:
        return 0.0
    dead_letters = consume.dead_letter or topic.system.topics.get(str(topic.spec.dead_letter))
    return 0.0 if dead_letters is None else _retention_seconds(dead_letters, measures)


def _retention_seconds(topic: Topic, measures: Others) -> float:
    """Return the seconds until the topic's messages expire; 0 if that is unknown."""
    expiry = expiry_of(topic, measures)
    return 0.0 if expiry is None else float(expiry.value)


def keeps_expired(consume: Consume, topic: Topic, measures: Others) -> bool:
    """Return whether the broker moves an expired message to a dead-letter queue."""
    if runs(topic, "service-bus"):
        configured = setting(topic, "DeadLetteringOnMessageExpiration", settings=measures)
        return configured is not None and flag(configured.value) is True
    exchange = setting(topic, "x-dead-letter-exchange", "dead-letter-exchange", settings=measures)
    dead_letters = consume.spec.dead_letter or topic.spec.dead_letter or exchange
    return runs(topic, "rabbitmq") and dead_letters not in (None, NONE)


def sequences_of(topic: Topic) -> int | None:
    """Return the number of independently ordered partitions (shards in Kinesis), or None if it isn't set."""
    count = topic.spec.partitions or (topic.broker.spec.shards if behaves(topic, "calls-partitions-shards") else None)
    return None if count is None else int(count)


def is_spread_at_random(topic: Topic) -> bool:
    """Return whether messages go to several partitions without a key, as the topic or a publisher declares."""
    keys = [publish.spec.key or topic.spec.key for publish in topic.publishers] or [topic.spec.key]
    return NONE in keys and (sequences_of(topic) or 1) > 1
