"""Applies the weights of ingress-nginx's canary Ingresses to the rules with the same host and path.

A canary without pods falls back to the main Service. A main Service without pods gives 503 at any weight
(`get_balancer` in the controller's `balancer.lua`, and https://github.com/kubernetes/ingress-nginx/issues/9635).
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from archlint.importers.sources.kubernetes.annotations import is_canary, nginx_annotation
from archlint.importers.sources.kubernetes.entry import Entry
from archlint.production.containers import image_name
from archlint.production.objects import Object, Objects
from archlint.production.workloads import Workload, services_of, workloads_of

_DEFAULT_TOTAL = 100
_REDUNDANT = 2


def with_canary_weights(ingresses: Mapping[Object, list[Entry]], objects: Objects) -> dict[Object, list[Entry]]:
    """Return each Ingress's backends after applying canary weights.

    A canary with all traffic replaces the main backend. One that requests don't depend on is removed.
    """
    pods = _Pods(objects)
    result = {item: list(entries) for item, entries in ingresses.items()}
    main_by_rule = {
        _rule_of(entry): (item, entry) for item in ingresses if not is_canary(item) for entry in ingresses[item]
    }
    for item in filter(is_canary, ingresses):
        share = _share_of(item)
        for canary in ingresses[item]:
            if share is None or _rule_of(canary) not in main_by_rule:
                continue
            main_ingress, main = main_by_rule.pop(_rule_of(canary))  # a rule has at most one canary
            gets_all_traffic = share >= 1
            if gets_all_traffic and pods.redundancy(canary) != 0:
                position = result[main_ingress].index(main)
                result[main_ingress][position : position + 1] = _after_switch(main_ingress, main, canary, pods)
                result[item].remove(canary)
                continue
            gets_no_traffic = share == 0 and not _has_opt_in(item)
            if gets_no_traffic or pods.can_ignore_canary(main, canary):
                result[item].remove(canary)
    return result


def _rule_of(entry: Entry) -> tuple[str | None, ...]:
    """Return the ingress class, host and path by which a canary finds its main rule."""
    return entry.through.text() if entry.through else None, *entry.location


def _share_of(canary: Object) -> float | None:
    """Return the share of requests that a canary Ingress gets by its weight, or None if that is unknown."""
    weight = nginx_annotation(canary, "canary-weight")
    total = nginx_annotation(canary, "canary-weight-total")
    if any(part and part.integer() is None for part in (weight, total)):
        return None
    return (weight.integer() or 0) / max(total.integer() or 0, _DEFAULT_TOTAL)


def _has_opt_in(canary: Object) -> bool:
    return any(nginx_annotation(canary, name) for name in ("canary-by-header", "canary-by-cookie"))


def _after_switch(ingress: Object, main: Entry, canary: Entry, pods: _Pods) -> Iterator[Entry]:
    """Yield the entries of a rule whose canary has all traffic. The main Service stays if it has fewer pods."""
    yield replace(main, service=canary.service, namespace=canary.namespace, origin=canary.origin, replaces=main.service)
    default_backend = nginx_annotation(ingress, "default-backend").text()
    has_fallback = default_backend and pods.redundancy(replace(main, service=default_backend))
    if not has_fallback and pods.redundancy(main) < pods.redundancy(canary):
        note = f"ingress-nginx returns 503 while '{main.service}' has no ready pod, even if its canary has all traffic"
        yield replace(main, note=note)


class _Pods:
    """The workloads behind each Service."""

    def __init__(self, objects: Objects) -> None:
        self._by_service = {
            (service.namespace, service.name): selected
            for services in services_of(objects, workloads_of(objects)).values()
            for service, selected in services
        }

    def redundancy(self, entry: Entry) -> int:
        """Return 0 or 1 if the Service has that many pods, or 2 if it may have more."""
        counts = [workload.item.spec["replicas"].integer() for workload in self._workloads_behind(entry)]
        if not counts or None in counts:
            return _REDUNDANT
        return min(sum(filter(None, counts)), _REDUNDANT)

    def can_ignore_canary(self, main: Entry, canary: Entry) -> bool:
        """Return whether the canary can be ignored, because it has no pods or runs the main Service's image."""
        images = {image_name(workload.main) for workload in self._workloads_behind(main)}
        return not self.redundancy(canary) or any(
            image_name(copy.main) in images for copy in self._workloads_behind(canary)
        )

    def _workloads_behind(self, entry: Entry) -> list[Workload]:
        return self._by_service.get((entry.namespace, entry.service), [])
