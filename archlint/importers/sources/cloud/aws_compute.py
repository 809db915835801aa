"""Drafts compute resources of AWS: functions, workflows, container services, clusters and groups of instances."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from archlint.importers.drafting.draft import INSTANCES, Component, Draft
from archlint.importers.drafting.quantities import share
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.drafting.startup import state_runtime, state_withdrawn_image
from archlint.importers.drafting.task_definitions import task_definitions
from archlint.importers.sources.cloud import aws_tasks, states
from archlint.importers.sources.cloud.aws_dead_letters import failure_settings, is_only_synchronous, success_settings
from archlint.importers.sources.cloud.facts import (
    MIB,
    state_bounds,
    state_count,
    state_function_runtime,
    state_instance_zones,
    state_machine_size,
    state_per_instance,
    state_setting,
    state_size,
    state_subnet_zones,
    state_technology,
    state_tier,
    state_zones,
)
from archlint.importers.sources.cloud.topics import is_topic, topic_of
from archlint.production.values import Value

_ATTACHED: Mapping[str, tuple[tuple[str, ...], tuple[str, ...]]] = {
    "aws_lambda_function_event_invoke_config": (("function_name",), ("aws_lambda_function",)),
    "aws_lambda_provisioned_concurrency_config": (("function_name",), ("aws_lambda_function",)),
    "aws_lambda_function_url": (("function_name", "target_function_arn"), ("aws_lambda_function",)),
    "aws_appautoscaling_target": (("resource_id",), ("aws_ecs_service",)),
    "aws_appautoscaling_policy": (
        ("resource_id", "scaling_target_id"),
        ("aws_ecs_service", "aws_appautoscaling_target"),
    ),
    "aws_autoscaling_policy": (("autoscaling_group_name",), ("aws_autoscaling_group",)),
    "aws_eks_node_group": (("cluster_name",), ("aws_eks_cluster",)),
}
_METRICS = {
    "ECSServiceAverageCPUUtilization": "cpu",
    "ASGAverageCPUUtilization": "cpu",
    "ECSServiceAverageMemoryUtilization": "memory",
    "ALBRequestCountPerTarget": "rate",
}
_DEPLOY_ATTRIBUTES = frozenset({"desired_count", "task_definition", "all"})


def prepare(cloud: Cloud) -> None:
    """Resolve Lambda aliases to their functions, and attach scaling and other settings to what they configure."""
    for alias in cloud.of("aws_lambda_alias", "aws_lambda_version"):
        function = cloud.single(alias.get("function_name"), "aws_lambda_function")
        if function is not None:
            cloud.stand_for(alias.id, function.id)
            cloud.attach(function, alias)
    for type, (names, targets) in _ATTACHED.items():
        for resource in cloud.of(type):
            for target in cloud.reached(resource.get(*names), *targets) or _service_by_resource_id(resource, cloud):
                cloud.attach(target, resource)


def _service_by_resource_id(resource: Resource, cloud: Cloud) -> list[Resource]:
    """Return the only ECS service that a `resource_id` such as `service/CLUSTER/NAME` names, in a list; else []."""
    # A Terraform state has no references, only such texts.
    kind, _, rest = (resource.get("resource_id").text() or "").partition("/")
    cluster, _, name = rest.partition("/")
    if kind != "service" or not name:
        return []
    services = [service for service in cloud.of("aws_ecs_service") if service.physical == name]
    matches = [
        service for service in services if (service.get("cluster").text() or "").rpartition("/")[2] in ("", cluster)
    ]
    return matches if len(matches) == 1 else []


def _state_function(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the timeout, runtime, memory, concurrency and retries of a Lambda function."""
    component.state("description", resource.get("description").text(), resource.get("description").origin)
    state_setting(component, "Timeout", resource.get("timeout"))
    state_function_runtime(component, "lambda", resource.get("runtime"))
    state_size(component, "memory.limit", resource.get("memory_size"), MIB)
    capacity_provider = resource.at("capacity_provider_config")
    if capacity_provider and not capacity_provider.is_hidden:
        state_tier(component, "managed-instances", capacity_provider.origin)
    provisioned = resource.at("provisioned_concurrency_config").get("provisioned_concurrent_executions")
    state_count(component, f"{INSTANCES}.min", provisioned, least=1)
    reserved = resource.get("reserved_concurrent_executions")
    limit = reserved.integer()
    if limit is not None and limit >= 0:  # -1 is no limit
        component.state(f"{INSTANCES}.max", limit, reserved.origin.noted("reserved concurrency"))
    for config in cloud.attached(resource, "aws_lambda_provisioned_concurrency_config", "aws_lambda_alias"):
        key = "provisioned_concurrent_executions"
        provisioned = config.get(key) or config.at("provisioned_concurrency_config").get(key)
        state_count(component, f"{INSTANCES}.min", provisioned, least=1)
    for config in cloud.attached(resource, "aws_lambda_function_event_invoke_config"):
        retries = config.get("maximum_retry_attempts")
        state_setting(component, "MaximumRetryAttempts", retries)
        if retries.is_hidden:  # it may be 0, so the default does not hold
            component.entry("settings", "MaximumRetryAttempts", "unknown", retries.origin)
        state_setting(component, "MaximumEventAgeInSeconds", config.get("maximum_event_age_in_seconds"))


def relate_destinations(cloud: Cloud) -> None:
    """Add the edges from each Lambda function to the dead letter queues and destinations that an event can reach."""
    for function in cloud.of("aws_lambda_function"):
        component = function.component
        on_failure = failure_settings(function, cloud)
        on_success = success_settings(function, cloud)
        if component is None or not (on_failure or on_success) or is_only_synchronous(function, cloud):
            continue
        for setting in on_failure:
            for target in cloud.reached(setting.block()):
                _add_failure_destination(component, target, setting.block(), cloud)
        for setting in on_success:
            _add_destination_edges(component, setting.block(), cloud, "its results go there")


def _add_failure_destination(component: Component, target: Resource, value: Value, cloud: Cloud) -> None:
    """Record `target` as the destination for a function's failed events.

    It becomes the dead letter queue of the function's SNS and EventBridge consumers. Without such consumers, or if it
    isn't a queue or topic, the function gets an edge to it instead.
    """
    # Topics and buses invoke the function asynchronously. Other callers may do so too.
    pushed = [(name, item) for name, item in component.items("consumes") if _is_pushed(name, cloud)]
    if pushed and is_topic(target):
        for _, item in pushed:
            if item.stated("dead_letter") is None:
                item.state("dead_letter", topic_of(target), value.origin)
        return
    _add_destination_edges(component, value, cloud, "failed events go there")


def _is_pushed(name: str, cloud: Cloud) -> bool:
    """Return whether the topic `name` is of SNS or EventBridge, which push their messages to consumers."""
    broker = name.partition("/")[0]
    pushing = cloud.of("aws_sns_topic", "aws_cloudwatch_event_bus")
    return any(resource.component is not None and resource.component.name == broker for resource in pushing)


def _add_destination_edges(component: Component, value: Value, cloud: Cloud, note: str) -> None:
    """Add a publish, an asynchronous call or a dependency for each destination that `value` names."""
    origin = value.origin.noted(note)
    for target, other in cloud.components(value):
        if other is component:
            continue
        if is_topic(target):
            component.item("publishes", topic_of(target), origin, via="platform")
        elif other.section == "services":
            component.call(other.name, origin, async_=True)
        else:
            component.depend(other.name, origin)


def _state_workflow(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the tier of a Step Functions workflow: standard or express."""
    kind = resource.get("type", "state_machine_type")
    tier = {"STANDARD": "standard", "EXPRESS": "express"}.get(kind.text() or "")
    if tier is None and resource.is_complete and not kind:
        tier = "standard"
    state_tier(component, tier, kind.origin)


def _state_ecs_service(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the task count, autoscaling, zones, containers and rollout of an ECS service."""
    _state_ecs_task_count(resource, component, cloud)
    _state_autoscaling(component, cloud.attached(resource, "aws_appautoscaling_policy"))
    if fargate := aws_tasks.fargate_setting(resource, tasks_of(resource, cloud), cloud):
        state_tier(component, "fargate", fargate.origin)
    network = resource.at("network_configuration")
    subnets = network.get("subnets") or network.at("awsvpc_configuration").get("subnets")
    state_subnet_zones(component, subnets, cloud)
    for task in tasks_of(resource, cloud):
        aws_tasks.state_task(component, task)
        for image in (container.get("image") for container in aws_tasks.containers(task)):
            state_withdrawn_image(component, image.text(), image.origin)
    aws_tasks.state_rollout(resource, component)
    aws_tasks.state_fargate_spot(resource, component, cloud)


def _state_ecs_task_count(service: Resource, component: Component, cloud: Cloud) -> None:
    """Set the task count of an ECS service: the range of its autoscaling targets, or else its fixed count."""
    targets = cloud.attached(service, "aws_appautoscaling_target")
    if service.is_complete and not cloud.attached(service, "aws_appautoscaling_policy"):
        targets = [target for target in targets if not _leaves_count_fixed(target, service.get("desired_count"), cloud)]
    if targets:
        _state_scaled_task_count(service, targets, component, cloud)
    elif service.get("scheduling_strategy").text() != "DAEMON":
        # Under Terraform's `ignore_changes`, a count of 0 is a placeholder until something else scales the service.
        is_ignored = not {"desired_count", "all"}.isdisjoint(service.ignored or ())
        state_count(component, INSTANCES, service.get("desired_count"), least=1 if is_ignored else 0)
        if service.is_complete and not service.get("desired_count"):
            component.state(INSTANCES, 1, service.origin.noted("no DesiredCount: one task"))


def _state_scaled_task_count(service: Resource, targets: list[Resource], component: Component, cloud: Cloud) -> None:
    """Set the bounds and policy of an autoscaled ECS service, and the count to which a deploy resets it."""
    for target in targets:
        if target.is_counted:
            state_bounds(component, target.get("min_capacity"), target.get("max_capacity"))
            _state_autoscaling(component, cloud.attached(target, "aws_appautoscaling_policy"))
    # Where Terraform ignores the task definition, another tool deploys, and leaves the count as it is.
    deploy_resets_count = service.ignored is not None and _DEPLOY_ATTRIBUTES.isdisjoint(service.ignored)
    if not deploy_resets_count or not component.stated(f"{INSTANCES}.max"):
        return
    if any(_has_scaling_policy(target, service, cloud) for target in targets):
        state_count(component, "deploy.replicas", service.get("desired_count"), least=1)


def _has_scaling_policy(target: Resource, service: Resource, cloud: Cloud) -> bool:
    """Return whether the scalable target or its ECS service has an autoscaling policy."""
    return any(cloud.attached(resource, "aws_appautoscaling_policy") for resource in (target, service))


def _leaves_count_fixed(target: Resource, desired: Value, cloud: Cloud) -> bool:
    """Return whether an ECS service stays at its `desired` count despite having a scalable target.

    That is so if the count is above the minimum, at most the maximum, and no policy or schedule changes it.
    """
    minimum = target.get("min_capacity").integer()
    count = desired.integer()
    maximum = target.get("max_capacity").integer()
    if minimum is None or count is None or maximum is None or target.get("scheduled_actions"):
        return False
    return minimum < count <= maximum and not _is_scaled(target, cloud)


def tasks_of(resource: Resource, cloud: Cloud) -> list[Resource]:
    """Return the task definitions of an ECS service."""
    return task_definitions(resource.get("task_definition"), cloud)


def _state_autoscaling(component: Component, policies: list[Resource]) -> None:
    """Set the autoscaling metric and target from the first target tracking policy with a known metric."""
    # Other policy types only refer to alarms, and have no target value.
    for policy in policies:
        if policy.get("target_tracking_configuration"):
            tracking = policy.at("target_tracking_configuration")
        else:
            tracking = policy.at("target_tracking_scaling_policy_configuration")
        specification = tracking.at("predefined_metric_specification")
        metric = specification.get("predefined_metric_type")
        metric_name = _METRICS.get(metric.text() or "")
        target = tracking.get("target_value").number()
        if metric_name is None or component.stated("autoscaling") is not None:
            continue
        component.state("autoscaling.metric", metric_name, metric.origin)
        if target is not None and 0 < target <= 100 and metric_name in ("cpu", "memory"):
            component.state("autoscaling.target", share(target / 100), tracking.get("target_value").origin)


def _state_autoscaling_group(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the size, machine type, spot use, image, zones and autoscaling of an Auto Scaling group."""
    desired = resource.get("desired_capacity")
    # In a Terraform state, the desired capacity is only a snapshot, so use the bounds.
    if desired.integer() and resource.is_complete and not _is_scaled(resource, cloud):
        state_count(component, INSTANCES, desired)
    else:
        state_bounds(component, resource.get("min_size"), resource.get("max_size"))
    launches = cloud.reached(resource.get("launch_template", "launch_configuration"), *LAUNCHES)
    state_machine_size(component, "instance_type", [launch.get("instance_type") for launch in launches])
    _state_spot_group(resource, component, launches)
    for launch in launches:
        image = (launch.at("launch_template_data") or launch.body).get("image_id")
        # If an SSM parameter provides the image ID, its name may show the operating system.
        parameter_names = [parameter.get("name") for parameter in cloud.reached(image, "aws_ssm_parameter")]
        for name in (image, *parameter_names):
            state_runtime(component, name.template(), name.origin)
    subnets = resource.get("vpc_zone_identifier", "VPCZoneIdentifier")
    if subnets:
        state_subnet_zones(component, subnets, cloud)
    else:
        state_zones(component, resource.get("availability_zones"))
    _state_autoscaling(component, cloud.attached(resource, "aws_autoscaling_policy"))


def _state_spot_group(group: Resource, component: Component, launches: list[Resource]) -> None:
    """Set `spot: only` if an Auto Scaling group has no on-demand instances."""
    mix = group.at("mixed_instances_policy", "instances_distribution")
    on_demand_base = mix.get("on_demand_base_capacity")
    on_demand_percentage = mix.get("on_demand_percentage_above_base_capacity")
    if on_demand_percentage.integer() == 0 and (not on_demand_base or on_demand_base.integer() == 0):
        component.state("spot", "only", on_demand_percentage.origin)
    for launch in launches:
        _state_spot_machine(component, launch.at("launch_template_data") or launch.body)


def _state_spot_machine(component: Component, machine: Value) -> None:
    """Set `spot: only` if an instance or launch template asks for spot capacity."""
    market = machine.at("instance_market_options").get("market_type")
    if market.text() == "spot" or machine.get("spot_price").number():
        component.state("spot", "only", (market or machine.get("spot_price")).origin)


def _is_scaled(group: Resource, cloud: Cloud) -> bool:
    """Return whether a policy, a schedule or a capacity provider changes the size of a group or scalable target."""
    types = (user.type.lower().replace("_", "") for user in cloud.users_of(group))
    return bool(cloud.attached(group, "aws_autoscaling_policy", "aws_appautoscaling_policy")) or any(
        word in type for type in types for word in _SCALER_TYPE_WORDS
    )


_SCALER_TYPE_WORDS = ("autoscalingschedule", "scheduledaction", "capacityprovider", "scalingplan")


def relate_hosts(cloud: Cloud) -> None:
    """Set `runs_on` of each ECS service: the Auto Scaling group whose instances join its cluster when they start."""
    for group in cloud.of("aws_autoscaling_group"):
        launch_references = (
            group.get("launch_configuration", "launch_configuration_name"),
            group.get("launch_template"),
        )
        referenced_ids = {
            id
            for value in launch_references
            for launch in cloud.reached(value, *LAUNCHES)
            for id in launch.body.targets()
        }
        if not referenced_ids or group.component is None:
            continue
        for service in cloud.of("aws_ecs_service"):
            clusters = cloud.reached(service.get("cluster"), "aws_ecs_cluster", "AWS::ECS::Cluster")
            if service.get("launch_type").text() == "FARGATE" or service.component is None:
                continue
            if any(cluster.id in referenced_ids for cluster in clusters):
                service.component.state("runs_on", [group.component.name], group.origin)


LAUNCHES = (
    "aws_launch_configuration", "aws_launch_template", "AWS::AutoScaling::LaunchConfiguration",
    "AWS::EC2::LaunchTemplate",
)  # fmt: skip


def _state_instances(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the count, machine type, spot use and zones of EC2 instances."""
    bodies = [resource.body, *resource.others]
    component.state(INSTANCES, len(bodies) if resource.is_counted else None, resource.origin)
    state_machine_size(component, "instance_type", [body.get("instance_type") for body in bodies])
    if resource.type == "aws_spot_instance_request":
        component.state("spot", "only", resource.origin)
    elif not resource.others:
        _state_spot_machine(component, resource.body)
    state_per_instance(component, "zones", [body.get("availability_zone") for body in bodies])
    if component.stated("zones") is None:
        state_instance_zones(component, [_subnet_of(body, cloud) for body in bodies], cloud)


def _subnet_of(instance: Value, cloud: Cloud) -> Value:
    """Return the subnet id of an EC2 instance, or else that of its launch template."""
    template = cloud.single(instance.get("launch_template"), "aws_launch_template")
    holder = template.at("network_interfaces") if template and not instance.get("subnet_id") else instance
    return holder.get("subnet_id")


def _state_eks_cluster(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the version and nodes of an EKS cluster. Its instances are the nodes of all its node groups."""
    state_technology(component, "eks", resource.get("version"))
    groups = cloud.attached(resource, "aws_eks_node_group")
    for image in (group.get("ami_type") for group in groups):
        state_runtime(component, image.text(), image.origin)
    scaling = [group.at("scaling_config") for group in groups] if all(group.is_counted for group in groups) else []
    state_machine_size(component, "instance_type", [group.get("instance_types") for group in groups])
    if groups and all(group.get("capacity_type").text() == "SPOT" for group in groups):
        component.state("spot", "only", groups[0].get("capacity_type").origin)
    for name in ("min", "max"):
        sizes = [config.get(f"{name}_size") for config in scaling]
        known = [number for size in sizes if (number := size.integer()) is not None]
        if known and len(known) == len(scaling):
            component.state(f"{INSTANCES}.{name}", sum(known), sizes[0].origin)


def _state_beanstalk_runtime(resource: Resource, component: Component, cloud: Cloud) -> None:
    platform = resource.get("solution_stack_name")
    state_runtime(component, platform.text(), platform.origin)


def _relate_workflow(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Add the calls and publishes that the tasks of a Step Functions workflow make."""
    if resource.component is not None:
        states.relate(resource, resource.component, cloud)


def _no_relation(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Do nothing: this resource is read with the resource that it is attached to."""


DETAILS: Mapping[str, Callable[[Resource, Component, Cloud], None]] = {
    "aws_lambda_function": _state_function,
    "aws_sfn_state_machine": _state_workflow,
    "aws_ecs_service": _state_ecs_service,
    "aws_autoscaling_group": _state_autoscaling_group,
    "aws_instance": _state_instances,
    "aws_spot_instance_request": _state_instances,
    "aws_eks_cluster": _state_eks_cluster,
    "aws_elastic_beanstalk_environment": _state_beanstalk_runtime,
}
RELATIONS: Mapping[str, Callable[[Resource, Cloud, Draft], None]] = {
    "aws_sfn_state_machine": _relate_workflow,
    **dict.fromkeys(_ATTACHED, _no_relation),
}
