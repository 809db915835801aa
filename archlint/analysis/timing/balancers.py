"""Models what a balancer does with a failed request: as declared, as its settings say, or by its defaults."""

from __future__ import annotations

import math
from collections.abc import Container, Iterable, Mapping, Sequence
from typing import Any, Literal

from msgspec import Struct

from archlint.analysis.formulas.queueing import erlang_b
from archlint.analysis.memo import once
from archlint.analysis.settings.meanings import counts_for, defaults_of
from archlint.analysis.technology import behaves, is_proxy, known_technology
from archlint.analysis.timing.proxies import has_standby, longest_wait, passes_on
from archlint.system.elements import NONE, Call, Component, Flow, Network, Service, stated, works

Failure = Literal["connect", "timeout", "5xx", "reset"]

PATIENCE = 30.0
"""Seconds that users are assumed to wait. A balancer that waits longer sees them leave, and no failure."""

ENDLESS = 100.0
"""Unlimited retries count as this many attempts: a lower bound for a fault that lasts."""

BALANCER_FIELDS = ("balancing", "retries", "outlier_ejection")
_BALANCER_KINDS = ("balancer", "load-balancer", "ingress")
_ALL_FAILURES = frozenset({"connect", "timeout", "5xx", "reset"})


class Ejection(Struct, frozen=True):
    """A rule that takes an instance out for `time` seconds after `failures` failures, in a row or in a `window`."""

    on: frozenset[str]
    failures: int
    time: float | None
    window: float | None
    max_share: float


class Balancer(Struct, frozen=True):
    """How a load balancer spreads, retries and ejects.

    `timeout` is for one attempt, in seconds, and infinite if unknown. `method` is None if unknown. `network` may be a
    proxy that is written as a service. Unknown retries and ejection count as absent.
    """

    network: Component
    timeout: float
    method: str | None
    attempts: float
    retried: frozenset[str]
    repeats_writes: bool
    changes_instance: bool
    ejection: Ejection | None

    @property
    def is_known(self) -> bool:
        """Return whether the balancer names a technology of the catalogue, or declares its retries."""
        return known_technology(self.network) is not None or stated(self.network.spec, "retries") is not None

    def tries(self, instances: int) -> int:
        """Return the number of attempts, including the first. Without a limit, each instance is tried once."""
        return max(1, instances if self.attempts == math.inf else int(self.attempts))

    def retries_on(self, failure: Failure, writes: bool = False) -> bool:
        """Return whether the balancer retries after this failure. `writes` means a POST or PATCH."""
        # A request that reached no instance is always safe to send again.
        may_repeat = not writes or failure == "connect" or self.repeats_writes
        return self.attempts > 1 and failure in self.retried and may_repeat

    def ejects_on(self, failure: Failure) -> bool:
        return self.ejection is not None and failure in self.ejection.on and self.ejection.max_share > 0

    def failing_share(
        self, instances: int, lost: int, *, hangs: bool = False, deadline: float = math.inf, writes: bool = False
    ) -> float:
        """Return the share of requests that fail while `lost` instances are dead or hang, after the balancer reacts.

        Users wait for `deadline` seconds. A longer timeout helps nobody: the users leave first, and the balancer sees
        no failure. Health checks are not counted here.
        """
        if lost >= instances:
            return 1.0
        failure: Failure = "timeout" if hangs else "connect"
        detects_failure = not hangs or self.timeout < deadline
        if detects_failure and self.ejection is not None and self.ejects_on(failure):
            ejected = min(lost, math.floor(self.ejection.max_share * instances + 1e-9))
            instances = instances - ejected
            lost = lost - ejected
        retries_elsewhere = detects_failure and self.changes_instance and self.retries_on(failure, writes)
        attempts = self.tries(instances) if retries_elsewhere else 1
        if hangs and attempts > 1 and deadline < math.inf:
            attempts = min(attempts, math.ceil(deadline / self.timeout))
        # A request fails if every attempt, each on a different instance, hits a lost one.
        return math.prod(max(0, lost - tried) / (instances - tried) for tried in range(min(attempts, lost + 1)))

    def ejected_share(
        self, instances: int, failing_rate: float, failure: Failure = "timeout", total_rate: float | None = None
    ) -> float:
        """Return the largest share of time in which all instances are ejected, because requests fail on each.

        Rates are requests per second. This is an Erlang loss system, with instances as servers and ejections as
        arrivals. A returning instance serves for one timeout before it can fail again. Retries reach the instances one
        timeout apart, so they aren't all out for the whole time: k timeouts see rate x timeout x k^2 / 2 failures.
        """
        ejection = self.ejection
        if ejection is None or not ejection.time or not self.ejects_on(failure) or ejection.max_share < 1:
            return 0.0
        wait = self.timeout if failure == "timeout" else 0.0
        if instances < 2 or wait == math.inf or not failing_rate:
            return 0.0  # no balancer ejects its only instance
        attempts = min(instances, self.tries(instances)) if self.retries_on(failure) else 1
        failed_attempt_rate = failing_rate * attempts
        ejection_rate = _ejection_rate(ejection, instances, failing_rate, failed_attempt_rate, total_rate)
        time_for_enough_failures = math.sqrt(2 * instances * ejection.failures * wait / failing_rate)
        time_to_reach_all = max(wait, min(attempts * wait, time_for_enough_failures))
        time_out_of_service = ejection.time + wait
        chance_all_ejected = erlang_b(instances, ejection_rate * ejection.time)
        return chance_all_ejected * time_out_of_service / (time_out_of_service + time_to_reach_all)


@once
def balancer_of(way: Flow | Call) -> Balancer | None:
    """Return the balancer of a flow or call: the last on its path, or else the proxy that calls, or None."""
    balancer = next(filter(None, map(as_balancer, reversed(way.through))), None)
    if balancer is None and isinstance(way, Call) and passes_on(way):
        return as_balancer(way.caller, way)
    return balancer


def attempts_through_balancers(call: Call, failures: Container[str]) -> int:
    """Return the load balancer's attempts per attempt of the call, while the target fails in these ways.

    After timeouts, only as many attempts start as the caller waits for. If the balancer tries each instance and their
    number is unknown, that counts as one attempt, or as `ENDLESS` if the manifest itself declares that there is no
    limit.
    """
    balancer = balancer_of(call)
    if balancer is None:
        return 1
    if balancer.network is call.caller and call.spec.retries is not None:
        return 1  # the caller is the balancer, so these are the call's own retries
    uses_default_attempts = assumed_of(balancer.network, "retries.attempts")
    instances_if_unknown = 1 if uses_default_attempts else int(ENDLESS)
    attempts = balancer.tries(instances=most_behind(call) or instances_if_unknown)
    if "5xx" in failures and balancer.retries_on("5xx", call.writes):
        return attempts
    if "timeout" not in failures or not balancer.retries_on("timeout", call.writes) or balancer.timeout == math.inf:
        return 1
    return math.ceil(min(attempts, time_waited_for(call) / balancer.timeout))


def most_behind(call: Call) -> int | None:
    """Return the largest number of replicas of any target of the call, or None if none is set."""
    counts = (stated(target.spec, "replicas.max") or stated(target.spec, "replicas") for target in call.targets)
    return max((count for count in counts if isinstance(count, int)), default=None)


def time_waited_for(way: Flow | Call) -> float:
    """Return the seconds for which a flow or call waits for a balancer on its path.

    A caller that declares no timeout is assumed to wait as long as users do.
    """
    if isinstance(way, Flow):
        return PATIENCE
    caller_is_the_balancer = passes_on(way) and not way.through
    if caller_is_the_balancer:
        return max((call.timeout or PATIENCE for call in way.caller.incoming_calls), default=PATIENCE)
    return way.timeout or PATIENCE


def balancers_before(service: Component) -> list[Balancer | None]:
    """Return the distinct balancers of the flows and calls that reach the service; None for those without one."""
    arrivals: list[Flow | Call] = [*service.entered_by, *service.incoming_calls]
    return list(dict.fromkeys(map(balancer_of, arrivals)))


def method_before(service: Component) -> str | None:
    """Return the balancing method for all requests to the service, or None if it is unknown or differs."""
    balancers = balancers_before(service)
    methods = {balancer.method if balancer else None for balancer in balancers}
    method = methods.pop() if len(methods) == 1 else None
    networks = {balancer.network for balancer in balancers if balancer}
    # Several balancers each count only their own connections, so together they are no better than round robin.
    if method == "least-connections":
        is_single_node = len(networks) == 1 and _is_one_node(networks.pop())
        if not is_single_node:
            return "round-robin"
    return method


def _is_one_node(proxy: Component) -> bool:
    """Return whether only one node of the proxy is active."""
    count = stated(proxy.spec, "nodes") or stated(proxy.spec, "replicas")
    return count == 1 or (count == 2 and has_standby(proxy))


@once
def as_balancer(network: Component, route: Call | None = None) -> Balancer | None:
    """Return how the network or proxy balances, or None if it is not known to choose among instances.

    `route` is one of a proxy service's calls. Its fields override the proxy's own.
    """
    if not isinstance(network, Network) and not (isinstance(network, Service) and is_proxy(network)):
        return None
    defaults = defaults_of(network)
    specs = _balancer_specs(network) if route is None else (route.spec, *_balancer_specs(network))
    if not _has_balancer_field(network) and stated(network.spec, "kind") not in _BALANCER_KINDS:
        return None
    retries = _control_parts(specs, "retries", ("attempts", "on", "writes", "to"), defaults)
    if retries is not None and _first_stated(specs, "retries.attempts") is None:
        retry_counts = counts_for("balancer-retries", network)
        if retry_counts:
            # The setting counts retries, so add the first attempt.
            retries["attempts"] = retry_counts[0] + 1
    # Retries without a known count mean at least one more attempt.
    attempts = 1 if retries is None else retries.get("attempts", 2)
    return Balancer(
        network=network,
        timeout=(route and route.timeout) or longest_wait(network),
        method=_first_stated(specs, "balancing") or _text_or_none(defaults.get("balancing")),
        attempts=math.inf if attempts == "unlimited" else float(attempts),
        retried=frozenset() if retries is None else _failure_set(retries.get("on")),
        repeats_writes=retries is not None and retries.get("writes", True),
        changes_instance=retries is not None and retries.get("to") != "same",
        ejection=_ejection_rule(network, specs, defaults),
    )


def _has_balancer_field(network: Component) -> bool:
    """Return whether the manifest or the technology's defaults set balancing, retries or outlier ejection."""
    for spec in _balancer_specs(network):
        for field in BALANCER_FIELDS:
            if stated(spec, field) is not None:
                return True
    technology = known_technology(network)
    catalogue_defaults = () if technology is None else technology.defaults
    return any((default.field or "").startswith(BALANCER_FIELDS) for default in catalogue_defaults)


def assumed_of(network: Component, *fields: str) -> str:
    """Return the text for `Finding.assumes` if a technology's defaults supply one of these fields, or else ""."""
    technology = known_technology(network)
    defaults = defaults_of(network)
    if technology is None:
        return ""
    for name in fields:
        if _first_stated(_balancer_specs(network), name) is None and name in defaults:
            return f"the {technology.name} defaults"
    return ""


def _balancer_specs(proxy: Component) -> tuple[object, ...]:
    """Return, in a tuple, the spec that declares the proxy's `BALANCER_FIELDS`, if it has one."""
    holder = proxy.routing if isinstance(proxy, Service) else proxy
    return () if holder is None else (holder.spec,)


def _first_stated(specs: Iterable[object], field: str) -> Any:
    """Return the field's value in the first spec that declares it, or None."""
    return next((value for spec in specs if (value := stated(spec, field)) is not None), None)


def _ejection_rule(network: Component, specs: Sequence[object], defaults: Mapping[str, Any]) -> Ejection | None:
    """Return the load balancer's outlier ejection settings, or None if it ejects no instances."""
    names = ("on", "failures", "interval", "ejection_time", "max_ejected")
    parts = _control_parts(specs, "outlier_ejection", names, defaults)
    if parts is None or parts.get("failures") == 0:
        return None
    return Ejection(
        on=_failure_set(parts.get("on")),
        failures=int(parts.get("failures", 1)),
        time=parts.get("ejection_time"),
        window=parts.get("interval") if behaves(network, "counts-failures-in-a-window") else None,
        max_share=parts.get("max_ejected", 1.0),
    )


def _ejection_rate(
    ejection: Ejection, instances: int, failed_request_rate: float, failed_attempt_rate: float, total_rate: float | None
) -> float:
    """Return the ejections per second, each of which takes a streak of `ejection.failures` failed attempts."""
    repeats_needed = ejection.failures - 1
    # The chance that another failure follows within the window or, without one, on the next request.
    if ejection.window is not None:
        failures_per_window = failed_attempt_rate / instances * ejection.window
        repeat_chance = min(1.0, failures_per_window / max(1, repeats_needed))
    else:
        repeat_chance = min(1.0, failed_request_rate / (total_rate or failed_request_rate))
    return failed_attempt_rate / ejection.failures * repeat_chance**repeats_needed


def _control_parts(
    specs: Sequence[object], field: str, names: Iterable[str], defaults: Mapping[str, Any]
) -> dict[str, Any] | None:
    """Return the subfields of a control such as `retries`, using the defaults for those that aren't set.

    Return None if the control is absent, or nothing is known of it.
    """
    stated_control = _first_stated(specs, field)
    is_off = defaults.get(field) == NONE if stated_control is None else not works(stated_control)
    if is_off:
        return None
    parts = {name: defaults[f"{field}.{name}"] for name in names if f"{field}.{name}" in defaults}
    for name in names:
        value = _first_stated(specs, f"{field}.{name}")
        if value not in (None, NONE):
            parts[name] = value
    if not parts and stated_control is None:
        return None
    return parts


def _failure_set(named: list[str] | str | None) -> frozenset[str]:
    """Return the named kinds of failure, or all kinds for None or "any"."""
    # The catalogue writes the kinds as words in one text.
    words = named.split() if isinstance(named, str) else named
    return _ALL_FAILURES if words is None or "any" in words else frozenset(words)


def _text_or_none(value: object) -> str | None:
    return None if value is None else str(value)
