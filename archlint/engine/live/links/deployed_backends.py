"""Adds what deployment files show to each backend: its program, versions, Services and target groups."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from archlint.engine.live.joining import JoinedManifest
from archlint.engine.live.links.backends import backends_of
from archlint.engine.live.links.queues import application_of
from archlint.manifest.defaults import merge_defaults
from archlint.production.containers import are_for_metrics
from archlint.production.identity import Address
from archlint.production.model import Production
from archlint.production.objects import Object
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Mount, Program
from archlint.production.traffic import Backend
from archlint.production.values import plain
from archlint.production.workloads import SCALED_OBJECT, Workload, is_scaled_to_zero
lazy from archlint.importers.sources.kubernetes.entries import all_entries
lazy from archlint.importers.sources.kubernetes.pinned_routes import routes_pinned_to
lazy from archlint.importers.sources.kubernetes.workloads import Workload as DraftedWorkload

_TARGET_GROUP = "aws_lb_target_group"


def deployed_backends(draft: JoinedManifest) -> list[Backend]:
    """Return the services of a draft with their programs. Each version of a service is a backend of its own."""
    addresses = draft.imported.addresses
    # Reversed, so that a component's first program wins.
    programs = {addresses.get(program.component): program for program in reversed(draft.production.programs)}
    backends = backends_of(merge_defaults(draft.document.data or {}), draft.addresses, guessed_flows(draft))
    backends = [_with_program(backend, programs.get(backend.address)) for backend in backends]
    return _with_selectors(backends, draft.production)


def guessed_flows(draft: JoinedManifest) -> set[str]:
    """Return the flows whose entry point neither the files nor the manifest confirm."""
    if not draft.imported.guesses_entries:
        return set()
    return set(draft.finished.data.get("flows", ())).difference((draft.manifest.data or {}).get("flows", ()))


def _with_program(backend: Backend, program: Program | None) -> Backend:
    image = application_of(program) if program and (program.image or program.build) else ""
    if program is None or not image or image.endswith(UNKNOWN_TEXT):
        return backend
    command = [word.text for word in (*(program.entrypoint or ()), *(program.command or ()))]
    variables = {name: value.text for name, value in program.environment.variables.items()}
    mounts = [(mount.target, _content_of(mount)) for mount in program.mounts]
    return replace(
        backend,
        image=image,
        program=(image, *command, *program.ports),
        variables=tuple(variables.items()),
        configuration=tuple(mounts),
    )


def _content_of(mount: Mount) -> str:
    return mount.source if isinstance(mount.source, str) else repr(plain(mount.source))


def _unread_configuration(workload: Workload, production: Production) -> Iterator[str]:
    """Yield a workload's references to Secrets, claims, and ConfigMaps that no file defines."""
    variables = (variable["valueFrom"] for variable in workload.main["env"].each())
    for source in filter(None, (*variables, *workload.main["envFrom"].each(), *workload.pod["volumes"].each())):
        name = source.first("configMap", "configMapRef", "configMapKeyRef")["name"].text()
        if not name or production.objects.find("ConfigMap", workload.namespace, name) is None:
            yield repr(plain(source))


def _with_selectors(backends: Sequence[Backend], production: Production) -> list[Backend]:
    """Return the backends with their selectors, and the further versions that share a Service with one of them."""
    by_address = {backend.address: backend for backend in backends}
    selected = [*_behind_target_groups(by_address, production)]
    if production.workloads:
        selected += _behind_services(by_address, production)
    by_address.update((backend.address, backend) for backend in selected)
    return list(by_address.values())


def _behind_services(backends: Mapping[Address, Backend], production: Production) -> Iterator[Backend]:
    """Yield a backend for each Kubernetes workload of a service, with the Services and routes that lead to it."""
    routes_to = _routes_by_service(production)
    for workload in production.workloads:
        # A further version, such as a canary, has no component of its own and starts from the main version's backend.
        main_version = workload.follows if isinstance(workload, DraftedWorkload) else None
        backend = backends.get((main_version or workload).address)
        if backend is None:
            continue
        selecting = (service for service, _ in production.services_to(workload))
        services = frozenset(service.address for service in selecting if not are_for_metrics(service.spec["ports"]))
        replicas = workload.item.spec["replicas"].integer()
        rules = frozenset(rule for service in services for rule in routes_to[service.scope, service.name])
        backend = replace(backend, address=workload.address, selectors=services, routes=rules, replicas=replicas)
        backend = replace(backend, configuration=(*backend.configuration, *_unread_configuration(workload, production)))
        if main_version is not None:
            backend = _as_further_version(backend, workload, production)
        yield backend


def _as_further_version(backend: Backend, workload: Workload, production: Production) -> Backend:
    """Return the backend for a version such as a canary. Once it stops, only routes pinned to it still call it."""
    is_stopped = is_scaled_to_zero(workload) and not _is_woken_by_keda(workload.item, production)
    routes = routes_pinned_to(workload, production) if is_stopped else ()
    return replace(backend, is_stopped=is_stopped, callers=frozenset(routes), pools=frozenset())


def _routes_by_service(production: Production) -> defaultdict[tuple[str, str], list[Address]]:
    """Return the rules that lead to each Service, by its namespace and name."""
    routes = defaultdict(list)
    for item, entries in all_entries(production.objects):
        for position, entry in enumerate(entries):
            routes[entry.namespace, entry.service].append(replace(item.address, key=position))
    return routes


def _is_woken_by_keda(workload: Object, production: Production) -> bool:
    scalers = (scaler for scaler in production.objects.of(SCALED_OBJECT) if scaler.namespace == workload.namespace)
    return any(scaler.spec["scaleTargetRef"]["name"].text() == workload.name for scaler in scalers)


def _behind_target_groups(backends: Mapping[Address, Backend], production: Production) -> Iterator[Backend]:
    """Yield the backends that are cloud resources, each with its load balancer target groups."""
    groups = {resource.id: resource.address for resource in production.resources if resource.type == _TARGET_GROUP}
    members = []
    if not groups:
        return
    for resource in production.resources:
        if backend := backends.get(resource.address):
            selectors = frozenset(groups[target] for target in resource.body.targets() if target in groups)
            members.append(replace(backend, selectors=selectors))
    groups_with_running_member = {group for member in members if not member.is_stopped for group in member.selectors}
    for member in members:
        # A load balancer only sends requests to the running members of a target group.
        gets_no_requests = member.is_stopped and member.selectors and member.selectors <= groups_with_running_member
        yield replace(member, callers=frozenset()) if gets_no_requests else member
