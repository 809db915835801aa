"""The files that readers of a repository see: the disk, or the disk with some files replaced.

Paths are those of the operating system, absolute or from the current folder. All else follows from `real`, `kind`,
`is_link`, `entries` and `content`.
"""

from __future__ import annotations

import os
import stat
from typing import Literal

Kind = Literal["file", "folder", "other"]
_FIRST_READ_BYTES = 65_536
"""Few files are longer."""


class Tree:
    """The files on the disk. `label` is the prefix of file names in messages."""

    label = ""

    def real(self, path: str) -> str:
        """Return the absolute path with links resolved, whether it exists or not. Raises ValueError for a NUL."""
        return os.path.realpath(path)

    def kind(self, path: str) -> Kind | None:
        """Return whether the path leads to a file, a folder or something else, or None if nothing is there."""
        try:
            mode = os.stat(path).st_mode
        except OSError, ValueError:
            return None
        if stat.S_ISREG(mode):
            return "file"
        return "folder" if stat.S_ISDIR(mode) else "other"

    def is_link(self, path: str) -> bool:
        return os.path.islink(path)

    def entries(self, folder: str) -> dict[str, bool]:
        """Return the sorted names in a folder, each with whether it is a folder and not a link. Raises OSError."""
        with os.scandir(folder) as entries:
            return dict(sorted((entry.name, entry.is_dir(follow_symlinks=False)) for entry in entries))

    def content(self, path: str, at_most: int = -1) -> bytes:
        """Return the first `at_most` bytes of a file, or all for -1. Raises OSError."""
        with open(path, "rb") as stream:
            # `read(n)` allocates n bytes up front, so start with a small read.
            start = stream.read(min(at_most, _FIRST_READ_BYTES))
            if len(start) == _FIRST_READ_BYTES and at_most > _FIRST_READ_BYTES:
                return start + stream.read(at_most - _FIRST_READ_BYTES)
            return start

    def is_file(self, path: str) -> bool:
        return self.kind(path) == "file"

    def is_folder(self, path: str) -> bool:
        return self.kind(path) == "folder"

    def has(self, path: str) -> bool:
        """Return whether anything exists at the path, even a broken link."""
        return self.kind(path) is not None or self.is_link(path)


DISK = Tree()
