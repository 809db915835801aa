"""The objects that one root of a repository puts into a cluster."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.importers.expanders.gitops.workspace import Workspace
from archlint.importers.expanders.helm.releases import Release
from archlint.importers.expanders.kustomize.build import Build
from archlint.importers.expanders.kustomize.resources import Resource, is_plain
from archlint.importers.reading.extents import extent_of_declaration, extent_of_files
from archlint.importers.selection.gaps import Gap
from archlint.knowledge.words import word_list
from archlint.production.certainty import is_certain
from archlint.production.documents import Document
from archlint.production.inputs import Inputs
from archlint.production.parts import Part

Identity = tuple[str, str, str, str]
IN_CLUSTER = "in-cluster"
"""The name that Argo CD gives to the cluster in which it runs."""


def identity(resource: Resource) -> Identity:
    """Return the key of an object: its group, kind, namespace and name."""
    return resource.group, resource.kind, resource.namespace, resource.name


class Cluster:
    """The objects that one root deploys. `root` is the file or folder from which they were reached."""

    def __init__(self, workspace: Workspace, root: str, form: str) -> None:
        self.workspace = workspace
        self.root = root
        self.form = form
        self.objects: dict[Identity, Resource] = {}
        self.destinations: dict[Identity, str] = {}
        """For each object, the cluster that its deployer names."""
        self.owners: dict[Identity, Resource] = {}
        """For each object, the Flux or Argo CD object that applies it."""
        self.twins: list[tuple[Resource, str, Resource | None]] = []
        """Objects with the name of an earlier one, each with its other destination and its deployer."""
        self.hooks: list[tuple[Resource, str, Resource | None]] = []
        """The temporary hooks of its charts, each with its destination and its deployer."""
        self.values: list[str] = []
        """For a chart that nothing here deploys: the names of the values files of this release."""
        self.paths: dict[str, None] = {root: None}
        self.values_files: set[str] = set()
        """The paths of the values files that its releases take."""
        self.gaps: dict[Gap, None] = {}
        self.generated_gaps: list[Gap] = []
        self.inputs: list[Inputs] = []
        self.documents: list[Document] = []
        self.targets: dict[str, None] = {}
        """The folders that Flux or Argo CD apply."""
        self.passed_over: list[Resource] = []
        """What deploys another environment."""
        self.is_complete = False
        """Whether Flux applies the root itself, so that nothing else gets into the cluster."""
        self._named: dict[tuple[str, str], list[Resource]] = {}

    def add(
        self, build: Build, deployer: Resource | None = None, *, destination: str = "", replaces: bool = False
    ) -> None:
        """Add the objects, paths and gaps of a build, which `deployer` applies, or another tool to `destination`.

        Of two objects with the same identity the first stays, unless `replaces` is true.
        """
        if deployer:
            destination = self.destination_of(deployer)
        self.paths |= build.paths
        self.gaps |= build.gaps
        self.inputs += (inputs for inputs in build.inputs if self._allows_file_of(inputs.values))
        self.documents += (document for document in build.documents if self._allows_file_of(document.part))
        for resource in filter(self._is_read, build.resources):
            if resource.is_hook:
                self.hooks.append((resource, destination, deployer))
                continue
            key = identity(resource)
            if deployer:
                self.owners.setdefault(key, deployer)
            if replaces or key not in self.objects:
                self.objects[key] = resource
                self.destinations[key] = destination
                self._named.setdefault((resource.kind, resource.name), []).insert(0, resource)
            elif destination != self.destinations[key]:
                self.twins.append((resource, destination, deployer))

    def with_owners(self, deployer: Resource | None) -> list[Resource]:
        """Return a deployer, the one that applies it, and so on up to the root."""
        chain: dict[Identity, Resource] = {}
        while deployer and (key := identity(deployer)) not in chain:  # a root may apply itself
            chain[key] = self.objects.get(key, deployer)
            deployer = self.owners.get(key)
        return list(chain.values())

    def destination_of(self, deployer: Resource) -> str:
        """Return the name of the cluster that a Flux or Argo CD object deploys to.

        An unknown destination gets a name from the deployer, so that it differs from all others.
        """
        spec = deployer.part["spec"]
        remote = spec["kubeConfig"].first("secretRef", "configMapRef")["name"]
        destination = spec["destination"].first("name", "server") or remote
        if not is_certain(destination):
            return f"of {deployer.name}"
        name = destination.text() or IN_CLUSTER
        if name.removeprefix("https://").startswith((IN_CLUSTER, "kubernetes.default")):
            # A local destination is whichever cluster the deployer itself was deployed to.
            return self.destinations.get(identity(deployer)) or IN_CLUSTER
        return name

    def _is_read(self, resource: Resource) -> bool:
        return not resource.is_aside and self._allows_file_of(resource.part["kind"])

    def _allows_file_of(self, part: Part) -> bool:
        """Return whether the configuration allows the file of this value.

        It may exclude a file that another includes.
        """
        repository = self.workspace.repository
        has_path_rules = bool(repository.inventory.choice.roles)
        return not has_path_rules or repository.allows(self.path_of(part))

    def rendered(self, release: Release) -> Build:
        """Render a Helm release, record its values files, and return its objects as a build."""
        if not is_plain(release.chart_name):  # a piece of an address, which messages must not repeat
            release = replace(release, chart_name=release.name)
        build = Build(is_partial=release.chart is None)
        charts = self.workspace.charts
        can_skip_rendering = charts.survey(release, build.inputs)
        if not can_skip_rendering:
            build.add_release(charts.render(release, build.inputs))
        self.values_files.update(self.path_of(values) for values in release.values if values.file.path)
        if release.chart is not None:
            build.paths[release.chart] = None
        return build

    def find(self, reference: Part, holder: Resource) -> Part | None:
        """Return the object that `holder` refers to, from this cluster or else from the repository, or None."""
        kind = reference["kind"].text() or ""
        name = reference["name"].text() or ""
        namespace = reference["namespace"].text() or holder.namespace
        candidates = sorted(self._named.get((kind, name), ()), key=lambda resource: resource.namespace != namespace)
        return candidates[0].part if candidates else self.workspace.lookup(kind, name)

    def path_of(self, part: Part) -> str:
        """Return the repository path of the file that a value is from."""
        return self.workspace.repository.path_of(part.file)

    def skip_generated(self, gap: Gap) -> None:
        """Queue a gap for generated objects. It is reported later, once it is known which files were read anyway."""
        self.generated_gaps.append(gap)

    def skip_declaration(
        self, part: Part, form: str, reason: str, advice: str = "", folder: str | None = None, *, key: str
    ) -> None:
        """Record that what `part` declares could not be read, with the lines and files that decide it.

        These are the declaration itself and, if `folder` is given, the generator sources and settings below it. Files
        with plain Kubernetes objects are left out.
        """
        repository = self.workspace.repository
        has_objects = self.workspace.builder.manifests.has_objects
        paths = () if folder is None else repository.below(folder)
        endings = (*word_list("ending of a deployment file"), *word_list("ending of a generator's source"))
        files = extent_of_files(
            repository.location(path) for path in paths if path.endswith(endings) and not has_objects(path)
        )
        lines = extent_of_declaration(part.origin) | files
        self.gaps[Gap(self.path_of(part), form, reason, advice, fed_by=lines, key=key)] = None
