"""Zipf: a few keys get most of the load, and each key is in one partition."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.partitions.hot_keys import can_have_hot_key, is_partitioned, shortfall_of_name
from archlint.analysis.load.partitions.keyless_messages import sticky_publishes
from archlint.analysis.load.partitions.row_locks import locks_rows
from archlint.checks.limits.partitions.keys import overloads_by_hot_keys, too_few_values
from archlint.checks.limits.partitions.severities import severity_of
from archlint.plugin import ERROR, INFO, WARNING, Component, Finding, Iterator, Rise, Trait, check, stated
lazy from archlint.checks.limits.partitions.messages import finding_of, finding_of_other_key


def may_have_hotspot(component: Component) -> bool:
    """Return whether one key, one row or messages without a key can overload a part of the component."""
    has_rows = locks_rows(component) and stated(component.spec, "partition_key") is not None
    return can_have_hot_key(component) or has_rows or bool(sticky_publishes(component))


@check(
    "LAW080",
    "hot-partition",
    severity=ERROR,
    core=True,
    applies=may_have_hotspot,
    mentions=("partition_key", "key", "indexes.keys"),
    harm=3,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.PARTITION_LOAD, Trait.FAILS_REQUESTS),
    rises=(Rise(3, WARNING, ERROR), Rise(7, WARNING, ERROR), Rise(9, INFO, WARNING), Rise(9, ERROR, ERROR)),
)
def hot_partition(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A hot key overloads its partition.

    What it finds: a key that gets more traffic than one partition, node or consumer can handle. The key's load is its
    share x peak load, and its partition also gets an even share of the remaining traffic. With fewer consumers than
    partitions, the key is assumed to be on a consumer with the most partitions. The exposure includes that traffic,
    and any surge that applies.

    If the limit or load is unknown, a key is reported when its share is above 2/P, where P is the partition count. With
    fewer than 4 partitions, the threshold is 75%.

    The first matching row sets the severity:

    | Severity | Condition | Reason |
    |---|---|---|
    | info | the key would overload one row, but may span many | writes may spread across the rows |
    | warning | it would be an error, but a pattern splits the key | the split may be too small |
    | info | a pattern splits the key, and no limit is exceeded | the split may be enough |
    | info | the limit is unknown, and the key gets under 10% of the load | there may be enough headroom |
    | warning | the limit is unknown | one partition is the bottleneck |
    | info | the hottest key's partition is at 80% to 100% of capacity | it copes for now |
    | warning | only a declared `surge` or `burst` exceeds the limit | normal peak load fits |
    | warning | the limit is exceeded only when other keys share the partition | they may hash elsewhere |
    | warning | the limit is a recommendation, a default or tier-specific | yours may be higher |
    | warning | the load is based on an assumption | yours may be lower |
    | error | a declared capacity or hard limit is exceeded | requests fail or fall behind |

    - A key that `grows` each period, such as a date, sends all writes to its newest value. This doesn't apply if its
      `name` is composite, such as `tenant + day`.
    - In datastores that sort by key (Bigtable, Spanner, MongoDB), a key whose first field grows also sends all writes
      to one partition, regardless of `hottest`. A `hashed` key avoids this. Each key in `indexes.keys` is checked with
      its `share` of the writes.
    - In a relational database, MongoDB or DocumentDB, each key value is assumed to be one row or document. Its maximum
      write rate is 1 / transaction time. That time is a lock's `hold`, `pool.hold`, or the database's `latency`, which
      counts as at least 1ms (2ms with a synchronous replica). A latency includes the network, so it is an estimate.
      Spanner, CockroachDB and TiDB get this limit only from a declared time.
    - A key may span many rows if there are twice as many `records` as key values. In a database with `shards`, a key is
      treated as one row only if `records` confirms it.
    - With `key: none`, Kafka's Java producer sends messages to one partition until they fill `batch.size`. This is a
      warning if the messages then wait longer than their `max_lag` or `completion`, or 5m.
    - A datastore or topic that is fed from another topic is assumed to inherit its skew if their keys have the same
      name.
    - A declared capacity is a consumer's `per_instance`, a broker's `capacity.partition_throughput`, or a datastore's
      `capacity` divided by its `shards` or nodes. Per-node rates for Bigtable and Spanner are recommendations.
    - A publisher that sets neither `rate` nor `share` is assumed to send one message per request.
    - The patterns that split a key are `key-splitting`, `key-salting`, `sharded-counter` and `write-sharding`. They
      apply only if `partition_key.split` is not set.
    - You also get a warning if all publishers declare a different key from the topic's `partition_key`.

    Not reported:

    - A topic or datastore with one partition, unless several threads process it in per-key order.
    - A topic or datastore with no partition count. The exceptions are ordered queues, Cassandra (checked per node) and
      datastores that split ranges automatically.
    - A surge, or a job run within `max_lag`, that overloads only a consumer, because messages can wait.
    - A key with under a tenth of an average partition's load, if its consumer handles the mean rate and `max_lag`.
    - A key that exceeds the provider's limit on its own (see LIM170), or is close to that limit in a partition with
      spare capacity (see LIM003).

    Why it matters: Adding partitions helps only if traffic spreads across them. All traffic for one key goes to the
    same partition, so the hottest key is the bottleneck for the whole component.

    At 3 AM: One node or partition is saturated and its lag is growing, while the others are idle. Find the hot key and
    throttle it. Adding nodes won't help.

    How to fix: Partition by a high-cardinality field, such as an ID. Other options:

    - Salt the key: append one of a few suffixes on write, and merge the results on read. Messages for that key are then
      no longer ordered.
    - For a monotonically increasing key, hash it or put another field first.
    - For a counter, shard it across several rows.
    - For a read-heavy key, add a cache close to the readers.

    When it is wrong: Requests for the hottest key are batched or sampled before they arrive.

    Sources: Breslau and others, "Web caching and Zipf-like distributions: evidence and implications", INFOCOM 1999;
    Amazon Web Services, "Designing partition keys to distribute your workload", DynamoDB developer guide.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger:
            shards: 16
            partition_key: {name: merchant, hottest: 20%}
            load: {reads: 0/s, writes: 8k/s}
            capacity: {reads: 16k/s, writes: 16k/s}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger:
            shards: 16
            partition_key: {name: account, hottest: 1%}
            load: {reads: 0/s, writes: 8k/s}
            capacity: {reads: 16k/s, writes: 16k/s}
    """
    if key_name_mismatch := shortfall_of_name(component):
        yield finding_of_other_key(component, key_name_mismatch)
    for overload in overloads_by_hot_keys(component, analyses):
        yield finding_of(overload, severity_of(overload), analyses)


@check(
    "LAW082",
    "partition-key-cardinality-too-low",
    severity=WARNING,
    core=True,
    applies=is_partitioned,
    mentions=("partition_key", "key"),
    states=("partition_key", "key", "indexes"),
    harm=2,
    when=4,
    traits=(Trait.PARTITION_LOAD,),
    rises=(Rise(4, INFO, WARNING),),
)
def partition_key_cardinality_too_low(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A low-cardinality partition key loads partitions unevenly.

    What it finds: a key whose `cardinality` x `split` is below 4 P ln P, for P partitions or shards. That is 23 values
    for 4 partitions, 120 for 12, and 444 for 32. With fewer values, hashing leaves the busiest partition far above the
    mean.

    The first matching row sets the severity:

    | Severity | Condition | Reason |
    |---|---|---|
    | info | a pattern splits the key, and no limit is exceeded | the split may be enough |
    | warning | the key has too few values | the busiest partition is the bottleneck |

    - For Cassandra and ScyllaDB, P is nodes / replication factor.
    - A pattern such as `write-sharding` counts as splitting the key if `partition_key.split` is not set.

    Nothing is reported if a declared capacity or provider limit shows that the busiest partition has headroom.

    Why it matters: With as many key values as partitions, a third of the partitions stay empty while the busiest gets
    several values. That partition is the bottleneck for the whole component.

    At 3 AM: Some consumers or shards are idle while others are saturated, and adding more changes nothing. Only a
    different key helps.

    How to fix: Partition by a high-cardinality field, such as order ID instead of country. Or add a suffix to the
    current key.

    When it is wrong: Keys are assigned to partitions by hand or by range, not by a hash.

    Sources: M. Raab and A. Steger, "Balls into bins: a simple and tight analysis", RANDOM 1998,
    https://doi.org/10.1007/3-540-49543-6_13.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {shards: 32, partition_key: {name: country, cardinality: 200}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {shards: 32, partition_key: {name: customer, cardinality: 2M}}
    """
    if overload := too_few_values(component, analyses):
        yield finding_of(overload, severity_of(overload), analyses)
