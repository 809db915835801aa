"""Finds the application among the containers of a pod, and the container that a port leads to."""

from __future__ import annotations

import re
from collections.abc import Sequence

from archlint.production.certainty import is_certain, is_whole
from archlint.production.parts import Part

_SIDECAR = re.compile(
    r".*(?:istio-proxy|linkerd-proxy|exporter|fluent-?bit|fluentd|filebeat|promtail|vault-agent|cloud-?sql-proxy|"
    r"\breloader|kube-rbac-proxy|oauth2-proxy|jaeger-agent|datadog-agent|otc-container|git-sync).*"
)
_PROXY_NAME = re.compile(r"nginx|openresty|envoy|proxy|caddy|httpd|apache|traefik|varnish|bouncer|tunnel|tls|anubis")
"""Words in the names of containers that take the requests in front of the application."""


def main_of(containers: Sequence[Part], name: str, service_ports: Sequence[Part]) -> Part | None:
    """Return a pod's application container: that with the workload's `name`, the Services' target, or the first.

    Known sidecars are passed over. Returns None if there are no containers.
    """
    candidates = [container for container in containers if not _is_sidecar(container)] or list(containers)
    same_name = [container for container in candidates if container["name"].text() == name]
    return next(iter(same_name or _service_targets(candidates, service_ports) or candidates), None)


def _service_targets(containers: Sequence[Part], service_ports: Sequence[Part]) -> list[Part]:
    """Return the containers that the Service ports lead to; empty if one is a proxy or a port's target is unknown."""
    target_ports = [target_of(port) for port in service_ports if not is_for_metrics(port)]
    served = []
    for container in containers:
        if not any(has_port(container, port) for port in target_ports):
            continue
        if _PROXY_NAME.search(f"{container['name'].text()} {image_name(container)}"):
            return []
        served.append(container)
    for port in target_ports:
        if not any(has_port(container, port) for container in served):
            return []
    return served


def target_of(service_port: Part) -> Part:
    """Return the container port, a name or a number, that a port of a Service leads to."""
    return service_port["targetPort"] or service_port["port"]


def protocol_of(port: Part) -> str | None:
    """Return the protocol of a port of a container or Service, "TCP" by default; None if it is not known."""
    protocol = port["protocol"]
    if not is_certain(protocol):
        return None
    return protocol.text() or "TCP"


def has_port(container: Part, target: Part) -> bool:
    """Return whether a container declares a port with this name or number."""
    declared = (port[key].text() for port in container["ports"].each() for key in ("name", "containerPort"))
    return target.text() is not None and target.text() in declared


def are_for_metrics(ports: Part) -> bool:
    """Return whether there are ports, and each is named for metrics, as `metrics` and `http-metrics` are."""
    return bool(ports[0]) and is_whole(ports) and all(map(is_for_metrics, ports.each()))


def is_for_metrics(port: Part) -> bool:
    return "metrics" in (port["name"].text() or "").split("-")


def _is_sidecar(container: Part) -> bool:
    return any(_SIDECAR.fullmatch(name) for name in (container["name"].text() or "", image_name(container)))


def image_name(container: Part) -> str:
    """Return the last part of a container's image path, in lower case, without tag or digest."""
    return (container["image"].text() or "").rpartition("/")[2].partition("@")[0].partition(":")[0].lower()
