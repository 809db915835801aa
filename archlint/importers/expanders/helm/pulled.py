"""Charts that `helm pull` has left in the folders of `--charts`, packed or not."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from functools import cached_property

from msgspec import Struct

from archlint.files.boundary import why_outside
from archlint.files.paths import relative_path
from archlint.importers.expanders.helm.archives import MAX_FILES, MAX_UNPACKED, ArchiveError, Unpacker
from archlint.importers.reading.files import ParsedFile, decode
from archlint.importers.selection.repository import Repository
from archlint.production.parts import SourceError
lazy from archlint.importers.expanders.helm.budget import Budget
lazy from archlint.importers.expanders.helm.functions import call

PULL_ADVICE = "fetch the chart with `helm pull` and pass the download folder to `--charts`"
_SEARCH_DEPTH = 3
"""How many levels of folders are searched. `--untar` and tools that pull make one for each chart or registry."""


class PulledChart(Struct, frozen=True):
    """A pulled chart. `path` is from the root of the repository, and may lead out of it."""

    path: str
    version: str
    files: Mapping[str, bytes]


class PulledCharts:
    def __init__(self, repository: Repository, unpacker: Unpacker) -> None:
        self._repository = repository
        self._tree = repository.tree
        self._unpacker = unpacker
        self._folders = list(map(self._tree.real, repository.inventory.choice.charts))

    def holds(self, path: str) -> bool:
        """Return whether a repository path lies in a folder of `--charts`. Nothing there is deployed on its own."""
        return any(f"{path}/".startswith(f"{self._path_of(folder)}/") for folder in self._folders)

    def has(self, name: str) -> bool:
        """Return whether a chart with this name was pulled, in any version."""
        return name in self._by_name

    def find(self, name: str, constraint: str) -> PulledChart | None:
        """Return the latest pulled chart with this name whose version fits a version or range, or None."""
        fitting = (chart for chart in self._by_name.get(name, ()) if fits_version(chart.version, constraint))
        return max(
            fitting, key=lambda chart: [int(part) for part in re.findall(r"\d{1,18}", chart.version)], default=None
        )

    @cached_property
    def _by_name(self) -> dict[str, list[PulledChart]]:
        """Read all pulled charts and return them by name. An unreadable one gets a note."""
        charts: dict[str, list[PulledChart]] = {}
        for place in (place for folder in self._folders for place in self._chart_paths(folder, _SEARCH_DEPTH)):
            try:
                files = self._files(place)
                metadata = ParsedFile("", decode("", files["Chart.yaml"])).documents[0]
            except (ArchiveError, SourceError, OSError, LookupError) as error:
                cause = error if isinstance(error, ArchiveError) else "it isn't a chart"
                self._repository.note(
                    f"skipped {os.path.basename(place)} in `--charts` because {cause}", kind="unread-chart"
                )
                continue
            chart = PulledChart(self._path_of(place), metadata["version"].text() or "", files)
            charts.setdefault(metadata["name"].text() or "", []).append(chart)
        return charts

    def _chart_paths(self, path: str, depth: int) -> Iterator[str]:
        """Yield the archives and the chart folders at or below a path, down to this depth."""
        if path.endswith(".tgz") or self._tree.is_file(os.path.join(path, "Chart.yaml")):
            yield path
        elif depth and self._tree.is_folder(path):
            for child in self._children(path):
                yield from self._chart_paths(child, depth - 1)

    def _children(self, folder: str) -> list[str]:
        """Return the paths in a folder, without hidden ones and links that leave the folders of `--charts`."""
        try:
            paths = [os.path.join(folder, name) for name in self._tree.entries(folder) if not name.startswith(".")]
        except OSError:
            return []
        return [path for path in paths if not all(why_outside(path, top, self._tree) for top in self._folders)]

    def _files(self, place: str) -> Mapping[str, bytes]:
        """Return the files of a packed or unpacked chart by their relative paths. Raises ArchiveError if too large."""
        if self._tree.is_file(place):
            return self._unpacker.unpack(self._tree.content(place, MAX_UNPACKED))
        files: dict[str, bytes] = {}
        waiting = [place]
        size = 0
        while waiting:
            path = waiting.pop()
            if self._tree.is_file(path):
                content = self._tree.content(path, MAX_UNPACKED)
                files[relative_path(path, place)] = content
                size += len(content)
            elif not self._tree.is_link(path):
                waiting += self._children(path)
            if size >= MAX_UNPACKED or len(files) > MAX_FILES:
                raise ArchiveError(f"it contains more than {MAX_FILES:,} files or {MAX_UNPACKED >> 20} MiB")
        return files

    def _path_of(self, real: str) -> str:
        """Return an absolute path relative to the repository's root, or unchanged if it is on another drive."""
        return relative_path(real, self._repository.root)


def fits_version(version: str, constraint: str) -> bool:
    """Return whether a version meets a version or range. An empty constraint accepts any."""
    return constraint in ("", version) or call("semverCompare", [constraint[:200], version[:200]], Budget()) is True
