"""Tells from the texts of a chart, without rendering it, what its releases may read and deploy."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from archlint.importers.expanders.helm.chart import Chart
from archlint.production.parts import Part, SourceFile

_API_OF_DEPLOYER = re.compile(r"(?:argoproj|fluxcd)\.io/v\d")


def files_read(chart: Chart) -> Iterator[str]:
    """Yield the paths of the files that a release may read in the chart and its dependencies, besides its values."""
    for member in _with_dependencies(chart):
        yield from member.inputs
        if _reads_any_file(member):
            yield from map(member.path_of, member.names)


def may_deploy_others(chart: Chart, values: Iterable[Part]) -> bool:
    """Return whether a release with these values may make an object of Argo CD or Flux that deploys others."""
    charts = _with_dependencies(chart)
    files = [file for member in charts for file in _templates_and_defaults(member)]
    files += (part.file for part in values)
    return any(map(_reads_any_file, charts)) or any(_API_OF_DEPLOYER.search(file.text) for file in files)


def _reads_any_file(chart: Chart) -> bool:
    """Return whether a chart uses `.Files`, with which it can read and print each of its files."""
    return any(".Files" in file.text for file in _templates_and_defaults(chart))


def _templates_and_defaults(chart: Chart) -> Iterator[SourceFile]:
    names = (name for name in chart.names if name == "values.yaml" or name.startswith("templates/"))
    return filter(None, map(chart.file, names))


def _with_dependencies(chart: Chart) -> list[Chart]:
    """Return the chart and all that it depends on, each once, also those that values switch off."""
    charts = [chart]
    for member in charts:
        subcharts = dict.fromkeys(dependency.chart for dependency in member.dependencies)
        charts += [other for other in subcharts if other is not None and other not in charts]
    return charts
