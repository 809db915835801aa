"""Drafts the settings of balancers from annotations, and from the objects that annotations name."""

from __future__ import annotations

import re

from archlint.importers.drafting.draft import Component, Statement
from archlint.importers.drafting.quantities import duration
from archlint.production.objects import Object, Objects
from archlint.production.parts import Part

_ATTRIBUTES = "alb.ingress.kubernetes.io/load-balancer-attributes"
_GROUP = "alb.ingress.kubernetes.io/group.name"
BACKEND_CONFIG = "BackendConfig.cloud.google.com"
MIDDLEWARES = ("Middleware.traefik.io", "Middleware.traefik.containo.us")
_CONFIG_NAME = re.compile(r':\s?"([^"]+)"')
_NGINX_PREFIX = "nginx.ingress.kubernetes.io/"
_NEXT_UPSTREAM = f"{_NGINX_PREFIX}proxy-next-upstream"
_FAILURES_AFTER_SENDING = {"timeout": "timeout", "http_5": "5xx", "error": "reset"}
GKE_CLASSES = ("gce", "gce-internal")


def idle_timeout(ingress: Object) -> int | None:
    """Return the idle timeout in seconds that the annotation of an Ingress gives its ALB, or None."""
    for attribute in (ingress.annotation(_ATTRIBUTES).text() or "").split(","):
        key, _, value = attribute.partition("=")
        seconds = value.strip()
        if key.strip() == "idle_timeout.timeout_seconds" and seconds.isdecimal() and len(seconds) < 10:
            return int(seconds)
    return None


def share_a_group(item: Object, other: Object) -> bool:
    """Return whether two Ingresses are in the same ALB group, and so share a balancer."""
    group = item.annotation(_GROUP).text()
    return group is not None and group == other.annotation(_GROUP).text()


def state_annotations(ingress: Object, network: Component, call: Statement) -> None:
    """Set the technology and idle timeout of the network, and the call's timeout, from an Ingress's annotations.

    `call` is that of the clients to one backend of the Ingress.
    """
    if seconds := idle_timeout(ingress):
        network.state("idle_timeout", duration(seconds), ingress.annotation(_ATTRIBUTES).origin)
    scheme = ingress.annotation("alb.ingress.kubernetes.io/scheme")
    if scheme and network.stated("technology") is None:  # its class may have any name
        network.state("technology", "alb", scheme.origin)
    ingress_class = ingress.spec["ingressClassName"] or ingress.annotation("kubernetes.io/ingress.class")
    if ingress_class.text() in GKE_CLASSES:  # Google fixes how long it keeps connections to backends
        network.state(
            "idle_timeout", "600s", ingress_class.origin.based_on("default of the balancer of GKE"), default=True
        )
    _state_ingress_nginx(ingress, network)
    read_timeout = ingress.annotation(f"{_NGINX_PREFIX}proxy-read-timeout")
    if (read_timeout.integer() or 0) > 0:
        call.state("timeout", duration(read_timeout.integer() or 0), read_timeout.origin)


def state_resent_writes(item: Object, objects: Objects, network: Component, call: Statement) -> None:
    """Set the retries of ingress-nginx if an annotation or its ConfigMap lets it repeat POST and PATCH."""
    conditions = item.annotation(_NEXT_UPSTREAM)
    attempts = item.annotation(f"{_NEXT_UPSTREAM}-tries")
    enabled_by = conditions if "non_idempotent" in (conditions.text() or "") else None
    if network.stated("technology") in ("nginx", "ingress-nginx"):
        # The controller's ConfigMap fills in what the annotations leave unset.
        for config in objects.of("ConfigMap"):
            data = config.part["data"]
            if data["retry-non-idempotent"].flag():
                enabled_by = enabled_by or data["retry-non-idempotent"]
                conditions = conditions or data["proxy-next-upstream"]
                attempts = attempts or data["proxy-next-upstream-tries"]

    words = (conditions.text() or "") if conditions else "error timeout"  # the default of ingress-nginx
    failures = [failure for word, failure in _FAILURES_AFTER_SENDING.items() if word in words]
    if enabled_by is None or not failures or attempts.integer() == 1:
        return
    if network.stated("retries") is None:
        _state_nginx_retries(network, attempts, failures, enabled_by)
    call.state("access", "write", enabled_by.origin.noted("writes are retried too"))


def _state_nginx_retries(network: Component, attempts: Part, failures: list[str], enabled_by: Part) -> None:
    """Record that ingress-nginx retries these failures, even for writes. It makes 3 attempts by default."""
    default_origin = enabled_by.origin.based_on("default of ingress-nginx")
    network.state(
        "retries.attempts", attempts.integer() or 3, attempts.origin if attempts.integer() else default_origin
    )
    network.state("retries", {"on": failures, "writes": True}, enabled_by.origin)


def state_backend_timeout(service: Object, objects: Objects, call: Statement) -> None:
    """Record how long the balancer of GKE waits for a Service, if all its ports have one BackendConfig."""
    annotations = service.part.at("metadata", "annotations")
    annotation = annotations.first("cloud.google.com/backend-config", "beta.cloud.google.com/backend-config")
    names = set(_CONFIG_NAME.findall(annotation.text() or ""))
    config = objects.find(BACKEND_CONFIG, service.namespace, names.pop()) if len(names) == 1 else None
    if config is not None and (seconds := config.spec["timeoutSec"].integer() or 0) > 0:
        call.state("timeout", duration(seconds), config.spec["timeoutSec"].origin)


def state_middlewares(item: Object, route: Part, objects: Objects, call: Statement) -> None:
    """Set the retries of a call from the retry middleware of a Traefik route."""
    for reference in route["middlewares"].each():
        namespace = reference["namespace"].text() or item.namespace
        name = reference["name"].text() or ""
        for middleware in filter(None, (objects.find(kind, namespace, name) for kind in MIDDLEWARES)):
            attempts = middleware.spec["retry"]["attempts"]
            if (attempts.integer() or 0) > 0 and call.stated("retries") is None:
                _state_retry_middleware(middleware.spec["retry"], call)


def _state_retry_middleware(retry: Part, call: Statement) -> None:
    """Set the attempts and failures of a Traefik retry, and `access: write` if it repeats writes too."""
    # Without `status`, Traefik only retries requests that it couldn't send. `attempts` includes the first one.
    resends = any((status.text() or "").startswith("5") for status in retry["status"].each())
    failures = ["connect", "5xx"] if resends else ["connect"]
    call.state("retries", {"attempts": retry["attempts"].integer(), "on": failures}, retry["attempts"].origin)
    if resends and retry["retryNonIdempotentMethod"].flag():
        call.state("access", "write", retry["retryNonIdempotentMethod"].origin)


def nginx_annotation(ingress: Object, name: str) -> Part:
    return ingress.annotation(_NGINX_PREFIX + name)


def is_canary(ingress: Object) -> bool:
    return nginx_annotation(ingress, "canary").text() == "true"


def _state_ingress_nginx(ingress: Object, network: Component) -> None:
    """Set the technology ingress-nginx and its default idle timeout, if the Ingress has annotations for it."""
    # The ingress class may have any name. The annotations also show whether it keeps connections to the pods.
    nginx_annotations = {
        key.removeprefix(_NGINX_PREFIX): part
        for key, part in ingress.part.at("metadata", "annotations").items()
        if key.startswith(_NGINX_PREFIX)
    }
    if not nginx_annotations or network.stated("technology") not in (None, "nginx", "ingress-nginx"):
        return
    origin = next(iter(nginx_annotations.values())).origin
    if network.stated("technology") is None:
        network.state("technology", "ingress-nginx", origin)
    if nginx_annotations.keys().isdisjoint(("connection-proxy-header", "proxy-http-version", "service-upstream")):
        network.state("idle_timeout", "60s", origin.based_on("default of ingress-nginx"), default=True)
