"""Turns the services of a Compose project into components and edges."""

from __future__ import annotations

import os
import posixpath
from collections import Counter
from collections.abc import Mapping, Sequence
from itertools import chain

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.phrases import listed, listed_names
from archlint.importers.drafting.draft import INSTANCES, Component, Draft, Exposure
from archlint.importers.drafting.lone_copies import state_lone_copies
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.notes import first_subjects, undefined_dependency
from archlint.importers.drafting.sources import Sources
from archlint.importers.drafting.startup import state_heap_from_files
from archlint.importers.drafting.technologies import is_for_operators, of_slug, store_behind
from archlint.importers.sources.compose.clusters import cluster_name, clusters_of
from archlint.importers.sources.compose.connections import (
    HostDirectory,
    ServiceConnection,
    address_hints,
    extra_hosts,
    hint_for,
    is_about_telemetry,
    reaches_of,
    unset_address_variables,
)
from archlint.importers.sources.compose.data_directories import data_directory_of
from archlint.importers.sources.compose.deployed import deployed
from archlint.importers.sources.compose.facts import (
    instances_of,
    is_for_swarm,
    settings_of,
    state_absences,
    state_facts,
)
from archlint.importers.sources.compose.kafka import CONTROLLER, roles_of, state_kafka
from archlint.importers.sources.compose.layers import Layers
from archlint.importers.sources.compose.mounts import mounted_jvm_options, settings_in_mounts
from archlint.importers.sources.compose.profiles import may_be_active, starting_services
from archlint.importers.sources.compose.programs import program_of
from archlint.importers.sources.compose.project import Project
from archlint.importers.sources.compose.proxies import labels_behind_proxy, proxy_label_origin, proxy_routes
from archlint.importers.sources.compose.recognition import HOLDS_DATA, Kind, kind_of
from archlint.importers.sources.compose.service import COMPLETED, Service
from archlint.production.identity import COMPOSE, Address
from archlint.production.model import data_directories_of, member_programs_of
from archlint.production.parts import Origin
from archlint.production.programs import Program

HOST = "compose-host"
_MAX_NAMES = 6
_COUNTS = (INSTANCES, f"{INSTANCES}.min")


class _Connections(Struct):
    """What a service knows of others: their addresses, hints from variable names, and `depends_on` by technology."""

    addresses: dict[str, ServiceConnection]
    hints: Mapping[str, Origin]
    technologies: Counter[str | None]


class ComposeDrafter:
    """Writes one project into the draft. `taken` are the names that other projects of the import have."""

    def __init__(
        self, project: Project, sources: Sources, draft: Draft, taken: dict[str, None], *, alone: bool
    ) -> None:
        self._project = project
        self._draft = draft
        self._taken_names = taken
        self._is_only_project = alone
        self._dependency_pairs: dict[tuple[str, str], None] = {}
        folder = posixpath.dirname(sources.path_of(project.files[0])) if project.files else ""
        self._scope = project.section("name").known() or folder
        specs = project.services()
        volumes = project.section("volumes")
        self._services = {key: Service(key, spec, volumes, sources, draft) for key, spec in specs.items() if spec.parts}
        spans_hosts = any(
            network["driver"].known() == "overlay" for _, network in self._project.section("networks").items()
        )
        self._in_swarm = project.in_swarm or spans_hosts or any(map(is_for_swarm, self._services.values()))

    def run(self) -> None:
        """Draft the components, edges, programs and notes of the project."""
        self._state_system_name()
        self._leave_out_profiles()
        self._services = {key: service for key, service in self._services.items() if self._is_described(service)}

        kinds = self._recognise_kinds()
        directory = HostDirectory(self._services, self._project.section("configs"), self._project.section("networks"))
        connections = {key: list(reaches_of(service, directory)) for key, service in self._services.items()}
        for proxy, connection in proxy_routes(self._services):
            connections[proxy].append(connection)
        self._kinds = self._refine_kinds(kinds, connections)
        self._clusters = clusters_of(self._services, self._kinds, connections)
        self._name_components()

        # In a partial project, an uncalled service isn't an entry point, because its callers may be in missing files.
        self._is_partial_project = any(service.is_layer for service in self._services.values())
        self._is_deployed_elsewhere = any(map(self._is_deployed_otherwise, self._names.values()))
        self._components = {key: self._draft_component(key) for key in self._services if self._cluster_key(key) == key}
        for key in self._services:
            self._connect(key, connections[key], directory)

        if not self._is_deployed_elsewhere:
            self._record_deployment(directory)
        else:
            message = "other files deploy these services, so Compose defaults, such as a single host, are ignored"
            self._draft.note(message, self._project.section("services").origin)
        self._note_unset_addresses()
        self._note_unconnected(connections)

    def _recognise_kinds(self) -> dict[str, Kind]:
        """Return the section and technology of each service. One that another waits to complete is a job."""
        run_to_completion = {
            name
            for service in self._services.values()
            for name, dependency in service.dependencies.items()
            if dependency["condition"].known() == COMPLETED
        }
        return {key: kind_of(service, key in run_to_completion) for key, service in self._services.items()}

    def _refine_kinds(
        self, kinds: Mapping[str, Kind], connections: Mapping[str, Sequence[ServiceConnection]]
    ) -> dict[str, Kind]:
        """Return the kinds with missing technologies inferred from callers' addresses, such as `postgres://db`."""
        incoming: dict[str, list[ServiceConnection]] = {key: [] for key in kinds}
        for connection in chain.from_iterable(connections.values()):
            if connection.technology:
                incoming[connection.to].append(connection)
        return {key: _kind_by_addresses(kind, self._services[key], incoming[key]) for key, kind in kinds.items()}

    def _record_deployment(self, directory: HostDirectory) -> None:
        """Record the project's resources, programs and data directories as what runs in production."""
        production = deployed(self._project, self._scope, self._services, directory, in_swarm=self._in_swarm)
        self._draft.production.add(production)
        for key, component in self._components.items():
            program = self._program(key, directory)
            self._draft.production.programs.append(program)
            if key not in self._clusters:
                state_lone_copies(component, program)
        self._add_data_directories(directory)

    def _add_data_directories(self, directory: HostDirectory) -> None:
        for key, service in self._services.items():
            component = self._components[self._cluster_key(key)]
            if component.section in HOLDS_DATA:
                address = Address(COMPOSE, self._scope, "service", key)
                program = self._program(key, directory)
                if key not in self._components:
                    member_programs_of(self._draft.production).append(program)
                if data := data_directory_of(component, service, program, address):
                    data_directories_of(self._draft.production).append(data)

    def _program(self, key: str, directory: HostDirectory) -> Program:
        """Return the `Program` of the service `key`."""
        service = self._services[key]

        def resolve(host: str) -> str | None:
            """Return the name of the component that a host name means to this service, or None."""
            return next((self._names[other] for other in directory.find(host, service)), None)

        program = program_of(service, self._names[key], directory.configs, resolve)
        return replace(
            program,
            labelled=labels_behind_proxy(service, self._services),
            shares_localhost=directory.shares_localhost(service),
            extra_hosts=extra_hosts(service),
        )

    def _is_deployed_otherwise(self, name: str) -> bool:
        """Return whether another source, nearer to production, has set this service's instance count.

        Then the Compose project shows only connections, and not how the services run.
        """
        known = self._draft.find(name)
        return (
            known is not None
            and known.section == "services"
            and any(known.stated(field) is not None for field in _COUNTS)
        )

    def _state_system_name(self) -> None:
        """Set the project's `name` as the name of the system, if this is the only project."""
        name = self._project.section("name")
        known = name.known()
        if self._is_only_project and known and as_name(known) and name.origin is not None:
            self._draft.top.state("system.name", as_name(known), name.origin)

    def _leave_out_profiles(self) -> None:
        """Drop the services that start only with a profile that is not active, and add a note on them."""
        profiles = {key: _known_texts(service.spec["profiles"]) for key, service in self._services.items()}
        starting = starting_services(self._services, profiles, self._project.profiles)
        all_have_profiles = all(profiles.values())
        self._is_split_by_profiles = all_have_profiles and self._project.profiles.isdisjoint(chain(*profiles.values()))
        """Whether each host may start another profile: then no file says where, or how often, a service runs."""
        dropped = [key for key in self._services if key not in starting]
        if dropped:
            self._note_inactive_services(dropped, profiles)
            # Production may activate more profiles than the files show, so record their services as unread.
            possible = {name for key in dropped for name in profiles[key] if may_be_active(name, self._project.wanted)}
            for key in starting_services(self._services, profiles, possible | self._project.profiles):
                if key not in starting:
                    self._project.skip_inactive_service(self._services[key].spec)
        self._services = {key: self._services[key] for key in self._services if key in starting}

    def _note_inactive_services(self, dropped: list[str], profiles: Mapping[str, list[str]]) -> None:
        names = ", ".join(sorted({name for key in dropped for name in profiles[key]}))
        verb = "starts" if len(dropped) == 1 else "start"
        origin = self._services[dropped[0]].spec["profiles"].origin
        message = (
            f"ignored {listed_names(dropped, most=_MAX_NAMES)}, which only {verb} with a Compose profile ({names})"
        )
        self._draft.note(message, origin, kind="needs-profile", subjects=[names, *first_subjects(dropped)])

    def _is_described(self, service: Service) -> bool:
        """Return whether a service is a mapping and has a usable name. Add a note if it is empty or only a layer."""
        if any(part.is_mapping for part in service.spec.parts):
            if service.is_layer:
                problem = "has no `image` or `build`, so it seems to override a Compose file that wasn't provided"
                message = f"'{service.key}' {problem}"
                self._draft.note(
                    message, service.origin, kind="only-a-layer", subjects=[service.key], label=service.key
                )
            return bool(as_name(service.key))
        message = f"'{service.key}' has no service definition"
        self._draft.note(message, service.origin, kind="empty-service", subjects=[service.key], label=service.key)
        return False

    def _name_components(self) -> None:
        """Choose a component name for each service. The members of a cluster share one name."""
        self._first: dict[str, str] = {member: first for first, keys in self._clusters.items() for member in keys}
        names: dict[str, str] = {}
        for key in self._services:
            first = self._cluster_key(key)
            if first != key:
                continue
            name = as_name(key)
            if key in self._clusters:
                name = as_name(cluster_name(self._data_nodes(key), self._services))
            names[key] = self._claim_name(name)
        self._names = {key: names[self._cluster_key(key)] for key in self._services}

    def _claim_name(self, preferred: str) -> str:
        """Reserve and return a free name: `preferred`, with the project's folder or a number if that is taken."""
        if preferred in self._taken_names:
            folder = os.path.basename(os.path.dirname(os.path.abspath(self._project.files[0].path or "")))
            preferred = f"{as_name(folder) or 'other'}-{preferred}"
        name, count = preferred, 1
        while name in self._taken_names:
            count += 1
            name = f"{preferred}-{count}"
        self._taken_names[name] = None
        return name

    def _cluster_key(self, key: str) -> str:
        """Return the first service of the cluster that `key` is in, or `key` itself if it is in none."""
        return self._first.get(key, key)

    def _data_nodes(self, first: str) -> list[str]:
        """Return the members of a cluster that hold data, which excludes Kafka nodes that are only controllers."""
        members = self._clusters.get(first, [first])
        return [key for key in members if roles_of(self._services[key]) != {CONTROLLER}] or members

    def _draft_component(self, key: str) -> Component:
        """Add and return the component of a service or cluster, with its technology, instances, host and settings."""
        kind = self._kinds[key]
        nodes = self._data_nodes(key)
        first_node = self._services[nodes[0]]
        is_already_drafted = self._draft.find(self._names[key]) is not None
        address = Address(COMPOSE, self._scope, "service", key)
        component = self._draft.component(kind.section, self._names[key], first_node.origin, address)
        if kind.technology is not None:
            component.state("technology", self._kinds[nodes[0]].technology.technology, self._kinds[nodes[0]].origin)  # type: ignore[union-attr]
        self._state_instances(component, key, nodes)

        may_run_elsewhere = (
            is_already_drafted
            or self._is_deployed_elsewhere
            or self._in_swarm
            or first_node.is_layer
            or not self._draft.is_whole
        )
        has_host = component.section not in ("jobs", "clients", "externals")
        if has_host and not may_run_elsewhere and not self._is_split_by_profiles:
            component.state("domains.host", HOST, first_node.origin.noted("Compose runs every service on one host"))

        state_facts(first_node, component)
        if not self._is_deployed_elsewhere and not first_node.is_layer:
            state_absences(first_node, component, in_swarm=self._project.in_swarm)
        self._record_exposure(first_node, component.name)
        self._state_technology_details(component, key, nodes)
        return component

    def _state_technology_details(self, component: Component, key: str, nodes: Sequence[str]) -> None:
        """Set the settings of a known technology, the heap of a search engine, and Kafka's mode and topics."""
        slug = self._slug(key)
        if slug is None:
            return
        first_node = self._services[nodes[0]]
        read_mounts = self._kinds[key].section in HOLDS_DATA or slug == "pgbouncer"
        self._state_settings(component, nodes, slug, read_mounts=read_mounts)
        if slug in ("elasticsearch", "opensearch"):
            state_heap_from_files(component, mounted_jvm_options(first_node, self._project.section("configs")))
        if slug == "kafka":
            members = [self._services[node] for node in self._clusters.get(key, [key])]
            state_kafka(component, first_node, members)

    def _state_settings(self, component: Component, nodes: Sequence[str], slug: str, *, read_mounts: bool) -> None:
        """Set the technology's settings from the nodes' variables, commands and mounted files. The first value wins."""
        seen = set()
        configs = self._project.section("configs")
        for node in nodes:
            service = self._services[node]
            settings = list(settings_of(service, slug))
            if read_mounts:
                settings += settings_in_mounts(service, slug, configs)
            for name, value, origin in settings:
                if name not in seen:
                    seen.add(name)
                    component.entry("settings", name, value, origin)

    def _record_exposure(self, service: Service, name: str) -> None:
        """Record in the draft whether the service is a worker, an entry for users, or only for operators."""
        ports = service.spec["ports"].last
        proxy_label = proxy_label_origin(service)
        public_origin = proxy_label if ports is None else ports.origin
        if service.is_worker or self._is_partial_project or service.watches:
            self._draft.workers.add(name)
        if service.is_for_operators:
            self._draft.side_doors.add(name)
        elif public_origin is not None and not service.is_worker:
            self._draft.entries.setdefault(name, public_origin)
            if proxy_label is None and not service.has_public_port:
                self._draft.side_doors.add(name)
                self._draft.exposures[name] = Exposure.INTERNAL
            elif proxy_label is not None or service.has_web_port:
                self._draft.exposures[name] = Exposure.MAIN

    def _state_instances(self, component: Component, key: str, nodes: Sequence[str]) -> None:
        """Set the number of containers of a service or cluster. Add a note if replicas share one host port."""
        if component.section in ("jobs", "clients", "externals"):
            return
        counts = [instances_of(self._services[node]) for node in nodes]
        if any(count is None for count in counts):
            return
        known = [count for count in counts if count is not None]
        replicas, origin, is_explicit = known[0]
        if len(nodes) > 1:
            origin = self._services[nodes[0]].origin.noted(f"one cluster: {listed(nodes, most=_MAX_NAMES)}")
        self._note_shared_host_port(component, self._services[nodes[0]], replicas)

        is_default = len(known) == 1 and not is_explicit
        has_several_profiles = (
            self._is_split_by_profiles and len(_known_texts(self._services[key].spec["profiles"])) > 1
        )
        # The default of one container says nothing if another source deploys it, or several hosts may start it.
        if not (is_default and (self._is_deployed_elsewhere or has_several_profiles)):
            component.state(INSTANCES, sum(count for count, *_ in known), origin, default=is_default)

    def _note_shared_host_port(self, component: Component, service: Service, replicas: int) -> None:
        """Add a note if several replicas publish the same host port, which only works in Swarm."""
        port = service.fixed_port
        if replicas > 1 and port is not None and not self._in_swarm:
            problem = f"'{component.name}' has {replicas} replicas on one host port, so only the first can start"
            message = f"{problem}. Publish the port through a proxy instead"
            self._draft.note(message, port.origin, kind="replicas-share-port", subjects=[component.name])

    def _connect(self, key: str, reaches: Sequence[ServiceConnection], directory: HostDirectory) -> None:
        """Add the calls and dependencies of the service `key`, from its addresses, `depends_on` and variable names."""
        component = self._components[self._cluster_key(key)]
        service = self._services[key]
        by_target = self._usable_connections(component, service, reaches, directory)
        connections = _Connections(by_target, address_hints(service), Counter(map(self._slug, service.dependencies)))
        for name, dependency in service.dependencies.items():
            self._draft_depends_on(component, service, name, dependency, connections)
        # A variable such as `CART_ADDR` suggests a call even if its value is unknown.
        for name in self._services:
            if name not in by_target and self._cluster_key(name) != self._cluster_key(key):
                hint = hint_for(connections.hints, name, slug=None)
                if hint is not None and directory.share_a_network(service, self._services[name]):
                    by_target[name] = ServiceConnection(name, hint, is_about_telemetry(hint))
        for reach in by_target.values():
            self._add_edge(component, service, reach.to, reach)

    def _usable_connections(
        self, component: Component, service: Service, reaches: Sequence[ServiceConnection], directory: HostDirectory
    ) -> dict[str, ServiceConnection]:
        """Return one connection per reachable target outside the service's cluster, preferring non-telemetry ones."""
        by_target: dict[str, ServiceConnection] = {}
        for reach in reaches:
            if reach.to not in self._services or self._cluster_key(reach.to) == self._cluster_key(service.key):
                continue
            if not directory.share_a_network(service, self._services[reach.to]):
                other = self._names[reach.to]
                message = (
                    f"'{component.name}' refers to '{other}', but they don't share a network, so the call is ignored"
                )
                self._draft.note(message, reach.origin, kind="no-shared-network", subjects=[component.name, other])
                continue
            if reach.to not in by_target or (by_target[reach.to].telemetry and not reach.telemetry):
                by_target[reach.to] = reach
        return by_target

    def _draft_depends_on(
        self,
        component: Component,
        service: Service,
        name: str,
        dependency: Layers,
        connections: _Connections,
    ) -> None:
        """Draft one entry of `depends_on`: a dependency at start-up or at run time, or an assumed call.

        An assumed call is only added to `connections.addresses`; the caller drafts it.
        """
        origin = dependency.origin
        connected = connections.addresses
        if name not in self._services:
            if dependency["required"].flag() is not False:
                message = undefined_dependency(component.name, name)
                self._draft.note(message, origin, kind="undescribed-dependency", subjects=[component.name, name])
            return
        if self._cluster_key(name) == self._cluster_key(service.key) or origin is None:
            return

        kind = self._kinds[name]
        runs_to_completion = dependency["condition"].known() == COMPLETED or kind.section == "jobs"
        if name not in connected and not runs_to_completion:
            self._infer_connection(component, name, origin, connections)
        if component.section == "clients":
            connected.setdefault(name, ServiceConnection(name, origin))
            return
        if name in connected and self._becomes_dependency(component, name):
            return  # `_add_edge` adds this dependency

        target = self._names[name]
        required = False if dependency["required"].flag() is False else None
        if (component.name, target) in self._dependency_pairs:
            return
        if self._serves_data(name) and not runs_to_completion and name not in connected:
            self._dependency_pairs[component.name, target] = None
            component.depend(
                target, origin.noted("it holds data, so it is also needed after startup"), required=required
            )
        elif runs_to_completion or dependency["condition"].known() == "service_healthy":
            self._dependency_pairs[component.name, target] = None
            component.depend(target, origin, phase="startup", required=required)

    def _infer_connection(self, caller: Component, name: str, origin: Origin, connections: _Connections) -> None:
        """Add a connection to the dependency `name` if a variable's name hints at it, or if it may serve requests."""
        # A name such as `REDIS_URL` only identifies the dependency if it is the only one of that technology.
        slug = self._slug(name)
        hint = hint_for(connections.hints, name, slug if connections.technologies[slug] == 1 else None)
        if hint is not None:
            connections.addresses[name] = ServiceConnection(name, hint, is_about_telemetry(hint))
            return
        if caller.section == "clients":
            return  # `_draft_depends_on` connects a client to all its dependencies
        if self._kinds[name].section not in HOLDS_DATA and not self._services[name].is_worker:
            connections.addresses[name] = ServiceConnection(
                name, origin.noted("started first, so it is assumed to be used")
            )

    def _serves_data(self, name: str) -> bool:
        """Return whether the service is PgBouncer, or a datastore, cache or broker other than ZooKeeper."""
        slug = self._slug(name)
        return (self._kinds[name].section in HOLDS_DATA or slug == "pgbouncer") and slug != "zookeeper"

    def _slug(self, name: str) -> str | None:
        """Return the technology of the service `name`, or None if it is unknown."""
        kind = self._kinds.get(name)
        return None if kind is None or kind.technology is None else kind.technology.slug

    def _becomes_dependency(self, component: Component, name: str) -> bool:
        """Return whether an edge from the component to the service `name` is a `depends_on` instead of a call."""
        return component.section in HOLDS_DATA or self._kinds[name].section in ("brokers", "jobs")

    def _add_edge(self, component: Component, service: Service, key: str, connection: ServiceConnection) -> None:
        """Add the call or dependency for an address of the service `key`. Monitoring edges are not required."""
        target = self._names[key]
        origin = connection.origin
        if target == component.name or self._kinds[key].section in ("jobs", "clients"):
            return
        callee = self._services[key]
        if key not in service.dependencies:
            component.given_address(target, origin)
        if service.watches and not is_for_operators(callee.names.workload, callee.names.image):
            if (component.name, target) not in self._dependency_pairs:
                component.depend(target, origin.noted("only monitored, not required"), phase="control", required=False)
        elif connection.telemetry or callee.is_for_operators:
            operations_origin = origin.noted("operations tooling, not on the request path")
            if self._becomes_dependency(component, key):
                component.depend(target, operations_origin, required=False)
            else:
                component.call_by_address(target, operations_origin, required=False, async_=True)
        elif self._becomes_dependency(component, key):
            component.depend(target, origin)
        else:
            component.call_by_address(target, origin)

    def _note_unconnected(self, connections: Mapping[str, Sequence[ServiceConnection]]) -> None:
        """Add a note on the services that name no other service and that no other names."""
        # Their connections are elsewhere: in their code, or in other files.
        connected = {connection.to for outgoing in connections.values() for connection in outgoing}
        for key, service in self._services.items():
            connected.update(service.dependencies)
            if connections[key] or service.dependencies:
                connected.add(key)
        connected_components = {self._cluster_key(key) for key in connected if key in self._services}
        unconnected = [key for key in self._components if key not in connected_components]
        if unconnected and len(self._components) > 1:
            message = (
                f"no connections to or from {listed_names(unconnected, most=_MAX_NAMES)} were found. "
                "They may be configured in code or in other files"
            )
            subjects = first_subjects(unconnected)
            self._draft.note(
                message, self._services[unconnected[0]].origin, kind="unconnected-services", subjects=subjects
            )

    def _note_unset_addresses(self) -> None:
        """Add a note on the address variables that have no value."""
        names = dict.fromkeys(name for service in self._services.values() for name in unset_address_variables(service))
        if names:
            origin = self._project.section("services").origin
            verb = "has" if len(names) == 1 else "have"
            message = (
                f"{listed(list(names), most=_MAX_NAMES)} {verb} no value here or in this folder's `.env`, "
                "so some calls may be missing"
            )
            self._draft.note(message, origin, kind="unset-addresses", subjects=first_subjects(list(names)))


def _kind_by_addresses(kind: Kind, service: Service, reaches: Sequence[ServiceConnection]) -> Kind:
    """Return the kind with the store technology that other services' addresses imply, if it has none yet."""
    if kind.technology is not None or kind.section not in ("datastores", "services"):
        return kind
    for reach in reaches:
        # A port says less than a scheme, so it counts only for a service that is named like a store.
        is_named_like_a_store = kind.section == "datastores"
        if is_named_like_a_store:
            technology = of_slug(reach.technology or "")  # implied by the scheme or the port
        else:
            technology = store_behind(reach.scheme, service.key, service.names.image)
        if technology is not None and technology.section in HOLDS_DATA:
            return Kind(technology.section, technology, reach.origin.noted("inferred from its address"))
    return kind


def _known_texts(stated: Layers) -> list[str]:
    """Return the items of a list whose text is completely known."""
    texts = (stated.scope.text(item) for item in stated.each())
    return [text.known for text in texts if text is not None and text.known is not None]
