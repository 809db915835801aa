"""Builds the objects that the Applications of Argo CD apply."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator

from archlint.common.yaml_scalars import parse_scalar
from archlint.importers.expanders.gitops.cluster import Cluster
from archlint.importers.expanders.gitops.flux import OTHER_REPOSITORY_ADVICE
from archlint.importers.expanders.gitops.values import assignments, inline_documents
from archlint.importers.expanders.gitops.workspace import Workspace
from archlint.importers.expanders.helm.chart import CHART
from archlint.importers.expanders.helm.releases import Release
from archlint.importers.expanders.kustomize.build import Build
from archlint.importers.expanders.kustomize.editing import put
from archlint.importers.expanders.kustomize.resources import Resource
from archlint.importers.expanders.kustomize.transformers import split_image
from archlint.importers.reading.expanded import placed
from archlint.importers.selection.evidence import PluginChart
from archlint.production.inputs import Inputs, pin
from archlint.production.parts import UNKNOWN, Part
lazy from archlint.importers.expanders.gitops.argo_gaps import skip_discovered_plugin, skip_plugin

FORM = "Argo CD Application"
_KUSTOMIZE_OPTIONS = ("namePrefix", "nameSuffix", "namespace", "commonLabels", "replicas", "patches", "components")
_TOOLS = ("helm", "kustomize", "directory")
"""The keys of a source that choose its tool. Without one, Argo CD starts with plugin discovery."""
_MISSING_NAME_PART = re.compile(r"[-_./]\.ya?ml$|//")
_RENDER_ADVICE = "pass the output of `argocd app manifests` to `--from kubernetes` in a separate run"


def sources_of(application: Part) -> list[Part]:
    """Return the sources of an Application that produce objects, without those that only provide values files."""
    spec = application["spec"]
    sources = list(spec["sources"].each()) or [spec["source"] or spec["sourceHydrator"]["drySource"]]
    return [source for source in sources if source["chart"] or source["path"] or (source and not source["ref"])]


def sync(application: Resource, cluster: Cluster) -> None:
    """Add the objects of an Application's sources to the cluster, in the namespace of its destination by default."""
    spec = application.part["spec"]
    cluster.inputs += _git_sources(application)
    for source in reversed(sources_of(application.part)):  # of two objects with one name, the later source's counts
        build = _build(application, source, cluster)
        namespace = spec["destination"]["namespace"]
        build.resources = [
            resource if resource.namespace else resource.with_part(put(resource.part, "metadata/namespace", namespace))
            for resource in build.resources
        ]
        _drop_ignored_replicas(spec, build)
        cluster.add(build, application)


def _git_sources(application: Resource) -> Iterator[Inputs]:
    """Yield the repository and revision of each source that isn't a registry's chart, even if it only has values."""
    spec = application.part["spec"]
    owner = application.namespace, application.kind, application.name
    for source in list(spec["sources"].each()) or sources_of(application.part):
        if source["repoURL"] and not source["chart"]:
            url, revision, path = (source[key].text() or "" for key in ("repoURL", "targetRevision", "path"))
            yield pin(owner, (source["path"] or source).origin, url, revision or "HEAD", path)


def _build(application: Resource, source: Part, cluster: Cluster) -> Build:
    """Return the objects of one source of an Application: a chart, a kustomization or a folder of files."""
    workspace = cluster.workspace
    url = source["repoURL"].text() or ""
    folder = None if source["chart"] else workspace.folder(source["path"], url)
    if folder is not None:
        cluster.targets[folder] = None
    has_kustomization = folder is not None and bool(workspace.builder.kustomization(folder))
    if source["plugin"].is_mapping:
        _skip_declared_plugin(application, source, folder, cluster, has_kustomization=has_kustomization)
    elif folder is not None and not any(source[tool].is_mapping for tool in _TOOLS):
        _skip_discovered_plugin(application, source, folder, cluster)
    if folder in workspace.charts.folders and _has_incomplete_values_name(source["helm"], folder, cluster):
        return Build()
    is_local_chart = folder in workspace.charts.folders and not has_kustomization
    is_remote_chart = folder is None and (source["chart"] or source["helm"])
    if is_local_chart or is_remote_chart:
        return cluster.rendered(_release(application, source, folder, cluster))
    if folder is None:
        cluster.skip_declaration(
            source["path"], FORM, "its path is not in this repository", OTHER_REPOSITORY_ADVICE, key=application.name
        )
        return Build()
    if any(path.endswith(".jsonnet") for path in workspace.repository.files_in(folder)) and not has_kustomization:
        cluster.skip_declaration(
            source["path"], FORM, "archlint doesn't evaluate Jsonnet", _RENDER_ADVICE, folder, key=application.name
        )
    return _build_folder(source, folder, cluster)


def _build_folder(source: Part, folder: str, cluster: Cluster) -> Build:
    """Return the objects of a folder, with the source's `directory` and `kustomize` options applied."""
    workspace = cluster.workspace
    options = source["directory"]
    # Several globs are written as `{a.yaml,b.yaml}`.
    included = (options["include"].text() or "").strip("{}").split(",")
    excluded = (options["exclude"].text() or "").strip("{}").split(",")
    if not any(included):
        included = ["*"]
    build = workspace.directory(folder, recurse=bool(options["recurse"].flag()), include=included, exclude=excluded)
    if source["kustomize"].is_mapping:
        workspace.builder.apply(build, _kustomization(source["kustomize"]), folder, cluster.path_of(source))
    return build


def _skip_declared_plugin(
    application: Resource, source: Part, folder: str | None, cluster: Cluster, *, has_kustomization: bool
) -> None:
    """Record that archlint doesn't run the plugin that a source declares."""
    workspace = cluster.workspace
    is_chart = folder in workspace.charts.folders and not has_kustomization
    # A chart or kustomization is read without the plugin. An empty form reports the gap only when it is edited.
    form = "" if is_chart or has_kustomization else FORM
    skip_plugin(application, source, folder, form, cluster)
    has_cli_values = bool(workspace.repository.inventory.choice.values)
    if folder is not None and is_chart and not has_cli_values:
        # The plugin chooses the chart's values, so let the selection rules record a doubt.
        workspace.repository.rejected_among([PluginChart(folder, CHART)])


def _skip_discovered_plugin(application: Resource, source: Part, folder: str, cluster: Cluster) -> None:
    """Record the plugins that may render a folder. What archlint can read there is still compared."""
    workspace = cluster.workspace
    is_known = _has_known_format(folder, workspace)
    if workspace.argo_plugins or not is_known:
        # With an empty form, the gap is only reported when the plugin's inputs are edited.
        skip_discovered_plugin(application, source, folder, "" if is_known else FORM, cluster)


def _has_known_format(folder: str, workspace: Workspace) -> bool:
    """Return whether a folder is read, or already reported, without a plugin."""
    repository = workspace.repository
    if folder in workspace.charts.folders or workspace.builder.kustomization(folder):
        return True
    has_objects = any(map(workspace.manifests.has_objects, repository.files_in(folder)))
    return has_objects or bool(repository.files_in(folder, "helmfile*", "*.jsonnet"))


def _has_incomplete_values_name(helm: Part, folder: str, cluster: Cluster) -> bool:
    """Return whether a values file is missing and has a gap in its name, such as `values-.yaml`.

    Such a name comes from a parent chart rendered without an environment. The child chart is then read on its own.
    """
    names = (name.text() or "" for name in helm["valueFiles"].each())
    return any(_MISSING_NAME_PART.search(name) and cluster.workspace.path(folder, name) is None for name in names)


def _kustomization(options: Part) -> Part:
    """Return the `kustomize` options of an Application's source in the form of a kustomization."""
    images = []
    for image in options["images"].each():
        # An entry is `[old-name=]new-name:tag`, or has `@digest` in place of the tag.
        name, _, new_image = (image.text() or "").rpartition("=")
        new_name, version = split_image(new_image)
        old_name, _ = split_image(name or new_image)
        version_key = "digest" if version.startswith("@") else "newTag"
        images.append(placed({"name": old_name, "newName": new_name, version_key: version[1:]}, image.origin))
    return placed({key: options[key] for key in _KUSTOMIZE_OPTIONS} | {"images": images}, options.origin)


def _release(application: Resource, source: Part, folder: str | None, cluster: Cluster) -> Release:
    """Return the Helm release for a source of an Application. `folder` is None for a chart that is elsewhere."""
    helm = source["helm"]
    url = source["repoURL"].text() or ""
    chart = source["chart"].text() or posixpath.basename((source["path"].text() or "").strip("./") or url)
    namespace = helm["namespace"].text() or application.part["spec"]["destination"]["namespace"].text() or ""
    values = tuple(filter(None, _values(helm, folder, cluster)))
    if source["plugin"].is_mapping and folder is not None:  # it may set any value
        values = (source["path"].with_value(UNKNOWN), *values)
    origin = application.part["metadata"]["name"].value_origin
    name = helm["releaseName"].text() or application.name
    # `targetRevision` is a chart version only for a registry chart. Otherwise it is a git revision.
    version = source["chart"] and source["targetRevision"].text()
    return Release(name, namespace, folder, chart, values, origin, url, version or "", (source,))


def _values(helm: Part, folder: str | None, cluster: Cluster) -> Iterator[Part]:
    """Yield the layers of a Helm source's values, lowest priority first: files, inline values, parameters."""
    is_optional = bool(helm["ignoreMissingValueFiles"].flag())
    for name in helm["valueFiles"].each():
        if (text := name.text() or "").startswith("$"):
            # `$ref/path` is relative to the root of another source's repository.
            yield cluster.workspace.values("", name.with_value(text.partition("/")[2]), is_optional=is_optional)
        elif folder is not None:
            yield cluster.workspace.values(folder, name, is_optional=is_optional, is_here=":" not in text)
        # A file inside a remote chart can't be read. Its `values.yaml` only holds the defaults.
        elif text != "values.yaml":
            yield name.with_value(UNKNOWN)
    yield from inline_documents(helm["valuesObject"] or helm["values"])
    yield from assignments(map(_parameter, helm["parameters"].each()))


def _parameter(parameter: Part) -> tuple[str, Part]:
    """Return the name and typed value of a Helm parameter. A value with a variable of Argo CD is unknown."""
    value = parameter["value"]
    if isinstance(value.value, str) and "$ARGOCD_" in value.value:
        value = value.with_value(UNKNOWN)
    elif isinstance(value.value, str) and value.value and not parameter["forceString"].flag():
        value = value.with_value(parse_scalar(value.value))
    return parameter["name"].text() or "", value


def _drop_ignored_replicas(spec: Part, build: Build) -> None:
    """Remove `spec.replicas` from the autoscaled objects whose count the Application ignores during a sync."""
    # A sync that respects `ignoreDifferences` does not reset the count that an autoscaler has chosen.
    if not any(option.text() == "RespectIgnoreDifferences=true" for option in spec["syncPolicy"]["syncOptions"].each()):
        return
    scaled_names = {resource.part["spec"]["scaleTargetRef"]["name"].text() for resource in build.resources}
    for ignored in spec["ignoreDifferences"].each():
        paths = [path.text() for key in ("jsonPointers", "jqPathExpressions") for path in ignored[key].each()]
        if not ({"/spec/replicas", ".spec.replicas"} & set(paths) or ignored["managedFieldsManagers"]):
            continue
        for index, resource in enumerate(build.resources):
            if ignored["kind"].text() not in (resource.kind, "*"):
                continue
            if ignored["name"].text() in (None, resource.name) and resource.name in scaled_names:
                build.resources[index] = resource.with_part(put(resource.part, "spec/replicas", spec.with_value(None)))
