"""Applies one kustomization to a build, in Kustomize's order: resources, generators, components, transformers."""

from __future__ import annotations

import re
from collections.abc import Container, Iterator
from functools import partial
from typing import Protocol

from msgspec.structs import replace

from archlint.files.gitignore import Exclusion
from archlint.importers.expanders.helm.elsewhere import open_mapping
from archlint.importers.expanders.helm.releases import Charts, Release
from archlint.importers.expanders.kustomize import replacements, transformers
from archlint.importers.expanders.kustomize.build import BUILD_ADVICE, PLUGIN, REMOTE_BASE, Build
from archlint.importers.expanders.kustomize.editing import with_entry
from archlint.importers.expanders.kustomize.generators import files_of, generate
from archlint.importers.expanders.kustomize.keys import with_canonical_keys
from archlint.importers.expanders.kustomize.manifests import Manifests
from archlint.importers.expanders.kustomize.references import follow_names
from archlint.importers.expanders.kustomize.resources import KUSTOMIZATION_NAMES, Resource, is_plain
from archlint.importers.reading.expanded import placed
from archlint.importers.reading.extents import extent_of_block, extent_of_files, extent_of_values
from archlint.importers.reading.rewritten import embedded
from archlint.importers.selection.gaps import Gap, key_of_location
from archlint.knowledge.auxiliary_parts import is_auxiliary
from archlint.production.certainty import is_certain
from archlint.production.documents import KUSTOMIZATION, Document
from archlint.production.parts import UNKNOWN, Part, SourceError, SourceFile

_USUAL_OBJECTS = 2_000
_STEPS_OF_AN_OBJECT = 100
"""Each layer walks through all values of each object. That counts for the objects beyond those of a usual build."""
_INGRESS_NGINX = re.compile(r"github[\w.]{0,20}[:/]kubernetes/ingress-nginx\b.{0,200}/deploy/static/")
_BUILT_IN = {
    "PatchTransformer": ("patches", ""),
    "PatchJson6902Transformer": ("patchesJson6902", ""),
    "PatchStrategicMergeTransformer": ("patchesStrategicMerge", "paths patches"),
    "ReplacementTransformer": ("replacements", "replacements"),
    "HelmChartInflationGenerator": ("helmCharts", ""),
    "ConfigMapGenerator": ("configMapGenerator", ""),
    "SecretGenerator": ("secretGenerator", ""),
}
"""Plug-ins that come with Kustomize: the kustomization field that does the same, and the keys that hold its entries."""
_HARMLESS = ("annotation", "label", "sops", "secret", "hashtransformer")
"""Words in the kinds of plug-ins, and in the names of patches, that neither add nor change workloads."""
_NOT_READ = ("crds", "helmChartInflationGenerator")
_IDENTITY = (("kind",), ("metadata", "name"))
_REMOTE = ("git@", "git::", "github.com", "gitlab.com", "bitbucket.org")


class Builder(Protocol):
    manifests: Manifests

    @property
    def charts(self) -> Charts: ...

    def kustomization(self, folder: str) -> str | None: ...

    def gathered(self, path: str) -> Build: ...

    def enter(self, build: Build, folder: str) -> None: ...

    def can_afford(self, steps: int) -> bool: ...


def _ingress_nginx(base: Part) -> Resource:
    """Return a placeholder for the controller that ingress-nginx's manifests install: only its name and image."""
    container = open_mapping({"name": "controller", "image": "registry.k8s.io/ingress-nginx/controller"}, base.origin)
    spec = open_mapping({"template": {"spec": open_mapping({"containers": [container]}, base.origin)}}, base.origin)
    metadata = {"name": "ingress-nginx-controller", "namespace": "ingress-nginx"}
    fields = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": spec}
    return Resource(placed(fields, base.origin))


class KustomizationLayer:
    """One kustomization that is applied to a build. `path` is its file, and its paths are relative to `folder`."""

    def __init__(self, builder: Builder, build: Build, folder: str, path: str) -> None:
        self._builder = builder
        self._build = build
        self._folder = folder
        self._path = path
        self._repository = builder.manifests.repository

    def read(self, kustomization: Part) -> None:
        """Check the keys of a real kustomization file and apply it. Other tools' similar fields use `apply`."""
        unknown_keys: list[tuple[str, Part]] = []
        spec = with_canonical_keys(kustomization, unknown_keys)
        self._build.documents.append(Document(KUSTOMIZATION, spec))
        for holder, part in unknown_keys:  # Kustomize accepts any key in a patch's `options`
            self._add_gap(
                f"line {part.origin.place.line} has an unknown key{_name_suffix(part)}", is_rejected=holder != "options"
            )
        for key in filter(spec.__getitem__, _NOT_READ):
            self._add_gap(f"archlint doesn't support `{key}`", BUILD_ADVICE)
        self.apply(spec)
        # An unknown key may have been meant to change any workload.
        if unknown_keys:
            self._build.doubt(replicas=True)
        if self._build.is_exact and (duplicate := self._build.twin()):
            self._report_build_failure(
                f"it has a duplicate {duplicate.kind}{_name_suffix(duplicate.part['metadata']['name'], is_key=False)}"
            )

    def apply(self, spec: Part) -> None:
        """Collect the resources of a kustomization into the build, then run its transformers."""
        self._collect_resources(spec)
        # Transformers walk every object, which is only charged for unusually large builds.
        excess_objects = max(0, len(self._build.resources) - _USUAL_OBJECTS)
        self._spend(_STEPS_OF_AN_OBJECT * excess_objects)
        self._transform(spec)

    def _collect_resources(self, spec: Part) -> None:
        """Add the kustomization's resources, generated objects, charts and components to the build."""
        build = self._build
        others = self._other_environments(spec)
        for entry in self._list_entries(spec, "resources", "bases"):
            if (path := self._local_path(entry)) is not None:
                included = self._builder.gathered(path)
                build.include(included.set_aside() if path in others else included)
            elif _INGRESS_NGINX.search(entry.text() or ""):
                # Remote bases aren't fetched, but this one is known to install an ingress controller.
                build.resources.append(_ingress_nginx(entry))
        self._load_configurations(spec)
        for kind, key in (("ConfigMap", "configMapGenerator"), ("Secret", "secretGenerator")):
            for entry in self._list_entries(spec, key):
                self._generate(kind, entry, spec["generatorOptions"])
        for entry in self._list_entries(spec, "helmCharts"):
            self._render_chart(entry, spec)
        self._run_plug_ins(spec, "generators")
        for entry in self._list_entries(spec, "components"):
            if (path := self._local_path(entry)) is None:
                # An unread component may patch any workload, so the fields that they leave out become unknown.
                build.doubt(replicas=False)
            elif self._repository.allows(path):
                self._builder.enter(build, path)

    def _other_environments(self, spec: Part) -> Container[str]:
        """Return the folders that the kustomization includes for other environments, next to the wanted one."""
        texts = (entry.text() or "" for key in ("resources", "bases") for entry in spec[key].each())
        paths = (self._repository.resolve(self._folder, text) for text in texts if not text.endswith((".yaml", ".yml")))
        folders = [path for path in paths if path and self._repository.is_folder(path)]
        return self._repository.other_environments_among(folders, self._folder, "kustomization")

    def _generate(self, kind: str, entry: Part, options: Part) -> None:
        """Run a generator of a ConfigMap or Secret, and report it if it changes an object that does not exist."""
        name_matches = (
            resource.kind == kind and resource.was_named(entry["name"].text() or "")
            for resource in self._build.resources
        )
        if entry["behavior"].text() in ("merge", "replace") and not any(name_matches):
            self._report_missing_target(
                entry["name"], f"line {entry.origin.place.line} changes a {kind} that doesn't exist"
            )
        generate(self._build, kind, entry, options, self._open_file)
        if kind == "ConfigMap":  # a pipeline usually writes the files of a Secret
            for name, place in files_of(entry):
                self._report_if_absent(name, place)

    def _report_if_absent(self, name: str, place: Part) -> None:
        """Record that Kustomize fails for a generator's missing file, unless git ignores it as a generated one."""
        path = self._repository.resolve(self._folder, name)
        if path is None or self._repository.is_file(path) or _has_variable(place):
            return
        gap = self._missing_path_gap(place.with_value(name), path, "kustomization")
        if gap.is_rejected and not Exclusion().leaves_out_path_or_parent(self._repository.real(path)):
            self._build.gaps[replace(gap, fed_by=extent_of_values([place]))] = None

    def _transform(self, spec: Part) -> None:
        """Apply the kustomization's patches, namespace, name affixes, labels, replicas, images and replacements."""
        build = self._build
        self._apply_patches(spec, "patchesStrategicMerge", "patches")
        transformers.set_namespace(build, spec["namespace"])
        transformers.rename(build, spec["namePrefix"], spec["nameSuffix"])
        self._apply_labels_and_annotations(spec)
        self._apply_patches(spec, "patchesJson6902")
        for entry in self._list_entries(spec, "replicas"):
            if not transformers.set_replicas(build, entry):
                self._report_missing_target(
                    entry["name"], f"the `replicas` entry on line {entry.origin.place.line} matches no workload"
                )
        transformers.set_images(build, spec["images"])
        transformers.set_images(build, spec["imageTags"])
        self._apply_replacements(spec)
        self._run_plug_ins(spec, "transformers")
        follow_names(build)
        for entry in self._list_entries(spec, "vars"):
            replacements.declare(build, entry)

    def _add_gap(self, reason: str, advice: str = "", *, is_rejected: bool = False) -> None:
        """Record a gap: something in this kustomization that was not read, or that Kustomize rejects."""
        self._build.gaps[Gap(self._path, "kustomization", reason, advice, is_rejected)] = None

    def _report_build_failure(self, reason: str) -> None:
        """Record that Kustomize fails here, but only if the build is known to have the same objects as Kustomize."""
        if self._build.is_exact and not self._build.gaps:
            self._add_gap(reason, is_rejected=True)

    def _report_missing_target(self, wanted: Part, reason: str) -> None:
        """Record that a patch or count found no object. If names have variables, mark the workloads unknown instead."""
        parts = (wanted, *(resource.part for resource in self._build.resources))
        # It may find an object once a pipeline has filled in the names.
        if any(_has_variable(part.at(*keys) if part.is_mapping else part) for part in parts for keys in _IDENTITY):
            self._build.doubt(replicas=True)
        else:
            self._report_build_failure(reason)

    def _load_configurations(self, spec: Part) -> None:
        """Add the kustomization's `configurations` files and `openapi` schema to the build."""
        for entry in self._list_entries(spec, "configurations"):
            path = self._local_path(entry)
            documents = None if path is None else self._builder.manifests.documents(path)
            self._build.configurations += documents or ()
            self._build.lacks_configuration |= documents is None
        if name := spec["openapi"]["path"].text():
            file = self._open_file(name)
            self._build.schemas.append(file.text if file else "")

    def _list_entries(self, spec: Part, *keys: str) -> Iterator[Part]:
        """Yield the entries of the lists under these keys, as long as the limit of work allows."""
        for entry in (entry for key in keys for entry in spec[key].each() if entry):
            if not self._spend(100 + len(self._build.resources)):
                return
            yield entry

    def _spend(self, steps: int) -> bool:
        """Count the steps, and return whether they fit the limit of work. If not, give the build up."""
        if self._builder.can_afford(steps):
            return True
        self._build.resources.clear()
        self._build.lacks(Gap(self._path, "kustomization", "its build is too large", BUILD_ADVICE))
        return False

    def _local_path(self, entry: Part) -> str | None:
        """Return the repository path of an entry. If it is remote or missing, record a gap and return None."""
        text = entry.text() or ""
        path = self._repository.resolve(self._folder, text) if text else None
        if path is not None and (self._repository.is_file(path) or self._builder.kustomization(path)):
            if "\\" in text:
                message = f"the Kustomize path `{text}` only works on Windows. Use forward slashes"
                self._repository.note(message, entry.origin, kind="windows-path")
            return path
        if "://" in text or text.startswith(_REMOTE):
            lines = extent_of_block(entry.origin)
            reason = "archlint doesn't fetch remote files"
            gap = Gap(self._path, REMOTE_BASE, reason, BUILD_ADVICE, fed_by=lines, key=key_of_location(text))
            self._build.lacks(replace(gap, is_auxiliary=is_auxiliary("base", text.partition("?")[0])))
        else:
            self._build.lacks(self._missing_path_gap(entry, path, "kustomization"))
        return None

    def _missing_path_gap(self, entry: Part, path: str | None, form: str) -> Gap:
        """Return the gap for an entry whose path was not found."""
        is_folder = path is not None and self._repository.is_folder(path)
        problem = "a folder without a kustomization" if is_folder else "a path that is not in the repository"
        # Kustomize may still find a path that lies outside the repository, or that the search excludes.
        is_absent = path is not None and is_certain(entry) and self._repository.is_absent(path, KUSTOMIZATION_NAMES)
        reason = f"line {entry.origin.place.line} refers to {problem}"
        return Gap(self._path, form, reason, is_rejected=is_absent, key=key_of_location(entry.text()))

    def _open_file(self, name: str) -> SourceFile | None:
        """Return the file with this path from the kustomization's folder, or None if it does not exist."""
        path = self._repository.resolve(self._folder, name)
        return None if path is None else self._repository.file(path)

    def _documents(self, name: Part, inline: Part) -> tuple[Part, ...]:
        """Return the documents that are `inline`, or else in the file `name`. If that fails, record a gap."""
        if inline.is_mapping or inline.is_list:
            return (inline,)
        if inline:
            try:
                documents = embedded(inline)
                if all(part.is_mapping or part.is_list for part in documents):
                    return documents
                raise SourceError(self._path, "it isn't a mapping or a list")
            except SourceError as error:
                gap = Gap(
                    self._path,
                    "patch",
                    f"the patch on line {inline.origin.place.line} can't be read because {error}",
                    BUILD_ADVICE,
                )
        elif (path := self._repository.resolve(self._folder, name.text() or "")) and self._repository.is_file(path):
            self._build.paths[path] = None
            if not self._repository.allows(path):
                return ()
            file_documents = self._builder.manifests.documents(path)
            if file_documents is not None:
                return file_documents
            gap = self._builder.manifests.gap(path, "patch")
        else:
            gap = self._missing_path_gap(name, path, "patch")
        self._build.gaps[gap] = None
        # An unread patch may change any workload, unless its name suggests labels, annotations or secrets.
        if not any(word in (name.text() or "").lower() for word in _HARMLESS):
            self._build.doubt(replicas=True)
        return ()

    def _inline_or_file_documents(self, entry: Part) -> tuple[Part, ...]:
        """Return the documents of an entry that is either inline YAML or the path of a file."""
        is_inline = entry.is_mapping or "\n" in (entry.text() or "") or ": " in (entry.text() or "")
        return self._documents(entry, entry if is_inline else entry.with_value(None))

    def _apply_patches(self, spec: Part, *keys: str) -> None:
        """Apply the patches listed under these keys, and report those whose target doesn't exist."""
        for entry in self._list_entries(spec, *keys):
            # An item is either a mapping with `path` or `patch`, or the patch itself, inline or as a file name.
            is_entry = entry.is_mapping and not entry["kind"].text()
            if is_entry:
                patches = self._documents(entry["path"], inline=entry["patch"] or entry["jsonOp"])
            else:
                patches = self._inline_or_file_documents(entry)
            for patch in patches:
                if not self._build.patch(patch, entry):
                    reason = f"the patch on line {entry.origin.place.line} targets a path or object that doesn't exist"
                    self._report_missing_target(patch, reason)
            if _has_variable(entry["target"]):  # it may select any workload
                self._build.doubt(replicas=True)

    def _apply_labels_and_annotations(self, spec: Part) -> None:
        for entry in self._list_entries(spec, "labels"):
            selectors = bool(entry["includeSelectors"].flag())
            templates = bool(entry["includeTemplates"].flag())
            transformers.add_labels(self._build, entry["pairs"], selectors=selectors, templates=templates)
            transformers.add_at(self._build, entry["pairs"], entry["fields"].each())
        transformers.add_labels(self._build, spec["commonLabels"], selectors=True, templates=True)
        transformers.add_annotations(self._build, spec["commonAnnotations"])

    def _apply_replacements(self, spec: Part) -> None:
        for entry in self._list_entries(spec, "replacements"):
            for document in self._inline_or_file_documents(entry["path"] or entry):
                for replacement in list(document.each()) or [document]:
                    if not replacements.replace(
                        self._build, with_canonical_keys(replacement, unknown=[], holder="replacements")
                    ):
                        self._report_build_failure(
                            f"the replacement on line {entry.origin.place.line} uses a source that doesn't exist"
                        )

    def _run_plug_ins(self, spec: Part, key: str) -> None:
        """Run each plug-in that the kustomization lists under `key`: `generators` or `transformers`."""
        for entry in self._list_entries(spec, key):
            folder = self._repository.resolve(self._folder, entry.text() or "")
            if folder is not None and self._builder.kustomization(folder):
                configurations = [resource.part for resource in self._builder.gathered(folder).resources]
            else:
                configurations = list(self._inline_or_file_documents(entry))
            for part in configurations:
                self._run_plug_in(part, key, entry)

    def _run_plug_in(self, part: Part, key: str, listed_at: Part) -> None:
        """Apply the configuration of a built-in plug-in. For any other that may affect workloads, record a gap."""
        kind = part["kind"].text() or ""
        if kind in _BUILT_IN:
            self._apply_as_field(part, kind)
            return
        was_applied = transformers.run(self._build, part)
        if was_applied or any(word in kind.lower() for word in _HARMLESS):
            return

        # Any field of the kustomization may change the objects that a generator makes.
        kustomization = [self._repository.location(self._path)] if key == "generators" else []
        lines = extent_of_values([listed_at, part]) | extent_of_files([*kustomization, *self._files_named_in(part)])
        reason = "archlint doesn't run plugins"
        name = f"{kind} {part['metadata']['name'].text() or ''}"
        self._build.lacks(Gap(self._path, PLUGIN, reason, BUILD_ADVICE, fed_by=lines, key=name))
        if key == "transformers":  # it may have changed any workload
            self._build.doubt(replicas=True)

    def _apply_as_field(self, plugin: Part, kind: str) -> None:
        """Apply a built-in plugin as the equivalent kustomization field, such as `patches` for PatchTransformer."""
        field, entry_keys = _BUILT_IN[kind]
        settings = with_entry(plugin, "kind", plugin.with_value(None))
        if kind.endswith(("MapGenerator", "SecretGenerator")):
            for key in ("name", "namespace"):
                settings = with_entry(settings, key, plugin[key] or plugin["metadata"][key])
        # Some plugins list the field's entries under keys of their own. The others are one entry themselves.
        entries = [plugin[key] for key in entry_keys.split()] if entry_keys else [settings]
        for entry in entries:
            if entry:
                self.apply(placed({field: entry if entry.is_list else [entry]}, plugin.origin))

    def _files_named_in(self, part: Part) -> Iterator[str]:
        """Yield the absolute path of each file that a value in a plugin's configuration names."""
        text = part.text()
        path = self._repository.resolve(self._folder, text) if text else None
        if path and self._repository.is_file(path):
            yield self._repository.location(path)
        for child in (*part.values(), *part.each()):
            yield from self._files_named_in(child)

    def _render_chart(self, entry: Part, spec: Part) -> None:
        """Render the Helm chart of a `helmCharts` entry and add its objects to the build."""
        charts = self._builder.charts
        name = entry["name"].text() or ""
        resolve = partial(self._repository.resolve, self._folder)
        home = spec["helmGlobals"]["chartHome"].text() or "charts"
        folders = (resolve(f"{home}/{name}"), resolve(f"{home}/{name}-{entry['version'].text()}/{name}"))
        chart = next((folder for folder in folders if folder in charts.folders), None)

        def values_file(file_name: Part) -> Part:
            """Return the contents of the named values file, or an unknown value if it is missing."""
            path = resolve(file_name.text() or "")
            return (None if path is None else charts.values(path)) or file_name.with_value(UNKNOWN)

        values = [values_file(entry["valuesFile"])] if entry["valuesFile"] else []
        values.append(entry["valuesInline"])
        if entry["valuesInline"] and (merge_mode := entry["valuesMerge"].text()) in ("merge", "replace"):
            # With `merge`, the values file overrides the inline values. With `replace`, only the inline values count.
            has_values_file = len(values) > 1
            chart_defaults = None if chart is None or has_values_file else charts.values(f"{chart}/values.yaml")
            if merge_mode == "replace":
                values = [entry["valuesInline"]]
            else:
                values.reverse()
                if chart_defaults:
                    values.append(chart_defaults)
        if entry["nameTemplate"]:
            self._add_gap("archlint doesn't support `nameTemplate`", BUILD_ADVICE)
        values += map(values_file, entry["additionalValuesFiles"].each())
        namespace = entry["namespace"].text() or spec["namespace"].text() or ""
        release = Release(
            name=entry["releaseName"].text() or name,
            namespace=namespace,
            chart=chart,
            chart_name=name,
            values=tuple(filter(None, values)),
            origin=entry.origin,
            source=entry["repo"].text() or "",
            version=entry["version"].text() or "",
        )
        self._build.add_release(charts.render(release, self._build.inputs))
        self._build.is_exact = False


def _has_variable(part: Part) -> bool:
    """Return whether the part is uncertain, or it or one of its values has a `${...}` variable."""
    return not is_certain(part) or any("${" in (candidate.text() or "") for candidate in (part, *part.values()))


def _name_suffix(part: Part, *, is_key: bool = True) -> str:
    """Return ": `NAME`" with the part's key or text for a message, or "" if that could hold a secret."""
    text = str(part.name) if is_key else part.text()
    return f": `{text}`" if is_plain(text) else ""
