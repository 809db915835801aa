"""Finds the routes that only lead to stopped versions of a service, although another version runs."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.sources.kubernetes.entries import all_entries, weighted_backends
from archlint.production.identity import Address
from archlint.production.model import Production, mesh_rules_of
from archlint.production.objects import Object, texts_of
from archlint.production.selectors import Selector
from archlint.production.workloads import Workload, is_scaled_to_zero

_ALL_PODS = Selector({})


def routes_pinned_to(workload: Workload, production: Production) -> Iterator[Address]:
    """Yield the routes and callers that send traffic to the workload, and to no running workload in its place."""
    for service, selected in production.services_to(workload):
        running = [other for other in selected if not is_scaled_to_zero(other)]
        for route, subset in _routes_to(service, production):
            if subset.selects(workload.labels) and not any(subset.selects(other.labels) for other in running):
                yield route


def _routes_to(service: Object, production: Production) -> Iterator[tuple[Address, Selector]]:
    """Yield each route and caller of a Service, with the subset of its pods that it uses."""
    for item, entries in all_entries(production.objects):
        if any((entry.namespace, entry.service) == (service.namespace, service.name) for entry in entries):
            yield item.address, _ALL_PODS
    for host in production.hosts:
        caller = host.user
        if _is_host_of(service, host.name, namespace=caller.scope):
            yield caller, _ALL_PODS
    yield from ((service.address, subset) for subset in _routed_subsets(service, production))


def _routed_subsets(service: Object, production: Production) -> Iterator[Selector]:
    """Yield the subsets of a Service's pods that Istio sends traffic to."""
    subsets = {None: _ALL_PODS, **_subsets_of(service, production)}
    for rule in mesh_rules_of(production):
        if rule.kind != "VirtualService":
            continue
        routes = (route for protocol in ("http", "tls", "tcp") for route in rule.spec[protocol].each())
        for route in routes:
            for backend in weighted_backends(list(route["route"].each())):
                destination = backend["destination"]
                subset = subsets.get(destination["subset"].text())
                if subset is not None and _is_host_of(service, destination["host"].text(), rule.namespace):
                    yield subset


def _subsets_of(service: Object, production: Production) -> dict[str | None, Selector]:
    return {
        subset["name"].text(): Selector(texts_of(subset["labels"]))
        for rule in mesh_rules_of(production)
        if rule.kind == "DestinationRule" and _is_host_of(service, rule.spec["host"].text(), rule.namespace)
        for subset in rule.spec["subsets"].each()
    }


def _is_host_of(service: Object, host: str | None, namespace: str) -> bool:
    """Return whether a host name that is used in this namespace, if it is known, refers to the Service."""
    # Appending the caller's namespace completes a bare name, and has no effect on a qualified one.
    return f"{host}.{namespace or service.namespace}".split(".")[:2] == [service.name, service.namespace]
