"""The objects that a build has collected, and the patches that change them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.importers.expanders.helm.hooks import is_temporary_hook
from archlint.importers.expanders.kustomize.editing import put, with_entry, with_items
from archlint.importers.expanders.kustomize.merging import json_patch, misses_path, strategic_merge
from archlint.importers.expanders.kustomize.resources import Resource, is_plain, named_like
from archlint.importers.reading.expanded import placed
from archlint.importers.reading.extents import extent_of_values
from archlint.importers.selection.gaps import Gap
from archlint.production.documents import Document
from archlint.production.inputs import Inputs
from archlint.production.objects import DEFAULT
from archlint.production.parts import UNKNOWN, Fields, Part

BUILD_ADVICE = "pass the output of `kustomize build` to `--from kubernetes` in a separate run"
_GROUPS = {"Deployment": "apps", "StatefulSet": "apps", "DaemonSet": "apps", "CronJob": "batch", "Job": "batch"}
_OPTION_TO_CHANGE = {"metadata/name": "allowNameChange", "kind": "allowKindChange"}
REMOTE_BASE = "remote base"
PLUGIN = "Kustomize plug-in"


class Build(Struct):
    resources: list[Resource] = field(default_factory=list)
    paths: dict[str, None] = field(default_factory=dict)
    """The files and the folders of kustomizations and charts that went into it."""
    gaps: dict[Gap, None] = field(default_factory=dict)
    inputs: list[Inputs] = field(default_factory=list)
    """The inputs of the charts that the build installs."""
    documents: list[Document] = field(default_factory=list)
    """Its kustomizations, and what is in its files but can't be an object."""
    is_partial: bool = False
    """Whether some objects could not be read. A patch may be meant for one of those."""
    is_exact: bool = True
    """False if Kustomize itself would have other objects than these, such as a chart's with its tests."""
    configurations: list[Part] = field(default_factory=list)
    """The `configurations` files, which name further fields for the transformers."""
    lacks_configuration: bool = False
    schemas: list[str] = field(default_factory=list)
    """The texts of `openapi`. Lists of the custom kinds in them are merged. A text that was not found is empty."""
    variables: list[tuple[Part, Resource | None]] = field(default_factory=list)
    """Each entry of `vars` with its object. They are filled in last, when all names are final."""

    def include(self, other: Build) -> None:
        """Add the objects, gaps and settings of another build to this one."""
        self.resources += other.resources
        self.paths |= other.paths
        self.gaps |= other.gaps
        self.inputs += other.inputs
        self.documents += other.documents
        self.is_partial |= other.is_partial
        self.is_exact &= other.is_exact
        self.lacks_configuration |= other.lacks_configuration
        self.configurations += (part for part in other.configurations if part not in self.configurations)
        self.schemas += (text for text in other.schemas if text not in self.schemas)
        self.variables += (entry for entry in other.variables if entry not in self.variables)

    def add_release(self, documents: Iterable[Part]) -> None:
        """Add the objects of a Helm release, with its temporary hooks marked."""
        for document in documents:
            resource = Resource(document)
            resource.is_hook = is_temporary_hook(document)
            self.resources.append(resource)

    def set_aside(self) -> Build:
        """Return this build as a part of another environment: only its objects, and those are marked as aside."""
        resources = [Resource(resource.part, resource) for resource in self.resources]
        for resource in resources:
            resource.is_aside = True
        return Build(resources, is_exact=self.is_exact and not self.gaps)

    def configured(self, transformer: str) -> Iterator[Part]:
        """Yield the field specs that the build's `configurations` give for a transformer."""
        return (entry for configuration in self.configurations for entry in configuration[transformer].each())

    def twin(self) -> Resource | None:
        """Return the second of two objects with the same kind, namespace and name, or None if there is none."""
        by_key: dict[tuple[str, ...], Resource] = {}
        for resource in self.resources:
            if resource.is_aside:
                continue
            key = resource.group, resource.version, resource.kind, resource.namespace or DEFAULT, resource.name
            if resource.name and key in by_key:
                return resource
            by_key[key] = resource
        return None

    def lacks(self, gap: Gap) -> None:
        """Record a part that could not be read, which makes the build partial."""
        self.gaps[gap] = None
        self.is_partial = True

    def record_patch_of_unread_object(self, patch: Part) -> None:
        """Record the lines of a patch as input of each remote base and plugin of the build."""
        # The effect of a patch on an object that was not read is not known.
        distinct_gaps = {(gap.path, gap.key): gap for gap in self.gaps if gap.form in (REMOTE_BASE, PLUGIN)}
        for gap_of_unread_part in distinct_gaps.values():
            self.gaps[replace(gap_of_unread_part, fed_by=extent_of_values([patch]))] = None

    def doubt(self, *, replicas: bool) -> None:
        """Mark the fields that workloads leave out as unknown, after a change that could not be read.

        With `replicas`, their number of replicas becomes unknown too.
        """
        for index, resource in enumerate(self.resources):
            if (spec := resource.part["spec"])["template"].is_mapping:
                if replicas:
                    spec = with_entry(spec, "replicas", spec["replicas"].with_value(UNKNOWN))
                self.resources[index] = resource.with_part(with_entry(resource.part, "spec", _with_open_mappings(spec)))

    def patch(self, patch: Part, entry: Part) -> bool:
        """Apply a strategic merge or JSON patch to the target of its entry, or else to the object that it names.

        Return False if Kustomize would fail, because that object or a path in it does not exist.
        """
        target = entry["target"]
        if target.is_mapping:
            chosen = [resource for resource in self.resources if resource.is_target(target)]
        else:
            named = named_like(patch, self.resources)
            chosen = [named] if named else []
        # The target may be in a base that wasn't read.
        if not chosen and self.is_partial:
            self.record_patch_of_unread_object(patch)
            chosen = self._assume_target(patch, target)
        patched = {resource: self._patched(resource, patch, entry["options"]) for resource in chosen}
        # An object that the patch deletes maps to None.
        self.resources = [survivor for resource in self.resources if (survivor := patched.get(resource, resource))]
        is_json_patch = patch.is_list
        if is_json_patch and any(misses_path(resource.part, patch) for resource in chosen):
            return False
        # A `target` selector may match nothing without an error.
        return bool(chosen) or target.is_mapping

    def _patched(self, resource: Resource, patch: Part, options: Part) -> Resource | None:
        """Return the object with the patch applied, or None if the patch deletes it."""
        old = resource.part
        if patch.is_list:
            return resource.with_part(json_patch(old, patch))
        # An empty text is an `openapi` file that wasn't found, which may describe any kind.
        has_schema = any(not text or re.search(rf"kind\W+{re.escape(resource.kind)}\b", text) for text in self.schemas)
        new = strategic_merge(old, patch, merges_lists=resource.is_built_in or has_schema)
        if not new:
            return None
        # Restore the fields that identify the object, except those that the patch's options allow it to change.
        fixed_paths = ["apiVersion", "metadata/namespace"]
        fixed_paths += [path for path, option in _OPTION_TO_CHANGE.items() if not options[option].flag()]
        for path in fixed_paths:
            new = put(new, path, old.at(*path.split("/")))
        return resource.with_part(new)

    def assume(self, kind: str, name: Part, namespace: Part, version: str | None = None) -> Resource:
        """Add and return an object of which only the kind and name are known."""
        version = version or f"{_GROUPS.get(kind, '')}/v1".lstrip("/")
        part = name.with_value(UNKNOWN)
        for path, value in {"apiVersion": version, "kind": kind, "metadata/name": name}.items():
            part = put(part, path, placed(value, name.origin))
        self.resources.append(Resource(put(part, "metadata/namespace", namespace)))
        return self.resources[-1]

    def _assume_target(self, patch: Part, target: Part) -> list[Resource]:
        """Add the unread object that a patch targets, and return it in a list; empty if it is not identified."""
        kind, identity = (target["kind"], target) if target.is_mapping else (patch["kind"], patch["metadata"])
        # A regular expression doesn't identify a single object.
        if not (is_plain(kind.text()) and is_plain(identity["name"].text())):
            return []
        group = target["group"].text()
        version = patch["apiVersion"].text()
        if not version and group:
            version = f"{group}/{target['version'].text() or 'v1'}"
        if not version and kind.text() not in _GROUPS:
            return []  # a custom resource whose API group is unknown
        return [self.assume(kind.text() or "", identity["name"], identity["namespace"], version)]


def _with_open_mappings(part: Part) -> Part:
    """Return a copy in which the mappings down to the containers' resources may have further, unknown keys."""
    if part.is_list:
        return with_items(part, [_with_open_mappings(item) for item in part.each()])
    if not part.is_mapping:
        return part
    fields = Fields()
    fields.is_open = True
    for key, child in part.items():
        fields.put(key, _with_open_mappings(child) if key in ("template", "spec", "containers", "resources") else child)
    return part.with_value(fields)
