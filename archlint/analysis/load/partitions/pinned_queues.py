"""Finds the load and the limit of the one node or shard that serves a queue, or its busiest part."""

from __future__ import annotations

import math
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.formulas.utilisation import BUSY
from archlint.analysis.load.instances import greatest, replication_factor
from archlint.analysis.load.partition_keys import key_of
from archlint.analysis.load.partitions.busiest_units import with_other_keys
from archlint.analysis.load.partitions.hot_keys import hot_key, partitions_of, shards_among
from archlint.analysis.load.partitions.lanes import Lane, stated_throughput
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.topics.inflow import TopicInflow
from archlint.analysis.technology import behaves, is_log, mode_of
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Broker, Component, Topic, stated


class Cluster(Struct, frozen=True):
    """The `count` shards or nodes that share the capacity of `server`. `count` is None if it isn't declared.

    `copies` is how many of them may do the work of one queue.
    """

    server: Component
    noun: str
    count: int | None
    copies: int = 1
    assumes: str = ""


class Spread(Struct, frozen=True):
    """How a topic's messages spread over its queues or partitions.

    `hottest` is the share of the hottest key, or 0 if unknown. `keys` counts their values, and `partitions` is None if
    each key is a queue of its own.
    """

    hottest: float = 0.0
    keys: float = math.inf
    partitions: int | None = None

    @property
    def queues(self) -> float:
        """Return how many queues or partitions get messages."""
        return min(self.keys, self.partitions or math.inf)

    @property
    def least(self) -> float:
        """Return the share that one queue gets wherever the keys are placed."""
        return max(self.hottest, 1 / self.queues)

    @property
    def busiest_queue(self) -> float:
        """Return the expected share of the busiest queue, including the keys that share it."""
        shared_by = self.partitions if self.keys > (self.partitions or math.inf) else None
        return max(self.least, with_other_keys(self.hottest, shared_by))

    def busiest_node(self, nodes: int) -> float:
        """Return the share of the node with the busiest queue, if the queues are placed as evenly as possible."""
        own = self.busiest_queue
        if self.queues <= nodes:
            return own
        if math.isinf(self.queues):
            return with_other_keys(own, nodes)
        neighbours = math.ceil(self.queues / nodes) - 1
        return own + (1 - own) * neighbours / (self.queues - 1)

    def is_uneven(self, nodes: int) -> bool:
        """Return whether one node is saturated well before the whole cluster is."""
        # A smaller imbalance only matters once the cluster as a whole is reported as busy.
        return exceeds(self.least, 1 / nodes) or exceeds(self.busiest_node(nodes) * BUSY, 1 / nodes)


def cluster_of(topic: Topic, server: Component) -> Cluster:
    """Return the shards of a server that has a leader for each, and otherwise its nodes."""
    if shards := stated(server.spec, "shards"):
        return Cluster(server, "shard", shards)
    nodes = greatest(server)
    count = nodes.value if isinstance(nodes, Known) and nodes.value else None
    if not behaves(server, "connects-to-every-shard"):
        copies = topic.spec.replication_factor or replication_factor(server) or count or 1
        return Cluster(server, "node", count, copies)
    if mode_of(server) != "cluster":
        return Cluster(server, "shard", 1)  # further nodes are replicas
    if count is None:
        return Cluster(server, "shard", None)
    shards = shards_among(count, server)
    assumes = "" if replication_factor(server) else f"the nodes form {shards:,} shards. If not, set `shards`"
    return Cluster(server, "shard", shards, assumes=assumes)


def has_queue_per_key(topic: Topic) -> bool:
    """Return whether each value of the topic's `partition_key` stands for a queue of its own."""
    return partitions_of(topic) is None and not behaves(topic, "pins-partitions")


def declared_spread(topic: Topic) -> Spread | None:
    """Return how the topic's messages spread, or None if nothing says into how many queues it is split."""
    key = key_of(topic)
    hot = hot_key(topic)
    hottest = 0.0 if hot is None or hot.is_least else hot.share
    partitions = partitions_of(topic)
    has_one_value = hot is not None and hottest * hot.parts >= 1
    keys = key.split.value if has_one_value else max(1, key.count or math.inf)
    if partitions is not None:
        # Pulsar counts a non-partitioned topic as 0 partitions.
        return Spread(hottest, keys, 1 if topic.spec.ordering == "total" else max(1, partitions))
    if topic.spec.ordering == "total":
        return Spread(partitions=1)
    if not has_queue_per_key(topic):
        return Spread(hottest, keys, 1) if has_one_value and keys == 1 else None
    if hot is not None:
        return Spread(hottest, keys)
    return Spread(keys=key.split.value) if key.split.value > 1 else None


def spread_of(topic: Topic) -> tuple[Spread, str]:
    """Return how the topic's messages spread, and the assumption behind that. Raise `Unknown` for a log."""
    if spread := declared_spread(topic):
        return spread, ""
    if is_log(topic):
        raise Unknown("partitions")
    if has_queue_per_key(topic):
        return Spread(keys=1), f"'{topic.label}' is a single queue. If not, set `partition_key.cardinality`"
    return Spread(partitions=1), f"'{topic.label}' isn't partitioned. If it is, set `partitions`"


def declared_lanes(topic: Topic, cluster: Cluster, load: Load) -> Iterator[Lane]:
    """Yield the topic's messages and bytes, each with the declared limit of one node, or of one queue."""
    per_queue = stated_throughput(topic, load)
    if per_queue is not None and not partitions_of(topic):  # LIM106 compares counted partitions
        yield replace(per_queue, is_of_key=True)
    if cluster.count is None:
        return
    inflow = TopicInflow(load, topic)
    field = rate_field(cluster.server)
    if rate := stated(cluster.server.spec, field):
        yield Lane("messages", inflow.messages, rate / cluster.count, "/s", field, access="messages")
    field = "capacity.throughput"
    if per_queue is None and (throughput := stated(cluster.server.spec, field)):
        yield Lane("throughput", inflow.bytes, throughput / cluster.count, "B/s", field, access="throughput")


def rate_field(server: Component) -> str:
    """Return the field that declares how many messages per second the server takes."""
    return "capacity.rate" if isinstance(server, Broker) else "capacity.writes"
