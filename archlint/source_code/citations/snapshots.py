"""The files of one revision as code. No path leads out of the repository."""

from __future__ import annotations

import os
import posixpath
from collections.abc import Callable, Iterator
from functools import cache, lru_cache

from archlint.files.boundary import root_of, why_outside
from archlint.files.errors import UsageError
from archlint.files.log import debug
from archlint.files.revision import Difference, Revision
from archlint.files.tree import Tree
from archlint.source_code.citations.source_files import MAX_BYTES, CodeFile, Unreadable

Snapshot = Callable[[str], CodeFile]
"""Returns the file at a path from the repository's root."""
FolderLister = Callable[[str], list[str]]
"""Returns the paths of the files and folders in a folder."""


def snapshot_of(tree: Tree, root: str) -> Snapshot:
    """Return the files of a tree below `root`, whose links are resolved. A link gives the file that it points to."""

    @cache
    def file_at(path: str) -> CodeFile:
        location = os.path.join(root, path)
        if why_outside(location, root, tree):
            return CodeFile(path, Unreadable.OUTSIDE)
        if (real_path := path_from_root(tree.real(location), root)) != path:
            return file_at(real_path)
        if not tree.is_file(location):
            return CodeFile(path, Unreadable.MISSING)
        try:
            content = tree.content(location, MAX_BYTES + 1)
        except OSError, UsageError:  # no permission, or a partial clone lacks the object
            return CodeFile(path, Unreadable.DENIED)
        return CodeFile(path, content)

    return file_at


@lru_cache(maxsize=1)  # cited code and retried writes are in the same files
def files_of(difference: Difference) -> tuple[str, Snapshot, Snapshot]:
    """Return the repository's root, and its files before and after a change."""
    root = str(difference.repository.root) if isinstance(difference, Revision) else root_of(os.curdir)
    return root, snapshot_of(difference.tree, root), snapshot_of(difference.now, root)


def folders_of(tree: Tree, root: str) -> FolderLister:
    def paths_in(folder: str) -> list[str]:
        location = os.path.join(root, folder)
        if why_outside(location, root, tree) or not tree.is_folder(location):
            return []
        try:
            return [posixpath.join(folder, name) for name in tree.entries(location)]
        except OSError as error:  # the names from there stay unresolved, and are reported so
            debug("%s can't be listed: %s", folder, error)
            return []

    return paths_in


def path_from_root(real_path: str, root: str) -> str:
    return real_path.removeprefix(root).replace(os.sep, "/").lstrip("/")


def possible_paths(cited_file: str, manifest: str) -> Iterator[str]:
    """Yield the paths from the root that a cited file may have: beside the manifest, then as it is written."""
    file = cited_file.replace("\\", "/")
    # In `read the client in pay.py:3`, only the last word is the file.
    for name in dict.fromkeys((file, file.rpartition(" ")[2])):
        yield posixpath.normpath(posixpath.join(posixpath.dirname(manifest), name))
        yield posixpath.normpath(name)


def cited_file_in(snapshot: Snapshot, cited_file: str, manifest: str) -> CodeFile:
    """Return the first of the possible files that exists, or else the one beside the manifest with its problem."""
    files = (snapshot(path) for path in possible_paths(cited_file, manifest))
    existing = (file for file in files if file.problem not in (Unreadable.MISSING, Unreadable.OUTSIDE))
    return next(existing, None) or snapshot(next(possible_paths(cited_file, manifest)))
