"""Drafts the broker of a design, with the messages that are published to it and consumed from it."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.design.assumed import Assumed
from archlint.design.consumers import ConsumerGroup
from archlint.design.drafting.fields import (
    DATA_TEAM,
    MEASURE,
    Fields,
    mark_if_assumed,
    mean_value,
    owner,
    partition_key_fields,
    raised_limits,
)
from archlint.design.plan import Plan, share_from_queue
from archlint.design.quantities import exact, written, written_share
from archlint.design.sizing import MAX_BUSY, ceil_to_multiple
from archlint.design.storage import retention_days

PUBLISH_TIMEOUT = 0.2
"""Seconds that a request waits for the log at most."""
HOT_KEY = 0.05
"""The share of a consumer's time that the busiest key may take: its messages are handled in sequence."""
_QUEUES: dict[str, tuple[Fields, Fields]] = {
    "sqs": ({"mode": "standard"}, {"mode": "fifo-high-throughput"}),
    "pubsub": ({}, {"settings": {"enable_message_ordering": True}}),
    "service-bus": ({"settings": {"sku": "Standard"}}, {"settings": {"sku": "Standard", "requiresSession": True}}),
}
"""The fields of each queue technology: without ordered messages, and with them."""


def publishes(plan: Plan) -> Iterator[Fields]:
    """Yield the API's `publishes` entries: for the topics of changes and of deferred calls."""
    load = plan.load
    size = mark_if_assumed(plan, exact(load.record_size, "bytes"), "record")
    delivery = (
        {"via": "direct", "timeout": written(PUBLISH_TIMEOUT, "duration")} if load.streamed else {"via": "outbox"}
    )
    common = {"in": ["write"], "size": size, **delivery, "acks": "all", "idempotent": True}
    if plan.worker is not None:
        yield {"to": "log/changes", "per_request": 1, "mean": mean_value(plan, load.writes), **common}
    if plan.retrier is not None:
        deferred_share = math.fsum(map(share_from_queue, plan.asked.externals))
        share = Assumed(written_share(min(1.0, deferred_share)), "calls that exceed an external service's p99")
        sent = {"share": share} if deferred_share < 1 else {"per_request": round(deferred_share, 2)}
        yield {"to": "log/deferred", **sent, "mean": mean_value(plan, load.writes * deferred_share), **common}


def consumes(plan: Plan, group: ConsumerGroup) -> Fields:
    """Return the `consumes` entry of a consumer group for the manifest."""
    topic = group.topic
    seconds = group.time
    count, pace = _consumer_count_and_rate(plan, group)
    times = {"mean": written(seconds, "duration"), "p99": written(5 * seconds, "duration")}
    is_live = plan.gateway is not None and topic == "changes"
    return {
        "from": f"log/{topic}",
        "group": topic,
        "instances": count,
        "per_instance": Assumed(written(pace, "rate"), MEASURE),
        "processing": Assumed(times, MEASURE),
        "batch": group.batch,
        "lease": f"{max(5 if is_live else 60, math.ceil(100 * seconds))}s",
        "dedupe": {"by": "request-id", "ttl": "30d"},
        "dead_letter": "log/dead",
        "max_deliveries": 1 if "AtMostOnceDelivery" in plan.load.needs else 5,
        "redrive": False,
        "max_lag": "30s" if is_live else "10m",
    }


def _consumer_count_and_rate(plan: Plan, group: ConsumerGroup) -> tuple[int, float]:
    """Return the number of consumers, and the messages a second that each handles."""
    machines = group.machines
    if "TotalOrder" in plan.load.needs:
        return 1, min(machines.each, group.rate_per_consumer)
    # A consumer of a queue uses all workers of its machine.
    if plan.log is None:
        return machines.fewest, machines.each
    return group.consumers_needed, min(
        group.rate_per_consumer, machines.each * machines.fewest / group.consumers_needed
    )


def brokers(plan: Plan) -> Fields:
    """Return the manifest's `brokers` section: the broker `log` with its topics, or nothing."""
    broker = plan.choice.broker
    if broker is None:
        return {}
    technology = broker.technology
    fields: Fields = {
        "description": broker.name + (", one in each region" if plan.layout.is_multi_region else ""),
        "owner": owner(plan, DATA_TEAM),
        "tier": "critical" if plan.load.streamed else "important",
        "technology": technology,
    }
    topics = {group.topic: _topic(plan, group) for group in plan.consumers}
    topics["dead"] = _partition_fields(plan, 3) | {
        "retention": "14d",
        "load": Assumed({"peak": "1/s", "mean": "1/m"}, MEASURE),
        "message_size": mark_if_assumed(plan, exact(plan.load.record_size, "bytes"), "record"),
    }
    return {"log": fields | _broker_fields(plan, technology) | {"topics": topics}}


def _broker_fields(plan: Plan, technology: str) -> Fields:
    """Return the mode and settings of a queue, or the nodes, disk and capacity of a Kafka cluster."""
    log = plan.log
    if log is None or log.machine is None:
        unordered, ordered = _QUEUES[technology]
        return ordered if _is_ordered(plan) else unordered
    capacity = {
        "throughput": written(log.writes * plan.load.record_size, "throughput"),
        "partition_throughput": written(plan.load.partition_throughput, "throughput"),
    }
    return {
        "mode": "kraft",
        "nodes": log.nodes,
        "zones": plan.layout.zones_for_nodes(log.nodes),
        "voters": 3,
        "settings": {
            "tier" if technology == "msk" else "instance_type": log.machine.item,
            "unclean.leader.election.enable": False,
        },
        "disk": {"size": written(log.disk, "bytes"), "alert_at": "80%"},
        "capacity": Assumed(capacity, "archlint catalog capacities"),
        **raised_limits(plan, technology, brokers=(log.nodes, ""), brokers_per_cluster=(log.nodes, "")),
    }


def _is_ordered(plan: Plan) -> bool:
    """Return whether the plan's topics keep messages in order: on a log, or if the requirements need that."""
    return plan.log is not None or bool(plan.load.needs & {"PerKeyOrder", "CausalOrder"})


def partitions(plan: Plan, consumers: ConsumerGroup) -> int:
    """Return a topic's partition count: enough for its throughput and 2 per broker, divisible among consumers."""
    load = plan.load
    by_rate = load.writes * load.sizing_factor * load.record_size / (load.partition_throughput * MAX_BUSY)
    count = ceil_to_multiple(max(by_rate, 0 if plan.log is None else 2 * plan.log.nodes), consumers.consumers_needed)
    return 1 if "TotalOrder" in load.needs else count


def _largest_key_share(consumers: ConsumerGroup) -> float:
    """Return the share of messages at which one key takes `HOT_KEY` of a consumer's time."""
    return HOT_KEY * consumers.rate_per_consumer / consumers.rate


def drops_key(plan: Plan, consumers: ConsumerGroup) -> bool:
    """Return whether a Kafka topic is partitioned without a key, because the busiest key is too hot for a consumer."""
    may_drop = plan.log is not None and plan.choice.sized_for_hot_key and not plan.load.keeps_order
    return may_drop and plan.load.hot_key_share > _largest_key_share(consumers)


def _topic(plan: Plan, consumers: ConsumerGroup) -> Fields:
    """Return the manifest fields of the topic that a consumer group reads."""
    load = plan.load
    needs_total_order = "TotalOrder" in plan.load.needs
    key = partition_key_fields(plan, _largest_key_share(consumers))
    order = {"key": load.key, "partition_key": key, "ordering": "total" if needs_total_order else "per-key"}
    if drops_key(plan, consumers):
        order = {"key": "none", "ordering": "none"}
    return _partition_fields(plan, partitions(plan, consumers)) | {
        "retention": f"{retention_days(load)}d",
        **(order if _is_ordered(plan) else {}),
        "delivery": "at-most-once" if "AtMostOnceDelivery" in load.needs else "at-least-once",
        "schema": {"registry": True, "compatibility": "backward"},
    }


def _partition_fields(plan: Plan, count: int) -> Fields:
    """Return the partitions and replication of a topic on a log, or nothing for a queue."""
    return {} if plan.log is None else {"partitions": count, "replication_factor": 3, "min_insync_replicas": 2}
