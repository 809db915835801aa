"""Finds messages that only trigger notifications, files and indexing, so losing one corrupts no other datastore."""

from __future__ import annotations

from archlint.analysis.memo import once
from archlint.analysis.primitives.effects import effects_of_message, publishes_of_message
from archlint.analysis.primitives.message_loss import must_be_kept
from archlint.analysis.requests.objectives import Objectives
from archlint.analysis.requests.units import request_makes
from archlint.analysis.technology import is_notice, is_search_index, keeps_objects, reached_by
from archlint.system.elements import Call, Component, Consume, Datastore, Flow, Publish, System, Topic, stated


def starts_only_side_work(publish: Publish, objectives: Objectives) -> bool:
    """Return whether each consumer only sends notices, or writes buckets, indexes or the publisher's own stores.

    It is False without a declared consumer, and where a tier, a guarantee or a `completion` shows that the work
    matters.
    """
    topic = publish.topic
    if topic is None or must_be_kept(publish.publisher, topic):
        return False
    written_by_consumers = _records_written_behind(topic, objectives)
    if written_by_consumers is None:
        return False
    written_by_publisher = (store for call in publish.publisher.calls if call.writes for store in reached_by(call))
    publisher_stores = (store for store in written_by_publisher if isinstance(store, Datastore))
    if not written_by_consumers.issubset(publisher_stores):
        return False
    return all(request_makes(publish, flow) is False for flow in _critical_flows(publish.system))


@once
def _critical_flows(system: System) -> list[Flow]:
    return [flow for flow in system.flows.values() if flow.spec.tier == "critical"]


@once
def _records_written_behind(topic: Topic, objectives: Objectives) -> frozenset[Component] | None:
    """Return the components that the topic's consumers write to, excluding notifications, buckets and indexes.

    Return None if the topic has no consumers, or their work may matter for another reason.
    """
    if not topic.consumers:
        return None
    if any(_may_matter(consume, objectives) for consume in topic.consumers):
        return None
    written: list[Component] = []
    for consume in topic.consumers:
        for call in effects_of_message(consume):
            if not _sends_notice(call):
                written += reached_by(call)
    return frozenset(target for target in written if not keeps_objects(target) and not is_search_index(target))


def _may_matter(consume: Consume, objectives: Objectives) -> bool:
    """Return whether the consumer may be important: it publishes, is critical, has an SLO or writes vital data."""
    if publishes_of_message(consume) or must_be_kept(consume.consumer):
        return True
    if objectives.completion_of_messages(consume) or stated(consume.consumer.spec, "slo.completion") is not None:
        return True
    effects = effects_of_message(consume)
    if not any(call.writes or _sends_notice(call) for call in effects):
        return True  # nothing shows what the consumer is for
    return any(not targets or must_be_kept(*targets) for targets in map(reached_by, effects))


def _sends_notice(call: Call) -> bool:
    return bool(call.targets) and all(is_notice(call, target) for target in call.targets)
