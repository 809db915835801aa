"""Finds the services behind proxies that route by labels or variables: Traefik, Caddy and nginx-proxy."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from archlint.importers.sources.compose.connections import ServiceConnection
from archlint.importers.sources.compose.service import Service
from archlint.production.parts import Origin
from archlint.production.programs import Value

_PROXIES: Mapping[str, re.Pattern[str]] = {
    "traefik": re.compile(r"traefik\.(http|tcp|udp)\.|traefik\.enable$"),
    "caddy-docker-proxy": re.compile(r"caddy([_.]|$)"),
    "nginx-proxy": re.compile(r"VIRTUAL_HOST$"),
}
"""By the name of the image: the labels, or variables, by which a service asks to be reached through the proxy."""


def proxy_routes(services: Mapping[str, Service]) -> Iterator[tuple[str, ServiceConnection]]:
    """Yield the key of each proxy with a `ServiceConnection` to each service that it routes to."""
    for key, service in services.items():
        _, image_name = service.image_owner_and_name
        pattern = _PROXIES.get(image_name)
        if pattern is not None:
            for other in services.values():
                origin = None if other is service else _routing_label(other, pattern)
                if origin is not None:
                    yield key, ServiceConnection(other.key, origin)


def labels_behind_proxy(proxy: Service, services: Mapping[str, Service]) -> dict[str, dict[str, Value]]:
    """Return the labels and variable names of each service that the proxy routes to, by the service's key."""
    _, image_name = proxy.image_owner_and_name
    pattern = _PROXIES.get(image_name)
    targets = (other for other in services.values() if pattern is not None and _routing_label(other, pattern))
    return {
        other.key: {key: Value(text, origin) for key, text, origin in _labels_and_variables(other)} for other in targets
    }


def proxy_label_origin(service: Service) -> Origin | None:
    """Return the origin of the label by which a service asks a reverse proxy such as Traefik for routing, or None.

    The proxy may run elsewhere.
    """
    return next(
        (origin for pattern in _PROXIES.values() if (origin := _routing_label(service, pattern)) is not None), None
    )


def _routing_label(service: Service, pattern: re.Pattern[str] | None) -> Origin | None:
    """Return the origin of a service's first label or variable that matches `pattern`; None if none or disabled."""
    first_origin = None
    for key, value, origin in _labels_and_variables(service):
        if key == "traefik.enable" and value.lower() == "false":
            return None
        if first_origin is None and pattern is not None and pattern.match(key):
            first_origin = origin
    return first_origin


def _labels_and_variables(service: Service) -> Iterator[tuple[str, str, Origin]]:
    """Yield the key, value and origin of each label of a service, then of each set variable with the value ""."""
    for labels in (service.spec["labels"], service.spec.at("deploy", "labels")):
        for part in labels.parts:
            yield from ((key, value.text() or "", value.origin) for key, value in part.items())
            for item in part.each():
                key, _, text = (item.text() or "").partition("=")
                yield key.strip(), text.strip(), item.origin
    for variable in service.environment.values():
        if variable.text is not None and variable.text.value.strip():  # one without a value may never be set
            yield variable.key, "", variable.origin
