"""Which values the templates of a chart read.

Their texts decide, not one rendering: a value under a condition that is off today is still read.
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
    """Values may be templates too."""
    libraries = (dependency.chart for dependency in chart.dependencies if dependency.chart)
    charts = (chart, *(library for library in libraries if library.is_library))
    files = (own.file(name) for own in charts for name in own.names if name.startswith(("templates/", "files/")))
    return {path for file in (*files, *(layer.file for layer in layers)) if file for path in _paths_in(file.text)}


def paths_passed_on(chart: Chart, layers: Sequence[Part], above: tuple[Chart, ...] = ()) -> Iterator[Path]:
    """Those that its dependencies read. A library that is not there, such as `common`, may read any."""
    yield from (("global",), ("tags",))
    for dependency in chart.dependencies:
        conditions = (dependency.declared["condition"].text() or "").split(",")
        yield from (tuple(condition.strip().split(".")) for condition in conditions)
        if (inner := dependency.chart) is None or inner in above or dependency.declared["import-values"]:
            yield () if dependency.name == "common" else (dependency.key,)
        else:
            own = [inner.values, *layers]
            paths = (*paths_read(inner, own), *paths_passed_on(inner, own, (*above, chart)))
            yield from ((dependency.key, *path) for path in paths)


@lru_cache(maxsize=1024)
def _paths_in(text: str) -> frozenset[Path]:
    """A path reads all below it, unless it is only a condition: that ends in an empty step."""
    found = _READ.findall(text) if ".Values" in text else ()
    return frozenset((*path.split(".")[1:], *[""] * bool(condition and end)) for condition, path, end in found)
