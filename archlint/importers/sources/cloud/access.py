"""Drafts edges from IAM permissions, and from settings that hold the address or name of another resource."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.name_words import words_of_name
from archlint.importers.drafting.addresses import addresses, is_about_callers
from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.aws_compute import tasks_of
from archlint.importers.sources.cloud.aws_dead_letters import destinations_of
from archlint.importers.sources.cloud.aws_entries import only_target_behind
from archlint.importers.sources.cloud.aws_tasks import containers
from archlint.importers.sources.cloud.topics import consume, is_topic, topic_of
from archlint.production.parts import Origin
from archlint.production.values import Value

_PUBLISHES = ("sqs:SendMessage", "sns:Publish", "kinesis:PutRecord", "events:PutEvents", "firehose:PutRecord")
_CONSUMES = ("sqs:ReceiveMessage", "kinesis:GetRecords", "kinesis:GetShardIterator", "kinesis:SubscribeToShard")
_READS = (
    "dynamodb:Get", "dynamodb:BatchGet", "dynamodb:Query", "dynamodb:Scan", "dynamodb:PartiQLSelect", "s3:Get",
    "s3:List", "s3:Head",
)  # fmt: skip
_WRITES = (
    "dynamodb:Put", "dynamodb:Update", "dynamodb:Delete", "dynamodb:BatchWrite", "dynamodb:PartiQLInsert",
    "dynamodb:PartiQLUpdate", "s3:Put", "s3:Delete",
)  # fmt: skip
_DELETES = ("dynamodb:Delete", "s3:Delete")
_READ_ONLY = (*_READS, "dynamodb:Describe", "dynamodb:ConditionCheck")
_CALLS = (
    "lambda:Invoke", "states:StartExecution", "states:StartSyncExecution", "dynamodb:", "s3:", "es:ESHttp", "rds-db:",
    "rds-data:", "elasticache:Connect", "execute-api:Invoke", "aoss:", "elasticfilesystem:Client", "kafka-cluster:",
    "batch:SubmitJob", "lambda:*", "states:*", "*",
)  # fmt: skip
_MANY_HOLDERS = 3
"""With this many holders or more, a role does not show which of them uses a queue or writes."""
_POLICY_ATTACHMENTS = (
    "aws_iam_role_policy_attachment", "aws_iam_policy_attachment", "aws_iam_role_policy_attachments_exclusive",
)  # fmt: skip
_SECRET_VERSION = "aws_secretsmanager_secret_version"

SAM_POLICIES = {
    "DynamoDBCrudPolicy": ("aws_dynamodb_table", "dynamodb:GetItem", "dynamodb:PutItem"),
    "DynamoDBReadPolicy": ("aws_dynamodb_table", "dynamodb:GetItem"),
    "DynamoDBWritePolicy": ("aws_dynamodb_table", "dynamodb:PutItem"),
    "SQSSendMessagePolicy": ("aws_sqs_queue", "sqs:SendMessage"),
    "SQSPollerPolicy": ("aws_sqs_queue", "sqs:ReceiveMessage"),
    "SNSPublishMessagePolicy": ("aws_sns_topic", "sns:Publish"),
    "KinesisCrudPolicy": ("aws_kinesis_stream", "kinesis:PutRecord"),
    "KinesisStreamReadPolicy": ("aws_kinesis_stream", "kinesis:GetRecords"),
    "FirehoseWritePolicy": ("aws_kinesis_firehose_delivery_stream", "firehose:PutRecord"),
    "FirehoseCrudPolicy": ("aws_kinesis_firehose_delivery_stream", "firehose:PutRecord"),
    "EventBridgePutEventsPolicy": ("aws_cloudwatch_event_bus", "events:PutEvents"),
    "LambdaInvokePolicy": ("aws_lambda_function", "lambda:InvokeFunction"),
    "StepFunctionsExecutionPolicy": ("aws_sfn_state_machine", "states:StartExecution"),
    "S3ReadPolicy": ("aws_s3_bucket", "s3:GetObject"),
    "S3WritePolicy": ("aws_s3_bucket", "s3:PutObject"),
    "S3CrudPolicy": ("aws_s3_bucket", "s3:GetObject", "s3:PutObject"),
    "S3FullAccessPolicy": ("aws_s3_bucket", "s3:GetObject", "s3:PutObject"),
}
"""For each policy template of SAM: the resource type that its parameter names, then typical actions that it allows."""


class Grant(Struct, frozen=True):
    """Actions that are allowed on the resources that `on` names. `actions` is empty if only the resources are known."""

    actions: tuple[str, ...]
    on: Value
    type: str | None = None
    is_shared: bool = False
    """Whether the grant comes from a role with many holders."""

    @property
    def origin(self) -> Origin:
        return self.on.origin


def relate_by_policies(cloud: Cloud) -> None:
    """Add the calls, publishes, consumes and dependencies that the IAM policies of each service or job allow."""
    grants = _grants_by_role(cloud)
    _route_by_roles(grants, cloud)
    workloads = [
        (workload, workload.component)
        for workload in cloud
        if workload.component and workload.component.section in ("services", "jobs")
    ]
    roles = {workload.id: _roles_of(workload, cloud) for workload, _ in workloads}
    known_names = {workload.id: _names_known_to(workload, component, cloud) for workload, component in workloads}
    named_by_a_holder: set[tuple[str, str]] = set()
    for workload_id, roles_held in roles.items():
        named_by_a_holder.update((role.id, name) for role in roles_held for name in known_names[workload_id])
    holder_counts = Counter(role.id for roles_held in roles.values() for role in roles_held)

    def is_grant_for(resource: Resource, role: Resource, target: Resource) -> bool:
        """Return whether the role's permission for `target` is meant for this holder of the role."""
        # A shared role has the permissions of all its holders. If some name the target, only they use it.
        name = target.component.name if target.component else None
        is_ambiguous = is_topic(target) and holder_counts[role.id] >= _MANY_HOLDERS
        if name in known_names[resource.id]:
            return True
        return not is_ambiguous and (role.id, name) not in named_by_a_holder

    for resource, component in workloads:
        allowed = [
            (grant, target)
            for grant in _grants_of_sam_policies(resource.get("policies"))
            for target in _targets_of_grant(grant, cloud)
        ]
        for role in roles[resource.id]:
            allowed += [
                (replace(grant, is_shared=holder_counts[role.id] >= _MANY_HOLDERS), target)
                for grant in grants.get(role.id, ())
                for target in _targets_of_grant(grant, cloud)
                if is_grant_for(resource, role, target)
            ]
        _add_allowed_edges(
            resource, component, _for_own_code(allowed, resource, known_names[resource.id], cloud), cloud
        )
        _mark_unconfirmed_edges(component, known_names[resource.id])


def _for_own_code(
    allowed: list[tuple[Grant, Resource]], resource: Resource, known_names: set[str], cloud: Cloud
) -> list[tuple[Grant, Resource]]:
    """Return the grants without those that Lambda needs to deliver to a function's destinations."""
    destinations = destinations_of(resource, cloud) if allowed and resource.type == "aws_lambda_function" else []
    only_for_lambda = {
        target.id for target in destinations if target.component and target.component.name not in known_names
    }
    return [(grant, target) for grant, target in allowed if target.id not in only_for_lambda]


def _add_allowed_edges(
    resource: Resource, component: Component, allowed: list[tuple[Grant, Resource]], cloud: Cloud
) -> None:
    """Add the edges from a workload to each other component that its grants allow it to use."""
    for grant, target in _merge_grants(allowed):
        if target.component is not None and target is not resource:
            _add_edge_for_actions(component, target, target.component, grant, cloud)


def _mark_unconfirmed_edges(component: Component, confirmed: set[str]) -> None:
    """Mark the component's edges to targets outside `confirmed` as guesses."""
    # A permission alone does not show that requests use what it allows.
    for field in ("calls", "depends_on", "publishes"):
        for name, _ in component.items(field):
            if name.partition("/")[0] not in confirmed:
                component.guess(field, name, "a permission")


def _names_known_to(resource: Resource, component: Component, cloud: Cloud) -> set[str]:
    """Return the names of the components that the resource's settings name, or that its component has an edge to."""
    named = (
        target.component for value in setting_values(resource, cloud) for target in _resources_named_in(value, cloud)
    )
    return edge_targets(component) | {other.name for other in named if other is not None}


def edge_targets(component: Component) -> set[str]:
    """Return the names of the components that this component has an edge to."""
    fields = ("calls", "depends_on", "publishes", "consumes")
    return {name.partition("/")[0] for field in fields for name, _ in component.items(field)}


def _merge_grants(allowed: list[tuple[Grant, Resource]]) -> list[tuple[Grant, Resource]]:
    """Return one grant for each target, with the actions of all grants for that target."""
    # One statement may allow reads, and another one writes.
    merged: dict[str, tuple[Grant, Resource]] = {}
    for grant, target in allowed:
        first, _ = merged.setdefault(target.id, (grant, target))
        if first is not grant:
            # A grant with unknown actions may allow anything.
            actions = (first.actions or ("*",)) + (grant.actions or ("*",))
            merged[target.id] = Grant(actions, first.on, is_shared=first.is_shared and grant.is_shared), target
    return list(merged.values())


def _route_by_roles(grants: dict[str, list[Grant]], cloud: Cloud) -> None:
    """Route each gateway that has no known target to the resources that the roles of its integrations may use."""
    # An integration may leave its target to each request. Then only its role names the target.
    for api, integration in cloud.integrations:
        has_known_target = api.id in cloud.leads
        if has_known_target:
            continue
        for role in cloud.reached(integration, "aws_iam_role"):
            for grant in grants.get(role.id, ()):
                for target, _ in cloud.components(grant.on):
                    cloud.lead(api, target, grant.origin)


def _roles_of(resource: Resource, cloud: Cloud) -> list[Resource]:
    """Return the IAM roles that a workload runs with: directly, or by an instance profile or ECS task definition."""
    values = [resource.get("role", "role_arn", "iam_instance_profile")]
    if resource.type == "aws_ecs_service":
        values = [task.get("task_role_arn") for task in tasks_of(resource, cloud)]
    roles = {}
    for value in values:
        for role in cloud.reached(value, "aws_iam_role", "aws_iam_instance_profile"):
            actual_roles = (
                [role] if role.type == "aws_iam_role" else cloud.reached(role.get("role", "roles"), "aws_iam_role")
            )
            roles.update({actual.id: actual for actual in actual_roles})
    return list(roles.values())


def _grants_by_role(cloud: Cloud) -> dict[str, list[Grant]]:
    """Return the grants of the inline, managed and attached policies of each IAM role, by the role's id."""
    grants: dict[str, list[Grant]] = {}
    for role in cloud.of("aws_iam_role"):
        for policy in role.get("inline_policy", "policies").blocks():
            grants.setdefault(role.id, []).extend(_grants_of_document(policy.get("policy", "policy_document"), cloud))
        for managed in cloud.reached(role.get("managed_policy_arns"), "aws_iam_policy"):
            grants.setdefault(role.id, []).extend(_grants_of_policy(managed, cloud))
    for role_policy in cloud.of("aws_iam_role_policy", "aws_iam_policy"):
        for role in cloud.reached(role_policy.get("role", "roles", "role_name"), "aws_iam_role"):
            grants.setdefault(role.id, []).extend(_grants_of_policy(role_policy, cloud))
    for attachment in cloud.of(*_POLICY_ATTACHMENTS):
        for role in cloud.reached(attachment.get("role", "roles", "role_name"), "aws_iam_role"):
            for managed in cloud.reached(attachment.get("policy_arn", "policy_arns"), "aws_iam_policy"):
                grants.setdefault(role.id, []).extend(_grants_of_policy(managed, cloud))
    return grants


def _grants_of_policy(policy: Resource, cloud: Cloud) -> Iterator[Grant]:
    yield from _grants_of_document(policy.get("policy", "policy_document"), cloud)


def _grants_of_document(value: Value, cloud: Cloud) -> Iterator[Grant]:
    """Yield the grants of a policy document, which is JSON or a reference to an `aws_iam_policy_document`.

    If the document cannot be read, yield one grant without actions for the resources that it refers to.
    """
    document = value.embedded()
    if document.get("Statement"):
        yield from _grants_of_statements(document.get("Statement"))
        return
    sources = cloud.reached(value, "aws_iam_policy_document")
    for source in sources:
        yield from _grants_of_statements(source.get("statement"))
    if not sources and value.targets():
        yield Grant((), value)


def _grants_of_statements(statements: Value) -> Iterator[Grant]:
    """Yield a grant for each policy statement whose effect is Allow."""
    for statement in statements.blocks():
        if (statement.get("Effect", "effect").text() or "Allow") == "Allow":
            actions = statement.get("Action", "actions").texts()
            yield Grant(tuple(actions), statement.get("Resource", "resources"))


def _grants_of_sam_policies(policies: Value) -> Iterator[Grant]:
    """Yield the grants of the `Policies` of a SAM resource, which are statements or policy templates."""
    for policy in policies.blocks():
        if policy.get("Statement"):
            yield from _grants_of_statements(policy.get("Statement"))
            continue
        for name, parameters in policy.items():
            if name in SAM_POLICIES:
                type, *actions = SAM_POLICIES[name]
                # A template's first parameter, such as `TableName`, names the resource.
                for _, parameter in list(parameters.items())[:1]:
                    yield Grant(tuple(actions), parameter, type)


def relate_by_grant(resource: Resource, component: Component, grant: Grant, cloud: Cloud) -> None:
    """Add an edge to each resource in a grant, assuming that the component uses every permission it has."""
    for target in _targets_of_grant(grant, cloud):
        if target.component is not None and target is not resource:
            _add_edge_for_actions(component, target, target.component, grant, cloud)


def _targets_of_grant(grant: Grant, cloud: Cloud) -> list[Resource]:
    """Return the resources that a grant names, by reference or by physical name."""
    named = cloud.named(grant.type, grant.on.text() or "") if grant.type is not None else None
    return cloud.reached(grant.on) or ([named] if named is not None else [])


def _add_edge_for_actions(
    component: Component, target: Resource, callee: Component, grant: Grant, cloud: Cloud
) -> None:
    """Add the publish, consume, call or dependency on `target` that the actions of the grant imply."""
    actions = grant.actions
    origin = grant.origin
    is_regular_topic = is_topic(target) and target.id not in cloud.dead_letters
    may_publish = _has_action(actions, _PUBLISHES)
    if is_regular_topic or may_publish:
        if may_publish and is_topic(target) and component.section in ("services", "jobs"):
            component.item("publishes", topic_of(target), origin)
        if _has_action(actions, _CONSUMES):
            _add_consume(component, target, callee, origin, cloud)
        # Unknown or wildcard actions show that it uses the topic, but not how.
        if not actions or any(action.endswith("*") for action in actions):
            add_edge_if_missing(component, target, callee, origin, cloud)
    elif _has_action(actions, _CONSUMES):
        _add_consume(component, target, callee, origin, cloud)
    elif callee.section in ("services", "datastores", "caches", "networks") and (
        not actions or _has_action(actions, _CALLS)
    ):
        _add_call(component, callee, grant, cloud)


def _add_consume(component: Component, target: Resource, callee: Component, origin: Origin, cloud: Cloud) -> None:
    """Let the component consume from `target`. A Lambda function only gets a dependency on it."""
    # A function gets messages from an event source. With a permission alone it can only poll while it runs.
    if component.stated("technology") != "lambda":
        consume(component, target, origin, cloud)
    elif callee.name not in edge_targets(component):
        component.depend(callee.name, origin)


def _add_call(component: Component, callee: Component, grant: Grant, cloud: Cloud) -> None:
    """Add a call to `callee` with the access that the grant implies, unless the component has such an edge already."""
    if component.holds("calls", callee.name) or component.holds("depends_on", callee.name):
        return
    call = component.call_without_rate(callee.name, grant.origin, access=_access_of_grant(component, grant, cloud))
    if _only_starts_workflow(grant):
        call.state("async", True, grant.origin.noted("StartExecution returns immediately"))
    # If its only writes are deletes, repeating them is harmless.
    if _has_action(grant.actions, _DELETES) and all(
        _has_action((action,), (*_DELETES, *_READ_ONLY)) for action in grant.actions
    ):
        call.state("idempotency", "natural", grant.origin.noted("it only has delete permission"), default=True)


def _only_starts_workflow(grant: Grant) -> bool:
    """Return whether the grant allows to start a state machine, but not to wait for its end."""
    calls = [action for action in grant.actions if _has_action((action,), _CALLS)]
    return bool(calls) and all(action == "states:StartExecution" for action in calls)


def _access_of_grant(holder: Component, grant: Grant, cloud: Cloud) -> str | None:
    """Return "read" or "write" for a grant's actions, or None if they don't show which one the holder does."""
    if any(action.rpartition(":")[2].startswith("*") for action in grant.actions):
        return None
    reads = _has_action(grant.actions, _READS)
    if not _has_action(grant.actions, _WRITES):
        return "read" if reads else None
    # A role with many holders doesn't show which of them writes.
    if grant.is_shared:
        return None
    # With both permissions, it is unknown how many requests write. A scheduled job has a single task, so its reads
    # are assumed to lead to a write.
    return "write" if not reads or holder.name in cloud.run_on_schedule else None


def _has_action(actions: tuple[str, ...], prefixes: tuple[str, ...]) -> bool:
    """Return whether any of the actions starts with one of the prefixes. Like IAM, it ignores case."""
    return any(action.lower().startswith(prefix.lower()) for action in actions for prefix in prefixes)


def relate_by_settings(cloud: Cloud) -> None:
    """Add an edge from each service or job to the components whose address or name it is given."""
    for version in cloud.of(_SECRET_VERSION):
        for secret in cloud.reached(version.get("secret_id"), "aws_secretsmanager_secret"):
            cloud.attach(secret, version)
    for resource in cloud:
        component = resource.component
        if component is None or component.section not in ("services", "jobs"):
            continue
        _add_edges_from_settings(resource, component, cloud)
        for script in _start_scripts(resource, cloud):
            for target in _targets_in_script(script, cloud):
                if target.component is not None and target.component is not component:
                    add_edge_if_missing(component, target, target.component, script.origin, cloud)


def _add_edges_from_settings(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Add an edge to each other component that a workload's variables and secrets name."""
    secret_origins = {value.origin for value in _secret_values(resource, cloud)}
    for value in setting_values(resource, cloud):
        named = _resources_named_in(value, cloud)
        if _add_failover_call(component, named, value):
            continue
        for target in named:
            if target.component is None or target.component is component:
                continue
            # Where an address is set shows whether services share it. That doesn't hold for secrets, because one
            # block may make a separate secret for each service.
            if value.origin not in secret_origins:
                component.given_address(target.component.name, value.origin)
            add_edge_if_missing(component, target, target.component, value.origin, cloud)


def _add_failover_call(component: Component, named: list[Resource], value: Value) -> bool:
    """Add a call with a fallback for a variable that lists several EC2 instances; return whether it lists them.

    The call goes to the first instance, and the second is its fallback. No call is added if there already is an edge to
    one of the instances.
    """
    machines = [target.component.name for target in named if target.component and target.type == "aws_instance"]
    is_single_variable = not value.part.is_mapping and value.part.name != "container_definitions"
    lists_only_machines = len(machines) >= 2 and len(machines) == len(named)
    if not is_single_variable or not lists_only_machines or component.name in machines:
        return False
    if edge_targets(component).isdisjoint(machines):
        component.call_by_address(machines[0], value.origin, fallback={"use": "alternate", "to": machines[1]})
    return True


def setting_values(resource: Resource, cloud: Cloud) -> Iterator[Value]:
    """Yield the values of a workload's environment variables, connection strings, mounts and secrets."""
    for body in (resource.body, *resource.others):
        for variables in _environment_mappings(body):
            yield from _variable_values(variables)
        yield body.get("file_system_config", "file_system_configs")
        for volume in body.at("template").get("volumes").blocks():
            yield from volume.at("cloud_sql_instance").get("instances").blocks()
        for connection in body.get("connection_string").blocks():
            yield connection.get("value")
        for container in _containers(body):
            yield from _container_variables(container)
    if resource.type == "aws_ecs_service":
        for task in tasks_of(resource, cloud):
            yield task.get("volume", "volumes")
            if not any(containers(task)):  # a plan knows only what the definitions will be made from
                yield task.get("container_definitions")
            for container in containers(task):
                yield from _container_variables(container)
    yield from _secret_values(resource, cloud)


def _secret_values(resource: Resource, cloud: Cloud) -> Iterator[Value]:
    """Yield the values of the secrets of an ECS service that refer to other resources."""
    if resource.type == "aws_ecs_service":
        for task in tasks_of(resource, cloud):
            for container in containers(task):
                yield from _stored_references(container.get("secrets"), cloud)


def _stored_references(secrets: Value, cloud: Cloud) -> Iterator[Value]:
    """Yield the values of a container's SSM parameters and secrets that refer to resources, such as a database."""
    for stored in cloud.reached(secrets, "aws_ssm_parameter", "aws_secretsmanager_secret", _SECRET_VERSION):
        for holder in (stored, *cloud.attached(stored, _SECRET_VERSION)):
            if (value := holder.get("value", "insecure_value", "secret_string")).targets():
                yield value


def _environment_mappings(body: Value) -> Iterator[Value]:
    """Yield each attribute of a resource that may hold its environment variables as a mapping."""
    yield body.at("environment").get("variables")
    yield body.get("app_settings")
    yield body.get("environment_variables")
    yield body.at("service_config").get("environment_variables")
    image = body.at("source_configuration", "image_repository", "image_configuration")
    yield image.get("runtime_environment_variables")


def _containers(body: Value) -> Iterator[Value]:
    """Yield the containers in the `template` of a resource, as Cloud Run and Container Apps have it."""
    template = body.at("template")
    for place in (template, template.at("spec"), template.at("template")):
        yield from place.get("containers", "container").blocks()


def _container_variables(container: Value) -> Iterator[Value]:
    """Yield the values of a container's environment variables, except those that describe its callers."""
    for pair in container.get("environment", "env").blocks():
        if not is_about_callers(pair.get("name").text() or ""):
            yield pair.get("value")


def _start_scripts(resource: Resource, cloud: Cloud) -> Iterator[Value]:
    """Yield the scripts that the resource's instances run when they start, including those of launch templates."""
    for body in (resource.body, *resource.others):
        yield from (body.get(name) for name in _SCRIPT_ATTRIBUTES)
    launch_configuration = resource.get("launch_configuration", "launch_configuration_name")
    for value in (launch_configuration, resource.get("launch_template")):
        for launch in cloud.reached(value):
            if launch.type.startswith(("aws_launch", "AWS::AutoScaling::Launch", "AWS::EC2::Launch")):
                yield launch.at("launch_template_data").get("user_data")
                yield from (launch.get(name) for name in _SCRIPT_ATTRIBUTES)


def _targets_in_script(script: Value, cloud: Cloud) -> Iterator[Resource]:
    """Yield the stores, caches and brokers that a script names, and the networks whose address it has."""
    text = " ".join(script.templates())
    for target in _resources_named_in(script, cloud):
        section = target.component.section if target.component is not None else ""
        is_address = any(f"${{{target.id}.{name}}}" in text for name in _ADDRESS_ATTRIBUTES)
        # Other names in a script are arguments of tools, not dependencies.
        if section in ("datastores", "caches", "brokers") or (section == "networks" and is_address):
            yield target


_SCRIPT_ATTRIBUTES = ("user_data", "start_script")
_ADDRESS_ATTRIBUTES = ("DNSName", "dns_name", "Endpoint.Address", "endpoint", "invoke_url")


def _variable_values(variables: Value) -> Iterator[Value]:
    """Yield the values of an environment mapping, except those of variables that describe callers.

    The whole environment is yielded too if it is not a mapping, or has references of its own.
    """
    # For a mapping, look up a key that can't exist. That gives an absent value, or an unknown one if keys are hidden.
    if variables.part.is_mapping:
        hidden_entries = variables.part["\0"]
        yield Value(hidden_entries, variables.known)
    else:
        yield variables
    if not isinstance(variables.part.value, dict):
        return
    for name, value in variables.items():
        if not is_about_callers(name):  # such as the address that a browser is sent back to
            yield value
    own_references = getattr(variables.part.value, "targets", ())
    if own_references:
        yield variables


_TYPE_BY_NAME_WORD = {
    "table": "aws_dynamodb_table", "bucket": "aws_s3_bucket", "queue": "aws_sqs_queue", "stream": "aws_kinesis_stream",
}  # fmt: skip
"""Words in the names of variables that hold the plain name of a resource, as in `TABLE_NAME: orders`."""


def _resources_named_in(value: Value, cloud: Cloud) -> list[Resource]:
    """Return the resources that a setting names: by reference, by plain name, or by an address in its text."""
    resources = {resource.id: resource for resource in cloud.reached(value)}
    text = value.text() or ""
    for word in words_of_name(str(value.part.name)):
        if word in _TYPE_BY_NAME_WORD and (resource := cloud.named(_TYPE_BY_NAME_WORD[word], text)) is not None:
            resources[resource.id] = resource
    if len(text) < 10_000:
        for address in addresses(text):
            id = cloud.identify(address.host)
            resource = cloud.follow(id) if id is not None else None
            if resource is not None:
                resources[resource.id] = resource
    return list(resources.values())


def add_edge_if_missing(
    component: Component, target: Resource, callee: Component, origin: Origin, cloud: Cloud
) -> None:
    """Add a call to `callee`, or a dependency if it is a broker, unless the component already has an edge to it.

    For a network that leads to one component, the call goes to that component, through the network.
    """
    known = edge_targets(component)
    if callee.name in known:
        return
    if callee.section == "brokers":
        if target.id not in cloud.dead_letters:
            component.depend(callee.name, origin)
        return
    if callee.section == "networks":
        route = only_target_behind(target, cloud)
        if route is not None:
            backend, hops = route
            if backend is not component and backend.name not in known:
                component.call_by_address(backend.name, origin, through=list(hops))
                return
    if callee.section != "clients":
        component.call_by_address(callee.name, origin)
