"""The interface for reading the files that configure a run, from the disk or from the base revision."""

from __future__ import annotations

from typing import Protocol


class Files(Protocol):
    """A source of files. `label` is the prefix of file names in messages."""

    @property
    def label(self) -> str: ...

    def is_file(self, path: str) -> bool: ...

    def content(self, path: str, at_most: int = -1) -> bytes:
        """Return the first `at_most` bytes of a file, or all for -1. Raises OSError."""
