"""Partitions: whether there are enough for the consumers and for the data."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits.measures.topics import consumers_in_group, groups_of, has_other_work
from archlint.analysis.limits.partitioned_logs import keeps_partitions
from archlint.analysis.technology import runs, states_technology
from archlint.checks.findings.counts import edit_count
from archlint.checks.fixes.replica_counts import more_partitions
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Consume,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    Remedy,
    Topic,
    Trait,
    Unknown,
    check,
    either,
    need,
    show,
    stated,
)
lazy from archlint.checks.limits.partitions.messages import finding_of
lazy from archlint.checks.limits.partitions.rates import too_few_partitions
lazy from archlint.checks.limits.partitions.severities import severity_of

CONSUMERS = "consumers_per_partition"


def _states_throughput(topic: Topic) -> bool:
    return stated(topic.broker.spec, "capacity.partition_throughput") is not None


def _replaced_limit_names(measure: str, topic: Topic, analyses: Analyses) -> tuple[str, ...]:
    """Return the names of the catalogue's limits on the same measure. This check replaces only their findings."""
    return analyses.measures.limit_names(topic, measure) or (measure,)


@check(
    "LIM105",
    "kafka-fewer-partitions-than-consumers",
    severity=WARNING,
    core=True,
    applies=states_technology,
    subsumes=("LIM004",),
    mentions=("keeps-partitions", "event-hubs"),
    harm=1,
    when=2,
    purpose="To give every consumer a partition",
)
def kafka_fewer_partitions_than_consumers(topic: Topic, analyses: Analyses) -> Iterator[Finding]:
    """A consumer group has more consumers than partitions, so some sit idle.

    What it finds: a consumer group with more consumers than its topic has `partitions`, in Kafka, Amazon MSK, Redpanda
    or Event Hubs. The consumer count is `instances` if set, and otherwise the maximum replica count x
    `spring.kafka.listener.concurrency`.

    Replicas that also serve requests or read other topics are not idle. With `ordering: total`, extra consumers are
    standbys and are not reported. If the group cannot keep up, LAW133 reports that instead.

    Why it matters: each partition is read by only one consumer in a group. The extra consumers cost money, and adding
    more doesn't reduce lag.

    At 3 AM: consumer lag is growing, someone doubles the replicas, and nothing changes. Only adding partitions helps,
    and only for new messages.

    How to fix: create enough partitions for the most consumers you will ever need, because adding them later remaps
    keys to different partitions. Or run fewer consumers.

    When it is wrong: the idle consumers are standbys, or the group is a share group (Kafka 4.0 and later). If each
    instance has its own group and reads every message, set `broadcast: true`.

    Sources: Apache Kafka documentation, "The Consumer" (consumer position),
    https://kafka.apache.org/documentation/#theconsumer; J. Rao, "How to choose the number of topics/partitions in a
    Kafka cluster", 2015, https://www.confluent.io/blog/how-choose-number-topics-partitions-kafka-cluster/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          fulfilment: {replicas: 12, consumes: [{from: events/orders, instances: 12}]}
        brokers:
          events: {technology: kafka@3.9, topics: {orders: {partitions: 8}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          fulfilment: {replicas: 12, consumes: [{from: events/orders, instances: 12}]}
        brokers:
          events: {technology: kafka@3.9, topics: {orders: {partitions: 12}}}
    """
    if not topic.consumers or not (keeps_partitions(topic) or runs(topic, "event-hubs")):
        raise NotApplicable
    applies, missing = False, False
    for name, members in groups_of(topic).items():
        if any(has_other_work(consume, analyses) for consume in members):
            continue
        applies = True
        partitions = need(topic, "partitions")
        counts = [count for consume in members if (count := consumers_in_group(consume)) is not None]
        if sum(counts) > partitions:
            yield _idle_consumers_finding(topic, name, members, sum(counts), partitions, analyses)
        elif len(counts) < len(members):
            missing = True
    if missing:
        raise Unknown("services.*.consumes.instances")
    if not applies:
        raise NotApplicable


def _advise_for_idle_consumers(members: list[Consume], partitions: int, add_partitions: Remedy) -> Remedy:
    """Return the fix. Idle consumers can be added back, but partitions can't be removed."""
    if len(members) > 1:
        limit = manual_step(f"limit the whole group to {show(partitions, 'consumers')}")
        return either(add_partitions, "If fewer consumers can keep up at peak, " + limit)
    run_fewer = "Run at most " + edit_count("instances", partitions, "consumers") + ", if that keeps up at peak"
    if not members[0].spec.group:
        run_fewer += ". If each instance reads all messages, set `broadcast: true` instead"
    return either(run_fewer, add_partitions)


def _idle_consumers_finding(
    topic: Topic, name: str, members: list[Consume], count: int, partitions: int, analyses: Analyses
) -> Finding:
    first = members[0]
    has_one_stated_count = len(members) == 1 and stated(first.spec, "instances") is not None
    clears = [Clear("partitions", count, str(count), WARNING, topic)]
    if has_one_stated_count and partitions:
        clears.append(Clear("instances", partitions, str(partitions), WARNING))
    return Finding(
        at=first,
        field="instances",
        message=(
            f"Consumer group '{name}' has {show(count, 'consumers')}, but '{topic.label}' has only "
            f"{show(partitions, 'partitions')}, which leaves {show(count - partitions, 'consumers')} idle"
        ),
        summary=f"'{name}' has {show(count - partitions)} of {show(count, 'consumers')} idle",
        exposure=count / partitions if partitions else None,
        evidence=(
            Evidence("consumers", count),
            Evidence("partitions", partitions),
            Evidence("consumers without a partition", count - partitions),
        ),
        formula="each partition is read by one consumer per group",
        clears=tuple(clears),
        remedy=_advise_for_idle_consumers(members, partitions, "Raise " + more_partitions(topic, count, analyses)),
        related=(Related(topic, f"has {show(partitions, 'partitions')}", "partitions"),),
        concerns=tuple(members),
        explains=_replaced_limit_names(CONSUMERS, topic, analyses),
        key=name,
    )


@check(
    "LIM106",
    "kafka-partition-throughput",
    severity=ERROR,
    core=True,
    applies=lambda topic: states_technology(topic) or _states_throughput(topic),
    subsumes=("LIM001", "LIM003", "LIM004"),
    mentions=("keeps-partitions", "capacity.partition_throughput"),
    harm=2,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.PARTITION_LOAD),
)
def kafka_partition_throughput(topic: Topic, analyses: Analyses) -> Iterator[Finding]:
    """A topic receives more data than its partitions can handle.

    What it finds: a topic that exceeds the per-partition throughput limit, even with evenly distributed keys. At peak,
    each partition receives rate x size / `partitions`. The limit is the broker's `capacity.partition_throughput`. If
    that is not set, archlint uses the provider's hard limit (MSK Serverless: 5 MB/s) or a recommendation (Kafka: 10
    MB/s).

    The first matching row sets the severity:

    | Severity | Condition | Reason |
    |---|---|---|
    | warning | every partition is at 80% to 100% of capacity | there is no headroom |
    | warning | only a declared `surge` or `burst` exceeds the limit | normal peak load fits |
    | warning | the limit is a recommendation, a default or tier-specific | yours may be higher |
    | warning | the load is based on an assumption | yours may be lower |
    | error | a declared capacity or hard limit is exceeded | requests fail or fall behind |

    - The 80% threshold applies only if `capacity.partition_throughput` is set.
    - The load is based on an assumption if a publisher sets neither `rate` nor `share`, or if it omits `size` and the
      topic's `message_size` is used instead.

    Not reported: hot keys (see LAW080 and LIM170), and Kinesis and Event Hubs shards (see LIM170).

    Why it matters: a partition is a single log on its leader's disk, read by one consumer per group. Adding brokers
    doesn't make it faster.

    At 3 AM: at the daily peak, producers buffer or time out and followers fall behind, although the brokers are half
    idle. Add partitions now to spread out new messages.

    How to fix: set the partition count to peak throughput divided by the measured throughput of one partition, plus
    headroom for growth. Larger batches and compression also help.

    When it is wrong: messages are compressed, but `size` is the uncompressed size. Set it to the compressed size.

    Sources: J. Rao, "How to choose the number of topics/partitions in a Kafka cluster", 2015,
    https://www.confluent.io/blog/how-choose-number-topics-partitions-kafka-cluster/; and the documents that `archlint
    explain TECHNOLOGY` cites for `partition_write_throughput`.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            publishes: [{to: events/orders, rate: 40k/s, size: 2kB}]
        brokers:
          events:
            technology: kafka@3.9
            capacity: {partition_throughput: 15MB/s}
            topics: {orders: {partitions: 4, replication_factor: 3}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            publishes: [{to: events/orders, rate: 40k/s, size: 2kB}]
        brokers:
          events:
            technology: kafka@3.9
            capacity: {partition_throughput: 15MB/s}
            topics: {orders: {partitions: 12, replication_factor: 3}}
    """
    if not keeps_partitions(topic) and not _states_throughput(topic):
        raise NotApplicable
    if overload := too_few_partitions(topic, analyses):
        yield finding_of(overload, severity_of(overload), analyses)
