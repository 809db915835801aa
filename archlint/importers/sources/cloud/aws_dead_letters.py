"""Finds the dead letter queues and destinations of functions. Lambda uses them only for asynchronous calls.

Source: AWS Lambda developer guide, "Capturing records of Lambda asynchronous invocations".
"""

from __future__ import annotations

from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.drafting.verdicts import state_verdicts
from archlint.importers.sources.cloud.topics import ALARMS
from archlint.production.values import Value
from archlint.production.verdicts import NoEffect

POLLED_EVENTS = ("SQS", "Kinesis", "DynamoDB", "MSK", "MQ", "DocumentDB")
"""Events of SAM that become an event source mapping."""
_POLLED_SERVICES = ("sqs.amazonaws.com", "kinesis.amazonaws.com", "dynamodb.amazonaws.com")
"""These services need no permission to invoke a function, but are often given one."""
_MAPPING = "aws_lambda_event_source_mapping"
_INVOKE_CONFIG = "aws_lambda_function_event_invoke_config"
_ALIASES = ("aws_lambda_alias", "aws_lambda_version")
_SEND_NO_EVENT = (
    _MAPPING, _INVOKE_CONFIG, *_ALIASES, *ALARMS, "aws_lambda_provisioned_concurrency_config",
    "aws_lambda_function_url", "aws_cloudwatch_log_group", "AWS::Logs::LogGroup", "aws_cloudwatch_dashboard",
    "AWS::CloudWatch::Dashboard",
)  # fmt: skip
"""Any other resource that names a function may invoke it asynchronously."""


def state_unused_dead_letters(cloud: Cloud) -> None:
    """Mark the dead letter queue and failure destination of a function as without effect if no event can reach them."""
    for function in cloud.of("aws_lambda_function"):
        settings = failure_settings(function, cloud)
        reason = _why_unused(function, cloud) if settings else None
        if reason is not None and function.component is not None:
            verdicts = [NoEffect(str(setting.part.name), reason, setting.origin) for setting in settings]
            state_verdicts(function.component, verdicts)


def failure_settings(function: Resource, cloud: Cloud) -> list[Value]:
    """Return the dead letter and on-failure settings that a Lambda function has."""
    settings = [function.get("dead_letter_config", "dead_letter_queue")]
    settings += (
        config.at("destination_config").get("on_failure") for config in cloud.attached(function, _INVOKE_CONFIG)
    )
    return [setting for setting in settings if any(setting.block().values())]


def success_settings(function: Resource, cloud: Cloud) -> list[Value]:
    """Return the on-success settings that a Lambda function has."""
    configs = cloud.attached(function, _INVOKE_CONFIG)
    return list(filter(None, (config.at("destination_config").get("on_success") for config in configs)))


def destinations_of(function: Resource, cloud: Cloud) -> list[Resource]:
    """Return the resources to which Lambda sends the failed events and the results of a function."""
    settings = (*failure_settings(function, cloud), *success_settings(function, cloud))
    return [target for setting in settings for target in cloud.reached(setting.block())]


def is_only_synchronous(function: Resource, cloud: Cloud) -> bool:
    """Return whether every trigger of a function waits for it, so that Lambda uses none of its destinations."""
    return _why_unused(function, cloud) is not None


def _why_unused(function: Resource, cloud: Cloud) -> str | None:
    """Return why a function's dead letter settings, which only apply to asynchronous invocations, have no effect.

    The reason is "polled" if Lambda polls a queue or stream that has no dead letter destination of its own, and
    otherwise "not-asynchronous". Return None if something may invoke the function asynchronously, or if no trigger is
    known.
    """
    users: list[Resource] = []
    for function_or_alias in (function, *cloud.attached(function, *_ALIASES)):
        users += cloud.users_of(function_or_alias)
    sam_events = [(event.get("Type").text(), event.get("Properties")) for event in function.get("Events").values()]

    if any(map(_may_send_events, users)):
        return None
    if any(kind not in (*POLLED_EVENTS, "Api", "HttpApi") for kind, _ in sam_events):
        return None
    for (_, target), gateway_waits in cloud.awaited.items():
        if target is function.component and not gateway_waits:
            return None

    mappings = [user.body for user in users if user.type == _MAPPING]
    mappings += (properties for kind, properties in sam_events if kind in POLLED_EVENTS)
    if any(_has_no_dead_letters(mapping, cloud) for mapping in mappings):
        return "polled"
    has_url = any(user.type == "aws_lambda_function_url" for user in users)
    return "not-asynchronous" if mappings or sam_events or has_url else None


def _may_send_events(user: Resource) -> bool:
    """Return whether a resource that names a function may invoke it asynchronously."""
    if user.type in ("aws_lambda_permission", "AWS::Lambda::Permission"):
        return user.get("principal").text() not in _POLLED_SERVICES
    return user.type not in _SEND_NO_EVENT


def _has_no_dead_letters(mapping: Value, cloud: Cloud) -> bool:
    """Return whether the source of an event source mapping certainly has no destination for failed messages."""
    # For a stream it is set on the mapping, for a queue on the queue.
    is_stream = bool(mapping.get("starting_position").text())
    if is_stream:
        return not mapping.at("destination_config", "on_failure")
    queue = cloud.single(mapping.get("event_source_arn", "Queue"), "aws_sqs_queue")
    if queue is None:
        return False
    if queue.scope in cloud.hidden_sources:  # a redrive policy for an unknown queue may be for this one
        return False
    return queue.is_unset("redrive_policy") and not cloud.attached(queue, "aws_sqs_queue_redrive_policy")
