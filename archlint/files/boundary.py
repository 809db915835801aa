"""Keeps the paths that a repository's files name, and the targets of its links, inside the repository.

A clone or a pull request may come from strangers. Their files must not make archlint read or write anything else on the
machine, nor the credentials and hooks in `.git`. The user may name any path: only the links of a repository on the way
to that path are checked.
"""

from __future__ import annotations

import os
from collections.abc import Iterable
from contextlib import suppress

from archlint.files.errors import UsageError
from archlint.files.paths import decode_paths, relative_path
from archlint.files.tree import DISK, Tree

GIT = ".git"
_MAX_PATH_BYTES = 4096


def root_of(folder: str, searched: str | None = None, tree: Tree = DISK) -> str:
    """Return the root of the repository around a folder, with links resolved: the nearest folder with a `.git`.

    Without git, the root is the current folder for everything below it. Elsewhere it is `searched`, the folder above
    that is being searched, or else `folder` itself.
    """
    return repository_of(folder, tree) or tree.real(searched or folder)


def repository_of(folder: str, tree: Tree = DISK) -> str | None:
    """Return the nearest folder with a `.git`, else the current folder if `folder` is below it, else None."""
    real = tree.real(folder)
    ancestor = real
    while not os.path.exists(os.path.join(ancestor, GIT)):
        parent = os.path.dirname(ancestor)
        if parent == ancestor:
            current_folder = os.path.realpath(os.getcwd())
            return current_folder if contains(current_folder, real) and not _contains_home(current_folder) else None
        ancestor = parent
    return ancestor


def is_second_worktree(folder: str) -> bool:
    """Return whether a folder is what `git worktree add` makes, and lies in another working tree.

    It holds another revision, so it is no part of the repository around it, even if git does not ignore it.
    """
    # A submodule's git folder is elsewhere too, but in `modules` instead of `worktrees`.
    git_dir = git_folder(folder)
    is_linked = os.path.basename(os.path.dirname(git_dir)) == "worktrees" and os.path.basename(git_dir) != GIT
    return is_linked and os.path.exists(os.path.join(root_of(os.path.dirname(folder)), GIT))


def git_folder(root: str) -> str:
    """Return the folder in which git keeps the state of a working tree: `.git`, or what the file of that name says."""
    marker = os.path.join(root, GIT)
    if os.path.isfile(marker) and not os.path.islink(marker):
        with suppress(OSError):
            return os.path.join(
                root, decode_paths(DISK.content(marker, _MAX_PATH_BYTES)).removeprefix("gitdir:").strip()
            )
    return marker


def why_outside(path: str, root: str, tree: Tree = DISK) -> str | None:
    """Return why a repository's file may not name `path` or link to it, or None if that is allowed.

    `root` is the root of the repository, with links resolved.
    """
    if "\0" in path:  # Windows resolves such a path without an error
        return "is not a valid path"
    try:
        real = tree.real(path)
    except ValueError:  # a character that no name can have
        return "is not a valid path"
    if not contains(root, real):
        is_link = contains(root, os.path.abspath(path)) or contains(root, _location(path, tree))
        return f"{'is a symlink that points' if is_link else 'is'} outside {root}"
    if GIT in real[len(root) :].lower().split(os.sep):
        return f"is inside `{GIT}`, which is reserved for git"
    if tree.kind(real) == "other":
        return "is not a regular file or folder"
    return None


def reject_link_out(path: str | os.PathLike[str], tree: Tree = DISK) -> None:
    """Raise UsageError if a link on the way to a path that the user named leads out of its repository."""
    cwd = os.getcwd()
    named_path = os.fspath(path)
    drive, rest = os.path.splitdrive(os.path.join(cwd, named_path))
    folder = drive + os.sep
    for part in rest.split(os.sep):  # one by one: `link/..` is the folder around what the link leads to
        step = os.path.dirname(folder) if part == os.pardir else os.path.normpath(os.path.join(folder, part))
        if tree.is_link(step):
            root = repository_of(folder, tree)
            reason = None if root is None else why_outside(step, root, tree)
            if reason is not None:
                link = "" if step == os.path.join(cwd, named_path) else f"`{relative_path(step, cwd)}` "
                raise UsageError(f"{named_path}: {link}{reason}; if this is intended, pass the real path")
            step = tree.real(step)
        folder = step


def repository_with(file: str, places: Iterable[str]) -> str | None:
    """Return the root of the first repository around `places` that contains the file, or None.

    A link belongs to the repository that it lies in, and to the one that it leads to.
    """
    for place in places:
        root = root_of(place if os.path.isdir(place) else os.path.dirname(place))
        is_repository = os.path.exists(os.path.join(root, GIT)) or not _contains_home(root)
        if is_repository and (contains(root, _location(file)) or contains(root, os.path.realpath(file))):
            return root
    return None


def _contains_home(folder: str) -> bool:
    """Return whether the folder is, or contains, the user's home folder."""
    # Such a folder is not a repository of strangers, unless it has a `.git`.
    home = os.path.expanduser("~")
    return os.path.isabs(home) and contains(folder, os.path.realpath(home))


def _location(path: str, tree: Tree = DISK) -> str:
    """Return the absolute path with the links in its folders resolved, but not a link in its last part."""
    folder, name = os.path.split(os.path.abspath(path))
    return os.path.join(tree.real(folder), name)


def contains(folder: str, path: str) -> bool:
    """Return whether `path` is `folder` or lies below it. Only the names are compared."""
    return path == folder or path.startswith(os.path.join(folder, ""))
