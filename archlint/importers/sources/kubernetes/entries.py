"""Drafts how requests enter the cluster: Ingress, Gateway API, and Services of type LoadBalancer."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from archlint.importers.drafting.draft import INSTANCES, Component, Draft, Exposure, Statement
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.quantities import duration, seconds_of
from archlint.importers.sources.kubernetes.annotations import (
    GKE_CLASSES,
    idle_timeout,
    is_canary,
    share_a_group,
    state_annotations,
    state_backend_timeout,
    state_middlewares,
    state_resent_writes,
)
from archlint.importers.sources.kubernetes.directory import Directory, takes_requests
from archlint.importers.sources.kubernetes.entry import Entry
from archlint.importers.sources.kubernetes.exposure import exposures_by, main_hosts
from archlint.importers.sources.kubernetes.grouped_notes import note_objects
from archlint.importers.sources.kubernetes.lifecycle import state_no_stop_delay
from archlint.importers.sources.kubernetes.single_pods import reached_target
from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.knowledge.catalogue import Catalogue
from archlint.production.certainty import Selectors, is_certain
from archlint.production.containers import are_for_metrics
from archlint.production.objects import Object, Objects
from archlint.production.parts import Origin, Part
from archlint.production.selectors import Labelled
from archlint.production.workloads import KNATIVE, selector_of_service
lazy from archlint.importers.sources.kubernetes.canaries import with_canary_weights

CLIENTS = "outside"
ROUTES = ("HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute")
_QUALIFIED_ROUTES = tuple(f"{kind}.gateway.networking.k8s.io" for kind in ROUTES)
INGRESS_ROUTES = ("IngressRoute.traefik.io", "IngressRoute.traefik.containo.us", "HTTPProxy.projectcontour.io")
OPENSHIFT_ROUTE = "Route.route.openshift.io"
_TARGET_TYPES = (
    "alb.ingress.kubernetes.io/target-type",
    "service.beta.kubernetes.io/aws-load-balancer-nlb-target-type",
)
_LOGIN = re.compile(
    r"/auth-(?:url|signin|type)=(?!none)|/router\.middlewares=.{0,300}(?:oauth|oidc|sso|basic-?auth|forward-?auth)"
)
"""Annotations, as `key=value`, by which ingress-nginx, the ALB and Traefik ask for a login."""
_CONTROLLERS = ("ingress-nginx/controller", "nginx-ingress", "traefik:", "haproxy-ingress", "/kubernetes-ingress:")
"""Parts of the images that take the requests of an Ingress themselves."""


def state_entries(objects: Objects, workloads: Sequence[Workload], directory: Directory, draft: Draft) -> None:
    """Add one population of outside clients, with a call to each Service that is open to it.

    The calls get their networks, timeouts and retries, and the draft records how exposed each target is.
    """
    unresolved: dict[Object, None] = {}
    clients: Component | None = None
    reached_by_pod_ip: set[str] = set()
    logins: dict[str, list[Origin | None]] = {}
    controllers = [candidate for candidate in workloads if any(name in candidate.image for name in _CONTROLLERS)]
    hosts = main_hosts(objects)
    for item, entries in all_entries(objects):
        exposures = exposures_by(item, hosts)
        for entry in entries:
            if entry.note:
                draft.note(entry.note, entry.origin, kind="canary", subjects=[entry.service], label=entry.service)
            target = directory.backend(entry.namespace, entry.service)
            if target is None:
                if item.kind != "Service":
                    unresolved[item] = None
                continue
            if item.kind != "Service":  # clients that get an address for each pod may choose among them
                target = reached_target(target, draft)

            if clients is None:
                clients = draft.component("clients", _clients_name(draft), entry.origin)
                clients.state("description", "whatever calls from outside the cluster", entry.origin)
            call = clients.call(target.name, entry.origin)

            if any(item.annotation(name).text() == "ip" for name in _TARGET_TYPES):
                reached_by_pod_ip.add(target.name)
            login = _login_annotation(item)
            logins.setdefault(target.name, []).append(login)
            exposure = Exposure.INTERNAL if login else exposures[entry.replaces or entry.service]
            draft.exposures[target.name] = max(exposure, draft.exposures.get(target.name, exposure))

            _state_timeouts_and_retries(call, item, entry, objects)
            if call.stated("through") is None:
                _route_through_network(call, item, entry, controllers, objects, draft)
            for gateway in filter(None, map(draft.find, call.stated("through") or ())):
                state_resent_writes(item, objects, gateway, call)

    for workload in workloads:
        if workload.name in reached_by_pod_ip and workload.follows is None:
            state_no_stop_delay(workload)
    for workload in workloads:
        if workload.name in logins and workload.section == "services":
            _state_staff_only(workload, logins[workload.name])
    note_objects(
        draft,
        list(unresolved),
        "routes to a Service that isn't defined in these files",
        "route to Services that aren't defined in these files",
    )


def _state_timeouts_and_retries(call: Statement, item: Object, entry: Entry, objects: Objects) -> None:
    """Apply an entry's Gateway API rule, Traefik middlewares or GKE BackendConfig to the clients' call."""
    if entry.rule is not None:
        _state_rule(call, entry.rule)
    if entry.route is not None:
        state_middlewares(item, entry.route, objects, call)
    if item.kind == "Ingress" and (service := objects.find("Service", entry.namespace, entry.service)):
        state_backend_timeout(service, objects, call)


def _route_through_network(
    call: Statement, item: Object, entry: Entry, controllers: Sequence[Workload], objects: Objects, draft: Draft
) -> None:
    """Route a client call through the entry's gateway or balancer, which depends on its ingress controller."""
    network = _separate_alb(item, objects, draft) or _network_before(item, entry, draft)
    if network is not None:
        call.state("through", [network.name], (entry.through or entry).origin)
        state_annotations(item, network, call)
        controller = _controller(item, entry, controllers) if draft.is_whole else None
        if controller is not None:
            network.depend(controller.name, controller.origin.noted("its controller"))
            draft.controllers.add(controller.name)


def _login_annotation(item: Object) -> Origin | None:
    """Return the origin of the annotation by which an Ingress asks for a login, or None."""
    annotations = item.part["metadata"]["annotations"].items()
    return next((part.origin for key, part in annotations if _LOGIN.search(f"{key}={part.text()}"[:500])), None)


def _state_staff_only(workload: Workload, logins: Sequence[Origin | None]) -> None:
    """Set `staff_only` for an operations tool, or a workload whose entries all need a login.

    It is only set without a readiness probe, where a check depends on it. `logins` has the origin of each entry's
    login, or None.
    """
    if workload.is_for_operators:
        origin: Origin | None = workload.origin.noted("an operations tool")
    else:
        origin = logins[0] if all(logins) else None
    if origin is not None and _listens_without_readiness(workload):
        workload.at.state("staff_only", True, origin)


def register_public_hosts(objects: Objects, directory: Directory) -> None:
    """Register the hosts of Ingresses and routes in the directory, because pods also call each other by them."""
    for item in objects.of("Ingress"):
        for rule in item.spec["rules"].each():
            backends = (path["backend"] for path in rule["http"]["paths"].each())
            _register_host(
                rule["host"], [(item.namespace, _service_of(backend).text() or "") for backend in backends], directory
            )
    for item in objects.of(*ROUTES, *_QUALIFIED_ROUTES):
        for host in item.spec["hostnames"].each():
            _register_host(
                host, [(entry.namespace, entry.service) for entry in _entries_of_gateway_route(item)], directory
            )


def _register_host(host: Part, services: list[tuple[str, str]], directory: Directory) -> None:
    """Register a known host name with a dot as leading to these Services, given by namespace and name."""
    if is_certain(host) and "." in (host.text() or ""):
        for namespace, service in services:
            if (target := directory.backend(namespace, service)) is not None:
                directory.add_host(host.text() or "", target)


def _service_of(backend: Part) -> Part:
    """Return the Service name of an Ingress backend, in the current or the older form."""
    return backend["service"]["name"] or backend["serviceName"]


def state_served(objects: Objects, workloads: Sequence[Workload], pods: Labelled[Workload], draft: Draft) -> None:
    """Record which workloads get requests from a Service, and which are workers.

    Files without any Service show neither.
    """
    served: set[str] = set()
    called = {name for component in draft for name, _ in component.items("calls")}
    background = {workload.name for workload in workloads if workload.works_in_background} - called
    for service in objects.of("Service"):
        selector = selector_of_service(service.spec["selector"])
        if selector is not None and takes_requests(service):
            selected = pods.selected(service.namespace, selector)
            served.update(pod.name for pod in selected)
            # Skip a Service with several workloads: they deploy in turn, so one keeps serving.
            if len(selected) == 1 and selected[0].name not in background:
                _state_selected(service, selected[0])

    uncalled = [workload for workload in workloads if workload.section == "services" and workload.name not in called]
    _state_unreachable(uncalled, objects)

    draft.served |= served
    if served:
        draft.workers.update(background)
        draft.workers.update(
            workload.name for workload in workloads if workload.name not in served and workload.kind != KNATIVE
        )


def _state_unreachable(workloads: Sequence[Workload], objects: Objects) -> None:
    """Set `scheduling.selected: none` for workloads that have no port and that no Service selects.

    Ports for metrics do not count.
    """
    serving = [service for service in objects.of("Service") if not are_for_metrics(service.spec["ports"])]
    selectors = Selectors(
        (service.namespace, service.spec["selector"]) for service in serving if service.spec["selector"]
    )
    for workload in workloads:
        if not workload.containers or workload.is_partial:
            continue
        if workload.follows or workload.kind == KNATIVE:
            continue
        if workload.may_listen or any(selectors.possible(workload.namespace, workload.pod_labels)):
            continue
        if workload.at.stated("scheduling.selected") is None:
            origin = workload.origin.noted("no port, and no Service selects it")
            workload.at.state("scheduling.selected", "none", origin)


def _state_selected(service: Object, workload: Workload) -> None:
    """Record that a Service selects the workload, but only where a check depends on it."""
    # It matters if all pods may stop at once, if several pods have no readiness probe, or on spot nodes.
    matters = workload.stops_at_once or (
        _listens_without_readiness(workload) and workload.at.stated(INSTANCES) not in (None, 0, 1)
    )
    matters = matters or workload.at.stated("spot") is not None
    if workload.section == "services" and not workload.is_for_operators and matters:
        workload.at.state("scheduling.selected", True, service.spec["selector"].origin)


def _listens_without_readiness(workload: Workload) -> bool:
    """Return whether a workload may listen on a port and is known to have no readiness probe."""
    # An unset `health_check` means that the probes are unknown.
    may_have_probe = workload.at.holds("health_check", "readiness") or workload.at.stated("health_check") is None
    return not may_have_probe and workload.may_listen  # some charts give a Service to each worker


def _separate_alb(item: Object, objects: Objects, draft: Draft) -> Component | None:
    """Add and return a network for the ALB of one Ingress, if its idle timeout differs from another's; else None."""
    # Each Ingress has its own ALB, but that matters only where their idle timeouts differ.
    timeout = idle_timeout(item)
    if timeout is None or all(
        idle_timeout(other) == timeout or share_a_group(item, other) for other in objects.of("Ingress")
    ):
        return None
    network = state_network(f"{item.name}-alb", "gateway", item.origin, draft)
    network.state("technology", "alb", item.origin)
    return network


def _network_before(item: Object, entry: Entry, draft: Draft) -> Component | None:
    """Add and return the network that requests pass before the Service, or None."""
    if entry.through is not None:
        return _gateway(entry.through, draft)
    # An existing manifest has its own names for networks that have no name in these files.
    if not draft.is_whole or item.spec["type"].text() == "NodePort":
        return None
    if item.kind == "Service":
        return state_network(f"{item.name}-balancer", "balancer", entry.origin, draft)
    return state_network("ingress", "gateway", item.origin, draft)


def state_network(preferred_name: str, kind: str, origin: Origin, draft: Draft) -> Component:
    """Add and return a network of this kind. Its name gets a suffix if another kind of component has it."""
    name = as_name(preferred_name) or kind
    while (existing := draft.find(name)) is not None and existing.section != "networks":
        name += f"-{kind}"
    network = draft.component("networks", name, origin)
    network.state("kind", kind, origin)
    return network


def _controller(item: Object, entry: Entry, controllers: Sequence[Workload]) -> Workload | None:
    """Return the workload that serves an Ingress: the only controller whose image has its class name, or None."""
    if item.kind not in ("Ingress", *INGRESS_ROUTES):
        return None
    class_name = "" if entry.through is None else entry.through.text() or ""
    matches = [workload for workload in controllers if class_name in workload.image]
    return matches[0] if len(matches) == 1 else None


def _gateway(reference: Part, draft: Draft) -> Component:
    """Add and return the network for an ingress class or a Gateway. The files rarely say how many of it run."""
    text = as_name(reference.text() or "")
    existing = draft.find(text)
    is_ingress_class = reference.name != "name"  # a Gateway comes from the `name` key of a parent reference
    is_taken = existing is not None and existing.section != "networks"
    name = f"{text}-ingress" if is_ingress_class or is_taken else text
    network = draft.component("networks", name, reference.origin)
    network.state("kind", "gateway", reference.origin)
    if is_ingress_class:
        technology = "cloud-load-balancing" if text in GKE_CLASSES else Catalogue().resolve(text)
        network.state("technology", technology, reference.origin)
    return network


def _clients_name(draft: Draft) -> str:
    """Return the name for the outside clients, with a suffix if another kind of component has it."""
    existing = draft.find(CLIENTS)
    return CLIENTS if existing is None or existing.section == "clients" else f"{CLIENTS}-clients"


def all_entries(objects: Objects) -> Iterator[tuple[Object, Iterator[Entry]]]:
    """Yield each Ingress, route and exposed Service, with the Services to which it sends outside requests."""
    ingresses = {item: list(_entries_of_ingress(item)) for item in objects.of("Ingress")}
    if any(map(is_canary, ingresses)):
        ingresses = with_canary_weights(ingresses, objects)
    for item, entries in ingresses.items():
        yield item, iter(entries)
    for item in objects.of(*ROUTES, *_QUALIFIED_ROUTES):
        yield item, _entries_of_gateway_route(item)
    for item in objects.of(*INGRESS_ROUTES):
        yield item, _entries_of_ingress_route(item)
    for item in objects.of(OPENSHIFT_ROUTE):
        yield item, _entries_of_backends(item, [item.spec["to"], *item.spec["alternateBackends"].each()])
    for item in objects.of("Service"):
        if item.spec["type"].text() in ("LoadBalancer", "NodePort"):
            origin = item.spec["type"].origin
            yield item, iter([Entry(item.name, item.namespace, origin)])


def _entries_of_ingress(ingress: Object) -> Iterator[Entry]:
    """Yield the Services of an Ingress, each with its (host, path). Both are empty for the default backend."""
    backends = [(("", ""), ingress.spec[key]) for key in ("defaultBackend", "backend")]
    controller = ingress.spec["ingressClassName"]
    controller = controller if controller else ingress.annotation("kubernetes.io/ingress.class")
    for rule in ingress.spec["rules"].each():
        host = rule["host"].text() or ""
        backends += [((host, path["path"].text() or "/"), path["backend"]) for path in rule["http"]["paths"].each()]
    for location, backend in backends:
        name = _service_of(backend)
        if name.text():
            yield Entry(
                name.text() or "",
                ingress.namespace,
                name.origin,
                through=controller if controller.text() else None,
                location=location,
            )


def _entries_of_gateway_route(route: Object) -> Iterator[Entry]:
    """Yield the Services of a Gateway API route; none for a route between services of a mesh."""
    parents = list(route.spec["parentRefs"].each())
    if parents and all(parent["kind"].text() == "Service" for parent in parents):
        return  # a route between services
    for rule in route.spec["rules"].each():
        for reference in rule["backendRefs"].each():
            name = reference["name"]
            is_service = reference["kind"].text() in (None, "Service")
            if not name.text() or not is_service or reference["weight"].integer() == 0:
                continue
            namespace = reference["namespace"].text() or route.namespace
            gateways = (parent["name"] for parent in parents if parent["kind"].text() in (None, "Gateway"))
            yield Entry(name.text() or "", namespace, name.origin, rule, through=next(gateways, None))


def _entries_of_ingress_route(item: Object) -> Iterator[Entry]:
    """Yield the Services of a Traefik IngressRoute or a Contour HTTPProxy."""
    for route in item.spec["routes"].each():
        yield from _entries_of_backends(item, list(route["services"].each()), route)


def weighted_backends(backends: list[Part]) -> list[Part]:
    """Return a route's backends without those of weight 0, unless that leaves none."""
    return [backend for backend in backends if backend["weight"].integer() != 0] or backends


def _entries_of_backends(item: Object, backends: list[Part], route: Part | None = None) -> Iterator[Entry]:
    for backend in weighted_backends(backends):
        if backend["kind"].text() in (None, "Service") and backend["name"].text():
            namespace = backend["namespace"].text() or item.namespace
            yield Entry(backend["name"].text() or "", namespace, backend["name"].origin, route=route)


def _state_rule(call: Statement, rule: Part) -> None:
    """Set the timeouts and retries of a Gateway API rule on the call."""
    timeouts = rule["timeouts"]
    retry = rule["retry"]
    total_timeout, attempt_timeout = (seconds_of(timeouts[name].text() or "") for name in ("request", "backendRequest"))
    # Without a retry, the only attempt ends with the shorter of the two timeouts.
    has_one_attempt = not retry or retry["attempts"].integer() == 0
    if has_one_attempt and attempt_timeout and total_timeout and attempt_timeout < total_timeout:
        call.state("timeout", duration(attempt_timeout), timeouts["backendRequest"].origin)
    elif total_timeout:
        call.state("timeout", duration(total_timeout), timeouts["request"].origin)
    elif total_timeout == 0 and not attempt_timeout and is_certain(timeouts):  # a zero duration disables the timeout
        call.state("timeout", "none", timeouts["request"].origin)

    # `attempts` of the Gateway API counts only the retries.
    attempts = retry["attempts"].integer()
    if attempts is not None and attempts >= 0:
        call.state("retries.attempts", attempts + 1, retry["attempts"].origin.noted("including the first attempt"))

    if has_one_attempt and total_timeout:
        return
    if attempt_timeout and (total_timeout or attempts):
        call.state("retries.per_try_timeout", duration(attempt_timeout), timeouts["backendRequest"].origin)
    elif not (is_certain(timeouts) and is_certain(retry)):
        return  # the cases below rely on a setting being absent
    elif total_timeout and attempts:
        origin = timeouts["request"].origin.noted("covers all attempts")
        call.state("retries.per_try_timeout", duration(total_timeout), origin)
    elif attempt_timeout:
        # Without retries or a total timeout, the only attempt's timeout is that of the call.
        call.state("timeout", duration(attempt_timeout), timeouts["backendRequest"].origin)
