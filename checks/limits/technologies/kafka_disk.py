"""Retention: whether what topics keep fits on the disks of their brokers."""

from __future__ import annotations

from typing import NamedTuple

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least, at_most, exceeds, round_down, round_up
from archlint.analysis.limits.kept_data import Kept, kept_by, largest_partition
from archlint.analysis.limits.partitioned_logs import keeps_partitions
from archlint.analysis.load.instances import greatest
from archlint.analysis.load.partitions.hot_keys import hot_key
from archlint.analysis.technology import states_technology
from archlint.checks.fixes.purposes import WITHIN_LIMIT
from archlint.common.time_units import DAY
from archlint.plugin import (
    ERROR,
    WARNING,
    Broker,
    Clear,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    Remedy,
    Severity,
    Trait,
    Unknown,
    check,
    edit,
    either,
    given,
    need,
    quoted_edit,
    show,
    stated,
)

NEAR = 0.8
"""The share of the disk above which no broker has room for the partitions of another broker."""

DATA = "broker_data_per_node"


class _RetainedData(NamedTuple):
    """What each topic of a broker keeps, and the fields that are missing."""

    parts: list[Kept]
    missing: tuple[str, ...]

    @property
    def bytes(self) -> float:
        return sum(part.bytes for part in self.parts)

    @property
    def without_default_copies(self) -> float:
        """Return the bytes kept, with only one copy of each topic whose replication factor is a default."""
        return sum(part.bytes / part.copies if part.by_default else part.bytes for part in self.parts)

    @property
    def is_certain(self) -> bool:
        """Return whether every topic has a known mean rate and size."""
        return all(part.mean and part.sized for part in self.parts)


@check(
    "LIM107",
    "kafka-retention-over-disk",
    severity=ERROR,
    applies=states_technology,
    subsumes=("LIM001",),
    mentions=("keeps-partitions",),
    harm=3,
    when=3,
    traits=(Trait.GROWS_WITH_LOAD, Trait.SHARED_BUDGET),
    purpose=WITHIN_LIMIT,
)
def kafka_retention_over_disk(broker: Broker, analyses: Analyses) -> Iterator[Finding]:
    """Kafka retains more data than its brokers' disks can hold.

    What it finds: brokers whose retained data exceeds `disk.size`. Each broker retains write throughput x retention x
    replicas / nodes, summed over all non-compacted topics. This is an error above the disk size, and a warning above
    80% of it.

    The error becomes a warning if actual usage may be lower, because:

    - no `mean` rate is set
    - only the maximum message size is known
    - messages are compressed
    - the replication factor is the Amazon MSK default (one replica per zone)

    It also finds a single partition that outgrows a disk because of too few `partitions` or a hot `partition_key`. A
    finding based on a key's share is at most a warning.

    Retention comes from the topic or a setting such as `retention.ms`, and defaults to 7 days. A size limit
    (`max_size`, `retention.bytes`) or tiered storage (`local.retention.*`) reduces the data kept on disk.

    Why it matters: Kafka doesn't free up space when a disk fills up. The log directory goes offline with all its
    partitions, and the brokers that take over are just as short of space.

    At 3 AM: one broker is down with `No space left on device`, and the next is about to fail too. Lower the largest
    topic's retention (`retention.ms`), which deletes its old segments within minutes. Never delete files manually.

    How to fix: use larger disks, more brokers or tiered storage. Or shorten the largest topic's retention, or cap its
    size (`retention.bytes`). Add an alert at 70% disk usage.

    When it is wrong: `size` is the uncompressed message size, and the manifest doesn't declare compression.

    Sources: Apache Kafka documentation, topic configurations `retention.ms`, `retention.bytes` and
    `local.retention.bytes`, https://kafka.apache.org/documentation/#topicconfigs_retention.bytes; KIP-112, "Handle disk
    failure for JBOD", 2017, https://cwiki.apache.org/confluence/display/KAFKA/KIP-112%3A+Handle+disk+failure+for+JBOD;
    Amazon MSK developer guide, "Best practices" (disk space),
    https://docs.aws.amazon.com/msk/latest/developerguide/bestpractices.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            publishes: [{to: events/orders, rate: 5k/s, mean: 2k/s, size: 2kB}]
        brokers:
          events:
            technology: kafka@3.9
            nodes: 3
            disk: {size: 1TB}
            topics: {orders: {partitions: 12, replication_factor: 3, retention: 7d}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            publishes: [{to: events/orders, rate: 5k/s, mean: 2k/s, size: 2kB}]
        brokers:
          events:
            technology: kafka@3.9
            nodes: 3
            disk: {size: 4TB}
            topics: {orders: {partitions: 12, replication_factor: 3, retention: 7d}}
    """
    if not broker.topics or not keeps_partitions(broker):
        raise NotApplicable
    total = _retained_data(broker, analyses)
    if not total.parts and not total.missing:
        raise NotApplicable
    size, nodes = need(broker, "disk.size", greatest(broker))
    if not nodes:
        raise NotApplicable
    total_disk = float(size) * nodes
    is_over = exceeds(total.bytes, total_disk)
    is_near = exceeds(total.bytes, NEAR * total_disk)
    if is_over or (is_near and total.is_certain):
        severity = ERROR if total.is_certain and exceeds(total.without_default_copies, total_disk) else WARNING
        yield _full_disk_finding(broker, total, float(size), nodes, severity, _replaced_limit_names(broker, analyses))
        return
    for retained in total.parts:
        partition = largest_partition(retained, analyses.measures)
        if partition is not None and exceeds(partition, size):
            yield _large_partition_finding(retained, partition, float(size))
    if total.missing:
        raise Unknown(*total.missing)


def _replaced_limit_names(broker: Broker, analyses: Analyses) -> tuple[str, ...]:
    """Return the names of the catalogue's limits on the same measure. This check replaces only their findings."""
    return analyses.measures.limit_names(broker, DATA) or (DATA,)


def _retained_data(broker: Broker, analyses: Analyses) -> _RetainedData:
    parts: list[Kept] = []
    missing: set[str] = set()
    for topic in broker.topics.values():
        subject = analyses.measures.subject(topic)
        topic_data = kept_by(subject) if subject is not None else None
        if isinstance(topic_data, Unknown):
            missing.update(topic_data.fields)
        elif topic_data is not None:
            parts.append(topic_data)
            missing.update(topic_data.missing)
    return _RetainedData(parts, tuple(sorted(missing)))


def _full_disk_finding(
    broker: Broker, total: _RetainedData, size: float, nodes: int, severity: Severity, replaced: tuple[str, ...]
) -> Finding:
    largest = max(total.parts, key=lambda part: part.bytes)
    per_node = total.bytes / nodes
    retention = largest.retention
    certain = total.is_certain
    bound_text = ""
    if total.missing:
        bound_text = "at least "
    elif not certain:
        bound_text = "up to "
    headroom_note = (
        ""
        if exceeds(per_node, size)
        else f". Above {NEAR:.0%} disk usage, no broker has room to take over another's partitions"
    )
    allowed_bytes = size * nodes * (NEAR if severity == WARNING and certain else 1)
    return Finding(
        at=retention.at if retention is not None else largest.topic,
        field=retention.field if retention is not None else "max_size",
        severity=severity,
        message=(
            f"Each node of '{broker.label}' needs to store {bound_text}{show(per_node, 'B')}{_assumptions_text(total)}"
            f" and has a disk of {show(size, 'B')}. '{largest.topic.label}' alone uses {show(largest.bytes, 'B')} "
            f"across the cluster{headroom_note}"
        ),
        summary=f"'{broker.label}' needs {show(per_node, 'B')} of disk per node and has {show(size, 'B')}",
        exposure=per_node / size if size else None,
        evidence=(
            Evidence(f"bytes into {largest.topic.name}", largest.rate, "B/s"),
            *([Evidence(f"retention{retention.mark}", retention.value, "s")] if retention is not None else []),
            Evidence("copies", largest.copies),
            Evidence("kept in total", total.bytes, "B"),
            Evidence("brokers", nodes),
            Evidence("kept on each", per_node, "B"),
            Evidence("disk", size, "B"),
        ),
        formula="sum of bytes in x retention x replicas / brokers",
        clears=()
        if total.missing or not size
        else tuple(_disk_clears(broker, total, largest, size, nodes, allowed_bytes, severity)),
        remedy=either(
            f"Raise `disk.size` on '{broker.label}' to "
            + edit("disk.size", round_up(per_node / NEAR, "B").text, broker),
            _advise_shorter_retention(total, largest, NEAR * size * nodes),
        ),
        related=(Related(broker, f"each disk holds {show(size, 'B')}", "disk.size"),),
        concerns=(largest.topic, broker),
        explains=replaced,
        key=broker.name,
    )


def _large_partition_finding(retained: Kept, partition_bytes: float, disk_bytes: float) -> Finding:
    """Return the finding that one partition is larger than the disk of a node, although all disks together suffice."""
    topic = retained.topic
    retention = given(retained.retention)
    # The bytes are only an upper bound if they come from the peak rate or a maximum message size.
    is_certain = retained.mean and retained.sized
    has_hot_key = hot_key(topic) is not None
    size_cap = quoted_edit(f"max_size: {round_down(NEAR * disk_bytes / 2, 'B').text}", topic)
    return Finding(
        at=topic,
        field="partition_key" if has_hot_key else "partitions",
        severity=ERROR if is_certain and not has_hot_key and not retention.by_default else WARNING,
        message=(
            f"The largest partition of '{topic.label}' needs {'' if is_certain else 'up to '}"
            f"{show(partition_bytes, 'B')} "
            f"on a single node, but each disk holds only {show(disk_bytes, 'B')}. Adding nodes won't help"
        ),
        summary=f"a partition needs {show(partition_bytes, 'B')} but disks hold {show(disk_bytes, 'B')}",
        exposure=partition_bytes / disk_bytes if disk_bytes else None,
        evidence=(
            Evidence(f"bytes into {topic.name}", retained.rate, "B/s"),
            Evidence(f"retention{retention.mark}", retention.value, "s"),
            Evidence("largest partition", partition_bytes, "B"),
            Evidence("disk", disk_bytes, "B"),
        ),
        formula="bytes in x retention x busiest partition share",
        assumes="the hottest key's share of traffic is constant" if has_hot_key else "",
        remedy=either(
            f"Raise `disk.size` on '{topic.broker.label}' to "
            + edit("disk.size", round_up(partition_bytes / NEAR, "B").text, topic.broker),
            "If no consumer needs older messages, cap the partition size (" + size_cap + ")",
        ),
        related=(Related(topic.broker, f"each disk holds {show(disk_bytes, 'B')}", "disk.size"),),
        explains=("partition_size",),
    )


def _advise_shorter_retention(total: _RetainedData, largest: Kept, allowed_bytes: float) -> Remedy:
    """Return the advice to keep the largest topic for fewer days, or "" if not even one day fits."""
    retention = largest.retention
    if retention is None or retention.field != "retention" or stated(largest.topic.spec, "max_size") is not None:
        return ""
    room = allowed_bytes - (total.bytes - largest.bytes)
    days = int(room / (largest.rate * largest.copies) / DAY)
    if days < 1:
        return ""
    retention_text = edit("retention", f"{days}d", largest.topic)
    return (
        f"If no consumer needs older messages, shorten `retention` on '{largest.topic.short_label}' to "
        + retention_text
    )


def _assumptions_text(total: _RetainedData) -> str:
    rate = "" if all(part.mean for part in total.parts) else " at the peak rate (no mean rate is set)"
    return rate + (" with the default replication factor" if any(part.by_default for part in total.parts) else "")


def _disk_clears(
    broker: Broker,
    total: _RetainedData,
    largest: Kept,
    size: float,
    nodes: int,
    allowed_bytes: float,
    severity: Severity,
) -> Iterator[Clear]:
    """Yield the values that would each fix the finding: a shorter retention, more nodes or a larger disk."""
    retention = largest.retention
    other_bytes = total.bytes - largest.bytes
    has_max_size = stated(largest.topic.spec, "max_size") is not None
    if retention is not None and retention.field == "retention" and not has_max_size and other_bytes < allowed_bytes:
        shorter = at_most((allowed_bytes - other_bytes) / (largest.rate * largest.copies), "s")
        yield Clear("retention", shorter.value, shorter.text, severity, retention.at)
    needed_nodes = at_least(nodes * total.bytes / allowed_bytes)
    if broker.spec.nodes is not None:
        yield Clear("nodes", needed_nodes.value, needed_nodes.text, severity, broker)
    needed_size = at_least(size * total.bytes / allowed_bytes, "B")
    yield Clear("disk.size", needed_size.value, needed_size.text, severity, broker)
