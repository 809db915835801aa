"""From the objects of all roots to the files that the importers get."""

from __future__ import annotations

import posixpath
from collections.abc import Container, Iterable, Iterator
from itertools import groupby

from archlint.importers.expanders.gitops.cluster import IN_CLUSTER, Cluster, Identity
from archlint.importers.expanders.gitops.following import is_deployer
from archlint.importers.expanders.gitops.roots import MANIFEST
from archlint.importers.expanders.gitops.substitution import with_name, without_variables
from archlint.importers.expanders.gitops.workspace import Workspace
from archlint.importers.expanders.helm.chart import CHART
from archlint.importers.expanders.kustomize.resources import Resource
from archlint.importers.reading.expanded import Applied
from archlint.importers.selection.environments import cluster_in, read_path
from archlint.knowledge.words import word_set
from archlint.production.objects import Target, objects_in
from archlint.production.parts import Part, SourceFile
from archlint.production.workloads import SERVING, WORKING

_SCALERS = {"HorizontalPodAutoscaler", "ScaledObject"}
_WORKLOADS = frozenset(kind.partition(".")[0] for kind in (*SERVING, *WORKING)) - {"Service"} | _SCALERS
_USUAL_WORDS = word_set("path of objects")


class Deployed:
    """The workloads and autoscalers of the roots so far. One that names no namespace may go into any."""

    def __init__(self) -> None:
        self._namespaces: dict[tuple[str, str], set[str]] = {}

    def __bool__(self) -> bool:
        return bool(self._namespaces)

    def add(self, resources: Iterable[Resource]) -> None:
        for resource in resources:
            if resource.kind in _WORKLOADS:
                self._namespaces.setdefault((resource.kind, resource.name), set()).add(resource.namespace)

    def share_of(self, resources: Iterable[Resource]) -> float:
        """The share of their workloads that is there already; 0 without any."""
        repeated = [self._has(resource) for resource in resources if resource.kind in _WORKLOADS]
        return sum(repeated) / len(repeated) if repeated else 0

    def _has(self, resource: Resource) -> bool:
        namespaces = self._namespaces.get((resource.kind, resource.name), set())
        return not namespaces.isdisjoint(("", resource.namespace)) if resource.namespace else bool(namespaces)


def assemble(clusters: Iterable[Cluster], workspace: Workspace) -> Iterator[SourceFile]:
    """Each object once. A root that mostly repeats the workloads of another is another cluster, and is left out."""
    repository, seen, deployed = workspace.repository, set[Identity](), Deployed()
    for cluster in clusters:
        is_one_file = cluster.form == MANIFEST and not cluster.targets  # the importer tells of twins among these
        repeats = not is_one_file and deployed.share_of(cluster.objects.values()) > 1 / 2
        if repeats and repository.sets_aside(cluster.root, cluster.form, "repeated-root"):
            continue
        deployed.add(cluster.objects.values())
        for gap in cluster.gaps:
            repository.unread(gap.path, gap.form, gap.reason, gap.advice, is_refused=gap.is_refused)
        if (files := list(_files(cluster, () if is_one_file else seen))) and cluster.form != CHART:
            repository.deploys(cluster.root, cluster.form)  # charts record themselves
        seen.update(cluster.objects)
        yield from files


def _files(cluster: Cluster, seen: Container[Identity]) -> Iterator[Applied]:
    """One for each run of objects with the same destination. Those with a name that is taken are only twins."""
    repository = cluster.workspace.repository
    name = _name_in(cluster.root) or posixpath.basename(repository.root)
    source = repository.file(cluster.workspace.builder.kustomization(cluster.root) or cluster.root)
    roots = (repository.shown(cluster.root), *cluster.values)
    own = next(filter(None, map(cluster_in, reversed(roots))), "")

    def target(destination: str) -> Target:
        return Target(roots, own or destination if destination in ("", IN_CLUSTER) else destination)

    def parts_of(resources: Iterable[Resource]) -> list[Part]:
        known = (without_variables(resource.part) for resource in resources if not _is_machinery(resource))
        return [with_name(part, name) for part in known if not _is_task(part)]

    production, destinations = repository.production, cluster.destinations
    repeated = ((resource, destinations[key]) for key, resource in cluster.objects.items() if key in seen)
    for twin, destination in (*repeated, *cluster.twins):
        production.twins += (item for part in parts_of([twin]) for item in objects_in(part, target(destination)))
    production.other_clusters.update(target(cluster.destination_of(other)).cluster for other in cluster.passed_over)
    for destination, keys in groupby((key for key in cluster.objects if key not in seen), destinations.__getitem__):
        if parts := parts_of(cluster.objects[key] for key in keys):
            yield Applied(source or parts[0].file, parts, target(destination))


def _name_in(path: str) -> str | None:
    names = ("-".join(word for word in words if word not in _USUAL_WORDS) for words in reversed(read_path(path).rest))
    return next(filter(None, names), None)


def _is_task(part: Part) -> bool:
    """A Job that gets its name when someone starts it is no part of the running system."""
    return part["kind"].text() in ("Job", "Pod") and part["metadata"]["name"].is_unknown


def _is_machinery(resource: Resource) -> bool:
    """What only deploys the system, and the controllers of Flux."""
    is_of_flux = resource.part["metadata"]["labels"]["app.kubernetes.io/part-of"].text() == "flux"
    is_of_flux |= resource.namespace == "flux-system" and resource.name.endswith("-controller")
    return is_deployer(resource) or is_of_flux or resource.group.endswith("fluxcd.io") or resource.kind == "AppProject"
