"""Drafts the attributes that are above a hard limit as settings, so that they are compared like a manifest's.

Values within their limits are left out. They either matter to no check, or another module drafts them as a field.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from archlint.analysis.limits.configured_values import exceeds_a_cap
from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.resources import Cloud, Resource, topic_name
from archlint.importers.sources.cloud.facts import state_setting
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.technology import Technology
from archlint.production.values import Value

_RDS = {
    "backup_retention_period": "BackupRetentionPeriod",
    "allocated_storage": "AllocatedStorage",
    "max_allocated_storage": "MaxAllocatedStorage",
}
_CACHED_METHODS = {"method_settings.cache_ttl_in_seconds": "CacheTtlInSeconds"}
_REDRIVE = {"redrive_policy.maxReceiveCount": "maxReceiveCount"}

_CAPPED_ATTRIBUTES: Mapping[str, Mapping[str, str]] = {
    "aws_api_gateway_method_settings": {"settings.cache_ttl_in_seconds": "CacheTtlInSeconds"},
    "aws_api_gateway_rest_api": _CACHED_METHODS,
    "aws_api_gateway_stage": _CACHED_METHODS,
    "aws_db_instance": _RDS,
    "aws_db_proxy": {"idle_client_timeout": "IdleClientTimeout"},
    "aws_docdb_cluster": {"backup_retention_period": "BackupRetentionPeriod"},
    "aws_kinesis_stream": {"max_record_size_in_kib": "MaxRecordSizeInKiB"},
    "aws_lambda_function": dict.fromkeys(("ephemeral_storage.size", "ephemeral_storage_size"), "EphemeralStorage"),
    "aws_lb_listener": {"tcp_idle_timeout_seconds": "tcp.idle_timeout.seconds"},
    "aws_rds_cluster": {**_RDS, "serverlessv2_scaling_configuration.max_capacity": "max_capacity"},
    "aws_sns_topic": {"maximum_message_size": "MaximumMessageSize"},
    "aws_sqs_queue": {
        **_REDRIVE,
        "delay_seconds": "DelaySeconds",
        "max_message_size": "MaximumMessageSize",
        "maximum_message_size": "MaximumMessageSize",
        "receive_message_wait_time_seconds": "ReceiveMessageWaitTimeSeconds",
        "receive_wait_time_seconds": "ReceiveMessageWaitTimeSeconds",
        "visibility_timeout": "VisibilityTimeout",
        "visibility_timeout_seconds": "VisibilityTimeout",
    },
    "aws_sqs_queue_redrive_policy": _REDRIVE,
    "azurerm_mssql_database": {"short_term_retention_policy.retention_days": "retentionDays"},
    "google_cloud_run_v2_job": {"template.task_count": "taskCount", "template.template.max_retries": "maxRetries"},
    "google_container_cluster": {"default_max_pods_per_node": "maxPodsPerNode"},
    "google_container_node_pool": {"max_pods_per_node": "maxPodsPerNode"},
    "google_pubsub_subscription": {
        "ack_deadline_seconds": "ackDeadlineSeconds",
        "dead_letter_policy.max_delivery_attempts": "maxDeliveryAttempts",
        "message_retention_duration": "messageRetentionDuration",
    },
    "google_sql_database_instance": {
        "settings.backup_configuration.transaction_log_retention_days": "transactionLogRetentionDays"
    },
}
"""By resource type: the path of each attribute, which also matches CloudFormation's, and the catalogue's key."""

_PARENT_ATTRIBUTES = ("rest_api_id", "queue_url", "load_balancer_arn", "cluster", "topic")
"""The attributes with which a resource that is no component names the one that it configures."""


def state_capped_values(cloud: Cloud) -> None:
    """Copy each attribute that exceeds a provider's hard limit to `settings`, so that a check reports it."""
    catalogue = Catalogue()
    for resource in cloud.of(*_CAPPED_ATTRIBUTES):
        owner = resource if resource.component else cloud.single(resource.get(*_PARENT_ATTRIBUTES))
        if owner is None or owner.component is None or not resource.count:
            continue
        for path, key in _CAPPED_ATTRIBUTES[resource.type].items():
            for value in _values_at(resource.body, path):
                technology = catalogue.technology(str(owner.component.stated("technology")).partition("@")[0])
                if technology is not None and exceeds_a_cap(value.text(), key, technology):
                    setting_name = _name_as_written(value, key, technology)
                    _state_on_component_or_topic(owner, owner.component, setting_name, value)


def _values_at(holder: Value, path: str) -> Iterator[Value]:
    """Yield the values at a dotted path, through repeated blocks and embedded JSON."""
    name, _, rest = path.partition(".")
    value = holder.get(name)
    if rest:
        for block in value.embedded().blocks():
            yield from _values_at(block, rest)
    elif value:
        yield value


def _name_as_written(value: Value, key: str, technology: Technology) -> str:
    """Return the attribute's own name if the catalogue knows it, so that the fix names it. Otherwise return the key."""
    name = str(value.part.name)
    known = technology.key_named(name)
    return name if known is not None and known.key == key else key


def _state_on_component_or_topic(owner: Resource, component: Component, name: str, value: Value) -> None:
    holder = component.topic(topic_name(owner), owner.origin) if component.section == "brokers" else component
    state_setting(holder, name, value)
