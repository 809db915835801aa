"""Decides which deployment files the gate compares on their own, beside the manifests."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from functools import cache, partial

from msgspec import Struct
from msgspec.structs import replace

from archlint.files.boundary import contains
from archlint.files.discovery import READ_AT_MOST, Source, is_manifest
from archlint.files.live_manifests import has_from_none, is_live, names_own_folders, paths_in_from
from archlint.knowledge.words import word_list
lazy from archlint.files.revision import Revision


class InputSplit(Struct, frozen=True):
    """The `folders` to search for deployment files, and what the base's `from` takes away. All paths are real."""

    folders: tuple[str, ...]
    live: tuple[str, ...] = ()
    """The folders that the base's live manifests decide for, and the paths in their `from`."""
    detached: tuple[str, ...] = ()
    """The folders of the base's manifests with `from: none`."""
    plain: tuple[str, ...] = ()
    """The folders of the base's other manifests."""
    moved: frozenset[str] = frozenset()
    """Both paths of each file that moves into or out of those. Only a search of all folders sees it as one file."""
    has_manifests: bool = False
    """Whether the gate compares manifests too. That comparison then checks the application code."""
    has_code: bool = False
    """Without manifests: whether the repository has application code."""

    def includes(self, file: str) -> bool:
        """Return whether the comparison of the deployment files answers for this file."""
        path = os.path.join(os.path.realpath(os.path.dirname(file)), os.path.basename(file))
        if not self.folders or is_manifest(os.path.basename(path)):
            return False
        is_detached = _depth_in(self.detached, path) > _depth_in(self.plain, path)
        return path in self.moved or not (is_detached or _depth_in(self.live, path))

    def with_moves(self, revision: Revision) -> InputSplit:
        """Return the split with the files that the change moves across it."""
        if not self.live and not self.detached:
            return self
        paths = [path for path in revision.changed if not is_manifest(os.path.basename(path))]
        deleted = {path: self.includes(path) for path in paths if not revision.now.has(path)}
        added = {path: self.includes(path) for path in paths if not revision.tree.has(path)}
        lines = cache(partial(_lines_of, revision))
        across = ((old, new) for old in deleted for new in added if deleted[old] != added[new])
        moves = (move for move in across if _is_one_file(*map(lines, move)))
        return replace(self, moved=frozenset(path for move in moves for path in move))

    def is_touched(self, revision: Revision) -> bool:
        """Return whether the change may affect that comparison."""
        # Deleting a document can break a chart or an overlay that mounts it.
        documents = word_list("ending of a document")
        paths = (path for path in revision.changed if not (path.endswith(documents) and revision.now.has(path)))
        return any(map(self.includes, (*paths, *revision.moved_submodules)))


def split_inputs(
    folders: Sequence[str], base: Sequence[Source], in_run: Sequence[Source], head: Sequence[Source]
) -> InputSplit:
    """Return the split. Only the `base` manifests narrow it. The run compares those `in_run` with the `head` ones."""
    # The files of a manifest that is deleted, moved or no longer live would otherwise go unread.
    still_live = {source.name for source in head if is_live(source)}
    live = [source for source in base if source.name in still_live and is_live(source)]
    detached = list(filter(has_from_none, base))
    split = InputSplit(
        folders=tuple(map(os.path.realpath, folders)),
        live=tuple(path for source in live for path in _paths_of(source)),
        detached=tuple(map(folder_of, detached)),
        plain=tuple(folder_of(source) for source in base if source not in detached),
        has_manifests=bool(in_run or head),
    )
    return replace(split, folders=tuple(folder for folder in split.folders if _has_files_left(split, folder)))


def _has_files_left(split: InputSplit, folder: str) -> bool:
    below = (inner for inner in split.plain if contains(folder, inner))
    return any(split.includes(os.path.join(inner, "")) for inner in (folder, *below))


def _lines_of(revision: Revision, path: str) -> frozenset[bytes]:
    tree = revision.now if revision.now.has(path) else revision.tree
    is_readable = tree.real(path) == path and tree.is_file(path)  # a link may leave the repository
    return frozenset(tree.content(path, READ_AT_MOST).splitlines() if is_readable else ())


def _is_one_file(old: frozenset[bytes], new: frozenset[bytes]) -> bool:
    """Return whether most lines are the same, as git does to find a rename."""
    return 2 * len(old & new) > max(len(old), len(new))


def folder_of(manifest: Source) -> str:
    return os.path.realpath(os.path.dirname(manifest.name))


def _paths_of(live: Source) -> Iterator[str]:
    folder = folder_of(live)
    if not names_own_folders(live):  # otherwise the rest of its folder deploys other systems
        yield folder
    yield from (os.path.realpath(os.path.join(folder, path)) for path in paths_in_from(live))


def _depth_in(folders: Sequence[str], path: str) -> int:
    """Return the length of the nearest folder at or above the path, or 0 if there is none."""
    return max((len(folder) for folder in folders if contains(folder, path)), default=0)
