"""Drafts the tasks of an ECS service: what they run, on which capacity, and how a deploy replaces them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.importers.drafting import startup
from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.quantities import share
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.facts import MIB, state_count, state_seconds, state_setting, state_size
from archlint.production import resources as deployed
from archlint.production.values import Value

_PROVIDERS = ("aws_ecs_cluster_capacity_providers", "AWS::ECS::ClusterCapacityProviderAssociations")
DEFAULT_STOP_TIMEOUT = 30
"""The default `stopTimeout`, in seconds."""


def state_rollout(resource: Resource, component: Component) -> None:
    """Set the `deploy` fields of an ECS service: unavailable share, surge, strategy and rollback."""
    limits = resource.at("deployment_configuration")
    min_healthy = resource.get("deployment_minimum_healthy_percent") or limits.get("minimum_healthy_percent")
    max_percent = resource.get("deployment_maximum_percent") or limits.get("maximum_percent")
    if (number := min_healthy.integer()) is not None and 0 <= number <= 100:
        component.state("deploy.max_unavailable", share((100 - number) / 100), min_healthy.origin)
    if (number := max_percent.integer()) is not None and number >= 100:
        component.state("deploy.max_surge", share((number - 100) / 100), max_percent.origin)
    controller = resource.at("deployment_controller").get("type")
    component.state("deploy.strategy", "blue-green" if controller.text() == "CODE_DEPLOY" else None, controller.origin)
    if not controller or controller.text() == "ECS":
        _state_rollback(resource, component)
    # Checks only need the default surge where old and new tasks must not overlap.
    if component.stated("singleton") or component.stated("deploy.migrations"):
        _state_default_surge(resource, component)


def _state_default_surge(resource: Resource, component: Component) -> None:
    """Set the default surge of ECS, 100%, if the service sets none. Call it only where a check depends on it."""
    limits = resource.at("deployment_configuration")
    is_unset = resource.is_unset("deployment_maximum_percent") and not limits.get("maximum_percent")
    if is_unset and resource.get("scheduling_strategy").text() != "DAEMON":
        origin = resource.origin.based_on("default of ECS")
        component.state("deploy.max_surge", "100%", origin, default=True)


def _state_rollback(resource: Resource, component: Component) -> None:
    """Record whether a failed deploy rolls back automatically, by the circuit breaker or by alarms."""
    names = ("deployment_circuit_breaker", "alarms")
    blocks = [resource.at(name) or resource.at("deployment_configuration", name) for name in names]
    guards = [block for block in blocks if block]
    if not guards:
        if resource.is_unset(*names):
            component.state("deploy.rollback", "manual", resource.origin.noted("no deployment circuit breaker"))
        return
    # Each flag is True, False or None (unknown).
    flags = [(guard.get("enable").flag(), guard.get("rollback").flag()) for guard in guards]
    if (True, True) in flags:
        component.state("deploy.rollback", "automatic", guards[0].origin)
    elif all(enabled is False or rolls_back is False for enabled, rolls_back in flags):
        component.state("deploy.rollback", "manual", guards[0].get("enable").origin)


def fargate_setting(service: Resource, tasks: Iterable[Resource], cloud: Cloud) -> Value | None:
    """Return the setting that shows that an ECS service runs on Fargate, or None."""
    launch_type = service.get("launch_type")
    if launch_type.text():
        return launch_type if launch_type.text() == "FARGATE" else None
    strategy = _capacity_strategy(service, cloud)
    if any(provider.get("capacity_provider").text() in ("FARGATE", "FARGATE_SPOT") for provider in strategy.blocks()):
        return strategy
    required = (task.get("requires_compatibilities") for task in tasks)
    return next((launch_types for launch_types in required if set(launch_types.texts()) == {"FARGATE"}), None)


def _capacity_strategy(resource: Resource, cloud: Cloud) -> Value:
    """Return the capacity provider strategy of an ECS service, which may be its cluster's default."""
    strategy = resource.get("capacity_provider_strategy")
    if resource.is_unset("capacity_provider_strategy") and resource.is_unset("launch_type"):
        clusters = cloud.reached(resource.get("cluster"))
        associations = [providers for providers in cloud.of(*_PROVIDERS) if _is_for_cluster(providers, clusters, cloud)]
        for holder in (*clusters, *associations):
            if default := holder.get("default_capacity_provider_strategy"):
                return default
    return strategy


def state_fargate_spot(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Record whether some or all tasks of an ECS service run on Fargate Spot."""
    strategy = _capacity_strategy(resource, cloud)
    if any(part.is_unknown for part in strategy.part.each()):
        return
    # A provider without a weight or a base gets no task.
    used = [
        provider.get("capacity_provider").text()
        for provider in strategy.blocks()
        if any(value and value.integer() != 0 for value in (provider.get("weight"), provider.get("base")))
    ]
    if "FARGATE_SPOT" in used:
        component.state("spot", "only" if set(used) == {"FARGATE_SPOT"} else "some", strategy.origin)


def _is_for_cluster(providers: Resource, clusters: list[Resource], cloud: Cloud) -> bool:
    """Return whether a resource with capacity providers names one of the clusters."""
    reference = providers.get("cluster_name", "cluster")
    return any(named_cluster is cluster for named_cluster in cloud.reached(reference) for cluster in clusters)


def containers(task: deployed.Resource) -> Iterator[Value]:
    """Yield the container definitions of an ECS task definition."""
    yield from task.get("container_definitions").embedded().blocks()


def state_task(component: Component, task: Resource) -> None:
    """Set the memory limit, start-up, stop timeout and health check of a task's first essential container."""
    essential = [container for container in containers(task) if container.get("essential").flag() is not False]
    has_container_limit = bool(essential and essential[0].get("memory").number())
    limit = essential[0].get("memory") if has_container_limit else task.get("memory")
    state_size(component, "memory.limit", limit, MIB)
    if essential:
        container = essential[0]
        _state_startup(component, container)
        state_setting(component, "stopTimeout", container.get("stop_timeout", "stopTimeout"))
        probe = container.get("health_check", "healthCheck")
        if probe:
            liveness = component.item("health_check", "liveness", probe.origin)
            state_seconds(liveness, "interval", probe.get("interval"))
            state_seconds(liveness, "timeout", probe.get("timeout"))
            state_count(liveness, "failures", probe.get("retries"), 1)
            state_seconds(liveness, "startup_grace", probe.get("start_period", "startPeriod"))
            startup.state_probe_depth(liveness, [(text, probe.origin) for text in probe.get("command").texts()])


def _state_startup(component: Component, container: Value) -> None:
    """Set the startup and shutdown behaviour from a container's command, variables and stop timeout."""
    argument_lists = (container.get("entry_point", "entryPoint"), container.get("command"))
    variables = {
        name: (text, variable.origin)
        for variable in container.get("environment").blocks()
        if (name := variable.get("name").text()) and (text := variable.get("value").text())
    }
    startup.state_startup(
        component, [(text, arguments.origin) for arguments in argument_lists for text in arguments.texts()], variables
    )
    grace = container.get("stop_timeout", "stopTimeout")
    if not grace:
        startup.state_default_grace(component, DEFAULT_STOP_TIMEOUT, "ECS")
    elif component.stated("deploy.shutdown"):
        state_seconds(component, "deploy.drain", grace)
