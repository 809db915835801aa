"""Consumers of different teams that take messages away from each other."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.consumers import sharing
from archlint.common.phrases import listed
from archlint.plugin import WARNING, Component, Consume, Finding, Iterator, NotApplicable, Related, Trait, check, given

_MAX_NAMED = 4


@check(
    "LAW055",
    "consumer-group-of-several-teams",
    severity=WARNING,
    core=True,
    harm=5,
    when=4,
    traits=(Trait.DELAYS_WORK,),
)
def consumer_group_of_several_teams(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """Two teams share a consumer group, so each gets only some of the messages.

    What it finds: services from different teams that consume a topic with the same `group`, or read the same queue on a
    broker without consumer groups, such as SQS. If no owners are set, two systems count as two teams.

    Why it matters: each message goes to only one member of a consumer group, so a team that joins another team's group
    takes some of its messages. There are no errors, and consumer lag stays at zero.

    At 3 AM: some orders have no invoice. Stop the new consumer, and replay the topic from the time that consumer
    started.

    How to fix: use a separate `group` for each team. If the broker has no consumer groups, use a separate queue for
    each.

    When it is wrong: both services do the same work, as in a migration.

    Sources: Apache Kafka documentation, KafkaConsumer, "Consumer Groups and Topic Subscriptions",
    https://kafka.apache.org/40/javadoc/org/apache/kafka/clients/consumer/KafkaConsumer.html; G. Hohpe, B. Woolf,
    "Enterprise Integration Patterns", 2003, "Competing Consumers".

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          invoices: {owner: team-billing, consumes: [{from: events/orders, group: billing}]}
          reports: {owner: team-data, consumes: [{from: events/orders, group: billing}]}
        brokers:
          events: {topics: {orders: {}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          invoices: {owner: team-billing, consumes: [{from: events/orders, group: billing}]}
          reports: {owner: team-data, consumes: [{from: events/orders, group: reports}]}
        brokers:
          events: {topics: {orders: {}}}
    """
    members = sorted(sharing(consume), key=lambda member: (member.system.is_other, member.consumer.label))
    if len(members) < 2 or consume is not members[0]:
        raise NotApplicable
    rivals = [member for member in members if _are_of_different_teams(consume.consumer, member.consumer, analyses)]
    if not rivals:
        return
    name = consume.consumer.label
    group = consume.spec.group
    others = listed([_with_team(rival.consumer, analyses) for rival in rivals], most=_MAX_NAMED)
    topic = given(consume.topic).label
    place = f"the consumer group '{group}' on '{topic}'" if group else f"the queue '{topic}'"
    yield Finding(
        at=consume,
        field="group" if group else "",
        key=", ".join(rival.consumer.label for rival in rivals),
        message=f"'{name}' shares {place} with {others}, so each receives only some of the messages",
        summary=f"'{name}' competes with another team for messages",
        remedy="Use a separate `group` per team." if group else "Create one queue per team, and publish to each.",
        related=tuple(Related(rival, "also consumes these messages") for rival in rivals[:_MAX_NAMED]),
    )


def _are_of_different_teams(first: Component, second: Component, analyses: Analyses) -> bool:
    teams = {analyses.ownership.team(first), analyses.ownership.team(second)}
    if None in teams:  # an owner is unknown, so assume one team per system
        return first.system is not second.system
    return len(teams) > 1


def _with_team(component: Component, analyses: Analyses) -> str:
    team = analyses.ownership.team(component)
    return f"'{component.label}'" if team is None else f"'{component.label}' (owned by '{team}')"
