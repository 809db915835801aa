"""Queues, topics, streams and buses of AWS, and who takes from them."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping

from archlint.importers.drafting.draft import INSTANCES, Component, Draft, Statement
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.resources import Cloud, Resource, arn_names, topic_name
from archlint.importers.sources.cloud.facts import (
    GIB,
    state_count,
    state_seconds,
    state_service,
    state_setting,
    state_size,
    state_subnet_zones,
    state_technology,
    state_tier,
)
from archlint.importers.sources.cloud.topics import (
    ONLY_NAME_QUEUES,
    TOPICS,
    consume,
    dead_letter,
    deliveries,
    has_managed_key,
    is_topic,
    topic_of,
)
from archlint.production.parts import Origin
from archlint.production.values import Value

QUEUE_BATCH = 10
_FOR_FAILURES = re.compile(
    r"dlq|dead.?letter|abandoned|discarded|parked|parking.?lot|quarantine|rejected|terminated|undeliver|unprocess"
    r"|(?<![a-z])(?:dl|failed|failures?|errors?|invalid|poison)(?![a-z])",
    re.IGNORECASE,
)
"""Names of queues for what failed elsewhere, which may be another repository."""
_STREAMS = ("aws_kinesis_stream", "aws_dynamodb_table")
_POLICIES = ("aws_sqs_queue_policy", "AWS::SQS::QueuePolicy", "AWS::SQS::QueueInlinePolicy")
_FOREIGN = {"aws_sqs_queue": "sqs", "aws_kinesis_stream": "kinesis", "aws_sns_topic": "sns", "aws_msk_cluster": "msk"}


def prepare(cloud: Cloud) -> None:
    for reader in cloud.of("aws_kinesis_stream_consumer"):
        for stream in cloud.reached(reader.get("stream_arn"), "aws_kinesis_stream"):
            cloud.stand_for(reader.id, stream.id)
    for policy in cloud.of("aws_sqs_queue_redrive_policy"):
        queue = cloud.single(policy.get("queue_url"), "aws_sqs_queue")
        if queue is not None:
            cloud.attach(queue, policy)
        elif policy.get("queue_url").is_hidden:
            cloud.hidden_sources.add(policy.address.scope)
    for resource in cloud:
        for value in _dead_letter_targets(resource):
            cloud.dead_letters.update(id for id in value.targets() if id != resource.id)
            is_hidden = value.is_hidden or value.get("deadLetterTargetArn", "target_arn").is_hidden
            if is_hidden and not value.targets() and resource.guess is None:  # an unread module names what it is given
                cloud.hidden_dead_letters.add(resource.address.scope)
        if resource.get("redrive_allow_policy"):
            cloud.dead_letters.add(resource.id)


def _dead_letter_targets(resource: Resource) -> list[Value]:
    if resource.type in ("aws_sqs_queue", "aws_sqs_queue_redrive_policy", "aws_sns_topic_subscription"):
        policy = resource.get("redrive_policy")
        return [policy.embedded() or policy]
    if resource.type == "aws_sns_topic":
        return [one.get("redrive_policy") for one in resource.get("subscription").blocks()]
    found = [resource.at("dead_letter_config"), resource.at("dead_letter_queue")]
    found.append(resource.at("destination_config", "on_failure"))
    for event in resource.get("events").values():
        found += [event.get("Properties").get("DeadLetterConfig"), event.get("Properties").get("RedrivePolicy")]
        found.append(event.get("Properties").at("DestinationConfig", "OnFailure"))
    return found + [target.get("dead_letter_config") for target in resource.get("targets", "target").blocks()]


def _topic(resource: Resource, component: Component) -> Statement:
    return component.topic(topic_name(resource), resource.origin)


def _queue(resource: Resource, component: Component, cloud: Cloud) -> None:
    topic = _topic(resource, component)
    state_seconds(topic, "retention", resource.get("message_retention_seconds", "message_retention_period"))
    if (lease := resource.get("visibility_timeout_seconds", "visibility_timeout")).is_hidden:
        topic.hide("lease", lease.origin)  # also for consumers that a manifest adds
    fifo = resource.get("fifo_queue")
    if fifo.flag():
        fast = resource.get("fifo_throughput_limit").text() == "perMessageGroupId"
        component.state("mode", "fifo-high-throughput" if fast else "fifo", fifo.origin)
        topic.state("ordering", "per-key", fifo.origin)
    elif fifo.flag() is False or resource.is_unset("fifo_queue"):
        component.state("mode", "standard", fifo.origin if fifo else resource.origin)
    if (most := deliveries(resource, cloud)) is not None and most.integer() == 1:  # its consumer may be elsewhere
        state_setting(topic, "maxReceiveCount", most)
    elif most is None and _may_be_redriven(resource, cloud):
        topic.hide("deliveries", (resource.get("redrive_policy") or resource).origin)
    target, origin = dead_letter(resource, cloud)
    if target is not None:
        topic.state("dead_letter", topic_of(target), origin)
    elif _is_last(resource, cloud):
        topic.state("dead_letter", "none", origin.noted("no redrive policy"))


def _may_be_redriven(queue: Resource, cloud: Cloud) -> bool:
    is_told = cloud.attached(queue, "aws_sqs_queue_redrive_policy") or queue.address.scope in cloud.hidden_sources
    return bool(is_told) or not queue.is_unset("redrive_policy")


def _is_last(queue: Resource, cloud: Cloud) -> bool:
    """Whether nothing takes what a queue cannot deliver, and it is not itself where that goes."""
    takes_failures = queue.id in cloud.dead_letters or _FOR_FAILURES.search(f"{queue.label} {queue.physical}")
    if takes_failures or _may_be_redriven(queue, cloud):
        return False
    is_hidden = queue.address.scope in cloud.hidden_dead_letters
    return not (is_hidden and all(other.type.startswith(ONLY_NAME_QUEUES) for other in cloud.users_of(queue)))


def _plain_topic(resource: Resource, component: Component, cloud: Cloud) -> None:
    topic = _topic(resource, component)
    fifo = resource.get("fifo_topic")
    if fifo.flag():
        component.state("mode", "fifo", fifo.origin)
        topic.state("ordering", "per-key", fifo.origin)
    elif fifo.flag() is False or resource.is_unset("fifo_topic"):
        component.state("mode", "standard", fifo.origin if fifo else resource.origin)


def _bus(resource: Resource, component: Component, cloud: Cloud) -> None:
    _topic(resource, component)


def _stream(resource: Resource, component: Component, cloud: Cloud) -> None:
    topic = _topic(resource, component)
    state_count(topic, "partitions", resource.get("shard_count"), 1)
    state_seconds(topic, "retention", resource.get("retention_period", "retention_period_hours"), 3_600)
    topic.state("ordering", "per-key", resource.origin)
    mode = resource.at("stream_mode_details").get("stream_mode")
    named = {"ON_DEMAND": "on-demand", "PROVISIONED": "provisioned"}.get(mode.text() or "")
    if named is None and not mode and resource.get("shard_count").integer():
        named, mode = "provisioned", resource.get("shard_count")
    component.state("mode", named, mode.origin)


def _kafka(resource: Resource, component: Component, cloud: Cloud) -> None:
    state_technology(component, "msk", resource.get("kafka_version"))
    nodes = resource.at("broker_node_group_info")
    state_count(component, INSTANCES, resource.get("number_of_broker_nodes"), 1)
    state_tier(component, nodes.get("instance_type").text(), nodes.get("instance_type").origin)
    state_subnet_zones(component, nodes.get("client_subnets"), cloud)
    volume = nodes.at("storage_info").get("ebs_storage_info", "EBSStorageInfo").block().get("volume_size")
    state_size(component, "disk.size", volume or nodes.get("ebs_volume_size"), GIB)


def _serverless_kafka(resource: Resource, component: Component, cloud: Cloud) -> None:
    component.state("mode", "serverless", resource.origin)


def _message_broker(resource: Resource, component: Component, cloud: Cloud) -> None:
    engine, mode = resource.get("engine_type"), resource.get("deployment_mode")
    slug = {"rabbitmq": "rabbitmq", "activemq": "activemq"}.get((engine.text() or "").lower())
    if slug is not None:
        state_technology(component, slug, resource.get("engine_version") or engine)
        state_service(component, "amazon-mq", resource.origin)
    nodes = {"SINGLE_INSTANCE": 1, "ACTIVE_STANDBY_MULTI_AZ": 2, "CLUSTER_MULTI_AZ": 3}.get(mode.text() or "")
    component.state(INSTANCES, nodes, mode.origin)


def _mapping(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """A function that polls a queue or a stream."""
    function = cloud.single(resource.get("function_name"), "aws_lambda_function")
    if resource.get("enabled").flag() is False:
        return
    named, is_stream = resource.get("event_source_arn"), bool(resource.get("starting_position").text())
    consumer = (
        function.component if function is not None else _elsewhere(cloud.single(named, *_STREAMS), resource, draft)
    )
    if consumer is not None:
        take(consumer, named, resource, cloud, draft, is_stream=is_stream)


def _elsewhere(stream: Resource | None, mapping: Resource, draft: Draft) -> Component | None:
    """A function of other files: what happens to a record that fails is decided here."""
    if stream is None or stream.component is None or not mapping.is_complete:
        return None
    origin, name = mapping.get("function_name").origin, f"{stream.component.name}-consumer"
    function = draft.component("services", f"{name}-{as_name(mapping.label)}" if draft.find(name) else name, origin)
    function.state("technology", "lambda", origin)
    return function


def take(consumer: Component, named: Value, mapping: Resource, cloud: Cloud, draft: Draft, *, is_stream: bool) -> None:
    """Lambda polls what is named for a function. `is_stream` holds also where the files do not say which."""
    source, topics = source_of(consumer, named, cloud, draft), mapping.get("topics", "queues")
    if source is None or source.component is None:
        if is_stream and not topics:
            _state_failures(_of_stream(consumer, consumer.name, None, mapping, draft), mapping, consumer, cloud)
    elif source.type == "aws_dynamodb_table":
        consumer.depend(source.component.name, mapping.origin.noted("reads its stream"), required=False)
        _poll(_of_stream(consumer, source.component.name, "dynamodb", mapping, draft), mapping, consumer, source, cloud)
    else:
        for topic in topics.texts() or [""]:
            item = consume(consumer, source, mapping.origin, cloud, topic)
            if item is not None and source.component.section == "brokers":
                _poll(item, mapping, consumer, source, cloud)


def _of_stream(consumer: Component, owner: str, technology: str | None, mapping: Resource, draft: Draft) -> Statement:
    """It consumes a stream that is no resource of these files."""
    name, origin = f"{owner}-stream", mapping.origin
    stream = draft.component("brokers", name, origin)
    stream.state("technology", technology, origin)
    stream.topic(name, origin).state("ordering", "per-key", origin)
    return consumer.item("consumes", f"{name}/{name}", origin)


def source_of(consumer: Component, named: Value, cloud: Cloud, draft: Draft) -> Resource | None:
    """The queue, topic or stream that starts a function; a note where the files do not say which."""
    source = cloud.single(named) or _foreign(named, cloud, draft)
    if source is None or source.component is None:
        what = f"{consumer.name} takes events from a source that these files do not describe"
        draft.note(f"{what}: state what it consumes", named.origin)
    return source


def _poll(item: Statement, resource: Resource, consumer: Component, source: Resource, cloud: Cloud) -> None:
    window = resource.get("maximum_batching_window_in_seconds")
    size_field = "batch.size" if (window.integer() or 0) > 0 else "batch"
    state_count(item, size_field, resource.get("batch_size"), 1)
    if size_field != "batch":
        state_seconds(item, "batch.delay", window)
    if source.type == "aws_sqs_queue":
        state_count(item, "instances", resource.at("scaling_config").get("maximum_concurrency"), 1)
        _state_repeats(item, resource, size_field)
        return
    _instances(item, resource, source)
    if source.type in _STREAMS:
        _state_failures(item, resource, consumer, cloud)
    else:
        _state_destination(item, resource, cloud)


def _state_failures(item: Statement, mapping: Resource, consumer: Component, cloud: Cloud) -> None:
    """When Lambda gives up records of a stream. A destination that is no topic of the draft leaves that unsaid."""
    retries, age = mapping.get("maximum_retry_attempts"), mapping.get("maximum_record_age_in_seconds")
    failed = mapping.at("destination_config", "on_failure")
    is_lost = mapping.is_complete and not failed
    if (age.integer() or 0) > 0:
        state_setting(consumer, "MaximumRecordAgeInSeconds", age)
    is_known = is_lost or not mapping.is_complete or any(map(is_topic, cloud.reached(failed)))
    if (count := retries.integer()) is not None and count >= 0:
        item.state("max_deliveries", count + 1, retries.origin.noted("the first try included"))
    elif is_known and not age.is_hidden and (count == -1 or (mapping.is_complete and not retries)):
        origin = retries.origin if retries else mapping.origin.noted("without a limit unless stated")
        item.state("max_deliveries", "unlimited", origin)
    if is_lost and item.stated("max_deliveries") is not None:
        item.state("dead_letter", "none", (retries or mapping).origin.without("a destination"))
    _state_destination(item, mapping, cloud)


def _state_destination(item: Statement, mapping: Resource, cloud: Cloud) -> None:
    failed = mapping.at("destination_config", "on_failure")
    for target in filter(is_topic, cloud.reached(failed)):
        item.state("dead_letter", topic_of(target), failed.origin)


def _state_repeats(item: Statement, mapping: Resource, size_field: str) -> None:
    reports = mapping.get("function_response_types")
    if "ReportBatchItemFailures" in reports.texts():
        item.state("repeats", "message", reports.origin)
    elif mapping.is_unset("function_response_types") or reports.part.value == []:
        item.state("repeats", "batch", mapping.origin.noted("no ReportBatchItemFailures"))
        if mapping.is_unset("batch_size"):
            item.state(size_field, QUEUE_BATCH, mapping.origin.based_on("default of Lambda"), default=True)


def _instances(item: Statement, resource: Resource, source: Resource) -> None:
    """One for each shard, times what is set; where the number of shards is not known nothing is."""
    factor, shards = resource.get("parallelization_factor"), source.get("shard_count").integer()
    each = factor.integer() or (1 if resource.is_complete or resource.is_unset("parallelization_factor") else None)
    if source.type == "aws_kinesis_stream" and shards and each:
        origin = factor.origin if factor else resource.origin
        item.state("instances", shards * each, origin.noted("shards times parallelization factor"))


def _foreign(arn: Value, cloud: Cloud, draft: Draft) -> Resource | None:
    """A queue or stream of somebody else's, which only its ARN tells of."""
    named = arn_names(arn.text() or "")
    if named is None or named[0] not in _FOREIGN or as_name(named[1]) != named[1]:
        return None
    type, name = named
    known = draft.find(name)
    if known is not None and known.section != "brokers":
        return None
    component = draft.component("brokers", name, arn.origin)
    component.state("technology", _FOREIGN[type], arn.origin)
    source = Resource(f"foreign:{type}:{name}", type, name, "", Value(arn.part[""], cloud), arn.origin, physical=name)
    source.component = component
    if type in TOPICS:
        component.topic(name, arn.origin)
    cloud.add(source)
    return source


def _topic_subscriptions(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Subscriptions that CloudFormation lets a topic state itself."""
    for one in resource.get("subscription").blocks():
        _subscribe(resource, one, one.origin, cloud)


def _subscription(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    topic = cloud.single(resource.get("topic_arn"), "aws_sns_topic") or _foreign(
        resource.get("topic_arn"), cloud, draft
    )
    if topic is not None:
        _subscribe(topic, resource.body, resource.origin, cloud)


def _subscribe(topic: Resource, subscription: Value, origin: Origin, cloud: Cloud) -> None:
    policy = subscription.get("redrive_policy")
    for endpoint, component in cloud.components(subscription.get("endpoint")):
        item = consume(component, topic, origin, cloud)
        if item is not None and endpoint.type == "aws_sqs_queue":
            _state_refusal(item, endpoint, origin, cloud)
        for target in cloud.reached(policy.embedded() or policy, "aws_sqs_queue"):
            if item is not None and component.section == "services" and target is not endpoint:
                item.state("dead_letter", topic_of(target), policy.origin)


def _state_refusal(item: Statement, queue: Resource, origin: Origin, cloud: Cloud) -> None:
    """A policy for a queue that is not known may be for this one."""
    named = [policy.get("queue_url", "queues", "queue") for policy in cloud.of(*_POLICIES)]
    owners = [cloud.single(name, "aws_sqs_queue") for names in named for name in list(names.blocks()) or [names]]
    is_here = queue.is_complete and not cloud.may_hide_alarms and all(owners)
    if has_managed_key(queue):
        item.state("refused_by", "key", queue.get("kms_master_key_id").origin)
    elif is_here and queue.is_unset("policy") and not any(owner is queue for owner in owners):
        item.state("refused_by", "policy", origin.without("a policy"))


def _stream_settings(resource: Resource, component: Component, cloud: Cloud) -> None:
    _topic(resource, component)
    state_setting(component, "destination", resource.get("destination"))


DETAILS: Mapping[str, Callable[[Resource, Component, Cloud], None]] = {
    "aws_sqs_queue": _queue,
    "aws_sns_topic": _plain_topic,
    "aws_cloudwatch_event_bus": _bus,
    "aws_kinesis_stream": _stream,
    "aws_kinesis_firehose_delivery_stream": _stream_settings,
    "aws_msk_cluster": _kafka,
    "aws_msk_serverless_cluster": _serverless_kafka,
    "aws_mq_broker": _message_broker,
}
RELATIONS: Mapping[str, Callable[[Resource, Cloud, Draft], None]] = {
    "aws_lambda_event_source_mapping": _mapping,
    "aws_sns_topic": _topic_subscriptions,
    "aws_sns_topic_subscription": _subscription,
}
