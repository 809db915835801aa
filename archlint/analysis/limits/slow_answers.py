"""Finds the slowest answer that a component states, for all its requests or for those that pass a network."""

from __future__ import annotations

from collections.abc import Container

from archlint.analysis.load.connections.callers import calls_at
from archlint.analysis.replication.failover import spreads_itself
from archlint.analysis.timing.proxies import passes_on
from archlint.manifest.field_paths import key_route
from archlint.system.elements import Call, Component, Flow, Service, stated

_QUANTILE_FIELDS = ("latency.p99", "measured.latency_p99", "latency.p95", "latency.p90", "latency.p50")
"""The fields of the 99th percentile, then those of lower percentiles, which are lower bounds for it."""

_OTHER_FIELDS = ("latency.p999", "latency.mean", "capacity.service_time")
"""The fields that count if they are longer than that percentile."""


def slowest_answer(component: Component, asked: Container[str | None] = (None,)) -> tuple[float, str] | None:
    """Return the longest of the `slow_answers`, or None."""
    return next(iter(slow_answers(component, asked)), None)


def slow_answers(component: Component, asked: Container[str | None] = (None,)) -> list[tuple[float, str]]:
    """Return each operation's latency in seconds with its field, longest first.

    The component's own latency is included unless a slower operation may explain it.

    `asked` are the operations that count. If it contains None, all of them do.
    """
    operations = getattr(component.spec, "operations", None) or {}
    latencies = []
    for name, spec in operations.items():
        if None not in asked and name not in asked:
            continue
        if latency := _stated_latency(spec):
            seconds, field = latency
            latencies.append((seconds, f"{key_route('operations', name)}.{field}"))
    latencies.sort(key=lambda latency: -latency[0])
    overall = _stated_latency(component.spec) if None in asked or not latencies else None
    if overall is None:
        return latencies
    if latencies:
        slowest_seconds, _ = latencies[0]
        overall_seconds, _ = overall
        if slowest_seconds > overall_seconds:
            return latencies
    return [overall, *latencies]


def _stated_latency(spec: object) -> tuple[float, str] | None:
    """Return the declared tail latency in seconds, with its field, or None.

    This is the p99 or the nearest lower percentile, unless the p99.9, mean or service time is longer.
    """
    candidates = []
    for field in _QUANTILE_FIELDS:
        seconds = stated(spec, field)
        if isinstance(seconds, float):
            candidates.append((seconds, field))
            break
    # Some requests take at least as long as the mean.
    for field in _OTHER_FIELDS:
        seconds = stated(spec, field)
        if isinstance(seconds, float):
            candidates.append((seconds, field))
    return max(candidates, key=lambda candidate: candidate[0], default=None)


def flows_through(network: Component) -> list[Flow]:
    return [flow for flow in network.system.flows.values() if network in flow.through]


def routes_of(proxy: Component) -> list[Call]:
    """Return the calls by which a proxy that is written as a service passes requests on."""
    return [call for call in proxy.calls if passes_on(call)] if isinstance(proxy, Service) else []


def asked_through(network: Component) -> dict[Component, set[str | None]]:
    """Return the components that calls and flows reach through the network, each with the operations used.

    None among the operations means any.
    """
    operations_by_target: dict[Component, set[str | None]] = {
        target: {None} for call in calls_at(network) for target in call.targets if target is not network
    }
    for route in routes_of(network):
        # The timeout of a route replaces the default of a proxy, but not the limit of a provider.
        if route.timeout is None or spreads_itself(network):
            operations_by_target.update({target: {None} for target in route.targets})
    for flow in flows_through(network):
        if flow.entry is not None:
            operations_by_target.setdefault(flow.entry, set()).add(flow.spec.operation)
    return operations_by_target
