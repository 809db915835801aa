"""Drafts gateways, balancers and distributions of AWS, their targets, and the clients that call through them."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping

from archlint.common.phrases import listed_names
from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.drafting.names import as_name, common_prefix
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.drafting.startup import state_probe_depth
from archlint.importers.sources.cloud.aws_compute import tasks_of
from archlint.importers.sources.cloud.aws_tasks import containers
from archlint.importers.sources.cloud.facts import (
    state_count,
    state_milliseconds,
    state_seconds,
    state_subnet_zones,
    state_tier,
    state_zones,
)
from archlint.importers.sources.cloud.public import public_services
from archlint.production.identity import without_image_tag
from archlint.production.parts import Origin, Part
from archlint.production.values import Value

CLIENTS = "outside"
LEADING = ("balancer", "gateway", "cdn")
"""Kinds of networks that have targets."""
MAX_HOPS = 10
_HTTP_TIERS = {"HTTP": "http", "WEBSOCKET": "websocket"}


def prepare(cloud: Cloud) -> None:
    """Resolve listeners, stages and function URLs to their owners, and route balancers to their target groups.

    Also merges the EC2 instances behind one balancer.
    """
    for stage in cloud.of("aws_api_gateway_deployment", "aws_api_gateway_stage", "aws_apigatewayv2_stage"):
        api = cloud.single(stage.get("rest_api_id", "api_id"), "aws_api_gateway_rest_api", "aws_apigatewayv2_api")
        if api is not None:
            cloud.stand_for(stage.id, api.id)
    for listener in cloud.of("aws_lb_listener"):
        balancer = cloud.single(listener.get("load_balancer_arn"), "aws_lb")
        if balancer is not None:
            for group in _forwarded_groups(listener, cloud):
                cloud.lead(balancer, group, listener.origin)
            cloud.stand_for(listener.id, balancer.id)
    for rule in cloud.of("aws_lb_listener_rule"):
        balancer = cloud.single(rule.get("listener_arn"), "aws_lb")
        if balancer is not None:
            for group in _forwarded_groups(rule, cloud):
                cloud.lead(balancer, group, rule.origin)
    for url in cloud.of("aws_lambda_function_url"):
        for function in cloud.reached(url.get("function_name", "target_function_arn"), "aws_lambda_function"):
            cloud.stand_for(url.id, function.id)
    _merge_balanced_instances(cloud)


def _merge_balanced_instances(cloud: Cloud) -> None:
    """Merge the EC2 instances behind one balancer into one resource, because they do the same work."""
    for instances in _instances_by_balancer(cloud).values():
        # One of them may have been joined to others already, behind another port of the balancer.
        current = (cloud.follow(id) for id in instances)
        distinct = {instance.id: instance for instance in current if instance is not None}
        first, *others = distinct.values()
        for other in others:
            first.others += [other.body, *other.others]
            cloud.stand_for(other.id, first.id)
            # A resource with a count of 0 doesn't get its own component.
            other.count = 0
            first.is_counted &= other.is_counted
        if others:
            labels = [first.label, *(other.label for other in others)]
            # For example, `web-01` and `web-02` become `web`.
            first.label = common_prefix(labels).rstrip("-_.0") or first.label


def _instances_by_balancer(cloud: Cloud) -> dict[str, dict[str, Resource]]:
    """Return the EC2 instances of each target group or classic balancer. Both levels are keyed by resource ID."""
    instances_by_balancer: dict[str, dict[str, Resource]] = {}
    for type, balancer_key, targets_key in _MEMBERSHIPS:
        for resource in cloud.of(type):
            # An attachment names its balancer under `balancer_key`. Without that key, the resource is the balancer.
            balancer = (
                cloud.single(resource.get(balancer_key), "aws_lb_target_group", "aws_elb") if balancer_key else resource
            )
            if balancer is None:
                continue
            references = resource.get(targets_key).blocks() if targets_key == "targets" else [resource.get(targets_key)]
            for reference in references:
                for instance in cloud.reached(reference, "aws_instance"):
                    instances_by_balancer.setdefault(balancer.id, {})[instance.id] = instance
    return instances_by_balancer


_MEMBERSHIPS = (
    ("aws_lb_target_group", "", "targets"),
    ("aws_lb_target_group_attachment", "target_group_arn", "target_id"),
    ("aws_elb_attachment", "elb", "instance"),
    ("aws_elb", "", "instances"),
)
"""Resources that put instances behind a balancer.

Each has its type, the property that names the balancer ("" if it is the balancer), and the property with the targets.
"""


def _listener_actions(listener: Resource) -> Value:
    """Return the actions of a listener or listener rule."""
    return listener.get("default_action", "default_actions", "action", "actions")


def _forwarded_groups(listener: Resource, cloud: Cloud) -> list[Resource]:
    """Return the target groups of a listener or listener rule, without those of weight 0."""
    actions = _listener_actions(listener)
    unused_ids: set[str] = set()
    for action in actions.blocks():
        forward = action.get("forward", "forward_config").block()
        for weighted in forward.get("target_group", "target_groups").blocks():
            # If Terraform ignores edits of the listener, another tool may shift the weights.
            if weighted.get("weight").integer() == 0 and not listener.ignored:
                unused_ids.update(resource.id for resource in cloud.reached(weighted))
    return [group for group in cloud.reached(actions, "aws_lb_target_group") if group.id not in unused_ids]


def _state_balancer(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the technology (ALB or NLB), idle timeout and zones of a load balancer."""
    kind = resource.get("load_balancer_type", "type")
    technology = {"network": "nlb", "application": "alb"}.get(kind.text() or "application")
    if kind.is_hidden:  # the default type doesn't apply to a value that can't be read
        technology = None
    origin = kind.origin if kind else resource.origin
    component.state("technology", technology, origin)

    attributes = _attributes(resource, "load_balancer_attributes")
    state_seconds(component, "idle_timeout", resource.get("idle_timeout") or attributes["idle_timeout.timeout_seconds"])

    subnets = resource.get("subnets")
    state_subnet_zones(component, subnets, cloud)
    subnet_list = subnets if subnets else resource.get("subnet_mapping", "subnet_mappings")
    count = len(list(subnet_list.part.each())) if subnet_list.part.is_list else 0
    if count > 1:
        state_tier(component, "multi-az", subnet_list.origin.noted("subnets in several zones"))


class _Attributes(dict[str, Value]):
    """A mapping of attributes that gives an absent value for a missing key."""

    def __init__(self, absent: Value) -> None:
        super().__init__()
        self._absent = absent

    def __missing__(self, key: str) -> Value:
        return self._absent


def _attributes(resource: Resource, name: str) -> _Attributes:
    """Return as a mapping the attributes that CloudFormation lists as keys and values under `name`."""
    pairs = resource.get(name)
    # A list has no key `-`, so looking it up gives the value for missing attributes.
    attributes = _Attributes(Value(pairs.part["-"], pairs.known))
    for pair in pairs.blocks():
        attributes[pair.get("key").text() or ""] = pair.get("value")
    return attributes


def _state_classic_balancer(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the idle timeout, zones and health check of a classic load balancer."""
    idle = resource.get("idle_timeout") or resource.at("connection_settings").get("idle_timeout")
    state_seconds(component, "idle_timeout", idle)
    state_zones(component, resource.get("availability_zones"))
    state_subnet_zones(component, resource.get("subnets"), cloud)
    probe = resource.at("health_check")
    if probe:
        _state_health_check(component, probe, resource.get("health_check").origin)


def _state_health_check(component: Component, probe: Value, origin: Origin) -> None:
    """Set the interval, timeout and failure threshold of a balancer's health check."""
    health_check = component.item("health_check", "balancer", origin)
    state_seconds(health_check, "interval", probe.get("interval", "health_check_interval_seconds"))
    state_seconds(health_check, "timeout", probe.get("timeout", "health_check_timeout_seconds"))
    state_count(health_check, "failures", probe.get("unhealthy_threshold", "unhealthy_threshold_count"), 1)


def _state_rest_gateway(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the description of a REST API, and the tier "rest"."""
    component.state("description", resource.get("description").text(), resource.get("description").origin)
    state_tier(component, "rest", resource.origin)


def _state_http_gateway(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the tier of an API Gateway v2: http or websocket."""
    kind = resource.get("protocol_type")
    state_tier(component, _HTTP_TIERS.get(kind.text() or "HTTP"), kind.origin)


def _state_distribution(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the origin read timeout of a CloudFront distribution."""
    for origin in _origins(resource):
        custom = origin.at("custom_origin_config")
        state_seconds(component, "timeout", custom.get("origin_read_timeout"))


def _origins(resource: Resource) -> Iterator[Value]:
    """Yield the origins of a CloudFront distribution, in the form of Terraform or CloudFormation."""
    yield from resource.get("origin").blocks()
    yield from resource.at("distribution_config").get("origins").blocks()


def _state_db_proxy(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the idle timeout of an RDS proxy."""
    state_seconds(component, "idle_timeout", resource.get("idle_client_timeout"))


def _route_distribution(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Route a CloudFront distribution to the resources that are its origins."""
    for origin in _origins(resource):
        for target in cloud.reached(origin.get("domain_name")):
            cloud.lead(resource, target, origin.origin)


def _route_integration_resource(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Route an API gateway to the targets of an integration that is a separate resource."""
    api = cloud.single(resource.get("rest_api_id", "api_id"), "aws_api_gateway_rest_api", "aws_apigatewayv2_api")
    if api is None or api.component is None:
        return
    integration = resource.at("integration") if resource.get("integration") else resource.body
    _route_integration(api, integration, resource.origin, cloud)


def _route_integration(api: Resource, integration: Value, origin: Origin, cloud: Cloud) -> None:
    """Record an integration of a gateway, and route the gateway to its targets. A mock is left out."""
    if (integration.get("type", "integration_type").text() or "").upper() == "MOCK":
        return
    cloud.integrations.append((api, integration))
    # The target is in the URI. For a call to a service of AWS it may be in the request instead.
    for target, _ in cloud.components(integration.get("uri", "integration_uri")) or cloud.components(integration):
        route_requests(api, target, integration, origin, cloud)


def route_requests(api: Resource, target: Resource, integration: Value, origin: Origin, cloud: Cloud) -> None:
    """Route a gateway to a target, and record whether the gateway waits for the response."""
    cloud.lead(api, target, origin)
    parameters = integration.get("request_parameters", "requestParameters").items()
    # A gateway that invokes a function as an event responds immediately.
    waits = not any(
        key.lower().endswith(".x-amz-invocation-type") and value.text() == "'Event'" for key, value in parameters
    )
    if api.component is not None and target.component is not None:
        pair = api.component, target.component
        cloud.awaited[pair] = waits or cloud.awaited.get(pair, False)


def state_timeouts(cloud: Cloud) -> None:
    """Set the timeout of each gateway to the longest of its integrations, if all of them set one."""
    # Each integration has its own timeout. Only the longest holds for all requests of the gateway.
    timeouts: dict[Component, list[Value]] = {}
    for api, integration in cloud.integrations:
        if api.component is not None:
            timeout = integration.get("timeout_milliseconds", "timeout_in_millis", "timeoutInMillis")
            timeouts.setdefault(api.component, []).append(timeout)
    for gateway, values in timeouts.items():
        if all(value.integer() for value in values):
            state_milliseconds(gateway, "timeout", max(values, key=lambda value: value.integer() or 0))


def _route_gateway(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Route an API gateway to the resources that its OpenAPI definition or its `target` names."""
    for value in (resource.get("target"), resource.get("body"), resource.get("definition_body"), *resource.others):
        paths = value.embedded().get("paths")
        for method in (method for path in paths.values() for method in path.values()):
            if integration := method.get("x-amazon-apigateway-integration"):
                _route_integration(resource, integration, integration.origin, cloud)
        # Without paths that refer to resources, fall back to every component that the value mentions.
        if not paths.targets():
            for target, _ in cloud.components(value):
                if not _is_authorizer(target, resource):
                    cloud.lead(resource, target, value.origin)


def relate_authorizers(cloud: Cloud) -> None:
    """Let each gateway or balancer depend on the function or user pool that authorizes its requests."""
    # The gateway asks its authorizer before it passes a request on. Clients do not call the authorizer.
    for network, value in _auth_settings(cloud):
        for authorizer in cloud.reached(value, "aws_lambda_function", "aws_cognito_user_pool"):
            if network is not None and network.component is not None and authorizer.component is not None:
                network.component.depend(authorizer.component.name, value.origin.noted("it authorizes requests"))


def _auth_settings(cloud: Cloud) -> list[tuple[Resource | None, Value]]:
    """Return each setting that may name an authorizer, paired with its gateway or balancer (None if unknown)."""
    auth_settings = [
        (cloud.follow(listener.id), _listener_actions(listener)) for listener in cloud.of("aws_lb_listener")
    ]
    authorizers = cloud.of("aws_api_gateway_authorizer", "aws_apigatewayv2_authorizer")
    auth_settings += [(cloud.single(config.get("rest_api_id", "api_id")), config.body) for config in authorizers]
    for api in cloud.of("aws_api_gateway_rest_api", "aws_apigatewayv2_api", "aws_appsync_graphql_api"):
        auth_settings += [(api, api.get(name)) for name in ("auth", "user_pool_config", "lambda_authorizer_config")]
        # The OpenAPI definition is inline, or was read from a file into `others`.
        for definition in (api.get("body", "definition_body").embedded(), *api.others):
            auth_settings.append(
                (api, definition.get("securityDefinitions") or definition.at("components", "securitySchemes"))
            )
    return auth_settings


def _is_authorizer(resource: Resource, api: Resource) -> bool:
    """Return whether the API already depends on the resource, which at this stage means that it is an authorizer."""
    return bool(api.component and resource.component and api.component.holds("depends_on", resource.component.name))


def _route_by_permission(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Route an API gateway to the function that a Lambda permission allows it to invoke."""
    if resource.get("principal").text() != "apigateway.amazonaws.com":
        return
    function = cloud.single(resource.get("function_name"), "aws_lambda_function")
    for api in cloud.reached(resource.get("source_arn"), "aws_api_gateway_rest_api", "aws_apigatewayv2_api"):
        if function is not None and not _is_authorizer(function, api):
            cloud.lead(api, function, resource.origin)


def _route_data_source(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Route an AppSync API to the components that one of its data sources names."""
    api = cloud.single(resource.get("api_id"), "aws_appsync_graphql_api")
    if api is None:
        return
    for target in cloud.reached(resource.body):
        if target.component is not None and target is not api:
            cloud.lead(api, target, resource.origin)


def _route_target_group(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Route a target group to the targets that it lists."""
    for member in resource.get("targets").blocks():
        for target in cloud.reached(member.get("id")):
            _add_to_target_group(target, resource, member.origin, cloud)


def _route_attachment(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Route a target group or classic balancer to the instance, function or group that an attachment names."""
    # Version 5 of the provider removed `alb_target_group_arn`.
    group_arn = resource.get("target_group_arn", "lb_target_group_arn", "alb_target_group_arn")
    source = resource.at("traffic_source").get("identifier")
    group = cloud.single(group_arn or source, "aws_lb_target_group")
    if group is not None:
        for target in cloud.reached(resource.get("target_id", "autoscaling_group_name")):
            _add_to_target_group(target, group, resource.origin, cloud)
    balancer = cloud.single(resource.get("elb") or source, "aws_elb")
    if balancer is not None:
        for target in cloud.reached(resource.get("autoscaling_group_name", "instance")):
            cloud.lead(balancer, target, resource.origin)


def _route_to_service(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Route the target groups and classic balancers that an ECS service or Auto Scaling group joins to it."""
    group_references = [
        balancing.get("target_group_arn") for balancing in resource.get("load_balancer", "load_balancers").blocks()
    ]
    sources = resource.get("traffic_source", "traffic_sources")
    group_references += [resource.get("target_group_arns", "TargetGroupARNs"), sources]
    for value in group_references:
        for group in cloud.reached(value, "aws_lb_target_group"):
            _add_to_target_group(resource, group, value.origin, cloud)
    for value in (*map(resource.get, ("load_balancers", "load_balancer_names", "load_balancer")), sources):
        for balancer in cloud.reached(value, "aws_elb"):
            cloud.lead(balancer, resource, value.origin)


def _route_classic_balancer(resource: Resource, cloud: Cloud, draft: Draft) -> None:
    """Route a classic balancer to the instances that it lists."""
    for target in cloud.reached(resource.get("instances")):
        cloud.lead(resource, target, resource.get("instances").origin)


def _add_to_target_group(target: Resource, group: Resource, origin: Origin, cloud: Cloud) -> None:
    """Route a target group to `target`. For a service, also set the group's health check and drain time."""
    cloud.lead(group, target, origin)
    if target.component is None or target.component.section != "services":
        return

    probe = group.at("health_check")
    # CloudFormation puts the health check's settings directly on the target group.
    if not probe and group.get("health_check_interval_seconds", "health_check_timeout_seconds", "health_check_path"):
        probe = group.body
    if probe:
        probe_origin = (group.get("health_check") or group).origin
        _state_health_check(target.component, probe, probe_origin)
    path = probe.get("path", "health_check_path")
    # Probe depth only matters on ECS, which replaces every failing task. A load balancer alone fails open.
    if (text := path.text()) and target.type == "aws_ecs_service":
        state_probe_depth(target.component.item("health_check", "balancer", path.origin), [(text, path.origin)])

    drain = group.get("deregistration_delay")
    drain = drain or _attributes(group, "target_group_attributes")["deregistration_delay.timeout_seconds"]
    # ECS only stops a task after its target has drained, so its drain time comes from `stopTimeout` instead.
    if target.type not in ("aws_lambda_function", "aws_ecs_service"):
        state_seconds(target.component, "deploy.drain", drain)


def route_by_modules(cloud: Cloud) -> None:
    """Guess the targets of a load balancer, gateway or CDN that has no known route and is alone in its module.

    It is assumed to route to the module's target groups, and to the resources that are passed to the module.
    """
    modules: dict[str, list[Resource]] = {}
    for resource in cloud:
        if resource.scope and not resource.is_complete:
            modules.setdefault(resource.scope, []).append(resource)
    for resources in modules.values():
        networks = [
            resource for resource in resources if resource.component and resource.component.stated("kind") in LEADING
        ]
        if len(networks) != 1 or names_behind(networks[0], cloud):
            continue
        network = networks[0]
        targets = []
        if network.type == "aws_lb":
            targets = [resource for resource in resources if resource.type == "aws_lb_target_group"]
        passed_to_module = (cloud.follow(id) for id in network.offered)
        targets += [resource for resource in passed_to_module if resource]
        for target in targets:
            cloud.lead(network, target, network.origin.noted("inferred from its module"))


def open_to_clients(cloud: Cloud, draft: Draft) -> None:
    """Add calls from outside clients to everything that the internet can reach.

    An internal network gets dependencies on its targets instead.
    """
    _open_networks(cloud, draft)
    for function in cloud.of("aws_lambda_function"):
        for url in cloud.attached(function, "aws_lambda_function_url"):
            if function.component is not None and url.get("authorization_type", "auth_type").text() == "NONE":
                _add_client_call(function.component, url.origin, through=(), draft=draft)
    _record_entries_behind_unseen_balancers(cloud, draft)
    for service, origin in public_services(cloud):
        if service.component is not None:
            _add_client_call(service.component, origin, through=(), draft=draft)


def _open_networks(cloud: Cloud, draft: Draft) -> None:
    """Add client calls through each outermost public network. An internal one depends on the targets it waits for."""
    ids_behind_a_network = {lead.to for leads in cloud.leads.values() for lead in leads}
    for network in cloud:
        if network.component is None or network.id not in cloud.leads or network.component.section != "networks":
            continue
        if is_internal(network):
            for target, origin, _ in _routes_from(network, cloud, ()):
                if cloud.awaited.get((network.component, target), True):
                    network.component.depend(target.name, origin)
        elif network.id not in ids_behind_a_network:
            _open_routes(network, cloud, draft)


def _record_entries_behind_unseen_balancers(cloud: Cloud, draft: Draft) -> None:
    """Record each ECS service whose load balancer isn't in these files as an entry point, unless it is a standby."""
    for service in cloud.of("aws_ecs_service"):
        balancing = service.get("load_balancer", "load_balancers").block()
        target_group = balancing.get("target_group_arn")
        if service.component is not None and _is_filled(target_group.part) and not _has_balancer(service, cloud):
            if _is_standby(service, target_group, cloud):
                continue
            draft.entries.setdefault(
                service.component.name, balancing.origin.noted("its load balancer is defined elsewhere")
            )


def _is_filled(part: Part) -> bool:
    """Return whether a value is more than null, "" or a list of these, which modules take to mean "none"."""
    return any(map(_is_filled, part.each())) if part.is_list else part.value not in (None, "")


def _open_routes(network: Resource, cloud: Cloud, draft: Draft) -> None:
    """Add a call from outside clients to each target behind a public network."""
    routes = list(_routes_from(network, cloud, ()))
    has_services = any(target.section == "services" for target, _, _ in routes)
    for target, origin, through in routes:
        last_network = through[-1]
        if has_services and target.section == "brokers":
            # One route writes to a queue. The requests of the other routes do not need it.
            last_network.depend(target.name, origin, required=False)
        else:
            waits = cloud.awaited.get((last_network, target), True)
            _add_client_call(target, origin, through, draft, waits=waits)


def _is_standby(service: Resource, group: Value, cloud: Cloud) -> bool:
    """Return whether an ECS service gets no traffic while another with the same images does, as in blue-green."""
    listeners = cloud.of("aws_lb_listener", "aws_lb_listener_rule")
    groups_with_traffic = {target.id for listener in listeners for target in _forwarded_groups(listener, cloud)}
    own_groups = {target.id for target in cloud.reached(group, "aws_lb_target_group")}
    if not own_groups or own_groups & groups_with_traffic:
        return False
    services_with_traffic = (
        other for other in cloud.of("aws_ecs_service") if not groups_with_traffic.isdisjoint(other.body.targets())
    )
    images = _images_of(service, cloud)
    return any(_images_of(other, cloud) == images for other in services_with_traffic)


def _images_of(service: Resource, cloud: Cloud) -> set[str]:
    images = (container.get("image") for task in tasks_of(service, cloud) for container in containers(task))
    return {without_image_tag(image.template() or "") for image in images}


def _has_balancer(service: Resource, cloud: Cloud) -> bool:
    """Return whether a load balancer in these files routes to the service."""
    return any(
        service.component and service.component.name in names_behind(network, cloud) for network in cloud.of("aws_lb")
    )


def _add_client_call(
    target: Component, origin: Origin, through: tuple[Component, ...], draft: Draft, *, waits: bool = True
) -> None:
    """Add a call from the outside clients to `target` through the given networks.

    If clients cannot call that kind of component, the last network depends on it instead.
    """
    if target.section in ("brokers", "jobs", "clients", "networks"):
        if through and target is not through[-1]:
            through[-1].depend(target.name, origin)
        return

    namesake = draft.find(CLIENTS)
    name = CLIENTS if namesake is None or namesake.section == "clients" else f"{CLIENTS}-clients"
    clients = draft.component("clients", name, origin)
    if not clients.stated("description"):
        clients.state("description", "whatever calls from outside", origin)

    network_names = [network.name for network in through]
    if not clients.holds("calls", target.name):
        is_async = None if waits else True  # None leaves the field unset
        clients.call(target.name, origin, through=network_names or None, async_=is_async)
    elif network_names and network_names != clients.call(target.name, origin).stated("through"):
        message = (
            f"clients also reach '{target.name}' through {listed_names(network_names)}, but only one route was imported"
        )
        draft.note(message, origin, kind="several-entries", subjects=[target.name, *network_names])


def _routes_from(
    network: Resource, cloud: Cloud, before: tuple[Component, ...]
) -> Iterator[tuple[Component, Origin, tuple[Component, ...]]]:
    """Yield each final target of a network, with the origin of the route and the networks on the way.

    These networks are `before`, the network itself, and those behind it.
    """
    component = network.component
    through = (*before, component) if component is not None and component.section == "networks" else before
    for hop in cloud.leads.get(network.id, ()):
        target = cloud.follow(hop.to)
        if target is None or target.component in through:
            continue
        is_network = target.component is not None and target.component.section == "networks"
        forwards_further = is_network and target.id in cloud.leads
        if target.component is not None and not forwards_further:
            yield target.component, hop.origin, through
        elif len(through) < MAX_HOPS:
            for final_target, _, networks in _routes_from(target, cloud, through):
                yield final_target, hop.origin, networks


def is_internal(network: Resource) -> bool:
    """Return whether a balancer or gateway of any cloud has only private addresses."""
    if frontends := list(network.get("frontend_ip_configuration").blocks()):  # private Azure ones have a subnet
        return all(frontend.get("subnet_id").template() for frontend in frontends)
    scheme = network.get("scheme").text()
    endpoint = network.at("endpoint_configuration")
    kinds = (endpoint.get("types", "type") or endpoint).texts()
    balancing = network.get("load_balancing_scheme").text() or ""
    is_private = scheme == "internal" or balancing.startswith("INTERNAL") or kinds == ["PRIVATE"]
    return network.get("internal").flag() is True or is_private


def only_target_behind(network: Resource, cloud: Cloud) -> tuple[Component, tuple[str, ...]] | None:
    """Return the only component that a network routes to, and the names of the networks on the way.

    Returns None if there are none or several, or if the target is a broker or a network.
    """
    routes = list(_routes_from(network, cloud, ()))
    if len({target.name for target, _, _ in routes}) != 1:
        return None
    target, _, hops = routes[0]
    if target.section in ("brokers", "networks"):
        return None
    return target, tuple(hop.name for hop in hops)


def names_behind(network: Resource, cloud: Cloud) -> set[str]:
    """Return the names of all targets of a network, and of the networks on the way to them."""
    return {
        component.name for target, _, through in _routes_from(network, cloud, ()) for component in (target, *through)
    }


def implicit_gateway(name: str, tier: str, origin: Origin, empty_body: Value, cloud: Cloud, draft: Draft) -> Resource:
    """Return the API gateway that a transform such as SAM adds automatically. The first call creates it."""
    gateway = cloud.resource(name)
    if gateway is None:
        type = "aws_api_gateway_rest_api" if tier == "rest" else "aws_apigatewayv2_api"
        gateway = Resource(name, type, name, "", empty_body, origin, is_complete=True)
        gateway.component = draft.component("networks", as_name(name.rpartition(":")[2]), origin)
        gateway.component.state("kind", "gateway", origin)
        gateway.component.state("technology", "api-gateway", origin)
        state_tier(gateway.component, tier, origin)
        cloud.add(gateway)
    return gateway


DETAILS: Mapping[str, Callable[[Resource, Component, Cloud], None]] = {
    "aws_lb": _state_balancer,
    "aws_elb": _state_classic_balancer,
    "aws_api_gateway_rest_api": _state_rest_gateway,
    "aws_apigatewayv2_api": _state_http_gateway,
    "aws_cloudfront_distribution": _state_distribution,
    "aws_db_proxy": _state_db_proxy,
}
RELATIONS: Mapping[str, Callable[[Resource, Cloud, Draft], None]] = {
    "aws_cloudfront_distribution": _route_distribution,
    "aws_api_gateway_integration": _route_integration_resource,
    "aws_apigatewayv2_integration": _route_integration_resource,
    "aws_api_gateway_rest_api": _route_gateway,
    "aws_apigatewayv2_api": _route_gateway,
    "aws_lambda_permission": _route_by_permission,
    "aws_appsync_datasource": _route_data_source,
    "aws_lb_target_group": _route_target_group,
    "aws_lb_target_group_attachment": _route_attachment,
    "aws_autoscaling_attachment": _route_attachment,
    "aws_autoscaling_traffic_source_attachment": _route_attachment,
    "aws_elb_attachment": _route_attachment,
    "aws_ecs_service": _route_to_service,
    "aws_autoscaling_group": _route_to_service,
    "aws_elb": _route_classic_balancer,
}
