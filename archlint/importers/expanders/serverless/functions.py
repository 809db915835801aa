"""Converts the functions of a service and their events to SAM, with the resources that the framework adds."""

from __future__ import annotations

import re
from collections.abc import Mapping

from archlint.importers.reading.expanded import DIALECT, LABEL, placed
from archlint.knowledge.words import words_by_kind
from archlint.production.parts import UNKNOWN_TEXT, Part
from archlint.production.values import pascal

ROLE = "IamRoleLambdaExecution"
_TIMEOUT, _MEMORY = 6, 1024
"""The framework's defaults, in seconds and MB. Lambda has other defaults."""
_RUNTIMES = {version: names[0] for version, names in words_by_kind("runtime of Serverless").items()}
_BATCH_OF_STREAMS = 10
_GATEWAYS = {
    "http": ("Api", "RestApiId", "ApiGatewayRestApi", "AWS::Serverless::Api", "api"),
    "httpApi": ("HttpApi", "ApiId", "HttpApi", "AWS::Serverless::HttpApi", "http-api"),
    "websocket": ("HttpApi", "ApiId", "WebsocketsApi", "AWS::Serverless::WebSocketApi", "websockets"),
}
"""For each kind of event: its SAM type, its property for the gateway, and the gateway's logical id, type and name."""
_POLLED = {
    "sqs": ("SQS", "Queue"), "stream": ("Kinesis", "Stream"), "msk": ("MSK", "Stream"),
    "activemq": ("MQ", "Broker"), "rabbitmq": ("MQ", "Broker"),
}  # fmt: skip
_PASSED_ON = ("enabled", "batchSize", "parallelizationFactor", "maximumRetryAttempts", "maximumRecordAgeInSeconds")


def normalized_name(name: str) -> str:
    """Return a name as the framework writes it in a logical id: capitalised, with `Dash` and `Underscore`."""
    return (name[:1].upper() + name[1:]).replace("-", "Dash").replace("_", "Underscore")


def function_id(key: str) -> str:
    """Return the logical id that the framework gives to the function with this key."""
    return f"{normalized_name(key)}LambdaFunction"


def without_empty(**entries: object) -> dict[str, object]:
    """Return the keyword arguments as a dictionary, without the empty ones."""
    return {key: value for key, value in entries.items() if value}


def _wrap_in(key: str, value: Part) -> Part | None:
    """Return the mapping `{key: value}`, or None if the value is not set."""
    return placed({key: value}, value.origin) if value else None


class Functions:
    """A converter of a service's functions. `stated` are the functions by their keys, with variables filled in."""

    def __init__(self, service: str, stage: str, provider: Part, stated: Mapping[str, Part], version: str) -> None:
        """Prepare the conversion. `version` is the framework's version, or a range of versions."""
        major = re.search(r"\d+", version)
        # The default runtime depends on the framework version. Assume version 4 if it is unset or open-ended.
        runtime = _RUNTIMES.get(major[0] if major and ">" not in version else "4")
        self._runtime = runtime and placed(runtime, provider.origin)
        self.stated = {key: function for key, function in stated.items() if function.is_mapping}
        self._service = service
        self._stage = stage
        self._provider = provider
        self._resources: dict[str, Part] = {}

    def shared(self) -> dict[str, object]:
        """Return the properties that all functions share, for SAM's `Globals`: the provider's environment."""
        return without_empty(Environment=_wrap_in("Variables", self._provider["environment"]))

    def resources(self) -> dict[str, Part]:
        """Return the SAM resources by logical id: the functions, and all that the events converted so far need."""
        for key, function in self.stated.items():
            self._add_resource(
                function_id(key), "AWS::Serverless::Function", key, function, self._properties(key, function)
            )
        return self._resources

    def _add_resource(self, id: str, type: str, label: str, place: Part, properties: Mapping[str, object]) -> Part:
        """Add a resource unless its logical id exists, and return a `Ref` to it."""
        properties = {**properties, DIALECT: "serverless-framework"}
        self._resources.setdefault(id, placed({"Type": type, LABEL: label, "Properties": properties}, place.origin))
        return placed({"Ref": id}, place.origin)

    def _properties(self, key: str, function: Part) -> dict[str, object]:
        """Return the SAM properties of a function, with the defaults of the provider and the framework."""
        provider = self._provider
        destinations = function["destinations"]
        provisioned = function["provisionedConcurrency"]
        invoke_config = without_empty(
            MaximumRetryAttempts=function["maximumRetryAttempts"],
            MaximumEventAgeInSeconds=function["maximumEventAge"],
            DestinationConfig=without_empty(
                OnFailure=_wrap_in("Destination", self._target(destinations["onFailure"])),
                OnSuccess=_wrap_in("Destination", self._target(destinations["onSuccess"])),
            ),
        )
        statements = function["iamRoleStatements"] or function.at("iam", "role", "statements")
        return without_empty(
            FunctionName=function["name"] or f"{self._service}-{self._stage}-{key}",
            Description=function["description"],
            Runtime=None if function["image"] else function["runtime"] or provider["runtime"] or self._runtime,
            Timeout=function["timeout"] or provider["timeout"] or _TIMEOUT,
            MemorySize=function["memorySize"] or provider["memorySize"] or _MEMORY,
            EphemeralStorageSize=function["ephemeralStorageSize"],
            CapacityProviderConfig=_wrap_in("Arn", function["capacityProvider"]),
            Architectures=[architecture]
            if (architecture := function["architecture"] or provider["architecture"])
            else None,
            ReservedConcurrentExecutions=function["reservedConcurrency"],
            ProvisionedConcurrencyConfig=_wrap_in(
                "ProvisionedConcurrentExecutions", provisioned["executions"] or provisioned
            ),
            Environment=_wrap_in("Variables", function["environment"]),
            Role=None if statements else self._role(function),
            Policies=[{"Statement": statements}] if statements else None,
            DeadLetterConfig=_wrap_in("TargetArn", function["onError"]),
            FileSystemConfigs=function["fileSystemConfig"],
            FunctionUrlConfig=function["url"].flag() is not False and _wrap_in("AuthType", function["url"]),
            EventInvokeConfig=invoke_config,
            Events=self.events(function),
        )

    def _role(self, function: Part) -> object:
        """Return a function's IAM role: a `Ref` for a logical id, or else the ARN or expression unchanged."""
        shared = self._provider.at("iam", "role")
        # `iam.role` either refers to a role, or has settings for the one that the framework generates.
        is_generated = shared.is_mapping and not any(key.startswith(("Fn::", "!", "Ref")) for key in shared.value)
        role = function["role"]
        if not role and not is_generated:
            role = shared
        role = role or self._provider["role"]
        text = role.text() if role else ROLE
        if text and not text.startswith("arn:"):
            return {"Ref": text}
        return role

    def _target(self, target: Part) -> Part:
        """Return a `Ref` if the value is the key of one of the service's functions, else the ARN that it holds."""
        if (key := target.text()) in self.stated:
            return placed({"Ref": function_id(key or "")}, target.origin)
        return target["arn"] or target

    def events(self, function: Part) -> dict[str, Part]:
        """Return the events of a function or state machine as SAM events by name, and add the resources they need."""
        events = {}
        for number, item in enumerate(function["events"].each(), 1):
            events_by_kind = [("unknown", item)] if item.is_unknown else list(item.items())
            for kind, event in events_by_kind:
                if not event:
                    continue
                # One event may become several, named like `schedule-1` and `schedule-1-2`.
                for position, (type, properties) in enumerate(self._convert_event(kind, event), 1):
                    name = f"{kind}-{number}" if position == 1 else f"{kind}-{number}-{position}"
                    events[name] = placed({"Type": type, "Properties": properties}, event.origin)
        return events

    def _convert_event(self, kind: str, event: Part) -> list[tuple[str, dict[str, object]]]:
        """Return the SAM type and properties of each event that one framework event becomes."""
        enabled = event["enabled"] if event.is_mapping else None
        if kind in _GATEWAYS:
            return [self._gateway_event(kind, event)]
        if kind in _POLLED:
            return [_polled_event(kind, event)]
        if kind == "sns":
            return [("SNS", self._subscription(event))]
        if kind == "s3":
            return [("S3", {"Bucket": self._bucket(event)})]
        rate = (event["rate"] or event) if kind == "schedule" else event["schedule"]
        if rate:
            return [
                ("Schedule", without_empty(Schedule=schedule, Enabled=enabled))
                for schedule in list(rate.each()) or [rate]
            ]
        if kind in ("eventBridge", "cloudwatchEvent"):
            return [("EventBridgeRule", self._rule(event))]
        # The reader of SAM notes a type that it does not know.
        return [(kind, {})]

    def _gateway_event(self, kind: str, event: Part) -> tuple[str, dict[str, object]]:
        """Return the SAM type and properties of an HTTP or WebSocket event, and add its gateway."""
        event_type, gateway_property, gateway_id, resource_type, suffix = _GATEWAYS[kind]
        authorizer = self._authorizer(event)
        gateway = self._add_resource(gateway_id, resource_type, f"{self._service}-{suffix}", event, {"Auth": []})
        if kind == "http":
            self._add_usage_plan(gateway)
        if authorizer.is_mapping:
            self._resources[gateway_id].at("Properties", "Auth").value.add(authorizer)
        timeout = event["timeoutInMillis"] or self._provider.at("apiGateway", "timeoutInMillis")
        properties: dict[str, object] = {gateway_property: gateway}
        if kind == "http" and timeout:
            properties["TimeoutInMillis"] = timeout
        if event["async"].flag():
            properties["RequestParameters"] = {"integration.request.header.X-Amz-Invocation-Type": "'Event'"}
        return event_type, properties

    def _authorizer(self, event: Part) -> Part:
        """Return the function that authorises an event's requests, named directly or in the provider's settings."""
        declared = event["authorizer"] if event.is_mapping else event.with_value(None)
        name = declared["name"] or declared
        shared = self._provider.at("httpApi", "authorizers", name.text() or "")
        return self._target(shared["functionName"] or shared["functionArn"] or declared["arn"] or name)

    def _add_usage_plan(self, gateway: Part) -> None:
        """Add a usage plan and its keys for the gateway, if the provider sets a rate limit."""
        settings = self._provider["apiGateway"]
        rate = settings.at("usagePlan", "throttle", "rateLimit")
        if not rate:
            return
        properties = {"ApiStages": [{"ApiId": gateway}], "Throttle": {"RateLimit": rate}}
        plan = self._add_resource("ApiGatewayUsagePlan", "AWS::ApiGateway::UsagePlan", "plan", rate, properties)
        for number, key in enumerate(settings["apiKeys"].each(), 1):
            self._add_resource(
                f"ApiGatewayUsagePlanKey{number}", "AWS::ApiGateway::UsagePlanKey", "key", key, {"UsagePlanId": plan}
            )

    def _implicit_resource(self, name_or_arn: Part, id_format: str, type: str, property: str) -> Part:
        """Add the resource that the framework creates for a plain name and return a `Ref`. Return an ARN unchanged.

        `id_format` is the format of its logical id.
        """
        name = name_or_arn.text()
        if name is None or name.startswith("arn:"):
            return name_or_arn
        known_part = name.replace(UNKNOWN_TEXT, "").strip("-_.")
        if not known_part:  # it may be an ARN too
            return name_or_arn
        alphanumeric = re.sub(r"[^0-9A-Za-z]", "", name)
        logical_id = id_format.format(alphanumeric[:1].upper() + alphanumeric[1:])
        return self._add_resource(logical_id, type, name, name_or_arn, {property: name_or_arn})

    def _subscription(self, event: Part) -> dict[str, object]:
        """Return the SAM properties of an SNS event."""
        topic = event["arn"] or self._implicit_resource(
            event["topicName"] or event, "SNSTopic{}", "AWS::SNS::Topic", "TopicName"
        )
        policy = event["redrivePolicy"]
        queue = policy["deadLetterTargetArn"] or _wrap_in("Ref", policy["deadLetterTargetRef"])
        return without_empty(Topic=topic, RedrivePolicy=queue and {"deadLetterTargetArn": queue})

    def _bucket(self, event: Part) -> Part:
        """Return the bucket of an S3 event, which is added as a resource unless it is `existing`."""
        bucket = event["bucket"] or event
        return (
            bucket
            if event["existing"].flag()
            else self._implicit_resource(bucket, "S3Bucket{}", "AWS::S3::Bucket", "BucketName")
        )

    def _rule(self, event: Part) -> dict[str, object]:
        """Return the SAM properties of an EventBridge event."""
        bus = event["eventBus"]
        if bus.text() != "default":
            bus = self._implicit_resource(bus, "{}EventBridgeEventBus", "AWS::Events::EventBus", "Name")
        return without_empty(
            EventBusName=bus,
            Enabled=event["enabled"],
            RetryPolicy=_wrap_in("MaximumRetryAttempts", event.at("retryPolicy", "maximumRetryAttempts")),
            DeadLetterConfig=_wrap_in("Arn", event["deadLetterQueueArn"]),
        )


def _polled_event(kind: str, event: Part) -> tuple[str, dict[str, object]]:
    """Return the SAM type and properties of an event from a queue, stream or broker that Lambda polls."""
    type, property = _POLLED[kind]
    on_failure = event.at("destinations", "onFailure")
    return type, {
        property: event["arn"] or event,
        **without_empty(BatchSize=_BATCH_OF_STREAMS if kind == "stream" else None),
        **without_empty(**{pascal(key): event[key] for key in _PASSED_ON}),
        **without_empty(
            Topics=event.first("topic", "queue"),
            MaximumBatchingWindowInSeconds=event.first("maximumBatchingWindow", "batchWindow"),
            FunctionResponseTypes=[event["functionResponseType"]] if event["functionResponseType"] else None,
            ScalingConfig=_wrap_in("MaximumConcurrency", event["maximumConcurrency"]),
            DestinationConfig=on_failure and {"OnFailure": {"Destination": on_failure["arn"] or on_failure}},
        ),
    }
