"""Treats queues, topics and streams as topics of brokers: their references, consumers and dead letters."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.importers.drafting.draft import Component, Statement
from archlint.importers.drafting.resources import Cloud, Resource, topic_name
from archlint.importers.sources.cloud.facts import state_seconds
from archlint.production.identity import Address
from archlint.production.model import Production
from archlint.production.parts import Origin
from archlint.production.values import Value


def topic_of(resource: Resource) -> str:
    """Return the reference `broker/topic` of a queue, topic, stream or bus."""
    assert resource.component is not None
    return f"{resource.component.name}/{topic_name(resource)}"


def is_topic(resource: Resource) -> bool:
    """Return whether the resource is a queue, topic, stream or bus that is drafted as a broker with one topic."""
    return resource.component is not None and resource.component.section == "brokers" and resource.type in TOPICS


def queue_names(addresses: Mapping[str, Address], production: Production) -> set[str]:
    """Return the names of the brokers that are a single queue, topic, stream or bus."""
    topics = {resource.address for resource in production.resources if resource.type in TOPICS}
    return {name for name, address in addresses.items() if address in topics}


TOPICS = frozenset(
    {
        "aws_sqs_queue", "aws_sns_topic", "aws_kinesis_stream", "aws_cloudwatch_event_bus", "google_pubsub_topic",
        "google_cloud_tasks_queue", "aws_kinesis_firehose_delivery_stream", "azurerm_eventgrid_topic",
        "azurerm_eventgrid_system_topic", "azurerm_storage_queue",
    }
)  # fmt: skip
ALARMS = ("aws_cloudwatch_metric_alarm", "AWS::CloudWatch::Alarm")
ONLY_NAME_QUEUES = (
    "aws_sqs_queue", "aws_iam_", "aws_cloudwatch_dashboard", "AWS::SQS::", "AWS::IAM::", "AWS::CloudWatch::Dashboard",
    *ALARMS,
)  # fmt: skip
"""Prefixes of resource types that may name a dead letter queue, but neither send to it nor consume from it."""


def dead_letter(queue: Resource, cloud: Cloud) -> tuple[Resource | None, Origin]:
    """Return the dead letter queue of an SQS queue, or None, and the origin of that fact."""
    for holder in (queue, *cloud.attached(queue, "aws_sqs_queue_redrive_policy")):
        policy = holder.get("redrive_policy")
        for target in cloud.reached(policy.embedded() or policy, "aws_sqs_queue"):
            if target is not queue and target.component is not None:
                return target, policy.origin
    return None, queue.origin


def max_receive_count(queue: Resource, cloud: Cloud) -> Value | None:
    """Return the `maxReceiveCount` of a queue's redrive policy, or None if it has none."""
    for holder in (queue, *cloud.attached(queue, "aws_sqs_queue_redrive_policy")):
        count = holder.get("redrive_policy").embedded().get("maxReceiveCount")
        if (count.integer() or 0) > 0:
            return count
    return None


def consume(consumer: Component, source: Resource, origin: Origin, cloud: Cloud, topic: str = "") -> Statement | None:
    """Add and return a consumer of `source`; for SQS, with its lease, delivery limit and dead letter queue.

    A component that cannot consume, such as a queue that a topic feeds, gets a dependency instead. Returns None if the
    source has no component, or is the consumer itself.
    """
    if source.component is None or source.component is consumer:
        return None
    if consumer.section != "services" or source.component.section != "brokers" or not (topic or is_topic(source)):
        return consumer.depend(source.component.name, origin)
    if topic:
        source.component.topic(topic, origin)
    item = consumer.item("consumes", f"{source.component.name}/{topic}" if topic else topic_of(source), origin)
    if source.type == "aws_sqs_queue":
        state_queue_delivery(item, source, cloud)
    return item


def state_queue_delivery(consumer: Statement, queue: Resource, cloud: Cloud) -> None:
    """Set the lease, delivery limit and dead letter queue of an SQS queue on a consumer."""
    state_seconds(consumer, "lease", queue.get("visibility_timeout_seconds", "visibility_timeout"))
    max_receives = max_receive_count(queue, cloud)
    if max_receives is not None:
        consumer.state("max_deliveries", max_receives.integer(), max_receives.origin)
    target, policy_origin = dead_letter(queue, cloud)
    if target is not None:
        consumer.state("dead_letter", topic_of(target), policy_origin)


def has_managed_key(resource: Resource) -> bool:
    """Return whether a queue or topic is encrypted with the key that AWS manages, which other services may not use."""
    return (resource.get("kms_master_key_id").template() or "").endswith(("alias/aws/sns", "alias/aws/sqs"))
