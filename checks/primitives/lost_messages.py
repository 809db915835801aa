"""Messages that a flow has accepted, but that a declared setting can lose."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.lost_messages import ORDINARY_OUTAGE, cause_that_needs, dropping_field, early_ends, is_in_memory
from archlint.analysis.primitives.joint_writes import writes_with
from archlint.checks.fixes.dead_letter_queues import without_a_queue
from archlint.checks.fixes.outboxes import advise_failing, can_use_outbox
from archlint.fix import Fix, as_fix, manual_step
from archlint.plugin import (
    WARNING,
    Broker,
    Consume,
    Element,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Publish,
    Related,
    Remedy,
    Topic,
    Trait,
    check,
    edit,
    either,
    given,
    quoted_edit,
    show,
    stated,
)
lazy from archlint.analysis.unhandled_messages import Deadline


@check(
    "PRM076",
    "accepted-messages-are-lost",
    severity=WARNING,
    core=True,
    mentions=("acks", "on_failure", "durability", "retention", "max_age", "max_deliveries"),
    harm=4,
    when=2,
    traits=(Trait.LOSES_DATA,),
)
def accepted_messages_are_lost(part: Publish | Consume | Broker, analyses: Analyses) -> Iterator[Finding]:
    """A restart or short outage loses messages that a flow has already accepted.

    What it finds: settings that can lose messages downstream of an important flow, across any number of queues. A flow
    counts as important because of an SLO, a critical tier, a required guarantee or the domain.

    - A publish with `acks: none` or `on_failure: drop`, and no `reconciliation`.
    - An in-process queue, meaning a broker with `durability: memory` and no `technology`.
    - A `retention` or `max_age` below one hour, unless expired messages are dead-lettered.
    - `max_deliveries` with `dead_letter: none`, if all attempts are used up within one hour.

    Only declared values count. LAW120 reports a topic with one replica, and PRM075 reports a commit before processing.
    If the loss breaks a required guarantee, CAP010 reports it as an error.

    Why it matters: the user has already received a success response, so nobody retries. The loss is silent, because no
    request fails and the lag is zero. Messages need to survive an outage that requires manual recovery, which takes
    about an hour.

    At 3 AM: the dashboards are green again, but the last hour's emails or shipments are missing. Find their records in
    the flow's datastore and republish them.

    How to fix: wait for the broker's acknowledgement, retain messages for days, and send failed ones to a dead-letter
    queue.

    When it is wrong: losing these messages is acceptable. Set `delivery: at-most-once` on the topic, or
    `tier: best-effort` on the consumer, broker or flow.

    Sources: Apache Kafka documentation, producer configuration `acks`,
    https://kafka.apache.org/documentation/#producerconfigs_acks; G. Hohpe, B. Woolf, "Enterprise Integration Patterns",
    2003, "Guaranteed Delivery" and "Dead Letter Channel".

    Risky:
        archlint: 1
        system: {name: shop}
        flows: {buy: {entry: checkout, slo: 99.9%}}
        services:
          checkout: {publishes: [events/orders]}
          mailer: {consumes: [events/orders]}
        brokers:
          events: {topics: {orders: {retention: 10m}}}

    Safe:
        archlint: 1
        system: {name: shop}
        flows: {buy: {entry: checkout, slo: 99.9%}}
        services:
          checkout: {publishes: [events/orders]}
          mailer: {consumes: [events/orders]}
        brokers:
          events: {topics: {orders: {retention: 4d}}}
    """
    if isinstance(part, Broker):
        yield from _queue_in_memory(part, analyses)
        return
    dependant = cause_that_needs(part, analyses)
    if dependant is None or part.topic is None:
        raise NotApplicable
    if isinstance(part, Consume):
        findings = [_early_end_finding(part, part.topic, deadline) for deadline in early_ends(part, analyses)]
    else:
        findings = [_dropping_publish_finding(part, part.topic)] if dropping_field(part) else []
    yield from (_with_dependant(finding, dependant) for finding in findings)


def _with_dependant(finding: Finding, cause: Element) -> Finding:
    """Add the element that needs the messages to the finding.

    If that element or its system requires a guarantee, drop the alternative fix that accepts the loss.
    """
    remedy = finding.remedy
    if stated(cause.spec, "requires") or cause.system.spec.requires:
        remedy = Fix(as_fix(remedy).alternatives[:1])
    return replace(finding, remedy=remedy, related=(*finding.related, Related(cause, "needs these messages")))


def _advise_at_most_once(topic: Topic) -> Remedy:
    statement = quoted_edit("delivery: at-most-once", topic)
    return "Set " + statement + f" on '{topic.short_label}' if losing messages is acceptable"


def _dropping_publish_finding(publish: Publish, topic: Topic) -> Finding:
    sender = publish.publisher.label
    broker = topic.broker.label
    field = given(dropping_field(publish))
    if field == "acks":
        message = (
            f"'{sender}' doesn't wait for acknowledgements from '{broker}' (`acks: none`), "
            f"so every broker node restart loses messages sent to '{topic.label}'"
        )
        repair: Remedy = "Wait for the broker to acknowledge each message (" + quoted_edit("acks: all") + ")"
    else:
        message = (
            f"'{sender}' drops messages for '{topic.label}' while '{broker}' is down (`on_failure: drop`), "
            "so they are lost in an outage"
        )
        repair = _keep_while_broker_is_down(publish)
    return Finding(
        at=publish,
        field=field,
        message=message,
        summary=f"'{sender}' can lose '{topic.label}' messages",
        remedy=either(repair, _advise_at_most_once(topic)),
    )


def _keep_while_broker_is_down(publish: Publish) -> Remedy:
    if not writes_with(publish) or not can_use_outbox(publish):
        return advise_failing()
    # A failure after the write would leave the write without its message.
    settings = quoted_edit("via: outbox") + ", " + quoted_edit("on_failure: buffer")
    return "Write the message to an outbox along with the data, and publish it later (" + settings + ")"


def _early_end_finding(consume: Consume, topic: Topic, deadline: Deadline) -> Finding:
    """Return the finding that messages expire, or run out of delivery attempts, during an ordinary outage."""
    if deadline.limit == "age":
        return _short_retention_finding(consume, topic, given(deadline.after))
    attempt_limit = deadline.amount
    consumer = consume.consumer.label
    attempts = "one attempt" if attempt_limit == 1 else f"{show(attempt_limit or 0)} attempts"
    outage = f"any outage longer than {show(deadline.after, 's')}" if deadline.after else "any outage"
    is_untimed = deadline.after is None
    return Finding(
        at=consume,
        field="dead_letter",
        message=(
            f"'{consumer}' discards a message from '{topic.label}' after {attempts} and has no dead-letter queue, "
            f"so {outage} loses messages"
        ),
        summary=f"'{consumer}' drops messages after {attempts}",
        assumes="there is no delay between attempts. If there is, set `retry_delay`" if is_untimed else "",
        remedy=either(
            manual_step(
                without_a_queue(topic)
                or "Send failed messages to a dead-letter queue (`dead_letter`), and alert on it",
                changes="dead_letter",
                at=topic,
            ),
            "Set "
            + quoted_edit("tier: best-effort", consume.consumer)
            + f" on '{consumer}' if losing messages is acceptable",
        ),
        key="tries",
    )


def _short_retention_finding(consume: Consume, topic: Topic, seconds: float) -> Finding:
    field = "max_age" if topic.spec.max_age == seconds else "retention"
    consumer = consume.consumer.label
    time = show(seconds, "s")
    return Finding(
        at=topic,
        field=field,
        message=(
            f"'{topic.label}' deletes messages after {time}, "
            f"so they are lost if '{consumer}' is down for more than {time}"
        ),
        summary=f"'{topic.label}' keeps messages for only {time}",
        exposure=ORDINARY_OUTAGE / seconds if seconds else None,
        evidence=(Evidence("messages kept", seconds, "s"), Evidence("outage", ORDINARY_OUTAGE, "s")),
        formula="retention >= 1h",
        remedy=either(
            f"Set `{field}` to " + edit(field, "4d") + ", enough to cover a weekend", _advise_at_most_once(topic)
        ),
        key=consume.consumer.name,
    )


def _queue_in_memory(broker: Broker, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if an in-memory broker holds messages that an important flow or component relies on."""
    if not is_in_memory(broker):
        raise NotApplicable
    dependants = (cause_that_needs(topic, analyses) for topic in broker.topics.values())
    dependant = next(filter(None, dependants), None)
    if dependant is None:
        raise NotApplicable
    hosts = [edge.targets[0].label for edge in broker.outgoing if edge.kind == "runs_on" and edge.targets]
    process = hosts[0] if hosts else broker.label
    finding = Finding(
        at=broker,
        field="durability",
        message=(
            f"'{broker.label}' keeps messages only in memory, so every restart of '{process}' loses queued messages"
        ),
        summary=f"restarting '{process}' loses queued messages",
        remedy=either(
            manual_step("Move the queue to a database table or a broker"),
            "Set " + quoted_edit("tier: best-effort") + f" on '{broker.label}' if losing messages is acceptable",
        ),
    )
    yield _with_dependant(finding, dependant)
