"""Renders the releases of helmfiles. It runs no hook or `exec`, and asks no secret store."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Sequence
from functools import partial

from archlint.common.yaml_scalars import parse_scalar
from archlint.files.paths import with_slashes
from archlint.importers.expanders.gitops.cluster import Cluster
from archlint.importers.expanders.gitops.values import assignments
from archlint.importers.expanders.gitops.workspace import Workspace
from archlint.importers.expanders.helm.chart_marks import charts_named
from archlint.importers.expanders.helm.releases import Release
from archlint.importers.expanders.kustomize.build import Build
from archlint.importers.expanders.kustomize.editing import mapped, with_entry, with_items
from archlint.importers.expanders.kustomize.transformers import set_namespace
from archlint.importers.reading.expanded import as_undecided, merged, placed
from archlint.importers.selection.evidence import Environment
from archlint.importers.selection.gaps import Gap, key_of_location
from archlint.production.certainty import is_certain
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Part

FORM = "helmfile"
MAX_STATES = 500
_NAMES = ("*.yaml", "*.yml", "*.yaml.gotmpl", "*.yml.gotmpl")
_RENDER_ADVICE = "pass the output of `helmfile template` to `--from kubernetes` in a separate run"
_DEFAULT = "default"


def roots(workspace: Workspace) -> list[str]:
    """Return the helmfiles of the wanted environment, the outermost first, because it may include the others."""
    repository = workspace.repository
    files = {path: repository.file(path) for path in repository.named(*_NAMES)}
    paths = [path for path, file in files.items() if file and _is_helmfile(path, file.text)]
    repository.claim(paths)
    return sorted(repository.select(paths, FORM), key=lambda path: (path.count("/"), len(path), path))


def _is_helmfile(path: str, text: str) -> bool:
    """Return whether a file is a helmfile, by its name or by keys that only helmfile has."""
    folder, name = posixpath.split(path)
    if "helmfile" in name or posixpath.basename(folder) == "helmfile.d":
        return any(key in text for key in ("releases:", "helmfiles:", "bases:"))
    # `helmfile -f` accepts any file name.
    text = f"\n{text}"
    return "\nreleases:" in text and " chart:" in text and ("\nhelmDefaults:" in text or "\nrepositories:" in text)


def deploy(workspace: Workspace, root: str) -> Cluster:
    """Return a cluster with the objects of all releases of a helmfile."""
    cluster = Cluster(workspace, root, FORM)
    _Helmfile(cluster, root, environment=None, inherited_values=[]).deploy()
    return cluster


class _Helmfile:
    """One helmfile with its bases. `environment` and `inherited_values` come from a helmfile that includes it."""

    def __init__(self, cluster: Cluster, path: str, environment: str | None, inherited_values: Sequence[Part]) -> None:
        self._cluster = cluster
        self._workspace = cluster.workspace
        self._path = path
        self._folder = posixpath.dirname(path)
        self._environment = environment
        self._inherited_values = inherited_values
        self._empty_part = Part(cluster.workspace.repository.open(path), None, (0, 0), (0, 0))
        self._state = placed({}, self._empty_part.origin)
        self._values = self._state
        self._loaded_paths: set[str] = set()
        self._repositories: list[Part] = []
        self._gaps: dict[Gap, None] = {}
        self._depth = 0

    def deploy(self) -> None:
        """Load the helmfile for the wanted environment, and add its releases and included helmfiles to the cluster."""
        self._update_values()
        self._load(self._path)
        # The first load shows which environments exist. If one other than `default` is wanted, start again with it.
        if self._environment is None and (chosen := self._chosen_environment()) != _DEFAULT:
            if chosen is None:
                self._mention_charts()
            else:
                _Helmfile(self._cluster, self._path, chosen, self._inherited_values).deploy()
            return
        self._cluster.gaps |= self._gaps
        for entry in self._state["helmfiles"].each():
            self._include(entry)
        for release in self._state["releases"].each():
            self._install(self._resolve_release(release))

    def _mention_charts(self) -> None:
        """Mark the charts of all releases as deployed by another environment."""
        for release in self._state["releases"].each():
            self._mention_chart(self._resolve_release(release))

    def _mention_chart(self, release: Part) -> None:
        """Mark the local chart of a release as deployed by another environment, which has its own values."""
        charts = self._workspace.charts
        chart = release["chart"].text() or ""
        folder = self._workspace.repository.resolve(self._folder, chart)
        local_chart = folder if folder in charts.folders else charts.published(chart)
        if local_chart is not None:
            charts.mention(local_chart)

    def _chosen_environment(self) -> str | None:
        """Return the name of the helmfile environment to deploy, or None if it has only other environments."""
        names = [name for name, _ in self._state["environments"].items()]
        repository = self._workspace.repository
        if not names:  # the files that it reads may still be named after environments
            helmfile_text = self._empty_part.file.text
            return repository.wanted.name if ".Environment.Name" in helmfile_text else _DEFAULT
        if chosen := repository.choose(names):
            return chosen
        if _DEFAULT in names:
            return _DEFAULT
        if chosen := repository.choose(names, or_any=True):
            return chosen
        allowed = repository.keep(Environment(self._path, FORM, name) for name in names)
        return allowed[0].name if allowed else None

    def _load(self, path: str) -> None:
        """Read a helmfile or base into the state, once."""
        file = self._workspace.repository.file(path)
        if file is None or path in self._loaded_paths:
            return
        self._loaded_paths.add(path)
        self._cluster.paths[path] = None
        documents = self._documents(path)
        index = 0
        # Each document is rendered with the values of those before it, and of its own `environments`.
        while documents and index < len(documents):
            previous_values = self._values
            self._merge_keys(documents[index], ("environments", "values", "bases"))
            if self._values.value != previous_values.value:
                documents = self._documents(path)
            if documents and index < len(documents):
                document = documents[index]
                self._merge_keys(document, ("releases", "helmfiles", "templates", "namespace"))
                self._repositories += document["repositories"].each()
            index += 1
        if documents is None:
            self._gaps[Gap(path, FORM, "it doesn't render to valid YAML", _RENDER_ADVICE)] = None

    def _merge_keys(self, document: Part, keys: Sequence[str]) -> None:
        """Merge these keys of a document into the state. `bases` are loaded, and lists are appended."""
        for key in keys:
            value = document[key]
            if not value:
                continue
            if key == "bases":
                for base in value.each():
                    self._load(self._workspace.path(self._folder, base.text() or "") or "")
            elif value.is_unknown:
                reason = f"its `{key}` setting depends on values that no file sets"
                self._gaps[Gap(self._path, FORM, reason, _RENDER_ADVICE, key=key)] = None
            elif value.is_list:
                items = [*self._state[key].each(), *value.each()]
                self._state = with_entry(self._state, key, with_items(value, items))
            else:
                self._state = with_entry(self._state, key, merged(self._state[key], value))
        if "values" in keys and (document["values"] or document["environments"]):
            self._update_values()

    def _update_values(self) -> None:
        """Compute the state values again from `values`, the environment's values and secrets, and inherited values."""
        environment = self._state["environments"][self._environment or _DEFAULT]
        entries = (*self._state["values"].each(), *environment["values"].each(), *environment["secrets"].each())
        self._values = placed({}, self._empty_part.origin)
        for entry in (*entries, *self._inherited_values):
            for values in self._values_of(entry):
                if values.is_mapping:
                    self._values = merged(self._values, values)

    def _template_data(self, release: Part | None = None, *, has_values: bool = True) -> Part:
        """Return what templates see: `.Environment`, `.Values`, `.StateValues` and, for a release, `.Release`."""
        values = self._values if has_values else UNKNOWN
        environment = {"Name": self._environment or _DEFAULT, "Values": values}
        data: dict[str, object] = {"Environment": environment, "Values": values, "StateValues": values}
        if release is not None:
            data["Release"] = {key.title(): release[key] for key in ("name", "namespace", "chart", "labels")}
        return placed(data, self._empty_part.origin)

    def _documents(self, path: str, release: Part | None = None) -> tuple[Part, ...] | None:
        """Return the YAML documents of a file, rendered first if it is a template; None if they cannot be read."""
        file = self._workspace.repository.file(path)
        if file is None or "{{" not in file.text:
            return self._workspace.manifests.documents(path)
        return self._workspace.charts.templates.documents(file, self._template_data(release))

    def _values_of(self, entry: Part, release: Part | None = None) -> Iterator[Part]:
        """Yield the values of one entry of `values`, which is a mapping or the name or glob of files."""
        name = entry.text()
        if name is None:
            yield entry
            return
        for path in self._paths(name):
            self._workspace.repository.claim([path])
            self._cluster.values_files.add(path)
            if path.endswith(".gotmpl") and self._workspace.repository.allows(path):
                documents = self._documents(path, release)
                yield from [entry.with_value(UNKNOWN)] if documents is None else documents
            else:
                yield self._workspace.values("", entry.with_value(path))
        # A file that archlint can't reach has unknown values. Any other missing file is optional, or stops helmfile.
        is_remote = "://" in name or "::" in name
        may_be_outside = with_slashes(name).startswith("../")
        if not self._paths(name) and (is_remote or may_be_outside or UNKNOWN_TEXT in name):
            yield entry.with_value(UNKNOWN)

    def _paths(self, name: str) -> list[str]:
        """Return the existing files that a name or glob means, relative to this helmfile."""
        if "*" in name:
            return self._workspace.files(posixpath.join(self._folder, with_slashes(name)))
        path = self._workspace.path(self._folder, name)
        return [path] if path else []

    def _include(self, entry: Part) -> None:
        """Deploy the helmfiles that an entry of `helmfiles` names, with the entry's values."""
        location = entry.text() or entry["path"].text() or ""
        paths = self._paths(location)
        if not paths or len(self._cluster.paths) > MAX_STATES:
            self._cluster.skip_declaration(
                entry, FORM, "an included helmfile can't be read", _RENDER_ADVICE, key=key_of_location(location)
            )
            return
        passed_values = [part for values in entry["values"].each() for part in self._values_of(values)]
        for path in paths:
            # A helmfile may be included again with other values. The depth limit ends cycles.
            should_deploy = path not in self._cluster.paths or (passed_values and self._depth < 5)
            if should_deploy and self._workspace.repository.file(path):
                nested = _Helmfile(self._cluster, path, self._environment, passed_values)
                nested._depth = self._depth + 1
                nested.deploy()

    def _resolve_release(self, release: Part) -> Part:
        """Return the release with the fields that it inherits, and with the templates in its fields filled in."""
        for parent in list(release["inherit"].each()) or [release["inherit"]]:
            left_out = [key.text() for key in parent["except"].each()]
            for key, part in self._state["templates"][parent["template"].text() or ""].items():
                if key in left_out:
                    continue
                if part.is_list and (not release[key] or release[key].is_list):
                    release = with_entry(release, key, with_items(part, [*part.each(), *release[key].each()]))
                elif not release[key]:
                    release = with_entry(release, key, part)
        for _ in range(2):  # the first pass fills in the name, the second the fields that use it
            release = mapped(release, partial(self._fill_release_template, release))
        return release

    def _install(self, release: Part) -> None:
        """Add the objects of a release to the cluster, with its patches, unless the release is switched off."""
        name = release["name"].text()
        condition_path = (release["condition"].text() or "").split(".")
        installed = release["installedTemplate"] or release["installed"]
        is_disabled = installed.flag() is False
        if not is_disabled and any(condition_path):
            condition = self._values.at(*condition_path)
            is_disabled = not condition.flag() and not condition.is_unknown
        if is_disabled:
            self._mention_chart(release)
            return
        if name is None:
            self._cluster.skip_declaration(
                release,
                FORM,
                "a release depends on values that no file sets",
                _RENDER_ADVICE,
                key="unnamed",
            )
            return
        build = self._build_release(release)

        if not is_certain(installed) or (any(condition_path) and self._values.at(*condition_path).is_unknown):
            build.resources = [resource.with_part(as_undecided(resource.part)) for resource in build.resources]
        context = release["kubeContext"] or self._state["helmDefaults"]["kubeContext"]
        self._cluster.add(build, destination=context.text() or "")

    def _build_release(self, release: Part) -> Build:
        """Return the objects of a release's chart or folder, with its patches applied."""
        workspace = self._workspace
        chart = release["chart"].text()
        namespace = release["namespace"] or self._state["namespace"]
        folder = workspace.repository.resolve(self._folder, chart) if chart else None
        if folder in workspace.charts.folders:
            build = self._render_release(release, folder, namespace)
        elif folder is not None and workspace.repository.is_folder(folder):
            # helmfile also accepts a folder of manifests or a kustomization as a chart.
            build = workspace.directory(folder, recurse=True)
            set_namespace(build, namespace)
        else:
            build = self._render_release(release, folder=None, namespace=namespace)
        patches = {"patchesStrategicMerge": release["strategicMergePatches"], "patches": release["jsonPatches"]}
        build.is_partial = False  # otherwise a patch that matches nothing would create its target
        workspace.builder.apply(build, placed(patches, release.origin), self._folder, self._path)
        return build

    def _render_release(self, release: Part, folder: str | None, namespace: Part) -> Build:
        """Return the objects of a release's chart, rendered with its `values`, `secrets` and `set` entries."""
        values = self._release_values(release)
        source, _, chart = (release["chart"].text() or "").rstrip("/").rpartition("/")
        name = release["name"]
        urls = tuple(entry["url"] for entry in self._repositories if entry["name"].text() == source)
        return self._cluster.rendered(
            Release(
                name=name.text() or "",
                namespace=namespace.text() or "",
                chart=folder,
                chart_name=chart,
                values=tuple(values),
                origin=name.value_origin,
                source=_source_of(source, urls[0].text() if urls else None, chart),
                version=release["version"].text() or "",
                declared=urls,
                url=(urls[0].text() or "") if urls else "",
            )
        )

    def _release_values(self, release: Part) -> list[Part]:
        """Return the layers of a release's values, lowest priority first: `values`, `secrets`, then `set`."""
        layers: list[Part] = []
        for key in ("valuesTemplate", "values"):
            for entry in release[key].each():
                layers += [part for part in self._values_of(entry, release) if part]

        for entry in release["secrets"].each():
            for part in self._values_of(entry, release):
                if not part:
                    continue
                # Under the key `secrets`, an unreadable file is assumed not to set replica counts or resources.
                layers.append(release["secrets"].with_value(UNKNOWN) if part.is_unknown else part)

        settings = []
        for key in ("set", "setString", "setTemplate"):
            for entry in release[key].each():
                value = entry.first("value", "values") or entry.with_value(UNKNOWN)
                if (text := value.text()) is not None:  # helmfile passes it as text, to `--set` or `--set-string`
                    value = value.with_value(text if key == "setString" else parse_scalar(text))
                settings.append((entry["name"].text() or "", value))
        return layers + assignments(settings)

    def _fill_release_template(self, release: Part, _: str, part: Part) -> Part:
        """Return a field of a release with its template rendered, if it uses `.Release` or is `installedTemplate`."""
        text = part.text() or ""
        is_template = "{{" in text and (".Release" in text or part.name == "installedTemplate")
        if not is_template:
            return part
        # The values are large and are copied for each template, so pass them only if it uses them.
        data = self._template_data(release, has_values="Values" in text)
        return part.with_value(self._workspace.charts.templates.text(part, data))


def _source_of(alias: str, url: str | None, chart: str) -> str:
    """Return the URL of a chart's repository if that names its well-known publisher, or else the alias."""
    return url if url and any(facts.publisher in url for facts in charts_named(chart)) else alias
