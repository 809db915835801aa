"""Checks the transactional outbox, and patterns that a component declares but does not follow."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.guaranteed import missing
from archlint.analysis.limits.partitioned_logs import acks
from archlint.analysis.primitives.message_loss import is_disposable
from archlint.analysis.technology import runs
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Component,
    Datastore,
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
    either,
    quoted_edit,
    stated,
)
from archlint.system.elements import patterns_of


@check(
    "PAT010",
    "outbox-incomplete",
    severity=ERROR,
    core=True,
    states=("via",),
    applies=lambda publish: publish.is_relayed,
    harm=5,
    when=3,
    traits=(Trait.DELAYS_WORK,),
)
def outbox_incomplete(publish: Publish, analyses: Analyses) -> Iterator[Finding]:
    """Messages can be lost after they leave the outbox.

    What it finds: a message published `via: outbox` or `cdc` that can still be lost because:

    - the publish sets `acks: none`, `acks: leader` or `on_failure: drop`. This drops to a warning if losing messages is
      acceptable, as with a `best-effort` broker.
    - the topic has at-most-once delivery (set by `delivery`, or NATS with JetStream explicitly disabled).

    Nothing is reported if a `reconciliation` detects lost messages.

    Why it matters: the relay marks a message as sent before the broker has stored it safely. If the broker then fails,
    the message is lost, because the outbox never resends it.

    At 3 AM: after a broker failure, some orders were never shipped although the outbox table says "sent". Mark those
    rows as unsent, starting from a minute before the failure.

    How to fix: configure the relay to wait for all in-sync replicas (`acks: all`) and to retry until it succeeds.

    When it is wrong: losing a message is harmless. In that case you don't need an outbox either.

    Sources: C. Richardson, "Pattern: Transactional outbox",
    https://microservices.io/patterns/data/transactional-outbox.html; Apache Kafka documentation, producer configuration
    `acks`, https://kafka.apache.org/documentation/#producerconfigs_acks.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {checkout: {publishes: [{to: events/orders, via: outbox, acks: none}]}}
        brokers: {events: {topics: {orders: {}}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {checkout: {publishes: [{to: events/orders, via: outbox, acks: all}]}}
        brokers: {events: {topics: {orders: {}}}}
    """
    spec = publish.spec
    ack_level = _stated_acks(publish, analyses)
    topic = publish.topic
    if spec.reconciliation not in (None, "none"):
        return
    if topic is not None and _delivers_at_most_once(topic, analyses):
        yield _at_most_once_finding(publish, topic)
    if spec.on_failure == "drop":
        problem = "drops messages the broker doesn't accept"
        remedy = "Retry in the relay until the broker accepts the message (" + quoted_edit("on_failure: buffer") + ")."
        yield _lossy_relay_finding(publish, "on_failure", "drop", problem, remedy)
    if ack_level in ("none", "leader"):
        wait_text = "without a broker acknowledgement" if ack_level == "none" else "once a single replica has it"
        problem = f"marks a message as sent {wait_text}"
        remedy = "Wait for all in-sync replicas before marking a message as sent (" + quoted_edit("acks: all") + ")."
        yield _lossy_relay_finding(publish, "acks", str(ack_level), problem, remedy)


def _lossy_relay_finding(publish: Publish, field: str, value: str, problem: str, remedy: Remedy) -> Finding:
    return Finding(
        at=publish,
        field=field,
        severity=WARNING if is_disposable(publish.topic) else None,
        message=(
            f"The {_relay_name(publish)} for '{publish.publisher.label}' {problem} (`{field}: {value}`). A message "
            f"that '{publish.name}' fails to store is lost, because the relay won't send it again"
        ),
        summary=f"'{publish.publisher.label}' {_relay_name(publish)} can lose messages",
        remedy=remedy,
        evidence=(Evidence(field, value),),
        related=(Related(publish, "stores the message before publishing", "via"),),
    )


def _delivers_at_most_once(topic: Topic, analyses: Analyses) -> bool:
    """Return whether the topic delivers at most once, by `delivery`, by its technology, or by a declared setting."""
    if topic.spec.delivery is not None:
        return bool(topic.spec.delivery == "at-most-once")
    consumers = [consume.consumer for consume in topic.consumers]
    gap = missing(topic, "AtLeastOnceDelivery", "messages", analyses, *consumers)
    if gap is None:
        return False
    # A default that the user may have changed doesn't count.
    no_setting_controls_it = gap.key is None
    is_caused_by_declared_setting = gap.said is not None
    return no_setting_controls_it or is_caused_by_declared_setting


def _relay_name(publish: Publish) -> str:
    return "CDC relay" if publish.spec.via == "cdc" else "outbox relay"


def _at_most_once_finding(publish: Publish, topic: Topic) -> Finding:
    reader = f"'{topic.consumers[0].consumer.label}'" if topic.consumers else "a consumer"
    return Finding(
        at=topic,
        field="delivery",
        message=(
            f"'{publish.publisher.label}' publishes through its {_relay_name(publish)}, but '{topic.label}' delivers "
            f"at most once, so a message is still lost if {reader} fails while processing it"
        ),
        summary=f"'{topic.label}' can lose messages",
        remedy="Acknowledge each message only after processing it (" + quoted_edit("delivery: at-least-once") + ").",
        related=(Related(publish, "stores the message before publishing", "via"),),
    )


def _stated_acks(publish: Publish, analyses: Analyses) -> str | None:
    """Return the `acks` that the publish or the settings of its relay declare, or None."""
    # With change data capture by a separate process, the publisher's own settings aren't those of the relay.
    publisher_is_relay = publish.spec.via == "outbox" or runs(publish.publisher, "debezium", "kafka-connect")
    if not publisher_is_relay and publish.spec.acks is None:
        return None
    setting = acks(publish, analyses)
    return None if setting is None or setting.by_default else str(setting.value)


def _field_denying_outbox(component: Component) -> str:
    """Return "publishes" if the component publishes only directly and writes to no datastore, or else ""."""
    writes = (call for call in getattr(component, "calls", ()) if call.writes)
    if any(isinstance(target, Datastore) for call in writes for target in call.targets):
        return ""  # a dual write, which has a finding of its own
    ways = {publish.spec.via for publish in getattr(component, "publishes", ())}
    return "publishes" if ways == {"direct"} else ""


def _denied_by_all_edges(field: str, section: str = "calls", *, unless: str = "") -> Callable[[Component], str]:
    """Make a function that returns `section` if each call or consume of a component sets `field: none`, otherwise "".

    It also returns "" if one of them has the equivalent control `unless`.
    """

    def denying_section(component: Component) -> str:
        edges = getattr(component, section, ())
        if unless and any(getattr(edge.spec, unless) not in (None, "none") for edge in edges):
            return ""
        values = {str(getattr(edge.spec, field)) for edge in edges}
        return section if values == {"none"} else ""

    return denying_section


def _field_denying_dead_letters(component: Component) -> str:
    """Return "consumes" if each consume of the component has `dead_letter: none`, or else ""."""
    # The `dead_letter` of a topic counts for a consumer that does not declare the field.
    destinations = {
        consume.spec.dead_letter or (None if consume.topic is None else consume.topic.spec.dead_letter)
        for consume in getattr(component, "consumes", ())
    }
    return "consumes" if destinations == {"none"} else ""


def _denied_by_none(field: str) -> Callable[[Component], str]:
    """Make a function that returns `field` if a component declares it as `none`, or else ""."""
    return lambda component: field if stated(component.spec, field) == "none" else ""


def _field_denying_bulkhead(component: Component) -> str:
    """Return "calls" if each call sets `bulkhead: none` and has no equivalent control, or else ""."""
    pooled = [call for call in getattr(component, "calls", ()) if call.spec.pool not in (None, "none")]
    pools = {call.spec.pool.name or call for call in pooled}  # an unnamed pool belongs to its call alone
    if len(pools) > 1:
        return ""  # a pool for each dependency is a bulkhead too
    denying_field_of = _denied_by_all_edges("bulkhead", unless="adaptive_concurrency")
    return denying_field_of(component)


def _denied_by_other_strategy(declared: str) -> Callable[[Component], str]:
    """Make a function that returns "strategy" if a cache declares another strategy than `declared`, or else ""."""
    return lambda component: "strategy" if stated(component.spec, "strategy") not in (None, declared) else ""


def _field_denying_leader_follower(component: Component) -> str:
    """Return "replication.mode" if that is `multi-leader` or `none`, or else ""."""
    return "replication.mode" if stated(component.spec, "replication.mode") in ("multi-leader", "none") else ""


_DENYING_FIELD: Mapping[str, Callable[[Component], str]] = frozendict(
    {
        "outbox": _field_denying_outbox,
        "transactional-outbox": _field_denying_outbox,
        "hedged-request": _denied_by_all_edges("hedge"),
        "bulkhead": _field_denying_bulkhead,
        "write-through": _denied_by_other_strategy("write-through"),
        "write-back": _denied_by_other_strategy("write-back"),
        "cache-aside": _denied_by_other_strategy("aside"),
        "circuit-breaker": _denied_by_all_edges("circuit_breaker", unless="outlier_ejection"),
        "read-through": _denied_by_other_strategy("read-through"),
        "retries": _denied_by_all_edges("retries"),
        "retry": _denied_by_all_edges("retries"),
        "idempotent-consumer": _denied_by_all_edges("dedupe", "consumes"),
        "dead-letter-queue": _field_denying_dead_letters,
        "load-shedding": _denied_by_none("load_shedding"),
        "rate-limiting": _denied_by_none("rate_limit"),
        "leader-follower": _field_denying_leader_follower,
    }
)
"""By pattern, a function that returns the field of a component which contradicts the pattern, or ""."""


def _declares_patterns(component: Component) -> bool:
    declared: Any = getattr(component.spec, "patterns", None)
    return bool(declared)


@check(
    "PAT210",
    "pattern-declared-not-shown",
    severity=INFO,
    applies=_declares_patterns,
    mentions=("patterns",),
    harm=0,
    when=4,
)
def pattern_declared_not_shown(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A component declares a pattern that its other fields contradict.

    What it finds: an entry under `patterns` that another field contradicts:

    - an outbox, but every message is published `via: direct`
    - a bulkhead, but every call sets `bulkhead: none`
    - a write-through cache, but with a different `strategy`
    - leader-follower replication, but with multiple leaders

    It also checks `hedged-request`, `circuit-breaker`, `retry`, `idempotent-consumer`, `dead-letter-queue`,
    `load-shedding`, `rate-limiting`, `cache-aside` and `write-back`. `outlier_ejection` counts as a circuit breaker,
    and `adaptive_concurrency` as a bulkhead.

    A pattern isn't reported just because no field confirms it. A service that writes to a datastore and publishes
    directly is reported as a dual write instead.

    Why it matters: in an incident, people trust what the manifest declares.

    At 3 AM: someone says "we have an outbox, so no messages were lost", but there is no outbox.

    How to fix: correct the pattern name or the field, whichever is wrong.

    When it is wrong: your team uses the name to mean something different. Use a custom name instead.

    Sources: `archlint catalog patterns` defines each pattern.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {checkout: {patterns: [outbox], publishes: [{to: events/orders, via: direct}]}}
        brokers: {events: {topics: {orders: {}}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {checkout: {patterns: [outbox], publishes: [{to: events/orders, via: outbox}]}}
        brokers: {events: {topics: {orders: {}}}}
    """
    known = [(index, name) for index, name in enumerate(patterns_of(component)) if name in _DENYING_FIELD]
    if not known:
        raise NotApplicable
    for index, name in known:
        field = _DENYING_FIELD[name](component)
        if field:
            yield Finding(
                at=component,
                field=f"patterns[{index}]",
                message=f"'{component.label}' declares the `{name}` pattern, but its `{field}` setting disagrees",
                summary=f"'{component.label}' declares `{name}` but doesn't use it",
                remedy=either(f"Implement the pattern, then update `{field}`", f"Remove `{name}` from `patterns`"),
                related=(Related(component, "contradicts the pattern", field),),
                key=name,
            )
