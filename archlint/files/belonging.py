"""Asks git which files belong to a repository: each tracked one, and the untracked ones that no list of git ignores."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from pathlib import Path

from archlint.files.boundary import GIT, git_folder
from archlint.files.discovery import repository_root
from archlint.files.errors import UsageError
from archlint.files.gitignore import Exclusion, Rules
from archlint.files.hook import commit_of_hook, named_commit
from archlint.files.tree import DISK, Tree
lazy from archlint.files.checkout import Checkout
lazy from archlint.files.git import Repository, repository_around
lazy from archlint.files.newer import HeadRevision
lazy from archlint.files.overlay import Overlay


class GitExclusion(Exclusion):
    """Leaves out what `rules` match, and the untracked files that git ignores.

    If git is not installed or rejects the repository, the `.gitignore` files decide. `tree` is the searched one.
    """

    def __init__(self, rules: Sequence[Rules] = (), tree: Tree = DISK) -> None:
        super().__init__(rules)
        self._tree = tree
        self._ignored_by_folder: dict[str, frozenset[str] | None] = {}

    def is_ignored(self, path: str, is_folder: bool) -> bool:
        # What an overlay adds comes from git, whatever the disk has under that name.
        if isinstance(self._tree, Overlay) and self._tree.nodes.get(path) is not None:
            return False
        ignored = self._ignored_below(os.path.dirname(path))
        return super().is_ignored(path, is_folder) if ignored is None else path in ignored

    def _ignored_below(self, folder: str) -> frozenset[str] | None:
        """Return the ignored paths of a listing that covers the folder, or None if git gives none."""
        if folder not in self._ignored_by_folder:
            parent = os.path.dirname(folder)
            # Git is asked in the first folder of a search, and again in each submodule.
            if parent in self._ignored_by_folder and not _is_root(folder):
                self._ignored_by_folder[folder] = self._ignored_by_folder[parent]
            else:
                self._ignored_by_folder[folder] = _ask_git(folder)
        return self._ignored_by_folder[folder]


def tracked_tree(environment: Mapping[str, str]) -> Tree:
    """Return the files to check in the repository around the current folder.

    This is normally the disk. In a sparse checkout, or when pre-commit names a commit, git supplies the files that are
    missing or differ.
    """
    root = str(repository_root(Path()))
    may_be_sparse = os.path.exists(os.path.join(git_folder(root), "info", "sparse-checkout"))
    if not _is_root(root) or not (may_be_sparse or named_commit(environment)):
        return DISK
    repository = repository_around(Path(root))
    return HeadRevision(Checkout(repository), commit_of_hook(repository, environment)).tree


def _is_root(folder: str) -> bool:
    return os.path.exists(os.path.join(folder, GIT))


def _ask_git(folder: str) -> frozenset[str] | None:
    """Return the ignored files and folders below a folder, spelled from it, or None if git does not list them."""
    real = os.path.realpath(folder)
    root = repository_root(Path(real))
    if not _is_root(str(root)):
        return None
    prefix = "".join(f"{name}/" for name in Path(real).relative_to(root).parts)
    try:
        paths = Repository(root).ignored(prefix)
    except UsageError:
        return None
    # Git may also list the folder itself. Whoever names an ignored folder wants it read.
    inner = (path.removeprefix(prefix) for path in paths if path.startswith(prefix))
    return frozenset(os.path.join(folder, *path.split("/")) for path in inner)
