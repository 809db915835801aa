"""Proxies that find the services behind them by labels or variables, not by addresses: Traefik, Caddy, nginx-proxy."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from archlint.importers.sources.compose.connections import Reach
from archlint.importers.sources.compose.service import Service
from archlint.production.parts import Origin
from archlint.production.programs import Value

_PROXIES: Mapping[str, re.Pattern[str]] = {
    "traefik": re.compile(r"traefik\.(http|tcp|udp)\.|traefik\.enable$"),
    "caddy-docker-proxy": re.compile(r"caddy([_.]|$)"),
    "nginx-proxy": re.compile(r"VIRTUAL_HOST$"),
}
"""By the name of the image: the labels, or variables, by which a service asks to be reached through the proxy."""


def routed(services: Mapping[str, Service]) -> Iterator[tuple[str, Reach]]:
    """The proxies of the project, each with a service that it passes requests to."""
    for key, service in services.items():
        signs = _PROXIES.get(service.program[1])
        for other in services.values() if signs is not None else ():
            origin = None if other is service else _asks(other, signs)
            if origin is not None:
                yield key, Reach(other.key, origin)


def labelled(proxy: Service, services: Mapping[str, Service]) -> dict[str, dict[str, Value]]:
    """The labels of the services that a proxy passes requests to, by their keys."""
    signs = _PROXIES.get(proxy.program[1])
    behind = (other for other in services.values() if signs is not None and _asks(other, signs))
    return {other.key: {key: Value(text, origin) for key, text, origin in _signs_of(other)} for other in behind}


def is_published(service: Service) -> Origin | None:
    """Where a service asks any such proxy to be reached by users; the proxy may run elsewhere."""
    return next((origin for signs in _PROXIES.values() if (origin := _asks(service, signs)) is not None), None)


def _asks(service: Service, signs: re.Pattern[str] | None) -> Origin | None:
    found = None
    for key, value, origin in _signs_of(service):
        if key == "traefik.enable" and value.lower() == "false":
            return None
        if found is None and signs is not None and signs.match(key):
            found = origin
    return found


def _signs_of(service: Service) -> Iterator[tuple[str, str, Origin]]:
    for labels in (service.spec["labels"], service.spec.at("deploy", "labels")):
        for part in labels.parts:
            yield from ((key, value.text() or "", value.origin) for key, value in part.items())
            for item in part.each():
                key, _, text = (item.text() or "").partition("=")
                yield key.strip(), text.strip(), item.origin
    for variable in service.environment.values():
        if variable.text is not None and variable.text.value.strip():  # whoever starts the service may set it, or not
            yield variable.key, "", variable.origin
