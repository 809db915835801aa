"""Records the plugins and generators of Argo CD that archlint can't run, with all that feeds them."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable

from archlint.importers.expanders.gitops.argo_plugins import FILE_NAME, nested_parts
from archlint.importers.expanders.gitops.cluster import Cluster
from archlint.importers.expanders.gitops.workspace import Workspace
from archlint.importers.expanders.kustomize.resources import Resource
from archlint.importers.expanders.possible_files import possible_files
from archlint.importers.reading.extents import Extent, extent_of_files, extent_of_values
from archlint.importers.selection.gaps import Gap
from archlint.knowledge.words import word_list
from archlint.production.parts import UNKNOWN_TEXT, Part

_PLUGIN_ADVICE = "commit the output of `argocd app manifests`, and deploy that folder without `plugin`"
_PLACEHOLDER = re.compile(rf"\{{\{{[^{{}}]*\}}\}}|\$\{{?\w+\}}?|{UNKNOWN_TEXT}")
_IMAGE_TAG = re.compile(r"(?:^|[._-])(?:image|tag|imagetag)$", re.IGNORECASE)


def skip_plugin(application: Resource, source: Part, folder: str | None, form: str, cluster: Cluster) -> None:
    """Record a gap for a source that a plugin renders, with the lines that feed the plugin.

    `form` is what reports call the gap. If it is "", the gap is only reported when those lines are edited.
    """
    spec = application.part["spec"]
    lines = _extent_of_plugin(_with_definitions(source["plugin"], cluster.workspace), folder, cluster.workspace)
    if form:
        lines |= _extent_without_image_tags([source, spec["destination"]])
    reason = "archlint doesn't run plugins"
    path = cluster.path_of(source["plugin"])
    cluster.skip_generated(Gap(path, form, reason, _PLUGIN_ADVICE, name=application.name, fed_by=lines))


def skip_discovered_plugin(application: Resource, source: Part, folder: str, form: str, cluster: Cluster) -> None:
    """Record a gap if Argo CD may render a source's folder with a plugin that it discovers by itself.

    `form` is what reports call the gap. It is "" if archlint can read the folder without the plugin.
    """
    workspace = cluster.workspace
    files = [path.removeprefix(f"{folder}/") for path in workspace.repository.below(folder)]
    matches = [(plugin, plugin.discovers(files)) for plugin in workspace.argo_plugins]
    # None means that only running the plugin would tell, so it may apply.
    definitions = [plugin.spec for plugin, is_match in matches if is_match is not False]
    # Argo CD can't render these languages itself, so a plugin must be installed from elsewhere.
    is_unreadable = bool(form)
    needs_plugin = is_unreadable and any(file.endswith(word_list("ending of a generator's source")) for file in files)
    if not definitions and not needs_plugin:
        return
    is_likely = needs_plugin or any(is_match for _, is_match in matches)
    input_folder = folder if is_unreadable or is_likely else None
    lines = _extent_of_plugin(definitions, input_folder, workspace)
    if is_unreadable:
        lines |= _extent_without_image_tags([source, application.part["spec"]["destination"]])
    reason = "Argo CD may render it with a discovered plugin, which archlint doesn't run"
    advice = "commit the output of `argocd app manifests`, and deploy that folder with `directory: {recurse: true}`"
    path = cluster.path_of(source["path"])
    # A gap without a form is only reported when its lines are edited.
    cluster.skip_generated(Gap(path, form if is_likely else "", reason, advice, name=application.name, fed_by=lines))


def extent_of_generator(generator: Part, application_set: Resource, cluster: Cluster) -> Extent:
    """Return the lines that decide a generator's Applications: its own, the template's, and the files they name."""
    workspace = cluster.workspace
    spec = application_set.part["spec"]
    template = spec["template"]
    parts = [generator, template["spec"], template["metadata"]["name"], spec["templatePatch"], spec["goTemplate"]]
    lines = _extent_without_image_tags(parts)
    for part in nested_parts(parts):
        if name := part["configMapRef"]["name"].text():
            config_map = workspace.lookup("ConfigMap", name)
            lines |= extent_of_values([config_map["data"]] if config_map else [])
        for entry in part["git"]["files"].each():
            lines |= _extent_of_paths(workspace.files(_as_glob(entry["path"])), workspace)
        for source in filter(None, (part["source"], *part["sources"].each())):
            lines |= _extent_of_source(source, workspace)
    return lines


def _extent_of_source(source: Part, workspace: Workspace) -> Extent:
    """Return the local files that the source in an ApplicationSet's template may deploy or take values from."""
    repository = workspace.repository
    folder = None
    # A generated URL names the repositories that the generator finds.
    if source["path"] and "*" not in _as_glob(source["repoURL"]):
        glob = _as_glob(source["path"])
        url = source["repoURL"].text() or ""
        folder = repository.resolve("", glob) if "*" in glob else workspace.folder(source["path"], url)
    paths = [] if folder is None else _deployment_files(folder, workspace)
    for name in source["helm"]["valueFiles"].each():
        if (name.text() or "").startswith(("$", "/")):
            # `$ref/path` and `/path` both start at the repository root.
            _, _, path_from_root = _as_glob(name).partition("/")
            paths += possible_files(repository, repository.resolve("", path_from_root))
        elif folder is not None:
            paths += possible_files(repository, repository.resolve(folder, _as_glob(name)))
    lines = _extent_of_paths(paths, workspace)
    if source["plugin"]:
        lines |= _extent_of_plugin(_with_definitions(source["plugin"], workspace), folder, workspace)
    return lines


def _extent_of_plugin(parts: list[Part], folder: str | None, workspace: Workspace) -> Extent:
    """Return a plugin's arguments and definition, the files that these name, and the files in its folder."""
    repository = workspace.repository
    lines = _extent_without_image_tags(parts)
    if folder is None:
        return lines
    paths = _deployment_files(folder, workspace)
    if folder:  # a plugin may run any language, but the root also has the application's code
        paths += possible_files(repository, f"{folder}/*")
    for part in nested_parts(parts):
        for name in FILE_NAME.findall(_as_glob(part)):
            paths += possible_files(repository, repository.resolve(folder, name))
    if any(path.endswith(".jsonnet") for path in paths):
        paths += repository.named("*.libsonnet")
    return lines | _extent_of_paths(paths, workspace)


def _with_definitions(plugin: Part, workspace: Workspace) -> list[Part]:
    """Return a source's `plugin` and the definitions that it may select. Without a name, Argo CD may discover any."""
    name = plugin["name"].text()
    return [plugin, *(defined.spec for defined in workspace.argo_plugins if name is None or defined.has_name(name))]


def _deployment_files(folder: str, workspace: Workspace) -> list[str]:
    """Return the deployment files in the folders that match a glob, and what their kustomizations include."""
    repository = workspace.repository
    endings = (*word_list("ending of a deployment file"), *word_list("ending of a generator's source"))
    paths = [path for path in possible_files(repository, posixpath.join(folder, "*")) if path.endswith(endings)]
    included = list(dict.fromkeys(map(posixpath.dirname, paths)))
    # The list grows as kustomizations add their references.
    for path in included:
        if repository.is_file(path):
            paths.append(path)
        elif kustomization := workspace.builder.kustomization(path):
            paths.append(kustomization)
            included += [reference for reference in workspace.builder.references(path) if reference not in included]
    return paths


def _extent_without_image_tags(parts: list[Part]) -> Extent:
    """Return the lines of the parts, except those that only set an image tag."""
    leaves = [part for part in nested_parts(parts) if not (part.is_mapping or part.is_list)]
    tags = [part for part in leaves if _IMAGE_TAG.search(str(part.name))]
    for part in nested_parts(parts):
        if _IMAGE_TAG.search(part["name"].text() or ""):
            # A parameter such as `{name: image.tag, value: v1}`.
            tags += part.values()
    tag_origins = {tag.origin for tag in tags}
    other_lines = extent_of_values(leaf for leaf in leaves if leaf.origin not in tag_origins)
    # A line that has both a tag and another value still counts.
    return (extent_of_values(parts) - extent_of_values(tags)) | other_lines


def _as_glob(part: Part) -> str:
    return "*" if part.is_unknown else _PLACEHOLDER.sub("*", part.text() or "")


def _extent_of_paths(paths: Iterable[str], workspace: Workspace) -> Extent:
    return extent_of_files(map(workspace.repository.location, paths))
