"""The manifests of the base revision."""

from __future__ import annotations

import os
import posixpath
from collections.abc import Iterable, Sequence
from itertools import accumulate
from pathlib import Path

from msgspec import Struct

from archlint.files.discovery import READ_AT_MOST, SUFFIXES, Source, display_name, is_discovered
from archlint.files.gitignore import Exclusion, Rules, TrackedExclusion
from archlint.files.revision import Revision


def read_base_manifests(
    revision: Revision,
    places: Iterable[str],
    exclude: Sequence[Rules],
    files: Sequence[str],
    below_places: bool = False,
) -> tuple[Source, ...]:
    """Return all manifests of the workspace at the revision, named as they would be in the working tree.

    `places` are where the run looks. `files` are the files that it reads: these come first, so that their systems win a
    name clash. With `below_places`, return only the manifests that the run itself would have read.
    """
    root = revision.repository.root
    exclusion = TrackedExclusion(exclude)
    relative_places = [_path_from_root(place, root) for place in places]
    search = _Search(root, relative_places, relative_places if below_places else ["", *relative_places], exclusion)
    candidates = (path for path in revision.paths if path.endswith(SUFFIXES) or path in relative_places)
    targets = {target for path in candidates if search.finds(path) and (target := revision.target(path))}
    read_first = {Path(os.path.realpath(file)) for file in files}
    order = sorted(targets, key=lambda path: (root / path not in read_first, path))
    contents = revision.contents(order)
    return tuple(Source(display_name(root / path), contents[path][:READ_AT_MOST]) for path in order)


def _path_from_root(place: str, root: Path) -> str:
    """Return the path of a place relative to the repository's root, or an empty string for the root itself."""
    relative = Path(os.path.realpath(place)).relative_to(root).as_posix()
    return "" if relative == "." else relative


class _Search(Struct, frozen=True):
    """Which files of a commit are read: `places` themselves, and what discovery finds below `folders`."""

    root: Path
    places: Sequence[str]
    folders: Sequence[str]
    exclusion: Exclusion

    def finds(self, path: str) -> bool:
        """Return whether the search reads the file at this path from the root."""
        folders = (f"{folder}/" if folder else "" for folder in self.folders)
        return path in self.places or any(self._finds_below(folder, path) for folder in folders)

    def _finds_below(self, folder: str, path: str) -> bool:
        """Return whether a search of `folder` finds the file: a manifest below the folder that is not excluded."""
        relative = path.removeprefix(folder)
        if not path.startswith(folder) or not is_discovered(relative):
            return False
        *folders, _ = accumulate(relative.split("/"), posixpath.join)
        start = os.path.join(self.root, folder)
        is_in_excluded_folder = any(
            self.exclusion.leaves_out(os.path.join(start, name), is_folder=True) for name in folders
        )
        return not is_in_excluded_folder and not self.exclusion.leaves_out(
            os.path.join(start, relative), is_folder=False
        )
