"""Computes what the rate limits before a component let through: in total, and for each tenant."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.rate_limits import counted_by, is_per_instance, limiters, rate_limit
from archlint.system.elements import Call, Caller, Client, Component, Job, Service, stated

_NON_TENANT_KEYS = ("ip", "ip-address", "client-ip", "source-ip", "connection", "route", "endpoint", "operation")
"""What a limit may count by without bounding a tenant."""


def is_limited_by_tenant(component: Component) -> bool:
    """Return whether every path to the component, by calls or messages, passes a limit that counts by tenant."""
    seen = {component}
    stack = [component]
    while stack:
        current = stack.pop()
        if _counts_by_tenant(current):
            continue
        paths = list(_incoming_paths(current))
        unlimited = [source for source, through in paths if not any(map(_counts_by_tenant, through))]
        # A source of None is a flow, so user requests get this far without a per-tenant limit.
        if not paths or None in unlimited:
            return False
        sources = [source for source in unlimited if source is not None and source not in seen]
        seen.update(sources)
        stack += sources
    return True


def _counts_by_tenant(component: Component) -> bool:
    """Return whether the component limits each tenant: by a rate limit per caller, a quota or a pool."""
    # A rate limit has no known number of limiters if there is one per key, or per instance of an unknown count.
    by_caller = (
        limiters(component) is None and not is_per_instance(component) and counted_by(component) not in _NON_TENANT_KEYS
    )
    return by_caller or stated(component.spec, "tenancy.isolation") in ("quota", "pool")


def _incoming_paths(component: Component) -> Iterator[tuple[Component | None, tuple[Component, ...]]]:
    """Yield each sender of user work to the component (None for a flow), with the networks that it passes."""
    client_networks = [call.through for call in calls_to(component) if isinstance(call.caller, Client) and call.through]
    # A flow and its clients describe the same requests, and either may name the networks.
    for flow in component.entered_by:
        if flow.through:
            yield None, flow.through
        elif client_networks:
            for networks in client_networks:
                yield None, networks
        else:
            yield None, ()
    for edge in component.incoming:
        if edge.kind not in ("call", "publish", "backed_by") or isinstance(edge.source, Job):
            continue
        repeats_a_flow = isinstance(edge.source, Client) and bool(component.entered_by)
        if not repeats_a_flow:
            yield edge.source, getattr(edge.item, "through", ())
    if isinstance(component, Caller):
        for consume in component.consumes:
            yield consume.topic, ()


def limits_before(service: Component) -> dict[Component, float]:
    """Return the lowest rate limit on each path to a service, by the component that has it.

    The result is empty if any path has no limit.
    """
    lowest_limits: dict[Component, float] = {}
    for source, through in _incoming_paths(service):
        limits = {network: rate for network in through if (rate := rate_limit(network)) is not None}
        if isinstance(source, Service) and (caller_limit := _calls_allowed_by_limit(source, service)) is not None:
            limits[source] = caller_limit
        if not limits:
            return {}
        lowest = min(limits, key=limits.__getitem__)
        lowest_limits[lowest] = limits[lowest]
    return lowest_limits


def _calls_allowed_by_limit(caller: Service, target: Component) -> float | None:
    """Return the calls per second to the target that the caller's rate limit allows.

    Returns None without a limit, or if the caller also calls without a request.
    """
    limit = rate_limit(caller)
    if limit is None or caller.consumes:
        return None
    calls = [call for call in caller.calls if target in call.targets]
    if not all(call.follows_request and not call.is_inferred for call in calls):
        return None
    return limit * sum(float(call.spec.share * call.spec.per_request) * _share_of_operation(call) for call in calls)


def _share_of_operation(call: Call) -> float:
    """Return the share of the caller's requests that are for the call's operation, or 1 if unset."""
    share = call.caller.operations[call.operation].share if call.operation else None
    return 1.0 if share is None else float(share)
