"""Requirements on the order of messages: for each key, or over all of them."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.guaranteed import Answer, Capability, answer_of, has_one_consumer, missing
from archlint.analysis.capabilities.journeys import Journey
from archlint.analysis.capabilities.requirements import Requirement
from archlint.analysis.primitives.messages import is_spread_at_random, sequences_of
from archlint.checks.capabilities.breaches import (
    Breach,
    Hop,
    Satisfied,
    Undetermined,
    check_by_technology,
    technology_breach,
)
from archlint.checks.capabilities.deliveries import clients, places_with_dead_letter
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    Consume,
    Evidence,
    Topic,
    either,
    quoted_edit,
)


def per_key_order(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield the outcomes for PerKeyOrder: a breach for each topic in which messages of a key can be reordered."""
    for topic in journey.topics:
        if not topic.consumers:
            continue
        ordering = topic.spec.ordering
        summary = f"'{topic.label}' can reorder messages"
        if ordering == "none" or is_spread_at_random(topic):
            field = "ordering" if ordering == "none" else "key"
            yield Breach(
                at=topic,
                field=field,
                message=f"'{topic.label}' can deliver messages with the same key out of order (`{field}: none`)",
                summary=summary,
                remedy="Partition by message key (`key`), and use one consumer per partition.",
                severity=ERROR,
            )
            yield from _independent_breaches(topic, summary, analyses)
        else:
            yield from _check_topic_order(topic, "PerKeyOrder", summary, analyses)


def _order_by_technology(topic: Topic, capability: Capability, analyses: Analyses) -> Answer:
    """Return whether the topic's technology preserves message order, given its clients' settings."""
    # `idempotent: true` on every publisher overrides the technology's own setting for it.
    overridden_settings = (
        ("enable.idempotence",) if all(publish.spec.idempotent for publish in topic.publishers) else ()
    )
    # An unknown consumer count is taken to be 1 only if the topic declares an `ordering`.
    one_consumer = has_one_consumer(topic, unstated=topic.spec.ordering is not None)
    return answer_of(
        topic, capability, "messages", analyses, *clients(topic), alone=one_consumer, settled=overridden_settings
    )


def _independent_breaches(topic: Topic, summary: str, analyses: Analyses) -> Iterator[Hop]:
    """Yield the declared settings and redrives that would still reorder messages once the partitioning is fixed."""
    gaps = _order_by_technology(topic, "PerKeyOrder", analyses).lost
    if gaps:
        # The first gap also lists the other declared settings that break the order.
        for gap in gaps[0].declared:
            yield technology_breach(gap, topic.label, summary)
    for consume in _consumers_with_dead_letters(topic):
        if consume.spec.redrive:
            yield _check_dead_letter_order(consume, topic, summary, analyses)


def _consumers_with_dead_letters(topic: Topic) -> list[Consume]:
    places = set(places_with_dead_letter(topic))
    return [consume for consume in topic.consumers if topic in places or consume in places]


def _check_topic_order(topic: Topic, capability: Capability, summary: str, analyses: Analyses) -> Iterator[Hop]:
    """Yield whether the topic keeps the required order, by its technology, keys and dead letters."""
    answer = _order_by_technology(topic, capability, analyses)
    # A declared `ordering` is only the team's expectation, so it doesn't count if the technology contradicts it.
    trusts_declared_order = topic.spec.ordering is not None and not answer.lost
    yield check_by_technology(answer, topic, summary, field="ordering", claimed=trusts_declared_order)
    all_messages_have_keys = all(publish.spec.key or topic.spec.key for publish in topic.publishers)
    if (sequences_of(topic) or 1) > 1 and not all_messages_have_keys and not trusts_declared_order:
        yield Undetermined(topic, ("key",))
    for consume in _consumers_with_dead_letters(topic):
        yield _check_dead_letter_order(consume, topic, summary, analyses)


def _check_dead_letter_order(consume: Consume, topic: Topic, summary: str, analyses: Analyses) -> Hop:
    """Return whether the dead letters of this consumer break the order of messages."""
    # A dead letter leaves a gap in the order. It is out of order only once it is handled.
    if consume.spec.redrive is False:
        return Satisfied(consume, "dead-lettered messages are never reprocessed (`redrive: false`)")
    if consume.spec.redrive:
        return Breach(
            at=consume,
            field="redrive",
            message=f"When a dead-lettered message from '{topic.label}' is redriven, "
            f"'{consume.consumer.label}' receives it after newer messages with the same key",
            summary=summary,
            remedy=either(
                "Pause processing for a key until its failed message is handled",
                "Never redrive failed messages (" + quoted_edit("redrive: false") + ")",
            ),
        )
    gap = missing(topic, "PerKeyOrder", "dead-letters", analyses)
    if gap is None:
        return Undetermined(consume, ("redrive",), "later messages with the same key overtake a dead-lettered one")
    place = consume if consume.spec.dead_letter else topic
    return technology_breach(gap, topic.label, summary)._replace(at=place, field="dead_letter")


def _no_order_summary(topic: Topic) -> str:
    return f"'{topic.label}' has no global message order"


def total_order(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Hop]:
    """Yield the outcomes for TotalOrder: a breach for each topic with several partitions or a weaker ordering."""
    for topic in journey.topics:
        ordering = topic.spec.ordering
        partitions = sequences_of(topic)
        if partitions is not None and partitions > 1:
            yield Breach(
                at=topic,
                field="partitions",
                message=f"'{topic.label}' has {partitions} partitions, "
                "and messages are only ordered within a partition",
                summary=_no_order_summary(topic),
                remedy=either(
                    "Use the same `key` for messages that must stay in order",
                    manual_step("Use one partition", changes="partitions: 1"),
                ),
                severity=ERROR,
                evidence=(Evidence("partitions", partitions),),
            )
        elif ordering in ("none", "per-key"):
            yield Breach(
                at=topic,
                field="ordering",
                message=f"'{topic.label}' doesn't guarantee ordering across all messages (`ordering: {ordering}`)",
                summary=_no_order_summary(topic),
                remedy=either(
                    "Use one partition and one consumer", "Use the same key for messages that must stay in order"
                ),
                severity=ERROR,
            )
        else:
            yield from _check_topic_order(topic, "TotalOrder", _no_order_summary(topic), analyses)
            continue
        yield from _independent_breaches(topic, _no_order_summary(topic), analyses)
