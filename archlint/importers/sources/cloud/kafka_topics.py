"""Drafts the Kafka topics that Terraform manages, through the provider of any vendor."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.facts import state_count

_CLUSTERS = ("aws_msk_cluster", "aws_msk_serverless_cluster")
_TECHNOLOGIES = {
    "aiven_kafka_topic": "kafka",
    "aws_msk_topic": "msk",
    "confluent_kafka_topic": "confluent",
    "google_managed_kafka_topic": "kafka",
    "kafka_topic": "kafka",
}


def _draft_topic(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Add a Kafka topic to its broker, with its partitions and replication factor."""
    name = as_name(resource.get("topic_name", "topic_id", "name").text() or resource.label)
    if not name or not resource.count:
        return
    topic = _broker_of(resource, cloud, draft).topic(name, resource.origin)
    state_count(topic, "partitions", resource.get("partitions", "partitions_count", "partition_count"), 1)
    state_count(topic, "replication_factor", resource.get("replication_factor", "replication"), 1)


def _broker_of(topic: Resource, cloud: Cloud, draft: Draft) -> Component:
    """Return the broker of a topic: the cluster that it names, or the only cluster for a provider that names none.

    Otherwise add and return a broker that other files deploy.
    """
    cluster = cloud.single(topic.get("cluster_arn"), *_CLUSTERS)
    if cluster is None and topic.type == "kafka_topic":  # this provider's topics don't name their cluster
        clusters = list(cloud.of(*_CLUSTERS))
        cluster = clusters[0] if len(clusters) == 1 else None
    if cluster is not None and cluster.component is not None:
        return cluster.component
    slug = _TECHNOLOGIES[topic.type]
    namesake = draft.find(slug)
    is_name_taken = namesake is not None and namesake.section != "brokers"
    broker = draft.component("brokers", f"{slug}-topics" if is_name_taken else slug, topic.origin)
    broker.state("technology", slug, topic.origin, default=True)
    return broker


RELATIONS: Mapping[str, Callable[[Resource, Cloud, Draft], None]] = dict.fromkeys(_TECHNOLOGIES, _draft_topic)
