"""Finds how exposed an Ingress, a route or a Service makes the workload behind it."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterator

from archlint.importers.drafting.draft import Exposure
from archlint.production.objects import Object, Objects

_INTERNAL = re.compile(
    r"(scheme|load-balancer-type|ingress\.class)=\S{0,60}(internal|private)|load-balancer-internal=true"
    r"|(white|allow)list-source-range=(?!0\.0\.0\.0/0)",
    re.IGNORECASE,
)
"""Annotations, as `key=value`, that make an entry internal."""
_PRIVATE_WORDS = frozenset({"internal", "private", "tailscale", "vpn"})
_ALL_PATHS = ("", "/", "/*", "/(.*)", "/?(.*)")


def main_hosts(objects: Objects) -> set[str]:
    """Return the hosts `example.com` and `www.example.com` of the domain that has most of the public hosts."""
    all_hosts = {host for item in objects.of("Ingress", "HTTPRoute") for host, _, _ in _routes(item)}
    hosts = {host for host in all_hosts if not _is_private(host)}
    # Count each host under itself and under its parent domains.
    hosts_in_domain: Counter[str] = Counter()
    for host in hosts:
        labels = host.split(".", maxsplit=9)
        for start in range(len(labels)):
            hosts_in_domain[".".join(labels[start:])] += 1
    return {host for host in hosts if hosts_in_domain[host.removeprefix("www.")] > len(hosts) / 2}


def exposures_by(item: Object, main: set[str]) -> defaultdict[str | None, Exposure]:
    """Return the exposure that an Ingress, route or Service gives each Service, by that Service's name.

    `main` are the hosts from `main_hosts`.
    """
    if _is_internal(item):
        return defaultdict(lambda: Exposure.INTERNAL)
    exposures: defaultdict[str | None, Exposure] = defaultdict(lambda: Exposure.PUBLIC)
    for host, path, service in _routes(item):
        exposure = Exposure.INTERNAL if _is_private(host) else Exposure.PUBLIC
        if host in main and path in _ALL_PATHS:
            exposure = Exposure.MAIN
        exposures[service] = max(exposure, exposures.get(service, exposure))
    return exposures


def _is_internal(item: Object) -> bool:
    """Return whether an annotation, or the name of its class or gateways, makes an entry internal."""
    annotations = item.part["metadata"]["annotations"].items()
    if any(_INTERNAL.search(f"{key}={value.text()}"[:500]) for key, value in annotations):
        return True
    gateways = [parent["name"] for parent in item.spec["parentRefs"].each()] or [item.spec["ingressClassName"]]
    return all(_is_private(name.text() or "") for name in gateways)


def _is_private(name: str) -> bool:
    """Return whether a name has a word such as "internal" or "vpn"."""
    return not _PRIVATE_WORDS.isdisjoint(re.split(r"[-.]", name))


def _routes(item: Object) -> Iterator[tuple[str, str, str | None]]:
    """Yield the host, path and Service name of each rule of an Ingress or an HTTPRoute."""
    for rule in item.spec["rules"].each():
        # An Ingress rule has a host and paths.
        for path in rule["http"]["paths"].each():
            service = path["backend"]["service"]["name"] or path["backend"]["serviceName"]
            yield rule["host"].text() or "", path["path"].text() or "", service.text()
        # An HTTPRoute rule applies to all of the route's hosts.
        prefix = min((match["path"]["value"].text() or "" for match in rule["matches"].each()), default="")
        for host in item.spec["hostnames"].each():
            for backend in rule["backendRefs"].each():
                yield host.text() or "", prefix, backend["name"].text()
