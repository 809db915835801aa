"""The charts of a repository, and the objects that a release of one installs."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property

from msgspec.structs import replace

from archlint.files.activity import Activity
from archlint.importers.expanders.helm.chart import CHART, RENDER_ADVICE, VALUES, VALUES_ADVICE, Chart, ChartLoader
from archlint.importers.expanders.helm.elsewhere import objects_from, workload_sections
from archlint.importers.expanders.helm.hooks import LONG_RUNNING_KINDS, is_test_hook
from archlint.importers.expanders.helm.known_charts import objects_of_known, objects_of_subcharts, with_withdrawn_image
from archlint.importers.expanders.helm.pulled import PULL_ADVICE
from archlint.importers.expanders.helm.read_values import paths_passed_on, paths_read
from archlint.importers.expanders.helm.release import Release, pins_of
from archlint.importers.expanders.helm.unrendered import files_read, may_deploy_others
from archlint.importers.expanders.helm.values import SetInteger, hidden_layer, is_off, layered, mapping_in, stated
from archlint.importers.expanders.helm.values_files import ValuesFile, ValuesFiles
from archlint.importers.reading.expanded import as_guessed, as_undecided, placed
from archlint.importers.reading.extents import extent_of_declaration, extent_of_span, extent_of_values
from archlint.importers.selection.evidence import ReferencedPath
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.given_values import is_secret_or_release
from archlint.importers.selection.links import LINK_ADVICE
from archlint.importers.selection.repository import Repository
from archlint.knowledge.auxiliary_parts import is_auxiliary
from archlint.knowledge.generated.known_signs import CHARTS
from archlint.production.charts import FORMER_NAMES, RELEASE, RenderedChart
from archlint.production.identity import Address
from archlint.production.inputs import HELM, Inputs
from archlint.production.model import assumed_names_of
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Part, nested_mappings
lazy from archlint.importers.expanders.helm.interpreter import Templates
lazy from archlint.importers.expanders.helm.rendering import MissingDependency, Rendering
lazy from archlint.importers.selection.set_options import SetOption

__all__ = ["Charts", "Release"]

_GUARDS_WORKLOAD = re.compile(r"(?i)pdb|disruption|hpa|autoscal|scaled-?object|\A.*\n\Z")
"""Matches the name and text of a template that may hold a budget or an autoscaler, or a name without any text."""
_SCALES = re.compile(r"HorizontalPodAutoscaler|ScaledObject")
_CHECKED_KEYS = re.compile(
    r"(?i)replica|resources|probe|pdb|disruption|hpa|autoscal|strategy|affinity|spread|cpu|memory|"
    r"(?:enabled|count|size|nodes|seconds|timeout)$"
)
"""Matches the keys of values that checks depend on."""
_LITERAL = re.compile(r"[\w./:@+=-]+")
_SET_ADVICE = "name the environment in that command or its job, or move the value to a values file"
_WORDS = {"true": True, "false": False, "null": None}
_SECRET = re.compile(r"(?i)secret|sops|vault|credential|\benc\b")
_OWN_FILES = ("Chart.yaml", "values", "requirements.yaml", "templates/", "charts/", "crds/", "ci/", "tests/", "files/")
"""The files that belong to a chart. Files of other tools may lie in its folder too."""


class Charts:
    """Finds the charts of a repository and claims their files."""

    def __init__(self, repository: Repository) -> None:
        self._repository = repository
        self._loader = ChartLoader(repository)
        self._deployed_folders: set[str] = set()
        self._folders_of_other_environments: set[str] = set()
        self.inputs: dict[str, set[str]] = {}
        """By the folder of each rendered chart, the paths of its files and of those of its subcharts."""
        self._charts = self._loader.charts
        self.folders = tuple(chart.path for chart in self._charts)
        for chart in self._charts:
            repository.claim(chart.path_of(name) for name in chart.names if name.startswith(_OWN_FILES))
        if repository.inventory.choice.charts:
            repository.claim(filter(self._loader.pulled.holds, repository.files))
        self._cli_values = [mapping_in(file) for file in repository.given(repository.inventory.choice.values)]

    def values(self, path: str) -> Part | None:
        """Claim a values file and return its contents, or None if it cannot be read."""
        self._repository.claim([path])
        if (values := self._loader.values(path)) is None and self._repository.file(path):
            self._loader.report_unread(path)
        return values

    def mention(self, folder: str) -> None:
        """Record that another environment deploys this chart, so that it is not `standalone`."""
        self._folders_of_other_environments.add(folder)

    def published(self, reference: str) -> str | None:
        """Return the folder of the repository's chart that `registry/name` means, or None."""
        source, _, name = reference.rstrip("/").rpartition("/")
        chart = self._loader.published(name, "", source)
        return chart.path if chart else None

    def render(self, release: Release, inputs: list[Inputs]) -> list[Part]:
        """Return the Kubernetes objects of a release, with their namespaces and without tests.

        For a chart that is elsewhere, they are guessed from its values. The evaluated values are added to `inputs`.
        """
        self._repository.claim(self._repository.path_of(part.file) for part in release.values if part.file.path)
        chart = self._chart_of(release)
        Activity.file = release.origin.file.name
        inputs += pins_of(release, chart)
        if chart is None or chart.hides_values:
            self._repository.production.unrendered += release.values
        if chart is None:
            values = layered(placed({}, release.origin), release.values)
            values = self._with_set_options(values, release, self._set_options(release, release.chart_name))
            inputs.append(_inputs(release, values))
            objects = self._guess_from_values(
                release, release.name, values, self._repository.path_of(release.origin.file)
            )
        else:
            self._deployed_folders.add(chart.path)
            objects = self._render_chart(release, chart, inputs) if self._repository.allows(chart.path, CHART) else []
        # An Ingress reaches only Services of its own namespace.
        namespaces = {
            document["metadata"]["namespace"].text() for document in objects if document["kind"].text() == "Ingress"
        }
        namespace = release.namespace or (namespaces.pop() if len(namespaces) == 1 else None)
        return [self._named(document, release, namespace) for document in objects if not is_test_hook(document)]

    def _named(self, document: Part, release: Release, namespace: str | None) -> Part:
        """Return the object with its name and namespace filled in, and record the name if it is assumed."""
        rendered_name = document["metadata"]["name"].text()
        named = _fill_name_and_namespace(document, release, namespace)
        name = named["metadata"]["name"].text() or ""
        if name != rendered_name or (not release.is_declared and release.name in name):
            assumed_names_of(self._repository.production).add(name)
        return named

    def survey(self, release: Release, inputs: list[Inputs]) -> bool:
        """Try to record a release's files and values without rendering it. Return False if it must be rendered.

        A quick import only renders the releases that read one of the repository's `rendered_files`, or that may deploy
        other releases. In a full import, `rendered_files` is None and every release is rendered.
        """
        rendered_files = self._repository.rendered_files
        if rendered_files is None or (chart := self._chart_of(release)) is None:
            return False
        values = [*release.values, *self._cli_values_for(chart)]
        values_paths = [self._repository.path_of(part.file) for part in values if part.file.path]
        paths = (*values_paths, *files_read(chart))
        if not rendered_files.isdisjoint(map(self._repository.location, paths)):
            return False
        self._deployed_folders.add(chart.path)
        self._repository.claim(values_paths)
        self._repository.deploys(chart.path, CHART)
        self._repository.add_inputs(paths)
        inputs += (_inputs(release, layer) for layer in (chart.values, *values))
        return not may_deploy_others(chart, values)

    def standalone(self) -> list[Release]:
        """Return the releases of the wanted environment that nothing in the repository declares."""
        # Examples are candidates too. The selection rules decide whether to leave them out.
        examples = [chart for chart in self._charts if chart.is_aside]
        all_charts = (*self._applications, *examples)
        undeployed = [chart.path for chart in all_charts if chart.path not in self._deployed_folders]
        candidates = []
        for folder in undeployed:
            is_deployed_elsewhere = folder in self._folders_of_other_environments
            if not is_deployed_elsewhere or self._repository.keeps(ReferencedPath(folder, CHART, "other environments")):
                candidates.append(folder)
        selected = self._repository.select(candidates, CHART)
        charts = [chart for folder in selected if (chart := self._loader.chart(folder))]
        releases = [release for chart in charts for release in self._releases_of(chart)]
        releases += [_release_without_chart(files) for files in self._values_files.without_chart()]
        if self._cli_values and not self._applications:
            # With no local chart to apply them to, the `--values` files describe one release of a remote chart.
            name = _release_name(self._cli_values, ())
            releases = [Release(name, "", None, name, tuple(self._cli_values), self._cli_values[-1].origin)]
        return [replace(release, is_declared=False) for release in releases]

    @cached_property
    def _applications(self) -> list[Chart]:
        """Return the charts that can be installed alone: no libraries, dependencies, tests or examples."""
        real_charts = [chart for chart in self._charts if not chart.is_aside]
        subcharts = {dependency.chart for chart in real_charts for dependency in chart.dependencies}
        top_charts = [chart for chart in real_charts if chart not in subcharts]
        return [chart for chart in top_charts if chart.has_metadata and not chart.is_library]

    @cached_property
    def _values_files(self) -> ValuesFiles:
        """Return the finder of the values files that belong to each chart."""
        return ValuesFiles(self._loader, self._applications, self.folders)

    @cached_property
    def templates(self) -> Templates:
        """Return the shared template parser. Go templates outside charts use it too, and share its limits."""
        return Templates()

    def _chart_of(self, release: Release) -> Chart | None:
        """Return a release's chart from its folder, from `--charts` or from this repository, or None."""
        if release.chart is not None:
            return self._loader.chart(release.chart)
        pulled = self._loader.pulled_chart(release.chart_name, release.version, release.origin)
        return pulled or self._loader.published(release.chart_name, release.version, release.source)

    def _cli_values_for(self, chart: Chart) -> list[Part]:
        return [values for values in self._cli_values if self._values_files.is_given_for(chart, values)]

    def _releases_of(self, chart: Chart) -> Iterator[Release]:
        """Yield the releases of a chart that nothing declares: by its values files, unless `--values` replaces them."""
        origin = chart.metadata["name"].origin
        given = self._cli_values_for(chart)
        if given and self._values_files.are_replaced(chart, given):
            self._repository.claim(file.path for file in self._values_files.files_of(chart))
            yield Release(chart.name, "", chart.path, chart.name, (), origin)
            return
        for name, files in self._values_files.releases_of(chart, has_given=bool(given)).items():
            yield Release(name or chart.name, "", chart.path, chart.name, tuple(file.values for file in files), origin)

    def _layers(self, release: Release, chart: Chart) -> list[Part]:
        """Return the layers of values of a release, with those of `--values` last.

        Also report `--values` files that have no effect, and values that the release names but archlint can't read.
        """
        cli_values = self._cli_values_for(chart)
        for values in cli_values:
            if self._values_files.fit(chart, values):
                continue
            message = f"`--values {values.file.name}` has no effect because no chart uses any of its keys"
            self._repository.note(message, kind="unused-values")
        missing = [part for part in release.values if part.is_unknown and not _names_secret(part)]
        if cli_values or not missing:
            return [*release.values, *cli_values]
        path = self._repository.path_of(missing[0].file)
        self._repository.skip(
            Gap(
                path,
                VALUES,
                "it refers to values that aren't available",
                VALUES_ADVICE,
                fed_by=extent_of_values(missing),
                key=release.name,
            )
        )
        # Values that the release names and that are missing may set any size, unless they are secrets.
        return [hidden_layer(chart.values), *release.values]

    def _set_options(self, release: Release, name: str) -> list[SetOption]:
        """Return the `--set` options that the repository's scripts may pass for the chart with this name."""
        repository = self._repository
        files = [repository.path_of(part.file) for part in release.values if part.file.path]
        return repository.pipelines.set_options(name, files, repository.wanted)

    def _with_set_options(self, values: Part, release: Release, options: Sequence[SetOption]) -> Part:
        """Return the values with these `--set` options applied."""
        for key in dict.fromkeys(option.key for option in options):
            steps = key.split(".")
            for_key = [option for option in options if option.key == key]
            certain = [option for option in for_key if option.is_certain]
            current = values.at(*steps)
            if certain:
                layer = self._value_of_options(certain, current)
            else:
                layer = self._value_of_doubtful_options(for_key, current, release)
            if layer is None:
                continue
            # Nest the value under its keys: `a.b=1` becomes `{a: {b: 1}}`.
            for index in reversed(range(len(steps))):
                layer = placed({steps[index]: layer}, values.at(*steps[:index]).origin)
            values = layered(values, [layer])
        return values

    def _value_of_options(self, options: Sequence[SetOption], current: Part) -> Part | None:
        """Return the value that `--set` gives a key, or None to keep a text that no check reads, such as a name.

        It is unknown if it comes from a variable, or differs between commands.
        """
        first = options[0]
        if all(option.text == first.text for option in options) and _LITERAL.fullmatch(first.text):
            places = self._repository.pipelines.places_of(first)
            return placed(_parse_set_value(first.text), places[0] if places else current.origin)
        return None if _is_unchecked_text(first.key, current) else current.with_value(UNKNOWN)

    def _value_of_doubtful_options(self, options: Sequence[SetOption], current: Part, release: Release) -> Part | None:
        """Return an unknown value for a key that a command of an unknown environment sets, or None to keep its value.

        Such a command overrides no value of the release's own files, and no switch, which could hide whole objects.
        """
        key = options[0].key
        if _is_unchecked_text(key, current):
            return None
        set_values = [current.value, *(_parse_set_value(option.text) for option in options)]
        is_kept = any(isinstance(value, bool) for value in set_values) or any(
            layer.at(*key.split(".")) for layer in release.values
        )
        is_setting = _CHECKED_KEYS.search(key) or any(isinstance(value, int) for value in set_values)
        if is_setting and not is_secret_or_release(key):
            places = (place for option in options for place in self._repository.pipelines.places_of(option))
            lines = extent_of_values([] if is_kept else [current]).union(*map(extent_of_span, places))
            reason = f"a script passes `--set {key}`, and archlint can't tell which environment it deploys"
            self._repository.skip(Gap.in_lines(lines, reason, _SET_ADVICE, key=key))
        return None if is_kept else current.with_value(UNKNOWN)

    def _render_chart(self, release: Release, chart: Chart, inputs: list[Inputs]) -> list[Part]:
        """Render a release of an available chart and return its objects. Record its inputs and all that is unread."""
        layers = self._layers(release, chart)
        options = self._set_options_of_chart(release, chart)
        values = self._final_values(release, chart, layers, options)
        if chart.hides_values:  # its templates would take every value for absent
            inputs.append(_inputs(release, values))
            return list(map(as_guessed, objects_from(release.name, values, release.origin)))
        has_all_values = not any(section.value.is_open for layer in layers for section in nested_mappings(layer))
        rendering = Rendering(
            release,
            chart,
            values,
            self.templates,
            self._repository,
            has_all_values=has_all_values,
            scripted_keys=[option.key for option in options],
        )
        outcome = rendering.outcome()
        self.inputs.setdefault(chart.path, set()).update(rendering.inputs)
        objects = outcome.documents
        _mark_uncertain_scaling(objects, layers, outcome.lost, outcome.undecided)

        is_packed = bool(chart.anchor)
        editable_values = layers if is_packed else [chart.values, *layers]
        is_rendered = not (outcome.lost or outcome.misses_helper)
        inputs += (_inputs(release, absent.values, dependency=absent.key) for absent in rendering.absent)
        inputs.append(_with_templates(_inputs(release, values, is_rendered=is_rendered), chart, objects))
        if is_rendered:
            self._record_rendered_chart(chart, editable_values, values, objects)
        else:
            self._repository.production.unrendered += editable_values
        if outcome.lost:
            unread = extent_of_values(editable_values) - extent_of_values(objects)
            self._repository.skip(Gap.in_lines(unread, *_why_not_rendered(chart), key=release.name))

        # Where a library chart or a dependency is missing, guess its objects from the values.
        if outcome.lacks_library and not _has_serving_workload(objects):
            objects += map(as_guessed, objects_from(release.name, values, release.origin))
        objects += self._objects_of_missing_dependencies(
            release, rendering.absent, is_wrapper=not _has_serving_workload(objects)
        )
        if not (layers or outcome.lost) and not _has_serving_workload(objects) and _has_workload_template(chart):
            self._repository.skip(Gap(chart.path, CHART, "its default values disable all workloads", VALUES_ADVICE))
        elif objects:
            self._repository.deploys(chart.path, CHART)
        return objects

    def _set_options_of_chart(self, release: Release, chart: Chart) -> list[SetOption]:
        """Return the `--set` options for an available chart, or none if `--values` replaces production's values."""
        if self._cli_values_for(chart) and self._repository.inventory.replacing_files:
            return []
        is_packed = bool(chart.anchor)
        folder_name = "" if is_packed else posixpath.basename(chart.path)
        return self._set_options(release, folder_name or chart.name)

    def _final_values(self, release: Release, chart: Chart, layers: list[Part], options: Sequence[SetOption]) -> Part:
        """Return a chart's defaults, overridden by the layers, then by pipelines' `--set`, then by `--values`."""
        values = layered(chart.values, layers)
        if options:
            values = layered(self._with_set_options(values, release, options), self._cli_values_for(chart))
        image = values.at("image", "repository")
        if image.text() == "nginx" and self._repository.pipelines.mention("image.repository="):
            # `nginx` is the placeholder that `helm create` writes, and the pipeline replaces it.
            values = layered(values, [placed({"image": {"repository": UNKNOWN_TEXT}}, image.origin)])
        return values

    def _record_rendered_chart(self, chart: Chart, layers: list[Part], values: Part, objects: Iterable[Part]) -> None:
        """Record a chart's values and which of them its templates read, and mark its workloads with the release."""
        charts = self._repository.production.charts
        release_id = f"{self._repository.shown(chart.path)}#{len(charts)}"
        subchart_keys = frozenset({"global", *(dependency.key for dependency in chart.dependencies)})
        read_by_templates = paths_read(chart, [chart.values, *layers])
        read_by_dependencies = set(paths_passed_on(chart, layers))
        charts[release_id] = RenderedChart(
            chart.values, tuple(layers), values, read_by_templates, read_by_dependencies, subchart_keys, is_off
        )
        for document in objects:
            if document["kind"].text() in (*LONG_RUNNING_KINDS, "CronJob"):
                document.value.put(RELEASE, placed(release_id, document.origin))

    def _objects_of_missing_dependencies(
        self, release: Release, dependencies: list[MissingDependency], *, is_wrapper: bool
    ) -> Iterator[Part]:
        """Yield the objects that are guessed from the values of the dependencies that are not in the repository."""
        applications = [
            dependency
            for dependency in dependencies
            if dependency.name not in CHARTS and workload_sections(dependency.values)
        ]
        for dependency in dependencies:
            declared = dependency.declared
            source = declared["repository"].text() or ""
            version = declared["version"].text() or ""
            subrelease = Release(
                release.name, "", None, dependency.name, (), declared.origin, source, version, prefix=dependency.prefix
            )
            # The only application that a chart without workloads wraps gets the name of the release.
            name = release.name if is_wrapper and len(applications) == 1 else f"{release.name}-{dependency.key}"
            objects = self._guess_from_values(subrelease, name, dependency.values, dependency.path, dependency.key)
            yield from objects if dependency.is_certain else map(as_undecided, objects)

    def _guess_from_values(self, release: Release, name: str, values: Part, path: str, alias: str = "") -> list[Part]:
        """Return the objects that are guessed from the values of a missing chart, and record the chart as unread.

        `alias` is the chart's key in its parent's values if it is a dependency, and otherwise "".
        """
        as_written = release
        release = release.unpacked()
        is_archive = release is not as_written  # the chart is named like `redis-1.2.3.tgz`
        value_lines = extent_of_values(values.values())
        extent = value_lines | extent_of_declaration(release.origin) | extent_of_values(release.declared)
        reason = f"chart '{release.chart_name}' is not in the repository"
        advice = "run `helm dependency build`" if alias else PULL_ADVICE
        is_helper = is_auxiliary("chart", release.chart_name)
        chart = (f"{release.source}/{release.chart_name}", release.version)
        gap = Gap(path, CHART, reason, advice, name=alias or name, is_auxiliary=is_helper, chart=chart)

        known_objects = objects_of_known(release, alias or release.chart_name, values)
        if known_objects is not None:
            if is_archive:
                _add_former_names(known_objects, name, values, release)
            understood_lines = value_lines & extent_of_values(known_objects)
            self._repository.skip(gap.also_fed_by(extent - understood_lines))
            return list(map(as_guessed, known_objects))

        values = with_withdrawn_image(release, values)
        objects = [*objects_from(name, values, release.origin), *objects_of_subcharts(release, values)]
        if not objects and release.chart_name == "common":
            return []  # a library chart, which deploys nothing itself
        self._repository.skip(gap.also_fed_by(extent))
        if objects:
            reason += ", so only its values were read"
        self._repository.skip(replace(gap, reason=reason, fed_by=frozenset()))
        return list(map(as_guessed, objects))


def _why_not_rendered(chart: Chart) -> tuple[str, str]:
    """Return the reason and the advice for a chart of which a template is not read."""
    if set(chart.unfollowed).isdisjoint(chart.templates):
        return f"a template in chart '{chart.name}' can't be read", RENDER_ADVICE
    return f"chart '{chart.name}' contains a symlink that archlint can't follow", LINK_ADVICE


def _inputs(release: Release, values: Part, *, dependency: str = "", is_rendered: bool = False) -> Inputs:
    """Return the values of a release, or of one of its dependencies, as inputs with its Helm address."""
    name = f"{release.name}/{dependency}" if dependency else release.name
    return Inputs(Address(HELM, release.namespace, "release", name), values, release.origin, is_rendered)


def _with_templates(inputs: Inputs, chart: Chart, objects: Iterable[Part]) -> Inputs:
    """Return a release's inputs plus its object names and helper templates, for tracing unknown values."""
    names = tuple(document["metadata"]["name"].text() or "" for document in objects)
    helpers = (chart.file(name) for name in chart.templates if posixpath.basename(name).startswith("_"))
    return replace(inputs, object_names=names, helpers=tuple(filter(None, helpers)))


def _is_unchecked_text(key: str, value: Part) -> bool:
    return not _CHECKED_KEYS.search(key) and isinstance(value.value, str) and bool(value.text())


def _parse_set_value(text: str) -> object:
    """Return a text as `--set` reads it: a bool, None, an integer, or else the text."""
    if re.fullmatch(r"0|[1-9]\d{0,17}", text):
        return SetInteger(text)
    return _WORDS.get(text.lower(), text)


def _names_secret(part: Part) -> bool:
    """Return whether the key or the text of a reference to values suggests that they are secrets."""
    origin = part.value_origin
    return part.name == "secrets" or _SECRET.search(origin.file.text, origin.start, origin.end) is not None


def _has_serving_workload(objects: Iterable[Part]) -> bool:
    """Return whether one of the objects is a Deployment, StatefulSet, DaemonSet or Rollout."""
    return any(document["kind"].text() in LONG_RUNNING_KINDS for document in objects)


def _add_former_names(objects: list[Part], name: str, values: Part, release: Release) -> None:
    """Mark each workload with the names that it would get if its chart's archive weren't recognised."""
    for workload in objects:
        if workload["kind"].text() in LONG_RUNNING_KINDS:
            guessed = objects_from(name, values, release.origin)
            names = [
                document["metadata"]["name"] for document in guessed if document["kind"].text() in LONG_RUNNING_KINDS
            ]
            workload.value.put(FORMER_NAMES, placed(names, release.origin))


def _mark_uncertain_scaling(
    objects: list[Part], layers: list[Part], unread_templates: list[str], conditional_texts: list[str]
) -> None:
    """Mark the workloads that may have an autoscaler or disruption budget which wasn't rendered."""
    may_be_in_template = any(map(_GUARDS_WORKLOAD.search, unread_templates))
    if may_be_in_template or any(layer.is_mapping and layer.value.is_open for layer in layers):
        for document in objects:
            if document["spec"]["template"].is_mapping:
                document["spec"].value.is_open = True  # what it leaves out now counts as unknown
    for document in objects:
        name = document["metadata"]["name"].text() or ""
        spec = document["spec"]
        # An autoscaler that may exist makes the replica count unknown.
        if spec["replicas"] and any(_SCALES.search(text) and name in text for text in conditional_texts):
            spec.value.put("replicas", spec["replicas"].with_value(UNKNOWN))


def _has_workload_template(chart: Chart) -> bool:
    """Return whether a template of the chart has a Deployment, StatefulSet, DaemonSet or Rollout."""
    files = filter(None, map(chart.file, chart.templates))
    return any(f"\nkind: {kind}" in file.text for file in files for kind in LONG_RUNNING_KINDS)


def _release_without_chart(files: list[ValuesFile]) -> Release:
    """Return the release of values files whose chart is not in the repository."""
    values = tuple(file.values for file in files)
    name = _release_name(values, files[-1].subject)
    return Release(name, "", None, name, values, values[-1].origin)


def _release_name(layers: Iterable[Part], subject: tuple[str, ...]) -> str:
    """Return a name for a release: from its name overrides, else the words of its path, else its image."""
    first, *later_layers = layers
    values = layered(first, later_layers)
    images = (stated(stated(section, "image"), "repository").text() for section in (values, *values.values()))
    name = stated(values, "fullnameOverride", "nameOverride").text() or "-".join(subject)
    return name or next((image.rpartition("/")[2] for image in images if image), "app")


def _fill_name_and_namespace(document: Part, release: Release, namespace: str | None) -> Part:
    """Return the object with a missing namespace set, and the release's name for an unknown start of its name."""
    metadata = document["metadata"]
    if metadata.is_mapping:
        name = metadata["name"]
        if name.is_unknown or (name.text() or "").startswith(UNKNOWN_TEXT):
            text = (name.text() or UNKNOWN_TEXT).replace(UNKNOWN_TEXT, release.name, 1)
            metadata.value.put("name", name.with_value(text))
        if not metadata["namespace"].text():
            metadata.value.put("namespace", placed(namespace or None, release.origin))
    return document
