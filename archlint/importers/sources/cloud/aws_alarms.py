"""Reads CloudWatch alarms, which `production/verdicts/alarms.py` checks."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase

from archlint.importers.drafting.resources import MONITOR, Cloud, Resource
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.cloud.topics import ALARMS, ONLY_NAME_QUEUES, dead_letter, has_managed_key
from archlint.knowledge.words import word_list
from archlint.manifest.fast_path.specs import spec_of
from archlint.production.monitoring import Alarm, Monitoring, Series
from archlint.production.values import Value, plain

_FILTERS = ("aws_cloudwatch_log_metric_filter", "AWS::Logs::MetricFilter")
_SCALING = ("aws_autoscaling_policy", "aws_appautoscaling_policy")
_COMPARISONS = {
    "GreaterThanThreshold": "above", "GreaterThanOrEqualToThreshold": "at-or-above",
    "LessThanThreshold": "below", "LessThanOrEqualToThreshold": "at-or-below",
}  # fmt: skip
_ATTRIBUTE = re.compile(r"\$\{([^{}.]+)(?:\.(\w+))?\}")
_ID_FORMS = {
    "aws_lb": "arn", "aws_lb_target_group": "arn", "aws_sns_topic": "arn", "aws_ecs_service": "arn",
    "aws_sqs_queue": "url",
}  # fmt: skip
"""By resource type: the form of the identifier that both `id` of Terraform and `Ref` of CloudFormation give."""
_BOUNDS = {
    "AWS/Lambda/Duration": ("FunctionName", "aws_lambda_function", ("timeout",), 1000),
    "AWS/ApplicationELB/TargetResponseTime": ("LoadBalancer", "aws_lb", ("idle_timeout",), 1),
    "AWS/SQS/ApproximateAgeOfOldestMessage": (
        "QueueName", "aws_sqs_queue", ("message_retention_seconds", "message_retention_period"), 1,
    ),
}  # fmt: skip
"""Metrics that a setting bounds: dimension, resource type, names of the setting, and metric units per second."""
_WATCHED = {"QueueName": "aws_sqs_queue", "DBInstanceIdentifier": "aws_db_instance"}


def monitoring_of(cloud: Cloud, repositories: Sequence[Repository]) -> Monitoring[Resource] | None:
    """Return the CloudWatch alarms and the resources that they may watch.

    Returns None if the files have no alarms: the monitoring is then elsewhere.
    """
    if not (alarms := list(cloud.of(*ALARMS))):
        return None
    filters = _log_filter_metrics(cloud)
    # A dead-letter queue is unconsumed if only resources that can't read from it refer to it.
    users = (other for other in cloud if not other.type.startswith((*ONLY_NAME_QUEUES, "aws_sns_topic_subscription")))
    unconsumed_ids = cloud.dead_letters - {id for other in users for id in other.body.targets()}
    unconsumed = [queue for queue in cloud.of("aws_sqs_queue") if queue.id in unconsumed_ids]
    patterns = _names_in_monitors(cloud, repositories) if unconsumed else set()
    return Monitoring(
        alarms=tuple(_read_alarm(resource, filters, cloud) for resource in alarms),
        resources=tuple(cloud),
        dead_letters=tuple(queue for queue in unconsumed if not _is_named_by(patterns, queue)),
        is_whole=not cloud.may_hide_alarms and all(alarm.is_complete and alarm.is_counted for alarm in alarms),
    )


def _names_in_monitors(cloud: Cloud, repositories: Sequence[Repository]) -> set[str]:
    """Return the words, wildcards and resource ids in other monitors, such as Datadog's or Prometheus rules."""
    monitors = [resource.body.part for resource in cloud if MONITOR.search(resource.type)]
    texts: list[str] = []
    for repository in repositories:
        monitors += (call.values for call in repository.production.inputs if MONITOR.search(str(call.address.modules)))
        paths = (path for path in repository.named("*.y*ml", "*.json", "*.rules") if not repository.purpose_of(path))
        files = (file for file in map(repository.file, paths) if file and "AWS::SQS::Queue" not in file.text)
        texts += (file.text for file in files if re.search("|".join(word_list("file of alert rules")), file.text))
    texts += (json.dumps(plain(monitor), indent=0) for monitor in monitors)
    queries = re.sub("|".join(word_list("prose of a monitor")), "", "\n".join(texts).lower())
    words = re.findall(r"[\w.*-]+", re.sub(r"\.[*+]|%", "*", queries))  # the wildcards of PromQL and NRQL
    watches_all = re.search("|".join(word_list("query on any queue")), queries)
    words += (id for monitor in monitors for id in Value(monitor, cloud).targets())
    return {"*"} if watches_all else {word for word in words if word.strip(".*-")}


def _is_named_by(patterns: set[str], queue: Resource) -> bool:
    name = str(plain(queue.get("name", "queue_name").part)).lower()
    return queue.id in patterns or any(fnmatchcase(name, pattern) for pattern in patterns)


def _read_alarm(resource: Resource, filters: Mapping[str, list[Value]], cloud: Cloud) -> Alarm:
    """Return the `Alarm` for a CloudWatch alarm resource: its metrics, and facts about its actions."""
    actions = resource.get("alarm_actions")
    topics = (cloud.single(action, "aws_sns_topic") for action in actions.blocks())
    return Alarm(
        resource,
        series=tuple(_series_of(resource, filters, cloud)),
        managed_keys=tuple(
            topic.get("kms_master_key_id") if topic and has_managed_key(topic) else None for topic in topics
        ),
        is_used=bool(cloud.users_of(resource)),
        scales=bool(cloud.reached(actions, *_SCALING)),
    )


def _log_filter_metrics(cloud: Cloud) -> dict[str, list[Value]]:
    """Return the metric transformations of all log filters, by "namespace/name" of the metric."""
    by_metric: dict[str, list[Value]] = {}
    for resource in cloud.of(*_FILTERS):
        for transformation in resource.get("metric_transformation", "metric_transformations").blocks():
            key = _metric_key(
                transformation.get("namespace", "metric_namespace"), transformation.get("name", "metric_name")
            )
            by_metric.setdefault(key, []).append(transformation)
    return {key: transformations for key, transformations in by_metric.items() if "${?}" not in key}


def _metric_key(namespace: Value, name: Value) -> str:
    """Return "namespace/name" of a metric, with `${?}` for an unknown part."""
    return f"{namespace.template() or '${?}'}/{name.template() or '${?}'}"


def _series_of(resource: Resource, filters: Mapping[str, list[Value]], cloud: Cloud) -> Iterator[Series]:
    """Yield each metric that an alarm watches, with its unit, statistic, threshold and dimensions."""
    queries = resource.get("metric_query", "metrics")
    is_computed = any(query.get("expression") for query in queries.blocks())
    for query in list(queries.blocks()) or [resource.body]:
        # Skip arithmetic on other queries. A search or an unknown expression may read metrics itself.
        if query.get("expression") and not re.search(r"SELECT|SEARCH", query.get("expression").template() or "SELECT"):
            continue
        values = _metric_values(query, resource)
        namespace = values.pop("namespace")
        key = _metric_key(namespace, values["metric"])
        dimensions = None if queries.is_hidden or query.get("expression") else _dimensions(values["dimensions"])
        facts: dict[str, object] = {
            "metric": re.sub(r"\$\{[^{}]*\}", "*", key),
            "unit": values["unit"].text(),
            "statistic": values["statistic"].text(),
            "fires": _COMPARISONS.get(resource.get("comparison_operator").text() or ""),
            "threshold": None if is_computed else _non_negative(values["threshold"].number()),
        }
        watched = _watched_resources(dimensions or {}, cloud)
        if dimensions is not None and resource.is_complete:
            facts |= _facts_from_resources(key, dimensions, watched, cloud)
        yield Series(
            spec_of("AlarmSpec", facts | _facts_from_log_filters(filters.get(key, []))), values, dimensions, watched
        )


def _metric_values(query: Value, alarm: Resource) -> dict[str, Value]:
    """Return the attributes of one metric of an alarm, however deeply Terraform or CloudFormation nests them."""
    stat = query.get("metric", "metric_stat").block() or query
    metric = stat.get("metric") or stat
    return {
        "metric": metric.get("metric_name"),
        "unit": stat.get("unit"),
        "statistic": stat.get("stat", "statistic", "extended_statistic"),
        "threshold": alarm.get("threshold"),
        "dimensions": metric.get("dimensions"),
        "namespace": metric.get("namespace"),
    }


def _watched_resources(dimensions: Mapping[str, Value], cloud: Cloud) -> dict[str, Resource | None]:
    """Return the queue or database that each dimension such as `QueueName` names, or None where it isn't found."""
    return {
        name: _find_resource(dimensions[name], type, cloud) for name, type in _WATCHED.items() if name in dimensions
    }


def _non_negative(number: float | None) -> float | None:
    """Return the number, as an int if it is whole; None if it is missing or negative."""
    if number is None or number < 0:
        return None
    return int(number) if number.is_integer() else number


def _dimensions(value: Value) -> dict[str, Value] | None:
    """Return the dimensions of a metric by name, or None if a name is not known."""
    # CloudFormation has a list of pairs, Terraform a mapping.
    if value.part.is_list:
        pairs = [(pair.get("Name").text() or "", pair.get("Value")) for pair in value.blocks()]
    else:
        pairs = list(value.items())
    # Looking up an absent key shows whether the mapping has hidden entries.
    if value.is_hidden or value.get("").is_hidden:
        return None
    if value.part.value == {}:  # its values may have been null
        return None
    return dict(pairs) if all(name.isalnum() for name, _ in pairs) else None


def _facts_from_log_filters(transformations: list[Value]) -> dict[str, object]:
    """Return `metric_unit` if the log filters of a metric agree on it, and `metric_max` if they all publish 1."""
    units = {"None" if not metric.get("unit") else metric.get("unit").text() for metric in transformations}
    only_counts = {metric.get("value", "metric_value").number() for metric in transformations} == {1}
    return {"metric_unit": units.pop() if len(units) == 1 else None, **({"metric_max": 1} if only_counts else {})}


def _facts_from_resources(
    metric: str, dimensions: Mapping[str, Value], named: Mapping[str, Resource | None], cloud: Cloud
) -> dict[str, object]:
    """Return the alarm's fields `on`, `dimensions`, `metric_max` and `only_redriven`, from the watched resources."""
    queue = named.get("QueueName")
    watched = queue or named.get("DBInstanceIdentifier")
    return {
        "on": watched.component.name if watched and watched.component else None,
        "dimensions": {name: _identifier_form(value, cloud) for name, value in dimensions.items()},
        "metric_max": _metric_maximum(metric, dimensions, cloud),
        "only_redriven": (queue is not None and _is_only_redriven(queue, cloud)) or None,
    }


def _find_resource(name: Value | None, type: str, cloud: Cloud) -> Resource | None:
    """Return the resource of this type that a dimension names, by reference or by physical name, or None."""
    return None if name is None else cloud.single(name, type) or cloud.named(type, name.text() or "")


def _identifier_form(value: Value, cloud: Cloud) -> str:
    """Return which kind of identifier a dimension holds: "arn", "url", "id", "path", "name" or "unknown"."""
    text = value.template() or "${?}"
    if text.startswith(("arn:", "https://")):
        return "arn" if text.startswith("arn:") else "url"
    if (match := _ATTRIBUTE.fullmatch(text)) is None:
        if "${" in text:
            return "unknown"
        return "path" if "/" in text else "name"
    # The value is a reference: `${resource.attribute}`, or `${resource}` for CloudFormation's `Ref`.
    resource_id, written_attribute = match.groups()
    resource = cloud.resource(resource_id)
    attribute = (written_attribute or "id").lower()
    if attribute.endswith("arn"):
        return "arn"
    if attribute.endswith("url"):
        return "url"
    if resource is None or attribute != "id":
        return "unknown"
    if resource.type == "aws_db_instance":  # since version 5 of the AWS provider, `id` is no longer its name
        return "id" if resource.aws_major >= 5 else "unknown"
    if written_attribute and resource.type == "aws_ecs_cluster":  # Terraform's `id` is its ARN, unlike `Ref`
        return "arn"
    return _ID_FORMS.get(resource.type, "unknown")


def _metric_maximum(metric: str, dimensions: Mapping[str, Value], cloud: Cloud) -> float | None:
    """Return the highest value that a metric can reach by a setting of its resource, such as a timeout, or None."""
    dimension, type, setting_names, units_per_second = _BOUNDS.get(metric, ("", "", (), 1))
    resource = _find_resource(dimensions.get(dimension), type, cloud)
    seconds = resource.get(*setting_names).number() if resource is not None and setting_names else None
    return _non_negative(seconds * units_per_second) if seconds else None


def _is_only_redriven(queue: Resource, cloud: Cloud) -> bool:
    """Return whether the queue gets messages only by the redrive policy of another queue."""
    # Functions, topics and rules send their dead letters, and CloudWatch counts that. So may any other resource that
    # has the queue's address.
    users = cloud.users_of(queue)
    dead_letter_queues = (dead_letter(source, cloud)[0] for source in cloud.of("aws_sqs_queue"))
    is_redriven = any(target is queue for target in dead_letter_queues)
    types_that_never_send = ONLY_NAME_QUEUES
    return is_redriven and all(user.type.startswith(types_that_never_send) for user in users)
