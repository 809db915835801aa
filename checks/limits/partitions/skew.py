"""Zipf: a few keys get most of the load, and each key is in one partition."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.hot_keys import can_have_hot_key, is_partitioned, shortfall_of_name
from archlint.analysis.load.keyless_messages import sticky_publishes
from archlint.analysis.load.row_locks import locks_rows
from archlint.checks.limits.partitions.keys import overloads_by_hot_keys, too_few_values
from archlint.checks.limits.partitions.messages import finding_of, finding_of_other_key
from archlint.checks.limits.partitions.severities import severity_of
from archlint.plugin import ERROR, INFO, WARNING, Component, Finding, Iterator, Rise, Trait, check, stated


def may_have_hot_spot(component: Component) -> bool:
    """Return whether one key, one row or messages without a key can overload a part of the component."""
    has_rows = locks_rows(component) and stated(component.spec, "partition_key") is not None
    return can_have_hot_key(component) or has_rows or bool(sticky_publishes(component))


@check(
    "LAW080",
    "hot-partition",
    severity=ERROR,
    applies=may_have_hot_spot,
    mentions=("partition_key", "key", "indexes.keys"),
    harm=3,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.PARTITION_LOAD),
    rises=(Rise(3, WARNING, ERROR), Rise(4, INFO, WARNING), Rise(7, WARNING, ERROR)),
)
def hot_partition(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """One hot key overloads its partition.

    What it finds: a key that gets more than one partition, node or consumer handles. The key gets its share x the peak
    load, and its partition also an even part of the other keys. Where no limit or no load is known, it finds a share
    above 2/P for P = 4 or more partitions, and above 75% for fewer.

    The first row that applies gives the severity:

    | severity | when                                                     | why                                  |
    |----------|----------------------------------------------------------|--------------------------------------|
    | info     | the key is too hot for one row, but may have many        | the writes may spread over them      |
    | warning  | it would be an error, but a pattern splits the key       | the split may be too small           |
    | info     | a pattern splits the key, and no limit is passed         | the split may be enough              |
    | info     | no limit is known, and the key gets under 10%            | a partition may have that in reserve |
    | warning  | no limit is known                                        | one partition limits all             |
    | info     | the partition of the hottest key is 80% to 100% full     | it fits today                        |
    | warning  | only a stated `surge` or `burst` is too much             | the usual peak fits                  |
    | warning  | the key fits alone, but not with the other keys          | these may hash elsewhere             |
    | warning  | the limit is a recommendation, a default, or of one tier | yours may be higher                  |
    | warning  | the load rests on an assumption                          | yours may be lower                   |
    | error    | a stated capacity or a hard limit is exceeded            | requests fail or fall behind         |

    - A key that `grows` with each period gets all writes, unless its `name` has another part, as `tenant + day` has.
    - Where keys are kept in order (Bigtable, Spanner, MongoDB), so does a key whose first part grows, whatever
      `hottest` says. A `hashed` key does not. The keys of `indexes.keys` count for their `share` of the writes.
    - In a relational store, a value of the key is assumed to be one row. It takes 1 / its time in a transaction: `hold`
      of a lock, `pool.hold`, or 1ms (2ms with a synchronous copy). With twice as many `records` as values, it may have
      many rows. The key of a store with `shards` is no row, unless `records` shows that.
    - A Java producer of Kafka sends messages with `key: none` to one partition until they fill `batch.size`. It is a
      warning if they then wait longer than their `max_lag` or `completion`, or 5m.
    - A store or topic that is written from another topic, by a key of the same name, is assumed to get its skew.
    - A stated capacity is `per_instance` of a consumer, `capacity.partition_throughput` of a broker, or `capacity` of a
      store divided by its `shards` or nodes. The rate of a Bigtable or Spanner node is a recommendation.
    - A publish without `rate` or `share` rests on an assumption: one message for each request.
    - Patterns that split a key are `key-splitting`, `key-salting`, `sharded-counter` and `write-sharding`, where no
      `partition_key.split` is stated.
    - It is also a warning if the `partition_key` of a topic describes another key than all its publishers state.

    Not reported:

    - a topic or store with one partition, unless threads share its keys in order. Without a count, only queues that
      keep an order are checked, Cassandra by its nodes, and stores that split their ranges themselves;
    - a surge, or a run of a job within `max_lag`, that only a consumer is too slow for, because messages can wait;
    - a key that alone is beyond its provider's limit (LIM170), or near it in a partition that has room (LIM003).

    Why it matters: More partitions help only if the keys spread. One key cannot spread, so the hottest key limits the
    whole component.

    At 3 AM: One node or partition is at its limit and its lag grows, while the others are idle. Find the key, and
    throttle it. More nodes do not help.

    How to fix: Key by a field with many values, such as an ID. Or split the key: add one of a few suffixes, and combine
    them on reading; its messages then lose their order. Hash a key that rises, or start it with another part. Spread a
    counter over slots. A cache near the readers answers a key that is read often.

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
    if shortfall := shortfall_of_name(component):
        yield finding_of_other_key(component, shortfall)
    for overload in overloads_by_hot_keys(component, analyses):
        yield finding_of(overload, severity_of(overload), analyses)


@check(
    "LAW082",
    "partition-key-cardinality-too-low",
    severity=WARNING,
    applies=is_partitioned,
    mentions=("partition_key", "key"),
    states=("partition_key", "key", "indexes"),
    harm=2,
    when=4,
    traits=(Trait.PARTITION_LOAD,),
    rises=(Rise(4, INFO, WARNING),),
)
def partition_key_cardinality_too_low(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A partition key with few values loads the partitions unevenly.

    What it finds: a key whose `cardinality` x `split` is below 4 P ln P, for P partitions or shards. That is 23 values
    for 4 partitions, 120 for 12, and 444 for 32. With fewer, hashing leaves the fullest partition far above the mean.

    The first row that applies gives the severity:

    | severity | when                                             | why                              |
    |----------|--------------------------------------------------|----------------------------------|
    | info     | a pattern splits the key, and no limit is passed | the split may be enough          |
    | warning  | the key has too few values                       | the fullest partition limits all |

    - For Cassandra and ScyllaDB, P is the nodes / the replication factor.
    - A pattern such as `write-sharding` splits the key where no `partition_key.split` is stated.

    Not reported: a fullest partition that is known to have room, by a stated capacity or the limit of its provider.

    Why it matters: With as many values as partitions, a third of the partitions stay empty and the fullest has several
    values. It limits the whole component.

    At 3 AM: Some consumers or shards are idle and others are at their limit, and more of them change nothing. Only
    another key helps.

    How to fix: Key by a field with many values: the order ID, not the country. Or add a suffix to this one.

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
