"""The files that a run checks in a repository: the working tree, what is staged, or a commit that pre-commit names."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property

from archlint.files.checkout import Checkout
from archlint.files.git import HEAD, SUBMODULE
from archlint.files.overlay import File, Node, Overlay
from archlint.files.tree import DISK, Tree
lazy from archlint.files.sparse import SparseFiles, left_out


class HeadRevision:
    """The head of a comparison: `commit`, or the working tree if that is empty.

    With `is_hook`, untracked files and uncommitted work in submodules do not count. `base` is the commit that it is
    compared with, if any.
    """

    def __init__(self, checkout: Checkout, commit: str = "", is_hook: bool = False, base: str = "") -> None:
        self.checkout = checkout
        self.commit = commit
        self.is_hook = is_hook
        self._base = base

    @cached_property
    def tree(self) -> Tree:
        """Return the files to check."""
        if not self.is_hook or not self.checkout.untracked:
            return self.with_untracked
        return Overlay(self.checkout.untracked | self._tracked_nodes)

    @cached_property
    def with_untracked(self) -> Tree:
        """Return the files to check plus the untracked ones, which may include a personal configuration."""
        return Overlay(self._tracked_nodes) if self._tracked_nodes else DISK

    @cached_property
    def nodes(self) -> Mapping[str, Node]:
        """Return what git has at each absolute path where the working tree may differ from the files to check."""
        if self.commit:
            return self.checkout.nodes_at(self.commit, with_untracked=True)
        nodes: dict[str, Node] = {}
        if self.is_hook:
            for submodule in self.checkout.index.submodules:
                nodes |= self.checkout.submodule_nodes(submodule)
        return nodes

    @cached_property
    def submodules(self) -> dict[str, str]:
        """Return the commit of each submodule, by its path from the root."""
        blobs = self.checkout.blobs(self.commit).values() if self.commit else self.checkout.index.submodules
        return {blob.path: blob.id for blob in blobs if blob.mode == SUBMODULE}

    @cached_property
    def sparse(self) -> SparseFiles | None:
        """Return what a sparse checkout leaves out, or None if all is checked out."""
        if not self.checkout.index.skipped:
            return None
        return left_out(self.checkout, set(self.checkout.changed_since(self._base or HEAD)))

    @cached_property
    def _tracked_nodes(self) -> dict[str, Node]:
        """Return what git must supply in place of the disk: files outside a sparse checkout, and those that differ."""
        nodes = {**self.sparse.nodes, **self.nodes} if self.sparse else dict(self.nodes)
        if self.commit:
            # Git has the encrypted text of a file under git-crypt. Only the disk has one that can be read.
            for path in self.checkout.repository.filters(self._replaced_files()):
                del nodes[self.checkout.location(path)]
        return nodes

    def _replaced_files(self) -> list[str]:
        """Return the paths from the root where both the commit and the disk have a file, and the two may differ."""
        locations = {path: self.checkout.location(path) for path in self.checkout.changed_since(self.commit)}
        return [path for path, at in locations.items() if isinstance(self.nodes.get(at), File) and DISK.is_file(at)]
