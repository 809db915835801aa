"""Partitions of managed stores and queues: the most that one key, one shard or one queue can serve."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.technology import LIMIT_KEYS, behaves, may_have_limits
from archlint.analysis.values import unless_undecided
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Broker,
    Component,
    Datastore,
    Finding,
    Iterator,
    Rise,
    Topic,
    Trait,
    check,
)
lazy from archlint.checks.limits.partitions.messages import finding_of
lazy from archlint.checks.limits.partitions.overloads import Overload
lazy from archlint.checks.limits.partitions.pinned_queues import pinned_queue
lazy from archlint.checks.limits.partitions.rates import exceeded_rates
lazy from archlint.checks.limits.partitions.severities import severity_of


def may_have_partitions(component: Component) -> bool:
    """Return whether the component's technology may put keys or messages into partitions with a fixed rate limit."""
    if not isinstance(component, Datastore | Topic | Broker):
        return False
    return may_have_limits(component) or _pinning_server(component) is not None


def _pinning_server(topic: Component) -> Component | None:
    """Return the broker, or the store that it runs on, if one node of it serves each queue and may have a limit."""
    if not isinstance(topic, Topic):
        return None
    broker = topic.broker
    if broker.spec.capacity is not None and (behaves(broker, "pins-queues") or behaves(broker, "pins-partitions")):
        return broker
    stores = (store for edge in broker.outgoing if edge.kind == "runs_on" for store in edge.targets)
    return next((server for server in (*stores, broker) if behaves(server, "pins-queues")), None)


@check(
    "LIM170",
    "partition-rate",
    severity=ERROR,
    core=True,
    applies=may_have_partitions,
    subsumes=("LAW080", "LIM001", "LIM002", "LIM004"),
    mentions=LIMIT_KEYS,
    harm=3,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.PARTITION_LOAD, Trait.FAILS_REQUESTS),
    rises=(Rise(3, WARNING, ERROR), Rise(4, INFO, WARNING)),
)
def partition_rate(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """One partition, key or queue gets more requests than its provider allows.

    What it finds: a key, partition or queue whose peak load exceeds the provider's limit. As in LAW080, a key's load is
    its share x total load, and the share is at least 1 / `cardinality`. A partition's load is an even share of the
    total or the hottest key's load, whichever is higher.

    It also finds a queue that overloads the one node that serves it, on Redis, Valkey, RabbitMQ and NATS JetStream, and
    likewise a partition on Kafka, Redpanda and Pulsar. The limit is the broker's `capacity` divided by its `shards` or
    `nodes`. A topic is split over its `partitions`, or otherwise has one queue for each value of its `partition_key`.

    The first matching row sets the severity:

    | Severity | Condition | Reason |
    |---|---|---|
    | warning | it would be an error, but a pattern splits the key | the split may be too small |
    | info | the node of one queue is at 80% to 100% of capacity | it copes for now |
    | warning | only a declared `surge` or `burst` exceeds the limit | normal peak load fits |
    | warning | the limit is exceeded only when other keys share the partition | they may hash elsewhere |
    | warning | the limit is a recommendation, a default or tier-specific | yours may be higher |
    | warning | the load is based on an assumption | yours may be lower |
    | error | a declared capacity or hard limit is exceeded | requests fail or fall behind |

    Hard limits, per second:

    - DynamoDB: 1,000 write units (1 KB each) and 3,000 read units (4 KB each) per key. An eventually consistent read
      costs half a unit.
    - Cosmos DB: 10,000 request units per key. Reading 1 KB costs 1 unit, and writing it costs 5.
    - Kinesis: 1 MiB or 1,000 records per shard.
    - SQS: 300 API calls and 3,000 messages per FIFO queue, or per message group in high-throughput mode.
    - SNS: 300 messages per message group.
    - Pub/Sub: 1 MB per ordering key.
    - Service Bus: 1,000 messages sent or received per standard namespace.
    - Event Hubs: 1 MB or 1,000 events in and 2 MB out per declared throughput unit (`throughputUnits`).

    Recommended limits, per second:

    - ScyllaDB: 12,500 reads or writes per partition.
    - S3: 5,500 reads per prefix.
    - Redis and Valkey: 180,000 and 360,000 messages per queue in a cluster, unless `capacity` is set.

    The load is based on an assumption if:

    - a publisher sets neither `rate` nor `share`
    - the limit counts API calls, and a publisher doesn't set `batch`
    - the average item (`entry_size`, or `size` / `records`) costs more units than the call's `payload`
    - a topic doesn't say into how many queues it is split, so it counts as one
    - a queue exceeds the capacity of one node, but not that of all the nodes that may hold its replicas

    Not reported:

    - the key of a Pub/Sub topic with `ordering: none`
    - the documented limits of Kafka partitions at peak load (see LIM106 and LIM004)
    - limits that `archlint explain TECHNOLOGY` lists but archlint doesn't check

    Why it matters: providers scale by adding partitions, not by making a partition faster. A hot key is throttled even
    while the rest of the table or stream has spare capacity, so buying more capacity doesn't help.

    At 3 AM: you see throttling errors at a third of the provisioned capacity, all from one tenant. Rate-limit that
    tenant or cache its reads. Retries make it worse.

    How to fix: partition by a high-cardinality field, or split the hottest key with a suffix. If the load is already
    even, add shards. If the limit counts API calls, send batches. Moving a hot key to a dedicated partition doesn't
    help, because the same limit applies there. Split a queue that overloads its node into several queues, because more
    nodes don't help either.

    When it is wrong: a cache in front of the datastore serves the hottest key, and `hottest` was measured upstream of
    that cache.

    Sources: Amazon Web Services, "Best practices for designing and using partition keys effectively in DynamoDB", 2026,
    https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/bp-partition-key-design.html; "Amazon SQS FIFO
    queue quotas", 2026, https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/quotas-fifo.html;
    and the documents that `archlint explain TECHNOLOGY` cites for each limit.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders:
            technology: dynamodb
            load: {reads: 1k/s, writes: 8k/s}
            size: 40GB
            records: 80M
            partition_key: {name: tenant, hottest: 20%}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders:
            technology: dynamodb
            load: {reads: 1k/s, writes: 8k/s}
            size: 40GB
            records: 80M
            partition_key: {name: order, hottest: 1%}
    """
    for overload in _overloads(component, analyses):
        yield finding_of(overload, severity_of(overload), analyses)


def _overloads(component: Component, analyses: Analyses) -> Iterator[Overload]:
    """Yield the overload of the node that serves a queue, and the provider's limits that are exceeded."""
    server = _pinning_server(component)
    if server is None or not isinstance(component, Topic):
        yield from exceeded_rates(component, analyses)
        return
    with unless_undecided():  # most of these brokers have no documented rate
        yield from exceeded_rates(component, analyses)
    if overload := pinned_queue(component, server, analyses):
        yield overload
