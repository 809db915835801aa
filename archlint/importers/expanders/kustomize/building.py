"""`kustomize build`, for each file and kustomization of a repository."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator

from archlint.importers.expanders.helm.releases import Charts
from archlint.importers.expanders.kustomize import replacements
from archlint.importers.expanders.kustomize.build import Build
from archlint.importers.expanders.kustomize.keys import with_canonical_keys
from archlint.importers.expanders.kustomize.layers import KustomizationLayer
from archlint.importers.expanders.kustomize.manifests import Manifests, objects_in
from archlint.importers.expanders.kustomize.resources import KUSTOMIZATION_NAMES, Resource
from archlint.importers.reading.placeholders import has_placeholders
from archlint.importers.selection.evidence import ReferencedPath
from archlint.importers.selection.gaps import Gap
from archlint.production.certainty import is_certain
from archlint.production.documents import unidentified_objects
from archlint.production.parts import Part

MAX_DEPTH = 40
MAX_WORK = 2_000_000
"""The limit of objects x steps that look at them, over all builds of a repository."""


class Builder:
    """Builds the kustomizations of a repository."""

    def __init__(self, manifests: Manifests, charts: Charts) -> None:
        self.manifests = manifests
        self._repository = manifests.repository
        self.charts = charts
        self._built: dict[str, Build] = {}
        self._kustomization_paths: dict[str, str | None] = {}
        self._entered_folders: list[str] = []
        self._work = 0

    def kustomization(self, folder: str) -> str | None:
        """Return the path of a folder's kustomization file, or None if it has none. The result is cached."""
        if folder not in self._kustomization_paths:
            self._kustomization_paths[folder] = self._find_kustomization(folder)
        return self._kustomization_paths[folder]

    def _find_kustomization(self, folder: str) -> str | None:
        """Return the path of a folder's kustomization file, or None if it has none or that is a Flux object."""
        paths = (posixpath.join(folder, name) for name in KUSTOMIZATION_NAMES)
        path = next(filter(self._repository.is_file, paths), None)
        first = self.manifests.first(path) if path else None
        return None if first and "fluxcd.io" in (first["apiVersion"].text() or "") else path

    def build(self, path: str) -> Build:
        """Return the finished objects of a file, or of a folder with a kustomization. The caller may change them."""
        return _finish(self.gathered(path))

    def gathered(self, path: str) -> Build:
        """Return a copy of the build of a file or folder as a base for another kustomization, with `vars` unfilled.

        `is_exact` is cleared if the objects may differ from Kustomize's: the file is excluded, or has placeholders.
        """
        if path not in self._built:
            build = Build(paths={path: None})
            if not self._repository.is_file(path) and self.kustomization(path):
                self.enter(build, path)
            elif not self._repository.keeps(ReferencedPath(path, "Kubernetes manifest", "overlay")):
                build.is_exact = False
            elif (documents := self.manifests.documents(path)) is not None:
                build.resources += map(Resource, objects_in(documents))
                build.documents += unidentified_objects(documents)
                build.is_exact = not has_placeholders(self._repository.open(path).text)
            else:
                build.lacks(self.manifests.gap(path, "Kubernetes manifest"))
            self._built[path] = build
        copy = Build()
        copy.include(self._built[path])
        return copy

    def apply(self, build: Build, spec: Part, folder: str, path: str) -> None:
        """Apply a kustomization, or the same fields of another tool's object, to a build. `path` is its file."""
        build.is_exact = False  # tools differ in how they treat a patch without a target
        KustomizationLayer(self, build, folder, path).apply(spec)
        _finish(build)

    def references(self, folder: str) -> Iterator[str]:
        """Yield the paths that a folder's kustomization names, without building it."""
        spec = self.manifests.first(self.kustomization(folder) or "")
        if not spec:
            return
        for text in _possible_paths(with_canonical_keys(spec, [])):
            # A generator's file may be written as `key=path`.
            if (path := self._repository.resolve(folder, text.rpartition("=")[2])) is not None:
                yield path

    def can_afford(self, steps: int) -> bool:
        """Count these steps of work, and return whether the total is still within MAX_WORK."""
        self._work += steps
        return self._work <= MAX_WORK

    def enter(self, build: Build, folder: str) -> None:
        """Apply the kustomization of a folder to a build. For a component, the build already has objects."""
        path = self.kustomization(folder) or folder
        build.paths |= {folder: None, path: None}
        documents = self.manifests.documents(path)
        if folder in self._entered_folders:
            build.lacks(Gap(path, "kustomization", "it includes itself", is_rejected=True))
        elif len(self._entered_folders) > MAX_DEPTH:
            build.lacks(Gap(path, "kustomization", f"it is nested more than {MAX_DEPTH} levels deep"))
        elif documents is None:
            build.lacks(self.manifests.gap(path, "kustomization"))
        elif documents:
            self._entered_folders.append(folder)
            build.is_exact &= is_certain(documents[0])
            KustomizationLayer(self, build, folder, path).read(documents[0])
            self._entered_folders.pop()


def _finish(build: Build) -> Build:
    """Fill in the build's `vars`, remove its local-config objects, and return it."""
    replacements.fill_in(build)
    build.resources = [
        resource
        for resource in build.resources
        if resource.part["metadata"]["annotations"]["config.kubernetes.io/local-config"].text() in (None, "false")
    ]
    return build


def _possible_paths(spec: Part) -> Iterator[str]:
    """Yield each one-line text in a kustomization's lists that may name a file or folder."""
    lists = "resources bases components patches patchesStrategicMerge patchesJson6902 replacements transformers"
    for key in (*lists.split(), "generators", "crds", "configurations", "configMapGenerator", "helmCharts"):
        for entry in spec[key].each():
            for part in (entry, entry["path"], entry["valuesFile"], *entry["files"].each()):
                if (text := part.text()) and "\n" not in text:
                    yield text
