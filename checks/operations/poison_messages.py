"""Messages that nobody can handle, and that return forever or are lost."""

from __future__ import annotations

from math import inf

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_most, exceeds, round_down
from archlint.analysis.load.consumers import keeps_order
from archlint.analysis.load.topics.lag import seconds_of_allowed_lag
from archlint.analysis.primitives.deliveries import deliveries_of, has_a_policy, lease_of, usual, usual_deliveries
from archlint.analysis.settings.meanings import setting_for
from archlint.analysis.technology import behaves, dead_letters_at, mode_of, runs
from archlint.analysis.timing.retries import time_of_deliveries
from archlint.checks.findings.assumed_harm import assume_messages_matter
from archlint.checks.fixes import dead_letter_queues
from archlint.checks.fixes.alternatives import listed_changes
from archlint.common.phrases import counted
from archlint.common.time_units import DAY
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Broker,
    Clear,
    Consume,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Service,
    Severity,
    Topic,
    Trait,
    Unknown,
    check,
    edit,
    need,
    present,
    quoted_edit,
    show,
    stated,
)
lazy from archlint.analysis.operations.alarms import meant_for

WEEKEND = 2 * DAY
"""Seconds. Dead letters that are kept for less can be gone before anybody looks."""
SHORT_RETENTION = 900.0
"""Seconds. A team that keeps messages no longer than this has chosen to lose those that are not handled at once."""

_LIMIT_DELIVERIES = "Set " + quoted_edit("max_deliveries: 5") + ", so poison messages move to the dead-letter queue."

_REJECTION_TEXTS = {
    "policy": (
        "has no policy that allows the topic to send messages",
        "Add a queue policy that allows the topic to call `sqs:SendMessage`.",
    ),
    "key": (
        "is encrypted with a key that the topic isn't allowed to use",
        "Use SQS-managed encryption or a customer managed key.",
    ),
}


def _has_delivery_limit(consume: Consume) -> bool:
    return deliveries_of(consume) not in (None, inf)


def _may_give_up(consume: Consume) -> bool:
    """Return whether the consumer is expected to stop retrying a failed message.

    A delivery limit or a `max_lag` implies that. With explicitly unlimited deliveries, only a dead-letter queue does.
    """
    # With unlimited deliveries, the consumer itself must dead-letter the message, which it can't do if it crashes.
    if deliveries_of(consume) == inf:
        return _has_dead_letters(consume) and stated(consume.consumer.spec, "on_bad_input") != "crash"
    return _has_delivery_limit(consume) or consume.spec.max_lag is not None


def _has_dead_letters(consume: Consume) -> bool:
    """Return whether the consumer or its topic sets a destination for dead letters."""
    places = (consume.spec.dead_letter, None if consume.topic is None else consume.topic.spec.dead_letter)
    return any(place not in (None, NONE) for place in places)


@check(
    "OPS080",
    "dead-letter-missing",
    severity=ERROR,
    core=("one-delivery", "short-retention", "skipped-records"),
    harm=3,
    when=3,
    rules={
        "no-dead-letters": "a poison message that is redelivered forever",
        "one-delivery": "a queue that never retries a message",
        "no-alert": "a dead-letter queue with no alert",
        "short-retention": "a dead-letter queue with shorter retention than its source",
        "skipped-records": "a stream-processing function that drops failed records",
    },
    traits=(Trait.DELAYS_WORK,),
)
def dead_letter_missing(subject: Consume | Topic, analyses: Analyses) -> Iterator[Finding]:
    """A poison message keeps a consumer busy, or crashes it repeatedly.

    What it finds: consumers that retry a bad message forever, because they have `dead_letter: none`,
    `max_deliveries: unlimited` or `on_bad_input: crash` and nothing ends the retries. Consumers of the same broker are
    grouped into one finding.

    This is an error if the message crashes a process that also serves users. Otherwise it is a warning, except for
    these cases, which are info:

    - The queue is unordered and has an `alert`, and other messages get through while a failed one waits
      (`retry_delay`).
    - The `retention` is 15 minutes or less, which implies that losing messages is acceptable. This doesn't apply if the
      consumer serves users or an SLO depends on it.
    - The consumer is a relay that makes no calls, keeps no state and publishes each message to another broker, so it
      rarely fails on a particular message.
    - The manifest is imported and has no SLO, because many consumers handle failures in code that deployment files
      don't show. This doesn't apply if messages are ordered, or the consumer crashes on bad input or serves users.

    The check also finds:

    - A topic with `dead_letter: none` whose consumers aren't in the manifest. This is info if the manifest includes its
      publisher and other topics' consumers, because the topic may only be used to retain messages.
    - A dead-letter topic with `alert: false` and no consumer (a warning).
    - A dead-letter queue with a shorter `retention` than its source, if that is an Amazon SQS standard queue. A message
      keeps its age when it is moved, so an old one is deleted on arrival. This is a warning if the dead-letter
      retention is less than two days.
    - An SQS queue that allows only one delivery, so a transient failure dead-letters a valid message (a warning).
    - A Lambda function on a stream that skips failed records, because it has a retry or age limit and
      `dead_letter: none` (a warning).

    A delivery limit (including settings such as `redrive_policy`) or a dead-letter topic ends the retries. However, if
    the consumer crashes and deliveries are `unlimited`, the message never reaches that topic.

    Why it matters: the broker redelivers the message until it expires, and the consumer fails on it every time. If
    messages are ordered, it also blocks all later ones. Some brokers, such as SNS and EventBridge, stop retrying and
    drop the message instead.

    At 3 AM: the backlog grows and the consumer restarts, always on the same message. Move that message out of the
    queue, or skip it. Keep a copy to investigate later.

    How to fix: move a message to a dead-letter queue after a few failed deliveries, and alert on that queue. Run
    consumers in their own process.

    When it is wrong: if the consumer catches every failure and saves the message elsewhere, set `dead_letter` to that
    destination.

    Sources: incident.io, "Intermittent downtime from repeated crashes", 2022,
    https://incident.io/blog/intermittent-downtime; Google Cloud, "Handle message failures" (Pub/Sub),
    https://cloud.google.com/pubsub/docs/handling-failures; Amazon SQS Developer Guide, "Amazon SQS dead-letter queues",
    https://github.com/awsdocs/amazon-sqs-developer-guide.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          mailer: {consumes: [{from: events/orders, dead_letter: none}]}
        brokers:
          events: {topics: {orders: {delivery: at-least-once}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          mailer: {consumes: [{from: events/orders, dead_letter: events/failed, max_deliveries: 5}]}
        brokers:
          events: {topics: {orders: {delivery: at-least-once}, failed: {}}}
    """
    yield from (
        _consumer_findings(subject, analyses) if isinstance(subject, Consume) else _topic_findings(subject, analyses)
    )


def _topic_findings(topic: Topic, analyses: Analyses) -> Iterator[Finding]:
    """Yield findings if the topic never retries, or a dead-letter queue is missing, unwatched or expires early."""
    queues = _dead_letter_queues_of(topic)
    # If the topic has consumers, they get the findings about retries and a missing dead-letter queue.
    delivery_limit = None if topic.consumers else setting_for("deliveries", topic)
    if delivery_limit is not None and str(delivery_limit.value) == "1" and runs(topic, "sqs"):
        yield _single_delivery_finding(topic, topic, delivery_limit.field)
    for queue in queues:
        if queue.spec.alert is False and not queue.consumers:
            yield _unwatched_dead_letters_finding(topic, queue)
    # In a standard SQS queue, a dead-lettered message keeps its original age.
    if queues and runs(topic, "sqs") and mode_of(topic) in (None, "standard"):
        yield from _short_dead_letter_retention_findings(topic, queues)
        return
    if topic.spec.dead_letter != NONE or topic.consumers or topic.spec.delivery == "at-most-once":
        raise NotApplicable
    yield _no_dead_letter_queue_finding(topic, analyses)


def _no_dead_letter_queue_finding(topic: Topic, analyses: Analyses) -> Finding:
    is_dropped = behaves(topic, "drops-failed-messages")
    fate = "dropped after the last attempt" if is_dropped else "redelivered until it expires, and is then lost"
    is_mild = _may_have_no_consumer(topic) or _is_short_lived(topic) or _is_low_stakes_draft(topic, analyses)
    return Finding(
        at=topic,
        field="dead_letter",
        severity=INFO if is_mild else WARNING,
        message=f"'{topic.name}' has no dead-letter queue, so a message that always fails is {fate}",
        summary=f"'{topic.name.rpartition('/')[2]}' has no dead-letter queue",
        also_assumes=assume_messages_matter(topic),
        remedy=dead_letter_queues.for_topic(topic),
        rule="no-dead-letters",
        traits=(Trait.PRACTICE,),
        cause="queue without dead letters",
    )


def _dead_letter_queues_of(topic: Topic) -> list[Topic]:
    """Return the dead-letter queues of the topic and its consumers, those without an alert first."""
    names = [topic.spec.dead_letter, *(consume.spec.dead_letter for consume in topic.consumers)]
    queues = filter(None, (topic.system.topics.get(str(name)) for name in names))
    return sorted(dict.fromkeys(queues), key=lambda queue: queue.spec.alert is not False)


def _single_delivery_finding(subject: Consume | Topic, topic: Topic, field: str) -> Finding:
    """Return the finding for an SQS queue that dead-letters a message after its first delivery."""
    name = topic.name.rpartition("/")[2]
    return Finding(
        at=subject,
        field=field,
        severity=INFO if _is_short_lived(topic) else WARNING,
        message=(
            f"'{name}' delivers each message only once (`maxReceiveCount` is 1). If the consumer times out, is "
            "throttled or restarts, a valid message goes to the dead-letter queue without a retry"
        ),
        summary=f"'{name}' never retries a message",
        remedy="If it is safe to process a message twice, set `max_deliveries` to " + edit(field, 5) + ".",
        rule="one-delivery",
        cause="one delivery",
    )


def _unwatched_dead_letters_finding(topic: Topic, dead_letters: Topic) -> Finding:
    retention = dead_letters.spec.retention
    name = dead_letters.name.rpartition("/")[2]
    broken_alarm = meant_for(dead_letters.broker)
    expiry_text = f" after {show(retention, 's')}" if isinstance(retention, float | int) else ""
    return Finding(
        at=dead_letters,
        field="alert",
        severity=INFO if _is_short_lived(topic) else WARNING,
        message=(
            f"'{name}' receives failed messages from '{topic.name.rpartition('/')[2]}' but has no alert and no "
            f"consumer, so they expire unnoticed{expiry_text}"
        ),
        summary=f"no alert on dead-letter queue '{name}'",
        remedy=f"Add an alert on the number of messages in '{name}' (" + quoted_edit("alert: true") + ").",
        key=topic.name,
        rule="no-alert",
        traits=(Trait.PRACTICE,),
        cause="dead letters without an alert",
        caused_by=broken_alarm and Related(*broken_alarm),
        affects=(),
    )


def _is_short_lived(topic: Topic | None) -> bool:
    """Return whether the topic keeps messages for 15 minutes or less."""
    retention = None if topic is None else topic.spec.retention
    return isinstance(retention, float | int) and 0 < retention <= SHORT_RETENTION


def _is_low_stakes_draft(topic: Topic, analyses: Analyses) -> bool:
    """Return whether the topic is unordered, it and its consumers are only imported, and the system has no SLO."""
    is_drafted = all(element.system.is_only_drafted(element.path) for element in (topic, *topic.consumers))
    return is_drafted and not analyses.promises.concern(topic.system) and not keeps_order(topic)


def _only_relays(consume: Consume) -> bool:
    """Return whether the consumer only passes each message to another broker, so that no content can make it fail."""
    relay = consume.consumer
    source = consume.topic
    if source is None or not relay.publishes or relay.calls or stated(relay.spec, "stateful"):
        return False
    return all(
        publish.topic is not None
        and publish.topic.broker is not source.broker
        and publish.spec.per_request in (None, 1)
        for publish in relay.publishes
    )


def _may_have_no_consumer(topic: Topic) -> bool:
    """Return whether a topic without declared consumers may really have none.

    That is plausible if the system may publish to it, and does declare consumers for other topics.
    """
    broker_edges = topic.broker.incoming if len(topic.broker.topics) == 1 else ()
    has_publisher = any(edge.kind == "publish" for edge in topic.incoming)
    # A service that depends on a broker with only this topic may publish to it.
    has_broker_user = any(edge.kind == "depends_on" and isinstance(edge.source, Service) for edge in broker_edges)
    return (has_publisher or has_broker_user) and any(other.consumers for other in topic.system.topics.values())


def _short_dead_letter_retention_findings(topic: Topic, queues: list[Topic]) -> Iterator[Finding]:
    """Yield a finding for each dead-letter queue that keeps messages for less time than the topic does."""
    retention = topic.spec.retention
    retentions = {queue: queue.spec.retention for queue in queues if isinstance(queue.spec.retention, float | int)}
    if not isinstance(retention, float | int) or not retentions:
        raise NotApplicable
    for dead_letters, dead_retention in retentions.items():
        if not exceeds(retention, dead_retention):
            continue
        yield Finding(
            at=topic,
            field="dead_letter",
            severity=WARNING if dead_retention < WEEKEND and not _is_short_lived(topic) else INFO,
            message=(
                f"'{topic.name}' retains messages for {show(retention, 's')}, but its dead-letter queue "
                f"'{dead_letters.name}' retains them for only {show(dead_retention, 's')}. Retention counts from the "
                "original send time, so older messages are deleted as soon as they are dead-lettered"
            ),
            summary=f"dead-letter retention too short for '{topic.name.rpartition('/')[2]}'",
            mistake=True,
            exposure=retention / dead_retention if dead_retention else None,
            remedy=(
                f"Set `retention` on '{dead_letters.short_label}' to "
                + edit("retention", show(retention, "s"), dead_letters)
                + " or more."
            ),
            related=(Related(dead_letters, f"retains messages for {show(dead_retention, 's')}", "retention"),),
            rule="short-retention",
            cause="dead letters expire early",
            when=1,
            affects=(),
        )


def _polls_a_stream(consume: Consume) -> bool:
    """Return whether the consumer is a Lambda function that reads an ordered topic other than SQS."""
    topic = consume.topic
    return topic is not None and not runs(topic, "sqs") and keeps_order(topic) and runs(consume.consumer, "lambda")


def _skipped_records_finding(consume: Consume) -> Finding:
    """Return the finding for a stream consumer that skips a failed batch and has no destination for failures."""
    name = consume.consumer.label
    attempts = deliveries_of(consume) or inf
    when = "once it is too old" if attempts == inf else f"after {counted(round(attempts), 'failed attempt')}"
    return Finding(
        at=consume,
        field="dead_letter",
        severity=WARNING,
        message=(
            f"'{name}' skips a batch of stream records {when} and has no on-failure destination. After a downstream "
            "outage, the skipped records are never processed, and nothing tracks which ones they were"
        ),
        summary=f"'{name}' drops failed records",
        remedy=dead_letter_queues.for_consumer(consume, limits_deliveries=False),
        rule="skipped-records",
        cause="drops records",
        harm=4,
    )


def _consumer_findings(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if a message that the consumer cannot handle returns forever, is skipped, or is never retried."""
    topic = consume.topic
    has_no_dead_letters = consume.spec.dead_letter == NONE and not _has_dead_letters(consume)
    if has_no_dead_letters and _polls_a_stream(consume) and (_has_delivery_limit(consume) or has_a_policy(consume)):
        yield _skipped_records_finding(consume)
        return
    if _has_delivery_limit(consume):
        if deliveries_of(consume) == 1 and topic is not None and runs(topic, "sqs"):
            yield _single_delivery_finding(consume, topic, "max_deliveries")
        return

    # From here on, the number of deliveries is unlimited (`inf`) or undeclared (None).
    dead_letter_settings = [consume.spec.dead_letter, None if topic is None else topic.spec.dead_letter]
    crashes = stated(consume.consumer.spec, "on_bad_input") == "crash"
    never_ends = crashes and deliveries_of(consume) == inf  # neither the consumer nor the broker puts it aside
    if (_has_dead_letters(consume) and not never_ends) or has_a_policy(consume):
        return  # a dead-letter queue or a redrive policy sets the message aside
    if topic is not None and topic.spec.delivery == "at-most-once":
        raise NotApplicable
    is_undeclared = NONE not in dead_letter_settings and deliveries_of(consume) is None
    if is_undeclared:
        if not crashes:
            raise Unknown("services.*.consumes.*.dead_letter")
        if usual_deliveries(consume, analyses.measures):
            return  # the broker limits deliveries by default
    yield _poison_message_finding(consume, analyses, crashes=crashes)


def _lets_others_pass(consume: Consume) -> bool:
    """Return whether later messages are processed while a failed message waits for redelivery."""
    return bool(consume.spec.retry_delay) and not (consume.topic and keeps_order(consume.topic, consume.consumer))


def _broker_gives_up(consume: Consume, topic: Topic, analyses: Analyses) -> bool:
    """Return whether the broker's default delivery limit applies, because the manifest doesn't override it."""
    has_default_limit = behaves(topic, "drops-failed-messages") or bool(usual_deliveries(consume, analyses.measures))
    return has_default_limit and deliveries_of(consume) is None


def _fate_of_failed_message(topic: Topic) -> str:
    dead_letters = dead_letters_at(topic)
    is_kept = dead_letters is not None and dead_letters.to in ("built-in", "history")
    return "set aside unprocessed" if is_kept else "dropped"


def _poison_message_finding(consume: Consume, analyses: Analyses, *, crashes: bool) -> Finding:
    """Return the finding for a consumer that doesn't dead-letter poison messages. `crashes` means they crash it."""
    consumer = consume.consumer
    topic = consume.topic
    has_callers = bool(consumer.entered_by) or any(
        edge.kind == "call" and edge.fails_requests for edge in consumer.incoming
    )
    is_isolated = behaves(consumer, "runs-requests-apart")
    survives = stated(consumer.spec, "on_bad_input") in ("reject", "last-known-good")
    crash_hits_users = has_callers and not is_isolated and not survives
    users_text = f". '{consumer.label}' also serves requests, so any crash affects users" if crash_hits_users else ""
    others_pass = not (crashes or crash_hits_users) and _lets_others_pass(consume)
    severity = _poison_message_severity(
        consume, analyses, crashes=crashes, crash_hits_users=crash_hits_users, others_pass=others_pass
    )

    message = (
        f"If '{consumer.label}' can't process a message from '{consume.name}', that message keeps being "
        f"redelivered{users_text}"
    )
    summary = (
        f"'{consumer.label}' has no dead-letter queue"
        if is_isolated or others_pass
        else f"a poison message can stall '{consumer.label}'"
    )
    remedy = _LIMIT_DELIVERIES if _has_dead_letters(consume) else dead_letter_queues.for_consumer(consume)
    # Two cases have another outcome than endless redelivery.
    if topic is not None and _broker_gives_up(consume, topic, analyses):
        message = (
            f"If '{consumer.label}' can't process a message from '{consume.name}', that message is "
            f"{_fate_of_failed_message(topic)} after the last attempt{users_text}"
        )
        summary = f"'{consumer.label}' has no dead-letter queue"
        if not dead_letter_queues.without_a_queue(topic):
            remedy = dead_letter_queues.for_consumer(consume, limits_deliveries=False)
    elif _polls_a_stream(consume):
        message = f"'{consumer.label}' retries a bad stream record until the record expires, blocking the whole shard"
        summary = f"one bad record stalls '{consumer.label}'"
    return Finding(
        at=consume,
        field="dead_letter",
        severity=severity,
        message=message,
        summary=summary,
        remedy=remedy,
        rule="no-dead-letters",
        traits=(Trait.PRACTICE,),
        caused_by=None if topic is None else Related(topic.broker, "redelivers the message", "topics"),
    )


def _poison_message_severity(
    consume: Consume, analyses: Analyses, *, crashes: bool, crash_hits_users: bool, others_pass: bool
) -> Severity:
    """Return the severity of a poison message. `others_pass` means that later messages are still processed."""
    topic = consume.topic
    is_important = analyses.promises.concern(consume.consumer)
    if crash_hits_users:
        return ERROR if is_important and crashes else WARNING

    is_routine = topic is not None and not crashes and _is_low_stakes_draft(topic, analyses)
    if (_is_short_lived(topic) or is_routine) and not is_important:
        return INFO
    if _only_relays(consume) and not crashes:
        return INFO  # a relay rarely fails on a particular message
    if others_pass and topic is not None and present(topic.spec.alert) not in (None, False):
        return INFO  # nothing is blocked, and an alert shows the stuck message
    return WARNING


@check(
    "OPS081",
    "poison-message-blocks",
    severity=WARNING,
    applies=_may_give_up,
    harm=2,
    when=3,
    traits=(Trait.PRACTICE, Trait.DELAYS_WORK),
)
def poison_message_blocks(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """A poison message blocks later messages for longer than the allowed lag.

    What it finds: consumers of ordered messages (`ordering: per-key` or `total`) where `max_deliveries` x `lease` (the
    visibility timeout) exceeds `max_lag`. A message that crashes or hangs its consumer is redelivered when its lease
    expires, and blocks everything behind it in its partition or group. OPS080 reports consumers with no delivery limit
    or dead-letter topic.

    Log partitions and FIFO queues count as ordered unless declared otherwise. A flow's `completion` target is treated
    like `max_lag`.

    Settings such as `maxReceiveCount`, `VisibilityTimeout` and `FifoQueue` are treated like the equivalent fields. If
    `lease` or `max_deliveries` is not set, the broker's default applies.

    Why it matters: the message eventually moves to a dead-letter queue, but until then other customers' messages wait
    behind it (head-of-line blocking). Each retry adds a full visibility timeout.

    At 3 AM: one partition lags while all the others are fine. The consumer keeps receiving the same message. Move that
    message out of the queue.

    How to fix: reduce `max_deliveries`, or use a shorter `lease` (the visibility timeout) and renew it during
    processing. Or set a message aside on its first failure, along with all later messages for the same key.

    When it is wrong: if the consumer reports failures immediately instead of waiting for the lease to expire, omit
    `lease`. Set `retry_delay` to the delay between deliveries, which counts towards the blocked time.

    Sources: Amazon SQS Developer Guide, "Interleaving multiple ordered message groups",
    https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/interleaving-multiple-ordered-message-groups.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          mailer:
            consumes: [{from: events/orders, dead_letter: events/failed, max_deliveries: 10, lease: 5m, max_lag: 10m}]
        brokers:
          events: {topics: {orders: {ordering: per-key}, failed: {}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          mailer:
            consumes: [{from: events/orders, dead_letter: events/failed, max_deliveries: 2, lease: 5m, max_lag: 10m}]
        brokers:
          events: {topics: {orders: {ordering: per-key}, failed: {}}}
    """
    topic = consume.topic
    spec = consume.spec
    if topic is None or not keeps_order(topic, consume.consumer):
        raise NotApplicable
    lag = seconds_of_allowed_lag(consume)
    if deliveries_of(consume) == inf:
        max_lag = need(consume, Unknown("max_lag") if lag is None else Known(float(lag)))
        yield _blocked_forever_finding(consume, max_lag)
        return

    # The broker's defaults stand in for unset values.
    deliveries = int(deliveries_of(consume) or usual_deliveries(consume, analyses.measures) or 0)
    if not deliveries:
        raise NotApplicable
    lease = lease_of(consume) or usual(consume, "lease", analyses.measures)
    if lease is None and spec.retry_delay is not None:
        lease = 0.0  # the consumer reports failures at once, so only the delays count
    if lease is None or lag is None:
        raise Unknown(*(f"consumes.*.{name}" for name, value in (("lease", lease), ("max_lag", lag)) if value is None))
    blocked = time_of_deliveries(consume, deliveries, lease)
    allowed = float(lag)
    if not exceeds(blocked, allowed):
        return

    waiting_text = _describe_blocked_messages(topic, blocked, analyses)
    delays = blocked - deliveries * lease
    shorter_lease = at_most(max(0.0, allowed - delays) / deliveries, "s")
    parts_of_time = []
    if lease:
        parts_of_time.append(f"{deliveries} deliveries x {show(lease, 's')}")
    if delays:
        parts_of_time.append(f"{deliveries - 1} delays x {show(spec.retry_delay or 0.0, 's')}")
    yield Finding(
        at=consume,
        field="max_deliveries",
        message=(
            f"A poison message that crashes '{consume.consumer.label}' blocks {waiting_text} for {show(blocked, 's')} "
            f"({' + '.join(parts_of_time)}), but the allowed consumer lag is {show(allowed, 's')}"
        ),
        summary=f"a poison message blocks others for {show(blocked, 's')}",
        exposure=blocked / allowed if allowed else None,
        evidence=(Evidence("time blocked", blocked, "s"), Evidence("largest lag", allowed, "s")),
        formula="time blocked = max_deliveries x lease" + (" + delays between deliveries" if delays else ""),
        clears=(Clear("lease", shorter_lease.value, shorter_lease.text, WARNING),) if shorter_lease.value else (),
        remedy=_shorter_block_remedy(consume, deliveries, lease, allowed),
        delay=blocked,
    )


def _describe_blocked_messages(topic: Topic, seconds: float, analyses: Analyses) -> str:
    """Return a phrase for the messages that queue up in one partition while it is blocked for `seconds`."""
    rate = analyses.load.of_topic(topic)
    partitions = 1 if topic.spec.ordering == "total" else topic.spec.partitions
    waiting = rate.value * seconds / partitions if isinstance(rate, Known) and partitions else None
    if waiting is None or waiting < 1:
        return "everything behind it"
    return f"{show(round(waiting))} later messages (at peak)"


def _shorter_block_remedy(consume: Consume, deliveries: int, lease: float, allowed: float) -> Remedy:
    """Return the advice that makes all deliveries of a bad message fit into the `allowed` seconds."""
    # Prefer lowering only the number of deliveries, but not below 3.
    for fewer in range(min(deliveries, dead_letter_queues.DELIVERIES), 2, -1):
        if not exceeds(time_of_deliveries(consume, fewer, lease), allowed):
            return (
                "Set `max_deliveries` to "
                + edit("max_deliveries", fewer)
                + ", so poison messages are set aside sooner."
            )
    attempts = min(deliveries, 3)
    # Half of the time is for the leases, and half for the delays between them.
    longest = round_down(allowed / attempts / 2, "s")
    changes = ["`max_deliveries` to " + edit("max_deliveries", attempts)] if attempts < deliveries else []
    if (consume.spec.retry_delay or 0.0) > longest.value:
        changes.append("`retry_delay` to " + edit("retry_delay", longest.text))
    if lease <= longest.value:
        return "Set " + listed_changes(changes) + "."
    changes.append("`lease` to " + edit("lease", longest.text))
    return "Set " + listed_changes(changes) + ". Renew the lease while a message is being processed."


def _blocked_forever_finding(consume: Consume, max_lag: float) -> Finding:
    """Return the finding for a bad message that blocks an ordered topic forever, because deliveries are unlimited."""
    return Finding(
        at=consume,
        field="max_deliveries",
        message=(
            f"Deliveries are unlimited, so a poison message that crashes '{consume.consumer.label}' blocks everything "
            f"behind it forever. The allowed consumer lag is {show(max_lag, 's')}"
        ),
        summary="a poison message blocks others forever",
        remedy=_LIMIT_DELIVERIES,
    )


@check(
    "OPS121",
    "delivery-refused",
    severity=WARNING,
    core=True,
    mentions=("refused_by",),
    harm=4,
    when=4,
    traits=(Trait.DELAYS_WORK,),
)
def delivery_refused(queue: Broker, analyses: Analyses) -> Iterator[Finding]:
    """A topic doesn't have permission to deliver to a subscribed queue.

    What it finds: a `depends_on` entry with `refused_by`. archlint infers this for an SQS queue that subscribes to an
    SNS topic, if the files define no queue policy or encrypt the queue with the AWS managed key (`alias/aws/sqs`).

    Why it matters: the subscription is created and every publish succeeds, but SNS then drops the messages.

    At 3 AM: the queue is empty, publishers see no errors, and the topic's `NumberOfNotificationsFailed` metric is
    rising.

    How to fix: add a queue policy that grants `sqs:SendMessage` to `sns.amazonaws.com`. Encrypt the queue with
    SQS-managed keys (SSE-SQS), or with a customer managed key that SNS is allowed to use.

    When it is wrong: the policy was set manually, or in another repository.

    Sources: Amazon SQS Developer Guide, "Key management", https://github.com/awsdocs/amazon-sqs-developer-guide.

    Risky:
        archlint: 1
        system: {name: shop}
        brokers:
          orders: {technology: sns}
          mails: {technology: sqs, depends_on: [{on: orders, refused_by: policy}]}

    Safe:
        archlint: 1
        system: {name: shop}
        brokers:
          orders: {technology: sns}
          mails: {technology: sqs, depends_on: [{on: orders}]}
    """
    if all(source.spec.refused_by is None for source in queue.depends_on):
        raise NotApplicable
    for source in queue.depends_on:
        if source.spec.refused_by is not None:
            lack, remedy = _REJECTION_TEXTS[source.spec.refused_by]
            yield Finding(
                at=source,
                field="refused_by",
                message=(
                    f"Queue '{queue.label}' subscribes to topic '{source.name}' but {lack}. Every message from the "
                    "topic to this queue is dropped"
                ),
                summary=f"'{source.name}' can't deliver to '{queue.label}'",
                mistake=True,
                remedy=remedy,
                cause="delivery refused",
                affects=(queue,),
            )
