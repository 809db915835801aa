"""Defines the facts that readers report about things that may deploy. Each rule is about some of these types.

A file or folder that deploys on its own needs no record: `Repository.select` takes its path.
"""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Collection, Hashable, Iterable, Mapping, Sequence, Set
from typing import Literal

from msgspec import Struct

Workload = tuple[str, str, str]
"""The kind, name and namespace of a workload or autoscaler."""


class Candidate(Struct, frozen=True, eq=False):
    """Something that may deploy. `form` is a singular noun for it, for the inventory."""

    path: str
    form: str

    @property
    def paths(self) -> Iterable[str]:
        """Return all paths that a doubt about this candidate applies to."""
        return (self.path,)


class ReferencedPath(Candidate, frozen=True, eq=False):
    """A path, and what refers to it: an overlay that is read, or only something that is not read."""

    by: Literal["overlay", "unused overlay", "other overlays", "other environments", "templates of charts"]


class ManifestFolder(Candidate, frozen=True, eq=False):
    """A folder with a live manifest. `asking` is the folder of the manifest that is being checked."""

    asking: str


class Alternative(Candidate, frozen=True, eq=False):
    """One option of several: a values file, a workspace or a stage. `is_needed`: one of them must be chosen."""

    is_needed: bool


class Application(Candidate, frozen=True, eq=False):
    """A file that deploys one whole application."""

    name: Hashable
    hosts: Set[str] = frozenset()


class Procfile(Candidate, frozen=True, eq=False):
    """A Procfile, with the command of each process. `is_drafted`: services from another format may run them all."""

    commands: Mapping[str, str]
    is_drafted: bool


class Member(Candidate, frozen=True, eq=False):
    """A resource, module or object, with its `name` and `key` as they are written. Twins are of one `sort`."""

    name: str
    sort: Hashable
    runs: bool
    """False for a role, a record of DNS or the like."""
    tags: Callable[[], Iterable[tuple[str, str]]]
    key: str = ""
    inputs: tuple[tuple[str, str], ...] = ()
    """The inputs that name its environment."""
    outer: Member | None = None
    """The module that holds it."""

    @property
    def line(self) -> list[Member]:
        """Return this member and the modules around it, the innermost first."""
        return [self, *self.outer.line] if self.outer else [self]


class Template(Candidate, frozen=True, eq=False):
    """A CloudFormation template, with the names of its resources and parameters."""

    names: Collection[str]


class RestrictedToEnvironments(Candidate, frozen=True, eq=False):
    """A stack or a file of values that can only be deployed to these environments. Empty means to any."""

    environments: Sequence[str]


class UncalledModule(Candidate, frozen=True, eq=False):
    """A Terraform module with no caller, backend or variable file. Other folders are `called` or `applied`."""

    called: Set[str]
    applied: Set[str]


class RootModule(Candidate, frozen=True, eq=False):
    """A Terraform root module, with its addresses and those of each plan or state in the repository."""

    addresses: Set[str]
    plans: Mapping[str, Collection[str]]


class RemoteModule(Candidate, frozen=True, eq=False):
    """A call of a module that is elsewhere. `words` are those of the name of its source."""

    name: str
    words: Sequence[str]


class Root(Candidate, frozen=True, eq=False):
    """An overlay or a file of objects that nothing includes. It `leads_on` if it holds applications."""

    leads_on: bool
    bases: Sequence[str] = ()
    """The kustomizations that it includes directly."""


class AppliedFolders(Struct, frozen=True, eq=False):
    """What the roots with applications apply."""

    targets: Set[str]
    """The folders that Flux or Argo CD apply."""
    managed: Mapping[str, Collection[str]]
    """Each root that Flux applies itself, with its targets."""
    foreign: Set[str]
    """The folders that only other environments apply."""
    overlays: Collection[str]
    """All folders with a kustomization."""
    has_roots: bool
    """Whether anything but Terraform has applied objects."""


class AppliedRoot(Struct, frozen=True):
    """A root that is read, with the other `paths` that it applies, and those of them that are not fully read."""

    path: str
    paths: frozenset[str]
    unread: frozenset[str]
    has_targets: bool
    """Whether Flux or Argo CD apply a folder for it."""
    followed: frozenset[Hashable]
    """The identities of its deployers for this environment."""
    passed_over: frozenset[Hashable]
    """Those of its deployers for other environments."""


class Unreached(Candidate, frozen=True, eq=False):
    """A root that no application applies, and that holds none."""

    reach: AppliedFolders
    tops: Collection[str]
    """The overlays that nothing includes."""


class UnreachedLeader(Candidate, frozen=True, eq=False):
    """A root that no application applies, but that holds applications."""

    reach: AppliedFolders


class PlainFile(Candidate, frozen=True, eq=False):
    """A file of objects that may be applied by hand. `whole` are its workloads that are no patches."""

    workloads: Sequence[Workload]
    whole: Sequence[Workload]
    namespaces: Set[str]
    built: Sequence[BuiltRoot]
    """What overlays, applications and releases deploy."""


class BuiltRoot(Candidate, frozen=True, eq=False):
    """A root with all that it deploys. `is_plain` for one file without applications."""

    workloads: Sequence[Workload]
    is_plain: bool


class Deployer(Candidate, frozen=True, eq=False):
    """An Application of Argo CD, or a Kustomization or HelmRelease of Flux."""

    name: str
    is_of_argo: bool
    folders: Sequence[str]
    """The folders that Argo CD applies."""
    hints: Sequence[str]
    """Its values files, paths, cluster and namespaces, the most telling first."""
    is_applied: bool = False
    """Whether another deployer applies it."""


class Environment(Candidate, frozen=True, eq=False):
    """An environment that a helmfile declares, where none is the wanted one."""

    name: str


class LooseValues(Candidate, frozen=True, eq=False):
    """A values file for a chart that is elsewhere."""


class ReleaseValues(Application, frozen=True, eq=False):
    """The main values file of a release. `subject` are the words of its path that tell it from others."""

    subject: tuple[str, ...] = ()

    @property
    def stem(self) -> str:
        return posixpath.basename(self.path).rpartition(".")[0]


class LoneChart(Candidate, frozen=True, eq=False):
    """A chart that nothing here installs, with the values files that it is read with."""

    values: Sequence[str]
    charts: Sequence[str]
    """All charts in the repository."""
    are_others_installed: bool


class BareChart(Candidate, frozen=True, eq=False):
    """A chart that is read with its defaults, with the names of the files in it and in other charts."""

    own_values: Sequence[str]
    other_files: Sequence[str]


class PluginChart(Candidate, frozen=True, eq=False):
    """A chart that a plug-in of Argo CD renders, with values of its choice."""


class ComposeService(Struct, frozen=True, eq=False):
    """A Compose service. Its texts leave out variables: their defaults are for developers, not for production."""

    name: str
    image: str
    commands: Sequence[str]
    build: Sequence[str]
    """Its target and its Dockerfile."""
    variables: Sequence[tuple[str, str, bool]]
    """The name and value of each variable, and whether the value is a literal."""
    has_profile: bool
    mounts_its_source: bool
    is_own: bool
    """Whether its image is unknown to archlint, and so presumably the team's own."""
    is_restarted: bool
    survives_a_reboot: bool
    source_paths: Sequence[str]
    """Its build context, its Dockerfile and what it mounts, relative to the project's folder."""
    is_built: bool
    serves_the_web: bool
    """Whether it publishes port 80 or 443 of the host."""


class DeployedService(Struct, frozen=True):
    """A service of another format. `image` is its image's name, or "" if unknown. `folder` has its source."""

    name: str
    technology: str
    image: str
    folder: str | None


class UnreadDeployment(Struct, frozen=True):
    """A deployment that was not read. It may deploy any code, unless it has an `only_folder`."""

    only_folder: str = ""
    sets_up_machines: bool = False


class ComposeFile(Candidate, frozen=True, eq=False):
    """A Compose file that is not empty."""


class ComposeTemplate(Candidate, frozen=True, eq=False):
    """A template of a Compose file, which is not data yet."""


class Layer(Candidate, frozen=True, eq=False):
    """A Compose file that may be a project, or a layer of one."""

    services: Sequence[ComposeService]


class SpareLayer(Candidate, frozen=True, eq=False):
    """A Compose file that is no layer of any project that is read."""

    is_override: bool


class Project(Candidate, frozen=True, eq=False):
    """A Compose project. `layers` begin with the lowest, and `path` is the highest. They include or extend `parts`."""

    layers: Sequence[str]
    parts: Sequence[str]
    services: Sequence[ComposeService]
    technologies: Set[str]
    """The technologies of the services that other formats deploy."""
    deployed: Callable[[], Sequence[DeployedService]]
    has_jobs: bool
    """Whether other formats deploy jobs."""
    unread: Callable[[], Sequence[UnreadDeployment]]
    """What else deploys and was not read."""
    is_swarm_stack: bool = False
    """Whether it has Swarm's placement and update rules, and names no other environment than the wanted one."""
    is_fragment: bool = False
    """Whether it only changes services that none of its layers defines."""

    @property
    def paths(self) -> Iterable[str]:
        return (*self.layers, *self.parts)
