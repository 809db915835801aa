"""Builds the objects that the Kustomizations and HelmReleases of Flux apply."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from itertools import chain

from archlint.common.yaml_scalars import parse_scalar
from archlint.importers.expanders.gitops.cluster import Cluster
from archlint.importers.expanders.gitops.substitution import substitute_document, substitute_value
from archlint.importers.expanders.gitops.values import assignments, inline_values
from archlint.importers.expanders.helm.releases import Release
from archlint.importers.expanders.helm.values import first_document
from archlint.importers.expanders.kustomize.build import Build
from archlint.importers.expanders.kustomize.editing import is_open
from archlint.importers.expanders.kustomize.resources import Resource
from archlint.importers.reading.expanded import placed
from archlint.production.inputs import pin
from archlint.production.parts import UNKNOWN, Part
lazy from archlint.importers.expanders.gitops.flux_artifacts import Artifact

_KUSTOMIZE_OPTIONS = (
    "patches",
    "patchesStrategicMerge",
    "patchesJson6902",
    "images",
    "components",
    "namePrefix",
    "nameSuffix",
)
OTHER_REPOSITORY_ADVICE = "also run archlint in the repository it points to"


def folder_of(kustomization: Resource, cluster: Cluster) -> str | None:
    """Return the folder that a Kustomization applies, or None if it is in another repository."""
    spec = kustomization.part["spec"]
    variables, _ = _variables(kustomization, cluster)
    path = substitute_value(spec["path"], variables, is_complete=False)
    if spec["sourceRef"]["kind"].text() == "ExternalArtifact":
        path = _path_in_repository(path, spec["sourceRef"]["name"].text(), cluster)
    return cluster.workspace.folder(path, _source_url(spec["sourceRef"], kustomization, cluster))


def _path_in_repository(path: Part, artifact: str | None, cluster: Cluster) -> Part:
    """Return the repository path that an `ArtifactGenerator` copies to `path` of an artifact, or else `path`."""
    artifact_path = posixpath.normpath(f"@artifact/{path.text() or ''}") + "/"
    for generator in cluster.workspace.all_of("ArtifactGenerator"):
        for entry in generator["spec"]["artifacts"].each():
            if entry["name"].text() != artifact:
                continue
            for copy in entry["copy"].each():
                # `from` looks like `@alias/folder/**`, so keep only `folder/`.
                source = (copy["from"].text() or "").partition("/")[2].rstrip("*")
                target = copy["to"].text() or "?"
                if artifact_path.startswith(target):
                    return path.with_value(source + artifact_path.removeprefix(target))
    return path


def applies_root(kustomization: Resource, cluster: Cluster) -> bool:
    """Return whether a Kustomization applies the cluster's root, or a folder above it."""
    folder = folder_of(kustomization, cluster)
    return folder is not None and f"{cluster.root}/".startswith(posixpath.join(folder, ""))


def apply_kustomization(kustomization: Resource, cluster: Cluster) -> None:
    """Add the objects of a Flux Kustomization to the cluster, with its patches and variables applied."""
    spec = kustomization.part["spec"]
    folder = folder_of(kustomization, cluster)
    _record_source(spec["sourceRef"], spec["path"], kustomization, cluster)
    if folder is None:
        cluster.skip_declaration(
            spec["path"],
            "Flux Kustomization",
            "its path is not in this repository",
            OTHER_REPOSITORY_ADVICE,
            key=kustomization.name,
        )
        return
    build = _build_from_source(folder, kustomization, cluster)
    fields = {key: spec[key] for key in _KUSTOMIZE_OPTIONS} | {"namespace": spec["targetNamespace"]}
    fields["labels"] = placed([{"pairs": spec["commonMetadata"]["labels"]}], spec.origin)
    cluster.workspace.builder.apply(build, placed(fields, spec.origin), folder, cluster.path_of(spec))
    if spec["postBuild"]:
        variables, is_complete = _variables(kustomization, cluster)
        build.resources = [
            resource.with_part(substitute_document(resource.part, variables, is_complete=is_complete))
            for resource in build.resources
        ]
    # If Flux applies the root itself, its patched objects replace those that were read from the root before.
    includes_root = applies_root(kustomization, cluster) and cluster.root in build.paths
    cluster.is_complete |= includes_root
    cluster.targets[folder] = None
    cluster.add(build, kustomization, replaces=includes_root)


def _build_from_source(folder: str, kustomization: Resource, cluster: Cluster) -> Build:
    """Return the objects of a folder, without the files that the Kustomization's source leaves out."""
    workspace = cluster.workspace
    artifact = Artifact(kustomization.part["spec"]["sourceRef"], kustomization, cluster)
    # If the whole folder is missing, Flux fails and so prunes nothing.
    build = workspace.directory(folder, recurse=True, is_missing=None if artifact.lacks(folder) else artifact.lacks)
    kustomizations = filter(workspace.builder.kustomization, build.paths)
    artifact.require([*build.paths, *chain.from_iterable(map(workspace.builder.references, kustomizations))])
    return build


def _variables(kustomization: Resource, cluster: Cluster) -> tuple[dict[str, Part], bool]:
    """Return the `postBuild` variables of a Kustomization, and whether these are all of them.

    A Secret's values are treated as unknown.
    """
    post_build = kustomization.part["spec"]["postBuild"]
    variables: dict[str, Part] = {}
    is_complete = True
    for reference in post_build["substituteFrom"].each():
        source = cluster.find(reference, kustomization)
        if source is None:
            if not reference["optional"].flag():
                is_complete = False
            continue
        if is_open(source["data"]):
            is_complete = False
        if source:
            for key, part in (*source["data"].items(), *source["stringData"].items()):
                variables[key] = part if reference["kind"].text() == "ConfigMap" else part.with_value(UNKNOWN)
    for key, part in post_build["substitute"].items():
        variables[key] = substitute_value(part, {}, is_complete=False)
    return variables, is_complete


def _source_url(reference: Part, holder: Resource, cluster: Cluster) -> str:
    """Return the URL of the Flux source that a reference names, or its name if the URL is not known.

    Returns "" for the source that `flux bootstrap` makes of this repository.
    """
    if reference["name"].text() in (None, "flux-system"):
        return ""
    source = cluster.find(reference, holder)
    return (source and source["spec"]["url"].text()) or reference["name"].text() or ""


def _record_source(reference: Part, path: Part, holder: Resource, cluster: Cluster) -> None:
    """Record the URL and revision of the source that a Kustomization or HelmRelease refers to."""
    spec = (cluster.find(reference, holder) or reference)["spec"]
    url = spec["url"].text() or "/".join(filter(None, (spec["endpoint"].text(), spec["bucketName"].text())))
    # Flux takes the first of these that is set. A digest is often updated together with its tag.
    ref = spec["ref"].first("commit", "name", "semver", "tag", "branch")
    version = "@".join(filter(None, (ref.text(), spec["ref"]["digest"].text())))
    owner = holder.namespace, holder.kind, holder.name
    origin = holder.part["metadata"]["name"].origin
    alias = reference["name"].text() or ""
    cluster.inputs.append(pin(owner, origin, url or alias, version, path.text() or "", alias=alias))


def chart_of(release: Resource, cluster: Cluster) -> tuple[str | None, str, str]:
    """Return the folder (None if the chart is elsewhere), the name and the repository of a HelmRelease's chart."""
    spec = release.part["spec"]
    chart = spec["chart"]["spec"]
    if spec["chartRef"].is_mapping:
        source = cluster.find(spec["chartRef"], release)
        if source is None or not source["spec"]["chart"]:
            # Unlike a HelmChart, an OCIRepository has no `chart` field. Its URL ends in the chart's name.
            registry_url, _, name = _source_url(spec["chartRef"], release, cluster).rpartition("/")
            return None, name, registry_url
        chart = source["spec"]
    url = _source_url(chart["sourceRef"], release, cluster)
    folder = None
    if chart["sourceRef"]["kind"].text() != "HelmRepository":
        # Flux v1 writes `path` and `name` directly under `spec.chart`.
        path = chart["chart"] or spec["chart"]["path"] or spec.with_value(UNKNOWN)
        folder = cluster.workspace.folder(path, url)
    name = posixpath.basename((chart["chart"].text() or spec["chart"]["name"].text() or release.name).rstrip("/"))
    return folder if folder in cluster.workspace.charts.folders else None, name, url


def install(release: Resource, cluster: Cluster) -> None:
    """Render a HelmRelease with its values and post-renderers, and add its objects to the cluster."""
    spec = release.part["spec"]
    if not (spec["chart"] or spec["chartRef"]):
        cluster.skip_declaration(
            spec, "HelmRelease", "it doesn't specify a chart or patch another release", key=release.name
        )
        return
    folder, chart, source = chart_of(release, cluster)
    target_namespace = spec["targetNamespace"].text()
    name = spec["releaseName"].text() or "-".join(filter(None, (target_namespace, release.name)))
    values = tuple(filter(None, _values(release, folder, cluster)))
    origin = release.part["metadata"]["name"].value_origin
    version = spec["chart"]["spec"]["version"].text() or ""
    chart_source = cluster.find(spec["chartRef"], release) if spec["chartRef"].is_mapping else None
    chart_spec = chart_source["spec"] if chart_source else spec["chart"]["spec"]
    _record_source(chart_spec["sourceRef"] or spec["chartRef"], chart_spec["chart"], release, cluster)
    declaring_parts = (
        chart_source["spec"] if chart_source else spec["chart"],
        spec["valuesFrom"],
        spec["postRenderers"],
    )
    namespace = target_namespace or release.namespace
    build = cluster.rendered(Release(name, namespace, folder, chart, values, origin, source, version, declaring_parts))
    if folder is not None:
        files = cluster.workspace.charts.inputs.get(folder, ())
        needed = sorted(path for path in files if path.endswith((".yaml", ".yml", ".tpl")))
        Artifact(chart_spec["sourceRef"], release, cluster).require(needed)
    for renderer in spec["postRenderers"].each():
        build.is_partial = False  # a remote chart's objects have names that archlint made up
        cluster.workspace.builder.apply(build, renderer["kustomize"], "", cluster.path_of(renderer))
    cluster.add(build, release)


def _values(release: Resource, folder: str | None, cluster: Cluster) -> Iterator[Part]:
    """Yield the layers of a HelmRelease's values, lowest priority first: files, `valuesFrom`, inline, target paths."""
    spec = release.part["spec"]
    chart = spec["chart"]["spec"]
    is_optional = bool(chart["ignoreMissingValuesFiles"].flag())
    for name in filter(Part.text, (chart["valuesFile"], *chart["valuesFiles"].each())):
        if folder is None:  # the file is inside a remote chart
            yield name.with_value(UNKNOWN)
        else:
            # Flux parses these files itself, and ignores later documents: `mergeFileValues` in source-controller.
            yield first_document(cluster.workspace.values("", name, is_optional=is_optional, is_here=True))
    targeted = []
    for reference in spec["valuesFrom"].each():
        value = _referenced_value(reference, release, cluster)
        if path := reference["targetPath"].text():
            if isinstance(value.value, str):
                value = value.with_value(parse_scalar(value.value))
            targeted.append((path, value))
        else:
            yield inline_values(value)
    yield spec["values"]
    yield from assignments(targeted)


def _referenced_value(reference: Part, release: Resource, cluster: Cluster) -> Part:
    """Return the data that a `valuesFrom` entry names. It is unknown for a Secret or a missing required source."""
    source = cluster.find(reference, release)
    if source is None:
        return reference.with_value(None if reference["optional"].flag() else UNKNOWN)
    if reference["kind"].text() == "ConfigMap":
        return source["data"][reference["valuesKey"].text() or "values.yaml"]
    return reference.with_value(UNKNOWN)
