"""Presents a commit as a tree: the working tree with each changed file put back. Nothing is checked out.

So both sides of a comparison see the same kinds of files. Both have the files that git ignores, such as `charts/*.tgz`.
Only the objects of changed files are read.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from functools import cache, cached_property, partial

from archlint.files.blobs import BlobReader, node_of, parent_folders
from archlint.files.errors import UsageError
from archlint.files.git import FETCH_ALL, HEAD, SUBMODULE, UNTRACKED, Blob, Index, Repository
from archlint.files.overlay import Folder, Node
lazy from archlint.files.shell import shell_words

_NOT_ON_DISK = " D"
_REMOVED_FROM_INDEX = "D "


class Checkout:
    """A working tree. Git answers each question about it once, so the files must not change meanwhile."""

    def __init__(self, repository: Repository) -> None:
        self.repository = repository
        self.blobs = cache(self._blobs)
        self.changed_since = cache(self._changed_since)
        self.nodes_at = cache(self._nodes_at)
        self._submodule = cache(lambda path: Checkout(Repository(repository.root / path)))
        self._nodes_by_blob: dict[Blob, Node] = {}
        """Two commits get the same node for the same file, so that a comparison does not have to read it."""

    @cached_property
    def head(self) -> str:
        return self.repository.head()

    @cached_property
    def merge_heads(self) -> list[str]:
        return self.repository.merge_heads()

    @cached_property
    def status(self) -> dict[str, str]:
        return self.repository.status()

    @cached_property
    def index(self) -> Index:
        return self.repository.read_index()

    @cached_property
    def untracked(self) -> dict[str, Node]:
        """Map the absolute path of each untracked file to None, which hides it in an `Overlay`."""
        # After `git rm --cached`, a file that git ignores is on the disk, and is listed only as deleted.
        paths = [path for path, state in self.status.items() if state in (UNTRACKED, _REMOVED_FROM_INDEX)]
        return dict.fromkeys(filter(os.path.lexists, map(self.location, paths)))

    def resolve(self, revision: str) -> str:
        """Return the id of the commit that a revision names. Raises UsageError if there is none."""
        if revision == HEAD and self.head:
            return self.head
        return self.repository.resolve(revision)

    def base(self, revision: str, commit: str = "") -> str:
        """Return the merge base of a revision and `commit`, or else HEAD with what is being merged into it.

        Raises UsageError if there is no merge base, or no such revision.
        """
        target = self.resolve(revision)
        heads = [commit] if commit else [self.resolve(HEAD), *self.merge_heads]
        if heads == [target]:
            return target
        base = self.repository.merge_base(target, *heads)
        # History that a shallow clone lacks may lead to a newer merge base, unless one side has all of the other.
        if base in (target, *heads) or (base and not self.repository.has_missing_history([target, *heads], base)):
            return base
        sides = f"`{revision}` and {commit or HEAD}"
        if self.repository.is_shallow():
            raise UsageError(f"can't find the merge base of {sides} in this shallow clone; {FETCH_ALL}")
        raise UsageError(f"{sides} have no common ancestor")

    def location(self, path: str) -> str:
        """Return the absolute path of the operating system for a path of git."""
        return os.path.normpath(os.path.join(self.repository.root, path))

    def _blobs(self, commit: str) -> dict[str, Blob]:
        return {blob.path: blob for blob in self.repository.blobs(commit)}

    def _changed_since(self, commit: str) -> list[str]:
        """Return the paths where the working tree may differ from a commit, without the files that git ignores."""
        if commit == self.head:
            return sorted(self.status)
        return sorted({*self.repository.changed_between(commit, HEAD), *self.status})

    def _nodes_at(self, commit: str, with_untracked: bool = False) -> dict[str, Node]:
        """Return the commit's file, link or folder at each absolute path where the working tree may differ.

        `with_untracked` leaves the untracked files visible. Raises UsageError if git does not have an object or a
        submodule's commit.
        """
        blobs = self.blobs(commit)
        changed = self.changed_since(commit)
        if with_untracked:
            changed = [path for path in changed if path in blobs or self.status.get(path) != UNTRACKED]
        folders = parent_folders(blobs) if changed else set()
        files = [blobs[path] for path in changed if path in blobs and blobs[path].mode != SUBMODULE]
        reader = BlobReader(self.repository, files, partial(self.repository.fetch_changed, commit))
        nodes: dict[str, Node] = {}
        for path in sorted({*parent_folders(changed), *changed}):
            if path in blobs:
                nodes[self.location(path)] = self._node(blobs[path], reader)
            else:
                nodes[self.location(path)] = Folder() if path in folders else None
        # The files of a submodule may differ even if its commit is the same.
        for blob in blobs.values():
            if blob.mode == SUBMODULE:
                nodes |= self.submodule_nodes(blob)
        return nodes

    def _node(self, blob: Blob, reader: BlobReader) -> Node:
        if blob.mode == SUBMODULE:
            return Folder()
        if self.status.get(blob.path) == _NOT_ON_DISK and not reader.has(blob):
            return None  # it could not be checked out either
        return self._nodes_by_blob.setdefault(blob, node_of(blob, reader))

    def is_checked_out(self, submodule: str) -> bool:
        return (self.repository.root / submodule / ".git").exists()

    def submodule_nodes(self, blob: Blob) -> Mapping[str, Node]:
        """Return the nodes that a submodule has at the commit of `blob`, where its working tree may differ."""
        # A submodule that is not checked out is an empty folder on both sides.
        if not self.is_checked_out(blob.path):
            return {}
        submodule = self._submodule(blob.path)
        try:
            submodule.blobs(blob.id)
        except UsageError as error:
            raise UsageError(
                f"the submodule {blob.path} is missing a commit needed for the comparison ({error}); "
                f"run `git -C {shell_words(blob.path)} fetch origin {blob.id}`"
            ) from error
        return submodule.nodes_at(blob.id)

    def paths_at(self, commit: str) -> list[str]:
        """Return the paths of all files of a commit, with those of the submodules that are checked out."""
        paths = []
        for path, blob in self.blobs(commit).items():
            if blob.mode != SUBMODULE:
                paths.append(path)
            elif self.is_checked_out(path):
                paths += (f"{path}/{inner}" for inner in self._submodule(path).paths_at(blob.id))
        return paths
