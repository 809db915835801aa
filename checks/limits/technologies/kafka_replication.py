"""Copies of a partition: whether there are brokers for them, and whether writes continue when one fails."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits.partitioned_logs import (
    REPLICATION_KEY,
    SettingValue,
    acks,
    can_wait,
    copies,
    keeps_partitions,
    least_in_sync,
    runs_version,
    setting,
    waits_for_in_sync,
)
from archlint.analysis.load.instances import greatest
from archlint.analysis.replication.counts import possible_node_count
from archlint.analysis.technology import states_technology
from archlint.checks.fixes.replica_counts import edit_instances
from archlint.plugin import (
    ERROR,
    WARNING,
    Broker,
    Clear,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Severity,
    Topic,
    Trait,
    Unknown,
    check,
    edit,
    need,
    show,
)

INTERNAL_KEYS = (REPLICATION_KEY, "offsets.topic.replication.factor", "transaction.state.log.replication.factor")
"""The broker settings that give the number of replicas of automatically created topics."""

CAPPED = ">=3.7"
"""The versions that never require more replicas in sync than a partition has (KAFKA-15583).

They show a message to consumers only when that many replicas have it, whatever the producer waits for.
"""


@check(
    "LIM101",
    "kafka-rf-over-brokers",
    severity=ERROR,
    core=True,
    applies=states_technology,
    harm=4,
    when=4,
    traits=(Trait.FAILS_REQUESTS,),
)
def kafka_rf_over_brokers(broker: Broker, analyses: Analyses) -> Iterator[Finding]:
    """A Kafka topic's replication factor exceeds the number of brokers.

    What it finds: a replication factor above the `nodes` count of a Kafka, Amazon MSK or Redpanda cluster. It checks
    each topic, and the settings `default.replication.factor`, `offsets.topic.replication.factor` and
    `transaction.state.log.replication.factor`. Reports merge a cluster's findings. MAN031 checks the cluster's own
    `replication.factor` field.

    Why it matters: a broker holds at most one replica of each partition, so the topic can't be created. If this affects
    the offsets topic, no consumer group can start.

    At 3 AM: the first deploy to a smaller environment fails with `InvalidReplicationFactorException`, or producers get
    `UNKNOWN_TOPIC_OR_PARTITION`.

    How to fix: run at least as many brokers as the replication factor, plus one to survive a failure.

    When it is wrong: `nodes` doesn't include every broker in the cluster. Set it to the total.

    Sources: Apache Kafka, source of `StripedReplicaPlacer` and `AdminUtils` (InvalidReplicationFactorException), 2024,
    https://github.com/apache/kafka/blob/1eb7644349cb07139d6a3c1ad1986979647cac99/metadata/src/main/java/org/apache/kafka/metadata/placement/StripedReplicaPlacer.java;
    Apache Kafka documentation, "Replication", https://kafka.apache.org/documentation/#replication.

    Risky:
        archlint: 1
        system: {name: shop}
        brokers:
          events:
            technology: kafka@3.9
            nodes: 2
            topics: {orders: {partitions: 12, replication_factor: 3}}

    Safe:
        archlint: 1
        system: {name: shop}
        brokers:
          events:
            technology: kafka@3.9
            nodes: 3
            topics: {orders: {partitions: 12, replication_factor: 3}}
    """
    if not keeps_partitions(broker):
        raise NotApplicable
    factors = list(_stated_replication_factors(broker, analyses))
    if not factors:
        raise Unknown("topics.*.replication_factor")
    nodes = need(broker, greatest(broker))
    too_high = [factor for factor in factors if factor.value > nodes]
    too_high.sort(key=lambda factor: -int(factor.value))
    for factor in too_high:
        yield _too_few_brokers_finding(broker, nodes, factor, int(too_high[0].value))
    if any(copies(topic, analyses.measures) is None for topic in broker.topics.values()):
        raise Unknown("topics.*.replication_factor")


def _stated_replication_factors(broker: Broker, analyses: Analyses) -> Iterator[SettingValue]:
    """Yield each replication factor that a topic or the broker declares, once for each place."""
    yield from (
        factor
        for topic in broker.topics.values()
        if (factor := copies(topic, analyses.measures)) is not None and factor.at is topic
    )
    for key in ("replication.factor", *INTERNAL_KEYS):
        factor = setting(broker, key, settings=analyses.measures)
        if factor is not None and str(factor.value).isdigit():
            yield factor._replace(value=int(factor.value))


def _key_of(configured: SettingValue) -> str:
    """Return the key of the setting, without the `settings` in its field."""
    return configured.field.removeprefix("settings").strip('.[]"')


def _too_few_brokers_finding(broker: Broker, nodes: int, factor: SettingValue, enough: int) -> Finding:
    needs = f"'{factor.at.label}' needs" if isinstance(factor.at, Topic) else f"`{_key_of(factor)}` requires"
    brokers = show(nodes, "broker" if nodes == 1 else "brokers")

    return Finding(
        at=broker,
        field="nodes",
        message=(
            f"{needs} {show(factor.value, 'replicas')} of each partition, "
            f"but '{broker.label}' has only {brokers}, so the topic "
            "can't be created"
        ),
        summary=f"'{broker.label}' has only {brokers} for {show(factor.value, 'replicas')}",
        exposure=factor.value / nodes if nodes else None,
        evidence=(Evidence("copies", factor.value), Evidence("brokers", nodes)),
        formula="each replica of a partition needs its own broker",
        clears=(Clear("nodes", enough, str(enough), ERROR),),
        remedy="Raise `nodes` to " + edit_instances(broker, "nodes", enough) + ".",
        related=(Related(factor.at, f"requires {show(factor.value, 'replicas')}", factor.field),),
    )


@check(
    "LIM102",
    "kafka-min-isr-stops-writes",
    severity=ERROR,
    core=True,
    applies=states_technology,
    harm=3,
    when=3,
    causes=("broker.copies",),
    traits=(Trait.DELAYS_WORK,),
)
def kafka_min_isr_stops_writes(topic: Topic, analyses: Analyses) -> Iterator[Finding]:
    """A Kafka topic needs every replica in sync, so one failure blocks writes.

    What it finds: a `min.insync.replicas` of 2 or more that equals or exceeds the replication factor. The value comes
    from the topic, the broker or the default, which is 2 for Amazon MSK in three zones.

    - Error: a producer uses `acks: all`, so its writes fail while one broker is down.
    - Warning: all such producers buffer or use an outbox.
    - Warning: `acks` is not set, and its default can't be inferred from the version.
    - Warning: a producer uses `acks: leader` on Kafka 3.7 or later, where consumers stop seeing new messages.

    Why it matters: the point of having three replicas is that one can fail. If all three are required, every broker
    restart blocks writes to the topic, and an upgrade restarts every broker.

    At 3 AM: one broker is down and the cluster looks healthy, but producers fail with `NOT_ENOUGH_REPLICAS`. Lower the
    topic's `min.insync.replicas` by one, which takes effect immediately. Then restart the broker.

    How to fix: set `min.insync.replicas` to 2, with a replication factor of 3.

    When it is wrong: you deliberately reject writes whenever a replica is missing.

    Sources: Apache Kafka documentation, "Availability and Durability Guarantees",
    https://kafka.apache.org/documentation/#design_ha; KAFKA-15583, "Enforce HWM advance only if partition is not
    under-min-ISR", 2023, https://github.com/apache/kafka/pull/14594; KAFKA-4680 and KIP-579, "New exception on
    min.insync.replicas > replication.factor",
    https://cwiki.apache.org/confluence/display/KAFKA/KIP-579%3A+new+exception+on+min.insync.replicas+%3E+replication.factor.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            publishes: [{to: events/orders, rate: 800/s, acks: all}]
        brokers:
          events:
            technology: kafka@3.9
            nodes: 3
            topics: {orders: {partitions: 12, replication_factor: 3, min_insync_replicas: 3}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            publishes: [{to: events/orders, rate: 800/s, acks: all}]
        brokers:
          events:
            technology: kafka@3.9
            nodes: 3
            topics: {orders: {partitions: 12, replication_factor: 3, min_insync_replicas: 2}}
    """
    if not waits_for_in_sync(topic, analyses):
        raise NotApplicable
    min_in_sync = least_in_sync(topic, analyses)
    copy_count = copies(topic, analyses.measures)
    if min_in_sync is not None and min_in_sync.value <= 1:
        return
    if min_in_sync is None or copy_count is None:
        missing = []
        if min_in_sync is None:
            missing.append("min_insync_replicas")
        if copy_count is None:
            missing.append("replication_factor")
        raise Unknown(*missing)
    if min_in_sync.value < copy_count.value:
        return
    severity, effect = _consequence(topic, min_in_sync.value, copy_count.value, analyses)
    yield _no_spare_copy_finding(topic, min_in_sync, copy_count, severity, effect)


def _consequence(topic: Topic, min_in_sync: int, copy_count: int, analyses: Analyses) -> tuple[Severity, str]:
    """Return the severity, and in words what happens when a broker fails.

    Raise `NotApplicable` if no producer waits for all replicas, and `Unknown` if `acks` is unknown.
    """
    writers = [(publish, acks(publish, analyses)) for publish in topic.publishers]
    waiting = [
        (publish, acks_setting)
        for publish, acks_setting in writers
        if acks_setting is not None and acks_setting.value == "all"
    ]
    # Newer versions cap the in-sync minimum at the replica count. This is None if the version is unknown.
    is_minimum_capped = runs_version(topic, CAPPED)
    if waiting:
        is_certain = any(
            (is_minimum_capped or not acks_setting.by_default) and not can_wait(publish)
            for publish, acks_setting in waiting
        )
        never_succeeds = min_in_sync > copy_count and is_minimum_capped is False
        fails = "every write with `acks: all` fails"
        severity = ERROR if is_certain else WARNING
        effect = fails if never_succeeds else f"if one broker goes down, {fails}"
        return severity, effect

    # No producer is known to wait for all replicas.
    are_all_acks_known = bool(writers) and all(acks_setting is not None for _, acks_setting in writers)
    if is_minimum_capped:
        severity = WARNING if are_all_acks_known else ERROR
        return severity, "if one broker goes down, consumers see no new messages"
    if not are_all_acks_known:
        if is_minimum_capped is None:
            return WARNING, "losing one broker blocks all writes with `acks: all` (the default since Kafka 3.0)"
        raise Unknown("services.*.publishes.acks")
    if is_minimum_capped is None:
        raise Unknown("technology")
    raise NotApplicable


def _no_spare_copy_finding(
    topic: Topic, min_in_sync: SettingValue, copy_count: SettingValue, severity: Severity, effect: str
) -> Finding:
    survivors = copy_count.value - 1
    can_lower = survivors >= 2
    place, field = (min_in_sync.at, min_in_sync.field) if can_lower else (copy_count.at, copy_count.field)
    needed_copies = min_in_sync.value + 1
    brokers = topic.broker.spec.nodes
    clears = []
    if not brokers or brokers > min_in_sync.value:  # an unknown number of brokers may be enough
        clears.append(Clear(copy_count.field, needed_copies, str(needed_copies), severity, copy_count.at))
    if can_lower:  # one replica in sync would lose acknowledged messages
        clears.append(Clear(min_in_sync.field, survivors, str(survivors), severity, min_in_sync.at))
    return Finding(
        at=place,
        field=field,
        severity=severity,
        message=(
            f"'{topic.label}' requires {show(min_in_sync.value, 'in-sync replicas')}"
            f"{' by default' if min_in_sync.by_default else ''} and has "
            f"only {show(copy_count.value, 'replicas')}, so {effect}"
        ),
        summary=f"'{topic.label}' can't tolerate a broker failure",
        exposure=min_in_sync.value / survivors if survivors else None,
        evidence=(
            Evidence("copies", copy_count.value),
            Evidence(f"copies that must be in sync{min_in_sync.mark}", min_in_sync.value),
            Evidence("copies after a loss", survivors),
        ),
        formula="min in-sync replicas <= replicas - 1",
        clears=tuple(clears),
        remedy="Set `min_insync_replicas` to " + edit("min_insync_replicas", show(survivors), topic) + "."
        if can_lower
        else advise_three_copies(topic),
        concerns=(topic,),
        key=topic.name,
    )


def advise_three_copies(topic: Topic) -> Remedy:
    """Return the advice to keep three replicas with two in sync, and to add the brokers that they need."""
    advice = (
        "Set `replication_factor` to "
        + edit("replication_factor", 3, topic)
        + " and `min_insync_replicas` to "
        + edit("min_insync_replicas", 2, topic)
    )
    brokers = greatest(topic.broker)
    if isinstance(brokers, Known) and brokers.value < 3:
        nodes = edit("nodes", possible_node_count(topic.broker, 3), topic.broker)
        return advice + f". Also raise `nodes` on '{topic.broker.label}' to " + nodes + "."
    return advice + "."
