"""Finds what takes a dead or hung instance out of service, and how fast."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from msgspec import Struct

from archlint.analysis.memo import once
from archlint.analysis.replication.failover import spreads_itself
from archlint.analysis.settings.meanings import defaults_of
from archlint.analysis.technology import behaves
from archlint.analysis.timing.balancers import balancer_of, balancers_before, time_waited_for
from archlint.system.elements import NONE, Call, Component, Flow, Service, stated, works


class Removal(Struct, frozen=True):
    """The `seconds` until a failed instance gets no more requests, or None if they aren't set."""

    seconds: float | None


def probes_of(component: Component, *kinds: str | None) -> list[Any]:
    """Return the component's health checks of these kinds. None among the kinds selects those without a kind."""
    checks = stated(component.spec, "health_check")
    if checks is None:
        return []
    return [
        probe for probe in (checks if isinstance(checks, list) else [checks]) if probe != NONE and probe.kind in kinds
    ]


@once
def removing_probes(component: Component) -> list[Any]:
    """Return the probes that take an instance out of service: the component's, and those of its balancers."""
    probed = (component, *(balancer for balancer in balancers_of(component) if not isinstance(balancer, Service)))
    return [probe for owner in probed for probe in probes_of(owner, "readiness", "balancer", None)]


def balancers_of(component: Component) -> list[Component]:
    """Return the networks that requests pass last before the component, and the proxies that call it."""
    last_hops: list[Component] = []
    proxies: list[Component] = []
    for edge in component.incoming:
        call = edge.item
        if not isinstance(call, Call) or component not in edge.targets:
            continue
        if call.through:
            last_hops.append(call.through[-1])
        elif balancer_of(call):
            proxies.append(call.caller)
    last_hops += [flow.through[-1] for flow in component.entered_by if flow.through]
    return list(dict.fromkeys(last_hops + proxies))


def dead_share(component: Component, dead: int, count: int) -> float:
    """Return the share of requests that balancers send only to dead instances, until a probe removes these.

    A balancer of which nothing is known does not count.
    """
    balancers = filter(None, balancers_before(component))
    return max((balancer.failing_share(count, dead) for balancer in balancers if balancer.is_known), default=0.0)


def removal_of(component: Component, count: int, lost: int = 1, *, hangs: bool = True) -> Removal | None:
    """Return how fast a probe or an ejection removes `lost` of `count` instances, or None if nothing does."""
    times = list(_probe_detection_times(component, hangs=hangs))
    arrivals: list[Flow | Call] = [*component.entered_by, *component.incoming_calls]
    ejections = [_ejection(arrival, count, lost, hangs=hangs) for arrival in arrivals]
    # Ejection only counts if every caller does it, and then takes as long as the slowest one.
    if arrivals and all(ejections):
        ejection_times = [ejection.seconds for ejection in ejections if ejection is not None]
        times.append(None if None in ejection_times else max(filter(None, ejection_times), default=0.0))
    if not times:
        return None
    return Removal(min((time for time in times if time is not None), default=None))


def _probe_detection_times(component: Component, *, hangs: bool) -> Iterator[float | None]:
    """Yield the seconds that each probe needs to detect a failed instance, or None if a value is missing.

    A balancer's defaults fill in what its probe doesn't set. Balancers of providers probe by default.
    """
    for probe in probes_of(component, "readiness", "balancer", "liveness", None):
        yield _detection_time(probe, defaults={})
    default_removals = []
    for balancer in balancers_of(component):
        # The probes of a proxy that is declared as a service test the proxy itself, not its backends.
        probes = [] if isinstance(balancer, Service) else probes_of(balancer, "readiness", "balancer", None)
        yield from (_detection_time(probe, defaults_of(balancer)) for probe in probes)
        default_removals.append(_default_removal(balancer, hangs=hangs))
    # Default probes only count if every load balancer has one, and then the slowest decides.
    if default_removals and None not in default_removals and not probes_of(component, "balancer"):
        times = [removal.seconds for removal in default_removals if removal is not None]
        yield None if None in times else max(filter(None, times))


def _default_removal(balancer: Component, *, hangs: bool) -> Removal | None:
    """Return how fast the balancer's default probe removes an instance, or None if no default probe does."""
    # A balancer that forwards connections only tests that the port is open, and a hung instance's port is open.
    if stated(balancer.spec, "health_check") is not None or (hangs and behaves(balancer, "forwards-connections")):
        return None
    seconds = _detection_time(probe=None, defaults=defaults_of(balancer))
    # A provider's multi-zone balancer probes by default, even if its timing is unknown.
    return Removal(seconds) if seconds is not None or spreads_itself(balancer) else None


def _detection_time(probe: Any, defaults: Mapping[str, Any]) -> float | None:
    """Return interval x failures + timeout in seconds, from the probe or the defaults, or None if unknown."""
    values: list[Any] = []
    for name in ("interval", "failures", "timeout"):
        declared = stated(probe, name)
        values.append(defaults.get(f"health_check.{name}") if declared is None else declared)
    interval, failures, timeout = values
    if interval is None or failures is None:
        return None
    return float(interval * failures + (timeout or 0.0))


def _ejection(arrival: Flow | Call, count: int, lost: int, *, hangs: bool) -> Removal | None:
    """Return how fast the caller or the balancer of a flow or call ejects the lost instances, or None."""
    if isinstance(arrival, Call) and works(arrival.spec.outlier_ejection) and (arrival.has_timeout or not hangs):
        # The caller ejects them, but how soon is unknown.
        return Removal(None)
    balancer = balancer_of(arrival)
    if balancer is None or not balancer.ejects_on("timeout" if hangs else "connect"):
        return None
    share_still_failing = balancer.failing_share(count, lost, hangs=hangs, deadline=time_waited_for(arrival))
    if share_still_failing:
        return None
    # A hang is noticed after one timeout. For a dead instance, the time is unknown.
    return Removal(seconds=balancer.timeout if hangs else None)


def has_no_probe(component: Component) -> bool:
    """Return whether the component is behind a balancer and sets `health_check: none`."""
    return stated(component.spec, "health_check") == NONE and bool(balancers_of(component))


def is_unprobed(component: Component) -> bool:
    """Return whether the component, or a network that balances it, sets `health_check: none`."""
    networks = (balancer for balancer in balancers_of(component) if not isinstance(balancer, Service))
    return any(stated(owner.spec, "health_check") == NONE for owner in (component, *networks))


def stays_in_rotation(component: Component, count: int) -> bool:
    """Return whether a hung instance, one of `count`, keeps getting its share of requests until people act."""
    return count > 1 and has_no_probe(component) and removal_of(component, count) is None
