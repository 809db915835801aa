"""Reads the files of git in batches, as the nodes of an overlay."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Sequence
from functools import cached_property, partial

from archlint.files.errors import UsageError
from archlint.files.git import LINK, Blob, Repository
from archlint.files.overlay import File, Link

_MAX_PREFETCH_BYTES = 1024 * 1024
"""Files up to this size are read in one batch, before they are requested."""


class BlobReader:
    """Reads all `blobs` when the first is asked for. `fetch` is called before that."""

    def __init__(self, repository: Repository, blobs: Sequence[Blob], fetch: Callable[[], None] | None = None) -> None:
        self._repository = repository
        self._blobs = blobs
        self._fetch = fetch

    def has(self, blob: Blob) -> bool:
        return self._sizes[blob.id] is not None

    def read(self, blob: Blob, at_most: int) -> bytes:
        """Return the first `at_most` bytes of a blob, or all for -1. Raises UsageError if git does not have it."""
        if not self.has(blob):
            raise UsageError(f"the git object for {blob.path} is missing; fetch the repository again")
        if blob.id not in self._small_contents:
            return self._repository.first_bytes(blob, at_most)
        return self._small_contents[blob.id][: None if at_most < 0 else at_most]

    @cached_property
    def _sizes(self) -> dict[str, int | None]:
        """Return the size in bytes of each blob by its id, or None for a blob that git does not have."""
        if self._fetch is not None:
            self._fetch()
        return dict(zip((blob.id for blob in self._blobs), self._repository.sizes(self._blobs), strict=True))

    @cached_property
    def _small_contents(self) -> dict[str, bytes]:
        """Return the contents of all small blobs by their ids, read in one batch."""
        small = [
            blob for blob in self._blobs if (size := self._sizes[blob.id]) is not None and size <= _MAX_PREFETCH_BYTES
        ]
        return dict(zip((blob.id for blob in small), self._repository.contents(small), strict=True))


def node_of(blob: Blob, reader: BlobReader) -> File | Link:
    if blob.mode == LINK:
        return Link(os.fsdecode(reader.read(blob, -1)))
    return File(partial(reader.read, blob))


def parent_folders(paths: Iterable[str]) -> set[str]:
    """Return all folders above these paths of git, without the root."""
    folders: set[str] = set()
    for path in paths:
        folder = path.rpartition("/")[0]
        while folder and folder not in folders:
            folders.add(folder)
            folder = folder.rpartition("/")[0]
    return folders
