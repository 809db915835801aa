"""Finds the values files of a chart that nothing in the repository deploys, and chooses those of production."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence
from functools import cached_property

from msgspec import Struct

from archlint.importers.expanders.helm.chart import CHART, VALUES, Chart, ChartLoader
from archlint.importers.expanders.helm.values import COUNTS, hidden_layer, stated
from archlint.importers.reading.placeholders import TEMPLATE_ENDINGS
from archlint.importers.selection.environments import is_region, names_environment, read_path, words_of
from archlint.importers.selection.evidence import BareChart, LooseValues, ReleaseValues, RestrictedToEnvironments
from archlint.importers.selection.given_values import replaces_search
from archlint.importers.selection.purposes import purpose_of
from archlint.knowledge.words import word_set
from archlint.production.certainty import is_certain
from archlint.production.parts import Part

_USED_KEY = re.compile(r"\.Values\.(\w+)")
_GENERIC_WORDS = word_set("path of values")
_SHARED_FILE_WORDS = word_set("shared values")
_ADD_ON_FILE_WORDS = word_set("added values")
_CHART_FOLDERS = ("templates", "charts", "crds", "ci", "files")
_NO_VALUES = ("Chart.yaml", "requirements.yaml", "kustomization.yaml", "kustomization.yml")
_LEVELS_UP = 3
"""How far above a chart the folder may be that also holds its values files."""


class ValuesFile(Struct, frozen=True):
    """A values file. `subject` has the words of its path that may name a release: `api` for `envs/prod/api.yaml`."""

    path: str
    values: Part
    subject: tuple[str, ...]
    is_shared: bool
    is_added: bool
    """Whether it adds one kind of values, such as secrets, to the main file."""


class ValuesFiles:
    """Assigns a repository's values files to its charts. `charts` are all charts that install something."""

    def __init__(self, loader: ChartLoader, charts: Sequence[Chart], folders: Sequence[str]) -> None:
        self._loader = loader
        self._repository = loader.repository
        self._charts = charts
        self._folders = frozenset(folders)
        self._keys: dict[Chart, frozenset[str]] = {}
        self._owners: dict[str, Chart | None] = {}
        self._owned: dict[str, dict[Chart | None, list[str]]] = {}
        self._paths = [
            path
            for path in self._repository.named("*.yaml", "*.yml")
            if posixpath.basename(path) not in _NO_VALUES and "compose" not in posixpath.basename(path)
        ]
        templates = self._repository.named(*(f"*values*.y*ml.{ending}" for ending in TEMPLATE_ENDINGS))
        self._paths += [path for path in templates if read_path(path).label]

    def releases_of(self, chart: Chart, *, has_given: bool = False) -> dict[str, list[ValuesFile]]:
        """Return the values files of each release of a chart in the wanted environment, lowest priority first.

        The keys are the release names that the files give. A single release has the key "".
        With `has_given`, `--values` stands in for a main file that is missing or unreadable.
        """
        files = list(self.files_of(chart))
        self._repository.claim(file.path for file in files)
        candidates_by_release: dict[tuple[str, ...], list[ValuesFile]] = {}
        for file in files:
            if not (file.is_shared or file.is_added):
                candidates_by_release.setdefault(file.subject, []).append(file)
        chosen = [main for group in candidates_by_release.values() if (main := self._choose(group))]
        self._record_unread_regions([file for file in files if file not in chosen])
        if not chosen and has_given:
            return {"": self._layers(None, files)}
        if not chosen and (placeholder := self._unreadable_wanted_file(chart)) is not None:
            return {"": [placeholder]}
        # A chart without defaults needs a values file, even if none is named for this environment.
        if not chosen and not chart.values.value:
            chosen = [main] if (main := self._choose(files, or_any=True)) else []
        main_files = self._one_file_per_release(chosen)
        if not main_files:
            self._report_defaults(chart, [file for group in candidates_by_release.values() for file in group])
            return {"": self._layers(None, files)}
        is_alone = len(main_files) == 1
        return {"" if is_alone else "-".join(main.subject): self._layers(main, files) for main in main_files}

    def _record_unread_regions(self, unchosen: Sequence[ValuesFile]) -> None:
        """Record the regions of the files that are named after nothing else, such as `values-us-east-1.yaml`."""
        for file in unchosen:
            has_environment = read_path(self._repository.name_of(file.path)).label is not None
            if is_region(file.subject) and not (has_environment or file.is_shared or file.is_added):
                self._repository.inventory.unread_regions["-".join(file.subject)] = None

    def _one_file_per_release(self, files: list[ValuesFile]) -> list[ValuesFile]:
        """Return the main files, best first, without those that selection rejects as copies of another release."""
        is_configured = self._repository.is_stated
        rank = self._repository.wanted.rank
        # The second sort takes priority, and the first breaks its ties.
        ranked = sorted(files, key=lambda file: (not is_configured(file.path), bool(file.subject), rank(file.path)))
        ranked.sort(key=lambda file: not self._repository.is_of_chosen_production(file.path))
        by_release = {
            ReleaseValues(file.path, VALUES, _identity(file.values), subject=file.subject): file for file in ranked
        }
        rejected = self._repository.rejected_among(by_release)
        return [file for release, file in by_release.items() if release not in rejected]

    def without_chart(self) -> Iterator[list[ValuesFile]]:
        """Yield the wanted environment's values files for each chart that is elsewhere, lowest priority first."""
        files_by_release: dict[tuple[str, ...], list[ValuesFile]] = {}
        for path in self._paths:
            is_unowned = self._may_be_values(path) and self._is_free(path) and self._chart_folder_of(path) is None
            if not is_unowned or not self._repository.keeps(LooseValues(path, VALUES)):
                continue
            if file := self._read(path, folder="", names=()):
                files_by_release.setdefault(file.subject, []).append(file)
        for release_words, files in files_by_release.items():
            main_files = [file for file in files if not (file.is_shared or file.is_added)]
            if not any(_describes_workload(file.values) for file in files):
                continue
            if main := self._choose(main_files, or_any=len(main_files) == 1):
                # Files whose path names no release apply to every release.
                general_files = files_by_release.get((), []) if release_words else []
                yield self._layers(main, [*files, *general_files])

    def fit(self, chart: Chart, values: Part) -> float:
        """Return the share of a values file's top-level keys that the chart knows."""
        if chart not in self._keys:
            self._keys[chart] = frozenset(_known_keys(chart, ()))
        return len(self._keys[chart].intersection(values.value)) / max(len(values.value), 1)

    def is_given_for(self, chart: Chart, values: Part) -> bool:
        """Return whether a `--values` file is in this chart's folder, or else no other chart knows more of its keys."""
        folder = self._chart_folder_of(self._repository.path_of(values.file))
        if folder and any(other.path == folder for other in self._charts):
            return chart.path == folder
        return all(self.fit(chart, values) >= self.fit(other, values) for other in self._charts)

    def are_replaced(self, chart: Chart, given: Sequence[Part]) -> bool:
        """Return whether the `--values` files are read instead of the chart's own, rather than on top of them."""
        given_keys = {self._repository.path_of(values.file): set(_keys_with_values(values)) for values in given}
        chart_keys = {file.path: set(_keys_with_values(file.values)) for file in self.files_of(chart)}
        return replaces_search(given_keys, chart_keys, self._repository)

    def _report_defaults(self, chart: Chart, unchosen: Sequence[ValuesFile]) -> None:
        """Report to selection that a chart has only its defaults, with the values files that were not chosen."""
        unchosen_names = [
            posixpath.basename(file.path) for file in unchosen if self._chart_folder_of(file.path) == chart.path
        ]
        names_in_other_charts = (
            [name for folder, name in self._files_in_charts if folder != chart.path] if unchosen_names else []
        )
        # No result is needed: running the selection rules records any doubt about using the defaults.
        self._repository.rejected_among([BareChart(chart.path, CHART, unchosen_names, names_in_other_charts)])

    @cached_property
    def _files_in_charts(self) -> list[tuple[str, str]]:
        """Return the chart's folder and the file's name for each YAML file that lies in a chart."""
        folders = ((self._chart_folder_of(path), path) for path in self._paths)
        return [(folder, posixpath.basename(path)) for folder, path in folders if folder is not None]

    def _unreadable_wanted_file(self, chart: Chart) -> ValuesFile | None:
        """Return a placeholder for the wanted environment's values file if that is encrypted or broken, else None.

        The placeholder makes the sizes in the chart's own values unknown.
        """
        parent = posixpath.dirname(chart.path)
        chart_files = (chart.path_of(name) for name in chart.names if name.partition("/")[0] not in _CHART_FOLDERS)
        paths = []
        for candidate in dict.fromkeys((*chart_files, *self._repository.files_in(parent))):
            if not candidate.endswith((".yaml", ".yml")):
                continue
            words = _words_of_path(candidate[len(parent) :])
            if "values" not in words or not _ADD_ON_FILE_WORDS.isdisjoint(words):
                continue
            values = self._loader.values(candidate)
            if values is None or values["sops"]:
                paths.append(candidate)
        if (path := self._repository.choose(paths)) is None:
            return None
        self._loader.report_unread(path)
        return ValuesFile(path, hidden_layer(chart.values), (), is_shared=False, is_added=False)

    def _choose(self, files: Sequence[ValuesFile], *, or_any: bool = False) -> ValuesFile | None:
        """Return the file that selection chooses for the wanted environment, or None.

        With `or_any`, fall back to a file not named for that environment, unless its contents select another one.
        """
        by_path = {file.path: file for file in files if not or_any or self._may_be_for_production(file)}
        return by_path.get(self._repository.choose(by_path, or_any=or_any) or "")

    def _may_be_for_production(self, file: ValuesFile) -> bool:
        """Return False if a file's contents select a non-production environment while its name shows none."""
        if read_path(self._repository.name_of(file.path)).label is not None:
            return True
        keys = (*file.values.items(), *file.values["global"].items())
        environments = [text for key, value in keys if names_environment(key) and (text := value.text())]
        return self._repository.keeps(RestrictedToEnvironments(file.path, VALUES, environments))

    def _layers(self, main: ValuesFile | None, files: Sequence[ValuesFile]) -> list[ValuesFile]:
        """Return the files that apply with a main file, lowest priority first.

        The order is: shared by all environments, shared by this one's regions, the main file, and additions to it.
        """
        main_environment = read_path(main.path).label if main else None
        for_all_environments = []
        for_this_environment = []
        for file in files:
            environment = read_path(file.path).label
            is_wanted = self._repository.wanted.matches(file.path)
            is_for_other_release = file.subject and (main is None or file.subject != main.subject)
            if file is main or is_for_other_release:
                continue
            if environment is None:
                if file.is_shared or (main and "values" in words_of(posixpath.basename(file.path))):
                    for_all_environments.append(file)
            elif is_wanted and (main_environment is None or main_environment.name.startswith(environment.name)):
                for_this_environment.append(file)  # such as `prod` for `prod-eu`
        layers = []
        for group in (for_all_environments, for_this_environment):
            layers += sorted(group, key=lambda file: (not file.is_shared, bool(file.subject), file.path))
        if main:
            layers.append(main)
        self._repository.add_inferred(file.path for file in layers)
        return sorted(layers, key=lambda file: file.is_added)

    def files_of(self, chart: Chart) -> Iterator[ValuesFile]:
        """Yield the values files that belong to a chart, in all environments."""
        steps = chart.path.split("/") if chart.path else []
        top = "/".join(steps[: max(len(steps) - _LEVELS_UP, 0)])
        names = _names_of(chart)
        for path in self._paths_by_owner(top).get(chart, ()):
            common = posixpath.commonpath([chart.path, posixpath.dirname(path)])
            if (file := self._read(path, common, names)) and self._repository.allows(path, VALUES):
                yield file

    def _paths_by_owner(self, top: str) -> dict[Chart | None, list[str]]:
        """Return the values files below a folder, by the chart that they belong to. The result is cached."""
        if top not in self._owned:
            owned = self._owned.setdefault(top, {})
            for path in self._paths:
                if not top or path.startswith(f"{top}/"):
                    owned.setdefault(self._owner(path), []).append(path)
        return self._owned[top]

    def _owner(self, path: str) -> Chart | None:
        """Return the chart that a values file belongs to, or None. The result is cached."""
        if path not in self._owners:
            self._owners[path] = self._find_owner(path)
        return self._owners[path]

    def _find_owner(self, path: str) -> Chart | None:
        """Return the chart that contains a values file, else one that its path names, else one that knows its keys.

        The result is None if the file is not for any chart.
        """
        words = _words_of_path(path)
        is_configured = self._repository.is_stated(path)
        looks_like_values = read_path(path).label or "values" in words or _SHARED_FILE_WORDS.intersection(words)
        if not looks_like_values and not is_configured:
            return None
        chart_folder = self._chart_folder_of(path)
        relative = path[len(chart_folder or "") :].lstrip("/")
        # A chart's own defaults, templates and subcharts aren't overrides.
        if chart_folder is not None and (relative == "values.yaml" or relative.partition("/")[0] in _CHART_FOLDERS):
            return None
        is_test_or_example = purpose_of(relative) and not self._repository.lies_in_stated(path)
        is_taken = not self._is_free(path) and chart_folder is None
        if is_taken or is_test_or_example:
            return None
        values = self._values(path)
        if values is None:
            return None
        # "" is a chart at the repository root. It contains every file, so it only takes those named `values`.
        if chart_folder or (chart_folder == "" and "values" in words):
            chart = self._loader.chart(chart_folder)
            return chart if chart and (relative.startswith("values") or self.fit(chart, values) >= 0.5) else None
        return self._best_fitting_chart(path, values, words)

    def _best_fitting_chart(self, path: str, values: Part, words: Sequence[str]) -> Chart | None:
        """Return the closest chart that knows enough of a file's keys. If the path names charts, only those count."""
        named_charts = [
            chart for chart in self._charts if any(_contains_sequence(words, name) for name in _names_of(chart))
        ]
        # With several charts and no name to go by, require a higher share of known keys.
        min_fit = 0.5 if named_charts or len(self._charts) == 1 else 0.8
        fitting = [chart for chart in named_charts or self._charts if self.fit(chart, values) >= min_fit]
        return max(fitting, key=lambda chart: self._closeness(chart, path, values, words), default=None)

    def _closeness(self, chart: Chart, path: str, values: Part, words: Sequence[str]) -> tuple[int, int, float]:
        """Return a sort key for how well a chart fits a file: its name in the path, their common folder, known keys."""
        name_length = max((len(name) for name in _names_of(chart) if _contains_sequence(words, name)), default=0)
        return name_length, len(posixpath.commonpath([chart.path, path])), self.fit(chart, values)

    def _chart_folder_of(self, path: str) -> str | None:
        """Return the folder of the innermost chart around a file, or None."""
        while path:
            if (path := posixpath.dirname(path)) in self._folders:
                return path
        return None

    def _may_be_values(self, path: str) -> bool:
        """Return whether a file looks like Helm values: by its name, or by the `replicaCount` of `helm create`."""
        if not {"values", "helm"}.isdisjoint(_words_of_path(path)):
            return True
        has_environment_in_path = bool(read_path(path).label)
        if not has_environment_in_path:
            return False
        file = self._repository.file(path)
        return file is not None and "\nreplicaCount:" in f"\n{file.text}"

    def _is_free(self, path: str) -> bool:
        """Return whether no importer has claimed a file, and it is not for tests, examples or the like."""
        return not self._repository.is_claimed(path) and not self._repository.purpose_of(path)

    def _values(self, path: str) -> Part | None:
        """Return the contents of a values file, or None if it is unreadable, encrypted or a Kubernetes object."""
        values = self._loader.values(path)
        return None if values is None or (values["kind"] and values["apiVersion"]) or values["sops"] else values

    def _read(self, path: str, folder: str, names: Sequence[tuple[str, ...]]) -> ValuesFile | None:
        """Return a values file with what its path below `folder` says, or None. `names` are the chart's names."""
        if (values := self._values(path)) is None:
            return None
        relative_path = path[len(folder) :].lstrip("/")
        steps_without_environment = read_path(relative_path).rest
        words = [word for step in steps_without_environment for word in step]
        ignored_words = _GENERIC_WORDS.union(_SHARED_FILE_WORDS, _ADD_ON_FILE_WORDS, *names)
        # What remains may name a release: `api` for `envs/prod/api.yaml`.
        subject = tuple(dict.fromkeys(word for word in words if word not in ignored_words))
        return ValuesFile(
            path,
            values,
            subject,
            is_shared=not _SHARED_FILE_WORDS.isdisjoint(words),
            is_added=not _ADD_ON_FILE_WORDS.isdisjoint(words),
        )


def _names_of(chart: Chart) -> tuple[tuple[str, ...], ...]:
    """Return the words of a chart's name and of its folder's name, without names that are only generic words."""
    names = (words_of(chart.name), words_of(posixpath.basename(chart.path)))
    return tuple(name for name in names if not _GENERIC_WORDS.issuperset(name))


def _words_of_path(path: str) -> list[str]:
    return [word for step in path.split("/") for word in words_of(step)]


def _contains_sequence(words: Sequence[str], run: tuple[str, ...]) -> bool:
    return run[0] in words and any(tuple(words[start : start + len(run)]) == run for start in range(len(words)))


def _known_keys(chart: Chart, ancestors: tuple[Chart, ...]) -> Iterator[str]:
    """Yield the top-level keys of values that a chart knows: from its defaults, templates and dependencies."""
    yield "global"
    yield from chart.values.value
    for name in chart.templates:
        if file := chart.file(name):
            yield from _USED_KEY.findall(file.text)
    for dependency in chart.dependencies:
        yield dependency.key
        # A library's templates read its parent's values. Only direct dependencies are followed.
        if dependency.chart and dependency.chart.is_library and not ancestors:
            yield from _known_keys(dependency.chart, (chart,))


def _keys_with_values(values: Part, prefix: str = "") -> Iterator[str]:
    """Yield the dotted path of each value that is known and not empty."""
    for key, value in values.items():
        if value.is_mapping:
            yield from _keys_with_values(value, f"{prefix}{key}.")
        elif value and value.value != "" and is_certain(value):
            yield f"{prefix}{key}"


def _identity(values: Part) -> str:
    """Return a key from the image, names and command in the values. Files with equal keys are for one application.

    They are then for two clusters or regions.
    """
    image = stated(values, "image")
    path = (stated(image, "repository", "name") or image).text() or ""
    names = (stated(values, key).value for key in ("nameOverride", "fullnameOverride", "name", "appName", "command"))
    return repr((path.partition(":")[0], *names))


def _describes_workload(values: Part) -> bool:
    """Return whether values have replicas, an image, or probes with resources. Other tools have `values` files too."""
    sections = (values, *values.values())
    return any(
        stated(section, *COUNTS, "autoscaling")
        or stated(stated(section, "image"), "repository")
        or (stated(section, "livenessProbe", "readinessProbe") and stated(section, "resources"))
        for section in sections
    )
