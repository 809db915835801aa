"""Gives the files that a sparse checkout leaves out, from the objects of git: they are not deleted."""

from __future__ import annotations

import os
import posixpath
from collections.abc import Collection, Iterable, Iterator

from msgspec import Struct

from archlint.files.blobs import BlobReader, node_of, parent_folders
from archlint.files.checkout import Checkout
from archlint.files.discovery import is_discovered
from archlint.files.git import SUBMODULE, Blob
from archlint.files.overlay import Folder, Node

_FILES_IN_BATCH = 256
_CONFIGURATIONS = ("archlint.toml", ".archlint-baseline.json")


class SparseFiles(Struct, frozen=True):
    """What is not checked out: `nodes` by absolute path, and the paths of git that a partial clone has not fetched."""

    nodes: dict[str, Node]
    not_fetched: list[str]


def left_out(checkout: Checkout, changed: Collection[str]) -> SparseFiles:
    """Return the tracked files that are not on the disk.

    A partial clone fetches only archlint's own files and the `changed` paths: the rest may be gigabytes.
    """
    blobs = [blob for blob in checkout.index.skipped if not os.path.lexists(checkout.location(blob.path))]
    missing = checkout.repository.missing_objects() if blobs else set()
    folders = parent_folders(blob.path for blob in blobs)
    readable: list[Blob] = []
    not_fetched: list[str] = []
    for blob in blobs:
        if blob.mode == SUBMODULE:
            folders.add(blob.path)
        elif blob.id not in missing or blob.path in changed or _is_own_file(blob.path):
            readable.append(blob)
        else:
            not_fetched.append(blob.path)
    nodes: dict[str, Node] = dict.fromkeys(map(checkout.location, folders), Folder())
    for batch in _batches(readable):
        reader = BlobReader(checkout.repository, batch)
        nodes |= {checkout.location(blob.path): node_of(blob, reader) for blob in batch}
    return SparseFiles(nodes, not_fetched)


def _is_own_file(path: str) -> bool:
    return is_discovered(path) or path.endswith(_CONFIGURATIONS)


def _batches(blobs: Iterable[Blob]) -> Iterator[list[Blob]]:
    """Yield the blobs in groups of one kind: a reader that opens one `.tf` file opens its neighbours, but no image."""
    by_kind: dict[tuple[str, str], list[Blob]] = {}
    for blob in blobs:
        by_kind.setdefault((blob.mode, posixpath.splitext(blob.path)[1]), []).append(blob)
    for group in by_kind.values():
        for start in range(0, len(group), _FILES_IN_BATCH):
            yield group[start : start + _FILES_IN_BATCH]
