"""Reads the throttles of an API Gateway's stages, routes and usage plans."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.amounts import amount_of, is_set, state_ceiling
from archlint.production.values import Value

_STAGES = ("aws_api_gateway_stage", "aws_apigatewayv2_stage", "AWS::ApiGateway::Stage", "AWS::ApiGatewayV2::Stage")
_ROUTES = ("aws_apigatewayv2_route", "AWS::ApiGatewayV2::Route")
_PLANS = ("aws_api_gateway_usage_plan", "AWS::ApiGateway::UsagePlan")
_PLAN_KEYS = ("aws_api_gateway_usage_plan_key", "AWS::ApiGateway::UsagePlanKey")
_ALL_METHODS = ("*/*", "/*")


class _Throttle(NamedTuple):
    rate: Value
    is_for_all_routes: bool


def state_throttles(api: Resource, component: Component, cloud: Cloud) -> None:
    """Set the rate limits of an API gateway: those of its routes, and the sum over the keys of its usage plans."""
    _state_route_throttles(api, component, cloud)
    rates = list(_rates_of_keys(api, cloud))
    if all(map(is_set, rates)):  # a plan without a throttle lets all requests through
        state_ceiling(component, "UsagePlanRateLimit", rates)


def _state_route_throttles(api: Resource, component: Component, cloud: Cloud) -> None:
    """Set the highest route throttle as the API's ceiling if each route has one, and the lowest if that differs.

    No file says which route a flow takes, so both are set.
    """
    # A rate of 0 rejects all requests, but Terraform plans and states also use 0 for an unset rate.
    throttles = [
        throttle
        for throttle in _throttles_of_api(api, cloud)
        if is_set(throttle.rate) or (api.is_complete and throttle.rate.number() == 0)
    ]
    rates = [throttle.rate for throttle in throttles]
    limits_every_route = _cover_all_routes(throttles, api, cloud)
    if limits_every_route:
        are_all_zero = not any(map(is_set, rates))
        if are_all_zero:
            component.entry("settings", "ThrottlingRateLimit", 0, rates[0].origin)
        else:
            state_ceiling(component, "ThrottlingRateLimit", rates, combine=max)
    routes_differ = not limits_every_route or len(set(map(amount_of, rates))) > 1
    if routes_differ:
        state_ceiling(component, "LowestThrottlingRateLimit", rates, combine=min)


def _cover_all_routes(throttles: list[_Throttle], api: Resource, cloud: Cloud) -> bool:
    """Return whether the throttles limit every route of every stage of the API."""
    stages = max(1, len(_parts_of(api, cloud, *_STAGES)))
    if sum(throttle.is_for_all_routes for throttle in throttles) >= stages:
        return True
    # Otherwise each route needs its own throttle, which counting only shows for one stage with known routes.
    routes = _parts_of(api, cloud, *_ROUTES)
    if stages > 1 or not routes or not all(route.is_counted for route in routes):
        return False
    return len(throttles) == sum(route.count for route in routes)


def _parts_of(api: Resource, cloud: Cloud, *types: str) -> list[Resource]:
    """Return the resources of these types, such as stages or routes, that belong to the API."""
    return [part for part in cloud.of(*types) if cloud.single(part.get("rest_api_id", "api_id")) is api]


def _throttles_of_api(api: Resource, cloud: Cloud) -> Iterator[_Throttle]:
    """Yield the throttles that an API sets in itself, its stages, its deployments and its method settings."""
    yield from _throttles_of_stage(api.body)  # SAM sets them in the API
    for stage in _parts_of(api, cloud, *_STAGES):
        yield from _throttles_of_stage(stage.body)
    for deployment in _parts_of(api, cloud, "AWS::ApiGateway::Deployment"):
        yield from _throttles_of_stage(deployment.at("stage_description"))
    for method in _parts_of(api, cloud, "aws_api_gateway_method_settings"):
        yield _throttle(method.at("settings"), for_all=method.get("method_path").text() in _ALL_METHODS)


def _throttles_of_stage(stage: Value) -> Iterator[_Throttle]:
    """Yield the stage-wide throttles of an API stage, then those of single routes and methods. Rates may be unset."""
    yield _throttle(stage, for_all=True)
    yield _throttle(stage.at("default_route_settings"), for_all=True)
    routes = stage.get("route_settings")
    # Terraform has a block for each route, CloudFormation a mapping by route.
    has_blocks = routes.part.is_list or routes.get("route_key")
    for route in routes.blocks() if has_blocks else routes.values():
        yield _throttle(route, for_all=False)
    for method in stage.get("method_settings").blocks():
        yield _throttle(method, for_all=method.get("resource_path").text() in _ALL_METHODS)


def _throttle(settings: Value, *, for_all: bool) -> _Throttle:
    """Return the throttle with the `throttling_rate_limit` of these settings."""
    return _Throttle(settings.get("throttling_rate_limit"), for_all)


def _rates_of_keys(api: Resource, cloud: Cloud) -> Iterator[Value]:
    """Yield the rate of each API key. A plan is assumed to have one key where the files give it none."""
    if sam_plan := api.at("Auth", "UsagePlan"):
        yield sam_plan.at("Throttle").get("RateLimit")
    for plan in cloud.of(*_PLANS):
        stages = plan.get("api_stages").blocks()
        if not any(cloud.single(stage.get("api_id")) is api for stage in stages):
            continue
        keys = sum(key.count for key in cloud.of(*_PLAN_KEYS) if cloud.single(key.get("usage_plan_id")) is plan)
        # One resource may stand for `count` plans, which are assumed to share the keys evenly.
        for body in (plan.body, *plan.others):
            rate = body.get("throttle_settings", "throttle").block().get("rate_limit")
            keys_per_plan = max(1, keys // plan.count)
            yield from [rate] * keys_per_plan
