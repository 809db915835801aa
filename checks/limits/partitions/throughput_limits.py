"""Partitions of managed stores and queues: the most that one key, one shard or one queue can serve."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.technology import LIMIT_KEYS, may_have_limits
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


def may_have_partitions(component: Component) -> bool:
    """Return whether the component's technology may put keys or messages into partitions with a fixed rate limit."""
    return isinstance(component, Datastore | Topic | Broker) and may_have_limits(component)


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
    traits=(Trait.GROWS_WITH_LOAD, Trait.PARTITION_LOAD),
    rises=(Rise(3, WARNING, ERROR), Rise(4, INFO, WARNING)),
)
def partition_rate(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """One partition, key or queue gets more requests than its provider allows.

    What it finds: a key, partition or queue whose peak load exceeds the provider's limit. As in LAW080, a key's load is
    its share x total load, and the share is at least 1 / `cardinality`. A partition's load is an even share of the
    total or the hottest key's load, whichever is higher.

    The first matching row sets the severity:

    | Severity | Condition | Reason |
    |---|---|---|
    | warning | it would be an error, but a pattern splits the key | the split may be too small |
    | warning | only a declared `surge` or `burst` exceeds the limit | normal peak load fits |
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

    The load is based on an assumption if:

    - a publisher sets neither `rate` nor `share`
    - the limit counts API calls, and a publisher doesn't set `batch`
    - the average item (`entry_size`, or `size` / `records`) costs more units than the call's `payload`

    Not reported:

    - the key of a Pub/Sub topic with `ordering: none`
    - Kafka partitions at peak load (see LIM106 and LIM004)
    - limits that `archlint explain TECHNOLOGY` lists but archlint doesn't check

    Why it matters: providers scale by adding partitions, not by making a partition faster. A hot key is throttled even
    while the rest of the table or stream has spare capacity, so buying more capacity doesn't help.

    At 3 AM: you see throttling errors at a third of the provisioned capacity, all from one tenant. Rate-limit that
    tenant or cache its reads. Retries make it worse.

    How to fix: partition by a high-cardinality field, or split the hottest key with a suffix. If the load is already
    even, add shards. If the limit counts API calls, send batches. Moving a hot key to a dedicated partition doesn't
    help, because the same limit applies there.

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
    # Import lazily, because every run loads this module and few need the analysis.
    from archlint.checks.limits.partitions.rates import exceeded_rates
    from archlint.checks.limits.partitions.severities import severity_of

    for overload in exceeded_rates(component, analyses):
        from archlint.checks.limits.partitions.messages import finding_of

        yield finding_of(overload, severity_of(overload), analyses)
