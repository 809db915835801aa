"""Drafts the queues, topics, streams and buses of AWS, and their consumers."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping

from archlint.importers.drafting.draft import INSTANCES, Component, Draft, Statement
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.resources import Cloud, Resource, arn_names, topic_name
from archlint.importers.sources.cloud.facts import (
    GIB,
    state_count,
    state_managed_by,
    state_seconds,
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
    has_managed_key,
    is_topic,
    max_receive_count,
    topic_of,
)
from archlint.production.parts import Origin
from archlint.production.values import Value

QUEUE_BATCH = 10
_DEAD_LETTER_NAME = re.compile(
    r"dlq|dead.?letter|abandoned|discarded|parked|parking.?lot|quarantine|rejected|terminated|undeliver|unprocess"
    r"|(?<![a-z])(?:dl|failed|failures?|errors?|invalid|poison)(?![a-z])",
    re.IGNORECASE,
)
"""Names of queues for messages that failed elsewhere, possibly in another repository."""
_STREAMS = ("aws_kinesis_stream", "aws_dynamodb_table")
_POLICIES = ("aws_sqs_queue_policy", "AWS::SQS::QueuePolicy", "AWS::SQS::QueueInlinePolicy")
_TECHNOLOGY_BY_TYPE = {
    "aws_sqs_queue": "sqs",
    "aws_kinesis_stream": "kinesis",
    "aws_sns_topic": "sns",
    "aws_msk_cluster": "msk",
}


def prepare(cloud: Cloud) -> None:
    """Resolve stream consumers to their streams, attach redrive policies, and record the dead letter queues."""
    for reader in cloud.of("aws_kinesis_stream_consumer"):
        for stream in cloud.reached(reader.get("stream_arn"), "aws_kinesis_stream"):
            cloud.stand_for(reader.id, stream.id)
    for policy in cloud.of("aws_sqs_queue_redrive_policy"):
        queue = cloud.single(policy.get("queue_url"), "aws_sqs_queue")
        if queue is not None:
            cloud.attach(queue, policy)
        elif policy.get("queue_url").is_hidden:
            # The policy's queue is unknown, so any queue in this scope may have it.
            cloud.hidden_sources.add(policy.address.scope)
    _record_dead_letter_queues(cloud)


def _record_dead_letter_queues(cloud: Cloud) -> None:
    """Record which resources receive dead letters, and the scopes in which a dead letter target is unknown."""
    for resource in cloud:
        for value in filter(None, _dead_letter_targets(resource)):
            cloud.dead_letters.update(id for id in value.targets() if id != resource.id)
            is_hidden = value.is_hidden or value.get("deadLetterTargetArn", "target_arn").is_hidden
            # Guessed resources don't count, because an unread module only refers to what is passed to it.
            if is_hidden and not value.targets() and resource.guess is None:
                cloud.hidden_dead_letters.add(resource.address.scope)
        if resource.get("redrive_allow_policy"):
            cloud.dead_letters.add(resource.id)


def _dead_letter_targets(resource: Resource) -> list[Value]:
    """Return the settings of a resource that may name a dead letter queue or a failure destination."""
    if resource.type in ("aws_sqs_queue", "aws_sqs_queue_redrive_policy", "aws_sns_topic_subscription"):
        policy = resource.get("redrive_policy")
        return [policy.embedded() or policy]
    if resource.type == "aws_sns_topic":
        return [subscription.get("redrive_policy") for subscription in resource.get("subscription").blocks()]
    settings = [resource.at("dead_letter_config"), resource.at("dead_letter_queue")]
    settings.append(resource.at("destination_config", "on_failure"))
    for event in resource.get("events").values():
        settings += [event.get("Properties").get("DeadLetterConfig"), event.get("Properties").get("RedrivePolicy")]
        settings.append(event.get("Properties").at("DestinationConfig", "OnFailure"))
    return settings + [target.get("dead_letter_config") for target in resource.get("targets", "target").blocks()]


def _add_topic(resource: Resource, component: Component) -> Statement:
    """Add the one topic of a queue, topic, stream or bus to its broker, and return it."""
    return component.topic(topic_name(resource), resource.origin)


def _state_queue(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the retention, FIFO mode and dead letter queue of an SQS queue."""
    topic = _add_topic(resource, component)
    state_seconds(topic, "retention", resource.get("message_retention_seconds", "message_retention_period"))
    lease = resource.get("visibility_timeout_seconds", "visibility_timeout")
    if lease.is_hidden:
        topic.hide("lease", lease.origin)  # also for consumers that a manifest adds
    fifo = resource.get("fifo_queue")
    if fifo.flag():
        is_high_throughput = resource.get("fifo_throughput_limit").text() == "perMessageGroupId"
        component.state("mode", "fifo-high-throughput" if is_high_throughput else "fifo", fifo.origin)
        topic.state("ordering", "per-key", fifo.origin)
    elif fifo.flag() is False or resource.is_unset("fifo_queue"):
        component.state("mode", "standard", fifo.origin if fifo else resource.origin)
    _state_redrive_policy(resource, topic, cloud)


def _state_redrive_policy(resource: Resource, topic: Statement, cloud: Cloud) -> None:
    """Set an SQS queue's dead letter queue, and record if it delivers only once or its delivery limit is unknown."""
    max_receives = max_receive_count(resource, cloud)
    if max_receives is not None and max_receives.integer() == 1:
        # Set it on the topic, because the consumer may be in another repository.
        state_setting(topic, "maxReceiveCount", max_receives)
    elif max_receives is None and _may_have_redrive_policy(resource, cloud):
        topic.hide("deliveries", (resource.get("redrive_policy") or resource).origin)
    target, origin = dead_letter(resource, cloud)
    if target is not None:
        topic.state("dead_letter", topic_of(target), origin)
    elif _is_missing_dead_letter_queue(resource, cloud):
        topic.state("dead_letter", "none", origin.noted("no redrive policy"))


def _may_have_redrive_policy(queue: Resource, cloud: Cloud) -> bool:
    has_separate_policy = (
        cloud.attached(queue, "aws_sqs_queue_redrive_policy") or queue.address.scope in cloud.hidden_sources
    )
    return bool(has_separate_policy) or not queue.is_unset("redrive_policy")


def _is_missing_dead_letter_queue(queue: Resource, cloud: Cloud) -> bool:
    """Return whether a queue certainly has no dead letter queue, and is not a dead letter queue itself."""
    takes_failures = queue.id in cloud.dead_letters or _DEAD_LETTER_NAME.search(f"{queue.label} {queue.physical}")
    if takes_failures or _may_have_redrive_policy(queue, cloud):
        return False
    if queue.address.scope not in cloud.hidden_dead_letters:
        return True
    # Some dead letter target in this scope is unknown. It may be this queue, unless something else uses the queue.
    return any(not user.type.startswith(ONLY_NAME_QUEUES) for user in cloud.users_of(queue))


def _state_sns_topic(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Add an SNS topic, and record whether it is FIFO or standard."""
    topic = _add_topic(resource, component)
    fifo = resource.get("fifo_topic")
    if fifo.flag():
        component.state("mode", "fifo", fifo.origin)
        topic.state("ordering", "per-key", fifo.origin)
    elif fifo.flag() is False or resource.is_unset("fifo_topic"):
        component.state("mode", "standard", fifo.origin if fifo else resource.origin)


def _state_bus(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Add the one topic of an EventBridge bus."""
    _add_topic(resource, component)


def _state_kinesis_stream(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the shards, retention, ordering and capacity mode of a Kinesis stream."""
    topic = _add_topic(resource, component)
    state_count(topic, "partitions", resource.get("shard_count"), 1)
    state_seconds(topic, "retention", resource.get("retention_period", "retention_period_hours"), 3_600)
    topic.state("ordering", "per-key", resource.origin)
    mode = resource.at("stream_mode_details").get("stream_mode")
    mode_name = {"ON_DEMAND": "on-demand", "PROVISIONED": "provisioned"}.get(mode.text() or "")
    if mode_name is None and not mode and resource.get("shard_count").integer():
        mode_name = "provisioned"
        mode = resource.get("shard_count")
    component.state("mode", mode_name, mode.origin)


def _state_msk_cluster(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the version, broker count, instance type, zones and disk size of an MSK cluster."""
    state_technology(component, "msk", resource.get("kafka_version"))
    nodes = resource.at("broker_node_group_info")
    state_count(component, INSTANCES, resource.get("number_of_broker_nodes"), 1)
    state_tier(component, nodes.get("instance_type").text(), nodes.get("instance_type").origin)
    state_subnet_zones(component, nodes.get("client_subnets"), cloud)
    volume = nodes.at("storage_info").get("ebs_storage_info", "EBSStorageInfo").block().get("volume_size")
    state_size(component, "disk.size", volume or nodes.get("ebs_volume_size"), GIB)


def _state_serverless_msk(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set `mode: serverless` for an MSK Serverless cluster."""
    component.state("mode", "serverless", resource.origin)


def _state_mq_broker(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the engine and node count of an Amazon MQ broker."""
    engine = resource.get("engine_type")
    mode = resource.get("deployment_mode")
    slug = {"rabbitmq": "rabbitmq", "activemq": "activemq"}.get((engine.text() or "").lower())
    if slug is not None:
        state_technology(component, slug, resource.get("engine_version") or engine)
        state_managed_by(component, "amazon-mq", resource.origin)
    nodes = {"SINGLE_INSTANCE": 1, "ACTIVE_STANDBY_MULTI_AZ": 2, "CLUSTER_MULTI_AZ": 3}.get(mode.text() or "")
    component.state(INSTANCES, nodes, mode.origin)


def _relate_event_source_mapping(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Let the function of an enabled event source mapping consume from its queue or stream."""
    function = cloud.single(resource.get("function_name"), "aws_lambda_function")
    if resource.get("enabled").flag() is False:
        return
    source_arn = resource.get("event_source_arn")
    is_stream = bool(resource.get("starting_position").text())
    consumer = (
        function.component
        if function is not None
        else _draft_unseen_consumer(cloud.single(source_arn, *_STREAMS), resource, draft)
    )
    if consumer is not None:
        consume_by_mapping(consumer, source_arn, resource, cloud, draft, is_stream=is_stream)


def _draft_unseen_consumer(stream: Resource | None, mapping: Resource, draft: Draft) -> Component | None:
    """Add and return a function for a stream's consumer that other files define; None if the stream is unknown.

    Also return None if the mapping may have settings that its source omits, as a Terraform plan does.
    """
    # The mapping in these files decides what happens to a record that fails.
    if stream is None or stream.component is None or not mapping.is_complete:
        return None
    origin = mapping.get("function_name").origin
    name = f"{stream.component.name}-consumer"
    function = draft.component("services", f"{name}-{as_name(mapping.label)}" if draft.find(name) else name, origin)
    function.state("technology", "lambda", origin)
    return function


def consume_by_mapping(
    consumer: Component, source_arn: Value, mapping: Resource, cloud: Cloud, draft: Draft, *, is_stream: bool
) -> None:
    """Let a function consume from the source that an event source mapping polls, with the mapping's settings.

    `is_stream` says that the source is a stream, even if the files do not say which one.
    """
    source = source_of(consumer, source_arn, cloud, draft)
    topics = mapping.get("topics", "queues")
    if source is None or source.component is None:
        if is_stream and not topics:
            implied = _consume_implied_stream(
                consumer, owner=consumer.name, technology=None, mapping=mapping, draft=draft
            )
            _state_stream_failures(implied, mapping, consumer, cloud)
    elif source.type == "aws_dynamodb_table":
        consumer.depend(source.component.name, mapping.origin.noted("reads its stream"), required=False)
        implied = _consume_implied_stream(consumer, source.component.name, "dynamodb", mapping, draft)
        _state_polling(implied, mapping, consumer, source, cloud)
    else:
        # An empty name stands for the source's only topic.
        for topic in topics.texts() or [""]:
            item = consume(consumer, source, mapping.origin, cloud, topic)
            if item is not None and source.component.section == "brokers":
                _state_polling(item, mapping, consumer, source, cloud)


def _consume_implied_stream(
    consumer: Component, owner: str, technology: str | None, mapping: Resource, draft: Draft
) -> Statement:
    """Add the broker `<owner>-stream` for a stream that these files don't define, and return the `consumes` entry."""
    name = f"{owner}-stream"
    origin = mapping.origin
    stream = draft.component("brokers", name, origin)
    stream.state("technology", technology, origin)
    stream.topic(name, origin).state("ordering", "per-key", origin)
    return consumer.item("consumes", f"{name}/{name}", origin)


def source_of(consumer: Component, source_arn: Value, cloud: Cloud, draft: Draft) -> Resource | None:
    """Return the queue, topic or stream that starts a function. If the files do not describe it, add a note."""
    source = cloud.single(source_arn) or _draft_foreign_source(source_arn, cloud, draft)
    if source is None or source.component is None:
        problem = f"'{consumer.name}' receives events from a source that isn't defined in these files"
        message = f"{problem}. Declare the source under `consumes` in a manifest"
        draft.note(message, source_arn.origin, kind="undescribed-event-source", subjects=[consumer.name])
    return source


def _state_polling(item: Statement, mapping: Resource, consumer: Component, source: Resource, cloud: Cloud) -> None:
    """Set the batching, concurrency and failure handling of a consumer from its event source mapping."""
    window = mapping.get("maximum_batching_window_in_seconds")
    # Without a batching window, use the manifest's short form, `batch: N`.
    size_field = "batch.size" if (window.integer() or 0) > 0 else "batch"
    state_count(item, size_field, mapping.get("batch_size"), 1)
    if size_field != "batch":
        state_seconds(item, "batch.delay", window)
    if source.type == "aws_sqs_queue":
        state_count(item, "instances", mapping.at("scaling_config").get("maximum_concurrency"), 1)
        _state_repeats(item, mapping, size_field)
        return
    _state_kinesis_concurrency(item, mapping, source)
    if source.type in _STREAMS:
        _state_stream_failures(item, mapping, consumer, cloud)
    else:
        _state_destination(item, mapping, cloud)


def _state_stream_failures(item: Statement, mapping: Resource, consumer: Component, cloud: Cloud) -> None:
    """Record when Lambda gives up a failed record of a stream, and where the record goes."""
    retries = mapping.get("maximum_retry_attempts")
    age = mapping.get("maximum_record_age_in_seconds")
    destination = mapping.at("destination_config", "on_failure")
    has_no_destination = mapping.is_complete and not destination
    if (age.integer() or 0) > 0:
        state_setting(consumer, "MaximumRecordAgeInSeconds", age)

    # Don't set unlimited deliveries if there is a destination that the draft has no topic for.
    can_set_unlimited = has_no_destination or not mapping.is_complete or any(map(is_topic, cloud.reached(destination)))
    count = retries.integer()
    retries_forever = count == -1 or (mapping.is_complete and not retries)  # -1 is Lambda's default
    if count is not None and count >= 0:
        item.state("max_deliveries", count + 1, retries.origin.noted("including the first attempt"))
    elif retries_forever and can_set_unlimited and not age.is_hidden:
        origin = retries.origin if retries else mapping.origin.noted("unlimited by default")
        item.state("max_deliveries", "unlimited", origin)

    if has_no_destination and item.stated("max_deliveries") is not None:
        item.state("dead_letter", "none", (retries or mapping).origin.without("a destination"))
    _state_destination(item, mapping, cloud)


def _state_destination(item: Statement, mapping: Resource, cloud: Cloud) -> None:
    """Set the consumer's `dead_letter` to the mapping's on-failure destination."""
    destination = mapping.at("destination_config", "on_failure")
    for target in filter(is_topic, cloud.reached(destination)):
        item.state("dead_letter", topic_of(target), destination.origin)


def _state_repeats(item: Statement, mapping: Resource, size_field: str) -> None:
    """Record whether a failure redelivers one message or the whole batch.

    For a whole batch of unset size, also write Lambda's default size to `size_field`.
    """
    response_types = mapping.get("function_response_types")
    if "ReportBatchItemFailures" in response_types.texts():
        item.state("repeats", "message", response_types.origin)
    elif mapping.is_unset("function_response_types") or response_types.part.value == []:
        item.state("repeats", "batch", mapping.origin.noted("no ReportBatchItemFailures"))
        if mapping.is_unset("batch_size"):
            item.state(size_field, QUEUE_BATCH, mapping.origin.based_on("default of Lambda"), default=True)


def _state_kinesis_concurrency(item: Statement, mapping: Resource, source: Resource) -> None:
    """Set the instances of a Kinesis consumer to shards times parallelization factor, if both are known."""
    factor = mapping.get("parallelization_factor")
    shards = source.get("shard_count").integer()
    per_shard = factor.integer() or (1 if mapping.is_complete or mapping.is_unset("parallelization_factor") else None)
    if source.type == "aws_kinesis_stream" and shards and per_shard:
        origin = factor.origin if factor else mapping.origin
        item.state("instances", shards * per_shard, origin.noted("shards times parallelization factor"))


def _draft_foreign_source(arn: Value, cloud: Cloud, draft: Draft) -> Resource | None:
    """Add and return a queue, topic or stream that is known only by its ARN.

    Return None if the ARN has another type, or its name is invalid or taken by a component that is no broker.
    """
    type_and_name = arn_names(arn.text() or "")
    if type_and_name is None:
        return None
    type, name = type_and_name
    if type not in _TECHNOLOGY_BY_TYPE or as_name(name) != name:
        return None
    known = draft.find(name)
    if known is not None and known.section != "brokers":
        return None
    component = draft.component("brokers", name, arn.origin)
    component.state("technology", _TECHNOLOGY_BY_TYPE[type], arn.origin)
    empty_body = Value(arn.part[""], cloud)
    source = Resource(
        f"foreign:{type}:{name}", type, label=name, scope="", body=empty_body, origin=arn.origin, physical=name
    )
    source.component = component
    if type in TOPICS:
        component.topic(name, arn.origin)
    cloud.add(source)
    return source


def _relate_inline_subscriptions(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Draft the subscriptions that an SNS topic of CloudFormation lists itself."""
    for subscription in resource.get("subscription").blocks():
        _subscribe(resource, subscription, subscription.origin, cloud)


def _relate_subscription(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Let the endpoint of an SNS subscription resource consume from its topic."""
    topic = cloud.single(resource.get("topic_arn"), "aws_sns_topic") or _draft_foreign_source(
        resource.get("topic_arn"), cloud, draft
    )
    if topic is not None:
        _subscribe(topic, resource.body, resource.origin, cloud)


def _subscribe(topic: Resource, subscription: Value, origin: Origin, cloud: Cloud) -> None:
    """Let the endpoint of an SNS subscription consume from the topic, with the subscription's dead letter queue."""
    policy = subscription.get("redrive_policy")
    for endpoint, component in cloud.components(subscription.get("endpoint")):
        item = consume(component, topic, origin, cloud)
        if item is not None and endpoint.type == "aws_sqs_queue":
            _state_blocked_delivery(item, endpoint, origin, cloud)
        for target in cloud.reached(policy.embedded() or policy, "aws_sqs_queue"):
            if item is not None and component.section == "services" and target is not endpoint:
                item.state("dead_letter", topic_of(target), policy.origin)


def _state_blocked_delivery(item: Statement, queue: Resource, origin: Origin, cloud: Cloud) -> None:
    """Set `refused_by` if SNS can't deliver to a queue, because it uses the AWS-managed KMS key or has no policy."""
    queue_references = [policy.get("queue_url", "queues", "queue") for policy in cloud.of(*_POLICIES)]
    queues_with_policy = [
        cloud.single(name, "aws_sqs_queue") for names in queue_references for name in list(names.blocks()) or [names]
    ]
    has_unread_modules = cloud.may_hide_alarms  # such a module may hold policies too
    # A policy for an unknown queue (None in the list) may be for this queue.
    are_policies_known = queue.is_complete and not has_unread_modules and all(queues_with_policy)
    has_separate_policy = any(covered is queue for covered in queues_with_policy)
    if has_managed_key(queue):
        item.state("refused_by", "key", queue.get("kms_master_key_id").origin)
    elif are_policies_known and queue.is_unset("policy") and not has_separate_policy:
        item.state("refused_by", "policy", origin.without("a policy"))


def _state_delivery_stream(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Add the topic of a Firehose stream, and set its destination."""
    _add_topic(resource, component)
    state_setting(component, "destination", resource.get("destination"))


DETAILS: Mapping[str, Callable[[Resource, Component, Cloud], None]] = {
    "aws_sqs_queue": _state_queue,
    "aws_sns_topic": _state_sns_topic,
    "aws_cloudwatch_event_bus": _state_bus,
    "aws_kinesis_stream": _state_kinesis_stream,
    "aws_kinesis_firehose_delivery_stream": _state_delivery_stream,
    "aws_msk_cluster": _state_msk_cluster,
    "aws_msk_serverless_cluster": _state_serverless_msk,
    "aws_mq_broker": _state_mq_broker,
}
RELATIONS: Mapping[str, Callable[[Resource, Cloud, Draft], None]] = {
    "aws_lambda_event_source_mapping": _relate_event_source_mapping,
    "aws_sns_topic": _relate_inline_subscriptions,
    "aws_sns_topic_subscription": _relate_subscription,
}
