"""Balancers that make a slow request worse: they send it again, and they eject healthy instances."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.limits.slow_answers import flows_through, slowest_answer
from archlint.analysis.load.connections.callers import calls_at
from archlint.analysis.load.instances import fewest, greatest
from archlint.analysis.primitives.unsafe_writes import is_exposed
from archlint.analysis.protections.duplicates import RETRIES_LOST_CONNECTIONS
from archlint.analysis.requests.units import request_makes, restriction_of
from archlint.analysis.technology import behaves
from archlint.analysis.timing.balancers import Balancer, Failure, as_balancer, assumed_of, balancer_of
from archlint.analysis.timing.proxies import passes_on
from archlint.analysis.timing.slow_targets import time_waited
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.fixes.alternatives import disable_proxy_retries, key_edit, which_id
from archlint.checks.fixes.timeouts import timeout_advice
from archlint.common.phrases import listed, upper_first
from archlint.fix import only_precautions
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Call,
    Component,
    Evidence,
    Finding,
    Flow,
    Iterator,
    Known,
    Network,
    NotApplicable,
    Related,
    Remedy,
    Service,
    Unknown,
    check,
    either,
    need,
    quoted_edit,
    show,
    stated,
)
from archlint.system.naming import name_targets

_AMBIGUOUS_FAILURES: tuple[Failure, ...] = ("timeout", "5xx", "reset")
"""Failures after which the work may have been done."""


def _traffic_through(network: Component) -> list[tuple[Flow | Call, Component | None]]:
    """Return the flows and calls that pass the network component, each with its target."""
    flows: list[tuple[Flow | Call, Component | None]] = [(flow, flow.entry) for flow in flows_through(network)]
    calls = (*calls_at(network), *(network.calls if isinstance(network, Service) else ()))
    return flows + [(call, target) for call in calls for target in call.targets]


def _balanced_services(network: Component) -> dict[tuple[Balancer, Service], list[Flow | Call]]:
    """Return the flows and calls that this component load-balances, grouped by (load balancer, service)."""
    traffic: dict[tuple[Balancer, Service], list[Flow | Call]] = {}
    for route, target in _traffic_through(network):
        if isinstance(target, Service) and (last_balancer := balancer_of(route)) and last_balancer.network is network:
            traffic.setdefault((last_balancer, target), []).extend(_original_requests(route))
    return traffic


def _retried_targets(network: Component) -> dict[tuple[Balancer, Component], list[Flow | Call]]:
    """Return the flows and calls that this component may retry, by balancer and target.

    The targets are the services that it balances. If its retries are set, they also include externals, stores and
    what is behind a further balancer.
    """
    traffic: dict[tuple[Balancer, Component], list[Flow | Call]] = dict(_balanced_services(network).items())
    balancer = as_balancer(network)
    if balancer is None:
        return traffic
    has_only_default_retries = stated(network.spec, "retries") is None and assumed_of(network, "retries.on")
    if has_only_default_retries:
        return traffic

    for route, target in _traffic_through(network):
        last_balancer = balancer_of(route)
        if target is None:
            continue
        if last_balancer is not None and last_balancer.network is network:
            if not isinstance(target, Service):  # balanced services are already included
                traffic.setdefault((last_balancer, target), []).append(route)
        elif network in route.through:
            traffic.setdefault((balancer, target), []).append(route)
    return traffic


def _original_requests(route: Flow | Call) -> list[Flow | Call]:
    """Return the flows that a proxy's route passes on, or else the given flow or call.

    A route that sets its `access` or `retries` is returned itself.
    """
    if isinstance(route, Flow) or not passes_on(route):
        return [route]
    if route.access is not None or route.spec.retries is not None:
        return [route]
    # `request_makes` returns None for "maybe", which counts too.
    forwarded: list[Flow | Call] = [flow for flow in route.caller.entered_by if request_makes(route, flow) is not False]
    return forwarded or [route]


def _is_balancer(component: Component) -> bool:
    return isinstance(component, Network | Service) and as_balancer(component) is not None


def _field_or_settings(proxy: Component, field: str) -> str:
    """Return `field` for a network component, and "settings" for a proxy that is a service."""
    return field if isinstance(proxy, Network) else "settings"


_PROXIES = ("through", "technology.network")


@check(
    "LAW160",
    "balancer-repeats-writes",
    severity=ERROR,
    core=True,
    applies=_is_balancer,
    mentions=_PROXIES,
    harm=5,
    when=3,
)
def balancer_repeats_writes(network: Component, analyses: Analyses) -> Iterator[Finding]:
    """A load balancer retries writes, so a write may be applied twice.

    What it finds: a load balancer that retries non-idempotent writes after a timeout, a 5xx or a connection reset. The
    load balancer is either in front of a service that writes with `idempotency: none`, or on the path of a write call
    that doesn't set `idempotency`. If it is configured to retry all methods, every write that the service makes without
    idempotency counts.

    The load balancer can be a network, or a service that runs a proxy. Its retry policy comes from `retries`, its
    `settings` (`proxy_next_upstream`, `retry-on`, `retry_on`) or its technology's defaults. In front of an external
    service, a datastore or another load balancer, only declared retries count.

    - Retrying all methods is an error, or a warning if `idempotency` is not set.
    - With `retries.writes: false`, it skips POST and PATCH, as nginx does by default, but still retries PUT and DELETE.
      That is a warning if the service can be slower than the load balancer's timeout, and otherwise info.

    Why it matters: the first instance keeps processing the request after the load balancer has timed out. Each retry
    repeats the write on another instance, and the user still gets an error.

    At 3 AM: the same user request appears in the logs of several instances, one timeout apart. Disable retries on the
    load balancer, then search for duplicates.

    How to fix: add an idempotency key to the write. Or configure the load balancer to retry only when the connection
    can't be established. A reset, 502 or 504 can come after the write is applied, so it must not retry those.
    nginx has no such retry condition, so use the key or `proxy_next_upstream off`.

    When it is wrong: all of these writes are POST requests, which this load balancer doesn't retry.

    Sources: nginx documentation, `proxy_next_upstream`, https://nginx.org/en/docs/http/ngx_http_proxy_module.html;
    HAProxy configuration manual, `retry-on`.

    Risky:
        archlint: 1
        system: {name: shop}
        networks:
          edge: {kind: balancer, retries: {attempts: 2, on: [timeout], writes: true}}
        services:
          web: {replicas: 3, calls: [{to: db, access: write, idempotency: none}]}
        datastores: {db: {}}
        flows: {buy: {entry: web, through: [edge]}}

    Safe:
        archlint: 1
        system: {name: shop}
        networks:
          edge: {kind: balancer, retries: {attempts: 2, on: [connect], writes: true}}
        services:
          web: {replicas: 3, calls: [{to: db, access: write, idempotency: none}]}
        datastores: {db: {}}
        flows: {buy: {entry: web, through: [edge]}}
    """
    for (balancer, service), routes in _retried_targets(network).items():
        failures = [failure for failure in _AMBIGUOUS_FAILURES if balancer.retries_on(failure)]
        if not failures and _repeats_writes_after_any_error(balancer):
            failures = ["reset"]
        repeats_all = balancer.repeats_writes and not assumed_of(network, "retries.on")
        writes = [write for route in routes for write in _unsafe_writes(service, route, repeats_all)]
        max_instances = greatest(service)
        # If the instance count is unknown, assume a second instance to retry on.
        attempts = balancer.tries(max_instances.value if isinstance(max_instances, Known) else 2)
        if failures and attempts > 1:
            # Writes that declare their idempotency come first, because their findings are the more severe.
            for write in sorted(dict.fromkeys(writes), key=lambda call: not call.spec.idempotency):
                yield _repeated_write_finding(balancer, service, write, attempts, failures)


def _repeats_writes_after_any_error(balancer: Balancer) -> bool:
    """Return whether the balancer cannot tell a refused connection from a lost one, and repeats writes after both."""
    is_retried = balancer.repeats_writes and balancer.retries_on("connect")
    return is_retried and behaves(balancer.network, "retries-lost-connections")


def _unsafe_writes(service: Component, route: Flow | Call, repeats_all: bool) -> list[Call]:
    """Return the writes that may be done twice if a balancer sends this flow or call to the service again."""
    if isinstance(route, Call) and passes_on(route) and route.spec.retries is not None:
        return []  # PRM070 checks the retries of a call
    if isinstance(route, Call) and (route.access is not None or not passes_on(route)):
        # The repeated request is this call itself.
        return [route] if _is_unsafe_to_repeat(route) else []

    # It is a user's request, so look at the writes that the service makes for it.
    # Unless the balancer repeats every HTTP method (`repeats_all`), only explicitly non-idempotent ones count.
    writes = []
    for call in getattr(service, "calls", ()):
        if call.trigger != "request":
            continue
        if isinstance(route, Flow) and request_makes(call, route) is False:
            continue
        if _is_unsafe_to_repeat(call) and (repeats_all or call.spec.idempotency == "none"):
            writes.append(call)
    return writes


def _is_unsafe_to_repeat(call: Call) -> bool:
    """Return whether the call is a write with no working protection against duplicates."""
    return call.writes and is_exposed(call)


def _repeated_write_remedy(balancer: Balancer, write: Call) -> Remedy:
    network = balancer.network

    def setting(statement: str) -> Remedy:
        if isinstance(network, Network):
            return quoted_edit(statement)
        return f"in the `settings` of '{network.label}'" + only_precautions(quoted_edit(statement, network))

    use_key = (
        "Use an idempotency key ("
        + key_edit(write, "request_id")
        + f" on the call to {name_targets(write)}). {which_id(write)}"
    )
    if not behaves(network, "retries-lost-connections"):
        limit_retries = "Retry only when the connection can't be established (" + setting("retries.on: [connect]") + ")"
        return either(use_key, limit_retries)
    disable = disable_proxy_retries(setting("retries: none"))
    if balancer.repeats_writes:
        disable += ". If all writes use POST or PATCH, removing `non_idempotent` is enough"
    return either(use_key, disable)


def _repeated_write_finding(
    balancer: Balancer, service: Component, write: Call, attempts: int, failures: list[Failure]
) -> Finding:
    network = balancer.network
    slowest = slowest_answer(service)
    is_late = "timeout" in failures and slowest is not None and exceeds(slowest[0], balancer.timeout)
    if balancer.repeats_writes:
        severity = ERROR if write.spec.idempotency else WARNING
        requests = "a request"
    else:
        severity = WARNING if is_late else INFO
        requests = "a PUT or DELETE"
    late_note = f". '{service.label}' takes longer than the {show(balancer.timeout, 's')} timeout" if is_late else ""
    if _repeats_writes_after_any_error(balancer) and not any(map(balancer.retries_on, _AMBIGUOUS_FAILURES)):
        late_note += f". {upper_first(RETRIES_LOST_CONNECTIONS.shortfall(balancer=network.label).reason)}"
    return Finding(
        at=network,
        field=_field_or_settings(network, "retries.on"),
        severity=severity,
        summary=f"'{network.label}' retries may duplicate '{service.label}' writes",
        message=(
            f"'{network.label}' retries {requests} to '{service.label}' after a {listed(failures, 'or')} "
            f"(up to {attempts} attempts). Nothing deduplicates the write to {name_targets(write)}, "
            f"so it may be applied more than once{late_note}"
        ),
        evidence=(Evidence("tries", attempts), Evidence("tries of a POST", attempts if balancer.repeats_writes else 1)),
        remedy=_repeated_write_remedy(balancer, write),
        related=(Related(write, "may be duplicated", "idempotency"),),
        assumes=assumed_of(network, "retries.on"),
        traits=default_trait_if(bool(assumed_of(network, "retries.on"))),
        key=service.name,
    )


@check(
    "LAW161",
    "balancer-ejects-all-instances",
    severity=ERROR,
    applies=_is_balancer,
    hides=("LAW064", "LIM180"),
    mentions=_PROXIES,
    harm=4,
    when=2,
)
def balancer_ejects_all_instances(network: Component, analyses: Analyses) -> Iterator[Finding]:
    """One slow endpoint can make a load balancer eject every instance.

    What it finds: a load balancer that ejects instances after timeouts and is allowed to eject all of them. It is
    reported if the service behind it has a call that only some requests make (`in` or `share`) and that can outlast the
    load balancer's timeout. When that call's target is slow, those requests time out on every instance.

    The check calculates the share of time during which all instances are ejected. It is an error at 50% or more, and a
    warning at 1% or more. The ejection policy comes from `outlier_ejection`, `settings` (`max_fails`, `fail_timeout`)
    or the technology's defaults. By default, nginx ejects an instance for 10s after one failure.

    Why it matters: every endpoint fails once the load balancer has no instances left, even though the instances are
    healthy and most requests don't need the slow dependency.

    At 3 AM: users immediately get 502 errors, the instances are idle, and nginx logs "no live upstreams". Set
    `max_fails=0`, or block the slow endpoint.

    How to fix: set the call's timeout below the load balancer's, so that the instance responds in time. Alternatively,
    limit the share of instances that can be ejected, or disable ejection and use health checks.

    When it is wrong: the slow endpoint has its own upstream group or timeout. Declare it as a second network.

    Sources: nginx documentation, `max_fails` and `fail_timeout`,
    https://nginx.org/en/docs/http/ngx_http_upstream_module.html; A. K. Erlang, "Solution of some problems in the theory
    of probabilities of significance in automatic telephone exchanges", 1917.

    Risky:
        archlint: 1
        system: {name: shop}
        networks:
          edge: {technology: nginx, timeout: 2s, settings: {max_fails: 1, fail_timeout: 10s}}
        services:
          web: {replicas: 3, calls: [{to: tax, in: [quote], timeout: 5s}]}
        externals: {tax: {}}
        flows:
          browse: {entry: web, through: [edge], peak: 100/s}
          quote: {entry: web, through: [edge], peak: 2/s}

    Safe:
        archlint: 1
        system: {name: shop}
        networks:
          edge: {technology: nginx, timeout: 2s, settings: {max_fails: 1, fail_timeout: 10s}}
        services:
          web: {replicas: 3, calls: [{to: tax, in: [quote], timeout: 1s}]}
        externals: {tax: {}}
        flows:
          browse: {entry: web, through: [edge], peak: 100/s}
          quote: {entry: web, through: [edge], peak: 2/s}
    """
    served = _balanced_services(network).items()
    ejecting = [
        (balancer, service, routes)
        for (balancer, service), routes in served
        if balancer.timeout < math.inf and balancer.ejects_on("timeout")
    ]
    if not ejecting:
        raise NotApplicable
    missing: list[str] = []
    for balancer, service, routes in ejecting:
        for call in _calls_of_some_requests(service, routes):
            wait = time_waited(call, analyses.retries)
            rate = analyses.load.of_call_at_least(call)
            if isinstance(wait, Known) and not exceeds(wait.value, balancer.timeout):
                continue
            if isinstance(wait, Unknown):
                missing += wait.within("services.*.calls.*").fields
                continue
            if isinstance(rate, Unknown):
                missing.append("flows.*.peak")
                continue

            # The call can outlast the balancer's timeout, so each request that makes it can count against an instance.
            count = need(service, fewest(service))
            requests = rate.value / max(1.0, call.spec.per_request)
            ejected_share = balancer.ejected_share(count, requests, total_rate=analyses.load.at_least(service))
            if ejected_share >= NOTICEABLE:
                yield _ejection_finding(balancer, service, analyses, ejected_share, call, wait.value)
    if missing:
        raise Unknown(*missing)


NOTICEABLE, MOSTLY = 0.01, 0.5
"""Shares of the time in which all instances are out."""


def _calls_of_some_requests(service: Service, routes: list[Flow | Call]) -> Iterator[Call]:
    """Yield the service's calls that some, but not all, requests on these routes wait for."""
    for call in service.calls:
        is_made_by_route = {_is_made_on(call, route) for route in routes}
        is_never_made = is_made_by_route == {False}
        is_always_made = is_made_by_route == {True} and call.spec.share >= 1
        if call.follows_request and not is_never_made and not is_always_made:
            yield call


def _is_made_on(call: Call, route: Flow | Call) -> bool | None:
    """Return whether the requests that come by this route make the call. None means maybe."""
    if isinstance(route, Flow):
        return request_makes(call, route)
    # The requests of another call may be of any flow.
    return None if restriction_of(call) else True


def _ejection_remedy(balancer: Balancer, call: Call, analyses: Analyses) -> Remedy:
    no_ejection = f"Disable `outlier_ejection` on '{balancer.network.label}' and rely on health checks"
    if shorter := timeout_advice(analyses).fit(call, balancer.timeout):
        longer = f"raise the timeout of '{balancer.network.label}' instead"
        return either(shorter.explained(f", so '{call.caller.label}' responds in time", longer), no_ejection)
    return either(no_ejection)


def _ejection_finding(
    balancer: Balancer, service: Service, analyses: Analyses, ejected_share: float, call: Call, wait: float
) -> Finding:
    """Return the finding that a slow call makes the balancer eject all instances for a share of the time."""
    network = balancer.network
    limit = show(balancer.timeout, "s")
    wait_text = "forever" if wait == math.inf else f"up to {show(wait, 's')}"
    is_stated = stated(network.spec, "timeout") or any(route.timeout for route in getattr(network, "calls", ()))
    assumed = assumed_of(network, "outlier_ejection.failures", "outlier_ejection.ejection_time")
    return Finding(
        at=call,
        field=call.timeout_field,
        severity=ERROR if ejected_share >= MOSTLY else WARNING,
        summary=f"slow {name_targets(call)} gets all '{service.label}' instances ejected",
        message=(
            f"'{service.label}' waits {wait_text} for {name_targets(call)}, "
            f"but '{network.label}' times out after {limit} and ejects the instance. "
            f"If {name_targets(call)} is slow, all instances are ejected for up to "
            f"{show(round(ejected_share, 2), 'fraction')} of the time, so unrelated requests fail too"
        ),
        exposure=wait / balancer.timeout if wait < math.inf else None,
        evidence=(
            Evidence("timeout of the balancer", balancer.timeout, "s"),
            Evidence("all out", ejected_share, "fraction"),
        ),
        formula="time with all ejected = Erlang B(instances, ejections per second x ejection time) x ejection overlap",
        remedy=_ejection_remedy(balancer, call, analyses),
        related=(Related(network, "ejects instances", _field_or_settings(network, "outlier_ejection")),),
        assumes=assumed or ("" if is_stated else f"the default timeout for '{network.label}'"),
        traits=default_trait_if(bool(assumed) or not is_stated),
        key=network.name,
        shares=(f"ejection of {service.name} by {network.name}",),
    )
