"""One installation of a chart."""

from __future__ import annotations

import re

from archlint.production.parts import Origin, Part
from archlint.records import dataclass, replace

_PACKED = re.compile(r"([\w-]{1,100})-v?(\d+\.\d+\.\d+)\.tgz")


@dataclass(frozen=True, slots=True)
class Release:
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

    def unpacked(self) -> Release:
        """Return the release with its chart's name and version taken from a name such as `app-1.2.3.tgz`."""
        packed = _PACKED.fullmatch(self.chart_name)
        return replace(self, chart_name=packed[1], version=packed[2]) if packed else self
