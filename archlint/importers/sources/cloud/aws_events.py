"""Drafts what EventBridge rules, schedules, pipes and bucket notifications start on AWS."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping

from archlint.importers.drafting.draft import Component, Draft, Statement
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.quantities import duration
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.topics import consume, is_topic, topic_of
from archlint.production.parts import Origin
from archlint.production.values import Value

DEFAULT_BUS = "default-event-bus"
_RATE = re.compile(r"rate\(\s*(\d+)\s+(minute|hour|day)s?\s*\)")
_SECONDS = {"minute": 60, "hour": 3_600, "day": 86_400}
_DISABLED_STATES = ("DISABLED",)


def prepare(cloud: Cloud) -> None:
    """Attach each EventBridge target to its rule."""
    for target in cloud.of("aws_cloudwatch_event_target"):
        rule = cloud.single(target.get("rule"), "aws_cloudwatch_event_rule") or _named_rule(target, cloud)
        if rule is not None:
            cloud.attach(rule, target)


def _named_rule(target: Resource, cloud: Cloud) -> Resource | None:
    """Return the EventBridge rule that a target names by its physical name, or None."""
    name = target.get("rule").text()
    rules = cloud.of("aws_cloudwatch_event_rule") if name else ()
    return next((rule for rule in rules if rule.physical == name), None)


def _relate_rule(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Draft an enabled EventBridge rule: its targets consume from the bus, or a scheduled job starts them."""
    if resource.get("state").text() in _DISABLED_STATES or resource.get("is_enabled").flag() is False:
        return
    targets = [target.body for target in cloud.attached(resource, "aws_cloudwatch_event_target")]
    targets += list(resource.get("targets").blocks())
    if resource.get("event_pattern"):
        bus = bus_of(resource.get("event_bus_name"), cloud, draft, resource.origin)
        for target in targets:
            _subscribe_to_bus(bus, _target_reference(target), target, resource.origin, cloud)
    if resource.get("schedule_expression"):
        _draft_schedule(resource, targets, cloud, draft)


def _target_reference(target: Value) -> Value:
    """Return the value that names the resource which an EventBridge target starts."""
    # The ARN of an AWS Batch target is a queue; its parameters name the job.
    return target.get("batch_parameters", "batch_target").block() or target.get("arn")


def _subscribe_to_bus(bus: Resource | None, arn: Value, target: Value, origin: Origin, cloud: Cloud) -> None:
    """Let the components that `arn` names consume from the bus, with the target's retries and dead letter queue."""
    for _, component in cloud.components(arn):
        item = consume(component, bus, origin, cloud) if bus is not None else None
        if item is None or component.section != "services":
            continue
        state_retries_and_dead_letter(item, target, cloud)


def state_retries_and_dead_letter(item: Statement, target: Value, cloud: Cloud) -> None:
    """Set `max_deliveries` and `dead_letter` of a consumer from the settings of an EventBridge target."""
    retries = target.at("retry_policy").get("maximum_retry_attempts")
    if (count := retries.integer()) is not None and count >= 0:
        item.state("max_deliveries", count + 1, retries.origin.noted("including the first attempt"))
    dead_letter_arn = target.at("dead_letter_config").get("arn")
    for queue in cloud.reached(dead_letter_arn, "aws_sqs_queue"):
        item.state("dead_letter", topic_of(queue), dead_letter_arn.origin)


def bus_of(name: Value, cloud: Cloud, draft: Draft, origin: Origin) -> Resource | None:
    """Return the event bus that `name` means, or None if it is unknown. The default bus is created on first use."""
    bus = cloud.single(name, "aws_cloudwatch_event_bus")
    text = name.template() or "default"
    if bus is None:
        bus = next(
            (candidate for candidate in cloud.of("aws_cloudwatch_event_bus") if candidate.physical == text), None
        )
    if bus is not None:
        return bus
    if text.rpartition("/")[2] != "default":
        return None
    return _default_bus(name, cloud, draft, origin)


def _default_bus(name: Value, cloud: Cloud, draft: Draft, origin: Origin) -> Resource:
    """Return the account's default event bus, which no file declares. The first call adds it to the draft."""
    default_bus = cloud.resource(DEFAULT_BUS)
    if default_bus is None:
        component = draft.component("brokers", DEFAULT_BUS, origin)
        component.state("technology", "eventbridge", origin)
        empty_body = Value(name.part[""], cloud)
        default_bus = Resource(
            DEFAULT_BUS, "aws_cloudwatch_event_bus", DEFAULT_BUS, "", empty_body, origin, physical="default"
        )
        default_bus.component = component
        component.topic("default", origin)
        cloud.add(default_bus)
    return default_bus


def _draft_schedule(resource: Resource, targets: list[Value], cloud: Cloud, draft: Draft) -> None:
    """Add a job that starts the targets on the resource's schedule, unless the schedule is disabled."""
    if resource.get("state").text() in _DISABLED_STATES:
        return
    expression = resource.get("schedule_expression")
    draft_scheduled_job(resource.label, resource.scope, expression, targets, cloud, draft)


def _relate_scheduler(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Add the job for a schedule of EventBridge Scheduler."""
    _draft_schedule(resource, list(resource.get("target").blocks()), cloud, draft)


def draft_scheduled_job(
    label: str,
    scope: str,
    expression: Value,
    targets: list[Value],
    cloud: Cloud,
    draft: Draft,
    started: Component | None = None,
) -> None:
    """Add a job that starts the `targets`, and the component `started`, on an AWS schedule expression.

    If it starts nothing that is known, add a note instead.
    """
    triggered = [pair for target in targets for pair in cloud.components(_target_reference(target))]
    ecs_task_targets = [target for target in targets if target.get("ecs_target", "ecs_parameters").block()]
    if not triggered and not ecs_task_targets and started is None:
        message = f"ignored the schedule '{label}' because it doesn't trigger a known component"
        draft.note(message, expression.origin, kind="schedule-without-target", subjects=[label], label=label)
        return

    origin = expression.origin
    name = _free_job_name(label, scope, draft)
    job = draft.component("jobs", name, origin)
    state_schedule(job, expression)
    cloud.scheduled += ((name, target) for target in ecs_task_targets)

    if started is not None:
        job.call(started.name, origin, async_=True)
    for target, component in triggered:
        if is_topic(target):
            job.item("publishes", topic_of(target), origin)
        elif component.section == "services":
            job.call(component.name, origin, async_=True)
    cloud.run_on_schedule.update(service for service, _ in job.items("calls"))


def _free_job_name(label: str, scope: str, draft: Draft) -> str:
    """Return the schedule's label as a component name, with a suffix and its scope if needed to make it unique."""
    base_name = as_name(label)  # empty if the label looks like a credential
    names = [base_name, as_name(f"{base_name}-schedule"), as_name(f"{scope}-{label}-schedule")]
    return next((name for name in names if name and draft.find(name) is None), as_name(f"{base_name}-clock"))


def draft_cron_job(resource: Resource, expression: Value, called: list[Value], cloud: Cloud, draft: Draft) -> None:
    """Add a job that calls, or publishes to, the components in `called` on a cron schedule."""
    reached = [pair for value in called for pair in cloud.components(value)]
    name = as_name(resource.label)
    if not reached or not name:
        return
    name = name if draft.find(name) is None else f"{name}-schedule"
    job = draft.component("jobs", name, expression.origin)
    job.state("at", expression.text(), expression.origin)
    for target, component in reached:
        if is_topic(target):
            job.item("publishes", topic_of(target), expression.origin)
        elif component.section == "services":
            job.call(component.name, expression.origin)


def state_schedule(job: Component, expression: Value) -> None:
    """Set `every` or `at` of a job from an expression such as `rate(5 minutes)` or `cron(...)`."""
    text = expression.text() or ""
    rate = _RATE.fullmatch(text)
    if rate:
        count, unit = rate.groups()
        job.state("every", duration(int(count) * _SECONDS[unit]), expression.origin)
    elif text.startswith(("cron(", "at(")):
        job.state("at", text.partition("(")[2].removesuffix(")"), expression.origin)


def _relate_bucket_notifications(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Give each function, queue or topic that a bucket notifies an optional dependency on the bucket."""
    bucket = resource if resource.type == "aws_s3_bucket" else cloud.single(resource.get("bucket"), "aws_s3_bucket")
    if bucket is None or bucket.component is None:
        return
    notifications = resource.get("notification_configuration") if bucket is resource else resource.body
    names = (
        "lambda_function",
        "queue",
        "topic",
        "lambda_configurations",
        "queue_configurations",
        "topic_configurations",
    )
    for name in names:
        for notification in notifications.get(name).blocks():
            for target, component in cloud.components(notification):
                if target is not bucket:
                    component.depend(
                        bucket.component.name, notification.origin.noted("triggered by its events"), required=False
                    )


def _relate_delivery_stream(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Let a Firehose stream depend on its source, and optionally on its transformation and its destination."""
    if resource.component is None:
        return
    for target, component in cloud.components(resource.body):
        if target is not resource and component.section in ("brokers", "datastores", "services"):
            # Firehose keeps accepting and buffering records while a transformation or the destination is down.
            required = None if component.section == "brokers" else False
            resource.component.depend(component.name, resource.origin, required=required)


def _relate_pipe(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Let the target of an EventBridge pipe consume from the pipe's source, and depend on its enrichment."""
    if resource.get("desired_state").text() == "STOPPED":
        return
    source = cloud.single(resource.get("source"))
    enrichers = cloud.components(resource.get("enrichment"))
    targets = cloud.components(resource.get("target")) or cloud.components(resource.get("target_parameters"))
    if source is None or source.component is None or not targets:
        message = f"ignored the pipe '{resource.label}' because its source or target isn't a known component"
        draft.note(message, resource.origin, kind="pipe-without-end", subjects=[resource.label], label=resource.label)
        return
    for _, component in targets:
        consume(component, source, resource.origin, cloud)
        for _, other in enrichers:
            if other is not component:
                component.depend(other.name, resource.get("enrichment").origin)


DETAILS: Mapping[str, Callable[[Resource, Component, Cloud], None]] = {}
RELATIONS: Mapping[str, Callable[[Resource, Cloud, Draft], None]] = {
    "aws_cloudwatch_event_rule": _relate_rule,
    "aws_cloudwatch_event_target": lambda resource, cloud, draft: None,
    "aws_scheduler_schedule": _relate_scheduler,
    "aws_pipes_pipe": _relate_pipe,
    "aws_s3_bucket": _relate_bucket_notifications,
    "aws_s3_bucket_notification": _relate_bucket_notifications,
    "aws_kinesis_firehose_delivery_stream": _relate_delivery_stream,
}
