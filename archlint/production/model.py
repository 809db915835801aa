"""Everything that one revision of a repository deploys to one environment."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from enum import Enum, auto

from msgspec import Struct, field

from archlint.production.certainty import GUESS, Guess
from archlint.production.identity import Address, Move
from archlint.production.inputs import Inputs, RootVariables
from archlint.production.links import Links
from archlint.production.objects import Object, Objects
from archlint.production.parts import Origin, Part
from archlint.production.resources import Resource
from archlint.production.values import Value
lazy from archlint.production.charts import RenderedChart
lazy from archlint.production.data_directories import DataDirectory
lazy from archlint.production.documents import Document
lazy from archlint.production.monitoring import Monitoring
lazy from archlint.production.programs import Program
lazy from archlint.production.provenance import Provenance
lazy from archlint.production.schema_wipes import SettingsOwner
lazy from archlint.production.workloads import Selecting, Workload, services_of

WAY_THROUGH_CALLS = "x-archlint-calls"
"""The key of an object that a module of Terraform deploys. Its items stand at the calls, and at the module's block."""
_IDENTIFIER = re.compile(r"\$\{([^{}]+?)(?:\.(?:id|arn|Arn|key_id|self_link))?\}")


class Impact(Struct, frozen=True):
    """The role of a thing in the drafted system: the flows that stop without it, and the components that use it."""

    flows: tuple[str, ...] = ()
    users: tuple[str, ...] = ()
    has_backup: bool = False


class NameSet(Enum):
    """Whether something that the files don't show can define a name."""

    OPEN = auto()
    CLOSED = auto()
    UNCERTAIN = auto()
    """It is closed, unless a guess is wrong."""


class Reference(Struct, frozen=True):
    """A name that `user` is given: a `kind` such as `host` or `ConfigMap`. With `is_found`, the files define it."""

    user: Address
    kind: str
    name: str
    origin: Origin
    is_found: bool
    holder: Address | None = None
    """What defines the name, such as the ConfigMap of a key. None for the name of an object or a host."""
    names: NameSet = NameSet.OPEN
    offered: tuple[str, ...] = ()
    """The names that the holder defines, if this one is missing."""
    place: str = ""
    """Tells apart the user's references of one kind, such as the paths of a route."""
    namespace: str = ""
    """The target's namespace, if it isn't the user's."""

    @property
    def scope(self) -> str:
        return self.namespace or self.user.scope


class Deletion(Struct, frozen=True):
    """A resource that a Terraform plan deletes. With `is_replaced` it is created again, because of the `attributes`."""

    resource: Resource
    is_replaced: bool
    attributes: tuple[str, ...]


class Production(Struct):
    """The objects, resources and programs that one revision deploys to a production environment.

    Importers populate it, and checks only read it.
    """

    objects: Objects = field(default_factory=lambda: Objects(()))
    twins: list[Object] = field(default_factory=list)
    """Objects with the same address as one in `objects`, which is the one drafted. They may target another cluster."""
    other_clusters: set[str] = field(default_factory=set)
    """The clusters for which something is excluded from this environment."""
    workloads: list[Workload] = field(default_factory=list)
    resources: list[Resource] = field(default_factory=list)
    programs: list[Program] = field(default_factory=list)
    """The programs that workloads run, in all formats. If a component has several, the first is used."""
    built_here: set[str] = field(default_factory=set)
    """The components whose program has its source in the repository."""
    monitoring: list[Monitoring[Resource]] = field(default_factory=list)
    """The alarms of each source that has any."""
    alarms: dict[str, Address] = field(default_factory=dict)
    """The addresses of the broken alarms, by their names in the draft. Those names depend on the other alarms."""
    moves: list[Move] = field(default_factory=list)
    imports: list[Address] = field(default_factory=list)
    """The resources named in `import` blocks, which existed before the files declared them."""
    hidden: list[Address] = field(default_factory=list)
    """Roots, modules and blocks that may hold more resources than are known."""
    conditional: list[Address] = field(default_factory=list)
    """The blocks and module calls with `count`, `for_each`, `enabled` or a `Condition`, even without instances."""
    unread: frozenset[str] = frozenset()
    """The paths of deployment files that were not read. They may hold any object."""
    aside: frozenset[str] = frozenset()
    """The paths that are assumed to be for another environment, an example or a test."""
    hosts: list[Reference] = field(default_factory=list)
    _reference_finders: list[Callable[[], Iterable[Reference]]] = field(default_factory=list)
    _references: list[Reference] | None = None
    planned: list[Deletion] = field(default_factory=list)
    has_plan: bool = False
    """Whether a plan lists changes. If so, an empty `planned` means that nothing is deleted."""
    is_plan_partial: bool = False
    """Whether planning failed or deferred some resources, so the plan may not list all deletions."""
    unrendered: list[Part] = field(default_factory=list)
    """The values of releases whose templates are not all known."""
    inputs: list[Inputs] = field(default_factory=list)
    variables: list[RootVariables] = field(default_factory=list)
    charts: dict[str, RenderedChart] = field(default_factory=dict)
    impact: Callable[[Address], Impact] | None = None
    """None until the system is drafted."""
    links: Links | None = None
    """None until the system is drafted."""
    _in_all_clusters: list[Object] | None = None
    _services: dict[Workload, list[Selecting]] | None = None
    _selected: dict[int, Sequence[Workload]] | None = None
    _workloads: dict[Address, Workload] | None = None
    _tracers: dict[Address, Callable[[], Provenance]] = field(default_factory=dict)
    _mesh_rules: list[Object] = field(default_factory=list)
    _hooks: list[Object] = field(default_factory=list)
    _data_directories: list[DataDirectory] = field(default_factory=list)
    _member_programs: list[Program] = field(default_factory=list)
    _assumed_names: set[str] = field(default_factory=set)
    with_scheduler_code: set[str] = field(default_factory=set)
    """The components whose source uses a library for scheduled tasks."""
    state_stores: set[tuple[str, str]] = field(default_factory=set)
    """The type and cloud name of each resource in which a Terraform backend keeps its state or locks."""
    _deployers: list[Object] = field(default_factory=list)
    _documents: list[Document] = field(default_factory=list)
    _dropped_paths: set[str] = field(default_factory=set)
    _settings_owners: list[SettingsOwner] = field(default_factory=list)

    def add(self, other: Production) -> None:
        """Merge in another `Production`'s objects, workloads, resources, moves, references and inputs."""
        if other.objects:
            self.objects = Objects((*self.objects, *other.objects)) if self.objects else other.objects
        self.twins += other.twins
        self.other_clusters |= other.other_clusters
        self.workloads += other.workloads
        self.resources += other.resources
        self.state_stores |= other.state_stores
        self.moves += other.moves
        self.imports += other.imports
        self.hidden += other.hidden
        self.conditional += other.conditional
        self.hosts += other.hosts
        self._reference_finders += other._reference_finders
        self.unrendered += other.unrendered
        self.inputs += other.inputs
        self._tracers |= other._tracers
        self.variables += other.variables
        self._assumed_names |= other._assumed_names
        self._mesh_rules += other._mesh_rules
        self._hooks += other._hooks
        self._deployers += other._deployers
        self._documents += other._documents
        self._dropped_paths |= other._dropped_paths

    def in_all_clusters(self) -> list[Object]:
        """Return `objects`, followed by their duplicates (`twins`) that go to other clusters."""
        if self._in_all_clusters is None:
            by_name_and_cluster = {(item.name_of_all, item.target.cluster): item for item in self.objects}
            for twin in self.twins:
                if (first := self.objects.find(*twin.name_of_all)) and first.target.is_apart_from(twin.target):
                    by_name_and_cluster.setdefault((twin.name_of_all, twin.target.cluster), twin)
            self._in_all_clusters = list(by_name_and_cluster.values())
        return self._in_all_clusters

    def guesses(self) -> dict[Address, Guess]:
        """Return, by address, why each uncertain object or resource may not be deployed as it was read."""
        marked = {self.lasting(item.address): Guess(mark) for item in self.objects if (mark := item.part[GUESS].text())}
        return marked | {resource.address: resource.guess for resource in self.resources if resource.guess}

    def ways_through_calls(self) -> dict[Address, tuple[Origin, ...]]:
        """Return, for each address in a called module, the locations of its calls (outermost first) and its block."""
        ways = {resource.address: (*resource.calls, resource.origin) for resource in self.resources if resource.calls}
        for item in self.objects:
            # The Terraform importer stores the same locations inside each Kubernetes object that a module deploys.
            locations = tuple(step.origin for step in item.part[WAY_THROUGH_CALLS].each())
            if locations:
                ways[self.lasting(item.address)] = locations
        return ways

    @property
    def scopes(self) -> set[str]:
        """Return the root modules, templates and projects that deploy a resource, or may."""
        return {address.scope for address in (*(resource.address for resource in self.resources), *self.hidden)}

    def identified_by(self, value: Value) -> Resource | None:
        """Return the resource whose id or ARN the value is, if it is certainly deployed; otherwise None."""
        match = _IDENTIFIER.fullmatch(value.template() or "")
        if match is None:
            return None
        return next((resource for resource in self.resources if resource.id == match[1] and resource.is_certain), None)

    def hides(self, address: Address) -> bool:
        """Return whether the address is in a root, module or block that may hold more resources than are known."""
        return any(hidden.holds(address) for hidden in self.hidden)

    def services_to(self, workload: Workload) -> list[Selecting]:
        """Return the Services that select a workload, each with all workloads that it selects."""
        if self._services is None:
            self._services = services_of(self.objects, self.workloads)
        return self._services.get(workload, [])

    def workloads_behind(self, service: Object) -> Sequence[Workload]:
        """Return the workloads that a Service selects."""
        if self._selected is None:
            pairs = (pair for workload in self.workloads for pair in self.services_to(workload))
            self._selected = {id(selecting): selected for selecting, selected in pairs}
        return self._selected.get(id(service), ())

    def workload_at(self, address: Address) -> Workload | None:
        """Return the workload whose object has this address, or None."""
        if self._workloads is None:
            self._workloads = {workload.item.address: workload for workload in self.workloads}
        return self._workloads.get(address)

    def lasting(self, address: Address) -> Address:
        """Return the address that stays the same between deploys: for a Job, without the image tag in its name."""
        workload = self.workload_at(address)
        return address if workload is None else workload.address


def deployed_names(production: Production) -> Iterator[str]:
    """Yield the names of the objects, containers, resources and modules, and of their namespaces and folders."""
    addresses = [item.address for item in production.objects]
    addresses += (resource.address for resource in production.resources)
    for address in addresses:
        yield from (address.scope, address.name)
        yield from (name for name, _ in address.modules)
    for workload in production.workloads:
        yield from (container["name"].text() or "" for container in workload.containers)


def tracers_of(production: Production) -> dict[Address, Callable[[], Provenance]]:
    """Return, for each resource, the function that gives the inputs of its unknown safeguards. Importers add them.

    This is not a member, because the members of `Production` are part of the plugin API.
    """
    return production._tracers


def reference_finders_of(production: Production) -> list[Callable[[], Iterable[Reference]]]:
    """Return the functions that give the references of other formats than Kubernetes. Importers add them."""
    return production._reference_finders


def data_directories_of(production: Production) -> list[DataDirectory]:
    """Return the data directories of database servers, which importers add. They are not in the plugin API."""
    return production._data_directories


def settings_owners_of(production: Production) -> list[SettingsOwner]:
    """Return what has application settings, which importers add. It is not in the plugin API."""
    return production._settings_owners


def member_programs_of(production: Production) -> list[Program]:
    """Return the programs of a Compose cluster's further members, which `programs` lacks. Its importer adds them."""
    return production._member_programs


def mesh_rules_of(production: Production) -> list[Object]:
    """Return the Istio objects, which their importer adds. They are not among `objects`, nor in the plugin API."""
    return production._mesh_rules


def hooks_of(production: Production) -> list[Object]:
    """Return the temporary hooks of charts, except tests. They are not among `objects`, nor in the plugin API."""
    return production._hooks


def deployers_of(production: Production) -> list[Object]:
    """Return the Flux and Argo CD objects that apply others. They are not among `objects`, nor in the plugin API."""
    return production._deployers


def documents_of(production: Production) -> list[Document]:
    """Return the Compose files and kustomizations, which importers add. They are not in the plugin API."""
    return production._documents


def dropped_paths_of(production: Production) -> set[str]:
    """Return the files and charts that still exist, but that a root only applies in the other revision."""
    return production._dropped_paths


def assumed_names_of(production: Production) -> set[str]:
    """Return the object names that an importer had to assume, such as those of an undeclared Helm release."""
    return production._assumed_names
