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

    What it finds: a key, partition or queue whose peak load exceeds what its provider allows. A key gets its share x
    the load, as in LAW080, or at least 1 / `cardinality` of it. A partition gets an even part, or the hottest key if
    that is more.

    The first row that applies gives the severity:

    | severity | when                                                     | why                          |
    |----------|----------------------------------------------------------|------------------------------|
    | warning  | it would be an error, but a pattern splits the key       | the split may be too small   |
    | warning  | only a stated `surge` or `burst` is too much             | the usual peak fits          |
    | warning  | the limit is a recommendation, a default, or of one tier | yours may be higher          |
    | warning  | the load rests on an assumption                          | yours may be lower           |
    | error    | a stated capacity or a hard limit is exceeded            | requests fail or fall behind |

    These are hard limits, for each second:

    - DynamoDB: 1,000 write units (1 KB each) and 3,000 read units (4 KB; half a unit if eventual) for one key.
    - Cosmos DB: 10,000 request units for one key; 1 KB takes 1 to read and 5 to write.
    - Kinesis: 1 MiB or 1,000 records for one shard.
    - SQS: 300 calls and 3,000 messages for a FIFO queue; in high-throughput mode, for one message group.
    - SNS: 300 messages for one message group. Pub/Sub: 1 MB for one ordering key.
    - Service Bus: 1,000 messages, sent or received, for a standard namespace.
    - Event Hubs: 1 MB or 1,000 events in and 2 MB out for each of the stated `throughputUnits`.

    Recommended are 12,500 reads or writes for a partition of ScyllaDB, and 5,500 reads for a prefix of S3.

    The load rests on an assumption if a publish states no `rate` or `share`, or no `batch` where calls count. So it
    does where the mean item (`entry_size`, or `size` / `records`) takes more units than the `payload` of a call.

    Not reported:

    - the key of a Pub/Sub topic with `ordering: none`;
    - the partitions of Kafka at peak (LIM106, LIM004);
    - the limits that `archlint explain TECHNOLOGY` marks as not compared.

    Why it matters: the provider adds partitions, but it does not make a partition faster. One hot key is throttled
    while the rest of the table or stream has free capacity. Buying more does not help.

    At 3 AM: throttling errors at a third of the provisioned capacity, all from one tenant. Limit that tenant or cache
    its reads. Retries make it worse.

    How to fix: key by a field with many values, or split the hottest key with a suffix. If the load is even, add
    shards. Where calls count, send batches. A partition of its own does not help a key: it has the same limit.

    When it is wrong: a cache in front of the store answers the hottest key, and `hottest` was measured before the
    cache.

    Sources: Amazon Web Services, "Best practices for designing and using partition keys effectively in DynamoDB", 2026,
    https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/bp-partition-key-design.html; "Amazon SQS FIFO
    queue quotas", 2026, https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/quotas-fifo.html;
    and the documents that `archlint explain TECHNOLOGY` names for each limit.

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
    # Every run imports this module, and few need what computes.
    from archlint.checks.limits.partitions.rates import passed_rates
    from archlint.checks.limits.partitions.severities import severity_of

    for overload in passed_rates(component, analyses):
        from archlint.checks.limits.partitions.messages import finding_of

        yield finding_of(overload, severity_of(overload), analyses)
