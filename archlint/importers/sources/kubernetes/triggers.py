"""Drafts consumers from KEDA triggers: a workload that scales by a queue consumes that queue."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.importers.drafting.addresses import addresses
from archlint.importers.drafting.declared import links_from, settings_of
from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.names import as_name
from archlint.importers.sources.kubernetes.configuration import environment
from archlint.importers.sources.kubernetes.directory import Directory
from archlint.importers.sources.kubernetes.scaling import TRIGGERS
from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.production.objects import Objects
from archlint.production.parts import Part
from archlint.production.workloads import SCALED_OBJECT

_QUEUE_NAME_KEYS = {"kafka": "topic", "apache-kafka": "topic", "rabbitmq": "queueName"}
"""The triggers whose broker can run in the same cluster, each with the key that names its queue or topic."""


def state_consumers(objects: Objects, workloads: Sequence[Workload], directory: Directory, draft: Draft) -> None:
    """Add a consumer for each KEDA queue trigger whose broker is in the files, and a note for the others."""
    workloads_by_key = {
        (workload.namespace, workload.item.plain_kind, workload.item.name): workload for workload in workloads
    }
    for scaled_object in objects.of(SCALED_OBJECT):
        target = scaled_object.spec["scaleTargetRef"]
        key = scaled_object.namespace, target["kind"].text() or "Deployment", target["name"].text() or ""
        workload = workloads_by_key.get(key)
        if workload is None or workload.section != "services":
            continue
        triggers = list(scaled_object.spec["triggers"].each())
        for trigger in triggers:
            _state_consumer(trigger, workload, objects, directory, draft)
        if triggers and all(map(_stops_at_partitions, triggers)):
            workload.at.entry(
                "settings", "allowIdleConsumers", False, triggers[0].origin.noted("standard KEDA behaviour")
            )


def _state_consumer(trigger: Part, workload: Workload, objects: Objects, directory: Directory, draft: Draft) -> None:
    """Record that a workload consumes the queue of a KEDA trigger, or add a note if the queue can't be found."""
    metadata = trigger["metadata"]
    trigger_type = trigger["type"].text() or ""
    queue = metadata[_QUEUE_NAME_KEYS.get(trigger_type, "")]
    topic = as_name(queue.text() or "")
    group = metadata["consumerGroup"]

    hosts = _broker_hosts(metadata, workload, objects)
    broker_names = (directory.component(host, workload.namespace) for host in hosts)
    broker = draft.find(next((name for name in broker_names if name is not None), ""))
    declared = [link for link in links_from(workload.at, "consumes", draft) if link.topic == topic]

    if topic and broker is not None and broker.section == "brokers":
        broker.topic(topic, queue.origin)
        consumed = workload.at.item("consumes", f"{broker.name}/{topic}", queue.origin)
        consumed.state("group", group.text(), group.origin)
    elif topic and len(declared) == 1:  # the broker isn't in the files, but the manifest declares this consumer
        settings_of(declared[0], queue.origin, draft).state("group", group.text(), group.origin)
    elif TRIGGERS.get(trigger_type) == "queue":
        problem = f"'{workload.name}' scales on a queue ({trigger_type}) that wasn't imported"
        message = f"{problem}. Declare the queue under `consumes` in a manifest"
        subjects = [workload.name, trigger_type]
        draft.note(message, trigger.origin, kind="undrafted-queue", subjects=subjects, label=trigger_type)


def _stops_at_partitions(trigger: Part) -> bool:
    """Return whether a Kafka trigger scales to at most the topic's partitions: `allowIdleConsumers` is off."""
    idle = trigger["metadata"]["allowIdleConsumers"]
    is_of_topic = _QUEUE_NAME_KEYS.get(trigger["type"].text() or "") == "topic" and bool(trigger["metadata"]["topic"])
    return is_of_topic and (not idle or str(idle.value).lower() == "false")


def _broker_hosts(metadata: Part, workload: Workload, objects: Objects) -> Iterator[str]:
    """Yield the broker hosts of a trigger, from its metadata or from the workload's variable that it names."""
    variables = {name: text for name, text, _ in environment(workload.main, workload.namespace, objects)}
    for key in ("bootstrapServers", "host"):
        text = metadata[key].text() or variables.get(metadata[f"{key}FromEnv"].text() or "")
        yield from (address.host for address in addresses(text or ""))
