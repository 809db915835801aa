"""Loads a chart from a folder or an archive, with the charts that it depends on."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from functools import cached_property

from msgspec import Struct

from archlint.importers.expanders.helm.archives import ArchiveError, Unpacker
from archlint.importers.expanders.helm.pulled import PULL_ADVICE, PulledCharts, fits_version
from archlint.importers.expanders.helm.values import MAX_VALUES, mapping_in, size_of
from archlint.importers.reading.expanded import placed
from archlint.importers.reading.extents import extent_of_declaration, extent_of_values
from archlint.importers.reading.files import ParsedFile, decode
from archlint.importers.reading.placeholders import has_placeholders
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.knowledge.auxiliary_parts import is_auxiliary
from archlint.knowledge.generated.known_signs import CHARTS
from archlint.production.parts import Origin, Part, SourceError, SourceFile, SyntaxFault

CHART = "Helm chart"
VALUES = "Helm values file"
VALUES_ADVICE = "put the missing values in a file in the chart's folder, and pass it with `--values` or `from.values`"
RENDER_ADVICE = "pass the output of `helm template` to `--from kubernetes` in a separate run"
SCHEMA = "values.schema.json"
_MAX_PACKED_DEPTH = 5
_MAX_IGNORED = 200
_VALUES_OF_REPOSITORY = 400_000
_READ_BY_HELM = (".helmignore", "Chart.", "requirements.", "values.yaml", SCHEMA, "templates/", "crds/", "files/")
_HOLDS_TEMPLATES = re.compile(r"templates|charts(/[^/]+)?")
_MAJOR = re.compile(r"[~^=v ]{0,3}(\d{1,9})")


def major_of(version: str) -> int | None:
    """Return the major number of a version, or of a range within one major version, else None."""
    match = _MAJOR.match(version)
    return int(match[1]) if match else None


class Dependency(Struct, frozen=True):
    """A dependency of a chart. Its values are under `key`, its alias or name. `chart` is None if it was not found."""

    key: str
    name: str
    declared: Part
    chart: Chart | None


class ChartLoader:
    """Loads each chart and values file of a repository once."""

    def __init__(self, repository: Repository) -> None:
        self.repository = repository
        self.unpacker = Unpacker()
        self.pulled = PulledCharts(repository, self.unpacker)
        self.errors: dict[str, SourceError] = {}
        """Why values files cannot be read."""
        self._entries_left = _VALUES_OF_REPOSITORY
        self._charts: dict[str, Chart | None] = {}
        self._values: dict[str, Part | None] = {}

    def values(self, path: str) -> Part | None:
        """Return the contents of a values file, or None if it cannot be read. `errors` then has the reason."""
        if path not in self._values:
            try:
                self._values[path] = self.mapping(self.repository.open(path))
            except SourceError as error:
                self._values[path] = None
                self.errors[path] = error
        return self._values[path]

    def mapping(self, file: SourceFile) -> Part:
        """Return the contents of an open values file.

        Raises SourceError, also if the repository has too many values.
        """
        # An oversized file is rejected before it is parsed, so it doesn't count towards the total.
        self._entries_left -= size_of(file) if size_of(file) <= MAX_VALUES else 0
        if self._entries_left < 0:
            raise SourceError(
                file.name, f"this repository's values files have more than {_VALUES_OF_REPOSITORY:,} entries"
            )
        return file.read_with(mapping_in)

    def report_unread(self, path: str, form: str = VALUES) -> None:
        """Record a values file as unread: one for which `values` returned None, or that SOPS has encrypted."""
        file = self.repository.file(path)
        error = self.errors.get(path)
        is_invalid = isinstance(error, SyntaxFault) and file is not None and not has_placeholders(file.text)
        advice = "" if is_invalid else "replace it with plain YAML before the check"
        is_secret = not is_invalid and is_auxiliary("file", posixpath.basename(path))
        self.repository.skip(
            Gap(
                path,
                form,
                error.cause if error else "it is encrypted",
                advice,
                is_rejected=is_invalid,
                is_secret=is_secret,
            )
        )

    def pulled_chart(self, name: str, version: str, anchor: Origin) -> Chart | None:
        """Return the chart with this name and version from the folders of `--charts`, or None.

        All its values are located at `anchor`, where the repository asks for it. Another version on disk is recorded.
        """
        pulled = self.pulled.find(name, version)
        if pulled is None and self.pulled.has(name):
            path = self.repository.path_of(anchor.file)
            reason = f"the local copy of chart '{name}' is a different version"
            self.repository.skip(
                Gap(
                    path,
                    CHART,
                    reason,
                    PULL_ADVICE,
                    is_other_version=True,
                    fed_by=extent_of_declaration(anchor),
                    key=name,
                )
            )
        return None if pulled is None else Chart(self, pulled.path, pulled.files, anchor)

    @cached_property
    def charts(self) -> tuple[Chart, ...]:
        """Return all charts in the repository, except those in the folders of `--charts`."""
        folders = map(posixpath.dirname, self.repository.named("Chart.yaml"))
        return tuple(filter(None, (self.chart(folder) for folder in folders if not self.pulled.holds(folder))))

    def published(self, name: str, version: str, source: str) -> Chart | None:
        """Return the chart in this repository that a reference to a registry chart means, or None.

        It has the same name and major version, and is not just a wrapper around a chart of the same name.
        """
        is_third_party = name in CHARTS or "bitnami" in source
        if is_third_party:
            return None
        for chart in self._by_name.get(name, ()):
            is_wrapper = any(entry["name"].text() == name for entry in chart.metadata["dependencies"].each())
            if not is_wrapper and major_of(version) in (None, major_of(chart.metadata["version"].text() or "")):
                return chart
        return None

    @cached_property
    def _by_name(self) -> Mapping[str, list[Chart]]:
        """Return the repository's charts by name, without those for tests or examples."""
        charts: dict[str, list[Chart]] = {}
        for chart in self.charts:
            if not chart.is_aside:
                charts.setdefault(chart.name, []).append(chart)
        return charts

    def chart(self, folder: str) -> Chart | None:
        """Return the cached chart in a folder, or None if the folder has no `Chart.yaml`."""
        if folder not in self._charts:
            chart = Chart(self, folder)
            self._charts[folder] = chart if self.repository.is_file(chart.path_of("Chart.yaml")) else None
        return self._charts[folder]


class Chart:
    """A chart. `path` is its folder or its archive.

    An archive has its files in `packed`, and everything in them is located at `anchor`.
    """

    def __init__(
        self, loader: ChartLoader, path: str, packed: Mapping[str, bytes] | None = None, anchor: Origin | None = None
    ) -> None:
        self.path = path
        self.anchor = anchor
        self._loader = loader
        self._repository = loader.repository
        self._packed = packed
        self._files: dict[str, SourceFile | None] = {}
        self._depth = 0

    @cached_property
    def names(self) -> tuple[str, ...]:
        """Return the sorted paths of the chart's files, relative to its folder."""
        if self._packed is not None:
            return tuple(sorted(self._packed))
        return tuple(sorted(path[len(self.path) :].lstrip("/") for path in self._repository.below(self.path)))

    @cached_property
    def inputs(self) -> set[str]:
        """Return the repository paths of the files that every release of the chart reads."""
        return {self.path_of(name) for name in self.names if name.startswith(_READ_BY_HELM)}

    @cached_property
    def _helmignore_lines(self) -> list[str]:
        file = self.file(".helmignore")
        return [line.strip() for line in file.text.splitlines()[:_MAX_IGNORED]] if file else []

    def is_helmignored(self, name: str) -> bool:
        """Return whether `.helmignore` excludes a file of the chart."""
        steps = name.split("/")
        # A pattern without a slash matches any part of a path. One that ends in a slash matches only folders.
        for pattern in self._helmignore_lines:
            if not pattern or pattern.startswith(("#", "!")):
                continue
            pattern_steps = pattern.strip("/").split("/")
            max_depth = len(steps) - 1 if pattern.endswith("/") else len(steps)
            for end in range(1, max_depth + 1):
                path_steps = steps[:end] if "/" in pattern.rstrip("/") else steps[end - 1 : end]
                matches = map(fnmatchcase, path_steps, pattern_steps, strict=True)
                if len(path_steps) == len(pattern_steps) and all(matches):
                    return True
        return False

    @cached_property
    def _names(self) -> frozenset[str]:
        """Return the chart's file paths as a set, for fast lookup."""
        return frozenset(self.names)

    def has(self, name: str) -> bool:
        """Return whether the chart has a file with this relative path."""
        return name in self._names

    def is_link(self, name: str, file: SourceFile) -> bool:
        """Return whether the chart's file `name` is a link, because the opened `file` has another path."""
        return self._packed is None and self._repository.path_of(file) != self._place_of(name)

    def _place_of(self, name: str) -> str:
        """Return the repository path of a chart's file, with symlinks resolved in the folders above it."""
        return self._repository.links.place_of(self.path_of(name))

    @cached_property
    def unfollowed(self) -> tuple[str, ...]:
        """Return the names of the chart's links that are not followed. Each may hide any file."""
        return tuple(name for name in self.names if self.path_of(name) in self._repository.unfollowed)

    def file(self, name: str) -> SourceFile | None:
        """Return a file of the chart itself, or None. No `..` and no link that leaves the repository is followed."""
        if name not in self._files:
            self._files[name] = self._read(name) if name == "Chart.yaml" or self.has(name) else None
        return self._files[name]

    def _read(self, name: str) -> SourceFile | None:
        """Return a file from the repository or from the archive, or None if it is missing or not text."""
        if self._packed is None:
            return self._repository.file(self.path_of(name))
        try:
            return ParsedFile(name, decode(name, self._packed[name]))
        except KeyError, SourceError:
            return None

    def path_of(self, name: str) -> str:
        """Return the repository path of one of the chart's files. For a packed chart, that is the archive's path."""
        return self.path if self._packed is not None else posixpath.join(self.path, name)

    @cached_property
    def metadata(self) -> Part:
        """Return the contents of `Chart.yaml`."""
        return self._read_mapping("Chart.yaml", CHART)

    @cached_property
    def values(self) -> Part:
        """Return the contents of the chart's `values.yaml`, or an empty mapping."""
        return self._read_mapping("values.yaml", VALUES)

    @property
    def hides_values(self) -> bool:
        """Return whether the chart has a `values.yaml` that cannot be read."""
        has_file = self._packed is None and self.has("values.yaml")
        return has_file and self._loader.values(self.path_of("values.yaml")) is None

    @property
    def has_metadata(self) -> bool:
        """Return whether `Chart.yaml` can be read. It may still be empty."""
        return bool(self.metadata.value) or self._loader.values(self.path_of("Chart.yaml")) is not None

    @property
    def name(self) -> str:
        """Return the name in `Chart.yaml`, or else the name of the folder."""
        return self.metadata["name"].text() or posixpath.basename(self.path) or "chart"

    @property
    def is_aside(self) -> bool:
        """Return whether the chart lies among tests or examples."""
        selects_production = self._repository.chooses
        return selects_production and self._repository.purpose_of(self.path) is not None

    @property
    def is_library(self) -> bool:
        return self.metadata["type"].text() == "library"

    @cached_property
    def templates(self) -> tuple[str, ...]:
        """Return the paths of the files in `templates/` that are not hidden or ignored."""
        is_unreadable_file = self.has("templates") and self.file("templates") is None
        if is_unreadable_file and "templates" not in self.unfollowed:
            self._repository.skip(Gap(self.path_of("templates"), CHART, "it isn't a folder"))
        names = [name for name in self.names if name.startswith("templates/") and "/." not in name]
        # A link that may hide templates counts as a template that cannot be read.
        names += filter(_HOLDS_TEMPLATES.fullmatch, self.unfollowed)
        return tuple(name for name in names if not self.is_helmignored(name))

    @cached_property
    def loaded(self) -> list[str]:
        """Return the templates in the order in which Helm loads them."""
        # The order matters, because templates replace definitions and change values.
        return sorted(self.templates, key=lambda name: (name.count("/"), name), reverse=True)

    @cached_property
    def dependencies(self) -> tuple[Dependency, ...]:
        """Return the dependencies that the chart declares, and the undeclared charts in `charts/`."""
        declared = self.metadata["dependencies"] or self._read_mapping("requirements.yaml", CHART)["dependencies"]
        vendored = {chart.name: chart for chart in self._vendored_charts(declared)}
        dependencies = [
            Dependency(entry["alias"].text() or name, name, entry, self._find_dependency(entry, vendored.get(name)))
            for entry in declared.each()
            if (name := entry["name"].text())
        ]
        declared_names = {dependency.name for dependency in dependencies}
        for key, chart in vendored.items():
            if key not in declared_names:
                no_declaration = declared[""]  # a missing key gives an empty part
                dependencies.append(Dependency(key, key, no_declaration, chart))
        return tuple(dependencies)

    def _read_mapping(self, name: str, form: str) -> Part:
        """Return the contents of one of the chart's YAML files. An unreadable one is recorded, and reads as empty."""
        file = self.file(name)
        path = self.path_of(name)
        part = None
        if self._packed is None and self.has(name):
            part = self._loader.values(path)
            if part is None:
                self._loader.report_unread(path, form)
        elif file is not None:
            try:
                part = self._loader.mapping(file)
            except SourceError as error:
                self._repository.skip(Gap(path, form, f"{name}, {error.cause}"))
        # Nobody can edit a packed chart, so its values are located where the repository asks for the chart.
        if self.anchor is not None:
            return placed(part.value if part else {}, self.anchor)
        if part:
            return part
        fallback_file = file or self.file("Chart.yaml") or ParsedFile(name, "")
        return placed({}, Origin(fallback_file, 0, 0))

    def _find_dependency(self, entry: Part, vendored: Chart | None) -> Chart | None:
        """Return the chart of a declared dependency: from `file://`, `charts/`, `--charts` or this repository.

        If it is not found, record that and return None.
        """
        source = entry["repository"].text() or ""
        if self._packed is not None:
            return vendored
        chart = None
        if source.startswith("file://"):
            folder = self._repository.resolve(self.path, source.removeprefix("file://"))
            if folder is not None:
                chart = self._loader.chart(folder)
        chart = chart or vendored
        name = entry["name"].text() or ""
        version = entry["version"].text() or ""
        if chart is not None and chart is vendored and source:
            self._record_other_version(entry, chart)
        locked = self._locked_version(name)
        chart = chart or self._loader.pulled_chart(name, locked.text() or version, entry["name"].origin)
        chart = chart or self._loader.published(name, version, source)
        if chart is None:
            reason = f"chart '{name}' is not in the repository"
            gap = Gap(
                self.path_of("Chart.yaml"),
                CHART,
                reason,
                "run `helm dependency build`",
                name=entry["alias"].text() or name,
                is_auxiliary=is_auxiliary("chart", name),
            )
            self._repository.skip(gap.also_fed_by(extent_of_values([locked])))
        return chart

    def _record_other_version(self, entry: Part, fetched: Chart) -> None:
        """Record the lines that ask for another version of a dependency than the one in `charts/`."""
        # Git often ignores `charts/`. Both revisions then get one version, whichever each of them asks for.
        version = fetched.metadata["version"].text() or ""
        requested = (entry["version"], self._locked_version(fetched.name))
        mismatches = [part for part in requested if not fits_version(version, part.text() or "")]
        reason = f"the local copy of chart '{fetched.name}' is a different version, so it can't be compared"
        advice = "run `helm dependency build`, then `archlint check` without `--new-since`"
        self._repository.skip(
            Gap.in_lines(extent_of_values(mismatches), reason, advice, is_other_version=True, key=fetched.name)
        )

    def _locked_version(self, name: str) -> Part:
        """Return a dependency's version in `Chart.lock`, which `helm dependency build` fetches, or an empty part."""
        lock = self._loader.values(self.path_of("Chart.lock")) if self.has("Chart.lock") else None
        entries = lock["dependencies"].each() if lock else ()
        return next(
            (entry["version"] for entry in entries if entry["name"].text() == name), self.metadata.with_value(None)
        )

    def _vendored_charts(self, declared: Part) -> Iterator[Chart]:
        """Yield the charts in the folder `charts/`, packed or not."""
        for name in self.names:
            steps = name.split("/")
            if steps[0] != "charts" or self.is_helmignored(name):
                continue
            # Findings in an archive such as `redis-1.2.3.tgz` point at the dependency that declares it.
            entries = (entry["name"] for entry in declared.each() if steps[1].startswith(f"{entry['name'].text()}-"))
            anchor = self.anchor or next(entries, self.metadata["name"]).origin
            chart = None
            if steps[2:] == ["Chart.yaml"]:
                chart = self._subchart_in_folder(f"charts/{steps[1]}", anchor)
            elif len(steps) == 2 and name.endswith(".tgz"):
                chart = self._subchart_in_archive(name, anchor)
            if chart is not None:
                yield chart

    def _subchart_in_folder(self, folder: str, anchor: Origin) -> Chart | None:
        if self._packed is None:
            path = self._repository.resolve(self.path, folder)
            return None if path is None else self._loader.chart(path)
        inside = {name[len(folder) + 1 :]: self._packed[name] for name in self.names if name.startswith(f"{folder}/")}
        return self._packed_subchart(self.path, inside, anchor)

    def _subchart_in_archive(self, name: str, anchor: Origin) -> Chart | None:
        """Return the chart in a .tgz file of this chart. If it cannot be unpacked, record that and return None."""
        path = self.path_of(name)
        packed = self._repository.content(path) if self._packed is None else self._packed[name]
        try:
            return self._packed_subchart(path, self._loader.unpacker.unpack(packed), anchor)
        except ArchiveError as error:
            self._repository.skip(Gap(path, CHART, str(error)))
            return None

    def _packed_subchart(self, path: str, files: Mapping[str, bytes], anchor: Origin) -> Chart | None:
        """Return a chart of these unpacked files. If charts are nested too deeply, record that and return None."""
        if self._depth >= _MAX_PACKED_DEPTH:
            self._repository.skip(
                Gap(path, CHART, f"its subcharts are nested more than {_MAX_PACKED_DEPTH} levels deep")
            )
            return None
        chart = Chart(self._loader, path, files, anchor)
        chart._depth = self._depth + 1
        return chart
