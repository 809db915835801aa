"""Turns the objects of all roots into the files that the importers get."""

from __future__ import annotations

import posixpath
from collections.abc import Container, Iterable, Iterator, Mapping
from itertools import groupby

from msgspec.structs import replace

from archlint.importers.expanders.gitops.cluster import IN_CLUSTER, Cluster, Identity, identity
from archlint.importers.expanders.gitops.following import is_deployer
from archlint.importers.expanders.gitops.roots import MANIFEST
from archlint.importers.expanders.gitops.substitution import with_name, without_variables
from archlint.importers.expanders.gitops.workspace import Workspace
from archlint.importers.expanders.helm.chart import CHART
from archlint.importers.expanders.kustomize.resources import Resource
from archlint.importers.reading.expanded import AppliedObjects
from archlint.importers.reading.extents import extent_of_files
from archlint.importers.selection.environments import cluster_in, read_path
from archlint.importers.selection.evidence import AppliedRoot, BuiltRoot, Workload
from archlint.knowledge.words import word_set
from archlint.production.model import deployers_of, documents_of, hooks_of
from archlint.production.objects import Object, Target, objects_in
from archlint.production.parts import Part, SourceFile
from archlint.production.workloads import SERVING, WORKING

_SCALERS = {"HorizontalPodAutoscaler", "ScaledObject"}
_WORKLOADS = frozenset(kind.partition(".")[0] for kind in (*SERVING, *WORKING)) - {"Service"} | _SCALERS
_USUAL_WORDS = word_set("path of objects")


def workloads_in(resources: Iterable[Resource]) -> list[Workload]:
    """Return the kind, name and namespace of each workload and autoscaler among the resources."""
    return [(resource.kind, resource.name, resource.namespace) for resource in resources if resource.kind in _WORKLOADS]


def summarize_cluster(cluster: Cluster) -> BuiltRoot:
    """Return the facts about a cluster that the selection rules need: its root, form and workloads."""
    is_plain = cluster.form == MANIFEST and not cluster.targets
    return BuiltRoot(cluster.root, cluster.form, workloads_in(cluster.objects.values()), is_plain)


def assemble(
    clusters: Iterable[Cluster], workspace: Workspace, references: Mapping[str, list[str]]
) -> Iterator[SourceFile]:
    """Yield the files with the objects of the clusters that selection keeps, and record their inputs and gaps.

    Each object appears once, except in plain files: the importer reports duplicates among those. `references` are the
    paths that each kustomization names.
    """
    repository = workspace.repository
    seen = set[Identity]()
    cluster_by_summary = {summarize_cluster(cluster): cluster for cluster in clusters}
    kept = repository.keep(cluster_by_summary)
    _record_chart_inputs(workspace, cluster_by_summary.values(), [cluster_by_summary[summary] for summary in kept])
    for summary in kept:
        cluster = cluster_by_summary[summary]
        repository.production.inputs += cluster.inputs
        documents_of(repository.production).extend(cluster.documents)
        template_gaps = filter(None, map(workspace.builder.manifests.template_gaps.get, cluster.paths))
        for gap in (*cluster.gaps, *template_gaps):
            repository.skip(gap)
        referenced = (path for folder in cluster.paths for path in references.get(folder, ()))
        # Only files: a kustomization also names addresses, which may hold a token.
        repository.add_inputs((*cluster.paths, *cluster.values_files, *filter(repository.is_file, referenced)))
        files = list(_applied_files(cluster, () if summary.is_plain else seen))
        if files and cluster.form != CHART:  # charts record themselves
            repository.deploys(cluster.root, cluster.form)
        seen.update(cluster.objects)
        _record_root(cluster, references)
        yield from files
    _skip_generated([cluster_by_summary[summary] for summary in kept], workspace, references)


def _record_root(cluster: Cluster, references: Mapping[str, list[str]]) -> None:
    """Record what a root applies, and with which deployers, for a comparison with another revision."""
    repository = cluster.workspace.repository
    named = (path for folder in cluster.paths for path in references.get(folder, ()))
    paths = frozenset((*cluster.paths, *cluster.values_files, *named)) - {cluster.root}
    unread = frozenset(gap.path for gap in cluster.gaps if gap.form)
    deployers = list(filter(is_deployer, cluster.objects.values()))
    passed_over = frozenset(map(identity, cluster.passed_over))
    followed = frozenset(map(identity, deployers)) - passed_over
    repository.applied.append(AppliedRoot(cluster.root, paths, unread, bool(cluster.targets), followed, passed_over))
    deployers_of(repository.production).extend(_as_objects(deployers))


def _as_objects(deployers: Iterable[Resource]) -> tuple[Object, ...]:
    return tuple(Object(deployer.part, deployer.kind, deployer.name, deployer.namespace) for deployer in deployers)


def _skip_generated(clusters: list[Cluster], workspace: Workspace, references: Mapping[str, list[str]]) -> None:
    """Record the gaps for generated objects, such as the output of an Argo CD plugin.

    Files that were read anyway are removed from each gap's inputs, because the gate compares them already.
    """
    gaps = [gap for cluster in clusters for gap in cluster.generated_gaps]
    if not gaps:
        return
    repository = workspace.repository
    read = {path for path in workspace.texts if not repository.is_claimed(path)}
    for cluster in clusters:
        read.update(cluster.paths, cluster.values_files)
        for folder in cluster.paths:
            read.update(references.get(folder, ()), workspace.charts.inputs.get(folder, ()))
    compared = extent_of_files(map(repository.location, filter(repository.is_file, read)))
    for gap in gaps:
        repository.skip(replace(gap, fed_by=gap.fed_by and gap.fed_by - compared))


def _record_chart_inputs(workspace: Workspace, clusters: Iterable[Cluster], kept: Iterable[Cluster]) -> None:
    """Record the files of the rendered charts as inputs, unless selection has dropped all that installs a chart."""
    dropped = {path for cluster in clusters for path in cluster.paths}
    dropped.difference_update(*(cluster.paths for cluster in kept))
    for folder, paths in workspace.charts.inputs.items():
        if folder not in dropped:
            workspace.repository.add_inputs(paths)


def _applied_files(cluster: Cluster, seen: Container[Identity]) -> Iterator[AppliedObjects]:
    """Yield a cluster's objects for the importers, in consecutive groups with the same destination and deployer.

    Objects in `seen` are only recorded as duplicates, and temporary hooks only as hooks.
    """
    repository = cluster.workspace.repository
    fallback_name = _name_from_path(cluster.root) or posixpath.basename(repository.root)
    root_file = repository.file(cluster.workspace.builder.kustomization(cluster.root) or cluster.root)
    root_and_values_paths = (repository.shown(cluster.root), *cluster.values)
    named_cluster = next(filter(None, map(cluster_in, reversed(root_and_values_paths))), "")

    def target_for(destination: str, deployer: Resource | None = None) -> Target:
        """Return the `Target` for a destination. A cluster name in the root's path replaces "" and "in-cluster"."""
        name = named_cluster if named_cluster and destination in ("", IN_CLUSTER) else destination
        return Target(root_and_values_paths, name, _as_objects(cluster.with_owners(deployer)))

    def parts_of(resources: Iterable[Resource]) -> list[Part]:
        """Return the documents of the resources that belong to the running system, with placeholders resolved."""
        documents = (without_variables(resource.part) for resource in resources if not _is_deploy_tooling(resource))
        return [with_name(part, fallback_name) for part in documents if not _is_manual_job(part)]

    production = repository.production
    destinations = cluster.destinations
    owners = cluster.owners
    repeated = ((item, destinations[key], owners.get(key)) for key, item in cluster.objects.items() if key in seen)
    for duplicate, destination, owner in (*repeated, *cluster.twins):
        for part in parts_of([duplicate]):
            production.twins += objects_in(part, target_for(destination, owner))
    for hook, destination, owner in cluster.hooks:
        for part in parts_of([hook]):
            hooks_of(production).extend(objects_in(part, target_for(destination, owner)))
    deployers_of_other_environments = cluster.passed_over
    for deployer in deployers_of_other_environments:
        production.other_clusters.add(target_for(cluster.destination_of(deployer)).cluster)
    new_keys = (key for key in cluster.objects if key not in seen)
    for (destination, owner), keys in groupby(new_keys, key=lambda key: (destinations[key], owners.get(key))):
        if parts := parts_of(cluster.objects[key] for key in keys):
            yield AppliedObjects(root_file or parts[0].file, parts, target_for(destination, owner))


def _name_from_path(path: str) -> str | None:
    """Return a name from the innermost part of a path that has more than generic words, or None."""
    steps_without_environment = read_path(path).rest
    for words in reversed(steps_without_environment):
        if name := "-".join(word for word in words if word not in _USUAL_WORDS):
            return name
    return None


def _is_manual_job(part: Part) -> bool:
    """Return whether an object is a Job or Pod with an unknown name."""
    # It gets its name when someone starts it, so it is no part of the running system.
    return part["kind"].text() in ("Job", "Pod") and part["metadata"]["name"].is_unknown


def _is_deploy_tooling(resource: Resource) -> bool:
    """Return whether an object only deploys the system, or is a controller of Flux."""
    is_of_flux = resource.part["metadata"]["labels"]["app.kubernetes.io/part-of"].text() == "flux"
    is_of_flux |= resource.namespace == "flux-system" and resource.name.endswith("-controller")
    return is_deployer(resource) or is_of_flux or resource.group.endswith("fluxcd.io") or resource.kind == "AppProject"
