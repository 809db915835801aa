"""Finds what balancers, gateways and other proxies do by default, if a manifest declares nothing else."""

from __future__ import annotations

import math
from collections.abc import Iterable

from archlint.analysis.technology import behaves, does, is_proxy, known_technology, limits_in_plan
from archlint.manifest.units import UnitError, parse_quantity
from archlint.system.elements import Call, Component, External, Network, Service, stated, works


def annotation(network: Component, targets: Iterable[Component], key: str | None) -> tuple[str, object] | None:
    """Return the name and value of the annotation by which a target sets `key` of an ingress, or None.

    An example is `nginx.org/proxy-read-timeout`.
    """
    annotations = [
        (name, value)
        for target in targets
        for name, value in (getattr(target.spec, "settings", None) or {}).items()
        if "/" in name
    ]
    technology = known_technology(network) if annotations and key else None
    if technology is None:
        return None
    for name, value in annotations:
        if getattr(technology.key_named(name), "key", None) == key:
            return name, value
    return None


def annotated_wait(network: Component, targets: Iterable[Component]) -> float | None:
    """Return the seconds that an ingress waits for these services, if an annotation of theirs sets that."""
    pair = annotation(network, targets, "proxy_read_timeout")
    if pair is None:
        return None
    _, value = pair
    text = str(value)
    try:
        return float(text) if text.isdecimal() else parse_quantity(text, "duration")
    except UnitError:
        return None


def default_wait(call: Call) -> tuple[float, Component]:
    """Return the seconds after which a proxy without a declared `timeout` ends an attempt of the call, and that proxy.

    Without such a proxy, return infinity and the caller.
    """
    networks: list[Component] = [network for network in call.through if isinstance(network, Network)]
    if call.timeout is None and passes_on(call):
        networks.append(call.caller)
    waits = ((annotated_wait(network, call.targets) or _technology_timeout(network), network) for network in networks)
    return min(waits, key=lambda pair: pair[0], default=(math.inf, call.caller))


def passes_on(call: Call) -> bool:
    """Return whether the caller is a proxy, declared as a service, that forwards requests through this call."""
    if not isinstance(call.caller, Service) or call.caller.spec.technology is None or not call.follows_request:
        return False
    return is_proxy(call.caller) and all(isinstance(target, Service | External) for target in call.targets)


def longest_wait(network: Component) -> float:
    """Return the seconds after which a network ends a request, as declared or by default; infinite if never."""
    timeout = stated(network.spec, "timeout")
    if isinstance(timeout, int | float):
        # A timeout of 0 means no limit.
        return float(timeout) or math.inf
    if isinstance(network, Network) or is_proxy(network):
        return _technology_timeout(network)
    return math.inf


def _technology_timeout(network: Component) -> float:
    """Return the seconds that the proxy's technology waits for a response by default, in its slowest mode.

    The result is infinite if no default applies: `timeout` is declared, or a setting may have changed it.
    """
    technology = known_technology(network)
    if technology is None or stated(network.spec, "timeout") is not None:
        return math.inf
    limits = limits_in_plan(network, "upstream_wait")
    idle = stated(network.spec, "idle_timeout")
    overrides = stated(network.spec, "limits") or {}
    # For some load balancers, the idle timeout is what ends the wait for a response.
    if idle is not None and any(limit.id == "idle_timeout" for limit in limits):
        return idle if isinstance(idle, float) else math.inf
    if _configures_a_timeout(network):
        return math.inf
    timeouts = []
    for limit in limits:
        # The manifest can override a limit by its ID or by its name.
        seconds = overrides.get(limit.id, overrides.get(limit.name, limit.amount))
        timeouts.append(float(seconds))
    return max(timeouts, default=math.inf)


def idle_timeout(network: Component) -> float | str | None:
    """Return the network's declared idle timeout, or the default of a provider's balancer, or None.

    Other proxies have no single default: theirs differs for each side.
    """
    stated_timeout: float | str | None = stated(network.spec, "idle_timeout")
    if stated_timeout is not None:
        return stated_timeout
    if not isinstance(network, Network):
        return None
    if network.spec.limits or _configures_a_timeout(network):
        return None  # the default may have been changed
    managed = does(network, "spreads-over-zones") or does(network, "forwards-connections")
    technology = known_technology(network) if managed else None
    defaults = () if technology is None else technology.defaults
    return next((float(default.value) for default in defaults if default.field == "idle_timeout"), None)


def _configures_a_timeout(network: Component) -> bool:
    """Return whether a setting of the network may change how long it waits for a request."""
    names = map(str.lower, stated(network.spec, "settings") or ())
    # The ejection time of an instance (`fail_timeout`) and the timeout of a probe end no request.
    return any("timeout" in name and not any(word in name for word in ("fail", "probe", "health")) for name in names)


def has_standby(component: Component) -> bool:
    """Return whether one loss stops the component until a standby takes over.

    This is so for a network with a failover, and for a service with one replica and standbys.
    """
    if isinstance(component, Service):
        return bool(standbys(component)) and 1 in (component.spec.replicas, stated(component.spec, "replicas.min"))
    has_failover = isinstance(component, Network) and works(component.spec.failover)
    return has_failover and stated(component.spec, "failover.to") is None


def standbys(component: Component) -> int:
    """Return how many instances a service has in addition to its `replicas`; 0 if its failover does not work."""
    failover = component.spec.failover if isinstance(component, Service) else None
    return int(stated(failover, "standbys")) if works(failover) else 0


def sidecars(call: Call) -> list[Component]:
    """Return the proxies of a service mesh that the call passes."""
    return [
        network
        for network in call.through
        if isinstance(network, Network)
        and (
            network.spec.kind in ("sidecar", "mesh", "service-mesh")
            or (network.spec.kind is None and behaves(network, "runs-as-sidecar"))
        )
    ]
