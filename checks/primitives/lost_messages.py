"""Messages that a flow has accepted, and that a stated setting loses."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.analysis.analyses import Analyses
from archlint.analysis.lost_messages import (
    ORDINARY_OUTAGE,
    cause_that_needs,
    dropping_field,
    early_ends,
    is_in_memory,
)
from archlint.analysis.primitives.joint_writes import writes_with
from archlint.checks.dead_letter_advice import without_a_queue
from archlint.checks.outbox_advice import advise_failing, can_use_outbox
from archlint.checks.summaries import fitting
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
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.analysis.unhandled_messages import Deadline


@check(
    "PRM076",
    "accepted-messages-are-lost",
    severity=WARNING,
    mentions=("acks", "on_failure", "durability", "retention", "max_age", "max_deliveries"),
    harm=4,
    when=2,
    traits=(Trait.LOSES_DATA,),
)
def accepted_messages_are_lost(part: Publish | Consume | Broker, analyses: Analyses) -> Iterator[Finding]:
    """A flow accepts work, and a restart or a short outage loses its messages.

    What it finds: a stated loss of messages in the work that an important flow starts, behind any number of queues. An
    objective, a critical tier, a required guarantee or the domain shows that a flow is important.

    - A publish with `acks: none` or `on_failure: drop`, and no `reconciliation`.
    - A queue in the memory of a process: a broker without a `technology`, with `durability: memory`.
    - A `retention` or `max_age` below one hour, unless expired messages become dead letters.
    - `max_deliveries` with `dead_letter: none`, if all tries end within one hour.

    Only stated values count. LAW120 reports a topic with one copy, and PRM075 a commit before the work. Where a
    guarantee is required, its check reports an error.

    Why it matters: the user has got an answer, so nobody sends the work again. No request fails and the lag is zero.
    An outage that people must end takes about an hour.

    At 3 AM: all is green again, and the mails or shipments of the last hour are missing. Find them in the store that
    the flow writes, and publish them again.

    How to fix: wait for the broker, keep messages for days, and keep those that fail as dead letters.

    When it is wrong: the messages may be lost. State `delivery: at-most-once` on the topic, or `tier: best-effort` on
    the consumer, the broker or the flow.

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
    cause = cause_that_needs(part, analyses)
    if cause is None or part.topic is None:
        raise NotApplicable
    if isinstance(part, Consume):
        findings = [_early_end_finding(part, part.topic, deadline) for deadline in early_ends(part, analyses)]
    else:
        findings = [_dropping_publish_finding(part, part.topic)] if dropping_field(part) else []
    yield from (_needed_by(finding, cause) for finding in findings)


def _needed_by(finding: Finding, cause: Element) -> Finding:
    """Return the finding with what needs the messages. If that requires a guarantee, the Fix accepts no loss."""
    remedy = finding.remedy
    if stated(cause.spec, "requires") or cause.system.spec.requires:
        remedy = Fix(as_fix(remedy).alternatives[:1])
    return replace(finding, remedy=remedy, related=(*finding.related, Related(cause, "needs these messages")))


def _advise_at_most_once(topic: Topic) -> Remedy:
    statement = quoted_edit("delivery: at-most-once", topic)
    return "If they may be lost, state " + statement + f" on {topic.short_label}"


def _dropping_publish_finding(publish: Publish, topic: Topic) -> Finding:
    sender = publish.publisher.label
    broker = topic.broker.label
    field = given(dropping_field(publish))
    if field == "acks":
        message = f"{sender} does not wait for {broker} (`acks: none`): each restart of a node loses messages"
        repair: Remedy = "Wait until the broker has saved a message (" + quoted_edit("acks: all") + ")"
    else:
        message = f"{sender} drops its messages while {broker} is down (`on_failure: drop`): an outage loses messages"
        repair = _keep_while_broker_is_down(publish)
    return Finding(
        at=publish,
        field=field,
        message=f"{message} of {topic.label}",
        summary=fitting(f"{sender} can lose messages of {topic.label}", "a publisher can lose messages"),
        remedy=either(repair, _advise_at_most_once(topic)),
    )


def _keep_while_broker_is_down(publish: Publish) -> Remedy:
    if not writes_with(publish) or not can_use_outbox(publish):
        return advise_failing()
    # A failure after the write would leave the write without its message.
    settings = quoted_edit("via: outbox") + ", " + quoted_edit("on_failure: buffer")
    return "Save the message with the write, and send it later (" + settings + ")"


def _early_end_finding(consume: Consume, topic: Topic, deadline: Deadline) -> Finding:
    if deadline.limit == "age":
        return _short_retention_finding(consume, topic, given(deadline.after))
    consumer = consume.consumer.label
    tries = "one try" if deadline.amount == 1 else f"{show(deadline.amount or 0)} tries"
    survived = f"an outage of {show(deadline.after, 's')} at most" if deadline.after else "no outage"
    is_untimed = deadline.after is None
    return Finding(
        at=consume,
        field="dead_letter",
        message=(
            f"{consumer} gives up a message of {topic.label} after {tries}, and keeps no dead letters: "
            f"it survives {survived}, and then loses messages"
        ),
        summary=fitting(f"{consumer} loses messages after {tries}", f"messages are lost after {tries}"),
        assumes="the tries follow each other at once (else state `retry_delay`)" if is_untimed else "",
        remedy=either(
            manual_step(
                without_a_queue(topic) or "Keep failed messages in a topic with an alert, and name it as `dead_letter`"
            ),
            "If they may be lost, state " + quoted_edit("tier: best-effort", consume.consumer) + f" on {consumer}",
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
            f"{topic.label} deletes messages after {time}: it survives an outage of {consumer} of {time} at most, "
            "and then loses messages"
        ),
        summary=fitting(f"{topic.label} loses messages after {time}", f"messages are lost after {time}"),
        exposure=ORDINARY_OUTAGE / seconds if seconds else None,
        evidence=(Evidence("messages kept", seconds, "s"), Evidence("outage", ORDINARY_OUTAGE, "s")),
        formula="messages kept >= 1h",
        remedy=either(f"Keep them over a weekend: set `{field}` to " + edit(field, "4d"), _advise_at_most_once(topic)),
        key=consume.consumer.name,
    )


def _queue_in_memory(broker: Broker, analyses: Analyses) -> Iterator[Finding]:
    causes = (cause_that_needs(topic, analyses) for topic in broker.topics.values()) if is_in_memory(broker) else ()
    cause = next(filter(None, causes), None)
    if cause is None:
        raise NotApplicable
    hosts = [edge.targets[0].label for edge in broker.outgoing if edge.kind == "runs_on" and edge.targets]
    process = hosts[0] if hosts else broker.label
    finding = Finding(
        at=broker,
        field="durability",
        message=f"{broker.label} keeps its messages only in memory: each restart of {process} loses those that wait",
        summary=fitting(f"a restart of {process} loses messages", "a restart loses messages"),
        remedy=either(
            manual_step("Keep the queue in a table or a broker"),
            "If they may be lost, state " + quoted_edit("tier: best-effort") + f" on {broker.label}",
        ),
    )
    yield _needed_by(finding, cause)
