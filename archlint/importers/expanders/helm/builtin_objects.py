"""`.Chart`, `.Files` and `.Capabilities`, as templates see them."""

from __future__ import annotations

import posixpath
import re
from base64 import b64encode
from collections.abc import Iterable

from archlint.importers.expanders.globs import matches_path_glob
from archlint.importers.expanders.helm.budget import Budget
from archlint.importers.expanders.helm.chart import Chart
from archlint.importers.expanders.helm.traced import MISSING, Table, traced, with_methods, with_zero
from archlint.importers.expanders.helm.yaml_text import to_yaml
from archlint.production.objects import texts_of
from archlint.production.parts import UNKNOWN_TEXT, Part

_VERSION = {"Version": "v1.33.0", "GitVersion": "v1.33.0", "Major": "1", "Minor": "33"}
_BUILT_IN = re.compile(r"[a-z]+|[a-z.]+\.k8s\.io")
_TEXTS_OF_CHART = ("AppVersion", "Condition", "Description", "Home", "Icon", "KubeVersion", "Tags", "Type", "Version")
_LISTS_OF_CHART = ("Dependencies", "Keywords", "Maintainers", "Sources")
_NO_FILES = ("templates/", "charts/")
_MAX_PATTERN = 200
_STEPS_OF_FILE = 100


def capabilities() -> dict[str, object]:
    """Return the `.Capabilities` object: the versions of Kubernetes and Helm, and the APIs of a current cluster."""
    return {
        "KubeVersion": with_zero(_VERSION, MISSING),
        "HelmVersion": with_zero({"Version": "v3.18.0"}, MISSING),
        "APIVersions": with_methods({}, Has=_is_served),
    }


def _is_served(api: str) -> bool:
    """Return whether the assumed cluster serves an API version."""
    group = api.partition("/")[0]
    # A current cluster has no alpha or beta versions of its own kinds. It has the operators that its charts are written
    # for.
    is_old = ("beta" in api or "alpha" in api) and _BUILT_IN.fullmatch(group) is not None
    return not is_old and "openshift" not in group


def metadata(chart: Chart, name: str) -> dict[str, object]:
    """Return the `.Chart` object of a chart that is installed under this name."""
    # Its texts have no origin: nobody changes the name of a chart to fix a workload.
    fields = _struct_fields(chart.metadata)
    defaults: dict[str, object] = {**dict.fromkeys(_TEXTS_OF_CHART, ""), **{key: [] for key in _LISTS_OF_CHART}}
    annotations = with_zero(texts_of(chart.metadata["annotations"]), "")
    return {
        **defaults,
        **fields,
        "Name": name,
        "APIVersion": fields.get("ApiVersion", "v1"),
        "Annotations": annotations,
    }


def _struct_fields(mapping: Part) -> dict[str, object]:
    """Return the entries of a mapping that aren't null, named as the fields of a Go struct."""
    fields: dict[str, object] = {}
    for key, part in mapping.items():
        name = key[:1].upper() + key[1:]
        if part.is_list:
            fields[name] = [item.text() or with_zero(_struct_fields(item), MISSING) for item in part.each()]
        elif part.value is not None:
            fields[name] = part.text() or traced(part)
    return fields


def text_of(chart: Chart, name: str) -> str:
    """Return a chart file's text for `.Files`: unknown for a link or a binary file, and empty if it is missing."""
    file = None if name.startswith(_NO_FILES) else chart.file(name)
    if file is None or chart.is_link(name, file):
        may_be_behind_link = any(name.startswith(f"{link}/") for link in chart.unfollowed)
        return UNKNOWN_TEXT if chart.has(name) or may_be_behind_link else ""
    return file.text


class ChartFiles:
    """The files of one chart. Each is read when a template asks for it, and is recorded in `read`."""

    def __init__(self, chart: Chart, budget: Budget, read: dict[tuple[Chart, str], str]) -> None:
        self._chart = chart
        self._budget = budget
        self._read = read

    def all(self) -> Table:
        """Return the `.Files` object, with the methods `Get`, `GetBytes`, `Glob` and `Lines`."""
        return with_methods({}, Get=self._get, GetBytes=self._get, Glob=self._glob, Lines=self._lines)

    def _get(self, name: str) -> str:
        """Return the text of a file as `.Files.Get` does, and record that it was read."""
        self._budget.spend(_STEPS_OF_FILE)
        text = text_of(self._chart, name)
        self._read[self._chart, name] = text
        self._budget.spend_on(text)
        return text

    def _lines(self, name: str) -> list[str]:
        """Return the lines of a file, as `.Files.Lines` does."""
        text = self._get(name)
        self._budget.spend(text.count("\n"))
        return text.splitlines()

    def _glob(self, pattern: str) -> Table:
        """Return the files that match a glob, with the methods `Get`, `AsConfig` and `AsSecrets`."""
        self._budget.spend(len(self._chart.names) * (1 + len(pattern) // 16))
        patterns = list(_expand_braces(pattern[:_MAX_PATTERN]))
        files = {
            name: self._get(name)
            for name in self._chart.names
            if not name.startswith(_NO_FILES) and any(matches_path_glob(name, pattern) for pattern in patterns)
        }

        def as_yaml(*, is_encoded: bool) -> str:
            """Return the files as a YAML mapping from base name to text, in base64 if `is_encoded`."""
            self._budget.spend_on(files)
            texts = (b64encode(text.encode()).decode() if is_encoded else text for text in files.values())
            return to_yaml(dict(zip(map(posixpath.basename, files), texts, strict=True)))

        return with_methods(
            files, Get=self._get, AsConfig=lambda: as_yaml(is_encoded=False), AsSecrets=lambda: as_yaml(is_encoded=True)
        )


def _expand_braces(pattern: str) -> Iterable[str]:
    """Return the patterns that the first `{a,b}` in a glob means."""
    before, _, rest = pattern.partition("{")
    inside, _, after = rest.partition("}")
    return (f"{before}{choice}{after}" for choice in inside.split(","))
