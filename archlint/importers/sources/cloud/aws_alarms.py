"""Reads the alarms of CloudWatch. `production/verdicts/alarms.py` judges them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.topics import ALARMS, ONLY_NAME_QUEUES, dead_letter, has_managed_key
from archlint.manifest.fast_path.specs import spec_of
from archlint.production.monitoring import Alarm, Monitoring, Series
from archlint.production.values import Value

_FILTERS = ("aws_cloudwatch_log_metric_filter", "AWS::Logs::MetricFilter")
_SCALING = ("aws_autoscaling_policy", "aws_appautoscaling_policy")
_FIRES = {
    "GreaterThanThreshold": "above", "GreaterThanOrEqualToThreshold": "at-or-above",
    "LessThanThreshold": "below", "LessThanOrEqualToThreshold": "at-or-below",
}  # fmt: skip
_ATTRIBUTE = re.compile(r"\$\{([^{}.]+)(?:\.(\w+))?\}")
_ID_FORMS = {
    "aws_lb": "arn", "aws_lb_target_group": "arn", "aws_sns_topic": "arn", "aws_ecs_service": "arn",
    "aws_sqs_queue": "url",
}  # fmt: skip
"""What both `id` of Terraform and `Ref` of CloudFormation give."""
_BOUNDS = {
    "AWS/Lambda/Duration": ("FunctionName", "aws_lambda_function", ("timeout",), 1000),
    "AWS/ApplicationELB/TargetResponseTime": ("LoadBalancer", "aws_lb", ("idle_timeout",), 1),
    "AWS/SQS/ApproximateAgeOfOldestMessage": (
        "QueueName", "aws_sqs_queue", ("message_retention_seconds", "message_retention_period"), 1,
    ),
}  # fmt: skip
"""Metrics that a setting bounds: the dimension and type of the resource, the setting, and units of the metric in it."""
_WATCHED = {"QueueName": "aws_sqs_queue", "DBInstanceIdentifier": "aws_db_instance"}


def monitoring_of(cloud: Cloud) -> Monitoring[Resource] | None:
    """None without alarms: the monitoring is then elsewhere."""
    if not (alarms := list(cloud.of(*ALARMS))):
        return None
    filters = _filters(cloud)
    users = (other for other in cloud if not other.type.startswith((*ONLY_NAME_QUEUES, "aws_sns_topic_subscription")))
    unread = cloud.dead_letters - {id for other in users for id in other.body.targets()}
    return Monitoring(
        alarms=tuple(_alarm(resource, filters, cloud) for resource in alarms),
        resources=tuple(cloud),
        dead_letters=tuple(queue for queue in cloud.of("aws_sqs_queue") if queue.id in unread),
        is_whole=not cloud.may_hide_alarms and all(alarm.is_complete and alarm.is_counted for alarm in alarms),
    )


def _alarm(resource: Resource, filters: Mapping[str, list[Value]], cloud: Cloud) -> Alarm:
    actions = resource.get("alarm_actions")
    topics = (cloud.single(action, "aws_sns_topic") for action in actions.blocks())
    return Alarm(
        resource,
        series=tuple(_series_of(resource, filters, cloud)),
        managed_keys=tuple(own.get("kms_master_key_id") if own and has_managed_key(own) else None for own in topics),
        is_used=bool(cloud.users_of(resource)),
        scales=bool(cloud.reached(actions, *_SCALING)),
    )


def _filters(cloud: Cloud) -> dict[str, list[Value]]:
    """What log filters publish, by namespace and name."""
    found: dict[str, list[Value]] = {}
    for resource in cloud.of(*_FILTERS):
        for made in resource.get("metric_transformation", "metric_transformations").blocks():
            key = _metric_key(made.get("namespace", "metric_namespace"), made.get("name", "metric_name"))
            found.setdefault(key, []).append(made)
    return {key: made for key, made in found.items() if "${?}" not in key}


def _metric_key(namespace: Value, name: Value) -> str:
    return f"{namespace.template() or '${?}'}/{name.template() or '${?}'}"


def _series_of(resource: Resource, filters: Mapping[str, list[Value]], cloud: Cloud) -> Iterator[Series]:
    queries = resource.get("metric_query", "metrics")
    is_computed = any(query.get("expression") for query in queries.blocks())
    for query in list(queries.blocks()) or [resource.body]:
        if query.get("expression") and not re.search(r"SELECT|SEARCH", query.get("expression").template() or "SELECT"):
            continue
        stat = query.get("metric", "metric_stat").block() or query
        metric = stat.get("metric") or stat
        values = {
            "metric": metric.get("metric_name"),
            "unit": stat.get("unit"),
            "statistic": stat.get("stat", "statistic", "extended_statistic"),
            "threshold": resource.get("threshold"),
            "dimensions": metric.get("dimensions"),
        }
        key = _metric_key(metric.get("namespace"), values["metric"])
        dimensions = None if queries.is_hidden or query.get("expression") else _dimensions(values["dimensions"])
        facts: dict[str, object] = {
            "metric": re.sub(r"\$\{[^{}]*\}", "*", key),
            "unit": values["unit"].text(),
            "statistic": values["statistic"].text(),
            "fires": _FIRES.get(resource.get("comparison_operator").text() or ""),
            "threshold": None if is_computed else _plain(values["threshold"].number()),
        }
        given = dimensions or {}
        named = {name: _named(given[name], type, cloud) for name, type in _WATCHED.items() if name in given}
        if dimensions is not None and resource.is_complete:
            facts |= _of_resources(key, dimensions, named, cloud)
        yield Series(spec_of("AlarmSpec", facts | _of_filters(filters.get(key, []))), values, dimensions, named)


def _plain(number: float | None) -> float | None:
    return None if number is None or number < 0 else int(number) if number.is_integer() else number


def _dimensions(value: Value) -> dict[str, Value] | None:
    """A mapping in Terraform, pairs in CloudFormation. None where a name is not known."""
    if value.part.is_list:
        pairs = [(pair.get("Name").text() or "", pair.get("Value")) for pair in value.blocks()]
    else:
        pairs = list(value.items())
    is_open = value.is_hidden or value.get("").is_hidden or value.part.value == {}  # its values may have been null
    return None if is_open or not all(name.isalnum() for name, _ in pairs) else dict(pairs)


def _of_filters(made: list[Value]) -> dict[str, object]:
    units = {"None" if not own.get("unit") else own.get("unit").text() for own in made}
    counts = {own.get("value", "metric_value").number() for own in made} == {1}
    return {"metric_unit": units.pop() if len(units) == 1 else None, **({"metric_max": 1} if counts else {})}


def _of_resources(
    metric: str, dimensions: Mapping[str, Value], named: Mapping[str, Resource | None], cloud: Cloud
) -> dict[str, object]:
    queue = named.get("QueueName")
    watched = queue or named.get("DBInstanceIdentifier")
    return {
        "on": watched.component.name if watched and watched.component else None,
        "dimensions": {name: _form(value, cloud) for name, value in dimensions.items()},
        "metric_max": _bound(metric, dimensions, cloud),
        "only_redriven": (queue is not None and _is_only_redriven(queue, cloud)) or None,
    }


def _named(name: Value | None, type: str, cloud: Cloud) -> Resource | None:
    return None if name is None else cloud.single(name, type) or cloud.named(type, name.text() or "")


def _form(value: Value, cloud: Cloud) -> str:
    text = value.template() or "${?}"
    if text.startswith(("arn:", "https://")):
        return "arn" if text.startswith("arn:") else "url"
    if (found := _ATTRIBUTE.fullmatch(text)) is None:
        return "unknown" if "${" in text else "path" if "/" in text else "name"
    resource, attribute = cloud.resource(found[1]), (found[2] or "id").lower()
    if attribute.endswith(("arn", "url")):
        return attribute[-3:]
    if resource is None or attribute != "id":
        return "unknown"
    if resource.type == "aws_db_instance":  # version 5 of the provider changed it
        return "id" if resource.aws_major >= 5 else "unknown"
    return "arn" if found[2] and resource.type == "aws_ecs_cluster" else _ID_FORMS.get(resource.type, "unknown")


def _bound(metric: str, dimensions: Mapping[str, Value], cloud: Cloud) -> float | None:
    dimension, type, names, factor = _BOUNDS.get(metric, ("", "", (), 1))
    resource = _named(dimensions.get(dimension), type, cloud)
    seconds = resource.get(*names).number() if resource is not None and names else None
    return _plain(seconds * factor) if seconds else None


def _is_only_redriven(queue: Resource, cloud: Cloud) -> bool:
    """Functions, topics and rules send their dead letters, and that is counted. So may whoever has its address."""
    others = cloud.users_of(queue)
    is_redriven = any(dead_letter(source, cloud)[0] is queue for source in cloud.of("aws_sqs_queue"))
    return is_redriven and all(other.type.startswith(ONLY_NAME_QUEUES) for other in others)
