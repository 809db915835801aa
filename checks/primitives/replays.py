"""Logs that keep too little for a replay, or more than their disks hold."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, at_least, exceeds, round_up
from archlint.analysis.limits.kept_data import grows_by
from archlint.analysis.limits.partitioned_logs import SettingValue
from archlint.analysis.limits.retention import retention_of
from archlint.analysis.load.instances import greatest
from archlint.analysis.load.topics.lag import allowed_lag
from archlint.analysis.primitives.messages import expiry_of, forgets_consumed_messages, keeps_expired
from archlint.common.time_units import DAY, MONTH
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Consume,
    Element,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    System,
    Topic,
    Trait,
    check,
    edit,
    either,
    need,
    quoted_edit,
    show,
    stated,
)

HORIZON = 6.0
"""How many months ahead to check, the same as for the disks of datastores."""


def _has_rebuilds(system: System) -> bool:
    """Return whether the system has projections, or event-sourced services that replay a topic."""
    return bool(system.manifest.projections or _replays(system))


def _replays(system: System) -> list[Consume]:
    """Return the consumes with `replay` of the services that follow event sourcing."""
    sourced = (
        candidate for candidate in system.services.values() if "event-sourcing" in (candidate.spec.patterns or ())
    )
    return [consume for service in sourced for consume in service.consumes if consume.spec.replay]


@check(
    "PRM031",
    "log-not-replayable",
    severity=ERROR,
    core=True,
    applies=_has_rebuilds,
    mentions=("projections", "replay"),
    harm=4,
    when=2,
)
def log_not_replayable(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A rebuild needs old events that the log has already deleted.

    What it finds: a projection with `rebuildable: true` whose source topic isn't compacted and has limited retention
    (`retention`, or a setting such as `retention.ms`). Queues delete messages once they are consumed, and
    `compact-delete` deletes old messages too. A service with `patterns: [event-sourcing]` that replays the topic
    (`replay: true`) counts as a projection.

    It is a warning if the retention comes from the broker's default. Nothing is reported if the target's snapshot or
    backup interval fits within the retention.

    Why it matters: the rebuild succeeds, but silently omits everything older than the retention period. It can take
    weeks for anyone to notice.

    At 3 AM: the read model is corrupted, and a rebuild recovers only a week of history. Restore the read model's latest
    backup and replay from there.

    How to fix: keep all events (`retention: unlimited`) or take snapshots. If you need only the latest value for each
    key, compact the topic.

    When it is wrong: the read model needs only the last few days of events.

    Sources: J. Kreps, "The Log", 2013,
    https://engineering.linkedin.com/distributed-systems/log-what-every-software-engineer-should-know-about-real-time-datas-unifying.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores: {history: {}}
        brokers: {events: {topics: {orders: {retention: 7d}}}}
        projections: {order-history: {from: events/orders, to: history, rebuildable: true}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores: {history: {}}
        brokers: {events: {topics: {orders: {retention: unlimited}}}}
        projections: {order-history: {from: events/orders, to: history, rebuildable: true}}
    """
    # Each entry is (name, what is rebuilt, source topic, element that reads it, field that declares the rebuild).
    rebuilds: list[tuple[str, str, Topic | None, Element, str]] = []
    for name, spec in system.manifest.projections.items():
        if spec.rebuildable:
            projection = Element(system, name, ("projections", name), spec)
            rebuilds.append((name, str(spec.to), system.topics.get(str(spec.source)), projection, "rebuildable"))
    for consume in _replays(system):
        service_name = consume.consumer.name  # an event-sourced service rebuilds its own state
        rebuilds.append((service_name, service_name, consume.topic, consume, "replay"))

    for name, target, topic, reader, field in rebuilds:
        history = None if topic is None else _history_of(topic, analyses)
        if topic is None or history is None or _has_recent_snapshot(system, {name, target, topic.name}, history.value):
            continue
        retention = history.value
        missed = f"events older than {show(retention, 's')}" if retention else "consumed events"
        deleted = f"after {show(retention, 's')}{history.mark}" if retention else "once they are consumed"
        yield Finding(
            at=history.at,
            field=history.field,
            severity=WARNING if history.by_default else ERROR,
            message=(
                f"'{name}' is meant to be rebuildable from '{topic.label}' (`{field}: true`), "
                f"but the topic deletes events {deleted}, so a rebuild misses those events"
            ),
            summary=f"rebuilding '{name}' misses {missed}",
            remedy=either(
                "Keep all events (" + quoted_edit("retention: unlimited") + ")", "Save `snapshots` of the read model"
            ),
            evidence=(Evidence("retention", retention, "s"),),
            related=(Related(reader, "is rebuilt from this topic", field),),
            key=name,
        )


def _history_of(topic: Topic, analyses: Analyses) -> SettingValue | None:
    """Return the seconds of past messages that can be read again: 0 for a queue, None if no expiry is known."""
    if forgets_consumed_messages(topic):
        return SettingValue(0.0, topic, "retention")
    return expiry_of(topic, analyses.measures)


def _has_recent_snapshot(system: System, targets: set[str], within: float) -> bool:
    """Return whether a snapshot or backup of one of the targets is taken at least every `within` seconds."""
    intervals = []
    for snapshot in system.manifest.snapshots.values():
        if snapshot.of not in targets:
            continue
        if within and snapshot.every is None and snapshot.every_events:
            return True  # a snapshot every N events is assumed to be recent enough
        intervals.append(snapshot.every)
    intervals += [stated(system.datastores[name].spec, "backup.every") for name in targets if name in system.datastores]
    return any(isinstance(every, int | float) and every <= within for every in intervals)


def _may_keep_all(topic: Topic) -> bool:
    """Return whether the retention is unlimited, or is unset while settings may make it so."""
    configured = topic.spec.settings or topic.broker.spec.settings
    return bool(topic.spec.retention == "unlimited" or (topic.spec.retention is None and configured))


@check(
    "PRM030",
    "infinite-retention",
    severity=WARNING,
    applies=_may_keep_all,
    subsumes=("LAW132",),
    harm=3,
    when=1,
    causes=("broker.retention",),
)
def infinite_retention(topic: Topic, analyses: Analyses) -> Iterator[Finding]:
    """A topic with unlimited retention fills the broker's disks within months.

    What it finds: a topic with `retention: unlimited` and no compaction or `max_size`, whose incoming bytes x replicas
    would fill the broker's disks (`disk.size` x nodes) from empty within six months.

    Unlimited retention isn't reported if the disks can hold it, because an event log is often the system of record.
    Topics with tiered storage (`local.retention.ms`) aren't reported either.

    Why it matters: a broker with a full disk goes down, along with all its topics. The other brokers hold the same
    data, so they fill up next.

    At 3 AM: one broker after another logs `No space left on device`. Limit the largest topic's retention if nothing is
    rebuilt from it. Otherwise, add disks.

    How to fix: move old segments to object storage (tiered storage). Or take snapshots and delete events older than the
    last two snapshots. If you need only the latest value for each key, compact the topic.

    When it is wrong: messages are compressed, but `size` is their uncompressed size.

    Sources: Apache Kafka documentation, "Tiered Storage",
    https://kafka.apache.org/documentation/#tiered_storage; KIP-112, "Handle disk failure for JBOD", 2017,
    https://cwiki.apache.org/confluence/display/KAFKA/KIP-112%3A+Handle+disk+failure+for+JBOD.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {shop: {publishes: [{to: log/orders, rate: 2k/s, mean: 1k/s, size: 2kB}]}}
        brokers:
          log: {nodes: 3, disk: {size: 4TB}, topics: {orders: {replication_factor: 3, retention: unlimited}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {shop: {publishes: [{to: log/orders, rate: 200/s, mean: 100/s, size: 2kB}]}}
        brokers:
          log: {nodes: 3, disk: {size: 4TB}, topics: {orders: {replication_factor: 3, retention: unlimited}}}
    """
    retention = retention_of(topic, analyses.measures)
    if retention is None or retention.value != "unlimited":
        raise NotApplicable
    growth = grows_by(topic, analyses, analyses.measures)
    if growth is None:
        raise NotApplicable
    disk_size, nodes = need(topic.broker, "disk.size", greatest(topic.broker))
    if not nodes:
        raise NotApplicable
    rate = need(topic, growth)
    room = float(disk_size) * nodes
    if not rate or exceeds(room / rate, HORIZON * MONTH):
        return
    enough = at_least(rate * HORIZON * MONTH / nodes, "B")
    days = show(int(room / rate / DAY), "days")
    yield Finding(
        at=retention.at,
        field=retention.field,
        message=(
            f"'{topic.label}' keeps messages forever and grows by {show(rate * MONTH, 'B')} per month including "
            f"replicas, so the disks on '{topic.broker.label}' ({show(room, 'B')}) are projected to fill up in {days}"
        ),
        summary=f"'{topic.label}' is projected to fill its disks in {days}",
        exposure=HORIZON * MONTH * rate / room if room else None,
        evidence=(
            Evidence("bytes in, copies included", rate, "B/s"),
            Evidence("disks", room, "B"),
            Evidence("full within", room / rate, "s"),
        ),
        formula="disk x nodes / (mean bytes in x replicas) > 6 months",
        clears=(Clear("disk.size", enough.value, enough.text, WARNING, at=topic.broker),),
        remedy=(
            "Archive old messages to object storage or save `snapshots`, then set a `retention` that fits on the disks."
        ),
        related=(Related(topic.broker, "sets the disk size", "disk.size"),),
    )


@check(
    "PRM032",
    "messages-expire-before-they-may-be-late",
    severity=ERROR,
    core=True,
    applies=lambda consume: consume.topic is not None,
    mentions=("max_lag", "peak_lag", "slo.completion"),
    asks="slo.completion",
    harm=5,
    when=2,
    traits=(Trait.LOSES_DATA,),
)
def messages_expire_before_they_may_be_late(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """Messages can expire while a consumer is still within its allowed lag.

    What it finds: a consumer whose lag can exceed the retention of an uncompacted topic. The retention comes from
    `retention`, `max_age` or the equivalent settings.

    - Error: `max_lag` exceeds the retention, or the measured `peak_lag` reaches it.
    - Warning: as above, but the retention comes from the broker's default.
    - Warning: `max_lag` exceeds the retention, but the consumer is `best-effort`.
    - Warning: `peak_lag` exceeds half the retention.

    Nothing is reported if expired messages are dead-lettered, which RabbitMQ and Service Bus support. LAW134 reports
    consumers that take too long to catch up after an outage.

    Why it matters: the oldest messages are deleted unread, and no alert fires because the lag is still within its
    limit.

    At 3 AM: the consumer has recovered, but an hour of orders is missing. Extend the retention first to save the
    remaining messages. Then have the producers resend the lost ones.

    How to fix: set the retention to several times the allowed lag. Or alert earlier by lowering `max_lag`.

    When it is wrong: old messages have no value, as with location updates. Set a lower `max_lag`.

    Sources: Apache Kafka documentation, topic configuration `retention.ms`,
    https://kafka.apache.org/documentation/#topicconfigs_retention.ms; Amazon Kinesis Data Streams Developer Guide,
    on `GetRecords.IteratorAgeMilliseconds` (a risk of loss from 50% of the retention).

    Risky:
        archlint: 1
        system: {name: shop}
        services: {mailer: {consumes: [{from: queue/mails, max_lag: 6h}]}}
        brokers: {queue: {topics: {mails: {max_age: 1h}}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {mailer: {consumes: [{from: queue/mails, max_lag: 6h}]}}
        brokers: {queue: {topics: {mails: {max_age: 1d}}}}
    """
    topic = consume.topic
    allowed = allowed_lag(consume, analyses.objectives)
    if topic is None or (allowed is None and consume.spec.peak_lag is None):
        raise NotApplicable
    expiry = expiry_of(topic, analyses.measures)
    if expiry is None or keeps_expired(consume, topic, analyses.measures):
        raise NotApplicable
    retention = float(expiry.value)
    field = "max_age" if expiry.field == "max_age" else "retention"
    if (peak := consume.spec.peak_lag) is not None and exceeds(2 * peak, retention):
        yield _peak_lag_finding(consume, topic, peak, expiry, field)
    if allowed is None or not exceeds(allowed.seconds, retention):
        return
    lag = allowed.seconds
    yield Finding(
        at=topic,
        field=field,
        severity=WARNING if expiry.by_default or stated(consume.consumer.spec, "tier") == "best-effort" else ERROR,
        message=(
            f"'{consume.consumer.label}' is allowed to lag by {show(lag, 's')} (`{allowed.field}`), but "
            f"'{topic.label}' deletes messages after {show(retention, 's')}{expiry.mark}, "
            "so messages can be lost even within the allowed lag"
        ),
        summary=f"'{topic.label}' retention is below the allowed lag",
        exposure=lag / retention if retention else None,
        evidence=(Evidence("lag allowed", lag, "s"), Evidence("messages kept", retention, "s")),
        formula="max_lag <= retention",
        clears=(Clear(field, lag, show(lag, "s"), ERROR),),
        remedy=f"Raise `{field}` to " + edit(field, round_up(lag / NEAR, "s").text) + ", above the maximum lag.",
        related=(Related(allowed.at, "sets the allowed lag", allowed.field),),
        key=f"{consume.consumer.name}",
    )


def _peak_lag_finding(consume: Consume, topic: Topic, lag: float, expiry: SettingValue, field: str) -> Finding:
    """Return the finding for a consumer whose measured lag was more than half of the time that messages are kept."""
    name = consume.consumer.label
    retention = float(expiry.value)
    effect = "messages expire unread" if lag >= retention else "twice that lag would lose messages"
    enough = at_least(2 * lag, "s")
    return Finding(
        at=topic,
        field=field,
        severity=ERROR if lag >= retention and not expiry.by_default else WARNING,
        message=(
            f"'{name}' has lagged by {show(lag, 's')} (`peak_lag`), and '{topic.label}' deletes messages after "
            f"{show(retention, 's')}{expiry.mark}, so {effect}"
        ),
        summary=f"'{name}' lagged {show(lag, 's')}; messages expire in {show(retention, 's')}",
        exposure=lag / retention if retention else None,
        evidence=(Evidence("lag", lag, "s"), Evidence("messages kept", retention, "s")),
        formula="peak_lag <= retention / 2",
        clears=(Clear(field, enough.value, enough.text, WARNING),),
        remedy=(
            f"Raise `{field}` to "
            + edit(field, round_up(2 * lag / NEAR, "s").text)
            + f", well above the peak lag. Find out why '{name}' fell behind."
        ),
        related=(Related(consume, "reports the peak lag", "peak_lag"),),
        key=f"{consume.consumer.name} measured",
    )
