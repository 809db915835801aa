"""Finds which values the templates of a chart read.

Their texts decide, not one rendering: a value under a condition that is off today still counts as read.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache

from archlint.importers.expanders.helm.chart import Chart
from archlint.production.charts import Path
from archlint.production.parts import Part

_READ = re.compile(r"(\{\{-? *if +(?:not +)?)?\$?\w{0,40}\.Values\b((?:\.\w+)*)( *-?\}\})?")


def paths_read(chart: Chart, layers: Iterable[Part]) -> set[Path]:
    """Return the paths below `.Values` that a chart's templates, its libraries and these values files use."""
    subcharts = [dependency.chart for dependency in chart.dependencies if dependency.chart]
    libraries = [subchart for subchart in subcharts if subchart.is_library]
    files = []
    for owner in (chart, *libraries):
        names = [name for name in owner.names if name.startswith(("templates/", "files/"))]
        files += [owner.file(name) for name in names if not owner.is_helmignored(name)]
    files += [layer.file for layer in layers]  # values may be templates too
    paths: set[Path] = set()
    for file in files:
        if file:
            paths |= _paths_in(file.text)
    return paths


def paths_passed_on(chart: Chart, layers: Sequence[Part], ancestors: tuple[Chart, ...] = ()) -> Iterator[Path]:
    """Yield the paths of a chart's values that its dependencies read, or that switch them on.

    A missing library, such as `common`, may read any path.
    """
    yield from (("global",), ("tags",))
    for dependency in chart.dependencies:
        conditions = (dependency.declared["condition"].text() or "").split(",")
        yield from (tuple(condition.strip().split(".")) for condition in conditions)
        subchart = dependency.chart
        if subchart is None or subchart in ancestors or dependency.declared["import-values"]:
            # What it reads can't be traced, so its whole section counts. The empty path covers all values.
            yield () if dependency.name == "common" else (dependency.key,)
            continue
        subchart_layers = [subchart.values, *layers]
        read_directly = paths_read(subchart, subchart_layers)
        read_further_down = paths_passed_on(subchart, subchart_layers, (*ancestors, chart))
        for path in (*read_directly, *read_further_down):
            yield (dependency.key, *path)


@lru_cache(maxsize=1024)
def _paths_in(text: str) -> frozenset[Path]:
    """Return the paths below `.Values` that a text uses.

    A path reads everything below it, unless it is only a condition: such a path ends in an empty step.
    """
    uses = _READ.findall(text) if ".Values" in text else ()
    paths = []
    for if_keyword, dotted, closing_braces in uses:
        steps = tuple(dotted.split(".")[1:])
        is_only_condition = if_keyword and closing_braces
        paths.append((*steps, "") if is_only_condition else steps)
    return frozenset(paths)
