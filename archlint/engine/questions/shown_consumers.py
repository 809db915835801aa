"""Finds the consumers that deployment files show, although the imported system has no `consumes` entry for them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import cache, lru_cache

from msgspec import Struct

from archlint.common.name_words import words_of_name
from archlint.knowledge.parsing import rows_of
from archlint.knowledge.words import word_set
from archlint.production.identity import KUBERNETES
from archlint.system.elements import Service, Topic
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.production.objects import Object
lazy from archlint.production.resources import Resource

_SCALERS = ("ScaledObject.keda.sh", "ScaledJob.keda.sh")
_Setting = tuple[str, str]
"""The name and value of a variable, an option or a trigger's key."""


class ShownConsumer(Struct, frozen=True):
    """What consumes a topic according to the files. `service` is None unless it is a service of this system."""

    service: Service | None


def shown_consumer(topic: Topic, draft: JoinedManifest) -> ShownConsumer | None:
    """Return the consumer that a subscription, a KEDA trigger or a worker's settings show, or None."""
    resources = _resources_of(topic, draft)
    for resource in draft.production.resources if resources else ():
        if _passes_on(resource, resources):
            return ShownConsumer(_service_named_by(resource, topic, draft))
    names = _names_of(topic, resources, draft)
    for scaler in draft.production.objects.of(*_SCALERS):
        service = _service_scaled_by(scaler, topic, draft)
        if any(_names_any(text, names) for text in _queues_of_triggers(scaler, service, draft)):
            return ShownConsumer(service)
    for service in topic.system.services.values():
        if _is_configured_to_consume(service, topic, names, draft):
            return ShownConsumer(service)
    return None


def _resources_of(topic: Topic, draft: JoinedManifest) -> list[Resource]:
    """Return the cloud resources that stand for a topic: its broker, and its own resource inside a namespace."""
    address = draft.addresses.get(topic.broker.name)
    brokers = [resource for resource in draft.production.resources if resource.address == address]
    broker_ids = {broker.id for broker in brokers}
    named = (resource for resource in draft.production.resources if resource.get("name").text() == topic.path[-1])
    inside = [resource for resource in named if not broker_ids.isdisjoint(resource.get("namespace_id").targets())]
    return inside or (brokers if len(topic.broker.topics) == 1 else [])


@cache
def _subscription_types() -> dict[str, list[tuple[list[str], list[str]]]]:
    """Return by resource type the attributes that refer to a topic, and those of which one must be set."""
    types: dict[str, list[tuple[list[str], list[str]]]] = {}
    for resource_type, references, needed in rows_of("subscriptions.tsv"):
        types.setdefault(resource_type, []).append((references.strip("-").split(), needed.strip("-").split()))
    return types


def _passes_on(resource: Resource, topics: Sequence[Resource]) -> bool:
    """Return whether a resource is an enabled subscription, mapping or rule for one of the topics."""
    for references, needed in _subscription_types().get(resource.type, ()):
        if _is_disabled(resource) or (needed and not resource.get(*needed)):
            continue
        is_topic_itself = not references and any(resource is topic for topic in topics)
        if is_topic_itself or any(_refers_to(resource, reference, topics) for reference in references):
            return True
    return False


def _is_disabled(resource: Resource) -> bool:
    state = resource.get("state", "desired_state").text()
    return resource.get("enabled", "is_enabled").flag() is False or state in ("DISABLED", "STOPPED")


def _refers_to(resource: Resource, attribute: str, topics: Sequence[Resource]) -> bool:
    """Return whether an attribute refers to one of the topics, or else has its name."""
    *blocks, key = attribute.split(".")
    value = resource.at(*blocks).get(key)
    if targets := value.targets():
        return any(topic.id in targets for topic in topics)
    return any(topic.physical is not None and topic.physical == value.text() for topic in topics)


def _service_named_by(subscription: Resource, topic: Topic, draft: JoinedManifest) -> Service | None:
    """Return a service that a subscription or trigger refers to, or None."""
    targets = subscription.body.targets()
    addresses = {resource.address for resource in draft.production.resources if resource.id in targets}
    services = topic.system.services.values()
    return next((service for service in services if draft.addresses.get(service.name) in addresses), None)


def _names_of(topic: Topic, resources: Sequence[Resource], draft: JoinedManifest) -> set[str]:
    """Return the names by which a consumer may be given the topic: its own, and those of its subscriptions."""
    subscriptions = (
        resource
        for resource in draft.production.resources
        if resource.type.endswith("_subscription")
        and any(_refers_to(resource, attribute, resources) for attribute in ("topic", "topic_id"))
    )
    names = (resource.physical or resource.get("name").text() for resource in (*resources, *subscriptions))
    return {str(topic.path[-1]), *filter(None, names)}


def _service_scaled_by(scaler: Object, topic: Topic, draft: JoinedManifest) -> Service | None:
    workload = KUBERNETES, scaler.namespace, scaler.spec["scaleTargetRef"]["name"].text()
    for name, address in draft.addresses.items():
        if (address.format, address.scope, address.name) == workload and name in topic.system.services:
            return topic.system.services[name]
    return None


def _queues_of_triggers(scaler: Object, service: Service | None, draft: JoinedManifest) -> Iterator[str]:
    """Yield the names and addresses of the queues that a KEDA object scales on."""
    variables = dict(_settings_of(service, draft)) if service else {}
    for trigger in scaler.spec["triggers"].each():
        for key, part in trigger["metadata"].items():
            if _has_word(key, "setting for a queue"):
                text = part.text() or ""
                yield variables.get(text, "") if key.endswith("FromEnv") else text


def _is_configured_to_consume(service: Service, topic: Topic, names: set[str], draft: JoinedManifest) -> bool:
    """Return whether a setting names the topic as the service's input, or the service is a worker with no other."""
    if any(publish.topic is topic for publish in service.publishes):
        return False
    settings = list(_settings_of(service, draft))
    queues = [(key, text) for key, text in settings if _has_word(key, "setting for a queue")]
    keys_of_topic = [key for key, text in queues if _names_any(text, names)]
    if any(_has_word(key, "setting for an input") for key in keys_of_topic):
        return True
    has_group = any(_is_consumer_group(key) for key, _ in settings)
    if service.consumes or not (has_group or _has_word(service.name, "name of a consumer")):
        return False
    inputs = [text for key, text in queues if not _has_word(key, "setting for an output")]
    if keys_of_topic:
        others = (other for other in topic.system.topics.values() if other is not topic)
        other_names = {str(other.path[-1]) for other in others} - names
        has_other_input = any(_names_any(text, other_names) for text in inputs)
        return any(_names_any(text, names) for text in inputs) and not has_other_input
    # The address is not known before the deploy, but the files show which queue it refers to.
    return bool(inputs) and _needed_topics(service) == {topic}


def _is_consumer_group(key: str) -> bool:
    words = words_of_name(key, digits="drop")
    return "group" in words and ("consumer" in words or "kafka" in words)


def _needed_topics(service: Service) -> set[Topic]:
    """Return the topics that a service depends on, and those of the brokers that it depends on."""
    topics: set[Topic] = set()
    for target in (target for edge in service.outgoing if edge.kind == "depends_on" for target in edge.targets):
        topics.update([target] if isinstance(target, Topic) else getattr(target, "topics", {}).values())
    return topics


def _settings_of(service: Service, draft: JoinedManifest) -> Iterator[_Setting]:
    """Yield a service's variables, and the options of its command."""
    for program in draft.programs_of(service.name):
        yield from ((name, value.text) for name, value in program.environment.variables.items())
        words = [word.text for word in (*(program.entrypoint or ()), *(program.command or ()))]
        for word, following in zip(words, [*words[1:], ""], strict=False):
            if word.startswith("--"):
                option, _, value = word.partition("=")
                yield option, value or following


def _names_any(text: str, names: set[str]) -> bool:
    """Return whether a value is one of the names, or a URL, ARN or list with one."""
    return any(re.split("[/:]", item.strip())[-1] in names for item in text.split(","))


@lru_cache(maxsize=4096)
def _has_word(name: str, list_name: str) -> bool:
    return not word_set(list_name).isdisjoint(words_of_name(name, digits="drop"))
