"""The containers of a pod: which of them is the application, and which one a port leads to."""

from __future__ import annotations

import re
from collections.abc import Sequence

from archlint.production.certainty import is_certain, is_whole
from archlint.production.parts import Part

_SIDECAR = re.compile(
    r".*(?:istio-proxy|linkerd-proxy|exporter|fluent-?bit|fluentd|filebeat|promtail|vault-agent|cloud-?sql-proxy|"
    r"\breloader|kube-rbac-proxy|oauth2-proxy|jaeger-agent|datadog-agent|otc-container|git-sync).*"
)
_IN_FRONT = re.compile(r"nginx|openresty|envoy|proxy|caddy|httpd|apache|traefik|varnish|bouncer|tunnel|tls|anubis")
"""Words for what takes the requests in place of the application."""


def main_of(containers: Sequence[Part], name: str, service_ports: Sequence[Part]) -> Part | None:
    """The container that the others serve: the one that has the workload's name, gets its requests, or stands first."""
    own = [container for container in containers if not _is_sidecar(container)] or list(containers)
    named = [container for container in own if container["name"].text() == name]
    return next(iter(named or _served(own, service_ports) or own), None)


def _served(containers: Sequence[Part], service_ports: Sequence[Part]) -> list[Part]:
    """Those that Services lead to. None where a port leads to a proxy, or it is not known to which container."""
    targets = [target_of(port) for port in service_ports if not is_for_metrics(port)]
    served = [own for own in containers if any(has_port(own, target) for target in targets)]
    is_clear = all(any(has_port(own, target) for own in served) for target in targets)
    has_proxy = any(_IN_FRONT.search(f"{own['name'].text()} {image_name(own)}") for own in served)
    return served if is_clear and not has_proxy else []


def target_of(service_port: Part) -> Part:
    return service_port["targetPort"] or service_port["port"]


def protocol_of(port: Part) -> str | None:
    """Of a container or a Service; None where it is not known."""
    return port["protocol"].text() or "TCP" if is_certain(port["protocol"]) else None


def has_port(container: Part, target: Part) -> bool:
    """Whether it declares a port of that name or number."""
    declared = (port[key].text() for port in container["ports"].each() for key in ("name", "containerPort"))
    return target.text() is not None and target.text() in declared


def are_for_metrics(ports: Part) -> bool:
    """Whether a container or a Service has ports, and each is named for metrics: `metrics`, `http-metrics`."""
    return bool(ports[0]) and is_whole(ports) and all(map(is_for_metrics, ports.each()))


def is_for_metrics(port: Part) -> bool:
    return "metrics" in (port["name"].text() or "").split("-")


def _is_sidecar(container: Part) -> bool:
    return any(_SIDECAR.fullmatch(name) for name in (container["name"].text() or "", image_name(container)))


def image_name(container: Part) -> str:
    """The last part of an image's path."""
    return (container["image"].text() or "").rpartition("/")[2].partition("@")[0].partition(":")[0].lower()
