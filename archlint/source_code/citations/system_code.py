"""Decides which files of a repository are the production code that one manifest describes."""

from __future__ import annotations

import os
import posixpath
from collections.abc import Collection, Sequence

from archlint.files.gitignore import Rules, TrackedExclusion
from archlint.knowledge.languages import is_source_code, language_of
from archlint.source_code.citations.locating import Locator
from archlint.source_code.citations.source_files import Unreadable


class SystemCode:
    """The code around the citations of `locator`. All paths start at the repository's `root`."""

    def __init__(
        self, locator: Locator, manifest_folders: Collection[str], root: str, exclude: Sequence[Rules]
    ) -> None:
        files = (file for file in map(locator.file_of, locator.values) if file.problem is not Unreadable.OUTSIDE)
        cited = [file.path for file in files]
        # Only the cited languages count, which leaves out a browser's retries beside a Ruby server.
        self.languages = sorted({language_of(path) for path in cited if is_source_code(path)})
        self.production_code = locator.production_code
        self._root = root
        self._exclusion = TrackedExclusion(exclude) if exclude else None
        own_files = (locator.path, *cited)
        self.folder = posixpath.commonpath([posixpath.dirname(file) for file in own_files])
        inner_folders = (folder for folder in manifest_folders if folder != self.folder and _is_in(folder, self.folder))
        self._foreign = [folder for folder in inner_folders if not any(_is_in(file, folder) for file in own_files)]

    def is_production_code(self, path: str) -> bool:
        if path not in self.production_code or self.production_code.is_front_end(path):
            return False
        return not (self._exclusion and self._exclusion.leaves_out_path_or_parent(os.path.join(self._root, path)))

    def owns(self, path: str) -> bool:
        """Return whether a file is in the deepest folder with the manifest and its cited files.

        Subfolders that belong to other manifests don't count.
        """
        return _is_in(path, self.folder) and not any(_is_in(path, folder) for folder in self._foreign)


def _is_in(path: str, folder: str) -> bool:
    return not folder or path.startswith(f"{folder}/")
