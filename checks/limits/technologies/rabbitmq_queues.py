"""Queues of RabbitMQ: how their replicas are kept."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits.partitioned_logs import runs_version
from archlint.analysis.settings.configuration import named_setting
from archlint.analysis.technology import runs, technology_of
from archlint.checks.fixes.settings import set_settings, setting_field
from archlint.plugin import (
    WARNING,
    Broker,
    Clear,
    Component,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Remedy,
    Topic,
    Trait,
    Unknown,
    check,
    implied_edit,
    show,
)

REMOVED = ">=4.0"
"""The versions without mirrored queues. They ignore the parts of a policy that ask for mirrors."""

MIRROR = "ha-mode"
TYPE, ARGUMENT = "queue-type", "x-queue-type"
"""A queue's type, as a setting and as the argument of its declaration."""

GENERAL_TYPE = "default_queue_type"
REPLICATED = frozenset({"quorum", "stream"})


def _is_rabbitmq(component: Broker) -> bool:
    return runs(component, "rabbitmq")


@check(
    "LIM150",
    "rabbitmq-classic-mirrored",
    severity=WARNING,
    core=True,
    applies=_is_rabbitmq,
    mentions=("rabbitmq",),
    harm=5,
    when=1,
    traits=(Trait.LOSES_DATA,),
)
def rabbitmq_classic_mirrored(broker: Broker, analyses: Analyses) -> Iterator[Finding]:
    """A broker relies on classic queue mirroring, which RabbitMQ 4.0 removed.

    What it finds: an `ha-mode` policy in a broker's or queue's settings, or a `classic` queue (`x-queue-type` or
    `queue-type` in its settings) with a replication factor above 1. Quorum queues and streams are never mirrored,
    regardless of policy. For version 4.0 and later, the finding reports that the queue isn't replicated.

    Why it matters: mirrored queues can lose messages, because a mirror is empty when it rejoins. Until it has caught
    up, the queue is either blocked or at risk of losing messages in the next failure. Mirroring has been deprecated
    since 2021. Version 4.0 keeps the policy but silently ignores it, and stores each queue on a single node.

    At 3 AM: after a node fails, queues are empty, or unavailable if `ha-promote-on-failure` is `when-synced`. After an
    upgrade to 4.0, the queues on a failed node are unavailable.

    How to fix: create quorum queues with three members, or streams. Migrate publishers and consumers to them, and
    remove the policy before upgrading to 4.0.

    When it is wrong: the policy doesn't match any important queue, and you are about to remove it.

    Sources: RabbitMQ 4.0.1 release notes, 2024, https://github.com/rabbitmq/rabbitmq-server/releases/tag/v4.0.1;
    RabbitMQ documentation, "List of Deprecated Features" (classic_queue_mirroring: deprecated since August 2021,
    removed in 4.0), https://www.rabbitmq.com/release-information/deprecated-features-list; RabbitMQ 3.13 documentation,
    "Classic Queue Mirroring", https://www.rabbitmq.com/docs/3.13/ha.

    Risky:
        archlint: 1
        system: {name: shop}
        brokers:
          tasks:
            technology: rabbitmq@3.13
            nodes: 3
            settings: {ha-mode: all}
            topics: {invoices: {max_length: 100k}}

    Safe:
        archlint: 1
        system: {name: shop}
        brokers:
          tasks:
            technology: rabbitmq@4.3
            nodes: 3
            topics: {invoices: {max_length: 100k, replication_factor: 3, settings: {x-queue-type: quorum}}}
    """
    is_type_unknown = False
    policy = _mirroring_policy(broker, analyses)
    default_setting = analyses.measures.setting(broker, GENERAL_TYPE)
    default_type = "" if default_setting is None else str(default_setting.value).lower()
    mirrored: list[Topic] = []
    for topic in broker.topics.values():
        kind = _queue_type(topic, analyses) or default_type
        topic_policy = _mirroring_policy(topic, analyses)
        copies = topic.spec.replication_factor or 1
        if kind in REPLICATED:
            continue
        if topic_policy is not None or (policy is None and kind == "classic" and copies > 1):
            yield _mirrored_queue_finding(broker, topic, topic_policy)
        elif policy is not None:
            mirrored.append(topic)
        elif copies > 1 and not kind and not runs_version(broker, REMOVED):
            is_type_unknown = True  # quorum queue or mirrors: from version 4.0 on only the first is possible
    if policy is not None and (mirrored or not broker.topics):
        yield _mirrored_queue_finding(broker, broker, policy)
    if is_type_unknown:
        raise Unknown(f"topics.*.settings.{TYPE}")
    if not broker.topics and policy is None:
        raise NotApplicable


def _mirroring_policy(component: Broker | Topic, analyses: Analyses) -> object:
    """Return the component's `ha-mode`, or None if it has none."""
    configured = analyses.measures.setting(component, MIRROR, f"policy.{MIRROR}", f"definition.{MIRROR}")
    return None if configured is None else configured.value


def _queue_type(topic: Topic, analyses: Analyses) -> str:
    """Return `classic`, `quorum` or `stream` as the queue declares it, or ""."""
    kind = analyses.measures.setting(topic, TYPE, ARGUMENT)
    return "" if kind is None else str(kind.value).lower()


def _mirrored_queue_finding(broker: Broker, component: Broker | Topic, policy: object) -> Finding:
    are_mirrors_removed = runs_version(broker, REMOVED)
    if isinstance(component, Broker):
        subject = f"The queues on '{component.label}' are mirrored (`{MIRROR}: {policy}`)"
    elif policy is not None:
        subject = f"'{component.label}' is mirrored (`{MIRROR}: {policy}`)"
    else:
        subject = (
            f"'{component.label}' is a classic queue with {show(component.spec.replication_factor or 1, 'replicas')}"
        )
    field = f'settings["{MIRROR}"]' if policy is not None else f'settings["{TYPE}"]'
    evidence = [Evidence("version", (technology_of(broker) or "").partition("@")[2] or "not stated")]
    if policy is not None:
        evidence.insert(0, Evidence(MIRROR, str(policy)))
    consequence = (
        ", but RabbitMQ 4.0 removed mirroring, so messages aren't replicated"
        if are_mirrors_removed
        else ", but mirroring is deprecated and is removed in RabbitMQ 4.0"
    )
    return Finding(
        at=component,
        field=field,
        message=f"{subject}{consequence}",
        summary=f"'{component.label}' loses mirroring in RabbitMQ 4.0",
        evidence=tuple(evidence),
        clears=(Clear(setting_field(_key_of_type(component)), "quorum", "quorum", WARNING),)
        if isinstance(component, Topic)
        else (),
        remedy=_quorum_queue_remedy(component, has_policy=policy is not None),
    )


def _key_of_type(queue: Component) -> str:
    """Return the key under which the queue declares its type, so that a fix doesn't add a second one."""
    declared = named_setting(queue, TYPE, ARGUMENT)
    return TYPE if declared is None else declared.key


def _quorum_queue_remedy(component: Broker | Topic, *, has_policy: bool) -> Remedy:
    key = GENERAL_TYPE if isinstance(component, Broker) else _key_of_type(component)
    advice = "Move the messages to new quorum queues: " + set_settings(component, {key: "quorum"})
    if not has_policy:
        return advice + "."
    return advice + f", and remove `{MIRROR}`." + implied_edit(setting_field(MIRROR), "", component)
