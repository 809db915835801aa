"""Brokers and their topics."""

from __future__ import annotations

from typing import Literal

from archlint.manifest.fields import (
    AmountFloor,
    Bytes,
    BytesFloor,
    Count,
    Duration,
    Either,
    Flag,
    Label,
    Name,
    OrNone,
    Rate,
    RateFloor,
    Reference,
    ThroughputFloor,
)
from archlint.manifest.models.base import ShortForm, Spec, stated
from archlint.manifest.models.common import PartitionKey, Settings
from archlint.manifest.models.components.storage import NodeMemorySpec, NodesSpec


class MessageSchemaSpec(Spec):
    """How message schemas are kept compatible."""

    SHORT = ShortForm("compatibility")

    registry: Flag | None = stated("Whether a schema registry rejects incompatible messages.")
    compatibility: (
        Literal[
            "none",
            "backward",
            "forward",
            "full",
            "backward-transitive",
            "forward-transitive",
            "full-transitive",
        ]
        | None
    ) = stated("Compatibility mode between schema versions.")
    versioned: Flag | None = stated("Whether each message includes its schema version.")


class TopicLoadSpec(Spec):
    """Incoming message rate, if the producers don't declare it."""

    SHORT = ShortForm("peak")

    peak: Rate | None = stated("Incoming message rate in the busiest minute.")
    mean: Rate | None = stated("30-day mean incoming message rate.")


class TopicSpec(Spec):
    """A topic, queue or stream."""

    description: Label | None = stated("What the messages are.")
    owner: Label | None = stated("Team that owns the topic, if different from the broker's owner.")
    partitions: Count | None = stated("Number of partitions.")
    replication_factor: Count | None = stated("Replicas per partition, including the leader.")
    min_insync_replicas: Count | None = stated("Minimum in-sync replicas needed to accept a write.")
    retention: Either[Duration, Literal["unlimited", "none"]] | None = stated(
        "How long messages are kept; `none` if they are deleted once consumed."
    )
    max_size: Either[BytesFloor, Literal["unlimited"]] | None = stated("Maximum bytes retained per partition.")
    max_length: Either[AmountFloor, Literal["unlimited"]] | None = stated("Maximum number of queued messages.")
    max_age: Either[Duration, Literal["unlimited"]] | None = stated("Age at which a queued message is dropped.")
    cleanup: Literal["delete", "compact", "compact-delete", "none"] | None = stated("Cleanup policy for old messages.")
    key: OrNone[Label] | None = stated("Message field used as the partition key.")
    partition_key: PartitionKey | None = stated("How messages are distributed across partitions.")
    ordering: Literal["none", "per-key", "total"] | None = stated("Message ordering guarantee.")
    delivery: Literal["at-least-once", "at-most-once", "exactly-once"] | None = stated("Delivery guarantee.")
    message_schema: OrNone[MessageSchemaSpec] | None = stated(
        "How message schemas are kept compatible.", alias="schema"
    )
    message_size: Bytes | None = stated("Size of the largest message.")
    load: TopicLoadSpec | None = stated("Incoming message rate, if the producers don't declare it.")
    consumers: Literal["none", "elsewhere"] | None = stated(
        "`none` if nothing consumes the topic, or `elsewhere` if something outside this system does."
    )
    dead_letter: OrNone[Reference] | None = stated("Dead-letter topic for messages that can't be processed.")
    alert: Flag | None = stated("Whether messages waiting in this topic trigger an alert.")
    settings: Settings | None = stated("Topic-level configuration settings.")


class BrokerCapacitySpec(Spec):
    """Total capacity of the broker."""

    SHORT = ShortForm("rate")

    rate: RateFloor | None = stated("Maximum incoming message rate across all nodes.")
    throughput: ThroughputFloor | None = stated("Maximum write throughput across all nodes.")
    partition_throughput: ThroughputFloor | None = stated("Maximum write throughput per partition.")


class BrokerSpec(NodesSpec):
    """A message broker or log."""

    topics: dict[Name, TopicSpec] | None = stated("Topics, queues or streams.")
    voters: Count | None = stated("Number of nodes that vote in leader elections.")
    capacity: BrokerCapacitySpec | None = stated("Total capacity of the broker.")
    memory: NodeMemorySpec | None = stated("Memory per node.")
