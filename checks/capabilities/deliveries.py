"""Requirements on messages: none is lost, or none arrives twice."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.guaranteed import Use, answer_of, missing
from archlint.analysis.capabilities.journeys import Journey
from archlint.analysis.capabilities.requirements import Requirement
from archlint.analysis.duplicates.redelivery import delivered_again
from archlint.analysis.limits.partitioned_logs import acks
from archlint.analysis.technology import does
from archlint.checks.capabilities.breaches import (
    Breach,
    Hop,
    Satisfied,
    Undetermined,
    check_by_technology,
    technology_breach,
)
from archlint.checks.capabilities.durable_writes import weak_acks_breach
from archlint.checks.fixes.outboxes import advise_outbox
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    WARNING,
    Consume,
    Element,
    Evidence,
    NotApplicable,
    Publish,
    Topic,
    Unknown,
    either,
    quoted_edit,
    show,
    stated,
)
from archlint.system.elements import AbsentOperand


def at_least_once_delivery(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield the outcomes for AtLeastOnceDelivery: a breach for each place that can drop a message."""
    for publish in journey.messages():
        yield from _acknowledgement_breaches(publish, analyses)
        yield from _broker_outage_breaches(publish)
    for topic in dict.fromkeys(publish.topic for publish in journey.messages() if publish.topic is not None):
        if topic.spec.delivery == "at-most-once":
            yield Breach(
                at=topic,
                field="delivery",
                message=f"'{topic.label}' uses at-most-once delivery, so a message is lost if its consumer fails",
                summary=f"'{topic.label}' can lose messages",
                remedy="Acknowledge messages after processing them (" + quoted_edit("delivery: at-least-once") + ").",
                severity=ERROR,
            )
        else:
            yield from _check_topic_delivery(topic, analyses)
    yield from filter(None, map(_dropped_message_breach, journey.consumes))
    yield from (_early_ack_breach(consume) for consume in journey.consumes if consume.spec.commit == "before-work")


def _broker_outage_breaches(publish: Publish) -> Iterator[Breach]:
    """Yield a breach if the publisher drops messages while the broker is down, or buffers them only in memory."""
    if publish.spec.on_failure == "drop":
        yield Breach(
            at=publish,
            field="on_failure",
            message=f"'{publish.publisher.label}' drops messages for '{publish.name}' while the broker is down",
            summary=f"'{publish.publisher.label}' drops data in a broker outage",
            remedy="Buffer messages until the broker is back (" + quoted_edit("on_failure: buffer") + ").",
            severity=ERROR,
        )
    elif stated(publish.spec, "buffer.durable") is False and publish.spec.via in (None, "direct"):
        yield Breach(
            at=publish,
            field="buffer.durable",
            message=f"'{publish.publisher.label}' loses its buffered messages when it restarts (`durable: false`)",
            summary=f"'{publish.publisher.label}' loses messages on restart",
            remedy=either(
                "Keep the buffer on disk (" + quoted_edit("durable: true", under="buffer") + ")",
                advise_outbox(publish),
            ),
        )


def _acknowledgement_breaches(publish: Publish, analyses: Analyses) -> Iterator[Breach]:
    """Yield a breach if the publisher waits for no acknowledgement, or only for the partition leader's."""
    ack_setting = acks(publish, analyses)
    if ack_setting is None:
        return
    if ack_setting.value == "none":
        yield Breach(
            at=publish,
            field="acks",
            message=f"'{publish.publisher.label}' publishes to '{publish.name}' without waiting for an "
            "acknowledgement (`acks: none`), so it can't tell whether a message arrived",
            summary=f"'{publish.publisher.label}' can silently lose messages",
            remedy="Wait for the acknowledgement (" + quoted_edit("acks: all") + "), and resend if none arrives.",
            severity=ERROR,
            explains=(publish,),
        )
    elif ack_setting.value == "leader" and publish.topic and does(publish.topic, "keeps-partitions"):
        yield weak_acks_breach(publish, ack_setting)


def _check_topic_delivery(topic: Topic, analyses: Analyses) -> Iterator[Hop]:
    """Yield whether the topic can lose messages when they are published, delivered or dead-lettered."""
    summary = f"'{topic.label}' can lose messages"
    declares_delivery = topic.spec.delivery is not None
    answer = answer_of(topic, "AtLeastOnceDelivery", "messages", analyses, *clients(topic))
    hop = check_by_technology(answer, topic, summary, field="delivery", claimed=declares_delivery)
    if isinstance(hop, Undetermined) and not answer.undecided and does(topic, "delivers-again"):
        hop = Satisfied(topic, "it redelivers a message until it is acknowledged")
    yield hop
    # A declared `acks` makes the technology's own setting for acknowledgements irrelevant.
    overridden_settings = ("publisher_confirms",) if all(publish.spec.acks for publish in topic.publishers) else ()
    uses: list[Use] = ["publishes", "dead-letters"] if places_with_dead_letter(topic) else ["publishes"]
    for use in uses:
        answer = answer_of(topic, "AtLeastOnceDelivery", use, analyses, *clients(topic), settled=overridden_settings)
        is_documented = answer.lost or answer.undecided or answer.given
        if is_documented:
            yield check_by_technology(
                answer, topic, summary, field="delivery", claimed=declares_delivery and use == "publishes"
            )
    if does(topic, "passes-on") and not places_with_dead_letter(topic):
        yield Undetermined(topic, ("dead_letter",), "it drops a message after the last attempt")


def _early_ack_breach(consume: Consume) -> Breach:
    return Breach(
        at=consume,
        field="commit",
        message=f"'{consume.consumer.label}' acknowledges each message from '{consume.name}' before processing it, "
        "so a crash loses the message",
        summary=f"'{consume.consumer.label}' loses messages if it crashes",
        remedy="Acknowledge messages after processing them (" + quoted_edit("commit: after-work") + ").",
        severity=ERROR,
        explains=(consume,),
    )


def _dropped_message_breach(consume: Consume) -> Breach | None:
    """Return a breach if the consumer drops a message after its last attempt, with `dead_letter: none`."""
    attempts = consume.spec.max_deliveries
    dead_letter = consume.spec.dead_letter or (consume.topic.spec.dead_letter if consume.topic is not None else None)
    if dead_letter != "none" or not isinstance(attempts, int):
        return None
    return Breach(
        at=consume,
        field="dead_letter",
        message=(
            f"'{consume.consumer.label}' drops a message from '{consume.name}' after {show(attempts, 'deliveries')}, "
            "because it has no dead-letter queue (`dead_letter: none`)"
        ),
        summary=f"'{consume.consumer.label}' drops failed messages",
        remedy=manual_step(
            "Add a dead-letter queue with an alert, and set `dead_letter` to its name.", changes="dead_letter"
        ),
        severity=ERROR,
        evidence=(Evidence("deliveries", attempts),),
    )


def _duplicates_summary(topic: Topic) -> str:
    return f"'{topic.label}' can deliver duplicates"


def at_most_once_delivery(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield the outcome for AtMostOnceDelivery of each consumed topic: a breach if it can deliver twice."""
    for topic in journey.topics:
        if not topic.consumers:
            continue
        if (gap := missing(topic, "AtMostOnceDelivery", "messages", analyses, *clients(topic))) is not None:
            yield technology_breach(gap, topic.label, _duplicates_summary(topic))
            continue
        # A technology that doesn't deliver at least once never redelivers.
        delivery_gap = missing(topic, "AtLeastOnceDelivery", "messages", analyses, *clients(topic))
        if topic.spec.delivery is None and delivery_gap is not None:
            yield Satisfied(topic, delivery_gap.cause or delivery_gap.otherwise)
            continue
        if all(consume.spec.commit == "before-work" for consume in topic.consumers):
            yield Satisfied(topic, "`commit: before-work`")
            continue
        yield from _check_redelivery(topic, analyses)


def _check_redelivery(topic: Topic, analyses: Analyses) -> Iterator[Hop]:
    """Yield whether the topic redelivers, according to its `delivery` or otherwise its technology's default."""
    try:
        # This is "" if the manifest declares the redelivery itself.
        redelivering_technology = delivered_again(topic, analyses)
    except AbsentOperand:  # a subclass of NotApplicable that signals a bug
        raise
    except NotApplicable:  # the topic never redelivers
        yield Satisfied(topic, f"`delivery: {topic.spec.delivery}`")
    except Unknown:
        yield Undetermined(topic, ("delivery",))
    else:
        yield Breach(
            at=topic,
            field="delivery",
            message=(
                f"'{topic.label}' redelivers a message if its acknowledgement is lost"
                f"{f', as {redelivering_technology} does by default' if redelivering_technology else ''}"
            ),
            summary=_duplicates_summary(topic),
            remedy=either(
                "Acknowledge messages before processing them (" + quoted_edit("delivery: at-most-once") + ")",
                "Require ExactlyOnceEffect instead",
            ),
            severity=WARNING if redelivering_technology else ERROR,
        )


def clients(topic: Topic) -> tuple[Element, ...]:
    """Return the components that publish to the topic or consume it."""
    return (*(publish.publisher for publish in topic.publishers), *(consume.consumer for consume in topic.consumers))


def places_with_dead_letter(topic: Topic) -> list[Topic | Consume]:
    """Return the topic and its `consumes` entries, keeping only those that set a dead-letter destination."""
    places: list[Topic | Consume] = [topic, *topic.consumers]
    return [place for place in places if place.spec.dead_letter not in (None, "none")]
