"""Builds the objects and Helm releases that root modules of Terraform put into a cluster."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.common.yaml_scalars import parse_scalar
from archlint.files.paths import with_slashes
from archlint.importers.expanders.gitops.cluster import Cluster
from archlint.importers.expanders.gitops.roots import TERRAFORM
from archlint.importers.expanders.gitops.substitution import with_name
from archlint.importers.expanders.gitops.values import assignments
from archlint.importers.expanders.gitops.workspace import Workspace
from archlint.importers.expanders.hcl import MODULE_FILES
from archlint.importers.expanders.hcl.deployment import VARIABLES_ADVICE
from archlint.importers.expanders.hcl.disk import path_among
from archlint.importers.expanders.hcl.evaluated import take_for_cluster
from archlint.importers.expanders.hcl.kubernetes import RELEASE, ManifestInputs, documents_in, objects_of, without_links
from archlint.importers.expanders.hcl.resources import EvaluatedResource
from archlint.importers.expanders.helm.releases import Release
from archlint.importers.expanders.kustomize.build import Build
from archlint.importers.expanders.kustomize.manifests import objects_in
from archlint.importers.expanders.kustomize.resources import Resource
from archlint.importers.reading.expanded import placed
from archlint.importers.reading.extents import extent_of_declaration
from archlint.importers.selection.gaps import Gap
from archlint.production.certainty import is_certain
from archlint.production.inputs import Inputs
from archlint.production.model import WAY_THROUGH_CALLS
from archlint.production.parts import UNKNOWN, Part
from archlint.production.provenance import feed_at

_LOCAL_CHART = re.compile(r'\bchart *= *"(?:\$\{path\.module\}[/\\]++)?([\w./\\-]+)"')


def clusters(workspace: Workspace) -> Iterator[Cluster]:
    """Yield a cluster for each root module that deploys to Kubernetes."""
    by_module: dict[str, Cluster] = {}
    resources = take_for_cluster(workspace.repository)
    _mention_charts(resources, workspace)
    for resource in resources:
        path = workspace.repository.path_of(resource.origin.file)
        # The cluster's root is a file, because the folder may also be a chart or a kustomization.
        cluster = by_module.setdefault(resource.root, Cluster(workspace, path, TERRAFORM))
        is_release = resource.type == RELEASE
        build = cluster.rendered(_release(resource, workspace)) if is_release else _objects(resource, cluster)
        if resource.calls:
            _mark_calls(build, resource)
        cluster.add(build)
    yield from by_module.values()


def _mark_calls(build: Build, resource: EvaluatedResource) -> None:
    """Record in each object of a build which calls of modules lead to it."""
    # Only the origins matter, so each call is stored as an empty text at its location.
    call_chain = [placed("", origin) for origin in (*resource.calls, resource.origin)]
    for item in build.resources:
        item.part.value.put(WAY_THROUGH_CALLS, placed(call_chain, resource.origin))


def _mention_charts(resources: Sequence[EvaluatedResource], workspace: Workspace) -> None:
    """Mark each local chart that any `helm_release` names, so that it isn't read as a standalone chart.

    Such a chart is only deployed if the wanted environment has a release of it.
    """
    charts = [resource.body["chart"] for resource in resources if resource.type == RELEASE]
    if not charts or not all(is_certain(chart) and chart.text() for chart in charts):
        return  # a release with an unknown chart may install any of them
    repository = workspace.repository
    for path in repository.named(*MODULE_FILES):
        file = repository.file(path)
        if not file:
            continue
        for chart in _LOCAL_CHART.findall(file.text):
            workspace.charts.mention(posixpath.normpath(posixpath.join(posixpath.dirname(path), with_slashes(chart))))


def _objects(resource: EvaluatedResource, cluster: Cluster) -> Build:
    """Return the Kubernetes objects of a Terraform resource as a build. Record a gap if none is known."""
    objects = list(objects_in(objects_of(resource.type, resource.body, resource.ignored_anywhere)))
    inputs = resource.manifest_inputs or ManifestInputs()
    if not objects:
        reason = f"archlint can't tell which object '{resource.label}' creates"
        lines = extent_of_declaration(resource.body.origin).union(inputs.lines)
        subject = f"{resource.written_type}.{resource.label}"
        cluster.skip_generated(
            Gap(cluster.path_of(resource.body), TERRAFORM, reason, VARIABLES_ADVICE, name=subject, fed_by=lines)
        )
    resources = [Resource(with_name(part, _fallback_name(resource))) for part in objects]
    # Only an unknown object or a custom resource may be unread. Built-in workloads have no dot in their API group.
    custom_specs = [item.part["spec"] for item in resources if "." in item.group and item.part["spec"]]
    if resource.manifest_inputs:
        unread_parts = custom_specs if objects else [placed("", resource.origin)]
        cluster.inputs += _fingerprints(resource, unread_parts, inputs)
    return Build(resources, paths=dict.fromkeys(map(cluster.path_of, objects)))


def _fingerprints(resource: EvaluatedResource, parts: Sequence[Part], inputs: ManifestInputs) -> Iterator[Inputs]:
    """Yield a fingerprint of each part, so that the gate notices when an edit elsewhere changes an unread one."""
    unknown_inputs = [feed.fingerprint for feed in inputs.feeds]
    for index, part in enumerate(parts):
        fingerprint = feed_at(part.origin, (part.value, unknown_inputs)).fingerprint
        address = replace(resource.address, name=f"{resource.address.name}.{index}")
        yield Inputs(address, part.with_value(fingerprint), part.origin, is_rendered=True)


def _release(resource: EvaluatedResource, workspace: Workspace) -> Release:
    """Return the release that a `helm_release` resource of Terraform describes."""
    body = without_links(resource.body)
    name = _known_text(body["name"])
    namespace = _known_text(body["namespace"])
    chart = _known_text(body["chart"])
    source = _known_text(body["repository"])
    version = _known_text(body["version"])

    # A local chart's path is either `repository/chart` or `chart` alone.
    written_paths = [path for path in (posixpath.join(source, chart), chart) if path]
    paths = (path_among(workspace.repository, resource.folders, path) for path in written_paths)
    folder = next((path for path in paths if chart and path in workspace.charts.folders), None)
    if "://" in chart:
        source, _, chart = chart.rpartition("/")
    name = name or _fallback_name(resource)
    chart = posixpath.basename(chart.rstrip("/")) or name
    return Release(name, namespace, folder, chart, tuple(_values(body)), body["name"].origin, source, version)


def _known_text(part: Part) -> str:
    """Return a value's text, or "" if it is missing or partly unknown."""
    if not is_certain(part):
        return ""
    return part.text() or ""


def _values(body: Part) -> Iterator[Part]:
    """Yield the layers of a `helm_release`'s values, lowest priority first. An unknown layer may set anything."""
    for text in _items(body["values"]):
        yield from documents_in(text)[:1]
    pairs = []
    for key in ("set", "set_string", "set_list", "set_sensitive"):
        for entry in _items(body[key]):
            name = entry["name"].text()
            value = entry["value"]
            if key == "set_sensitive":
                value = value.with_value(UNKNOWN)
            elif key == "set_string" or entry["type"].text() == "string":
                value = value.with_value(value.text() or value.value)
            elif key == "set" and isinstance(value.value, str):
                value = value.with_value(parse_scalar(value.value))
            if name is not None:
                pairs.append((name, value))
            elif key != "set_sensitive":
                # An entry whose name is unknown may set any key.
                yield entry.with_value(UNKNOWN)
    yield from assignments(pairs)


def _items(part: Part) -> list[Part]:
    """Return the items of a list; an unknown list gives one unknown item."""
    return [part] if part.is_unknown else list(part.each())


def _fallback_name(resource: EvaluatedResource) -> str:
    """Return a name for an object whose name is not known, from the labels of its module and resource."""
    module_and_resource = resource.steps[-2:]
    labels = [label for label, _ in module_and_resource if label != "this"]
    return "-".join(labels).replace("_", "-") or "app"
