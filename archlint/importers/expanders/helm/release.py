"""One installation of a chart, and where that chart comes from."""

from __future__ import annotations

import re
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.importers.expanders.helm.pulled import fits_version
from archlint.production.inputs import HELM, LOCAL, Inputs, pin
from archlint.production.parts import Origin, Part
lazy from archlint.importers.expanders.helm.chart import Chart

_PACKED = re.compile(r"([\w-]{1,100})-v?(\d+\.\d+\.\d+)\.tgz")


class Release(Struct, frozen=True):
    name: str
    namespace: str
    """Empty if it is not set."""
    chart: str | None
    """The folder of the chart in the repository; None for a chart that is elsewhere."""
    chart_name: str
    values: tuple[Part, ...]
    """The layers of values, lowest priority first."""
    origin: Origin
    source: str = ""
    """The chart repository of a chart that is elsewhere, if it is known."""
    version: str = ""
    """The version of a chart that is elsewhere, if it is known. It may be a range."""
    declared: tuple[Part, ...] = ()
    """The values that choose the chart, which a patch or a template may have in another file than `origin`."""
    prefix: str = ""
    """For a dependency: the keys above its values, each with a dot after it."""
    is_declared: bool = True
    """False if no file installs the chart, so the release's name is assumed."""
    url: str = ""
    """The address of the chart repository, if `source` may be an alias."""

    def unpacked(self) -> Release:
        """Return the release with its chart's name and version taken from a name such as `app-1.2.3.tgz`."""
        packed = _PACKED.fullmatch(self.chart_name)
        return replace(self, chart_name=packed[1], version=packed[2]) if packed else self


def pins_of(release: Release, chart: Chart | None) -> Iterator[Inputs]:
    """Yield the sources of a release. `chart` is what archlint reads for it, which may be another version."""
    release = release.unpacked()
    url = LOCAL if release.chart is not None else release.url or release.source
    owner = release.namespace, HELM, release.name
    if release.is_declared:
        yield pin(owner, release.origin, url, release.version, release.chart_name, is_read=_has(chart, release.version))
    # A missing dependency is an unread part, and a packed chart has no lines to edit.
    for dependency in chart.dependencies if chart and not chart.anchor else ():
        if dependency.chart and (declared := dependency.declared):
            url = declared["repository"].text() or LOCAL
            url = LOCAL if url.startswith("file://") else url
            version = declared["version"].text() or ""
            owner = release.namespace, HELM, f"{release.name}/{dependency.key}"
            yield pin(owner, declared.origin, url, version, dependency.name, is_read=_has(dependency.chart, version))


def _has(chart: Chart | None, version: str) -> bool:
    return chart is not None and fits_version(chart.metadata["version"].text() or "", version)
