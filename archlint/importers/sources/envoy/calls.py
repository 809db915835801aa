"""Drafts the calls of a proxy with their timeouts, retries and limits."""

from __future__ import annotations

from decimal import Decimal

from archlint.importers.drafting.draft import Component, Draft, Statement
from archlint.importers.drafting.quantities import duration, share
from archlint.importers.sources.envoy.clusters import Cluster
from archlint.importers.sources.envoy.fields import duration_of, field_at, retry_conditions, seconds_in
from archlint.importers.sources.envoy.uses import ClusterUse
from archlint.importers.sources.envoy.words import retried_on
from archlint.production.parts import Origin, Part


def state_use(proxy: Component, cluster: Cluster, use: ClusterUse, draft: Draft) -> None:
    """Draft a call from the proxy to each target of a cluster, or a dependency if the target is a broker."""
    for target in cluster.targets:
        component = draft.find(target)
        if component is None or target == proxy.name:
            continue
        if component.section == "brokers":
            proxy.depend(target, use.origin)
            continue
        had_call = proxy.holds("calls", target)
        call = proxy.call(target, use.origin)
        if use.repeats_a_write:
            call.state("access", "write", use.origin.noted("the route matches POST or PATCH"))
        if use.route is not None:
            _state_timeout_and_retries(call, use.route, use.virtual_host, draft)
        elif not had_call and (use.is_async or not use.required):
            call.state("required", False, use.origin)
            if use.is_async:
                call.state("async", True, use.origin)
        _state_limits(call, cluster.part, has_no_route=use.route is None)


def _state_timeout_and_retries(call: Statement, route: Part, virtual_host: Part | None, draft: Draft) -> None:
    """Set the timeout and retries of a route on a call. `virtual_host` has the fallback retry policy."""
    policy = field_at(route, "retry_policy")
    if not policy and virtual_host is not None:
        policy = field_at(virtual_host, "retry_policy")
    retries, retry_on, per_try = (field_at(policy, name) for name in ("num_retries", "retry_on", "per_try_timeout"))
    retry_count = (retries["value"] or retries).integer() if retries else 1
    # Without `retry_on` no failure is retried, and the only attempt ends with `per_try_timeout`.
    has_single_attempt = bool(policy) and (retry_count == 0 or not retry_on)

    # 0 means no timeout, and None an unknown one.
    total_seconds, timeout_origin = _route_timeout(route, draft)
    if has_single_attempt and total_seconds is not None:
        attempt_seconds = seconds_in(per_try)
        if attempt_seconds and (total_seconds == 0 or attempt_seconds < total_seconds):
            total_seconds = attempt_seconds
            timeout_origin = per_try.origin
    if total_seconds is not None:
        call.state("timeout", duration(total_seconds) if total_seconds else "none", timeout_origin)

    if has_single_attempt:
        call.state("retries", "none", retries.origin if retry_count == 0 else policy.origin.noted("no `retry_on`"))
        return
    if not policy:
        return
    note = "including the first attempt" if retries else "Envoy's default, including the first attempt"
    call.state(
        "retries.attempts", None if retry_count is None else retry_count + 1, (retries or policy).origin.noted(note)
    )
    call.state("retries.on", retried_on(retry_conditions(policy)) or None, retry_on.origin)
    call.state("retries.per_try_timeout", duration_of(per_try), per_try.origin)
    if not per_try and total_seconds:  # the route's timeout covers all attempts
        call.state(
            "retries.per_try_timeout", duration(total_seconds), timeout_origin.noted("capped by the overall timeout")
        )
    _state_backoff(call, policy)


def _state_backoff(call: Statement, policy: Part) -> None:
    """Set the backoff intervals of a retry policy. Envoy's backoff is always exponential, with full jitter."""
    back_off = field_at(policy, "retry_back_off")
    for name, key in (("base", "base_interval"), ("max", "max_interval")):
        call.state(f"retries.{name}", duration_of(field_at(back_off, key)), field_at(back_off, key).origin)
    call.state("retries.backoff", "exponential", policy.origin.noted("standard Envoy behaviour"))
    call.state("retries.jitter", "full", policy.origin.noted("standard Envoy behaviour"))


def _route_timeout(route: Part, draft: Draft) -> tuple[Decimal | None, Origin]:
    """Return the timeout of a route in seconds, and its origin. 0 means no timeout, and None means unknown."""
    timeout = route["timeout"]
    if grpc := field_at(route, "max_grpc_timeout"):
        draft.note(
            "ignored the route timeout because `max_grpc_timeout` lets each gRPC request set its own", grpc.origin
        )
        return None, grpc.origin
    if not timeout:
        return Decimal(15), route["cluster"].origin.noted("Envoy's default")
    if seconds_in(timeout) is None:
        draft.note("ignored a route timeout that isn't a duration such as `1.5s`", timeout.origin)
    return seconds_in(timeout), timeout.origin


def _state_limits(call: Statement, cluster: Part, has_no_route: bool) -> None:
    """Set the circuit-breaker limits and outlier detection of a cluster on a call. They hold for each proxy."""
    for threshold in field_at(cluster, "circuit_breakers")["thresholds"].each():
        if threshold["priority"].text() not in (None, "DEFAULT"):
            continue
        names = [("bulkhead.max_concurrent", "max_requests"), ("bulkhead.max_waiting", "max_pending_requests")]
        # A connection limit bounds requests only where a connection handles one at a time.
        if has_no_route:
            names.append(("pool.size", "max_connections"))
        for name, key in names:
            part = field_at(threshold, key)
            if (limit := part.integer()) is not None and 0 < limit < 1_000_000_000:
                call.state(name, limit, part.origin)
        budget = field_at(threshold, "retry_budget", "budget_percent")["value"]
        if (percent := budget.number()) is not None and 0 <= percent <= 100 and call.stated("retries.attempts"):
            call.state("retries.budget", share(percent / 100), budget.origin)
    _state_outlier_ejection(call, field_at(cluster, "outlier_detection"))


def _state_outlier_ejection(call: Statement, outliers: Part) -> None:
    """Set when and for how long a failing host is ejected, unless ejection for consecutive 5xx errors is off."""
    if not outliers:
        return
    failures = field_at(outliers, "consecutive_5xx")
    if not failures:
        failures = outliers["consecutive5xx"]
    count = failures.integer()
    if count == 0 or outliers.first("enforcing_consecutive_5xx", "enforcingConsecutive5xx").integer() == 0:
        return
    origin = failures.origin if count is not None else outliers.origin.noted("Envoy's default")
    call.state("outlier_ejection.failures", 5 if count is None else count, origin)
    for name, key in (("interval", "interval"), ("ejection_time", "base_ejection_time")):
        call.state(f"outlier_ejection.{name}", duration_of(field_at(outliers, key)), field_at(outliers, key).origin)
    max_ejection = field_at(outliers, "max_ejection_percent")
    if (percent := max_ejection.number()) is not None and 0 <= percent <= 100:
        call.state("outlier_ejection.max_ejected", share(percent / 100), max_ejection.origin)
