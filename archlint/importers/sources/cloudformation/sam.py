"""Expands the resources, events and connectors of the Serverless Application Model (SAM)."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from msgspec import Struct

from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.drafting.sources import Sources
from archlint.importers.reading.expanded import placed
from archlint.importers.sources.cloud import access, aws_entries, aws_events, aws_messaging, topics
from archlint.importers.sources.cloud.access import Grant
from archlint.importers.sources.cloud.aws_dead_letters import POLLED_EVENTS, is_only_synchronous
from archlint.importers.sources.cloud.facts import state_count
from archlint.importers.sources.cloudformation.intrinsics import substituted
from archlint.importers.sources.cloudformation.template import Template, definition_of, merged, without
from archlint.production.parts import Origin, Part, SourceError
from archlint.production.values import Value

TYPES: Mapping[str, str] = {
    "AWS::Serverless::Function": "aws_lambda_function",
    "AWS::Serverless::StateMachine": "aws_sfn_state_machine",
    "AWS::Serverless::SimpleTable": "aws_dynamodb_table",
    "AWS::Serverless::Api": "aws_api_gateway_rest_api",
    "AWS::Serverless::HttpApi": "aws_apigatewayv2_api",
    "AWS::Serverless::WebSocketApi": "aws_apigatewayv2_api",
    "AWS::Serverless::GraphQLApi": "aws_appsync_graphql_api",
    "AWS::Serverless::Connector": "connector",
}
DEPLOYED_AS = {"AWS::Serverless::SimpleTable": "AWS::DynamoDB::Table"}
"""The type that the transform creates under the same logical id. Both are the same resource."""
_CREATED = {"SQS": "sqs", "SNS": "sns"}


def with_globals(resource: Part, template: Template) -> Part:
    """Return the properties of a resource, merged with the template's `Globals` for its type."""
    type = resource["Type"].text() or ""
    properties = resource["Properties"]
    ignored = resource["IgnoreGlobals"]
    if not type.startswith("AWS::Serverless::") or ignored.text() == "*":
        return properties
    shared = template.part["Globals"][type.rpartition("::")[2]]
    for name in ignored.each():
        shared = without(shared, name.text() or "")
    # Global variables reach every function, so they don't show which one uses a resource. Keep them only for a
    # function whose role is defined elsewhere.
    return merged(properties, shared if properties["Role"] else without(shared, "Environment"))


def with_key_schema(type: str, properties: Part, origin: Origin) -> Part:
    """Return the properties of a SimpleTable with the `KeySchema` that the transform adds. The default key is `id`."""
    if type != "AWS::Serverless::SimpleTable":
        return properties
    key = properties["PrimaryKey"]
    name = key["Name"] or key or "id"
    schema = placed([{"AttributeName": name, "KeyType": "HASH"}], key.origin if key else origin)
    return merged(properties, placed({"KeySchema": schema}, origin))


class _Connector(Struct, frozen=True):
    source: Resource
    part: Part
    template: Template


class Serverless:
    """A collector of what the SAM transform adds to a template."""

    def __init__(self, sources: Sources) -> None:
        self._sources = sources
        self._connectors: list[_Connector] = []
        self._functions: list[tuple[Resource, Template]] = []

    def keep(self, resource: Resource, type: str, connectors: Part, template: Template, cloud: Cloud) -> None:
        """Register a resource and its connectors, and add what the transform derives from its properties."""
        for connector in connectors.values():
            self._connectors.append(_Connector(resource, connector["Properties"], template))
        if type == "AWS::Serverless::Connector":
            self._connectors.append(_Connector(resource, resource.body.part, template))
        if type in ("AWS::Serverless::Function", "AWS::Serverless::StateMachine"):
            self._functions.append((resource, template))
        if type == "AWS::Serverless::Function":
            _attach_implied_resource(resource, "EventInvokeConfig", "aws_lambda_function_event_invoke_config", cloud)
            _attach_implied_resource(resource, "FunctionUrlConfig", "aws_lambda_function_url", cloud)
        if resource.type == "aws_sfn_state_machine":
            self._read_workflow_definition(resource, template, cloud)
        if resource.type in ("aws_api_gateway_rest_api", "aws_apigatewayv2_api"):
            self._read_gateway_definition(resource, template, cloud)

    def _read_gateway_definition(self, api: Resource, template: Template, cloud: Cloud) -> None:
        """Read the definition of a gateway from the file that `AWS::Include` or `DefinitionUri` names."""
        part = self._load_local_document(definition_of(template.part["Resources"][api.label]).text(), template)
        if part is not None:
            api.others.append(Value(template.resolved(part), cloud))

    def _read_workflow_definition(self, resource: Resource, template: Template, cloud: Cloud) -> None:
        """Attach the definition of a state machine to its resource, with `DefinitionSubstitutions` applied."""
        variables = {name: value.part.value for name, value in resource.get("DefinitionSubstitutions").items()}
        part = self._definition_to_substitute(resource, template)
        if part is not None:
            key_span = (part.origin.start, part.origin.end)
            value_span = (part.value_origin.start, part.value_origin.end)
            definition = Part(part.file, substituted(part.value, variables), key_span, value_span)
            resource.others.append(Value(definition, cloud))

    def _definition_to_substitute(self, resource: Resource, template: Template) -> Part | None:
        """Return a state machine's definition from its file, or the inline one if it has substitutions; else None."""
        for name in ("Definition", "DefinitionString"):
            if resource.get(name):
                return resource.get(name).part if resource.get("DefinitionSubstitutions") else None
        return self._load_local_document(resource.get("DefinitionUri").text(), template)

    def _load_local_document(self, uri: str | None, template: Template) -> Part | None:
        """Return the first document of a local file next to the template, or None if it is no readable mapping."""
        if uri is None or "://" in uri:
            return None
        try:
            documents = self._sources.beside(uri, template.file).documents
        except SourceError:
            return None  # made when the application is built
        return documents[0] if documents and documents[0].is_mapping else None

    def relate(self, cloud: Cloud, draft: Draft) -> None:
        """Draft the deploy strategies, events, destinations and connectors of all registered resources."""
        for resource, template in self._functions:
            component = resource.component
            if component is None:
                continue
            _state_canary_deploy(resource, component)
            for name, event in resource.get("Events").items():
                _draft_event(_Event(resource, component, name, event, template, cloud, draft))
            _draft_implicit_destinations(resource, component, cloud, draft)
        for connector in self._connectors:
            _draft_connector(connector, cloud)


def _attach_implied_resource(resource: Resource, property: str, type: str, cloud: Cloud) -> None:
    """Attach a resource of this type for a property that SAM turns into a resource, if the property is set."""
    value = resource.get(property)
    if value:
        implied = Resource(f"{resource.id}:{property}", type, resource.label, "", value, value.origin, is_complete=True)
        cloud.add(implied)
        cloud.attach(resource, implied)


def _state_canary_deploy(resource: Resource, component: Component) -> None:
    kind, enabled = (resource.at("DeploymentPreference").get(name) for name in ("Type", "Enabled"))
    if (kind.text() or "").startswith(("Canary", "Linear")) and (not enabled or enabled.flag()):
        component.state("deploy.strategy", "canary", kind.origin)


class _Event(Struct, frozen=True):
    resource: Resource
    component: Component
    name: str
    value: Value
    template: Template
    cloud: Cloud
    draft: Draft

    @property
    def type(self) -> str:
        return self.value.get("Type").text() or ""

    @property
    def properties(self) -> Value:
        return self.value.get("Properties")

    @property
    def origin(self) -> Origin:
        return self.value.origin


def is_unsupported_event(event: Part) -> bool:
    return event["Type"].text() not in (None, *_EVENT_HANDLERS)


def _draft_event(event: _Event) -> None:
    """Draft an enabled event with the handler for its type, or add a note if the type is unknown."""
    handler = _EVENT_HANDLERS.get(event.type)
    if handler is None and event.type:
        subject = f"'{event.component.name}' is triggered by the event '{event.name}'"
        message = (
            f"{subject}, but archlint doesn't support its type ({event.type}). "
            "Declare the event source under `consumes` in a manifest"
        )
        subjects = [event.component.name, event.name, event.type]
        event.draft.note(message, event.origin, kind="unknown-event-type", subjects=subjects, label=event.name)
    switches = (event.properties.get("Enabled"), event.properties.get("SqsSubscription").get("Enabled"))
    if handler is not None and all(switch.flag() is not False for switch in switches):
        handler(event)


def _draft_polled_event(event: _Event) -> None:
    """Draft that the function consumes a queue or stream, which Lambda polls for it."""
    properties = event.properties
    is_stream = event.type in ("Kinesis", "DynamoDB")
    polling = Resource(
        event.name,
        "aws_lambda_event_source_mapping",
        label=event.name,
        scope="",
        body=properties,
        origin=event.origin,
        is_complete=True,
    )
    source = properties.get("Queue", "Stream", "Broker", "Cluster")
    aws_messaging.consume_by_mapping(event.component, source, polling, event.cloud, event.draft, is_stream=is_stream)


def _draft_sns_event(event: _Event) -> None:
    """Subscribe the function to an SNS topic, directly or through the queue in `SqsSubscription`."""
    topic = aws_messaging.source_of(event.component, event.properties.get("Topic"), event.cloud, event.draft)
    sqs_subscription = event.properties.get("SqsSubscription")
    queue = event.cloud.single(sqs_subscription.get("QueueArn"), "aws_sqs_queue")
    if queue is not None and queue.component is not None:
        if (item := topics.consume(event.component, queue, sqs_subscription.origin, event.cloud)) is not None:
            state_count(item, "batch", sqs_subscription.get("BatchSize"), 1)
    elif sqs_subscription and sqs_subscription.flag() is not False:
        message = f"ignored the queue that SAM creates in front of '{event.component.name}'"
        event.draft.note(message, sqs_subscription.origin, kind="implicit-queue", subjects=[event.component.name])

    # With a queue in between, the queue subscribes to the topic instead of the function.
    subscriber = (queue and queue.component) or event.component
    item = topics.consume(subscriber, topic, event.origin, event.cloud) if topic is not None else None

    policy = event.properties.get("RedrivePolicy")
    dead_letter_queue = event.cloud.single(policy, "aws_sqs_queue")
    if item is not None and dead_letter_queue is not None and queue is None:
        item.state("dead_letter", topics.topic_of(dead_letter_queue), policy.origin)


def _draft_s3_event(event: _Event) -> None:
    for _, bucket in event.cloud.components(event.properties.get("Bucket")):
        event.component.depend(bucket.name, event.origin.noted("triggered by its events"), required=False)


def _draft_cognito_event(event: _Event) -> None:
    for _, pool in event.cloud.components(event.properties.get("UserPool")):
        event.component.depend(pool.name, event.origin.noted("triggered by its events"), required=False)


def _draft_eventbridge_event(event: _Event) -> None:
    properties = event.properties
    if properties.get("State").text() == "DISABLED":
        return
    bus = aws_events.bus_of(properties.get("EventBusName"), event.cloud, event.draft, event.origin)
    item = topics.consume(event.component, bus, event.origin, event.cloud) if bus is not None else None
    if item is not None:
        aws_events.state_retries_and_dead_letter(item, properties, event.cloud)


def _draft_schedule_event(event: _Event) -> None:
    properties = event.properties
    if properties.get("State").text() == "DISABLED":
        return
    expression = properties.get("Schedule", "ScheduleExpression")
    aws_events.draft_scheduled_job(
        label=f"{event.resource.label}-{event.name}",
        scope="",
        expression=expression,
        targets=[],
        cloud=event.cloud,
        draft=event.draft,
        started=event.component,
    )


def _draft_api_event(event: _Event) -> None:
    """Route requests to the function from its gateway, which the template declares or the transform adds."""
    is_rest = event.type == "Api"
    properties = event.properties
    api_id = properties.get("RestApiId", "ApiId")
    gateway = event.cloud.single(api_id, "aws_api_gateway_rest_api", "aws_apigatewayv2_api")
    if gateway is None and not api_id:
        name = event.template.id("ServerlessRestApi" if is_rest else "ServerlessHttpApi")
        global_settings = event.template.resolved(event.template.part["Globals"]["Api" if is_rest else "HttpApi"])
        tier = "rest" if is_rest else "http"
        gateway = aws_entries.implicit_gateway(
            name, tier, event.origin, Value(global_settings, event.cloud), event.cloud, event.draft
        )
    if gateway is None or gateway.component is None:
        return

    if gateway.get("definition_body"):  # the OpenAPI definition, not the event, says whether the gateway waits
        event.cloud.lead(gateway, event.resource, event.origin)
    else:
        aws_entries.route_requests(gateway, event.resource, properties, event.origin, event.cloud)
    event.cloud.integrations.append((gateway, properties))


_EVENT_HANDLERS: Mapping[str, Callable[[_Event], None]] = {
    **dict.fromkeys(POLLED_EVENTS, _draft_polled_event),
    **dict.fromkeys(("EventBridgeRule", "CloudWatchEvent"), _draft_eventbridge_event),
    **dict.fromkeys(("Schedule", "ScheduleV2"), _draft_schedule_event),
    **dict.fromkeys(("Api", "HttpApi"), _draft_api_event),
    "SNS": _draft_sns_event,
    "S3": _draft_s3_event,
    "Cognito": _draft_cognito_event,
}


def _draft_implicit_destinations(resource: Resource, component: Component, cloud: Cloud, draft: Draft) -> None:
    """Draft publishes to destinations that are not in the template: those that SAM creates, and the default bus.

    The transform creates a destination that has only a type.
    """
    for key in ("OnSuccess", "OnFailure"):
        destination = resource.at("EventInvokeConfig", "DestinationConfig").get(key)
        type = destination.get("Type").text() or ""
        target = destination.get("Destination")
        fields = destination.part.value
        has_only_type = not target and isinstance(fields, dict) and "Destination" not in fields
        if type in _CREATED and has_only_type:
            technology = _CREATED[type]
            name = f"{component.name}-{'success' if key == 'OnSuccess' else 'failure'}"
            broker = draft.component("brokers", name, destination.origin)
            broker.state("technology", technology, destination.origin.noted("created by the SAM transform"))
            broker.topic(name, destination.origin)
            _draft_delivery(resource, component, f"{name}/{name}", destination, cloud)
        elif type == "EventBridge" and (target.template() or "").endswith("event-bus/default"):
            # An absent name means the default bus.
            absent_name = Value(target.part["\0"], cloud)
            bus = aws_events.bus_of(absent_name, cloud, draft, destination.origin)
            if bus is not None:
                _draft_delivery(resource, component, topics.topic_of(bus), destination, cloud)


def _draft_delivery(function: Resource, component: Component, topic: str, destination: Value, cloud: Cloud) -> None:
    """Draft that Lambda publishes to a function's destination, unless no event can reach it."""
    if not is_only_synchronous(function, cloud):
        component.item("publishes", topic, destination.origin, via="platform")


def _draft_connector(connector: _Connector, cloud: Cloud) -> None:
    """Draft the dependencies that a connector permits. They are reversed where the source triggers the destination."""
    part = connector.part
    template = connector.template
    source = connector.source if not part["Source"] else _resource_at_end(part["Source"], template, cloud)
    destinations = part["Destination"]
    destination_list = list(destinations.each()) if destinations.is_list else [destinations]
    permissions = [permission.text() for permission in part["Permissions"].each()]
    for destination in destination_list:
        target = _resource_at_end(destination, template, cloud)
        if source is None or target is None or source.component is None or target.component is None:
            continue
        if source.component.section in ("services", "jobs"):
            _draft_permitted_use(source, source.component, target, permissions, part, cloud)
        elif source.component.section == "brokers":
            if not _consumes_from(target.component, source):
                topics.consume(target.component, source, part.origin, cloud)
        elif source.component.section == "networks":
            cloud.lead(source, target, part.origin)
        elif not target.component.holds("calls", source.component.name):
            target.component.depend(source.component.name, part.origin.noted("triggered by its events"), required=False)


def _consumes_from(component: Component, source: Resource) -> bool:
    assert source.component is not None
    return any(name.partition("/")[0] == source.component.name for name, _ in component.items("consumes"))


def _resource_at_end(part: Part, template: Template, cloud: Cloud) -> Resource | None:
    """Return the resource that a connector's source or destination names by `Id` or `Arn`."""
    id = part["Id"].text()
    return cloud.follow(template.id(id)) if id else cloud.single(Value(part["Arn"], cloud))


def _draft_permitted_use(
    source: Resource, component: Component, target: Resource, permissions: list[str | None], part: Part, cloud: Cloud
) -> None:
    """Draft the publish, consume, call or other access that a connector's permissions give a component."""
    sole_access = permissions[0].lower() if len(permissions) == 1 and permissions[0] in ("Read", "Write") else None
    assert target.component is not None
    if topics.is_topic(target):
        if "Write" in permissions:
            component.item("publishes", topics.topic_of(target), part.origin)
        if "Read" in permissions:
            topics.consume(component, target, part.origin, cloud)
    elif target.component is component:
        return
    elif target.component.section not in ("services", "datastores", "caches"):
        grant_without_actions = Grant((), Value(part, cloud))
        access.relate_by_grant(source, component, grant_without_actions, cloud)
    elif not component.holds("calls", target.component.name):
        component.call_without_rate(target.component.name, part.origin, access=sole_access)
